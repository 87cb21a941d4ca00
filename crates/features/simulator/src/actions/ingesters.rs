//! What the toolbar does to all ingesters at once: it changes their number, and upgrades them.

use ringside_change::cluster::Cluster;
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

pub fn upgrade(simulation: &Simulation) -> Vec<Command> {
    Cluster::of_run(simulation).restart_commands()
}

#[cfg(test)]
mod tests {
    use ringside_change::release::{to_cluster, to_run};
    use ringside_cluster::facts::{ClusterFacts, InstallMethod};
    use ringside_cluster::shape::Strategy;

    use super::*;
    use crate::share::RunLink;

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
    fn a_link_keeps_the_update_strategy_of_the_described_cluster() {
        let compose = ClusterShape { platform: InstallMethod::Compose, ..ClusterShape::new(3, 1) };
        let lone = "ingesters=3&distributor=1&querier=1&querier_surge=on&query_frontend=1".to_owned();
        let lone = ClusterShape::settle(&ClusterFacts::try_from(lone).unwrap());
        let shapes =
            Strategy::ALL.map(|strategy| ClusterShape { strategy, ..ClusterShape::replicated(12, 3, 3) });

        for shape in shapes.into_iter().chain([compose, lone]) {
            let link = RunLink::new(to_run(shape)).to_query_string().unwrap();
            let opened = RunLink::from_query_string(&link).unwrap().unwrap().scenario;

            assert_eq!(upgrade(&opened.start().unwrap()), to_cluster(shape).restart_commands());
        }
    }
}
