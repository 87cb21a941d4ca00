//! The entry points of the web UI's WASM modules. Their pages are in `crates/simulate-page` and `crates/cluster-page`.

// `#[component]` generates public items for every component.
#![allow(unreachable_pub)]

mod app;
#[doc(hidden)]
pub mod worker;

use ringside_browser::browser;
#[doc(inline)]
pub use ringside_browser::{figure, stopped};
use ringside_components::app::mount;

/// Starts My cluster. In a web worker, which has no window, it handles that page's messages instead.
pub fn start() {
    if browser::window().is_none() {
        return worker::serve_my_cluster();
    }
    mount(app::ClusterApp);
}

/// Starts Simulate and the drills.
pub fn start_simulator() {
    ringside_simulate_page::start();
}

/// Answers "What if" and "Before you merge" in a web worker.
pub fn start_whatif_worker() {
    worker::serve_whatif(|request, _| crate::whatif::respond(request));
}
