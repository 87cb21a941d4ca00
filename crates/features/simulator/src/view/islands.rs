//! Finds the islands of a cluster: groups of processes that each have their own ring, because the network is
//! partitioned, because they haven't heard from each other since it was, or because they never met.

use ringside_engine::base::sort;
use ringside_engine::sim::{Pod, Simulation};

use super::healing::Healing;
use super::snapshot::RingCopy;

/// A group of processes that share a ring.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Island {
    /// The pod whose view represents the island; `None` if there is only one island, which then shows the
    /// true state.
    pub observer: Option<u32>,
    /// The indices of the island's pods, in ascending order.
    pub pods: Vec<u32>,
}

impl Island {
    pub(super) fn contains(&self, pod: u32) -> bool {
        self.pods.binary_search(&pod).is_ok()
    }
}

/// The islands of a cluster, ordered by their first pods.
pub(crate) fn find_islands(simulation: &Simulation) -> Vec<Island> {
    let network = &simulation.world.network;
    let running = simulation.pods.iter().filter(|pod| pod.is_up() && !pod.foreign);
    let mut islands = if network.is_partitioned() {
        let groups = connected_groups(running.collect(), |a, b| network.in_same_partition(a.index, b.index));
        groups.iter().map(|group| group.iter().map(|pod| pod.index).collect::<Vec<_>>()).collect::<Vec<_>>()
    } else if let Some(healing) = Healing::find(simulation) {
        let side = |pod: &Pod| healing.sides[pod.index as usize];
        let mut sides: Vec<_> = running.clone().map(side).collect();
        sides.sort_unstable();
        sides.dedup();
        let pods_of = |sides: &Vec<usize>| {
            running.clone().filter(|pod| sides.contains(&side(pod))).map(|pod| pod.index).collect()
        };
        connected_groups(sides, |a, b| healing.have_met(*a, *b)).iter().map(pods_of).collect()
    } else {
        let settings = &simulation.world.options.lifecycler;
        let max_lag_secs = (settings.heartbeat_timeout.0 + settings.heartbeat_period.0).as_secs() as i64;
        group_by_ring(
            &running.filter_map(|pod| Some((pod, ring_copy(pod)?))).collect::<Vec<_>>(),
            max_lag_secs,
        )
    };
    islands.iter_mut().for_each(|pods| pods.sort_unstable());
    sort::by(&mut islands, Ord::cmp);
    match islands.len() {
        0 | 1 => vec![Island { observer: None, pods: islands.pop().unwrap_or_default() }],
        _ => islands.into_iter().map(|pods| Island { observer: pods.first().copied(), pods }).collect(),
    }
}

/// A process's copy of the ring; `None` while the copy is empty, because the process isn't in any ring yet.
fn ring_copy(pod: &Pod) -> Option<RingCopy<'_>> {
    pod.process.as_deref().and_then(RingCopy::from_process).filter(|copy| !copy.is_empty())
}

/// Groups running processes by the ring that they share. After a split, each side still lists the other but
/// gets none of its heartbeats, so an entry that lags by more than `max_lag_secs` doesn't connect two
/// processes.
fn group_by_ring(running: &[(&Pod, RingCopy<'_>)], max_lag_secs: i64) -> Vec<Vec<u32>> {
    // A process is orphaned if its ring lists no running process. That happens to distributors and queriers
    // when all ingesters are gone. Orphans are grouped afterwards, by the IDs in their rings.
    let lists_running_process = |copy: &RingCopy<'_>| running.iter().any(|(pod, _)| copy.contains(&pod.name));
    let (with_live_entries, orphaned) =
        running.iter().partition::<Vec<_>, _>(|(_, copy)| lists_running_process(copy));
    let has_recent_heartbeat = |copy: &RingCopy<'_>, pod: &Pod, own_copy: &RingCopy<'_>| {
        let is_recent = |received_timestamp: i64| {
            own_copy
                .heartbeat(&pod.name)
                .is_none_or(|sent_timestamp| sent_timestamp - received_timestamp <= max_lag_secs)
        };
        copy.heartbeat(&pod.name).is_some_and(is_recent)
    };
    let mut groups = connected_groups(with_live_entries, |(a, a_copy), (b, b_copy)| {
        has_recent_heartbeat(a_copy, b, b_copy) || has_recent_heartbeat(b_copy, a, a_copy)
    });
    for orphan in orphaned {
        let shares_an_id = |copy: &RingCopy<'_>| copy.ids().into_iter().any(|id| orphan.1.contains(id));
        match groups.iter_mut().find(|group| group.iter().any(|(_, copy)| shares_an_id(copy))) {
            Some(group) => group.push(orphan),
            None => groups.push(vec![orphan]),
        }
    }
    groups.iter().map(|group| group.iter().map(|(pod, _)| pod.index).collect::<Vec<_>>()).collect()
}

/// The connected components of the items in `remaining`, where `is_linked` defines the edges.
fn connected_groups<T>(mut remaining: Vec<T>, is_linked: impl Fn(&T, &T) -> bool) -> Vec<Vec<T>> {
    let mut groups = Vec::new();
    // Each round removes at least one item from `remaining`, even if that item isn't linked to itself.
    while let Some(first) = remaining.pop() {
        let mut group = vec![first];
        let mut index = 0;
        while index < group.len() {
            let (linked, others) =
                remaining.into_iter().partition::<Vec<_>, _>(|item| is_linked(&group[index], item));
            group.extend(linked);
            remaining = others;
            index += 1;
        }
        groups.push(group);
    }
    groups
}

#[cfg(test)]
mod tests {
    use ringside_engine::base::time::Instant;
    use ringside_engine::sim::Command;
    use ringside_engine::sim::experiment::catalog;

    use super::*;

    fn islands_at(scenario: &str, seconds: u64) -> Vec<Vec<u32>> {
        let mut simulation = catalog::find(scenario).unwrap().start().unwrap();
        simulation.run_until(Instant::from_nanos(seconds * 1_000_000_000));
        find_islands(&simulation).into_iter().map(|island| island.pods).collect()
    }

    #[test]
    fn processes_are_separate_islands_until_they_find_each_other() {
        assert_eq!(islands_at("all-at-once-late-dns", 20), [[0], [1], [2]]);
        assert_eq!(islands_at("all-at-once-late-dns", 180), [[0, 1, 2]]);
        assert_eq!(
            islands_at("port-7946-blocked", 150),
            [[0], [1], [2]],
            "the port is open again, but no pod tries to join"
        );
        assert_eq!(islands_at("port-7946-blocked", 330), [[0, 1, 2]]);
    }

    #[test]
    fn after_a_split_there_are_two_rings_until_a_process_joins_again() {
        assert_eq!(islands_at("split-that-stays", 360), [[0, 1, 2], [3, 4, 5]]);
        assert_eq!(islands_at("split-and-rejoin", 360), [[0, 1, 2, 3, 4, 5]]);
    }

    #[test]
    fn processes_that_outlive_all_ingesters_are_one_island() {
        for scenario in ["second-ghost", "healthy-30-3-zones"] {
            let mut simulation = catalog::find(scenario).unwrap().start().unwrap();
            simulation.run_until(Instant::from_nanos(50_000_000_000));
            let is_ingester = |name: &str| name.contains("ingester");
            let names: Vec<_> = simulation.pods.iter().map(|pod| pod.name.to_string()).collect();
            for pod in names.iter().filter(|name| is_ingester(name)) {
                simulation.apply(Command::Kill { pod: pod.clone(), dark: false }).unwrap();
            }
            let survivors: Vec<_> =
                (0_u32..).zip(&names).filter(|(_, name)| !is_ingester(name)).map(|pair| pair.0).collect();
            assert!(!survivors.is_empty(), "{scenario} has other processes");
            for seconds in [51, 61, 130] {
                simulation.run_until(Instant::from_nanos(seconds * 1_000_000_000));
                let island = Island { observer: None, pods: survivors.clone() };
                assert_eq!(find_islands(&simulation), [island], "{scenario} after {seconds} s");
            }
        }
    }

    #[test]
    fn a_healthy_cluster_a_dead_ingester_and_a_central_store_are_one_island() {
        for (scenario, seconds) in
            [("healthy-30-3-zones", 60), ("second-ghost", 250), ("consul-outage", 60), ("scale-3-to-6", 91)]
        {
            assert_eq!(islands_at(scenario, seconds).len(), 1, "{scenario}");
        }
    }
}
