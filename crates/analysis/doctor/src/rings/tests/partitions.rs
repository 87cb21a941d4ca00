//! Tests the verdict on a Loki with Kafka: a query needs an owner of every partition, and a push needs none.

use ringside_engine::base::time::WallTime;
use serde_json::json;

use super::situations::{
    FORGET_KEY, NOW, RingRow, assert_diagnosis, diagnose_with_log, finding_keys, process_with_response,
    process_with_ring, unresponsive_process,
};
use crate::rings::facts::gather;
use crate::rings::tests::diagnose;
use crate::rings::{ClusterDiagnosis, ProcessEvidence, Verdict};

const ACTIVE: u8 = 2;
const INACTIVE: u8 = 3;

/// Partitions 0, 1, …, each with its state, the seconds spent in that state, and its owners.
type PartitionRows<'p> = &'p [(u8, i64, &'p [&'p str])];

/// A process that only shows its partition ring.
fn process_with_partitions(rows: PartitionRows<'_>) -> ProcessEvidence {
    let to_json = |(id, (state, age, owners)): (usize, &(u8, i64, &[&str]))| {
        let since = WallTime::from_unix_secs(NOW - age).to_rfc3339();
        json!({ "id": id, "state": state, "state_timestamp": since, "owner_ids": owners })
    };
    let rows: Vec<_> = rows.iter().enumerate().map(to_json).collect();
    process_with_response(
        "distributor-9",
        "/partition-ring",
        "200 OK",
        &json!({ "partitions": rows }).to_string(),
    )
}

/// Three active partitions with two owners each.
const TWO_OWNERS_EACH: PartitionRows<'_> = &[
    (ACTIVE, 90_000, &["loki-1", "loki-4"]),
    (ACTIVE, 90_000, &["loki-2", "loki-5"]),
    (ACTIVE, 90_000, &["loki-3", "loki-6"]),
];

/// The responding processes in a cluster of six ingesters. The ingesters in `dead` have no process, and are
/// UNHEALTHY in the rings of the others.
fn responding_ingesters(dead: &[&str]) -> Vec<ProcessEvidence> {
    let names = ["loki-1", "loki-2", "loki-3", "loki-4", "loki-5", "loki-6"];
    let row = |name: &'static str| -> RingRow {
        if dead.contains(&name) { (name, "UNHEALTHY", 90) } else { (name, "ACTIVE", 3) }
    };
    let rows = names.map(row);
    names.into_iter().filter(|name| !dead.contains(name)).map(|name| process_with_ring(name, &rows)).collect()
}

fn with_ingesters(partition_process: ProcessEvidence, ingesters: &[ProcessEvidence]) -> Vec<ProcessEvidence> {
    [ingesters, &[partition_process]].concat()
}

#[test]
fn a_partition_without_a_healthy_owner_stops_queries_and_not_pushes() {
    let both_owners_down = with_ingesters(
        process_with_partitions(TWO_OWNERS_EACH),
        &responding_ingesters(&["loki-2", "loki-5"]),
    );
    let diagnosis =
        assert_diagnosis(&both_owners_down, Verdict::Act, ("service", &["loki-2", "loki-5"]), &[FORGET_KEY]);
    assert!(diagnosis.headline.contains("partition 1"), "{diagnosis:#?}");
    let healthy = with_ingesters(process_with_partitions(TWO_OWNERS_EACH), &responding_ingesters(&[]));
    assert_diagnosis(&healthy, Verdict::Healthy, ("service", &[]), &[]);
}

#[test]
fn losing_one_owner_or_a_whole_zone_leaves_no_spare() {
    let one_down =
        with_ingesters(process_with_partitions(TWO_OWNERS_EACH), &responding_ingesters(&["loki-5"]));
    let diagnosis = assert_diagnosis(&one_down, Verdict::NoSpare, ("service", &["loki-5"]), &[FORGET_KEY]);
    assert!(diagnosis.headline.contains("partition 1"), "{diagnosis:#?}");
    let zone_down = with_ingesters(
        process_with_partitions(TWO_OWNERS_EACH),
        &responding_ingesters(&["loki-4", "loki-5", "loki-6"]),
    );
    assert_diagnosis(
        &zone_down,
        Verdict::NoSpare,
        ("service", &["loki-4", "loki-5", "loki-6"]),
        &[FORGET_KEY],
    );
}

#[test]
fn unresponsive_ingester_may_be_the_last_owner() {
    let mut processes =
        with_ingesters(process_with_partitions(TWO_OWNERS_EACH), &responding_ingesters(&["loki-5"]));
    processes.retain(|process| process.name != "loki-2");
    processes.push(unresponsive_process("loki-2", "connection refused"));
    let diagnosis = assert_diagnosis(&processes, Verdict::Act, ("service", &["loki-2"]), &[FORGET_KEY]);
    assert!(diagnosis.headline.contains("partition 1"), "{diagnosis:#?}");
    let one_ingester =
        with_ingesters(process_with_partitions(TWO_OWNERS_EACH), &responding_ingesters(&[])[..1]);
    assert_diagnosis(&one_ingester, Verdict::CantTell, ("unasked", &[]), &["service"]);
}

#[test]
fn inactive_partition_is_queried_while_it_has_recent_logs() {
    let diagnose_with_age = |age| {
        let rows = [TWO_OWNERS_EACH[0], TWO_OWNERS_EACH[1], TWO_OWNERS_EACH[2], (INACTIVE, age, &[][..])];
        diagnose(
            &with_ingesters(process_with_partitions(&rows), &responding_ingesters(&[])),
            &Default::default(),
        )
    };
    let recent = diagnose_with_age(3_600);
    assert!(recent.verdict == Verdict::Act && recent.headline.contains("partition 3"), "{recent:#?}");
    assert!(recent.first.what.contains("loki-3"), "{:?}", recent.first);
    assert_eq!(diagnose_with_age(4 * 3_600).verdict, Verdict::Healthy);
}

#[test]
fn without_the_ingester_ring_only_missing_owners_are_detected() {
    let diagnose_rows = |rows: PartitionRows<'_>| -> ClusterDiagnosis {
        diagnose(&[process_with_partitions(rows)], &Default::default())
    };
    let diagnosis = diagnose_rows(TWO_OWNERS_EACH);
    assert_eq!((diagnosis.verdict, finding_keys(&diagnosis)), (Verdict::CantTell, vec!["unasked"]));
    assert!(diagnosis.first.command.is_some_and(|command| command.ends_with("/ring")));

    let lost = diagnose_rows(&[TWO_OWNERS_EACH[0], (ACTIVE, 90_000, &[][..])]);
    assert!(lost.verdict == Verdict::Act && lost.headline.contains("partition 1"), "{lost:#?}");
    let none_active = diagnose_rows(&[(INACTIVE, 90_000, &["loki-1"])]);
    assert_eq!((none_active.verdict, finding_keys(&none_active)), (Verdict::Act, vec!["service"]));
}

#[test]
fn unusual_partitions_are_reported_and_those_of_other_components_ignored() {
    const PENDING: u8 = 1;
    const UNKNOWN: u8 = 0;

    let rows = [
        TWO_OWNERS_EACH[0],
        TWO_OWNERS_EACH[1],
        TWO_OWNERS_EACH[2],
        (PENDING, 7_500, &["loki-7"][..]),
        (UNKNOWN, 0, &["loki-8"][..]),
    ];
    let diagnosis = diagnose(
        &with_ingesters(process_with_partitions(&rows), &responding_ingesters(&[])),
        &Default::default(),
    );
    let instances_of_finding = |key: &str| {
        let finding = diagnosis.findings.iter().find(|finding| finding.key == key).unwrap();
        finding.about.join(" ")
    };
    assert_eq!(
        [instances_of_finding("partition-pending"), instances_of_finding("partition-unknown")],
        ["3", "loki-8"]
    );

    let dataobj_partitions = process_with_partitions(&[(ACTIVE, 90_000, &["dataobj-consumer-0"])]);
    let diagnosis = assert_diagnosis(
        &with_ingesters(dataobj_partitions, &responding_ingesters(&[])),
        Verdict::Healthy,
        ("service", &[]),
        &[],
    );
    assert!(!diagnosis.headline.contains("partition"), "{diagnosis:#?}");
}

#[test]
fn log_of_failing_pushes_overrides_healthy_partitions() {
    let timestamp = WallTime::from_unix_secs(NOW).to_rfc3339();
    let lines = format!(
        "level=warn ts={timestamp} caller=logging.go:144 msg=\"POST /loki/api/v1/push (500) 1ms Response: no active partition found\\n\"\n"
    );
    let diagnosis = diagnose_with_log(
        &with_ingesters(process_with_partitions(TWO_OWNERS_EACH), &responding_ingesters(&[])),
        "distributor.log",
        &lines,
    );
    assert_eq!(diagnosis.verdict, Verdict::Act, "{diagnosis:#?}");
}

#[test]
fn partitions_are_read_from_a_combined_file_and_from_a_recording() {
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
