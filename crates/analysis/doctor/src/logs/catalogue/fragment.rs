//! Recognises a fragment of a known log message: a few words that a user typed from memory, cut short, or
//! quoted in a sentence.

use std::sync::LazyLock;

use ringside_engine::base::logfmt::Level;
use ringside_engine::base::text::fill_template;

use super::Catalogue;
use crate::logs::parse::fields::LogFields;

/// Words that are too common in log messages to identify one.
const COMMON_WORDS: [&str; 30] = [
    "a", "an", "and", "at", "be", "been", "can", "cannot", "could", "err", "error", "failed", "for", "from",
    "has", "in", "is", "it", "loki", "no", "not", "of", "on", "t", "the", "this", "to", "unable", "was",
    "with",
];

/// The operating system adds these to any message, so they identify none.
const SYSTEM_ERRORS: [&str; 3] =
    ["no such file or directory", "permission denied", "connection reset by peer"];

/// Stands for a name, an address or a number, which differ from line to line.
const VALUE: &str = "0";

/// A fragment needs this many words that aren't in `COMMON_WORDS`: more if other words surround it.
const MIN_DISTINCTIVE_WORDS: usize = 2;
const MIN_DISTINCTIVE_WORDS_IN_SENTENCE: usize = 4;

/// A value only helps to identify a fragment of at least this many words.
const MIN_WORDS_WITH_VALUE: usize = 4;

const MAX_FRAGMENT_BYTES: usize = 300;

/// The words of a pattern, in parts that are separated by `{}`.
type PatternWords = Vec<Vec<String>>;

/// Each pattern with the index of its entry.
static PATTERNS: LazyLock<Vec<(usize, PatternWords)>> = LazyLock::new(|| {
    let part_words = |part: &str| words(&fill_template(part, |_| Some(VALUE.to_owned())));
    let entries = Catalogue::embedded().entries.iter().enumerate();
    let patterns = entries.flat_map(|(index, entry)| entry.patterns.iter().map(move |text| (index, text)));
    patterns.map(|(entry, text)| (entry, text.split("{}").map(part_words).collect())).collect()
});

/// Whether a person typed or shortened a line. What Loki wrote is a whole message: "processing request" must
/// not match "error processing request".
pub(crate) fn may_be_fragment(fields: &LogFields<'_>) -> bool {
    let is_cut_short = fields.is_incomplete || fields.msg.ends_with('…') || fields.msg.ends_with("...");
    let is_typed = fields.pairs.iter().all(|(name, _)| matches!(&**name, "level" | "msg"))
        && (!fields.is_structured || fields.level >= Level::Warn);
    (is_cut_short || is_typed) && (1..=MAX_FRAGMENT_BYTES).contains(&fields.msg.len())
}

/// Returns the index of the built-in entry whose message shares the most words with the line, if that is
/// unambiguous. Longer variants of the same message don't make it ambiguous.
pub(crate) fn match_fragment(fields: &LogFields<'_>) -> Option<usize> {
    let quoted = fields.msg.split(['"', '`', '“', '”']).skip(1).step_by(2).filter(|_| !fields.is_structured);
    match_words(&words(&fields.msg), !fields.is_structured)
        .or_else(|| quoted.take(2).find_map(|text| match_words(&words(text), false)))
}

fn match_words(line: &[String], may_be_sentence: bool) -> Option<usize> {
    let is_distinctive = |shared: &&[String]| {
        if SYSTEM_ERRORS.iter().any(|error| shared.iter().all(|word| error.split(' ').any(|own| own == word)))
        {
            return false;
        }
        let count = shared.iter().filter(|word| *word != VALUE && !COMMON_WORDS.contains(&word.as_str()));
        if shared.len() < line.len() {
            return may_be_sentence && count.count() >= MIN_DISTINCTIVE_WORDS_IN_SENTENCE;
        }
        let has_value = shared.len() >= MIN_WORDS_WITH_VALUE && shared.iter().any(|word| word == VALUE);
        count.count() + usize::from(has_value) >= MIN_DISTINCTIVE_WORDS
    };
    let candidates = PATTERNS.iter().filter_map(|(entry, parts)| {
        let runs = parts.iter().map(|part| longest_shared_run(line, part));
        Some((runs.filter(is_distinctive).map(<[String]>::len).max()?, *entry, parts.concat()))
    });
    let mut candidates: Vec<_> = candidates.collect();
    let longest = candidates.iter().map(|(length, ..)| *length).max()?;
    candidates.retain(|(length, ..)| *length == longest);
    let (_, shortest_entry, shortest_words) = candidates.iter().min_by_key(|(.., words)| words.len())?;
    let catalogue = Catalogue::embedded();
    let is_variant = |(_, entry, words): &(usize, usize, Vec<String>)| {
        catalogue.canonical_index(*entry) == catalogue.canonical_index(*shortest_entry)
            || shortest_words.iter().all(|word| words.contains(word))
    };
    candidates.iter().all(is_variant).then_some(*shortest_entry)
}

fn longest_shared_run<'l>(line: &'l [String], part: &[String]) -> &'l [String] {
    let starts = (0..line.len()).flat_map(|start| (0..part.len()).map(move |other| (start, other)));
    let runs = starts.map(|(start, other)| {
        let length = line[start..].iter().zip(&part[other..]).take_while(|(a, b)| a == b).count();
        &line[start..start + length]
    });
    runs.max_by_key(|run| run.len()).unwrap_or_default()
}

fn words(text: &str) -> Vec<String> {
    let is_separator = |c: char| !c.is_alphanumeric();
    let tokens = text.split_whitespace().map(|token| token.trim_matches(is_separator));
    let tokens =
        tokens.map(|token| if token.contains(|c| matches!(c, '0'..='9' | '.')) { VALUE } else { token });
    tokens
        .flat_map(|token| token.split(is_separator))
        .filter(|word| !word.is_empty())
        .map(str::to_lowercase)
        .collect()
}
