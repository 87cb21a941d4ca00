//! Identifies input that isn't a log, a config or an endpoint response, and tells the user where to open it
//! instead: files that other parts of Ringside save, images, and the output of other tools.

use ringside_engine::base::json;
use ringside_finding::{Urgency, Verdict};

use super::archive;

/// An input from which a real cluster can't be diagnosed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum UnsupportedInput {
    /// Empty, or only whitespace.
    #[error("there is no text in it: run the command that wrote it again, and look at its errors")]
    Nothing,
    /// An image, a document or an executable.
    #[error("this is {0}, not text: save the log or the page itself as a text file")]
    Binary(&'static str),
    /// A list of Kubernetes events, nodes or pods, as a kubectl dump saves them in separate files.
    #[error(
        "this is a list of Kubernetes objects, not a log or a page of Loki: save the pods' logs and ring pages instead"
    )]
    Listed,
    /// A scenario, or a file saved with the simulator's *Share* button.
    #[error("this is a simulated cluster: open it in the simulator, or with `ringside run`")]
    Simulation,
    /// A saved What if query or its result.
    #[error("this is a question of “What if”: `ringside whatif` answers it again")]
    Whatif,
    /// Metrics that were exported from a simulated run or from "What if".
    #[error(
        "these are numbers of a simulated cluster, for a spreadsheet: to run it again, save it with Share, and open that with \
         `ringside run`"
    )]
    Numbers,
    /// A Markdown report that Ringside wrote for a ticket.
    #[error("this is a report that Ringside wrote: give it the logs and pages that the report rests on")]
    Report,
    #[error(
        "this is a diff: “Before you merge” in What if, or `ringside plan`, says what the change does to a cluster"
    )]
    Diff,
    /// The response to a Prometheus query.
    #[error(
        "this is the answer to a Prometheus query, which only has numbers: save the ring page of a process instead, `curl -s \
         -H 'Accept: application/json' http://LOKI:3100/ring`"
    )]
    Query,
}

/// The magic numbers of binary formats.
const MAGIC_NUMBERS: [(&[u8], &str); 12] = [
    (b"\x89PNG", "a PNG picture"),
    (b"\xff\xd8\xff", "a JPEG picture"),
    (b"GIF8", "a GIF picture"),
    (b"RIFF", "a picture or a recording"),
    (b"%PDF", "a PDF document"),
    (b"{\\rtf", "an RTF document"),
    (b"\x7fELF", "a program"),
    (b"MZ", "a program"),
    (b"7z\xbc\xaf", "a 7z archive"),
    (b"BZh", "a file compressed by bzip2"),
    (b"\xfd7zXZ", "a file compressed by xz"),
    (b"\x28\xb5\x2f\xfd", "a file compressed by zstd"),
];

/// Only this many bytes at the start of the input are inspected.
pub(super) const MAX_SNIFF_BYTES: usize = 64 << 10;

/// Control characters are counted in a sample of this size.
const SAMPLE_BYTES: usize = 4 << 10;

/// Identifies an unsupported input, which must already be unpacked and decoded. Returns `None` if the input
/// may be a log, a config or an endpoint response. `is_whole` means that `text` is the complete input.
pub fn detect(text: &[u8], is_whole: bool) -> Option<UnsupportedInput> {
    let (prefix, is_whole) =
        (&text[..text.len().min(MAX_SNIFF_BYTES)], is_whole && text.len() <= MAX_SNIFF_BYTES);
    if let Some((_, description)) = MAGIC_NUMBERS.iter().find(|(magic, _)| prefix.starts_with(magic)) {
        return Some(UnsupportedInput::Binary(description));
    }
    if is_binary(prefix) {
        return Some(UnsupportedInput::Binary("binary data"));
    }
    let text = String::from_utf8_lossy(prefix);
    let text = text.trim_start();
    if text.is_empty() && is_whole {
        return Some(UnsupportedInput::Nothing);
    }
    let first_line = text.lines().next().unwrap_or_default();
    let is_svg = text.starts_with("<svg") || text.starts_with("<?xml") && text.contains("<svg");
    if is_svg {
        Some(UnsupportedInput::Binary("a picture"))
    } else if archive::is_kubernetes_list(text) {
        Some(UnsupportedInput::Listed)
    } else if text.starts_with('{') {
        detect_json_object(text)
    } else if text.starts_with("[{\"agreeing\":")
        || first_line.starts_with("seconds,agreeing,")
        || first_line.ends_with(",metric,value,low,high,runs")
    {
        Some(UnsupportedInput::Numbers)
    } else if is_report_heading(first_line) {
        Some(UnsupportedInput::Report)
    } else if is_diff(text) {
        Some(UnsupportedInput::Diff)
    } else {
        None
    }
}

fn detect_json_object(text: &str) -> Option<UnsupportedInput> {
    let keys = json::top_level_keys(text);
    let has_key = |key: &str| keys.contains(&key);
    let is_numeric_result =
        || ["\"matrix\"", "\"scalar\"", "\"vector\""].iter().any(|kind| text.contains(kind));
    if has_key("ringside") || has_key("name") && has_key("until") {
        Some(UnsupportedInput::Simulation)
    } else if has_key("experiment") || has_key("name") && has_key("settings") {
        Some(UnsupportedInput::Whatif)
    } else if has_key("status") && text.contains("\"resultType\"") && is_numeric_result() {
        Some(UnsupportedInput::Query)
    } else {
        None
    }
}

/// Whether a line is the Markdown heading of a report: a verdict and its headline.
fn is_report_heading(line: &str) -> bool {
    const VERDICTS: [Verdict; 6] = [
        Verdict::Act,
        Verdict::NoSpare,
        Verdict::Wait,
        Verdict::CantTell,
        Verdict::Harmless,
        Verdict::Healthy,
    ];

    let heading = line.strip_prefix("# ").or_else(|| line.strip_prefix("## "));
    let Some((label, _)) = heading.and_then(|heading| heading.split_once(": ")) else { return false };
    VERDICTS.iter().any(|verdict| verdict.title() == label) || Urgency::NothingFound.title() == label
}

/// Whether a text starts like the output of `diff -u` or `git diff`.
fn is_diff(text: &str) -> bool {
    let markers = text.lines().take(8).filter(|line| line.starts_with("+++ ") || line.starts_with("@@ -"));
    (text.starts_with("diff --git ") || text.starts_with("--- ")) && markers.count() >= 2
}

/// Whether the input has too many control characters and invalid UTF-8 sequences to be text. Leading zero
/// bytes are ignored, because a log has them if it was truncated while it was being written.
fn is_binary(prefix: &[u8]) -> bool {
    let leading_zero_count = prefix.iter().take_while(|byte| **byte == 0).count();
    let sample = &prefix[leading_zero_count..prefix.len().min(leading_zero_count + SAMPLE_BYTES)];
    let is_control = |byte: &&u8| matches!(byte, 0..=8 | 14..=26 | 28..=31 | 127);
    let invalid_count = String::from_utf8_lossy(sample).matches(char::REPLACEMENT_CHARACTER).count();
    (sample.iter().filter(is_control).count() + invalid_count) * 10 > sample.len()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn detect_whole(text: impl AsRef<[u8]>) -> Option<UnsupportedInput> {
        detect(text.as_ref(), true)
    }

    #[test]
    fn ringside_exports_are_detected_even_if_truncated() {
        for (text, expected) in [
            ("{\n  \"ringside\": 1,\n  \"at\": \"1m\", \"scen", UnsupportedInput::Simulation),
            ("{\"name\": \"x\", \"until\": \"1m\"}", UnsupportedInput::Simulation),
            ("{\"detail\":\"\",\"experiment\":{\"name\":\"lose-ingesters\"}", UnsupportedInput::Whatif),
            ("{\"name\": \"lose-ingesters\", \"settings\": {}}", UnsupportedInput::Whatif),
            ("lost,metric,value,low,high,runs\n1,pushes_failed,0,0,0,1\n", UnsupportedInput::Numbers),
            ("# Act now: 2 of 3 ingesters are gone\n", UnsupportedInput::Report),
            ("## Act now: Gave up joining\n", UnsupportedInput::Report),
            ("--- a/values.yaml\n+++ b/values.yaml\n@@ -1 +1 @@\n-a: 1\n+a: 2\n", UnsupportedInput::Diff),
            (
                "diff --git a/v b/v\nindex 1..2 100644\n--- a/v\n+++ b/v\n@@ -1 +1 @@\n",
                UnsupportedInput::Diff,
            ),
        ] {
            assert_eq!(detect_whole(text), Some(expected), "{text}");
        }
    }

    #[test]
    fn images_empty_files_and_prometheus_results_are_not_logs() {
        let response = r#"{"status":"success","data":{"resultType":"vector","result":[]}}"#;
        assert_eq!(detect_whole(response), Some(UnsupportedInput::Query));
        assert_eq!(detect_whole(" \r\n"), Some(UnsupportedInput::Nothing));
        let events = "{\n    \"kind\": \"EventList\",\n    \"items\": [";
        assert_eq!(
            [detect(events.as_bytes(), false), detect_whole(events)],
            [Some(UnsupportedInput::Listed); 2],
            "whatever its length"
        );
        assert_eq!(detect_whole(b"\x89PNG\r\n\x1a\n\0\0"), Some(UnsupportedInput::Binary("a PNG picture")));
        let noise: Vec<_> =
            (0..4_000_u32).map(|index| (index.wrapping_mul(2_654_435_761) >> 24) as u8).collect();
        assert_eq!(detect_whole(noise), Some(UnsupportedInput::Binary("binary data")));
    }

    #[test]
    fn accents_colour_codes_and_leading_zeros_are_still_text() {
        let zero_padded_log = [&[0; 9_000][..], b"level=info msg=x\n"].concat();
        for text in
            [&zero_padded_log[..], &[0; 9_000], b"\x1b[31mlevel=error\x1b[0m msg=x", "bürgerbüro".as_bytes()]
        {
            assert_eq!(detect_whole(text), None);
        }
        assert_eq!(detect_whole("# Act on this: now\n"), None);
        assert_eq!(detect_whole("{\"name\":\"loki\",\"msg\":\"x\",\"level\":\"info\"}"), None);
    }
}
