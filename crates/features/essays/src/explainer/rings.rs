//! The explainers that have a ring.

use std::collections::BTreeSet;
use std::sync::Arc;

use ringside_draw::geometry::{Point, Size};
use ringside_draw::palette::Role;
use ringside_draw::ring::{
    Assignment, IngesterView, Overlays, Rect, RingEntry, RingLayout, RingPainter, RingView, StreamCloud,
    StreamInteraction, TracedStream, Tracks, Walk,
};
use ringside_draw::scene::{Anchor, Scene, Style};
use ringside_draw::snapshot::ProcessState;
use ringside_draw::svg::{SvgColours, render_svg};
use ringside_engine::base::text::{format_count, format_list, plural};
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::{
    Desc, InstanceDesc, InstanceState, Operation, RandomTokenGenerator, Ring, RingConfig,
};
use ringside_engine::loki::service::{Availability, RequestPrediction, predict_push, predict_query};
use ringside_engine::loki::trace::trace_key;
use ringside_simulator::run::ownership::{STREAM_COUNT, stream_keys};
use xxhash_rust::xxh64::xxh64;

use super::settings::Settings;
use super::{Explanation, RingTargets, describe_moves, ingester_name};

const NOW_SECS: i64 = 3_600;
/// The first is the empty name, as in every [`RingView`].
const ZONES: [&str; 4] = ["", "zone-a", "zone-b", "zone-c"];

/// A ring and its diagram. An ingester has the same index in both, because their names have one digit.
struct Diagram<'s> {
    settings: &'s Settings,
    ring: Ring,
    view: RingView,
    overlays: Overlays,
    size: Size,
    scene: Scene,
}

pub(super) fn now() -> WallTime {
    WallTime::from_unix_secs(NOW_SECS)
}

fn zone_of(ingester: usize, settings: &Settings) -> usize {
    if settings.has_zones { 1 + ingester * (ZONES.len() - 1) / settings.ingester_count } else { 0 }
}

/// A ring of `ingester_count` ingesters. Each keeps its tokens when there are more ingesters or more tokens.
pub(super) fn build_ring(settings: &Settings, ingester_count: usize) -> Ring {
    let entry = |index: usize| {
        // Go's generator gives related numbers for neighbouring seeds.
        let seed = xxh64(&[index as u8], settings.seed as u64);
        let mut generator = RandomTokenGenerator::new(seed as i64);
        let instance = InstanceDesc {
            zone: ZONES[zone_of(index, settings)].into(),
            state: InstanceState::Active,
            timestamp: if settings.dead.contains(&index) { 0 } else { NOW_SECS },
            tokens: generator.generate_tokens(settings.tokens_per_ingester, &BTreeSet::new()),
            ..InstanceDesc::default()
        };
        (Arc::from(ingester_name(index)), instance)
    };
    let config = RingConfig {
        replication_factor: settings.replication_factor,
        zone_awareness_enabled: settings.is_zone_aware,
        ..RingConfig::default()
    };
    Ring::new(&Desc::from_iter((0..ingester_count).map(entry)), config)
}

fn push(ring: &Ring, key: u32) -> RequestPrediction {
    predict_push(ring, key, now(), |_| true)
}

impl<'s> Diagram<'s> {
    fn new(settings: &'s Settings, width: f64) -> Self {
        let ring = build_ring(settings, settings.ingester_count);
        let ingester = |index: usize| IngesterView {
            name: ingester_name(index).into(),
            zone: zone_of(index, settings) as u16,
            process: if settings.dead.contains(&index) { ProcessState::Down } else { ProcessState::Up },
            entry: Some(RingEntry::new(&ring, index as u32, now())),
        };
        let mut view = RingView {
            ingesters: (0..settings.ingester_count).map(ingester).collect(),
            zones: ZONES.map(Arc::from).into(),
            ..RingView::default()
        };
        view.set_tokens(ring.topology(), &(0..settings.ingester_count as u32).collect::<Vec<_>>());
        let size = Size { width, height: width.min(420.0) };
        Self {
            settings,
            ring,
            view,
            overlays: Overlays { is_bare: true, ..Overlays::default() },
            size,
            scene: Scene::default(),
        }
    }

    /// Adds the stream and its walk, and returns what becomes of its pushes.
    fn trace(&mut self) -> RequestPrediction {
        /// The room for the labels above a narrow ring, and for the strip below it.
        const EXTRA_HEIGHT: f64 = 134.0;

        let key = self.settings.key();
        let trace = trace_key(&self.ring, key, Operation::WRITE_NO_EXTEND, now());
        let copies =
            self.overlays.walk.insert(Walk::new(&self.ring, &trace, |index| index, |_| true)).copies();
        let labels =
            self.settings.position.map_or_else(|| self.settings.labels.to_string(), |_| String::new());
        self.view.stream = Some(TracedStream { labels: labels.into(), key, copies });
        self.size.height =
            (self.size.width + EXTRA_HEIGHT).min(if self.size.width < 580.0 { 700.0 } else { 500.0 });
        push(&self.ring, key)
    }

    fn paint_in(&mut self, viewport: Rect) -> RingLayout {
        let stream = StreamInteraction { is_held: false, elapsed: self.settings.elapsed };
        let painter = RingPainter { stream, ..RingPainter::new(&self.view, &self.overlays) };
        painter.paint(viewport, None, &mut self.scene).layout
    }

    fn paint(&mut self) -> RingLayout {
        self.paint_in(Rect::new(Point::default(), self.size.width, self.size.height))
    }

    fn explanation(&self, layout: RingLayout, caption: String) -> Explanation {
        let stop_count = self.overlays.walk.as_ref().map_or(0, |walk| walk.stops.len() as u32);
        let targets = RingTargets {
            center: layout.center,
            disc_radius: layout.disc,
            stream: self.view.stream.as_ref().map(|stream| (stream.key, layout.stream_handle(stream.key))),
            is_walking: self.settings.elapsed.is_some_and(|elapsed| elapsed < Walk::STOP_TIME * stop_count),
            discs: layout.discs,
        };
        let svg = render_svg(&self.scene, self.size, &caption, SvgColours::OfPage);
        Explanation { svg, caption, ring: Some(targets), ..Explanation::default() }
    }
}

fn replica_names(prediction: &RequestPrediction) -> String {
    let names = prediction.ingesters.iter().map(|(index, _)| ingester_name(*index as usize));
    format_list(&names.collect::<Vec<_>>())
}

pub(super) fn growth(settings: &Settings, width: f64) -> Explanation {
    let mut diagram = Diagram::new(settings, width);
    let old_ring = settings.changed_from().map(|count| build_ring(settings, count));
    let owner_of = |ring: &Ring, key| push(ring, key).ingesters.first().map_or(0, |(owner, _)| *owner);
    let assign = |key| {
        let owner = owner_of(&diagram.ring, key);
        Assignment {
            key,
            owner,
            has_moved: old_ring.as_ref().is_some_and(|ring| owner_of(ring, key) != owner),
        }
    };
    let on_ring: Vec<_> = stream_keys().map(assign).collect();
    let moved_count = on_ring.iter().filter(|stream| stream.has_moved).count();
    diagram.overlays.cloud =
        Some(StreamCloud { on_ring, has_changed: old_ring.is_some(), ..StreamCloud::default() });
    diagram.size.height += 32.0;
    let caption = match settings.changed_from() {
        Some(from) => describe_moves(from, settings.ingester_count, moved_count, STREAM_COUNT),
        None => format!("The same {STREAM_COUNT} streams, each at its hash and in its owner’s colour."),
    };
    let layout = diagram.paint();
    Explanation { answer: moved_count.to_string(), ..diagram.explanation(layout, caption) }
}

pub(super) fn shares(settings: &Settings, width: f64) -> Explanation {
    const ROW_HEIGHT: f64 = 26.0;

    let mut diagram = Diagram::new(settings, width);
    let shares = diagram.view.ownership_fractions();
    let bars_height = ROW_HEIGHT * (shares.len() + 1) as f64;
    let (ring_area, bars_area) = if width >= 560.0 {
        diagram.size.height = 360.0;
        let top_left = Point::new(380.0, (360.0 - bars_height) / 2.0);
        (Rect::new(Point::default(), 360.0, 360.0), Rect::new(top_left, width - 380.0, bars_height))
    } else {
        diagram.size.height = 280.0 + bars_height;
        (Rect::new(Point::default(), width, 280.0), Rect::new(Point::new(0.0, 280.0), width, bars_height))
    };
    let layout = diagram.paint_in(ring_area);
    paint_bars(&shares, bars_area, &mut diagram.scene);
    let percent =
        |pick: fn(f64, f64) -> f64| (shares.iter().copied().reduce(pick).unwrap_or(0.0) * 100.0).round();
    let smallest = match percent(f64::min) {
        0.0 => "less than 1".to_owned(),
        percent => percent.to_string(),
    };
    let caption = format!(
        "With {} each, the largest share of the ring is {}\u{202f}% and the smallest {smallest}\u{202f}%.",
        plural(settings.tokens_per_ingester as u64, "token"),
        percent(f64::max)
    );
    diagram.explanation(layout, caption)
}

/// Draws a bar for each ingester’s share of the ring, and a line where an even share would end.
fn paint_bars(shares: &[f64], area: Rect, scene: &mut Scene) {
    /// The share that fills the width.
    const FULL_SHARE: f64 = 0.6;
    const NAME_WIDTH: f64 = 86.0;
    const VALUE_WIDTH: f64 = 44.0;

    let (left, row_height) = (area.from.x + NAME_WIDTH, area.height() / (shares.len() + 1) as f64);
    let length = |share: f64| (share / FULL_SHARE).min(1.0) * (area.width() - NAME_WIDTH - VALUE_WIDTH);
    let even_x = left + length(1.0 / shares.len() as f64);
    let line_top = Point::new(even_x, area.from.y + row_height - 4.0);
    scene.add_layer(Role::InkSoft, Style::Dashed(1.0)).line(line_top, Point::new(even_x, area.to.y));
    let title_at = Point::new(even_x, area.from.y + 12.0);
    scene.add_text(title_at, Role::InkSoft, Anchor::Middle, "an even share").size = 13.0;
    for (index, share) in shares.iter().enumerate() {
        let y = area.from.y + (index as f64 + 1.5) * row_height;
        let bar = scene.add_layer(Role::owner(index as u32), Style::Fill);
        bar.rect(Point::new(left, y - 7.0), length(*share).max(1.5), 14.0);
        let (name, name_at) = (ingester_name(index), Point::new(left - 8.0, y));
        scene.add_text(name_at, Role::InkSoft, Anchor::End, &name).size = 13.0;
        let value_at = Point::new((left + length(*share)).max(even_x) + 6.0, y);
        let percent = (share * 100.0).round();
        scene.add_label(value_at, Role::Ink, Anchor::Start, format_args!("{percent}\u{202f}%")).size = 13.0;
    }
}

pub(super) fn walk(settings: &Settings, width: f64) -> Explanation {
    let mut diagram = Diagram::new(settings, width);
    let prediction = diagram.trace();
    let (place, names) = (format_count(settings.key().into()), replica_names(&prediction));
    let caption =
        match (settings.replication_factor, diagram.overlays.walk.as_ref().and_then(Walk::describe_skips)) {
            (1, _) => format!("The stream is at {place}. The next token clockwise belongs to {names}."),
            (_, None) => format!("Copies go to {names}."),
            (_, Some(skips)) => format!("Copies go to {names}. {skips}"),
        };
    let layout = diagram.paint();
    if settings.tokens_per_ingester == 1 {
        paint_origin(&layout, &mut diagram.scene);
    }
    diagram.explanation(layout, caption)
}

/// The ring as My cluster draws it, with a track for each ingester.
pub(super) fn tracks(settings: &Settings, width: f64) -> Explanation {
    let mut diagram = Diagram::new(settings, width);
    let places = (0..settings.ingester_count as u32).collect();
    diagram.overlays.tracks = Some(Arc::new(Tracks::new(Arc::new(diagram.ring.clone()), places)));
    let names = replica_names(&diagram.trace());

    let layout = diagram.paint();
    diagram.size.height += paint_track_key(diagram.size, &mut diagram.scene);
    diagram.explanation(layout, format!("At the pin, the tracks of {names} are in full colour."))
}

/// Explains the two shades of a track, below a diagram of that size. Returns the height that this takes.
fn paint_track_key(size: Size, scene: &mut Scene) -> f64 {
    let (left, y) = (size.width / 2.0 - 130.0, size.height + 14.0);
    for (x, opacity, text) in [(left, 1.0, "keeps a copy"), (left + 130.0, 0.4, "keeps no copy")] {
        scene.add_layer(Role::owner(0), Style::Fill).with_opacity(opacity).rect(
            Point::new(x, y - 4.0),
            24.0,
            8.0,
        );
        scene.add_text(Point::new(x + 30.0, y), Role::Ink, Anchor::Start, text).size = 13.0;
    }
    26.0
}

/// Marks where the range of hashes ends and begins again.
fn paint_origin(layout: &RingLayout, scene: &mut Scene) {
    let Point { x, y } = layout.center;
    let (outer, inner) = (y - layout.radius, y - layout.radius + layout.band);
    scene
        .add_layer(Role::Ink, Style::Stroke(1.5))
        .line(Point::new(x, outer - 3.0), Point::new(x, inner + 5.0));
    scene.add_text(Point::new(x, inner + 15.0), Role::InkSoft, Anchor::Middle, "0").size = 13.0;
}

pub(super) fn zones(settings: &Settings, width: f64) -> Explanation {
    let mut diagram = Diagram::new(settings, width);
    let shared_zone = |prediction: &RequestPrediction| {
        let zones: Vec<_> =
            prediction.ingesters.iter().map(|(index, _)| zone_of(*index as usize, settings)).collect();
        zones.iter().copied().find(|zone| zones.iter().filter(|other| *other == zone).count() > 1)
    };
    let this_stream = match shared_zone(&diagram.trace()) {
        Some(zone) => format!("This stream has two copies in {}.", ZONES[zone]),
        None => "This stream has one copy in each zone.".to_owned(),
    };
    let exposed_count = stream_keys().filter(|key| shared_zone(&push(&diagram.ring, *key)).is_some()).count();
    let caption = match exposed_count {
        0 => format!("{this_stream} So do all {STREAM_COUNT} streams."),
        _ => format!(
            "{this_stream} In all, {exposed_count} of {STREAM_COUNT} streams have two copies in one zone."
        ),
    };
    let layout = diagram.paint();
    Explanation { answer: exposed_count.to_string(), ..diagram.explanation(layout, caption) }
}

pub(super) fn pushes(settings: &Settings, width: f64) -> Explanation {
    let mut diagram = Diagram::new(settings, width);
    let prediction = diagram.trace();
    let has_failures = prediction.service == Availability::Fails;
    let failing_keys = stream_keys().filter(|key| push(&diagram.ring, *key).service == Availability::Fails);
    let others = match failing_keys.count() {
        0 => String::new(),
        count => format!(" In all, pushes fail for {count} of {STREAM_COUNT} streams."),
    };
    let outcome = if has_failures { "fails" } else { "succeeds" };
    let caption =
        format!("{} can take this stream, so its push {outcome}.{others}", count_available(&prediction));
    let layout = diagram.paint();
    Explanation {
        has_failures,
        answer: prediction.service.to_string(),
        ..diagram.explanation(layout, caption)
    }
}

pub(super) fn queries(settings: &Settings, width: f64) -> Explanation {
    let mut diagram = Diagram::new(settings, width);
    let prediction = predict_query(&diagram.ring, now(), |_| true);
    let has_failures = prediction.service == Availability::Fails;
    let layout = diagram.paint();
    let hub_radius = (layout.radius * 0.17).max(22.0);
    for (index, disc) in layout.discs.iter().enumerate() {
        let along =
            |distance: f64| layout.center.lerp(*disc, distance / layout.center.distance(*disc).max(1.0));
        let is_dead = settings.dead.contains(&index);
        let (role, style) =
            if is_dead { (Role::Bad, Style::Dashed(1.5)) } else { (Role::Ink, Style::Stroke(1.3)) };
        let end = along(layout.center.distance(*disc) - layout.disc - 9.0);
        diagram.scene.add_layer(role, style).line(along(hub_radius), end);
    }
    let role = if has_failures { Role::Bad } else { Role::Ink };
    diagram.scene.add_layer(role, Style::Stroke(1.5)).disc(layout.center, hub_radius);
    let label = diagram.scene.add_text(layout.center, role, Anchor::Middle, "query");
    (label.size, label.strong) = (hub_radius * 0.52, true);
    let caption = match &prediction.error {
        Some(error) => format!(
            "{} can answer. Every query for recent logs fails: “{error}”.",
            count_available(&prediction)
        ),
        None => format!("{} can answer, so the query succeeds.", count_available(&prediction)),
    };
    Explanation {
        has_failures,
        answer: prediction.service.to_string(),
        ..diagram.explanation(layout, caption)
    }
}

/// For example, `2 of 3 ingesters`.
fn count_available(prediction: &RequestPrediction) -> String {
    let available_count = prediction.ingesters.iter().filter(|(_, is_available)| *is_available).count();
    format!("{available_count} of {}", plural(prediction.ingesters.len() as u64, "ingester"))
}
