//! Builds the plan's table: each property of the cluster before and after the change, with the line of the
//! file that determines it.

use std::time::Duration;

use serde::Serialize;

use super::format::describe_share;
use crate::base::text::format_whole_percent;
use crate::base::time::DurationStyle;
use crate::doctor::config::{ConfigValue, EffectiveValue};
use crate::plan::comparison::ClusterComparison;
use crate::plan::deployment::{
    DeployedCluster, HEARTBEAT_PERIOD_KEY, HEARTBEAT_TIMEOUT_KEY, REPLICATION_FACTOR_KEY, ZONE_AWARENESS_KEY,
    describe_origin,
};
use crate::plan::example_runs;
use crate::plan::rollout::RolloutStrategy;
use crate::plan::tolerance::{LossImpact, Rings};
use crate::sim::experiment::rolling_update::RequestKind;

/// A row of the plan's table.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct PlanRow {
    pub key: &'static str,
    /// The row's label.
    pub what: &'static str,
    /// The value before the change.
    pub now: Option<String>,
    pub after: Option<String>,
    pub is_worse: bool,
    /// The line of the new file that decides the value, if there is one.
    pub line: Option<usize>,
    /// The cause of the value: the setting on `line`, or the default that applies.
    pub because: String,
    /// The query string of a link to a simulation that demonstrates the row.
    pub watch: Option<String>,
}

impl PlanRow {
    /// The released struct can't gain a field for this, since programs may build it as a literal.
    pub(super) fn names_default(&self) -> bool {
        self.because.ends_with("default")
    }

    /// Whether the change leaves this property as it is.
    pub(crate) fn is_unchanged(&self) -> bool {
        let nothing_moves = self.key == "moved" && self.after.as_deref() == Some("none");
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

fn format_tolerance(spare: Option<usize>, cluster: &DeployedCluster, request_kind: &str) -> String {
    match spare {
        None => format!("none: {request_kind} fail"),
        Some(0) => "none".to_owned(),
        Some(1) if cluster.is_zoned() => "a whole zone".to_owned(),
        Some(zones) if cluster.is_zoned() => format!("{zones} zones"),
        Some(ingesters) => ingesters.to_string(),
    }
}

/// Describes what fails: `all queries, half of the streams`. `None` if nothing does.
pub(crate) fn describe_loss(LossImpact { unwritable_share, queries_fail }: LossImpact) -> Option<String> {
    let queries_text = queries_fail.then(|| "all queries".to_owned());
    let parts: Vec<_> = queries_text
        .into_iter()
        .chain((unwritable_share > 0.0).then(|| describe_share(unwritable_share, "streams")))
        .collect();
    (!parts.is_empty()).then(|| parts.join(", "))
}

/// What fails if a zone is lost; `None` if the file doesn't specify where pods run.
pub(crate) fn zone_loss_impact(ring: &Rings, cluster: &DeployedCluster) -> Option<LossImpact> {
    let zone = cluster.stateful_sets().flat_map(|set| &set.zones).next().filter(|_| cluster.is_zoned())?;
    Some(ring.impact_of_losing(|_, member_zone| member_zone == zone))
}

/// All rows, in a fixed order.
pub(crate) fn build_rows(comparison: &ClusterComparison) -> Vec<PlanRow> {
    let groups = [
        tolerance_rows(comparison),
        rollout_rows(comparison),
        load_rows(comparison),
        vec![detection_time_row(comparison)],
    ];
    groups.into_iter().flatten().collect()
}

fn new_row(
    key: &'static str,
    label: &'static str,
    values: (Option<String>, Option<String>),
    cause: Option<&EffectiveValue>,
) -> PlanRow {
    let (line, cause_text) = cause.map(describe_origin).unwrap_or_default();
    let (now, after) = values;
    PlanRow { key, what: label, now, after, is_worse: false, line, because: cause_text, watch: None }
}

/// A suffix for failures that are caused by the stale entries of removed ingesters.
const UNTIL_FORGOTTEN: &str = " until you forget the removed ingesters";

fn tolerance_rows(comparison: &ClusterComparison) -> Vec<PlanRow> {
    let (current, new) = (comparison.current(), &comparison.new);
    let cause = if new.heartbeats_always_expire() {
        new.get(HEARTBEAT_TIMEOUT_KEY)
    } else {
        comparison.tolerance_setting()
    };
    let tolerance_row = |key, label, request_kind: &str, count: fn(&Rings) -> Option<usize>| {
        let (before, after) = (count(&comparison.rings_before), count(comparison.rings_right_after()));
        let text = |count, ring: &Rings, cluster| match ring.impact_of_losing(|_, _| false).unwritable_share {
            0.99.. => format_tolerance(count, cluster, request_kind),
            _ if request_kind == "pushes" => format_tolerance(count, cluster, "some pushes"),
            _ => format_tolerance(count, cluster, request_kind),
        };
        let after_text = text(after, comparison.rings_right_after(), new);
        let suffix =
            if after.is_none() && comparison.with_stale_entries.is_some() { UNTIL_FORGOTTEN } else { "" };
        let before_text = comparison.old.as_ref().map(|old| text(before, &comparison.rings_before, old));
        let values = (before_text, Some(after_text + suffix));
        let is_worse = tolerance_rank(after, new) < tolerance_rank(before, current);
        let simulator_link = after.and_then(|tolerated| example_runs::loss_link(new, tolerated + 1));
        PlanRow { is_worse, watch: simulator_link, ..new_row(key, label, values, cause) }
    };
    let describe_zone_loss = |ring: &Rings, cluster: &DeployedCluster| match zone_loss_impact(ring, cluster) {
        Some(loss) => describe_loss(loss).unwrap_or_else(|| "nothing".to_owned()),
        None => "depends on where pods run".to_owned(),
    };
    let survives_zone_loss = |ring: &Rings, cluster: &DeployedCluster| {
        zone_loss_impact(ring, cluster).is_some_and(|loss| describe_loss(loss).is_none())
    };
    let values = (
        comparison.old.as_ref().map(|old| describe_zone_loss(&comparison.rings_before, old)),
        Some(describe_zone_loss(comparison.rings_right_after(), new)),
    );
    let is_worse = survives_zone_loss(&comparison.rings_before, current)
        && !survives_zone_loss(comparison.rings_right_after(), new);
    vec![
        tolerance_row("lose_pushes", "Ingesters you may lose for pushes", "pushes", Rings::push_tolerance),
        tolerance_row(
            "lose_queries",
            "Ingesters you may lose for queries",
            "queries",
            Rings::query_tolerance,
        ),
        PlanRow {
            is_worse,
            watch: example_runs::zone_loss_link(new),
            ..new_row("lose_zone", "What a lost zone breaks", values, cause)
        },
    ]
}

fn rollout_rows(comparison: &ClusterComparison) -> Vec<PlanRow> {
    let rollout_settings = comparison.new.rollout_settings();
    let cause = rollout_settings.map(|rollout| match comparison.upgrade.strategy {
        RolloutStrategy::Rolling if comparison.new.has_set_per_zone() && !rollout.operator.is_explicit() => {
            &rollout.strategy
        }
        RolloutStrategy::Rolling if comparison.new.has_set_per_zone() => &rollout.operator,
        _ => &rollout.strategy,
    });
    let cause = match comparison.upgrade.strategy {
        RolloutStrategy::NoRestart
            if comparison.upgrade.ingester_counts.0 != comparison.upgrade.ingester_counts.1 =>
        {
            comparison.deciding_value(&[comparison.replicas_key()])
        }
        RolloutStrategy::NoRestart => None,
        RolloutStrategy::Replaced => comparison.deciding_value(&[ZONE_AWARENESS_KEY, "deploymentMode"]),
        _ => cause.filter(|cause| !cause.key.is_empty()),
    };
    let simulated = comparison.simulation.as_ref();
    let duration = match comparison.upgrade.strategy {
        RolloutStrategy::Manual => Some("until you delete the pods".to_owned()),
        _ => simulated.map(|run| {
            let time = DurationStyle::Short.format(run.outcome.lasts);
            if run.outcome.finished { time } else { format!("not done after {time}") }
        }),
    };
    let failing = simulated.map(|run| {
        let describe = |kind, noun| {
            let (time, share) =
                (run.outcome.failure_duration(kind).as_secs(), peak_failure_share(comparison, kind));
            (share > 0.0).then(|| {
                format!(
                    "{}: {}",
                    DurationStyle::Short.format(Duration::from_secs(time)),
                    describe_share(share, noun)
                )
            })
        };
        let parts = [describe(RequestKind::Queries, "queries"), describe(RequestKind::Pushes, "streams")];
        let parts: Vec<_> = parts.into_iter().flatten().collect();
        if parts.is_empty() { "nothing".to_owned() } else { parts.join("; ") }
    });
    let failing =
        match comparison.upgrade.strategy {
            RolloutStrategy::Replaced if comparison.rings_after.push_tolerance().is_none() => {
                Some("all pushes, from then on".to_owned())
            }
            RolloutStrategy::Replaced => Some("pushes, until the new ingesters run".to_owned()),
            _ if failing.is_none() && comparison.with_stale_entries.is_some() => {
                describe_loss(comparison.rings_right_after().impact_of_losing(|_, _| false))
                    .map(|description| description + UNTIL_FORGOTTEN)
            }
            _ if failing.as_deref() == Some("nothing") => {
                let at_start = initial_loss_impact(comparison).and_then(describe_loss);
                Some(at_start.map_or_else(
                    || "nothing".to_owned(),
                    |description| format!("at the start: {description}"),
                ))
            }
            _ => failing,
        };
    let simulator_link = simulated.and_then(|run| run.simulator_link.clone());
    let is_worse = failing.as_ref().is_some_and(|failing| failing != "nothing");
    let is_stuck = simulated.is_some_and(|run| !run.outcome.finished);
    vec![
        PlanRow {
            is_worse: is_stuck,
            watch: simulator_link.clone(),
            ..new_row("rollout", "Duration of the rollout", (None, duration), cause)
        },
        PlanRow {
            is_worse,
            watch: simulator_link,
            ..new_row("failing", "Failing during the rollout", (None, failing), cause)
        },
    ]
}

/// The peak share of this kind of request that fails during the simulated upgrade.
pub(crate) fn peak_failure_share(comparison: &ClusterComparison, kind: RequestKind) -> f64 {
    let failing = comparison.simulation.iter().flat_map(|run| &run.outcome.failing);
    let periods = failing.filter(|period| period.what == kind);
    let peak = periods.map(|period| period.share).fold(0.0, f64::max);
    let exact = comparison.worst_loss_during(&comparison.new);
    match kind {
        // Some requests still succeed in the first and the last second of an outage.
        _ if peak > 0.9 => 1.0,
        RequestKind::Queries if exact.queries_fail && peak > 0.5 => 1.0,
        // The simulation only samples some streams, so prefer the exact share.
        RequestKind::Pushes if peak > 0.0 && exact.unwritable_share > 0.0 => exact.unwritable_share,
        _ => peak,
    }
}

/// The requests that fail only until all distributors and queriers have the new replication factor or zone
/// awareness.
pub(crate) fn initial_loss_impact(comparison: &ClusterComparison) -> Option<LossImpact> {
    let (old, new) = (comparison.old.as_ref()?, &comparison.new);
    let value = |cluster: &DeployedCluster, key| cluster.get(key).map(|effective| effective.value.clone());
    let is_changed = [REPLICATION_FACTOR_KEY, ZONE_AWARENESS_KEY]
        .into_iter()
        .any(|key| value(old, key) != value(new, key));
    let restarts_pods =
        matches!(comparison.upgrade.strategy, RolloutStrategy::Rolling | RolloutStrategy::Operator);
    let loss = Some(comparison.worst_loss_during(old))
        .filter(|loss| restarts_pods && is_changed && describe_loss(*loss).is_some())?;
    describe_loss(comparison.worst_loss_during(new)).is_none().then_some(loss)
}

fn load_rows(comparison: &ClusterComparison) -> Vec<PlanRow> {
    let (before, after) = (comparison.rings_before.busiest_share(), comparison.rings_after.busiest_share());
    let format_load = |share: f64| match comparison.settings.number("megabytes") {
        Some(megabytes) => format!("{:.1}\u{202f}MB/s", megabytes * share),
        None => format!("{} of all logs", format_whole_percent(share * 100.0)),
    };
    let moved = comparison.rings_after.moved_share(&comparison.rings_before);
    let cause = comparison.deciding_value(&[comparison.replicas_key(), REPLICATION_FACTOR_KEY]);
    let nothing_moves = comparison.old.is_none() || moved < 0.005;
    let moved = if nothing_moves { "none".to_owned() } else { format_whole_percent(moved * 100.0) };
    let now = comparison.old.as_ref().map(|_| format_load(before));
    let mut moved_row = new_row("moved", "New logs that go to other ingesters", (None, Some(moved)), cause);
    if !nothing_moves
        && comparison.regenerates_tokens
        && comparison.upgrade.ingester_counts.0 == comparison.upgrade.ingester_counts.1
    {
        (moved_row.line, moved_row.because) = (None, "new tokens after the restart".to_owned());
    }
    vec![
        moved_row,
        PlanRow {
            is_worse: after > before * LOAD_WARNING_FACTOR,
            ..new_row("load", "Load on the busiest ingester", (now, Some(format_load(after))), cause)
        },
    ]
}

/// A load increase above this factor gets a warning. Random tokens alone cause differences of about 10 %.
pub(crate) const LOAD_WARNING_FACTOR: f64 = 1.25;

/// The tolerated pause, but only if it is shorter than two heartbeat periods.
pub(crate) fn too_short_pause(cluster: &DeployedCluster) -> Option<Duration> {
    let period = cluster.options.lifecycler.heartbeat_period.0;
    tolerated_pause(cluster).filter(|pause| *pause < period * 2)
}

/// How long an ingester may hang before the others mark it as UNHEALTHY.
pub(crate) fn tolerated_pause(cluster: &DeployedCluster) -> Option<Duration> {
    let duration_of = |key| match cluster.get(key)?.value {
        ConfigValue::Span(duration) => Some(duration),
        _ => None,
    };
    let (period, timeout) = (duration_of(HEARTBEAT_PERIOD_KEY)?, duration_of(HEARTBEAT_TIMEOUT_KEY)?);
    (!period.is_zero()).then(|| timeout.saturating_sub(period))
}

fn detection_time_row(comparison: &ClusterComparison) -> PlanRow {
    let format_timeout = |cluster: &DeployedCluster| {
        let timeout = cluster.options.lifecycler.heartbeat_timeout.0.as_secs();
        DurationStyle::Short.format(Duration::from_secs(timeout))
    };
    let (current, new) = (comparison.current(), &comparison.new);
    let is_worse = too_short_pause(new).is_some() && too_short_pause(current).is_none();
    let values = (comparison.old.as_ref().map(format_timeout), Some(format_timeout(new)));
    let timeout = new.options.lifecycler.heartbeat_timeout.0;
    PlanRow {
        is_worse,
        watch: example_runs::detection_link(new, timeout),
        ..new_row("noticed", "A dead ingester is noticed after", values, new.get(HEARTBEAT_TIMEOUT_KEY))
    }
}
