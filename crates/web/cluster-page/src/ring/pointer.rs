//! Pointer, wheel and keyboard handling for the ring diagram.

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_draw::geometry::Point;
use ringside_draw::pointer::{Drag, GestureHandler, Grip, Zooming};
use ringside_draw::ring::RingTarget;
use ringside_draw::{RealRingTarget, step_around};
use ringside_engine::base::text::format_fixed_percent;
use web_sys::KeyboardEvent;

use super::canvas::{RingCanvas, StreamPart};
use super::stream::LABELS_FIELD_ID;

impl GestureHandler for RingCanvas {
    fn hover(&mut self, at: Option<Point>) {
        let part = at.and_then(|at| self.stream_part_at(at, 0.0));
        let target = at.filter(|_| part.is_none()).and_then(|at| self.hit_test(at, 0.0));
        self.hover_stream_part(part);
        self.session.focus.maybe_update(|focus| std::mem::replace(&mut focus.hover, target) != target);
    }

    fn press(&mut self, at: Point, tolerance: f64) -> Grip {
        let part = self.stream_part_at(at, tolerance);
        self.hover_stream_part(part);
        if part == Some(StreamPart::Handle) { Grip::Stream } else { Grip::Background }
    }

    fn drag(&mut self, drag: Drag) {
        if drag.grip == Grip::Stream {
            let key = self
                .viewport
                .with_untracked(|viewport| Some(viewport.painted.as_ref()?.layout.key_at(drag.at)));
            self.session.stream_position.set(key);
        } else {
            self.hover(None);
            self.pan(drag.delta);
        }
    }

    fn click(&mut self, _grip: Grip, at: Point, tolerance: f64) {
        match (self.stream_part_at(at, tolerance), self.hit_test(at, tolerance)) {
            (Some(StreamPart::Handle), _) => {}
            (Some(StreamPart::Labels), _) => browser::focus(LABELS_FIELD_ID),
            (None, Some(RealRingTarget::Instance(instance))) => self.session.select_instance(Some(instance)),
            (None, Some(RealRingTarget::Token(position))) => self.session.select_token(position),
            (None, None) => self.session.select_zone(self.zone_at(at, tolerance)),
        }
    }

    fn zooming(&self) -> Zooming {
        Zooming::OnRequest
    }

    fn zoom(&mut self, at: Point, factor: f64) {
        self.move_camera(|camera| camera.zoom_at(at, factor));
    }

    fn pan(&mut self, delta: Point) {
        self.move_camera(|camera| camera.pan(delta.x, delta.y));
    }

    fn reset_zoom(&mut self) {
        self.show_whole_ring();
    }
}

impl RingCanvas {
    fn hit_test(self, point: Point, tolerance: f64) -> Option<RealRingTarget> {
        let camera = self.viewport.with_untracked(|viewport| viewport.camera)?;
        self.session.with_ring_untracked(|displayed| displayed.diagram.hit_test(&camera, point, tolerance))?
    }

    fn zone_at(self, point: Point, tolerance: f64) -> Option<String> {
        let viewport = self.viewport.read_untracked();
        self.session.with_ring_untracked(|displayed| {
            let view = displayed.diagram.painter().view;
            let RingTarget::Zone(zone) =
                viewport.painted.as_ref()?.layout.hit_test(view, point, tolerance)?
            else {
                return None;
            };
            view.zones.get(usize::from(zone)).filter(|name| !name.is_empty()).map(ToString::to_string)
        })?
    }

    fn stream_part_at(self, point: Point, tolerance: f64) -> Option<StreamPart> {
        // An embedded ring has no field for the labels.
        let has_field = !self.session.page.is_embedded;
        self.viewport.with_untracked(|viewport| {
            let painted = viewport.painted.as_ref()?;
            let target = self.session.with_ring_untracked(|displayed| {
                painted.layout.hit_test(displayed.diagram.painter().view, point, tolerance)
            });
            if target? == Some(RingTarget::Stream) {
                return Some(StreamPart::Handle);
            }
            (has_field && painted.stream_label?.distance(point) <= 0.0).then_some(StreamPart::Labels)
        })
    }

    fn hover_stream_part(self, part: Option<StreamPart>) {
        self.viewport
            .maybe_update(|viewport| std::mem::replace(&mut viewport.hovered_stream_part, part) != part);
    }

    pub(crate) fn on_key_down(self, event: &KeyboardEvent) {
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
            "0" => self.show_whole_ring(),
            "Enter" => self.reveal_token(true),
            "Escape" => self.session.select_instance(None),
            _ => return,
        }
        event.prevent_default();
    }

    fn step_token(self, step: isize) {
        let session = self.session;
        let focus = session.focus.get_untracked();
        let next = session.with_ring_untracked(|displayed| {
            let arc = displayed.diagram.arc_at(displayed.diagram.step_token(
                focus.token,
                focus.instance,
                step,
            )?)?;
            Some((arc.position, format!("Token {} of {}", arc.token, displayed.ring().id(arc.owner))))
        });
        let Some((position, announcement)) = next.flatten() else { return };
        // Unlike `select_token`, this leaves the instance selection unchanged, so that the next step
        // continues through the same set of tokens.
        session.focus.update(|focus| focus.token = Some(position));
        session.page.announcement.set(announcement);
        self.reveal_token(false);
    }

    fn step_instance(self, step: isize) {
        let session = self.session;
        let current = session.focus.get_untracked().instance.map(|instance| instance as usize);
        session.with_ring_untracked(|displayed| {
            let Some(next) = step_around(current, step, displayed.rows.len()) else { return };
            let row = &displayed.rows[next];
            session.select_instance(Some(next as u32));
            let share = format_fixed_percent(row.percent);
            session.page.announcement.set(format!("{}, {}, owns {share}", row.id, row.state.name()));
        });
    }

    /// Moves the selected token into view. With `zoom_in`, also zooms until the token's arc is clearly
    /// visible.
    fn reveal_token(self, zoom_in: bool) {
        let position = self.session.focus.get_untracked().token;
        let Some(arc) = position.and_then(|position| self.session.arc_at(position)) else { return };
        let middle_key = f64::from(arc.token) - arc.keys as f64 / 2.0;
        let Some(camera) = self.viewport.with_untracked(|viewport| viewport.camera) else { return };
        if zoom_in {
            self.animate_camera(|camera| camera.look_at(middle_key, arc.keys as f64 * 3.0));
        } else if !camera.size().contains(camera.point_at(middle_key, 0.0), -20.0) {
            self.animate_camera(|camera| camera.pan_to(middle_key));
        }
    }
}
