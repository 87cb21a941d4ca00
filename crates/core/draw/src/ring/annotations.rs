//! Places text in the ring diagram. Each text has a few candidate positions
//! and takes the first free one. A text without a free position is omitted, since every diagram also has a
//! text alternative with the same information.

use std::f64::consts::FRAC_PI_4;

use ringside_engine::base::text::format_count;

use super::area::Rect;
use super::band;
use super::colours::Shade;
use super::layout::{RingLayout, polar};
use super::occupancy::Occupancy;
use super::view::{FollowedHeartbeat, OtherProcess, RingView};
use crate::geometry::{Point, Size, angle_of};
use crate::palette::Role;
use crate::scene::{Anchor, Scene, Style};
use crate::text_width::text_width;

/// Line height, as a multiple of the font size.
const LINE_HEIGHT: f64 = 1.3;

/// The width of every character in common monospaced fonts, bold or not, as a multiple of the font size.
pub(super) const MONO_CHAR_WIDTH: f64 = 0.61;

/// A styled line of text that has no position yet.
pub(super) struct TextLine<'t> {
    pub text: &'t str,
    pub font_size: f64,
    pub is_bold: bool,
    pub is_monospace: bool,
    pub role: Role,
}

impl<'t> TextLine<'t> {
    pub(super) const fn plain(text: &'t str, font_size: f64, role: Role) -> Self {
        Self { text, font_size, is_bold: false, is_monospace: false, role }
    }

    pub(super) const fn bold(text: &'t str, font_size: f64, role: Role) -> Self {
        Self { is_bold: true, ..Self::plain(text, font_size, role) }
    }

    pub(super) fn width(&self) -> f64 {
        if self.is_monospace {
            self.text.chars().count() as f64 * self.font_size * MONO_CHAR_WIDTH
        } else {
            text_width(self.text, self.font_size, self.is_bold)
        }
    }

    fn draw(&self, position: Point, anchor: Anchor, scene: &mut Scene) {
        let label = scene.add_text(position, self.role, anchor, self.text);
        (label.size, label.strong, label.mono, label.halo) =
            (self.font_size, self.is_bold, self.is_monospace, true);
    }
}

/// Draws `lines` stacked and centred on `position`, if there is room for all of them. Returns
/// whether they were drawn.
pub(super) fn try_draw_lines(
    lines: &[TextLine<'_>],
    position: Point,
    occupancy: &mut Occupancy,
    scene: &mut Scene,
) -> bool {
    let has_room = try_reserve(lines, position, occupancy);
    if has_room {
        draw_lines(lines, position, Anchor::Middle, scene);
    }
    has_room
}

/// Reserves the space for `lines`, stacked around `position`, if all of it is free. Returns whether it was
/// reserved.
fn try_reserve(lines: &[TextLine<'_>], position: Point, occupancy: &mut Occupancy) -> bool {
    let rects = stack_lines(lines, position);
    let rects =
        rects.map(|(line, middle)| Rect::from_text(middle, Anchor::Middle, line.width(), line.font_size));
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

/// The room that `lines` need. A one-digit count of seconds gets room for a second digit, so that the label
/// doesn't move when the count reaches 10.
pub(super) fn text_size(lines: &[TextLine<'_>]) -> Size {
    let reserved_width = |line: &TextLine<'_>| {
        let may_gain_digit = line.text.chars().filter(char::is_ascii_digit).count() == 1;
        line.width() + if may_gain_digit { TextLine { text: "0", ..*line }.width() } else { 0.0 }
    };
    let height = lines.iter().map(|line| line.font_size * LINE_HEIGHT).sum();
    Size { width: lines.iter().map(reserved_width).fold(0.0, f64::max), height }
}

/// Says in the upper left corner whose slices are hatched, if there is room.
pub(super) fn explain_hatching(
    view: &RingView,
    shades: &[Shade],
    occupancy: &mut Occupancy,
    scene: &mut Scene,
) {
    const SWATCH: Size = Size { width: 22.0, height: 14.0 };

    let mut gone = view.ingesters.iter().zip(shades).filter(|(pod, _)| pod.is_gone() && pod.entry.is_some());
    let Some((first, shade)) = gone.next() else { return };
    let (text, role) = match gone.count() {
        0 => (format!("Still assigned to {}", first.name), shade.role),
        others => (
            format!("Still assigned to {} lost ingesters", format_count(others as u64 + 1)),
            Role::LineStrong,
        ),
    };
    let Rect { from: corner, .. } = occupancy.viewport;
    let margin = occupancy.viewport.side_margin();
    let line = TextLine::plain(&text, 13.0, Role::InkSoft);
    let top_left = corner.offset(margin, margin * 0.75);
    let bounds = Rect::new(top_left, SWATCH.width + 9.0 + line.width(), SWATCH.height);
    if occupancy.is_free(&bounds) {
        occupancy.text_bounds.push(bounds);
        let swatch = bounds.split_at_x(SWATCH.width).0;
        swatch.add_rounded_outline(3.0, scene.add_layer(role, Style::Fill).with_opacity(band::GONE_OPACITY));
        scene.add_layer(role, Style::Stroke(band::HATCH_WIDTH)).hatch(swatch.from, swatch.to, 7.0, false);
        line.draw(Point::new(swatch.to.x + 9.0, swatch.center().y), Anchor::Start, scene);
    }
}

/// Draws a sentence whose middle part stands out: in the centre if there is room, or else in the upper left corner.
pub(super) fn draw_caption(
    ([before, middle, after], role): &([String; 3], Role),
    layout: &RingLayout,
    occupancy: &mut Occupancy,
    scene: &mut Scene,
) {
    const FONT_SIZES: [(f64, f64); 3] = [(14.0, 21.0), (12.0, 16.0), (11.0, 12.0)];

    let margin = occupancy.viewport.side_margin() / 3.0;
    let corner = occupancy.viewport.from.offset(margin, margin);
    for is_centred in [true, false] {
        for &(small, large) in &FONT_SIZES[usize::from(layout.radius < 180.0)..] {
            let lines = [
                TextLine::plain(before, small, Role::InkSoft),
                TextLine::bold(middle, large, *role),
                TextLine::plain(after, small, Role::InkSoft),
            ];
            let lines = if after.is_empty() { &lines[..2] } else { &lines };
            let Size { width, height } = text_size(lines);
            let position = if is_centred { layout.center } else { corner.offset(width / 2.0, height / 2.0) };
            // A badge or a zone's name often reaches just into the centre.
            if [0.0, 12.0, -12.0, 24.0]
                .iter()
                .any(|y| try_draw_lines(lines, position.offset(0.0, *y), occupancy, scene))
            {
                return;
            }
        }
    }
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
            TextLine::bold(name, 13.0, Role::Ink),
            TextLine { is_monospace: true, ..TextLine::plain(&token, 12.0, Role::InkSoft) },
        ];
        let angle = angle_of((from + to) / 2.0);
        // On the left and right of the ring, a wide text needs a larger offset to clear the band.
        let offset = 20.0 + lines[0].width().max(lines[1].width()) / 2.0 * angle.sin().abs();
        let candidates = [offset, offset + 24.0, -layout.band - offset, -layout.band - offset - 24.0];
        let _ = candidates.into_iter().any(|offset| {
            try_draw_lines(&lines, polar(layout.center, angle, layout.radius + offset), occupancy, scene)
        });
    }
}

/// Shows how many ingesters have received the followed heartbeat. The count is always drawn, with as much of
/// its caption as fits.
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
    let free_radius =
        layout.discs.iter().map(|disc| disc.distance(layout.center)).fold(layout.radius, f64::min)
            - layout.rim_radius();
    // Reserve room for the largest count, so that the text doesn't move as the count grows.
    let total = format_count(total as u64);
    let widest_text = format!("{total} of {total}");
    let width_per_point = TextLine::bold(&widest_text, 1.0, Role::Ink).width();
    let font_size =
        (layout.radius * 0.16).clamp(22.0, 44.0).min((free_radius * 1.8 / width_per_point).floor().max(14.0));
    let with_caption = |caption| count_lines(&widest_text, font_size, caption);
    let fitting = captions
        .iter()
        .map(|caption| with_caption(caption))
        .find(|lines| try_reserve(lines, layout.center, occupancy));
    let lines = fitting.unwrap_or_else(|| with_caption(&[]));
    let mut lines = stack_lines(&lines, layout.center);
    if let Some((headline, Point { x, y })) = lines.next() {
        let gap = font_size * 0.8;
        for (text, x, anchor) in [
            (&*format_count(received_count as u64), x - gap, Anchor::End),
            ("of", x, Anchor::Middle),
            (&*total, x + gap, Anchor::Start),
        ] {
            TextLine { text, ..*headline }.draw(Point::new(x, y), anchor, scene);
        }
    }
    lines.for_each(|(line, position)| line.draw(position, Anchor::Middle, scene));
}

fn count_lines<'t>(count: &'t str, font_size: f64, caption: &'t [String]) -> Vec<TextLine<'t>> {
    let caption = caption.iter().map(|text| TextLine::plain(text, 14.0, Role::InkSoft));
    [TextLine::bold(count, font_size, Role::Ink)].into_iter().chain(caption).collect()
}

/// Draws the name of each non-ingester process beside its marker.
pub(super) fn label_other_processes(
    processes: &[(&OtherProcess, Point)],
    occupancy: &mut Occupancy,
    scene: &mut Scene,
) {
    for (process, position) in processes {
        let line = [TextLine::bold(&process.name, 13.0, Role::Ink)];
        let angles = [4.0, 0.0, 2.0, 6.0, 3.0, 5.0, 1.0, 7.0].map(|eighths| eighths * FRAC_PI_4);
        let mut places = [10.0, 26.0].into_iter().flat_map(|distance| {
            angles.map(|angle| Rect::beside(*position, angle, distance, text_size(&line)))
        });
        let _ = places.any(|bounds| try_draw_lines(&line, bounds.center(), occupancy, scene));
    }
}
