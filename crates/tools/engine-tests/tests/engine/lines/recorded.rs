//! Holds the account of log lines to the answers of real Loki processes.

use std::collections::BTreeSet;
use std::sync::LazyLock;
use std::time::Duration;

use ringside_engine::base::time::Instant;
use ringside_engine::sim::lines::{Acceptance, CopyPlace, Fate, LineAccount, LineState, QueryPlan};

use super::recording::{Recording, stream_keys};

const METHODS_PAGE: &str = include_str!("../../../../../../docs/dev/measuring.md");

/// The runs in which answers differ from ours: how many, and why.
const KNOWN_DIFFERENCES: &[(&str, usize, &str)] = &[
    (
        "65_scale_at_once",
        4,
        "for 10 s after three ingesters left, Loki's querier left out none of the others",
    ),
    (
        "77_rf_1_to_3",
        13,
        "Loki's flush took 45 s, in which a query could find a line in memory or by its index",
    ),
];

static REPLAYS: LazyLock<Vec<Replay>> =
    LazyLock::new(|| Recording::names().into_iter().map(Replay::run).collect());

/// How the early lines of one run compare.
#[derive(Debug, Default)]
struct Replay {
    name: String,
    /// How many of the compared answers lacked early lines.
    incomplete_count: usize,
    /// The times of answers, complete or not, that no permitted choice of ingesters gives.
    differences: Vec<f64>,
    /// How many of those lacked early lines.
    incomplete_difference_count: usize,
    was_always_complete: bool,
    was_always_safe: bool,
    /// Ours and Loki's.
    lost: [Vec<usize>; 2],
    /// When the index closed a gap: as predicted just after the last action, and as measured.
    gap_end: Option<[f64; 2]>,
}

impl Replay {
    fn run(name: String) -> Self {
        let recording = Recording::read(&name);
        let keys = stream_keys();
        let early_second = recording.time_of("early lines pushed") as i64;
        let early_lines = |account: &LineAccount<'_>| -> Vec<Fate> {
            keys.iter().map(|key| account.line(*key, early_second).unwrap()).collect()
        };
        let last_action = recording.events.iter().rev().nth(1).unwrap().t;
        let last_incomplete =
            recording.answers.iter().rposition(|answer| !recording.early_sets[answer.early_set].is_empty());
        let recovery = last_incomplete.and_then(|index| recording.answers.get(index + 1));
        let gap_end = recovery.map(|answer| answer.t).filter(|end| *end > last_action + 60.0);

        let mut replay = Self {
            name,
            was_always_complete: last_incomplete.is_none(),
            was_always_safe: true,
            ..Self::default()
        };
        let mut simulation = recording.to_spec().start().unwrap();
        for answer in &recording.answers {
            if recording.is_near_action(answer.t) || gap_end.is_some_and(|end| (end - answer.t).abs() <= 60.0)
            {
                continue;
            }
            simulation.run_until(instant(answer.t));
            let account = LineAccount::new(&simulation);
            let fates = early_lines(&account);
            let missing = &recording.early_sets[answer.early_set];
            replay.incomplete_count += usize::from(!missing.is_empty());
            replay.was_always_safe &= fates.iter().all(|fate| fate.state == LineState::Safe);
            if !choices(&account)
                .any(|used| streams_where(&fates, |fate| is_missing(fate, &used)) == *missing)
            {
                replay.differences.push(answer.t);
                replay.incomplete_difference_count += usize::from(!missing.is_empty());
            }
            if answer.t > last_action && replay.gap_end.is_none() {
                let predicted = fates.iter().filter_map(|fate| fate.safe_at).max().unwrap_or_default();
                replay.gap_end =
                    gap_end.map(|measured| [predicted.since(Instant::START).as_secs_f64(), measured]);
            }
        }
        simulation.run_until(instant(recording.time_of("audit")));
        let lost =
            streams_where(&early_lines(&LineAccount::new(&simulation)), |fate| fate.state == LineState::Lost);
        Self { lost: [lost, recording.lost], ..replay }
    }
}

fn instant(seconds: f64) -> Instant {
    Instant::START + Duration::from_secs_f64(seconds)
}

fn streams_where(fates: &[Fate], predicate: impl Fn(&Fate) -> bool) -> Vec<usize> {
    (0..fates.len()).filter(|stream| predicate(&fates[*stream])).collect()
}

/// Each set of pods that a successful query may use.
fn choices<'a>(account: &'a LineAccount<'_>) -> impl Iterator<Item = Vec<u32>> + 'a {
    account.query_plans().iter().flat_map(|QueryPlan { groups, spare }| {
        assert!(*spare <= 1, "no recording has a replication factor above 3");
        let left_out: BTreeSet<_> =
            groups.iter().flatten().map(|group| (*spare == 1).then_some(*group)).collect();
        left_out.into_iter().map(move |left_out| {
            (0..)
                .zip(groups)
                .filter(|(_, group)| group.is_some() && **group != left_out)
                .map(|(pod, _)| pod)
                .collect()
        })
    })
}

fn is_missing(fate: &Fate, used_pods: &[u32]) -> bool {
    match fate.state {
        LineState::Safe => false,
        LineState::SometimesHidden => {
            !fate.copies.iter().any(|copy| copy.is_served && used_pods.contains(&copy.pod))
        }
        LineState::Hidden | LineState::Lost => true,
    }
}

#[track_caller]
fn assert_published(text: &str) {
    assert!(METHODS_PAGE.contains(text), "docs/dev/measuring.md must say: {text}");
}

#[test]
fn exactly_the_streams_that_loki_lost_are_lost() {
    for Replay { name, lost: [ours, lokis], .. } in &*REPLAYS {
        assert_eq!(ours, lokis, "{name}");
    }
    assert!(REPLAYS.iter().filter(|replay| !replay.lost[1].is_empty()).count() >= 5);
    assert_published(&format!("replay {} runs", REPLAYS.len()));
}

#[test]
fn as_many_answers_differ_from_ours_as_the_docs_say() {
    for Replay { name, incomplete_count, differences, gap_end, .. } in &*REPLAYS {
        println!(
            "{name}: {incomplete_count} incomplete answers, differences at {differences:?}, gap end {gap_end:?}"
        );
    }
    for Replay { name, differences, .. } in &*REPLAYS {
        let known = KNOWN_DIFFERENCES.iter().find(|(run, ..)| run == name);
        assert_eq!(differences.len(), known.map_or(0, |(_, count, _)| *count), "{name}");
    }
    let total: usize = REPLAYS.iter().map(|replay| replay.incomplete_count).sum();
    let differing: usize = REPLAYS.iter().map(|replay| replay.incomplete_difference_count).sum();
    let all_differing: usize = REPLAYS.iter().map(|replay| replay.differences.len()).sum();
    assert_published(&format!("Of Loki's {total} incomplete results, {} matched", total - differing));
    assert_published(&format!(
        "Ringside was also wrong about {} complete results. All {all_differing} misses came",
        all_differing - differing
    ));
}

#[test]
fn lines_that_no_answer_lacked_are_safe_throughout() {
    for replay in &*REPLAYS {
        assert_eq!(replay.was_always_safe, replay.was_always_complete, "{}", replay.name);
    }
    assert!(REPLAYS.iter().filter(|replay| replay.was_always_safe).count() >= 9);
}

#[test]
fn the_end_of_each_gap_that_the_index_closes_is_predicted_within_10_seconds() {
    let ends: Vec<_> = REPLAYS.iter().filter_map(|replay| Some((&replay.name, replay.gap_end?))).collect();
    assert_published(&format!("In {} cases, lines were hidden", ends.len()));
    assert!(ends.iter().all(|(_, [predicted, measured])| (predicted - measured).abs() <= 10.0), "{ends:?}");
}

#[test]
fn a_flushed_line_reaches_a_reader_of_the_store_when_it_did_in_loki() {
    let recording = Recording::read("82_flush_visibility");
    let mut simulation = recording.to_spec().start().unwrap();
    for (offset, place) in [(-10.0, CopyPlace::Flushed), (10.0, CopyPlace::Stored)] {
        simulation.run_until(instant(recording.time_of("early lines visible") + offset));
        let fate =
            LineAccount::new(&simulation).line(0, recording.time_of("early lines pushed") as i64).unwrap();
        assert_eq!(fate.copies.iter().map(|copy| copy.place).collect::<Vec<_>>(), [place; 3]);
    }
}

#[test]
fn after_a_hole_as_many_streams_are_incomplete_as_in_loki() {
    /// A push close to a kill or a start may or may not have reached that pod.
    const TOLERANCE: usize = 2;

    let recording = Recording::read("81_hole");
    let keys = stream_keys();
    let mut simulation = recording.to_spec().start().unwrap();
    let mut incomplete_count = 0;
    for answer in recording.answers.iter().filter(|answer| !recording.is_near_action(answer.t)) {
        simulation.run_until(instant(answer.t));
        let account = LineAccount::new(&simulation);
        let pushed_fates = |stream: usize| -> Vec<Fate> {
            let pushes =
                recording.pushes.iter().filter(|(t, push)| *t < answer.t && push % 20 == stream / 10);
            let spans = account.stream(keys[stream]).into_iter();
            let pushed =
                spans.filter(|span| pushes.clone().any(|(t, _)| span.seconds.contains(&(t.round() as i64))));
            let fates = pushed.map(|span| match span.outcome {
                Acceptance::Accepted(fate) => fate,
                Acceptance::Refused(_) => panic!("Loki accepted stream {stream} in {:?}", span.seconds),
            });
            fates.collect()
        };
        let streams: Vec<_> = (0..keys.len()).map(pushed_fates).collect();
        let count_with = |used: Vec<u32>| {
            streams.iter().filter(|fates| fates.iter().any(|fate| is_missing(fate, &used))).count()
        };
        let counts: Vec<_> = choices(&account).map(count_with).collect();
        let is_close = counts.iter().any(|count| count.abs_diff(answer.incomplete_count) <= TOLERANCE);
        assert!(is_close, "at {} s, Loki had {} and we have {counts:?}", answer.t, answer.incomplete_count);
        incomplete_count += usize::from(answer.incomplete_count > TOLERANCE);
    }
    assert!(incomplete_count >= 30, "{incomplete_count}");
}
