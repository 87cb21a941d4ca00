//! Tests whole sets of inputs as a user pastes them: rings, pod lists, logs and configs together.

use std::fmt::Write as _;

use ringside_engine::base::time::WallTime;
use ringside_testing::snapshots::{assert_snapshot, assert_snapshots};
use serde_json::json;

use super::situations::{HEALTHY_RING, NOW, RingRow, finding_keys};
use super::snapshots::{file_name, fixtures_path, format_finding_details, sorted_entries};
use crate::case::ClusterInputs;
use crate::rings::{ClusterDiagnosis, Verdict, fetch_all_rings_step};

fn check(texts: &[&str]) -> ClusterDiagnosis {
    let mut inputs = ClusterInputs::default();
    for (index, text) in texts.iter().enumerate() {
        inputs.add_input(&format!("input-{index}"), text.as_bytes()).unwrap();
    }
    inputs.diagnose(WallTime::from_unix_secs(NOW)).situation
}

/// The files of a case in `tests/fixtures/whole-cases`, diagnosed together.
fn check_case(name: &str, is_used: impl Fn(&str) -> bool) -> ClusterDiagnosis {
    let mut inputs = ClusterInputs::default();
    for path in sorted_entries(&fixtures_path().join("whole-cases").join(name)) {
        if is_used(file_name(&path)) {
            inputs.add_input(file_name(&path), std::fs::File::open(&path).unwrap()).unwrap();
        }
    }
    inputs.diagnose(WallTime::from_unix_secs(NOW)).situation
}

fn ring(rows: &[RingRow]) -> String {
    let to_shard = |(index, (id, state, age)): (u32, &RingRow)| {
        let tokens: Vec<_> = (0..64).map(|token| token * 60_000_000 + index * 7_000_001).collect();
        let address = format!("10.0.0.{}:9095", id.rsplit('-').next().unwrap());
        json!({ "id": id, "state": state, "address": address, "timestamp": NOW - age, "registered_timestamp": 1, "tokens": tokens })
    };
    json!({ "shards": (0..).zip(rows).map(to_shard).collect::<Vec<_>>(), "now": NOW }).to_string()
}

/// The output of the loop over all pods, if these pods exist and all of them return `response`.
fn loop_output(pods: &[&str], response: &str) -> String {
    pods.iter().fold(String::new(), |mut text, pod| {
        let _ = writeln!(text, "==> pod/{pod} <==\n{response}");
        text
    })
}

fn healthy_loop_output() -> String {
    loop_output(&["loki-1", "loki-2", "loki-3"], &ring(&HEALTHY_RING))
}

/// Each row has a pod's name and its status.
fn pod_list(pods: &[(&str, &str)]) -> String {
    pods.iter().fold("NAME READY STATUS RESTARTS AGE\n".to_owned(), |mut text, (name, status)| {
        let _ = writeln!(text, "{name} {}/1 {status} 0 5d", u8::from(*status == "Running"));
        text
    })
}

/// Each row has the age of a line in seconds, and what follows its timestamp.
fn log(lines: &[(i64, &str)]) -> String {
    lines.iter().fold(String::new(), |mut text, (age, line)| {
        let _ = writeln!(text, "ts={} {line}", WallTime::from_unix_secs(NOW - age).to_rfc3339());
        text
    })
}

#[test]
fn diagnoses_of_whole_cases_match_their_snapshots() {
    let cases = sorted_entries(&fixtures_path().join("whole-cases")).into_iter().map(|folder| {
        let name = file_name(&folder).to_owned();
        let mut diagnoses = vec![("all inputs", check_case(&name, |_| true))];
        if folder.join("logs.txt.gz").exists() {
            diagnoses.push(("without the log", check_case(&name, |file| file != "logs.txt.gz")));
        }
        let mut text = String::new();
        for (title, diagnosis) in diagnoses {
            let _ = writeln!(text, "## {title}: {}", diagnosis.verdict.key());
            for finding in &diagnosis.findings {
                let (verdict, details) = (finding.verdict.key(), format_finding_details(finding));
                let _ = writeln!(text, "[{}] {verdict} {}\n  {details}", finding.key, finding.what);
            }
            let _ = writeln!(text, "{}\n", diagnosis.rests_on);
        }
        (name, text)
    });
    assert_snapshots("doctor/whole-cases", cases);
}

#[test]
fn each_case_has_its_verdict_and_its_findings() {
    for (name, verdict, keys) in [
        ("after-install", Verdict::Healthy, &["service"][..]),
        ("config-guess-and-mistake", Verdict::Act, &["config", "config"]),
        ("config-two-mistakes", Verdict::Act, &["config", "config"]),
        ("ingesters-before-3-3", Verdict::Healthy, &["service"]),
        ("kafka-and-ring", Verdict::NoSpare, &["unasked"]),
        ("kill-two-8s", Verdict::Act, &["service"]),
        ("paused-10s", Verdict::Act, &["hanging", "service"]),
        ("pending", Verdict::NoSpare, &["service", "absent"]),
        ("table-with-spaces", Verdict::Act, &["clock"]),
        ("table-with-tabs", Verdict::Act, &["clock"]),
    ] {
        let diagnosis = check_case(name, |_| true);
        assert!(
            diagnosis.verdict == verdict && finding_keys(&diagnosis).starts_with(keys),
            "{name}: {diagnosis:#?}"
        );
    }
}

#[test]
fn a_sure_mistake_in_a_configuration_comes_before_a_guess_about_the_version() {
    let diagnosis = check_case("config-guess-and-mistake", |_| true);
    assert!(diagnosis.headline.contains("instance_addr"), "{diagnosis:#?}");
    let with_removed_key = "# grafana/loki:3.4.2\nlimits_config:\n  enforce_metric_name: false\nmemberlist:\n  join_members: [dns+a:7946]\n";
    assert_eq!(check(&[with_removed_key]).verdict, Verdict::Act);
    assert_eq!(check(&[with_removed_key, &healthy_loop_output()]).verdict, Verdict::CantTell, "it runs");
}

#[test]
fn entries_of_pods_that_were_scaled_away_come_with_the_way_to_forget_them() {
    for name in ["scale-down-20s", "scale-down-85s"] {
        for files in [&["rings.txt"][..], &["rings.txt", "pods.txt", "describe.txt", "logs.txt.gz"]] {
            let diagnosis = check_case(name, |file| files.contains(&file));
            let (_, fix) = diagnosis.follow_up().unwrap_or_else(|| panic!("{name}: {diagnosis:#?}"));
            assert_eq!(diagnosis.verdict, Verdict::Act);
            let forgets = |id: &str| fix.contains(&format!("loki-0:3100/proxy/ring?forget={id}"));
            assert!(forgets("loki-3") && forgets("loki-4"), "{name}: {fix}");
            assert!(fix.contains("302"), "kubectl fails on the redirect: {fix}");
        }
    }
}

#[test]
fn a_split_is_not_waited_out_if_the_log_names_a_wrong_join_address() {
    let diagnosis = check_case("wrong-join-60s", |_| true);
    let findings: Vec<_> = diagnosis.findings.iter().map(|finding| (finding.key, finding.verdict)).collect();
    assert_eq!(findings, [("log", Verdict::Act), ("split", Verdict::Act)]);
}

#[test]
fn a_pod_that_joined_is_only_missing_if_the_rings_should_list_it_and_none_does() {
    let is_reported_missing = |ids_by_ring: &[&[&'static str]]| {
        let mut inputs = ClusterInputs::default();
        let log =
            std::fs::File::open(fixtures_path().join("whole-cases/wrong-join-60s/logs.txt.gz")).unwrap();
        inputs.add_input("logs.txt.gz", log).unwrap();
        for ids in ids_by_ring {
            let rows: Vec<_> = ids.iter().map(|id| (*id, "ACTIVE", 3)).collect();
            inputs.add_input(ids[0], ring(&rows).as_bytes()).unwrap();
        }
        let contradictions = inputs.diagnose(WallTime::from_unix_secs(NOW)).together;
        contradictions.iter().any(|finding| finding.rule == "LOG-JOINED")
    };
    assert!(is_reported_missing(&[&["loki-1"]]));
    assert!(!is_reported_missing(&[&["loki-0"], &["loki-1"]]));
    assert!(!is_reported_missing(&[&["loki-2"]]), "loki-2 couldn't join");
}

#[test]
fn a_lone_failed_fast_join_asks_for_the_ring_of_that_pod_only() {
    let diagnosis = check(&["failed to fast-join the memberlist cluster at startup"]);
    assert_eq!(diagnosis.verdict, Verdict::Wait);
    let step = &diagnosis.first;
    assert!(step.command.as_ref().is_some_and(|it| it.ends_with("pods/POD:3100/proxy/ring")), "{step:?}");
}

#[test]
fn a_refusal_that_both_the_request_and_the_log_show_is_told_once() {
    let refused = "dial tcp 10.0.0.2:9095: connect: connection refused";
    let line = format!(
        "level=error msg=\"unable to get stream rates from ingester\" ingester=10.0.0.2:9095 err=\"{refused}\""
    );
    let ring = ring(&[("loki-1", "ACTIVE", 3), ("loki-2", "ACTIVE", 14), ("loki-3", "ACTIVE", 3)]);
    let error = "Error from server (ServiceUnavailable): error trying to reach service: connection refused";
    let rings = loop_output(&["loki-1", "loki-3"], &ring) + &loop_output(&["loki-2"], error);
    let reason = |texts: &[&str]| {
        check(texts).findings.into_iter().find(|finding| finding.key == "service").unwrap().why
    };
    let with_log = reason(&[&rings, &log(&[(10, &line), (5, &line), (0, &line)])]);
    assert_snapshot("doctor/wording", "refusal in a request and a log", &with_log);
}

#[test]
fn only_a_silent_entry_beyond_the_last_pod_of_a_complete_list_was_scaled_away() {
    let is_scaled_away = |last_row: RingRow, pods: &[(&str, &str)]| {
        let ring = ring(&[("loki-0", "ACTIVE", 3), ("loki-1", "ACTIVE", 3), last_row]);
        check(&[&ring, &pod_list(pods)]).findings.iter().any(|finding| finding.fix.contains("forget="))
    };
    let (silent, alive) = (("loki-2", "UNHEALTHY", 90), ("loki-2", "ACTIVE", 3));
    let [first, second] = [("loki-0", "Running"), ("loki-1", "Running")];
    assert!(is_scaled_away(silent, &[first, second]));
    assert!(!is_scaled_away(alive, &[first, second]));
    assert!(!is_scaled_away(silent, &[first]), "the user picked this pod");
    assert!(!is_scaled_away(silent, &[first, second, ("loki-2", "Pending")]));
    assert!(!is_scaled_away(silent, &[first, ("loki-1", "Pending")]), "loki-2 may wait for its turn");
    assert!(!is_scaled_away(silent, &[second, ("loki-read-0", "Running")]), "the list has a gap");
}

#[test]
fn a_pod_outside_the_ring_that_is_down_is_reported_beside_a_healthy_ring() {
    let verdict_with = |pods: &[(&str, &str)]| {
        let pods = [&[("loki-1", "Running")], pods].concat();
        let diagnosis = check(&[&healthy_loop_output(), &pod_list(&pods)]);
        assert_eq!(diagnosis.findings[0].about, [pods[1].0], "{diagnosis:#?}");
        diagnosis.verdict
    };
    let querier = ("loki-querier-7d9c-x2kbc", "CrashLoopBackOff");
    assert_eq!(verdict_with(&[querier]), Verdict::Act);
    assert_eq!(verdict_with(&[querier, ("loki-querier-7d9c-b4kzq", "Running")]), Verdict::CantTell);
    assert_eq!(verdict_with(&[("loki-gateway-7d9c-x2kbc", "Error")]), Verdict::Act);
    assert_eq!(verdict_with(&[("loki-chunks-cache-0", "Pending")]), Verdict::Harmless);
}

#[test]
fn the_first_step_never_asks_for_what_was_pasted() {
    let one_ingester_elsewhere = loop_output(&["loki-1", "loki-3"], &ring(&HEALTHY_RING));
    assert_ne!(check(&[&one_ingester_elsewhere]).first.what, fetch_all_rings_step().what);

    let refused = "Error from server (ServiceUnavailable): error trying to reach service: connection refused";
    let (refusing, running) =
        (loop_output(&["loki-0", "loki-1"], refused), [("loki-0", "Running"), ("loki-1", "Running")]);
    assert_ne!(check(&[&refusing, &pod_list(&running)]).first.what, check(&[&refusing]).first.what);

    let no_ring = "Error from server (NotFound): the server could not find the requested resource";
    assert_eq!(finding_keys(&check(&[&loop_output(&["loki-ingester-0"], no_ring)])), ["no-ring-page"]);
}

#[test]
fn the_port_is_suspected_if_a_pod_serves_its_ring_and_refuses_requests() {
    let refused = "level=error msg=\"unable to get stream rates from ingester\" ingester=10.0.0.2:9095 err=\"rpc error: code = \
                   Unavailable desc = connection error: desc = transport: Error while dialing: dial tcp 10.0.0.2:9095: connect: \
                   connection refused\"";
    // The failures begin before the rings were fetched, at that moment, or later.
    for age in [20, 0, -20] {
        let lines = log(&[(age, refused), (age - 10, refused), (age - 20, refused)]);
        let diagnosis = check(&[&healthy_loop_output(), &lines]);
        let tries_port = |command: &String| command.contains("10.0.0.2") && command.contains("9095");
        assert!(diagnosis.first.command.iter().any(tries_port), "{age}: {diagnosis:#?}");
        assert_eq!(finding_keys(&diagnosis).contains(&"unreached"), age >= 0, "{age}: {diagnosis:#?}");
    }
}

#[test]
fn failed_pushes_are_current_past_or_open_depending_on_how_the_log_goes_on() {
    let failed = "level=warn msg=\"POST /loki/api/v1/push (500) 1ms Response: at least 2 live replicas required, could only find 1\"";
    let routine = "level=info msg=\"flushing stream\"";
    let verdict_on_requests = |lines: &[(i64, &str)]| {
        let findings = check(&[&healthy_loop_output(), &log(lines)]).findings;
        findings.iter().find(|finding| finding.key == "service").map(|finding| finding.verdict)
    };
    assert_eq!(verdict_on_requests(&[(5, failed), (1, routine)]), Some(Verdict::Act));
    assert_eq!(verdict_on_requests(&[(40, failed), (1, routine)]), Some(Verdict::Healthy));
    // The newer rings end an error about their ingesters, but no other.
    assert_eq!(verdict_on_requests(&[(40, failed)]), Some(Verdict::Healthy));
    let timed_out = "level=warn msg=\"POST /loki/api/v1/push (500) 5s Response: context deadline exceeded\"";
    assert_eq!(verdict_on_requests(&[(40, timed_out)]), Some(Verdict::CantTell));
}

#[test]
fn with_kafka_the_configuration_decides_which_ring_matters() {
    let verdict_with = |dead_count: usize,
                        do_pushes_use_ring: bool,
                        do_queries_use_partitions: bool,
                        owners: &[&str]| {
        let mut rows = HEALTHY_RING;
        rows[3 - dead_count..].iter_mut().for_each(|row| *row = (row.0, "UNHEALTHY", 90));
        let partition =
            json!({ "id": 0, "state": 2, "state_timestamp": "2026-01-01T00:00:00Z", "owner_ids": owners });
        let config = format!(
            "distributor:\n  kafka_writes_enabled: true\n  ingester_writes_enabled: {do_pushes_use_ring}\n\
             querier:\n  query_partition_ingesters: {do_queries_use_partitions}\nmemberlist:\n  join_members: [dns+a:7946]\n"
        );
        let rings = loop_output(&["loki-1", "loki-2"][..3 - dead_count], &ring(&rows));
        let diagnosis = check(&[&rings, &json!({ "partitions": [partition] }).to_string(), &config]);
        diagnosis.findings.iter().find(|finding| finding.key == "service").unwrap().verdict
    };
    assert_eq!(verdict_with(1, true, false, &["loki-3"]), Verdict::NoSpare);
    assert_eq!(verdict_with(1, false, true, &["loki-3"]), Verdict::Act);
    assert_eq!(verdict_with(2, false, true, &["loki-1"]), Verdict::NoSpare);
    assert_eq!(verdict_with(2, true, true, &["loki-1"]), Verdict::Act);
}

#[test]
fn a_table_without_tokens_gives_no_shares() {
    let mut table =
        "Current time: 2026-12-01 16:03:20 +0000 UTC\nInstance ID\tState\tAddress\tLast Heartbeat\tTokens\n"
            .to_owned();
    for index in 0..5 {
        let (state, heartbeat) =
            if index < 3 { ("ACTIVE", "5s ago (16:03:15)") } else { ("UNHEALTHY", "1m20s ago (16:02:00)") };
        let _ = writeln!(table, "loki-{index}\t{state}\t10.0.0.{index}:9095\t{heartbeat}\t128");
    }
    let diagnosis = check(&[&table]);
    assert_eq!((diagnosis.verdict, finding_keys(&diagnosis)), (Verdict::Act, vec!["service"]));
    assert!(!diagnosis.headline.contains('%'), "{}", diagnosis.headline);
}

#[test]
fn the_schedulers_reason_is_not_asked_for_if_it_was_pasted() {
    let list = pod_list(&[("loki-0", "Running"), ("loki-1", "Pending")]);
    assert!(check(&[&list]).findings[0].first.command.is_some());
    for reason in ["2 node(s) didn't match pod anti-affinity rules", "3 Insufficient memory"] {
        let diagnosis = check(&[&format!("{list}\n0/3 nodes are available: {reason}.\n")]);
        assert_eq!(diagnosis.findings[0].first.command, None, "{reason}");
    }
}

#[test]
fn one_uneventful_log_leads_to_readiness_and_not_to_all_rings() {
    for line in [r#"level=info msg="Loki started""#, r#"level=info msg="uploading tables""#] {
        let diagnosis = check(&[&log(&[(5, line)])]);
        let command = diagnosis.findings[0].first.command.as_deref();
        assert!(command.is_some_and(|command| command.contains("/ready")), "{diagnosis:?}");
    }
}

#[test]
fn waiting_is_not_advised_for_errors_that_do_not_pass() {
    let dial = |error: &str| {
        format!(
            r#"level=error msg="call failed" err="rpc error: code = Unavailable desc = connection error: dial tcp {error}""#
        )
    };
    for (line, verdict) in [
        (dial("10.0.0.7:9095: connect: connection refused"), Verdict::Wait),
        (dial("127.0.0.1:9095: connect: connection refused"), Verdict::CantTell),
        (r#"level=error msg="call failed" err="empty ring""#.to_owned(), Verdict::Wait),
        (
            r#"level=error msg="call failed" err="empty ring" path=/api/v1/patterns"#.to_owned(),
            Verdict::CantTell,
        ),
        (
            r#"level=error msg="transfer failed" err="no pending ingesters found""#.to_owned(),
            Verdict::CantTell,
        ),
    ] {
        assert_eq!(check(&[&log(&[(5, &line)])]).verdict, verdict, "{line}");
    }
}

#[test]
fn a_line_that_lost_its_backslashes_gets_the_same_answer() {
    let line = r#"level=warn msg="POST /loki/api/v1/push (500) 1ms Response: \"empty ring\" ws: false""#;
    let headline = |line: &str| check(&[&log(&[(5, line)])]).headline;
    assert_eq!(headline(&line.replace('\\', "")), headline(line));
}

#[test]
fn a_key_that_later_versions_refuse_is_not_urgent_if_the_log_shows_that_loki_started() {
    let config = "# grafana/loki:3.4.2\nstorage_config:\n  boltdb_shipper:\n    shared_store: s3\n";
    assert_eq!(check(&[config]).verdict, Verdict::Act);
    assert_ne!(check(&[config, &log(&[(5, r#"level=info msg="Loki started""#)])]).verdict, Verdict::Act);
}
