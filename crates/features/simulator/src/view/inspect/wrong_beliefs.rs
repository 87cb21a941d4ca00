//! The inspector's section that lists where a process's ring and member list differ from the true state.

use std::collections::BTreeMap;

use ringside_engine::dskit::lifecycle::RingKind;
use ringside_engine::dskit::memberlist::MemberState;
use ringside_engine::dskit::ring::{DisplayedState, InstanceState};
use ringside_engine::sim::{Pod, Process, Simulation, member_state_label};

use super::gossip::node_name;
use super::{InspectorSection, RowTone};

const MAX_DIFFERENCES: usize = 12;

/// The section that compares a process's view with the true state; `None` if the process neither watches a
/// ring nor gossips.
pub(super) fn differences_section(
    pod: &Pod,
    process: &Process,
    simulation: &Simulation,
) -> Option<InspectorSection> {
    if process.ring_slot(RingKind::Ingester).is_none() && process.swim.is_none() {
        return None;
    }
    let mut differences = ring_differences(pod, process, simulation);
    differences.extend(member_differences(pod, process, simulation));
    let mut section = InspectorSection::new("Its view compared with the true state");
    if differences.is_empty() {
        section.add_text_row("Everything it believes is correct.", RowTone::Good);
    }
    section.add_text_rows(differences, RowTone::Warn, MAX_DIFFERENCES);
    Some(section)
}

/// The state that a pod's ingester considers itself to be in; `None` if it isn't in the ring.
fn own_state(pod: &Pod) -> Option<InstanceState> {
    let slot = pod.process.as_ref()?.ring_slot(RingKind::Ingester)?;
    let lifecycler = slot.lifecycler.as_ref().filter(|lifecycler| !lifecycler.is_done())?;
    // Until the ingester has written its first entry, no other process can know that it is PENDING.
    let is_in_ring = lifecycler.is_running() || lifecycler.state() == InstanceState::Leaving;
    is_in_ring.then(|| lifecycler.state())
}

fn ring_differences(pod: &Pod, process: &Process, simulation: &Simulation) -> Vec<String> {
    let mut differences = Vec::new();
    if process.ring_slot(RingKind::Ingester).is_none() {
        return differences;
    }
    let Some(desc) = process.ring_desc(RingKind::Ingester) else {
        return vec!["It has no copy of the ring yet.".to_owned()];
    };
    let health = process.heartbeat_health(&simulation.world);
    let is_same_cluster = |other: &&Pod| other.foreign == pod.foreign;
    // If several pods have the same name, the newest one wins.
    let pods_by_name: BTreeMap<_, _> =
        simulation.pods.iter().filter(is_same_cluster).map(|other| (&other.name, other)).collect();
    for (id, entry) in desc.ingesters.iter().filter(|(_, entry)| entry.state != InstanceState::Left) {
        let shown_state = DisplayedState::from_instance(entry, health);
        let truth = match pods_by_name.get(id) {
            None => "there is no such pod".to_owned(),
            Some(other) if !other.is_up() => format!("{id} is down"),
            Some(other) if own_state(other).map(DisplayedState::Stated) == Some(shown_state) => continue,
            Some(other) => {
                let state =
                    own_state(other).map_or("has not joined".to_owned(), |state| format!("is {state}"));
                format!("{id} {state}{}", if other.paused { ", and is paused" } else { "" })
            }
        };
        differences.push(format!("Its ring shows {id} as {shown_state}, but {truth}."));
    }
    let has_entry = |other: &&Pod| {
        desc.ingesters.get(&other.name).is_some_and(|entry| entry.state != InstanceState::Left)
    };
    for other in simulation.pods.iter().filter(is_same_cluster).filter(|other| !has_entry(other)) {
        if let Some(state) = own_state(other) {
            differences.push(format!("Its ring is missing {}, which is {state}.", other.name));
        }
    }
    differences
}

fn member_differences(pod: &Pod, process: &Process, simulation: &Simulation) -> Vec<String> {
    let mut differences = Vec::new();
    let Some(swim) = &process.swim else { return differences };
    let others =
        simulation.pods.iter().filter(|other| other.foreign == pod.foreign && other.index != pod.index);
    let node_name_of = |other: &Pod| {
        other.process.as_ref().and_then(|process| process.swim.as_ref()).map(|swim| swim.name())
    };
    let mut running_nodes: Vec<_> =
        others.filter_map(|other| Some((node_name_of(other)?, &other.name))).collect();
    running_nodes.sort();
    for (node, name) in &running_nodes {
        match swim.member(*node).map(|member| member.state) {
            Some(MemberState::Alive) => {}
            Some(state) => differences.push(format!(
                "Its memberlist has {name} as {}, but it is running.",
                member_state_label(state)
            )),
            None => differences.push(format!("Its memberlist does not know {name}.")),
        }
    }
    let is_running =
        |node| node == swim.name() || running_nodes.binary_search_by_key(&node, |(node, _)| *node).is_ok();
    let is_foreign = |node| {
        simulation.pods.iter().any(|other| other.foreign != pod.foreign && node_name_of(other) == Some(node))
    };
    for member in swim.members().iter().filter(|member| !member.dead_or_left() && !is_running(member.name)) {
        let name = node_name(member.name, simulation);
        let state = member_state_label(member.state);
        let truth =
            if is_foreign(member.name) { "node belongs to another cluster" } else { "process is gone" };
        differences.push(format!("Its memberlist has {name} as {state}, but that {truth}."));
    }
    differences
}
