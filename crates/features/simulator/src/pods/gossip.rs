//! A run at one instant, as data for the gossip picture.

use std::cmp::Reverse;
use std::sync::Arc;
use std::time::Duration;

use ringside_draw::gossip::{GossipPicture, ListEntry, MAX_MEMBERS, Member, MemberGroup, RingList};
use ringside_draw::palette::Role;
use ringside_draw::pods::unit::Unit;
use ringside_draw::table::natural_cmp;
use ringside_engine::base::sort;
use ringside_engine::base::text::common_prefix;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::DisplayedState;
use ringside_engine::sim::{Pod, Simulation, Target};

use super::entries::{Entries, for_each_entry};
use super::workloads::{colour_of, merge_entries, name_workload, pod_colours};
use crate::view::islands::find_islands;

/// The pod `featured` is drawn however many there are.
pub fn make_gossip_picture(simulation: &Simulation, featured: Option<u32>) -> GossipPicture {
    let colours = &pod_colours(simulation);
    let lists = list_rings(simulation);
    let main_pod = lists.first().and_then(|list| simulation.pod(&list.pod));
    let is_cut_off = |pod: &Pod| {
        main_pod.is_some_and(|main| !simulation.world.network.in_same_partition(main.index, pod.index))
    };
    let is_troubled = |pod: &Pod| {
        let mut entries = lists.iter().flat_map(|list| &list.entries);
        !pod.is_up()
            || is_cut_off(pod)
            || entries.any(|entry| entry.name == pod.name && entry.state != DisplayedState::ACTIVE)
    };

    let workloads = list_workloads(simulation);
    let shown = choose_pods(&workloads, &|pod| (Some(pod.index) != featured, !is_troubled(pod)));
    let to_group = |pods: &Vec<&Pod>| {
        let prefix = common_prefix(pods.iter().map(|pod| &*pod.name));
        let to_member = |pod: &&Pod| {
            let entries = Entries::of(pod, simulation).unwrap_or_default();
            Member {
                pod: pod.index,
                label: pod.name[prefix.len()..].replace('-', ""),
                colour: pod.is_ingester().then_some(colours[pod.index as usize]),
                is_running: pod.is_up(),
                is_changing: entries.state(&pod.name) != Some(DisplayedState::ACTIVE),
                is_cut_off: is_cut_off(pod),
                rim: merge_entries(&entries, colours, simulation),
            }
        };
        let members: Vec<_> = pods.iter().filter(|pod| shown.contains(&pod.index)).map(to_member).collect();
        MemberGroup {
            name: name_workload(pods, simulation).to_owned(),
            omitted_count: pods.len() - members.len(),
            members,
        }
    };
    GossipPicture { unit: Unit::of(simulation), groups: workloads.iter().map(to_group).collect(), lists }
}

/// The ingesters come first.
fn list_workloads(simulation: &Simulation) -> Vec<Vec<&Pod>> {
    let exists = |pod: &&Pod| !pod.foreign && (pod.is_up() || !simulation.is_scaled_down(pod));
    let pods_of =
        |target| simulation.pods.iter().filter(exists).filter(|pod| pod.target == target).collect::<Vec<_>>();
    let mut workloads: Vec<_> =
        Target::ALL.into_iter().map(pods_of).filter(|pods| !pods.is_empty()).collect();
    sort::by_key(&mut workloads, |pods| !pods[0].is_ingester());
    workloads
}

/// Each workload gets one pod. Then come those with a lower `rank`, and among equals the workloads take turns.
fn choose_pods(workloads: &[Vec<&Pod>], rank: &dyn Fn(&Pod) -> (bool, bool)) -> Vec<u32> {
    let mut queue = Vec::new();
    for pods in workloads {
        let mut ranked: Vec<_> = pods.iter().map(|pod| (rank(pod), pod.index)).collect();
        ranked.sort_unstable();
        queue.extend(ranked.into_iter().enumerate().map(|(turn, (rank, pod))| (turn > 0, rank, turn, pod)));
    }
    sort::by(&mut queue, Ord::cmp);
    queue.into_iter().take(MAX_MEMBERS).map(|(.., pod)| pod).collect()
}

/// The `/ring` page of one pod in each separate ring, beginning with the ring that most pods share.
pub fn list_rings(simulation: &Simulation) -> Vec<RingList> {
    let colours = &pod_colours(simulation);
    let mut islands = find_islands(simulation);
    sort::by_key(&mut islands, |island| Reverse(island.pods.len()));
    let read_island = |pods: &[u32]| {
        let responding =
            pods.iter().map(|pod| &simulation.pods[*pod as usize]).filter(|pod| pod.is_responsive());
        let mut ingesters_first = responding.clone().filter(|pod| pod.is_ingester()).chain(responding);
        ingesters_first.find_map(|pod| read_page(pod, colours, simulation))
    };
    match &islands[..] {
        // A pod whose ring is still empty belongs to no island.
        [island] if island.pods.is_empty() => {
            let own = simulation.pods.iter().filter(|pod| !pod.foreign).map(|pod| pod.index);
            if let Some(list) = read_island(&own.collect::<Vec<_>>()) { vec![list] } else { Vec::new() }
        }
        _ => islands.iter().filter_map(|island| read_island(&island.pods)).collect(),
    }
}

/// What one pod lists. `None` if it has no copy of the ring.
pub fn list_own_ring(pod: &Pod, simulation: &Simulation) -> Option<RingList> {
    read_page(pod, &pod_colours(simulation), simulation)
}

fn read_page(pod: &Pod, colours: &[Role], simulation: &Simulation) -> Option<RingList> {
    let now = pod.process.as_deref()?.wall_time(&simulation.world);
    let mut entries = Vec::new();
    for_each_entry(pod, simulation, |id, state, heartbeat| {
        entries.push(ListEntry {
            name: Arc::clone(id),
            colour: colour_of(id, colours, simulation),
            state,
            heartbeat_age: now.since(WallTime::from_unix_secs(heartbeat)).unwrap_or(Duration::ZERO),
        });
    })?;
    sort::by(&mut entries, |one, other| natural_cmp(&one.name, &other.name));
    Some(RingList { pod: Arc::clone(&pod.name), entries })
}
