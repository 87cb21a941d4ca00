//! Turns rated groups of log lines into incidents, most urgent first, with consequences listed under their
//! causes.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::ranking::{self, Ranking, RatedIncident};
use super::{commands, failures, headline, wording};
use crate::doctor::finding::{Urgency, Verdict};
use crate::doctor::logs::analysis::LogAnalysis;
use crate::doctor::logs::analysis::merge::merge_processes;
use crate::doctor::logs::analysis::process::host_of;
use crate::doctor::logs::analysis::rating::{GroupRating, rate_group};
use crate::doctor::logs::catalogue::{LifecycleMark, Rating, program};
use crate::doctor::logs::cause;
use crate::doctor::logs::model::{
    EvidenceLine, Incident, LogEvent, LogEventKind, LogReport, PeerCount, RelatedLines,
};
use crate::doctor::logs::timestamp::{LogTime, earliest};

/// Limits on the size of a report.
const MAX_PEERS: usize = 20;
const MAX_EVIDENCE_LINES: usize = 4;
const MAX_TIMELINE_EVENTS: usize = 400;
const MAX_PODS: usize = 50;

/// A consequence may begin up to `BEFORE_CAUSE_SECS` before its cause is first logged, or up to
/// `AFTER_CAUSE_SECS` after it is last logged.
const BEFORE_CAUSE_SECS: i64 = 600;
const AFTER_CAUSE_SECS: i64 = 600;

/// The maximum number of drafts from other processes that are searched for a cause about the same peer.
const MAX_CAUSE_CANDIDATES: usize = 64;
/// The maximum number of steps from a consequence to its root cause.
const MAX_CAUSE_CHAIN: usize = 16;

/// A report, and the verdict on each group as (group ID, catalogue entry, verdict).
pub(crate) struct LogSummary {
    pub(crate) report: commands::DraftReport,
    pub(crate) verdicts: Vec<(u32, u32, Verdict)>,
}

/// The process that a line is about.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Peer {
    /// The same as `logged_name` if the pod isn't known.
    pod: String,
    logged_name: String,
}

impl Peer {
    /// Two ports of one host count as the same peer.
    fn is_same_as(&self, other: &Self) -> bool {
        let other_hosts = [host_of(&other.pod), host_of(&other.logged_name)];
        other_hosts.contains(&host_of(&self.pod)) || other_hosts.contains(&host_of(&self.logged_name))
    }
}

/// An incident that is still being assembled.
struct IncidentDraft {
    /// The index of the catalogue entry.
    entry: usize,
    rating: Rating,
    pods: BTreeSet<String>,
    /// The number of lines, by the peer that they are about.
    peers: BTreeMap<Peer, u64>,
    /// The number of nested errors, by catalogue entry.
    nested_errors: BTreeMap<u32, u64>,
    /// The number of lines that this incident caused, by catalogue entry.
    symptoms: BTreeMap<usize, u64>,
    /// The number of lines that each rule rated, by rule index. `None` stands for the catalogue entry's
    /// default verdict.
    lines_by_rule: BTreeMap<Option<usize>, u64>,
    /// The index of the draft that is this one's root cause.
    cause_index: Option<usize>,
    incident: Incident,
}

/// Turns an analysis into a verdict and incidents with their causes.
pub(crate) fn summarize(mut analysis: LogAnalysis<'_>) -> LogSummary {
    analysis.mask_secrets();
    merge_processes(&mut analysis);
    analysis.totals.place.port =
        program::shared_http_port(analysis.processes.iter().filter_map(|process| process.program));
    let ratings: Vec<_> = analysis.groups.all.iter().map(|group| rate_group(&analysis, group)).collect();
    let (mut drafts, draft_by_group) = build_drafts(&analysis, &ratings);
    link_causes(&analysis, &mut drafts);
    let verdicts = ratings.iter().zip(&draft_by_group).map(|(group_rating, draft_index)| {
        // A consequence is as urgent as its cause.
        let cause_index = draft_index
            .and_then(|draft_index| drafts[draft_index].cause_index)
            .filter(|_| group_rating.rating == Rating::Secondary);
        cause_index.map_or(group_rating.verdict(), |cause_index| drafts[cause_index].incident.verdict())
    });
    let verdicts: Vec<_> = verdicts.into_iter().collect();
    let consequences: Vec<_> = drafts
        .iter()
        .filter_map(|draft| Some((draft.cause_index?, draft.entry, draft.incident.count)))
        .collect();
    for (cause_index, entry, count) in consequences {
        *drafts[cause_index].symptoms.entry(entry).or_default() += count;
    }
    let roots = merge_drafts(drafts.into_iter().filter(|draft| draft.cause_index.is_none()));
    let mut timeline = timeline_events(&analysis, &roots);
    timeline.sort();
    timeline.dedup();
    let dropped_event_count = trim_timeline(&mut timeline);
    let rated_incidents = roots.into_iter().map(|draft| finish_draft(&analysis, draft)).collect();
    let Ranking { mut incidents, short_title, symptom_verdicts } = ranking::rank(&analysis, rated_incidents);
    // A routine incident has no check of its own, so the report gets a general one.
    if let Some(incident) = incidents.first_mut().filter(|first| first.routine) {
        incident.check = "Does /ring on each pod list all your ingesters as ACTIVE?".to_owned();
        incident.asks_rings = true;
    }
    incidents.iter_mut().for_each(|incident| commands::name_pod(&analysis, incident));
    let environment = commands::final_environment(&analysis);
    let verdicts = verdicts.into_iter().zip(&analysis.groups.all).map(|(verdict, group): (Verdict, _)| {
        let entry = analysis.catalogue.canonical_index(group.key.entry as usize);
        let verdict =
            symptom_verdicts.get(&entry).map_or(verdict, |cause_verdict| verdict.at_most(*cause_verdict));
        (group.id, group.key.entry, verdict)
    });
    let verdicts = verdicts.collect();
    let recent_failures = failures::find_recent_failures(&analysis);
    let mut totals = analysis.totals;
    totals.unknown = analysis.unknown_lines.total_count;
    totals.left_out.moments = dropped_event_count;
    (totals.left_out.older, totals.left_out.until) = analysis.groups.evicted_lines;
    totals.pods = analysis.processes_by_pod.into_keys().collect();
    let (unknown, unknown_others) = analysis.unknown_lines.finish();
    // An unknown error isn't necessarily harmless, so it needs a check.
    let unknown_errors = unknown.iter().any(|line| line.level == "error").then_some(Verdict::CantTell);
    let worst = incidents.iter().map(Incident::verdict).chain(unknown_errors).min();
    let avoid =
        incidents.first().filter(|_| worst == Some(Verdict::Act)).and_then(|incident| incident.avoid.clone());
    let mut report = LogReport {
        verdict: Urgency::of_log(worst),
        avoid,
        incidents,
        timeline,
        unknown,
        unknown_others,
        failing: recent_failures,
        totals,
        ..LogReport::default()
    };
    headline::write_headline(&mut report, &short_title, analysis.has_log_lines);
    LogSummary {
        report: commands::DraftReport { report, environment, unread_files: analysis.unread_files },
        verdicts,
    }
}

/// Combines groups with the same pod, catalogue entry and verdict into drafts. Also returns the index of each
/// group's draft.
fn build_drafts(
    analysis: &LogAnalysis<'_>,
    ratings: &[GroupRating],
) -> (Vec<IncidentDraft>, Vec<Option<usize>>) {
    let (mut drafts, mut index_by_key) = (Vec::<IncidentDraft>::new(), BTreeMap::new());
    let mut draft_by_group = Vec::new();
    for (group, group_rating) in analysis.groups.all.iter().zip(ratings) {
        if group.key.is_inner {
            draft_by_group.push(None);
            continue;
        }
        let entry = analysis.catalogue.canonical_index(group.key.entry as usize);
        let pod = analysis.processes[group.key.process as usize].display_name();
        let key = (entry, group_rating.verdict(), group_rating.rating == Rating::Secondary, pod);
        let index = *index_by_key.entry(key).or_insert_with(|| {
            drafts.push(IncidentDraft::new(analysis, entry, *group_rating));
            drafts.len() - 1
        });
        draft_by_group.push(Some(index));
        let draft = &mut drafts[index];
        draft.pods.insert(pod.to_owned());
        let peer = analysis.groups.peer_name(group.key.peer);
        if !peer.is_empty() {
            let peer = Peer { pod: analysis.pod_of_peer(peer), logged_name: peer.to_owned() };
            *draft.peers.entry(peer).or_default() += group.count;
        }
        for (entry, count) in &group.inner_entries {
            *draft.nested_errors.entry(*entry).or_default() += count;
        }
        *draft.lines_by_rule.entry(group_rating.rule_index).or_default() += group.count;
        draft.add_lines(group.count, group.first_time, group.last_time, &group.evidence);
    }
    (drafts, draft_by_group)
}

impl IncidentDraft {
    fn new(analysis: &LogAnalysis<'_>, entry: usize, group_rating: GroupRating) -> Self {
        let definition = &analysis.catalogue.entries[entry];
        let verdict = group_rating.verdict();
        let has_wait_condition = verdict == Verdict::Wait && !definition.until.is_empty();
        let incident = Incident {
            id: definition.id.clone(),
            verdict: verdict.into(),
            title: definition.title.clone(),
            check: analysis.catalogue.texts(entry).check.clone(),
            asks_rings: definition.asks_rings,
            fix: analysis.catalogue.texts(entry).fix.clone(),
            avoid: definition.avoid.clone(),
            routine: verdict == Verdict::Harmless && definition.is_informational(),
            links: definition.links.clone(),
            scenario: definition.scenario.clone(),
            versions: definition.versions.clone(),
            until: has_wait_condition.then(|| definition.until.clone()),
            waits_for_rings: has_wait_condition && definition.waits_for_rings,
            ..Incident::default()
        };
        Self {
            entry,
            rating: group_rating.rating,
            pods: BTreeSet::new(),
            peers: BTreeMap::new(),
            nested_errors: BTreeMap::new(),
            symptoms: BTreeMap::new(),
            lines_by_rule: BTreeMap::new(),
            cause_index: None,
            incident,
        }
    }

    fn add_lines(
        &mut self,
        count: u64,
        first: Option<LogTime>,
        last: Option<LogTime>,
        evidence: &[EvidenceLine],
    ) {
        let incident = &mut self.incident;
        incident.count += count;
        incident.first = earliest(incident.first, first);
        incident.last = incident.last.max(last);
        let remaining_capacity = MAX_EVIDENCE_LINES - incident.evidence.len();
        incident.evidence.extend(evidence.iter().take(remaining_capacity).cloned());
    }

    /// Merges another draft with the same entry and verdict.
    fn absorb(&mut self, other: Self) {
        let Incident { count, first, last, evidence, .. } = other.incident;
        self.add_lines(count, first, last, &evidence);
        self.pods.extend(other.pods);
        let add_count = |(total, count): (&mut u64, u64)| *total += count;
        other.peers.into_iter().for_each(|(name, n)| add_count((self.peers.entry(name).or_default(), n)));
        other
            .nested_errors
            .into_iter()
            .for_each(|(entry, n)| add_count((self.nested_errors.entry(entry).or_default(), n)));
        other
            .symptoms
            .into_iter()
            .for_each(|(entry, n)| add_count((self.symptoms.entry(entry).or_default(), n)));
        other
            .lines_by_rule
            .into_iter()
            .for_each(|(rule, n)| add_count((self.lines_by_rule.entry(rule).or_default(), n)));
    }

    fn may_be_caused_by(&self, cause: &Self) -> bool {
        let urgent_enough = !self.incident.verdict().is_more_urgent_than(cause.incident.verdict())
            || self.rating == Rating::Secondary;
        let is_near_in_time = match (self.incident.first, cause.incident.first, cause.incident.last) {
            (Some(start), Some(first), Some(last)) => {
                start >= first.plus_secs(-BEFORE_CAUSE_SECS) && start <= last.plus_secs(AFTER_CAUSE_SECS)
            }
            _ => true,
        };
        let same_peer = self.peers.keys().any(|peer| cause.peers.keys().any(|other| peer.is_same_as(other)));
        let is_related = if self.peers.is_empty() || cause.peers.is_empty() {
            self.pods.intersection(&cause.pods).next().is_some()
        } else {
            same_peer
        };
        urgent_enough && is_near_in_time && is_related
    }
}

/// Links each consequence to its root cause, following chains of causes.
fn link_causes(analysis: &LogAnalysis<'_>, drafts: &mut [IncidentDraft]) {
    let (mut by_entry_and_pod, mut by_catalogue_entry) =
        (BTreeMap::<_, Vec<usize>>::new(), BTreeMap::<_, Vec<usize>>::new());
    for (index, draft) in drafts.iter().enumerate() {
        by_entry_and_pod.entry((draft.entry, draft.pods.first())).or_default().push(index);
        by_catalogue_entry.entry(draft.entry).or_default().push(index);
    }
    let nearest_cause = |index: usize, draft: &IncidentDraft| {
        let cause_ids = &analysis.catalogue.entries[draft.entry].follows_from;
        cause_ids.iter().filter_map(|id| analysis.catalogue.index_of(id)).find_map(|entry| {
            let same_pod = by_entry_and_pod.get(&(entry, draft.pods.first())).into_iter().flatten();
            let any_pod = by_catalogue_entry.get(&entry).into_iter().flatten().take(MAX_CAUSE_CANDIDATES);
            let candidates = same_pod.chain(any_pod.filter(|_| !draft.peers.is_empty())).copied();
            let causes =
                candidates.filter(|other| *other != index && draft.may_be_caused_by(&drafts[*other]));
            // If there are several possible causes, the most urgent one wins.
            causes.max_by_key(|other| Reverse(drafts[*other].incident.verdict()))
        })
    };
    let causes: Vec<_> =
        drafts.iter().enumerate().map(|(index, draft)| nearest_cause(index, draft)).collect();
    for index in 0..drafts.len() {
        let (mut root, mut steps) = (causes[index], 0);
        while let Some(next) = root.and_then(|root| causes[root])
            && steps < MAX_CAUSE_CHAIN
        {
            root = Some(next);
            steps += 1;
        }
        // Cycles of causes are ignored.
        drafts[index].cause_index = root.filter(|root| *root != index && steps < MAX_CAUSE_CHAIN);
    }
}

/// Merges drafts with the same entry and verdict from all processes.
fn merge_drafts(drafts: impl Iterator<Item = IncidentDraft>) -> Vec<IncidentDraft> {
    let (mut merged, mut index_by_key) = (Vec::<IncidentDraft>::new(), BTreeMap::<_, usize>::new());
    for draft in drafts {
        let key = (draft.entry, draft.incident.verdict(), draft.rating == Rating::Secondary);
        match index_by_key.get(&key) {
            Some(index) => IncidentDraft::absorb(&mut merged[*index], draft),
            None => {
                index_by_key.insert(key, merged.len());
                merged.push(draft);
            }
        }
    }
    merged
}

fn finish_draft(analysis: &LogAnalysis<'_>, draft: IncidentDraft) -> RatedIncident {
    let entries = &analysis.catalogue.entries;
    let definition = &entries[draft.entry];
    let to_related_lines = |(entry, count): (usize, u64)| RelatedLines {
        id: entries[entry].id.clone(),
        title: entries[entry].title.clone(),
        count,
    };
    let sort_by_count = |mut lines: Vec<RelatedLines>| {
        lines.sort_by(|a, b| b.count.cmp(&a.count).then_with(|| a.id.cmp(&b.id)));
        lines
    };
    let mut incident = draft.incident;
    let (pods, mut peers) = (
        draft.pods,
        draft
            .peers
            .into_iter()
            .map(|(peer, count)| PeerCount::new(&peer.pod, &peer.logged_name, count))
            .collect::<Vec<_>>(),
    );
    peers.sort_by(|a, b| b.count.cmp(&a.count).then_with(|| a.name.cmp(&b.name)));
    incident.pods = pods.into_iter().collect();
    incident.happened = wording::describe_occurrence(&incident, &peers);
    incident.pods.truncate(MAX_PODS);
    peers.truncate(MAX_PEERS);
    incident.peers = peers;
    incident.reasons = sort_by_count(
        draft
            .nested_errors
            .into_iter()
            .map(|(entry, count)| to_related_lines((entry as usize, count)))
            .collect(),
    );
    incident.symptoms = sort_by_count(draft.symptoms.into_iter().map(to_related_lines).collect());
    let main_rule = draft.lines_by_rule.iter().max_by_key(|(_, count)| **count).and_then(|(rule, _)| *rule);
    let rule = main_rule.and_then(|index| analysis.catalogue.rules(draft.entry).nth(index));
    incident.why = rule.map_or_else(|| definition.why.clone(), |rule| rule.why.clone());
    if let Some(rule) = rule {
        if rule.check.is_some() {
            incident.asks_rings = rule.asks_rings;
        }
        if rule.fix.is_some() {
            incident.avoid = None;
        }
        for (text, replacement) in [(&mut incident.check, &rule.check), (&mut incident.fix, &rule.fix)] {
            if let Some(replacement) = replacement {
                text.clone_from(replacement);
            }
        }
    }
    if incident.until.is_none() && incident.verdict() == Verdict::Wait {
        incident.until =
            Some("2 minutes have passed. Then read the log again, with its new lines".to_owned());
    }
    RatedIncident { incident, rule }
}

/// Drops the oldest events if there are too many, starting with routine ones in the older half. Returns how
/// many were dropped.
fn trim_timeline(timeline: &mut Vec<LogEvent>) -> u64 {
    use LogEventKind::{Joined, Start, Stopped, Stopping, Up};
    let (total, mut position) = (timeline.len(), 0);
    let excess = total.saturating_sub(MAX_TIMELINE_EVENTS);
    let mut remaining_to_drop = excess;
    timeline.retain(|event| {
        position += 1;
        let is_routine = matches!(event.kind, Start | Joined | Up | Stopping | Stopped);
        let keep = remaining_to_drop == 0 || position > total / 2 || !is_routine;
        remaining_to_drop -= usize::from(!keep);
        keep
    });
    timeline.drain(..remaining_to_drop);
    excess as u64
}

fn timeline_events(analysis: &LogAnalysis<'_>, drafts: &[IncidentDraft]) -> Vec<LogEvent> {
    let mut events = Vec::new();
    let mut add_event = |time: Option<LogTime>, kind, pod: &str, text: String, id: Option<&str>| {
        if let Some(time) = time {
            events.push(LogEvent { at: time, kind, pod: pod.to_owned(), text, id: id.map(str::to_owned) });
        }
    };
    for process in &analysis.processes {
        let pod = process.display_name();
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
        let entry = &analysis.catalogue.entries[group.key.entry as usize];
        if entry.mark == Some(LifecycleMark::PeerFailed) {
            let pod = analysis.processes[group.key.process as usize].display_name();
            let peer = analysis.pod_of_peer(analysis.groups.peer_name(group.key.peer));
            add_event(
                group.first_time,
                LogEventKind::PeerFailed,
                pod,
                format!("{pod} declares {peer} dead"),
                Some(&entry.id),
            );
        }
    }
    for draft in drafts.iter().filter(|draft| draft.cause_index.is_none() && !draft.incident.routine) {
        let pod = draft.pods.first().map_or("", String::as_str);
        add_event(
            draft.incident.first,
            LogEventKind::Incident,
            pod,
            draft.incident.title.clone(),
            Some(&draft.incident.id),
        );
    }
    events
}
