//! Which ingesters a query really uses.
//!
//! Models loki pkg/querier/ingester_querier.go and dskit ring/replication_set.go: a querier asks all ingesters, and
//! keeps the first whose gRPC streams open, so it varies which ingester is left out.

use super::routes::Route;
use crate::dskit::ring::{query_quorum, query_spare_zones};

/// The choices that the successful queries of one querier have.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct QueryPlan {
    /// For each pod, the group with which it is used or left out: its zone with zone awareness, and otherwise
    /// itself. `None` if no query uses it.
    pub groups: Vec<Option<usize>>,
    /// How many of these groups each query leaves out.
    pub spare: usize,
}

impl QueryPlan {
    /// `None` if the queries fail.
    pub(super) fn new(route: &Route, pod_count: usize) -> Option<Self> {
        let members = &route.members;
        if members.iter().all(|member| member.tokens.is_empty()) {
            return None;
        }
        // A group is known by its first member.
        let group_of = |index: usize| {
            if !route.is_zone_aware {
                return index;
            }
            members.iter().position(|other| other.zone == members[index].zone).unwrap_or(index)
        };
        let member_groups: Vec<_> = (0..members.len()).map(group_of).collect();
        let mut is_failing = vec![false; members.len()];
        for (group, pod) in member_groups.iter().zip(&route.pods) {
            is_failing[*group] |= pod.is_none();
        }
        let allowance = if route.is_zone_aware {
            let zone_count = (0..members.len()).filter(|index| member_groups[*index] == *index).count();
            query_spare_zones(zone_count, route.replication_factor)
        } else {
            members.len().checked_sub(query_quorum(members.len(), route.replication_factor))?
        };
        let spare = allowance.checked_sub(is_failing.iter().filter(|is_failing| **is_failing).count())?;

        let mut groups = vec![None; pod_count];
        for (group, pod) in member_groups.into_iter().zip(&route.pods) {
            if let Some(pod) = pod
                && !is_failing[group]
            {
                groups[*pod as usize] = Some(group);
            }
        }
        Some(Self { groups, spare })
    }

    pub(super) fn may_use(&self, pod: u32) -> bool {
        self.groups[pod as usize].is_some()
    }

    /// Whether every query uses at least one of these pods.
    pub(super) fn always_uses_one_of(&self, pods: impl Iterator<Item = u32> + Clone) -> bool {
        let groups = pods.filter_map(|pod| self.groups[pod as usize]);
        let is_new =
            |(index, group): &(usize, usize)| !groups.clone().take(*index).any(|earlier| earlier == *group);
        groups.clone().enumerate().filter(is_new).nth(self.spare).is_some()
    }
}
