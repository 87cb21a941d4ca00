//! Timeouts and cluster sizes: how long until a dead process is noticed, and until all others know.

use std::time::Duration;

use serde_json::{Value, json};

use crate::base::text::short_percent;
use crate::dskit::memberlist::Config;
use crate::sim::experiment::convergence::{self, Metric};
use crate::whatif::unit::spoken;
use crate::whatif::{
    Answer, Asked, Choice, Estimate, Job, Knob, Point, Question, Samples, Unit, Work, example_runs, points,
};

pub(crate) static HEARTBEATS: Question = Question {
    name: "heartbeats",
    title: "I change heartbeat_timeout?",
    knobs: &[
        Knob::new("heartbeat_timeout", "heartbeat_timeout in seconds", Choice::Number(1, 3600), "60")
            .offering(&["15", "30", "60", "120", "300"]),
        Knob::new("heartbeat_period", "heartbeat_period in seconds", Choice::Number(1, 300), "5")
            .offering(&["5", "15", "60"]),
        Knob::new("pause", "a live ingester hangs for (seconds)", Choice::Number(0, 600), "30")
            .offering(&["10", "30", "90"]),
    ],
    runs: 0,
    jobs: |_| Ok(Vec::new()),
    conclude: |asked, _| heartbeats(asked),
};

pub(crate) static SIZE: Question = Question {
    name: "size",
    title: "the cluster has hundreds of nodes?",
    knobs: &[Knob::new("nodes", "nodes", Choice::Number(3, 1000), "200")
        .offering(&["3", "10", "30", "100", "200", "1000"])],
    runs: 20,
    jobs: |asked| {
        let job = |nodes: &String| Job { run: Work::Spread { nodes: nodes.parse().unwrap_or(3) } };
        Ok(asked.axis("nodes").0.iter().map(job).collect())
    },
    conclude: |asked, samples| size(asked, samples),
};

fn heartbeats(asked: &Asked) -> Answer {
    let (period, pause) = (asked.number("heartbeat_period") as f64, asked.number("pause") as f64);
    let point = |timeout: &String| {
        let limit: f64 = timeout.parse().unwrap_or_default();
        let comes_too_late = period >= limit;
        // It dies at any moment between two heartbeats, and the last one has to be older than the timeout.
        let first = (limit - period).max(0.0);
        let mean = if comes_too_late { limit * limit / (2.0 * period) } else { limit - period / 2.0 };
        let noticed = Estimate { value: mean, low: first, high: limit, runs: 0 };
        // The process sends a heartbeat as soon as it resumes, so the gap is the pause plus the time before it.
        let alarm = if comes_too_late { 1.0 } else { ((pause - first) / period).clamp(0.0, 1.0) };
        Point {
            at: timeout.clone(),
            metrics: vec![
                ("noticed_after", noticed),
                ("pause_unnoticed", Estimate::exact(first)),
                ("false_alarm", Estimate::exact(alarm)),
            ],
        }
    };
    let (timeouts, marked) = asked.axis("heartbeat_timeout");
    let points = Vec::from_iter(timeouts.iter().map(point));
    let here = &points[marked];
    let bears = match here.get("pause_unnoticed") {
        0.0 => "Live ones are also marked, again and again, because heartbeats are too far apart for that timeout"
            .to_owned(),
        unnoticed => {
            let alarm = match here.get("false_alarm") {
                0.0 => String::new(),
                1.0.. => format!(". If it hangs for {}, it is always marked", spoken(pause)),
                share => {
                    let share = short_percent(share * 100.0);
                    format!(". If it hangs for {}, it is marked in {share} of the cases", spoken(pause))
                }
            };
            format!("A live one can hang for {} before it is marked{alarm}", spoken(unnoticed))
        }
    };
    let lifecycler =
        json!({ "heartbeat_period": format!("{period}s"), "heartbeat_timeout": format!("{}s", here.at) });
    let link = watch_death(3, lifecycler, here.estimate("noticed_after").high);
    Answer {
        headline: format!("A dead ingester is marked UNHEALTHY after {}. {bears}.", spoken(here.get("noticed_after"))),
        detail: "A longer timeout tolerates longer pauses, but also detects a dead ingester later. Until then, \
                 requests still go to it and fail: at once if the connection is refused, after a timeout if the \
                 machine is gone."
            .into(),
        method: "Exact, for deaths and pauses at any moment between two heartbeats; lines show the full range".into(),
        axis: "heartbeat_timeout",
        axis_words: "heartbeat_timeout in seconds",
        points,
        marked,
        charted: &[
            ("noticed_after", "time to detect"),
            ("pause_unnoticed", "pause tolerated"),
        ],
        grid: None,
        unit: Unit::Seconds,
        link,
    }
}

/// A run in which one of `nodes` dies, up to `seconds` later, when others have noticed.
fn watch_death(nodes: usize, lifecycler: Value, seconds: f64) -> Option<String> {
    let options = json!({ "groups": [{ "name": "loki", "count": nodes }], "lifecycler": lifecycler });
    let kill = json!({ "kill": { "pod": "loki-1" } });
    example_runs::run(&format!("One of {nodes} dies"), options, &[(0, kill)], seconds as u64 + 2)
}

/// One cluster of this size: seconds until half and until all have a message, then until a death is suspected, first known,
/// known to all.
pub(crate) fn spread(nodes: usize, seed: u64, run: u32) -> Vec<f64> {
    /// Larger clusters begin settled.
    const MOST_JOINING: usize = 200;

    let measure = if nodes <= MOST_JOINING { convergence::run } else { convergence::run_settled };
    let samples = measure(&Config::dskit(), nodes, seed, run..run + 1);
    let seconds = |metric| samples.of(metric).first().map_or(0.0, Duration::as_secs_f64);
    Metric::ALL.map(seconds).to_vec()
}

fn size(asked: &Asked, samples: &[Samples]) -> Answer {
    let metrics = |runs: &Samples| {
        let of = |metric: Metric| Estimate::spread(runs.iter().map(|run| run[metric as usize]));
        vec![
            ("message_to_half", of(Metric::MessageToHalf)),
            ("message_to_all", of(Metric::MessageToAll)),
            ("death_known_first", of(Metric::KillToFirstDead)),
            ("death_known_everywhere", of(Metric::KillToDeadEverywhere)),
        ]
    };
    let (sizes, marked) = asked.axis("nodes");
    let points = points(sizes.iter().map(String::as_str), samples, metrics);
    let here = &points[marked];
    let (nodes, dead) = (asked.number("nodes"), here.get("death_known_everywhere"));
    Answer {
        headline: format!(
            "In a {}-node cluster, an update reaches every node in {:.1} s. When a node dies, all \
             others know after {dead:.0} s. Independently of that, the ring marks it UNHEALTHY once its heartbeat is too old.",
            here.at,
            here.get("message_to_all"),
        ),
        detail: "Each node that hears something new tells 3 others every 200 ms, so a cluster of 10 times the size \
                 takes only a little longer. A dead node first misses a probe, and is then suspect for a while. \
                 The ring marks an ingester UNHEALTHY for another reason: its heartbeat is older than \
                 heartbeat_timeout."
            .into(),
        method: format!("Median of {} simulated clusters for each size; lines show 90\u{202f}% of the runs", asked.runs),
        axis: "nodes",
        axis_words: "nodes",
        points,
        marked,
        charted: &[("death_known_everywhere", "dead node"), ("message_to_all", "update")],
        grid: None,
        unit: Unit::Seconds,
        // A larger run takes longer than people wait.
        link: (nodes <= 100).then(|| watch_death(nodes, json!({ "num_tokens": 16 }), dead)).flatten(),
    }
}
