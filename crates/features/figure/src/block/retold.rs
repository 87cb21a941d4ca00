//! Tells what a user did in Simulate as the steps of a story.

use std::collections::BTreeMap;

use ringside_draw::pods::unit::Unit;
use ringside_engine::base::text::plural;
use ringside_engine::sim::{Command, Scenario};
use ringside_simulator::story::phrases::command_label;

use super::draft::MAX_STEPS;

/// An action, and the second in which the user took it.
pub(super) type Deed<'a> = (u64, &'a Command);

pub(super) struct ToldStep<'a> {
    pub(super) caption: String,
    pub(super) deeds: Vec<Deed<'a>>,
}

/// A step for each second in which the user did something. One is left free, for the healthy cluster.
pub(super) fn divide_into_steps<'a>(deeds: &[Deed<'a>], spec: &Scenario) -> Vec<ToldStep<'a>> {
    let groups = spec.options.groups.iter().filter(|group| !group.foreign && group.target.has_ingester());
    let mut sizes: BTreeMap<_, _> = groups.map(|group| (&*group.name, group.count)).collect();
    let mut steps = Vec::new();
    for deeds in deeds.chunk_by(|one, next| one.0 == next.0) {
        for (_, action) in deeds {
            if let Command::Scale { group, count } = action {
                sizes.entry(group).and_modify(|size| *size = *count);
            }
        }
        steps.push(ToldStep { caption: write_caption(deeds, &sizes), deeds: deeds.to_vec() });
    }

    while steps.len() >= MAX_STEPS {
        let gap = |index: &usize| steps[*index].deeds[0].0 - steps[index - 1].deeds[0].0;
        let later = (1..steps.len()).min_by_key(gap).unwrap_or(1);
        let ToldStep { caption, deeds } = steps.remove(later);
        steps[later - 1].caption += &format!(" {caption}");
        steps[later - 1].deeds.extend(deeds);
    }
    steps
}

/// `sizes` has the groups of ingesters, after these deeds.
fn write_caption(deeds: &[Deed<'_>], sizes: &BTreeMap<&str, usize>) -> String {
    // The button Heal sends a command for each fault.
    if deeds.len() > 1 && deeds.iter().all(|(_, action)| is_repair(action)) {
        return "You heal every fault.".to_owned();
    }

    let mut sentences: Vec<_> = deeds.iter().map(|(_, action)| describe(action, sizes)).collect();
    sentences.dedup();
    sentences.join(" ")
}

const fn is_repair(action: &Command) -> bool {
    match action {
        Command::Heal {}
        | Command::Start { .. }
        | Command::Resume { .. }
        | Command::Disk { .. }
        | Command::Dns { .. }
        | Command::Store { .. }
        | Command::Slow { .. }
        | Command::ObjectStore { .. }
        | Command::Gateway { .. } => !action.is_harmful(),
        _ => false,
    }
}

fn describe(action: &Command, sizes: &BTreeMap<&str, usize>) -> String {
    let name = |selector: &str| selector.replace("zone:zone", "zone").replace(':', " ");
    match action {
        Command::Rollout { .. } | Command::OperatorRollout { .. } => "You upgrade Loki.".to_owned(),
        Command::Scale { group, .. } if sizes.contains_key(&**group) => {
            format!("You scale to {}.", plural(sizes.values().sum::<usize>() as u64, "ingester"))
        }
        Command::Kill { pod, dark: false } => format!("You kill {}.", name(pod)),
        Command::Kill { pod, dark: true } => format!("You take {} down.", name(pod)),
        Command::Terminate { pod } => format!("You stop {}.", name(pod)),
        Command::Start { pod, .. } => format!("You start {}.", name(pod)),
        Command::Pause { pod } => format!("You pause {}.", name(pod)),
        Command::Resume { pod } => format!("You resume {}.", name(pod)),
        Command::Forget { id, .. } => format!("You forget {id}."),
        Command::Partition { .. } | Command::Cut { .. } => "You cut the network.".to_owned(),
        Command::Heal {} => "You heal the network.".to_owned(),
        _ => format!("Now {}.", command_label(action, Unit::Pod)),
    }
}
