//! All keyboard shortcuts, in one table for the keyboard, the help sheet and the command palette.

pub(super) mod palette;

use leptos::prelude::*;
use web_sys::KeyboardEvent;

use super::session::LabSession;
use super::session::open_panels::{Drawer, Side};
use crate::sim::Command;
use crate::simulator::actions::menu::{Target, ring_page_for};
use crate::simulator::actions::partition::apart;
use crate::simulator::{Speed, Until};

/// An action for a key, a button or the palette.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Action {
    Toggle,
    Step,
    StepBack,
    Next,
    Back,
    Ahead,
    ToStart,
    ToEnd,
    Faster,
    Slower,
    SkipIdle,
    Beliefs,
    Follow,
    Side(Side),
    Drawer(Drawer),
    NextObserver,
    TruthObserver,
    Kill,
    Terminate,
    Start,
    Pause,
    Forget,
    Fork,
    Undo,
    UntilFailedPush,
    UntilFailedQuery,
    UntilServed,
    UntilAgreement,
    UntilUnhealthy,
    UntilSuspected,
    Heal,
    Share,
    Palette,
    Sheet,
    Deselect,
}

/// A row of the table.
pub(super) struct Shortcut {
    /// The value of [`KeyboardEvent::key`]; empty if there is no key.
    pub(super) key: &'static str,
    pub(super) what: &'static str,
    pub(super) group: &'static str,
    pub(super) action: Action,
}

const fn line(group: &'static str, key: &'static str, what: &'static str, action: Action) -> Shortcut {
    Shortcut { key, what, group, action }
}

/// The table, in the order of the help sheet.
pub(super) const SHORTCUTS: &[Shortcut] = &[
    line("Time", " ", "Play or pause", Action::Toggle),
    line("Time", ".", "One event forward", Action::Step),
    line("Time", ",", "One event back", Action::StepBack),
    line("Time", "n", "Next interesting event", Action::Next),
    line("Time", "l", "10 s forward", Action::Ahead),
    line("Time", "j", "10 s back", Action::Back),
    line("Time", "Home", "To the start", Action::ToStart),
    line("Time", "End", "To the end of the scenario", Action::ToEnd),
    line("Time", "]", "Faster", Action::Faster),
    line("Time", "[", "Slower", Action::Slower),
    line("Time", "i", "Skip idle time on or off", Action::SkipIdle),
    line("Run until", "", "a push fails", Action::UntilFailedPush),
    line("Run until", "", "a query fails", Action::UntilFailedQuery),
    line("Run until", "w", "pushes and queries work again", Action::UntilServed),
    line("Run until", "", "all copies of the ring agree", Action::UntilAgreement),
    line("Run until", "", "any node sees the selected instance as UNHEALTHY", Action::UntilUnhealthy),
    line("Run until", "", "any node suspects the selected one", Action::UntilSuspected),
    line("Pictures", "2", "Who believes what", Action::Beliefs),
    line("Pictures", "", "Follow one heartbeat", Action::Follow),
    line("Pictures", "", "Scenarios", Action::Side(Side::Scenario)),
    line("Pictures", "", "Settings of the cluster, and its YAML", Action::Side(Side::Settings)),
    line("Pictures", "", "Faults and commands", Action::Side(Side::Commands)),
    line("Pictures", "", "All nodes as a table", Action::Drawer(Drawer::Nodes)),
    line("Pictures", "", "Logs", Action::Drawer(Drawer::Log)),
    line("Pictures", "", "Charts", Action::Drawer(Drawer::Charts)),
    line("Pictures", "", "Loki's pages: /ring, /memberlist, /metrics, /ready", Action::Drawer(Drawer::Pages)),
    line("Pictures", "o", "Switch to the next node's view", Action::NextObserver),
    line("Pictures", "O", "See the cluster as it really is", Action::TruthObserver),
    line("Selected node", "k", "Kill it (kill -9)", Action::Kill),
    line("Selected node", "t", "Stop it (SIGTERM)", Action::Terminate),
    line("Selected node", "s", "Start it", Action::Start),
    line("Selected node", "p", "Pause or resume it (SIGSTOP, SIGCONT)", Action::Pause),
    line("Selected node", "f", "Forget its entry on the observer's ring page", Action::Forget),
    line("Selected node", "Escape", "Clear the selection", Action::Deselect),
    line(
        "Run",
        "",
        "Lose or cut a zone, the network, DNS or the ring store\u{2026}",
        Action::Side(Side::Commands),
    ),
    line("Run", "h", "Heal the network", Action::Heal),
    line("Run", "b", "Start a branch here", Action::Fork),
    line("Run", "u", "Undo", Action::Undo),
    line("Run", "", "Share this moment", Action::Share),
    line("Help", "?", "Show this help", Action::Sheet),
    line("Help", "Control+k", "Find a command", Action::Palette),
];

/// How a key is written in the help sheet.
pub(super) fn key_name(key: &str) -> &str {
    match key {
        " " => "Space",
        "Control+k" => "Ctrl or \u{2318} + K",
        "Escape" => "Esc",
        key => key,
    }
}

/// The action for a key, unless the reader is typing.
pub(super) fn action_of(event: &KeyboardEvent) -> Option<Action> {
    let key = event.key();
    if event.ctrl_key() || event.meta_key() {
        return match key.as_str() {
            "k" => Some(Action::Palette),
            "z" => Some(Action::Undo),
            _ => None,
        };
    }
    if event.alt_key() {
        return None;
    }
    SHORTCUTS.iter().find(|shortcut| shortcut.key == key).map(|shortcut| shortcut.action)
}

impl LabSession {
    /// Runs an action.
    pub(super) fn run(self, action: Action) {
        match action {
            Action::Toggle => self.change(|lab| lab.toggle()),
            Action::Step => self.change(|lab| lab.step()),
            Action::StepBack => self.change(|lab| lab.step_back()),
            Action::Next => self.change(|lab| lab.run_until(Until::NextMilestone)),
            Action::Ahead => self.change(|lab| lab.seek_by(10)),
            Action::Back => self.change(|lab| lab.seek_by(-10)),
            Action::ToStart => self.change(|lab| lab.seek(crate::base::time::Instant::START)),
            Action::ToEnd => self.change(|lab| lab.seek_end()),
            Action::Faster => self.speed(|speed| speed.faster()),
            Action::Slower => self.speed(|speed| speed.slower()),
            Action::SkipIdle => self.change(|lab| lab.clock.skips_idle = !lab.clock.skips_idle),
            Action::Beliefs => {
                self.beliefs.update(|shown| *shown = !*shown);
                self.changed();
            }
            Action::Follow if self.unfollow() => {}
            Action::Follow => self.follow(None),
            Action::Side(side) => self.side.set(Some(side)),
            Action::Drawer(drawer) => self.drawer.set(Some(drawer)),
            Action::NextObserver => self.next_observer(),
            Action::TruthObserver => self.observe(None),
            Action::Kill => self.on_node(|pod| Command::Kill { pod, dark: false }),
            Action::Terminate => self.on_node(|pod| Command::Terminate { pod }),
            Action::Start => self.on_node(|pod| Command::Start { pod, rename: None, address: None }),
            Action::Pause => self.pause_or_resume(),
            Action::Forget => self.forget(),
            Action::Fork => self.change(|lab| lab.fork()),
            Action::Undo => self.undo(),
            Action::UntilFailedPush => self.change(|lab| lab.run_until(Until::FirstFailedPush)),
            Action::UntilFailedQuery => self.change(|lab| lab.run_until(Until::FirstFailedQuery)),
            Action::UntilServed => self.change(|lab| lab.run_until(Until::Served)),
            Action::UntilAgreement => self.change(|lab| lab.run_until(Until::ViewsAgree)),
            Action::UntilUnhealthy => self.until_node(|id| Until::Unhealthy { id }),
            Action::UntilSuspected => self.until_node(|pod| Until::Suspected { pod }),
            Action::Heal => {
                self.command(vec![Command::Heal {}]);
            }
            Action::Share => self.sharing.set(true),
            Action::Palette => self.palette.set(true),
            Action::Sheet => self.sheet.update(|open| *open = !*open),
            Action::Deselect if self.unfollow() => {}
            Action::Deselect => {
                self.sheet.set(false);
                self.select(Target::default());
            }
        }
    }

    /// Goes along the timeline if an arrow key asks for it: a second, or ten with Shift. Returns whether it did.
    pub(super) fn go_along(self, event: &KeyboardEvent) -> bool {
        let seconds = if event.shift_key() { 10 } else { 1 };
        let by = match event.key().as_str() {
            "ArrowRight" => seconds,
            "ArrowLeft" => -seconds,
            _ => return false,
        };
        self.change(|lab| lab.seek_by(by));
        true
    }

    pub(super) fn speed(self, change: impl FnOnce(Speed) -> Speed) {
        self.change(|lab| lab.choose_speed(change(lab.speed())));
        let speed = self.with(|state| state.lab.speed().to_string()).unwrap_or_default();
        self.say(speed);
    }

    /// Parts pods from all others.
    pub(super) fn part(self, pods: &[u32]) {
        if let Some(command) = self.with(|state| apart(state.lab.simulation(), pods)) {
            self.command(vec![command]);
        }
    }

    fn undo(self) {
        let could = self.with(|state| state.lab.can_undo()) == Some(true);
        self.change(|lab| lab.undo());
        self.say(if could { "Undone." } else { "There is nothing to undo." });
    }

    fn selected_name(self) -> Option<String> {
        let node = self.selection.get_untracked().node();
        let name = node.and_then(|node| self.with(|state| state.name(node))?);
        if name.is_none() {
            self.say("Select a node first.");
        }
        name
    }

    fn on_node(self, command: impl FnOnce(String) -> Command) {
        if let Some(name) = self.selected_name() {
            self.command(vec![command(name)]);
        }
    }

    fn pause_or_resume(self) {
        let node = self.selection.get_untracked().node().unwrap_or(u32::MAX) as usize;
        let is_paused =
            self.with(|state| state.lab.simulation().pods.get(node).is_some_and(|pod| pod.paused));
        match is_paused {
            Some(true) => self.on_node(|pod| Command::Resume { pod }),
            _ => self.on_node(|pod| Command::Pause { pod }),
        }
    }

    fn until_node(self, until: impl FnOnce(String) -> Until) {
        if let Some(name) = self.selected_name() {
            self.change(|lab| lab.run_until(until(name)));
        }
    }

    /// Uses the observer's ring page, or for the true state that of the first process with a ring.
    fn forget(self) {
        let Some(id) = self.selected_name() else { return };
        let observer = self.observer.get_untracked();
        let via = self.with(|state| {
            let simulation = state.lab.simulation();
            let chosen = observer.and_then(|pod| simulation.pods.get(pod as usize));
            chosen.or_else(|| ring_page_for(&id, simulation)).map(|pod| pod.name.to_string())
        });
        if let Some(Some(via)) = via {
            self.command(vec![Command::Forget { via, ring: "ingester".into(), id }]);
        }
    }

    /// Switches the observer; `None` is the true state.
    pub(super) fn observe(self, observer: Option<u32>) {
        self.observer.set(observer);
        self.changed();
        let name = observer.and_then(|pod| self.with(|state| state.name(pod))?);
        self.say(name.map_or("As it really is".into(), |name| format!("As {name} sees it")));
    }

    fn next_observer(self) {
        let now = self.observer.get_untracked();
        let count = self.with(|state| state.lab.simulation().pods.len() as u32).unwrap_or(0);
        self.observe(match now {
            None if count > 0 => Some(0),
            Some(pod) if pod + 1 < count => Some(pod + 1),
            _ => None,
        });
    }

    /// Selects the next or previous node.
    pub(super) fn step_node(self, by: i64) {
        let now = self.selection.get_untracked().node();
        let names = self.with(|state| {
            let count = state.snapshot.nodes.len() as i64;
            let from = now.map_or(if by > 0 { -1 } else { 0 }, i64::from);
            let next = (count > 0).then(|| (from + by).rem_euclid(count) as u32)?;
            Some((next, super::stage::text_alternative::node_words(&state.snapshot, next)))
        });
        if let Some(Some((next, words))) = names {
            self.select(Target::Node(next));
            self.say(words);
        }
    }
}
