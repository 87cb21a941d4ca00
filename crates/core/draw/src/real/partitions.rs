//! Diagram of the partition ring that Loki uses with Kafka. The band (the ring's thick outline) has a segment
//! for each partition, and the ingesters that read a partition are next to its segment, inside the ring.
//!
//! A partition has 512 tokens, so its real ranges would be too thin to see. All segments have the same size
//! instead, as partitions own nearly the same share of the keys.

use std::f64::consts::TAU;

use ringside_engine::base::text::{format_list, format_short_list, plural, short_names};
use ringside_engine::dskit::ring::{Partition, PartitionState};
use ringside_engine::loki::partitions::{IngesterRingAt, PartitionReader, is_queried, partition_readers};

use crate::geometry::{Point, Size};
use crate::palette::Role;
use crate::ring::{MAX_COLOURED, draw_arc, polar};
use crate::scene::{Anchor, Scene, Style};
use crate::text_width::{MIN_FONT_SIZE, font_size_in_disc, text_width};

/// Pixels between two segments of the band.
const SEGMENT_GAP: f64 = 3.0;
/// How far the marker of a traced stream extends beyond the band.
const STREAM_MARKER_LENGTH: f64 = 18.0;
/// The space around an owner's disc that is reserved for its red rim, in pixels.
const RIM_WIDTH: f64 = 4.0;

/// One partition's segment of the band.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Segment {
    id: i32,
    state: PartitionState,
    readers: Vec<PartitionReader>,
    /// Whether queries need this partition and none of its owners can answer.
    is_unreadable: bool,
}

/// The data shown in the partition diagram.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct PartitionsView {
    segments: Vec<Segment>,
    /// The labels of the traced stream, and the ID of its partition.
    traced_stream: Option<(String, i32)>,
}

impl PartitionsView {
    /// Builds the view from a partition ring's partitions. Without the ingester ring, the health of their
    /// owners is unknown.
    pub fn new(partitions: &[Partition], ingester_ring: Option<IngesterRingAt<'_>>) -> Self {
        let to_segment = |partition: &Partition| {
            let readers = partition_readers(partition, ingester_ring);
            let is_needed =
                ingester_ring.map_or(partition.is_active(), |(_, now)| is_queried(partition, now));
            let is_unreadable = is_needed && !readers.iter().any(PartitionReader::may_respond);
            Segment { id: partition.id, state: partition.state, readers, is_unreadable }
        };
        Self { segments: partitions.iter().map(to_segment).collect(), traced_stream: None }
    }

    /// Marks a stream and the partition that it is written to.
    pub fn set_traced_stream(&mut self, labels: &str, partition_id: i32) {
        self.traced_stream = Some((labels.to_owned(), partition_id));
    }

    /// Describes the diagram in one sentence.
    pub fn summary(&self) -> String {
        let unreadable = self.segments.iter().filter(|segment| segment.is_unreadable);
        let unreadable_ids: Vec<_> = unreadable.map(|segment| segment.id.to_string()).collect();
        let count_text = plural(self.segments.len() as u64, "partition");
        let mut readers = self.segments.iter().flat_map(|segment| &segment.readers);
        match unreadable_ids.len() {
            0 if self.segments.is_empty() => "There are no partitions.".to_owned(),
            0 if readers.any(|reader| reader.health.is_none()) => {
                format!("{count_text}. Each Active one has an owner.")
            }
            0 => format!("{count_text}. Each one that queries ask for has a healthy owner."),
            count => format!(
                "{count_text}. Queries fail: no healthy ingester reads {} {}.",
                if count == 1 { "partition" } else { "partitions" },
                format_short_list(&unreadable_ids, 5)
            ),
        }
    }

    /// A text alternative for the diagram, with a sentence for each partition.
    pub fn descriptions(&self) -> Vec<String> {
        let describe = |segment: &Segment| {
            let names: Vec<_> = segment.readers.iter().map(PartitionReader::to_string).collect();
            let owners_text = match names.len() {
                0 => "it has no owner".to_owned(),
                1 => format!("its owner is {}", names[0]),
                _ => format!("its owners are {}", format_list(&names)),
            };
            format!("Partition {} is {}; {owners_text}.", segment.id, segment.state)
        };
        let stream = self.traced_stream.as_ref();
        let stream_sentence =
            stream.map(|(labels, partition_id)| format!("{labels} goes to partition {partition_id}."));
        self.segments.iter().map(describe).chain(stream_sentence).collect()
    }

    /// Clears the scene and draws the diagram.
    pub fn paint(&self, size: Size, scene: &mut Scene) {
        scene.clear();
        scene.ground = Role::Ground;
        let layout = Layout::new(self.segments.len(), size);
        for (index, segment) in self.segments.iter().enumerate() {
            self.paint_segment(index, segment, &layout, scene);
        }
        self.paint_owners(&layout, scene);
        self.paint_center_text(&layout, scene);
    }

    /// A partition's colour. If there are more partitions than colours, all are grey.
    fn partition_colour(&self, index: usize) -> Role {
        if self.segments.len() <= MAX_COLOURED { Role::owner(index as u32) } else { Role::Mute }
    }

    fn paint_segment(&self, index: usize, segment: &Segment, layout: &Layout, scene: &mut Scene) {
        let (from, to) = layout.segment_angles(index);
        let band_radius = layout.radius - layout.band_width / 2.0;
        let role = self.partition_colour(index);
        let (role, style, opacity) = match segment.state {
            PartitionState::Active => (role, Style::Stroke(layout.band_width), 1.0),
            PartitionState::Pending => (role, Style::Dashed(layout.band_width), 0.6),
            PartitionState::Inactive | PartitionState::Deleted => {
                (role, Style::Stroke(layout.band_width), 0.28)
            }
            PartitionState::Unknown => (Role::Bad, Style::Dashed(layout.band_width), 0.28),
        };
        draw_arc(scene.add_layer(role, style).with_opacity(opacity), layout.center, band_radius, from, to);
        if segment.is_unreadable {
            for radius in [layout.radius + 1.0, layout.radius - layout.band_width - 1.0] {
                draw_arc(scene.add_layer(Role::Bad, Style::Stroke(3.0)), layout.center, radius, from, to);
            }
        }
        if self.traced_stream.as_ref().is_some_and(|(_, partition_id)| *partition_id == segment.id) {
            let point_at = |distance| polar(layout.center, layout.mid_angle(index), distance);
            scene
                .add_layer(Role::Ink, Style::Stroke(2.6))
                .line(point_at(layout.radius + STREAM_MARKER_LENGTH), point_at(layout.radius));
            scene.add_layer(Role::Ink, Style::Fill).disc(point_at(layout.radius + STREAM_MARKER_LENGTH), 5.0);
        }
        let (text, font_size) = (segment.id.to_string(), (layout.band_width * 0.6).min(16.0).round());
        if font_size >= MIN_FONT_SIZE && text_width(&text, font_size, true) < (to - from) * band_radius {
            let role = if segment.state == PartitionState::Active { role.text_role() } else { Role::Ink };
            let position = polar(layout.center, layout.mid_angle(index), band_radius);
            let label = scene.add_text(position, role, Anchor::Middle, &text);
            (label.size, label.strong) = (font_size, true);
        }
    }

    /// Draws owners that can answer as filled discs, and the others as empty discs with a red rim.
    fn paint_owners(&self, layout: &Layout, scene: &mut Scene) {
        let names: Vec<_> =
            self.segments.iter().flat_map(|segment| &segment.readers).map(|reader| &*reader.id).collect();
        let mut names = short_names(&names).into_iter();
        for (index, segment) in self.segments.iter().enumerate() {
            let role = self.partition_colour(index);
            for (owner_index, reader) in segment.readers.iter().enumerate() {
                let position = layout.owner_position(index, owner_index, segment.readers.len());
                let stroke = Style::Stroke((layout.disc_radius * 0.12).clamp(1.0, 2.5));
                let text_role = match reader.health {
                    Some(Ok(())) => {
                        scene.add_layer(role, Style::Fill).disc(position, layout.disc_radius);
                        role.text_role()
                    }
                    None => {
                        scene.add_layer(role, stroke).disc(position, layout.disc_radius - 1.0);
                        Role::Ink
                    }
                    Some(Err(_)) => {
                        scene
                            .add_layer(Role::Bad, stroke)
                            .disc(position, layout.disc_radius + RIM_WIDTH / 2.0);
                        Role::Bad
                    }
                };
                let name = names.next().unwrap_or_default();
                if let Some(font_size) = font_size_in_disc(name, layout.disc_radius) {
                    let label = scene.add_text(position, text_role, Anchor::Middle, name);
                    (label.size, label.strong) = (font_size, true);
                }
            }
        }
    }

    fn paint_center_text(&self, layout: &Layout, scene: &mut Scene) {
        const LINE_HEIGHT: f64 = 1.5;

        let unreadable_count = self.segments.iter().filter(|segment| segment.is_unreadable).count();
        let mut lines = vec![(plural(self.segments.len() as u64, "partition"), Role::Ink, false)];
        if unreadable_count > 0 {
            lines.push((format!("{unreadable_count} without a healthy reader"), Role::Bad, false));
        }
        if let Some((labels, partition_id)) = &self.traced_stream {
            lines.push((labels.clone(), Role::Ink, true));
            lines.push((format!("goes to partition {partition_id}"), Role::InkSoft, false));
        }
        let max_width = lines.iter().map(|(text, ..)| text_width(text, 1.0, false)).fold(1.0, f64::max);
        let max_owners = self.segments.iter().map(|segment| segment.readers.len()).max().unwrap_or(0);
        let font_size = (layout.free_radius(max_owners) * 1.8 / max_width).min(15.0).floor();
        if font_size < MIN_FONT_SIZE {
            return;
        }
        let top = layout.center.y - (lines.len() - 1) as f64 * font_size * LINE_HEIGHT / 2.0;
        for (index, (text, role, is_mono)) in lines.iter().enumerate() {
            let position = Point::new(layout.center.x, top + index as f64 * font_size * LINE_HEIGHT);
            let label = scene.add_text(position, *role, Anchor::Middle, text);
            (label.size, label.mono, label.strong) = (font_size, *is_mono, index == 0);
        }
    }
}

/// Positions and sizes, in pixels.
struct Layout {
    center: Point,
    /// The outer edge of the band.
    radius: f64,
    band_width: f64,
    /// The angle that each partition occupies.
    slot_angle: f64,
    /// Radius of the disc that represents an ingester.
    disc_radius: f64,
}

impl Layout {
    fn new(partition_count: usize, size: Size) -> Self {
        let radius = (size.width.min(size.height) / 2.0 - STREAM_MARKER_LENGTH - 8.0).max(20.0);
        let (band_width, slot_angle) = (radius * 0.13, TAU / partition_count.max(1) as f64);
        let disc_radius = (radius * 0.11).min(slot_angle * radius * 0.27).max(1.5);
        Self { center: size.center(), radius, band_width, slot_angle, disc_radius }
    }

    fn mid_angle(&self, index: usize) -> f64 {
        (index as f64 + 0.5) * self.slot_angle
    }

    /// The start and end angle of a partition's segment.
    fn segment_angles(&self, index: usize) -> (f64, f64) {
        let gap = (SEGMENT_GAP / self.radius).min(self.slot_angle * 0.3) / 2.0;
        (index as f64 * self.slot_angle + gap, (index + 1) as f64 * self.slot_angle - gap)
    }

    /// The distance of the outermost row of ingesters from the centre, and the spacing between two ingesters.
    fn owner_radius_and_spacing(&self) -> (f64, f64) {
        (
            self.radius - self.band_width - self.disc_radius - RIM_WIDTH * 2.0,
            2.0 * (self.disc_radius + RIM_WIDTH),
        )
    }

    /// The position of an owner's disc. A partition's owners are side by side if they fit, and stacked
    /// towards the centre otherwise.
    fn owner_position(&self, index: usize, owner_index: usize, owner_count: usize) -> Point {
        let (owner_radius, spacing) = self.owner_radius_and_spacing();
        if self.fits_side_by_side(owner_count) {
            let angle_offset = (owner_index as f64 - (owner_count - 1) as f64 / 2.0) * spacing / owner_radius;
            return polar(self.center, self.mid_angle(index) + angle_offset, owner_radius);
        }
        polar(self.center, self.mid_angle(index), (owner_radius - owner_index as f64 * spacing).max(0.0))
    }

    fn fits_side_by_side(&self, owner_count: usize) -> bool {
        let (owner_radius, spacing) = self.owner_radius_and_spacing();
        owner_count as f64 * spacing <= self.slot_angle * owner_radius
    }

    /// The radius of the free space in the centre, if no partition has more than `max_owners` owners.
    fn free_radius(&self, max_owners: usize) -> f64 {
        let (owner_radius, spacing) = self.owner_radius_and_spacing();
        let row_count = if self.fits_side_by_side(max_owners) { 1 } else { max_owners.max(1) };
        owner_radius - (row_count - 1) as f64 * spacing - self.disc_radius - RIM_WIDTH
    }
}

#[cfg(test)]
mod tests {
    use ringside_engine::base::time::WallTime;
    use ringside_engine::dskit::ring::{InstanceDesc, Ring, RingConfig};

    use super::*;
    use crate::tests::scene_text::assert_scene_snapshot;

    const SIZE: Size = Size { width: 560.0, height: 520.0 };

    /// Builds a view of `count` partitions with an owner in each of two zones. Both owners of partition 1 and
    /// one owner of partition 2 are dead. With more than six partitions, the last two are Inactive and
    /// Pending.
    fn test_view(count: i32) -> PartitionsView {
        let now = WallTime::from_unix_secs(1_000_000);
        let owner_ids = |id: i32| ["a", "b"].map(|zone| format!("ingester-zone-{zone}-{id}"));
        let partition = |id: i32| Partition {
            id,
            state: match count - id {
                1 if count > 6 => PartitionState::Pending,
                2 if count > 6 => PartitionState::Inactive,
                _ => PartitionState::Active,
            },
            owner_ids: Some(owner_ids(id).to_vec()),
            ..Partition::default()
        };
        let dead = [owner_ids(1)[0].clone(), owner_ids(1)[1].clone(), owner_ids(2)[0].clone()];
        let entry = |name: String| {
            let timestamp = now.unix_secs() - if dead.contains(&name) { 90 } else { 3 };
            (name, InstanceDesc { timestamp, ..InstanceDesc::default() })
        };
        let ring = Ring::new(&(0..count).flat_map(owner_ids).map(entry).collect(), RingConfig::default());
        PartitionsView::new(&(0..count).map(partition).collect::<Vec<_>>(), Some((&ring, now)))
    }

    fn render(view: &PartitionsView) -> Scene {
        let mut scene = Scene::default();
        view.paint(SIZE, &mut scene);
        scene
    }

    #[test]
    fn scenes_match_the_snapshots_for_three_and_thirty_partitions() {
        let mut view = test_view(3);
        view.set_traced_stream("{app=\"api\"}", 2);
        assert_scene_snapshot(&render(&view), "partitions-3");
        assert_scene_snapshot(&render(&test_view(30)), "partitions-30");
    }

    #[test]
    fn the_text_alternative_names_the_owners_of_each_partition() {
        let view = test_view(3);
        assert_eq!(view.summary(), "3 partitions. Queries fail: no healthy ingester reads partition 1.");
        let descriptions = view.descriptions();
        assert_eq!(
            descriptions[0],
            "Partition 0 is Active; its owners are ingester-zone-a-0 and ingester-zone-b-0."
        );
        assert!(
            descriptions[2].contains("ingester-zone-a-2 (last heartbeat 1m30s ago, limit 1m0s)"),
            "{descriptions:?}"
        );
    }

    #[test]
    fn owner_discs_stay_on_the_canvas_for_any_partition_count() {
        for count in [0, 1, 7, 100, 1_000] {
            for (width, height) in [(560.0, 520.0), (300.0, 900.0), (80.0, 80.0)] {
                let size = Size { width, height };
                let layout = Layout::new(count, size);
                let discs = (0..count).flat_map(|index| (0..3).map(move |owner_index| (index, owner_index)));
                let mut discs =
                    discs.map(|(index, owner_index)| layout.owner_position(index, owner_index, 3));
                assert!(
                    discs.all(|disc| size.contains(disc, -layout.disc_radius)),
                    "{count} in {width} x {height}"
                );
            }
        }
    }
}
