//! Takes a run and a change of its settings to "Try a change", which compares many runs instead of one.

use ringside_change::release::to_run;
use ringside_change::run_facts::describe_run;
use ringside_cluster::facts::ClusterFacts;
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::query;
use ringside_engine::sim::{Options, Scenario};

use super::RunLink;
use crate::setup::tab_cluster::facts_of_run;

/// An experiment with actions simulates every ingester, and takes no more than this.
pub const MAX_INGESTERS: usize = 30;

/// The address, relative to the site. `carried` is the tab's cluster. `None` unless cluster lines can express both runs.
pub fn link_to_experiment(
    link: &RunLink,
    edited: &Scenario,
    carried: Option<ClusterFacts>,
) -> Option<String> {
    let mut candidates = carried.into_iter().chain(describe_run(&link.scenario));
    let before = candidates.find(|facts| describes(facts, &link.scenario))?;
    let after = Some(facts_of_run(edited, Some(before.clone()))).filter(|after| describes(after, edited))?;

    let state = link.to_query_string().ok()?;
    let [before, after] = [before, after].map(String::from);
    (before != after).then(|| {
        format!(
            "whatif/try.html#{}",
            query::encode([("state", &*state), ("settings", &*before), ("after", &*after)])
        )
    })
}

fn describes(facts: &ClusterFacts, spec: &Scenario) -> bool {
    let shape = ClusterShape::settle(facts).deployed();
    shape.ingesters <= MAX_INGESTERS && have_same_cluster(&to_run(shape), spec)
}

/// Stories and experiments have clients of their own, and always begin with a running cluster, so those may differ.
pub fn have_same_cluster(one: &Scenario, other: &Scenario) -> bool {
    let Options { workload, settled, .. } = one.options.clone();
    one.settings == other.settings && one.options == Options { workload, settled, ..other.options.clone() }
}
