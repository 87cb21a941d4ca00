//! Follows failed requests over time. Their status and their duration decide the verdict, in any program's log.

use std::collections::BTreeMap;

use ringside_engine::base::sort;
use ringside_finding::Verdict;

use super::line_facts::WINDOW_GAP_SECS;
use super::unknown::evict_if_full;
use crate::logs::model::EvidenceLine;
use crate::logs::parse::request::{LoggedRequest, Reporter, RequestKind};
use crate::logs::timestamp::{LogTime, earliest, is_at_least_apart};

/// Twice the longest pause between two retries of a client.
pub(crate) const CLIENT_QUIET_SECS: i64 = 600;
/// A restart is over within this time, so retries that go on for longer have met a fault.
const LASTING_SECS: i64 = 60;
/// Two failures may be two separate moments, however far they are apart.
const MIN_LASTING_FAILURES: u64 = 3;
const MAX_SERIES: usize = 8_192;

/// The requests of one kind that one process reports.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Source {
    pub(crate) process: u32,
    pub(crate) reporter: Reporter,
    pub(crate) kind: RequestKind,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct SeriesKey {
    pub(crate) source: Source,
    pub(crate) status: Option<u16>,
    /// Whether the catalogue knows the error, and so has an incident for it.
    pub(crate) is_explained: bool,
}

/// When some requests failed. Lines without a timestamp leave the times open.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Span {
    pub(crate) first: Option<LogTime>,
    pub(crate) last: Option<LogTime>,
    pub(crate) count: u64,
}

/// The latest stretch of failures with one status.
#[derive(Debug, Clone)]
pub(crate) struct Series {
    pub(crate) span: Span,
    /// The latest request that says why it failed, or else the first.
    pub(crate) example: LoggedRequest,
    pub(crate) evidence: EvidenceLine,
    pub(crate) is_final: bool,
    pub(crate) is_given_up: bool,
    /// How many requests of its source had succeeded by its first failure, and by its last.
    successes: [u64; 2],
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Course {
    Brief,
    Lasting,
    /// The log goes on without further failures. `was_long` means that clients may have given up meanwhile.
    Over {
        was_long: bool,
    },
}

#[derive(Debug, Default)]
pub(crate) struct RequestHistory {
    pub(crate) series: BTreeMap<SeriesKey, Series>,
    /// Only a gateway logs those.
    successes: BTreeMap<Source, u64>,
}

impl Course {
    /// `is_final` means that no retry will deliver the lines.
    pub(crate) const fn verdict(self, is_final: bool) -> Verdict {
        match (self, is_final) {
            (Self::Over { was_long: false }, false) => Verdict::Harmless,
            (Self::Over { .. }, _) => Verdict::CantTell,
            (Self::Brief, false) => Verdict::Wait,
            (Self::Lasting, _) | (_, true) => Verdict::Act,
        }
    }
}

impl Span {
    /// Takes in `other`, unless the two are more than `max_gap_secs` apart.
    pub(crate) fn try_merge(&mut self, other: Self, max_gap_secs: i64) -> bool {
        let is_apart =
            |a: &Self, b: &Self| is_at_least_apart(a.last, b.first, max_gap_secs.saturating_add(1));
        if is_apart(self, &other) || is_apart(&other, self) {
            return false;
        }
        *self = Self {
            first: earliest(self.first, other.first),
            last: self.last.max(other.last),
            count: self.count + other.count,
        };
        true
    }
}

impl Series {
    /// How many requests of its source succeeded between its failures.
    pub(crate) const fn successes_meanwhile(&self) -> u64 {
        self.successes[1] - self.successes[0]
    }

    fn absorb(&mut self, other: Self, reporter: Reporter) {
        // While requests succeed, a long pause separates two faults. Otherwise it is only a client's back-off.
        let has_recovered = other.successes[0] > self.successes[1];
        let max_gap_secs = if has_recovered { WINDOW_GAP_SECS } else { longest_pause_secs(reporter) };
        if !self.span.try_merge(other.span, max_gap_secs) {
            if other.span.last > self.span.last {
                *self = other;
            }
            return;
        }

        self.is_final |= other.is_final;
        self.is_given_up |= other.is_given_up;
        self.successes[1] = self.successes[1].max(other.successes[1]);
        if !other.example.error.is_empty() {
            (self.example, self.evidence) = (other.example, other.evidence);
        }
    }
}

/// Loki logs the requests of all its clients, so their pauses don't show there.
const fn longest_pause_secs(reporter: Reporter) -> i64 {
    if matches!(reporter, Reporter::Loki) { WINDOW_GAP_SECS } else { CLIENT_QUIET_SECS }
}

impl RequestHistory {
    pub(crate) fn record(
        &mut self,
        (process, time): (u32, Option<LogTime>),
        request: &LoggedRequest,
        is_explained: bool,
        write_evidence: impl FnOnce(&mut EvidenceLine),
    ) {
        let source = Source { process, reporter: request.reporter, kind: request.kind };
        if request.has_succeeded() {
            *self.successes.entry(source).or_default() += 1;
            return;
        }

        let key = SeriesKey { source, status: request.status, is_explained };
        let mut evidence = EvidenceLine::default();
        // The groups of a known error have its lines.
        if !is_explained {
            write_evidence(&mut evidence);
        }
        let series = Series {
            span: Span { first: time, last: time, count: 1 },
            example: request.clone(),
            evidence,
            is_final: request.is_final(),
            is_given_up: request.is_given_up,
            successes: [self.success_count(source); 2],
        };
        self.insert(key, series);
    }

    fn insert(&mut self, key: SeriesKey, series: Series) {
        if let Some(known) = self.series.get_mut(&key) {
            return known.absorb(series, key.source.reporter);
        }
        evict_if_full(&mut self.series, MAX_SERIES, |series| series.span.last);
        self.series.insert(key, series);
    }

    /// Updates the indexes of processes after `merge_processes` has changed them.
    pub(crate) fn renumber(&mut self, map_process: impl Fn(u32) -> u32) {
        let map = |source: Source| Source { process: map_process(source.process), ..source };
        for (key, series) in std::mem::take(&mut self.series) {
            self.insert(SeriesKey { source: map(key.source), ..key }, series);
        }
        for (source, count) in std::mem::take(&mut self.successes) {
            *self.successes.entry(map(source)).or_default() += count;
        }
    }

    pub(crate) fn success_count(&self, source: Source) -> u64 {
        self.successes.get(&source).copied().unwrap_or_default()
    }

    pub(crate) fn of_source(&self, source: Source) -> impl Iterator<Item = (&SeriesKey, &Series)> {
        let first = SeriesKey { source, status: None, is_explained: false };
        self.series.range(first..).take_while(move |(key, _)| key.source == source)
    }

    /// Whether this process only sends requests to Loki or passes them on, and so has no ring of its own.
    pub(crate) fn is_outside_loki(&self, process: u32) -> bool {
        let has = |reporter| self.has_reporter(process, reporter);
        (has(Reporter::Client) || has(Reporter::Gateway)) && !has(Reporter::Loki)
    }

    pub(crate) fn has_reporter(&self, process: u32, reporter: Reporter) -> bool {
        let mut sources = [RequestKind::Push, RequestKind::Query].into_iter().map(|kind| Source {
            process,
            reporter,
            kind,
        });
        sources.any(|source| self.of_source(source).next().is_some())
    }

    /// What has become of the failures of `source` that last happened at `last`. Its log reaches until `end`. Retries
    /// can meet one error after another, so all statuses count together.
    pub(crate) fn course(&self, source: Source, last: Option<LogTime>, end: Option<LogTime>) -> Course {
        let is_client = source.reporter == Reporter::Client;
        // A gateway logs some failures twice: as an error without a status, and with the status that it then sends.
        let has_status = self.of_source(source).any(|(key, _)| key.status.is_some());
        let counted = self.of_source(source).filter(|(key, _)| key.status.is_some() || !has_status);
        let mut spans: Vec<_> = counted.map(|(_, series)| series.span).collect();
        sort::by_key(&mut spans, |span| span.last);
        let mut latest = spans.pop().unwrap_or_default();
        let quiet_secs = if is_client { CLIENT_QUIET_SECS } else { WINDOW_GAP_SECS };
        for earlier in spans.into_iter().rev() {
            latest.try_merge(earlier, quiet_secs);
        }

        let lasts =
            |secs| latest.count >= MIN_LASTING_FAILURES && is_at_least_apart(latest.first, latest.last, secs);
        if is_at_least_apart(last, latest.first, quiet_secs) {
            Course::Over { was_long: false }
        } else if is_at_least_apart(latest.last, end, quiet_secs) {
            // A client says so if it gives up.
            Course::Over { was_long: !is_client && lasts(WINDOW_GAP_SECS) }
        } else if lasts(LASTING_SECS) {
            Course::Lasting
        } else {
            Course::Brief
        }
    }
}
