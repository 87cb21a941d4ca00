//! How a process starts: its configuration, its memberlist, its modules, and the join.

use std::sync::Arc;
use std::time::Duration;

use super::Process;
use super::config::{enabled_rings, heartbeat_timeout, memberlist_options, ring_slots, swim_config};
use super::modules::{self, ServiceState, Work};
use crate::base::logfmt::{Level, LogLine};
use crate::base::prng::Prng;
use crate::dskit::kv::MemberlistKv;
use crate::dskit::memberlist::{Address, Config, Memberlist, Name};
use crate::sim::events::event::EventKind;
use crate::sim::kubernetes::pod::Pod;
use crate::sim::network::transport::Exchanges;
use crate::sim::{Joiner, Requests, StoreKind, World, Writers};

/// What a memberlist is made of.
pub(crate) struct NodeParts {
    pub(crate) config: Arc<Config>,
    pub(crate) name: Name,
    pub(crate) address: Address,
    pub(crate) prng: Prng,
}

impl Process {
    /// A process of `pod` that begins now.
    pub fn new(pod: &Pod, world: &mut World) -> Self {
        let options = Arc::clone(&world.options);
        let prng = Prng::stream(world.seed, "process", u64::from(pod.index) << 32 | u64::from(pod.epoch));
        let clock = world.clock(pod.clock_offset);
        let memberlist = &options.memberlist;
        let enabled = enabled_rings(&options);
        let modules = modules::modules(pod.target, &enabled);
        let rings = ring_slots(&modules, &options, pod, world);
        Self {
            pod: pod.index,
            epoch: pod.epoch,
            began: world.now,
            ran: Duration::ZERO,
            clock_offset: pod.clock_offset,
            rings,
            modules,
            swim: None,
            kv: MemberlistKv::new(
                world.rings.len(),
                memberlist.left_ingesters_timeout.0,
                memberlist.retransmit_factor,
                clock,
            ),
            kv_state: ServiceState::Waiting,
            writers: Writers::new(memberlist.max_concurrent_writes, memberlist.acquire_writer_timeout.0),
            requests: Requests::default(),
            stop_received: false,
            exit: None,
            joiner: Joiner::new(),
            memberlist: memberlist_options(&options, pod),
            heartbeat_timeout: heartbeat_timeout(&options, pod),
            zone_awareness_enabled: options.groups[pod.group as usize]
                .zone_awareness_enabled
                .unwrap_or(options.zone_awareness_enabled),
            exchanges: Exchanges::default(),
            runs: Vec::new(),
            next_run: 0,
            prng,
            leaving: None,
            leave_error: None,
            kv_error: None,
            compacts: false,
            started: false,
            is_built: false,
            failure: None,
        }
    }

    /// A process of `pod` that had run for a while when the run began.
    pub(crate) fn settled(pod: &Pod, ran: Duration, world: &mut World) -> Self {
        let mut process = Self::new(pod, world);
        process.modules.iter_mut().for_each(|running| running.state = ServiceState::Running);
        Self { ran, kv_state: ServiceState::Running, is_built: true, started: true, ..process }
    }

    /// Whether it has a memberlist.
    pub(crate) fn gossips(&self, world: &World) -> bool {
        world.options.store == StoreKind::Memberlist
            && self.modules.iter().any(|running| running.work == Work::Memberlist)
            && !self.rings.is_empty()
    }

    /// The process has read its configuration and builds its modules; the first client of a ring in
    /// memberlist starts that.
    pub(crate) fn begin(&mut self, pod: &mut Pod, world: &mut World) {
        world.hosts[pod.index as usize].serves = true;
        let build = pod.next_init.modules.take().unwrap_or(world.options.deployment.init);
        world.plan(world.now + build.0, self.pod, self.epoch, EventKind::Modules);
        if !self.gossips(world) {
            self.kv_state = ServiceState::Running;
            return;
        }
        self.kv_state = ServiceState::Starting;
        if let Some(error) = pod.bind_error(world.hosts[pod.index as usize].ip) {
            return self.fail_memberlist(format!("failed to create transport: {error}"), pod, world);
        }
        let name = self.node_name(pod, world);
        let label = Arc::clone(&world.hosts[pod.index as usize].label);
        self.say(
            world,
            LogLine::new(
                Level::Info,
                "memberlist_client.go:563",
                "Using memberlist cluster label and node name",
            )
            .with("cluster_label", label.to_string())
            .with("node", name.clone()),
        );
        let NodeParts { config, name, address, prng } = self.node_parts(&name, pod, world);
        let mut swim = Memberlist::new(config, name, address, prng);
        let mut out = Vec::new();
        swim.start(world.now, &mut out);
        self.swim = Some(swim);
        world.listen(pod.index, pod.listens_elsewhere());
        self.carry_out(out, world);
        if self.memberlist.join_members.is_empty() {
            self.memberlist_runs(pod, world);
        } else {
            self.join_step(pod, world, |joiner, ctx| joiner.fast_join(ctx));
        }
    }

    /// All modules are built, and start.
    pub(crate) fn built(&mut self, pod: &mut Pod, world: &mut World) {
        self.is_built = true;
        self.start_modules(pod, world);
    }

    /// What its memberlist is made of; `name` is its own from now on.
    pub(crate) fn node_parts(&self, name: &str, pod: &Pod, world: &mut World) -> NodeParts {
        NodeParts {
            config: world.shared_config(swim_config(&world.options, pod)),
            name: world.take_name(name, self.pod, self.epoch),
            address: pod.advertised(world),
            prng: Prng::stream(world.seed, "memberlist", u64::from(pod.index) << 32 | u64::from(pod.epoch)),
        }
    }

    pub(crate) fn node_name(&mut self, pod: &Pod, world: &World) -> String {
        if world.options.memberlist.randomize_node_name {
            format!("{}-{:08x}", pod.name, self.prng.next_u64() as u32)
        } else {
            pod.name.to_string()
        }
    }

    /// The fast-join is over.
    pub(crate) fn fast_joined(&mut self, result: Result<(), String>, pod: &mut Pod, world: &mut World) {
        match result {
            Err(error) if world.options.memberlist.abort_if_cluster_fast_join_fails => {
                let error = format!("failed to fast-join the memberlist cluster at startup: {error}");
                self.fail_memberlist(error, pod, world);
            }
            _ => {
                self.memberlist_runs(pod, world);
                self.start_modules(pod, world);
            }
        }
    }

    fn memberlist_runs(&mut self, pod: &mut Pod, world: &mut World) {
        self.kv_state = ServiceState::Running;
        if !self.memberlist.join_members.is_empty() {
            self.join_step(pod, world, |joiner, ctx| joiner.join(ctx));
        }
    }

    /// The join at startup is over.
    pub(crate) fn joined(&mut self, ok: bool, world: &mut World) {
        if !ok && world.options.memberlist.abort_if_cluster_join_fails {
            // The service leaves memberlist before it fails.
            self.leave_error = Some("failed to join memberlist cluster on startup".into());
            return self.leave(world);
        }
        self.plan_rejoin(world);
    }

    /// Plans the first of the periodic joins, if there are any.
    fn plan_rejoin(&mut self, world: &mut World) {
        let interval = world.options.memberlist.rejoin_interval.0;
        if interval > Duration::ZERO {
            let first = self.prng.between(Duration::ZERO, interval) + Duration::from_nanos(1);
            world.plan(world.now + first, self.pod, self.epoch, EventKind::Rejoin);
        }
    }

    /// Goes on joining periodically after the run has begun.
    pub(crate) fn resume_rejoining(&mut self, pod: &mut Pod, world: &mut World) {
        if world.options.memberlist.rejoin_interval.0 > Duration::ZERO
            && !self.memberlist.join_members.is_empty()
        {
            self.join_step(pod, world, |joiner, ctx| *joiner = Joiner::informed(ctx));
            self.plan_rejoin(world);
        }
    }

    pub(crate) fn fail_memberlist(&mut self, error: String, pod: &mut Pod, world: &mut World) {
        self.kv_state = ServiceState::Failed;
        self.joiner.stop(world.now);
        let error = format!("service memberlist_kv failed: {error}");
        match self.modules.iter().position(|running| running.work == Work::Memberlist) {
            Some(place) if self.modules[place].state == ServiceState::Running => {
                self.module_failed(place, error, pod, world);
            }
            _ => self.kv_error = Some(error),
        }
    }
}
