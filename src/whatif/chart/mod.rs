//! The answer as bars: one group for each point, the marked one in full colour.

pub(super) mod heat_map;
mod scale;

use scale::Scale;

use super::{Answer, Estimate, Point as Group};
use crate::draw::geometry::{Point, Size};
use crate::draw::palette::Role;
use crate::draw::scene::{Anchor, Scene, Style};

/// A chart of an answer.
#[derive(Debug)]
pub struct Bars<'a>(pub &'a Answer);

/// The same beside others. They have the same scale if they have the same unit, and a metric has one colour in all of them.
#[derive(Debug)]
pub(super) struct Chart<'a> {
    pub(super) answer: &'a Answer,
    /// All answers that are compared, in an order that is the same for each; also this one.
    pub(super) all: &'a [&'a Answer],
}

/// Below the bars: the values of the axis and its name.
const BOTTOM: f64 = 46.0;
/// From this width on, the names of the metrics stand beside the last bars.
const WIDE: f64 = 600.0;
/// The largest part of the width for these names, as the bars need the rest.
const MOST_BESIDE: f64 = 0.2;
/// Strong text of 13 pixels is as wide as text of this size.
const STRONG: f64 = 15.0;
/// Between two lines of text.
const LINE: f64 = 18.0;
/// The colours of the metrics: trouble first.
const COLOURS: [Role; 4] =
    [Role::Bad, Role::Owner { hue: 0 }, Role::Owner { hue: 2 }, Role::Owner { hue: 4 }];

/// Where the bars are.
struct Plot {
    left: f64,
    right: f64,
    top: f64,
    bottom: f64,
    scale: Scale,
}

impl Plot {
    fn y(&self, value: f64) -> f64 {
        self.bottom - self.scale.height(value) * (self.bottom - self.top)
    }
}

/// What a group has of each charted metric.
fn charted<'a>(answer: &Answer, group: &'a Group) -> impl Iterator<Item = Estimate> + use<'a> {
    answer.charted.iter().map(|(name, _)| group.estimate(name))
}

/// The estimated width of a text, as there is no font to measure.
pub(super) fn width(text: &str, size: f64) -> f64 {
    text.chars().count() as f64 * size * 0.58
}

impl Bars<'_> {
    /// Draws it.
    pub fn paint(&self, size: Size, scene: &mut Scene) {
        Chart { answer: self.0, all: &[self.0] }.paint(size, scene);
    }

    /// A group in words, shown when the pointer is on it.
    pub(super) fn says(&self, group: &Group) -> String {
        let unit = self.0.unit;
        let mut says = format!("{}: {}", self.0.axis_words, group.at);
        for ((_, words), one) in self.0.charted.iter().zip(charted(self.0, group)) {
            let text = |number: f64| unit.text(one.rounded(number.max(0.0)));
            let range = match one.high > one.low {
                true => format!(" ({} to {})", text(one.low), text(one.high)),
                false => String::new(),
            };
            says += &format!(" \u{b7} {words}: {}{range}", text(one.value));
        }
        says
    }
}

impl Chart<'_> {
    /// Draws it.
    pub(super) fn paint(&self, size: Size, scene: &mut Scene) {
        let answer = self.answer;
        scene.clear();
        scene.ground = Role::Ground;
        let plot = self.plot(size);
        self.axis(&plot, scene);
        let slot = (plot.right - plot.left) / answer.points.len().max(1) as f64;
        let middle = |place: usize| plot.left + (place as f64 + 0.5) * slot;
        for (place, group) in answer.points.iter().enumerate() {
            self.group(group, middle(place), slot, place == answer.marked, &plot, scene);
        }
        // Names that would touch are left out, never that of the marked group.
        let widest = answer.points.iter().map(|group| width(&group.at, 13.0)).fold(0.0, f64::max);
        let every = ((widest + 8.0) / slot).ceil().max(1.0) as usize;
        for (place, group) in answer.points.iter().enumerate() {
            if place % every == answer.marked % every {
                let is_marked = place == answer.marked;
                let role = if is_marked { Role::Ink } else { Role::InkSoft };
                let at = Point::new(middle(place), plot.bottom + 16.0);
                let label = scene.label(at, role, Anchor::Middle, format_args!("{}", group.at));
                (label.size, label.strong) = (13.0, is_marked);
            }
        }
        let half = width(answer.axis_words, 13.0) / 2.0;
        let at = Point::new(f64::midpoint(plot.left, plot.right).min(size.width - half), plot.bottom + 36.0);
        scene.label(at, Role::InkSoft, Anchor::Middle, format_args!("{}", answer.axis_words)).size = 13.0;
        self.legend(size, &plot, scene);
        // An invisible shape: with it, the page finds the group under the pointer and tints it.
        for place in 0..answer.points.len() {
            let at = Point::new(middle(place) - slot / 2.0, plot.top);
            scene.layer(Role::Ink, Style::Fill).faint(0.0).rect(at, slot, plot.bottom - plot.top);
        }
    }

    /// How much room the names of the metrics take beside the last bars; none if they stand above.
    fn beside(&self, size: Size) -> Option<f64> {
        let names =
            self.answer.charted.iter().map(|(_, words)| width(words, STRONG)).fold(0.0, f64::max) + 12.0;
        Some(names).filter(|names| size.width >= WIDE && *names <= size.width * MOST_BESIDE)
    }

    fn plot(&self, size: Size) -> Plot {
        let answer = self.answer;
        let alike = self.all.iter().filter(|other| other.unit == answer.unit);
        let estimates = alike.flat_map(|one| one.points.iter().flat_map(move |group| charted(one, group)));
        let values = Vec::from_iter(estimates.flat_map(|one| [one.value, one.high]));
        let scale = Scale::of(answer.unit, &values);
        let ticks = scale.ticks.iter().map(|tick| width(&answer.unit.text(*tick), 12.0));
        let beside = self.beside(size);
        let lines = u8::from(beside.is_none()) + u8::from(!answer.unit.measured().is_empty());
        Plot {
            left: ticks.fold(0.0, f64::max) + 16.0,
            right: size.width - beside.unwrap_or(2.0),
            // Above the highest bar stands its number.
            top: 24.0 + LINE * f64::from(lines),
            bottom: size.height - BOTTOM,
            scale,
        }
    }

    fn axis(&self, plot: &Plot, scene: &mut Scene) {
        let unit = self.answer.unit;
        for (place, tick) in plot.scale.ticks.iter().enumerate() {
            let y = plot.y(*tick);
            scene
                .layer(Role::Line, Style::Stroke(1.0))
                .line(Point::new(plot.left, y), Point::new(plot.right, y));
            // The bottom also stands for everything below it.
            let less = if plot.scale.is_log && place == 0 { "\u{2264}" } else { "" };
            let at = Point::new(plot.left - 8.0, y);
            scene.label(at, Role::InkSoft, Anchor::End, format_args!("{less}{}", unit.text(*tick))).size =
                12.0;
        }
        let log = if plot.scale.is_log { ", log scale" } else { "" };
        let at = Point::new(0.0, plot.top - 24.0 - LINE / 2.0);
        if !unit.measured().is_empty() {
            scene.label(at, Role::InkSoft, Anchor::Start, format_args!("{}{log}", unit.measured())).size =
                12.0;
        }
    }

    /// The colour of a metric.
    fn colour(&self, number: usize) -> Role {
        let mut names = Vec::new();
        for (_, words) in self.all.iter().flat_map(|answer| answer.charted) {
            if !names.contains(words) {
                names.push(*words);
            }
        }
        let own = self.answer.charted[number].1;
        COLOURS[names.iter().position(|words| *words == own).unwrap_or(number) % COLOURS.len()]
    }

    fn group(&self, group: &Group, middle: f64, slot: f64, is_marked: bool, plot: &Plot, scene: &mut Scene) {
        let count = self.answer.charted.len();
        let bar = (slot * 0.8 / count.max(1) as f64).min(44.0);
        let mut numbers = Vec::new();
        for (number, estimate) in charted(self.answer, group).enumerate() {
            let left = middle + (number as f64 - count as f64 / 2.0) * bar;
            // Zero is drawn as a line, to show that it was measured.
            let top = plot.y(estimate.value).min(plot.bottom - 2.0);
            let layer =
                scene.layer(self.colour(number), Style::Fill).faint(if is_marked { 1.0 } else { 0.5 });
            layer.rect(Point::new(left + 1.0, top), bar - 2.0, plot.bottom - top);
            if estimate.high > estimate.low {
                let ends =
                    [estimate.low, estimate.high].map(|value| Point::new(left + bar / 2.0, plot.y(value)));
                scene.layer(Role::Ink, Style::Stroke(1.5)).line(ends[0], ends[1]);
            }
            let text = self.answer.unit.text(estimate.rounded(estimate.value));
            // Beside each other, two numbers of the same height would touch.
            let half = width(&text, 13.0) / 2.0;
            let x = match (count, number) {
                (1, _) => middle,
                (_, 0) => middle - half - 3.0,
                _ => middle + half + 3.0,
            };
            numbers.push((x, half, plot.y(estimate.value.max(estimate.high)) - 12.0, text));
        }
        // On the bars of its neighbours, a number would look like theirs. The line under the chart also shows it.
        let free = slot - count as f64 / 2.0 * bar + 4.0;
        if !is_marked || numbers.iter().any(|(x, half, ..)| (x - middle).abs() + half > free) {
            return;
        }
        // At the edges they move inwards together.
        let over = |edge: f64| edge.max(0.0);
        let left = numbers.iter().map(|(x, half, ..)| over(plot.left - (x - half))).fold(0.0, f64::max);
        let right = numbers.iter().map(|(x, half, ..)| over(x + half - plot.right)).fold(0.0, f64::max);
        for (number, (x, _, y, text)) in numbers.iter().enumerate() {
            let at = Point::new(x + left - right, *y);
            let label = scene.label(at, self.colour(number), Anchor::Middle, format_args!("{text}"));
            (label.size, label.strong, label.halo) = (13.0, true, true);
        }
    }

    /// The metrics by name: beside the last bars where there is room, else above all.
    fn legend(&self, size: Size, plot: &Plot, scene: &mut Scene) {
        let answer = self.answer;
        let last =
            Vec::from_iter(answer.points.last().into_iter().flat_map(|group| charted(self.answer, group)));
        let mut places = Vec::from_iter(last.iter().map(|one| plot.y(one.value)).enumerate());
        let is_beside = self.beside(size).is_some();
        if is_beside {
            places.sort_by(|one, other| one.1.total_cmp(&other.1));
        }
        let mut x = 0.0;
        // Each leaves room for those under it.
        let mut free = plot.top;
        for (place, (number, y)) in places.iter().copied().enumerate() {
            let words = answer.charted[number].1;
            let under = (places.len() - 1 - place) as f64 * LINE;
            let at = if is_beside {
                Point::new(plot.right + 8.0, y.max(free).min(plot.bottom - 6.0 - under))
            } else {
                Point::new(x, 8.0)
            };
            free = at.y + LINE;
            x += width(words, STRONG) + 12.0;
            let label = scene.label(at, self.colour(number), Anchor::Start, format_args!("{words}"));
            (label.size, label.strong) = (13.0, true);
        }
    }
}
