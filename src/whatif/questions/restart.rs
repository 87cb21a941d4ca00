//! What fails, and for how long, while all ingesters restart.

use serde_json::{Value, json};

use super::store_outage;
use super::store_outage::FAILING;
use crate::sim::Scenario;
use crate::sim::experiment::rolling_update::{Failing, Rolling, What};
use crate::whatif::counting::replica_sets::none_left;
use crate::whatif::example_runs::BEGINS;
use crate::whatif::unit::part;
use crate::whatif::{
    Answer, Asked, COPIES, Choice, Estimate, Job, Knob, Point, Question, Samples, Unit, WhatifError, Work,
    example_runs, points,
};

/// When the next pods restart: as soon as the ones before are Ready, or after so many seconds.
const PACES: &[&str] = &["ready", "10", "20", "30", "45", "60", "90"];
const ZONES: &[&str] = &["0", "2", "3"];
/// Which pods of a cluster with zones restart at once. Kubernetes does the first, the rollout operator the second.
const WAYS: &[&str] = &["one-in-each-zone", "zone-after-zone", "one-at-a-time"];

/// Seconds from the SIGTERM to a process until the next one starts: its server waits for open requests, and Kubernetes
/// replaces the pod.
const STOPS_WITHIN: usize = 8;
/// How much of that the pod takes when its process has ended.
const REPLACEMENT: &str = "6s";

pub(crate) static RESTART: Question = Question {
    name: "restart",
    title: "I restart them all?",
    knobs: &[
        Knob::new("ingesters", "ingesters", Choice::Number(3, 30), "6"),
        Knob::new("zones", "zones", Choice::OneOf(ZONES), "0"),
        Knob::new("how", "with zones, they restart", Choice::OneOf(WAYS), "one-in-each-zone"),
        Knob::new("pace", "the next when Ready, or after seconds", Choice::OneOf(PACES), "ready"),
        Knob::new("wal_replay", "seconds to replay the WAL", Choice::Number(0, 600), "30"),
        Knob::new(
            "unregister_on_shutdown",
            "unregister_on_shutdown (default: off with zones)",
            Choice::OneOf(&["default", "true", "false"]),
            "default",
        ),
    ],
    runs: 5,
    jobs: |asked| {
        let job = |at: &&str| -> Result<Job, WhatifError> {
            let rolling = Rolling::new(Restart::of(asked, at).scenario()?);
            Ok(Job { run: Work::Rolling(Box::new(rolling)) })
        };
        axis(asked).2.iter().map(job).collect()
    },
    conclude,
};

/// The setting that is compared, in words, and its values.
fn axis(asked: &Asked) -> (&'static str, &'static str, &'static [&'static str]) {
    match asked.text("pace") {
        "ready" if asked.number("zones") == 0 => ("zones", "zones", ZONES),
        "ready" => ("how", "how they restart", WAYS),
        _ => ("pace", "seconds to the next one", PACES),
    }
}

/// A rollout in numbers. They begin like those of [`store_outage::Simulated`]; then come its length in seconds, and the share of
/// streams that can't be written while pushes fail.
pub(crate) fn sample(rolling: &Rolling, seed: u64, run: u32) -> Result<Vec<f64>, WhatifError> {
    let outcome = rolling.run(seed.wrapping_add(u64::from(run)))?;
    let lasts = outcome.lasts.as_secs_f64().max(1.0);
    let requests = |what: What| {
        let failing = outcome.failing.iter().filter(|one| one.what == what);
        let failed = |sum: f64, one: &Failing| sum + one.share * (one.to - one.from).as_secs_f64();
        let failed = failing.fold(0.0, failed);
        (failed, outcome.fails_for(what).as_secs_f64())
    };
    let ((pushes, pushes_for), (queries, queries_for)) = (requests(What::Pushes), requests(What::Queries));
    Ok(vec![
        pushes / lasts,
        queries / lasts,
        outcome.failing.first().map_or(-1.0, |first| first.from.as_secs_f64()),
        pushes_for,
        queries_for,
        lasts,
        pushes / pushes_for.max(1.0),
    ])
}

fn metrics(runs: &Samples) -> Vec<(&'static str, Estimate)> {
    let of = |metric: usize| Estimate::spread(runs.iter().map(|run| run[metric]));
    let mut metrics = store_outage::metrics(runs);
    metrics.splice(3..3, [("lasts", of(5)), ("streams_refused", of(6))]);
    metrics
}

/// A cluster whose ingesters all restart.
#[derive(Debug, Clone, Copy)]
struct Restart<'a> {
    /// In each zone, or in all.
    ingesters: usize,
    zones: usize,
    how: &'a str,
    /// Seconds from one restart to the next; `None` if the next one waits until the one before is Ready.
    pace: Option<usize>,
    wal_replay: usize,
    unregisters: bool,
}

impl<'a> Restart<'a> {
    /// The restart that is asked about, but with this value of the axis.
    fn of(asked: &'a Asked, at: &'a str) -> Self {
        let (how, pace) = (asked.text("how"), asked.text("pace"));
        let (zones, how, pace) = if ZONES.contains(&at) {
            // Kubernetes restarts zones side by side.
            (at.parse().unwrap_or_default(), WAYS[0], pace)
        } else if WAYS.contains(&at) {
            (asked.number("zones"), at, pace)
        } else {
            (asked.number("zones"), how, at)
        };
        Self {
            // Like the Helm chart, which makes all zones alike.
            ingesters: asked.number("ingesters").div_ceil(zones.max(1)),
            zones,
            how,
            pace: pace.parse().ok(),
            wal_replay: asked.number("wal_replay"),
            unregisters: match asked.text("unregister_on_shutdown") {
                "default" => zones == 0,
                text => text == "true",
            },
        }
    }

    fn all(self) -> usize {
        self.ingesters * self.zones.max(1)
    }

    /// The StatefulSets of ingesters.
    fn groups(self) -> Vec<String> {
        match self.zones {
            0 => vec!["loki".into()],
            zones => ('a'..).take(zones).map(|zone| format!("loki-ingester-zone-{zone}")).collect(),
        }
    }

    /// Which pods restart at once, step by step: their StatefulSet and number.
    fn steps(self) -> Vec<Vec<(usize, usize)>> {
        let (groups, ordinals) = (0..self.zones.max(1), 0..self.ingesters);
        let at_once = match self.how {
            "zone-after-zone" if self.zones > 0 => (self.ingesters * 33).div_ceil(100),
            _ => 1,
        };
        if self.zones == 0 || self.how == "one-in-each-zone" {
            return ordinals.rev().map(|pod| groups.clone().map(|group| (group, pod)).collect()).collect();
        }
        let pods = Vec::from_iter(ordinals);
        let of = |group: usize| {
            pods.chunks(at_once).map(move |pods| pods.iter().map(|pod| (group, *pod)).collect())
        };
        groups.flat_map(of).collect()
    }

    /// How many steps overlap.
    fn overlapping(self) -> usize {
        let steps = self.steps().len();
        self.pace.map_or(1, |pace| (STOPS_WITHIN + self.wal_replay) / pace + 1).min(steps)
    }

    /// The share of streams whose copies are all on pods that are away. If these left the ring, queries don't miss them.
    fn missing(self) -> f64 {
        let away = self.overlapping();
        match self.zones {
            _ if !self.unregisters => 0.0,
            0 => none_left(self.ingesters, away, COPIES),
            zones => {
                let steps = self.steps();
                let in_zone = |steps: &[Vec<(usize, usize)>], zone: usize| {
                    let pods = steps.iter().flatten().filter(|(group, _)| *group == zone);
                    pods.count() as f64 / self.ingesters as f64
                };
                let missing =
                    |steps: &[Vec<(usize, usize)>]| (0..zones).map(|zone| in_zone(steps, zone)).product();
                steps.windows(away).map(missing).fold(0.0, f64::max)
            }
        }
    }

    fn scenario(self) -> Result<Scenario, WhatifError> {
        let groups = self.groups();
        let group = |(name, zone): (&String, char)| match self.zones {
            0 => json!({ "name": name, "count": self.ingesters }),
            _ => json!({
                "name": name, "count": self.ingesters, "target": "ingester", "zones": [format!("zone-{zone}")],
            }),
        };
        let mut pods = Vec::from_iter(groups.iter().zip('a'..).map(group));
        if self.zones > 0 {
            // They don't restart with the ingesters.
            pods.extend(
                ["distributor", "querier"]
                    .map(|target| json!({ "name": format!("loki-{target}"), "count": 2, "target": target })),
            );
        }
        let begins = BEGINS.as_secs() as usize;
        let step = |at: usize, what: Value| json!({ "at": format!("{at}s"), "do": what });
        let clients = json!({ "pushes_per_second": 5, "streams_per_push": 20, "queries_per_second": 2 });
        let mut steps = vec![step(begins - 20, json!({ "workload": clients }))];
        match self.pace {
            None if self.zones == 0 || self.how == "one-in-each-zone" => {
                steps.extend(
                    groups.iter().map(|group| step(begins, json!({ "rollout": { "group": group } }))),
                );
            }
            None => {
                let mut rollout = json!({ "groups": groups });
                if self.how == "one-at-a-time" {
                    rollout["max_unavailable"] = 1.into();
                }
                steps.push(step(begins, json!({ "operator_rollout": rollout })));
            }
            Some(pace) => {
                for (place, pods) in self.steps().iter().enumerate() {
                    for (group, pod) in pods {
                        let (at, pod) =
                            (begins + place * pace, json!({ "pod": format!("{}-{pod}", groups[*group]) }));
                        steps.push(step(at, json!({ "terminate": pod })));
                        steps.push(step(at + STOPS_WITHIN, json!({ "start": pod })));
                    }
                }
            }
        }
        // A pod is Ready about 45 seconds after its log is replayed.
        let each = self.pace.unwrap_or(STOPS_WITHIN + self.wal_replay + 45);
        let until = begins + self.steps().len() * each + self.wal_replay + 60;
        let scenario = json!({
            "name": "restart",
            "title": format!("{} ingesters restart", self.all()),
            "until": format!("{until}s"),
            "options": {
                "settled": true,
                "groups": pods,
                "zone_awareness_enabled": self.zones > 0,
                "lifecycler": { "unregister_on_shutdown": self.unregisters },
                "ingester": { "wal_replay": format!("{}s", self.wal_replay) },
                "deployment": { "replacement": REPLACEMENT },
            },
            "steps": steps,
        });
        Ok(Scenario::from_value(&scenario)?)
    }

    /// `Restart 6 ingesters as Kubernetes does it`
    fn told(self) -> String {
        let all = self.all();
        let is_side_by_side = self.how == "one-in-each-zone" && self.zones > 0;
        match self.pace {
            None if is_side_by_side => {
                format!(
                    "Restart {all} ingesters as Kubernetes does it, 1 in each of {} zones at once",
                    self.zones
                )
            }
            None if self.zones == 0 => {
                format!("Restart {all} ingesters as Kubernetes does it, one at a time")
            }
            None if self.how == "zone-after-zone" => {
                format!("Let the rollout operator restart {all} ingesters, zone after zone")
            }
            None => format!("Restart {all} ingesters one at a time"),
            Some(pace) if is_side_by_side => format!("Restart 1 ingester in each zone every {pace} seconds"),
            Some(pace) if self.how == "zone-after-zone" && self.zones > 0 => {
                format!("Restart a third of a zone every {pace} seconds")
            }
            Some(pace) => format!("Restart one every {pace} seconds"),
        }
    }
}

/// `76 seconds`, `about 4 minutes`
fn time(seconds: f64) -> String {
    match seconds.round() {
        1.0 => "1 second".into(),
        few if few < 100.0 => format!("{few:.0} seconds"),
        // Runs are not longer.
        3600.0.. => "more than an hour".into(),
        many => format!("about {:.0} minutes", many / 60.0),
    }
}

/// `queries fail for 76 seconds, and pushes to half of the streams fail for 75 seconds`
fn failed(point: &Point) -> String {
    let (queries, pushes) = (point.get("queries_fail_for"), point.get("pushes_fail_for"));
    let streams = || match point.get("streams_refused") {
        0.95.. => "all pushes".to_owned(),
        0.45..0.55 => "pushes to half of the streams".into(),
        few @ ..0.04 => format!("pushes to {}", part(few, "stream", "streams")),
        share => format!("pushes to {:.0}\u{202f}% of the streams", share * 100.0),
    };
    match (queries > 0.0, pushes > 0.0) {
        (false, false) if point.get("runs_with_failures") > 0.0 => {
            format!("requests fail for a moment in {}", part(point.get("runs_with_failures"), "run", "runs"))
        }
        (false, false) => "nothing fails".into(),
        (true, false) => format!("queries fail for {}", time(queries)),
        (false, true) => format!("{} fail for {}", streams(), time(pushes)),
        (true, true) => {
            format!("queries fail for {}, and {} fail for {}", time(queries), streams(), time(pushes))
        }
    }
}

/// `nothing fails; it takes about 4 minutes`
fn failed_and_lasted(point: &Point) -> String {
    format!("{}; it takes {}", failed(point), time(point.get("lasts")))
}

fn conclude(asked: &Asked, samples: &[Samples]) -> Answer {
    let (axis, axis_words, values) = axis(asked);
    let mut points = points(values.iter().copied(), samples, metrics);
    for point in &mut points {
        let missing = Restart::of(asked, &point.at).missing();
        point.metrics.insert(2, ("streams_missing", Estimate::exact(missing)));
    }
    let marked = asked.place(axis);
    let (here, restart) = (&points[marked], Restart::of(asked, values[marked]));
    let missing = match here.get("streams_missing") {
        0.0 => String::new(),
        share => format!(", but queries silently miss logs of {}", part(share, "stream", "streams")),
    };
    let headline =
        format!("{}, and {}{missing}. It takes {}.", restart.told(), failed(here), time(here.get("lasts")));
    let mut detail = match (restart.pace, restart.zones, restart.how) {
        (Some(_), ..) => format!(
            "A pod first replays its write-ahead log, which can take minutes. {} If each restart waits until the pods \
             before it are Ready, {}.",
            safe(&points),
            failed_and_lasted(&points[0])
        ),
        (None, 0, _) => format!(
            "Kubernetes waits until a pod is Ready before it stops the next one. With 3 zones, it restarts one ingester \
             in each zone at the same time: {}.",
            failed_and_lasted(&points[2])
        ),
        (None, _, "one-in-each-zone") => format!(
            "Each zone is a StatefulSet, and Kubernetes updates them side by side. Queries tolerate missing \
             ingesters in only one zone. With the rollout operator and the update strategy OnDelete, {}.",
            failed_and_lasted(&points[1])
        ),
        (None, _, "zone-after-zone") => format!(
            "The operator only does that if the ingesters\u{2019} update strategy is OnDelete. Otherwise Kubernetes \
             restarts one ingester in each zone at the same time: {}.",
            failed_and_lasted(&points[0])
        ),
        (None, _, _) => format!(
            "By itself, Kubernetes restarts one ingester in each zone at the same time: {}.",
            failed_and_lasted(&points[0])
        ),
    };
    if here.get("pushes_fail_for") > 0.0 {
        detail += " A push with many streams fails if one of them can\u{2019}t be written.";
    }
    let asked_for = asked.number("ingesters");
    if restart.all() != asked_for {
        let all = restart.all();
        detail += &format!(
            " The Helm chart gives every zone the same number of ingesters, so {asked_for} become {all}."
        );
    }
    let pace = restart.pace.unwrap_or_default();
    // The moment at which most are down.
    let most_away = BEGINS.as_secs() + (pace * (restart.overlapping() - 1)) as u64 + 4;
    let link = restart
        .scenario()
        .ok()
        .and_then(|scenario| example_runs::of_runs(asked, scenario, &samples[marked], most_away));
    Answer {
        headline,
        detail,
        method: format!(
            "Median of {} simulated rollouts for each point, with continuous requests; lines show 9 of 10 runs",
            asked.runs
        ),
        axis,
        axis_words,
        points,
        marked,
        charted: FAILING,
        grid: None,
        unit: Unit::Seconds,
        link,
    }
}

/// From which interval on nothing fails.
fn safe(points: &[Point]) -> String {
    let is_fine =
        |point: &Point| point.get("runs_with_failures") == 0.0 && point.get("streams_missing") == 0.0;
    let fine = points[1..].iter().rev().take_while(|point| is_fine(point)).last();
    fine.map_or_else(
        || "None of the intervals tried is safe.".to_owned(),
        |first| format!("With {} seconds or more between restarts, nothing failed in any run.", first.at),
    )
}
