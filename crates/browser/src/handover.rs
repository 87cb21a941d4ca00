//! Passes a scenario or a cluster between the simulator and another page, so that neither has to import the
//! other.

use js_sys::Reflect;
use ringside_cluster::facts::{ClusterFacts, Fact, Storage};
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::query;
use ringside_engine::base::time::Instant;
use ringside_engine::internal::{ChunkStorage, RunSettings, RunSpec};
use ringside_engine::sim::Scenario;
use ringside_simulator::setup::from_ring::ScenarioAt;
use ringside_simulator::share::RunLink;
use serde_json::Value;

use super::browser;

/// The entry in the session storage, which `public/page-state.js` also reads and writes.
const CLUSTER_KEY: &str = "ringside-cluster";
/// Of the other parameters in that entry, these belong to one cluster.
const CLUSTER_PARAMETERS: [&str; 3] = ["from", "new", "unedited"];
/// The property of `window` with the scenario that the simulator opens next, and its time in nanoseconds. My
/// cluster and the simulator are separate WASM modules, so they share no memory.
const PENDING_PROPERTY: &str = "ringsidePendingScenario";

pub fn open_in_simulator(scenario: &ScenarioAt, settings: RunSettings) {
    hand_over(scenario, settings, false);
}

pub fn play_in_simulator(scenario: &ScenarioAt, settings: RunSettings) {
    hand_over(scenario, settings, true);
}

fn hand_over(ScenarioAt { scenario, at }: &ScenarioAt, settings: RunSettings, autoplay: bool) {
    let json = serde_json::to_string(&(scenario, settings, at.nanos(), autoplay)).unwrap_or_default();
    let _ = Reflect::set(&js_sys::global(), &PENDING_PROPERTY.into(), &json.into());
    browser::navigate("#/simulate");
}

/// The scenario that another page has asked the simulator to open, if any, and whether to play it.
pub fn take_pending_scenario() -> Option<(RunLink, bool)> {
    let json = Reflect::get(&js_sys::global(), &PENDING_PROPERTY.into()).ok()?.as_string()?;
    let _ = Reflect::delete_property(&js_sys::global(), &PENDING_PROPERTY.into());
    let (scenario, settings, nanos, autoplay): (Value, _, _, _) = serde_json::from_str(&json).ok()?;
    let mut spec = RunSpec::from(Scenario::from_value(&scenario).ok()?);
    spec.settings = settings;
    Some((RunLink { at: Instant::from_nanos(nanos), ..RunLink::new(spec) }, autoplay))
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
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CarriedCluster {
    pub facts: ClusterFacts,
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
        let facts = ClusterFacts::try_from(text).ok()?;
        facts.ingesters.assumed().map(|_| Self { facts, origin })
    }

    /// `described` has what the run doesn't show.
    pub fn facts_of(spec: &RunSpec, described: Option<ClusterFacts>) -> ClusterFacts {
        let mut facts = described.unwrap_or_else(|| {
            let mut facts = ClusterFacts::BLANK;
            facts.set_volumes(&Fact::Stated(spec.settings.volumes, None));
            if spec.settings.chunks == ChunkStorage::Filesystem {
                facts.set_storage(&Fact::Stated(Storage::Filesystem, None));
            }
            facts
        });
        let ClusterShape { ingesters, zones, is_zone_aware, .. } = ClusterShape::of(&spec.base());
        facts.ingesters.update(ingesters);
        facts.zones.update(if zones > 1 { zones } else { 0 });
        facts.zone_awareness.update(is_zone_aware || zones == 1);
        facts.update_from(&spec.options);
        facts
    }

    /// Makes a run the tab's cluster.
    pub fn store_run(spec: &RunSpec, described: Option<ClusterFacts>) {
        let facts = Self::facts_of(spec, described);
        let is_replaced = |name: &str| ClusterFacts::is_setting(name) || CLUSTER_PARAMETERS.contains(&name);
        replace_parameters(&is_replaced, &format!("{}&from=simulate", String::from(facts)));
    }

    /// The cluster from What if, unless Simulate has seen it before.
    pub fn take_new() -> Option<ClusterFacts> {
        let carried = Self::load().filter(|carried| carried.origin == Origin::WhatIf { is_new: true })?;
        replace_parameters(&|name| name == "new", "new=0");
        Some(carried.facts)
    }
}

fn replace_parameters(is_replaced: &dyn Fn(&str) -> bool, added: &str) {
    let previous = browser::session_storage_get(CLUSTER_KEY).unwrap_or_default();
    let kept =
        previous.split('&').filter(|pair| pair.split_once('=').is_some_and(|(name, _)| !is_replaced(name)));
    browser::session_storage_set(CLUSTER_KEY, Some(&Vec::from_iter(kept.chain([added])).join("&")));
}
