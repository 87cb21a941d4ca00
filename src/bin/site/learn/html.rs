//! Renders Markdown as HTML, turning glossary terms into buttons that show their definitions, and giving
//! words the look of what they name in the figures.

use std::collections::BTreeMap;

use maud::{Markup, PreEscaped, html};
use pulldown_cmark::{CowStr, Event, Options, Parser, Tag, TagEnd};
use ringside::draw::ring::MAX_COLOURED;

/// The definition of each term, as HTML.
pub(super) type Glossary = BTreeMap<String, Markup>;

/// The glossary terms that already have a definition button on the current page.
#[derive(Debug, Default)]
pub(super) struct ExplainedTerms(Vec<String>);

/// Renders Markdown without glossary buttons.
pub(super) fn render_plain(markdown: &str) -> Markup {
    to_html(parse(markdown))
}

fn parse(markdown: &str) -> Parser<'_> {
    Parser::new_ext(markdown, Options::ENABLE_TABLES | Options::ENABLE_SMART_PUNCTUATION)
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

/// Renders a lesson's Markdown. The first occurrence of each glossary term on a page becomes a button that opens
/// its definition. Ingesters' names get their colour, and `[words](:token)` the look of a token.
pub(super) fn render(markdown: &str, glossary: &Glossary, explained: &mut ExplainedTerms) -> Markup {
    // Terms inside links, code blocks and headings are left alone.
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
            Event::Text(text) if skip_depth == 0 => return mark_words(text, glossary, explained),
            _ => {}
        }
        vec![event]
    }))
}

/// Colours the names of ingesters in `text`, and explains the terms between them.
fn mark_words<'t>(text: &str, glossary: &Glossary, explained: &mut ExplainedTerms) -> Vec<Event<'t>> {
    let find = |index| Some((find_whole_word(text, &format!("ingester-{index}"))?, index));
    let Some((offset, index)) = (0..MAX_COLOURED).filter_map(find).min() else {
        return explained.insert_term_buttons(text, glossary);
    };
    let name = format!("ingester-{index}");
    let mut events = explained.insert_term_buttons(&text[..offset], glossary);
    events.push(Event::InlineHtml(html! { span class={ "named named-" (name) } { (name) } }.0.into()));
    events.extend(mark_words(&text[offset + name.len()..], glossary, explained));
    events
}

impl ExplainedTerms {
    /// Converts `text` to events in which each glossary term that the page hasn't explained yet is a button.
    fn insert_term_buttons<'t>(&mut self, text: &str, glossary: &Glossary) -> Vec<Event<'t>> {
        let unexplained = glossary.keys().filter(|term| !self.0.contains(term));
        let first_match = unexplained.filter_map(|term| Some((find_whole_word(text, term)?, term))).min();
        let Some((offset, term)) = first_match else {
            return vec![Event::Text(CowStr::from(text.to_owned()))];
        };
        self.0.push(term.clone());
        // A line may break next to a button, so a plural's "s" goes inside the button, and punctuation stays with it.
        let rest = text[offset + term.len()..].trim_start_matches('s');
        let end = text.len() - rest.len();
        let (punctuation, rest) = rest.split_at(usize::from(rest.starts_with(['.', ',', ':', ';'])));
        let button = html! {
            span class="whole" {
                button type="button" class="word" popovertarget={ "word-" (anchor_id(term)) } { (&text[offset..end]) }
                (punctuation)
            }
        };
        let mut events = vec![
            Event::Text(CowStr::from(text[..offset].to_owned())),
            Event::InlineHtml(CowStr::from(button.into_string())),
        ];
        events.extend(self.insert_term_buttons(rest, glossary));
        events
    }

    /// The popovers with the definitions of the terms that the page uses.
    pub(super) fn render_popovers(&self, glossary: &Glossary) -> Markup {
        html! {
            @for term in &self.0 {
                div popover id={ "word-" (anchor_id(term)) } class="meaning" { strong { (term) } " " (glossary[term]) }
            }
        }
    }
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

/// The offset of the first whole-word occurrence of `term`, in the singular or the plural.
fn find_whole_word(text: &str, term: &str) -> Option<usize> {
    let is_boundary = |c: Option<char>| c.is_none_or(|c| !c.is_alphanumeric() && c != '_');
    text.match_indices(term).map(|(offset, _)| offset).find(|offset| {
        let after = text[offset + term.len()..].trim_start_matches('s');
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
            render(markdown, &Glossary::new(), &mut ExplainedTerms::default()).0,
            "<p><span class=\"named named-ingester-2\">ingester-2</span>’s \
             <span class=\"named named-token\">token</span>, ingester-20, <a href=\"a\">ingester-1</a> and \
             <span class=\"named named-ingester-0\">ingester-0</span>.</p>\n"
        );
    }

    #[test]
    fn a_term_is_explained_once_and_never_in_code_links_or_headings() {
        let glossary = Glossary::from([("ring".to_owned(), render_plain("Who owns **what**."))]);
        let mut explained = ExplainedTerms::default();
        let html = render("`ring` [ring](a) strings, rings and ring", &glossary, &mut explained).0;
        assert_eq!(html.matches("popovertarget").count(), 1, "{html}");
        assert!(
            html.contains("strings, <span") && html.contains(">rings</button></span> and ring"),
            "{html}"
        );
        assert!(explained.render_popovers(&glossary).0.contains("id=\"word-ring\""));
        assert_eq!(anchor_id("too many unhealthy…  rings!"), "too-many-unhealthy-rings");
        assert_eq!([anchor_id("ring"), anchor_id("/ring")], ["ring", "ring-endpoint"]);
        let reworded = "The states {#who-is-asked}";
        assert_eq!((heading_text(reworded), &*anchor_id(reworded)), ("The states", "who-is-asked"));
    }
}
