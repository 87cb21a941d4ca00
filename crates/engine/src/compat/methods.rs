//! The old names of renamed methods.

use std::borrow::Cow;
use std::sync::Arc;
use std::time::Duration;

use crate::base::encoding::Encoding;
use crate::base::logfmt::LogLine;
use crate::base::prng::{Prng, Ratio};
use crate::base::time::{Instant, WallTime};
use crate::dskit::kv::{
    CasDecision, ContestedTokens, DescView, Key, KvMessage, KvStore, MemberlistKv, MessageDigest,
    ProcessClock, RingEdit, StoredRing,
};
use crate::dskit::lifecycle::{
    BasicLifecycler, CasKind, Effect, IngesterLifecycler, Lifecycler, LifecyclerContext, LifecyclerTimer,
    RingCounts, RingKind,
};
use crate::dskit::memberlist::{
    Address, Config, Delegate, MemberUpdate, Memberlist, NodeName, NodeOutput, NodeState, ProbeMessage,
    TransmitLimitedQueue,
};
use crate::dskit::ring::{
    Desc, DisplayedState, HeartbeatHealth, InstanceDesc, InstanceMap, InstanceState, NoActivePartition,
    Operation, Partition, PartitionRing, ReplicationSet, ReplicationStrategy, Ring, RingError, Topology,
};
use crate::dskit::settings::{ConfigSection, RingSection};
use crate::loki::Labels;
use crate::loki::partitions::PartitionReader;
use crate::loki::tally::RingStats;
use crate::sim::experiment::ScenarioReport;
use crate::sim::experiment::convergence::{ConvergenceMetric, KsComparison, ReferenceCase, Samples};
use crate::sim::experiment::rolling_update::{RequestKind, RolloutOutcome};
use crate::sim::process::joiner::JoinContext;
use crate::sim::{
    Command, CommandError, Dns, EventKind, GoDuration, Joiner, Journal, JournalEvent, LifecyclerOptions,
    MessageKind, Network, Options, Pod, Process, RequestState, RingSlot, Scenario, Scheduler, ServiceState,
    Simulation, SimulationError, StoreKind, StreamError, TimedCommand, Timeline, Traffic, TrafficTotals,
    World,
};

renamed_methods! {
    impl BasicLifecycler {
        fn timer(
            &mut self, timer: LifecyclerTimer, ctx: &mut LifecyclerContext<'_>, effects: &mut Vec<Effect>
        ) = on_timer;
        const fn heartbeats(&self) -> u64 = heartbeat_count;
        const fn healthy_instances(&self) -> usize = healthy_instance_count;
        fn attempt(
            &mut self,
            cas: CasKind,
            view: Option<DescView<'_>>,
            ctx: &mut LifecyclerContext<'_>,
            effects: &mut Vec<Effect>
        ) -> CasDecision = attempt_cas;
        fn cas_done(
            &mut self,
            cas: CasKind,
            result: Result<(), String>,
            ctx: &mut LifecyclerContext<'_>,
            effects: &mut Vec<Effect>
        ) = on_cas_done;
    }
    impl Command {
        fn change(&self, options: &mut Options) = update_options;
        const fn hurts(&self) -> bool = is_harmful;
    }
    impl ConfigSection {
        fn has(&self, name: &str) -> bool = has_key;
        fn names(&self) -> Vec<&'static str> = key_names;
    }
    impl Desc {
        fn news_in(&self, other: &Self) -> Self = new_entries_in;
    }
    impl DisplayedState {
        fn of(instance: &InstanceDesc, health: HeartbeatHealth) -> Self = from_instance;
        const fn assumed(self) -> InstanceState = assumed_state;
    }
    impl Dns {
        fn publishes_not_ready(&self) -> bool = publishes_not_ready_pods;
        fn server(&self) -> &str = server_address;
        fn publish(&mut self, now: Instant, ip: u32, is_listed: bool) = set_listed;
    }
    impl Encoding {
        fn of(prefix: &[u8]) -> (Self, usize) = detect;
    }
    impl EventKind {
        fn message(&self) -> Option<u64> = message_id;
    }
    impl HeartbeatHealth {
        const fn covers(self, timestamp: i64) -> bool = is_recent;
    }
    impl IngesterLifecycler {
        const fn flush_took(&self) -> Option<Duration> = flush_duration;
        fn timer(
            &mut self, timer: LifecyclerTimer, ctx: &mut LifecyclerContext<'_>, effects: &mut Vec<Effect>
        ) = on_timer;
        fn flushed(&mut self, ctx: &mut LifecyclerContext<'_>, effects: &mut Vec<Effect>) = on_flushed;
        const fn heartbeats(&self) -> u64 = heartbeat_count;
        const fn counts(&self) -> RingCounts = ring_counts;
        fn forgotten(&self) -> u64 = forgotten_count;
        fn attempt(
            &mut self,
            cas: CasKind,
            view: Option<DescView<'_>>,
            ctx: &mut LifecyclerContext<'_>,
            effects: &mut Vec<Effect>
        ) -> CasDecision = attempt_cas;
        fn cas_done(
            &mut self,
            cas: CasKind,
            result: Result<(), String>,
            ctx: &mut LifecyclerContext<'_>,
            effects: &mut Vec<Effect>
        ) = on_cas_done;
    }
    impl InstanceMap {
        fn place(&self, id: &str) -> Option<usize> = index_of;
    }
    impl Instant {
        fn on_watch(self, decimals: usize) -> String = format_stopwatch;
        fn in_short(self) -> String = format_compact;
        fn read(text: &str) -> Option<Self> = parse;
        fn before(self, duration: Duration) -> Self = saturating_sub;
    }
    impl Joiner {
        fn exchanged(&mut self, result: Result<(), String>, ctx: &mut JoinContext<'_>) = on_exchange_done;
        fn is_busy(&self) -> bool = is_joining;
    }
    impl Journal {
        fn written(&self) -> u64 = total_written;
        fn told(&self) -> u64 = non_message_count;
    }
    impl KsComparison {
        fn agrees(&self) -> bool = distributions_agree;
    }
    impl KvStore {
        fn entries(&self) -> usize = entry_count;
        fn take_heartbeat(&mut self, digest: &MessageDigest) -> Option<bool> = apply_heartbeat;
        fn catch_up(&mut self, key: Key) = materialize;
        fn catch_up_all(&mut self) = materialize_all;
        fn set_contested(&mut self, contested: &ContestedTokens) = set_contested_tokens;
        fn keys(&self) -> impl Iterator<Item = (Key, &StoredRing)> = iter;
        fn share(&mut self, candidates: &mut Vec<StoredRing>) = dedup_entries;
        fn edit(&mut self, key: Key, edit: RingEdit, now: WallTime) -> Option<Arc<KvMessage>> = apply_edit;
    }
    impl Labels {
        fn with(&self, name: &str, value: &[u8]) -> Self = with_label;
    }
    impl Lifecycler {
        fn timer(
            &mut self, timer: LifecyclerTimer, ctx: &mut LifecyclerContext<'_>, effects: &mut Vec<Effect>
        ) = on_timer;
        fn flushed(&mut self, ctx: &mut LifecyclerContext<'_>, effects: &mut Vec<Effect>) = on_flushed;
        fn attempt(
            &mut self,
            cas: CasKind,
            view: Option<DescView<'_>>,
            ctx: &mut LifecyclerContext<'_>,
            effects: &mut Vec<Effect>
        ) -> CasDecision = attempt_cas;
        fn cas_done(
            &mut self,
            cas: CasKind,
            result: Result<(), String>,
            ctx: &mut LifecyclerContext<'_>,
            effects: &mut Vec<Effect>
        ) = on_cas_done;
        fn heartbeats(&self) -> u64 = heartbeat_count;
    }
    impl LogLine {
        fn within(self, key: &'static str, value: impl Into<Cow<'static, str>>) -> Self = with_context;
        fn logfmt(&self, at: WallTime) -> String = to_logfmt;
        fn with(self, key: &'static str, value: impl Into<Cow<'static, str>>) -> Self = with_field;
    }
    impl Memberlist {
        fn probing(&self) -> Option<(NodeName, Instant)> = current_probe;
        fn suspicion_ends(&self, name: NodeName) -> Option<Instant> = suspicion_deadline;
        fn queued_rumours(&self) -> impl Iterator<Item = (&MemberUpdate, u32)> = queued_updates;
        fn estimated_nodes(&self) -> usize = estimated_node_count;
    }
    impl MemberlistKv {
        fn set_members(&mut self, member_count: usize) = set_member_count;
        fn queued_local(&self) -> usize = queued_local_count;
        fn queued_gossip(&self) -> usize = queued_gossip_count;
        fn queued(&self) -> impl Iterator<Item = (&KvMessage, u32)> = queued_messages;
    }
    impl MessageKind {
        const fn of(probe: Option<ProbeMessage>) -> Self = from_probe;
    }
    impl Network {
        fn pass(&mut self, from: u32, to: u32) -> Option<Duration> = one_way_latency;
        fn is_same_part(&self, a: u32, b: u32) -> bool = in_same_partition;
        fn clog(&mut self, from: u32, to: u32, delay: Duration) = set_link_delay;
        fn lose(&mut self, from: u32, to: u32, loss: Ratio) = set_link_loss;
        fn mend(&mut self, from: u32, to: u32) = heal_link;
        fn clogs(&self) -> impl Iterator<Item = (u32, u32, Duration)> = link_delays;
        fn losses(&self) -> impl Iterator<Item = (u32, u32, Ratio)> = link_losses;
        fn reaches(&self, from: u32, to: u32) -> bool = can_reach;
        fn block_port(&mut self, host: u32, is_blocked: bool) = set_port_blocked;
        fn blocked_ports(&self) -> impl Iterator<Item = u32> = hosts_with_blocked_port;
    }
    impl Operation {
        const fn extends_on(self, state: InstanceState) -> bool = extends_replica_set_on;
    }
    impl PartitionReader {
        fn may_answer(&self) -> bool = may_respond;
    }
    impl PartitionRing {
        fn active_for(&self, key: u32) -> Result<&Partition, NoActivePartition> = active_partition_for_key;
        fn owned_keys(&self) -> Vec<u64> = owned_key_counts;
    }
    impl Pod {
        fn responds(&self) -> bool = is_responsive;
        fn in_wal(&self) -> usize = wal_record_count;
    }
    impl Process {
        fn wall(&self, world: &World) -> WallTime = wall_time;
        fn copy_ready(&self, world: &World) -> (u16, String) = peek_ready;
        fn distributes(&self) -> bool = accepts_pushes;
        fn answers_queries(&self) -> bool = serves_ingester_queries;
        fn queries(&self) -> bool = accepts_queries;
        fn age(&self, now: Instant) -> Duration = uptime;
        fn health(&self, world: &World) -> HeartbeatHealth = heartbeat_health;
        fn slot(&self, kind: RingKind) -> Option<&RingSlot> = ring_slot;
        fn address(&self) -> Option<Address> = memberlist_address;
        fn desc(&self, kind: RingKind) -> Option<&Desc> = ring_desc;
        fn view(&self, kind: RingKind) -> Option<DescView<'_>> = ring_view;
        fn ready(&mut self, world: &mut World) -> (u16, String) = handle_ready_request;
    }
    impl ProcessClock {
        fn at(self, now: Instant) -> WallTime = wall_time_at;
    }
    impl ReferenceCase {
        fn of(&self, metric: ConvergenceMetric) -> &[Duration] = samples;
    }
    impl ReplicationStrategy {
        const fn required(self, replication_factor: usize, found_count: usize)
            -> usize = required_healthy_count;
    }
    impl RequestState {
        fn in_memory(&self) -> usize = in_memory_count;
    }
    impl Ring {
        fn required_for_read_of_all(&self) -> usize = whole_ring_read_quorum;
    }
    impl RingKind {
        const fn component(self) -> Option<&'static str> = log_component;
    }
    impl RingSection {
        fn of(kind: RingKind) -> Option<&'static Self> = for_kind;
        fn key(&self, field: &str) -> String = key_path;
    }
    impl RingStats {
        fn of(ring: &Ring, now: WallTime) -> Self = new;
    }
    impl RolloutOutcome {
        fn fails_for(&self, kind: RequestKind) -> Duration = failure_duration;
    }
    impl Samples {
        fn of(&self, metric: ConvergenceMetric) -> &[Duration] = get;
    }
    impl ScenarioReport {
        fn of(scenario: &Scenario) -> Result<Self, SimulationError> = run;
    }
    impl ServiceState {
        const fn is_over(self) -> bool = is_terminal;
    }
    impl Simulation {
        fn plan_command(&mut self, timed_command: TimedCommand)
            -> Result<(), CommandError> = schedule_command;
        fn bytes(&self) -> u64 = estimated_bytes;
        fn known_pod(&self, name: &str) -> Result<u32, CommandError> = find_pod;
        fn known_ring(&self, name: &str) -> Result<RingKind, CommandError> = find_ring;
        fn selected(&self, selector: &str) -> Result<Vec<u32>, CommandError> = select_pods;
        fn of(scenario: &Scenario) -> Result<Self, SimulationError> = from_scenario;
        fn wanted(&self, group: usize) -> usize = desired_count;
        fn is_scaled_away(&self, pod: &Pod) -> bool = is_scaled_down;
        fn copy_ready(&self, pod: u32) -> (u16, String) = peek_ready;
        fn steps(&self) -> u64 = event_count;
        fn next_at(&self) -> Option<Instant> = next_event_at;
        fn check_liveness(&self) -> Result<(), String> = check_convergence;
        fn is_rolling(&self) -> bool = is_rollout_in_progress;
        fn work(&self) -> u64 = total_work;
    }
    impl StoreKind {
        fn exhausted(self, key: &str) -> String = cas_exhausted_error;
        const fn unreachable(self) -> &'static str = unreachable_error;
    }
    impl StoredRing {
        fn behind(&self, heartbeats: impl Iterator<Item = (usize, i64)>) -> Self = with_older_heartbeats;
        fn desc_but_heartbeats(&self) -> &Desc = desc_ignoring_heartbeats;
        fn has(&self, id: &str) -> bool = contains;
        fn settled(desc: Desc, version: u64) -> Self = with_version;
        fn heartbeats(&self) -> impl Iterator<Item = (&Arc<str>, InstanceState, i64)> = states_and_heartbeats;
    }
    impl StreamError {
        fn text(self, to: Address) -> String = go_message;
    }
    impl Timeline {
        fn plan(&mut self, timed_command: TimedCommand) -> Result<(), CommandError> = schedule;
        fn keep_close(&mut self) = save_checkpoint_unless_recent;
        fn present(&self) -> &Simulation = simulation;
        fn present_mut(&mut self) -> &mut Simulation = simulation_mut;
        fn steps(&self) -> &[TimedCommand] = commands;
        fn export(&self) -> Scenario = to_scenario;
        fn until(&self) -> GoDuration = scenario_duration;
    }
    impl Topology {
        fn owned_keys(&self) -> Vec<u64> = owned_key_counts;
    }
    impl Traffic {
        fn of(&self, kind: MessageKind) -> TrafficTotals = totals_for;
        fn messages(&self) -> u64 = message_count;
    }
    impl WallTime {
        const fn offset(self, nanos: i64) -> Self = add_nanos;
        fn parse_http(text: &str) -> Option<Self> = parse_http_date;
        fn time_of_day(self) -> String = format_time_of_day;
    }
    impl World {
        fn is_taken(&self, ip: u32) -> bool = is_ip_taken;
        fn plan(&mut self, at: Instant, pod: u32, epoch: u32, kind: EventKind) = schedule;
        fn zone(&mut self, zone_name: &str) -> u16 = intern_zone;
        fn note(&mut self, pod: Option<u32>, event: JournalEvent) = record;
        fn mix(&mut self, value: u64) = add_to_fingerprint;
        fn has_heard(&self, pod: u32) -> bool = has_traced_heartbeat;
        fn pod_of_name(&self, name: NodeName) -> Option<(u32, u32)> = owner_of_node_name;
        fn pod_of_member(&self, member_name: &str) -> Option<(u32, u32)> = owner_of_member_name;
    }
    impl DescView<'a> {
        fn of(stored_ring: &'a StoredRing) -> Self = from_stored_ring;
        fn entry(self, id: &str) -> Option<InstanceDesc> = get_cloned;
        fn heartbeats(self)
            -> impl Iterator<Item = (&'a Arc<str>, &'a InstanceDesc, i64)> + Clone = iter_with_heartbeats;
    }
    impl Scheduler<E> {
        fn plan(&mut self, at: Instant, event: E) = schedule;
        fn plan_first(&mut self, at: Instant, rank: u32, event: E) = schedule_first;
        fn planned(&self) -> usize = pending_count;
    }
    impl TransmitLimitedQueue<M: Clone> {
        fn holding(retransmit_mult: u32, messages: impl Iterator<Item = (M, usize, u64, u32)>)
            -> Self = with_messages;
        fn push_over(&mut self, message: M, bytes: usize, invalidates: impl Fn(&M)
            -> bool) = push_invalidating;
    }
}

impl LifecyclerOptions {
    #[deprecated = "use `DEFAULT_HEARTBEAT_PERIOD`"]
    pub const HEARTBEAT_PERIOD: GoDuration = Self::DEFAULT_HEARTBEAT_PERIOD;
}

impl Memberlist {
    #[deprecated = "use `choose_gossip_target_names`"]
    pub fn draw_listeners<D: Delegate>(&mut self, now: Instant) -> Vec<NodeName> {
        self.choose_gossip_target_names::<D>(now)
    }

    #[deprecated = "use `warm_start`"]
    pub fn settled<D: Delegate>(
        config: Arc<Config>,
        name: NodeName,
        address: Address,
        prng: Prng,
        members: &[NodeState],
        prior_uptime: Duration,
        out: &mut Vec<NodeOutput<D>>,
    ) -> Self {
        Self::warm_start(config, name, address, prng, members, prior_uptime, out)
    }
}

impl Ring {
    #[deprecated = "use `filter_healthy`"]
    pub fn filter<'b>(
        &self,
        operation: Operation,
        health: HeartbeatHealth,
        replication_factor: usize,
        picked: &'b mut Vec<u32>,
    ) -> Result<ReplicationSet<'b>, RingError> {
        self.filter_healthy(operation, health, replication_factor, picked)
    }
}

impl World {
    #[deprecated = "use `log`"]
    pub fn say(&mut self, pod: u32, clock_offset: i64, line: LogLine) {
        self.write_log(pod, clock_offset, line)
    }
}
