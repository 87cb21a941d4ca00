//! Where the tracks lack a copy, where pushes fail, and what the selected ingesters keep.

use std::sync::{Arc, PoisonError};

use ringside_engine::dskit::ring::push_quorum;

use super::{KeyRange, Replica, Tracks};
use crate::geometry::KEY_COUNT;

/// The part that an ingester plays in the picture.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Part {
    pub is_available: bool,
    pub is_selected: bool,
    pub is_supposed_lost: bool,
}

#[derive(Debug, Default)]
pub(super) struct Coverage {
    /// By index in the view.
    pub parts: Vec<Part>,
    /// By track.
    pub holes: Vec<Vec<KeyRange>>,
    pub selected: Vec<Vec<KeyRange>>,
    pub failing: Vec<KeyRange>,
    /// The fewest copies that any stream gets, and the share of streams that get so few.
    pub min_copies: usize,
    pub min_copies_share: f64,
    pub failing_share: f64,
}

pub(super) fn share_of(ranges: &[KeyRange]) -> f64 {
    ranges.iter().map(|range| range.key_count()).sum::<f64>() / KEY_COUNT
}

impl Tracks {
    pub(super) fn coverage(&self, parts: Vec<Part>) -> Arc<Coverage> {
        let mut latest = self.latest_coverage.lock().unwrap_or_else(PoisonError::into_inner);
        match &*latest {
            Some(coverage) if coverage.parts == parts => Arc::clone(coverage),
            _ => Arc::clone(latest.insert(Arc::new(self.measure(parts)))),
        }
    }

    fn measure(&self, parts: Vec<Part>) -> Coverage {
        let mut coverage = Coverage { min_copies: usize::MAX, ..Coverage::default() };
        for ranges in self.ranges() {
            let mut holes = Vec::new();
            let mut selected = Vec::new();
            for range in ranges {
                let part = parts[range.ingester as usize];
                if !part.is_available {
                    append(&mut holes, *range);
                } else if part.is_selected {
                    append(&mut selected, *range);
                }
            }
            coverage.holes.push(holes);
            coverage.selected.push(selected);
        }

        let quorum = push_quorum(self.ring.config().replication_factor);
        let takes_pushes = |replica: &&Replica| {
            let part = parts[self.place(replica.instance) as usize];
            part.is_available && !part.is_supposed_lost
        };
        self.visit_replica_sets(&mut |first, last, replicas| {
            let range = KeyRange { first, last, ingester: self.place(replicas[0].instance) };
            let copies = replicas.iter().filter(takes_pushes).count();
            if copies < coverage.min_copies {
                coverage.min_copies = copies;
                coverage.min_copies_share = 0.0;
            }
            if copies == coverage.min_copies {
                coverage.min_copies_share += range.key_count() / KEY_COUNT;
            }
            if copies < quorum {
                append(&mut coverage.failing, range);
            }
        });
        coverage.failing.reverse();
        Coverage { parts, failing_share: share_of(&coverage.failing), ..coverage }
    }
}

/// Joins ranges that touch, because the seam between two arcs would show.
pub(super) fn append(ranges: &mut Vec<KeyRange>, range: KeyRange) {
    match ranges.last_mut() {
        Some(previous) if previous.last.checked_add(1) == Some(range.first) => previous.last = range.last,
        Some(previous) if range.last.checked_add(1) == Some(previous.first) => previous.first = range.first,
        _ => ranges.push(range),
    }
}
