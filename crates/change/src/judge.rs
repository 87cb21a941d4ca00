//! The one judge of a restart or a fault: a run, and rules for what the engine doesn't simulate.

use ringside_cluster::facts::{
    ChunkStore, DisruptionBudget, InstallMethod, LineHarm, Minio, Mode, Recovery, Storage, Unmounted,
};
use ringside_cluster::shape::{ClusterShape, Strategy};
use ringside_draw::rollout::{LineMark, MIN_OUTAGE_SHARE, RequestMark, RolloutLanes};
use ringside_draw::timeline::LineLevel;
use ringside_engine::internal::IngesterPhase;
use ringside_engine::sim::{GoDuration, SimulationError};

use super::driver::{ChangeRun, RecordedRun};
use super::event::Event;
use super::harm::Harm;
use super::outcome::{LineOutcome, Outcome, RequestLevel, RequestOutcome};
use super::release::to_cluster;
use super::upgrade::Upgrade;

/// With more, an event has the same kind of outcome, and only takes longer to simulate.
const MAX_JUDGED_INGESTERS: usize = 12;

/// By default, a silent node counts as unreachable after 50 s, which its pods tolerate for 300 s.
const EVICTION_SECS: u64 = 350;

/// How Loki really comes back from an event, where its run shows something else.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Comeback {
    ByHand,
    OnAnotherNode,
    /// A new pod is created, and waits for the volume of the old one.
    WithItsVolume,
    /// The new pod runs before the old one stops.
    Overlapping,
    /// The same, but both want one volume. The outcome is that of stopping the old one first.
    SharingVolume,
}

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
    pub outcome: Outcome,
    pub recorded: RecordedRun,
}

impl JudgedEvent {
    /// `None` unless this is an upgrade that stops the pods in the same order as a drain, which then needs no run.
    pub fn to_drain(&self) -> Option<Self> {
        (self.event == Event::Upgrade
            && self.event.comeback(self.shape).is_none()
            && eviction_order(self.shape) == self.shape.strategy)
            .then(|| self.clone().into_drain())
    }

    fn into_drain(mut self) -> Self {
        if self.shape.minio == Minio::Ephemeral {
            self.outcome.lines = LineOutcome::AllLost;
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
fn eviction_order(shape: ClusterShape) -> Strategy {
    match (shape.budget(), shape.zones) {
        (DisruptionBudget::Loose, 1) if shape.ingesters > 1 => {
            Strategy::ZoneAfterZone { percent: 200 / sample(shape).ingesters }
        }
        (DisruptionBudget::Loose, _) | (_, 1) => Strategy::Rolling,
        _ => Strategy::ZoneAfterZone { percent: 0 },
    }
}

/// The lane must not say "safe" where a rule knows better than the run.
fn mark_lines_by_rule(lines: LineOutcome, lanes: &mut RolloutLanes) {
    let level = match lines {
        LineOutcome::Unknown => LineLevel::Unknown,
        LineOutcome::UnflushedLost | LineOutcome::AllLost => LineLevel::Lost,
        _ => return,
    };
    let end = lanes.end + 1;
    let phases = lanes.pods.iter().flat_map(|pod| pod.phases.spans(end));
    let stops = phases.filter(|(_, phase)| *phase >= IngesterPhase::Down).map(|(seconds, _)| seconds.start);
    let first_stop = stops.min().unwrap_or(0);
    lanes.lines.cover(&(first_stop..end), LineMark { level, share: 1.0, has_earlier: true });
}

impl Event {
    pub fn judge(self, shape: ClusterShape) -> Result<JudgedEvent, SimulationError> {
        let judged = match self {
            Self::Drain => {
                let evicting = ClusterShape { strategy: eviction_order(shape), ..shape };
                Self::Upgrade.simulate(evicting)?.into_drain()
            }
            // A container outlasts a restart of its machine, and so do its own files.
            Self::NodeOutage if shape.platform == InstallMethod::Compose => {
                let storage =
                    if shape.storage == Storage::EmptyDir { Storage::Filesystem } else { shape.storage };
                self.simulate(ClusterShape { has_volumes: shape.has_wal, storage, ..shape })?
            }
            _ => self.simulate(shape)?,
        };
        Ok(JudgedEvent { shape, outcome: self.apply_comeback(shape, judged.outcome), ..judged })
    }

    /// `None` if the run shows it, or if the other ingesters do the work meanwhile.
    pub fn comeback(self, shape: ClusterShape) -> Option<Comeback> {
        let lost_pods = if let Self::Crash { pods } = self { pods } else { 1 };
        if shape.spare() >= Some(lost_pods) {
            return None;
        }

        match (self, shape.recovery) {
            (Self::Crash { .. }, Recovery::ByHand)
            | (Self::NodeOutage, Recovery::ByHand | Recovery::AfterCrash) => Some(Comeback::ByHand),
            (Self::NodeLoss | Self::NodeOutage, recovery) if recovery.is_deployment() => {
                Some(if shape.needs_its_volume() { Comeback::WithItsVolume } else { Comeback::OnAnotherNode })
            }
            (Self::Upgrade, Recovery::RollingDeployment) if shape.ingesters == 1 => {
                Some(if shape.needs_its_volume() { Comeback::SharingVolume } else { Comeback::Overlapping })
            }
            _ => None,
        }
    }

    fn apply_comeback(self, shape: ClusterShape, mut outcome: Outcome) -> Outcome {
        const RETRIED: RequestOutcome = RequestOutcome { level: RequestLevel::Retried, failing_seconds: 0 };

        match self.comeback(shape) {
            // An hour stands for "until you start it".
            Some(Comeback::ByHand) => outcome.lasting(3_600),
            Some(Comeback::OnAnotherNode) => {
                for requests in [&mut outcome.pushes, &mut outcome.queries] {
                    requests.failing_seconds = requests.failing_seconds.min(EVICTION_SECS);
                }
                outcome.lasting(EVICTION_SECS)
            }
            Some(Comeback::WithItsVolume) => outcome.lasting(EVICTION_SECS),
            Some(Comeback::Overlapping) => Outcome { pushes: RETRIED, queries: RETRIED, ..outcome },
            Some(Comeback::SharingVolume) | None => outcome,
        }
    }

    fn simulate(self, shape: ClusterShape) -> Result<JudgedEvent, SimulationError> {
        let mut cluster = to_cluster(sample(shape));
        cluster.settings.index.worst_case = true;
        // A container that restarts keeps even an emptyDir.
        if shape.replays_after_crash() && matches!(self, Self::Crash { .. }) {
            cluster.options.ingester.wal_replay = GoDuration::secs(shape.replay_secs);
        }
        if self.takes_every_pod(shape) {
            // No query frontend is left to try again.
            cluster.settings.query_tries = 1;
            cluster.settings.waits_for_ready = shape.waits_for_ready();
            // By default, the chart's memberlist Service lists no pod before it is Ready, so each starts a ring of its own.
            cluster.options.dns.publish_not_ready_addresses = !shape.platform.is_kubernetes();
        }
        let simulated_batches = cluster.batches().len() as u64;

        let mut recorded = self.script(cluster).record(&mut |_| {})?;
        let simulated_lines = recorded.harm.lines;
        recorded.harm.lines = simulated_lines.max(self.lines_by_rule(shape, simulated_lines));
        self.mark_requests_to_stopped_pods(shape, &mut recorded.lanes);
        if self != Self::Upgrade {
            recorded.lanes.join_failures();
        }
        // The only pod fails all requests or none, but a run counts whole seconds, and the answers that follow a hang.
        if shape.ingesters == 1 {
            recorded.lanes.failures.iter_mut().for_each(|period| period.share = 1.0);
        }

        let mut outcome = Outcome::of(self, &recorded);
        if simulated_lines < LineHarm::Unknown {
            mark_lines_by_rule(outcome.lines, &mut recorded.lanes);
        }
        if self == Self::Upgrade {
            let batches = to_cluster(shape).batches().len() as u64;
            for requests in [&mut outcome.pushes, &mut outcome.queries] {
                requests.failing_seconds = requests.failing_seconds * batches / simulated_batches;
            }
            // A push that arrives before the news that its only ingester leaves is refused. A run may have none.
            if shape.spare() == Some(0) {
                outcome.pushes.level = outcome.pushes.level.max(RequestLevel::Retried);
            }
        }
        if self.ends_in_crash_loop(shape) {
            // An hour stands for "until you fix it".
            outcome = outcome.lasting(3_600);
        }
        Ok(JudgedEvent { event: self, shape, outcome, recorded })
    }

    /// Whether recent lines only outlast the event because every ingester with a copy replays its WAL.
    pub fn replays_every_copy(self, shape: ClusterShape) -> bool {
        let is_flushed = shape.flushes_on_shutdown && shape.does_last_flush_end();
        match self {
            _ if !shape.has_wal => false,
            Self::Upgrade => shape.restart_lines() == LineHarm::None && !is_flushed,
            Self::Crash { pods } => pods >= shape.replica_count() && shape.replays_after_crash(),
            _ => false,
        }
    }

    /// Whether several single binaries crash, and none is left.
    pub fn takes_every_pod(self, shape: ClusterShape) -> bool {
        shape.mode() == Mode::SingleBinary
            && shape.ingesters > 1
            && self == Self::Crash { pods: shape.ingesters }
    }

    /// Whether a pod comes back with a WAL that its liveness probe doesn't let it replay.
    pub fn ends_in_crash_loop(self, shape: ClusterShape) -> bool {
        let keeps_wal = match self {
            Self::Crash { .. } => true,
            Self::NodeOutage | Self::ZoneOutage => shape.has_volumes,
            Self::Upgrade | Self::Drain => {
                shape.has_volumes && !(shape.flushes_on_shutdown && shape.does_last_flush_end())
            }
            _ => false,
        };
        keeps_wal && shape.kills_replay()
    }

    /// A simulated pod has one disk, and only a single binary can keep chunks there.
    fn lines_by_rule(self, shape: ClusterShape, simulated: LineHarm) -> LineHarm {
        let chunks = shape.chunks();
        let loses_chunks =
            chunks == ChunkStore::Ephemeral || chunks == ChunkStore::OnVolume && self == Self::NodeLoss;
        let lines = match self {
            // A query that misses the only copy still succeeds.
            Self::Upgrade if shape.replica_count() == 1 && shape.ingesters > 1 => {
                shape.restart_lines().max(LineHarm::EarlierHidden)
            }
            Self::Upgrade => shape.restart_lines(),
            Self::Crash { pods } => match shape.unmounted() {
                Unmounted::Nothing => LineHarm::None,
                _ if shape.spare() >= Some(pods) => LineHarm::None,
                // A line may have been accepted with no more copies than have crashed.
                _ if pods < shape.replica_count() => LineHarm::Unknown,
                Unmounted::Wal => LineHarm::UnflushedLost,
                Unmounted::Chunks => LineHarm::AllLost,
            },
            Self::NodeLoss | Self::NodeOutage if loses_chunks && simulated.is_loss() => LineHarm::AllLost,
            _ => LineHarm::None,
        };
        if shape.needs_shared_disk() { lines.max(LineHarm::Unknown) } else { lines }
    }

    /// The simulator's clients avoid a stopped pod at once, but a real Service may still send them there.
    fn mark_requests_to_stopped_pods(self, shape: ClusterShape, lanes: &mut RolloutLanes) {
        /// Kubernetes' `node-monitor-grace-period`, after which the pods of a silent node aren't Ready.
        const NODE_GRACE_SECS: u64 = 50;

        let listed_until = match self {
            _ if !shape.has_ingesters_behind_service() => return,
            _ if shape.lists_unready_pods => lanes.end + 1,
            Self::NodeLoss => NODE_GRACE_SECS,
            _ => return,
        };
        // A stopped pod refuses a query at once, but a silent node lets it run into its timeout.
        let query_mark = match self {
            Self::NodeLoss => RequestMark::Fails((1.0 / shape.ingesters as f64).min(MIN_OUTAGE_SHARE / 2.0)),
            _ => RequestMark::Retried,
        };
        let phases = lanes.pods.iter().flat_map(|pod| pod.phases.spans(listed_until));
        for (seconds, _) in phases.filter(|(_, phase)| *phase >= IngesterPhase::Down) {
            lanes.pushes.cover(&seconds, RequestMark::Retried);
            if shape.mode() == Mode::SingleBinary {
                lanes.queries.cover(&seconds, query_mark);
            }
        }
    }
}
