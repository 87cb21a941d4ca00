//! A route: the steps from one cluster to another. The same list is simulated, drawn, worded, and carried out on a
//! real Loki.

mod planner;
pub(crate) mod rounds;
pub mod step;
#[cfg(test)]
mod tests;

use std::time::Duration;

use planner::Planner;
use ringside_cluster::shape::ClusterShape;
use ringside_engine::sim::{ChunkStorage, GoDuration, IndexIntervals, SimulationError};
use step::{Action, Purpose, RouteStep, RouteTimers, Wait};

use super::driver::{ChangeScript, RecordedRun};
use super::harm::Harm;
use super::release::{Mode, Release};
use super::upgrade::Upgrade;

#[derive(Debug, Clone)]
pub struct ChangeRoute {
    pub timers: RouteTimers,
    pub start: Release,
    pub steps: Vec<RouteStep>,
    lacks_spare: bool,
}

impl ChangeRoute {
    /// It has no steps if requests would fail afterwards.
    pub fn between(mut now: ClusterShape, mut after: ClusterShape) -> Self {
        // Only Distributed mode has zones, and no route changes the mode.
        if now.is_zone_aware || after.is_zone_aware {
            now.given_mode = Mode::Distributed;
        }
        after.given_mode = now.given_mode;
        let start = Release::new(now);
        let Planner { steps, risk, .. } =
            Planner::plan(start, if after.spare().is_some() { after } else { now });
        // Queriers that haven't restarted yet still have the old interval.
        let indexes = [now, after].map(ClusterShape::index_intervals);
        let index = std::cmp::max_by_key(indexes[0], indexes[1], |index| index.resync_interval);
        Self {
            timers: RouteTimers { index, ..RouteTimers::default() },
            start,
            steps,
            lacks_spare: risk.stops_without_spare > 0,
        }
    }

    pub fn end(&self) -> Release {
        self.steps.last().map_or(self.start, |step| step.after)
    }

    pub fn releases(&self) -> Vec<Release> {
        [self.start].into_iter().chain(self.steps.iter().map(|step| step.after)).collect()
    }

    /// The same change in one upgrade. `None` if Kubernetes refuses that, as it does for volumes, or if it
    /// leaves the stored logs behind.
    pub fn at_once(&self) -> Option<Self> {
        let before = self.start;
        let after = self.end();
        let keeps_sets = before.shape.is_zone_aware == after.shape.is_zone_aware;
        if self.copies_chunks() || keeps_sets && before.shape.has_volumes() != after.shape.has_volumes() {
            return None;
        }
        let mut steps =
            vec![RouteStep { action: Action::Upgrade(Purpose::Everything), before, after, wait: None }];
        let removed = Upgrade { from: before.cluster(1), to: after.cluster(1) }.removed_ingesters();
        // In the chart's zones, ingesters leave their entries behind.
        if before.shape.is_zone_aware && !removed.is_empty() {
            steps[0].wait = Some(Wait::Alarm);
            steps.push(RouteStep { action: Action::Forget(removed), before: after, after, wait: None });
        }
        let stops_pods = self
            .steps
            .iter()
            .any(|step| !step.action.leaves_pods_alone() && step.action != Action::Upgrade(Purpose::Grow));
        let lacks_spare = stops_pods && before.shape.spare().min(after.shape.spare()) < Some(1);
        Some(Self { steps, lacks_spare, ..*self })
    }

    pub fn has(&self, action: &Action) -> bool {
        self.steps.iter().any(|step| step.action == *action)
    }

    pub fn copies_chunks(&self) -> bool {
        self.steps.iter().any(|step| matches!(step.action, Action::Copy(_)))
    }

    pub fn adds_operator(&self) -> bool {
        !self.start.has_operator() && self.steps.iter().any(|step| step.after.has_operator())
    }

    /// Whether distributors, queriers or single binaries restart.
    pub fn restarts_clients(&self) -> bool {
        let clients = |release: Release| {
            let sets = release.cluster(1).sets.into_iter();
            let serving =
                sets.filter(|set| set.group.target.has_distributor() || set.group.target.has_querier());
            serving.map(|set| (set.template, set.revision)).collect::<Vec<_>>()
        };
        self.steps.iter().any(|step| clients(step.before) != clients(step.after))
    }

    /// The route with the model at its worst.
    pub fn script(&self) -> ChangeScript {
        let end = self.end().shape;
        let mut cluster = self.start.cluster(if self.restarts_clients() { 2 } else { 1 });
        self.steps.iter().for_each(|step| cluster.make_room_for(&step.after.cluster(1)));
        if self.start.shape.is_zone_aware != end.is_zone_aware {
            let groups = cluster.sets.iter_mut().map(|set| &mut set.group);
            for group in groups.filter(|group| group.target.has_ingester() && group.zones.is_empty()) {
                group.zones.push("zone-default".into());
            }
        }
        // A run has one probe, and only the pods that a step starts meet it.
        cluster.settings.liveness_limit = self.end().cluster(1).settings.liveness_limit;
        // A run has one storage. What was flushed and indexed before a copy outlasts its disk, as in an object store.
        if self.copies_chunks() {
            cluster.settings.chunks = ChunkStorage::ObjectStore;
            cluster.settings.folders = None;
        }
        cluster.options.lifecycler.rings.clear();
        cluster.options.ingester.flush_after = GoDuration::secs(end.max_chunk_age_secs);
        cluster.settings.index = IndexIntervals { worst_case: true, ..self.timers.index };

        let rounds = self.steps.iter().flat_map(|step| step.rounds(self.timers));
        let stages = rounds.flat_map(|round| round.stages).collect();
        let patience = Duration::from_secs(180) * (2 + self.start.shape.ingesters.max(end.ingesters) as u32);
        ChangeScript { cluster: cluster.to_spec(), stages, patience }
    }

    pub fn record(&self, report_progress: &mut dyn FnMut(Duration)) -> Result<RecordedRun, SimulationError> {
        let mut recorded = self.script().record(report_progress)?;
        recorded.harm.lacks_spare = self.lacks_spare;
        recorded.harm.has_short_timeout =
            [self.start, self.end()].iter().any(|release| release.shape.short_pause_secs().is_some());
        Ok(recorded)
    }

    /// A run has one draw of tokens, and the reader's ring another. This adds two standard deviations to a share of streams.
    pub fn with_unlucky_tokens(&self, share: f64) -> f64 {
        const TOKENS: usize = 128;

        // Both the number of affected ranges and their lengths vary.
        let ingesters = self.start.shape.ingesters.max(self.end().shape.ingesters);
        let variance = 2.0 * share * (1.0 - share).max(0.0) / (ingesters * TOKENS) as f64;
        (share + 2.0 * variance.sqrt()).min(1.0)
    }

    /// What the page says about this route.
    pub fn harm(&self) -> Result<Harm, SimulationError> {
        Ok(self.record(&mut |_| {})?.harm)
    }
}
