//! Chooses the explainer that a query string asks for. There are two entry points, so that the WASM module of
//! those without a simulation doesn't contain the engine.

use super::drawing::Drawing;
use super::gossip::{clocks, first_pod, forget, lists, messages, probe, wave};
use super::query::Query;
use super::{SettingsError, explain, states};

type Draw = fn(&Query, f64) -> Result<Drawing, SettingsError>;

const SIMULATED_IDEAS: [(&str, Draw); 6] = [
    ("wave", wave::draw),
    ("probe", probe::draw),
    ("clocks", clocks::draw),
    ("first-pod", first_pod::draw),
    ("messages", messages::draw),
    ("states", states::draw),
];

/// Whether the explainer runs a simulation, and so needs [`draw_simulated`].
pub fn is_simulated(query: &str) -> bool {
    let query = Query::parse(query);
    SIMULATED_IDEAS.iter().any(|(idea, _)| query.text("idea") == Some(idea))
}

/// Draws an explainer without a simulation, at a width in CSS pixels.
pub fn draw_static(query_string: &str, width: f64) -> Result<Drawing, SettingsError> {
    let query = Query::parse(query_string);
    match query.text("idea") {
        Some("lists") => lists::draw(&query, clamp_width(width)),
        Some("forget") => forget::draw(&query, clamp_width(width)),
        _ => explain(query_string, width).map(Drawing::from),
    }
}

/// Draws an explainer that runs a simulation, at a width in CSS pixels.
pub fn draw_simulated(query: &str, width: f64) -> Result<Drawing, SettingsError> {
    let query = Query::parse(query);
    query.choice("idea", &SIMULATED_IDEAS)?(&query, clamp_width(width))
}

fn clamp_width(width: f64) -> f64 {
    width.clamp(280.0, 1_200.0).floor()
}
