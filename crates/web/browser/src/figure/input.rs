//! Pointer, touch and keyboard handling for a figure.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use ringside_draw::geometry::Point;
use ringside_draw::pointer::{Drag, GestureHandler, Grip, TOUCH_TOLERANCE};
use ringside_draw::ring::Rect;
use ringside_draw::{Hover, step_around};
use ringside_engine::base::time::Instant;
use ringside_engine::loki::Labels;
use ringside_engine::sim::Pod;
use ringside_figure::{Figure as FigureModel, FigureControls};
use ringside_simulator::StopCondition;
use ringside_simulator::actions::parts::forget;
use wasm_bindgen::prelude::*;
use web_sys::{Element, Event, HtmlElement, KeyboardEvent};

use super::FigureState;
use super::elements::{button_target, second_victim};
use super::menu::{Menu, Subject};
use crate::label_editor::EditedStream;
use crate::{browser, label_editor, pointer};

/// How far from its target a mouse may hover, in pixels.
const HOVER_TOLERANCE: f64 = 6.0;

pub(super) fn attach_listeners(state: &Rc<RefCell<FigureState>>) {
    let listen = |target: &Element, event_names: &[&str], handler: fn(&mut FigureState, &Event)| {
        let weak = Rc::downgrade(state);
        browser::listen(target, event_names, move |event| {
            // A handler that moves the focus causes focus events while it holds the state. They are skipped.
            if let Some(state) = weak.upgrade()
                && let Ok(mut state) = state.try_borrow_mut()
            {
                handler(&mut state, event);
                state.request_frame();
            }
        });
    };
    let state = state.borrow();
    let (elements, buttons) = (&state.elements, &state.elements.buttons);
    listen(&buttons.kill, &["click"], |state, _| {
        state.kill_or_start(state.pod_to_toggle(|pod| !pod.is_up()))
    });
    listen(&buttons.kill_second, &["click"], |state, _| {
        state.kill_or_start(state.model.pod_to_kill());
        // This button is about to go.
        let _ = state.elements.buttons.kill.unchecked_ref::<HtmlElement>().focus();
    });
    listen(&buttons.next, &["click"], |state, _| {
        state.kill_or_start(second_victim(&state.model).or_else(|| state.pod_to_toggle(|pod| !pod.is_up())));
    });
    listen(&buttons.pause, &["click"], |state, _| {
        if let Some(name) = state.pod_to_toggle(|pod| pod.paused) {
            let _ = state.model.toggle_freeze(&name);
        }
        state.resume_playback();
    });
    listen(&buttons.partition, &["click"], |state, _| {
        let _ = state.model.toggle_partition();
        state.resume_playback();
    });
    listen(&buttons.follow, &["click"], |state, _| state.toggle_following());
    listen(&buttons.play, &["click"], |state, _| {
        if state.model.look.reduced_motion {
            state.model.run_until(StopCondition::NextMilestone)
        } else {
            state.set_moving(!state.is_moving())
        }
    });
    for button in [&buttons.replay, &buttons.restart] {
        listen(button, &["click"], |state, _| {
            let _ = state.model.restart();
            state.resume_playback();
        });
    }
    listen(&buttons.time_slider, &["input"], |state, _| {
        let seconds = state.elements.buttons.time_slider.value_as_number();
        state.rest.wake(&mut state.model);
        state.model.seek(Instant::START + Duration::try_from_secs_f64(seconds).unwrap_or_default());
    });
    if let Some(link) = &elements.simulator_link {
        listen(link, &["pointerenter", "focus", "click"], |state, _| {
            state.elements.update_simulator_link(&state.model)
        });
    }
    listen(&elements.canvas, &pointer::EVENTS, |state, event| {
        state.pointer = pointer::dispatch(event, state.pointer, state);
    });
    listen(&elements.canvas, &["keydown"], |state, event| on_key(event, |key| state.handle_key(key)));
    listen(&elements.label_editor.input, &label_editor::EVENTS, |state, event| {
        state.elements.label_editor.dispatch(event, &mut state.model);
    });
    // The host page’s shortcuts see only the element, and can’t tell that the reader is typing.
    listen(&elements.label_editor.input, &["keydown"], |_, event| event.stop_propagation());
    let Some(menu) = &elements.menu else { return };
    listen(&menu.container, &["click"], |state, event| {
        let commands = state.elements.menu.as_mut().and_then(|menu| menu.on_click(event, &state.model));
        if let Some(commands) = commands.filter(|commands| !commands.is_empty()) {
            let _ = state.model.apply_all(commands);
            state.resume_playback();
        }
        state.model.look.hover = state.menu_zone();
    });
    listen(&menu.container, &["keydown"], |state, event| {
        on_key(event, |key| key == "Escape" && state.close_menu())
    });
}

/// Calls `handle` with the key of a keyboard event, and prevents the default if it returns true.
fn on_key(event: &Event, handle: impl FnOnce(&str) -> bool) {
    if event.dyn_ref::<KeyboardEvent>().is_some_and(|event| handle(&event.key())) {
        event.prevent_default();
    }
}

impl GestureHandler for FigureState {
    fn hover(&mut self, at: Option<Point>) {
        let is_on_stream = at.is_some_and(|at| self.model.is_stream_at(at, HOVER_TOLERANCE));
        let hovered = at.filter(|_| !is_on_stream).and_then(|at| {
            self.ingester_at(at, HOVER_TOLERANCE)
                .map(Hover::Node)
                .or_else(|| self.zone_at(at).map(Hover::Zone))
        });
        self.model.look.hover = self.menu_zone().or(hovered);
        self.model.hold_stream(is_on_stream);
        self.set_cursor(match hovered {
            None if is_on_stream => "stream",
            Some(Hover::Zone(_)) if self.elements.menu.is_some() => "zone",
            Some(Hover::Node(_)) => "hits",
            _ => "",
        });
    }

    fn press(&mut self, at: Point, tolerance: f64) -> Grip {
        if self.ingester_at(at, 0.0).is_none() && self.model.is_stream_at(at, tolerance.max(HOVER_TOLERANCE))
        {
            self.close_menu();
            self.model.hold_stream(true);
            self.set_cursor("dragged-stream");
            return Grip::Stream;
        }
        // Not even an ingester is gripped, so that a finger on it can scroll the page around the figure.
        self.model.look.drag = self.ingester_at(at, TOUCH_TOLERANCE).zip(Some(at));
        Grip::Background
    }

    fn drag(&mut self, drag: Drag) {
        if drag.grip == Grip::Stream {
            self.model.drag_stream(drag.start, drag.at);
        } else if let Some((from, _)) = self.model.look.drag {
            self.model.look.drag = Some((from, drag.at));
            self.model.look.hover = self.ingester_at(drag.at, HOVER_TOLERANCE).map(Hover::Node);
        }
    }

    fn release(&mut self, grip: Grip, dropped_at: Option<Point>) {
        if grip == Grip::Stream {
            self.model.hold_stream(false);
            self.model.start_walk();
            self.set_cursor("stream");
        }
        let Some(((from, _), at)) = self.model.look.drag.take().zip(dropped_at) else { return };
        let Some(to) = self.ingester_at(at, TOUCH_TOLERANCE) else { return };
        if from == to {
            self.click(grip, at, TOUCH_TOLERANCE);
        } else if let Some((from, to)) = self.pod_name(from).zip(self.pod_name(to)) {
            // Dragging from one ingester to another cuts or heals the network link between them.
            let _ = self.model.toggle_link(&from, &to);
            self.resume_playback();
        }
    }

    fn click(&mut self, grip: Grip, at: Point, _tolerance: f64) {
        // A click beside the open menu only closes it.
        if grip == Grip::Stream || self.close_menu() {
            return;
        }
        // Between the ingesters of a zone, only a click close to one of them is meant for it.
        let zone = self.zone_at(at).filter(|_| self.elements.menu.is_some());
        if let Some(pod) =
            self.ingester_at(at, if zone.is_some() { HOVER_TOLERANCE } else { TOUCH_TOLERANCE })
        {
            return self.act_on(pod, at);
        }
        self.model.look.node = None;
        if let Some((zone, menu)) = zone.zip(self.elements.menu.as_mut()) {
            menu.open(Subject::Zone(zone), at, &self.model);
            self.model.look.hover = Some(Hover::Zone(zone));
        }
    }
}

impl EditedStream for FigureModel {
    fn label_box(&self) -> Option<Rect> {
        self.stream_label_box()
    }

    fn selection(&self) -> (String, Option<u32>) {
        (self.stream_labels().to_string(), self.stream_position())
    }

    fn trace(&mut self, labels: String, position: Option<u32>) {
        self.trace_stream(Labels::parse(&labels).unwrap_or_default());
        match position {
            Some(key) => self.move_stream(key),
            None => self.start_walk(),
        }
    }

    fn step(&mut self, step: isize) {
        self.step_stream(step);
    }
}

impl FigureState {
    /// Tells the style sheet what the pointer is over.
    fn set_cursor(&self, target: &str) {
        let _ = self.elements.canvas.set_attribute("data-over", target);
    }

    /// The zone whose menu is open, which stays highlighted.
    fn menu_zone(&self) -> Option<Hover> {
        match self.elements.menu.as_ref()?.subject? {
            Subject::Zone(zone) => Some(Hover::Zone(zone)),
            Subject::DeadPod(_) => None,
        }
    }

    /// Returns whether the menu was open.
    fn close_menu(&mut self) -> bool {
        let was_open = self.elements.menu.as_mut().is_some_and(Menu::close);
        self.model.look.hover.take_if(|_| was_open);
        was_open
    }

    fn pod_to_toggle(&self, is_applied: fn(&Pod) -> bool) -> Option<Arc<str>> {
        button_target(&self.model, is_applied).map(|(name, _)| name).or_else(|| self.model.pod_to_kill())
    }

    /// With all controls, a dead pod that still has an entry offers a choice.
    fn act_on(&mut self, pod_index: u32, at: Point) {
        let simulation = self.model.simulation();
        let has_choice = self.elements.controls == FigureControls::Full
            && simulation
                .pods
                .get(pod_index as usize)
                .is_some_and(|pod| !pod.is_up() && forget(pod, simulation).is_some());
        match self.elements.menu.as_mut().filter(|_| has_choice) {
            Some(menu) => menu.open(Subject::DeadPod(pod_index), at, &self.model),
            None => self.kill_or_start(self.pod_name(pod_index)),
        }
    }

    fn kill_or_start(&mut self, name: Option<Arc<str>>) {
        if let Some(name) = name {
            let _ = self.model.kill_or_start(&name);
            self.resume_playback();
        }
    }

    fn toggle_following(&mut self) {
        if self.model.is_following() {
            self.model.unfollow_heartbeat()
        } else {
            self.model.follow_heartbeat_now(None)
        }
        self.text_cache_key.clear();
    }

    /// The name of a pod; `None` if it has disappeared since the diagram was drawn.
    fn pod_name(&self, pod_index: u32) -> Option<Arc<str>> {
        self.model.simulation().pods.get(pod_index as usize).map(|pod| Arc::clone(&pod.name))
    }

    /// The pod index of the ingester within `tolerance` pixels of `point`.
    fn ingester_at(&self, point: Point, tolerance: f64) -> Option<u32> {
        if let Some(view) = &self.view {
            return view.pod_at(point);
        }
        match self.model.hit_test(point, tolerance)? {
            Hover::Node(pod_index) => Some(pod_index),
            _ => None,
        }
    }

    fn zone_at(&self, point: Point) -> Option<u16> {
        match self.model.hit_test(point, 0.0)? {
            Hover::Zone(zone) => Some(zone),
            _ => None,
        }
    }

    /// Arrow keys select the next or previous ingester, and Enter kills or starts it. Returns whether the key
    /// was handled.
    fn handle_key(&mut self, key: &str) -> bool {
        let selected = self.model.selected_pod_name().cloned();
        match key {
            "ArrowRight" | "ArrowDown" => self.select_adjacent_ingester(1),
            "ArrowLeft" | "ArrowUp" => self.select_adjacent_ingester(-1),
            "Escape" if self.close_menu() => {}
            "Escape" if self.model.is_following() => self.toggle_following(),
            "Escape" if selected.is_some() => self.model.look.node = None,
            "Enter" | " " if let Some(pod) = self.model.look.node => {
                let canvas = &self.elements.canvas;
                let [x, y] =
                    [canvas.client_width(), canvas.client_height()].map(|side| f64::from(side) / 2.0);
                self.act_on(pod, Point::new(x, y));
            }
            _ => return false,
        }
        true
    }

    fn select_adjacent_ingester(&mut self, step: isize) {
        let (ingesters, selected) = (&self.model.ring_view().ingesters, self.model.selected_pod_name());
        let current = ingesters.iter().position(|ingester| Some(&ingester.name) == selected);
        let next = step_around(current, step, ingesters.len());
        let pod = next.and_then(|index| self.model.simulation().pod(&ingesters[index].name));
        self.model.look.node = pod.map(|pod| pod.index);
    }
}
