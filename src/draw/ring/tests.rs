use std::sync::Arc;
use std::time::Duration;

use super::occupancy::Callout;
use super::*;
use crate::base::prng::Prng;
use crate::base::time::Instant;
use crate::draw::scene::Layer;
use crate::dskit::ring::InstanceState;

const FLIGHT: Flight = Flight { now: Instant::START, least: Duration::from_millis(320) };

/// A cluster of so many ingesters in so many zones, with a stream on its way; `dead` of them are gone.
fn cluster(count: usize, zones: usize, dead: usize, seed: u64) -> RingView {
    let mut prng = Prng::stream(seed, "pictures", count as u64);
    let ingester = |place: usize| {
        let is_dead = place < dead;
        let silent = Duration::from_secs(if is_dead { 70 * (place as u64 % 2) + 20 } else { 3 });
        let left = (1.0 - silent.as_secs_f64() / 60.0).max(0.0);
        Ingester {
            name: format!("ingester-{place}").into(),
            zone: (place * zones / count) as u16 + 1,
            process: if is_dead { ProcessState::Down } else { ProcessState::Up },
            entry: Some(RingEntry { state: InstanceState::Active, silent, left }),
        }
    };
    let mut tokens =
        Vec::from_iter((0..count as u32 * 16).map(|number| (prng.next_u64() as u32, number % count as u32)));
    tokens.sort_unstable();
    let key = prng.next_u64() as u32;
    let mut copies: Vec<(u32, bool)> = Vec::new();
    let from = tokens.partition_point(|(token, _)| *token <= key);
    for (_, owner) in tokens.iter().cycle().skip(from).take(tokens.len()) {
        if copies.len() < 3.min(count) && !copies.iter().any(|(known, _)| known == owner) {
            copies.push((*owner, *owner as usize >= dead));
        }
    }
    RingView {
        ingesters: (0..count).map(ingester).collect(),
        zones: ["", "zone-a", "zone-b", "zone-c"].map(Arc::from).to_vec(),
        tokens: tokens.into(),
        stream: Some(Stream { labels: "{app=\"api\"}".into(), key, copies }),
        others: vec![("distributor".into(), 2), ("querier".into(), 2)],
        ..RingView::default()
    }
}

/// Draws it, and answers what stands where.
fn drawn(view: &RingView, width: f64, height: f64, selected: Option<u32>) -> (Layout, Space) {
    let frame = Area::new(Point::new(0.0, 0.0), width, height);
    let mut layout = Layout::new(view, frame);
    let mut space = Space::new(&layout, frame);
    let attention = Attention { selected, ..Attention::default() };
    fill(view, (&[], FLIGHT), attention, &mut layout, &mut space, &mut Scene::default());
    (layout, space)
}

const SIZES: [(f64, f64); 4] = [(1040.0, 600.0), (560.0, 520.0), (350.0, 330.0), (280.0, 240.0)];

#[test]
fn no_text_lies_on_anything_and_no_line_runs_through_an_ingester() {
    for count in [3, 4, 5, 6, 7, 12, 24, 30, 31, 60, 100, 200, 300] {
        for (number, (width, height)) in SIZES.into_iter().enumerate() {
            for (zones, dead, selected) in [(1, 0, None), (3, 1, Some(2)), (3, 2, None)] {
                let seed = (number + dead) as u64;
                let view = cluster(count, zones, dead, seed);
                let (layout, space) = drawn(&view, width, height, selected);
                let case = format!(
                    "{count} ingesters, {zones} zones, {dead} dead, {width} by {height}, seed {seed}"
                );
                for (place, text) in space.texts.iter().enumerate() {
                    let is_on =
                        text.from.x >= 0.0 && text.from.y >= 0.0 && text.to.x <= width && text.to.y <= height;
                    assert!(is_on, "{case}: a text leaves the picture: {text:?}");
                    assert!(
                        !space.texts[..place].iter().any(|other| other.meets(text)),
                        "{case}: two texts meet"
                    );
                    let on_disc = layout.discs.iter().any(|disc| text.distance(*disc) < layout.disc);
                    assert!(!on_disc, "{case}: a text lies on an ingester");
                    let on_line = space.lines.iter().flatten().any(|point| text.distance(*point) <= 0.0);
                    assert!(!on_line, "{case}: a text lies on a line");
                }
                for (line, (owner, _)) in space.lines.iter().zip(&view.stream.as_ref().unwrap().copies) {
                    let others =
                        layout.discs.iter().enumerate().filter(|(place, _)| *place != *owner as usize);
                    let mut others = others.map(|(_, disc)| disc);
                    let crosses =
                        others.any(|disc| line.iter().any(|point| point.distance(*disc) < layout.disc));
                    assert!(!crosses, "{case}: a line runs through an ingester");
                }
            }
        }
    }
}

#[test]
fn ingesters_never_lie_on_each_other_or_on_the_band() {
    for count in [3, 6, 7, 30, 31, 100, 300, 1000] {
        for (width, height) in SIZES {
            let (layout, _) = drawn(&cluster(count, 3, 0, 1), width, height, None);
            for (place, disc) in layout.discs.iter().enumerate() {
                let nearest =
                    layout.discs[..place].iter().map(|other| other.distance(*disc)).fold(f64::MAX, f64::min);
                // A thousand dots on a small canvas touch, and do not hide each other.
                let least = if count > 300 { 0.0 } else { layout.disc * 1.6 };
                assert!(
                    nearest > least,
                    "{count} ingesters, {width} by {height}: {nearest} between two of {}",
                    layout.disc
                );
                let reach = layout.disc
                    + if layout.scale == Scale::Few && width > 300.0 { layout.rim() } else { 0.0 };
                assert!(
                    disc.distance(layout.center) + reach < layout.inner(),
                    "{count}: one lies on the band"
                );
            }
        }
    }
}

/// What is drawn for somebody's name: the text, and the line to the disc. How far it is from another disc's rim.
fn distance(callout: &Callout, layout: &Layout, place: usize) -> f64 {
    let disc = layout.discs[place];
    let line = callout.line.iter().map(|point| point.distance(disc));
    line.fold(callout.area.distance(disc), f64::min) - layout.disc - layout.rim()
}

#[test]
fn a_name_is_nearer_to_its_own_disc_than_to_any_other_and_lies_on_nothing() {
    let mut prng = Prng::stream(7, "names", 0);
    let mut below = |limit: u64| prng.below(limit);
    let mut named = 0;
    for layouts in 0..600 {
        let (count, zones) = (2 + below(29) as usize, 1 + below(3) as usize);
        let (width, height) = (320.0 + below(1081) as f64, 320.0 + below(581) as f64);
        let mut view = cluster(count, zones.min(count), 0, layouts);
        for _ in 0..=below(4) {
            let dead = &mut view.ingesters[below(count as u64) as usize];
            let silent = Duration::from_secs(below(90));
            dead.process = ProcessState::Down;
            let left = (1.0 - silent.as_secs_f64() / 60.0).max(0.0);
            dead.entry = Some(RingEntry { state: InstanceState::Active, silent, left });
        }
        let selected = (below(2) == 0).then(|| below(count as u64) as u32);
        let (layout, space) = drawn(&view, width, height, selected);
        let case = format!("layout {layouts}: {count} ingesters, {zones} zones, {width} by {height}");
        for callout in &space.callouts {
            let Callout { place, area, line } = callout;
            let own = distance(callout, &layout, *place);
            assert!(own <= labels::NEAR, "{case}: {own} from its disc");
            for other in (0..count).filter(|other| other != place) {
                let far = distance(callout, &layout, other);
                assert!(far > own, "{case}: {place} is named {far} from {other}, and {own} from itself");
                let is_meant =
                    line.is_empty() || area.distance(layout.discs[other]) > layout.disc + labels::NEAR;
                assert!(is_meant, "{case}: the name of {place} stands beside {other}");
            }
            let on_disc = layout.discs.iter().any(|disc| area.distance(*disc) < layout.disc + layout.rim());
            assert!(!on_disc, "{case}: the name of {place} lies on an ingester");
            let texts = space.texts.iter().filter(|text| *text != area);
            assert_eq!(texts.filter(|text| text.meets(area)).count(), 0, "{case}: two texts meet");
            let corners =
                [area.from, Point::new(area.to.x, area.from.y), area.to, Point::new(area.from.x, area.to.y)];
            let is_inside = corners.iter().all(|corner| corner.distance(layout.center) < layout.inner());
            let is_outside = area.distance(layout.center) > layout.radius;
            assert!(is_inside || is_outside, "{case}: the name of {place} lies on the band");
        }
        named += space.callouts.len();
    }
    assert!(named > 600, "only {named} names in 600 pictures");
}

#[test]
fn who_is_in_trouble_is_named_nearly_always() {
    let is_named = |seed: &u64| !drawn(&cluster(6, 1, 1, *seed), 560.0, 520.0, None).1.callouts.is_empty();
    let named = (0..40).filter(is_named).count();
    assert!(named >= 36, "in {named} of 40 pictures");
}

/// The colours of the band's slices, without those that stand out.
fn colours(view: &RingView) -> Vec<Role> {
    let frame = Area::new(Point::default(), 700.0, 600.0);
    let mut scene = Scene::default();
    let layout = paint(view, (&[], FLIGHT), Attention::default(), frame, None, &mut scene);
    let is_band = |layer: &&Layer| layer.style == Style::Stroke(layout.band) && layer.role != Role::Line;
    scene.layers().filter(is_band).map(|layer| layer.role).collect()
}

#[test]
fn when_another_joins_all_keep_their_colours_and_only_its_own_slices_stand_out() {
    let view = cluster(6, 1, 0, 3);
    let before = colours(&view);
    // It comes in the middle, as where names have zones.
    let mut view = cluster(7, 1, 0, 3);
    view.colours = vec![0, 1, 2, 6, 3, 4, 5];
    view.newcomers = vec![Newcomer { place: 3, stands_out: 1.0 }];
    let after = colours(&view);
    assert_eq!(after.iter().filter(|role| **role != Role::owner(6)).copied().collect::<Vec<_>>(), before);
    assert_eq!(after.len(), 7);
    assert!(drawn(&view, 700.0, 600.0, None).0.rise > 0.0);
}

#[test]
fn what_is_pointed_at_is_what_is_drawn_there() {
    let view = cluster(6, 1, 0, 2);
    let (layout, _) = drawn(&view, 560.0, 520.0, None);
    for (place, disc) in layout.discs.iter().enumerate() {
        assert_eq!(layout.hit(&view, *disc, 0.0), Some(Target::Ingester(place as u32)));
    }
    assert_eq!(layout.hit(&view, layout.center, 0.0), None);
    let on_band = layout.at_key(1 << 30, layout.radius - layout.band / 2.0);
    let Some(Target::Key(key)) = layout.hit(&view, on_band, 0.0) else { panic!("no key") };
    assert!(key.abs_diff(1 << 30) < 1 << 12, "{key}");
}

#[test]
fn what_all_names_share_is_said_once() {
    assert_eq!(cluster(12, 1, 0, 0).common_name(), "ingester-");
    assert_eq!(RingView::default().common_name(), "");
}

#[test]
fn a_line_through_the_ring_parts_those_on_its_sides_and_a_line_beside_it_nobody() {
    let view = cluster(6, 1, 0, 1);
    let layout = drawn(&view, 1040.0, 600.0, None).0;
    let Point { x, y } = layout.center;
    let line = |from: f64, to: f64| (Point::new(x - layout.radius, y + from), Point::new(x + 40.0, y + to));
    let (from, to) = line(10.0, 10.0);
    let Cut { near, beyond, ends } = layout.cut(from, to).unwrap();
    let is_below = |place: &u32| layout.discs[*place as usize].y > y + 10.0;
    assert!(beyond.iter().all(is_below) && !near.iter().any(is_below), "{near:?} {beyond:?}");
    assert_eq!(near.len() + beyond.len(), 6);
    for end in [ends.0, ends.1] {
        assert!((end.distance(layout.center) - layout.radius).abs() < 1e-6, "{end:?}");
    }
    let (from, to) = line(layout.radius, layout.radius);
    assert_eq!(layout.cut(from, to), None, "all are above it");
    assert_eq!(layout.cut(from, Point::new(from.x + 9.0, from.y)), None, "it has only begun");
}
