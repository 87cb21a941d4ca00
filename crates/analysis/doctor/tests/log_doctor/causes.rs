//! Tests with short logs, such as users paste. The doctor must find the cause, and must give a different
//! diagnosis for a similar log with another cause.

use ringside_doctor::logs::LogReport;
use ringside_finding::Urgency;

use crate::{analyze_log, assert_report, assert_wording, summary_text as text};

fn ts_field(seconds: u32) -> String {
    format!("ts=2026-11-22T{:02}:{:02}:{:02}Z", 10 + seconds / 3600, seconds / 60 % 60, seconds % 60)
}

fn failed_push_line(seconds: u32, response: &str) -> String {
    format!(
        "level=warn {} msg=\"POST /loki/api/v1/push (500) 1ms Response: {response}\\n\"",
        ts_field(seconds)
    )
}

fn analyze_lines(lines: &[String]) -> LogReport {
    analyze_log(&lines.join("\n"))
}

#[test]
fn listed_unhealthy_instances_are_named_and_a_missing_list_is_inconclusive() {
    let zone_error =
        "at least 2 live replicas required across different availability zones, could only find 1";
    let report_with_list = analyze_lines(&[failed_push_line(
        0,
        &format!("{zone_error} - unhealthy instances: 10.0.0.2:9095,10.0.0.3:9095"),
    )]);
    assert_report(&report_with_list, Urgency::Act, "lost", &["10.0.0.2", "10.0.0.3", "10:00:00"]);
    let report_without_list = analyze_lines(&[failed_push_line(0, zone_error)]);
    assert_report(&report_without_list, Urgency::Act, "few", &[]);
    assert_wording("too-few-zones", &report_without_list);
    let replica_error = "at least 2 live replicas required, could only find 1";
    let report = analyze_lines(&[failed_push_line(0, replica_error)]);
    assert_report(&report, Urgency::Act, "few", &["join_members"]);
    let start_line_with_version =
        format!("level=info {} msg=\"Starting Loki\" version=\"(version=3.5.1, branch=x)\"", ts_field(0));
    assert_ne!(
        analyze_lines(&[start_line_with_version, failed_push_line(90, replica_error)]).why,
        report.why,
        "newer versions list the unhealthy ones"
    );
    // Quoted lines often lack the addresses.
    let truncated = analyze_lines(&[failed_push_line(0, &format!("{zone_error} - unhealthy instances"))]);
    assert_ne!(truncated.fix(), report_without_list.fix());
    let truncated_after_colon =
        analyze_lines(&[failed_push_line(0, &format!("{zone_error} - unhealthy instances:"))]);
    assert_eq!((truncated_after_colon.verdict, &truncated_after_colon.why), (Urgency::Act, &truncated.why));
}

#[test]
fn the_logs_of_several_pods_give_one_cause() {
    let mut lines = Vec::new();
    for pod in 1..=3 {
        lines.push(format!("loki-{pod} loki level=info {} msg=\"Starting Loki\"", ts_field(0)));
        lines.push(format!("loki-{pod} loki level=info {} msg=\"Loki started\"", ts_field(5)));
    }
    lines.push(format!("loki-2 loki level=info {} msg=\"uploading tables\"", ts_field(3458)));
    lines.push(format!("loki-1 loki {} level=info msg=\"Marking loki-2-aabbccdd as failed, suspect timeout reached (1 peer confirmations)\"", ts_field(3480)));
    lines.push(format!("loki-3 loki level=info {} msg=\"=== received SIGINT/SIGTERM ===\"", ts_field(3482)));
    lines.push(format!("loki-3 loki level=info {} msg=\"Loki stopped\" running_time=58m", ts_field(3484)));
    let connection_error = "rpc error: code = Unavailable desc = connection error: desc = \\\"transport: Error while dialing: dial tcp 10.0.0.3:9095: connect: connection refused\\\"";
    lines.extend(
        (3483..3518)
            .step_by(3)
            .map(|second| format!("loki-1 loki {}", failed_push_line(second, connection_error))),
    );
    let replica_error = "at least 2 live replicas required, could only find 1 - unhealthy instances: 10.0.0.2:9095,10.0.0.3:9095";
    lines.extend(
        (3518..3540)
            .step_by(3)
            .map(|second| format!("loki-1 loki {}", failed_push_line(second, replica_error))),
    );
    let facts = ["loki-2", "10:57:38", "loki-3", "10:58:02", "LEAVING", "10:58:03"];
    assert_report(&analyze_lines(&lines), Urgency::Act, "lost", &facts);
}

#[test]
fn push_failures_during_a_scale_up_are_reported_as_resolved() {
    let failed_push = failed_push_line(40, "at least 2 live replicas required, could only find 1");
    let join_line = |pod: u32, reached_nodes: u32| {
        let start_secs = pod * 60;
        format!(
            "loki-{pod} loki level=info {} msg=\"joining memberlist cluster succeeded\" reached_nodes={reached_nodes}",
            ts_field(start_secs + 1)
        )
    };
    let mut lines = vec![join_line(0, 1), format!("loki-0 loki {failed_push}")];
    assert_eq!(analyze_lines(&lines).verdict, Urgency::Act, "no other has joined yet");
    lines.extend([join_line(1, 2), join_line(2, 3)]);
    lines.push(format!("loki-0 loki level=info {} msg=\"uploading tables\"", ts_field(400)));
    assert_report(&analyze_lines(&lines), Urgency::Look, "few", &["loki-0", "10:00:40"]);
}

#[test]
fn repeated_deaths_of_one_pod_are_a_crash_loop_and_those_of_different_pods_are_not() {
    let marked_dead_line = |second: u32, name: &str| {
        format!(
            "{} level=info msg=\"Marking {name} as failed, suspect timeout reached (2 peer confirmations)\"",
            ts_field(second)
        )
    };
    let same_pod = analyze_lines(&[
        marked_dead_line(0, "write-hz7pj-1a2b3c4d"),
        marked_dead_line(300, "write-hz7pj-9f3c11aa"),
        marked_dead_line(600, "write-hz7pj-77ab01cd"),
    ]);
    assert_report(&same_pod, Urgency::Act, "lost", &["write-hz7pj"]);
    assert_wording("crash-loop", &same_pod);
    let different_pods =
        analyze_lines(&[marked_dead_line(0, "write-0-1a2b3c4d"), marked_dead_line(300, "write-1-9f3c11aa")]);
    assert_report(&different_pods, Urgency::Act, "lost", &["write-0", "write-1"]);
}

#[test]
fn cascading_module_failures_report_the_innermost_reason() {
    let consul_error = "invalid service state: Failed, expected: Running, failure: unable to initialise ring state: Get \\\"http://localhost:8500/v1/kv/collectors/ring?stale=\\\": dial tcp 127.0.0.1:8500: connect: connection refused";
    let module_failed_line = |module: &str, error: &str| {
        format!("level=error {} msg=\"module failed\" module={module} error=\"{error}\"", ts_field(0))
    };
    let report = analyze_lines(&[
        module_failed_line("ring", consul_error),
        module_failed_line(
            "store",
            "failed to start store, because it depends on module ring, which has failed: context canceled",
        ),
    ]);
    assert_report(&report, Urgency::Act, "store", &["Consul", "localhost:8500"]);
    assert_eq!(report.incidents.iter().filter(|incident| incident.verdict == Urgency::Act).count(), 1);
    let mkdir_error_line = format!(
        "level=error {} msg=\"error running loki\" err=\"mkdir : no such file or directory\\nerror initialising module: compactor\"",
        ts_field(0)
    );
    assert_report(
        &analyze_lines(&[mkdir_error_line]),
        Urgency::Act,
        "exit",
        &["(compactor)", "common.path_prefix"],
    );
    assert_report(
        &analyze_lines(&[module_failed_line("store", "context canceled")]),
        Urgency::Act,
        "exit",
        &[],
    );
}

#[test]
fn clock_skew_is_reported_as_the_cause() {
    let start_line = format!("level=info {} msg=\"Starting Loki\"", ts_field(0));
    let auto_forget_line = |pod: &str, second: u32| {
        format!(
            "level=warn {} msg=\"auto-forgetting instance from the ring because it is unhealthy for a long time\" instance={pod} forget_period=10m0s",
            ts_field(second)
        )
    };
    let clock_ahead_report =
        analyze_lines(&[start_line.clone(), auto_forget_line("loki-1", 15), auto_forget_line("loki-2", 15)]);
    assert_report(&clock_ahead_report, Urgency::Act, "clock", &["Loki", "loki-1", "loki-2", "NTP"]);
    // One dead entry, or several long after the start, don't indicate a wrong clock.
    assert_ne!(analyze_lines(&[start_line.clone(), auto_forget_line("loki-1", 15)]).verdict, Urgency::Act);
    assert_ne!(
        analyze_lines(&[start_line, auto_forget_line("loki-1", 3000), auto_forget_line("loki-2", 3000)])
            .verdict,
        Urgency::Act
    );
    let clock_behind_line = format!(
        "level=error {} msg=\"lifecycler loop() exited with error\" err=\"failed to join the ring ingester: failed to CAS-update key collectors/ring: no change detected\"",
        ts_field(0)
    );
    assert_report(&analyze_lines(&[clock_behind_line]), Urgency::Act, "clock", &["NTP"]);
}

#[test]
fn the_verdict_depends_on_the_duration_and_on_the_ring() {
    let started_line = format!("level=info {} msg=\"Loki started\"", ts_field(0));
    let empty_ring_line = |second: u32| {
        format!("level=error {} msg=\"error getting ingester clients\" err=\"empty ring\"", ts_field(second))
    };
    assert_eq!(analyze_lines(&[started_line.clone(), empty_ring_line(900)]).verdict, Urgency::Act);
    assert_eq!(analyze_lines(&[started_line.clone(), empty_ring_line(1)]).verdict, Urgency::Wait);
    let compactor_error_line = format!(
        "level=error {} msg=\"error asking ring for who should run the compactor, will check again\" err=\"at least 1 healthy replica required, could only find 0 - unhealthy instances: 10.0.1.7:9096\"",
        ts_field(600)
    );
    let report = analyze_lines(&[started_line, compactor_error_line]);
    assert_report(&report, Urgency::Act, "compactor", &["10.0.1.7", "/compactor/ring"]);
    let pattern_error_lines = (0..9).map(|minute| format!("level=error {} component=pattern-tee msg=\"failed to send patterns to pattern ingester\" err=\"empty ring\"", ts_field(minute * 60)));
    assert_report(
        &analyze_lines(&pattern_error_lines.into_iter().collect::<Vec<_>>()),
        Urgency::Look,
        "H09",
        &["pattern_ingester.enabled"],
    );
    let failed_push_lines: Vec<_> =
        (0..9).map(|minute| failed_push_line(minute * 60, "empty ring")).collect();
    assert_report(
        &analyze_lines(&failed_push_lines),
        Urgency::Act,
        "few",
        &["`recovering from WAL`", "10:00:00"],
    );
}

#[test]
fn errors_unrelated_to_the_ring_are_reported_with_their_details() {
    let rate_limit_line = format!(
        "level=error {} component=distributor msg=\"write operation failed\" details=\"ingestion rate limit exceeded for user fake (limit: 4194304 bytes/sec)\"",
        ts_field(0)
    );
    assert_report(
        &analyze_lines(&[rate_limit_line]),
        Urgency::Act,
        "H42",
        &["ingestion rate limit exceeded for user fake"],
    );
    let analyze_notify_error = |error: &str| {
        analyze_lines(&[format!(
            "level=error {} msg=\"error notifying frontend about finished query\" err=\"rpc error: code = {error}\"",
            ts_field(0)
        )])
    };
    assert_eq!(analyze_notify_error("Canceled desc = context canceled").verdict, Urgency::NothingFound);
    let timeout_report = analyze_notify_error("DeadlineExceeded desc = context deadline exceeded");
    assert_report(&timeout_report, Urgency::Act, "H44", &["frontend.address"]);
    let removal_incident_id = |component: &str| {
        analyze_lines(&[format!(
            "level=warn {} msg=\"removing {component} failing healthcheck\" addr=10.0.0.9:9095",
            ts_field(0)
        )])
        .incidents
        .remove(0)
        .id
    };
    assert_eq!(
        [
            removal_incident_id("frontend"),
            removal_incident_id("index gateway"),
            removal_incident_id("ingester")
        ],
        ["G40", "G41", "G19"]
    );
}

#[test]
fn a_panic_is_reported_as_a_crash_with_the_topmost_loki_function_for_every_line_prefix() {
    let trace = "panic: runtime error: invalid memory address\n[signal SIGSEGV]\n\ngoroutine 1570 [running]:\ngithub.com/prometheus/x.(*T).F(0x1)\n\t/src/x.go:1\ngithub.com/grafana/loki/v3/pkg/compactor.(*Compactor).loop(0xc000)\n\t/src/compactor.go:5";
    for prefix in [
        "",
        "loki-0 loki ",
        "loki-1  | ",
        "loki_loki.1.x8f2@node1    | ",
        "Nov 22 10:00:09 node1 loki[77]: ",
        "2026-11-22T10:00:09.000Z [loki] ",
    ] {
        let lines = trace.lines().map(|line| format!("{prefix}{line}"));
        let report = analyze_lines(&lines.into_iter().collect::<Vec<_>>());
        assert_report(
            &report,
            Urgency::Act,
            "crash",
            &["invalid memory address", "compactor.(*Compactor).loop"],
        );
    }
    let partial_trace = analyze_log(&trace[trace.find("goroutine").unwrap()..]);
    assert_report(&partial_trace, Urgency::Act, "crash", &["compactor.(*Compactor).loop"]);
    assert_ne!(analyze_log("recovered from panic: x").verdict, Urgency::Act);
}

#[test]
fn an_invalid_configuration_is_reported_with_its_line_number() {
    for (text, expected_detail) in [
        (
            "failed parsing config: /etc/loki/loki.yaml: yaml: unmarshal errors:\n  line 4: field store not found in type distributor.RingConfig",
            "line 4: field store not found in type distributor.RingConfig",
        ),
        (
            "loki_1  | failed parsing config: /etc/loki/config.yaml: yaml: line 51: mapping values are not allowed in this context",
            "yaml: line 51: mapping values",
        ),
        (
            "level=error msg=\"validating config\" err=\"CONFIG ERROR: invalid pattern_ingester config: heartbeat period must be greater than 0\"",
            "invalid pattern_ingester config: heartbeat period must be greater than 0",
        ),
    ] {
        assert_report(&analyze_log(text), Urgency::Act, "config", &[expected_detail]);
    }
    let port_in_use = analyze_log(
        "level=error msg=\"error running loki\" err=\"listen tcp :3100: bind: address already in use\\nerror initialising module: server\"",
    );
    assert_report(
        &port_in_use,
        Urgency::Act,
        "exit",
        &["listen tcp :3100: bind: address already in use (server)"],
    );
}

#[test]
fn an_unknown_error_is_not_harmless() {
    let lines: Vec<_> = (0..12)
        .map(|n| {
            format!("level=error {} msg=\"frobnicating failed\" tenant=t{n} err=\"no key\"", ts_field(n))
        })
        .collect();
    let report = analyze_lines(&lines);
    assert_eq!((report.verdict, report.unknown[0].count), (Urgency::Look, 12));
    assert!(text(&report).contains("frobnicating failed: no key"), "{}", report.headline);
}

#[test]
fn the_tokens_already_exist_error_is_only_harmless_after_loading_a_token_file() {
    let tokens_exist_line = format!(
        "level=error {} msg=\"tokens already exist for this instance - wasn't expecting any!\" num_tokens=128 ring=ingester",
        ts_field(2)
    );
    let token_file_line =
        format!("level=info {} msg=\"adding tokens from file\" num_tokens=128", ts_field(1));
    assert_eq!(analyze_lines(&[token_file_line, tokens_exist_line.clone()]).verdict, Urgency::NothingFound);
    assert_eq!(analyze_lines(&[tokens_exist_line]).verdict, Urgency::Act);
}

#[test]
fn an_ended_pause_is_reported_with_its_period_and_with_what_to_avoid() {
    let lines = [
        format!("loki-1 loki level=info {} msg=\"Starting Loki\"", ts_field(0)),
        format!("loki-3 loki level=info {} msg=\"Starting Loki\"", ts_field(0)),
        format!(
            "loki-1 loki {} level=info msg=\"Marking loki-3-aabbccdd as failed, suspect timeout reached (1 peer confirmations)\"",
            ts_field(100)
        ),
        format!(
            "loki-3 loki {} level=warn msg=\"Refuting a suspect message (from: loki-1-aabbccee)\"",
            ts_field(160)
        ),
        format!("loki-3 loki level=info {} msg=\"uploading tables\"", ts_field(400)),
        format!("loki-1 loki level=info {} msg=\"uploading tables\"", ts_field(400)),
    ];
    let report = analyze_lines(&lines);
    assert_report(&report, Urgency::Look, "lost", &["loki-3", "10:01:40", "10:02:40"]);
    let pause_incident = &report.incidents[0];
    let avoid = pause_incident.avoid.as_deref().unwrap();
    assert_eq!(pause_incident.advice(), format!("{} {avoid}", pause_incident.fix));
}

#[test]
fn a_pod_whose_last_line_refutes_a_suspicion_was_not_killed() {
    let suspect_line = |second| {
        format!(
            "loki-1 loki {} level=info msg=\"Suspect loki-2-aabbccdd has failed, no acks received\"",
            ts_field(second)
        )
    };
    let mut lines: Vec<_> = (1..=2)
        .map(|pod| format!("loki-{pod} loki level=info {} msg=\"Loki started\"", ts_field(5)))
        .collect();
    lines.push(suspect_line(60));
    lines.push(format!(
        "loki-2 loki {} level=warn msg=\"Refuting a suspect message (from: loki-1-00112233)\"",
        ts_field(61)
    ));
    let later_line = format!("loki-1 loki level=info {} msg=\"uploading tables\"", ts_field(200));
    let is_lost =
        |lines: &[String]| analyze_lines(lines).incidents.iter().any(|incident| incident.id == "lost");
    assert!(!is_lost(&[&lines[..], std::slice::from_ref(&later_line)].concat()));
    lines.extend([suspect_line(90), later_line]);
    assert!(is_lost(&lines), "a later suspicion is left unanswered");
}

#[test]
fn the_verdict_is_not_wait_once_the_full_join_has_ended() {
    let line = |second, rest: &str| format!("loki-1 loki level=info {} msg={rest}", ts_field(second));
    let start_line = |second| line(second, "\"Starting Loki\"");
    let fast_join_line = line(1, "\"memberlist fast-join finished\" joined_nodes=0 elapsed_time=1ms");
    let has_wait_incident = |later_lines: &[String]| {
        let report = analyze_lines(&[&[start_line(0), fast_join_line.clone()], later_lines].concat());
        report.incidents.iter().any(|incident| incident.id == "A07" && incident.verdict == Urgency::Wait)
    };
    assert!(has_wait_incident(&[]));
    assert!(!has_wait_incident(&[line(3, "\"joining memberlist cluster succeeded\" reached_nodes=5")]));
    assert!(!has_wait_incident(&[start_line(60)]));
    assert!(!has_wait_incident(&[line(30, "\"=== received SIGINT/SIGTERM ===\"")]));
}

#[test]
fn a_pod_suspected_while_still_logging_needs_a_longer_silence_to_count_as_killed() {
    let line = |pod: u32, second, message: &str| {
        format!("loki-{pod} loki level=info {} msg=\"{message}\"", ts_field(second))
    };
    let suspect_line = |second| line(1, second, "Suspect loki-2-aabbccdd has failed, no acks received");
    let report_until = |end_secs| {
        let started_lines = [1, 2].map(|pod| line(pod, 5, "Loki started"));
        let later_lines = [
            suspect_line(60),
            line(2, 80, "uploading tables"),
            suspect_line(85),
            line(1, end_secs, "uploading tables"),
        ];
        analyze_lines(&[&started_lines[..], &later_lines].concat())
    };
    assert_wording("short-silence", &report_until(100));
    assert_wording("long-silence", &report_until(200));
}

#[test]
fn an_outage_does_not_begin_with_one_that_ended_an_hour_before() {
    let error = "at least 2 live replicas required, could only find 1";
    let seconds = (0..60).step_by(5).chain((3_600..3_660).step_by(5));
    let mut lines: Vec<_> = seconds.map(|second| failed_push_line(second, error)).collect();
    assert_eq!(analyze_lines(&lines).incidents[0].consequence, "pushes have failed since 10:00:00");

    lines.insert(12, format!("level=info {} msg=\"uploading tables\"", ts_field(1_800)));
    let report = analyze_lines(&lines);
    assert_eq!(report.incidents[0].consequence, "pushes have failed since 11:00:00");
}
