//! Tests the diagnosis of typical incidents, each with as few responses as possible. Also holds the helpers
//! that build such responses.

use ringside_cluster::endpoints::metrics::MetricsPage;
use ringside_draw::snapshot::ProcessState;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::InstanceMap;
use ringside_engine::loki::service::Availability;
use serde_json::json;

use crate::case::ClusterInputs;
use crate::rings::facts::gather;
use crate::rings::facts::instances::InstanceEvidence;
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::tests::diagnose;
use crate::rings::{
    ClusterDiagnosis, Finding, ProcessEvidence, Readiness, RingAssumptions, Verdict, fetch_all_rings_step,
};

/// An entry of a `/ring` response, as (instance ID, state, heartbeat age in seconds on the responding
/// process's clock).
pub(super) type RingRow = (&'static str, &'static str, i64);

/// The current time in these tests, in Unix seconds.
pub(super) const NOW: i64 = 1_800_000_000;

pub(super) const HEALTHY_RING: [RingRow; 3] =
    [("loki-1", "ACTIVE", 3), ("loki-2", "ACTIVE", 8), ("loki-3", "ACTIVE", 12)];

/// Returns a pod's IP address. For example, `loki-2` is at `10.0.0.2`.
fn address_of(name: &str) -> String {
    format!("10.0.0.{}", name.trim_start_matches(|c: char| !c.is_ascii_digit()))
}

/// A process for which the only evidence is this response to a request for `path`.
pub(super) fn process_with_response(name: &str, path: &str, status: &str, body: &str) -> ProcessEvidence {
    let host = format!("{}:3100", address_of(name));
    let text =
        format!("### request\nGET {path} HTTP/1.1\nHost: {host}\n### response\nHTTP/1.1 {status}\n\n{body}");
    let mut processes = Vec::new();
    assert!(gather::add_pages(&mut processes, name, &text));
    processes.remove(0)
}

pub(super) fn unresponsive_process(name: &str, error: &str) -> ProcessEvidence {
    process_with_response(name, "/ring", &format!("502 {error}"), "")
}

/// A process whose `/ring` response has these rows, and whose clock is `skew_secs` ahead.
pub(super) fn process_with_skew(name: &str, skew_secs: i64, rows: &[RingRow]) -> ProcessEvidence {
    process_with_ring_at(name, "/ring", skew_secs, rows)
}

/// A process that serves a ring with these rows at `path`, and whose clock is `skew_secs` ahead.
pub(super) fn process_with_ring_at(
    name: &str,
    path: &str,
    skew_secs: i64,
    rows: &[RingRow],
) -> ProcessEvidence {
    let format_time = |seconds: i64| WallTime::from_unix_secs(seconds).to_rfc3339();
    let now = NOW + skew_secs;
    let to_shard_json = |(index, (id, state, age_secs)): (u32, &RingRow)| {
        let tokens: Vec<_> = (0..64).map(|token| token * 60_000_000 + index * 7_000_001).collect();
        json!({
            "id": id, "state": state, "address": format!("{}:9095", address_of(id)), "zone": "", "tokens": tokens,
            "timestamp": format_time(now - age_secs), "registered_timestamp": format_time(NOW - 9_000),
        })
    };
    let shards: Vec<_> = (0..).zip(rows).map(to_shard_json).collect();
    process_with_response(
        name,
        path,
        "200 OK",
        &json!({ "shards": shards, "now": format_time(now) }).to_string(),
    )
}

pub(super) fn process_with_ring(name: &str, rows: &[RingRow]) -> ProcessEvidence {
    process_with_skew(name, 0, rows)
}

pub(super) fn ring_entries_mut(process: &mut ProcessEvidence) -> &mut InstanceMap {
    &mut process.answer.as_mut().unwrap().ring.as_mut().unwrap().desc.ingesters
}

/// A process whose `/ring` response has these rows, in which the instance `id` registered `secs_ago` seconds
/// ago.
fn process_with_registration(name: &str, rows: &[RingRow], id: &str, secs_ago: i64) -> ProcessEvidence {
    let mut process = process_with_ring(name, rows);
    ring_entries_mut(&mut process).get_mut(id).unwrap().registered_timestamp = NOW - secs_ago;
    process
}

/// Adds a `/memberlist` response with these members.
pub(super) fn with_members(mut process: ProcessEvidence, members: &[&str]) -> ProcessEvidence {
    let members = members.iter().map(|name| json!({ "Name": name, "Addr": address_of(name), "Port": 7946 }));
    let body = json!({ "SortedMembers": members.into_iter().collect::<Vec<_>>() }).to_string();
    let with_memberlist = process_with_response(&process.name, "/memberlist", "200 OK", &body);
    process.answer.as_mut().unwrap().memberlist = with_memberlist.answer.unwrap().memberlist;
    process
}

pub(super) fn diagnose_processes(processes: &[ProcessEvidence]) -> ClusterDiagnosis {
    diagnose(processes, &RingAssumptions::from_evidence([].iter(), processes))
}

/// Diagnoses these processes together with a log, with the current time set to a day later.
pub(super) fn diagnose_with_log(processes: &[ProcessEvidence], name: &str, lines: &str) -> ClusterDiagnosis {
    let mut inputs = ClusterInputs::new(processes.to_vec(), &[], None);
    inputs.add_input(name, lines.as_bytes()).unwrap();
    inputs.diagnose(WallTime::from_unix_secs(NOW + 86_400)).situation
}

pub(super) fn finding_keys(diagnosis: &ClusterDiagnosis) -> Vec<&'static str> {
    diagnosis.findings.iter().map(|finding| finding.key).collect()
}

fn finding_by_key<'s>(diagnosis: &'s ClusterDiagnosis, key: &str) -> &'s Finding {
    diagnosis.findings.iter().find(|finding| finding.key == key).unwrap_or_else(|| panic!("{diagnosis:#?}"))
}

/// Asserts the verdict, the key of the first finding and the instances that it names, and that no finding has
/// a forbidden key.
#[track_caller]
pub(super) fn assert_top_finding(
    diagnosis: &ClusterDiagnosis,
    verdict: Verdict,
    (key, instance_ids): (&str, &[&str]),
    forbidden_keys: &[&str],
) {
    let top_finding = diagnosis.findings.first();
    let named_ids = top_finding.map_or(&[][..], |finding| &finding.about[..]);
    let is_expected = top_finding.map_or("", |finding| finding.key) == key && named_ids == instance_ids;
    assert!(
        diagnosis.verdict == verdict && is_expected,
        "no {verdict:?}, {key}, {instance_ids:?} in {diagnosis:#?}"
    );
    assert!(
        finding_keys(diagnosis).iter().all(|key| !forbidden_keys.contains(key)),
        "{forbidden_keys:?} in {diagnosis:#?}"
    );
}

/// Diagnoses these processes and checks the result with `assert_top_finding`.
#[track_caller]
pub(super) fn assert_diagnosis(
    processes: &[ProcessEvidence],
    verdict: Verdict,
    top_finding: (&str, &[&str]),
    forbidden_keys: &[&str],
) -> ClusterDiagnosis {
    let diagnosis = diagnose_processes(processes);
    assert_top_finding(&diagnosis, verdict, top_finding, forbidden_keys);
    diagnosis
}

/// The state of each ingester's process, ordered by instance ID: `loki-1`, `loki-2` and so on.
fn ingester_states(processes: &[ProcessEvidence]) -> Vec<ProcessState> {
    crate::rings::process_states(processes, &RingAssumptions::from_evidence([].iter(), processes))
        .into_values()
        .collect()
}

const CONNECTION_REFUSED: &str = "connection refused";
const TIMED_OUT: &str = "timed out";
/// The key of the finding that advises forgetting ring entries.
pub(super) const FORGET_KEY: &str = "forget";

#[test]
fn unresponsive_ingesters_count_as_down_only_with_more_evidence() {
    use ProcessState::{Down, Unknown, Up};

    let late_heartbeat_rows = [("loki-1", "ACTIVE", 3), ("loki-2", "ACTIVE", 48), ("loki-3", "ACTIVE", 41)];
    let unhealthy_rows = [("loki-1", "ACTIVE", 3), ("loki-2", "UNHEALTHY", 70), ("loki-3", "UNHEALTHY", 75)];
    for (first_process, expected_state) in [
        (process_with_ring("loki-1", &HEALTHY_RING), Unknown),
        (with_members(process_with_ring("loki-1", &HEALTHY_RING), &["loki-1"]), Down),
        (process_with_ring("loki-1", &late_heartbeat_rows), Down),
        (process_with_ring("loki-1", &unhealthy_rows), Down),
    ] {
        let processes = [
            first_process,
            unresponsive_process("loki-2", CONNECTION_REFUSED),
            unresponsive_process("loki-3", CONNECTION_REFUSED),
        ];
        assert_diagnosis(&processes, Verdict::Act, ("service", &["loki-2", "loki-3"]), &[FORGET_KEY]);
        assert_eq!(ingester_states(&processes), [Up, expected_state, expected_state]);
    }
}

#[test]
fn one_lost_ingester_leaves_no_spare_and_a_hung_one_stops_queries() {
    let without_third = |name| with_members(process_with_ring(name, &HEALTHY_RING), &["loki-1", "loki-2"]);
    let survivors = [without_third("loki-1"), without_third("loki-2")];
    let with_dead_pod =
        [survivors.as_slice(), &[unresponsive_process("loki-3", CONNECTION_REFUSED)]].concat();
    assert_diagnosis(&with_dead_pod, Verdict::NoSpare, ("service", &["loki-3"]), &[FORGET_KEY]);
    let with_hung_pod = [survivors.as_slice(), &[unresponsive_process("loki-3", TIMED_OUT)]].concat();
    assert_diagnosis(&with_hung_pod, Verdict::Act, ("hanging", &["loki-3"]), &[FORGET_KEY]);
}

#[test]
fn a_single_response_never_gives_a_healthy_verdict() {
    let diagnosis = assert_diagnosis(
        &[process_with_ring("loki-1", &HEALTHY_RING)],
        Verdict::CantTell,
        ("unasked", &[]),
        &["service"],
    );
    assert!(diagnosis.first.command.as_ref().unwrap().starts_with("for pod in"), "{:?}", diagnosis.first);
    let processes =
        Vec::from(["loki-1", "loki-2", "loki-3"].map(|name| process_with_ring(name, &HEALTHY_RING)));
    assert_diagnosis(&processes, Verdict::Healthy, ("service", &[]), &[]);
}

#[test]
fn split_finding_names_both_sides() {
    let processes = [
        process_with_ring("loki-1", &HEALTHY_RING[..2]),
        process_with_ring("loki-2", &HEALTHY_RING[..2]),
        process_with_ring("loki-3", &HEALTHY_RING[2..]),
    ];
    assert_diagnosis(&processes, Verdict::Act, ("split", &["loki-1", "loki-2", "loki-3"]), &[FORGET_KEY]);
    let assumptions = RingAssumptions::default();
    let evidence = ClusterEvidence::new(&processes, &assumptions, None);
    assert!(evidence.tolerates_restarts(&evidence.split_sides()[0]), "the smaller side may restart");
    let queriers = ["querier-8", "querier-9"].map(|name| process_with_ring(name, &HEALTHY_RING));
    assert!(
        !finding_keys(&diagnose_processes(&queriers)).contains(&"split"),
        "a process that is in no ring can't be heard"
    );
}

#[test]
fn rings_of_new_processes_may_still_merge() {
    let just_started = |name: &'static str, rows: &[RingRow]| {
        let mut process = process_with_ring(name, rows);
        process.readiness = Some(Readiness::Ready);
        ring_entries_mut(&mut process).values_mut().for_each(|entry| entry.registered_timestamp = NOW - 20);
        process
    };
    let processes = [
        just_started("loki-1", &HEALTHY_RING[..2]),
        just_started("loki-2", &HEALTHY_RING[..2]),
        just_started("loki-3", &HEALTHY_RING[2..]),
    ];
    assert_diagnosis(&processes, Verdict::Wait, ("split", &["loki-1", "loki-2", "loki-3"]), &[FORGET_KEY]);
}

#[test]
fn memberlists_distinguish_a_paused_process_from_one_that_is_cut_off() {
    let keys_with_members = |members: &[&str]| {
        let majority_rows = [("loki-1", "ACTIVE", 3), ("loki-2", "ACTIVE", 8), ("loki-3", "UNHEALTHY", 90)];
        let own_rows = [("loki-1", "UNHEALTHY", 91), ("loki-2", "UNHEALTHY", 95), ("loki-3", "ACTIVE", 1)];
        let majority = ["loki-1", "loki-2"]
            .map(|name| with_members(process_with_ring(name, &majority_rows), &["loki-1", "loki-2"]));
        let mut processes =
            [&majority[..], &[with_members(process_with_ring("loki-3", &own_rows), members)]].concat();
        processes.iter_mut().for_each(|process| process.readiness = Some(Readiness::Ready));
        finding_keys(&diagnose_processes(&processes))
    };
    let (keys_if_paused, keys_if_cut_off) =
        (keys_with_members(&["loki-1", "loki-2", "loki-3"]), keys_with_members(&["loki-3"]));
    assert!(!keys_if_paused.contains(&"split") && keys_if_paused.contains(&"unheard"), "{keys_if_paused:?}");
    assert!(keys_if_cut_off.contains(&"split"), "{keys_if_cut_off:?}");
}

#[test]
fn unresponsive_process_outside_a_healthy_ring_is_not_reported() {
    let mut processes =
        Vec::from(["loki-1", "loki-2", "loki-3"].map(|name| process_with_ring(name, &HEALTHY_RING)));
    processes.push(unresponsive_process("loki-4", CONNECTION_REFUSED));
    assert_diagnosis(&processes, Verdict::Healthy, ("service", &[]), &["absent"]);
}

#[test]
fn short_timeout_is_attributed_to_the_observing_process() {
    let premature_rows = [("loki-1", "UNHEALTHY", 22), ("loki-2", "UNHEALTHY", 21), ("loki-3", "ACTIVE", 4)];
    let normal_rows = [("loki-1", "ACTIVE", 22), ("loki-2", "ACTIVE", 21), ("loki-3", "ACTIVE", 4)];
    let processes = [
        process_with_ring("loki-1", &normal_rows),
        process_with_ring("loki-2", &normal_rows),
        process_with_ring("loki-3", &premature_rows),
    ];
    assert_diagnosis(&processes, Verdict::Act, ("time-out", &["loki-3"]), &[FORGET_KEY, "service"]);
    let all_premature = ["loki-1", "loki-2", "loki-3"].map(|name| process_with_ring(name, &premature_rows));
    assert_diagnosis(&all_premature, Verdict::Act, ("time-out", &["loki-1"]), &[FORGET_KEY]);
}

#[test]
fn clock_skew_is_the_top_finding_and_forget_is_not_advised() {
    for skew_secs in [90, -90, 700] {
        let state_for_age = |age: i64| if age > 60 { "UNHEALTHY" } else { "ACTIVE" };
        let skewed_row = |age| ("loki-3", state_for_age(age - skew_secs), age - skew_secs);
        let other_process =
            |name| process_with_ring(name, &[HEALTHY_RING[0], HEALTHY_RING[1], skewed_row(12)]);
        let own_rows = [
            ("loki-1", state_for_age(3 + skew_secs), 3 + skew_secs),
            ("loki-2", state_for_age(8 + skew_secs), 8 + skew_secs),
            ("loki-3", "ACTIVE", 12),
        ];
        let skewed_process = process_with_skew("loki-3", skew_secs, &own_rows);
        let processes = [other_process("loki-1"), other_process("loki-2"), skewed_process.clone()];
        assert_diagnosis(&processes, Verdict::Act, ("clock", &["loki-3"]), &[FORGET_KEY]);
        let assumptions = RingAssumptions::default();
        assert_eq!(ClusterEvidence::new(&processes, &assumptions, None).skews[0].offset_secs, skew_secs);
        // The diagnosis must not depend on the names of the files that hold the responses.
        let nameless =
            processes.clone().map(|process| ProcessEvidence { name: "page".into(), host: None, ..process });
        assert_diagnosis(&nameless, Verdict::Act, ("clock", &["loki-3"]), &[FORGET_KEY]);
        assert_eq!(
            ClusterEvidence::new(&nameless, &assumptions, None).skews[0].offset_secs.signum(),
            skew_secs.signum()
        );
        // The skewed process's response alone doesn't show whose clock is wrong. Heartbeats only reveal skew
        // if they are in the future.
        let partial_diagnosis = diagnose_processes(&[skewed_process]);
        assert!(
            partial_diagnosis.verdict != Verdict::Healthy
                && !finding_keys(&partial_diagnosis).contains(&FORGET_KEY),
            "{partial_diagnosis:#?}"
        );
    }
}

#[test]
fn forget_is_only_advised_for_dead_processes_and_if_it_helps() {
    let four_rows = |states: [&'static str; 4]| {
        let ids = ["loki-1", "loki-2", "loki-3", "loki-4"];
        let row = |(id, state)| (id, state, if state == "UNHEALTHY" { 100 } else { 5 });
        ids.into_iter().zip(states).map(row).collect::<Vec<_>>()
    };
    let two_unhealthy_rows = four_rows(["ACTIVE", "ACTIVE", "UNHEALTHY", "UNHEALTHY"]);
    let with_error = |error: &str| {
        [
            process_with_ring("loki-1", &two_unhealthy_rows),
            process_with_ring("loki-2", &two_unhealthy_rows),
            unresponsive_process("loki-3", error),
            unresponsive_process("loki-4", error),
        ]
    };
    let diagnosis = assert_diagnosis(
        &with_error(CONNECTION_REFUSED),
        Verdict::Act,
        ("service", &["loki-3", "loki-4"]),
        &[],
    );
    assert_eq!(finding_by_key(&diagnosis, FORGET_KEY).about, ["loki-3", "loki-4"]);
    // A hung process may come back.
    assert_diagnosis(&with_error(TIMED_OUT), Verdict::Act, ("service", &["loki-3", "loki-4"]), &[FORGET_KEY]);
    // With only one ingester down, nothing needs to be forgotten.
    let one_unhealthy_rows = four_rows(["ACTIVE", "ACTIVE", "ACTIVE", "UNHEALTHY"]);
    let survivors = ["loki-1", "loki-2", "loki-3"].map(|name| process_with_ring(name, &one_unhealthy_rows));
    let processes = [survivors.as_slice(), &[unresponsive_process("loki-4", CONNECTION_REFUSED)]].concat();
    assert_diagnosis(&processes, Verdict::NoSpare, ("service", &["loki-4"]), &[FORGET_KEY]);
}

#[test]
fn two_processes_with_one_name_are_found_by_their_addresses() {
    let mut duplicate = process_with_ring("loki-2", &HEALTHY_RING);
    duplicate.host = Some("10.0.0.9:3100".into());
    let processes = [
        process_with_ring("loki-1", &HEALTHY_RING),
        process_with_ring("loki-2", &HEALTHY_RING),
        process_with_ring("loki-3", &HEALTHY_RING),
        duplicate,
    ];
    let diagnosis = assert_diagnosis(&processes, Verdict::Act, ("duplicate-id", &["loki-2"]), &[FORGET_KEY]);
    assert!(
        ["10.0.0.2", "10.0.0.9"].iter().all(|address| diagnosis.headline.contains(address)),
        "{diagnosis:#?}"
    );
}

#[test]
fn different_replication_factors_are_reported() {
    let with_factor = |name: &str, replication_factor: u32| {
        let mut process = process_with_ring(name, &HEALTHY_RING);
        let metrics = process_with_response(
            name,
            "/metrics",
            "200 OK",
            &format!("loki_distributor_replication_factor {replication_factor}"),
        );
        process.answer.as_mut().unwrap().metrics = metrics.answer.unwrap().metrics;
        process
    };
    let processes = [with_factor("loki-1", 3), with_factor("loki-2", 3), with_factor("loki-3", 1)];
    assert_diagnosis(&processes, Verdict::Act, ("factors", &["loki-3", "loki-1", "loki-2"]), &[FORGET_KEY]);
    assert_diagnosis(&[with_factor("loki-1", 3)], Verdict::CantTell, ("unasked", &[]), &["factors"]);
}

#[test]
fn an_ingester_with_a_wrong_address_is_named() {
    let with_address = |addr: &str| {
        let mut processes = ["loki-1", "loki-2", "loki-3"].map(|name| process_with_ring(name, &HEALTHY_RING));
        for process in &mut processes {
            ring_entries_mut(process).get_mut("loki-3").unwrap().addr = addr.into();
        }
        processes
    };
    for addr in ["10.9.9.9", "127.0.0.1"] {
        let processes = with_address(&format!("{addr}:9095"));
        let diagnosis = assert_diagnosis(&processes, Verdict::Act, ("address", &["loki-3"]), &[FORGET_KEY]);
        let finding = finding_by_key(&diagnosis, "address");
        assert!(finding.what.contains(addr) && finding.why.contains("10.0.0.3"), "{finding:#?}");
    }
    assert_diagnosis(&with_address("10.0.0.3:9096"), Verdict::Healthy, ("service", &[]), &["address"]);
}

#[test]
fn an_entry_that_stays_leaving_counts_as_lost() {
    let processes_with_leaving = |leaving_count: usize| {
        let rows = [("loki-1", "ACTIVE", 3), ("loki-2", "LEAVING", 20), ("loki-3", "LEAVING", 25)];
        let rows = [&rows[..1], &HEALTHY_RING[1..3 - leaving_count], &rows[3 - leaving_count..]].concat();
        let stopped = rows
            .iter()
            .filter(|row| row.1 == "LEAVING")
            .map(|row| unresponsive_process(row.0, CONNECTION_REFUSED));
        let running = rows.iter().filter(|row| row.1 == "ACTIVE").map(|row| process_with_ring(row.0, &rows));
        running.chain(stopped).collect::<Vec<_>>()
    };
    let diagnosis = assert_diagnosis(
        &processes_with_leaving(1),
        Verdict::NoSpare,
        ("service", &["loki-3"]),
        &[FORGET_KEY],
    );
    assert!(diagnosis.findings[0].why.contains("unregister_on_shutdown"), "{diagnosis:#?}");
    assert_diagnosis(
        &processes_with_leaving(2),
        Verdict::Act,
        ("service", &["loki-2", "loki-3"]),
        &[FORGET_KEY],
    );
}

#[test]
fn long_heartbeat_period_is_reported_at_the_first_timeout() {
    let rows = [("loki-1", "ACTIVE", 3), ("loki-2", "ACTIVE", 8), ("loki-3", "UNHEALTHY", 62)];
    let processes = ["loki-1", "loki-2", "loki-3"].map(|name| process_with_ring(name, &rows));
    let diagnosis = assert_diagnosis(&processes, Verdict::Act, ("unheard", &["loki-3"]), &[FORGET_KEY]);
    assert!(diagnosis.findings[0].why.contains("heartbeat_period"), "{diagnosis:#?}");
    assert!(diagnosis.avoid.is_some(), "{diagnosis:#?}");
}

#[test]
fn memberlist_or_metrics_alone_give_a_partial_diagnosis() {
    let memberlist_only_process = |names: &[&str]| {
        let mut process = with_members(process_with_ring("loki-1", &HEALTHY_RING), names);
        process.answer.as_mut().unwrap().ring = None;
        process
    };
    let unresponsive = [
        unresponsive_process("loki-2", CONNECTION_REFUSED),
        unresponsive_process("loki-3", CONNECTION_REFUSED),
    ];
    let processes = [&[memberlist_only_process(&["loki-1"])], unresponsive.as_slice()].concat();
    assert_diagnosis(&processes, Verdict::Act, ("no-ring", &[]), &[]);
    assert_diagnosis(
        &[memberlist_only_process(&["loki-1", "loki-2", "loki-3"])],
        Verdict::CantTell,
        ("no-ring", &[]),
        &[],
    );
    let metrics_text = "loki_ring_members{name=\"ingester\",state=\"ACTIVE\"} 1\nloki_ring_members{name=\"ingester\",state=\"Unhealthy\"} 2\n";
    let with_metrics = process_with_response("loki-1", "/metrics", "200 OK", metrics_text);
    assert_diagnosis(&[with_metrics], Verdict::Act, ("counted", &[]), &[]);
    for without_ingester_counts in [
        "loki_memberlist_client_cluster_members_count 3",
        "loki_ring_members{name=\"compactor\",state=\"ACTIVE\"} 1",
    ] {
        assert_diagnosis(
            &[process_with_response("loki-1", "/metrics", "200 OK", without_ingester_counts)],
            Verdict::CantTell,
            ("", &[]),
            &[],
        );
    }
}

#[test]
fn log_reveals_a_blocked_grpc_port_despite_healthy_pages() {
    let diagnose_with_age = |secs_ago| {
        let timestamp = WallTime::from_unix_secs(NOW - secs_ago).to_rfc3339();
        let line = format!(
            "level=warn ts={timestamp} caller=pool.go:282 component=distributor msg=\"removing ingester failing healthcheck\" \
             addr=10.0.0.3:9095 reason=\"rpc error: code = DeadlineExceeded desc = context deadline exceeded\"\n"
        );
        diagnose_with_log(
            &["loki-1", "loki-2", "loki-3"].map(|name| process_with_ring(name, &HEALTHY_RING)),
            "loki-1.log",
            &line,
        )
    };
    assert!(
        !finding_keys(&diagnose_with_age(900)).contains(&"unreached"),
        "that was a quarter of an hour ago"
    );
    assert_top_finding(
        &diagnose_with_age(20),
        Verdict::Act,
        ("unreached", &["loki-3"]),
        &["service", FORGET_KEY],
    );
}

#[test]
fn missing_process_supplies_the_first_step_unless_a_log_has_one() {
    let survivors = ["loki-1", "loki-2"].map(|name| process_with_ring(name, &HEALTHY_RING[..2]));
    let processes = [&survivors[..], &[unresponsive_process("loki-3", "connection refused")]].concat();
    let asks_for_log = |diagnosis: &ClusterDiagnosis| {
        let absent = diagnosis.findings.iter().find(|finding| finding.key == "absent");
        absent.is_some_and(|absent| absent.first == diagnosis.first)
    };
    assert_eq!(
        [asks_for_log(&diagnose_processes(&processes)), asks_for_log(&diagnose_processes(&survivors))],
        [true, false]
    );
    let timestamp = WallTime::from_unix_secs(NOW - 20).to_rfc3339();
    let line = format!(
        "level=error ts={timestamp} msg=\"error running loki\" err=\"mkdir : no such file or directory\"\n"
    );
    let log_diagnosis = diagnose_with_log(&processes, "loki-3.log", &line);
    assert!(log_diagnosis.first.what.contains("path_prefix"), "{log_diagnosis:#?}");
}

#[test]
fn view_of_a_querier_does_not_affect_pushes() {
    let rows = [("ingester-1", "ACTIVE", 3), ("ingester-2", "ACTIVE", 8), ("ingester-3", "ACTIVE", 12)];
    let premature_rows =
        [("ingester-1", "ACTIVE", 3), ("ingester-2", "UNHEALTHY", 8), ("ingester-3", "UNHEALTHY", 12)];
    let ingesters = rows.map(|(id, ..)| process_with_ring(id, &rows));
    let queriers = [process_with_ring("querier-8", &rows), process_with_ring("querier-9", &premature_rows)];
    let processes = [&ingesters[..], &queriers].concat();
    assert_diagnosis(&processes, Verdict::Act, ("time-out", &["querier-9"]), &[FORGET_KEY]);
    let assumptions = RingAssumptions::default();
    let worst_outcome = ClusterEvidence::new(&processes, &assumptions, None)
        .worst_if_down(InstanceEvidence::is_unreachable)
        .unwrap()
        .outcome;
    assert_eq!(worst_outcome.push, Availability::Works);
}

#[test]
fn view_that_lags_behind_a_join_is_tolerated() {
    let view_with = |name: &'static str, state: &'static str| {
        let age = if state == "ACTIVE" { 1 } else { 3 };
        process_with_registration(
            name,
            &[HEALTHY_RING[0], HEALTHY_RING[1], ("loki-3", state, age)],
            "loki-3",
            5,
        )
    };
    let processes =
        [view_with("loki-1", "JOINING"), view_with("loki-2", "ACTIVE"), view_with("loki-3", "ACTIVE")];
    // Until loki-1 catches up, its queries skip the new ingester.
    assert_diagnosis(&processes, Verdict::NoSpare, ("service", &[]), &["passing"]);
}

#[test]
fn lagging_view_of_a_new_ingester_does_not_fail_pushes() {
    let view_with = |name: &'static str, state: &'static str, age: i64| {
        process_with_registration(name, &[HEALTHY_RING[0], ("loki-2", state, age)], "loki-2", 5)
    };
    let processes = [view_with("loki-1", "JOINING", 3), view_with("loki-2", "ACTIVE", 1)];
    assert_diagnosis(&processes, Verdict::NoSpare, ("service", &[]), &[FORGET_KEY]);
}

#[test]
fn new_ingester_does_not_bridge_two_rings() {
    let (first_ring, second_ring) =
        ([("loki-1", "ACTIVE", 2), ("loki-3", "ACTIVE", 6)], [("loki-2", "ACTIVE", 12)]);
    let mut processes = [
        process_with_registration("loki-1", &first_ring, "loki-3", 7),
        process_with_registration("loki-2", &second_ring, "loki-2", 42),
        process_with_registration("loki-3", &first_ring, "loki-3", 7),
    ];
    let readiness = [Readiness::Ready, Readiness::Ready, Readiness::NotYet];
    processes.iter_mut().zip(readiness).for_each(|(process, readiness)| process.readiness = Some(readiness));
    assert_diagnosis(
        &processes,
        Verdict::CantTell,
        ("split", &["loki-1", "loki-3", "loki-2"]),
        &[FORGET_KEY],
    );
}

#[test]
fn clock_that_is_ahead_is_detected_before_its_first_heartbeat() {
    let skewed_rows = [("loki-1", "UNHEALTHY", 93), ("loki-2", "UNHEALTHY", 98), ("loki-3", "ACTIVE", 95)];
    let processes = [
        process_with_ring("loki-1", &HEALTHY_RING),
        process_with_ring("loki-2", &HEALTHY_RING),
        process_with_skew("loki-3", 90, &skewed_rows),
    ];
    assert_diagnosis(&processes, Verdict::Act, ("clock", &["loki-3"]), &[FORGET_KEY]);
}

#[test]
fn restart_at_a_new_address_is_not_a_wrong_address() {
    let rows = [HEALTHY_RING[0], HEALTHY_RING[1], ("loki-3", "UNHEALTHY", 300)];
    let mut restarted = process_with_ring("loki-3", &rows);
    restarted.host = Some("10.0.0.33:3100".to_owned());
    restarted.readiness = Some(Readiness::NotYet);
    let diagnosis = diagnose_processes(&[
        process_with_ring("loki-1", &rows),
        process_with_ring("loki-2", &rows),
        restarted,
    ]);
    assert!(!finding_keys(&diagnosis).contains(&"address"), "{diagnosis:#?}");
}

#[test]
fn joining_ingester_only_needs_action_if_it_is_stuck() {
    let rows = [HEALTHY_RING[0], ("loki-2", "ACTIVE", 8), ("loki-3", "JOINING", 2)];
    let diagnosis = diagnose_processes(&[
        process_with_ring("loki-1", &rows),
        process_with_ring("loki-2", &rows),
        process_with_ring("loki-3", &rows),
    ]);
    assert_eq!(finding_by_key(&diagnosis, "passing").about, ["loki-3"]);
    let single_row = [("loki-1", "JOINING", 2)];
    let mut assumptions = RingAssumptions { is_factor_known: true, ..RingAssumptions::default() };
    assumptions.ring.replication_factor = 1;
    let verdict_at_age = |secs_ago| {
        diagnose(&[process_with_registration("loki-1", &single_row, "loki-1", secs_ago)], &assumptions)
            .verdict
    };
    assert_eq!([verdict_at_age(5), verdict_at_age(900)], [Verdict::Wait, Verdict::Act]);
}

#[test]
fn starting_process_gives_a_wait_verdict() {
    let mut starting = process_with_ring("loki-3", &HEALTHY_RING);
    starting.readiness = Some(Readiness::Starting);
    let processes =
        [process_with_ring("loki-1", &HEALTHY_RING), process_with_ring("loki-2", &HEALTHY_RING), starting];
    assert_diagnosis(&processes, Verdict::Wait, ("service", &["loki-3"]), &[FORGET_KEY]);
}

#[test]
fn member_count_confirms_that_an_unresponsive_process_is_down() {
    let with_member_count = |name, member_count| {
        let mut process = process_with_ring(name, &HEALTHY_RING);
        let metrics = MetricsPage { cluster_members: Some(member_count), ..MetricsPage::default() };
        process.answer.as_mut().unwrap().metrics = Some(metrics);
        process
    };
    let third_ingester_state = |member_count| {
        ingester_states(&[
            with_member_count("loki-1", member_count),
            with_member_count("loki-2", member_count),
            unresponsive_process("loki-3", "no answer"),
        ])[2]
    };
    assert_eq!(
        [third_ingester_state(2), third_ingester_state(3)],
        [ProcessState::Down, ProcessState::Unknown]
    );
}

#[test]
fn missing_and_stopped_heartbeats_get_different_explanations() {
    let rows = [HEALTHY_RING[0], HEALTHY_RING[1], ("loki-3", "UNHEALTHY", 300)];
    let explanation_at_age = |secs_ago| {
        let processes = ["loki-1", "loki-2", "loki-3"]
            .map(|name| process_with_registration(name, &rows, "loki-3", secs_ago));
        finding_by_key(&diagnose_processes(&processes), "unheard").why.clone()
    };
    assert_ne!(explanation_at_age(300), explanation_at_age(900));
}

#[test]
fn an_entry_is_only_forgotten_if_nothing_listens_at_its_address() {
    let rows = [
        HEALTHY_RING[0],
        HEALTHY_RING[1],
        HEALTHY_RING[2],
        ("loki-4", "UNHEALTHY", 300),
        ("loki-5", "UNHEALTHY", 300),
    ];
    let advises_forget = |error| {
        let running = ["loki-1", "loki-2", "loki-3"].map(|name| process_with_ring(name, &rows));
        let dead = ["loki-4", "loki-5"].map(|name| unresponsive_process(name, error));
        finding_keys(&diagnose_processes(&[&running[..], &dead].concat())).contains(&FORGET_KEY)
    };
    assert_eq!([advises_forget("connection refused"), advises_forget("timed out")], [true, false]);
}

#[test]
fn first_step_investigates_a_certain_loss_and_confirms_a_suspected_one() {
    let first_step = |rows: &[RingRow]| {
        diagnose_processes(&["loki-1", "loki-2"].map(|name| process_with_ring(name, rows))).first
    };
    let rows_with_unhealthy = [HEALTHY_RING[0], HEALTHY_RING[1], ("loki-3", "UNHEALTHY", 300)];
    assert!(first_step(&rows_with_unhealthy).what.contains("loki-3"));
    assert_eq!(
        first_step(&[HEALTHY_RING[0], HEALTHY_RING[1], ("loki-3", "ACTIVE", 45)]).what,
        fetch_all_rings_step().what
    );
}

#[test]
fn zone_awareness_is_only_mentioned_if_it_changes_the_outcome() {
    let top_finding_key = |zones: [&str; 5], lost_indexes: &[usize]| {
        let ids = ["loki-1", "loki-2", "loki-3", "loki-4", "loki-5"];
        let row = |index: usize| {
            if lost_indexes.contains(&index) {
                (ids[index], "UNHEALTHY", 300)
            } else {
                (ids[index], "ACTIVE", 3)
            }
        };
        let rows = [0, 1, 2, 3, 4].map(row);
        let running = (0..5).filter(|index| !lost_indexes.contains(index)).map(|index| {
            let mut process = process_with_ring(ids[index], &rows);
            ring_entries_mut(&mut process)
                .values_mut()
                .zip(zones)
                .for_each(|(desc, zone)| desc.zone = zone.into());
            process
        });
        diagnose_processes(&running.into_iter().collect::<Vec<_>>()).findings[0].key
    };
    assert_eq!(top_finding_key(["a", "b", "b", "c", "c"], &[1, 2]), "zones-or-not");
    assert_eq!(top_finding_key(["a", "b", "b", "c", "c"], &[1]), "service");
}

#[test]
fn store_is_suspected_if_all_heartbeats_are_missing() {
    let suspects_store = |ages: [i64; 3]| {
        let state_for_age = |age| if age > 60 { "UNHEALTHY" } else { "ACTIVE" };
        let row = |(id, age)| (id, state_for_age(age), age);
        let ids = ["loki-1", "loki-2", "loki-3"];
        let rows: Vec<_> = ids.into_iter().zip(ages).map(row).collect();
        finding_by_key(&diagnose_processes(&ids.map(|name| process_with_ring(name, &rows))), "unheard")
            .why
            .contains("Consul")
    };
    assert_eq!([suspects_store([300, 310, 320]), suspects_store([3, 8, 320])], [true, false]);
}

#[test]
fn process_that_returns_404_counts_as_running() {
    let with_status = |status| {
        [
            process_with_ring("loki-1", &HEALTHY_RING),
            process_with_ring("loki-2", &HEALTHY_RING),
            process_with_response("loki-3", "/ring", status, ""),
        ]
    };
    assert_diagnosis(&with_status("404 Not Found"), Verdict::CantTell, ("unasked", &[]), &["service"]);
    assert_diagnosis(
        &with_status("503 Service Unavailable"),
        Verdict::NoSpare,
        ("service", &["loki-3"]),
        &[],
    );
}
