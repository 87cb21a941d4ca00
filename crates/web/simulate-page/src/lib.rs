//! The pages of Simulate and of the drills, in Leptos.
//!
//! Runs and diagrams are large, so the session keeps them outside Leptos' signals. Components read small signals and
//! get their data from the session. Start at `simulator/session/mod.rs`.

// `#[component]` generates public items for every component.
#![allow(unreachable_pub)]

pub mod drill;
pub mod simulator;

use leptos::prelude::*;
use ringside_components::app::{Route, mount, provide_page_context, router};

use drill::DrillPage;
use simulator::SimulatorPage;

/// Starts Simulate and the drills.
pub fn start() {
    mount(SimulatorApp);
}

#[component]
fn SimulatorApp() -> impl IntoView {
    router(provide_page_context(), [Route::Simulate, Route::Drill], |route| match route {
        Route::Drill => view! { <DrillPage /> }.into_any(),
        _ => view! { <SimulatorPage /> }.into_any(),
    })
}
