//! Renders "Before you merge", in the layout of The steps. The page opens with an example, whose answer is computed here.

use maud::{Markup, PreEscaped, html};
use ringside_whatif::SITE_PLACEHOLDER;
use serde_json::{Value, json};

use crate::answer_page::share_dialog;
use crate::learn::page_layout::{PageHead, PageLayout};
use crate::pack::SiteError;
use crate::questions::{self, PLAN};

const EXAMPLE_VALUES: &str = include_str!("../../../../content/values.yaml");

pub(crate) fn build_page(layout: &PageLayout) -> Result<String, SiteError> {
    let new_values = EXAMPLE_VALUES.replace("tag: 3.7.2", "tag: 3.7.6");
    let request =
        json!({ "plan": { "old": EXAMPLE_VALUES, "new": new_values }, "address": SITE_PLACEHOLDER });
    let answer: Value =
        serde_json::from_str(&ringside_plan::respond(&request.to_string())).unwrap_or_default();
    let link = answer["link"].as_str().ok_or_else(|| SiteError::Example(answer["error"].to_string()))?;
    let part = |id: &str| PreEscaped(answer["html"][id].as_str().unwrap_or_default());

    let old_summary = html! { span id="old-what" { (part("old-what")) } };
    let start_button = html! { button type="button" id="start-from-now" { "Start from Now" } };
    let main_html = html! {
        main class="whatif" id="main" tabindex="-1" data-site=(SITE_PLACEHOLDER) {
            section class="compare plan" {
                (questions::render_menu(PLAN))
                div class="change-bar" {
                    p id="changed" {
                        strong id="example" { "An example, not your cluster" }
                        span { span id="subject" { "New values" } strong id="new-what" { (part("new-what")) } }
                        small id="cluster" { (part("old-what")) }
                    }
                    button type="button" class="line" id="clear" { "Use your own files" }
                    button type="button" class="line" id="edit" aria-controls="sides" aria-expanded="false" { "Edit" }
                }
                p id="order" hidden {
                    span id="order-words" aria-live="polite" {}
                    button type="button" id="swap" { "Swap" }
                }
                div id="sides" {
                    (file_field("old", "Now", "Paste the manifests or values that your cluster runs with.", EXAMPLE_VALUES, &old_summary))
                    (file_field("new", "After", "Paste the new manifests or values, or a diff.", &new_values, &start_button))
                    p class="note" id="sides-note" {}
                }
                header {
                    h1 id="headline" tabindex="-1" aria-live="polite" { (part("headline")) }
                    p class="lead" id="reason" { (part("reason")) }
                    p class="note" role="status" id="progress" {}
                    p class="error" role="alert" id="refused" {}
                }
                div id="found" { (part("found")) }
                div class="folds" {
                    details id="watch-it" {
                        summary { strong { "Watch it happen" } span { "Each pod during the rollout, and a link to Simulate" } }
                        div id="runs" { (part("runs")) }
                    }
                    details id="its-ring" {
                        summary { strong { "Assumptions" } span { "Values alone give only an estimate. Change the times, or add your ring" } }
                        div class="part" { p class="assumed" id="assumed" { (part("assumed")) } p class="error" role="alert" {} }
                        (file_field("ring", "Ring", "Paste the JSON from /ring of a distributor.", "", &html! {}))
                    }
                    details {
                        summary { strong { "Not checked" } span { "Whether Loki and Kubernetes accept it, and what else the files don’t show" } }
                        div id="unchecked" { (part("unchecked")) }
                    }
                }
                a class="button" id="whole" href="plan.html" { "Open in Ringside" }
            }
            (share_dialog(&json!({ "link": format!("{SITE_PLACEHOLDER}whatif/plan.html#{link}") })))
        }
    };
    let head = PageHead {
        file: "plan.html",
        title: "Before you merge: what will this change do to my Loki cluster?",
        description: "Paste two values files of Loki's Helm chart: does anything fail while the change rolls out, and is the cluster stronger or weaker afterwards?",
        assets: &["compare.css", "upgrade.js"],
    };
    Ok(layout.render_page(&head, &main_html))
}

/// It takes pasted text, and dropped or chosen files.
fn file_field(name: &str, label: &str, hint: &str, text: &str, aside: &Markup) -> Markup {
    html! {
        div class="part file work" {
            div class="head" {
                label for=(name) { (label) }
                (aside)
                label class="button" for={ (name) "-file" } { "Choose files" span class="unseen" { ": " (label) } }
                input type="file" class="unseen" id={ (name) "-file" } multiple[name != "ring"];
            }
            textarea id=(name) name=(name) wrap="off" spellcheck="false" placeholder=(hint) { (text) }
            p class="error" role="alert" {}
        }
    }
}
