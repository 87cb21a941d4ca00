//! The entry points of the WASM modules.

#[cfg(feature = "web")]
pub mod web;
