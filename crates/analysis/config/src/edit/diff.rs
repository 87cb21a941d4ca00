//! Renders edits as a unified diff that `patch` accepts and that leaks no secrets.
//!
//! Configurations contain secrets, and diffs get pasted into chats. So a diff only shows lines whose keys are
//! all ring or memberlist settings, and no fix is offered if it would change any other line. Trailing
//! comments of changed lines are also left out. `patch` rejects a line whose comment is missing, so such a
//! line has to be changed by hand or with [`Fix::apply`], which keeps the comment.

use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::LazyLock;

use ringside_engine::base::redact::redact;
use ringside_engine::base::sort;
use ringside_engine::dskit::settings::SECTIONS;

use super::Edit;
use crate::keys::KEY_LISTS;

const MAX_CONTEXT_LINES: usize = 2;

/// A suggested change to a configuration's text, which can be shown as a diff or applied.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Fix {
    hunks: String,
    edits: Vec<Edit>,
    /// An unknown key that the diff may show.
    shown_key: String,
}

/// A range of whole lines, and the text that replaces it.
struct LineChange {
    /// The 0-based index of the first line.
    from: usize,
    /// The index after the last line.
    to: usize,
    replacement: String,
}

impl Fix {
    /// Creates a fix from edits to `text`. `None` if the edits overlap, or if the diff could reveal a secret.
    /// `key` may appear in the diff as well, which is for fixes to a line with an unknown key.
    pub(crate) fn new(text: &str, mut edits: Vec<Edit>, key: &str) -> Option<Self> {
        sort::by_key(&mut edits, |edit| (edit.range.start, edit.range.end));
        // Insertions at the same offset are merged into one edit, which creates the sections that they share once.
        for index in (1..edits.len()).rev() {
            if edits[index].range.is_empty() && edits[index].range == edits[index - 1].range {
                let next = edits.remove(index).replacement;
                let previous = &mut edits[index - 1].replacement;
                let shared_count = next.lines().zip(previous.lines()).take_while(|(a, b)| a == b).count();
                previous.extend(next.split_inclusive('\n').skip(shared_count));
            }
        }
        let lines: Vec<_> = text.split_inclusive('\n').collect();
        let changes = line_changes(text, &lines, &edits)?;
        let is_safe_key = |name: &str| SAFE_KEYS.contains(name) || !key.is_empty() && name == key;
        let mut hunks = String::new();
        let mut line_shift = 0_isize;
        for (index, change) in changes.iter().enumerate() {
            let mut old_lines = lines[change.from..change.to].iter();
            if !old_lines.all(|line| is_safe_line(without_comment(line), true, &is_safe_key)) {
                return None;
            }
            // Each of two neighbouring changes may use half of the lines between them as context.
            let max_context_before =
                index.checked_sub(1).map_or(change.from, |i| (change.from - changes[i].to) / 2);
            let max_context_after =
                changes.get(index + 1).map_or(lines.len() - change.to, |next| (next.from - change.to) / 2);
            let can_show = |line: &str| {
                without_comment(line) == line.trim_end() && is_safe_line(line, false, &is_safe_key)
            };
            // Use the same amount of context on both sides. Otherwise `patch` would assume that the hunk is at
            // the start or end of the file.
            let context_len = (0..MAX_CONTEXT_LINES.min(max_context_before).min(max_context_after))
                .take_while(|i| can_show(lines[change.from - 1 - i]) && can_show(lines[change.to + i]))
                .count();
            hunks += &format_hunk(&lines, change, context_len, line_shift);
            line_shift += change.replacement.lines().count() as isize - (change.to - change.from) as isize;
        }
        (!hunks.is_empty()).then_some(Self { hunks, edits, shown_key: key.to_owned() })
    }

    /// The same fix for a part of `text`. `None` if it also edits the rest.
    pub(crate) fn within(mut self, text: &str, part: Range<usize>) -> Option<Self> {
        for Edit { range, .. } in &mut self.edits {
            *range = range.start.checked_sub(part.start)?..range.end - part.start;
        }
        Self::new(&text[part], self.edits, &self.shown_key)
    }

    /// Where a part of the text is once the fix is applied.
    pub(crate) fn moved(&self, part: &Range<usize>) -> Range<usize> {
        let moved = |offset: usize, limit: usize| {
            let earlier = self.edits.iter().filter(|edit| edit.range.start < limit);
            earlier.fold(offset, |offset, edit| {
                (offset + edit.replacement.len()).saturating_sub(edit.range.len())
            })
        };
        moved(part.start, part.start)..moved(part.end, part.end + 1)
    }

    /// The unified diff for a file with this name.
    pub fn diff(&self, name: &str) -> String {
        format!("--- {name}\n+++ {name}\n{}", self.hunks)
    }

    /// The lines of the diff without its header.
    pub fn hunks(&self) -> &str {
        &self.hunks
    }

    /// Applies the fix to `text`, which must be the text that the fix was created for.
    pub fn apply(&self, text: &str) -> String {
        apply_edits(text, 0..text.len(), &self.edits)
    }
}

/// A range of `text`, with the sorted `edits` in it applied.
pub(super) fn apply_edits(text: &str, range: Range<usize>, edits: &[Edit]) -> String {
    let (mut changed, mut cursor) = (String::with_capacity(range.len() + 80), range.start);
    for edit in edits {
        changed.push_str(text.get(cursor..edit.range.start).unwrap_or_default());
        changed.push_str(&edit.replacement);
        cursor = edit.range.end;
    }
    changed + text.get(cursor..range.end).unwrap_or_default()
}

/// Expands edits to whole lines, and merges those that share a line. `None` if edits overlap.
fn line_changes(text: &str, lines: &[&str], edits: &[Edit]) -> Option<Vec<LineChange>> {
    let mut line_starts = vec![0];
    for line in lines {
        line_starts.push(line_starts[line_starts.len() - 1] + line.len());
    }
    let mut changes: Vec<(usize, usize, Vec<Edit>)> = Vec::new();
    let mut previous_end = 0;
    for edit in edits {
        if edit.range.start < previous_end || text.get(edit.range.clone()).is_none() {
            return None;
        }
        previous_end = edit.range.end;
        let from = line_starts.partition_point(|start| *start <= edit.range.start) - 1;
        let is_whole_lines = line_starts[from] == edit.range.start
            && line_starts.binary_search(&edit.range.end).is_ok()
            && (edit.replacement.is_empty() || edit.replacement.ends_with('\n'));
        let end = if is_whole_lines { edit.range.end } else { edit.range.end.max(edit.range.start + 1) };
        let to = line_starts.partition_point(|start| *start < end);
        let (from, to) = (from.min(lines.len()), to.min(lines.len()));
        match changes.last_mut() {
            Some((_, last_to, edits)) if *last_to > from => {
                *last_to = to.max(*last_to);
                edits.push(edit.clone());
            }
            _ => changes.push((from, to, vec![edit.clone()])),
        }
    }
    let expanded = changes.into_iter().map(|(from, to, edits)| {
        let replacement = apply_edits(text, line_starts[from]..line_starts[to], &edits);
        LineChange { from, to, replacement }
    });
    Some(expanded.collect())
}

/// Formats the hunk for one change. `line_shift` is the net number of lines that earlier hunks have added.
fn format_hunk(lines: &[&str], change: &LineChange, context_len: usize, line_shift: isize) -> String {
    let (from, to) = (change.from - context_len, change.to + context_len);
    let new_lines: Vec<_> = change.replacement.split_inclusive('\n').collect();
    let (old_count, new_count) = (to - from, new_lines.len() + 2 * context_len);
    // In a hunk header, an empty range starts at the line before it.
    let header_start = |first: usize, count: usize| if count == 0 { first } else { first + 1 };
    let old_start = header_start(from, old_count);
    let new_start = header_start(from.saturating_add_signed(line_shift), new_count);
    let heading = section_heading(lines, from).map(|key| format!(" {key}")).unwrap_or_default();
    let mut hunk = format!("@@ -{old_start},{old_count} +{new_start},{new_count} @@{heading}\n");
    let diff_lines = lines[from..change.from].iter().map(|line| (' ', *line));
    let diff_lines = diff_lines.chain(lines[change.from..change.to].iter().map(|line| ('-', *line)));
    let diff_lines = diff_lines.chain(new_lines.iter().map(|line| ('+', *line)));
    for (sign, line) in diff_lines.chain(lines[change.to..to].iter().map(|line| (' ', *line))) {
        hunk.push(sign);
        match without_comment(line) {
            uncommented if uncommented.len() < line.trim_end().len() => {
                hunk.push_str(uncommented);
                hunk.push_str(&line[line.trim_end_matches(['\r', '\n']).len()..]);
            }
            _ => hunk.push_str(line),
        }
        if !line.ends_with('\n') {
            hunk.push_str("\n\\ No newline at end of file\n");
        }
    }
    hunk
}

/// Returns the key of the section that contains line `from`, for the hunk header. That is the nearest less
/// indented line above it.
fn section_heading<'a>(lines: &[&'a str], from: usize) -> Option<&'a str> {
    let indent_of = |line: &str| line.len() - line.trim_start().len();
    let own_indent = lines.get(from).map(|line| indent_of(line)).filter(|indent| *indent > 0)?;
    let parent = lines[..from].iter().rev().find(|line| {
        let text = line.trim();
        !text.is_empty() && !text.starts_with('#') && !text.starts_with('-') && indent_of(line) < own_indent
    })?;
    parent.trim().split_inclusive(':').next().filter(|text| text.ends_with(':'))
}

/// Returns a line without its trailing comment. A `#` inside quotes also counts as the start of a comment,
/// because showing too little is better than leaking a secret.
fn without_comment(line: &str) -> &str {
    let starts_comment = |(offset, _): &(usize, &str)| {
        let before = line[..*offset].chars().next_back();
        before.is_some_and(|c| c.is_whitespace() || matches!(c, '"' | '\'' | ']' | '}' | ','))
    };
    let end = line.match_indices('#').find(starts_comment).map_or(line.len(), |(offset, _)| offset);
    line[..end].trim_end()
}

/// Whether a line holds only safe keys and their values. With `allow_items`, a list item without a key
/// (`- value`) also qualifies.
fn is_safe_line(line: &str, allow_items: bool, is_safe_key: &dyn Fn(&str) -> bool) -> bool {
    let text = line.trim();
    if text.is_empty() {
        return true;
    }
    if text.starts_with('#') || text.contains('@') || redact(text) != text {
        return false;
    }
    let is_key_char = |c: char| c.is_ascii_alphanumeric() || c == '_' || c == '-' || c == '.';
    // A colon only ends a key if whitespace or the end of the line follows it, or if the key is quoted:
    // {"a":1}.
    let ends_key = |colon: &usize| {
        matches!(text.as_bytes().get(colon + 1), None | Some(b' ' | b'\t'))
            || text[..*colon].ends_with(['"', '\''])
    };
    let key_before = |colon| text[..colon].trim_end_matches(['"', '\'']).rsplit(|c| !is_key_char(c)).next();
    let mut keys =
        memchr::memchr_iter(b':', text.as_bytes()).filter(ends_key).filter_map(key_before).peekable();
    if keys.peek().is_some() { keys.all(is_safe_key) } else { allow_items && text.starts_with("- ") }
}

/// The keys that may appear in a diff.
static SAFE_KEYS: LazyLock<BTreeSet<&str>> = LazyLock::new(|| {
    let names = SECTIONS.iter().flat_map(|section| section.key_names());
    names.filter(|name| *name != "storage").chain(KEY_LISTS.shown_in_fixes.iter().copied()).collect()
});
