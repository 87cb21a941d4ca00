//! Draws the lanes of a real cluster: pushes, queries and the ring. What wasn't measured is dashed.

use std::ops::Range;
use std::sync::Arc;

use ringside_engine::base::text::{ellipsize, plural};
use ringside_engine::base::time::Instant;

use super::overview::{FOOTER_HEIGHT, ROW_HEIGHT};
use super::requests::{BarLook, FAILING, PARTLY_FAILING, QUIET, WARNING, format_length};
use super::{LaneArea, TimeWindow, TimelineDiagram};
use crate::geometry::{Point, Size};
use crate::palette::Role;
use crate::real::live::levels::{Levels, RequestLevel, RingLevel};
use crate::scene::{Anchor, Scene, Style};
use crate::snapshot::Snapshot;

const AWAY: BarLook = BarLook { fill: Role::LineStrong, opacity: 0.4, text: Role::Ink };
/// A bar that has only its text. It gets a dashed outline.
const BLANK: BarLook = BarLook { opacity: 0.0, ..QUIET };
const TOP: f64 = 22.0;
const NAMES: [&str; 3] = ["Pushes", "Queries", "Ring"];

pub struct MeasuredLanes<'a> {
    /// Each change with its time, oldest first.
    pub levels: &'a [(Instant, Levels)],
    /// When the last level ends.
    pub end: Instant,
    pub now: Instant,
    pub window: TimeWindow,
}

/// A bar's look, and its text in two lengths.
type Bar = (BarLook, [String; 2]);

impl MeasuredLanes<'_> {
    /// The room beside the lanes. My cluster's slider must have the same.
    pub(crate) const NAMES_WIDTH: f64 = 64.0;
    pub const HEIGHT: f64 = TOP + 3.0 * ROW_HEIGHT + FOOTER_HEIGHT;

    /// `format_time` labels the axis.
    pub fn paint(&self, width: f64, format_time: &dyn Fn(Instant) -> String, scene: &mut Scene) {
        let area = LaneArea {
            window: self.window,
            left: Self::NAMES_WIDTH,
            right: width.max(Self::NAMES_WIDTH + 1.0),
            top: TOP,
            lane_height: ROW_HEIGHT,
            lane_count: 3,
        };
        let timeline = TimelineDiagram { area, simulated_until: self.end, ..TimelineDiagram::new() };
        for (name, lane) in NAMES.into_iter().zip(0..) {
            scene.add_text(
                Point::new(area.left - 8.0, area.lane_middle(lane)),
                Role::InkSoft,
                Anchor::End,
                name,
            );
            timeline.paint_blank_parts(self.levels.first().map(|(at, _)| *at), lane, scene);
            for (time, levels) in self.stretches(lane as usize) {
                let (look, [long, short]) = match levels.requests.get(lane as usize) {
                    Some(level) => request_bar(*level, &time),
                    None => ring_bar(&levels.ring, &time),
                };
                if look.opacity == 0.0
                    && let Some((left, right)) = timeline.visible_range(time.start, time.end)
                {
                    let corner = Point::new(left + 0.5, area.lane_top(lane) + 2.0);
                    let layer = scene.add_layer(Role::Mute, Style::Dashed(1.0));
                    layer.rounded_rect(corner, (right - left - 2.0).max(1.0), ROW_HEIGHT - 4.0);
                }
                timeline.paint_bar(time, lane, look, [&long, &short], scene);
            }
        }

        let ticks = self.window.ticks((area.right - area.left) / 130.0);
        for at in ticks.into_iter().map(|(at, _)| at) {
            let x = area.x_of(at).min(area.right - 28.0);
            scene.add_text(
                Point::new(x, area.bottom() + 13.0),
                Role::InkSoft,
                Anchor::Middle,
                &format_time(at),
            );
        }
        let size = Size { width, height: Self::HEIGHT };
        timeline.paint_cursor(&Snapshot { now: self.now, ..Snapshot::default() }, size, scene);
    }

    /// The times during which one lane doesn't change.
    fn stretches(&self, lane: usize) -> Vec<(Range<Instant>, &Levels)> {
        let is_same = |a: &Levels, b: &Levels| match a.requests.get(lane) {
            Some(level) => *level == b.requests[lane],
            None => a.ring == b.ring,
        };
        let starts: Vec<_> =
            self.levels.chunk_by(|a, b| is_same(&a.1, &b.1)).map(|alike| &alike[0]).collect();
        let ends = starts.iter().skip(1).map(|(at, _)| *at).chain([self.end]);
        starts.iter().zip(ends).map(|((start, levels), end)| (*start..end, levels)).collect()
    }
}

fn timed(word: &str, time: &Range<Instant>) -> [String; 2] {
    [format!("{word} for {}", format_length(time.end.since(time.start))), word.to_owned()]
}

fn request_bar(level: RequestLevel, time: &Range<Instant>) -> Bar {
    let (look, word) = match level {
        RequestLevel::NoData => (BLANK, "no data"),
        RequestLevel::Unmeasured => (BLANK, "not measured"),
        RequestLevel::NoneSeen => (BLANK, "none seen"),
        RequestLevel::Work => (QUIET, "work"),
        RequestLevel::NoSpare => (WARNING, "no spare"),
        RequestLevel::Unclear => (BLANK, "unclear"),
        RequestLevel::Discarded => (PARTLY_FAILING, "lose lines"),
        RequestLevel::SomeRejected => (PARTLY_FAILING, "some are rejected"),
        RequestLevel::Rejected => (FAILING, "rejected"),
        RequestLevel::SomeFail => (PARTLY_FAILING, "some fail"),
        RequestLevel::Fail => (FAILING, "fail"),
    };
    (look, if level.is_fault() { timed(word, time) } else { [word.to_owned(), word.to_owned()] })
}

fn ring_bar(level: &RingLevel, time: &Range<Instant>) -> Bar {
    let named = |names: &[Arc<str>], word: &str| {
        let counted = format!("{} {word}", names.len());
        match names {
            [only] => [format!("{} is {word}", ellipsize(only, 40)), counted],
            _ => [counted.clone(), counted],
        }
    };
    match level {
        RingLevel::NoData => (BLANK, ["no data".to_owned(), String::new()]),
        RingLevel::Whole(count) => (QUIET, [plural(*count as u64, "ingester"), count.to_string()]),
        RingLevel::Away(names) => (AWAY, named(names, "away")),
        RingLevel::Down(names) => (PARTLY_FAILING, named(names, "down")),
        RingLevel::Separate(count) => (FAILING, timed(&format!("{count} rings"), time)),
    }
}
