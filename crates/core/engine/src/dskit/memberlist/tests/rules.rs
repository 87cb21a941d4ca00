//! Tests of what each message does in each member state (the protocol of memberlist state.go:925-1349).

use std::time::Duration;

use super::harness::*;
use crate::base::prng::Prng;
use crate::base::time::Instant;
use crate::dskit::memberlist::*;

const NO_PREVIOUS_STATE: Option<MemberState> = None;

fn state_changed(name: NodeName, from: Option<MemberState>, to: MemberState) -> NodeEvent {
    NodeEvent::StateChanged { name, from, to }
}

fn alive_at_port(name: NodeName, incarnation: u32, port: u16) -> MemberUpdate {
    let address = Address { port, ..address(name.0) };
    MemberUpdate::Alive { name, address, incarnation, meta: NodeMeta::default() }
}

#[test]
fn a_node_starts_alive_in_its_own_table_and_announces_itself() {
    let mut test_node = TestNode::new();
    test_node.memberlist =
        Memberlist::new(Config::dskit().into(), LOCAL, address(0), Prng::stream(1, "x", 0));
    test_node.memberlist.start(test_node.now, &mut test_node.out);
    assert_eq!(test_node.state_and_incarnation(LOCAL), Some((MemberState::Alive, 1)));
    assert_eq!(test_node.queued_updates(), [alive(LOCAL, 1)]);
    assert_eq!((test_node.memberlist.num_members(), test_node.memberlist.incarnation()), (1, 1));
}

#[test]
fn an_unknown_alive_node_is_added_and_rebroadcast() {
    let mut test_node = TestNode::new();
    test_node.receive_updates(&[alive(ANN, 4)]);
    assert_eq!(test_node.state_and_incarnation(ANN), Some((MemberState::Alive, 4)));
    assert_eq!(test_node.queued_updates(), [alive(ANN, 4)]);
    assert_eq!(test_node.events(), [state_changed(ANN, NO_PREVIOUS_STATE, MemberState::Alive)]);
    assert_eq!((test_node.memberlist.num_members(), test_node.memberlist.estimated_node_count()), (2, 2));
}

#[test]
fn an_alive_message_without_a_higher_incarnation_is_ignored() {
    let mut test_node = TestNode::new();
    test_node.receive_updates(&[alive(ANN, 4)]).receive_updates(&[suspect(ANN, 4, BOB)]);
    for old_incarnation in [3, 4] {
        test_node.receive_updates(&[alive(ANN, old_incarnation)]);
        assert_eq!(test_node.state_and_incarnation(ANN), Some((MemberState::Suspect, 4)));
        assert_eq!((test_node.queued_updates(), test_node.events()), (vec![], vec![]));
    }
}

#[test]
fn a_higher_incarnation_wins_over_every_state() {
    for update in [suspect(ANN, 4, BOB), dead(ANN, 4, BOB), dead(ANN, 4, ANN)] {
        let mut test_node = TestNode::new();
        test_node.receive_updates(&[alive(ANN, 4)]).receive_updates(&[update]);
        let previous_state = test_node.state_and_incarnation(ANN).map(|(state, _)| state);
        test_node.receive_updates(&[alive(ANN, 5)]);
        assert_eq!(test_node.state_and_incarnation(ANN), Some((MemberState::Alive, 5)));
        assert_eq!(test_node.events(), [state_changed(ANN, previous_state, MemberState::Alive)]);
        assert_eq!(test_node.queued_updates(), [alive(ANN, 5)]);
    }
}

#[test]
fn the_timeout_of_a_refuted_suspicion_is_ignored() {
    let mut test_node = TestNode::new();
    test_node.receive_updates(&[alive(ANN, 4)]).receive_updates(&[suspect(ANN, 4, BOB)]);
    let (at, timer) = test_node.timers()[0];
    test_node.receive_updates(&[alive(ANN, 5)]);
    test_node.now = at;
    test_node.fire_timer(timer);
    assert_eq!(test_node.state_and_incarnation(ANN), Some((MemberState::Alive, 5)));
}

#[test]
fn a_name_at_another_address_is_a_conflict() {
    for update in [alive(ANN, 4), suspect(ANN, 4, BOB), dead(ANN, 4, BOB)] {
        let mut test_node = TestNode::new();
        test_node.receive_updates(&[alive(ANN, 4)]).receive_updates(&[update]);
        let previous_state = test_node.state_and_incarnation(ANN);
        test_node.receive_updates(&[alive_at_port(ANN, 9, 1)]);
        assert_eq!(test_node.state_and_incarnation(ANN), previous_state);
        assert!(matches!(test_node.events()[..], [NodeEvent::ConflictingAddress { name: ANN, .. }]));
        assert!(test_node.queued_updates().is_empty());
    }
}

#[test]
fn a_node_that_left_may_come_back_at_another_address_with_any_incarnation() {
    let mut test_node = TestNode::new();
    test_node
        .receive_updates(&[alive(ANN, 4)])
        .receive_updates(&[dead(ANN, 4, ANN)])
        .receive_updates(&[alive_at_port(ANN, 1, 1)]);
    assert_eq!(test_node.state_and_incarnation(ANN), Some((MemberState::Alive, 1)));
    assert_eq!(test_node.memberlist.member(ANN).map(|node| node.address.port), Some(1));
    assert!(matches!(test_node.events()[0], NodeEvent::UpdatingAddress { name: ANN, .. }));
}

#[test]
fn a_dead_nodes_name_may_be_reclaimed_after_the_configured_time() {
    let config = Config { dead_node_reclaim_time: Duration::from_secs(10), ..Config::dskit() };
    let mut test_node = TestNode::with_config(config);
    test_node.receive_updates(&[alive(ANN, 4)]).receive_updates(&[dead(ANN, 4, BOB)]);
    test_node.set_time(10).receive_updates(&[alive_at_port(ANN, 1, 1)]);
    assert_eq!(test_node.state_and_incarnation(ANN), Some((MemberState::Dead, 4)));
    test_node.set_time(11).receive_updates(&[alive_at_port(ANN, 1, 1)]);
    assert_eq!(test_node.state_and_incarnation(ANN), Some((MemberState::Alive, 1)));
}

#[test]
fn an_alive_message_about_self_is_refuted_unless_it_matches() {
    let mut test_node = TestNode::new();
    for incarnation in [0, 1] {
        test_node.receive_updates(&[alive(LOCAL, incarnation)]);
        assert_eq!((test_node.events(), test_node.memberlist.incarnation()), (vec![], 1));
    }
    test_node.receive_updates(&[alive(LOCAL, 7)]);
    assert_eq!(test_node.state_and_incarnation(LOCAL), Some((MemberState::Alive, 8)));
    assert_eq!(test_node.events(), [NodeEvent::RefutingAlive { name: LOCAL, theirs: address(0) }]);
    assert_eq!((test_node.queued_updates(), test_node.memberlist.health_score()), (vec![alive(LOCAL, 8)], 1));

    let meta = NodeMeta { zone: Zone(3), role: NodeRole::Bridge };
    test_node.receive_updates(&[MemberUpdate::Alive {
        name: LOCAL,
        address: address(0),
        incarnation: 8,
        meta,
    }]);
    assert_eq!(test_node.queued_updates(), [alive(LOCAL, 9)]);
}

#[test]
fn an_accusation_is_refuted_with_a_higher_incarnation() {
    let mut test_node = TestNode::new();
    test_node.receive_updates(&[suspect(LOCAL, 0, ANN)]);
    assert_eq!((test_node.events(), test_node.memberlist.incarnation()), (vec![], 1));
    test_node.receive_updates(&[suspect(LOCAL, 1, ANN)]);
    assert_eq!(test_node.events(), [NodeEvent::RefutingSuspect { from: ANN }]);
    assert_eq!(
        (test_node.state_and_incarnation(LOCAL), test_node.queued_updates()),
        (Some((MemberState::Alive, 2)), vec![alive(LOCAL, 2)])
    );
    test_node.receive_updates(&[dead(LOCAL, 40, ANN)]);
    assert_eq!(test_node.events(), [NodeEvent::RefutingDead { from: ANN }]);
    assert_eq!(
        (test_node.state_and_incarnation(LOCAL), test_node.memberlist.health_score()),
        (Some((MemberState::Alive, 41)), 2)
    );
}

#[test]
fn a_refutation_only_replaces_the_previous_refutation() {
    let mut test_node = TestNode::new();
    test_node.memberlist =
        Memberlist::new(Config::dskit().into(), LOCAL, address(0), Prng::stream(1, "x", 0));
    test_node.memberlist.start(test_node.now, &mut test_node.out);
    test_node.receive_packet(None, &[suspect(LOCAL, 1, ANN)]).receive_packet(None, &[suspect(LOCAL, 2, ANN)]);
    assert_eq!(test_node.queued_updates(), [alive(LOCAL, 3), alive(LOCAL, 1)]);
}

#[test]
fn suspicion_of_unknown_or_dead_members_or_old_incarnations_is_ignored() {
    let mut test_node = TestNode::new();
    test_node.receive_updates(&[suspect(ANN, 1, BOB)]);
    assert_eq!(test_node.state_and_incarnation(ANN), None);
    test_node.receive_updates(&[alive(ANN, 2)]).receive_updates(&[suspect(ANN, 1, BOB)]);
    assert_eq!(test_node.state_and_incarnation(ANN), Some((MemberState::Alive, 2)));
    test_node.receive_updates(&[dead(ANN, 2, BOB)]).receive_updates(&[suspect(ANN, 9, BOB)]);
    assert_eq!(
        (test_node.state_and_incarnation(ANN), test_node.queued_updates()),
        (Some((MemberState::Dead, 2)), vec![])
    );
}

#[test]
fn the_suspicion_timeout_in_a_small_cluster_is_20_seconds() {
    let mut test_node = TestNode::new();
    test_node
        .receive_updates(&[alive(ANN, 1), alive(BOB, 1)])
        .set_time(100)
        .receive_updates(&[suspect(ANN, 3, BOB)]);
    assert_eq!(test_node.state_and_incarnation(ANN), Some((MemberState::Suspect, 3)));
    assert_eq!(test_node.queued_updates(), [suspect(ANN, 3, BOB)]);
    let [(at, timer)] = test_node.timers()[..] else { panic!("{:?}", test_node.timers()) };
    assert!(at >= at_secs(120) && at.since(at_secs(120)) < Duration::from_millis(1));

    test_node.set_time(119).fire_timer(timer);
    assert_eq!(test_node.state_and_incarnation(ANN), Some((MemberState::Suspect, 3)));
    test_node.now = at;
    test_node.receive_updates(&[]).fire_timer(timer);
    let marking_failed = NodeEvent::MarkingFailed { name: ANN, confirmations: 0 };
    assert_eq!(
        test_node.events(),
        [marking_failed, state_changed(ANN, Some(MemberState::Suspect), MemberState::Dead)]
    );
    assert_eq!(test_node.queued_updates(), [dead(ANN, 3, LOCAL)]);
    assert_eq!((test_node.memberlist.num_members(), test_node.memberlist.estimated_node_count()), (2, 3));
}

#[test]
fn new_accusers_shorten_the_timeout_and_are_rebroadcast() {
    let mut test_node = TestNode::new();
    test_node
        .receive_updates(&[alive(ANN, 1), alive(BOB, 1), alive(EVE, 1)])
        .receive_updates(&[suspect(ANN, 1, LOCAL)]);
    let deadline_millis =
        |test_node: &TestNode| test_node.timers().iter().map(|(at, _)| at.nanos() / 1_000_000).next();
    assert_eq!(deadline_millis(&test_node), Some(120_000));

    test_node.set_time(2).receive_updates(&[suspect(ANN, 1, LOCAL)]);
    assert_eq!(
        (deadline_millis(&test_node), test_node.queued_updates()),
        (None, vec![]),
        "we accused it already"
    );
    test_node.receive_updates(&[suspect(ANN, 1, BOB)]);
    assert_eq!(
        (deadline_millis(&test_node), test_node.queued_updates()),
        (Some(56_907), vec![suspect(ANN, 1, BOB)])
    );
    test_node.receive_updates(&[suspect(ANN, 1, BOB)]);
    assert_eq!((deadline_millis(&test_node), test_node.queued_updates()), (None, vec![]));
    test_node.receive_updates(&[suspect(ANN, 1, EVE)]);
    assert_eq!(deadline_millis(&test_node), Some(20_000));
    test_node.receive_updates(&[suspect(ANN, 1, NodeName(8))]);
    assert_eq!((deadline_millis(&test_node), test_node.queued_updates()), (None, vec![]), "two are enough");
}

#[test]
fn a_confirmation_after_the_shortened_timeout_marks_the_suspect_dead_immediately() {
    let mut test_node = TestNode::new();
    test_node
        .receive_updates(&[alive(ANN, 1), alive(BOB, 1), alive(EVE, 1)])
        .receive_updates(&[suspect(ANN, 1, LOCAL)]);
    test_node.set_time(60).receive_updates(&[suspect(ANN, 1, BOB)]);
    let (at, timer) = test_node.timers()[0];
    assert!(at.since(at_secs(60)) < Duration::from_millis(1));
    test_node.now = at;
    test_node.fire_timer(timer);
    assert_eq!(test_node.state_and_incarnation(ANN), Some((MemberState::Dead, 1)));
}

#[test]
fn a_dead_member_stays_dead_at_the_same_incarnation() {
    let mut test_node = TestNode::new();
    test_node.receive_updates(&[dead(ANN, 1, BOB)]);
    assert_eq!(test_node.state_and_incarnation(ANN), None);
    test_node.receive_updates(&[alive(ANN, 2)]).receive_updates(&[dead(ANN, 1, BOB)]);
    assert_eq!(test_node.state_and_incarnation(ANN), Some((MemberState::Alive, 2)));
    test_node.receive_updates(&[dead(ANN, 2, BOB)]);
    assert_eq!(
        (test_node.state_and_incarnation(ANN), test_node.queued_updates()),
        (Some((MemberState::Dead, 2)), vec![dead(ANN, 2, BOB)])
    );
    test_node.receive_updates(&[dead(ANN, 2, ANN)]);
    assert_eq!(
        (test_node.state_and_incarnation(ANN), test_node.queued_updates()),
        (Some((MemberState::Dead, 2)), vec![]),
        "not left"
    );
}

#[test]
fn a_dead_message_from_the_member_itself_marks_it_as_left() {
    let mut test_node = TestNode::new();
    test_node
        .receive_updates(&[alive(ANN, 2)])
        .receive_updates(&[dead(ANN, 2, ANN)])
        .receive_updates(&[dead(ANN, 2, BOB)]);
    assert_eq!(test_node.state_and_incarnation(ANN), Some((MemberState::Left, 2)));
}

#[test]
fn a_full_exchange_marks_members_suspect_but_not_dead() {
    for remote_state in [MemberState::Suspect, MemberState::Dead] {
        let mut test_node = TestNode::new();
        test_node.receive_updates(&[alive(ANN, 2)]).merge_remote(ANN, 2, remote_state);
        assert_eq!(test_node.state_and_incarnation(ANN), Some((MemberState::Suspect, 2)));
        assert_eq!(test_node.queued_updates(), [suspect(ANN, 2, LOCAL)]);
        test_node.merge_remote(LOCAL, 1, remote_state);
        assert_eq!(test_node.queued_updates(), [alive(LOCAL, 2)]);
    }
    let mut test_node = TestNode::new();
    test_node.merge_remote(ANN, 2, MemberState::Dead);
    assert_eq!(test_node.state_and_incarnation(ANN), None, "a node that was never alive can't die");
    test_node.merge_remote(ANN, 2, MemberState::Alive).merge_remote(ANN, 2, MemberState::Left);
    assert_eq!(test_node.state_and_incarnation(ANN), Some((MemberState::Left, 2)));
}

#[test]
fn a_leaving_node_reports_when_its_leave_message_is_sent() {
    let mut test_node = TestNode::new();
    test_node.receive_updates(&[alive(ANN, 1)]).receive_updates(&[]).leave();
    assert_eq!(
        (test_node.state_and_incarnation(LOCAL), test_node.queued_updates()),
        (Some((MemberState::Left, 1)), vec![dead(LOCAL, 1, LOCAL)])
    );
    test_node.receive_packet(None, &[alive(LOCAL, 5), suspect(LOCAL, 5, ANN), dead(LOCAL, 5, ANN)]).leave();
    assert_eq!(test_node.state_and_incarnation(LOCAL), Some((MemberState::Left, 1)), "no refuting any more");
    for _ in 0..3 {
        test_node.receive_packet(Some(ProbeMessage::Ping { seq_no: 1, target: LOCAL }), &[]);
        assert!(!test_node.has_left());
    }
    test_node.receive_packet(Some(ProbeMessage::Ping { seq_no: 1, target: LOCAL }), &[]);
    assert!(test_node.has_left() && test_node.queued_updates().is_empty());
}

#[test]
fn a_node_without_live_peers_leaves_immediately() {
    let mut test_node = TestNode::new();
    test_node.receive_updates(&[alive(ANN, 1)]).receive_updates(&[dead(ANN, 1, BOB)]).leave();
    assert!(test_node.has_left());
}

#[test]
fn alive_messages_are_handled_first_and_the_rest_in_reverse_order() {
    let mut test_node = TestNode::new();
    test_node.receive_updates(&[dead(ANN, 1, BOB), suspect(ANN, 1, EVE), alive(ANN, 1)]);
    let node_events = test_node.events();
    assert_eq!(
        node_events.last(),
        Some(&state_changed(ANN, Some(MemberState::Suspect), MemberState::Dead)),
        "{node_events:?}"
    );
    assert_eq!(node_events.len(), 3);

    test_node.receive_messages(&[7, 8]);
    assert_eq!(
        test_node.delegate.received,
        [7, 8],
        "the last of the batch first: longest, then newest come first"
    );
}

impl TestNode {
    /// Receives a packet with delegate messages that were queued in this order.
    fn receive_messages(&mut self, messages: &[u32]) {
        let mut sender = TestDelegate::new();
        messages.iter().for_each(|&message| sender.broadcast(message));
        let batch = sender.get_broadcasts(3, 1000);
        let packet = Packet { head: None, rumours: vec![], batch, bytes: 0 };
        self.memberlist.handle_packet(self.now, address(9), &packet, &mut self.delegate, &mut self.out);
    }
}

#[test]
fn random_input_leaves_a_node_alive_and_its_counts_consistent() {
    let mut test_node = TestNode::new();
    let mut prng = Prng::stream(11, "any", 0);
    for step in 0..20_000_u64 {
        test_node.now = Instant::from_nanos(step * 37_000_000);
        let mut random_below = |bound| prng.below(bound) as u32;
        let (name, from) = (NodeName(random_below(6)), NodeName(random_below(6)));
        let incarnation =
            [random_below(5), random_below(50), u32::MAX - random_below(2)][random_below(2) as usize];
        let seq_no = random_below(2000);
        let random_address = address(random_below(7));
        let alive_at_random_address =
            MemberUpdate::Alive { name, address: random_address, incarnation, meta: NodeMeta::default() };
        match random_below(12) {
            0..3 => test_node.receive_packet(None, &[alive(name, incarnation)]),
            3 => test_node
                .receive_packet(None, &[suspect(name, incarnation, from), dead(from, incarnation, name)]),
            4 => test_node.receive_packet(None, &[alive_at_random_address]),
            5 => test_node.receive_packet(Some(ProbeMessage::Ack { seq_no }), &[]),
            6 => test_node.receive_packet(Some(ProbeMessage::Nack { seq_no }), &[]),
            7 => test_node.receive_packet(
                Some(ProbeMessage::IndirectPing { seq_no, target: name, address: random_address }),
                &[],
            ),
            8 => test_node
                .fire_timer(MemberlistTimer::Probe)
                .fire_timer(MemberlistTimer::ProbeTimeout { seq_no }),
            9 => test_node
                .fire_timer(MemberlistTimer::ProbeVerdict { seq_no })
                .fire_timer(MemberlistTimer::NackTimeout { seq_no }),
            10 => test_node.fire_timer(MemberlistTimer::Gossip).fire_timer(MemberlistTimer::PushPull),
            _ => {
                let since = test_node.memberlist.member(name).map_or(test_node.now, |node| node.state_change);
                test_node.fire_timer(MemberlistTimer::Suspicion { name, since })
            }
        };
        let members = test_node.memberlist.members();
        let live_count = members.iter().filter(|node| !node.dead_or_left()).count();
        assert_eq!(test_node.memberlist.num_members(), live_count, "step {step}");
        assert!(
            members.iter().all(|node| test_node.memberlist.member(node.name) == Some(node)),
            "step {step}"
        );
        assert_eq!(
            test_node.state_and_incarnation(LOCAL),
            Some((MemberState::Alive, test_node.memberlist.incarnation())),
            "step {step}"
        );
        test_node.out.clear();
    }
}
