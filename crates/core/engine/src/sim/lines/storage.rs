//! Where one ingester's copy of a line is: in memory, in the WAL, flushed, or gone.
//!
//! Models loki pkg/ingester/flush.go and wal.go. Differences from Loki: every line is flushed at the same age, and
//! a flush only counts once all of it has ended.

use std::ops::Range;

use super::timing::{Nanos, SECOND, Timing, next_tick};

/// For how long a single binary's ingester also answers from its own directory. This is what Loki derives from its
/// defaults for `query_store_max_look_back_period`.
const INGESTER_LOOKBACK: Nanos = (2 * 60 + 41) * 60 * SECOND;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum StorageEvent {
    Started,
    /// The replay leaves out the line that arrived this much earlier.
    LineSkipped {
        age: Nanos,
    },
    Replayed,
    FlushRequested,
    /// The end of the flush. The WAL is closed before it, so the next process still replays the lines.
    FlushedOnShutdown,
    MemoryDropped {
        keeps_wal: bool,
    },
    /// A clean exit, which cuts and uploads the index.
    Exited,
    Killed,
    Paused,
    Resumed,
    DiskLost,
    /// One folder is emptied, and the others stay.
    WalLost,
    ChunksLost,
    IndexLost,
    ObjectStoreFailed,
    ObjectStoreRecovered,
}

/// All that has happened to one pod's memory and disk.
#[derive(Debug, Clone, Default)]
pub(crate) struct StorageLog(Vec<Entry>);

#[derive(Debug, Clone, Copy)]
struct Entry {
    at: Nanos,
    event: StorageEvent,
    /// When the pod's latest process started, which sets the phase of its timers.
    started: Nanos,
    /// Whether those timers run after the event.
    is_running: bool,
    do_writes_fail: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct CopyState {
    pub(super) chunk: Chunk,
    pub(super) index: Index,
}

/// Where the ingester itself has the line.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Chunk {
    Memory,
    Wal,
    Dropped,
    LostWithDisk,
    SkippedInReplay,
}

/// Where the index entry of the flushed chunk is. Without one, no query finds the chunk.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Index {
    Unflushed,
    /// No upload is due while the process doesn't run, or without shared storage.
    Local {
        upload_at: Option<Nanos>,
    },
    /// It had reached the pod's own chunk folder when the index's folder was emptied.
    BesideChunks,
    Uploaded {
        at: Nanos,
        is_on_disk: bool,
    },
    /// It was uploaded so long ago that every reader has it.
    Everywhere,
    /// It is in the pod's own directory, and so old that only that pod's querier looks for it.
    OwnQuerierOnly,
    LostWithDisk,
    LostWithIndexFolder,
}

impl StorageEvent {
    pub(crate) const fn destroys_copies(self) -> bool {
        matches!(
            self,
            Self::DiskLost
                | Self::WalLost
                | Self::ChunksLost
                | Self::IndexLost
                | Self::LineSkipped { .. }
                | Self::MemoryDropped { keeps_wal: false }
        )
    }
}

impl StorageLog {
    pub(crate) fn record(&mut self, event: StorageEvent, at: Nanos) {
        let previous = self.0.last();
        let started = match previous {
            Some(previous) if event != StorageEvent::Started => previous.started,
            _ => at,
        };
        let is_running = match event {
            StorageEvent::Started | StorageEvent::Resumed => true,
            StorageEvent::Exited | StorageEvent::Killed | StorageEvent::Paused => false,
            _ => previous.is_some_and(|previous| previous.is_running),
        };
        let do_writes_fail = match event {
            StorageEvent::ObjectStoreFailed => true,
            StorageEvent::ObjectStoreRecovered => false,
            _ => self.do_writes_fail(),
        };
        self.0.push(Entry { at, event, started, is_running, do_writes_fail });
    }

    pub(super) fn do_writes_fail(&self) -> bool {
        self.0.last().is_some_and(|entry| entry.do_writes_fail)
    }

    pub(crate) fn has_failed_flush_request(&self) -> bool {
        let mut entries = self.0.iter().rev().take_while(|entry| entry.do_writes_fail && entry.is_running);
        entries.any(|entry| entry.event == StorageEvent::FlushRequested)
    }

    /// Whether lines have depended on a replay since `from`, because a process ended without flushing them.
    pub(super) fn has_replayed_unflushed(&self, from: Nanos) -> bool {
        let mut is_flushed = false;
        let mut is_only_in_wal = false;
        for entry in self.0.iter().filter(|entry| entry.at >= from) {
            match entry.event {
                StorageEvent::Started => is_flushed = false,
                StorageEvent::FlushedOnShutdown => is_flushed = true,
                StorageEvent::MemoryDropped { keeps_wal } => is_only_in_wal = keeps_wal && !is_flushed,
                StorageEvent::DiskLost | StorageEvent::WalLost => is_only_in_wal = false,
                StorageEvent::Replayed if is_only_in_wal => return true,
                _ => {}
            }
        }
        false
    }

    /// What has happened to the latest process, newest first.
    fn since_start(&self) -> impl Iterator<Item = &Entry> {
        self.0.iter().rev().take_while(|entry| entry.event != StorageEvent::Started)
    }

    /// Whether the latest process has yet to end its replay, and has skipped no line so far.
    pub(super) fn is_replay_undisturbed(&self) -> bool {
        !self
            .since_start()
            .any(|entry| matches!(entry.event, StorageEvent::LineSkipped { .. } | StorageEvent::Replayed))
    }

    /// The seconds of the lines that its replays have left out.
    pub(super) fn skipped_seconds(&self) -> impl Iterator<Item = i64> {
        self.0.iter().filter_map(|entry| match entry.event {
            StorageEvent::LineSkipped { age } => Some((entry.at - age) / SECOND),
            _ => None,
        })
    }

    pub(crate) fn age(&mut self, time: Nanos) {
        for entry in &mut self.0 {
            entry.at -= time;
            entry.started -= time;
        }
    }

    /// When the pod's latest process ended the flush of its shutdown.
    pub(super) fn final_flush(&self) -> Option<Nanos> {
        self.since_start().find(|entry| entry.event == StorageEvent::FlushedOnShutdown).map(|entry| entry.at)
    }

    /// The state at `now` of a copy that the pod took at `arrived`. For the future, nothing else is assumed to
    /// happen.
    pub(crate) fn locate(&self, arrived: Nanos, now: Nanos, timing: &Timing) -> CopyState {
        let mut copy = CopyState { chunk: Chunk::Memory, index: Index::Unflushed };
        let first = self.0.partition_point(|entry| entry.at < arrived).saturating_sub(1);
        let mut requested_flush_end = None;
        // Without shared storage, this is when the index reaches the chunks' folder.
        let mut shipped_at = Nanos::MAX;
        for (index, entry) in self.0.iter().enumerate().skip(first) {
            let next = self.0.get(index + 1);
            let until = next.map_or(now, |next| next.at);
            let due = requested_flush_end.unwrap_or(Nanos::MAX).min(arrived + timing.flush_after);
            let flush_at = entry.at.max(due);
            if flush_at <= until && entry.is_running && !entry.do_writes_fail {
                if copy.chunk == Chunk::Memory && copy.is_unflushed() {
                    shipped_at = timing.upload_time(flush_at, entry.started);
                }
                copy.flush(flush_at, entry, timing);
            }
            if let Index::Local { upload_at: Some(at) } = copy.index
                && at <= until
                && !entry.do_writes_fail
            {
                copy.index = Index::Uploaded { at, is_on_disk: true };
            }
            if matches!(copy.index, Index::Uploaded { at, .. } if at + timing.resync_interval <= now) {
                return CopyState { chunk: Chunk::Dropped, index: Index::Everywhere };
            }
            let Some(next) = next else { break };
            if copy.is_lost() {
                break;
            }
            match next.event {
                StorageEvent::Exited if !copy.is_unflushed() => shipped_at = shipped_at.min(next.at),
                StorageEvent::LineSkipped { age } if arrived + age == next.at && copy.is_only_in_wal() => {
                    copy.chunk = Chunk::SkippedInReplay
                }
                StorageEvent::IndexLost => {
                    copy.lose_index(!timing.is_storage_shared && shipped_at <= next.at)
                }
                _ => {}
            }
            copy.apply(next, timing);
            requested_flush_end = next.requested_flush_end(requested_flush_end, timing);
        }
        if !timing.is_storage_shared && copy.has_index_on_disk() && arrived + INGESTER_LOOKBACK <= now {
            copy.index = Index::OwnQuerierOnly;
        }
        copy
    }

    /// The first whole second by which a copy was flushed, if that has come.
    pub(super) fn flush_second(&self, arrived: Nanos, now: Nanos, timing: &Timing) -> Option<i64> {
        let is_flushed_by = |second: i64| {
            let past = &self.0[..self.0.partition_point(|entry| entry.at <= second * SECOND)];
            !Self(past.to_vec()).locate(arrived, second * SECOND, timing).is_unflushed()
        };
        let mut before = arrived / SECOND - 1;
        let mut after = now / SECOND + 1;
        while before + 1 < after {
            let middle = before.midpoint(after);
            if is_flushed_by(middle) {
                after = middle;
            } else {
                before = middle;
            }
        }
        (after * SECOND <= now).then_some(after)
    }

    pub(super) fn has_lost_chunk_folder(&self) -> bool {
        self.0.iter().any(|entry| matches!(entry.event, StorageEvent::DiskLost | StorageEvent::ChunksLost))
    }

    pub(super) fn latest_start(&self) -> Option<Nanos> {
        self.0.last().map(|entry| entry.started)
    }

    pub(super) fn has_lost_disk_since_start(&self) -> bool {
        self.since_start().any(|entry| entry.event == StorageEvent::DiskLost)
    }

    /// When the index of a copy is or will be uploaded, unless that waits for a repair or is long past.
    pub(super) fn upload_time(&self, arrived: Nanos, now: Nanos, timing: &Timing) -> Option<Nanos> {
        let mut copy = self.locate(arrived, now, timing);
        if copy.is_unflushed() {
            copy = self.locate(arrived, now.max(arrived + timing.flush_after), timing);
        }
        match copy.index {
            Index::Local { upload_at } if !self.do_writes_fail() => upload_at,
            Index::Uploaded { at, .. } => Some(at),
            _ => None,
        }
    }

    pub(crate) fn is_stored_for_good(&self, seconds: Range<i64>, now: Nanos, timing: &Timing) -> bool {
        self.spans(seconds, now, timing).iter().all(|(_, copy)| copy.index == Index::Everywhere)
    }

    /// Splits `seconds` into spans whose copies are in the same state.
    pub(super) fn spans(
        &self,
        seconds: Range<i64>,
        now: Nanos,
        timing: &Timing,
    ) -> Vec<(Range<i64>, CopyState)> {
        let locate = |second: i64| self.locate(second * SECOND, now, timing);
        let skipped: Vec<_> = self.skipped_seconds().flat_map(|second| [second, second + 1]).collect();
        let mut spans = Vec::new();
        let mut start = seconds.start;
        while start < seconds.end {
            let state = locate(start);
            // Between two events, copies pass through their states in the order of their arrival, so a binary
            // search finds the last one in this state.
            let next_event = self.0.get(self.0.partition_point(|entry| entry.at < start * SECOND));
            let after_event =
                next_event.map_or(i64::MAX, |entry| next_tick(entry.at + 1, 0, SECOND) / SECOND);
            // A skipped line is the exception, and gets a span of its own.
            let bounds = skipped.iter().copied().filter(|bound| *bound > start);
            let mut end = bounds.fold(seconds.end.min(after_event), i64::min);
            let mut last = if locate(end - 1) == state { end - 1 } else { start };
            while last + 1 < end {
                let middle = last.midpoint(end);
                if locate(middle) == state {
                    last = middle;
                } else {
                    end = middle;
                }
            }
            spans.push((start..end, state));
            start = end;
        }
        spans
    }
}

impl Entry {
    /// When a flush that `/flush` has asked for ends, after this event.
    fn requested_flush_end(&self, before: Option<Nanos>, timing: &Timing) -> Option<Nanos> {
        let from_now = self.at + timing.flush_duration;
        match self.event {
            StorageEvent::FlushRequested => before.or(Some(from_now)),
            StorageEvent::ObjectStoreRecovered | StorageEvent::Resumed => before.and(Some(from_now)),
            StorageEvent::MemoryDropped { .. } => None,
            _ => before,
        }
    }
}

impl CopyState {
    pub(crate) fn is_lost(self) -> bool {
        let has_chunk = matches!(self.chunk, Chunk::Memory | Chunk::Wal);
        !has_chunk
            && matches!(self.index, Index::Unflushed | Index::LostWithDisk | Index::LostWithIndexFolder)
    }

    pub(crate) fn is_unflushed(self) -> bool {
        self.index == Index::Unflushed
    }

    pub(super) fn is_only_in_wal(self) -> bool {
        self.chunk == Chunk::Wal && self.is_unflushed()
    }

    pub(crate) fn is_uploaded(self) -> bool {
        matches!(self.index, Index::Uploaded { .. } | Index::Everywhere)
    }

    pub(super) fn has_index_on_disk(self) -> bool {
        matches!(
            self.index,
            Index::Local { .. } | Index::BesideChunks | Index::Uploaded { is_on_disk: true, .. }
        )
    }

    fn flush(&mut self, at: Nanos, process: &Entry, timing: &Timing) {
        if self.chunk != Chunk::Memory {
            return;
        }
        self.chunk = Chunk::Dropped;
        if self.is_unflushed() {
            let upload_at = timing.is_storage_shared.then(|| timing.upload_time(at, process.started));
            self.index = Index::Local { upload_at };
        }
    }

    fn lose_index(&mut self, is_beside_chunks: bool) {
        self.index = match self.index {
            Index::Local { .. } if is_beside_chunks => Index::BesideChunks,
            // The next process flushes it again.
            Index::Local { .. } if self.chunk == Chunk::Wal => Index::Unflushed,
            Index::Local { .. } => Index::LostWithIndexFolder,
            Index::Uploaded { at, .. } => Index::Uploaded { at, is_on_disk: false },
            unchanged => unchanged,
        };
    }

    fn apply(&mut self, entry: &Entry, timing: &Timing) {
        match (entry.event, self.chunk) {
            (StorageEvent::FlushedOnShutdown, Chunk::Memory) => {
                self.flush(entry.at, entry, timing);
                self.chunk = Chunk::Memory;
            }
            (StorageEvent::MemoryDropped { keeps_wal: true }, Chunk::Memory) => self.chunk = Chunk::Wal,
            (StorageEvent::MemoryDropped { keeps_wal: false }, Chunk::Memory) => self.chunk = Chunk::Dropped,
            (StorageEvent::Replayed, Chunk::Wal) => self.chunk = Chunk::Memory,
            (StorageEvent::DiskLost | StorageEvent::WalLost, Chunk::Wal) => self.chunk = Chunk::LostWithDisk,
            _ => {}
        }
        let upload_at = |upload_at| Index::Local { upload_at };
        self.index = match (entry.event, self.index) {
            // The next process flushes it again.
            (StorageEvent::ChunksLost, Index::Local { .. }) if self.chunk == Chunk::Wal => Index::Unflushed,
            (
                StorageEvent::DiskLost | StorageEvent::ChunksLost,
                Index::Local { .. } | Index::BesideChunks,
            ) => Index::LostWithDisk,
            (_, unchanged) if !timing.is_storage_shared => unchanged,
            // A new process builds an index file from what the last one left on the disk.
            (StorageEvent::Started, Index::Local { .. }) => {
                upload_at(Some(entry.at + timing.upload_interval))
            }
            (StorageEvent::Resumed, Index::Local { .. }) => {
                upload_at(Some(timing.upload_time(entry.at, entry.started)))
            }
            (StorageEvent::ObjectStoreRecovered, Index::Local { upload_at: Some(at) }) => {
                upload_at(Some(at.max(next_tick(entry.at, entry.started, timing.upload_interval))))
            }
            (StorageEvent::Exited, Index::Local { .. }) if entry.do_writes_fail => upload_at(None),
            (StorageEvent::Exited, Index::Local { .. }) => upload_at(Some(entry.at)),
            (StorageEvent::Killed | StorageEvent::Paused, Index::Local { .. }) => upload_at(None),
            (StorageEvent::DiskLost, Index::Uploaded { at, .. }) => Index::Uploaded { at, is_on_disk: false },
            (_, unchanged) => unchanged,
        };
    }
}
