//! Tests logs of processes that exit at startup, of storage that can't be written, and of other programs. The
//! headline must name the reason, the first step must be actionable, and a similar line must get a different
//! verdict.

use ringside_finding::Urgency;

use crate::{analyze_log, assert_report, assert_wording, summary_text};

/// Each case is a log text, the ID of its most urgent incident, and the facts that the summary must mention.
#[track_caller]
fn assert_cases(verdict: Urgency, cases: &[(&str, &str, &[&str])]) {
    for (text, id, facts) in cases {
        assert_report(&analyze_log(text), verdict, id, facts);
    }
}

fn verdict_of(text: &str) -> Urgency {
    analyze_log(text).verdict
}

#[test]
fn a_process_that_exits_at_its_start_gets_its_reason_and_a_first_step() {
    assert_cases(
        Urgency::Act,
        &[
            ("flag provided but not defined: -a.b\nRun with -help", "config", &["-a.b"]),
            (
                "invalid schema config: must specify at least one schema configuration",
                "config",
                &["schema_config"],
            ),
            (
                "level=error msg=\"validating config\" err=\"MULTIPLE CONFIG ERRORS FOUND\\nCONFIG ERROR: schema v13 is required to store Structured Metadata and use native OTLP ingestion, your schema version is v12.\"",
                "config",
                &["limits_config.allow_structured_metadata: false"],
            ),
            (
                "failed parsing config: /etc/loki/c.yaml: not a valid duration string: \"7\"",
                "config",
                &["“7”", "30m"],
            ),
            (
                "level=error msg=\"error running application\" err=\"open ./metrics-activity.log: read-only file system\"",
                "exit",
                &["Mimir", "activity_tracker.filepath"],
            ),
            (
                "level=error msg=\"error running loki\" err=\"mkdir rules: permission denied\\nerror initialising module: ruler-storage\"",
                "exit",
                &["common.path_prefix"],
            ),
            (
                "level=error msg=\"error running Tempo\" err=\"failed to init module services: error initialising module: store: bucket does not exist\"",
                "exit",
                &["Tempo", "(store)"],
            ),
            (
                "corruption in segment /loki/tsdb-index/wal/s3/17/0004 at 65536: last record is torn",
                "exit",
                &["/loki/tsdb-index/wal/s3/17/0004"],
            ),
        ],
    );
    assert_ne!(verdict_of("level=info msg=\"flag provided\""), Urgency::Act);
}

#[test]
fn a_key_of_another_loki_version_is_named_with_that_version() {
    let config_error = |rest: &str| {
        format!("loki-1  | failed parsing config: /etc/loki/loki.yml: yaml: unmarshal errors:\n{rest}")
    };
    let field_error_line = |line: u32, field: &str| format!("loki-1  |   line {line}: field {field}\n");
    assert_cases(
        Urgency::Act,
        &[
            (
                &config_error(&field_error_line(21, "shared_store not found in type compactor.Config")),
                "config",
                &["loki-1", "Loki 3.0", "shared_store (line 21)", "2.9"],
            ),
            (
                &config_error(&field_error_line(47, "pattern_ingester not found in type loki.ConfigWrapper")),
                "config",
                &["3.0", "pattern_ingester (line 47)"],
            ),
            (
                &config_error(&field_error_line(4, "stoer not found in type ring.Config")),
                "config",
                &["line 4: field stoer not found in type ring.Config"],
            ),
        ],
    );
    let many_errors = ["enforce_metric_name", "a", "b", "c"]
        .map(|key| field_error_line(9, &format!("{key} not found in type validation.plain")));
    assert_cases(Urgency::Act, &[(&config_error(&many_errors.concat()), "config", &["2.9"])]);
    assert_wording("many-unknown-keys", &analyze_log(&config_error(&many_errors.concat())));
}

#[test]
fn storage_that_cannot_be_written_needs_action() {
    let failed_flush_line = |err: &str| {
        format!(
            "level=error org_id=fake msg=\"failed to flush\" err=\"failed to flush chunks: store put chunk: {err}, num_chunks: 2\""
        )
    };
    assert_cases(
        Urgency::Act,
        &[
            (
                &failed_flush_line("mkdir fake: permission denied"),
                "H60",
                &["common.storage.filesystem.chunks_directory"],
            ),
            (&failed_flush_line("AccessDenied: Access Denied"), "H60", &[]),
            (
                "level=error msg=\"failed to flush user\" err=\"RequestCanceled: request context canceled\\ncaused by: context deadline exceeded\"",
                "H60",
                &[],
            ),
        ],
    );
    assert_wording("flush-denied", &analyze_log(&failed_flush_line("AccessDenied: Access Denied")));
    assert_wording(
        "flush-timed-out",
        &analyze_log(&failed_flush_line("RequestCanceled: request context canceled")),
    );
    assert_ne!(verdict_of("level=info msg=\"flushing stream\" user=fake"), Urgency::Act);
}

#[test]
fn a_long_replay_needs_action_and_a_short_one_does_not() {
    let replay_line = |elapsed: &str| {
        format!(
            "level=info msg=\"recovered WAL checkpoint recovery finished\" elapsed={elapsed} errors=false"
        )
    };
    assert_cases(Urgency::Act, &[(&replay_line("1h25m27.6s"), "H65", &["startupProbe"])]);
    assert_ne!(verdict_of(&replay_line("4m59s")), Urgency::Act);
}

#[test]
fn each_ring_and_each_program_has_its_own_message() {
    assert_cases(
        Urgency::Act,
        &[
            (
                "Error finding generators in Querier.queryRangeRecent: empty ring",
                "G61",
                &["metricsGenerator.enabled"],
            ),
            (
                "msg=\"failed to forward request to metrics generator\" err=\"DoBatch: InstancesCount <= 0\"",
                "G62",
                &["/metrics-generator/ring"],
            ),
            (
                "level=warn msg=\"GET /querier/api/traces/x (500) 1ms Response: \\\"error finding ingesters in Querier.FindTraceByID: at least 1 live replicas required, could only find 0\\\\n\\\"\"",
                "G63",
                &["/ingester/ring"],
            ),
            (
                "level=error msg=\"pusher failed to consume trace data\" err=\"context deadline exceeded\"",
                "G64",
                &["9095"],
            ),
            (
                "2024-12-25T03:58:10.168Z\terror\texporterhelper/queue_sender.go:97\tExporting failed. Dropping data.\t{\"name\": \"otlp\", \"error\": \"Ingester is shutting down\", \"dropped_items\": 1483}",
                "H68",
                &[],
            ),
            (
                "[DEBUG] memberlist: Failed to join 10.1.1.2: received invalid msgType (72), expected pushPullMsg (6) from=10.1.1.2:9101",
                "B25",
                &["HTTP", "10.1.1.2:9101"],
            ),
        ],
    );
    let client = analyze_log(
        "promtail_1  | level=warn component=client msg=\"error sending batch, will retry\" status=500 error=\"server returned HTTP status 500 Internal Server Error (500): empty ring\"",
    );
    assert_report(&client, Urgency::Act, "few", &["write-ahead log"]);
    let docker = analyze_log(
        "Mar 09 17:22:29 node-6 dockerd[1310]: time=\"2018-03-09T17:22:29Z\" level=error msg=\"2018/03/09 17:22:29 [ERR] memberlist: Failed fallback ping: read tcp 10.0.1.26:50300->10.0.1.29:7946: i/o timeout\"",
    );
    assert_report(&docker, Urgency::Act, "other", &["Docker Swarm"]);
}

#[test]
fn helm_errors_are_reported_with_the_missing_value() {
    let helm_error =
        |message: &str| format!("│ Error: execution error at (loki/templates/validate.yaml:40:4): {message}");
    assert_cases(
        Urgency::Act,
        &[
            (
                &helm_error("You must provide a schema_config for Loki, one is not provided"),
                "H72",
                &["loki.schemaConfig", "loki.useTestSchema=true"],
            ),
            (
                &helm_error("Please define loki.storage.bucketNames.chunks"),
                "H73",
                &["loki.storage.bucketNames", ": chunks"],
            ),
            (&helm_error("Something new must be set"), "H48", &["Something new must be set"]),
        ],
    );
}

#[test]
fn a_nested_error_determines_the_first_step() {
    assert_cases(
        Urgency::Act,
        &[(
            "querier-1 querier level=error ts=2019-07-10T13:41:51Z caller=pool.go:170 msg=\"error removing stale clients\" err=\"too many failed ingesters\"",
            "G01",
            &["/ring"],
        )],
    );
    let foreign_label_line =
        "level=error msg=\"discarding stream with unacceptable label \\\"dev\\\": from=10.0.0.9:51420\"";
    assert_report(&analyze_log(foreign_label_line), Urgency::Wait, "B21", &["Find the pod at 10.0.0.9"]);
    let not_ready = "found an existing instance(s) with a problem in the ring, this instance cannot become ready until this problem is resolved";
    assert_cases(Urgency::Act, &[(not_ready, "E01", &["ingester.autoforget_unhealthy"])]);
    let timestamped =
        format!("level=warn ts=2026-11-22T10:00:00Z msg=\"{not_ready}\" err=\"instance a in state PENDING\"");
    assert_eq!(verdict_of(&timestamped), Urgency::Wait);
}

#[test]
fn a_process_that_sees_its_own_entry_as_unhealthy_has_a_short_timeout() {
    let log_line = |second: u32, rest: &str| {
        format!("loki-3 loki level=info ts=2026-11-22T10:{:02}:{:02}Z {rest}\n", second / 60, second % 60)
    };
    let start = log_line(0, "msg=\"server listening on addresses\" http=10.0.0.3:3100 grpc=10.0.0.3:9095");
    let failed_push_line = |second: u32, unhealthy_addrs: &str| {
        log_line(
            second,
            &format!(
                "msg=\"POST /loki/api/v1/push (500) 1ms Response: at least 2 live replicas required, could only find 1 - unhealthy instances: {unhealthy_addrs}\\n\""
            ),
        )
    };
    let own_entry_unhealthy = start.clone()
        + &failed_push_line(20, "10.0.0.3:9095")
        + &failed_push_line(90, "10.0.0.1:9095,10.0.0.3:9095");
    assert_cases(Urgency::Act, &[(&own_entry_unhealthy, "time-out", &["loki-3", "heartbeat_timeout"])]);
    let other_entry_unhealthy =
        start + &failed_push_line(20, "10.0.0.1:9095") + &failed_push_line(90, "10.0.0.1:9095");
    assert!(analyze_log(&other_entry_unhealthy).incidents.iter().all(|incident| incident.id != "time-out"));
}

#[test]
fn a_crash_gets_advice_for_its_error_and_a_requested_stop_is_not_a_crash() {
    let stopped = "level=warn msg=\"module failed with error\" module=usage-report err=\"context canceled\"\n\
                   level=info msg=\"Tempo stopped\"";
    let requested_stop =
        format!("level=info msg=\"=== received SIGINT/SIGTERM ===\\n*** exiting\"\n{stopped}");
    assert_cases(
        Urgency::Act,
        &[
            ("panic: remove /loki/wal/01: permission denied", "crash", &["fsGroup: 10001"]),
            ("panic: runtime error: index out of range", "crash", &["index out of range"]),
            (stopped, "exit", &[]),
        ],
    );
    assert_wording("exit-without-a-reason", &analyze_log(stopped));
    assert_eq!(analyze_log(&requested_stop).incidents[0].id, "stopped");
}

#[test]
fn a_missed_quorum_in_the_ruler_ring_is_not_a_push_failure() {
    let too_few = "err=\"at least 2 live replicas required, could only find 1\"";
    let ruler = format!(
        "level=error msg=\"failed to check if the ruler replica owns the rule group\" user=a {too_few}"
    );
    assert_cases(Urgency::Act, &[(&ruler, "H97", &["/ruler/ring"])]);
    assert_wording("ruler-quorum", &analyze_log(&ruler));
    let push = format!("level=warn msg=\"POST /loki/api/v1/push (500) 1ms\" {too_few}");
    assert_cases(Urgency::Act, &[(&push, "few", &[])]);
}

#[test]
fn a_stop_in_the_middle_of_a_replay_points_at_the_liveness_probe() {
    let log = |replay_end_line: &str| {
        format!(
            "ts=2026-11-22T10:00:00Z level=info msg=\"recovering from WAL\"\n{replay_end_line}\
             ts=2026-11-22T10:01:12Z level=info msg=\"=== received SIGINT/SIGTERM ===\\n*** exiting\"\n\
             ts=2026-11-22T10:01:40Z level=error msg=\"error running loki\" err=\"failed services\"\n"
        )
    };
    assert_cases(Urgency::Look, &[(&log(""), "stopped", &["10:01:12", "startupProbe"])]);
    let replay_end_line =
        "ts=2026-11-22T10:00:02Z level=info msg=\"WAL segment recovery finished\" elapsed=2s\n";
    assert!(!summary_text(&analyze_log(&log(replay_end_line))).contains("startupProbe"));
}

#[test]
fn similar_lines_are_told_apart() {
    let broken_pipe_line = "POST /api/prom/push (500) 301µs Response: \"rpc error: code = Unavailable desc = all SubConns are in \
                  TransientFailure, latest connection error: write tcp 10.8.0.17:4->10.8.0.17:9095: write: broken pipe\\n\"";
    let autoforget_line = |name: &str| {
        format!(
            "level=info msg=\"autoforget removed ingester {name} from the ring because it was not healthy after 1m0s\""
        )
    };
    let readiness_blocked_log = "msg=\"found an existing instance(s) with a problem in the ring, this instance cannot become ready\" \
                   err=\"instance 10.9.12.31:9095 past heartbeat timeout\"\n\
                   msg=\"skipped broadcasting CAS update because memberlist KV is shutting down\" key=a";
    let disallowed = "level=error msg=\"module failed\" module=ingester err=\"Changing instance state from JOINING -> JOINING is disallowed\"";
    assert_cases(
        Urgency::Act,
        &[
            (broken_pipe_line, "G66", &["10.8.0.17:9095"]),
            (&autoforget_line("tempo-ingester-2"), "G26", &["tempo-ingester-2", "memberlist.cluster_label"]),
            (readiness_blocked_log, "E01", &["10.9.12.31:9095"]),
            (disallowed, "exit", &["Consul"]),
        ],
    );
    assert_eq!(verdict_of(&autoforget_line("loki-ingester-2")), Urgency::NothingFound);
    let cas_retry_line = "level=debug msg=\"error CASing, trying again\" key=ring\n";
    assert_cases(Urgency::Look, &[(&cas_retry_line.repeat(3), "D51", &["/ring"])]);
    assert_eq!(verdict_of(cas_retry_line), Urgency::NothingFound);
}
