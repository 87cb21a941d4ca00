//! Pointer, touch and keyboard handling for a figure.

use std::any::Any;
use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use wasm_bindgen::prelude::*;
use web_sys::{Element, HtmlInputElement, KeyboardEvent, PointerEvent};

use super::FigureState;
use super::elements::{ButtonTarget, FigureElements, button_target};
use crate::base::time::Instant;
use crate::draw::Hover;
use crate::simulator::StopCondition;
use crate::web::surface::pointer_position;

/// The maximum distance from an ingester at which a click or touch still hits it.
const TOUCH_TOLERANCE_PX: f64 = 14.0;

type SharedState = Rc<RefCell<FigureState>>;
type Handler = fn(&mut FigureState, &web_sys::Event);

/// Attaches the event listeners. They work for as long as the returned closures live.
pub(super) fn attach_listeners(state: &SharedState) -> Vec<Box<dyn Any>> {
    let mut listeners: Vec<Box<dyn Any>> = Vec::new();
    let mut add_listener = |target: &Element, event_name: &str, handler: Handler| {
        let weak = Rc::downgrade(state);
        let listener = Closure::<dyn FnMut(web_sys::Event)>::new(move |event: web_sys::Event| {
            if let Some(state) = weak.upgrade() {
                let mut state = state.borrow_mut();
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
    listeners
}

fn attach_to_controls(elements: &FigureElements, add_listener: &mut impl FnMut(&Element, &str, Handler)) {
    let buttons = &elements.buttons;
    add_listener(&buttons.kill, "click", |state, _| state.on_kill_button());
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
    add_listener(canvas, "pointermove", |state, event| {
        let hovered = state.ingester_at(event, 6.0);
        state.model.look.hover = hovered.map(Hover::Node);
        if let Some(((_, to), event)) = state.model.look.drag.as_mut().zip(event.dyn_ref()) {
            *to = pointer_position(event);
        }
        let _ = state.elements.canvas.set_attribute("data-over", if hovered.is_some() { "hits" } else { "" });
    });
    add_listener(canvas, "pointerleave", |state, _| {
        (state.model.look.hover, state.model.look.drag) = (None, None);
    });
    add_listener(canvas, "pointerdown", |state, event| {
        let primary_press = event.dyn_ref::<PointerEvent>().filter(|event| event.button() == 0);
        state.model.look.drag = primary_press.and_then(|press| {
            state.ingester_at(event, TOUCH_TOLERANCE_PX).zip(Some(pointer_position(press)))
        });
    });
    add_listener(canvas, "click", |state, event| {
        // Dragging from one ingester to another cuts or heals the network link between them.
        let from = state.model.look.drag.take().map(|(from, _)| from);
        match (from, state.ingester_at(event, TOUCH_TOLERANCE_PX)) {
            (Some(from), Some(to)) if from != to => {
                if let Some((from, to)) = state.pod_name(from).zip(state.pod_name(to)) {
                    let _ = state.model.toggle_link(&from, &to);
                    state.resume_playback();
                }
            }
            (_, Some(pod_index)) => {
                if let Some(name) = state.pod_name(pod_index) {
                    state.kill_or_start(&name);
                }
            }
            _ => state.model.look.node = None,
        }
    });
    add_listener(canvas, "keydown", |state, event| {
        if let Some(event) = event.dyn_ref::<KeyboardEvent>()
            && state.handle_key(&event.key())
        {
            event.prevent_default();
        }
    });
}

impl FigureState {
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

    /// The pod index of the ingester within `tolerance` pixels of the pointer.
    fn ingester_at(&self, event: &web_sys::Event, tolerance: f64) -> Option<u32> {
        match self.model.hit_test(pointer_position(event.dyn_ref()?), tolerance)? {
            Hover::Node(pod_index) => Some(pod_index),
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
