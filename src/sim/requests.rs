use std::sync::Arc;

use crate::base::time::Instant;
use crate::dskit::ring::LookupBuffer;
use crate::loki::{PushTracker, ShardTracker};

use super::World;

/// A process's requests to ingesters, and the records it holds as an ingester.
#[derive(Debug, Clone, Default)]
pub struct Requests {
    pub(super) pushes: Vec<Push>,
    pub(super) queries: Vec<Query>,
    pub(super) next: u32,
    /// What this ingester holds in memory, oldest first.
    pub(super) memory: Vec<(Instant, u32)>,
    pub(super) shards: ShardTracker,
    pub(super) buffer: LookupBuffer,
}

#[derive(Debug, Clone)]
pub(super) struct Push {
    pub(super) id: u32,
    pub(super) begun: Instant,
    pub(super) tracker: PushTracker,
    pub(super) records: Vec<u32>,
    pub(super) instances: Vec<Target>,
    pub(super) written: Vec<Arc<str>>,
}

#[derive(Debug, Clone)]
pub(super) struct Target {
    pub(super) id: Arc<str>,
    pub(super) streams: Vec<usize>,
    pub(super) answered: bool,
}

#[derive(Debug, Clone)]
pub(super) struct Query {
    pub(super) id: u32,
    /// The ingesters asked, each with its group: its zone where zones count, else itself.
    pub(super) asked: Vec<(usize, Option<bool>)>,
    pub(super) groups: usize,
    /// Groups that may fail.
    pub(super) max_errors: usize,
}

impl Requests {
    /// How many records this ingester holds in memory.
    pub fn in_memory(&self) -> usize {
        self.memory.len()
    }

    /// The records that this ingester holds in memory.
    pub(super) fn held(&self) -> impl Iterator<Item = u32> {
        self.memory.iter().map(|(_, record)| *record)
    }

    /// Writes everything in memory to the object store.
    pub(super) fn flush(&mut self, world: &mut World) {
        for (_, record) in self.memory.drain(..) {
            world.ledger.flush(record);
        }
    }

    /// Restores the records of the write-ahead log.
    pub(super) fn replay(&mut self, wal: Vec<(Instant, u32)>) {
        self.memory.extend(wal);
    }

    /// The process has ended. Records in its memory stay in its write-ahead log, if it has one, or are lost.
    pub(super) fn crash(&mut self, keeps_log: bool, world: &mut World) -> Vec<(Instant, u32)> {
        let now = world.now;
        let flush_after = world.options.ingester.flush_after.0;
        let mut kept = Vec::new();
        for (at, record) in self.memory.drain(..) {
            if now.since(at) >= flush_after {
                world.ledger.flush(record);
            } else if keeps_log {
                kept.push((at, record));
            } else {
                world.ledger.forget(record);
            }
        }
        kept
    }
}

impl Query {
    /// In how many groups an answer matches.
    pub(super) fn groups(asked: &[(usize, Option<bool>)], matches: fn(&Option<bool>) -> bool) -> usize {
        let mut groups =
            Vec::from_iter(asked.iter().filter(|(_, answer)| matches(answer)).map(|(group, _)| *group));
        groups.sort_unstable();
        groups.dedup();
        groups.len()
    }

    /// Whether enough groups answered in full, or too many failed; `None` while neither is certain (dskit
    /// ring/replication_set_tracker.go).
    pub(super) fn decision(&self) -> Option<bool> {
        let groups = |matches| Self::groups(&self.asked, matches);
        if groups(|answer| *answer == Some(false)) > self.max_errors {
            return Some(false);
        }
        let whole = self.groups - groups(|answer| *answer != Some(true));
        (whole >= self.groups.saturating_sub(self.max_errors)).then_some(true)
    }
}
