//! A run at one instant, as the cards of its ingesters and of whatever its steps touch.

use std::sync::Arc;

use ringside_draw::pods::picture::{PodCard, Tile};
use ringside_draw::pods::setback::{CardNote, Setback};
use ringside_draw::pods::strip::{LoneEntry, PodStrip};
use ringside_draw::pods::unit::Unit;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::{Command, Pod, Simulation};

use super::bars::list_bars;
use super::entries::Entries;
use super::setbacks::find_note;
use super::workloads::{CardMaker, MAX_ZONES, pod_colours};
use crate::run::branch::Branch;

/// A larger cluster, or a larger zone, only shows the pods that matter.
const MAX_UNFOLDED: usize = 6;
const MAX_UNFOLDED_IN_ZONE: usize = 3;
/// Of the pods that no action names, this many get a card for what it has to say.
const MAX_NOTEWORTHY: usize = 3;

/// For a step from `start` to the cursor. `worst` is the worst moment of a failure that began and ended in it.
pub(crate) fn make_strip(run: &Branch, start: Instant, worst: Option<Instant>) -> PodStrip {
    let simulation = run.simulation();
    let entries = &Entries::of_majority(simulation);
    let maker = CardMaker {
        simulation,
        record: Some(run.record()),
        colours: &pod_colours(simulation),
        requests: &[],
        entries,
        selected: None,
        holders: &[],
    };
    let earlier = worst.map(|at| run.simulation_at(at)).map(|then| (Entries::of_majority(&then), then));
    let earlier = earlier.as_ref().map(|(entries, simulation)| CardMaker { simulation, entries, ..maker });

    let lone_entries = find_lone_entries(entries, simulation);
    let has_low_card = |pod: &&Pod| is_removed(pod, simulation) && entries.state(&pod.name).is_some();
    let pods: Vec<_> = simulation.pods.iter().filter(|pod| !has_low_card(pod)).collect();
    let notes: Vec<_> = pods.iter().filter_map(|pod| find_note(pod, &maker, earlier.as_ref())).collect();

    // Later steps count too, so that all pictures of a story have the same parts.
    let selectors: Vec<_> = simulation.steps().iter().flat_map(|step| selectors(&step.command)).collect();
    let is_named = |pod: &Pod| selectors.contains(&&*pod.name);
    let noteworthy = find_noteworthy(&notes, simulation, &is_named);

    PodStrip {
        tiles: arrange(&pods, &maker, &selectors, &|pod| is_named(pod) || noteworthy.contains(&pod.index)),
        notes,
        lone_entries,
        bars: list_bars(simulation, start),
        unit: Unit::of(simulation),
    }
}

/// One pod stands for all of its zone that say the same.
fn find_noteworthy(notes: &[CardNote], simulation: &Simulation, is_named: &dyn Fn(&Pod) -> bool) -> Vec<u32> {
    let mut said = Vec::new();
    let mut pods = Vec::new();
    for note in notes.iter().filter(|note| note.setback != Setback::NearlyReady) {
        let pod = &simulation.pods[note.pod as usize];
        let remark = (pod.zone_number, note.setback);
        if pods.len() < MAX_NOTEWORTHY && !pod.foreign && !is_named(pod) && !said.contains(&remark) {
            said.push(remark);
            pods.push(pod.index);
        }
    }
    pods
}

fn is_removed(pod: &Pod, simulation: &Simulation) -> bool {
    !pod.is_up() && simulation.is_scaled_down(pod)
}

fn find_lone_entries(entries: &Entries, simulation: &Simulation) -> Vec<LoneEntry> {
    let lone = entries.0.iter().filter_map(|(name, state)| {
        let is_foreign = match simulation.pod(name) {
            Some(pod) if !pod.foreign && !is_removed(pod, simulation) => return None,
            pod => pod.is_some_and(|pod| pod.foreign),
        };
        Some(LoneEntry { name: Arc::clone(name), state: *state, is_foreign })
    });
    lone.collect()
}

/// A pod that `is_named` always has a card of its own.
fn arrange(
    pods: &[&Pod],
    maker: &CardMaker<'_>,
    selectors: &[&str],
    is_named: &dyn Fn(&Pod) -> bool,
) -> Vec<Tile> {
    let simulation = maker.simulation;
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

    let (ingesters, mut others): (Vec<_>, Vec<_>) = pods.iter().copied().partition(|pod| pod.is_ingester());
    let mut zones: Vec<_> = ingesters.iter().map(|pod| pod.zone_number).collect();
    zones.sort_unstable();
    zones.dedup();
    let mut tiles = Vec::new();
    // A zone of one pod is that pod's card, which says more.
    if (2..=MAX_ZONES).contains(&zones.len()) && zones.len() < ingesters.len() {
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
    tiles
}

/// The pods, zones and groups that an action names.
fn selectors(action: &Command) -> Vec<&str> {
    match action {
        Command::Start { pod, rename: Some(name), .. } => vec![pod, name],
        Command::Kill { pod, .. }
        | Command::Terminate { pod }
        | Command::Start { pod, .. }
        | Command::Pause { pod }
        | Command::Resume { pod }
        | Command::Disk { pod, .. }
        | Command::BlockPort { pod, .. }
        | Command::Clock { pod, .. }
        | Command::Forget { id: pod, .. }
        | Command::Rollout { group: pod }
        | Command::Scale { group: pod, .. }
        | Command::LoseDisk { pod }
        | Command::Slow { pod, .. }
        | Command::Flush { pod } => {
            vec![pod]
        }
        Command::Cut { from, to } => vec![from, to],
        Command::Partition { parts } => parts.iter().skip(1).flatten().map(String::as_str).collect(),
        _ => Vec::new(),
    }
}
