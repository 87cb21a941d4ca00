//! The captions of a tour's last two steps: the change that helps most, and what it gains.

use ringside_change::event::Event;
use ringside_change::outcome::{EventOutcome, LineOutcome, RequestLevel, RequestOutcome};
use ringside_change::words::describe_event;
use ringside_engine::base::text::{capitalize, join_sentences};
use ringside_survival::remedy::Remedy;

use super::event_captions::{EventWords, RETRIES_AT_GATEWAY, name_requests};
use crate::notes::describe_unflushed_time;
use crate::survives::remedy::Recommendation;

/// What a change does for one row. The first that applies counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Gain {
    OlderLogsSurvive,
    NoLinesLost,
    /// Lines were lost, and now the run can't tell.
    LossIsUncertain,
    KeepWorking {
        pushes: bool,
        queries: bool,
    },
    ShorterOutage,
    FewerFailures,
    NothingHidden,
    NoRetries,
    NoReplay,
    /// Some cell is better in a way that has no words of its own.
    Milder,
}

impl Gain {
    pub(super) fn between(before: EventOutcome, after: EventOutcome) -> Self {
        let requests = [(before.pushes, after.pushes), (before.queries, after.queries)];
        let [pushes, queries] =
            requests.map(|(before, after)| before.has_failures() && after.level < RequestLevel::Unknown);
        let is_shorter = requests.iter().any(|(before, after)| {
            after.has_failures()
                && before.level >= after.level
                && before.nominal_seconds() > after.nominal_seconds() + 5
        });
        let is_settled =
            |outcome: EventOutcome| outcome.pushes.level.max(outcome.queries.level) <= RequestLevel::NoSpare;

        match (before.lines, after.lines) {
            (LineOutcome::AllLost, LineOutcome::UnflushedLost) => Self::OlderLogsSurvive,
            (_, LineOutcome::Unknown) if before.loses_lines() => Self::LossIsUncertain,
            _ if before.loses_lines() && !after.loses_lines() => Self::NoLinesLost,
            _ if (pushes || queries) && !after.has_failures() => {
                Self::KeepWorking { pushes: true, queries: true }
            }
            _ if pushes || queries => Self::KeepWorking { pushes, queries },
            _ if is_shorter => Self::ShorterOutage,
            _ if requests
                .iter()
                .any(|(before, after)| after.has_failures() && after.level < before.level) =>
            {
                Self::FewerFailures
            }
            (LineOutcome::NewHidden | LineOutcome::Hidden | LineOutcome::Unknown, LineOutcome::Safe) => {
                Self::NothingHidden
            }
            _ if !is_settled(before) && is_settled(after) => Self::NoRetries,
            _ if before.rests_on_replay && !after.rests_on_replay => Self::NoReplay,
            _ => Self::Milder,
        }
    }

    /// Whether the step can stop while the fault lasts. A rollout has only touched its first pod by then.
    pub(super) fn shows_at_onset(self, event: Event) -> bool {
        matches!(self, Self::KeepWorking { .. } | Self::NoRetries)
            && !matches!(event, Event::Upgrade | Event::Drain)
    }

    fn describe(self, after: EventOutcome) -> String {
        match self {
            Self::OlderLogsSurvive => "your older logs survive".into(),
            Self::NoLinesLost if after.lines == LineOutcome::Dropped => {
                "no accepted log lines are lost".into()
            }
            Self::NoLinesLost => "no log lines are lost".into(),
            Self::LossIsUncertain => "your logs may survive".into(),
            Self::KeepWorking { pushes, queries } => {
                format!("{} keep working", name_requests(pushes, queries))
            }
            Self::ShorterOutage => "the outage is shorter".into(),
            Self::FewerFailures => "fewer requests fail".into(),
            Self::NothingHidden => "queries keep finding all your logs".into(),
            Self::NoRetries => "requests work at the first try".into(),
            Self::NoReplay => "no line depends on a WAL replay".into(),
            Self::Milder => "the event does less harm".into(),
        }
    }
}

impl Recommendation {
    pub(super) fn introduce(&self) -> String {
        let mut title = self.title();
        title[..1].make_ascii_lowercase();
        format!("One change helps: {title}. {}", self.describe_cost())
    }

    /// The tour has just shown `before`, without the change.
    pub(super) fn describe_gain(&self, gain: Gain, before: &EventWords, words: &EventWords) -> String {
        let change = self.name_change();
        let event = if before.event == words.event {
            format!("This is the same {}, with {change}.", name_event(words))
        } else {
            format!("This is what happens if {}, with {change}.", describe_event(words.shape, words.event))
        };
        let has_other_setbacks = self.setbacks.iter().any(|cell| cell.row != self.main_gain.row);
        let setbacks = if has_other_setbacks { self.describe_setbacks() } else { String::new() };

        let headline = format!("Now {}.", gain.describe(words.outcome));
        let remainder = describe_remainder(words, (gain == Gain::ShorterOutage).then_some(before));
        join_sentences([&*headline, &event, &remainder, words.warn_of_minio(), &setbacks])
    }

    /// What follows “with”.
    fn name_change(&self) -> &'static str {
        match self.remedy {
            Remedy::Volumes if self.now.ingesters == 1 => "a volume",
            Remedy::Volumes => "volumes",
            Remedy::ObjectStore => "an object store",
            Remedy::LeaveMinio => "an external object store",
            Remedy::FlushOnShutdown => "a flush on shutdown",
            Remedy::ReadyPodsOnly => "Services that only list Ready pods",
            Remedy::ZoneAfterZone => "restarts in one zone at a time",
            Remedy::ThreeCopies => "three copies of each line",
            Remedy::DisruptionBudget => "a disruption budget",
            Remedy::SecondGateway => "a second gateway",
            Remedy::GatewayBudget => "a disruption budget for the gateways",
            Remedy::RollingGateways => "gateways that update one at a time",
            Remedy::SecondPods => "a second pod",
        }
    }
}

const fn name_event(words: &EventWords) -> &'static str {
    match words.event {
        Event::Upgrade => "upgrade",
        Event::Drain => "drain",
        Event::Crash { .. } | Event::Death { .. } => "crash",
        Event::NodeLoss | Event::GatewayLoss if words.shape.platform.is_kubernetes() => "lost node",
        Event::NodeLoss | Event::GatewayLoss => "lost machine",
        Event::FullDisk => "full disk",
        Event::Hang { .. } => "hang",
        Event::Reclaim { .. } | Event::Scale { .. } | Event::Cut { .. } | Event::BlockedGossip { .. } => {
            "event"
        }
        Event::NodeOutage | Event::ZoneOutage | Event::ObjectStoreOutage | Event::RingStoreOutage { .. } => {
            "outage"
        }
    }
}

/// What the event still costs. `longer` is the same event with a longer outage.
fn describe_remainder(words: &EventWords, longer: Option<&EventWords>) -> String {
    let EventOutcome { pushes, queries, lines, .. } = words.outcome;
    let retried = [pushes, queries].map(|requests| requests.level == RequestLevel::Retried);
    let requests = match words.failures() {
        _ if lines == LineOutcome::AllLost => return "You still lose all logs.".to_owned(),
        _ if lines == LineOutcome::SomeLost => return "You still lose some recent lines.".to_owned(),
        _ if lines == LineOutcome::UnflushedLost => {
            let time = describe_unflushed_time(words.shape);
            return format!("You still lose the newest lines, because they aren’t flushed for {time}.");
        }
        Some((requests, worst)) => {
            let comparison = longer.and_then(|longer| compare_outages(words, longer));
            comparison.unwrap_or_else(|| format!("But {requests} fail {}.", words.describe_length(worst)))
        }
        None if pushes.level.max(queries.level) == RequestLevel::Unknown => {
            "Requests may still fail briefly.".to_owned()
        }
        None if words.event == Event::GatewayLoss => return RETRIES_AT_GATEWAY.to_owned(),
        None if retried.contains(&true) => {
            format!("Some {} need a retry.", name_requests(retried[0], retried[1]))
        }
        None => String::new(),
    };
    join_sentences([&*requests, &words.describe_kept_lines()])
}

/// Names the lengths of an outage that got shorter. `None` if they read alike.
fn compare_outages(words: &EventWords, longer: &EventWords) -> Option<String> {
    let compare = |now: RequestOutcome, earlier: RequestOutcome| {
        let (length, earlier_length) = (words.describe_length(now), longer.describe_length(earlier));
        let is_shorter = now.has_failures() && now.nominal_seconds() < earlier.nominal_seconds();
        (is_shorter && length != earlier_length)
            .then(|| format!("fail {length} instead of {}", earlier_length.trim_start_matches("for ")))
    };
    let (requests, worst) = words.failures()?;
    if let Some(lengths) = compare(worst, longer.failures()?.1) {
        return Some(format!("{} {lengths}.", capitalize(&requests)));
    }

    // The longest outage is no shorter, so the gain is with the other kind of request.
    let [now, earlier] = [words.outcome, longer.outcome];
    let (gaining, lengths, others) = if worst == now.pushes {
        ("Queries", compare(now.queries, earlier.queries)?, "pushes")
    } else {
        ("Pushes", compare(now.pushes, earlier.pushes)?, "queries")
    };
    Some(format!("{gaining} {lengths}, but {others} still fail {}.", words.describe_length(worst)))
}
