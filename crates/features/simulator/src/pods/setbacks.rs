//! Finds out why a pod isn't Ready, and what kept it from its work at an earlier moment.

use ringside_draw::pods::picture::{PodCard, PodStatus};
use ringside_draw::pods::setback::{CardNote, Setback};
use ringside_engine::dskit::ring::DisplayedState;
use ringside_engine::sim::lines::IngesterPhase;
use ringside_engine::sim::{Pod, ServiceState, Simulation};

use super::entries::Entries;
use super::workloads::CardMaker;

/// `worst` makes the cards of the worst moment of a failure that is over.
pub(super) fn find_note(pod: &Pod, now: &CardMaker<'_>, worst: Option<&CardMaker<'_>>) -> Option<CardNote> {
    let card = now.card(pod);
    let setback = match card.status {
        PodStatus::NotReady => explain_wait(pod, now.simulation),
        status if pod.disk_full && !status.is_running() => Setback::DiskFull,
        _ if card.is_troubled() => return None,
        _ => {
            let worst = worst?;
            let earlier = worst.simulation.pods.get(pod.index as usize)?;
            let setback = find_setback(earlier, &worst.card(earlier), worst.simulation)?;
            return Some(CardNote { pod: pod.index, setback, is_over: true });
        }
    };
    Some(CardNote { pod: pod.index, setback, is_over: false })
}

fn find_setback(pod: &Pod, card: &PodCard, simulation: &Simulation) -> Option<Setback> {
    Some(match card.status {
        PodStatus::Killed { .. } => Setback::Killed,
        PodStatus::Crashed { .. } | PodStatus::CrashLoop => Setback::Crashed,
        PodStatus::Stopped => Setback::Stopped,
        PodStatus::Terminating => Setback::Stopping,
        PodStatus::Paused => Setback::Paused,
        PodStatus::Slow => Setback::Slow,
        PodStatus::DiskFull => Setback::DiskFull,
        PodStatus::NotReady => explain_wait(pod, simulation),
        PodStatus::Ready if card.entry == Some(DisplayedState::Unhealthy) => Setback::Unhealthy,
        PodStatus::Ready | PodStatus::NotStarted | PodStatus::Elsewhere | PodStatus::Gone => return None,
    })
}

/// A pod decides that by its own copy of the ring.
fn explain_wait(pod: &Pod, simulation: &Simulation) -> Setback {
    if IngesterPhase::before_ready(pod, simulation) == Some(IngesterPhase::Replaying) {
        return if simulation.world.options.ingester.wal { Setback::Replaying } else { Setback::Starting };
    }
    let mut modules = pod.process.iter().flat_map(|process| &process.modules).peekable();
    if modules.peek().is_none() || modules.any(|module| module.state != ServiceState::Running) {
        return Setback::Starting;
    }
    if !pod.is_ingester() {
        return Setback::NearlyReady;
    }

    let entries = Entries::of(pod, simulation).unwrap_or_default();
    let checks_others = simulation.world.options.lifecycler.readiness_check_ring_health;
    let mut states =
        entries.0.iter().filter(|(id, _)| checks_others || *id == pod.name).map(|(_, state)| *state);
    let dead_count = states.clone().filter(|state| *state == DisplayedState::Unhealthy).count();
    if dead_count > 0 {
        Setback::DeadEntries(dead_count)
    } else if entries.state(&pod.name) != Some(DisplayedState::ACTIVE) {
        Setback::Joining
    } else {
        states
            .find(|state| *state != DisplayedState::ACTIVE)
            .map_or(Setback::NearlyReady, Setback::OtherEntry)
    }
}
