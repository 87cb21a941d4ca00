//! Generates the "What if" pages. Each page opens with an answer that is computed at build time. When the
//! user changes a setting, the WASM module computes a new one.

use std::collections::BTreeMap;
use std::path::Path;
use std::thread;

use maud::{Markup, PreEscaped, html};
use ringside::internal::{AnswerTable, Supplement, comparison_query};
use ringside::whatif::{
    AnswerSnippets, Parameter, QUESTIONS, Question, SITE_PLACEHOLDER, WhatIfAnswer, WhatIfQuery, WhatifError,
};

use crate::fields::{CLUSTER_SETTINGS, field, more_button};
use crate::learn::page_layout::{PageHead, PageLayout, Section, SiteAddresses};
use crate::pack::{self, SiteError};
use crate::questions::Preview;
use crate::{compare, plan, questions};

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
    let previews = thread::scope(|scope| {
        let (layout, save) = (&layout, &save);
        let handles = QUESTIONS.map(|question| {
            scope.spawn(move || {
                let (page, answer) = render_page(question, layout)?;
                save(question.name, page)?;
                Ok((question.name, Preview::of(&answer)))
            })
        });
        let (page, headline) = plan::build_page(layout)?;
        save(questions::PLAN, page)?;
        let (page, comparison) = compare::build_page(layout, share_dialog);
        save(compare::NAME, page)?;
        let join = |handle: thread::ScopedJoinHandle<'_, _>| {
            handle.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
        };
        let results = handles
            .into_iter()
            .map(join)
            .chain([Ok((questions::PLAN, Preview::of_diff(headline))), Ok((compare::NAME, comparison))]);
        results.collect::<Result<BTreeMap<_, _>, SiteError>>()
    })?;
    save("index", questions::render_index_page(&layout, &previews))
}

/// Returns the HTML of a question's page, and its answer.
fn render_page(
    question: &'static Question,
    layout: &PageLayout,
) -> Result<(String, WhatIfAnswer), WhatifError> {
    let query = WhatIfQuery::new(question.name)?;
    let answer = query.answer()?;
    let (file, title) = (format!("{}.html", question.name), format!("What if {}", question.title));
    let main_html = html! {
        main class="whatif" id="main" tabindex="-1" data-question=(question.name) data-site=(SITE_PLACEHOLDER) {
            (questions::render_list(question.name))
            (answer_section(&query, &answer, &file))
            (share_dialog(&answer.share_snippets(&query)))
        }
    };
    let head = PageHead { file: &file, title: &title, description: &answer.headline, assets: &["whatif.js"] };
    Ok((layout.render_page(&head, &main_html), answer))
}

fn answer_section(query: &WhatIfQuery, answer: &WhatIfAnswer, file: &str) -> Markup {
    let rows = answer.table_rows();
    let watch_url = answer.link_from_start().map(|link| format!("../#/simulate?{link}"));
    let supplement = Supplement::of(query);
    html! {
        section {
            (questions::render_crumbs(query.question.name))
            (settings_form(query))
            p class="note" role="status" id="carried" {}
            p class="error" role="alert" id="refused" {}
            div class="ask" id="ask" aria-live="polite" {}
            header {
                h1 id="headline" aria-live="polite" { (answer.headline) }
                p class="lead" id="detail" { (answer.detail) }
                p class="row" {
                    @if query.settings().any(|(parameter, _)| matches!(parameter.name, "ingesters" | "heartbeat_timeout")) {
                        a class="button" id="compare" href={ "compare.html?" (comparison_query(query)) } { "Compare" }
                    }
                    a class="button primary" id="watch" href=[&watch_url] hidden[watch_url.is_none()] { "Watch it happen" }
                    a class="button" id="whole" href=(file) { "Open in Ringside" }
                }
            }
            p class="row progress" {
                // The button is first, so that the changing text can't move it away from the pointer.
                button type="button" class="line" id="stop" hidden { "Stop" }
                span class="note" role="status" id="progress" {}
            }
            div id="picture" { (supplement.picture) }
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

fn share_dialog(snippets: &AnswerSnippets) -> Markup {
    let formats = [
        ("share-link", "Link", &snippets.link),
        ("share-frame", "In an iframe, for handbooks and wikis", &snippets.frame),
        ("share-element", "As an element, for your own HTML", &snippets.element),
        (
            "share-picture",
            "As a picture with a link, in Markdown; save the SVG beside your text",
            &snippets.picture,
        ),
    ];
    html! {
        dialog id="share" aria-labelledby="share-title" closedby="any" {
            div class="row spread" {
                h2 id="share-title" { "Share this answer" }
                button type="button" value="close" { "Close" }
            }
            @for (id, label, snippet) in formats.into_iter().filter(|(.., snippet)| !snippet.is_empty()) {
                div class="field" {
                    label for=(id) { (label) }
                    div class="row" {
                        input type="text" class="mono" readonly id=(id) value=(snippet);
                        button type="button" value="copy" aria-label={ "Copy: " (label) } { "Copy" }
                    }
                }
            }
            div class="field" {
                label for="share-theme" { "Colours of the iframe" }
                select id="share-theme" {
                    option value="light" { "Light" }
                    option value="dark" { "Dark" }
                    option value="" { "As the reader’s system" }
                }
            }
            p class="note" {
                "The element only works if this site sends the header Access-Control-Allow-Origin. "
                "The iframe always works."
            }
            p class="row" {
                @if !snippets.picture.is_empty() { button type="button" value="svg" { "Save the SVG" } }
                span class="note" role="status" id="shared" {}
            }
        }
    }
}

fn settings_form(query: &WhatIfQuery) -> Markup {
    let mut settings: Vec<_> = query.settings().collect();
    settings.sort_by_key(|(parameter, _)| {
        CLUSTER_SETTINGS.iter().position(|name| *name == parameter.name).unwrap_or(usize::MAX)
    });
    let (rare, usual): (Vec<_>, Vec<_>) =
        settings.into_iter().partition(|(parameter, _)| is_rare(parameter, query));
    html! {
        form id="knobs" class="settings" {
            div {
                @for (parameter, value) in usual { (field(parameter, value, "")) }
                @if !rare.is_empty() {
                    (more_button())
                    div class="rare" { @for (parameter, value) in rare { (field(parameter, value, "")) } }
                }
            }
        }
    }
}

fn is_rare(parameter: &Parameter, query: &WhatIfQuery) -> bool {
    match parameter.name {
        "tokens"
        | "split"
        | "shards"
        | "pace"
        | "unregister_on_shutdown"
        | "zone_percent"
        | "mode"
        | "storage" => true,
        "heartbeat_timeout" => query.question.name == "restart",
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
        let (page, _) = render_page(QUESTIONS[0], &layout).unwrap();
        assert!(page.contains("1 stream in 15"), "{page}");
        assert!(page.contains("<svg") && page.contains("aria-current=\"page\">Lose ingesters"), "{page}");
    }
}
