//! When a fault stops the program, only the page's scripts still run. This tells them, with links to the moments that were shown
//! last.

use std::cell::RefCell;

use wasm_bindgen::prelude::*;
use web_sys::EventTarget;

use super::browser;
use crate::simulator::Branch;
use crate::simulator::share::Shared;

thread_local! {
    /// A place of the page that is gone leaves its number behind.
    static ALL: RefCell<Vec<Option<Shown>>> = const { RefCell::new(Vec::new()) };
}

struct Shown {
    place: EventTarget,
    /// The last moment that was drawn, and the version of its run.
    moment: Option<(u64, Shared)>,
}

/// The moment shown last at a place of the page, for as long as that place exists: its number.
pub(super) struct LastSeen(usize);

impl LastSeen {
    /// For a place that shows nothing yet.
    pub(super) fn at(place: EventTarget) -> Self {
        ALL.with_borrow_mut(|all| {
            all.push(Some(Shown { place, moment: None }));
            Self(all.len() - 1)
        })
    }

    /// Keeps the present moment. It must be drawn already: otherwise a run that goes on from there might begin with the fault.
    /// `version` changes whenever anything but the time has changed.
    pub(super) fn keep(&self, version: u64, run: &Branch) {
        ALL.with_borrow_mut(|all| {
            let Some(Some(shown)) = all.get_mut(self.0) else { return };
            match &mut shown.moment {
                Some((known, shared)) if *known == version => shared.at = run.now(),
                moment => *moment = Some((version, Shared { at: run.now(), ..Shared::new(run.scenario()) })),
            }
        });
    }
}

impl Drop for LastSeen {
    fn drop(&mut self) {
        ALL.with_borrow_mut(|all| all[self.0] = None);
    }
}

/// From now on a panic dispatches an event of this name at the window. Its detail maps places to links for the simulator.
pub fn announce(name: &'static str) {
    std::panic::set_hook(Box::new(move |panic| {
        console_error_panic_hook::hook(panic);
        tell(name);
    }));
    // An exception from a browser's own function is not a panic, but also stops the program half-way. The page's script notices
    // it, and asks with this event.
    if let Some(window) = browser::window() {
        let asked = Closure::<dyn Fn()>::new(move || tell(name));
        let _ = window.add_event_listener_with_callback(&format!("{name}?"), asked.as_ref().unchecked_ref());
        asked.forget();
    }
}

fn tell(name: &str) {
    let links = js_sys::Map::new();
    ALL.with(|all| {
        // If the program stopped while it changed them, they can't be read.
        for shown in all.try_borrow().iter().flat_map(|all| all.iter()).flatten() {
            if let Some(Ok(link)) = shown.moment.as_ref().map(|(_, shared)| shared.to_link()) {
                links.set(&shown.place, &link.into());
            }
        }
    });
    if let Some(window) = browser::window() {
        browser::emit(&window, name, &links);
    }
}
