//! The old names of renamed methods.

use std::sync::Arc;
use std::time::Duration;

use ringside_draw::Hover;
use ringside_draw::geometry::{Point, Size};
use ringside_draw::ring::RingView;
use ringside_draw::scene::Scene;
use ringside_draw::snapshot::Snapshot;
use ringside_draw::timeline::TimeWindow;
use ringside_engine::base::time::{Instant, WallTime};
use ringside_engine::dskit::ring::Desc;
use ringside_engine::loki::service::RequestPrediction;
use ringside_engine::sim::{
    Command, ExitReason, GoDuration, Response, Scenario, ScenarioError, Simulation, TimedCommand,
};

use crate::actions::menu::{MenuGroup, MenuPrompt, MenuTarget};
use crate::actions::remedy::{Adviser, Remedy};
use crate::health::reachability::CutOffProcess;
use crate::playback::run_until::ConditionSearch;
use crate::run::health_history::{ClusterHealth, HealthHistory, HealthProbe, Recovery};
use crate::run::log_store::{LogView, StoredLogLine};
use crate::setup::demo::DemoCluster;
use crate::setup::settings::{
    ChangeEffect, Setting, SettingChange, SettingEdit, SettingValues, SettingsDraft,
};
use crate::share::{FigureAssets, FingerprintCheck, LinkError, LinkTooLong, Permalink};
use crate::view::chart::{ChartSubject, LineStyle, Marker, TimeChart};
use crate::view::cluster_picture::{ClusterDiagram, PartitionGesture};
use crate::view::ring_view::{RequestStatus, RingViewBuilder, StreamSelection};
use crate::view::snapshot::{SnapshotBuilder, SnapshotRequest};
use crate::{
    Branch, FrameResult, LogStore, PlaybackClock, RequestVerdict, RunRecord, Series, Simulator,
    SimulatorError, Speed, StopCondition,
};

renamed_methods! {
    impl Adviser {
        fn is_looking(&self) -> bool = is_searching;
    }
    impl Branch {
        fn is_at_its_end(&self) -> bool = is_at_latest;
        fn collect(&mut self) = record_events;
        fn forget_the_future(&mut self) = truncate_at_cursor;
        fn until(&self) -> GoDuration = duration;
        fn reached(&self) -> Instant = furthest_visited;
    }
    impl ChartSubject {
        const fn meaning(self) -> &'static str = description;
        fn traces(self) -> Vec<LineStyle> = line_styles;
        fn describe(self, value: f64) -> String = format_value;
        fn mark(self, value: f64) -> String = format_tick;
        const fn key(self) -> &'static str = id;
    }
    impl ClusterDiagram {
        fn rings(&self) -> usize = ring_count;
        fn news(&self) -> Option<String> = heartbeat_status;
        fn worst(&self) -> Option<(&RequestPrediction, &RequestPrediction)> = worst_outcomes;
        fn room_for(&self, text: &str, pod: Option<u32>, size: Size, scene: &Scene)
            -> Option<Point> = button_position;
        fn observe(&mut self, simulation: &Simulation, observer: Option<u32>, flight_time: Duration) = update;
        fn observe_from(
            &mut self,
            merged_ring: &Desc,
            simulation: &Simulation,
            observer: Option<u32>,
            flight_time: Duration
        ) = update_from_merged_ring;
        fn observe_traffic(&mut self, simulation: &Simulation, flight_time: Duration)
            -> bool = update_traffic;
        fn facts(&self) -> Vec<String> = descriptions;
        fn services(&self) -> impl Iterator<Item = &RequestStatus> = request_statuses;
        fn hit(&self, point: Point, radius: f64) -> Option<Hover> = hit_test;
        fn cut(&self, from: Point, to: Point) -> Option<PartitionGesture> = partition_gesture;
    }
    impl ClusterHealth {
        fn is_served(self) -> bool = all_requests_work;
    }
    impl ConditionSearch {
        fn until(&self) -> &StopCondition = condition;
        fn began(&self) -> Instant = started_at;
        fn limit(&self) -> Instant = time_limit;
    }
    impl CutOffProcess {
        fn words(&self, simulation: &Simulation) -> String = describe;
        fn fails(&self) -> [bool; 2] = failing_requests;
    }
    impl DemoCluster {
        fn ask(&mut self, url: &str, now: WallTime) -> Option<Response> = handle_get;
    }
    impl FigureAssets<'a> {
        fn inside(&self) -> String = inline_script;
    }
    impl FingerprintCheck {
        fn of(branch: &Branch, expected: u64) -> Self = compare;
    }
    impl HealthHistory {
        fn look(&mut self, simulation: &Simulation) = record;
        fn turns(&self, now: Instant) -> &[(Instant, ClusterHealth)] = transitions;
        fn recovery(&self, now: Instant) -> Option<Recovery> = last_recovery;
    }
    impl HealthProbe {
        fn look(&mut self, simulation: &Simulation) -> ClusterHealth = measure;
    }
    impl LogStore {
        fn last_of(&self, pod: u32, at: Instant, limit: usize) -> Vec<&StoredLogLine> = last_lines;
        fn dropped(&self) -> u64 = evicted_count;
    }
    impl LogView<'a> {
        fn number(&self, row: usize) -> Option<u64> = sequence_number;
        fn index_at(&self, at: Instant) -> usize = first_row_after;
    }
    impl Marker {
        const fn text(self) -> &'static str = symbol;
    }
    impl MenuGroup {
        const fn name(self) -> &'static str = heading;
    }
    impl MenuPrompt {
        fn prompt(&self) -> String = text;
        fn proposal(&self) -> &str = default_answer;
        fn answer(&self, text: &str) -> Result<Command, String> = parse_answer;
    }
    impl MenuTarget {
        const fn node(self) -> Option<u32> = pod_index;
    }
    impl Permalink {
        fn given_names(&self) -> impl Iterator<Item = &str> = custom_pod_names;
        fn renamed(&self) -> Option<Self> = anonymized;
        fn names_instant(link: &str) -> bool = has_instant;
        fn of(branch: &Branch) -> Self = from_branch;
        fn to_link(&self) -> Result<String, LinkTooLong> = to_query_string;
        fn from_link(link: &str) -> Result<Option<Self>, LinkError> = from_query_string;
    }
    impl PlaybackClock {
        fn wanted(&self, real_time: Duration) -> Duration = frame_budget;
        fn note(&mut self, real_time: Duration, simulated: Duration) = record_frame;
        fn lags(&self) -> Option<f64> = lagging_speed;
    }
    impl Remedy {
        fn all(simulation: &Simulation, steps: &[TimedCommand]) -> Vec<Self> = candidates;
        fn first(simulation: &Simulation, steps: &[TimedCommand]) -> Option<Self> = first_actionable;
        fn needed(simulation: &Simulation, steps: &[TimedCommand]) -> Option<Self> = for_permanent_failure;
    }
    impl RequestStatus {
        fn fails(&self) -> bool = has_failures;
    }
    impl RequestVerdict {
        fn refuse_some(&mut self, request_kind: &str) = mark_recent_failures;
        fn cut_off(&mut self, request_kind: &str, reason: &str) = mark_cut_off;
        fn unattended(&mut self, request_kind: &str) = mark_no_entry_point;
    }
    impl RingViewBuilder {
        fn observe(
            &mut self,
            simulation: &Simulation,
            observer: Option<u32>,
            traced: &StreamSelection,
            view: &mut RingView
        ) -> Option<RequestStatus> = update;
    }
    impl RunRecord {
        fn of(simulation: &Simulation) -> Self = new;
        fn exit(&self, pod: u32, now: Instant) -> Option<(Instant, ExitReason)> = last_exit;
        fn rewound(&mut self, simulation: &Simulation) = on_rewind;
        fn collect(&mut self, simulation: &Simulation) = read_journal;
        fn sample(&mut self, simulation: &Simulation) = sample_if_due;
        fn refusals(&self, now: Instant) -> [bool; 2] = recent_failures;
    }
    impl Series {
        fn spacing(&self) -> Duration = interval;
    }
    impl Setting {
        fn has(&self, query: &str) -> bool = matches_query;
    }
    impl SettingValues {
        fn of(scenario: &Scenario) -> Self = from_scenario;
        fn changed(&self) -> Vec<SettingChange> = non_default;
    }
    impl SettingsDraft {
        fn begin(&self, base: &Scenario) -> Result<Scenario, ScenarioError> = scenario_for_new_run;
        fn take(&mut self, running: &Scenario, edit: SettingEdit)
            -> Result<ChangeEffect, ScenarioError> = add;
    }
    impl Simulator {
        fn searches_for(&self) -> Option<&StopCondition> = search_target;
        fn seeks(&self) -> Option<(Instant, u64)> = seek_progress;
        fn toggle(&mut self) = toggle_playing;
        fn act(&mut self, commands: Vec<Command>) -> Result<(), SimulatorError> = apply_commands;
        fn change(&mut self, steps: Vec<TimedCommand>) -> Result<(), SimulatorError> = replace_steps;
        fn parts_at(&self) -> Option<Instant> = diverges_at;
        fn followable(&self, selected: Option<u32>) -> Option<Arc<str>> = followable_pod;
        fn flight(&self) -> Duration = min_flight_time;
        fn choose_speed(&mut self, speed: Speed) = set_manual_speed;
        fn frame(&mut self, real_time: Duration, has_budget: impl FnMut()
            -> bool) -> FrameResult = advance_frame;
        fn discard(&mut self, index: usize) = delete_branch;
    }
    impl SnapshotBuilder {
        fn observe(
            &mut self, simulation: &Simulation, request: SnapshotRequest, snapshot: &mut Snapshot
        ) = update;
        fn newest(&self) -> &Desc = merged_ring;
    }
    impl Speed {
        fn of(self, real_time: Duration) -> Duration = virtual_time;
        const fn place(self) -> i8 = index;
        fn at(index: i8) -> Self = from_index;
    }
    impl StopCondition {
        fn to_link(&self) -> String = to_query_value;
    }
    impl StoredLogLine {
        fn part(&self) -> &'static str = component_label;
    }
    impl TimeChart {
        fn times(&self, max_count: f64) -> Vec<(f64, String)> = time_ticks;
        fn top(&self) -> f64 = axis_max;
        fn disagreement(&self) -> Vec<(f64, f64)> = disagreement_outline;
        fn window(until: Instant) -> TimeWindow = window_until;
    }
}

impl Speed {
    #[deprecated = "use `REAL_TIME`"]
    pub const REAL: Self = Self::REAL_TIME;
}
