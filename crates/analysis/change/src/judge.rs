//! Runs an event on a cluster, or on a sample of its pods, and takes the outcome from that run.

use ringside_cluster::facts::{DisruptionBudget, LineHarm, Minio, Mode};
use ringside_cluster::shape::path::PathPod;
use ringside_cluster::shape::{ClusterShape, Strategy};
use ringside_engine::sim::experiment::rolling_update::RequestKind;
use ringside_engine::sim::{Lifetime, RunSettings, SimulationError, Target};

use super::driver::{ChangeRun, ChangeScript, RecordedRun};
use super::event::Event;
use super::harm::Harm;
use super::outcome::{EventOutcome, LineOutcome, RequestLevel, Unsimulated};
use super::release::to_cluster;
use super::upgrade::Upgrade;

/// With more, an event has the same kind of outcome, and only takes longer to simulate.
const MAX_JUDGED_INGESTERS: usize = 12;

/// What can be said of a cluster without a run. The worse of two is the greater.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Prognosis {
    pub lines: LineHarm,
    pub restart_fails_requests: bool,
    pub lacks_spare: bool,
}

impl Prognosis {
    /// `None` if requests fail without any fault.
    pub fn of(shape: ClusterShape) -> Option<Self> {
        Some(Self {
            lines: shape.restart_lines(),
            restart_fails_requests: shape.restart_breaks_quorum(),
            lacks_spare: shape.spare()? == 0,
        })
    }
}

impl Upgrade {
    /// Only runs a sample of the pods, which can't show what becomes of all lines. `lines` says that.
    pub fn judge(&self, lines: LineHarm) -> Result<(Harm, ChangeRun), SimulationError> {
        let run = self.estimate(1)?;
        Ok((Harm::new(&run.outcome, lines), run))
    }
}

/// An event's outcome, and the run that shows it.
#[derive(Debug, Clone)]
pub struct JudgedEvent {
    pub event: Event,
    pub shape: ClusterShape,
    pub outcome: EventOutcome,
    pub recorded: RecordedRun,
}

impl JudgedEvent {
    /// `None` unless this is an upgrade that does the same as a drain, which then needs no run.
    pub fn to_drain(&self) -> Option<Self> {
        let shape = self.shape;
        let depends_on_node = shape.is_pinned || shape.folders.has(Lifetime::Node);
        let is_same = self.event == Event::Upgrade
            && self.outcome.unsimulated.is_none()
            && !depends_on_node
            && !evicts_more_than_upgrade(shape)
            && !shape.recreates_gateways()
            && eviction_order(shape) == shape.strategy;
        is_same.then(|| {
            let drain = self.clone().evict_unsimulated_pods();
            Self { event: Event::Drain, outcome: evict_minio(drain.outcome, shape), ..drain }
        })
    }

    /// A drain's own run only differs in that it names them.
    fn evict_unsimulated_pods(mut self) -> Self {
        if self.shape.unsimulated_lone_pods().next().is_some() {
            let EventOutcome { queries, unsimulated, .. } = &mut self.outcome;
            *unsimulated = Some(Unsimulated::LoneQueryPod);
            queries.level = queries.level.max(RequestLevel::Unknown);
        }
        self
    }
}

/// No run has MinIO's pod, which a drain also evicts.
fn evict_minio(outcome: EventOutcome, shape: ClusterShape) -> EventOutcome {
    if shape.minio == Minio::Ephemeral {
        EventOutcome { lines: LineOutcome::AllLost, rests_on_replay: false, ..outcome }
    } else {
        outcome
    }
}

pub fn does_drain_stop_gateways(shape: ClusterShape) -> bool {
    let (gateways, gateways_lack_budget) = (shape.simulated_gateways(), !shape.has_gateway_budget());
    RunSettings { gateways, gateways_lack_budget, ..RunSettings::default() }.does_drain_stop_gateways()
}

/// An eviction doesn't wait for the pod's successor.
fn evicts_more_than_upgrade(shape: ClusterShape) -> bool {
    does_drain_stop_gateways(shape) || shape.lone_pods().count() > shape.pods_stopped_by_upgrade().count()
}

/// Replaces the cluster's only pod of this kind, and nothing else.
pub fn restart_lone_pod(shape: ClusterShape, kind: PathPod) -> Result<ChangeRun, SimulationError> {
    let mode = if kind.target == Target::Read { Mode::SimpleScalable } else { Mode::Distributed };
    // Neither the ring nor a gateway has a part in it.
    let shape = shape.with_recreated_gateways(false);
    let from = to_cluster(ClusterShape { replication_factor: 1, ..shape.resized(1, 1).in_mode(mode) });
    let mut to = from.clone();
    to.sets.iter_mut().filter(|set| set.group.target == kind.target).for_each(|set| set.revision += 1);
    Upgrade { from, to }.script().run()
}

/// Replaces all gateways at once, before ingesters whose own restart fails no request.
pub fn recreate_gateways() -> Result<ChangeRun, SimulationError> {
    let shape = ClusterShape { gateway_pods: Some(1), ..ClusterShape::replicated(3, 1, 3) };
    Upgrade::restart(to_cluster(shape.with_recreated_gateways(true))).script().run()
}

/// The pods that are simulated, and stand for all.
pub fn sample(shape: ClusterShape) -> ClusterShape {
    ClusterShape {
        ingesters: shape.ingesters.min(MAX_JUDGED_INGESTERS.next_multiple_of(shape.zones)),
        ..shape
    }
}

/// The rollout that stops as many pods at once as a drain may. Without a budget, two nodes are drained at once.
pub fn eviction_order(shape: ClusterShape) -> Strategy {
    match (shape.budget(), shape.zones) {
        (DisruptionBudget::Loose, 1) if shape.ingesters > 1 => {
            Strategy::ZoneAfterZone { percent: 200 / sample(shape).ingesters }
        }
        (DisruptionBudget::Loose, _) | (_, 1) => Strategy::Rolling,
        _ => Strategy::ZoneAfterZone { percent: 0 },
    }
}

impl Event {
    pub fn judge(self, shape: ClusterShape) -> Result<JudgedEvent, SimulationError> {
        let recorded = self.stage(shape, sample(shape).ingesters).record(&mut |_| {})?;
        Ok(JudgedEvent { event: self, shape, outcome: self.conclude(shape, &recorded.run), recorded })
    }

    fn restart_order(self, shape: ClusterShape) -> ClusterShape {
        ClusterShape {
            strategy: if self == Self::Drain { eviction_order(shape) } else { shape.strategy },
            ..shape
        }
    }

    /// The script of its row, with this many of the cluster's ingesters.
    pub(crate) fn stage(self, shape: ClusterShape, ingesters: usize) -> ChangeScript {
        let mut cluster = to_cluster(ClusterShape { ingesters, ..self.restart_order(shape) });
        // Other runs are the same with any number of gateways.
        if matches!(self, Self::GatewayLoss | Self::Drain) {
            cluster.settings.gateways = shape.simulated_gateways();
        }
        self.script(cluster)
    }

    /// The outcome for the whole cluster, from a run of `stage`.
    pub(crate) fn conclude(self, shape: ClusterShape, run: &ChangeRun) -> EventOutcome {
        let mut outcome = run.judge();
        if matches!(self, Self::Upgrade | Self::Drain) && outcome.awaits.is_none() {
            let count_batches = |ingesters| {
                to_cluster(ClusterShape { ingesters, ..self.restart_order(shape) }).batches().len() as u64
            };
            let (batches, simulated_batches) =
                (count_batches(shape.ingesters), count_batches(ClusterShape::of(&run.spec).ingesters));
            let EventOutcome { pushes, queries, .. } = &mut outcome;
            for (requests, kind) in [(pushes, RequestKind::Pushes), (queries, RequestKind::Queries)] {
                if !run.outcome.fails_only_at_start(kind) {
                    requests.failing_seconds = requests.failing_seconds * batches / simulated_batches;
                }
            }
            // A push that arrives before the news that its only ingester leaves is refused. A run may have none.
            if shape.spare() == Some(0) {
                outcome.pushes.level = outcome.pushes.level.max(RequestLevel::Retried);
            }
        }
        outcome.rests_on_replay = outcome.lines == LineOutcome::Safe && self.replays_every_copy(shape);
        if self == Self::Drain { evict_minio(outcome, shape) } else { outcome }
    }

    /// Whether recent lines only outlast the event because every ingester with a copy replays its WAL.
    pub fn replays_every_copy(self, shape: ClusterShape) -> bool {
        let is_flushed = shape.flushes_on_shutdown && shape.does_last_flush_end();
        match self {
            _ if !shape.has_wal => false,
            Self::Upgrade | Self::Drain => shape.restart_lines() == LineHarm::None && !is_flushed,
            Self::Crash { pods } => pods >= shape.replica_count() && shape.replays_after_crash(),
            _ => false,
        }
    }

    /// Whether it leaves only one of three copies complete, because pushes disturb the replays of the other two.
    pub fn hides_by_replay(self, shape: ClusterShape) -> bool {
        self == Self::Crash { pods: 2 } && shape.replica_count() == 3 && shape.replays_after_crash()
    }

    /// Whether several single binaries crash, and none is left.
    pub fn takes_every_pod(self, shape: ClusterShape) -> bool {
        shape.mode() == Mode::SingleBinary
            && shape.ingesters > 1
            && self == Self::Crash { pods: shape.ingesters }
    }
}
