//! A run at one instant, as the cards of its ingesters and of whatever its steps touch.

use std::sync::Arc;

use ringside_draw::pods::picture::{PodCard, Tile};
use ringside_draw::pods::strip::{Bar, PodStrip};
use ringside_engine::base::text::format_short_list;
use ringside_engine::internal::{Change, ObjectStoreFault, RunAction, object_store_fault, run_steps};
use ringside_engine::sim::{Command, Pod, Simulation, StoreKind};

use super::entries::Entries;
use super::workloads::{CardMaker, MAX_ZONES, pod_colours};
use crate::run::record::RunRecord;

/// A larger cluster, or a larger zone, only shows the pods that matter.
const MAX_UNFOLDED: usize = 6;
const MAX_UNFOLDED_IN_ZONE: usize = 3;

/// Later steps count too, so that all pictures of a story have the same parts.
pub fn make_strip(simulation: &Simulation, record: &RunRecord) -> PodStrip {
    let maker = CardMaker {
        simulation,
        record: Some(record),
        colours: &pod_colours(simulation),
        requests: &[],
        entries: &Entries::of_majority(simulation),
        selected: None,
        holders: &[],
    };
    let selectors: Vec<_> = run_steps(simulation).iter().flat_map(|step| selectors(&step.action)).collect();
    let is_named = |pod: &Pod| selectors.contains(&&*pod.name);
    let fold = |pods: &[&Pod], room: usize| {
        let mut shown = Vec::new();
        let mut folded = Vec::new();
        let mut spare = room.saturating_sub(pods.iter().filter(|pod| is_named(pod)).count());
        for pod in pods {
            let card = maker.card(pod);
            if is_named(pod) || spare > 0 {
                spare -= usize::from(!is_named(pod));
                shown.push(PodCard { ring: maker.arcs(pod), ..card });
            } else {
                folded.push(card);
            }
        }
        (shown, folded)
    };
    let to_tiles = |pods: &[&Pod], room| {
        let (shown, folded) = fold(pods, room);
        shown.into_iter().map(Tile::Pod).chain((!folded.is_empty()).then_some(Tile::Folded(folded)))
    };

    let (ingesters, mut others): (Vec<_>, Vec<_>) = simulation.pods.iter().partition(|pod| pod.is_ingester());
    let mut zones: Vec<_> = ingesters.iter().map(|pod| pod.zone_number).collect();
    zones.sort_unstable();
    zones.dedup();
    let mut tiles = Vec::new();
    if (2..=MAX_ZONES).contains(&zones.len()) {
        for zone in zones {
            let pods: Vec<_> = ingesters.iter().copied().filter(|pod| pod.zone_number == zone).collect();
            let room = if pods.len() > MAX_UNFOLDED_IN_ZONE { 2 } else { pods.len() };
            let (shown, folded) = fold(&pods, room);
            tiles.push(Tile::Zone {
                name: Arc::clone(&simulation.world.zones[usize::from(zone)]),
                shown,
                folded,
            });
        }
        // A zone's tile has no room to say what is wrong with one of its pods.
        others.splice(..0, ingesters.into_iter().filter(|pod| is_named(pod)));
    } else {
        tiles.extend(to_tiles(&ingesters, if ingesters.len() > MAX_UNFOLDED { 3 } else { MAX_UNFOLDED }));
    }
    others.retain(|pod| {
        let group = &simulation.world.options.groups[pod.group as usize].name;
        is_named(pod) || selectors.iter().any(|it| it.strip_prefix("group:").unwrap_or(it) == group)
    });
    tiles.extend(to_tiles(&others, 3));
    PodStrip { tiles, bars: list_bars(simulation) }
}

/// The pods, zones and groups that an action names.
fn selectors(action: &RunAction) -> Vec<&str> {
    match action {
        RunAction::Command(
            Command::Kill { pod, .. }
            | Command::Terminate { pod }
            | Command::Start { pod, .. }
            | Command::Pause { pod }
            | Command::Resume { pod }
            | Command::Disk { pod, .. }
            | Command::Forget { id: pod, .. }
            | Command::Rollout { group: pod }
            | Command::Scale { group: pod, .. },
        )
        | RunAction::Change(Change::LoseDisk { pod } | Change::Slow { pod, .. } | Change::Flush { pod }) => {
            vec![pod]
        }
        RunAction::Command(Command::Cut { from, to }) => vec![from, to],
        RunAction::Command(Command::Partition { parts }) => {
            parts.iter().skip(1).flatten().map(String::as_str).collect()
        }
        _ => Vec::new(),
    }
}

fn list_bars(simulation: &Simulation) -> Vec<Bar> {
    let steps = run_steps(simulation);
    let touches = |test: fn(&RunAction) -> bool| steps.iter().any(|step| test(&step.action));
    let mut bars = Vec::new();
    let mut add = |text: String, is_fault| bars.push(Bar { text, is_fault });

    if touches(|action| matches!(action, RunAction::Change(Change::ObjectStore { .. }))) {
        match object_store_fault(simulation) {
            Some(ObjectStoreFault::Everything) => add("Object store is down".into(), true),
            Some(ObjectStoreFault::Writes) => add("Object store refuses writes".into(), true),
            _ => add("Object store works".into(), false),
        }
    }
    if touches(|action| matches!(action, RunAction::Command(Command::Store { .. }))) {
        let name = if simulation.world.options.store == StoreKind::Etcd { "etcd" } else { "Consul" };
        let is_down = simulation.world.is_store_down();
        add(format!("{name} {}", if is_down { "is down" } else { "works" }), is_down);
    }
    if touches(|action| matches!(action, RunAction::Command(Command::Cut { .. } | Command::Partition { .. })))
    {
        let network = &simulation.world.network;
        let is_cut = network.is_partitioned() || network.cuts().next().is_some();
        add(if is_cut { "The network is cut" } else { "The network works" }.into(), is_cut);
    }

    let past = steps.iter().filter(|step| step.instant() <= simulation.now());
    let lost_disks = past.filter_map(|step| match &step.action {
        RunAction::Change(Change::LoseDisk { pod }) => Some(pod.replace(':', " ")),
        _ => None,
    });
    let mut lost_disks: Vec<_> = lost_disks.collect();
    lost_disks.dedup();
    if !lost_disks.is_empty() {
        add(format!("Disk lost: {}", format_short_list(&lost_disks, 2)), true);
    }
    bars
}
