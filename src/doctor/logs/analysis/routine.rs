//! Lines without a known message. Only their times matter, as they show how long a process lives, and only those of the first
//! and the last line of each sender. Nearly all others are skipped.

use std::mem::take;

use memchr::{memchr_iter, memchr2};
use xxhash_rust::xxh64::xxh64;

use crate::doctor::logs::parse::envelope::{LABELS, LONGEST_PREFIX};

/// Number of places for the last line of a sender. If two senders need the same, more of their lines are read.
const PLACES: usize = 1_024;

/// Maximum length of a line that is kept for later. A longer one is read at once.
const LONGEST_KEPT: usize = 4 << 10;

/// Every n-th line of a sender is read at once, for logs that are in no order at all.
const SAMPLED: u32 = 32;

/// Maximum number of words that tell apart lines without fields.
const MOST_WORDS: usize = 3;

/// The last line of each sender, kept until its time is needed.
#[derive(Debug, Default)]
pub(crate) struct Routine {
    places: Vec<Last>,
    /// Places that may have a line whose time is still needed.
    waiting: Vec<usize>,
    /// Grows when all lines have been read. Then the next one of each sender is a first one again.
    round: u32,
    /// The latest line without a date, and its number.
    words: (u64, Vec<u8>),
}

#[derive(Debug, Default, Clone)]
struct Last {
    sender: u64,
    round: u32,
    line: Vec<u8>,
    date: Option<[u8; 19]>,
    /// Whether its time is still needed.
    waits: bool,
    /// Whether it is among the waiting places.
    is_listed: bool,
    passed: u32,
}

impl Routine {
    /// Takes a line. Returns an earlier line if that has to be read now, and whether this one has to.
    pub(crate) fn take(&mut self, sender: u64, line: &[u8], number: u64) -> (Option<Vec<u8>>, bool) {
        if self.places.is_empty() {
            self.places.resize(PLACES, Last { round: u32::MAX, ..Last::default() });
        }
        let date = date(line);
        if date.is_none() {
            self.words.0 = number;
            self.words.1.clear();
            self.words.1.extend_from_slice(&line[..line.len().min(LONGEST_KEPT)]);
        }
        let place = (sender % PLACES as u64) as usize;
        let last = &mut self.places[place];
        let is_first = last.sender != sender || last.round != self.round;
        if !is_first && last.date.is_some() && date.is_none() {
            return (None, false);
        }
        // Where the time goes back, what came before was the end of something.
        let before = (last.waits && (is_first || date < last.date)).then(|| take(&mut last.line));
        last.passed = if is_first { 0 } else { last.passed.wrapping_add(1) };
        let is_due = last.passed.is_multiple_of(SAMPLED) || line.len() > LONGEST_KEPT;
        (last.sender, last.round, last.date, last.waits) = (sender, self.round, date, !is_due);
        if !is_due {
            last.line.clear();
            last.line.extend_from_slice(line);
            if !std::mem::replace(&mut last.is_listed, true) {
                self.waiting.push(place);
            }
        }
        (before, is_due)
    }

    /// Hands out all lines whose time is still needed.
    pub(crate) fn release(&mut self) -> Vec<Vec<u8>> {
        self.round = (self.round + 1) % u32::MAX;
        self.words.0 = 0;
        let mut released = Vec::new();
        for place in self.waiting.drain(..) {
            let last = &mut self.places[place];
            last.is_listed = false;
            released.extend(take(&mut last.waits).then(|| take(&mut last.line)));
        }
        released
    }

    /// The line with this number, if it is the latest without a date.
    pub(crate) fn words(&self, number: u64) -> Option<&[u8]> {
        (number > 0 && self.words.0 == number).then_some(&self.words.1)
    }
}

/// A number that is the same for lines with the same pod in their wrapper or prefix. Lines of one pod may have several.
pub(crate) fn sender(line: &[u8]) -> u64 {
    let head = &line[..line.len().min(LONGEST_PREFIX)];
    let (mut sender, mut words) = (0, 0);
    for word in head.split(|byte| b" \t|".contains(byte)) {
        let is_time = || word.iter().all(|byte| byte.is_ascii_digit() || b":.,+-/TZ".contains(byte));
        match word {
            [b'{', ..] => return labels(line, sender),
            [b'[', b'p', b'o', b'd', b'/', ..] => return xxh64(word, sender),
            _ if word.contains(&b'=') || words == MOST_WORDS => break,
            _ if is_time() => {}
            _ => (sender, words) = (xxh64(word, sender), words + 1),
        }
    }
    sender
}

/// The values of labels in a JSON object that may have the name of the pod.
fn labels(line: &[u8], mut sender: u64) -> u64 {
    let (mut at, mut is_name) = (0, false);
    while let Some((text, end)) = quoted(line, at) {
        if is_name {
            sender = xxh64(text, sender);
        }
        let is_label = LABELS.iter().any(|label| label.as_bytes() == text);
        let after = line[end..].trim_ascii_start();
        is_name = is_label
            && after.strip_prefix(b":").is_some_and(|value| value.trim_ascii_start().starts_with(b"\""));
        at = end;
    }
    sender
}

/// The next text in quotes, and where it ends.
fn quoted(line: &[u8], from: usize) -> Option<(&[u8], usize)> {
    let start = from + memchr::memchr(b'"', &line[from..])? + 1;
    let mut end = start;
    loop {
        end += memchr2(b'"', b'\\', line.get(end..)?)?;
        if line[end] == b'"' {
            return Some((&line[start..end], end + 1));
        }
        end += 2;
    }
}

/// Date and time to the second, if a line has them near its beginning as most do: `2026-11-22T10:15:37`.
fn date(line: &[u8]) -> Option<[u8; 19]> {
    let head = &line[..line.len().min(LONGEST_PREFIX)];
    memchr_iter(b'-', head).find_map(|at| {
        let text = head.get(at.checked_sub(4)?..at + 15)?;
        let is_date = text[0].is_ascii_digit() && text[7] == b'-' && text[13] == b':' && text[16] == b':';
        is_date.then(|| text.try_into().ok())?
    })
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
            let (one, two) = (wrap("loki-1", rest), wrap("loki-2", rest));
            assert_ne!(sender(one.as_bytes()), sender(two.as_bytes()), "{one}");
            let later = one.replace("10:00:0", "11:30:1").replace("x y", "other words");
            assert_eq!(sender(one.as_bytes()), sender(later.as_bytes()), "{one}");
        }
        assert_eq!(sender(rest.as_bytes()), sender(b"ts=1 msg=\"pod x\""));
        for broken in ["", "{\"", "{\"pod\":\"", "{\"pod\":\"\\", "|||", "- -"] {
            sender(broken.as_bytes());
        }
    }

    #[test]
    fn the_first_and_the_last_line_of_each_sender_are_read_and_few_between_them() {
        let (mut routine, mut read) = (Routine::default(), Vec::new());
        for number in 0..1_000_u64 {
            let line = format!("2026-11-22T10:{:02}:{:02} {}", number / 60, number % 60, number % 2);
            let (before, is_due) = routine.take(number % 2, line.as_bytes(), number);
            read.extend(before);
            read.extend(is_due.then(|| line.into_bytes()));
        }
        read.extend(routine.release());
        let has = |line: &str| read.iter().any(|known| known == line.as_bytes());
        assert!(has("2026-11-22T10:00:00 0") && has("2026-11-22T10:00:01 1"));
        assert!(has("2026-11-22T10:16:38 0") && has("2026-11-22T10:16:39 1"));
        assert!(read.len() < 50, "{}", read.len());
        assert!(routine.release().is_empty());
    }

    #[test]
    fn where_the_time_goes_back_the_line_before_is_read() {
        let mut routine = Routine::default();
        for (second, expected) in [(10, None), (11, None), (12, None), (3, Some(12)), (4, None)] {
            let line = |second: u32| format!("ts=2026-11-22T10:00:{second:02}Z").into_bytes();
            let (before, _) = routine.take(7, &line(second), u64::from(second));
            assert_eq!(before, expected.map(line), "{second}");
        }
        // Words without a time do not hide how long the sender lives, and may belong to the next line.
        assert_eq!(routine.take(7, b"invalid path", 5), (None, false));
        assert_eq!((routine.words(5), routine.words(4)), (Some(b"invalid path".as_slice()), None));
        assert_eq!(routine.release(), [b"ts=2026-11-22T10:00:04Z"]);
    }
}
