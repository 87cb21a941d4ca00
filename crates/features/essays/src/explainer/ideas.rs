//! Chooses the explainer that a query string asks for. There are two entry points, so that the WASM module of
//! those without a simulation doesn't contain the engine.

use super::drawing::Drawing;
use super::gossip::{clocks, first_pod, forget, lists, messages, probe, wave};
use super::limits::{rate, streams};
use super::loss::{crashes, replicas, rollouts};
use super::query::Query;
use super::reading::{chunks, lookup, periods, shards, slow_ingester, workers};
use super::settings::Settings;
use super::{Explanation, SettingsError, bend, deployment, lanes, lines, piles, rings, story};

type Draw = fn(&Query, f64) -> Result<Drawing, SettingsError>;

const STATIC_IDEAS: [(&str, Draw); 23] = [
    ("walk", |query, width| about_ring(query, width, rings::walk)),
    ("capacity", |query, width| about_ring(query, width, piles::capacity)),
    ("hash", |query, width| about_ring(query, width, piles::hash)),
    ("modulo", |query, width| about_ring(query, width, piles::modulo)),
    ("bend", |query, width| about_ring(query, width, bend::draw)),
    ("growth", |query, width| about_ring(query, width, rings::growth)),
    ("shares", |query, width| about_ring(query, width, rings::shares)),
    ("tracks", |query, width| about_ring(query, width, rings::tracks)),
    ("zones", |query, width| about_ring(query, width, rings::zones)),
    ("pushes", |query, width| about_ring(query, width, rings::pushes)),
    ("queries", |query, width| about_ring(query, width, rings::queries)),
    ("lines", |query, width| about_ring(query, width, lines::draw)),
    ("lists", |query, width| lists::draw(query, clamp_width(width))),
    ("forget", |query, width| forget::draw(query, clamp_width(width))),
    ("cardinality", |query, width| streams::cardinality(query, clamp_width(width))),
    ("metadata", |query, width| streams::metadata(query, clamp_width(width))),
    ("rate", |query, width| rate::draw(query, clamp_width(width))),
    ("chunks", |query, width| chunks::draw(query, clamp_width(width))),
    ("workers", |query, width| workers::draw(query, clamp_width(width))),
    ("slow-ingester", |query, width| slow_ingester::draw(query, clamp_width(width))),
    ("lookup", |query, width| lookup::draw(query, clamp_width(width))),
    ("shards", |query, width| shards::draw(query, clamp_width(width))),
    ("periods", |query, width| periods::draw(query, clamp_width(width))),
];

const SIMULATED_IDEAS: [(&str, Draw); 19] = [
    ("pods", deployment::pods),
    ("rings", deployment::rings),
    ("wave", wave::draw),
    ("probe", probe::draw),
    ("clocks", clocks::draw),
    ("first-pod", first_pod::draw),
    ("messages", messages::draw),
    ("memory", crashes::memory),
    ("wal", crashes::wal),
    ("filesystem", crashes::filesystem),
    ("hole", replicas::hole),
    ("quorum", replicas::quorum),
    ("rollout", rollouts::rollout),
    ("index", rollouts::index),
    ("scale-down", lanes::scale_down),
    ("zone-rollouts", lanes::zone_rollouts),
    ("story", story::draw),
    ("only-pod", story::timelines::only_pod),
    ("pace", story::timelines::pace),
];

/// Whether the explainer runs a simulation, and so needs [`draw_simulated`].
pub fn is_simulated(query: &str) -> bool {
    let query = Query::parse(query);
    SIMULATED_IDEAS.iter().any(|(idea, _)| query.text("idea") == Some(idea))
}

/// Draws an explainer without a simulation, at a width in CSS pixels.
pub fn draw_static(query_string: &str, width: f64) -> Result<Drawing, SettingsError> {
    let query = Query::parse(query_string);
    query.choice("idea", &STATIC_IDEAS)?(&query, width)
}

fn about_ring(
    query: &Query,
    width: f64,
    draw: fn(&Settings, f64) -> Explanation,
) -> Result<Drawing, SettingsError> {
    Ok(draw(&Settings::read(query)?, width.clamp(240.0, 960.0).floor()).into())
}

/// Draws an explainer that runs a simulation, at a width in CSS pixels.
pub fn draw_simulated(query: &str, width: f64) -> Result<Drawing, SettingsError> {
    let query = Query::parse(query);
    query.choice("idea", &SIMULATED_IDEAS)?(&query, clamp_width(width))
}

fn clamp_width(width: f64) -> f64 {
    width.clamp(280.0, 1_200.0).floor()
}
