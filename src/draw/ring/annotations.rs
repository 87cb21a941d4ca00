//! Places all text in the ring diagram except the ingesters' labels. Each text has a few candidate positions
//! and takes the first free one. A text without a free position is omitted, since every diagram also has a
//! text alternative with the same information.

use super::area::Area;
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
    pub size: f64,
    pub strong: bool,
    pub mono: bool,
    pub role: Role,
}

impl TextLine<'_> {
    pub(super) fn width(&self) -> f64 {
        // In common monospaced fonts every character has this width, bold or not.
        const MONO_CHAR_WIDTH: f64 = 0.61;
        if self.mono {
            self.text.chars().count() as f64 * self.size * MONO_CHAR_WIDTH
        } else {
            text_width(self.text, self.size, self.strong)
        }
    }

    fn draw(&self, at: Point, anchor: Anchor, scene: &mut Scene) {
        let label = scene.label(at, self.role, anchor, format_args!("{}", self.text));
        (label.size, label.strong, label.mono, label.halo) = (self.size, self.strong, self.mono, true);
    }
}

/// Draws `lines` stacked and vertically centred on `at`, if there is room for all of them.
fn try_draw_lines(
    lines: &[TextLine<'_>],
    at: Point,
    anchor: Anchor,
    occupancy: &mut Occupancy,
    scene: &mut Scene,
) -> bool {
    let has_room = try_reserve(lines, at, anchor, occupancy);
    if has_room {
        draw_lines(lines, at, anchor, scene);
    }
    has_room
}

/// Reserves the space for `lines`, stacked around `at`, if all of it is free.
fn try_reserve(lines: &[TextLine<'_>], at: Point, anchor: Anchor, occupancy: &mut Occupancy) -> bool {
    let areas = stack_lines(lines, at);
    let areas = areas.map(|(line, middle)| Area::from_text(middle, anchor, line.width(), line.size));
    let areas: Vec<_> = areas.into_iter().collect();
    let is_free = areas.iter().all(|area| occupancy.is_free(area));
    if is_free {
        occupancy.texts.extend(areas);
    }
    is_free
}

/// Draws `lines` stacked and vertically centred on `at`, without checking for overlaps.
pub(super) fn draw_lines(lines: &[TextLine<'_>], at: Point, anchor: Anchor, scene: &mut Scene) {
    stack_lines(lines, at).for_each(|(line, middle)| line.draw(middle, anchor, scene));
}

/// Pairs each line with its position when the lines are stacked around `at`.
fn stack_lines<'l, 't>(
    lines: &'l [TextLine<'t>],
    at: Point,
) -> impl Iterator<Item = (&'l TextLine<'t>, Point)> {
    let mut top = at.y - lines.iter().map(|line| line.size * LINE_HEIGHT).sum::<f64>() / 2.0;
    lines.iter().map(move |line| {
        let height = line.size * LINE_HEIGHT;
        top += height;
        (line, Point::new(at.x, top - height / 2.0))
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
    /// From this zoom on, the discs are far enough apart to leave room around the band.
    const MIN_ZOOM: f64 = 1.8;

    let (_, visible_count) = band::visible_tokens(view, layout);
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
            TextLine { text: name, size: 13.0, strong: true, mono: false, role: Role::Ink },
            TextLine { text: &token, size: 12.0, strong: false, mono: true, role: Role::InkSoft },
        ];
        let angle = angle_of((from + to) / 2.0);
        // A wide text needs more room where the band is to its side.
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

/// Draws the stream's labels beside the tip of its marker, `marker_end`, which is outside the ring around
/// `center`.
pub(super) fn label_stream(
    stream: &TracedStream,
    marker_end: Point,
    center: Point,
    occupancy: &mut Occupancy,
    scene: &mut Scene,
) {
    let line = [TextLine { text: &stream.labels, size: 14.0, strong: true, mono: true, role: Role::Ink }];
    let width = line[0].width();
    let (top, bottom) = (occupancy.frame.from.y + 11.0, occupancy.frame.to.y - 11.0);
    let y = marker_end.y.clamp(top.min(bottom), bottom);
    let beside = [
        (Point::new(marker_end.x + 11.0, y), Anchor::Start),
        (Point::new(marker_end.x - 11.0, y), Anchor::End),
    ];
    // If the ring leaves no room beside the marker, try above and below it, nearest first.
    let (min_x, max_x) =
        (occupancy.frame.from.x + 4.0 + width / 2.0, occupancy.frame.to.x - 4.0 - width / 2.0);
    let x = marker_end.x.clamp(min_x.min(max_x), max_x);
    let offset = [18.0, 26.0, 36.0, 48.0, 62.0, 78.0].into_iter().flat_map(|offset| [offset, -offset]);
    // There is more room near the side of the diagram, because the ring curves away from it.
    let edge_x = if marker_end.x < center.x { min_x } else { max_x };
    let above_and_below =
        offset.flat_map(|offset| [x, edge_x].map(|x| (Point::new(x, marker_end.y + offset), Anchor::Middle)));
    let candidates: Vec<_> = beside.into_iter().chain(above_and_below).collect();
    let _ = candidates.into_iter().any(|(at, anchor)| try_draw_lines(&line, at, anchor, occupancy, scene));
}

/// Draws each zone's name between its ingesters and the centre. Returns the bounding boxes with their zone
/// indices.
pub(super) fn label_zones(
    view: &RingView,
    layout: &RingLayout,
    occupancy: &mut Occupancy,
    scene: &mut Scene,
) -> Vec<(Area, u16)> {
    /// Nearer to the centre, a name could belong to any zone.
    const MIN_CENTER_DISTANCE: f64 = 14.0;

    let mut zone_areas = Vec::new();
    for sector in &layout.sectors {
        let name = view.zones.get(sector.zone as usize).map_or("", |name| &**name);
        let text = if name.is_empty() { "no zone" } else { name };
        let line = [TextLine { text, size: 13.0, strong: false, mono: false, role: Role::InkSoft }];
        let mid_angle = (sector.from + sector.to) / 2.0;
        let angle_step = (sector.to - sector.from) / 8.0;
        let half_width = line[0].width() / 2.0;
        let candidates = [0.0, 1.0, -1.0, 2.0, -2.0, 3.0, -3.0].into_iter().flat_map(|step| {
            let angle = mid_angle + step * angle_step;
            // A wide text needs more room where the ring is to its side.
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
            .any(|at| try_draw_lines(&line, at, Anchor::Middle, occupancy, scene));
        zone_areas.extend(occupancy.texts.last().filter(|_| is_drawn).map(|area| (*area, sector.zone)));
    }
    zone_areas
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
    let line = |text| TextLine { text, size: 13.0, strong: false, mono: false, role: Role::InkSoft };
    let lines: Vec<_> = texts.iter().map(|text| line(text.as_str())).collect();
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
    let (received, total) = (followed.received_count(), followed.heard.len());
    // Captions of one line, of two lines, and abbreviated. The first that fits is used.
    let captions = match followed.format_elapsed() {
        None => [
            vec![format!("{name} is about to send its heartbeat")],
            vec![format!("{name} is about"), "to send its heartbeat".to_owned()],
            vec!["waiting".to_owned()],
        ],
        Some(_) if received < 2 => [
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
    let line = |text, size, strong, role| TextLine { text, size, strong, mono: false, role };
    let size = (layout.radius * 0.16).clamp(22.0, 44.0);
    // Reserve room for the largest count, so that nothing moves while it grows.
    let widest_text = format!("{total} of {total}");
    for caption in &captions {
        let mut lines = vec![line(&widest_text, size, true, Role::Ink)];
        lines.extend(caption.iter().map(|text| line(text, 14.0, false, Role::InkSoft)));
        if !try_reserve(&lines, layout.center, Anchor::Middle, occupancy) {
            continue;
        }
        let mut lines = stack_lines(&lines, layout.center);
        if let Some((headline, Point { x, y })) = lines.next() {
            let gap = size * 0.8;
            for (text, x, anchor) in [
                (&*received.to_string(), x - gap, Anchor::End),
                ("of", x, Anchor::Middle),
                (&*total.to_string(), x + gap, Anchor::Start),
            ] {
                TextLine { text, ..*headline }.draw(Point::new(x, y), anchor, scene);
            }
        }
        lines.for_each(|(line, at)| line.draw(at, Anchor::Middle, scene));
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

    for (process, at) in processes {
        let line = [TextLine { text: &process.name, size: 13.0, strong: true, mono: false, role: Role::Ink }];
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
            try_draw_lines(&line, Point::new(at.x + x, at.y + y), anchor, occupancy, scene)
        });
    }
}
