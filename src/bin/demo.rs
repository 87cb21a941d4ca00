//! The WASM module that simulates for My cluster, in a web worker.

fn main() {
    console_error_panic_hook::set_once();
    ringside_workers::serve_demo();
}
