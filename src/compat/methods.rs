//! The old names of renamed methods.

use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::io;
use std::io::Read;
use std::sync::Arc;
use std::time::Duration;

use serde_json::Value;

use crate::base::time::{Instant, WallTime};
use crate::cluster::access::failure::{FailedRequest, FetchFailure, ProbeResults};
use crate::cluster::access::origin::Origin;
use crate::cluster::compare::NewestEntry;
use crate::cluster::endpoints::paths::EndpointPath;
use crate::cluster::endpoints::response::SavedResponse;
use crate::cluster::endpoints::ring::RingPage;
use crate::cluster::history::{ChangeKind, FailedPoll, RingFrame, Roster, SourceHistory};
use crate::cluster::pasted::ProcessPages;
use crate::cluster::platform::{Platform, PlatformCli};
use crate::cluster::pod_list::ListedPod;
use crate::cluster::poller::{PollAction, Poller};
use crate::cluster::settings::{RingSettings, SettingsError};
use crate::cluster::watch::Source;
use crate::doctor::case::cross_check::LogFacts;
use crate::doctor::case::{CheckResult, ClusterInputs, DetectedInput, UnusableInput};
use crate::doctor::config::{ConfigReport, EffectiveValue, NamedConfigReport, Severity};
use crate::doctor::finding::Urgency;
use crate::doctor::input::file::OpenedFile;
use crate::doctor::input::kind::InputKind;
use crate::doctor::logs::catalogue::Catalogue;
use crate::doctor::logs::{LineVerdicts, LogAnalyzer, LogReport, LogTime, ObservedLine};
use crate::doctor::rings::{ClusterDiagnosis, Finding, ProcessEvidence, RingAssumptions};
use crate::draw::beliefs::BeliefMatrix;
use crate::draw::camera::Camera;
use crate::draw::geometry::{KeySpan, Point, Size};
use crate::draw::palette::{Rgb, Role};
use crate::draw::real::partitions::PartitionsView;
use crate::draw::ring::{
    ButtonPlacer, FollowedHeartbeat, IngesterView, Newcomer, Rect, RingLayout, RingTarget, RingView,
};
use crate::draw::scene::{Anchor, Image, Label, Layer, Scene, Style};
use crate::draw::snapshot::{Belief, Beliefs, Lane, Milestone, Node, Phase, ProcessState, Snapshot};
use crate::draw::table::{InstanceColumn, InstanceRow, RowWindow, SortOrder};
use crate::draw::timeline::{TimeWindow, TimelineDiagram};
use crate::draw::{BeliefCell, Hover, Interaction, RealRingDiagram, RealRingTarget, TokenArc};
use crate::drill::evidence::{LogGroup, PortCheck, RingRow};
use crate::drill::score::{DrillProgress, DrillScore};
use crate::drill::{
    Action, Assessment, Difficulty, Drill, DrillLinkError, DrillReview, DrillSet, TrialOutcome,
};
use crate::dskit::ring::{Desc, DisplayedState, Ring, RingConfig, Topology};
use crate::figure::{
    Figure, FigureOptions, FigureOptionsError, FigureProbe, Goal, GoalError, GoalProgress, StatusBadge,
};
use crate::loki::Labels;
use crate::loki::service::{Availability, RequestPrediction};
use crate::plan::{Plan, PlanError, PlanRequest};
use crate::sim::{
    Command, ExitReason, GoDuration, Response, Scenario, ScenarioError, Simulation, SimulationError,
    TimedCommand,
};
use crate::simulator::actions::menu::{MenuGroup, MenuPrompt, MenuTarget};
use crate::simulator::actions::remedy::{Adviser, Remedy};
use crate::simulator::health::reachability::CutOffProcess;
use crate::simulator::playback::run_until::ConditionSearch;
use crate::simulator::run::health_history::{ClusterHealth, HealthHistory, HealthProbe, Recovery};
use crate::simulator::run::log_store::{LogView, StoredLogLine};
use crate::simulator::setup::demo::DemoCluster;
use crate::simulator::setup::settings::{
    ChangeEffect, Setting, SettingChange, SettingEdit, SettingValues, SettingsDraft,
};
use crate::simulator::share::{FigureAssets, FingerprintCheck, LinkError, LinkTooLong, Permalink};
use crate::simulator::view::chart::{ChartSubject, LineStyle, Marker, TimeChart};
use crate::simulator::view::cluster_picture::{ClusterDiagram, PartitionGesture};
use crate::simulator::view::ring_view::{RequestStatus, RingViewBuilder, StreamSelection};
use crate::simulator::view::snapshot::{SnapshotBuilder, SnapshotRequest};
use crate::simulator::{
    Branch, FrameResult, LogStore, PlaybackClock, RequestVerdict, RunRecord, Series, Simulator,
    SimulatorError, Speed, StopCondition,
};
use crate::whatif::{ChartUnit, Estimate, WhatIfAnswer, WhatIfQuery, WhatifError};

renamed_methods! {
    impl Action {
        fn words(&self) -> String = label;
    }
    impl Adviser {
        fn is_looking(&self) -> bool = is_searching;
    }
    impl Assessment {
        const fn word(self) -> &'static str = label;
    }
    impl Belief {
        fn instance(self) -> Option<DisplayedState> = visible_ring_state;
    }
    impl BeliefMatrix {
        fn hit(&self, point: Point) -> Option<BeliefCell> = hit_test;
        fn place_of(&self, cell: BeliefCell) -> (Point, Size) = cell_bounds;
    }
    impl Beliefs {
        fn observers(&self) -> usize = observer_count;
        fn nodes(&self) -> usize = node_count;
        fn silence(&mut self, observer: u32) = clear_row;
        fn truth_name(&self) -> &'static str = top_row_label;
        fn truth(&self) -> &[Belief] = true_states;
        fn truth_mut(&mut self) -> &mut [Belief] = true_states_mut;
        fn agreement(&self) -> (usize, usize) = agreement_counts;
    }
    impl Branch {
        fn is_at_its_end(&self) -> bool = is_at_latest;
        fn collect(&mut self) = record_events;
        fn forget_the_future(&mut self) = truncate_at_cursor;
        fn until(&self) -> GoDuration = duration;
        fn reached(&self) -> Instant = furthest_visited;
    }
    impl ButtonPlacer {
        fn beside(&self, layout: &RingLayout, ingester_index: u32, text: &str)
            -> Option<Point> = place_beside;
        fn between(&self, a: Point, b: Point, text: &str) -> Option<Point> = place_between;
    }
    impl Camera {
        const fn at_home(&self) -> Self = to_home;
        fn at(&self, key: f64, offset: f64) -> Point = point_at;
        fn place(&self, point: Point) -> (f64, f64) = to_polar;
        fn look_there(&mut self, key: f64) = pan_to;
        fn toward(&self, target: &Self, progress: f64) -> Self = interpolate;
        fn visible(&self, margin: f64) -> KeySpan = visible_span;
    }
    impl Catalogue {
        fn decides(&self, entry: usize) -> bool = overrides_outer_verdict;
        fn index(&self, id: &str) -> Option<usize> = index_of;
        fn canonical(&self, entry: usize) -> usize = canonical_index;
    }
    impl ChangeKind {
        fn is_bad(&self) -> bool = is_problem;
    }
    impl ChartSubject {
        const fn meaning(self) -> &'static str = description;
        fn traces(self) -> Vec<LineStyle> = line_styles;
        fn describe(self, value: f64) -> String = format_value;
        fn mark(self, value: f64) -> String = format_tick;
        const fn key(self) -> &'static str = id;
    }
    impl ChartUnit {
        fn text(self, value: f64) -> String = format;
    }
    impl ClusterDiagnosis {
        fn parts(&self) -> (&str, &str) = headline_parts;
        fn then(&self) -> Option<(&'static str, &str)> = follow_up;
        fn is_calm(&self) -> bool = is_all_clear;
        fn reason(&self, finding: &Finding) -> String = explanation_for;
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
    impl ConfigReport {
        fn worst(&self) -> Option<Severity> = max_severity;
    }
    impl CutOffProcess {
        fn words(&self, simulation: &Simulation) -> String = describe;
        fn fails(&self) -> [bool; 2] = failing_requests;
    }
    impl DemoCluster {
        fn ask(&mut self, url: &str, now: WallTime) -> Option<Response> = handle_get;
    }
    impl Drill {
        fn deeds(&mut self) -> Vec<Action> = actions;
        fn open(level: Difficulty, seed: u64) -> Result<Self, SimulationError> = generate;
        fn story(&self) -> Vec<(String, String)> = timeline;
        fn watch(&self, outcome: &TrialOutcome) -> Option<String> = simulator_link;
        fn is_well(&self) -> bool = is_healthy;
        fn log_of(&self, pod: u32) -> Vec<LogGroup> = log_tail;
        fn reach(&self, from: u32) -> Option<PortCheck> = check_ports;
        fn ring(&mut self, pod: u32) -> Result<Vec<RingRow>, String> = ring_rows;
        fn time(&self) -> WallTime = wall_time;
        fn errors(&self) -> Vec<LogGroup> = recent_errors;
    }
    impl DrillProgress {
        fn of(&self, level: Difficulty, seed: u64) -> Option<bool> = was_handled_well;
        fn done(&mut self, level: Difficulty, seed: u64, handled_well: bool) = record;
    }
    impl DrillReview {
        fn call(&self) -> Assessment = correct_assessment;
        fn of(&self, action: &Action) -> Option<&TrialOutcome> = outcome_of;
        fn is_right(&self, assessment: Assessment) -> bool = is_correct;
        fn best(&self) -> Option<&TrialOutcome> = best_outcome;
        fn is_good(&self, action: &Action) -> bool = is_as_good_as_best;
    }
    impl DrillScore {
        fn words(self) -> String = summary;
        fn advice(self) -> &'static str = explanation;
    }
    impl DrillSet {
        fn of(level: Difficulty) -> Self = first;
        fn from_link(query_string: &str) -> Result<Self, DrillLinkError> = from_query_string;
        fn to_link(&self) -> String = to_query_string;
    }
    impl EffectiveValue {
        fn is_usual(&self) -> bool = is_default;
        fn is_given(&self) -> bool = is_explicit;
    }
    impl EndpointPath {
        fn parameters(&self) -> &'static [&'static str] = allowed_parameters;
    }
    impl Estimate {
        fn spread(samples: impl Iterator<Item = f64>) -> Self = median;
        fn share(hit_count: usize, run_count: usize) -> Self = proportion;
    }
    impl FetchFailure {
        fn of_network_error(request: &FailedRequest, probes: ProbeResults) -> Self = from_network_error;
        fn of_status(status: u16) -> Option<Self> = from_status;
        const fn is_silence(&self) -> bool = process_may_be_down;
        fn what(&self) -> String = summary;
        fn why(&self, request: &FailedRequest) -> String = explanation;
        const fn wants_cors(&self) -> bool = needs_cors_help;
        const fn wants_paths(&self) -> bool = needs_path_help;
    }
    impl Figure {
        fn run(&self) -> &Branch = branch;
        fn play(&mut self, playing: bool) = set_playing;
        fn searches(&self) -> bool = is_searching;
        fn jumps(&self) -> bool = is_seeking;
        fn toggle(&mut self, name: &str) -> Result<(), SimulatorError> = kill_or_start;
        fn freeze(&mut self, name: &str) -> Result<(), SimulatorError> = toggle_freeze;
        fn cut_link(&mut self, from: &str, to: &str) -> Result<(), SimulatorError> = toggle_link;
        fn cut_in_two(&mut self) -> Result<(), SimulatorError> = toggle_partition;
        fn is_cut(&self) -> bool = is_partitioned;
        fn rings(&self) -> usize = ring_count;
        fn sentence(&self) -> String = narration;
        fn verdicts(&self) -> Vec<StatusBadge> = badges;
        fn worst(&self) -> Option<Availability> = worst_availability;
        fn pursuit(&self) -> Option<&GoalProgress> = goal_progress;
        fn aim(&mut self, goal: Option<Goal>) = set_goal;
        fn goal(&self, text: &str) -> Result<Goal, GoalError> = parse_goal;
        fn ask(&self, probe: &FigureProbe) -> Option<String> = evaluate;
        fn logged(&self, pod: &str) -> Option<impl Iterator<Item = (Duration, String)>> = log_lines;
        fn replay(&mut self) -> Result<(), SimulatorError> = restart;
        fn trace(&mut self, labels: Labels) = trace_stream;
        fn finish(&mut self) = finish_pending_work;
        fn victim(&self) -> Option<Arc<str>> = pod_to_kill;
        fn services(&self) -> impl Iterator<Item = &RequestStatus> = request_statuses;
        fn hit(&self, point: Point, radius: f64) -> Option<Hover> = hit_test;
        fn facts(&self) -> Vec<String> = text_alternative;
        fn worst_services(&self) -> (Availability, Availability) = worst_push_and_query;
        fn end(&self) -> Instant = end_time;
        fn frame(&mut self, elapsed: Duration, has_budget: impl FnMut()
            -> bool) -> FrameResult = advance_frame;
        fn follow(&mut self, name: &str) = follow_heartbeat;
        fn follow_now(&mut self, name: Option<&str>) = follow_heartbeat_now;
        fn unfollow(&mut self) = unfollow_heartbeat;
        fn selected(&self) -> Option<&Arc<str>> = selected_pod_name;
        fn view(&self) -> &RingView = ring_view;
        fn link(&self) -> Option<String> = permalink_query;
    }
    impl FigureAssets<'a> {
        fn inside(&self) -> String = inline_script;
    }
    impl FigureOptions {
        fn read(attribute: impl Fn(&str)
            -> Option<String>) -> Result<Self, FigureOptionsError> = from_attributes;
        fn of(permalink: Permalink, attribute: impl Fn(&str)
            -> Option<String>) -> Result<Self, FigureOptionsError> = from_permalink;
    }
    impl Finding {
        fn parts(&self) -> (&str, &str) = headline_parts;
        fn then(&self) -> Option<(&'static str, &str)> = follow_up;
        fn reason(&self) -> String = explanation_and_advice;
    }
    impl FingerprintCheck {
        fn of(branch: &Branch, expected: u64) -> Self = compare;
    }
    impl FollowedHeartbeat {
        fn count(&self) -> usize = received_count;
        fn took(&self) -> Option<String> = format_elapsed;
    }
    impl GoalProgress {
        fn sentence(&self) -> String = summary;
        fn is_missed(&self) -> bool = is_over_step_limit;
    }
    impl HealthHistory {
        fn look(&mut self, simulation: &Simulation) = record;
        fn turns(&self, now: Instant) -> &[(Instant, ClusterHealth)] = transitions;
        fn recovery(&self, now: Instant) -> Option<Recovery> = last_recovery;
    }
    impl HealthProbe {
        fn look(&mut self, simulation: &Simulation) -> ClusterHealth = measure;
    }
    impl IngesterView {
        fn is_in_trouble(&self) -> bool = has_problem;
        fn condition(&self) -> String = status_text;
    }
    impl InputKind {
        fn of_key(key: &str) -> Option<Self> = from_key;
    }
    impl InstanceColumn {
        const fn is_number(self) -> bool = is_numeric;
    }
    impl InstanceRow {
        fn deviation(&self) -> f64 = deviation_percent;
    }
    impl Interaction {
        fn points_at(&self, node: u32) -> bool = highlights_node;
        fn points_at_message(&self, id: u64) -> bool = highlights_message;
    }
    impl KeySpan {
        fn to(self) -> f64 = end;
        fn parts(self, from: f64, len: f64) -> impl Iterator<Item = (f64, f64)> = clip;
        fn holds(self, key: f64) -> bool = contains;
    }
    impl Lane {
        fn at(&self, at: Instant) -> Phase = phase_at;
        fn has_trouble(&self) -> bool = has_had_problem;
        fn enter(&mut self, at: Instant, phase: Phase) = enter_phase;
    }
    impl Layer {
        fn faint(&mut self, opacity: f64) -> &mut Self = with_opacity;
        fn start(&mut self, point: Point) = move_to;
        fn to(&mut self, point: Point) = line_to;
    }
    impl LineVerdicts {
        fn of(&self, line: ObservedLine) -> Urgency = for_line;
    }
    impl ListedPod {
        fn place(&self) -> Platform = platform;
        fn is_back(&self) -> bool = has_restarted;
        fn tool(&self) -> PlatformCli = cli;
    }
    impl LogFacts {
        fn of(report: &LogReport) -> Self = from_report;
    }
    impl LogGroup {
        fn time(&self) -> String = time_of_day;
    }
    impl LogReport {
        fn reason(&self) -> String = explanation_and_advice;
    }
    impl LogStore {
        fn last_of(&self, pod: u32, at: Instant, limit: usize) -> Vec<&StoredLogLine> = last_lines;
        fn dropped(&self) -> u64 = evicted_count;
    }
    impl LogTime {
        const fn plus(self, seconds: i64) -> Self = plus_secs;
        fn clock(self) -> String = time_of_day;
        fn to_text(self) -> String = to_rfc3339;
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
    impl Milestone {
        fn concerns(&self, node: u32) -> bool = involves;
    }
    impl Newcomer {
        fn of(ring: &Ring, view_indices: &[u32], now: WallTime) -> Vec<Self> = find_all;
    }
    impl NewestEntry {
        fn is_same_news(&self, displayed_state: DisplayedState, heartbeat: i64) -> bool = agrees_with;
    }
    impl Node {
        fn heard_of(name: &Arc<str>) -> Self = from_name;
    }
    impl OpenedFile<'a> {
        fn text(&mut self) -> io::Result<String> = read_text;
        fn feed(self, analyzer: &mut LogAnalyzer<'_>) -> io::Result<()> = feed_to;
    }
    impl Origin {
        fn is_secure(&self) -> bool = is_https;
    }
    impl PartitionsView {
        fn sentence(&self) -> String = summary;
        fn facts(&self) -> Vec<String> = descriptions;
        fn trace(&mut self, labels: &str, partition_id: i32) = set_traced_stream;
    }
    impl Permalink {
        fn given_names(&self) -> impl Iterator<Item = &str> = custom_pod_names;
        fn renamed(&self) -> Option<Self> = anonymized;
        fn names_instant(link: &str) -> bool = has_instant;
        fn of(branch: &Branch) -> Self = from_branch;
        fn to_link(&self) -> Result<String, LinkTooLong> = to_query_string;
        fn from_link(link: &str) -> Result<Option<Self>, LinkError> = from_query_string;
    }
    impl PlanRequest {
        fn first(&self) -> Result<Plan, PlanError> = preliminary_plan;
        fn answer(&self) -> Result<Plan, PlanError> = plan;
    }
    impl Platform {
        fn of_command(line: &str) -> Option<Self> = from_command;
        fn namespace_in(text: &str) -> Option<&str> = find_namespace;
    }
    impl PlatformCli {
        const fn source(self) -> &'static str = platform_name;
        fn of_source(name: &str) -> Option<Self> = from_platform_name;
    }
    impl PlaybackClock {
        fn wanted(&self, real_time: Duration) -> Duration = frame_budget;
        fn note(&mut self, real_time: Duration, simulated: Duration) = record_frame;
        fn lags(&self) -> Option<f64> = lagging_speed;
    }
    impl Poller {
        fn next(&mut self, now: Instant) -> PollAction = next_action;
        fn answered(&mut self) = on_success;
        fn failed(&mut self, now: Instant) = on_failure;
        fn aborted(&mut self, now: Instant) = on_abort;
        fn is_under_way(&self) -> bool = is_in_flight;
        fn due(&self) -> Instant = next_due;
        fn failures(&self) -> u32 = failure_count;
        fn set_hidden(&mut self, hidden: bool) = set_tab_hidden;
    }
    impl ProcessEvidence {
        fn of_source(source: &Source, at: WallTime) -> Option<Self> = from_source;
    }
    impl ProcessPages {
        fn take(&mut self, address: &str, page: RingPage) = add_ring;
        fn insist(&mut self, is_ingester_ring: bool) = override_ring_kind;
        fn read_at(&mut self, now: WallTime, heartbeat_timeout: Duration) = evaluate_at;
    }
    impl RealRingDiagram {
        fn renewed(self, ring: Ring, now: WallTime) -> Self = with_ring;
        fn tell(&mut self, processes: &BTreeMap<Arc<str>, ProcessState>) = set_process_states;
        fn facts(&self) -> Vec<String> = descriptions;
        fn untrace(&mut self) = clear_traced_stream;
        fn home(&self, size: Size) -> Camera = home_camera;
        fn hit(&self, camera: &Camera, point: Point, tolerance: f64) -> Option<RealRingTarget> = hit_test;
        fn step(&self, position: Option<usize>, instance: Option<u32>, delta: isize)
            -> Option<usize> = step_token;
        fn trace(&mut self, labels: &str, key: u32, replicas: impl Iterator<Item = (u32, bool)>)
            = set_traced_stream;
        fn arc(&self, position: usize) -> Option<TokenArc> = arc_at;
    }
    impl Rect {
        fn middle(&self) -> Point = center;
        fn of_text(position: Point, anchor: Anchor, width: f64, font_size: f64) -> Self = from_text;
        fn meets(&self, other: &Self) -> bool = overlaps;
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
    impl Rgb {
        fn mixed(self, other: Self, percent: u32) -> Self = mix;
        fn contrast(self, other: Self) -> f64 = contrast_ratio;
    }
    impl RingFrame {
        fn of_parts(
            at: WallTime,
            server_now: Option<WallTime>,
            roster: Arc<Roster>,
            states: Vec<DisplayedState>,
            heartbeats: Vec<i64>
        ) -> Option<Self> = from_parts;
        fn page(&self) -> RingPage = to_page;
    }
    impl RingLayout {
        fn through(self, camera: &Camera) -> Self = with_camera;
        fn rim(&self) -> f64 = rim_margin;
        fn inner(&self) -> f64 = inner_radius;
        fn hit(&self, view: &RingView, point: Point, tolerance: f64) -> Option<RingTarget> = hit_test;
        fn at_key(&self, key: u32, distance: f64) -> Point = point_at_key;
    }
    impl RingPage {
        fn may_become(&self, later: &Self) -> bool = could_precede;
        fn read_at(&mut self, now: WallTime, heartbeat_timeout: Duration) = evaluate_at;
    }
    impl RingRow {
        fn heard(&self) -> String = format_last_heartbeat;
    }
    impl RingSettings {
        fn config(&self) -> (RingConfig, Option<WallTime>, SettingsError) = to_config;
        fn has_own_stream(&self) -> bool = has_custom_stream;
    }
    impl RingView {
        fn order(a: (usize, &str), b: (usize, &str)) -> Ordering = cmp_display_order;
        fn place_of(&self, node: u32) -> Option<u32> = ingester_index;
        fn place_tokens(&mut self, topology: &Topology, view_indices: &[u32]) = set_tokens;
        fn owned(&self) -> Vec<f64> = ownership_fractions;
        fn common_name(&self) -> &str = common_name_prefix;
        fn facts(&self) -> Vec<String> = descriptions;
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
    impl Role {
        const fn of_letters(self) -> Self = text_role;
        fn property(self) -> String = css_property;
    }
    impl Roster {
        fn place(&self, id: &str) -> Option<usize> = index_of;
    }
    impl RowWindow {
        fn at(row_count: usize, scroll_top: f64, viewport_height: f64, row_height: f64) -> Self = for_scroll;
    }
    impl RunRecord {
        fn of(simulation: &Simulation) -> Self = new;
        fn exit(&self, pod: u32, now: Instant) -> Option<(Instant, ExitReason)> = last_exit;
        fn rewound(&mut self, simulation: &Simulation) = on_rewind;
        fn collect(&mut self, simulation: &Simulation) = read_journal;
        fn sample(&mut self, simulation: &Simulation) = sample_if_due;
        fn refusals(&self, now: Instant) -> [bool; 2] = recent_failures;
    }
    impl Scene {
        fn image(&mut self, top_left: Point, columns: usize, rows: usize) -> &mut Image = new_image;
        fn shown_image(&self) -> Option<&Image> = current_image;
        fn layers_for(&mut self, roles: impl Iterator<Item = Role>, style: Style) -> usize = add_layers;
        fn layer(&mut self, role: Role, style: Style) -> &mut Layer = add_layer;
        fn label(
            &mut self, anchor_point: Point, role: Role, anchor: Anchor, text: std::fmt::Arguments<'_>
        ) -> &mut Label = add_label;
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
    impl Size {
        fn middle(self) -> Point = center;
        fn holds(self, point: Point, margin: f64) -> bool = contains;
    }
    impl Snapshot {
        fn zone_text(&self, zone: u16) -> String = format_zone;
        fn name(&self, node: u32) -> &str = node_name;
    }
    impl SnapshotBuilder {
        fn observe(
            &mut self, simulation: &Simulation, request: SnapshotRequest, snapshot: &mut Snapshot
        ) = update;
        fn newest(&self) -> &Desc = merged_ring;
    }
    impl SortOrder {
        fn clicked(self, column: InstanceColumn) -> Self = after_click;
    }
    impl Source {
        fn refuse(&mut self, reason: &str) = set_error;
        fn list(&mut self, pod: ListedPod) = set_pod_status;
        fn answer(&mut self) = clear_error;
        fn obstacle(&self) -> Option<(bool, String)> = missing_page_reason;
        fn called(&self, frame: Option<&RingFrame>) -> Arc<str> = display_name;
        fn own_place(&self, frame: &RingFrame) -> Option<usize> = own_instance_index;
    }
    impl SourceHistory {
        fn miss(&mut self, at: WallTime, reason: &str) = record_failure;
        fn misses(&self)
            -> impl DoubleEndedIterator<Item = &FailedPoll> + ExactSizeIterator + Clone = failures;
        fn end(&self) -> Option<WallTime> = last_poll_at;
        fn at(&self, at: WallTime) -> Option<&RingFrame> = frame_at;
        fn silence_at(&self, at: WallTime) -> Option<&FailedPoll> = failure_at;
        fn taken(&self) -> u64 = recorded_count;
        fn forgotten_changes(&self) -> u64 = dropped_change_count;
        fn bytes(&self) -> usize = memory_bytes;
        fn latest(&self) -> Option<&RingFrame> = latest_frame;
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
    impl TimeWindow {
        fn holds(self, at: Instant) -> bool = contains;
    }
    impl TimelineDiagram {
        fn hit(&self, point: Point, tolerance: f64) -> Option<Hover> = hit_test;
    }
    impl TrialOutcome {
        fn seconds(&self) -> usize = failed_seconds;
        fn goes_on(&self) -> bool = is_still_failing;
        fn stretches(&self) -> Vec<(usize, usize)> = failure_periods;
    }
    impl WhatIfAnswer {
        fn for_page(&self, query: &WhatIfQuery, width: f64) -> Value = to_web_json;
        fn watch_link(&self) -> Option<String> = link_from_start;
        fn svg(&self, width: f64) -> String = to_svg;
    }
    impl WhatIfQuery {
        fn start_from(&mut self, page: RingPage) -> Result<(), WhatifError> = use_real_ring;
        fn conclude(&self, samples: &[crate::whatif::Samples]) -> WhatIfAnswer = build_answer;
    }
    impl ClusterInputs<'a> {
        fn assumed(&self) -> RingAssumptions = assumptions;
        fn of(
            processes: Vec<ProcessEvidence>,
            configs: &'a [NamedConfigReport],
            log_report: Option<&'a LogReport>
        ) -> Self = new;
        fn judge(self, now: WallTime) -> CheckResult = diagnose;
        fn judge_as(self, assumptions: &RingAssumptions, now: WallTime) -> CheckResult = diagnose_with;
    }
    impl LogAnalyzer<'o> {
        fn lines(&self) -> u64 = line_count;
    }
    impl SavedResponse<'t> {
        fn read(text: &'t str) -> Self = parse;
    }
}

impl RingAssumptions {
    #[deprecated = "use `from_evidence`"]
    pub fn of<'e>(
        configs: impl Iterator<Item = &'e ConfigReport> + Clone,
        processes: &[ProcessEvidence],
    ) -> Self {
        Self::from_evidence(configs, processes)
    }
}

impl Speed {
    #[deprecated = "use `REAL_TIME`"]
    pub const REAL: Self = Self::REAL_TIME;
}

impl ClusterInputs<'static> {
    #[deprecated = "use `add_input`"]
    pub fn take(&mut self, name: &str, content: impl Read) -> Result<DetectedInput, UnusableInput> {
        self.add_input(name, content)
    }

    #[deprecated = "use `add_page`"]
    pub fn take_page(&mut self, name: &str, text: &str) -> Result<(), UnusableInput> {
        self.add_page(name, text)
    }

    #[deprecated = "use `add_config`"]
    pub fn take_config(&mut self, name: String, config_report: ConfigReport) {
        self.add_config(name, config_report)
    }
}
