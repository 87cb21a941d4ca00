//! A figure's DOM elements around the diagram: status badges, a caption, buttons, and a text description for
//! screen readers.

use std::sync::Arc;

use wasm_bindgen::prelude::*;
use web_sys::{Document, Element, HtmlCanvasElement, HtmlInputElement, Node};

use crate::draw::palette;
use crate::figure::{Figure as FigureModel, FigureControls, GoalProgress, StatusBadge};
use crate::loki::service::Availability;
use crate::sim::Pod;
use crate::web::browser;

pub(super) struct FigureElements {
    document: Document,
    /// Contains all other elements.
    container: Element,
    pub(super) canvas: HtmlCanvasElement,
    /// The author's text: `hint` says what users can try, `goal` what they should achieve, and `caption` what
    /// the figure is about.
    hint: Element,
    goal: Element,
    caption: Element,
    badges: Element,
    narration: Element,
    descriptions: Element,
    /// The current time as text.
    clock: Element,
    pub(super) buttons: Buttons,
    /// The link that opens the simulator at the current instant.
    link: Option<Element>,
    site: String,
}

/// The controls. Those that the author didn't ask for aren't attached to the document.
pub(super) struct Buttons {
    pub(super) kill: Element,
    pub(super) pause: Element,
    pub(super) partition: Element,
    pub(super) follow: Element,
    pub(super) play: Element,
    pub(super) replay: Element,
    /// The slider for the current time, in seconds since the start.
    pub(super) time: HtmlInputElement,
    /// Restarts the run after too many steps towards a goal.
    pub(super) restart: Element,
}

/// The site's colour tokens, and the figure's style.
const STYLE: [&str; 2] =
    [include_str!("../../../style/tokens.css"), include_str!("../../../style/figure.css")];

/// The style sheet for every figure's shadow root.
pub fn stylesheet() -> String {
    let tokens = STYLE[0].replace(":root", ".figure").replace("[data-theme", ".figure[data-theme");
    tokens + STYLE[1]
}

fn create_element(document: &Document, tag: &str, class: &str) -> Option<Element> {
    let element = document.create_element(tag).ok()?;
    element.set_class_name(class);
    // Host pages style the element by the same name, such as `::part(button)`.
    let _ = element.set_attribute("part", &class.replace("figure-", ""));
    Some(element)
}

impl FigureElements {
    /// Builds the elements inside `root`, initially hidden.
    pub(super) fn new(root: &Node, controls: FigureControls, site: &str) -> Option<Self> {
        let document = root.owner_document()?;
        let create = |tag: &str, class: &str| create_element(&document, tag, class);
        let canvas: HtmlCanvasElement = create("canvas", "figure-canvas")?.dyn_into().ok()?;
        canvas.set_tab_index(0);
        let _ = canvas.set_attribute("role", "img");
        let row = create("p", "figure-buttons")?;
        let button = |name: &str, shown_with: &[FigureControls]| {
            let button = create("button", "figure-button")?;
            let _ = button.set_attribute("type", "button");
            let _ = button.set_attribute("data-action", name);
            if shown_with.contains(&controls) {
                row.append_child(&button).ok()?;
            }
            Some(button)
        };
        let time: HtmlInputElement = create("input", "figure-time")?.dyn_into().ok()?;
        for (name, value) in [("type", "range"), ("min", "0"), ("step", "0.1"), ("aria-label", "Time")] {
            let _ = time.set_attribute(name, value);
        }
        let buttons = Buttons {
            kill: button("kill", &[FigureControls::Few, FigureControls::Full])?,
            pause: button("freeze", &[FigureControls::Full])?,
            partition: button("cut", &[FigureControls::Few, FigureControls::Full])?,
            follow: button("follow", &[FigureControls::Few, FigureControls::Full])?,
            play: button("play", &[FigureControls::Time, FigureControls::Few, FigureControls::Full])?,
            replay: button("replay", &[FigureControls::Time, FigureControls::Full])?,
            time,
            restart: button("again", &[])?,
        };
        buttons.restart.set_text_content(Some("Start again"));
        buttons.replay.set_text_content(Some("Replay"));
        let clock = create("span", "figure-clock")?;
        let has_time = [FigureControls::Time, FigureControls::Full].contains(&controls);
        if has_time {
            row.append_child(&buttons.time).ok()?;
            row.append_child(&clock).ok()?;
        }
        let link =
            create("a", "figure-link").filter(|_| controls != FigureControls::None && !site.is_empty());
        if let Some(link) = &link {
            link.set_text_content(Some("Open in Simulate"));
            let _ = link.set_attribute("href", &format!("{site}#/simulate"));
            if !browser::base_url().starts_with(site) {
                // Open the simulator in a new tab, so that the user doesn't lose the host page.
                let _ = link.set_attribute("target", "_blank");
                let _ = link.set_attribute("rel", "noopener");
            }
            row.append_child(link).ok()?;
        }
        let container = create("div", "figure")?;
        let elements = Self {
            container,
            canvas,
            hint: create("p", "figure-hint")?,
            goal: create("p", "figure-goal")?,
            caption: create("p", "figure-caption")?,
            badges: create("p", "figure-verdicts")?,
            narration: create("p", "figure-sentence")?,
            descriptions: create("ul", "unseen")?,
            clock,
            buttons,
            link,
            site: site.to_owned(),
            document: document.clone(),
        };
        let _ = elements.container.set_attribute("hidden", "");
        let _ = elements.goal.set_attribute("role", "status");
        set_line(&elements.goal, "");
        let (above, canvas_element) =
            ([&elements.hint, &elements.goal, &elements.badges], elements.canvas.as_ref());
        for child in above.into_iter().chain([
            canvas_element,
            &elements.narration,
            &row,
            &elements.descriptions,
            &elements.caption,
        ]) {
            elements.container.append_child(child).ok()?;
        }
        if controls == FigureControls::None {
            row.remove();
        }
        root.append_child(&elements.container).ok()?;
        Some(elements)
    }

    pub(super) fn show(&self) {
        let _ = self.container.remove_attribute("hidden");
    }

    pub(super) fn remove(&self) {
        self.container.remove();
    }

    pub(super) fn set_labels(&self, hint: &str, caption: &str) {
        set_line(&self.hint, hint);
        set_line(&self.caption, caption);
    }

    /// Shows the goal with the user's progress, or the goal's error.
    pub(super) fn set_goal(&self, text: &str, progress: Option<&GoalProgress>) {
        set_line(&self.goal, text);
        let is_reached = progress.is_some_and(|progress| progress.reached.is_some());
        let _ = self.goal.set_attribute("part", if is_reached { "goal reached" } else { "goal" });
        if progress.is_some_and(GoalProgress::is_over_step_limit) {
            let _ = self.goal.append_child(&self.buttons.restart);
        }
    }

    pub(super) fn update_clock(&self, runner: &FigureModel) {
        let [now, end] = [runner.now(), runner.end()].map(super::seconds_since_start);
        let text = runner.now().format_stopwatch(0);
        if self.clock.text_content().as_deref() != Some(&text) {
            self.clock.set_text_content(Some(&text));
            let _ = self.buttons.time.set_attribute("aria-valuetext", &text);
            self.buttons.time.set_max(&end.ceil().to_string());
        }
        self.buttons.time.set_value_as_number(now);
    }

    pub(super) fn set_theme(&self, is_dark: bool) {
        let _ = self.container.set_attribute("data-theme", if is_dark { "dark" } else { "light" });
    }

    /// The colours from the host page's CSS. `read` returns the value of an element's property as `#rrggbb`.
    pub(super) fn colours(&self, read: &js_sys::Function) -> Vec<String> {
        let colour = |name: &str| read.call2(&JsValue::NULL, &self.container, &name.into()).ok()?.as_string();
        palette::colour_table(|name| colour(name).unwrap_or_default())
    }

    /// Updates the badges, the narration, the descriptions and the button labels. With reduced motion, Play
    /// becomes "Next event".
    pub(super) fn update(&self, runner: &FigureModel, narration: &str, badges: &[StatusBadge]) {
        self.badges.set_text_content(None);
        for badge in badges {
            let class = match badge.service {
                Availability::Works => "figure-chip",
                Availability::NoSpare => "figure-chip warn",
                Availability::Fails => "figure-chip bad",
            };
            if let Some(chip) = create_element(&self.document, "span", class) {
                chip.set_text_content(Some(&badge.text));
                let _ = chip.set_attribute("title", &badge.why);
                let _ = self.badges.append_child(&chip);
            }
        }
        self.set_narration(narration);
        self.descriptions.set_text_content(None);
        for description in runner.text_alternative().iter().take(40) {
            if let Some(item) = create_element(&self.document, "li", "") {
                item.set_text_content(Some(description));
                let _ = self.descriptions.append_child(&item);
            }
        }
        let Buttons { kill, pause, partition, follow, play, replay: _, time: _, restart: _ } = &self.buttons;
        let set_text = |button: &Element, text: &str| button.set_text_content(Some(text));
        match button_target(runner, |pod| !pod.is_up()) {
            ButtonTarget::Applied(name) => set_text(kill, &format!("Start {name}")),
            ButtonTarget::Selected(name) => set_text(kill, &format!("Kill {name}")),
            ButtonTarget::Any => set_text(kill, "Kill an ingester"),
        }
        match button_target(runner, |pod| pod.paused) {
            ButtonTarget::Applied(name) => set_text(pause, &format!("Resume {name}")),
            ButtonTarget::Selected(name) => set_text(pause, &format!("Pause {name}")),
            ButtonTarget::Any => set_text(pause, "Pause an ingester"),
        }
        set_text(
            partition,
            if runner.is_partitioned() { "Heal the network" } else { "Cut the network in two" },
        );
        set_text(follow, if runner.is_following() { "Stop following" } else { "Follow one heartbeat" });
        set_text(
            play,
            if runner.look.reduced_motion {
                "Next event"
            } else if runner.is_playing() {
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

    /// Points the link at the current instant.
    pub(super) fn update_link(&self, runner: &FigureModel) {
        if let Some(link) = &self.link {
            let state = runner.link().unwrap_or_default();
            let _ = link.set_attribute("href", &format!("{}#/simulate?{state}", self.site));
        }
    }

    /// The link to the simulator. Its target is only updated on hover, focus or click.
    pub(super) fn link(&self) -> Option<&Element> {
        self.link.as_ref()
    }
}

/// Sets a line's text, and hides the line if that is empty.
fn set_line(line: &Element, text: &str) {
    line.set_text_content(Some(text));
    let _ = line.toggle_attribute_with_force("hidden", text.is_empty());
}

/// The ingester that a toggle button acts on.
pub(super) enum ButtonTarget {
    /// The action has already been applied to this ingester, so the button undoes it.
    Applied(Arc<str>),
    Selected(Arc<str>),
    Any,
}

/// The target of a toggle button. `is_applied` says whether the button's action has been applied to a pod.
pub(super) fn button_target(runner: &FigureModel, is_applied: impl Fn(&Pod) -> bool) -> ButtonTarget {
    let names = runner.view().ingesters.iter().map(|ingester| &ingester.name);
    let is_applied_to = |name: &&Arc<str>| runner.simulation().pod(name).is_some_and(&is_applied);
    match (names.clone().find(is_applied_to), runner.selected()) {
        (_, Some(name)) if is_applied_to(&name) => ButtonTarget::Applied(Arc::clone(name)),
        (_, Some(name)) => ButtonTarget::Selected(Arc::clone(name)),
        (Some(name), None) => ButtonTarget::Applied(Arc::clone(name)),
        (None, None) => ButtonTarget::Any,
    }
}
