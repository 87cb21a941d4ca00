//! What the story offers while ingesters are down: to bring their lines back, to hide them, or to lose them.

use ringside_draw::timeline::LineLevel;
use ringside_engine::sim::lines::Cause;
use ringside_engine::sim::{Command, Pod, Simulation};

use super::{Remedy, missing_ingesters};
use crate::run::branch::Branch;
use crate::view::cluster_picture::ClusterDiagram;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum OfferKind {
    Start,
    Forget,
    DeleteDisks,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Offer {
    pub kind: OfferKind,
    pod_count: usize,
    pub actions: Vec<Command>,
}

impl Offer {
    pub const fn label(&self) -> &'static str {
        match (self.kind, self.pod_count) {
            (OfferKind::Start, 1) => "Start it again",
            (OfferKind::Start, _) => "Start them again",
            (OfferKind::Forget, 1) => "Forget its entry",
            (OfferKind::Forget, _) => "Forget them",
            (OfferKind::DeleteDisks, 1) => "Delete its disk",
            (OfferKind::DeleteDisks, _) => "Delete their disks",
        }
    }
}

pub fn offers(run: &Branch, diagram: &ClusterDiagram) -> Vec<Offer> {
    let simulation = run.simulation();
    // A rollout starts the pods that it stops, and the story of a cut network isn't about stopped pods.
    if simulation.is_rollout_in_progress() || diagram.ring_count() > 1 {
        return Vec::new();
    }
    let lines = run.line_status();
    let gaps = lines.iter().flat_map(|lines| &lines.gaps).filter(|gap| gap.cause == Cause::IngesterStopped);
    let has_lines = |pod: &&Pod| !pod.is_up() && gaps.clone().any(|gap| gap.pods.contains(&pod.index));
    let holders: Vec<_> = simulation.pods.iter().filter(has_lines).collect();
    let mut stopped = holders.clone();
    stopped.extend(missing_ingesters(simulation, run.steps()).filter(|pod| !pod.is_up() && !has_lines(pod)));
    if holders.is_empty() && stopped.len() < 2 {
        return Vec::new();
    }

    let mut offers = vec![Offer {
        kind: OfferKind::Start,
        pod_count: stopped.len(),
        actions: starts(&stopped, simulation),
    }];
    if diagram.service_status().has_failures() {
        let view = diagram.view();
        let ingesters =
            stopped.iter().filter_map(|pod| view.ingesters.get(view.ingester_index(pod.index)? as usize));
        let listed = ingesters.filter(|ingester| ingester.entry.is_some());
        let remedies = listed.filter_map(|ingester| Remedy::forget(&ingester.name, simulation));
        let actions: Vec<_> = remedies.flat_map(|remedy| remedy.commands).collect();
        offers.push(Offer { kind: OfferKind::Forget, pod_count: actions.len(), actions });
    } else if lines.is_some_and(|lines| lines.level == LineLevel::Hidden) {
        let actions = holders.iter().map(|pod| Command::LoseDisk { pod: pod.name.to_string() }).collect();
        offers.push(Offer { kind: OfferKind::DeleteDisks, pod_count: holders.len(), actions });
    }
    offers.retain(|offer| !offer.actions.is_empty());
    offers
}

/// A pod that a scale-down removed comes back by scaling its group up to it.
fn starts(pods: &[&Pod], simulation: &Simulation) -> Vec<Command> {
    let (removed, down): (Vec<&Pod>, Vec<&Pod>) = pods.iter().partition(|pod| simulation.is_scaled_down(pod));
    let mut commands = Remedy::start("", &down).commands;
    for (group, index) in simulation.world.options.groups.iter().zip(0..) {
        if let Some(last) = removed.iter().rfind(|pod| pod.group == index) {
            let count =
                simulation.pods[..=last.index as usize].iter().filter(|pod| pod.group == index).count();
            commands.push(Command::Scale { group: group.name.clone(), count });
        }
    }
    commands
}
