//! The line about a restart of all ingesters.

use std::time::Duration;

use super::cluster::RealCluster;
use super::line::{
    Fault, Line, OPENS_AFTER, Outlook, describe_impact, describe_pushes, describe_streams, fails,
};
use super::losses::impact_with;
use crate::base::text::{capitalize, plural};
use crate::base::time::DurationStyle;
use crate::change::cluster::Cluster;
use crate::change::upgrade::Upgrade;
use crate::plan::tolerance::Rings;
use crate::sim::GoDuration;
use crate::sim::experiment::rolling_update::RequestKind;
use crate::simulator::setup::from_ring::by_group;
use crate::simulator::setup::shape::Strategy;

/// What a rollout costs the whole cluster.
struct Cost {
    is_stuck: bool,
    lasts: Duration,
    pushes_fail: Duration,
    queries_fail: Duration,
    /// For how long queries only succeed because the query frontend retries them.
    queries_are_slow: Duration,
    /// The largest share of streams that couldn't be written in the sample.
    unwritable_share: f64,
    /// A moment early in the first failure, since the first restart.
    first_failure: Option<Duration>,
}

/// Lost logs matter more than failed requests, so they take the answer's place.
pub(super) fn restart_all(cluster: &RealCluster, rings: &Rings) -> Line {
    let line = judge_requests(cluster, rings);
    let ingester = &cluster.settings.options.ingester;
    let flushes = ingester.flush_on_shutdown || !ingester.wal;
    let with_loss = |answer: &str, reason: &str| Line {
        answer: answer.into(),
        detail: format!("{reason} {}. {}", capitalize(&line.answer), line.detail),
        outlook: Outlook::Breaks,
        fault: line.fault.clone(),
    };
    match cluster.settings.has_volumes {
        _ if line.outlook == Outlook::Broken => line,
        Some(true) => line,
        Some(false) if !flushes => with_loss(
            "all unflushed logs are lost",
            "The ingesters have no volumes, and don’t flush on shutdown.",
        ),
        Some(false) if line.outlook == Outlook::Holds => with_loss(
            "queries lack recent logs for minutes",
            "The ingesters have no volumes, so their logs are lost unless the flush to an object store works.",
        ),
        Some(false) => Line {
            detail: line.detail
                + " Without volumes, logs are lost unless the flush to an object store works.",
            ..line
        },
        None => Line {
            detail: line.detail
                + " Logs can be lost if the ingesters have no volumes, which only Helm values show.",
            ..line
        },
    }
}

fn judge_requests(cluster: &RealCluster, rings: &Rings) -> Line {
    let has_sets = by_group(&cluster.ingesters).len() > 1;
    let strategy = cluster.settings.strategy.filter(|_| has_sets).unwrap_or(Strategy::Rolling);
    let upgrade = Upgrade::restart(cluster.to_cluster(strategy));
    let commands = upgrade.from.rollouts_to(&upgrade.to);
    let mut fault =
        Fault { title: "restarts".into(), commands, opens_after: OPENS_AFTER, ..Fault::default() };
    let present = impact_with(cluster, rings, &[]);
    let cost = if fails(present) { None } else { simulate(&upgrade) };
    let Some(cost) = cost else {
        let (answer, detail, outlook) = if fails(present) {
            (
                "requests fail before it begins",
                format!("Even without a restart, {}.", describe_impact(present)),
                Outlook::Broken,
            )
        } else {
            ("the cost is unknown", "The simulator can’t run this cluster.".to_owned(), Outlook::Breaks)
        };
        return Line { answer: answer.into(), detail, outlook, fault };
    };
    fault.lasts = GoDuration(cost.lasts);
    fault.opens_after = cost.first_failure.map_or(fault.opens_after, GoDuration);
    let batch = first_batch(cluster, &upgrade.from);
    let impact = impact_with(cluster, rings, &batch);
    if cost.is_stuck {
        let reason = if cluster.lost().is_empty() {
            "With these settings".to_owned()
        } else {
            format!("While {}", cluster.describe_lost())
        };
        let failures = match cost.first_failure {
            Some(_) if fails(impact) => format!(" During that restart, {}.", describe_impact(impact)),
            _ => String::new(),
        };
        return Line {
            answer: format!("it gets stuck after {} of {} pods", batch.len(), cluster.ingesters.len()),
            detail: format!("{reason}, a restarted pod doesn’t become Ready.{failures}"),
            outlook: Outlook::Breaks,
            fault,
        };
    }
    // An ingester that has left the ring isn't asked, so queries succeed without its logs.
    let unregisters =
        cluster.settings.options.lifecycler.unregister_on_shutdown && cluster.ingesters.len() > batch.len();
    let missing_share =
        if unregisters { rings.share_stored_only_on(|name| batch.contains(&name)) } else { 0.0 };
    let share = if impact.unwritable_share > 0.0 { impact.unwritable_share } else { cost.unwritable_share };
    let failures = describe_failures(&cost, share, missing_share);
    let mut detail = describe_pace(&upgrade.from);
    let duration = describe_estimate(cost.lasts);
    let Some(answer) = failures else {
        if !cost.queries_are_slow.is_zero() {
            detail += &format!(" Queries are slow for {}.", describe_estimate(cost.queries_are_slow));
        }
        return Line {
            answer: format!("no request fails, and it takes about {duration}"),
            detail,
            outlook: Outlook::Holds,
            fault,
        };
    };
    detail += &format!(" That takes about {duration}.");
    if has_sets && strategy == Strategy::Rolling && is_safe_zone_after_zone(cluster, rings) {
        detail += " Zone after zone, as the rollout operator does it, no request fails.";
    }
    Line { answer, detail, outlook: Outlook::Breaks, fault }
}

fn is_safe_zone_after_zone(cluster: &RealCluster, rings: &Rings) -> bool {
    let upgrade = Upgrade::restart(cluster.to_cluster(Strategy::OPERATOR_DEFAULT));
    let batch = first_batch(cluster, &upgrade.from);
    !fails(impact_with(cluster, rings, &batch))
        && simulate(&upgrade).is_some_and(|cost| !cost.is_stuck && cost.first_failure.is_none())
}

/// For example, `queries fail for 50 seconds, and all pushes for 70 seconds`. `None` if nothing fails.
fn describe_failures(cost: &Cost, unwritable_share: f64, missing_share: f64) -> Option<String> {
    let time = |duration: Duration| (!duration.is_zero()).then(|| describe_estimate(duration));
    let pushes = describe_pushes(unwritable_share);
    let failures = match (time(cost.queries_fail), time(cost.pushes_fail)) {
        (Some(queries), Some(time)) => Some(format!("queries fail for {queries}, and {pushes} for {time}")),
        (Some(queries), None) => Some(format!("queries fail for {queries}")),
        (None, Some(time)) => Some(format!("{pushes} fail for {time}")),
        (None, None) => None,
    };
    let missing = (missing_share > 0.0)
        .then(|| format!("queries miss recent logs of {} at a time", describe_streams(missing_share)));
    match (failures, missing) {
        (Some(failures), Some(missing)) => Some(format!("{failures}; {missing}")),
        (failures, missing) => failures.or(missing),
    }
}

/// Rounds a time, so that it doesn't look more exact than it is.
fn describe_estimate(time: Duration) -> String {
    match time.as_secs() {
        seconds @ ..10 => plural(seconds.max(1), "second"),
        seconds @ 10..100 => plural((seconds + 2) / 5 * 5, "second"),
        100..=120 => "2 minutes".into(),
        _ => DurationStyle::Words.format(time),
    }
}

/// `None` if the simulator rejects the cluster.
fn simulate(upgrade: &Upgrade) -> Option<Cost> {
    let run = upgrade.estimate(1).ok()?;
    let outcome = &run.outcome;
    let first_gap = run.first_tries.failing.first();
    let push_failures = outcome.failing.iter().filter(|period| period.what == RequestKind::Pushes);
    Some(Cost {
        is_stuck: !outcome.finished,
        lasts: outcome.lasts,
        pushes_fail: outcome.failure_duration(RequestKind::Pushes),
        queries_fail: outcome.failure_duration(RequestKind::Queries),
        queries_are_slow: run.slow_queries(),
        unwritable_share: push_failures.map(|period| period.share).fold(0.0, f64::max),
        first_failure: first_gap.map(|period| period.from + OPENS_AFTER.0.min((period.to - period.from) / 2)),
    })
}

/// The available pods that stop first.
fn first_batch<'a>(real: &'a RealCluster, cluster: &Cluster) -> Vec<&'a str> {
    let groups = by_group(&real.ingesters).into_values();
    let mut available =
        groups.map(|pods| pods.into_iter().filter(|pod| !pod.is_lost()).map(|pod| &*pod.name));
    match cluster.strategy {
        Some(Strategy::Rolling) => available.filter_map(|mut pods| pods.next_back()).collect(),
        _ => available.next().into_iter().flatten().take(cluster.batch_size()).collect(),
    }
}

fn describe_pace(cluster: &Cluster) -> String {
    match (cluster.strategy, cluster.ingester_sets().count()) {
        _ if cluster.ingester_names().len() == 1 => "No other ingester takes over.".into(),
        (Some(Strategy::Rolling), 1) => "1 pod restarts at a time, and the next when it is Ready.".into(),
        (Some(Strategy::Rolling), sets) => {
            format!("Kubernetes restarts 1 pod in each of {sets} StatefulSets at once.")
        }
        _ => format!(
            "The rollout operator restarts zone after zone, {} at a time.",
            plural(cluster.batch_size() as u64, "pod")
        ),
    }
}
