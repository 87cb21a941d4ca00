//! The startup sequence of a process: it loads its configuration, starts memberlist, builds its modules and
//! joins the cluster.

use std::sync::Arc;
use std::time::Duration;

use super::Process;
use super::config::{
    build_ring_slots, enabled_rings, heartbeat_timeout, memberlist_config, memberlist_options,
};
use super::modules::{self, RingRole, ServiceState};
use crate::base::logfmt::{Level, LogLine};
use crate::base::prng::Prng;
use crate::dskit::kv::MemberlistKv;
use crate::dskit::memberlist::{Address, Config, Memberlist, NodeName};
use crate::sim::events::event::EventKind;
use crate::sim::kubernetes::pod::Pod;
use crate::sim::network::transport::OpenExchanges;
use crate::sim::{Joiner, PodSettings, RequestState, StoreKind, World, WriterPool};

/// The arguments for creating a memberlist node.
pub(crate) struct MemberlistArgs {
    pub(crate) config: Arc<Config>,
    pub(crate) name: NodeName,
    pub(crate) address: Address,
    pub(crate) prng: Prng,
}

impl Process {
    /// Creates a process of `pod` that starts at the current simulation time.
    pub fn new(pod: &Pod, world: &mut World) -> Self {
        let options = Arc::clone(&world.options);
        let prng = Prng::stream(world.seed, "process", u64::from(pod.index) << 32 | u64::from(pod.epoch));
        let clock = world.clock(pod.clock_offset);
        let memberlist = &options.memberlist;
        let enabled_ring_kinds = enabled_rings(&options);
        let modules = modules::modules_for(pod.target, &enabled_ring_kinds);
        let rings = build_ring_slots(&modules, &options, pod, world);
        Self {
            pod: pod.index,
            epoch: pod.epoch,
            began: world.now,
            prior_uptime: Duration::ZERO,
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
            writers: WriterPool::new(memberlist.max_concurrent_writes, memberlist.acquire_writer_timeout.0),
            requests: RequestState::default(),
            stop_received: false,
            exit: None,
            joiner: Joiner::new(),
            memberlist_options: memberlist_options(&options, pod),
            heartbeat_timeout: heartbeat_timeout(&options, pod),
            zone_awareness_enabled: pod
                .settings
                .zone_awareness_enabled
                .or(options.groups[pod.group as usize].zone_awareness_enabled)
                .unwrap_or(options.zone_awareness_enabled),
            replication_factor: pod.settings.replication_factor.unwrap_or(options.replication_factor),
            is_reconfigured: *pod.settings != PodSettings::default(),
            exchanges: OpenExchanges::default(),
            pending_cas: Vec::new(),
            next_cas_id: 0,
            prng,
            leave_phase: None,
            leave_error: None,
            kv_error: None,
            compacts: false,
            has_started: false,
            is_built: false,
            failure: None,
            is_throttled: false,
            final_flush: None,
        }
    }

    /// Creates a process of `pod` that had already been running for `uptime` when the run began.
    pub(crate) fn warm_start(pod: &Pod, uptime: Duration, world: &mut World) -> Self {
        let mut process = Self::new(pod, world);
        process.modules.iter_mut().for_each(|instance| instance.state = ServiceState::Running);
        Self {
            prior_uptime: uptime,
            kv_state: ServiceState::Running,
            is_built: true,
            has_started: true,
            ..process
        }
    }

    pub(crate) fn has_memberlist(&self, world: &World) -> bool {
        world.options.store == StoreKind::Memberlist
            && self.modules.iter().any(|instance| instance.work == RingRole::Memberlist)
            && !self.rings.is_empty()
    }

    /// Continues the startup after the process has read its configuration. It begins to build the modules,
    /// and starts memberlist, which in Loki happens when the first ring client is created.
    pub(crate) fn on_config_loaded(&mut self, pod: &mut Pod, world: &mut World) {
        world.hosts[pod.index as usize].serves = true;
        let build_time = pod.init_override.modules_delay.take().unwrap_or(world.options.deployment.init);
        world.schedule(world.now + build_time.0, self.pod, self.epoch, EventKind::Modules);
        if !self.has_memberlist(world) {
            self.kv_state = ServiceState::Running;
            return;
        }
        self.kv_state = ServiceState::Starting;
        if let Some(error) = pod.bind_error(world.hosts[pod.index as usize].ip) {
            return self.fail_memberlist(format!("failed to create transport: {error}"), pod, world);
        }
        let name = self.generate_node_name(pod, world);
        let label = Arc::clone(&world.hosts[pod.index as usize].label);
        self.write_log(
            world,
            LogLine::new(
                Level::Info,
                "memberlist_client.go:563",
                "Using memberlist cluster label and node name",
            )
            .with_field("cluster_label", label.to_string())
            .with_field("node", name.clone()),
        );
        let MemberlistArgs { config, name, address, prng } = self.prepare_memberlist_args(&name, pod, world);
        let mut memberlist = Memberlist::new(config, name, address, prng);
        let mut out = Vec::new();
        memberlist.start(world.now, &mut out);
        self.swim = Some(memberlist);
        world.listen(pod.index, pod.specific_bind_ip());
        self.process_outputs(out, world);
        if self.memberlist_options.join_members.is_empty() {
            self.on_memberlist_running(pod, world);
        } else {
            self.with_joiner(pod, world, |joiner, ctx| joiner.fast_join(ctx));
        }
    }

    pub(crate) fn on_modules_built(&mut self, pod: &mut Pod, world: &mut World) {
        self.is_built = true;
        self.start_modules(pod, world);
    }

    /// Collects the arguments for the memberlist node, and registers `name` as this process's node name.
    pub(crate) fn prepare_memberlist_args(&self, name: &str, pod: &Pod, world: &mut World) -> MemberlistArgs {
        MemberlistArgs {
            config: world.intern_memberlist_config(memberlist_config(&world.options, pod)),
            name: world.register_node_name(name, self.pod, self.epoch),
            address: pod.advertised_address(world),
            prng: Prng::stream(world.seed, "memberlist", u64::from(pod.index) << 32 | u64::from(pod.epoch)),
        }
    }

    pub(crate) fn generate_node_name(&mut self, pod: &Pod, world: &World) -> String {
        if world.options.memberlist.randomize_node_name {
            format!("{}-{:08x}", pod.name, self.prng.next_u64() as u32)
        } else {
            pod.name.to_string()
        }
    }

    pub(crate) fn on_fast_join_done(&mut self, result: Result<(), String>, pod: &mut Pod, world: &mut World) {
        match result {
            Err(error) if world.options.memberlist.abort_if_cluster_fast_join_fails => {
                let error = format!("failed to fast-join the memberlist cluster at startup: {error}");
                self.fail_memberlist(error, pod, world);
            }
            _ => {
                self.on_memberlist_running(pod, world);
                self.start_modules(pod, world);
            }
        }
    }

    fn on_memberlist_running(&mut self, pod: &mut Pod, world: &mut World) {
        self.kv_state = ServiceState::Running;
        if !self.memberlist_options.join_members.is_empty() {
            self.with_joiner(pod, world, |joiner, ctx| joiner.join(ctx));
        }
    }

    /// Handles the result of the join at startup.
    pub(crate) fn on_join_done(&mut self, has_joined: bool, world: &mut World) {
        if !has_joined && world.options.memberlist.abort_if_cluster_join_fails {
            // The service leaves memberlist before it fails.
            self.leave_error = Some("failed to join memberlist cluster on startup".into());
            return self.leave_memberlist(world);
        }
        self.schedule_rejoin(world);
    }

    /// Schedules the first periodic rejoin, if rejoining is enabled.
    fn schedule_rejoin(&mut self, world: &mut World) {
        let interval = world.options.memberlist.rejoin_interval.0;
        if interval > Duration::ZERO {
            let delay = self.prng.between(Duration::ZERO, interval) + Duration::from_nanos(1);
            world.schedule(world.now + delay, self.pod, self.epoch, EventKind::Rejoin);
        }
    }

    /// Sets up periodic rejoins for a process that was already running when the simulation started.
    pub(crate) fn resume_rejoining(&mut self, pod: &mut Pod, world: &mut World) {
        if world.options.memberlist.rejoin_interval.0 > Duration::ZERO
            && !self.memberlist_options.join_members.is_empty()
        {
            self.with_joiner(pod, world, |joiner, ctx| *joiner = Joiner::with_resolved_members(ctx));
            self.schedule_rejoin(world);
        }
    }

    pub(crate) fn fail_memberlist(&mut self, error: String, pod: &mut Pod, world: &mut World) {
        self.kv_state = ServiceState::Failed;
        self.joiner.stop(world.now);
        let error = format!("service memberlist_kv failed: {error}");
        match self.modules.iter().position(|instance| instance.work == RingRole::Memberlist) {
            Some(index) if self.modules[index].state == ServiceState::Running => {
                self.on_module_failed(index, error, pod, world);
            }
            _ => self.kv_error = Some(error),
        }
    }
}
