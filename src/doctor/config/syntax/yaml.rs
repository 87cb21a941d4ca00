//! Parses YAML into a tree that knows the position of every key and value.
//!
//! Go reads a configuration into a struct and forgets the positions, which are what matters here. Aliases refer to
//! their node and are never copied, so a text cannot grow when it is read. Templates (`${VAR}`, `{{ … }}`) are
//! unknown values. They are masked before parsing, so that positions stay the same.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use granit_parser::{ErrorKind, Event, Options, Parser, ScalarStyle, ScanError, StructureStyle};

use super::error::{ConfigError, MAX_DEPTH, MAX_NODES, MAX_SCALAR_BYTES};
use super::indent;
use super::template_mask::Covered;

/// Index of a node in a [`Tree`].
pub(crate) type NodeId = usize;

#[derive(Debug)]
pub(crate) struct Node {
    pub(crate) kind: NodeKind,
    /// Its bytes in the text. For a block mapping or sequence only the start is exact.
    pub(crate) span: Range<usize>,
    /// From 1.
    pub(crate) line: usize,
    /// Whether part of it is a template.
    pub(crate) is_template: bool,
}

#[derive(Debug)]
pub(crate) enum NodeKind {
    Scalar { text: String, is_plain: bool },
    Seq { items: Vec<Item>, is_flow: bool },
    Map { entries: Vec<Entry>, is_flow: bool },
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct Item {
    pub(crate) node: NodeId,
    /// Whether it is an alias to another node.
    pub(crate) is_alias: bool,
}

#[derive(Debug)]
pub(crate) struct Entry {
    pub(crate) key: String,
    pub(crate) span: Range<usize>,
    pub(crate) line: usize,
    pub(crate) is_template: bool,
    pub(crate) value: Item,
}

/// All documents of a text.
#[derive(Debug)]
pub(crate) struct Tree {
    nodes: Vec<Node>,
    /// The root of each document.
    pub(crate) documents: Vec<NodeId>,
    /// Whether there are lines with only a template, such as `{{- if … }}`. Then both branches may be present.
    pub(crate) has_branches: bool,
}

impl Node {
    /// The text of a scalar; `None` for `null`.
    pub(crate) fn text(&self) -> Option<&str> {
        match &self.kind {
            NodeKind::Scalar { text, is_plain } if !(*is_plain && is_null(text)) => Some(text),
            _ => None,
        }
    }

    pub(crate) fn is_null(&self) -> bool {
        matches!(&self.kind, NodeKind::Scalar { text, is_plain: true } if is_null(text))
    }

    pub(crate) fn entries(&self) -> &[Entry] {
        match &self.kind {
            NodeKind::Map { entries, .. } => entries,
            _ => &[],
        }
    }

    pub(crate) fn items(&self) -> &[Item] {
        match &self.kind {
            NodeKind::Seq { items, .. } => items,
            _ => &[],
        }
    }

    pub(crate) fn is_map(&self) -> bool {
        matches!(self.kind, NodeKind::Map { .. })
    }
}

fn is_null(text: &str) -> bool {
    matches!(text, "" | "~" | "null" | "Null" | "NULL")
}

/// What a tree has below one of its nodes.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Values<'a> {
    pub(crate) tree: &'a Tree,
    pub(crate) root: NodeId,
}

impl<'a> Values<'a> {
    /// The entry at a path such as `memberlist.join_members`.
    pub(crate) fn at(self, path: &str) -> Option<&'a Entry> {
        match path.split_once('.') {
            Some((first, rest)) => {
                let root = self.tree.get(self.root, first)?.value.node;
                Values { root, ..self }.at(rest)
            }
            None => self.tree.get(self.root, path),
        }
    }
}

impl Tree {
    /// Reads a part of a text. `above` is the number of lines before it.
    pub(crate) fn parse(text: &str, part: Range<usize>, above: usize) -> Result<Self, ConfigError> {
        let mut tree = Self { nodes: Vec::new(), documents: Vec::new(), has_branches: false };
        tree.read(text, part, above)?;
        Ok(tree)
    }

    /// Parses the part of the text that a scalar consists of, and puts what it has there in the scalar's place.
    pub(crate) fn graft(
        &mut self,
        scalar: NodeId,
        text: &str,
        part: Range<usize>,
        line: usize,
    ) -> Result<(), ConfigError> {
        let before = self.documents.len();
        let read = self.read(text, part, line);
        let mut found = self.documents.split_off(before).into_iter();
        read?;
        if let Some(root) = found.find(|root| self.nodes[*root].is_map()) {
            self.nodes.swap(scalar, root);
        }
        Ok(())
    }

    /// A mapping that has `inner` below these keys, for a text that is only a part of a configuration.
    pub(crate) fn under(&mut self, inner: NodeId, path: &str) -> NodeId {
        let line = self.nodes[inner].line;
        path.rsplit('.').fold(inner, |node, key| {
            let value = Item { node, is_alias: false };
            let entry = Entry { key: key.to_owned(), span: 0..0, line, is_template: true, value };
            let kind = NodeKind::Map { entries: vec![entry], is_flow: false };
            // Nothing can be added beside what is not in the text.
            self.nodes.push(Node { kind, span: 0..0, line, is_template: true });
            self.nodes.len() - 1
        })
    }

    /// Adds the documents in a part of the text. `above` is the number of lines before it.
    fn read(&mut self, text: &str, part: Range<usize>, above: usize) -> Result<(), ConfigError> {
        let covered = Covered::of(text, part);
        self.has_branches |= covered.has_branches;
        let mut builder =
            Builder { tree: self, covered: &covered, open: Vec::new(), anchors: BTreeMap::new() };
        let mut options = Options::default();
        (options.emit_comments, options.block_nesting_limit, options.flow_nesting_limit) =
            (false, MAX_DEPTH, MAX_DEPTH);
        for event in Parser::new_from_str_with_options(&covered.text, options) {
            let (event, span) = event.map_err(|error| explain(&error, &covered.text, above))?;
            let bytes = span.byte_range().unwrap_or_default();
            let range = bytes.start + covered.offset..bytes.end + covered.offset;
            builder.take(event, range, above + span.start.line())?;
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

    /// The entry in the mapping itself. If a key occurs twice, the last one, like Helm.
    pub(crate) fn own(&self, map: NodeId, key: &str) -> Option<&Entry> {
        self.nodes[map].entries().iter().rev().find(|entry| entry.key == key)
    }

    /// The entry in the mapping, or in those merged with `<<`.
    pub(crate) fn get(&self, map: NodeId, key: &str) -> Option<&Entry> {
        let own = self.own(map, key);
        if own.is_some() || self.own(map, "<<").is_none() {
            return own;
        }
        let mut seen = BTreeSet::new();
        let mut waiting = vec![map];
        while let Some(map) = waiting.pop() {
            if !seen.insert(map) {
                continue;
            }
            if let Some(entry) = self.own(map, key) {
                return Some(entry);
            }
            for merged in self.nodes[map].entries().iter().filter(|entry| entry.key == "<<") {
                let node = &self.nodes[merged.value.node];
                waiting.extend(node.items().iter().rev().map(|item| item.node));
                waiting.push(merged.value.node);
            }
        }
        None
    }

    /// The value at a path of keys from `root`.
    pub(crate) fn find(&self, root: NodeId, path: &[&str]) -> Option<&Entry> {
        let (first, rest) = path.split_first()?;
        let entry = self.get(root, first)?;
        match rest {
            [] => Some(entry),
            rest => self.find(entry.value.node, rest),
        }
    }

    /// The end of a node and everything in it, in bytes.
    pub(crate) fn end(&self, id: NodeId) -> usize {
        let node = &self.nodes[id];
        let children = node.entries().iter().map(|entry| (entry.value, entry.span.end));
        let items = node.items().iter().map(|item| (*item, 0));
        let is_flow = matches!(
            node.kind,
            NodeKind::Seq { is_flow: true, .. }
                | NodeKind::Map { is_flow: true, .. }
                | NodeKind::Scalar { .. }
        );
        if is_flow {
            return node.span.end;
        }
        let ends = children.chain(items).map(|(item, end)| {
            if item.is_alias || self.nodes[item.node].is_null() { end } else { self.end(item.node).max(end) }
        });
        ends.max().unwrap_or(node.span.end)
    }
}

struct Builder<'a> {
    tree: &'a mut Tree,
    covered: &'a Covered,
    open: Vec<Open>,
    anchors: BTreeMap<usize, NodeId>,
}

struct Open {
    node: NodeId,
    key: Option<(String, Range<usize>, usize, bool)>,
}

impl Builder<'_> {
    fn take(&mut self, event: Event<'_>, span: Range<usize>, line: usize) -> Result<(), ConfigError> {
        match event {
            Event::Scalar(text, style, anchor, _) => {
                if text.len() > MAX_SCALAR_BYTES {
                    return Err(ConfigError::LongValue { line, bytes: text.len() });
                }
                let kind =
                    NodeKind::Scalar { text: text.into_owned(), is_plain: style == ScalarStyle::Plain };
                self.add(kind, span, line, anchor).map(|_| ())
            }
            Event::SequenceStart(style, anchor, _) => {
                let is_flow = style == StructureStyle::Flow;
                self.open(NodeKind::Seq { items: Vec::new(), is_flow }, span, line, anchor)
            }
            Event::MappingStart(style, anchor, _) => {
                let is_flow = style == StructureStyle::Flow;
                self.open(NodeKind::Map { entries: Vec::new(), is_flow }, span, line, anchor)
            }
            Event::SequenceEnd | Event::MappingEnd => {
                if let Some(open) = self.open.pop() {
                    let node = &mut self.tree.nodes[open.node];
                    node.span.end = span.end.max(node.span.end);
                }
                Ok(())
            }
            Event::Alias(anchor) => {
                let Some(&node) = self.anchors.get(&anchor) else {
                    return Err(ConfigError::Syntax {
                        line,
                        column: 1,
                        message: "an alias (*) without an anchor (&)".into(),
                    });
                };
                if self.open.iter().any(|open| open.node == node) {
                    return Err(ConfigError::Syntax {
                        line,
                        column: 1,
                        message: "an alias (*) inside its own anchor (&), which would never end".into(),
                    });
                }
                self.place(Item { node, is_alias: true }, span, line)
            }
            Event::DocumentStart(..) => {
                self.anchors.clear();
                Ok(())
            }
            _ => Ok(()),
        }
    }

    fn open(
        &mut self,
        kind: NodeKind,
        span: Range<usize>,
        line: usize,
        anchor: usize,
    ) -> Result<(), ConfigError> {
        if self.open.len() >= MAX_DEPTH {
            return Err(ConfigError::TooDeep { line });
        }
        let node = self.add(kind, span, line, anchor)?;
        self.open.push(Open { node, key: None });
        Ok(())
    }

    fn add(
        &mut self,
        kind: NodeKind,
        span: Range<usize>,
        line: usize,
        anchor: usize,
    ) -> Result<NodeId, ConfigError> {
        let node = self.tree.nodes.len();
        if node >= MAX_NODES {
            return Err(ConfigError::TooMany { line });
        }
        let is_template = matches!(kind, NodeKind::Scalar { .. }) && self.covered.touches(&span);
        self.tree.nodes.push(Node { kind, span: span.clone(), line, is_template });
        if anchor != 0 {
            self.anchors.insert(anchor, node);
        }
        self.place(Item { node, is_alias: false }, span, line)?;
        Ok(node)
    }

    /// Attaches a node to its parent: as the value of a pending key, as a list item, or as a key.
    fn place(&mut self, item: Item, span: Range<usize>, line: usize) -> Result<(), ConfigError> {
        let Some(open) = self.open.last_mut() else {
            self.tree.documents.push(item.node);
            return Ok(());
        };
        let key = || match &self.tree.nodes[item.node].kind {
            NodeKind::Scalar { text, .. } => text.clone(),
            _ => String::new(),
        };
        if matches!(self.tree.nodes[open.node].kind, NodeKind::Map { .. }) && open.key.is_none() {
            let is_template = self.tree.nodes[item.node].is_template
                || !matches!(self.tree.nodes[item.node].kind, NodeKind::Scalar { .. });
            open.key = Some((key(), span, line, is_template));
            return Ok(());
        }
        match (&mut self.tree.nodes[open.node].kind, open.key.take()) {
            (NodeKind::Map { entries, .. }, Some((key, span, line, is_template))) => {
                entries.push(Entry { key, span, line, is_template, value: item });
            }
            (NodeKind::Seq { items, .. }, _) => items.push(item),
            _ => {}
        }
        Ok(())
    }
}

fn explain(error: &ScanError, text: &str, above: usize) -> ConfigError {
    let (at, column) = (error.marker().line(), error.marker().col() + 1);
    let line = above + at;
    match error.kind() {
        ErrorKind::TabNotAllowed
        | ErrorKind::TabInBlockIndentation
        | ErrorKind::TabInIndentation
        | ErrorKind::TabAtBlockScalarStart => ConfigError::Tab { line, spaces: indent::expected(text, at) },
        ErrorKind::RecursionLimitExceeded => ConfigError::TooDeep { line },
        _ if indent::without_colon(text, at).is_some() => {
            ConfigError::Colon { line: above + indent::without_colon(text, at).unwrap_or(at) }
        }
        _ => match indent::misplaced(text, at) {
            Some(found) => {
                ConfigError::Indent { line: above + found.line, found: found.spaces, wanted: found.wanted }
            }
            None => ConfigError::Syntax { line, column, message: error.info() },
        },
    }
}
