//! Replays three real processes behind nginx, as a page that polls only that address sees them.

use std::fmt::Write as _;
use std::time::Duration;

use ringside_cluster::endpoints::ring;
use ringside_cluster::recording;
use ringside_cluster::watch::Source;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::DisplayedState;
use ringside_finding::FindingKind as Kind;
use ringside_testing::snapshots::assert_snapshot;
use serde_json::Value;

use super::page::{Page, assess, headline, read_entries, time_of};
use crate::case::assessment::{Assessment, Measured};
use crate::rings::Verdict;

const METHODS_PAGE: &str = include_str!("../../../../../../../docs/dev/measuring.md");
const VICTIM: &str = "loki-2";
const MAX_HEADLINES: usize = 3;

/// What the page polls, by the port in the recording.
struct Way {
    name: &'static str,
    port: &'static str,
    limit_secs: i64,
}

const GATEWAYS: [Way; 2] = [
    Way { name: "in turn", port: ":3101", limit_secs: 30 },
    Way { name: "at random", port: ":3102", limit_secs: 90 },
];
const EVERY_POD: Way = Way { name: "every pod", port: ":3100", limit_secs: 30 };

/// What the page showed after each poll.
fn replay(entries: &[Value], way: &Way) -> Vec<(i64, Assessment)> {
    let mut page = Page::default();
    let mut shown = Vec::new();
    for entry in entries {
        let Some(url) = entry["url"].as_str().filter(|url| url.ends_with(way.port)) else { continue };
        let at = WallTime::from_unix_secs(time_of(entry));
        page.record(if way.port == EVERY_POD.port { url } else { "http://gateway" }, entry, at);
        shown.push((time_of(entry), page.show(at)));
    }
    shown
}

fn transcribe(text: &mut String, way: &Way, shown: &[(i64, Assessment)], began: i64) {
    let mut lines: Vec<_> = shown.iter().map(|(at, shown)| (at - began, headline(shown))).collect();
    lines.dedup_by(|later, earlier| later.1 == earlier.1);
    let _ = writeln!(text, "{}", way.name);
    for (seconds, line) in lines {
        let _ = writeln!(text, "{seconds:>5} s  {line}");
    }
}

/// When the ring of any pod first had an entry that was overdue by the chart's period, or lacked most of the others.
fn first_sign(entries: &[Value], began: i64) -> i64 {
    let shows_fault = |entry: &&Value| {
        let Some(page) = entry["ring"].as_str().map(|text| ring::parse(text).unwrap()) else { return false };
        let now = page.now.unwrap().unix_secs();
        let mut instances = page.desc.ingesters.iter();
        instances.len() == 1
            || instances.any(|(id, it)| {
                page.shown_state(id) == DisplayedState::Unhealthy || (now - it.timestamp).abs() > 30
            })
    };
    let polls =
        entries.iter().filter(|it| it["url"].as_str().is_some_and(|url| url.ends_with(EVERY_POD.port)));
    time_of(polls.filter(|entry| time_of(entry) > began).find(shows_fault).unwrap())
}

fn expect_named(name: &str, title: &str, kind: Kind) {
    let entries = read_entries(name);
    let began = time_of(entries.iter().find(|entry| entry["fault"].is_string()).unwrap());
    let sign_at = first_sign(&entries, began);
    let runs = GATEWAYS.map(|way| (replay(&entries, &way), way));
    let mut text = format!("It shows in /ring after {} s.\n", sign_at - began);
    runs.iter().for_each(|(shown, way)| transcribe(&mut text, way, shown, began));
    assert_snapshot("doctor/gateway", name, &text);

    let mut row = format!("| {title} |");
    for (shown, way) in runs {
        let names_it =
            |it: &Assessment| it.has_headline_from(kind) && it.diagnosis.findings[0].about == [VICTIM];
        let (named_at, _) = shown.iter().rev().take_while(|(_, it)| names_it(it)).last().unwrap();
        let about_fault = shown
            .iter()
            .filter(|(_, it)| it.verdict.needs_attention() && !it.has_headline_from(Kind::Rollout));
        let mut headlines: Vec<_> =
            about_fault.filter(|(at, _)| *at > began).map(|(_, it)| headline(it)).collect();
        headlines.dedup();

        assert!(named_at - sign_at <= way.limit_secs, "{}: {} s", way.name, named_at - sign_at);
        assert!(headlines.len() <= MAX_HEADLINES, "{}: {headlines:#?}", way.name);
        for finding in shown.iter().flat_map(|(_, it)| &it.diagnosis.findings) {
            assert!(
                finding.about.iter().all(|id| id == VICTIM) || !finding.verdict.needs_attention(),
                "{finding:?}"
            );
        }
        let _ = write!(row, " {} s, {} |", (named_at - sign_at).max(0), headlines.len());
    }
    assert!(METHODS_PAGE.contains(&row), "docs/dev/measuring.md needs this row:\n{row}");
}

#[test]
fn a_failed_join_is_reported_as_separate_rings() {
    expect_named("gateway-failed-join", "A pod fails to join", Kind::Split);
}

#[test]
fn a_pod_that_is_cut_off_is_named() {
    expect_named("gateway-cut-off", "Its gossip is blocked", Kind::Split);
}

#[test]
fn a_pod_with_a_wrong_clock_is_named() {
    expect_named("gateway-wrong-clock", "Its clock is 3 minutes ahead", Kind::ClockSkew);
}

#[test]
fn a_dead_pod_is_named() {
    expect_named("gateway-dead", "It is killed", Kind::Unverified);
}

#[test]
fn ten_healthy_minutes_are_a_healthy_ring_that_proves_no_request() {
    let entries = read_entries("gateway-healthy");
    for way in GATEWAYS {
        let shown = replay(&entries, &way);

        for (at, it) in &shown {
            let is_sure = it.verdict == Verdict::Healthy && it.title == "Ring healthy";
            assert!(
                is_sure || at - shown[0].0 < 30 && it.are_steps_optional,
                "{}: {}",
                way.name,
                headline(it)
            );
            assert_eq!(
                (it.diagnosis.verdict, it.requests[0].measured),
                (Verdict::CantTell, Measured::NotMeasured)
            );
        }
    }
}

/// Returns what was shown from the first restart on.
fn replay_rollout(name: &str) -> [Vec<Assessment>; 3] {
    let entries = read_entries(name);
    let began = time_of(entries.iter().find(|entry| entry["restart"].is_string()).unwrap());
    let mut text = String::new();
    let runs = [&GATEWAYS[0], &GATEWAYS[1], &EVERY_POD].map(|way| {
        let mut shown = replay(&entries, way);
        shown.retain(|(at, _)| *at >= began);
        transcribe(&mut text, way, &shown, began);
        shown.into_iter().map(|(_, it)| it).collect()
    });
    assert_snapshot("doctor/gateway", name, &text);
    runs
}

fn expect_calm(shown: &[Assessment]) {
    let mut numbers: Vec<_> = shown.iter().filter_map(|it| it.rollout.as_ref()?.number()).collect();
    numbers.dedup();

    assert_eq!(numbers, [2, 3]);
    assert_eq!(shown.last().unwrap().verdict, Verdict::Healthy);
    for it in shown {
        assert!(!it.verdict.is_more_urgent_than(Verdict::Wait), "{}", headline(it));
        assert!(it.rollout.is_none() || it.diagnosis.avoid.is_some(), "{}", headline(it));
    }
}

#[test]
fn a_rolling_restart_is_counted_and_raises_no_alarm() {
    replay_rollout("gateway-rollout").iter().for_each(|shown| expect_calm(shown));
}

#[test]
fn a_rolling_restart_stays_wait_if_the_memberlist_is_read_after_the_ring() {
    let mut entries = read_entries("gateway-rollout");
    let began = time_of(entries.iter().find(|entry| entry["restart"].is_string()).unwrap());
    for way in GATEWAYS {
        let mut previous = Value::Null;
        for entry in
            entries.iter_mut().filter(|it| it["url"].as_str().is_some_and(|url| url.ends_with(way.port)))
        {
            if entry["memberlist"].is_string() {
                std::mem::swap(&mut entry["memberlist"], &mut previous);
            }
        }
        assert!(previous.is_string());

        for (_, it) in replay(&entries, &way).iter().filter(|(at, _)| *at >= began) {
            assert!(matches!(it.verdict, Verdict::Wait | Verdict::Healthy), "{}", headline(it));
        }
    }
}

/// Requests failed in this run, which no ring shows.
#[test]
fn a_rolling_restart_of_starved_pods_is_still_counted_through_a_gateway() {
    let [in_turn, at_random, _] = replay_rollout("gateway-rollout-starved");

    expect_calm(&in_turn);
    expect_calm(&at_random);
}

#[test]
fn a_saved_rollout_has_its_counters_at_every_moment() {
    let entries = read_entries("gateway-rollout");
    let mut page = Page::default();
    for entry in
        entries.iter().filter(|it| it["url"].as_str().is_some_and(|url| url.ends_with(EVERY_POD.port)))
    {
        page.record(entry["url"].as_str().unwrap(), entry, WallTime::from_unix_secs(time_of(entry)));
    }
    let sources: Vec<_> = page.sources.values().map(|it| (&*it.name, &*it.address, &it.history)).collect();
    let text = recording::to_json(&sources);
    let saved: Vec<_> =
        recording::parse(&text, Duration::MAX).unwrap().into_iter().map(Source::from).collect();
    let saved: Vec<_> = saved.iter().collect();
    let second = entries.iter().filter(|entry| entry["restart"].is_string()).nth(1).unwrap();

    let midway = assess(&saved, None, WallTime::from_unix_secs(time_of(second) + 8));
    let end = assess(&saved, None, WallTime::from_unix_secs(time_of(entries.last().unwrap())));

    assert_eq!((midway.rollout.unwrap().number(), midway.requests[0].measured), (Some(2), Measured::Work));
    assert!(end.deliveries.len() == 3 && end.deliveries.iter().all(|it| it.arrived > 0 && !it.is_unreached));
    assert_eq!(end.other_findings(), [], "every pod has replayed its lines");
}
