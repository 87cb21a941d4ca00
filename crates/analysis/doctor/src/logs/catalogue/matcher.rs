//! Searches for all known messages in one pass. An Aho–Corasick automaton looks for one literal from each
//! pattern, and for the markers of warnings and errors. Only lines with a match are parsed.

use aho_corasick::automaton::{Automaton as _, OverlappingState};
use aho_corasick::dfa::DFA;
use aho_corasick::{Input, MatchKind, StartKind};

use ringside_engine::base::pattern::Pattern;

/// Markers of warnings, errors and failed queries in the various log formats. They are matched
/// case-insensitively.
const SEVERITY_MARKERS: [&str; 27] = [
    "=warn",
    "=error",
    "=err ",
    "=fatal",
    "=crit",
    "=panic",
    ":\"warn",
    ":\"error",
    ":\"fatal",
    ": \"warn",
    ": \"error",
    ": \"fatal",
    // JSON that is escaped inside a JSON wrapper, and inside a CSV cell.
    ":\\\"warn",
    ":\\\"error",
    ":\\\"fatal",
    ":\"\"warn",
    ":\"\"error",
    ":\"\"fatal",
    "[err",
    "[warn",
    "panic: ",
    "status=500",
    "\u{1b}[",
    " - error: ",
    " - warn: ",
    // Each line of an access log is read, because its successes show whether the failures are over.
    " HTTP/1.",
    " HTTP/2.",
];

/// Longer literals make the automaton larger but rarely more precise.
const MAX_LITERAL_BYTES: usize = 18;

/// An automaton over the literals of the patterns, followed by `SEVERITY_MARKERS`.
#[derive(Debug, Default)]
pub struct Matcher {
    automaton: Option<DFA>,
    pattern_count: usize,
}

impl Matcher {
    /// Builds a matcher for `patterns`, which are indexed in iteration order.
    pub fn new<'p>(patterns: impl Iterator<Item = &'p Pattern>) -> Self {
        let mut literals: Vec<_> = patterns
            .map(|pattern| {
                let literal = pattern.required_literal();
                &literal[..literal.len().min(MAX_LITERAL_BYTES)]
            })
            .collect();
        let pattern_count = literals.len();
        literals.extend(SEVERITY_MARKERS.iter().map(|marker| marker.as_bytes()));
        let automaton = DFA::builder()
            .ascii_case_insensitive(true)
            .match_kind(MatchKind::Standard)
            .start_kind(StartKind::Unanchored)
            .prefilter(false)
            .build(&literals)
            .ok();
        Self { automaton, pattern_count }
    }

    /// Returns the start and end of the first match in `bytes` at or after `offset`.
    pub(crate) fn find_from(&self, bytes: &[u8], offset: usize) -> Option<(usize, usize)> {
        let found = self.automaton.as_ref()?.try_find(&Input::new(bytes).range(offset..)).ok()??;
        Some((found.start(), found.end()))
    }

    /// Fills `indexes` with the indexes of the patterns whose literal occurs in `text`, without duplicates.
    pub(crate) fn find_candidate_patterns(&self, text: &str, indexes: &mut Vec<usize>) {
        indexes.clear();
        let Some(automaton) = &self.automaton else { return };
        let (input, mut state) = (Input::new(text), OverlappingState::start());
        while automaton.try_find_overlapping(&input, &mut state).is_ok() {
            let Some(found) = state.get_match() else { break };
            let index = found.pattern().as_usize();
            if index < self.pattern_count && !indexes.contains(&index) {
                indexes.push(index);
            }
        }
    }
}
