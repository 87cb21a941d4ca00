//! Points on the screen and positions on the ring. Lengths are CSS pixels, and y grows downwards. Angles are radians
//! clockwise from 12 o'clock, where key 0 is.

use std::f64::consts::TAU;

/// The number of keys, 2³².
pub const KEYS: f64 = 4_294_967_296.0;

/// A point on the screen, from the canvas's upper left corner.
#[derive(Debug, Clone, Copy, PartialEq, Default)]
pub struct Point {
    /// Grows to the right.
    pub x: f64,
    /// Grows downwards.
    pub y: f64,
}

impl Point {
    /// The point at these coordinates.
    pub const fn new(x: f64, y: f64) -> Self {
        Self { x, y }
    }

    /// The distance between two points.
    pub fn distance(self, other: Self) -> f64 {
        let (dx, dy) = (self.x - other.x, self.y - other.y);
        (dx * dx + dy * dy).sqrt()
    }
}

/// The size of a canvas.
#[derive(Debug, Clone, Copy, PartialEq, Default)]
pub struct Size {
    pub width: f64,
    pub height: f64,
}

impl Size {
    /// The middle of the canvas.
    pub fn middle(self) -> Point {
        Point::new(self.width / 2.0, self.height / 2.0)
    }

    /// Whether a point is on the canvas or at most `margin` away from it.
    pub fn holds(self, point: Point, margin: f64) -> bool {
        point.x >= -margin
            && point.y >= -margin
            && point.x <= self.width + margin
            && point.y <= self.height + margin
    }
}

/// The angle of a place on the ring, in keys from 0.
pub fn angle_of(key: f64) -> f64 {
    key / KEYS * TAU
}

/// The place on the ring at an angle, in keys, at least 0 and below 2³².
pub fn key_at(angle: f64) -> f64 {
    let key = angle.rem_euclid(TAU) / TAU * KEYS;
    if key < KEYS { key } else { 0.0 }
}

/// A part of the ring, clockwise.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Span {
    /// Its first key. May be below 0 or above 2³² for parts across the top.
    pub from: f64,
    /// How many keys, at most 2³².
    pub len: f64,
}

impl Span {
    /// The whole ring.
    pub const ALL: Self = Self { from: 0.0, len: KEYS };

    /// Whether it is the whole ring.
    pub fn is_all(self) -> bool {
        self.len >= KEYS
    }

    /// Its end, counted like `from`.
    pub fn to(self) -> f64 {
        self.from + self.len
    }

    /// The parts of another stretch that lie in it, counted like `from`.
    pub fn parts(self, from: f64, len: f64) -> impl Iterator<Item = (f64, f64)> {
        let turns = if self.is_all() { 0..=0 } else { -1..=1 };
        turns.filter_map(move |turn| {
            if self.is_all() {
                return Some((from, from + len));
            }
            let from = from + f64::from(turn) * KEYS;
            let (start, end) = (from.max(self.from), (from + len).min(self.to()));
            (start < end).then_some((start, end))
        })
    }

    /// Whether a key lies in it.
    pub fn holds(self, key: f64) -> bool {
        (key - self.from).rem_euclid(KEYS) <= self.len
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_quarter_of_the_keys_is_a_quarter_of_the_circle() {
        assert_eq!(angle_of(KEYS / 4.0), TAU / 4.0);
        assert_eq!(key_at(TAU * 1.25), KEYS / 4.0);
        assert_eq!(key_at(-TAU / 4.0), KEYS * 0.75);
        assert!(key_at(-1e-300) < KEYS);
    }

    #[test]
    fn a_stretch_is_cut_to_what_is_seen_even_across_the_top() {
        let seen = Span { from: -10.0, len: 30.0 };
        let parts = |from, len| Vec::from_iter(seen.parts(from, len));
        assert_eq!(parts(KEYS - 20.0, 25.0), [(-10.0, 5.0)]);
        assert_eq!(parts(15.0, KEYS - 20.0), [(-10.0, -5.0), (15.0, 20.0)]);
        assert_eq!(parts(40.0, 5.0), []);
        assert_eq!(Vec::from_iter(Span::ALL.parts(KEYS - 5.0, 10.0)), [(KEYS - 5.0, KEYS + 5.0)]);
    }

    #[test]
    fn a_span_across_the_top_holds_keys_on_both_sides() {
        let span = Span { from: -10.0, len: 20.0 };
        assert!(span.holds(0.0) && span.holds(KEYS - 5.0) && span.holds(10.0));
        assert!(!span.holds(11.0) && !span.holds(KEYS - 11.0));
    }
}
