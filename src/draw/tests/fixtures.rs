//! Cluster snapshots and histories of any size, for testing the diagrams.

use std::sync::Arc;
use std::time::Duration;

use crate::base::time::Instant;
use crate::draw::snapshot::{Belief, History, Lane, Message, Milestone, Node, Phase, ProcessState, Snapshot};
use crate::dskit::memberlist::MemberState;
use crate::dskit::ring::DisplayedState;
use crate::sim::MessageKind;

const ACTIVE: Belief =
    Belief { ring: Some(DisplayedState::ACTIVE), age: 1, member: Some(MemberState::Alive) };

/// A healthy cluster at 42 s in which all nodes agree.
pub(crate) fn cluster(nodes: u32, zones: u16) -> Snapshot {
    let name = |index: u32| match zones {
        0 | 1 => format!("loki-{index}"),
        _ => format!("ingester-zone-{}-{index}", char::from(b'a' + (index % u32::from(zones)) as u8)),
    };
    let zone = |index: u32| if zones > 1 { (index % u32::from(zones)) as u16 + 1 } else { 0 };
    let node = |index: u32| Node {
        name: Arc::from(name(index)),
        zone: zone(index),
        group: 0,
        process: ProcessState::Up,
        ready: true,
        foreign: false,
        instance: Some(DisplayedState::ACTIVE),
        member: Some(MemberState::Alive),
    };
    let mut snapshot = Snapshot { now: at_millis(42_000), ..Snapshot::default() };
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

pub(crate) fn at_millis(millis: u64) -> Instant {
    Instant::from_nanos(millis * 1_000_000)
}

/// Fills the snapshot with in-flight messages of all kinds, at various stages of delivery; every ninth is
/// lost.
pub(crate) fn add_messages(snapshot: &mut Snapshot, count: u64) {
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

/// Kills a node. Some observers still see it as only suspect.
pub(crate) fn kill(snapshot: &mut Snapshot, node: u32) {
    let dead = &mut snapshot.nodes[node as usize];
    dead.process = ProcessState::Down;
    dead.instance = Some(DisplayedState::Unhealthy);
    dead.member = Some(MemberState::Dead);
    let truth = Belief { ring: Some(DisplayedState::Unhealthy), age: 8, member: Some(MemberState::Dead) };
    snapshot.beliefs.truth_mut()[node as usize] = truth;
    snapshot.beliefs.clear_row(node);
    for observer in (0..snapshot.nodes.len() as u32).filter(|&observer| observer != node) {
        if snapshot.beliefs.row(observer).is_none() {
            continue;
        }
        snapshot.beliefs.row_mut(observer)[node as usize] = match observer % 4 {
            0 => Belief { age: 7, member: Some(MemberState::Suspect), ..ACTIVE },
            _ => truth,
        };
    }
}

/// Every node starts, joins and becomes ACTIVE, one after the other; the second dies at 30 s.
pub(crate) fn history(nodes: u32, explored: Instant) -> History {
    let mut history = History { explored, ..History::default() };
    for node in 0..nodes {
        let mut lane = Lane::default();
        let start = 1_000 + u64::from(node) * 12_000 / u64::from(nodes);
        lane.enter(at_millis(start), Phase::Up);
        lane.enter(at_millis(start + 600), Phase::Pending);
        lane.enter(at_millis(start + 1_200), Phase::Joining);
        lane.enter(at_millis(start + 6_000), Phase::Active);
        history.lanes.push(lane);
    }
    let mut add_milestone = |millis: u64, node: Option<u32>, is_fault: bool, text: &str| {
        let (at, text) = (at_millis(millis), Arc::from(text));
        history.milestones.push(Milestone { at, node, is_fault, text, ..Milestone::default() });
    };
    add_milestone(18_000, None, false, "all ACTIVE");
    if nodes > 1 {
        add_milestone(30_000, Some(1), true, "kill loki-1");
        history.lanes[1].enter(at_millis(30_000), Phase::Down);
        add_milestone(33_400, Some(1), false, "loki-1 suspected");
    }
    history
}

/// Kills node 1, and makes nodes 3 to 8 paused, up, not started, JOINING, LEAVING and PENDING. Node 2 doesn't
/// know the JOINING node.
pub(crate) fn add_faults(snapshot: &mut Snapshot) {
    kill(snapshot, 1);
    let nodes = &mut snapshot.nodes;
    (nodes[3].process, nodes[3].member) = (ProcessState::Paused, Some(MemberState::Suspect));
    (nodes[5].process, nodes[5].instance, nodes[5].member) = (ProcessState::Waiting, None, None);
    snapshot.beliefs.clear_row(5);
    let states = [
        (5, None, None),
        (6, Some(DisplayedState::JOINING), Some(MemberState::Alive)),
        (7, Some(DisplayedState::LEAVING), Some(MemberState::Alive)),
        (8, Some(DisplayedState::PENDING), Some(MemberState::Alive)),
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
