//! The partitions of a Loki with Kafka as one picture: the band has a piece for each, and the ingesters that read it are next
//! to that piece, inside the ring.
//!
//! A partition has 512 tokens, so its parts of the hash space would be too thin to be seen. All pieces are equal instead, as
//! partitions own nearly the same share of the keys.

use std::f64::consts::TAU;

use crate::base::text::{list, plural, short_list, short_names};
use crate::draw::geometry::{Point, Size};
use crate::draw::palette::Role;
use crate::draw::ring::{COLOURED, arc_around, polar};
use crate::draw::scene::{Anchor, Scene, Style};
use crate::draw::text_width::{SMALLEST, size_in_disc, text_width};
use crate::dskit::ring::{Partition, PartitionState};
use crate::loki::partitions::{Ingesters, Reader, is_queried, readers};

/// Between two pieces of the band.
const GAP: f64 = 3.0;
/// How far the end of a stream sticks out of the band.
const STUB: f64 = 18.0;
/// The width of a disc's rim.
const RIM: f64 = 4.0;

/// A partition in the picture.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Piece {
    id: i32,
    state: PartitionState,
    readers: Vec<Reader>,
    /// Whether queries ask for it and none of its owners can answer.
    is_unread: bool,
}

/// The data of the picture.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct PartitionsView {
    pieces: Vec<Piece>,
    /// The labels of a stream, and its partition.
    stream: Option<(String, i32)>,
}

impl PartitionsView {
    /// Shows the partitions of a page. Without a ring of the ingesters, it is unknown whether their owners are healthy.
    pub fn new(partitions: &[Partition], ingesters: Option<Ingesters<'_>>) -> Self {
        let piece = |partition: &Partition| {
            let readers = readers(partition, ingesters);
            let is_asked = ingesters.map_or(partition.is_active(), |(_, now)| is_queried(partition, now));
            let is_unread = is_asked && !readers.iter().any(Reader::may_answer);
            Piece { id: partition.id, state: partition.state, readers, is_unread }
        };
        Self { pieces: partitions.iter().map(piece).collect(), stream: None }
    }

    /// Shows a stream on its way to a partition.
    pub fn trace(&mut self, labels: &str, partition: i32) {
        self.stream = Some((labels.to_owned(), partition));
    }

    /// The picture in one sentence.
    pub fn sentence(&self) -> String {
        let unread = self.pieces.iter().filter(|piece| piece.is_unread).map(|piece| piece.id.to_string());
        let unread = Vec::from_iter(unread);
        let count = plural(self.pieces.len() as u64, "partition");
        let mut readers = self.pieces.iter().flat_map(|piece| &piece.readers);
        match unread.len() {
            0 if self.pieces.is_empty() => "There are no partitions.".to_owned(),
            0 if readers.any(|reader| reader.health.is_none()) => {
                format!("{count}. Each Active one has an owner.")
            }
            0 => format!("{count}. Each one that queries ask for has a healthy owner."),
            1 => format!("{count}. Queries fail: no healthy ingester reads partition {}.", unread[0]),
            _ => format!(
                "{count}. Queries fail: no healthy ingester reads partitions {}.",
                short_list(&unread, 5)
            ),
        }
    }

    /// The picture in words, with a sentence for each partition.
    pub fn facts(&self) -> Vec<String> {
        let fact = |piece: &Piece| {
            let names = Vec::from_iter(piece.readers.iter().map(Reader::to_string));
            let owners = match names.len() {
                0 => "it has no owner".to_owned(),
                1 => format!("its owner is {}", names[0]),
                _ => format!("its owners are {}", list(&names)),
            };
            format!("Partition {} is {}; {owners}.", piece.id, piece.state)
        };
        let stream = self.stream.as_ref();
        let stream = stream.map(|(labels, partition)| format!("{labels} goes to partition {partition}."));
        self.pieces.iter().map(fact).chain(stream).collect()
    }

    /// Clears the scene and draws the picture.
    pub fn paint(&self, size: Size, scene: &mut Scene) {
        scene.clear();
        scene.ground = Role::Ground;
        let layout = Layout::new(self.pieces.len(), size);
        for (place, piece) in self.pieces.iter().enumerate() {
            self.band(place, piece, &layout, scene);
        }
        self.owners(&layout, scene);
        self.words(&layout, scene);
    }

    /// The colour of a partition; where there are too many for one each, all are grey.
    fn role(&self, place: usize) -> Role {
        if self.pieces.len() <= COLOURED { Role::owner(place as u32) } else { Role::Mute }
    }

    fn band(&self, place: usize, piece: &Piece, layout: &Layout, scene: &mut Scene) {
        let (from, to) = layout.piece(place);
        let middle = layout.radius - layout.band / 2.0;
        let role = self.role(place);
        let (role, style, opacity) = match piece.state {
            PartitionState::Active => (role, Style::Stroke(layout.band), 1.0),
            PartitionState::Pending => (role, Style::Dashed(layout.band), 0.6),
            PartitionState::Inactive | PartitionState::Deleted => (role, Style::Stroke(layout.band), 0.28),
            PartitionState::Unknown => (Role::Bad, Style::Dashed(layout.band), 0.28),
        };
        arc_around(scene.layer(role, style).faint(opacity), layout.center, middle, from, to);
        if piece.is_unread {
            for radius in [layout.radius + 1.0, layout.radius - layout.band - 1.0] {
                arc_around(scene.layer(Role::Bad, Style::Stroke(3.0)), layout.center, radius, from, to);
            }
        }
        if self.stream.as_ref().is_some_and(|(_, partition)| *partition == piece.id) {
            let at = |distance| polar(layout.center, layout.middle(place), distance);
            scene.layer(Role::Ink, Style::Stroke(2.6)).line(at(layout.radius + STUB), at(layout.radius));
            scene.layer(Role::Ink, Style::Fill).disc(at(layout.radius + STUB), 5.0);
        }
        let (text, size) = (piece.id.to_string(), (layout.band * 0.6).min(16.0).round());
        if size >= SMALLEST && text_width(&text, size, true) < (to - from) * middle {
            let role = if piece.state == PartitionState::Active { role.of_letters() } else { Role::Ink };
            let at = polar(layout.center, layout.middle(place), middle);
            let label = scene.label(at, role, Anchor::Middle, format_args!("{text}"));
            (label.size, label.strong) = (size, true);
        }
    }

    /// Draws owners that can answer as full discs, and those that can't as empty ones with a red rim.
    fn owners(&self, layout: &Layout, scene: &mut Scene) {
        let names = Vec::from_iter(self.pieces.iter().flat_map(|piece| &piece.readers).map(|one| &*one.id));
        let mut names = short_names(&names).into_iter();
        for (place, piece) in self.pieces.iter().enumerate() {
            let role = self.role(place);
            for (number, reader) in piece.readers.iter().enumerate() {
                let at = layout.owner(place, number, piece.readers.len());
                let line = Style::Stroke((layout.disc * 0.12).clamp(1.0, 2.5));
                let inside = match reader.health {
                    Some(Ok(())) => {
                        scene.layer(role, Style::Fill).disc(at, layout.disc);
                        role.of_letters()
                    }
                    None => {
                        scene.layer(role, line).disc(at, layout.disc - 1.0);
                        Role::Ink
                    }
                    Some(Err(_)) => {
                        scene.layer(Role::Bad, line).disc(at, layout.disc + RIM / 2.0);
                        Role::Bad
                    }
                };
                let name = names.next().unwrap_or_default();
                if let Some(size) = size_in_disc(name, layout.disc) {
                    let label = scene.label(at, inside, Anchor::Middle, format_args!("{name}"));
                    (label.size, label.strong) = (size, true);
                }
            }
        }
    }

    /// The text in the middle of the picture.
    fn words(&self, layout: &Layout, scene: &mut Scene) {
        const LEADING: f64 = 1.5;

        let unread = self.pieces.iter().filter(|piece| piece.is_unread).count();
        let mut lines = vec![(plural(self.pieces.len() as u64, "partition"), Role::Ink, false)];
        if unread > 0 {
            lines.push((format!("{unread} without a healthy reader"), Role::Bad, false));
        }
        if let Some((labels, partition)) = &self.stream {
            lines.push((labels.clone(), Role::Ink, true));
            lines.push((format!("goes to partition {partition}"), Role::InkSoft, false));
        }
        let widest = lines.iter().map(|(text, ..)| text_width(text, 1.0, false)).fold(1.0, f64::max);
        let most = self.pieces.iter().map(|piece| piece.readers.len()).max().unwrap_or(0);
        let size = (layout.room(most) * 1.8 / widest).min(15.0).floor();
        if size < SMALLEST {
            return;
        }
        let top = layout.center.y - (lines.len() - 1) as f64 * size * LEADING / 2.0;
        for (number, (text, role, is_mono)) in lines.iter().enumerate() {
            let at = Point::new(layout.center.x, top + number as f64 * size * LEADING);
            let label = scene.label(at, *role, Anchor::Middle, format_args!("{text}"));
            (label.size, label.mono, label.strong) = (size, *is_mono, number == 0);
        }
    }
}

/// Positions and sizes, in pixels.
struct Layout {
    center: Point,
    /// The outer edge of the band.
    radius: f64,
    /// How thick it is.
    band: f64,
    /// The angle that a partition has.
    slot: f64,
    /// The radius of an ingester's disc.
    disc: f64,
}

impl Layout {
    fn new(partitions: usize, size: Size) -> Self {
        let radius = (size.width.min(size.height) / 2.0 - STUB - 8.0).max(20.0);
        let (band, slot) = (radius * 0.13, TAU / partitions.max(1) as f64);
        let disc = (radius * 0.11).min(slot * radius * 0.27).max(1.5);
        Self { center: size.middle(), radius, band, slot, disc }
    }

    fn middle(&self, place: usize) -> f64 {
        (place as f64 + 0.5) * self.slot
    }

    /// Where the piece of a partition begins and ends.
    fn piece(&self, place: usize) -> (f64, f64) {
        let gap = (GAP / self.radius).min(self.slot * 0.3) / 2.0;
        (place as f64 * self.slot + gap, (place + 1) as f64 * self.slot - gap)
    }

    /// The distance of the first row of ingesters from the middle, and how far two of them are apart.
    fn rows(&self) -> (f64, f64) {
        (self.radius - self.band - self.disc - RIM * 2.0, 2.0 * (self.disc + RIM))
    }

    /// The position of an owner's disc. Owners of one partition are side by side if there is room, else one behind the other.
    fn owner(&self, place: usize, number: usize, count: usize) -> Point {
        let (orbit, pitch) = self.rows();
        if self.is_wide(count) {
            let aside = (number as f64 - (count - 1) as f64 / 2.0) * pitch / orbit;
            return polar(self.center, self.middle(place) + aside, orbit);
        }
        polar(self.center, self.middle(place), (orbit - number as f64 * pitch).max(0.0))
    }

    fn is_wide(&self, owners: usize) -> bool {
        let (orbit, pitch) = self.rows();
        owners as f64 * pitch <= self.slot * orbit
    }

    /// The radius of the free space in the middle, if no partition has more owners than that.
    fn room(&self, owners: usize) -> f64 {
        let (orbit, pitch) = self.rows();
        let rows = if self.is_wide(owners) { 1 } else { owners.max(1) };
        orbit - (rows - 1) as f64 * pitch - self.disc - RIM
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::time::WallTime;
    use crate::draw::tests::scene_text::assert_scene;
    use crate::dskit::ring::{InstanceDesc, Ring, RingConfig};

    const SIZE: Size = Size { width: 560.0, height: 520.0 };

    /// So many partitions with an owner in each of two zones. The owners of one partition are dead, one of another is, and the
    /// last two partitions are Inactive and Pending if there are many.
    fn view(count: i32) -> PartitionsView {
        let now = WallTime::from_unix_secs(1_000_000);
        let names = |id: i32| ["a", "b"].map(|zone| format!("ingester-zone-{zone}-{id}"));
        let partition = |id: i32| Partition {
            id,
            state: match count - id {
                1 if count > 6 => PartitionState::Pending,
                2 if count > 6 => PartitionState::Inactive,
                _ => PartitionState::Active,
            },
            owner_ids: Some(names(id).to_vec()),
            ..Partition::default()
        };
        let dead = [names(1)[0].clone(), names(1)[1].clone(), names(2)[0].clone()];
        let entry = |name: String| {
            let timestamp = now.unix_secs() - if dead.contains(&name) { 90 } else { 3 };
            (name, InstanceDesc { timestamp, ..InstanceDesc::default() })
        };
        let ring = Ring::new(&(0..count).flat_map(names).map(entry).collect(), RingConfig::default());
        PartitionsView::new(&Vec::from_iter((0..count).map(partition)), Some((&ring, now)))
    }

    fn drawn(view: &PartitionsView) -> Scene {
        let mut scene = Scene::default();
        view.paint(SIZE, &mut scene);
        scene
    }

    #[test]
    fn three_partitions_and_thirty_have_the_same_picture() {
        let mut three = view(3);
        three.trace("{app=\"api\"}", 2);
        assert_scene(&drawn(&three), "partitions-3");
        assert_scene(&drawn(&view(30)), "partitions-30");
    }

    #[test]
    fn screen_readers_say_which_ingesters_read_a_partition() {
        let view = view(3);
        assert_eq!(view.sentence(), "3 partitions. Queries fail: no healthy ingester reads partition 1.");
        let facts = view.facts();
        assert_eq!(
            facts[0],
            "Partition 0 is Active; its owners are ingester-zone-a-0 and ingester-zone-b-0."
        );
        assert!(facts[2].contains("ingester-zone-a-2 (last heartbeat 1m30s ago, limit 1m0s)"), "{facts:?}");
    }

    #[test]
    fn everything_stays_on_the_canvas_however_many_there_are() {
        for count in [0, 1, 7, 100, 1_000] {
            for (width, height) in [(560.0, 520.0), (300.0, 900.0), (80.0, 80.0)] {
                let size = Size { width, height };
                let layout = Layout::new(count, size);
                let discs = (0..count).flat_map(|place| (0..3).map(move |number| (place, number)));
                let mut discs = discs.map(|(place, number)| layout.owner(place, number, 3));
                assert!(discs.all(|disc| size.holds(disc, -layout.disc)), "{count} in {width} x {height}");
            }
        }
    }
}
