//! Renders "The steps", which lead from one cluster to another. Without a change, its script forwards to "Try a change".

use maud::{Markup, PreEscaped, html};
use ringside_whatif::cluster::examples::EXAMPLES;
use ringside_whatif::cluster::strip::{STRIP_FACTS, StripFact};
use ringside_whatif::{AllowedValues, SITE_PLACEHOLDER, WhatIfQuery, WhatifError};
use serde_json::{Map, Value, json};

use crate::answer_page::{ask, share_dialog, trial_notice};
use crate::fields::{fact, field};
use crate::files_bar::files_bar;
use crate::learn::page_layout::{PageHead, PageLayout};
use crate::questions;

pub(crate) const NAME: &str = "compare";

/// The content of elements, by ID.
#[derive(Default)]
struct Parts(Map<String, Value>);

impl Parts {
    fn add(&mut self, html: &Value) {
        self.0.extend(html.as_object().cloned().unwrap_or_default());
    }

    fn get(&self, id: &str) -> PreEscaped<&str> {
        PreEscaped(self.0.get(id).and_then(Value::as_str).unwrap_or_default())
    }
}

pub(crate) fn build_page(layout: &PageLayout) -> Result<String, WhatifError> {
    let example = EXAMPLES[0].settings;
    let state = ask(&json!({ "state": { "name": NAME }, "edits": [{ "open": example }] }));
    let settings = state["settings"].as_str().unwrap_or_default();
    let query = WhatIfQuery::from_link(&format!("{NAME}.html?{settings}"))?;

    // The search finds the notes on size in this answer.
    let mut answer = ask(&json!({ "name": NAME, "settings": { "after_ingesters": 4 }, "first": true }));
    answer["share"]["picture"] = Value::Null;
    let mut parts = Parts::default();
    parts.add(&answer["html"]);
    parts.add(&state["strip"]);

    let main_html = html! {
        main class="whatif" id="main" tabindex="-1" data-site=(SITE_PLACEHOLDER) data-settings=(settings) data-cluster=[state["cluster"].as_str()] {
            section class="compare" id="change" {
                (questions::render_menu(NAME))
                (files_bar(parts.get("examples").0))
                div class="change-bar" {
                    p id="changed" {}
                    button type="button" class="line" id="edit" aria-controls="knobs" aria-expanded="false" { "Edit" }
                }
                (facts_of_after(&query, &parts))
                (trial_notice())
                p class="error" role="alert" id="refused" {}
                div class="ask" id="ask" aria-live="polite" {}
                header {
                    div {
                        h1 id="headline" tabindex="-1" aria-live="polite" { (parts.get("headline")) }
                        p class="lead" id="detail" { (parts.get("detail")) }
                    }
                }
                div id="answer" { (answer_frame(&query, &parts)) }
                p class="note" role="status" id="carried" {}
                a class="button" id="whole" href="compare.html" { "Open in Ringside" }
            }
            (share_dialog(&answer["share"]))
        }
    };
    let head = PageHead {
        file: "compare.html",
        title: "What if I go from this Loki cluster to that one?",
        description: "Change the size, zones, storage or replication factor of your Loki: what you gain, what it costs, and the safe steps.",
        assets: &["survives.css", "compare.css", "files.css", "compare.js"],
    };
    Ok(layout.render_page(&head, &main_html))
}

fn fold(title: &str, content: &str) -> Markup {
    html! { summary { strong { (title) } span { (content) } } }
}

fn facts_of_after(query: &WhatIfQuery, parts: &Parts) -> Markup {
    let fields_of = |settings: &[&str]| {
        let is_of_fact =
            |name: &str| name.strip_prefix("after_").is_some_and(|name| settings.contains(&name));
        query.settings().filter(|(parameter, _)| is_of_fact(parameter.name)).collect::<Vec<_>>()
    };
    html! {
        form id="knobs" class="settings facts" aria-label="After the change" {
            @for StripFact { label, settings, meaning } in STRIP_FACTS {
                @let fields = fields_of(settings);
                @if !fields.is_empty() {
                    @let id = format!("fact-{}", settings[0]);
                    @let editor = html! { @for (parameter, value) in fields { (field(parameter, value)) } p { (meaning) } };
                    (fact(label, &id, parts.get(&id).0, &editor))
                }
            }
            p class="elsewhere" {
                a href="#times" { "Heartbeat timeout" }
                a href="#load" { "Load and size" }
                span id="edit-now" { (parts.get("edit-now")) }
            }
        }
    }
}

fn answer_frame(query: &WhatIfQuery, parts: &Parts) -> Markup {
    let number = |name| number_field(query, name);
    html! {
        div id="trade" {}
        div id="steps" {
            h2 { "The steps" }
            div class="choices" id="platform" role="radiogroup" aria-label="Installed with" hidden {
                @for (value, label) in [("helm", "Helm"), ("compose", "Docker Compose")] {
                    label { input type="radio" form="knobs" name="platform" value=(value) checked[value == "helm"]; span { (label) } }
                }
            }
            button type="button" class="primary" id="copy" aria-live="polite" { "Copy as a checklist" }
        }
        section id="route" {}
        div class="folds" {
            details id="watch-it" {
                (fold("Watch it happen", "The simulated pushes, queries and log lines of these steps"))
                div id="runs" {}
                a class="button" id="watch" { "Open in Simulate" }
            }
            details id="load" open {
                (fold("Load and size", "What each ingester gets, and how many you can lose"))
                div class="sides" {
                    div id="rings" {}
                    table {
                        thead { tr { td {} @for title in ["Now", "After", "Change"] { th scope="col" { (title) } } } }
                        tbody id="rows" {}
                    }
                }
                p class="assumed" id="assumed" {
                    "Assumes " (number("megabytes")) " MB/s of logs (or "
                    input type="text" form="knobs" name="per_day" aria-label="GB or TB a day" placeholder="… GB or TB" size="11";
                    " a day) in " (number("streams")) " streams, a stream limit of " (number("stream_limit")) ", pushes of "
                    (number("streams_per_push")) " " span id="streams" { "stream" } ", and each ingester down " (number("down_minutes"))
                    " min a month."
                    span id="unread" { " Check Volumes and the flush: in Distributed mode, the Helm chart’s ingesters have no volumes by default." }
                }
                div id="size" class="notes" { (parts.get("size")) }
            }
            details id="times" {
                (fold("Assumptions", "The heartbeat timeout, other times, and what holds for all steps"))
                p class="assumed" {
                    "The heartbeat timeout is " (number("heartbeat_timeout")) " s now, and " (number("after_heartbeat_timeout"))
                    " s afterwards. A rollout operator restarts " (number("zone_percent")) " % of a zone at once. Ingesters that aren’t ACTIVE: "
                    (number("not_active")) "."
                }
                div id="conditions" {}
            }
        }
    }
}

fn number_field(query: &WhatIfQuery, name: &str) -> Markup {
    html! {
        @for (parameter, value) in query.settings().filter(|(parameter, _)| parameter.name == name) {
            @if let AllowedValues::Number(min, max) = parameter.choice {
                input type="number" form="knobs" name=(name) value=(value) min=(min) max=(max) required
                    aria-label={ (parameter.label) @if name.starts_with("after_") { ", afterwards" } };
            }
        }
    }
}
