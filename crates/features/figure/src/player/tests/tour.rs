//! Holds each claim of the tour to its run.

use std::collections::BTreeSet;

use ringside_draw::pods::flow::lines::count;
use ringside_draw::pods::picture::{Area, RequestOutcome};
use ringside_draw::ring::RingView;
use ringside_engine::sim::lines::CLIENT_PATIENCE_SECS;

use super::*;

/// The owners of the arcs, clockwise from a key.
fn owners_from(ring: &RingView, key: u32) -> impl Iterator<Item = u32> {
    let (before, after) = ring.tokens.split_at(ring.tokens.partition_point(|(token, _)| *token <= key));
    after.iter().chain(before).map(|(_, owner)| *owner)
}

#[track_caller]
fn assert_first_three_clockwise_get_the_line(ring: &RingView) {
    let stream = ring.stream.as_ref().unwrap();
    let mut seen = BTreeSet::new();
    let first_three = owners_from(ring, stream.key).filter(|owner| seen.insert(*owner)).take(3);
    assert_eq!(stream.copies, first_three.map(|owner| (owner, true)).collect::<Vec<_>>());
}

#[test]
fn the_captions_have_at_most_30_words_each_and_250_together() {
    let counts: Vec<_> = open(TOUR).steps.iter().map(|step| step.source.split_whitespace().count()).collect();

    assert!(counts.iter().all(|count| *count <= 30) && counts.iter().sum::<usize>() <= 250, "{counts:?}");
}

#[test]
fn no_request_fails_unless_two_pods_are_dead_or_one_is_cut_off() {
    let mut player = open(TOUR);
    for step in [1, 2, 5, 6, 7] {
        let statuses = play(&mut player, step, |_| {});

        assert!(statuses.iter().flat_map(tones).all(|tone| tone <= Tone::NoSpare), "step {step}");
        assert!(!player.figure.stretch(player.start()).outcome.has_failures(), "step {step}");
    }
}

#[test]
fn each_of_three_pods_has_the_newest_line_and_two_are_enough() {
    let holders = |step| {
        let lines = flow(&open_at(TOUR, step)).lines;
        lines.piles.iter().filter(|pile| pile.memory.last().is_some_and(|span| span.end > lines.now)).count()
    };

    assert_eq!([1, 2].map(holders), [3, 2]);
}

#[test]
fn two_dead_pods_refuse_every_push_and_return_before_the_client_gives_up() {
    let mut player = open_at(TOUR, 3);
    let outage_start = player.start();
    assert_eq!(flow(&player).lines.waiting, player.length().as_secs() as i64);
    let verdicts = player.finish_step().unwrap().verdicts;
    assert_eq!([&verdicts[0].text, &verdicts[1].text], ["Pushes fail", "Queries fail"]);

    let mut replaying = BTreeSet::new();
    let statuses = play(&mut player, 4, |player| {
        replaying.extend(
            flow(player).lines.piles.iter().filter(|pile| pile.replay.is_some()).map(|pile| pile.pod),
        );
    });
    assert_eq!(replaying, [1, 2].into());
    assert_eq!(tones(&statuses[0])[0], Tone::Fails, "the verdicts are live");
    assert_eq!(tones(statuses.last().unwrap()), [Tone::Works; 3]);

    let outage = player.figure.stretch(outage_start).outcome;
    assert!(outage.pushes.failing_seconds < CLIENT_PATIENCE_SECS as u64 && !outage.loses_lines());
    let lines = flow(&player).lines;
    assert_eq!(lines.resent.end - lines.resent.start, 215);
    assert_eq!([lines.waiting, lines.dropped, lines.lost], [0; 3]);
    assert!(lines.flushed > 0 && lines.piles.iter().all(|pile| count(&pile.memory) > 1_500));
}

#[test]
fn the_next_three_owners_clockwise_get_the_line_wherever_it_is_dragged() {
    let mut player = open_at(TOUR, 6);
    assert_eq!(player.figure.ring_view().ingesters.len(), 6);
    assert_eq!(player.figure.describe_copies(), "loki-1, loki-4 and loki-0");

    for _ in 0..player.figure.ring_view().tokens.len() {
        assert_first_three_clockwise_get_the_line(player.figure.ring_view());
        player.step_stream(1);
    }
}

#[test]
fn loki_2_tells_a_few_others_and_within_a_second_everyone_knows() {
    let player = open_at(TOUR, 7);
    let hops = &player.stage.plain_ring().unwrap().hops;

    let ways: BTreeSet<_> = hops.iter().map(|hop| (hop.from, hop.to)).collect();
    assert_eq!(ways, [(2, 0), (2, 1), (2, 3), (0, 5), (3, 4)].into());
    assert!(hops.iter().all(|hop| hop.after < Duration::from_millis(250)), "{hops:?}");
}

#[test]
fn after_the_cut_each_side_marks_the_other_unhealthy_and_only_loki_2_refuses_requests() {
    let failures = |area: &Area| {
        area.requests
            .iter()
            .filter(|request| !matches!(request.outcome, RequestOutcome::Succeeded(_)))
            .count()
    };
    let mut player = open_at(TOUR, 8);

    let [five, alone] = &flow(&player).pods.areas[..] else { panic!("the cluster has no two sides") };
    assert_eq!([failures(five), failures(alone)], [0, 2]);
    assert_eq!(&*alone.cards().next().unwrap().name, "loki-2");

    // Small rings share one key.
    for (room, count) in [(LAPTOP, 1 + 5), (PHONE, 1)] {
        let labels = labels(&mut player, room);
        assert_eq!(labels.iter().filter(|text| *text == "unhealthy").count(), count);
        assert!(["as loki-2 sees it", "pushes work"].iter().all(|text| labels.contains(&(*text).to_owned())));
    }
}
