//! Passes a scenario or a cluster between the simulator and another page, so that neither has to import the
//! other.

use js_sys::Reflect;
use ringside_engine::base::query;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::Scenario;
use ringside_simulator::setup::from_ring::ScenarioAt;
use ringside_simulator::setup::shape::ClusterShape;
use serde_json::Value;

use super::browser;

/// The entry in the session storage, which `public/page-state.js` also reads and writes.
const CLUSTER_KEY: &str = "ringside-cluster";
/// The settings in that entry that the simulator doesn't have, and leaves as they are.
const WHAT_IF_SETTINGS: [&str; 6] = ["as_read", "mode", "megabytes", "per_day", "streams", "stream_limit"];
/// These describe the reader's files, so they go when another cluster is entered in Simulate.
const READ_SETTINGS: [&str; 6] = ["unedited", "unready_pods", "chart", "storage", "zone_percent", "facts"];

/// The property of `window` with the scenario that the simulator opens next, and its time in nanoseconds. My
/// cluster and the simulator are separate WASM modules, so they share no memory.
const PENDING_PROPERTY: &str = "ringsidePendingScenario";

pub fn open_in_simulator(scenario: &ScenarioAt) {
    hand_over(scenario, false);
}

pub fn play_in_simulator(scenario: &ScenarioAt) {
    hand_over(scenario, true);
}

fn hand_over(ScenarioAt { scenario, at }: &ScenarioAt, autoplay: bool) {
    let json = serde_json::to_string(&(scenario, at.nanos(), autoplay)).unwrap_or_default();
    let _ = Reflect::set(&js_sys::global(), &PENDING_PROPERTY.into(), &json.into());
    browser::navigate("#/simulate");
}

/// The scenario that another page has asked the simulator to open, if any, and whether to play it.
pub fn take_pending_scenario() -> Option<(ScenarioAt, bool)> {
    let json = Reflect::get(&js_sys::global(), &PENDING_PROPERTY.into()).ok()?.as_string()?;
    let _ = Reflect::delete_property(&js_sys::global(), &PENDING_PROPERTY.into());
    let (scenario, nanos, autoplay): (Value, _, _) = serde_json::from_str(&json).ok()?;
    let scenario = Scenario::from_value(&scenario).ok()?;
    Some((ScenarioAt { scenario, at: Instant::from_nanos(nanos) }, autoplay))
}

/// Where the numbers were last entered.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Origin {
    Simulate,
    /// `is_new` holds until Simulate has started or offered the cluster.
    WhatIf {
        is_new: bool,
    },
}

/// The cluster that Simulate and What if hand to each other within a browser tab.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CarriedCluster {
    pub shape: ClusterShape,
    pub origin: Origin,
}

impl CarriedCluster {
    pub fn load() -> Option<Self> {
        let text = browser::session_storage_get(CLUSTER_KEY)?;
        let has = |name: &str, expected: &str| {
            query::decode(&text).any(|(key, value)| key == name && value.as_deref() == Some(expected))
        };
        let origin = if has("from", "what-if") {
            Origin::WhatIf { is_new: has("new", "1") }
        } else {
            Origin::Simulate
        };
        Some(Self { shape: ClusterShape::from_query_string(&text)?, origin })
    }

    pub fn store(self) {
        let origin = match self.origin {
            Origin::Simulate => "from=simulate",
            Origin::WhatIf { is_new: false } => "from=what-if",
            Origin::WhatIf { is_new: true } => "from=what-if&new=1",
        };
        let previous = browser::session_storage_get(CLUSTER_KEY).unwrap_or_default();
        let is_kept = |pair: &&str| {
            pair.split_once('=').is_some_and(|(key, _)| {
                WHAT_IF_SETTINGS.contains(&key)
                    || self.origin != Origin::Simulate && READ_SETTINGS.contains(&key)
            })
        };
        let shape = self.shape.to_query_string();
        let pairs: Vec<_> =
            [&*shape, origin].into_iter().chain(previous.split('&').filter(is_kept)).collect();
        browser::session_storage_set(CLUSTER_KEY, Some(&pairs.join("&")));
    }

    /// The numbers from What if, unless Simulate has seen them before.
    pub fn take_new() -> Option<ClusterShape> {
        let carried = Self::load().filter(|carried| carried.origin == Origin::WhatIf { is_new: true })?;
        Self { origin: Origin::WhatIf { is_new: false }, ..carried }.store();
        Some(carried.shape)
    }
}
