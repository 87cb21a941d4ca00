//! The ingesters that aren't ACTIVE before the change begins.

use ringside_cluster::endpoints::ring::RingPage;
use ringside_cluster::platform::safe_name_or;
use ringside_engine::base::text::{format_short_list, is_or_are, plural_without_separators as plural};
use ringside_engine::dskit::ring::DisplayedState;

use crate::counting::replica_sets::ReplicaMap;
use crate::{AllowedValues, Parameter, WhatIfQuery};

/// Links only carry the number, so that no pod's name is in an address.
pub(crate) const NOT_ACTIVE: Parameter =
    Parameter::new("not_active", "Not ACTIVE", AllowedValues::Number(0, 100), "0");

const MAX_NAMES: usize = 4;

pub(crate) fn inactive_entries(page: &RingPage) -> Vec<(&str, DisplayedState)> {
    let entries = page.desc.ingesters.keys().map(|id| (&**id, page.shown_state(id)));
    entries.filter(|(_, state)| *state != DisplayedState::ACTIVE).collect()
}

/// A sentence about them. `None` if there are none.
pub(crate) fn describe_inactive(query: &WhatIfQuery) -> Option<String> {
    let count = query.number_value(NOT_ACTIVE.name);
    if count == 0 {
        return None;
    }
    let Some(page) = query.ring.as_deref().filter(|page| inactive_entries(page).len() == count) else {
        return Some(format!(
            "{} {} not ACTIVE, so requests may be failing.",
            plural(count, "ingester"),
            is_or_are(count)
        ));
    };
    let describe =
        |(id, state): (&str, DisplayedState)| format!("{} is {state}", safe_name_or(id, "an ingester"));
    let entries: Vec<_> = inactive_entries(page).into_iter().map(describe).collect();
    let shape = query.shape();
    let map = ReplicaMap::from_ring_response(page, shape.replication_factor, shape.is_zone_aware);
    let effect = match (map.queries_fail(0), map.unwritable_share(0) > 0.0) {
        (true, true) => "Queries and some pushes fail.",
        (true, false) => "Queries fail.",
        (false, true) => "Some pushes fail.",
        (false, false) => "Requests can fail if another ingester stops.",
    };
    Some(format!("In your ring, {}. {effect}", format_short_list(&entries, MAX_NAMES)))
}
