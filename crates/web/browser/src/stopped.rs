//! Crash recovery. After a panic stops the WASM module, only the host page's JavaScript still runs. This
//! module sends that JavaScript an event with a permalink to the last frame that each simulation drew.

use std::cell::RefCell;
use std::rc::{Rc, Weak};

use ringside_simulator::Branch;
use ringside_simulator::share::RunLink;
use web_sys::EventTarget;

use super::browser;

thread_local! {
    static SLOTS: RefCell<Vec<Weak<RecoverySlot>>> = const { RefCell::new(Vec::new()) };
}

struct RecoverySlot {
    target: EventTarget,
    /// The version of the run, and a permalink to the last frame that was drawn.
    last_drawn: RefCell<Option<(u64, RunLink)>>,
}

/// Keeps the permalink of one element's last frame, until it is dropped.
pub struct RecoveryPoint(Rc<RecoverySlot>);

impl RecoveryPoint {
    pub fn register(target: EventTarget) -> Self {
        let slot = Rc::new(RecoverySlot { target, last_drawn: RefCell::default() });
        SLOTS.with_borrow_mut(|slots| slots.push(Rc::downgrade(&slot)));
        Self(slot)
    }

    /// Stores a permalink to the current time of `branch`. Call this only after that frame has been drawn, or
    /// a run restored from the link might hit the same panic. `version` must change whenever anything but the
    /// time has changed.
    pub fn update(&self, version: u64, branch: &Branch) {
        match &mut *self.0.last_drawn.borrow_mut() {
            Some((stored_version, permalink)) if *stored_version == version => permalink.at = branch.now(),
            last_drawn => {
                *last_drawn = Some((version, RunLink { at: branch.now(), ..RunLink::new(branch.scenario()) }))
            }
        }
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
        browser::listen(&window, &[&format!("{event_name}?")], move |_| dispatch_recovery_links(event_name));
    }
}

fn dispatch_recovery_links(event_name: &str) {
    let links = js_sys::Map::new();
    for slot in SLOTS.with_borrow(Vec::clone).iter().filter_map(Weak::upgrade) {
        // If the WASM module aborted while it wrote a slot, that one can't be read.
        if let Ok(Some((_, permalink))) = slot.last_drawn.try_borrow().as_deref()
            && let Ok(link) = permalink.to_query_string()
        {
            links.set(&slot.target, &link.into());
        }
    }
    if let Some(window) = browser::window() {
        browser::dispatch_custom_event(&window, event_name, &links);
    }
}
