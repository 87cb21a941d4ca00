//! `ClusterFacts`: the one description of a cluster, with the source of each fact. It comes from files, a live
//! cluster, an example or a link, and goes whole from page to page.

mod durability;
mod fact;
mod leftover;
mod lifetimes;
mod outline;
pub mod spelling;
mod stored;
pub mod times;
pub mod tuning;
mod written;

pub(crate) use durability::MAX_GRACE_SECS;
pub use durability::{
    ASSUMED_FLUSH_SECS, ChunkFolder, ChunkStore, Durability, Judgement, LineHarm, Minio, Storage, Wal,
    flush_ends_in_time,
};
pub use fact::{Fact, Reason};
pub use leftover::{Leftover, LeftoverKind};
pub use outline::{ChartChoice, Launcher, Outline, OutlineInstaller, ReleaseTool, ResourceNames};
use ringside_engine::base::text::{format_list, join_sentences};
use ringside_engine::sim::{Options, PodGroup, StoreKind, Target};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use tuning::Tuning;
pub use written::{Named, SOURCES, SettingError, UNREAD_VALUES};

use super::version::Version;

/// The pods without an ingester.
pub const OTHER_TARGETS: [Target; 9] = [
    Target::Read,
    Target::Backend,
    Target::Distributor,
    Target::Querier,
    Target::QueryFrontend,
    Target::QueryScheduler,
    Target::IndexGateway,
    Target::Compactor,
    Target::Ruler,
];

/// When a probe that keeps failing kills its container. As in Kubernetes, 0 stands for a default.
pub fn probe_limit_secs(delay_secs: usize, period_secs: usize, failure_threshold: usize) -> usize {
    let period_secs = if period_secs == 0 { 10 } else { period_secs };
    let failures = if failure_threshold == 0 { 3 } else { failure_threshold };
    // 0 would mean that there is no such probe.
    delay_secs.saturating_add(period_secs.saturating_mul(failures - 1)).clamp(1, 86_400)
}

/// In JSON, it is its written form.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub struct ClusterFacts {
    pub platform: Fact<InstallMethod>,
    pub chart: Fact<Chart>,
    pub newer: Fact<Newer>,
    pub mode: Fact<Mode>,
    pub ingesters: Fact<usize>,
    /// The number of zones with ingesters, or 0.
    pub zones: Fact<usize>,
    /// Whether copies are spread over the zones, if there are any.
    pub zone_awareness: Fact<bool>,
    /// The number of pods for each of `OTHER_TARGETS`.
    pub other_pods: [Fact<usize>; OTHER_TARGETS.len()],
    /// The number of pods of the proxy before Loki.
    pub gateway_pods: Fact<usize>,
    pub replication_factor: Fact<usize>,
    pub ring_store: Fact<StoreKind>,
    pub durability: Durability,
    /// Whether an ingester can only run on its own node.
    pub is_pinned: Fact<bool>,
    /// Absent if the platform implies it.
    pub machines: Fact<Machines>,
    pub minio: Fact<Minio>,
    pub claim_deletion: Fact<ClaimDeletion>,
    pub disruption_budget: Fact<DisruptionBudget>,
    pub recovery: Fact<Recovery>,
    pub update: Fact<Update>,
    /// How much of a zone the rollout operator restarts at a time.
    pub zone_percent: Fact<usize>,
    /// Whether ingesters only restart when they are deleted by hand.
    pub is_manual: Fact<bool>,
    /// Absent unless it is set. The chart turns it off with zones.
    pub unregisters: Fact<bool>,
    /// Whether the Service that takes pushes has `publishNotReadyAddresses`.
    pub lists_unready_pods: Fact<bool>,
    pub stream_limit: Fact<usize>,
    pub heartbeat_timeout_secs: Fact<usize>,
    pub heartbeat_period_secs: Fact<usize>,
    pub max_chunk_age_secs: Fact<usize>,
    pub chunk_idle_secs: Fact<usize>,
    pub readiness_delay_secs: Fact<usize>,
    /// When a probe kills a pod that hasn't become Ready, or 0.
    pub liveness_limit_secs: Fact<usize>,
    pub flush_secs: Fact<usize>,
    pub replay_secs: Fact<usize>,
    pub tuning: Tuning,
    /// What may also decide, but wasn't used.
    pub unread: Vec<Leftover>,
    pub stopped_by: Option<StoppingFinding>,
    pub files: FileFacts,
}

/// What only the reader's files show. It has their names, so it stays out of links.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct FileFacts {
    /// The charts that fit them. Empty if they don't come from Helm.
    pub charts: Vec<ChartId>,
    /// The names of the values files, in the order in which they were merged.
    pub layers: Vec<String>,
    /// The documents that weren't used, and can't change Loki's pods.
    pub skipped: Vec<String>,
    /// The workloads with ingesters, if manifests name them.
    pub workloads: Vec<String>,
    /// The pods that use the ring, under the names that the files give them.
    pub groups: Vec<PodGroup>,
    /// Whether an earlier schema period has left chunks on the pods' disks.
    pub has_old_chunks_on_disk: bool,
    pub chunk_folder: Option<String>,
    pub wal_folder: Option<String>,
    /// Empty unless all of them are known.
    pub schema_periods: Vec<Value>,
    pub uses_thanos_clients: bool,
    /// Whether the chart gives the ingesters a volume, even if Loki's folders are elsewhere.
    pub has_chart_volume: bool,
    /// How far back queries ask the ingesters, if manifests limit that.
    pub query_window_secs: Option<u64>,
    pub unattended: Vec<Unattended>,
    /// The day before which Loki refuses its configuration, such as `2024-04-01`.
    pub first_valid_day: Option<String>,
    pub outline: Option<Outline>,
}

/// Work that Loki is configured to do, but that no pod does.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Unattended {
    Retention,
    Rules,
    /// A ruler runs, but the folder with its rules is empty.
    RuleFiles,
}

/// What starts Loki.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum InstallMethod {
    Helm,
    /// Kubernetes, without one of Loki's charts.
    Manifests,
    Compose,
    /// Nothing but its configuration or its command is known.
    Process,
}

/// On how many machines the ingesters stand.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Machines {
    One,
    /// The scheduler may put several on one. A run keeps them apart.
    Either,
    Separate,
}

/// Who brings a dead Loki back.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Recovery {
    /// A StatefulSet or a restart policy starts it again where it was.
    InPlace,
    /// It also replaces the pod of a silent node.
    Deployment,
    /// A Deployment whose upgrade starts the new pod before it stops the old one.
    RollingDeployment,
    /// Docker's `on-failure`, which doesn't cover a restart of the machine.
    AfterCrash,
    ByHand,
}

/// The part of an installation that is newer than what Ringside was checked with.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Newer {
    Nothing,
    Chart,
    Loki,
}

/// How many ingesters may be evicted while nodes are drained.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DisruptionBudget {
    /// There is none, or it allows several at once.
    Loose,
    OneAtATime,
    Blocks,
}

/// A finding that stops Loki or its requests. No other fact matters until it is fixed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoppingFinding {
    pub rule: String,
    pub words: FindingWords,
}

/// They can quote the user's files, so they stay out of links.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FindingWords {
    pub what: String,
    /// Why it matters, and what to do.
    pub explanation: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ChartId {
    pub name: &'static str,
    pub version: Version,
    pub is_retired: bool,
}

/// The two Helm charts named `loki`, and their predecessors.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Chart {
    Grafana,
    Community,
    /// The community's chart before 18.10, which lacks some keys of the steps.
    OlderCommunity,
    /// Its keys differ, and its Loki may lack the endpoints that drain an ingester.
    Retired,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Mode {
    Distributed,
    SimpleScalable,
    SingleBinary,
}

/// How ingesters get a new pod template.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Update {
    /// One pod of each StatefulSet at a time.
    Rolling,
    /// The rollout operator restarts zone after zone.
    Operator,
    OneAtATime,
}

/// When Kubernetes deletes the claims of a StatefulSet's pods: its `persistentVolumeClaimRetentionPolicy`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct ClaimDeletion {
    pub when_deleted: bool,
    pub when_scaled: bool,
}

impl FileFacts {
    /// Keeps what also holds for another chart.
    fn widen(&mut self, other: &Self) {
        self.charts.extend(&other.charts);
        self.charts.dedup();
        self.has_old_chunks_on_disk |= other.has_old_chunks_on_disk;
        self.has_chart_volume &= other.has_chart_volume;
        if self.chunk_folder != other.chunk_folder {
            self.chunk_folder = None;
        }
        if self.schema_periods != other.schema_periods {
            self.schema_periods.clear();
        }
    }

    /// The ingesters' names, such as `logs-{n}` or `logs-ingester-{zone}-{n}`.
    pub fn name_pattern(&self) -> Option<String> {
        let set = self.groups.iter().find(|group| group.target.has_ingester())?;
        let stem = set.zones.first().and_then(|zone| set.name.strip_suffix(zone));
        Some(stem.map_or(set.name.clone(), |stem| format!("{stem}{{zone}}")) + "-{n}")
    }
}

impl InstallMethod {
    pub const fn is_kubernetes(self) -> bool {
        matches!(self, Self::Helm | Self::Manifests)
    }

    pub(crate) const fn usual_machines(self) -> Machines {
        if matches!(self, Self::Compose) { Machines::One } else { Machines::Separate }
    }
}

impl Recovery {
    pub const fn is_deployment(self) -> bool {
        matches!(self, Self::Deployment | Self::RollingDeployment)
    }
}

impl Newer {
    pub const KNOWN_LOKI: (u32, u32) = (3, 7);
    pub const KNOWN_CHART: (u32, u32) = (18, 11);

    pub fn of(loki: Option<(u32, u32)>, chart: Option<Version>) -> Self {
        if loki > Some(Self::KNOWN_LOKI) {
            Self::Loki
        } else if chart.map(Version::major_minor) > Some(Self::KNOWN_CHART) {
            Self::Chart
        } else {
            Self::Nothing
        }
    }
}

impl DisruptionBudget {
    /// Takes the two fields of a PodDisruptionBudget. `None` if one is neither a number nor a percentage.
    pub fn of(pods: usize, max_unavailable: Option<&str>, min_available: Option<&str>) -> Option<Self> {
        let count = |text: &str| match text.strip_suffix('%') {
            Some(percent) => Some(pods.saturating_mul(percent.parse().ok()?).div_ceil(100)),
            None => text.parse().ok(),
        };
        let allowed = match (max_unavailable, min_available) {
            (Some(max), _) => count(max)?,
            (None, Some(min)) => pods.saturating_sub(count(min)?),
            (None, None) => return Some(Self::Loose),
        };
        Some(match allowed {
            0 => Self::Blocks,
            1 if pods > 1 => Self::OneAtATime,
            _ => Self::Loose,
        })
    }
}

impl ClaimDeletion {
    pub const fn may_happen(self) -> bool {
        self.when_deleted || self.when_scaled
    }
}

impl ChartId {
    /// Whether its Loki may lack `/ingester/shutdown` or `/ingester/prepare_shutdown`, as those before 2.9 do.
    pub fn is_outdated(self) -> bool {
        self.is_retired || self.version < Version::new(5, 17, 0)
    }

    pub fn family(self) -> Chart {
        if self.is_outdated() {
            Chart::Retired
        } else if self.version < Version::new(8, 0, 0) {
            Chart::Grafana
        } else if self.version < Version::new(18, 10, 0) {
            Chart::OlderCommunity
        } else {
            Chart::Community
        }
    }
}

impl Chart {
    /// The key, in the ingesters' section, for their StatefulSet's update strategy. `None` if the chart has none.
    pub const fn strategy_key(self, mode: Mode) -> Option<&'static str> {
        match (self, mode) {
            (Self::Community, _) => Some("strategy"),
            (_, Mode::Distributed) => Some("updateStrategy"),
            _ => None,
        }
    }
}

impl Mode {
    pub const ALL: [Self; 3] = [Self::Distributed, Self::SimpleScalable, Self::SingleBinary];

    /// The chart's `terminationGracePeriodSeconds` for the pods with ingesters.
    pub const fn default_grace_secs(self) -> u64 {
        match self {
            Self::Distributed | Self::SimpleScalable => 300,
            Self::SingleBinary => 30,
        }
    }

    /// The section of the chart's values for the pods with ingesters.
    pub const fn component(self) -> &'static str {
        match self {
            Self::Distributed => "ingester",
            Self::SimpleScalable => "write",
            Self::SingleBinary => "singleBinary",
        }
    }
}

impl ClusterFacts {
    /// Nothing is known of it. Only the settings that few clusters change have Loki's defaults.
    pub const BLANK: Self = Self {
        platform: Fact::Default(InstallMethod::Helm),
        chart: Fact::ABSENT,
        newer: Fact::Default(Newer::Nothing),
        mode: Fact::ABSENT,
        ingesters: Fact::ABSENT,
        zones: Fact::ABSENT,
        zone_awareness: Fact::Default(true),
        other_pods: [const { Fact::ABSENT }; OTHER_TARGETS.len()],
        gateway_pods: Fact::ABSENT,
        replication_factor: Fact::ABSENT,
        ring_store: Fact::Default(StoreKind::Memberlist),
        durability: Durability {
            has_wal: Fact::Default(true),
            wal_lifetime: Fact::ABSENT,
            chunk_folder: Fact::ABSENT,
            index_lifetime: Fact::ABSENT,
            flush_on_shutdown: Fact::ABSENT,
            grace_secs: Fact::ABSENT,
        },
        is_pinned: Fact::Default(false),
        machines: Fact::ABSENT,
        minio: Fact::Default(Minio::Off),
        claim_deletion: Fact::ABSENT,
        disruption_budget: Fact::ABSENT,
        recovery: Fact::Default(Recovery::InPlace),
        update: Fact::ABSENT,
        zone_percent: Fact::Default(33),
        is_manual: Fact::Default(false),
        unregisters: Fact::ABSENT,
        lists_unready_pods: Fact::ABSENT,
        stream_limit: Fact::ABSENT,
        heartbeat_timeout_secs: Fact::ABSENT,
        heartbeat_period_secs: Fact::Default(5),
        max_chunk_age_secs: Fact::Default(7_200),
        chunk_idle_secs: Fact::Default(1_800),
        readiness_delay_secs: Fact::Default(15),
        liveness_limit_secs: Fact::Default(0),
        flush_secs: Fact::Default(ASSUMED_FLUSH_SECS as usize),
        replay_secs: Fact::Default(30),
        tuning: Tuning::USUAL,
        unread: Vec::new(),
        stopped_by: None,
        files: FileFacts {
            charts: Vec::new(),
            layers: Vec::new(),
            skipped: Vec::new(),
            workloads: Vec::new(),
            groups: Vec::new(),
            has_old_chunks_on_disk: false,
            chunk_folder: None,
            wal_folder: None,
            schema_periods: Vec::new(),
            uses_thanos_clients: false,
            has_chart_volume: false,
            query_window_secs: None,
            unattended: Vec::new(),
            first_valid_day: None,
            outline: None,
        },
    };

    pub fn add_leftovers(&mut self, leftovers: impl IntoIterator<Item = Leftover>) {
        /// Further ones would add nothing to the warning.
        const MAX_LEFTOVERS: usize = 20;

        for leftover in leftovers {
            if self.unread.len() < MAX_LEFTOVERS && !self.unread.contains(&leftover) {
                self.unread.push(leftover);
            }
        }
    }

    pub fn unread_names(&self) -> Vec<String> {
        let unread = self.unread.iter().filter(|leftover| leftover.kind() != LeftoverKind::Ring);
        unread.map(Leftover::to_string).collect()
    }

    /// Sentences about what no run takes into account. They are empty if there is nothing.
    pub fn describe_leftovers(&self) -> String {
        let names = self.unread_names();
        let unread =
            if names.is_empty() { String::new() } else { format!("Not read: {}.", format_list(&names)) };
        let finding = self.unread.iter().find_map(|leftover| match leftover {
            Leftover::SplitRing(finding) => Some(format!("{finding} For the fix, run `ringside config`.")),
            _ => None,
        });
        join_sentences([&*finding.unwrap_or_default(), &unread])
    }

    pub fn main_leftover(&self) -> Option<LeftoverKind> {
        self.unread.iter().map(Leftover::kind).min()
    }

    /// Takes what a run has.
    pub fn update_from(&mut self, options: &Options) {
        self.replication_factor.update(options.replication_factor);
        self.ring_store.update(options.store);
        self.heartbeat_timeout_secs.update(options.lifecycler.heartbeat_timeout.0.as_secs() as usize);
        self.heartbeat_period_secs.update(options.lifecycler.heartbeat_period.0.as_secs() as usize);
        self.durability.has_wal.update(options.ingester.wal);
        self.durability.flush_on_shutdown.update(options.ingester.flush_on_shutdown);
    }

    /// Whether the values have an update strategy that isn't simulated.
    pub fn has_own_strategy(&self) -> bool {
        matches!(&self.update, Fact::Unknown(Reason::Key(_), candidates) if candidates.len() < 2)
    }

    /// Some fields are older than the written form, and keep their names and values.
    pub fn to_json(&self) -> Value {
        let wal = self.durability.wal().map(&|wal| match wal {
            Wal::Off => "off",
            Wal::Ephemeral => "ephemeral",
            Wal::Persistent => "persistent",
        });
        let chunks = self.durability.chunks().map(&|chunks| match chunks {
            ChunkStore::ObjectStore => "object-store",
            ChunkStore::OnVolume => "volume",
            ChunkStore::Ephemeral => "ephemeral",
        });
        let update = self.update.map(&|update| match update {
            Update::Rolling => "rolling".to_owned(),
            Update::Operator => format!("operator:{}", self.zone_percent.assumed().unwrap_or_default()),
            Update::OneAtATime => "manual".to_owned(),
        });

        let mut json: Value = Self::NAMES.iter().map(|name| (*name, to_json(&self.get(name)))).collect();
        json["wal"] = to_json(&wal);
        json["chunks"] = to_json(&chunks);
        json[written::UNMOUNTED] = to_json(&self.write_unmounted());
        json["update"] = to_json(&update);
        json["flush_on_shutdown"] = to_json(&self.durability.flush_on_shutdown);
        json["unready_pods"] = to_json(&self.lists_unready_pods);
        json["grace_seconds"] = to_json(&self.durability.grace_secs);
        json
    }
}

fn to_json<T: ToString + Clone + PartialEq>(fact: &Fact<T>) -> Value {
    match fact.map(&|value| value.to_string()) {
        Fact::Stated(value, _) => json!({ "source": "stated", "value": value }),
        Fact::Default(value) => json!({ "source": "default", "value": value }),
        Fact::Unknown(reason, candidates) => {
            json!({ "source": "unknown", "reason": reason.to_string(), "candidates": candidates })
        }
    }
}
