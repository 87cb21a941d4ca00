//! What the picture of a change shows. Times are seconds since its first step.

use std::ops::Range;

use ringside_engine::sim::experiment::rolling_update::FailurePeriod;
use ringside_engine::sim::lines::IngesterPhase;

use crate::timeline::LineLevel;

#[derive(Debug, Clone, Default)]
pub struct RolloutLanes {
    pub pods: Vec<PodLane>,
    pub pushes: Track<RequestMark>,
    pub queries: Track<RequestMark>,
    /// They cover the marks of their lanes.
    pub failures: Vec<FailurePeriod>,
    pub lines: Track<LineMark>,
    /// Long times in which nothing happens. They are drawn shorter.
    pub skips: Vec<Range<u64>>,
    /// Without any, the axis shows minutes.
    pub steps: Vec<StepMark>,
    pub end: u64,
}

#[derive(Debug, Clone)]
pub struct PodLane {
    pub name: String,
    /// The same for the pods of one StatefulSet.
    pub set: u32,
    pub phases: Track<IngesterPhase>,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum RequestMark {
    Works,
    NoSpare,
    /// A query's first try fails.
    Retried,
    /// With the share that fails.
    Fails(f64),
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub struct LineMark {
    pub level: LineLevel,
    pub share: f64,
    /// Whether it concerns lines from before the first step.
    pub has_earlier: bool,
}

#[derive(Debug, Clone)]
pub struct StepMark {
    /// `None` for a preparation.
    pub at: Option<u64>,
    pub number: usize,
    pub label: String,
    /// The words for the wait that follows, in full and in short.
    pub wait: Option<[String; 2]>,
}

/// A value over time.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Track<T>(pub(super) Vec<(u64, T)>);

impl<T> Default for Track<T> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<T: Copy + PartialEq> Track<T> {
    /// Seconds must not go back.
    pub fn set(&mut self, second: u64, value: T) {
        self.0.pop_if(|(last, _)| *last == second);
        if self.0.last().is_none_or(|(_, last)| *last != value) {
            self.0.push((second, value));
        }
    }

    pub(crate) fn at(&self, second: u64) -> Option<T> {
        self.0[..self.0.partition_point(|(from, _)| *from <= second)].last().map(|(_, value)| *value)
    }

    pub fn spans(&self, end: u64) -> impl Iterator<Item = (Range<u64>, T)> {
        let ends = self.0.iter().skip(1).map(|(from, _)| *from).chain([end]);
        let spans = self.0.iter().zip(ends).map(move |((from, value), to)| (*from..to.min(end), *value));
        spans.filter(|(seconds, _)| !seconds.is_empty())
    }

    /// A track that can only change at these seconds.
    pub(super) fn sample(mut seconds: Vec<u64>, value_at: impl Fn(u64) -> T) -> Self {
        let mut track = Self::default();
        seconds.sort_unstable();
        seconds.into_iter().for_each(|second| track.set(second, value_at(second)));
        track
    }
}
