//! Groups and orders the "What if" questions, and renders their index page and the sidebar links.

use std::collections::BTreeMap;

use maud::{Markup, html};
use ringside::whatif::QUESTIONS;

use crate::learn::page_layout::{PageHead, PageLayout};
use crate::plan;

/// The heading of each group, and the names of its questions.
const GROUPS: [(&str, &[&str]); 4] = [
    ("Before you merge", &[plan::NAME, "restart"]),
    ("Something is down", &["lose-ingesters", "lose-a-zone", "store"]),
    ("Growing", &["add-ingesters", "size", "hot-stream"]),
    ("Settings", &["replication-factor", "heartbeats", "custom"]),
];

/// The names of all questions, in the order in which they are shown.
pub(crate) fn names() -> impl Iterator<Item = &'static str> {
    GROUPS.iter().flat_map(|(_, names)| names.iter().copied())
}

/// The title of the question called `name`, without the leading "What if".
pub(crate) fn title(name: &str) -> &'static str {
    QUESTIONS.iter().find(|question| question.name == name).map_or(plan::TITLE, |question| question.title)
}

/// Words by which people look for the question called `name`, besides those of its title.
pub(crate) fn search_words(name: &str) -> &'static str {
    match name {
        plan::NAME => "before you merge helm values upgrade plan diff manifests",
        "restart" => "rolling rollout upgrade",
        "add-ingesters" => "scale scaling grow",
        "lose-a-zone" => "availability outage awareness",
        _ => "",
    }
}

/// Renders the sidebar's links to all questions. `current` is the name of the question to highlight.
pub(crate) fn render_sidebar_links(current: &str) -> Markup {
    html! {
        ul {
            @for (group, names) in GROUPS {
                li {
                    span { (group) }
                    ul {
                        @for name in names {
                            @let aria_current = (*name == current).then_some("page");
                            li { a href={ (name) ".html" } aria-current=[aria_current] { (title(name)) } }
                        }
                    }
                }
            }
        }
    }
}

/// Renders `whatif/index.html`, which lists each question with the headline of its default answer.
pub(crate) fn render_index_page(layout: &PageLayout, headlines: &BTreeMap<&str, String>) -> String {
    let main_html = html! {
        main class="questions" id="main" tabindex="-1" {
            h1 { "What if…" }
            @for (group, names) in GROUPS {
                section {
                    h2 { (group) }
                    ul {
                        @for name in names {
                            li {
                                a href={ (name) ".html" } { (title(name)) }
                                p { (headlines.get(name).map_or("", String::as_str)) }
                            }
                        }
                    }
                }
            }
        }
    };
    let head = PageHead {
        file: "index.html",
        title: "What if: what can a Loki cluster lose?",
        description: "What a change to your Helm values breaks while it rolls out, what you can lose, and how the ring grows: answered in numbers.",
        scripts: &[],
    };
    layout.render_page(&head, &main_html)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::learn::page_layout::{Section, SiteAddresses};

    #[test]
    fn every_question_is_in_one_group() {
        let mut grouped: Vec<_> = names().collect();
        let mut all: Vec<_> = QUESTIONS.iter().map(|question| question.name).chain([plan::NAME]).collect();
        grouped.sort_unstable();
        all.sort_unstable();
        assert_eq!(grouped, all);
    }

    #[test]
    fn the_index_has_an_answer_for_each_question() {
        let layout = PageLayout::from_index("", &SiteAddresses::default(), Section::WhatIf);
        let headlines = BTreeMap::from([("size", "In <1 s.".to_owned())]);
        let page = render_index_page(&layout, &headlines);
        assert!(page.contains("<a href=\"size.html\">") && page.contains("<p>In &lt;1 s.</p>"), "{page}");
    }
}
