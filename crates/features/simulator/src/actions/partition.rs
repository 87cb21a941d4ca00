//! Builds the command that partitions the network.

use ringside_engine::sim::{Command, Pod, Simulation};

/// Up to this cluster size, the command lists the pods of every partition, which is easier to read.
const MAX_PODS_FULLY_LISTED: usize = 12;

/// A command that cuts `pods` off from all others. Existing partitions stay in place.
pub fn partition_command(simulation: &Simulation, pods: &[u32]) -> Command {
    let network = &simulation.world.network;
    let mut partitions: Vec<Vec<&Pod>> = Vec::new();
    for pod in &simulation.pods {
        let is_cut_off = pods.contains(&pod.index);
        let belongs_to = |partition: &&mut Vec<&Pod>| {
            partition.first().is_some_and(|first| {
                pods.contains(&first.index) == is_cut_off && network.in_same_partition(first.index, pod.index)
            })
        };
        match partitions.iter_mut().find(belongs_to) {
            Some(partition) => partition.push(pod),
            None => partitions.push(vec![pod]),
        }
    }
    let pod_names =
        |partition: Vec<&Pod>| partition.into_iter().map(|pod| pod.name.to_string()).collect::<Vec<_>>();
    let mut partitions: Vec<_> = partitions.into_iter().map(pod_names).collect();
    if simulation.pods.len() > MAX_PODS_FULLY_LISTED {
        // Pods that aren't listed end up in the first partition, so the largest one needs no names.
        let largest_index =
            (0..partitions.len()).rev().max_by_key(|index| partitions[*index].len()).unwrap_or(0);
        partitions.swap(0, largest_index);
        partitions[0].clear();
    }
    Command::Partition { parts: partitions }
}

#[cfg(test)]
mod tests {
    use ringside_engine::sim::experiment::catalog;

    use super::*;

    fn new_simulation(scenario: &str) -> Simulation {
        catalog::find(scenario).unwrap().start().unwrap()
    }

    fn partitions_of(command: Command) -> Vec<Vec<String>> {
        match command {
            Command::Partition { parts: partitions } => partitions,
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn cut_off_pods_form_a_partition_and_existing_partitions_are_kept() {
        let mut simulation = new_simulation("healthy-3");
        let first_cut = partition_command(&simulation, &[2]);
        assert_eq!(partitions_of(first_cut.clone()), [vec!["loki-0", "loki-1"], vec!["loki-2"]]);
        simulation.apply(first_cut).unwrap();
        simulation.run_until(ringside_engine::base::time::Instant::from_nanos(1_000));
        assert_eq!(partitions_of(partition_command(&simulation, &[0])), [["loki-0"], ["loki-1"], ["loki-2"]]);
    }

    #[test]
    fn only_the_smaller_partition_is_listed_in_a_large_cluster() {
        let simulation = new_simulation("healthy-30-3-zones");
        let majority: Vec<_> = (0..32).collect();
        let partitions = partitions_of(partition_command(&simulation, &majority));
        assert_eq!((partitions[0].len(), partitions[1].len()), (0, 3));
    }
}
