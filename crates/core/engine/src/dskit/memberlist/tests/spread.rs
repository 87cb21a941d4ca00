//! Tests of how gossip and full state exchanges spread messages.

use super::harness::*;
use super::world::{ObservedEvent, TestCluster};
use crate::dskit::memberlist::*;

fn zoned_config(zone: u16, role: NodeRole) -> Config {
    Config::dskit().with_zone_aware_routing(ZoneAwareRouting { zone: Zone(zone), role })
}

/// Makes node `from` gossip continuously, and counts the packets that it sends to each node. The node
/// `isolated`, if given, is cut off a minute beforehand.
fn gossip_counts(configs: Vec<Config>, from: usize, isolated: Option<usize>) -> (Vec<usize>, TestCluster) {
    let node_count = configs.len();
    let mut cluster = TestCluster::with_configs(5, configs);
    cluster.run_to(10);
    if let Some(isolated) = isolated {
        cluster.isolate(isolated);
        cluster.run_to(70);
    }
    cluster.log.clear();
    let mut counts = vec![0; node_count];
    for step in 0..40 {
        cluster.delegates[from].broadcast(1000 + step);
        let next_second = cluster.now.nanos() / 1_000_000_000 + 1;
        cluster.run_to(next_second);
    }
    for &(_, sender, event) in &cluster.log {
        if let ObservedEvent::Sent { to, probe_message: None, .. } = event
            && sender == from
        {
            counts[to] += 1;
        }
    }
    (counts, cluster)
}

#[test]
fn gossip_ticks_every_200_milliseconds_and_targets_three_peers() {
    let mut cluster = TestCluster::with_default_config(1, 8);
    cluster.run_to(9);
    cluster.log.clear();
    cluster.delegates[0].broadcast(7);
    cluster.run_to(11);
    let is_gossip = |event: &ObservedEvent| matches!(event, ObservedEvent::Sent { probe_message: None, .. });
    let times = cluster.event_times(0, is_gossip);
    assert_eq!(times, [9_000, 9_000, 9_000, 9_200], "four transmissions, three of them in one tick");
    assert!(cluster.delegates.iter().all(|delegate| delegate.received == [7]));
}

#[test]
fn dead_nodes_get_gossip_for_30_seconds_and_nodes_that_left_get_none() {
    for (dead_update, gets_gossip) in [(dead(ANN, 1, BOB), true), (dead(ANN, 1, ANN), false)] {
        let mut node = TestNode::new();
        node.receive_updates(&[alive(ANN, 1)]).receive_updates(&[dead_update]);
        for (second, gets_gossip) in [(30, gets_gossip), (31, false)] {
            node.set_time(second).receive_updates(&[]);
            node.delegate.broadcast(second as u32);
            node.fire_timer(MemberlistTimer::Gossip);
            assert_eq!(!node.packets().is_empty(), gets_gossip, "{dead_update:?} {second}");
        }
    }
}

#[test]
fn member_updates_precede_delegate_messages_and_empty_packets_are_not_sent() {
    let mut node = TestNode::new();
    node.receive_updates(&[alive(ANN, 1), alive(BOB, 1), alive(EVE, 1)]).receive_updates(&[]);
    node.delegate.queue = TransmitLimitedQueue::new(1);
    node.delegate.broadcast(7);
    node.fire_timer(MemberlistTimer::Gossip);
    let packets = node.packets();
    assert_eq!(packets.len(), 1, "the one message is sent once");
    assert_eq!(packets[0].1.batch.as_ref().map(BroadcastBatch::len), Some(1));

    node.receive_updates(&[suspect(ANN, 1, BOB)]).out.clear();
    node.delegate.broadcast(8);
    node.fire_timer(MemberlistTimer::Gossip);
    let (_, first_packet) = &node.packets()[0];
    assert_eq!(
        (first_packet.rumours.as_slice(), first_packet.batch.is_some()),
        (&[suspect(ANN, 1, BOB)][..], true)
    );
}

#[test]
fn a_packet_does_not_exceed_the_udp_buffer_size() {
    let mut node = TestNode::with_config(Config { udp_buffer_size: 100, ..Config::dskit() });
    node.receive_updates(&[alive(ANN, 1), alive(BOB, 1), alive(EVE, 1)]);
    (0..50).for_each(|message| node.delegate.broadcast(message));
    node.out.clear();
    node.fire_timer(MemberlistTimer::Gossip);
    for (_, packet) in node.packets() {
        assert_eq!(packet.rumours.len(), 1);
        assert_eq!(
            packet.batch.as_ref().map(BroadcastBatch::len),
            Some(5),
            "98 - 77 bytes, each message 1 + 3"
        );
    }
    assert_eq!(node.packets().len(), 3);
}

#[test]
fn the_first_full_exchange_comes_between_30_and_60_seconds_and_then_every_30() {
    for seed in 0..5 {
        let mut cluster = TestCluster::with_default_config(seed, 4);
        cluster.run_to(200);
        let times = cluster.event_times(1, |event| matches!(event, ObservedEvent::PushPull { .. }));
        assert!((30_000..60_000).contains(&times[0]), "{times:?}");
        assert!(times.windows(2).all(|pair| (30_000..=30_001).contains(&(pair[1] - pair[0]))), "{times:?}");
    }
}

#[test]
fn a_full_exchange_delivers_messages_that_gossip_missed() {
    let mut cluster = TestCluster::with_default_config(1, 3);
    cluster.isolate(2);
    cluster.delegates[0].broadcast(7);
    cluster.run_to(4);
    assert_eq!(cluster.delegates[2].received, [0; 0]);
    cluster.heal();
    cluster.run_to(70);
    assert_eq!(cluster.delegates[2].received, [7]);
}

#[test]
fn all_nodes_see_a_leaving_node_as_left_within_a_second() {
    let mut cluster = TestCluster::with_default_config(1, 5);
    cluster.run_to(20);
    cluster.leave(3);
    cluster.run_to(21);
    assert!((0..5).all(|observer| cluster.state(observer, 3) == Some(MemberState::Left)));
    assert_eq!(cluster.event_times(3, |event| *event == ObservedEvent::LeaveDone).len(), 1);
}

#[test]
fn a_node_wrongly_declared_dead_refutes_and_recovers() {
    let mut cluster = TestCluster::with_default_config(1, 3);
    cluster.isolate(2);
    cluster.run_to(40);
    assert_eq!(cluster.state(0, 2), Some(MemberState::Dead));
    cluster.heal();
    cluster.run_to(120);
    assert!(
        (0..3)
            .all(|observer| (0..3).all(|member| cluster.state(observer, member) == Some(MemberState::Alive)))
    );
}

#[test]
fn members_gossip_within_their_zone_and_bridges_also_with_other_bridges() {
    use NodeRole::{Bridge, Member};
    let zones = || [(1, Bridge), (1, Member), (1, Member), (2, Bridge), (2, Member), (2, Member)];
    let configs = || zones().map(|(zone, role)| zoned_config(zone, role)).to_vec();
    let (sent_by_member, _) = gossip_counts(configs(), 1, None);
    assert!(
        sent_by_member[0] > 0 && sent_by_member[2] > 0 && sent_by_member[3..] == [0, 0, 0],
        "{sent_by_member:?}"
    );
    let (sent_by_bridge, _) = gossip_counts(configs(), 0, None);
    assert!(
        sent_by_bridge[1] > 0 && sent_by_bridge[2] > 0 && sent_by_bridge[4..] == [0, 0],
        "{sent_by_bridge:?}"
    );
    assert!(
        sent_by_bridge[3] > sent_by_bridge[1].max(sent_by_bridge[2]),
        "the other bridge is always aimed at: {sent_by_bridge:?}"
    );
    assert_eq!(configs()[0].push_pull_nodes, 2);
}

#[test]
fn zone_aware_routing_is_skipped_if_a_zone_has_no_alive_bridge() {
    use NodeRole::{Bridge, Member};
    let zones = [(1, Bridge), (1, Member), (2, Bridge), (2, Member)];
    let configs = zones.map(|(zone, role)| zoned_config(zone, role)).to_vec();
    let (sent_by_member, cluster) = gossip_counts(configs, 1, Some(2));
    assert!(sent_by_member[3] > 0, "{sent_by_member:?}");
    let is_routing_skipped = |event: &ObservedEvent| {
        *event == ObservedEvent::NodeEvent(NodeEvent::ZoneWithoutBridge { zone: Zone(2) })
    };
    assert!(!cluster.event_times(1, is_routing_skipped).is_empty());
}

#[test]
fn nodes_without_a_zone_gossip_with_all_zones() {
    use NodeRole::Member;
    let configs = vec![zoned_config(1, Member), zoned_config(1, NodeRole::Bridge), Config::dskit()];
    let (sent_by_member, _) = gossip_counts(configs.clone(), 0, None);
    assert!(sent_by_member[2] > 0);
    let (sent_by_zoneless, _) = gossip_counts(configs, 2, None);
    assert!(sent_by_zoneless[0] > 0 && sent_by_zoneless[1] > 0);
}
