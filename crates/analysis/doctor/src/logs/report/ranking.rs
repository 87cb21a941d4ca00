//! Sorts incidents by urgency, both inferred causes and recognised messages, and lists each symptom under the
//! incident that caused it.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use ringside_engine::base::sort;
use ringside_engine::base::text::capitalize;
use ringside_finding::Verdict;

use super::message::{self, CAUSE_LAG_SECS};
use crate::logs::analysis::LogAnalysis;
use crate::logs::catalogue::{Catalogue, EntryRole, FailureEffect, Rating, RatingRule};
use crate::logs::cause::{Cause, DraftIncident, UserImpact, find_causes};
use crate::logs::model::{Incident, RelatedLines};
use crate::logs::parse::fields::LogFields;

/// Messages with a lower weight than this are never treated as the cause of others.
const MIN_CAUSE_WEIGHT: u8 = 50;

/// An incident that has no title, explanation or advice yet.
pub(super) enum Candidate {
    Message { incident: Incident, entry: usize, rule: Option<&'static RatingRule> },
    Inferred(Cause),
}

impl Candidate {
    const fn incident(&self) -> &Incident {
        match self {
            Self::Message { incident, .. } | Self::Inferred(Cause { incident, .. }) => incident,
        }
    }

    const fn entry(&self) -> Option<usize> {
        if let Self::Message { entry, .. } = self { Some(*entry) } else { None }
    }

    fn weight(&self) -> u8 {
        match self {
            Self::Message { entry, .. } => Catalogue::embedded().entries[*entry].weight,
            Self::Inferred(cause) => cause.template().weight,
        }
    }

    fn is_symptom(&self) -> bool {
        self.entry().is_some_and(|entry| Catalogue::embedded().effect(entry).is_some())
    }

    /// Whether its own text says what the failed queries in the log mean.
    const fn accounts_for_failed_queries(&self) -> bool {
        matches!(self, Self::Message { rule: Some(rule), .. } if rule.when.queries_fail)
    }

    fn sort_key(&self) -> impl Ord + use<> {
        let incident = self.incident();
        let urgency =
            (incident.verdict(), incident.routine, self.weight() < MIN_CAUSE_WEIGHT, self.is_symptom());
        (urgency, Reverse(self.weight()), incident.first.is_none(), incident.first, self.entry())
    }

    fn explains(&self, other: &Self) -> bool {
        let (cause, effect) = (self.incident(), other.incident());
        let times = cause.first.zip(effect.last);
        let follows =
            other.is_symptom() && times.is_none_or(|(first, last)| last >= first.plus_secs(-CAUSE_LAG_SECS));
        match self {
            _ if !effect.verdict().needs_attention() => false,
            Self::Inferred(inferred) => {
                let template = inferred.template();
                let passes = effect.verdict() != Verdict::Act && template.passing.contains(&effect.id);
                let is_much_later = effect.last > cause.last.map(|last| last.plus_secs(2 * CAUSE_LAG_SECS));
                !(is_much_later && template.is_brief)
                    && (follows && !template.is_narrow || passes || template.explains(&effect.id))
            }
            // A known message explains the symptoms of the same pods.
            Self::Message { .. } => {
                let is_cause = cause.verdict() == Verdict::Act && self.weight() >= MIN_CAUSE_WEIGHT;
                let has_same_pods = effect.pods.iter().all(|pod| cause.pods.contains(pod));
                // Fluent Bit announces the retry of a push on a line without its error.
                let only_retries = other.entry().is_some_and(is_retry)
                    && cause.reasons.iter().any(|reason| reason.id == effect.id)
                    && effect
                        .evidence
                        .iter()
                        .all(|line| LogFields::parse(&line.text).errors().next().is_none());
                (is_cause && follows || only_retries) && has_same_pods && self.entry() != other.entry()
            }
        }
    }

    fn word(self, analysis: &LogAnalysis<'_>) -> DraftIncident {
        match self {
            Self::Message { incident, entry, rule } => message::word(analysis, incident, entry, rule),
            Self::Inferred(cause) => cause.word(),
        }
    }
}

/// Incidents, most urgent first, each with those that it explains.
pub(super) struct Ranking(Vec<(Candidate, Vec<Candidate>)>);

impl Ranking {
    pub(super) fn new(analysis: &LogAnalysis<'_>, mut messages: Vec<Candidate>) -> Self {
        let says_more = |message: &Candidate, guess: &Cause| {
            let Incident { pods, .. } = message.incident();
            let has_same_pod = pods.iter().any(|pod| guess.incident.pods.contains(pod));
            let outweighs =
                message.incident().verdict() == Verdict::Act && message.weight() >= guess.template().weight;
            outweighs && !message.is_symptom() && (has_same_pod || *pods == analysis.totals.files)
        };
        let mut causes = find_causes(analysis);
        causes.retain(|cause| !cause.template().is_guess || !messages.iter().any(|it| says_more(it, cause)));
        let mut causes: Vec<_> = causes.into_iter().map(Candidate::Inferred).collect();
        sort::by_key(&mut causes, Candidate::sort_key);
        sort::by_key(&mut messages, Candidate::sort_key);

        // Inferred causes come first, so that they absorb their symptoms even if the cause is over and the
        // symptoms have worse verdicts.
        let mut roots = Vec::<(Candidate, Vec<Candidate>)>::new();
        for candidate in causes.into_iter().chain(messages) {
            match roots.iter_mut().find(|(root, _)| root.explains(&candidate)) {
                Some((_, symptoms)) => symptoms.push(candidate),
                None => roots.push((candidate, Vec::new())),
            }
        }
        sort::by_key(&mut roots, |(root, _)| root.sort_key());
        Self(roots)
    }

    /// The verdict of the most urgent cause, for each catalogue entry that is a symptom.
    pub(super) fn symptom_verdicts(&self) -> BTreeMap<usize, Verdict> {
        let verdicts = self.0.iter().rev().flat_map(|(root, symptoms)| {
            symptoms.iter().filter_map(|symptom| Some((symptom.entry()?, root.incident().verdict())))
        });
        verdicts.collect()
    }

    pub(super) fn word(self, analysis: &LogAnalysis<'_>) -> Vec<DraftIncident> {
        let mut drafts = Vec::new();
        for (root, symptoms) in self.0 {
            let has_own_consequence = root.accounts_for_failed_queries();
            let mut draft = root.word(analysis);
            let incident = &mut draft.incident;
            for symptom in symptoms {
                let Incident { id, title, count, symptoms, reasons, .. } = symptom.word(analysis).incident;
                let related = RelatedLines { id, title, count };
                merge_related(&mut incident.symptoms, std::iter::once(related).chain(symptoms));
                merge_related(&mut incident.reasons, reasons.into_iter());
            }
            if incident.told {
                incident.happened = match incident.consequence.as_str() {
                    "" => "No push or query failed because of it, as far as these logs show.".to_owned(),
                    consequence => format!("{}.", capitalize(consequence)),
                };
            } else if drafts.is_empty()
                && !incident.routine
                && !has_own_consequence
                && !is_request_failure(&incident.id)
            {
                let explains_requests = incident.symptoms.iter().any(|it| is_request_failure(&it.id));
                let since = incident.first.filter(|_| !explains_requests);
                let since = since.map(|time| time.plus_secs(-CAUSE_LAG_SECS));
                incident.consequence = UserImpact::from_analysis(analysis).describe(since);
            }
            drafts.push(draft);
        }
        drafts
    }
}

fn is_retry(entry: usize) -> bool {
    let entry = &Catalogue::embedded().entries[entry];
    entry.verdict == Rating::Wait && Catalogue::embedded().has_role(&entry.id, EntryRole::Client)
}

fn is_request_failure(id: &str) -> bool {
    let effect = Catalogue::embedded().index_of(id).and_then(|entry| Catalogue::embedded().effect(entry));
    matches!(effect, Some(FailureEffect::PushesFail | FailureEffect::QueriesFail))
}

/// Merges `new` into `existing`, adding up the counts of each entry.
pub(super) fn merge_related(existing: &mut Vec<RelatedLines>, new: impl Iterator<Item = RelatedLines>) {
    for related in new {
        match existing.iter_mut().find(|entry| entry.id == related.id) {
            Some(entry) => entry.count += related.count,
            None => existing.push(related),
        }
    }
    sort::by(existing, |a, b| b.count.cmp(&a.count).then_with(|| a.id.cmp(&b.id)));
}
