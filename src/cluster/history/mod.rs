//! Everything one source has reported about a ring: frames, and the changes between them.
//!
//! A frame shares everything but states and heartbeats with the previous one, so a ring of 1,000 instances costs nine
//! bytes per instance and poll, not all its tokens. Memory is limited: when it is full, every second of the older
//! frames is dropped. Changes are kept longer than frames.

mod change;
mod frame;

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

pub use change::{Change, ChangeKind, between};
pub use frame::{Entry, Frame, Roster};

use super::endpoints::ring::RingPage;
use crate::base::time::WallTime;

/// Memory limit for one source's frames and rosters.
const MAX_BYTES: usize = 48 << 20;
/// Above this number the oldest changes are dropped.
const MAX_CHANGES: usize = 20_000;
/// This many frames are always kept.
const LEAST_FRAMES: usize = 8;

/// A request that returned no ring.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Miss {
    /// When, by the reader's clock.
    pub at: WallTime,
    /// When it was so for the last time in a row.
    pub until: WallTime,
    /// The reason in a few words.
    pub why: Arc<str>,
}

/// Everything one source has reported.
#[derive(Debug, Clone, Default)]
pub struct History {
    frames: VecDeque<Frame>,
    changes: VecDeque<Change>,
    misses: VecDeque<Miss>,
    /// Total number of frames and changes, including dropped ones.
    taken: u64,
    forgotten: u64,
}

impl History {
    /// Adds a page received at `at`, which is never earlier than the previous one. Returns how many changes there
    /// were; see [`Self::changes`].
    ///
    /// `gap` is how long a heartbeat may be missing before its return counts as a change.
    pub fn record(&mut self, at: WallTime, page: &RingPage, gap: Duration) -> usize {
        let at = self.frames.back().map_or(at, |last| at.max(last.at));
        let frame = Frame::new(at, page, self.frames.back().map(|last| &last.roster));
        let changes = self.frames.back().map_or(Vec::new(), |last| between(last, &frame, gap));
        let count = changes.len();
        self.changes.extend(changes);
        self.frames.push_back(frame);
        self.taken += 1;
        while self.changes.len() > MAX_CHANGES {
            self.changes.pop_front();
            self.forgotten += 1;
        }
        self.thin();
        count
    }

    /// Records a request that returned no ring. One that fails as the one before goes on with it.
    pub fn miss(&mut self, at: WallTime, why: &str) {
        let newest = self.frames.back().map(|frame| frame.at);
        let same = self
            .misses
            .back_mut()
            .filter(|last| *last.why == *why && newest.is_none_or(|newest| newest <= last.at));
        if let Some(same) = same {
            same.until = at;
            return;
        }
        self.misses.push_back(Miss { at, until: at, why: why.into() });
        if self.misses.len() > MAX_CHANGES {
            self.misses.pop_front();
        }
    }

    /// The kept frames, oldest first.
    pub fn frames(&self) -> impl DoubleEndedIterator<Item = &Frame> + ExactSizeIterator + Clone {
        self.frames.iter()
    }

    /// The kept changes, oldest first.
    pub fn changes(&self) -> impl DoubleEndedIterator<Item = &Change> + ExactSizeIterator + Clone {
        self.changes.iter()
    }

    /// The failed requests, oldest first.
    pub fn misses(&self) -> impl DoubleEndedIterator<Item = &Miss> + ExactSizeIterator + Clone {
        self.misses.iter()
    }

    pub fn latest(&self) -> Option<&Frame> {
        self.frames.back()
    }

    /// When the source was last asked, whether or not it answered.
    pub fn end(&self) -> Option<WallTime> {
        let miss = self.misses.back().map(|miss| miss.until);
        self.latest().map(|frame| frame.at).max(miss)
    }

    /// The frame that was current at an instant; before the first frame, the first.
    pub fn at(&self, at: WallTime) -> Option<&Frame> {
        let next = self.frames.partition_point(|frame| frame.at <= at);
        self.frames.get(next.saturating_sub(1))
    }

    /// The failure since the last frame, at an instant.
    pub fn silence_at(&self, at: WallTime) -> Option<&Miss> {
        let miss = self.misses().rev().find(|miss| miss.at <= at)?;
        let frame = self.at(at).filter(|frame| frame.at <= at);
        frame.is_none_or(|frame| frame.at < miss.at).then_some(miss)
    }

    /// Number of pages received, including dropped ones.
    pub fn taken(&self) -> u64 {
        self.taken
    }

    /// Number of dropped changes.
    pub fn forgotten_changes(&self) -> u64 {
        self.forgotten
    }

    /// Approximate memory use.
    pub fn bytes(&self) -> usize {
        let mut bytes = 0;
        let mut last: Option<&Arc<Roster>> = None;
        for frame in &self.frames {
            bytes += frame.own_bytes();
            if last.is_none_or(|last| !Arc::ptr_eq(last, &frame.roster)) {
                bytes += frame.roster.bytes_beside(last.map(|last| &**last));
            }
            last = Some(&frame.roster);
        }
        bytes
    }

    /// If it uses too much memory, drops every second frame of the older half, but never the first.
    fn thin(&mut self) {
        // Measuring takes time proportional to the number of frames, so it is not done for each of them.
        if !self.taken.is_multiple_of(16) {
            return;
        }
        while self.frames.len() > LEAST_FRAMES && self.bytes() > MAX_BYTES {
            let older = self.frames.len() / 2;
            let mut place = 0;
            self.frames.retain(|_| {
                place += 1;
                place > older || place % 2 == 1
            });
        }
    }

    /// Rebuilds a history from stored parts, for recordings.
    pub(super) fn from_frames(frames: Vec<Frame>, misses: Vec<Miss>, gap: Duration) -> Self {
        let mut history = Self { taken: frames.len() as u64, misses: misses.into(), ..Self::default() };
        for pair in frames.windows(2) {
            history.changes.extend(between(&pair[0], &pair[1], gap));
        }
        history.frames = frames.into();
        while history.changes.len() > MAX_CHANGES {
            history.changes.pop_front();
            history.forgotten += 1;
        }
        history
    }
}

#[cfg(test)]
mod tests;
