//! Masks templates and HTTP headers, so that the rest of a text parses as YAML. Placeholders of equal length
//! preserve offsets.

use std::ops::Range;

/// A text in which templates and HTTP headers are replaced with placeholders of the same byte length.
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
        let start = byte_range.start;
        let slice = text.get(byte_range).unwrap_or_default();
        let body = slice.strip_prefix('\u{feff}').unwrap_or(slice);
        let offset = start + slice.len() - body.len();
        let mut mask = Self {
            text: String::with_capacity(body.len()),
            offset,
            ranges: Vec::new(),
            has_template_branches: false,
        };
        let mut is_in_http_header = body.starts_with("HTTP/");
        // The indentation of the line that opened the block scalar that the current line is in.
        let mut block_indent = None;
        for line in body.split_inclusive('\n') {
            let content = line.trim_end_matches(['\n', '\r']);
            let line_ending = &line[content.len()..];
            if is_in_http_header {
                is_in_http_header = !content.is_empty();
                mask.push_blanks(content);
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

    fn push_blanks(&mut self, content: &str) {
        self.text.extend(content.bytes().map(|_| ' '));
    }

    fn push_masked_line(&mut self, content: &str, is_in_block: bool) {
        let mut templates = Vec::<Range<usize>>::new();
        // An opening brace after the last closing one can't start a template, so the search for its end is
        // skipped.
        let (last_close, last_double_close) = (content.rfind('}'), content.rfind("}}"));
        let mut cursor = 0;
        while let Some(distance) = content[cursor..].find(['{', '$']) {
            let start = cursor + distance;
            let end = match &content.as_bytes()[start..] {
                [b'{', b'{', ..] if Some(start) < last_double_close => {
                    content[start..].find("}}").map(|end| start + end + 2)
                }
                [b'$', b'{', ..] if Some(start) < last_close => {
                    content[start..].find('}').map(|end| start + end + 1)
                }
                _ => None,
            };
            match end {
                Some(end) => {
                    templates.push(start..end);
                    cursor = end;
                }
                None => cursor = start + 1,
            }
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
        let mut literal_text = String::new();
        let mut cursor = 0;
        for template in &templates {
            literal_text.push_str(&content[cursor..template.start]);
            cursor = template.end;
        }
        literal_text.push_str(&content[cursor..]);
        let has_only_templates = !templates.is_empty() && literal_text.trim().is_empty();
        if has_only_templates && is_in_block {
            // Here the template is the text of a string. Blanks would end the string or break its indentation.
            let indent = templates[0].start;
            let start = self.offset + self.text.len() + indent;
            self.text.push_str(&content[..indent]);
            self.text.push('#');
            self.text.extend((indent + 1..content.len()).map(|_| 'x'));
            self.ranges.push(start..self.offset + self.text.len());
            return;
        }
        if has_only_templates {
            self.has_template_branches = true;
            self.push_blanks(content);
            return;
        }
        let mut cursor = 0;
        for template in templates {
            self.text.push_str(&content[cursor..template.start]);
            let start = self.offset + self.text.len();
            self.text.extend(template.clone().map(|_| 'x'));
            self.ranges.push(start..self.offset + self.text.len());
            cursor = template.end;
        }
        self.text.push_str(&content[cursor..]);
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
