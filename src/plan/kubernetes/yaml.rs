//! Parses YAML and JSON documents into owned trees that can be compared.
//!
//! The doctor's parser doesn't fit here: it masks `{{ … }}`, which is ordinary text in a rendered manifest,
//! and its limits are those of one configuration.

use std::collections::BTreeMap;

use granit_parser::{Event, Options, Parser, ScalarStyle};

use crate::doctor::config::{ConfigError, MAX_DEPTH};

/// The maximum weight of all documents with their aliases expanded. A node weighs 1, plus 1 for every 16
/// bytes of its text. 32 MiB of real manifests weigh about half of this.
const MAX_WEIGHT: usize = 8_000_000;

/// A YAML value. Equality ignores lines, quoting and the order of keys.
#[derive(Debug, Clone)]
pub(super) struct Node {
    /// The 1-based line on which the value starts.
    pub(super) line: usize,
    content: Content,
}

#[derive(Debug, Clone)]
enum Content {
    Null,
    Scalar(String, ScalarStyle),
    List(Vec<Node>),
    /// Sorted by key. Most mappings are tiny, and a `BTreeMap` takes 700 bytes even for one entry.
    Map(Vec<(String, Node)>),
}

/// The entries of a mapping while it is being read.
pub(super) type Entries = BTreeMap<String, Node>;

fn index_of(entries: &[(String, Node)], key: &str) -> Option<usize> {
    entries.binary_search_by(|(other, _)| other.as_str().cmp(key)).ok()
}

static NULL: Node = Node { line: 0, content: Content::Null };

impl PartialEq for Node {
    fn eq(&self, other: &Self) -> bool {
        match (&self.content, &other.content) {
            (Content::Null, Content::Null) => true,
            (Content::Scalar(a, _), Content::Scalar(b, _)) => a == b,
            (Content::List(a), Content::List(b)) => a == b,
            (Content::Map(a), Content::Map(b)) => a == b,
            _ => false,
        }
    }
}

impl Node {
    pub(super) fn null() -> &'static Self {
        &NULL
    }

    /// The value of `key`; null if there is none.
    pub(super) fn get(&self, key: &str) -> &Self {
        match &self.content {
            Content::Map(entries) => index_of(entries, key).map_or(&NULL, |index| &entries[index].1),
            _ => &NULL,
        }
    }

    /// The value at a dotted path; null if there is none.
    pub(super) fn at(&self, path: &str) -> &Self {
        path.split('.').fold(self, Self::get)
    }

    pub(super) fn text(&self) -> Option<&str> {
        match &self.content {
            Content::Scalar(text, _) => Some(text),
            _ => None,
        }
    }

    /// The text at a dotted path; empty if there is none.
    pub(super) fn text_at(&self, path: &str) -> &str {
        self.at(path).text().unwrap_or_default()
    }

    pub(super) fn count(&self) -> Option<usize> {
        self.text()?.parse().ok()
    }

    pub(super) fn is_null(&self) -> bool {
        matches!(self.content, Content::Null)
    }

    pub(super) fn is_map(&self) -> bool {
        matches!(self.content, Content::Map(_))
    }

    /// Whether this is a `|` block, whose lines are lines of the file.
    pub(super) fn is_literal_block(&self) -> bool {
        matches!(self.content, Content::Scalar(_, ScalarStyle::Literal))
    }

    pub(super) fn items(&self) -> &[Self] {
        match &self.content {
            Content::List(items) => items,
            _ => &[],
        }
    }

    pub(super) fn entries(&self) -> impl Iterator<Item = (&str, &Self)> {
        let entries = match &self.content {
            Content::Map(entries) => Some(entries),
            _ => None,
        };
        entries.into_iter().flatten().map(|(key, value)| (key.as_str(), value))
    }

    /// Removes the value at a dotted path, and returns it.
    pub(super) fn take(&mut self, path: &str) -> Option<Self> {
        let Content::Map(entries) = &mut self.content else { return None };
        match path.split_once('.') {
            Some((first, rest)) => {
                let index = index_of(entries, first)?;
                entries[index].1.take(rest)
            }
            None => index_of(entries, path).map(|index| entries.remove(index).1),
        }
    }

    /// Removes `keys` from the mapping at `key`.
    pub(super) fn remove_from(&mut self, key: &str, keys: &[&str]) {
        if let Content::Map(entries) = &mut self.content
            && let Some(index) = index_of(entries, key)
            && let Content::Map(entries) = &mut entries[index].1.content
        {
            entries.retain(|(key, _)| !keys.contains(&key.as_str()));
        }
    }

    pub(super) fn into_items(self) -> Vec<Self> {
        match self.content {
            Content::List(items) => items,
            _ => Vec::new(),
        }
    }

    /// Removes the keys whose values are null or empty collections. To the API server, they are absent.
    pub(super) fn prune(&mut self) {
        match &mut self.content {
            Content::List(items) => items.iter_mut().for_each(Self::prune),
            Content::Map(entries) => entries.retain_mut(|(_, value)| {
                value.prune();
                value.text().is_some() || !value.items().is_empty() || value.entries().next().is_some()
            }),
            Content::Null | Content::Scalar(..) => {}
        }
    }

    /// The value as one line of YAML, in which numbers and booleans keep their types.
    pub(super) fn to_yaml(&self) -> String {
        let quote = |text: &str| serde_json::Value::from(text).to_string();
        let is_word = |text: &str| {
            text.chars().all(|c| c.is_ascii_alphanumeric() || "._+-".contains(c))
                && text.contains(|c: char| c.is_ascii_alphanumeric())
        };
        match &self.content {
            Content::Null => "null".to_owned(),
            Content::Scalar(text, ScalarStyle::Plain) if is_word(text) => text.clone(),
            Content::Scalar(text, _) => quote(text),
            Content::List(items) => {
                format!("[{}]", items.iter().map(Self::to_yaml).collect::<Vec<_>>().join(", "))
            }
            Content::Map(entries) => {
                let entries =
                    entries.iter().map(|(key, value)| format!("{}: {}", quote(key), value.to_yaml()));
                format!("{{{}}}", entries.collect::<Vec<_>>().join(", "))
            }
        }
    }
}

/// Parses all documents of `text`, and leaves out the empty ones.
pub(super) fn parse_documents(text: &str) -> Result<Vec<Node>, ConfigError> {
    parse_until(text, &mut |_| false)
}

/// Like `parse_documents`, but stops at the first mapping, at any depth, for which `is_enough` holds.
pub(super) fn parse_until(
    text: &str,
    is_enough: &mut dyn FnMut(&Entries) -> bool,
) -> Result<Vec<Node>, ConfigError> {
    let mut options = Options::default();
    (options.emit_comments, options.block_nesting_limit, options.flow_nesting_limit) =
        (false, MAX_DEPTH, MAX_DEPTH);
    let mut builder = Builder::default();
    for event in Parser::new_from_str_with_options(text.trim_start_matches('\u{feff}'), options) {
        let (event, span) = event.map_err(|error| ConfigError::Syntax {
            line: error.marker().line(),
            column: error.marker().col() + 1,
            message: error.info(),
        })?;
        if matches!(event, Event::MappingEnd)
            && builder.stack.last().is_some_and(|open| is_enough(&open.entries))
        {
            break;
        }
        builder.handle_event(event, span.start.line())?;
    }
    builder.documents.retain(|document| !document.is_null());
    Ok(builder.documents)
}

/// A finished node with its size, which bounds what aliases of it can cost.
#[derive(Clone)]
struct Measured {
    node: Node,
    weight: usize,
    depth: usize,
}

struct OpenCollection {
    measured: Measured,
    anchor: usize,
    entries: Entries,
    pending_key: Option<String>,
}

#[derive(Default)]
struct Builder {
    documents: Vec<Node>,
    stack: Vec<OpenCollection>,
    anchors: BTreeMap<usize, Measured>,
    weight: usize,
}

impl Builder {
    fn handle_event(&mut self, event: Event<'_>, line: usize) -> Result<(), ConfigError> {
        let measure = |content, weight| Measured { node: Node { line, content }, weight, depth: 1 };
        let open = |content, anchor| OpenCollection {
            measured: measure(content, 1),
            anchor,
            entries: Entries::new(),
            pending_key: None,
        };
        match event {
            Event::Scalar(text, style, anchor, _) => {
                let weight = 1 + text.len() / 16;
                self.spend(weight, line)?;
                let is_null =
                    style == ScalarStyle::Plain && matches!(&*text, "" | "~" | "null" | "Null" | "NULL");
                // A copy has none of the spare capacity of the parser's buffer.
                let content =
                    if is_null { Content::Null } else { Content::Scalar(String::from(&*text), style) };
                return self.attach(measure(content, weight), anchor);
            }
            Event::SequenceStart(_, anchor, _) => self.stack.push(open(Content::List(Vec::new()), anchor)),
            Event::MappingStart(_, anchor, _) => self.stack.push(open(Content::Map(Vec::new()), anchor)),
            Event::SequenceEnd | Event::MappingEnd => {
                self.spend(1, line)?;
                if let Some(mut closed) = self.stack.pop() {
                    match &mut closed.measured.node.content {
                        Content::List(items) => items.shrink_to_fit(),
                        content => {
                            let mut entries = Vec::with_capacity(closed.entries.len());
                            entries.extend(closed.entries);
                            *content = Content::Map(entries);
                        }
                    }
                    return self.attach(closed.measured, closed.anchor);
                }
            }
            Event::Alias(anchor) => {
                let message = "an alias (*) without a finished anchor (&)".to_owned();
                let target = self.anchors.get(&anchor).cloned();
                let target = target.ok_or(ConfigError::Syntax { line, column: 1, message })?;
                self.spend(target.weight, line)?;
                return self.attach(target, 0);
            }
            _ => {}
        }
        Ok(())
    }

    fn spend(&mut self, weight: usize, line: usize) -> Result<(), ConfigError> {
        self.weight += weight;
        if self.weight > MAX_WEIGHT { Err(ConfigError::TooMany { line }) } else { Ok(()) }
    }

    fn attach(&mut self, child: Measured, anchor: usize) -> Result<(), ConfigError> {
        if child.depth + self.stack.len() > MAX_DEPTH {
            return Err(ConfigError::TooDeep { line: child.node.line });
        }
        if anchor != 0 {
            self.spend(child.weight, child.node.line)?;
            self.anchors.insert(anchor, child.clone());
        }
        let is_top_level = self.stack.len() == 1;
        let Some(OpenCollection { measured: parent, entries, pending_key, .. }) = self.stack.last_mut()
        else {
            self.documents.push(child.node);
            return Ok(());
        };
        (parent.weight, parent.depth) = (parent.weight + child.weight, parent.depth.max(child.depth + 1));
        match (&mut parent.node.content, pending_key.take()) {
            (Content::List(items), _) => items.push(child.node),
            (Content::Map(_), Some(key)) if key == "<<" => merge(entries, &child.node),
            (Content::Map(_), Some(key)) => {
                // Helm takes values with repeated keys, but these mean that an object would be lost.
                if is_top_level
                    && matches!(&*key, "apiVersion" | "kind" | "metadata" | "spec" | "data")
                    && entries.contains_key(&key)
                {
                    let message = format!("{key} is there twice: put a line with --- between two manifests");
                    return Err(ConfigError::Syntax { line: child.node.line, column: 1, message });
                }
                entries.insert(key, child.node);
            }
            _ => *pending_key = Some(child.node.text().map_or_else(|| child.node.to_yaml(), str::to_owned)),
        }
        Ok(())
    }
}

/// Applies a merge key as Helm and kubectl do: it overrides the keys above it, and the first of several
/// mappings wins.
fn merge(entries: &mut Entries, merged: &Node) {
    let sources = merged.items().iter().rev().chain([merged]);
    entries.extend(sources.flat_map(Node::entries).map(|(key, value)| (key.to_owned(), value.clone())));
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(text: &str) -> Node {
        parse_documents(text).unwrap().remove(0)
    }

    #[test]
    fn order_quoting_and_anchors_make_no_difference() {
        assert_eq!(
            parse("a: &x {b: 1}\nc: {<<: *x, d: e}"),
            parse(r#"{"c": {"d": "e", "b": 1}, "a": {"b": 1}}"#)
        );
    }

    #[test]
    fn written_values_keep_their_types() {
        let written = parse("a: 1\nb: '1'\nc: x, y\nd: [true, ~]\ne: |\n  f\n").to_yaml();
        assert_eq!(written, r#"{"a": 1, "b": "1", "c": "x, y", "d": [true, null], "e": "f\n"}"#);
    }

    #[test]
    fn aliases_cannot_make_a_tree_huge_or_deep() {
        let long_text = format!("a: &a {}\nb: [{}]", "x".repeat(1 << 20), "*a, ".repeat(200));
        assert!(matches!(parse_documents(&long_text), Err(ConfigError::TooMany { .. })));
        let chain: String =
            (1..100).map(|level| format!("a{level}: &a{level} [*a{}]\n", level - 1)).collect();
        assert!(matches!(parse_documents(&format!("a0: &a0 x\n{chain}")), Err(ConfigError::TooDeep { .. })));
    }
}
