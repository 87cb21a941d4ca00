//! Turns judged groups into incidents, most urgent first, with consequences listed under their causes.

use std::collections::{BTreeMap, BTreeSet};

use super::ranking::{self, Decided};
use super::{commands, failures, wording};
use crate::doctor::logs::analysis::Analysis;
use crate::doctor::logs::analysis::merge::merge;
use crate::doctor::logs::analysis::rating::{Decision, judge};
use crate::doctor::logs::catalogue::{Mark, Rating, program};
use crate::doctor::logs::cause;
use crate::doctor::logs::model::{Evidence, Incident, Moment, MomentKind, Peer, Reading, Related, Verdict};
use crate::doctor::logs::timestamp::{Stamp, earliest};

/// Maximum number of peers, lines and events in a result.
const MOST_PEERS: usize = 20;
const MOST_EVIDENCE: usize = 4;
const MOST_MOMENTS: usize = 400;
const MOST_PODS: usize = 50;

/// How many seconds a consequence may come before its cause is first logged, and after it is last logged.
const BEFORE_ITS_CAUSE: i64 = 600;
const AFTER_ITS_CAUSE: i64 = 600;

/// Maximum number of processes searched for a cause about the same peer, and of steps from a consequence to its root
/// cause.
const MOST_ASKED: usize = 64;
const LONGEST_CHAIN: usize = 16;

/// A result, and for each group its number, its entry and the verdict on it.
pub(crate) struct Summarized {
    pub(crate) reading: Reading,
    pub(crate) verdicts: Vec<(u32, u32, Verdict)>,
}

/// An incident that is still being put together.
struct Draft {
    entry: usize,
    rating: Rating,
    pods: BTreeSet<String>,
    peers: BTreeMap<String, u64>,
    reasons: BTreeMap<u32, u64>,
    symptoms: BTreeMap<usize, u64>,
    /// Number of lines that each rule decided.
    rules: BTreeMap<Option<usize>, u64>,
    cause: Option<usize>,
    incident: Incident,
}

/// Turns an analysis into a verdict and incidents with their causes.
pub(crate) fn summarize(mut analysis: Analysis<'_>) -> Summarized {
    merge(&mut analysis);
    analysis.totals.place.port = program::port(analysis.processes.iter().filter_map(|one| one.program));
    let judged = Vec::from_iter(analysis.groups.all.iter().map(|group| judge(&analysis, group)));
    let (mut drafts, draft_of) = drafts(&analysis, &judged);
    find_causes(&analysis, &mut drafts);
    let verdicts = judged.iter().zip(&draft_of).map(|(judged, draft)| {
        // A consequence is as urgent as its cause.
        let cause =
            draft.and_then(|draft| drafts[draft].cause).filter(|_| judged.rating == Rating::Secondary);
        cause.map_or(judged.verdict(), |cause| drafts[cause].incident.verdict)
    });
    let verdicts = Vec::from_iter(verdicts);
    let folded = Vec::from_iter(
        drafts.iter().filter_map(|draft| Some((draft.cause?, draft.entry, draft.incident.count))),
    );
    for (cause, entry, count) in folded {
        *drafts[cause].symptoms.entry(entry).or_default() += count;
    }
    let roots = merged(drafts.into_iter().filter(|draft| draft.cause.is_none()));
    let mut timeline = moments(&analysis, &roots);
    timeline.sort();
    timeline.dedup();
    let moments = shorten(&mut timeline);
    let known = roots.into_iter().map(|draft| finished(&analysis, draft)).collect();
    let (mut incidents, calmed) = ranking::rank(&analysis, known);
    // A routine line has nothing of its own to look at.
    if let Some(first) = incidents.first_mut().filter(|first| first.routine) {
        first.check = "Does /ring on each pod list all your ingesters as ACTIVE?".to_owned();
        first.asks_rings = true;
    }
    incidents.iter_mut().for_each(|incident| commands::fit(&analysis, incident));
    let verdicts = verdicts.into_iter().zip(&analysis.groups.all).map(|(verdict, group): (Verdict, _)| {
        let entry = analysis.catalogue.canonical(group.key.entry as usize);
        let verdict = calmed.get(&entry).map_or(verdict, |cause| verdict.min(*cause));
        (group.number, group.key.entry, verdict)
    });
    let verdicts = verdicts.collect();
    let failing = failures::find(&analysis);
    let mut totals = analysis.totals;
    totals.unknown = analysis.unknown.total;
    totals.left_out.moments = moments;
    (totals.left_out.older, totals.left_out.until) = analysis.groups.forgotten;
    totals.pods = analysis.pods.into_keys().collect();
    let (unknown, unknown_others) = analysis.unknown.finish();
    let verdict = match incidents.iter().map(|incident| incident.verdict).max() {
        // A log with harmless lines only is not necessarily harmless itself.
        Some(Verdict::Harmless) => Verdict::NothingFound,
        most => most.unwrap_or_default(),
    };
    // An unknown error isn't necessarily harmless.
    let has_errors = unknown.iter().any(|line| line.level == "error");
    let verdict = if has_errors { verdict.max(Verdict::Look) } else { verdict };
    let (headline, why) = wording::headline(verdict, &incidents, &unknown, totals.unknown);
    let avoid = incidents.first().filter(|_| verdict == Verdict::Act).and_then(|first| first.avoid.clone());
    let reading = Reading {
        verdict,
        headline: headline.text,
        gist: headline.gist,
        brief: headline.brief,
        quote: headline.quote,
        why,
        avoid,
        incidents,
        timeline,
        unknown,
        unknown_others,
        failing,
        totals,
    };
    Summarized { reading, verdicts }
}

/// Joins groups with the same process, entry and verdict. Returns the draft of each group as well.
fn drafts(analysis: &Analysis<'_>, judged: &[Decision]) -> (Vec<Draft>, Vec<Option<usize>>) {
    let (mut drafts, mut numbers) = (Vec::<Draft>::new(), BTreeMap::new());
    let mut draft_of = Vec::new();
    for (group, judged) in analysis.groups.all.iter().zip(judged) {
        if group.key.is_inner {
            draft_of.push(None);
            continue;
        }
        let entry = analysis.catalogue.canonical(group.key.entry as usize);
        let pod = analysis.processes[group.key.process as usize].shown_name();
        let key = (entry, judged.verdict(), judged.rating == Rating::Secondary, pod);
        let number = *numbers.entry(key).or_insert_with(|| {
            drafts.push(Draft::new(analysis, entry, *judged));
            drafts.len() - 1
        });
        draft_of.push(Some(number));
        let draft = &mut drafts[number];
        draft.pods.insert(pod.to_owned());
        let peer = analysis.groups.peer_name(group.key.peer);
        if !peer.is_empty() {
            let pod = analysis.pod_of_peer(peer);
            let name = if pod == peer { pod } else { format!("{pod} ({peer})") };
            *draft.peers.entry(name).or_default() += group.count;
        }
        for (entry, count) in &group.inner {
            *draft.reasons.entry(*entry).or_default() += count;
        }
        *draft.rules.entry(judged.rule).or_default() += group.count;
        draft.count(group.count, group.first, group.last, &group.evidence);
    }
    (drafts, draft_of)
}

impl Draft {
    fn new(analysis: &Analysis<'_>, entry: usize, judged: Decision) -> Self {
        let known = &analysis.catalogue.entries[entry];
        let verdict = judged.verdict();
        let is_news = known.level.starts_with("info") || known.level.starts_with("debug");
        let waits = verdict == Verdict::Wait && !known.until.is_empty();
        let incident = Incident {
            id: known.id.clone(),
            verdict,
            title: known.title.clone(),
            check: known.check.clone(),
            asks_rings: known.asks_rings,
            fix: known.fix.clone(),
            avoid: known.avoid.clone(),
            routine: verdict == Verdict::Harmless && is_news,
            links: known.links.clone(),
            scenario: known.scenario.clone(),
            versions: known.versions.clone(),
            until: waits.then(|| known.until.clone()),
            waits_for_rings: waits && known.waits_for_rings,
            ..Incident::default()
        };
        Self {
            entry,
            rating: judged.rating,
            pods: BTreeSet::new(),
            peers: BTreeMap::new(),
            reasons: BTreeMap::new(),
            symptoms: BTreeMap::new(),
            rules: BTreeMap::new(),
            cause: None,
            incident,
        }
    }

    fn count(&mut self, count: u64, first: Option<Stamp>, last: Option<Stamp>, evidence: &[Evidence]) {
        let incident = &mut self.incident;
        incident.count += count;
        incident.first = earliest(incident.first, first);
        incident.last = incident.last.max(last);
        let room = MOST_EVIDENCE - incident.evidence.len();
        incident.evidence.extend(evidence.iter().take(room).cloned());
    }

    /// Merges another draft with the same entry and verdict.
    fn take(&mut self, other: Self) {
        let Incident { count, first, last, evidence, .. } = other.incident;
        self.count(count, first, last, &evidence);
        self.pods.extend(other.pods);
        let add = |(known, count): (&mut u64, u64)| *known += count;
        other.peers.into_iter().for_each(|(name, n)| add((self.peers.entry(name).or_default(), n)));
        other.reasons.into_iter().for_each(|(entry, n)| add((self.reasons.entry(entry).or_default(), n)));
        other.symptoms.into_iter().for_each(|(entry, n)| add((self.symptoms.entry(entry).or_default(), n)));
        other.rules.into_iter().for_each(|(rule, n)| add((self.rules.entry(rule).or_default(), n)));
    }

    fn may_follow_from(&self, cause: &Self) -> bool {
        let urgent_enough =
            cause.incident.verdict >= self.incident.verdict || self.rating == Rating::Secondary;
        let near = match (self.incident.first, cause.incident.first, cause.incident.last) {
            (Some(here), Some(first), Some(last)) => {
                here >= first.plus(-BEFORE_ITS_CAUSE) && here <= last.plus(AFTER_ITS_CAUSE)
            }
            _ => true,
        };
        let same_peer =
            self.peers.keys().any(|peer| cause.peers.keys().any(|other| wording::same_peer(peer, other)));
        let related = match self.peers.is_empty() || cause.peers.is_empty() {
            true => self.pods.intersection(&cause.pods).next().is_some(),
            false => same_peer,
        };
        urgent_enough && near && related
    }
}

/// Links consequences to their causes, and those to theirs.
fn find_causes(analysis: &Analysis<'_>, drafts: &mut [Draft]) {
    let (mut of_pod, mut of_entry) = (BTreeMap::<_, Vec<usize>>::new(), BTreeMap::<_, Vec<usize>>::new());
    for (number, draft) in drafts.iter().enumerate() {
        of_pod.entry((draft.entry, draft.pods.first())).or_default().push(number);
        of_entry.entry(draft.entry).or_default().push(number);
    }
    let nearest_cause = |number: usize, draft: &Draft| {
        let ids = &analysis.catalogue.entries[draft.entry].follows_from;
        ids.iter().filter_map(|id| analysis.catalogue.index(id)).find_map(|entry| {
            let here = of_pod.get(&(entry, draft.pods.first())).into_iter().flatten();
            let elsewhere = of_entry.get(&entry).into_iter().flatten().take(MOST_ASKED);
            let others = here.chain(elsewhere.filter(|_| !draft.peers.is_empty())).copied();
            let causes = others.filter(|other| *other != number && draft.may_follow_from(&drafts[*other]));
            // If there are several, the most urgent one.
            causes.max_by_key(|other| drafts[*other].incident.verdict)
        })
    };
    let causes =
        Vec::from_iter(drafts.iter().enumerate().map(|(number, draft)| nearest_cause(number, draft)));
    for number in 0..drafts.len() {
        let (mut root, mut steps) = (causes[number], 0);
        while let Some(next) = root.and_then(|root| causes[root])
            && steps < LONGEST_CHAIN
        {
            root = Some(next);
            steps += 1;
        }
        // Ignores causes that cause each other.
        drafts[number].cause = root.filter(|root| *root != number && steps < LONGEST_CHAIN);
    }
}

/// Joins drafts with the same entry and verdict from all processes.
fn merged(drafts: impl Iterator<Item = Draft>) -> Vec<Draft> {
    let (mut merged, mut numbers) = (Vec::<Draft>::new(), BTreeMap::<_, usize>::new());
    for draft in drafts {
        let key = (draft.entry, draft.incident.verdict, draft.rating == Rating::Secondary);
        match numbers.get(&key) {
            Some(number) => Draft::take(&mut merged[*number], draft),
            None => {
                numbers.insert(key, merged.len());
                merged.push(draft);
            }
        }
    }
    merged
}

fn finished(analysis: &Analysis<'_>, draft: Draft) -> Decided {
    let entries = &analysis.catalogue.entries;
    let known = &entries[draft.entry];
    let related = |(entry, count): (usize, u64)| Related {
        id: entries[entry].id.clone(),
        title: entries[entry].title.clone(),
        count,
    };
    let by_count = |mut all: Vec<Related>| {
        all.sort_by(|a, b| b.count.cmp(&a.count).then_with(|| a.id.cmp(&b.id)));
        all
    };
    let mut incident = draft.incident;
    let (pods, mut peers) =
        (draft.pods, Vec::from_iter(draft.peers.into_iter().map(|(name, count)| Peer { name, count })));
    peers.sort_by(|a, b| b.count.cmp(&a.count).then_with(|| a.name.cmp(&b.name)));
    incident.pods = pods.into_iter().collect();
    incident.happened = wording::happened(&incident, &peers);
    incident.pods.truncate(MOST_PODS);
    peers.truncate(MOST_PEERS);
    incident.peers = peers;
    incident.reasons =
        by_count(draft.reasons.into_iter().map(|(entry, count)| related((entry as usize, count))).collect());
    incident.symptoms = by_count(draft.symptoms.into_iter().map(related).collect());
    let decided = draft.rules.iter().max_by_key(|(_, count)| **count).and_then(|(rule, _)| *rule);
    let rule = decided.and_then(|number| analysis.catalogue.rules(draft.entry).nth(number));
    incident.why = rule.map_or_else(|| known.why.clone(), |rule| rule.why.clone());
    if let Some(rule) = rule {
        if rule.check.is_some() {
            incident.asks_rings = rule.asks_rings;
        }
        if rule.fix.is_some() {
            incident.avoid = None;
        }
        for (text, instead) in [
            (&mut incident.title, &rule.title),
            (&mut incident.check, &rule.check),
            (&mut incident.fix, &rule.fix),
        ] {
            if let Some(instead) = instead {
                text.clone_from(instead);
            }
        }
    }
    if incident.until.is_none() && incident.verdict == Verdict::Wait {
        incident.until =
            Some("2 minutes have passed. Then read the log again, with its new lines".to_owned());
    }
    Decided { incident, rule }
}

/// Drops events if there are too many, all of them old: first those that are routine. Returns how many.
fn shorten(timeline: &mut Vec<Moment>) -> u64 {
    use MomentKind::{Joined, Start, Stopped, Stopping, Up};
    let (all, mut place) = (timeline.len(), 0);
    let too_many = all.saturating_sub(MOST_MOMENTS);
    let mut spare = too_many;
    timeline.retain(|moment| {
        place += 1;
        let is_routine = matches!(moment.kind, Start | Joined | Up | Stopping | Stopped);
        let stays = spare == 0 || place > all / 2 || !is_routine;
        spare -= usize::from(!stays);
        stays
    });
    timeline.drain(..spare);
    too_many as u64
}

fn moments(analysis: &Analysis<'_>, drafts: &[Draft]) -> Vec<Moment> {
    let mut moments = Vec::new();
    let mut note = |at: Option<Stamp>, kind, pod: &str, text: String, id: Option<&str>| {
        if let Some(at) = at {
            moments.push(Moment { at, kind, pod: pod.to_owned(), text, id: id.map(str::to_owned) });
        }
    };
    for process in &analysis.processes {
        let pod = process.shown_name();
        for run in &process.runs {
            for (at, kind, what) in [
                (run.start, MomentKind::Start, "starts"),
                (run.joined, MomentKind::Joined, "has joined the cluster"),
                (run.up, MomentKind::Up, "is up: all modules are running"),
                (run.stopping, MomentKind::Stopping, "starts to shut down"),
                (run.stopped, MomentKind::Stopped, "has stopped cleanly"),
                (run.crashed, MomentKind::Crashed, "gives up and exits"),
            ] {
                note(at, kind, pod, format!("{pod} {what}"), None);
            }
        }
    }
    for (pod, end) in cause::vanishings(analysis) {
        let text = format!("{pod} disappeared without a clean shutdown");
        note(Some(end), MomentKind::Vanished, &pod, text, None);
    }
    for group in analysis.groups.all.iter().filter(|group| !group.key.is_inner) {
        let entry = &analysis.catalogue.entries[group.key.entry as usize];
        if entry.mark == Some(Mark::PeerFailed) {
            let pod = analysis.processes[group.key.process as usize].shown_name();
            let peer = analysis.pod_of_peer(analysis.groups.peer_name(group.key.peer));
            note(
                group.first,
                MomentKind::PeerFailed,
                pod,
                format!("{pod} declares {peer} dead"),
                Some(&entry.id),
            );
        }
    }
    for draft in drafts.iter().filter(|draft| draft.cause.is_none() && !draft.incident.routine) {
        let pod = draft.pods.first().map_or("", String::as_str);
        note(
            draft.incident.first,
            MomentKind::Incident,
            pod,
            draft.incident.title.clone(),
            Some(&draft.incident.id),
        );
    }
    moments
}
