//! The menu that a click on a zone, or on a dead pod, opens.

use ringside_draw::geometry::Point;
use ringside_engine::sim::Command;
use ringside_figure::Figure as FigureModel;
use ringside_simulator::actions::menu::zone::{ZoneAction, zone_commands};
use ringside_simulator::actions::parts::forget;
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;

use super::dom::append_element;
use crate::browser::place_over;

const ZONE_ACTIONS: [ZoneAction; 4] =
    [ZoneAction::Lose, ZoneAction::CutOff, ZoneAction::Restart, ZoneAction::Start];

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Subject {
    Zone(u16),
    DeadPod(u32),
}

pub(super) struct Menu {
    pub(super) container: HtmlElement,
    title: HtmlElement,
    action_buttons: Vec<HtmlElement>,
    close_button: HtmlElement,
    canvas: HtmlElement,
    /// `None` while the menu is closed.
    pub(super) subject: Option<Subject>,
}

impl Subject {
    fn name(self, model: &FigureModel) -> &str {
        let name = match self {
            Self::Zone(zone) => model.ring_view().zones.get(usize::from(zone)),
            Self::DeadPod(pod) => model.simulation().pods.get(pod as usize).map(|pod| &pod.name),
        };
        name.map_or("", |name| name)
    }

    /// Each label with its commands. An action that isn't possible now has none.
    fn list_actions(self, model: &FigureModel) -> Vec<(&'static str, Vec<Command>)> {
        let simulation = model.simulation();
        match self {
            Self::Zone(zone) => {
                ZONE_ACTIONS.map(|action| (action.label(), zone_commands(action, zone, simulation))).into()
            }
            Self::DeadPod(pod) => {
                let Some(pod) = simulation.pods.get(pod as usize).filter(|pod| !pod.is_up()) else {
                    return Vec::new();
                };
                let start = Command::Start { pod: pod.name.to_string(), rename: None, address: None };
                vec![("Start", vec![start]), ("Forget", Vec::from_iter(forget(pod, simulation)))]
            }
        }
    }
}

impl Menu {
    pub(super) fn new(parent: &HtmlElement, canvas: &HtmlElement) -> Option<Self> {
        let container: HtmlElement = append_element(parent, "div", "figure-menu")?;
        container.set_hidden(true);
        let _ = container.set_attribute("role", "group");
        let title = append_element(&container, "p", "figure-menu-title")?;
        let append_button = || {
            let button: HtmlElement = append_element(&container, "button", "figure-menu-item")?;
            let _ = button.set_attribute("type", "button");
            Some(button)
        };
        let action_buttons = ZONE_ACTIONS.iter().map(|_| append_button()).collect::<Option<_>>()?;
        let close_button = append_button()?;
        close_button.set_text_content(Some("Close"));
        Some(Self { container, title, action_buttons, close_button, canvas: canvas.clone(), subject: None })
    }

    /// Opens the menu at a point of the canvas, with the actions that are possible.
    pub(super) fn open(&mut self, subject: Subject, point: Point, model: &FigureModel) {
        self.subject = Some(subject);
        self.title.set_text_content(Some(subject.name(model)));
        let _ = self.container.set_attribute("aria-label", subject.name(model));
        let mut actions = subject.list_actions(model).into_iter();
        for button in &self.action_buttons {
            let label = actions.next().filter(|(_, commands)| !commands.is_empty()).map(|(label, _)| label);
            button.set_text_content(label);
            button.set_hidden(label.is_none());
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
        self.subject.take().is_some()
    }

    /// Closes the menu if one of its buttons was clicked. Returns the commands of the chosen action.
    pub(super) fn on_click(&mut self, event: &web_sys::Event, model: &FigureModel) -> Option<Vec<Command>> {
        let target: HtmlElement = event.target()?.dyn_into().ok()?;
        let choice = self.action_buttons.iter().position(|button| *button == target).zip(self.subject);
        if choice.is_some() || target == self.close_button {
            self.close();
        }
        let (index, subject) = choice?;
        subject.list_actions(model).into_iter().nth(index).map(|(_, commands)| commands)
    }
}
