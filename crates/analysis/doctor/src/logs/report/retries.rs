//! Adds what only a client's log shows: whether its retries go on, and whether it has dropped lines.

use ringside_engine::base::sort;
use ringside_finding::Verdict;

use crate::logs::analysis::LogAnalysis;
use crate::logs::analysis::groups::{Delivery, LineGroup};
use crate::logs::analysis::rating::GroupRating;
use crate::logs::catalogue::{Catalogue, EntryRole, Rating};
use crate::logs::cause::{CauseKind, DraftIncident};
use crate::logs::model::Incident;
use crate::logs::parse::request::Outcome;

const LASTING: &str =
    "Its retries have failed for more than a minute. A client drops its lines once it runs out of retries.";
const OVER: &str = "Its retries went on for minutes, and have stopped. Lines may be missing from that time.";
const DROPPED_EARLIER: &str = "The client retries, but it has already dropped other lines.";

pub(super) fn add_to(
    drafts: &mut [DraftIncident],
    analysis: &LogAnalysis<'_>,
    groups: &[(&LineGroup, GroupRating)],
) {
    let has_loss = groups.iter().any(|(group, _)| group.key.delivery == Some(Delivery::Dropped));
    let has_given_up = analysis.requests.series.keys().any(|key| key.outcome == Outcome::GivenUp);

    for DraftIncident { incident, .. } in drafts.iter_mut() {
        let own_rating = rating_as_client(&incident.id);
        let lists_drop = client_ratings(incident).any(|rating| rating == Rating::Act);
        match (own_rating, incident.verdict()) {
            (Some(Rating::Wait), Verdict::Act) => LASTING.clone_into(&mut incident.why),
            (Some(Rating::Wait), Verdict::CantTell) => OVER.clone_into(&mut incident.why),
            _ => {}
        }
        if own_rating.is_none() && has_given_up && lists_drop {
            let separator = if incident.consequence.is_empty() { "" } else { ", and " };
            incident.consequence += &format!("{separator}a client has dropped lines");
        }

        // No wait brings dropped lines back, whatever has become of their cause.
        let is_about_delivery = own_rating.is_some()
            || client_ratings(incident).next().is_some()
            || CauseKind::of(incident) == Some(CauseKind::Requests);
        let is_too_calm = match incident.verdict() {
            Verdict::Wait => has_loss && is_about_delivery,
            Verdict::Harmless => lists_drop,
            _ => false,
        };
        if is_too_calm {
            incident.verdict = Verdict::CantTell.into();
            (incident.until, incident.waits_for_rings) = (None, false);
            if own_rating.is_some() {
                DROPPED_EARLIER.clone_into(&mut incident.why);
            }
        }
    }
    sort::by_key(drafts, |draft| draft.incident.verdict());
}

/// `None` unless the entry is a client's wording. Those for a drop have the rating `Act`.
fn rating_as_client(id: &str) -> Option<Rating> {
    let catalogue = Catalogue::embedded();
    let index = catalogue.index_of(id).filter(|_| catalogue.has_role(id, EntryRole::Client))?;
    Some(catalogue.entries[index].verdict)
}

fn client_ratings(incident: &Incident) -> impl Iterator<Item = Rating> {
    incident.reasons.iter().chain(&incident.symptoms).filter_map(|lines| rating_as_client(&lines.id))
}
