//! Passes a scenario or a cluster between the simulator and another page, so that neither has to import the
//! other.

use js_sys::Reflect;
use ringside_cluster::shape::ClusterShape;
use ringside_cluster::shape::presets::DESCRIBED_NAME;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::{RunSettings, Scenario};
use ringside_simulator::setup::from_ring::ScenarioAt;
use ringside_simulator::setup::tab_cluster::{ClusterSource, TabCluster, facts_of_run};
use ringside_simulator::setup::trial::name_trial;
use ringside_simulator::share::RunLink;
use serde_json::Value;

use super::browser;

/// The entry in the session storage, which `public/scripts/tab-files.js` also reads and writes.
const CLUSTER_KEY: &str = "ringside-cluster";
/// The entry with a real ring, which `public/scripts/whatif.js` reads.
const RING_KEY: &str = "ringside-ring";
/// The property of `window` with the scenario that the simulator opens next, and its time in nanoseconds. My
/// cluster and the simulator are separate WASM modules, so they share no memory.
const PENDING_PROPERTY: &str = "ringsidePendingScenario";

/// Leaves a ring for What if. No address may have it, because of its names.
pub fn keep_ring(ring: Option<&Value>) {
    browser::session_storage_set(RING_KEY, ring.map(Value::to_string).as_deref());
}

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
    let mut spec = Scenario::from_value(&scenario).ok()?;
    spec.settings = settings;
    Some((RunLink { at: Instant::from_nanos(nanos), ..RunLink::new(spec) }, autoplay))
}

/// The cluster that Simulate and What if hand to each other within a browser tab.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CarriedCluster(pub TabCluster);

impl CarriedCluster {
    fn load_or_empty() -> Self {
        Self(TabCluster::parse(&browser::session_storage_get(CLUSTER_KEY).unwrap_or_default()))
    }

    pub fn load() -> Option<Self> {
        Some(Self::load_or_empty()).filter(|carried| !carried.0.is_empty())
    }

    /// Simulate stores only what it shows, so the cluster is no longer new to it.
    pub fn store(&mut self) {
        self.0.is_new = false;
        browser::session_storage_set(CLUSTER_KEY, Some(&self.0.write()));
    }

    pub fn shape(&self) -> ClusterShape {
        ClusterShape::settle(&self.0.facts())
    }

    /// The title of its run, which goes into links.
    pub fn title(&self) -> String {
        let usual =
            if self.0.source() == ClusterSource::Files { "Your cluster" } else { "The cluster from What if" };
        name_trial(&self.0.list_changes()).unwrap_or_else(|| usual.to_owned())
    }

    /// The tab's cluster once a run has other settings. For a run of that cluster they are a trial, which its title names.
    pub fn follow_edit(spec: &Scenario, edited: &mut Scenario) -> Self {
        let mut carried = Self::load_or_empty();
        let is_carried =
            !carried.0.is_empty() && spec.name == DESCRIBED_NAME && spec.title == carried.title();
        if is_carried {
            let [before, after] = [spec, &*edited].map(|run| facts_of_run(run, Some(carried.0.facts())));
            carried.0.try_changes(&before, &after);
        } else {
            carried.0.visit(ClusterSource::Simulate, &facts_of_run(edited, None));
        }
        if spec.name == DESCRIBED_NAME {
            edited.title = carried.title();
        }
        carried
    }

    /// The cluster from What if, unless Simulate has seen it before.
    pub fn take_new() -> Option<Self> {
        let mut carried = Self::load().filter(|carried| carried.0.is_new)?;
        carried.store();
        Some(carried)
    }
}
