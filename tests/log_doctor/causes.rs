//! Logs of a few lines, as people paste them: the doctor finds the cause, and gives a different answer for a
//! similar log.

use ringside::doctor::finding::Urgency;
use ringside::doctor::logs::LogReport;

use crate::{assert_report, read_log, summary_text as text};

fn ts_field(seconds: u32) -> String {
    format!("ts=2026-11-22T{:02}:{:02}:{:02}Z", 10 + seconds / 3600, seconds / 60 % 60, seconds % 60)
}

fn refused_push(seconds: u32, response: &str) -> String {
    format!(
        "level=warn {} msg=\"POST /loki/api/v1/push (500) 1ms Response: {response}\\n\"",
        ts_field(seconds)
    )
}

fn read_lines(lines: &[String]) -> LogReport {
    read_log(&lines.join("\n"))
}

#[test]
fn the_list_of_unhealthy_instances_names_them_and_a_missing_one_proves_nothing() {
    let zones = "at least 2 live replicas required across different availability zones, could only find 1";
    let listed = read_lines(&[refused_push(
        0,
        &format!("{zones} - unhealthy instances: 10.0.0.2:9095,10.0.0.3:9095"),
    )]);
    assert_report(&listed, Urgency::Act, "lost", &["2 ingesters", "10.0.0.2 and 10.0.0.3", "since 10:00:00"]);
    assert_report(&read_lines(&[refused_push(0, zones)]), Urgency::Act, "few", &["2 zones"]);
    let too_few = "at least 2 live replicas required, could only find 1";
    let report = read_lines(&[refused_push(0, too_few)]);
    assert_report(&report, Urgency::Act, "few", &["join_members"]);
    let new_version =
        format!("level=info {} msg=\"Starting Loki\" version=\"(version=3.5.1, branch=x)\"", ts_field(0));
    assert_ne!(
        read_lines(&[new_version, refused_push(90, too_few)]).why,
        report.why,
        "newer versions list the unhealthy ones"
    );
    // Quoted lines often lack the addresses.
    let truncated = read_lines(&[refused_push(0, &format!("{zones} - unhealthy instances"))]);
    assert!(!truncated.fix().contains("as many zones as replicas"), "{}", truncated.fix());
    let truncated_after_colon = read_lines(&[refused_push(0, &format!("{zones} - unhealthy instances:"))]);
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
    let refused = "rpc error: code = Unavailable desc = connection error: desc = \\\"transport: Error while dialing: dial tcp 10.0.0.3:9095: connect: connection refused\\\"";
    lines.extend(
        (3483..3518).step_by(3).map(|second| format!("loki-1 loki {}", refused_push(second, refused))),
    );
    let listed = "at least 2 live replicas required, could only find 1 - unhealthy instances: 10.0.0.2:9095,10.0.0.3:9095";
    lines.extend(
        (3518..3540).step_by(3).map(|second| format!("loki-1 loki {}", refused_push(second, listed))),
    );
    let facts = ["2 of 3", "loki-2", "10:57:38", "loki-3", "10:58:02", "LEAVING", "10:58:03"];
    assert_report(&read_lines(&lines), Urgency::Act, "lost", &facts);
}

#[test]
fn pushes_that_failed_while_a_cluster_grew_are_over() {
    let failed_push = refused_push(40, "at least 2 live replicas required, could only find 1");
    let joined = |pod: u32, nodes: u32| {
        let start = pod * 60;
        format!(
            "loki-{pod} loki level=info {} msg=\"joining memberlist cluster succeeded\" reached_nodes={nodes}",
            ts_field(start + 1)
        )
    };
    let mut lines = vec![joined(0, 1), format!("loki-0 loki {failed_push}")];
    assert_eq!(read_lines(&lines).verdict, Urgency::Act, "no other has joined yet");
    lines.extend([joined(1, 2), joined(2, 3)]);
    lines.push(format!("loki-0 loki level=info {} msg=\"uploading tables\"", ts_field(400)));
    assert_report(&read_lines(&lines), Urgency::Look, "few", &["loki-0", "10:00:40"]);
}

#[test]
fn one_pod_under_several_names_keeps_crashing_and_several_pods_do_not() {
    let dead = |second: u32, name: &str| {
        format!(
            "{} level=info msg=\"Marking {name} as failed, suspect timeout reached (2 peer confirmations)\"",
            ts_field(second)
        )
    };
    let same_pod = read_lines(&[
        dead(0, "write-hz7pj-1a2b3c4d"),
        dead(300, "write-hz7pj-9f3c11aa"),
        dead(600, "write-hz7pj-77ab01cd"),
    ]);
    assert_report(&same_pod, Urgency::Act, "lost", &["3 times", "kubectl -n loki logs -p write-hz7pj"]);
    assert!(!same_pod.fix().contains("Forget"), "{}", same_pod.fix());
    let different_pods = read_lines(&[dead(0, "write-0-1a2b3c4d"), dead(300, "write-1-9f3c11aa")]);
    assert_report(&different_pods, Urgency::Act, "lost", &["2 instances", "write-0", "write-1"]);
}

#[test]
fn cascading_module_failures_report_the_innermost_reason() {
    let consul = "invalid service state: Failed, expected: Running, failure: unable to initialise ring state: Get \\\"http://localhost:8500/v1/kv/collectors/ring?stale=\\\": dial tcp 127.0.0.1:8500: connect: connection refused";
    let failed = |module: &str, error: &str| {
        format!("level=error {} msg=\"module failed\" module={module} error=\"{error}\"", ts_field(0))
    };
    let report = read_lines(&[
        failed("ring", consul),
        failed(
            "store",
            "failed to start store, because it depends on module ring, which has failed: context canceled",
        ),
    ]);
    assert_report(&report, Urgency::Act, "store", &["Consul", "localhost:8500"]);
    assert_eq!(report.incidents.iter().filter(|incident| incident.verdict == Urgency::Act).count(), 1);
    let mkdir = format!(
        "level=error {} msg=\"error running loki\" err=\"mkdir : no such file or directory\\nerror initialising module: compactor\"",
        ts_field(0)
    );
    assert_report(&read_lines(&[mkdir]), Urgency::Act, "exit", &["(compactor)", "common.path_prefix"]);
    assert_report(&read_lines(&[failed("store", "context canceled")]), Urgency::Act, "exit", &["logs -p"]);
}

#[test]
fn a_wrong_clock_is_named_and_no_entry_is_to_be_forgotten() {
    let start = format!("level=info {} msg=\"Starting Loki\"", ts_field(0));
    let forget = |pod: &str, second: u32| {
        format!(
            "level=warn {} msg=\"auto-forgetting instance from the ring because it is unhealthy for a long time\" instance={pod} forget_period=10m0s",
            ts_field(second)
        )
    };
    let ahead = read_lines(&[start.clone(), forget("loki-1", 15), forget("loki-2", 15)]);
    assert_report(&ahead, Urgency::Act, "clock", &["Loki", "loki-1 and loki-2", "NTP"]);
    // One dead entry, or several long after the start, don't indicate a wrong clock.
    assert_ne!(read_lines(&[start.clone(), forget("loki-1", 15)]).verdict, Urgency::Act);
    assert_ne!(read_lines(&[start, forget("loki-1", 3000), forget("loki-2", 3000)]).verdict, Urgency::Act);
    let behind = format!(
        "level=error {} msg=\"lifecycler loop() exited with error\" err=\"failed to join the ring ingester: failed to CAS-update key collectors/ring: no change detected\"",
        ts_field(0)
    );
    assert_report(&read_lines(&[behind]), Urgency::Act, "clock", &["NTP"]);
}

#[test]
fn the_verdict_depends_on_the_duration_and_on_the_ring() {
    let started = format!("level=info {} msg=\"Loki started\"", ts_field(0));
    let empty = |second: u32| {
        format!("level=error {} msg=\"error getting ingester clients\" err=\"empty ring\"", ts_field(second))
    };
    assert_eq!(read_lines(&[started.clone(), empty(900)]).verdict, Urgency::Act);
    assert_eq!(read_lines(&[started.clone(), empty(1)]).verdict, Urgency::Wait);
    let compactor = format!(
        "level=error {} msg=\"error asking ring for who should run the compactor, will check again\" err=\"at least 1 healthy replica required, could only find 0 - unhealthy instances: 10.0.1.7:9096\"",
        ts_field(600)
    );
    let report = read_lines(&[started, compactor]);
    assert_report(&report, Urgency::Act, "compactor", &["10.0.1.7", "/compactor/ring"]);
    let patterns = (0..9).map(|n| format!("level=error {} component=pattern-tee msg=\"failed to send patterns to pattern ingester\" err=\"empty ring\"", ts_field(n * 60)));
    assert_report(
        &read_lines(&patterns.into_iter().collect::<Vec<_>>()),
        Urgency::Look,
        "H09",
        &["pattern_ingester.enabled"],
    );
    let pushes: Vec<_> = (0..9).map(|n| refused_push(n * 60, "empty ring")).collect();
    assert_report(&read_lines(&pushes), Urgency::Act, "few", &["`recovering from WAL`", "since 10:00:00"]);
}

#[test]
fn trouble_outside_the_ring_gets_its_details() {
    let limit = format!(
        "level=error {} component=distributor msg=\"write operation failed\" details=\"ingestion rate limit exceeded for user fake (limit: 4194304 bytes/sec)\"",
        ts_field(0)
    );
    assert_report(
        &read_lines(&[limit]),
        Urgency::Act,
        "H42",
        &["ingestion rate limit exceeded for user fake"],
    );
    let notify = |error: &str| {
        read_lines(&[format!(
            "level=error {} msg=\"error notifying frontend about finished query\" err=\"rpc error: code = {error}\"",
            ts_field(0)
        )])
    };
    assert_eq!(notify("Canceled desc = context canceled").verdict, Urgency::NothingFound);
    let late = notify("DeadlineExceeded desc = context deadline exceeded");
    assert_report(&late, Urgency::Act, "H44", &["frontend.address"]);
    let removal_id = |component: &str| {
        read_lines(&[format!(
            "level=warn {} msg=\"removing {component} failing healthcheck\" addr=10.0.0.9:9095",
            ts_field(0)
        )])
        .incidents
        .remove(0)
        .id
    };
    assert_eq!(
        [removal_id("frontend"), removal_id("index gateway"), removal_id("ingester")],
        ["G40", "G41", "G19"]
    );
}

#[test]
fn a_panic_is_a_crash_in_every_wrapper_with_the_first_function_of_loki() {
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
        let report = read_lines(&lines.into_iter().collect::<Vec<_>>());
        assert_report(
            &report,
            Urgency::Act,
            "crash",
            &["invalid memory address", "compactor.(*Compactor).loop"],
        );
    }
    let partial_trace = read_log(&trace[trace.find("goroutine").unwrap()..]);
    assert_report(&partial_trace, Urgency::Act, "crash", &["compactor.(*Compactor).loop"]);
    assert_ne!(read_log("recovered from panic: x").verdict, Urgency::Act);
}

#[test]
fn a_refused_configuration_is_named_with_its_line() {
    for (text, part) in [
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
        assert_report(&read_log(text), Urgency::Act, "config", &[part]);
    }
    let port_in_use = read_log(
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
    let report = read_lines(&lines);
    assert_eq!((report.verdict, report.unknown[0].count), (Urgency::Look, 12));
    assert!(text(&report).contains("frobnicating failed: no key"), "{}", report.headline);
}

#[test]
fn fewer_tokens_on_file_than_configured_are_harmless_and_others_are_not() {
    let tokens_exist = format!(
        "level=error {} msg=\"tokens already exist for this instance - wasn't expecting any!\" num_tokens=128 ring=ingester",
        ts_field(2)
    );
    let file = format!("level=info {} msg=\"adding tokens from file\" num_tokens=128", ts_field(1));
    assert_eq!(read_lines(&[file, tokens_exist.clone()]).verdict, Urgency::NothingFound);
    assert_eq!(read_lines(&[tokens_exist]).verdict, Urgency::Act);
}

#[test]
fn a_pause_that_is_over_says_so_and_its_entry_is_not_to_be_forgotten() {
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
    let report = read_lines(&lines);
    assert_report(&report, Urgency::Look, "lost", &["loki-3", "from 10:01:40 to 10:02:40"]);
    let paused = &report.incidents[0];
    let avoid = paused.avoid.as_deref().unwrap();
    assert_eq!(paused.advice(), format!("{} {avoid}", paused.fix));
}

#[test]
fn a_pod_whose_last_line_refutes_a_suspicion_was_not_killed() {
    let suspect = |second| {
        format!(
            "loki-1 loki {} level=info msg=\"Suspect loki-2-aabbccdd has failed, no acks received\"",
            ts_field(second)
        )
    };
    let mut lines: Vec<_> = (1..=2)
        .map(|pod| format!("loki-{pod} loki level=info {} msg=\"Loki started\"", ts_field(5)))
        .collect();
    lines.push(suspect(60));
    lines.push(format!(
        "loki-2 loki {} level=warn msg=\"Refuting a suspect message (from: loki-1-00112233)\"",
        ts_field(61)
    ));
    let later = format!("loki-1 loki level=info {} msg=\"uploading tables\"", ts_field(200));
    let is_lost = |lines: &[String]| read_lines(lines).incidents.iter().any(|incident| incident.id == "lost");
    assert!(!is_lost(&[&lines[..], std::slice::from_ref(&later)].concat()));
    lines.extend([suspect(90), later]);
    assert!(is_lost(&lines), "a later suspicion is left unanswered");
}

#[test]
fn a_full_join_that_is_over_is_not_waited_for() {
    let line = |second, rest: &str| format!("loki-1 loki level=info {} msg={rest}", ts_field(second));
    let start = |second| line(second, "\"Starting Loki\"");
    let fast_join = line(1, "\"memberlist fast-join finished\" joined_nodes=0 elapsed_time=1ms");
    let waits = |rest: &[String]| {
        let report = read_lines(&[&[start(0), fast_join.clone()], rest].concat());
        report.incidents.iter().any(|incident| incident.id == "A07" && incident.verdict == Urgency::Wait)
    };
    assert!(waits(&[]));
    assert!(!waits(&[line(3, "\"joining memberlist cluster succeeded\" reached_nodes=5")]));
    assert!(!waits(&[start(60)]));
    assert!(!waits(&[line(30, "\"=== received SIGINT/SIGTERM ===\"")]));
}

#[test]
fn a_pod_suspected_while_still_logging_needs_a_longer_silence_to_count_as_killed() {
    let line = |pod: u32, second, message: &str| {
        format!("loki-{pod} loki level=info {} msg=\"{message}\"", ts_field(second))
    };
    let suspect = |second| line(1, second, "Suspect loki-2-aabbccdd has failed, no acks received");
    let is_killed = |end| {
        let started = [1, 2].map(|pod| line(pod, 5, "Loki started"));
        let rest =
            [suspect(60), line(2, 80, "uploading tables"), suspect(85), line(1, end, "uploading tables")];
        read_lines(&[&started[..], &rest].concat()).headline.contains("without a clean shutdown")
    };
    assert!(!is_killed(100) && is_killed(200));
}
