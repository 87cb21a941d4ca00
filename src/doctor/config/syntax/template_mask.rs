//! Masks what is not YAML in a text, so that the rest can be parsed and keeps its positions.

use std::ops::Range;

/// A text in which templates and HTTP headers were masked by the same number of other bytes.
pub(crate) struct Covered {
    pub(crate) text: String,
    /// Where it starts in the original.
    pub(crate) offset: usize,
    /// The masked parts as positions in the original, sorted.
    ranges: Vec<Range<usize>>,
    pub(crate) has_branches: bool,
}

impl Covered {
    /// Masks a part of a text.
    pub(crate) fn of(text: &str, part: Range<usize>) -> Self {
        let start = part.start;
        let part = text.get(part).unwrap_or_default();
        let body = part.strip_prefix('\u{feff}').unwrap_or(part);
        let offset = start + part.len() - body.len();
        let mut covered =
            Self { text: String::with_capacity(body.len()), offset, ranges: Vec::new(), has_branches: false };
        let mut is_header = body.starts_with("HTTP/");
        for line in body.split_inclusive('\n') {
            let content = line.trim_end_matches(['\n', '\r']);
            let end = &line[content.len()..];
            if is_header {
                is_header = !content.is_empty();
                covered.blank(content);
            } else {
                covered.line(content);
            }
            covered.text.push_str(end);
        }
        covered
    }

    fn blank(&mut self, content: &str) {
        self.text.extend(content.bytes().map(|_| ' '));
    }

    fn line(&mut self, content: &str) {
        let mut templates = Vec::new();
        // Without another end, there is no need to look at further starts.
        let (last, last_double) = (content.rfind('}'), content.rfind("}}"));
        let mut at = 0;
        while let Some(found) = content[at..].find(['{', '$']) {
            let start = at + found;
            let end = match &content.as_bytes()[start..] {
                [b'{', b'{', ..] if Some(start) < last_double => {
                    content[start..].find("}}").map(|end| start + end + 2)
                }
                [b'$', b'{', ..] if Some(start) < last => {
                    content[start..].find('}').map(|end| start + end + 1)
                }
                _ => None,
            };
            match end {
                Some(end) => {
                    templates.push(start..end);
                    at = end;
                }
                None => at = start + 1,
            }
        }
        // A value was blacked out with asterisks. YAML would read them as an alias.
        let value = content.split(" #").next().unwrap_or(content).trim_end();
        let start = value.trim_end_matches('*').len();
        if value.len() > start + 2 && value[..start].ends_with(' ') {
            templates.push(start..value.len());
        }
        let mut outside = String::new();
        let mut at = 0;
        for template in &templates {
            outside.push_str(&content[at..template.start]);
            at = template.end;
        }
        outside.push_str(&content[at..]);
        if !templates.is_empty() && outside.trim().is_empty() {
            self.has_branches = true;
            self.blank(content);
            return;
        }
        let mut at = 0;
        for template in templates {
            self.text.push_str(&content[at..template.start]);
            let start = self.offset + self.text.len();
            self.text.extend(template.clone().map(|_| 'x'));
            self.ranges.push(start..self.offset + self.text.len());
            at = template.end;
        }
        self.text.push_str(&content[at..]);
    }

    /// Whether a template is in this part of the original.
    pub(crate) fn touches(&self, span: &Range<usize>) -> bool {
        let at = self.ranges.partition_point(|range| range.end <= span.start);
        self.ranges.get(at).is_some_and(|range| range.start < span.end)
    }
}
