//! Tests of when members are probed, and of what follows from a probe.

use super::harness::*;
use super::world::{ObservedEvent, TestCluster};
use crate::dskit::memberlist::*;

fn is_ping(event: &ObservedEvent) -> bool {
    matches!(event, ObservedEvent::Sent { head: Some(ProbeMessage::Ping { .. }), .. })
}

fn is_ping_to(target: usize) -> impl Fn(&ObservedEvent) -> bool {
    move |event| matches!(event, ObservedEvent::Sent { to, head: Some(ProbeMessage::Ping { .. }), .. } if *to == target)
}

fn is_probe_failure(name: usize) -> impl Fn(&ObservedEvent) -> bool {
    move |event| *event == ObservedEvent::Note(NodeEvent::ProbeFailed { name: NodeName(name as u32) })
}

fn becomes(name: usize, state: MemberState) -> impl Fn(&ObservedEvent) -> bool {
    move |event| matches!(event, ObservedEvent::Note(NodeEvent::StateChanged { name: n, to, .. }) if n.0 == name as u32 && *to == state)
}

#[test]
fn probes_keep_the_phase_of_the_start() {
    let mut world = TestCluster::simple(1, 3);
    world.run_to(31);
    assert_eq!(world.times(0, is_ping), [5_000, 10_000, 15_000, 20_000, 25_000, 30_000]);
}

#[test]
fn each_round_probes_every_member_once() {
    let mut world = TestCluster::simple(1, 7);
    world.run_to(6 * 5 * 10);
    let targets = world.log.iter().filter_map(|&(_, sender, event)| match event {
        ObservedEvent::Sent { to, head: Some(ProbeMessage::Ping { .. }), .. } if sender == 0 => Some(to),
        _ => None,
    });
    let targets: Vec<usize> = targets.collect();
    let mut orders = Vec::new();
    for round in targets.chunks(6) {
        orders.push(round.to_vec());
        let mut round = round.to_vec();
        round.sort_unstable();
        assert_eq!(round, [1, 2, 3, 4, 5, 6], "{targets:?}");
    }
    orders.dedup();
    assert!(orders.len() > 5, "each in another order: {orders:?}");
}

#[test]
fn a_silent_node_is_suspect_after_5_seconds_and_dead_after_20_more() {
    let mut world = TestCluster::simple(1, 3);
    world.isolate(2);
    world.run_to(60);
    let first = world.times(0, is_ping_to(2))[0];
    assert_eq!(world.times(0, is_probe_failure(2))[0], first + 5_000);
    let first_accuser = if world.times(1, is_probe_failure(2))[0] < first + 5_000 { 1 } else { 0 };
    let suspect = world.times(first_accuser, becomes(2, MemberState::Suspect))[0];
    assert_eq!(world.times(first_accuser, becomes(2, MemberState::Dead))[0], suspect + 20_000);
    assert_eq!((world.state(0, 2), world.state(1, 2)), (Some(MemberState::Dead), Some(MemberState::Dead)));
}

#[test]
fn a_failed_probe_asks_helpers_after_2_seconds_and_gets_nacks_after_4() {
    let mut world = TestCluster::simple(1, 3);
    world.isolate(2);
    world.run_to(16);
    let start = world.times(0, is_ping_to(2))[0];
    let is_indirect_ping = |event: &ObservedEvent| {
        matches!(
            event,
            ObservedEvent::Sent {
                to: 1,
                head: Some(ProbeMessage::IndirectPing { target: NodeName(2), .. }),
                ..
            }
        )
    };
    let is_nack = |event: &ObservedEvent| {
        matches!(event, ObservedEvent::Sent { to: 0, head: Some(ProbeMessage::Nack { .. }), .. })
    };
    assert_eq!(world.times(0, is_indirect_ping)[0], start + 2_000);
    assert_eq!(world.times(1, is_nack)[0], start + 4_001);
    assert_eq!(world.times(0, is_probe_failure(2))[0], start + 5_000);
    assert_eq!(world.nodes[0].health_score(), 0, "the helper heard nothing either");
}

#[test]
fn the_tick_that_a_failed_probe_missed_is_served_after_it() {
    let mut world = TestCluster::simple(1, 3);
    world.isolate(2);
    world.run_to(40);
    let failed = world.times(0, is_probe_failure(2));
    let probed = world.times(0, is_ping);
    assert!(failed.len() > 1 && failed.iter().all(|at| probed.contains(at)), "{failed:?} {probed:?}");
}

#[test]
fn a_node_without_helpers_blames_itself_and_slows_down() {
    let mut world = TestCluster::simple(1, 2);
    world.cut(0, 1);
    world.run_to(29);
    let (pings, failures) = (world.times(0, is_ping), world.times(0, is_probe_failure(1)));
    assert_eq!([failures[0] - pings[0], failures[1] - pings[1]], [5_000, 10_000]);
    assert_eq!(world.nodes[0].health_score(), 2);
}

#[test]
fn an_ack_improves_the_health_score() {
    let mut node = TestNode::new();
    node.receive_rumours(&[alive(ANN, 1)])
        .receive_rumours(&[suspect(ME, 1, ANN)])
        .receive_rumours(&[suspect(ME, 2, ANN)]);
    assert_eq!(node.memberlist.health_score(), 2);
    node.at(5).receive_rumours(&[]).fire_timer(MemberlistTimer::Probe);
    let Some(ProbeMessage::Ping { seq_no, .. }) = node.packets()[0].1.head else { panic!("a ping") };
    node.receive_packet(Some(ProbeMessage::Nack { seq_no }), &[])
        .receive_packet(Some(ProbeMessage::Ack { seq_no }), &[]);
    node.receive_packet(Some(ProbeMessage::Ack { seq_no }), &[]);
    assert_eq!(node.memberlist.health_score(), 1);
}

#[test]
fn a_helper_that_reaches_the_target_saves_it() {
    let mut world = TestCluster::simple(1, 3);
    world.cut(0, 2);
    world.run_to(120);
    assert!(world.times(0, is_probe_failure(2)).is_empty() && world.times(2, is_probe_failure(0)).is_empty());
    assert_eq!((world.state(0, 2), world.state(2, 0)), (Some(MemberState::Alive), Some(MemberState::Alive)));
}

#[test]
fn a_suspect_learns_of_the_suspicion_from_the_ping_and_refutes() {
    let mut world = TestCluster::simple(1, 2);
    world.cut(0, 1);
    world.run_to(11);
    assert_eq!(world.state(0, 1), Some(MemberState::Suspect));
    world.heal();
    world.run_to(25);
    let is_ping_with_suspicion = |event: &ObservedEvent| {
        matches!(event, ObservedEvent::Sent { to: 1, head: Some(ProbeMessage::Ping { .. }), rumours: 1, .. })
    };
    assert!(!world.times(0, is_ping_with_suspicion).is_empty());
    assert_eq!(world.state(0, 1), Some(MemberState::Alive));
    let is_refutation =
        |event: &ObservedEvent| matches!(event, ObservedEvent::Note(NodeEvent::RefutingSuspect { .. }));
    assert!(!world.times(1, is_refutation).is_empty());
    assert!(world.nodes[1].incarnation() > 1);
}

#[test]
fn two_confirmations_shorten_the_timeout_to_the_minimum() {
    let mut world = TestCluster::simple(3, 6);
    world.isolate(5);
    world.run_to(120);
    let suspect = world.times(0, becomes(5, MemberState::Suspect))[0];
    let dead = world.times(0, becomes(5, MemberState::Dead))[0];
    assert!((19_500..=20_500).contains(&(dead - suspect)), "{suspect} {dead}");
}

#[test]
fn a_ping_for_another_name_is_not_answered() {
    let mut node = TestNode::new();
    node.receive_packet(Some(ProbeMessage::Ping { seq_no: 7, target: ANN }), &[]);
    assert_eq!(node.notes(), [NodeEvent::UnexpectedPing { target: ANN, from: address(9) }]);
    assert!(node.packets().is_empty());
    node.receive_packet(Some(ProbeMessage::Ping { seq_no: 7, target: ME }), &[]);
    let [(to, packet)] = &node.packets()[..] else { panic!("one answer") };
    assert_eq!((*to, packet.head), (address(9), Some(ProbeMessage::Ack { seq_no: 7 })));
}

#[test]
fn a_helper_sends_an_ack_or_a_nack_but_not_both() {
    let mut node = TestNode::new();
    for target_acks in [true, false] {
        node.out.clear();
        let request = ProbeMessage::IndirectPing { seq_no: 70, target: ANN, address: address(1) };
        node.receive_packet(Some(request), &[]);
        let [(to, ping)] = &node.packets()[..] else { panic!("one ping") };
        let Some(ProbeMessage::Ping { seq_no, target: ANN }) = ping.head else { panic!("{:?}", ping.head) };
        assert_eq!(*to, address(1));
        let (_, timer) = node.timers()[0];
        node.out.clear();
        if target_acks {
            node.receive_packet(Some(ProbeMessage::Ack { seq_no }), &[])
                .receive_packet(Some(ProbeMessage::Ack { seq_no }), &[]);
        }
        node.fire_timer(timer);
        let [(to, response)] = &node.packets()[..] else { panic!("one answer") };
        let expected =
            if target_acks { ProbeMessage::Ack { seq_no: 70 } } else { ProbeMessage::Nack { seq_no: 70 } };
        assert_eq!((*to, response.head), (address(9), Some(expected)));
    }
}

#[test]
fn dead_members_are_not_probed_and_are_reaped_after_30_seconds() {
    let mut node = TestNode::new();
    node.receive_rumours(&[alive(ANN, 1)]).receive_rumours(&[dead(ANN, 1, BOB)]);
    for (seconds, is_listed) in [(5, true), (30, true), (31, false)] {
        node.at(seconds)
            .receive_rumours(&[])
            .fire_timer(MemberlistTimer::Probe)
            .fire_timer(MemberlistTimer::Probe);
        assert!(node.packets().is_empty());
        assert_eq!(node.state(ANN).is_some(), is_listed, "{seconds}");
    }
    assert_eq!((node.memberlist.estimated_nodes(), node.memberlist.num_members()), (1, 1));
}
