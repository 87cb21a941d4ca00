//! Writes changes as a unified diff that `patch` accepts and that leaks no secrets.
//!
//! Nearby lines are only shown if they contain ring and memberlist keys, as configurations contain secrets and diffs
//! get pasted into chats. For the same reason, lines that also have other keys are not changed, and comments at the
//! end of changed lines are left out. `patch` then rejects the line, so it has to be changed by hand or with
//! [`Fix::apply`], which keeps the comment.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::sync::LazyLock;

use super::Edit;
use crate::base::redact::redact;
use crate::doctor::config::keys::KEYS;
use crate::dskit::settings::SECTIONS;

/// Lines shown before and after a change, at most.
const CONTEXT: usize = 2;

/// A change of the examined text.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Fix {
    hunks: String,
    edits: Vec<Edit>,
}

/// Lines to remove, and the text that replaces them.
struct Change {
    /// Lines from 0.
    from: usize,
    to: usize,
    with: String,
}

impl Fix {
    pub(crate) fn new(text: &str, edits: Vec<Edit>) -> Option<Self> {
        Self::of_key(text, edits, "")
    }

    /// Changes a line with an unknown key. The wrong key itself is shown.
    pub(crate) fn of_key(text: &str, mut edits: Vec<Edit>, key: &str) -> Option<Self> {
        edits.sort_by_key(|edit| (edit.range.start, edit.range.end));
        // New keys at the same place are one change.
        edits.dedup_by(|next, known| {
            let is_same = next.range == known.range && next.range.is_empty();
            if is_same {
                known.with.push_str(&next.with);
            }
            is_same
        });
        let lines = Vec::from_iter(text.split_inclusive('\n'));
        let changes = changes(text, &lines, &edits)?;
        let is_safe = |name: &str| SAFE.contains(name) || !key.is_empty() && name == key;
        let mut hunks = String::new();
        let mut moved = 0_isize;
        for (index, change) in changes.iter().enumerate() {
            let mut old = lines[change.from..change.to].iter();
            if !old.all(|line| is_ours(without_comment(line), true, &is_safe)) {
                return None;
            }
            // Splits the lines between two changes evenly between them.
            let before = index.checked_sub(1).map_or(change.from, |i| (change.from - changes[i].to) / 2);
            let after =
                changes.get(index + 1).map_or(lines.len() - change.to, |next| (next.from - change.to) / 2);
            hunk(&mut hunks, &lines, change, (before, after), &is_safe, &mut moved);
        }
        (!hunks.is_empty()).then_some(Self { hunks, edits })
    }

    /// The unified diff for a file with this name.
    pub fn diff(&self, name: &str) -> String {
        format!("--- {name}\n+++ {name}\n{}", self.hunks)
    }

    /// The lines of the diff without its header.
    pub fn hunks(&self) -> &str {
        &self.hunks
    }

    /// Applies the change to `text`, which must be the examined text.
    pub fn apply(&self, text: &str) -> String {
        let mut changed = String::with_capacity(text.len() + 80);
        let mut at = 0;
        for edit in &self.edits {
            changed.push_str(text.get(at..edit.range.start).unwrap_or_default());
            changed.push_str(&edit.with);
            at = edit.range.end;
        }
        changed.push_str(text.get(at..).unwrap_or_default());
        changed
    }
}

/// Turns edits into changes of whole lines, and joins those that touch. `None` if edits overlap.
fn changes(text: &str, lines: &[&str], edits: &[Edit]) -> Option<Vec<Change>> {
    let mut starts = vec![0];
    for line in lines {
        starts.push(starts[starts.len() - 1] + line.len());
    }
    let mut changes: Vec<(usize, usize, Vec<&Edit>)> = Vec::new();
    let mut end = 0;
    for edit in edits {
        if edit.range.start < end || text.get(edit.range.clone()).is_none() {
            return None;
        }
        end = edit.range.end;
        let from = starts.partition_point(|start| *start <= edit.range.start) - 1;
        let is_whole = starts[from] == edit.range.start
            && starts.binary_search(&edit.range.end).is_ok()
            && (edit.with.is_empty() || edit.with.ends_with('\n'));
        let to = match is_whole {
            true => starts.partition_point(|start| *start < edit.range.end),
            false => starts.partition_point(|start| *start < edit.range.end.max(edit.range.start + 1)),
        };
        let (from, to) = (from.min(lines.len()), to.min(lines.len()));
        match changes.last_mut() {
            Some((_, last, edits)) if *last > from => {
                *last = to.max(*last);
                edits.push(edit);
            }
            _ => changes.push((from, to, vec![edit])),
        }
    }
    let whole = changes.into_iter().map(|(from, to, edits)| {
        let mut with = String::new();
        let mut at = starts[from];
        for edit in edits {
            with.push_str(&text[at..edit.range.start]);
            with.push_str(&edit.with);
            at = edit.range.end;
        }
        with.push_str(&text[at..starts[to].max(at)]);
        Change { from, to, with }
    });
    Some(whole.collect())
}

fn hunk(
    hunks: &mut String,
    lines: &[&str],
    change: &Change,
    (room_before, room_after): (usize, usize),
    is_safe: &dyn Fn(&str) -> bool,
    moved: &mut isize,
) {
    let is_shown = |line: &&&str| without_comment(line) == line.trim_end() && is_ours(line, false, is_safe);
    let before =
        lines[..change.from].iter().rev().take(CONTEXT.min(room_before)).take_while(is_shown).count();
    let after = lines[change.to..].iter().take(CONTEXT.min(room_after)).take_while(is_shown).count();
    // With more lines on one side, `patch` would assume that the other is at the end of the file.
    let context = before.min(after);
    let (from, to) = (change.from - context, change.to + context);
    let new = Vec::from_iter(change.with.split_inclusive('\n'));
    let (old_count, new_count) = (to - from, new.len() + 2 * context);
    // A side without lines is counted from the previous line.
    let start = |first: usize, count: usize| if count == 0 { first } else { first + 1 };
    let new_from = from.saturating_add_signed(*moved);
    let _ = write!(
        hunks,
        "@@ -{},{old_count} +{},{new_count} @@",
        start(from, old_count),
        start(new_from, new_count)
    );
    if let Some(heading) = heading(lines, from) {
        let _ = write!(hunks, " {heading}");
    }
    hunks.push('\n');
    let shown = lines[from..change.from].iter().map(|line| (' ', *line));
    let shown = shown.chain(lines[change.from..change.to].iter().map(|line| ('-', *line)));
    let shown = shown.chain(new.iter().map(|line| ('+', *line)));
    for (sign, line) in shown.chain(lines[change.to..to].iter().map(|line| (' ', *line))) {
        hunks.push(sign);
        match without_comment(line) {
            bare if bare.len() < line.trim_end().len() => {
                hunks.push_str(bare);
                hunks.push_str(&line[line.trim_end_matches(['\r', '\n']).len()..]);
            }
            _ => hunks.push_str(line),
        }
        if !line.ends_with('\n') {
            hunks.push_str("\n\\ No newline at end of file\n");
        }
    }
    *moved += new.len() as isize - (change.to - change.from) as isize;
}

/// The nearest section above a line with less indentation, reduced to its name.
fn heading<'a>(lines: &[&'a str], from: usize) -> Option<&'a str> {
    let depth = |line: &str| line.len() - line.trim_start().len();
    let inner = lines.get(from).map(|line| depth(line)).filter(|depth| *depth > 0)?;
    let above = lines[..from].iter().rev().find(|line| {
        let text = line.trim();
        !text.is_empty() && !text.starts_with('#') && !text.starts_with('-') && depth(line) < inner
    })?;
    above.trim().split_inclusive(':').next().filter(|text| text.ends_with(':'))
}

/// A line without the comment at its end. A `#` inside quotes also counts as a comment: better to show too little
/// than a secret.
fn without_comment(line: &str) -> &str {
    let begins = |(at, _): &(usize, &str)| {
        let before = line[..*at].chars().next_back();
        before.is_some_and(|c| c.is_whitespace() || matches!(c, '"' | '\'' | ']' | '}' | ','))
    };
    let end = line.match_indices('#').find(begins).map_or(line.len(), |(at, _)| at);
    line[..end].trim_end()
}

/// Whether a line only has ring and memberlist keys and their values, or is a single list item, if those are allowed.
fn is_ours(line: &str, items: bool, is_safe: &dyn Fn(&str) -> bool) -> bool {
    let text = line.trim();
    if text.is_empty() {
        return true;
    }
    if text.starts_with('#') || text.contains('@') || redact(text) != text {
        return false;
    }
    let is_word = |c: char| c.is_ascii_alphanumeric() || c == '_' || c == '-' || c == '.';
    let mut rest = text;
    let mut has_key = false;
    while let Some(at) = rest.find(':') {
        let (before, after) = rest.split_at(at);
        rest = &after[1..];
        // After a quoted key no space is needed: {"a":1}.
        if !(rest.is_empty() || rest.starts_with([' ', '\t']) || before.ends_with(['"', '\''])) {
            continue;
        }
        let key = before.trim_end_matches(['"', '\'']);
        let key = key.rsplit(|c| !is_word(c)).next().unwrap_or(key);
        if !is_safe(key) {
            return false;
        }
        has_key = true;
    }
    has_key || items && text.starts_with("- ")
}

/// Keys that may be shown.
static SAFE: LazyLock<BTreeSet<&str>> = LazyLock::new(|| {
    let names = SECTIONS.iter().flat_map(|section| section.names());
    names.filter(|name| *name != "storage").chain(KEYS.shown_in_fixes.iter().copied()).collect()
});
