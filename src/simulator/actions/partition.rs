//! Builds the command that partitions the network.

use crate::sim::{Command, Pod, Simulation};

/// With at most this many pods, the command names the pods of all parts, which is easier to read.
const MAX_PODS_FULLY_LISTED: usize = 12;

/// A command that cuts `pods` off from all others. Existing partitions stay in place.
pub fn partition_command(simulation: &Simulation, pods: &[u32]) -> Command {
    let network = &simulation.world.network;
    let mut parts: Vec<Vec<&Pod>> = Vec::new();
    for pod in &simulation.pods {
        let is_moved = pods.contains(&pod.index);
        let belongs_to = |part: &&mut Vec<&Pod>| {
            part.first().is_some_and(|first| {
                pods.contains(&first.index) == is_moved && network.in_same_partition(first.index, pod.index)
            })
        };
        match parts.iter_mut().find(belongs_to) {
            Some(part) => part.push(pod),
            None => parts.push(vec![pod]),
        }
    }
    let names = |part: Vec<&Pod>| part.into_iter().map(|pod| pod.name.to_string()).collect::<Vec<_>>();
    let mut parts: Vec<_> = parts.into_iter().map(names).collect();
    if simulation.pods.len() > MAX_PODS_FULLY_LISTED {
        // Pods that aren't listed end up in the first part, so the largest part needs no names.
        let largest = (0..parts.len()).rev().max_by_key(|part| parts[*part].len()).unwrap_or(0);
        parts.swap(0, largest);
        parts[0].clear();
    }
    Command::Partition { parts }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::experiment::catalog;

    fn cluster(scenario: &str) -> Simulation {
        Simulation::from_scenario(&catalog::find(scenario).unwrap()).unwrap()
    }

    fn parts(command: Command) -> Vec<Vec<String>> {
        match command {
            Command::Partition { parts } => parts,
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn pods_that_are_cut_off_form_a_part_and_a_second_cut_keeps_the_first() {
        let mut simulation = cluster("healthy-3");
        let first = partition_command(&simulation, &[2]);
        assert_eq!(parts(first.clone()), [vec!["loki-0", "loki-1"], vec!["loki-2"]]);
        simulation.apply(first).unwrap();
        simulation.run_until(crate::base::time::Instant::from_nanos(1_000));
        assert_eq!(parts(partition_command(&simulation, &[0])), [["loki-0"], ["loki-1"], ["loki-2"]]);
    }

    #[test]
    fn in_a_large_cluster_only_the_smaller_part_is_named() {
        let simulation = cluster("healthy-30-3-zones");
        let majority: Vec<_> = (0..32).collect();
        let parts = parts(partition_command(&simulation, &majority));
        assert_eq!((parts[0].len(), parts[1].len()), (0, 3));
    }
}
