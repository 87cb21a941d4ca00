//! Renders the texts of the catalogue as HTML: commands stand on their own lines, and settings are code.

use maud::{Markup, html};
use ringside::base::markdown::{TextSpan, parse_spans};
use ringside::doctor::finding::prose::{split_into_passages, with_example_commands};
use ringside::doctor::logs::catalogue::{CatalogueEntry, Rating};

pub(super) fn paragraphs(text: &str) -> Markup {
    let text = with_example_commands(text);
    html! {
        @for passage in split_into_passages(&text) {
            @if !passage.words.is_empty() { p { (inline(&passage.words)) } }
            @if let Some(command) = passage.command { pre { code class="language-sh" { (command) } } }
        }
    }
}

pub(super) fn inline(text: &str) -> Markup {
    html! {
        @for span in parse_spans(text) {
            @match span {
                TextSpan::Code(code) => code { (code) },
                TextSpan::Words(words) => @for word in words.split_inclusive(' ') { (mark_if_code(word)) },
            }
        }
    }
}

/// The catalogue names settings, endpoints and flags without backticks.
fn mark_if_code(word: &str) -> Markup {
    let rest = word.trim_start_matches('(');
    let name = rest.trim_end_matches([' ', '.', ',', ':', ';', '?', ')']);
    let starts_with =
        |sign: char| name.strip_prefix(sign).is_some_and(|rest| rest.starts_with(char::is_alphabetic));
    let is_camel_case =
        name.len() > 12 && name.starts_with(char::is_lowercase) && name.contains(char::is_uppercase);
    if !(name.contains(['_', '+']) && name.len() > 1 || starts_with('/') || starts_with('-') || is_camel_case)
    {
        return html! { (word) };
    }
    html! { (&word[..word.len() - rest.len()]) code { (name) } (&rest[name.len()..]) }
}

/// An entry's first pattern as Loki prints it, with an ellipsis for each part that varies.
pub(in crate::learn) fn message_text(entry: &CatalogueEntry) -> String {
    let pattern = entry.patterns[0].trim_start_matches('^').trim_end_matches('$');
    let mut parts = pattern.split('{');
    let start = parts.next().unwrap_or_default().to_owned();
    parts.fold(start, |text, part| format!("{text}…{}", part.split_once('}').map_or(part, |(_, rest)| rest)))
}

pub(super) fn rating_badge(rating: Rating) -> Markup {
    let (class, label) = match rating {
        Rating::Harmless => ("rating", "Harmless"),
        Rating::Look => ("rating", "Usually harmless"),
        Rating::Wait => ("rating warn", "Act if it lasts"),
        Rating::Act => ("rating bad", "Act"),
        Rating::Secondary => ("rating warn", "Find the cause"),
    };
    html! { span class=(class) { (label) } }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn settings_and_endpoints_become_code_and_commands_get_their_own_line() {
        assert_eq!(
            inline("On /ring (join_members), set `a`.").0,
            "On <code>/ring</code> (<code>join_members</code>), set <code>a</code>."
        );
        assert!(
            paragraphs("Look: `kubectl get pods`")
                .0
                .contains("<pre><code class=\"language-sh\">kubectl get pods")
        );
    }
}
