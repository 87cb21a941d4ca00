//! Every pod of a small cluster with its own copy of the ring, for pictures that fold nothing.

use std::sync::Arc;

use ringside_draw::palette::Role;
use ringside_draw::pods::picture::{PodCard, RingArc};
use ringside_engine::dskit::ring::DisplayedState;
use ringside_engine::sim::{Pod, Simulation};

use super::entries::Entries;
use super::groups::find_groups;
use super::workloads::{CardMaker, pod_colours};
use crate::run::record::RunRecord;

pub struct PodDetails<'s> {
    pub pod: &'s Pod,
    pub card: PodCard,
    pub entries: Vec<(Arc<str>, DisplayedState)>,
    /// The same for pods that share a ring. `None` if the pod isn't running.
    pub area: Option<usize>,
}

pub fn pod_details<'s>(simulation: &'s Simulation, record: Option<&RunRecord>) -> Vec<PodDetails<'s>> {
    let groups = find_groups(simulation);
    let colours = &pod_colours(simulation);
    let describe = |pod: &'s Pod| {
        let entries = Entries::of(pod, simulation).unwrap_or_default();
        let maker = CardMaker {
            simulation,
            record,
            colours,
            requests: &[],
            entries: &entries,
            selected: None,
            holders: &[],
        };
        let to_arc = |(id, state): &(Arc<str>, DisplayedState)| RingArc {
            colour: match *state {
                DisplayedState::ACTIVE | DisplayedState::Unhealthy => maker.colour_of(id),
                _ => Role::Mute,
            },
            is_unhealthy: *state == DisplayedState::Unhealthy,
        };
        let ring = pod.is_up().then(|| entries.0.iter().map(to_arc).collect());
        let is_this_pod = |other: &&Pod| other.is_up() && other.index == pod.index;
        let area = groups.iter().position(|group| group.pods.iter().any(is_this_pod));
        PodDetails { pod, card: PodCard { ring, ..maker.card(pod) }, entries: entries.0, area }
    };
    simulation.pods.iter().map(describe).collect()
}
