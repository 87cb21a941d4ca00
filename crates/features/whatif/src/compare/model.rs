//! The numbers of two clusters, and which difference between them should decide. Each number comes from the
//! code that the other questions and `plan` use for it.

use std::ops::Deref;
use std::time::Duration;

use ringside_change::driver::RecordedRun;
use ringside_change::event::Event;
use ringside_change::judge::JudgedEvent;
use ringside_change::route::ChangeRoute;
use ringside_change::route::step::Action;
use ringside_change::upgrade::SampleCache;
use ringside_cluster::facts::{LineHarm, Outline, Storage};
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::sort;
use ringside_survival::steps::keys::{LONGER_GRACE_SECS, needs_longer_grace};
use ringside_survival::steps::proposal::{Premises, Proposal};

use super::changes::TableChanges;
use crate::counting::independent_failures::DowntimeModel;
use crate::counting::random_ring::rings_of;
use crate::counting::zone_sizes::even_zone_sizes;
use crate::load::streams::{LimitOutlook, Tenant};
use crate::questions::restart::{rollout_minutes, typical_restart};
use crate::unit::MINUTES_PER_MONTH;

/// Values within this factor of each other count as the same, because random tokens differ as much.
const NOISE: f64 = 1.05;

#[derive(Debug, Clone, Copy)]
pub(super) struct Assumptions {
    pub(super) bytes_per_second: f64,
    pub(super) tenant: Tenant,
    pub(super) streams_per_push: usize,
    /// For how long each ingester is down in a month.
    pub(super) down_minutes: usize,
    /// Whether Now, and After, only have an object store by assumption.
    pub(super) is_storage_assumed: [bool; 2],
    /// Whether neither cluster says if its Services list unready pods.
    pub(super) are_services_assumed: bool,
    /// No file says how many streams there are.
    pub(super) are_streams_assumed: bool,
    /// Nor does one say for how long ingesters are down.
    pub(super) is_downtime_assumed: bool,
}

/// What a row measures, the most important first. Times are in minutes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Metric {
    LostLines,
    SpareIngesters,
    SpareZones,
    StoredLines,
    RestartFailures,
    HiddenLines,
    UnreadyPods,
    HeartbeatTimeout,
    Load,
    MovedStreams,
    FailedPushes,
    FailedQueries,
    RestartTime,
}

/// In the order in which they decide.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Trend {
    Worse,
    Better,
    Different,
    Same,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct Row {
    pub(super) metric: Metric,
    /// Now and after. `None` if the cluster doesn't work, or the value isn't simulated yet.
    pub(super) values: [Option<f64>; 2],
    /// It never depends on a simulation, so that the headline and the order of the rows stay as they are.
    pub(super) trend: Trend,
}

#[derive(Debug)]
pub(super) struct Comparison {
    pub(super) proposal: Proposal,
    pub(super) assumptions: Assumptions,
    /// The row that should decide comes first, and the unchanged ones last.
    pub(super) rows: Vec<Row>,
    pub(super) has_restart_costs: bool,
    /// Sentences about the ingesters that aren't ACTIVE now. All numbers are for a ring without any.
    pub(super) inactive: Option<String>,
    /// What the headline begins with, if it rests on something unknown.
    pub(super) condition: String,
    pub(super) limit: LimitOutlook,
    /// `None` until it is simulated.
    pub(super) runs: Option<Runs>,
    /// `None` until both clusters have been through the events of the table.
    pub(super) changes: Option<TableChanges>,
}

#[derive(Debug, Default)]
pub(super) struct Runs {
    /// `None` if there are no steps, or the simulator rejects them.
    pub(super) in_steps: Option<RecordedRun>,
    /// `None` if that is the same, or impossible.
    pub(super) at_once: Option<(ChangeRoute, RecordedRun)>,
    /// For how long requests fail in any upgrade of the current cluster.
    pub(super) usual_outage_secs: u64,
}

fn with_grace_of_steps([now, mut after]: [ClusterShape; 2]) -> [ClusterShape; 2] {
    if needs_longer_grace(after) && !needs_longer_grace(now) && now.platform.is_kubernetes() {
        after.given_grace_secs = Some(LONGER_GRACE_SECS);
    }
    [now, after]
}

fn with_model<T>(shape: ClusterShape, down_minutes: usize, measure: impl Fn(&DowntimeModel<'_>) -> T) -> T {
    measure(&DowntimeModel {
        ingester_count: shape.ingesters,
        zone_sizes: &even_zone_sizes(shape.ingesters, shape.aware_zones()),
        replication_factor: shape.replication_factor,
        down_probability: down_minutes as f64 / MINUTES_PER_MONTH,
    })
}

impl Trend {
    /// For a value of which less is better.
    fn of_cost<T: PartialOrd>([now, after]: [T; 2], otherwise: Self) -> Self {
        match (after > now, after < now) {
            (true, _) => Self::Worse,
            (_, true) => Self::Better,
            _ => otherwise,
        }
    }

    const fn different_if(is_different: bool) -> Self {
        if is_different { Self::Different } else { Self::Same }
    }
}

impl Row {
    /// A row of which less is better. Differences up to `negligible` don't count.
    fn of_cost(metric: Metric, [now, after]: [f64; 2], negligible: f64) -> Self {
        let is_same = now.max(after) <= now.min(after) * NOISE || (after - now).abs() <= negligible;
        let trend = if is_same { Trend::Same } else { Trend::of_cost([now, after], Trend::Same) };
        Self { metric, values: [Some(now), Some(after)], trend }
    }

    fn of_spare(metric: Metric, [now, after]: [Option<usize>; 2]) -> Self {
        let values = [now, after].map(|spare| spare.map(|count| count as f64));
        Self { metric, values, trend: Trend::of_cost([after, now], Trend::Same) }
    }
}

impl Deref for Comparison {
    type Target = Proposal;

    fn deref(&self) -> &Proposal {
        &self.proposal
    }
}

impl Comparison {
    pub(super) fn new(asked: [ClusterShape; 2], assumptions: Assumptions) -> Self {
        let shapes @ [now, after] = asked.map(ClusterShape::deployed);
        let load = rings_of(after).typical_load_change(&rings_of(now));
        let failures = |metric, rate: &dyn Fn(&DowntimeModel<'_>) -> f64| {
            let rates = shapes.map(|shape| with_model(shape, assumptions.down_minutes, rate));
            Row::of_cost(metric, rates.map(|rate| rate * MINUTES_PER_MONTH), 1.0 / 60.0)
        };
        let is_restart_different = ClusterShape {
            heartbeat_timeout_secs: after.heartbeat_timeout_secs,
            replication_factor: after.replication_factor,
            lists_unready_pods: after.lists_unready_pods,
            ..now.with_spares_of(after)
        } != after
            || now.spare().is_some() != after.spare().is_some();
        let mut rows = vec![
            Row::of_spare(Metric::SpareIngesters, shapes.map(ClusterShape::spare)),
            Row::of_cost(Metric::Load, load.busiest.map(|share| share * assumptions.bytes_per_second), 0.0),
            Row {
                metric: Metric::MovedStreams,
                values: [None, Some(load.moved_streams)],
                trend: Trend::different_if(load.moved_streams > 0.0),
            },
            failures(Metric::FailedPushes, &|model| model.push_failure_rate(assumptions.streams_per_push)),
            failures(Metric::FailedQueries, &|model| model.query_failure_rate()),
            Row {
                metric: Metric::RestartTime,
                values: [None; 2],
                trend: Trend::different_if(is_restart_different),
            },
        ];
        if now.aware_zones() + after.aware_zones() > 0 {
            rows.push(Row::of_spare(
                Metric::SpareZones,
                shapes.map(|shape| shape.spare().map(|spare| spare.min(shape.aware_zones()))),
            ));
        }
        let breaks_quorum = shapes.map(ClusterShape::restart_breaks_quorum);
        if breaks_quorum.contains(&true) {
            let trend = Trend::of_cost(breaks_quorum, Trend::different_if(now != after));
            rows.push(Row { metric: Metric::RestartFailures, values: [None; 2], trend });
        }
        if now.heartbeat_timeout_secs != after.heartbeat_timeout_secs {
            rows.push(Row {
                metric: Metric::HeartbeatTimeout,
                values: shapes.map(|shape| Some(shape.heartbeat_timeout_secs as f64 / 60.0)),
                trend: Trend::of_cost(
                    shapes.map(|shape| shape.short_pause_secs().is_some()),
                    Trend::Different,
                ),
            });
        }
        for (metric, [now, after]) in [
            (Metric::StoredLines, shapes.map(|shape| shape.storage() != Storage::ObjectStore)),
            (Metric::UnreadyPods, shapes.map(|shape| shape.lists_unready_pods)),
        ] {
            if now != after {
                rows.push(Row::of_cost(metric, [now, after].map(f64::from), 0.0));
            }
        }
        let restart_lines = with_grace_of_steps(shapes).map(ClusterShape::restart_lines);
        let loses_lines = restart_lines.map(LineHarm::is_loss);
        rows.push(Row::of_cost(Metric::LostLines, loses_lines.map(f64::from), 0.0));
        let hides_lines = restart_lines.map(|lines| lines == LineHarm::EarlierHidden);
        if hides_lines.contains(&true) {
            let minutes =
                |side: usize| shapes[side].index_intervals().max_download_delay().as_secs_f64() / 60.0;
            let values = [0, 1].map(|side| if hides_lines[side] { minutes(side) } else { 0.0 });
            let row = rows.push_mut(Row::of_cost(Metric::HiddenLines, values, 0.0));
            // Hidden lines are no step back from lost ones.
            if loses_lines.contains(&true) {
                row.trend = Trend::Different;
            }
        }
        sort::by_key(&mut rows, |row| (row.trend, row.metric));
        sort::by_key(&mut rows[1..], |row| {
            (row.trend == Trend::Same, row.metric == Metric::LostLines, row.metric)
        });

        let premises = Premises {
            is_storage_assumed: assumptions.is_storage_assumed,
            are_services_assumed: assumptions.are_services_assumed,
            bytes_per_second: load.busiest[0].max(load.busiest[1]) * assumptions.bytes_per_second,
        };
        let proposal = Proposal::new(asked, premises);
        let route = &proposal.route;
        // Recreated ingesters count no streams from before.
        let releases = if route.has(&Action::Recreate) { vec![route.end()] } else { route.releases() };
        let limit = assumptions.tenant.outlook(&releases);
        Self {
            limit,
            proposal,
            assumptions,
            rows,
            has_restart_costs: false,
            inactive: None,
            condition: String::new(),
            runs: None,
            changes: None,
        }
    }

    pub(super) fn with_offer(self, outline: Option<&Outline>, day: &str) -> Self {
        Self { proposal: self.proposal.with_offer(outline, day), ..self }
    }

    /// Whether a restart of either cluster only keeps its recent lines because every copy is replayed.
    pub(super) fn rests_on_replay(&self) -> bool {
        self.ends().into_iter().any(|shape| Event::Upgrade.replays_every_copy(shape))
    }

    pub(super) fn with_restart_costs(mut self) -> Self {
        let mut cache = SampleCache::default();
        let costs = self.ends().map(|shape| {
            shape.spare()?;
            typical_restart(shape, &mut cache)
        });
        for row in &mut self.rows {
            for (value, cost) in row.values.iter_mut().zip(&costs) {
                *value = match (row.metric, cost) {
                    (Metric::RestartTime, Some(cost)) => Some(rollout_minutes(cost)),
                    (Metric::RestartFailures, Some(cost)) => {
                        Some(cost.value("pushes_fail_for").max(cost.value("queries_fail_for")) / 60.0)
                    }
                    _ => *value,
                };
            }
        }
        Self { has_restart_costs: true, ..self }
    }

    /// `report_progress` gets the time that has been simulated so far.
    pub(super) fn run_steps(&self, report_progress: &mut dyn FnMut(Duration)) -> Runs {
        let mut runs = Runs::default();
        let now = self.shapes[0];
        if self.has_steps()
            && now.spare().is_some()
            && now.restart_breaks_quorum()
            && let Ok(JudgedEvent { outcome, .. }) = Event::Upgrade.judge(now)
        {
            runs.usual_outage_secs = outcome.pushes.failing_seconds.max(outcome.queries.failing_seconds);
        }
        if !self.route.steps.is_empty() {
            runs.in_steps = self.route.record(report_progress).ok();
        }
        runs
    }

    pub(super) fn simulated(self, report_progress: &mut dyn FnMut(Duration)) -> Self {
        let mut runs = self.run_steps(report_progress);
        if !self.route.steps.is_empty() {
            let done =
                runs.in_steps.as_ref().map_or(Duration::ZERO, |run| Duration::from_secs(run.lanes.end));
            if let Some(route) = self.route.at_once().filter(|route| route.script() != self.route.script()) {
                runs.at_once =
                    route.record(&mut |time| report_progress(done + time)).ok().map(|run| (route, run));
            }
        }
        Self { runs: Some(runs), ..self.with_restart_costs() }
    }

    pub(super) fn with_changes(self) -> Self {
        Self { changes: Some(TableChanges::between(self.ends())), ..self }
    }

    /// Whether the load or the number of copies changes.
    pub(super) fn is_resized(&self) -> bool {
        let [now, after] = self.asked.map(|shape| (shape.ingesters, shape.zones, shape.replication_factor));
        now != after
    }

    /// Without any change, the size is all there is to show.
    pub(super) fn is_about_size(&self) -> bool {
        self.is_resized() || !self.has_steps() && self.obstacle.is_none()
    }

    /// Now, and what the steps leave.
    pub(super) fn ends(&self) -> [ClusterShape; 2] {
        with_grace_of_steps(self.shapes)
    }

    pub(super) fn row(&self, metric: Metric) -> Option<&Row> {
        self.rows.iter().find(|row| row.metric == metric)
    }
}
