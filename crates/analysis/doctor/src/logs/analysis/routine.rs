//! Handles routine lines, which match no known message. Only their timestamps matter, because they show how
//! long a process was running. The first and the last line of each sender (the pod named in a line's prefix
//! or labels) are enough for that, with one line a minute in between, so nearly all others are skipped.

use std::mem::take;

use memchr::{memchr_iter, memchr2};
use xxhash_rust::xxh64::xxh64;

use crate::logs::parse::envelope::MAX_PREFIX_BYTES;
use crate::logs::parse::labels::POD_LABELS;
use crate::logs::parse::plain::find_slashed_date;

/// Each slot holds the last line of one sender. If two senders share a slot, more of their lines are parsed.
const SLOT_COUNT: usize = 1_024;

/// Lines longer than this are parsed immediately instead of being deferred.
const MAX_DEFERRED_BYTES: usize = 4 << 10;

/// Every n-th line of a sender is parsed immediately, so that unsorted logs are still sampled.
const SAMPLE_INTERVAL: u32 = 32;

const MINUTE_BYTES: usize = "2026-11-22T10:15".len();

/// At most this many leading words identify the sender of a line.
const MAX_PREFIX_WORDS: usize = 3;

/// Defers the last line of each sender until its timestamp is needed.
#[derive(Debug, Default)]
pub(crate) struct RoutineLines {
    slots: Vec<SenderSlot>,
    /// The slots that have a sender.
    used_slots: Vec<usize>,
    /// The number and text of the latest line without a date.
    last_undated: (u64, Vec<u8>),
}

#[derive(Debug, Default, Clone)]
struct SenderSlot {
    sender: Option<u64>,
    /// The line that still has to be parsed; empty if there is none.
    line: Vec<u8>,
    /// The timestamp of the sender's latest line, as ASCII: `2026-11-22T10:15:37`.
    datetime: Option<[u8; 19]>,
    line_count: u32,
}

impl RoutineLines {
    /// Accepts a line. Returns an earlier, deferred line that must be parsed first, if any, and whether
    /// `line` must be parsed immediately.
    pub(crate) fn push(&mut self, sender: u64, line: &[u8], line_number: u64) -> (Option<Vec<u8>>, bool) {
        if self.slots.is_empty() {
            self.slots.resize(SLOT_COUNT, SenderSlot::default());
        }
        let datetime = find_datetime(line);
        if datetime.is_none() {
            self.last_undated.0 = line_number;
            self.last_undated.1.clear();
            self.last_undated.1.extend_from_slice(&line[..line.len().min(MAX_DEFERRED_BYTES)]);
        }
        let index = (sender % SLOT_COUNT as u64) as usize;
        let slot = &mut self.slots[index];
        if slot.sender.is_none() {
            self.used_slots.push(index);
        }
        let is_first = slot.sender.replace(sender) != Some(sender);
        if !is_first && slot.datetime.is_some() && datetime.is_none() {
            return (None, false);
        }
        // If the time goes backwards, the deferred line was the last of a section of the log, so it must be
        // parsed.
        let deferred =
            (!slot.line.is_empty() && (is_first || datetime < slot.datetime)).then(|| take(&mut slot.line));
        // A quiet sender's few lines may be all that shows a recovery between two failures.
        let is_new_minute =
            datetime.zip(slot.datetime).is_some_and(|(a, b)| a[..MINUTE_BYTES] != b[..MINUTE_BYTES]);
        slot.line_count = if is_first || is_new_minute { 0 } else { slot.line_count.wrapping_add(1) };
        let must_parse_now =
            slot.line_count.is_multiple_of(SAMPLE_INTERVAL) || line.len() > MAX_DEFERRED_BYTES;
        slot.datetime = datetime;
        slot.line.clear();
        if !must_parse_now {
            slot.line.extend_from_slice(line);
        }
        (deferred, must_parse_now)
    }

    /// Removes and returns all deferred lines. After that, the next line of each sender counts as its first.
    pub(crate) fn flush(&mut self) -> Vec<Vec<u8>> {
        self.last_undated.0 = 0;
        let lines = self.used_slots.drain(..).map(|index| take(&mut self.slots[index]).line);
        lines.filter(|line| !line.is_empty()).collect()
    }

    /// Returns the line with this number, if it is the latest line without a date.
    pub(crate) fn undated_line(&self, line_number: u64) -> Option<&[u8]> {
        (line_number > 0 && self.last_undated.0 == line_number).then_some(&self.last_undated.1)
    }
}

/// Returns a hash that is the same for lines with the same pod in their wrapper or prefix. One pod may have
/// several hashes.
pub(crate) fn sender_hash(line: &[u8]) -> u64 {
    let prefix = &line[..line.len().min(MAX_PREFIX_BYTES)];
    let (mut hash, mut word_count) = (0, 0);
    for word in prefix.split(|byte| b" \t|".contains(byte)) {
        let is_time = || word.iter().all(|byte| byte.is_ascii_digit() || b":.,+-/TZ".contains(byte));
        match word {
            [b'{', b'_' | b'a'..=b'z', ..] => {
                let labels = prefix.split(|byte| b"{}".contains(byte)).nth(1);
                return xxh64(labels.unwrap_or_default(), hash);
            }
            [b'{', ..] => return hash_pod_labels(line, hash),
            [b'[', b'p', b'o', b'd', b'/', ..] => return xxh64(word, hash),
            _ if word.contains(&b'=') || word_count == MAX_PREFIX_WORDS => break,
            _ if is_time() => {}
            _ => (hash, word_count) = (xxh64(word, hash), word_count + 1),
        }
    }
    hash
}

/// Hashes the values of the JSON labels that may hold the name of the pod.
fn hash_pod_labels(line: &[u8], mut hash: u64) -> u64 {
    let (mut cursor, mut is_pod_value) = (0, false);
    while let Some((text, end)) = next_quoted(line, cursor) {
        if is_pod_value {
            hash = xxh64(text, hash);
        }
        let is_label = POD_LABELS.iter().any(|label| label.as_bytes() == text);
        let after = line[end..].trim_ascii_start();
        is_pod_value = is_label
            && after.strip_prefix(b":").is_some_and(|value| value.trim_ascii_start().starts_with(b"\""));
        cursor = end;
    }
    hash
}

/// Returns the next quoted string, and the offset after it.
fn next_quoted(line: &[u8], offset: usize) -> Option<(&[u8], usize)> {
    let start = offset + memchr::memchr(b'"', &line[offset..])? + 1;
    let mut end = start;
    loop {
        end += memchr2(b'"', b'\\', line.get(end..)?)?;
        if line[end] == b'"' {
            return Some((&line[start..end], end + 1));
        }
        end += 2;
    }
}

/// Finds a date and time such as `2026-11-22T10:15:37` near the start of a line, where most lines have it.
fn find_datetime(line: &[u8]) -> Option<[u8; 19]> {
    let prefix = &line[..line.len().min(MAX_PREFIX_BYTES)];
    let dashed = memchr_iter(b'-', prefix).find_map(|dash_offset| {
        let text = prefix.get(dash_offset.checked_sub(4)?..dash_offset + 15)?;
        let is_date = text[0].is_ascii_digit() && text[7] == b'-' && text[13] == b':' && text[16] == b':';
        is_date.then(|| text.try_into().ok())?
    });
    dashed.or_else(|| prefix[find_slashed_date(prefix)?..].first_chunk().copied())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_of_different_pods_have_different_senders_in_every_wrapper() {
        let rest = "level=info ts=2026-11-22T10:00:00Z msg=\"x y\"";
        let wrappers: [fn(&str, &str) -> String; 7] = [
            |pod, rest| format!("[pod/{pod}/loki] {rest}"),
            |pod, rest| format!("{pod} loki {rest}"),
            |pod, rest| format!("2026-11-22T10:00:00Z {pod} {rest}"),
            |pod, rest| format!("{pod}  | {rest}"),
            |pod, rest| format!("Nov 22 10:00:09 {pod} loki[77]: {rest}"),
            |pod, rest| format!("{{\"line\":{rest:?},\"fields\":{{\"job\":\"x\",\"pod\": \"{pod}\"}}}}"),
            |pod, rest| format!("{{\"MESSAGE\":{rest:?},\"_HOSTNAME\":\"{pod}\"}}"),
        ];
        for wrap in wrappers {
            let (first, second) = (wrap("loki-1", rest), wrap("loki-2", rest));
            assert_ne!(sender_hash(first.as_bytes()), sender_hash(second.as_bytes()), "{first}");
            let later = first.replace("10:00:0", "11:30:1").replace("x y", "other words");
            assert_eq!(sender_hash(first.as_bytes()), sender_hash(later.as_bytes()), "{first}");
        }
        assert_eq!(sender_hash(rest.as_bytes()), sender_hash(b"ts=1 msg=\"pod x\""));
        for broken in ["", "{\"", "{\"pod\":\"", "{\"pod\":\"\\", "|||", "- -"] {
            sender_hash(broken.as_bytes());
        }
    }

    #[test]
    fn the_first_and_last_line_of_each_sender_are_parsed_and_few_others() {
        let (mut routine_lines, mut parsed) = (RoutineLines::default(), Vec::new());
        for number in 0..1_000_u64 {
            let line = format!("2026-11-22T10:{:02}:{:02} {}", number / 60, number % 60, number % 2);
            let (deferred, must_parse_now) = routine_lines.push(number % 2, line.as_bytes(), number);
            parsed.extend(deferred);
            parsed.extend(must_parse_now.then(|| line.into_bytes()));
        }
        parsed.extend(routine_lines.flush());
        let was_parsed = |line: &str| parsed.iter().any(|parsed_line| parsed_line == line.as_bytes());
        assert!(was_parsed("2026-11-22T10:00:00 0") && was_parsed("2026-11-22T10:00:01 1"));
        assert!(was_parsed("2026-11-22T10:16:38 0") && was_parsed("2026-11-22T10:16:39 1"));
        assert!(parsed.len() < 50, "{}", parsed.len());
        assert!(routine_lines.flush().is_empty());
    }

    #[test]
    fn the_previous_line_is_parsed_when_time_goes_backwards() {
        let mut routine_lines = RoutineLines::default();
        for (second, expected) in [(10, None), (11, None), (12, None), (3, Some(12)), (4, None)] {
            let line = |second: u32| format!("ts=2026-11-22T10:00:{second:02}Z").into_bytes();
            let (deferred, _) = routine_lines.push(7, &line(second), u64::from(second));
            assert_eq!(deferred, expected.map(line), "{second}");
        }
        // An undated line doesn't replace the sender's last dated one, and is kept because it may belong to
        // the next line.
        assert_eq!(routine_lines.push(7, b"invalid path", 5), (None, false));
        assert_eq!(
            (routine_lines.undated_line(5), routine_lines.undated_line(4)),
            (Some(b"invalid path".as_slice()), None)
        );
        assert_eq!(routine_lines.flush(), [b"ts=2026-11-22T10:00:04Z"]);
    }
}
