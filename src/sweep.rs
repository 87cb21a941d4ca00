//! The sizes of long test sweeps. `make test` takes a sample, and `make test-all` sets `RINGSIDE_SWEEPS=full`.
//!
//! `RINGSIDE_SWEEP_OFFSET` chooses the sample. `make` takes it from the commit, so that every case has its turn. A
//! sample only has cases of the full sweep.
//!
//! The test programs in `tests/` and `engine/` also compile this file.

#![allow(dead_code, reason = "no test program needs all of it")]

use std::collections::BTreeSet;
use std::env;
use std::ops::Range;

/// Snapshots are only rewritten by a full sweep, so that none is left behind.
pub(crate) fn is_full() -> bool {
    let is_set = |name, expected| env::var(name).is_ok_and(|value| value == expected);
    is_set("RINGSIDE_SWEEPS", "full") || is_set("INSTA_UPDATE", "always")
}

pub(crate) fn size<T>(sample: T, full: T) -> T {
    if is_full() { full } else { sample }
}

fn offset() -> u64 {
    let setting = env::var("RINGSIDE_SWEEP_OFFSET");
    setting.map_or(0, |offset| offset.parse().expect("RINGSIDE_SWEEP_OFFSET is a whole number"))
}

/// The numbers below `full`, or `sample` of them in a row.
pub(crate) fn numbers(sample: u64, full: u64) -> Range<u64> {
    window(size(sample, full), full, offset())
}

fn window(length: u64, full: u64, offset: u64) -> Range<u64> {
    let turn = offset % full.div_ceil(length);
    let end = full.min((turn + 1) * length);
    end - length..end
}

/// `RINGSIDE_SEEDS` overrides both counts with another, or with a range such as `95..96`.
fn chosen_seeds() -> Option<Range<u64>> {
    let setting = env::var("RINGSIDE_SEEDS").ok()?;
    let (from, to) = setting.split_once("..").unwrap_or(("0", &setting));
    let parse = |number: &str| number.parse::<u64>().expect("RINGSIDE_SEEDS is a count or a range");
    Some(parse(from)..parse(to))
}

pub(crate) fn seeds(sample: u64, full: u64) -> Range<u64> {
    chosen_seeds().unwrap_or_else(|| numbers(sample, full))
}

/// The same at every offset, for a check of all cases together, such as a share. Not every sample would pass that.
pub(crate) fn fixed_seeds(sample: u64, full: u64) -> Range<u64> {
    chosen_seeds().unwrap_or(0..size(sample, full))
}

/// For a test that checks each case, and also the fixed ones together.
pub(crate) fn fixed_and_other_seeds(sample: u64, full: u64) -> BTreeSet<u64> {
    fixed_seeds(sample, full).chain(seeds(sample, full)).collect()
}

/// Every `n`th case in a sample.
pub(crate) fn one_in<T>(n: usize, cases: impl IntoIterator<Item = T>) -> impl Iterator<Item = T> {
    every(size(n, 1), cases.into_iter().collect(), offset())
}

fn every<T>(step: usize, cases: Vec<T>, offset: u64) -> impl Iterator<Item = T> {
    let first = offset % step.min(cases.len()).max(1) as u64;
    cases.into_iter().skip(first as usize).step_by(step)
}

#[test]
fn samples_take_turns_and_stay_within_the_full_sweep() {
    assert_eq!([0, 1, 2, 3].map(|offset| window(4, 10, offset)), [0..4, 4..8, 6..10, 0..4]);
    assert_eq!(window(10, 10, u64::MAX), 0..10);

    let sample = |step, offset| Vec::from_iter(every(step, vec![0, 1, 2], offset));
    assert_eq!([0, 1, 2].map(|offset| sample(2, offset)), [vec![0, 2], vec![1], vec![0, 2]]);
    assert_eq!(sample(8, 7), [1], "no sample is empty");
}
