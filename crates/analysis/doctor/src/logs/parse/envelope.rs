//! Strips the wrappers that other tools add to a log line: the prefixes of kubectl and stern, the formats of
//! Docker, containerd and journald, Grafana's export formats, and colours. A wrapper provides the pod and the
//! time if the line itself has none.

use std::borrow::Cow;

use ringside_cluster::command::{Environment, Runtime};
use ringside_cluster::platform::neutralize_commands;
use ringside_engine::base::redact::redact;
use serde_json::{Map, Value};

use super::fields::LogFields;
use super::labels::{LINE_KEYS, NAMESPACE_LABELS, POD_LABELS, find_label, find_log_line, split_label_set};
use super::{console, plain, windows};
use crate::logs::timestamp::LogTime;

/// A line without the wrapper of Docker, containerd, journald or the like.
#[derive(Debug, Default)]
pub(crate) struct UnwrappedLine {
    /// The pod, container or host in the wrapper.
    pub(crate) pod: Option<String>,
    /// The time in the wrapper.
    pub(crate) time: Option<LogTime>,
    /// The platform and namespace, as far as the wrapper reveals them.
    pub(crate) platform: Environment,
    pub(crate) body: LineBody,
}

impl UnwrappedLine {
    /// Takes the pod and the namespace from the labels beside a line.
    pub(super) fn read_labels(&mut self, labels: &Map<String, Value>) {
        self.pod = find_label(labels, &POD_LABELS).or(self.pod.take());
        self.platform.namespace = find_label(labels, &NAMESPACE_LABELS).or(self.platform.namespace.take());
        if let Some(unit) = labels.get("_SYSTEMD_UNIT").and_then(Value::as_str) {
            self.platform.set_unit(unit);
        }
    }
}

/// The content of a line.
#[derive(Debug)]
pub(crate) enum LineBody {
    /// Text for [`LogFields::parse`].
    Text(String),
    /// A JSON log line.
    Json(Map<String, Value>),
}

impl Default for LineBody {
    fn default() -> Self {
        Self::Text(String::new())
    }
}

impl LineBody {
    pub(crate) fn fields(&self) -> LogFields<'_> {
        match self {
            Self::Text(text) => LogFields::parse(text),
            Self::Json(object) => LogFields::from_json(object),
        }
    }
}

/// The month abbreviations with which a syslog line can begin.
const MONTHS: &str = "JanFebMarAprMayJunJulAugSepOctNovDec";

/// Prefixes that mark the start of a logfmt or JSON line.
const LINE_START_MARKERS: [&str; 9] =
    ["level=", "ts=", "lvl=", "caller=", "time=", "t=", "msg=", "{\"", "logger="];

/// The maximum number of nested wrappers that are stripped. Real lines have up to three (stern, Docker's
/// JSON, a timestamp).
const MAX_WRAPPER_DEPTH: usize = 5;

/// The actual log line must start within this many bytes.
pub(crate) const MAX_PREFIX_BYTES: usize = 300;

/// Removes the wrappers of a line, and credentials in its URLs.
pub(crate) fn unwrap_line(line: &str) -> UnwrappedLine {
    let mut unwrapped = UnwrappedLine::default();
    let mut text =
        neutralize_commands(&redact(&straighten_quotes(&strip_markup(&strip_ansi(line))))).into_owned();
    text = windows::translate_errors(text);
    for _ in 0..MAX_WRAPPER_DEPTH {
        if let Some(line) = console::zerolog_to_logfmt(&text) {
            text = line;
            break;
        }
        if let Some((pod, line)) = console::parse_grafana_row(&text) {
            unwrapped.pod = Some(pod.to_owned());
            text = line;
            break;
        }
        text = console::otel_to_json(&text).unwrap_or(text);
        if text.starts_with('{')
            && let Ok(Value::Object(object)) = serde_json::from_str::<Value>(&text)
        {
            match unwrap_json(object, &mut unwrapped) {
                Ok(inner) => text = strip_ansi(&inner).trim().to_owned(),
                Err(object) => return UnwrappedLine { body: LineBody::Json(object), ..unwrapped },
            }
            continue;
        }
        if LINE_START_MARKERS.iter().any(|marker| text.starts_with(marker)) {
            break;
        }
        if let Some((labels, line)) = split_label_set(&text) {
            unwrapped.read_labels(&labels);
            text = line.to_owned();
            continue;
        }
        let length = match prefix_len(&text) {
            0 => unstructured_prefix_len(&text, unwrapped.time.is_some()),
            length => length,
        };
        if length == 0 {
            break;
        }
        read_prefix(&text[..length], &mut unwrapped);
        text = text[length..].trim_start().to_owned();
    }
    unwrapped.body = LineBody::Text(text);
    unwrapped
}

/// Returns the line inside a JSON wrapper. If the object is the log line itself rather than a wrapper,
/// returns it as the `Err`.
fn unwrap_json(
    object: Map<String, Value>,
    unwrapped: &mut UnwrappedLine,
) -> Result<String, Map<String, Value>> {
    if object.contains_key("msg") {
        return Err(object);
    }
    let time_keys = ["timestamp", "time", "ts", "tsNs", "@timestamp", "__REALTIME_TIMESTAMP", "date", "Date"];
    let time = time_keys.iter().find_map(|name| match object.get(*name)? {
        Value::String(text) => LogTime::parse(text),
        Value::Number(number) => LogTime::parse(&number.to_string()),
        _ => None,
    });
    let text_field = || LINE_KEYS.iter().find_map(|key| Some((*key, object.get(*key)?.as_str()?)));
    let line = match (find_log_line(&object), text_field()) {
        (Some(line), _) => Some(line),
        // Some loggers use `message` instead of `msg`. With a level, the object is the log line itself.
        (None, Some(("message", _))) if object.contains_key("level") => None,
        (None, Some((_, text))) => Some(text.to_owned()),
        (None, None) => return Err(object),
    };
    unwrapped.time = time.or(unwrapped.time);
    unwrapped.read_labels(&object);
    line.ok_or(object)
}

/// The offset of the P with which containerd marks a line that the next one continues.
pub(crate) fn partial_tag(line: &str) -> Option<usize> {
    let (time, rest) = line.split_once(' ')?;
    (rest.starts_with("stderr P ") || rest.starts_with("stdout P ")).then_some(time.len() + " stderr ".len())
}

/// Appends `next` if `line` is partial. Returns whether it did.
pub(crate) fn append_part(line: &mut String, next: &str) -> bool {
    let Some(offset) = partial_tag(line) else { return false };
    let [_, _, tag @ ("P" | "F"), part] = next.splitn(4, ' ').collect::<Vec<_>>()[..] else { return false };
    line.replace_range(offset..=offset, tag);
    line.push_str(part);
    true
}

/// Whether `text` looks like the start of a log line, not like the rest of a wrapped one.
pub(crate) fn is_line_start(text: &str) -> bool {
    let text = strip_ansi(text);
    let text = text.trim_start().trim_start_matches("> ");
    let word = text.split([' ', '\t']).next().unwrap_or_default();
    let markers = ["level=", "ts=", "lvl=", "caller=", "time=", "t=", "{", "["];
    let is_month = word.len() == 3 && MONTHS.contains(word);
    markers.iter().any(|marker| text.starts_with(marker))
        || is_month
        || LogTime::parse(word).is_some()
        || has_tool_prefix(text)
}

/// Whether the text has a prefix followed by `ts=` or JSON. Other fields don't count, because they may also
/// be in the continuation of a wrapped line.
fn has_tool_prefix(text: &str) -> bool {
    let leading_text = &text[..text.floor_char_boundary(MAX_PREFIX_BYTES)];
    [" ts=", "\tts=", " {\"", "\t{\""].iter().any(|marker| leading_text.contains(marker))
}

/// Returns the length in bytes of a prefix that other tools added; 0 if there is none.
fn prefix_len(text: &str) -> usize {
    // The labels after a timestamp are a wrapper of their own.
    let (word, rest) = text.split_once([' ', '\t']).unwrap_or_default();
    if rest.starts_with('{') && LogTime::parse(word).is_some() {
        return word.len() + 1;
    }
    let start = structured_start_offset(text);
    // Lines in other formats may have JSON or fields further on.
    let before = if start > 0 { &text[..start] } else { text };
    if let Some(earlier_start) = plain::find_start(before).or_else(|| console::find_otel_start(before)) {
        return earlier_start;
    }
    if start > 0 {
        return start;
    }
    let len_if_text_follows = |length: usize| if text.len() > length { length } else { 0 };
    // In an unstructured line, only unambiguous prefixes count: `[pod/name/container]`, a timestamp, or
    // containerd's stream name.
    if text.starts_with("[pod/") {
        return text.find(']').map_or(0, |end| len_if_text_follows(end + 1));
    }
    if LogTime::parse(word).is_some() {
        return len_if_text_follows(word.len() + 1);
    }
    if ["stdout F ", "stderr F ", "stdout P ", "stderr P "].iter().any(|marker| text.starts_with(marker)) {
        return len_if_text_follows(9);
    }
    0
}

/// Returns the length of a prefix before an unstructured line, such as a panic; 0 if there is none.
fn unstructured_prefix_len(text: &str, follows_timestamp: bool) -> usize {
    /// The beginnings of the unstructured lines that matter.
    const UNSTRUCTURED_STARTS: [&str; 5] =
        ["panic: ", "fatal error: ", "goroutine ", "failed parsing config", "[ERR] memberlist"];

    let is_name = |word: &str| word.chars().all(|c| c.is_ascii_alphanumeric() || "-_./@".contains(c));
    let leading_text = &text[..text.floor_char_boundary(MAX_PREFIX_BYTES)];
    // `loki-1  | ` (Docker Compose), `loki_loki.1.x8f2@node1    | ` (Swarm).
    if let Some((service, _)) = leading_text.split_once("| ")
        && !service.trim().is_empty()
        && is_name(service.trim())
    {
        return service.len() + 2;
    }
    // `[loki] ` after a timestamp (Canonical's Pebble service manager).
    if follows_timestamp
        && let Some((service, _)) = leading_text.strip_prefix('[').and_then(|rest| rest.split_once("] "))
        && is_name(service)
        && service.chars().all(|c| !c.is_ascii_uppercase())
    {
        return service.len() + 3;
    }
    // `Nov 22 10:00:09 node1 loki[77]: ` (journald).
    let mut words = leading_text.split_inclusive(' ').filter(|word| *word != " ");
    if words.next().is_some_and(|month| month.len() == 4 && cannot_be_pod_name(month.trim()))
        && let Some((before, _)) = leading_text.split_once("]: ")
        && matches!(before.split_whitespace().count(), 4 | 5)
    {
        return before.len() + 3;
    }
    // `loki-0 loki ` (stern).
    let start =
        UNSTRUCTURED_STARTS.iter().filter_map(|beginning| leading_text.find(beginning)).min().unwrap_or(0);
    let is_prefix = leading_text[..start].ends_with(' ')
        && leading_text[..start].split_whitespace().count() <= 3
        && leading_text[..start].split_whitespace().all(is_name)
        && leading_text[..start].contains(|c: char| c == '-' || c.is_ascii_digit());
    if is_prefix { start } else { 0 }
}

/// Removes the markup that chats, tickets and terminals put around a line: `> `, code fences, box-drawing
/// borders and backticks.
fn strip_markup(text: &str) -> Cow<'_, str> {
    let mut text = text.trim();
    while let Some(quoted) = text.strip_prefix("> ") {
        text = quoted.trim_start();
    }
    let text = text.trim_matches(['│', '┃']).trim();
    if text.starts_with("```") {
        return if text.contains(' ') { text } else { "" }.into();
    }
    // A list item may have a message and its error in two separate code spans.
    let item = text.strip_prefix("- ").or_else(|| text.strip_prefix("* ")).unwrap_or(text);
    if !item.starts_with('`') {
        return text.into();
    }
    let pieces: Vec<_> = item.split('`').skip(1).step_by(2).filter(|piece| !piece.is_empty()).collect();
    match pieces[..] {
        [piece] => piece.into(),
        _ => pieces.join(": ").into(),
    }
}

/// Replaces curly quotes around logfmt values with straight ones. Forums convert quotes when a log is posted.
fn straighten_quotes(text: &str) -> Cow<'_, str> {
    const CURLY_VALUE_START: &str = "=“";
    const CURLY_QUOTES: [char; 2] = ['“', '”'];

    if !text.contains(CURLY_VALUE_START) {
        return text.into();
    }
    let (mut out, mut rest) = (String::with_capacity(text.len()), text);
    while let Some((before, value)) = rest.split_once(CURLY_VALUE_START) {
        out.push_str(before);
        out.push_str("=\"");
        // A closing quote is followed by the end of the line or by the next field.
        let is_closing = |(offset, quote): &(usize, &str)| {
            let after = &value[offset + quote.len()..];
            let field = after.strip_prefix(' ').map(|next| next.split([' ', '=']).next().unwrap_or_default());
            after.trim().is_empty() || field.is_some_and(|field| after[1 + field.len()..].starts_with('='))
        };
        let closing_quote = value.match_indices(CURLY_QUOTES).find(is_closing).unwrap_or((value.len(), ""));
        let inside = value[..closing_quote.0].replace("\\“", "“").replace("\\”", "”");
        out.push_str(&inside.replace(CURLY_QUOTES, "\\\""));
        out.push('"');
        rest = &value[closing_quote.0 + closing_quote.1.len()..];
    }
    out.push_str(rest);
    out.into()
}

/// Returns the offset of the first logfmt field or JSON object that begins a word near the start of `text`; 0
/// if there is none.
fn structured_start_offset(text: &str) -> usize {
    let leading_text = &text[..text.floor_char_boundary(MAX_PREFIX_BYTES)];
    // A quoted value cannot contain the start of the line.
    let first_quote = leading_text.find("=\"").unwrap_or(leading_text.len());
    let word_starts = leading_text.match_indices([' ', '\t', ':', '|', ']']).map(|(offset, _)| offset + 1);
    let starts_line =
        |offset: &usize| LINE_START_MARKERS.iter().any(|marker| leading_text[*offset..].starts_with(marker));
    let start = word_starts.take_while(|offset| *offset <= first_quote).find(starts_line).unwrap_or(0);
    // Unknown markup may touch the level, which must not be cut off with it.
    ["level=warn", "level=error"].iter().find_map(|level| leading_text[..start].find(level)).unwrap_or(start)
}

/// Extracts the time, the pod and the platform from a prefix into `unwrapped`.
fn read_prefix(prefix: &str, unwrapped: &mut UnwrappedLine) {
    if let Some(inside) = prefix.trim_start().strip_prefix("[pod/").and_then(|rest| rest.split(']').next()) {
        unwrapped.pod = inside.split('/').next().map(str::to_owned);
        unwrapped.platform.runtime = Some(Runtime::Kubernetes);
        let rest = prefix.split_once(']').map_or("", |(_, rest)| rest);
        unwrapped.time = rest.split_whitespace().find_map(LogTime::parse).or(unwrapped.time);
        return;
    }
    let mut words = Vec::new();
    for word in prefix.split([' ', '\t', '|', '›', '│', '>']).filter(|word| !word.is_empty()) {
        if let Some(time) = LogTime::parse(word) {
            unwrapped.time = Some(time);
        } else if !cannot_be_pod_name(word) {
            words.push(word.trim_end_matches(':'));
        }
    }
    // `pod container` (stern), `namespace pod container`, `host program[pid]:` (journald), `service` (Docker Compose).
    let pod = match words[..] {
        [name] | [name, _] | [_, name, _] => Some(name),
        // Four or more words are prose, not a prefix.
        _ => None,
    };
    let valid_name = pod.map(bare_pod_name).filter(|word| {
        word.len() <= 253 && word.chars().all(|c| c.is_ascii_alphanumeric() || "-_./".contains(c))
    });
    if let Some(name) = valid_name {
        unwrapped.pod = Some(name.to_owned());
        match words[..] {
            [namespace, _, _] => unwrapped.platform.namespace = Some(namespace.to_owned()),
            // Only Docker Compose and Swarm end their prefix with `|`.
            _ if prefix.trim_end().ends_with('|') => unwrapped.platform.runtime = Some(Runtime::Compose),
            [_, process] if let Some((unit, _pid)) = process.split_once('[') => {
                unwrapped.platform.set_unit(unit)
            }
            _ => {}
        }
    }
}

/// The name in `logs/loki-0.log:12` (grep), `[loki-0]` (kubetail), `logs/loki-0[loki]` (kail) or
/// `loki.1.x8f2@node1` (Swarm).
fn bare_pod_name(word: &str) -> &str {
    if word.ends_with(']') && !word.starts_with('[') && !word.contains('/') {
        // That is syslog's `program[pid]`.
        return word;
    }
    let name = word.trim_start_matches('[').split(['[', ']', '@']).next().unwrap_or(word);
    let name = name.split_once(".log:").map_or(name.trim_end_matches(".log"), |(file, _)| file);
    name.rsplit('/').next().unwrap_or(name)
}

/// Whether a word in a prefix can't be a pod name: `stdout` or `stderr`, part of a syslog date, or
/// punctuation.
fn cannot_be_pod_name(word: &str) -> bool {
    matches!(word, "stdout" | "stderr" | "F" | "P" | "+" | "-" | "•" | "Error:" | "ERROR:" | "error:")
        || word.chars().all(|c| c.is_ascii_digit() || ":.,+-/TZ".contains(c))
        || (word.len() == 3 && MONTHS.contains(word))
        || !word.contains(|c: char| c.is_ascii_alphabetic())
}

/// Removes colours and other terminal escape sequences.
pub(crate) fn strip_ansi(text: &str) -> Cow<'_, str> {
    if text.contains('\u{1b}') { anstream::adapter::strip_str(text).collect() } else { text.into() }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LINE: &str = "level=warn ts=2024-08-19T12:56:15.6Z caller=a.go:1 msg=\"x y\"";

    fn pod_and_time(line: &str) -> (Option<String>, Option<String>) {
        let unwrapped = unwrap_line(line);
        assert_eq!(unwrapped.body.fields().msg, "x y", "{line}");
        (unwrapped.pod, unwrapped.time.map(LogTime::time_of_day))
    }

    #[test]
    fn prefixes_and_wrappers_give_pod_and_time() {
        let escaped = serde_json::to_string(LINE).unwrap();
        for (line, pod, time) in [
            (LINE.to_owned(), None, None),
            (format!("[pod/loki-0/loki] {LINE}"), Some("loki-0"), None),
            (format!("[pod/loki-0/loki] 2024-08-19T12:56:16Z {LINE}"), Some("loki-0"), Some("12:56:16")),
            (format!("loki-0 loki {LINE}"), Some("loki-0"), None),
            (format!("loki-0 loki 2024-08-19T12:56:16.123456789Z {LINE}"), Some("loki-0"), Some("12:56:16")),
            (format!("logging loki-0 loki {LINE}"), Some("loki-0"), None),
            (format!("logging loki-0 › loki {LINE}"), Some("loki-0"), None),
            (format!("2024-08-19T12:56:16+02:00 stderr F {LINE}"), None, Some("10:56:16")),
            (format!("2024-08-19T12:56:16.000Z\t{LINE}"), None, Some("12:56:16")),
            (format!("Aug 19 12:56:16 node7 loki[812]: {LINE}"), Some("node7"), None),
            (format!("loki-1  | {LINE}"), Some("loki-1"), None),
            (
                format!("{{\"log\":{escaped},\"stream\":\"stderr\",\"time\":\"2024-08-19T12:56:16Z\"}}"),
                None,
                Some("12:56:16"),
            ),
            (
                format!(
                    "{{\"line\":{escaped},\"timestamp\":\"1724072176000000000\",\"fields\":{{\"pod\":\"loki-2\"}}}}"
                ),
                Some("loki-2"),
                Some("12:56:16"),
            ),
            (
                format!(
                    "{{\"MESSAGE\":{escaped},\"__REALTIME_TIMESTAMP\":\"1724072176000000\",\"_HOSTNAME\":\"n1\"}}"
                ),
                Some("n1"),
                Some("12:56:16"),
            ),
            (format!("\u{1b}[35mloki-0\u{1b}[0m \u{1b}[36mloki\u{1b}[0m {LINE}"), Some("loki-0"), None),
        ] {
            let expected = (pod.map(str::to_owned), time.map(str::to_owned));
            assert_eq!(pod_and_time(&line), expected, "{line}");
        }
    }

    #[test]
    fn unstructured_text_loses_only_unambiguous_prefixes() {
        let message_of = |line: &str| unwrap_line(line).body.fields().msg.into_owned();
        assert_eq!(
            message_of("[pod/loki-0/loki] 2024-08-19T12:56:16Z [ERR] memberlist: x"),
            "[ERR] memberlist: x"
        );
        assert_eq!(message_of("at least 2 live replicas required"), "at least 2 live replicas required");
        for prefix in [
            "2024-08-19T12:56:16Z stderr F ",
            "loki-0 loki ",
            "loki-1  | ",
            "loki_loki.1.x8f2k@node1    | ",
            "Aug 19 12:56:16 node7 loki[812]: ",
            "2024-08-19T12:56:16.000Z [loki] ",
            "> ",
        ] {
            assert_eq!(message_of(&format!("{prefix}panic: x")), "panic: x", "{prefix}");
        }
        assert_eq!(message_of("recovered from panic: x"), "recovered from panic: x");
        assert_eq!(message_of("```logs"), "");
    }

    #[test]
    fn curly_quotes_are_read_as_quotes() {
        let unwrapped = unwrap_line("level=error msg=“x y” err=“Get “http://a/b”: no”");
        let fields = unwrapped.body.fields();
        assert_eq!((fields.msg.as_ref(), fields.get("err")), ("x y", Some("Get \"http://a/b\": no")));
        for line in ["a=“", "=“x”=“"] {
            unwrap_line(line);
        }
    }

    #[test]
    fn deep_or_broken_wrappers_terminate() {
        let mut line = LINE.to_owned();
        for _ in 0..20 {
            line = format!("{{\"log\":{}}}", serde_json::to_string(&line).unwrap());
        }
        unwrap_line(&line);
        for line in
            ["\u{1b}[", "\u{1b}", "\u{1b}]x", "[pod/", "[pod/]", "{\"log\":1}", "é level=", "stderr F "]
        {
            unwrap_line(line);
        }
    }
}
