//! Pointer, wheel and keyboard handling for the ring diagram.

use leptos::prelude::*;
use web_sys::{KeyboardEvent, PointerEvent, WheelEvent};

use super::canvas::RingCanvas;
use crate::draw::RealRingTarget;
use crate::draw::geometry::Point;
use crate::web::browser;
use crate::web::surface::{capture_pointer, pointer_position};

/// A press that moves fewer pixels than this is a click.
const CLICK_TOLERANCE: f64 = 5.0;
/// The hit-test tolerance for touch, in pixels.
const TOUCH_TOLERANCE: f64 = 14.0;

impl RingCanvas {
    fn hit_test(self, point: Point, tolerance: f64) -> Option<RealRingTarget> {
        let camera = self.with(|state| state.camera)??;
        self.session.with_ring_untracked(|displayed| displayed.diagram.hit_test(&camera, point, tolerance))?
    }

    fn set_hover(self, target: Option<RealRingTarget>) {
        if self.session.focus.get_untracked().hover != target {
            self.session.focus.update(|focus| focus.hover = target);
        }
    }

    pub(crate) fn pointer_down(self, event: &PointerEvent) {
        if event.button() != 0 {
            return;
        }
        capture_pointer(event);
        self.with(|state| {
            state.pointers.retain(|(id, _)| *id != event.pointer_id());
            state.pointers.push((event.pointer_id(), pointer_position(event)));
            state.drag_distance = if state.pointers.len() > 1 { f64::MAX } else { 0.0 };
        });
    }

    pub(crate) fn pointer_move(self, event: &PointerEvent) {
        let point = pointer_position(event);
        let drag_state = self.with(|state| {
            let previous = state.pointers.clone();
            if let Some((_, position)) = state.pointers.iter_mut().find(|(id, _)| *id == event.pointer_id()) {
                state.drag_distance += position.distance(point);
                *position = point;
                return Some((previous, state.drag_distance));
            }
            None
        });
        let Some((previous_pointers, drag_distance)) = drag_state.flatten() else {
            if event.pointer_type() != "touch" {
                self.set_hover(self.hit_test(point, 0.0));
            }
            return;
        };
        match &previous_pointers[..] {
            [(_, from)] if drag_distance >= CLICK_TOLERANCE => {
                self.set_hover(None);
                self.move_camera(|camera| camera.pan(point.x - from.x, point.y - from.y));
            }
            [(first_id, a), (_, b)] => {
                let (moved, fixed) = if *first_id == event.pointer_id() { (*a, *b) } else { (*b, *a) };
                let factor = point.distance(fixed) / moved.distance(fixed).max(1.0);
                let midpoint = |p: Point| Point::new((p.x + fixed.x) / 2.0, (p.y + fixed.y) / 2.0);
                let (old, new) = (midpoint(moved), midpoint(point));
                self.move_camera(|camera| {
                    camera.zoom_at(old, factor.clamp(0.2, 5.0));
                    camera.pan(new.x - old.x, new.y - old.y);
                });
            }
            _ => {}
        }
    }

    pub(crate) fn pointer_up(self, event: &PointerEvent) {
        let clicked = self.with(|state| {
            let was_down = state.pointers.iter().any(|(id, _)| *id == event.pointer_id());
            state.pointers.retain(|(id, _)| *id != event.pointer_id());
            was_down && state.drag_distance < CLICK_TOLERANCE
        });
        if clicked == Some(true) {
            let tolerance = if event.pointer_type() == "touch" { TOUCH_TOLERANCE } else { 0.0 };
            match self.hit_test(pointer_position(event), tolerance) {
                Some(RealRingTarget::Instance(instance)) => self.session.select_instance(Some(instance)),
                Some(RealRingTarget::Token(position)) => self.session.select_token(Some(position)),
                None => self.session.select_instance(None),
            }
        }
    }

    pub(crate) fn pointer_cancel(self, event: &PointerEvent) {
        self.with(|state| state.pointers.retain(|(id, _)| *id != event.pointer_id()));
    }

    pub(crate) fn pointer_leave(self) {
        self.set_hover(None);
    }

    /// Zooms, but only while the diagram has the focus or Ctrl or ⌘ is held. Otherwise the wheel scrolls the
    /// page.
    pub(crate) fn wheel(self, event: &WheelEvent) {
        if !(browser::has_focus("ring-canvas") || event.ctrl_key() || event.meta_key()) {
            return;
        }
        event.prevent_default();
        let unit = match event.delta_mode() {
            WheelEvent::DOM_DELTA_LINE => 16.0,
            WheelEvent::DOM_DELTA_PAGE => 400.0,
            _ => 1.0,
        };
        // A pinch on a touchpad arrives as small wheel steps with the control key.
        let pixels_per_doubling = if event.ctrl_key() { 60.0 } else { 260.0 };
        let point = pointer_position(event);
        let factor = (-event.delta_y() * unit / pixels_per_doubling).clamp(-2.0, 2.0).exp2();
        self.move_camera(|camera| camera.zoom_at(point, factor));
        self.set_hover(self.hit_test(point, 0.0));
    }

    pub(crate) fn key_down(self, event: &KeyboardEvent) {
        if event.ctrl_key() || event.meta_key() || event.alt_key() {
            return;
        }
        match &*event.key() {
            "ArrowRight" => self.step_token(1),
            "ArrowLeft" => self.step_token(-1),
            "ArrowDown" => self.step_instance(1),
            "ArrowUp" => self.step_instance(-1),
            "+" | "=" => self.zoom_by(2.0),
            "-" => self.zoom_by(0.5),
            "0" => self.reset_zoom(),
            "Enter" => self.reveal_token(true),
            "Escape" => self.session.select_instance(None),
            _ => return,
        }
        event.prevent_default();
    }

    fn step_token(self, step: isize) {
        let session = self.session;
        let focus = session.focus.get_untracked();
        let next = session
            .with_ring_untracked(|displayed| displayed.diagram.step_token(focus.token, focus.instance, step))
            .flatten();
        let Some(position) = next else { return };
        // Unlike `select_token`, this keeps the selected instance, so that the next step continues through
        // the same tokens.
        session.focus.update(|focus| focus.token = Some(position));
        let announcement = session.with_ring_untracked(|displayed| {
            let arc = displayed.diagram.arc(position)?;
            Some(format!("Token {} of {}", arc.token, displayed.diagram.ring().id(arc.owner)))
        });
        session.page.announcement.set(announcement.flatten().unwrap_or_default());
        self.reveal_token(false);
    }

    fn step_instance(self, step: i64) {
        let session = self.session;
        let count = session.with_ring_untracked(|displayed| displayed.rows.len()).unwrap_or(0) as i64;
        if count == 0 {
            return;
        }
        let from = match session.focus.get_untracked().instance {
            Some(instance) => i64::from(instance),
            None if step > 0 => -1,
            None => 0,
        };
        let next = (from + step).rem_euclid(count) as u32;
        session.select_instance(Some(next));
        let announcement = session.with_ring_untracked(|displayed| {
            let row = &displayed.rows[next as usize];
            format!(
                "{}, {}, owns {}",
                row.id,
                row.state.name(),
                crate::base::text::format_fixed_percent(row.percent)
            )
        });
        session.page.announcement.set(announcement.unwrap_or_default());
    }

    /// Moves the selected token into view. With `zoom_in`, also zooms until the token's arc is clearly
    /// visible.
    fn reveal_token(self, zoom_in: bool) {
        let session = self.session;
        let Some(position) = session.focus.get_untracked().token else { return };
        let Some(arc) = session.with_ring_untracked(|displayed| displayed.diagram.arc(position)).flatten()
        else {
            return;
        };
        let middle = f64::from(arc.token) - arc.keys as f64 / 2.0;
        let is_visible = self.with(|state| {
            state.camera.is_some_and(|camera| camera.size().contains(camera.point_at(middle, 0.0), -20.0))
        });
        if zoom_in {
            self.animate_camera(|camera| camera.look_at(middle, arc.keys as f64 * 3.0));
        } else if is_visible == Some(false) {
            self.animate_camera(|camera| camera.pan_to(middle));
        }
    }
}
