//! A whole run in a few lines, for a reader who doesn't watch it: each action, and how requests fare after it.

use std::time::Duration;

use ringside_draw::sheet::{RequestError, Verdict};
use ringside_engine::base::time::Instant;
use ringside_engine::sim::experiment::catalog;
use ringside_engine::sim::{Scenario, SimulationError};

use super::ending::for_scenario;
use super::events::{Event, list_events};
use super::summary::{Stretch, describe_cluster};
use crate::run::branch::Branch;
use crate::story::prelude;

/// Later actions are told together.
const MAX_CHAPTERS: usize = 24;
const MAX_ACTIONS_IN_CAPTION: usize = 3;
/// A chapter ends this long before the next action, so that it has none of that action's effects.
const LEAD_TIME: Duration = Duration::from_millis(1);

pub struct Retelling {
    pub title: String,
    pub cluster: String,
    pub chapters: Vec<Chapter>,
    /// If nothing is done to the cluster, what happens by itself, each with its time.
    pub events: Vec<(String, String)>,
    /// What a built-in scenario has shown, and what qualifies the verdicts.
    pub notes: Vec<String>,
}

pub struct Chapter {
    pub time: String,
    pub caption: String,
    pub verdicts: Vec<Verdict>,
    pub errors: Vec<RequestError>,
}

impl Retelling {
    pub fn of(spec: Scenario) -> Result<Self, SimulationError> {
        let end = Instant::START + spec.until.0;
        let title = if spec.title.is_empty() { spec.name.clone() } else { spec.title.clone() };
        let ending = if catalog::contains(&spec) { for_scenario(&spec.name) } else { None };
        let mut run = Branch::new("run", spec)?;
        let mut story = Self {
            title,
            cluster: describe_cluster(run.simulation()),
            chapters: Vec::new(),
            events: Vec::new(),
            notes: ending.iter().map(|ending| ending.shown.to_owned()).collect(),
        };

        let mut starts = vec![prelude::end(run.simulation()).min(end)];
        starts.extend(list_actions(&run).iter().map(|action| action.at).filter(|at| *at <= end));
        starts.dedup();
        starts.truncate(MAX_CHAPTERS);
        for (index, start) in starts.iter().enumerate() {
            let until = starts.get(index + 1).map_or(end, |next| next.saturating_sub(LEAD_TIME).max(*start));
            run.advance(until, || true);
            story.add_chapter(&run, *start);
        }

        if starts.len() == 1 {
            let events = list_events(run.record(), run.simulation());
            let effects = events.iter().filter(|event| !event.is_action() && event.at <= end);
            story.events =
                effects.map(|event| (event.at.format_stopwatch(0), event.report(run.simulation()))).collect();
        }
        Ok(story)
    }

    fn add_chapter(&mut self, run: &Branch, start: Instant) {
        let mut actions = list_actions(run);
        actions.retain(|action| (start..=run.now()).contains(&action.at));
        let mut clauses: Vec<_> = actions
            .iter()
            .take(MAX_ACTIONS_IN_CAPTION)
            .map(|action| action.report(run.simulation()))
            .collect();
        match actions.len() {
            0 => clauses.push("The cluster starts".to_owned()),
            count if count > MAX_ACTIONS_IN_CAPTION => {
                clauses.push(format!("{} more", count - MAX_ACTIONS_IN_CAPTION))
            }
            _ => {}
        }

        let stretch = Stretch::measure(run, start);
        self.chapters.push(Chapter {
            time: start.format_stopwatch(0),
            caption: clauses.join("; "),
            verdicts: stretch.verdicts(),
            errors: stretch.errors(),
        });
        for note in stretch.notes() {
            if !note.is_empty() && !self.notes.contains(&note) {
                self.notes.push(note);
            }
        }
    }
}

fn list_actions(run: &Branch) -> Vec<Event> {
    list_events(run.record(), run.simulation()).into_iter().filter(Event::is_action).collect()
}
