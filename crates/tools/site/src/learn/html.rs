//! Renders Markdown as HTML, and gives words the look of what they name in the figures.

use maud::{Markup, PreEscaped, html};
use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};
use ringside_draw::ring::MAX_COLOURED;

pub(super) fn render_plain(markdown: &str) -> Markup {
    to_html(parse(markdown))
}

fn parse(markdown: &str) -> Parser<'_> {
    let options =
        Options::ENABLE_TABLES | Options::ENABLE_SMART_PUNCTUATION | Options::ENABLE_HEADING_ATTRIBUTES;
    Parser::new_ext(markdown, options)
}

fn to_html<'t>(events: impl Iterator<Item = Event<'t>>) -> Markup {
    let mut out = String::new();
    pulldown_cmark::html::push_html(&mut out, events);
    PreEscaped(out)
}

/// Renders one line of Markdown without a paragraph around it.
pub(super) fn render_inline(markdown: &str) -> Markup {
    let html = render_plain(markdown).into_string();
    let inner = html.trim_end().strip_prefix("<p>").and_then(|rest| rest.strip_suffix("</p>"));
    PreEscaped(inner.map_or_else(|| html.clone(), str::to_owned))
}

/// Renders a lesson's Markdown. Ingesters' names get their colour, and `[words](:token)` the look of a token.
pub(super) fn render(markdown: &str) -> Markup {
    // Names inside links, code blocks and headings are left alone.
    let (mut skip_depth, mut is_in_name) = (0_u32, false);
    to_html(parse(markdown).flat_map(|event| {
        match &event {
            Event::Start(Tag::Link { dest_url, .. }) if dest_url.starts_with(':') => {
                (skip_depth, is_in_name) = (skip_depth + 1, true);
                return vec![Event::InlineHtml(
                    format!("<span class=\"named named-{}\">", &dest_url[1..]).into(),
                )];
            }
            Event::End(TagEnd::Link) if is_in_name => {
                (skip_depth, is_in_name) = (skip_depth - 1, false);
                return vec![Event::InlineHtml("</span>".into())];
            }
            Event::Start(Tag::Link { .. } | Tag::CodeBlock(_) | Tag::Heading { .. }) => skip_depth += 1,
            Event::End(TagEnd::Link | TagEnd::CodeBlock | TagEnd::Heading(_)) => skip_depth -= 1,
            Event::Text(text) if skip_depth == 0 => return mark_words(text),
            _ => {}
        }
        vec![event]
    }))
}

/// Colours the names of ingesters in `text`.
fn mark_words<'t>(text: &str) -> Vec<Event<'t>> {
    let find = |index| Some((find_whole_word(text, &format!("ingester-{index}"))?, index));
    let Some((offset, index)) = (0..MAX_COLOURED).filter_map(find).min() else {
        return vec![Event::Text(text.to_owned().into())];
    };
    let name = format!("ingester-{index}");
    let mut events = vec![Event::Text(text[..offset].to_owned().into())];
    events.push(Event::InlineHtml(html! { span class={ "named named-" (name) } { (name) } }.0.into()));
    events.extend(mark_words(&text[offset + name.len()..]));
    events
}

/// Removes the explicit anchor, `{#name}`, from a heading.
pub(super) fn heading_text(heading: &str) -> &str {
    heading.split_once(" {#").map_or(heading, |(title, _)| title)
}

/// The URL anchor for a term or a heading. A reworded heading keeps its old anchor by ending in `{#name}`.
pub(super) fn anchor_id(text: &str) -> String {
    if let Some((_, name)) = text.strip_suffix('}').and_then(|text| text.split_once(" {#")) {
        return name.to_owned();
    }
    // The glossary has both "ring" and "/ring".
    if let Some(path) = text.strip_prefix('/') {
        return format!("{}-endpoint", anchor_id(path));
    }
    let words = text.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty());
    words.collect::<Vec<_>>().join("-").to_ascii_lowercase()
}

/// The offset of the first whole-word occurrence of `term`.
fn find_whole_word(text: &str, term: &str) -> Option<usize> {
    let is_boundary = |c: Option<char>| c.is_none_or(|c| !c.is_alphanumeric() && c != '_');
    text.match_indices(term).map(|(offset, _)| offset).find(|offset| {
        let after = &text[offset + term.len()..];
        is_boundary(text[..*offset].chars().next_back()) && is_boundary(after.chars().next())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_get_the_look_of_what_they_name() {
        let markdown = "ingester-2’s [token](:token), ingester-20, [ingester-1](a) and ingester-0.";
        assert_eq!(
            render(markdown).0,
            "<p><span class=\"named named-ingester-2\">ingester-2</span>’s \
             <span class=\"named named-token\">token</span>, ingester-20, <a href=\"a\">ingester-1</a> and \
             <span class=\"named named-ingester-0\">ingester-0</span>.</p>\n"
        );
    }

    #[test]
    fn an_anchor_comes_from_its_heading_unless_that_names_one() {
        assert_eq!(anchor_id("too many unhealthy…  rings!"), "too-many-unhealthy-rings");
        assert_eq!([anchor_id("ring"), anchor_id("/ring")], ["ring", "ring-endpoint"]);
        let reworded = "The states {#who-is-asked}";
        assert_eq!((heading_text(reworded), &*anchor_id(reworded)), ("The states", "who-is-asked"));
    }
}
