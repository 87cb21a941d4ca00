//! Puts causes and known messages in order, most urgent first, and symptoms under the cause that they follow from.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::quote::{is_about_limit, shorten, with_tenant};
use super::rejections;
use crate::base::text::{capital, short_list};
use crate::doctor::logs::analysis::groups::{Group, NO_PEER};
use crate::doctor::logs::analysis::{Analysis, addresses};
use crate::doctor::logs::catalogue::{Effect, Entry, Mark, Role, Rule, program};
use crate::doctor::logs::cause;
use crate::doctor::logs::cause::{Cause, Harm};
use crate::doctor::logs::model::{Clue, Incident, Related, Verdict};
use crate::doctor::logs::parse::fields::Fields;
use crate::doctor::logs::parse::kubernetes_events;

/// Messages with a lower weight are matters of their own, and nothing follows from them.
const MATTERS: u8 = 50;

/// A symptom may be logged this many seconds before its cause.
const EARLIER: i64 = 60;

/// Maximum length of a quote in a title, in characters.
const LONGEST_QUOTE: usize = 200;

/// The origin of events in the catalogue.
const KUBERNETES: &str = "Kubernetes";

/// If more are silent, the fault is elsewhere.
const MOST_SILENT: usize = 4;

/// Among many silent members, those don't count that are missed this many times less often than another.
const RARE: u64 = 10;

/// An incident, and the rule that decided on most of its lines.
pub(crate) struct Decided {
    pub(crate) incident: Incident,
    pub(crate) rule: Option<&'static Rule>,
}

/// An incident with its place in the order.
struct Ranked {
    incident: Incident,
    /// Its entry; none for a cause that was put together.
    entry: Option<usize>,
    weight: u8,
    /// What is known of that cause.
    cause: Option<&'static cause::Known>,
}

/// All incidents in order, and the verdict of the cause for entries that follow from one.
pub(crate) fn rank(
    analysis: &Analysis<'_>,
    known: Vec<Decided>,
) -> (Vec<Incident>, BTreeMap<usize, Verdict>) {
    let entries = &analysis.catalogue.entries;
    let known = known.into_iter().map(|Decided { mut incident, rule }| {
        let entry = analysis.catalogue.index(&incident.id);
        if let Some(entry) = entry {
            specify(analysis, &mut incident, &entries[entry], rule);
            count(&mut incident, &entries[entry]);
            fill(&mut incident);
        }
        let weight = entry.map_or(MATTERS, |entry| entries[entry].weight);
        Ranked { incident, entry, weight, cause: None }
    });
    let mut known = Vec::from_iter(known);
    let says_more = |cause: &Cause| {
        known.iter().any(|one| {
            let is_symptom = one.entry.is_some_and(|entry| analysis.catalogue.effect(entry).is_some());
            let same_pod = one.incident.pods.iter().any(|pod| cause.incident.pods.contains(pod));
            let is_sure = one.incident.verdict == Verdict::Act && one.weight >= cause.known.weight;
            is_sure && !is_symptom && (same_pod || one.incident.pods == analysis.totals.files)
        })
    };
    let causes = cause::find(analysis).into_iter().filter(|cause| !cause.known.is_guess || !says_more(cause));
    let causes = causes.map(|cause| {
        let Cause { incident, known, .. } = cause;
        Ranked { incident, entry: None, weight: known.weight, cause: Some(known) }
    });
    let is_symptom = |one: &Ranked| one.entry.is_some_and(|entry| analysis.catalogue.effect(entry).is_some());
    let order = |one: &Ranked| {
        let incident = &one.incident;
        let order = (Reverse(incident.verdict), incident.routine, one.weight < MATTERS, is_symptom(one));
        (order, Reverse(one.weight), incident.first.is_none(), incident.first, one.entry)
    };
    let mut causes = Vec::from_iter(causes);
    causes.sort_by_key(order);
    known.sort_by_key(order);
    let mut calmed = BTreeMap::new();
    let mut placed = Vec::<Ranked>::new();
    // What was put together from many lines explains them, even if it is over and they sound worse.
    for one in causes.into_iter().chain(known) {
        let cause = placed.iter_mut().find(|cause| explains(cause, &one, is_symptom(&one)));
        match cause {
            Some(cause) => {
                calmed.extend(one.entry.map(|entry| (entry, cause.incident.verdict)));
                take(&mut cause.incident, one.incident);
            }
            None => placed.push(one),
        }
    }
    placed.sort_by_key(order);
    let mut incidents = Vec::from_iter(placed.into_iter().map(|one| one.incident));
    if let Some(first) = incidents.first_mut().filter(|first| !first.told && !first.routine) {
        let is_request = |id: &str| {
            let effect = analysis.catalogue.index(id).and_then(|entry| analysis.catalogue.effect(entry));
            matches!(effect, Some(Effect::PushesFail | Effect::QueriesFail))
        };
        if !is_request(&first.id) {
            let explained = first.symptoms.iter().any(|symptom| is_request(&symptom.id));
            let since = first.first.filter(|_| !explained).map(|at| at.plus(-EARLIER));
            first.consequence = Harm::of(analysis).words(since);
        }
    }
    for told in incidents.iter_mut().filter(|incident| incident.told) {
        told.happened = match told.consequence.as_str() {
            "" => "No push or query failed because of it, as far as these logs show.".to_owned(),
            consequence => format!("{}.", capital(consequence)),
        };
    }
    (incidents, calmed)
}

/// Adds to the title which node a message is about, or the error with which a process exits.
fn specify(analysis: &Analysis<'_>, incident: &mut Incident, entry: &Entry, rule: Option<&Rule>) {
    let pods = incident.pods.clone();
    let reason = || {
        let own =
            analysis.processes.iter().filter(|process| pods.iter().any(|pod| pod == process.shown_name()));
        let mut runs = own.flat_map(|process| &process.runs).filter(|run| run.failed);
        runs.find_map(|run| Some(run.facts.reasons.first()?.text.clone()))
    };
    name_pod(analysis, incident);
    let is_about = entry.peer.first().is_some_and(|name| name != "from");
    // The name at the start of the lines. A label isn't one.
    let named = || {
        let lines = incident.evidence.iter().map(|line| Fields::parse(&line.text));
        let first =
            |line: Fields<'_>| line.msg.split_whitespace().find(|word| *word != "|").map(str::to_owned);
        let names = BTreeSet::from_iter(lines.filter_map(first).filter(|name| !name.ends_with(':')));
        (!names.is_empty()).then(|| short_list(&Vec::from_iter(names), MOST_SILENT))
    };
    let quoted = || {
        match entry.quote.first().map(String::as_str) {
            Some("^") => return named(),
            Some("@") => return addresses::outcomes(analysis, incident),
            _ => {}
        }
        let line = Fields::parse(&incident.evidence.first()?.text);
        let text = entry.quote.iter().find_map(|name| match name.strip_prefix('~') {
            Some(mark) => line.msg.rsplit_once(mark).map(|(_, rest)| rest),
            None => line.get(name),
        });
        let text = text.or_else(|| (!line.structured).then_some(&*line.msg))?;
        Some(with_tenant(shorten(text, LONGEST_QUOTE), &line))
    };
    if entry.by_error && incident.verdict > Verdict::Harmless {
        return by_error(analysis, incident, rule);
    }
    let mut tells_all = false;
    let others = match entry.peer.first().map(String::as_str) {
        Some("silent") if incident.peers.is_empty() => silent(analysis, incident),
        Some("successor") => {
            let successor = successor(analysis, incident);
            tells_all = successor.is_some();
            successor.map(|pod| format!("{pod} has taken over"))
        }
        _ => None,
    };
    let what = match entry.mark {
        _ if others.is_some() => others,
        _ if !entry.quote.is_empty() && incident.verdict > Verdict::Harmless => quoted(),
        _ if entry.from == KUBERNETES => pods_of_events(incident),
        Some(Mark::Crashed) => reason().filter(|reason| {
            let reason = reason.to_lowercase();
            !entry.patterns.iter().any(|pattern| pattern.to_lowercase().contains(&reason))
        }),
        _ if is_about && incident.verdict > Verdict::Harmless && !incident.peers.is_empty() => {
            let names = Vec::from_iter(incident.peers.iter().map(|peer| peer.name.as_str()));
            let names = short_list(&names, 2);
            // A number alone could be a count.
            Some(match (entry.peer.first().map(String::as_str), incident.peers.len()) {
                (Some("id"), 1) => format!("partition {names}"),
                (Some("id"), _) => format!("partitions {names}"),
                _ => names,
            })
        }
        _ => None,
    };
    let Some(what) = what else {
        if let Some(reason) = reason_of(analysis, incident) {
            incident.title.push_str(&format!(", because {reason}"));
        }
        return;
    };
    if let Some(late) = rejections::lateness(&what, incident.first) {
        incident.title.push_str(&format!(", {late} behind"));
    }
    incident.clue = rejections::shared_limit(&what).map(Clue::SharedLimit);
    if incident.clue.is_some() {
        incident.why.push_str(
            " The limit isn\u{2019}t a round number, so it\u{2019}s a share: with ingestion_rate_strategy: global, which is \
             Loki\u{2019}s default, the distributors divide ingestion_rate_mb among themselves.",
        );
    }
    incident.add_quote(what);
    incident.told = tells_all;
}

/// Titles speak of `this process`. This puts the name of the pod there.
fn name_pod(analysis: &Analysis<'_>, incident: &mut Incident) {
    const SEVERAL: &str = "each of these processes";

    let is_file = |pod: &String| analysis.totals.files.contains(pod);
    let name = match &incident.pods[..] {
        pods if pods.is_empty() || pods.iter().any(is_file) => return,
        [pod] => pod.clone(),
        _ => SEVERAL.to_owned(),
    };
    let (unnamed, at_start) = (incident.title.clone(), capital(program::UNKNOWN));
    let title = match unnamed.strip_prefix(&at_start) {
        Some(rest) if name == SEVERAL => format!("{}{rest}", capital(&name)),
        Some(rest) => format!("{name}{rest}"),
        None => unnamed.replace(program::UNKNOWN, &name),
    };
    incident.names_pod = name != SEVERAL && title != unnamed;
    incident.title = title;
}

/// The pods that events are about.
fn pods_of_events(incident: &Incident) -> Option<String> {
    let events = incident.evidence.iter().filter_map(|line| kubernetes_events::read(&line.text));
    let pods = Vec::from_iter(BTreeSet::from_iter(events.map(|event| event.pod)));
    (!pods.is_empty()).then(|| short_list(&pods, MOST_SILENT))
}

/// Replaces a title that is about a single line or peer if there are several.
fn count(incident: &mut Incident, entry: &Entry) {
    let title = match incident.count {
        _ if incident.peers.len() > 1 && !entry.many.is_empty() => entry.many.clone(),
        count if count > 1 && !entry.again.is_empty() => entry.again.replace("{}", &count.to_string()),
        _ => return,
    };
    if let Some(rest) = incident.title.strip_prefix(&entry.title) {
        incident.title = format!("{title}{rest}");
    }
}

/// Puts the address that a line has into the question about it.
fn fill(incident: &mut Incident) {
    let Some(line) = incident.evidence.first().map(|line| line.text.as_str()) else { return };
    for name in ["from=", "addr=", "remote=", "ingester="] {
        let value = line.split_once(name).and_then(|(_, rest)| rest.split([' ', '"', '\\', ',']).next());
        if let Some(value) = value.filter(|value| !value.is_empty()) {
            incident.check = incident.check.replace(&format!("in {name}"), value);
        }
    }
}

/// Why it happened, if one of the lines that belong to it can be told as a reason.
fn reason_of<'a>(analysis: &Analysis<'a>, incident: &Incident) -> Option<&'a str> {
    let related = incident.reasons.iter().chain(&incident.symptoms);
    let entries = related.filter_map(|related| analysis.catalogue.index(&related.id));
    let reasons = entries.map(|entry| &analysis.catalogue.entries[entry]);
    let reasons = reasons.filter(|entry| !entry.as_reason.is_empty() && incident.verdict == Verdict::Act);
    reasons.max_by_key(|entry| entry.weight).map(|entry| entry.as_reason.as_str())
}

/// Members that did not answer the same pods at that time, if they are few.
fn silent(analysis: &Analysis<'_>, incident: &Incident) -> Option<String> {
    let is_silent = |group: &&Group| {
        let pod = analysis.processes[group.key.process as usize].shown_name();
        analysis.catalogue.effect(group.key.entry as usize) == Some(Effect::NoAnswer)
            && group.key.peer != NO_PEER
            && incident.pods.iter().any(|known| known == pod)
            && group.last >= incident.first.map(|at| at.plus(-EARLIER))
            && group.first <= incident.last
    };
    let mut counts = BTreeMap::<String, u64>::new();
    for group in analysis.groups.all.iter().filter(is_silent) {
        *counts.entry(analysis.pod_of_peer(analysis.groups.peer_name(group.key.peer))).or_default() +=
            group.count;
    }
    // A pod that can't reach some members now and then suspects others too, since it asks those members about them.
    let most = counts.values().copied().max().filter(|_| counts.len() > MOST_SILENT).unwrap_or_default();
    let names =
        Vec::from_iter(counts.into_iter().filter(|(_, count)| count * RARE >= most).map(|(name, _)| name));
    (1..=MOST_SILENT).contains(&names.len()).then(|| short_list(&names, MOST_SILENT))
}

/// The pod that compacts since then.
fn successor(analysis: &Analysis<'_>, incident: &Incident) -> Option<String> {
    let since = incident.first.map(|at| at.plus(-EARLIER));
    let groups = analysis.lines(Role::TakesOver).filter(|group| group.last >= since);
    let last = groups.max_by_key(|group| (group.last, group.last_place))?;
    let pod = analysis.processes[last.key.process as usize].shown_name();
    (!incident.pods.iter().any(|known| known == pod)).then(|| pod.to_owned())
}

/// Adds the meaning of the error to the title, and to what to do first.
fn by_error(analysis: &Analysis<'_>, incident: &mut Incident, rule: Option<&Rule>) {
    let Some(line) = incident.evidence.first().map(|line| Fields::parse(&line.text)) else { return };
    // A list of errors without its items says nothing either.
    let says_nothing = |error: &str| {
        let error = error.trim_end_matches(':');
        matches!(error, "" | "null" | "<nil>")
            || error.ends_with("error occurred")
            || error.ends_with("errors occurred")
    };
    let Some(error) = line.errors().find(|error| !says_nothing(error)) else { return };
    let meaning = cause::meaning(error);
    let what = meaning.as_ref().and_then(|meaning| meaning.what.clone());
    let what = what.unwrap_or_else(|| shorten(error, LONGEST_QUOTE));
    // The rule already says it, with what to do, but not which tenant's limit it is.
    if rule.is_some_and(|rule| rule.title.is_some()) {
        if is_about_limit(error) {
            let quote = with_tenant(shorten(error, LONGEST_QUOTE), &line);
            incident.add_quote(quote);
        }
        return;
    }
    incident.clue = rejections::shared_limit(&what).map(Clue::SharedLimit);
    incident.title = format!("{}: {what}", incident.title);
    // What an error means is never long.
    if meaning.as_ref().is_none_or(|meaning| meaning.what.is_none()) {
        incident.quote = what;
    }
    if rule.is_some_and(|rule| rule.check.is_some()) {
        return;
    }
    let inner = incident.reasons.iter().filter_map(|reason| analysis.catalogue.index(&reason.id));
    let inner = inner.map(|entry| &analysis.catalogue.entries[entry]).find(|inner| !inner.by_error);
    match (meaning, inner) {
        (Some(meaning), _) => {
            (incident.check, incident.asks_rings) = (meaning.check, false);
            (incident.fix, incident.avoid) = (meaning.fix, None);
        }
        (None, Some(inner)) => {
            (incident.check, incident.asks_rings) = (inner.check.clone(), inner.asks_rings);
            (incident.fix, incident.avoid) = (inner.fix.clone(), inner.avoid.clone());
        }
        (None, None) => {}
    }
}

/// Whether `one` follows from `cause`.
fn explains(cause: &Ranked, one: &Ranked, is_symptom: bool) -> bool {
    let (first, then) = (&cause.incident, &one.incident);
    if then.verdict <= Verdict::Harmless {
        return false;
    }
    let in_time = first.first.zip(then.last).is_none_or(|(first, last)| last >= first.plus(-EARLIER));
    if first.told {
        let passes = |known: &cause::Known| then.verdict < Verdict::Act && known.lets_pass(&then.id);
        let is_listed = cause.cause.is_some_and(|known| known.explains(&then.id) || passes(known));
        return in_time && is_symptom || is_listed;
    }
    // A known message explains what the same pods suffer.
    let is_cause = first.verdict == Verdict::Act && cause.weight >= MATTERS && cause.entry != one.entry;
    let same_pods = then.pods.iter().all(|pod| first.pods.contains(pod));
    is_cause && in_time && same_pods && is_symptom
}

fn take(cause: &mut Incident, symptom: Incident) {
    let Incident { id, title, count, symptoms, reasons, .. } = symptom;
    let own = Related { id, title, count };
    add(&mut cause.symptoms, std::iter::once(own).chain(symptoms));
    add(&mut cause.reasons, reasons.into_iter());
}

/// Counts lines of an entry once.
fn add(known: &mut Vec<Related>, new: impl Iterator<Item = Related>) {
    for related in new {
        match known.iter_mut().find(|known| known.id == related.id) {
            Some(known) => known.count += related.count,
            None => known.push(related),
        }
    }
    known.sort_by(|a, b| b.count.cmp(&a.count).then_with(|| a.id.cmp(&b.id)));
}
