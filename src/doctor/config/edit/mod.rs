//! Edits a text without touching the rest of it.

pub(crate) mod changes;
pub(super) mod diff;
pub(crate) mod redact;

use std::ops::Range;

use super::syntax::yaml::{Entry, Node, NodeId, NodeKind, Tree};

/// A part of the text, and its replacement.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Edit {
    pub(super) range: Range<usize>,
    pub(super) with: String,
}

/// A text with its syntax tree, for editing.
#[derive(Clone, Copy)]
pub(super) struct Editor<'a> {
    pub(super) text: &'a str,
    pub(super) tree: &'a Tree,
}

impl Editor<'_> {
    /// Sets the value at a path from `root` and creates missing mappings. `None` if that would affect a template, an
    /// alias, or anything but a single value.
    pub(super) fn set(self, root: NodeId, path: &[&str], value: &str) -> Option<Edit> {
        let (first, rest) = path.split_first()?;
        let Some(entry) = self.tree.own(root, first) else { return self.insert(root, path, value) };
        let node = self.tree.node(entry.value.node);
        if entry.value.is_alias || node.is_template {
            return None;
        }
        match (&node.kind, rest) {
            (NodeKind::Map { .. }, rest) if !rest.is_empty() => self.set(entry.value.node, rest, value),
            _ if node.is_null() => self.fill(entry, node, rest, value),
            (NodeKind::Scalar { .. }, []) if self.is_one_line(node) => {
                Some(Edit { range: node.span.clone(), with: value.to_owned() })
            }
            (NodeKind::Seq { is_flow: true, .. }, []) => {
                Some(Edit { range: node.span.clone(), with: value.to_owned() })
            }
            _ => None,
        }
    }

    /// Renames a key.
    pub(super) fn rename(self, entry: &Entry, name: &str) -> Option<Edit> {
        (!entry.is_template).then(|| Edit { range: entry.span.clone(), with: name.to_owned() })
    }

    /// Replaces a value that is on one line.
    pub(super) fn replace(self, node: &Node, value: &str) -> Option<Edit> {
        let is_fine = !node.is_template && self.is_one_line(node) && !node.span.is_empty();
        is_fine.then(|| Edit { range: node.span.clone(), with: value.to_owned() })
    }

    /// Puts a key and everything that belongs to it below new keys in its place: `ring:` below `lifecycler:`.
    pub(super) fn nest(self, entry: &Entry, within: &[&str], name: &str) -> Option<Vec<Edit>> {
        let start = self.line_start(entry.span.start);
        let indent = &self.text[start..entry.span.start];
        if !indent.trim().is_empty() || entry.is_template || entry.value.is_alias {
            return None;
        }
        let node = self.tree.node(entry.value.node);
        let end =
            if node.is_null() { entry.span.end } else { self.tree.end(entry.value.node).max(entry.span.end) };
        let deeper = "  ".repeat(within.len());
        let mut edits = Vec::new();
        let mut above = String::new();
        for (depth, key) in within.iter().enumerate() {
            above.push_str(&format!("{indent}{}{key}:{}", "  ".repeat(depth), self.newline()));
        }
        edits.push(Edit { range: start..entry.span.end, with: format!("{above}{indent}{deeper}{name}") });
        let mut line = self.line_end(entry.span.end);
        while line < end {
            let next = self.line_end(line);
            if !self.text[line..next].trim().is_empty() {
                edits.push(Edit { range: line..line, with: deeper.clone() });
            }
            line = next;
        }
        Some(edits)
    }

    /// Removes a key and everything that belongs to it.
    pub(super) fn delete(self, entry: &Entry) -> Option<Edit> {
        let start = self.line_start(entry.span.start);
        if !self.text[start..entry.span.start].trim().is_empty() || entry.value.is_alias {
            return None;
        }
        let end = match self.tree.node(entry.value.node).is_null() {
            true => entry.span.end,
            false => self.tree.end(entry.value.node).max(entry.span.end),
        };
        let end = self.line_end(end.max(1) - usize::from(self.text[..end].ends_with('\n')));
        Some(Edit { range: start..end, with: String::new() })
    }

    /// Removes one value from a list with several.
    pub(super) fn remove(self, list: &Node, index: usize) -> Option<Edit> {
        let NodeKind::Seq { items, is_flow } = &list.kind else { return None };
        let node = self.tree.node(items.get(index)?.node);
        if items.len() < 2 || items[index].is_alias || !self.is_one_line(node) {
            return None;
        }
        if !is_flow {
            let range = self.line_start(node.span.start)..self.line_end(node.span.end);
            let before = self.text[range.start..node.span.start].trim();
            return (before == "-").then_some(Edit { range, with: String::new() });
        }
        let range = match items.get(index + 1) {
            Some(next) => node.span.start..self.tree.node(next.node).span.start,
            None => self.tree.node(items[index - 1].node).span.end..node.span.end,
        };
        Some(Edit { range, with: String::new() })
    }

    /// Adds a new key at the start of a mapping.
    fn insert(self, map: NodeId, path: &[&str], value: &str) -> Option<Edit> {
        let node = self.tree.node(map);
        let NodeKind::Map { entries, is_flow } = &node.kind else { return None };
        if node.is_template {
            return None;
        }
        if *is_flow {
            let at = node.span.start + 1;
            let comma = if entries.is_empty() { "" } else { ", " };
            return Some(Edit { range: at..at, with: format!("{}{comma}", flow(path, value)) });
        }
        let first = entries.first()?;
        let start = self.line_start(first.span.start);
        let indent = &self.text[start..first.span.start];
        let indent = indent.trim_start_matches('\u{feff}');
        let start = first.span.start - indent.len();
        if !indent.trim().is_empty() {
            return None;
        }
        let with = block(path, value, indent, self.newline());
        Some(Edit { range: start..start, with })
    }

    /// Sets the value of a key without one.
    fn fill(self, entry: &Entry, node: &Node, path: &[&str], value: &str) -> Option<Edit> {
        let is_written = !node.span.is_empty() && !self.text.get(node.span.clone())?.trim().is_empty();
        if is_written {
            let with = if path.is_empty() { value.to_owned() } else { format!("{{{}}}", flow(path, value)) };
            return Some(Edit { range: node.span.clone(), with });
        }
        let colon = entry.span.end + self.text[entry.span.end..].find(':')? + 1;
        if path.is_empty() {
            return Some(Edit { range: colon..colon, with: format!(" {value}") });
        }
        let start = self.line_start(entry.span.start);
        let indent = self.text[start..entry.span.start].trim_start_matches('\u{feff}');
        let end = self.line_end(colon);
        if !indent.trim().is_empty() || !self.text[..end].ends_with('\n') {
            return None;
        }
        Some(Edit { range: end..end, with: block(path, value, &format!("{indent}  "), self.newline()) })
    }

    fn is_one_line(self, node: &Node) -> bool {
        self.text.get(node.span.clone()).is_some_and(|text| !text.contains('\n'))
    }

    fn line_start(self, at: usize) -> usize {
        self.text[..at].rfind('\n').map_or(0, |at| at + 1)
    }

    /// The start of the next line.
    fn line_end(self, at: usize) -> usize {
        self.text[at..].find('\n').map_or(self.text.len(), |found| at + found + 1)
    }

    fn newline(self) -> &'static str {
        let first = self.text.find('\n').is_some_and(|at| self.text[..at].ends_with('\r'));
        if first { "\r\n" } else { "\n" }
    }
}

fn block(path: &[&str], value: &str, indent: &str, newline: &str) -> String {
    let mut text = String::new();
    for (depth, key) in path.iter().enumerate() {
        text.push_str(indent);
        text.push_str(&"  ".repeat(depth));
        text.push_str(key);
        text.push(':');
        if depth + 1 == path.len() {
            text.push(' ');
            text.push_str(value);
        }
        text.push_str(newline);
    }
    text
}

fn flow(path: &[&str], value: &str) -> String {
    match path {
        [] => value.to_owned(),
        [key] => format!("{key}: {value}"),
        [key, rest @ ..] => format!("{key}: {{{}}}", flow(rest, value)),
    }
}
