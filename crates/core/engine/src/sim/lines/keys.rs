//! Sets of streams, as ranges of their ring keys.

use std::ops::Range;

pub(super) const KEY_COUNT: u64 = 1 << 32;

/// Ascending ranges that neither overlap nor touch.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(crate) struct KeySet(Vec<Range<u64>>);

impl KeySet {
    pub(super) fn all() -> Self {
        Self::default().complement()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn contains(&self, key: u32) -> bool {
        let index = self.0.partition_point(|range| range.end <= key.into());
        self.0.get(index).is_some_and(|range| range.contains(&key.into()))
    }

    /// One key of each range.
    pub(super) fn examples(&self) -> impl Iterator<Item = u32> + Clone {
        self.0.iter().map(|range| range.start.midpoint(range.end) as u32)
    }

    /// From 0 to 1. The division is exact.
    pub(super) fn share(&self) -> f64 {
        self.0.iter().map(|range| range.end - range.start).sum::<u64>() as f64 / KEY_COUNT as f64
    }

    /// Adds a range that starts no earlier than those before it.
    pub(super) fn push(&mut self, range: Range<u64>) {
        match self.0.last_mut() {
            _ if range.is_empty() => {}
            Some(last) if range.start <= last.end => last.end = last.end.max(range.end),
            _ => self.0.push(range),
        }
    }

    pub(super) fn union(&self, other: &Self) -> Self {
        let mut union = Self::default();
        let mut others = other.0.iter().peekable();
        for range in &self.0 {
            while let Some(earlier) = others.next_if(|other| other.start < range.start) {
                union.push(earlier.clone());
            }
            union.push(range.clone());
        }
        others.for_each(|range| union.push(range.clone()));
        union
    }

    pub(crate) fn without(&self, other: &Self) -> Self {
        self.complement().union(other).complement()
    }

    fn complement(&self) -> Self {
        let mut complement = Self::default();
        let mut start = 0;
        for range in &self.0 {
            complement.push(start..range.start);
            start = range.end;
        }
        complement.push(start..KEY_COUNT);
        complement
    }
}
