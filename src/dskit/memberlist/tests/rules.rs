//! Tests of what each message does in each member state (the protocol of ml state.go:925-1349).

use std::time::Duration;

use super::harness::*;
use crate::base::prng::Prng;
use crate::base::time::Instant;
use crate::dskit::memberlist::*;

const NEW: Option<MemberState> = None;

fn state_changed(name: NodeName, from: Option<MemberState>, to: MemberState) -> NodeEvent {
    NodeEvent::StateChanged { name, from, to }
}

fn alive_at_port(name: NodeName, incarnation: u32, port: u16) -> Rumour {
    let address = Address { port, ..address(name.0) };
    Rumour::Alive { name, address, incarnation, meta: NodeMeta::default() }
}

#[test]
fn a_node_starts_alive_in_its_own_table_and_announces_itself() {
    let mut test_node = TestNode::new();
    test_node.memberlist = Memberlist::new(Config::dskit().into(), ME, address(0), Prng::stream(1, "x", 0));
    test_node.memberlist.start(test_node.now, &mut test_node.out);
    assert_eq!(test_node.state(ME), Some((MemberState::Alive, 1)));
    assert_eq!(test_node.queued(), [alive(ME, 1)]);
    assert_eq!((test_node.memberlist.num_members(), test_node.memberlist.incarnation()), (1, 1));
}

#[test]
fn an_unknown_alive_node_is_added_and_rebroadcast() {
    let mut test_node = TestNode::new();
    test_node.receive_rumours(&[alive(ANN, 4)]);
    assert_eq!(test_node.state(ANN), Some((MemberState::Alive, 4)));
    assert_eq!(test_node.queued(), [alive(ANN, 4)]);
    assert_eq!(test_node.notes(), [state_changed(ANN, NEW, MemberState::Alive)]);
    assert_eq!((test_node.memberlist.num_members(), test_node.memberlist.estimated_nodes()), (2, 2));
}

#[test]
fn an_alive_message_without_a_higher_incarnation_is_ignored() {
    let mut test_node = TestNode::new();
    test_node.receive_rumours(&[alive(ANN, 4)]).receive_rumours(&[suspect(ANN, 4, BOB)]);
    for old in [3, 4] {
        test_node.receive_rumours(&[alive(ANN, old)]);
        assert_eq!(test_node.state(ANN), Some((MemberState::Suspect, 4)));
        assert_eq!((test_node.queued(), test_node.notes()), (vec![], vec![]));
    }
}

#[test]
fn a_higher_incarnation_wins_over_every_state() {
    for rumour in [suspect(ANN, 4, BOB), dead(ANN, 4, BOB), dead(ANN, 4, ANN)] {
        let mut test_node = TestNode::new();
        test_node.receive_rumours(&[alive(ANN, 4)]).receive_rumours(&[rumour]);
        let before = test_node.state(ANN).map(|(state, _)| state);
        test_node.receive_rumours(&[alive(ANN, 5)]);
        assert_eq!(test_node.state(ANN), Some((MemberState::Alive, 5)));
        assert_eq!(test_node.notes(), [state_changed(ANN, before, MemberState::Alive)]);
        assert_eq!(test_node.queued(), [alive(ANN, 5)]);
    }
}

#[test]
fn a_refuted_suspicion_never_kills() {
    let mut test_node = TestNode::new();
    test_node.receive_rumours(&[alive(ANN, 4)]).receive_rumours(&[suspect(ANN, 4, BOB)]);
    let (at, timer) = test_node.timers()[0];
    test_node.receive_rumours(&[alive(ANN, 5)]);
    test_node.now = at;
    test_node.fire_timer(timer);
    assert_eq!(test_node.state(ANN), Some((MemberState::Alive, 5)));
}

#[test]
fn a_name_at_another_address_is_a_conflict() {
    for rumour in [alive(ANN, 4), suspect(ANN, 4, BOB), dead(ANN, 4, BOB)] {
        let mut test_node = TestNode::new();
        test_node.receive_rumours(&[alive(ANN, 4)]).receive_rumours(&[rumour]);
        let before = test_node.state(ANN);
        test_node.receive_rumours(&[alive_at_port(ANN, 9, 1)]);
        assert_eq!(test_node.state(ANN), before);
        assert!(matches!(test_node.notes()[..], [NodeEvent::ConflictingAddress { name: ANN, .. }]));
        assert!(test_node.queued().is_empty());
    }
}

#[test]
fn a_node_that_left_may_come_back_at_another_address_with_any_incarnation() {
    let mut test_node = TestNode::new();
    test_node
        .receive_rumours(&[alive(ANN, 4)])
        .receive_rumours(&[dead(ANN, 4, ANN)])
        .receive_rumours(&[alive_at_port(ANN, 1, 1)]);
    assert_eq!(test_node.state(ANN), Some((MemberState::Alive, 1)));
    assert_eq!(test_node.memberlist.member(ANN).map(|node| node.address.port), Some(1));
    assert!(matches!(test_node.notes()[0], NodeEvent::UpdatingAddress { name: ANN, .. }));
}

#[test]
fn a_dead_nodes_name_may_be_reclaimed_after_the_configured_time() {
    let reclaim = Config { dead_node_reclaim_time: Duration::from_secs(10), ..Config::dskit() };
    let mut test_node = TestNode::with_config(reclaim);
    test_node.receive_rumours(&[alive(ANN, 4)]).receive_rumours(&[dead(ANN, 4, BOB)]);
    test_node.at(10).receive_rumours(&[alive_at_port(ANN, 1, 1)]);
    assert_eq!(test_node.state(ANN), Some((MemberState::Dead, 4)));
    test_node.at(11).receive_rumours(&[alive_at_port(ANN, 1, 1)]);
    assert_eq!(test_node.state(ANN), Some((MemberState::Alive, 1)));
}

#[test]
fn an_alive_message_about_self_is_refuted_unless_it_matches() {
    let mut test_node = TestNode::new();
    for incarnation in [0, 1] {
        test_node.receive_rumours(&[alive(ME, incarnation)]);
        assert_eq!((test_node.notes(), test_node.memberlist.incarnation()), (vec![], 1));
    }
    test_node.receive_rumours(&[alive(ME, 7)]);
    assert_eq!(test_node.state(ME), Some((MemberState::Alive, 8)));
    assert_eq!(test_node.notes(), [NodeEvent::RefutingAlive { name: ME, theirs: address(0) }]);
    assert_eq!((test_node.queued(), test_node.memberlist.health_score()), (vec![alive(ME, 8)], 1));

    let meta = NodeMeta { zone: Zone(3), role: NodeRole::Bridge };
    test_node.receive_rumours(&[Rumour::Alive { name: ME, address: address(0), incarnation: 8, meta }]);
    assert_eq!(test_node.queued(), [alive(ME, 9)]);
}

#[test]
fn an_accusation_is_refuted_with_a_higher_incarnation() {
    let mut test_node = TestNode::new();
    test_node.receive_rumours(&[suspect(ME, 0, ANN)]);
    assert_eq!((test_node.notes(), test_node.memberlist.incarnation()), (vec![], 1));
    test_node.receive_rumours(&[suspect(ME, 1, ANN)]);
    assert_eq!(test_node.notes(), [NodeEvent::RefutingSuspect { from: ANN }]);
    assert_eq!(
        (test_node.state(ME), test_node.queued()),
        (Some((MemberState::Alive, 2)), vec![alive(ME, 2)])
    );
    test_node.receive_rumours(&[dead(ME, 40, ANN)]);
    assert_eq!(test_node.notes(), [NodeEvent::RefutingDead { from: ANN }]);
    assert_eq!(
        (test_node.state(ME), test_node.memberlist.health_score()),
        (Some((MemberState::Alive, 41)), 2)
    );
}

#[test]
fn a_refutation_only_replaces_the_previous_refutation() {
    let mut test_node = TestNode::new();
    test_node.memberlist = Memberlist::new(Config::dskit().into(), ME, address(0), Prng::stream(1, "x", 0));
    test_node.memberlist.start(test_node.now, &mut test_node.out);
    test_node.receive_packet(None, &[suspect(ME, 1, ANN)]).receive_packet(None, &[suspect(ME, 2, ANN)]);
    assert_eq!(test_node.queued(), [alive(ME, 3), alive(ME, 1)]);
}

#[test]
fn suspicion_of_unknown_newer_or_dead_members_is_ignored() {
    let mut test_node = TestNode::new();
    test_node.receive_rumours(&[suspect(ANN, 1, BOB)]);
    assert_eq!(test_node.state(ANN), None);
    test_node.receive_rumours(&[alive(ANN, 2)]).receive_rumours(&[suspect(ANN, 1, BOB)]);
    assert_eq!(test_node.state(ANN), Some((MemberState::Alive, 2)));
    test_node.receive_rumours(&[dead(ANN, 2, BOB)]).receive_rumours(&[suspect(ANN, 9, BOB)]);
    assert_eq!((test_node.state(ANN), test_node.queued()), (Some((MemberState::Dead, 2)), vec![]));
}

#[test]
fn a_suspect_of_a_small_cluster_has_20_seconds() {
    let mut test_node = TestNode::new();
    test_node
        .receive_rumours(&[alive(ANN, 1), alive(BOB, 1)])
        .at(100)
        .receive_rumours(&[suspect(ANN, 3, BOB)]);
    assert_eq!(test_node.state(ANN), Some((MemberState::Suspect, 3)));
    assert_eq!(test_node.queued(), [suspect(ANN, 3, BOB)]);
    let [(at, timer)] = test_node.timers()[..] else { panic!("{:?}", test_node.timers()) };
    assert!(at >= secs(120) && at.since(secs(120)) < Duration::from_millis(1));

    test_node.at(119).fire_timer(timer);
    assert_eq!(test_node.state(ANN), Some((MemberState::Suspect, 3)));
    test_node.now = at;
    test_node.receive_rumours(&[]).fire_timer(timer);
    let marked = NodeEvent::MarkingFailed { name: ANN, confirmations: 0 };
    assert_eq!(
        test_node.notes(),
        [marked, state_changed(ANN, Some(MemberState::Suspect), MemberState::Dead)]
    );
    assert_eq!(test_node.queued(), [dead(ANN, 3, ME)]);
    assert_eq!((test_node.memberlist.num_members(), test_node.memberlist.estimated_nodes()), (2, 3));
}

#[test]
fn new_accusers_shorten_the_timeout_and_are_rebroadcast() {
    let mut test_node = TestNode::new();
    test_node
        .receive_rumours(&[alive(ANN, 1), alive(BOB, 1), alive(EVE, 1)])
        .receive_rumours(&[suspect(ANN, 1, ME)]);
    let deadline_millis =
        |test_node: &TestNode| test_node.timers().iter().map(|(at, _)| at.nanos() / 1_000_000).next();
    assert_eq!(deadline_millis(&test_node), Some(120_000));

    test_node.at(2).receive_rumours(&[suspect(ANN, 1, ME)]);
    assert_eq!((deadline_millis(&test_node), test_node.queued()), (None, vec![]), "we accused it already");
    test_node.receive_rumours(&[suspect(ANN, 1, BOB)]);
    assert_eq!((deadline_millis(&test_node), test_node.queued()), (Some(56_907), vec![suspect(ANN, 1, BOB)]));
    test_node.receive_rumours(&[suspect(ANN, 1, BOB)]);
    assert_eq!((deadline_millis(&test_node), test_node.queued()), (None, vec![]));
    test_node.receive_rumours(&[suspect(ANN, 1, EVE)]);
    assert_eq!(deadline_millis(&test_node), Some(20_000));
    test_node.receive_rumours(&[suspect(ANN, 1, NodeName(8))]);
    assert_eq!((deadline_millis(&test_node), test_node.queued()), (None, vec![]), "two are enough");
}

#[test]
fn a_confirmation_after_the_shortened_time_kills_at_once() {
    let mut test_node = TestNode::new();
    test_node
        .receive_rumours(&[alive(ANN, 1), alive(BOB, 1), alive(EVE, 1)])
        .receive_rumours(&[suspect(ANN, 1, ME)]);
    test_node.at(60).receive_rumours(&[suspect(ANN, 1, BOB)]);
    let (at, timer) = test_node.timers()[0];
    assert!(at.since(secs(60)) < Duration::from_millis(1));
    test_node.now = at;
    test_node.fire_timer(timer);
    assert_eq!(test_node.state(ANN), Some((MemberState::Dead, 1)));
}

#[test]
fn death_is_final_for_its_incarnation() {
    let mut test_node = TestNode::new();
    test_node.receive_rumours(&[dead(ANN, 1, BOB)]);
    assert_eq!(test_node.state(ANN), None);
    test_node.receive_rumours(&[alive(ANN, 2)]).receive_rumours(&[dead(ANN, 1, BOB)]);
    assert_eq!(test_node.state(ANN), Some((MemberState::Alive, 2)));
    test_node.receive_rumours(&[dead(ANN, 2, BOB)]);
    assert_eq!(
        (test_node.state(ANN), test_node.queued()),
        (Some((MemberState::Dead, 2)), vec![dead(ANN, 2, BOB)])
    );
    test_node.receive_rumours(&[dead(ANN, 2, ANN)]);
    assert_eq!(
        (test_node.state(ANN), test_node.queued()),
        (Some((MemberState::Dead, 2)), vec![]),
        "not left"
    );
}

#[test]
fn a_node_that_announces_its_own_end_has_left() {
    let mut test_node = TestNode::new();
    test_node
        .receive_rumours(&[alive(ANN, 2)])
        .receive_rumours(&[dead(ANN, 2, ANN)])
        .receive_rumours(&[dead(ANN, 2, BOB)]);
    assert_eq!(test_node.state(ANN), Some((MemberState::Left, 2)));
}

#[test]
fn a_full_exchange_marks_members_suspect_but_not_dead() {
    for remote_state in [MemberState::Suspect, MemberState::Dead] {
        let mut test_node = TestNode::new();
        test_node.receive_rumours(&[alive(ANN, 2)]).merge_remote(ANN, 2, remote_state);
        assert_eq!(test_node.state(ANN), Some((MemberState::Suspect, 2)));
        assert_eq!(test_node.queued(), [suspect(ANN, 2, ME)]);
        test_node.merge_remote(ME, 1, remote_state);
        assert_eq!(test_node.queued(), [alive(ME, 2)]);
    }
    let mut test_node = TestNode::new();
    test_node.merge_remote(ANN, 2, MemberState::Dead);
    assert_eq!(test_node.state(ANN), None, "a node that was never alive can't die");
    test_node.merge_remote(ANN, 2, MemberState::Alive).merge_remote(ANN, 2, MemberState::Left);
    assert_eq!(test_node.state(ANN), Some((MemberState::Left, 2)));
}

#[test]
fn a_leaving_node_reports_when_its_leave_message_is_sent() {
    let mut test_node = TestNode::new();
    test_node.receive_rumours(&[alive(ANN, 1)]).receive_rumours(&[]).leave();
    assert_eq!(
        (test_node.state(ME), test_node.queued()),
        (Some((MemberState::Left, 1)), vec![dead(ME, 1, ME)])
    );
    test_node.receive_packet(None, &[alive(ME, 5), suspect(ME, 5, ANN), dead(ME, 5, ANN)]).leave();
    assert_eq!(test_node.state(ME), Some((MemberState::Left, 1)), "no refuting any more");
    for _ in 0..3 {
        test_node.receive_packet(Some(ProbeMessage::Ping { seq_no: 1, target: ME }), &[]);
        assert!(!test_node.has_left());
    }
    test_node.receive_packet(Some(ProbeMessage::Ping { seq_no: 1, target: ME }), &[]);
    assert!(test_node.has_left() && test_node.queued().is_empty());
}

#[test]
fn a_node_alone_leaves_without_a_message() {
    let mut test_node = TestNode::new();
    test_node.receive_rumours(&[alive(ANN, 1)]).receive_rumours(&[dead(ANN, 1, BOB)]).leave();
    assert!(test_node.has_left());
}

#[test]
fn a_packet_is_handled_alive_first_then_newest_first() {
    let mut test_node = TestNode::new();
    test_node.receive_rumours(&[dead(ANN, 1, BOB), suspect(ANN, 1, EVE), alive(ANN, 1)]);
    let notes = test_node.notes();
    assert_eq!(
        notes.last(),
        Some(&state_changed(ANN, Some(MemberState::Suspect), MemberState::Dead)),
        "{notes:?}"
    );
    assert_eq!(notes.len(), 3);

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
        let any_address =
            Rumour::Alive { name, address: random_address, incarnation, meta: NodeMeta::default() };
        match random_below(12) {
            0..3 => test_node.receive_packet(None, &[alive(name, incarnation)]),
            3 => test_node
                .receive_packet(None, &[suspect(name, incarnation, from), dead(from, incarnation, name)]),
            4 => test_node.receive_packet(None, &[any_address]),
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
        let counted = members.iter().filter(|node| !node.dead_or_left()).count();
        assert_eq!(test_node.memberlist.num_members(), counted, "step {step}");
        assert!(
            members.iter().all(|node| test_node.memberlist.member(node.name) == Some(node)),
            "step {step}"
        );
        assert_eq!(
            test_node.state(ME),
            Some((MemberState::Alive, test_node.memberlist.incarnation())),
            "step {step}"
        );
        test_node.out.clear();
    }
}
