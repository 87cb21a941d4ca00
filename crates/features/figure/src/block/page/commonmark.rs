//! What a CommonMark parser says is a comment, an example or front matter.
//!
//! This is all that version 0.4 went by, so a change here would rename the images of `ringside figure --out`.

use std::ops::Range;

use pulldown_cmark::{CodeBlockKind, Event, Options, Parser, Tag};

use super::scanner::{first_word, is_container_mark};

/// The start and the end of what hides Markdown, in HTML and in MDX.
const HIDING_MARKS: [(&str, &str); 3] = [("<!--", "-->"), ("<pre", "</pre>"), ("{/*", "*/}")];

/// The lines below these are indented because they are in an admonition, a tab or a component.
const CONTAINER_MARKS: [&str; 5] = ["!!!", "???", "===", ":::", "<"];

/// Ranges of bytes, in order.
pub(super) struct Hidden(Vec<Range<usize>>);

impl Hidden {
    pub(super) fn find(page: &str) -> Self {
        Self(hidden_ranges(page))
    }

    /// Whether it covers the line that ends at this byte.
    pub(super) fn covers(&self, end: usize) -> bool {
        self.0.get(self.0.partition_point(|range| range.end < end)).is_some_and(|range| range.start < end)
    }
}

pub(super) fn is_fence(line: &str) -> bool {
    ["```", "~~~"].iter().any(|fence| line.trim_start().starts_with(fence))
}

pub(super) fn opens_figure(line: &str) -> bool {
    let fence = line.trim_start_matches(is_container_mark);
    is_fence(fence) && names_ringside(fence)
}

fn names_ringside(info: &str) -> bool {
    first_word(info) == "ringside"
}

fn hidden_ranges(page: &str) -> Vec<Range<usize>> {
    let mut hidden = Vec::<Range<usize>>::new();
    let mut is_in_container = false;
    for (event, range) in Parser::new_ext(page, Options::ENABLE_YAML_STYLE_METADATA_BLOCKS).into_offset_iter()
    {
        if hidden.last().is_some_and(|last| range.start < last.end) {
            continue;
        }
        let source = &page[range.clone()];
        match event {
            Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(info))) => {
                // A directive of MyST, such as {note}, holds Markdown.
                let is_directive =
                    info.starts_with('{') && !info.starts_with("{code") && !info.starts_with("{.");
                if !names_ringside(&info) && !is_directive {
                    hidden.push(range);
                }
            }
            Event::Start(Tag::CodeBlock(CodeBlockKind::Indented)) if !is_in_container => hidden.push(range),
            Event::Start(Tag::MetadataBlock(_)) => hidden.push(range),
            Event::Start(Tag::Paragraph) if source.starts_with("{/*") => {
                hidden.extend(left_open(page, range))
            }
            Event::Start(Tag::Paragraph | Tag::HtmlBlock | Tag::Heading { .. }) => {
                is_in_container = CONTAINER_MARKS.iter().any(|mark| source.trim_start().starts_with(mark));
            }
            Event::Html(_) => hidden.extend(left_open(page, range)),
            _ => {}
        }
    }
    hidden
}

/// The comment that begins in `part` of the page and ends after it.
fn left_open(page: &str, part: Range<usize>) -> Option<Range<usize>> {
    HIDING_MARKS.iter().find_map(|(opening, closing)| {
        let start = part.start + page[part.clone()].rfind(opening)?;
        let end = page[start..].find(closing).map_or(page.len(), |length| start + length);
        (end >= part.end).then_some(start..end)
    })
}
