//! Masks templates and HTTP headers, so that the rest of a text parses as YAML. Placeholders of equal length
//! preserve offsets.

use std::ops::Range;

/// How the actions of Go's templates, Jinja, ERB and Terraform begin and end. Comments come first, because they
/// may hold other actions.
const DELIMITERS: [(&str, &str); 7] =
    [("{{/*", "*/"), ("{{- /*", "*/"), ("{#", "#}"), ("{{", "}}"), ("{%", "%}"), ("<%", "%>"), ("%{", "}")];

/// Whether a line of the text begins with an action. What Loki gets may then be valid although the text isn't.
pub(crate) fn is_template(text: &str) -> bool {
    text.lines().any(|line| DELIMITERS.iter().any(|(opening, _)| line.trim_start().starts_with(opening)))
}

/// Rewrites each line of an action as `{{  }}` of the same length, so that only one form has to be masked.
fn normalize_actions(text: &str) -> String {
    let mut normalized = String::with_capacity(text.len());
    let mut delimiters = DELIMITERS.to_vec();
    let mut rest = text;
    while let Some(start) = rest.find(['{', '<', '%']) {
        normalized.push_str(&rest[..start]);
        rest = &rest[start..];
        let may_span_lines =
            normalized.trim_end_matches(' ').chars().next_back().is_none_or(|last| "\n:".contains(last));
        let mut length = 1;
        // In the middle of a word, such as a password, these characters begin no action.
        if (may_span_lines || normalized.ends_with([' ', '"']))
            && let Some(index) = delimiters.iter().position(|(opening, _)| rest.starts_with(opening))
        {
            match action_length(rest, delimiters[index]) {
                Some(found) => length = found,
                // No later one is closed either, and searching again would take quadratic time.
                None => _ = delimiters.remove(index),
            }
        }
        let action;
        (action, rest) = rest.split_at(length);
        let is_multiline = action.contains('\n');
        if length == 1 || is_multiline && !may_span_lines || !is_multiline && action.starts_with("{{") {
            normalized.push_str(action);
        } else {
            normalized.extend(action.split_inclusive('\n').map(empty_action));
        }
    }
    normalized + rest
}

fn action_length(text: &str, (opening, closing): (&str, &str)) -> Option<usize> {
    let end = opening.len() + text[opening.len()..].find(closing)? + closing.len();
    if closing == "*/" { Some(end + text[end..].find("}}")? + 2) } else { Some(end) }
}

fn empty_action(line: &str) -> String {
    let content = line.trim_ascii();
    let filler = match content.len().checked_sub(4) {
        Some(inner) => ["{{", &" ".repeat(inner), "}}"].concat(),
        None => " ".repeat(content.len()),
    };
    line.replacen(content, &filler, 1)
}

/// A text in which templates and HTTP headers are replaced with placeholders of the same byte length.
#[derive(Default)]
pub(crate) struct TemplateMask {
    pub(crate) text: String,
    /// The byte offset of `text` in the original.
    pub(crate) offset: usize,
    /// The masked byte ranges in the original, sorted.
    ranges: Vec<Range<usize>>,
    /// Whether some line holds only templates, such as `{{- if … }}`, so that the text may contain both
    /// branches of a conditional.
    pub(crate) has_template_branches: bool,
}

impl TemplateMask {
    /// Masks the given byte range of `text`.
    pub(crate) fn new(text: &str, byte_range: Range<usize>) -> Self {
        let offset = byte_range.start;
        let body = text.get(byte_range).unwrap_or_default();
        let mut mask = Self { offset, ..Self::default() };
        let mut is_in_http_header = body.starts_with("HTTP/");
        // The indentation of the line that opened the block scalar that the current line is in.
        let mut block_indent = None;
        for line in normalize_actions(body).split_inclusive('\n') {
            let content = line.trim_end_matches(['\n', '\r']);
            let line_ending = &line[content.len()..];
            if is_in_http_header {
                is_in_http_header = !content.is_empty();
                mask.text += &" ".repeat(content.len());
            } else {
                let indent = content.len() - content.trim_start().len();
                let is_in_block = block_indent.is_some_and(|outer| indent > outer);
                mask.push_masked_line(content, is_in_block);
                let is_content = !content.trim().is_empty() && !content.trim_start().starts_with("{{");
                if !is_in_block && is_content {
                    block_indent = block_scalar_indent(content);
                }
            }
            mask.text.push_str(line_ending);
        }
        mask
    }

    fn push_masked_line(&mut self, content: &str, is_in_block: bool) {
        let mut templates = Vec::<Range<usize>>::new();
        // An opening brace after the last closing one can't start a template, so the search for its end is
        // skipped.
        let (last_close, last_double_close) = (content.rfind('}'), content.rfind("}}"));
        let mut cursor = 0;
        while let Some(distance) = content[cursor..].find(['{', '$']) {
            let start = cursor + distance;
            let closing = match &content.as_bytes()[start..] {
                [b'{', b'{', ..] if Some(start) < last_double_close => Some("}}"),
                [b'$', b'{', ..] if Some(start) < last_close => Some("}"),
                _ => None,
            };
            let end =
                closing.and_then(|closing| Some(start + content[start..].find(closing)? + closing.len()));
            templates.extend(end.map(|end| start..end));
            cursor = end.unwrap_or(start + 1);
        }
        // Also masks a value that was redacted with asterisks, which YAML would read as an alias.
        let value = content.split(" #").next().unwrap_or(content).trim_end();
        let start = value.trim_end_matches('*').len();
        // The comment may hold templates, and a template may hold the asterisks.
        let index = templates.partition_point(|template| template.end <= start);
        let is_in_template = templates.get(index).is_some_and(|template| template.start < start);
        if value.len() > start + 2 && value[..start].ends_with(' ') && !is_in_template {
            templates.insert(index, start..value.len());
        }
        let visible_count = |text: &str| text.chars().filter(|c| !c.is_whitespace()).count();
        let masked_count: usize = templates.iter().map(|range| visible_count(&content[range.clone()])).sum();
        let has_only_templates = masked_count > 0 && masked_count == visible_count(content);
        if has_only_templates && !is_in_block {
            self.has_template_branches = true;
            self.text += &" ".repeat(content.len());
            return;
        }
        // In a block, such a line is the text of a string. Blanks would end it or break its indentation.
        let filler = if has_only_templates { "#" } else { "x" };
        let line_start = self.text.len();
        self.text.push_str(content);
        for template in templates {
            let (start, end) = (line_start + template.start, line_start + template.end);
            self.text.replace_range(start..end, &filler.repeat(template.len()));
            self.ranges.push(self.offset + start..self.offset + end);
        }
    }

    /// Whether `span`, a byte range in the original, overlaps a template.
    pub(crate) fn overlaps(&self, span: &Range<usize>) -> bool {
        let index = self.ranges.partition_point(|range| range.end <= span.start);
        self.ranges.get(index).is_some_and(|range| range.start < span.end)
    }
}

/// If `line` opens a block scalar, as `config: |-` does, the column that the scalar's lines must exceed.
fn block_scalar_indent(line: &str) -> Option<usize> {
    let code = line.split(" #").next()?.trim_end();
    let header = code.trim_end_matches(|c: char| matches!(c, '+' | '-') || c.is_ascii_digit());
    let before = header.strip_suffix(['|', '>'])?.strip_suffix(' ')?;
    let key = before.trim_start_matches([' ', '-']);
    match key {
        // A list item without a key: `- |`.
        "" => before.rfind('-'),
        key if key.starts_with('#') => None,
        key => Some(before.len() - key.len()),
    }
}
