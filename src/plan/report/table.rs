//! Builds the plan's table: each property of the cluster before and after the change, with the line of the
//! file that determines it.

use std::time::Duration;

use ringside_engine::internal::format_whole_percent;
use serde::Serialize;

use super::format::describe_share;
use super::side_effects::describe_gaps;
use crate::base::time::DurationStyle;
use crate::doctor::config::EffectiveValue;
use crate::plan::comparison::ClusterComparison;
use crate::plan::deployment::{
    DEFAULT_ORIGIN, DeployedCluster, HEARTBEAT_PERIOD_KEY, HEARTBEAT_TIMEOUT_KEY, REPLICATION_FACTOR_KEY,
    ZONE_AWARENESS_KEY, describe_origin,
};
use crate::plan::example_runs;
use crate::plan::rollout::{RolloutStrategy, service_gaps};
use crate::plan::tolerance::{LoadChange, LossImpact, Rings};
use crate::sim::experiment::rolling_update::RequestKind;

/// A row of the plan's table.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct PlanRow {
    /// The row's stable identifier, such as `lose_pushes`.
    pub key: &'static str,
    /// The row's label.
    pub what: &'static str,
    /// The value before the change.
    pub now: Option<String>,
    /// The value after the change.
    pub after: Option<String>,
    pub is_worse: bool,
    /// The line of the new file that decides the value, if there is one.
    pub line: Option<usize>,
    /// The cause of the value: the setting on `line`, or the default that applies.
    pub because: String,
    /// The query string of a link to a simulation that demonstrates the row's value.
    pub watch: Option<String>,
}

/// The value of the row `moved` if all logs stay with their ingesters.
const NOTHING_MOVES: &str = "none";

// `PlanRow` was released with only public fields, so it can't get one for these two facts.
impl PlanRow {
    /// Whether the row's value comes from a default.
    pub(super) fn is_from_default(&self) -> bool {
        self.because.ends_with(DEFAULT_ORIGIN)
    }

    /// Whether the change leaves this property as it is.
    pub(crate) fn is_unchanged(&self) -> bool {
        let nothing_moves = self.key == "moved" && self.after.as_deref() == Some(NOTHING_MOVES);
        !self.is_worse && (self.now == self.after || self.after.is_none() || nothing_moves)
    }
}

/// A sort key for fault tolerances: the more losses are tolerated, the higher the rank.
pub(crate) fn tolerance_rank(tolerance: Option<usize>, cluster: &DeployedCluster) -> usize {
    match tolerance {
        None => 0,
        Some(0) => 1,
        // Tolerating a zone ranks above tolerating an ingester.
        Some(count) => 2 * count + usize::from(cluster.is_zoned()),
    }
}

fn format_tolerance(tolerance: Option<usize>, cluster: &DeployedCluster, request_kind: &str) -> String {
    match tolerance {
        None => format!("none: {request_kind} fail"),
        Some(0) => "none".to_owned(),
        Some(1) if cluster.is_zoned() => "a whole zone".to_owned(),
        Some(zone_count) if cluster.is_zoned() => format!("{zone_count} zones"),
        Some(ingester_count) => ingester_count.to_string(),
    }
}

/// Describes which requests fail, such as `all queries, half of the streams`. Returns `None` if none fail.
pub(crate) fn describe_loss(LossImpact { unwritable_share, queries_fail }: LossImpact) -> Option<String> {
    let queries_text = queries_fail.then(|| "all queries".to_owned());
    let parts: Vec<_> = queries_text
        .into_iter()
        .chain((unwritable_share > 0.0).then(|| describe_share(unwritable_share, "streams")))
        .collect();
    (!parts.is_empty()).then(|| parts.join(", "))
}

/// The impact of losing one zone, or `None` if the file doesn't specify where pods run.
pub(crate) fn zone_loss_impact(rings: &Rings, cluster: &DeployedCluster) -> Option<LossImpact> {
    let zone = cluster.stateful_sets().flat_map(|set| &set.zones).next().filter(|_| cluster.is_zoned())?;
    Some(rings.impact_of_losing(|_, member_zone| member_zone == zone))
}

/// Builds all rows of the table, in a fixed order.
pub(crate) fn build_rows(comparison: &ClusterComparison) -> Vec<PlanRow> {
    let mut rows = tolerance_rows(comparison);
    rows.extend(rollout_rows(comparison));
    rows.extend(load_rows(comparison));
    rows.push(detection_time_row(comparison));
    rows
}

fn new_row(
    key: &'static str,
    label: &'static str,
    values: (Option<String>, Option<String>),
    cause: Option<&EffectiveValue>,
) -> PlanRow {
    let (line, cause_text) = cause.map(describe_origin).unwrap_or_default();
    let (before, after) = values;
    PlanRow { key, what: label, now: before, after, is_worse: false, line, because: cause_text, watch: None }
}

/// A suffix for failures that are caused by the stale entries of removed ingesters.
const UNTIL_FORGOTTEN_SUFFIX: &str = " until you forget the removed ingesters";

fn tolerance_rows(comparison: &ClusterComparison) -> Vec<PlanRow> {
    let (current, new) = (comparison.current(), &comparison.new);
    let cause = if new.heartbeats_always_expire() {
        new.effective_value(HEARTBEAT_TIMEOUT_KEY)
    } else {
        comparison.tolerance_setting()
    };
    let tolerance_row = |key, label, kind: RequestKind, tolerance_of: fn(&Rings) -> Option<usize>| {
        let (before, after) =
            (tolerance_of(&comparison.rings_before), tolerance_of(comparison.rings_right_after()));
        let describe_tolerance = |tolerance, rings: &Rings, cluster| {
            let requests = match (kind, rings.impact_of_losing(|_, _| false).unwritable_share) {
                (RequestKind::Pushes, 0.99..) => "pushes",
                (RequestKind::Pushes, _) => "some pushes",
                (RequestKind::Queries, _) => "queries",
            };
            format_tolerance(tolerance, cluster, requests)
        };
        let after_text = describe_tolerance(after, comparison.rings_right_after(), new);
        let suffix = if after.is_none() && comparison.rings_with_stale_entries.is_some() {
            UNTIL_FORGOTTEN_SUFFIX
        } else {
            ""
        };
        let before_text =
            comparison.old.as_ref().map(|old| describe_tolerance(before, &comparison.rings_before, old));
        let values = (before_text, Some(after_text + suffix));
        let is_worse = tolerance_rank(after, new) < tolerance_rank(before, current);
        let simulator_link = after.and_then(|tolerated| example_runs::loss_link(new, tolerated + 1));
        PlanRow { is_worse, watch: simulator_link, ..new_row(key, label, values, cause) }
    };
    let describe_zone_loss = |rings: &Rings, cluster: &DeployedCluster| match zone_loss_impact(rings, cluster)
    {
        Some(loss) => describe_loss(loss).unwrap_or_else(|| "nothing".to_owned()),
        None => "depends on where pods run".to_owned(),
    };
    let survives_zone_loss = |rings: &Rings, cluster: &DeployedCluster| {
        zone_loss_impact(rings, cluster).is_some_and(|loss| describe_loss(loss).is_none())
    };
    let values = (
        comparison.old.as_ref().map(|old| describe_zone_loss(&comparison.rings_before, old)),
        Some(describe_zone_loss(comparison.rings_right_after(), new)),
    );
    let is_worse = survives_zone_loss(&comparison.rings_before, current)
        && !survives_zone_loss(comparison.rings_right_after(), new);
    vec![
        tolerance_row(
            "lose_pushes",
            "Ingesters you may lose for pushes",
            RequestKind::Pushes,
            Rings::push_tolerance,
        ),
        tolerance_row(
            "lose_queries",
            "Ingesters you may lose for queries",
            RequestKind::Queries,
            Rings::query_tolerance,
        ),
        PlanRow {
            is_worse,
            watch: new.is_zoned().then(|| example_runs::loss_link(new, 1)).flatten(),
            ..new_row("lose_zone", "What a lost zone breaks", values, cause)
        },
    ]
}

/// The value of the new file that decides how the ingesters restart.
fn rollout_cause(comparison: &ClusterComparison) -> Option<&EffectiveValue> {
    match comparison.upgrade.strategy {
        RolloutStrategy::NoRestart
            if comparison.upgrade.ingester_counts.0 != comparison.upgrade.ingester_counts.1 =>
        {
            comparison.first_changed_value(&[comparison.replicas_key()])
        }
        RolloutStrategy::NoRestart => None,
        RolloutStrategy::Replaced => comparison.first_changed_value(&[ZONE_AWARENESS_KEY, "deploymentMode"]),
        strategy => {
            let rollout = comparison.new.rollout_settings()?;
            let is_due_to_operator = strategy == RolloutStrategy::Rolling
                && comparison.new.has_stateful_set_per_zone()
                && rollout.operator.is_explicit();
            let cause = if is_due_to_operator { &rollout.operator } else { &rollout.strategy };
            (!cause.key.is_empty()).then_some(cause)
        }
    }
}

fn rollout_rows(comparison: &ClusterComparison) -> Vec<PlanRow> {
    let cause = rollout_cause(comparison);
    let simulation = comparison.simulation.as_ref();
    let duration_text = match comparison.upgrade.strategy {
        RolloutStrategy::Manual => Some("until you delete the pods".to_owned()),
        _ => simulation.map(|run| {
            let run_duration = DurationStyle::Short.format(run.outcome.lasts);
            if run.outcome.finished { run_duration } else { format!("not done after {run_duration}") }
        }),
    };
    let failures = describe_rollout_failures(comparison);
    let is_worse = !failures.is_empty();
    let failure_text =
        if is_worse { Some(failures.join("; ")) } else { simulation.map(|_| "nothing".to_owned()) };
    let simulator_link = simulation.and_then(|run| run.simulator_link.clone());
    let is_stuck = simulation.is_some_and(|run| !run.outcome.finished);
    vec![
        PlanRow {
            is_worse: is_stuck,
            watch: simulator_link.clone(),
            ..new_row("rollout", "Duration of the rollout", (None, duration_text), cause)
        },
        PlanRow {
            is_worse,
            watch: simulator_link,
            ..new_row("failing", "Failing during the rollout", (None, failure_text), cause)
        },
    ]
}

/// A phrase for each kind of request that fails during the rollout, in the ring or before it.
fn describe_rollout_failures(comparison: &ClusterComparison) -> Vec<String> {
    let mut failures = Vec::new();
    match (comparison.upgrade.strategy, &comparison.simulation) {
        (RolloutStrategy::Replaced, _) if comparison.rings_after.push_tolerance().is_none() => {
            failures.push("all pushes, from then on".to_owned());
        }
        (RolloutStrategy::Replaced, _) => failures.push("pushes, until the new ingesters run".to_owned()),
        (_, Some(run)) => {
            for (kind, noun) in [(RequestKind::Queries, "queries"), (RequestKind::Pushes, "streams")] {
                let share = peak_failure_share(comparison, kind);
                let duration = Duration::from_secs(run.outcome.failure_duration(kind).as_secs());
                if share > 0.0 {
                    failures.push(format!(
                        "{}: {}",
                        DurationStyle::Short.format(duration),
                        describe_share(share, noun)
                    ));
                }
            }
            if failures.is_empty() {
                let loss = initial_loss_impact(comparison).and_then(describe_loss);
                failures.extend(loss.map(|loss| format!("at the start: {loss}")));
            }
        }
        (_, None) => {
            let rings = comparison.rings_with_stale_entries.as_ref();
            let loss = rings.and_then(|rings| describe_loss(rings.impact_of_losing(|_, _| false)));
            failures.extend(loss.map(|loss| loss + UNTIL_FORGOTTEN_SUFFIX));
        }
    }
    failures.extend(describe_gaps(&service_gaps::find_gaps(comparison), DurationStyle::Short));
    failures
}

/// The peak share of this kind of request that fails during the simulated upgrade.
pub(crate) fn peak_failure_share(comparison: &ClusterComparison, kind: RequestKind) -> f64 {
    let all_periods = comparison.simulation.iter().flat_map(|run| &run.outcome.failing);
    let periods = all_periods.filter(|period| period.what == kind);
    let peak = periods.map(|period| period.share).fold(0.0, f64::max);
    let exact_impact = comparison.worst_impact_during_upgrade(&comparison.new);
    match kind {
        // Some requests still succeed in the first and the last second of an outage.
        _ if peak > 0.9 => 1.0,
        RequestKind::Queries if exact_impact.queries_fail && peak > 0.5 => 1.0,
        // The simulation only samples some streams, so prefer the exact share.
        RequestKind::Pushes if peak > 0.0 && exact_impact.unwritable_share > 0.0 => {
            exact_impact.unwritable_share
        }
        _ => peak,
    }
}

/// The impact of the rollout's first restarts, while distributors and queriers still use the old replication
/// factor or zone awareness. Returns `None` unless requests fail with the old settings and succeed with the
/// new ones.
pub(crate) fn initial_loss_impact(comparison: &ClusterComparison) -> Option<LossImpact> {
    let (old, new) = (comparison.old.as_ref()?, &comparison.new);
    let is_changed =
        comparison.is_changed(REPLICATION_FACTOR_KEY) || comparison.is_changed(ZONE_AWARENESS_KEY);
    let restarts_pods = comparison.upgrade.restarts_pods();
    let loss = Some(comparison.worst_impact_during_upgrade(old))
        .filter(|loss| restarts_pods && is_changed && describe_loss(*loss).is_some())?;
    describe_loss(comparison.worst_impact_during_upgrade(new)).is_none().then_some(loss)
}

fn load_rows(comparison: &ClusterComparison) -> Vec<PlanRow> {
    let LoadChange { busiest: [load_before, load_after], moved_copies: moved_share, .. } =
        comparison.load_change();
    let format_load = |share: f64| match comparison.settings.number("megabytes") {
        Some(megabytes) => format!("{:.1}\u{202f}MB/s", megabytes * share),
        None => format!("copies of {} of logs", format_whole_percent(share * 100.0)),
    };
    let cause = comparison.first_changed_value(&[comparison.replicas_key(), REPLICATION_FACTOR_KEY]);
    let nothing_moves = comparison.old.is_none() || moved_share < 0.005;
    let moved_text =
        if nothing_moves { NOTHING_MOVES.to_owned() } else { format_whole_percent(moved_share * 100.0) };
    let load_before_text = comparison.old.as_ref().map(|_| format_load(load_before));
    let mut moved_row =
        new_row("moved", "New logs that go to other ingesters", (None, Some(moved_text)), cause);
    if !nothing_moves
        && comparison.regenerates_tokens
        && comparison.upgrade.ingester_counts.0 == comparison.upgrade.ingester_counts.1
    {
        (moved_row.line, moved_row.because) = (None, "new tokens after the restart".to_owned());
    }
    vec![
        moved_row,
        PlanRow {
            is_worse: load_after > load_before * LOAD_WARNING_FACTOR,
            ..new_row(
                "load",
                "Load on the busiest ingester",
                (load_before_text, Some(format_load(load_after))),
                cause,
            )
        },
    ]
}

/// A load increase above this factor gets a warning. Random tokens alone cause differences of about 10 %.
pub(crate) const LOAD_WARNING_FACTOR: f64 = 1.25;

/// How long an ingester may hang before it is marked as UNHEALTHY, if that is shorter than two heartbeat
/// periods. Returns `None` otherwise.
pub(crate) fn tolerated_pause_if_short(cluster: &DeployedCluster) -> Option<Duration> {
    let period = cluster.options.lifecycler.heartbeat_period.0;
    tolerated_pause(cluster).filter(|pause| *pause < period * 2)
}

/// How long an ingester may hang before the others mark it as UNHEALTHY.
pub(crate) fn tolerated_pause(cluster: &DeployedCluster) -> Option<Duration> {
    let duration_of = |key| cluster.report.value(key)?.as_duration();
    let (period, timeout) = (duration_of(HEARTBEAT_PERIOD_KEY)?, duration_of(HEARTBEAT_TIMEOUT_KEY)?);
    (!period.is_zero()).then(|| timeout.saturating_sub(period))
}

fn detection_time_row(comparison: &ClusterComparison) -> PlanRow {
    let format_timeout = |cluster: &DeployedCluster| {
        let timeout = cluster.options.lifecycler.heartbeat_timeout.0.as_secs();
        DurationStyle::Short.format(Duration::from_secs(timeout))
    };
    let (current, new) = (comparison.current(), &comparison.new);
    let is_worse = tolerated_pause_if_short(new).is_some() && tolerated_pause_if_short(current).is_none();
    let values = (comparison.old.as_ref().map(format_timeout), Some(format_timeout(new)));
    let timeout = new.options.lifecycler.heartbeat_timeout.0;
    PlanRow {
        is_worse,
        watch: example_runs::detection_link(new, timeout),
        ..new_row(
            "noticed",
            "A dead ingester is noticed after",
            values,
            new.effective_value(HEARTBEAT_TIMEOUT_KEY),
        )
    }
}
