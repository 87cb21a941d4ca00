//! The line about a restart of all ingesters.
//!
//! All batches of a rollout behave alike, so it is simulated with a few ingesters of each zone, and its times
//! are scaled to the whole cluster. The shares of streams come from the whole ring.

use std::collections::BTreeMap;
use std::time::Duration;

use ringside_engine::internal::{DEFAULT_TRIES, RetriedRollout};

use super::cluster::RealCluster;
use super::line::{
    Fault, Line, OPENS_AFTER, Outlook, describe_impact, describe_pushes, describe_streams, fails,
};
use super::losses::impact_with;
use super::settings::Strategy;
use crate::base::text::plural;
use crate::base::time::DurationStyle;
use crate::plan::tolerance::Rings;
use crate::sim::experiment::rolling_update::{RequestKind, RolloutRun};
use crate::sim::{Command, GoDuration};
use crate::simulator::setup::from_ring::{RealIngester, by_group};

/// A batch that takes this much longer than its configured waits counts as stuck.
const PATIENCE: Duration = Duration::from_secs(240);
/// The sample has pods of at most this many zones, unless the replication factor needs more.
const MAX_SAMPLED_ZONES: usize = 9;

/// A restart of these ingesters.
#[derive(Clone, Copy)]
pub(crate) struct Rollout<'a> {
    pub(crate) ingesters: &'a [RealIngester],
    pub(crate) strategy: Strategy,
}

/// What a rollout costs the whole cluster.
pub(crate) struct Cost {
    pub(crate) is_stuck: bool,
    pub(crate) lasts: Duration,
    pub(crate) pushes_fail: Duration,
    pub(crate) queries_fail: Duration,
    /// For how long queries only succeed because the query frontend retries them.
    queries_are_slow: Duration,
    /// The largest share of streams that couldn't be written in the sample.
    unwritable_share: f64,
    /// A moment early in the first failure, since the first restart.
    first_failure: Option<Duration>,
}

pub(super) fn restart_all(cluster: &RealCluster, rings: &Rings) -> Line {
    let has_sets = by_group(&cluster.ingesters).len() > 1;
    let strategy = cluster.settings.strategy.filter(|_| has_sets).unwrap_or(Strategy::Rolling);
    let rollout = Rollout { ingesters: &cluster.ingesters, strategy };
    let mut fault = rollout.fault();
    let present = impact_with(cluster, rings, &[]);
    let cost = if fails(present) { None } else { simulate(cluster, strategy) };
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
    let batch = rollout.first_batch();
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
    let mut detail = rollout.describe_pace();
    let duration = describe_estimate(cost.lasts);
    let Some(answer) = failures else {
        if !cost.queries_are_slow.is_zero() {
            detail += &format!(" Queries are slow for {}.", describe_estimate(cost.queries_are_slow));
        }
        detail += " Without disks, recent logs can be lost.";
        return Line {
            answer: format!("nothing fails, and it takes about {duration}"),
            detail,
            outlook: Outlook::Holds,
            fault,
        };
    };
    detail += &format!(" That takes about {duration}.");
    if has_sets && strategy == Strategy::Rolling && is_safe_zone_after_zone(cluster, rings) {
        detail += " Zone after zone, as the rollout operator does it, nothing fails.";
    }
    Line { answer, detail, outlook: Outlook::Breaks, fault }
}

fn is_safe_zone_after_zone(cluster: &RealCluster, rings: &Rings) -> bool {
    let strategy = Strategy::OPERATOR_DEFAULT;
    let batch = Rollout { ingesters: &cluster.ingesters, strategy }.first_batch();
    !fails(impact_with(cluster, rings, &batch))
        && simulate(cluster, strategy).is_some_and(|cost| !cost.is_stuck && cost.first_failure.is_none())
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
pub(crate) fn simulate(cluster: &RealCluster, strategy: Strategy) -> Option<Cost> {
    let sample = RealCluster { ingesters: sample_ingesters(cluster), settings: cluster.settings.clone() };
    let sampled_rollout = Rollout { ingesters: &sample.ingesters, strategy };
    let sampled_batches = sampled_rollout.batches().len() as u32;
    let batches = Rollout { ingesters: &cluster.ingesters, strategy }.batches().len() as u32;
    let lifecycler = &cluster.settings.options.lifecycler;
    let waits = [
        lifecycler.final_sleep,
        lifecycler.join_after,
        lifecycler.observe_period,
        lifecycler.min_ready_duration,
    ];
    let batch_limit = waits.iter().fold(PATIENCE, |sum, wait| sum + wait.0.min(Duration::from_secs(3_600)));

    let mut run = RolloutRun::new(sample.scenario(&sampled_rollout.fault()).scenario);
    // The measurement begins with the first stop, which may be that of a lost ingester.
    let step_times = || run.scenario.steps.iter().map(|step| step.at.0);
    let wait = step_times().max()? - step_times().min()?;
    run.limit = wait + batch_limit * sampled_batches;
    // The query frontend of a single process stops with it.
    let tries = if cluster.ingesters.len() > 1 { DEFAULT_TRIES } else { 1 };
    let mut retried = RetriedRollout::run(&run, 1, tries).ok()?;
    for outcome in [&mut retried.outcome, &mut retried.first_tries] {
        outcome.failing.retain(|period| period.to > wait);
    }
    let first_failure =
        retried.first_tries.failing.first().map(|period| {
            (period.from + OPENS_AFTER.0.min((period.to - period.from) / 2)).saturating_sub(wait)
        });
    let slow = retried.slow_queries();
    let outcome = retried.outcome;
    let scale = |time: Duration| time * batches / sampled_batches;
    let push_failures = outcome.failing.iter().filter(|period| period.what == RequestKind::Pushes);
    Some(Cost {
        is_stuck: !outcome.finished,
        lasts: scale(outcome.lasts.saturating_sub(wait)),
        pushes_fail: scale(outcome.failure_duration(RequestKind::Pushes)),
        queries_fail: scale(outcome.failure_duration(RequestKind::Queries)),
        queries_are_slow: scale(slow),
        unwritable_share: push_failures.map(|period| period.share).fold(0.0, f64::max),
        first_failure,
    })
}

/// A few ingesters of each StatefulSet and zone. With fewer than the replication factor and a spare, a
/// restart would fail requests that it doesn't fail in the whole cluster.
fn sample_ingesters(cluster: &RealCluster) -> Vec<RealIngester> {
    let mut cells = BTreeMap::<_, Vec<_>>::new();
    for ingester in &cluster.ingesters {
        cells.entry((&ingester.group, &ingester.zone)).or_default().push(ingester);
    }
    let needed = cluster.settings.options.replication_factor.max(3) + 1;
    let per_cell = needed.div_ceil(cells.len()).max(2);
    let mut cells: Vec<_> = cells.into_values().collect();
    cells.sort_by_key(|cell| !cell.iter().any(|ingester| ingester.is_lost));
    let pick = |cell: Vec<&RealIngester>| {
        let (lost, available): (Vec<_>, Vec<_>) = cell.into_iter().partition(|ingester| ingester.is_lost);
        lost.into_iter().take(needed).chain(available.into_iter().take(per_cell)).cloned().collect::<Vec<_>>()
    };
    cells.into_iter().take(needed.max(MAX_SAMPLED_ZONES)).flat_map(pick).collect()
}

impl<'a> Rollout<'a> {
    /// How many pods of a StatefulSet restart together.
    fn batch_size(self) -> usize {
        match self.strategy {
            Strategy::Rolling => 1,
            Strategy::ZoneAfterZone { percent } => {
                let largest = by_group(self.ingesters).values().map(Vec::len).max().unwrap_or(0);
                (largest * percent.min(100)).div_ceil(100).max(1)
            }
        }
    }

    /// The pods that restart together, in their order.
    pub(crate) fn batches(self) -> Vec<Vec<&'a RealIngester>> {
        let groups: Vec<_> = by_group(self.ingesters).into_values().collect();
        if self.strategy != Strategy::Rolling {
            return groups
                .iter()
                .flat_map(|pods| pods.chunks(self.batch_size()).map(<[_]>::to_vec))
                .collect();
        }
        let nth_last =
            |index| groups.iter().filter_map(|pods| pods.iter().nth_back(index).copied()).collect();
        (0..groups.iter().map(Vec::len).max().unwrap_or(1)).map(nth_last).collect()
    }

    /// The available pods that stop first.
    fn first_batch(self) -> Vec<&'a str> {
        let groups = by_group(self.ingesters).into_values();
        let mut available =
            groups.map(|pods| pods.into_iter().filter(|pod| !pod.is_lost).map(|pod| &*pod.name));
        match self.strategy {
            Strategy::Rolling => available.filter_map(|mut pods| pods.next_back()).collect(),
            Strategy::ZoneAfterZone { .. } => {
                available.next().into_iter().flatten().take(self.batch_size()).collect()
            }
        }
    }

    pub(crate) fn fault(self) -> Fault {
        let groups = by_group(self.ingesters).into_keys().map(str::to_owned);
        let commands = match self.strategy {
            Strategy::Rolling => groups.map(|group| Command::Rollout { group }).collect(),
            Strategy::ZoneAfterZone { .. } => {
                vec![Command::OperatorRollout {
                    groups: groups.collect(),
                    max_unavailable: Some(self.batch_size()),
                }]
            }
        };
        Fault { title: "restarts".into(), commands, opens_after: OPENS_AFTER, ..Fault::default() }
    }

    fn describe_pace(self) -> String {
        match (self.strategy, by_group(self.ingesters).len()) {
            _ if self.ingesters.len() == 1 => "No other ingester takes over.".into(),
            (Strategy::Rolling, 1) => "1 pod restarts at a time, and the next when it is Ready.".into(),
            (Strategy::Rolling, sets) => {
                format!("Kubernetes restarts 1 pod in each of {sets} StatefulSets at once.")
            }
            (Strategy::ZoneAfterZone { .. }, _) => format!(
                "The rollout operator restarts zone after zone, {} at a time.",
                plural(self.batch_size() as u64, "pod")
            ),
        }
    }
}
