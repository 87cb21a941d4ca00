//! A short summary of a pod: what the ring and memberlist say about it, which may differ from the real state
//! of its process.

use ringside_engine::base::text::format_percent;
use ringside_engine::base::time::{WallTime, format_age};
use ringside_engine::dskit::memberlist::{MemberState, NodeName};
use ringside_engine::dskit::ring::{DisplayedState, HeartbeatHealth, Ring, ownership_percent};
use ringside_engine::sim::{Pod, Simulation, member_state_label};

use super::{InspectorSection, RowTone, format_relative_time};

/// The summary rows for a pod; empty if the pod doesn't exist. `shown_ring` is the displayed ring, with its
/// observer's wall-clock time.
pub fn summary_section(
    simulation: &Simulation,
    pod: u32,
    shown_ring: Option<(&Ring, WallTime)>,
) -> InspectorSection {
    let mut section = InspectorSection::new("In short");
    let Some(pod) = simulation.pods.get(pod as usize) else { return section };
    let entry = shown_ring.and_then(|(ring, now)| Some((ring, now, ring.index_of(&pod.name)?)));
    match entry {
        None => section.add_row("the ring says", "nothing: it has no entry").set_tone(RowTone::Plain),
        Some((ring, now, index)) => {
            let desc = ring.instance(index);
            let timeout = ring.config().heartbeat_timeout;
            let state = DisplayedState::from_instance(desc, HeartbeatHealth::at(now, timeout));
            let heartbeat_age = now.since(WallTime::from_unix_secs(desc.timestamp)).unwrap_or_default();
            let (text, tone) = match state {
                DisplayedState::Unhealthy => (state.to_string(), RowTone::Bad),
                // The process is down or paused, but its heartbeat hasn't expired yet.
                DisplayedState::Stated(_) if !pod.is_responsive() => (
                    format!("{state}, UNHEALTHY in {}", format_age(timeout.saturating_sub(heartbeat_age))),
                    RowTone::Warn,
                ),
                DisplayedState::ACTIVE => (state.to_string(), RowTone::Plain),
                DisplayedState::Stated(_) => (state.to_string(), RowTone::Warn),
            };
            section.add_row("the ring says", text).set_tone(tone)
        }
    };
    if let Some((text, tone)) = memberlist_status(pod, simulation) {
        section.add_row("memberlist says", text).set_tone(tone);
    }
    if let Some((ring, now, index)) = entry {
        let owned_key_count = ring.topology().owned_key_counts().get(index as usize).copied().unwrap_or(0);
        section
            .add_row("owns", format!("{} of the ring", format_percent(ownership_percent(owned_key_count))));
        section.add_row("last heartbeat", format_relative_time(ring.instance(index).timestamp, now));
    }
    section
}

/// The worst memberlist state that any other process has for this pod; `None` if no process knows the pod.
fn memberlist_status(pod: &Pod, simulation: &Simulation) -> Option<(String, RowTone)> {
    // Each of a pod's processes has its own node name. Use the most recent one.
    let belongs_to_pod = |name: &str| name.rsplit_once('-').is_some_and(|(prefix, _)| prefix == &*pod.name);
    let name_index = simulation.world.names.iter().rposition(|name| belongs_to_pod(name))?;
    let node_name = NodeName(u32::try_from(name_index).ok()?);
    let others = simulation.pods.iter().filter(|other| other.index != pod.index);
    let members = others.filter_map(|other| other.process.as_ref()?.swim.as_ref()?.member(node_name));
    let states: Vec<_> = members.map(|member| member.state).collect();
    let (state, tone) = [
        (MemberState::Dead, RowTone::Bad),
        (MemberState::Suspect, RowTone::Warn),
        (MemberState::Left, RowTone::Plain),
        (MemberState::Alive, RowTone::Plain),
    ]
    .into_iter()
    .find(|(state, _)| states.contains(state))?;
    let (count, label) = (states.iter().filter(|other| **other == state).count(), member_state_label(state));
    let total = states.len();
    Some((if count == total { label.to_owned() } else { format!("{label}, say {count} of {total}") }, tone))
}
