//! Divides the failed requests of a process into outages. Their length and their losses decide the verdict. Retries
//! can meet one error after another, so all statuses count together.

use std::collections::{BTreeMap, BTreeSet};

use ringside_finding::Verdict;

use super::LogAnalysis;
use super::line_facts::WINDOW_GAP_SECS;
use super::recovery::MAX_QUIET_SECS;
use super::requests::{SeriesKey, Source};
use super::spans::{SPAN_GAP_SECS, Span};
use crate::logs::parse::request::{Outcome, Reporter, RequestKind};

/// A restart is over within this time, so failures that go on for longer have met a fault.
const LASTING_SECS: i64 = 60;
/// Two failures may be two separate moments, however far they are apart.
const MIN_LASTING_FAILURES: u64 = 3;
/// In a rollout, at least this many requests succeed for each that fails.
const ROLLOUT_SUCCESS_RATIO: u64 = 3;

/// Failures between which nothing shows a recovery.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Outage {
    pub(crate) span: Span,
    pub(crate) course: Course,
    /// Whether some of its lines will never be delivered.
    has_loss: bool,
    /// Whether it only affects a minority of queries, which may just be too heavy.
    is_minor: bool,
    /// Whether it consists of failures that are usually the sender's own doing.
    is_of_senders: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Course {
    Brief,
    Lasting,
    /// `was_long` means that clients may have given up meanwhile.
    Over {
        was_long: bool,
    },
}

pub(crate) type Outages = BTreeMap<Source, Vec<Outage>>;

impl Course {
    pub(crate) const fn verdict(self, has_loss: bool) -> Verdict {
        match (self, has_loss) {
            (Self::Over { was_long: false }, false) => Verdict::Harmless,
            (Self::Over { .. }, _) => Verdict::CantTell,
            (Self::Brief, false) => Verdict::Wait,
            (Self::Lasting, _) | (_, true) => Verdict::Act,
        }
    }
}

impl Outage {
    pub(crate) fn verdict(self) -> Verdict {
        let verdict = self.course.verdict(self.has_loss);
        if self.is_minor { verdict.at_most(Verdict::CantTell) } else { verdict }
    }

    pub(crate) const fn is_over(self) -> bool {
        matches!(self.course, Course::Over { .. })
    }

    pub(crate) fn includes(self, key: &SeriesKey) -> bool {
        self.is_of_senders == (key.outcome == Outcome::UpToSender)
    }
}

/// Call this once the processes are merged.
pub(crate) fn find_outages(analysis: &LogAnalysis<'_>) -> Outages {
    let sources: BTreeSet<_> = analysis.requests.series.keys().map(|key| key.source).collect();
    let both =
        |source| [false, true].map(|is_of_senders| outages_of(analysis, source, is_of_senders)).concat();
    sources.into_iter().map(|source| (source, both(source))).collect()
}

fn outages_of(analysis: &LogAnalysis<'_>, source: Source, is_of_senders: bool) -> Vec<Outage> {
    let series = analysis.requests.of_source(source);
    let series = series.filter(|(key, _)| is_of_senders == (key.outcome == Outcome::UpToSender));
    let bursts: Vec<_> = series.flat_map(|(key, it)| it.spans.iter().map(move |span| (*key, span))).collect();
    // Only Loki hears from all clients, so the others may see no request for minutes.
    let quiet_secs = if source.reporter == Reporter::Loki { WINDOW_GAP_SECS } else { MAX_QUIET_SECS };
    let recovery = analysis.recovery(source.process, Some(source.kind)).after_at_least(quiet_secs);
    let spans = recovery.join(bursts.iter().map(|(_, span)| *span));

    let judge = |(index, span): (usize, &Span)| {
        let own = bursts.iter().filter(|(_, burst)| burst.overlaps(*span));
        // Some failures are logged twice: once with their status, and once without.
        let with_status: u64 =
            own.clone().filter(|(key, _)| key.status.is_some()).map(|(_, it)| it.count).sum();
        let span = Span { count: with_status.max(span.count - with_status), ..*span };
        let is_gateway = source.reporter == Reporter::Gateway;
        let successes =
            if is_gateway { analysis.requests.successes(source.kind).count_during(span) } else { 0 };

        let is_like_rollout = successes > ROLLOUT_SUCCESS_RATIO * span.count
            && span.secs() < MAX_QUIET_SECS
            && !own.clone().any(|(_, burst)| is_unbroken_for_long(*burst));
        let is_lasting =
            span.count >= MIN_LASTING_FAILURES && span.secs() >= LASTING_SECS && !is_like_rollout;
        let course = if index + 1 < spans.len() || recovery.has_ended(span) {
            Course::Over { was_long: is_lasting && span.secs() >= WINDOW_GAP_SECS }
        } else if is_lasting {
            Course::Lasting
        } else {
            Course::Brief
        };

        let is_minor = source.kind == RequestKind::Query && successes > span.count;
        let has_loss = own.clone().any(|(key, _)| key.outcome.is_loss());
        // People cancel queries all the time, so that only says something if it happens to most of them.
        let is_notable = !is_of_senders || is_lasting && successes < span.count;
        is_notable.then_some(Outage { span, course, has_loss, is_minor, is_of_senders })
    };
    spans.iter().enumerate().filter_map(judge).collect()
}

/// In a long log, distant failures may share a span to save memory, so its length alone isn't enough.
fn is_unbroken_for_long(burst: Span) -> bool {
    (LASTING_SECS..=burst.count.cast_signed() * SPAN_GAP_SECS).contains(&burst.secs())
}
