//! Decides whether a failure is over. That takes evidence: a later success, or other lines from the same process.
//! Silence is none, because people paste a few lines of a long log.

use ringside_engine::base::sort;

use super::LogAnalysis;
use super::line_facts::{MIN_FREQUENT_FAILURES, WINDOW_GAP_SECS};
use super::spans::{SPAN_GAP_SECS, Span};
use crate::logs::parse::request::RequestKind;
use crate::logs::timestamp::{LogTime, is_at_least_apart};

/// Other lines end any failure after this time. It is twice the longest pause between two retries of a client.
pub(crate) const MAX_QUIET_SECS: i64 = 600;
const MIN_QUIET_SECS_IF_FREQUENT: i64 = 15;
const MIN_QUIET_SECS_IF_RARE: i64 = 60;
/// The lines just before an error are usually about that error.
const LEAD_IN_SECS: i64 = 5;

/// What could show that the failures of one process are over.
#[derive(Clone, Copy)]
pub(crate) struct Recovery<'a, 'o> {
    analysis: &'a LogAnalysis<'o>,
    process: u32,
    /// `None` if what fails isn't a request.
    kind: Option<RequestKind>,
    min_quiet_secs: i64,
}

impl<'o> LogAnalysis<'o> {
    pub(crate) const fn recovery(&self, process: u32, kind: Option<RequestKind>) -> Recovery<'_, 'o> {
        Recovery { analysis: self, process, kind, min_quiet_secs: 0 }
    }
}

impl Recovery<'_, '_> {
    /// Other lines only count once they have gone on for this long.
    pub(crate) const fn after_at_least(self, min_quiet_secs: i64) -> Self {
        Self { min_quiet_secs, ..self }
    }

    /// Joins the failures between which nothing shows a recovery. The result is in order of time.
    pub(crate) fn join(self, failures: impl Iterator<Item = Span>) -> Vec<Span> {
        let mut outages: Vec<_> = failures.collect();
        sort::by_key(&mut outages, |span| span.first);
        outages.dedup_by(|next, outage| {
            let is_apart = is_at_least_apart(outage.last, next.first, WINDOW_GAP_SECS + 1)
                && self.has_ended_before(*outage, next.first);
            if !is_apart {
                outage.merge(*next);
            }
            !is_apart
        });
        outages
    }

    pub(crate) fn has_ended(self, outage: Span) -> bool {
        self.has_ended_by(outage, self.analysis.observed_until(self.process))
    }

    /// The process's own lines only count until `end`.
    pub(crate) fn has_ended_by(self, outage: Span, end: Option<LogTime>) -> bool {
        self.has_success_after(outage, None) || is_at_least_apart(outage.last, end, self.quiet_secs(outage))
    }

    /// A success counts whichever gateway logged it, and in whichever file.
    pub(crate) fn has_success_after(self, outage: Span, before: Option<LogTime>) -> bool {
        let (Some(kind), Some(first), Some(last)) = (self.kind, outage.first, outage.last) else {
            return false;
        };
        let successes = self.analysis.requests.successes(kind);
        // If requests also succeeded in between, one more proves nothing, so the failures have to stay away too.
        let is_partial = outage.secs() > SPAN_GAP_SECS && successes.has_between(first, Some(last));
        successes.has_between(last.plus_secs(if is_partial { self.overdue_secs(outage) } else { 0 }), before)
    }

    /// `next` is the time of the next failure.
    pub(crate) fn has_ended_before(self, outage: Span, next: Option<LogTime>) -> bool {
        let other_lines = &self.analysis.processes[self.process as usize].other_lines;
        let quiet_until = outage.last.map(|last| last.plus_secs(self.quiet_secs(outage) - 1));
        let next_lead_in = next.map(|next| next.plus_secs(-LEAD_IN_SECS));
        self.has_success_after(outage, next)
            || quiet_until.is_some_and(|it| other_lines.has_between(it, next_lead_in))
    }

    fn quiet_secs(self, outage: Span) -> i64 {
        self.overdue_secs(outage).max(self.min_quiet_secs)
    }

    /// After this time, a fault that goes on would have caused another failure.
    fn overdue_secs(self, outage: Span) -> i64 {
        let mean_gap_secs = outage.secs() / (outage.count.cast_signed() - 1).max(1);
        // A client doubles its pause with each retry.
        let back_off_secs =
            if self.analysis.requests.is_client(self.process) { 2 * outage.secs() } else { 0 };
        let is_frequent = outage.count >= MIN_FREQUENT_FAILURES;
        let min_secs = if is_frequent { MIN_QUIET_SECS_IF_FREQUENT } else { MIN_QUIET_SECS_IF_RARE };
        (4 * mean_gap_secs).max(back_off_secs).clamp(min_secs, MAX_QUIET_SECS)
    }
}
