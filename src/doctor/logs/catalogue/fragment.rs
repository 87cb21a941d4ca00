//! Recognises a few words of a known message, as people type them from memory or copy them from a headline.

use super::Catalogue;
use crate::base::logfmt::Level;
use crate::doctor::logs::parse::fields::Fields;

/// Words that many messages have, also unknown ones.
const COMMON_WORDS: [&str; 30] = [
    "a", "an", "and", "at", "be", "been", "can", "cannot", "could", "err", "error", "failed", "for", "from",
    "has", "in", "is", "it", "loki", "no", "not", "of", "on", "t", "the", "this", "to", "unable", "was",
    "with",
];

/// The number of other words that make a fragment distinctive.
const MIN_WORDS: usize = 2;

/// The entry of the only known message that contains the words of a line. Longer variants of it don’t count.
pub(crate) fn entry(catalogue: &Catalogue, fields: &Fields<'_>) -> Option<usize> {
    // A line with more fields is as Loki wrote it, so its message is whole.
    if fields.pairs.iter().any(|(name, _)| !matches!(&**name, "level" | "msg")) {
        return None;
    }
    // So is a quoted message below a warning: "processing request" is not "error processing request".
    if fields.is_structured && !fields.is_incomplete && fields.level < Level::Warn {
        return None;
    }
    let typed = words(&fields.msg);
    if typed.iter().filter(|word| !COMMON_WORDS.contains(&word.as_str())).count() < MIN_WORDS {
        return None;
    }
    let mut found = Vec::new();
    for (index, entry) in catalogue.entries.iter().enumerate() {
        for pattern in &entry.patterns {
            // Every other piece is the name of a gap.
            let literals: Vec<_> = pattern.split(['{', '}']).step_by(2).map(words).collect();
            if literals.iter().any(|literal| literal.windows(typed.len()).any(|window| window == typed)) {
                found.push((index, literals.concat()));
            }
        }
    }
    let (shortest, own) = found.iter().min_by_key(|(_, words)| words.len())?;
    let is_variant = |(index, words): &(usize, Vec<String>)| {
        catalogue.canonical(*index) == catalogue.canonical(*shortest)
            || own.iter().all(|word| words.contains(word))
    };
    found.iter().all(is_variant).then_some(*shortest)
}

fn words(text: &str) -> Vec<String> {
    text.split(|c: char| !c.is_alphanumeric())
        .filter(|word| !word.is_empty())
        .map(str::to_lowercase)
        .collect()
}
