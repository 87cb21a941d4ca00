//! Parses YAML and JSON documents into owned trees that can be compared.
//!
//! The doctor's parser doesn't fit here: it masks `{{ … }}`, which is ordinary text in a rendered manifest,
//! and its limits are those of one configuration.

use std::collections::BTreeMap;

use granit_parser::{Event, Options, Parser, ScalarStyle};

use crate::release::installer::Yaml;
use crate::{ConfigError, MAX_DEPTH};

/// The maximum weight of all documents with their aliases expanded. A node weighs 1, plus 1 for every 16
/// bytes of its text. 32 MiB of real manifests weigh about half of this.
const MAX_WEIGHT: usize = 8_000_000;

/// A YAML value. Equality ignores lines, quoting and the order of keys.
#[derive(Debug, Clone)]
pub struct Node {
    /// The 1-based line on which the value starts.
    pub line: usize,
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
pub type Entries = BTreeMap<String, Node>;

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
    pub fn null() -> &'static Self {
        &NULL
    }

    /// The value of `key`; null if there is none.
    pub fn get(&self, key: &str) -> &Self {
        match &self.content {
            Content::Map(entries) => index_of(entries, key).map_or(&NULL, |index| &entries[index].1),
            _ => &NULL,
        }
    }

    /// The value at a dotted path; null if there is none.
    pub fn at(&self, path: &str) -> &Self {
        path.split('.').fold(self, Self::get)
    }

    pub fn text(&self) -> Option<&str> {
        match &self.content {
            Content::Scalar(text, _) => Some(text),
            _ => None,
        }
    }

    /// The text at a dotted path; empty if there is none.
    pub fn text_at(&self, path: &str) -> &str {
        self.at(path).text().unwrap_or_default()
    }

    pub fn count(&self) -> Option<usize> {
        self.text()?.parse().ok()
    }

    pub fn is_null(&self) -> bool {
        matches!(self.content, Content::Null)
    }

    pub fn is_map(&self) -> bool {
        matches!(self.content, Content::Map(_))
    }

    /// Whether this is a `|` block, whose lines are lines of the file.
    pub(crate) fn is_literal_block(&self) -> bool {
        matches!(self.content, Content::Scalar(_, ScalarStyle::Literal))
    }

    pub fn items(&self) -> &[Self] {
        match &self.content {
            Content::List(items) => items,
            _ => &[],
        }
    }

    pub fn entries(&self) -> impl Iterator<Item = (&str, &Self)> {
        let entries = match &self.content {
            Content::Map(entries) => Some(entries),
            _ => None,
        };
        entries.into_iter().flatten().map(|(key, value)| (key.as_str(), value))
    }

    /// Removes the value at a dotted path, and returns it.
    pub fn take(&mut self, path: &str) -> Option<Self> {
        let Content::Map(entries) = &mut self.content else { return None };
        let (key, rest) = path.split_once('.').unwrap_or((path, ""));
        let index = index_of(entries, key)?;
        if rest.is_empty() { Some(entries.remove(index).1) } else { entries[index].1.take(rest) }
    }

    fn depth(&self) -> usize {
        1 + self.entries().map(|(_, value)| value).chain(self.items()).map(Self::depth).max().unwrap_or(0)
    }

    pub(crate) fn into_items(self) -> Vec<Self> {
        match self.content {
            Content::List(items) => items,
            _ => Vec::new(),
        }
    }

    /// Removes the keys whose values are null or empty collections. To the API server, they are absent.
    pub(crate) fn prune(&mut self) {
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
    pub fn to_yaml(&self) -> String {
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

impl<'a> Yaml<'a> for &'a Node {
    type Handle = Self;

    fn handle(self) -> Self {
        self
    }

    fn at(self, path: &str) -> Self {
        Node::at(self, path)
    }

    fn text(self) -> Option<&'a str> {
        Node::text(self)
    }

    fn list(self) -> Vec<Self> {
        self.items().iter().collect()
    }

    fn pairs(self) -> Vec<(&'a str, Self)> {
        self.entries().collect()
    }

    fn is_null(self) -> bool {
        Node::is_null(self)
    }

    fn is_template(self) -> bool {
        false
    }
}

/// Parses all documents of `text`, and leaves out the empty ones.
pub fn parse_documents(text: &str) -> Result<Vec<Node>, ConfigError> {
    parse_until(text, &mut |_| false)
}

/// Like `parse_documents`, but stops at the first mapping, at any depth, for which `is_enough` holds.
pub(crate) fn parse_until(
    text: &str,
    is_enough: &mut dyn FnMut(&Entries) -> bool,
) -> Result<Vec<Node>, ConfigError> {
    let mut options = Options::default();
    (options.emit_comments, options.block_nesting_limit, options.flow_nesting_limit) =
        (false, MAX_DEPTH, MAX_DEPTH);
    let parser = Parser::new_from_str_with_options(text, options);
    let mut events = parser.map(|event| {
        event.map(|(event, span)| (event, span.start.line())).map_err(|error| ConfigError::Syntax {
            line: error.marker().line(),
            column: error.marker().col() + 1,
            message: error.info(),
        })
    });
    let mut reader = Reader { events: Some(&mut events), is_enough, anchors: BTreeMap::new(), weight: 0 };
    Ok(reader.read_values(0)?.into_iter().filter(|document| !document.is_null()).collect())
}

struct Reader<'a, 't> {
    /// Each with its line; `None` once enough has been read.
    events: Option<&'a mut dyn Iterator<Item = Result<(Event<'t>, usize), ConfigError>>>,
    is_enough: &'a mut dyn FnMut(&Entries) -> bool,
    /// Each with its weight, which bounds what aliases can cost.
    anchors: BTreeMap<usize, (Node, usize)>,
    weight: usize,
}

impl Reader<'_, '_> {
    /// The values up to the end of the open collection, or of the stream.
    fn read_values(&mut self, depth: usize) -> Result<Vec<Node>, ConfigError> {
        let mut values = Vec::new();
        while let Some((event, mut line)) = self.events.as_mut().and_then(Iterator::next).transpose()? {
            let weight_before = self.weight;
            let (content, anchor) = match event {
                Event::SequenceEnd | Event::MappingEnd => break,
                _ if depth >= MAX_DEPTH => return Err(ConfigError::TooDeep { line }),
                Event::Scalar(text, style, anchor, _) => {
                    self.weight += text.len() / 16;
                    let is_null =
                        style == ScalarStyle::Plain && matches!(&*text, "" | "~" | "null" | "Null" | "NULL");
                    // A copy has none of the spare capacity of the parser's buffer.
                    (if is_null { Content::Null } else { Content::Scalar((*text).into(), style) }, anchor)
                }
                Event::SequenceStart(_, anchor, _) => (Content::List(self.read_values(depth + 1)?), anchor),
                Event::MappingStart(_, anchor, _) => (self.read_mapping(depth + 1)?, anchor),
                Event::Alias(anchor) => {
                    let message = "an alias (*) without a finished anchor (&)".to_owned();
                    let (node, weight) =
                        self.anchors.get(&anchor).ok_or(ConfigError::Syntax { line, column: 1, message })?;
                    if depth + node.depth() > MAX_DEPTH {
                        return Err(ConfigError::TooDeep { line });
                    }
                    (self.weight, line) = (self.weight + weight, node.line);
                    (node.content.clone(), 0)
                }
                _ => continue,
            };
            let (node, weight) = (Node { line, content }, self.weight - weight_before);
            self.weight += if anchor == 0 { 1 } else { 2 + weight };
            if self.weight > MAX_WEIGHT {
                return Err(ConfigError::TooMany { line });
            }
            self.anchors.extend((anchor != 0).then(|| (anchor, (node.clone(), weight))));
            values.push(node);
        }
        values.shrink_to_fit();
        Ok(values)
    }

    fn read_mapping(&mut self, depth: usize) -> Result<Content, ConfigError> {
        let (mut values, mut entries) = (self.read_values(depth)?.into_iter(), Entries::new());
        while let Some((key, value)) = values.next().zip(values.next()) {
            let key = key.text().map_or_else(|| key.to_yaml(), str::to_owned);
            match &*key {
                // As in Helm and kubectl, it overrides the keys above it, and the first of several mappings wins.
                "<<" => {
                    let merged = value.items().iter().rev().chain([&value]).flat_map(Node::entries);
                    entries.extend(merged.map(|(key, value)| (key.to_owned(), value.clone())));
                }
                // Helm takes values with repeated keys, but these mean that an object would be lost.
                "apiVersion" | "kind" | "metadata" | "spec" | "data"
                    if depth == 1 && entries.contains_key(&key) =>
                {
                    let message = format!("{key} is there twice: put a line with --- between two manifests");
                    return Err(ConfigError::Syntax { line: value.line, column: 1, message });
                }
                _ => drop(entries.insert(key, value)),
            }
        }
        self.events.take_if(|_| (self.is_enough)(&entries));
        let mut sorted = Vec::with_capacity(entries.len());
        sorted.extend(entries);
        Ok(Content::Map(sorted))
    }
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
