//! Parses the literal parts of Terraform's `helm_release` resources into a YAML tree. Any other expression becomes
//! a template, whose value is unknown. hcl-rs would also evaluate them, but has no positions. hcl-edit has
//! them, but its parser alone is a download of 99 kB with gzip.

use std::ops::Range;

use super::error::{ConfigError, MAX_DEPTH, MAX_NODES};
use super::yaml::{MapEntry, Node, NodeId, NodeKind, NodeRef, YamlTree};

/// Each heredoc takes time for all the text before it.
const MAX_HEREDOCS: usize = 100;

pub(crate) fn has_release(text: &str) -> bool {
    text.lines().any(|line| strip_resource(line.trim_start()).is_some())
}

/// What follows `resource "helm_release"`, which may lack its quotes.
fn strip_resource(text: &str) -> Option<&str> {
    let rest =
        text.strip_prefix("resource")?.trim_start_matches([' ', '\t', '"']).strip_prefix("helm_release")?;
    rest.strip_prefix(['"', ' ', '\t'])
}

pub(crate) fn has_variables(text: &str) -> bool {
    text.lines().any(|line| {
        ["variable ", "locals ", "module \"", "output \""].iter().any(|start| line.starts_with(start))
            && line.contains('{')
    })
}

/// Returns a mapping for each release, with its label as `resource`.
/// Blocks of one name become a list, and `file("NAME")` becomes the name.
pub(crate) fn parse(
    tree: &mut YamlTree,
    text: &str,
    range: Range<usize>,
) -> Result<Vec<NodeId>, ConfigError> {
    let mut parser =
        Parser { tree, text: &text[..range.end], offset: 0, line: 1, heredoc_count: 0, is_in_layers: false };
    parser.advance(range.start);
    let mut releases = Vec::new();
    while parser.skip_blanks().is_some() {
        if let Some(rest) = strip_resource(parser.rest()) {
            parser.advance(parser.rest().len() - rest.len());
            let label = parser.take_while(|c| c != '{').trim().trim_matches('"');
            let label = parser.tree.push(Node::scalar(label, parser.line));
            parser.eat("{");
            let release = parser.body(0)?;
            parser
                .tree
                .edit_entries(release, |entries| entries.push(MapEntry::generated("resource", 1, label)));
            releases.push(release);
        } else {
            parser.take_while(|c| c != '\n');
        }
    }
    Ok(releases)
}

struct Parser<'a> {
    tree: &'a mut YamlTree,
    text: &'a str,
    offset: usize,
    line: usize,
    heredoc_count: usize,
    /// Whether this is a release's list of values, and not a list within them.
    is_in_layers: bool,
}

fn is_word_char(c: char) -> bool {
    c.is_ascii_alphanumeric() || "._-".contains(c)
}

impl<'a> Parser<'a> {
    fn rest(&self) -> &'a str {
        &self.text[self.offset..]
    }

    fn advance(&mut self, length: usize) -> &'a str {
        let taken = &self.rest()[..self.rest().ceil_char_boundary(length)];
        self.offset += taken.len();
        self.line += taken.matches('\n').count();
        taken
    }

    fn take_while(&mut self, is_taken: fn(char) -> bool) -> &'a str {
        self.advance(self.rest().find(|c| !is_taken(c)).unwrap_or(usize::MAX))
    }

    fn eat(&mut self, prefix: &str) -> bool {
        let is_next = self.rest().starts_with(prefix);
        if is_next {
            self.advance(prefix.len());
        }
        is_next
    }

    fn skip_comment(&mut self) -> bool {
        let start = self.offset;
        if self.eat("#") || self.eat("//") {
            self.take_while(|c| c != '\n');
        } else if self.eat("/*") {
            self.advance(self.rest().find("*/").map_or(usize::MAX, |end| end + 2));
        }
        self.offset > start
    }

    /// Also skips comments and commas, and returns the next character.
    fn skip_blanks(&mut self) -> Option<char> {
        while !self.take_while(|c| c.is_whitespace() || c == ',').is_empty() || self.skip_comment() {}
        self.rest().chars().next()
    }

    /// Whether the open collection has another item. Otherwise, this takes its closing bracket.
    fn has_item(&mut self, depth: usize) -> Result<bool, ConfigError> {
        let line = self.line;
        match self.skip_blanks() {
            _ if depth >= MAX_DEPTH => Err(ConfigError::TooDeep { line }),
            _ if self.tree.len() >= MAX_NODES => Err(ConfigError::TooMany { line }),
            None => {
                Err(ConfigError::Other { found: format!("its helm_release is still open in line {line}") })
            }
            Some('}' | ']' | ')') => {
                self.advance(1);
                Ok(false)
            }
            Some(_) => Ok(true),
        }
    }

    /// The content of a block or an object.
    fn body(&mut self, depth: usize) -> Result<NodeId, ConfigError> {
        let first_line = self.line;
        let mut entries = Vec::new();
        let mut blocks = std::collections::BTreeMap::<String, Vec<NodeRef>>::new();
        let mut is_literal = true;
        while self.has_item(depth)? {
            let line = self.line;
            let key = if self.eat("\"") { self.string() } else { self.take_while(is_word_char).to_owned() };
            self.take_while(|c| c == ' ' || c == '\t' || c == '"' || is_word_char(c));
            if key == "for" || key.is_empty() || key.contains("${") {
                is_literal = false;
                self.skip_expression();
            } else if self.eat("{") {
                blocks.entry(key).or_default().push(NodeRef { node: self.body(depth + 1)?, is_alias: false });
            } else {
                self.take_while(|c| c == '=' || c == ':');
                let was_in_layers = std::mem::replace(&mut self.is_in_layers, depth == 0 && key == "values");
                entries.push(MapEntry::generated(&key, line, self.expression(depth + 1)?));
                self.is_in_layers = was_in_layers;
            }
        }
        for (key, items) in blocks {
            let list = self.tree.push(Node::generated(NodeKind::Seq { items, is_flow: false }, first_line));
            entries.push(MapEntry::generated(&key, first_line, list));
        }
        let map = Node::generated(NodeKind::Map { entries, is_flow: false }, first_line);
        Ok(self.tree.push(if is_literal { map } else { Node::unknown("an expression", first_line) }))
    }

    fn items(&mut self, depth: usize) -> Result<Vec<NodeRef>, ConfigError> {
        let mut items = Vec::new();
        while self.has_item(depth)? {
            let node = self.expression(depth + 1)?;
            match &self.tree.node(node).kind {
                NodeKind::Seq { items: layers, .. } if self.is_in_layers => items.extend(layers),
                _ => items.push(NodeRef { node, is_alias: false }),
            }
        }
        Ok(items)
    }

    fn expression(&mut self, depth: usize) -> Result<NodeId, ConfigError> {
        self.skip_blanks();
        let line = self.line;
        let operand = self.operand(depth)?;
        let has_operator = self.skip_expression();
        Ok(if has_operator { self.tree.push(Node::unknown("an expression", line)) } else { operand })
    }

    fn operand(&mut self, depth: usize) -> Result<NodeId, ConfigError> {
        let line = self.line;
        // Older code wraps every call in a string.
        let is_wrapped = ["\"${file(", "\"${templatefile("].iter().any(|call| self.rest().starts_with(call));
        let node = if self.eat("{") {
            return self.body(depth);
        } else if self.eat("<<") {
            return Ok(self.heredoc());
        } else if self.eat("[") {
            Node::generated(NodeKind::Seq { items: self.items(depth)?, is_flow: false }, line)
        } else if is_wrapped {
            self.eat("\"${");
            let call = self.operand(depth)?;
            self.eat("}\"");
            return Ok(call);
        } else if self.eat("\"") {
            let text = self.string();
            let is_template = text.contains("${") || text.contains("%{");
            Node { is_template, ..Node::generated(NodeKind::Scalar { text, is_plain: false }, line) }
        } else {
            let word = self.take_while(is_word_char);
            let arguments = if self.eat("(") { self.items(depth)? } else { Vec::new() };
            match (word, arguments.first()) {
                ("flatten" | "concat" | "compact" | "tolist", _) if self.is_in_layers => {
                    Node::generated(NodeKind::Seq { items: arguments, is_flow: false }, line)
                }
                // The quotes tell one file of an unknown name from an expression with any number of layers.
                ("file" | "templatefile", Some(first))
                    if let Some(name) = self.tree.node(first.node).text() =>
                {
                    let kind = NodeKind::Scalar { text: name.to_owned(), is_plain: false };
                    Node { kind, ..self.tree.node(first.node).clone() }
                }
                ("yamlencode" | "jsonencode", Some(first)) => return Ok(first.node),
                ("true" | "false" | "null", _) => Node::scalar(word, line),
                _ if word.starts_with(|c: char| c.is_ascii_digit()) => Node::scalar(word, line),
                ("", _) => Node::unknown("an expression", line),
                (_, Some(_)) => Node::unknown(&format!("{word}(…)"), line),
                _ => Node::unknown(word, line),
            }
        };
        Ok(self.tree.push(node))
    }

    /// The text up to the closing quote. Quotes in `${…}` don't close it.
    fn string(&mut self) -> String {
        let mut text = String::new();
        let mut open_braces = 0;
        loop {
            let mut next = self.advance(1);
            match next {
                "" => return text,
                "\"" | "\n" if open_braces == 0 => return text,
                "\\" => next = self.advance(1),
                "{" if open_braces > 0 || text.ends_with(['$', '%']) => open_braces += 1,
                "}" if open_braces > 0 => open_braces -= 1,
                _ => {}
            }
            text += next;
        }
    }

    fn heredoc(&mut self) -> NodeId {
        let node = self.tree.push(Node::unknown("a heredoc", self.line));
        let range = self.heredoc_range();
        self.heredoc_count += 1;
        if self.heredoc_count <= MAX_HEREDOCS {
            // What isn't valid YAML stays unknown.
            let _ = self.tree.graft(node, self.text, range);
        }
        node
    }

    fn heredoc_range(&mut self) -> Range<usize> {
        let marker = self.take_while(|c| c != '\n').trim().trim_start_matches('-');
        self.eat("\n");
        let start = self.offset;
        let lines = self.rest().split_inclusive('\n').take_while(|line| line.trim() != marker);
        self.advance(lines.map(str::len).sum());
        let end = self.offset;
        self.take_while(|c| c != '\n');
        start..end
    }

    /// Skips to the end of an expression, and says whether there was anything before it.
    fn skip_expression(&mut self) -> bool {
        let mut open_brackets = 0;
        let mut has_more = false;
        while let Some(next) = self.rest().chars().next() {
            if open_brackets == 0 && "\n,)]}".contains(next) {
                break;
            } else if self.skip_comment() {
                continue;
            }
            has_more |= !next.is_whitespace();
            match self.advance(1) {
                "(" | "[" | "{" => open_brackets += 1,
                ")" | "]" | "}" => open_brackets -= 1,
                "\"" => _ = self.string(),
                "<" if self.eat("<") => _ = self.heredoc_range(),
                _ => {}
            }
        }
        has_more
    }
}
