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

/// The maximum distance in pixels at which a touch hits an ingester.
const TOUCH_TOLERANCE: f64 = 14.0;

type SharedState = Rc<RefCell<FigureState>>;
type Handler = fn(&mut FigureState, &web_sys::Event);

/// Attaches the event listeners. They work for as long as the returned closures live.
pub(super) fn attach_listeners(state: &SharedState) -> Vec<Box<dyn Any>> {
    let mut listeners: Vec<Box<dyn Any>> = Vec::new();
    let mut add_listener = |target: &Element, event: &str, handler: Handler| {
        let weak = Rc::downgrade(state);
        let listener = Closure::<dyn FnMut(web_sys::Event)>::new(move |event: web_sys::Event| {
            if let Some(state) = weak.upgrade() {
                let mut state = state.borrow_mut();
                handler(&mut state, &event);
                state.request_frame();
            }
        });
        let _ = target.add_event_listener_with_callback(event, listener.as_ref().unchecked_ref());
        listeners.push(Box::new(listener));
    };
    let state = state.borrow();
    attach_to_controls(&state.elements, &mut add_listener);
    attach_to_canvas(&state.elements.canvas, &mut add_listener);
    listeners
}

fn attach_to_controls(elements: &FigureElements, on: &mut impl FnMut(&Element, &str, Handler)) {
    let buttons = &elements.buttons;
    on(&buttons.kill, "click", |state, _| state.on_kill_button());
    on(&buttons.pause, "click", |state, _| state.on_pause_button());
    on(&buttons.partition, "click", |state, _| {
        let _ = state.runner.toggle_partition();
        state.resume();
    });
    on(&buttons.follow, "click", |state, _| state.toggle_following());
    on(&buttons.play, "click", |state, _| {
        if state.runner.look.reduced_motion {
            state.runner.run_until(StopCondition::NextMilestone)
        } else {
            state.runner.set_playing(!state.runner.is_playing())
        }
    });
    on(&buttons.replay, "click", |state, _| {
        let _ = state.runner.restart();
        state.resume();
    });
    on(&buttons.restart, "click", |state, _| {
        let _ = state.runner.restart();
        state.resume();
    });
    on(&buttons.time, "input", |state, event| {
        if let Some(slider) = event.target().and_then(|target| target.dyn_into::<HtmlInputElement>().ok()) {
            let to = Duration::try_from_secs_f64(slider.value_as_number()).unwrap_or_default();
            state.runner.seek(Instant::START + to);
        }
    });
    if let Some(link) = elements.link() {
        for event in ["pointerenter", "focus", "click"] {
            on(link, event, |state, _| state.elements.update_link(&state.runner));
        }
    }
}

fn attach_to_canvas(canvas: &Element, on: &mut impl FnMut(&Element, &str, Handler)) {
    on(canvas, "pointermove", |state, event| {
        let hovered = state.ingester_at(event, 6.0);
        state.runner.look.hover = hovered.map(Hover::Node);
        if let Some(((_, to), event)) = state.runner.look.drag.as_mut().zip(event.dyn_ref()) {
            *to = pointer_position(event);
        }
        let _ = state.elements.canvas.set_attribute("data-over", if hovered.is_some() { "hits" } else { "" });
    });
    on(canvas, "pointerleave", |state, _| {
        (state.runner.look.hover, state.runner.look.drag) = (None, None);
    });
    on(canvas, "pointerdown", |state, event| {
        let pressed = event.dyn_ref::<PointerEvent>().filter(|event| event.button() == 0);
        state.runner.look.drag = pressed.and_then(|pressed| {
            state.ingester_at(event, TOUCH_TOLERANCE).zip(Some(pointer_position(pressed)))
        });
    });
    on(canvas, "click", |state, event| {
        // A press on one ingester and a release on another cuts their link.
        let from = state.runner.look.drag.take().map(|(from, _)| from);
        match (from, state.ingester_at(event, TOUCH_TOLERANCE)) {
            (Some(from), Some(to)) if from != to => {
                if let Some((from, to)) = state.pod_name(from).zip(state.pod_name(to)) {
                    let _ = state.runner.toggle_link(&from, &to);
                    state.resume();
                }
            }
            (_, Some(pod)) => {
                if let Some(name) = state.pod_name(pod) {
                    state.kill_or_start(&name);
                }
            }
            _ => state.runner.look.node = None,
        }
    });
    on(canvas, "keydown", |state, event| {
        if let Some(event) = event.dyn_ref::<KeyboardEvent>()
            && state.handle_key(&event.key())
        {
            event.prevent_default();
        }
    });
}

impl FigureState {
    fn on_kill_button(&mut self) {
        match button_target(&self.runner, |pod| !pod.is_up()) {
            ButtonTarget::Applied(name) | ButtonTarget::Selected(name) => self.kill_or_start(&name),
            ButtonTarget::Any => {
                if let Some(name) = self.runner.pod_to_kill() {
                    self.kill_or_start(&name);
                }
            }
        }
    }

    fn kill_or_start(&mut self, name: &str) {
        let _ = self.runner.kill_or_start(name);
        self.resume();
    }

    fn on_pause_button(&mut self) {
        let name = match button_target(&self.runner, |pod| pod.paused) {
            ButtonTarget::Applied(name) | ButtonTarget::Selected(name) => Some(name),
            ButtonTarget::Any => self.runner.pod_to_kill(),
        };
        if let Some(name) = name {
            let _ = self.runner.toggle_freeze(&name);
        }
        self.resume();
    }

    fn toggle_following(&mut self) {
        if self.runner.is_following() {
            self.runner.unfollow()
        } else {
            self.runner.follow_now(None)
        }
        self.rendered_key.clear();
    }

    /// The name of a pod; `None` if it has disappeared since the diagram was drawn.
    fn pod_name(&self, pod: u32) -> Option<Arc<str>> {
        self.runner.simulation().pods.get(pod as usize).map(|pod| Arc::clone(&pod.name))
    }

    /// The pod of the ingester within `tolerance` pixels of the pointer.
    fn ingester_at(&self, event: &web_sys::Event, tolerance: f64) -> Option<u32> {
        match self.runner.hit_test(pointer_position(event.dyn_ref()?), tolerance)? {
            Hover::Node(pod) => Some(pod),
            _ => None,
        }
    }

    /// Arrow keys select the next or previous ingester, and Enter kills or starts it. Returns whether the key
    /// was handled.
    fn handle_key(&mut self, key: &str) -> bool {
        let names: Vec<_> =
            self.runner.view().ingesters.iter().map(|ingester| Arc::clone(&ingester.name)).collect();
        let selected =
            self.runner.selected().and_then(|name| names.iter().position(|candidate| candidate == name));
        let count = names.len();
        let next = match key {
            "ArrowRight" | "ArrowDown" => selected.map_or(0, |index| (index + 1) % count.max(1)),
            "ArrowLeft" | "ArrowUp" => {
                selected.map_or(count.saturating_sub(1), |index| (index + count - 1) % count.max(1))
            }
            "Escape" if self.runner.is_following() => {
                self.toggle_following();
                return true;
            }
            "Escape" if selected.is_some() => {
                self.runner.look.node = None;
                return true;
            }
            "Enter" | " " => {
                if let Some(index) = selected {
                    self.kill_or_start(&names[index]);
                }
                return selected.is_some();
            }
            _ => return false,
        };
        let pod = names.get(next).and_then(|name| self.runner.simulation().pod(name));
        self.runner.look.node = pod.map(|pod| pod.index);
        true
    }
}
