//! `ClusterFacts`: what a user's files say about a cluster. `doctor/config/facts/` reads them, and every page that
//! judges the cluster starts from here.

mod durability;
mod fact;

use std::fmt;

pub use durability::{
    ASSUMED_FLUSH_SECS, ChunkStore, Durability, Judgement, LineHarm, MAX_GRACE_SECS, Minio, Wal,
    flush_ends_in_time,
};
pub use fact::{Fact, Reason};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::version::Version;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ClusterFacts {
    /// The charts that fit the files. Empty if those aren't Helm values.
    pub charts: Vec<ChartId>,
    pub mode: Fact<Mode>,
    pub ingesters: Fact<usize>,
    /// The number of zones over which copies are spread, or 0.
    pub zones: Fact<usize>,
    pub replication_factor: Fact<usize>,
    pub durability: Durability,
    /// Whether an earlier schema period has left chunks on the pods' disks.
    pub has_old_chunks_on_disk: bool,
    pub minio: Fact<Minio>,
    pub claim_deletion: Fact<ClaimDeletion>,
    pub update: Fact<Update>,
    pub heartbeat_timeout_secs: Fact<usize>,
    pub stream_limit: Fact<usize>,
    /// Whether the Service that takes pushes has `publishNotReadyAddresses`.
    pub lists_unready_pods: Fact<bool>,
    /// The names of the values files, in the order in which they were merged.
    pub layers: Vec<String>,
    /// The names of the files, Secrets and patches that also decide, but weren't read.
    pub unread: Vec<String>,
    pub stopped_by: Option<StoppingFinding>,
}

/// A finding that stops Loki or its requests. No other fact matters until it is fixed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoppingFinding {
    pub rule: &'static str,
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
    /// Zone after zone, with this percentage of a zone at a time.
    Operator { percent: usize },
    /// Only when they are deleted by hand.
    Manual,
}

/// When Kubernetes deletes the claims of a StatefulSet's pods: its `persistentVolumeClaimRetentionPolicy`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct ClaimDeletion {
    pub when_deleted: bool,
    pub when_scaled: bool,
}

impl ChartId {
    /// Whether its Loki may lack `/ingester/shutdown` or `/ingester/prepare_shutdown`, as those before 2.9 do.
    pub fn is_outdated(self) -> bool {
        self.is_retired || self.version < Version::new(5, 17, 0)
    }
}

impl Mode {
    /// In the order of `ALL`.
    pub const NAMES: &[&str] = &["distributed", "simple-scalable", "single-binary"];
    pub const ALL: [Self; 3] = [Self::Distributed, Self::SimpleScalable, Self::SingleBinary];

    pub const fn name(self) -> &'static str {
        Self::NAMES[self as usize]
    }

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
    /// Allows for `other` as well. Where the two differ, `reason` is why the fact is unknown.
    pub fn widen(&mut self, other: &Self, reason: &Reason) {
        self.charts.extend(&other.charts);
        self.charts.dedup();
        self.has_old_chunks_on_disk |= other.has_old_chunks_on_disk;
        self.mode.widen(&other.mode, reason);
        self.ingesters.widen(&other.ingesters, reason);
        self.zones.widen(&other.zones, reason);
        self.replication_factor.widen(&other.replication_factor, reason);
        self.durability.wal.widen(&other.durability.wal, reason);
        self.durability.chunks.widen(&other.durability.chunks, reason);
        self.durability.flush_on_shutdown.widen(&other.durability.flush_on_shutdown, reason);
        self.claim_deletion.widen(&other.claim_deletion, reason);
        self.update.widen(&other.update, reason);
        self.durability.grace_secs.widen(&other.durability.grace_secs, reason);
        self.minio.widen(&other.minio, reason);
        self.heartbeat_timeout_secs.widen(&other.heartbeat_timeout_secs, reason);
        self.lists_unready_pods.widen(&other.lists_unready_pods, reason);
        self.stream_limit.widen(&other.stream_limit, reason);
    }

    /// Records a layer that wasn't read. If it `is_on_top` of others, it may also replace what those state.
    pub fn add_unread(&mut self, name: String, is_on_top: bool) {
        self.unread.push(name);
        self.mode.doubt(is_on_top);
        self.ingesters.doubt(is_on_top);
        self.zones.doubt(is_on_top);
        self.replication_factor.doubt(is_on_top);
        self.durability.wal.doubt(is_on_top);
        self.durability.chunks.doubt(is_on_top);
        self.durability.flush_on_shutdown.doubt(is_on_top);
        self.claim_deletion.doubt(is_on_top);
        self.update.doubt(is_on_top);
        self.durability.grace_secs.doubt(is_on_top);
        self.minio.doubt(is_on_top);
        self.heartbeat_timeout_secs.doubt(is_on_top);
        self.lists_unready_pods.doubt(is_on_top);
        self.stream_limit.doubt(is_on_top);
    }

    pub fn to_json(&self) -> Value {
        let wal = self.durability.wal.map(&|wal| match wal {
            Wal::Off => "off",
            Wal::Ephemeral => "ephemeral",
            Wal::Persistent => "persistent",
        });
        let chunks = self.durability.chunks.map(&|chunks| match chunks {
            ChunkStore::ObjectStore => "object-store",
            ChunkStore::OnVolume => "volume",
            ChunkStore::Ephemeral => "ephemeral",
        });
        let claims =
            self.claim_deletion.map(&|deletion| match (deletion.when_deleted, deletion.when_scaled) {
                (false, false) => "kept",
                (true, false) => "deleted-with-set",
                (false, true) => "deleted-when-scaled",
                (true, true) => "deleted",
            });
        let update = self.update.map(&|update| match update {
            Update::Rolling => "rolling".to_owned(),
            Update::Operator { percent } => format!("operator:{percent}"),
            Update::Manual => "manual".to_owned(),
        });
        json!({
            "mode": to_json(&self.mode.map(&Mode::name)),
            "ingesters": to_json(&self.ingesters),
            "zones": to_json(&self.zones),
            "replication_factor": to_json(&self.replication_factor),
            "wal": to_json(&wal),
            "chunks": to_json(&chunks),
            "flush_on_shutdown": to_json(&self.durability.flush_on_shutdown),
            "claims": to_json(&claims),
            "update": to_json(&update),
            "grace_seconds": to_json(&self.durability.grace_secs),
            "heartbeat_timeout": to_json(&self.heartbeat_timeout_secs),
            "unready_pods": to_json(&self.lists_unready_pods),
            "stream_limit": to_json(&self.stream_limit),
        })
    }
}

fn to_json<T: fmt::Display + Clone + PartialEq>(fact: &Fact<T>) -> Value {
    match fact.map(&|value| value.to_string()) {
        Fact::Stated(value, _) => json!({ "source": "stated", "value": value }),
        Fact::Default(value) => json!({ "source": "default", "value": value }),
        Fact::Unknown(reason, candidates) => {
            json!({ "source": "unknown", "reason": reason.to_string(), "candidates": candidates })
        }
    }
}
