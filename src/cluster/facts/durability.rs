//! Where a cluster keeps log lines, and the one rule for what a restart does to them.

use serde::{Deserialize, Serialize};

use super::fact::{Fact, Reason};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Wal {
    /// Loki then always flushes on shutdown.
    Off,
    /// It is deleted with its pod.
    Ephemeral,
    Persistent,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ChunkStore {
    ObjectStore,
    OnVolume,
    /// It is deleted with its pod.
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
    /// What it does to earlier lines that every pod is replaced. A test holds this to the simulator.
    pub(crate) const fn of_restart(wal: Wal, chunks: ChunkStore, flushes_on_shutdown: bool) -> Self {
        match (chunks, wal) {
            (ChunkStore::Ephemeral, _) => Self::AllLost,
            (_, Wal::Persistent) => Self::None,
            (_, Wal::Ephemeral) if !flushes_on_shutdown => Self::UnflushedLost,
            (_, Wal::Ephemeral | Wal::Off) => Self::EarlierHidden,
        }
    }

    pub fn is_loss(self) -> bool {
        self >= Self::UnflushedLost
    }

    /// What follows "a restart".
    pub(crate) const fn predicate(self) -> &'static str {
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
pub(crate) struct Durability {
    pub(crate) wal: Fact<Wal>,
    pub(crate) chunks: Fact<ChunkStore>,
    pub(crate) flush_on_shutdown: Fact<bool>,
}

/// The harm for all candidates of the facts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Judgement {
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
    pub(crate) const fn worst(&self) -> LineHarm {
        match self {
            Self::Known(worst) | Self::AsRead(worst) | Self::Depends { worst, .. } => *worst,
        }
    }
}

impl Durability {
    pub(crate) fn unknown() -> Self {
        Self {
            wal: Fact::Unknown(Reason::NotInFiles, vec![Wal::Persistent, Wal::Ephemeral]),
            chunks: Fact::Unknown(
                Reason::NotInFiles,
                vec![ChunkStore::ObjectStore, ChunkStore::OnVolume, ChunkStore::Ephemeral],
            ),
            flush_on_shutdown: Fact::Unknown(Reason::NotInFiles, vec![true, false]),
        }
    }

    pub(crate) fn judge_restart(&self) -> Judgement {
        let mut best = LineHarm::AllLost;
        let mut worst = LineHarm::None;
        for &wal in self.wal.candidates() {
            for &chunks in self.chunks.candidates() {
                for &flushes in self.flush_on_shutdown.candidates() {
                    let harm = LineHarm::of_restart(wal, chunks, flushes);
                    best = best.min(harm);
                    worst = worst.max(harm);
                }
            }
        }

        let chunks_reason = if worst == LineHarm::AllLost { self.chunks.reason() } else { None };
        let reasons =
            [self.wal.reason(), chunks_reason, self.flush_on_shutdown.reason(), self.chunks.reason()];
        match reasons.into_iter().flatten().find(|reason| **reason != Reason::UnreadValues) {
            Some(reason) if best != worst => Judgement::Depends { best, worst, reason: reason.clone() },
            _ if reasons.contains(&Some(&Reason::UnreadValues)) => Judgement::AsRead(worst),
            _ => Judgement::Known(worst),
        }
    }
}
