//! `LoggedRequest`: a push or a query as one line reports it, whether Loki, its gateway or a client wrote that line.

use ringside_engine::base::logfmt::Level;

use super::fields::LogFields;
use super::plain::PlainFormat;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum RequestKind {
    Push,
    Query,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Reporter {
    Loki,
    Gateway,
    Client,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct LoggedRequest {
    pub(crate) reporter: Reporter,
    pub(crate) kind: RequestKind,
    /// `None` if there was no response.
    pub(crate) status: Option<u16>,
    /// The body of the response, or else why there was none. It is empty if the line has neither.
    pub(crate) error: String,
    /// Whether the client says that it has dropped the lines.
    pub(crate) is_given_up: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Outcome {
    Succeeded,
    /// Another attempt may succeed.
    Failed,
    /// A push got a status after which clients don't retry.
    Rejected,
    /// The client says that it has dropped the lines.
    GivenUp,
    /// A query was cancelled or had no credentials, as happens now and then in any cluster.
    UpToSender,
}

impl Outcome {
    pub(crate) const fn is_loss(self) -> bool {
        matches!(self, Self::Rejected | Self::GivenUp)
    }
}

/// Only the start of a message is searched, because Loki ends it with all headers of the request.
const MAX_MESSAGE_BYTES: usize = 2_000;

/// What clients write before the status, and what they write between the status and the body.
const CLIENT_WORDINGS: [(&str, &str); 3] = [
    // Alloy and Promtail
    ("server returned HTTP status ", "): "),
    // The OTLP exporter of the OpenTelemetry Collector, and its former exporter for Loki
    ("responded with HTTP Status Code ", "Message="),
    ("HTTP ", "\": "),
];

/// The ruler and the compactor serve these. Many clusters have no ruler, although Grafana asks for it.
const SIDE_PATHS: [&str; 3] = ["/rules", "/alerts", "/delete"];

impl RequestKind {
    /// For a proxy, which may also serve other programs.
    fn of_loki_path(path: &str) -> Option<Self> {
        let is_of_loki = ["/loki/api/v1/", "/api/prom/", "/otlp/v1/logs"].iter().any(|it| path.contains(it));
        is_of_loki.then(|| Self::of_own_path(path))?
    }

    /// For the server's own log. Mimir and Cortex write the same lines as Loki, with other paths.
    fn of_own_path(path: &str) -> Option<Self> {
        let path = path.split('?').next()?;
        if ["/api/v1/push", "/api/prom/push", "/otlp/v1/logs"].iter().any(|push| path.contains(push)) {
            return Some(Self::Push);
        }
        let start = path.find("/api/v1/").map(|it| it + "/api/v1".len());
        let endpoint = &path[start.or_else(|| Some(path.find("/api/prom/")? + "/api/prom".len()))?..];
        (!SIDE_PATHS.iter().any(|side| endpoint.starts_with(side))).then_some(Self::Query)
    }
}

/// Whether a client's line is about metrics or profiles, which go to another program than Loki.
pub(crate) fn is_for_other_backend(fields: &LogFields<'_>) -> bool {
    let component = fields.get("component_id").or_else(|| fields.get("component")).unwrap_or_default();
    ["prometheus.remote_write", "prometheus.write", "pyroscope.write"]
        .iter()
        .any(|it| component.starts_with(it))
}

impl LoggedRequest {
    /// `POST /loki/api/v1/push (500) 1ms Response: "BODY"`
    pub(crate) fn of_loki(fields: &LogFields<'_>) -> Option<Self> {
        let text = &fields.msg[..fields.msg.floor_char_boundary(MAX_MESSAGE_BYTES)];
        let (path, status, rest) = [(" (500) ", 500), (" (502) ", 502), (" (503) ", 503), (" (504) ", 504)]
            .into_iter()
            .find_map(|(marker, status)| text.split_once(marker).map(|(path, rest)| (path, status, rest)))?;
        // The client or the process itself has cancelled the request, so nothing has failed.
        if rest.contains("context canceled") {
            return None;
        }

        let body = rest.split_once("Response: ").map_or("", |(_, body)| body);
        let body = body.split_once(" ws: ").map_or(body, |(body, _)| body);
        let error = body.trim_matches('"').trim_end_matches("\\n").to_owned();
        let kind = RequestKind::of_own_path(path)?;
        Some(Self { reporter: Reporter::Loki, kind, status: Some(status), error, is_given_up: false })
    }

    /// Also returns the requests that succeeded, but not a query that its sender got wrong.
    pub(crate) fn of_gateway(fields: &LogFields<'_>) -> Option<Self> {
        let (status, error) = match fields.plain_format? {
            PlainFormat::Access => (Some(fields.get("status")?.parse().ok()?), ""),
            PlainFormat::NginxError if fields.level == Level::Error => (None, &*fields.msg),
            _ => return None,
        };
        let kind = RequestKind::of_loki_path(fields.get("path")?)?;
        let is_senders_fault =
            kind == RequestKind::Query && matches!(status, Some(400 | 402..=428 | 430..=498));
        let request =
            Self { reporter: Reporter::Gateway, kind, status, error: error.into(), is_given_up: false };
        (!is_senders_fault).then_some(request)
    }

    /// For a line that the catalogue knows as a client's. `None` if a collector sends something other than logs.
    pub(crate) fn of_client(fields: &LogFields<'_>, is_given_up: bool) -> Option<Self> {
        let signal = ["otelcol.signal", "data_type"].iter().find_map(|name| fields.get(name));
        let text = fields.errors().next().unwrap_or(&fields.msg);
        let is_of_collector = fields.msg.contains("Exporting failed");
        if is_of_collector && signal.map_or(!text.contains("/v1/logs"), |signal| signal != "logs") {
            return None;
        }

        let response = CLIENT_WORDINGS.iter().find_map(|(before_status, before_body)| {
            let (status, rest) = text.split_once(before_status)?.1.split_at_checked(3)?;
            let body = rest.split_once(before_body).map_or("", |(_, body)| body);
            Some((status.parse().ok()?, body.split(", Details=").next()?))
        });
        let (status, error) = match response {
            Some((status, body)) => (Some(status), body),
            None => {
                let status = fields.get("status").and_then(|it| it.parse().ok()).filter(|it| *it >= 100);
                (status, fields.errors().next().unwrap_or_default())
            }
        };
        // A proxy's error page only repeats the status.
        let error = if error.starts_with('<') { "" } else { error.trim() };
        Some(Self {
            reporter: Reporter::Client,
            kind: RequestKind::Push,
            status,
            error: error.into(),
            is_given_up,
        })
    }

    pub(crate) const fn outcome(&self) -> Outcome {
        match (self.kind, self.status) {
            _ if self.is_given_up => Outcome::GivenUp,
            (_, Some(..300)) => Outcome::Succeeded,
            (RequestKind::Query, Some(401 | 499)) => Outcome::UpToSender,
            (RequestKind::Push, Some(300..=407 | 409..=428 | 430..=498)) => Outcome::Rejected,
            _ => Outcome::Failed,
        }
    }

    pub(crate) fn is_server_error(&self) -> bool {
        self.status >= Some(500)
    }

    /// The line that Loki writes for such a request. The catalogue knows the errors in that form.
    pub(crate) fn to_line_of_loki(&self) -> LogFields<'static> {
        let path = match self.kind {
            RequestKind::Push => "POST /loki/api/v1/push",
            RequestKind::Query => "GET /loki/api/v1/query_range",
        };
        // Loki answers an OTLP client with 503 in place of 500, because only that makes it retry.
        let status = self.status.map_or(0, |status| status.min(500));
        let msg = format!("{path} ({status}) 0s Response: \"{}\"", self.error);
        // A limit's error stands in this field of Loki's line.
        let pairs = vec![("details".into(), self.error.clone().into())];
        LogFields { level: Level::Warn, msg: msg.into(), is_structured: true, pairs, ..LogFields::default() }
    }
}
