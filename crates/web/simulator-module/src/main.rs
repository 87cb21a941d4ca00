//! The WASM module of Simulate and of the drills. It leaves out the doctor, which is half of the web UI's size.

fn main() {
    ringside_browser::stopped::install_panic_hook("application-stopped");
    ringside_simulate_page::start();
}
