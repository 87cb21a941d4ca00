//! Crash recovery. After a panic stops the WASM module, only the host page's JavaScript still runs. This
//! module sends that JavaScript an event with a permalink to the last frame that each simulation drew.

use std::cell::RefCell;

use wasm_bindgen::prelude::*;
use web_sys::EventTarget;

use super::browser;
use crate::simulator::Branch;
use crate::simulator::share::Permalink;

thread_local! {
    /// The slot of every registered `RecoveryPoint`. Dropping one leaves `None` in its place, so that the
    /// other indices stay valid.
    static SLOTS: RefCell<Vec<Option<RecoverySlot>>> = const { RefCell::new(Vec::new()) };
}

struct RecoverySlot {
    target: EventTarget,
    /// The version of the run, and a permalink to the last frame that was drawn.
    last_drawn: Option<(u64, Permalink)>,
}

/// A handle to the slot that stores the permalink of one element's last frame. Dropping the handle frees the
/// slot.
pub(super) struct RecoveryPoint(usize);

impl RecoveryPoint {
    /// Allocates an empty slot for the element `target`.
    pub(super) fn register(target: EventTarget) -> Self {
        SLOTS.with_borrow_mut(|slots| {
            slots.push(Some(RecoverySlot { target, last_drawn: None }));
            Self(slots.len() - 1)
        })
    }

    /// Stores a permalink to the current time of `branch`. Call this only after that frame has been drawn, or
    /// a run restored from the link might hit the same panic. `version` must change whenever anything but the
    /// time has changed.
    pub(super) fn update(&self, version: u64, branch: &Branch) {
        SLOTS.with_borrow_mut(|slots| {
            let Some(Some(slot)) = slots.get_mut(self.0) else { return };
            match &mut slot.last_drawn {
                Some((stored_version, permalink)) if *stored_version == version => {
                    permalink.at = branch.now()
                }
                last_drawn => {
                    *last_drawn =
                        Some((version, Permalink { at: branch.now(), ..Permalink::new(branch.scenario()) }))
                }
            }
        });
    }
}

impl Drop for RecoveryPoint {
    fn drop(&mut self) {
        SLOTS.with_borrow_mut(|slots| slots[self.0] = None);
    }
}

/// Installs a panic hook that dispatches an event called `event_name` at the window. The event's `detail`
/// maps each registered element to its simulator permalink.
pub fn install_panic_hook(event_name: &'static str) {
    std::panic::set_hook(Box::new(move |panic| {
        console_error_panic_hook::hook(panic);
        dispatch_recovery_links(event_name);
    }));
    // An exception from a browser API isn't a panic, but also aborts the WASM module mid-call. The host
    // page's JavaScript detects the exception, and requests the links with the event `<event_name>?`.
    if let Some(window) = browser::window() {
        let on_request = Closure::<dyn Fn()>::new(move || dispatch_recovery_links(event_name));
        let _ = window
            .add_event_listener_with_callback(&format!("{event_name}?"), on_request.as_ref().unchecked_ref());
        on_request.forget();
    }
}

fn dispatch_recovery_links(event_name: &str) {
    let links = js_sys::Map::new();
    SLOTS.with(|slots| {
        // If the WASM module aborted while the slots were mutably borrowed, they can't be read.
        for slot in slots.try_borrow().iter().flat_map(|slots| slots.iter()).flatten() {
            if let Some(Ok(link)) = slot.last_drawn.as_ref().map(|(_, permalink)| permalink.to_query_string())
            {
                links.set(&slot.target, &link.into());
            }
        }
    });
    if let Some(window) = browser::window() {
        browser::dispatch_custom_event(&window, event_name, &links);
    }
}
