//! The inspector's section that lists a pod's upcoming timers.

use ringside_draw::pods::unit::Unit;
use ringside_engine::base::time::{Instant, format_age};
use ringside_engine::dskit::lifecycle;
use ringside_engine::dskit::memberlist::{MemberState, MemberlistTimer};
use ringside_engine::sim::{EventKind, Pod, Process, Simulation};

use super::gossip::node_name;
use super::{InspectorSection, RowTone};

const MAX_ROWS: usize = 8;

/// The section that lists a pod's next timers.
pub(super) fn timers_section(pod: &Pod, simulation: &Simulation) -> InspectorSection {
    let now = simulation.now();
    let process = pod.process.as_deref();
    let scheduled = simulation.world.scheduler.iter().filter(|(_, event)| {
        event.pod == pod.index
            && (event.epoch == 0 || process.is_some_and(|process| process.epoch == event.epoch))
    });
    let mut timers: Vec<_> = scheduled
        .filter_map(|(at, event)| Some((at, describe_event(at, &event.what, process, simulation)?)))
        .collect();
    timers.sort();
    let mut section = InspectorSection::new("Due next");
    if pod.paused {
        section.add_text_row("It is paused, so all of this waits until it resumes.", RowTone::Warn);
    }
    if timers.is_empty() {
        section.add_text_row("Nothing.", RowTone::Plain);
    }
    for (at, description) in timers.into_iter().take(MAX_ROWS) {
        section.add_row(
            format!("in {}", format_age(at.since(now))),
            format!("{description}, at {}", at.format_compact()),
        );
    }
    section
}

/// Describes a scheduled event; `None` for obsolete or internal timers, and for messages from other pods.
fn describe_event(
    at: Instant,
    kind: &EventKind,
    process: Option<&Process>,
    simulation: &Simulation,
) -> Option<String> {
    let ring_name = |index: u8| {
        process.and_then(|process| process.rings.get(usize::from(index))).map(|slot| slot.kind.name())
    };
    Some(match kind {
        EventKind::Begin => "it reads its configuration".into(),
        EventKind::Modules => "it creates its modules".into(),
        EventKind::Terminate => "SIGTERM".into(),
        EventKind::Swim(timer) => return describe_swim_timer(at, *timer, process?, simulation),
        EventKind::WriteFailed { to } => format!("it gives up sending a packet to {to}"),
        EventKind::Lifecycler { ring: index, timer } => {
            return describe_lifecycler_timer(*timer, ring_name(*index)?);
        }
        EventKind::Cas { .. } => "it retries a write to a ring".into(),
        EventKind::CentralRead { .. } | EventKind::CentralWritten { .. } => "the ring store answers".into(),
        EventKind::CentralNotice { .. } => "the ring store notifies it of a change".into(),
        EventKind::Join { .. } => "it continues to join the cluster".into(),
        EventKind::Rejoin => "it joins the cluster again".into(),
        EventKind::Flushed { .. } => "its flush finishes".into(),
        EventKind::LeaderPoll => "it checks whether it is the active compactor".into(),
        EventKind::LeaveTimeout => "it stops waiting for its leave message to be sent".into(),
        EventKind::WalReplayed => "its WAL replay finishes".into(),
        EventKind::Start => "it starts".into(),
        EventKind::Probe if Unit::of(simulation) == Unit::Container => "its readiness is checked".into(),
        EventKind::Probe if process.is_none() => "Kubernetes checks on it".into(),
        EventKind::Probe => "Kubernetes asks /ready".into(),
        EventKind::GraceOver => "kill -9: its termination grace period is over".into(),
        EventKind::LeavePoll
        | EventKind::ModuleStopped { .. }
        | EventKind::Packet(_)
        | EventKind::StreamIn(_)
        | EventKind::StreamBack(_)
        | EventKind::StreamFailed { .. }
        | EventKind::PushIn(_)
        | EventKind::PushBack { .. }
        | EventKind::QueryIn { .. }
        | EventKind::QueryBack { .. }
        | EventKind::Command(_)
        | EventKind::Push
        | EventKind::Query
        | EventKind::Rollout(_) => return None,
    })
}

fn describe_swim_timer(
    at: Instant,
    timer: MemberlistTimer,
    process: &Process,
    simulation: &Simulation,
) -> Option<String> {
    let swim = process.swim.as_ref()?;
    Some(match timer {
        MemberlistTimer::Probe => "it probes the next member".into(),
        MemberlistTimer::Gossip => "it gossips".into(),
        MemberlistTimer::PushPull => "it starts a push/pull with another member".into(),
        MemberlistTimer::PushPullStagger => "its push/pull timer starts".into(),
        MemberlistTimer::Suspicion { name, .. } => {
            let is_suspect = swim.member(name).is_some_and(|member| member.state == MemberState::Suspect);
            if !is_suspect || swim.suspicion_deadline(name) != Some(at) {
                return None;
            }
            format!("it declares {} dead", node_name(name, simulation))
        }
        MemberlistTimer::ProbeVerdict { .. } => {
            let (target, deadline) = swim.current_probe()?;
            if deadline != at {
                return None;
            }
            format!("it suspects {}, unless that member answers", node_name(target, simulation))
        }
        MemberlistTimer::ProbeTimeout { .. } | MemberlistTimer::NackTimeout { .. } => return None,
    })
}

fn describe_lifecycler_timer(timer: lifecycle::LifecyclerTimer, ring_name: &str) -> Option<String> {
    Some(match timer {
        lifecycle::LifecyclerTimer::Heartbeat => format!("a heartbeat in the {ring_name} ring"),
        lifecycle::LifecyclerTimer::JoinAfter => format!("it joins the {ring_name} ring: join_after is over"),
        lifecycle::LifecyclerTimer::Observe => {
            format!("it checks its tokens in the {ring_name} ring: observe_period is over")
        }
        lifecycle::LifecyclerTimer::FinalSleep => "final_sleep is over".into(),
        lifecycle::LifecyclerTimer::AutoForget => "it checks which unhealthy ingesters to forget".into(),
        lifecycle::LifecyclerTimer::Poll => return None,
    })
}
