//! What the picture of a change shows. Times are seconds since its first step.

use std::ops::Range;

use ringside_engine::internal::IngesterPhase;

use crate::draw::timeline::LineLevel;
use crate::sim::experiment::rolling_update::FailurePeriod;

#[derive(Debug, Clone, Default)]
pub(crate) struct RolloutLanes {
    pub(crate) pods: Vec<PodLane>,
    pub(crate) pushes: Track<RequestMark>,
    pub(crate) queries: Track<RequestMark>,
    /// They cover the marks of their lanes.
    pub(crate) failures: Vec<FailurePeriod>,
    pub(crate) lines: Track<LineMark>,
    /// Long times in which nothing happens. They are drawn shorter.
    pub(crate) skips: Vec<Range<u64>>,
    /// Without any, the axis shows minutes.
    pub(crate) steps: Vec<StepMark>,
    pub(crate) end: u64,
}

#[derive(Debug, Clone)]
pub(crate) struct PodLane {
    pub(crate) name: String,
    /// The same for the pods of one StatefulSet.
    pub(crate) set: u32,
    pub(crate) phases: Track<IngesterPhase>,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) enum RequestMark {
    Works,
    NoSpare,
    /// A query's first try fails.
    Retried,
    /// With the share that fails.
    Fails(f64),
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct LineMark {
    pub(crate) level: LineLevel,
    pub(crate) share: f64,
    /// Whether it concerns lines from before the first step.
    pub(crate) has_earlier: bool,
}

#[derive(Debug, Clone)]
pub(crate) struct StepMark {
    /// `None` for a preparation.
    pub(crate) at: Option<u64>,
    pub(crate) number: usize,
    pub(crate) label: String,
    /// The words for the wait that follows, in full and in short.
    pub(crate) wait: Option<[String; 2]>,
}

/// A value over time.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Track<T>(pub(super) Vec<(u64, T)>);

impl<T> Default for Track<T> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<T: Copy + PartialEq> Track<T> {
    /// Seconds must not go back.
    pub(crate) fn set(&mut self, second: u64, value: T) {
        self.0.pop_if(|(last, _)| *last == second);
        if self.0.last().is_none_or(|(_, last)| *last != value) {
            self.0.push((second, value));
        }
    }

    pub(crate) fn at(&self, second: u64) -> Option<T> {
        self.0[..self.0.partition_point(|(from, _)| *from <= second)].last().map(|(_, value)| *value)
    }

    pub(crate) fn spans(&self, end: u64) -> impl Iterator<Item = (Range<u64>, T)> {
        let ends = self.0.iter().skip(1).map(|(from, _)| *from).chain([end]);
        let spans = self.0.iter().zip(ends).map(move |((from, value), to)| (*from..to.min(end), *value));
        spans.filter(|(seconds, _)| !seconds.is_empty())
    }

    /// Gives these seconds another value.
    pub(crate) fn cover(&mut self, seconds: &Range<u64>, value: T) {
        let changes = self.0.iter().map(|(second, _)| *second).chain([seconds.start, seconds.end]);
        *self = Self::sample(changes.collect(), |second| {
            if seconds.contains(&second) { value } else { self.at(second).unwrap_or(value) }
        });
    }

    /// A track that can only change at these seconds.
    pub(super) fn sample(mut seconds: Vec<u64>, value_at: impl Fn(u64) -> T) -> Self {
        let mut track = Self::default();
        seconds.sort_unstable();
        seconds.into_iter().for_each(|second| track.set(second, value_at(second)));
        track
    }
}
