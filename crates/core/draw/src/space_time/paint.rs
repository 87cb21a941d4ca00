//! Lays a space-time diagram out, and paints it.

use ringside_engine::base::logfmt::Level;
use ringside_engine::base::text::ellipsize;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::ExitReason;
use ringside_engine::sim::trace::{Peer, ProcessChange};

use super::axis::Axis;
use super::band::{BAND_HEIGHT, label_width, paint_band, paint_death, paint_pod_disc, paint_tinted_box};
use super::{Arrow, Band, Fate, Pin, SpaceTime};
use crate::geometry::{Point, Size};
use crate::palette::Role;
use crate::ring::Rect;
use crate::scene::{Anchor, Scene, Style};

/// Below this width, discs stand for the pods' names, and log lines are left to the list below the diagram.
const MIN_WIDE_WIDTH: f64 = 640.0;
const MAX_NAME_CHARS: usize = 26;
const LANE_PITCH: f64 = 52.0;
const COUNTDOWN_HEIGHT: f64 = 54.0;
const CALLOUT_ROW_HEIGHT: f64 = 48.0;
const FADED_OPACITY: f64 = 0.25;

struct Painter<'d> {
    diagram: &'d SpaceTime,
    scene: &'d mut Scene,
    axis: Axis,
    now: Instant,
    width: f64,
    is_wide: bool,
    first_lane_y: f64,
    lane_pitch: f64,
    /// Where labels are, including those that come after `now`, so that none moves as time passes.
    taken: Vec<Rect>,
}

impl SpaceTime {
    /// Paints what has happened up to `now`. Returns the size that it takes, and where each log line is pinned.
    pub fn paint(&self, now: Instant, width: f64, scene: &mut Scene) -> (Size, Vec<(usize, Point)>) {
        let is_wide = width >= MIN_WIDE_WIDTH;
        let names = self.lanes.iter().map(|lane| lane.name.len().min(MAX_NAME_CHARS));
        let margin = 176.0 + 7.0 * names.max().unwrap_or(0).saturating_sub(12) as f64;
        let (left, right) = (if is_wide { margin } else { 44.0 }, width - 8.0);
        let moments = (self.arrows.iter().flat_map(|arrow| [arrow.sent_at, arrow.arrives_at]))
            .chain(self.pins.iter().map(|pin| pin.at))
            .chain(self.lanes.iter().flat_map(|lane| lane.changes.iter().map(|(at, _)| *at)))
            .chain(self.band.iter().flat_map(|band| band.segments.iter().map(|segment| segment.from)));
        let mut axis = Axis::new(moments.chain([self.start, self.end]), left, right);
        axis.shows_clock = self.stage_height.is_some();
        scene.clear();
        scene.ground = Role::Ground;

        let callout_top = self.paint_key(if is_wide { left } else { 0.0 }, width, scene) + 6.0;
        let has_countdown = self.band.as_ref().is_some_and(|band| !band.countdown.is_empty());
        let band_top = callout_top
            + if is_wide { CALLOUT_ROW_HEIGHT } else { 20.0 }
            + if has_countdown { COUNTDOWN_HEIGHT } else { 0.0 };
        let first_lane_y = band_top + self.band.as_ref().map_or(0.0, |_| BAND_HEIGHT) + 36.0;
        // In the essay, the row stays free for whichever line the reader chooses.
        let has_lower_callouts =
            self.stage_height.is_none() || self.pins.iter().any(|pin| pin.has_callout && pin.lane > 0);
        let axis_gap = if is_wide && has_lower_callouts { 28.0 + CALLOUT_ROW_HEIGHT } else { 28.0 };
        let lane_pitch = self.stage_height.map_or(LANE_PITCH, |height| {
            let gap_count = (self.lanes.len() - 1).max(1) as f64;
            ((height - first_lane_y - axis_gap - 48.0) / gap_count).floor().clamp(25.0, 88.0)
        });
        let mut painter = Painter {
            diagram: self,
            scene,
            axis,
            now,
            width,
            is_wide,
            first_lane_y,
            lane_pitch,
            taken: Vec::new(),
        };
        let last_lane_y = painter.lane_y(self.lanes.len() - 1);
        let axis_y = last_lane_y + axis_gap;
        painter.axis.paint(self.start, (first_lane_y - 36.0, axis_y), painter.scene);
        if let Some(band) = &self.band {
            painter.paint_belief(band, band_top, callout_top);
        }
        painter.paint_lanes();
        painter.paint_arrows();
        painter.paint_changes();
        painter.label_arrows();
        let pins = painter.paint_pins([callout_top + CALLOUT_ROW_HEIGHT - 8.0, last_lane_y + 28.0]);
        if now < self.end {
            let x = painter.axis.x(now);
            let cursor = painter.scene.add_layer(Role::Ink, Style::Stroke(1.0)).with_opacity(0.5);
            cursor.line(Point::new(x, band_top), Point::new(x, axis_y));
        }
        let scale = if self.omissions.is_empty() {
            "quiet time is squeezed: 1 tick is 1\u{202f}s"
        } else {
            "1 tick is 1\u{202f}s"
        };
        let note: Vec<_> = [scale].into_iter().chain(self.omissions.iter().map(String::as_str)).collect();
        scene.add_text(Point::new(right, axis_y + 38.0), Role::InkSoft, Anchor::End, &note.join(" · "));
        (Size { width, height: axis_y + 48.0 }, pins)
    }

    /// Paints the key to the symbols that occur, in as many rows as it needs. Returns its lower edge.
    fn paint_key(&self, left: f64, width: f64, scene: &mut Scene) -> f64 {
        type PaintSymbol = fn(Point, &mut Scene);
        let has_fate = |fate| self.arrows.iter().any(|arrow| arrow.fate == fate);
        let symbols: [(&str, bool, PaintSymbol); 6] = [
            ("message", true, |at, scene| paint_line(&key_line(at), (Role::Ink, 1.0), false, true, scene)),
            ("reply", self.arrows.iter().any(|arrow| arrow.is_reply), |at, scene| {
                paint_line(&key_line(at), (Role::Ink, 1.0), true, true, scene);
            }),
            ("lost", has_fate(Fate::Lost), |at, scene| paint_fate(Fate::Lost, at, (Role::Ink, 1.0), scene)),
            ("waits unread", has_fate(Fate::Waiting), |at, scene| {
                paint_fate(Fate::Waiting, at, (Role::Ink, 1.0), scene)
            }),
            ("timer runs", !self.timers.is_empty(), |at, scene| paint_timer(key_line(at), 1.0, scene)),
            ("log line", !self.pins.is_empty(), |at, scene| paint_pin(at, (Role::Ink, 1.0), scene)),
        ];
        let mut at = Point::new(left, 10.0);
        for (text, _, paint_symbol) in symbols.into_iter().filter(|(_, occurs, _)| *occurs) {
            if at.x + 28.0 + label_width(text) > width {
                at = Point::new(left, at.y + 20.0);
            }
            paint_symbol(at.offset(12.0, 0.0), scene);
            scene.add_text(at.offset(28.0, 0.0), Role::InkSoft, Anchor::Start, text);
            at.x += 40.0 + label_width(text);
        }
        at.y + 10.0
    }
}

impl Painter<'_> {
    fn lane_y(&self, lane: usize) -> f64 {
        self.first_lane_y + lane as f64 * self.lane_pitch
    }

    fn point(&self, at: Instant, lane: usize) -> Point {
        Point::new(self.axis.x(at), self.lane_y(lane))
    }

    fn paint_belief(&mut self, band: &Band, top: f64, narrow_title_y: f64) {
        let [who, about] = &band.title;
        let mut add_title = |y: f64, text: &str| {
            self.scene.add_text(Point::new(0.0, y), Role::InkSoft, Anchor::Start, text);
        };
        if self.is_wide {
            add_title(top + 6.0, &ellipsize(who, MAX_NAME_CHARS + 14));
            add_title(top + 22.0, &ellipsize(about, MAX_NAME_CHARS + 6));
        } else {
            add_title(narrow_title_y + 8.0, &format!("{who} {about}"));
        }
        paint_band(&band.segments, self.now.min(self.diagram.end), &self.axis, top, self.scene);
        for (index, segment) in band.segments.iter().enumerate().filter(|(_, it)| it.role == Role::Warn) {
            let end = band.segments.get(index + 1).map_or(self.diagram.end, |next| next.from);
            let deadlines = band.countdown.iter().filter(|(set_at, _)| (segment.from..end).contains(set_at));
            self.paint_countdown(&deadlines.copied().collect::<Vec<_>>(), end, top - 2.0);
        }
    }

    /// Paints the time that is left of one suspicion as the height of an area above `base`.
    fn paint_countdown(&mut self, deadlines: &[(Instant, Instant)], end: Instant, base: f64) {
        let Some(&(start, first_deadline)) = deadlines.first().filter(|(start, _)| *start <= self.now) else {
            return;
        };
        let point = |at: Instant, deadline: Instant| {
            let share = deadline.since(at).div_duration_f64(first_deadline.since(start));
            Point::new(self.axis.x(at), base - share * (COUNTDOWN_HEIGHT - 22.0))
        };
        let (mut edge, mut free_x) = (Vec::new(), 0.0);
        let ends = deadlines.iter().skip(1).map(|(set_at, _)| *set_at).chain([end]);
        for (&(set_at, deadline), until) in
            deadlines.iter().zip(ends).filter(|((set_at, _), _)| *set_at <= self.now)
        {
            let corner = point(set_at, deadline);
            edge.extend([corner, point(until.min(self.now), deadline)]);
            let seconds = deadline.since(start).as_secs_f64().round();
            let text = match (self.is_wide, set_at == start, until == end) {
                (true, true, _) => format!("countdown: {seconds}\u{202f}s"),
                (true, false, true) => format!("{seconds}\u{202f}s in all"),
                _ => format!("{seconds}\u{202f}s"),
            };
            if corner.x >= free_x {
                free_x = corner.x + label_width(&text);
                let at =
                    Point::new((corner.x + 5.0).min(self.width - label_width(&text) * 1.25), corner.y - 9.0);
                self.scene.add_text(at, Role::Warn, Anchor::Start, &text).strong = true;
            }
        }
        let area = self.scene.add_layer(Role::Warn, Style::Fill).with_opacity(0.12);
        area.move_to(Point::new(edge[0].x, base));
        edge.iter().chain([&Point::new(edge[edge.len() - 1].x, base)]).for_each(|point| area.line_to(*point));
        paint_line(&edge, (Role::Warn, 1.0), false, false, self.scene);
    }

    fn paint_lanes(&mut self) {
        let diagram = self.diagram;
        for (index, lane) in diagram.lanes.iter().enumerate() {
            let (from, to) = (self.point(diagram.start, index), self.point(diagram.end, index));
            self.scene.add_layer(Role::Mute, Style::Dotted(1.5)).line(from, to);
            let ends = lane.changes.iter().skip(1).map(|(at, _)| *at).chain([diagram.end]);
            for (&(at, change), until) in lane.changes.iter().zip(ends) {
                if !matches!(change, ProcessChange::Exited(_) | ProcessChange::Paused) {
                    let (from, to) = (self.point(at, index), self.point(until, index));
                    self.scene.add_layer(Role::Mute, Style::Stroke(2.5)).line(from, to);
                }
            }
            let mut name_x = 0.0;
            if let Peer::Pod(pod) = lane.peer {
                let hue = lane.hue.unwrap_or(pod);
                paint_pod_disc(Point::new(13.0, from.y), 12.0, hue, &lane.name, self.scene);
                name_x = 34.0;
            }
            let group = |name: &str| name.trim_end_matches(|c: char| c.is_ascii_digit()).to_owned();
            let at = match lane.peer {
                _ if self.is_wide => Point::new(name_x, from.y),
                Peer::Dns | Peer::Store => Point::new(0.0, from.y),
                Peer::Pod(_) if group(&lane.name) == group(&diagram.lanes[0].name) => continue,
                Peer::Pod(_) | Peer::Unknown(_) => Point::new(0.0, from.y + 21.0),
            };
            let name = ellipsize(&lane.name, MAX_NAME_CHARS);
            let label = self.scene.add_text(at, Role::Ink, Anchor::Start, &name);
            (label.size, label.strong, label.halo) =
                (if self.is_wide { 13.0 } else { 11.0 }, index == 0, true);
            self.taken.push(Rect::from_text(at, Anchor::Start, label_width(&name), 12.0));
        }
        for timer in diagram.timers.iter().filter(|timer| timer.from < self.now) {
            let line = [self.point(timer.from, timer.lane), self.point(timer.to.min(self.now), timer.lane)];
            paint_timer(line, opacity(timer.is_faded), self.scene);
        }
    }

    fn paint_changes(&mut self) {
        for (index, lane) in self.diagram.lanes.iter().enumerate() {
            for &(at, change) in &lane.changes {
                let (role, text) = match change {
                    ProcessChange::WasRunning => continue,
                    ProcessChange::Started => (Role::InkSoft, "starts"),
                    ProcessChange::Ready => (Role::Good, "ready"),
                    ProcessChange::Paused => (Role::Warn, "paused"),
                    ProcessChange::Resumed => (Role::InkSoft, "wakes up"),
                    ProcessChange::Exited(ExitReason::Stopped) => (Role::InkSoft, "stops"),
                    ProcessChange::Exited(ExitReason::Killed) => (Role::Bad, "killed"),
                    ProcessChange::Exited(ExitReason::Failed) => (Role::Bad, "crashes"),
                };
                let center = self.point(at, index);
                let places = [(0.0, -17.0), (18.0, -17.0), (40.0, 15.0), (0.0, 17.0)];
                let places = places.map(|(dx, dy)| (center.offset(dx, dy), Anchor::Middle));
                self.place_label(text, role, &places, at);
                match change {
                    _ if at > self.now => {}
                    ProcessChange::Exited(ExitReason::Killed | ExitReason::Failed) => {
                        paint_death(center, self.scene)
                    }
                    _ => self.scene.add_layer(role, Style::Fill).disc(center, 4.5),
                }
            }
        }
    }

    /// A message to the sender itself is a loop above its lane.
    fn path_of(&self, arrow: &Arrow) -> Vec<Point> {
        let (from, to) = (self.point(arrow.sent_at, arrow.from), self.point(arrow.arrives_at, arrow.to));
        if arrow.from == arrow.to {
            return vec![from, Point::new((from.x + to.x) / 2.0, from.y - 18.0), to];
        }
        let gap = if arrow.fate == Fate::Read { 2.0 } else { 6.0 };
        vec![from, Point::new(to.x, to.y - gap * (to.y - from.y).signum())]
    }

    fn paint_arrows(&mut self) {
        let (diagram, now) = (self.diagram, self.now);
        let routine = diagram.routine.iter().filter(|arrow| arrow.sent_at <= now);
        let routine: Vec<_> = routine.map(|arrow| self.path_of(arrow)).collect();
        let layer = self.scene.add_layer(Role::Traffic, Style::Stroke(1.0)).with_opacity(0.3);
        routine.iter().for_each(|path| layer.line(path[0], path[path.len() - 1]));
        for arrow in diagram.arrows.iter().filter(|arrow| arrow.sent_at <= now) {
            let colour = (arrow.role, opacity(arrow.is_faded));
            paint_line(&self.path_of(arrow), colour, arrow.is_reply, arrow.fate == Fate::Read, self.scene);
            paint_fate(arrow.fate, self.point(arrow.arrives_at, arrow.to), colour, self.scene);
        }
    }

    /// Labels the first arrow of each kind that has room beside it.
    fn label_arrows(&mut self) {
        let mut labelled: Vec<&str> = vec![""];
        for arrow in self.diagram.arrows.iter().filter(|arrow| !arrow.is_faded) {
            if labelled.contains(&&*arrow.label) {
                continue;
            }
            let path = self.path_of(arrow);
            let (from, to) = (path[0], path[1]);
            let gap_count = arrow.from.abs_diff(arrow.to).max(1);
            let mut places = Vec::new();
            for dx in [7.0, -7.0, 18.0, -18.0, 32.0, -32.0, 50.0] {
                for gap in 0..gap_count {
                    for offset in [0.5, 0.28, 0.72] {
                        let share = (gap as f64 + offset) / gap_count as f64;
                        let at = from.lerp(to, share).offset(dx, 0.0);
                        places.push((at, if dx > 0.0 { Anchor::Start } else { Anchor::End }));
                    }
                }
            }
            // As a last resort, above the first lane, where no arrow is.
            if arrow.from == 0 || arrow.to == 0 {
                let x = if arrow.from == 0 { from.x } else { to.x };
                let anchors = [(0.0, Anchor::End), (0.0, Anchor::Middle), (8.0, Anchor::Start)];
                places.extend(
                    anchors.map(|(dx, anchor)| (Point::new(x + dx, self.first_lane_y - 17.0), anchor)),
                );
            }
            if self.place_label(&arrow.label, arrow.role, &places, arrow.sent_at) {
                labelled.push(&arrow.label);
            }
        }
    }

    /// Puts a label at the first of `places` where it meets no arrow and no other label. Returns whether there
    /// was one.
    fn place_label(
        &mut self,
        text: &str,
        role: Role,
        places: &[(Point, Anchor)],
        appears_at: Instant,
    ) -> bool {
        let width = label_width(text);
        let area_at = |(at, anchor): (Point, Anchor)| Rect::from_text(at, anchor, width, 12.0);
        let is_free = |area: Rect| {
            let is_inside = area.from.x >= self.axis.x(Instant::START) - 20.0 && area.to.x <= self.width;
            is_inside
                && self.taken.iter().all(|other| !other.overlaps(&area))
                && self.diagram.arrows.iter().all(|arrow| arrow.is_faded || !self.crosses(arrow, &area))
        };
        let Some(&(at, anchor)) = places.iter().find(|place| is_free(area_at(**place))) else { return false };
        self.taken.push(area_at((at, anchor)));
        if appears_at <= self.now {
            let label = self.scene.add_text(at, role, anchor, text);
            (label.strong, label.halo) = (role != Role::InkSoft, true);
        }
        true
    }

    fn crosses(&self, arrow: &Arrow, area: &Rect) -> bool {
        let (from_y, to_y) = (self.lane_y(arrow.from), self.lane_y(arrow.to));
        // A loop reaches above its lane.
        let to_y = if arrow.from == arrow.to { from_y - 18.0 } else { to_y };
        if from_y.max(to_y) < area.from.y || from_y.min(to_y) > area.to.y {
            return false;
        }
        let (from_x, to_x) = (self.axis.x(arrow.sent_at), self.axis.x(arrow.arrives_at));
        let x_at = |y: f64| from_x + (to_x - from_x) * ((y - from_y) / (to_y - from_y)).clamp(0.0, 1.0);
        let (top_x, bottom_x) = (x_at(area.from.y), x_at(area.to.y));
        top_x.max(bottom_x) > area.from.x - 2.0 && top_x.min(bottom_x) < area.to.x + 2.0
    }

    /// Paints the log lines so far. The first lane's callouts end at `above`, and the others begin at `below`.
    fn paint_pins(&mut self, [above, below]: [f64; 2]) -> Vec<(usize, Point)> {
        let mut pins = Vec::new();
        let now = self.now;
        for pin in self.diagram.pins.iter().filter(|pin| pin.at <= now) {
            let (at, role) = (self.point(pin.at, pin.lane), level_role(pin.level));
            if pin.has_callout && self.is_wide {
                self.paint_callout(pin, at, if pin.lane == 0 { above } else { below });
            }
            paint_pin(at, (role, opacity(pin.is_faded)), self.scene);
            pins.push((pin.event, at));
        }
        pins
    }

    /// Paints a line's text in a box, in two rows if it is long, unless another box is in the way.
    fn paint_callout(&mut self, pin: &Pin, at: Point, edge_y: f64) {
        const CHAR_WIDTH: f64 = 7.25;
        const MAX_ROW_CHARS: usize = 44;

        let text = ellipsize(&pin.text, 110);
        let middle = text.floor_char_boundary(text.len() / 2 - 4);
        let rows = match text[middle..].find(' ').filter(|_| text.len() > MAX_ROW_CHARS) {
            Some(offset) => vec![&text[..middle + offset], &text[middle + offset + 1..]],
            None => vec![&*text],
        };
        let width = rows.iter().map(|row| row.chars().count()).max().unwrap_or(0) as f64 * CHAR_WIDTH + 18.0;
        let height = rows.len() as f64 * 15.0 + 10.0;
        let top = if edge_y < at.y { edge_y - height } else { edge_y };
        let areas = [16.0 - width, -16.0, -width / 2.0].map(|dx| {
            let left = (at.x + dx).min(self.width - width - 1.0).max(self.axis.x(Instant::START) - 16.0);
            Rect::new(Point::new(left, top), width, height)
        });
        let Some(area) = areas.into_iter().find(|area| self.taken.iter().all(|other| !other.overlaps(area)))
        else {
            return;
        };
        let role = level_role(pin.level);
        self.scene.add_layer(role, Style::Stroke(1.0)).line(at, Point::new(at.x, edge_y));
        paint_tinted_box(&area, role, self.scene);
        for (index, row) in rows.iter().enumerate() {
            let at = Point::new(area.from.x + 9.0, top + 12.5 + index as f64 * 15.0);
            self.scene.add_label(at, role, Anchor::Start, format_args!("{row}")).mono = true;
        }
        self.taken.push(area);
    }
}

/// A role and an opacity.
type Colour = (Role, f64);

const fn opacity(is_faded: bool) -> f64 {
    if is_faded { FADED_OPACITY } else { 1.0 }
}

const fn level_role(level: Level) -> Role {
    match level {
        Level::Error => Role::Bad,
        Level::Warn => Role::Warn,
        Level::Info | Level::Debug => Role::Ink,
    }
}

fn key_line(center: Point) -> [Point; 2] {
    [-10.0, 10.0].map(|dx| center.offset(dx, 0.0))
}

fn paint_line(path: &[Point], (role, opacity): Colour, is_dashed: bool, has_head: bool, scene: &mut Scene) {
    let style = if is_dashed { Style::Dashed(1.4) } else { Style::Stroke(1.4) };
    let line = scene.add_layer(role, style).with_opacity(opacity);
    line.move_to(path[0]);
    path[1..].iter().for_each(|point| line.line_to(*point));
    if let (true, [.., from, tip]) = (has_head, path) {
        let length = from.distance(*tip).max(1.0);
        let (dx, dy) = ((tip.x - from.x) / length, (tip.y - from.y) / length);
        let corner = |side: f64| Point::new(tip.x - dx * 8.0 - dy * side, tip.y - dy * 8.0 + dx * side);
        scene.add_layer(role, Style::Fill).with_opacity(opacity).outline([*tip, corner(3.4), corner(-3.4)]);
    }
}

fn paint_fate(fate: Fate, at: Point, (role, opacity): Colour, scene: &mut Scene) {
    match fate {
        Fate::Read => {}
        Fate::Lost => scene.add_layer(Role::Bad, Style::Stroke(1.8)).with_opacity(opacity).cross(at, 4.0),
        Fate::Waiting => {
            scene.add_layer(Role::Ground, Style::Fill).disc(at, 4.5);
            scene.add_layer(role, Style::Stroke(1.6)).with_opacity(opacity).disc(at, 4.5);
        }
    }
}

fn paint_timer([from, to]: [Point; 2], opacity: f64, scene: &mut Scene) {
    scene.add_layer(Role::LineStrong, Style::Stroke(4.5)).with_opacity(opacity).line(from, to);
}

fn paint_pin(at: Point, (role, opacity): Colour, scene: &mut Scene) {
    scene.add_layer(Role::Ground, Style::Fill).rect(at.offset(-6.0, -6.0), 12.0, 12.0);
    scene.add_layer(role, Style::Fill).with_opacity(opacity).rect(at.offset(-4.5, -4.5), 9.0, 9.0);
}
