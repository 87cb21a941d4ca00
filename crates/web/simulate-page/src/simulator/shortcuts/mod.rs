//! All keyboard shortcuts, in one table that drives key handling, the help sheet and the command palette.

pub(super) mod palette;

use leptos::prelude::*;
use ringside_engine::sim::Command;
use ringside_simulator::actions::menu::{MenuTarget, pod_serving_ring};
use ringside_simulator::actions::partition::partition_command;
use ringside_simulator::run::ownership::CloudMode;
use ringside_simulator::{Speed, StopCondition};
use web_sys::KeyboardEvent;

use super::session::SimulatorSession;
use super::session::open_panels::{SideTab, StageTab};

/// A user action, triggered by a key, a button or the command palette.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum UiAction {
    TogglePlay,
    Step,
    StepBack,
    NextMilestone,
    SeekBack,
    SeekForward,
    ToStart,
    ToEnd,
    Faster,
    Slower,
    ToggleSkipIdle,
    ToggleTab(StageTab),
    ToggleFollow,
    ShowCloud(Option<CloudMode>),
    OpenSidePanel(SideTab),
    OpenTab(StageTab),
    NextObserver,
    /// Clears the observer, so that the diagram shows the simulation's actual state.
    ShowTrueState,
    Kill,
    Terminate,
    Start,
    TogglePodPause,
    Forget,
    Fork,
    Undo,
    UntilFailedPush,
    UntilFailedQuery,
    /// Runs until pushes and queries work again.
    UntilRecovered,
    UntilAgreement,
    UntilUnhealthy,
    UntilSuspected,
    AddIngester,
    RemoveIngester,
    Upgrade,
    Heal,
    Share,
    OpenPalette,
    ToggleHelp,
    Deselect,
}

/// An action with its key and description, as listed in `SHORTCUTS`.
pub(super) struct Shortcut {
    /// The value of [`KeyboardEvent::key`]; empty if there is no key.
    pub(super) key: &'static str,
    pub(super) description: &'static str,
    pub(super) group: &'static str,
    pub(super) action: UiAction,
}

const fn shortcut(
    group: &'static str,
    key: &'static str,
    description: &'static str,
    action: UiAction,
) -> Shortcut {
    Shortcut { key, description, group, action }
}

/// All shortcuts, in the order of the help sheet.
pub(super) const SHORTCUTS: &[Shortcut] = &[
    shortcut("Time", " ", "Play or pause", UiAction::TogglePlay),
    shortcut("Time", ".", "One event forward", UiAction::Step),
    shortcut("Time", ",", "One event back", UiAction::StepBack),
    shortcut("Time", "n", "Next interesting event", UiAction::NextMilestone),
    shortcut("Time", "l", "10 s forward", UiAction::SeekForward),
    shortcut("Time", "j", "10 s back", UiAction::SeekBack),
    shortcut("Time", "Home", "To the start", UiAction::ToStart),
    shortcut("Time", "End", "To the end of the scenario", UiAction::ToEnd),
    shortcut("Time", "]", "Faster", UiAction::Faster),
    shortcut("Time", "[", "Slower", UiAction::Slower),
    shortcut("Time", "i", "Skip idle time on or off", UiAction::ToggleSkipIdle),
    shortcut("Run until", "", "a push fails", UiAction::UntilFailedPush),
    shortcut("Run until", "", "a query fails", UiAction::UntilFailedQuery),
    shortcut("Run until", "w", "pushes and queries work again", UiAction::UntilRecovered),
    shortcut("Run until", "", "all copies of the ring agree", UiAction::UntilAgreement),
    shortcut("Run until", "", "any member sees the selected ingester as UNHEALTHY", UiAction::UntilUnhealthy),
    shortcut("Run until", "", "any member suspects the selected one", UiAction::UntilSuspected),
    shortcut("Pictures", "", "The way of a push and a query", UiAction::OpenTab(StageTab::Pods)),
    shortcut("Pictures", "c", "Copies of the log lines", UiAction::ToggleTab(StageTab::Copies)),
    shortcut("Pictures", "", "Messages between members", UiAction::OpenTab(StageTab::Messages)),
    shortcut("Pictures", "2", "Who believes what", UiAction::ToggleTab(StageTab::Beliefs)),
    shortcut("Pictures", "", "Follow one heartbeat", UiAction::ToggleFollow),
    shortcut("Pictures", "", "One stream and its walk", UiAction::ShowCloud(None)),
    shortcut(
        "Pictures",
        "",
        "Which streams move when an ingester joins or leaves",
        UiAction::ShowCloud(Some(CloudMode::Ring)),
    ),
    shortcut("Pictures", "", "The ring beside hash mod N", UiAction::ShowCloud(Some(CloudMode::Modulo))),
    shortcut("Pictures", "", "Legend, and details of the cluster", UiAction::OpenSidePanel(SideTab::More)),
    shortcut("Pictures", "", "Scenarios", UiAction::OpenSidePanel(SideTab::Scenario)),
    shortcut(
        "Pictures",
        "",
        "Settings of the cluster, and its YAML",
        UiAction::OpenSidePanel(SideTab::Settings),
    ),
    shortcut("Pictures", "", "Start another cluster", UiAction::OpenSidePanel(SideTab::Cluster)),
    shortcut("Pictures", "", "All processes as a table", UiAction::OpenTab(StageTab::Nodes)),
    shortcut("Pictures", "", "Loki’s own logs", UiAction::OpenTab(StageTab::Logs)),
    shortcut("Pictures", "", "Loki’s metrics", UiAction::OpenTab(StageTab::Metrics)),
    shortcut(
        "Pictures",
        "",
        "Loki's pages: /ring, /memberlist, /metrics, /ready",
        UiAction::OpenTab(StageTab::Endpoints),
    ),
    shortcut("Pictures", "o", "Switch to the next member's view", UiAction::NextObserver),
    shortcut("Pictures", "O", "See the cluster as it really is", UiAction::ShowTrueState),
    shortcut("Selection", "k", "Kill it (kill -9)", UiAction::Kill),
    shortcut("Selection", "t", "Stop it (SIGTERM)", UiAction::Terminate),
    shortcut("Selection", "s", "Start it", UiAction::Start),
    shortcut("Selection", "p", "Pause or resume it (SIGSTOP, SIGCONT)", UiAction::TogglePodPause),
    shortcut("Selection", "f", "Forget its entry on the observer's ring page", UiAction::Forget),
    shortcut("Selection", "Escape", "Close the panel, or clear the selection", UiAction::Deselect),
    shortcut(
        "Run",
        "",
        "Faults of a zone, the network, DNS or the ring store, and all commands",
        UiAction::OpenSidePanel(SideTab::Commands),
    ),
    shortcut("Run", "", "Add an ingester", UiAction::AddIngester),
    shortcut("Run", "", "Remove an ingester", UiAction::RemoveIngester),
    shortcut("Run", "", "Upgrade Loki", UiAction::Upgrade),
    shortcut("Run", "h", "Heal the network", UiAction::Heal),
    shortcut("Run", "b", "Start a branch here, to compare two runs", UiAction::Fork),
    shortcut("Run", "u", "Undo", UiAction::Undo),
    shortcut("Run", "", "Share this moment", UiAction::Share),
    shortcut("Help", "?", "Show this help", UiAction::ToggleHelp),
    shortcut("Help", "Control+k", "Find a command", UiAction::OpenPalette),
];

/// How a key is written in the help sheet.
pub(super) fn key_label(key: &str) -> &str {
    match key {
        " " => "Space",
        "Control+k" => "Ctrl or ⌘ + K",
        "Escape" => "Esc",
        key => key,
    }
}

/// The action bound to a key event, if any.
pub(super) fn action_for_key(event: &KeyboardEvent) -> Option<UiAction> {
    let key = event.key();
    if event.ctrl_key() || event.meta_key() {
        return match key.as_str() {
            "k" => Some(UiAction::OpenPalette),
            "z" => Some(UiAction::Undo),
            _ => None,
        };
    }
    if event.alt_key() {
        return None;
    }
    SHORTCUTS.iter().find(|shortcut| shortcut.key == key).map(|shortcut| shortcut.action)
}

impl SimulatorSession {
    pub(super) fn run_action(self, action: UiAction) {
        self.is_stepping.set(matches!(action, UiAction::Step | UiAction::StepBack));
        match action {
            UiAction::TogglePlay => self.apply_change(|simulator| simulator.toggle_playing()),
            UiAction::Step => self.apply_change(|simulator| simulator.step()),
            UiAction::StepBack => self.apply_change(|simulator| simulator.step_back()),
            UiAction::NextMilestone => self.run_until(StopCondition::NextMilestone),
            UiAction::SeekForward => self.apply_change(|simulator| simulator.seek_by(10)),
            UiAction::SeekBack => self.apply_change(|simulator| simulator.seek_by(-10)),
            UiAction::ToStart => {
                self.apply_change(|simulator| simulator.seek(ringside_engine::base::time::Instant::START))
            }
            UiAction::ToEnd => self.apply_change(|simulator| simulator.seek_end()),
            UiAction::Faster => self.change_speed(|speed| speed.faster()),
            UiAction::Slower => self.change_speed(|speed| speed.slower()),
            UiAction::ToggleSkipIdle => {
                self.apply_change(|simulator| simulator.clock.skips_idle = !simulator.clock.skips_idle)
            }
            UiAction::ToggleTab(tab) => self.toggle_tab(tab),
            UiAction::ShowCloud(mode) => self.show_cloud(mode),
            UiAction::ToggleFollow if self.unfollow() => {}
            UiAction::ToggleFollow => {
                self.open_tab(StageTab::Ring);
                self.follow(None);
            }
            UiAction::OpenSidePanel(tab) => self.side_tab.set(Some(tab)),
            UiAction::OpenTab(tab) => self.open_tab(tab),
            UiAction::NextObserver => self.cycle_observer(),
            UiAction::ShowTrueState => self.set_observer(None),
            UiAction::Kill => self.run_on_selected(|pod| Command::Kill { pod, dark: false }),
            UiAction::Terminate => self.run_on_selected(|pod| Command::Terminate { pod }),
            UiAction::Start => {
                self.run_on_selected(|pod| Command::Start { pod, rename: None, address: None })
            }
            UiAction::TogglePodPause => self.pause_or_resume(),
            UiAction::Forget => self.forget_selected(),
            UiAction::Fork => self.apply_change(|simulator| simulator.fork()),
            UiAction::Undo => self.undo(),
            UiAction::UntilFailedPush => self.run_until(StopCondition::FirstFailedPush),
            UiAction::UntilFailedQuery => self.run_until(StopCondition::FirstFailedQuery),
            UiAction::UntilRecovered => self.run_until(StopCondition::Served),
            UiAction::UntilAgreement => self.run_until(StopCondition::ViewsAgree),
            UiAction::UntilUnhealthy => self.run_until_selected(|id| StopCondition::Unhealthy { id }),
            UiAction::UntilSuspected => self.run_until_selected(|pod| StopCondition::Suspected { pod }),
            UiAction::AddIngester => self.scale(|count, step| count + step),
            UiAction::RemoveIngester => self.scale(usize::saturating_sub),
            UiAction::Upgrade => self.upgrade(),
            UiAction::Heal => {
                self.send_commands(vec![Command::Heal {}]);
            }
            UiAction::Share => self.open_share(),
            UiAction::OpenPalette => self.is_palette_open.set(true),
            UiAction::ToggleHelp => self.is_help_open.update(|open| *open = !*open),
            UiAction::Deselect => self.dismiss(),
        }
    }

    pub(super) fn run_until(self, condition: StopCondition) {
        self.apply_change(|simulator| simulator.run_until(condition));
    }

    /// Closes the topmost thing that is open.
    fn dismiss(self) {
        if self.is_help_open.get_untracked() {
            self.is_help_open.set(false);
        } else if self.side_tab.get_untracked().is_some() {
            self.side_tab.set(None);
        } else if self.stage_tab.get_untracked() == StageTab::Pods {
            if let Some(pod) = self.selection.get_untracked().pod_index() {
                ringside_browser::browser::focus(&format!("pod-card-{pod}"));
                self.select(MenuTarget::default());
            }
        } else if self.stage_tab.get_untracked() != StageTab::Ring {
            self.open_tab(StageTab::Ring);
        } else if !self.unfollow() {
            self.select(MenuTarget::default());
        }
    }

    /// Handles the left and right arrow keys by seeking one second, or ten with Shift. Returns whether the
    /// event was handled.
    pub(super) fn seek_with_arrow_key(self, event: &KeyboardEvent) -> bool {
        let seconds = if event.shift_key() { 10 } else { 1 };
        let offset_secs = match event.key().as_str() {
            "ArrowRight" => seconds,
            "ArrowLeft" => -seconds,
            _ => return false,
        };
        self.apply_change(|simulator| simulator.seek_by(offset_secs));
        true
    }

    pub(super) fn change_speed(self, change: impl FnOnce(Speed) -> Speed) {
        self.apply_change(|simulator| simulator.set_manual_speed(change(simulator.speed())));
        let speed = self.with(|state| state.simulator.speed().to_string()).unwrap_or_default();
        self.announcement.set(speed);
    }

    /// Partitions the network between these pods and all others.
    pub(super) fn isolate_pods(self, pods: &[u32]) {
        if let Some(command) = self.with(|state| partition_command(state.simulator.simulation(), pods)) {
            self.send_commands(vec![command]);
        }
    }

    fn undo(self) {
        self.settle_count();
        let could_undo = self.with(|state| state.simulator.can_undo()) == Some(true);
        self.apply_change(|simulator| simulator.undo());
        self.announce(if could_undo { "Undone." } else { "There is nothing to undo." });
    }

    /// The name of the selected pod. If none is selected, asks the user to select one.
    fn require_selected_pod(self) -> Option<String> {
        let node = self.selection.get_untracked().pod_index();
        let name = node.and_then(|node| self.with(|state| state.pod_name(node))?);
        if name.is_none() {
            self.announce(format!("Select a {} first.", self.with(|state| state.unit()).unwrap_or_default()));
        }
        name
    }

    fn run_on_selected(self, make_command: impl FnOnce(String) -> Command) {
        if let Some(name) = self.require_selected_pod() {
            self.send_commands(vec![make_command(name)]);
        }
    }

    fn pause_or_resume(self) {
        let node = self.selection.get_untracked().pod_index().unwrap_or(u32::MAX) as usize;
        let is_paused =
            self.with(|state| state.simulator.simulation().pods.get(node).is_some_and(|pod| pod.paused));
        match is_paused {
            Some(true) => self.run_on_selected(|pod| Command::Resume { pod }),
            _ => self.run_on_selected(|pod| Command::Pause { pod }),
        }
    }

    fn run_until_selected(self, make_condition: impl FnOnce(String) -> StopCondition) {
        if let Some(name) = self.require_selected_pod() {
            self.run_until(make_condition(name));
        }
    }

    /// Forgets the selected pod's entry through the observer's `/ring` endpoint. Without an observer, uses
    /// the first process that serves a ring.
    fn forget_selected(self) {
        let Some(id) = self.require_selected_pod() else { return };
        let observer = self.observer.get_untracked();
        let via = self.with(|state| {
            let simulation = state.simulator.simulation();
            let observer_pod = observer.and_then(|pod| simulation.pods.get(pod as usize));
            observer_pod.or_else(|| pod_serving_ring(&id, simulation)).map(|pod| pod.name.to_string())
        });
        if let Some(Some(via)) = via {
            self.send_commands(vec![Command::Forget { via, ring: "ingester".into(), id }]);
        }
    }

    /// Shows the cluster as the given pod sees it; `None` shows the simulation's actual state.
    pub(super) fn set_observer(self, observer: Option<u32>) {
        self.observer.set(observer);
        self.mark_changed();
        let name = observer.and_then(|pod| self.with(|state| state.pod_name(pod))?);
        self.announcement.set(name.map_or("As it really is".into(), |name| format!("As {name} sees it")));
    }

    fn cycle_observer(self) {
        let current = self.observer.get_untracked();
        let pod_count = self.with(|state| state.simulator.simulation().pods.len() as u32).unwrap_or(0);
        self.set_observer(match current {
            None if pod_count > 0 => Some(0),
            Some(pod) if pod + 1 < pod_count => Some(pod + 1),
            _ => None,
        });
    }

    /// Selects the next node if `step` is 1, or the previous one if it is -1, wrapping around.
    pub(super) fn select_adjacent_node(self, step: i64) {
        let current = self.selection.get_untracked().pod_index();
        let selection = self.with(|state| {
            let node_count = state.snapshot.nodes.len() as i64;
            let from = current.map_or(if step > 0 { -1 } else { 0 }, i64::from);
            let next = (node_count > 0).then(|| (from + step).rem_euclid(node_count) as u32)?;
            Some((next, super::stage::text_alternative::describe_node(&state.snapshot, next)))
        });
        if let Some(Some((next, description))) = selection {
            self.select(MenuTarget::Node(next));
            self.announcement.set(description);
        }
    }
}
