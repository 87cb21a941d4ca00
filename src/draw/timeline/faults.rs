//! Draws the rows of faults: a box for each fault that lasts, and a mark for each other command.

use super::{FONT_SIZE, Row, TimelineDiagram};
use crate::base::text::ellipsize;
use crate::base::time::Instant;
use crate::draw::geometry::Point;
use crate::draw::interaction::{Hover, Interaction};
use crate::draw::palette::Role;
use crate::draw::scene::{Anchor, Scene, Style};
use crate::draw::snapshot::{History, Milestone, MilestoneTopic};
use crate::draw::text_width::text_width;

/// The distance from a mark's centre to its label. Marks that are closer than this are merged.
const MARK_SPACING: f64 = 9.0;
/// A label that has to be shorter than this says nothing.
const MIN_LABEL_CHARS: usize = 10;

/// Something to draw in a row of faults.
struct Item<'t> {
    x: f64,
    shape: Shape,
    text: &'t str,
    /// The index in the history's milestones.
    milestone: Option<usize>,
    /// How many later marks were merged into this one.
    merged_count: usize,
}

#[derive(Clone, Copy, PartialEq)]
enum Shape {
    Span { right: f64 },
    Fault,
    Command,
    Coming,
    Divergence,
}

impl Item<'_> {
    fn label(&self) -> String {
        match self.merged_count {
            0 => self.text.to_owned(),
            count => format!("{}, +{count}", self.text),
        }
    }

    /// Where the label begins: inside a box if it fits, and otherwise after the shape.
    fn label_x(&self, label: &str) -> f64 {
        match self.shape {
            Shape::Span { right } if self.x + MARK_SPACING + label_width(label) > right => right + 5.0,
            Shape::Span { .. } => self.x + 6.0,
            _ => self.x + MARK_SPACING,
        }
    }

    /// The x coordinate up to which the item and its whole label need room.
    fn end_x(&self) -> f64 {
        let label = self.label();
        let label_end = self.label_x(&label) + label_width(&label);
        match self.shape {
            Shape::Span { right } => label_end.max(right),
            _ => label_end,
        }
    }
}

impl TimelineDiagram {
    /// Whether a second row of faults may be of use.
    pub(super) fn has_several_faults(&self, history: &History) -> bool {
        let spans = self.overview.iter().flat_map(|overview| &overview.faults);
        let span_count = spans.filter(|span| span.from <= self.simulated_until).count();
        let coming_count = self.coming.iter().filter(|(at, _)| !self.is_edge_of_span(*at)).count();
        let marks = history.milestones.iter().filter(|milestone| self.has_mark(milestone));
        span_count + coming_count + marks.take(2).count() > 1
    }

    fn has_mark(&self, milestone: &Milestone) -> bool {
        let is_about_pods = milestone.node.is_some() || !milestone.others.is_empty();
        milestone.topic == MilestoneTopic::Command && (is_about_pods || !self.is_edge_of_span(milestone.at))
    }

    fn is_edge_of_span(&self, at: Instant) -> bool {
        let mut spans = self.overview.iter().flat_map(|overview| &overview.faults);
        spans.any(|span| span.from <= self.simulated_until && (span.from == at || span.to == Some(at)))
    }

    pub(super) fn paint_faults(&mut self, history: &History, interaction: &Interaction, scene: &mut Scene) {
        let lanes = self.rows.iter().zip(0..).filter(|(row, _)| **row == Row::Faults);
        let mut rows: Vec<(f64, Vec<Item<'_>>)> =
            lanes.map(|(_, lane)| (self.area.lane_middle(lane), Vec::new())).collect();
        for item in self.fault_items(history) {
            let end_of = |items: &[Item<'_>]| items.last().map_or(f64::MIN, Item::end_x);
            // The first row with room, or else the one that is free soonest.
            let free_at = |(_, items): &(f64, Vec<Item<'_>>)| end_of(items).max(item.x - MARK_SPACING);
            if let Some((_, items)) = rows.iter_mut().min_by(|a, b| free_at(a).total_cmp(&free_at(b))) {
                items.push(item);
            }
        }
        let mut flags = Vec::new();
        for (y, items) in &rows {
            let is_hovered = |item: &Item<'_>| {
                item.milestone.is_some_and(|index| interaction.hover == Some(Hover::Milestone(index)))
            };
            for (index, item) in items.iter().enumerate() {
                self.paint_shape(item, *y, is_hovered(item), scene);
                let free_to = items.get(index + 1).map_or(self.area.right, |next| next.x - MARK_SPACING);
                let free_from =
                    index.checked_sub(1).map_or(self.area.left, |previous| items[previous].end_x());
                paint_label(item, *y, (free_from, free_to), scene);
                flags.extend(item.milestone.map(|milestone| (item.x, milestone)));
            }
        }
        self.flags = flags;
    }

    /// The items inside the window, from left to right.
    fn fault_items<'t>(&'t self, history: &'t History) -> Vec<Item<'t>> {
        let area = &self.area;
        let mark = |at: Instant, shape: Shape, text: &'t str, milestone: Option<usize>| {
            area.window.contains(at).then(|| Item {
                x: area.x_of(at),
                shape,
                text,
                milestone,
                merged_count: 0,
            })
        };
        let spans = self.overview.iter().flat_map(|overview| &overview.faults);
        let spans = spans.filter(|span| span.from <= self.simulated_until).filter_map(|span| {
            let (x, right) = self.visible_range(span.from, span.to.unwrap_or(self.simulated_until))?;
            let shape = Shape::Span { right: right.max(x + 3.0) };
            Some(Item { x, shape, text: &span.label, milestone: None, merged_count: 0 })
        });
        let past = history.milestones.iter().enumerate().filter(|(_, milestone)| self.has_mark(milestone));
        let past = past.filter_map(|(index, milestone)| {
            let shape = if milestone.is_fault { Shape::Fault } else { Shape::Command };
            mark(milestone.at, shape, &milestone.text, Some(index))
        });
        let coming = self.coming.iter().filter(|(at, _)| !self.is_edge_of_span(*at));
        let coming = coming.filter_map(|(at, text)| mark(*at, Shape::Coming, text, None));
        let divergence =
            self.parts_at.and_then(|at| mark(at, Shape::Divergence, "the runs differ from here", None));
        let mut items: Vec<_> = spans.chain(past).chain(coming).chain(divergence).collect();
        items.sort_by(|a, b| a.x.total_cmp(&b.x));
        items.dedup_by(|later, first| {
            let is_span = matches!(first.shape, Shape::Span { .. });
            let is_merged = !is_span && later.shape == first.shape && later.x - first.x < MARK_SPACING;
            first.merged_count += usize::from(is_merged);
            is_merged
        });
        items
    }

    fn paint_shape(&self, item: &Item<'_>, y: f64, is_hovered: bool, scene: &mut Scene) {
        let (x, center) = (item.x, Point::new(item.x, y));
        match item.shape {
            Shape::Span { right } => {
                let height = self.bar_thickness();
                let top_left = Point::new(x, y - height / 2.0);
                scene.add_layer(Role::Surface, Style::Fill).rect(top_left, right - x, height);
                scene.add_layer(Role::Bad, Style::Stroke(1.0)).rect(top_left, right - x, height);
            }
            Shape::Fault => scene.add_layer(Role::Bad, Style::Fill).outline([
                Point::new(x, y - 5.0),
                Point::new(x + 5.0, y + 4.0),
                Point::new(x - 5.0, y + 4.0),
            ]),
            Shape::Command => scene.add_layer(Role::InkSoft, Style::Fill).disc(center, 3.5),
            Shape::Coming => scene.add_layer(Role::InkSoft, Style::Stroke(1.5)).disc(center, 3.5),
            Shape::Divergence => scene
                .add_layer(Role::Ink, Style::Dashed(1.5))
                .line(Point::new(x, self.area.top), Point::new(x, self.area.bottom())),
        }
        if is_hovered {
            scene.add_layer(Role::Ink, Style::Stroke(1.5)).disc(center, 7.0);
        }
    }
}

/// Writes an item's label into the free x range around it: after it, before it, or else shortened.
fn paint_label(item: &Item<'_>, y: f64, (free_from, free_to): (f64, f64), scene: &mut Scene) {
    let label = item.label();
    let (x, width) = (item.label_x(&label), label_width(&label));
    let (x, anchor, text) = if x + width <= free_to {
        (x, Anchor::Start, label)
    } else if item.x - MARK_SPACING * 2.0 - width >= free_from {
        (item.x - MARK_SPACING, Anchor::End, label)
    } else {
        let char_count = (label.chars().count() as f64 * (free_to - x - MARK_SPACING) / width) as usize;
        if char_count < MIN_LABEL_CHARS {
            return;
        }
        (x, Anchor::Start, ellipsize(&label, char_count))
    };
    let role = match item.shape {
        Shape::Span { .. } => Role::Bad,
        Shape::Fault | Shape::Divergence => Role::Ink,
        Shape::Command | Shape::Coming => Role::InkSoft,
    };
    scene.add_label(Point::new(x, y), role, anchor, format_args!("{text}")).halo = role != Role::Bad;
}

/// `text_width` is an upper bound for bold text, too generous for rows that are this crowded.
fn label_width(text: &str) -> f64 {
    text_width(text, FONT_SIZE, false) * 0.9
}
