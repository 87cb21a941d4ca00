//! What can become of a log line, and why.

use serde::{Deserialize, Serialize};

use crate::base::time::Instant;

/// What queries do with an accepted log line, from best to worst.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum LineState {
    /// Every query that succeeds returns it.
    Safe,
    /// Some queries succeed without it.
    SometimesHidden,
    /// It exists, but no query returns it.
    Hidden,
    /// No query will ever return it.
    Lost,
}

impl LineState {
    pub const ALL: [Self; 4] = [Self::Safe, Self::SometimesHidden, Self::Hidden, Self::Lost];
}

/// Why a line isn't safe. Of several causes, the first one counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Cause {
    /// A copy is flushed, and the object store doesn't return it.
    ObjectStoreDown,
    /// A copy is flushed, and its index is on the way to the readers.
    IndexPending,
    /// A copy is on the disk of an ingester that doesn't run, or hasn't replayed it yet.
    IngesterStopped,
    /// A copy is in a running ingester that queries don't use.
    IngesterUnreached,
    /// An ingester received pushes while it replayed its WAL, and left the line out.
    IncompleteReplay,
    /// Queries can reach all copies, but may leave out that many ingesters. Nothing repairs a missed copy.
    TooFewCopies,
    /// A copy is in one pod's own directory, and too old for the other pods' queriers to ask for it.
    OwnDirectory,
    /// Its chunk is in the object store, but the index was destroyed before its upload.
    IndexLost,
    /// It was flushed to the pod's own disk, and destroyed with that.
    ChunksLost,
    /// It was destroyed with a WAL.
    DiskLost,
    /// It was only in memory, because the WAL was off.
    NoWal,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Fate {
    pub state: LineState,
    /// `None` if the line is safe.
    pub cause: Option<Cause>,
    /// When a hidden line becomes safe through the index, if nothing else happens.
    pub safe_at: Option<Instant>,
    /// Empty for lines that have long been in the object store.
    pub copies: Vec<LineCopy>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LineCopy {
    pub pod: u32,
    pub place: CopyPlace,
    /// Whether a query can get the line by asking this pod.
    pub is_served: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CopyPlace {
    Memory,
    Wal,
    /// The chunk is flushed, but not every reader has its index.
    Flushed,
    /// Every reader finds it in the object store.
    Stored,
    Gone,
}

/// What the client has done with a line that was refused.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Refusal {
    /// It is still trying.
    Waiting,
    /// It got through at this second, and shares the fate of that second's line.
    Resent { second: i64 },
    /// It has tried for so long that it may have given up.
    Dropped,
}

/// Promtail and Alloy try ten times, with random waits that double from 0.5 s. This is their shortest total.
pub const CLIENT_PATIENCE_SECS: i64 = 255;
