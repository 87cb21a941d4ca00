//! Makes minimal edits to YAML text, which preserve the formatting and comments around them.

pub(crate) mod changes;
pub(super) mod diff;
pub(super) mod mask;
pub mod redact;
mod secret_lines;
mod secret_places;
pub mod secrets;
pub mod trim;

use std::ops::Range;

use memchr::{memchr, memrchr};

use super::syntax::yaml::{MapEntry, Node, NodeId, NodeKind, YamlTree};

/// A byte range of the text, and its replacement.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Edit {
    pub(super) range: Range<usize>,
    pub(super) replacement: String,
}

impl Edit {
    fn new(range: Range<usize>, replacement: impl Into<String>) -> Self {
        Self { range, replacement: replacement.into() }
    }
}

/// Creates edits to a YAML text, using its syntax tree. The tree is that of the text without markup, so an
/// offset may lie inside a character such as `“`. There is no edit then.
#[derive(Clone, Copy)]
pub(super) struct YamlEditor<'a> {
    pub(super) text: &'a str,
    pub(super) tree: &'a YamlTree,
}

impl YamlEditor<'_> {
    /// Returns an edit that sets the value at `path` below `root`, creating any missing mappings. `None` if
    /// the path leads through a template or an alias, or if the current value is a mapping, a block list or a
    /// multi-line scalar.
    pub(super) fn set(self, root: NodeId, path: &[&str], value: &str) -> Option<Edit> {
        let (first, rest) = path.split_first()?;
        let Some(entry) = self.tree.own_entry(root, first) else { return self.insert_key(root, path, value) };
        let node = self.tree.node(entry.value.node);
        if entry.value.is_alias || node.is_template {
            return None;
        }
        match (&node.kind, rest) {
            (NodeKind::Map { .. }, rest) if !rest.is_empty() => self.set(entry.value.node, rest, value),
            _ if node.is_null() => self.replace_null(entry, node, rest, value),
            (NodeKind::Scalar { .. }, []) => self.replace_value(node, value),
            (NodeKind::Seq { is_flow: true, .. }, []) => Some(Edit::new(node.span.clone(), value)),
            _ => None,
        }
    }

    pub(super) fn rename_key(self, entry: &MapEntry, name: &str) -> Option<Edit> {
        (!entry.is_template).then(|| Edit::new(entry.span.clone(), name))
    }

    /// Replaces a value that is on one line.
    pub(super) fn replace_value(self, node: &Node, value: &str) -> Option<Edit> {
        let is_editable = !node.is_template && self.is_one_line(node) && !node.span.is_empty();
        is_editable.then(|| Edit::new(node.span.clone(), value))
    }

    /// Nests an entry, with its value, under the new keys `parents`. For example, moves `ring:` under
    /// `lifecycler:`.
    pub(super) fn nest(self, entry: &MapEntry, parents: &[&str]) -> Option<Vec<Edit>> {
        let indent = self.indent_of(entry).filter(|_| !entry.is_template && !entry.value.is_alias)?;
        let extra_indent = "  ".repeat(parents.len());
        let parent_lines = format_block(parents, "", indent, self.newline());
        let head = format!("{parent_lines}{indent}{extra_indent}{}", entry.key);
        let mut edits = vec![Edit::new(entry.span.start - indent.len()..entry.span.end, head)];
        let end = self.tree.entry_end(entry);
        let mut cursor = self.next_line_start(entry.span.end);
        while cursor < end {
            let next = self.next_line_start(cursor);
            if !self.text[cursor..next].trim().is_empty() {
                edits.push(Edit::new(cursor..cursor, &extra_indent));
            }
            cursor = next;
        }
        Some(edits)
    }

    /// Removes a key and its value.
    pub(super) fn delete_entry(self, entry: &MapEntry) -> Option<Edit> {
        if entry.span.is_empty() {
            return None;
        }
        let start = entry.span.start - self.indent_of(entry).filter(|_| !entry.value.is_alias)?.len();
        let end = self.tree.entry_end(entry);
        let end = self.next_line_start(end.max(1) - usize::from(self.text.get(..end)?.ends_with('\n')));
        Some(Edit::new(start..end, ""))
    }

    /// Removes one item from a list that has at least two.
    pub(super) fn remove_item(self, list: &Node, index: usize) -> Option<Edit> {
        let NodeKind::Seq { items, is_flow } = &list.kind else { return None };
        let node = self.tree.node(items.get(index)?.node);
        if items.len() < 2 || items[index].is_alias || !self.is_one_line(node) {
            return None;
        }
        if !is_flow {
            let range = self.line_start(node.span.start)..self.next_line_start(node.span.end);
            let before = self.text.get(range.start..node.span.start)?.trim();
            return (before == "-").then_some(Edit::new(range, ""));
        }
        let range = match items.get(index + 1) {
            Some(next) => node.span.start..self.tree.node(next.node).span.start,
            None => self.tree.node(items[index - 1].node).span.end..node.span.end,
        };
        Some(Edit::new(range, ""))
    }

    /// Adds a new key at the start of a mapping.
    fn insert_key(self, map: NodeId, path: &[&str], value: &str) -> Option<Edit> {
        let node = self.tree.node(map);
        let NodeKind::Map { entries, is_flow } = &node.kind else { return None };
        if node.is_template {
            return None;
        }
        if *is_flow {
            let offset = node.span.start + 1;
            let comma = if entries.is_empty() { "" } else { ", " };
            let (key, rest) = path.split_first()?;
            return Some(Edit::new(offset..offset, format!("{key}: {}{comma}", format_flow(rest, value))));
        }
        let first = entries.first()?;
        let indent = self.indent_of(first)?;
        let start = first.span.start - indent.len();
        Some(Edit::new(start..start, format_block(path, value, indent, self.newline())))
    }

    /// Sets the value of a key whose value is null or missing.
    fn replace_null(self, entry: &MapEntry, node: &Node, path: &[&str], value: &str) -> Option<Edit> {
        let is_explicit_null = !node.span.is_empty() && !self.text.get(node.span.clone())?.trim().is_empty();
        if is_explicit_null {
            return Some(Edit::new(node.span.clone(), format_flow(path, value)));
        }
        let after_colon = entry.span.end + self.text.get(entry.span.end..)?.find(':')? + 1;
        if path.is_empty() {
            return Some(Edit::new(after_colon..after_colon, format!(" {value}")));
        }
        let indent = format!("{}  ", self.indent_of(entry)?);
        let end = self.next_line_start(after_colon);
        let block = format_block(path, value, &indent, self.newline());
        self.text[..end].ends_with('\n').then(|| Edit::new(end..end, block))
    }

    /// The indentation of an entry; `None` unless its key begins a line.
    fn indent_of(&self, entry: &MapEntry) -> Option<&str> {
        let before = self.text.get(self.line_start(entry.span.start)..entry.span.start)?;
        Some(before).filter(|indent| indent.trim().is_empty())
    }

    fn is_one_line(self, node: &Node) -> bool {
        self.text.get(node.span.clone()).is_some_and(|text| !text.contains('\n'))
    }

    fn line_start(self, offset: usize) -> usize {
        memrchr(b'\n', &self.text.as_bytes()[..offset]).map_or(0, |newline| newline + 1)
    }

    fn next_line_start(self, offset: usize) -> usize {
        memchr(b'\n', &self.text.as_bytes()[offset..])
            .map_or(self.text.len(), |distance| offset + distance + 1)
    }

    fn newline(self) -> &'static str {
        let is_crlf = self.text.find('\n').is_some_and(|offset| self.text[..offset].ends_with('\r'));
        if is_crlf { "\r\n" } else { "\n" }
    }
}

/// Formats a key path and its value as nested YAML mappings in block style.
pub(super) fn format_block(path: &[&str], value: &str, indent: &str, newline: &str) -> String {
    let mut text = String::new();
    for (depth, key) in path.iter().enumerate() {
        let value =
            if depth + 1 == path.len() && !value.is_empty() { format!(" {value}") } else { String::new() };
        text += &format!("{indent}{}{key}:{value}{newline}", "  ".repeat(depth));
    }
    text
}

/// Formats a key path and its value as nested YAML mappings in flow style, such as `{a: {b: 1}}`.
fn format_flow(path: &[&str], value: &str) -> String {
    path.iter().rfold(value.to_owned(), |inner, key| format!("{{{key}: {inner}}}"))
}
