//! The outcome of a rollout: how long it takes, and which requests fail meanwhile.

use std::time::Duration;

#[derive(Debug, Clone, PartialEq)]
pub struct RolloutOutcome {
    /// The duration of the rollout: the time from the first restart until the last pod is ready.
    pub lasts: Duration,
    /// The periods in which requests failed, in chronological order.
    pub failing: Vec<FailurePeriod>,
    /// Whether the rollout ended within the time limit.
    pub finished: bool,
}

/// A period in which requests failed, in whole seconds since the first restart.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct FailurePeriod {
    /// The kind of request that failed.
    pub what: RequestKind,
    pub from: Duration,
    pub to: Duration,
    /// For queries, the share that failed. For pushes, the share of streams that can't be written; a push of
    /// many streams fails if one of its streams does.
    pub share: f64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum RequestKind {
    Pushes,
    Queries,
}

/// A gap of up to this many seconds without a failure may be random, so it doesn't end a failure period.
const MAX_GAP_SECS: usize = 2;

impl RolloutOutcome {
    /// The total length of the periods in which requests of this kind failed.
    pub fn failure_duration(&self, kind: RequestKind) -> Duration {
        self.failing.iter().filter(|period| period.what == kind).map(|period| period.to - period.from).sum()
    }

    /// Whether such requests fail only once, early on. That isn't the doing of the ingesters, whose batches are alike.
    pub fn fails_only_at_start(&self, kind: RequestKind) -> bool {
        self.failing.iter().all(|period| period.what != kind || period.to <= self.lasts / 2)
    }
}

#[derive(Debug, Clone, Copy, Default)]
pub(super) struct RequestCounts {
    failed: u64,
    total: u64,
}

impl RequestCounts {
    /// The counts for one second. Clients never pause, so a second without any response means that no process
    /// accepted requests, and counts as one failure.
    pub(super) fn new(failed: u64, ok: u64) -> Self {
        match failed + ok {
            0 => Self { failed: 1, total: 1 },
            total => Self { failed, total },
        }
    }
}

/// Groups per-second counts into periods in which some requests failed.
pub(super) fn failure_periods(
    kind: RequestKind,
    counts_per_second: impl Iterator<Item = RequestCounts>,
) -> Vec<FailurePeriod> {
    let mut periods: Vec<(usize, usize, RequestCounts)> = Vec::new();
    let mut since_last_failure = RequestCounts::default();
    for (second, counts) in counts_per_second.enumerate() {
        since_last_failure = RequestCounts {
            failed: since_last_failure.failed + counts.failed,
            total: since_last_failure.total + counts.total,
        };
        if counts.failed == 0 {
            continue;
        }
        match periods.last_mut().filter(|(_, to, _)| second - *to <= MAX_GAP_SECS) {
            Some((_, to, sum)) => {
                *to = second + 1;
                *sum = RequestCounts {
                    failed: sum.failed + since_last_failure.failed,
                    total: sum.total + since_last_failure.total,
                };
            }
            None => periods.push((second, second + 1, counts)),
        }
        since_last_failure = RequestCounts::default();
    }
    let to_period = |(from, to, sum): (usize, usize, RequestCounts)| FailurePeriod {
        what: kind,
        from: Duration::from_secs(from as u64),
        to: Duration::from_secs(to as u64),
        share: sum.failed as f64 / sum.total as f64,
    };
    periods.into_iter().map(to_period).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_short_gap_does_not_end_a_failure_period() {
        let counts_per_second = |failed: &[u64]| {
            failed.iter().map(|failed| RequestCounts { failed: *failed, total: 10 }).collect::<Vec<_>>()
        };
        let periods_for = |failed: &[u64]| {
            let periods = failure_periods(RequestKind::Pushes, counts_per_second(failed).into_iter());
            periods
                .iter()
                .map(|period| (period.from.as_secs(), period.to.as_secs(), period.share))
                .collect::<Vec<_>>()
        };
        assert_eq!(periods_for(&[0, 2, 0, 0, 2, 0, 0, 0, 4]), [(1, 5, 0.1), (8, 9, 0.4)]);
        assert_eq!(periods_for(&[0, 0]), []);
    }
}
