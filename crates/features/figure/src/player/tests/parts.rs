//! The line `draw`.

use ringside_draw::ring::Rect;
use ringside_draw::sheet::Content;
use ringside_draw::text_width::text_width;

use super::*;
use crate::storyboard::Storyboard;

const THREE_PODS: &str = "mode: single-binary\nstorage: object-store\n";

fn without_draw(text: &str) -> String {
    text.lines().filter(|line| !line.starts_with("draw:")).flat_map(|line| [line, "\n"]).collect()
}

fn has_label(player: &mut Player, part: &str) -> bool {
    labels(player, LAPTOP).iter().any(|text| text.contains(part))
}

#[test]
fn draw_changes_no_verdict_and_no_run() {
    let [mut drawn, mut whole] = [TOUR, &without_draw(TOUR)].map(open);
    // `draw` also chooses the picture, which Simulate opens as its second one.
    let link_of = |player: &Player| RunLink { second: None, ..player.simulate_link() };

    for step in 1..=drawn.steps.len() {
        assert_eq!(go_to(&mut drawn, step).verdicts, go_to(&mut whole, step).verdicts, "step {step}");
        assert_eq!(link_of(&drawn), link_of(&whole), "step {step}");
    }
}

#[test]
fn an_image_keeps_its_cards_unless_a_picture_is_named_or_the_ring_is_implied() {
    let has_cards = |lines: &str| {
        let block = FigureBlock::parse(&format!("{THREE_PODS}step: a\n{lines}")).unwrap();
        matches!(
            Storyboard::new(&block, None).unwrap().finish().unwrap().panels[0].shown.content,
            Content::Cards(_)
        )
    };

    assert_eq!(["", "draw: pushes"].map(has_cards), [true; 2]);
    assert_eq!(
        ["draw: pods, pushes", "draw: tokens", "draw: gossip", "picture: pods"].map(has_cards),
        [false; 4]
    );
}

#[test]
fn a_line_picture_counts_as_the_first_word_of_draw() {
    let picture = |lines| draw(&mut open_at(&format!("{THREE_PODS}step: a\n{lines}"), 1), LAPTOP);

    assert_eq!(picture("picture: ring"), picture("draw: ring"));
    assert_eq!(picture("draw: tokens\npicture: ring"), picture("draw: tokens"));
    assert_ne!(picture("draw: ring"), picture("draw: tokens"));
}

#[test]
fn a_step_only_has_its_own_parts_and_the_pods_stay_in_place() {
    let mut player = open(TOUR);
    let mut places = Vec::new();

    for (step, expected) in [(1, [true, false, false]), (3, [true, true, false]), (4, [true, false, true])] {
        go_to(&mut player, step);
        assert_eq!(["Client", "Queries", "Object store"].map(|part| has_label(&mut player, part)), expected);
        assert!(
            !["distributor", "Service", "204", "500"].iter().any(|detail| has_label(&mut player, detail))
        );

        let mut scene = Scene::default();
        let fit = player.paint(LAPTOP, &mut scene);
        places.push((fit, scene.labels().find(|(_, text)| *text == "loki-0").unwrap().0.at));
    }
    assert!(places.iter().all(|place| *place == places[0]), "{places:?}");
}

#[test]
fn draw_hides_no_failure() {
    for (lines, label) in [
        ("draw: storage\ndo: kill loki-1; kill loki-2", "of lines wait"),
        ("draw: queries\ndo: kill loki-1", "Killed"),
        ("draw: queries\ndo: cut loki-1", "The network is cut"),
        ("draw: pushes\ndo: fail the flushes", "Object store refuses writes"),
        ("draw: pushes\ndo: fill the disk of loki-1", "Disk full"),
        ("draw: pushes\ndo: lose the disk of group loki", "are lost"),
        ("picture: ring\ndraw: stream\ndo: kill loki-1", "unhealthy"),
        ("picture: ring\ndraw: heartbeat of loki-1\ndo: cut loki-1", "unhealthy"),
    ] {
        assert!(
            has_label(&mut open_at(&format!("{THREE_PODS}step: a\n{lines}\nwait: 70s"), 1), label),
            "{lines}"
        );
    }
}

#[test]
fn only_the_first_step_with_tokens_labels_one() {
    assert_eq!([5, 6].map(|step| has_label(&mut open_at(TOUR, step), "its token")), [true, false]);
}

#[test]
fn on_a_phone_the_labels_of_an_arc_and_its_token_lie_beside_each_other_and_off_the_ring() {
    for cluster in [
        "mode: single-binary\ningesters: 1\nreplication-factor: 1",
        "mode: simple-scalable",
        "mode: distributed\ningesters: 6\nzones: 3",
    ] {
        let mut player =
            open_at(&format!("{cluster}\nstep: a\nreset: num-tokens=4, seed=2\ndraw: tokens"), 1);
        for room in [PHONE, Size { width: 342.0, height: 300.0 }] {
            let mut scene = Scene::default();
            let size = player.paint(room, &mut scene).size;
            let [arc, token] = ["an arc of", "its token"].map(|start| {
                let (label, text) = scene.labels().find(|(_, text)| text.starts_with(start)).unwrap();
                Rect::from_text(
                    label.at,
                    label.anchor,
                    text_width(text, label.size, label.strong),
                    label.size,
                )
            });
            assert!(!arc.overlaps(&token), "{cluster} in {room:?}");

            let ring = player.figure.diagram.painted_round(None).unwrap().layout;
            for label in [arc, token] {
                assert!(label.distance(ring.center) > ring.radius, "{cluster} in {room:?}");
                assert!(
                    size.contains(label.from, 0.0) && size.contains(label.to, 0.0),
                    "{cluster} in {room:?}"
                );
            }
        }
    }
}

#[test]
fn new_parts_appear_before_the_action() {
    let mut player = open_at(TOUR, 2);
    let mut faded_frames = 0;

    play(&mut player, 3, |player| {
        if player.fade() > 0.0 {
            assert_eq!(player.figure.now(), player.start());
            faded_frames += 1;
        }
    });
    assert!(faded_frames > 0);
}

#[test]
fn moving_the_stream_changes_no_run_and_ends_with_the_step() {
    let mut player = open(TOUR);
    let before = (go_to(&mut player, 6), player.simulate_link());
    let center = player.paint(LAPTOP, &mut Scene::default()).size.center();
    let opposite = player.stream_handle().unwrap().lerp(center, 2.0);

    assert!(!player.move_stream(center, false));
    assert!(player.move_stream(opposite, false));
    let moved = player.advance(FRAME, &mut || true).unwrap().unwrap();
    assert_ne!(moved.copies, before.0.copies);
    assert_eq!((&moved.verdicts, player.simulate_link()), (&before.0.verdicts, before.1));

    assert_eq!(go_to(&mut player, 6), before.0);
}

#[test]
fn a_heartbeat_repeats_and_with_reduced_motion_only_shows_its_end() {
    let mut player = open_at(TOUR, 7);
    let mut counts = Vec::new();
    for _ in 0..24 {
        counts.extend(labels(&mut player, LAPTOP).into_iter().find(|text| text.ends_with("of 6")));
        player.advance(FRAME, &mut || true).unwrap();
    }
    counts.dedup();
    assert_eq!(counts, ["1 of 6", "4 of 6", "6 of 6", "1 of 6"]);

    player.set_reduced_motion(true);
    assert!(has_label(&mut player, "6 of 6"));
}

#[test]
fn an_unknown_part_or_one_of_another_picture_is_an_error_in_its_line() {
    for (lines, reason) in [
        ("draw: pushes, wires", "Enter pods, ring or gossip"),
        ("draw: pushes, gossip", "a part of the picture “pods”"),
        ("draw: tokens, storage", "this step draws “ring”"),
        ("draw: storage\npicture: ring", "a part of the picture “pods”"),
        ("draw: ring, gossip", "only one picture"),
        ("draw: heartbeat of loki-9\npicture: ring", "loki-9"),
        ("draw: heartbeat of loki-0, tokens\npicture: ring", "a step of its own"),
    ] {
        let block = FigureBlock::parse(&format!("{THREE_PODS}step: a\n{lines}"));
        let error = block.and_then(|block| Player::new(&block, None).map(drop)).unwrap_err().to_string();

        assert!(error.starts_with("Line 4") && error.contains(reason), "{error}");
    }
}

#[test]
fn any_cluster_can_be_drawn_in_parts() {
    for cluster in ["ingesters: 1\nreplication-factor: 1", "ingesters: 40\nzones: 3", "mode: simple-scalable"]
    {
        for lines in ["draw: pushes, queries, storage", "draw: tokens, stream", "draw: gossip"] {
            let mut player = open_at(&format!("{cluster}\nstep: a\n{lines}"), 1);
            for room in [LAPTOP, PHONE] {
                let mut scene = Scene::default();
                let size = player.paint(room, &mut scene).size;
                assert!(scene.labels().all(|(label, _)| size.contains(label.at, 0.0)), "{cluster}, {lines}");
            }
        }
    }
}
