use std::sync::Arc;

use crate::base::time::Instant;
use crate::dskit::ring::LookupBuffer;
use crate::loki::{PushTracker, ShardTracker};
use crate::sim::World;

/// A process's requests to ingesters, and the records it holds as an ingester.
#[derive(Debug, Clone, Default)]
pub struct Requests {
    pub(crate) pushes: Vec<Push>,
    pub(crate) queries: Vec<Query>,
    pub(crate) next: u32,
    /// What this ingester holds in memory, oldest first.
    pub(crate) memory: Vec<(Instant, u32)>,
    pub(crate) shards: ShardTracker,
    pub(crate) buffer: LookupBuffer,
}

#[derive(Debug, Clone)]
pub(crate) struct Push {
    pub(crate) id: u32,
    pub(crate) begun: Instant,
    pub(crate) tracker: PushTracker,
    pub(crate) records: Vec<u32>,
    pub(crate) instances: Vec<Target>,
    pub(crate) written: Vec<Arc<str>>,
}

#[derive(Debug, Clone)]
pub(crate) struct Target {
    pub(crate) id: Arc<str>,
    pub(crate) streams: Vec<usize>,
    pub(crate) answered: bool,
}

#[derive(Debug, Clone)]
pub(crate) struct Query {
    pub(crate) id: u32,
    /// The ingesters asked, each with its group: its zone where zones count, else itself.
    pub(crate) asked: Vec<(usize, Option<bool>)>,
    pub(crate) groups: usize,
    /// Groups that may fail.
    pub(crate) max_errors: usize,
}

impl Requests {
    /// How many records this ingester holds in memory.
    pub fn in_memory(&self) -> usize {
        self.memory.len()
    }

    /// The records that this ingester holds in memory.
    pub(crate) fn held(&self) -> impl Iterator<Item = u32> {
        self.memory.iter().map(|(_, record)| *record)
    }

    /// Writes everything in memory to the object store.
    pub(crate) fn flush(&mut self, world: &mut World) {
        for (_, record) in self.memory.drain(..) {
            world.ledger.flush(record);
        }
    }

    /// Restores the records of the write-ahead log.
    pub(crate) fn replay(&mut self, wal: Vec<(Instant, u32)>) {
        self.memory.extend(wal);
    }

    /// The process has ended. Records in its memory stay in its write-ahead log, if it has one, or are lost.
    pub(crate) fn crash(&mut self, keeps_log: bool, world: &mut World) -> Vec<(Instant, u32)> {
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
    pub(crate) fn groups(asked: &[(usize, Option<bool>)], matches: fn(&Option<bool>) -> bool) -> usize {
        let mut groups =
            Vec::from_iter(asked.iter().filter(|(_, answer)| matches(answer)).map(|(group, _)| *group));
        groups.sort_unstable();
        groups.dedup();
        groups.len()
    }

    /// Whether enough groups answered in full, or too many failed; `None` while neither is certain (dskit
    /// ring/replication_set_tracker.go).
    pub(crate) fn decision(&self) -> Option<bool> {
        let groups = |matches| Self::groups(&self.asked, matches);
        if groups(|answer| *answer == Some(false)) > self.max_errors {
            return Some(false);
        }
        let whole = self.groups - groups(|answer| *answer != Some(true));
        (whole >= self.groups.saturating_sub(self.max_errors)).then_some(true)
    }
}
