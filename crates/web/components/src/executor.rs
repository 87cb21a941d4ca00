//! Stops a view's code from running after its reactive values are disposed, because reading a disposed value
//! panics.
//!
//! Leptos disposes of a view's values first and unmounts the view afterwards. Two things can run in between:
//!
//! - A nested effect that was already queued. Every task therefore ends with the owner under which it was
//!   spawned.
//! - An event handler: Chromium fires `change` and `focusout` while it removes the focused element. These
//!   events are therefore deferred until the task is done, and only reach elements that are still in the
//!   document.
//!
//! A task that must outlive its view uses `wasm_bindgen_futures::spawn_local`. Like timers and animation
//! frames, such a task must not assume that the view's values still exist.

use std::cell::RefCell;
use std::future::poll_fn;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::Poll;

use any_spawner::{CustomExecutor, Executor, PinnedFuture, PinnedLocalFuture};
use leptos::prelude::on_cleanup;
use ringside_browser::browser;
use wasm_bindgen::prelude::*;
use web_sys::{Event, Node};

const DEFERRED_EVENTS: [&str; 3] = ["blur", "change", "focusout"];

thread_local! {
    /// The events that were deferred during the current task; `None` outside a task.
    static DEFERRED: RefCell<Option<Vec<DeferredEvent>>> = const { RefCell::new(None) };
}

/// Installs the executor. Call this before mounting, which would otherwise install Leptos' default executor.
pub fn install() {
    let _ = Executor::init_custom_executor(ScopedExecutor);
    let Some(window) = browser::window() else { return };
    let listener = Closure::<dyn Fn(Event)>::new(defer_if_in_task).into_js_value();
    for name in DEFERRED_EVENTS {
        let _ = window.add_event_listener_with_callback_and_bool(name, listener.unchecked_ref(), true);
    }
}

/// An executor that ends each task when its reactive owner is disposed.
struct ScopedExecutor;

impl CustomExecutor for ScopedExecutor {
    fn spawn(&self, task: PinnedFuture<()>) {
        self.spawn_local(task);
    }

    fn spawn_local(&self, mut task: PinnedLocalFuture<()>) {
        let is_disposed = Arc::new(AtomicBool::new(false));
        on_cleanup({
            let is_disposed = Arc::clone(&is_disposed);
            move || is_disposed.store(true, Ordering::Relaxed)
        });
        wasm_bindgen_futures::spawn_local(poll_fn(move |context| {
            if is_disposed.load(Ordering::Relaxed) {
                return Poll::Ready(());
            }
            DEFERRED.set(Some(Vec::new()));
            let poll = task.as_mut().poll(context);
            DEFERRED.take().into_iter().flatten().for_each(DeferredEvent::dispatch);
            poll
        }));
    }

    fn poll_local(&self) {}
}

struct DeferredEvent {
    event: Event,
    /// The event's possible targets. It is dispatched to the first one that is still in the document.
    targets: Vec<Node>,
}

impl DeferredEvent {
    fn dispatch(self) {
        if let Some(target) = self.targets.iter().find(|target| target.is_connected()) {
            let _ = target.dispatch_event(&self.event);
        }
    }
}

/// Intercepts an event that fires while a task is running, and queues it for dispatch after the task.
fn defer_if_in_task(event: Event) {
    DEFERRED.with_borrow_mut(|deferred| {
        let Some(deferred) = deferred else { return };
        event.stop_propagation();
        let path = event.composed_path().into_iter().filter_map(|target| target.dyn_into().ok());
        // A popover closes on `focusout`, so that event must reach the ancestors of a focused element that
        // was removed.
        let targets = if event.type_() == "focusout" { path.collect() } else { path.take(1).collect() };
        deferred.push(DeferredEvent { event, targets });
    });
}
