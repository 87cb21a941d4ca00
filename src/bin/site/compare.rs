//! Renders "From this cluster to that one". The page opens with an example, whose answer is computed here.

use maud::{Markup, PreEscaped, html};
use ringside::whatif::{AnswerSnippets, SITE_PLACEHOLDER, respond};
use serde_json::Value;

use crate::learn::page_layout::{PageHead, PageLayout};
use crate::questions::Preview;

pub(crate) const NAME: &str = "compare";
const EXAMPLE: &str = r#"{"name": "compare", "settings": {"after_ingesters": 4}}"#;

pub(crate) fn build_page(
    layout: &PageLayout,
    share_dialog: fn(&AnswerSnippets) -> Markup,
) -> (String, Preview) {
    let answer: Value = serde_json::from_str(&respond(EXAMPLE)).unwrap_or_default();
    let text = |pointer: &str| answer.pointer(pointer).and_then(Value::as_str).unwrap_or_default().to_owned();
    let part = |id: &str| PreEscaped(text(&format!("/html/{id}")));
    let [link, frame, element] = ["link", "frame", "element"].map(|form| text(&format!("/share/{form}")));
    let assumed = |name: &str, label: &str, value: u32, max: u32| {
        html! {
            input type="number" form="clusters" name=(name) aria-label=(label) value=(value) min="1" max=(max) required;
        }
    };
    let main_html = html! {
        main class="compare" id="main" tabindex="-1" data-site=(SITE_PLACEHOLDER) data-markdown=(text("/markdown")) {
            nav aria-label="Questions" {
                a href="index.html" { "What if" } strong { "From this cluster to that one" }
                button type="button" class="line" id="open-share" { "Share…" }
            }
            form id="clusters" {
                (cluster_fields("Now", "", 6, &html! { button type="button" class="line" id="open-source" { "Paste Helm values or a ring" } }))
                (cluster_fields("After", "after_", 4, &html! { button type="button" class="line" id="undo" { "Undo 1 change" } }))
                button type="button" class="line" id="more" aria-expanded="false" { "More" }
            }
            p class="note" role="status" id="carried" {}
            p class="error" role="alert" id="refused" {}
            header {
                h1 id="headline" aria-live="polite" { (part("headline")) }
                p class="lead" id="detail" { (part("detail")) }
                p class="row" {
                    button type="button" id="copy" aria-live="polite" { "Copy as Markdown" }
                    a class="button primary" id="watch" href={ "../#/simulate?" (text("/link")) } { "Watch it happen" }
                    a class="button" id="whole" href="compare.html" { "Open in Ringside" }
                }
            }
            div id="rings" { (part("rings")) }
            div class="numbers" {
                table {
                    thead { tr { td {} @for title in ["Now", "After", "Change"] { th scope="col" { (title) } } } }
                    tbody id="rows" { (part("rows")) }
                }
                p class="assumed" {
                    "Assumes " (assumed("megabytes", "MB/s of logs", 10, 100_000)) " MB/s of logs, pushes of "
                    (assumed("streams_per_push", "Streams in a push", 1, 10_000)) " " span id="streams" { "stream" } ", and each ingester down "
                    (assumed("down_minutes", "Minutes a month that each ingester is down", 60, 1_440)) " min a month."
                    span id="unread" { " Check Volumes and the flush: in Distributed mode, the Helm chart’s ingesters have no volumes by default." }
                }
            }
            section id="route" { (part("route")) }
            p class="note" id="others" { a href="index.html" { "All questions" } }
            (source_dialog())
            (share_dialog(&AnswerSnippets { link, frame, element, picture: String::new() }))
        }
    };
    let head = PageHead {
        file: "compare.html",
        title: "What if I go from this Loki cluster to that one?",
        description: "Compare two Loki clusters by size, zones and replication factor: what you can lose, the load, and the safe steps.",
        assets: &["compare.js"],
    };
    (layout.render_page(&head, &main_html), Preview { headline: text("/headline"), picture: part("rings") })
}

/// `prefix` starts the names of this cluster's settings.
fn cluster_fields(title: &str, prefix: &str, ingesters: u32, aside: &Markup) -> Markup {
    let choices = |name: &str, label: &str, options: &[(&str, &str)], chosen: &str| {
        html! {
            div role="radiogroup" aria-label={ (title) ": " (label) } class=(name) {
                span { (label) }
                div class="choices" {
                    @for (value, text) in options {
                        label { input type="radio" name={ (prefix) (name) } value=(value) checked[*value == chosen]; span { (text) } }
                    }
                }
            }
        }
    };
    let modes = [
        ("distributed", "Distributed"),
        ("simple-scalable", "Simple scalable"),
        ("single-binary", "Single binaries"),
    ];
    let strategies = [
        ("one-in-each-zone", "All at once"),
        ("zone-after-zone", "Zone after zone"),
        ("one-at-a-time", "Pod after pod"),
    ];
    html! {
        div role="group" aria-label=(title) {
            strong { (title) }
            div {
                span { "Ingesters" }
                div class="choices" {
                    button type="button" value="-1" aria-label={ (title) ": one ingester fewer" } { "−" }
                    input type="number" name={ (prefix) "ingesters" } value=(ingesters) min="1" max="100" required aria-label={ (title) ": Ingesters" } class=[(!prefix.is_empty()).then_some("changed")];
                    button type="button" value="1" aria-label={ (title) ": one ingester more" } { "+" }
                }
            }
            (choices("zones", "Zones", &[("0", "None"), ("2", "2"), ("3", "3")], "0"))
            (choices("replication_factor", "Replication factor", &["1", "2", "3", "4", "5"].map(|factor| (factor, factor)), "3"))
            (choices("volumes", "Volumes", &[("off", "Off"), ("on", "On")], "on"))
            (choices("flush_on_shutdown", "Flush on shutdown", &[("off", "Off"), ("on", "On")], "off"))
            (aside)
            div class="rare" {
                (choices("heartbeat_timeout", "Heartbeat timeout", &[("10", "10 s"), ("30", "30 s"), ("60", "60 s"), ("120", "2 min"), ("300", "5 min")], "60"))
                (choices("how", "Zones restart", &strategies, strategies[0].0))
                @if prefix.is_empty() { (choices("mode", "Mode", &modes, modes[0].0)) }
            }
        }
    }
}

fn source_dialog() -> Markup {
    html! {
        dialog id="source" aria-labelledby="source-title" closedby="any" {
            div class="row spread" { h2 id="source-title" { "Start from what you have" } button type="button" value="close" { "Close" } }
            textarea rows="10" wrap="off" spellcheck="false" autofocus aria-label="Helm values, a configuration or a ring"
                placeholder="Any excerpt of Helm values, Loki’s configuration, or the page /ring" {}
            p class="error" role="alert" {}
            p class="row" {
                button type="button" class="primary" value="now" { "Use as Now" }
                button type="button" value="after" { "Use as After" }
            }
            p class="note" { "It stays in this browser. To start from a running cluster, connect to it in " a href="../#/cluster" { "My cluster" } "." }
        }
    }
}
