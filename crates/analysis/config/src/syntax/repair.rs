//! Finds out what had to be repaired in a text before it could be read. Loki repairs nothing.

use super::paste;

/// The most serious first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Repair {
    NoBreakSpace,
    Invisible,
    CurlyQuote,
    /// Prose, a prompt or the marks of a quotation, which usually come from pasting.
    Markup,
}

/// Compares a text with its repaired copy. Returns the most serious repair, and the index of its first line.
pub(crate) fn find(original: &str, repaired: &str) -> Option<(Repair, usize)> {
    let lines = original
        .trim_start_matches('\u{feff}')
        .lines()
        .zip(repaired.trim_start_matches('\u{feff}').lines())
        .enumerate();
    let changed = lines.filter(|(_, (before, after))| before != after);
    changed.filter_map(|(index, (before, after))| Some((classify(before, after)?, index))).min()
}

fn classify(original: &str, repaired: &str) -> Option<Repair> {
    if paste::is_omission_marker(original) {
        return None;
    }
    if repaired.trim().is_empty() && !original.trim().is_empty() {
        return Some(Repair::Markup);
    }
    // Any character is allowed in a comment, in quotes, and in the middle of a text.
    let code = original.split(['#', '"', '\'']).next()?;
    let mut parts = code.split([':', '[', ',']).map(|part| part.trim_matches([' ', '-']));
    if parts.clone().any(|part| part.starts_with('\u{a0}') || part.ends_with('\u{a0}')) {
        Some(Repair::NoBreakSpace)
    } else if code.contains(['\u{200b}', '\u{feff}']) {
        Some(Repair::Invisible)
    } else if parts.any(|part| part.starts_with(['“', '”', '‘'])) {
        Some(Repair::CurlyQuote)
    } else {
        (original.trim_start().chars().next() != repaired.trim_start().chars().next())
            .then_some(Repair::Markup)
    }
}
