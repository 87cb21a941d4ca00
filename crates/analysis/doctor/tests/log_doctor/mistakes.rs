//! Tests mistakes that don't go away by waiting, and lines that are easily misread. Each case is a log of one
//! or two lines, and is contrasted with a similar log that gets a different verdict.

use ringside_finding::Urgency;

use crate::{analyze_log, assert_report, summary_text};

fn log_line(seconds: u32, rest: &str) -> String {
    format!("ts=2026-11-22T10:{:02}:{:02}Z {rest}\n", seconds / 60, seconds % 60)
}

#[track_caller]
fn assert_needs_action(text: &str, id: &str, facts: &[&str]) {
    assert_report(&analyze_log(text), Urgency::Act, id, facts);
}

#[track_caller]
fn assert_needs_no_action(text: &str) {
    let report = analyze_log(text);
    assert_ne!(report.verdict, Urgency::Act, "{}", summary_text(&report));
}

#[test]
fn zero_live_replicas_and_an_empty_ring_get_different_advice() {
    let failed_push_line = |response: &str| {
        log_line(0, &format!("level=warn msg=\"POST /loki/api/v1/push (500) 1ms Response: {response}\""))
    };
    for noun in ["replicas", "ingesters"] {
        let text = failed_push_line(&format!("at least 1 live {noun} required, could only find 0"));
        assert_needs_action(&text, "few", &[]);
        assert!(!summary_text(&analyze_log(&text)).contains("replication_factor"));
    }
    assert_needs_action(&failed_push_line("empty ring"), "few", &["`recovering from WAL`", "join_members"]);
}

#[test]
fn a_join_list_that_can_never_work_needs_action() {
    assert_needs_action(
        &log_line(
            0,
            "level=error msg=\"failed to resolve members\" addrs=dns+loki-gossip err=\"missing port in address given for dns lookup: loki-gossip\"",
        ),
        "A51",
        &["dns+NAME:7946"],
    );
    let failed_lookup_line = |port: u32| {
        log_line(
            0,
            &format!(
                "level=warn msg=\"Failed to resolve loki.logs:{port}: lookup loki.logs on 10.96.0.10:53: no such host\""
            ),
        )
    };
    assert_needs_action(&failed_lookup_line(3100), "A17", &["loki.logs:3100", "7946"]);
    assert_needs_no_action(&failed_lookup_line(7946));
}

#[test]
fn dns_timeouts_are_the_cause_of_failed_discovery() {
    let failed_lookup_line = |second: u32, error: &str| {
        log_line(
            second,
            &format!(
                "level=warn msg=\"failed DNS A record lookup\" err=\"lookup scheduler.logs. on 10.96.0.10:53: {error}\""
            ),
        )
    };
    let timeout = "read udp 10.0.0.2:44871->10.96.0.10:53: i/o timeout";
    let not_ready =
        log_line(3, "level=info msg=\"not ready: number of schedulers this worker is connected to is 0\"");
    assert_needs_action(
        &(failed_lookup_line(0, timeout)
            + &not_ready
            + &failed_lookup_line(10, timeout)
            + &failed_lookup_line(20, timeout)),
        "A60",
        &["53", "UDP", "TCP"],
    );
    assert_needs_no_action(&(failed_lookup_line(0, timeout) + &not_ready));
    assert_needs_no_action(
        &(failed_lookup_line(0, "no such host") + &not_ready + &failed_lookup_line(10, "no such host")),
    );
}

#[test]
fn an_unknown_grpc_service_is_diagnosed_as_a_wrong_address() {
    let error = "rpc error: code = Unimplemented desc = unknown service";
    assert_needs_action(&format!("{error} logproto.Pusher"), "G58", &["/ring", "127.0.0.1"]);
    let line = |address: &str| {
        log_line(
            0,
            &format!(
                "level=error msg=\"error processing requests from scheduler\" err=\"{error} schedulerpb.SchedulerForQuerier\" addr={address}"
            ),
        )
    };
    assert_needs_action(&line("127.0.0.1:9095"), "G58", &["frontend_worker.frontend_address"]);
    assert_needs_action(&line("10.0.0.1:9095"), "G58", &["memberlist.cluster_label"]);
    let unknown_codec_line =
        log_line(0, "level=error msg=\"failed to parse remote state: unknown codec for key\" codec=x key=y");
    assert_needs_action(
        &format!("{unknown_codec_line}{error} cortex.Ingester"),
        "G58",
        &["/memberlist", "join_members"],
    );
    assert_needs_no_action(&unknown_codec_line);
}

#[test]
fn old_and_future_lines_point_at_clocks_and_not_at_limits() {
    let late_entry_line = log_line(
        0,
        "level=warn err=\"entry with timestamp 2026-11-22 05:30:00 +0000 UTC ignored, reason: 'entry too far behind'\" msg=gRPC",
    );
    assert_needs_action(&late_entry_line, "H45", &["4h30m"]);
    assert!(!summary_text(&analyze_log(&late_entry_line)).contains("limits_config"));
    assert_needs_action(
        "server returned HTTP status 400 Bad Request (400): entry has timestamp too new: 2026-11-23T00:00:00Z",
        "H46",
        &["`date -u`"],
    );
    let rate_limit_line = |bytes: u32| {
        log_line(
            0,
            &format!(
                "level=error msg=\"write operation failed\" details=\"Ingestion rate limit exceeded for user a (limit: {bytes} bytes/sec)\""
            ),
        )
    };
    assert_needs_action(&rate_limit_line(8_738_133), "H42", &["ingestion_rate_strategy: global"]);
    assert!(!summary_text(&analyze_log(&rate_limit_line(4_194_304))).contains("ingestion_rate_strategy"));
}

#[test]
fn the_stream_limit_gets_the_advice_for_a_ring_that_has_grown() {
    let error = "maximum active stream limit exceeded when trying to create stream";
    for (line, id) in [
        (error.to_owned(), "H42"),
        (format!(r#"level=error msg="{error}""#), "H42"),
        (format!(r#"level=error msg="write operation failed" details="{error}""#), "H42"),
        (format!(r#"level=warn msg=gRPC err="{error}""#), "H42"),
        (format!(r#"level=error msg="final error sending batch" status=429 error="{error}""#), "H42"),
    ] {
        assert_needs_action(&line, id, &["use_owned_stream_count"]);
    }
}

#[test]
fn startup_failures_are_reported_with_their_specific_reason() {
    assert_needs_action(
        "panic: runtime error: index out of range [0] with length 0\n\ngoroutine 1 [running]:\n\
         github.com/grafana/loki/v3/pkg/loki.validateSchemaRequirements(0xc0)\n\t/src/loki/pkg/loki/validation.go:33 +0x712",
        "crash",
        &["schema_config"],
    );
    assert_needs_action(
        "failed parsing config: /etc/loki/config.yaml: yaml: unmarshal errors:\n  line 28: field scrape_configs not found in type loki.Config",
        "config",
        &["Promtail"],
    );
    assert_needs_action(
        &log_line(
            0,
            "level=error msg=\"error running loki\" err=\"open /var/loki/wal/0003: no space left on device\nerror initialising module: ingester\nmain.main\n\t/src/main.go:1\"",
        ),
        "exit",
        &["/var/loki/wal", "(ingester)"],
    );
    assert_needs_action(
        "invalid tsdb path: /var/loki/tsdb-cache/loki_index_1/x\nerror initialising module: store\nmain.main\n",
        "exit",
        &["invalid tsdb path", "(store)", "schema_config"],
    );
    let port_in_use = |addresses: &str| {
        log_line(
            0,
            &format!(
                "level=warn msg=\"module failed with error\" module=memberlist-kv err=\"service &{{0xc0 {{[{addresses}] 7946 5000 }} 10}} failed: failed to create transport: failed to start TCP listener on \\\"10.0.0.1\\\" port 7946: listen tcp 10.0.0.1:7946: bind: address already in use\""
            ),
        )
    };
    assert_needs_action(&port_in_use("10.0.0.1 10.0.0.1"), "exit", &["10.0.0.1", "-memberlist.bind-addr"]);
    assert_needs_action(&port_in_use("10.0.0.1 127.0.0.1"), "A23", &["ss -ltnp"]);
}

#[test]
fn a_configured_interface_is_distinguished_from_the_defaults() {
    let line = |name: &str| {
        let warning = format!("level=warn msg=\"no addresses found for interface\" inf={name} err=null");
        format!("$ kubectl logs loki-0\n{}", log_line(0, &warning))
    };
    assert_report(&analyze_log(&line("bond0")), Urgency::Look, "G32", &["bond0"]);
    assert_eq!(analyze_log(&line("en0")).verdict, Urgency::NothingFound);
    let exit_line = log_line(
        1,
        "level=error msg=\"error running loki\" err=\"No address found for [eth0 en0]\nfailed to get frontend address\"",
    );
    assert_needs_action(
        &(line("eth0") + &exit_line),
        "G31",
        &["common.instance_interface_names", "common.ring.kvstore.store"],
    );
}

#[test]
fn an_active_or_stuck_joining_entry_without_tokens_needs_action() {
    let existing_entry = |state: &str, tokens: u32| {
        log_line(
            0,
            &format!(
                "level=info msg=\"existing entry found in ring\" state={state} tokens={tokens} ring=ingester"
            ),
        )
    };
    assert_needs_action(&existing_entry("ACTIVE", 0), "E11", &["/ring"]);
    assert_needs_action(&existing_entry("JOINING", 0), "E11", &["/ring"]);
    assert_needs_no_action(&existing_entry("ACTIVE", 128));
    assert_needs_no_action(&existing_entry("PENDING", 0));
    assert_needs_no_action(
        &(existing_entry("JOINING", 0)
            + &log_line(1, "level=info msg=\"auto-joining cluster after timeout\" ring=ingester")),
    );
}

#[test]
fn a_failure_to_notify_the_frontend_is_harmless_only_while_queries_work() {
    let notify_error_line = log_line(
        1,
        "level=error msg=\"error notifying frontend about finished query\" err=\"rpc error: code = Canceled desc = context canceled\" frontend=192.0.2.20:9096",
    );
    let query_line = |status: u32| {
        log_line(
            0,
            &format!(
                "level=info component=querier query=\"{{}}\" query_type=filter status={status} returned_lines=0"
            ),
        )
    };
    // A subquery that is cancelled because its query has enough lines is also logged with status 500.
    let report = analyze_log(&(query_line(500) + &notify_error_line));
    assert_report(&report, Urgency::Look, "H44", &["192.0.2.20:9096"]);
    assert!(
        report.incidents[0].fix.contains("frontend.address") && report.incidents[0].consequence.is_empty()
    );
    assert_needs_no_action(&(query_line(200) + &notify_error_line));
}

#[test]
fn timeouts_to_several_members_mean_a_blocked_port_but_to_one_do_not() {
    let failed_ping_line = |second: u32, peer: &str| {
        log_line(
            second,
            &format!(
                "level=error msg=\"Failed fallback ping: read tcp 10.0.0.1:38152->{peer}:7946: i/o timeout\""
            ),
        )
    };
    assert_needs_action(
        &(failed_ping_line(0, "10.0.0.2") + &failed_ping_line(8, "10.0.0.3")),
        "B11",
        &["7946"],
    );
    assert_needs_no_action(&(failed_ping_line(0, "10.0.0.2") + &failed_ping_line(8, "10.0.0.2")));
}

#[test]
fn helm_validation_errors_are_recognised() {
    let helm_error = |message: &str| {
        format!(
            "Error: INSTALLATION FAILED: execution error at (loki/templates/validate.yaml:31:4): {message}"
        )
    };
    assert_needs_action(
        &helm_error("You have more than zero replicas configured for both"),
        "H47",
        &["deploymentMode: Monolithic", "read.replicas"],
    );
    assert_needs_action(
        &helm_error("Please define loki.storage.bucketNames.chunks"),
        "H73",
        &["loki.storage.bucketNames"],
    );
}

#[test]
fn console_and_markdown_quoted_lines_are_recognised() {
    for text in [
        "ERR ratestore.go:109 > | err=empty ring msg=error getting ingester clients ts=2026-11-22T10:00:00Z",
        "- `error getting ingester clients` err=`empty ring`",
        "`level=error msg=\"error getting ingester clients\" err=\"empty ring\"`",
    ] {
        assert_eq!(crate::entry_id_of(text).as_deref(), Some("G07"), "{text}");
    }
    let push = "WRN logging.go:128 > | msg=POST /loki/api/v1/push (500) 1ms Response: \"empty ring\\n\" ws: false; User-Agent: Alloy/v1.5.0 (linux; rpm)";
    assert_needs_action(push, "few", &["`recovering from WAL`"]);
}
