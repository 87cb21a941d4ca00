//! Where the lines of the followed stream are. The stream has one line a second, so amounts are seconds.

use std::ops::Range;

use crate::pods::picture::PodsPicture;

#[derive(Debug, Clone, PartialEq)]
pub struct FlowPicture {
    pub pods: PodsPicture,
    pub lines: StreamLines,
    /// The pods among which the Service shares pushes.
    pub endpoints: Vec<u32>,
}

#[derive(Debug, Clone, Default, PartialEq)]
pub struct StreamLines {
    /// The second of the newest line.
    pub now: i64,
    pub flush_after: i64,
    pub has_wal: bool,
    pub piles: Vec<Pile>,
    /// Each line counts once, however many pods have flushed it.
    pub flushed: i64,
    pub lost: i64,
    /// Whether the stored lines went too, of which a run only has the latest.
    pub are_all_lost: bool,
    pub waiting: i64,
    pub dropped: i64,
    /// The lines that last got through after waiting. They did so at the end of the range.
    pub resent: Range<i64>,
    /// Set if an author labels the times, which an amount of waiting or lost lines would contradict.
    pub hides_amounts: bool,
}

/// One pod's copies. Each list has the oldest first.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Pile {
    pub pod: u32,
    pub memory: Vec<Range<i64>>,
    pub only_in_wal: Vec<Range<i64>>,
    pub flushed: Vec<Range<i64>>,
    pub gone: Vec<Range<i64>>,
    /// By [`Scale`], the seconds at which the latest squares were flushed.
    pub flush_times: [Vec<i64>; 2],
    /// Whether its memory has lines that should have been flushed by now.
    pub is_backed_up: bool,
    pub replay: Option<Range<f64>>,
    pub disk: DiskState,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum DiskState {
    #[default]
    Works,
    Full,
    Lost,
}

/// How many lines make a square.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Scale {
    Fine,
    Coarse,
}

/// The lines that a list has of one period.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Square {
    pub last_line: i64,
    pub count: i64,
}

impl Scale {
    pub const ALL: [Self; 2] = [Self::Fine, Self::Coarse];

    /// A healthy pile takes this many squares, of which the first and the last add up to one.
    pub const fn slots(self) -> usize {
        match self {
            Self::Fine => 16,
            Self::Coarse => 7,
        }
    }

    pub fn lines_per_square(self, flush_after: i64) -> i64 {
        flush_after.unsigned_abs().div_ceil(self.slots() as u64 - 1).max(1) as i64
    }
}

impl StreamLines {
    pub fn pile(&self, pod: u32) -> Option<&Pile> {
        self.piles.iter().find(|pile| pile.pod == pod)
    }

    /// The unflushed lines on a pod's disk. A replay moves all of them at once, so only one list has any.
    pub fn wal_of<'a>(&self, pile: &'a Pile) -> &'a [Range<i64>] {
        if self.has_wal && pile.only_in_wal.is_empty() { &pile.memory } else { &pile.only_in_wal }
    }
}

pub fn count(spans: &[Range<i64>]) -> i64 {
    spans.iter().map(|span| span.end - span.start).sum()
}

/// At most `limit` squares, newest first.
pub fn to_squares(spans: &[Range<i64>], size: i64, limit: usize) -> Vec<Square> {
    let mut squares: Vec<Square> = Vec::new();
    for span in spans.iter().rev() {
        let mut end = span.end;
        while end > span.start && squares.len() <= limit {
            let period = (end - 1).div_euclid(size);
            let start = span.start.max(period * size);
            match squares.last_mut() {
                Some(square) if square.last_line.div_euclid(size) == period => square.count += end - start,
                _ => squares.push(Square { last_line: end - 1, count: end - start }),
            }
            end = start;
        }
    }
    squares.truncate(limit);
    squares
}
