//! `Cell`: one part of an outcome in words, long and short, with its conditions.

use ringside_cluster::facts::{Machines, Minio};
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::text::join_sentences;
use ringside_engine::sim::Repair;

use super::condition::Proviso;
use super::event::Event;
use super::outcome::{
    AssumedTime, Column, EventOutcome, LineOutcome, RequestLevel, RequestOutcome, Unsimulated, UntilRepaired,
};
use super::words::{describe_until, format_outage, round_outage};

#[derive(Debug, PartialEq, Eq)]
pub struct Cell {
    /// A class of the style sheet.
    pub tone: &'static str,
    pub text: String,
    /// Phones leave it out.
    pub detail: &'static str,
    /// For a terminal. Capitals set a loss apart from an outage, which has the same mark there.
    pub short: String,
    /// The value of an unknown setting for which it holds.
    pub condition: Option<String>,
}

impl Cell {
    pub fn new(tone: &'static str, text: &str, detail: &'static str, short: &str) -> Self {
        Self { tone, text: text.to_owned(), detail, short: short.to_owned(), condition: None }
    }

    pub fn all_lost() -> Self {
        Self::new("loses", "All lost", "", "all LOST")
    }

    pub fn of(column: Column, event: Event, outcome: EventOutcome, shape: ClusterShape) -> Self {
        match column {
            Column::Pushes | Column::Queries if outcome.unsimulated == Some(Unsimulated::OverlappingPods) => {
                Self::new("warns", "May fail briefly", "· not simulated", "may fail briefly, not simulated")
            }
            Column::Pushes => Self::of_requests(event, outcome.pushes, shape),
            Column::Queries
                if shape.needs_shared_disk() && outcome.queries.level <= RequestLevel::NoSpare =>
            {
                Self::new("warns", "May lack stored logs", "", "may lack logs")
            }
            Column::Queries => Self::of_requests(event, outcome.queries, shape),
            Column::Lines => Self::of_lines(event, outcome, shape),
        }
    }

    fn of_requests(event: Event, requests: RequestOutcome, shape: ClusterShape) -> Self {
        match requests.level {
            RequestLevel::NoSpare if shape.spare() > Some(0) => {
                Self::new("works", "Work", "· no spare", "no spare")
            }
            RequestLevel::Work | RequestLevel::NoSpare if event == Event::ObjectStoreOutage => {
                Self::new("works", "Work", "while memory lasts", "while memory lasts")
            }
            RequestLevel::Work | RequestLevel::NoSpare => Self::new("works", "Work", "", "work"),
            RequestLevel::Retried => Self::new("warns", "Some need a retry", "", "some retry"),
            RequestLevel::Incomplete => Self::new(
                "warns",
                "Lack flushed logs",
                "· time out if the store hangs",
                "partial, fail if it hangs",
            ),
            RequestLevel::Unknown => {
                Self::new("warns", "May fail", "· not simulated", "may fail, not simulated")
            }
            RequestLevel::SomeFail | RequestLevel::Fail => Self::of_failures(requests, shape),
        }
    }

    fn of_failures(requests: RequestOutcome, shape: ClusterShape) -> Self {
        let (verb, short_verb, short_until) = if requests.level == RequestLevel::SomeFail {
            ("Some fail", "some fail", "some fail until fixed")
        } else {
            // With “fail”, the labels would wrap, and the table would outgrow a screen.
            ("Fail", "fail", "until fixed")
        };

        // When a repair comes is up to the reader, so the run's time would say nothing.
        match requests.until.map(UntilRepaired::repair) {
            Some(Repair::ReplacePod) if !shape.platform.is_kubernetes() => {
                Self::new("fails", verb, "until Loki runs elsewhere", short_until)
            }
            Some(repair) => Self::new("fails", verb, describe_until(repair), short_until),
            None => {
                let secs = requests.failing_seconds;
                let short_time = round_outage(secs).map_or("briefly".to_owned(), |time| format!("~{time}"));
                Self::new(
                    "fails",
                    &format!("{verb} for {}", format_outage(secs)),
                    "",
                    &format!("{short_verb} {short_time}"),
                )
            }
        }
    }

    fn of_lines(event: Event, outcome: EventOutcome, shape: ClusterShape) -> Self {
        let (tone, text, detail, short) = match (outcome.lines, event) {
            (LineOutcome::AllLost, Event::Drain) if shape.minio == Minio::Ephemeral => {
                ("loses", "All lost", "· with MinIO’s pod", "all LOST, with MinIO’s pod")
            }
            (LineOutcome::AllLost, Event::NodeLoss)
                if shape.ingesters > 1 && shape.machines() != Machines::One =>
            {
                ("loses", "All of its lines lost", "", "all of its lines LOST")
            }
            (LineOutcome::AllLost, _) => return Self::all_lost(),
            (LineOutcome::UnflushedLost, _) if outcome.rests_on == Some(AssumedTime::Flush) => {
                let premise = AssumedTime::Flush.describe(shape.flush_secs);
                (
                    "loses",
                    &*format!("Recent ones lost {premise}"),
                    "",
                    &*format!("recent ones LOST {premise}"),
                )
            }
            (LineOutcome::UnflushedLost, _) => ("loses", "Recent ones lost", "", "recent LOST"),
            (LineOutcome::SomeLost, _) => ("loses", "Some are lost", "· the replay skips them", "some LOST"),
            (LineOutcome::Dropped, _) => ("fails", "Clients drop some", "after 4–9 min", "some dropped"),
            (LineOutcome::Unknown, _) if shape.needs_shared_disk() => {
                ("warns", "Unknown", "· needs a shared disk", "unknown, needs a shared disk")
            }
            (LineOutcome::Unknown, _) => ("warns", "Unknown", "", "unknown"),
            (LineOutcome::Hidden | LineOutcome::NewHidden, _) => {
                return Self::of_hidden_lines(event, outcome, shape);
            }
            (LineOutcome::Safe, _) => return Self::of_safe_lines(event, outcome, shape),
        };
        Self::new(tone, text, detail, short)
    }

    fn of_hidden_lines(event: Event, outcome: EventOutcome, shape: ClusterShape) -> Self {
        if event.hides_by_replay(shape) {
            let detail = "· none lost if clients retry, but a third crash loses some";
            return Self::new(
                "warns",
                "Some can be hidden until flushed",
                detail,
                "some hidden, kept if retried",
            );
        }

        let (text, short) = match (outcome.lines, event) {
            (LineOutcome::NewHidden, _) => ("Some new ones hidden", "new ones hidden"),
            (_, Event::ObjectStoreOutage) => ("Older ones hidden", "older hidden"),
            _ => ("Recent ones hidden", "recent hidden"),
        };
        let cell = if outcome.pushes.level >= RequestLevel::Retried {
            Self::new("warns", text, "· none lost if clients retry", "some hidden, kept if retried")
        } else {
            Self::new("warns", text, "· none lost", short)
        };
        // The cell's detail already has the retries.
        cell.given(Vec::from_iter(
            Proviso::of_cluster(event, outcome, shape).filter(|it| *it != Proviso::Retry),
        ))
    }

    fn of_safe_lines(event: Event, outcome: EventOutcome, shape: ClusterShape) -> Self {
        if outcome.pushes.until.is_some() {
            let short = "safe while clients retry, then they drop some";
            return Self::new("warns", "Safe while clients retry", "· then they drop some", short);
        }

        let conditions = Proviso::of_safe_lines(event, outcome, shape);
        let has_copies = conditions.is_empty() && matches!(event, Event::NodeLoss | Event::ZoneOutage);
        let detail = if has_copies { "· the others have copies" } else { "" };
        let mut cell = Self::new("works", "Safe", detail, "safe").given(conditions);
        // The risk is so rare that the cell keeps its tone.
        if outcome.rests_on_replay {
            cell.text += ", except for a few lines";
            cell.detail = "of idle streams or parallel senders";
            cell.short += ", except a few";
        }
        cell
    }

    fn given(mut self, conditions: Vec<Proviso>) -> Self {
        for (index, condition) in conditions.into_iter().enumerate() {
            let (long, short) = if index == 0 { (" if", " if") } else { (", and", " and") };
            self.text += &format!("{long} {}", condition.describe());
            self.short += &format!("{short} {}", condition.describe_briefly());
            if !condition.is_usual() {
                self.tone = "warns";
            }
        }
        self
    }

    pub fn to_text(&self) -> String {
        join_sentences([&*self.text, self.condition.as_deref().unwrap_or(self.detail)])
    }
}
