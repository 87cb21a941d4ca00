//! Generates the "What if" pages. Each page opens with an answer that is computed at build time. When the
//! user changes a setting, the WASM module computes a new one.

use std::path::Path;
use std::thread;

use maud::{Markup, PreEscaped, html};
use ringside_whatif::cluster::examples::EXAMPLES;
use ringside_whatif::supplement::{AnswerTable, Supplement};
use ringside_whatif::{
    Parameter, QUESTIONS, Question, SITE_PLACEHOLDER, WhatIfAnswer, WhatIfQuery, WhatifError,
};
use serde_json::json;

use crate::answer_page::{ask, share_dialog, trial_notice};
use crate::fields::{CLUSTER_SETTINGS, fact, field, more_button};
use crate::learn::page_layout::{PageHead, PageLayout, Section, SiteAddresses};
use crate::pack::{self, SiteError};
use crate::{compare, experiment, plan, questions, survives};

/// Each chart is rendered at two widths, in CSS pixels. The style sheet shows the one that fits the viewport.
const WIDE_CHART_WIDTH: f64 = 920.0;
const NARROW_CHART_WIDTH: f64 = 350.0;

const DOWNLOAD_FORMATS: [&str; 3] = ["CSV", "JSON", "SVG"];

/// Writes `whatif/` into `dist`, the folder of the built web UI.
pub(crate) fn write(dist: &Path, addresses: &SiteAddresses) -> Result<(), SiteError> {
    let index_html = pack::read(&dist.join("index.html"))?;
    let layout = PageLayout::from_index(&index_html, addresses, Section::WhatIf);
    let save =
        |name: &str, page: String| pack::write(&dist.join("whatif").join(format!("{name}.html")), page);
    // One thread per question, because some questions simulate hundreds of clusters.
    thread::scope(|scope| {
        let (layout, save) = (&layout, &save);
        let handles: Vec<_> = QUESTIONS
            .into_iter()
            .filter(|question| question.is_charted())
            .map(|question| scope.spawn(move || save(question.name, render_page(question, layout)?)))
            .collect();
        save(questions::PLAN, plan::build_page(layout)?)?;
        save(experiment::PAGE, experiment::build_page(layout))?;
        save(compare::NAME, compare::build_page(layout)?)?;
        for (index, example) in EXAMPLES.iter().enumerate() {
            let page = survives::build_page(layout, example)?;
            if index == 0 {
                save("index", page.clone())?;
            }
            save(example.page, page)?;
        }
        handles
            .into_iter()
            .try_for_each(|handle| handle.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
    })
}

fn render_page(question: &'static Question, layout: &PageLayout) -> Result<String, WhatifError> {
    let query = WhatIfQuery::new(question.name)?;
    let answer = query.answer()?;
    let (file, title) = (format!("{}.html", question.name), format!("What if {}", question.title));
    let main_html = html! {
        main class="whatif" id="main" tabindex="-1" data-question=(question.name) data-site=(SITE_PLACEHOLDER) {
            (answer_section(&query, &answer, &file))
            (share_dialog(&json!(answer.share_snippets(&query))))
        }
    };
    let head = PageHead { file: &file, title: &title, description: &answer.headline, assets: &["whatif.js"] };
    Ok(layout.render_page(&head, &main_html))
}

fn answer_section(query: &WhatIfQuery, answer: &WhatIfAnswer, file: &str) -> Markup {
    let rows = answer.table_rows();
    let watch_url = answer.link_from_start().map(|link| format!("../#/simulate?{link}"));
    let supplement = Supplement::of(query);
    html! {
        section {
            (questions::render_menu(query.question.name))
            (settings_form(query))
            (trial_notice())
            p class="note" role="status" id="carried" {}
            p class="error" role="alert" id="refused" {}
            div class="ask" id="ask" aria-live="polite" {}
            header {
                h1 id="headline" aria-live="polite" { (answer.headline) }
                p class="lead" id="detail" { (answer.detail) }
                p class="row" {
                    a class="button primary" id="watch" href=[&watch_url] hidden[watch_url.is_none()] { "Open in Simulate" }
                    a class="button" id="whole" href=(file) { "Open in Ringside" }
                }
            }
            p class="row progress" {
                // The button is first, so that the changing text can't move it away from the pointer.
                button type="button" class="line" id="stop" hidden { "Stop" }
                span class="note" role="status" id="progress" {}
            }
            div id="picture" { (supplement.picture) }
            div class="alternatives" tabindex="0" role="region" aria-label="Other values" { table id="alternatives" { (AnswerTable::alternatives(answer)) } }
            div id="notes" class="notes" { (supplement.notes_html()) }
            div id="chart" tabindex="0" role="group" aria-describedby="group"
                aria-label="Chart: arrow keys go from group to group"
            {
                (PreEscaped(answer.to_svg(WIDE_CHART_WIDTH)))
                (PreEscaped(answer.to_svg(NARROW_CHART_WIDTH)))
            }
            p class="note" id="group" aria-live="polite" {
                @if let Some(row) = rows.get(answer.marked) { (row.tooltip) }
            }
            p class="note" id="method" { (answer.method) }
            @if let Some(preset) = questions::find_preset(query.question.name) {
                p class="note" { (questions::TRY_TITLE) ": " a href={ "try.html?preset=" (preset.name) } { (preset.question) } }
            }
            details id="numbers" {
                summary { "Numbers and files" }
                p class="row" id="files" {
                    @for format in DOWNLOAD_FORMATS { button type="button" value=(format.to_lowercase()) { (format) } }
                }
                div class="scroller" tabindex="0" role="region" aria-label="Numbers" { table id="table" { (AnswerTable::to_html(answer)) } }
            }
        }
    }
}

fn has_cluster(query: &WhatIfQuery) -> bool {
    query.settings().any(|(parameter, _)| parameter.name == "ingesters")
}

/// Whether it describes the reader's cluster, and isn't what the question asks about.
fn is_of_cluster(parameter: &Parameter, query: &WhatIfQuery) -> bool {
    match parameter.name {
        "replication_factor" => query.question.name != "replication-factor",
        "heartbeat_timeout" => query.question.name != "heartbeats",
        "mode" | "storage" | "unready_pods" => true,
        name => CLUSTER_SETTINGS.contains(&name),
    }
}

fn settings_form(query: &WhatIfQuery) -> Markup {
    let mut settings: Vec<_> = query.settings().collect();
    settings.sort_by_key(|(parameter, _)| {
        CLUSTER_SETTINGS.iter().position(|name| *name == parameter.name).unwrap_or(usize::MAX)
    });
    let cluster: Vec<_> = settings.extract_if(.., |(parameter, _)| is_of_cluster(parameter, query)).collect();
    let (rare, usual): (Vec<_>, Vec<_>) = settings.into_iter().partition(|(parameter, _)| is_rare(parameter));
    let state = ask(&json!({ "state": { "name": query.question.name }, "edits": [] }));
    let editor = html! {
        @for (parameter, value) in cluster { (field(parameter, value)) }
        p { "Or " a href="index.html" { "paste your Helm values" } ". The cluster follows you to every question." }
    };
    html! {
        form id="knobs" class="settings" {
            div {
                @if has_cluster(query) { (fact("Cluster", "fact-cluster", state["strip"]["fact-cluster"].as_str().unwrap_or_default(), &editor)) }
                @for (parameter, value) in usual { (field(parameter, value)) }
                @if !rare.is_empty() {
                    (more_button())
                    div class="rare" { @for (parameter, value) in rare { (field(parameter, value)) } }
                }
            }
        }
    }
}

fn is_rare(parameter: &Parameter) -> bool {
    match parameter.name {
        "tokens" | "split" | "shards" | "pace" | "unregister_on_shutdown" | "zone_percent" => true,
        "per_day" => false,
        _ => parameter.default.is_empty(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_contains_its_answer() {
        let layout = PageLayout::from_index("", &SiteAddresses::default(), Section::WhatIf);
        let page = render_page(QUESTIONS[2], &layout).unwrap();
        assert!(page.contains("1 stream in 15"), "{page}");
        assert!(page.contains("<svg") && page.contains("aria-current=\"page\">Lose ingesters"), "{page}");
    }
}
