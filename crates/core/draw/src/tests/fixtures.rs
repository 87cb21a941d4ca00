//! Cluster snapshots and histories of any size, for testing the diagrams.

use std::sync::Arc;
use std::time::Duration;

use ringside_engine::base::time::Instant;
use ringside_engine::dskit::memberlist::MemberState;
use ringside_engine::dskit::ring::DisplayedState;
use ringside_engine::sim::MessageKind;

use crate::snapshot::{Belief, History, Lane, Message, Milestone, Node, Phase, ProcessState, Snapshot};

const ACTIVE_BELIEF: Belief =
    Belief { ring: Some(DisplayedState::ACTIVE), age: 1, member: Some(MemberState::Alive) };

/// A healthy cluster at 42 s in which all nodes agree.
pub(crate) fn healthy_cluster(node_count: u32, zone_count: u16) -> Snapshot {
    let name = |index: u32| match zone_count {
        0 | 1 => format!("loki-{index}"),
        _ => format!("ingester-zone-{}-{index}", char::from(b'a' + (index % u32::from(zone_count)) as u8)),
    };
    let zone = |index: u32| if zone_count > 1 { (index % u32::from(zone_count)) as u16 + 1 } else { 0 };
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
    snapshot.nodes = (0..node_count).map(node).collect();
    let zone_names = (0..zone_count)
        .filter(|_| zone_count > 1)
        .map(|zone| Arc::from(format!("zone-{}", char::from(b'a' + zone as u8))));
    snapshot.zones = std::iter::once(Arc::from("")).chain(zone_names).collect();
    snapshot.beliefs.resize(node_count as usize, node_count as usize);
    snapshot.beliefs.true_states_mut().fill(ACTIVE_BELIEF);
    for observer in 0..node_count {
        for (subject, belief) in (0..node_count).zip(snapshot.beliefs.row_mut(observer)) {
            *belief = Belief { age: ((observer + subject * 3) % 5) as u8, ..ACTIVE_BELIEF };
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
    let node_count = snapshot.nodes.len() as u64;
    snapshot.messages = (0..count)
        .map(|id| {
            let from = id * 7 % node_count;
            let sent_nanos = snapshot.now.nanos() - id * 400_000 % 2_000_000;
            Message {
                id,
                from: from as u32,
                to: ((from + 1 + id % (node_count - 1)) % node_count) as u32,
                kind: MessageKind::ALL[(id % 6) as usize],
                sent: Instant::from_nanos(sent_nanos),
                arrives: (id % 9 != 8).then(|| Instant::from_nanos(sent_nanos) + Duration::from_millis(2)),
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
    let true_state =
        Belief { ring: Some(DisplayedState::Unhealthy), age: 8, member: Some(MemberState::Dead) };
    snapshot.beliefs.true_states_mut()[node as usize] = true_state;
    snapshot.beliefs.clear_row(node);
    for observer in (0..snapshot.nodes.len() as u32).filter(|&observer| observer != node) {
        if snapshot.beliefs.row(observer).is_none() {
            continue;
        }
        snapshot.beliefs.row_mut(observer)[node as usize] = match observer % 4 {
            0 => Belief { age: 7, member: Some(MemberState::Suspect), ..ACTIVE_BELIEF },
            _ => true_state,
        };
    }
}

/// Builds a history in which the nodes start, join and become ACTIVE one after the other. Node 1 dies at 30
/// s.
pub(crate) fn startup_history(node_count: u32, end: Instant) -> History {
    let mut history = History { explored: end, ..History::default() };
    for node in 0..node_count {
        let mut lane = Lane::default();
        let start_millis = 1_000 + u64::from(node) * 12_000 / u64::from(node_count);
        lane.enter_phase(at_millis(start_millis), Phase::Up);
        lane.enter_phase(at_millis(start_millis + 600), Phase::Pending);
        lane.enter_phase(at_millis(start_millis + 1_200), Phase::Joining);
        lane.enter_phase(at_millis(start_millis + 6_000), Phase::Active);
        history.lanes.push(lane);
    }
    let mut add_milestone = |millis: u64, node: Option<u32>, is_fault: bool, text: &str| {
        let (at, text) = (at_millis(millis), Arc::from(text));
        history.milestones.push(Milestone { at, node, is_fault, text, ..Milestone::default() });
    };
    add_milestone(18_000, None, false, "all ACTIVE");
    if node_count > 1 {
        add_milestone(30_000, Some(1), true, "kill loki-1");
        history.lanes[1].enter_phase(at_millis(30_000), Phase::Down);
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
        snapshot.nodes[subject].instance = belief.visible_ring_state();
        snapshot.beliefs.true_states_mut()[subject] = belief;
        for observer in 0..snapshot.nodes.len() as u32 {
            if snapshot.beliefs.row(observer).is_some() {
                snapshot.beliefs.row_mut(observer)[subject] = belief;
            }
        }
    }
    snapshot.beliefs.row_mut(2)[6] = Belief::default();
}
