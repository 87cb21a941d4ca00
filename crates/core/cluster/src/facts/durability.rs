//! Where a cluster keeps log lines, and the one rule for what a restart does to them.

use ringside_engine::sim::Lifetime;
use serde::{Deserialize, Serialize};

use super::fact::{Fact, Reason};

/// How long a last flush is assumed to take, unless the user knows better.
pub const ASSUMED_FLUSH_SECS: u64 = 30;
/// A longer grace period changes no run.
pub(crate) const MAX_GRACE_SECS: u64 = 86_400;

/// Whether the flush of a stopping ingester ends before Kubernetes kills it. A test holds this to the simulator.
pub const fn flush_ends_in_time(flush_secs: u64, grace_secs: u64) -> bool {
    flush_secs < grace_secs
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Wal {
    /// Loki then always flushes on shutdown.
    Off,
    /// It is deleted with its pod.
    Ephemeral,
    Persistent,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ChunkStore {
    ObjectStore,
    OnVolume,
    /// It is deleted with its pod.
    Ephemeral,
}

/// Where the chunks go, as the setting `storage` spells it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Storage {
    ObjectStore,
    /// The pod's disk, which also has the WAL.
    Filesystem,
    /// A volume, even if the WAL has none.
    OwnVolume,
    /// An emptyDir, even if the WAL has a volume.
    EmptyDir,
}

impl Storage {
    pub const fn of_chunks(chunks: ChunkStore) -> Self {
        match chunks {
            ChunkStore::ObjectStore => Self::ObjectStore,
            ChunkStore::OnVolume => Self::OwnVolume,
            ChunkStore::Ephemeral => Self::EmptyDir,
        }
    }

    pub const fn chunks(self, has_volumes: bool) -> ChunkStore {
        match (self, has_volumes) {
            (Self::ObjectStore, _) => ChunkStore::ObjectStore,
            (Self::OwnVolume, _) | (Self::Filesystem, true) => ChunkStore::OnVolume,
            (Self::EmptyDir, _) | (Self::Filesystem, false) => ChunkStore::Ephemeral,
        }
    }
}

/// How long the chunks last.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ChunkFolder {
    /// They are in an object store.
    None,
    /// It has the WAL's lifetime, also after that is edited.
    BesideWal,
    Own(Lifetime),
}

impl ChunkFolder {
    pub const fn lifetime(self, wal: Lifetime) -> Option<Lifetime> {
        match self {
            Self::None => None,
            Self::BesideWal => Some(wal),
            Self::Own(lifetime) => Some(lifetime),
        }
    }

    pub fn storage(self) -> Storage {
        match self {
            Self::None => Storage::ObjectStore,
            Self::BesideWal => Storage::Filesystem,
            Self::Own(lifetime) if lifetime.is_persistent() => Storage::OwnVolume,
            Self::Own(_) => Storage::EmptyDir,
        }
    }
}

/// The MinIO that the chart can install as its object store, from the least risk.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Minio {
    Off,
    OnClaims,
    /// Its data is deleted with its pod.
    Ephemeral,
}

/// The worst that happens to accepted log lines, from the mildest.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum LineHarm {
    None,
    /// Queries can miss lines that arrive during the event.
    NewHidden,
    EarlierHidden,
    /// The lines couldn't be followed to the end.
    Unknown,
    UnflushedLost,
    /// The flushed ones are also lost.
    AllLost,
}

impl LineHarm {
    /// What it does to earlier lines that every pod is replaced, if each flush ends. A test holds this to the simulator.
    pub const fn of_restart(wal: Wal, chunks: ChunkStore, flushes_on_shutdown: bool) -> Self {
        match (chunks, wal) {
            (ChunkStore::Ephemeral, _) => Self::AllLost,
            (_, Wal::Persistent) => Self::None,
            (_, Wal::Ephemeral) if !flushes_on_shutdown => Self::UnflushedLost,
            (_, Wal::Ephemeral | Wal::Off) => Self::EarlierHidden,
        }
    }

    /// The harm of a restart, given whether its last flush ends. Lines are only hidden if that flush saves them.
    pub(crate) const fn with_last_flush(self, ends_in_time: bool) -> Self {
        match self {
            Self::EarlierHidden if !ends_in_time => Self::UnflushedLost,
            harm => harm,
        }
    }

    pub fn is_loss(self) -> bool {
        self >= Self::UnflushedLost
    }

    /// What follows "a restart".
    pub const fn predicate(self) -> &'static str {
        match self {
            Self::None => "loses no logs",
            Self::NewHidden => "can hide new logs for a while",
            Self::EarlierHidden => "hides recent logs for minutes",
            Self::Unknown => "may lose logs",
            Self::UnflushedLost => "loses all unflushed logs",
            Self::AllLost => "loses all stored logs",
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Durability {
    pub has_wal: Fact<bool>,
    pub wal_lifetime: Fact<Lifetime>,
    pub chunk_folder: Fact<ChunkFolder>,
    /// That of the index which isn't uploaded yet. Absent unless it ends before the WAL's folder.
    pub index_lifetime: Fact<Lifetime>,
    pub flush_on_shutdown: Fact<bool>,
    pub grace_secs: Fact<usize>,
}

/// The harm for all candidates of the facts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Judgement {
    Known(LineHarm),
    /// It only holds if the values that weren't read change nothing.
    AsRead(LineHarm),
    Depends {
        best: LineHarm,
        worst: LineHarm,
        reason: Reason,
    },
}

impl Judgement {
    pub const fn worst(&self) -> LineHarm {
        match self {
            Self::Known(worst) | Self::AsRead(worst) | Self::Depends { worst, .. } => *worst,
        }
    }
}

impl Durability {
    pub fn unknown() -> Self {
        let folders =
            vec![ChunkFolder::None, ChunkFolder::Own(Lifetime::Claim), ChunkFolder::Own(Lifetime::Pod)];
        Self {
            has_wal: Fact::Unknown(Reason::NotInFiles, vec![true]),
            wal_lifetime: Fact::Unknown(Reason::NotInFiles, vec![Lifetime::Claim, Lifetime::Pod]),
            chunk_folder: Fact::Unknown(Reason::NotInFiles, folders),
            index_lifetime: Fact::ABSENT,
            flush_on_shutdown: Fact::Unknown(Reason::NotInFiles, vec![false, true]),
            grace_secs: Fact::ABSENT,
        }
    }

    /// Whether the WAL is on a persistent volume.
    pub fn has_volumes(&self) -> Fact<bool> {
        self.wal_lifetime.map(&Lifetime::is_persistent)
    }

    pub fn storage(&self) -> Fact<Storage> {
        self.chunk_folder.map(&ChunkFolder::storage)
    }

    pub fn wal(&self) -> Fact<Wal> {
        if self.has_wal.as_read() == Some(false) {
            return self.has_wal.map(&|_| Wal::Off);
        }
        self.has_volumes().map(&|has_volumes| if has_volumes { Wal::Persistent } else { Wal::Ephemeral })
    }

    pub fn chunks(&self) -> Fact<ChunkStore> {
        self.storage().map(&|storage| storage.chunks(self.has_volumes().candidates() == [true]))
    }

    /// Whether the values set a grace period that can't be evaluated. Several candidates are the defaults of several
    /// modes instead.
    pub fn has_unreadable_grace(&self) -> bool {
        matches!(&self.grace_secs, Fact::Unknown(Reason::Key(_), candidates) if candidates.len() < 2)
    }

    /// Whether a restart can depend on a flush for which the grace period may be too short.
    pub fn may_cut_flush_short(&self) -> bool {
        self.harms_if_flush_ends().contains(&LineHarm::EarlierHidden)
            && self.last_flush_ends(ASSUMED_FLUSH_SECS).candidates().contains(&false)
    }

    fn last_flush_ends(&self, flush_secs: u64) -> Fact<bool> {
        match &self.grace_secs {
            // Without values, the pages say that the lines depend on the flush.
            Fact::Unknown(Reason::NotInFiles, _) => Fact::Default(true),
            Fact::Unknown(reason, _) if self.has_unreadable_grace() => {
                Fact::Unknown(reason.clone(), vec![true, false])
            }
            grace => grace.map(&|secs| flush_ends_in_time(flush_secs, secs as u64)),
        }
    }

    fn harms_if_flush_ends(&self) -> Vec<LineHarm> {
        let mut harms = Vec::new();
        for &wal in self.wal().candidates() {
            for &chunks in self.chunks().candidates() {
                for &flushes in self.flush_on_shutdown.candidates() {
                    harms.push(LineHarm::of_restart(wal, chunks, flushes));
                }
            }
        }
        harms
    }

    pub fn judge_restart(&self) -> Judgement {
        self.judge_restart_with(ASSUMED_FLUSH_SECS)
    }

    pub fn judge_restart_with(&self, flush_secs: u64) -> Judgement {
        let harms = self.harms_if_flush_ends();
        let flush_ends = self.last_flush_ends(flush_secs);

        let mut best = LineHarm::AllLost;
        let mut worst = LineHarm::None;
        for harm in &harms {
            for &ends_in_time in flush_ends.candidates() {
                best = best.min(harm.with_last_flush(ends_in_time));
                worst = worst.max(harm.with_last_flush(ends_in_time));
            }
        }

        let chunks_reason = if worst == LineHarm::AllLost { self.chunk_folder.reason() } else { None };
        let grace_reason = if harms.contains(&LineHarm::EarlierHidden) { flush_ends.reason() } else { None };
        let reasons = [
            self.wal_lifetime.reason(),
            chunks_reason,
            self.flush_on_shutdown.reason(),
            grace_reason,
            self.chunk_folder.reason(),
        ];
        match reasons.into_iter().flatten().find(|reason| **reason != Reason::UnreadValues) {
            Some(reason) if best != worst => Judgement::Depends { best, worst, reason: reason.clone() },
            _ if reasons.contains(&Some(&Reason::UnreadValues)) => Judgement::AsRead(worst),
            _ => Judgement::Known(worst),
        }
    }
}
