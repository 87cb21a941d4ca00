//! Gets each page's outcome for an event, by the way that a reader takes.

use ringside_change::event::Event;
use ringside_change::judge::JudgedEvent;
use ringside_change::outcome::EventOutcome;
use ringside_draw::sheet::Tone;
use ringside_engine::base::time::Instant;
use ringside_figure::block::templates::write_row;
use ringside_figure::block::{FigureBlock, described};
use ringside_figure::storyboard::{Panel, Storyboard};
use ringside_plan::{Gate, PlanRequest};
use ringside_simulator::run::branch::Branch;
use ringside_simulator::share::RunLink;

use super::files::{Files, TAG};
use crate::WhatIfQuery;
use crate::cluster::reading::ClusterReading;
use crate::questions::restart::judge_restart;
use crate::run_view::RunView;

pub(super) fn read(files: &Files) -> ClusterReading {
    let rendered = files.render();
    let texts: Vec<_> = rendered.iter().map(|(name, text)| (*name, &**text)).collect();
    ClusterReading::of_files(&texts).unwrap()
}

/// The question as its link opens it.
pub(super) fn ask(question: &str, reading: &ClusterReading) -> WhatIfQuery {
    let mut query = WhatIfQuery::new(question).unwrap();
    reading.apply(&mut query, &[]).unwrap();
    WhatIfQuery::from_link(&format!("{question}.html?{}", query.to_query_string())).unwrap()
}

pub(super) fn table(reading: &ClusterReading, event: Event) -> JudgedEvent {
    assert_eq!(ask("survives", reading).cluster.stopped_by, None);
    event.judge(ask("survives", reading).shape().deployed()).unwrap()
}

pub(super) fn restart(reading: &ClusterReading) -> EventOutcome {
    judge_restart(&ask("restart", reading)).unwrap()
}

/// Plays the run that a row of the table links to.
pub(super) fn simulate(row: &JudgedEvent) -> EventOutcome {
    let spec = RunLink::from_query_string(&RunView::new(row, "").link).unwrap().unwrap().scenario;
    let stretch = spec.steps[0].instant()..=Instant::START + spec.until.0;
    let mut run = Branch::new("", spec).unwrap();
    run.advance(*stretch.end(), || true);
    run.record().outcome(stretch)
}

/// The actions of the story that an author gets for a row, for one step.
pub(super) fn write_actions(reading: &ClusterReading, row: &JudgedEvent) -> String {
    let lines = described::write_lines(&reading.to_query_string(), None).unwrap();
    let story = FigureBlock::parse(&write_row(&lines, (row.event, row.outcome)).unwrap()).unwrap();
    story.get("do").unwrap().replace('\n', ";")
}

/// The only step of a story with these actions.
pub(super) fn tell(reading: &ClusterReading, actions: &str) -> Panel {
    let lines = described::write_lines(&reading.to_query_string(), None).unwrap();
    let block = FigureBlock::parse(&format!("{lines}step: It happens.\ndo: {actions}\n")).unwrap();
    Storyboard::new(&block, None).unwrap().finish().unwrap().panels.remove(0)
}

pub(super) fn story(reading: &ClusterReading, actions: &str) -> EventOutcome {
    let step = tell(reading, actions);

    let outcome = step.outcome;
    let are_red: Vec<_> = step.shown.verdicts.iter().map(|verdict| verdict.tone == Tone::Fails).collect();
    assert_eq!(
        are_red,
        [outcome.pushes.has_failures(), outcome.queries.has_failures(), outcome.loses_lines()],
        "{}: {actions}",
        reading.to_query_string()
    );
    outcome
}

/// `None` for Compose, which a plan doesn't take.
pub(super) fn plan(files: &Files) -> Option<EventOutcome> {
    (!matches!(files, Files::Compose { .. })).then(|| plan_change(files, files))
}

/// The change always has a new image. Its findings have to say what its run does.
pub(super) fn plan_change(old: &Files, new: &Files) -> EventOutcome {
    let [old, new] = [old, new].map(|files| files.render().remove(0).1);
    let request = PlanRequest { new: new.replace(TAG, "3.5.2"), old, ..PlanRequest::default() };
    let review = request.review(&Gate::default()).unwrap();
    let outcome = review.outcome().unwrap_or_else(|| panic!("{}", review.to_text()));

    let json = review.to_json();
    let has = |key: &str| json["findings"].as_array().unwrap().iter().any(|finding| finding["key"] == key);
    let is_interrupted =
        outcome.awaits.is_none() && (outcome.has_failures() || outcome.unsimulated.is_some());
    let losses =
        ["lost-logs", "flush-cut-short", "restart-loses-chunks", "restart-loses-logs", "restart-cuts-flush"];
    assert_eq!(
        [
            has("crash-loop"),
            has("restart-outage") || is_interrupted && has("restart-pod-gap"),
            losses.into_iter().any(has)
        ],
        [outcome.awaits.is_some(), is_interrupted, outcome.loses_lines()],
        "{}",
        review.to_text()
    );
    outcome
}
