//! Tracks every pushed log line and the outcome of every request, to detect data loss.

use std::collections::BTreeMap;

use crate::base::time::Instant;
use crate::sim::lines::routes::RouteHistory;
use crate::sim::lines::storage::{CopyState, StorageEvent, StorageLog};
use crate::sim::lines::timing::{Nanos, SECOND, Timing, nanos_at};

/// Accounts for every pushed log line: whether it was accepted, where it is, and whether it was lost.
#[derive(Debug, Clone, Default)]
pub struct Ledger {
    /// The records that can still be accepted or lost, sorted by ID.
    records: Vec<LedgerRecord>,
    next_record_id: u32,
    /// By pod index.
    holders: Vec<Holder>,
    pub(crate) routes: RouteHistory,
    pub(crate) timing: Timing,
    pub(crate) skipped_secs: u64,
    /// Totals of pushes, queries and lines.
    pub tally: RequestTotals,
    /// How often each error was returned.
    pub errors: BTreeMap<String, u64>,
}

/// The log lines of one stream in one push.
#[derive(Debug, Clone, Copy)]
struct LedgerRecord {
    id: u32,
    line_count: u32,
    /// How many holders list the record.
    copy_count: u16,
    /// Whether the distributor reported the push as successful to the client.
    is_accepted: bool,
    /// Whether it is in the object store with its index, or has been counted as lost.
    is_settled: bool,
}

#[derive(Debug, Clone, Default)]
struct Holder {
    /// Says where each copy is, for the records here and for the lines of all other streams.
    storage: StorageLog,
    /// The arrival time and record ID of each copy that isn't lost or known to be uploaded, oldest first.
    copies: Vec<(Nanos, u32)>,
}

/// Counts of requests and log lines since the start of the run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, serde::Serialize)]
pub struct RequestTotals {
    pub pushes_ok: u64,
    pub pushes_failed: u64,
    pub queries_ok: u64,
    pub queries_failed: u64,
    pub lines_accepted: u64,
    /// Accepted lines of which no copy is left.
    pub lines_lost: u64,
}

impl RequestTotals {
    /// The increase since an `earlier` snapshot.
    pub const fn since(self, earlier: Self) -> Self {
        Self {
            pushes_ok: self.pushes_ok - earlier.pushes_ok,
            pushes_failed: self.pushes_failed - earlier.pushes_failed,
            queries_ok: self.queries_ok - earlier.queries_ok,
            queries_failed: self.queries_failed - earlier.queries_failed,
            lines_accepted: self.lines_accepted - earlier.lines_accepted,
            lines_lost: self.lines_lost - earlier.lines_lost,
        }
    }
}

impl Ledger {
    pub(crate) fn record_count(&self) -> usize {
        self.records.len()
    }

    pub(crate) fn copy_count(&self) -> usize {
        self.holders.iter().map(|holder| holder.copies.len()).sum()
    }

    pub(crate) fn add_pod(&mut self) {
        self.holders.push(Holder::default());
    }

    pub(crate) fn storage(&self, pod: u32) -> &StorageLog {
        &self.holders[pod as usize].storage
    }

    pub(crate) fn storages(&self) -> impl Iterator<Item = &StorageLog> {
        self.holders.iter().map(|holder| &holder.storage)
    }

    /// Adds a record with `line_count` log lines, and returns its ID.
    pub(crate) fn add_record(&mut self, line_count: u32) -> u32 {
        let id = self.next_record_id;
        self.next_record_id += 1;
        self.records.push(LedgerRecord {
            id,
            line_count,
            copy_count: 0,
            is_accepted: false,
            is_settled: false,
        });
        id
    }

    pub(crate) fn mark_accepted(&mut self, record_ids: &[u32]) {
        for id in record_ids {
            let line_count = self.update(*id, |record| record.is_accepted = true);
            self.tally.lines_accepted += u64::from(line_count);
        }
    }

    pub(crate) fn add_copy(&mut self, pod: u32, record_id: u32, now: Instant) {
        self.holders[pod as usize].copies.push((nanos_at(now), record_id));
        self.update(record_id, |record| record.copy_count += 1);
    }

    /// Changes a record unless it has been dropped, and counts it as lost if it was accepted and no copy is left.
    /// Returns its number of lines.
    fn update(&mut self, id: u32, change: fn(&mut LedgerRecord)) -> u32 {
        let Some(index) = self.index_of(id) else { return 0 };
        let record = &mut self.records[index];
        change(record);
        if record.is_accepted && record.copy_count == 0 && !record.is_settled {
            record.is_settled = true;
            self.tally.lines_lost += u64::from(record.line_count);
        }
        record.line_count
    }

    fn index_of(&self, id: u32) -> Option<usize> {
        // The record is usually recent, and none after it has been dropped.
        let guess = self.records.len().saturating_sub((self.next_record_id - id) as usize);
        if self.records.get(guess)?.id == id {
            return Some(guess);
        }
        self.records.binary_search_by_key(&id, |record| record.id).ok()
    }

    pub(crate) fn start_before_run(&mut self, pod: u32, at: Nanos) {
        self.holders[pod as usize].storage.record(StorageEvent::Started, at);
    }

    /// Makes all that has happened older, and returns by how many seconds.
    pub(crate) fn age(&mut self, seconds: u64) -> u64 {
        // 30 years, so that no time overflows.
        const MAX_SKIPPED_SECS: u64 = 1_000_000_000;

        let seconds = seconds.min(MAX_SKIPPED_SECS - self.skipped_secs);
        self.skipped_secs += seconds;
        let time = seconds as Nanos * SECOND;
        self.routes.age(seconds as i64);
        self.timing.age(time);
        for holder in &mut self.holders {
            holder.storage.age(time);
            holder.copies.iter_mut().for_each(|(arrived, _)| *arrived -= time);
        }
        seconds
    }

    pub(crate) fn record_storage(&mut self, pod: u32, event: StorageEvent, now: Instant) {
        let Holder { storage, copies } = &mut self.holders[pod as usize];
        storage.record(event, nanos_at(now));
        if event.destroys_copies() {
            let is_lost = |(arrived, _): &mut (Nanos, u32)| {
                storage.locate(*arrived, nanos_at(now), &self.timing).is_lost()
            };
            for (_, id) in copies.extract_if(.., is_lost).collect::<Vec<_>>() {
                self.update(id, |record| record.copy_count -= 1);
            }
        }
    }

    /// How many records a pod has only in its memory or its WAL.
    pub(crate) fn unflushed_count(&self, pod: u32, now: Instant) -> usize {
        self.holders[pod as usize].copies.len() - self.count_oldest(pod, now, |copy| !copy.is_unflushed())
    }

    /// Whether an ingester has tried to flush since the object store began to fail.
    pub(crate) fn is_flush_overdue(&self, pod: u32, now: Instant) -> bool {
        let is_due = |second: i64| second * SECOND + self.timing.flush_after <= nanos_at(now);
        self.routes.first_second().is_some_and(is_due) || self.storage(pod).has_failed_flush_request()
    }

    /// How many of a pod's copies have come this far. They are flushed and uploaded in the order of their arrival.
    fn count_oldest(&self, pod: u32, now: Instant, has_reached: fn(CopyState) -> bool) -> usize {
        let Holder { storage, copies } = &self.holders[pod as usize];
        copies.partition_point(|(arrived, _)| {
            has_reached(storage.locate(*arrived, nanos_at(now), &self.timing))
        })
    }

    pub(crate) fn count_flushed_as_stored(&mut self, pod: u32, now: Instant) {
        self.settle_oldest(pod, now, |copy| !copy.is_unflushed());
    }

    fn settle_oldest(&mut self, pod: u32, now: Instant, is_stored: fn(CopyState) -> bool) {
        let count = self.count_oldest(pod, now, is_stored);
        for (_, id) in self.holders[pod as usize].copies.drain(..count).collect::<Vec<_>>() {
            self.update(id, |record| {
                record.is_settled = true;
                record.copy_count -= 1;
            });
        }
    }

    /// Forgets what can't change any more. `in_flight` has the records whose pushes aren't answered yet.
    pub(crate) fn compact(&mut self, mut in_flight: Vec<u32>, now: Instant) {
        for pod in 0..self.holders.len() as u32 {
            self.settle_oldest(pod, now, CopyState::is_uploaded);
        }
        in_flight.sort_unstable();
        self.records.retain(|record| {
            record.is_accepted && !record.is_settled || in_flight.binary_search(&record.id).is_ok()
        });
        self.routes.compact(&|pod, seconds| {
            self.holders[pod as usize].storage.is_stored_for_good(seconds, nanos_at(now), &self.timing)
        });
    }

    /// Checks that every accepted line is stored somewhere or counted as lost.
    pub(crate) fn check_accounting(&self, now: Instant) -> Result<(), String> {
        let mut actual_copies = vec![0; self.records.len()];
        for Holder { storage, copies } in &self.holders {
            for (arrived, id) in copies {
                if let Some(index) = self.index_of(*id)
                    && !storage.locate(*arrived, nanos_at(now), &self.timing).is_lost()
                {
                    actual_copies[index] += 1;
                }
            }
        }
        for (LedgerRecord { id, copy_count, is_accepted, is_settled, .. }, actual) in
            self.records.iter().zip(actual_copies)
        {
            if *copy_count != actual {
                return Err(format!(
                    "record {id} has {copy_count} copies by the books, and {actual} are found"
                ));
            }
            if *is_accepted && actual == 0 && !is_settled {
                return Err(format!("record {id} was accepted and is nowhere"));
            }
        }
        if self.tally.lines_lost > self.tally.lines_accepted {
            return Err(format!("more lines are lost than were accepted: {:?}", self.tally));
        }
        Ok(())
    }

    pub(crate) fn record_query(&mut self, error: Option<&str>) {
        match error {
            None => self.tally.queries_ok += 1,
            Some(error) => {
                self.tally.queries_failed += 1;
                *self.errors.entry(error.into()).or_default() += 1;
            }
        }
    }

    pub(crate) fn record_push(&mut self, error: Option<&str>) {
        match error {
            None => self.tally.pushes_ok += 1,
            Some(error) => {
                self.tally.pushes_failed += 1;
                *self.errors.entry(error.into()).or_default() += 1;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::sim::{Command, GoDuration, Scenario, TimedCommand};

    #[test]
    fn the_ledger_does_not_grow_with_lines_that_are_long_safe() {
        let mut spec = Scenario::parse(
            r#"{"name": "t", "until": "1h", "settings": {"index": {"cut_period": "1m", "resync_interval": "1m"}},
                "options": {"settled": true, "groups": [{"count": 4}], "ingester": {"flush_after": "1m"},
                            "workload": {"pushes_per_second": 5}}}"#,
        )
        .unwrap();
        let crash = |round: u64| {
            TimedCommand::new(
                GoDuration::secs(round * 120),
                Command::Kill { pod: "loki-1".into(), dark: false },
            )
        };
        spec.steps.extend((1..30).map(crash));
        let mut simulation = spec.start().unwrap();
        let [early, late] = [12, 56].map(|minutes| {
            simulation.run_until(Instant::START + Duration::from_mins(minutes));
            let ledger = &simulation.world.ledger;
            [ledger.record_count(), ledger.copy_count(), ledger.routes.period_count()]
        });
        assert!(
            early.iter().zip(late).all(|(early, late)| late > 0 && late <= early * 3 / 2),
            "{early:?} {late:?}"
        );
    }
}
