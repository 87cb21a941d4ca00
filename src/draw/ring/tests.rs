//! Tests of the ring diagram: layout, overlaps, colours, hit testing and cuts.

use std::sync::Arc;
use std::time::Duration;

use super::occupancy::Callout;
use super::*;
use crate::base::prng::Prng;
use crate::base::time::Instant;
use crate::draw::scene::Layer;
use crate::draw::snapshot::ProcessState;
use crate::dskit::ring::InstanceState;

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

/// Paints the view, and returns its layout and the occupied areas.
fn render(view: &RingView, width: f64, height: f64, selected: Option<u32>) -> (RingLayout, Occupancy) {
    let viewport = Rect::new(Point::new(0.0, 0.0), width, height);
    let overlays = Overlays::default();
    let interaction = RingInteraction { selected, ..RingInteraction::default() };
    let painter = RingPainter { timing: TIMING, interaction, ..RingPainter::new(view, &overlays) };
    let (layout, regions) = (painter.layout(viewport), painter.regions(viewport));
    let mut occupancy = Occupancy::new(&layout, regions.around_ring);
    let layout = painter.paint_layers(layout, &regions, &mut occupancy, &mut Scene::default()).layout;
    (layout, occupancy)
}

const SIZES: [(f64, f64); 4] = [(1040.0, 600.0), (560.0, 520.0), (350.0, 330.0), (280.0, 240.0)];

#[test]
fn no_text_overlaps_anything_and_no_line_crosses_an_ingester() {
    for count in [3, 4, 5, 6, 7, 12, 24, 30, 31, 60, 100, 200, 300] {
        for (size_index, (width, height)) in SIZES.into_iter().enumerate() {
            for (zone_count, dead_count, selected) in [(1, 0, None), (3, 1, Some(2)), (3, 2, None)] {
                let seed = (size_index + dead_count) as u64;
                let view = test_view(count, zone_count, dead_count, seed);
                let (layout, occupancy) = render(&view, width, height, selected);
                let case = format!(
                    "{count} ingesters, {zone_count} zones, {dead_count} dead, {width} by {height}, seed {seed}"
                );
                for (index, text) in occupancy.text_bounds.iter().enumerate() {
                    let is_on_canvas =
                        text.from.x >= 0.0 && text.from.y >= 0.0 && text.to.x <= width && text.to.y <= height;
                    assert!(is_on_canvas, "{case}: a text leaves the picture: {text:?}");
                    assert!(
                        !occupancy.text_bounds[..index].iter().any(|other| other.overlaps(text)),
                        "{case}: two texts meet"
                    );
                    let is_on_disc = layout.discs.iter().any(|disc| text.distance(*disc) < layout.disc);
                    assert!(!is_on_disc, "{case}: a text lies on an ingester");
                    let is_on_line =
                        occupancy.lines.iter().flatten().any(|point| text.distance(*point) <= 0.0);
                    assert!(!is_on_line, "{case}: a text lies on a line");
                }
                let has_lines = layout.scale == DetailLevel::Few && view.others.is_empty();
                let lines = occupancy.lines.iter().filter(|_| has_lines);
                for (line, (owner, _)) in lines.zip(&view.stream.as_ref().unwrap().copies) {
                    let others =
                        layout.discs.iter().enumerate().filter(|(index, _)| *index != *owner as usize);
                    let mut others = others.map(|(_, disc)| disc);
                    let crosses_disc =
                        others.any(|disc| line.iter().any(|point| point.distance(*disc) < layout.disc));
                    assert!(!crosses_disc, "{case}: a line runs through an ingester");
                }
            }
        }
    }
}

#[test]
fn ingesters_never_overlap_each_other_or_the_band() {
    for count in [3, 6, 7, 30, 31, 100, 300, 1000] {
        for (width, height) in SIZES {
            let (layout, _) = render(&test_view(count, 3, 0, 1), width, height, None);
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

/// The distance from a callout (its text and its leader line) to the rim of the disc at `index`.
fn distance_to_rim(callout: &Callout, layout: &RingLayout, index: usize) -> f64 {
    let disc = layout.discs[index];
    let line_distances = callout.leader_line.iter().map(|point| point.distance(disc));
    line_distances.fold(callout.bounds.distance(disc), f64::min) - layout.disc - layout.rim_margin()
}

#[test]
fn a_label_is_nearest_to_its_own_disc_and_overlaps_nothing() {
    let mut prng = Prng::stream(7, "names", 0);
    let mut random_below = |limit: u64| prng.below(limit);
    let mut label_count = 0;
    for seed in 0..600 {
        let (count, zone_count) = (2 + random_below(29) as usize, 1 + random_below(3) as usize);
        let (width, height) = (320.0 + random_below(1081) as f64, 320.0 + random_below(581) as f64);
        let mut view = test_view(count, zone_count.min(count), 0, seed);
        for _ in 0..=random_below(4) {
            let dead = &mut view.ingesters[random_below(count as u64) as usize];
            let heartbeat_age = Duration::from_secs(random_below(90));
            dead.process = ProcessState::Down;
            let remaining_fraction = (1.0 - heartbeat_age.as_secs_f64() / 60.0).max(0.0);
            dead.entry = Some(RingEntry {
                state: InstanceState::Active,
                silent: heartbeat_age,
                left: remaining_fraction,
            });
        }
        let selected = (random_below(2) == 0).then(|| random_below(count as u64) as u32);
        let (layout, occupancy) = render(&view, width, height, selected);
        let case = format!("layout {seed}: {count} ingesters, {zone_count} zones, {width} by {height}");
        for callout in &occupancy.callouts {
            let Callout { index, bounds, leader_line } = callout;
            let own_distance = distance_to_rim(callout, &layout, *index);
            assert!(own_distance <= labels::MAX_ADJACENT_DISTANCE, "{case}: {own_distance} from its disc");
            for other in (0..count).filter(|other| other != index) {
                let other_distance = distance_to_rim(callout, &layout, other);
                assert!(
                    other_distance > own_distance,
                    "{case}: {index} is named {other_distance} from {other}, and {own_distance} from itself"
                );
                let is_unambiguous = leader_line.is_empty()
                    || bounds.distance(layout.discs[other]) > layout.disc + labels::MAX_ADJACENT_DISTANCE;
                assert!(is_unambiguous, "{case}: the name of {index} stands beside {other}");
            }
            let is_on_disc =
                layout.discs.iter().any(|disc| bounds.distance(*disc) < layout.disc + layout.rim_margin());
            assert!(!is_on_disc, "{case}: the name of {index} lies on an ingester");
            let texts = occupancy.text_bounds.iter().filter(|text| *text != bounds);
            assert_eq!(texts.filter(|text| text.overlaps(bounds)).count(), 0, "{case}: two texts meet");
            let corners = [
                bounds.from,
                Point::new(bounds.to.x, bounds.from.y),
                bounds.to,
                Point::new(bounds.from.x, bounds.to.y),
            ];
            let is_inside =
                corners.iter().all(|corner| corner.distance(layout.center) < layout.inner_radius());
            let is_outside = bounds.distance(layout.center) > layout.radius;
            assert!(is_inside || is_outside, "{case}: the name of {index} lies on the band");
        }
        label_count += occupancy.callouts.len();
    }
    assert!(label_count > 600, "only {label_count} names in 600 pictures");
}

#[test]
fn a_failing_ingester_is_nearly_always_labelled() {
    let has_label =
        |seed: &u64| !render(&test_view(6, 1, 1, *seed), 560.0, 520.0, None).1.callouts.is_empty();
    let labelled_count = (0..40).filter(has_label).count();
    assert!(labelled_count >= 36, "in {labelled_count} of 40 pictures");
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
    assert!(render(&view, 700.0, 600.0, None).0.rise > 0.0);
}

#[test]
fn hit_testing_matches_the_layout() {
    let view = test_view(6, 1, 0, 2);
    let (layout, _) = render(&view, 560.0, 520.0, None);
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
    let (layout, _) = render(&view, 874.0, 660.0, None);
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
    let layout = render(&view, 1040.0, 600.0, None).0;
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
