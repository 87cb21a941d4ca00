//! Detects the kind of a pasted or dropped input: a log, a config or a "page", which is the response of one
//! of Loki's HTTP endpoints. The user can correct the result.

use ringside_cluster::endpoints::response::SavedResponse;
use ringside_cluster::endpoints::{memberlist, metrics, ready, response};
use ringside_cluster::{pasted, pod_list, recording};
use ringside_config as config;
use ringside_config::release::grouping::Part;
use ringside_config::{ConfigError, MAX_BYTES};

use super::excerpt::Excerpt;
use super::unsupported::{MAX_SNIFF_BYTES, UnsupportedInput};
use super::{archive, unsupported};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum InputKind {
    /// Loki's log lines, either plain or wrapped by a container runtime or an export. Also the fallback for
    /// unrecognised text.
    Log,
    /// Loki's configuration, or values of its Helm chart.
    Config,
    /// A response of `/ring`, `/memberlist` or `/metrics`, or the output of the bookmarklet.
    Page,
}

impl InputKind {
    /// All kinds, in display order.
    pub const ALL: [Self; 3] = [Self::Log, Self::Config, Self::Page];

    /// The identifier used in links and files.
    pub const fn key(self) -> &'static str {
        match self {
            Self::Log => "log",
            Self::Config => "config",
            Self::Page => "page",
        }
    }

    pub const fn title(self) -> &'static str {
        match self {
            Self::Log => "Log",
            Self::Config => "Configuration",
            Self::Page => "Ring page",
        }
    }

    /// The inverse of [`Self::key`].
    pub fn from_key(key: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|kind| kind.key() == key)
    }
}

/// The number of leading bytes that detection needs. It equals the maximum size of a config, because a config
/// can only be parsed as a whole.
pub const DETECTION_BYTES: usize = MAX_BYTES;

/// Detection only inspects this many leading lines.
const MAX_SNIFF_LINES: usize = 400;

/// JSON keys that only appear in endpoint responses, or in Ringside's captures of them.
const RESPONSE_JSON_KEYS: [&str; 7] = [
    "\"ringside_traffic_seconds\"",
    "\"shards\"",
    "\"SortedMembers\"",
    "\"ringside_capture\"",
    "\"ringside_recording\"",
    "\"ingesters\"",
    "\"partitions\"",
];

/// Top-level keys of a config or of Helm values. They only count as a marker if no value follows the colon.
const CONFIG_SECTIONS: [&str; 14] = [
    "auth_enabled",
    "backend",
    "common",
    "compactor",
    "deploymentMode",
    "distributor",
    "ingester",
    "limits_config",
    "loki",
    "memberlist",
    "schema_config",
    "server",
    "singleBinary",
    "storage_config",
];

/// Detects the kind of an input from at most [`DETECTION_BYTES`] leading bytes, and falls back to a log.
/// `is_whole` means that `prefix` is the complete file.
pub fn detect(prefix: &[u8], is_whole: bool) -> InputKind {
    identify(prefix, is_whole).unwrap_or(InputKind::Log)
}

/// Like `detect`, but returns an error for an input that isn't a log, a config or an endpoint response.
pub fn identify(prefix: &[u8], is_whole: bool) -> Result<InputKind, UnsupportedInput> {
    use ConfigError::{Named, Wrapped};

    let bytes = &*archive::decode_text(prefix, DETECTION_BYTES);
    let is_whole = is_whole && bytes.len() < DETECTION_BYTES;
    if let Some(unsupported_input) = unsupported::detect(bytes, is_whole) {
        return Err(unsupported_input);
    }
    let sample = String::from_utf8_lossy(&bytes[..bytes.len().min(MAX_SNIFF_BYTES)]);
    let sample = sample.trim_start();
    if is_endpoint_response(sample) {
        return Ok(InputKind::Page);
    }
    // Loki's objects may come long after the start, and a dashboard before them may quote a log line.
    if !is_whole && begins_like_manifests(&String::from_utf8_lossy(bytes)) {
        return Ok(InputKind::Config);
    }
    if has_log_line(sample) {
        return Ok(InputKind::Log);
    }
    let whole_text = std::str::from_utf8(bytes).ok().filter(|_| is_whole);
    let excerpt = whole_text.and_then(as_excerpt);
    if excerpt == Some(Excerpt::Settings) {
        return Ok(InputKind::Page);
    }
    // A config with a syntax error still counts as a config, so that the error can be reported with its line.
    if has_config_section(sample) {
        return Ok(InputKind::Config);
    }
    let is_config = whole_text.is_some_and(|text| match config::examine_without_fixes(text, None) {
        Ok(_) | Err(Wrapped { .. } | Named { .. }) => true,
        // This also catches a config with a mistake, however it is quoted or indented.
        Err(_) => {
            config::has_known_section(text)
                || !config::find_services(text).is_empty()
                || config::is_of_other_tool(text)
                || Part::read(text).is_some()
                || text.trim_start().starts_with("helm ") && Part::of_script(text).is_some()
        }
    });
    Ok(if is_config {
        InputKind::Config
    } else if excerpt.is_some() || is_non_log_json(sample) {
        // Other JSON counts as an endpoint response, because that parser gives the best error message.
        InputKind::Page
    } else {
        InputKind::Log
    })
}

/// What a whole text is an excerpt of, unless it can be read as a response or a log.
pub fn as_excerpt(text: &str) -> Option<Excerpt> {
    if text.len() > MAX_SNIFF_BYTES || is_endpoint_response(text.trim_start()) || has_log_line(text) {
        return None;
    }
    Excerpt::parse(text)
}

/// Returns a hint on where to open a text that was passed to a command that only accepts `expected`. Returns
/// `None` if the text is of the expected kind, or if no other command can handle it.
pub fn wrong_input_hint(text: &str, expected: Result<InputKind, UnsupportedInput>) -> Option<String> {
    let sample = text[..text.floor_char_boundary(MAX_SNIFF_BYTES)].trim_start();
    let prefix = &text.as_bytes()[..text.len().min(DETECTION_BYTES)];
    let (description, command) = match identify(prefix, text.len() < DETECTION_BYTES) {
        detected if detected == expected => return None,
        Err(UnsupportedInput::Nothing) => return None,
        Err(unsupported_input) => return Some(unsupported_input.to_string()),
        Ok(InputKind::Config) => ("a configuration", "config"),
        Ok(InputKind::Page) if recording::looks_like_recording(sample) => {
            ("a recording of a cluster", "check")
        }
        // A scenario or a question in a fence, or with a typo, may have a key such as `ingesters` too.
        Ok(InputKind::Page) if expected.is_err() && !is_readable_page(text) => return None,
        Ok(InputKind::Page) if is_endpoint_response(sample) => ("a page of a process", "check"),
        Ok(InputKind::Log) if has_log_line(sample) => ("a log", "decode"),
        // A text that isn't recognised counts as a log.
        Ok(_) => return None,
    };
    Some(format!("this is {description}: give it to `ringside {command}`"))
}

fn begins_like_manifests(text: &str) -> bool {
    if let Some(rest) = text.trim_start().strip_prefix('{') {
        // A log in JSON has an object on each line.
        let is_list = text.contains("\"apiVersion\"") && text.contains("\"items\"");
        let is_first_key = |key: &&str| rest.trim_start().starts_with(key);
        return is_list
            && !text.contains("\n{")
            && ["\"apiVersion\"", "\"items\"", "\"kind\""].iter().any(is_first_key);
    }

    let is_key = |key: &str| key.chars().all(|c| c.is_ascii_alphabetic());
    let mut lines = text.lines().filter(|line| !line.trim().is_empty() && !line.starts_with(['#', '-']));
    let first_key = lines.clone().next().and_then(|line| line.split_once(':'));
    first_key.is_some_and(|(key, _)| is_key(key)) && lines.any(|line| line.starts_with("apiVersion:"))
}

fn is_readable_page(text: &str) -> bool {
    pasted::parse(text).is_ok() || pod_list::looks_like_pod_list(text)
}

/// Whether a text is JSON that contains no log lines.
fn is_non_log_json(sample: &str) -> bool {
    const LOG_LINE_KEYS: [&str; 9] =
        ["body", "line", "log", "message", "msg", "MESSAGE", "level", "stream", "textPayload"];
    let has_log_line_key = || LOG_LINE_KEYS.iter().any(|key| sample.contains(&format!("\"{key}\"")));
    sample.starts_with(['{', '['])
        && sample[1..].trim_start().starts_with(['"', '{', '}', '[', ']'])
        && !has_log_line_key()
}

pub(super) fn is_endpoint_response(sample: &str) -> bool {
    // The shell command may precede the first `==> name <==` header.
    is_single_response(sample)
        || sample.contains("==> ") && response::split_responses(sample).any(is_single_response)
}

fn is_single_response(sample: &str) -> bool {
    let has_prefix =
        |prefix: &str| sample.get(..prefix.len()).is_some_and(|actual| actual.eq_ignore_ascii_case(prefix));
    if ["<!doctype", "<html", "# HELP ", "# TYPE "].into_iter().any(has_prefix)
        || pod_list::looks_like_pod_list(sample)
    {
        return true;
    }
    // A table that was copied from a browser.
    const TABLE_HEADERS: [&str; 3] = ["Instance ID\t", "Partition ID\t", "Name\tAddress\tState"];
    let is_table_header = |line: &str| {
        TABLE_HEADERS.iter().any(|header| line.starts_with(header))
            || line.trim_start_matches(['|', ' ']).starts_with("Instance ID")
                && sample.contains("Last Heartbeat")
    };
    if sample.lines().take(MAX_SNIFF_LINES).any(is_table_header) {
        return true;
    }
    // A response may be saved together with its headers or its request. An HTTP error in place of the
    // expected body also counts as an endpoint response.
    let response = SavedResponse::parse(sample);
    if response.status.is_none() && ready::names_blocking_instance(response.body) {
        return false;
    }
    if memberlist::is_memberlist_unused(response.body) {
        return true;
    }
    if response.status.is_some() || ready::parse(response.body).is_some() {
        // A config from `/config` and logs from Loki's API may also be saved with HTTP headers.
        let is_log_or_config = has_log_line(response.body) || has_config_section(response.body);
        return !response.is_ok() || !is_log_or_config;
    }
    if response.body.starts_with('{') {
        // A JSON log may also contain these keys, so text with log lines is excluded.
        RESPONSE_JSON_KEYS.iter().any(|key| response.body.contains(key)) && !has_log_line(response.body)
    } else {
        metrics::parse(response.body).is_some()
    }
}

fn has_log_line(sample: &str) -> bool {
    sample.lines().take(MAX_SNIFF_LINES).any(is_log_line)
}

/// A comment in a configuration may quote a log line, and isn't one.
pub(super) fn is_log_line(line: &str) -> bool {
    let has_any = |fields: &[&str]| fields.iter().any(|field| line.contains(field));
    let level = line.find("level=").or_else(|| line.find("\"level\":"));
    level.is_some_and(|offset| !line[..offset].contains('#'))
        && has_any(&["msg=", "caller=", "ts=", "\"msg\":", "\"caller\":"])
}

/// Whether one of the first lines starts a section that only a config or the chart's values have.
pub(super) fn has_config_section(sample: &str) -> bool {
    sample.lines().take(MAX_SNIFF_LINES).filter_map(|line| line.split_once(':')).any(|(key, rest)| {
        CONFIG_SECTIONS.contains(&key) && (rest.trim().is_empty() || rest.trim_start().starts_with('#'))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn kind_of(text: &str) -> InputKind {
        detect(text.as_bytes(), true)
    }

    #[test]
    fn endpoint_responses_are_detected_with_and_without_headers() {
        for text in [
            r#"{"shards":[{"id":"a"}],"now":"2026-11-22T10:11:36Z"}"#,
            "\u{feff} {\n \"SortedMembers\": []}",
            "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\n\r\n{\"shards\":[",
            "### request\nGET /ring HTTP/1.1\nHost: a\n### response\nHTTP/1.1 200 OK\n\n{\"shards\":null}",
            "{\"ringside_capture\":1,\"pages\":[]}",
            "<!DOCTYPE html><html>",
            "# HELP loki_ring_members Number of members\n",
            "HTTP/1.1 502 Bad Gateway\r\nDate: x\r\n\r\nno healthy upstream",
            "### request\nGET /services HTTP/1.1\n### response\nHTTP/1.1 200 OK\n\ningester => Running\n",
            "Ingester not ready: waiting for 15s after being ready\n",
            "{\"shards\":[]}\n{\"shards\":[]}\n",
            "Ring Status\nCurrent time: 2026-12-01 16:18:52 +0000 UTC\n\nInstance ID\tState\n",
            "Partitions Ring Status\n\nPartition ID\tState\tOwners\n",
            "{\"partitions\":[]}",
            "This instance doesn't use memberlist.",
            "$ curl -s a/ring\n{\"shards\":[]}$ ",
            "NAME   READY   STATUS    RESTARTS   AGE\nloki-0   1/1   Running   0   5d\n",
            "$ for pod in a b; do x; done\n==> a <==\n{\"shards\":[]}\n\n==> b <==\n",
            "==> a <==\nError from server (NotFound): pods \"a\" not found\n",
            "loki_distributor_replication_factor 3\n",
        ] {
            assert_eq!(kind_of(text), InputKind::Page, "{text}");
        }
    }

    #[test]
    fn log_lines_are_detected_in_any_wrapper() {
        for text in [
            "level=warn ts=2026-11-22T10:15:37Z caller=memberlist_client.go:1 msg=\"joining memberlist cluster\"",
            "{\"level\":\"info\",\"msg\":\"x\",\"shards\":3}\n{\"level\":\"info\",\"msg\":\"\\\"shards\\\"\"}",
            "[{\"line\":\"level=info\",\"timestamp\":\"1\"}]",
            "ingester-0 level=error msg=\"memberlist: failed\"",
            "==> a.log <==\nlevel=info msg=x\n\n==> b.log <==\nlevel=info msg=y\n",
            "just words",
            "",
        ] {
            assert_eq!(kind_of(text), InputKind::Log, "{text}");
        }
        assert_eq!(detect(&[0x1f, 0x8b, 8, 0], true), InputKind::Log);
    }

    #[test]
    fn configs_are_detected_even_with_syntax_errors() {
        for text in [
            "memberlist:\n  join_members: [a]\n",
            "loki:\n  commonConfig: {replication_factor: 1}\n",
            "auth_enabled: false\ncommon:\n\tring: x\n",
            "common: # ours\n  ring: {kvstore: {store: memberlist\n",
            "HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\n\r\ncommon:\r\n  replication_factor: 1\r\n",
            "apiVersion: v1\nkind: ConfigMap\ndata:\n  config.yaml: |\n    common: {}\n",
            "    common:\n      replication_factor: [1\n    memberlist:\n      join_members: [a]\n",
            "> common:\n>   replication_factor: [1\n",
            "Hi, this is ours:\n\n    common:\n      replication_factor: 3\n\nWhy does it fail?\n",
            "kind: Secret\nstringData:\n  a.yaml: |\n    common:\n      a: 1\n       b: 2\n",
        ] {
            assert_eq!(kind_of(text), InputKind::Config, "{text}");
        }
    }

    #[test]
    fn long_input_is_detected_from_its_start() {
        let prefix = "memberlist:\n  join_members: [a]\n";
        assert_eq!(detect(prefix.as_bytes(), false), InputKind::Config);
        assert_eq!(detect(b"level=info msg=x\n", false), InputKind::Log);
    }

    #[test]
    fn long_manifests_are_no_log_even_if_they_begin_with_other_programs() {
        for prefix in [
            "---\n# Source: a.yaml\napiVersion: v1\nkind: ConfigMap\ndata:\n  a: level=error msg=x\n",
            "kind: CustomResourceDefinition\napiVersion: apiextensions.k8s.io/v1\n",
            "{\n  \"apiVersion\": \"v1\",\n  \"items\": [\n",
        ] {
            assert_eq!(detect(prefix.as_bytes(), false), InputKind::Config, "{prefix}");
        }
        let audit_log = "{\"kind\":\"Event\",\"apiVersion\":\"v1\",\"items\":[],\"level\":\"x\"}\n".repeat(2);
        for prefix in [&audit_log, "level=info msg=x\napiVersion: v1\n"] {
            assert_eq!(detect(prefix.as_bytes(), false), InputKind::Log, "{prefix}");
        }
    }

    #[test]
    fn a_scenario_in_a_fence_or_below_a_comment_is_not_called_a_page() {
        let hint = |text: &str| wrong_input_hint(text, Err(UnsupportedInput::Simulation));
        let scenario = r#"{"ringside": 2, "name": "x", "until": "1m", "expect": [{"ingesters": 3}]}"#;

        for text in [format!("```json\n{scenario}\n```"), format!("// Ours\n{scenario}")] {
            assert_eq!(hint(&text), None, "{text}");
        }
        assert!(hint(r#"{"shards":[],"now":"2026-11-22T10:11:36Z"}"#).unwrap().contains("ringside check"));
    }

    #[test]
    fn kinds_round_trip_through_their_keys() {
        for kind in InputKind::ALL {
            assert_eq!(InputKind::from_key(kind.key()), Some(kind));
        }
        assert_eq!(InputKind::from_key("other"), None);
    }
}
