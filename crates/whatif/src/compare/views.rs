//! Lays a comparison out as parts of its page, and as Markdown.

use maud::{Markup, PreEscaped, html};
use ringside_change::driver::RecordedRun;
use ringside_change::route::ChangeRoute;
use ringside_cluster::facts::Named;
use ringside_draw::rollout::RolloutLanes;
use ringside_engine::base::text::{join_sentences, plural_without_separators as plural};
use ringside_simulator::share::{Permalink, RunLink};

use super::links::question_behind;
use super::model::{Comparison, Row, Trend};
use super::size;
use super::steps::{StepText, mark_steps};
use super::verdict::Verdict;
use super::words::{describe_size, describe_strategy};
use crate::notes::{SKIPPED_WAITS, describe_replay_exception, markdown_table, render_replay_exception, text};
use crate::{ChartUnit, WhatIfQuery};

const REPLAYED: &str = "With volumes, recent lines outlast a restart because each ingester replays its WAL.";

pub(super) fn rows(comparison: &Comparison, query: &WhatIfQuery) -> Markup {
    html! {
        @for row in &comparison.rows {
            @let (label, note) = row.metric.label();
            tr class=(trend_class(row)) data-far-worse[row.is_far_worse()] {
                @let question = question_behind(row.metric, comparison, query);
                @let link = question.map(|query| format!("{}.html?{}", query.question.name, query.to_query_string()));
                th scope="row" { a href=[link] { (label) } small { (note) } }
                @for cell in row.cells(comparison.has_restart_costs) { td { (cell) } }
            }
        }
    }
}

fn trend_class(row: &Row) -> &'static str {
    match row.trend {
        Trend::Worse => "worse",
        Trend::Better => "better",
        Trend::Different => "different",
        Trend::Same => "same",
    }
}

pub(super) fn route(comparison: &Comparison) -> Markup {
    html! {
        @if !comparison.route.steps.is_empty() { (render_steps(comparison)) }
        @if comparison.rests_on_replay() { p class="note" { (REPLAYED) (render_replay_exception()) } }
    }
}

fn render_steps(comparison: &Comparison) -> Markup {
    let runs = comparison.runs.as_ref();
    let in_steps = runs.and_then(|runs| runs.in_steps.as_ref());
    let at_once = runs.and_then(|runs| runs.at_once.as_ref());
    let verdict = Verdict::of(comparison);
    let steps = comparison.step_texts();
    let tone = |run: &RecordedRun| if run.harm.is_safe() { "" } else { "bad" };
    html! {
        div class="heading" {
            h2 class="in-steps" { (verdict.heading) }
            p class={ "in-steps " (in_steps.map_or("", tone)) } { (verdict.in_steps) }
            @if let Some((_, run)) = at_once {
                h2 class="at-once" { "Without the steps" }
                p class={ "at-once " (tone(run)) } { (verdict.at_once) }
                div class="choices" role="radiogroup" aria-label="The way there" {
                    label { input type="radio" name="way" class="changed" checked; span { "These steps" } }
                    label { input type="radio" name="way" class="changed" id="at-once"; span { "All at once" } }
                }
            }
        }
        div class="in-steps" {
            @if let Some(run) = in_steps {
                (draw(&comparison.route, run, &comparison.preparations(), &verdict.in_steps))
            } @else if runs.is_none() {
                p class="lanes" id="progress" { "Simulating the steps…" }
            }
            @if !verdict.on_the_way.is_empty() {
                p class="aside" { (verdict.on_the_way) " " a href="../learn/what-can-i-lose.html#the-index" { "Why?" } }
            }
            p class="assumes" { (text(&comparison.describe_assumptions())) }
            ol {
                @for step in steps {
                    li {
                        h3 { (step.title) }
                        p { (text(&step.text)) }
                        @if let Some(commands) = &step.commands { pre tabindex="0" { (commands) } }
                    }
                }
            }
            p class="note" { @if at_once.is_none() { (verdict.at_once) " " } (text(&comparison.describe_conditions())) }
        }
        @if let Some((route, run)) = at_once {
            div class="at-once" {
                (draw(route, run, &[], &verdict.at_once))
                @if let Some(link) = watch_link(comparison, run) {
                    p class="aside" { a href={ "../#/simulate?" (link) } { "Watch it happen all at once" } }
                }
            }
        }
    }
}

fn draw(route: &ChangeRoute, run: &RecordedRun, preparations: &[StepText], title: &str) -> Markup {
    let steps = mark_steps(route, &run.run.stage_starts, preparations);
    PreEscaped(RolloutLanes { steps, ..run.lanes.clone() }.to_html(title))
}

/// It has no time, so that the simulator plays.
pub(super) fn watch_link(comparison: &Comparison, run: &RecordedRun) -> Option<String> {
    let [now, after] = comparison.shapes.map(describe_size);
    let mut spec = run.run.spec.clone();
    spec.title =
        if now == after { format!("New settings for {now}") } else { format!("From {now} to {after}") };
    let outcome = if run.harm.is_safe() {
        "These steps are planned: no request fails, and no line is lost."
    } else {
        ""
    };
    let copy = if comparison.route.copies_chunks() {
        "An object store stands in for the disk and its copy."
    } else {
        ""
    };
    spec.about = join_sentences([outcome, copy, SKIPPED_WAITS]);
    Some(Permalink::without_instant(&RunLink::new(spec).to_long_query_string()?))
}

/// `replay_address` is where the manual explains what a WAL replay can miss.
pub(super) fn markdown(comparison: &Comparison, replay_address: &str) -> String {
    let setting = |label: &str, [now, after]: [String; 2]| [label.to_owned(), now, after, String::new()];
    let shapes = comparison.shapes;
    let mut table = vec![
        ["", "Now", "After", "Change"].map(String::from),
        ["---", "---:", "---:", "---:"].map(String::from),
        setting("Cluster", shapes.map(describe_size)),
        setting("Replication factor", shapes.map(|shape| shape.replication_factor.to_string())),
        setting("Volumes", shapes.map(|shape| shape.has_volumes.name().into())),
        setting("Flush on shutdown", shapes.map(|shape| shape.flushes_on_shutdown.name().into())),
    ];
    if shapes[0].storage != shapes[1].storage {
        table.push(setting("Storage", shapes.map(|shape| shape.storage.name().replace('-', " "))));
    }
    if shapes.iter().any(|shape| shape.is_zone_aware) {
        let pace = shapes.map(|shape| {
            if shape.is_zone_aware { describe_strategy(shape.strategy) } else { "one pod at a time" }
        });
        table.push(setting("Restarts", pace.map(String::from)));
    }
    table.extend(comparison.rows.iter().map(|row| {
        let [now, after, change] = row.cells(true);
        [row.metric.label().0.to_owned(), now, after, change]
    }));
    let mut text =
        format!("**{}** {}\n\n{}", comparison.headline(), comparison.detail(), markdown_table(&table));
    let assumed = comparison.assumptions;
    text += &format!(
        "\nAssumes {} of logs in {}, a stream limit of {}, {} in a push, each ingester down {} a month, and 30 s to flush or to replay the WAL.\n",
        ChartUnit::BytesPerSecond.format(assumed.bytes_per_second),
        plural(assumed.tenant.streams, "stream"),
        assumed.tenant.limit,
        plural(assumed.streams_per_push, "stream"),
        plural(assumed.down_minutes, "minute"),
    );
    if comparison.rests_on_replay() {
        text += &format!("\n{REPLAYED} {}\n", describe_replay_exception(replay_address));
    }
    text.push('\n');
    text.extend(size::describe(comparison).map(|note| format!("- **{}** {}\n", note.title, note.text)));
    if comparison.route.steps.is_empty() {
        return text;
    }
    let Verdict { heading, in_steps, on_the_way, at_once } = Verdict::of(comparison);
    text += &format!("\n**{heading}.** {}\n\n", join_sentences([&*in_steps, &*on_the_way]));
    text += &format!("{}\n\n", comparison.describe_assumptions());
    for (number, step) in (1..).zip(comparison.step_texts()) {
        text += &format!("{number}. {}. {}\n", step.title, step.text);
        if let Some(commands) = step.commands {
            // An indent would keep the shell from finding the end of a here-document.
            text += &format!("\n```sh\n{commands}\n```\n\n");
        }
    }
    text += &format!("\n{}\n", join_sentences([&*at_once, &*comparison.describe_conditions()]));
    text
}
