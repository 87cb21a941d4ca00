//! The WASM module of My cluster. In a web worker, the same module analyzes logs.

fn main() {
    // start.js listens for the DOM event that the hook dispatches, and tells the user that the application
    // has stopped.
    ringside_browser::stopped::install_panic_hook("application-stopped");
    match ringside_browser::browser::window() {
        Some(_) => ringside_cluster_page::start(),
        None => ringside_workers::serve_my_cluster(),
    }
}
