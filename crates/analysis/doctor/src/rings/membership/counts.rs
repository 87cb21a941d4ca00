//! Checks a cluster without any `/ring` response, by its memberlist, its metrics and its failed requests.

use std::cmp::Reverse;

use ringside_cluster::access::failure::is_loopback;
use ringside_cluster::command::Action;
use ringside_engine::base::sort;
use ringside_engine::base::text::{capitalize, format_bytes, is_or_are, plural_without_separators};
use ringside_engine::dskit::ring::{RingConfig, push_quorum, query_quorum};
use ringside_engine::loki::service::describe_failures;
use ringside_finding::{Diagnostic, DiagnosticStep, FindingKind as Kind, Verdict};

use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::wording::{agree, fetch_all_rings_step, fetch_command, format_names, not_responding_text};
use crate::rings::{Check, ProcessEvidence, pods};

/// Only the first that finds something is shown.
pub(crate) const CHECKS: &[Check] = &[
    too_few_in_metrics,
    memberlist_only,
    pods::not_running,
    only_ingester_gone,
    connection_lost,
    unresponsive,
    no_memberlist,
    no_ring_endpoint,
    metrics_only,
    pods::all_running,
];

fn ring_step(process: &ProcessEvidence) -> DiagnosticStep {
    DiagnosticStep::new("Ask the same process for its ring", fetch_command(Some(process), Action::Ring))
}

fn not_responding(processes: &[&ProcessEvidence]) -> String {
    format!("{} {}.", names(processes), not_responding_text(processes.len()))
}

fn names(processes: &[&ProcessEvidence]) -> String {
    format_names(processes.iter().map(|process| &process.name))
}

/// It has responded before, so its address is right.
fn only_ingester_gone<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let [ProcessEvidence { name, .. }] = evidence.processes else { return None };
    let silent = evidence.census.silent.get(name).filter(|silent| silent.last_ring.len() == 1)?;

    let step = DiagnosticStep::new("See whether Loki is running", Action::ListPods);
    let since = Some(silent.last_response_at.unix_secs());
    Some(Diagnostic::new(Kind::Unresponsive, Verdict::Act, step).about([name]).since(since).describe(move |text| {
        text.state(format!("{name} has stopped responding."));
        text.state("Either Loki is down or hung, and pushes and queries fail, or only your connection to it broke.");
        text.explain(
            "Its ring had one ingester, so no other can take over. From here, a port-forward or a relay that has \
             ended looks the same as a dead Loki.",
        );
    }))
}

/// One address has stopped responding, which says nothing about the pods behind it or beside it.
fn connection_lost<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let [process] = evidence.processes else { return None };
    let silent = evidence.census.silent.get(&process.name)?;

    let step =
        DiagnosticStep::new("Try the address from a terminal", fetch_command(Some(process), Action::Ring));
    let diagnostic = Diagnostic::new(Kind::Unresponsive, Verdict::CantTell, step).about([&process.name]);
    Some(diagnostic.since(Some(silent.last_response_at.unix_secs())).describe(move |text| {
        text.state(not_responding(&[process]));
        text.state("Loki may be down, or only your gateway or port-forward.");
    }))
}

fn unresponsive<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let processes: Vec<_> = evidence.processes.iter().filter(|process| process.is_unresponsive()).collect();
    let error = processes.first()?.answer.as_ref().err().filter(|error| !error.is_empty());
    // It is all that the user named as their Loki. A page will ask again, and a paste may be of any one pod.
    let is_whole_loki = matches!(evidence.processes, [only] if only.host.is_some())
        && evidence.census.has_own_requests
        && !evidence.census.is_polled;
    let verdict = if processes.len() == 1 && !is_whole_loki { Verdict::CantTell } else { Verdict::Act };
    let it_is = agree(processes.len(), "it is", "they are");
    let step = DiagnosticStep::new(format!("See whether {it_is} running"), Action::ListPods);
    let subjects = processes.iter().map(|process| &process.name);
    Some(Diagnostic::new(Kind::Unresponsive, verdict, step).about(subjects).describe(move |text| {
        text.state(not_responding(&processes));
        text.state(agree(processes.len(), "", "If they are down, pushes and queries fail."));
        if is_whole_loki {
            text.state("If it is your only Loki and it is down, pushes and queries fail.");
        }
        if matches!(processes[..], [only] if only.host.as_deref().is_some_and(is_loopback)) {
            text.state("Either Loki is down or hung, or a port-forward to it has ended.");
        } else {
            let it = agree(processes.len(), "it", "they");
            text.explain(format!("Either {it_is} down, or {it} can’t be reached from here."));
        }
        if let Some(error) = error {
            text.explain(format!("The error is: {}.", error.trim_end_matches('.')));
        }
    }))
}

fn memberlist_only<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let memberlists = evidence.processes.iter().filter_map(|process| Some((process, process.memberlist()?)));
    let (process, memberlist) = memberlists.max_by_key(|(_, memberlist)| memberlist.members.len())?;
    let count = memberlist.members.len();
    let replication_factor = evidence.assumptions.ring.replication_factor;
    let lost: Vec<_> = evidence.processes.iter().filter(|process| process.is_unresponsive()).collect();
    let is_quorum_lost = count < push_quorum(replication_factor) && !lost.is_empty();
    let verdict = if is_quorum_lost { Verdict::Act } else { Verdict::CantTell };
    Some(Diagnostic::new(Kind::MemberlistOnly, verdict, ring_step(process)).describe(move |text| {
        text.state(match count {
            1 => format!("{} sees no other process in memberlist.", process.name),
            _ => format!("{count} processes are in memberlist."),
        });
        if is_quorum_lost {
            let condition = agree(lost.len(), "it is an ingester", "they are ingesters");
            let do_queries_fail = count < query_quorum(count + lost.len(), replication_factor);
            text.state(not_responding(&lost));
            text.state(format!("If {condition}, {}.", describe_failures(true, do_queries_fail)));
        } else {
            text.state("No ring page yet.");
        }
        text.explain(format!(
            "Memberlist still lists a process for half a minute after it died, and not every process is in \
             a ring. With replication factor {replication_factor}, pushes need {} ingesters.",
            push_quorum(replication_factor)
        ));
        let mut sizes: Vec<_> = memberlist.sizes.iter().collect();
        sort::by_key(&mut sizes, |(_, size)| Reverse(**size));
        if !sizes.is_empty() {
            let sizes = sizes.iter().map(|(key, size)| format!("{key} ({})", format_bytes(**size as usize)));
            text.explain(format!("Keys in memberlist: {}.", format_names(sizes)));
        }
    }))
}

/// The ingesters that a process's metrics count.
struct Counts {
    active: usize,
    readable: usize,
    total: usize,
}

fn count_ingesters(process: &ProcessEvidence) -> Option<(&ProcessEvidence, Counts)> {
    let metrics = process.pages()?.metrics.as_ref()?;
    let count_in_states = |states: &[&str]| -> usize {
        let matching = metrics.ring_members.iter().filter(|((ring, state), _)| {
            ring == "ingester" && states.iter().any(|wanted| wanted.eq_ignore_ascii_case(state))
        });
        matching.map(|(_, count)| *count as usize).sum()
    };
    let readable = count_in_states(&["ACTIVE", "LEAVING", "PENDING"]);
    let total = readable + count_in_states(&["Unhealthy", "JOINING"]);
    (total > 0).then(|| (process, Counts { active: count_in_states(&["ACTIVE"]), readable, total }))
}

fn too_few_in_metrics<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let RingConfig { replication_factor, zone_awareness_enabled, .. } = evidence.assumptions.ring;
    let required = push_quorum(replication_factor);
    // With zone awareness, all unhealthy ingesters may be in one zone.
    let do_queries_fail = |counts: &Counts| {
        counts.readable
            < if zone_awareness_enabled { 1 } else { query_quorum(counts.total, replication_factor) }
    };
    let mut counts = evidence.processes.iter().filter_map(count_ingesters);
    let (process, counts) = counts.find(|(_, counts)| counts.active < required || do_queries_fail(counts))?;
    let failures = describe_failures(true, do_queries_fail(&counts));
    let command = fetch_command(Some(process), Action::Ring);
    let step = DiagnosticStep::new("Ask the same process for its ring, which names them", command);
    Some(Diagnostic::new(Kind::TooFewInMetrics, Verdict::Act, step).describe(move |text| {
        let (name, Counts { active, total, .. }) = (&process.name, counts);
        text.explain(format!(
            "Pushes need {required} of them with replication factor {replication_factor}. Metrics only have \
             numbers; a ring page has the names."
        ));
        if active == total && active < required {
            text.state(format!("{name} sees only {}.", plural_without_separators(total, "ingester")));
            text.state(format!("Replication factor {replication_factor} needs {required}, so {failures}."));
            return;
        }
        text.state(match total {
            1 => format!("The only ingester isn’t ACTIVE, according to {name}."),
            _ => format!("{active} of {total} ingesters {} ACTIVE, according to {name}.", is_or_are(active)),
        });
        if active < required {
            text.state(format!("{}.", capitalize(failures)));
        } else {
            text.state("If zone awareness is off, queries fail, and so do pushes to some streams.");
        }
    }))
}

fn metrics_only<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let (process, Counts { active, total, .. }) = evidence.processes.iter().find_map(count_ingesters)?;
    Some(Diagnostic::new(Kind::Unverified, Verdict::CantTell, fetch_all_rings_step()).describe(move |text| {
        text.state(format!("{} counts {active} of {total} ingesters as ACTIVE.", process.name));
        text.explain(
            "Metrics only count. The rings show which ingesters are missing, and whether they respond.",
        );
    }))
}

fn no_ring_endpoint<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let processes: Vec<_> = evidence.processes.iter().filter(|it| it.lacks_ring_endpoint()).collect();
    if processes.is_empty() {
        return None;
    }
    let step = DiagnosticStep::new("Ask a distributor or a querier for its ring", Action::Ring);
    Some(Diagnostic::new(Kind::NoRingEndpoint, Verdict::CantTell, step).describe(move |text| {
        let state = agree(processes.len(), "is running, but has", "are running, but have");
        text.state(format!("{} {state} no /ring.", names(&processes)));
        text.explain(
            "Ingesters have no /ring before Loki 3.3, but distributors and queriers do. With \
             server.http_path_prefix, the path starts with that prefix.",
        );
    }))
}

fn no_memberlist<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let lacks_it = |process: &&ProcessEvidence| process.pages().is_some_and(|pages| pages.has_no_memberlist);
    let processes: Vec<_> = evidence.processes.iter().filter(lacks_it).collect();
    let step = ring_step(processes.first()?);
    Some(Diagnostic::new(Kind::NoMemberlist, Verdict::CantTell, step).describe(move |text| {
        let state = agree(processes.len(), "doesn’t use memberlist: its", "don’t use memberlist: their");
        text.state(format!("{} {state} rings are in memory, in Consul or in etcd.", names(&processes)));
        text.explain(
            "kvstore.store on /config says which. Rings in memory only work for a single process: several \
             wouldn’t see each other.",
        );
    }))
}
