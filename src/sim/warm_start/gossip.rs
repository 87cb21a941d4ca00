use std::cmp::Reverse;
use std::sync::Arc;
use std::time::Duration;

use litemap::LiteMap;

use super::counters::Usual;
use super::settled_ring::{KnownRing, seconds};
use super::warm_up::{Moment, Rehearsal};
use super::{Veteran, way};
use crate::base::sort;
use crate::base::time::Instant;
use crate::dskit::kv::{KvMessage, MemberlistKv, Value};
use crate::dskit::memberlist::formula::retransmit_limit;
use crate::dskit::memberlist::{Memberlist, NodeState, Output, State, Timer};
use crate::dskit::ring::InstanceDesc;
use crate::sim::World;
use crate::sim::kubernetes::pod::Pod;
use crate::sim::process::startup::NodeParts;

/// A heartbeat of the last moments.
struct News {
    /// Its ring's place in the list, and its instance's in the ring.
    ring: usize,
    place: usize,
    /// Who wrote it.
    node: usize,
    ago: Duration,
}

/// About how many heartbeats are looked at, at most. Older ones have arrived.
const MOST_NEWS: usize = 8_192;

/// Lets memberlists go on, with the heartbeats that are on their way between them.
pub(super) fn go_on(veterans: &mut [Veteran], rings: &[KnownRing], pods: &mut [Pod], world: &mut World) {
    let places = Vec::from_iter((0..veterans.len()).filter(|place| veterans[*place].process.gossips(world)));
    if places.is_empty() {
        return;
    }
    let outputs = start(veterans, &places, pods, world);
    let (news, rehearsal) = rehearse(veterans, &places, &outputs, rings, world);

    let values = Vec::from_iter(rings.iter().map(|ring| Value::settled(ring.desc.clone(), ring.writes())));
    let mut messages = vec![None; news.len()];
    let mut message = |number: usize, world: &mut World| {
        let News { ring, place, ago, .. } = news[number];
        let known = &rings[ring];
        let make = || {
            let (id, entry) = &known.desc.ingesters.as_slice()[place];
            let entry = InstanceDesc { timestamp: seconds(ago, world), ..entry.clone() };
            let change = [(Arc::clone(id), entry)].into_iter().collect();
            world.updates.add(Arc::new(KvMessage::new(known.key, change, place)))
        };
        *messages[number].get_or_insert_with(make)
    };
    let options = Arc::clone(&world.options);
    let usual = Usual::of(rings, places.len(), &options.memberlist);
    for (node, (place, out)) in places.iter().zip(outputs).enumerate() {
        let mut behind = vec![Vec::new(); rings.len()];
        for News { ring, place, ago, .. } in rehearsal.unheard(node).map(|number| &news[number]) {
            let before = *ago + rings[*ring].writers[*place].period;
            behind[*ring].push((*place, seconds(before, world)));
        }
        let (own, others): (Vec<_>, Vec<_>) =
            rehearsal.queued(node).partition(|(number, _)| news[*number].node == node);
        let [own, others] = [own, others].map(|queued| {
            Vec::from_iter(queued.into_iter().map(|(number, sent)| (message(number, world), sent)))
        });
        let rings = rings.iter().zip(&values).zip(behind);
        let rings = rings.map(|((ring, value), behind)| (ring.key, value.behind(behind.into_iter())));
        let Veteran { process, gossips, .. } = &mut veterans[*place];
        std::mem::swap(&mut process.kv.updates, &mut world.updates);
        process.kv.resume(rings, [&own, &others]);
        std::mem::swap(&mut process.kv.updates, &mut world.updates);
        (process.kv.counters, process.writers.counters) = usual.counters(*place, *gossips);
        process.carry_out(out, world);
        process.resume_rejoining(&mut pods[process.pod as usize], world);
    }
}

/// Makes the memberlists of these processes; gives what each asks for, which is its timers.
fn start(
    veterans: &mut [Veteran],
    places: &[usize],
    pods: &[Pod],
    world: &mut World,
) -> Vec<Vec<Output<MemberlistKv>>> {
    let parts = Vec::from_iter(places.iter().map(|place| {
        let process = &mut veterans[*place].process;
        let pod = &pods[process.pod as usize];
        let name = process.node_name(pod, world);
        world.listen(pod.index, pod.listens_elsewhere());
        process.node_parts(&name, pod, world)
    }));
    let node = |parts: &NodeParts| NodeState {
        name: parts.name,
        address: parts.address,
        meta: parts.config.meta(),
        incarnation: 1,
        state: State::Alive,
        state_change: Instant::START,
    };
    let nodes = Vec::from_iter(parts.iter().map(node));
    let outputs = places.iter().zip(parts).map(|(place, NodeParts { config, name, address, prng })| {
        let Veteran { process, gossips, .. } = &mut veterans[*place];
        let mut out = Vec::new();
        process.swim = Some(Memberlist::settled(config, name, address, prng, &nodes, *gossips, &mut out));
        out
    });
    outputs.collect()
}

/// Finds out which heartbeats have reached whom when the run begins, and who still passes them on.
fn rehearse(
    veterans: &mut [Veteran],
    places: &[usize],
    outputs: &[Vec<Output<MemberlistKv>>],
    rings: &[KnownRing],
    world: &World,
) -> (Vec<News>, Rehearsal) {
    let options = &world.options.memberlist;
    let nodes = places.len();
    let limit = retransmit_limit(options.retransmit_factor, nodes);
    // A packet needs a connection first.
    let flight = way(&world.options) * 3;
    let interval = options.gossip_interval.0;
    let rounds = rounds(nodes, limit, options.gossip_nodes as u32, flight, interval);
    let length = interval * rounds;

    let written = rings.iter().map(|ring| ring.writers.len()).sum::<usize>();
    // A node that is alone has no other to tell, and keeps its last news.
    let most = if nodes == 1 { 1 } else { (MOST_NEWS / written.max(1)).max(1) };
    let mut news = Vec::new();
    for (ring, known) in rings.iter().enumerate() {
        for (place, writer) in known.writers.iter().enumerate() {
            let Ok(node) = places.binary_search(&writer.process) else { continue };
            let heartbeats = (0..most as u32).map(|before| writer.silent() + writer.period * before);
            let is_young = |ago: &Duration| *ago < length.min(writer.since) || nodes == 1;
            news.extend(heartbeats.take_while(is_young).map(|ago| News { ring, place, node, ago }));
        }
    }
    sort::by_key(&mut news, |news| Reverse(news.ago));
    let mut last = LiteMap::new_vec();
    let replaces = news.iter().enumerate().map(|(number, news)| last.insert((news.ring, news.place), number));
    let replaces = Vec::from_iter(replaces);

    let nanos = |time: Duration| time.as_nanos() as u64;
    let mut moments = Vec::from_iter(
        news.iter()
            .enumerate()
            .map(|(number, news)| (nanos(length.saturating_sub(news.ago)), news.node, Moment::News(number))),
    );
    for (node, outputs) in outputs.iter().enumerate() {
        let probe_interval =
            veterans[places[node]].process.swim.as_ref().map(|swim| swim.config().probe_interval);
        for output in outputs {
            let Output::Timer { at, timer } = output else { continue };
            let (moment, interval) = match timer {
                Timer::Gossip => (Moment::Gossip, interval),
                Timer::Probe => (Moment::Probe, probe_interval.unwrap_or(length)),
                _ => continue,
            };
            let mut at = length + at.since(Instant::START);
            while at >= interval {
                at -= interval;
                moments.push((nanos(at), node, moment));
            }
        }
    }
    let mut rehearsal = Rehearsal::new(nodes, replaces, limit as usize, nanos(flight));
    rehearsal.run(moments, |node| {
        let swim = veterans[places[node]].process.swim.as_mut();
        let chosen = swim.map(|swim| swim.draw_listeners::<MemberlistKv>(Instant::START));
        // Nodes are named by their numbers.
        chosen.into_iter().flatten().map(|name| name.0 as usize).collect()
    });
    (news, rehearsal)
}

/// After how many rounds of gossip news has reached all nodes, and none passes it on any more.
fn rounds(nodes: usize, limit: u32, told: u32, flight: Duration, interval: Duration) -> u32 {
    let doublings = usize::BITS - nodes.leading_zeros();
    let late = (flight.as_nanos() / interval.as_nanos()) as u32;
    let told = told.min(nodes as u32).max(1);
    limit.div_ceil(told) + 4 * doublings / (1 + told) + doublings * late + 2
}
