//! The WASM module that answers "Before you merge", in a web worker.

fn main() {
    console_error_panic_hook::set_once();
    ringside_workers::serve_plan();
}
