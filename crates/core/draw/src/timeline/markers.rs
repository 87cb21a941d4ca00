//! Draws the events of a simulated run above its lanes: filled dots for the past, hollow ones for the future.

use ringside_engine::base::sort;
use ringside_engine::base::time::Instant;

use super::{RunOverview, TimelineDiagram, label_width};
use crate::geometry::Point;
use crate::palette::Role;
use crate::scene::{Anchor, Scene, Style};
use crate::snapshot::{History, MilestoneTopic};

/// The distance from the markers to the lanes.
pub(super) const MARKER_OFFSET: f64 = 13.0;
const RADIUS: f64 = 4.0;
/// The distance from a dot's centre to its label, and at least to the next dot.
const SPACING: f64 = 9.0;

#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Marker<'a> {
    pub at: Instant,
    pub label: &'a str,
    pub role: Role,
}

impl TimelineDiagram {
    /// Returns the x coordinate and the index of each milestone that has a marker.
    pub(super) fn paint_markers(
        &self,
        overview: &RunOverview,
        history: &History,
        now: Instant,
        scene: &mut Scene,
    ) -> Vec<(f64, usize)> {
        let (area, y) = (self.area, self.area.top - MARKER_OFFSET);
        let lasting = scene.add_layer(Role::Bad, Style::Stroke(1.5));
        for fault in overview.faults.iter().filter(|fault| fault.from <= self.simulated_until) {
            let to = fault.to.unwrap_or(Instant::NEVER).min(self.simulated_until);
            if let Some((left, right)) = self.visible_range(fault.from, to) {
                lasting.line(Point::new(left, area.top - 2.0), Point::new(right, area.top - 2.0));
            }
        }
        let mut markers = self.markers.clone().unwrap_or_else(|| self.command_markers(overview, history));
        // Pods that were lost together are noticed one by one, and the first stands for all.
        let mut noticed = Vec::new();
        markers.retain(|marker| {
            if marker.role != Role::Warn {
                noticed.clear();
            }
            let is_repeat = noticed.contains(&marker.label);
            noticed.push(marker.label);
            !is_repeat && area.window.contains(marker.at)
        });
        markers.dedup_by(|later, first| area.x_of(later.at) - area.x_of(first.at) < SPACING);
        let parts_at = self.parts_at.filter(|at| area.window.contains(*at));
        let dots = markers.iter().map(|marker| marker.at).chain([now]).map(|at| area.x_of(at));
        let mut taken: Vec<_> = dots.map(|x| (x - RADIUS, x + RADIUS)).collect();
        // A label prefers the side that faces away from the cursor, so that the cursor never pushes it.
        let mut add_label = |Marker { at, label, role }: Marker<'_>, scene: &mut Scene| {
            let (x, width) = (area.x_of(at), label_width(label));
            let (before, after) = (x - SPACING - width, x + SPACING);
            let is_free = |left: &f64| {
                (area.left / 2.0..=area.right - width).contains(left)
                    && taken.iter().all(|(from, to)| left + width + 3.0 <= *from || left - 3.0 >= *to)
            };
            let sides = if at <= now { [before, after] } else { [after, before] };
            let Some(left) = sides.into_iter().find(is_free) else { return };
            taken.push((left - 3.0, left + width + 3.0));
            let (x, anchor) = if left < x { (x - SPACING, Anchor::End) } else { (left, Anchor::Start) };
            let role = if role == Role::Bad && at <= now { role } else { Role::InkSoft };
            scene.add_label(Point::new(x, y), role, anchor, format_args!("{label}"));
        };
        if let Some(at) = parts_at {
            let x = area.x_of(at);
            scene
                .add_layer(Role::Ink, Style::Dashed(1.5))
                .line(Point::new(x, y), Point::new(x, area.bottom()));
            add_label(Marker { at, label: "the runs differ from here", role: Role::Ink }, scene);
        }
        for &marker in &markers {
            let layer = if marker.at <= now {
                scene.add_layer(marker.role, Style::Fill)
            } else {
                scene.add_layer(Role::LineStrong, Style::Stroke(1.25))
            };
            layer.disc(Point::new(area.x_of(marker.at), y), RADIUS);
            add_label(marker, scene);
        }
        let index_of = |at| history.milestones.binary_search_by_key(&at, |milestone| milestone.at).ok();
        markers.iter().filter_map(|marker| Some((area.x_of(marker.at), index_of(marker.at)?))).collect()
    }

    /// The markers of a timeline that hasn't been given any: the commands, oldest first.
    fn command_markers<'a>(&'a self, overview: &'a RunOverview, history: &'a History) -> Vec<Marker<'a>> {
        let marker = |at, label: &'a str, is_fault| Marker {
            at,
            label,
            role: if is_fault { Role::Bad } else { Role::LineStrong },
        };
        let faults = overview.faults.iter().map(|fault| marker(fault.from, &fault.label, true));
        let past = history.milestones.iter().filter(|milestone| milestone.topic == MilestoneTopic::Command);
        let past = past.map(|milestone| marker(milestone.at, &milestone.text, milestone.is_fault));
        let coming = self.coming.iter().map(|(at, text)| marker(*at, text, false));
        let mut markers: Vec<_> = faults.chain(past).chain(coming).collect();
        sort::by_key(&mut markers, |marker| marker.at);
        markers
    }
}
