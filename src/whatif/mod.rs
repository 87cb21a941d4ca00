//! What if: questions about a ring that are answered in numbers, counted exactly or by running the real protocol many times.
//!
//! A question has knobs and an axis. Where something is left to chance it is split into [`Job`]s, whose runs depend on the
//! seed and their number alone: which process runs them, and on how many processors, makes no difference.

mod chart;
mod counting;
mod example_runs;
mod output;
mod parameter;
mod questions;
mod request;
mod share;
#[cfg(test)]
mod tests;
mod unit;

use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Arc;

pub use chart::Bars;
pub use counting::estimate::Estimate;
pub use parameter::{Choice, Knob, Offer};
pub use request::respond;
pub use share::SITE;
pub use unit::Unit;

use crate::cluster::endpoints::ring::{PageError, RingPage};
use crate::sim::SimulationError;
use crate::sim::experiment::rolling_update::Rolling;

/// A question with the values of its settings.
#[derive(Debug, Clone)]
pub struct Asked {
    /// The question.
    pub question: &'static Question,
    /// The values of its knobs, in their order.
    values: Vec<String>,
    /// The number of runs for each point, if the answer comes from runs.
    pub runs: u32,
    /// Decides every random choice.
    pub seed: u64,
    /// The ring to start from, instead of one that is drawn.
    ring: Option<Arc<RingPage>>,
}

/// A kind of question.
#[derive(Debug)]
pub struct Question {
    /// The name in addresses and on the command line: `lose-ingesters`.
    pub name: &'static str,
    /// The text after "What if": `I lose ingesters?`
    pub title: &'static str,
    /// Its settings.
    pub knobs: &'static [Knob],
    /// The default number of runs for each point; 0 if the answer is counted.
    pub runs: u32,
    jobs: fn(&Asked) -> Result<Vec<Job>, WhatifError>,
    conclude: fn(&Asked, &[Samples]) -> Answer,
}

/// The copies of a stream in questions that are not about the replication factor.
const COPIES: usize = 3;

/// The results of the runs of a point, each a list of numbers.
pub type Samples = Vec<Vec<f64>>;

/// The simulation behind one point of the axis.
#[derive(Debug)]
pub struct Job {
    /// Runs it once.
    run: Work,
}

#[derive(Debug)]
enum Work {
    Simulated(Box<questions::store_outage::Simulated>),
    Rolling(Box<Rolling>),
    Spread { nodes: usize },
    Grown(questions::growth::Growth),
    Loaded(questions::hot_stream::Load),
}

/// The answer: a sentence, and the numbers behind it.
#[derive(Debug, Clone, PartialEq)]
pub struct Answer {
    /// The answer itself.
    pub headline: String,
    /// The reason, in a sentence or two.
    pub detail: String,
    /// The method, in a line.
    pub method: String,
    /// The setting that differs from point to point.
    pub axis: &'static str,
    /// The same in words, with its unit.
    pub axis_words: &'static str,
    /// In the order of the axis.
    pub points: Vec<Point>,
    /// The second setting, if two vary. Its rows follow each other in `points`.
    pub grid: Option<Grid>,
    /// The point that the headline is about.
    pub marked: usize,
    /// The metrics of the chart, with their names.
    pub charted: &'static [(&'static str, &'static str)],
    /// The unit of the charted metrics.
    pub unit: Unit,
    /// A run in the simulator that shows it, as the query of a link.
    pub link: Option<String>,
}

/// The second axis of an answer.
#[derive(Debug, Clone, PartialEq)]
pub struct Grid {
    /// Its name.
    pub axis_words: String,
    /// Its values: a row of points each.
    pub rows: Vec<String>,
}

impl Answer {
    /// The points with their row, if there are rows.
    fn places(&self) -> impl Iterator<Item = (&Point, Option<&str>)> {
        let rows = self.grid.as_ref().map_or(&[][..], |grid| &grid.rows);
        let columns = self.points.len() / rows.len().max(1);
        let place = move |(place, point)| (point, rows.get(place / columns.max(1)).map(String::as_str));
        self.points.iter().enumerate().map(place)
    }
}

/// The results at one place of the axis.
#[derive(Debug, Clone, PartialEq)]
pub struct Point {
    /// The value on the axis.
    pub at: String,
    /// The metrics.
    pub metrics: Vec<(&'static str, Estimate)>,
}

impl Point {
    fn estimate(&self, metric: &str) -> Estimate {
        let known = self.metrics.iter().find(|(name, _)| *name == metric);
        known.map_or(Estimate::exact(0.0), |(_, estimate)| *estimate)
    }

    fn get(&self, metric: &str) -> f64 {
        self.estimate(metric).value
    }
}

/// The points of an axis with these values, given the runs of each.
fn points<'v>(
    values: impl IntoIterator<Item = &'v str>,
    samples: &[Samples],
    metrics: impl Fn(&Samples) -> Vec<(&'static str, Estimate)>,
) -> Vec<Point> {
    let point = |(at, runs): (&str, &Samples)| Point { at: at.into(), metrics: metrics(runs) };
    values.into_iter().zip(samples).map(point).collect()
}

/// Why a question has no answer.
#[derive(Debug, thiserror::Error)]
pub enum WhatifError {
    #[error("there is no question {0:?}: ask for {names}", names = names())]
    Question(String),
    #[error("{question} has no setting {name:?}: there {are}", are = settings(question))]
    Setting { question: &'static str, name: String },
    #[error("No ingester called {name:?}. Use {known}.")]
    Ingester { name: String, known: String },
    #[error("{name} can't be {value:?}: it takes {allowed}")]
    Value { name: String, value: String, allowed: String },
    #[error(
        "this is not a question: {0}; write {{\"name\": \"lose-ingesters\", \"settings\": {{\"ingesters\": \
         12}}}}"
    )]
    Json(#[from] serde_json::Error),
    #[error("this can't be simulated: {0}")]
    Simulation(#[from] SimulationError),
    #[error(transparent)]
    Link(#[from] crate::simulator::share::LinkError),
    #[error("the ring: {0}")]
    Page(#[from] PageError),
    #[error("{0} can't start from the ring of a page; lose-ingesters can")]
    NoStart(&'static str),
    #[error(
        "no instance of this ring has tokens, so this is not the ingesters' ring: use the page /ring of an \
         ingester"
    )]
    NoTokens,
    #[error(transparent)]
    Tokens(#[from] crate::dskit::ring::SpreadMinimizingError),
    #[error("{0}")]
    Scenario(#[from] crate::sim::ScenarioError),
}

/// All questions, in the order in which they are shown.
pub const QUESTIONS: [&Question; 10] = [
    &questions::ingester_loss::INGESTERS,
    &questions::zone_loss::ZONE,
    &questions::replication_factor::REPLICATION_FACTOR,
    &questions::growth::ADD_INGESTERS,
    &questions::restart::RESTART,
    &questions::timing::HEARTBEATS,
    &questions::timing::SIZE,
    &questions::store_outage::STORE,
    &questions::hot_stream::HOT_STREAM,
    &questions::custom::CUSTOM,
];

fn names() -> String {
    crate::base::text::list(&QUESTIONS.map(|question| question.name))
}

fn settings(question: &str) -> String {
    let question = QUESTIONS.iter().find(|known| known.name == question);
    let names = question.into_iter().flat_map(|question| question.knobs).map(|knob| knob.name);
    format!("are {}", crate::base::text::list(&Vec::from_iter(names)))
}

impl Asked {
    /// A question as it is opened.
    pub fn new(name: &str) -> Result<Self, WhatifError> {
        let question = QUESTIONS.into_iter().find(|question| question.name == name);
        let question = question.ok_or_else(|| WhatifError::Question(name.chars().take(40).collect()))?;
        let values = question.knobs.iter().map(|knob| knob.default.to_owned()).collect();
        Ok(Self { question, values, runs: question.runs, seed: 1, ring: None })
    }

    /// Changes a setting.
    pub fn set(&mut self, name: &str, value: &str) -> Result<(), WhatifError> {
        let place = self.question.knobs.iter().position(|knob| knob.name == name).ok_or_else(|| {
            WhatifError::Setting { question: self.question.name, name: name.chars().take(40).collect() }
        })?;
        let value = self.question.knobs[place].read(value)?;
        if let Some(page) = &self.ring {
            // Without the ring's own zones there are none.
            let (zones, own) = (page.zones().len().to_string(), &self.values[place]);
            let allowed = match name {
                "ingesters" if value != *own => Some(own.clone()),
                "zones" if !["0", &*zones].contains(&&*value) => Some(format!("0 or {zones}")),
                _ => None,
            };
            if let Some(allowed) = allowed {
                let allowed = format!("{allowed}, as the ring of the page has");
                return Err(WhatifError::Value { name: name.into(), value, allowed });
            }
        }
        self.values[place] = value;
        Ok(())
    }

    /// Starts from the ring of a page: what if one more is lost? Zones count if it has several, until `zones` is 0.
    pub fn start_from(&mut self, page: RingPage) -> Result<(), WhatifError> {
        if self.question.name != questions::ingester_loss::INGESTERS.name {
            return Err(WhatifError::NoStart(self.question.name));
        }
        let instances = &page.desc.ingesters;
        if instances.values().all(|instance| instance.tokens.is_empty()) {
            return Err(WhatifError::NoTokens);
        }
        let zones = page.zones().len();
        self.ring = None;
        for (name, value) in [("ingesters", instances.len()), ("zones", zones), ("lost", 1)] {
            self.set(name, &value.to_string())?;
        }
        self.ring = Some(Arc::new(page));
        Ok(())
    }

    /// The settings with their values.
    pub fn settings(&self) -> impl Iterator<Item = (&'static Knob, &str)> {
        self.question.knobs.iter().zip(self.values.iter().map(String::as_str))
    }

    fn text(&self, name: &str) -> &str {
        self.settings().find(|(knob, _)| knob.name == name).map_or("", |(_, value)| value)
    }

    fn number(&self, name: &str) -> usize {
        self.text(name).parse().unwrap_or_default()
    }

    /// The values of an axis: the numbers that a page offers for a setting, and the chosen one, whose place comes with them.
    fn axis(&self, name: &str) -> (Vec<String>, usize) {
        let offered =
            self.settings().find(|(knob, _)| knob.name == name).map_or(&[][..], |(knob, _)| knob.offered);
        let chosen = self.number(name);
        let numbers = offered.iter().filter_map(|one| one.parse().ok()).chain([chosen]);
        let axis = BTreeSet::<usize>::from_iter(numbers);
        (axis.iter().map(ToString::to_string).collect(), axis.range(..chosen).count())
    }

    /// Which of the few values of a setting was chosen.
    fn place(&self, name: &str) -> usize {
        let place = |(knob, value): (&Knob, &str)| match knob.choice {
            Choice::OneOf(values) => values.iter().position(|one| *one == value),
            Choice::Number(..) | Choice::Text { .. } => None,
        };
        self.settings().find(|(knob, _)| knob.name == name).and_then(place).unwrap_or_default()
    }

    /// The simulations to run, one for each point; empty if the answer is counted.
    pub fn jobs(&self) -> Result<Vec<Job>, WhatifError> {
        (self.question.jobs)(self)
    }

    /// The answer, given the results of the jobs.
    pub fn conclude(&self, samples: &[Samples]) -> Answer {
        let answer = (self.question.conclude)(self, samples);
        match samples.iter().map(Vec::len).max() {
            Some(1) => Answer { method: "First estimate, from one run of each point".into(), ..answer },
            _ => answer,
        }
    }

    /// Runs all jobs here and now, and answers.
    pub fn answer(&self) -> Result<Answer, WhatifError> {
        let run = |job: &Job| job.run(self.seed, 0..self.runs);
        let samples = self.jobs()?.iter().map(run).collect::<Result<Vec<_>, _>>()?;
        Ok(self.conclude(&samples))
    }
}

impl Job {
    /// The runs with these numbers.
    pub fn run(&self, seed: u64, numbers: Range<u32>) -> Result<Samples, WhatifError> {
        let run = |number: u32| match &self.run {
            Work::Simulated(simulated) => simulated.run(seed, number),
            Work::Rolling(rolling) => questions::restart::sample(rolling, seed, number),
            Work::Spread { nodes } => Ok(questions::timing::spread(*nodes, seed, number)),
            Work::Grown(growth) => Ok(growth.draw(seed, number)),
            Work::Loaded(load) => Ok(load.draw(seed, number)),
        };
        numbers.map(run).collect()
    }
}
