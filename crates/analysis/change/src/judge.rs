//! Runs an event on a cluster, or on a sample of its pods, and takes the outcome from that run.

use ringside_cluster::facts::{DisruptionBudget, LineHarm, Minio, Mode};
use ringside_cluster::shape::{ClusterShape, Strategy};
use ringside_engine::sim::experiment::rolling_update::RequestKind;
use ringside_engine::sim::{Lifetime, SimulationError};

use super::driver::{ChangeRun, RecordedRun};
use super::event::Event;
use super::harm::Harm;
use super::hindrance::Hindrance;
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
            && eviction_order(shape) == shape.strategy;
        is_same.then(|| self.clone().evict_lone_pods().into_drain())
    }

    /// A drain's own run only differs in that it names them.
    fn evict_lone_pods(mut self) -> Self {
        let part =
            Unsimulated::of_lone_pods(self.shape.has_lone_distributor(), self.shape.has_lone_query_pod());
        let Some(part) = part else { return self };

        let EventOutcome { pushes, queries, unsimulated, .. } = &mut self.outcome;
        *unsimulated = Some(part);
        for (requests, kind) in [(pushes, RequestKind::Pushes), (queries, RequestKind::Queries)] {
            requests.level = requests.level.max(Hindrance::Unsimulated(part).level(kind));
        }
        self
    }

    /// No run has MinIO's pod, which a drain also evicts.
    fn into_drain(mut self) -> Self {
        if self.shape.minio == Minio::Ephemeral {
            (self.outcome.lines, self.outcome.rests_on_replay) = (LineOutcome::AllLost, false);
        }
        Self { event: Event::Drain, ..self }
    }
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
        let strategy = if self == Self::Drain { eviction_order(shape) } else { shape.strategy };
        let restarted = ClusterShape { strategy, ..shape };
        let mut cluster = to_cluster(sample(restarted));
        // No other event touches the gateways, so their runs are the same with any number of them.
        if self == Self::GatewayLoss {
            cluster.settings.gateways = shape.simulated_gateways();
        }
        let simulated_batches = cluster.batches().len() as u64;
        let recorded = self.script(cluster).record(&mut |_| {})?;

        let mut outcome = recorded.run.judge();
        if matches!(self, Self::Upgrade | Self::Drain) && outcome.awaits.is_none() {
            let batches = to_cluster(restarted).batches().len() as u64;
            for requests in [&mut outcome.pushes, &mut outcome.queries] {
                requests.failing_seconds = requests.failing_seconds * batches / simulated_batches;
            }
            // A push that arrives before the news that its only ingester leaves is refused. A run may have none.
            if shape.spare() == Some(0) {
                outcome.pushes.level = outcome.pushes.level.max(RequestLevel::Retried);
            }
        }
        outcome.rests_on_replay = outcome.lines == LineOutcome::Safe && self.replays_every_copy(shape);
        let judged = JudgedEvent { event: self, shape, outcome, recorded };
        Ok(if self == Self::Drain { judged.into_drain() } else { judged })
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
