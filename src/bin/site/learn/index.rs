//! Renders the list of lessons, which is served at `learn/`.

use maud::{Markup, PreEscaped, html};

use super::errors::index::MESSAGES_FILE;
use super::gallery::GALLERY_FILE;
use super::glossary::GLOSSARY_FILE;
use super::html::render_inline;
use super::lesson::{Cover, Lesson, Path};
use super::page_layout::{PageHead, PageLayout};

pub(super) fn render_page(layout: &PageLayout, lessons: &[Lesson]) -> String {
    let on_path = |path: Path| lessons.iter().filter(move |lesson| lesson.path == path);
    let course = || on_path(Path::Course).zip(1..);
    let main_html = html! {
        main class="wide lessons" id="main" tabindex="-1" {
            h1 { "Learn how Loki’s ring works" }
            section {
                h2 { "Start with three essays" }
                ul class="cards essays" {
                    @for (lesson, number) in course().filter(|(lesson, _)| lesson.is_essay) { (card(lesson, Some(number))) }
                }
            }
            section {
                h2 { "It’s 03:00, and Loki reports errors" }
                ul class="cards urgent" {
                    @for lesson in on_path(Path::Urgent) { (card(lesson, None)) }
                    li {
                        a href=(MESSAGES_FILE) {
                            (cover(&Cover::Text(["empty ring", "too many unhealthy…", "no acks received"].map(String::from).into())))
                            strong { "Look up an error" }
                            span { "What each message means, what to check and how to fix it." }
                        }
                    }
                }
            }
            section {
                h2 { "The course continues" }
                ul class="cards" {
                    @for (lesson, number) in course().filter(|(lesson, _)| !lesson.is_essay) { (card(lesson, Some(number))) }
                    li {
                        a href="../#/drill" {
                            (cover(&Cover::Text(["03:12 LokiRequestErrors", "All queries fail."].map(String::from).into())))
                            strong { "Drills" }
                            span { "An alert, a few clues and one decision. Could you handle it in the middle of the night?" }
                        }
                    }
                }
            }
            section {
                h2 { "Reference" }
                ul class="link-rows" {
                    li { a href=(GALLERY_FILE) { "Scenarios" span { "by question" } } }
                    li { a href=(MESSAGES_FILE) { "Errors and log messages" span { "with a filter" } } }
                    li { a href=(GLOSSARY_FILE) { "Glossary" span { "and the legend" } } }
                    li { a href="about.html" { "About Ringside" span { "and its accuracy" } } }
                }
            }
        }
    };
    let head = PageHead {
        file: "index.html",
        title: "How the hash ring of Loki works",
        description: "Short lessons with clusters that you can break: the errors at start, who keeps your logs, what you can lose.",
        assets: &["lists.css", "progress.js"],
    };
    layout.render_page(&head, &main_html)
}

fn card(lesson: &Lesson, number: Option<usize>) -> Markup {
    html! {
        li {
            a href=(lesson.file_name()) data-lesson=(lesson.name) {
                (cover(&lesson.cover))
                strong { @if let Some(number) = number { (number) ". " } (render_inline(&lesson.heading)) }
                span { (render_inline(&lesson.description)) }
                span class="note" { (lesson.reading_minutes) " minutes" }
            }
        }
    }
}

fn cover(cover: &Cover) -> Markup {
    html! {
        @match cover {
            Cover::Picture(svg) => span class="cover" aria-hidden="true" { (PreEscaped(svg)) },
            Cover::Text(lines) => span class="cover text" aria-hidden="true" { @for line in lines { span { (line) } } },
        }
    }
}
