//! Words the problems with who is in the ring and in memberlist.

use std::collections::BTreeSet;

use super::{Class, finding};
use crate::base::text::{capitalize, format_list, is_or_are, join_sentences};
use crate::cluster::access::failure::host_of;
use crate::cluster::command::Action;
use crate::cluster::pod_list::ListedPod;
use crate::doctor::finding::Headline;
use crate::doctor::rings::facts::instances::InstanceEvidence;
use crate::doctor::rings::facts::overview::{ClusterEvidence, WorstOutcome};
use crate::doctor::rings::facts::recent_logs::GOSSIP_PORT;
use crate::doctor::rings::facts::view::ProcessView;
use crate::doctor::rings::pods::next_step::{progress_step, step_for_lost_instance, step_for_pod};
use crate::doctor::rings::pods::reasons::{down_reason, explain_status};
use crate::doctor::rings::problem::{Problem, SplitCause};
use crate::doctor::rings::wording::{
    LEAVING_EXPLANATION, MAX_NAMES, SINGLE_PROCESS_ADVICE, agree, describe_states, fetch_command,
    format_names,
};
use crate::doctor::rings::{Finding, NextStep};
use crate::dskit::ring::InstanceState;

/// Advice that covers the usual reasons why gossip fails.
const GOSSIP_CHECKLIST: &str = "check that memberlist.cluster_label is the same everywhere, that port 7946 is open between them, and that \
                     memberlist.join_members points to running pods.";

impl ClusterEvidence<'_> {
    pub(super) fn split(
        &self,
        class: Class,
        sides: &[Vec<&ProcessView<'_>>],
        cause: &SplitCause<'_>,
        is_new: bool,
    ) -> Finding {
        let consequence = "Each side only finds logs that were pushed to it.";
        let restart_advice = self.restart_advice(&sides[0], &sides[1..]);
        let reason = match cause {
            SplitCause::JoinAddress(pods) => format!(
                "The log shows why: the join address of {} doesn’t resolve, and the rings stay apart as long as it doesn’t.",
                format_names(pods)
            ),
            SplitCause::AdvertisedAddress { name, advertised, actual } => {
                format!(
                    "{name} advertises {advertised} but answers at {actual}. Check memberlist.advertise_addr."
                )
            }
            SplitCause::ClosedPort(id) => format!(
                "The log shows that gossip can’t reach {id} on port {GOSSIP_PORT}. Check network policies, firewalls and the service \
                 mesh."
            ),
            SplitCause::Unknown if is_new => format!("If they don’t, {GOSSIP_CHECKLIST}"),
            SplitCause::Unknown => capitalize(GOSSIP_CHECKLIST),
        };
        // If a port is known to be closed, testing it takes priority over searching for other causes.
        let label_step = |text: &str| {
            self.gossip_port_step().unwrap_or_else(|| NextStep::with_command(text, Action::AllClusterLabels))
        };
        let (explanation, next_step) = match cause {
            SplitCause::JoinAddress(pods) => (
                format!("{reason} {consequence} Fix the cause, then {restart_advice}."),
                NextStep::with_command(
                    format!("See whether the name in memberlist.join_members resolves on {}", pods[0]),
                    Action::ResolveJoinName.on(pods[0]),
                ),
            ),
            _ if is_new => (
                format!(
                    "They started a moment ago and may find each other within a minute. {reason} {consequence}"
                ),
                label_step(
                    "If it lasts longer than a minute, see whether all pods have the same cluster_label and join_members",
                ),
            ),
            _ => (
                format!(
                    "The rings can’t reach each other. {reason} {consequence} The rings don’t merge again by themselves \
                     unless memberlist.rejoin_interval is set. Fix the cause, then {restart_advice}."
                ),
                label_step("See whether all pods have the same cluster_label and join_members"),
            ),
        };
        let names = sides.iter().flatten().map(|view| &view.name);
        finding(class, describe_sides(sides), explanation, next_step).with_instances(names)
    }

    /// Says which pods to restart so that the sides merge.
    fn restart_advice(
        &self,
        largest_side: &[&ProcessView<'_>],
        other_sides: &[Vec<&ProcessView<'_>>],
    ) -> String {
        let smaller_side_views: Vec<_> = other_sides.iter().flatten().copied().collect();
        match (self.tolerates_restarts(largest_side), &smaller_side_views[..]) {
            (true, _) if other_sides.len() == 1 => "restart the pods in the smaller ring".to_owned(),
            (true, _) => "restart the pods in the smaller rings".to_owned(),
            (false, [only]) => format!("restart {}. Pushes fail until it is back", only.name),
            (false, views) => {
                // List every name, because the user has to restart each pod.
                let pod_names: Vec<_> = views.iter().map(|view| &view.name).collect();
                format!("restart {}, one at a time. Pushes fail while one restarts", format_list(&pod_names))
            }
        }
    }

    pub(super) fn gossip_port_step(&self) -> Option<NextStep> {
        let (id, host) = self.blocked_gossip_port()?;
        let command = Action::Connect.at(host).with_port(GOSSIP_PORT.parse().ok());
        Some(NextStep::with_command(
            format!("Try port {GOSSIP_PORT} of {id} from the node of another pod"),
            command,
        ))
    }

    pub(super) fn none_ready(&self, class: Class) -> Finding {
        let (names, first) = (self.views.iter().map(|view| &view.name), &self.views[0]);
        let state = agree(names.len(), "isn’t ready yet and gets", "aren’t ready yet and get");
        let until = agree(names.len(), "it is", "they are");
        let mut headline = format!("{} {state} no requests until {until}.", format_names(names.clone()));
        if self.is_alone_without_quorum() {
            let factor = self.assumptions.ring.replication_factor;
            headline += &format!(
                " With replication factor {factor}, pushes will still fail until another ingester joins. {SINGLE_PROCESS_ADVICE}"
            );
        }
        finding(
            class,
            headline,
            "An ingester first replays its write-ahead log and joins the ring. It is ready once all ingesters in the ring are healthy \
             and another 15 seconds have passed.",
            NextStep::with_command(
                format!("See what {} is waiting for", first.name),
                fetch_command(Some(first.process), Action::Ready),
            ),
        )
        .with_instances(names)
    }
}

/// Says how many rings there are, and which processes are in each. The largest side comes first.
fn describe_sides(sides: &[Vec<&ProcessView<'_>>]) -> String {
    let format_side = |side: &[&ProcessView<'_>]| format_names(side.iter().map(|view| &view.name));
    match sides {
        [largest_side, other] => format!(
            "There are 2 rings: {} {} in one, {} in the other.",
            format_side(largest_side),
            is_or_are(largest_side.len()),
            format_side(other)
        ),
        _ => {
            let (multi_process_sides, single_process_sides) =
                sides.iter().partition::<Vec<_>, _>(|side| side.len() > 1);
            let mut clauses: Vec<_> = multi_process_sides
                .iter()
                .take(MAX_NAMES)
                .map(|side| format!("{} share one", format_side(side)))
                .collect();
            if multi_process_sides.len() > MAX_NAMES {
                clauses.push(format!("{} more are shared", multi_process_sides.len() - MAX_NAMES));
            }
            let verb_phrase = if single_process_sides.len() == 1 { "is" } else { "are each" };
            let ids =
                format_names(single_process_sides.iter().flat_map(|side| side.iter().map(|view| &view.name)));
            clauses.extend((!single_process_sides.is_empty()).then(|| format!("{ids} {verb_phrase} alone")));
            format!("There are {} rings instead of 1: {}.", sides.len(), clauses.join("; "))
        }
    }
}

/// The history of a watched source may also show this, where there is no other evidence.
pub(crate) fn duplicate_id<'a>(id: &str, addrs: impl IntoIterator<Item = &'a str>) -> Finding {
    let addrs: BTreeSet<_> = addrs.into_iter().collect();
    let class = Problem::DuplicateId(id, addrs.clone()).classify();
    let hosts: BTreeSet<_> = addrs.iter().map(|addr| host_of(addr)).collect();
    // Two processes on one machine only differ in their ports.
    let locations = if hosts.len() < addrs.len() { addrs } else { hosts };
    finding(
        class,
        format!("2 processes use the name {id}: {}.", format_names(locations)),
        format!(
            "They overwrite each other’s entry in the ring, so each push and query reaches only one of them, and queries miss \
             logs. One of the addresses belongs to the pod {id}. Give the other process its own \
             ingester.lifecycler.instance_id. The default is the hostname."
        ),
        NextStep::with_command("Find out which one doesn’t belong here", Action::FindLokis),
    )
    .with_instances([id])
}

pub(super) fn duplicate_member(class: Class, name: &str, addrs: &BTreeSet<&str>) -> Finding {
    let headline = format!("2 processes use the name {name} in memberlist: {}.", format_names(addrs));
    let why = "The others accept only one of them under that name. The other one gets less gossip and is declared dead sooner. Give \
               each its own name: leave memberlist.randomize_node_name on, or set node_name.";
    let step = NextStep::with_command("See which one is refused", Action::ConflictLines);
    finding(class, headline, why, step).with_instances([name])
}

pub(super) fn factor_mismatch(class: Class, extremes: [(usize, Vec<&str>); 2]) -> Finding {
    let [lowest, highest] =
        extremes.each_ref().map(|(factor, names)| format!("{factor} on {}", format_names(names)));
    let why = "Each distributor writes as many copies as its own factor says, and each querier expects as many, so queries can miss \
               logs. During a rollout that ends when the last pod has restarted.";
    let step = NextStep::with_command("See which pods have which configuration", Action::ListConfigVersions);
    finding(class, format!("Replication factors differ: {lowest}, {highest}."), why, step)
        .with_instances(extremes.into_iter().flat_map(|(_, names)| names))
}

pub(super) fn wrong_address(
    class: Class,
    ids: &[&str],
    advertised: &str,
    actual: Option<&str>,
    worst: &WorstOutcome<'_>,
) -> Finding {
    let (verb, pronoun) = (agree(ids.len(), "has", "have"), agree(ids.len(), "it", "they"));
    let headline = Headline::new(
        format!("{} {verb} the address {advertised} in the ring.", format_names(ids)),
        &format!("If {pronoun} can’t be reached there, {}.", worst.describe()),
    );
    let note = actual.map(|actual| format!(" {} answered at {actual}.", ids[0])).unwrap_or_default();
    let why = format!(
        "Pushes and queries go to that address.{note} Loki takes it from ingester.lifecycler.address, otherwise from the \
         first network interface in common.instance_interface_names that exists."
    );
    let command = Action::Connect.at(advertised).with_port(Some(9095));
    finding(class, headline, why, NextStep::with_command("Try that address from another pod", command))
        .with_instances(ids)
}

pub(super) fn running_without_entry(class: Class, names: &[&str]) -> Finding {
    let state = agree(names.len(), "is running but isn’t", "are running but aren’t");
    let why = "That’s normal for a minute or two after a start. Otherwise a pod may have joined with the instance_id of \
               another one. Then the two overwrite each other’s entry, and queries miss logs.";
    let command = Action::InstanceLines.on(names[0]);
    let step = NextStep::with_command(format!("See the name under which {} joined", names[0]), command);
    finding(class, format!("{} {state} in the ring.", format_names(names)), why, step).with_instances(names)
}

pub(super) fn down_without_entry(class: Class, names: &[String], pod: Option<&ListedPod>) -> Finding {
    let status = pod.map(explain_status).unwrap_or_default();
    let (headline, why) = match (names, pod) {
        ([name], Some(pod)) => {
            (format!("{name} isn’t running ({}), and isn’t in any ring.", down_reason(pod)), &*status)
        }
        ([name], None) => (
            format!("{name} isn’t responding and isn’t in any ring."),
            "Either it crashed and its entry was forgotten, or it fails before it joins. Its own log says why. If you \
             removed the pod on purpose, this is normal.",
        ),
        _ => (
            format!("{} aren’t responding and aren’t in any ring.", format_names(names)),
            "Either they crashed and their entries were forgotten, or they fail before they join. Their own logs say why. If \
             you removed the pods on purpose, this is normal.",
        ),
    };
    let commands = [Action::ListPods.into(), Action::LastLines.on(&names[0])];
    let step = pod.and_then(|pod| step_for_pod(pod, &names[0]));
    let step =
        step.unwrap_or_else(|| NextStep::with_commands("See whether all {pods} are running", commands));
    finding(class, headline, why, step).with_instances(names)
}

pub(super) fn waiting_without_rings(class: Class) -> Finding {
    let why = "That’s normal after a start. An ingester waits until its ring is healthy, and then for min_ready_duration \
               (15 s by default). A query frontend waits for a scheduler or a querier.";
    let what = "Ask /ready again in a minute. If it still isn’t ready, paste its log and /ring".to_owned();
    finding(class, "Loki is running, but isn’t ready yet.", why, NextStep { what, command: None })
}

pub(super) fn readiness_blocked(class: Class, waiting: &[&str], blockers: &[&InstanceEvidence]) -> Finding {
    let (names, ids, verb) = (format_names(waiting), format_names(blockers), is_or_are(blockers.len()));
    let headline = format!("{names} can’t become ready while {ids} {verb} UNHEALTHY in the ring.");
    let why = format!(
        "A starting ingester waits until all others are healthy (readiness_check_ring_health), so a rollout stops here. \
         It continues once {0} is back. If {0} is gone for good, forget its entry on /ring.",
        blockers[0].id
    );
    finding(class, headline, why, step_for_lost_instance(blockers[0])).with_instances(waiting)
}

pub(super) fn transient(class: Class, instances: &[&InstanceEvidence]) -> Finding {
    let joining =
        "A joining ingester becomes ACTIVE within seconds, or once it has replayed its write-ahead log.";
    let is_any = |state| instances.iter().any(|instance| instance.state == state);
    let reasons = [
        (is_any(InstanceState::Joining) || is_any(InstanceState::Pending)).then_some(joining),
        is_any(InstanceState::Leaving).then_some(LEAVING_EXPLANATION),
    ];
    let (headline, why) =
        (format!("{}.", describe_states(instances)), join_sentences(reasons.into_iter().flatten()));
    finding(class, headline, why, progress_step(&instances[0].id)).with_instances(instances)
}
