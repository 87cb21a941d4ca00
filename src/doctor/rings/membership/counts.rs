//! Diagnoses a cluster without any `/ring` response, from the members of memberlist and the ingester counts
//! in metrics.

use std::cmp::Reverse;

use crate::base::text::{
    capitalize, format_bytes, format_short_list, is_or_are, join_sentences, plural_without_separators,
};
use crate::cluster::command::Action;
use crate::doctor::finding::Headline;
use crate::doctor::rings::wording::{fetch_ring_command, format_names, not_responding_text};
use crate::doctor::rings::{Finding, FindingKind, NextStep, ProcessEvidence, RingAssumptions, Verdict, pods};
use crate::dskit::ring::{push_quorum, query_quorum};
use crate::loki::service::describe_failures;

/// Returns the one finding that can be made without a `/ring` response, if there is any.
pub(crate) fn diagnose_without_rings(
    processes: &[ProcessEvidence],
    assumptions: &RingAssumptions,
) -> Option<Finding> {
    if let Some(finding) = processes.iter().find_map(|process| check_ingester_counts(process, assumptions)) {
        return Some(finding);
    }
    let unresponsive: Vec<_> = processes.iter().filter(|process| process.is_unresponsive()).collect();
    let unresponsive_ids = || unresponsive.iter().map(|process| process.name.as_str());
    let not_responding_sentence =
        || format!("{} {}.", format_names(unresponsive_ids()), not_responding_text(unresponsive.len()));
    let memberlists = processes.iter().filter_map(|process| Some((process, process.memberlist()?)));
    let Some((process, largest_memberlist)) =
        memberlists.max_by_key(|(_, memberlist)| memberlist.members.len())
    else {
        if let Some(finding) = pods::check_not_running(processes) {
            return Some(finding);
        }
        let Some(first_unresponsive) = unresponsive.first() else {
            return check_no_memberlist(processes)
                .or_else(|| check_no_ring_endpoint(processes))
                .or_else(|| pods::check_all_running(processes));
        };
        // A single failure may just mean that the address is wrong, but several point to a problem in the
        // cluster.
        let (verdict, consequence, subject_and_verb, pronoun) = match unresponsive.len() {
            1 => (Verdict::CantTell, "", "it is", "it"),
            _ => (Verdict::Act, "If they are down, pushes and queries fail.", "they are", "they"),
        };
        let error = first_unresponsive.answer.as_ref().err().filter(|error| !error.is_empty());
        let error_note = error.map_or_else(String::new, |error| format!(" The error is: {error}."));
        let finding = Finding::new(
            FindingKind::Unresponsive,
            verdict,
            Headline::new(not_responding_sentence(), consequence),
            format!("Either {subject_and_verb} down, or {pronoun} can’t be reached from here.{error_note}"),
            NextStep::with_command(format!("See whether {subject_and_verb} running"), Action::ListPods),
        );
        return Some(finding.with_instances(unresponsive_ids()));
    };
    let member_count = largest_memberlist.members.len();
    let replication_factor = assumptions.ring.replication_factor;
    let required = push_quorum(replication_factor);
    // There are fewer members left than a push needs.
    let is_quorum_lost = !unresponsive.is_empty() && member_count < required;
    let members_text = match member_count {
        1 => format!("{} sees no other process in memberlist.", process.name),
        _ => format!("{member_count} processes are in memberlist."),
    };
    let consequence = if is_quorum_lost {
        format!(
            "{} If {}, {}.",
            not_responding_sentence(),
            if unresponsive.len() == 1 { "it is an ingester" } else { "they are ingesters" },
            describe_failures(
                true,
                member_count < query_quorum(member_count + unresponsive.len(), replication_factor)
            )
        )
    } else {
        "No ring page yet.".to_owned()
    };
    let mut sizes: Vec<_> = largest_memberlist.sizes.iter().collect();
    sizes.sort_by_key(|(_, size)| Reverse(**size));
    let sizes: Vec<_> =
        sizes.iter().map(|(key, size)| format!("{key} ({})", format_bytes(**size as usize))).collect();
    let keys_note = if sizes.is_empty() {
        String::new()
    } else {
        format!("Keys in memberlist: {}.", format_short_list(&sizes, 4))
    };
    let explanation = format!(
        "Memberlist still lists a process for half a minute after it died, and not every process is in a ring. With replication \
         factor {replication_factor}, pushes need {required} ingesters."
    );
    Some(Finding::new(
        FindingKind::MemberlistOnly,
        if is_quorum_lost { Verdict::Act } else { Verdict::CantTell },
        Headline::from_sentences([members_text, consequence]),
        join_sentences([&*explanation, &*keys_note]),
        NextStep::with_command("Ask the same process for its ring", fetch_ring_command(Some(process))),
    ))
}

/// Reports the ingester counts in a process's metrics if they prove that requests fail.
fn check_ingester_counts(process: &ProcessEvidence, assumptions: &RingAssumptions) -> Option<Finding> {
    let metrics = process.pages()?.metrics.as_ref()?;
    let count_in_states = |states: &[&str]| -> usize {
        let matching = metrics.ring_members.iter().filter(|((ring, state), _)| {
            ring == "ingester" && states.iter().any(|wanted| wanted.eq_ignore_ascii_case(state))
        });
        matching.map(|(_, count)| *count as usize).sum()
    };
    let replication_factor = assumptions.ring.replication_factor;
    let required = push_quorum(replication_factor);
    let (unhealthy, active) = (count_in_states(&["Unhealthy"]), count_in_states(&["ACTIVE"]));
    let readable = active + count_in_states(&["LEAVING", "PENDING"]);
    let total = readable + unhealthy + count_in_states(&["JOINING"]);
    // With zone awareness, all unhealthy ingesters may be in one zone.
    let do_queries_fail = if assumptions.ring.zone_awareness_enabled {
        readable == 0
    } else {
        readable < query_quorum(total, replication_factor)
    };
    let consequence = if total == 0 {
        return None;
    } else if active < required {
        format!("{}.", capitalize(describe_failures(true, do_queries_fail)))
    } else if do_queries_fail {
        "If zone awareness is off, queries fail, and so do pushes to some streams.".to_owned()
    } else {
        return None;
    };
    let headline = if active == total && active < required {
        [
            format!("{} sees only {}.", process.name, plural_without_separators(total, "ingester")),
            format!(
                "Replication factor {replication_factor} needs {required}, so {}.",
                describe_failures(true, do_queries_fail)
            ),
        ]
    } else if total == 1 {
        [format!("The only ingester isn’t ACTIVE, according to {}.", process.name), consequence]
    } else {
        [
            format!(
                "{active} of {total} ingesters {} ACTIVE, according to {}.",
                is_or_are(active),
                process.name
            ),
            consequence,
        ]
    };
    Some(Finding::new(
        FindingKind::TooFewInMetrics,
        Verdict::Act,
        Headline::from_sentences(headline),
        format!(
            "Pushes need {required} of them with replication factor {replication_factor}. Metrics only have numbers; a ring page has the names."
        ),
        NextStep::with_command(
            "Ask the same process for its ring, which names them",
            fetch_ring_command(Some(process)),
        ),
    ))
}

/// Reports processes that responded, but have no `/ring`.
fn check_no_ring_endpoint(processes: &[ProcessEvidence]) -> Option<Finding> {
    let matching = processes.iter().filter(|process| process.lacks_ring_endpoint());
    let names: Vec<_> = matching.map(|process| &process.name).collect();
    let verb_phrase = match names.len() {
        0 => return None,
        1 => "is running, but has",
        _ => "are running, but have",
    };
    Some(Finding::new(
        FindingKind::NoRingEndpoint,
        Verdict::CantTell,
        format!("{} {verb_phrase} no /ring.", format_names(&names)),
        "Ingesters have no /ring before Loki 3.3, but distributors and queriers do. With server.http_path_prefix, the \
         path starts with that prefix.",
        NextStep::with_command("Ask a distributor or a querier for its ring", fetch_ring_command(None)),
    ))
}

fn has_no_memberlist(process: &ProcessEvidence) -> bool {
    process.answer.as_ref().is_ok_and(|pages| pages.has_no_memberlist)
}

/// Reports processes that don't use memberlist. This is only used when there is no `/ring` response.
pub(crate) fn check_no_memberlist(processes: &[ProcessEvidence]) -> Option<Finding> {
    let matching: Vec<_> = processes.iter().filter(|process| has_no_memberlist(process)).collect();
    let first_process = matching.first()?;
    let (negation, possessive) =
        if matching.len() == 1 { ("doesn’t", "its") } else { ("don’t", "their") };
    let names = format_names(matching.iter().map(|process| &process.name));
    Some(Finding::new(
        FindingKind::NoMemberlist,
        Verdict::CantTell,
        format!("{names} {negation} use memberlist: {possessive} rings are in memory, in Consul or in etcd."),
        "kvstore.store on /config says which. Rings in memory only work for a single process: several wouldn’t see each other.",
        NextStep::with_command("Ask the same process for its ring", fetch_ring_command(Some(first_process))),
    ))
}
