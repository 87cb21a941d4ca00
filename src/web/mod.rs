//! The web UI, and the only module that uses Leptos and the browser.
//!
//! Rings, runs and diagrams are large, so the sessions of the simulator and of My cluster keep them outside
//! Leptos' signals. Components read small signals and get their data from the session.

// `#[component]` generates public items for every component.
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

/// Starts the application. In a web worker, which has no window, it handles the main thread's messages
/// instead.
pub fn start() {
    if browser::window().is_none() {
        return worker::handle_messages();
    }
    let mount_point =
        browser::element("application").and_then(|mount_point| mount_point.dyn_into::<HtmlElement>().ok());
    if let Some(mount_point) = mount_point {
        // Remove the loading placeholder.
        mount_point.set_text_content(None);
        executor::install();
        leptos::mount::mount_to(mount_point, app::App).forget();
    }
}
