//! Pointer, touch and keyboard handling for a diagram.

use leptos::html::Canvas;
use leptos::prelude::*;
use ringside_browser::browser;
use ringside_draw::Hover;
use ringside_draw::geometry::Point;
use ringside_draw::pointer::{Drag, GestureHandler, Grip, TOUCH_TOLERANCE, Zooming};
use ringside_simulator::actions::menu::MenuTarget;
use ringside_simulator::view::cluster_picture::DiagramPart;
use web_sys::KeyboardEvent;

use crate::simulator::menu::OpenMenu;
use crate::simulator::session::pane::{Pane, PaneKind};
use crate::simulator::session::{SimulatorSession, SimulatorState};

/// Lines are thin, so even a mouse may miss them by this many pixels.
const MIN_TOLERANCE: f64 = 2.0;

/// The event handlers of one pane's canvas.
#[derive(Clone, Copy)]
pub(super) struct PaneInput {
    pub(super) session: SimulatorSession,
    pub(super) pane_id: u32,
    pub(super) kind: PaneKind,
    pub(super) is_compared: bool,
    pub(super) is_embedded: bool,
    pub(super) canvas_ref: NodeRef<Canvas>,
    pub(super) menu: RwSignal<Option<OpenMenu>>,
}

impl PaneInput {
    fn hit_test(self, position: Point, tolerance: f64) -> Option<Hover> {
        self.with_pane(|pane| pane.hit_test(position, tolerance))
    }

    fn with_pane<T>(self, read: impl FnOnce(&Pane) -> Option<T>) -> Option<T> {
        self.session.with(|state| read(state.panes.iter().find(|pane| pane.id == self.pane_id)?))?
    }

    fn part_at(self, position: Point, tolerance: f64) -> Option<DiagramPart> {
        self.with_pane(|pane| pane.diagram.part_at(position, tolerance))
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

    fn select_element(self, element: Hover, position: Point, opens_menu: bool) {
        let target = match element {
            Hover::Node(node) | Hover::Lane { node, .. } => MenuTarget::Node(node),
            Hover::Message(message) => MenuTarget::Message(message),
            Hover::Link { from, to } => MenuTarget::Link { from, to },
            Hover::Zone(zone) => return self.open_menu(MenuTarget::Zone(zone), position),
            Hover::Cell(cell) => {
                self.session.observer.set(cell.observer);
                MenuTarget::Node(cell.subject)
            }
            Hover::Milestone(index) => {
                let at = self
                    .session
                    .with(|state| Some(state.simulator.current().record().history.milestones.get(index)?.at));
                if let Some(Some(at)) = at {
                    self.session.apply_change(|simulator| simulator.seek(at));
                }
                return;
            }
        };
        self.session.select(target);
        if opens_menu && !self.is_inspector_visible() {
            self.open_menu(target, position);
        }
    }

    pub(super) fn on_key_down(mut self, event: &KeyboardEvent) {
        match event.key().as_str() {
            _ if self.kind == PaneKind::Timeline && self.session.seek_with_arrow_key(event) => {}
            "ArrowDown" | "ArrowRight" => self.session.select_adjacent_node(1),
            "ArrowUp" | "ArrowLeft" => self.session.select_adjacent_node(-1),
            "+" | "=" => self.zoom(self.centre(), 2.0),
            "-" => self.zoom(self.centre(), 0.5),
            "0" => self.reset_zoom(),
            "Enter" => self.open_menu(self.session.selection.get_untracked(), self.centre()),
            _ => return,
        }
        event.prevent_default();
        event.stop_propagation();
    }

    fn open_menu(self, target: MenuTarget, position: Point) {
        self.menu.set(Some(OpenMenu { target, position }));
    }

    fn centre(self) -> Point {
        self.canvas_ref.get_untracked().map_or(Point::default(), |canvas| {
            Point::new(f64::from(canvas.client_width()) / 2.0, f64::from(canvas.client_height()) / 2.0)
        })
    }

    /// Whether the inspector is visible, as on wide screens. It shows the same actions as the context menu,
    /// which is then not opened.
    fn is_inspector_visible(self) -> bool {
        let is_covered = self.session.side_tab.get_untracked().is_some();
        !self.is_embedded && !is_covered && browser::matches_media("(min-width: 1000px)")
    }
}

impl GestureHandler for PaneInput {
    fn hover(&mut self, at: Option<Point>) {
        let part = at.and_then(|at| self.part_at(at, 0.0));
        let target = at.filter(|_| part.is_none()).and_then(|at| self.hit_test(at, 0.0));
        if self.with_pane(|pane| pane.hover) != target {
            self.update_pane(|pane, _| pane.hover = target);
            self.session.hover_version.update(|count| *count += 1);
        }
        let is_on_stream = part == Some(DiagramPart::Stream);
        if self.with_pane(|pane| Some(pane.diagram.stream_handle.interaction.is_held)) == Some(!is_on_stream)
        {
            self.update_pane(|pane, _| pane.hold_stream(is_on_stream));
        }
        let over = match (part, target) {
            (Some(DiagramPart::Stream), _) => "stream",
            (None, None) => "",
            _ => "target",
        };
        self.canvas_ref.get_untracked().inspect(|canvas| drop(canvas.set_attribute("data-over", over)));
    }

    fn press(&mut self, at: Point, tolerance: f64) -> Grip {
        self.menu.set(None);
        let tolerance = tolerance.max(MIN_TOLERANCE);
        match (self.part_at(at, tolerance), self.hit_test(at, tolerance)) {
            (Some(DiagramPart::Stream), _) => Grip::Stream,
            (_, Some(Hover::Node(node))) if self.kind == PaneKind::Cluster => Grip::Node(node),
            _ => Grip::Background,
        }
    }

    fn drag(&mut self, Drag { grip, start, at, delta, has_shift }: Drag) {
        match (grip, self.kind) {
            (Grip::Stream, _) => {
                self.update_pane(|pane, _| pane.hold_stream(true));
                if let Some(key) = self.with_pane(|pane| pane.diagram.key_at(start, at)) {
                    self.session.move_stream(key);
                }
            }
            (Grip::Node(from), _) => self.update_pane(|pane, _| pane.drag = Some((from, at))),
            (Grip::Background, PaneKind::Cluster) => {
                self.update_pane(|pane, _| pane.cut_line = Some((start, at)));
                self.session.drag_hint.set(Some(self.with_pane(Pane::pending_partition).map_or_else(
                    || "Draw a line between ingesters to cut the network.".to_owned(),
                    |partition| format!("Let go to {}.", partition.words),
                )));
            }
            (Grip::Background, PaneKind::Timeline) if !has_shift => {
                if let Some(to) = self.with_pane(|pane| Some(pane.timeline.instant_at(at.x))) {
                    self.session.seek_and_pause(to);
                }
            }
            (Grip::Background, _) => self.pan(delta),
        }
    }

    fn release(&mut self, grip: Grip, dropped_at: Option<Point>) {
        let partition = self.with_pane(Pane::pending_partition);
        self.update_pane(|pane, _| (pane.drag, pane.cut_line) = (None, None));
        self.session.drag_hint.set(None);
        match (grip, dropped_at, partition) {
            (Grip::Stream, ..) => self.update_pane(|pane, _| pane.hold_stream(false)),
            (Grip::Background, Some(_), Some(partition)) => self.session.isolate_pods(&partition.pods),
            // Dragging from one node to another selects their link.
            (Grip::Node(from), Some(at), _) => {
                if let Some(Hover::Node(to)) = self.hit_test(at, TOUCH_TOLERANCE)
                    && from != to
                {
                    self.select_element(Hover::Link { from, to }, at, true);
                }
            }
            _ => {}
        }
    }

    fn click(&mut self, grip: Grip, at: Point, tolerance: f64) {
        // After a drag the walk has been in view all along; a click shows it step by step.
        if grip == Grip::Stream {
            return self.update_pane(|pane, _| pane.start_walk());
        }
        if self.part_at(at, 0.0) == Some(DiagramPart::Store) {
            return self.open_menu(MenuTarget::Store, at);
        }
        let mut has_folded = false;
        self.update_pane(|pane, _| has_folded = pane.toggle_fold(at));
        match self.hit_test(at, tolerance.max(MIN_TOLERANCE)) {
            _ if has_folded => self.session.mark_changed(),
            Some(element) => self.select_element(element, at, self.kind == PaneKind::Cluster),
            None if self.kind == PaneKind::Timeline => {
                if let Some(instant) = self.with_pane(|pane| Some(pane.timeline.instant_at(at.x))) {
                    self.session.apply_change(|simulator| simulator.seek(instant));
                }
            }
            None => self.session.select(MenuTarget::default()),
        }
    }

    fn zooming(&self) -> Zooming {
        if self.kind == PaneKind::Timeline { Zooming::Always } else { Zooming::Never }
    }

    fn zoom(&mut self, at: Point, factor: f64) {
        self.update_pane(|pane, state| pane.zoom(state.pane_content(self.is_compared), at, factor));
    }

    fn pan(&mut self, delta: Point) {
        self.update_pane(|pane, state| pane.pan(state.pane_content(self.is_compared), delta));
    }

    fn reset_zoom(&mut self) {
        self.update_pane(|pane, _| pane.time_window = None);
    }
}
