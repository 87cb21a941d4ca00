//! Turns rated groups of log lines into incidents, most urgent first, with consequences listed under their
//! causes.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::ranking::{self, Candidate, Ranking};
use super::{commands, failures, wording};
use crate::doctor::finding::{Urgency, Verdict};
use crate::doctor::logs::analysis::LogAnalysis;
use crate::doctor::logs::analysis::merge::merge_processes;
use crate::doctor::logs::analysis::process::host_of;
use crate::doctor::logs::analysis::rating::{GroupRating, LineVerdicts, rate_group};
use crate::doctor::logs::catalogue::{Catalogue, LifecycleMark, Rating, program};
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

/// The lines of one message with one verdict, from which an incident is made.
#[derive(Default)]
struct MessageLines {
    /// The index of the catalogue entry.
    entry: usize,
    is_secondary: bool,
    pods: BTreeSet<String>,
    /// The number of lines, by the peer that they are about.
    peers: BTreeMap<Peer, u64>,
    /// The number of nested errors, by catalogue entry.
    nested_errors: BTreeMap<usize, u64>,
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
pub(crate) fn summarize(mut analysis: LogAnalysis<'_>) -> (commands::DraftReport, LineVerdicts) {
    analysis.mask_secrets();
    merge_processes(&mut analysis);
    analysis.totals.place.port =
        program::shared_http_port(analysis.processes.iter().filter_map(|process| process.program));
    let ratings: Vec<_> = analysis.groups.all.iter().map(|group| rate_group(&analysis, group)).collect();
    let (mut drafts, draft_by_group) = build_drafts(&analysis, &ratings);
    link_causes(&mut drafts);
    let verdicts = ratings.iter().zip(&draft_by_group).map(|(group_rating, draft_index)| {
        // A consequence is as urgent as its cause.
        let cause_index = draft_index
            .and_then(|draft_index| drafts[draft_index].cause_index)
            .filter(|_| group_rating.rating == Rating::Secondary);
        cause_index.map_or(group_rating.verdict(), |cause_index| drafts[cause_index].incident.verdict())
    });
    let verdicts: Vec<Verdict> = verdicts.collect();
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
    let recognised = roots.into_iter().map(finish_draft).collect();
    let ranking = Ranking::new(&analysis, recognised);
    let symptom_verdicts = ranking.symptom_verdicts();
    let mut incidents = ranking.word(&analysis);
    // A routine incident has no check of its own, so the report gets a general one.
    if let Some(incident) =
        incidents.first_mut().map(|first| &mut first.incident).filter(|first| first.routine)
    {
        incident.check = "Does /ring on each pod list all your ingesters as ACTIVE?".to_owned();
        incident.asks_rings = true;
    }
    for draft in incidents.iter_mut().filter(|draft| draft.target.pod.is_none()) {
        draft.target.pod = commands::only_pod(&analysis, &draft.incident);
    }
    let environment = commands::final_environment(&analysis);
    let mut line_verdicts = LineVerdicts::default();
    for (verdict, group) in verdicts.into_iter().zip(&analysis.groups.all) {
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

/// Combines groups with the same pod, catalogue entry and verdict into drafts. Also returns the index of each
/// group's draft.
fn build_drafts(
    analysis: &LogAnalysis<'_>,
    ratings: &[GroupRating],
) -> (Vec<MessageLines>, Vec<Option<usize>>) {
    let (mut drafts, mut index_by_key) = (Vec::<MessageLines>::new(), BTreeMap::new());
    let mut draft_by_group = Vec::new();
    for (group, group_rating) in analysis.groups.all.iter().zip(ratings) {
        if group.key.is_inner {
            draft_by_group.push(None);
            continue;
        }
        let entry = group.canonical_index();
        let pod = analysis.processes[group.key.process as usize].display_name();
        let key = (entry, group_rating.verdict(), group_rating.rating == Rating::Secondary, pod);
        let index = *index_by_key.entry(key).or_insert_with(|| {
            drafts.push(MessageLines::new(entry, *group_rating));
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
            *draft.nested_errors.entry(*entry as usize).or_default() += count;
        }
        *draft.lines_by_rule.entry(group_rating.rule_index).or_default() += group.count;
        draft.add_lines(group.count, group.first_time, group.last_time, &group.evidence);
    }
    (drafts, draft_by_group)
}

impl MessageLines {
    fn new(entry: usize, group_rating: GroupRating) -> Self {
        let definition = &Catalogue::embedded().entries[entry];
        let verdict = group_rating.verdict();
        let has_wait_condition = verdict == Verdict::Wait && !definition.until.is_empty();
        let incident = Incident {
            id: definition.id.clone(),
            verdict: verdict.into(),
            routine: verdict == Verdict::Harmless && definition.is_informational(),
            links: definition.links.clone(),
            scenario: definition.scenario.clone(),
            versions: definition.versions.clone(),
            until: has_wait_condition.then(|| definition.until.clone()),
            waits_for_rings: has_wait_condition && definition.waits_for_rings,
            ..Incident::default()
        };
        Self { entry, is_secondary: group_rating.rating == Rating::Secondary, incident, ..Self::default() }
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
        add_counts(&mut self.peers, other.peers);
        add_counts(&mut self.nested_errors, other.nested_errors);
        add_counts(&mut self.symptoms, other.symptoms);
        add_counts(&mut self.lines_by_rule, other.lines_by_rule);
    }

    fn may_be_caused_by(&self, cause: &Self) -> bool {
        let urgent_enough =
            !self.incident.verdict().is_more_urgent_than(cause.incident.verdict()) || self.is_secondary;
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

fn add_counts<K: Ord>(totals: &mut BTreeMap<K, u64>, counts: impl IntoIterator<Item = (K, u64)>) {
    for (key, count) in counts {
        *totals.entry(key).or_default() += count;
    }
}

/// Links each consequence to its root cause, following chains of causes.
fn link_causes(drafts: &mut [MessageLines]) {
    let (mut by_entry_and_pod, mut by_catalogue_entry) =
        (BTreeMap::<_, Vec<usize>>::new(), BTreeMap::<_, Vec<usize>>::new());
    for (index, draft) in drafts.iter().enumerate() {
        by_entry_and_pod.entry((draft.entry, draft.pods.first())).or_default().push(index);
        by_catalogue_entry.entry(draft.entry).or_default().push(index);
    }
    let nearest_cause = |index: usize, draft: &MessageLines| {
        let cause_ids = &Catalogue::embedded().entries[draft.entry].follows_from;
        cause_ids.iter().filter_map(|id| Catalogue::embedded().index_of(id)).find_map(|entry| {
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
fn merge_drafts(drafts: impl Iterator<Item = MessageLines>) -> Vec<MessageLines> {
    let (mut merged, mut index_by_key) = (Vec::<MessageLines>::new(), BTreeMap::<_, usize>::new());
    for draft in drafts {
        let key = (draft.entry, draft.incident.verdict(), draft.is_secondary);
        match index_by_key.get(&key) {
            Some(index) => MessageLines::absorb(&mut merged[*index], draft),
            None => {
                index_by_key.insert(key, merged.len());
                merged.push(draft);
            }
        }
    }
    merged
}

fn finish_draft(draft: MessageLines) -> Candidate {
    let entries = &Catalogue::embedded().entries;

    let to_related_lines = |(entry, count): (usize, u64)| RelatedLines {
        id: entries[entry].id.clone(),
        title: entries[entry].title.clone(),
        count,
    };
    let mut incident = draft.incident;
    let peers = draft.peers.iter().map(|(peer, count)| PeerCount::new(&peer.pod, &peer.logged_name, *count));
    let mut peers: Vec<_> = peers.collect();
    peers.sort_by(|a, b| b.count.cmp(&a.count).then_with(|| a.name.cmp(&b.name)));
    incident.pods = draft.pods.into_iter().collect();
    incident.happened = wording::describe_occurrence(&incident, &peers);
    incident.pods.truncate(MAX_PODS);
    peers.truncate(MAX_PEERS);
    incident.peers = peers;
    ranking::merge_related(&mut incident.reasons, draft.nested_errors.into_iter().map(to_related_lines));
    ranking::merge_related(&mut incident.symptoms, draft.symptoms.into_iter().map(to_related_lines));
    let main_rule = draft.lines_by_rule.iter().max_by_key(|(_, count)| **count).and_then(|(rule, _)| *rule);
    let rule = main_rule.and_then(|index| Catalogue::embedded().rules(draft.entry).nth(index));
    if incident.until.is_none() && incident.verdict() == Verdict::Wait {
        incident.until =
            Some("2 minutes have passed. Then read the log again, with its new lines".to_owned());
    }
    Candidate::Message { incident, entry: draft.entry, rule }
}

/// Drops the oldest events if there are too many, starting with routine ones in the older half. Returns how
/// many were dropped.
fn trim_timeline(timeline: &mut Vec<LogEvent>) -> u64 {
    let (total, mut position) = (timeline.len(), 0);
    let excess = total.saturating_sub(MAX_TIMELINE_EVENTS);
    let mut remaining_to_drop = excess;
    timeline.retain(|event| {
        position += 1;
        let keep = remaining_to_drop == 0 || position > total / 2 || !event.kind.is_routine();
        remaining_to_drop -= usize::from(!keep);
        keep
    });
    timeline.drain(..remaining_to_drop);
    excess as u64
}

fn timeline_events(analysis: &LogAnalysis<'_>, drafts: &[MessageLines]) -> Vec<LogEvent> {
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
        let entry = group.entry();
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
    for draft in drafts.iter().filter(|draft| !draft.incident.routine) {
        let pod = draft.pods.first().map_or("", String::as_str);
        add_event(
            draft.incident.first,
            LogEventKind::Incident,
            pod,
            Catalogue::embedded().entries[draft.entry].title.clone(),
            Some(&draft.incident.id),
        );
    }
    events
}
