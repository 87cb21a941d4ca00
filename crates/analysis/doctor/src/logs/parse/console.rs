//! Converts human-readable log formats to logfmt or JSON: zerolog's console output (`WRN logging.go:128 >
//! component=distributor msg=something with spaces`), the OpenTelemetry Collector's, and tables copied from
//! Grafana.

/// Converts a zerolog console line to logfmt with quoted values. `None` if the line has another format.
pub(crate) fn zerolog_to_logfmt(text: &str) -> Option<String> {
    const LEVELS: [(&str, &str); 7] = [
        ("TRC ", "trace"),
        ("DBG ", "debug"),
        ("INF ", "info"),
        ("WRN ", "warn"),
        ("ERR ", "error"),
        ("FTL ", "fatal"),
        ("PNC ", "panic"),
    ];

    let (prefix, level) = LEVELS.iter().find(|(prefix, _)| text.starts_with(prefix))?;
    let (caller, fields) = text[prefix.len()..].split_once(" > ")?;
    if !caller.contains(".go:") || caller.contains(' ') {
        return None;
    }
    let mut line = format!("level={level} caller={caller}");
    let mut rest = fields.trim_start_matches(['|', ' ']);
    while let Some((key, value)) = rest.split_once('=') {
        let next_field_offset = value
            .match_indices(' ')
            .map(|(offset, _)| offset)
            .find(|offset| starts_with_field(&value[offset + 1..]));
        let end = next_field_offset.unwrap_or(value.len());
        line.push_str(&format!(" {key}=\"{}\"", value[..end].replace('\\', "\\\\").replace('"', "\\\"")));
        rest = value[end..].trim_start();
    }
    Some(line)
}

fn starts_with_field(text: &str) -> bool {
    let is_name = |key: &str| !key.is_empty() && key.bytes().all(|b| b.is_ascii_lowercase() || b == b'_');
    text.split_once('=').is_some_and(|(key, _)| is_name(key))
}

/// Converts a line of the OpenTelemetry Collector to JSON. Such a line has an optional time, a level, a
/// caller, a message, and fields as JSON.
pub(crate) fn otel_to_json(text: &str) -> Option<String> {
    let has_time = text.starts_with(|c: char| c.is_ascii_digit());
    let (time, rest) = if has_time { split_first_word(text)? } else { ("", text) };
    let (level, rest) = split_first_word(rest)?;
    if !matches!(level, "debug" | "info" | "warn" | "error" | "dpanic" | "panic" | "fatal") {
        return None;
    }
    let (caller, rest) = split_first_word(rest)?;
    if !caller.contains(".go:") {
        return None;
    }
    let (msg, fields) = rest.split_once('{').unwrap_or((rest, "}"));
    let json_string = |text: &str| serde_json::Value::from(text.trim());
    let time = if has_time { format!("\"ts\": {}, ", json_string(time)) } else { String::new() };
    let comma = if fields.trim() == "}" { "" } else { ", " };
    Some(format!(
        "{{{time}\"level\": {}, \"caller\": {}, \"msg\": {}{comma}{fields}",
        json_string(level),
        json_string(caller),
        json_string(msg)
    ))
}

/// Whether a text begins like a line of the OpenTelemetry Collector. Its tabs may still be escaped.
pub(super) fn is_otel_line(text: &str) -> bool {
    text.starts_with(|c: char| c.is_ascii_digit())
        && text.contains(".go:")
        && otel_to_json(&text.replacen("\\t", "\t", 3)).is_some()
}

/// Where such a line begins, after a prefix.
pub(super) fn find_otel_start(text: &str) -> Option<usize> {
    let start = text.split_once('\t')?.0.rfind(' ')? + 1;
    is_otel_line(&text[start..]).then_some(start)
}

fn split_first_word(text: &str) -> Option<(&str, &str)> {
    let (word, rest) = text.split_at(memchr::memchr2(b'\t', b' ', text.as_bytes())?);
    Some((word, rest.trim_start()))
}

/// Parses a row of the form `pod - level: message`, copied from a Grafana table. Returns the pod, and the
/// line as logfmt.
pub(crate) fn parse_grafana_row(text: &str) -> Option<(&str, String)> {
    let (pod, rest) = text.split_once(' ')?;
    let (level, msg) = rest.strip_prefix("- ")?.split_once(": ")?;
    let is_level = matches!(level, "debug" | "info" | "warn" | "error");
    let is_pod_name = pod.bytes().all(|b| b.is_ascii_alphanumeric() || b"-_.".contains(&b));
    let msg = msg.replace('\\', "\\\\").replace('"', "\\\"");
    (is_level && is_pod_name && !pod.is_empty()).then(|| (pod, format!("level={level} msg=\"{msg}\"")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn console_formats_are_converted_and_other_lines_are_not() {
        let line = "ERR ratestore.go:109 > | err=empty ring msg=getting ingester clients \"x\" ts=1";
        assert_eq!(
            zerolog_to_logfmt(line).as_deref(),
            Some(
                "level=error caller=ratestore.go:109 err=\"empty ring\" msg=\"getting ingester clients \\\"x\\\"\" ts=\"1\""
            )
        );
        let line = "2024-12-25T03:58:10.168Z\terror\texporterhelper/queue_sender.go:97\tExporting failed.\t{\"error\": \"x\"}";
        let json = otel_to_json(line).unwrap();
        assert_eq!(serde_json::from_str::<serde_json::Value>(&json).unwrap()["msg"], "Exporting failed.");
        assert!(
            serde_json::from_str::<serde_json::Value>(&otel_to_json("1 info a.go:1 Ready").unwrap()).is_ok()
        );
        assert!(otel_to_json("error  internal/queue_sender.go:57  Exporting failed.  {\"a\": 1}").is_some());
        assert_eq!(otel_to_json("2024 info this is a word"), None);
        assert_eq!(otel_to_json("error in a.go:1 of"), None);
        assert_eq!(
            parse_grafana_row("loki-backend-1 - error: say \"x\""),
            Some(("loki-backend-1", "level=error msg=\"say \\\"x\\\"\"".to_owned()))
        );
        assert_eq!(parse_grafana_row("I said - error: this is not one"), None);
        for other in ["WRN is a word > here", "INFO a.go:1 > a=b", "level=warn msg=x"] {
            assert_eq!(zerolog_to_logfmt(other), None, "{other}");
        }
    }
}
