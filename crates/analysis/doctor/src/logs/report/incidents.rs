//! Turns rated groups of log lines into incidents, most urgent first, with consequences listed under their
//! causes.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use ringside_engine::base::sort;
use ringside_finding::{Urgency, Verdict};

use super::ranking::{self, Candidate, Ranking};
use super::{commands, failures, retries, wording};
use crate::logs::analysis::LogAnalysis;
use crate::logs::analysis::groups::LineGroup;
use crate::logs::analysis::merge::merge_processes;
use crate::logs::analysis::outages::find_outages;
use crate::logs::analysis::process::host_of;
use crate::logs::analysis::rating::{GroupRating, LineVerdicts, rate_group};
use crate::logs::catalogue::{Catalogue, EntryRole, LifecycleMark, Rating};
use crate::logs::cause;
use crate::logs::model::{Incident, LogEvent, LogEventKind, LogReport, PeerCount, RelatedLines};
use crate::logs::timestamp::LogTime;

/// Limits on the size of a report.
const MAX_PEERS: usize = 20;
const MAX_EVIDENCE_LINES: usize = 4;
const MAX_TIMELINE_EVENTS: usize = 400;
const MAX_PODS: usize = 50;

/// A consequence may begin up to `BEFORE_CAUSE_SECS` before its cause is first logged, or up to
/// `AFTER_CAUSE_SECS` after it is last logged.
const BEFORE_CAUSE_SECS: i64 = 600;
const AFTER_CAUSE_SECS: i64 = 600;

/// The maximum number of other pods that are searched for a cause about the same peer.
const MAX_CAUSE_CANDIDATES: usize = 64;
/// The maximum number of steps from a consequence to its root cause.
const MAX_CAUSE_CHAIN: usize = 16;

/// The process that a line is about.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Peer {
    /// The same as `logged_name` if the pod isn't known.
    pod: String,
    logged_name: String,
}

impl Peer {
    fn of(analysis: &LogAnalysis<'_>, group: &LineGroup) -> Option<Self> {
        let name = &group.peer;
        (!name.is_empty()).then(|| Self { pod: analysis.pod_of_peer(name), logged_name: name.to_owned() })
    }

    /// Two ports of one host count as the same peer.
    fn is_same_as(&self, other: &Self) -> bool {
        let other_hosts = [host_of(&other.pod), host_of(&other.logged_name)];
        other_hosts.contains(&host_of(&self.pod)) || other_hosts.contains(&host_of(&self.logged_name))
    }
}

/// The lines of one message with one rating, in one pod.
struct PodLines<'a> {
    entry: usize,
    rating: Rating,
    pod: &'a str,
    groups: Vec<RatedGroup<'a>>,
    peers: BTreeSet<Peer>,
    first: Option<LogTime>,
    last: Option<LogTime>,
}

type RatedGroup<'a> = (&'a LineGroup, GroupRating);

/// Turns an analysis into a verdict and incidents with their causes.
pub(crate) fn summarize(mut analysis: LogAnalysis<'_>) -> (commands::DraftReport, LineVerdicts) {
    analysis.mask_secrets();
    merge_processes(&mut analysis);
    analysis.outages = find_outages(&analysis);
    let groups: Vec<_> =
        analysis.groups.all.iter().map(|group| (group, rate_group(&analysis, group))).collect();
    let (recognised, inherited_verdicts) = collect_messages(&analysis, &groups);
    let mut timeline = timeline_events(&analysis, &recognised);
    sort::by(&mut timeline, Ord::cmp);
    timeline.dedup();
    let dropped_event_count = trim_timeline(&mut timeline);

    let ranking = Ranking::new(&analysis, recognised);
    let symptom_verdicts = ranking.symptom_verdicts();
    let mut incidents = ranking.word(&analysis);
    retries::add_to(&mut incidents, &analysis, &groups);
    // A routine incident has no check of its own, so the report gets a general one.
    if let Some(incident) =
        incidents.first_mut().map(|first| &mut first.incident).filter(|first| first.routine)
    {
        incident.check = "Does /ring on each pod list all your ingesters as ACTIVE?".to_owned();
        incident.asks_rings = true;
    }
    for draft in incidents.iter_mut().filter(|draft| draft.target.pod.is_none()) {
        draft.target.pod = commands::target_pod(&analysis, &draft.incident);
    }
    for draft in incidents.iter_mut().filter(|draft| draft.runbook.is_some()) {
        draft.join_name = cause::unresolved_name(&analysis, &draft.incident.pods);
    }
    let environment = commands::final_environment(&analysis);
    let mut line_verdicts = LineVerdicts::default();
    for (group, rating) in groups {
        let verdict = inherited_verdicts.get(&group.id).copied().unwrap_or(rating.rating.into());
        let entry = group.canonical_index();
        let verdict =
            symptom_verdicts.get(&entry).map_or(verdict, |cause_verdict| verdict.at_most(*cause_verdict));
        line_verdicts.by_group.insert(group.id, verdict.into());
        line_verdicts.by_catalogue_entry.insert(group.key.entry, verdict.into());
    }
    let recent_failures = failures::find_recent_failures(&analysis);
    let mut totals = analysis.totals;
    totals.unknown = analysis.unknown_lines.total_count;
    totals.left_out.moments = dropped_event_count;
    (totals.left_out.older, totals.left_out.until) = analysis.groups.evicted_lines;
    totals.pods = analysis.processes_by_pod.into_keys().collect();
    let (unknown, unknown_others) = analysis.unknown_lines.finish();
    // An unknown error isn't necessarily harmless, so it needs a check.
    let unknown_errors = unknown.iter().any(|line| line.level == "error").then_some(Verdict::CantTell);
    let worst = incidents.iter().map(|draft| draft.incident.verdict()).chain(unknown_errors).min();
    let report = LogReport {
        verdict: Urgency::of_log(worst),
        timeline,
        unknown,
        unknown_others,
        failing: recent_failures,
        totals,
        ..LogReport::default()
    };
    let LogAnalysis { has_log_lines, unread_files, .. } = analysis;
    (commands::DraftReport { report, incidents, has_log_lines, environment, unread_files }, line_verdicts)
}

/// Makes one candidate of each message and rating, from the lines that no other message caused. Also returns, by
/// group ID, the verdicts of mere consequences, which are as urgent as their causes.
fn collect_messages(
    analysis: &LogAnalysis<'_>,
    groups: &[RatedGroup<'_>],
) -> (Vec<Candidate>, BTreeMap<u32, Verdict>) {
    let lines = split_by_pod(analysis, groups);
    let mut messages = BTreeMap::<_, (Vec<&PodLines<'_>>, Vec<&PodLines<'_>>)>::new();
    let mut inherited_verdicts = BTreeMap::new();
    for (own, cause) in lines.iter().zip(find_root_causes(&lines)) {
        let root = cause.map_or(own, |index| &lines[index]);
        let (roots, symptoms) =
            messages.entry((root.entry, root.rating as u8, client_reason(root.groups[0]))).or_default();
        if cause.is_some() {
            symptoms.push(own)
        } else {
            roots.push(own)
        }
        if own.rating == Rating::Secondary {
            inherited_verdicts.extend(own.groups.iter().map(|(group, _)| (group.id, root.verdict())));
        }
    }
    let candidates = messages.values().filter_map(|(roots, symptoms)| candidate(analysis, roots, symptoms));
    (candidates.collect(), inherited_verdicts)
}

/// A client logs the same message whatever went wrong, so each of its rules is an event of its own.
fn client_reason((group, rating): RatedGroup<'_>) -> Option<usize> {
    if group.has_role(EntryRole::Client) { rating.rule_index } else { None }
}

fn split_by_pod<'a>(analysis: &'a LogAnalysis<'_>, groups: &[RatedGroup<'a>]) -> Vec<PodLines<'a>> {
    let mut by_key = BTreeMap::<_, Vec<RatedGroup<'a>>>::new();
    for &(group, rated) in groups.iter().filter(|(group, _)| !group.key.is_inner) {
        let pod = &analysis.process_of(group).display_name;
        let key = (group.canonical_index(), rated.rating as u8, client_reason((group, rated)), pod);
        by_key.entry(key).or_default().push((group, rated));
    }
    let all = by_key.into_iter().map(|((entry, _, _, pod), groups)| PodLines {
        entry,
        rating: groups[0].1.rating,
        pod,
        peers: groups.iter().filter_map(|(group, _)| Peer::of(analysis, group)).collect(),
        first: groups.iter().filter_map(|(group, _)| group.first_time).min(),
        last: groups.iter().filter_map(|(group, _)| group.last_time).max(),
        groups,
    });
    let mut all: Vec<_> = all.collect();
    sort::by_key(&mut all, |lines| lines.groups[0].0.id);
    all
}

impl PodLines<'_> {
    fn verdict(&self) -> Verdict {
        self.rating.into()
    }

    fn may_be_caused_by(&self, cause: &Self) -> bool {
        let is_urgent_enough =
            !self.verdict().is_more_urgent_than(cause.verdict()) || self.rating == Rating::Secondary;
        let is_near_in_time =
            self.first.zip(cause.first.zip(cause.last)).is_none_or(|(start, (first, last))| {
                start >= first.plus_secs(-BEFORE_CAUSE_SECS) && start <= last.plus_secs(AFTER_CAUSE_SECS)
            });
        let is_related = if self.peers.is_empty() || cause.peers.is_empty() {
            self.pod == cause.pod
        } else {
            self.peers.iter().any(|peer| cause.peers.iter().any(|other| peer.is_same_as(other)))
        };
        is_urgent_enough && is_near_in_time && is_related
    }
}

/// Returns the index of each item's root cause, following chains of causes.
fn find_root_causes(all: &[PodLines<'_>]) -> Vec<Option<usize>> {
    let mut indexes = BTreeMap::<_, Vec<usize>>::new();
    for (index, lines) in all.iter().enumerate() {
        indexes.entry((lines.entry, Some(lines.pod))).or_default().push(index);
        indexes.entry((lines.entry, None)).or_default().push(index);
    }
    let nearest_causes = all.iter().enumerate().map(|(index, lines)| {
        let cause_ids = &Catalogue::embedded().entries[lines.entry].follows_from;
        cause_ids.iter().filter_map(|id| Catalogue::embedded().index_of(id)).find_map(|entry| {
            let in_pod = |pod| indexes.get(&(entry, pod)).into_iter().flatten().take(MAX_CAUSE_CANDIDATES);
            let candidates = in_pod(Some(lines.pod)).chain(in_pod(None)).copied();
            let causes = candidates.filter(|other| *other != index && lines.may_be_caused_by(&all[*other]));
            causes.max_by_key(|other| Reverse(all[*other].verdict()))
        })
    });
    let causes: Vec<_> = nearest_causes.collect();
    // A cycle has no root.
    let chain = |first| std::iter::successors(first, |index: &usize| causes[*index]).take(MAX_CAUSE_CHAIN);
    causes.iter().map(|first| chain(*first).find(|index| causes[*index].is_none())).collect()
}

fn sum_by_key<K: Ord>(counts: impl Iterator<Item = (K, u64)>) -> BTreeMap<K, u64> {
    let mut totals = BTreeMap::new();
    counts.for_each(|(key, count)| *totals.entry(key).or_default() += count);
    totals
}

fn related_lines(counts: impl Iterator<Item = (usize, u64)>) -> Vec<RelatedLines> {
    let mut related = Vec::new();
    let lines = sum_by_key(counts).into_iter().map(|(index, count)| {
        let entry = &Catalogue::embedded().entries[index];
        RelatedLines { id: entry.id.clone(), title: entry.title.clone(), count }
    });
    ranking::merge_related(&mut related, lines);
    related
}

fn candidate(
    analysis: &LogAnalysis<'_>,
    roots: &[&PodLines<'_>],
    symptoms: &[&PodLines<'_>],
) -> Option<Candidate> {
    let (entry, verdict) = roots.first().map(|lines| (lines.entry, lines.verdict()))?;
    let definition = &Catalogue::embedded().entries[entry];
    let rated = || roots.iter().flat_map(|lines| &lines.groups);
    let groups = || rated().map(|(group, _)| *group);
    let peers = sum_by_key(groups().filter_map(|group| Some((Peer::of(analysis, group)?, group.count))));
    let nested_errors = groups().flat_map(|group| &group.inner_entries);
    let symptoms = symptoms.iter().flat_map(|lines| &lines.groups);
    let until = match definition.until.as_str() {
        "" => "2 minutes have passed. Then read the log again, with its new lines",
        until => until,
    };
    // The entry's own scenario recovers, which a pod that has run out of attempts doesn't.
    let has_given_up = verdict == Verdict::Act
        && definition.verdict == Rating::Wait
        && Catalogue::embedded().has_role(&definition.id, EntryRole::UntilJoined);
    let scenario =
        if has_given_up { Some("wrong-join-list".to_owned()) } else { definition.scenario.clone() };
    let mut incident = Incident {
        id: definition.id.clone(),
        verdict: verdict.into(),
        routine: verdict == Verdict::Harmless && definition.is_informational(),
        links: definition.links.clone(),
        scenario,
        versions: definition.versions.clone(),
        until: (verdict == Verdict::Wait).then(|| until.to_owned()),
        waits_for_rings: verdict == Verdict::Wait && definition.waits_for_rings,
        pods: roots.iter().map(|lines| lines.pod.to_owned()).collect(),
        peers: peers
            .iter()
            .map(|(peer, count)| PeerCount::new(&peer.pod, &peer.logged_name, *count))
            .collect(),
        first: roots.iter().filter_map(|lines| lines.first).min(),
        last: roots.iter().filter_map(|lines| lines.last).max(),
        count: groups().map(|group| group.count).sum(),
        evidence: groups().flat_map(|group| &group.evidence).take(MAX_EVIDENCE_LINES).cloned().collect(),
        reasons: related_lines(nested_errors.map(|(entry, count)| (*entry as usize, *count))),
        symptoms: related_lines(symptoms.map(|(group, _)| (group.canonical_index(), group.count))),
        ..Incident::default()
    };
    sort::by(&mut incident.pods, Ord::cmp);
    sort::by(&mut incident.peers, |a, b| b.count.cmp(&a.count).then_with(|| a.name.cmp(&b.name)));
    incident.happened = wording::describe_occurrence(&incident, &analysis.totals.files);
    incident.pods.truncate(MAX_PODS);
    incident.peers.truncate(MAX_PEERS);
    let lines_by_rule = sum_by_key(rated().map(|(group, rating)| (rating.rule_index, group.count)));
    let (main_rule, _) = lines_by_rule.into_iter().max_by_key(|(_, count)| *count)?;
    let rule = main_rule.and_then(|index| Catalogue::embedded().rules(entry).nth(index));
    Some(Candidate::Message { incident, entry, rule })
}

/// Drops the oldest events if there are too many, starting with routine ones in the older half. Returns how
/// many were dropped.
fn trim_timeline(timeline: &mut Vec<LogEvent>) -> u64 {
    let excess = timeline.len().saturating_sub(MAX_TIMELINE_EVENTS);
    let older_half = ..timeline.len() / 2;
    let routine_count = timeline.extract_if(older_half, |event| event.kind.is_routine()).take(excess).count();
    timeline.drain(..excess - routine_count);
    excess as u64
}

fn timeline_events(analysis: &LogAnalysis<'_>, messages: &[Candidate]) -> Vec<LogEvent> {
    let mut events = Vec::new();
    let mut add_event = |time: Option<LogTime>, kind, pod: &str, text: String, id: Option<&str>| {
        if let Some(time) = time {
            events.push(LogEvent { at: time, kind, pod: pod.to_owned(), text, id: id.map(str::to_owned) });
        }
    };
    for process in &analysis.processes {
        let pod = &process.display_name;
        for run in &process.runs {
            for (time, kind, description) in [
                (run.started_at, LogEventKind::Start, "starts"),
                (run.joined_at, LogEventKind::Joined, "has joined the cluster"),
                (run.up_at, LogEventKind::Up, "is up: all modules are running"),
                (run.stopping_at, LogEventKind::Stopping, "starts to shut down"),
                (run.stopped_at, LogEventKind::Stopped, "has stopped cleanly"),
                (run.crashed_at, LogEventKind::Crashed, "gives up and exits"),
            ] {
                add_event(time, kind, pod, format!("{pod} {description}"), None);
            }
        }
    }
    for (pod, end) in cause::unclean_restarts(analysis) {
        let text = format!("{pod} disappeared without a clean shutdown");
        add_event(Some(end), LogEventKind::Vanished, &pod, text, None);
    }
    for group in analysis.groups.all.iter().filter(|group| !group.key.is_inner) {
        let entry = group.entry();
        if entry.mark == Some(LifecycleMark::PeerFailed) {
            let pod = &analysis.process_of(group).display_name;
            let peer = analysis.pod_of_peer(&group.peer);
            let text = format!("{pod} declares {peer} dead");
            add_event(group.first_time, LogEventKind::PeerFailed, pod, text, Some(&entry.id));
        }
    }
    for message in messages {
        if let Candidate::Message { incident, entry, .. } = message
            && !incident.routine
        {
            let pod = incident.pods.first().map_or("", String::as_str);
            let title = Catalogue::embedded().entries[*entry].title.clone();
            add_event(incident.first, LogEventKind::Incident, pod, title, Some(&incident.id));
        }
    }
    events
}
