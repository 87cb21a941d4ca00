//! A failed push gets the same verdict in the log of a client, of the gateway and of Loki.
//!
//! The formats are those of dskit's middleware/logging.go, the clients in Alloy and Promtail, the Collector's
//! otlphttpexporter and retry_sender.go, Fluent Bit's plugins/out_loki/loki.c, and the chart's `gateway.nginxConfig`.

use ringside_doctor::logs::LogReport;
use ringside_finding::Urgency;

use super::{analyze_log, summary_text};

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
enum Format {
    Loki,
    Alloy,
    Promtail,
    Collector,
    FluentBit,
    Gateway,
}

const CLIENTS: [Format; 4] = [Format::Alloy, Format::Promtail, Format::Collector, Format::FluentBit];

impl Format {
    fn write(self, seconds: u32, status: u16, error: &str) -> String {
        let clock = format!("10:{:02}:{:02}", seconds / 60, seconds % 60);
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
fn one_push_that_is_retried_stays_calm_and_one_that_is_dropped_does_not() {
    for (status, error, _) in ERRORS {
        for format in CLIENTS.into_iter().chain([Format::Gateway]) {
            let report = analyze_log(&format.write(0, status, error));
            let expected = if status == 401 { Urgency::Act } else { Urgency::Wait };

            assert_eq!(report.verdict, expected, "{format:?}, {error}: {}", summary_text(&report));
        }
    }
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
