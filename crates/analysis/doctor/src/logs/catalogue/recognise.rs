//! Finds the catalogue entries that match a log line. The line is counted under the longest match in its
//! message, or else under the longest in its error fields. The other matches count as nested errors.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use super::{Catalogue, LinePart, Rating};
use crate::logs::parse::fields::LogFields;
use ringside_engine::base::pattern::PatternMatch;

/// Only this much of each field is searched.
const MAX_FIELD_BYTES: usize = 16 << 10;

/// A match of a catalogue entry.
#[derive(Debug, Default)]
pub(crate) struct CatalogueHit<'l> {
    /// The index of the entry in the catalogue.
    pub(crate) entry_index: usize,
    /// The index of the field that matched; the message is 0.
    field_index: usize,
    found: PatternMatch<'l>,
    /// Whether a colon follows the match, in which case the text after it is a nested error.
    precedes_colon: bool,
}

impl<'l> CatalogueHit<'l> {
    pub(crate) fn capture(&self, wanted: &str) -> Option<&'l str> {
        self.found.captures.iter().find(|(name, _)| *name == wanted).map(|(_, value)| *value)
    }

    /// Whether this is a harmless message, but its line has an error that the entry knows nothing about.
    pub(super) fn has_unexpected_error(&self, fields: &LogFields<'_>, inner_hits: &[Self]) -> bool {
        let catalogue = Catalogue::embedded();
        let Some(expected) = catalogue.expected_errors(self.entry_index) else { return false };
        let is_harmless = |hit: &Self| catalogue.entries[hit.entry_index].verdict == Rating::Harmless;
        let has_rule_for = |error: &str| {
            let mut rules = catalogue.rules(self.entry_index).filter(|rule| !rule.when.with.is_empty());
            rules.any(|rule| rule.matches_line(|name| (name == "err").then_some(error), |_| false))
        };

        // Memberlist, and people who type a line, put the error behind a colon.
        let in_message = match fields.msg.get(self.found.start..) {
            Some(text) if self.field_index == 0 && !expected.is_empty() => text.split_once(": "),
            _ => None,
        };
        let errors = std::iter::once(in_message.map_or("", |(_, error)| error)).chain(fields.errors());
        errors.enumerate().any(|(index, error)| {
            let mut hits = std::iter::once(self).chain(inner_hits);
            let is_expected = matches!(error, "" | "false" | "null" | "nil" | "<nil>")
                || expected.iter().any(|part| error.contains(part))
                || index > 0 && hits.any(|hit| hit.field_index == index && is_harmless(hit));
            !is_expected && !has_rule_for(error)
        })
    }
}

/// Returns the entry that the line is counted under, and then those that match its errors, each once.
pub(crate) fn recognise<'l>(fields: &'l LogFields<'_>) -> Vec<CatalogueHit<'l>> {
    let catalogue = Catalogue::embedded();
    let (mut candidates, mut pattern_indexes) = (Vec::new(), Vec::new());
    for (field_index, text) in std::iter::once(&*fields.msg).chain(fields.errors()).enumerate() {
        let in_message = field_index == 0;
        let text = &text[..text.floor_char_boundary(MAX_FIELD_BYTES)];
        catalogue.matcher.find_candidate_patterns(text, &mut pattern_indexes);
        if pattern_indexes.is_empty() {
            continue;
        }
        let lowercase_text = text.to_ascii_lowercase();
        for &index in &pattern_indexes {
            let (entry, pattern) = &catalogue.patterns[index];
            let definition = &catalogue.entries[*entry];
            let has_field = |requirement: &String| match requirement.split_once('~') {
                Some((name, substring)) => fields.get(name).is_some_and(|value| value.contains(substring)),
                None => fields.get(requirement).is_some(),
            };
            let has_required = definition.needs.is_empty() || definition.needs.iter().any(has_field);
            let fields_match =
                !fields.is_structured || has_required && !definition.lacks.iter().any(has_field);
            let is_allowed = fields_match
                && match definition.part {
                    LinePart::Any => true,
                    LinePart::Msg => in_message,
                    LinePart::Err => !in_message || !fields.is_structured,
                };
            let Some(found) = pattern.find(text, &lowercase_text).filter(|_| is_allowed) else { continue };
            let precedes_colon = text[found.end..].starts_with(':');
            candidates.push(CatalogueHit { field_index, entry_index: *entry, found, precedes_colon });
        }
    }
    // Prefer matches in the message to those in errors, then longer matches, then earlier catalogue entries.
    candidates.sort_by_key(|candidate| {
        (candidate.field_index > 0, Reverse(candidate.found.length), candidate.entry_index)
    });
    // If another match ends with a colon before the best match, the best match is only its nested error, so
    // the outer match wins.
    let (best_field, best_start) =
        candidates.first().map_or((0, 0), |candidate| (candidate.field_index, candidate.found.start));
    let outer_matches = candidates.iter().enumerate().filter(|(_, candidate)| {
        candidate.precedes_colon && candidate.field_index == best_field && candidate.found.end <= best_start
    });
    if let Some((index, _)) = outer_matches.min_by_key(|(_, candidate)| candidate.found.start) {
        candidates[..=index].rotate_right(1);
    }
    let mut seen = BTreeSet::new();
    candidates.retain(|hit| seen.insert(hit.entry_index));
    let fragment_of = fields.fragment_of.filter(|_| candidates.is_empty());
    candidates.extend(fragment_of.map(|entry_index| CatalogueHit { entry_index, ..CatalogueHit::default() }));
    candidates
}
