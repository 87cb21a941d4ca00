//! Adds what only a client's log shows: whether it still retries, or has dropped its lines.

use ringside_engine::base::text::join_sentences;
use ringside_finding::Verdict;

use crate::logs::analysis::LogAnalysis;
use crate::logs::analysis::groups::LineGroup;
use crate::logs::analysis::rating::GroupRating;
use crate::logs::catalogue::{Catalogue, EntryRole, Rating};
use crate::logs::cause::DraftIncident;
use crate::logs::model::Incident;

const UNTIL: &str = "a retry succeeds. If the retries go on for a minute, check again with the new lines";
const NOTHING_LOST: &str = "The client retries, so nothing is lost yet.";
const LASTING: &str =
    "Its retries have failed for more than a minute. A client drops its lines once it runs out of retries.";

pub(super) fn add_to(
    drafts: &mut [DraftIncident],
    analysis: &LogAnalysis<'_>,
    groups: &[(&LineGroup, GroupRating)],
) {
    let outer =
        groups.iter().filter(|(group, rated)| !group.key.is_inner && rated.rating != Rating::Harmless);
    let ratings: Vec<_> = outer.map(|(group, rated)| group.key.delivery.map(|_| rated.rating)).collect();
    let has_only_brief_retries = !ratings.is_empty() && ratings.iter().all(|it| *it == Some(Rating::Wait));
    let has_given_up = analysis.requests.series.values().any(|series| series.is_given_up);

    for (index, DraftIncident { incident, .. }) in drafts.iter_mut().enumerate() {
        match rating_as_client(&incident.id) {
            Some(Rating::Wait) if incident.verdict() == Verdict::Act => LASTING.clone_into(&mut incident.why),
            Some(_) => {}
            // A cause only follows from the error, and knows nothing of the retries.
            None if has_only_brief_retries && incident.verdict() != Verdict::Harmless => calm(incident),
            None if has_given_up && index == 0 && has_client_lines(incident) => {
                let separator = if incident.consequence.is_empty() { "" } else { ", and " };
                incident.consequence += &format!("{separator}a client has dropped lines");
            }
            None => {}
        }
    }
}

/// `None` unless the entry is a client's wording.
fn rating_as_client(id: &str) -> Option<Rating> {
    let catalogue = Catalogue::embedded();
    let index = catalogue.index_of(id).filter(|_| catalogue.has_role(id, EntryRole::Client))?;
    Some(catalogue.entries[index].verdict)
}

fn has_client_lines(incident: &Incident) -> bool {
    incident.reasons.iter().chain(&incident.symptoms).any(|lines| rating_as_client(&lines.id).is_some())
}

fn calm(incident: &mut Incident) {
    incident.verdict = incident.verdict().at_most(Verdict::Wait).into();
    incident.why = join_sentences([&*incident.why, NOTHING_LOST]);
    incident.until = Some(UNTIL.to_owned());
    incident.waits_for_rings = false;
}
