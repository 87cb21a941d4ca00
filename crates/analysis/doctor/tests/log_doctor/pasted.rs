//! Short logs as people paste them. Each test has one input from `fixtures/doctor/pasted`, and others of its
//! kind.

use std::fs;

use ringside_doctor::case::ClusterInputs;
use ringside_doctor::logs::report::markdown::render_markdown;
use ringside_doctor::logs::{LogReport, LoggedFailure};
use ringside_engine::base::time::WallTime;
use ringside_finding::{NextStep, Urgency};

use crate::{analyze_in_chunks, analyze_log, assert_report, assert_wording, fixture_path, summary_text};

pub(crate) fn pasted(name: &str) -> String {
    fs::read_to_string(fixture_path("pasted").join(name)).unwrap()
}

fn analyze_pasted(name: &str) -> LogReport {
    analyze_log(&pasted(name))
}

/// The log of three pods of single-binary Loki on Kubernetes.
fn analyze_recorded(name: &str) -> LogReport {
    let bytes = fs::read(fixture_path(&format!("monolithic-logs/{name}.txt.gz"))).unwrap();
    analyze_in_chunks(&[("log", &bytes)], usize::MAX).0
}

/// Joins lines, each at its number of seconds after 10:00:00.
fn timed(lines: &[(u32, &str)]) -> String {
    let stamp =
        |seconds: u32| format!("{}:{:02}:{:02}", 10 + seconds / 3600, seconds / 60 % 60, seconds % 60);
    lines.iter().map(|(seconds, line)| format!("ts=2026-03-04T{}Z {line}\n", stamp(*seconds))).collect()
}

fn first_step_of_check(log: &str) -> NextStep {
    let mut inputs = ClusterInputs::default();
    inputs.add_input("log", log.as_bytes()).unwrap();
    inputs.diagnose(WallTime::from_unix_secs(0)).situation.first
}

#[track_caller]
fn assert_lacks(report: &LogReport, words: &str) {
    assert!(!summary_text(report).contains(words), "{words:?} is in {:?}", summary_text(report));
}

#[test]
fn only_several_events_over_time_keep_happening() {
    assert_report(&analyze_pasted("one-dns-timeout.log"), Urgency::Wait, "A60", &[]);
    let timeout = r#"level=warn msg="failed to resolve g: lookup g on 10.0.0.10:53: read udp 10.0.0.1:1->10.0.0.10:53: i/o timeout""#;
    let verdict = |seconds: &[u32]| {
        analyze_log(&timed(&seconds.iter().map(|second| (*second, timeout)).collect::<Vec<_>>())).verdict
    };
    assert_eq!(verdict(&[0, 0, 30, 30]), Urgency::Wait, "two events, each logged twice");
    assert_eq!(verdict(&[0, 1, 2, 3]), Urgency::Wait, "a burst");
    assert_eq!(verdict(&[0, 20, 40]), Urgency::Act);
    assert_wording(
        "repeated-dns-timeout",
        &analyze_log(&timed(&[(0, timeout), (20, timeout), (40, timeout)])),
    );
}

const EMPTY_RING: &str = r#"level=error msg="error getting addresses from ring" err="empty ring""#;
const JOINED: &str = r#"level=info msg="joining memberlist cluster succeeded" reached_nodes=3"#;
const FAILED_PUSH: &str = r#"level=warn msg="POST /loki/api/v1/push (500) 1ms Response: at least 2 live replicas required, could only find 1""#;

#[test]
fn a_later_success_ends_an_error_by_time_or_by_order() {
    let report = analyze_pasted("rejoined-but-empty-ring.log");
    assert_eq!((report.verdict, report.totals.matched), (Urgency::Look, 4), "{}", report.headline);
    for error in [EMPTY_RING, FAILED_PUSH] {
        for log in [format!("{error}\n{JOINED}"), timed(&[(0, error), (5, JOINED)])] {
            let report = analyze_log(&log);
            assert_eq!((report.verdict, &report.failing[..]), (Urgency::Look, &[][..]), "{log}");
        }
        for log in [format!("{JOINED}\n{error}"), timed(&[(0, error), (5, JOINED), (9, error)])] {
            assert!(matches!(analyze_log(&log).verdict, Urgency::Wait | Urgency::Act), "{log}");
        }
    }
}

#[test]
fn what_is_over_is_told_in_the_past_tense() {
    let report = analyze_log(&timed(&[(0, FAILED_PUSH), (200, "level=info msg=later")]));
    assert_wording("past-push-failure", &report);
    let report = analyze_recorded("after_install");
    assert_report(&report, Urgency::Look, "few", &["05:50:29"]);
    assert!(
        report.failing.iter().all(|failure| failure.what != LoggedFailure::Pushes),
        "{:?}",
        report.failing
    );
}

const OWN_ENTRY_STALE: &str = r#"level=error msg="error getting addresses from ring" err="at least 1 healthy replica required, could only find 0 - unhealthy instances: 127.0.0.1:9095""#;

#[test]
fn a_process_that_finds_its_own_heartbeat_stale_stood_still() {
    assert_report(
        &analyze_pasted("own-heartbeat-after-sleep.log"),
        Urgency::Look,
        "stalled",
        &["loki-1", "12:47:02"],
    );
    assert_report(&analyze_pasted("stalled-process.log"), Urgency::Act, "stalled", &[]);
    assert_report(&analyze_log(OWN_ENTRY_STALE), Urgency::Look, "stalled", &[]);
    let twice = analyze_log(&timed(&[(0, OWN_ENTRY_STALE), (7_200, OWN_ENTRY_STALE)]));
    assert_report(&twice, Urgency::Look, "stalled", &["10:00:00", "12:00:00"]);
    let push =
        OWN_ENTRY_STALE.replace("error getting addresses from ring", "POST /loki/api/v1/push (500) 1ms");
    assert_report(
        &analyze_log(&timed(&[(0, &push.replace("1 healthy replica", "1 live replicas"))])),
        Urgency::Look,
        "stalled",
        &[],
    );
    let own_id = r#"level=warn msg="autoforget has seen our ID a as unhealthy in the ring""#;
    assert_report(&analyze_log(own_id), Urgency::Look, "stalled", &[]);
    let forgets_itself = r#"[pod/loki-0/loki] level=warn msg="auto-forgetting instance from the ring because it is unhealthy for a long time" instance=loki-0"#;
    assert_report(&analyze_log(forgets_itself), Urgency::Look, "stalled", &["loki-0"]);
    assert_eq!(first_step_of_check(&pasted("stalled-process.log")).command, None);
}

#[test]
fn a_process_that_forgets_itself_at_every_heartbeat_has_a_short_timeout() {
    let line = r#"level=warn msg="auto-forgetting instance from the ring because it is unhealthy for a long time" instance=loki-0"#;
    let every = |period: u32| {
        let log = timed(&[0, 1, 2, 3, 4].map(|count| (count * period, line)));
        analyze_log(&log.replace("ts=", "[pod/loki-0/loki] ts="))
    };
    assert_report(&every(15), Urgency::Act, "time-out", &["loki-0", "heartbeat_timeout"]);
    assert_eq!(every(120).incidents[0].id, "stalled");
}

#[test]
fn a_timeout_on_loopback_points_to_the_host_and_not_to_the_network() {
    let health_check = pasted("stalled-process.log").lines().next().unwrap().to_owned();
    assert_report(&analyze_log(&health_check), Urgency::Look, "G19", &[]);
    assert_wording("timeout-on-loopback", &analyze_log(&health_check));
}

#[test]
fn the_stale_entry_of_another_process_or_run_is_no_stall() {
    for log in [
        OWN_ENTRY_STALE.replace("127.0.0.1", "10.0.0.7"),
        OWN_ENTRY_STALE.replace(":9095", ":9095,127.0.0.1:9096"),
        timed(&[(0, r#"level=info msg="Starting Loki""#), (3, OWN_ENTRY_STALE)]),
        timed(&[(0, JOINED), (900, OWN_ENTRY_STALE)]),
    ] {
        assert!(analyze_log(&log).incidents.iter().all(|incident| incident.id != "stalled"), "{log}");
    }
}

#[test]
fn a_store_that_refuses_is_not_called_silent() {
    let etcd = pasted("etcd-client-tls.log");
    assert_report(&analyze_log(&etcd), Urgency::Act, "store", &["TLS", "kv1.example.org:2379", "x509"]);
    let consul = |error: &str| {
        analyze_log(&format!(r#"level=error msg="error getting path" key=collectors/ring err="{error}""#))
    };
    let expired =
        consul(r#"Get \"https://consul:8501/v1/kv/collectors/ring\": x509: certificate has expired"#);
    assert_report(&expired, Urgency::Act, "store", &["TLS", "consul:8501"]);
    let denied = consul("Unexpected response code: 403 (ACL not found)");
    assert_report(&denied, Urgency::Act, "store", &[]);
    assert_wording("store-denies-access", &denied);
}

#[test]
fn a_step_that_the_ingester_ring_cannot_replace_is_kept() {
    let no_compactor = r#"level=error msg="error asking ring for who should run the compactor, will check again" err="empty ring""#;
    for log in [&pasted("own-step-replaced.log"), no_compactor, EMPTY_RING] {
        assert_eq!(first_step_of_check(log).what, analyze_log(log).incidents[0].check);
    }
}

#[test]
fn texts_follow_the_error_the_address_and_the_port_of_the_line() {
    let cancelled = pasted("canceled-called-unreachable.log");
    assert_report(&analyze_log(&cancelled), Urgency::NothingFound, "F17", &["10.8.1.5:24510"]);
    assert_wording("cancelled-request", &analyze_log(&cancelled));
    let timed_out = analyze_log(&cancelled.replace("Canceled desc = context canceled", "DeadlineExceeded"));
    assert_report(&timed_out, Urgency::Wait, "F17", &["24510"]);
    assert_lacks(&timed_out, "9095");
    let only_in_error = analyze_pasted("address-only-in-error.log");
    assert!(only_in_error.incidents[0].check.contains("10.0.0.44:9095"), "{}", summary_text(&only_in_error));
    let no_tls =
        cancelled.replace("context canceled", "tls: first record does not look like a TLS handshake");
    assert_report(&analyze_log(&no_tls), Urgency::Act, "F17", &["TLS", "10.8.1.5:24510"]);
    let health_check = r#"level=warn msg="removing ingester failing healthcheck" addr=10.8.1.5:9096 reason="read: connection reset by peer""#;
    assert_wording("reset-request", &analyze_pasted("reset-called-unreachable.log"));
    assert_wording("reset-health-check", &analyze_log(health_check));
}

#[test]
fn the_line_that_says_most_is_quoted() {
    for name in ["headline-quotes-a-tally.log", "kubernetes-step-in-compose.log"] {
        assert_report(&analyze_pasted(name), Urgency::Act, "H43", &["92.10%", "90.00%"]);
    }
    let flush = "12 failed to flush\nlevel=error msg=\"failed to flush\"\nlevel=error msg=\"failed to flush\" err=\"bucket is gone\"";
    assert_report(&analyze_log(flush), Urgency::Act, "H60", &["bucket is gone"]);
}

#[test]
fn a_step_is_for_the_platform_and_the_namespace_of_the_log() {
    let step = first_step_of_check(&pasted("kubernetes-step-in-compose.log"));
    assert!(step.what.contains("docker run") && !step.what.contains("kube"), "{step:?}");
    let step = first_step_of_check(&pasted("namespace-in-prompt.log"));
    assert!(step.command.is_some_and(|command| command.contains("tools")));
}

#[test]
fn shortened_and_wrapped_messages_are_known() {
    assert_report(&analyze_pasted("shortened-fast-join.log"), Urgency::Wait, "A01", &["/ring"]);
    assert_report(&analyze_pasted("wrapped-message-unknown.log"), Urgency::NothingFound, "F07", &[]);
}

#[test]
fn a_join_address_that_does_not_resolve_is_named() {
    let names =
        ["loki-2", "loki-memberlist.logging.svc.cluster.local", "loki-memberlist.loki.svc.cluster.local"];
    assert_report(&analyze_recorded("wrong_join_60s"), Urgency::Act, "join", &names);
    let lookup =
        r#"level=warn msg="failed to resolve gossip.typo: lookup gossip.typo on 10.0.0.10:53: no such host""#;
    assert_report(
        &analyze_log(&timed(&[(0, lookup), (5, FAILED_PUSH)])),
        Urgency::Act,
        "join",
        &["gossip.typo"],
    );
    let gave_up = r#"level=error msg="joining memberlist cluster failed""#;
    assert_report(
        &analyze_log(&timed(&[(0, lookup), (200, gave_up)])),
        Urgency::Act,
        "A11",
        &["gossip.typo"],
    );
    assert_eq!(
        analyze_log(&timed(&[(0, lookup), (1, lookup)])).verdict,
        Urgency::Wait,
        "it may be the first pod"
    );
}

#[test]
fn entries_that_a_scale_down_left_behind_are_named() {
    for name in ["scale_down_20s", "scale_down_85s"] {
        assert_report(&analyze_recorded(name), Urgency::Act, "lost", &["10.244.1.105", "10.244.1.106"]);
    }
}

#[test]
fn an_unknown_line_is_quoted_and_not_diagnosed() {
    for level in ["warn", "error"] {
        let report = analyze_log(&format!("level={level} caller=a.go:1 msg=\"the kettle is empty\""));
        assert!(
            report.incidents.is_empty() && report.headline.contains("“the kettle is empty”"),
            "{}",
            report.headline
        );
    }
}

#[test]
fn text_that_is_not_understood_is_not_said_to_have_no_warnings() {
    let understood = analyze_log("level=info caller=a.go:1 msg=fine");
    for text in [
        "<row><sev>WARN</sev><text>trouble</text></row>",
        "W0304 10:00:00 trouble",
        "{\"sev\":4,\"body\":\"trouble\"}",
        "",
    ] {
        let report = analyze_log(text);
        assert!(report.headline != understood.headline && report.why != understood.why, "{text}");
    }
}

#[test]
fn secrets_in_quoted_lines_are_masked() {
    let line = pasted("secret.log");
    for secret in
        ["s3://AKIAFAKE:FAKE-SECRET@", "password=FAKE-SECRET ", "Bearer FAKE-SECRET-123 ", "key:FAKE-SECRET@"]
    {
        for message in ["failed to flush", "error running loki", "something unknown"] {
            let line = line.replace("s3://AKIAFAKE:FAKE-SECRET@", secret).replace("failed to flush", message);
            let report = analyze_log(&line);
            let output = render_markdown(&report) + &serde_json::to_string(&report).unwrap();
            assert!(output.contains("s3.example") && !output.contains("FAKE-SECRET"), "{output}");
        }
    }
}

#[test]
fn secrets_in_any_notation_are_masked_also_at_the_end_of_a_long_line() {
    let notations = "{User:loki Password:FAKE-1} map[X-Consul-Token:[FAKE-2]] -s3.secret-access-key FAKE-3";
    for filler in [String::new(), "and so on ".repeat(50)] {
        for message in ["failed to flush", "error running loki", "something unknown"] {
            let line = format!("level=error msg=\"{message}\" err=\"{notations} {filler}password: FAKE-4\"");
            let report = analyze_log(&line);
            let output = render_markdown(&report) + &serde_json::to_string(&report).unwrap();
            assert!(output.contains("User:loki") && !output.contains("FAKE"), "{output}");
        }
    }
}

#[test]
fn a_ring_setting_in_the_wrong_section_is_told_where_it_belongs() {
    for (key, go_type, path) in [
        ("num_tokens", "ring.Config", "ingester.lifecycler.num_tokens"),
        ("kvstore", "ring.LifecyclerConfig", "ingester.lifecycler.ring.kvstore"),
        ("replication_factor", "distributor.RingConfig", "common.replication_factor"),
    ] {
        let log = format!(
            "failed parsing config: a.yaml: yaml: unmarshal errors:\n  line 7: field {key} not found in type {go_type}\n"
        );
        assert!(first_step_of_check(&log).what.contains(path), "{key}: {:?}", first_step_of_check(&log));
    }
}

#[test]
fn an_exit_for_a_malformed_advertise_address_names_the_setting() {
    let log = r#"level=error msg="module failed" module=memberlist-kv error="failed to create memberlist: Failed to get final advertise address: failed to parse advertise address \"loki-0\"""#;
    assert!(first_step_of_check(log).what.contains("memberlist.advertise_addr"));
}

#[test]
fn asking_for_the_rings_keeps_the_fix_that_follows() {
    let mut inputs = ClusterInputs::default();
    let log = r#"level=error msg="query failed" err="too many failed ingesters""#;
    inputs.add_input("log", log.as_bytes()).unwrap();
    let diagnosis = inputs.diagnose(WallTime::from_unix_secs(0)).situation;
    assert!(diagnosis.first.command.is_some() && diagnosis.follow_up().is_some(), "{diagnosis:?}");
}

#[test]
fn a_response_of_ready_alone_is_explained() {
    let step = first_step_of_check("Pattern Ingester not ready: waiting for 1m0s after being ready\n");
    assert!(step.what.contains("/ready"), "{step:?}");
}
