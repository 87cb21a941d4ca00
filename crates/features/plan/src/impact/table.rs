//! Builds the plan's table: each property of the cluster before and after the change, with the line of the
//! file that determines it.

use std::time::Duration;

use ringside_change::cell::Cell;
use ringside_change::event::Event;
use ringside_change::outcome::{Column, Unsimulated};
use ringside_change::tolerance::LossImpact;
use ringside_change::words::describe_until;
use ringside_cluster::facts::Reason;
use ringside_config::EffectiveValue;
use ringside_engine::base::numbers::format_whole_percent;
use ringside_engine::base::time::DurationStyle;
use ringside_engine::loki::load::LoadChange;
use ringside_engine::sim::experiment::rolling_update::RequestKind::{self, Pushes, Queries};
use ringside_survival::new_losses::NewLoss;
use serde::Serialize;

use crate::comparison::{ClusterComparison, LOAD_WARNING_FACTOR, SimulatedUpgrade};
use crate::deployment::{
    DeployedCluster, HEARTBEAT_PERIOD_KEY, HEARTBEAT_TIMEOUT_KEY, REPLICATION_FACTOR_KEY, RolloutStrategy,
    ZONE_AWARENESS_KEY, describe_origin,
};
use crate::example_runs;
use crate::impact::format::describe_share;
use crate::impact::side_effects::{describe_client_retries, describe_gaps};

pub(crate) const DURATION_ROW: &str = "rollout";
pub(crate) const FAILURES_ROW: &str = "failing";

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

impl PlanRow {
    pub(crate) fn is_about_rollout(&self) -> bool {
        [DURATION_ROW, FAILURES_ROW].contains(&self.key)
    }

    /// Whether the change leaves this property as it is.
    pub(crate) fn is_unchanged(&self) -> bool {
        !self.is_worse && (self.now == self.after || self.after.is_none())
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

/// Describes which requests fail, such as `all queries, half of the streams`. Returns `None` if none fail.
pub(crate) fn describe_loss(LossImpact { unwritable_share, queries_fail }: LossImpact) -> Option<String> {
    let mut parts = Vec::from_iter(queries_fail.then(|| "all queries".to_owned()));
    parts.extend((unwritable_share > 0.0).then(|| describe_share(unwritable_share, "streams")));
    (!parts.is_empty()).then(|| parts.join(", "))
}

/// Builds all rows of the table, in a fixed order.
pub(crate) fn build_rows(comparison: &ClusterComparison) -> Vec<PlanRow> {
    let mut rows =
        [tolerance_rows, lost_line_rows, rollout_rows, load_rows].map(|build| build(comparison)).concat();
    for row in &mut rows {
        name_assumed_factor(&mut row.now, comparison.current());
        name_assumed_factor(&mut row.after, &comparison.new);
    }
    rows.push(detection_time_row(comparison));
    if comparison.old.is_none() {
        rows.iter_mut().for_each(|row| row.now = None);
    }
    rows
}

fn name_assumed_factor(value: &mut Option<String>, cluster: &DeployedCluster) {
    if let Some(value) = value
        && matches!(cluster.facts.replication_factor.reason(), Some(Reason::Key(_)))
    {
        *value += &format!(", if the factor is {}", cluster.shape.replication_factor);
    }
}

fn new_row(key: &'static str, what: &'static str, cause: Option<&EffectiveValue>) -> PlanRow {
    let (line, because) = cause.map(describe_origin).unwrap_or_default();
    PlanRow { key, what, now: None, after: None, is_worse: false, line, because, watch: None }
}

/// A suffix for failures that are caused by the stale entries of removed ingesters.
const UNTIL_FORGOTTEN_SUFFIX: &str = " until you forget the removed ingesters";

fn tolerance_rows(comparison: &ClusterComparison) -> Vec<PlanRow> {
    let new = &comparison.new;
    let timeout = new.report.get(HEARTBEAT_TIMEOUT_KEY).filter(|_| new.heartbeats_always_expire());
    let cause = timeout.or(comparison.tolerance_setting());
    let stale = comparison.rings_with_stale_entries.as_ref();
    let sides = [
        (comparison.current(), &comparison.rings_before, ""),
        stale.map_or((new, &comparison.rings_after, ""), |rings| (new, rings, UNTIL_FORGOTTEN_SUFFIX)),
    ];
    let tolerance_row = |key, label, kind| {
        let [(now, before), (after, tolerance)] = sides.map(|(cluster, rings, suffix)| {
            let tolerance = if kind == Pushes { rings.push_tolerance() } else { rings.query_tolerance() };
            let text = match (tolerance, rings.impact_of_losing(|_, _| false).unwritable_share) {
                (None, _) if kind == Queries => format!("none: queries fail{suffix}"),
                (None, 0.99..) => format!("none: pushes fail{suffix}"),
                (None, _) => format!("none: some pushes fail{suffix}"),
                (Some(0), _) => "none".to_owned(),
                (Some(count), _) if cluster.is_zoned() => cluster.describe_loss(count),
                (Some(count), _) => count.to_string(),
            };
            (Some(text), tolerance)
        });
        let is_worse = tolerance_rank(tolerance, new) < tolerance_rank(before, comparison.current());
        let watch = tolerance.and_then(|tolerated| example_runs::loss_link(new, tolerated + 1));
        PlanRow { now, after, is_worse, watch, ..new_row(key, label, cause) }
    };
    let [(now, survived), (after, survives)] = sides.map(|(cluster, rings, _)| {
        let first = cluster.stateful_sets().flat_map(|set| &set.zones).next().filter(|_| cluster.is_zoned());
        match first.map(|first| describe_loss(rings.impact_of_losing(|_, zone| zone == first))) {
            None => (Some("depends on where pods run".to_owned()), false),
            Some(None) => (Some("nothing".to_owned()), true),
            Some(loss) => (loss, false),
        }
    });
    let is_worse = survived && !survives;
    let watch = new.is_zoned().then(|| example_runs::loss_link(new, 1)).flatten();
    vec![
        tolerance_row("lose_pushes", "Ingesters you may lose for pushes", Pushes),
        tolerance_row("lose_queries", "Ingesters you may lose for queries", Queries),
        PlanRow { now, after, is_worse, watch, ..new_row("lose_zone", "What a lost zone breaks", cause) },
    ]
}

/// A row for each event that costs more lines afterwards. The others are in What if's table.
fn lost_line_rows(comparison: &ClusterComparison) -> Vec<PlanRow> {
    let to_row = |&NewLoss { event, shapes, now, after, .. }: &NewLoss| {
        let (key, what) = match event {
            Event::Upgrade => ("lines_upgrade", "Log lines in a later upgrade"),
            Event::Drain => ("lines_drain", "Log lines in a drain"),
            Event::GatewayLoss => ("lines_gateway_loss", "Log lines if a gateway is lost"),
            Event::Crash { pods: 1 } => ("lines_crash", "Log lines in a crash"),
            Event::Crash { .. } | Event::Death { .. } => ("lines_two_crashes", "Log lines in two crashes"),
            Event::NodeLoss => ("lines_node_loss", "Log lines if a node is lost"),
            Event::NodeOutage => ("lines_node_outage", "Log lines if the node is down"),
            Event::ZoneOutage => ("lines_zone_outage", "Log lines if a zone is down"),
            Event::FullDisk => ("lines_full_disk", "Log lines if a disk fills"),
            Event::Hang { .. } => ("lines_hang", "Log lines if an ingester hangs"),
            Event::ObjectStoreOutage | Event::RingStoreOutage { .. } => {
                ("lines_store_outage", "Log lines if the store is down")
            }
            Event::Reclaim { .. } | Event::Scale { .. } | Event::Cut { .. } | Event::BlockedGossip { .. } => {
                unreachable!("the table has no row for {event:?}")
            }
        };
        let describe = |outcome, shape| Cell::of(Column::Lines, event, outcome, shape).short;
        let now = now.map(|outcome| describe(outcome, shapes[0]));
        PlanRow { now, after: Some(describe(after, shapes[1])), is_worse: true, ..new_row(key, what, None) }
    };
    comparison.new_losses.iter().map(to_row).collect()
}

/// The value of the new file that decides how the ingesters restart.
fn rollout_cause(comparison: &ClusterComparison) -> Option<&EffectiveValue> {
    let new = &comparison.new;
    let operator = new.chart().map(|chart| &chart.operator).filter(|operator| operator.is_explicit());
    match comparison.strategy {
        RolloutStrategy::NoRestart if comparison.is_resized() => new.report.get(comparison.replicas_key()),
        RolloutStrategy::NoRestart => None,
        RolloutStrategy::Replaced => comparison.first_changed_value(&[ZONE_AWARENESS_KEY, "deploymentMode"]),
        RolloutStrategy::Rolling if new.has_set_per_zone() && operator.is_some() => operator,
        _ => new.strategy_source.as_ref(),
    }
}

fn rollout_rows(comparison: &ClusterComparison) -> Vec<PlanRow> {
    let cause = rollout_cause(comparison);
    let simulation = comparison.simulation.as_ref();
    let duration_text = match comparison.strategy {
        RolloutStrategy::Manual => Some("until you delete the pods".to_owned()),
        _ => simulation.map(|run| {
            let run_duration = DurationStyle::Short.format(run.outcome.lasts);
            match run.verdict.awaits {
                Some(repair) => describe_until(repair).to_owned(),
                None if run.outcome.finished => run_duration,
                None => format!("not done after {run_duration}"),
            }
        }),
    };
    let failures = describe_rollout_failures(comparison);
    let is_worse = !failures.is_empty();
    let nothing =
        if describe_client_retries(comparison).is_empty() { "nothing" } else { "nothing, if clients retry" };
    let failure_text =
        if is_worse { Some(failures.join("; ")) } else { simulation.map(|_| nothing.to_owned()) };
    let simulator_link = simulation.and_then(|run| run.simulator_link.clone());
    let is_stuck = simulation.is_some_and(|run| !run.outcome.finished);
    let row = |key, what| PlanRow { watch: simulator_link.clone(), ..new_row(key, what, cause) };
    vec![
        PlanRow { is_worse: is_stuck, after: duration_text, ..row(DURATION_ROW, "Duration of the rollout") },
        PlanRow { is_worse, after: failure_text, ..row(FAILURES_ROW, "Failing during the rollout") },
    ]
}

/// A phrase for each kind of request that fails during the rollout, in the ring or before it.
fn describe_rollout_failures(comparison: &ClusterComparison) -> Vec<String> {
    let mut failures = Vec::new();
    match (comparison.strategy, &comparison.simulation) {
        (RolloutStrategy::Replaced, _) if comparison.rings_after.push_tolerance().is_none() => {
            failures.push("all pushes, from then on".to_owned());
        }
        (RolloutStrategy::Replaced, _) => failures.push("pushes, until the new ingesters run".to_owned()),
        (_, Some(run)) => {
            for (kind, noun) in [(Queries, "queries"), (Pushes, "streams")] {
                let share = peak_failure_share(comparison, kind);
                let duration = describe_failure_duration(run, kind, "");
                failures
                    .extend((share > 0.0).then(|| format!("{duration}: {}", describe_share(share, noun))));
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
    failures.extend(describe_gaps(&comparison.gaps(), DurationStyle::Short));
    failures
}

/// `prefix` only goes before a number.
pub(crate) fn describe_failure_duration(run: &SimulatedUpgrade, kind: RequestKind, prefix: &str) -> String {
    match run.verdict.requests(kind).until {
        Some(until) => describe_until(until.repair()).to_owned(),
        None if run.verdict.unsimulated == Some(Unsimulated::OverlappingPods) => {
            "briefly, if at all".to_owned()
        }
        None => {
            let duration = Duration::from_secs(run.outcome.failure_duration(kind).as_secs());
            format!("{prefix}{}", DurationStyle::Short.format(duration))
        }
    }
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
        Queries if exact_impact.queries_fail && peak > 0.5 => 1.0,
        // The simulation only samples some streams, so prefer the exact share.
        Pushes if peak > 0.0 && exact_impact.unwritable_share > 0.0 => exact_impact.unwritable_share,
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
    let restarts_pods = comparison.restarts_pods();
    let loss = Some(comparison.worst_impact_during_upgrade(old))
        .filter(|loss| restarts_pods && is_changed && describe_loss(*loss).is_some())?;
    describe_loss(comparison.worst_impact_during_upgrade(new)).is_none().then_some(loss)
}

fn load_rows(comparison: &ClusterComparison) -> Vec<PlanRow> {
    let LoadChange { busiest, moved_copies, .. } = comparison.load_change();
    let [now, after] = busiest.map(|share| match comparison.settings.number("megabytes") {
        Some(megabytes) => Some(format!("{:.1}\u{202f}MB/s", megabytes * share)),
        None => Some(format!("copies of {} of logs", format_whole_percent(share * 100.0))),
    });
    let cause = comparison.first_changed_value(&[comparison.replicas_key(), REPLICATION_FACTOR_KEY]);
    let moves = comparison.old.is_some() && moved_copies >= 0.005;
    let mut moved = new_row("moved", "New logs that go to other ingesters", cause);
    if moves {
        moved.after = Some(format_whole_percent(moved_copies * 100.0));
    } else {
        moved.after = Some("none".into());
        moved.now.clone_from(&moved.after);
    }
    if moves && comparison.regenerates_tokens && !comparison.is_resized() {
        (moved.line, moved.because) = (None, "new tokens after the restart".to_owned());
    }
    let is_worse = busiest[1] > busiest[0] * LOAD_WARNING_FACTOR;
    vec![moved, PlanRow { now, after, is_worse, ..new_row("load", "Load on the busiest ingester", cause) }]
}

/// How long an ingester may hang before it is marked as UNHEALTHY, if that is shorter than two heartbeat
/// periods. Returns `None` otherwise.
pub(crate) fn tolerated_pause_if_short(cluster: &DeployedCluster) -> Option<Duration> {
    let period = cluster.options().lifecycler.heartbeat_period.0;
    tolerated_pause(cluster).filter(|pause| *pause < period * 2)
}

/// How long an ingester may hang before the others mark it as UNHEALTHY.
pub(crate) fn tolerated_pause(cluster: &DeployedCluster) -> Option<Duration> {
    let duration_of = |key| cluster.report.value(key)?.as_duration();
    let (period, timeout) = (duration_of(HEARTBEAT_PERIOD_KEY)?, duration_of(HEARTBEAT_TIMEOUT_KEY)?);
    (!period.is_zero()).then(|| timeout.saturating_sub(period))
}

fn detection_time_row(comparison: &ClusterComparison) -> PlanRow {
    let (current, new) = (comparison.current(), &comparison.new);
    let timeouts = [current, new].map(|cluster| Duration::from_secs(cluster.shape.heartbeat_timeout_secs));
    let [now, after] = timeouts.map(|timeout| Some(DurationStyle::Short.format(timeout)));
    let is_worse = tolerated_pause_if_short(new).is_some() && tolerated_pause_if_short(current).is_none();
    let row = new_row("noticed", "A dead ingester is noticed after", new.report.get(HEARTBEAT_TIMEOUT_KEY));
    PlanRow { now, after, is_worse, watch: example_runs::detection_link(new, timeouts[1]), ..row }
}
