//! The WASM module of a `<ringside-figure>` that shows the ring.

mod api;

use api::main;

const HAS_VIEWS: bool = false;
