//! Tests of the ring diagram: layout, overlaps, colours, hit testing and cuts.

use std::sync::Arc;
use std::time::Duration;

use ringside_engine::base::prng::Prng;
use ringside_engine::base::time::Instant;
use ringside_engine::dskit::ring::InstanceState;
use ringside_engine::sim::MessageKind;

use super::stream::walk::{Stop, StopOutcome};
use super::*;
use crate::scene::Layer;
use crate::snapshot::ProcessState;
use crate::text_width::text_width;

const TIMING: FlightTiming = FlightTiming { now: Instant::START, least: Duration::from_millis(320) };

/// Builds a view of `count` ingesters in `zone_count` zones, with a traced stream. The first `dead_count`
/// ingesters are down.
fn test_view(count: usize, zone_count: usize, dead_count: usize, seed: u64) -> RingView {
    let mut prng = Prng::stream(seed, "pictures", count as u64);
    let ingester = |index: usize| {
        let is_dead = index < dead_count;
        let heartbeat_age = Duration::from_secs(if is_dead { 70 * (index as u64 % 2) + 20 } else { 3 });
        let remaining_fraction = (1.0 - heartbeat_age.as_secs_f64() / 60.0).max(0.0);
        IngesterView {
            name: format!("ingester-{index}").into(),
            zone: (index * zone_count / count) as u16 + 1,
            process: if is_dead { ProcessState::Down } else { ProcessState::Up },
            entry: Some(RingEntry {
                state: InstanceState::Active,
                silent: heartbeat_age,
                left: remaining_fraction,
            }),
        }
    };
    let mut tokens: Vec<_> =
        (0..count as u32 * 16).map(|index| (prng.next_u64() as u32, index % count as u32)).collect();
    tokens.sort_unstable();
    let key = prng.next_u64() as u32;
    let mut replicas: Vec<(u32, bool)> = Vec::new();
    let first_token_index = tokens.partition_point(|(token, _)| *token <= key);
    for (_, owner) in tokens.iter().cycle().skip(first_token_index).take(tokens.len()) {
        if replicas.len() < 3.min(count) && !replicas.iter().any(|(replica, _)| replica == owner) {
            replicas.push((*owner, *owner as usize >= dead_count));
        }
    }
    RingView {
        ingesters: (0..count).map(ingester).collect(),
        zones: ["", "zone-a", "zone-b", "zone-c"].map(Arc::from).to_vec(),
        tokens: tokens.into(),
        stream: Some(TracedStream { labels: "{app=\"api\"}".into(), key, copies: replicas }),
        others: if seed.is_multiple_of(2) {
            vec![("distributor".into(), 2), ("querier".into(), 2)]
        } else {
            Vec::new()
        },
        ..RingView::default()
    }
}

fn layout_of(view: &RingView, width: f64, height: f64) -> RingLayout {
    let (viewport, mut scene) = (Rect::new(Point::default(), width, height), Scene::default());
    paint(view, (&[], TIMING), RingInteraction::default(), viewport, None, &mut scene)
}

const SIZES: [(f64, f64); 4] = [(1040.0, 600.0), (560.0, 520.0), (350.0, 330.0), (280.0, 240.0)];

/// The stage of Simulate on a large screen, a laptop and a phone, and the figure of the home page.
const STAGES: [(f64, f64); 4] = [(1060.0, 685.0), (900.0, 505.0), (390.0, 380.0), (620.0, 620.0)];

/// Paints the view with its walk, and with gossip between all pairs of the first six ingesters.
fn paint_busy(view: &RingView, (width, height): (f64, f64)) -> (RingLayout, Scene) {
    let view = RingView { places: (0..view.ingesters.len() as u32).map(Some).collect(), ..view.clone() };
    let stream = view.stream.as_ref().unwrap();
    let stops = stream.copies.iter().zip(1..).map(|((ingester, _), number)| Stop {
        token: stream.key.wrapping_add(number as u32 * 50_000_000),
        ingester: *ingester,
        outcome: StopOutcome::Replica { number, refusal: None },
    });
    let overlays = Overlays { walk: Some(Walk { stops: stops.collect() }), ..Overlays::default() };
    let message = |id: u32| {
        let sent = Instant::START + Duration::from_millis(u64::from(id * 37 % 300));
        let (from, to, kind) = (id / 6, id % 6, MessageKind::Gossip);
        Message { id: id.into(), from, to, kind, sent, arrives: Some(sent), bytes: 100 }
    };
    let messages: Vec<_> = (0..36).map(message).collect();
    let timing = FlightTiming { now: Instant::START + TIMING.least, ..TIMING };
    let painter = RingPainter { messages: &messages, timing, ..RingPainter::new(&view, &overlays) };
    let mut scene = Scene::default();
    (painter.paint(Rect::new(Point::default(), width, height), None, &mut scene).layout, scene)
}

/// Gives the ingesters and zones the names that they have in a cloud.
fn with_long_names(mut view: RingView) -> RingView {
    view.zones = ["", "eu-west-1a", "eu-west-1b", "eu-west-1c"].map(Arc::from).to_vec();
    for (index, ingester) in view.ingesters.iter_mut().enumerate() {
        let zone = char::from(b'a' - 1 + ingester.zone as u8);
        ingester.name = format!("loki-ingester-zone-{zone}-{}", index + 10).into();
    }
    view
}

#[test]
fn long_names_overlap_nothing_and_no_message_runs_through_a_label() {
    for count in [3, 6, 8, 12, 30, 100] {
        for (seed, stage) in (0..).zip(STAGES.repeat(2)) {
            for (zone_count, dead_count) in [(1, 0), (1, 1), (3, 1), (3, 2)] {
                let view = with_long_names(test_view(count, zone_count, dead_count, seed + seed / 4));
                let (layout, scene) = paint_busy(&view, stage);
                let case =
                    format!("{count} in {zone_count} zones, {dead_count} dead, {stage:?}, seed {seed}");
                let canvas = Rect::new(Point::default(), stage.0, stage.1);
                let mut placed: Vec<(Rect, &str)> = Vec::new();
                for (label, text) in scene.labels() {
                    let bounds = Rect::from_text(
                        label.at,
                        label.anchor,
                        text_width(text, label.size, label.strong),
                        label.size,
                    );
                    assert!(
                        canvas.distance(bounds.from) + canvas.distance(bounds.to) <= 0.0,
                        "{case}: {text}"
                    );
                    let collision = placed.iter().find(|(other, _)| other.overlaps(&bounds.grown(-1.0)));
                    assert_eq!(collision, None, "{case}: {text}");
                    let is_on_disc = layout.discs.iter().any(|disc| bounds.distance(*disc) < layout.disc);
                    assert!(!(label.halo && is_on_disc), "{case}: {text} lies on an ingester");
                    let darts = scene.layers().filter(|layer| layer.role == Role::Traffic);
                    let is_crossed =
                        darts.flat_map(|layer| &layer.points).any(|point| bounds.distance(*point) <= 0.0);
                    assert!(!is_crossed, "{case}: a message runs through {text}");
                    placed.push((bounds, text));
                }
                if zone_count > 1 && stage.0 > 400.0 {
                    assert_eq!(layout.zones.iter().map(|(_, zone)| zone).max(), Some(&3), "{case}");
                }
            }
        }
    }
}

#[test]
fn a_status_without_a_name_is_nearest_to_its_own_ingester() {
    for count in [3, 6, 8, 9, 12] {
        for (dead, stage) in (0..count).flat_map(|dead| STAGES.map(|stage| (dead, stage))) {
            let mut view = test_view(count, 1, 0, dead as u64);
            view.ingesters[dead].entry.as_mut().unwrap().left = 0.0;
            let (layout, scene) = paint_busy(&view, stage);
            let case = format!("{dead} of {count}, {stage:?}");
            let Some((label, text)) = scene.labels().find(|(_, text)| *text == "UNHEALTHY") else {
                assert!(stage.0 < 1000.0, "{case}: a large ring has room for the label");
                continue;
            };
            // Below a name, the status isn't bold.
            if label.strong {
                let bounds =
                    Rect::from_text(label.at, label.anchor, text_width(text, label.size, true), label.size);
                let distance = |index: &usize| layout.discs[*index].distance(bounds.center());
                assert_eq!(
                    (0..count).min_by(|a, b| distance(a).total_cmp(&distance(b))),
                    Some(dead),
                    "{case}"
                );
            }
        }
    }
}

#[test]
fn routine_messages_are_hidden_in_a_large_cluster() {
    let has_darts = |count| {
        let (_, scene) = paint_busy(&test_view(count, 1, 0, 1), STAGES[0]);
        scene.layers().any(|layer| layer.role == Role::Traffic)
    };
    assert_eq!([6, 12, 30, 100].map(has_darts), [true, true, false, false]);
}

#[test]
fn only_a_failure_is_red_and_its_ranges_are_explained() {
    let mut view = test_view(6, 1, 0, 1);
    view.ingesters[1].process = ProcessState::Paused;
    let (_, scene) = paint_busy(&view, STAGES[0]);
    assert!(scene.layers().all(|layer| layer.role != Role::Bad));
    assert!(scene.labels().all(|(label, text)| label.role != Role::Bad && !text.starts_with("Still")));
    for seed in 0..20 {
        let (_, scene) = paint_busy(&test_view(6, 1, 1, seed), STAGES[0]);
        assert!(scene.labels().any(|(_, text)| text == "Still assigned to ingester-0"), "{seed}");
        assert!(
            scene.labels().any(|(label, text)| label.role == Role::Bad && text.starts_with("down")),
            "{seed}"
        );
    }
}

#[test]
fn ingesters_never_overlap_each_other_or_the_band() {
    for count in [3, 6, 7, 30, 31, 100, 300, 1000] {
        for (width, height) in SIZES {
            let layout = layout_of(&test_view(count, 3, 0, 1), width, height);
            for (index, disc) in layout.discs.iter().enumerate() {
                let nearest_distance =
                    layout.discs[..index].iter().map(|other| other.distance(*disc)).fold(f64::MAX, f64::min);
                // A thousand dots on a small canvas may touch, but must not coincide.
                let min_distance = if count > 300 { 0.0 } else { layout.disc * 1.6 };
                assert!(
                    nearest_distance > min_distance,
                    "{count} ingesters, {width} by {height}: {nearest_distance} between two of {}",
                    layout.disc
                );
                let outer_radius = layout.disc
                    + if layout.scale == DetailLevel::Few && width > 300.0 {
                        layout.rim_margin()
                    } else {
                        0.0
                    };
                assert!(
                    disc.distance(layout.center) + outer_radius < layout.inner_radius(),
                    "{count}: one lies on the band"
                );
            }
        }
    }
}

/// The colours of the band's slices, excluding the raised parts.
fn band_colours(view: &RingView) -> Vec<Role> {
    let viewport = Rect::new(Point::default(), 700.0, 600.0);
    let mut scene = Scene::default();
    let layout = paint(view, (&[], TIMING), RingInteraction::default(), viewport, None, &mut scene);
    let is_band = |layer: &&Layer| layer.style == Style::Stroke(layout.band) && layer.role != Role::Line;
    let mut colours: Vec<_> = scene.layers().filter(is_band).map(|layer| layer.role).collect();
    colours.sort();
    colours
}

#[test]
fn a_join_keeps_existing_colours_and_raises_only_the_new_slices() {
    let view = test_view(6, 1, 0, 3);
    let colours_before = band_colours(&view);
    // The new ingester sorts into the middle, as happens when names contain zones.
    let mut view = test_view(7, 1, 0, 3);
    view.colours = vec![0, 1, 2, 6, 3, 4, 5];
    view.newcomers = vec![Newcomer { place: 3, stands_out: 1.0 }];
    let colours_after = band_colours(&view);
    assert_eq!(
        colours_after.iter().filter(|role| **role != Role::owner(6)).copied().collect::<Vec<_>>(),
        colours_before
    );
    assert_eq!(colours_after.len(), 7);
    assert!(layout_of(&view, 700.0, 600.0).rise > 0.0);
}

#[test]
fn hit_testing_matches_the_layout() {
    let view = test_view(6, 1, 0, 2);
    let layout = layout_of(&view, 560.0, 520.0);
    for (index, disc) in layout.discs.iter().enumerate() {
        assert_eq!(layout.hit_test(&view, *disc, 0.0), Some(RingTarget::Ingester(index as u32)));
    }
    assert_eq!(layout.hit_test(&view, layout.center, 0.0), None);
    let point_on_band = layout.point_at_key(1 << 30, layout.radius - layout.band / 2.0);
    let Some(RingTarget::Key(key)) = layout.hit_test(&view, point_on_band, 0.0) else { panic!("no key") };
    assert!(key.abs_diff(1 << 30) < 1 << 12, "{key}");
}

#[test]
fn no_running_ingester_is_grey_and_each_zone_has_its_own_hue() {
    for count in [3, 6, 7, 12, 30, 100, 1000] {
        let shades = test_view(count, 1, 0, 1).shades();
        assert!(shades.iter().all(|shade| matches!(shade.role, Role::Owner { .. })), "{count}");
        let view = test_view(count, 3, 0, 1);
        for (ingester, shade) in view.ingesters.iter().zip(view.shades()) {
            assert_eq!(shade.role, Role::owner(u32::from(ingester.zone) - 1), "{count}");
        }
    }
}

#[test]
fn the_area_between_two_ingesters_of_a_zone_belongs_to_that_zone() {
    let view = test_view(12, 3, 0, 1);
    let layout = layout_of(&view, 874.0, 660.0);
    let between = |a: usize, b: usize| {
        let (a, b) = (layout.discs[a], layout.discs[b]);
        layout.hit_test(&view, Point::new((a.x + b.x) / 2.0, (a.y + b.y) / 2.0), 0.0)
    };
    assert_eq!([between(0, 1), between(6, 7)], [Some(RingTarget::Zone(1)), Some(RingTarget::Zone(2))]);
    assert_eq!(between(3, 4), None);
}

#[test]
fn the_count_of_a_followed_heartbeat_is_drawn_at_every_size() {
    for count in [3, 30, 100, 1000] {
        let mut view = test_view(count, 3, 0, 1);
        let heard = (0..count).map(|index| index < 2).collect();
        let since = Some(Duration::from_millis(800));
        view.followed = Some(FollowedHeartbeat { of: 0, since, heard, is_over: false, ways: Vec::new() });
        for (width, height) in SIZES {
            let (viewport, mut scene) = (Rect::new(Point::default(), width, height), Scene::default());
            paint(&view, (&[], TIMING), RingInteraction::default(), viewport, None, &mut scene);
            assert!(scene.labels().any(|(_, text)| text == "of"), "{count} ingesters, {width} by {height}");
        }
    }
}

#[test]
fn finds_the_common_prefix_of_the_names() {
    assert_eq!(test_view(12, 1, 0, 0).common_name_prefix(), "ingester-");
    assert_eq!(RingView::default().common_name_prefix(), "");
}

#[test]
fn only_a_line_through_the_ring_cuts_it() {
    let view = test_view(6, 1, 0, 1);
    let layout = layout_of(&view, 1040.0, 600.0);
    let Point { x, y } = layout.center;
    let drag_line = |from_y_offset: f64, to_y_offset: f64| {
        (Point::new(x - layout.radius, y + from_y_offset), Point::new(x + 40.0, y + to_y_offset))
    };
    let (from, to) = drag_line(10.0, 10.0);
    let RingCut { near, beyond: far, ends } = layout.cut(from, to).unwrap();
    let is_below = |index: &u32| layout.discs[*index as usize].y > y + 10.0;
    assert!(far.iter().all(is_below) && !near.iter().any(is_below), "{near:?} {far:?}");
    assert_eq!(near.len() + far.len(), 6);
    for end in [ends.0, ends.1] {
        assert!((end.distance(layout.center) - layout.radius).abs() < 1e-6, "{end:?}");
    }
    let (from, to) = drag_line(layout.radius, layout.radius);
    assert_eq!(layout.cut(from, to), None, "all are above it");
    assert_eq!(layout.cut(from, Point::new(from.x + 9.0, from.y)), None, "it has only begun");
}
