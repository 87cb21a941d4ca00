//! Tests of when members are probed, and of the effects of a probe.

use super::harness::*;
use super::world::{ObservedEvent, TestCluster};
use crate::dskit::memberlist::*;

fn is_ping(event: &ObservedEvent) -> bool {
    matches!(event, ObservedEvent::Sent { probe_message: Some(ProbeMessage::Ping { .. }), .. })
}

fn is_ping_to(target: usize) -> impl Fn(&ObservedEvent) -> bool {
    move |event| matches!(event, ObservedEvent::Sent { to, probe_message: Some(ProbeMessage::Ping { .. }), .. } if *to == target)
}

fn is_probe_failure(member: usize) -> impl Fn(&ObservedEvent) -> bool {
    move |event| *event == ObservedEvent::NodeEvent(NodeEvent::ProbeFailed { name: NodeName(member as u32) })
}

fn becomes(member: usize, state: MemberState) -> impl Fn(&ObservedEvent) -> bool {
    move |event| matches!(event, ObservedEvent::NodeEvent(NodeEvent::StateChanged { name: changed, to, .. }) if changed.0 == member as u32 && *to == state)
}

#[test]
fn probes_are_aligned_to_the_start_time() {
    let mut cluster = TestCluster::with_default_config(1, 3);
    cluster.run_to(31);
    assert_eq!(cluster.event_times(0, is_ping), [5_000, 10_000, 15_000, 20_000, 25_000, 30_000]);
}

#[test]
fn each_round_probes_every_member_once() {
    let mut cluster = TestCluster::with_default_config(1, 7);
    cluster.run_to(6 * 5 * 10);
    let targets = cluster.log.iter().filter_map(|&(_, sender, event)| match event {
        ObservedEvent::Sent { to, probe_message: Some(ProbeMessage::Ping { .. }), .. } if sender == 0 => {
            Some(to)
        }
        _ => None,
    });
    let targets: Vec<usize> = targets.collect();
    let mut probe_orders = Vec::new();
    for round in targets.chunks(6) {
        probe_orders.push(round.to_vec());
        let mut round = round.to_vec();
        round.sort_unstable();
        assert_eq!(round, [1, 2, 3, 4, 5, 6], "{targets:?}");
    }
    probe_orders.dedup();
    assert!(probe_orders.len() > 5, "each in another order: {probe_orders:?}");
}

#[test]
fn an_unreachable_node_is_suspect_after_5_seconds_and_dead_after_20_more() {
    let mut cluster = TestCluster::with_default_config(1, 3);
    cluster.isolate(2);
    cluster.run_to(60);
    let first_ping_at = cluster.event_times(0, is_ping_to(2))[0];
    assert_eq!(cluster.event_times(0, is_probe_failure(2))[0], first_ping_at + 5_000);
    let first_accuser =
        if cluster.event_times(1, is_probe_failure(2))[0] < first_ping_at + 5_000 { 1 } else { 0 };
    let suspect_at = cluster.event_times(first_accuser, becomes(2, MemberState::Suspect))[0];
    assert_eq!(cluster.event_times(first_accuser, becomes(2, MemberState::Dead))[0], suspect_at + 20_000);
    assert_eq!(
        (cluster.state(0, 2), cluster.state(1, 2)),
        (Some(MemberState::Dead), Some(MemberState::Dead))
    );
}

#[test]
fn a_failed_probe_asks_helpers_after_2_seconds_and_gets_nacks_after_4() {
    let mut cluster = TestCluster::with_default_config(1, 3);
    cluster.isolate(2);
    cluster.run_to(16);
    let first_ping_at = cluster.event_times(0, is_ping_to(2))[0];
    let is_indirect_ping = |event: &ObservedEvent| {
        matches!(
            event,
            ObservedEvent::Sent {
                to: 1,
                probe_message: Some(ProbeMessage::IndirectPing { target: NodeName(2), .. }),
                ..
            }
        )
    };
    let is_nack = |event: &ObservedEvent| {
        matches!(event, ObservedEvent::Sent { to: 0, probe_message: Some(ProbeMessage::Nack { .. }), .. })
    };
    assert_eq!(cluster.event_times(0, is_indirect_ping)[0], first_ping_at + 2_000);
    assert_eq!(cluster.event_times(1, is_nack)[0], first_ping_at + 4_001);
    assert_eq!(cluster.event_times(0, is_probe_failure(2))[0], first_ping_at + 5_000);
    assert_eq!(cluster.nodes[0].health_score(), 0, "the helper heard nothing either");
}

#[test]
fn a_tick_missed_during_a_failed_probe_starts_the_next_probe_immediately() {
    let mut cluster = TestCluster::with_default_config(1, 3);
    cluster.isolate(2);
    cluster.run_to(40);
    let failure_times = cluster.event_times(0, is_probe_failure(2));
    let ping_times = cluster.event_times(0, is_ping);
    assert!(
        failure_times.len() > 1 && failure_times.iter().all(|at| ping_times.contains(at)),
        "{failure_times:?} {ping_times:?}"
    );
}

#[test]
fn a_failed_probe_without_helpers_raises_the_health_score_and_slows_probes() {
    let mut cluster = TestCluster::with_default_config(1, 2);
    cluster.cut(0, 1);
    cluster.run_to(29);
    let (ping_times, failure_times) =
        (cluster.event_times(0, is_ping), cluster.event_times(0, is_probe_failure(1)));
    assert_eq!([failure_times[0] - ping_times[0], failure_times[1] - ping_times[1]], [5_000, 10_000]);
    assert_eq!(cluster.nodes[0].health_score(), 2);
}

#[test]
fn an_ack_improves_the_health_score() {
    let mut node = TestNode::new();
    node.receive_updates(&[alive(ANN, 1)])
        .receive_updates(&[suspect(LOCAL, 1, ANN)])
        .receive_updates(&[suspect(LOCAL, 2, ANN)]);
    assert_eq!(node.memberlist.health_score(), 2);
    node.set_time(5).receive_updates(&[]).fire_timer(MemberlistTimer::Probe);
    let Some(ProbeMessage::Ping { seq_no, .. }) = node.packets()[0].1.head else { panic!("a ping") };
    node.receive_packet(Some(ProbeMessage::Nack { seq_no }), &[])
        .receive_packet(Some(ProbeMessage::Ack { seq_no }), &[]);
    node.receive_packet(Some(ProbeMessage::Ack { seq_no }), &[]);
    assert_eq!(node.memberlist.health_score(), 1);
}

#[test]
fn an_indirect_ack_keeps_the_target_alive() {
    let mut cluster = TestCluster::with_default_config(1, 3);
    cluster.cut(0, 2);
    cluster.run_to(120);
    assert!(
        cluster.event_times(0, is_probe_failure(2)).is_empty()
            && cluster.event_times(2, is_probe_failure(0)).is_empty()
    );
    assert_eq!(
        (cluster.state(0, 2), cluster.state(2, 0)),
        (Some(MemberState::Alive), Some(MemberState::Alive))
    );
}

#[test]
fn a_suspect_learns_of_the_suspicion_from_the_ping_and_refutes() {
    let mut cluster = TestCluster::with_default_config(1, 2);
    cluster.cut(0, 1);
    cluster.run_to(11);
    assert_eq!(cluster.state(0, 1), Some(MemberState::Suspect));
    cluster.heal();
    cluster.run_to(25);
    let is_ping_with_suspicion = |event: &ObservedEvent| {
        matches!(
            event,
            ObservedEvent::Sent {
                to: 1,
                probe_message: Some(ProbeMessage::Ping { .. }),
                update_count: 1,
                ..
            }
        )
    };
    assert!(!cluster.event_times(0, is_ping_with_suspicion).is_empty());
    assert_eq!(cluster.state(0, 1), Some(MemberState::Alive));
    let is_refutation =
        |event: &ObservedEvent| matches!(event, ObservedEvent::NodeEvent(NodeEvent::RefutingSuspect { .. }));
    assert!(!cluster.event_times(1, is_refutation).is_empty());
    assert!(cluster.nodes[1].incarnation() > 1);
}

#[test]
fn two_confirmations_shorten_the_timeout_to_the_minimum() {
    let mut cluster = TestCluster::with_default_config(3, 6);
    cluster.isolate(5);
    cluster.run_to(120);
    let suspect_at = cluster.event_times(0, becomes(5, MemberState::Suspect))[0];
    let dead_at = cluster.event_times(0, becomes(5, MemberState::Dead))[0];
    assert!((19_500..=20_500).contains(&(dead_at - suspect_at)), "{suspect_at} {dead_at}");
}

#[test]
fn a_ping_for_another_name_is_not_answered() {
    let mut node = TestNode::new();
    node.receive_packet(Some(ProbeMessage::Ping { seq_no: 7, target: ANN }), &[]);
    assert_eq!(node.events(), [NodeEvent::UnexpectedPing { target: ANN, from: address(9) }]);
    assert!(node.packets().is_empty());
    node.receive_packet(Some(ProbeMessage::Ping { seq_no: 7, target: LOCAL }), &[]);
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
    node.receive_updates(&[alive(ANN, 1)]).receive_updates(&[dead(ANN, 1, BOB)]);
    for (seconds, is_listed) in [(5, true), (30, true), (31, false)] {
        node.set_time(seconds)
            .receive_updates(&[])
            .fire_timer(MemberlistTimer::Probe)
            .fire_timer(MemberlistTimer::Probe);
        assert!(node.packets().is_empty());
        assert_eq!(node.state_and_incarnation(ANN).is_some(), is_listed, "{seconds}");
    }
    assert_eq!((node.memberlist.estimated_node_count(), node.memberlist.num_members()), (1, 1));
}
