//! The language of figures. Fenced blocks, attributes, quizzes, lessons and `ringside figure` are all read here.
//!
//! A block's lines become the attributes of an element, and those become a `FigureSpec`.

mod action_lines;
pub mod caption;
mod cluster;
pub mod described;
mod draft;
mod error;
pub mod experiment;
mod keys;
mod limits;
pub mod log;
pub mod meanings;
pub mod page;
pub mod parts;
pub mod quiz;
pub mod reset;
mod retold;
pub mod rows;
pub(super) mod schedule;
pub mod step;
mod stored;
mod syntax;
pub mod templates;
#[cfg(test)]
mod tests;
pub mod warning;
pub mod writer;

pub use cluster::scenario_from_ring_page;
pub use draft::{Draft, Review};
pub use error::BlockError;
use keys::{KEYS, needs_description};
use page::Page;
use ringside_change::cluster::LEAD_TIME;
use ringside_cluster::facts::times::parse_time;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::{Command, Supervisor};
use ringside_simulator::setup::own_cluster::an_hour_of_lines;
use ringside_simulator::share::RunLink;
use schedule::{Mistake, Script};
pub use schedule::{Schedule, schedule, schedule_actions};
use step::StoryStep;
use syntax::{Entry, Line};
use warning::Warning;

use super::spec::FigureSpec;

/// What a block is shown as.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BlockKind {
    /// A running cluster that the element's attributes can describe.
    Plain,
    /// A running cluster that is built from What if's settings.
    Described,
    Story,
    /// The table of what the cluster survives.
    Table,
    /// The same events with and without a change.
    Experiment,
}

/// The lines of a block that describes a figure.
#[derive(Debug, Clone)]
pub struct FigureBlock {
    /// All but the actions. Each key is there once.
    entries: Vec<Entry>,
    /// The value of the attribute `do`. Each action is on the line on which the text has it, so that an error can
    /// name that line.
    actions: String,
    steps: Vec<StoryStep>,
    /// The lines `event` and `compare`.
    events: Vec<Entry>,
    changes: Vec<Entry>,
    /// The number of its first line in the text.
    first_line: usize,
    /// Set for each run of a story with resets. It then starts with an hour of logs, at the same moment as in the table.
    has_past: bool,
}

impl FigureBlock {
    pub fn parse(text: &str) -> Result<Self, BlockError> {
        Self::from_lines(&syntax::numbered_lines(text), KEYS)
    }

    /// The first `ringside` block of a page, or lines without a fence.
    pub fn find_in(page: &str) -> Result<Self, BlockError> {
        if let Some(block) = Page::read(page).first_figure() {
            return block.parse();
        }
        let lines = page::bare_lines(page).ok_or(BlockError::NoBlock)?;
        Self::from_lines(&lines, KEYS).map_err(|error| match error {
            BlockError::Line { number, reason, .. } => BlockError::Unfenced { number, reason },
            error => error,
        })
    }

    fn from_lines(lines: &[Line<'_>], keys: &str) -> Result<Self, BlockError> {
        Draft::from_lines(lines, keys).finish()
    }

    pub fn kind(&self) -> BlockKind {
        if self.is_experiment() {
            BlockKind::Experiment
        } else if self.get("view").as_deref() == Some("survives") {
            BlockKind::Table
        } else if !self.steps.is_empty() {
            BlockKind::Story
        } else if self.is_described() {
            BlockKind::Described
        } else {
            BlockKind::Plain
        }
    }

    /// Whether the shared description builds its cluster.
    pub(crate) fn is_described(&self) -> bool {
        self.entries
            .iter()
            .any(|entry| needs_description(&entry.key) || entry.key == "view" && entry.value() == "survives")
    }

    pub fn steps(&self) -> &[StoryStep] {
        &self.steps
    }

    fn entry(&self, key: &str) -> Option<&Entry> {
        self.entries.iter().find(|entry| entry.key == key)
    }

    /// Gives a key a value, unless the block has one.
    pub fn set_default(&mut self, key: &str, value: &str) {
        if self.entry(key).is_none() {
            self.entries.push(Entry { line: 0, key: key.into(), items: vec![(0, value.into())] });
        }
    }

    /// The attributes of the element that shows this block.
    pub fn attributes(&self) -> Vec<(String, String)> {
        let actions = (!self.actions.is_empty()).then(|| ("do".to_owned(), self.actions.clone()));
        let entries = self.entries.iter().filter(|entry| entry.key != "id" && !needs_description(&entry.key));
        entries.map(|entry| (entry.key.clone(), entry.value())).chain(actions).collect()
    }

    pub fn get(&self, key: &str) -> Option<String> {
        if key == "do" { Some(self.actions.clone()) } else { self.entry(key).map(Entry::value) }
    }

    /// The address in `scenario`, unless that names a built-in one.
    pub fn scenario_file(&self) -> Option<String> {
        self.get("scenario").filter(|name| name.contains(['.', '/']))
    }

    /// The key that names a file, if there is one.
    pub fn file_key(&self) -> Option<&'static str> {
        self.entry("ring").map(|_| "ring").or(self.scenario_file().map(|_| "scenario"))
    }

    /// `file` is the scenario that the line `scenario` or `ring` leads to.
    pub fn resolve(&self, file: Option<&str>) -> Result<FigureSpec, BlockError> {
        Ok(self.resolve_with(&|_| None, file)?.0)
    }

    /// An element's attributes come before the lines. Of a story with resets, it checks all runs, and returns the last.
    pub fn resolve_with(
        &self,
        attribute: &dyn Fn(&str) -> Option<String>,
        file: Option<&str>,
    ) -> Result<(FigureSpec, Schedule), BlockError> {
        let mut last = Err(BlockError::NoBlock);
        for run in self.split_runs() {
            let (spec, schedule) = run.resolve_despite_mistakes(attribute, file)?;
            last = Ok((spec, schedule.without_mistakes()?));
        }
        last
    }

    fn resolve_despite_mistakes(
        &self,
        attribute: &dyn Fn(&str) -> Option<String>,
        file: Option<&str>,
    ) -> Result<(FigureSpec, Schedule), BlockError> {
        let attribute = &|key: &str| attribute(key).or_else(|| self.get(key));
        let step_lines: Vec<_> = self.steps.iter().map(|step| step.line).collect();
        let is_strict = stored::is_strict(self.kind());
        let mut script =
            Script { step_lines: &step_lines, is_strict, has_past: self.has_past, ..Script::default() };
        let mut described = None;
        if self.is_described() {
            let (run, restarts) = described::build_run(self)?;
            described = Some(run);
            script.restarts = restarts;
        }
        if is_strict {
            limits::check_actions(&self.actions)?;
        }
        let run = |script: &Script<'_>| {
            resolve(attribute, file, described.clone(), script).map_err(|error| self.locate(error))
        };
        let (mut spec, mut schedule) = run(&script)?;
        if is_strict
            && let Some(longest) = stored::fit_waits(limits::excess(&spec.shared), &schedule.elastic_waits)
        {
            script.max_elastic_wait = Some(longest);
            (spec, schedule) = run(&script)?;
        }
        spec.annotations.hides_ages = self.steps.iter().any(|step| step.when.is_some());
        spec.annotations.names_whole_outage = self.has_past;
        if is_strict && let Err(error) = limits::check_length(self, &spec.shared) {
            schedule.mistakes.push(Mistake { error, depends_on_cluster: true });
        }
        schedule.mistakes.extend(self.check_heartbeats(&spec.shared));
        Ok((spec, schedule))
    }

    /// Finds the lines `draw` that name a pod which the story doesn't have.
    fn check_heartbeats(&self, run: &RunLink) -> Vec<Mistake> {
        let check = |step: &StoryStep| {
            let pod = step.heartbeat()?.to_owned();
            let error = run.scenario.start().ok()?.check(&Command::Ready { pod }).err()?;
            Some(Mistake { error: step.draw.as_ref()?.error(error.to_string()), depends_on_cluster: true })
        };
        self.steps.iter().filter_map(check).collect()
    }

    /// What is doubtful in a block that draws.
    pub fn list_warnings(&self, file: Option<&str>) -> Vec<Warning> {
        Draft::from(self.clone()).review(Ok(file)).warnings
    }

    /// Adds the line to an error about one of the block's attributes.
    pub fn locate(&self, error: BlockError) -> BlockError {
        match (error.suspected_keys().into_iter().find_map(|key| self.entry(key)), error) {
            (Some(entry), BlockError::Value { reason, .. }) => entry.error(reason),
            (Some(entry), error) => entry.error(error.to_string()),
            (None, error) => error,
        }
    }
}

#[derive(Clone, Copy)]
struct Attributes<'a>(&'a dyn Fn(&str) -> Option<String>);

impl Attributes<'_> {
    fn get(self, key: &str) -> Option<String> {
        self.0(key)
    }

    fn error(self, key: &'static str, reason: &str) -> BlockError {
        BlockError::Value { key, value: self.get(key).unwrap_or_default(), reason: reason.to_owned() }
    }

    fn parse<T>(
        self,
        key: &'static str,
        advice: &str,
        parse: fn(&str) -> Option<T>,
    ) -> Result<Option<T>, BlockError> {
        self.get(key).map(|value| parse(&value).ok_or_else(|| self.error(key, advice))).transpose()
    }
}

/// `file` is the scenario that the attribute `scenario` or `ring` leads to.
pub fn resolve_options(
    attribute: &dyn Fn(&str) -> Option<String>,
    file: Option<&str>,
) -> Result<FigureSpec, BlockError> {
    let (spec, schedule) = resolve(attribute, file, None, &Script::default())?;
    schedule.without_mistakes().map(|_| spec)
}

fn resolve(
    attribute: &dyn Fn(&str) -> Option<String>,
    file: Option<&str>,
    described: Option<RunLink>,
    script: &Script<'_>,
) -> Result<(FigureSpec, Schedule), BlockError> {
    let attributes = Attributes(attribute);
    let is_described = described.is_some();
    let own = match (if is_described { described } else { cluster::from_attributes(attributes)? }, file) {
        (None, Some(text)) => Some(RunLink::from_file(text)?),
        (cluster, _) => cluster,
    };
    let mut options = match own {
        Some(mut permalink) => {
            let at = attributes.parse("t", "Enter a time such as 1m30s.", parse_time)?;
            let seed = attributes.parse("seed", "Enter a whole number.", |text| text.parse().ok())?;
            permalink.at = at.map_or(permalink.at, |at| Instant::START + at);
            permalink.scenario.seed = seed.unwrap_or(permalink.scenario.seed);
            permalink.observer = attribute("observer").or(permalink.observer);
            FigureSpec::from_permalink(permalink, attribute)?
        }
        None => FigureSpec::from_attributes(attribute)?,
    };
    if !is_described {
        cluster::apply_settings(attributes, &mut options.shared.scenario)?;
    }
    // A story's own cluster runs on Kubernetes. A plain block, and a scenario, keep the runs that stored blocks have.
    if script.is_strict && attribute("ingesters").is_some() {
        options.shared.scenario.settings.supervisor.get_or_insert(Supervisor::StatefulSet);
    }
    if script.has_past && (is_described || attribute("ingesters").is_some()) {
        options.shared.scenario.steps.push(an_hour_of_lines());
        if attribute("t").is_none() {
            options.shared.at = Instant::START + LEAD_TIME;
        }
    }

    let schedule = script.schedule(&attribute("do").unwrap_or_default(), &mut options.shared)?;
    for key in ["observer", "follow"] {
        if let Some(pod) = attribute(key).filter(|pod| !pod.is_empty())
            && let Ok(simulation) = options.shared.scenario.start()
        {
            simulation
                .check(&Command::Ready { pod })
                .map_err(|error| attributes.error(key, &error.to_string()))?;
        }
    }
    if let Some(view) = attribute("view").filter(|view| matches!(view.as_str(), "streams" | "modulo")) {
        options.shared.picture = view;
    }
    options.annotations = schedule.annotations.clone();
    Ok((options, schedule))
}
