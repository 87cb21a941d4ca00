//! Clusters that had been running for a while when the run begins.
//!
//! Letting pods start and join takes longer than all that most readers want to see. So nothing is run here: what each
//! process knows and when its timers fire is made as it would be ten minutes after the start.

mod counters;
mod gossip;
mod settled_ring;
mod warm_up;

use std::sync::Arc;
use std::time::Duration;

use settled_ring::KnownRing;

use super::events::event::EventKind;
use super::kubernetes::pod::Pod;
use super::process::Process;
use super::{Options, Simulation, StoreKind, World};
use crate::base::prng::Prng;
use crate::dskit::kv::View;
use crate::dskit::lifecycle::Context;
use crate::dskit::memberlist::formula::retransmit_limit;

/// For how long every instance has been in its rings, at least.
const LEAST: Duration = Duration::from_secs(600);
/// Within how much time they came, at least. A multiple of the usual intervals, so that timers have any phase.
const SPREAD: Duration = Duration::from_secs(60);

/// A process that is older than the run, and for how long it has done what.
struct Veteran {
    process: Box<Process>,
    gossips: Duration,
    in_rings: Duration,
}

impl Simulation {
    /// Lets the pods that begin settled have been running for a while.
    pub(super) fn settle(&mut self) {
        let Self { pods, groups, world, .. } = self;
        let options = Arc::clone(&world.options);
        let settled = groups.iter().zip(&options.groups).filter(|(_, group)| options.begins_settled(group));
        let numbers = settled.flat_map(|(members, _)| members.pods.iter().take(members.wanted));
        let numbers = Vec::from_iter(numbers.copied());
        let joining = joining(&options, numbers.len());
        let begin = |number: &u32| Veteran::new(&mut pods[*number as usize], joining, world);
        let mut veterans = Vec::from_iter(numbers.iter().map(begin));
        // Those that keep rings in their own memory know no others.
        let company = if options.store == StoreKind::Inmemory { 1 } else { veterans.len().max(1) };
        for company in veterans.chunks_mut(company) {
            go_on(company, pods, world);
        }
        for Veteran { process, .. } in veterans {
            let pod = process.pod as usize;
            pods[pod].process = Some(process);
        }
    }
}

/// About how long a process takes from the start of its memberlist until it is in its rings: it has to reach a few others,
/// and its modules have to be built.
fn joining(options: &Options, nodes: usize) -> Duration {
    /// One to connect and three to exchange everything.
    const WAYS: u32 = 4;

    let reached = retransmit_limit(options.memberlist.retransmit_factor, nodes);
    let fast_join = options.dns.latency.0 + way(options) * WAYS * reached;
    fast_join.max(options.deployment.init.0)
}

/// How long one way takes in the network, about.
fn way(options: &Options) -> Duration {
    let network = &options.network;
    let has_zones = options.groups.iter().any(|group| group.zones.len() > 1);
    let between_zones = if has_zones { network.latency_between_zones.0 } else { Duration::ZERO };
    (network.latency_min.0 + network.latency_max.0) / 2 + between_zones
}

/// Lets processes go on that share their rings.
fn go_on(veterans: &mut [Veteran], pods: &mut [Pod], world: &mut World) {
    let keys = 0..world.rings.len();
    let rings = Vec::from_iter(keys.filter_map(|key| KnownRing::of(key as u8, veterans, pods, world)));
    if world.options.store == StoreKind::Memberlist {
        gossip::go_on(veterans, &rings, pods, world);
    } else if let Some(first) = veterans.first() {
        let owner = first.process.store_owner(world);
        for ring in &rings {
            let desc = Arc::new(ring.desc.clone());
            world.central.put(owner, ring.key, ring.writes(), Arc::clone(&desc));
            for veteran in &mut *veterans {
                let slots = veteran.process.rings.iter_mut().filter(|slot| slot.key == ring.key);
                slots.for_each(|slot| slot.watched = Some(Arc::clone(&desc)));
            }
        }
    }
    let leader = veterans.iter_mut().find(|veteran| veteran.process.compactor().is_some());
    let leader = leader.and_then(|veteran| veteran.process.leader(world).ok());
    for veteran in veterans {
        let pod = &mut pods[veteran.process.pod as usize];
        veteran.go_on(&rings, pod, world);
        if veteran.process.compactor().is_some() {
            veteran.process.resume_leader_polls(leader.as_ref(), world);
        }
    }
}

impl Veteran {
    /// Begins the first process of a pod as of long ago.
    fn new(pod: &mut Pod, joining: Duration, world: &mut World) -> Self {
        let options = Arc::clone(&world.options);
        let mut prng = Prng::stream(world.seed, "settled", pod.index.into());
        let spread = SPREAD.max(options.lifecycler.heartbeat_period.0);
        let in_rings = LEAST + prng.between(Duration::ZERO, spread);
        let gossips = in_rings + joining;
        let runs = gossips + options.deployment.init.0;
        pod.epoch = 1;
        let process = Box::new(Process::settled(pod, runs, world));
        let host = &mut world.hosts[pod.index as usize];
        (host.epoch, host.serves) = (pod.epoch, true);
        let ip = host.ip;
        let (delay, period) =
            (options.deployment.readiness_initial_delay.0, options.deployment.readiness_period.0);
        pod.ready = period > Duration::ZERO;
        if pod.ready {
            let next = if runs < delay { delay - runs } else { until_next(runs - delay, period) };
            world.plan(world.now + next, pod.index, pod.epoch, EventKind::Probe);
        }
        if pod.ready || world.dns.publishes_not_ready() {
            world.dns.list(ip);
        }
        Self { process, gossips, in_rings }
    }

    /// Lets its lifecyclers go on.
    fn go_on(&mut self, rings: &[KnownRing], pod: &mut Pod, world: &mut World) {
        let wall = self.process.wall(world);
        for place in 0..self.process.rings.len() {
            let Process { rings: slots, prng, .. } = &mut *self.process;
            let slot = &mut slots[place];
            let Some(ring) = rings.iter().find(|ring| ring.key == slot.key) else { continue };
            let Some(lifecycler) = &mut slot.lifecycler else { continue };
            let Some(past) = ring.past(&pod.name, world.now) else { continue };
            let mut fx = Vec::new();
            let ctx = Context { now: world.now, wall, prng, watched: View::new(&ring.desc), known: true };
            lifecycler.resume(past, &ctx, &mut fx);
            self.process.effects(place, fx, pod, world);
        }
    }
}

/// The time until something that began so long ago happens again.
pub(super) fn until_next(ago: Duration, period: Duration) -> Duration {
    period - passed(ago, period)
}

/// How much of the present period has passed of something that began so long ago.
fn passed(ago: Duration, period: Duration) -> Duration {
    Duration::from_nanos((ago.as_nanos() % period.as_nanos()) as u64)
}
