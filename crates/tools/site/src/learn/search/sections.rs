//! Cuts a generated page into the plain text under each of its headings. It only has to read our own HTML, in
//! which every element is closed, and every other `<` and `>` is escaped.

/// Elements whose words are controls or labels, or are repeated on many pages.
const SKIPPED: [&str; 9] =
    ["svg", "nav", "form", "dialog", "button", "select", "noscript", "footer", "thead"];
const SKIPPED_MARKS: [&str; 8] = [
    "platform-steps\" hidden",
    "step-output",
    " popover ",
    "language-text",
    "explainer-picture",
    "class=\"rating",
    "b data-fate",
    "class=\"example",
];
const VOID: [&str; 6] = ["input", "img", "br", "hr", "col", "wbr"];
const INLINE: [&str; 6] = ["a", "b", "code", "em", "span", "strong"];

#[derive(Debug, Default)]
pub(super) struct TextSection<'h> {
    pub(super) heading: String,
    /// The ID of the heading, or of the nearest element around it.
    pub(super) anchor: Option<&'h str>,
    /// A line for each paragraph, item or row.
    pub(super) text: String,
}

/// What an element passes on to those inside it.
#[derive(Clone, Copy, Default)]
struct Context<'h> {
    anchor: Option<&'h str>,
    is_skipped: bool,
    is_heading: bool,
}

/// `headings` are the names of the elements that begin a section.
pub(super) fn split<'h>(html: &'h str, headings: &[&str]) -> Vec<TextSection<'h>> {
    let tags = between(html, "<main", "</main>").unwrap_or_default().split('<').skip(1);
    let mut open: Vec<Context<'_>> = Vec::new();
    let mut sections = Vec::new();
    for (tag, text) in tags.filter_map(|part| part.split_once('>')) {
        let name = tag.trim_start_matches('/').split(' ').next().unwrap_or_default();
        if tag.starts_with('/') {
            open.pop();
        } else if !tag.ends_with('/') && !VOID.contains(&name) {
            let mut context = open.last().copied().unwrap_or_default();
            context.anchor = between(tag, " id=\"", "\"").or(context.anchor);
            context.is_skipped |=
                SKIPPED.contains(&name) || SKIPPED_MARKS.iter().any(|mark| tag.contains(mark));
            if headings.contains(&name) && !context.is_skipped {
                context.is_heading = true;
                sections.push(TextSection { anchor: context.anchor, ..TextSection::default() });
            }
            open.push(context);
        }

        let context = open.last().copied().unwrap_or_default();
        match sections.last_mut() {
            Some(section) if context.is_heading => section.heading += &unescape(text),
            Some(section) if !context.is_skipped => {
                if !INLINE.contains(&name) && !section.text.ends_with('\n') {
                    section.text.push(if matches!(name, "td" | "th") { ' ' } else { '\n' });
                }
                section.text += &unescape(text.trim_matches('\n'));
            }
            _ => {}
        }
    }
    sections
}

pub(super) fn between<'t>(text: &'t str, start: &str, end: &str) -> Option<&'t str> {
    Some(text.split_once(start)?.1.split_once(end)?.0)
}

pub(super) fn unescape(html: &str) -> String {
    html_escape::decode_html_entities(html).into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_section_has_the_nearest_anchor_and_no_text_of_controls() {
        let html = r#"<main id="main"><h1>Top</h1><p>a &lt; <b>b</b></p><svg><path/><text>label</text></svg>
<section id="one"><h2>One <code>x</code></h2><form><input id="i"><h2>Hidden</h2></form><p>c</p></section>
<h2>Two</h2>d</main><p>footer</p>"#;
        let sections = split(html, &["h1", "h2"]);
        let found: Vec<_> =
            sections.iter().map(|it| (it.heading.as_str(), it.anchor, it.text.trim())).collect();
        assert_eq!(found, [("Top", None, "a < b"), ("One x", Some("one"), "c"), ("Two", None, "d")]);
    }
}
