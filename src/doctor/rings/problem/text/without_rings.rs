//! Words what is known without a ring.

use std::cmp::Reverse;

use super::{Class, finding};
use crate::base::text::{
    capitalize, format_bytes, format_short_list, is_or_are, join_sentences, plural_without_separators,
};
use crate::cluster::command::Action;
use crate::cluster::endpoints::memberlist::MemberlistPage;
use crate::doctor::finding::Headline;
use crate::doctor::rings::problem::without_rings::{IngesterCounts, RinglessProblem};
use crate::doctor::rings::wording::{
    fetch_all_rings_step, fetch_ring_command, format_names, not_responding_text,
};
use crate::doctor::rings::{Finding, NextStep, ProcessEvidence};
use crate::dskit::ring::{push_quorum, query_quorum};
use crate::loki::service::describe_failures;

impl From<RinglessProblem<'_>> for Finding {
    fn from(problem: RinglessProblem<'_>) -> Self {
        let class = problem.classify();
        match problem {
            RinglessProblem::Unresponsive(processes) => unresponsive(class, &processes),
            RinglessProblem::MemberlistOnly { process, memberlist, lost, replication_factor } => {
                memberlist_only(class, process, memberlist, &lost, replication_factor)
            }
            RinglessProblem::TooFewInMetrics(counts) => too_few_in_metrics(class, &counts),
            RinglessProblem::MetricsOnly(IngesterCounts { process, active, total, .. }) => finding(
                class,
                format!("{} counts {active} of {total} ingesters as ACTIVE.", process.name),
                "Metrics only count. The rings show which ingesters are missing, and whether they respond.",
                fetch_all_rings_step(),
            ),
            RinglessProblem::NoRingEndpoint(processes) => no_ring_endpoint(class, &processes),
            RinglessProblem::NoMemberlist(processes) => no_memberlist(class, &processes),
        }
    }
}

fn names(processes: &[&ProcessEvidence]) -> String {
    format_names(processes.iter().map(|process| &process.name))
}

fn not_responding(processes: &[&ProcessEvidence]) -> String {
    format!("{} {}.", names(processes), not_responding_text(processes.len()))
}

fn unresponsive(class: Class, processes: &[&ProcessEvidence]) -> Finding {
    let (consequence, subject_and_verb, pronoun) = match processes.len() {
        1 => ("", "it is", "it"),
        _ => ("If they are down, pushes and queries fail.", "they are", "they"),
    };
    let error = processes[0].answer.as_ref().err().filter(|error| !error.is_empty());
    let error_note = error.map_or_else(String::new, |error| format!(" The error is: {error}."));
    finding(
        class,
        Headline::new(not_responding(processes), consequence),
        format!("Either {subject_and_verb} down, or {pronoun} can’t be reached from here.{error_note}"),
        NextStep::with_command(format!("See whether {subject_and_verb} running"), Action::ListPods),
    )
    .with_instances(processes.iter().map(|process| &process.name))
}

fn memberlist_only(
    class: Class,
    process: &ProcessEvidence,
    memberlist: &MemberlistPage,
    lost: &[&ProcessEvidence],
    replication_factor: usize,
) -> Finding {
    let count = memberlist.members.len();
    let members = match count {
        1 => format!("{} sees no other process in memberlist.", process.name),
        _ => format!("{count} processes are in memberlist."),
    };
    let consequence = match lost.len() {
        0 => "No ring page yet.".to_owned(),
        lost_count => format!(
            "{} If {}, {}.",
            not_responding(lost),
            if lost_count == 1 { "it is an ingester" } else { "they are ingesters" },
            describe_failures(true, count < query_quorum(count + lost_count, replication_factor))
        ),
    };
    let mut sizes: Vec<_> = memberlist.sizes.iter().collect();
    sizes.sort_by_key(|(_, size)| Reverse(**size));
    let sizes: Vec<_> =
        sizes.iter().map(|(key, size)| format!("{key} ({})", format_bytes(**size as usize))).collect();
    let keys_note = if sizes.is_empty() {
        String::new()
    } else {
        format!("Keys in memberlist: {}.", format_short_list(&sizes, 4))
    };
    let explanation = format!(
        "Memberlist still lists a process for half a minute after it died, and not every process is in a ring. With \
         replication factor {replication_factor}, pushes need {} ingesters.",
        push_quorum(replication_factor)
    );
    finding(
        class,
        Headline::from_sentences([members, consequence]),
        join_sentences([&*explanation, &*keys_note]),
        NextStep::with_command("Ask the same process for its ring", fetch_ring_command(Some(process))),
    )
}

fn too_few_in_metrics(class: Class, counts: &IngesterCounts<'_>) -> Finding {
    let IngesterCounts { process, active, total, replication_factor, do_pushes_fail, do_queries_fail } =
        *counts;
    let (name, required) = (&process.name, push_quorum(replication_factor));
    let failures = describe_failures(true, do_queries_fail);
    let consequence = if do_pushes_fail {
        format!("{}.", capitalize(failures))
    } else {
        "If zone awareness is off, queries fail, and so do pushes to some streams.".to_owned()
    };
    let headline = if active == total && do_pushes_fail {
        [
            format!("{name} sees only {}.", plural_without_separators(total, "ingester")),
            format!("Replication factor {replication_factor} needs {required}, so {failures}."),
        ]
    } else if total == 1 {
        [format!("The only ingester isn’t ACTIVE, according to {name}."), consequence]
    } else {
        [
            format!("{active} of {total} ingesters {} ACTIVE, according to {name}.", is_or_are(active)),
            consequence,
        ]
    };
    finding(
        class,
        Headline::from_sentences(headline),
        format!(
            "Pushes need {required} of them with replication factor {replication_factor}. Metrics only have numbers; \
             a ring page has the names."
        ),
        NextStep::with_command(
            "Ask the same process for its ring, which names them",
            fetch_ring_command(Some(process)),
        ),
    )
}

fn no_ring_endpoint(class: Class, processes: &[&ProcessEvidence]) -> Finding {
    let verb_phrase = if processes.len() == 1 { "is running, but has" } else { "are running, but have" };
    finding(
        class,
        format!("{} {verb_phrase} no /ring.", names(processes)),
        "Ingesters have no /ring before Loki 3.3, but distributors and queriers do. With server.http_path_prefix, the \
         path starts with that prefix.",
        NextStep::with_command("Ask a distributor or a querier for its ring", fetch_ring_command(None)),
    )
}

fn no_memberlist(class: Class, processes: &[&ProcessEvidence]) -> Finding {
    let (negation, possessive) =
        if processes.len() == 1 { ("doesn’t", "its") } else { ("don’t", "their") };
    finding(
        class,
        format!(
            "{} {negation} use memberlist: {possessive} rings are in memory, in Consul or in etcd.",
            names(processes)
        ),
        "kvstore.store on /config says which. Rings in memory only work for a single process: several wouldn’t see \
         each other.",
        NextStep::with_command("Ask the same process for its ring", fetch_ring_command(Some(processes[0]))),
    )
}
