//! The menu that a click on a zone opens.

use ringside_draw::geometry::Point;
use ringside_figure::Figure as FigureModel;
use ringside_simulator::actions::menu::zone::{ZoneAction, zone_commands};
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;

use super::dom::append_element;
use crate::browser::place_over;

const ACTIONS: [ZoneAction; 4] =
    [ZoneAction::Lose, ZoneAction::CutOff, ZoneAction::Restart, ZoneAction::Start];

pub(super) struct ZoneMenu {
    pub(super) container: HtmlElement,
    title: HtmlElement,
    /// One button for each of `ACTIONS`.
    action_buttons: Vec<HtmlElement>,
    close_button: HtmlElement,
    canvas: HtmlElement,
    /// `None` while the menu is closed.
    pub(super) zone: Option<u16>,
}

impl ZoneMenu {
    pub(super) fn new(parent: &HtmlElement, canvas: &HtmlElement) -> Option<Self> {
        let container: HtmlElement = append_element(parent, "div", "figure-menu")?;
        container.set_hidden(true);
        let _ = container.set_attribute("role", "group");
        let title = append_element(&container, "p", "figure-menu-title")?;
        let append_button = |text: &str| {
            let button: HtmlElement = append_element(&container, "button", "figure-menu-item")?;
            let _ = button.set_attribute("type", "button");
            button.set_text_content(Some(text));
            Some(button)
        };
        let action_buttons =
            ACTIONS.into_iter().map(|action| append_button(action.label())).collect::<Option<_>>()?;
        let close_button = append_button("Close")?;
        Some(Self { container, title, action_buttons, close_button, canvas: canvas.clone(), zone: None })
    }

    /// Opens the menu at a point of the canvas, with the actions that are possible.
    pub(super) fn open(&mut self, zone: u16, point: Point, model: &FigureModel) {
        self.zone = Some(zone);
        let name = model.ring_view().zones.get(usize::from(zone)).map_or("", |name| &**name);
        self.title.set_text_content(Some(name));
        let _ = self.container.set_attribute("aria-label", name);
        for (action, button) in ACTIONS.into_iter().zip(&self.action_buttons) {
            button.set_hidden(zone_commands(action, zone, model.simulation()).is_empty());
        }
        place_over(&self.container, &self.canvas, point);
        self.container.set_hidden(false);
        let _ =
            self.action_buttons.iter().find(|button| !button.hidden()).unwrap_or(&self.close_button).focus();
    }

    /// Returns whether the menu was open.
    pub(super) fn close(&mut self) -> bool {
        if self.container.matches(":focus-within") == Ok(true) {
            let _ = self.canvas.focus();
        }
        self.container.set_hidden(true);
        self.zone.take().is_some()
    }

    /// Closes the menu if one of its buttons was clicked. Returns the chosen action and its zone.
    pub(super) fn on_click(&mut self, event: &web_sys::Event) -> Option<(ZoneAction, u16)> {
        let target: HtmlElement = event.target()?.dyn_into().ok()?;
        let action =
            self.action_buttons.iter().position(|button| *button == target).map(|index| ACTIONS[index]);
        let choice = action.zip(self.zone);
        if choice.is_some() || target == self.close_button {
            self.close();
        }
        choice
    }
}
