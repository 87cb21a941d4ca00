//! The WASM module of My cluster. In a web worker, the same module analyzes logs.

fn main() {
    // start.js listens for the DOM event that the hook dispatches, and tells the user that the application
    // has stopped.
    ringside_browser::stopped::install_panic_hook("application-stopped");
    ringside::web::start();
}
