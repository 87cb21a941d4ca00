//! Checks for a split cluster: running processes that don't gossip with each other, so that each side has its
//! own ring.

use ringside_cluster::access::failure::host_of;
use ringside_cluster::command::Action;
use ringside_engine::base::sort;
use ringside_engine::base::text::{capitalize, format_list, is_or_are};
use ringside_engine::dskit::ring::DisplayedState;
use ringside_engine::loki::service::Availability;
use ringside_finding::{Diagnostic, DiagnosticStep, FindingKind as Kind, RESTART_COST, Verdict};

use crate::rings::facts::instances::{InstanceEvidence, max_heartbeat_age};
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::facts::process_outcome;
use crate::rings::facts::recent_logs::GOSSIP_PORT;
use crate::rings::facts::view::{ProcessView, machine_ip};
use crate::rings::wording::{MAX_NAMES, agree, format_names};
use crate::rings::{Check, Readiness};

pub(crate) const CHECKS: &[Check] = &[split_brain];

/// For this many seconds after an ingester registers, the other processes may not know it yet.
pub(crate) const PROPAGATION_SECS: i64 = 60;

/// Advice that covers the usual reasons why gossip fails.
pub(super) const GOSSIP_CHECKLIST: &str = "check that memberlist.cluster_label is the same everywhere, that port 7946 is open between them, and \
     that memberlist.join_members points to running pods.";

fn split_brain<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let sides = Some(evidence.split_sides()).filter(|sides| sides.len() > 1)?;
    if evidence.has_ring_in_memory() {
        return Some(split_in_memory(sides));
    }
    let unjoined = evidence.unjoined_pods();
    let may_still_join = unjoined.is_empty() && evidence.views.iter().any(registered_recently);
    // New processes take a while to find each other, but find a running cluster at once.
    let is_established = |view: &&ProcessView<'_>| view.own_entry().is_some() && !registered_recently(view);
    let verdict = match (may_still_join, sides.iter().flatten().any(is_established)) {
        (true, false) => Verdict::Wait,
        (true, true) if !evidence.log_failures.do_requests_fail() => Verdict::CantTell,
        _ => Verdict::Act,
    };
    let is_new = verdict != Verdict::Act;
    let step = if let Some(pod) = unjoined.first() {
        let description = format!("See whether the name in memberlist.join_members resolves on {pod}");
        let name = evidence.log_failures.unresolved_name.unwrap_or_default();
        DiagnosticStep::new(description, Action::ResolveJoinName.on(pod).with_address(name))
    } else {
        let see = if verdict == Verdict::Wait { "If it lasts longer than a minute, see" } else { "See" };
        let description = format!("{see} whether all pods have the same cluster_label and join_members");
        evidence
            .gossip_port_step()
            .unwrap_or_else(|| DiagnosticStep::new(description, Action::AllClusterLabels))
    };
    let names = sides.iter().flatten().map(|view| &view.name);
    Some(Diagnostic::new(Kind::Split, verdict, step).about(names).describe(move |text| {
        text.state(describe_sides(&sides));
        if verdict == Verdict::Wait {
            text.explain("They started a moment ago and may find each other within a minute.");
        } else if is_new {
            text.explain(
                "New processes usually find a running cluster at once, but keep trying for a while.",
            );
        } else if unjoined.is_empty() {
            text.explain("The rings can’t reach each other.");
        }
        text.explain(if !unjoined.is_empty() {
            format!(
                "The log shows why: the join address of {} doesn’t resolve, and the rings stay apart as \
                 long as it doesn’t.",
                format_names(&unjoined)
            )
        } else if let Some((name, advertised, actual)) =
            evidence.views.iter().find_map(|view| advertised_mismatch(evidence, view))
        {
            format!(
                "{name} advertises {advertised} but answers at {actual}. Check memberlist.advertise_addr."
            )
        } else if let Some((id, _)) = evidence.blocked_gossip_port() {
            format!(
                "The log shows that gossip can’t reach {id} on port {GOSSIP_PORT}. Check network policies, \
                 firewalls and the service mesh."
            )
        } else if is_new {
            format!("If they don’t, {GOSSIP_CHECKLIST}")
        } else {
            capitalize(GOSSIP_CHECKLIST)
        });
        text.explain("Each side only finds logs that were pushed to it.");
        if is_new {
            return;
        }
        if unjoined.is_empty() {
            text.explain(
                "The rings don’t merge again by themselves unless memberlist.rejoin_interval is set.",
            );
        }
        text.explain(format!("Fix the cause, then {}. {RESTART_COST}", evidence.restart_advice(&sides)));
    }))
}

fn split_in_memory<'a>(sides: Vec<Vec<&'a ProcessView<'a>>>) -> Diagnostic<'a> {
    let step =
        DiagnosticStep::in_words("If these belong to one Loki, set their ring’s kvstore.store to memberlist");
    let names = sides.iter().flatten().map(|view| &view.name);
    Diagnostic::new(Kind::Split, Verdict::Act, step).about(names).describe(move |text| {
        text.state(describe_sides(&sides));
        text.explain("With kvstore.store: inmemory, a process keeps its ring to itself.");
        text.explain(format!("Each side only finds logs that were pushed to it. {RESTART_COST}"));
    })
}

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
                sort::by_key(&mut connected, |side| !side.iter().any(|other| rings_overlap(view, other)));
                sides.extend(connected.split_off(connected.len().min(1)));
            }
            sides.push(connected.into_iter().flatten().chain([view]).collect());
        }
        sort::by_key(&mut sides, |side| std::cmp::Reverse(side.len()));
        sides
    }

    /// Whether gossip from `other` reaches `view`, according to their responses.
    fn receives_gossip(&self, view: &ProcessView<'_>, other: &ProcessView<'_>) -> bool {
        if self.has_ring_in_memory() {
            return rings_overlap(view, other);
        }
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
        let Some(own_entry) = other.entry(id) else { return true };
        let is_established = other.page.shown_state(id) == DisplayedState::ACTIVE
            && (are_ready || !registered_recently(other));
        match view.entry(id) {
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
        let restarts = |instance: &InstanceEvidence| {
            instance.is_responding
                && largest_side.iter().all(|view| view.own_id.as_ref() != Some(&instance.id))
        };
        let config = &self.assumptions.ring;
        let push =
            |view| process_outcome::outcome_if(view, config, &self.instances, restarts, |_| false).push;
        // With fewer replicas, a restarting ingester breaks the quorum as soon as the sides merge.
        config.replication_factor > 2 && largest_side.iter().all(|view| push(view) != Availability::Fails)
    }

    /// Says which pods to restart so that the sides merge. The largest side comes first.
    fn restart_advice(&self, sides: &[Vec<&ProcessView<'_>>]) -> String {
        match (self.tolerates_restarts(&sides[0]), &sides[1..].concat()[..]) {
            (true, _) if sides.len() == 2 => "restart the pods in the smaller ring".to_owned(),
            (true, _) => "restart the pods in the smaller rings".to_owned(),
            (false, [only]) => format!("restart {}. Pushes fail until it is back", only.name),
            (false, views) => {
                // List every name, because the user has to restart each pod.
                let pod_names: Vec<_> = views.iter().map(|view| &view.name).collect();
                format!("restart {}, one at a time. Pushes fail while one restarts", format_list(&pod_names))
            }
        }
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
        let mut on_gossip_port = self.log_failures.unreachable.iter().filter(|(_, it)| it.is_gossip_port());
        on_gossip_port.find_map(|(_, sighting)| {
            let mut running = self.instances.iter().filter(|instance| instance.is_responding);
            let instance = running.find(|instance| instance.is_on_host(sighting.address))?;
            Some((&*instance.id, host_of(sighting.address)))
        })
    }

    pub(crate) fn gossip_port_step(&self) -> Option<DiagnosticStep> {
        let (id, host) = self.blocked_gossip_port()?;
        let command = Action::Connect.at(host).with_port(GOSSIP_PORT.parse().ok());
        Some(DiagnosticStep::new(
            format!("Try port {GOSSIP_PORT} of {id} from the node of another pod"),
            command,
        ))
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
    view.own_entry()
        .is_some_and(|entry| view.now.unix_secs() - entry.registered_timestamp <= PROPAGATION_SECS)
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
    let addr = other.entry(id).map_or("", |entry| &entry.addr);
    // The member list is empty if the ring is in another store, such as Consul, so it proves nothing.
    (!memberlist.members.is_empty()).then(|| memberlist.member_of(id, addr).is_some())
}

/// The name of a process, the address that it advertises, and the other one at which it responded.
fn advertised_mismatch<'v>(
    evidence: &ClusterEvidence<'_>,
    view: &'v ProcessView<'_>,
) -> Option<(&'v str, &'v str, &'v str)> {
    let actual = evidence.own_ip(view)?;
    let advertised = machine_ip(&view.process.memberlist()?.member_of(view.own_id.as_ref()?, "")?.addr)?;
    (advertised != actual).then_some((&view.name, advertised, actual))
}

/// Says how many rings there are, and which processes are in each. The largest side comes first.
fn describe_sides(sides: &[Vec<&ProcessView<'_>>]) -> String {
    let names = |side: &[&ProcessView<'_>]| format_names(side.iter().map(|view| &view.name));
    if let [largest, other] = sides {
        let are = is_or_are(largest.len());
        return format!("There are 2 rings: {} {are} in one, {} in the other.", names(largest), names(other));
    }
    let (shared, alone) = sides.split_at(sides.partition_point(|side| side.len() > 1));
    let mut clauses: Vec<_> = shared.iter().take(MAX_NAMES).map(|side| names(side) + " share one").collect();
    if shared.len() > MAX_NAMES {
        clauses.push(format!("{} more are shared", shared.len() - MAX_NAMES));
    }
    if !alone.is_empty() {
        clauses.push(format!("{} {} alone", names(&alone.concat()), agree(alone.len(), "is", "are each")));
    }
    format!("There are {} rings instead of 1: {}.", sides.len(), clauses.join("; "))
}
