//! `Cell`: one part of an outcome in words.

use ringside_cluster::facts::{Machines, Minio, Mode};
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::text::join_sentences;
use ringside_engine::internal::Repair;

use super::event::Event;
use super::outcome::{
    AssumedTime, Column, LineOutcome, Outcome, RequestLevel, RequestOutcome, Unsimulated, UntilRepaired,
};
use super::words::{describe_until, format_outage};

#[derive(Debug, PartialEq, Eq)]
pub struct Cell {
    /// A class of the style sheet.
    pub tone: &'static str,
    pub text: String,
    /// Phones leave it out.
    pub detail: &'static str,
    /// The value of an unknown setting for which it holds.
    pub condition: Option<String>,
}

impl Cell {
    pub fn new(tone: &'static str, text: &str, detail: &'static str) -> Self {
        Self { tone, text: text.to_owned(), detail, condition: None }
    }

    pub fn of(column: Column, event: Event, outcome: Outcome, shape: ClusterShape) -> Self {
        match column {
            Column::Pushes | Column::Queries if outcome.unsimulated == Some(Unsimulated::OverlappingPods) => {
                Self::new("warns", "May fail briefly", "· not simulated")
            }
            Column::Pushes => Self::of_requests(event, outcome.pushes, shape),
            // The query frontend tries again by itself, unless it is in the pod that is down.
            Column::Queries
                if outcome.queries.level == RequestLevel::Retried && shape.mode() != Mode::SingleBinary =>
            {
                Self::new("warns", "Slow at times", "")
            }
            Column::Queries => Self::of_requests(event, outcome.queries, shape),
            Column::Lines => Self::of_lines(event, outcome, shape),
        }
    }

    fn of_requests(event: Event, requests: RequestOutcome, shape: ClusterShape) -> Self {
        let verb = match requests.level {
            RequestLevel::NoSpare if shape.spare() > Some(0) => {
                return Self::new("works", "Work", "· no spare");
            }
            RequestLevel::Work | RequestLevel::NoSpare => {
                let detail = if event == Event::ObjectStoreOutage { "while memory lasts" } else { "" };
                return Self::new("works", "Work", detail);
            }
            RequestLevel::Retried => return Self::new("warns", "Some need a retry", ""),
            RequestLevel::Incomplete => {
                return Self::new("warns", "Lack flushed logs", "· time out if the store hangs");
            }
            RequestLevel::Unknown => return Self::new("warns", "May fail", "· not simulated"),
            RequestLevel::SomeFail => "Some fail",
            RequestLevel::Fail => "Fail",
        };
        // When a repair comes is up to the reader, so the run's time would say nothing.
        match requests.until.map(UntilRepaired::repair) {
            Some(Repair::ReplacePod) if !shape.platform.is_kubernetes() => {
                Self::new("fails", verb, "until Loki runs elsewhere")
            }
            Some(repair) => Self::new("fails", verb, describe_until(repair)),
            None => {
                Self::new("fails", &format!("{verb} for {}", format_outage(requests.failing_seconds)), "")
            }
        }
    }

    fn of_lines(event: Event, outcome: Outcome, shape: ClusterShape) -> Self {
        let (tone, text, detail) = match (outcome.lines, event) {
            (LineOutcome::AllLost, Event::Drain) if shape.minio == Minio::Ephemeral => {
                ("loses", "All lost", "· with MinIO’s pod")
            }
            (LineOutcome::AllLost, Event::NodeLoss)
                if shape.ingesters > 1 && shape.machines() != Machines::One =>
            {
                ("loses", "All of its lines lost", "")
            }
            (LineOutcome::AllLost, _) => ("loses", "All lost", ""),
            (LineOutcome::UnflushedLost, _) if outcome.rests_on == Some(AssumedTime::Flush) => {
                ("loses", &*format!("Recent ones lost {}", AssumedTime::Flush.describe(shape.flush_secs)), "")
            }
            (LineOutcome::UnflushedLost, _) => ("loses", "Recent ones lost", ""),
            (LineOutcome::Dropped, _) => ("fails", "Clients drop some", "after 4–9 min"),
            (LineOutcome::Unknown, _) if shape.needs_shared_disk() => {
                ("warns", "Unknown", "· needs a shared disk")
            }
            (LineOutcome::Unknown, _) => ("warns", "Unknown", ""),
            (LineOutcome::Hidden, Event::ObjectStoreOutage) => ("warns", "Older ones hidden", "· none lost"),
            (LineOutcome::Hidden, _) => ("warns", "Recent ones hidden", "· none lost"),
            (LineOutcome::NewHidden, _) => ("warns", "Some new ones hidden", "· none lost"),
            (LineOutcome::Safe, _) if outcome.pushes.until.is_some() => {
                ("warns", "Safe while clients retry", "· then they drop some")
            }
            (LineOutcome::Safe, _) if outcome.pushes.has_failures() => (
                "works",
                &*format!("Safe if clients retry for {}", format_outage(outcome.pushes.failing_seconds)),
                "",
            ),
            (LineOutcome::Safe, _) if outcome.pushes.level == RequestLevel::Retried => {
                ("works", "Safe if clients retry", "")
            }
            (LineOutcome::Safe, Event::NodeLoss | Event::ZoneOutage) => {
                ("works", "Safe", "· the others have copies")
            }
            (LineOutcome::Safe, _) => ("works", "Safe", ""),
        };
        let is_hidden = matches!(outcome.lines, LineOutcome::Hidden | LineOutcome::NewHidden);
        let needs_retries = is_hidden && outcome.pushes.level >= RequestLevel::Retried;
        Self::new(tone, text, if needs_retries { "· none lost if clients retry" } else { detail })
    }

    pub fn to_text(&self) -> String {
        join_sentences([&*self.text, self.condition.as_deref().unwrap_or(self.detail)])
    }
}
