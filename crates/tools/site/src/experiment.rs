//! Renders "Try a change". The page opens with the questions about the example.

use maud::{PreEscaped, html};
use serde_json::json;

use crate::answer_page::ask;
use crate::learn::page_layout::{PageHead, PageLayout};
use crate::questions;

pub(crate) use ringside_whatif::experiment::PAGE;

pub(crate) fn build_page(layout: &PageLayout) -> String {
    let opened = ask(&json!({ "try": { "open": { "block": "", "preset": "", "cluster": "" } } }));
    let part = |id: &str| PreEscaped(opened["html"][id].as_str().unwrap_or_default());
    let main_html = html! {
        main class="whatif try" id="main" tabindex="-1" data-rest=[opened["rest"].as_str()] {
            section {
                div class="crumbs" {
                    (questions::render_tabs(PAGE))
                    p id="whose" { (part("whose")) }
                }
                form id="menus" class="settings" aria-label="The experiment" { (part("menus")) }
                p id="question" {}
                p class="error" role="alert" id="refused" {}
                header {
                    h1 id="headline" tabindex="-1" aria-live="polite" { (part("headline")) }
                    p class="lead" id="detail" { (part("detail")) }
                }
                nav id="start" aria-label="Questions" {
                    div id="recommended" {}
                    div id="presets" { (part("presets")) }
                    p { a id="new-values" href="plan.html" { "I already have the new values" } }
                }
                div id="result" hidden {
                    div id="pictures" {}
                    dl id="cost" aria-live="polite" {}
                    div class="ending" {
                        p class="note" id="method" {}
                        p class="row" {
                            span id="ways-on" {}
                            button type="button" class="primary" id="copy-link" aria-live="polite" { "Copy link" }
                            a id="whole" href="try.html" target="_blank" { "Open in Ringside" }
                        }
                    }
                }
            }
        }
    };
    let head = PageHead {
        file: "try.html",
        title: "Try a change to your Loki",
        description: "Run the same crash, upgrade or network fault on your Loki with and without a change, and see what differs and what it costs.",
        assets: &["try.css", "try.js"],
    };
    layout.render_page(&head, &main_html)
}
