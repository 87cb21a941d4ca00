//! What stands around the picture: chips, a sentence, buttons, and the facts for a screen reader.

use std::sync::Arc;

use wasm_bindgen::prelude::*;
use web_sys::{Document, Element, HtmlCanvasElement, HtmlInputElement, Node};

use crate::draw::palette;
use crate::figure::{Controls, Figure as Running, Pursuit, Verdict};
use crate::loki::service::Service;
use crate::sim::Pod;
use crate::web::browser;

/// The elements of a figure.
pub(super) struct Parts {
    document: Document,
    /// Around all others.
    frame: Element,
    pub(super) canvas: HtmlCanvasElement,
    /// The author's words: what readers can try, what they are to bring about, and what the figure is about.
    hint: Element,
    goal: Element,
    caption: Element,
    verdicts: Element,
    sentence: Element,
    facts: Element,
    /// The present instant in words.
    clock: Element,
    pub(super) buttons: Buttons,
    /// Leads to the simulator, at this very moment.
    link: Option<Element>,
    site: String,
}

/// What a reader can do. Those that were not asked for are in no page.
pub(super) struct Buttons {
    pub(super) kill: Element,
    pub(super) freeze: Element,
    pub(super) cut: Element,
    pub(super) follow: Element,
    pub(super) play: Element,
    pub(super) replay: Element,
    /// The present instant, in seconds since the start.
    pub(super) time: HtmlInputElement,
    /// Starts again after too many steps to a goal.
    pub(super) again: Element,
}

/// The page's own colours, and the figure's style.
const STYLE: [&str; 2] =
    [include_str!("../../../style/tokens.css"), include_str!("../../../style/figure.css")];

/// The style of all figures, for their shadows.
pub fn stylesheet() -> String {
    let tokens = STYLE[0].replace(":root", ".figure").replace("[data-theme", ".figure[data-theme");
    tokens + STYLE[1]
}

fn make(document: &Document, tag: &str, class: &str) -> Option<Element> {
    let element = document.create_element(tag).ok()?;
    element.set_class_name(class);
    // Pages style it by the same name: `::part(button)`.
    let _ = element.set_attribute("part", &class.replace("figure-", ""));
    Some(element)
}

impl Parts {
    /// Builds the elements inside `root`, still unseen.
    pub(super) fn new(root: &Node, controls: Controls, site: &str) -> Option<Self> {
        let document = root.owner_document()?;
        let part = |tag: &str, class: &str| make(&document, tag, class);
        let canvas: HtmlCanvasElement = part("canvas", "figure-canvas")?.dyn_into().ok()?;
        canvas.set_tab_index(0);
        let _ = canvas.set_attribute("role", "img");
        let row = part("p", "figure-buttons")?;
        let button = |name: &str, shown_with: &[Controls]| {
            let button = part("button", "figure-button")?;
            let _ = button.set_attribute("type", "button");
            let _ = button.set_attribute("data-action", name);
            if shown_with.contains(&controls) {
                row.append_child(&button).ok()?;
            }
            Some(button)
        };
        let time: HtmlInputElement = part("input", "figure-time")?.dyn_into().ok()?;
        for (name, value) in [("type", "range"), ("min", "0"), ("step", "0.1"), ("aria-label", "Time")] {
            let _ = time.set_attribute(name, value);
        }
        let buttons = Buttons {
            kill: button("kill", &[Controls::Few, Controls::Full])?,
            freeze: button("freeze", &[Controls::Full])?,
            cut: button("cut", &[Controls::Few, Controls::Full])?,
            follow: button("follow", &[Controls::Few, Controls::Full])?,
            play: button("play", &[Controls::Time, Controls::Few, Controls::Full])?,
            replay: button("replay", &[Controls::Time, Controls::Full])?,
            time,
            again: button("again", &[])?,
        };
        buttons.again.set_text_content(Some("Start again"));
        buttons.replay.set_text_content(Some("Replay"));
        let clock = part("span", "figure-clock")?;
        let has_time = [Controls::Time, Controls::Full].contains(&controls);
        if has_time {
            row.append_child(&buttons.time).ok()?;
            row.append_child(&clock).ok()?;
        }
        let link = part("a", "figure-link").filter(|_| controls != Controls::None && !site.is_empty());
        if let Some(link) = &link {
            link.set_text_content(Some("Open in Simulate"));
            let _ = link.set_attribute("href", &format!("{site}#/simulate"));
            if !browser::base_address().starts_with(site) {
                // The reader keeps the page with the figure.
                let _ = link.set_attribute("target", "_blank");
                let _ = link.set_attribute("rel", "noopener");
            }
            row.append_child(link).ok()?;
        }
        let frame = part("div", "figure")?;
        let parts = Self {
            frame,
            canvas,
            hint: part("p", "figure-hint")?,
            goal: part("p", "figure-goal")?,
            caption: part("p", "figure-caption")?,
            verdicts: part("p", "figure-verdicts")?,
            sentence: part("p", "figure-sentence")?,
            facts: part("ul", "unseen")?,
            clock,
            buttons,
            link,
            site: site.to_owned(),
            document: document.clone(),
        };
        let _ = parts.frame.set_attribute("hidden", "");
        let _ = parts.goal.set_attribute("role", "status");
        write_line(&parts.goal, "");
        let (above, picture) = ([&parts.hint, &parts.goal, &parts.verdicts], parts.canvas.as_ref());
        for part in above.into_iter().chain([picture, &parts.sentence, &row, &parts.facts, &parts.caption]) {
            parts.frame.append_child(part).ok()?;
        }
        if controls == Controls::None {
            row.remove();
        }
        root.append_child(&parts.frame).ok()?;
        Some(parts)
    }

    pub(super) fn show(&self) {
        let _ = self.frame.remove_attribute("hidden");
    }

    pub(super) fn remove(&self) {
        self.frame.remove();
    }

    /// Writes the author's lines.
    pub(super) fn label(&self, hint: &str, caption: &str) {
        write_line(&self.hint, hint);
        write_line(&self.caption, caption);
    }

    /// Writes the goal and how far the reader has come, or what is wrong with it.
    pub(super) fn pursue(&self, said: &str, pursuit: Option<&Pursuit>) {
        write_line(&self.goal, said);
        let is_reached = pursuit.is_some_and(|pursuit| pursuit.reached.is_some());
        let _ = self.goal.set_attribute("part", if is_reached { "goal reached" } else { "goal" });
        if pursuit.is_some_and(Pursuit::is_missed) {
            let _ = self.goal.append_child(&self.buttons.again);
        }
    }

    /// Writes down what time it is.
    pub(super) fn tick(&self, running: &Running) {
        let [now, end] = [running.now(), running.end()].map(super::seconds);
        let text = format!("{}:{:02}", now as u64 / 60, now as u64 % 60);
        if self.clock.text_content().as_deref() != Some(&text) {
            self.clock.set_text_content(Some(&text));
            let _ = self.buttons.time.set_attribute("aria-valuetext", &text);
            self.buttons.time.set_max(&end.ceil().to_string());
        }
        self.buttons.time.set_value_as_number(now);
    }

    pub(super) fn restyle(&self, is_dark: bool) {
        let _ = self.frame.set_attribute("data-theme", if is_dark { "dark" } else { "light" });
    }

    /// The colours that the page's style gives it: `read` returns the value of a property of an element, as #rrggbb.
    pub(super) fn colours(&self, read: &js_sys::Function) -> Vec<String> {
        let colour = |name: &str| read.call2(&JsValue::NULL, &self.frame, &name.into()).ok()?.as_string();
        palette::colours(|name| colour(name).unwrap_or_default())
    }

    /// Writes what goes on. Without motion, time only passes to the next event.
    pub(super) fn write(&self, running: &Running, sentence: &str, verdicts: &[Verdict]) {
        self.verdicts.set_text_content(None);
        for verdict in verdicts {
            let class = match verdict.service {
                Service::Works => "figure-chip",
                Service::NoSpare => "figure-chip warn",
                Service::Fails => "figure-chip bad",
            };
            if let Some(chip) = make(&self.document, "span", class) {
                chip.set_text_content(Some(&verdict.text));
                let _ = chip.set_attribute("title", &verdict.why);
                let _ = self.verdicts.append_child(&chip);
            }
        }
        self.say(sentence);
        self.facts.set_text_content(None);
        for fact in running.facts().iter().take(40) {
            if let Some(item) = make(&self.document, "li", "") {
                item.set_text_content(Some(fact));
                let _ = self.facts.append_child(&item);
            }
        }
        let Buttons { kill, freeze, cut, follow, play, replay: _, time: _, again: _ } = &self.buttons;
        let say = |button: &Element, text: &str| button.set_text_content(Some(text));
        match subject(running, |pod| !pod.is_up()) {
            Subject::Changed(name) => say(kill, &format!("Start {name}")),
            Subject::Selected(name) => say(kill, &format!("Kill {name}")),
            Subject::Any => say(kill, "Kill an ingester"),
        }
        match subject(running, |pod| pod.paused) {
            Subject::Changed(name) => say(freeze, &format!("Resume {name}")),
            Subject::Selected(name) => say(freeze, &format!("Pause {name}")),
            Subject::Any => say(freeze, "Pause an ingester"),
        }
        say(cut, if running.is_cut() { "Heal the network" } else { "Cut the network in two" });
        say(follow, if running.is_following() { "Stop following" } else { "Follow one heartbeat" });
        say(
            play,
            if running.look.reduced_motion {
                "Next event"
            } else if running.is_playing() {
                "Pause"
            } else {
                "Play"
            },
        );
    }

    /// Writes the sentence below the picture.
    pub(super) fn say(&self, sentence: &str) {
        self.sentence.set_text_content(Some(sentence));
        let _ = self.canvas.set_attribute("aria-label", sentence);
    }

    /// Points the link at the present moment.
    pub(super) fn aim(&self, running: &Running) {
        if let Some(link) = &self.link {
            let state = running.link().unwrap_or_default();
            let _ = link.set_attribute("href", &format!("{}#/simulate?{state}", self.site));
        }
    }

    /// The link, which is told where to lead once the pointer or the focus is on it.
    pub(super) fn link(&self) -> Option<&Element> {
        self.link.as_ref()
    }
}

/// An empty line takes no room.
fn write_line(line: &Element, text: &str) {
    line.set_text_content(Some(text));
    let _ = line.toggle_attribute_with_force("hidden", text.is_empty());
}

/// Whom a button is about.
pub(super) enum Subject {
    /// An ingester to which it was done already; now it is undone.
    Changed(Arc<str>),
    Selected(Arc<str>),
    Any,
}

/// Whom a button is about, given to whom it was done.
pub(super) fn subject(running: &Running, is_done: impl Fn(&Pod) -> bool) -> Subject {
    let names = running.view().ingesters.iter().map(|one| &one.name);
    let is_changed = |name: &&Arc<str>| running.simulation().pod(name).is_some_and(&is_done);
    match (names.clone().find(is_changed), running.selected()) {
        (_, Some(name)) if is_changed(&name) => Subject::Changed(Arc::clone(name)),
        (_, Some(name)) => Subject::Selected(Arc::clone(name)),
        (Some(name), None) => Subject::Changed(Arc::clone(name)),
        (None, None) => Subject::Any,
    }
}
