//! Translates the simulation's `Options` into the ring, lifecycler and memberlist settings of one process.

use std::net::Ipv4Addr;
use std::sync::Arc;
use std::time::Duration;

use super::modules::{ModuleInstance, RingRole};
use super::ring_slot::RingSlot;
use crate::dskit::kv::Key;
use crate::dskit::lifecycle::{
    BasicLifecycler, BasicLifecyclerConfig, IngesterLifecycler, IngesterLifecyclerConfig, InstanceIdentity,
    Lifecycler, LifecyclerKind, RingKind, StartMode,
};
use crate::dskit::memberlist::{Config, NodeRole, Zone, ZoneAwareRouting};
use crate::sim::kubernetes::pod::Pod;
use crate::sim::{LifecyclerOptions, MemberlistOptions, Options, World};

/// The rings that the options enable, which always include the ingester ring.
pub(crate) fn enabled_rings(options: &Options) -> Vec<RingKind> {
    RingKind::ALL
        .into_iter()
        .filter(|kind| {
            *kind == RingKind::Ingester || options.lifecycler.rings.iter().any(|name| name == kind.name())
        })
        .collect()
}

/// Creates one slot for each ring that the modules use. One module may watch a ring that another module
/// joins.
pub(crate) fn build_ring_slots(
    modules: &[ModuleInstance],
    options: &Options,
    pod: &Pod,
    world: &World,
) -> Vec<RingSlot> {
    let mut slots: Vec<RingSlot> = Vec::new();
    for instance in modules {
        let (kind, joins_ring) = match instance.work {
            RingRole::Client(kind) => (kind, false),
            RingRole::Member(kind, _) => (kind, true),
            RingRole::Ingester => (RingKind::Ingester, true),
            RingRole::None | RingRole::Memberlist => continue,
        };
        let ring_index = world.rings.iter().position(|enabled| *enabled == kind).unwrap_or_default();
        let slot_index = slots.iter().position(|slot| slot.kind == kind).unwrap_or_else(|| {
            slots.push(RingSlot::new(kind, Key(ring_index as u8), None));
            slots.len() - 1
        });
        if joins_ring {
            slots[slot_index].lifecycler = Some(build_lifecycler(kind, options, pod, world));
        }
    }
    slots.shrink_to_fit();
    slots
}

impl LifecyclerOptions {
    /// Whether the rings are configured by `common.ring`, in which case they all share one heartbeat period.
    pub(crate) fn uses_common_ring(&self) -> bool {
        self.heartbeat_period != Self::DEFAULT_HEARTBEAT_PERIOD
    }
}

/// The default of Loki's `server.grpc_listen_port`.
const GRPC_PORT: u16 = 9095;

fn build_lifecycler(kind: RingKind, options: &Options, pod: &Pod, world: &World) -> Lifecycler {
    let settings = &options.lifecycler;
    let ip = Ipv4Addr::from(world.hosts[pod.index as usize].ip);
    // Loki never sets the port for the distributor ring.
    let port = if kind == RingKind::Distributor { 0 } else { GRPC_PORT };
    let identity = InstanceIdentity {
        id: Arc::clone(&pod.name),
        addr: format!("{ip}:{port}").into(),
        zone: Arc::clone(&pod.zone),
    };
    let uses_common_ring = settings.uses_common_ring();
    let tokens_path = || Arc::from(format!("/var/loki/{}.tokens", kind.name()));
    let tokens_file = settings.persist_tokens.then(tokens_path);
    let mut saved_tokens = pod.tokens.get(&kind).cloned().filter(|_| settings.persist_tokens);
    match kind.preset(uses_common_ring).lifecycler {
        LifecyclerKind::Ingester => {
            let mut config = IngesterLifecyclerConfig::new(kind, uses_common_ring);
            config.heartbeat_period = settings.heartbeat_period.0;
            config.heartbeat_timeout = heartbeat_timeout(options, pod);
            config.tokens_file_path = tokens_file;
            // Pattern ingesters have their own `lifecycler:` block, so these settings only apply to the
            // ingester ring.
            if kind == RingKind::Ingester {
                config.observe_period = settings.observe_period.0;
                config.join_after = settings.join_after.0;
                config.min_ready_duration = settings.min_ready_duration.0;
                config.final_sleep = pod.final_sleep_override.unwrap_or(settings.final_sleep).0;
                config.readiness_check_ring_health = settings.readiness_check_ring_health;
                config.num_tokens = settings.num_tokens;
                config.unregister_on_shutdown = pod.has_shutdown_marker
                    || pod.settings.unregister_on_shutdown.unwrap_or(settings.unregister_on_shutdown);
                config.flush_on_shutdown = pod.has_shutdown_marker
                    || pod.settings.flush_on_shutdown.unwrap_or(options.ingester.flush_on_shutdown)
                    || !options.ingester.wal;
                config.autoforget_unhealthy = options.ingester.autoforget_unhealthy;
                if let Some(tokens) = &pod.settings.tokens {
                    let tokens = saved_tokens.insert(tokens.clone().into());
                    config.num_tokens = tokens.len();
                    config.tokens_file_path = Some(tokens_path());
                }
            }
            Lifecycler::Ingester(IngesterLifecycler::new(config, identity, saved_tokens))
        }
        LifecyclerKind::Basic { .. } => {
            let mut config = BasicLifecyclerConfig::new(kind, uses_common_ring);
            config.heartbeat_timeout = heartbeat_timeout(options, pod);
            if uses_common_ring
                || kind.preset(false).heartbeat_period == LifecyclerOptions::DEFAULT_HEARTBEAT_PERIOD.0
            {
                config.heartbeat_period = settings.heartbeat_period.0;
            }
            if config.starter != StartMode::Direct {
                config.tokens_file_path = tokens_file;
            }
            Lifecycler::Basic(BasicLifecycler::new(config, identity, saved_tokens))
        }
    }
}

/// The heartbeat timeout of a pod's process: its own, its group's, or else the global setting.
pub(crate) fn heartbeat_timeout(options: &Options, pod: &Pod) -> Duration {
    let of_group = options.groups[pod.group as usize].heartbeat_timeout;
    pod.settings.heartbeat_timeout.or(of_group).unwrap_or(options.lifecycler.heartbeat_timeout).0
}

/// The `memberlist:` block for a pod's process, with its group's override of `join_members`.
pub(crate) fn memberlist_options(options: &Options, pod: &Pod) -> Arc<MemberlistOptions> {
    let mut memberlist = options.memberlist.clone();
    if let Some(members) = &options.groups[pod.group as usize].join_members {
        memberlist.join_members = members.clone();
    }
    Arc::new(memberlist)
}

/// The configuration of the memberlist node itself (hashicorp/memberlist's `Config`) for a pod's process.
pub(crate) fn memberlist_config(options: &Options, pod: &Pod) -> Config {
    let memberlist = &options.memberlist;
    let config = Config {
        retransmit_mult: memberlist.retransmit_factor,
        gossip_interval: memberlist.gossip_interval.0,
        gossip_nodes: memberlist.gossip_nodes,
        gossip_to_the_dead_time: memberlist.gossip_to_dead_nodes_time.0,
        push_pull_interval: memberlist.pull_push_interval.0,
        dead_node_reclaim_time: memberlist.dead_node_reclaim_time.0,
        tcp_timeout: memberlist.stream_timeout.0,
        ..Config::dskit()
    };
    if !memberlist.zone_aware_routing {
        return config;
    }
    let role = if pod.is_bridge { NodeRole::Bridge } else { NodeRole::Member };
    config.with_zone_aware_routing(ZoneAwareRouting { zone: Zone(pod.zone_number), role })
}
