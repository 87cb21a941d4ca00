//! A failed push gets the same verdict in the log of a client, of the gateway and of Loki.
//!
//! The formats are those of dskit's middleware/logging.go, the clients in Alloy and Promtail, the Collector's
//! otlphttpexporter and retry_sender.go, Fluent Bit's plugins/out_loki/loki.c, and the chart's `gateway.nginxConfig`.

use ringside_doctor::logs::LogReport;
use ringside_finding::Urgency;

use super::{analyze_log, assert_report, summary_text};

/// Loki's status and error, and the ID of the incident.
const ERRORS: [(u16, &str, &str); 6] = [
    (
        500,
        "at least 2 live replicas required, could only find 1 - unhealthy instances: 10.1.0.5:9095,10.1.0.6:9095",
        "lost",
    ),
    (500, "empty ring", "few"),
    (
        500,
        "rpc error: code = ResourceExhausted desc = grpc: received message larger than max (5120000 vs. 4194304)",
        "H95",
    ),
    (
        429,
        "ingestion rate limit exceeded for user fake (limit: 4194304 bytes/sec) while attempting to ingest '97' lines \
         totaling '1000' bytes, reduce log volume",
        "H42",
    ),
    (429, "maximum active stream limit exceeded when trying to create stream {app='a'}", "H42"),
    (401, "no org id", "H94"),
];

#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) enum Format {
    Loki,
    Alloy,
    Promtail,
    Collector,
    FluentBit,
    Gateway,
}

pub(crate) const CLIENTS: [Format; 4] =
    [Format::Alloy, Format::Promtail, Format::Collector, Format::FluentBit];

/// The time of day, `seconds` after 10:00.
pub(crate) fn clock(seconds: u32) -> String {
    format!("{}:{:02}:{:02}", 10 + seconds / 3_600, seconds / 60 % 60, seconds % 60)
}

impl Format {
    /// A line that has nothing to do with requests.
    pub(crate) fn write_routine(self, seconds: u32) -> String {
        let clock = clock(seconds);
        match self {
            Self::FluentBit => {
                format!("[2026/03/02 {clock}] [ info] [input:tail:tail.0] inotify_fs_add(): inode=1\n")
            }
            Self::Collector => {
                format!("2026-03-02T{clock}.000Z\tinfo\tfile.go:261\tStarted watching file\t{{}}\n")
            }
            Self::Gateway => self.write(seconds, 200, "").replace("POST /loki/api/v1/push", "GET /"),
            _ => format!("level=info ts=2026-03-02T{clock}.000Z caller=a.go:1 msg=\"still here\"\n"),
        }
    }

    pub(crate) fn write(self, seconds: u32, status: u16, error: &str) -> String {
        let clock = clock(seconds);
        let time = format!("2026-03-02T{clock}.000Z");
        let is_retried = status == 429 || status >= 500;
        let (level, msg) = if is_retried {
            ("warn", "error sending batch, will retry")
        } else {
            ("error", "final error sending batch")
        };
        let answer = format!("server returned HTTP status {status} Error ({status}): {error}");

        match self {
            Self::Loki if status == 429 => {
                format!(
                    "level=error ts={time} caller=manager.go:49 msg=\"write operation failed\" details=\"{error}\"\n"
                )
            }
            Self::Loki => format!(
                "level=warn ts={time} caller=logging.go:128 msg=\"POST /loki/api/v1/push ({status}) 1ms Response: \
                 \\\"{error}\\\\n\\\" ws: false; \"\n"
            ),
            Self::Alloy => format!(
                "ts={time} level={level} msg=\"{msg}\" component_id=loki.write.default component=client host=loki \
                 status={status} tenant=\"\" error=\"{answer}\"\n"
            ),
            Self::Promtail => format!(
                "level={level} ts={time} caller=client.go:419 component=client host=loki msg=\"{msg}\" status={status} \
                 tenant= error=\"{answer}\"\n"
            ),
            Self::Collector => {
                let (level, msg) = if is_retried {
                    ("info", "Exporting failed. Will retry the request after interval.")
                } else {
                    ("error", "Exporting failed. Dropping data.")
                };
                // Loki answers an OTLP client with 503 in place of 500.
                let status = if status == 500 { 503 } else { status };
                format!(
                    "{time}\t{level}\tinternal/retry_sender.go:133\t{msg}\t{{\"otelcol.signal\": \"logs\", \"error\": \
                     \"error exporting items, request to http://loki/otlp/v1/logs responded with HTTP Status Code \
                     {status}, Message={error}, Details=[]\"}}\n"
                )
            }
            Self::FluentBit => {
                format!(
                    "[2026/03/02 {clock}] [error] [output:loki:loki.0] loki:3100, HTTP status={status}\n{error}\n"
                )
            }
            Self::Gateway => format!(
                "10.2.0.4 - - [02/Mar/2026:{clock} +0000]  {status} \"POST /loki/api/v1/push HTTP/1.1\" 227 \"-\" \
                 \"Alloy/v1.8.0\" \"-\"\n"
            ),
        }
    }

    fn fail_for_ten_minutes(self, status: u16, error: &str) -> LogReport {
        analyze_log(
            &(0..600).step_by(20).map(|seconds| self.write(seconds, status, error)).collect::<String>(),
        )
    }
}

#[test]
fn an_error_that_lasts_gets_the_same_verdict_and_cause_in_every_format() {
    for (status, error, id) in ERRORS {
        for format in CLIENTS.into_iter().chain([Format::Loki, Format::Gateway]) {
            let report = format.fail_for_ten_minutes(status, error);
            // An access log has no errors.
            let id = if format == Format::Gateway { "requests" } else { id };

            let found = (report.verdict, report.incidents.first().map(|top| &*top.id));
            assert_eq!(found, (Urgency::Act, Some(id)), "{format:?}, {error}: {}", summary_text(&report));
        }
    }
}

#[test]
fn an_error_gets_the_same_verdict_from_loki_and_from_a_client_that_cover_the_same_time() {
    for (status, error, _) in ERRORS {
        for (failing_secs, quiet_secs) in [(0, 0), (35, 0), (300, 0), (10, 200), (10, 900), (300, 900)] {
            let verdict_of = |format: Format| {
                let failures = (0..=failing_secs).step_by(5).map(|it| format.write(it, status, error));
                analyze_log(
                    &(failures.collect::<String>() + &format.write_routine(failing_secs + quiet_secs)),
                )
                .verdict
            };

            let expected = verdict_of(Format::Loki);
            assert_eq!(
                CLIENTS.map(verdict_of),
                [expected; 4],
                "{error}, {failing_secs} s, then {quiet_secs} s"
            );
        }
    }
}

#[test]
fn one_push_without_a_known_error_stays_calm_unless_it_is_dropped() {
    for format in CLIENTS.into_iter().chain([Format::Gateway]) {
        for (status, expected) in
            [(429, Urgency::Wait), (500, Urgency::Wait), (502, Urgency::Wait), (401, Urgency::Act)]
        {
            let report = analyze_log(&format.write(0, status, "something new"));

            assert_eq!(report.verdict, expected, "{format:?}, {status}: {}", summary_text(&report));
        }
    }
    assert_eq!(analyze_log(&Format::Loki.write(0, 500, "something new")).verdict, Urgency::Wait);
}

#[test]
fn a_gateway_that_passes_pushes_on_again_shows_that_a_short_failure_is_over() {
    let status_at = |seconds| if seconds < 20 { 502 } else { 204 };
    let log: String = (0..600).step_by(5).map(|it| Format::Gateway.write(it, status_at(it), "")).collect();

    let report = analyze_log(&log);

    assert_eq!(report.incidents[0].verdict, Urgency::Harmless, "{}", summary_text(&report));
}

#[test]
fn a_collector_that_fails_to_send_metrics_is_not_taken_for_a_client_of_loki() {
    let line = Format::Collector.write(0, 500, "empty ring").replace("logs", "metrics");

    assert!(!analyze_log(&line).headline.contains("pushes"));
}

#[test]
fn a_proxy_only_counts_the_pushes_and_queries_of_loki() {
    let others = [
        "/api/v1/push",
        "/api/v1/orders",
        "/prometheus/api/v1/rules",
        "/loki/api/v1/rules",
        "/api/prom/rules",
    ];
    for path in others {
        let failure = |seconds| Format::Gateway.write(seconds, 502, "").replace("/loki/api/v1/push", path);
        let log: String =
            (0..600).step_by(30).map(|it| Format::Gateway.write(it, 204, "") + &failure(it)).collect();

        assert_eq!(analyze_log(&log).incidents, [], "{path}");
    }
}

#[test]
fn the_ring_error_of_a_metrics_backend_is_not_blamed_on_loki() {
    let line = Format::Alloy.write(0, 500, ERRORS[0].1).replace("loki.write", "prometheus.remote_write");

    let report =
        analyze_log(&line.replace("error sending batch, will retry", "Failed to send batch, retrying"));

    assert_eq!((report.incidents.len(), report.failing.len(), report.totals.unknown), (0, 0, 1));
}

#[test]
fn cancelled_and_unauthorised_queries_only_count_if_they_are_the_majority() {
    let query = |seconds, status| {
        Format::Gateway
            .write(seconds, status, "")
            .replace("POST /loki/api/v1/push", "GET /loki/api/v1/query_range")
    };
    for status in [499, 401] {
        let report_with = |successes: usize| {
            let minute = |it| query(it, status) + &query(it + 1, 200).repeat(successes);
            analyze_log(&(0..600).step_by(60).map(minute).collect::<String>())
        };

        assert_report(&report_with(0), Urgency::Act, "requests", &["10 queries", &status.to_string()]);
        assert_eq!(report_with(3).incidents, []);
    }
}

#[test]
fn a_prefix_or_an_export_does_not_change_the_verdict_of_any_format() {
    let nginx_error = |seconds| {
        format!(
            "2026/03/02 {} [error] 9#9: *1 connect() failed (111: Connection refused) while connecting to upstream, \
             client: 10.2.0.4, request: \"POST /loki/api/v1/push HTTP/1.1\"\n",
            clock(seconds)
        )
    };
    let times = || (0..600).step_by(60);
    let formats = CLIENTS.into_iter().chain([Format::Gateway]);
    let logs = formats.map(|format| times().map(|it| format.write(it, 502, "")).collect::<String>());

    for log in logs.chain([times().map(nginx_error).collect()]) {
        let lines = || log.lines().filter(|line| !line.is_empty());
        let prefixed = |prefix: &str| lines().map(|line| [prefix, line, "\n"].concat()).collect::<String>();
        let values: Vec<_> = lines().map(|line| ["1772445600000000000", line]).collect();
        let response =
            serde_json::json!({ "data": { "result": [{ "stream": { "pod": "a-1" }, "values": values }] } });

        for saved in [prefixed("agent-x2k4p agent "), prefixed("2026-03-02 10:00:00 "), response.to_string()]
        {
            let report = analyze_log(&saved);

            assert_eq!(report.verdict, Urgency::Act, "{saved}");
            assert!(report.headline.contains("since 10:00:00"), "{}\n{saved}", report.headline);
        }
    }
}
