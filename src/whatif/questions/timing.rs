//! The `heartbeats` and `size` questions: how long it takes to detect a dead process, and for all other nodes
//! to learn about it.

use std::time::Duration;

use ringside_engine::internal::trace_update;
use serde_json::{Value, json};

use crate::base::text::format_short_percent;
use crate::dskit::memberlist::Config;
use crate::sim::experiment::convergence::{self, ConvergenceMetric};
use crate::whatif::supplement::Supplement;
use crate::whatif::{
    AllowedValues, ChartUnit, DataPoint, Estimate, JobKind, Parameter, Question, Samples, WhatIfAnswer,
    WhatIfJob, WhatIfQuery, build_points, example_runs,
};

pub(crate) static HEARTBEATS: Question = Question {
    name: "heartbeats",
    title: "I change heartbeat_timeout?",
    knobs: &[
        Parameter::new(
            "heartbeat_timeout",
            "heartbeat_timeout in seconds",
            AllowedValues::Number(1, 3600),
            "60",
        )
        .with_suggestions(&["15", "30", "60", "120", "300"]),
        Parameter::new("heartbeat_period", "heartbeat_period in seconds", AllowedValues::Number(1, 300), "5")
            .with_suggestions(&["5", "15", "60"]),
        Parameter::new("pause", "a live ingester hangs for (seconds)", AllowedValues::Number(0, 600), "30")
            .with_suggestions(&["10", "30", "90"]),
    ],
    runs: 0,
    supplement: |_| Supplement::default(),
    create_jobs: |_| Ok(Vec::new()),
    build_answer: |query, _| answer_heartbeats(query),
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

fn answer_heartbeats(query: &WhatIfQuery) -> WhatIfAnswer {
    let (period_secs, pause_secs) =
        (query.number_value("heartbeat_period") as f64, query.number_value("pause") as f64);
    let point = |timeout: &String| {
        let timeout_secs: f64 = timeout.parse().unwrap_or_default();
        let period_exceeds_timeout = period_secs >= timeout_secs;
        // The process can die at any time between two heartbeats, and is marked UNHEALTHY once its last
        // heartbeat is older than the timeout.
        let earliest_detection = (timeout_secs - period_secs).max(0.0);
        let mean_detection = if period_exceeds_timeout {
            timeout_secs * timeout_secs / (2.0 * period_secs)
        } else {
            timeout_secs - period_secs / 2.0
        };
        let detection_time =
            Estimate { value: mean_detection, low: earliest_detection, high: timeout_secs, runs: 0 };
        // The process sends a heartbeat as soon as it resumes, so the gap between heartbeats is the pause
        // plus the time from the last heartbeat to the start of the pause.
        let false_alarm_probability = if period_exceeds_timeout {
            1.0
        } else {
            ((pause_secs - earliest_detection) / period_secs).clamp(0.0, 1.0)
        };
        DataPoint {
            at: timeout.clone(),
            metrics: vec![
                ("noticed_after", detection_time),
                ("pause_unnoticed", Estimate::exact(earliest_detection)),
                ("false_alarm", Estimate::exact(false_alarm_probability)),
            ],
        }
    };
    let (timeouts, selected_index) = query.axis_values("heartbeat_timeout");
    let points: Vec<_> = timeouts.iter().map(point).collect();
    let selected_point = &points[selected_index];
    let format_time = |seconds| ChartUnit::Seconds.format(seconds);
    let pause_sentence = match selected_point.value("pause_unnoticed") {
        0.0 => "Live ones are also marked, again and again.".to_owned(),
        tolerated_pause => format!("A live one can hang for {}.", format_time(tolerated_pause)),
    };
    let pause_outcome = match selected_point.value("false_alarm") {
        0.0 => "goes unnoticed".to_owned(),
        1.0.. => "always gets an ingester marked".to_owned(),
        share => format!("gets an ingester marked in {} of the cases", format_short_percent(share * 100.0)),
    };
    let lifecycler = json!({ "heartbeat_period": format!("{period_secs}s"), "heartbeat_timeout": format!("{}s", selected_point.at) });
    let link = node_death_link(3, lifecycler, selected_point.estimate("noticed_after").high);
    WhatIfAnswer {
        headline: format!(
            "A dead ingester is marked UNHEALTHY after {}. {pause_sentence}",
            format_time(selected_point.value("noticed_after"))
        ),
        detail: format!(
            "Until then, for at most {}, requests still go to it and fail. A pause of {} {pause_outcome}.",
            ChartUnit::Minutes.format(selected_point.estimate("noticed_after").high / 60.0),
            format_time(pause_secs)
        ),
        method:
            "Exact, for deaths and pauses at any moment between two heartbeats; lines show the full range"
                .into(),
        axis: "heartbeat_timeout",
        axis_words: "heartbeat_timeout in seconds",
        points,
        marked: selected_index,
        charted: &[("noticed_after", "time to detect"), ("pause_unnoticed", "pause tolerated")],
        grid: None,
        unit: ChartUnit::Seconds,
        link,
    }
}

/// A link to a simulation in which one of `node_count` nodes dies. The link opens just over `detection_secs`
/// after the death, when the other nodes have detected it.
fn node_death_link(node_count: usize, lifecycler: Value, detection_secs: f64) -> Option<String> {
    let options = json!({ "groups": [{ "name": "loki", "count": node_count }], "lifecycler": lifecycler });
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
        link: (node_count <= 100)
            .then(|| node_death_link(node_count, json!({ "num_tokens": 16 }), death_known_secs))
            .flatten(),
    }
}
