//! What the toolbar does to all ingesters at once: it changes their number, and upgrades them.

use ringside_change::release::to_cluster;
use ringside_change::upgrade::Upgrade;
use ringside_cluster::shape::ClusterShape;
use ringside_engine::sim::{Command, PodGroup, Simulation};

/// Each with its index. The chart gives every zone one of its own.
fn list_groups(simulation: &Simulation) -> impl Iterator<Item = (usize, &PodGroup)> {
    let groups = simulation.world.options.groups.iter().enumerate();
    groups.filter(|(_, group)| !group.foreign && group.target.has_ingester())
}

/// How many ingesters there should be, which includes those that are down.
pub fn count(simulation: &Simulation) -> usize {
    list_groups(simulation).map(|(index, _)| simulation.desired_count(index)).sum()
}

/// By how many their number changes at least, because the chart keeps its zones the same size.
pub fn step(simulation: &Simulation) -> usize {
    list_groups(simulation).count().max(1)
}

/// Rounds `wanted` up to a number that the groups can share equally.
pub fn scale_to(simulation: &Simulation, wanted: usize) -> Vec<Command> {
    let step = step(simulation);
    let each = wanted.div_ceil(step).clamp(1, (ClusterShape::MAX_INGESTERS / step).max(1));
    let changed = list_groups(simulation).filter(|(index, _)| simulation.desired_count(*index) != each);
    changed.map(|(_, group)| Command::Scale { group: group.name.clone(), count: each }).collect()
}

/// A run doesn't know its update strategy, so `described` is the cluster from which it was made, if there is one.
pub fn upgrade(simulation: &Simulation, described: Option<ClusterShape>) -> Vec<Command> {
    if let Some(shape) = described {
        let Upgrade { from, to } = Upgrade::restart(to_cluster(shape));
        return from.rollouts_to(&to);
    }
    list_groups(simulation).map(|(_, group)| Command::Rollout { group: group.name.clone() }).collect()
}

#[cfg(test)]
mod tests {
    use ringside_change::release::to_run;
    use ringside_cluster::shape::Strategy;

    use super::*;

    #[test]
    fn zones_grow_together_and_never_become_empty() {
        let simulation = to_run(ClusterShape::replicated(6, 3, 3)).start().unwrap();
        let sizes = |wanted| {
            let to_size = |command| if let Command::Scale { count, .. } = command { count } else { 0 };
            scale_to(&simulation, wanted).into_iter().map(to_size).collect::<Vec<_>>()
        };

        assert_eq!((count(&simulation), step(&simulation)), (6, 3));
        assert_eq!([sizes(7), sizes(0), sizes(6)], [vec![3; 3], vec![1; 3], vec![]]);
    }

    #[test]
    fn an_upgrade_follows_the_strategy_of_the_described_cluster() {
        let shape =
            ClusterShape { strategy: Strategy::OPERATOR_DEFAULT, ..ClusterShape::replicated(6, 3, 3) };
        let simulation = to_run(shape).start().unwrap();

        assert!(matches!(upgrade(&simulation, Some(shape))[..], [Command::OperatorRollout { .. }]));
        assert_eq!(upgrade(&simulation, None).len(), 3);
    }
}
