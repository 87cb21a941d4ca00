//! `Simulation`: the cluster's state, and the event loop that advances it.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use super::clients::workload::{Request, StreamSampler, WaitingRequest};
use super::events::event::{Event, EventKind, WORLD_POD_INDEX};
use super::events::journal::JournalEvent;
use super::events::prefetch;
use super::events::scheduler::DueEvent;
use super::kubernetes::pod::Pod;
use super::kubernetes::supervision::Supervision;
use super::lines::timing::Timing;
use super::process::client_errors::HEALTH_CHECK_TIMEOUT;
use super::process::config::enabled_rings;
use super::world::recorder::Step;
use super::{
    Options, OptionsError, PodManagement, PodSettings, RunSettings, Scenario, SimulationError, TimedCommand,
    World,
};
use crate::base::bit_set::BitSet;
use crate::base::prng::Prng;
use crate::base::time::Instant;
use crate::dskit::lifecycle::RingKind;

/// A whole cluster in virtual time. A clone is a checkpoint and continues exactly like the original.
#[derive(Debug, Clone)]
pub struct Simulation {
    /// The pods, by index.
    pub pods: Vec<Pod>,
    /// Everything the pods share.
    pub world: World,
    /// Pod indices, sorted by name.
    pods_by_name: Vec<u32>,
    pub(crate) steps: Arc<Vec<TimedCommand>>,
    pub(super) rollouts: Vec<Rollout>,
    pub(super) groups: Vec<GroupState>,
    pub(super) executed_command_count: usize,
    stream_sampler: StreamSampler,
    pub(super) client_prng: Prng,
    pub(super) waiting_requests: Vec<WaitingRequest>,
    /// Whether the workload's next push is scheduled.
    is_push_scheduled: bool,
    /// Whether the workload's next query is scheduled.
    is_query_scheduled: bool,
    event_count: u64,
    /// The estimated CPU time used so far, in microseconds.
    total_work: u64,
}

/// A group's pods, by ordinal.
#[derive(Debug, Clone, Default)]
pub(super) struct GroupState {
    pub(super) pods: Vec<u32>,
    /// How many pods should be running.
    pub(super) desired_count: usize,
    /// Pods that were removed by a scale-down and must not be restarted.
    pub(super) scaled_down: Vec<u32>,
    /// For the pods that the group gains.
    pub(super) settings: PodSettings,
}

/// The state of a rolling restart.
#[derive(Debug, Clone, Default)]
pub(super) enum Rollout {
    /// Kubernetes's `RollingUpdate` strategy: pods restart from last to first, each once the previous one is
    /// ready.
    RollingUpdate {
        /// The pods that still have to restart. The last one is next.
        remaining: Vec<u32>,
        /// The remaining pods that an earlier rollout was deleting. They come back with this one's revision.
        recreated: Vec<u32>,
        stage: RestartStage,
    },
    /// The rollout operator, for StatefulSets with the `OnDelete` strategy.
    Operator(Vec<OperatorStatefulSet>),
    #[default]
    Finished,
}

/// The next step in the restart of one pod during a rolling update.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum RestartStage {
    Stop,
    WaitForExit,
    WaitForReady,
}

/// A StatefulSet that the rollout operator restarts.
#[derive(Debug, Clone)]
pub(super) struct OperatorStatefulSet {
    pub(super) pods: Vec<u32>,
    /// The pods that the operator still has to delete. The first one is next.
    pub(super) remaining: Vec<u32>,
    /// Deleted pods whose processes still run.
    pub(super) stopping: Vec<u32>,
    pub(super) max_unavailable: usize,
}

/// Why a call to `advance` returned.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AdvanceResult {
    /// The simulation reached the requested time.
    Reached,
    /// The work budget is used up.
    OutOfBudget,
}

impl Scenario {
    /// Creates the cluster at the start of the run, with its commands scheduled.
    pub fn start(&self) -> Result<Simulation, SimulationError> {
        self.check()?;
        let mut simulation = Simulation::create(self.options.clone(), self.settings, self.seed);
        for (index, step) in self.steps.iter().enumerate() {
            let result = simulation.schedule_command(step.clone());
            result.map_err(|error| SimulationError::Command { index, error })?;
        }
        Ok(simulation)
    }
}

impl Simulation {
    /// Creates a cluster at the start of the run.
    pub fn new(options: Options, seed: u64) -> Result<Self, OptionsError> {
        options.check()?;
        Ok(Self::create(options, RunSettings::default(), seed))
    }

    fn create(options: Options, settings: RunSettings, seed: u64) -> Self {
        let options = Arc::new(options);
        let rings: Arc<[RingKind]> = enabled_rings(&options).into();
        let mut simulation = Self {
            pods: Vec::new(),
            pods_by_name: Vec::new(),
            steps: Arc::default(),
            rollouts: Vec::new(),
            groups: vec![GroupState::default(); options.groups.len()],
            stream_sampler: StreamSampler::new(&options),
            client_prng: Prng::stream(seed, "clients", 0),
            waiting_requests: Vec::new(),
            executed_command_count: 0,
            is_push_scheduled: false,
            is_query_scheduled: false,
            event_count: 0,
            total_work: 0,
            world: World::new(Arc::clone(&options), seed, rings),
        };
        simulation.world.settings = settings;
        simulation.world.ledger.timing = Timing::new(&options, settings);
        for group in 0..options.groups.len() {
            simulation.create_group(group);
        }
        simulation.start_settled_pods();
        simulation.add_initial_lines();
        simulation.schedule_client_requests();
        simulation
    }

    /// Applies changed workload options to the simulated clients.
    pub(super) fn restart_clients(&mut self) {
        self.stream_sampler = StreamSampler::new(&self.world.options);
        self.schedule_client_requests();
    }

    /// Schedules the next push and the next query, unless the rate is zero or one is already scheduled.
    fn schedule_client_requests(&mut self) {
        let Self { world, is_push_scheduled, is_query_scheduled, .. } = self;
        let options = Arc::clone(&world.options);
        for (rate, is_scheduled, event_kind) in [
            (options.workload.pushes_per_second, is_push_scheduled, EventKind::Push),
            (options.workload.queries_per_second, is_query_scheduled, EventKind::Query),
        ] {
            if rate > 0 && !std::mem::replace(is_scheduled, true) {
                world.schedule(world.now + interval_for_rate(rate), WORLD_POD_INDEX, 0, event_kind);
            }
        }
    }

    /// Creates a group's pods and schedules their starts.
    fn create_group(&mut self, group: usize) {
        let options = Arc::clone(&self.world.options);
        let desired_count = options.groups[group].initial_pod_count();
        for ordinal in 0..options.groups[group].count {
            self.add_pod(group, ordinal);
        }
        self.groups[group].desired_count = desired_count;
        if options.starts_settled(&options.groups[group]) {
            return;
        }
        let start_at = Instant::START + options.groups[group].start_at.0;
        let mut prng = Prng::stream(self.world.seed, "start", group as u64);
        let spread = options.deployment.start_spread.0;
        for ordinal in 0..desired_count {
            let pod = self.groups[group].pods[ordinal];
            let at = match options.deployment.pod_management {
                PodManagement::Parallel => start_at + prng.between(Duration::ZERO, spread),
                PodManagement::OrderedReady if ordinal == 0 => start_at,
                PodManagement::OrderedReady => continue,
            };
            self.world.schedule(at, pod, 0, EventKind::Start);
        }
    }

    /// Adds a pod to a group, and returns the pod's index.
    pub(super) fn add_pod(&mut self, group: usize, ordinal: usize) -> u32 {
        let options = Arc::clone(&self.world.options);
        let group_options = &options.groups[group];
        let zone_name = match group_options.zones.len() {
            0 => "",
            zone_count => &group_options.zones[ordinal % zone_count],
        };
        let zone = self.world.intern_zone(zone_name);
        let mut ip = group_options.first_ip(group).wrapping_add(ordinal as u32);
        while self.world.is_ip_taken(ip) {
            ip = ip.wrapping_add(1);
        }
        let index = self.world.add_host(ip, zone);
        if let Some(label) = &group_options.cluster_label {
            self.world.hosts[index as usize].label = label.as_str().into();
        }
        let name = group_options.pod_name(ordinal);
        let mut tokens = BTreeMap::new();
        tokens
            .extend(options.tokens_files.get(&name).map(|saved| (RingKind::Ingester, saved.clone().into())));
        let is_bridge = !self.pods.iter().any(|pod| pod.zone_number == zone && !pod.foreign);
        self.pods.push(Pod {
            index,
            name: name.into(),
            group: group as u32,
            ordinal,
            zone: Arc::clone(&self.world.zones[zone as usize]),
            zone_number: zone,
            is_bridge,
            target: group_options.target,
            foreign: group_options.foreign,
            epoch: 0,
            process: None,
            paused: false,
            ready: false,
            clock_offset: 0,
            tokens,
            disk_full: false,
            wal_count: 0,
            has_volume: self.world.settings.volumes,
            has_wal_files: false,
            is_restarting: false,
            is_claim_deleted: false,
            was_flush_cut_short: false,
            supervision: Supervision::default(),
            has_shutdown_marker: false,
            is_deleted: false,
            settings: Arc::new(self.groups[group].settings.clone()),
            wal_replay_override: None,
            init_override: super::kubernetes::pod::InitOverride::default(),
            final_sleep_override: None,
            bind: super::kubernetes::pod::BindConfig::default(),
            events_while_paused: Vec::new(),
            crash_count: 0,
            probe_failures: 0,
        });
        self.groups[group].pods.push(index);
        self.add_to_name_index(index);
        index
    }

    pub(super) fn rename_pod(&mut self, pod: u32, name: &str) {
        self.pods[pod as usize].name = name.into();
        self.pods_by_name.retain(|other| *other != pod);
        self.add_to_name_index(pod);
    }

    fn add_to_name_index(&mut self, pod: u32) {
        let sort_key = |pod: u32| (&self.pods[pod as usize].name, pod);
        let position = self.pods_by_name.partition_point(|other| sort_key(*other) < sort_key(pod));
        self.pods_by_name.insert(position, pod);
    }

    /// How many pods of a group should currently be running.
    pub fn desired_count(&self, group: usize) -> usize {
        self.groups.get(group).map_or(0, |group| group.desired_count)
    }

    /// Whether a pod is gone because its group was scaled down.
    pub fn is_scaled_down(&self, pod: &Pod) -> bool {
        self.groups[pod.group as usize].scaled_down.contains(&pod.index)
    }

    pub fn now(&self) -> Instant {
        self.world.now
    }

    /// The time of the next event.
    pub fn next_event_at(&self) -> Option<Instant> {
        self.world.scheduler.next_at()
    }

    /// How many events have been processed.
    pub fn event_count(&self) -> u64 {
        self.event_count
    }

    /// The estimated CPU time that the simulation has used so far, in microseconds on a typical processor. It
    /// never affects results.
    pub fn total_work(&self) -> u64 {
        self.total_work
    }

    /// A hash that is equal for two runs if the same things happened in both.
    pub fn fingerprint(&self) -> u64 {
        self.world.fingerprint()
    }

    /// Looks up a pod by name.
    pub fn pod(&self, name: &str) -> Option<&Pod> {
        let pod_at = |index: &u32| self.pods.get(*index as usize);
        let position =
            self.pods_by_name.partition_point(|index| pod_at(index).is_some_and(|pod| *pod.name < *name));
        let has_name = |pod: &&Pod| *pod.name == *name;
        // Fall back to a scan, because `pods` is public and may have changed since `pods_by_name` was sorted.
        self.pods_by_name
            .get(position)
            .and_then(pod_at)
            .filter(has_name)
            .or_else(|| self.pods.iter().find(has_name))
    }

    /// The status and body that a pod's `/ready` would return, without the side effects of a request. The
    /// status is 0 if there is no response.
    pub fn peek_ready(&self, pod: u32) -> (u16, String) {
        match self.pods.get(pod as usize).and_then(|pod| Some((pod, pod.process.as_ref()?))) {
            None => (0, "down".into()),
            Some((pod, _)) if pod.paused => (0, "no answer".into()),
            Some((_, process)) => process.peek_ready(&self.world),
        }
    }

    /// Deduplicates the processes' copies of each ring. Copies that differ only in their heartbeats then
    /// share one list of entries, which stays in the CPU cache.
    fn dedup_rings(&mut self) {
        let mut shared_entry_lists = Vec::new();
        for process in self.pods.iter_mut().filter_map(|pod| pod.process.as_deref_mut()) {
            process.kv.store.dedup_entries(&mut shared_entry_lists);
        }
    }

    /// Frees the ring updates that are neither queued in any process nor in flight.
    fn free_unused_updates(&mut self) {
        let mut needed_updates = BitSet::default();
        let backlogs = self.pods.iter().flat_map(|pod| &pod.events_while_paused);
        let events = self.world.scheduler.iter().map(|(_, event)| &event.what).chain(backlogs);
        for event in events {
            if let EventKind::Packet(arrival) = event
                && let Some(batch) = &arrival.packet.batch
            {
                batch.mark_needed(&mut needed_updates);
            }
        }
        for process in self.pods.iter_mut().filter_map(|pod| pod.process.as_deref_mut()) {
            process.kv.mark_queued(&mut needed_updates);
        }
        self.world.updates.retain(&needed_updates);
        for process in self.pods.iter_mut().filter_map(|pod| pod.process.as_deref_mut()) {
            process.kv.retain_seen(&needed_updates);
        }
        self.dedup_rings();
    }

    /// Runs exactly one event. Returns the event's pod, [`u32::MAX`] if it concerns no pod, or `None` if
    /// nothing is scheduled.
    pub fn step(&mut self) -> Option<u32> {
        self.step_until(Instant::NEVER)
    }

    /// Like `step`, but returns `None` if the next event comes after `until`.
    fn step_until(&mut self, until: Instant) -> Option<u32> {
        if self.world.updates.is_full() {
            self.free_unused_updates();
        }
        if self.event_count.is_multiple_of(prefetch::EVENTS_PER_BATCH) {
            prefetch::prefetch_batch(&self.pods, &self.world.scheduler);
        }
        let due = self.world.scheduler.pop_until(until)?;
        Some(self.run_event(due))
    }

    /// Returns the event's pod.
    #[inline]
    pub(super) fn run_event(&mut self, due: DueEvent<Event>) -> u32 {
        if due.at >= self.world.ledger.routes.next_sample_at {
            self.update_ledger(due.at);
        }
        self.world.now = due.at;
        self.event_count += 1;
        self.total_work += self.estimate_work(&due.event);
        self.world.add_to_fingerprint(due.at.nanos() ^ u64::from(due.event.pod));
        let pod = due.event.pod;
        self.handle_event(due.event);
        pod
    }

    /// Runs all events up to and including `until`, but stops after the event that uses up `work_budget`,
    /// which has the same unit as [`Self::total_work`].
    pub fn advance(&mut self, until: Instant, work_budget: u64) -> AdvanceResult {
        let work_limit = self.total_work.saturating_add(work_budget);
        while self.total_work < work_limit {
            if self.step_until(until).is_none() {
                if until >= self.world.ledger.routes.next_sample_at {
                    self.sample_routes();
                }
                self.world.now = self.world.now.max(until);
                return AdvanceResult::Reached;
            }
        }
        AdvanceResult::OutOfBudget
    }

    /// Runs all events up to and including `until`.
    pub fn run_until(&mut self, until: Instant) {
        while self.advance(until, u64::MAX) == AdvanceResult::OutOfBudget {}
    }

    #[inline]
    fn handle_event(&mut self, event: Event) {
        let Event { pod: index, epoch, what: event_kind } = event;
        if index == WORLD_POD_INDEX {
            return self.handle_world_event(event_kind, epoch);
        }
        let Some(pod) = self.pods.get_mut(index as usize) else { return };
        let world = &mut self.world;
        if epoch == 0 {
            let is_scaled_down = self.groups[pod.group as usize].scaled_down.contains(&index);
            match event_kind {
                _ if is_scaled_down => {}
                EventKind::Start => pod.start_if_schedulable(world),
                EventKind::Probe => pod.run_due_task(world),
                _ => {}
            }
            return;
        }
        if epoch != pod.epoch || pod.process.is_none() {
            return;
        }
        match event_kind {
            EventKind::Probe => {
                let was_ready = pod.ready;
                pod.probe(world);
                if !was_ready && pod.ready {
                    self.on_pod_ready(index);
                }
            }
            EventKind::GraceOver => pod.exit(super::ExitReason::Killed, world),
            event_kind if pod.paused => {
                world.report(index, Step::Backlog(&event_kind));
                pod.events_while_paused.push(event_kind);
            }
            event_kind => deliver_to_process(pod, event_kind, world),
        }
    }

    #[inline(never)]
    fn handle_world_event(&mut self, event_kind: EventKind, failed_tries: u32) {
        let options = Arc::clone(&self.world.options);
        match event_kind {
            EventKind::Command(index) => {
                self.executed_command_count += 1;
                let result = self.apply_now(&self.steps[index as usize].command.clone());
                // The command was checked when it was scheduled, but the cluster may have changed since.
                if let Err(error) = result {
                    let text = format!("the last command had no effect: {error}");
                    self.world.record(None, JournalEvent::Fault { text, hurts: false });
                }
            }
            EventKind::Push => {
                self.is_push_scheduled = false;
                if options.workload.pushes_per_second == 0 {
                    return;
                }
                self.schedule_client_requests();
                let streams = self.stream_sampler.draw_streams(&options, &mut self.client_prng);
                self.send_to_any_pod(Request::Push(streams));
            }
            EventKind::Query if failed_tries > 0 => self.send_to_any_pod(Request::Query { failed_tries }),
            EventKind::Query => {
                self.is_query_scheduled = false;
                if options.workload.queries_per_second == 0 {
                    return;
                }
                self.schedule_client_requests();
                self.send_to_any_pod(Request::Query { failed_tries: 0 });
            }
            EventKind::Rollout(index) => self.advance_rollout(index as usize),
            EventKind::Probe => self.check_faults(),
            _ => {}
        }
    }

    fn check_faults(&mut self) {
        self.world.faults.is_check_scheduled = false;
        self.check_waiting_requests();
        let mut has_storage_fault = self.world.faults.do_flushes_fail();
        for pod in self.pods.iter_mut().filter(|pod| pod.target.has_ingester()) {
            has_storage_fault |= pod.disk_full;
            let Some(process) = &mut pod.process else { continue };
            if !pod.paused {
                process.check_storage(pod.disk_full, &mut self.world);
            }
            has_storage_fault |= process.is_throttled;
        }
        let is_slow = |pod: &&Pod| self.world.faults.delay(pod.index) > HEALTH_CHECK_TIMEOUT;
        let slow: Vec<_> = self.pods.iter().filter(is_slow).map(|pod| Arc::clone(&pod.name)).collect();
        for pod in self.pods.iter_mut().filter(|pod| !pod.paused) {
            if let Some(process) = &mut pod.process {
                process.log_client_errors(&slow, &mut self.world);
            }
        }
        if has_storage_fault || !slow.is_empty() {
            self.world.schedule_fault_check();
        }
    }

    /// With `OrderedReady`, starts the next pod of the group.
    fn on_pod_ready(&mut self, index: u32) {
        if self.world.options.deployment.pod_management != PodManagement::OrderedReady {
            return;
        }
        let (group, ordinal) = (self.pods[index as usize].group as usize, self.pods[index as usize].ordinal);
        if ordinal + 1 < self.groups[group].desired_count
            && let Some(next) = self.groups[group].pods.get(ordinal + 1)
            && self.pods[*next as usize].epoch == 0
        {
            self.world.schedule(self.world.now, *next, 0, EventKind::Start);
        }
    }
}

/// The time between events that occur `rate` times per second.
fn interval_for_rate(rate: u32) -> Duration {
    Duration::from_nanos(1_000_000_000 / u64::from(rate.max(1)))
}

/// Passes an event to the pod's process, and cleans up if the process exits as a result.
#[inline]
pub(super) fn deliver_to_process(pod: &mut Pod, event_kind: EventKind, world: &mut World) {
    let Some(mut process) = pod.process.take() else { return };
    world.report(pod.index, Step::Handle(&event_kind));
    process.handle_event(event_kind, pod, world);
    world.report(pod.index, Step::Done);
    let exit_reason = process.exit;
    pod.process = Some(process);
    if let Some(reason) = exit_reason {
        pod.exit(reason, world);
    }
}

impl super::process::Process {
    fn handle_event(&mut self, event_kind: EventKind, pod: &mut Pod, world: &mut World) {
        match event_kind {
            EventKind::Packet(arrival) => self.on_packet(arrival, pod, world),
            EventKind::Swim(timer) => self.on_memberlist_timer(timer, pod, world),
            EventKind::Begin => self.on_config_loaded(pod, world),
            EventKind::Terminate => self.terminate(pod, world),
            EventKind::Modules => self.on_modules_built(pod, world),
            EventKind::StreamIn(request) => self.on_stream_request(*request, pod, world),
            EventKind::StreamBack(reply) => self.on_stream_reply(&reply, pod, world),
            EventKind::StreamFailed { exchange, error } => self.on_stream_failed(exchange, error, pod, world),
            EventKind::WriteFailed { to } => self.on_write_failed(to, world),
            EventKind::Lifecycler { ring, timer } => {
                let kind = self.rings[ring as usize].kind;
                self.with_lifecycler(kind, pod, world, |lifecycler, ctx, effects| {
                    lifecycler.on_timer(timer, ctx, effects)
                });
            }
            EventKind::Cas { run: cas_id } => self.retry_cas(cas_id, pod, world),
            EventKind::CentralRead { run: cas_id, answer: response } => {
                self.on_central_read(cas_id, response, pod, world)
            }
            EventKind::CentralWritten { run: cas_id, written } => {
                self.on_central_written(cas_id, written, pod, world)
            }
            EventKind::CentralNotice { ring, desc } => self.on_central_change(ring, desc, world),
            EventKind::Join { token } => {
                self.with_joiner(pod, world, |joiner, ctx| joiner.resume(token, ctx))
            }
            EventKind::Rejoin => {
                if !self.joiner.is_joining() && self.swim.is_some() {
                    self.with_joiner(pod, world, |joiner, ctx| joiner.rejoin(ctx));
                }
            }
            EventKind::Flushed { ring } => self.on_final_flush_due(ring, pod, world),
            EventKind::LeaderPoll => self.poll_leader(world),
            EventKind::ModuleStopped { module } => self.on_module_stopped(module as usize, pod, world),
            EventKind::LeavePoll => self.on_leave_poll(pod, world),
            EventKind::LeaveTimeout => self.on_leave_timeout(pod, world),
            EventKind::WalReplayed => self.on_wal_replayed(pod, world),
            EventKind::PushIn(push) => self.on_ingester_push(&push, world),
            EventKind::PushBack { push, instance, error } => {
                self.on_push_response(push, instance, error, world)
            }
            EventKind::QueryIn { query, instance, from, from_epoch } => {
                self.on_ingester_query(query, instance, from, from_epoch, world);
            }
            EventKind::QueryBack { query, instance, ok } => {
                self.on_query_response(query, instance, ok, world)
            }
            EventKind::Start
            | EventKind::Probe
            | EventKind::GraceOver
            | EventKind::Command(_)
            | EventKind::Push
            | EventKind::Query
            | EventKind::Rollout(_) => {}
        }
    }
}

impl Simulation {
    /// All steps, past and scheduled.
    pub fn steps(&self) -> &[TimedCommand] {
        &self.steps
    }

    pub const fn settings(&self) -> RunSettings {
        self.world.settings
    }

    /// `None` if the cluster has no object store.
    pub fn object_store_fault(&self) -> Option<super::ObjectStoreFault> {
        self.world.settings.chunks.is_shared().then_some(self.world.faults.object_store)
    }

    /// How late a pod's ingester responds.
    pub fn response_delay(&self, pod: u32) -> Duration {
        self.world.faults.delay(pod)
    }
}
