use super::gossip::name_of;
use super::{Section, Tone};
use crate::base::time::{Instant, age_text};
use crate::dskit::lifecycle;
use crate::dskit::memberlist::{State, Timer};
use crate::sim::{EventKind, Pod, Process, Simulation};

/// Maximum number of rows.
const SHOWN: usize = 8;

/// The next timers of a pod.
pub(super) fn section(pod: &Pod, simulation: &Simulation) -> Section {
    let now = simulation.now();
    let process = pod.process.as_deref();
    let planned = simulation.world.scheduler.iter().filter(|(_, event)| {
        event.pod == pod.index
            && (event.epoch == 0 || process.is_some_and(|process| process.epoch == event.epoch))
    });
    let mut due = Vec::from_iter(
        planned.filter_map(|(at, event)| Some((at, words(at, &event.what, process, simulation)?))),
    );
    due.sort();
    let mut section = Section::new("Due next");
    if pod.paused {
        section.sentence("It is paused, so all of this waits until it resumes.").tone(Tone::Warn);
    }
    if due.is_empty() {
        section.sentence("Nothing.");
    }
    for (at, what) in due.into_iter().take(SHOWN) {
        section.fact(format!("in {}", age_text(at.since(now))), format!("{what}, at {}", at.in_short()));
    }
    section
}

/// What a timer is for; `None` for obsolete and internal ones, and for messages from other pods.
fn words(
    at: Instant,
    what: &EventKind,
    process: Option<&Process>,
    simulation: &Simulation,
) -> Option<String> {
    let ring = |place: u8| {
        process.and_then(|process| process.rings.get(usize::from(place))).map(|slot| slot.kind.name())
    };
    Some(match what {
        EventKind::Begin => "it reads its configuration".into(),
        EventKind::Modules => "it creates its modules".into(),
        EventKind::Terminate => "SIGTERM".into(),
        EventKind::Swim(timer) => return swim(at, *timer, process?, simulation),
        EventKind::WriteFailed { to } => format!("it gives up sending a packet to {to}"),
        EventKind::Lifecycler { ring: place, timer } => return lifecycler(*timer, ring(*place)?),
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

fn swim(at: Instant, timer: Timer, process: &Process, simulation: &Simulation) -> Option<String> {
    let swim = process.swim.as_ref()?;
    Some(match timer {
        Timer::Probe => "it probes the next member".into(),
        Timer::Gossip => "it gossips".into(),
        Timer::PushPull => "it starts a push/pull with another node".into(),
        Timer::PushPullStagger => "its push/pull timer starts".into(),
        Timer::Suspicion { name, .. } => {
            let is_suspect = swim.member(name).is_some_and(|member| member.state == State::Suspect);
            if !is_suspect || swim.suspicion_ends(name) != Some(at) {
                return None;
            }
            format!("it declares {} dead", name_of(name, simulation))
        }
        Timer::ProbeVerdict { .. } => {
            let (target, until) = swim.probing()?;
            if until != at {
                return None;
            }
            format!("it suspects {}, unless that node answers", name_of(target, simulation))
        }
        Timer::ProbeTimeout { .. } | Timer::NackTimeout { .. } => return None,
    })
}

fn lifecycler(timer: lifecycle::Timer, ring: &str) -> Option<String> {
    Some(match timer {
        lifecycle::Timer::Heartbeat => format!("a heartbeat in the {ring} ring"),
        lifecycle::Timer::JoinAfter => format!("it joins the {ring} ring: join_after is over"),
        lifecycle::Timer::Observe => {
            format!("it checks its tokens in the {ring} ring: observe_period is over")
        }
        lifecycle::Timer::FinalSleep => "final_sleep is over".into(),
        lifecycle::Timer::AutoForget => "it checks which unhealthy ingesters to forget".into(),
        lifecycle::Timer::Poll => return None,
    })
}
