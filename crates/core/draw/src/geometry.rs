//! Points on the screen and positions on the ring. Lengths are CSS pixels, and y grows downwards. Angles are radians
//! clockwise from 12 o'clock, where key 0 is.

use std::f64::consts::TAU;

/// The number of keys in the ring, 2³².
pub const KEY_COUNT: f64 = 4_294_967_296.0;

/// A point on the screen, from the canvas's upper left corner.
#[derive(Debug, Clone, Copy, PartialEq, Default)]
pub struct Point {
    /// Grows to the right.
    pub x: f64,
    /// Grows downwards.
    pub y: f64,
}

impl Point {
    pub const fn new(x: f64, y: f64) -> Self {
        Self { x, y }
    }

    pub fn distance(self, other: Self) -> f64 {
        let (dx, dy) = (self.x - other.x, self.y - other.y);
        (dx * dx + dy * dy).sqrt()
    }

    pub const fn offset(self, dx: f64, dy: f64) -> Self {
        Self::new(self.x + dx, self.y + dy)
    }

    /// The point at this fraction of the way to `other`.
    pub fn lerp(self, other: Self, fraction: f64) -> Self {
        Self::new(self.x + (other.x - self.x) * fraction, self.y + (other.y - self.y) * fraction)
    }
}

/// The size of a canvas.
#[derive(Debug, Clone, Copy, PartialEq, Default)]
pub struct Size {
    pub width: f64,
    pub height: f64,
}

impl Size {
    pub fn center(self) -> Point {
        Point::new(self.width / 2.0, self.height / 2.0)
    }

    /// Whether a point is on the canvas or at most `margin` away from it.
    pub fn contains(self, point: Point, margin: f64) -> bool {
        point.x >= -margin
            && point.y >= -margin
            && point.x <= self.width + margin
            && point.y <= self.height + margin
    }
}

/// The angle of a key's position on the ring.
pub(crate) fn angle_of(key: f64) -> f64 {
    key / KEY_COUNT * TAU
}

/// The key at an angle, in `0..2³²`.
pub(crate) fn key_at_angle(angle: f64) -> f64 {
    let key = angle.rem_euclid(TAU) / TAU * KEY_COUNT;
    if key < KEY_COUNT { key } else { 0.0 }
}

/// A clockwise range of keys.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct KeySpan {
    /// The first key. May be below 0 or above 2³² if the span wraps around key 0.
    pub from: f64,
    /// Number of keys, at most 2³².
    pub len: f64,
}

impl KeySpan {
    /// The whole ring.
    pub const ALL: Self = Self { from: 0.0, len: KEY_COUNT };

    /// Whether the span covers the whole ring.
    pub fn is_all(self) -> bool {
        self.len >= KEY_COUNT
    }

    /// The end of the span. Like `from`, it may lie outside `0..2³²`.
    pub fn end(self) -> f64 {
        self.from + self.len
    }

    /// The parts of the range `from..from + len` that lie within this span, as `(start, end)`. Like the
    /// span's own bounds, they may lie outside `0..2³²`.
    pub(crate) fn clip(self, from: f64, len: f64) -> impl Iterator<Item = (f64, f64)> {
        let turns = if self.is_all() { 0..=0 } else { -1..=1 };
        turns.filter_map(move |turn| {
            if self.is_all() {
                return Some((from, from + len));
            }
            let from = from + f64::from(turn) * KEY_COUNT;
            let (start, end) = (from.max(self.from), (from + len).min(self.end()));
            (start < end).then_some((start, end))
        })
    }

    pub fn contains(self, key: f64) -> bool {
        (key - self.from).rem_euclid(KEY_COUNT) <= self.len
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_quarter_of_the_keys_is_a_quarter_of_the_circle() {
        assert_eq!(angle_of(KEY_COUNT / 4.0), TAU / 4.0);
        assert_eq!(key_at_angle(TAU * 1.25), KEY_COUNT / 4.0);
        assert_eq!(key_at_angle(-TAU / 4.0), KEY_COUNT * 0.75);
        assert!(key_at_angle(-1e-300) < KEY_COUNT);
    }

    #[test]
    fn a_range_is_clipped_to_a_span_that_wraps_around() {
        let visible = KeySpan { from: -10.0, len: 30.0 };
        let parts = |from, len| visible.clip(from, len).collect::<Vec<_>>();
        assert_eq!(parts(KEY_COUNT - 20.0, 25.0), [(-10.0, 5.0)]);
        assert_eq!(parts(15.0, KEY_COUNT - 20.0), [(-10.0, -5.0), (15.0, 20.0)]);
        assert_eq!(parts(40.0, 5.0), []);
        assert_eq!(
            KeySpan::ALL.clip(KEY_COUNT - 5.0, 10.0).collect::<Vec<_>>(),
            [(KEY_COUNT - 5.0, KEY_COUNT + 5.0)]
        );
    }

    #[test]
    fn a_wrapping_span_contains_keys_on_both_sides_of_zero() {
        let span = KeySpan { from: -10.0, len: 20.0 };
        assert!(span.contains(0.0) && span.contains(KEY_COUNT - 5.0) && span.contains(10.0));
        assert!(!span.contains(11.0) && !span.contains(KEY_COUNT - 11.0));
    }
}
