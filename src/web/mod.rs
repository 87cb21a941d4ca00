//! The page, and the only room that uses Leptos and the browser.
//!
//! Rings, runs and pictures are large, so the sessions of the simulator and of My cluster keep them outside Leptos' signals.
//! Components read small signals and ask the session for what they show.

// `#[component]` makes public items of every component.
#![allow(unreachable_pub)]

mod app;
mod browser;
mod canvas2d;
mod doctor;
mod drill;
mod executor;
mod fetch;
pub mod figure;
mod handover;
mod page;
mod simulator;
pub mod stopped;
mod surface;
mod text;
mod worker;

use wasm_bindgen::JsCast;
use web_sys::HtmlElement;

/// Starts the application. In a worker, which has no window, it listens to the page instead.
pub fn start() {
    if browser::window().is_none() {
        return worker::serve();
    }
    let place = browser::element("application").and_then(|place| place.dyn_into::<HtmlElement>().ok());
    if let Some(place) = place {
        // What stood there until now.
        place.set_text_content(None);
        executor::install();
        leptos::mount::mount_to(place, app::App).forget();
    }
}
