//! The worst that a change does, from which its words come.

use std::time::Duration;

use ringside_cluster::facts::LineHarm;
use ringside_engine::sim::experiment::rolling_update::{RequestKind, RolloutOutcome};

/// Shares are those of all streams at the worst moment, from 0 to 1.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Harm {
    pub pushes_fail: Duration,
    pub queries_fail: Duration,
    pub unwritable_share: f64,
    /// Whether an ingester stops that the ring can't spare. A run without failures is only luck then.
    pub lacks_spare: bool,
    /// Whether one late heartbeat makes an ingester UNHEALTHY. That happens at random, so no run is typical.
    pub has_short_timeout: bool,
    pub lines: LineHarm,
    /// Like `hidden`, it is only counted in a run that follows the lines.
    pub lost_share: f64,
    pub hidden: Option<HiddenLines>,
    /// Whether the change got stuck, or its lines couldn't be counted.
    pub is_incomplete: bool,
}

/// Lines without which queries can succeed.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub struct HiddenLines {
    pub share: f64,
    /// For how long there are any, in total.
    pub lasts: Duration,
    /// Those that are hidden at one moment were sent within this much time.
    pub sent_within: Duration,
    /// Whether some were sent before the change began.
    pub has_earlier: bool,
    /// Whether some don't come back by themselves.
    pub is_lasting: bool,
}

impl Harm {
    pub(crate) fn new(outcome: &RolloutOutcome, lines: LineHarm) -> Self {
        let push_failures = outcome.failing.iter().filter(|period| period.what == RequestKind::Pushes);
        Self {
            pushes_fail: outcome.failure_duration(RequestKind::Pushes),
            queries_fail: outcome.failure_duration(RequestKind::Queries),
            unwritable_share: push_failures.map(|period| period.share).fold(0.0, f64::max),
            lacks_spare: false,
            has_short_timeout: false,
            lines: if outcome.finished { lines } else { lines.max(LineHarm::Unknown) },
            lost_share: 0.0,
            hidden: None,
            is_incomplete: !outcome.finished,
        }
    }

    pub fn can_fail_requests(&self) -> bool {
        self.lacks_spare
            || self.has_short_timeout
            || self.unwritable_share > 0.0
            || !(self.pushes_fail + self.queries_fail).is_zero()
    }

    pub fn is_safe(&self) -> bool {
        !self.can_fail_requests() && self.lines <= LineHarm::NewHidden
    }
}
