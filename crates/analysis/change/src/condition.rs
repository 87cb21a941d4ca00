//! `Proviso`: what has to hold for log lines to fare as an outcome says.

use ringside_cluster::facts::{Machines, Mode};
use ringside_cluster::shape::ClusterShape;
use ringside_engine::sim::Lifetime;

use super::event::Event;
use super::outcome::{EventOutcome, RequestLevel};
use super::words::format_outage;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Proviso {
    /// Pushes may be refused for a reason that no run has.
    Accepted,
    Retry,
    RetryFor {
        secs: u64,
    },
    SeparateMachines,
    /// On k3s, for one, the default storage class ties a volume to its node.
    MovableVolume,
    /// The logs are in a folder of the node, and nothing ties the pod to that node.
    SameNode,
    /// No run has MinIO's pod.
    MinioElsewhere,
    /// A story has one run, whereas the table also tries the flush that the files leave open.
    NoLastFlush,
}

impl Proviso {
    /// The one that follows from the run alone.
    pub fn of_requests(outcome: EventOutcome) -> Option<Self> {
        match (outcome.pushes.level, outcome.queries.level) {
            (RequestLevel::SomeFail | RequestLevel::Fail, _) => {
                Some(Self::RetryFor { secs: outcome.pushes.failing_seconds })
            }
            (RequestLevel::Unknown, _) => Some(Self::Accepted),
            // What makes a query need a retry can cost a push too.
            (RequestLevel::Retried, _) | (_, RequestLevel::Retried) => Some(Self::Retry),
            _ => None,
        }
    }

    /// The one that a run takes for granted, although the files allow otherwise.
    pub fn of_cluster(event: Event, outcome: EventOutcome, shape: ClusterShape) -> Option<Self> {
        let needs_claim = shape.folders.has(Lifetime::Claim) && !shape.is_pinned;
        let may_leave_folder =
            shape.folders.has(Lifetime::Node) && shape.platform.is_kubernetes() && !shape.is_pinned;
        match event {
            Event::NodeLoss if shape.machines() == Machines::Either => Some(Self::SeparateMachines),
            Event::Drain if needs_claim && outcome.pushes.has_failures() => Some(Self::MovableVolume),
            Event::Upgrade if may_leave_folder => Some(Self::SameNode),
            // The pushes that the pod was working on fail with it, and no run has requests that are half done.
            Event::Crash { .. } if shape.mode() != Mode::Distributed => Some(Self::Retry),
            _ => None,
        }
    }

    /// All that have to hold for the lines of a row to be safe.
    pub fn of_safe_lines(event: Event, outcome: EventOutcome, shape: ClusterShape) -> Vec<Self> {
        let mut conditions = Vec::from_iter(Self::of_requests(outcome));
        if let Some(condition) = Self::of_cluster(event, outcome, shape) {
            condition.add_to(&mut conditions);
        }
        conditions
    }

    /// Adds a condition to a list, unless that already asks for as much.
    pub fn add_to(self, conditions: &mut Vec<Self>) {
        let is_covered =
            |other: &Self| *other == self || self == Self::Retry && matches!(other, Self::RetryFor { .. });
        if !conditions.iter().any(is_covered) {
            conditions.push(self);
        }
    }

    /// Whether it holds in nearly every cluster, and so leaves a tick.
    pub const fn is_usual(self) -> bool {
        matches!(self, Self::Retry | Self::RetryFor { .. } | Self::MovableVolume)
    }

    /// What follows "if".
    pub fn describe(self) -> String {
        match self {
            Self::Accepted => "Loki accepts them".into(),
            Self::Retry => "clients retry".into(),
            Self::RetryFor { secs } => format!("clients retry for {}", format_outage(secs)),
            Self::SeparateMachines => "the ingesters are on separate nodes".into(),
            Self::MovableVolume => "the volume can move".into(),
            Self::SameNode => "the pod stays on its node".into(),
            Self::MinioElsewhere => "MinIO runs on another node".into(),
            Self::NoLastFlush => "there is no flush on shutdown".into(),
        }
    }

    pub const fn describe_briefly(self) -> &'static str {
        match self {
            Self::Accepted => "accepted",
            Self::Retry | Self::RetryFor { .. } => "retried",
            Self::SeparateMachines => "on separate nodes",
            Self::MovableVolume => "the volume moves",
            Self::SameNode => "on the same node",
            Self::MinioElsewhere => "MinIO is elsewhere",
            Self::NoLastFlush => "not flushed",
        }
    }
}
