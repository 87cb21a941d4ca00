//! The words for events, cells and changes.

use std::time::Duration;

use ringside_change::event::Event;
use ringside_change::judge::JudgedEvent;
use ringside_change::outcome::{LineOutcome, Outcome, RequestLevel, RequestOutcome};
use ringside_cluster::facts::Mode;
use ringside_engine::base::text::{
    capitalize, format_list, join_sentences, plural_without_separators as plural,
};
use ringside_engine::base::time::DurationStyle;
use ringside_simulator::setup::shape::ClusterShape;

use super::remedy::{Recommendation, Remedy};
use super::table::{Table, table_events};
use crate::cluster::open::describe_setting;
use crate::notes::{REFUSED_LINES, describe_unflushed_time};
use crate::run_view::Column;

pub(super) const NO_OBJECT_STORE: &str = "Doesn’t apply: this cluster has no object store.";
pub(super) const NO_REMEDY: &str = "None of the usual changes improves these answers";

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Cell {
    /// A class of the style sheet.
    pub(super) tone: &'static str,
    pub(super) text: String,
    /// Phones leave it out.
    pub(super) detail: &'static str,
    /// The value of an unknown setting for which it holds.
    pub(super) condition: Option<String>,
}

impl Cell {
    fn new(tone: &'static str, text: &str, detail: &'static str) -> Self {
        Self { tone, text: text.to_owned(), detail, condition: None }
    }

    fn of(column: Column, event: Event, outcome: Outcome, shape: ClusterShape) -> Self {
        match column {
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
            RequestLevel::Incomplete => return Self::new("warns", "Lack flushed logs", ""),
            RequestLevel::SomeFail => "Some fail",
            RequestLevel::Fail => "Fail",
        };
        // How long these faults last is up to the reader, so the run's time would say nothing.
        let time = Duration::from_secs(requests.failing_seconds);
        let lasts_until_repair = event.duration() < Some(2 * time);
        match event {
            _ if event.ends_in_crash_loop(shape) => Self::new("fails", verb, "until you fix the probe"),
            Event::NodeLoss if lasts_until_repair => Self::new("fails", verb, "until a new pod runs"),
            Event::FullDisk if lasts_until_repair => Self::new("fails", verb, "until you free space"),
            Event::NodeOutage | Event::ZoneOutage if lasts_until_repair => {
                Self::new("fails", verb, "until it is back")
            }
            _ => Self::new("fails", &format!("{verb} for {}", format_outage(requests)), ""),
        }
    }

    fn of_lines(event: Event, outcome: Outcome, shape: ClusterShape) -> Self {
        let has_one_copy = shape.replica_count() == 1;
        let (tone, text, detail) = match (outcome.lines, event) {
            (LineOutcome::AllLost, Event::NodeLoss) if shape.ingesters > 1 => {
                ("loses", "All of its lines lost", "")
            }
            (LineOutcome::AllLost, _) => ("loses", "All lost", ""),
            (LineOutcome::UnflushedLost, _) => ("loses", "Recent ones lost", ""),
            (LineOutcome::Dropped, _) => ("fails", "Clients drop some", "after 4–9 min"),
            (LineOutcome::Unknown, _) if shape.needs_shared_disk() => {
                ("warns", "Unknown", "· needs a shared disk")
            }
            (LineOutcome::Unknown, _) => ("warns", "Unknown", ""),
            (LineOutcome::Hidden, Event::ObjectStoreOutage) => ("warns", "Older ones hidden", "· none lost"),
            (LineOutcome::Hidden, _) => ("warns", "Recent ones hidden", "· none lost"),
            (LineOutcome::NewHidden, _) => ("warns", "Some new ones hidden", "· none lost"),
            (LineOutcome::Safe, Event::Crash { .. }) if has_one_copy => {
                ("works", "Safe", "· replayed from the WAL")
            }
            (LineOutcome::Safe, Event::NodeLoss) if outcome.pushes.has_failures() => {
                ("warns", "Safe for 4 min", "· then clients drop some")
            }
            (LineOutcome::Safe, _) if outcome.pushes.has_failures() => ("works", "Safe", "· clients retry"),
            (LineOutcome::Safe, Event::NodeLoss | Event::ZoneOutage) => {
                ("works", "Safe", "· other pods have copies")
            }
            (LineOutcome::Safe, _) => ("works", "Safe", ""),
        };
        Self::new(tone, text, detail)
    }

    pub(super) fn to_text(&self) -> String {
        join_sentences([&*self.text, self.condition.as_deref().unwrap_or(self.detail)])
    }
}

impl Table {
    pub(super) fn title(&self, row: usize) -> String {
        let shape = self.given().shape;
        capitalize(&describe_event(shape, table_events(shape)[row]))
    }

    /// The worst outcome, and then a better one if an unknown setting allows that. Empty if the event can't happen.
    pub(super) fn cells(&self, row: usize, column: Column) -> Vec<Cell> {
        let event = table_events(self.given().shape)[row];
        let outcomes =
            self.variants.iter().zip(&self.rows[row]).filter_map(|(it, outcome)| Some((it, (*outcome)?)));
        let harm = |(_, outcome): &(_, Outcome)| match column {
            Column::Pushes => (outcome.pushes.level as u8, outcome.pushes.failing_seconds),
            Column::Queries => (outcome.queries.level as u8, outcome.queries.failing_seconds),
            Column::Lines => (outcome.lines as u8, 0),
        };
        let Some(worst) = outcomes.clone().rev().max_by_key(harm) else { return Vec::new() };
        // Both outcomes must hang on the same setting, because the cell only names one.
        let comparable =
            outcomes.filter(|(it, _)| it.setting.zip(worst.0.setting).is_none_or(|(a, b)| a == b));
        let best = comparable.min_by_key(harm).unwrap_or(worst);

        let pair = [worst, best];
        let mut cells =
            Vec::from(pair.map(|(variant, outcome)| Cell::of(column, event, outcome, variant.shape)));
        let differ = match column {
            Column::Pushes => worst.1.pushes.is_worse_than(best.1.pushes),
            Column::Queries => worst.1.queries.is_worse_than(best.1.queries),
            Column::Lines => worst.1.lines > best.1.lines,
        };
        if column == Column::Lines && self.given().query.has_unread_values() {
            for (cell, (_, outcome)) in cells.iter_mut().zip(pair) {
                if outcome.lines < LineOutcome::Unknown {
                    *cell = Cell::new("warns", "Unknown", "· none lost as read");
                }
            }
        }
        cells.dedup_by(|a, b| !differ || a.text == b.text);
        if let (2, Some(name)) = (cells.len(), worst.0.setting.or(best.0.setting)) {
            for (cell, (variant, _)) in cells.iter_mut().zip(pair) {
                cell.condition = Some(match (name, variant.query.text_value(name)) {
                    ("flush_on_shutdown", "on") => "with a flush".into(),
                    ("flush_on_shutdown", _) => "without a flush".into(),
                    ("unready_pods", "on") => "if sent to all pods".into(),
                    ("unready_pods", _) => "if only to Ready ones".into(),
                    (_, value) => format!("with {}", describe_setting(name, value)),
                });
            }
        }
        cells
    }
}

/// What the reader calls a pod with an ingester.
pub(super) const fn pod_noun(shape: ClusterShape) -> &'static str {
    match shape.mode() {
        Mode::Distributed => "ingester",
        Mode::SimpleScalable => "write pod",
        Mode::SingleBinary => "pod",
    }
}

/// What follows "if".
pub(super) fn describe_event(shape: ClusterShape, event: Event) -> String {
    let noun = pod_noun(shape);
    let is_alone = shape.ingesters == 1;
    let article = match shape.mode() {
        _ if is_alone => "the",
        Mode::Distributed => "an",
        _ => "a",
    };
    match event {
        Event::Upgrade => "you run helm upgrade".into(),
        Event::Crash { pods: 2 } => format!("two {noun}s crash at once"),
        Event::Crash { .. } | Event::Death { .. } => format!("{article} {noun} crashes"),
        Event::NodeLoss if is_alone => "its node and disk are lost".into(),
        Event::NodeLoss => "a node and its disk are lost".into(),
        Event::NodeOutage => "its node is down for an hour".into(),
        Event::ZoneOutage => "a zone is down".into(),
        Event::FullDisk if is_alone => "the disk fills".into(),
        Event::FullDisk => "one disk fills".into(),
        Event::Hang { secs } => format!("{article} {noun} hangs for {} minutes", secs / 60),
        Event::ObjectStoreOutage => "the object store is down".into(),
        Event::RingStoreOutage { .. } => "the ring’s store is down".into(),
    }
}

/// Why a row has its outcome.
pub(super) fn explain(&JudgedEvent { event, shape, outcome, .. }: &JudgedEvent) -> String {
    let course = match event {
        _ if event.ends_in_crash_loop(shape) => {
            "The liveness probe kills the pod before its replay ends, again and again. This run leaves the probe out."
        }
        _ if event.secs_until_first_probe(shape) >= Some(outcome.pushes.failing_seconds) => {
            "The pod gets no requests before its first readiness probe. This run leaves that wait out, so its failures end sooner."
        }
        Event::Upgrade if shape.ingesters == 1 => "The old pod stops before the new one starts.",
        Event::Upgrade if shape.spare() > Some(0) && shape.restart_breaks_quorum() => {
            "Each zone restarts an ingester at the same time."
        }
        Event::Upgrade => "Each restart waits until the last one is Ready.",
        Event::Crash { .. } if !shape.has_wal => "Without a WAL, a restarted process has none of its lines.",
        Event::Crash { .. } => {
            "A container restarts with its disk, but only answers once it has replayed its WAL."
        }
        Event::NodeLoss => "In this run, a new pod starts with an empty disk after 3 minutes.",
        Event::NodeOutage | Event::ZoneOutage if !shape.has_volumes => {
            "Pods come back without their emptyDirs."
        }
        Event::NodeOutage | Event::ZoneOutage => {
            "Pods wait for their nodes, and come back with their volumes."
        }
        Event::FullDisk => {
            "From 90\u{202f}% of its disk, an ingester of Loki 3.7 with a WAL refuses pushes. Older versions may accept lines that they can’t store."
        }
        Event::Hang { .. } if !shape.has_ingesters_behind_service() => {
            "A hung pod accepts connections, but never answers."
        }
        Event::Hang { .. } if shape.lists_unready_pods => {
            "The Service keeps sending requests to the hung pod."
        }
        Event::Hang { .. } => "The Service sends requests to the hung pod until its readiness probe fails.",
        _ => "Ingesters keep new lines, and retry their flushes. Don’t restart them meanwhile.",
    };
    let effect = match outcome.lines {
        LineOutcome::AllLost => {
            "All stored logs go with the disk: flushing doesn’t help, because the chunks are also there."
        }
        LineOutcome::UnflushedLost if event == Event::Upgrade && shape.cuts_flush_short() => {
            "The grace period ends before the flush does, so each pod is killed with unflushed lines."
        }
        LineOutcome::UnflushedLost => &format!(
            "Unflushed lines are lost with their last copy. They cover {}.",
            describe_unflushed_time(shape)
        ),
        LineOutcome::Dropped => REFUSED_LINES,
        LineOutcome::Unknown if shape.needs_shared_disk() => {
            "Queries only find all flushed lines if the pods share one disk."
        }
        LineOutcome::Unknown => "The simulator couldn’t follow the lines to the end.",
        LineOutcome::Hidden if event == Event::ObjectStoreOutage => {
            "Queries can succeed without older lines."
        }
        LineOutcome::Hidden if event == Event::Upgrade && !shape.has_volumes => {
            "If each flush ends within the grace period, queries only miss recent lines for about 6 minutes."
        }
        LineOutcome::Hidden | LineOutcome::NewHidden => {
            "Some lines have too few copies in reach, so a query can miss them for a while."
        }
        LineOutcome::Safe if outcome.pushes.has_failures() => "Clients send the refused lines again.",
        LineOutcome::Safe if outcome.has_failures() => "Too few ingesters are left for queries.",
        LineOutcome::Safe => {
            "Enough ingesters still answer. “No spare” means that one more loss would make requests fail."
        }
    };
    let retries = if outcome.pushes.level == RequestLevel::Retried {
        "The Service still lists the stopped pod, which Simulate doesn’t show."
    } else {
        ""
    };
    join_sentences([course, effect, retries])
}

impl Recommendation {
    pub(super) fn title(&self) -> String {
        let noun = pod_noun(self.now);
        match self.remedy {
            Remedy::Volumes if self.now.ingesters == 1 => format!("Give the {noun} a volume"),
            Remedy::Volumes => format!("Give the {noun}s volumes"),
            Remedy::ObjectStore => "Keep the chunks in an object store".into(),
            Remedy::FlushOnShutdown => "Flush on shutdown".into(),
            Remedy::ReadyPodsOnly => "Send requests only to Ready pods".into(),
            Remedy::ZoneAfterZone => "Restart one zone at a time".into(),
            Remedy::ThreeCopies if self.after.zones > self.now.zones => {
                "Use 3 zones with replication factor 3".into()
            }
            Remedy::ThreeCopies if self.after.ingesters > self.now.ingesters => {
                format!("Run {} with replication factor 3", plural(self.after.ingesters, noun))
            }
            Remedy::ThreeCopies => "Set the replication factor to 3".into(),
        }
    }

    /// Text between backticks is code.
    pub(super) fn describe_cost(&self) -> &'static str {
        match self.remedy {
            Remedy::Volumes => {
                "You need a volume claim for each pod. The change itself replaces the pods and their disks, so read the steps first."
            }
            Remedy::ObjectStore => {
                "You need a bucket, but no more pods. Earlier logs don’t move by themselves, so read the steps first."
            }
            Remedy::FlushOnShutdown => {
                "Each pod takes longer to stop, and needs a grace period that is long enough."
            }
            Remedy::ReadyPodsOnly => {
                "Turn off `publishNotReadyAddresses` for the Services that clients use. While no pod is Ready, no request gets through."
            }
            Remedy::ZoneAfterZone => {
                "You need the rollout operator, and the update strategy `OnDelete`. Upgrades take longer."
            }
            Remedy::ThreeCopies => {
                "You need at least three nodes, with memory and disks for three copies of each recent line."
            }
        }
    }

    /// Names each cell that gets worse.
    pub(super) fn describe_setbacks(&self) -> String {
        let sentences = self.setbacks.chunk_by(|a, b| a.row == b.row).filter_map(|cells| {
            let run = self.runs[cells[0].row].as_ref()?;
            let effects: Vec<_> = cells.iter().map(|cell| describe_harm(cell.column, run.outcome)).collect();
            Some(format!("if {}, {}", describe_event(self.now, run.event), format_list(&effects)))
        });
        match &sentences.collect::<Vec<_>>()[..] {
            [] => String::new(),
            clauses => format!("What gets worse: {}.", clauses.join("; ")),
        }
    }
}

/// Seconds would make a long outage look exact.
fn format_outage(requests: RequestOutcome) -> String {
    match requests.failing_seconds {
        105..150 => "2\u{202f}min".into(),
        secs => DurationStyle::Short.format(Duration::from_secs(secs)),
    }
}

/// A cell as a clause.
fn describe_harm(column: Column, outcome: Outcome) -> String {
    let (noun, requests) = match (column, outcome.lines) {
        (Column::Pushes, _) => ("pushes", outcome.pushes),
        (Column::Queries, _) => ("queries", outcome.queries),
        (Column::Lines, LineOutcome::Hidden | LineOutcome::NewHidden) => {
            return "some lines are hidden for a while".into();
        }
        (Column::Lines, _) => return "lines can be lost".into(),
    };
    let time = format_outage(requests);
    match requests.level {
        RequestLevel::Fail => format!("all {noun} fail for {time}"),
        RequestLevel::SomeFail => format!("some {noun} fail for {time}"),
        RequestLevel::Incomplete => format!("{noun} are incomplete"),
        _ => format!("some {noun} need a retry"),
    }
}
