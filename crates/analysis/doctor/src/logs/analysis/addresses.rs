//! Summarises how connections to the addresses in an incident's log lines failed.

use std::collections::{BTreeMap, BTreeSet};

use super::LogAnalysis;
use super::groups::NO_PEER;
use crate::logs::catalogue::Catalogue;
use crate::logs::model::Incident;
use crate::logs::report::wording::list_names;

/// For each kind of connection failure: the substrings that identify it in an error, and its description in
/// the singular and the plural.
const CONNECTION_FAILURES: [(&[&str], [&str; 2]); 5] = [
    (&["refused"], ["refuses connections", "refuse connections"]),
    (&["timeout", "timed out", "deadline"], ["isn’t responding", "aren’t responding"]),
    (&["no route to host", "unreachable"], ["can’t be reached", "can’t be reached"]),
    (&["no such host"], ["can’t be found in DNS", "can’t be found in DNS"]),
    // Any other error.
    (&[""], ["fails", "fail"]),
];

/// Describes how the connection to each address of an incident failed: `10.0.0.7:7946 refuses connections,
/// 10.0.0.8:7946 isn't responding`.
pub(crate) fn describe_connection_failures(
    analysis: &LogAnalysis<'_>,
    incident: &Incident,
) -> Option<String> {
    let mut peers_by_failure = BTreeMap::<usize, BTreeSet<String>>::new();
    for group in &analysis.groups.all {
        let belongs_to_incident = Catalogue::embedded().entries[group.canonical_index()].id == incident.id
            && !group.key.is_inner
            && group.key.peer != NO_PEER
            && analysis.is_logged_by(group, &incident.pods);
        let Some(line) = group.evidence.last().filter(|_| belongs_to_incident) else { continue };
        let text = line.text.to_ascii_lowercase();
        let failure_index = CONNECTION_FAILURES
            .iter()
            .position(|(needles, _)| needles.iter().any(|needle| text.contains(needle)));
        let peer = analysis.pod_of_peer(&group.peer);
        peers_by_failure.entry(failure_index?).or_default().insert(peer);
    }
    let clauses = peers_by_failure.into_iter().map(|(failure_index, peers)| {
        let (_, [singular, plural]) = CONNECTION_FAILURES[failure_index];
        let phrase = if peers.len() > 1 { plural } else { singular };
        format!("{} {phrase}", list_names(&Vec::from_iter(peers)))
    });
    let description = clauses.into_iter().collect::<Vec<_>>().join(", ");
    (!description.is_empty()).then_some(description)
}
