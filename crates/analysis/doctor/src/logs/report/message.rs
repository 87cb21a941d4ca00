//! Words the title and the advice of a recognised message by what its lines say.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use ringside_cluster::command::CommandTarget;
use ringside_engine::base::text::{fill_template, format_short_list, join_sentences};
use ringside_finding::Verdict;

use super::quote::{is_about_limit, shorten, with_tenant};
use super::rejections;
use crate::logs::analysis::groups::{LineGroup, NO_PEER};
use crate::logs::analysis::{LogAnalysis, addresses};
use crate::logs::catalogue::message::client_request;
use crate::logs::catalogue::placeholders::{Placeholders, Subject, Tense};
use crate::logs::catalogue::{
    Catalogue, CatalogueEntry, EntryRole, FailureEffect, LifecycleMark, Rating, RatingRule,
};
use crate::logs::cause::{DraftIncident, ErrorAdvice, advice_for_error};
use crate::logs::model::{ConfigClue, Incident};
use crate::logs::parse::fields::LogFields;
use crate::logs::parse::kubernetes_events;

/// A symptom may be logged this long before its cause.
pub(super) const CAUSE_LAG_SECS: i64 = 60;

/// The maximum length of a quote in a title.
const MAX_QUOTE_CHARS: usize = 200;

/// The value of `from` in catalogue entries for Kubernetes events.
const KUBERNETES_SOURCE: &str = "Kubernetes";

/// If more members than this are unresponsive, the fault probably isn't theirs, so they aren't named.
const MAX_NAMED_MEMBERS: usize = 4;

/// If many members are unresponsive, a member is ignored as noise if it is reported this many times less
/// often than the most frequently reported one.
const NOISE_RATIO: u64 = 10;

const SHARED_LIMIT_NOTE: &str = "The error names one distributor’s share of ingestion_rate_mb, as with Loki’s default \
    ingestion_rate_strategy: global.";

/// What a title says after its statement.
enum Detail {
    /// An error, names or addresses from the lines.
    Quote(String),
    /// What the error means. Unlike a quote, it is never too long for a headline.
    Meaning(String),
    Reason(String),
    /// The pod that does the work now.
    Successor(String),
}

pub(super) fn word(
    analysis: &LogAnalysis<'_>,
    mut incident: Incident,
    index: usize,
    rule: Option<&RatingRule>,
) -> DraftIncident {
    let (entry, texts) = (&Catalogue::embedded().entries[index], Catalogue::embedded().texts(index));
    let past = texts.past.as_ref().filter(|_| rule.is_some_and(|rule| rule.tense() == Tense::Past));
    let own_title = rule.and_then(|rule| rule.title.as_ref());
    let title = own_title.or(past).unwrap_or(match incident.count {
        _ if incident.peers.len() > 1 && !entry.many.is_empty() => &entry.many,
        2.. if !entry.again.is_empty() => &entry.again,
        _ => &texts.title,
    });
    let line = best_line(&incident);
    let is_told_by_error = entry.by_error && incident.verdict().needs_attention();
    let error = line.as_ref().filter(|_| is_told_by_error).and_then(|line| Some((line, stated_error(line)?)));
    let advice = error.and_then(|(_, error)| advice_for_error(error));
    let detail = match error {
        // The rule has its own title and advice, but doesn't say which tenant's limit was hit.
        Some((line, error)) if own_title.is_some() => {
            is_about_limit(error).then(|| Detail::Quote(with_tenant(shorten(error, MAX_QUOTE_CHARS), line)))
        }
        Some((_, error)) => Some(match advice.as_ref().and_then(|advice| advice.explanation.clone()) {
            Some(meaning) => Detail::Meaning(meaning),
            None => Detail::Quote(shorten(error, MAX_QUOTE_CHARS)),
        }),
        None if is_told_by_error => None,
        None => find_detail(analysis, &incident, entry),
    };
    let shared_limit = match (error, &detail) {
        (Some((_, error)), _) => rejections::divided_rate_limit(error),
        (None, Some(Detail::Quote(quote))) => rejections::divided_rate_limit(quote),
        _ => None,
    };
    let is_general = rule.is_none_or(|rule| rule.title.is_none() && rule.check.is_none());
    let error_decides = error.is_some() && is_general;
    let address = line.as_ref().and_then(find_address);

    let subject = Subject::of(&incident.pods, &analysis.totals.files);
    let placeholders =
        Placeholders { subject, address: address.as_deref(), names: None, count: incident.count };
    let mut nested = incident.reasons.iter().filter_map(|reason| Catalogue::embedded().index_of(&reason.id));
    let nested = nested.find(|inner| !Catalogue::embedded().entries[*inner].by_error);
    let advising_entry = nested
        .filter(|inner| error_decides || rule.is_some_and(|rule| defers_to_runbook(rule, *inner)))
        .unwrap_or(index);
    let is_unanswered = line.as_ref().and_then(client_request).is_some_and(|it| it.status.is_none());
    let ((check, asks_rings), (fix, avoid)) = match (&advice, nested) {
        // The fixes for these errors are about Loki's own connections, such as those to its storage.
        (Some(ErrorAdvice { check, .. }), _) if error_decides && is_unanswered => {
            ((check, false), (&texts.fix, &entry.avoid))
        }
        (Some(ErrorAdvice { check, fix, .. }), _) if error_decides => ((check, false), (fix, &None)),
        (_, Some(inner)) if advising_entry == inner => {
            let (entry, texts) = (&Catalogue::embedded().entries[inner], Catalogue::embedded().texts(inner));
            ((&texts.check, entry.asks_rings), (&texts.fix, &entry.avoid))
        }
        _ => (
            rule.and_then(|rule| Some((rule.check.as_ref()?, rule.asks_rings)))
                .unwrap_or((&texts.check, entry.asks_rings || rule.is_some_and(|rule| rule.asks_rings))),
            rule.and_then(|rule| Some((rule.fix.as_ref()?, &None))).unwrap_or((&texts.fix, &entry.avoid)),
        ),
    };
    incident.check = placeholders.fill(check);
    incident.asks_rings = asks_rings;
    incident.fix = placeholders.fill(fix);
    if is_general && matches!(&detail, Some(Detail::Quote(quote)) if rejections::rate_limit(quote).is_some())
    {
        rejections::RATE_LIMIT_FIX.clone_into(&mut incident.fix);
    }
    incident.avoid.clone_from(avoid);
    incident.clue = shared_limit.map(ConfigClue::SharedLimit);
    let note = if shared_limit.is_some() && !is_told_by_error { SHARED_LIMIT_NOTE } else { "" };
    incident.why = join_sentences([rule.map_or(&entry.why, |rule| &rule.why).as_str(), note]);
    incident.names_pod = subject.is_named_in(title);
    incident.told = matches!(detail, Some(Detail::Successor(_)));

    let statement = placeholders.fill(title);
    let (short_title, quote) = match detail {
        None => (statement, None),
        Some(Detail::Meaning(meaning)) => (format!("{statement}: {meaning}"), None),
        Some(Detail::Reason(reason)) => (format!("{statement}, because {reason}"), None),
        Some(Detail::Successor(pod)) => (statement, Some(format!("{pod} has taken over"))),
        Some(Detail::Quote(quote)) => match rejections::format_lateness(&quote, incident.first) {
            Some(delay) if !is_told_by_error => (format!("{statement}, {delay} behind"), Some(quote)),
            _ => (statement, Some(quote)),
        },
    };
    incident.quote = quote.unwrap_or_default();
    incident.title = match incident.quote.as_str() {
        "" => short_title.clone(),
        quote => format!("{short_title}: {quote}"),
    };
    let is_open =
        rule.is_none_or(|rule| rule.check.is_none() && matches!(rule.verdict, Rating::Act | Rating::Wait));
    let symptom = is_open.then(|| entry.id.clone());
    let runbook = Catalogue::embedded().runbook_of(advising_entry).map(|runbook| runbook.name.to_owned());
    DraftIncident {
        incident,
        short_title,
        target: CommandTarget::default(),
        symptom,
        runbook,
        ruled_out: Vec::new(),
        are_pods_back: false,
        peer: address,
        join_name: None,
    }
}

/// Whether a rule raises the alarm for a nested error about missing ingesters, and leaves the steps to its runbook.
fn defers_to_runbook(rule: &RatingRule, inner: usize) -> bool {
    let catalogue = Catalogue::embedded();
    rule.check.is_none()
        && rule.when.inner.contains(&catalogue.entries[inner].id)
        && catalogue.is_about_missing_ingesters(inner)
}

/// The first error that says something. The header of a Go multi-error ("2 errors occurred:") doesn't.
fn stated_error<'f>(fields: &'f LogFields<'_>) -> Option<&'f str> {
    fields.errors().find(|error| {
        let error = error.trim_end_matches(':');
        !(matches!(error, "" | "null" | "<nil>")
            || error.ends_with("error occurred")
            || error.ends_with("errors occurred"))
    })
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

/// Finds the node that a message is about, the error with which a process exits, or the like.
fn find_detail(analysis: &LogAnalysis<'_>, incident: &Incident, entry: &CatalogueEntry) -> Option<Detail> {
    let needs_attention = incident.verdict().needs_attention();
    let quote = match entry.peer.first().map(String::as_str) {
        Some("successor") if let Some(pod) = find_successor_compactor(analysis, incident) => {
            return Some(Detail::Successor(pod));
        }
        Some("silent") if incident.peers.is_empty() => unresponsive_members(analysis, incident),
        _ if !entry.quote.is_empty() && needs_attention => quoted_detail(analysis, incident, entry),
        _ if entry.from == KUBERNETES_SOURCE => {
            let events = incident.evidence.iter().filter_map(|line| kubernetes_events::parse(&line.text));
            list_distinct(events.map(|event| event.pod), MAX_NAMED_MEMBERS)
        }
        _ if entry.mark == Some(LifecycleMark::Crashed) => exit_error(analysis, incident, entry),
        Some(field) if field != "from" && needs_attention && !incident.peers.is_empty() => {
            let names: Vec<_> = incident.peers.iter().map(|peer| peer.name.as_str()).collect();
            // A bare partition ID could be mistaken for a count.
            let noun = match (field, names.len()) {
                ("id", 1) => "partition ",
                ("id", _) => "partitions ",
                _ => "",
            };
            Some(format!("{noun}{}", format_short_list(&names, 2)))
        }
        _ => None,
    };
    quote.map(Detail::Quote).or_else(|| reason_phrase(analysis, incident).map(Detail::Reason))
}

/// The error with which the process exits, unless that is the message itself.
fn exit_error(analysis: &LogAnalysis<'_>, incident: &Incident, entry: &CatalogueEntry) -> Option<String> {
    let processes = incident.pods.iter().flat_map(|pod| analysis.processes_of_pod(pod));
    let mut runs = processes.flat_map(|process| &process.runs).filter(|run| run.has_crashed);
    let error = &runs.find_map(|run| run.exit_errors.first())?.text;
    let is_message = |pattern: &String| pattern.to_lowercase().contains(&error.to_lowercase());
    (!entry.patterns.iter().any(is_message)).then(|| error.clone())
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
    if let Some(request) = client_request(&fields).filter(|request| !request.error.is_empty()) {
        return Some(with_tenant(shorten(&request.error, MAX_QUOTE_CHARS), &fields));
    }
    let text = entry.quote.iter().find_map(|name| match name.strip_prefix('~') {
        Some(marker) => fields.msg.rsplit_once(marker).map(|(_, rest)| rest),
        None => fields.get(name),
    });
    let text = text.or_else(|| (!fields.is_structured).then_some(&*fields.msg))?;
    Some(with_tenant(shorten(text, MAX_QUOTE_CHARS), &fields))
}

/// `None` if there are no names.
fn list_distinct<T: AsRef<str> + Ord>(names: impl Iterator<Item = T>, max_names: usize) -> Option<String> {
    let names = Vec::from_iter(names.collect::<BTreeSet<_>>());
    (!names.is_empty()).then(|| format_short_list(&names, max_names))
}

/// Lists the names that the evidence lines start with. A word that ends with a colon is a label, not a name.
fn leading_names(incident: &Incident) -> Option<String> {
    let lines = incident.evidence.iter().map(|line| LogFields::parse(&line.text));
    let first_word =
        |line: LogFields<'_>| line.msg.split_whitespace().find(|word| *word != "|").map(str::to_owned);
    list_distinct(lines.filter_map(first_word).filter(|name| !name.ends_with(':')), MAX_NAMED_MEMBERS)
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
    let names = list_distinct(groups.map(|group| &group.peer), 2);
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
        *counts.entry(analysis.pod_of_peer(&group.peer)).or_default() += group.count;
    }
    // A pod that can't reach some members occasionally also suspects healthy ones, because it relies on the
    // unreachable members for indirect probes.
    let max_count =
        counts.values().copied().max().filter(|_| counts.len() > MAX_NAMED_MEMBERS).unwrap_or_default();
    counts.retain(|_, count| *count * NOISE_RATIO >= max_count);
    list_distinct(counts.keys(), MAX_NAMED_MEMBERS).filter(|_| counts.len() <= MAX_NAMED_MEMBERS)
}

/// Returns the pod that has taken over compaction since the incident.
fn find_successor_compactor(analysis: &LogAnalysis<'_>, incident: &Incident) -> Option<String> {
    let since = incident.first.map(|time| time.plus_secs(-CAUSE_LAG_SECS));
    let groups = analysis.groups_with_role(EntryRole::TakesOver).filter(|group| group.last_time >= since);
    let latest_group = groups.max_by_key(|group| (group.last_time, group.last_position))?;
    let pod = &analysis.process_of(latest_group).display_name;
    (!incident.pods.contains(pod)).then(|| pod.clone())
}
