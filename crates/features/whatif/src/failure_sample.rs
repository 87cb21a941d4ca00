//! What one simulated run says about failed requests.

use std::array::from_fn;

/// Runs travel between workers as lists of numbers, which begin with these. Times are in seconds.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct FailureSample {
    /// The share of all pushes.
    pub(super) pushes_failed: f64,
    pub(super) queries_failed: f64,
    /// Since `FIRST_STEP_AT`.
    pub(super) first_failure: Option<f64>,
    pub(super) pushes_fail_for: f64,
    pub(super) queries_fail_for: f64,
}

impl FailureSample {
    pub(super) fn encode<const N: usize>(self, more: [f64; N]) -> Vec<f64> {
        let Self { pushes_failed, queries_failed, first_failure, pushes_fail_for, queries_fail_for } = self;
        let own =
            [pushes_failed, queries_failed, first_failure.unwrap_or(-1.0), pushes_fail_for, queries_fail_for];
        own.into_iter().chain(more).collect()
    }

    /// The first `N` of the further numbers come with it. Missing ones are 0.
    pub(super) fn decode<const N: usize>(run: &[f64]) -> (Self, [f64; N]) {
        let mut numbers = run.iter().copied();
        let mut next = |_| numbers.next().unwrap_or_default();
        let [pushes_failed, queries_failed, first_failure, pushes_fail_for, queries_fail_for] =
            from_fn(&mut next);
        let more = from_fn(next);
        let first_failure = (first_failure >= 0.0).then_some(first_failure);
        (Self { pushes_failed, queries_failed, first_failure, pushes_fail_for, queries_fail_for }, more)
    }
}
