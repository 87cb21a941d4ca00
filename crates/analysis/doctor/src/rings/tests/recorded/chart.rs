//! Replays real releases of the Helm chart, as a page sees them through the gateway alone, and with all addresses.

use std::fmt::Write as _;

use ringside_cluster::watch::Source;
use ringside_config::{NamedConfigReport, examine};
use ringside_engine::base::time::WallTime;
use ringside_finding::FindingKind as Kind;
use ringside_testing::snapshots::assert_snapshot;

use super::page::{Page, blamed, headline, read_entries, time_of};
use crate::case::assessment::{Assessment, Measured};
use crate::rings::Verdict;

const VICTIM: &str = "loki-write-2";
const MAX_HEADLINES: usize = 3;
const WAYS: [(&str, &str); 2] = [("through the gateway", ":8080"), ("with all addresses", ":3100")];

/// What the page showed in each way, from the fault on.
fn replay(name: &str) -> [Vec<Assessment>; 2] {
    let entries = read_entries(name);
    let began = time_of(entries.iter().find(|entry| entry["fault"].is_string()).unwrap());
    let mut text = String::new();

    let runs = WAYS.map(|(way, port)| {
        let polls: Vec<_> =
            entries.iter().filter(|it| it["url"].as_str().is_some_and(|url| url.ends_with(port))).collect();
        let mut page = Page::default();
        let mut shown = Vec::new();
        let _ = writeln!(text, "{way}");

        for polls in polls.chunk_by(|a, b| time_of(a) == time_of(b)) {
            let at = WallTime::from_unix_secs(time_of(polls[0]));
            polls.iter().for_each(|poll| page.record(poll["url"].as_str().unwrap(), poll, at));
            let latest = page.show(at);
            if at.unix_secs() < began {
                continue;
            }
            if shown.last().map(describe) != Some(describe(&latest)) {
                let _ = writeln!(text, "{:>5} s  {}", at.unix_secs() - began, describe(&latest));
            }
            shown.push(latest);
        }
        shown
    });
    assert_snapshot("doctor/gateway", name, &text);
    runs
}

fn describe(shown: &Assessment) -> String {
    let [pushes, queries] = shown.requests;
    format!("{} [{}; {}]", headline(shown), pushes.title("Pushes"), queries.title("Queries"))
}

fn expect_healthy(shown: &[Assessment]) {
    for it in shown {
        assert_eq!(it.verdict, Verdict::Healthy, "{}", describe(it));
    }
}

/// The headlines of a restart that brings the fault don't count.
fn expect_named(shown: &[Assessment]) {
    let alarms =
        shown.iter().filter(|it| it.verdict.needs_attention() && !it.has_headline_from(Kind::Rollout));
    let mut headlines: Vec<_> = alarms.map(|it| &it.summary).collect();
    headlines.dedup();
    let last = shown.last().unwrap();

    assert!(headlines.len() <= MAX_HEADLINES, "{headlines:#?}");
    assert!(last.summary.contains(VICTIM), "{}", describe(last));
    for it in shown.iter().skip_while(|it| !blamed(it).contains(&VICTIM)) {
        assert!(it.verdict.needs_attention(), "{}", describe(it));
    }
    assert!(!last.requests[0].title("Pushes").contains("work"), "{}", describe(last));
    assert!(!last.consequence.contains("work"), "{}", describe(last));
}

#[test]
fn ten_healthy_minutes_in_simple_scalable_mode_raise_no_alarm() {
    replay("chart-healthy").iter().for_each(|shown| expect_healthy(shown));
}

#[test]
fn a_healthy_cluster_in_distributed_mode_raises_no_alarm() {
    replay("chart-distributed").iter().for_each(|shown| expect_healthy(shown));
}

#[test]
fn a_restarted_gateway_blames_no_pod() {
    let [through_gateway, direct] = replay("chart-gateway-restart");

    expect_healthy(&direct);
    for it in &through_gateway {
        assert!(
            it.verdict == Verdict::Healthy || it.has_headline_from(Kind::Unresponsive),
            "{}",
            describe(it)
        );
    }
    assert_eq!(through_gateway.last().unwrap().verdict, Verdict::Healthy);
}

#[test]
fn a_rollout_of_all_three_workloads_blames_no_pod() {
    for shown in replay("chart-rollout") {
        for it in &shown {
            assert!(matches!(it.verdict, Verdict::Wait | Verdict::Healthy), "{}", describe(it));
        }
        assert!(shown.iter().any(|it| it.rollout.as_ref().is_some_and(|it| it.number() == Some(3))));
        assert_eq!(shown.last().unwrap().verdict, Verdict::Healthy);
    }
}

#[test]
fn a_dead_write_pod_is_named_and_pushes_are_not_said_to_work() {
    for shown in replay("chart-dead") {
        expect_named(&shown);
        assert!(shown.iter().flat_map(blamed).all(|name| name == VICTIM));
    }
}

#[test]
fn a_dead_read_pod_casts_doubt_on_queries_alone() {
    let [_, direct] = replay("chart-dead-reader");
    let last = direct.last().unwrap();

    assert!(last.has_headline_from(Kind::DownWithoutEntry), "{}", describe(last));
    assert_eq!(last.requests.map(|status| status.measured), [Measured::Work, Measured::Unclear]);
}

#[test]
fn a_crash_loop_is_named_and_never_turns_healthy() {
    for shown in replay("chart-crash-loop") {
        expect_named(&shown);
        assert!(shown.last().unwrap().has_headline_from(Kind::Flapping));
        assert!(shown.iter().flat_map(blamed).all(|name| name == VICTIM));
    }
}

#[test]
fn a_failed_join_is_named() {
    for shown in replay("chart-failed-join") {
        expect_named(&shown);
        assert_eq!(shown.last().unwrap().verdict, Verdict::Act);
    }
}

/// The recording has no `/config`, which a page reads again when a process has restarted.
#[test]
fn a_cluster_label_that_differs_stays_the_headline_of_a_failed_join_and_names_its_pod() {
    let mut entries = read_entries("chart-failed-join");
    entries.retain(|entry| entry["url"].as_str().is_some_and(|url| url.ends_with(":3100")));

    let mut page = Page::default();
    let mut headlines = Vec::new();
    for polls in entries.chunk_by(|a, b| time_of(a) == time_of(b)) {
        let at = WallTime::from_unix_secs(time_of(&polls[0]));
        for poll in polls {
            page.record(poll["url"].as_str().unwrap(), poll, at);

            let ring = poll["ring"].as_str().unwrap_or_default();
            if ring.contains(VICTIM) && !ring.contains("loki-write-0") && page.configs.is_empty() {
                page.configs = list_configs(&page, poll["url"].as_str().unwrap());
            }
        }
        if !page.configs.is_empty() {
            headlines.push(page.show(at).summary);
        }
    }

    headlines.dedup();
    assert_eq!(
        headlines,
        ["memberlist.cluster_label is not set in loki-write-0/config, but other in loki-write-2/config."]
    );
}

fn list_configs(page: &Page, labelled_url: &str) -> Vec<NamedConfigReport> {
    let to_config = |(address, source): (&String, &Source)| {
        let label = if address.starts_with(labelled_url) { "other" } else { "''" };
        let text = format!("memberlist: {{cluster_label: {label}, join_members: [loki-memberlist]}}\n");
        NamedConfigReport { name: format!("{}/config", source.name), examined: examine(&text).unwrap() }
    };
    page.sources.iter().map(to_config).collect()
}
