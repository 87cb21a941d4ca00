//! `Spans`: when something happened, in bounded memory, whatever the order in which its lines are read.

use crate::logs::timestamp::{LogTime, earliest, is_at_least_apart};

/// Events that are at most this far apart share a span.
pub(crate) const SPAN_GAP_SECS: i64 = 30;
const MAX_SPANS: usize = 64;

/// Some events in a row. Lines without a timestamp leave the times open.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Span {
    pub(crate) first: Option<LogTime>,
    pub(crate) last: Option<LogTime>,
    pub(crate) count: u64,
}

/// Spans in order of time. If there are too many, the two closest become one, so the long gaps survive.
#[derive(Debug, Clone, Default)]
pub(crate) struct Spans(Vec<Span>);

impl Span {
    pub(crate) const fn at(time: Option<LogTime>) -> Self {
        Self { first: time, last: time, count: 1 }
    }

    pub(crate) fn secs(self) -> i64 {
        self.last.zip(self.first).map_or(0, |(last, first)| last.seconds_since(first))
    }

    /// A span without times may be anywhere, so it overlaps all others.
    pub(crate) fn overlaps(self, other: Self) -> bool {
        !self.is_apart(other, 0)
    }

    pub(crate) fn merge(&mut self, other: Self) {
        *self = Self {
            first: earliest(self.first, other.first),
            last: self.last.max(other.last),
            count: self.count + other.count,
        };
    }

    /// Takes in `other`, unless the two are more than `max_gap_secs` apart.
    pub(crate) fn try_merge(&mut self, other: Self, max_gap_secs: i64) -> bool {
        let is_near = !self.is_apart(other, max_gap_secs);
        if is_near {
            self.merge(other);
        }
        is_near
    }

    fn is_apart(self, other: Self, max_gap_secs: i64) -> bool {
        is_at_least_apart(self.last, other.first, max_gap_secs + 1)
            || is_at_least_apart(other.last, self.first, max_gap_secs + 1)
    }
}

impl Spans {
    pub(crate) fn add(&mut self, span: Span) {
        // Nearly all logs are in order of time.
        if let Some(last) = self.0.last_mut()
            && last.first <= span.first
            && last.try_merge(span, SPAN_GAP_SECS)
        {
            return;
        }

        self.0.insert(self.0.partition_point(|it| it.first <= span.first), span);
        self.0.dedup_by(|next, previous| previous.try_merge(*next, SPAN_GAP_SECS));
        if self.0.len() > MAX_SPANS {
            let gap = |index: &usize| {
                Span { first: self.0[index - 1].last, last: self.0[*index].first, count: 0 }.secs()
            };
            let closest = (1..self.0.len()).min_by_key(gap).unwrap_or(1);
            let removed = self.0.remove(closest);
            self.0[closest - 1].merge(removed);
        }
    }

    pub(crate) fn absorb(&mut self, other: &Self) {
        other.iter().for_each(|span| self.add(span));
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = Span> {
        self.0.iter().copied()
    }

    /// Whether an event came after `from`, and before `to` if that is given. The answer is exact if the two are more
    /// than `SPAN_GAP_SECS` apart.
    pub(crate) fn has_between(&self, from: LogTime, to: Option<LogTime>) -> bool {
        let next = self.0.get(self.0.partition_point(|it| it.last <= Some(from)));
        next.is_some_and(|it| to.is_none_or(|to| from < to && it.first < Some(to)))
    }

    /// Estimates the events during `period`, as if those of each span were spread evenly.
    pub(crate) fn count_during(&self, period: Span) -> u64 {
        let share = |span: Span| {
            let shared =
                Span { first: span.first.max(period.first), last: span.last.min(period.last), count: 0 };
            span.count * (shared.secs().unsigned_abs() + 1) / (span.secs().unsigned_abs() + 1)
        };
        self.iter().filter(|span| span.overlaps(period)).map(share).sum()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn spans_at(seconds: impl IntoIterator<Item = i64>) -> Spans {
        let mut spans = Spans::default();
        seconds.into_iter().for_each(|it| spans.add(Span::at(Some(LogTime(0).plus_secs(it)))));
        spans
    }

    #[test]
    fn the_order_of_the_events_does_not_matter() {
        let spans = spans_at([0, 25, 50, 200]);

        assert_eq!(spans.iter().map(Span::secs).collect::<Vec<_>>(), [50, 0]);
        assert_eq!(spans_at([200, 50, 0, 25]).0, spans.0);
    }

    #[test]
    fn a_long_gap_survives_any_number_of_short_ones() {
        let spans =
            spans_at((0..5_000).filter(|minute| !(100..110).contains(minute)).map(|minute| minute * 60));

        assert_eq!(spans.0.len(), MAX_SPANS);
        assert!(!spans.has_between(LogTime(0).plus_secs(6_000), Some(LogTime(0).plus_secs(6_500))));
    }
}
