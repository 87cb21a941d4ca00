//! The public paths and names of earlier releases. A module takes its old names from the `in_…` module below.
//! `compat` in the crate `ringside` explains the rest.

#![allow(deprecated, reason = "this module is made of deprecated names")]

mod chart;
#[macro_use]
#[path = "../../../engine/src/compat/macros.rs"]
mod macros;
#[allow(clippy::disallowed_methods, reason = "old names stand for the methods of version 1")]
mod methods;
mod removed;
mod superseded;

pub(crate) mod in_simulator_actions_menu {
    pub use super::superseded::primary_actions;
}

pub(crate) mod in_simulator_health_verdicts {
    pub use super::superseded::compute_verdicts;
}

pub(crate) mod in_simulator_setup_from_ring {
    pub use super::superseded::scenario_from_ring;
}

pub(crate) mod in_simulator_view_chart {
    pub use super::chart::{ChartLine, ChartSubject, LineStyle, Marker, TimeChart, marker_for};
}
