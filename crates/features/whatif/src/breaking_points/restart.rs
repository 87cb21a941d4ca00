//! The line about a restart of all ingesters.

use std::time::Duration;

use ringside_change::cluster::Cluster;
use ringside_change::harm::Harm;
use ringside_change::outcome::EventOutcome;
use ringside_change::tolerance::Rings;
use ringside_change::upgrade::Upgrade;
use ringside_change::words::describe_standstill;
use ringside_cluster::facts::{Judgement, LineHarm, Reason};
use ringside_cluster::shape::Strategy;
use ringside_engine::base::text::{capitalize, join_sentences, plural};
use ringside_engine::base::time::DurationStyle;
use ringside_engine::sim::GoDuration;
use ringside_simulator::setup::from_ring::by_group;

use super::cluster::RealCluster;
use super::line::{
    Fault, Line, OPENS_AFTER, Outlook, describe_impact, describe_pushes, describe_streams, fails,
};
use super::losses::impact_with;

/// What a rollout costs the whole cluster.
struct Cost {
    harm: Harm,
    outcome: EventOutcome,
    lasts: Duration,
    /// For how long queries only succeed because the query frontend retries them.
    queries_are_slow: Duration,
    /// A moment early in the first failure, since the first restart.
    first_failure: Option<Duration>,
}

/// Lost logs matter more than failed requests, so they take the answer's place.
pub(super) fn restart_all(cluster: &RealCluster, rings: &Rings) -> Line {
    let line = judge_requests(cluster, rings);
    let with_loss = |answer: &str, reason: &str| Line {
        answer: answer.into(),
        detail: format!("{reason} {}. {}", capitalize(&line.answer), line.detail),
        outlook: Outlook::Breaks,
        fault: line.fault.clone(),
    };
    let with_note = |note: &str| Line { detail: format!("{} {note}", line.detail), ..line.clone() };
    match (&cluster.restart_lines, cluster.facts.has_own_strategy()) {
        _ if line.outlook == Outlook::Broken => line,
        (Judgement::Known(LineHarm::AllLost), _) => {
            with_loss("all stored logs are lost", "The chunks are in a folder that is deleted with the pod.")
        }
        (Judgement::Known(LineHarm::UnflushedLost), _) => with_loss(
            "all unflushed logs are lost",
            "No WAL outlives its pod, and the ingesters stop before they have flushed.",
        ),
        (Judgement::Depends { reason: Reason::NotInFiles, .. }, _) => {
            with_note("Logs can be lost if the ingesters have no volumes, which only Helm values show.")
        }
        (Judgement::Depends { best, worst, reason }, _) => with_loss(
            if worst.is_loss() { "logs may be lost" } else { "logs may be hidden" },
            &format!(
                "At best, a restart {}. At worst, it {}: {reason}.",
                best.predicate(),
                worst.predicate()
            ),
        ),
        (Judgement::AsRead(harm), _) => with_loss(
            "it depends on values that weren’t read",
            &format!("If they change nothing, a restart {}.", harm.predicate()),
        ),
        (_, true) => with_loss(
            "the cost is unknown",
            "It depends on your update strategy, which Ringside can’t evaluate. The rest assumes a plain rolling update.",
        ),
        (Judgement::Known(LineHarm::None), false) => line,
        _ if line.outlook == Outlook::Holds => with_loss(
            "queries lack recent logs for minutes",
            "No WAL outlives its pod, so logs are lost unless the flush on shutdown works.",
        ),
        _ => with_note("No WAL outlives its pod, so logs are lost unless the flush on shutdown works."),
    }
}

fn judge_requests(cluster: &RealCluster, rings: &Rings) -> Line {
    let has_sets = by_group(&cluster.ingesters).len() > 1;
    let strategy = if has_sets { cluster.strategy().unwrap_or(Strategy::Rolling) } else { Strategy::Rolling };
    let upgrade = Upgrade::restart(cluster.to_cluster(strategy));
    let commands = upgrade.from.rollouts_to(&upgrade.to);
    let mut fault =
        Fault { title: "restarts".into(), commands, opens_after: OPENS_AFTER, ..Fault::default() };
    let present = impact_with(cluster, rings, &[]);
    let cost = if fails(present) { None } else { simulate(cluster, &upgrade) };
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
    if cost.harm.is_incomplete {
        let reason = if cluster.lost().is_empty() {
            "With these settings".to_owned()
        } else {
            format!("While {}", cluster.describe_lost())
        };
        let failures = match cost.first_failure {
            Some(_) if fails(impact) => format!(" During that restart, {}.", describe_impact(impact)),
            _ => String::new(),
        };
        let cause = describe_standstill(cost.outcome, &upgrade.from.options);
        return Line {
            answer: format!("it gets stuck after {} of {} pods", batch.len(), cluster.ingesters.len()),
            detail: join_sentences([
                &*format!("{reason}, a restarted pod doesn’t become Ready.{failures}"),
                &cause,
            ]),
            outlook: Outlook::Breaks,
            fault,
        };
    }
    // An ingester that has left the ring isn't asked, so queries succeed without its logs.
    let unregisters =
        cluster.options().lifecycler.unregister_on_shutdown && cluster.ingesters.len() > batch.len();
    let missing_share =
        if unregisters { rings.share_stored_only_on(|name| batch.contains(&name)) } else { 0.0 };
    let share =
        if impact.unwritable_share > 0.0 { impact.unwritable_share } else { cost.harm.unwritable_share };
    let failures = describe_failures(&cost, share, missing_share);
    let mut detail = if cluster.shape().is_updated_by_hand {
        "An upgrade restarts none, so this assumes that you delete 1 pod at a time.".to_owned()
    } else {
        describe_pace(&upgrade.from)
    };
    if let Some(part) = cost.outcome.unsimulated {
        detail = part.explain().to_owned();
    }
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
        && simulate(cluster, &upgrade)
            .is_some_and(|cost| !cost.harm.is_incomplete && cost.first_failure.is_none())
}

/// For example, `queries fail for 50 seconds, and all pushes for 70 seconds`. `None` if nothing fails.
fn describe_failures(cost: &Cost, unwritable_share: f64, missing_share: f64) -> Option<String> {
    let time = |duration: Duration| (!duration.is_zero()).then(|| describe_estimate(duration));
    let pushes = describe_pushes(unwritable_share);
    let failures = match (time(cost.harm.queries_fail), time(cost.harm.pushes_fail)) {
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
fn simulate(cluster: &RealCluster, upgrade: &Upgrade) -> Option<Cost> {
    let (harm, run) = upgrade.judge(cluster.restart_lines.worst()).ok()?;
    let first_gap = run.first_tries.failing.first();
    Some(Cost {
        harm,
        outcome: run.judge(),
        lasts: run.outcome.lasts,
        queries_are_slow: run.slow_queries(),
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
