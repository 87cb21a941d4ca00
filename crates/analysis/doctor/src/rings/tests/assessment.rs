//! Tests what My cluster shows beyond the diagnosis, on rings that are polled every 5 seconds.

use std::time::Duration;

use ringside_cluster::endpoints::ring;
use ringside_cluster::follow::Coverage;
use ringside_cluster::watch::{Source, SourceKind};
use ringside_engine::base::time::WallTime;
use ringside_finding::FindingKind as Kind;

use super::situations::NOW;
use crate::case::ClusterInputs;
use crate::case::assessment::{Assessment, UserChoices, majority_source};
use crate::case::steady::SteadyVerdict;
use crate::rings::{ProcessEvidence, Readiness, Verdict};

fn at(poll: usize) -> WallTime {
    WallTime::from_unix_secs(NOW + 5 * poll as i64)
}

/// Each answer is `!` for a failure, or has a digit for each ingester.
fn watch(name: &str, answers: &str) -> Source {
    let mut source = Source::new(name, &format!("http://{name}/ring"), SourceKind::Polled);
    for (poll, answer) in answers.split(' ').enumerate() {
        if answer == "!" {
            source.history.record_failure(at(poll), "connection refused");
            continue;
        }
        let now = at(poll).unix_secs();
        let entries = answer.chars().map(|digit| {
            format!(r#"{{"id":"loki-{digit}","state":"ACTIVE","address":"10.0.0.{digit}:9095","timestamp":{now}}}"#)
        });
        let text = format!(r#"{{"shards":[{}],"now":{now}}}"#, entries.collect::<Vec<_>>().join(","));
        source.history.record(at(poll), &ring::parse(&text).unwrap(), Duration::MAX);
    }
    source
}

/// Each reading has the pushes so far, by status.
fn with_pushes(mut source: Source, readings: &[&[(u16, u32)]]) -> Source {
    for (poll, counts) in readings.iter().enumerate() {
        let lines = counts.iter().map(|(status, count)| {
            format!("loki_request_duration_seconds_count{{route=\"api_v1_push\",status_code=\"{status}\"}} {count}\n")
        });
        source.history.record_metrics(at(poll), &lines.collect::<String>(), Duration::from_secs(5));
    }
    source
}

fn inputs(sources: &[Source], at: WallTime) -> ClusterInputs<'static> {
    let processes = sources.iter().filter_map(|source| ProcessEvidence::from_source(source, at));
    let mut inputs = ClusterInputs::new(processes.collect(), &[], None);
    inputs.add_histories(&sources.iter().collect::<Vec<_>>(), at);
    inputs
}

fn assess(sources: &[Source]) -> Assessment {
    let end = sources[0].history.last_poll_at().unwrap();
    inputs(sources, end).assess(&UserChoices::default(), None, None, end)
}

#[test]
fn one_ring_is_partly_checked_until_its_heartbeats_advance() {
    let titles =
        ["123", "123 123", "123 123 !", "123 ! 123 ! 123"].map(|it| assess(&[watch("gateway", it)]).title);

    assert_eq!(titles, ["Partly checked", "Ring healthy", "Ring healthy", "Check"]);
}

#[test]
fn a_lone_ingester_is_drawn_with_factor_1_until_the_user_chooses() {
    let sources = [watch("loki-1", "1 1")];
    let with_factor = |replication_factor| {
        let choices = UserChoices { replication_factor, ..UserChoices::default() };
        let shown = inputs(&sources, at(1)).assess(&choices, None, None, at(1));
        (shown.assumptions.ring.replication_factor, shown.title)
    };

    assert_eq!(
        [None, Some(1), Some(3)].map(with_factor),
        [(1, "Check"), (1, "Ring healthy"), (3, "Act now")]
    );
}

#[test]
fn pods_whose_turn_is_yet_to_come_are_waited_for() {
    let coverage = Coverage { askable: 3, asked: 1, rings: 1, unasked: 2, omitted: 0 };

    let shown =
        inputs(&[watch("loki-1", "123")], at(0)).assess(&UserChoices::default(), Some(coverage), None, at(0));

    assert!(shown.diagnosis.first.what.ends_with("2 to go."), "{shown:?}");
}

#[test]
fn the_ring_to_draw_is_the_one_that_most_sources_have() {
    let sources = [watch("loki-1", "12"), watch("loki-3", "3 3")];

    assert_eq!(majority_source(&[&sources[1], &sources[0], &sources[0]]), Some(2));
}

#[test]
fn a_few_rejections_are_only_a_note() {
    let pod = |name| with_pushes(watch(name, "123 123"), &[&[(204, 0)], &[(204, 100), (429, 1)]]);

    let shown = assess(&["loki-1", "loki-2", "loki-3"].map(pod));

    assert_eq!((shown.title, shown.other_findings()[0].kind()), ("Healthy", Kind::Rejected));
}

/// Three pods answer every push with 204. Each has discarded many lines before the first reading.
fn assess_discards(reason: &str, discarded: u32, lines: u32) -> Assessment {
    let pod = |name| {
        let mut source = watch(name, "123 123");
        for poll in 0..2 {
            let metrics = format!(
                "loki_request_duration_seconds_count{{route=\"api_v1_push\",status_code=\"204\"}} {}\n\
                 loki_distributor_lines_received_total {}\n\
                 loki_discarded_samples_total{{reason=\"{reason}\"}} {}\n",
                poll * 20,
                9_000 + poll * lines,
                9_000 + poll * discarded
            );
            source.history.record_metrics(at(poll as usize), &metrics, Duration::from_secs(5));
        }
        source
    };
    assess(&["loki-1", "loki-2", "loki-3"].map(pod))
}

#[test]
fn discarded_lines_are_an_alarm_although_every_push_succeeds() {
    let shown = assess_discards("stream_limit", 2_700, 1_000);

    assert_eq!(shown.verdict, Verdict::Act);
    assert!(
        shown.summary.contains("90") && shown.summary.contains("max_global_streams"),
        "{}",
        shown.summary
    );
    assert!(crate::watch::request_levels(&shown)[0].is_fault());
}

#[test]
fn a_few_discarded_lines_are_only_a_note_and_each_copy_is_no_line() {
    for (discarded, lines) in [(120, 1_000), (1, 2)] {
        let shown = assess_discards("too_far_behind", discarded, lines);

        assert_eq!((shown.title, shown.other_findings()[0].kind()), ("Healthy", Kind::Rejected));
        assert!(!crate::watch::request_levels(&shown)[0].is_fault());
    }
    assert_eq!(assess_discards("line_too_long", 120, 1_000).verdict, Verdict::Act);
    assert_eq!(assess_discards("stream_limit", 0, 1_000).rejections, None);
}

#[test]
fn discarded_lines_need_a_check_if_their_share_is_unknown_or_rests_on_few() {
    assert_eq!(assess_discards("stream_limit", 900, 0).verdict, Verdict::CantTell);
    assert_eq!(assess_discards("stream_limit", 6, 2).verdict, Verdict::CantTell);
}

#[test]
fn the_headline_is_about_the_status_that_most_lost_pushes_got() {
    let is_about_rejections = |rejected, failed| {
        let readings: [&[_]; 2] = [&[(204, 0)], &[(204, 10), (429, rejected), (500, failed)]];
        let pod = |name| with_pushes(watch(name, "123 123"), &readings);
        assess(&["loki-1", "loki-2", "loki-3"].map(pod)).has_headline_from(Kind::Rejected)
    };

    assert!(is_about_rejections(40, 2));
    assert!(!is_about_rejections(2, 40));
}

#[test]
fn a_rollout_is_an_incident_once_requests_fail_or_it_stalls() {
    let verdict = |answers: &str, status| {
        let pod = |name| with_pushes(watch(name, answers), &[&[(status, 0)], &[(status, 9)]]);
        assess(&["loki-1", "loki-2"].map(pod)).verdict
    };

    assert_eq!(verdict("123 12", 204), Verdict::Wait);
    assert_eq!(verdict("123 12", 500), Verdict::Act);
    assert_eq!(verdict(&format!("123{}", " 12".repeat(62)), 204), Verdict::NoSpare);
}

#[test]
fn two_departures_without_a_replay_get_a_note_about_hidden_lines() {
    let has_note = |answers| {
        assess(&[watch("gateway", answers)]).other_findings().iter().any(|it| it.kind() == Kind::HiddenLines)
    };

    assert_eq!(["123 12 123", "123 12 123 13 123"].map(has_note), [false, true]);
}

#[test]
fn failing_requests_are_not_held_once_their_pods_are_back_and_pushes_work() {
    let readings: Vec<_> =
        (0..10).map(|poll: u32| [(500, poll.min(5) * 9), (204, poll.saturating_sub(5) * 9)]).collect();
    let readings: Vec<_> = readings.iter().map(|counts| &counts[..]).collect();
    let killed = |name| watch(name, "123 ! ! ! ! 123 123 123 123 123");
    let sources =
        [with_pushes(watch("loki-1", &["123"; 10].join(" ")), &readings), killed("loki-2"), killed("loki-3")];

    let mut steady = SteadyVerdict::default();
    let shown = (0..8).map(|poll| {
        inputs(&sources, at(poll)).assess(&UserChoices::default(), None, Some(&mut steady), at(poll))
    });
    let verdicts: Vec<_> = shown.map(|it| it.verdict).collect();

    assert_eq!(verdicts[5..], [Verdict::Act, Verdict::Act, Verdict::Wait]);
}

#[test]
fn only_an_ingester_waits_for_an_unhealthy_one_to_become_ready() {
    let entry = |id: u8, state, age| {
        format!(
            r#"{{"id":"loki-write-{id}","state":"{state}","address":"10.0.0.{id}:9095","timestamp":{}}}"#,
            NOW - age
        )
    };
    let entries = [entry(1, "ACTIVE", 0), entry(2, "ACTIVE", 0), entry(3, "UNHEALTHY", 90)].join(",");
    let page = ring::parse(&format!(r#"{{"shards":[{entries}],"now":{NOW}}}"#)).unwrap();
    let is_blocked = |name| {
        let mut source = Source::new(name, &format!("http://{name}/ring"), SourceKind::Polled);
        source.history.record(at(0), &page, Duration::MAX);
        let mut inputs = inputs(&[source], at(0));
        inputs.witnesses[0].readiness = Some(Readiness::NotYet);
        inputs.diagnose(at(0)).situation.findings.iter().any(|it| it.kind() == Kind::ReadinessBlocked)
    };

    assert_eq!(["loki-write-1", "loki-read-1"].map(is_blocked), [true, false]);
}
