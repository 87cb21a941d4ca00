//! The state of the Simulate page. Large data is in [`SimulatorState`], outside Leptos' signals. Panels track
//! `tick`, which is incremented at most ten times per second, and only when something has changed.

pub(super) mod open_panels;
pub(super) mod pane;
pub(super) mod pods_pane;
pub(super) mod preferences;
pub(super) mod settings_state;

use std::time::Duration;

use leptos::prelude::*;
use open_panels::{SideTab, StageTab};
use pane::{Pane, PaneContent, PaneKind, StreamChoice};
use pods_pane::PodsPane;
use ringside_browser::browser;
use ringside_browser::stopped::RecoveryPoint;
use ringside_draw::pods::unit::Unit;
use ringside_draw::snapshot::Snapshot;
use ringside_engine::base::time::{Instant, WallTime};
use ringside_engine::dskit::ring::Ring;
use ringside_engine::loki::Labels;
use ringside_engine::sim::{Command, MAX_MEGABYTES, Scenario};
use ringside_simulator::actions::menu::MenuTarget;
use ringside_simulator::actions::parts::PartAction;
use ringside_simulator::actions::remedy::{Adviser, Remedy};
use ringside_simulator::narration::events::Event;
use ringside_simulator::narration::forecast::Forecast;
use ringside_simulator::playback::compare::titles;
use ringside_simulator::run::ownership::CloudMode;
use ringside_simulator::run::scrapes::Scrape;
use ringside_simulator::story::featured::FeaturedRun;
use ringside_simulator::story::{DEFAULT_STREAM, opening_time, stream_to_trace};
use ringside_simulator::view::cluster_picture::ClusterDiagram;
use ringside_simulator::view::snapshot::{
    SnapshotBuilder, SnapshotRequest, collect_messages, observe_ring_from,
};
use ringside_simulator::{FrameResult, Simulator, SimulatorError, Speed, StopCondition};

/// The page's non-reactive data.
pub(super) struct SimulatorState {
    pub(super) simulator: Simulator,
    pub(super) snapshot: Snapshot,
    /// The snapshot of the compared branch, if there is one.
    pub(super) compared_snapshot: Snapshot,
    snapshot_builder: SnapshotBuilder,
    compared_builder: SnapshotBuilder,
    pub(super) panes: Vec<Pane>,
    /// `None` unless the Pods tab is open.
    pub(super) pods_pane: Option<PodsPane>,
    forecast: Forecast,
    /// The current run, if it is a featured scenario.
    pub(super) featured: Option<FeaturedRun>,
    /// Whether a featured scenario keeps its answer back. It doesn't if a link shows a moment or a view of it.
    pub(super) is_guided: bool,
    adviser: Adviser,
    /// The best remedy that the adviser has found so far.
    pub(super) remedy: Option<Remedy>,
    /// When the two compared runs start to differ.
    diverges_at: Option<Instant>,
    /// The simulator's version when the snapshot was taken; `None` forces a new snapshot.
    snapshot_version: Option<u64>,
    /// The ring as the observer sees it.
    pub(super) ring: Option<Ring>,
    /// The observer's wall-clock time when `ring` was built.
    pub(super) observer_clock: WallTime,
    pub(super) compared_ring: Option<Ring>,
    /// When `ring` was last built, in `performance.now()` milliseconds.
    ring_built_at: f64,
    last_frame_at: Option<f64>,
    /// When the panes were last painted, or when the frame loop last started, in `performance.now()`
    /// milliseconds.
    last_painted_at: f64,
    /// Whether a run was just opened, and is still seeking to the time at which playback starts. The run
    /// isn't painted until then.
    is_opening: bool,
    last_tick_at: f64,
    /// A moving average of how long it takes to take the snapshots and paint the panes.
    paint_millis: f64,
    is_frame_scheduled: bool,
    /// Whether the panels need an update at the next tick.
    needs_tick: bool,
    /// The duration of each frame in milliseconds; `None` unless frame times are being recorded.
    frame_times: Option<js_sys::Array>,
    recovery_point: Option<RecoveryPoint>,
}

/// A `Copy` handle to the state, with the page's signals.
#[derive(Clone, Copy, Default)]
pub(crate) struct SimulatorSession {
    state: StoredValue<Option<SimulatorState>, LocalStorage>,
    /// Incremented when panels should update.
    pub(super) tick: RwSignal<u64>,
    /// Incremented with every user action that changes the run or the selection.
    pub(super) edit_count: RwSignal<u64>,
    pub(super) is_playing: RwSignal<bool>,
    /// The index of the pod whose view of the cluster is shown; `None` shows the simulation's actual state.
    pub(super) observer: RwSignal<Option<u32>>,
    pub(super) selection: RwSignal<MenuTarget>,
    /// Which cloud of streams is shown in place of the traced stream.
    pub(super) cloud_mode: RwSignal<Option<CloudMode>>,
    /// The open tab of the side panel.
    pub(super) side_tab: RwSignal<Option<SideTab>>,
    pub(super) stage_tab: RwSignal<StageTab>,
    /// The tenant of the log stream that the diagram traces.
    pub(super) traced_tenant: RwSignal<String>,
    /// The labels of the log stream that the diagram traces, as entered by the user.
    pub(super) traced_labels: RwSignal<String>,
    /// The ring key to which the stream was dragged. It takes the place of the labels.
    pub(super) stream_position: RwSignal<Option<u32>>,
    /// The number of ingesters that clicks on − and + have asked for, until it is applied.
    pub(super) pending_count: RwSignal<Option<usize>>,
    pub(super) error_message: RwSignal<Option<String>>,
    /// A remedy that is offered together with `error_message`.
    pub(super) offered_remedy: RwSignal<Option<Remedy>>,
    /// The latest status message for screen readers.
    pub(super) announcement: RwSignal<String>,
    /// The latest message that is also shown, with a serial number.
    pub(super) notice: RwSignal<Option<(u32, String)>>,
    /// The target and the percentage done of a seek that takes longer than a frame.
    pub(super) seek_progress: RwSignal<Option<(Instant, u64)>>,
    /// Whether the user steps from event to event, and so needs the clock’s milliseconds.
    pub(super) is_stepping: RwSignal<bool>,
    /// Incremented when the hovered element changes.
    pub(super) hover_version: RwSignal<u32>,
    /// Describes what the current drag would do.
    pub(super) drag_hint: RwSignal<Option<String>>,
    pub(super) is_palette_open: RwSignal<bool>,
    pub(super) is_help_open: RwSignal<bool>,
    pub(super) is_share_open: RwSignal<bool>,
    pub(super) is_dark: RwSignal<bool>,
    /// The initial speed, if not real time, and whether idle time is skipped.
    pub(super) initial_playback: StoredValue<(Option<Speed>, bool)>,
}

/// The time budget of an animation frame during playback. The simulation gets the time that is left after
/// snapshots and painting, but at least `MIN_SIMULATION_MILLIS`. During a seek or a search,
/// `BUSY_FRAME_MILLIS` applies instead.
const FRAME_BUDGET_MILLIS: f64 = 11.0;
const MIN_SIMULATION_MILLIS: f64 = 2.0;
/// If painting takes longer than this, as with a thousand ingesters, the simulation's budget is half the
/// painting time. Otherwise the simulation would hardly progress.
const SLOW_PAINT_MILLIS: f64 = 16.0;
/// The time budget of a frame during a seek or search. Input is delayed by at most this plus one slice of
/// work.
const BUSY_FRAME_MILLIS: f64 = 42.0;
/// During a seek or search, the interval between paints is at least this many times the duration of one
/// paint, so that at most a tenth of the time goes to painting.
const BUSY_PAINT_INTERVAL_RATIO: f64 = 10.0;
/// Above this many pods, playback updates only the messages in each frame, and everything else every
/// `LARGE_REFRESH_MILLIS`.
const LARGE_CLUSTER_PODS: usize = 300;
const LARGE_REFRESH_MILLIS: f64 = 600.0;
/// The minimum interval between two increments of `tick` during playback.
const TICK_MILLIS: f64 = 100.0;
/// How long a newly opened run may block the main thread to reach its starting time, which is usually enough.
/// If it isn't, the previous diagram stays on screen for up to `MAX_OPENING_WAIT_MILLIS`.
const OPENING_BUDGET_MILLIS: f64 = 300.0;
const MAX_OPENING_WAIT_MILLIS: f64 = 1_500.0;

impl SimulatorSession {
    pub(super) fn new(is_dark: RwSignal<bool>) -> Self {
        Self {
            traced_tenant: RwSignal::new("fake".into()),
            traced_labels: RwSignal::new(DEFAULT_STREAM.into()),
            is_dark,
            initial_playback: StoredValue::new((None, true)),
            ..Self::default()
        }
    }

    /// Opens another scenario, and returns whether that worked. On failure, the current one stays.
    pub(super) fn open(self, scenario: Scenario) -> bool {
        self.settle_count();
        // Trace the new scenario's default log stream, unless the user has chosen a stream.
        let previous_stream = self
            .with(|state| stream_to_trace(&state.simulator.current().scenario().name))
            .unwrap_or(DEFAULT_STREAM);
        let stream = stream_to_trace(&scenario.name);
        if self.traced_labels.with_untracked(|labels| labels == previous_stream) {
            self.traced_labels.set(stream.into());
        }
        let tab = StageTab::for_scenario(&scenario.name);
        let result = if self.state.with_value(Option::is_some) {
            self.with(|state| state.simulator.open(scenario)).unwrap_or(Ok(()))
        } else {
            Simulator::new(scenario).map(|mut simulator| {
                let (speed, skips_idle) = self.initial_playback.get_value();
                simulator.clock.speed = speed.unwrap_or(Speed::REAL_TIME);
                simulator.clock.skips_idle = skips_idle;
                simulator.scraper = Some(Scrape::take);
                self.state.set_value(Some(SimulatorState::new(simulator)));
            })
        };
        if let Err(error) = result {
            self.error_message.set(Some(error.to_string()));
            return false;
        }
        self.with(|state| state.is_guided = false);
        self.selection.set(MenuTarget::default());
        self.observer.set(None);
        self.stage_tab.set(tab);
        self.stream_position.set(None);
        self.mark_changed();
        true
    }

    /// Opens a scenario at its default opening time, and plays it.
    pub(super) fn open_and_play(self, scenario: Scenario) -> bool {
        let at = opening_time(&scenario);
        let is_open = self.open(scenario);
        if is_open {
            self.start_playback_at(at, true);
        }
        is_open
    }

    /// Like [`Self::open_and_play`], but a featured scenario waits before its fault, in the view that shows its point.
    pub(super) fn present(self, scenario: Scenario) -> bool {
        let Some(run) = FeaturedRun::of(&scenario) else { return self.open_and_play(scenario) };
        let at = opening_time(&scenario);
        let is_open = self.open(scenario);
        if is_open {
            self.with(|state| state.is_guided = true);
            self.stage_tab.set(run.featured.picture.into());
            self.cloud_mode.set(None);
            self.start_playback_at(at, false);
        }
        is_open
    }

    /// Seeks a newly opened run to `at`, and plays from there if `autoplay` is set and the user doesn't
    /// prefer reduced motion.
    pub(super) fn start_playback_at(self, at: Instant, autoplay: bool) {
        let started_at = browser::performance_now();
        self.with(|state| {
            state.simulator.seek(at);
            state.simulator.advance_frame(Duration::ZERO, || {
                browser::performance_now() - started_at < OPENING_BUDGET_MILLIS
            });
            state.simulator.clock.playing = autoplay && !browser::prefers_reduced_motion();
            state.is_opening = true;
            // Take a snapshot right away, so that panels created next don't report a missing ring.
            state.take_snapshots(None, started_at, true);
        });
        self.mark_changed();
    }

    /// Reads or changes the state without tracking. `None` until a scenario is open.
    pub(super) fn with<T>(self, access: impl FnOnce(&mut SimulatorState) -> T) -> Option<T> {
        self.state.try_update_value(|state| state.as_mut().map(access)).flatten()
    }

    /// Like `with`, but tracks `tick`, so that the calling panel updates.
    pub(super) fn with_tracked<T>(self, access: impl FnOnce(&mut SimulatorState) -> T) -> Option<T> {
        self.tick.track();
        self.with(access)
    }

    /// A value that is read from the state at every tick. It is the default while no run is open. `read` must
    /// not use another memo of the state, which is locked meanwhile.
    pub(super) fn tick_memo<T: Default + PartialEq + Send + Sync + 'static>(
        self,
        read: impl Fn(&mut SimulatorState) -> T + Send + Sync + 'static,
    ) -> Memo<T> {
        Memo::new(move |_| self.with_tracked(&read).unwrap_or_default())
    }

    /// Like [`Self::tick_memo`], for a value that only the user's actions change.
    pub(super) fn edit_memo<T: Default + PartialEq + Send + Sync + 'static>(
        self,
        read: impl Fn(&mut SimulatorState) -> T + Send + Sync + 'static,
    ) -> Memo<T> {
        Memo::new(move |_| {
            self.edit_count.track();
            self.with(&read).unwrap_or_default()
        })
    }

    /// Like [`Self::tick_memo`], but follows an action without waiting for the next tick.
    pub(super) fn memo<T: Default + PartialEq + Send + Sync + 'static>(
        self,
        read: impl Fn(&mut SimulatorState) -> T + Send + Sync + 'static,
    ) -> Memo<T> {
        self.edit_memo(move |state| {
            self.tick.track();
            read(state)
        })
    }

    /// Runs an action and shows its effect or its error. Returns whether it succeeded.
    pub(super) fn try_apply_change(
        self,
        action: impl FnOnce(&mut Simulator) -> Result<(), SimulatorError>,
    ) -> bool {
        self.settle_count();
        let result = self.with(|state| action(&mut state.simulator)).unwrap_or(Ok(()));
        self.error_message.set(result.as_ref().err().map(ToString::to_string));
        self.offered_remedy.set(None);
        self.mark_changed();
        result.is_ok()
    }

    /// Runs an action that can't fail, and shows its effect.
    pub(super) fn apply_change(self, change: impl FnOnce(&mut Simulator)) {
        self.try_apply_change(|simulator| {
            change(simulator);
            Ok(())
        });
    }

    /// Seeks to an instant and pauses there.
    pub(super) fn seek_and_pause(self, at: Instant) {
        self.apply_change(|simulator| {
            simulator.clock.playing = false;
            simulator.seek(at);
        });
    }

    pub(super) fn select(self, target: MenuTarget) {
        self.selection.set(target);
        self.mark_changed();
    }

    /// What the current run's processes run in.
    pub(super) fn unit(self) -> Memo<Unit> {
        self.edit_memo(|state| state.unit())
    }

    /// The names of all nodes, by index.
    pub(super) fn node_names(self) -> Memo<Vec<String>> {
        self.memo(|state| state.snapshot.nodes.iter().map(|node| node.name.to_string()).collect::<Vec<_>>())
    }

    /// Copies text to the clipboard. If the browser blocks that, announces `fallback_hint`.
    pub(super) fn copy_to_clipboard(self, text: String, fallback_hint: &'static str) {
        wasm_bindgen_futures::spawn_local(async move {
            if browser::copy_to_clipboard(text).await {
                self.announce("Copied.")
            } else {
                self.announce(format!("The browser blocked copying. {fallback_hint}"))
            }
        });
    }

    /// Sends commands to the cluster, and returns whether they were accepted.
    pub(super) fn send_commands(self, commands: Vec<Command>) -> bool {
        let description = commands.iter().map(Command::describe).collect::<Vec<_>>().join(", ");
        let succeeded = self.try_apply_change(|simulator| simulator.apply_commands(commands));
        if succeeded {
            // The caption and the timeline show the effect.
            self.announcement.set(description);
        }
        succeeded
    }

    /// Sends commands, and resumes playback to show their effect.
    pub(super) fn send_and_play(self, commands: Vec<Command>) {
        if self.send_commands(commands) {
            self.apply_change(|simulator| simulator.clock.playing = !browser::prefers_reduced_motion());
        }
    }

    pub(super) fn act_on_part(self, action: PartAction) {
        if let Some(action) = self.with(|state| action.to_action(state.simulator.simulation())).flatten() {
            self.send_and_play(vec![action]);
        }
    }

    /// Shows a message for a few seconds, and announces it to screen readers.
    pub(super) fn announce(self, text: impl Into<String>) {
        let text = text.into();
        self.announcement.set(text.clone());
        self.notice
            .update(|notice| *notice = Some((notice.as_ref().map_or(0, |(serial, _)| serial + 1), text)));
    }

    pub(super) fn open_share(self) {
        self.settle_count();
        self.is_share_open.set(true);
    }

    pub(super) fn toggle_tab(self, tab: StageTab) {
        self.open_tab(if self.stage_tab.get_untracked() == tab { StageTab::Ring } else { tab });
    }

    pub(super) fn open_tab(self, tab: StageTab) {
        self.stage_tab.set(tab);
        self.request_frame();
    }

    pub(super) fn show_cloud(self, mode: Option<CloudMode>) {
        self.cloud_mode.set(mode);
        self.mark_changed();
    }

    /// What the cluster diagrams show of the streams.
    fn stream_choice(self) -> StreamChoice {
        StreamChoice {
            tenant: self.traced_tenant.get_untracked(),
            labels: Labels::parse(&self.traced_labels.get_untracked()).ok(),
            position: self.stream_position.get_untracked(),
            cloud_mode: self.cloud_mode.get_untracked(),
        }
    }

    /// Call this after an action, so that the next frame shows it and the panels update.
    pub(super) fn mark_changed(self) {
        let is_playing = self.with(|state| {
            state.snapshot_version = None;
            state.forecast.follow(state.simulator.current());
            state.featured = FeaturedRun::of(&state.simulator.current().scenario());
            state.diverges_at = state.simulator.diverges_at();
            state.needs_tick = true;
            state.last_tick_at = 0.0;
            state.simulator.clock.playing
        });
        self.is_playing.set(is_playing.unwrap_or(false));
        self.edit_count.update(|count| *count += 1);
        self.request_frame();
    }

    /// Clears the selection and the observer if they refer to a node that doesn't exist. This can happen
    /// after a seek or a switch to another run.
    fn clear_missing_nodes(self, node_count: u32) {
        let max_selected = match self.selection.get_untracked() {
            MenuTarget::Node(node) => Some(node),
            MenuTarget::Link { from, to } => Some(from.max(to)),
            _ => None,
        };
        if max_selected.is_some_and(|index| index >= node_count) {
            self.selection.set(MenuTarget::default());
        }
        if self.observer.get_untracked().is_some_and(|pod| pod >= node_count) {
            self.observer.set(None);
            self.mark_changed();
        }
    }

    /// Requests an animation frame, unless one is already scheduled.
    pub(super) fn request_frame(self) {
        let needs_request = self.with(|state| !std::mem::replace(&mut state.is_frame_scheduled, true));
        if needs_request == Some(true) {
            request_animation_frame(move || self.run_frame());
        }
    }

    fn run_frame(self) {
        // The page may have been unmounted since the frame was requested.
        let Some(observer) = self.observer.try_get_untracked() else { return };
        let selection = self.selection.get_untracked();
        let stream = self.stream_choice();
        let edit_count = self.edit_count.get_untracked();
        let started_at = browser::performance_now();
        let outcome = self.with(|state| {
            state.is_frame_scheduled = false;
            let elapsed_millis =
                state.last_frame_at.map_or(16.0, |last| started_at - last).clamp(0.0, 1_000.0);
            let elapsed = Duration::from_micros((elapsed_millis * 1e3) as u64);
            if state.last_frame_at.is_none() {
                state.last_painted_at = started_at;
            }
            let is_paint_overdue = state.is_paint_overdue(started_at);
            let budget_millis = state.simulation_budget(is_paint_overdue);
            let has_time_left = || browser::performance_now() - started_at < budget_millis;
            let awaits_recovery = state.simulator.search_target() == Some(&StopCondition::Served);
            let frame = state.simulator.advance_frame(elapsed, has_time_left);
            let search_failed = matches!(frame.found, Some(Err(_)));
            let branch = state.simulator.current();
            let remedy = (awaits_recovery && search_failed)
                .then(|| Remedy::first_actionable(branch.simulation(), branch.steps()))
                .flatten();
            let simulated_at = browser::performance_now();
            let is_active = state.simulator.clock.playing || state.simulator.is_busy();
            state.last_frame_at = is_active.then_some(started_at);
            let is_normal_playback = state.simulator.clock.playing && !state.simulator.is_busy();
            let is_paint_due =
                !state.simulator.is_busy() || is_paint_overdue && state.simulator.are_runs_aligned();
            state.is_opening &= !is_paint_due;
            if is_paint_due {
                state.needs_tick |= state.forecast.update_events(state.simulator.current());
                if state.snapshot_version != Some(state.simulator.version())
                    && !(is_normal_playback && state.try_update_messages(started_at))
                {
                    state.take_snapshots(observer, started_at, !is_active);
                    state.for_each_pane(|pane, content| pane.update(content, &stream));
                    state.needs_tick = true;
                }
                state.paint_panes(selection, elapsed);
                if let Some(pane) = &mut state.pods_pane {
                    let labels = stream.labels.unwrap_or_default();
                    pane.paint(&state.simulator, &labels, selection.pod_index(), edit_count);
                }
                state.advise(selection);
                if let Some(recovery_point) = &state.recovery_point {
                    recovery_point.update(edit_count, state.simulator.current());
                }
                state.last_painted_at = started_at;
                state.paint_millis += (browser::performance_now() - simulated_at - state.paint_millis) / 4.0;
            }
            let should_tick = state.needs_tick
                && !state.is_opening
                && (started_at - state.last_tick_at >= TICK_MILLIS || !is_active);
            if should_tick {
                state.last_tick_at = started_at;
                state.needs_tick = false;
            }
            let is_looking_ahead = state.look_ahead(started_at);
            if let Some(frame_times) = &state.frame_times {
                frame_times.push(&(browser::performance_now() - started_at).into());
            }
            let needs_frame = is_active
                || is_looking_ahead
                || state.adviser.is_searching()
                || state.panes.iter().any(Pane::needs_frame);
            let pod_count =
                (!state.simulator.is_busy()).then(|| state.simulator.simulation().pods.len() as u32);
            (frame, remedy, needs_frame, should_tick, state.simulator.clock.playing, pod_count)
        });
        let Some((frame, remedy, needs_frame, should_tick, is_playing, pod_count)) = outcome else { return };
        if let Some(count) = pod_count {
            self.clear_missing_nodes(count);
        }
        if self.is_playing.get_untracked() != is_playing {
            self.is_playing.set(is_playing);
        }
        self.report_outcome(frame, remedy);
        if should_tick {
            self.tick.update(|tick| *tick += 1);
        }
        if needs_frame {
            self.request_frame();
        }
    }

    /// Tells the user how far a seek has come, if a search has ended, or if the run has reached its memory limit.
    fn report_outcome(self, frame: FrameResult, remedy: Option<Remedy>) {
        let seek_progress = self.with(|state| state.simulator.seek_progress()).flatten();
        if self.seek_progress.get_untracked() != seek_progress {
            self.seek_progress.set(seek_progress);
        }
        match frame.found {
            Some(Ok(search_hit)) => self.announce(format!("Found: {}", search_hit.why)),
            Some(Err(message)) => {
                self.error_message.set(Some(message.clone()));
                self.offered_remedy.set(remedy);
                self.announcement.set(message);
            }
            None => {}
        }
        if frame.is_full {
            self.error_message.set(Some(format!(
                "The run stops here: it has reached {MAX_MEGABYTES} MB, the most this page keeps. Go back, \
                 restart with fewer pods or lower rates, or use the command line."
            )));
        }
    }
}

impl SimulatorState {
    fn new(simulator: Simulator) -> Self {
        Self {
            simulator,
            snapshot: Snapshot::default(),
            compared_snapshot: Snapshot::default(),
            snapshot_builder: SnapshotBuilder::default(),
            compared_builder: SnapshotBuilder::default(),
            panes: Vec::new(),
            pods_pane: None,
            forecast: Forecast::default(),
            featured: None,
            is_guided: false,
            adviser: Adviser::default(),
            remedy: None,
            diverges_at: None,
            snapshot_version: None,
            ring: None,
            observer_clock: WallTime::from_unix_secs(0),
            compared_ring: None,
            ring_built_at: f64::MIN,
            last_frame_at: None,
            last_painted_at: 0.0,
            is_opening: false,
            last_tick_at: 0.0,
            paint_millis: 0.0,
            is_frame_scheduled: false,
            needs_tick: true,
            frame_times: browser::frame_time_recorder("__ringside_lab_frames"),
            recovery_point: browser::window().map(|window| RecoveryPoint::register(window.into())),
        }
    }

    /// Gives the rest of the frame to the forecast, and returns whether that needs another frame.
    fn look_ahead(&mut self, frame_started_at: f64) -> bool {
        let is_playing = self.simulator.clock.playing;
        if self.simulator.is_busy() || is_playing && self.simulator.speed() > Speed::TEN {
            return false;
        }
        // While paused, even a slow frame does one slice of work, or the frames would never end.
        let mut is_slice_owed = !is_playing;
        self.forecast.look_ahead(self.simulator.current_mut(), || {
            std::mem::take(&mut is_slice_owed)
                || browser::performance_now() - frame_started_at < FRAME_BUDGET_MILLIS - MIN_SIMULATION_MILLIS
        })
    }

    /// Between two full snapshots of a large cluster, updates only the messages. Returns `false` if a full
    /// snapshot is needed.
    fn try_update_messages(&mut self, now: f64) -> bool {
        let is_recent = self.snapshot_version.is_some() && now - self.ring_built_at < LARGE_REFRESH_MILLIS;
        let mut can_skip_snapshot = is_recent
            && self.snapshot.nodes.len() > LARGE_CLUSTER_PODS
            && self.simulator.compared().is_none();
        self.for_each_pane(|pane, content| {
            can_skip_snapshot = can_skip_snapshot && pane.update_traffic(content)
        });
        if can_skip_snapshot {
            self.snapshot.now = self.simulator.now();
            collect_messages(
                self.simulator.simulation(),
                self.simulator.min_flight_time(),
                &mut self.snapshot.messages,
            );
        }
        can_skip_snapshot
    }

    /// Takes the snapshots for the panes. `is_idle` means that no further frame is scheduled.
    fn take_snapshots(&mut self, observer: Option<u32>, now: f64, is_idle: bool) {
        let force_rebuild = is_idle || self.snapshot_version.is_none();
        self.snapshot_version = Some(self.simulator.version());
        let shows = |kind: PaneKind| self.panes.iter().any(|pane| pane.kind == kind);
        let shows_messages = shows(PaneKind::Cluster) || shows(PaneKind::Timeline);
        let request = SnapshotRequest {
            observer,
            messages: if shows_messages { self.simulator.min_flight_time() } else { Duration::ZERO },
            beliefs: shows(PaneKind::Beliefs),
        };
        self.snapshot_builder.updates_all_rows = force_rebuild;
        self.snapshot_builder.update(self.simulator.simulation(), request, &mut self.snapshot);
        // Building a ring is expensive, so rebuild it less often than the snapshot.
        let is_large = self.snapshot.nodes.len() > 100;
        let is_ring_due = force_rebuild || now - self.ring_built_at >= if is_large { 400.0 } else { 90.0 };
        if is_ring_due {
            let merged_ring = self.snapshot_builder.merged_ring();
            self.observer_clock =
                observe_ring_from(merged_ring, self.simulator.simulation(), observer, &mut self.ring);
            self.ring_built_at = now;
        }
        if let Some(compared) = self.simulator.compared() {
            self.compared_builder.update(compared.simulation(), request, &mut self.compared_snapshot);
            if is_ring_due {
                let merged_ring = self.compared_builder.merged_ring();
                observe_ring_from(merged_ring, compared.simulation(), observer, &mut self.compared_ring);
            }
        }
    }

    /// Paints all panes. `elapsed` is the real time since the last frame.
    fn paint_panes(&mut self, selection: MenuTarget, elapsed: Duration) {
        let mut has_moved_controls = false;
        self.for_each_pane(|pane, content| has_moved_controls |= pane.paint(content, selection, elapsed));
        self.needs_tick |= has_moved_controls;
    }

    /// Continues the search for a remedy.
    fn advise(&mut self, selection: MenuTarget) {
        let Some(pane) = pane::cluster_pane(&self.panes, false) else { return };
        let run = self.simulator.current();
        let remedy = self.adviser.advise(&pane.diagram, run.simulation(), run.steps(), selection.pod_index());
        if remedy != self.remedy.as_ref() {
            self.remedy = remedy.cloned();
            self.needs_tick = true;
        }
    }

    fn for_each_pane(&mut self, mut visit: impl FnMut(&mut Pane, PaneContent<'_>)) {
        let mut panes = std::mem::take(&mut self.panes);
        panes.iter_mut().for_each(|pane| visit(pane, self.pane_content(pane.is_compared)));
        self.panes = panes;
    }

    /// The data that a pane draws: the compared branch's if `is_compared` is set, and otherwise the current
    /// branch's.
    pub(super) fn pane_content(&self, is_compared: bool) -> PaneContent<'_> {
        let (snapshot, ring, branch, builder) = match self.simulator.compared() {
            Some(branch) if is_compared => {
                (&self.compared_snapshot, self.compared_ring.as_ref(), branch, &self.compared_builder)
            }
            _ => (&self.snapshot, self.ring.as_ref(), self.simulator.current(), &self.snapshot_builder),
        };
        PaneContent {
            snapshot,
            simulator: &self.simulator,
            ring,
            branch,
            merged_ring: builder.merged_ring(),
            events: self.events(),
            diverges_at: self.diverges_at,
        }
    }

    /// The featured scenario, while it asks its question.
    pub(super) fn question(&self) -> Option<FeaturedRun> {
        self.featured.filter(|run| self.is_guided && run.is_before_fault(self.now()))
    }

    /// The events of the current run, with the predicted ones unless they would answer its question.
    pub(super) fn events(&self) -> &[Event] {
        let events = self.forecast.events();
        if self.question().is_none() {
            return events;
        }
        &events[..events.partition_point(|event| event.at <= self.now())]
    }

    pub(super) fn unit(&self) -> Unit {
        Unit::of(self.simulator.simulation())
    }

    pub(super) fn pod_index(&self, name: &str) -> Option<u32> {
        self.simulator.simulation().find_pod(name).ok()
    }

    pub(super) fn pod_name(&self, pod: u32) -> Option<String> {
        Some(self.simulator.simulation().pods.get(pod as usize)?.name.to_string())
    }

    pub(super) fn now(&self) -> Instant {
        self.simulator.now()
    }

    /// The cluster diagram of the current run.
    pub(super) fn diagram(&self) -> Option<&ClusterDiagram> {
        pane::cluster_pane(&self.panes, false).map(|pane| &pane.diagram)
    }

    /// The titles of the current and the compared run.
    pub(super) fn compared_titles(&self) -> Option<[String; 2]> {
        Some(titles(self.simulator.current(), self.simulator.compared()?))
    }

    /// Whether a seek or search has run for so long since the last paint that an intermediate state should be
    /// painted.
    fn is_paint_overdue(&self, now: f64) -> bool {
        let max_delay = if self.is_opening {
            MAX_OPENING_WAIT_MILLIS
        } else {
            TICK_MILLIS.max(BUSY_PAINT_INTERVAL_RATIO * self.paint_millis)
        };
        now - self.last_painted_at >= max_delay
    }

    /// How many milliseconds of this frame the simulation may take.
    fn simulation_budget(&self, is_paint_overdue: bool) -> f64 {
        match self.paint_millis {
            paint_millis if self.simulator.is_busy() && is_paint_overdue => {
                (BUSY_FRAME_MILLIS - paint_millis).max(MIN_SIMULATION_MILLIS)
            }
            _ if self.simulator.is_busy() => BUSY_FRAME_MILLIS,
            SLOW_PAINT_MILLIS.. => self.paint_millis / 2.0,
            paint_millis => (FRAME_BUDGET_MILLIS - paint_millis).max(MIN_SIMULATION_MILLIS),
        }
    }
}
