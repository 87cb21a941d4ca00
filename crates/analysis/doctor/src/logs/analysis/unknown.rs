//! Counts warnings and errors that are not in the catalogue. Lines that only differ in numbers, addresses and quoted
//! names count as one kind.

use std::collections::BTreeMap;

use ringside_engine::base::sort;

use crate::logs::model::{EvidenceLine, UnknownLine};
use crate::logs::parse::fields::LogFields;
use crate::logs::report::quote::shorten;

/// If there are more kinds than this, the rarer half is dropped.
const MAX_KINDS: usize = 1_024;

const MAX_REPORTED_KINDS: usize = 20;

const MAX_TEXT_CHARS: usize = 200;

#[derive(Debug, Default)]
pub(crate) struct UnknownLineCounter {
    /// Keyed by the normalised text.
    pub(super) by_kind: BTreeMap<String, UnknownLine>,
    /// The number of all unknown lines, including those whose kind was dropped.
    pub(crate) total_count: u64,
}

impl UnknownLineCounter {
    pub(crate) fn record(&mut self, fields: &LogFields<'_>, write_evidence: impl FnOnce(&mut EvidenceLine)) {
        self.total_count += 1;
        let error = fields.errors().find(|error| *error != "false").unwrap_or_default();
        let key = format!("{:?} {} {}", fields.level, normalize(&fields.msg), normalize(error));
        if let Some(line) = self.by_kind.get_mut(&key) {
            line.count += 1;
            return;
        }
        evict_if_full(&mut self.by_kind, MAX_KINDS, |line| line.count);
        let has_distinct_error = !error.is_empty() && error != fields.msg;
        let mut example = EvidenceLine::default();
        write_evidence(&mut example);
        let text = match (&*fields.msg, has_distinct_error) {
            ("", false) => example.text.clone(),
            ("", true) => error.to_owned(),
            (message, true) => format!("{message}: {error}"),
            (message, false) => message.to_owned(),
        };
        let text = shorten(&text, MAX_TEXT_CHARS);
        let line = UnknownLine { level: fields.level.name().to_owned(), text, count: 1, example };
        self.by_kind.insert(key, line);
    }

    /// Returns the most frequent kinds, and the number of lines of all other kinds.
    pub(crate) fn finish(self) -> (Vec<UnknownLine>, u64) {
        let mut lines: Vec<_> = self.by_kind.into_values().collect();
        sort::by(&mut lines, |a, b| {
            b.count.cmp(&a.count).then_with(|| a.level.cmp(&b.level)).then_with(|| a.text.cmp(&b.text))
        });
        lines.truncate(MAX_REPORTED_KINDS);
        let unreported_count = self.total_count - lines.iter().map(|line| line.count).sum::<u64>();
        (lines, unreported_count)
    }
}

/// If `map` has reached `limit`, drops the half of its entries with the lowest `priority`.
pub(crate) fn evict_if_full<K: Ord, V, W: Ord + Copy>(
    map: &mut BTreeMap<K, V>,
    limit: usize,
    priority: impl Fn(&V) -> W,
) {
    if map.len() < limit {
        return;
    }
    let mut priorities: Vec<_> = map.values().map(&priority).collect();
    priorities.sort_unstable();
    let (median, mut remaining_to_drop) = (priorities[priorities.len() / 2], limit / 2);
    map.retain(|_, value| {
        let keep = priority(value) > median || remaining_to_drop == 0;
        remaining_to_drop -= usize::from(!keep);
        keep
    });
}

/// Returns the start of `text`, with every word that has a digit or a quote replaced by `#`.
pub(crate) fn normalize(text: &str) -> String {
    let text = &text[..text.floor_char_boundary(MAX_TEXT_CHARS)];
    let words = text.split_inclusive(|c: char| c.is_whitespace() || "()[]{},;=".contains(c));
    let varies = |word: &str| word.contains(|c: char| c.is_ascii_digit() || c == '"' || c == '`');
    words.map(|word| if varies(word) { "# " } else { word }).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn evidence(line: &mut EvidenceLine) {
        *line = EvidenceLine { file: "f".to_owned(), line: 1, text: String::new() }
    }

    #[test]
    fn lines_that_differ_in_numbers_are_one_kind() {
        let mut counter = UnknownLineCounter::default();
        for line in [
            "level=warn msg=\"took 3s at 10.0.0.1:80\"",
            "level=warn msg=\"took 41s at 10.9.0.1:81\"",
            "level=error msg=other",
        ] {
            counter.record(&LogFields::parse(line), evidence);
        }
        let (lines, unreported_count) = counter.finish();
        assert_eq!(unreported_count, 0);
        assert_eq!(
            lines.iter().map(|line| (line.count, line.level.as_str())).collect::<Vec<_>>(),
            [(2, "warn"), (1, "error")]
        );
    }

    #[test]
    fn many_kinds_stay_bounded_and_the_frequent_one_is_kept() {
        let mut counter = UnknownLineCounter::default();
        let word = |mut n: u32| {
            let mut word = String::new();
            for _ in 0..6 {
                word.push(char::from(b'a' + (n % 26) as u8));
                n /= 26;
            }
            word
        };
        for n in 0..50_000 {
            counter.record(&LogFields::parse(&format!("level=warn msg={}", word(n))), evidence);
            counter.record(&LogFields::parse("level=error msg=\"the frequent one\""), evidence);
            assert!(counter.by_kind.len() <= MAX_KINDS);
        }
        let (lines, unreported_count) = counter.finish();
        assert_eq!((lines[0].text.as_str(), lines[0].count), ("the frequent one", 50_000));
        assert_eq!(lines.iter().map(|line| line.count).sum::<u64>() + unreported_count, 100_000);
    }
}
