//! Pointer, wheel and keyboard on the picture.

use leptos::prelude::*;
use web_sys::{KeyboardEvent, PointerEvent, WheelEvent};

use super::canvas::RingCanvas;
use crate::draw::Target;
use crate::draw::geometry::Point;
use crate::web::browser;
use crate::web::surface::{capture, point};

/// If the pointer moves less than this, it is a click.
const CLICK_SLACK: f64 = 5.0;
/// Tolerance for fingers.
const FINGER_SLACK: f64 = 14.0;

impl RingCanvas {
    fn hit(self, at: Point, slack: f64) -> Option<Target> {
        let camera = self.with(|look| look.camera)??;
        self.session.ring(|shown| shown.picture.hit(&camera, at, slack))?
    }

    fn hover(self, target: Option<Target>) {
        if self.session.focus.get_untracked().hover != target {
            self.session.focus.update(|focus| focus.hover = target);
        }
    }

    pub(crate) fn pointer_down(self, event: &PointerEvent) {
        if event.button() != 0 {
            return;
        }
        capture(event);
        self.with(|look| {
            look.pointers.retain(|(id, _)| *id != event.pointer_id());
            look.pointers.push((event.pointer_id(), point(event)));
            look.dragged = if look.pointers.len() > 1 { f64::MAX } else { 0.0 };
        });
    }

    pub(crate) fn pointer_move(self, event: &PointerEvent) {
        let at = point(event);
        let before = self.with(|look| {
            let known = look.pointers.clone();
            if let Some((_, place)) = look.pointers.iter_mut().find(|(id, _)| *id == event.pointer_id()) {
                look.dragged += place.distance(at);
                *place = at;
                return Some((known, look.dragged));
            }
            None
        });
        let Some((before, dragged)) = before.flatten() else {
            if event.pointer_type() != "touch" {
                self.hover(self.hit(at, 0.0));
            }
            return;
        };
        match &before[..] {
            [(_, from)] if dragged >= CLICK_SLACK => {
                self.hover(None);
                self.steer(|camera| camera.pan(at.x - from.x, at.y - from.y));
            }
            [(first, a), (_, b)] => {
                let (moved, still) = if *first == event.pointer_id() { (*a, *b) } else { (*b, *a) };
                let factor = at.distance(still) / moved.distance(still).max(1.0);
                let middle = |p: Point| Point::new((p.x + still.x) / 2.0, (p.y + still.y) / 2.0);
                let (old, new) = (middle(moved), middle(at));
                self.steer(|camera| {
                    camera.zoom_at(old, factor.clamp(0.2, 5.0));
                    camera.pan(new.x - old.x, new.y - old.y);
                });
            }
            _ => {}
        }
    }

    pub(crate) fn pointer_up(self, event: &PointerEvent) {
        let clicked = self.with(|look| {
            let known = look.pointers.iter().any(|(id, _)| *id == event.pointer_id());
            look.pointers.retain(|(id, _)| *id != event.pointer_id());
            known && look.dragged < CLICK_SLACK
        });
        if clicked == Some(true) {
            let slack = if event.pointer_type() == "touch" { FINGER_SLACK } else { 0.0 };
            match self.hit(point(event), slack) {
                Some(Target::Instance(instance)) => self.session.select_instance(Some(instance)),
                Some(Target::Token(position)) => self.session.select_token(Some(position)),
                None => self.session.select_instance(None),
            }
        }
    }

    pub(crate) fn pointer_gone(self, event: &PointerEvent) {
        self.with(|look| look.pointers.retain(|(id, _)| *id != event.pointer_id()));
    }

    pub(crate) fn pointer_left(self) {
        self.hover(None);
    }

    /// Only zooms when the picture has the focus; otherwise the page scrolls.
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
        let doubling = if event.ctrl_key() { 60.0 } else { 260.0 };
        let at = point(event);
        let factor = (-event.delta_y() * unit / doubling).clamp(-2.0, 2.0).exp2();
        self.steer(|camera| camera.zoom_at(at, factor));
        self.hover(self.hit(at, 0.0));
    }

    pub(crate) fn key(self, event: &KeyboardEvent) {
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
            "0" => self.go_home(),
            "Enter" => self.look_at_token(true),
            "Escape" => self.session.select_instance(None),
            _ => return,
        }
        event.prevent_default();
    }

    fn step_token(self, by: isize) {
        let session = self.session;
        let focus = session.focus.get_untracked();
        let next = session.ring(|shown| shown.picture.step(focus.token, focus.instance, by)).flatten();
        let Some(position) = next else { return };
        // Clears the selected instance. The next step continues through the same tokens.
        session.focus.update(|focus| focus.token = Some(position));
        let said = session.ring(|shown| {
            let arc = shown.picture.arc(position)?;
            Some(format!("Token {} of {}", arc.token, shown.picture.ring().id(arc.owner)))
        });
        session.page.said.set(said.flatten().unwrap_or_default());
        self.look_at_token(false);
    }

    fn step_instance(self, by: i64) {
        let session = self.session;
        let count = session.ring(|shown| shown.rows.len()).unwrap_or(0) as i64;
        if count == 0 {
            return;
        }
        let from = match session.focus.get_untracked().instance {
            Some(instance) => i64::from(instance),
            None if by > 0 => -1,
            None => 0,
        };
        let next = (from + by).rem_euclid(count) as u32;
        session.select_instance(Some(next));
        let said = session.ring(|shown| {
            let row = &shown.rows[next as usize];
            format!("{}, {}, owns {}", row.id, row.state.name(), crate::base::text::share(row.percent))
        });
        session.page.said.set(said.unwrap_or_default());
    }

    /// Moves the selected token into view. `close` also zooms in until it is visible by itself.
    fn look_at_token(self, close: bool) {
        let session = self.session;
        let Some(position) = session.focus.get_untracked().token else { return };
        let Some(arc) = session.ring(|shown| shown.picture.arc(position)).flatten() else { return };
        let middle = f64::from(arc.token) - arc.keys as f64 / 2.0;
        let shows = self.with(|look| {
            look.camera.is_some_and(|camera| camera.size().holds(camera.at(middle, 0.0), -20.0))
        });
        if close {
            self.glide(|camera| camera.look_at(middle, arc.keys as f64 * 3.0));
        } else if shows == Some(false) {
            self.glide(|camera| camera.look_there(middle));
        }
    }
}
