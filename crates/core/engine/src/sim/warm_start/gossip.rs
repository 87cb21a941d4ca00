//! Sets up the memberlist state of processes that are already running when the run begins.

use std::cmp::Reverse;
use std::sync::Arc;
use std::time::Duration;

use litemap::LiteMap;

use super::counters::CounterEstimator;
use super::settled_ring::{SettledRing, unix_secs_ago};
use super::warm_up::{GossipWarmUp, WarmUpEvent};
use super::{WarmProcess, mean_one_way_latency};
use crate::base::sort;
use crate::base::time::Instant;
use crate::dskit::kv::{KvMessage, MemberlistKv, StoredRing};
use crate::dskit::memberlist::formula::retransmit_limit;
use crate::dskit::memberlist::{MemberState, Memberlist, MemberlistTimer, NodeOutput, NodeState};
use crate::dskit::ring::InstanceDesc;
use crate::sim::World;
use crate::sim::kubernetes::pod::Pod;
use crate::sim::process::startup::MemberlistArgs;

/// A heartbeat from shortly before the run, which may still be spreading.
struct RecentHeartbeat {
    ring_index: usize,
    /// The index of the instance within the ring.
    instance_index: usize,
    /// The index of the node that wrote the heartbeat.
    node_index: usize,
    age: Duration,
}

/// The approximate limit on the heartbeats to track. Older ones are assumed to have arrived everywhere.
const MAX_RECENT_HEARTBEATS: usize = 8_192;

/// Starts the memberlists of already running processes, including the heartbeats that are still spreading
/// between them.
pub(super) fn resume_gossip(
    processes: &mut [WarmProcess],
    rings: &[SettledRing],
    pods: &mut [Pod],
    world: &mut World,
) {
    let gossiper_indices: Vec<_> =
        (0..processes.len()).filter(|index| processes[*index].process.has_memberlist(world)).collect();
    if gossiper_indices.is_empty() {
        return;
    }
    let outputs = start_memberlists(processes, &gossiper_indices, pods, world);
    let (recent_heartbeats, warm_up) = run_warm_up(processes, &gossiper_indices, &outputs, rings, world);

    let stored_rings: Vec<_> =
        rings.iter().map(|ring| StoredRing::with_version(ring.desc.clone(), ring.write_count())).collect();
    let mut messages = vec![None; recent_heartbeats.len()];
    let mut message_for_heartbeat = |heartbeat_id: usize, world: &mut World| {
        let RecentHeartbeat { ring_index: ring, instance_index: instance, age, .. } =
            recent_heartbeats[heartbeat_id];
        let settled_ring = &rings[ring];
        let build_message = || {
            let (id, entry) = &settled_ring.desc.ingesters.as_slice()[instance];
            let entry = InstanceDesc { timestamp: unix_secs_ago(age, world), ..entry.clone() };
            let change = [(Arc::clone(id), entry)].into_iter().collect();
            world.updates.add(Arc::new(KvMessage::new(settled_ring.key, change, instance)))
        };
        *messages[heartbeat_id].get_or_insert_with(build_message)
    };
    let options = Arc::clone(&world.options);
    let estimator = CounterEstimator::new(rings, gossiper_indices.len(), &options.memberlist);
    for (node, (index, out)) in gossiper_indices.iter().zip(outputs).enumerate() {
        let mut stale_heartbeats = vec![Vec::new(); rings.len()];
        for RecentHeartbeat { ring_index: ring, instance_index: instance, age, .. } in
            warm_up.missing_updates(node).map(|heartbeat_id| &recent_heartbeats[heartbeat_id])
        {
            let previous_age = *age + rings[*ring].writers[*instance].heartbeat_period;
            stale_heartbeats[*ring].push((*instance, unix_secs_ago(previous_age, world)));
        }
        let (own_updates, relayed_updates): (Vec<_>, Vec<_>) = warm_up
            .queued_updates(node)
            .partition(|(heartbeat_id, _)| recent_heartbeats[*heartbeat_id].node_index == node);
        let [own_updates, relayed_updates] = [own_updates, relayed_updates].map(|queued| {
            queued
                .into_iter()
                .map(|(heartbeat_id, transmit_count)| {
                    (message_for_heartbeat(heartbeat_id, world), transmit_count)
                })
                .collect::<Vec<_>>()
        });
        let rings = rings.iter().zip(&stored_rings).zip(stale_heartbeats);
        let rings = rings.map(|((ring, stored_ring), stale_heartbeats)| {
            (ring.key, stored_ring.with_older_heartbeats(stale_heartbeats.into_iter()))
        });
        let WarmProcess { process, time_gossiping: gossip_time, .. } = &mut processes[*index];
        std::mem::swap(&mut process.kv.registry, &mut world.updates);
        process.kv.resume(rings, [&own_updates, &relayed_updates]);
        std::mem::swap(&mut process.kv.registry, &mut world.updates);
        (process.kv.counters, process.writers.counters) = estimator.estimate(*index, *gossip_time);
        process.process_outputs(out, world);
        process.resume_rejoining(&mut pods[process.pod as usize], world);
    }
}

/// Creates the memberlists of the processes at `indices`, and returns the timers that each one requests.
fn start_memberlists(
    processes: &mut [WarmProcess],
    indices: &[usize],
    pods: &[Pod],
    world: &mut World,
) -> Vec<Vec<NodeOutput<MemberlistKv>>> {
    let node_args: Vec<_> = indices
        .iter()
        .map(|index| {
            let process = &mut processes[*index].process;
            let pod = &pods[process.pod as usize];
            let name = process.generate_node_name(pod, world);
            world.listen(pod.index, pod.specific_bind_ip());
            process.prepare_memberlist_args(&name, pod, world)
        })
        .collect();
    let to_node_state = |args: &MemberlistArgs| NodeState {
        name: args.name,
        address: args.address,
        meta: args.config.meta(),
        incarnation: 1,
        state: MemberState::Alive,
        state_change: Instant::START,
    };
    let nodes: Vec<_> = node_args.iter().map(to_node_state).collect();
    let outputs =
        indices.iter().zip(node_args).map(|(index, MemberlistArgs { config, name, address, prng })| {
            let WarmProcess { process, time_gossiping: gossip_time, .. } = &mut processes[*index];
            let mut out = Vec::new();
            process.swim =
                Some(Memberlist::warm_start(config, name, address, prng, &nodes, *gossip_time, &mut out));
            out
        });
    outputs.collect()
}

/// Works out which nodes have received which heartbeats when the run begins, and which nodes are still
/// retransmitting them.
fn run_warm_up(
    processes: &mut [WarmProcess],
    indices: &[usize],
    outputs: &[Vec<NodeOutput<MemberlistKv>>],
    rings: &[SettledRing],
    world: &World,
) -> (Vec<RecentHeartbeat>, GossipWarmUp) {
    let options = &world.options.memberlist;
    let node_count = indices.len();
    let max_transmits = retransmit_limit(options.retransmit_factor, node_count);
    // A packet takes three one-way trips, because it needs a connection first.
    let flight_time = mean_one_way_latency(&world.options) * 3;
    let gossip_interval = options.gossip_interval.0;
    let round_count = rounds_to_converge(
        node_count,
        max_transmits,
        options.gossip_nodes as u32,
        flight_time,
        gossip_interval,
    );
    let warm_up_duration = gossip_interval * round_count;

    let writer_count = rings.iter().map(|ring| ring.writers.len()).sum::<usize>();
    // A single node has no peer to send to, so its last update stays queued.
    let max_per_writer =
        if node_count == 1 { 1 } else { (MAX_RECENT_HEARTBEATS / writer_count.max(1)).max(1) };
    let mut recent_heartbeats = Vec::new();
    for (ring, settled_ring) in rings.iter().enumerate() {
        for (instance, writer) in settled_ring.writers.iter().enumerate() {
            let Ok(node) = indices.binary_search(&writer.process_index) else { continue };
            let heartbeat_ages = (0..max_per_writer as u32)
                .map(|periods_back| writer.heartbeat_age() + writer.heartbeat_period * periods_back);
            let is_recent =
                |age: &Duration| *age < warm_up_duration.min(writer.time_in_ring) || node_count == 1;
            recent_heartbeats.extend(heartbeat_ages.take_while(is_recent).map(|age| RecentHeartbeat {
                ring_index: ring,
                instance_index: instance,
                node_index: node,
                age,
            }));
        }
    }
    sort::by_key(&mut recent_heartbeats, |heartbeat| Reverse(heartbeat.age));
    let mut latest_heartbeat_ids = LiteMap::new_vec();
    let superseded_ids = recent_heartbeats.iter().enumerate().map(|(heartbeat_id, heartbeat)| {
        latest_heartbeat_ids.insert((heartbeat.ring_index, heartbeat.instance_index), heartbeat_id)
    });
    let superseded_ids: Vec<_> = superseded_ids.into_iter().collect();

    let to_nanos = |time: Duration| time.as_nanos() as u64;
    let mut events: Vec<_> = recent_heartbeats
        .iter()
        .enumerate()
        .map(|(heartbeat_id, heartbeat)| {
            (
                to_nanos(warm_up_duration.saturating_sub(heartbeat.age)),
                heartbeat.node_index,
                WarmUpEvent::Update(heartbeat_id),
            )
        })
        .collect();
    for (node, outputs) in outputs.iter().enumerate() {
        let probe_interval = processes[indices[node]]
            .process
            .swim
            .as_ref()
            .map(|memberlist| memberlist.config().probe_interval);
        for output in outputs {
            let NodeOutput::Timer { at, timer } = output else { continue };
            let (event, timer_interval) = match timer {
                MemberlistTimer::Gossip => (WarmUpEvent::Gossip, gossip_interval),
                MemberlistTimer::Probe => (WarmUpEvent::Probe, probe_interval.unwrap_or(warm_up_duration)),
                _ => continue,
            };
            let mut at = warm_up_duration + at.since(Instant::START);
            while at >= timer_interval {
                at -= timer_interval;
                events.push((to_nanos(at), node, event));
            }
        }
    }
    let mut warm_up =
        GossipWarmUp::new(node_count, superseded_ids, max_transmits as usize, to_nanos(flight_time));
    warm_up.run(events, |node| {
        let memberlist = processes[indices[node]].process.swim.as_mut();
        let gossip_targets = memberlist
            .map(|memberlist| memberlist.choose_gossip_target_names::<MemberlistKv>(Instant::START));
        // Each node's name is its index.
        gossip_targets.into_iter().flatten().map(|name| name.0 as usize).collect()
    });
    (recent_heartbeats, warm_up)
}

/// How many gossip rounds it takes until an update has reached all nodes and retransmissions have ended.
fn rounds_to_converge(
    node_count: usize,
    max_transmits: u32,
    fanout: u32,
    flight_time: Duration,
    gossip_interval: Duration,
) -> u32 {
    let doublings = usize::BITS - node_count.leading_zeros();
    let rounds_per_flight = (flight_time.as_nanos() / gossip_interval.as_nanos()) as u32;
    let fanout = fanout.min(node_count as u32).max(1);
    max_transmits.div_ceil(fanout) + 4 * doublings / (1 + fanout) + doublings * rounds_per_flight + 2
}
