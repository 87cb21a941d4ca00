//! Pan and zoom for the ring diagram. Zooming only enlarges the circle. The band (the ring's thick outline)
//! and the elements beside it keep their size in pixels, so the diagram stays legible down to a single key.

use std::f64::consts::TAU;

use super::geometry::{KEY_COUNT, KeySpan, Point, Size, angle_of, key_at_angle};

/// At the largest zoom one key is this many pixels long.
const MAX_PIXELS_PER_KEY: f64 = 2.0;

/// The zoom and pan of the ring diagram.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Camera {
    size: Size,
    /// Centre and radius when the whole ring is shown.
    home: (Point, f64),
    center: Point,
    radius: f64,
}

impl Camera {
    /// Creates the home view, which shows the whole ring on a canvas of this size.
    pub const fn home(size: Size, center: Point, radius: f64) -> Self {
        Self { size, home: (center, radius), center, radius }
    }

    /// The size of the canvas.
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

    /// The zoom factor; 1 when the whole ring is shown.
    pub fn zoom(&self) -> f64 {
        self.radius / self.home.1
    }

    fn pixels_per_key(&self) -> f64 {
        self.radius * TAU / KEY_COUNT
    }

    /// A camera that shows the whole ring on the same canvas.
    pub const fn to_home(&self) -> Self {
        Self::home(self.size, self.home.0, self.home.1)
    }

    /// Whether the view is neither zoomed nor panned.
    pub fn is_home(&self) -> bool {
        *self == self.to_home()
    }

    /// The point at `key`, `offset` pixels outside the ring.
    pub fn point_at(&self, key: f64, offset: f64) -> Point {
        let (sin, cos) = angle_of(key).sin_cos();
        let radius = self.radius + offset;
        self.center.offset(radius * sin, -radius * cos)
    }

    /// Converts a screen point to the key in that direction and the point's distance outside the ring.
    pub fn to_polar(&self, point: Point) -> (f64, f64) {
        let (dx, dy) = (point.x - self.center.x, point.y - self.center.y);
        (key_at_angle(dx.atan2(-dy)), (dx * dx + dy * dy).sqrt() - self.radius)
    }

    /// Zooms by `factor`, keeping the same key under `point`.
    pub fn zoom_at(&mut self, point: Point, factor: f64) {
        let max_radius = MAX_PIXELS_PER_KEY * KEY_COUNT / TAU;
        let radius = (self.radius * factor).clamp(self.home.1, max_radius);
        if radius <= self.home.1 {
            *self = self.to_home();
            return;
        }
        let (key, _) = self.to_polar(point);
        let point_before = self.point_at(key, 0.0);
        self.radius = radius;
        let point_after = self.point_at(key, 0.0);
        self.shift(point_after, point_before);
        if factor > 1.0 && radius > self.home.1 * 1.5 {
            // Ease the band towards the middle of the canvas. It moves along the radius through the pointer,
            // so the key stays under the pointer.
            let (_, offset) = self.to_polar(self.size.center());
            let (sin, cos) = angle_of(key).sin_cos();
            let shift = offset * 0.2 * factor.log2().min(1.0);
            self.center = self.center.offset(shift * sin, -shift * cos);
        }
        self.constrain(factor < 1.0);
    }

    /// Moves the view by `dx` and `dy` pixels.
    pub fn pan(&mut self, dx: f64, dy: f64) {
        self.center = self.center.offset(dx, dy);
        self.constrain(false);
    }

    /// Centres the view on `key` and zooms so that `key_count` keys take up half of the canvas's shorter
    /// side.
    pub fn look_at(&mut self, key: f64, key_count: f64) {
        let target_pixels = self.size.width.min(self.size.height) * 0.5;
        let max_radius = MAX_PIXELS_PER_KEY * KEY_COUNT / TAU;
        self.radius = (target_pixels / key_count.max(1.0) * KEY_COUNT / TAU).clamp(self.home.1, max_radius);
        if self.radius <= self.home.1 * 1.5 {
            *self = self.to_home();
            return;
        }
        let (sin, cos) = angle_of(key).sin_cos();
        let middle = self.size.center();
        self.center = middle.offset(-self.radius * sin, self.radius * cos);
    }

    /// Moves to a position on the ring without zooming.
    pub fn pan_to(&mut self, key: f64) {
        let key_count = self.size.width.min(self.size.height) * 0.5 / self.pixels_per_key();
        self.look_at(key, key_count);
    }

    /// Adapts to a new canvas size or home position. The zoom and pan of `home` are ignored.
    pub fn refit(&mut self, home: &Self) {
        if (self.size, self.home) == (home.size, home.home) {
            return;
        }
        if self.is_home() {
            *self = home.to_home();
            return;
        }
        self.shift(self.size.center(), home.size.center());
        (self.size, self.home) = (home.size, home.home);
        self.constrain(false);
    }

    /// The view between `self` and `target`, for `progress` from 0 to 1.
    pub fn interpolate(&self, target: &Self, progress: f64) -> Self {
        if progress >= 1.0 {
            return *target;
        }
        let ratio = target.radius / self.radius;
        // The size changes geometrically, and the centre moves so that a pure zoom keeps its fixed point.
        let radius = self.radius * (ratio.log2() * progress).exp2();
        let fraction = if (target.radius - self.radius).abs() < 1e-6 {
            progress
        } else {
            (radius - self.radius) / (target.radius - self.radius)
        };
        Self { center: self.center.lerp(target.center, fraction), radius, ..*target }
    }

    /// The range of keys that may be visible on the canvas, or within `margin` pixels of it.
    pub(crate) fn visible_span(&self, margin: f64) -> KeySpan {
        let Size { width, height } = self.size;
        if self.size.contains(self.center, margin + 1.0) {
            return KeySpan::ALL;
        }
        let corners = [
            (-margin, -margin),
            (width + margin, -margin),
            (-margin, height + margin),
            (width + margin, height + margin),
        ];
        let middle = self.size.center();
        let (middle_key, _) = self.to_polar(middle);
        let (mut min_delta, mut max_delta) = (0.0_f64, 0.0_f64);
        for (x, y) in corners {
            let (key, _) = self.to_polar(Point::new(x, y));
            // Seen from a centre outside it, the canvas covers less than half a turn.
            let delta = (key - middle_key + KEY_COUNT / 2.0).rem_euclid(KEY_COUNT) - KEY_COUNT / 2.0;
            min_delta = min_delta.min(delta);
            max_delta = max_delta.max(delta);
        }
        KeySpan { from: middle_key + min_delta, len: (max_delta - min_delta).min(KEY_COUNT) }
    }

    /// Moves the ring so that what is at `from` ends up at `to`.
    fn shift(&mut self, from: Point, to: Point) {
        self.center = Point::new(self.center.x + to.x - from.x, self.center.y + to.y - from.y);
    }

    /// Keeps the band on the canvas, and eases back to the home view when zooming out.
    fn constrain(&mut self, is_zooming_out: bool) {
        let (home_center, home_radius) = self.home;
        if is_zooming_out && self.radius < home_radius * 2.0 {
            let easing_fraction = ((home_radius * 2.0 - self.radius) / home_radius).clamp(0.0, 1.0);
            self.center.x += (home_center.x - self.center.x) * easing_fraction;
            self.center.y += (home_center.y - self.center.y) * easing_fraction;
        }
        let (key, offset) = self.to_polar(self.size.center());
        let max_offset = self.size.width.min(self.size.height) * 0.45;
        let clamped_offset = offset.clamp(-home_radius.max(max_offset), max_offset);
        if clamped_offset != offset {
            let (sin, cos) = angle_of(key).sin_cos();
            let shift = offset - clamped_offset;
            self.center = self.center.offset(shift * sin, -shift * cos);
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
        let (top, right) = (HOME.point_at(0.0, 0.0), HOME.point_at(KEY_COUNT / 4.0, 0.0));
        assert!((top.x - 400.0).abs() < 1e-9 && (top.y - 50.0).abs() < 1e-9, "{top:?}");
        assert!((right.x - 650.0).abs() < 1e-9 && (right.y - 300.0).abs() < 1e-9, "{right:?}");
    }

    #[test]
    fn zooming_keeps_the_key_under_the_pointer_down_to_single_keys() {
        let mut camera = HOME;
        let key = 3_000_000_017.0;
        for _ in 0..200 {
            let pointer = camera.point_at(key, 5.0);
            camera.zoom_at(pointer, 1.2);
            let (key_under_pointer, _) = camera.to_polar(pointer);
            assert!((key_under_pointer - key).abs() < 0.01, "{key_under_pointer} at zoom {}", camera.zoom());
        }
        assert!(camera.pixels_per_key() > 1.9);
        let key_length = camera.point_at(key + 1.0, 0.0).distance(camera.point_at(key, 0.0));
        assert!((key_length - 2.0).abs() < 0.01, "a key is {key_length} pixels long");
    }

    #[test]
    fn zooming_out_fully_restores_the_home_view() {
        let mut camera = HOME;
        camera.zoom_at(Point::new(700.0, 100.0), 500.0);
        assert!(!camera.visible_span(0.0).is_all());
        for _ in 0..60 {
            camera.zoom_at(Point::new(10.0, 590.0), 0.8);
        }
        assert!(camera.is_home(), "{camera:?}");
    }

    #[test]
    fn visible_span_contains_every_key_on_the_canvas_and_few_others() {
        let mut camera = HOME;
        camera.zoom_at(Point::new(650.0, 300.0), 1000.0);
        let span = camera.visible_span(0.0);
        let pixels_per_key = camera.pixels_per_key();
        assert!(span.len * pixels_per_key < 1700.0, "{} pixels", span.len * pixels_per_key);
        for step in 0..2000 {
            let key = span.from - span.len + span.len * 3.0 * f64::from(step) / 2000.0;
            if SIZE.contains(camera.point_at(key, 0.0), 0.0) {
                assert!(span.contains(key));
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
        let (_, offset) = camera.to_polar(SIZE.center());
        assert!(offset.abs() <= 300.0, "the band is {offset} pixels from the middle");
    }

    #[test]
    fn resizing_the_canvas_keeps_the_view() {
        let small = Camera::home(Size { width: 390.0, height: 400.0 }, Point::new(195.0, 200.0), 175.0);
        let mut camera = HOME;
        camera.refit(&small);
        assert_eq!(camera, small);
        let mut camera = HOME;
        camera.look_at(1e9, 1e6);
        let (before, _) = camera.to_polar(SIZE.center());
        camera.refit(&small);
        let (after, _) = camera.to_polar(small.size.center());
        assert!((after - before).abs() < 10.0, "{before}, then {after}");
    }
}
