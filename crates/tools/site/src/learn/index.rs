//! Renders Learn's front page: the path, the pages that fix or set up something, and the references.

use maud::{Markup, html};
use ringside_config::SitePage;

use super::errors::index::MESSAGES_FILE;
use super::gallery::GALLERY_FILE;
use super::glossary::GLOSSARY_FILE;
use super::html::render_inline;
use super::lesson::Lesson;
use super::page_layout::{PageHead, PageLayout, home_picture};
use super::path::PATH;

const FAST_JOIN: &str = "failed-to-fast-join";

/// The other lessons under "Fix or set up", each with what it offers.
const FIXES: [(&str, &str); 7] = [
    ("missing-logs", "Pick what you see, and run its check."),
    ("is-my-ring-healthy", "One check, and five root causes."),
    ("why-do-i-get-429", "Limits, labels and cardinality."),
    ("why-is-my-query-slow", "What it reads, and what it waits for."),
    ("tsdb-or-boltdb-shipper", "Which index, and how to switch."),
    ("who-uses-which-ring", "A checklist, and files to start from."),
    ("runbooks", "Upgrade, drain, scale down or replace a pod."),
];

/// Common questions that aren't about the ring, each with its path in Grafana's documentation.
const OTHER_TOPICS: [(&str, &str); 4] = [
    ("storage", "configure/storage/"),
    ("retention", "operations/storage/retention/"),
    ("caches", "operations/caching/"),
    ("tenants", "operations/multi-tenancy/"),
];

pub(super) fn render_page(layout: &PageLayout, lessons: &[Lesson]) -> String {
    let main_html = html! {
        main class="wide lessons" id="main" tabindex="-1" {
            h1 { "Learn how Loki’s ring works" }
            p class="to-fixes" { a href="#fix" { "Need to fix or set up something?" } }
            (render_path())
            (render_fixes(lessons))
        }
    };
    let head = PageHead {
        file: "index.html",
        title: "How the hash ring of Loki works",
        description: "A tour, three essays with clusters that you can break, a drill, and a tour of your own cluster. Or go straight to the page that fixes your problem.",
        assets: &["lists.css", "learn-page.js"],
    };
    layout.render_page(&head, &main_html)
}

fn render_path() -> Markup {
    let minutes: u32 = PATH.iter().map(|part| part.minutes).sum();
    html! {
        section id="understand" {
            h2 { "Understand" }
            p { "Each part leads to the next. Together, they take about " (minutes) " minutes." }
            p class="path-finished" hidden { "You have finished all six parts." }
            ol class="path" {
                @for (index, part) in PATH.iter().enumerate() {
                    li {
                        a class="card" href=(part.address()) data-lesson=[part.lesson()] data-tour=[part.tour()] data-drill[part.is_drill()] {
                            (part.picture)
                            span { strong { (part.title) } " " (part.summary) }
                            span class="length" {
                                (part.minutes) " min"
                                @if index == 0 { " " span class="button primary" { "Start here" } }
                            }
                        }
                    }
                }
            }
            p class="more-drills" { "For more practice, see " a href="../#/drill" { "all drills" } "." }
        }
    }
}

fn render_fixes(lessons: &[Lesson]) -> Markup {
    let find = |name| lessons.iter().find(|lesson| lesson.name == name);
    html! {
        section id="fix" {
            h2 { "Fix or set up" }
            p { "Go straight to the one you need." }
            a class="card" href={ (FAST_JOIN) ".html" } data-lesson=(FAST_JOIN) {
                (home_picture(&format!("<a href=\"learn/{FAST_JOIN}.html\">")))
                span { strong { "Saw “failed to fast-join”?" } " It’s usually harmless. One check settles it." }
            }
            ul class="fixes" {
                @for (name, summary) in FIXES {
                    @if let Some(lesson) = find(name) {
                        li {
                            a href=(lesson.file_name()) data-lesson=(name) {
                                span { strong { (render_inline(&lesson.heading)) } " " (summary) }
                            }
                        }
                    }
                }
                li {
                    a href={ "../" (SitePage::LeavingSimpleScalable.address()) } {
                        span { strong { (SitePage::LeavingSimpleScalable.title()) } " Loki 4 drops it. Choose what comes next." }
                    }
                }
            }
            p class="elsewhere" {
                "Grafana’s documentation answers questions about "
                @for (index, (topic, path)) in OTHER_TOPICS.into_iter().enumerate() {
                    @if index + 1 == OTHER_TOPICS.len() { " and " } @else if index > 0 { ", " }
                    a href={ "https://grafana.com/docs/loki/latest/" (path) } { (topic) }
                }
                "."
            }

            h3 { "Look it up" }
            ul class="references" {
                li { a href=(MESSAGES_FILE) { "Errors and log messages" } }
                li { a href=(GLOSSARY_FILE) { "Glossary" } }
                li { a href="alerts.html" { "Alerts" } }
                li { a href=(GALLERY_FILE) { "Scenarios" } }
            }
        }
    }
}
