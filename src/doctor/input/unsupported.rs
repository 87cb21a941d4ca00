//! Names what is neither a log nor a configuration nor a page, and says what opens it: files that Ringside itself saves
//! elsewhere, pictures, answers of other programs.

use super::archive;
use crate::base::json;
use crate::doctor::case::report::Urgency;
use crate::doctor::rings::Verdict;

/// Something that says nothing of a real cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum Foreign {
    /// Empty, or only white space.
    #[error("there is no text in it: run the command that wrote it again, and look at its errors")]
    Nothing,
    /// A picture, a document, a program.
    #[error("this is {0}, not text: save the log or the page itself as a text file")]
    Binary(&'static str),
    /// The events, nodes or pods of a cluster, as a dump of kubectl has them in files of their own.
    #[error(
        "this is a list of Kubernetes objects, not a log or a page of Loki: save the pods' logs and ring pages instead"
    )]
    Listed,
    /// A scenario, or what *Share* saves.
    #[error("this is a simulated cluster: open it in the simulator, or with `ringside run`")]
    Simulation,
    /// A saved answer, or a question.
    #[error("this is a question of \u{201c}What if\u{201d}: `ringside whatif` answers it again")]
    Whatif,
    /// The exported numbers of a simulated run or of "What if".
    #[error(
        "these are numbers of a simulated cluster, for a spreadsheet: to run it again, save it with Share, and open that with \
         `ringside run`"
    )]
    Numbers,
    /// The report for a ticket.
    #[error("this is a report that Ringside wrote: give it the logs and pages that the report rests on")]
    Report,
    /// A change of a file.
    #[error(
        "this is a diff: \u{201c}Before you merge\u{201d} in What if, or `ringside plan`, says what the change does to a cluster"
    )]
    Diff,
    #[error(
        "this is the answer to a Prometheus query, which only has numbers: save the ring page of a process instead, `curl -s \
         -H 'Accept: application/json' http://LOKI:3100/ring`"
    )]
    Query,
}

/// How files begin that aren't text.
const MAGIC: [(&[u8], &str); 12] = [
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

/// Bytes that are looked at.
const HEAD: usize = 64 << 10;

/// Bytes in which control characters are counted.
const COUNTED: usize = 4 << 10;

/// What a [plain](super::archive::plain) text is if it isn't a log, a configuration or a page. `is_whole` means that
/// this is all of it.
pub fn of(text: &[u8], is_whole: bool) -> Option<Foreign> {
    let (start, is_whole) = (&text[..text.len().min(HEAD)], is_whole && text.len() <= HEAD);
    if let Some((_, what)) = MAGIC.iter().find(|(magic, _)| start.starts_with(magic)) {
        return Some(Foreign::Binary(what));
    }
    if is_binary(start) {
        return Some(Foreign::Binary("binary data"));
    }
    let text = String::from_utf8_lossy(start);
    let text = text.trim_start();
    if text.is_empty() && is_whole {
        return Some(Foreign::Nothing);
    }
    let first = text.lines().next().unwrap_or_default();
    let is_picture = text.starts_with("<svg") || text.starts_with("<?xml") && text.contains("<svg");
    match () {
        () if is_picture => Some(Foreign::Binary("a picture")),
        () if archive::is_list(text) => Some(Foreign::Listed),
        () if text.starts_with('{') => of_object(text),
        () if text.starts_with("[{\"agreeing\":") || first.starts_with("seconds,agreeing,") => {
            Some(Foreign::Numbers)
        }
        () if first.ends_with(",metric,value,low,high,runs") => Some(Foreign::Numbers),
        () if is_report(first) => Some(Foreign::Report),
        () if is_diff(text) => Some(Foreign::Diff),
        () => None,
    }
}

fn of_object(text: &str) -> Option<Foreign> {
    let keys = json::keys(text);
    let has = |key: &str| keys.contains(&key);
    let is_numbers = || ["\"matrix\"", "\"scalar\"", "\"vector\""].iter().any(|kind| text.contains(kind));
    match () {
        () if has("ringside") || has("name") && has("until") => Some(Foreign::Simulation),
        () if has("experiment") || has("name") && has("settings") => Some(Foreign::Whatif),
        () if has("status") && text.contains("\"resultType\"") && is_numbers() => Some(Foreign::Query),
        () => None,
    }
}

/// Whether a Markdown heading is that of a report: a verdict and its headline.
fn is_report(first: &str) -> bool {
    const OF_ALL: [Verdict; 6] = [
        Verdict::Act,
        Verdict::NoSpare,
        Verdict::Wait,
        Verdict::CantTell,
        Verdict::Harmless,
        Verdict::Healthy,
    ];
    const OF_LOGS: [Urgency; 4] = [Urgency::Act, Urgency::Wait, Urgency::Look, Urgency::NothingFound];

    let heading = first.strip_prefix("# ").or_else(|| first.strip_prefix("## "));
    let Some((word, _)) = heading.and_then(|heading| heading.split_once(": ")) else { return false };
    OF_ALL.iter().any(|verdict| verdict.title() == word)
        || OF_LOGS.iter().any(|urgency| urgency.title() == word)
}

/// Whether a text begins as `diff -u` and `git diff` begin.
fn is_diff(text: &str) -> bool {
    let marks = text.lines().take(8).filter(|line| line.starts_with("+++ ") || line.starts_with("@@ -"));
    (text.starts_with("diff --git ") || text.starts_with("--- ")) && marks.count() >= 2
}

/// Whether there are too many control characters and broken letters for a text. A log may have zeros where it was truncated
/// while it was written.
fn is_binary(start: &[u8]) -> bool {
    let zeros = start.iter().take_while(|byte| **byte == 0).count();
    let counted = &start[zeros..start.len().min(zeros + COUNTED)];
    let is_sign = |byte: &&u8| matches!(byte, 0..=8 | 14..=26 | 28..=31 | 127);
    let broken = String::from_utf8_lossy(counted).matches(char::REPLACEMENT_CHARACTER).count();
    (counted.iter().filter(is_sign).count() + broken) * 10 > counted.len()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn told(text: impl AsRef<[u8]>) -> Option<Foreign> {
        of(text.as_ref(), true)
    }

    #[test]
    fn what_ringside_saves_elsewhere_is_known_also_if_it_is_cut_off() {
        for (text, what) in [
            ("{\n  \"ringside\": 1,\n  \"at\": \"1m\", \"scen", Foreign::Simulation),
            ("{\"name\": \"x\", \"until\": \"1m\"}", Foreign::Simulation),
            ("{\"detail\":\"\",\"experiment\":{\"name\":\"lose-ingesters\"}", Foreign::Whatif),
            ("{\"name\": \"lose-ingesters\", \"settings\": {}}", Foreign::Whatif),
            ("lost,metric,value,low,high,runs\n1,pushes_failed,0,0,0,1\n", Foreign::Numbers),
            ("# Act now: 2 of 3 ingesters are gone\n", Foreign::Report),
            ("## Act: Gave up joining\n", Foreign::Report),
            ("--- a/values.yaml\n+++ b/values.yaml\n@@ -1 +1 @@\n-a: 1\n+a: 2\n", Foreign::Diff),
            ("diff --git a/v b/v\nindex 1..2 100644\n--- a/v\n+++ b/v\n@@ -1 +1 @@\n", Foreign::Diff),
        ] {
            assert_eq!(told(text), Some(what), "{text}");
        }
    }

    #[test]
    fn a_picture_an_empty_file_and_numbers_of_prometheus_are_no_logs() {
        let answer = r#"{"status":"success","data":{"resultType":"vector","result":[]}}"#;
        assert_eq!(told(answer), Some(Foreign::Query));
        assert_eq!(told(" \r\n"), Some(Foreign::Nothing));
        let events = "{\n    \"kind\": \"EventList\",\n    \"items\": [";
        assert_eq!(
            [of(events.as_bytes(), false), told(events)],
            [Some(Foreign::Listed); 2],
            "whatever its length"
        );
        assert_eq!(told(b"\x89PNG\r\n\x1a\n\0\0"), Some(Foreign::Binary("a PNG picture")));
        let noise =
            Vec::from_iter((0..4_000_u32).map(|place| (place.wrapping_mul(2_654_435_761) >> 24) as u8));
        assert_eq!(told(noise), Some(Foreign::Binary("binary data")));
    }

    #[test]
    fn a_text_is_no_stranger_for_its_accents_its_colours_or_a_gap() {
        let gap = [&[0; 9_000][..], b"level=info msg=x\n"].concat();
        for text in
            [&gap[..], &[0; 9_000], b"\x1b[31mlevel=error\x1b[0m msg=x", "b\u{fc}rgerb\u{fc}ro".as_bytes()]
        {
            assert_eq!(told(text), None);
        }
        assert_eq!(told("# Act on this: now\n"), None);
        assert_eq!(told("{\"name\":\"loki\",\"msg\":\"x\",\"level\":\"info\"}"), None);
    }
}
