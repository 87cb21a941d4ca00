//! Checks for processes that aren't where the ring says: they have no entry, or can't be reached at its address.

use ringside_cluster::access::failure::host_of;
use ringside_cluster::command::Action;
use ringside_cluster::traffic::RequestCounts;
use ringside_finding::{Diagnostic, DiagnosticStep, FindingKind as Kind, Verdict};

use crate::rings::facts::instances::find_instance;
use crate::rings::facts::names::PodNames;
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::facts::view::{instance_id_of, machine_ip};
use crate::rings::pods::next_step::{grpc_port, grpc_port_step, step_for_pod};
use crate::rings::pods::reasons::{down_reason, explain_status};
use crate::rings::wording::{KEEP_ENTRY_WARNING, STARVATION_NOTE, agree, format_names};
use crate::rings::{Check, Readiness};
use crate::role;

pub(crate) const CHECKS: &[Check] = &[running_without_entry, wrong_address, closed_grpc_port];

fn running_without_entry<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let unlisted = evidence.views.iter().filter(|view| {
        let is_ready = matches!(view.process.readiness, None | Some(Readiness::Ready));
        view.own_id.is_none() && is_ready && evidence.is_named_like_ingester(&view.name)
    });
    let names: Vec<_> = unlisted.map(|view| &view.name).collect();
    let name = names.first()?;
    let step = DiagnosticStep::new(
        format!("See the name under which {name} joined"),
        Action::InstanceLines.on(name),
    );
    Some(Diagnostic::new(Kind::RunningWithoutEntry, Verdict::CantTell, step).about(&names).describe(|text| {
        let state = agree(names.len(), "is running but isn’t", "are running but aren’t");
        text.state(format!("{} {state} in the ring.", format_names(names)));
        text.explain(
            "That’s normal for a minute or two after a start. Otherwise a pod may have joined with the \
             instance_id of another one. Then the two overwrite each other’s entry, and queries miss logs.",
        );
    }))
}

/// They were shut down for good, or fail before they join.
pub(crate) fn down_without_entry<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let absent = evidence.processes.iter().filter(|process| {
        process.is_unresponsive()
            && role::runs_loki(&process.name)
            && instance_id_of(process, evidence.addresses()).is_none()
    });
    let pod = absent.clone().next()?.pod();
    let pod_names = PodNames::new(evidence);
    let names: Vec<_> = absent.map(|process| pod_names.resolve(&process.name).to_owned()).collect();
    let step = pod.and_then(|pod| step_for_pod(pod, &names[0])).unwrap_or_else(|| {
        DiagnosticStep::new("See whether all {pods} are running", Action::ListPods)
            .then(Action::LastLines.on(&names[0]))
    });
    let diagnostic = Diagnostic::new(Kind::DownWithoutEntry, Verdict::CantTell, step).about(&names);
    Some(diagnostic.describe(move |text| match (&names[..], pod) {
        ([name], Some(pod)) => {
            text.state(format!("{name} isn’t running ({}), and isn’t in any ring.", down_reason(pod)));
            text.explain(explain_status(pod));
        }
        ([name], None) => {
            text.state(format!("{name} isn’t responding and isn’t in any ring."));
            text.explain(
                "Either it crashed and its entry was forgotten, or it fails before it joins. Its own log \
                 says why. If you removed the pod on purpose, this is normal.",
            );
        }
        _ => {
            text.state(format!("{} aren’t responding and aren’t in any ring.", format_names(&names)));
            text.explain(
                "Either they crashed and their entries were forgotten, or they fail before they join. Their \
                 own logs say why. If you removed the pods on purpose, this is normal.",
            );
        }
    }))
}

/// Requests go to the address in the ring, but heartbeats travel by gossip, so the ring doesn't notice.
fn wrong_address<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let is_local = |host: &str| matches!(host, "127.0.0.1" | "localhost" | "[::1]" | "0.0.0.0");
    let spans_machines = evidence.addresses().any(|(_, addr)| !is_local(host_of(addr)));
    let mismatches = evidence.views.iter().filter_map(|view| {
        let id = view.own_id.as_deref()?;
        find_instance(&evidence.instances, id).filter(|instance| !evidence.is_rejoining(instance))?;
        let advertised = host_of(&view.entry(id)?.addr);
        let actual = evidence.own_ip(view);
        let ip_differs = machine_ip(advertised).zip(actual).is_some_and(|(own, actual)| own != actual);
        (ip_differs || spans_machines && is_local(advertised)).then_some((id, (advertised, actual)))
    });
    let (ids, addresses): (Vec<_>, Vec<_>) = mismatches.unzip();
    let (advertised, actual) = *addresses.first()?;
    let worst = evidence.worst_if_down(|instance| instance.is_down() || ids.contains(&&*instance.id))?;
    let command = Action::Connect.at(advertised).with_port(Some(9095));
    let step = DiagnosticStep::new("Try that address from another pod", command);
    Some(Diagnostic::new(Kind::WrongAddress, Verdict::Act, step).about(&ids).describe(move |text| {
        let pronoun = agree(ids.len(), "it", "they");
        let has = agree(ids.len(), "has the address", "have the addresses");
        let all = format_names(addresses.iter().map(|(advertised, _)| advertised));
        text.state(format!("{} {has} {all} in the ring.", format_names(&ids)));
        text.state(format!("If {pronoun} can’t be reached there, {}.", worst.describe()));
        let note = actual.map(|actual| format!(" {} answered at {actual}.", ids[0])).unwrap_or_default();
        text.explain(format!(
            "Pushes and queries go to that address.{note} Loki takes it from ingester.lifecycler.address, \
             otherwise from the first network interface in common.instance_interface_names that exists."
        ));
    }))
}

/// Only logs show a closed port.
fn closed_grpc_port<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let cut_off = evidence.instances_where(|instance| instance.is_cut_off);
    let first = cut_off.first()?;
    let do_requests_work = evidence.census.do_requests_work();
    let is_intermittent = !do_requests_work && are_failures_rare(evidence);

    // A test of the port would most likely succeed, and so explain nothing.
    let step = if is_intermittent {
        DiagnosticStep::new(
            format!("See whether {} or its node is short of CPU", first.id),
            Action::Usage.on(&first.id),
        )
    } else {
        grpc_port_step(first)
    };
    let verdict = if do_requests_work || is_intermittent { Verdict::NoSpare } else { Verdict::Act };
    Some(Diagnostic::new(Kind::GrpcPortClosed, verdict, step).about(&cut_off).describe(move |text| {
        let (ids, count, port) = (format_names(&cut_off), cut_off.len(), grpc_port(cut_off[0]));
        // Only a response proves that a process is running. A heartbeat may come from a clock that is ahead.
        let state = if cut_off.iter().all(|instance| instance.is_responding) {
            agree(count, "is running", "are running")
        } else {
            agree(count, "sends heartbeats", "send heartbeats")
        };
        let its = agree(count, "its", "their");
        text.state(if is_intermittent {
            format!("{ids} {state}, but some connections to {its} gRPC port have failed.")
        } else {
            format!("{ids} {state}, but requests can’t reach {its} gRPC port.")
        });
        text.explain(format!(
            "Heartbeats use another port, so the ring still looks healthy. The log shows that connections \
             to port {port} fail. Check network policies, firewalls and the service mesh."
        ));
        text.explain(STARVATION_NOTE);
        text.warn(KEEP_ENTRY_WARNING);
    }))
}

/// Whether the counters show too few failures for an outage. Queries that only a log shows as failing may be one.
fn are_failures_rare(evidence: &ClusterEvidence<'_>) -> bool {
    let [pushes, queries] = evidence.census.request_counts();
    let is_unused = queries == RequestCounts::default() && !evidence.log_failures.requests.queries;
    [pushes].into_iter().chain((!is_unused).then_some(queries)).all(|it| it.mostly_succeeds() && !it.fails())
}
