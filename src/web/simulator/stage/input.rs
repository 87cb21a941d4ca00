//! Pointer, touch and keyboard handling for a diagram.

use leptos::html::Canvas;
use leptos::prelude::*;
use web_sys::{KeyboardEvent, PointerEvent, TouchEvent, WheelEvent};

use crate::base::time::Instant;
use crate::draw::Hover;
use crate::draw::geometry::Point;
use crate::simulator::actions::menu::MenuTarget;
use crate::simulator::view::cluster_picture::{DiagramPart, PartitionGesture};
use crate::web::browser;
use crate::web::page::PageContext;
use crate::web::simulator::menu::OpenMenu;
use crate::web::simulator::session::pane::{Pane, PaneKind};
use crate::web::simulator::session::{SimulatorSession, SimulatorState};
use crate::web::surface::{capture_pointer, pointer_position};

/// A press that moves no more than this many pixels is a click.
const CLICK_TOLERANCE: f64 = 5.0;
/// The hit-test tolerance for touch, in pixels.
const TOUCH_TOLERANCE: f64 = 12.0;

#[derive(Clone, Copy, Default)]
struct PointerPress {
    pointer_id: i32,
    start_position: Point,
    last_position: Point,
    /// The total distance moved since the press began, in pixels.
    distance: f64,
    /// The node on which the press began, if any.
    node: Option<u32>,
    is_on_stream: bool,
}

/// The event handlers of one pane's canvas.
#[derive(Clone, Copy)]
pub(super) struct PaneInput {
    session: SimulatorSession,
    pane_id: u32,
    kind: PaneKind,
    is_compared: bool,
    is_embedded: bool,
    canvas_ref: NodeRef<Canvas>,
    menu: RwSignal<Option<OpenMenu>>,
    press: StoredValue<Option<PointerPress>, LocalStorage>,
}

impl PaneInput {
    pub(super) fn new(
        pane_id: u32,
        kind: PaneKind,
        is_compared: bool,
        canvas_ref: NodeRef<Canvas>,
        menu: RwSignal<Option<OpenMenu>>,
    ) -> Self {
        let session = expect_context::<SimulatorSession>();
        let is_embedded = expect_context::<PageContext>().is_embedded;
        Self {
            session,
            pane_id,
            kind,
            is_compared,
            is_embedded,
            canvas_ref,
            menu,
            press: StoredValue::new_local(None),
        }
    }

    fn hit_test(self, position: Point, tolerance: f64) -> Option<Hover> {
        self.with_pane(|pane| pane.hit_test(position, tolerance))
    }

    fn with_pane<T>(self, read: impl FnOnce(&Pane) -> Option<T>) -> Option<T> {
        self.session.with(|state| read(state.panes.iter().find(|pane| pane.id == self.pane_id)?))?
    }

    fn part_at(self, position: Point, tolerance: f64) -> Option<DiagramPart> {
        self.with_pane(|pane| pane.diagram().part_at(position, tolerance))
    }

    /// Highlights what is at `position`, and sets the cursor for it. `None` means that the pointer has left.
    pub(super) fn hover_at(self, position: Option<Point>) {
        let part = position.and_then(|position| self.part_at(position, 0.0));
        let target = position.filter(|_| part.is_none()).and_then(|position| self.hit_test(position, 0.0));
        self.set_hover(target);
        let is_on_stream = part == Some(DiagramPart::Stream);
        if self.with_pane(|pane| Some(pane.diagram().stream_handle.interaction.is_held))
            == Some(!is_on_stream)
        {
            self.update_pane(|pane, _| pane.hold_stream(is_on_stream));
        }
        let over = if is_on_stream {
            "stream"
        } else if part.is_some() || target.is_some() {
            "target"
        } else {
            ""
        };
        self.canvas_ref.get_untracked().inspect(|canvas| drop(canvas.set_attribute("data-over", over)));
    }

    fn instant_at(self, x: f64) -> Option<Instant> {
        self.with_pane(|pane| Some(pane.instant_at(x)))
    }

    fn update_pane(self, change: impl FnOnce(&mut Pane, &SimulatorState)) {
        self.session.with(|state| {
            let mut panes = std::mem::take(&mut state.panes);
            if let Some(pane) = panes.iter_mut().find(|pane| pane.id == self.pane_id) {
                change(pane, state);
            }
            state.panes = panes;
        });
        self.session.request_frame();
    }

    fn set_hover(self, target: Option<Hover>) {
        if self.with_pane(|pane| pane.hover) != target {
            self.update_pane(|pane, _| pane.hover = target);
            self.session.hover_version.update(|count| *count += 1);
        }
    }

    pub(super) fn on_pointer_down(self, event: &PointerEvent) {
        if event.button() != 0 {
            return;
        }
        capture_pointer(event);
        self.menu.set(None);
        let position = pointer_position(event);
        let node = match self.hit_test(position, hit_tolerance(event)) {
            Some(Hover::Node(node)) if self.kind == PaneKind::Cluster => Some(node),
            _ => None,
        };
        if self.kind == PaneKind::Cluster && node.is_none() {
            self.session.drag_hint.set(None);
        }
        self.press.set_value(Some(PointerPress {
            pointer_id: event.pointer_id(),
            start_position: position,
            last_position: position,
            distance: 0.0,
            node,
            is_on_stream: self.part_at(position, hit_tolerance(event)) == Some(DiagramPart::Stream),
        }));
    }

    pub(super) fn on_pointer_move(self, event: &PointerEvent) {
        let position = pointer_position(event);
        let Some(mut active_press) =
            self.press.get_value().filter(|press| press.pointer_id == event.pointer_id())
        else {
            return self.hover_at(Some(position));
        };
        let delta =
            Point::new(position.x - active_press.last_position.x, position.y - active_press.last_position.y);
        active_press.distance += delta.x.abs() + delta.y.abs();
        active_press.last_position = position;
        self.press.set_value(Some(active_press));
        if active_press.distance <= CLICK_TOLERANCE {
            return;
        }
        match (self.kind, active_press.node) {
            _ if active_press.is_on_stream => {
                self.update_pane(|pane, _| pane.hold_stream(true));
                if let Some(key) =
                    self.with_pane(|pane| pane.diagram().key_at(active_press.start_position, position))
                {
                    self.session.move_stream(key);
                }
            }
            (PaneKind::Cluster, Some(from)) => self.update_pane(|pane, _| pane.drag = Some((from, position))),
            (PaneKind::Cluster, None) => {
                let mut partition = None;
                self.update_pane(|pane, _| {
                    pane.cut_line = Some((active_press.start_position, position));
                    partition = pane.pending_partition();
                });
                self.session.drag_hint.set(Some(partition.map_or_else(
                    || "Draw a line between ingesters to cut the network.".to_owned(),
                    |partition| format!("Let go to {}.", partition.words),
                )));
            }
            (PaneKind::Timeline, _) if !event.shift_key() => {
                if let Some(to) = self.instant_at(position.x) {
                    self.session.seek_and_pause(to);
                }
            }
            _ => self.update_pane(|pane, state| pane.pan(state.pane_content(self.is_compared), delta)),
        }
    }

    fn select_element(self, element: Hover, position: Point, opens_menu: bool) {
        let target = match element {
            Hover::Node(node) | Hover::Lane { node, .. } => MenuTarget::Node(node),
            Hover::Message(message) => MenuTarget::Message(message),
            Hover::Link { from, to } => MenuTarget::Link { from, to },
            Hover::Zone(zone) => {
                return self.menu.set(Some(OpenMenu { target: MenuTarget::Zone(zone), position }));
            }
            Hover::Cell(cell) => {
                self.session.observer.set(cell.observer);
                MenuTarget::Node(cell.subject)
            }
            Hover::Milestone(index) => {
                let at = self.session.with(|state| {
                    state
                        .simulator
                        .current()
                        .record()
                        .history
                        .milestones
                        .get(index)
                        .map(|milestone| milestone.at)
                });
                if let Some(Some(at)) = at {
                    self.session.apply_change(|simulator| simulator.seek(at));
                }
                return;
            }
        };
        self.session.select(target);
        if opens_menu && !self.is_inspector_visible() {
            self.menu.set(Some(OpenMenu { target, position }));
        }
    }

    /// Clears the line being dragged, and returns the partition that it described, if any.
    fn end_drag(self) -> Option<PartitionGesture> {
        let mut partition = None;
        self.update_pane(|pane, _| {
            partition = pane.pending_partition();
            (pane.drag, pane.cut_line) = (None, None);
        });
        self.session.drag_hint.set(None);
        partition
    }

    pub(super) fn on_pointer_up(self, event: &PointerEvent) {
        let Some(active_press) = self.press.try_update_value(Option::take).flatten() else { return };
        let position = pointer_position(event);
        let partition = self.end_drag();
        if active_press.is_on_stream {
            // After a drag the walk has been in view all along; a click shows it step by step.
            return self.update_pane(|pane, _| {
                pane.hold_stream(false);
                if active_press.distance <= CLICK_TOLERANCE {
                    pane.start_walk();
                }
            });
        }
        if active_press.distance <= CLICK_TOLERANCE && self.part_at(position, 0.0) == Some(DiagramPart::Store)
        {
            return self.menu.set(Some(OpenMenu { target: MenuTarget::Store, position }));
        }
        if active_press.distance > CLICK_TOLERANCE {
            if let Some(partition) = partition {
                self.session.isolate_pods(&partition.pods);
            }
            // Dragging from one node to another selects their link.
            if let (Some(from), Some(Hover::Node(to))) =
                (active_press.node, self.hit_test(position, TOUCH_TOLERANCE))
                && from != to
            {
                self.select_element(Hover::Link { from, to }, position, true);
            }
            return;
        }
        let mut has_folded = false;
        self.update_pane(|pane, _| has_folded = pane.toggle_fold(active_press.start_position));
        match self.hit_test(active_press.start_position, hit_tolerance(event)) {
            _ if has_folded => self.session.mark_changed(),
            Some(element) => self.select_element(element, position, self.kind == PaneKind::Cluster),
            None if self.kind == PaneKind::Timeline => {
                if let Some(instant) = self.instant_at(active_press.start_position.x) {
                    self.session.apply_change(|simulator| simulator.seek(instant));
                }
            }
            None => self.session.select(MenuTarget::default()),
        }
    }

    pub(super) fn on_wheel(self, event: &WheelEvent) {
        if self.kind == PaneKind::Timeline {
            event.prevent_default();
            let factor = (-event.delta_y() / 240.0).exp2().clamp(0.25, 4.0);
            self.update_pane(|pane, state| {
                pane.zoom(state.pane_content(self.is_compared), pointer_position(event), factor)
            });
        }
    }

    pub(super) fn on_key_down(self, event: &KeyboardEvent) {
        match event.key().as_str() {
            _ if self.kind == PaneKind::Timeline && self.session.seek_with_arrow_key(event) => {}
            "ArrowDown" | "ArrowRight" => self.session.select_adjacent_node(1),
            "ArrowUp" | "ArrowLeft" => self.session.select_adjacent_node(-1),
            "+" | "=" => self.update_pane(|pane, state| {
                pane.zoom(state.pane_content(self.is_compared), canvas_centre(&self.canvas_ref), 2.0)
            }),
            "-" => self.update_pane(|pane, state| {
                pane.zoom(state.pane_content(self.is_compared), canvas_centre(&self.canvas_ref), 0.5)
            }),
            "0" => self.reset_zoom(),
            "Enter" => {
                self.menu.set(Some(OpenMenu {
                    target: self.session.selection.get_untracked(),
                    position: canvas_centre(&self.canvas_ref),
                }));
            }
            _ => return,
        }
        event.prevent_default();
        event.stop_propagation();
    }

    pub(super) fn cancel_press(self) {
        self.press.set_value(None);
        self.end_drag();
    }

    /// Prevents scrolling when a touch starts on an ingester or the stream, so that the user can drag.
    pub(super) fn on_touch_start(self, event: &TouchEvent) {
        let can_drag = self
            .press
            .with_value(|press| press.is_some_and(|press| press.node.is_some() || press.is_on_stream));
        if can_drag && event.cancelable() {
            event.prevent_default();
        }
    }

    pub(super) fn reset_zoom(self) {
        self.update_pane(|pane, _| pane.reset_zoom());
    }

    /// Whether the inspector is visible, as on wide screens. It shows the same actions as the context menu,
    /// which is then not opened.
    fn is_inspector_visible(self) -> bool {
        let is_covered = self.session.side_tab.get_untracked().is_some()
            || self.session.drawer_tab.get_untracked().is_some();
        !self.is_embedded && !is_covered && browser::matches_media("(min-width: 1181px)")
    }
}

fn hit_tolerance(event: &PointerEvent) -> f64 {
    if event.pointer_type() == "touch" { TOUCH_TOLERANCE } else { 2.0 }
}

fn canvas_centre(canvas_ref: &NodeRef<Canvas>) -> Point {
    let size = canvas_ref.get_untracked().map(|canvas| (canvas.client_width(), canvas.client_height()));
    size.map_or(Point::default(), |(width, height)| {
        Point::new(f64::from(width) / 2.0, f64::from(height) / 2.0)
    })
}
