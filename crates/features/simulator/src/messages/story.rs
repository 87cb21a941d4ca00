//! Chooses the messages that matter at an instant, and says what they show.

use std::collections::BTreeSet;
use std::time::Duration;

use ringside_draw::pods::unit::Unit;
use ringside_draw::space_time::{Focus, SpaceTime, Subject, explain_line};
use ringside_engine::base::text::plural;
use ringside_engine::base::time::Instant;
use ringside_engine::dskit::memberlist::MemberState;
use ringside_engine::sim::StoreKind;
use ringside_engine::sim::trace::{
    LogTopic, MessageContent, Peer, ProcessChange, Trace, TraceEvent, TraceKind,
};

use crate::run::log_store::StoredLogLine;

/// How far a trace has to reach beyond the instant: the length of a probe, so that one can be watched failing.
pub(super) const LOOKAHEAD: Duration = Duration::from_secs(5);
/// For how long the spread of news is shown.
pub(super) const SPREAD_TIME: Duration = Duration::from_secs(3);
/// For how long a suspicion and its outcome are shown.
const MAX_AGE: Duration = Duration::from_secs(60);
const MAX_JOIN_AGE: Duration = Duration::from_secs(20);

#[derive(Debug, Clone)]
pub struct MessageStory {
    pub caption: String,
    /// The diagram, and the instant up to which it is painted.
    pub diagram: Option<(SpaceTime, Instant)>,
}

impl MessageStory {
    pub(super) fn new(trace: &Trace, at: Instant, chosen: Option<&StoredLogLine>) -> Self {
        let chosen = chosen.and_then(|chosen| {
            trace.events.iter().rposition(|event| {
                (event.at, event.pod) == (chosen.at, chosen.pod)
                    && event.log_line().is_some_and(|(line, _)| *line == *chosen.line)
            })
        });
        if let Some(line) = chosen {
            let focus = Focus::on_line(trace, line, whole_second(at) + SPREAD_TIME);
            return Self::of(trace, focus, Instant::NEVER, explain_line(trace, line));
        }
        Self::of_unnoticed_exit(trace, at)
            .or_else(|| Self::of_news(trace, at))
            .or_else(|| Self::of_routine(trace, at))
            .unwrap_or_else(|| Self {
                caption: "There is no gossip to show yet: it begins when two members have found each other."
                    .into(),
                diagram: None,
            })
    }

    /// What has become of the first of `pods` that was in the news after `since`.
    pub(super) fn of_pods(trace: &Trace, pods: &[u32], since: Instant, at: Instant) -> Self {
        let subject_of = |line: usize| {
            let event = &trace.events[line];
            let subject = match event.log_line()?.1 {
                _ if event.at < since => return None,
                LogTopic::ProbeFailed { about }
                    if event.at <= at + LOOKAHEAD && starts_suspicion(trace, line) =>
                {
                    about
                }
                LogTopic::MarkedDead { about } if event.at <= at => about,
                LogTopic::Refuted | LogTopic::JoinResult { .. } if event.at <= at => event.pod,
                _ => return None,
            };
            pods.contains(&subject).then_some(subject)
        };
        let mut lines = 0..trace.events.len();
        if let Some(subject) = lines.clone().find_map(subject_of)
            && let Some(line) = lines.rfind(|line| subject_of(*line) == Some(subject))
        {
            return Self::of_line(trace, line, at);
        }
        Self::of_unnoticed_exit(trace, at)
            .or_else(|| Self::of_routine(trace, at))
            .unwrap_or_else(|| Self::new(trace, at, None))
    }

    pub(super) fn without_gossip(store: StoreKind, unit: Unit) -> Self {
        let reason = match store {
            StoreKind::Consul => format!("the {unit}s share the ring through Consul"),
            StoreKind::Etcd => format!("the {unit}s share the ring through etcd"),
            StoreKind::Memberlist | StoreKind::Inmemory => format!("each {unit} keeps a ring of its own"),
        };
        Self { caption: format!("This cluster has no gossip and no pings: {reason}."), diagram: None }
    }

    fn of(trace: &Trace, mut focus: Focus, now: Instant, caption: String) -> Self {
        focus.start = whole_second(focus.start);
        Self { caption, diagram: Some((SpaceTime::new(trace, &focus), now.min(focus.end))) }
    }

    /// A pod that has just exited, while the others carry on as if it hadn't.
    fn of_unnoticed_exit(trace: &Trace, at: Instant) -> Option<Self> {
        let index =
            trace.find(|event| event.at <= at && matches!(event.kind, TraceKind::Process(_))).next_back()?;
        let exit = &trace.events[index];
        let is_news = |event: &TraceEvent| match event.kind {
            TraceKind::Belief { to: MemberState::Left, about, .. } => about == exit.pod,
            TraceKind::Belief { to: MemberState::Suspect, .. } => {
                (exit.at..=at + LOOKAHEAD).contains(&event.at)
            }
            _ => false,
        };
        if !matches!(exit.kind, TraceKind::Process(ProcessChange::Exited(_)))
            || at.since(exit.at) > MAX_JOIN_AGE
            || trace.events.iter().any(is_news)
        {
            return None;
        }
        let start = exit.at.saturating_sub(LOOKAHEAD);
        let acks = trace.find(|event| {
            (start..=at).contains(&event.at)
                && event.message().is_some_and(|message| message.content == MessageContent::Ack)
        });
        let events: Vec<_> = acks.rev().take(3).collect();
        let observer = events.iter().map(|ack| trace.events[*ack].pod).find(|pod| *pod != exit.pod)?;
        let focus =
            Focus::new(observer, Subject::Member(exit.pod), events, start..whole_second(at) + SPREAD_TIME);
        let name = &trace.pod_names[exit.pod as usize];
        Some(Self::of(
            trace,
            focus,
            at,
            format!("{name} is down. The others won’t notice until one of them pings it."),
        ))
    }

    /// The latest suspicion, death, refutation or join.
    fn of_news(trace: &Trace, at: Instant) -> Option<Self> {
        let (line, _) = trace.events.iter().enumerate().rfind(|(index, event)| {
            let is_within = |age: Duration| (at.saturating_sub(age)..=at).contains(&event.at);
            match event.log_line().map(|(_, topic)| topic) {
                // Later probes of a pod that is already suspect only repeat the story.
                Some(LogTopic::ProbeFailed { .. }) => {
                    (at.saturating_sub(MAX_AGE)..=at + LOOKAHEAD).contains(&event.at)
                        && starts_suspicion(trace, *index)
                }
                Some(LogTopic::MarkedDead { .. } | LogTopic::Refuted) => is_within(MAX_AGE),
                Some(LogTopic::JoinResult { .. }) => is_within(MAX_JOIN_AGE),
                _ => false,
            }
        })?;
        Some(Self::of_line(trace, line, at))
    }

    fn of_line(trace: &Trace, line: usize, at: Instant) -> Self {
        const STEP_SECONDS: u64 = 10;

        let event = &trace.events[line];
        let mut focus =
            Focus { chosen: None, ..Focus::on_line(trace, line, whole_second(event.at) + SPREAD_TIME) };
        let mut caption = explain_line(trace, line);
        if let Subject::Member(subject) = focus.subject {
            let told =
                trace.hearsay(subject).filter(|index| *index > line && trace.events[*index].at <= focus.end);
            focus.events.extend(told.take(4));
            if starts_suspicion(trace, line) {
                // The axis grows in steps, so that the arrows stay in place while the countdown runs.
                let seconds = (at.since(event.at).as_secs() / STEP_SECONDS + 1) * STEP_SECONDS;
                focus.end = whole_second(event.at) + Duration::from_secs(seconds + 1);
                focus.events.extend(trace.find(|other| {
                    (other.pod == event.pod && other.at >= event.at)
                        && matches!(other.kind, TraceKind::Countdown { about, .. } if about == subject)
                }));
            }
            if at < event.at {
                let [pod, subject] = [event.pod, subject].map(|pod| &trace.pod_names[pod as usize]);
                caption = format!("{pod} has pinged {subject}, and is waiting for an ack.");
            }
        }
        Self::of(trace, focus, at, caption)
    }

    /// The spread of the last followed heartbeat, and its ingester's ping before it.
    fn of_routine(trace: &Trace, at: Instant) -> Option<Self> {
        let (content, id, sent_at) =
            trace.events.iter().rev().find_map(|event| match &event.message()?.content {
                content @ MessageContent::Heartbeat { id, first_sent_at } if *first_sent_at <= at => {
                    Some((content, id, *first_sent_at))
                }
                _ => None,
            })?;
        let origin = trace.pod_names.iter().position(|name| name == id)? as u32;
        let carries = |event: &TraceEvent, content: &MessageContent, is_to_origin: bool| {
            let message = event.message().filter(|message| message.content == *content);
            message.is_some_and(|message| {
                message.read_at.is_some() && (message.to == Peer::Pod(origin)) == is_to_origin
            })
        };
        let ack =
            trace.find(|event| event.at <= sent_at && carries(event, &MessageContent::Ack, true)).next_back();
        let mut reached = BTreeSet::new();
        let spread = trace.find(|event| event.at <= sent_at + SPREAD_TIME && carries(event, content, false));
        let spread =
            spread.filter(|index| reached.insert(trace.events[*index].message().map(|message| message.to)));
        let events: Vec<_> = ack.into_iter().chain(spread).collect();
        let ping = ack.map_or_else(String::new, |ack| {
            format!("{} answers a ping, and ", trace.pod_names[trace.events[ack].pod as usize])
        });
        let pods = plural(reached.len() as u64, "other pod");
        let caption = format!("Routine messages: {ping}gossip takes a heartbeat of {id} to {pods}.");
        let shown = trace.with_causes(events.iter().copied());
        let start = trace.events[*shown.first()?].at;
        let end = whole_second(trace.events[*shown.last()?].at) + Duration::from_secs(1);
        let focus = Focus::new(origin, Subject::Ring, events, start..end);
        Some(Self::of(trace, focus, end, caption))
    }
}

/// Whether the pod thought the other one alive until it wrote this line.
fn starts_suspicion(trace: &Trace, line: usize) -> bool {
    let mut effects = trace.events[line + 1..].iter().take_while(|event| event.at == trace.events[line].at);
    effects.any(|event| {
        event.causes == [line] && matches!(event.kind, TraceKind::Belief { to: MemberState::Suspect, .. })
    })
}

pub(super) const fn whole_second(at: Instant) -> Instant {
    Instant::from_nanos(at.nanos() - at.nanos() % 1_000_000_000)
}
