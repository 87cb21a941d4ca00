//! Finds the catalogue entries for a line. The longest match in the message wins, then in the errors. Other matches
//! are reasons.

use std::cmp::Reverse;

use super::{Catalogue, Part};
use crate::doctor::logs::parse::fields::Fields;

/// Maximum length searched per field.
const LONGEST_PART: usize = 16 << 10;

/// A match of an entry.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Hit<'l> {
    /// Its index in the catalogue.
    pub(crate) entry: usize,
    /// Captured names and their values.
    pub(crate) captures: Vec<(&'l str, &'l str)>,
}

impl<'l> Hit<'l> {
    /// The member that it names.
    pub(crate) fn peer(&self) -> Option<&'l str> {
        self.captures.iter().find(|(name, _)| *name == "peer").map(|(_, peer)| *peer)
    }
}

/// The result for a line.
#[derive(Debug, Default)]
pub(crate) struct Recognised<'l> {
    /// The entry that the line is counted under.
    pub(crate) line: Option<Hit<'l>>,
    /// Other entries that match its errors, each once.
    pub(crate) inner: Vec<Hit<'l>>,
}

struct Candidate<'l> {
    /// The part of the line; the message is 0.
    part: usize,
    start: usize,
    end: usize,
    length: usize,
    /// What follows it after a colon is its reason.
    gives_a_reason: bool,
    hit: Hit<'l>,
}

pub(crate) fn recognise<'l>(catalogue: &'static Catalogue, fields: &'l Fields<'_>) -> Recognised<'l> {
    let (mut candidates, mut numbers) = (Vec::<Candidate<'l>>::new(), Vec::new());
    let parts = std::iter::once((true, fields.msg.as_ref())).chain(fields.errors().map(|text| (false, text)));
    for (part, (in_message, text)) in parts.enumerate() {
        let text = &text[..text.floor_char_boundary(LONGEST_PART)];
        catalogue.matcher.patterns_in(text, &mut numbers);
        if numbers.is_empty() {
            continue;
        }
        let lower = text.to_ascii_lowercase();
        for &number in &numbers {
            let (entry, pattern) = &catalogue.patterns[number];
            let known = &catalogue.entries[*entry];
            let has = |need: &String| match need.split_once('~') {
                Some((name, part)) => fields.get(name).is_some_and(|value| value.contains(part)),
                None => fields.get(need).is_some(),
            };
            let needs = known.needs.is_empty() || known.needs.iter().any(has);
            let has_what_it_needs = !fields.structured || needs && !known.lacks.iter().any(has);
            let allowed = has_what_it_needs
                && match known.part {
                    Part::Any => true,
                    Part::Msg => in_message,
                    Part::Err => !in_message || !fields.structured,
                };
            let Some(found) = pattern.find(text, &lower).filter(|_| allowed) else { continue };
            candidates.push(Candidate {
                part: if in_message { 0 } else { part },
                start: found.start,
                end: found.end,
                length: found.length,
                gives_a_reason: text[found.end..].starts_with(':'),
                hit: Hit { entry: *entry, captures: found.captures },
            });
        }
    }
    // Message before errors, then the longest, then the earlier entry.
    candidates.sort_by_key(|c| (c.part > 0, Reverse(c.length), c.hit.entry));
    // Unless the longest match is the reason after another match's colon. Then that other match counts.
    let (first_part, first_start) = candidates.first().map_or((0, 0), |c| (c.part, c.start));
    let outer = candidates
        .iter()
        .enumerate()
        .filter(|(_, c)| c.gives_a_reason && c.part == first_part && c.end <= first_start);
    if let Some((place, _)) = outer.min_by_key(|(_, c)| c.start) {
        candidates[..=place].rotate_right(1);
    }
    let mut recognised = Recognised::default();
    for Candidate { hit, .. } in candidates {
        let known = recognised.line.iter().chain(&recognised.inner).any(|other| other.entry == hit.entry);
        match recognised.line {
            _ if known => {}
            None => recognised.line = Some(hit),
            Some(_) => recognised.inner.push(hit),
        }
    }
    recognised.line = recognised.line.or(fields.fragment_of.map(|entry| Hit { entry, captures: Vec::new() }));
    recognised
}
