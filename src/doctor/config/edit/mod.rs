//! Makes minimal edits to YAML text, which preserve the formatting and comments around them.

pub(crate) mod changes;
pub(super) mod diff;
pub(super) mod mask;
pub(crate) mod redact;

use std::ops::Range;

use memchr::{memchr, memrchr};

use super::syntax::yaml::{MapEntry, Node, NodeId, NodeKind, YamlTree};

/// A byte range of the text, and its replacement.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Edit {
    pub(super) range: Range<usize>,
    pub(super) replacement: String,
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
            (NodeKind::Scalar { .. }, []) if self.is_one_line(node) => {
                Some(Edit { range: node.span.clone(), replacement: value.to_owned() })
            }
            (NodeKind::Seq { is_flow: true, .. }, []) => {
                Some(Edit { range: node.span.clone(), replacement: value.to_owned() })
            }
            _ => None,
        }
    }

    pub(super) fn rename_key(self, entry: &MapEntry, name: &str) -> Option<Edit> {
        (!entry.is_template).then(|| Edit { range: entry.span.clone(), replacement: name.to_owned() })
    }

    /// Replaces a value that is on one line.
    pub(super) fn replace_value(self, node: &Node, value: &str) -> Option<Edit> {
        let is_editable = !node.is_template && self.is_one_line(node) && !node.span.is_empty();
        is_editable.then(|| Edit { range: node.span.clone(), replacement: value.to_owned() })
    }

    /// Renames an entry to `name` and nests it, with its value, under the new keys `parents`. For example,
    /// moves `ring:` under `lifecycler:`.
    pub(super) fn nest(self, entry: &MapEntry, parents: &[&str], name: &str) -> Option<Vec<Edit>> {
        let start = self.line_start(entry.span.start);
        let indent = self.text.get(start..entry.span.start)?;
        if !indent.trim().is_empty() || entry.is_template || entry.value.is_alias {
            return None;
        }
        let end = self.entry_end(entry);
        let extra_indent = "  ".repeat(parents.len());
        let mut edits = Vec::new();
        let mut parent_lines = String::new();
        for (depth, key) in parents.iter().enumerate() {
            parent_lines.push_str(&format!("{indent}{}{key}:{}", "  ".repeat(depth), self.newline()));
        }
        edits.push(Edit {
            range: start..entry.span.end,
            replacement: format!("{parent_lines}{indent}{extra_indent}{name}"),
        });
        let mut cursor = self.next_line_start(entry.span.end);
        while cursor < end {
            let next = self.next_line_start(cursor);
            if !self.text[cursor..next].trim().is_empty() {
                edits.push(Edit { range: cursor..cursor, replacement: extra_indent.clone() });
            }
            cursor = next;
        }
        Some(edits)
    }

    /// Removes a key and its value.
    pub(super) fn delete_entry(self, entry: &MapEntry) -> Option<Edit> {
        let start = self.line_start(entry.span.start);
        if !self.text.get(start..entry.span.start)?.trim().is_empty() || entry.value.is_alias {
            return None;
        }
        let end = self.entry_end(entry);
        let end = self.next_line_start(end.max(1) - usize::from(self.text.get(..end)?.ends_with('\n')));
        Some(Edit { range: start..end, replacement: String::new() })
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
            return (before == "-").then_some(Edit { range, replacement: String::new() });
        }
        let range = match items.get(index + 1) {
            Some(next) => node.span.start..self.tree.node(next.node).span.start,
            None => self.tree.node(items[index - 1].node).span.end..node.span.end,
        };
        Some(Edit { range, replacement: String::new() })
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
            return Some(Edit {
                range: offset..offset,
                replacement: format!("{}{comma}", format_flow(path, value)),
            });
        }
        let first = entries.first()?;
        let start = self.line_start(first.span.start);
        let indent = self.text.get(start..first.span.start)?;
        let indent = indent.trim_start_matches('\u{feff}');
        let start = first.span.start - indent.len();
        if !indent.trim().is_empty() {
            return None;
        }
        let replacement = format_block(path, value, indent, self.newline());
        Some(Edit { range: start..start, replacement })
    }

    /// Sets the value of a key whose value is null or missing.
    fn replace_null(self, entry: &MapEntry, node: &Node, path: &[&str], value: &str) -> Option<Edit> {
        let is_explicit_null = !node.span.is_empty() && !self.text.get(node.span.clone())?.trim().is_empty();
        if is_explicit_null {
            let replacement =
                if path.is_empty() { value.to_owned() } else { format!("{{{}}}", format_flow(path, value)) };
            return Some(Edit { range: node.span.clone(), replacement });
        }
        let after_colon = entry.span.end + self.text.get(entry.span.end..)?.find(':')? + 1;
        if path.is_empty() {
            return Some(Edit { range: after_colon..after_colon, replacement: format!(" {value}") });
        }
        let start = self.line_start(entry.span.start);
        let indent = self.text.get(start..entry.span.start)?.trim_start_matches('\u{feff}');
        let end = self.next_line_start(after_colon);
        if !indent.trim().is_empty() || !self.text[..end].ends_with('\n') {
            return None;
        }
        Some(Edit {
            range: end..end,
            replacement: format_block(path, value, &format!("{indent}  "), self.newline()),
        })
    }

    fn entry_end(self, entry: &MapEntry) -> usize {
        let (value, key_end) = (entry.value.node, entry.span.end);
        if self.tree.node(value).is_null() { key_end } else { self.tree.end_offset(value).max(key_end) }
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
fn format_block(path: &[&str], value: &str, indent: &str, newline: &str) -> String {
    let mut text = String::new();
    for (depth, key) in path.iter().enumerate() {
        let value = if depth + 1 == path.len() { format!(" {value}") } else { String::new() };
        text += &format!("{indent}{}{key}:{value}{newline}", "  ".repeat(depth));
    }
    text
}

/// Formats a key path and its value as nested YAML mappings in flow style, such as `a: {b: 1}`.
fn format_flow(path: &[&str], value: &str) -> String {
    match path {
        [] => value.to_owned(),
        [key] => format!("{key}: {value}"),
        [key, rest @ ..] => format!("{key}: {{{}}}", format_flow(rest, value)),
    }
}
