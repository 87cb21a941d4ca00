//! `EventOutcome`: what a stretch of a run does to pushes, queries and log lines. Pages only put it into words.

use ringside_engine::sim::Repair;
use ringside_engine::sim::experiment::rolling_update::RequestKind;
use serde::{Deserialize, Serialize};

/// Scripts get a number for every outage, so an hour stands for one that only a repair ends.
pub const UNTIL_REPAIRED_SECS: u64 = 3_600;

/// The worse of two is the greater. By default, nothing happens.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct EventOutcome {
    pub lines: LineOutcome,
    pub pushes: RequestOutcome,
    pub queries: RequestOutcome,
    /// What a pod still needs at the end, even if the others do its work.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub awaits: Option<Repair>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rests_on: Option<AssumedTime>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unsimulated: Option<Unsimulated>,
    /// Whether lines are only safe because every copy is replayed from a WAL, which can drop a few.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub rests_on_replay: bool,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct RequestOutcome {
    pub level: RequestLevel,
    /// For how long any of them fail within the stretch.
    pub failing_seconds: u64,
    /// `None` if nothing fails, or if that ends by itself.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until: Option<UntilRepaired>,
}

/// Requests fail until a person does something.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum UntilRepaired {
    /// The run does that after some time.
    Done(Repair),
    Awaited(Repair),
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum RequestLevel {
    #[default]
    Work,
    NoSpare,
    Retried,
    /// Queries succeed without the flushed lines.
    Incomplete,
    /// They work in the run, which leaves out a part that they need.
    Unknown,
    SomeFail,
    Fail,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum LineOutcome {
    #[default]
    Safe,
    NewHidden,
    Hidden,
    Unknown,
    /// Pushes fail for longer than clients retry.
    Dropped,
    /// Every copy of them was skipped in a replay, or destroyed.
    SomeLost,
    UnflushedLost,
    AllLost,
}

/// A time that no file gives. If it is shorter, the outcome is of another kind.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum AssumedTime {
    Flush,
    Replay,
}

/// What happens to the real cluster, and has no effect in the run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Unsimulated {
    NoQueryFrontend,
    NoIndexGateway,
    /// It runs, but no querier can reach it.
    NoScheduler,
    NoDns,
    /// A distributor's clock is so far behind that lines seem to be from the future.
    ClockBehind,
    /// A drain also evicts the only backend pod, query scheduler or index gateway.
    LoneQueryPod,
    /// A Deployment's new pod runs before the old one stops.
    OverlappingPods,
    /// The same, but both want one volume. The outcome is that of stopping the old one first.
    SharedVolume,
}

impl UntilRepaired {
    pub const fn repair(self) -> Repair {
        let (Self::Done(repair) | Self::Awaited(repair)) = self;
        repair
    }
}

impl RequestLevel {
    pub fn has_failures(self) -> bool {
        self >= Self::SomeFail
    }
}

impl RequestOutcome {
    /// The length of the outage as a plain number.
    pub const fn nominal_seconds(self) -> u64 {
        if let Some(UntilRepaired::Awaited(_)) = self.until {
            UNTIL_REPAIRED_SECS
        } else {
            self.failing_seconds
        }
    }

    /// Probes and heartbeats make two runs differ by some seconds, and a spare changes no request.
    pub fn is_worse_than(self, other: Self) -> bool {
        self.exceeds(other, 5)
    }

    /// By more than the assumed times to flush and to replay can explain.
    pub fn is_far_worse_than(self, other: Self) -> bool {
        self.exceeds(other, 60)
    }

    fn exceeds(self, other: Self, min_margin_secs: u64) -> bool {
        let limit = other.nominal_seconds() + (other.nominal_seconds() / 10).max(min_margin_secs);
        self.level > RequestLevel::NoSpare && (self.level, self.nominal_seconds()) > (other.level, limit)
    }

    pub fn has_failures(self) -> bool {
        self.level.has_failures()
    }
}

impl EventOutcome {
    pub const fn requests(self, kind: RequestKind) -> RequestOutcome {
        match kind {
            RequestKind::Pushes => self.pushes,
            RequestKind::Queries => self.queries,
        }
    }

    /// As the documented JSON has it.
    pub const fn with_nominal_seconds(mut self) -> Self {
        self.pushes.failing_seconds = self.pushes.nominal_seconds();
        self.queries.failing_seconds = self.queries.nominal_seconds();
        self
    }

    pub fn has_failures(self) -> bool {
        self.pushes.has_failures() || self.queries.has_failures()
    }

    pub fn is_far_worse_anywhere_than(self, other: Self) -> bool {
        self.lines > other.lines
            || self.pushes.is_far_worse_than(other.pushes)
            || self.queries.is_far_worse_than(other.queries)
    }

    pub fn loses_lines(self) -> bool {
        self.lines >= LineOutcome::SomeLost
    }
}

/// The three parts of an outcome.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Column {
    Pushes,
    Queries,
    Lines,
}

impl Column {
    pub const ALL: [Self; 3] = [Self::Pushes, Self::Queries, Self::Lines];

    pub const fn title(self) -> &'static str {
        match self {
            Self::Pushes => "Pushes",
            Self::Queries => "Queries",
            Self::Lines => "Log lines",
        }
    }
}
