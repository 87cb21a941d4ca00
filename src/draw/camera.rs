//! Zooms into a ring. Only the circle grows when zooming. The band and the things beside it keep their size in
//! pixels, so the picture stays legible down to a single key.

use std::f64::consts::TAU;

use super::geometry::{KEYS, Point, Size, Span, angle_of, key_at};

/// At the largest zoom one key is this many pixels long.
const MAX_PIXELS_PER_KEY: f64 = 2.0;

/// A view of the ring.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Camera {
    size: Size,
    /// Middle and radius when the whole ring is shown.
    home: (Point, f64),
    center: Point,
    radius: f64,
}

impl Camera {
    /// The whole ring on a canvas of this size.
    pub const fn home(size: Size, center: Point, radius: f64) -> Self {
        Self { size, home: (center, radius), center, radius }
    }

    /// That of the canvas.
    pub const fn size(&self) -> Size {
        self.size
    }

    /// The ring's centre on the screen.
    pub const fn center(&self) -> Point {
        self.center
    }

    /// The radius of the ring's outer edge.
    pub const fn radius(&self) -> f64 {
        self.radius
    }

    /// How many times larger than the whole ring.
    pub fn zoom(&self) -> f64 {
        self.radius / self.home.1
    }

    fn pixels_per_key(&self) -> f64 {
        self.radius * TAU / KEYS
    }

    /// The whole ring on the same canvas.
    pub const fn at_home(&self) -> Self {
        Self::home(self.size, self.home.0, self.home.1)
    }

    /// Whether the whole ring is shown, not moved.
    pub fn is_home(&self) -> bool {
        *self == self.at_home()
    }

    /// The point at `key`, `offset` pixels outside the ring.
    pub fn at(&self, key: f64, offset: f64) -> Point {
        let (sin, cos) = angle_of(key).sin_cos();
        let radius = self.radius + offset;
        Point::new(self.center.x + radius * sin, self.center.y - radius * cos)
    }

    /// The position on the ring in the direction of a point, and how far outside the ring the point is.
    pub fn place(&self, point: Point) -> (f64, f64) {
        let (dx, dy) = (point.x - self.center.x, point.y - self.center.y);
        (key_at(dx.atan2(-dy)), (dx * dx + dy * dy).sqrt() - self.radius)
    }

    /// Zooms by `factor`. The key under `point` stays there.
    pub fn zoom_at(&mut self, point: Point, factor: f64) {
        let most = MAX_PIXELS_PER_KEY * KEYS / TAU;
        let radius = (self.radius * factor).clamp(self.home.1, most);
        if radius <= self.home.1 {
            *self = self.at_home();
            return;
        }
        let (key, _) = self.place(point);
        let before = self.at(key, 0.0);
        self.radius = radius;
        let after = self.at(key, 0.0);
        self.center = Point::new(self.center.x + before.x - after.x, self.center.y + before.y - after.y);
        if factor > 1.0 && radius > self.home.1 * 1.5 {
            // Along the line through the pointer the band may move to the middle of the canvas. The key stays under
            // the pointer.
            let (_, offset) = self.place(self.size.middle());
            let (sin, cos) = angle_of(key).sin_cos();
            let shift = offset * 0.2 * factor.log2().min(1.0);
            self.center = Point::new(self.center.x + shift * sin, self.center.y - shift * cos);
        }
        self.settle(factor < 1.0);
    }

    /// Moves the picture by this many pixels.
    pub fn pan(&mut self, dx: f64, dy: f64) {
        self.center = Point::new(self.center.x + dx, self.center.y + dy);
        self.settle(false);
    }

    /// Zooms to a position, so that `keys_wide` keys take up half of the canvas's shorter side.
    pub fn look_at(&mut self, key: f64, keys_wide: f64) {
        let across = self.size.width.min(self.size.height) * 0.5;
        let most = MAX_PIXELS_PER_KEY * KEYS / TAU;
        self.radius = (across / keys_wide.max(1.0) * KEYS / TAU).clamp(self.home.1, most);
        if self.radius <= self.home.1 * 1.5 {
            *self = self.at_home();
            return;
        }
        let (sin, cos) = angle_of(key).sin_cos();
        let middle = self.size.middle();
        self.center = Point::new(middle.x - self.radius * sin, middle.y + self.radius * cos);
    }

    /// Moves to a position on the ring without zooming.
    pub fn look_there(&mut self, key: f64) {
        let keys_wide = self.size.width.min(self.size.height) * 0.5 / self.pixels_per_key();
        self.look_at(key, keys_wide);
    }

    /// Adapts to another canvas or another place of the whole ring, which is all that counts of `home`.
    pub fn refit(&mut self, home: &Self) {
        if (self.size, self.home) == (home.size, home.home) {
            return;
        }
        if self.is_home() {
            *self = home.at_home();
            return;
        }
        let (old, new) = (self.size.middle(), home.size.middle());
        self.center = Point::new(self.center.x + new.x - old.x, self.center.y + new.y - old.y);
        (self.size, self.home) = (home.size, home.home);
        self.settle(false);
    }

    /// The view between `self` and `target`, for `progress` from 0 to 1.
    pub fn toward(&self, target: &Self, progress: f64) -> Self {
        if progress >= 1.0 {
            return *target;
        }
        let ratio = target.radius / self.radius;
        // The size changes geometrically, and the centre moves so that a pure zoom keeps its fixed point.
        let radius = self.radius * (ratio.log2() * progress).exp2();
        let moved = match (target.radius - self.radius).abs() < 1e-6 {
            true => progress,
            false => (radius - self.radius) / (target.radius - self.radius),
        };
        let mix = |from: f64, to: f64| from + (to - from) * moved;
        let center = Point::new(mix(self.center.x, target.center.x), mix(self.center.y, target.center.y));
        Self { center, radius, ..*target }
    }

    /// The part of the ring that can touch the canvas, with `margin` pixels to spare.
    pub fn visible(&self, margin: f64) -> Span {
        let Size { width, height } = self.size;
        if self.size.holds(self.center, margin + 1.0) {
            return Span::ALL;
        }
        let corners = [
            (-margin, -margin),
            (width + margin, -margin),
            (-margin, height + margin),
            (width + margin, height + margin),
        ];
        let middle = self.size.middle();
        let (toward, _) = self.place(middle);
        let (mut before, mut after) = (0.0_f64, 0.0_f64);
        for (x, y) in corners {
            let (key, _) = self.place(Point::new(x, y));
            // Seen from a centre outside it, the canvas covers less than half a turn.
            let turn = (key - toward + KEYS / 2.0).rem_euclid(KEYS) - KEYS / 2.0;
            before = before.min(turn);
            after = after.max(turn);
        }
        Span { from: toward + before, len: (after - before).min(KEYS) }
    }

    /// Keeps the band reachable, and returns to the full view when zoomed out.
    fn settle(&mut self, leaving: bool) {
        let (center, home) = self.home;
        if leaving && self.radius < home * 2.0 {
            let pull = ((home * 2.0 - self.radius) / home).clamp(0.0, 1.0);
            self.center.x += (center.x - self.center.x) * pull;
            self.center.y += (center.y - self.center.y) * pull;
        }
        let (key, offset) = self.place(self.size.middle());
        let reach = self.size.width.min(self.size.height) * 0.45;
        let allowed = offset.clamp(-home.max(reach), reach);
        if allowed != offset {
            let (sin, cos) = angle_of(key).sin_cos();
            let shift = offset - allowed;
            self.center = Point::new(self.center.x + shift * sin, self.center.y - shift * cos);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SIZE: Size = Size { width: 800.0, height: 600.0 };
    const HOME: Camera = Camera::home(SIZE, Point::new(400.0, 300.0), 250.0);

    #[test]
    fn key_zero_is_at_the_top_and_keys_run_clockwise() {
        let (top, right) = (HOME.at(0.0, 0.0), HOME.at(KEYS / 4.0, 0.0));
        assert!((top.x - 400.0).abs() < 1e-9 && (top.y - 50.0).abs() < 1e-9, "{top:?}");
        assert!((right.x - 650.0).abs() < 1e-9 && (right.y - 300.0).abs() < 1e-9, "{right:?}");
    }

    #[test]
    fn zooming_keeps_the_key_under_the_pointer_down_to_single_keys() {
        let mut camera = HOME;
        let key = 3_000_000_017.0;
        for _ in 0..200 {
            let pointer = camera.at(key, 5.0);
            camera.zoom_at(pointer, 1.2);
            let (under, _) = camera.place(pointer);
            assert!((under - key).abs() < 0.01, "{under} at zoom {}", camera.zoom());
        }
        assert!(camera.pixels_per_key() > 1.9);
        let next = camera.at(key + 1.0, 0.0).distance(camera.at(key, 0.0));
        assert!((next - 2.0).abs() < 0.01, "a key is {next} pixels long");
    }

    #[test]
    fn zooming_out_all_the_way_leads_home() {
        let mut camera = HOME;
        camera.zoom_at(Point::new(700.0, 100.0), 500.0);
        assert!(!camera.visible(0.0).is_all());
        for _ in 0..60 {
            camera.zoom_at(Point::new(10.0, 590.0), 0.8);
        }
        assert!(camera.is_home(), "{camera:?}");
    }

    #[test]
    fn the_visible_span_holds_every_key_on_the_canvas_and_few_others() {
        let mut camera = HOME;
        camera.zoom_at(Point::new(650.0, 300.0), 1000.0);
        let span = camera.visible(0.0);
        let ppk = camera.pixels_per_key();
        assert!(span.len * ppk < 1700.0, "{} pixels", span.len * ppk);
        for step in 0..2000 {
            let key = span.from - span.len + span.len * 3.0 * f64::from(step) / 2000.0;
            if SIZE.holds(camera.at(key, 0.0), 0.0) {
                assert!(span.holds(key));
            }
        }
    }

    #[test]
    fn the_band_cannot_be_dragged_out_of_sight() {
        let mut camera = HOME;
        camera.zoom_at(Point::new(400.0, 50.0), 300.0);
        for _ in 0..500 {
            camera.pan(37.0, 59.0);
        }
        let (_, offset) = camera.place(SIZE.middle());
        assert!(offset.abs() <= 300.0, "the band is {offset} pixels from the middle");
    }

    #[test]
    fn another_canvas_keeps_what_is_seen() {
        let small = Camera::home(Size { width: 390.0, height: 400.0 }, Point::new(195.0, 200.0), 175.0);
        let mut camera = HOME;
        camera.refit(&small);
        assert_eq!(camera, small);
        let mut camera = HOME;
        camera.look_at(1e9, 1e6);
        let (before, _) = camera.place(SIZE.middle());
        camera.refit(&small);
        let (after, _) = camera.place(small.size.middle());
        assert!((after - before).abs() < 10.0, "{before}, then {after}");
    }
}
