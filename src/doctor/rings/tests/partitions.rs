//! Tests the verdict on a Loki with Kafka: a query needs an owner of every partition, and a push needs none.

use serde_json::json;

use super::situations::{
    FORGET, NOW, Row, assert_diagnosis, diagnose_with_log, keys_of, process_with_response, process_with_ring,
    unresponsive_process,
};
use crate::base::time::WallTime;
use crate::doctor::rings::facts::gather;
use crate::doctor::rings::{ClusterDiagnosis, ProcessEvidence, Verdict, diagnose};

const ACTIVE: u8 = 2;
const INACTIVE: u8 = 3;

/// Partitions 0, 1, …, each with its state, the seconds spent in that state, and its owners.
type PartitionRows<'p> = &'p [(u8, i64, &'p [&'p str])];

/// A process that only shows its partition ring.
fn partition_page(rows: PartitionRows<'_>) -> ProcessEvidence {
    let partition = |(id, (state, age, owners)): (usize, &(u8, i64, &[&str]))| {
        let since = WallTime::from_unix_secs(NOW - age).to_rfc3339();
        json!({ "id": id, "state": state, "state_timestamp": since, "owner_ids": owners })
    };
    let rows: Vec<_> = rows.iter().enumerate().map(partition).collect();
    process_with_response(
        "distributor-9",
        "/partition-ring",
        "200 OK",
        &json!({ "partitions": rows }).to_string(),
    )
}

/// Three active partitions with two owners each.
const PAIRS: PartitionRows<'_> = &[
    (ACTIVE, 90_000, &["loki-1", "loki-4"]),
    (ACTIVE, 90_000, &["loki-2", "loki-5"]),
    (ACTIVE, 90_000, &["loki-3", "loki-6"]),
];

/// Six ingesters. Those in `dead` are UNHEALTHY on the pages of the others, which all respond.
fn ingesters(dead: &[&str]) -> Vec<ProcessEvidence> {
    let names = ["loki-1", "loki-2", "loki-3", "loki-4", "loki-5", "loki-6"];
    let row = |name: &'static str| -> Row {
        if dead.contains(&name) { (name, "UNHEALTHY", 90) } else { (name, "ACTIVE", 3) }
    };
    let rows = names.map(row);
    names.into_iter().filter(|name| !dead.contains(name)).map(|name| process_with_ring(name, &rows)).collect()
}

fn combine(page: ProcessEvidence, ingesters: &[ProcessEvidence]) -> Vec<ProcessEvidence> {
    [ingesters, &[page]].concat()
}

#[test]
fn a_partition_without_a_healthy_owner_stops_queries_and_not_pushes() {
    let pair = combine(partition_page(PAIRS), &ingesters(&["loki-2", "loki-5"]));
    let diagnosis = assert_diagnosis(&pair, Verdict::Act, ("service", &["loki-2", "loki-5"]), &[FORGET]);
    assert!(diagnosis.headline.contains("partition 1"), "{diagnosis:#?}");
    let healthy = combine(partition_page(PAIRS), &ingesters(&[]));
    assert_diagnosis(&healthy, Verdict::Healthy, ("service", &[]), &[]);
}

#[test]
fn one_owner_of_two_is_a_spare_and_a_whole_zone_may_be_lost() {
    let one_down = combine(partition_page(PAIRS), &ingesters(&["loki-5"]));
    let diagnosis = assert_diagnosis(&one_down, Verdict::NoSpare, ("service", &["loki-5"]), &[FORGET]);
    assert!(diagnosis.headline.contains("partition 1"), "{diagnosis:#?}");
    let zone = combine(partition_page(PAIRS), &ingesters(&["loki-4", "loki-5", "loki-6"]));
    assert_diagnosis(&zone, Verdict::NoSpare, ("service", &["loki-4", "loki-5", "loki-6"]), &[FORGET]);
}

#[test]
fn unresponsive_ingester_may_be_the_last_owner() {
    let mut processes = combine(partition_page(PAIRS), &ingesters(&["loki-5"]));
    processes.retain(|process| process.name != "loki-2");
    processes.push(unresponsive_process("loki-2", "connection refused"));
    let diagnosis = assert_diagnosis(&processes, Verdict::Act, ("service", &["loki-2"]), &[FORGET]);
    assert!(diagnosis.headline.contains("partition 1"), "{diagnosis:#?}");
    let one_page = combine(partition_page(PAIRS), &ingesters(&[])[..1]);
    assert_diagnosis(&one_page, Verdict::CantTell, ("unasked", &[]), &["service"]);
}

#[test]
fn an_inactive_partition_is_read_for_as_long_as_it_has_recent_logs() {
    let diagnose_with_age = |age| {
        let rows = [PAIRS[0], PAIRS[1], PAIRS[2], (INACTIVE, age, &[][..])];
        diagnose(&combine(partition_page(&rows), &ingesters(&[])), &Default::default())
    };
    let recent = diagnose_with_age(3_600);
    assert!(recent.verdict == Verdict::Act && recent.headline.contains("partition 3"), "{recent:#?}");
    assert_eq!(recent.first.command.as_deref(), Some("kubectl -n loki describe pod loki-3"));
    assert_eq!(diagnose_with_age(4 * 3_600).verdict, Verdict::Healthy);
}

#[test]
fn without_a_ring_only_owners_can_be_counted() {
    let diagnose_rows = |rows: PartitionRows<'_>| -> ClusterDiagnosis {
        diagnose(&[partition_page(rows)], &Default::default())
    };
    let diagnosis = diagnose_rows(PAIRS);
    assert_eq!((diagnosis.verdict, keys_of(&diagnosis)), (Verdict::CantTell, vec!["unasked"]));
    assert!(diagnosis.first.command.is_some_and(|command| command.ends_with("/ring")));

    let lost = diagnose_rows(&[PAIRS[0], (ACTIVE, 90_000, &[][..])]);
    assert!(lost.verdict == Verdict::Act && lost.headline.contains("partition 1"), "{lost:#?}");
    let none_active = diagnose_rows(&[(INACTIVE, 90_000, &["loki-1"])]);
    assert_eq!((none_active.verdict, keys_of(&none_active)), (Verdict::Act, vec!["service"]));
}

#[test]
fn unusual_partitions_are_reported_and_those_of_other_components_ignored() {
    const PENDING: u8 = 1;
    const UNKNOWN: u8 = 0;

    let rows =
        [PAIRS[0], PAIRS[1], PAIRS[2], (PENDING, 7_500, &["loki-7"][..]), (UNKNOWN, 0, &["loki-8"][..])];
    let diagnosis = diagnose(&combine(partition_page(&rows), &ingesters(&[])), &Default::default());
    let about = |key: &str| {
        let finding = diagnosis.findings.iter().find(|finding| finding.key == key).unwrap();
        finding.about.join(" ")
    };
    assert_eq!([about("partition-pending"), about("partition-unknown")], ["3", "loki-8"]);

    let others = partition_page(&[(ACTIVE, 90_000, &["dataobj-consumer-0"])]);
    let diagnosis =
        assert_diagnosis(&combine(others, &ingesters(&[])), Verdict::Healthy, ("service", &[]), &[]);
    assert!(!diagnosis.headline.contains("partition"), "{diagnosis:#?}");
}

#[test]
fn log_of_failing_pushes_overrides_healthy_partitions() {
    let at = WallTime::from_unix_secs(NOW).to_rfc3339();
    let lines = format!(
        "level=warn ts={at} caller=logging.go:144 msg=\"POST /loki/api/v1/push (500) 1ms Response: no active partition found\\n\"\n"
    );
    let diagnosis =
        diagnose_with_log(&combine(partition_page(PAIRS), &ingesters(&[])), "distributor.log", &lines);
    assert_eq!(diagnosis.verdict, Verdict::Act, "{diagnosis:#?}");
}

#[test]
fn partitions_and_a_ring_may_be_in_one_file_and_in_a_recording() {
    let ring = r#"{"shards":[{"id":"a-0","state":"ACTIVE","tokens":[1,2]}],"now":"2026-11-22T10:11:36Z"}"#;
    let page = r#"{"partitions":[{"id":0,"state":2,"owner_ids":["a-0"]}]}"#;
    let mut processes = Vec::new();
    assert!(gather::add_pages(&mut processes, "a-0", &format!("{ring}\n{page}\n")));
    let [process] = &processes[..] else { panic!("{processes:#?}") };
    let pages = process.answer.as_ref().unwrap();
    assert!(pages.ring.is_some() && pages.partitions.is_some());

    let recording = format!(
        r#"{{"ringside_recording":1,"sources":[{{"name":"a-0","rosters":[],"frames":[],{}}}]}}"#,
        &page[1..page.len() - 1]
    );
    let mut recorded = Vec::new();
    gather::add_recording(&mut recorded, &recording).unwrap();
    assert_eq!(diagnose(&recorded, &Default::default()).findings[0].key, "unasked");
}
