//! `ClusterShape`: a cluster with its unknowns settled, and what follows from it without a run.

pub mod omissions;
pub mod path;
pub mod presets;
mod run;

use ringside_engine::dskit::ring::{push_quorum, query_quorum, query_spare_zones};
use ringside_engine::sim::{Folders, Lifetime, StoreKind};

use crate::facts::tuning::{Tunable, Tuning};
use crate::facts::{
    ASSUMED_FLUSH_SECS, Chart, ChunkStore, ClaimDeletion, ClusterFacts, DisruptionBudget, Fact,
    InstallMethod, LineHarm, MAX_GRACE_SECS, Machines, Minio, Mode, Newer, OTHER_TARGETS, Recovery, Storage,
    Update, Wal, flush_ends_in_time,
};

/// Zones are named after the letters of the alphabet.
pub const MAX_ZONES: usize = 26;

/// The fields are those of `ClusterFacts`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ClusterShape {
    pub platform: InstallMethod,
    pub chart: Option<Chart>,
    pub newer: Newer,
    /// Zones override it: see `mode`.
    pub given_mode: Mode,
    pub ingesters: usize,
    /// 1 for a cluster without zones.
    pub zones: usize,
    pub is_zone_aware: bool,
    pub other_pods: [Option<u16>; OTHER_TARGETS.len()],
    pub gateway_pods: Option<usize>,
    pub replication_factor: usize,
    pub ring_store: StoreKind,
    pub has_wal: bool,
    pub folders: Folders,
    pub flushes_on_shutdown: bool,
    /// Whether an ingester can only run on its own node.
    pub is_pinned: bool,
    /// `None` if the platform implies it: see `machines`.
    pub given_machines: Option<Machines>,
    pub minio: Minio,
    pub claim_deletion: Option<ClaimDeletion>,
    /// `None` for the chart's default: see `budget`.
    pub given_budget: Option<DisruptionBudget>,
    pub recovery: Recovery,
    pub strategy: Strategy,
    pub is_updated_by_hand: bool,
    /// `None` for the chart's default, like `given_grace_secs`. That follows the zones and the mode.
    pub given_unregister: Option<bool>,
    pub lists_unready_pods: bool,
    pub stream_limit: usize,
    pub given_grace_secs: Option<u64>,
    pub heartbeat_timeout_secs: u64,
    pub heartbeat_period_secs: u64,
    pub max_chunk_age_secs: u64,
    pub chunk_idle_secs: u64,
    pub readiness_delay_secs: u64,
    pub liveness_limit_secs: u64,
    pub flush_secs: u64,
    pub replay_secs: u64,
    /// What differs from `usual_tuning`.
    pub tuning: Tuning,
    pub has_unread_values: bool,
}

impl ClusterShape {
    /// The cluster of lessons and presets: volumes, an object store, and Loki's defaults, which include no zone awareness.
    pub const fn new(ingesters: usize, zones: usize) -> Self {
        Self {
            platform: InstallMethod::Helm,
            chart: None,
            newer: Newer::Nothing,
            given_mode: Mode::Distributed,
            ingesters,
            zones,
            is_zone_aware: false,
            other_pods: [None; OTHER_TARGETS.len()],
            gateway_pods: None,
            replication_factor: 3,
            ring_store: StoreKind::Memberlist,
            has_wal: true,
            folders: Folders { wal: Lifetime::Claim, chunks: None, index: None },
            flushes_on_shutdown: false,
            is_pinned: false,
            given_machines: None,
            minio: Minio::Off,
            claim_deletion: None,
            given_budget: None,
            recovery: Recovery::InPlace,
            strategy: Strategy::Rolling,
            is_updated_by_hand: false,
            given_unregister: None,
            lists_unready_pods: false,
            stream_limit: 5_000,
            given_grace_secs: None,
            heartbeat_timeout_secs: 60,
            heartbeat_period_secs: 5,
            max_chunk_age_secs: 7_200,
            chunk_idle_secs: 1_800,
            readiness_delay_secs: 15,
            liveness_limit_secs: 0,
            flush_secs: ASSUMED_FLUSH_SECS,
            replay_secs: 30,
            tuning: Tuning::USUAL,
            has_unread_values: false,
        }
    }

    /// Takes the first candidate of each fact. What is absent has the value that stored links give it.
    pub fn settle(facts: &ClusterFacts) -> Self {
        /// A run gives up on a pod that takes much longer.
        const MAX_WAIT_SECS: u64 = 900;

        let usual = Self::new(1, 1);
        let secs = |fact: &Fact<usize>, usual| fact.assumed().map_or(usual, |secs| secs as u64);
        let durability = &facts.durability;
        let wal = durability.wal_lifetime.assumed().unwrap_or(usual.folders.wal);
        let ingesters = facts.ingesters.assumed().unwrap_or(usual.ingesters);
        let zones = facts.zones.assumed().unwrap_or(usual.zones).clamp(1, MAX_ZONES);
        let usual_mode = if ingesters == 1 { Mode::SingleBinary } else { Mode::Distributed };

        let mut shape = Self {
            platform: facts.platform.assumed().unwrap_or(usual.platform),
            chart: facts.chart.assumed(),
            newer: facts.newer.assumed().unwrap_or(usual.newer),
            given_mode: facts.mode.assumed().unwrap_or(usual_mode),
            ingesters,
            zones,
            is_zone_aware: zones > 1 && facts.zone_awareness.assumed() != Some(false),
            other_pods: facts.other_pods.each_ref().map(|count| count.assumed()?.try_into().ok()),
            gateway_pods: facts.gateway_pods.assumed(),
            replication_factor: facts.replication_factor.assumed().unwrap_or(usual.replication_factor),
            ring_store: facts.ring_store.assumed().unwrap_or(usual.ring_store),
            has_wal: durability.has_wal.assumed().unwrap_or(usual.has_wal),
            folders: Folders {
                wal,
                chunks: durability.chunk_folder.assumed().and_then(|folder| folder.lifetime(wal)),
                index: durability.index_lifetime.assumed().filter(|index| *index < wal),
            },
            flushes_on_shutdown: durability.flush_on_shutdown.assumed().unwrap_or(usual.flushes_on_shutdown),
            is_pinned: facts.is_pinned.assumed().unwrap_or(usual.is_pinned),
            given_machines: facts.machines.assumed(),
            minio: facts.minio.assumed().unwrap_or(usual.minio),
            claim_deletion: facts.claim_deletion.assumed(),
            given_budget: facts.disruption_budget.assumed(),
            recovery: facts.recovery.assumed().unwrap_or(usual.recovery),
            strategy: Strategy::of(facts),
            is_updated_by_hand: facts.is_manual.assumed() == Some(true),
            given_unregister: facts.unregisters.assumed(),
            lists_unready_pods: facts.lists_unready_pods.assumed().unwrap_or(usual.lists_unready_pods),
            stream_limit: facts.stream_limit.assumed().unwrap_or(usual.stream_limit),
            given_grace_secs: durability.grace_secs.assumed().map(|secs| MAX_GRACE_SECS.min(secs as u64)),
            heartbeat_timeout_secs: secs(&facts.heartbeat_timeout_secs, usual.heartbeat_timeout_secs),
            heartbeat_period_secs: secs(&facts.heartbeat_period_secs, usual.heartbeat_period_secs),
            max_chunk_age_secs: secs(&facts.max_chunk_age_secs, usual.max_chunk_age_secs),
            chunk_idle_secs: secs(&facts.chunk_idle_secs, usual.chunk_idle_secs),
            readiness_delay_secs: secs(&facts.readiness_delay_secs, usual.readiness_delay_secs)
                .min(MAX_WAIT_SECS),
            liveness_limit_secs: secs(&facts.liveness_limit_secs, usual.liveness_limit_secs),
            flush_secs: secs(&facts.flush_secs, usual.flush_secs).min(MAX_WAIT_SECS),
            replay_secs: secs(&facts.replay_secs, usual.replay_secs).min(MAX_WAIT_SECS),
            tuning: facts.tuning,
            has_unread_values: !facts.unread.is_empty(),
        };
        shape.tuning = shape.tuning.without(&shape.usual_tuning());
        // Only Kubernetes has Deployments, and it always restarts a container.
        if shape.recovery.is_deployment() != shape.platform.is_kubernetes() {
            shape.recovery = usual.recovery;
        }
        // Without a WAL, no volume keeps recent lines, and Loki always flushes on shutdown.
        if !shape.has_wal {
            shape.folders.wal = wal.min(shape.platform.usual_lifetime(false));
            shape.flushes_on_shutdown = true;
        }
        shape
    }

    /// Whether the WAL is on a persistent volume.
    pub fn has_volumes(self) -> bool {
        self.folders.wal.is_persistent()
    }

    pub fn storage(self) -> Storage {
        match self.folders.chunks {
            Some(chunks) if chunks.is_persistent() == self.has_volumes() => Storage::Filesystem,
            _ => Storage::of_chunks(self.chunks()),
        }
    }

    /// Chunks on the same kind of disk follow the WAL.
    pub fn with_volumes(mut self, has_volumes: bool) -> Self {
        if has_volumes != self.has_volumes() {
            let wal = self.platform.usual_lifetime(has_volumes);
            if self.storage() == Storage::Filesystem {
                self.folders.chunks = Some(wal);
            }
            self.folders.wal = wal;
        }
        self
    }

    pub fn with_storage(mut self, storage: Storage) -> Self {
        let chunks = storage.chunks(self.has_volumes());
        if chunks != self.chunks() {
            let lifetime = self.platform.usual_lifetime(chunks == ChunkStore::OnVolume);
            self.folders.chunks = (chunks != ChunkStore::ObjectStore).then_some(lifetime);
        }
        self
    }

    /// Whether a change to `after` puts the chunks elsewhere, other than along with the WAL.
    pub fn moves_chunks_for(self, after: Self) -> bool {
        ![self, self.with_volumes(after.has_volumes())].iter().any(|it| it.chunks() == after.chunks())
    }

    pub fn machines(self) -> Machines {
        if self.ingesters <= 1 {
            return Machines::Separate;
        }
        self.given_machines.unwrap_or(self.platform.usual_machines())
    }

    /// Whether an upgrade stops all ingesters together, as `docker compose up` does.
    pub fn is_replaced_at_once(self) -> bool {
        self.platform == InstallMethod::Compose && self.machines() == Machines::One
    }

    /// Whether a crash deletes a folder with this lifetime. Docker restarts a container with its files.
    pub(crate) fn crash_ends(self, lifetime: Lifetime) -> bool {
        lifetime == Lifetime::Process || lifetime == Lifetime::Container && self.platform.is_kubernetes()
    }

    /// Whether both the WAL and the chunks outlast an upgrade.
    pub fn keeps_disks(self) -> bool {
        self.has_volumes() && self.chunks() != ChunkStore::Ephemeral
    }

    pub fn replays_after_crash(self) -> bool {
        self.has_wal && !self.crash_ends(self.folders.wal)
    }

    /// Whether clients only reach a pod once it is Ready, where that can leave them without one.
    pub fn waits_for_ready(self) -> bool {
        let has_lone_distributor = self.lone_pods().any(|kind| kind.target.has_distributor());
        self.platform.is_kubernetes()
            && (self.mode() != Mode::Distributed || has_lone_distributor)
            && !self.lists_unready_pods
    }

    /// The charts give single binaries none.
    pub fn budget(self) -> DisruptionBudget {
        match (self.given_budget, self.mode()) {
            (Some(budget), _) => budget,
            (None, Mode::SingleBinary) => DisruptionBudget::Loose,
            (None, _) => DisruptionBudget::OneAtATime,
        }
    }

    /// Adds what a change from `before` to this cluster needs in order to help.
    pub fn completed_from(mut self, before: Self) -> Self {
        // Neither a lost gateway nor a drain should undo what a spare ingester gains.
        if before.platform.is_kubernetes() && before.spare() == Some(0) && self.spare() > Some(0) {
            if self.gateway_pods == Some(1) {
                self.gateway_pods = Some(2);
            }
            if self.mode() == Mode::SingleBinary {
                self.given_budget = Some(DisruptionBudget::OneAtATime);
            }
        }
        if before.gateway_pods == Some(1) && self.gateway_pods > Some(1) {
            self = self.with_gateway_budget(true).with_recreated_gateways(false);
        }
        // With a volume, every restart has a WAL to replay.
        if self.has_volumes() && !before.has_volumes() && self.kills_replay() {
            self.liveness_limit_secs = 0;
        }
        self
    }

    /// Only Distributed mode has zones.
    pub const fn mode(self) -> Mode {
        if self.zones > 1 { Mode::Distributed } else { self.given_mode }
    }

    /// The chart for which steps are written.
    pub const fn assumed_chart(self) -> Chart {
        match self.chart {
            None | Some(Chart::OlderCommunity) => Chart::Community,
            Some(chart) => chart,
        }
    }

    pub fn unregisters(self) -> bool {
        self.given_unregister.unwrap_or(!self.is_zone_aware)
    }

    pub fn grace_secs(self) -> u64 {
        self.given_grace_secs.unwrap_or(self.mode().default_grace_secs())
    }

    /// A cluster that has zone awareness if it has zones.
    pub fn replicated(ingesters: usize, zones: usize, replication_factor: usize) -> Self {
        Self { replication_factor, ..Self::new(1, 1).resized(ingesters, zones) }
    }

    pub const fn in_mode(self, given_mode: Mode) -> Self {
        Self { given_mode, ..self }
    }

    pub fn resized(self, ingesters: usize, zones: usize) -> Self {
        Self { ingesters, zones: zones.max(1), is_zone_aware: zones > 1, ..self }
    }

    /// What Loki's Helm chart makes of it: zones have equal sizes, and only zones have a choice of how to restart.
    pub const fn deployed(self) -> Self {
        match self.zones {
            1 => Self { strategy: Strategy::Rolling, ..self },
            zones => Self {
                ingesters: self.ingesters.next_multiple_of(zones),
                given_mode: Mode::Distributed,
                ..self
            },
        }
    }

    /// The number of zones over which copies are spread, or 0.
    pub const fn aware_zones(self) -> usize {
        if self.is_zone_aware { self.zones } else { 0 }
    }

    /// The number of pods in the largest zone.
    pub const fn set_size(self) -> usize {
        self.ingesters.div_ceil(self.zones)
    }

    pub fn replica_count(self) -> usize {
        self.replication_factor.min(if self.is_zone_aware { self.zones } else { self.ingesters })
    }

    /// How many ingesters may be lost, or with zones how many zones. `None` if requests fail without a loss.
    pub fn spare(self) -> Option<usize> {
        let for_pushes = self.replica_count().checked_sub(push_quorum(self.replication_factor))?;
        let for_queries = if self.is_zone_aware {
            query_spare_zones(self.zones, self.replication_factor)
        } else {
            self.ingesters.checked_sub(query_quorum(self.ingesters, self.replication_factor))?
        };
        Some(for_pushes.min(for_queries))
    }

    /// Whether a restart takes down more than the cluster can spare.
    pub fn restart_breaks_quorum(self) -> bool {
        let down = if self.strategy == Strategy::Rolling { self.zones } else { 1 };
        self.spare() < Some(down) || self.is_replaced_at_once()
    }

    /// For how many seconds an ingester can hang before it may be marked UNHEALTHY, if that is less than two
    /// heartbeats.
    pub fn short_pause_secs(self) -> Option<u64> {
        let period = self.heartbeat_period_secs;
        Some(self.heartbeat_timeout_secs.saturating_sub(period)).filter(|pause| *pause < 2 * period)
    }

    pub fn chunks(self) -> ChunkStore {
        match self.folders.chunks {
            None => ChunkStore::ObjectStore,
            Some(lifetime) if lifetime.is_persistent() => ChunkStore::OnVolume,
            Some(_) => ChunkStore::Ephemeral,
        }
    }

    /// Whether some querier only finds flushed lines if the pods share one folder, which no setting says.
    pub fn needs_shared_disk(self) -> bool {
        self.storage() != Storage::ObjectStore && (self.ingesters > 1 || self.mode() != Mode::SingleBinary)
    }

    /// Whether the clients' Service chooses among several pods with ingesters.
    pub fn has_ingesters_behind_service(self) -> bool {
        self.mode() != Mode::Distributed && self.ingesters > 1
    }

    pub fn does_last_flush_end(self) -> bool {
        flush_ends_in_time(self.flush_secs, self.grace_secs())
    }

    /// What it does to earlier lines that every pod is replaced, if each has enough time to flush.
    pub fn restart_lines_with_time(self) -> LineHarm {
        let wal = match (self.has_wal, self.has_volumes()) {
            (false, _) => Wal::Off,
            (true, false) => Wal::Ephemeral,
            (true, true) => Wal::Persistent,
        };
        LineHarm::of_restart(wal, self.chunks(), self.flushes_on_shutdown)
    }

    pub fn restart_lines(self) -> LineHarm {
        self.restart_lines_with_time().with_last_flush(self.does_last_flush_end())
    }

    /// Whether a pod that replays its WAL is killed before it is Ready, again and again.
    pub fn kills_replay(self) -> bool {
        let waits = [Tunable::JoinAfter, Tunable::ObservePeriod, Tunable::MinReadyDuration];
        let wait_millis: u32 = waits.map(|wait| self.tuning.number(wait)).iter().sum();
        let ready_after = self.replay_secs + u64::from(wait_millis / 1_000);
        self.replays_after_crash() && (1..=ready_after).contains(&self.liveness_limit_secs)
    }

    /// Whether a restart only loses lines because pods are killed before they have flushed.
    pub fn cuts_flush_short(self) -> bool {
        self.restart_lines() != self.restart_lines_with_time()
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Strategy {
    /// Kubernetes restarts one pod of each StatefulSet at a time.
    Rolling,
    /// The rollout operator restarts this percentage of one StatefulSet at a time.
    ZoneAfterZone { percent: usize },
}

impl Strategy {
    pub const OPERATOR_DEFAULT: Self = Self::ZoneAfterZone { percent: 33 };

    pub const ALL: [Self; 3] = [Self::Rolling, Self::OPERATOR_DEFAULT, Self::ZoneAfterZone { percent: 0 }];

    fn of(facts: &ClusterFacts) -> Self {
        match (facts.update.assumed(), facts.zone_percent.assumed()) {
            (None | Some(Update::Rolling), _) => Self::Rolling,
            (Some(Update::Operator), None) => Self::OPERATOR_DEFAULT,
            (Some(Update::Operator), Some(percent)) => Self::ZoneAfterZone { percent },
            (Some(Update::OneAtATime), _) => Self::ZoneAfterZone { percent: 0 },
        }
    }

    pub const fn update(self) -> Update {
        match self {
            Self::Rolling => Update::Rolling,
            Self::ZoneAfterZone { percent: 0 } => Update::OneAtATime,
            Self::ZoneAfterZone { .. } => Update::Operator,
        }
    }

    /// How many pods of a StatefulSet restart together.
    pub fn batch_size(self, set_size: usize) -> usize {
        match self {
            Self::Rolling => 1,
            Self::ZoneAfterZone { percent } => (set_size * percent.min(100)).div_ceil(100).max(1),
        }
    }
}
