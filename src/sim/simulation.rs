use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use super::clients::workload::Clients;
use super::events::event::{Event, EventKind, WORLD};
use super::events::journal::JournalEvent;
use super::events::prefetch;
use super::kubernetes::pod::Pod;
use super::process::config::enabled_rings;
use super::{Options, OptionsError, PodManagement, Scenario, SimulationError, TimedCommand, World};
use crate::base::bit_set::Bits;
use crate::base::prng::Prng;
use crate::base::time::Instant;
use crate::dskit::lifecycle::{Lifecycler, RingKind};

/// A whole cluster in virtual time. A clone is a checkpoint and continues exactly like the original.
#[derive(Debug, Clone)]
pub struct Simulation {
    /// The pods, by number.
    pub pods: Vec<Pod>,
    /// Everything the pods share.
    pub world: World,
    /// Their numbers in the order of their names.
    by_name: Vec<u32>,
    pub(super) commands: Vec<TimedCommand>,
    pub(super) rollouts: Vec<Rollout>,
    pub(super) groups: Vec<Members>,
    /// How many commands were carried out.
    pub(super) commands_done: usize,
    clients: Clients,
    client_prng: Prng,
    /// Whether the next push of the workload is planned.
    pushes: bool,
    /// Whether its next query is.
    queries: bool,
    steps: u64,
    /// See [`Self::work`].
    work: u64,
}

/// A group's pods, in the order of their numbers.
#[derive(Debug, Clone, Default)]
pub(super) struct Members {
    pub(super) pods: Vec<u32>,
    /// How many should run.
    pub(super) wanted: usize,
    /// Pods that were scaled away and must not be restarted.
    pub(super) away: Vec<u32>,
}

/// A restart that has begun.
#[derive(Debug, Clone, Default)]
pub(super) enum Rollout {
    /// `RollingUpdate`: the last pod first, each when the one before is ready.
    Update {
        /// The pods that still have to restart. The last one is next.
        left: Vec<u32>,
        stage: Stage,
    },
    /// The rollout operator, for StatefulSets that update `OnDelete`.
    Operator(Vec<Set>),
    #[default]
    Over,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Stage {
    Stop,
    WaitForExit,
    WaitForReady,
}

/// A StatefulSet that the rollout operator restarts.
#[derive(Debug, Clone)]
pub(super) struct Set {
    pub(super) pods: Vec<u32>,
    /// The pods that it still has to delete. The first one is next.
    pub(super) left: Vec<u32>,
    /// Deleted pods whose processes still run.
    pub(super) stopping: Vec<u32>,
    /// How many may be away at once.
    pub(super) at_once: usize,
}

/// Why an advance has ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Advance {
    /// It reached the requested instant.
    Reached,
    /// Its budget is used up.
    OutOfBudget,
}

impl Simulation {
    /// The cluster of a scenario at its beginning, with the scenario's commands planned.
    pub fn of(scenario: &Scenario) -> Result<Self, SimulationError> {
        scenario.check()?;
        let mut simulation = Self::new(scenario.options.clone(), scenario.seed)?;
        for (index, timed) in scenario.steps.iter().enumerate() {
            let planned = simulation.plan_command(timed.clone());
            planned.map_err(|error| SimulationError::Command { index, error })?;
        }
        Ok(simulation)
    }

    /// A cluster at its beginning.
    pub fn new(options: Options, seed: u64) -> Result<Self, OptionsError> {
        options.check()?;
        let options = Arc::new(options);
        let rings: Arc<[RingKind]> = enabled_rings(&options).into();
        let mut simulation = Self {
            pods: Vec::new(),
            by_name: Vec::new(),
            commands: Vec::new(),
            rollouts: Vec::new(),
            groups: vec![Members::default(); options.groups.len()],
            clients: Clients::new(&options),
            client_prng: Prng::stream(seed, "clients", 0),
            commands_done: 0,
            pushes: false,
            queries: false,
            steps: 0,
            work: 0,
            world: World::new(Arc::clone(&options), seed, rings),
        };
        for group in 0..options.groups.len() {
            simulation.plan_group(group);
        }
        simulation.settle();
        simulation.plan_clients();
        Ok(simulation)
    }

    /// Starts new clients after a change of the workload.
    pub(super) fn start_clients(&mut self) {
        self.clients = Clients::new(&self.world.options);
        self.plan_clients();
    }

    /// Plans the next push and the next query, where there are to be some and none is planned.
    fn plan_clients(&mut self) {
        let Self { world, pushes, queries, .. } = self;
        let options = Arc::clone(&world.options);
        for (rate, planned, what) in [
            (options.workload.pushes_per_second, pushes, EventKind::Push),
            (options.workload.queries_per_second, queries, EventKind::Query),
        ] {
            if rate > 0 && !std::mem::replace(planned, true) {
                world.plan(world.now + per_second(rate), WORLD, 0, what);
            }
        }
    }

    /// Makes a group's pods, and plans when they start.
    fn plan_group(&mut self, group: usize) {
        let options = Arc::clone(&self.world.options);
        let wanted = options.groups[group].starting();
        for ordinal in 0..options.groups[group].count {
            self.add_pod(group, ordinal);
        }
        self.groups[group].wanted = wanted;
        if options.begins_settled(&options.groups[group]) {
            return;
        }
        let begins = Instant::START + options.groups[group].start_at.0;
        let mut prng = Prng::stream(self.world.seed, "start", group as u64);
        let spread = options.deployment.start_spread.0;
        for ordinal in 0..wanted {
            let pod = self.groups[group].pods[ordinal];
            let at = match options.deployment.pod_management {
                PodManagement::Parallel => begins + prng.between(Duration::ZERO, spread),
                PodManagement::OrderedReady if ordinal == 0 => begins,
                PodManagement::OrderedReady => continue,
            };
            self.world.plan(at, pod, 0, EventKind::Start);
        }
    }

    /// Makes one more pod of a group.
    pub(super) fn add_pod(&mut self, group: usize, ordinal: usize) -> u32 {
        let options = Arc::clone(&self.world.options);
        let settings = &options.groups[group];
        let zone_name = match settings.zones.len() {
            0 => "",
            zones => &settings.zones[ordinal % zones],
        };
        let zone = self.world.zone(zone_name);
        let mut ip = settings.first_ip(group).wrapping_add(ordinal as u32);
        while self.world.is_taken(ip) {
            ip = ip.wrapping_add(1);
        }
        let index = self.world.add_host(ip, zone);
        if let Some(label) = &settings.cluster_label {
            self.world.hosts[index as usize].label = label.as_str().into();
        }
        let name = settings.pod_name(ordinal);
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
            target: settings.target,
            foreign: settings.foreign,
            epoch: 0,
            process: None,
            paused: false,
            ready: false,
            clock_offset: 0,
            tokens,
            disk_full: false,
            wal: Vec::new(),
            wal_replay: None,
            next_init: super::kubernetes::pod::NextInit::default(),
            final_sleep: None,
            bind: super::kubernetes::pod::Bind::default(),
            backlog: Vec::new(),
            crashes: 0,
            probe_failures: 0,
        });
        self.groups[group].pods.push(index);
        self.sort_in(index);
        index
    }

    /// Gives a pod another name.
    pub(super) fn rename(&mut self, pod: u32, name: &str) {
        self.pods[pod as usize].name = name.into();
        self.by_name.retain(|other| *other != pod);
        self.sort_in(pod);
    }

    fn sort_in(&mut self, pod: u32) {
        let key = |pod: u32| (&self.pods[pod as usize].name, pod);
        let place = self.by_name.partition_point(|other| key(*other) < key(pod));
        self.by_name.insert(place, pod);
    }

    /// How many pods of a group should run now.
    pub fn wanted(&self, group: usize) -> usize {
        self.groups.get(group).map_or(0, |group| group.wanted)
    }

    /// Whether a pod is gone because its group was scaled down.
    pub fn is_scaled_away(&self, pod: &Pod) -> bool {
        self.groups[pod.group as usize].away.contains(&pod.index)
    }

    pub fn now(&self) -> Instant {
        self.world.now
    }

    /// When the next event happens.
    pub fn next_at(&self) -> Option<Instant> {
        self.world.scheduler.next_at()
    }

    /// How many events have happened.
    pub fn steps(&self) -> u64 {
        self.steps
    }

    /// The approximate work so far, in microseconds of an ordinary processor. It never affects results.
    pub fn work(&self) -> u64 {
        self.work
    }

    /// A number that is equal for two runs if the same things happened in both.
    pub fn fingerprint(&self) -> u64 {
        self.world.fingerprint()
    }

    /// The pod of this name, or of this name once.
    pub fn pod(&self, name: &str) -> Option<&Pod> {
        let pod = |number: &u32| self.pods.get(*number as usize);
        let place = self.by_name.partition_point(|number| pod(number).is_some_and(|pod| *pod.name < *name));
        let is_it = |pod: &&Pod| *pod.name == *name;
        // The list of pods is public, and may have been changed.
        self.by_name.get(place).and_then(pod).filter(is_it).or_else(|| self.pods.iter().find(is_it))
    }

    /// What a pod's `/ready` would say, asked without consequences: status and body; status 0 if there is no answer.
    pub fn copy_ready(&self, pod: u32) -> (u16, String) {
        match self.pods.get(pod as usize).and_then(|pod| Some((pod, pod.process.as_ref()?))) {
            None => (0, "down".into()),
            Some((pod, _)) if pod.paused => (0, "no answer".into()),
            Some((_, process)) => process.copy_ready(&self.world),
        }
    }

    /// Lets processes whose copies of a ring differ only in heartbeats share their list of entries, which then stays in the cache.
    fn share_rings(&mut self) {
        let mut known = Vec::new();
        for process in self.pods.iter_mut().filter_map(|pod| pod.process.as_deref_mut()) {
            process.kv.store.share(&mut known);
        }
    }

    /// Forgets the messages about rings that no process passes on any more, unless they are on their way.
    fn forget_updates(&mut self) {
        let mut needed = Bits::default();
        let backlogs = self.pods.iter().flat_map(|pod| &pod.backlog);
        let events = self.world.scheduler.iter().map(|(_, event)| &event.what).chain(backlogs);
        for event in events {
            if let EventKind::Packet(arrival) = event
                && let Some(batch) = &arrival.packet.batch
            {
                batch.mark(&mut needed);
            }
        }
        for process in self.pods.iter_mut().filter_map(|pod| pod.process.as_deref_mut()) {
            process.kv.mark_queued(&mut needed);
        }
        self.world.updates.keep(&needed);
        for process in self.pods.iter_mut().filter_map(|pod| pod.process.as_deref_mut()) {
            process.kv.keep_known(&needed);
        }
        self.share_rings();
    }

    /// Runs exactly one event. Returns its pod, or [`u32::MAX`] if it concerns none; `None` if nothing is planned.
    pub fn step(&mut self) -> Option<u32> {
        self.step_until(Instant::NEVER)
    }

    /// The same, unless the event comes after `until`.
    fn step_until(&mut self, until: Instant) -> Option<u32> {
        if self.world.updates.is_full() {
            self.forget_updates();
        }
        if self.steps.is_multiple_of(prefetch::EVENTS) {
            prefetch::fetch(&self.pods, &self.world.scheduler);
        }
        let planned = self.world.scheduler.pop_until(until)?;
        self.world.now = planned.at;
        self.steps += 1;
        self.work += self.work_of(&planned.event);
        self.world.mix(planned.at.nanos() ^ u64::from(planned.event.pod));
        let pod = planned.event.pod;
        self.handle(planned.event);
        Some(pod)
    }

    /// Runs everything up to and including `until`, but ends after the event that uses up a `budget` of
    /// [`Self::work`].
    pub fn advance(&mut self, until: Instant, budget: u64) -> Advance {
        let enough = self.work.saturating_add(budget);
        while self.work < enough {
            if self.step_until(until).is_none() {
                self.world.now = self.world.now.max(until);
                return Advance::Reached;
            }
        }
        Advance::OutOfBudget
    }

    /// Runs everything up to and including `until`.
    pub fn run_until(&mut self, until: Instant) {
        while self.advance(until, u64::MAX) == Advance::OutOfBudget {}
    }

    #[inline(always)]
    fn handle(&mut self, event: Event) {
        let Event { pod: index, epoch, what } = event;
        if index == WORLD {
            return self.handle_world(what);
        }
        let Some(pod) = self.pods.get_mut(index as usize) else { return };
        let world = &mut self.world;
        if epoch == 0 {
            let is_away = self.groups[pod.group as usize].away.contains(&index);
            if matches!(what, EventKind::Start) && !is_away {
                pod.start(world);
            }
            return;
        }
        if epoch != pod.epoch || pod.process.is_none() {
            return;
        }
        match what {
            EventKind::Probe => {
                let was = pod.ready;
                pod.probe(world);
                if !was && pod.ready {
                    self.pod_became_ready(index);
                }
            }
            EventKind::GraceOver => pod.exit(super::Exit::Killed, world),
            what if pod.paused => pod.backlog.push(what),
            what => deliver(pod, what, world),
        }
    }

    #[inline(never)]
    fn handle_world(&mut self, what: EventKind) {
        let options = Arc::clone(&self.world.options);
        match what {
            EventKind::Command(index) => {
                self.commands_done += 1;
                let command = self.commands[index as usize].command.clone();
                // It was checked when it was planned, but the cluster may have changed since.
                if let Err(error) = self.apply_now(&command) {
                    let text = format!("the last command had no effect: {error}");
                    self.world.note(None, JournalEvent::Fault { text, hurts: false });
                }
            }
            EventKind::Push => {
                self.pushes = false;
                if options.workload.pushes_per_second == 0 {
                    return;
                }
                self.plan_clients();
                let streams = self.clients.draw(&options, &mut self.client_prng);
                self.with_one(super::process::Process::distributes, |process, world| {
                    process.push(&streams, world)
                });
            }
            EventKind::Query => {
                self.queries = false;
                if options.workload.queries_per_second == 0 {
                    return;
                }
                self.plan_clients();
                self.with_one(super::process::Process::queries, |process, world| process.query(world));
            }
            EventKind::Rollout(index) => self.roll(index as usize),
            _ => {}
        }
    }

    /// Lets one of the suitable processes act, chosen like a load balancer does.
    fn with_one(
        &mut self,
        can: impl Fn(&super::process::Process) -> bool,
        act: impl FnOnce(&mut super::process::Process, &mut World),
    ) {
        let able = |pod: &&mut Pod| {
            !pod.foreign && !pod.paused && pod.process.as_ref().is_some_and(|process| can(process))
        };
        let draw = self.client_prng.next_u64();
        let count = self.pods.iter_mut().filter(able).count() as u64;
        if count == 0 {
            return;
        }
        let chosen = ((u128::from(draw) * u128::from(count)) >> 64) as usize;
        if let Some(pod) = self.pods.iter_mut().filter(able).nth(chosen)
            && let Some(process) = &mut pod.process
        {
            act(process, &mut self.world);
        }
    }

    /// In an ordered group the next pod starts when the one before is ready.
    fn pod_became_ready(&mut self, index: u32) {
        if self.world.options.deployment.pod_management != PodManagement::OrderedReady {
            return;
        }
        let (group, ordinal) = (self.pods[index as usize].group as usize, self.pods[index as usize].ordinal);
        if ordinal + 1 < self.groups[group].wanted
            && let Some(next) = self.groups[group].pods.get(ordinal + 1)
            && self.pods[*next as usize].epoch == 0
        {
            self.world.plan(self.world.now, *next, 0, EventKind::Start);
        }
    }
}

/// The time between two of so many a second.
fn per_second(rate: u32) -> Duration {
    Duration::from_nanos(1_000_000_000 / u64::from(rate.max(1)))
}

/// Gives an event to the pod's process, and sees whether the process has ended by it.
#[inline]
pub(super) fn deliver(pod: &mut Pod, what: EventKind, world: &mut World) {
    let Some(mut process) = pod.process.take() else { return };
    process.handle(what, pod, world);
    let exit = process.exit;
    pod.process = Some(process);
    if let Some(reason) = exit {
        pod.exit(reason, world);
    }
}

impl super::process::Process {
    fn handle(&mut self, what: EventKind, pod: &mut Pod, world: &mut World) {
        match what {
            EventKind::Packet(arrival) => self.receive(arrival, pod, world),
            EventKind::Swim(timer) => self.swim_timer(timer, pod, world),
            EventKind::Begin => self.begin(pod, world),
            EventKind::Terminate => self.terminate(pod, world),
            EventKind::Modules => self.built(pod, world),
            EventKind::StreamIn(stream) => self.stream_in(*stream, pod, world),
            EventKind::StreamBack(back) => self.stream_back(&back, pod, world),
            EventKind::StreamFailed { exchange, error } => self.stream_failed(exchange, error, pod, world),
            EventKind::WriteFailed { to } => self.write_failed(to, world),
            EventKind::Lifecycler { ring, timer } => {
                let kind = self.rings[ring as usize].kind;
                self.with_lifecycler(kind, pod, world, |lifecycler, ctx, fx| {
                    lifecycler.timer(timer, ctx, fx)
                });
            }
            EventKind::Cas { run } => self.retry_cas(run, pod, world),
            EventKind::CentralRead { run, answer } => self.central_read(run, answer, pod, world),
            EventKind::CentralWritten { run, written } => self.central_written(run, written, pod, world),
            EventKind::CentralNotice { ring, desc } => self.central_notice(ring, desc, world),
            EventKind::Join { token } => self.join_step(pod, world, |joiner, ctx| joiner.resume(token, ctx)),
            EventKind::Rejoin => {
                if !self.joiner.is_busy() && self.swim.is_some() {
                    self.join_step(pod, world, |joiner, ctx| joiner.rejoin(ctx));
                }
            }
            EventKind::Flushed { ring } => {
                let kind = self.rings[ring as usize].kind;
                self.with_lifecycler(kind, pod, world, Lifecycler::flushed);
            }
            EventKind::LeaderPoll => self.leader_poll(world),
            EventKind::ModuleStopped { module } => self.module_stopped(module as usize, pod, world),
            EventKind::LeavePoll => self.leave_poll(pod, world),
            EventKind::LeaveTimeout => self.leave_timeout(pod, world),
            EventKind::WalReplayed => self.wal_replayed(pod, world),
            EventKind::PushIn(push) => self.push_in(&push, world),
            EventKind::PushBack { push, instance, error } => self.push_back(push, instance, error, world),
            EventKind::QueryIn { query, instance, from, from_epoch } => {
                self.query_in(query, instance, from, from_epoch, world);
            }
            EventKind::QueryBack { query, instance, ok } => self.query_back(query, instance, ok, world),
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
