//! The sizes of long test sweeps. `make test` takes a sample, and `make test-all` sets `RINGSIDE_SWEEPS=full`.
//!
//! The sample is always the same, so that a commit passes or fails by its code alone.

use std::env;
use std::ops::Range;

/// Snapshots are only rewritten by a full sweep, so that none is left behind.
pub fn is_full() -> bool {
    let is_set = |name, expected| env::var(name).is_ok_and(|value| value == expected);
    is_set("RINGSIDE_SWEEPS", "full") || is_set("INSTA_UPDATE", "always")
}

pub fn size<T>(sample: T, full: T) -> T {
    if is_full() { full } else { sample }
}

/// The numbers below `sample`, or below `full`.
pub fn numbers(sample: u64, full: u64) -> Range<u64> {
    0..size(sample, full)
}

/// `RINGSIDE_SEEDS` overrides both counts with another, or with a range such as `95..96`.
pub fn seeds(sample: u64, full: u64) -> Range<u64> {
    let Ok(setting) = env::var("RINGSIDE_SEEDS") else { return numbers(sample, full) };
    let (from, to) = setting.split_once("..").unwrap_or(("0", &setting));
    let parse = |number: &str| number.parse::<u64>().expect("RINGSIDE_SEEDS is a count or a range");
    parse(from)..parse(to)
}

/// Every `n`th case in a sample.
pub fn one_in<T>(n: usize, cases: impl IntoIterator<Item = T>) -> impl Iterator<Item = T> {
    cases.into_iter().step_by(size(n, 1))
}
