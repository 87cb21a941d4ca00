//! The captions of the steps that play an event. Each sentence follows from the row's outcome, as its cells do.

use ringside_change::condition::Proviso;
use ringside_change::event::Event;
use ringside_change::outcome::{
    AssumedTime, EventOutcome, LineOutcome, RequestLevel, RequestOutcome, UntilRepaired,
};
use ringside_change::words::{
    count_pods, describe_event, describe_one, describe_until, explain_repair, pod_noun, spell_outage,
};
use ringside_cluster::facts::{InstallMethod, Machines};
use ringside_cluster::shape::{ClusterShape, Strategy};
use ringside_engine::base::text::{capitalize, join_sentences, spell_number};

use crate::notes::SKIPPED_LINES;
use crate::survives::notes::describe_conditions;
use crate::survives::words::{explain, explain_course};

pub(super) const RETRIES_AT_GATEWAY: &str = "Some requests need a retry until Kubernetes notices the loss.";
const ALL_ZONES_AT_ONCE: &str = "The chart replaces one ingester in every zone at once.";

pub(super) struct EventWords {
    pub(super) event: Event,
    pub(super) shape: ClusterShape,
    pub(super) outcome: EventOutcome,
}

/// What a caption's first sentence says of an event. The first that applies counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Headline {
    LinesLost,
    Failures,
    Doubt,
    LinesHidden,
    Retries,
    Nothing,
}

/// The requests for which something holds. If it holds for both kinds, they are just “requests”.
pub(super) const fn name_requests(pushes: bool, queries: bool) -> &'static str {
    match (pushes, queries) {
        (true, false) => "pushes",
        (false, true) => "queries",
        _ => "requests",
    }
}

pub(super) fn plural_noun(shape: ClusterShape) -> String {
    match pod_noun(shape) {
        "process" => "processes".to_owned(),
        noun => format!("{noun}s"),
    }
}

/// Whether the picture shows queries that fail, but the pods are back so soon that Loki's own retries succeed.
pub(super) fn queries_fail_briefly((event, outcome): (Event, EventOutcome)) -> bool {
    event == Event::Crash { pods: 2 }
        && outcome.pushes.has_failures()
        && outcome.queries.level == RequestLevel::Retried
}

impl EventWords {
    pub(super) fn title(&self) -> String {
        format!("If {}", describe_event(self.shape, self.event))
    }

    pub(super) fn button(&self) -> String {
        let node = if self.shape.platform.is_kubernetes() { "node" } else { "machine" };
        match self.event {
            Event::Upgrade if self.shape.platform == InstallMethod::Helm => "Run helm upgrade".into(),
            Event::Upgrade => "Upgrade Loki".into(),
            Event::Drain => "Start the drain".into(),
            Event::Crash { pods: 2 } => format!("Crash {}", self.count_pods(2)),
            Event::Crash { .. } | Event::Death { .. } => format!("Crash {}", describe_one(self.shape)),
            Event::NodeLoss => format!("Lose the {node} and its disk"),
            Event::NodeOutage => format!("Take the {node} down"),
            Event::ZoneOutage => "Take a zone down".into(),
            Event::FullDisk => "Fill the disk".into(),
            Event::Hang { .. } => format!("Make {} hang", describe_one(self.shape)),
            Event::ObjectStoreOutage | Event::RingStoreOutage { .. } => "Take the store down".into(),
            Event::GatewayLoss => "Lose the gateway’s node".into(),
            Event::Reclaim { .. } | Event::Scale { .. } | Event::Cut { .. } | Event::BlockedGossip { .. } => {
                "Next".into()
            }
        }
    }

    /// The event, what it does, why, and what else it costs.
    pub(super) fn describe_onset(&self) -> String {
        join_sentences([&*self.state_outcome(), &self.give_reason(), &self.name_cost(), self.warn_of_minio()])
    }

    /// The same with the row's whole explanation.
    pub(super) fn explain(&self) -> String {
        let explanation = explain(self.event, self.shape, self.outcome);
        join_sentences([&*self.state_outcome(), &explanation, self.warn_of_minio()])
    }

    /// `repair` is what ends a fault that has one.
    pub(super) fn describe_end(&self, repair: &str) -> String {
        let noun = if self.event == Event::Drain { "drain" } else { "upgrade" };
        let ending = match (self.event, self.outcome.awaits) {
            (Event::Upgrade | Event::Drain, None) => format!("The {noun} is over."),
            (Event::Upgrade | Event::Drain, Some(_)) => format!("The {noun} is stuck."),
            (Event::Crash { pods }, None) if pods > 1 => {
                format!("Both {} have restarted.", plural_noun(self.shape))
            }
            (Event::Crash { .. }, None) => format!("The {} has restarted.", pod_noun(self.shape)),
            (Event::Hang { .. }, _) => format!("The {} responds again.", pod_noun(self.shape)),
            _ => repair.to_owned(),
        };
        let standstill = self.outcome.awaits.map_or("", explain_repair);
        join_sentences([&*ending, standstill, &self.sum_up()])
    }

    /// What the whole event does to log lines and to requests.
    pub(super) fn sum_up(&self) -> String {
        join_sentences([&*self.sum_up_lines(), &self.sum_up_failures()])
    }

    fn headline(&self) -> Headline {
        let EventOutcome { pushes, queries, lines, .. } = self.outcome;
        let worst = pushes.level.max(queries.level);
        match worst {
            _ if self.outcome.loses_lines() => Headline::LinesLost,
            RequestLevel::SomeFail | RequestLevel::Fail => Headline::Failures,
            RequestLevel::Unknown => Headline::Doubt,
            _ if lines == LineOutcome::Unknown && !self.shape.has_unread_values => Headline::Doubt,
            RequestLevel::Incomplete => Headline::LinesHidden,
            _ if matches!(lines, LineOutcome::Hidden | LineOutcome::NewHidden) => Headline::LinesHidden,
            RequestLevel::Retried => Headline::Retries,
            RequestLevel::Work | RequestLevel::NoSpare => Headline::Nothing,
        }
    }

    fn requests_at(&self, level: RequestLevel) -> &'static str {
        name_requests(self.outcome.pushes.level == level, self.outcome.queries.level == level)
    }

    fn has_level(&self, level: RequestLevel) -> bool {
        self.outcome.pushes.level == level || self.outcome.queries.level == level
    }

    /// The requests that fail, such as `some pushes`, and their longest outage.
    pub(super) fn failures(&self) -> Option<(String, RequestOutcome)> {
        let EventOutcome { pushes, queries, .. } = self.outcome;
        let longest = [pushes, queries]
            .into_iter()
            .max_by_key(|it| (it.has_failures(), it.until, it.failing_seconds))?;
        let some = if self.has_level(RequestLevel::Fail) { "" } else { "some " };
        let requests = name_requests(pushes.has_failures(), queries.has_failures());
        longest.has_failures().then(|| (format!("{some}{requests}"), longest))
    }

    /// What follows “fail”.
    pub(super) fn describe_length(&self, requests: RequestOutcome) -> String {
        match requests.until.map(UntilRepaired::repair) {
            Some(_) if self.event == Event::NodeLoss && !self.shape.platform.is_kubernetes() => {
                "until Loki runs elsewhere".to_owned()
            }
            Some(repair) => describe_until(repair).to_owned(),
            None => format!("for {}", spell_outage(requests.failing_seconds)),
        }
    }

    fn state_outcome(&self) -> String {
        let is_partial = self.event == Event::NodeLoss
            && self.shape.ingesters > 1
            && self.shape.machines() != Machines::One;
        let outcome = match (self.headline(), self.outcome.lines) {
            (Headline::LinesLost, LineOutcome::AllLost) if is_partial => {
                "you lose all logs on that disk".into()
            }
            (Headline::LinesLost, LineOutcome::AllLost) => "you lose all logs".into(),
            (Headline::LinesLost, LineOutcome::SomeLost) => "you lose some recent logs".into(),
            (Headline::LinesLost, _) => "you lose recent logs".into(),
            (Headline::Failures, _) => format!("{} fail", self.failures().unwrap_or_default().0),
            (Headline::Doubt, _) if self.has_level(RequestLevel::Unknown) => {
                format!("{} may fail", self.requests_at(RequestLevel::Unknown))
            }
            (Headline::Doubt, _) => "queries may lack some logs".into(),
            (Headline::LinesHidden, _) if self.event == Event::ObjectStoreOutage => {
                "older logs are hidden".into()
            }
            (Headline::LinesHidden, _) => "some recent logs are hidden for a while".into(),
            (Headline::Retries, _) => {
                format!("some {} need a retry", self.requests_at(RequestLevel::Retried))
            }
            (Headline::Nothing, _) => "nothing fails".into(),
        };
        let queries = if queries_fail_briefly((self.event, self.outcome)) {
            "Queries fail too, but so briefly that a retry succeeds."
        } else {
            ""
        };
        join_sentences([&*format!("{}, {outcome}.", self.title()), queries])
    }

    fn count_pods(&self, count: usize) -> String {
        if count == 1 {
            count_pods(self.shape, 1)
        } else {
            format!("{} {}", spell_number(count), plural_noun(self.shape))
        }
    }

    fn give_reason(&self) -> String {
        let Self { event, shape, outcome } = *self;
        let (noun, is_alone) = (pod_noun(shape), shape.ingesters == 1);
        let others = spell_number(if shape.is_zone_aware { shape.zones } else { shape.ingesters } - 1);
        let is_calm = !outcome.has_failures() && shape.spare() > Some(0);
        let is_rolled_out = event == Event::Upgrade && shape.platform.is_kubernetes();

        match event {
            _ if !describe_conditions(shape, event, outcome).is_empty() && outcome.awaits.is_some() => {
                explain_course(event, shape, outcome)
            }
            Event::Upgrade | Event::Drain if outcome.loses_lines() => self.explain_loss_in_restart(),
            Event::Upgrade if is_alone && outcome.unsimulated.is_none() => {
                format!("No other {noun} can take over.")
            }
            _ if self.restarts_all_zones_at_once() => ALL_ZONES_AT_ONCE.to_owned(),
            _ if is_rolled_out && is_calm && !shape.is_zone_aware => {
                format!(
                    "The {} restart one at a time, and the other {others} are enough.",
                    plural_noun(self.shape)
                )
            }
            Event::Crash { .. } if outcome.lines == LineOutcome::SomeLost => SKIPPED_LINES.to_owned(),
            Event::Crash { pods: 1 } if is_calm => {
                let (zones, risk) = if shape.is_zone_aware {
                    (" zones", "a loss in another zone")
                } else {
                    ("", "one more loss")
                };
                let has_spare = !self.has_level(RequestLevel::NoSpare) && shape.spare() > Some(1);
                let risk = if has_spare {
                    String::new()
                } else {
                    format!("Until it is back, {risk} would make requests fail.")
                };
                join_sentences([
                    &*format!("The other {others}{zones} still answer while it restarts."),
                    &risk,
                ])
            }
            Event::Crash { pods: 1 } if is_alone && !outcome.loses_lines() && shape.replays_after_crash() => {
                "It restarts with its disk, and recovers its recent lines from there.".to_owned()
            }
            Event::Crash { pods: 2 }
                if outcome.has_failures() && !outcome.loses_lines() && shape.replays_after_crash() =>
            {
                format!(
                    "Too few {} are left, until both have restarted and recovered their lines.",
                    plural_noun(self.shape)
                )
            }
            Event::NodeLoss if outcome.lines == LineOutcome::AllLost && is_alone => {
                "That disk had the only copy of every line.".to_owned()
            }
            Event::NodeLoss if outcome.lines == LineOutcome::UnflushedLost => {
                "The lines that weren’t flushed yet had no copy anywhere else.".to_owned()
            }
            Event::ZoneOutage if is_calm && outcome.lines == LineOutcome::Safe => {
                format!("The other {others} zones have copies of every recent line, and that is enough.")
            }
            Event::GatewayLoss if outcome.has_failures() => {
                let healthy = if is_alone {
                    "Loki itself is healthy".to_owned()
                } else if shape.ingesters == 2 {
                    format!("Both {} are healthy", plural_noun(shape))
                } else {
                    format!("All {} are healthy", self.count_pods(shape.ingesters))
                };
                format!("{healthy}, but you have no other gateway.")
            }
            Event::GatewayLoss => {
                "Another gateway is up, but Kubernetes takes 50 seconds to notice the loss.".to_owned()
            }
            _ => explain_course(event, shape, outcome),
        }
    }

    /// Whether that is what breaks the quorum. Without a spare, a restart in a single zone breaks it too.
    fn restarts_all_zones_at_once(&self) -> bool {
        let shape = self.shape;
        self.event == Event::Upgrade
            && shape.platform.is_kubernetes()
            && shape.is_zone_aware
            && shape.strategy == Strategy::Rolling
            && shape.restart_breaks_quorum()
    }

    fn explain_loss_in_restart(&self) -> String {
        let Self { event, shape, outcome } = *self;
        let order = if self.restarts_all_zones_at_once() { ALL_ZONES_AT_ONCE } else { "" };
        let cause = match outcome.rests_on {
            Some(time @ AssumedTime::Flush) => {
                format!("Loki is killed before its last flush ends, {}.", time.describe(shape.flush_secs))
            }
            _ if !shape.keeps_disks() && shape.platform.is_kubernetes() => {
                "Without volumes, each new pod starts with an empty disk.".to_owned()
            }
            _ => explain_course(event, shape, outcome),
        };
        join_sentences([order, &cause])
    }

    /// The row's worst cell that the headline leaves out.
    fn name_cost(&self) -> String {
        match (self.headline(), self.failures()) {
            (Headline::LinesLost, Some((requests, worst))) => {
                format!("{} also fail {}.", capitalize(&requests), self.describe_length(worst))
            }
            (Headline::LinesLost, None) => String::new(),
            (_, Some((_, worst))) if self.outcome.lines == LineOutcome::Dropped && worst.until.is_none() => {
                "New lines pile up in the client.".to_owned()
            }
            (_, Some((_, worst))) => {
                let subject =
                    if self.has_level(RequestLevel::Fail) { "The outage lasts" } else { "The failures last" };
                let length = format!("{subject} {}.", self.describe_length(worst));
                join_sentences([&*length, &self.describe_kept_lines()])
            }
            (_, None) => self.describe_kept_lines(),
        }
    }

    /// The cell of the log lines, unless accepted ones are lost.
    pub(super) fn describe_kept_lines(&self) -> String {
        let Self { event, shape, outcome } = *self;
        let conditions = Proviso::of_safe_lines(event, outcome, shape);
        let clauses = conditions.iter().map(|condition| match condition {
            Proviso::RetryFor { secs } if outcome.queries.failing_seconds <= *secs => {
                "clients retry for that long".to_owned()
            }
            Proviso::RetryFor { secs } => format!("clients retry for {}", spell_outage(*secs)),
            condition => condition.describe(),
        });
        let clauses = clauses.collect::<Vec<_>>().join(", and ");
        let given = if clauses.is_empty() { String::new() } else { format!(" if {clauses}") };

        match outcome.lines {
            LineOutcome::Dropped => {
                "Clients drop some lines if they have to wait for more than 4 minutes.".into()
            }
            _ if self.shape.has_unread_values => {
                "With the values that were read, no accepted line is lost.".into()
            }
            LineOutcome::Unknown if shape.needs_shared_disk() => {
                "Queries only find all flushed lines if the pods share one disk.".into()
            }
            LineOutcome::Unknown => "The simulator couldn’t follow the log lines to the end.".into(),
            _ if outcome.pushes.until.is_some() => {
                "Log lines are only safe while clients keep retrying.".into()
            }
            LineOutcome::Hidden | LineOutcome::NewHidden if self.headline() != Headline::LinesHidden => {
                format!("Queries also lack some logs for a while, but none are lost{given}.")
            }
            LineOutcome::Hidden | LineOutcome::NewHidden => format!("No log lines are lost{given}."),
            _ => format!("Log lines are safe{given}."),
        }
    }

    pub(super) fn warn_of_minio(&self) -> &'static str {
        let is_at_risk = self.event.may_lose_minio(self.shape) && self.outcome.lines != LineOutcome::AllLost;
        if is_at_risk { "But if that also takes MinIO, you lose all logs." } else { "" }
    }

    fn sum_up_lines(&self) -> String {
        let is_restart = matches!(self.event, Event::Upgrade | Event::Drain);
        match self.outcome.lines {
            LineOutcome::AllLost if self.outcome.awaits.is_none() => {
                "Requests work again, but nothing brings the stored logs back.".into()
            }
            LineOutcome::AllLost => "Nothing brings the stored logs back.".into(),
            LineOutcome::UnflushedLost if is_restart && self.shape.ingesters > 1 => format!(
                "Every {} was replaced, so the lines that hadn’t been flushed are lost.",
                pod_noun(self.shape)
            ),
            LineOutcome::UnflushedLost => "The lines that hadn’t been flushed are lost for good.".into(),
            LineOutcome::SomeLost => "The lines that the replay skipped are lost for good.".into(),
            LineOutcome::Dropped if !self.shape.has_unread_values => {
                "No accepted line is lost, but clients dropped some while they waited.".into()
            }
            _ => match self.failures() {
                Some((requests, worst)) if worst.until.is_none() => {
                    let failures =
                        format!("{} failed {}.", capitalize(&requests), self.describe_length(worst));
                    join_sentences([&*failures, &self.describe_kept_lines()])
                }
                _ => self.describe_kept_lines(),
            },
        }
    }

    /// For an event whose lost lines come first.
    fn sum_up_failures(&self) -> String {
        match self.failures() {
            Some((requests, worst))
                if matches!(self.outcome.lines, LineOutcome::SomeLost | LineOutcome::UnflushedLost)
                    && worst.until.is_none() =>
            {
                format!("{} also failed, {}.", capitalize(&requests), self.describe_length(worst))
            }
            _ => String::new(),
        }
    }
}
