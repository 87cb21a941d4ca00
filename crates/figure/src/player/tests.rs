//! Tests the player, and holds each claim of the tour to its run.

use std::collections::BTreeSet;

use ringside_draw::pods::flow::lines::{FlowPicture, count};
use ringside_draw::pods::flow::motion::Pace;
use ringside_draw::pods::picture::{Area, RequestOutcome};
use ringside_draw::ring::RingView;
use ringside_draw::sheet::Tone;
use ringside_draw::svg::{SvgColours, render_svg};
use ringside_engine::internal::CLIENT_PATIENCE_SECS;
use ringside_simulator::pods::PodsWatcher;

use super::*;

const TOUR: &str = include_str!("../../../../content/tour.md");
const LAPTOP: Size = Size { width: 1_360.0, height: 620.0 };
const PHONE: Size = Size { width: 374.0, height: 520.0 };
const FRAME: Duration = Duration::from_millis(250);

fn open(text: &str) -> Player {
    Player::new(&FigureBlock::find_in(text).unwrap()).unwrap()
}

/// Steps count from 1, as in the address.
fn open_at(text: &str, step: usize) -> Player {
    let mut player = open(text);
    go_to(&mut player, step);
    player
}

fn go_to(player: &mut Player, step: usize) -> Status {
    player.jump_to(step - 1).unwrap();
    player.finish_step().unwrap()
}

/// Returns each status, and calls `watch` after each frame.
fn play(player: &mut Player, step: usize, mut watch: impl FnMut(&Player)) -> Vec<Status> {
    player.play(step - 1).unwrap();
    let mut statuses = Vec::new();
    while !matches!(player.phase, Phase::Waiting(_)) {
        statuses.extend(player.advance(FRAME, &mut || true).unwrap());
        player.paint(LAPTOP, &mut Scene::default());
        watch(player);
    }
    statuses
}

fn draw(player: &mut Player, room: Size) -> String {
    let mut scene = Scene::default();
    let size = player.paint(room, &mut scene).size;
    render_svg(&scene, size, "", SvgColours::OfPage)
}

fn flow(player: &Player) -> FlowPicture {
    PodsWatcher::default().flow(player.figure.branch(), player.figure.stream_labels(), None, Pace::Still)
}

fn ask(player: &Player, question: &str) -> String {
    player.figure.evaluate(&question.parse().unwrap()).unwrap()
}

fn tones(status: &Status) -> Vec<Tone> {
    status.verdicts.iter().map(|verdict| verdict.tone).collect()
}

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
fn the_tour_begins_with_three_copies_of_each_new_line_and_older_lines_in_storage() {
    let mut player = open(TOUR);
    assert_eq!(tones(&go_to(&mut player, 1)), [Tone::Works; 3]);
    let lines = flow(&player).lines;
    let newest_lines: Vec<_> = lines.piles.iter().map(|pile| pile.memory.last().unwrap().end - 1).collect();
    assert_eq!(newest_lines, [lines.now; 3]);
    assert!(lines.flushed > 0);

    go_to(&mut player, 2);
    assert_first_three_clockwise_get_the_line(player.figure.ring_view());
}

#[test]
fn nothing_fails_when_one_pod_dies_and_it_is_unhealthy_after_a_silent_minute() {
    let mut player = open_at(TOUR, 2);
    let statuses = play(&mut player, 3, |player| {
        let state = ask(player, "state loki-2");
        match player.figure.now().since(player.start()).as_secs() {
            // Its last heartbeat was a little before its death.
            ..50 => assert_eq!(state, "ACTIVE"),
            50..=61 => {}
            _ => assert_eq!(state, "UNHEALTHY"),
        }
    });
    assert!(statuses.iter().flat_map(tones).all(|tone| tone <= Tone::NoSpare));
    assert!(!player.figure.stretch(player.start()).outcome.has_failures());
    assert_eq!(tones(statuses.last().unwrap()), [Tone::NoSpare, Tone::NoSpare, Tone::Works]);
}

#[test]
fn two_dead_pods_refuse_every_push_and_return_before_the_client_gives_up() {
    let mut player = open_at(TOUR, 4);
    let outage_start = player.start();
    assert_eq!(flow(&player).lines.waiting, player.length().as_secs() as i64);
    assert_eq!(player.finish_step().unwrap().verdicts[0].text, "Pushes fail");

    let mut replaying = BTreeSet::new();
    let statuses = play(&mut player, 5, |player| {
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
    let kept: Vec<_> = lines.piles.iter().map(|pile| count(&pile.memory)).collect();
    assert!(kept[0] == kept[1] && kept[2] < kept[0], "only loki-2 lacks lines: {kept:?}");
    assert!((25..=40).contains(&player.figure.stretch(player.start()).outcome.pushes.failing_seconds));
}

#[test]
fn the_copies_of_the_ring_agree_until_the_network_is_cut() {
    let hollow_arcs = |area: &Area| -> Vec<_> {
        let rings = area.cards().filter_map(|card| card.ring.as_ref());
        rings.map(|ring| ring.iter().filter(|arc| arc.is_unhealthy).count()).collect()
    };
    let failures = |area: &Area| {
        area.requests
            .iter()
            .filter(|request| !matches!(request.outcome, RequestOutcome::Succeeded(_)))
            .count()
    };

    let mut player = open_at(TOUR, 6);
    let [whole] = &flow(&player).pods.areas[..] else { panic!("the cluster has split") };
    assert_eq!((whole.copies_agree, hollow_arcs(whole)), (Some(true), vec![0; 3]));

    go_to(&mut player, 7);
    let [pair, alone] = &flow(&player).pods.areas[..] else { panic!("the cluster has no two sides") };
    assert_eq!([hollow_arcs(pair), hollow_arcs(alone)], [vec![1, 1], vec![2]]);
    assert_eq!([failures(pair), failures(alone)], [0, 2]);
    assert_eq!(&*alone.cards().next().unwrap().name, "loki-2");
}

#[test]
fn the_split_outlasts_the_cut_until_a_restart_unless_the_pods_keep_looking() {
    let mut player = open_at(TOUR, 8);
    assert!(!player.figure.is_partitioned());
    assert_eq!(ask(&player, "rings"), "2");
    assert_eq!(tones(&go_to(&mut player, 9)), [Tone::Works; 3]);
    let [whole] = &flow(&player).pods.areas[..] else { panic!("the split has stayed") };
    assert_eq!(whole.copies_agree, Some(true));

    let without_restart = TOUR.replace("do: restart loki-2", "wait: 30m");
    assert_eq!(ask(&open_at(&without_restart, 9), "rings"), "2");
    for line in ["rejoin-interval: 90s", "chart: community"] {
        let tour = TOUR.replace("do: restart loki-2", "").replace("seed:", &format!("{line}\nseed:"));
        assert_eq!(ask(&open_at(&tour, 9), "rings"), "1", "{line}");
    }
}

#[test]
fn three_of_six_pods_get_the_line_and_only_the_raised_arcs_have_changed_hands() {
    let mut player = open_at(TOUR, 9);
    let before = player.figure.ring_view().clone();
    assert_eq!(tones(&go_to(&mut player, 10)), [Tone::Works; 3]);
    let after = player.figure.ring_view();

    assert_eq!(after.ingesters.len(), 6);
    assert!(player.figure.simulation().pods.iter().all(|pod| pod.ready));
    assert_first_three_clockwise_get_the_line(after);
    assert_eq!(ask(&player, "copies"), "loki-0, loki-4 and loki-5");
    let oldest_in_memory = |pod| flow(&player).lines.pile(pod).map(|pile| pile.memory[0].start);
    assert!(oldest_in_memory(1).unwrap() < oldest_in_memory(4).unwrap(), "older lines stay where they are");

    let raised = after.newcomers.iter().filter(|newcomer| newcomer.stands_out == 1.0);
    let raised: Vec<_> = raised.map(|newcomer| newcomer.place).collect();
    assert_eq!(raised, [3, 4, 5]);
    for (token, owner) in after.tokens.iter() {
        let has_changed_hands = owners_from(&before, token - 1).next() != Some(*owner);
        assert_eq!(has_changed_hands, raised.contains(owner));
    }
}

#[test]
fn playing_through_going_back_and_opening_a_link_give_the_same_state() {
    let state = |player: &mut Player, status| (status, draw(player, LAPTOP), player.simulate_link());
    let mut player = open(TOUR);
    let steps = 1..=player.steps.len();

    let mut played = Vec::new();
    for step in steps.clone() {
        let status = play(&mut player, step, |_| {}).pop().unwrap();
        // The walk's arrow may still be on its way.
        player.figure.set_playing(false);
        played.push(state(&mut player, status));
    }
    for step in steps.rev() {
        let status = go_to(&mut player, step);
        assert!(state(&mut player, status) == played[step - 1], "back at step {step}");

        let mut opened = open(TOUR);
        let status = go_to(&mut opened, step);
        assert!(state(&mut opened, status) == played[step - 1], "the link to step {step}");
    }
}

#[test]
fn a_step_plays_for_five_seconds_and_then_only_requests_move() {
    let mut player = open_at(TOUR, 3);
    let mut frame_count = 0;
    play(&mut player, 4, |_| frame_count += 1);
    assert_eq!(FRAME * frame_count, PLAY_TIME);

    let (link, first_picture) = (player.simulate_link(), draw(&mut player, LAPTOP));
    assert_eq!(player.advance(FRAME, &mut || true).unwrap(), None);
    assert_ne!(draw(&mut player, LAPTOP), first_picture);
    assert_eq!(player.simulate_link(), link);

    player.set_reduced_motion(true);
    let still_picture = draw(&mut player, LAPTOP);
    player.advance(FRAME, &mut || true).unwrap();
    assert_eq!(draw(&mut player, LAPTOP), still_picture);
}

#[test]
fn simulate_takes_over_at_the_same_moment_and_in_the_same_view() {
    let mut player = open(TOUR);
    for (step, view) in [(2, None), (4, Some("pods"))] {
        go_to(&mut player, step);
        let query = player.simulate_link().to_query_string().unwrap();
        let link = RunLink::from_query_string(&query).unwrap().unwrap();
        assert_eq!((link.at, link.second.as_deref()), (player.end(), view));
        assert_eq!(link.stream.as_deref(), Some("{app=\"billing\"}"));
        assert_eq!(link.scenario.steps, player.figure.branch().run_steps());
    }
}

#[test]
fn every_view_fits_the_width_of_its_room_and_scrolls_before_it_gets_too_small() {
    for view in ["pods", "ring", "streams", "copies", "messages", "beliefs", "wave", "lanes", "outage"] {
        let text =
            format!("ingesters: 9\nzones: a, b, c\nview: {view}\nstep: Cut\ndo: cut zone a\nwait: 70s");
        let mut player = open_at(&text, 1);
        for room in [LAPTOP, PHONE, Size { width: 960.0, height: 300.0 }] {
            let mut scene = Scene::default();
            let Fit { size, scale } = player.paint(room, &mut scene);
            assert!(
                size.width * scale < room.width + 0.5 && scale >= 0.75,
                "{view} in {room:?}: {size:?} × {scale}"
            );
            assert_eq!(scene.pixel_ratio, scale);
        }
    }
}

#[test]
fn a_block_that_is_no_story_or_needs_a_file_is_refused_with_the_reason() {
    let refuse = |text| Player::new(&FigureBlock::parse(text).unwrap()).err().unwrap().to_string();
    assert!(refuse("ingesters: 3").contains("“step: One pod crashes”"));
    assert!(refuse("step: a\nring: ring.json").starts_with("Line 2"));
    assert!(refuse("step: a\nview: pie").starts_with("Line 2"));
    assert!(refuse("ingesters: 3\nstep: a\ndo: kill nothing").starts_with("Line 3"));
}
