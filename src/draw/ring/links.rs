//! Links with something wrong: between two ingesters, and from other processes to ingesters.

use std::f64::consts::TAU;

use super::layout::{Layout, polar};
use super::occupancy::{Space, curve};
use super::view::{Outsider, RingView, Trouble};
use crate::draw::geometry::Point;
use crate::draw::palette::Role;
use crate::draw::scene::{Scene, Style};

/// The radius of the mark of a process that is no ingester.
const MARK: f64 = 6.0;
/// More of them say nothing that one wouldn't say.
const MOST: usize = 3;

/// Draws each as a dotted line; a cut one is red and has a cross.
pub(super) fn paint(view: &RingView, layout: &Layout, space: &mut Space, scene: &mut Scene) {
    let reach = layout.disc + layout.rim() + 2.0;
    for link in &view.links {
        let ends = [link.from, link.to].map(|place| (layout.discs[place as usize], reach));
        paint_link(ends, link.trouble, space, scene);
    }
}

/// Draws other processes with such links in the middle of the ring. Returns where they stand.
pub(super) fn paint_outsiders<'v>(
    view: &'v RingView,
    layout: &Layout,
    space: &mut Space,
    scene: &mut Scene,
) -> Vec<(&'v Outsider, Point)> {
    let count = view.outsiders.len().min(MOST);
    let around = if count > 1 { layout.radius * 0.2 } else { 0.0 };
    let at = |place: usize| polar(layout.center, TAU * place as f64 / count as f64, around);
    let shown =
        Vec::from_iter(view.outsiders.iter().take(count).enumerate().map(|(place, one)| (one, at(place))));
    for (outsider, at) in &shown {
        for (place, trouble) in &outsider.links {
            let disc = (layout.discs[*place as usize], layout.disc + layout.rim() + 2.0);
            paint_link([(*at, MARK + 2.0), disc], *trouble, space, scene);
        }
        scene.layer(Role::InkSoft, Style::Fill).disc(*at, MARK);
        space.discs.push((*at, MARK));
    }
    shown
}

/// A line between two discs, each with its radius.
fn paint_link([from, to]: [(Point, f64); 2], trouble: Trouble, space: &mut Space, scene: &mut Scene) {
    let mut line = curve(from.0, to.0, 0.0);
    line.retain(|point| [from, to].iter().all(|(end, reach)| point.distance(*end) > *reach));
    let Some(middle) = line.get(line.len() / 2).copied() else { return };
    let is_cut = trouble == Trouble::Cut;
    let role = if is_cut { Role::Bad } else { Role::Warn };
    scene.layer(role, Style::Dotted(1.6)).line(line[0], line[line.len() - 1]);
    if is_cut {
        scene.layer(Role::Ground, Style::Fill).disc(middle, 8.0);
        scene.layer(role, Style::Stroke(2.2)).cross(middle, 4.5);
    }
    space.lines.push(line);
}
