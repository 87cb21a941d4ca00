//! Searches for all messages in one pass, with an Aho–Corasick automaton over one literal of each pattern and the
//! marks of warnings and errors. Only matching lines are parsed.

use aho_corasick::automaton::{Automaton as _, OverlappingState};
use aho_corasick::dfa::DFA;
use aho_corasick::{Input, MatchKind, StartKind};

use super::pattern::Pattern;

/// Marks of warnings, errors and failed queries in the various log formats. Case does not matter.
const LOUD: [&str; 25] = [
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
    // JSON in a wrapper of JSON, and in a table.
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
];

/// Longer literals make the automaton larger but rarely more precise.
const LONGEST: usize = 18;

/// The automaton: literals of the patterns first, then the marks.
#[derive(Debug, Default)]
pub struct Matcher {
    automaton: Option<DFA>,
    patterns: usize,
}

impl Matcher {
    /// A matcher for `patterns`, numbered in their order.
    pub fn new<'p>(patterns: impl Iterator<Item = &'p Pattern>) -> Self {
        let mut literals = Vec::from_iter(patterns.map(|pattern| {
            let anchor = pattern.anchor();
            &anchor[..anchor.len().min(LONGEST)]
        }));
        let patterns = literals.len();
        literals.extend(LOUD.iter().map(|mark| mark.as_bytes()));
        let automaton = DFA::builder()
            .ascii_case_insensitive(true)
            .match_kind(MatchKind::Standard)
            .start_kind(StartKind::Unanchored)
            .prefilter(false)
            .build(&literals)
            .ok();
        Self { automaton, patterns }
    }

    /// Start and end of the first match in `bytes` after `from`.
    pub fn next(&self, bytes: &[u8], from: usize) -> Option<(usize, usize)> {
        let found = self.automaton.as_ref()?.try_find(&Input::new(bytes).range(from..)).ok()??;
        Some((found.start(), found.end()))
    }

    /// Numbers of the patterns whose literal is in `text`, each once.
    pub fn patterns_in(&self, text: &str, numbers: &mut Vec<usize>) {
        numbers.clear();
        let Some(automaton) = &self.automaton else { return };
        let (input, mut state) = (Input::new(text), OverlappingState::start());
        while automaton.try_find_overlapping(&input, &mut state).is_ok() {
            let Some(found) = state.get_match() else { break };
            let number = found.pattern().as_usize();
            if number < self.patterns && !numbers.contains(&number) {
                numbers.push(number);
            }
        }
    }
}
