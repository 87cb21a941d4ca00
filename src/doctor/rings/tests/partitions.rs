//! The verdict on a Loki with Kafka: a query needs an owner of every partition, and a push needs none.

use serde_json::json;

use super::situations::{FORGET, NOW, Row, answer, expect, keys, shows, silent, with_log};
use crate::base::time::WallTime;
use crate::doctor::rings::facts::gather;
use crate::doctor::rings::{Situation, Verdict, Witness, judge};

const ACTIVE: u8 = 2;
const INACTIVE: u8 = 3;

/// Partitions 0, 1, …: the state of each, for how many seconds it has been in it, and the owners.
type Partitions<'p> = &'p [(u8, i64, &'p [&'p str])];

/// A process that shows only partitions.
fn partitions(rows: Partitions<'_>) -> Witness {
    let partition = |(id, (state, age, owners)): (usize, &(u8, i64, &[&str]))| {
        let since = WallTime::from_unix_secs(NOW - age).to_rfc3339();
        json!({ "id": id, "state": state, "state_timestamp": since, "owner_ids": owners })
    };
    let rows = Vec::from_iter(rows.iter().enumerate().map(partition));
    answer("distributor-9", "/partition-ring", "200 OK", &json!({ "partitions": rows }).to_string())
}

/// Two owners each.
const PAIRS: Partitions<'_> = &[
    (ACTIVE, 90_000, &["loki-1", "loki-4"]),
    (ACTIVE, 90_000, &["loki-2", "loki-5"]),
    (ACTIVE, 90_000, &["loki-3", "loki-6"]),
];

/// All six ingesters answer, or are UNHEALTHY for all others.
fn ingesters(dead: &[&str]) -> Vec<Witness> {
    let names = ["loki-1", "loki-2", "loki-3", "loki-4", "loki-5", "loki-6"];
    let row = |name: &'static str| -> Row {
        if dead.contains(&name) { (name, "UNHEALTHY", 90) } else { (name, "ACTIVE", 3) }
    };
    let rows = names.map(row);
    names.into_iter().filter(|name| !dead.contains(name)).map(|name| shows(name, &rows)).collect()
}

fn with(partitions: Witness, ingesters: &[Witness]) -> Vec<Witness> {
    [ingesters, &[partitions]].concat()
}

#[test]
fn a_partition_without_a_healthy_owner_stops_queries_and_not_pushes() {
    let pair = with(partitions(PAIRS), &ingesters(&["loki-2", "loki-5"]));
    let told = expect(&pair, Verdict::Act, ("service", &["loki-2", "loki-5"]), &[FORGET]);
    assert!(told.headline.contains("partition 1"), "{told:#?}");
    let well = with(partitions(PAIRS), &ingesters(&[]));
    expect(&well, Verdict::Healthy, ("service", &[]), &[]);
}

#[test]
fn one_owner_of_two_is_a_spare_and_a_whole_zone_may_be_lost() {
    let one = with(partitions(PAIRS), &ingesters(&["loki-5"]));
    let told = expect(&one, Verdict::NoSpare, ("service", &["loki-5"]), &[FORGET]);
    assert!(told.headline.contains("partition 1"), "{told:#?}");
    let zone = with(partitions(PAIRS), &ingesters(&["loki-4", "loki-5", "loki-6"]));
    expect(&zone, Verdict::NoSpare, ("service", &["loki-4", "loki-5", "loki-6"]), &[FORGET]);
}

#[test]
fn a_silent_ingester_may_be_the_last_owner() {
    let mut all = with(partitions(PAIRS), &ingesters(&["loki-5"]));
    all.retain(|witness| witness.name != "loki-2");
    all.push(silent("loki-2", "connection refused"));
    let told = expect(&all, Verdict::Act, ("service", &["loki-2"]), &[FORGET]);
    assert!(told.headline.contains("partition 1"), "{told:#?}");
    let one_page = with(partitions(PAIRS), &ingesters(&[])[..1]);
    expect(&one_page, Verdict::CantTell, ("unasked", &[]), &["service"]);
}

#[test]
fn an_inactive_partition_is_read_for_as_long_as_it_has_recent_logs() {
    let judged = |age| {
        let rows = [PAIRS[0], PAIRS[1], PAIRS[2], (INACTIVE, age, &[][..])];
        judge(&with(partitions(&rows), &ingesters(&[])), &Default::default())
    };
    let recent = judged(3_600);
    assert!(recent.verdict == Verdict::Act && recent.headline.contains("partition 3"), "{recent:#?}");
    assert_eq!(recent.first.command.as_deref(), Some("kubectl -n loki describe pod loki-3"));
    assert_eq!(judged(4 * 3_600).verdict, Verdict::Healthy);
}

#[test]
fn without_a_ring_only_owners_can_be_counted() {
    let judged = |rows: Partitions<'_>| -> Situation { judge(&[partitions(rows)], &Default::default()) };
    let told = judged(PAIRS);
    assert_eq!((told.verdict, keys(&told)), (Verdict::CantTell, vec!["unasked"]));
    assert!(told.first.command.is_some_and(|command| command.ends_with("/ring")));

    let lost = judged(&[PAIRS[0], (ACTIVE, 90_000, &[][..])]);
    assert!(lost.verdict == Verdict::Act && lost.headline.contains("partition 1"), "{lost:#?}");
    let none = judged(&[(INACTIVE, 90_000, &["loki-1"])]);
    assert_eq!((none.verdict, keys(&none)), (Verdict::Act, vec!["service"]));
}

#[test]
fn odd_partitions_are_named_and_those_of_other_components_are_left_out() {
    const PENDING: u8 = 1;
    const UNKNOWN: u8 = 0;

    let rows =
        [PAIRS[0], PAIRS[1], PAIRS[2], (PENDING, 7_500, &["loki-7"][..]), (UNKNOWN, 0, &["loki-8"][..])];
    let told = judge(&with(partitions(&rows), &ingesters(&[])), &Default::default());
    let about = |key: &str| {
        let finding = told.findings.iter().find(|finding| finding.key == key).unwrap();
        finding.about.join(" ")
    };
    assert_eq!([about("partition-pending"), about("partition-unknown")], ["3", "loki-8"]);

    let others = partitions(&[(ACTIVE, 90_000, &["dataobj-consumer-0"])]);
    let told = expect(&with(others, &ingesters(&[])), Verdict::Healthy, ("service", &[]), &[]);
    assert!(!told.headline.contains("partition"), "{told:#?}");
}

#[test]
fn a_log_of_failing_pushes_knows_better() {
    let at = WallTime::from_unix_secs(NOW).to_rfc3339();
    let lines = format!(
        "level=warn ts={at} caller=logging.go:144 msg=\"POST /loki/api/v1/push (500) 1ms Response: no active partition found\\n\"\n"
    );
    let told = with_log(&with(partitions(PAIRS), &ingesters(&[])), "distributor.log", &lines);
    assert_eq!(told.verdict, Verdict::Act, "{told:#?}");
}

#[test]
fn partitions_and_a_ring_may_be_in_one_file_and_in_a_recording() {
    let ring = r#"{"shards":[{"id":"a-0","state":"ACTIVE","tokens":[1,2]}],"now":"2026-11-22T10:11:36Z"}"#;
    let page = r#"{"partitions":[{"id":0,"state":2,"owner_ids":["a-0"]}]}"#;
    let mut witnesses = Vec::new();
    assert!(gather::add(&mut witnesses, "a-0", &format!("{ring}\n{page}\n")));
    let [one] = &witnesses[..] else { panic!("{witnesses:#?}") };
    let pages = one.answer.as_ref().unwrap();
    assert!(pages.ring.is_some() && pages.partitions.is_some());

    let recording = format!(
        r#"{{"ringside_recording":1,"sources":[{{"name":"a-0","rosters":[],"frames":[],{}}}]}}"#,
        &page[1..page.len() - 1]
    );
    let mut recorded = Vec::new();
    gather::add_recording(&mut recorded, &recording).unwrap();
    assert_eq!(judge(&recorded, &Default::default()).findings[0].key, "unasked");
}
