//! The entry points of the web UI's WASM modules. Their pages are in `crates/simulate-page` and `crates/cluster-page`.

// `#[component]` generates public items for every component.
#![allow(unreachable_pub)]

mod app;
pub mod worker;

use ringside_browser::browser;
use ringside_components::app::mount;

/// Starts My cluster. In a web worker, which has no window, it handles that page's messages instead.
pub fn start() {
    if browser::window().is_none() {
        return worker::serve_my_cluster();
    }
    mount(app::ClusterApp);
}
