//! Finds the pods that share a ring. Unlike islands, these groups come from member lists, so they include pods
//! that only gossip or whose ring is still empty.

use ringside_engine::base::sort;
use ringside_engine::dskit::memberlist::Memberlist;
use ringside_engine::sim::{Pod, Simulation, StoreKind};

/// Reading every member list takes quadratic time. Above this many pods, a list is only read if no other has led
/// to its pod.
const MAX_LISTS_READ: usize = 64;

#[derive(Default)]
pub(super) struct SharingGroup<'s> {
    pub(super) pods: Vec<&'s Pod>,
    /// Without the pods that only keep their place, such as dead ones.
    pub(super) member_count: usize,
}

pub(super) fn find_groups(simulation: &Simulation) -> Vec<SharingGroup<'_>> {
    let store = simulation.world.options.store;
    let is_on_same_side = |a: &Pod, b: &Pod| simulation.world.network.in_same_partition(a.index, b.index);
    let is_member = |pod: &&Pod| match store {
        StoreKind::Memberlist => member_list(pod).is_some(),
        _ => pod.is_up() && !pod.foreign,
    };
    let is_linked = |a: &Pod, b: &Pod| match store {
        StoreKind::Memberlist => is_on_same_side(a, b) && lists(a, b) && lists(b, a),
        StoreKind::Consul | StoreKind::Etcd => is_on_same_side(a, b),
        StoreKind::Inmemory => false,
    };
    let existing = simulation.pods.iter().filter(|pod| pod.is_up() || !simulation.is_scaled_down(pod));
    let (members, others): (Vec<_>, Vec<_>) = existing.partition(is_member);

    // Each member is labelled with the position of its group's first member.
    let mut labels: Vec<_> = (0..members.len()).collect();
    for (position, member) in members.iter().enumerate() {
        if members.len() > MAX_LISTS_READ && labels[position] != position {
            continue;
        }
        let mut is_joined = vec![false; members.len()];
        is_joined[labels[position]] = true;
        for (other, label) in members.iter().zip(&labels) {
            is_joined[*label] = is_joined[*label] || is_linked(member, other);
        }
        let first = is_joined.iter().position(|is_joined| *is_joined).unwrap_or(position);
        labels.iter_mut().filter(|label| is_joined[**label]).for_each(|label| *label = first);
    }
    let mut groups: Vec<_> = members.iter().map(|_| SharingGroup::default()).collect();
    for (member, label) in members.into_iter().zip(labels) {
        groups[label].pods.push(member);
        groups[label].member_count += 1;
    }
    groups.iter_mut().for_each(|group| group.pods.retain(|pod| !pod.foreign));
    groups.retain(|group| !group.pods.is_empty());
    sort::by_key(&mut groups, |group| usize::MAX - group.member_count);

    for pod in others.into_iter().filter(|pod| !pod.foreign) {
        match groups.iter_mut().find(|group| is_on_same_side(group.pods[0], pod)) {
            Some(group) => group.pods.push(pod),
            None => groups.push(SharingGroup { pods: vec![pod], member_count: 0 }),
        }
    }
    groups.iter_mut().for_each(|group| sort::by_key(&mut group.pods, |pod| pod.index));
    groups
}

/// A pod that is paused or has left drops out of the others' lists, but that is no split.
fn member_list(pod: &Pod) -> Option<&Memberlist> {
    let list = pod.process.as_deref()?.swim.as_ref()?;
    (!pod.paused && !list.member(list.name())?.dead_or_left()).then_some(list)
}

fn lists(pod: &Pod, other: &Pod) -> bool {
    let member = member_list(pod).zip(member_list(other)).and_then(|(own, other)| own.member(other.name()));
    member.is_some_and(|member| !member.dead_or_left())
}
