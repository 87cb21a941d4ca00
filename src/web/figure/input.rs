//! Pointer, touch and keyboard handling for a figure.

use std::any::Any;
use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use wasm_bindgen::prelude::*;
use web_sys::{Element, HtmlInputElement, KeyboardEvent, PointerEvent};

use super::elements::{ButtonTarget, FigureElements, button_target};
use super::zone_menu::ZoneMenu;
use super::{FigureState, StreamDrag};
use crate::base::time::Instant;
use crate::draw::Hover;
use crate::draw::geometry::Point;
use crate::simulator::StopCondition;
use crate::simulator::actions::menu::zone::zone_commands;
use crate::web::surface::{capture_pointer, pointer_position};

/// The maximum distance from an ingester at which a click or touch still hits it.
const TOUCH_TOLERANCE_PX: f64 = 14.0;
/// The same for a mouse that hovers.
const HOVER_TOLERANCE_PX: f64 = 6.0;
/// A press on the stream’s handle becomes a drag once it has moved this far.
const MIN_DRAG_PX: f64 = 4.0;

type SharedState = Rc<RefCell<FigureState>>;
type Handler = fn(&mut FigureState, &web_sys::Event);

/// Attaches the event listeners. They work for as long as the returned closures live.
pub(super) fn attach_listeners(state: &SharedState) -> Vec<Box<dyn Any>> {
    let mut listeners: Vec<Box<dyn Any>> = Vec::new();
    let mut add_listener = |target: &Element, event_name: &str, handler: Handler| {
        let weak = Rc::downgrade(state);
        let listener = Closure::<dyn FnMut(web_sys::Event)>::new(move |event: web_sys::Event| {
            // A handler that moves the focus causes focus events while it holds the state. They are skipped.
            if let Some(state) = weak.upgrade()
                && let Ok(mut state) = state.try_borrow_mut()
            {
                handler(&mut state, &event);
                state.request_frame();
            }
        });
        let _ = target.add_event_listener_with_callback(event_name, listener.as_ref().unchecked_ref());
        listeners.push(Box::new(listener));
    };
    let state = state.borrow();
    attach_to_controls(&state.elements, &mut add_listener);
    attach_to_canvas(&state.elements.canvas, &mut add_listener);
    attach_to_label_editor(&state.elements.label_editor.input, &mut add_listener);
    if let Some(menu) = &state.elements.zone_menu {
        attach_to_zone_menu(&menu.container, &mut add_listener);
    }
    listeners
}

fn attach_to_controls(elements: &FigureElements, add_listener: &mut impl FnMut(&Element, &str, Handler)) {
    let buttons = &elements.buttons;
    add_listener(&buttons.kill, "click", |state, _| state.on_kill_button());
    add_listener(&buttons.kill_second, "click", |state, _| {
        if let Some(name) = state.model.pod_to_kill() {
            state.kill_or_start(&name);
        }
        // This button is about to go.
        let _ = state.elements.buttons.kill.unchecked_ref::<web_sys::HtmlElement>().focus();
    });
    add_listener(&buttons.pause, "click", |state, _| state.on_pause_button());
    add_listener(&buttons.partition, "click", |state, _| {
        let _ = state.model.toggle_partition();
        state.resume_playback();
    });
    add_listener(&buttons.follow, "click", |state, _| state.toggle_following());
    add_listener(&buttons.play, "click", |state, _| {
        if state.model.look.reduced_motion {
            state.model.run_until(StopCondition::NextMilestone)
        } else {
            state.model.set_playing(!state.model.is_playing())
        }
    });
    add_listener(&buttons.replay, "click", |state, _| {
        let _ = state.model.restart();
        state.resume_playback();
    });
    add_listener(&buttons.restart, "click", |state, _| {
        let _ = state.model.restart();
        state.resume_playback();
    });
    add_listener(&buttons.time_slider, "input", |state, event| {
        if let Some(slider) = event.target().and_then(|target| target.dyn_into::<HtmlInputElement>().ok()) {
            let offset = Duration::try_from_secs_f64(slider.value_as_number()).unwrap_or_default();
            state.model.seek(Instant::START + offset);
        }
    });
    if let Some(link) = elements.simulator_link() {
        for event_name in ["pointerenter", "focus", "click"] {
            add_listener(link, event_name, |state, _| state.elements.update_simulator_link(&state.model));
        }
    }
}

fn attach_to_canvas(canvas: &Element, add_listener: &mut impl FnMut(&Element, &str, Handler)) {
    add_listener(canvas, "pointerdown", |state, event| {
        if let Some(press) = event.dyn_ref::<PointerEvent>().filter(|event| event.button() == 0) {
            state.on_press(press);
        }
    });
    // This follows `pointerdown`, and is the only way to keep a finger that is already down from scrolling.
    add_listener(canvas, "touchstart", |state, event| {
        if state.stream_drag.is_some() {
            event.prevent_default();
        }
    });
    add_listener(canvas, "pointermove", |state, event| {
        if let Some(event) = event.dyn_ref() {
            state.on_pointer_move(event);
        }
    });
    for event_name in ["pointerup", "pointercancel"] {
        add_listener(canvas, event_name, |state, event| {
            let pointer_id = event.dyn_ref().map(PointerEvent::pointer_id);
            if state.stream_drag.take_if(|drag| Some(drag.pointer_id) == pointer_id).is_some() {
                state.model.hold_stream(false);
                state.model.start_walk();
                state.set_cursor("stream");
            }
        });
    }
    add_listener(canvas, "pointerleave", |state, _| {
        (state.model.look.hover, state.model.look.drag) = (state.menu_zone(), None);
        state.model.hold_stream(state.stream_drag.is_some());
    });
    add_listener(canvas, "click", |state, event| {
        if let Some(event) = event.dyn_ref().filter(|_| !std::mem::take(&mut state.was_stream_pressed)) {
            state.on_click(pointer_position(event));
        }
    });
    add_listener(canvas, "keydown", |state, event| on_key(event, |key| state.handle_key(key)));
}

fn attach_to_label_editor(input: &Element, add_listener: &mut impl FnMut(&Element, &str, Handler)) {
    // The browser would put the caret where the press is, and so undo the selection.
    add_listener(input, "mousedown", |state, event| {
        if !state.elements.label_editor.is_editing() {
            event.prevent_default();
            state.elements.label_editor.begin(&state.model);
        }
    });
    add_listener(input, "focus", |state, _| state.elements.label_editor.begin(&state.model));
    add_listener(input, "blur", |state, _| state.elements.label_editor.end());
    add_listener(input, "input", |state, _| state.elements.label_editor.on_input(&mut state.model));
    add_listener(input, "keydown", |state, event| {
        // The host page’s shortcuts see only the element, and can’t tell that the reader is typing.
        event.stop_propagation();
        on_key(event, |key| state.elements.label_editor.handle_key(key, &mut state.model));
    });
}

fn attach_to_zone_menu(menu: &Element, add_listener: &mut impl FnMut(&Element, &str, Handler)) {
    add_listener(menu, "click", |state, event| {
        let choice = state.elements.zone_menu.as_mut().and_then(|menu| menu.on_click(event));
        let commands = choice.map(|(action, zone)| zone_commands(action, zone, state.model.simulation()));
        if let Some(commands) = commands.filter(|commands| !commands.is_empty()) {
            let _ = state.model.apply_all(commands);
            state.resume_playback();
        }
        state.model.look.hover = state.menu_zone();
    });
    add_listener(menu, "keydown", |state, event| on_key(event, |key| key == "Escape" && state.close_menu()));
}

/// Calls `handle` with the key of a keyboard event, and prevents the default if it returns true.
fn on_key(event: &web_sys::Event, handle: impl FnOnce(&str) -> bool) {
    if event.dyn_ref::<KeyboardEvent>().is_some_and(|event| !event.is_composing() && handle(&event.key())) {
        event.prevent_default();
    }
}

impl FigureState {
    fn on_press(&mut self, event: &PointerEvent) {
        if self.stream_drag.is_some() {
            return;
        }
        let point = pointer_position(event);
        let tolerance = if event.pointer_type() == "mouse" { HOVER_TOLERANCE_PX } else { TOUCH_TOLERANCE_PX };
        self.was_stream_pressed =
            self.ingester_at(point, 0.0).is_none() && self.model.is_stream_at(point, tolerance);
        if self.was_stream_pressed {
            capture_pointer(event);
            self.close_menu();
            self.stream_drag =
                Some(StreamDrag { pointer_id: event.pointer_id(), start: point, has_moved: false });
            self.model.hold_stream(true);
            self.set_cursor("dragged-stream");
        } else {
            self.model.look.drag = self.ingester_at(point, TOUCH_TOLERANCE_PX).zip(Some(point));
        }
    }

    fn on_pointer_move(&mut self, event: &PointerEvent) {
        let point = pointer_position(event);
        if let Some(drag) = &mut self.stream_drag {
            if drag.pointer_id == event.pointer_id()
                && (drag.has_moved || drag.start.distance(point) >= MIN_DRAG_PX)
            {
                drag.has_moved = true;
                self.model.drag_stream(drag.start, point);
            }
            return;
        }
        if let Some((_, to)) = &mut self.model.look.drag {
            *to = point;
        }
        let is_on_stream =
            self.model.look.drag.is_none() && self.model.is_stream_at(point, HOVER_TOLERANCE_PX);
        let ingester = self.ingester_at(point, HOVER_TOLERANCE_PX).map(Hover::Node);
        let hovered = ingester.or_else(|| self.zone_at(point).map(Hover::Zone)).filter(|_| !is_on_stream);
        self.model.look.hover = self.menu_zone().or(hovered);
        self.model.hold_stream(is_on_stream);
        self.set_cursor(match hovered {
            _ if is_on_stream => "stream",
            Some(Hover::Zone(_)) if self.elements.zone_menu.is_none() => "",
            Some(Hover::Zone(_)) => "zone",
            Some(_) => "hits",
            None => "",
        });
    }

    fn on_click(&mut self, point: Point) {
        let from = self.model.look.drag.take().map(|(from, _)| from);
        // A click beside the open menu only closes it.
        if self.close_menu() {
            return;
        }
        // Between the ingesters of a zone, only a click close to one of them is meant for it.
        let zone = self.zone_at(point).filter(|_| self.elements.zone_menu.is_some());
        let tolerance = if zone.is_some() { HOVER_TOLERANCE_PX } else { TOUCH_TOLERANCE_PX };
        let is_drag = from.is_some() && from != self.ingester_at(point, TOUCH_TOLERANCE_PX);
        match (from, self.ingester_at(point, if is_drag { TOUCH_TOLERANCE_PX } else { tolerance })) {
            // Dragging from one ingester to another cuts or heals the network link between them.
            (Some(from), Some(to)) if is_drag => {
                if let Some((from, to)) = self.pod_name(from).zip(self.pod_name(to)) {
                    let _ = self.model.toggle_link(&from, &to);
                    self.resume_playback();
                }
            }
            (_, Some(pod_index)) => {
                if let Some(name) = self.pod_name(pod_index) {
                    self.kill_or_start(&name);
                }
            }
            (_, None) => {
                self.model.look.node = None;
                if let Some((zone, menu)) = zone.filter(|_| !is_drag).zip(self.elements.zone_menu.as_mut()) {
                    menu.open(zone, point, &self.model);
                    self.model.look.hover = Some(Hover::Zone(zone));
                }
            }
        }
    }

    /// Tells the style sheet what the pointer is over.
    fn set_cursor(&self, target: &str) {
        let _ = self.elements.canvas.set_attribute("data-over", target);
    }

    /// The zone whose menu is open, which stays highlighted.
    fn menu_zone(&self) -> Option<Hover> {
        self.elements.zone_menu.as_ref()?.zone().map(Hover::Zone)
    }

    /// Returns whether the zone menu was open.
    fn close_menu(&mut self) -> bool {
        let was_open = self.elements.zone_menu.as_mut().is_some_and(ZoneMenu::close);
        self.model.look.hover.take_if(|_| was_open);
        was_open
    }

    fn on_kill_button(&mut self) {
        match button_target(&self.model, |pod| !pod.is_up()) {
            ButtonTarget::Applied(name) | ButtonTarget::Selected(name) => self.kill_or_start(&name),
            ButtonTarget::Any => {
                if let Some(name) = self.model.pod_to_kill() {
                    self.kill_or_start(&name);
                }
            }
        }
    }

    fn kill_or_start(&mut self, name: &str) {
        let _ = self.model.kill_or_start(name);
        self.resume_playback();
    }

    fn on_pause_button(&mut self) {
        let name = match button_target(&self.model, |pod| pod.paused) {
            ButtonTarget::Applied(name) | ButtonTarget::Selected(name) => Some(name),
            ButtonTarget::Any => self.model.pod_to_kill(),
        };
        if let Some(name) = name {
            let _ = self.model.toggle_freeze(&name);
        }
        self.resume_playback();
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
        let names: Vec<_> =
            self.model.ring_view().ingesters.iter().map(|ingester| Arc::clone(&ingester.name)).collect();
        let selected_index = self
            .model
            .selected_pod_name()
            .and_then(|name| names.iter().position(|candidate| candidate == name));
        let count = names.len();
        let next_index = match key {
            "ArrowRight" | "ArrowDown" => selected_index.map_or(0, |index| (index + 1) % count.max(1)),
            "ArrowLeft" | "ArrowUp" => {
                selected_index.map_or(count.saturating_sub(1), |index| (index + count - 1) % count.max(1))
            }
            "Escape" if self.close_menu() => return true,
            "Escape" if self.model.is_following() => {
                self.toggle_following();
                return true;
            }
            "Escape" if selected_index.is_some() => {
                self.model.look.node = None;
                return true;
            }
            "Enter" | " " => {
                if let Some(index) = selected_index {
                    self.kill_or_start(&names[index]);
                }
                return selected_index.is_some();
            }
            _ => return false,
        };
        let pod = names.get(next_index).and_then(|name| self.model.simulation().pod(name));
        self.model.look.node = pod.map(|pod| pod.index);
        true
    }
}
