//! Generates the "What if" pages. Each page opens with an answer that is computed at build time. When the
//! user changes a setting, the WASM module computes a new one.

use std::collections::BTreeMap;
use std::path::Path;
use std::thread;

use maud::{Markup, PreEscaped, html};
use ringside::internal::draw_restart;
use ringside::whatif::{
    AllowedValues, AnswerRow, AnswerSnippets, Parameter, QUESTIONS, Question, SITE_PLACEHOLDER,
    SuggestedValue, WhatIfAnswer, WhatIfQuery, WhatifError,
};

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
        save(plan::NAME, page)?;
        let (page, comparison) = compare::build_page(layout, share_dialog);
        save(compare::NAME, page)?;
        let join = |handle: thread::ScopedJoinHandle<'_, _>| {
            handle.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
        };
        let results = handles
            .into_iter()
            .map(join)
            .chain([Ok((plan::NAME, Preview::of_diff(headline))), Ok((compare::NAME, comparison))]);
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
    let links = questions::render_sidebar_links(question.name);
    let main_html = html! {
        main class="whatif" id="main" tabindex="-1" data-question=(question.name) data-site=(SITE_PLACEHOLDER) {
            nav aria-label="Questions" {
                h2 { a href="index.html" { "What if…" } }
                (links)
                details { summary { (title) } (links) }
            }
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
    html! {
        section {
            h1 id="headline" aria-live="polite" { (answer.headline) }
            p class="lead" id="detail" { (answer.detail) }
            (settings_form(query))
            p class="note" id="carried" hidden {}
            p class="error" role="alert" id="refused" {}
            div id="lanes" { (PreEscaped(draw_restart(query))) }
            div id="chart" tabindex="0" role="group" aria-describedby="group"
                aria-label="Chart: arrow keys go from group to group"
            {
                (PreEscaped(answer.to_svg(WIDE_CHART_WIDTH)))
                (PreEscaped(answer.to_svg(NARROW_CHART_WIDTH)))
            }
            p class="note" id="group" aria-live="polite" {
                @if let Some(row) = rows.get(answer.marked) { (row.tooltip) }
            }
            p class="row actions" {
                a class="button primary" id="watch" href=[&watch_url] hidden[watch_url.is_none()] { "Watch it happen" }
                @if query.settings().any(|(parameter, _)| matches!(parameter.name, "ingesters" | "heartbeat_timeout")) {
                    a class="button" id="compare" href="compare.html" { "Compare" }
                }
                button type="button" id="open-share" { "Share…" }
                a class="button" id="whole" href=(file) { "Open in Ringside" }
                span class="note" id="method" { (answer.method) }
            }
            p class="row" {
                span class="note" role="status" id="progress" {}
                button type="button" id="stop" hidden { "Stop" }
            }
            details id="numbers" {
                summary { "Numbers and files" }
                p class="row" id="files" {
                    @for format in DOWNLOAD_FORMATS { button type="button" value=(format.to_lowercase()) { (format) } }
                }
                div class="scroller" tabindex="0" role="region" aria-label="Numbers" { (metrics_table(answer, &rows)) }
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
    let (advanced, basic): (Vec<_>, Vec<_>) =
        query.settings().partition(|(parameter, _)| is_advanced(parameter));
    html! {
        form id="knobs" class="knobs" {
            @for (parameter, value) in basic { (parameter_field(parameter, value)) }
            @if !advanced.is_empty() {
                details class="more" {
                    summary { "More settings" }
                    div { @for (parameter, value) in advanced { (parameter_field(parameter, value)) } }
                }
            }
        }
    }
}

/// Whether a setting goes under "More settings". Free-text settings that are empty by default are rarely
/// needed.
fn is_advanced(parameter: &Parameter) -> bool {
    matches!(parameter.choice, AllowedValues::Text { .. }) && parameter.default.is_empty()
}

/// The maximum number of steps on a slider. A larger range gets a number field, because its steps would be
/// too small to hit.
const MAX_SLIDER_STEPS: usize = 20;
/// Unless a question suggests others, each of these ingester counts gets a button. Other counts can be typed in.
const INGESTER_PRESETS: [&str; 5] = ["3", "6", "10", "30", "100"];
/// The numbers that describe a reader's own cluster. They can always be typed in.
const CLUSTER_NUMBERS: [&str; 4] = ["ingesters", "nodes", "zones", "replication_factor"];

fn parameter_field(parameter: &Parameter, value: &str) -> Markup {
    let Parameter { name, label, offered, .. } = *parameter;
    match parameter.choice {
        AllowedValues::Number(min, max) if !offered.is_empty() && CLUSTER_NUMBERS.contains(&name) => {
            number_field(parameter, min, max, value)
        }
        _ if !offered.is_empty() => radio_buttons(parameter, offered, value),
        AllowedValues::OneOf(choices) => radio_buttons(parameter, choices, value),
        AllowedValues::Number(min, max) if max - min > MAX_SLIDER_STEPS => {
            number_field(parameter, min, max, value)
        }
        AllowedValues::Number(min, max) => html! {
            label class="slider" {
                (label) " " output { (value) }
                input type="range" name=(name) min=(min) max=(max) value=(value);
            }
        },
        AllowedValues::Text { offers: suggestions } => text_field(parameter, &suggestions(), value),
    }
}

fn radio_buttons(parameter: &Parameter, choices: &[&str], value: &str) -> Markup {
    html! {
        fieldset {
            legend { (parameter.label) }
            div class="segments" {
                @for &choice in choices {
                    label {
                        input type="radio" name=(parameter.name) value=(choice) checked[choice == value];
                        span { (choice_label(parameter, choice)) }
                    }
                }
            }
        }
    }
}

fn choice_label(parameter: &Parameter, choice: &str) -> String {
    if parameter.name == "zones" && choice == "0" { "none".to_owned() } else { choice.replace('_', " ") }
}

fn number_field(parameter: &Parameter, min: usize, max: usize, value: &str) -> Markup {
    let Parameter { name, label, offered, .. } = *parameter;
    let presets = if offered.is_empty() && name == "ingesters" { &INGESTER_PRESETS } else { offered };
    let is_allowed = |preset: &&&str| preset.parse().is_ok_and(|number| (min..=max).contains(&number));
    html! {
        fieldset class="sizes" {
            legend { (label) }
            div class="row" {
                @if !presets.is_empty() {
                    div class="segments" {
                        @for &preset in presets.iter().filter(is_allowed) {
                            button type="button" value=(preset) aria-pressed=(preset == value) { (choice_label(parameter, preset)) }
                        }
                    }
                    span class="note" { "other" }
                }
                input type="number" name=(name) min=(min) max=(max) value=(value) aria-label=(label) title={ (min) " to " (max) };
            }
        }
    }
}

/// Renders a text input, or a drop-down list if there are suggestions.
fn text_field(parameter: &Parameter, suggestions: &[SuggestedValue], value: &str) -> Markup {
    html! {
        label {
            (parameter.label)
            @if suggestions.is_empty() {
                input type="text" class="mono" name=(parameter.name) value=(value) spellcheck="false";
            } @else {
                select name=(parameter.name) {
                    @for suggestion in suggestions {
                        option value=(suggestion.value) data-values=(suggestion.values) selected[suggestion.value == value] {
                            (suggestion.words)
                        }
                    }
                }
            }
        }
    }
}

fn metrics_table(answer: &WhatIfAnswer, rows: &[AnswerRow<'_>]) -> Markup {
    // Some metrics only exist in rows where something failed, so the header comes from the row with the most
    // metrics.
    let columns = rows.iter().map(|row| row.metrics).max_by_key(|metrics| metrics.len()).unwrap_or_default();
    html! {
        table {
            thead {
                tr {
                    th scope="col" { (answer.axis_words) }
                    @for (name, _) in columns { th scope="col" { (name.replace('_', " ")) } }
                }
            }
            tbody {
                @for (index, row) in rows.iter().enumerate() {
                    tr data-says=(row.tooltip) aria-current=[(index == answer.marked).then_some("true")] {
                        th scope="row" { (row.label) }
                        @for (_, estimate) in row.metrics { td { (format!("{:.4}", estimate.value)) } }
                    }
                }
            }
        }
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
        assert!(page.contains("<svg") && page.contains("aria-current=\"page\">I lose ingesters?"), "{page}");
    }
}
