//! Parses YAML into a tree that records the position of every key and value.
//!
//! Findings and fixes need those positions, which decoding into a struct (as Loki does) would discard.
//! Aliases refer to their node and are never copied, so a small text cannot expand into a huge tree.
//! Templates (`${VAR}`, `{{ … }}`) are treated as unknown values. They are masked before parsing, in a way
//! that preserves positions.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use granit_parser::{ErrorKind, Event, Options, Parser, ScalarStyle, ScanError, StructureStyle};

use super::error::{ConfigError, MAX_DEPTH, MAX_NODES, MAX_SCALAR_BYTES};
use super::indent;
use super::template_mask::TemplateMask;
use ringside_engine::base::collect::CollectTree;

/// Index of a node in a [`YamlTree`].
pub(crate) type NodeId = usize;

#[derive(Debug, Clone)]
pub(crate) struct Node {
    pub(crate) kind: NodeKind,
    /// The byte range in the text. For a block mapping or sequence, only the start is exact.
    pub(crate) span: Range<usize>,
    /// The 1-based line on which the node starts.
    pub(crate) line: usize,
    /// Whether the node contains a template.
    pub(crate) is_template: bool,
}

#[derive(Debug, Clone)]
pub(crate) enum NodeKind {
    Scalar { text: String, is_plain: bool },
    Seq { items: Vec<NodeRef>, is_flow: bool },
    Map { entries: Vec<MapEntry>, is_flow: bool },
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct NodeRef {
    pub(crate) node: NodeId,
    /// Whether `node` is referenced through an alias (`*name`).
    pub(crate) is_alias: bool,
}

#[derive(Debug, Clone)]
pub(crate) struct MapEntry {
    pub(crate) key: String,
    /// The byte range of the key.
    pub(crate) span: Range<usize>,
    pub(crate) line: usize,
    /// Whether the key contains a template, is not a scalar, or was generated.
    pub(crate) is_template: bool,
    pub(crate) value: NodeRef,
}

/// All documents of a text.
#[derive(Debug, Default)]
pub(crate) struct YamlTree {
    nodes: Vec<Node>,
    /// The root of each document.
    pub(crate) documents: Vec<NodeId>,
    /// Whether some lines hold only a template, such as `{{- if … }}`. If so, the tree may contain both
    /// branches of a conditional.
    pub(crate) has_template_branches: bool,
}

impl MapEntry {
    /// An entry that isn't in the text as YAML.
    pub(super) fn generated(key: &str, line: usize, node: NodeId) -> Self {
        Self {
            key: key.to_owned(),
            span: 0..0,
            line,
            is_template: true,
            value: NodeRef { node, is_alias: false },
        }
    }
}

impl Node {
    /// A node that isn't in the text as YAML. A mapping is marked as a template, so that no fix edits it.
    pub(super) const fn generated(kind: NodeKind, line: usize) -> Self {
        Self { is_template: matches!(kind, NodeKind::Map { .. }), kind, span: 0..0, line }
    }

    pub(crate) const fn empty_map(line: usize) -> Self {
        Self::generated(NodeKind::Map { entries: Vec::new(), is_flow: false }, line)
    }

    pub(crate) fn scalar(text: &str, line: usize) -> Self {
        Self::generated(NodeKind::Scalar { text: text.to_owned(), is_plain: true }, line)
    }

    pub(crate) fn unknown(name: &str, line: usize) -> Self {
        Self { is_template: true, ..Self::scalar(name, line) }
    }

    /// The text of a scalar; `None` for `null`.
    pub(crate) fn text(&self) -> Option<&str> {
        match &self.kind {
            NodeKind::Scalar { text, .. } if !self.is_null() => Some(text),
            _ => None,
        }
    }

    /// The text of a scalar, unless a template hides it.
    pub(crate) fn literal(&self) -> Option<&str> {
        self.text().filter(|_| !self.is_template)
    }

    /// Whether this is a text, even if it looks like a number.
    pub(crate) const fn is_quoted(&self) -> bool {
        matches!(self.kind, NodeKind::Scalar { is_plain: false, .. })
    }

    pub(crate) fn is_null(&self) -> bool {
        let NodeKind::Scalar { text, is_plain: true } = &self.kind else { return false };
        matches!(text.as_str(), "" | "~" | "null" | "Null" | "NULL")
    }

    pub(crate) fn entries(&self) -> &[MapEntry] {
        match &self.kind {
            NodeKind::Map { entries, .. } => entries,
            _ => &[],
        }
    }

    pub(crate) fn items(&self) -> &[NodeRef] {
        match &self.kind {
            NodeKind::Seq { items, .. } => items,
            _ => &[],
        }
    }

    /// Whether this is a collection or a text that isn't empty.
    pub(crate) fn is_filled(&self) -> bool {
        !self.entries().is_empty()
            || !self.items().is_empty()
            || self.text().is_some_and(|text| !text.is_empty())
    }

    pub(crate) fn is_map(&self) -> bool {
        matches!(self.kind, NodeKind::Map { .. })
    }
}

/// A subtree in which dotted paths are looked up.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Subtree<'a> {
    pub(crate) tree: &'a YamlTree,
    pub(crate) root: NodeId,
}

impl<'a> Subtree<'a> {
    /// The entry at a path such as `memberlist.join_members`.
    pub(crate) fn entry_at(self, path: &str) -> Option<&'a MapEntry> {
        self.tree.find(self.root, path)
    }

    /// The value at a path, even if it is null.
    pub(crate) fn node_at(self, path: &str) -> Option<&'a Node> {
        self.tree.node_at(self.root, path)
    }
}

impl YamlTree {
    pub(crate) fn parse(text: &str, range: Range<usize>) -> Result<Self, ConfigError> {
        let mut tree = Self::default();
        tree.add_documents(text, range)?;
        Ok(tree)
    }

    /// Parses the byte range of a block scalar as YAML, and replaces the scalar with the resulting mapping.
    pub(crate) fn graft(
        &mut self,
        scalar: NodeId,
        text: &str,
        range: Range<usize>,
    ) -> Result<(), ConfigError> {
        let document_count = self.documents.len();
        let result = self.add_documents(text, range);
        let mut new_documents = self.documents.split_off(document_count).into_iter();
        result?;
        if let Some(root) = new_documents.find(|root| self.nodes[*root].is_map()) {
            self.nodes.swap(scalar, root);
        }
        Ok(())
    }

    /// Wraps `inner` in synthetic mappings for the keys in `path`. This is for a text that is only an excerpt
    /// of a configuration.
    pub(crate) fn wrap_in_path(&mut self, inner: NodeId, path: &str) -> NodeId {
        let line = self.nodes[inner].line;
        path.rsplit('.').fold(inner, |node, key| {
            let entries = vec![MapEntry::generated(key, line, node)];
            self.push(Node::generated(NodeKind::Map { entries, is_flow: false }, line))
        })
    }

    pub(crate) fn push(&mut self, node: Node) -> NodeId {
        self.nodes.push(node);
        self.nodes.len() - 1
    }

    /// Drops each key that a later `<<` in its mapping also supplies. YAML says that the key wins, but
    /// Helm's parser applies entries in the order in which they are written.
    pub(crate) fn let_later_merges_win(&mut self) {
        // Each key is compared with each merged one, so a text that is larger than any real one is left as it is.
        const MAX_CHECKED_NODES: usize = 20_000;

        if self.nodes.len() > MAX_CHECKED_NODES {
            return;
        }
        for map in 0..self.nodes.len() {
            let entries = self.nodes[map].entries();
            let Some(merge_index) = entries.iter().rposition(|entry| entry.key == "<<") else { continue };
            let merged = entries[merge_index].value.node;
            let sources = || self.nodes[merged].items().iter().map(|item| item.node).chain([merged]);
            let is_overridden = |entry: &&MapEntry| {
                entry.key != "<<" && sources().any(|source| self.own_entry(source, &entry.key).is_some())
            };
            let overridden: BTreeSet<_> = entries[..merge_index]
                .iter()
                .filter(is_overridden)
                .map(|entry| entry.span.start)
                .collect_tree();
            self.edit_entries(map, |entries| entries.retain(|entry| !overridden.contains(&entry.span.start)));
        }
    }

    pub(crate) fn edit_entries(&mut self, map: NodeId, edit: impl FnOnce(&mut Vec<MapEntry>)) {
        if let NodeKind::Map { entries, .. } = &mut self.nodes[map].kind {
            edit(entries);
        }
    }

    /// Parses a byte range of `text`, and adds its documents.
    pub(crate) fn add_documents(&mut self, text: &str, byte_range: Range<usize>) -> Result<(), ConfigError> {
        let lines_before = memchr::memchr_iter(b'\n', &text.as_bytes()[..byte_range.start]).count();
        let mask = TemplateMask::new(text, byte_range);
        self.has_template_branches |= mask.has_template_branches;
        let mut builder =
            TreeBuilder { tree: self, mask: &mask, stack: Vec::new(), anchors: BTreeMap::new() };
        let mut options = Options::default();
        (options.emit_comments, options.block_nesting_limit, options.flow_nesting_limit) =
            (false, MAX_DEPTH, MAX_DEPTH);
        for event in Parser::new_from_str_with_options(&mask.text, options) {
            let (event, span) = event.map_err(|error| to_config_error(&error, &mask.text, lines_before))?;
            let bytes = span.byte_range().unwrap_or_default();
            let range = bytes.start + mask.offset..bytes.end + mask.offset;
            builder.handle_event(event, range, lines_before + span.start.line())?;
        }
        Ok(())
    }

    /// Number of nodes.
    pub(crate) fn len(&self) -> usize {
        self.nodes.len()
    }

    pub(crate) fn node(&self, id: NodeId) -> &Node {
        &self.nodes[id]
    }

    /// Looks up a key in the mapping itself, ignoring merges. If the key occurs twice, the last one wins, as
    /// in Helm.
    pub(crate) fn own_entry(&self, map: NodeId, key: &str) -> Option<&MapEntry> {
        self.nodes[map].entries().iter().rev().find(|entry| entry.key == key)
    }

    /// Looks up a key in the mapping, or in the mappings merged into it with `<<`.
    pub(crate) fn get(&self, map: NodeId, key: &str) -> Option<&MapEntry> {
        self.own_entry(map, key).or_else(|| {
            self.own_entry(map, "<<")?;
            self.with_merged(map).find_map(|map| self.own_entry(map, key))
        })
    }

    /// A mapping and those merged into it with `<<`, in order of precedence.
    pub(crate) fn with_merged(&self, map: NodeId) -> impl Iterator<Item = NodeId> {
        let mut seen = BTreeSet::new();
        let mut stack = vec![map];
        std::iter::from_fn(move || {
            let map = std::iter::from_fn(|| stack.pop()).find(|map| seen.insert(*map))?;
            for merged in self.nodes[map].entries().iter().filter(|entry| entry.key == "<<") {
                stack.extend(self.nodes[merged.value.node].items().iter().rev().map(|item| item.node));
                stack.push(merged.value.node);
            }
            Some(map)
        })
    }

    /// Looks up the entry at a dotted path below `root`.
    pub(crate) fn find(&self, root: NodeId, path: &str) -> Option<&MapEntry> {
        match path.split_once('.') {
            Some((first, rest)) => self.find(self.get(root, first)?.value.node, rest),
            None => self.get(root, path),
        }
    }

    pub(crate) fn node_at(&self, root: NodeId, path: &str) -> Option<&Node> {
        Some(self.node(self.find(root, path)?.value.node))
    }

    /// The items of the list at a dotted path below `root`.
    pub(crate) fn items_at(&self, root: NodeId, path: &str) -> impl Iterator<Item = NodeId> + use<'_> {
        self.node_at(root, path).into_iter().flat_map(Node::items).map(|item| item.node)
    }

    /// The scalar at a dotted path below `root`, or the scalars of the list there.
    pub(crate) fn texts_at(&self, root: NodeId, path: &str) -> impl Iterator<Item = &str> + use<'_> {
        self.items_at(root, path).filter_map(|item| self.node(item).text()).chain(self.text_at(root, path))
    }

    /// The entries of all mappings.
    pub(crate) fn all_entries(&self) -> impl Iterator<Item = &MapEntry> {
        self.nodes.iter().flat_map(Node::entries)
    }

    /// The scalar at a dotted path below `root`.
    pub(crate) fn text_at(&self, root: NodeId, path: &str) -> Option<&str> {
        self.node_at(root, path)?.text()
    }

    /// The scalar of a key in the mapping itself, ignoring merges.
    pub(crate) fn own_text(&self, map: NodeId, key: &str) -> Option<&str> {
        self.node(self.own_entry(map, key)?.value.node).text()
    }

    pub(crate) fn non_empty_documents(&self) -> Vec<NodeId> {
        self.documents.iter().copied().filter(|root| !self.node(*root).is_null()).collect()
    }

    /// Returns the byte offset at which a value and all of its children end. `None` for an alias or a null,
    /// which have no position of their own.
    fn end_offset(&self, value: NodeRef) -> Option<usize> {
        let node = Some(self.node(value.node)).filter(|node| !value.is_alias && !node.is_null())?;
        match &node.kind {
            NodeKind::Map { entries, is_flow: false } => {
                entries.iter().map(|entry| self.entry_end(entry)).max()
            }
            NodeKind::Seq { items, is_flow: false } => {
                items.iter().filter_map(|item| self.end_offset(*item)).max()
            }
            _ => Some(node.span.end),
        }
    }

    pub(crate) fn entry_end(&self, entry: &MapEntry) -> usize {
        self.end_offset(entry.value).unwrap_or(0).max(entry.span.end)
    }
}

struct TreeBuilder<'a> {
    tree: &'a mut YamlTree,
    mask: &'a TemplateMask,
    stack: Vec<OpenCollection>,
    anchors: BTreeMap<usize, NodeId>,
}

struct OpenCollection {
    node: NodeId,
    /// An entry that still needs its value.
    pending_entry: Option<MapEntry>,
}

impl TreeBuilder<'_> {
    fn handle_event(&mut self, event: Event<'_>, span: Range<usize>, line: usize) -> Result<(), ConfigError> {
        let (kind, anchor) = match event {
            Event::Scalar(text, ..) if text.len() > MAX_SCALAR_BYTES => {
                return Err(ConfigError::LongValue { line, bytes: text.len() });
            }
            Event::Scalar(text, style, anchor, _) => {
                (NodeKind::Scalar { text: text.into_owned(), is_plain: style == ScalarStyle::Plain }, anchor)
            }
            Event::SequenceStart(style, anchor, _) => {
                (NodeKind::Seq { items: Vec::new(), is_flow: style == StructureStyle::Flow }, anchor)
            }
            Event::MappingStart(style, anchor, _) => {
                (NodeKind::Map { entries: Vec::new(), is_flow: style == StructureStyle::Flow }, anchor)
            }
            Event::SequenceEnd | Event::MappingEnd => {
                if let Some(open) = self.stack.pop() {
                    let node = &mut self.tree.nodes[open.node];
                    node.span.end = span.end.max(node.span.end);
                }
                return Ok(());
            }
            Event::Alias(anchor) => {
                let error = |message: &str| ConfigError::Syntax { line, column: 1, message: message.into() };
                let node =
                    *self.anchors.get(&anchor).ok_or_else(|| error("an alias (*) without an anchor (&)"))?;
                if self.stack.iter().any(|open| open.node == node) {
                    return Err(error("an alias (*) inside its own anchor (&), which would never end"));
                }
                self.attach(NodeRef { node, is_alias: true }, span, line);
                return Ok(());
            }
            Event::DocumentStart(..) => {
                self.anchors.clear();
                return Ok(());
            }
            _ => return Ok(()),
        };
        let is_scalar = matches!(kind, NodeKind::Scalar { .. });
        let node = self.tree.nodes.len();
        if !is_scalar && self.stack.len() >= MAX_DEPTH {
            return Err(ConfigError::TooDeep { line });
        } else if node >= MAX_NODES {
            return Err(ConfigError::TooMany { line });
        }
        // What SOPS has encrypted is as unknown as a template.
        let is_encrypted =
            matches!(&kind, NodeKind::Scalar { text, .. } if text.starts_with("ENC[AES256_GCM,"));
        let is_template = is_encrypted || is_scalar && self.mask.overlaps(&span);
        self.tree.nodes.push(Node { kind, span: span.clone(), line, is_template });
        if anchor != 0 {
            self.anchors.insert(anchor, node);
        }
        self.attach(NodeRef { node, is_alias: false }, span, line);
        if !is_scalar {
            self.stack.push(OpenCollection { node, pending_entry: None });
        }
        Ok(())
    }

    /// Attaches a node to its parent: as the value of a pending key, as a list item, or as a key.
    fn attach(&mut self, item: NodeRef, span: Range<usize>, line: usize) {
        let Some(open) = self.stack.last_mut() else {
            self.tree.documents.push(item.node);
            return;
        };
        match (&mut self.tree.nodes[open.node].kind, open.pending_entry.take()) {
            (NodeKind::Map { entries, .. }, Some(entry)) => entries.push(MapEntry { value: item, ..entry }),
            (NodeKind::Seq { items, .. }, _) => items.push(item),
            _ => {
                let (key, is_template) = match &self.tree.nodes[item.node] {
                    Node { kind: NodeKind::Scalar { text, .. }, is_template, .. } => {
                        (text.clone(), *is_template)
                    }
                    _ => (String::new(), true),
                };
                open.pending_entry = Some(MapEntry { key, span, line, is_template, value: item });
            }
        }
    }
}

fn to_config_error(error: &ScanError, text: &str, lines_before: usize) -> ConfigError {
    let (line, column) = (lines_before + error.marker().line(), error.marker().col() + 1);
    // Blank lines give the parsed range the line numbers of the whole text.
    let text = &("\n".repeat(lines_before) + text);
    match error.kind() {
        ErrorKind::TabNotAllowed
        | ErrorKind::TabInBlockIndentation
        | ErrorKind::TabInIndentation
        | ErrorKind::TabAtBlockScalarStart => {
            ConfigError::Tab { line, spaces: indent::expected_indent(text, line) }
        }
        ErrorKind::RecursionLimitExceeded => ConfigError::TooDeep { line },
        _ if let Some(line) = indent::find_missing_colon(text, line) => ConfigError::Colon { line },
        _ if let Some(error) = indent::find_indent_error(text, line) => error,
        _ => ConfigError::Syntax { line, column, message: error.info() },
    }
}
