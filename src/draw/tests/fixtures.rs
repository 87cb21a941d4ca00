//! Clusters of any size, for tests of their pictures.

use std::sync::Arc;
use std::time::Duration;

use crate::base::time::Instant;
use crate::draw::snapshot::{Belief, History, Lane, Message, Milestone, Node, Phase, ProcessState, Snapshot};
use crate::dskit::memberlist::State;
use crate::dskit::ring::ShownState;
use crate::sim::MessageKind;

const ACTIVE: Belief = Belief { ring: Some(ShownState::ACTIVE), age: 1, member: Some(State::Alive) };

/// A cluster at 42 s, all well and of one mind.
pub(crate) fn cluster(nodes: u32, zones: u16) -> Snapshot {
    let name = |number: u32| match zones {
        0 | 1 => format!("loki-{number}"),
        _ => format!("ingester-zone-{}-{number}", char::from(b'a' + (number % u32::from(zones)) as u8)),
    };
    let zone = |number: u32| if zones > 1 { (number % u32::from(zones)) as u16 + 1 } else { 0 };
    let node = |number: u32| Node {
        name: Arc::from(name(number)),
        zone: zone(number),
        group: 0,
        process: ProcessState::Up,
        ready: true,
        foreign: false,
        instance: Some(ShownState::ACTIVE),
        member: Some(State::Alive),
    };
    let mut snapshot = Snapshot { now: at(42_000), ..Snapshot::default() };
    snapshot.nodes = (0..nodes).map(node).collect();
    let zones = (0..zones)
        .filter(|_| zones > 1)
        .map(|zone| Arc::from(format!("zone-{}", char::from(b'a' + zone as u8))));
    snapshot.zones = std::iter::once(Arc::from("")).chain(zones).collect();
    snapshot.beliefs.resize(nodes as usize, nodes as usize);
    snapshot.beliefs.truth_mut().fill(ACTIVE);
    for observer in 0..nodes {
        for (subject, belief) in (0..nodes).zip(snapshot.beliefs.row_mut(observer)) {
            *belief = Belief { age: ((observer + subject * 3) % 5) as u8, ..ACTIVE };
        }
    }
    snapshot
}

/// An instant, in milliseconds.
pub(crate) fn at(millis: u64) -> Instant {
    Instant::from_nanos(millis * 1_000_000)
}

/// Messages between neighbours at all stages of their ways, of all kinds; every ninth gets lost.
pub(crate) fn chatter(snapshot: &mut Snapshot, count: u64) {
    let nodes = snapshot.nodes.len() as u64;
    snapshot.messages = (0..count)
        .map(|id| {
            let from = id * 7 % nodes;
            let sent = snapshot.now.nanos() - id * 400_000 % 2_000_000;
            Message {
                id,
                from: from as u32,
                to: ((from + 1 + id % (nodes - 1)) % nodes) as u32,
                kind: MessageKind::ALL[(id % 6) as usize],
                sent: Instant::from_nanos(sent),
                arrives: (id % 9 != 8).then(|| Instant::from_nanos(sent) + Duration::from_millis(2)),
                bytes: 120,
            }
        })
        .collect();
}

/// A node dies, and the others do not agree on it yet.
pub(crate) fn kill(snapshot: &mut Snapshot, node: u32) {
    let dead = &mut snapshot.nodes[node as usize];
    dead.process = ProcessState::Down;
    dead.instance = Some(ShownState::Unhealthy);
    dead.member = Some(State::Dead);
    let truth = Belief { ring: Some(ShownState::Unhealthy), age: 8, member: Some(State::Dead) };
    snapshot.beliefs.truth_mut()[node as usize] = truth;
    snapshot.beliefs.silence(node);
    for observer in (0..snapshot.nodes.len() as u32).filter(|&observer| observer != node) {
        if snapshot.beliefs.row(observer).is_none() {
            continue;
        }
        snapshot.beliefs.row_mut(observer)[node as usize] = match observer % 4 {
            0 => Belief { age: 7, member: Some(State::Suspect), ..ACTIVE },
            _ => truth,
        };
    }
}

/// Every node starts, joins and is ACTIVE, one after the other; the second dies at 30 s.
pub(crate) fn history(nodes: u32, explored: Instant) -> History {
    let mut history = History { explored, ..History::default() };
    for node in 0..nodes {
        let mut lane = Lane::default();
        let start = 1_000 + u64::from(node) * 12_000 / u64::from(nodes);
        lane.enter(at(start), Phase::Up);
        lane.enter(at(start + 600), Phase::Pending);
        lane.enter(at(start + 1_200), Phase::Joining);
        lane.enter(at(start + 6_000), Phase::Active);
        history.lanes.push(lane);
    }
    let mut note = |millis: u64, node: Option<u32>, is_fault: bool, text: &str| {
        let (at, text) = (at(millis), Arc::from(text));
        history.milestones.push(Milestone { at, node, is_fault, text, ..Milestone::default() });
    };
    note(18_000, None, false, "all ACTIVE");
    if nodes > 1 {
        note(30_000, Some(1), true, "kill loki-1");
        history.lanes[1].enter(at(30_000), Phase::Down);
        note(33_400, Some(1), false, "loki-1 suspected");
    }
    history
}

/// The nodes from the fourth on are paused, up, not started, JOINING, LEAVING and PENDING; one node has not heard of the one that is JOINING.
pub(crate) fn trouble(snapshot: &mut Snapshot) {
    kill(snapshot, 1);
    let nodes = &mut snapshot.nodes;
    (nodes[3].process, nodes[3].member) = (ProcessState::Paused, Some(State::Suspect));
    (nodes[5].process, nodes[5].instance, nodes[5].member) = (ProcessState::Waiting, None, None);
    snapshot.beliefs.silence(5);
    let states = [
        (5, None, None),
        (6, Some(ShownState::JOINING), Some(State::Alive)),
        (7, Some(ShownState::LEAVING), Some(State::Alive)),
        (8, Some(ShownState::PENDING), Some(State::Alive)),
    ];
    for (subject, ring, member) in states {
        let belief = Belief { ring, age: 0, member };
        snapshot.nodes[subject].instance = belief.instance();
        snapshot.beliefs.truth_mut()[subject] = belief;
        for observer in 0..snapshot.nodes.len() as u32 {
            if snapshot.beliefs.row(observer).is_some() {
                snapshot.beliefs.row_mut(observer)[subject] = belief;
            }
        }
    }
    snapshot.beliefs.row_mut(2)[6] = Belief::default();
}
