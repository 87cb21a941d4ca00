//! Finds the separate parts of a cluster: its network may be cut, or its processes never found each other. Then there
//! is no one ring, and each part believes in its own.

use super::snapshot::RingCopy;
use crate::base::sort;
use crate::sim::{Pod, Simulation};

/// Processes that believe in the same ring.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Part {
    /// One of them, whose view represents all; `None` if there is only one part, which shows the true state.
    pub observer: Option<u32>,
    /// All of them, ascending.
    pub pods: Vec<u32>,
}

/// The parts of a cluster, in the order of their first pods.
pub fn parts(simulation: &Simulation) -> Vec<Part> {
    let network = &simulation.world.network;
    let running = simulation.pods.iter().filter(|pod| pod.is_up() && !pod.foreign);
    let mut parts = match network.is_partitioned() {
        true => {
            let parts = linked(running.collect(), |one, other| network.is_same_part(one.index, other.index));
            Vec::from_iter(parts.iter().map(|part| Vec::from_iter(part.iter().map(|pod| pod.index))))
        }
        false => {
            let settings = &simulation.world.options.lifecycler;
            let patience = (settings.heartbeat_timeout.0 + settings.heartbeat_period.0).as_secs() as i64;
            rings(&Vec::from_iter(running.filter_map(|pod| Some((pod, copy(pod)?)))), patience)
        }
    };
    parts.iter_mut().for_each(|pods| pods.sort_unstable());
    sort::by(&mut parts, Ord::cmp);
    match parts.len() {
        0 | 1 => vec![Part { observer: None, pods: parts.pop().unwrap_or_default() }],
        _ => parts.into_iter().map(|pods| Part { observer: pods.first().copied(), pods }).collect(),
    }
}

/// A process's copy of the ring. A process whose copy is still empty is not in a ring yet.
fn copy(pod: &Pod) -> Option<RingCopy<'_>> {
    pod.process.as_deref().and_then(RingCopy::of).filter(|copy| !copy.is_empty())
}

/// Groups running processes by the ring that they believe in. After a split, each side still lists the other, but no
/// longer hears its heartbeats: an entry that is so many seconds behind holds nothing together.
fn rings(running: &[(&Pod, RingCopy<'_>)], patience: i64) -> Vec<Vec<u32>> {
    // When all ingesters are gone, distributors and queriers still have a ring, but no running process is in it.
    let names_a_process = |copy: &RingCopy<'_>| running.iter().any(|(pod, _)| copy.has(&pod.name));
    let (living, orphaned) = running.iter().partition::<Vec<_>, _>(|(_, copy)| names_a_process(copy));
    let hears = |copy: &RingCopy<'_>, pod: &Pod, own: &RingCopy<'_>| {
        let is_recent = |heard: i64| own.heartbeat(&pod.name).is_none_or(|sent| sent - heard <= patience);
        copy.heartbeat(&pod.name).is_some_and(is_recent)
    };
    let mut parts =
        linked(living, |(one, known), (other, copy)| hears(known, other, copy) || hears(copy, one, known));
    for one in orphaned {
        let knows_it = |known: &RingCopy<'_>| known.ids().into_iter().any(|id| one.1.has(id));
        match parts.iter_mut().find(|part| part.iter().any(|(_, known)| knows_it(known))) {
            Some(part) => part.push(one),
            None => parts.push(vec![one]),
        }
    }
    Vec::from_iter(parts.iter().map(|part| Vec::from_iter(part.iter().map(|(pod, _)| pod.index))))
}

/// Groups the items that are linked, directly or through others.
fn linked<T>(mut left: Vec<T>, is_linked: impl Fn(&T, &T) -> bool) -> Vec<Vec<T>> {
    let mut groups = Vec::new();
    // Each round removes at least one from `left`, even if it isn't linked to itself.
    while let Some(first) = left.pop() {
        let mut group = vec![first];
        let mut place = 0;
        while place < group.len() {
            let (found, others) =
                left.into_iter().partition::<Vec<_>, _>(|one| is_linked(&group[place], one));
            group.extend(found);
            left = others;
            place += 1;
        }
        groups.push(group);
    }
    groups
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::time::Instant;
    use crate::sim::Command;
    use crate::sim::experiment::catalog;

    fn parts_of(scenario: &str, seconds: u64) -> Vec<Vec<u32>> {
        let mut simulation = Simulation::of(&catalog::find(scenario).unwrap()).unwrap();
        simulation.run_until(Instant::from_nanos(seconds * 1_000_000_000));
        parts(&simulation).into_iter().map(|part| part.pods).collect()
    }

    #[test]
    fn processes_that_never_found_each_other_are_a_part_each_until_they_do() {
        assert_eq!(parts_of("all-at-once-late-dns", 20), [[0], [1], [2]]);
        assert_eq!(parts_of("all-at-once-late-dns", 180), [[0, 1, 2]]);
        assert_eq!(
            parts_of("port-7946-blocked", 150),
            [[0], [1], [2]],
            "the port is open again, but no pod tries to join"
        );
        assert_eq!(parts_of("port-7946-blocked", 330), [[0, 1, 2]]);
    }

    #[test]
    fn after_a_split_there_are_two_rings_until_a_process_joins_again() {
        assert_eq!(parts_of("split-that-stays", 360), [[0, 1, 2], [3, 4, 5]]);
        assert_eq!(parts_of("split-and-rejoin", 360), [[0, 1, 2, 3, 4, 5]]);
    }

    #[test]
    fn processes_that_outlive_all_ingesters_are_one_part_with_their_ring() {
        for scenario in ["second-ghost", "healthy-30-3-zones"] {
            let mut simulation = Simulation::of(&catalog::find(scenario).unwrap()).unwrap();
            simulation.run_until(Instant::from_nanos(50_000_000_000));
            let is_ingester = |name: &str| name.contains("ingester");
            let names = Vec::from_iter(simulation.pods.iter().map(|pod| pod.name.to_string()));
            for pod in names.iter().filter(|name| is_ingester(name)) {
                simulation.apply(Command::Kill { pod: pod.clone(), dark: false }).unwrap();
            }
            let left =
                Vec::from_iter((0_u32..).zip(&names).filter(|(_, name)| !is_ingester(name)).map(|one| one.0));
            assert!(!left.is_empty(), "{scenario} has other processes");
            for seconds in [51, 61, 130] {
                simulation.run_until(Instant::from_nanos(seconds * 1_000_000_000));
                let part = Part { observer: None, pods: left.clone() };
                assert_eq!(parts(&simulation), [part], "{scenario} after {seconds} s");
            }
        }
    }

    #[test]
    fn a_healthy_cluster_a_dead_ingester_and_a_central_store_are_one_part() {
        for (scenario, seconds) in
            [("healthy-30-3-zones", 60), ("second-ghost", 250), ("consul-outage", 60), ("scale-3-to-6", 91)]
        {
            assert_eq!(parts_of(scenario, seconds).len(), 1, "{scenario}");
        }
    }
}
