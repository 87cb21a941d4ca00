//! What a reader does to a figure by pointer, touch and keyboard.

use std::any::Any;
use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use wasm_bindgen::prelude::*;
use web_sys::{Element, HtmlInputElement, KeyboardEvent, PointerEvent};

use super::Inner;
use super::elements::{Subject, subject};
use crate::base::time::Instant;
use crate::draw::Hover;
use crate::simulator::Until;
use crate::web::surface::point;

/// How near a finger has to come to an ingester.
const TOUCH: f64 = 14.0;

type Shared = Rc<RefCell<Inner>>;

/// Connects what a reader can do with what happens.
pub(super) fn listen(inner: &Shared) -> Vec<Box<dyn Any>> {
    let mut calls: Vec<Box<dyn Any>> = Vec::new();
    let mut on = |target: &Element, event: &str, act: fn(&mut Inner, &web_sys::Event)| {
        let weak = Rc::downgrade(inner);
        let call = Closure::<dyn FnMut(web_sys::Event)>::new(move |event: web_sys::Event| {
            if let Some(inner) = weak.upgrade() {
                let mut inner = inner.borrow_mut();
                act(&mut inner, &event);
                inner.ask();
            }
        });
        let _ = target.add_event_listener_with_callback(event, call.as_ref().unchecked_ref());
        calls.push(Box::new(call));
    };
    let inner = inner.borrow();
    let (canvas, buttons) = (Element::from(inner.parts.canvas.clone()), &inner.parts.buttons);
    on(&buttons.kill, "click", |inner, _| inner.kill());
    on(&buttons.freeze, "click", |inner, _| inner.freeze());
    on(&buttons.cut, "click", |inner, _| {
        let _ = inner.running.cut_in_two();
        inner.go_on();
    });
    on(&buttons.follow, "click", |inner, _| inner.follow());
    on(&buttons.play, "click", |inner, _| match inner.running.look.reduced_motion {
        true => inner.running.run_until(Until::NextMilestone),
        false => inner.running.play(!inner.running.is_playing()),
    });
    on(&buttons.replay, "click", |inner, _| {
        let _ = inner.running.replay();
        inner.go_on();
    });
    on(&buttons.again, "click", |inner, _| {
        let _ = inner.running.replay();
        inner.go_on();
    });
    on(&buttons.time, "input", |inner, event| {
        if let Some(slider) = event.target().and_then(|target| target.dyn_into::<HtmlInputElement>().ok()) {
            let to = Duration::try_from_secs_f64(slider.value_as_number()).unwrap_or_default();
            inner.running.seek(Instant::START + to);
        }
    });
    if let Some(link) = inner.parts.link() {
        for event in ["pointerenter", "focus", "click"] {
            on(link, event, |inner, _| inner.parts.aim(&inner.running));
        }
    }
    on(&canvas, "pointermove", |inner, event| {
        let over = inner.ingester_at(event, 6.0);
        inner.running.look.hover = over.map(Hover::Node);
        if let Some(((_, to), event)) = inner.running.look.drag.as_mut().zip(event.dyn_ref()) {
            *to = point(event);
        }
        let _ = inner.parts.canvas.set_attribute("data-over", if over.is_some() { "hits" } else { "" });
    });
    on(&canvas, "pointerleave", |inner, _| {
        (inner.running.look.hover, inner.running.look.drag) = (None, None);
    });
    on(&canvas, "pointerdown", |inner, event| {
        let pressed = event.dyn_ref::<PointerEvent>().filter(|event| event.button() == 0);
        inner.running.look.drag =
            pressed.and_then(|pressed| inner.ingester_at(event, TOUCH).zip(Some(point(pressed))));
    });
    on(&canvas, "click", |inner, event| {
        // Pressed at one and let go at another: it is about their link.
        let from = inner.running.look.drag.take().map(|(from, _)| from);
        match (from, inner.ingester_at(event, TOUCH)) {
            (Some(from), Some(to)) if from != to => {
                if let Some((from, to)) = inner.name(from).zip(inner.name(to)) {
                    let _ = inner.running.cut_link(&from, &to);
                    inner.go_on();
                }
            }
            (_, Some(pod)) => {
                if let Some(name) = inner.name(pod) {
                    inner.toggle(&name);
                }
            }
            _ => inner.running.look.node = None,
        }
    });
    on(&canvas, "keydown", |inner, event| {
        if let Some(event) = event.dyn_ref::<KeyboardEvent>()
            && inner.key(&event.key())
        {
            event.prevent_default();
        }
    });
    calls
}

impl Inner {
    fn kill(&mut self) {
        match subject(&self.running, |pod| !pod.is_up()) {
            Subject::Changed(name) | Subject::Selected(name) => self.toggle(&name),
            Subject::Any => {
                if let Some(name) = self.running.victim() {
                    self.toggle(&name);
                }
            }
        }
    }

    fn toggle(&mut self, name: &str) {
        let _ = self.running.toggle(name);
        self.go_on();
    }

    fn freeze(&mut self) {
        let name = match subject(&self.running, |pod| pod.paused) {
            Subject::Changed(name) | Subject::Selected(name) => Some(name),
            Subject::Any => self.running.victim(),
        };
        if let Some(name) = name {
            let _ = self.running.freeze(&name);
        }
        self.go_on();
    }

    fn follow(&mut self) {
        match self.running.is_following() {
            true => self.running.unfollow(),
            false => self.running.follow_now(None),
        }
        self.said.clear();
    }

    /// `None` if the pod has gone since the picture was drawn.
    fn name(&self, pod: u32) -> Option<Arc<str>> {
        self.running.simulation().pods.get(pod as usize).map(|pod| Arc::clone(&pod.name))
    }

    /// The pod of the ingester under the pointer, or no farther than `reach` from it.
    fn ingester_at(&self, event: &web_sys::Event, reach: f64) -> Option<u32> {
        match self.running.hit(point(event.dyn_ref()?), reach)? {
            Hover::Node(pod) => Some(pod),
            _ => None,
        }
    }

    /// Whether a key meant something: arrows go from one ingester to the next, Enter kills or starts it.
    fn key(&mut self, key: &str) -> bool {
        let names = Vec::from_iter(self.running.view().ingesters.iter().map(|one| Arc::clone(&one.name)));
        let place = self.running.selected().and_then(|name| names.iter().position(|one| one == name));
        let count = names.len();
        let next = match key {
            "ArrowRight" | "ArrowDown" => place.map_or(0, |place| (place + 1) % count.max(1)),
            "ArrowLeft" | "ArrowUp" => {
                place.map_or(count.saturating_sub(1), |place| (place + count - 1) % count.max(1))
            }
            "Escape" if self.running.is_following() => {
                self.follow();
                return true;
            }
            "Escape" if place.is_some() => {
                self.running.look.node = None;
                return true;
            }
            "Enter" | " " => {
                if let Some(place) = place {
                    self.toggle(&names[place]);
                }
                return place.is_some();
            }
            _ => return false,
        };
        let pod = names.get(next).and_then(|name| self.running.simulation().pod(name));
        self.running.look.node = pod.map(|pod| pod.index);
        true
    }
}
