//! Renders "What your cluster survives", once for each example, by asking what the page would ask its workers.

use maud::{Markup, PreEscaped, html};
use ringside_whatif::cluster::examples::Example;
use ringside_whatif::cluster::strip::{STRIP_FACTS, StripFact};
use ringside_whatif::{AllowedValues, SITE_PLACEHOLDER, WhatIfQuery, WhatifError};
use serde_json::{Map, Value, json};

use crate::answer_page::{ask, share_dialog, trial_notice};
use crate::fields::{fact, field};
use crate::files_bar::files_bar;
use crate::learn::page_layout::{PageHead, PageLayout};
use crate::questions;

const TIMES: [&str; 2] = ["flush_time", "wal_replay"];

pub(crate) fn build_page(layout: &PageLayout, example: &Example) -> Result<String, WhatifError> {
    let query = WhatIfQuery::from_link(&format!("{}.html", example.page))?;
    let name = query.question.name;
    let state = ask(&json!({ "state": { "name": name }, "edits": [{ "open": example.settings }] }));
    let (mut parts, share) = compute_table(example);
    parts.extend(state["strip"].as_object().cloned().unwrap_or_default());
    let part = |id: &str| PreEscaped(parts.get(id).and_then(Value::as_str).unwrap_or_default());

    let main_html = html! {
        main class="whatif survives" id="main" tabindex="-1" data-question=(name) data-site=(SITE_PLACEHOLDER)
            data-settings=[state["settings"].as_str()] data-cluster=[state["cluster"].as_str()]
        {
            section {
                (questions::render_menu(""))
                (files_bar(part("examples").0))
                form id="knobs" class="settings facts" {
                    button type="button" class="line" id="fact-cluster" aria-expanded="false" { (part("fact-cluster")) }
                    @for StripFact { label, settings, meaning } in STRIP_FACTS {
                        @let id = format!("fact-{}", settings[0]);
                        @let fields = query.settings().filter(|(parameter, _)| settings.contains(&parameter.name));
                        @let about = format!("about-{}", settings[0]);
                        @let editor = html! {
                            @for (parameter, value) in fields { (field(parameter, value)) }
                            p { (meaning) }
                            p class="further" id=(about) { (part(&about)) }
                        };
                        (fact(label, &id, part(&id).0, &editor))
                    }
                }
                (trial_notice())
                p class="error" role="alert" id="refused" {}
                header {
                    div {
                        h1 id="headline" tabindex="-1" aria-live="polite" { (part("headline")) }
                        p class="lead" id="detail" { (part("detail")) }
                    }
                    div id="emblems" aria-hidden="true" { (part("emblems")) }
                }
                div class="ask" id="ask" aria-live="polite" {}
                div id="tour" { (part("tour")) }
                div id="events" {
                    div class="heads" {
                        h2 id="table-title" { (questions::EXAMPLE_TITLE) }
                        @for title in ["Pushes", "Queries", "Log lines"] { span aria-hidden="true" { (title) } }
                    }
                    @for id in (0..).map(|row| format!("event-{row}")).take_while(|id| parts.contains_key(id)) { div id=(id) { (part(&id)) } }
                }
                div class="assumed" {
                    @let [flush, replay] = TIMES.map(|name| time_field(&query, name));
                    span id="assumptions" {
                        "Assumes " (flush) " s to flush, " (replay) " s to replay the WAL, and clients that retry like Alloy or Promtail. "
                        a href="../learn/runbooks.html#which-clients-retry" { "Other clients give up sooner." } " "
                        span id="limits" { (part("limits")) }
                    }
                    " " span role="status" id="carried" {}
                }
                section id="remedy" { (part("remedy")) }
                div id="guides" { (part("guides")) }
                section id="findings" {}
                a class="button" id="whole" href="index.html" { "Open in Ringside" }
            }
            (share_dialog(&share))
        }
    };
    let head = PageHead {
        file: &format!("{}.html", example.page),
        title: &format!("What your Loki cluster survives: {}", example.title.to_lowercase()),
        description: "What an upgrade, a crash or a lost disk does to your Loki and its logs, and what to change first: from your Helm values.",
        assets: &["compare.css", "survives.css", "files.css", "survives.js"],
    };
    Ok(layout.render_page(&head, &main_html))
}

/// The content of each element, by its ID, and the texts to share.
fn compute_table(example: &Example) -> (Map<String, Value>, Value) {
    let settings: Value = example.settings.split('&').filter_map(|pair| pair.split_once('=')).collect();
    let mut parts = Map::new();
    let mut request = json!({ "name": "survives", "settings": settings, "whose": "example" });
    let mut share = loop {
        let mut step = ask(&request);
        parts.extend(step["html"].as_object().cloned().unwrap_or_default());
        if step["rows"].is_null() {
            break step["share"].take();
        }
        request["rows"] = step["rows"].take();
    };
    // The Embed page offers these.
    for form in ["frame", "element", "picture"] {
        share[form] = Value::Null;
    }

    request["tour"] = true.into();
    parts.extend(ask(&request)["html"].as_object().cloned().unwrap_or_default());
    (parts, share)
}

fn time_field(query: &WhatIfQuery, name: &str) -> Markup {
    html! {
        @for (parameter, value) in query.settings().filter(|(parameter, _)| parameter.name == name) {
            @if let AllowedValues::Number(min, max) = parameter.choice {
                input type="number" form="knobs" name=(name) aria-label=(parameter.label) value=(value) min=(min) max=(max) required;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use ringside_whatif::cluster::examples::EXAMPLES;

    use super::*;
    use crate::learn::page_layout::{Section, SiteAddresses};

    #[test]
    fn an_example_has_its_whole_answer_and_leads_to_no_question_that_is_not_about_it() {
        let layout = PageLayout::from_index("", &SiteAddresses::default(), Section::WhatIf);
        let page = build_page(&layout, &EXAMPLES[0]).unwrap();

        for text in
            ["but not a lost disk", "All lost", "has no object store", "Keep the chunks in an object store"]
        {
            assert!(page.contains(text), "{text}");
        }
        assert!(!page.contains("waiting"));
        assert!(page.contains("Tour this example"));
        let linked = questions::names().filter(|name| page.contains(&format!("href=\"{name}.html")));
        assert_eq!(linked.collect::<Vec<_>>(), ["compare"]);
    }
}
