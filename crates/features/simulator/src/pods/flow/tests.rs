use std::collections::{BTreeMap, BTreeSet};

use ringside_change::release::to_run;
use ringside_cluster::facts::ClusterFacts;
use ringside_cluster::shape::ClusterShape;
use ringside_draw::geometry::{Point, Size};
use ringside_draw::palette::Role;
use ringside_draw::pods::flow::fit::FittedFlow;
use ringside_draw::pods::flow::format_amount;
use ringside_draw::pods::flow::lines::{DiskState, Scale, count};
use ringside_draw::ring::Rect;
use ringside_draw::scene::Style;
use ringside_draw::svg::{SvgColours, render_shapes};
use ringside_engine::base::time::Instant;
use ringside_engine::sim::experiment::catalog;
use ringside_engine::sim::experiment::swarm::changes::generate_run;
use ringside_engine::sim::lines::{CLIENT_PATIENCE_SECS, CopyPlace, LineAccount, LineState};
use ringside_testing::sweep;

use super::*;
use crate::setup::examples::EXAMPLES;
use crate::story::{DEFAULT_STREAM, LOG_LINE_SCENARIO};

const WIDTH: f64 = 1_000.0;
const REAL_TIME: Pace = Pace::Speed(1.0);

fn stream() -> Labels {
    Labels::parse(DEFAULT_STREAM).unwrap()
}

fn seek(run: &mut Branch, millis: u64) {
    let at = Instant::START + Duration::from_millis(millis);
    run.rewind(at);
    run.advance(at, || true);
}

fn tour(steps: &str, seconds: u64) -> Branch {
    let mut spec = catalog::find(LOG_LINE_SCENARIO).unwrap();
    spec.steps.append(&mut serde_json::from_str(steps).unwrap());
    let mut run = Branch::new("run", spec).unwrap();
    seek(&mut run, seconds * 1_000);
    run
}

fn flow_of(run: &Branch) -> FlowPicture {
    PodsWatcher::default().flow(run, &stream(), None, Pace::Still)
}

fn frame(watcher: &mut PodsWatcher, run: &Branch, pace: Pace) -> String {
    let mut scene = Scene::default();
    let painted = watcher.flow(run, &stream(), None, pace).paint(WIDTH, &mut scene);
    paint_motion(&painted.motion, run.simulation(), None, pace, &mut scene);
    render_shapes(&scene, SvgColours::OfPage)
}

/// What the engine says when it is asked about each line on its own.
#[derive(Default)]
struct Tally {
    memory: BTreeMap<u32, i64>,
    only_in_wal: BTreeMap<u32, i64>,
    gone: BTreeMap<u32, i64>,
    flushed: i64,
    lost: i64,
    waiting: i64,
    dropped: i64,
}

fn tally(simulation: &Simulation) -> Tally {
    let account = LineAccount::new(simulation);
    let key = account.key_of(&stream());
    let mut tally = Tally::default();
    for second in account.seconds() {
        let Some(mut fate) = account.line(key, second) else {
            tally.dropped += i64::from(tally.waiting == CLIENT_PATIENCE_SECS);
            tally.waiting = CLIENT_PATIENCE_SECS.min(tally.waiting + 1);
            continue;
        };
        let lines = 1 + std::mem::take(&mut tally.waiting);
        let mut is_flushed = fate.copies.is_empty();
        // Two entries of the ring can lead to one pod.
        fate.copies.sort_by_key(|copy| copy.pod);
        fate.copies.dedup();
        for copy in fate.copies {
            match copy.place {
                CopyPlace::Memory => *tally.memory.entry(copy.pod).or_default() += lines,
                CopyPlace::Wal => *tally.only_in_wal.entry(copy.pod).or_default() += lines,
                CopyPlace::Gone => *tally.gone.entry(copy.pod).or_default() += lines,
                CopyPlace::Flushed | CopyPlace::Stored => is_flushed = true,
            }
        }
        tally.flushed += lines * i64::from(is_flushed);
        tally.lost += lines * i64::from(fate.state == LineState::Lost);
    }
    tally
}

/// How full each solid square in the row above a disk is, from 0 to 1.
fn measure_memory(scene: &Scene, disk: Rect, colour: Role) -> Vec<f64> {
    let row = Rect::new(disk.from.offset(0.0, -26.0), disk.width() * 1.3, 20.0);
    let extent = |shape: &[Point], axis: fn(&Point) -> f64| {
        shape.iter().map(axis).fold(f64::MIN, f64::max) - shape.iter().map(axis).fold(f64::MAX, f64::min)
    };
    let mut solid = scene
        .layers()
        .filter(|layer| layer.role == colour && layer.style == Style::Fill && layer.opacity == 1.0);
    let layer = solid.find(|layer| {
        layer.points.first().is_some_and(|first| row.distance(*first) == 0.0 && first.x < row.from.x + 16.0)
    });
    let squares = layer.into_iter().flat_map(|layer| layer.lines());
    squares.map(|square| extent(square, |point| point.y) / extent(square, |point| point.x)).collect()
}

#[test]
fn in_random_runs_the_drawn_amounts_equal_the_engines_account() {
    let mut seen = BTreeSet::new();
    for seed in sweep::seeds(30, 100) {
        let mut run = Branch::new("run", generate_run(seed)).unwrap();
        for seconds in [45, 130, 340] {
            seek(&mut run, seconds * 1_000);
            let context = format!("seed {seed} at {seconds} s");
            let expected = tally(run.simulation());
            let flow = flow_of(&run);
            let lines = &flow.lines;
            let mut scene = Scene::default();
            let painted = flow.paint(WIDTH, &mut scene);
            let has_label = |wanted: &str| scene.labels().any(|(_, text)| text == wanted);
            let has_client = has_label("Client");

            for (name, drawn, amount, suffix, is_shown) in [
                ("flushed", lines.flushed, expected.flushed, "", painted.store.is_some()),
                ("lost", lines.lost, expected.lost, " are lost", true),
                ("waiting", lines.waiting, expected.waiting, " wait", has_client),
                ("dropped", lines.dropped, expected.dropped, "", has_client),
            ] {
                assert_eq!(drawn, amount, "{context}: {name}");
                if amount > 0 && is_shown {
                    let is_all = name == "lost" && lines.are_all_lost;
                    let amount = if is_all { "All stored logs".to_owned() } else { format_amount(amount) };
                    assert!(has_label(&(amount + suffix)), "{context}: {name}");
                    seen.insert(name);
                }
            }

            for (pod, disk) in &painted.disks {
                let pile = lines.pile(*pod).unwrap();
                let amounts = [&expected.memory, &expected.only_in_wal, &expected.gone]
                    .map(|by_pod| by_pod.get(pod).copied().unwrap_or(0));
                assert_eq!(
                    [&pile.memory, &pile.only_in_wal, &pile.gone].map(|spans| count(spans)),
                    amounts,
                    "{context}"
                );

                let (card, _) = painted.pods.cards.iter().find(|(card, _)| card.pod == Some(*pod)).unwrap();
                let scale = if disk.width() > 120.0 { Scale::Fine } else { Scale::Coarse };
                let squares = measure_memory(&scene, *disk, card.colour);
                let drawn = squares.iter().sum::<f64>() * scale.lines_per_square(lines.flush_after) as f64;
                // A row that overflows leaves the rest to its label.
                if squares.len() <= scale.slots() {
                    assert_eq!(drawn.round() as i64, amounts[0], "{context}: {}", card.name);
                    seen.extend((amounts[0] > 0).then_some("memory"));
                }
            }
        }
    }
    assert_eq!(Vec::from_iter(seen), ["dropped", "flushed", "lost", "memory", "waiting"]);
}

#[test]
fn in_random_runs_seeking_gives_the_same_scene_as_playing_and_drawing_changes_nothing() {
    for seed in sweep::seeds(8, 100) {
        let pace = [REAL_TIME, Pace::Speed(100.0), REAL_TIME, Pace::Still][seed as usize % 4];
        let mut played = Branch::new("run", generate_run(seed)).unwrap();
        let mut sought = played.clone();
        let mut watcher = PodsWatcher::default();
        let mut frames = Vec::new();
        for step in 1..=60 {
            seek(&mut played, step * 2_730);
            watcher.flow(&played, &stream(), None, pace);
            if step % 10 == 0 {
                frames.push((
                    step * 2_730,
                    frame(&mut watcher, &played, pace),
                    played.simulation().fingerprint(),
                ));
            }
        }

        for (millis, played_frame, fingerprint) in frames.into_iter().rev() {
            seek(&mut sought, millis);
            assert_eq!(sought.simulation().fingerprint(), fingerprint, "seed {seed} at {millis} ms");
            let sought_frame = frame(&mut PodsWatcher::default(), &sought, pace);
            let difference = sought_frame.split('<').zip(played_frame.split('<')).find(|(a, b)| a != b);
            assert!(sought_frame == played_frame, "seed {seed} at {millis} ms: {difference:?}");
        }
    }
}

#[test]
fn a_healthy_run_moves_within_a_second_unless_motion_is_reduced() {
    let mut run = tour("[]", 0);
    for (pace, moves) in [(REAL_TIME, true), (Pace::Speed(10.0), true), (Pace::Still, false)] {
        let [first, second] = [4_200, 4_700].map(|millis| {
            seek(&mut run, millis);
            frame(&mut PodsWatcher::default(), &run, pace)
        });
        assert_eq!(first != second, moves, "{pace:?}");
    }
}

#[test]
fn a_healthy_pile_stays_level_and_drops_a_square_every_two_minutes() {
    let pile = flow_of(&tour("[]", 250)).lines.piles.remove(0);

    assert_eq!(count(&pile.memory), 1_800);
    assert_eq!(pile.flush_times[Scale::Fine as usize][..2], [239, 119]);
    assert!(!pile.is_backed_up);
}

#[test]
fn lines_back_up_while_the_store_fails_and_fall_together_when_it_recovers() {
    let steps = r#"[{"at": "10s", "do": {"object_store": {"fails": "writes"}}},
                    {"at": "250s", "do": {"object_store": {"fails": "nothing"}}}]"#;
    let [during, after] = [249, 251].map(|seconds| flow_of(&tour(steps, seconds)).lines.piles.remove(0));

    assert_eq!((count(&during.memory), during.is_backed_up), (1_800 + 239, true));
    assert_eq!(after.flush_times[Scale::Fine as usize][..2], [250, 250]);
}

#[test]
fn a_restarted_pod_replays_its_wal_and_a_lost_disk_has_none() {
    let steps = r#"[{"at": "10s", "do": {"kill": {"pod": "loki-0"}}},
                    {"at": "10s", "do": {"lose_disk": {"pod": "loki-1"}}},
                    {"at": "20s", "do": {"start": {"pod": "loki-0"}}}]"#;
    let piles = flow_of(&tour(steps, 25)).lines.piles;
    let replay = piles[0].replay.clone().unwrap();

    assert_eq!([replay.start, replay.end].map(f64::round), [20.0, 30.0]);
    // Its entry is still ACTIVE, so pushes disturb the replay.
    assert_eq!(
        (piles[0].disk, count(&piles[0].only_in_wal), count(&piles[0].gone)),
        (DiskState::Works, 1_799, 1)
    );
    assert_eq!((piles[1].disk, count(&piles[1].only_in_wal)), (DiskState::Lost, 0));
}

fn example_run(settings: &str) -> Branch {
    let facts = ClusterFacts::try_from(settings.to_owned()).unwrap();
    let mut run = Branch::new("run", to_run(ClusterShape::settle(&facts))).unwrap();
    seek(&mut run, 5_000);
    run
}

#[test]
fn every_example_has_its_storage_in_sight_on_a_laptop_and_a_phone_and_grows_on_a_projector() {
    for example in &EXAMPLES {
        let picture = flow_of(&example_run(example.settings));
        for (width, height) in [(1_020.0, 490.0), (875.0, 412.0), (378.0, 452.0)] {
            let FittedFlow { painted, scale, .. } = picture.fit(Size { width, height });
            let bottom = painted.store.map_or(painted.bottom, |store| store.to.y);
            assert!(bottom * scale <= height, "{} in {width} × {height}: {bottom} × {scale}", example.title);
            assert!(painted.pods.size.width * scale <= width + 0.01, "{}", example.title);
        }
        assert!(picture.fit(Size { width: 1_520.0, height: 780.0 }).scale > 1.2, "{}", example.title);
    }
}

#[test]
fn a_fourth_pod_is_not_folded_and_needs_no_row_of_its_own() {
    let run = example_run("mode=simple-scalable&ingesters=4&replication_factor=3&storage=object-store");
    let painted = flow_of(&run).paint(440.0, &mut Scene::default());
    assert_eq!(painted.pods.cards[0].1.from.y, painted.pods.cards[3].1.from.y);
    let names: Vec<_> = painted.pods.cards.iter().map(|(card, _)| &*card.name).take(4).collect();
    assert_eq!(names, ["loki-write-0", "loki-write-1", "loki-write-2", "loki-write-3"]);
}
