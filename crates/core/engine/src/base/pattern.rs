//! The patterns of log messages.
//!
//! `{name}` captures one word, and `{}` skips anything. A pattern matches anywhere in a text, unless it
//! starts with `^` or ends with `$`. Matching is case-insensitive. The parts between `{}` are searched from
//! left to right, and each takes its first match after the previous part, so matching takes linear time.

use memchr::memmem::Finder;

#[derive(Debug)]
pub struct Pattern {
    anchored_start: bool,
    anchored_end: bool,
    /// The parts between `{}`, in order.
    blocks: Vec<Block>,
}

/// A sequence of literals, with a one-word capture between each pair.
#[derive(Debug, Default)]
struct Block {
    literals: Vec<Finder<'static>>,
    /// The name of the capture after each literal. There is one fewer capture than there are literals, unless
    /// the pattern ends with a capture.
    capture_names: Vec<String>,
}

const MAX_CAPTURE_BYTES: usize = 300;

/// Position of a match, and its captures.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct PatternMatch<'t> {
    /// Start of the first literal.
    pub start: usize,
    /// End of the last literal, or of the trailing capture.
    pub end: usize,
    /// The number of bytes from the start of the first literal to the end of the last. The longer of two
    /// matches is more specific.
    pub length: usize,
    /// Name and text of each named gap, trimmed.
    pub captures: Vec<(&'t str, &'t str)>,
}

/// Why a pattern is invalid.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PatternError {
    /// An unmatched brace.
    #[error("pattern {0:?}: a brace is not closed or not opened")]
    Brace(String),
    /// No literal to search for.
    #[error("pattern {0:?}: no literal of at least four characters")]
    NoLiteral(String),
    /// Two gaps without a literal between them.
    #[error("pattern {0:?}: two gaps without a literal between them")]
    TouchingGaps(String),
}

impl Pattern {
    /// Parses the notation that is described in the module's documentation.
    pub fn parse(text: &str) -> Result<Self, PatternError> {
        let body = text.strip_prefix('^').unwrap_or(text);
        // After a leading `{}`, the first part need not be at the start of the text.
        let anchored_start = body.len() < text.len() && !body.starts_with("{}");
        let mut rest = body.strip_suffix('$').unwrap_or(body);
        let (mut blocks, mut block, mut max_literal_len) = (Vec::new(), Block::default(), 0);
        while !rest.is_empty() {
            let open_brace = rest.find('{').unwrap_or(rest.len());
            let (literal, after) = rest.split_at(open_brace);
            if literal.contains('}') {
                return Err(PatternError::Brace(text.to_owned()));
            }
            if literal.is_empty() && rest.len() < body.len() {
                return Err(PatternError::TouchingGaps(text.to_owned()));
            }
            if !literal.is_empty() {
                max_literal_len = max_literal_len.max(literal.len());
                block.literals.push(Finder::new(literal.to_ascii_lowercase().as_bytes()).into_owned());
            }
            rest = match after.strip_prefix('{') {
                None => after,
                Some(inside) => {
                    let close_brace = inside.find('}').ok_or_else(|| PatternError::Brace(text.to_owned()))?;
                    match &inside[..close_brace] {
                        // A capture before the first literal has no defined start, so it is ignored.
                        _ if block.literals.is_empty() => {}
                        "" => blocks.push(std::mem::take(&mut block)),
                        name => block.capture_names.push(name.to_owned()),
                    }
                    &inside[close_brace + 1..]
                }
            };
        }
        if !block.literals.is_empty() {
            blocks.push(block);
        }
        if max_literal_len < 4 {
            return Err(PatternError::NoLiteral(text.to_owned()));
        }
        Ok(Self { anchored_start, anchored_end: body.ends_with('$'), blocks })
    }

    /// Returns the longest literal, in lower case. The pattern can't match a text that lacks it. Literals are
    /// first split at characters that log formats may escape, such as quotes and backslashes.
    pub fn required_literal(&self) -> &[u8] {
        let literals = self.blocks.iter().flat_map(|block| &block.literals);
        let pieces = literals.flat_map(|literal| literal.needle().split(|b| b"\"\\<>&".contains(b)));
        pieces.max_by_key(|piece| piece.len()).unwrap_or_default()
    }

    /// Searches for the pattern. `lowercase_text` must be `text` in ASCII lower case.
    pub fn find<'t>(&'t self, text: &'t str, lowercase_text: &str) -> Option<PatternMatch<'t>> {
        let mut found = PatternMatch::default();
        for (index, block) in self.blocks.iter().enumerate() {
            let is_anchored = self.anchored_start && index == 0;
            let (start, last_literal_end) =
                block.find(text, lowercase_text.as_bytes(), is_anchored, &mut found)?;
            if index == 0 {
                found.start = start;
            }
            found.length = last_literal_end - found.start;
        }
        (!self.anchored_end || found.end == text.len()).then_some(found)
    }
}

impl Block {
    /// Searches for the block from `found.end` on, and adds its captures. Returns where the block starts and
    /// where its last literal ends.
    fn find<'t>(
        &'t self,
        text: &'t str,
        lowercase_text: &[u8],
        is_anchored: bool,
        found: &mut PatternMatch<'t>,
    ) -> Option<(usize, usize)> {
        let (first_literal, other_literals) = self.literals.split_first()?;
        let (mut search_start, capture_count) = (found.end, found.captures.len());
        'starts: while let Some(distance) = first_literal.find(lowercase_text.get(search_start..)?) {
            let start = search_start + distance;
            if is_anchored && start > found.end {
                return None;
            }
            search_start = start + 1;
            found.captures.truncate(capture_count);
            let mut cursor = start + first_literal.needle().len();
            for (literal, name) in other_literals.iter().zip(&self.capture_names) {
                let window = &lowercase_text
                    [cursor..lowercase_text.len().min(cursor + MAX_CAPTURE_BYTES + literal.needle().len())];
                let Some(length) = literal.find(window) else { continue 'starts };
                let Some(word) = text
                    .get(cursor..cursor + length)
                    .filter(|word| !word.trim().contains(char::is_whitespace))
                else {
                    continue 'starts;
                };
                found.captures.push((name, word.trim()));
                cursor += length + literal.needle().len();
            }
            found.end = cursor;
            if let Some(name) = self.capture_names.get(other_literals.len()) {
                let after = text.get(cursor..)?;
                let is_delimiter = |c: char| c.is_whitespace() || ",;\"')]}".contains(c);
                let length = after.find(is_delimiter).unwrap_or(after.len());
                let word = after[..length].trim_end_matches(':');
                found.captures.push((name, word));
                found.end = cursor + word.len();
            }
            return Some((start, cursor));
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn find_match(pattern: &str, text: &'static str) -> Option<PatternMatch<'static>> {
        let pattern: &'static Pattern = Box::leak(Box::new(Pattern::parse(pattern).unwrap()));
        pattern.find(text, &text.to_ascii_lowercase())
    }

    #[test]
    fn gaps_are_captured_and_case_does_not_matter() {
        let found = find_match(
            "Marking {peer} as failed, suspect timeout reached ({n} peer",
            "x: MARKING loki-1-ab as failed, suspect timeout reached (2 peer confirmations)",
        );
        assert_eq!(found.unwrap().captures, [("peer", "loki-1-ab"), ("n", "2")]);
    }

    #[test]
    fn trailing_capture_takes_one_word_and_does_not_add_to_the_length() {
        let found = find_match("failed to join {addr}", "failed to join 10.0.0.1:7946, refused").unwrap();
        assert_eq!((found.length, found.end), (15, 28));
        assert_eq!(found.captures, [("addr", "10.0.0.1:7946")]);
    }

    #[test]
    fn anchors_tie_a_pattern_to_the_ends_of_the_text() {
        assert!(find_match("^instance not found$", "instance not found").is_some());
        assert!(find_match("^instance not found", "err: instance not found").is_none());
        assert!(find_match("instance not found$", "instance not found in the ring").is_none());
    }

    #[test]
    fn named_gaps_match_one_word_and_empty_gaps_match_anything() {
        let text = "failed to join cluster on startup: failed to join 10.0.0.1:7946: dial tcp";
        assert_eq!(
            find_match("failed to join {addr}: dial", text).unwrap().captures,
            [("addr", "10.0.0.1:7946")]
        );
        assert!(find_match("failed to join {}: dial", text).unwrap().start == 0);
        assert!(find_match("failed {a} join {b} on startup: x", text).is_none());
    }

    #[test]
    fn repeated_starts_in_one_long_word_stay_fast() {
        let text: &'static str = Box::leak("abcd".repeat(4000).into_boxed_str());
        assert!(find_match("abcd{x}efgh", text).is_none());
    }

    #[test]
    fn invalid_patterns_are_rejected() {
        for bad in ["{open", "close}", "text {a}{b} text", "ab{x}c", ""] {
            assert!(Pattern::parse(bad).is_err(), "{bad}");
        }
    }
}
