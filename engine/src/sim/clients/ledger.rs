//! Tracks every pushed log line and the outcome of every request, to detect data loss.

use std::collections::BTreeMap;

use crate::base::time::Instant;

/// Accounts for every pushed log line: whether it was accepted, where it is, and whether it was lost.
#[derive(Debug, Clone, Default)]
pub struct Ledger {
    records: Vec<LedgerRecord>,
    /// Totals of pushes, queries and lines.
    pub tally: RequestTotals,
    /// How often each error was returned.
    pub errors: BTreeMap<String, u64>,
}

/// The log lines of one stream in one push.
#[derive(Debug, Clone, Copy)]
struct LedgerRecord {
    line_count: u32,
    /// How many ingesters hold the record in memory or in their write-ahead log.
    copy_count: u16,
    /// Whether the record is in the object store.
    is_flushed: bool,
    /// Whether the distributor reported the push as successful to the client.
    is_accepted: bool,
    is_lost: bool,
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
    /// The number of records: one per stream of each push.
    pub(crate) fn record_count(&self) -> usize {
        self.records.len()
    }

    /// Adds a record with `line_count` log lines, and returns its index.
    pub(crate) fn add_record(&mut self, line_count: u32) -> u32 {
        self.records.push(LedgerRecord {
            line_count,
            copy_count: 0,
            is_flushed: false,
            is_accepted: false,
            is_lost: false,
        });
        self.records.len() as u32 - 1
    }

    pub(crate) fn mark_accepted(&mut self, record_indices: &[u32]) {
        for record_index in record_indices {
            let record = &mut self.records[*record_index as usize];
            record.is_accepted = true;
            self.tally.lines_accepted += u64::from(record.line_count);
            self.update_lost(*record_index);
        }
    }

    pub(crate) fn add_copy(&mut self, record_index: u32) {
        self.records[record_index as usize].copy_count += 1;
    }

    pub(crate) fn remove_copy(&mut self, record_index: u32) {
        let record = &mut self.records[record_index as usize];
        record.copy_count = record.copy_count.saturating_sub(1);
        self.update_lost(record_index);
    }

    /// Removes the copies in a write-ahead log whose disk was lost.
    pub(crate) fn discard_wal(&mut self, wal: &[(Instant, u32)]) {
        wal.iter().for_each(|(_, record_index)| self.remove_copy(*record_index));
    }

    pub(crate) fn mark_flushed(&mut self, record_index: u32) {
        self.records[record_index as usize].is_flushed = true;
    }

    /// Counts a record as lost if it was accepted and no copy is left.
    fn update_lost(&mut self, record_index: u32) {
        let record = &mut self.records[record_index as usize];
        if record.is_accepted && record.copy_count == 0 && !record.is_flushed && !record.is_lost {
            record.is_lost = true;
            self.tally.lines_lost += u64::from(record.line_count);
        }
    }

    /// Checks that every accepted line is stored somewhere or counted as lost. `stored_records` yields the
    /// indices of the records in every ingester's memory and write-ahead log, once per copy.
    pub(crate) fn check_accounting(&self, stored_records: impl Iterator<Item = u32>) -> Result<(), String> {
        let mut actual_copies = vec![0; self.records.len()];
        stored_records.for_each(|record_index| actual_copies[record_index as usize] += 1);
        let recorded_copies = self.records.iter().map(|record| record.copy_count);
        // Flushed records leave memory without their copy count being updated.
        let differs = |(index, (recorded, actual)): &(usize, (u16, u16))| {
            !self.records[*index].is_flushed && recorded != actual
        };
        if let Some((index, (recorded, actual))) =
            recorded_copies.zip(actual_copies).enumerate().find(differs)
        {
            return Err(format!("record {index} has {recorded} copies by the books, and {actual} are found"));
        }
        let is_unaccounted = |record: &LedgerRecord| {
            record.is_accepted && record.copy_count == 0 && !record.is_flushed && !record.is_lost
        };
        if let Some(index) = self.records.iter().position(is_unaccounted) {
            return Err(format!("record {index} was accepted and is nowhere"));
        }
        let lost_lines = self
            .records
            .iter()
            .filter(|record| record.is_lost)
            .map(|record| u64::from(record.line_count))
            .sum::<u64>();
        if lost_lines == self.tally.lines_lost && lost_lines <= self.tally.lines_accepted {
            Ok(())
        } else {
            Err(format!("{lost_lines} lines are lost, {:?}", self.tally))
        }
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
