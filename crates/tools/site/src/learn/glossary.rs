//! The glossary, and the legend of the figures.

use maud::{Markup, html};

use super::html::{anchor_id, render_plain};
use super::page_layout::{PageHead, PageLayout};
use super::source::{LessonSource, texts};

pub(super) const GLOSSARY_FILE: &str = "words.html";

/// The text before the first term of `content/words.md` is the table of states.
pub(super) fn render_page(layout: &PageLayout, source: &LessonSource) -> String {
    let render = |parts| render_plain(&texts(parts).collect::<String>());
    let mut terms: Vec<_> = source.steps.iter().map(|step| (&step.heading, render(&step.parts))).collect();
    terms.sort_by_key(|(term, _)| anchor_id(term));
    let main_html = html! {
        main class="wide glossary" id="main" tabindex="-1" {
            h1 { "Glossary" }
            dl {
                @for (term, definition) in terms { div id=(anchor_id(term)) { dt { (term) } dd { (definition) } } }
            }
            section id="states" { h2 { "An ingester’s states" } (render(&source.intro)) }
            section id="the-picture" { h2 { "How to read a figure" } (legend()) }
        }
    };
    let head = PageHead {
        file: GLOSSARY_FILE,
        title: "Glossary of Loki's hash ring",
        description: "Ring, token, heartbeat, gossip, ACTIVE, UNHEALTHY and the other words around Loki's hash ring, in a sentence or two each.",
        assets: &["lists.css"],
    };
    layout.render_page(&head, &main_html)
}

/// A button that opens the legend without leaving the page.
pub(super) fn legend_popover() -> Markup {
    html! {
        button type="button" class="legend-button" popovertarget="legend" { "How to read the figure" }
        div popover id="legend" { (legend()) }
    }
}

fn legend() -> Markup {
    let circle = |x: u8, radius: f32, fill: &str, stroke: &str| {
        html! { circle cx=(x) cy="16" r=(radius) fill={ "var(--" (fill) ")" } stroke={ "var(--" (stroke) ")" } {} }
    };
    let line = |path: &str, stroke: &str, width: u8| html! { path d=(path) stroke={ "var(--" (stroke) ")" } stroke-width=(width) {} };
    let number = |text: &str, fill: &str| {
        html! { text x="20" y="20.5" font-size="12" font-weight="600" text-anchor="middle" fill={ "var(--" (fill) ")" } { (text) } }
    };
    let rows = [
        (
            html! { (line("M2 16h18", "owner-3", 10)) (line("M22 21l5-10m1 10l5-10m1 10l5-10", "owner-4", 2)) },
            "The band is the ring. Each range ends at a token and has its owner’s colour. It is hatched if the owner is gone.",
        ),
        (
            html! { (circle(20, 9.0, "owner-3", "owner-3")) (line("M20 2a14 14 0 1 1-12 7", "owner-3", 2)) },
            "A running ingester. Its dial counts down to the next heartbeat.",
        ),
        (
            html! { (circle(20, 10.0, "ground", "owner-3")) circle cx="20" cy="16" r="14" stroke="var(--bad)" {} (line("M16 12l8 8m0-8l-8 8", "bad", 2)) },
            "A cross means that the ingester is dead. A red outline means that the ring shows it as UNHEALTHY.",
        ),
        (
            html! { (circle(20, 10.0, "ground", "owner-3")) (number("?", "ink-soft")) },
            "This ingester isn’t responding, and the others can’t tell why.",
        ),
        (
            html! { (line("M6 16h18", "ink", 2)) (circle(28, 6.0, "ground", "ink")) },
            "A log stream, positioned by its hash. You can drag it.",
        ),
        (
            html! { rect x="2" y="6" width="36" height="20" rx="10" fill="var(--ink)" {} (number("1st", "ground")) },
            "A copy of that stream. Red means that the ingester can’t accept it.",
        ),
        (
            html! { (line("M6 16h22", "mute", 2)) (circle(28, 3.0, "traffic", "traffic")) },
            "A gossip message.",
        ),
    ];
    html! {
        ul class="legend" {
            @for (symbol, text) in rows {
                li { svg viewBox="0 0 40 32" width="40" height="32" fill="none" stroke-width="2" aria-hidden="true" { (symbol) } (text) }
            }
        }
    }
}
