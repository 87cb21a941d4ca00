//! Detects a split cluster: running processes that don't gossip with each other, so that each side has its
//! own ring.

use crate::cluster::access::failure::host_of;
use crate::doctor::rings::Readiness;
use crate::doctor::rings::facts::instances::{InstanceEvidence, max_heartbeat_age};
use crate::doctor::rings::facts::overview::ClusterEvidence;
use crate::doctor::rings::facts::process_outcome;
use crate::doctor::rings::facts::view::{ProcessView, machine_ip};
use crate::doctor::rings::problem::{Problem, SplitCause};
use crate::dskit::ring::DisplayedState;
use crate::loki::service::Availability;

/// For this many seconds after an ingester registers, the other processes may not know it yet.
pub(crate) const PROPAGATION_SECS: i64 = 60;

impl ClusterEvidence<'_> {
    /// The sides of a split cluster, largest first. A cluster that isn't split has one side.
    pub(crate) fn split_sides(&self) -> Vec<Vec<&ProcessView<'_>>> {
        let mut sides = Vec::<Vec<&ProcessView<'_>>>::new();
        // New processes are assigned last: the others may not know them yet, and they must not merge two
        // sides that have lost each other.
        let is_established = |view: &&ProcessView<'_>| match view.process.readiness {
            Some(Readiness::Ready) => true,
            Some(Readiness::Starting) => false,
            _ => !registered_recently(view),
        };
        let (established_views, new_views) = self.views.iter().partition::<Vec<_>, _>(is_established);
        for view in established_views.iter().chain(&new_views).copied() {
            let is_connected = |side: &Vec<&ProcessView<'_>>| {
                side.iter()
                    .any(|other| self.receives_gossip(view, other) && self.receives_gossip(other, view))
            };
            let (mut connected, disconnected) = sides.into_iter().partition::<Vec<_>, _>(is_connected);
            sides = disconnected;
            if !is_established(&view) {
                connected.sort_by_key(|side| !side.iter().any(|other| rings_overlap(view, other)));
                sides.extend(connected.split_off(connected.len().min(1)));
            }
            sides.push(connected.into_iter().flatten().chain([view]).collect());
        }
        sides.sort_by_key(|side| std::cmp::Reverse(side.len()));
        sides
    }

    /// Whether gossip from `other` reaches `view`, according to their responses.
    fn receives_gossip(&self, view: &ProcessView<'_>, other: &ProcessView<'_>) -> bool {
        let max_age_secs = max_heartbeat_age(self.assumptions).as_secs() as i64;
        // A process that is starting or was paused hasn't received recent gossip yet, but will catch up
        // shortly.
        let is_starting = view.process.readiness == Some(Readiness::Starting);
        let is_up_to_date = !is_starting
            && view
                .own_id
                .as_ref()
                .is_none_or(|own_id| view.heartbeat_age(own_id).is_none_or(|age| age <= max_age_secs));
        let are_ready =
            [view, other].iter().all(|side_view| side_view.process.readiness == Some(Readiness::Ready));
        let Some(id) = other.own_id.as_ref().filter(|_| is_up_to_date) else {
            return view.own_id.is_some() || other.own_id.is_some() || rings_overlap(view, other);
        };
        // An instance that isn't ACTIVE in its own ring is joining or leaving.
        let Some(own_entry) = other.page.desc.ingesters.get(id) else { return true };
        let is_established = other.page.shown_state(id) == DisplayedState::ACTIVE
            && (are_ready || !registered_recently(other));
        match view.page.desc.ingesters.get(id) {
            _ if !is_established => true,
            None => false,
            Some(_) if are_ready && let Some(is_disconnected) = is_cut_off(view, other) => !is_disconnected,
            // Allow for responses that were fetched at different times, or for clock skew, but not for both.
            Some(received_entry) => {
                own_entry.timestamp - received_entry.timestamp <= max_age_secs
                    || view.heartbeat_age(id).is_some_and(|age| age <= max_age_secs)
            }
        }
    }

    /// Whether pushes keep working while all sides except the largest restart.
    pub(crate) fn tolerates_restarts(&self, largest_side: &[&ProcessView<'_>]) -> bool {
        let is_on_largest_side = |instance: &InstanceEvidence| {
            largest_side.iter().any(|view| view.own_id.as_ref() == Some(&instance.id))
        };
        let can_push = |view: &&ProcessView<'_>| {
            let outcome =
                process_outcome::outcome_if_down(view, &self.assumptions.ring, &self.instances, |instance| {
                    instance.is_responding && !is_on_largest_side(instance)
                });
            outcome.push != Availability::Fails
        };
        // With fewer replicas, a restarting ingester breaks the quorum as soon as the sides merge.
        self.assumptions.ring.replication_factor > 2 && largest_side.iter().all(can_push)
    }

    pub(crate) fn check_split_brain(&self) -> Option<Problem<'_>> {
        let sides = Some(self.split_sides()).filter(|sides| sides.len() > 1)?;
        let unjoined = self.unjoined_pods();
        let is_new = unjoined.is_empty() && self.views.iter().any(registered_recently);
        let cause = if unjoined.is_empty() {
            let closed_port = || Some(SplitCause::ClosedPort(self.blocked_gossip_port()?.0));
            self.views
                .iter()
                .find_map(advertised_addr_mismatch)
                .or_else(closed_port)
                .unwrap_or(SplitCause::Unknown)
        } else {
            SplitCause::JoinAddress(unjoined)
        };
        Some(Problem::Split { sides, cause, is_new })
    }

    /// The pods that a log shows to have a join address that doesn't resolve, and that are alone in their
    /// rings.
    pub(crate) fn unjoined_pods(&self) -> Vec<&str> {
        let alone = self.views.iter().filter(|view| view.page.desc.ingesters.len() == 1);
        let ids = alone.flat_map(|view| view.page.desc.ingesters.keys()).map(|id| &**id);
        ids.filter(|id| self.log_failures.unjoined_pods.iter().any(|pod| pod == id)).collect()
    }

    /// The ID and the host of a running ingester whose gossip port is unreachable according to a log.
    pub(crate) fn blocked_gossip_port(&self) -> Option<(&str, &str)> {
        self.log_failures.gossip_failures().find_map(|sighting| {
            let mut running = self.instances.iter().filter(|instance| instance.is_responding);
            let instance =
                running.find(|instance| instance.addrs.iter().any(|addr| sighting.matches_host(addr)))?;
            Some((&*instance.id, host_of(sighting.address)))
        })
    }
}

/// Whether the rings of two processes have an entry in common, or are both empty. For processes without an
/// entry of their own, such as distributors, this is the only evidence that they gossip.
fn rings_overlap(view: &ProcessView<'_>, other: &ProcessView<'_>) -> bool {
    let (entries, other_entries) = (&view.page.desc.ingesters, &other.page.desc.ingesters);
    entries.is_empty() && other_entries.is_empty() || entries.keys().any(|id| other_entries.contains_key(id))
}

/// Whether a process registered so recently that the others may not know it yet.
fn registered_recently(view: &ProcessView<'_>) -> bool {
    let own_entry = view.own_id.as_ref().and_then(|id| view.page.desc.ingesters.get(id));
    own_entry.is_some_and(|entry| view.now.unix_secs() - entry.registered_timestamp <= PROPAGATION_SECS)
}

/// Whether `view` is cut off from `other` according to memberlist, which notices a split sooner than the ring
/// does. That is the case if each has dropped the other, or if `view` has dropped all other members. A
/// process that was paused isn't cut off: it still lists the others, and they will soon list it again.
/// Returns `None` if each lists the other, or if their members aren't known.
fn is_cut_off(view: &ProcessView<'_>, other: &ProcessView<'_>) -> Option<bool> {
    let (lists_other, is_listed_by_other) = (has_member(view, other)?, has_member(other, view)?);
    let memberlist = view.process.memberlist()?;
    (!lists_other || !is_listed_by_other)
        .then_some(!lists_other && (!is_listed_by_other || memberlist.members.len() == 1))
}

/// Whether `view` has `other` in its memberlist. `None` if its members aren't known.
fn has_member(view: &ProcessView<'_>, other: &ProcessView<'_>) -> Option<bool> {
    let memberlist = view.process.memberlist()?;
    let id = other.own_id.as_ref()?;
    let addr = other.page.desc.ingesters.get(id).map_or("", |entry| &entry.addr);
    // The member list is empty if the ring is in another store, such as Consul, so it proves nothing.
    (!memberlist.members.is_empty()).then(|| memberlist.member_of(id, addr).is_some())
}

/// The address that a process advertises and the address at which it responded, if they differ.
fn advertised_addr_mismatch<'v>(view: &'v ProcessView<'_>) -> Option<SplitCause<'v>> {
    let actual = machine_ip(view.process.host.as_deref()?)?;
    let memberlist = view.process.memberlist()?;
    let advertised = machine_ip(&memberlist.member_of(view.own_id.as_ref()?, "")?.addr)?;
    (advertised != actual).then_some(SplitCause::AdvertisedAddress { name: &view.name, advertised, actual })
}
