//! The probe: how memberlist finds out that a pod is dead, and how a pod that isn't refutes that.

use std::time::Duration;

use ringside_draw::space_time::{Focus, Subject};
use ringside_engine::base::text::plural;
use ringside_engine::base::time::Instant;
use ringside_engine::dskit::memberlist::MemberState;
use ringside_engine::sim::trace::{LogTopic, MessageContent, Trace, TraceKind};
use ringside_engine::sim::{Command, GoDuration, Options, PodGroup, Simulation};

use super::messages::draw_diagram;
use crate::explainer::SettingsError;
use crate::explainer::drawing::Drawing;
use crate::explainer::memo::memoized;
use crate::explainer::query::Query;

/// The index of the pod that dies, and its name.
pub(super) const VICTIM: (u32, &str) = (2, "ingester-2");
pub(super) const FAULT_AT: Instant = Instant::from_nanos(20_000_000_000);
const PAUSE: Duration = Duration::from_secs(12);
const LENGTH: Duration = Duration::from_secs(30);

/// Five running ingesters, which stay down if they are killed.
pub(super) fn cluster(seed: u64, heartbeat_timeout: GoDuration) -> Simulation {
    let ingesters = PodGroup { name: "ingester".into(), count: 5, ..PodGroup::default() };
    let mut options = Options { groups: vec![ingesters], settled: true, ..Options::default() };
    options.deployment.restart_backoff = GoDuration::ZERO;
    options.lifecycler.heartbeat_timeout = heartbeat_timeout;
    Simulation::new(options, seed).expect("the options are valid")
}

pub(super) fn apply(simulation: &mut Simulation, command: Command) {
    simulation.apply(command).expect("the pod exists");
}

fn record(seed: u64, is_paused: bool) -> Trace {
    let mut simulation = cluster(seed, Options::default().lifecycler.heartbeat_timeout);
    simulation.run_until(FAULT_AT);
    Trace::record(&mut simulation, |simulation| {
        let pod = VICTIM.1.to_owned();
        if is_paused {
            apply(simulation, Command::Pause { pod: pod.clone() });
            simulation.run_until(FAULT_AT + PAUSE);
            apply(simulation, Command::Resume { pod });
        } else {
            apply(simulation, Command::Kill { pod, dark: false });
        }
        simulation.run_until(FAULT_AT + LENGTH);
    })
}

pub(in crate::explainer) fn draw(query: &Query, width: f64) -> Result<Drawing, SettingsError> {
    let is_paused = query.choice("fault", &[("killed", false), ("paused", true)])?;
    let seed = query.number("seed", 0..=1_000_000)?.unwrap_or(1);
    let trace = memoized(&format!("probe {seed} {is_paused}"), || record(seed, is_paused));
    let is_verdict = |topic| matches!(topic, LogTopic::MarkedDead { .. } | LogTopic::Refuted);
    let first_line = |has_topic: &dyn Fn(LogTopic) -> bool| {
        trace.find(|event| event.log_line().is_some_and(|(_, topic)| has_topic(topic))).next()
    };
    let suspicion = first_line(&|topic| topic == LogTopic::ProbeFailed { about: VICTIM.0 });
    let suspicion = suspicion.ok_or_else(|| query.invalid("seed"))?;
    // Other pods whose countdown ends at about the same time would only repeat the story.
    let beliefs = trace.hearsay(VICTIM.0);
    let events = [suspicion].into_iter().chain(first_line(&is_verdict)).chain(beliefs).collect();
    let focus =
        Focus::new(trace.events[suspicion].pod, Subject::Member(VICTIM.0), events, trace.start..trace.end);
    draw_diagram(&trace, focus, query, width, |now| describe(&trace, suspicion, now, is_paused))
}

/// Says how far the pod that wrote the line `suspicion` has come by `now`.
fn describe(trace: &Trace, suspicion: usize, now: Instant, is_paused: bool) -> String {
    let (observer, victim) = (trace.events[suspicion].pod, VICTIM.1);
    let name = &trace.pod_names[observer as usize];
    let sent = |content: MessageContent| {
        let probe = trace.with_causes([suspicion]).into_iter().map(|index| &trace.events[index]);
        probe
            .filter(|event| {
                event.at <= now && event.message().is_some_and(|message| message.content == content)
            })
            .count() as u64
    };
    let own_events = || trace.events.iter().filter(|event| event.pod == observer && event.at <= now);
    let deadlines: Vec<_> = own_events()
        .filter_map(|event| match event.kind {
            TraceKind::Countdown { about, deadline } if about == VICTIM.0 => Some(deadline),
            _ => None,
        })
        .collect();
    let confirmations = plural(deadlines.len().saturating_sub(1) as u64, "more pod");
    let timeout = deadlines
        .last()
        .map_or(0, |deadline| deadline.since(trace.events[suspicion].at).as_secs_f64().round() as u64);
    let belief = own_events().rev().find_map(|event| match event.kind {
        TraceKind::Belief { about, to, incarnation, .. } if about == VICTIM.0 => Some((to, incarnation)),
        _ => None,
    });
    let helpers = plural(sent(MessageContent::IndirectPing), "other pod");
    match belief {
        Some((MemberState::Dead | MemberState::Left, _)) => format!(
            "{victim} answered neither {name} nor {helpers}, so it became suspect. Gossip from {confirmations} \
             confirmed that, which cut its countdown to {timeout} seconds in all. It stayed silent, so it is dead."
        ),
        Some((MemberState::Alive, incarnation)) => format!(
            "{victim} woke up before the countdown ended, read the suspicion, and answered with incarnation \
             {incarnation}. The higher number wins, so the suspicion is refuted."
        ),
        Some(_) if deadlines.len() > 1 => {
            format!(
                "{confirmations} got no ack either. Each confirmation shortens the countdown, which now lasts {timeout} seconds."
            )
        }
        Some(_) => format!(
            "{name} suspects {victim}, tells the others, and starts a countdown of {timeout} seconds."
        ),
        None if sent(MessageContent::Nack) > 0 => {
            format!("The {helpers} get no ack either, and tell {name} so.")
        }
        None if sent(MessageContent::IndirectPing) > 0 => {
            format!("No ack came. {name} asks {helpers} to try, in case only its own link is broken.")
        }
        None if sent(MessageContent::Ping { requester: None }) > 0 => {
            format!("{name} pings {victim}, and waits for an ack.")
        }
        None => format!(
            "{victim} is {}, and no other pod knows yet.",
            if is_paused { "paused" } else { "killed" }
        ),
    }
}
