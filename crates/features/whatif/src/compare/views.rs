//! Lays a comparison out as parts of its page, and as a document.

use maud::{Markup, PreEscaped, html};
use ringside_change::driver::RecordedRun;
use ringside_change::route::ChangeRoute;
use ringside_cluster::facts::{InstallMethod, Mode, Named};
use ringside_cluster::shape::path::PathPod;
use ringside_draw::rollout::RolloutLanes;
use ringside_engine::base::document::{BlockRole, DocumentWriter, Style};
use ringside_engine::base::table::Table;
use ringside_engine::base::text::{capitalize, join_sentences, plural_without_separators as plural};
use ringside_simulator::share::RunLink;
use ringside_survival::steps::step_text::StepText;

use super::links::question_behind;
use super::model::{Comparison, Row, Trend};
use super::size;
use super::step_html::render_step;
use super::steps::mark_steps;
use super::words::{describe_size, describe_strategy};
use crate::cluster::open::describe_setting;
use crate::cluster::strip::{STRIP_FACTS, describe_value};
use crate::notes::{SKIPPED_WAITS, describe_replay_exception, render_replay_exception, text};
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

/// The facts that change, and then the main ones that stay.
pub(super) fn change(now: &WhatIfQuery, after: &WhatIfQuery, comparison: &Comparison) -> Markup {
    let shapes = comparison.shapes;
    let mut changes: Vec<_> = STRIP_FACTS
        .iter()
        .map(|fact| (fact.label, [now, after].map(|it| describe_value(it, fact.settings[0]))))
        .collect();
    changes.extend([
        ("Heartbeat timeout", shapes.map(|shape| format!("{}\u{202f}s", shape.heartbeat_timeout_secs))),
        ("Gateway pods", shapes.map(|shape| shape.gateway_pods.unwrap_or_default().to_string())),
        ("Disruption budget", shapes.map(|shape| capitalize(shape.budget().name()))),
    ]);
    changes
        .push(("Budget for the gateways", shapes.map(|shape| capitalize(shape.has_gateway_budget().name()))));
    changes
        .push(("Gateways stop together", shapes.map(|shape| capitalize(shape.recreates_gateways().name()))));
    for kind in PathPod::ALL {
        changes
            .push((kind.component, shapes.map(|shape| shape.count_of(kind).unwrap_or_default().to_string())));
    }
    if shapes.iter().all(|shape| shape.is_zone_aware) {
        changes.push(("Restarts", shapes.map(|shape| capitalize(describe_strategy(shape.strategy)))));
    }
    changes.retain(|(_, [now, after])| now != after);
    html! {
        @for (label, [now, after]) in changes {
            span { span { (label) } " " (now) " → " strong { (after) } }
        }
        small {
            (describe_value(now, "mode")) " · " (describe_size(shapes[0])) " · "
            (describe_setting("volumes", shapes[0].has_volumes().name()))
        }
    }
}

/// The same steps for both layouts.
pub(super) fn with_steps<T>(comparison: &Comparison, lay_out: impl FnOnce(&[StepText]) -> T) -> T {
    if comparison.route.steps.is_empty() {
        lay_out(&comparison.offer.standalone_steps)
    } else {
        lay_out(&comparison.step_texts())
    }
}

pub(super) fn steps(comparison: &Comparison) -> Markup {
    html! {
        @if comparison.has_steps() {
            p class="assumes" { (text(&comparison.describe_assumptions())) " Type your own names into the outlined boxes." }
            ol { (with_steps(comparison, |steps| html! { @for step in steps { (render_step(step)) } })) }
        }
    }
}

/// Whether the reader may choose between Helm and Compose.
pub(super) fn has_choice_of_platform(comparison: &Comparison) -> bool {
    let [now, after] = comparison.shapes;
    now.platform == InstallMethod::Compose
        || now.mode() == Mode::SingleBinary && now.ingesters.max(after.ingesters) == 1
}

pub(super) fn assumptions(comparison: &Comparison) -> Markup {
    html! {
        p { (describe_times(comparison)) " " (comparison.describe_conditions()) }
        @if comparison.rests_on_replay() { p { (REPLAYED) (render_replay_exception()) } }
    }
}

fn describe_times(comparison: &Comparison) -> String {
    let shape = comparison.shapes[0];
    format!(
        "Assumes {} s to flush, {} s to replay the WAL, and clients that retry like Alloy or Promtail.",
        shape.flush_secs, shape.replay_secs
    )
}

/// The run of the steps, and that of one upgrade in their place.
pub(super) fn runs(comparison: &Comparison) -> Markup {
    if comparison.route.steps.is_empty() {
        return html! {};
    }
    let Some(runs) = &comparison.runs else {
        return html! { p class="lanes" id="progress" { "Simulating the steps…" } };
    };
    let on_the_way = comparison.describe_lines_on_the_way();
    let at_once = comparison.describe_at_once();
    html! {
        @if runs.at_once.is_some() {
            div class="choices" role="radiogroup" aria-label="The way there" {
                label { input type="radio" name="way" class="changed" checked; span { "These steps" } }
                label { input type="radio" name="way" class="changed" id="at-once"; span { "All at once" } }
            }
        }
        div class="in-steps" {
            @if let Some(run) = &runs.in_steps {
                (draw(&comparison.route, run, &comparison.preparations(), "Pushes, queries and log lines during the steps"))
            }
            @if !on_the_way.is_empty() {
                p { (on_the_way) " " a href="../learn/what-can-i-lose.html#the-index" { "Why?" } }
            }
            @if runs.at_once.is_none() { p { (at_once) } }
        }
        @if let Some((route, run)) = &runs.at_once {
            div class="at-once" {
                (draw(route, run, &[], &at_once))
                p {
                    (at_once) " "
                    @if let Some(link) = watch_link(comparison, run) { a href={ "../#/simulate?" (link) } { "Open in Simulate" } }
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
    Some(RunLink::without_instant(&RunLink::to_pods(spec).to_long_query_string()?))
}

/// `runbooks_address` is the page that explains what a WAL replay can miss.
pub(super) fn write<W: DocumentWriter>(comparison: &Comparison, runbooks_address: &str) -> W {
    let mut document = W::default();
    document.add_lead(BlockRole::Plain, Style::Strong, &comparison.headline(), &comparison.detail());
    if comparison.changes.is_some() || comparison.has_steps() {
        comparison.add_trade_to(&mut document);
    }
    add_steps(&mut document, comparison);
    if comparison.is_about_size() {
        add_size(&mut document, comparison);
    }

    let replay = if comparison.rests_on_replay() {
        format!("{REPLAYED} {}", describe_replay_exception(runbooks_address))
    } else {
        String::new()
    };
    document.add_heading("Assumptions");
    document.add_paragraph(&join_sentences([
        &*describe_times(comparison),
        &*comparison.describe_conditions(),
        &*replay,
    ]));
    document.add_paragraph(&join_sentences([
        &*comparison.describe_lines_on_the_way(),
        &*comparison.describe_at_once(),
    ]));
    document
}

pub(super) fn add_steps(document: &mut impl DocumentWriter, comparison: &Comparison) {
    if !comparison.has_steps() {
        return;
    }
    document.add_heading("The steps");
    document.add_paragraph(&comparison.describe_assumptions());
    with_steps(comparison, |steps| {
        for (number, step) in (1..).zip(steps) {
            step.add_to(document, number);
        }
    });
}

fn add_size(document: &mut impl DocumentWriter, comparison: &Comparison) {
    let shapes = comparison.shapes;
    let mut table = Table::new(&["", "Now", "After", "Change"]);
    table.has_numbers = true;
    let mut add_setting =
        |label: &str, [now, after]: [String; 2]| table.add_texts(&[label, &now, &after, ""]);
    add_setting("Cluster", shapes.map(describe_size));
    add_setting("Replication factor", shapes.map(|shape| shape.replication_factor.to_string()));
    add_setting("Volumes", shapes.map(|shape| shape.has_volumes().name().into()));
    add_setting("Flush on shutdown", shapes.map(|shape| shape.flushes_on_shutdown.name().into()));
    if shapes[0].moves_chunks_for(shapes[1]) {
        add_setting("Storage", shapes.map(|shape| shape.storage().name().replace('-', " ")));
    }
    if shapes.iter().any(|shape| shape.is_zone_aware) {
        let pace = shapes.map(|shape| {
            if shape.is_zone_aware { describe_strategy(shape.strategy) } else { "one pod at a time" }
        });
        add_setting("Restarts", pace.map(String::from));
    }
    for row in &comparison.rows {
        let [now, after, change] = row.cells(true);
        table.add_texts(&[row.metric.label().0, &now, &after, &change]);
    }

    let assumed = comparison.assumptions;
    document.add_heading("Load and size");
    document.add_table(table);
    document.add_paragraph(&format!(
        "Assumes {} of logs in {}, a stream limit of {}, {} in a push, and each ingester down {} a month.",
        ChartUnit::BytesPerSecond.format(assumed.bytes_per_second),
        plural(assumed.tenant.streams, "stream"),
        assumed.tenant.limit,
        plural(assumed.streams_per_push, "stream"),
        plural(assumed.down_minutes, "minute"),
    ));
    for note in size::describe(comparison) {
        document.add_lead(BlockRole::ListItem, Style::Strong, note.title, &note.text);
    }
}
