//! Records when requests failed and when they succeeded, in any program's log.

use std::collections::{BTreeMap, BTreeSet};

use super::spans::{Span, Spans};
use super::unknown::evict_if_full;
use crate::logs::model::EvidenceLine;
use crate::logs::parse::request::{LoggedRequest, Outcome, Reporter, RequestKind};
use crate::logs::timestamp::LogTime;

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
    pub(crate) outcome: Outcome,
}

/// All failures with one key.
#[derive(Debug, Clone)]
pub(crate) struct Series {
    pub(crate) spans: Spans,
    /// The first and the latest. A request that says why it failed is preferred to one that doesn't.
    pub(crate) examples: [Example; 2],
}

#[derive(Debug, Clone)]
pub(crate) struct Example {
    time: Option<LogTime>,
    pub(crate) error: String,
    pub(crate) evidence: EvidenceLine,
}

#[derive(Debug, Default)]
pub(crate) struct RequestHistory {
    pub(crate) series: BTreeMap<SeriesKey, Series>,
    /// By kind. Only gateways log them.
    successes: [Spans; 2],
    /// The processes that have logged a success.
    gateways: BTreeSet<u32>,
}

impl Series {
    /// An example from `period` if there is one.
    pub(crate) fn example_of(&self, period: Span) -> &Example {
        let [first, latest] = &self.examples;
        let is_inside = |example: &Example| period.overlaps(Span::at(example.time));
        if is_inside(latest) && (!latest.error.is_empty() || !is_inside(first)) { latest } else { first }
    }

    fn offer(&mut self, example: Example) {
        let [first, latest] = &mut self.examples;
        if (example.error.is_empty(), example.time) < (first.error.is_empty(), first.time) {
            first.clone_from(&example);
        }
        if (!example.error.is_empty(), example.time) >= (!latest.error.is_empty(), latest.time) {
            *latest = example;
        }
    }
}

impl RequestHistory {
    pub(crate) fn record(
        &mut self,
        (process, time): (u32, Option<LogTime>),
        request: &LoggedRequest,
        is_explained: bool,
        write_evidence: impl FnOnce(&mut EvidenceLine),
    ) {
        let outcome = request.outcome();
        if outcome == Outcome::Succeeded {
            self.gateways.insert(process);
            return self.successes[request.kind as usize].add(Span::at(time));
        }

        let source = Source { process, reporter: request.reporter, kind: request.kind };
        let key = SeriesKey { source, status: request.status, is_explained, outcome };
        let mut example = Example { time, error: request.error.clone(), evidence: EvidenceLine::default() };
        // The groups of a known error have its lines.
        if !is_explained {
            write_evidence(&mut example.evidence);
        }
        self.series_with(key, example).spans.add(Span::at(time));
    }

    fn series_with(&mut self, key: SeriesKey, example: Example) -> &mut Series {
        if !self.series.contains_key(&key) {
            evict_if_full(&mut self.series, MAX_SERIES, |series| series.examples[1].time);
        }
        let new = || Series { spans: Spans::default(), examples: [example.clone(), example.clone()] };
        let series = self.series.entry(key).or_insert_with(new);
        series.offer(example);
        series
    }

    /// Updates the indexes of processes after `merge_processes` has changed them.
    pub(crate) fn renumber(&mut self, map_process: impl Fn(u32) -> u32) {
        self.gateways = self.gateways.iter().copied().map(&map_process).collect();
        for (mut key, Series { spans, examples: [first, latest] }) in std::mem::take(&mut self.series) {
            key.source.process = map_process(key.source.process);
            let series = self.series_with(key, first);
            series.offer(latest);
            series.spans.absorb(&spans);
        }
    }

    pub(crate) const fn successes(&self, kind: RequestKind) -> &Spans {
        &self.successes[kind as usize]
    }

    pub(crate) fn of_source(&self, source: Source) -> impl Iterator<Item = (&SeriesKey, &Series)> + Clone {
        let first = SeriesKey { source, status: None, is_explained: false, outcome: Outcome::Succeeded };
        self.series.range(first..).take_while(move |(key, _)| key.source == source)
    }

    /// Whether this process only sends requests to Loki or passes them on, and so has no ring of its own.
    pub(crate) fn is_outside_loki(&self, process: u32) -> bool {
        let has = |reporter| self.has_reporter(process, reporter);
        (has(Reporter::Client) || has(Reporter::Gateway) || self.gateways.contains(&process))
            && !has(Reporter::Loki)
    }

    pub(crate) fn is_client(&self, process: u32) -> bool {
        self.has_reporter(process, Reporter::Client)
    }

    fn has_reporter(&self, process: u32, reporter: Reporter) -> bool {
        let mut sources = [RequestKind::Push, RequestKind::Query].into_iter().map(|kind| Source {
            process,
            reporter,
            kind,
        });
        sources.any(|source| self.of_source(source).next().is_some())
    }
}
