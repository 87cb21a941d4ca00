//! A figure's DOM elements around the diagram: status badges, a caption, buttons, and a text description for
//! screen readers.

use std::sync::Arc;

use wasm_bindgen::prelude::*;
use web_sys::{Document, Element, HtmlCanvasElement, HtmlInputElement, Node};

use super::dom::{create_element, set_text_or_hide};
use super::label_editor::LabelEditor;
use super::zone_menu::ZoneMenu;
use crate::draw::palette;
use crate::draw::snapshot::ProcessState;
use crate::figure::{Figure as FigureModel, FigureControls, GoalProgress, StatusBadge};
use crate::loki::service::Availability;
use crate::sim::Pod;
use crate::web::browser;

pub(super) struct FigureElements {
    document: Document,
    /// Contains all other elements.
    container: Element,
    pub(super) canvas: HtmlCanvasElement,
    pub(super) label_editor: LabelEditor,
    /// `None` in a figure without controls.
    pub(super) zone_menu: Option<ZoneMenu>,
    /// The author's hint on what users can try.
    hint: Element,
    /// The goal that users should reach, and their progress towards it.
    goal: Element,
    /// The author's description of the figure.
    caption: Element,
    badges: Element,
    narration: Element,
    /// A visually hidden list that describes the diagram for screen readers.
    text_alternative: Element,
    /// The current time as text.
    clock: Element,
    pub(super) buttons: Buttons,
    /// The link that opens the simulator at the figure's current time.
    simulator_link: Option<Element>,
    site_url: String,
}

/// The figure's buttons and time slider. Controls that the `controls` attribute excludes aren't attached to
/// the document.
pub(super) struct Buttons {
    pub(super) kill: Element,
    /// Takes the place of `follow` while one ingester is down, because the second loss is the surprising one.
    pub(super) kill_second: Element,
    pub(super) pause: Element,
    pub(super) partition: Element,
    pub(super) follow: Element,
    pub(super) play: Element,
    pub(super) replay: Element,
    /// The slider for the current time, in seconds since the start.
    pub(super) time_slider: HtmlInputElement,
    /// Restarts the run. Only shown once the user has exceeded the goal's step limit.
    pub(super) restart: Element,
}

/// The site's CSS colour variables, and the figure's own style sheet.
const STYLE_SHEETS: [&str; 2] =
    [include_str!("../../../style/tokens.css"), include_str!("../../../style/figure.css")];

/// The style sheet for every figure's shadow root.
pub fn stylesheet() -> String {
    let tokens = STYLE_SHEETS[0].replace(":root", ".figure").replace("[data-theme", ".figure[data-theme");
    tokens + STYLE_SHEETS[1]
}

impl FigureElements {
    /// Builds the elements inside `root`, initially hidden.
    pub(super) fn new(root: &Node, controls: FigureControls, site_url: &str) -> Option<Self> {
        let document = root.owner_document()?;
        let create = |tag: &str, class: &str| create_element(&document, tag, class);
        let canvas: HtmlCanvasElement = create("canvas", "figure-canvas")?.dyn_into().ok()?;
        canvas.set_tab_index(0);
        let _ = canvas.set_attribute("role", "img");
        let button_row = create("p", "figure-buttons")?;
        let create_button = |name: &str, shown_with: &[FigureControls]| {
            let button = create("button", "figure-button")?;
            let _ = button.set_attribute("type", "button");
            let _ = button.set_attribute("data-action", name);
            if shown_with.contains(&controls) {
                button_row.append_child(&button).ok()?;
            }
            Some(button)
        };
        let time_slider: HtmlInputElement = create("input", "figure-time")?.dyn_into().ok()?;
        for (name, value) in [("type", "range"), ("min", "0"), ("step", "0.1"), ("aria-label", "Time")] {
            let _ = time_slider.set_attribute(name, value);
        }
        let buttons = Buttons {
            kill: create_button("kill", &[FigureControls::Few, FigureControls::Full])?,
            pause: create_button("freeze", &[FigureControls::Full])?,
            partition: create_button("cut", &[FigureControls::Few, FigureControls::Full])?,
            follow: create_button("follow", &[FigureControls::Few, FigureControls::Full])?,
            kill_second: create_button("kill-second", &[FigureControls::Few])?,
            play: create_button("play", &[FigureControls::Time, FigureControls::Few, FigureControls::Full])?,
            replay: create_button("replay", &[FigureControls::Time, FigureControls::Full])?,
            time_slider,
            restart: create_button("again", &[])?,
        };
        buttons.restart.set_text_content(Some("Start again"));
        buttons.kill_second.set_text_content(Some("Kill a second one"));
        buttons.replay.set_text_content(Some("Replay"));
        let clock = create("span", "figure-clock")?;
        let has_time_slider = [FigureControls::Time, FigureControls::Full].contains(&controls);
        if has_time_slider {
            button_row.append_child(&buttons.time_slider).ok()?;
            button_row.append_child(&clock).ok()?;
        }
        let simulator_link =
            create("a", "figure-link").filter(|_| controls != FigureControls::None && !site_url.is_empty());
        if let Some(link) = &simulator_link {
            init_simulator_link(link, site_url);
            button_row.append_child(link).ok()?;
        }
        let elements = Self {
            container: create("div", "figure")?,
            label_editor: LabelEditor::new(&document, &canvas)?,
            zone_menu: ZoneMenu::new(&document, &canvas).filter(|_| controls != FigureControls::None),
            canvas,
            hint: create("p", "figure-hint")?,
            goal: create("p", "figure-goal")?,
            caption: create("p", "figure-caption")?,
            badges: create("p", "figure-verdicts")?,
            narration: create("p", "figure-sentence")?,
            text_alternative: create("ul", "unseen")?,
            clock,
            buttons,
            simulator_link,
            site_url: site_url.to_owned(),
            document: document.clone(),
        };
        elements.assemble(&button_row)?;
        if controls == FigureControls::None {
            button_row.remove();
        }
        root.append_child(&elements.container).ok()?;
        Some(elements)
    }

    /// Puts the elements into the hidden container, in reading order.
    fn assemble(&self, button_row: &Element) -> Option<()> {
        let _ = self.container.set_attribute("hidden", "");
        let _ = self.goal.set_attribute("role", "status");
        set_text_or_hide(&self.goal, "");
        let diagram: [&Element; 2] = [&self.canvas, &self.label_editor.container];
        let menu = self.zone_menu.as_ref().map(|menu| &*menu.container);
        let below = [&self.narration, button_row, &self.text_alternative, &self.caption];
        for child in
            [&self.hint, &self.goal, &self.badges].into_iter().chain(diagram).chain(menu).chain(below)
        {
            self.container.append_child(child).ok()?;
        }
        Some(())
    }

    pub(super) fn show(&self) {
        let _ = self.container.remove_attribute("hidden");
    }

    pub(super) fn remove(&self) {
        self.container.remove();
    }

    pub(super) fn set_hint_and_caption(&self, hint: &str, caption: &str) {
        set_text_or_hide(&self.hint, hint);
        set_text_or_hide(&self.caption, caption);
    }

    /// Shows `text`, which is either the goal with the user's progress or an error message. Adds the restart
    /// button if the step limit is exceeded.
    pub(super) fn set_goal(&self, text: &str, progress: Option<&GoalProgress>) {
        set_text_or_hide(&self.goal, text);
        let is_reached = progress.is_some_and(|progress| progress.reached.is_some());
        let _ = self.goal.set_attribute("part", if is_reached { "goal reached" } else { "goal" });
        if progress.is_some_and(GoalProgress::is_over_step_limit) {
            let _ = self.goal.append_child(&self.buttons.restart);
        }
    }

    pub(super) fn update_clock(&self, model: &FigureModel) {
        let [now, end] = [model.now(), model.end_time()].map(super::seconds_since_start);
        let text = model.now().format_stopwatch(0);
        if self.clock.text_content().as_deref() != Some(&text) {
            self.clock.set_text_content(Some(&text));
            let _ = self.buttons.time_slider.set_attribute("aria-valuetext", &text);
            self.buttons.time_slider.set_max(&end.ceil().to_string());
        }
        self.buttons.time_slider.set_value_as_number(now);
    }

    pub(super) fn set_theme(&self, is_dark: bool) {
        let _ = self.container.set_attribute("data-theme", if is_dark { "dark" } else { "light" });
    }

    /// Reads the diagram's colours from the host page's CSS. `read_colour` is a JavaScript function that
    /// takes an element and a property name, and returns the value as `#rrggbb`.
    pub(super) fn css_colours(&self, read_colour: &js_sys::Function) -> Vec<String> {
        let colour =
            |name: &str| read_colour.call2(&JsValue::NULL, &self.container, &name.into()).ok()?.as_string();
        palette::colour_table(|name| colour(name).unwrap_or_default())
    }

    /// Updates the badges, the narration, the text alternative and the button labels. With reduced motion,
    /// "Play" becomes "Next event".
    pub(super) fn update(&self, model: &FigureModel, narration: &str, badges: &[StatusBadge]) {
        self.badges.set_text_content(None);
        for badge in badges {
            let class = match badge.service {
                Availability::Works => "figure-chip",
                Availability::NoSpare => "figure-chip warn",
                Availability::Fails => "figure-chip bad",
            };
            if let Some(badge_element) = create_element(&self.document, "span", class) {
                badge_element.set_text_content(Some(&badge.text));
                let _ = badge_element.set_attribute("title", &badge.why);
                let _ = self.badges.append_child(&badge_element);
            }
        }
        self.set_narration(narration);
        self.text_alternative.set_text_content(None);
        for description in model.text_alternative().iter().take(40) {
            if let Some(item) = create_element(&self.document, "li", "") {
                item.set_text_content(Some(description));
                let _ = self.text_alternative.append_child(&item);
            }
        }
        let Buttons { kill, kill_second, pause, partition, follow, play, .. } = &self.buttons;
        let ingesters = &model.ring_view().ingesters;
        let down_count = ingesters.iter().filter(|ingester| ingester.process == ProcessState::Down).count();
        let offers_second =
            kill_second.is_connected() && down_count == 1 && ingesters.len() > 1 && !model.is_following();
        let _ = kill_second.toggle_attribute_with_force("hidden", !offers_second);
        let _ = follow.toggle_attribute_with_force("hidden", offers_second);
        let set_text = |button: &Element, text: &str| button.set_text_content(Some(text));
        match button_target(model, |pod| !pod.is_up()) {
            ButtonTarget::Applied(name) => set_text(kill, &format!("Start {name}")),
            ButtonTarget::Selected(name) => set_text(kill, &format!("Kill {name}")),
            ButtonTarget::Any => set_text(kill, "Kill an ingester"),
        }
        match button_target(model, |pod| pod.paused) {
            ButtonTarget::Applied(name) => set_text(pause, &format!("Resume {name}")),
            ButtonTarget::Selected(name) => set_text(pause, &format!("Pause {name}")),
            ButtonTarget::Any => set_text(pause, "Pause an ingester"),
        }
        set_text(
            partition,
            if model.is_partitioned() { "Heal the network" } else { "Cut the network in two" },
        );
        set_text(follow, if model.is_following() { "Stop following" } else { "Follow one heartbeat" });
        set_text(
            play,
            if model.look.reduced_motion {
                "Next event"
            } else if model.is_playing() {
                "Pause"
            } else {
                "Play"
            },
        );
    }

    /// Sets the narration below the diagram, which is also the canvas's accessible label.
    pub(super) fn set_narration(&self, narration: &str) {
        self.narration.set_text_content(Some(narration));
        let _ = self.canvas.set_attribute("aria-label", narration);
    }

    /// Points the simulator link at the figure's current time.
    pub(super) fn update_simulator_link(&self, model: &FigureModel) {
        if let Some(link) = &self.simulator_link {
            let query = model.permalink_query().unwrap_or_default();
            let _ = link.set_attribute("href", &format!("{}#/simulate?{query}", self.site_url));
        }
    }

    /// The link to the simulator. Its `href` is only updated on hover, focus or click.
    pub(super) fn simulator_link(&self) -> Option<&Element> {
        self.simulator_link.as_ref()
    }
}

/// The ingester that a toggle button acts on.
pub(super) enum ButtonTarget {
    /// The action has already been applied to this ingester, so the button undoes it.
    Applied(Arc<str>),
    /// The user has selected this ingester, and the button applies the action to it.
    Selected(Arc<str>),
    /// No ingester is selected or affected, so the button picks one.
    Any,
}

/// The target of a toggle button. `is_applied` says whether the button's action has been applied to a pod.
pub(super) fn button_target(model: &FigureModel, is_applied: impl Fn(&Pod) -> bool) -> ButtonTarget {
    let names = model.ring_view().ingesters.iter().map(|ingester| &ingester.name);
    let is_applied_to = |name: &&Arc<str>| model.simulation().pod(name).is_some_and(&is_applied);
    match (names.clone().find(is_applied_to), model.selected_pod_name()) {
        (_, Some(name)) if is_applied_to(&name) => ButtonTarget::Applied(Arc::clone(name)),
        (_, Some(name)) => ButtonTarget::Selected(Arc::clone(name)),
        (Some(name), None) => ButtonTarget::Applied(Arc::clone(name)),
        (None, None) => ButtonTarget::Any,
    }
}

fn init_simulator_link(link: &Element, site_url: &str) {
    link.set_text_content(Some("Open in Simulate"));
    let _ = link.set_attribute("href", &format!("{site_url}#/simulate"));
    if !browser::base_url().starts_with(site_url) {
        // Open the simulator in a new tab, so that the user doesn't lose the host page.
        let _ = link.set_attribute("target", "_blank");
        let _ = link.set_attribute("rel", "noopener");
    }
}
