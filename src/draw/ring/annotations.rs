//! Places all text in the ring diagram except the ingesters' labels. Each text has a few candidate positions
//! and takes the first free one. A text without a free position is omitted, since every diagram also has a
//! text alternative with the same information.

use super::area::Rect;
use super::band;
use super::layout::{RingLayout, polar};
use super::occupancy::Occupancy;
use super::view::{FollowedHeartbeat, OtherProcess, RingView, TracedStream};
use crate::draw::geometry::{Point, angle_of};
use crate::draw::palette::Role;
use crate::draw::scene::{Anchor, Scene};
use crate::draw::text_width::text_width;

/// Line height, as a multiple of the font size.
pub(super) const LINE_HEIGHT: f64 = 1.3;

/// A styled line of text that has no position yet.
pub(super) struct TextLine<'t> {
    pub text: &'t str,
    pub font_size: f64,
    pub is_bold: bool,
    pub is_monospace: bool,
    pub role: Role,
}

impl TextLine<'_> {
    pub(super) fn width(&self) -> f64 {
        // In common monospaced fonts every character has this width, bold or not.
        const MONO_CHAR_WIDTH: f64 = 0.61;
        if self.is_monospace {
            self.text.chars().count() as f64 * self.font_size * MONO_CHAR_WIDTH
        } else {
            text_width(self.text, self.font_size, self.is_bold)
        }
    }

    fn draw(&self, position: Point, anchor: Anchor, scene: &mut Scene) {
        let label = scene.add_label(position, self.role, anchor, format_args!("{}", self.text));
        (label.size, label.strong, label.mono, label.halo) =
            (self.font_size, self.is_bold, self.is_monospace, true);
    }
}

/// Draws `lines` stacked and vertically centred on `position`, if there is room for all of them. Returns
/// whether they were drawn.
fn try_draw_lines(
    lines: &[TextLine<'_>],
    position: Point,
    anchor: Anchor,
    occupancy: &mut Occupancy,
    scene: &mut Scene,
) -> bool {
    let has_room = try_reserve(lines, position, anchor, occupancy);
    if has_room {
        draw_lines(lines, position, anchor, scene);
    }
    has_room
}

/// Reserves the space for `lines`, stacked around `position`, if all of it is free. Returns whether it was
/// reserved.
fn try_reserve(lines: &[TextLine<'_>], position: Point, anchor: Anchor, occupancy: &mut Occupancy) -> bool {
    let rects = stack_lines(lines, position);
    let rects = rects.map(|(line, middle)| Rect::from_text(middle, anchor, line.width(), line.font_size));
    let rects: Vec<_> = rects.into_iter().collect();
    let is_free = rects.iter().all(|rect| occupancy.is_free(rect));
    if is_free {
        occupancy.text_bounds.extend(rects);
    }
    is_free
}

/// Draws `lines` stacked and vertically centred on `position`, without checking for overlaps.
pub(super) fn draw_lines(lines: &[TextLine<'_>], position: Point, anchor: Anchor, scene: &mut Scene) {
    stack_lines(lines, position).for_each(|(line, middle)| line.draw(middle, anchor, scene));
}

/// Pairs each line with its own position when the lines are stacked and vertically centred on `position`.
fn stack_lines<'l, 't>(
    lines: &'l [TextLine<'t>],
    position: Point,
) -> impl Iterator<Item = (&'l TextLine<'t>, Point)> {
    let mut top = position.y - lines.iter().map(|line| line.font_size * LINE_HEIGHT).sum::<f64>() / 2.0;
    lines.iter().map(move |line| {
        let height = line.font_size * LINE_HEIGHT;
        top += height;
        (line, Point::new(position.x, top - height / 2.0))
    })
}

/// Labels each slice that is wide enough with its owner and its token.
pub(super) fn label_slices(
    view: &RingView,
    layout: &RingLayout,
    occupancy: &mut Occupancy,
    scene: &mut Scene,
) {
    /// The minimum width of a labelled slice, in pixels. The visible slices must also be this wide on
    /// average.
    const MIN_SLICE_WIDTH: f64 = 24.0;
    /// The minimum zoom at which slices are labelled. From this zoom on, the ingesters' discs are far enough
    /// apart to leave room around the band.
    const MIN_ZOOM: f64 = 1.8;

    let (_, visible_count) = band::visible_token_range(view, layout);
    let pixels_per_key = layout.pixels_per_key();
    if layout.zoom < MIN_ZOOM || visible_count as f64 * MIN_SLICE_WIDTH > layout.seen.len * pixels_per_key {
        return;
    }
    for slice in band::visible_slices(view, layout) {
        let mut parts = layout.seen.clip(slice.from, slice.key_count);
        let Some((from, to)) = parts.find(|(from, to)| (to - from) * pixels_per_key >= MIN_SLICE_WIDTH)
        else {
            continue;
        };
        let token = view.tokens[slice.token_index].0.to_string();
        let name = &view.ingesters[slice.owner as usize].name;
        let lines = [
            TextLine { text: name, font_size: 13.0, is_bold: true, is_monospace: false, role: Role::Ink },
            TextLine {
                text: &token,
                font_size: 12.0,
                is_bold: false,
                is_monospace: true,
                role: Role::InkSoft,
            },
        ];
        let angle = angle_of((from + to) / 2.0);
        // On the left and right of the ring, a wide text needs a larger offset to clear the band.
        let offset = 20.0 + lines[0].width().max(lines[1].width()) / 2.0 * angle.sin().abs();
        let candidates = [offset, offset + 24.0, -layout.band - offset, -layout.band - offset - 24.0];
        let _ = candidates.into_iter().any(|offset| {
            try_draw_lines(
                &lines,
                polar(layout.center, angle, layout.radius + offset),
                Anchor::Middle,
                occupancy,
                scene,
            )
        });
    }
}

/// Draws the stream's labels beside `marker_end`, the outer end of the stream's marker. `center` is the
/// centre of the ring.
pub(super) fn label_stream(
    stream: &TracedStream,
    marker_end: Point,
    center: Point,
    occupancy: &mut Occupancy,
    scene: &mut Scene,
) {
    let line = [TextLine {
        text: &stream.labels,
        font_size: 14.0,
        is_bold: true,
        is_monospace: true,
        role: Role::Ink,
    }];
    let width = line[0].width();
    let (top, bottom) = (occupancy.viewport.from.y + 11.0, occupancy.viewport.to.y - 11.0);
    let y = marker_end.y.clamp(top.min(bottom), bottom);
    let side_candidates = [
        (Point::new(marker_end.x + 11.0, y), Anchor::Start),
        (Point::new(marker_end.x - 11.0, y), Anchor::End),
    ];
    // If the ring leaves no room beside the marker, try above and below it, nearest first.
    let (min_x, max_x) =
        (occupancy.viewport.from.x + 4.0 + width / 2.0, occupancy.viewport.to.x - 4.0 - width / 2.0);
    let x = marker_end.x.clamp(min_x.min(max_x), max_x);
    let y_offsets = [18.0, 26.0, 36.0, 48.0, 62.0, 78.0].into_iter().flat_map(|offset| [offset, -offset]);
    // There is more room near the side of the diagram, because the ring curves away from it.
    let edge_x = if marker_end.x < center.x { min_x } else { max_x };
    let vertical_candidates = y_offsets
        .flat_map(|offset| [x, edge_x].map(|x| (Point::new(x, marker_end.y + offset), Anchor::Middle)));
    let candidates: Vec<_> = side_candidates.into_iter().chain(vertical_candidates).collect();
    let _ = candidates
        .into_iter()
        .any(|(position, anchor)| try_draw_lines(&line, position, anchor, occupancy, scene));
}

/// Draws each zone's name between its ingesters and the centre. Returns the bounding boxes with their zone
/// indices.
pub(super) fn label_zones(
    view: &RingView,
    layout: &RingLayout,
    occupancy: &mut Occupancy,
    scene: &mut Scene,
) -> Vec<(Rect, u16)> {
    /// The minimum distance of a zone's name from the centre. Any nearer, the name could belong to any zone.
    const MIN_CENTER_DISTANCE: f64 = 14.0;

    let mut zone_rects = Vec::new();
    for sector in &layout.sectors {
        let name = view.zones.get(sector.zone as usize).map_or("", |name| &**name);
        let text = if name.is_empty() { "no zone" } else { name };
        let line =
            [TextLine { text, font_size: 13.0, is_bold: false, is_monospace: false, role: Role::InkSoft }];
        let mid_angle = (sector.from + sector.to) / 2.0;
        let angle_step = (sector.to - sector.from) / 8.0;
        let half_width = line[0].width() / 2.0;
        let candidates = [0.0, 1.0, -1.0, 2.0, -2.0, 3.0, -3.0].into_iter().flat_map(|step| {
            let angle = mid_angle + step * angle_step;
            // On the left and right of the ring, a wide text needs a larger offset to clear the ingesters.
            let offset = 12.0 + half_width * angle.sin().abs();
            let distances =
                [offset, offset + 14.0, offset + 30.0].map(|offset| sector.inner - offset).into_iter();
            distances
                .filter(|distance| *distance >= MIN_CENTER_DISTANCE)
                .map(move |distance| polar(layout.center, angle, distance))
        });
        let is_drawn = candidates
            .into_iter()
            .collect::<Vec<_>>()
            .into_iter()
            .any(|position| try_draw_lines(&line, position, Anchor::Middle, occupancy, scene));
        zone_rects.extend(occupancy.text_bounds.last().filter(|_| is_drawn).map(|rect| (*rect, sector.zone)));
    }
    zone_rects
}

/// Lists the counts of non-ingester processes in the centre, one line for each kind.
pub(super) fn label_process_counts(
    view: &RingView,
    layout: &RingLayout,
    occupancy: &mut Occupancy,
    scene: &mut Scene,
) {
    let texts = view.others.iter().map(|(kind, count)| match count {
        1 => format!("1 {kind}"),
        count => format!("{count} {kind}s"),
    });
    let texts: Vec<_> = texts.into_iter().collect();
    let to_line =
        |text| TextLine { text, font_size: 13.0, is_bold: false, is_monospace: false, role: Role::InkSoft };
    let lines: Vec<_> = texts.iter().map(|text| to_line(text.as_str())).collect();
    let spread = layout.radius * 0.3;
    let candidates =
        [(0.0, 0.0), (0.0, -0.5), (0.0, 0.5), (-0.6, 0.0), (0.6, 0.0), (0.0, -1.0), (0.0, 1.0), (-1.0, 0.4)];
    if !lines.is_empty() {
        let to_point =
            |(x, y): (f64, f64)| Point::new(layout.center.x + x * spread, layout.center.y + y * spread);
        let _ = candidates
            .into_iter()
            .any(|candidate| try_draw_lines(&lines, to_point(candidate), Anchor::Middle, occupancy, scene));
    }
}

/// Shows how many ingesters have received the followed heartbeat.
pub(super) fn label_heartbeat_progress(
    view: &RingView,
    followed: &FollowedHeartbeat,
    layout: &RingLayout,
    occupancy: &mut Occupancy,
    scene: &mut Scene,
) {
    let name = &view.ingesters[followed.of as usize].name;
    let (received_count, total) = (followed.received_count(), followed.heard.len());
    // Three variants of the caption: one line, two lines, and abbreviated. The first that fits is used.
    let captions = match followed.format_elapsed() {
        None => [
            vec![format!("{name} is about to send its heartbeat")],
            vec![format!("{name} is about"), "to send its heartbeat".to_owned()],
            vec!["waiting".to_owned()],
        ],
        Some(_) if received_count < 2 => [
            vec![format!("{name} has sent its heartbeat")],
            vec![format!("{name} has"), "sent its heartbeat".to_owned()],
            vec!["sent".to_owned()],
        ],
        Some(elapsed) => [
            vec![format!("have heard it, {elapsed} after {name} sent it")],
            vec!["have heard it,".to_owned(), format!("{elapsed} after {name} sent it")],
            vec![format!("after {elapsed}")],
        ],
    };
    let to_line = |text, size, strong, role| TextLine {
        text,
        font_size: size,
        is_bold: strong,
        is_monospace: false,
        role,
    };
    let count_font_size = (layout.radius * 0.16).clamp(22.0, 44.0);
    // Reserve room for the largest count, so that the text doesn't move as the count grows.
    let widest_text = format!("{total} of {total}");
    for caption in &captions {
        let mut lines = vec![to_line(&widest_text, count_font_size, true, Role::Ink)];
        lines.extend(caption.iter().map(|text| to_line(text, 14.0, false, Role::InkSoft)));
        if !try_reserve(&lines, layout.center, Anchor::Middle, occupancy) {
            continue;
        }
        let mut lines = stack_lines(&lines, layout.center);
        if let Some((headline, Point { x, y })) = lines.next() {
            let gap = count_font_size * 0.8;
            for (text, x, anchor) in [
                (&*received_count.to_string(), x - gap, Anchor::End),
                ("of", x, Anchor::Middle),
                (&*total.to_string(), x + gap, Anchor::Start),
            ] {
                TextLine { text, ..*headline }.draw(Point::new(x, y), anchor, scene);
            }
        }
        lines.for_each(|(line, position)| line.draw(position, Anchor::Middle, scene));
        return;
    }
}

/// Draws the name of each non-ingester process beside its marker.
pub(super) fn label_other_processes(
    processes: &[(&OtherProcess, Point)],
    occupancy: &mut Occupancy,
    scene: &mut Scene,
) {
    const OFFSET: f64 = 16.0;

    for (process, position) in processes {
        let line = [TextLine {
            text: &process.name,
            font_size: 13.0,
            is_bold: true,
            is_monospace: false,
            role: Role::Ink,
        }];
        let side_offset = OFFSET * 0.7;
        let candidates = [
            (0.0, OFFSET, Anchor::Middle),
            (0.0, -OFFSET, Anchor::Middle),
            (side_offset, 0.0, Anchor::Start),
            (-side_offset, 0.0, Anchor::End),
            (side_offset, OFFSET, Anchor::Start),
            (-side_offset, OFFSET, Anchor::End),
            (side_offset, -OFFSET, Anchor::Start),
            (-side_offset, -OFFSET, Anchor::End),
            (0.0, OFFSET * 2.0, Anchor::Middle),
            (0.0, -OFFSET * 2.0, Anchor::Middle),
        ];
        let _ = candidates.into_iter().any(|(x, y, anchor)| {
            try_draw_lines(&line, Point::new(position.x + x, position.y + y), anchor, occupancy, scene)
        });
    }
}
