//! Draws many streams as dots around the ring, and marks those that changed owner when an ingester last joined
//! or left. `hash mod N` can stand beside the ring, with the same streams.

use crate::geometry::{Point, angle_of};
use crate::palette::Role;
use crate::ring::annotations::{TextLine, draw_lines};
use crate::ring::area::Rect;
use crate::ring::colours::Shade;
use crate::ring::layout::{RingLayout, polar};
use crate::ring::view::RingView;
use crate::scene::{Anchor, Scene, Style};
use crate::text_width::font_size_in_disc;

pub(super) const TITLE_HEIGHT: f64 = 32.0;

/// The same streams, assigned to ingesters in two ways.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct StreamCloud {
    /// By the first token clockwise.
    pub on_ring: Vec<Assignment>,
    /// By the key modulo the number of ingesters.
    pub by_modulo: Vec<Assignment>,
    /// Whether any ingester has joined or left since the cluster started.
    pub has_changed: bool,
    /// Whether that change multiplied or divided their number by a whole factor, as in 3 to 6.
    pub is_whole_factor: bool,
    pub shows_modulo: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Assignment {
    pub key: u32,
    /// The owner’s index in the view.
    pub owner: u32,
    /// Whether the stream had another owner before the last change.
    pub has_moved: bool,
}

impl StreamCloud {
    /// How many streams move: on the ring, and by `hash mod N` if that is shown.
    pub fn titles(&self) -> impl Iterator<Item = String> {
        let methods = [("A ring", &self.on_ring), ("hash mod N", &self.by_modulo)];
        methods.into_iter().take(1 + usize::from(self.shows_modulo)).map(|(method, streams)| {
            let moved_count = streams.iter().filter(|stream| stream.has_moved).count();
            if self.has_changed {
                format!("{method}: {moved_count} of {} streams move", streams.len())
            } else {
                format!("{method}: {} streams", streams.len())
            }
        })
    }

    fn paint_dot(
        &self,
        stream: &Assignment,
        center: Point,
        radius: f64,
        shades: &[Shade],
        scene: &mut Scene,
    ) {
        let Shade { role, opacity } = shades[stream.owner as usize].saturated();
        let opacity = if self.has_changed && !stream.has_moved { opacity * 0.45 } else { opacity };
        scene.add_layer(role, Style::Fill).with_opacity(opacity).disc(center, radius);
        if stream.has_moved {
            scene.add_layer(Role::Ink, Style::Stroke(radius * 0.36)).disc(center, radius);
        }
    }

    /// Draws the streams outside the band, each in the innermost row that has room for it.
    pub(in crate::ring) fn paint_on_ring(&self, layout: &RingLayout, shades: &[Shade], scene: &mut Scene) {
        let radius = (layout.stub * 0.24).max(2.8);
        let mut placed: Vec<Point> = Vec::new();
        for stream in &self.on_ring {
            let angle = angle_of(f64::from(stream.key));
            let rows = [0.0, 1.0, 2.0]
                .map(|row| layout.radius + layout.rise.min(4.0) + 3.0 + radius * (1.0 + row * 2.0));
            let places = rows.map(|distance| polar(layout.center, angle, distance));
            let is_free = |place: &Point| placed.iter().all(|other| other.distance(*place) >= radius * 1.95);
            let center = places.into_iter().find(is_free).unwrap_or(places[2]);
            self.paint_dot(stream, center, radius, shades, scene);
            placed.push(center);
        }
    }

    /// Draws the titles, and `hash mod N` if it has a region.
    pub(in crate::ring) fn paint_beside_ring(
        &self,
        view: &RingView,
        (header, modulo): (Option<Rect>, Option<Rect>),
        shades: &[Shade],
        scene: &mut Scene,
    ) {
        let modulo = modulo.map(|region| region.split_at_y(TITLE_HEIGHT));
        let titles: Vec<_> =
            self.titles().zip([header, modulo.map(|(row, _)| row)].into_iter().flatten()).collect();
        let fitting_sizes =
            titles.iter().map(|(title, row)| row.width() / TextLine::bold(title, 1.0, Role::Ink).width());
        let font_size = fitting_sizes.fold(16.0, f64::min).floor().max(12.0);
        for (title, row) in &titles {
            draw_lines(&[TextLine::bold(title, font_size, Role::Ink)], row.center(), Anchor::Middle, scene);
        }
        if let Some((_, mut region)) = modulo {
            if self.has_changed && self.is_whole_factor {
                let row;
                (row, region) = region.split_at_y(32.0);
                let note = [
                    "This is its best case: N changed by a whole",
                    "factor. With any other step, most streams move.",
                ];
                draw_lines(
                    &note.map(|line| TextLine::plain(line, 12.0, Role::InkSoft)),
                    row.center(),
                    Anchor::Middle,
                    scene,
                );
            }
            self.paint_modulo(view, region, shades, scene);
        }
    }

    /// Draws a pile of streams on each ingester that has any. In a large cluster, all streams are in one pile.
    fn paint_modulo(&self, view: &RingView, region: Rect, shades: &[Shade], scene: &mut Scene) {
        const MAX_PILES: usize = 8;

        let mut piles = vec![Vec::new(); view.ingesters.len()];
        // Streams that stay are at the bottom.
        for has_moved in [false, true] {
            let streams = self.by_modulo.iter().filter(|stream| stream.has_moved == has_moved);
            streams.for_each(|stream| piles[stream.owner as usize].push(stream));
        }
        piles.retain(|pile| !pile.is_empty());
        let has_discs = piles.len() <= MAX_PILES;
        if !has_discs {
            piles = vec![piles.concat()];
        }
        let pile_width = (region.width() - 16.0) / piles.len().max(1) as f64;
        let columns = if has_discs { 14 / piles.len().max(3) } else { 10 }.max(2);
        let rows = piles.iter().map(|pile| pile.len().div_ceil(columns)).max().unwrap_or(0) as f64;
        let spacing = (pile_width / (columns as f64 + 0.7)).min(region.height() / (rows + 3.0)).min(22.0);
        let base = region.center().y + (rows - 2.6) * spacing / 2.0;
        let prefix_len = view.common_name_prefix().len();
        for (pile_index, pile) in piles.iter().enumerate() {
            let x = region.from.x + 8.0 + (pile_index as f64 + 0.5) * pile_width;
            for (index, stream) in pile.iter().enumerate() {
                let (column, row) = ((index % columns) as f64, (index / columns) as f64);
                let center = Point::new(
                    x + (column - (columns - 1) as f64 / 2.0) * spacing,
                    base - (row + 0.5) * spacing,
                );
                self.paint_dot(stream, center, spacing * 0.36, shades, scene);
            }
            if has_discs {
                let (owner, center, radius) =
                    (pile[0].owner as usize, Point::new(x, base + spacing * 1.4), spacing);
                let shade = shades[owner].saturated();
                scene.add_layer(shade.role, Style::Fill).with_opacity(shade.opacity).disc(center, radius);
                let name = &view.ingesters[owner].name[prefix_len..];
                if let Some(font_size) = font_size_in_disc(name, radius) {
                    let label = scene.add_text(center, shade.role.text_role(), Anchor::Middle, name);
                    (label.size, label.strong) = (font_size, true);
                }
            }
        }
    }
}
