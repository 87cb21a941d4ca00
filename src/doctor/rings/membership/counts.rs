//! Diagnoses a cluster without any `/ring` response, from the members of memberlist and the ingester counts
//! in metrics.

use crate::doctor::rings::problem::without_rings::{IngesterCounts, RinglessProblem as Problem};
use crate::doctor::rings::{Finding, ProcessEvidence, RingAssumptions, pods};
use crate::dskit::ring::{push_quorum, query_quorum};

/// Returns the one finding that can be made without a `/ring` response, if there is any.
pub(crate) fn diagnose_without_rings(
    processes: &[ProcessEvidence],
    assumptions: &RingAssumptions,
) -> Option<Finding> {
    let matching = |predicate: fn(&ProcessEvidence) -> bool| {
        Some(processes.iter().filter(|process| predicate(process)).collect::<Vec<_>>())
            .filter(|all| !all.is_empty())
    };
    let unresponsive = || matching(ProcessEvidence::is_unresponsive);
    let members = || {
        let memberlists = processes.iter().filter_map(|process| Some((process, process.memberlist()?)));
        let (process, memberlist) = memberlists.max_by_key(|(_, memberlist)| memberlist.members.len())?;
        let replication_factor = assumptions.ring.replication_factor;
        let is_quorum_lost = memberlist.members.len() < push_quorum(replication_factor);
        let lost = unresponsive().filter(|_| is_quorum_lost).unwrap_or_default();
        Some(Problem::MemberlistOnly { process, memberlist, lost, replication_factor })
    };
    let counts = || processes.iter().filter_map(|process| count_ingesters(process, assumptions));
    let failed_requests = || {
        unresponsive()
            .map(Problem::Unresponsive)
            .or_else(|| matching(has_no_memberlist).map(Problem::NoMemberlist))
            .or_else(|| matching(ProcessEvidence::lacks_ring_endpoint).map(Problem::NoRingEndpoint))
            .or_else(|| counts().next().map(Problem::MetricsOnly))
    };
    counts()
        .find(|counts| counts.do_pushes_fail || counts.do_queries_fail)
        .map(Problem::TooFewInMetrics)
        .or_else(members)
        .map(Finding::from)
        .or_else(|| pods::check_not_running(processes).map(Finding::from))
        .or_else(|| failed_requests().map(Finding::from))
        .or_else(|| pods::check_all_running(processes).map(Finding::from))
}

/// The ingesters that a process's metrics count.
fn count_ingesters<'a>(
    process: &'a ProcessEvidence,
    assumptions: &RingAssumptions,
) -> Option<IngesterCounts<'a>> {
    let metrics = process.pages()?.metrics.as_ref()?;
    let count_in_states = |states: &[&str]| -> usize {
        let matching = metrics.ring_members.iter().filter(|((ring, state), _)| {
            ring == "ingester" && states.iter().any(|wanted| wanted.eq_ignore_ascii_case(state))
        });
        matching.map(|(_, count)| *count as usize).sum()
    };
    let replication_factor = assumptions.ring.replication_factor;
    let (unhealthy, active) = (count_in_states(&["Unhealthy"]), count_in_states(&["ACTIVE"]));
    let readable = active + count_in_states(&["LEAVING", "PENDING"]);
    let total = readable + unhealthy + count_in_states(&["JOINING"]);
    // With zone awareness, all unhealthy ingesters may be in one zone.
    let do_queries_fail = if assumptions.ring.zone_awareness_enabled {
        readable == 0
    } else {
        readable < query_quorum(total, replication_factor)
    };
    let do_pushes_fail = active < push_quorum(replication_factor);
    let counts =
        IngesterCounts { process, active, total, replication_factor, do_pushes_fail, do_queries_fail };
    (total > 0).then_some(counts)
}

fn has_no_memberlist(process: &ProcessEvidence) -> bool {
    process.answer.as_ref().is_ok_and(|pages| pages.has_no_memberlist)
}
