//! How connections to the addresses in the lines ended.

use std::collections::{BTreeMap, BTreeSet};

use super::Analysis;
use super::groups::NO_PEER;
use crate::base::text::short_list;
use crate::doctor::logs::model::Incident;

/// How many addresses are named for each outcome; others are counted.
const NAMED: usize = 3;

/// Words in an error, and what they mean for one address and for several.
const OUTCOMES: [(&[&str], [&str; 2]); 4] = [
    (&["refused"], ["refuses connections", "refuse connections"]),
    (&["timeout", "timed out", "deadline"], ["isn\u{2019}t responding", "aren\u{2019}t responding"]),
    (&["no route to host", "unreachable"], ["can\u{2019}t be reached", "can\u{2019}t be reached"]),
    (&["no such host"], ["can\u{2019}t be found in DNS", "can\u{2019}t be found in DNS"]),
];
const OTHER: [&str; 2] = ["fails", "fail"];

/// How each address of an incident answered: `10.0.0.7:7946 refuses connections, 10.0.0.8:7946 isn't responding`.
pub(crate) fn outcomes(analysis: &Analysis<'_>, incident: &Incident) -> Option<String> {
    let mut by_outcome = BTreeMap::<usize, BTreeSet<String>>::new();
    for group in &analysis.groups.all {
        let entry = analysis.catalogue.canonical(group.key.entry as usize);
        let pod = analysis.processes[group.key.process as usize].shown_name();
        let is_its = analysis.catalogue.entries[entry].id == incident.id
            && !group.key.is_inner
            && group.key.peer != NO_PEER
            && incident.pods.iter().any(|known| known == pod);
        let Some(line) = group.evidence.last().filter(|_| is_its) else { continue };
        let text = line.text.to_ascii_lowercase();
        let outcome = OUTCOMES.iter().position(|(marks, _)| marks.iter().any(|mark| text.contains(mark)));
        let peer = analysis.pod_of_peer(analysis.groups.peer_name(group.key.peer));
        by_outcome.entry(outcome.unwrap_or(OUTCOMES.len())).or_default().insert(peer);
    }
    let told = by_outcome.into_iter().map(|(outcome, peers)| {
        let does = OUTCOMES.get(outcome).map_or(OTHER, |(_, does)| *does);
        let peers = Vec::from_iter(peers);
        format!("{} {}", short_list(&peers, NAMED), does[usize::from(peers.len() > 1)])
    });
    let told = Vec::from_iter(told).join(", ");
    (!told.is_empty()).then_some(told)
}
