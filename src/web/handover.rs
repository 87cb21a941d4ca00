//! Passes a scenario or a cluster between the simulator and another page, so that neither has to import the
//! other.

use leptos::prelude::*;

use super::browser;
use crate::base::query;
use crate::simulator::setup::from_ring::ScenarioAt;
use crate::simulator::setup::own_cluster::ClusterShape;

/// The entry in the session storage, which `public/whatif.js` also reads and writes.
const CLUSTER_KEY: &str = "ringside-cluster";

/// The scenario that the simulator opens next, if another page has asked for one.
#[derive(Clone, Copy, Default)]
pub(super) struct PendingScenario(RwSignal<Option<ScenarioAt>>);

impl PendingScenario {
    pub(super) fn open_in_simulator(self, scenario: ScenarioAt) {
        self.0.set(Some(scenario));
        browser::navigate("#/simulate");
    }

    pub(super) fn take(self) -> Option<ScenarioAt> {
        self.0.try_update(Option::take).flatten()
    }
}

/// Where the numbers were last entered.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Origin {
    Simulate,
    /// `is_new` holds until Simulate has started or offered the cluster.
    WhatIf {
        is_new: bool,
    },
}

/// The cluster that Simulate and What if hand to each other within a browser tab.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct CarriedCluster {
    pub(crate) shape: ClusterShape,
    pub(crate) origin: Origin,
}

impl CarriedCluster {
    pub(crate) fn load() -> Option<Self> {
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

    pub(crate) fn store(self) {
        let origin = match self.origin {
            Origin::Simulate => "from=simulate",
            Origin::WhatIf { is_new: false } => "from=what-if",
            Origin::WhatIf { is_new: true } => "from=what-if&new=1",
        };
        browser::session_storage_set(
            CLUSTER_KEY,
            Some(&format!("{}&{origin}", self.shape.to_query_string())),
        );
    }

    /// The numbers from What if, unless Simulate has seen them before.
    pub(crate) fn take_new() -> Option<ClusterShape> {
        let carried = Self::load().filter(|carried| carried.origin == Origin::WhatIf { is_new: true })?;
        Self { origin: Origin::WhatIf { is_new: false }, ..carried }.store();
        Some(carried.shape)
    }
}
