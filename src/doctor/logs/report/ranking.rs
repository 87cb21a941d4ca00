//! Sorts incidents by urgency, both inferred causes and recognised messages, and lists each symptom under the
//! incident that caused it.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::quote::{is_about_limit, shorten, with_tenant};
use super::rejections;
use crate::base::text::{capitalize, fill_template, format_short_list};
use crate::doctor::finding::Verdict;
use crate::doctor::logs::analysis::groups::{LineGroup, NO_PEER};
use crate::doctor::logs::analysis::{LogAnalysis, addresses};
use crate::doctor::logs::catalogue::placeholders::{Placeholders, Subject, Tense};
use crate::doctor::logs::catalogue::{
    Catalogue, CatalogueEntry, EntryRole, FailureEffect, LifecycleMark, RatingRule,
};
use crate::doctor::logs::cause;
use crate::doctor::logs::cause::{Cause, UserImpact};
use crate::doctor::logs::model::{ConfigClue, Incident, RelatedLines};
use crate::doctor::logs::parse::fields::LogFields;
use crate::doctor::logs::parse::kubernetes_events;

/// Messages with a lower weight than this are never treated as the cause of others.
const MIN_CAUSE_WEIGHT: u8 = 50;

/// A symptom may be logged this long before its cause.
const CAUSE_LAG_SECS: i64 = 60;

/// The maximum length of a quote in a title.
const MAX_QUOTE_CHARS: usize = 200;

/// The value of `from` in catalogue entries for Kubernetes events.
const KUBERNETES_SOURCE: &str = "Kubernetes";

/// If more members than this are unresponsive, the fault probably isn't theirs, so they aren't named.
const MAX_NAMED_MEMBERS: usize = 4;

/// If many members are unresponsive, a member is ignored as noise if it is reported this many times less
/// often than the most frequently reported one.
const NOISE_RATIO: u64 = 10;

/// An incident with the data that is needed to rank it.
pub(crate) struct RankedIncident {
    incident: Incident,
    /// The index of the catalogue entry; `None` for an inferred cause.
    entry: Option<usize>,
    weight: u8,
    /// The title without its quote.
    short_title: String,
    /// The template of an inferred cause.
    template: Option<&'static cause::CauseTemplate>,
}

pub(crate) struct Ranking {
    /// Most urgent first.
    pub(crate) incidents: Vec<Incident>,
    /// The title of the first incident, without its quote.
    pub(crate) short_title: String,
    /// The verdict of the cause, for each catalogue entry that is a symptom.
    pub(crate) symptom_verdicts: BTreeMap<usize, Verdict>,
}

pub(crate) fn rank(analysis: &LogAnalysis<'_>, mut recognised: Vec<RankedIncident>) -> Ranking {
    let is_symptom =
        |item: &RankedIncident| item.entry.is_some_and(|entry| Catalogue::embedded().effect(entry).is_some());
    let has_better_message = |cause: &Cause| {
        recognised.iter().any(|item| {
            let same_pod = item.incident.pods.iter().any(|pod| cause.incident.pods.contains(pod));
            let outweighs = item.incident.verdict() == Verdict::Act && item.weight >= cause.template.weight;
            outweighs && !is_symptom(item) && (same_pod || item.incident.pods == analysis.totals.files)
        })
    };
    let causes = cause::find_causes(analysis)
        .into_iter()
        .filter(|cause| !cause.template.is_guess || !has_better_message(cause));
    let causes = causes.map(|cause| {
        let Cause { incident, short_title, template, .. } = cause;
        RankedIncident {
            incident,
            entry: None,
            weight: template.weight,
            short_title,
            template: Some(template),
        }
    });
    let sort_key = |item: &RankedIncident| {
        let incident = &item.incident;
        let urgency =
            (incident.verdict(), incident.routine, item.weight < MIN_CAUSE_WEIGHT, is_symptom(item));
        (urgency, Reverse(item.weight), incident.first.is_none(), incident.first, item.entry)
    };
    let mut causes: Vec<_> = causes.into_iter().collect();
    causes.sort_by_key(sort_key);
    recognised.sort_by_key(sort_key);
    let mut symptom_verdicts = BTreeMap::new();
    let mut top_level = Vec::<RankedIncident>::new();
    // Inferred causes come first, so that they absorb their symptoms even if the cause is over and the
    // symptoms have worse verdicts.
    for item in causes.into_iter().chain(recognised) {
        let cause = top_level.iter_mut().find(|cause| explains(cause, &item, is_symptom(&item)));
        match cause {
            Some(cause) => {
                symptom_verdicts.extend(item.entry.map(|entry| (entry, cause.incident.verdict())));
                absorb_symptom(&mut cause.incident, item.incident);
            }
            None => top_level.push(item),
        }
    }
    top_level.sort_by_key(sort_key);
    let short_title = top_level.first().map(|item| item.short_title.clone()).unwrap_or_default();
    let mut incidents: Vec<_> = top_level.into_iter().map(|item| item.incident).collect();
    if let Some(top_incident) = incidents.first_mut().filter(|first| !first.told && !first.routine) {
        let is_request_failure = |id: &str| {
            let effect =
                Catalogue::embedded().index_of(id).and_then(|entry| Catalogue::embedded().effect(entry));
            matches!(effect, Some(FailureEffect::PushesFail | FailureEffect::QueriesFail))
        };
        if !is_request_failure(&top_incident.id) {
            let explains_requests =
                top_incident.symptoms.iter().any(|symptom| is_request_failure(&symptom.id));
            let since =
                top_incident.first.filter(|_| !explains_requests).map(|time| time.plus_secs(-CAUSE_LAG_SECS));
            top_incident.consequence = UserImpact::from_analysis(analysis).describe(since);
        }
    }
    for inferred in incidents.iter_mut().filter(|incident| incident.told) {
        inferred.happened = match inferred.consequence.as_str() {
            "" => "No push or query failed because of it, as far as these logs show.".to_owned(),
            consequence => format!("{}.", capitalize(consequence)),
        };
    }
    Ranking { incidents, short_title, symptom_verdicts }
}

/// Words the title and the advice of a recognised message by what its lines say.
pub(super) fn word_incident(
    analysis: &LogAnalysis<'_>,
    mut incident: Incident,
    index: usize,
    rule: Option<&RatingRule>,
) -> RankedIncident {
    let (entry, texts) = (&Catalogue::embedded().entries[index], Catalogue::embedded().texts(index));
    let past = texts.past.as_ref().filter(|_| rule.is_some_and(|rule| rule.tense() == Tense::Past));
    let title = rule.and_then(|rule| rule.title.as_ref()).or(past).unwrap_or(match incident.count {
        _ if incident.peers.len() > 1 && !entry.many.is_empty() => &entry.many,
        2.. if !entry.again.is_empty() => &entry.again,
        _ => &texts.title,
    });
    let (pods, address) = (incident.pods.clone(), best_line(&incident).as_ref().and_then(find_address));
    let subject = Subject::of(&pods, &analysis.totals.files);
    let placeholders =
        Placeholders { subject, address: address.as_deref(), names: None, count: incident.count };
    (incident.title, incident.names_pod) = (placeholders.fill(title), subject.is_named_in(title));
    add_details(analysis, &mut incident, entry, rule);
    (incident.check, incident.fix) = (placeholders.fill(&incident.check), placeholders.fill(&incident.fix));
    let short_title = incident.title.clone();
    if !incident.quote.is_empty() {
        incident.title = format!("{short_title}: {}", incident.quote);
    }
    RankedIncident { incident, entry: Some(index), weight: entry.weight, short_title, template: None }
}

/// Returns the first of the lines that say the most. A tally or a remark may come before what Loki logged.
fn best_line(incident: &Incident) -> Option<LogFields<'_>> {
    let lines = incident.evidence.iter().map(|line| LogFields::parse(&line.text));
    lines.min_by_key(|fields| Reverse((fields.is_structured, fields.errors().next().is_some())))
}

/// Returns the address of the other process in a line.
fn find_address(fields: &LogFields<'_>) -> Option<String> {
    let in_field = ["addr", "address", "remote", "ingester", "from"].iter().find_map(|name| fields.get(name));
    let in_message = || fields.msg.split_once("from=")?.1.split([' ', ',']).next();
    let is_address = |text: &&str| {
        !text.is_empty() && text.chars().all(|c| c.is_ascii_alphanumeric() || ".:-_[]".contains(c))
    };
    in_field.or_else(in_message).or_else(|| fields.dialled_address()).filter(is_address).map(str::to_owned)
}

/// Adds details to the title, such as the node that a message is about, or the error with which a process
/// exits.
fn add_details(
    analysis: &LogAnalysis<'_>,
    incident: &mut Incident,
    entry: &CatalogueEntry,
    rule: Option<&RatingRule>,
) {
    let pods = incident.pods.clone();
    let exit_error = || {
        let processes =
            analysis.processes.iter().filter(|process| pods.iter().any(|pod| pod == process.display_name()));
        let mut runs = processes.flat_map(|process| &process.runs).filter(|run| run.has_crashed);
        runs.find_map(|run| Some(run.facts.exit_errors.first()?.text.clone()))
    };
    let is_about_peer = entry.peer.first().is_some_and(|name| name != "from");
    if entry.by_error && incident.verdict().needs_attention() {
        return explain_by_error(incident, rule);
    }
    let mut title_is_sentence = false;
    let peer_detail = match entry.peer.first().map(String::as_str) {
        Some("silent") if incident.peers.is_empty() => unresponsive_members(analysis, incident),
        Some("successor") => {
            let new_compactor = find_successor_compactor(analysis, incident);
            title_is_sentence = new_compactor.is_some();
            new_compactor.map(|pod| format!("{pod} has taken over"))
        }
        _ => None,
    };
    let detail = match entry.mark {
        _ if peer_detail.is_some() => peer_detail,
        _ if !entry.quote.is_empty() && incident.verdict().needs_attention() => {
            quoted_detail(analysis, incident, entry)
        }
        _ if entry.from == KUBERNETES_SOURCE => pods_of_events(incident),
        Some(LifecycleMark::Crashed) => exit_error().filter(|error| {
            let error = error.to_lowercase();
            !entry.patterns.iter().any(|pattern| pattern.to_lowercase().contains(&error))
        }),
        _ if is_about_peer && incident.verdict().needs_attention() && !incident.peers.is_empty() => {
            let names: Vec<_> = incident.peers.iter().map(|peer| peer.name.as_str()).collect();
            let names = format_short_list(&names, 2);
            // A bare partition ID could be mistaken for a count.
            Some(match (entry.peer.first().map(String::as_str), incident.peers.len()) {
                (Some("id"), 1) => format!("partition {names}"),
                (Some("id"), _) => format!("partitions {names}"),
                _ => names,
            })
        }
        _ => None,
    };
    let Some(detail) = detail else {
        if let Some(reason) = reason_phrase(analysis, incident) {
            incident.title.push_str(&format!(", because {reason}"));
        }
        return;
    };
    if let Some(delay) = rejections::format_lateness(&detail, incident.first) {
        incident.title.push_str(&format!(", {delay} behind"));
    }
    incident.clue = rejections::divided_rate_limit(&detail).map(ConfigClue::SharedLimit);
    if incident.clue.is_some() {
        incident.why.push_str(
            " The limit isn’t a round number, so it’s a share: with ingestion_rate_strategy: global, which is \
             Loki’s default, the distributors divide ingestion_rate_mb among themselves.",
        );
    }
    incident.quote = detail;
    incident.told = title_is_sentence;
}

/// Returns the part of the evidence that the catalogue entry asks to quote.
fn quoted_detail(analysis: &LogAnalysis<'_>, incident: &Incident, entry: &CatalogueEntry) -> Option<String> {
    match entry.quote.first().map(String::as_str) {
        Some("^") => return leading_names(incident),
        Some("@") => return addresses::describe_connection_failures(analysis, incident),
        _ => {}
    }
    let fields = best_line(incident)?;
    // A quote such as `{usage_percent} used` is put together from fields, if the line has all of them.
    let has_fields = |template: &&String| {
        template.contains('{')
            && template.split(['{', '}']).skip(1).step_by(2).all(|name| fields.get(name).is_some())
    };
    if let Some(template) = entry.quote.iter().find(has_fields) {
        return Some(fill_template(template, |name| fields.get(name).map(str::to_owned)));
    }
    let text = entry.quote.iter().find_map(|name| match name.strip_prefix('~') {
        Some(marker) => fields.msg.rsplit_once(marker).map(|(_, rest)| rest),
        None => fields.get(name),
    });
    let text = text.or_else(|| (!fields.is_structured).then_some(&*fields.msg))?;
    Some(with_tenant(shorten(text, MAX_QUOTE_CHARS), &fields))
}

/// Lists the names that the evidence lines start with. A word that ends with a colon is a label, not a name.
fn leading_names(incident: &Incident) -> Option<String> {
    let lines = incident.evidence.iter().map(|line| LogFields::parse(&line.text));
    let first_word =
        |line: LogFields<'_>| line.msg.split_whitespace().find(|word| *word != "|").map(str::to_owned);
    let names: BTreeSet<_> = lines.filter_map(first_word).filter(|name| !name.ends_with(':')).collect();
    (!names.is_empty()).then(|| format_short_list(&names.into_iter().collect::<Vec<_>>(), MAX_NAMED_MEMBERS))
}

/// Lists the pods that the incident's Kubernetes events are about.
fn pods_of_events(incident: &Incident) -> Option<String> {
    let events = incident.evidence.iter().filter_map(|line| kubernetes_events::parse(&line.text));
    let pods: Vec<_> = events.map(|event| event.pod).collect::<BTreeSet<_>>().into_iter().collect();
    (!pods.is_empty()).then(|| format_short_list(&pods, MAX_NAMED_MEMBERS))
}

/// Returns the related catalogue entry with an `as_reason` phrase and the highest weight, and its index, if
/// the incident needs action.
pub(super) fn find_reason(incident: &Incident) -> Option<(usize, &'static CatalogueEntry)> {
    let catalogue = Catalogue::embedded();
    let entry = |id: &str| catalogue.index_of(id).map(|index| (index, &catalogue.entries[index]));
    let (_, own) = entry(&incident.id).filter(|_| incident.verdict() == Verdict::Act)?;
    let related = incident.reasons.iter().chain(&incident.symptoms).filter_map(|related| entry(&related.id));
    // A reason is itself only explained by a weightier one. The lighter ones are its consequences.
    let reasons = related.filter(|(_, other)| {
        !other.as_reason.is_empty() && (own.as_reason.is_empty() || other.weight > own.weight)
    });
    reasons.max_by_key(|(_, other)| other.weight)
}

/// Words the reason for an incident, with the names in the reason's lines.
fn reason_phrase(analysis: &LogAnalysis<'_>, incident: &Incident) -> Option<String> {
    let (index, entry) = find_reason(incident)?;
    let groups = analysis.groups.all.iter().filter(|group| {
        group.key.entry as usize == index
            && group.key.peer != NO_PEER
            && analysis.is_logged_by(group, &incident.pods)
    });
    let names: BTreeSet<_> = groups.map(|group| analysis.groups.peer_name(group.key.peer)).collect();
    let names: Vec<_> = names.into_iter().collect();
    let names = (!names.is_empty()).then(|| format_short_list(&names, 2));
    Some(Placeholders { names: names.as_deref(), ..Placeholders::default() }.fill(&entry.as_reason))
}

/// Lists the members that didn't respond to the incident's pods at that time, if there are only a few.
fn unresponsive_members(analysis: &LogAnalysis<'_>, incident: &Incident) -> Option<String> {
    let is_unresponsive = |group: &&LineGroup| {
        group.effect() == Some(FailureEffect::NoAnswer)
            && group.key.peer != NO_PEER
            && analysis.is_logged_by(group, &incident.pods)
            && group.last_time >= incident.first.map(|time| time.plus_secs(-CAUSE_LAG_SECS))
            && group.first_time <= incident.last
    };
    let mut counts = BTreeMap::<String, u64>::new();
    for group in analysis.groups.all.iter().filter(is_unresponsive) {
        *counts.entry(analysis.pod_of_peer(analysis.groups.peer_name(group.key.peer))).or_default() +=
            group.count;
    }
    // A pod that can't reach some members occasionally also suspects healthy ones, because it relies on the
    // unreachable members for indirect probes.
    let max_count =
        counts.values().copied().max().filter(|_| counts.len() > MAX_NAMED_MEMBERS).unwrap_or_default();
    let names: Vec<_> = counts
        .into_iter()
        .filter(|(_, count)| count * NOISE_RATIO >= max_count)
        .map(|(name, _)| name)
        .collect();
    (1..=MAX_NAMED_MEMBERS).contains(&names.len()).then(|| format_short_list(&names, MAX_NAMED_MEMBERS))
}

/// Returns the pod that has taken over compaction since the incident.
fn find_successor_compactor(analysis: &LogAnalysis<'_>, incident: &Incident) -> Option<String> {
    let since = incident.first.map(|time| time.plus_secs(-CAUSE_LAG_SECS));
    let groups = analysis.groups_with_role(EntryRole::TakesOver).filter(|group| group.last_time >= since);
    let latest_group = groups.max_by_key(|group| (group.last_time, group.last_position))?;
    let pod = analysis.processes[latest_group.key.process as usize].display_name();
    (!incident.pods.iter().any(|incident_pod| incident_pod == pod)).then(|| pod.to_owned())
}

/// Appends an explanation of the line's error to the title, and replaces the incident's advice with the
/// advice for that error.
fn explain_by_error(incident: &mut Incident, rule: Option<&RatingRule>) {
    let Some(fields) = best_line(incident) else { return };
    // An error also counts as empty if it is only the header of a Go multi-error ("2 errors occurred:").
    let is_empty_error = |error: &str| {
        let error = error.trim_end_matches(':');
        matches!(error, "" | "null" | "<nil>")
            || error.ends_with("error occurred")
            || error.ends_with("errors occurred")
    };
    let Some(error) = fields.errors().find(|error| !is_empty_error(error)) else { return };
    let advice = cause::advice_for_error(error);
    // The rule already has a title and advice, but doesn't say which tenant's limit was hit.
    if rule.is_some_and(|rule| rule.title.is_some()) {
        if is_about_limit(error) {
            incident.quote = with_tenant(shorten(error, MAX_QUOTE_CHARS), &fields);
        }
        return;
    }
    let quote = shorten(error, MAX_QUOTE_CHARS);
    incident.clue = rejections::divided_rate_limit(&quote).map(ConfigClue::SharedLimit);
    // Only raw errors are recorded as quotes, because an explanation is never too long for a headline.
    match advice.as_ref().and_then(|advice| advice.explanation.as_ref()) {
        Some(explanation) => incident.title.push_str(&format!(": {explanation}")),
        None => incident.quote = quote,
    }
    if rule.is_some_and(|rule| rule.check.is_some()) {
        return;
    }
    let nested_entries =
        incident.reasons.iter().filter_map(|reason| Catalogue::embedded().index_of(&reason.id));
    let nested_entry =
        nested_entries.map(|entry| &Catalogue::embedded().entries[entry]).find(|inner| !inner.by_error);
    match (advice, nested_entry) {
        (Some(advice), _) => {
            (incident.check, incident.asks_rings) = (advice.check, false);
            (incident.fix, incident.avoid) = (advice.fix, None);
        }
        (None, Some(nested_entry)) => {
            (incident.check, incident.asks_rings) = (nested_entry.check.clone(), nested_entry.asks_rings);
            (incident.fix, incident.avoid) = (nested_entry.fix.clone(), nested_entry.avoid.clone());
        }
        (None, None) => {}
    }
}

/// Whether `item` is a consequence of `cause`.
fn explains(cause: &RankedIncident, item: &RankedIncident, is_symptom: bool) -> bool {
    let (cause_incident, candidate) = (&cause.incident, &item.incident);
    if !candidate.verdict().needs_attention() {
        return false;
    }
    let is_timing_plausible = cause_incident
        .first
        .zip(candidate.last)
        .is_none_or(|(first, last)| last >= first.plus_secs(-CAUSE_LAG_SECS));
    if cause_incident.told {
        let is_transient = |template: &cause::CauseTemplate| {
            candidate.verdict() != Verdict::Act && template.is_transient(&candidate.id)
        };
        let is_listed =
            cause.template.is_some_and(|template| template.explains(&candidate.id) || is_transient(template));
        let is_much_later =
            candidate.last > cause_incident.last.map(|last| last.plus_secs(2 * CAUSE_LAG_SECS));
        if is_much_later && cause.template.is_some_and(|template| template.is_brief) {
            return false;
        }
        return is_timing_plausible && is_symptom || is_listed;
    }
    // A known message explains the symptoms of the same pods.
    let is_cause = cause_incident.verdict() == Verdict::Act
        && cause.weight >= MIN_CAUSE_WEIGHT
        && cause.entry != item.entry;
    let same_pods = candidate.pods.iter().all(|pod| cause_incident.pods.contains(pod));
    is_cause && is_timing_plausible && same_pods && is_symptom
}

fn absorb_symptom(cause: &mut Incident, symptom: Incident) {
    let Incident { id, title, count, symptoms, reasons, .. } = symptom;
    let related = RelatedLines { id, title, count };
    merge_related(&mut cause.symptoms, std::iter::once(related).chain(symptoms));
    merge_related(&mut cause.reasons, reasons.into_iter());
}

/// Merges `new` into `existing`, adding up the counts of each entry.
pub(super) fn merge_related(existing: &mut Vec<RelatedLines>, new: impl Iterator<Item = RelatedLines>) {
    for related in new {
        match existing.iter_mut().find(|entry| entry.id == related.id) {
            Some(entry) => entry.count += related.count,
            None => existing.push(related),
        }
    }
    existing.sort_by(|a, b| b.count.cmp(&a.count).then_with(|| a.id.cmp(&b.id)));
}
