//! The table on its page. Each request does one step, so that rows fill in as they finish.

use maud::{Markup, PreEscaped, html};
use ringside_change::event::Event;
use ringside_change::experiment::incident::Incident;
use ringside_change::judge::sample;
use ringside_change::outcome::{Column, EventOutcome, LineOutcome};
use ringside_change::release::to_cluster;
use ringside_change::words::{count_pods, describe_event};
use ringside_cluster::facts::{FindingWords, Storage};
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::document::Markdown;
use ringside_engine::base::text::{plural_without_separators as plural, spell_number};
use ringside_simulator::pods::ingester_cards;
use ringside_simulator::setup::tab_cluster::ClusterSource;
use ringside_survival::runs;
use ringside_survival::table::ROW_COUNT;
use serde_json::{Map, Value, json};

use super::notes::{Guide, GuideLink, list_guides, list_questions};
use super::remedy::Recommendation;
use super::report::SurvivalReport;
use super::table::QueryTable;
use super::words::{explain, explain_absence};
use crate::experiment_link::{address_of, cluster_lines};
use crate::notes::{describe_unflushed_time, text};
use crate::run_view::cards::MAX_CARDS;
use crate::run_view::render_now_and_after;
use crate::survives::tour::Tour;
use crate::{SITE_PLACEHOLDER, WhatIfQuery, WhatifError};

/// Without `rows`, it lays out the empty table. Then it adds a row, and after the last one the best change, with `share`.
/// `html` has the new content of elements, by ID.
pub(crate) fn take_step(
    query: &WhatIfQuery,
    rows: Option<Vec<Vec<Option<EventOutcome>>>>,
    finding: Option<FindingWords>,
) -> Result<Value, WhatifError> {
    let mut table = QueryTable::new(query);
    let shape = table.given().shape;
    let mut html = Map::new();
    let mut set = |id: &str, content: Markup| html.insert(id.to_owned(), content.0.into());
    match rows {
        None => {
            set("table-title", html! { "What " (name_subject(query)) " survives" });
            set("emblems", render_emblems(shape));
            for row in 0..ROW_COUNT {
                set(&format!("event-{row}"), render_empty_row(&table, row));
            }
            set("tour", render_waiting_tour(&table));
            set("limits", render_limits(&table));
            set("remedy", render_waiting_remedy(&table));
            set("guides", render_guides(shape, None));
        }
        Some(rows) if rows.len() < ROW_COUNT && !table.is_broken() => {
            let row = rows.len();
            table.rows = rows;
            table.add_row()?;
            set(&format!("event-{row}"), render_row(&table, row));
        }
        Some(rows) => {
            table.rows = rows.into_iter().take(ROW_COUNT).collect();
            return finish(query, table);
        }
    }

    // Only the page gets the finding's words, because what is shared has none of the reader's text.
    table.query.finding = finding;
    let [headline, detail] = if table.is_complete() || table.is_broken() {
        table.verdict()
    } else {
        [
            format!("Simulating {}…", count_pods(shape, shape.ingesters)),
            format!("Done: {} of {ROW_COUNT} events.", table.rows.len()),
        ]
    };
    set("headline", html! { (headline) });
    set("detail", html! { (detail) });
    set("ask", render_question(&table));
    Ok(json!({ "html": html, "rows": table.rows }))
}

fn finish(query: &WhatIfQuery, table: QueryTable) -> Result<Value, WhatifError> {
    let report = SurvivalReport::finish(table);
    let mut share = json!(report.to_answer().share_snippets(query));
    let link = share["link"].as_str().unwrap_or_default();
    let markdown = report.write::<Markdown>(SITE_PLACEHOLDER, None).text;
    share["markdown"] = format!("{markdown}\n{}\n", query.link_report("table", link)).into();
    let mut table = report.table_to_json();
    table["markdown"] = report.write_table::<Markdown>(SITE_PLACEHOLDER).text.into();
    let guides = render_guides(report.table.given().shape, report.recommended_guide());
    let first_fix = report.recommendation.iter().flatten().find_map(render_first_fix).unwrap_or_default();
    let remedy = match report.recommendation? {
        Some(best) => render_remedy(&best)?,
        None if report.table.is_broken() => render_waiting_remedy(&report.table),
        None => html! {
            div {
                h2 { (report.table.describe_no_remedy()) }
                @if query.shape().platform.is_kubernetes() {
                    p { "The usual changes are volumes, an object store, a flush on shutdown, three copies, Services for Ready pods only, restarts by zone, disruption budgets, and a second pod where one stands alone." }
                } @else {
                    p { "The usual changes are a volume and an object store." }
                }
                a class="button" href=(address_of(&cluster_lines(&report.table.given().cluster))) { "Try a change" }
            }
        },
    };
    let html = json!({ "remedy": remedy.0, "guides": guides.0, "first-fix": first_fix.0 });
    Ok(json!({ "html": html, "share": share, "table": table }))
}

/// The tour has a request of its own, so that the advice doesn't wait for its rehearsals. `rows` are those that are done.
pub(crate) fn prepare_tour(query: &WhatIfQuery, rows: Vec<Vec<Option<EventOutcome>>>) -> Value {
    let mut table = QueryTable::new(query);
    table.rows = rows.into_iter().take(ROW_COUNT).collect();
    let report = SurvivalReport::finish(table);
    let tour = report.tour();
    let ways_in = tour.as_ref().map(|tour| render_tour(query, tour)).unwrap_or_default();
    json!({ "html": { "tour": ways_in.0 }, "tour": tour.map(|tour| tour.block) })
}

fn name_subject(query: &WhatIfQuery) -> &'static str {
    match query.source {
        _ if !query.trial.is_empty() => "this trial",
        ClusterSource::Files => "your cluster",
        ClusterSource::Sample | ClusterSource::Example => "this example",
        ClusterSource::Link | ClusterSource::Form | ClusterSource::Simulate => "this cluster",
    }
}

/// The button keeps its place until the tour is ready.
fn render_waiting_tour(table: &QueryTable) -> Markup {
    html! {
        @if !table.is_broken() {
            button type="button" class="primary plays" disabled { "Preparing the tour…" }
        }
    }
}

fn render_tour(query: &WhatIfQuery, tour: &Tour) -> Markup {
    let address = tour.address_in_path();
    html! {
        a class="button primary plays" href={ (address) "&step=" (tour.survival_start + 1) } { span { "Tour " (name_subject(query)) } }
        p {
            "See these answers in " (spell_number(tour.steps.len() - tour.survival_start)) " steps, or play one row of the table. "
            a href=(address) { "Start with the ring and gossip" } "."
        }
    }
}

/// What comes before the fixes for findings. `None` unless it keeps an upgrade from losing lines.
fn render_first_fix(best: &Recommendation) -> Option<Markup> {
    let row = Event::of_table(best.now).iter().position(|event| *event == Event::Upgrade)?;
    let helps = best.before[row]?.loses_lines() && !best.runs[row].as_ref()?.outcome.loses_lines();
    helps.then(
        || html! { a href={ "compare.html?" (best.comparison) "#change" } { (best.title()) } " first." },
    )
}

fn render_emblems(shape: ClusterShape) -> Markup {
    let sample = sample(shape);
    let cards =
        to_cluster(sample).to_spec().start().map(|run| ingester_cards(&run, None)).unwrap_or_default();
    let (step, caption) = if shape.is_zone_aware {
        (sample.set_size(), plural(shape.zones, "zone"))
    } else {
        (1, count_pods(shape, shape.ingesters))
    };
    let (icon, store) = if shape.storage() == Storage::ObjectStore {
        ("M17 19c0-4 14-4 14 0s-14 4-14 0v10c0 4 14 4 14 0V19M17 24c0 4 14 4 14 0", "object store")
    } else {
        ("M16 25l3-7h10l3 7v5H16zh16M27 27.500h2", "disk")
    };
    html! {
        figure { @for card in cards.iter().step_by(step).take(MAX_CARDS) { (PreEscaped(card.emblem_svg())) } figcaption { (caption) } }
        svg class="sketch" width="36" height="48" { path d="M2 24h31m-6-4 6 4-6 4" {} }
        figure { svg class="sketch" width="48" height="48" { circle cx="24" cy="24" r="22" {} path d=(icon) {} } figcaption { (store) } }
    }
}

fn render_guides(shape: ClusterShape, recommended: Option<(&str, &str)>) -> Markup {
    let questions = list_questions(shape);
    html! {
        @if !questions.is_empty() {
            p class="further" {
                strong { "More questions" }
                @for (name, title) in questions { " " a href={ (name) ".html" } { (title) } }
            }
        }
        @for Guide { reason, link } in list_guides(shape, recommended) {
            p {
                (reason) " "
                @match link {
                    GuideLink::Official((title, address)) => a href=(address) rel="noreferrer" { (title) },
                    GuideLink::Own(page) => a href={ "../" (page.address()) } { (page.title()) },
                }
            }
        }
    }
}

fn render_limits(table: &QueryTable) -> Markup {
    let limits = table.describe_limits();
    html! {
        @if !limits.is_empty() { details { summary { "Other assumptions" } (limits) } }
    }
}

fn render_note(table: &QueryTable, row: usize) -> Markup {
    let note = table.note_beside(row);
    html! { @if !note.is_empty() { p class="beside" { (note) } } }
}

fn render_empty_row(table: &QueryTable, row: usize) -> Markup {
    html! {
        @if table.is_broken() {
        } @else if table.is_left_out(row) {
            div hidden {}
        } @else {
            div class="cells waiting" { strong { (table.title(row)) } i {} i {} i {} }
            (render_note(table, row))
        }
    }
}

fn render_row(table: &QueryTable, row: usize) -> Markup {
    let title = table.title(row);
    let shape = table.given().shape;
    let event = Event::of_table(shape)[row];
    let Some((variant, outcome)) = table.worst_in_row(row) else {
        return html! {
            div class="cells absent" hidden[table.is_left_out(row)] { span { (title) } span { (explain_absence(shape, event)) } }
        };
    };
    let explanation = explain(event, table.variants[variant].shape, outcome);
    let experiment = format!(
        "{}\n{}",
        cluster_lines(&table.variants[variant].cluster),
        Incident::from(event).write(shape)
    );

    html! {
        a class="cells plays" href=[Tour::of_row(table, row).as_ref().map(Tour::address)] title=(explanation) {
            strong { (title) }
            @for column in Column::ALL {
                span data-column=(column.title()) {
                    @for cell in table.cells(row, column) {
                        span class={ "outcome " (cell.tone) } {
                            b { (cell.text) } " "
                            @if let Some(condition) = cell.condition { em { (condition) } } @else { small { (cell.detail) } }
                        }
                    }
                }
            }
        }
        a class="try-row" href=(address_of(&experiment)) aria-label={ "Try a change: " (title) } { "Try a change" }
        (render_note(table, row))
    }
}

fn render_question(table: &QueryTable) -> Markup {
    let query = &table.query;
    html! {
        @if query.has_unread_values() || table.is_broken() {
            (query.render_open_question())
        } @else if table.variants.len() == 1 && !table.may_delete_only_disk() {
        } @else if !table.is_complete() {
            span { "Some facts are unknown. Checking whether that matters…" }
        } @else if let Some(question) = table.open_question() {
            p { (text(&question.text)) }
            (question.render_answers())
        } @else if !table.untried.is_empty() {
            span { "Some facts are unknown. Not all of their possible values were simulated." }
        } @else {
            span { "Some facts are unknown, but no single fact changes an answer by more than a few seconds." }
        }
    }
}

fn render_waiting_remedy(table: &QueryTable) -> Markup {
    let factor = table.given().shape.replica_count();
    html! {
        div {
            @if table.is_stopped() {
                p { "This cluster doesn’t work even without a fault, so it gets no table. Fix the values, and paste them again." }
            } @else if table.is_broken() {
                button type="button" class="primary" name="replication_factor" value=(factor) { "Try factor " (factor) }
            } @else {
                p { "The change that helps most" }
                div class="waiting" { i {} }
            }
        }
    }
}

fn render_remedy(best: &Recommendation) -> Result<Markup, WhatifError> {
    let column = best.main_gain.column;
    let Some(after) = &best.runs[best.main_gain.row] else { return Ok(html! {}) };
    let now = runs::judge_alike(after.event, best.now)?;
    let before = best.before[best.main_gain.row].unwrap_or(now.outcome);
    Ok(html! {
        div {
            p { "The change that helps most" }
            h2 { (best.title()) }
            p { (text(&best.describe_cost())) }
            @if let Some(obstacle) = &best.obstacle {
                p { (text(obstacle)) }
            }
            @if let Some((_, address)) = best.guide() {
                a class="button" href=(address) rel="noreferrer" { "Read the guide" }
            } @else {
                a class="button" href={ "compare.html?" (best.comparison) "#change" } {
                    @if best.obstacle.is_some() { "See what changes" } @else { "See the steps" }
                }
            }
        }
        figure {
            figcaption { (column.title()) ", if " (describe_event(best.now, after.event)) @if best.guide().is_some() { ", and that takes MinIO" } }
            @if column == Column::Lines && (before.loses_lines() || before.rests_on_replay) {
                (render_lines_by_age([before, after.outcome], after.shape))
            } @else {
                (render_now_and_after(column, [&now, after]))
            }
            p { (best.describe_setbacks()) }
        }
    })
}

fn render_lines_by_age(outcomes: [EventOutcome; 2], shape: ClusterShape) -> Markup {
    html! {
        div class="tracks" {
            @for (name, outcome) in ["Now", "After"].into_iter().zip(outcomes) {
                span { (name) }
                div class="ages" {
                    @match outcome.lines {
                        LineOutcome::AllLost => span class="fails" { "all lost" },
                        LineOutcome::UnflushedLost => { span { "kept" } span class="fails" { "lost" } },
                        LineOutcome::SomeLost => { span { "kept" } span class="fails" { "some lost" } },
                        LineOutcome::Safe if outcome.rests_on_replay => { span { "kept" } span class="fails" { "a few at risk" } },
                        LineOutcome::Unknown => span { "unknown" },
                        _ => span { "kept" },
                    }
                }
            }
            div class="ticks row" { span { "older logs" } span { "recent logs: " (describe_unflushed_time(shape)) } }
        }
    }
}
