//! Chooses the steps from one cluster to another. Only their simulation says whether they are safe.

use ringside_cluster::facts::{ChunkStore, Storage};
use ringside_cluster::shape::{ClusterShape, Strategy};
use ringside_engine::dskit::ring::push_quorum;

use super::step::{Action, Farewell, Purpose, RouteStep, Transfer, Wait};
use crate::cluster::PodSet;
use crate::release::{Awareness, Chart, Migration, Mode, Release};

/// The lowest replication factor with which pushes and queries can do without an ingester.
const MIN_FACTOR_WITH_SPARE: usize = 3;

/// Less is better, and the first field counts most.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Risk {
    /// How many steps leave a working cluster without a quorum.
    outages: usize,
    pub(super) stops_without_spare: usize,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum RestartTime {
    AfterShrinking,
    BeforeShrinking,
}

pub(super) struct Planner {
    pub(super) steps: Vec<RouteStep>,
    pub(super) risk: Risk,
    current: Release,
    goal: ClusterShape,
    /// The fewest copies with which unflushed lines were written.
    min_copies: usize,
}

impl Planner {
    /// Tries each order, and each replication factor for the time in which ingesters stop.
    pub(super) fn plan(start: Release, goal: ClusterShape) -> Self {
        let mut best = Self::plan_with(start, goal, start.write_factor, RestartTime::AfterShrinking);
        for factor in [start.write_factor, goal.replication_factor, MIN_FACTOR_WITH_SPARE] {
            for restart_time in [RestartTime::AfterShrinking, RestartTime::BeforeShrinking] {
                let other = Self::plan_with(start, goal, factor, restart_time);
                if other.risk < best.risk {
                    best = other;
                }
            }
        }
        best
    }

    fn plan_with(start: Release, goal: ClusterShape, factor: usize, restart_time: RestartTime) -> Self {
        let min_copies = start.shape.replica_count();
        let mut planner = Self { steps: Vec::new(), risk: Risk::default(), current: start, goal, min_copies };
        // Any upgrade may replace a pod, so none comes before the copy of an emptyDir.
        if !goal.lists_unready_pods && start.shape.chunks() != ChunkStore::Ephemeral {
            planner.set_services();
        }
        planner.move_chunks();
        if planner.needs_halt() {
            planner.recreate(None);
        }
        planner.grow();
        planner.switch_factor(factor);
        if restart_time == RestartTime::BeforeShrinking {
            planner.restart();
        }
        planner.migrate();
        planner.grow();
        planner.shrink();
        planner.restart();
        planner.switch_factor(goal.replication_factor);
        planner.shrink();
        planner.set_strategy();
        planner.set_services();
        planner.keep_spares();
        planner
    }

    fn push(&mut self, action: Action, after: Release, wait: Option<Wait>) {
        let before = std::mem::replace(&mut self.current, after);
        self.risk.outages +=
            usize::from(before.write_ring().spare().is_some() && after.write_ring().spare().is_none());
        self.min_copies = self.min_copies.min(after.write_ring().replica_count());
        self.steps.push(RouteStep { action, before, after, wait });
    }

    fn upgrade(&mut self, purpose: Purpose, after: Release) {
        if after != self.current {
            self.push(Action::Upgrade(purpose), after, None);
        }
    }

    fn resized(&self, ingesters: usize, zones: usize) -> Release {
        Release {
            shape: self.current.shape.resized(ingesters, zones).deployed(),
            migration: None,
            ..self.current
        }
    }

    /// Counts that `count` ingesters of this ring stop.
    fn count_stops(&mut self, ring: ClusterShape, count: usize) {
        if ring.spare() < Some(1) {
            self.risk.stops_without_spare += count;
        }
    }

    fn flush(&mut self, wait: Wait) {
        self.push(Action::Flush, self.current, Some(wait));
        self.min_copies = self.current.write_ring().replica_count();
    }

    /// Lines never gain copies, so those with too few have to be in the store before queries rely on more.
    fn store_thin_lines(&mut self) {
        let ring = self.current.write_ring();
        if ring.spare().is_some() && self.min_copies < ring.replica_count() {
            self.flush(Wait::IndexAfterFlush);
        }
    }

    /// Queriers do without more ingesters at a higher factor, so theirs is never above that of distributors.
    fn switch_factor(&mut self, factor: usize) {
        if self.current.shape.mode() != Mode::Distributed {
            return;
        }
        if factor > self.current.write_factor {
            self.upgrade(Purpose::SwitchWriters, Release { write_factor: factor, ..self.current });
            self.store_thin_lines();
        }
        self.upgrade(Purpose::SwitchReaders, Release { read_factor: factor, ..self.current });
        self.upgrade(Purpose::SwitchWriters, Release { write_factor: factor, ..self.current });
    }

    fn move_chunks(&mut self) {
        let shape = self.current.shape;
        match (shape.chunks(), self.goal.chunks()) {
            // Before Loki 2.8, all periods have their index in the same store.
            (ChunkStore::OnVolume, ChunkStore::ObjectStore)
                if shape.has_volumes() && self.goal.assumed_chart() != Chart::Retired =>
            {
                self.move_by_period();
            }
            (ChunkStore::OnVolume | ChunkStore::Ephemeral, ChunkStore::ObjectStore) => {
                self.recreate(Some(Transfer::ToBucket));
            }
            (ChunkStore::Ephemeral, ChunkStore::OnVolume) => {
                self.recreate(Some(Transfer::Save));
                self.push(Action::Copy(Transfer::Restore), self.current, Some(Wait::IndexAfterExit));
            }
            _ => {}
        }
    }

    /// Once new logs go to the bucket, the old ones can be copied while Loki runs.
    fn move_by_period(&mut self) {
        let start = self.current;
        let shape = start.shape.with_storage(Storage::ObjectStore);
        self.count_stops(shape, 2 * shape.ingesters);

        let with_period = Release { has_bucket_period: true, ..start };
        self.push(Action::Upgrade(Purpose::AddBucket), with_period, Some(Wait::Midnight));
        self.flush(Wait::IndexAfterFlush);
        self.push(Action::Copy(Transfer::ToBucket), with_period, None);
        self.upgrade(Purpose::LeaveDisk, Release { shape, ..start });
    }

    /// Whether a restart takes the disks from ingesters that can't be drained.
    fn needs_halt(&self) -> bool {
        let shape = self.current.shape;
        let keeps_disks = shape.has_volumes() && self.goal.has_volumes();
        let keeps_pods = shape.zones == self.goal.zones && shape.ingesters <= self.goal.ingesters;
        self.goal.assumed_chart() == Chart::Retired
            && !keeps_disks
            && keeps_pods
            && self.configured() != self.current
    }

    /// While no line is unflushed, one upgrade can make the whole change.
    fn recreate(&mut self, transfer: Option<Transfer>) {
        self.push(Action::Halt, self.current, Some(Wait::IndexAfterFlush));
        if let Some(transfer) = transfer {
            self.push(Action::Copy(transfer), self.current, None);
        }
        let shape = self.with_current_objects(self.goal);
        self.push(Action::Recreate, Release::new(shape), None);
        self.min_copies = shape.replica_count();
    }

    fn set_services(&mut self) {
        let shape = ClusterShape { lists_unready_pods: self.goal.lists_unready_pods, ..self.current.shape };
        self.upgrade(Purpose::SetServices, Release { shape, ..self.current });
    }

    fn keep_spares(&mut self) {
        let shape = self.current.shape.with_spares_of(self.goal);
        self.upgrade(Purpose::KeepSpares, Release { shape, ..self.current });
    }

    /// The Services, the pods before the ring and the budgets change in steps of their own.
    fn with_current_objects(&self, shape: ClusterShape) -> ClusterShape {
        let current = self.current.shape;
        ClusterShape { lists_unready_pods: current.lists_unready_pods, ..shape }.with_spares_of(current)
    }

    fn grow(&mut self) {
        let shape = self.current.shape;
        if shape.is_zone_aware == self.goal.is_zone_aware {
            let zones = shape.zones.max(self.goal.zones);
            self.upgrade(
                Purpose::Grow,
                self.resized(shape.set_size().max(self.goal.set_size()) * zones, zones),
            );
        }
    }

    /// Goes no further than the current replication factor allows.
    fn shrink(&mut self) {
        let ring = self.current.write_ring();
        let quorum = push_quorum(ring.replication_factor);
        if ring.is_zone_aware {
            let zones = self.goal.zones.max(quorum).min(ring.zones);
            return self.retire(self.resized(self.goal.set_size() * zones, zones));
        }
        let size = self.goal.ingesters.max(quorum);
        if size < ring.ingesters {
            self.store_thin_lines();
            (size..ring.ingesters).for_each(|remaining| self.count_stops(ring.resized(remaining + 1, 1), 1));
            self.push(Action::Remove, self.resized(size, 1), Some(Wait::IndexAfterExit));
        }
    }

    /// Drains the pods that `after` lacks, because the chart would stop them in all zones at once.
    fn retire(&mut self, after: Release) {
        let staying = after.cluster(1).ingester_names();
        let batches = self.batches(|pod| !staying.contains(pod));
        if batches.is_empty() {
            return;
        }
        self.store_thin_lines();
        // The ring is smallest before the last batch.
        let ring = self.current.write_ring();
        let last_ring = ring.resized(after.shape.ingesters + 1, ring.zones.min(after.shape.zones + 1));
        self.count_stops(last_ring, batches.len());
        self.push(Action::Drain(batches), self.current, Some(Wait::IndexAfterFlush));
        self.push(Action::Upgrade(Purpose::RemoveDrained), after, Some(Wait::IndexAfterExit));
    }

    /// Zone after zone if the ring can spare one, and otherwise pod after pod.
    fn batches(&self, is_included: impl Fn(&String) -> bool) -> Vec<Vec<String>> {
        let ring = self.current.write_ring();
        let size = if ring.is_zone_aware && ring.spare() > Some(0) { usize::MAX } else { 1 };
        let mut batches = Vec::new();
        for mut pods in self.current.ingester_sets().iter().map(PodSet::pod_names) {
            pods.retain(&is_included);
            batches.extend(pods.chunks(size).map(<[_]>::to_vec));
        }
        batches
    }

    /// Moves into zones or out of them. The chart sizes the old and the new StatefulSets with one number.
    fn migrate(&mut self) {
        let shape = self.current.shape;
        if shape.is_zone_aware == self.goal.is_zone_aware {
            return;
        }
        let zoned = self.resized(shape.ingesters, shape.zones.max(self.goal.zones));
        let with = |awareness| Release {
            migration: Some(Migration { unzoned: shape.ingesters, awareness }),
            ..zoned
        };
        self.upgrade(Purpose::StartMigration, with(self.current.awareness()));
        if self.goal.is_zone_aware {
            self.upgrade(Purpose::SwitchWriters, with(Awareness::Writers));
            self.flush(Wait::QueryWindow);
            self.upgrade(Purpose::SwitchReaders, with(Awareness::All));
        } else {
            self.upgrade(Purpose::SwitchReaders, with(Awareness::Writers));
            self.upgrade(Purpose::SwitchWriters, with(Awareness::Off));
        }
        self.retire(self.resized(shape.ingesters, self.goal.zones));
    }

    /// The current release with all the settings of the goal that take a restart.
    fn configured(&self) -> Release {
        let shape = self.current.shape;
        let factor = self.goal.replication_factor;
        let shape = ClusterShape {
            strategy: shape.strategy,
            ..self.with_current_objects(self.goal.resized(shape.ingesters, shape.zones))
        };
        let release = Release { shape, ..self.current };
        match shape.mode() {
            Mode::Distributed => release,
            Mode::SimpleScalable => {
                Release { write_factor: factor, read_factor: factor.min(release.read_factor), ..release }
            }
            Mode::SingleBinary => Release { write_factor: factor, read_factor: factor, ..release },
        }
    }

    fn restart(&mut self) {
        if self.configured() == self.current {
            return;
        }
        self.store_thin_lines();
        let shape = self.current.shape;
        let keeps_disks = shape.has_volumes() && self.goal.has_volumes();
        let restarts_all_zones = shape.is_zone_aware && shape.strategy == Strategy::Rolling;
        let can_hold = self.goal.assumed_chart().strategy_key(self.current.shape.mode()).is_some();
        if can_hold && (!keeps_disks || restarts_all_zones && self.goal.strategy == Strategy::Rolling) {
            self.upgrade(Purpose::HoldRestarts, Release { is_manual: true, ..self.current });
        } else if restarts_all_zones {
            self.set_strategy();
        }

        let [old, new] = [self.current, self.configured()].map(Release::write_ring);
        self.count_stops(std::cmp::min_by_key(old, new, |ring| ring.spare()), shape.ingesters);
        // Single binaries switch their queries together with their pushes, so a flush in between isn't possible.
        if self.current.shape.mode() == Mode::SingleBinary
            && old.spare().is_some()
            && self.min_copies < new.replica_count()
        {
            self.flush(Wait::IndexAfterFlush);
        }
        // Kubernetes never updates a pod that lacks a claim, which holds the restarts on any chart.
        let is_manual = self.current.is_manual || !shape.has_volumes() && self.goal.has_volumes();
        if !is_manual && !keeps_disks {
            // A single binary may be killed before it has uploaded the index of what it flushed.
            let wait = (self.current.shape.mode() == Mode::SingleBinary).then_some(Wait::IndexAfterFlush);
            self.push(Action::PrepareRollout, self.current, wait);
        }
        self.upgrade(Purpose::Configure, Release { is_manual, ..self.configured() });
        if is_manual {
            let farewell = if keeps_disks { Farewell::Nothing } else { Farewell::Drain };
            let wait = (!keeps_disks).then_some(Wait::IndexAfterExit);
            let replaced = Release { is_manual: can_hold, ..self.current };
            self.push(Action::Replace(self.batches(|_| true), farewell), replaced, wait);
        }
        if self.current.shape.mode() != Mode::Distributed {
            self.store_thin_lines();
            self.upgrade(
                Purpose::SwitchReaders,
                Release { read_factor: new.replication_factor, ..self.current },
            );
        }
    }

    fn set_strategy(&mut self) {
        let shape = ClusterShape { strategy: self.goal.strategy, ..self.current.shape };
        self.upgrade(Purpose::SetStrategy, Release { shape, is_manual: false, ..self.current });
    }
}
