//! Parts of the network that do not hear each other.

use crate::sim::{Command, Pod, Simulation};

/// With at most this many pods, both parts are named, which is easier to read.
const NAMED: usize = 12;

/// Parts these pods from all others. Parts that there are already stay apart.
pub fn apart(simulation: &Simulation, pods: &[u32]) -> Command {
    let network = &simulation.world.network;
    let mut parts: Vec<Vec<&Pod>> = Vec::new();
    for pod in &simulation.pods {
        let is_moved = pods.contains(&pod.index);
        let same = |part: &&mut Vec<&Pod>| {
            part.first().is_some_and(|first| {
                pods.contains(&first.index) == is_moved && network.is_same_part(first.index, pod.index)
            })
        };
        match parts.iter_mut().find(same) {
            Some(part) => part.push(pod),
            None => parts.push(vec![pod]),
        }
    }
    let names = |part: Vec<&Pod>| Vec::from_iter(part.into_iter().map(|pod| pod.name.to_string()));
    let mut parts = Vec::from_iter(parts.into_iter().map(names));
    if simulation.pods.len() > NAMED {
        // Pods without a name here are in the first part, so the largest part needs no names.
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
        Simulation::of(&catalog::find(scenario).unwrap()).unwrap()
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
        let first = apart(&simulation, &[2]);
        assert_eq!(parts(first.clone()), [vec!["loki-0", "loki-1"], vec!["loki-2"]]);
        simulation.apply(first).unwrap();
        simulation.run_until(crate::base::time::Instant::from_nanos(1_000));
        assert_eq!(parts(apart(&simulation, &[0])), [["loki-0"], ["loki-1"], ["loki-2"]]);
    }

    #[test]
    fn in_a_large_cluster_only_the_smaller_part_is_named() {
        let simulation = cluster("healthy-30-3-zones");
        let most = Vec::from_iter(0..32);
        let parts = parts(apart(&simulation, &most));
        assert_eq!((parts[0].len(), parts[1].len()), (0, 3));
    }
}
