//! Renders the texts of the catalogue as HTML: commands stand on their own lines, and settings are code.

use maud::{Markup, html};
use ringside_doctor::logs::catalogue::{CatalogueEntry, Rating};
use ringside_engine::base::markdown::{TextSpan, parse_spans};
use ringside_finding::prose::{split_into_passages, with_example_commands};

pub(super) fn paragraphs(text: &str) -> Markup {
    let text = with_example_commands(text);
    html! {
        @for passage in split_into_passages(&text) {
            @if !passage.words.is_empty() { p { (inline(&passage.words)) } }
            @if let Some(command) = passage.command { pre { code class="language-sh" { (command) } } }
        }
    }
}

pub(in crate::learn) fn inline(text: &str) -> Markup {
    html! {
        @for span in parse_spans(text) {
            @match span {
                TextSpan::Code(code) => code { (code) },
                TextSpan::Words(words) => (mark_code(words)),
            }
        }
    }
}

/// The catalogue names settings, endpoints and flags without backticks. A setting takes its value along.
fn mark_code(text: &str) -> Markup {
    let (mut words, mut parts) = (text.split_inclusive(' '), Vec::new());
    while let Some(word) = words.next() {
        let rest = word.trim_start_matches('(');
        if !is_code(without_punctuation(rest)) {
            parts.push(html! { (word) });
            continue;
        }
        let value = if rest.ends_with(": ") { words.next() } else { None };
        let with_value = format!("{rest}{}", value.unwrap_or_default());
        let code = without_punctuation(&with_value);
        parts.push(html! { (&word[..word.len() - rest.len()]) code { (code) } (&with_value[code.len()..]) });
    }
    html! { @for part in parts { (part) } }
}

fn without_punctuation(word: &str) -> &str {
    word.trim_end_matches([' ', '.', ',', ':', ';', '?', ')'])
}

fn is_code(word: &str) -> bool {
    let starts_with =
        |sign: char| word.strip_prefix(sign).is_some_and(|rest| rest.starts_with(char::is_alphabetic));
    let is_camel_case =
        word.len() > 12 && word.starts_with(char::is_lowercase) && word.contains(char::is_uppercase);
    let is_path = word.split('.').count() > 1
        && word.split('.').all(|part| part.len() > 2 && part.starts_with(char::is_lowercase));
    word.contains(['_', '+']) && word.len() > 1
        || starts_with('/')
        || starts_with('-')
        || is_camel_case
        || is_path
}

/// An entry's first pattern as Loki prints it, with an ellipsis for each part that varies.
pub(in crate::learn) fn message_text(entry: &CatalogueEntry) -> String {
    pattern_text(&entry.patterns[0])
}

pub(super) fn pattern_text(pattern: &str) -> String {
    let pattern = pattern.trim_start_matches('^').trim_end_matches('$');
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
            inline("On /ring (join_members), set `a` and a_b: 1.").0,
            "On <code>/ring</code> (<code>join_members</code>), set <code>a</code> and <code>a_b: 1</code>."
        );
        assert!(
            paragraphs("Look: `kubectl get pods`")
                .0
                .contains("<pre><code class=\"language-sh\">kubectl get pods")
        );
    }
}
