//! The WASM module that answers "What if" in web workers, which `public/scripts/workers.js` starts.

fn main() {
    console_error_panic_hook::set_once();
    ringside_workers::serve_questions();
}
