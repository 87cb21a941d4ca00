use std::collections::BTreeMap;

use crate::base::time::Instant;

/// Accounts for every pushed log line: whether it was accepted, where it is, and whether it was lost.
#[derive(Debug, Clone, Default)]
pub struct Ledger {
    records: Vec<Record>,
    /// Pushes and queries so far.
    pub tally: Tally,
    /// How often each error was given.
    pub errors: BTreeMap<String, u64>,
}

/// One stream of one push.
#[derive(Debug, Clone, Copy)]
struct Record {
    lines: u32,
    /// In how many ingesters' memories or logs it is.
    copies: u16,
    /// Whether it is in the object store.
    flushed: bool,
    /// Whether the push was accepted.
    accepted: bool,
    lost: bool,
}

/// Totals since the start.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, serde::Serialize)]
pub struct Tally {
    pub pushes_ok: u64,
    pub pushes_failed: u64,
    pub queries_ok: u64,
    pub queries_failed: u64,
    /// Accepted lines.
    pub lines_accepted: u64,
    /// Accepted lines that no longer exist anywhere.
    pub lines_lost: u64,
}

impl Tally {
    /// What has come since an earlier one.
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
    /// How many streams of pushes it has.
    pub(crate) fn len(&self) -> usize {
        self.records.len()
    }

    pub(crate) fn add(&mut self, lines: u32) -> u32 {
        self.records.push(Record { lines, copies: 0, flushed: false, accepted: false, lost: false });
        self.records.len() as u32 - 1
    }

    pub(crate) fn accept(&mut self, records: &[u32]) {
        for record in records {
            let entry = &mut self.records[*record as usize];
            entry.accepted = true;
            self.tally.lines_accepted += u64::from(entry.lines);
            self.check(*record);
        }
    }

    pub(crate) fn copy(&mut self, record: u32) {
        self.records[record as usize].copies += 1;
    }

    pub(crate) fn forget(&mut self, record: u32) {
        let entry = &mut self.records[record as usize];
        entry.copies = entry.copies.saturating_sub(1);
        self.check(record);
    }

    /// A disk is lost, and with it the write-ahead log on it.
    pub(crate) fn abandon(&mut self, log: &[(Instant, u32)]) {
        log.iter().for_each(|(_, record)| self.forget(*record));
    }

    pub(crate) fn flush(&mut self, record: u32) {
        self.records[record as usize].flushed = true;
    }

    /// Counts a record as lost if it was accepted and no longer exists anywhere.
    fn check(&mut self, record: u32) {
        let entry = &mut self.records[record as usize];
        if entry.accepted && entry.copies == 0 && !entry.flushed && !entry.lost {
            entry.lost = true;
            self.tally.lines_lost += u64::from(entry.lines);
        }
    }

    /// Checks that every accepted line is somewhere or counted as lost. `held` has the records in all memories and
    /// logs, once for each copy.
    pub(crate) fn check_accounting(&self, held: impl Iterator<Item = u32>) -> Result<(), String> {
        let mut copies = vec![0; self.records.len()];
        held.for_each(|record| copies[record as usize] += 1);
        let counted = self.records.iter().map(|entry| entry.copies);
        // What is in the object store leaves memories uncounted.
        let differs = |(place, (counted, found)): &(usize, (u16, u16))| {
            !self.records[*place].flushed && counted != found
        };
        if let Some((place, (counted, found))) = counted.zip(copies).enumerate().find(differs) {
            return Err(format!("record {place} has {counted} copies by the books, and {found} are found"));
        }
        let adrift = |entry: &Record| entry.accepted && entry.copies == 0 && !entry.flushed && !entry.lost;
        if let Some(place) = self.records.iter().position(adrift) {
            return Err(format!("record {place} was accepted and is nowhere"));
        }
        let lost =
            self.records.iter().filter(|entry| entry.lost).map(|entry| u64::from(entry.lines)).sum::<u64>();
        match lost == self.tally.lines_lost && lost <= self.tally.lines_accepted {
            true => Ok(()),
            false => Err(format!("{lost} lines are lost, {:?}", self.tally)),
        }
    }

    /// Counts a query that was decided.
    pub(crate) fn queried(&mut self, error: Option<&str>) {
        match error {
            None => self.tally.queries_ok += 1,
            Some(error) => {
                self.tally.queries_failed += 1;
                *self.errors.entry(error.into()).or_default() += 1;
            }
        }
    }

    pub(crate) fn pushed(&mut self, error: Option<&str>) {
        match error {
            None => self.tally.pushes_ok += 1,
            Some(error) => {
                self.tally.pushes_failed += 1;
                *self.errors.entry(error.into()).or_default() += 1;
            }
        }
    }
}
