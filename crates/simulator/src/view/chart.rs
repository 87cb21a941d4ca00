//! Charts of a whole cluster's counts, as points and axis ticks.

pub use crate::compat::in_simulator_view_chart::*;
