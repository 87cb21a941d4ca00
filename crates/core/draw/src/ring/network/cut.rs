//! Turns a line dragged across the ring diagram into a network cut, by splitting the ingesters into the
//! line's two sides.

use crate::geometry::Point;
use crate::ring::layout::RingLayout;

/// The two groups of ingesters that a line across the ring separates.
#[derive(Debug, Clone, PartialEq)]
pub struct RingCut {
    /// Where the line, extended in both directions, crosses the edge of the ring.
    pub ends: (Point, Point),
    /// The indices of the ingesters on the same side as the ring's centre. A process drawn in the centre
    /// stays with them.
    pub near: Vec<u32>,
    /// The indices of the ingesters on the far side of the line, away from the ring's centre.
    pub beyond: Vec<u32>,
}

/// The minimum length of a cut line, in ring radii. A shorter line is probably an unfinished drag.
const MIN_LINE_LENGTH: f64 = 0.5;

impl RingLayout {
    /// The cut along a line; `None` if the line is too short, or if all ingesters are on one side of it.
    pub fn cut(&self, from: Point, to: Point) -> Option<RingCut> {
        let length = from.distance(to);
        if length < self.radius * MIN_LINE_LENGTH {
            return None;
        }
        let direction = Point::new((to.x - from.x) / length, (to.y - from.y) / length);
        // Positive to the right of the line.
        let signed_distance =
            |point: Point| (point.y - from.y) * direction.x - (point.x - from.x) * direction.y;
        let center_distance = signed_distance(self.center);
        let is_near =
            |index: &u32| (signed_distance(self.discs[*index as usize]) >= 0.0) == (center_distance >= 0.0);
        let (near, far): (Vec<u32>, Vec<u32>) = (0..self.discs.len() as u32).partition(is_near);
        if near.is_empty() || far.is_empty() {
            return None;
        }
        let half_chord = (self.radius * self.radius - center_distance * center_distance).max(0.0).sqrt();
        // The point on the line that is nearest to the centre.
        let nearest_to_center =
            self.center.offset(direction.y * center_distance, -direction.x * center_distance);
        let point_along =
            |distance: f64| nearest_to_center.offset(direction.x * distance, direction.y * distance);
        Some(RingCut { ends: (point_along(-half_chord), point_along(half_chord)), near, beyond: far })
    }
}
