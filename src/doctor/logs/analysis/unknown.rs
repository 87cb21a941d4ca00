//! Counts warnings and errors that are not in the catalogue. Lines that only differ in numbers, addresses and quoted
//! names count as one kind.

use std::collections::BTreeMap;

use crate::doctor::logs::model::{Evidence, UnknownLine};
use crate::doctor::logs::parse::fields::Fields;
use crate::doctor::logs::report::quote::shorten;

/// Maximum number of kinds kept. If there are more, the rarest half is dropped.
const MOST_KEPT: usize = 1_024;

/// Maximum number of kinds shown.
const MOST_SHOWN: usize = 20;

/// Maximum length of a text in characters.
const LONGEST: usize = 200;

/// The lines so far.
#[derive(Debug, Default)]
pub(crate) struct Unknown {
    kept: BTreeMap<String, (u64, UnknownLine)>,
    /// All lines, including those whose kind was dropped.
    pub(crate) total: u64,
}

impl Unknown {
    pub(crate) fn count(&mut self, fields: &Fields<'_>, evidence: impl FnOnce() -> Evidence) {
        self.total += 1;
        let error = fields.errors().next().unwrap_or_default();
        let key = format!("{:?} {} {}", fields.level, skeleton(&fields.msg), skeleton(error));
        if let Some((count, _)) = self.kept.get_mut(&key) {
            *count += 1;
            return;
        }
        make_room(&mut self.kept, MOST_KEPT, |(count, _)| *count);
        let is_more = !error.is_empty() && error != fields.msg;
        let text = if is_more { format!("{}: {error}", fields.msg) } else { fields.msg.to_string() };
        let text = shorten(&text, LONGEST);
        let line = UnknownLine { level: fields.level.name().to_owned(), text, count: 0, example: evidence() };
        self.kept.insert(key, (1, line));
    }

    /// The most frequent kinds, and the number of lines not among them.
    pub(crate) fn finish(self) -> (Vec<UnknownLine>, u64) {
        let mut lines =
            Vec::from_iter(self.kept.into_values().map(|(count, line)| UnknownLine { count, ..line }));
        lines.sort_by(|a, b| {
            b.count.cmp(&a.count).then_with(|| a.level.cmp(&b.level)).then_with(|| a.text.cmp(&b.text))
        });
        lines.truncate(MOST_SHOWN);
        let others = self.total - lines.iter().map(|line| line.count).sum::<u64>();
        (lines, others)
    }
}

/// Drops the half that is worth least, if there are too many.
pub(crate) fn make_room<K: Ord, V, W: Ord + Copy>(
    known: &mut BTreeMap<K, V>,
    most: usize,
    worth: impl Fn(&V) -> W,
) {
    if known.len() < most {
        return;
    }
    let mut all = Vec::from_iter(known.values().map(&worth));
    all.sort_unstable();
    let (middle, mut spare) = (all[all.len() / 2], most / 2);
    known.retain(|_, one| {
        let stays = worth(one) > middle || spare == 0;
        spare -= usize::from(!stays);
        stays
    });
}

/// `text` with every word that has a digit, and everything in quotes, replaced by `#`; shortened.
fn skeleton(text: &str) -> String {
    let mut out = String::new();
    let text = &text[..text.floor_char_boundary(LONGEST)];
    for word in text.split_inclusive(|c: char| c.is_whitespace() || "()[]{},;=".contains(c)) {
        match word.contains(|c: char| c.is_ascii_digit() || c == '"' || c == '`') {
            true => out.push_str("# "),
            false => out.push_str(word),
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    fn evidence() -> Evidence {
        Evidence { file: "f".to_owned(), line: 1, text: String::new() }
    }

    #[test]
    fn lines_that_differ_in_numbers_are_one_kind() {
        let mut unknown = Unknown::default();
        for line in [
            "level=warn msg=\"took 3s at 10.0.0.1:80\"",
            "level=warn msg=\"took 41s at 10.9.0.1:81\"",
            "level=error msg=other",
        ] {
            unknown.count(&Fields::parse(line), evidence);
        }
        let (lines, others) = unknown.finish();
        assert_eq!(others, 0);
        assert_eq!(
            Vec::from_iter(lines.iter().map(|line| (line.count, line.level.as_str()))),
            [(2, "warn"), (1, "error")]
        );
    }

    #[test]
    fn countless_kinds_stay_bounded_and_the_frequent_one_is_kept() {
        let mut unknown = Unknown::default();
        let word = |mut n: u32| {
            let mut word = String::new();
            for _ in 0..6 {
                word.push(char::from(b'a' + (n % 26) as u8));
                n /= 26;
            }
            word
        };
        for n in 0..50_000 {
            unknown.count(&Fields::parse(&format!("level=warn msg={}", word(n))), evidence);
            unknown.count(&Fields::parse("level=error msg=\"the frequent one\""), evidence);
            assert!(unknown.kept.len() <= MOST_KEPT);
        }
        let (lines, others) = unknown.finish();
        assert_eq!((lines[0].text.as_str(), lines[0].count), ("the frequent one", 50_000));
        assert_eq!(lines.iter().map(|line| line.count).sum::<u64>() + others, 100_000);
    }
}
