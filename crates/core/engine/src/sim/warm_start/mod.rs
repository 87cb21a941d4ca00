//! Builds clusters that have already been running for a while when the run begins.
//!
//! Simulating the start and join of every pod would take longer than the part that most users want to see.
//! Instead, each process's state and timers are constructed as they would be ten minutes after the start.

mod counters;
mod gossip;
mod settled_ring;
mod warm_up;

use std::sync::Arc;
use std::time::Duration;

use settled_ring::SettledRing;

use super::events::event::EventKind;
use super::kubernetes::pod::Pod;
use super::process::Process;
use super::{Options, Simulation, StoreKind, World};
use crate::base::prng::Prng;
use crate::dskit::kv::DescView;
use crate::dskit::lifecycle::LifecyclerContext;
use crate::dskit::memberlist::formula::retransmit_limit;

/// How long every instance has at least been in its rings when the run begins.
const MIN_TIME_IN_RINGS: Duration = Duration::from_secs(600);
/// The minimum window over which the instances joined. It is a multiple of the usual intervals, so that
/// timers can have any phase.
const MIN_JOIN_SPREAD: Duration = Duration::from_secs(60);

/// A process that is already running when the run begins, with how long it has been gossiping and how long it
/// has been in its rings.
struct WarmProcess {
    process: Box<Process>,
    time_gossiping: Duration,
    time_in_rings: Duration,
}

impl Simulation {
    /// Creates the processes of all pods that are already running when the run begins.
    pub(super) fn start_settled_pods(&mut self) {
        let Self { pods, groups, world, .. } = self;
        let options = Arc::clone(&world.options);
        let settled_groups =
            groups.iter().zip(&options.groups).filter(|(_, group)| options.starts_settled(group));
        let pod_indices = settled_groups
            .flat_map(|(group_state, _)| group_state.pods.iter().take(group_state.desired_count));
        let pod_indices: Vec<_> = pod_indices.copied().collect();
        let join_duration = estimate_join_duration(&options, pod_indices.len());
        let create_process = |index: &u32| WarmProcess::new(&mut pods[*index as usize], join_duration, world);
        let mut processes: Vec<_> = pod_indices.iter().map(create_process).collect();
        // With an in-memory store, each process has rings of its own.
        let chunk_size = if options.store == StoreKind::Inmemory { 1 } else { processes.len().max(1) };
        for chunk in processes.chunks_mut(chunk_size) {
            resume_processes(chunk, pods, world);
        }
        for WarmProcess { process, .. } in processes {
            let pod = process.pod as usize;
            pods[pod].process = Some(process);
        }
    }
}

/// Estimates the time from the start of a process's memberlist until it is in its rings. The process has to
/// reach a few other nodes, and its modules have to be built.
fn estimate_join_duration(options: &Options, node_count: usize) -> Duration {
    /// One trip to connect, and three for the full state exchange.
    const TRIPS_PER_JOIN: u32 = 4;

    let nodes_to_join = retransmit_limit(options.memberlist.retransmit_factor, node_count);
    let fast_join_duration =
        options.dns.latency.0 + mean_one_way_latency(options) * TRIPS_PER_JOIN * nodes_to_join;
    fast_join_duration.max(options.deployment.init.0)
}

fn mean_one_way_latency(options: &Options) -> Duration {
    let network = &options.network;
    let has_zones = options.groups.iter().any(|group| group.zones.len() > 1);
    let between_zones = if has_zones { network.latency_between_zones.0 } else { Duration::ZERO };
    (network.latency_min.0 + network.latency_max.0) / 2 + between_zones
}

/// Builds the rings that `processes` share, and resumes the processes.
fn resume_processes(processes: &mut [WarmProcess], pods: &mut [Pod], world: &mut World) {
    let keys = 0..world.rings.len();
    let rings: Vec<_> =
        keys.filter_map(|key| SettledRing::build(key as u8, processes, pods, world)).collect();
    if world.options.store == StoreKind::Memberlist {
        gossip::resume_gossip(processes, &rings, pods, world);
    } else if let Some(first) = processes.first() {
        let owner = first.process.store_owner(world);
        for ring in &rings {
            let desc = Arc::new(ring.desc.clone());
            world.central.preload(owner, ring.key, ring.write_count(), Arc::clone(&desc));
            for warm_process in &mut *processes {
                let slots = warm_process.process.rings.iter_mut().filter(|slot| slot.key == ring.key);
                slots.for_each(|slot| slot.watched = Some(Arc::clone(&desc)));
            }
        }
    }
    let any_compactor =
        processes.iter_mut().find(|warm_process| warm_process.process.compactor_module().is_some());
    let leader_address =
        any_compactor.and_then(|warm_process| warm_process.process.find_compactor_leader(world).ok());
    for warm_process in processes {
        let pod = &mut pods[warm_process.process.pod as usize];
        warm_process.resume_lifecyclers(&rings, pod, world);
        if warm_process.process.compactor_module().is_some() {
            warm_process.process.resume_leader_polls(leader_address.as_ref(), world);
        }
    }
}

impl WarmProcess {
    /// Creates a pod's first process as if it had started long ago.
    fn new(pod: &mut Pod, join_duration: Duration, world: &mut World) -> Self {
        let options = Arc::clone(&world.options);
        let mut prng = Prng::stream(world.seed, "settled", pod.index.into());
        let spread = MIN_JOIN_SPREAD.max(options.lifecycler.heartbeat_period.0);
        let time_in_rings = MIN_TIME_IN_RINGS + prng.between(Duration::ZERO, spread);
        let gossip_time = time_in_rings + join_duration;
        let uptime = gossip_time + options.deployment.init.0;
        pod.epoch = 1;
        pod.has_wal_files = true;
        let process = Box::new(Process::warm_start(pod, uptime, world));
        let host = &mut world.hosts[pod.index as usize];
        (host.epoch, host.serves) = (pod.epoch, true);
        let ip = host.ip;
        let (initial_probe_delay, probe_period) =
            (options.deployment.readiness_initial_delay.0, options.deployment.readiness_period.0);
        pod.ready = probe_period > Duration::ZERO;
        if pod.ready {
            let next_probe_delay = if uptime < initial_probe_delay {
                initial_probe_delay - uptime
            } else {
                until_next_tick(uptime - initial_probe_delay, probe_period)
            };
            world.schedule(world.now + next_probe_delay, pod.index, pod.epoch, EventKind::Probe);
        }
        if pod.ready || world.dns.publishes_not_ready_pods() {
            world.dns.publish_initial(ip);
        }
        Self { process, time_gossiping: gossip_time, time_in_rings }
    }

    fn resume_lifecyclers(&mut self, rings: &[SettledRing], pod: &mut Pod, world: &mut World) {
        let wall_time = self.process.wall_time(world);
        for index in 0..self.process.rings.len() {
            let Process { rings: slots, prng, .. } = &mut *self.process;
            let slot = &mut slots[index];
            let Some(ring) = rings.iter().find(|ring| ring.key == slot.key) else { continue };
            let Some(lifecycler) = &mut slot.lifecycler else { continue };
            let Some(resume_state) = ring.resume_state(&pod.name, world.now) else { continue };
            let mut effects = Vec::new();
            let ctx = LifecyclerContext {
                now: world.now,
                wall: wall_time,
                prng,
                watched: DescView::new(&ring.desc),
                known: true,
            };
            lifecycler.resume(resume_state, &ctx, &mut effects);
            self.process.apply_effects(index, effects, pod, world);
        }
    }
}

/// The time until the next tick of a timer that has been running for `elapsed`.
pub(super) fn until_next_tick(elapsed: Duration, period: Duration) -> Duration {
    period - since_last_tick(elapsed, period)
}

/// The time since the last tick of a timer that has been running for `elapsed`.
fn since_last_tick(elapsed: Duration, period: Duration) -> Duration {
    Duration::from_nanos((elapsed.as_nanos() % period.as_nanos()) as u64)
}
