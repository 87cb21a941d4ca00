//! Recognises a fragment of a known log message: a few words that a user typed from memory or copied from a
//! headline.

use super::Catalogue;
use crate::base::logfmt::Level;
use crate::doctor::logs::parse::fields::LogFields;

/// Words that are too common in log messages to identify one.
const COMMON_WORDS: [&str; 30] = [
    "a", "an", "and", "at", "be", "been", "can", "cannot", "could", "err", "error", "failed", "for", "from",
    "has", "in", "is", "it", "loki", "no", "not", "of", "on", "t", "the", "this", "to", "unable", "was",
    "with",
];

/// A fragment needs at least this many words that aren't in `COMMON_WORDS`.
const MIN_DISTINCTIVE_WORDS: usize = 2;

/// Returns the index of the catalogue entry whose message contains the line's words, if that is unambiguous.
/// Longer variants of the same message don't make it ambiguous.
pub(crate) fn match_fragment(catalogue: &Catalogue, fields: &LogFields<'_>) -> Option<usize> {
    // A line with other fields was written by Loki, so its message is complete, not a fragment.
    if fields.pairs.iter().any(|(name, _)| !matches!(&**name, "level" | "msg")) {
        return None;
    }
    // A complete structured line below level warn is a whole message, not a fragment: "processing request"
    // must not match "error processing request".
    if fields.is_structured && !fields.is_incomplete && fields.level < Level::Warn {
        return None;
    }
    let fragment_words = lowercase_words(&fields.msg);
    if fragment_words.iter().filter(|word| !COMMON_WORDS.contains(&word.as_str())).count()
        < MIN_DISTINCTIVE_WORDS
    {
        return None;
    }
    let mut candidates = Vec::new();
    for (index, entry) in catalogue.entries.iter().enumerate() {
        for pattern in &entry.patterns {
            // Splitting at braces alternates between literal text and placeholder names, so every second
            // piece is a literal.
            let literals: Vec<_> = pattern.split(['{', '}']).step_by(2).map(lowercase_words).collect();
            if literals
                .iter()
                .any(|literal| literal.windows(fragment_words.len()).any(|window| window == fragment_words))
            {
                candidates.push((index, literals.concat()));
            }
        }
    }
    let (shortest_entry, shortest_words) = candidates.iter().min_by_key(|(_, words)| words.len())?;
    let is_variant = |(index, words): &(usize, Vec<String>)| {
        catalogue.canonical_index(*index) == catalogue.canonical_index(*shortest_entry)
            || shortest_words.iter().all(|word| words.contains(word))
    };
    candidates.iter().all(is_variant).then_some(*shortest_entry)
}

fn lowercase_words(text: &str) -> Vec<String> {
    text.split(|c: char| !c.is_alphanumeric())
        .filter(|word| !word.is_empty())
        .map(str::to_lowercase)
        .collect()
}
