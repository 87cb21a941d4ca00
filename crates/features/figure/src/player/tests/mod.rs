//! Tests the player.

mod gossip;
mod parts;
mod short;
mod tour;
mod words;

use ringside_draw::pods::flow::lines::FlowPicture;
use ringside_draw::pods::flow::motion::Pace;
use ringside_draw::sheet::Tone;
use ringside_draw::svg::{SvgColours, render_svg};
use ringside_simulator::pods::PodsWatcher;

use super::*;

const TOUR: &str = include_str!("../../../../../../content/tour.md");
const LAPTOP: Size = Size { width: 1_360.0, height: 620.0 };
const PHONE: Size = Size { width: 374.0, height: 520.0 };
const FRAME: Duration = Duration::from_millis(250);

fn open(text: &str) -> Player {
    Player::new(&FigureBlock::find_in(text).unwrap(), None).unwrap()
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

fn tones(status: &Status) -> Vec<Tone> {
    status.verdicts.iter().map(|verdict| verdict.tone).collect()
}

fn labels(player: &mut Player, room: Size) -> Vec<String> {
    let mut scene = Scene::default();
    player.paint(room, &mut scene);
    scene.labels().map(|(_, text)| text.to_owned()).filter(|text| !text.is_empty()).collect()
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
    let mut player = open_at(TOUR, 1);
    let mut frame_count = 0;
    play(&mut player, 2, |_| frame_count += 1);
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
    for (step, view) in [(5, None), (4, Some("pods"))] {
        go_to(&mut player, step);
        let query = player.simulate_link().to_query_string().unwrap();
        let link = RunLink::from_query_string(&query).unwrap().unwrap();
        assert_eq!((link.at, link.second.as_deref()), (player.end(), view));
        assert_eq!(link.stream.as_deref(), Some("{app=\"shop\"}"));
        assert_eq!(link.scenario.steps, player.figure.branch().steps());
    }
}

#[test]
fn every_view_fits_its_room() {
    for view in ["pods", "ring", "streams", "copies", "messages", "beliefs", "wave", "lanes", "outage"] {
        let text =
            format!("ingesters: 9\nzones: a, b, c\nview: {view}\nstep: Cut\ndo: cut zone a\nwait: 70s");
        let mut player = open_at(&text, 1);
        let least_height = if matches!(view, "copies" | "messages") { 500.0 } else { 300.0 };
        for room in [LAPTOP, PHONE, Size { width: 960.0, height: least_height }] {
            let mut scene = Scene::default();
            let Fit { size, scale } = player.paint(room, &mut scene);
            assert!(
                size.width * scale < room.width + 0.5
                    && size.height * scale < room.height + 0.5
                    && scale >= 0.75,
                "{view} in {room:?}: {size:?} × {scale}"
            );
            assert_eq!(scene.pixel_ratio, scale);
        }
    }
}

#[test]
fn a_block_that_is_no_story_or_needs_a_file_is_refused_with_the_reason() {
    let refuse = |text| Player::new(&FigureBlock::parse(text).unwrap(), None).err().unwrap().to_string();
    assert!(refuse("ingesters: 3").contains("“step: One pod crashes”"));
    assert!(refuse("step: a\nring: ring.json").starts_with("Line 2"));
    assert!(refuse("step: a\nview: pie").starts_with("Line 2"));
    assert!(refuse("ingesters: 3\nstep: a\ndo: kill nothing").starts_with("Line 3"));
}

#[test]
fn if_only_some_pushes_fail_the_picture_traces_one_of_those() {
    let steps = "step: a\ndo: kill loki-ingester-0; kill loki-ingester-1\nwait: 70s";
    for seed in 1..=4 {
        let mut player = open(&format!("mode: distributed\ningesters: 6\nseed: {seed}\n{steps}"));

        assert_eq!(go_to(&mut player, 1).verdicts[0].text, "Some pushes fail");
        assert!(!labels(&mut player, LAPTOP).contains(&"204 accepted".to_owned()), "seed {seed}");
    }
}

#[test]
fn beside_a_time_label_dropped_lines_have_no_amount_and_stay_within_the_picture() {
    let story = "mode: single-binary\ningesters: 1\nreplication-factor: 1\nstep: a\nwhen: Day 7\ndo: kill loki-0\nwait: 10m";
    let mut scene = Scene::default();
    let size = open_at(story, 1).paint(LAPTOP, &mut scene).size;

    let find = |wanted| scene.labels().find(|(_, text)| *text == wanted).unwrap().0;
    assert!(find("Lines").at.y < find("may be dropped").at.y);
    assert!(find("may be dropped").at.y + 8.0 <= size.height);
}
