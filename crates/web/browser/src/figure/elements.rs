//! A figure's DOM elements around the diagram: status badges, a caption, buttons, and a text description for
//! screen readers.

use std::sync::Arc;

use ringside_draw::snapshot::ProcessState;
use ringside_engine::loki::service::Availability;
use ringside_engine::sim::{Command, Pod};
use ringside_figure::FigureControls::{Few, Full, Time};
use ringside_figure::{Figure as FigureModel, FigureControls, GoalProgress, StatusBadge};
use ringside_simulator::health::lines::REPLAY_PAGE;
use wasm_bindgen::prelude::*;
use web_sys::{Element, HtmlCanvasElement, HtmlElement, HtmlInputElement, Node};

use super::dom::{append_element, set_text_or_hide};
use super::menu::Menu;
use crate::browser;
use crate::browser::set_attributes;
use crate::label_editor::LabelEditor;

pub(super) struct FigureElements {
    /// Contains all other elements.
    pub(super) container: HtmlElement,
    pub(super) canvas: HtmlCanvasElement,
    pub(super) label_editor: LabelEditor,
    /// `None` in a figure without controls.
    pub(super) menu: Option<Menu>,
    pub(super) controls: FigureControls,
    /// The author's hint on what users can try.
    pub(super) hint: Element,
    /// The goal that users should reach, and their progress towards it.
    goal: Element,
    /// The author's description of the figure.
    pub(super) caption: Element,
    /// Says which cluster is simulated.
    pub(super) cluster: Element,
    badges: Element,
    narration: Element,
    /// A visually hidden list that describes the diagram for screen readers.
    text_alternative: Element,
    /// The current time as text.
    clock: Element,
    pub(super) buttons: Buttons,
    /// The link that opens the simulator. It only gets the figure's current time on hover, focus or click.
    pub(super) simulator_link: Option<Element>,
    site_url: String,
}

/// The figure's buttons and time slider. Controls that the `controls` attribute excludes aren't attached to
/// the document.
pub(super) struct Buttons {
    pub(super) kill: Element,
    /// Takes the place of `follow` while one ingester is down, because the second loss is the surprising one.
    pub(super) kill_second: Element,
    /// One button that kills two ingesters in turn, and then starts them. Only the home page shows it.
    pub(super) next: Element,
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
    [include_str!("../../../../../style/tokens.css"), include_str!("../../../../../style/figure.css")];

/// The style sheet for every figure's shadow root.
pub fn stylesheet() -> String {
    let tokens = STYLE_SHEETS[0].replace(":root", ".figure").replace("[data-theme", ".figure[data-theme");
    tokens + STYLE_SHEETS[1]
}

impl FigureElements {
    /// Builds the elements inside `root`, initially hidden.
    pub(super) fn new(root: &Node, controls: FigureControls, site_url: &str) -> Option<Self> {
        let container: HtmlElement = append_element(root, "div", "figure")?;
        container.set_hidden(true);
        let append = |tag: &str, class: &str| append_element::<Element>(&container, tag, class);
        let hint = append("p", "figure-hint")?;
        let goal = append("p", "figure-goal")?;
        set_attributes(&goal, &[("role", "status"), ("hidden", "")]);
        let badges = append("p", "figure-verdicts")?;
        let canvas: HtmlCanvasElement = append_element(&container, "canvas", "figure-canvas")?;
        set_attributes(&canvas, &[("role", "img"), ("tabindex", "0")]);
        let stream: HtmlElement = append_element(&container, "div", "figure-stream")?;
        stream.set_hidden(true);
        append_element::<Element>(&stream, "input", "figure-labels")?;
        append_element::<Element>(&stream, "p", "figure-labels-error")?.set_id("labels-error");
        let has_controls = controls != FigureControls::None;
        let menu = if has_controls { Menu::new(&container, &canvas) } else { None };
        let narration = append("p", "figure-sentence")?;
        let button_row = append("p", "figure-buttons")?;
        let control = |tag: &str, class: &str, shown_with: &[FigureControls]| {
            let element: Element = append_element(&button_row, tag, class)?;
            if !shown_with.contains(&controls) {
                element.remove();
            }
            Some(element)
        };
        let button = |action: &str, text: &str, shown_with: &[FigureControls]| {
            let button = control("button", "figure-button", shown_with)?;
            let part = format!("button {action}");
            set_attributes(&button, &[("type", "button"), ("data-action", action), ("part", &part)]);
            button.set_text_content(Some(text));
            Some(button)
        };
        let buttons = Buttons {
            next: button("next", "", &[Few])?,
            kill: button("kill", "", &[Few, Full])?,
            pause: button("freeze", "", &[Full])?,
            partition: button("cut", "", &[Few, Full])?,
            follow: button("follow", "", &[Few, Full])?,
            kill_second: button("kill-second", "", &[Few, Full])?,
            play: button("play", "", &[Time, Few, Full])?,
            replay: button("replay", "Replay", &[Time, Full])?,
            time_slider: control("input", "figure-time", &[Time, Full])?.unchecked_into(),
            restart: button("again", "Start again", &[])?,
        };
        let slider_attributes = [("type", "range"), ("min", "0"), ("step", "0.1"), ("aria-label", "Time")];
        set_attributes(&buttons.time_slider, &slider_attributes);
        let clock = control("span", "figure-clock", &[Time, Full])?;
        let simulator_link =
            if site_url.is_empty() { None } else { append_simulator_link(&button_row, site_url) };
        if !has_controls {
            button_row.remove();
        }
        Some(Self {
            label_editor: LabelEditor::new(stream)?,
            text_alternative: append("ul", "unseen")?,
            caption: append("p", "figure-caption")?,
            cluster: append("p", "figure-cluster")?,
            site_url: site_url.to_owned(),
            container,
            canvas,
            menu,
            controls,
            hint,
            goal,
            badges,
            narration,
            clock,
            buttons,
            simulator_link,
        })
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

    /// Qualifies the last badge, which says that no line is lost.
    fn append_replay_link(&self) -> Option<()> {
        let link: Element = append_element(&self.badges.last_child()?, "a", "figure-exception")?;
        link.set_text_content(Some("with one exception"));
        if !self.site_url.is_empty() {
            let address = format!("{}{REPLAY_PAGE}", self.site_url);
            set_attributes(&link, &[("href", &address), ("target", "_blank"), ("rel", "noopener")]);
        }
        Some(())
    }

    /// Updates the badges, the narration, the text alternative and the button labels. With reduced motion,
    /// "Play" becomes "Next event".
    pub(super) fn update(
        &self,
        model: &FigureModel,
        narration: &str,
        badges: &[StatusBadge],
        is_moving: bool,
    ) {
        self.badges.set_text_content(None);
        for badge in badges.iter().chain(&model.line_badge()) {
            let class = match badge.service {
                Availability::Works => "figure-chip",
                Availability::NoSpare => "figure-chip warn",
                Availability::Fails => "figure-chip bad",
            };
            if let Some(badge_element) = append_element::<Element>(&self.badges, "span", class) {
                badge_element.set_text_content(Some(&badge.text));
                let _ = badge_element.set_attribute("title", &badge.why);
            }
        }
        if model.rests_on_replay() {
            self.append_replay_link();
        }
        self.set_narration(narration);
        self.text_alternative.set_text_content(None);
        for description in model.text_alternative().iter().take(40) {
            if let Some(item) = append_element::<Element>(&self.text_alternative, "li", "") {
                item.set_text_content(Some(description));
            }
        }
        let Buttons { kill, kill_second, pause, partition, follow, play, .. } = &self.buttons;
        let ingesters = &model.ring_view().ingesters;
        let down_count = ingesters.iter().filter(|ingester| ingester.process == ProcessState::Down).count();
        let offers_second =
            kill_second.is_connected() && (1..ingesters.len()).contains(&down_count) && !model.is_following();
        let _ = kill_second.toggle_attribute_with_force("hidden", !offers_second);
        kill_second.set_text_content(Some(if down_count > 1 {
            "Kill one more"
        } else {
            "Kill a second one"
        }));
        let _ = follow.toggle_attribute_with_force("hidden", offers_second && !pause.is_connected());
        let _ = partition.toggle_attribute_with_force("hidden", model.simulation().pods.len() < 2);
        let set_text = |button: &Element, text: &str| button.set_text_content(Some(text));
        let toggle_label =
            |apply: &str, undo: &str, is_applied: fn(&Pod) -> bool| match button_target(model, is_applied) {
                Some((name, is_applied)) => format!("{} {name}", if is_applied { undo } else { apply }),
                None => format!("{apply} an ingester"),
            };
        set_text(kill, &toggle_label("Kill", "Start", |pod| !pod.is_up()));
        let next_action = if second_victim(model).is_some() { kill_second } else { kill };
        self.buttons.next.set_text_content(next_action.text_content().as_deref());
        set_text(pause, &toggle_label("Pause", "Resume", |pod| pod.paused));
        set_text(
            partition,
            if model.is_partitioned() { "Heal the network" } else { "Cut the network in two" },
        );
        set_text(follow, if model.is_following() { "Stop following" } else { "Follow one heartbeat" });
        let play_label = if is_moving { "Pause" } else { "Play" };
        set_text(play, if model.look.reduced_motion { "Next event" } else { play_label });
    }

    /// Sets the narration below the diagram, which is also the canvas's accessible label.
    pub(super) fn set_narration(&self, narration: &str) {
        // A line doesn’t break between a number and its unit.
        let keep_unit = |word: &str| match word.trim_end().parse::<u32>() {
            Ok(_) => word.replace(' ', "\u{a0}"),
            Err(_) => word.to_owned(),
        };
        self.narration
            .set_text_content(Some(&narration.split_inclusive(' ').map(keep_unit).collect::<String>()));
        let _ = self.canvas.set_attribute("aria-label", narration);
    }

    /// Points the simulator link at the figure's current time. A figure that plays goes on playing there.
    pub(super) fn update_simulator_link(&self, model: &FigureModel) {
        if let Some(link) = &self.simulator_link {
            let query = model.permalink_query().unwrap_or_default();
            let play = if model.is_playing() { "&play=1" } else { "" };
            let _ = link.set_attribute("href", &format!("{}#/simulate?{query}{play}", self.site_url));
        }
    }
}

/// The ingester that a toggle button acts on, and whether the button undoes its action there. That is the selected
/// one, or else the first to which the action has been applied.
pub(super) fn button_target(model: &FigureModel, is_applied: fn(&Pod) -> bool) -> Option<(Arc<str>, bool)> {
    let is_applied_to = |name: &&Arc<str>| model.simulation().pod(name).is_some_and(is_applied);
    let mut names = model.ring_view().ingesters.iter().map(|ingester| &ingester.name);
    let name = model.selected_pod_name().or_else(|| names.find(is_applied_to))?;
    Some((Arc::clone(name), is_applied_to(&name)))
}

/// The ingester to kill next, if the user has just killed the only one that is down.
pub(super) fn second_victim(model: &FigureModel) -> Option<Arc<str>> {
    // A story adds these by itself.
    let is_implied = |command: &Command| matches!(command, Command::Skip { .. } | Command::Recover { .. });
    let last_step = model.branch().steps().iter().rfind(|step| !is_implied(&step.command))?;
    let has_killed = matches!(last_step.command, Command::Kill { .. });
    let down_count = model.simulation().pods.iter().filter(|pod| !pod.is_up()).count();
    model.pod_to_kill().filter(|_| has_killed && down_count == 1)
}

fn append_simulator_link(parent: &Element, site_url: &str) -> Option<Element> {
    let link: Element = append_element(parent, "a", "figure-link")?;
    link.set_text_content(Some("Open in Simulate"));
    let _ = link.set_attribute("href", &format!("{site_url}#/simulate"));
    if !browser::base_url().starts_with(site_url) {
        // Open the simulator in a new tab, so that the user doesn't lose the host page.
        set_attributes(&link, &[("target", "_blank"), ("rel", "noopener")]);
    }
    Some(link)
}
