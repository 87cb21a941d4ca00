//! Renders the index of errors and log messages: those with a page of their own, and then the whole catalogue.

use maud::{Markup, html};
use ringside_doctor::logs::catalogue::{Catalogue, CatalogueEntry, LIMITS_ENTRY};
use ringside_engine::base::text::join_sentences;
use serde_json::json;

use super::prose::{inline, message_text, paragraphs, pattern_text, rating_badge};
use super::{ErrorPage, address_of};
use crate::learn::page_layout::{PageHead, PageLayout};

pub(in crate::learn) const MESSAGES_FILE: &str = "messages.html";

/// The sections of the catalogue, by the first letter of their IDs.
const SECTIONS: [(char, &str); 8] = [
    ('A', "Joining the cluster"),
    ('B', "Members and failure detection"),
    ('C', "The gossip transport"),
    ('D', "The ring’s store"),
    ('E', "Ingesters’ entries"),
    ('F', "Other rings"),
    ('G', "Requests and readiness"),
    ('H', "The process, Helm and Kubernetes"),
];

pub(in crate::learn) fn render_page(layout: &PageLayout, pages: &[ErrorPage]) -> String {
    let entries = &Catalogue::embedded().entries;
    let main_html = html! {
        main class="wide messages" id="main" tabindex="-1" {
            h1 { "Errors and log messages" }
            p class="lead" {
                "One message rarely tells the whole story. " a href="../#/cluster" { "Paste your log" }
                ", and Ringside reads every line of it. If you saw " code { "failed to fast-join" } ", "
                a href=(address_of("failed-to-fast-join")) { "start with its essay" } "."
            }
            label class="filter" { "Filter this list" input id="message-filter" type="search" autocomplete="off" spellcheck="false"; }
            p id="filter-status" class="note" role="status" {}
            div class="error-groups" {
                @for group in pages.chunk_by(|a, b| a.group == b.group) {
                    section class="filtered-group" {
                        h2 { (group[0].group) }
                        ul {
                            @for page in group {
                                li class="filtered" { a href={ "../errors/" (page.file_name()) } { code { (page.message) } (rating_badge(page.entries[0].verdict)) } }
                            }
                        }
                    }
                }
            }
            section class="filtered-group" {
                h2 { "All messages" }
                @for (letter, title) in SECTIONS {
                    @let entries: Vec<_> = entries.iter().filter(|entry| entry.id.starts_with(letter)).collect();
                    details class="filtered-group" {
                        summary { (title) span class="note" { (entries.len()) } }
                        @for entry in entries { (entry_details(entry)) }
                    }
                }
            }
        }
    };
    let head = PageHead {
        file: MESSAGES_FILE,
        title: "Loki's ring and memberlist messages: what each one means",
        description: "Harmless, wait or act? The log messages of Loki's ring and memberlist, each with the check that settles it.",
        assets: &["lists.css", "messages.js", "copy.js"],
    };
    layout.render_page(&head, &main_html)
}

/// The messages about a query that asks for too much.
const QUERY_LIMIT_ENTRIES: [&str; 2] = ["H86", "H87"];

fn entry_details(entry: &CatalogueEntry) -> Markup {
    let page = Catalogue::embedded().page_of(&entry.id);
    // Its page has the other steps.
    let fix = if page.is_some() { "" } else { &entry.fix };
    let fix = join_sentences([fix].into_iter().chain(entry.avoid.as_deref()));
    html! {
        details class="filtered" {
            summary { code { (message_text(entry)) } (rating_badge(entry.verdict)) }
            // With the anchor inside, browsers open the entry when a link leads to it.
            div id=(entry.id.to_lowercase()) {
                p { strong { (inline(entry.title.trim_end_matches('.'))) ". " } (inline(&entry.why)) }
                (render_response(entry))
                @for (heading, text) in [("Check", &entry.check), ("Fix", &fix)] {
                    @if !text.is_empty() { h3 { (heading) } (paragraphs(text)) }
                }
                @for [title, check, fix] in entry.cases() {
                    h3 { "Special case: " (inline(&title)) }
                    (paragraphs(&check))
                    (paragraphs(&fix))
                }
                @if let Some(page) = page {
                    p { a href=(address_of(page)) { "All steps for this error" } }
                } @else if entry.id == LIMITS_ENTRY {
                    p { a href="why-do-i-get-429.html" { "Why do I get 429?" } }
                } @else if QUERY_LIMIT_ENTRIES.contains(&&*entry.id) {
                    p { a href="why-is-my-query-slow.html" { "Why is my query slow?" } }
                } @else if let Some(scenario) = &entry.scenario {
                    p { a href={ "../#/simulate?scenario=" (scenario) } { "Open in Simulate" } }
                }
            }
        }
    }
}

/// A client shows only a status and a message, so the filter has to find the entry by each of them.
fn render_response(entry: &CatalogueEntry) -> Markup {
    html! {
        @if let Some((_, status)) = entry.level.split_once("HTTP ") {
            p class="note response" {
                "Clients usually get HTTP " (status) "."
                @for (index, pattern) in entry.patterns.iter().skip(1).enumerate() {
                    @if index == 0 { " The message can also be " } @else { ", " }
                    code { (pattern_text(pattern)) }
                }
                @if entry.patterns.len() > 1 { "." }
            }
        }
    }
}

/// The catalogue as JSON, for explaining log lines on other sites. Each item has a pattern, a title, and the
/// fields that a matching line must have. Longer patterns say more, so they come first.
pub(in crate::learn) fn messages_json() -> String {
    let entries = Catalogue::embedded().entries.iter();
    let patterns_of = |entry: &'static CatalogueEntry| {
        entry.patterns.iter().map(move |pattern| (pattern, &entry.title, &entry.needs))
    };
    let mut items: Vec<_> = entries.flat_map(patterns_of).collect();
    items.sort_by_key(|(pattern, ..)| std::cmp::Reverse(pattern.len()));
    json!(items).to_string()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::learn::page_layout::{Section, SiteAddresses};

    #[test]
    fn every_entry_of_the_catalogue_has_its_anchor() {
        let page = render_page(&PageLayout::from_index("", &SiteAddresses::default(), Section::Learn), &[]);
        for entry in &Catalogue::embedded().entries {
            assert!(page.contains(&format!(" id=\"{}\"", entry.id.to_lowercase())), "{}", entry.id);
        }
    }

    #[test]
    fn an_error_that_clients_get_lists_its_status_and_its_other_messages() {
        let catalogue = Catalogue::embedded();
        let html = entry_details(&catalogue.entries[catalogue.index_of("H87").unwrap()]).0;

        assert!(html.contains("HTTP 400 or 422") && html.contains("time range exceeds the limit"), "{html}");
    }

    #[test]
    fn a_message_with_several_causes_has_the_fix_for_each() {
        let catalogue = Catalogue::embedded();
        for (id, fix) in [
            ("H42", "drop a label"),
            ("H42", "Fix that clock"),
            ("H78", "don’t delete it"),
            ("H18", "Correct the credentials"),
        ] {
            let html = entry_details(&catalogue.entries[catalogue.index_of(id).unwrap()]).0;
            assert!(html.contains(fix) && !html.contains("{Process}"), "{html}");
        }
    }
}
