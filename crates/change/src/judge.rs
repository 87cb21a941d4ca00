//! Judges a restart or a fault by a run. The log lines of a restart also follow the rule that `config` uses.

use ringside_cluster::facts::{ChunkStore, LineHarm, Mode, flush_ends_in_time};
use ringside_draw::rollout::{RequestMark, RolloutLanes};
use ringside_engine::internal::IngesterPhase;
use ringside_engine::sim::{GoDuration, LifecyclerOptions, SimulationError, StoreKind};
use ringside_simulator::setup::shape::{ClusterShape, Storage};

use super::cluster::{Cluster, DISK_WORK};
use super::driver::{ChangeRun, RecordedRun};
use super::event::Event;
use super::harm::Harm;
use super::outcome::Outcome;
use super::release::Release;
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

/// A cluster, with what is assumed about it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ClusterModel {
    pub shape: ClusterShape,
    pub mode: Mode,
    pub has_wal: bool,
    pub ring_store: StoreKind,
    pub heartbeat_period: GoDuration,
    pub grace_secs: u64,
    pub flush_time: GoDuration,
    pub replay_time: GoDuration,
}

/// An event's outcome, and the run that shows it.
#[derive(Debug, Clone)]
pub struct JudgedEvent {
    pub event: Event,
    pub model: ClusterModel,
    pub outcome: Outcome,
    pub recorded: RecordedRun,
}

impl ClusterModel {
    pub fn new(shape: ClusterShape, mode: Mode) -> Self {
        // Only Distributed mode has zones.
        let mode = if shape.zones > 1 { Mode::Distributed } else { mode };
        Self {
            shape,
            mode,
            has_wal: true,
            ring_store: StoreKind::Memberlist,
            heartbeat_period: LifecyclerOptions::default().heartbeat_period,
            grace_secs: mode.default_grace_secs(),
            flush_time: DISK_WORK,
            replay_time: DISK_WORK,
        }
    }

    /// `None` keeps the chart's default.
    pub fn with_grace(self, secs: Option<u64>) -> Self {
        Self { grace_secs: secs.unwrap_or(self.grace_secs), ..self }
    }

    fn does_last_flush_end(self) -> bool {
        flush_ends_in_time(self.flush_time.0.as_secs(), self.grace_secs)
    }

    /// What it does to earlier lines that every pod is replaced.
    pub fn restart_lines(self) -> LineHarm {
        self.shape.restart_lines().with_last_flush(self.does_last_flush_end())
    }

    /// Whether a restart only loses lines because pods are killed before they have flushed.
    pub fn cuts_flush_short(self) -> bool {
        self.restart_lines() != self.shape.restart_lines()
    }

    /// Whether recent lines only outlast the event because every ingester with a copy replays its WAL.
    pub fn replays_every_copy(self, event: Event) -> bool {
        let is_flushed = self.shape.flushes_on_shutdown && self.does_last_flush_end();
        match event {
            _ if !self.has_wal => false,
            Event::Upgrade => self.restart_lines() == LineHarm::None && !is_flushed,
            Event::Crash { pods } => pods >= self.shape.replica_count(),
            _ => false,
        }
    }

    pub fn cluster(self) -> Cluster {
        let mut cluster = Release::new(self.shape, self.mode).cluster(1);
        let options = &mut cluster.options;
        options.store = self.ring_store;
        options.lifecycler.heartbeat_period = self.heartbeat_period;
        options.deployment.termination_grace_period = GoDuration::secs(self.grace_secs);
        options.ingester.wal = self.has_wal;
        options.ingester.flush_duration = self.flush_time;
        if self.shape.has_volumes {
            options.ingester.wal_replay = self.replay_time;
        }
        cluster
    }

    /// The pods that are simulated, and stand for all.
    pub fn sample(self) -> Self {
        let ingesters = self.shape.ingesters.min(MAX_JUDGED_INGESTERS.next_multiple_of(self.shape.zones));
        Self { shape: ClusterShape { ingesters, ..self.shape }, ..self }
    }

    /// Whether some querier only finds flushed lines if the pods share one folder, which no setting says.
    pub fn needs_shared_disk(self) -> bool {
        self.shape.storage != Storage::ObjectStore
            && (self.shape.ingesters > 1 || self.mode != Mode::SingleBinary)
    }

    /// Whether the clients' Service chooses among several pods with ingesters.
    pub fn has_ingesters_behind_service(self) -> bool {
        self.mode != Mode::Distributed && self.shape.ingesters > 1
    }

    pub fn judge(self, event: Event) -> Result<JudgedEvent, SimulationError> {
        let mut cluster = self.sample().cluster();
        cluster.settings.index.worst_case = true;
        if self.has_wal && matches!(event, Event::Crash { .. }) {
            cluster.options.ingester.wal_replay = self.replay_time;
        }
        let simulated_batches = cluster.batches().len() as u64;
        let mut recorded = event.script(cluster).record(&mut |_| {})?;
        recorded.harm.lines = recorded.harm.lines.max(self.lines_by_rule(event, recorded.harm.lines));
        self.mark_retries(event, &mut recorded.lanes);
        if event != Event::Upgrade {
            recorded.lanes.join_failures();
        }
        // The only pod fails all requests or none, but a run counts whole seconds, and the answers that follow a hang.
        if self.shape.ingesters == 1 {
            recorded.lanes.failures.iter_mut().for_each(|period| period.share = 1.0);
        }

        let mut outcome = Outcome::of(event, &recorded);
        if event == Event::Upgrade {
            let batches = self.cluster().batches().len() as u64;
            for requests in [&mut outcome.pushes, &mut outcome.queries] {
                requests.failing_seconds = requests.failing_seconds * batches / simulated_batches;
            }
        }
        Ok(JudgedEvent { event, model: self, outcome, recorded })
    }

    /// A simulated pod has one disk, and only a single binary can keep chunks there.
    fn lines_by_rule(self, event: Event, simulated: LineHarm) -> LineHarm {
        let chunks = self.shape.chunks();
        let loses_chunks =
            chunks == ChunkStore::Ephemeral || chunks == ChunkStore::OnVolume && event == Event::NodeLoss;
        let lines = match event {
            Event::Upgrade => self.restart_lines(),
            Event::NodeLoss | Event::NodeOutage if loses_chunks && simulated.is_loss() => LineHarm::AllLost,
            _ => LineHarm::None,
        };
        if self.needs_shared_disk() { lines.max(LineHarm::Unknown) } else { lines }
    }

    /// The simulator's clients avoid a stopped pod at once, but a real Service may still send them there.
    fn mark_retries(self, event: Event, lanes: &mut RolloutLanes) {
        /// Kubernetes' `node-monitor-grace-period`, after which the pods of a silent node aren't Ready.
        const NODE_GRACE_SECS: u64 = 50;

        let listed_until = match event {
            _ if !self.has_ingesters_behind_service() => return,
            _ if self.shape.lists_unready_pods => lanes.end + 1,
            Event::NodeLoss => NODE_GRACE_SECS,
            _ => return,
        };
        let phases = lanes.pods.iter().flat_map(|pod| pod.phases.spans(listed_until));
        for (seconds, _) in phases.filter(|(_, phase)| *phase >= IngesterPhase::Down) {
            lanes.pushes.cover(&seconds, RequestMark::Retried);
            if self.mode == Mode::SingleBinary {
                lanes.queries.cover(&seconds, RequestMark::Retried);
            }
        }
    }
}
