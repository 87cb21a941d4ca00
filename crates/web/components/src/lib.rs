//! What the Leptos pages share: their router, context and executor, and how they follow an element.
//!
//! Start at `page.rs`.

// `#[component]` generates public items for every component.
#![allow(unreachable_pub)]

pub mod app;
mod executor;
pub mod observe;
pub mod page;
pub mod text;
