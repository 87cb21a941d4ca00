//! The `size` question: how long it takes for all nodes to learn of an update, or of a dead process.

use std::time::Duration;

use ringside_engine::dskit::memberlist::Config;
use ringside_engine::sim::experiment::convergence::spread::trace_update;
use ringside_engine::sim::experiment::convergence::{self, ConvergenceMetric};
use serde_json::json;

use crate::supplement::Supplement;
use crate::{
    AllowedValues, ChartUnit, Estimate, JobKind, Parameter, Question, Samples, WhatIfAnswer, WhatIfJob,
    WhatIfQuery, build_points, example_runs,
};

pub(crate) static CLUSTER_SIZE: Question = Question {
    name: "size",
    title: "the cluster has hundreds of nodes?",
    knobs: &[Parameter::new("nodes", "nodes", AllowedValues::Number(3, 1000), "200")
        .with_suggestions(&["3", "10", "30", "100", "200", "1000"])],
    runs: 20,
    supplement: |_| Supplement::default(),
    create_jobs: |query| {
        let job =
            |nodes: &String| WhatIfJob { kind: JobKind::GossipSpread { nodes: nodes.parse().unwrap_or(3) } };
        Ok(query.axis_values("nodes").0.iter().map(job).collect())
    },
    build_answer: |query, samples| answer_cluster_size(query, samples),
};

/// A link to a simulation in which one of `node_count` nodes dies. The link opens just over `detection_secs`
/// after the death, when the other nodes have detected it.
fn node_death_link(node_count: usize, detection_secs: f64) -> Option<String> {
    let options =
        json!({ "groups": [{ "name": "loki", "count": node_count }], "lifecycler": { "num_tokens": 16 } });
    let kill = json!({ "kill": { "pod": "loki-1" } });
    example_runs::steps_link(
        &format!("One of {node_count} dies"),
        options,
        &[(0, kill)],
        detection_secs as u64 + 2,
    )
}

/// Simulates one run. Returns the seconds from sending an update until half of the nodes and all of them have
/// heard it, followed by the seconds until a dead node is suspected, first declared dead, and known as dead everywhere.
pub(crate) fn measure_gossip_spread(node_count: usize, seed: u64, run_index: u32) -> Vec<f64> {
    /// Larger clusters start already converged, instead of joining node by node.
    const MAX_JOINING_NODES: usize = 200;

    let measure = if node_count <= MAX_JOINING_NODES { convergence::run } else { convergence::run_settled };
    let samples = measure(&Config::dskit(), node_count, seed, run_index..run_index + 1);
    // The samples count from the queueing of an update, but Simulate and the lessons from its first message.
    let arrivals = trace_update(&Config::dskit(), node_count, seed, run_index);
    let time = |metric| match metric {
        ConvergenceMetric::MessageToHalf => arrivals.get(node_count / 2).map(|arrival| arrival.after),
        ConvergenceMetric::MessageToAll => arrivals.last().map(|arrival| arrival.after),
        _ => samples.get(metric).first().copied(),
    };
    ConvergenceMetric::ALL.map(|metric| time(metric).as_ref().map_or(0.0, Duration::as_secs_f64)).to_vec()
}

fn answer_cluster_size(query: &WhatIfQuery, samples: &[Samples]) -> WhatIfAnswer {
    let metrics = |runs: &Samples| {
        let median_of =
            |metric: ConvergenceMetric| Estimate::median(runs.iter().map(|run| run[metric as usize]));
        vec![
            ("message_to_half", median_of(ConvergenceMetric::MessageToHalf)),
            ("message_to_all", median_of(ConvergenceMetric::MessageToAll)),
            ("death_known_first", median_of(ConvergenceMetric::KillToFirstDead)),
            ("death_known_everywhere", median_of(ConvergenceMetric::KillToDeadEverywhere)),
        ]
    };
    let (sizes, selected_index) = query.axis_values("nodes");
    let points = build_points(sizes.iter().map(String::as_str), samples, metrics);
    let selected_point = &points[selected_index];
    let (node_count, death_known_secs) =
        (query.number_value("nodes"), selected_point.value("death_known_everywhere"));
    WhatIfAnswer {
        headline: format!(
            "In a {}-node cluster, all have heard an update {:.1} s after it was sent.",
            selected_point.at,
            selected_point.value("message_to_all"),
        ),
        detail: format!(
            "Each node passes it to 3 others every 200 ms, so size hardly matters. When a node dies, all others know after {death_known_secs:.0} s."
        ),
        method: format!(
            "Median of {} simulated clusters for each size; lines show 90\u{202f}% of the runs",
            query.runs
        ),
        axis: "nodes",
        axis_words: "nodes",
        points,
        marked: selected_index,
        charted: &[("death_known_everywhere", "dead node"), ("message_to_all", "update")],
        grid: None,
        unit: ChartUnit::Seconds,
        // Simulating a larger cluster takes longer than users will wait.
        link: (node_count <= 100).then(|| node_death_link(node_count, death_known_secs)).flatten(),
    }
}
