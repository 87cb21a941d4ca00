//! Finds the catalogue entries that match a log line. The line is counted under the longest match in its
//! message, or else under the longest in its error fields. The other matches count as nested errors.

use std::cmp::Reverse;

use super::{Catalogue, LinePart};
use crate::doctor::logs::parse::fields::LogFields;

/// Only this much of each field is searched.
const MAX_FIELD_BYTES: usize = 16 << 10;

/// A match of a catalogue entry.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct CatalogueHit<'l> {
    /// The index of the entry in the catalogue.
    pub(crate) entry_index: usize,
    /// Captured names and their values.
    pub(crate) captures: Vec<(&'l str, &'l str)>,
}

impl<'l> CatalogueHit<'l> {
    /// Returns the `peer` capture.
    pub(crate) fn peer(&self) -> Option<&'l str> {
        self.captures.iter().find(|(name, _)| *name == "peer").map(|(_, peer)| *peer)
    }
}

/// The catalogue entries that match a line.
#[derive(Debug, Default)]
pub(crate) struct LineHits<'l> {
    /// The entry that the line is counted under.
    pub(crate) primary: Option<CatalogueHit<'l>>,
    /// The other entries that match the line's errors, each once.
    pub(crate) inner: Vec<CatalogueHit<'l>>,
}

struct Candidate<'l> {
    /// The index of the field that matched; the message is 0.
    field_index: usize,
    start: usize,
    end: usize,
    /// The length of the match, without a trailing capture. A longer match is more specific.
    length: usize,
    /// Whether a colon follows the match, in which case the text after it is a nested error.
    precedes_colon: bool,
    hit: CatalogueHit<'l>,
}

pub(crate) fn recognise<'l>(catalogue: &'static Catalogue, fields: &'l LogFields<'_>) -> LineHits<'l> {
    let (mut candidates, mut pattern_indexes) = (Vec::<Candidate<'l>>::new(), Vec::new());
    let parts = std::iter::once((true, fields.msg.as_ref())).chain(fields.errors().map(|text| (false, text)));
    for (field_index, (in_message, text)) in parts.enumerate() {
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
            candidates.push(Candidate {
                field_index: if in_message { 0 } else { field_index },
                start: found.start,
                end: found.end,
                length: found.length,
                precedes_colon: text[found.end..].starts_with(':'),
                hit: CatalogueHit { entry_index: *entry, captures: found.captures },
            });
        }
    }
    // Prefer matches in the message to those in errors, then longer matches, then earlier catalogue entries.
    candidates.sort_by_key(|candidate| {
        (candidate.field_index > 0, Reverse(candidate.length), candidate.hit.entry_index)
    });
    // If another match ends with a colon before the best match, the best match is only its nested error, so
    // the outer match wins.
    let (best_field, best_start) =
        candidates.first().map_or((0, 0), |candidate| (candidate.field_index, candidate.start));
    let outer_matches = candidates.iter().enumerate().filter(|(_, candidate)| {
        candidate.precedes_colon && candidate.field_index == best_field && candidate.end <= best_start
    });
    if let Some((index, _)) = outer_matches.min_by_key(|(_, candidate)| candidate.start) {
        candidates[..=index].rotate_right(1);
    }
    let mut hits = LineHits::default();
    for Candidate { hit, .. } in candidates {
        let is_duplicate =
            hits.primary.iter().chain(&hits.inner).any(|other| other.entry_index == hit.entry_index);
        match hits.primary {
            _ if is_duplicate => {}
            None => hits.primary = Some(hit),
            Some(_) => hits.inner.push(hit),
        }
    }
    hits.primary = hits
        .primary
        .or(fields.fragment_of.map(|entry| CatalogueHit { entry_index: entry, captures: Vec::new() }));
    hits
}
