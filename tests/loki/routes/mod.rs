//! Carries out the routes of What if, and holds their words against what a client meets.

pub(crate) mod numbered_lines;
mod workloads;

use std::time::Duration;

use numbered_lines::NumberedLines;
use ringside_change::stage::StageEnd;
use ringside_engine::sim::{Command, GoDuration};
use ringside_whatif::WhatIfQuery;
use ringside_whatif::compare::comparison_route;
use workloads::Workloads;

/// Where the model predicts no hidden line, the worst that was seen is one line in two answers, which took 8 s. A
/// third answer would make that 12 s.
const MAX_UNPREDICTED_LINES: usize = 1;
const UNPREDICTED_TIME_LIMIT: Duration = Duration::from_secs(12);

#[allow(clippy::print_stdout, reason = "the manual quotes these results")]
fn assert_route_is_safe(name: &str, settings: &str) {
    let query = WhatIfQuery::from_link(&format!("compare.html?{settings}")).unwrap();
    let mut route = comparison_route(&query).unwrap();
    route.timers.index.resync_interval = GoDuration::secs(50);
    // Loki keeps its three hours, so the route only waits for the index, which is the harder test.
    route.timers.query_ingesters_within = Duration::ZERO;
    let words = route.harm().unwrap();
    let script = route.script();

    let mut workloads = Workloads::start(name, &script.cluster);
    let client = NumberedLines::start(workloads.endpoints());
    script.stages.iter().for_each(|stage| workloads.carry_out(stage));
    let seen = client.finish();
    println!("{name}\n  said {words:?}\n  seen {seen:?}");

    assert!(words.is_safe());
    assert!(seen.failures.is_empty() && seen.lost_lines == 0 && seen.answers_without_earlier_lines == 0);
    match words.hidden {
        Some(hidden) => assert!(seen.worst_share <= hidden.share && seen.incomplete_for <= hidden.lasts),
        // The model misses a line that arrives just as a pod stops.
        None if script.stages.iter().flat_map(|stage| &stage.actions).any(restarts_ingesters) => {
            assert!(seen.most_missing_lines <= MAX_UNPREDICTED_LINES);
            assert!(seen.incomplete_for < UNPREDICTED_TIME_LIMIT);
        }
        None => assert_eq!(seen.most_missing_lines, 0),
    }
}

fn restarts_ingesters(action: &Command) -> bool {
    matches!(action, Command::Rollout { group } if group.contains("ingester"))
}

#[test]
fn going_from_six_to_three_is_safe() {
    assert_route_is_safe("six-to-three", "after_ingesters=3");
}

#[test]
fn going_from_six_to_three_in_zones_is_safe() {
    assert_route_is_safe("six-to-three-in-zones", "zones=3&after_ingesters=3");
}

#[test]
fn going_from_one_copy_to_three_is_safe() {
    assert_route_is_safe("one-copy-to-three", "ingesters=4&replication_factor=1&after_replication_factor=3");
}

#[test]
fn moving_into_zones_is_safe() {
    assert_route_is_safe("into-zones", "ingesters=4&after_ingesters=6&after_zones=3");
}

#[test]
fn turning_the_flush_on_without_volumes_is_safe() {
    assert_route_is_safe("flush-on", "ingesters=4&volumes=off&after_flush_on_shutdown=on");
}

/// This shows that the client would notice.
#[test]
fn without_the_waits_earlier_lines_are_hidden() {
    let route = comparison_route(&WhatIfQuery::from_link("compare.html?after_ingesters=3").unwrap()).unwrap();
    let script = route.script();
    let mut workloads = Workloads::start("no-waits", &script.cluster);
    let client = NumberedLines::start(workloads.endpoints());

    let hurried = script.stages.iter().filter(|stage| !matches!(stage.until, StageEnd::Waited(_)));
    hurried.for_each(|stage| workloads.carry_out(stage));
    let seen = client.finish();
    println!("no-waits\n  seen {seen:?}");

    // It was 66 of 69 answers.
    assert!(seen.answers_without_earlier_lines * 10 >= seen.answers * 9);
    assert_eq!(seen.lost_lines, 0);
}
