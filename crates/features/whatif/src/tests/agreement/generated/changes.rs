//! Generates the changes: each setting that the table knows, for each example cluster and each chart.

use ringside_engine::base::prng::Prng;
use ringside_testing::sweep;

use crate::cluster::test_clusters::{Base, TestCluster};

const SIMPLE_SCALABLE: &str = include_str!("../../../../../../../examples/simple-scalable/values.yaml");
const THREE_PODS: &str = include_str!("../../../../../../../examples/cluster/three-pods/values.yaml");

/// The last one stands for values that don't name their chart.
const CHARTS: [Option<&str>; 3] = [Some("6.55.0"), Some("18.11.0"), None];

#[derive(Clone)]
pub(crate) struct Change {
    pub(crate) name: String,
    pub(crate) before: TestCluster,
    pub(crate) after: TestCluster,
}

fn list_examples() -> [(&'static str, Base, TestCluster); 4] {
    // Grafana's chart only knows the older name of this mode.
    let three_pods = TestCluster::of_example(Base::OnePod, THREE_PODS).with("deploymentMode", "SingleBinary");
    [
        ("simple scalable", Base::ThreePods, TestCluster::of_example(Base::ThreePods, SIMPLE_SCALABLE)),
        ("three pods", Base::OnePod, three_pods),
        ("one pod", Base::OnePod, Base::OnePod.cluster()),
        ("zones", Base::Zones, Base::Zones.cluster()),
    ]
}

/// Many values for the older charts leave out the mode, because simple scalable was the default there.
fn without_default_mode(mut cluster: TestCluster) -> TestCluster {
    if cluster.values["deploymentMode"] == "SimpleScalable" {
        cluster.values.as_object_mut().unwrap().remove("deploymentMode");
    }
    cluster
}

fn generate() -> Vec<Change> {
    let mut changes = Vec::new();
    for (example, base, cluster) in list_examples() {
        for chart in CHARTS {
            for (setting, mut before, mut after) in
                base.mutations_of(TestCluster { chart, ..cluster.clone() })
            {
                // Some settings only exist in one chart, which their change then names.
                if before.chart != chart || before.text() == after.text() {
                    continue;
                }
                if chart.is_none() {
                    [before, after] = [before, after].map(without_default_mode);
                }
                let name = format!("{example}, chart {}, {setting}", chart.unwrap_or("unknown"));
                changes.push(Change { name, before, after });
            }
        }
    }
    changes
}

/// Always the same changes, or all of them in a full sweep.
pub(crate) fn sample(size: usize) -> Vec<Change> {
    let mut changes = generate();
    if !sweep::is_full() {
        Prng::stream(1, "agreement", size as u64).shuffle(&mut changes);
        changes.truncate(size);
    }
    changes
}
