//! The pages of Simulate and of the drills, in Leptos.
//!
//! Runs and diagrams are large, so the session keeps them outside Leptos' signals. Components read small signals and
//! get their data from the session. Start at `simulator/session/mod.rs`.

// `#[component]` generates public items for every component.
#![allow(unreachable_pub)]

pub mod drill;
pub mod simulator;
