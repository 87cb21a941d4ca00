//! Removes what other tools add to a line: prefixes of kubectl and stern, wrappers of Docker, containerd and
//! journald, Grafana's exports, colours. They provide the pod and time if the line itself has none.

use std::borrow::Cow;

use serde_json::{Map, Value};

use super::console;
use super::fields::Fields;
use crate::base::redact::redact;
use crate::cluster::platform::{Place, Tool, unmark_commands};
use crate::doctor::logs::timestamp::Stamp;

/// A line without the wrapper of Docker, containerd, journald or the like.
#[derive(Debug, Default)]
pub(crate) struct Unwrapped {
    /// The pod, container or host in the wrapper.
    pub(crate) pod: Option<String>,
    /// The time in the wrapper.
    pub(crate) time: Option<Stamp>,
    /// Where that runs, as far as the wrapper tells.
    pub(crate) place: Place,
    pub(crate) body: Body,
}

/// The content of a line.
#[derive(Debug)]
pub(crate) enum Body {
    /// Text for [`Fields::parse`].
    Text(String),
    /// A JSON log line.
    Json(Map<String, Value>),
}

impl Default for Body {
    fn default() -> Self {
        Self::Text(String::new())
    }
}

impl Body {
    /// The parts of the line.
    pub(crate) fn fields(&self) -> Fields<'_> {
        match self {
            Self::Text(text) => Fields::parse(text),
            Self::Json(object) => Fields::of_json(object),
        }
    }
}

/// How syslog begins a line.
const MONTHS: &str = "JanFebMarAprMayJunJulAugSepOctNovDec";

/// How the first field of a line begins, or the line if it is JSON.
const SIGNS: [&str; 9] = ["level=", "ts=", "lvl=", "caller=", "time=", "t=", "msg=", "{\"", "logger="];

/// Maximum nesting of wrappers. Real ones have three levels (stern, Docker's JSON, a timestamp).
const MOST_LAYERS: usize = 5;

/// Maximum position at which the line itself may start.
pub(crate) const LONGEST_PREFIX: usize = 300;

/// Removes the wrappers of a line, and credentials in its URLs.
pub(crate) fn unwrap(line: &str) -> Unwrapped {
    let mut unwrapped = Unwrapped::default();
    let mut text = unmark_commands(&redact(&straight(&bare(&plain(line))))).into_owned();
    for _ in 0..MOST_LAYERS {
        if let Some(line) = console::logfmt(&text) {
            text = line;
            break;
        }
        if let Some((pod, line)) = console::table(&text) {
            unwrapped.pod = Some(pod.to_owned());
            text = line;
            break;
        }
        text = console::collector(&text).unwrap_or(text);
        if text.starts_with('{')
            && let Ok(Value::Object(object)) = serde_json::from_str::<Value>(&text)
        {
            match open_json(object, &mut unwrapped) {
                Ok(inner) => text = plain(&inner).trim().to_owned(),
                Err(object) => {
                    unwrapped.body = Body::Json(object);
                    return unwrapped;
                }
            }
            continue;
        }
        if SIGNS.iter().any(|sign| text.starts_with(sign)) {
            break;
        }
        let length = match prefix(&text) {
            0 => plain_prefix(&text, unwrapped.time.is_some()),
            length => length,
        };
        match length {
            0 => break,
            length => {
                read_prefix(&text[..length], &mut unwrapped);
                text = text[length..].trim_start().to_owned();
            }
        }
    }
    unwrapped.body = Body::Text(text);
    unwrapped
}

/// The line inside a JSON wrapper, or the object itself if it is not a wrapper.
fn open_json(
    mut object: Map<String, Value>,
    unwrapped: &mut Unwrapped,
) -> Result<String, Map<String, Value>> {
    let names = ["line", "log", "MESSAGE", "body", "message", "Line"];
    let is_line_itself = object.contains_key("msg");
    let key = names.into_iter().find(|name| object.get(*name).is_some_and(Value::is_string));
    let Some(key) = key.filter(|_| !is_line_itself) else { return Err(object) };
    let times = ["timestamp", "time", "ts", "tsNs", "@timestamp", "__REALTIME_TIMESTAMP", "date", "Date"];
    let time = times.iter().find_map(|name| match object.get(*name)? {
        Value::String(text) => Stamp::parse(text),
        Value::Number(number) => Stamp::parse(&number.to_string()),
        _ => None,
    });
    let maps = label_maps(&object);
    let pod = label(&maps, &LABELS);
    unwrapped.place.namespace = label(&maps, &NAMESPACES).or(unwrapped.place.namespace.take());
    // Some loggers use `message` instead of `msg`. If there is a level next to it, this is the line itself.
    if key == "message" && object.contains_key("level") {
        unwrapped.time = time.or(unwrapped.time);
        unwrapped.pod = pod.or(unwrapped.pod.take());
        return Err(object);
    }
    unwrapped.time = time.or(unwrapped.time);
    unwrapped.pod = pod.or(unwrapped.pod.take());
    match object.remove(key) {
        Some(Value::String(text)) => Ok(text),
        _ => Err(object),
    }
}

/// Labels that may have the name of the pod, from the most specific to the least.
pub(crate) const LABELS: [&str; 11] = [
    "pod",
    "pod_name",
    "podName",
    "k8s_pod_name",
    "instance",
    "container_name",
    "container",
    "CONTAINER_NAME",
    "hostname",
    "_HOSTNAME",
    "host",
];

/// The same for its namespace.
const NAMESPACES: [&str; 4] = ["namespace", "namespace_name", "k8s_namespace_name", "k8s.namespace.name"];

/// Where a wrapper may have its labels.
fn label_maps(object: &Map<String, Value>) -> Vec<&Map<String, Value>> {
    let nested = ["kubernetes", "fields", "labels", "stream", "attributes", "resource"];
    let maps = nested.iter().filter_map(|name| object.get(*name)?.as_object());
    maps.chain([object]).collect()
}

/// The first of these labels that a wrapper has.
fn label(maps: &[&Map<String, Value>], labels: &[&str]) -> Option<String> {
    labels.iter().find_map(|name| {
        let named = maps.iter().find_map(|map| map.get(*name)?.as_str());
        named.filter(|text| !text.is_empty() && text.len() <= 253).map(str::to_owned)
    })
}

/// Whether `text` looks like the start of a log line, not like the rest of a wrapped one.
pub(crate) fn begins_a_line(text: &str) -> bool {
    let text = plain(text);
    let text = text.trim_start().trim_start_matches("> ");
    let word = text.split([' ', '\t']).next().unwrap_or_default();
    let signs = ["level=", "ts=", "lvl=", "caller=", "time=", "t=", "{", "["];
    let is_month = word.len() == 3 && MONTHS.contains(word);
    signs.iter().any(|sign| text.starts_with(sign))
        || is_month
        || Stamp::parse(word).is_some()
        || has_prefix(text)
}

/// Whether there is a prefix before the time or the JSON. Other parts of a line could also start a wrapped piece.
fn has_prefix(text: &str) -> bool {
    let head = &text[..text.floor_char_boundary(LONGEST_PREFIX)];
    [" ts=", "\tts=", " {\"", "\t{\""].iter().any(|sign| head.contains(sign))
}

/// Length in bytes of a prefix added by other tools; 0 if there is none.
fn prefix(text: &str) -> usize {
    let start = structure(text);
    if start > 0 {
        return start;
    }
    let trimmed = |length: usize| if text.len() > length { length } else { 0 };
    // Without structure only clear cases count: `[pod/name/container]`, a timestamp, a stream of containerd.
    if text.starts_with("[pod/") {
        return text.find(']').map_or(0, |end| trimmed(end + 1));
    }
    let word = text.find([' ', '\t']).unwrap_or(text.len());
    if Stamp::parse(&text[..word]).is_some() && text.starts_with(|c: char| c.is_ascii_digit()) {
        return trimmed(word + 1);
    }
    if ["stdout F ", "stderr F ", "stdout P ", "stderr P "].iter().any(|mark| text.starts_with(mark)) {
        return trimmed(9);
    }
    0
}

/// Length of a prefix before a line without structure, such as a panic; 0 if there is none.
fn plain_prefix(text: &str, after_time: bool) -> usize {
    /// How lines without structure begin that matter.
    const BEGINNINGS: [&str; 5] =
        ["panic: ", "fatal error: ", "goroutine ", "failed parsing config", "[ERR] memberlist"];

    let is_name = |word: &str| word.chars().all(|c| c.is_ascii_alphanumeric() || "-_./@".contains(c));
    let head = &text[..text.floor_char_boundary(LONGEST_PREFIX)];
    // `loki-1  | ` (Docker Compose), `loki_loki.1.x8f2@node1    | ` (Swarm).
    if let Some((service, _)) = head.split_once("| ")
        && !service.trim().is_empty()
        && is_name(service.trim())
    {
        return service.len() + 2;
    }
    // `[loki] ` after a time (Pebble).
    if after_time
        && let Some((service, _)) = head.strip_prefix('[').and_then(|rest| rest.split_once("] "))
        && is_name(service)
        && service.chars().all(|c| !c.is_ascii_uppercase())
    {
        return service.len() + 3;
    }
    // `Nov 22 10:00:09 node1 loki[77]: ` (journald).
    let mut words = head.split_inclusive(' ').filter(|word| *word != " ");
    if words.next().is_some_and(|month| month.len() == 4 && is_noise(month.trim()))
        && let Some((before, _)) = head.split_once("]: ")
        && matches!(before.split_whitespace().count(), 4 | 5)
    {
        return before.len() + 3;
    }
    // `loki-0 loki ` (stern).
    let at = BEGINNINGS.iter().filter_map(|beginning| head.find(beginning)).min().unwrap_or(0);
    let is_prefix = head[..at].ends_with(' ')
        && head[..at].split_whitespace().count() <= 3
        && head[..at].split_whitespace().all(is_name)
        && head[..at].contains(|c: char| c == '-' || c.is_ascii_digit());
    if is_prefix { at } else { 0 }
}

/// A line without what chats, tickets and terminals put around it: `> `, fences, frames, marks of code.
fn bare(text: &str) -> Cow<'_, str> {
    let mut text = text.trim();
    while let Some(quoted) = text.strip_prefix("> ") {
        text = quoted.trim_start();
    }
    let text = text.trim_matches(['\u{2502}', '\u{2503}']).trim();
    if text.starts_with("```") {
        return if text.contains(' ') { text } else { "" }.into();
    }
    // An item of a list may have a message and its error as two pieces of code.
    let item = text.strip_prefix("- ").or_else(|| text.strip_prefix("* ")).unwrap_or(text);
    if !item.starts_with('`') {
        return text.into();
    }
    let pieces = Vec::from_iter(item.split('`').skip(1).step_by(2).filter(|piece| !piece.is_empty()));
    match pieces[..] {
        [one] => one.into(),
        _ => pieces.join(": ").into(),
    }
}

/// A line with straight quotes around its values. Forums make them curly.
fn straight(text: &str) -> Cow<'_, str> {
    const OPEN: &str = "=\u{201c}";
    const CURLY: [char; 2] = ['\u{201c}', '\u{201d}'];

    if !text.contains(OPEN) {
        return text.into();
    }
    let (mut out, mut rest) = (String::with_capacity(text.len()), text);
    while let Some((before, value)) = rest.split_once(OPEN) {
        out.push_str(before);
        out.push_str("=\"");
        // The quote that ends a value has the end of the line or the next field after it.
        let ends = |(at, quote): &(usize, &str)| {
            let after = &value[at + quote.len()..];
            let field = after.strip_prefix(' ').map(|next| next.split([' ', '=']).next().unwrap_or_default());
            after.trim().is_empty() || field.is_some_and(|field| after[1 + field.len()..].starts_with('='))
        };
        let end = value.match_indices(CURLY).find(ends).map_or((value.len(), ""), |end| end);
        let inside = value[..end.0].replace("\\\u{201c}", "\u{201c}").replace("\\\u{201d}", "\u{201d}");
        out.push_str(&inside.replace(CURLY, "\\\""));
        out.push('"');
        rest = &value[end.0 + end.1.len()..];
    }
    out.push_str(rest);
    out.into()
}

/// Position of the first logfmt field or JSON object near the start of `text`, at the start of a word; 0 if there is
/// none.
fn structure(text: &str) -> usize {
    let head = &text[..text.floor_char_boundary(LONGEST_PREFIX)];
    // A quoted value cannot contain the start of the line.
    let quoted = head.find("=\"").unwrap_or(head.len());
    let words = head.match_indices([' ', '\t', ':', '|', ']']).map(|(at, _)| at + 1);
    let begins = |at: &usize| SIGNS.iter().any(|sign| head[*at..].starts_with(sign));
    words.take_while(|at| *at <= quoted).find(begins).unwrap_or(0)
}

/// Reads time and pod from a prefix.
fn read_prefix(prefix: &str, unwrapped: &mut Unwrapped) {
    if let Some(inside) = prefix.trim_start().strip_prefix("[pod/").and_then(|rest| rest.split(']').next()) {
        unwrapped.pod = inside.split('/').next().map(str::to_owned);
        let rest = prefix.split_once(']').map_or("", |(_, rest)| rest);
        unwrapped.time = rest.split_whitespace().find_map(Stamp::parse).or(unwrapped.time);
        return;
    }
    let mut words = Vec::new();
    for word in prefix.split([' ', '\t', '|', '›', '│', '>']).filter(|word| !word.is_empty()) {
        if let Some(time) = Stamp::parse(word) {
            unwrapped.time = Some(time);
        } else if !is_noise(word) {
            words.push(word.trim_end_matches(':'));
        }
    }
    // `pod container` (stern), `namespace pod container`, `host program[pid]:` (journald), `service` (Docker Compose).
    let pod = match words[..] {
        [] => None,
        [one] | [one, _] => Some(one),
        [_, second, _] => Some(second),
        // That is a sentence.
        _ => None,
    };
    let named = pod.filter(|word| {
        word.len() <= 253 && word.chars().all(|c| c.is_ascii_alphanumeric() || "-_./".contains(c))
    });
    if let Some(name) = named {
        unwrapped.pod = Some(name.to_owned());
        match words[..] {
            [namespace, _, _] => unwrapped.place.namespace = Some(namespace.to_owned()),
            // Only Docker Compose and Swarm have that sign.
            _ if prefix.trim_end().ends_with('|') => unwrapped.place.tool = Some(Tool::Docker),
            _ => {}
        }
    }
}

/// Words in prefixes that are not names: streams, syslog dates, marks.
fn is_noise(word: &str) -> bool {
    matches!(word, "stdout" | "stderr" | "F" | "P" | "+" | "-" | "•" | "Error:" | "ERROR:" | "error:")
        || word.chars().all(|c| c.is_ascii_digit() || ":.,+-/TZ".contains(c))
        || (word.len() == 3 && MONTHS.contains(word))
        || !word.contains(|c: char| c.is_ascii_alphabetic())
}

/// `text` without colours and other terminal sequences.
pub(crate) fn plain(text: &str) -> Cow<'_, str> {
    if !text.contains('\u{1b}') {
        return text.into();
    }
    let (mut out, mut rest) = (String::with_capacity(text.len()), text);
    while let Some(at) = rest.find('\u{1b}') {
        out.push_str(&rest[..at]);
        let after = &rest[at + 1..];
        rest = match after.chars().next() {
            // A control sequence ends with its first letter or sign from `@` on.
            Some('[') => {
                let end = after[1..].find(|c: char| ('@'..='~').contains(&c));
                end.map_or("", |end| &after[1 + end + 1..])
            }
            // An operating system command ends with a bell or an escape.
            Some(']') => {
                let end = after.find(['\u{7}', '\u{1b}']);
                end.map_or("", |end| after[end..].trim_start_matches('\u{7}'))
            }
            Some(c) => &after[c.len_utf8()..],
            None => "",
        };
    }
    out.push_str(rest);
    out.into()
}

#[cfg(test)]
mod tests {
    use super::*;

    const LINE: &str = "level=warn ts=2024-08-19T12:56:15.6Z caller=a.go:1 msg=\"x y\"";

    fn pod_and_time(line: &str) -> (Option<String>, Option<String>) {
        let unwrapped = unwrap(line);
        assert_eq!(unwrapped.body.fields().msg, "x y", "{line}");
        (unwrapped.pod, unwrapped.time.map(Stamp::clock))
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
    fn bare_text_loses_only_what_is_unmistakable() {
        let body = |line: &str| unwrap(line).body.fields().msg.into_owned();
        assert_eq!(body("[pod/loki-0/loki] 2024-08-19T12:56:16Z [ERR] memberlist: x"), "[ERR] memberlist: x");
        assert_eq!(body("at least 2 live replicas required"), "at least 2 live replicas required");
        for before in [
            "2024-08-19T12:56:16Z stderr F ",
            "loki-0 loki ",
            "loki-1  | ",
            "loki_loki.1.x8f2k@node1    | ",
            "Aug 19 12:56:16 node7 loki[812]: ",
            "2024-08-19T12:56:16.000Z [loki] ",
            "> ",
        ] {
            assert_eq!(body(&format!("{before}panic: x")), "panic: x", "{before}");
        }
        assert_eq!(body("recovered from panic: x"), "recovered from panic: x");
        assert_eq!(body("```logs"), "");
    }

    #[test]
    fn curly_quotes_are_quotes() {
        let unwrapped = unwrap(
            "level=error msg=\u{201c}x y\u{201d} err=\u{201c}Get \u{201c}http://a/b\u{201d}: no\u{201d}",
        );
        let fields = unwrapped.body.fields();
        assert_eq!((fields.msg.as_ref(), fields.get("err")), ("x y", Some("Get \"http://a/b\": no")));
        for line in ["a=\u{201c}", "=\u{201c}x\u{201d}=\u{201c}"] {
            unwrap(line);
        }
    }

    #[test]
    fn hostile_wrappers_end() {
        let mut line = LINE.to_owned();
        for _ in 0..20 {
            line = format!("{{\"log\":{}}}", serde_json::to_string(&line).unwrap());
        }
        unwrap(&line);
        for line in
            ["\u{1b}[", "\u{1b}", "\u{1b}]x", "[pod/", "[pod/]", "{\"log\":1}", "é level=", "stderr F "]
        {
            unwrap(line);
        }
    }
}
