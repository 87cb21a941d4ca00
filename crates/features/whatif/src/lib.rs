//! The "What if" feature: questions about a ring that are answered with numbers, either computed exactly or
//! estimated by running the real protocol many times.
//!
//! A question has parameters, one of which varies along the chart's axis. Work that involves randomness is
//! split into jobs. Each run of a job depends only on the seed and the run's index, so the result doesn't
//! depend on how the runs are distributed over processes and cores.
//!
//! Start at [`WhatIfQuery`], or at `survives/` for the survival table.

mod chart;
pub mod cluster;
pub mod compare;
mod counting;
mod example_runs;
pub mod experiment;
mod experiment_link;
mod failure_sample;
mod files;
mod load;
mod metrics;
pub(crate) mod notes;
mod output;
mod page_state;
mod parameter;
mod questions;
pub mod real_cluster;
mod request;
mod run_view;
mod share;
pub mod supplement;
pub mod survives;
#[cfg(test)]
mod tests;
mod unit;

use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Arc;

pub use chart::BarChart;
use cluster::Settings;
pub use counting::estimate::Estimate;
pub use parameter::{AllowedValues, Parameter, SuggestedValue};
pub use request::{AnswerRow, respond, respond_with_progress};
use ringside_cluster::endpoints::ring::{PageError, RingPage};
use ringside_cluster::facts::{ClusterFacts, FindingWords, Outline, SOURCES, SettingError};
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::collect::CollectTree;
use ringside_engine::base::time::WallTime;
use ringside_engine::sim::SimulationError;
use ringside_simulator::setup::tab_cluster::ClusterSource;
use ringside_simulator::setup::trial::WAS;
pub use share::{AnswerSnippets, SITE_PLACEHOLDER};
pub use unit::ChartUnit;

/// The parameters that spell the lifetimes of Loki's folders.
const FOLDER_SETTINGS: [&str; 2] = ["volumes", "storage"];

/// A question together with the values of its parameters.
#[derive(Debug, Clone)]
pub struct WhatIfQuery {
    pub question: &'static Question,
    /// One value for each of the question's parameters, in the same order.
    values: Vec<String>,
    /// The number of simulation runs for each data point. Unused if the answer is computed exactly.
    pub runs: u32,
    /// The seed for every random choice.
    pub seed: u64,
    /// A real ring to start from, instead of a randomly generated one.
    ring: Option<Arc<RingPage>>,
    /// The settings of the cluster for which the question has no parameter, and the sources of all.
    further: Settings,
    /// What `values` and `further` describe.
    cluster: ClusterFacts,
    /// The earlier values of the settings that are on trial, by the names of their parameters.
    trial: Settings,
    /// Whose cluster it is, without the trial.
    source: ClusterSource,
    /// The words of a finding that stops Loki. No link has them, so they are only known while the files are at hand.
    finding: Option<FindingWords>,
    /// The reader's files, against which steps are checked.
    outline: Option<Arc<Outline>>,
    /// It only decides the day on which a new schema period begins.
    now: Option<WallTime>,
}

/// The definition of a question: its parameters, and how its answer is computed.
#[derive(Debug)]
pub struct Question {
    /// The name in URLs and on the command line: `lose-ingesters`.
    pub name: &'static str,
    /// The text after "What if": `I lose ingesters?`
    pub title: &'static str,
    /// The question's parameters.
    pub knobs: &'static [Parameter],
    /// The default number of runs for each point; 0 if the answer is computed exactly.
    pub runs: u32,
    create_jobs: fn(&WhatIfQuery) -> Result<Vec<WhatIfJob>, WhatifError>,
    build_answer: fn(&WhatIfQuery, &[Samples]) -> WhatIfAnswer,
    supplement: fn(&WhatIfQuery) -> supplement::Supplement,
}

/// The raw results for one data point: one list of measurements per run.
pub type Samples = Vec<Vec<f64>>;

/// The simulation that computes one data point of the answer.
#[derive(Debug)]
pub struct WhatIfJob {
    kind: JobKind,
}

#[derive(Debug)]
enum JobKind {
    Scenario(Box<questions::store_outage::ScenarioJob>),
    RollingRestart(Box<questions::restart::RestartPlan>),
    GossipSpread { nodes: usize },
    Growth(Box<[ClusterShape; 2]>),
    Load(Box<load::uneven::LoadModel>),
}

/// The answer to a question: a summary in prose, and the data points behind it.
#[derive(Debug, Clone, PartialEq)]
pub struct WhatIfAnswer {
    /// The answer in a sentence or two.
    pub headline: String,
    /// The explanation for the headline.
    pub detail: String,
    /// One line on how the numbers were obtained.
    pub method: String,
    /// The name of the parameter that varies along the chart's horizontal axis.
    pub axis: &'static str,
    /// The display label of the axis, with its unit.
    pub axis_words: &'static str,
    /// The results, in the order of the axis.
    pub points: Vec<DataPoint>,
    /// The second axis, if two settings vary. `points` is then in row-major order.
    pub grid: Option<SecondAxis>,
    /// The index of the highlighted point, which the headline describes.
    pub marked: usize,
    /// The charted metrics, each as its name and its display label.
    pub charted: &'static [(&'static str, &'static str)],
    /// The unit of the charted metrics.
    pub unit: ChartUnit,
    /// The query string of a link to a simulation that demonstrates the answer.
    pub link: Option<String>,
}

/// The second axis of an answer.
#[derive(Debug, Clone, PartialEq)]
pub struct SecondAxis {
    /// The display label of the axis.
    pub axis_words: String,
    /// The values on this axis, one for each row of points.
    pub rows: Vec<String>,
}

impl WhatIfAnswer {
    /// Each point with the label of its row, if there is a second axis.
    fn points_with_rows(&self) -> impl Iterator<Item = (&DataPoint, Option<&str>)> {
        let rows = self.grid.as_ref().map_or(&[][..], |grid| &grid.rows);
        let column_count = self.points.len() / rows.len().max(1);
        let with_row =
            move |(index, point)| (point, rows.get(index / column_count.max(1)).map(String::as_str));
        self.points.iter().enumerate().map(with_row)
    }
}

/// The results for one value on the axis.
#[derive(Debug, Clone, PartialEq)]
pub struct DataPoint {
    /// The parameter value of this point, as shown on the axis.
    pub at: String,
    /// The name and the estimate of each metric.
    pub metrics: Vec<(&'static str, Estimate)>,
}

impl DataPoint {
    fn estimate(&self, metric: &str) -> Estimate {
        let entry = self.metrics.iter().find(|(name, _)| *name == metric);
        entry.map_or(Estimate::exact(0.0), |(_, estimate)| *estimate)
    }

    fn value(&self, metric: &str) -> f64 {
        self.estimate(metric).value
    }
}

/// Builds one data point for each axis value. `compute_metrics` derives a point's metrics from its runs.
fn build_points<'v>(
    axis_values: impl IntoIterator<Item = &'v str>,
    samples: &[Samples],
    compute_metrics: impl Fn(&Samples) -> Vec<(&'static str, Estimate)>,
) -> Vec<DataPoint> {
    let to_point =
        |(label, runs): (&str, &Samples)| DataPoint { at: label.into(), metrics: compute_metrics(runs) };
    axis_values.into_iter().zip(samples).map(to_point).collect()
}

/// An error in a what-if query, or in the simulations that answer it.
#[derive(Debug, thiserror::Error)]
pub enum WhatifError {
    /// The question name is unknown.
    #[error("there is no question {0:?}: ask for {names}", names = question_names())]
    Question(String),
    /// The question has no parameter with this name.
    #[error("{question} has no setting {name:?}: there {are}", are = describe_parameters(question))]
    Setting { question: &'static str, name: String },
    /// The ingester name is unknown. `known` lists the valid names.
    #[error("No ingester called {name:?}. Use {known}.")]
    Ingester { name: String, known: String },
    /// A parameter has an invalid value.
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
    Link(#[from] ringside_simulator::share::LinkError),
    /// The `/ring` response can't be parsed.
    #[error("the ring: {0}")]
    Page(#[from] PageError),
    /// The named question can't use a real ring as its input.
    #[error("{0} can't start from the ring of a page; lose-ingesters and compare can")]
    NoStart(&'static str),
    /// No instance of the real ring has tokens, so it isn't the ingester ring.
    #[error(
        "no instance of this ring has tokens, so this is not the ingesters' ring: use the page /ring of an \
         ingester"
    )]
    NoTokens,
    #[error(transparent)]
    Tokens(#[from] ringside_engine::dskit::ring::SpreadMinimizingError),
    #[error("{0}")]
    Scenario(#[from] ringside_engine::sim::ScenarioError),
}

impl From<SettingError> for WhatifError {
    fn from(SettingError { name, value, allowed }: SettingError) -> Self {
        Self::Value { name: name.to_owned(), value, allowed }
    }
}

/// All questions, in display order.
pub const QUESTIONS: [&Question; 12] = [
    &survives::SURVIVES,
    &compare::COMPARE,
    &questions::ingester_loss::LOSE_INGESTERS,
    &questions::zone_loss::LOSE_A_ZONE,
    &questions::replication_factor::REPLICATION_FACTOR,
    &questions::growth::ADD_INGESTERS,
    &questions::restart::RESTART,
    &questions::heartbeats::HEARTBEATS,
    &questions::timing::CLUSTER_SIZE,
    &questions::store_outage::STORE,
    &questions::hot_stream::HOT_STREAM,
    &questions::custom::CUSTOM,
];

fn question_names() -> String {
    ringside_engine::base::text::format_list(
        &QUESTIONS.into_iter().map(|question| question.name).collect::<Vec<_>>(),
    )
}

fn describe_parameters(question_name: &str) -> String {
    let question = QUESTIONS.into_iter().find(|candidate| candidate.name == question_name);
    let names = question.into_iter().flat_map(|question| question.knobs).map(|parameter| parameter.name);
    format!("are {}", ringside_engine::base::text::format_list(&names.into_iter().collect::<Vec<_>>()))
}

impl Question {
    /// Whether its answer is a chart over one setting. The table and the comparison have pages of their own.
    pub fn is_charted(&self) -> bool {
        ![survives::SURVIVES.name, compare::COMPARE.name].contains(&self.name)
    }
}

impl WhatIfQuery {
    /// Creates a query for the question called `name`, with default values.
    pub fn new(name: &str) -> Result<Self, WhatifError> {
        let question = QUESTIONS.into_iter().find(|question| question.name == name);
        let question = question.ok_or_else(|| WhatifError::Question(name.chars().take(40).collect()))?;
        Ok(Self::of(question))
    }

    fn of(question: &'static Question) -> Self {
        let values = question.knobs.iter().map(|parameter| parameter.default.to_owned()).collect();
        let mut query = Self {
            question,
            values,
            runs: question.runs,
            seed: 1,
            ring: None,
            further: Settings::new(),
            cluster: ClusterFacts::BLANK,
            trial: Settings::new(),
            source: ClusterSource::Link,
            finding: None,
            outline: None,
            now: None,
        };
        query.cluster = query.read_cluster("").unwrap_or(ClusterFacts::BLANK);
        query
    }

    /// Validates and sets the value of a parameter. A question about a cluster takes all settings of one.
    pub fn set(&mut self, name: &str, value: &str) -> Result<(), WhatifError> {
        let number = parameter::time_to_number(name, value);
        let value = number.as_deref().unwrap_or(value);
        match self.question.knobs.iter().position(|parameter| parameter.name == name) {
            Some(index) => self.set_parameter(index, value)?,
            None if self.takes_further(name) && name.starts_with(WAS) => self.mark_change(name, value)?,
            None if self.takes_further(name) => {
                let value = value.trim();
                ClusterFacts::read(&|other| if other == name { value } else { "" })?;
                self.further.insert(name.to_owned(), value.to_owned());
                self.further.retain(|name, value| !ClusterFacts::is_implied(name, value));
            }
            None => {
                let name = name.chars().take(40).collect();
                return Err(WhatifError::Setting { question: self.question.name, name });
            }
        }
        self.cluster = self.read_cluster("")?;
        Ok(())
    }

    fn takes_further(&self, name: &str) -> bool {
        let setting = name.strip_prefix(WAS).unwrap_or(name);
        name == SOURCES || ClusterFacts::is_setting(setting) && self.setting("ingesters").is_some()
    }

    fn set_parameter(&mut self, index: usize, value: &str) -> Result<(), WhatifError> {
        let name = self.question.knobs[index].name;
        let value = self.question.knobs[index].parse(value)?;
        if let Some(page) = &self.ring
            && !self.is_comparison()
        {
            // A real ring fixes the number of ingesters. Its zones can only be kept or turned off.
            let (zone_count, current) = (page.zones().len().to_string(), &self.values[index]);
            let allowed = match name {
                "ingesters" if value != *current => Some(current.clone()),
                "zones" if !["0", &*zone_count].contains(&&*value) => Some(format!("0 or {zone_count}")),
                _ => None,
            };
            if let Some(allowed) = allowed {
                let allowed = format!("{allowed}, as the ring of the page has");
                return Err(WhatifError::Value { name: name.into(), value, allowed });
            }
        }
        self.values[index] = value;
        Ok(())
    }

    /// Uses a real ring instead of a random one, and asks what happens if one more ingester is lost. If the
    /// ring has several zones, zone awareness is assumed unless `zones` is set to 0. A comparison only takes
    /// the numbers of ingesters and zones, and the states.
    pub fn use_real_ring(&mut self, page: RingPage) -> Result<(), WhatifError> {
        if !self.is_comparison() && self.question.name != questions::ingester_loss::LOSE_INGESTERS.name {
            return Err(WhatifError::NoStart(self.question.name));
        }
        let instances = &page.desc.ingesters;
        if instances.values().all(|instance| instance.tokens.is_empty()) {
            return Err(WhatifError::NoTokens);
        }
        let zone_count = page.zones().len();
        self.ring = None;
        for (name, value) in [("ingesters", instances.len()), ("zones", zone_count)] {
            self.set(name, &value.to_string())?;
            self.settle(name);
        }
        if self.is_comparison() {
            let count = cluster::ring_state::inactive_entries(&page).len();
            self.set(cluster::ring_state::NOT_ACTIVE.name, &count.to_string())?;
            // Only the entries that need repair have to be named.
            self.ring = (count > 0).then(|| Arc::new(page));
        } else {
            self.set("lost", "1")?;
            self.ring = Some(Arc::new(page));
        }
        Ok(())
    }

    fn blank_comparison() -> Self {
        Self::of(&compare::COMPARE)
    }

    fn blank_survival() -> Self {
        Self::of(&survives::SURVIVES)
    }

    fn is_comparison(&self) -> bool {
        self.question.name == compare::COMPARE.name
    }

    fn is_survival(&self) -> bool {
        self.question.name == survives::SURVIVES.name
    }

    /// The same query with other values. It leaves out those that the question refuses.
    fn with(&self, settings: &[(&str, &str)]) -> Self {
        let mut query = self.clone();
        for (name, value) in settings {
            let _ = query.change(name, value);
        }
        query
    }

    /// Unlike `set`, it replaces the lifetimes that the earlier `volumes` or `storage` stood for.
    fn change(&mut self, name: &str, value: &str) -> Result<(), WhatifError> {
        let earlier = self.cluster.clone();
        let earlier_value = self.text_value(name).to_owned();
        self.set(name, value)?;

        let value = self.text_value(name);
        let is_overruled = self.cluster.get(name).assumed().is_some_and(|read| read != value);
        if FOLDER_SETTINGS.contains(&name) && (value != earlier_value || is_overruled && name == "volumes") {
            let changed = earlier.with(name, value);
            self.edit_cluster(|cluster| *cluster = changed);
        }
        Ok(())
    }

    /// Each parameter with its current value.
    pub fn settings(&self) -> impl Iterator<Item = (&'static Parameter, &str)> {
        self.question.knobs.iter().zip(self.values.iter().map(String::as_str))
    }

    fn setting(&self, name: &str) -> Option<(&'static Parameter, &str)> {
        let index = self.question.knobs.iter().position(|parameter| parameter.name == name)?;
        Some((&self.question.knobs[index], self.values.get(index)?))
    }

    /// The value of the setting called `name`; empty if the query doesn't have it.
    fn text_value(&self, name: &str) -> &str {
        self.setting(name).map_or_else(|| cluster::carry::value(&self.further, name), |(_, value)| value)
    }

    /// The value of the parameter called `name` as a number; 0 if it is missing or isn't a number.
    fn number_value(&self, name: &str) -> usize {
        self.text_value(name).parse().unwrap_or_default()
    }

    /// A setting whose name starts with `prefix` replaces the one without it, unless it is empty.
    fn read_cluster(&self, prefix: &str) -> Result<ClusterFacts, SettingError> {
        let value = |name: &str| match self.text_value(&format!("{prefix}{name}")) {
            "" => self.text_value(name),
            given => given,
        };
        let mut cluster = ClusterFacts::read(&|name| {
            if FOLDER_SETTINGS.contains(&name) { self.text_value(name) } else { value(name) }
        })?;
        for name in FOLDER_SETTINGS.into_iter().filter(|name| value(name) != self.text_value(name)) {
            cluster = cluster.with(name, value(name));
        }
        Ok(cluster)
    }

    /// Changes the sources, or the settings for which the question has no parameter.
    fn edit_cluster(&mut self, edit: impl FnOnce(&mut ClusterFacts)) {
        edit(&mut self.cluster);
        let written = self.cluster.write();
        // A stated lifetime may have overruled these.
        for (name, value) in written.iter().filter(|(name, _)| FOLDER_SETTINGS.contains(name)) {
            if let Some(index) = self.question.knobs.iter().position(|parameter| parameter.name == *name) {
                self.values[index].clone_from(value);
            }
        }
        let further = written.into_iter().filter(|(name, _)| self.setting(name).is_none());
        self.further = further.map(|(name, value)| (name.to_owned(), value)).collect_tree();
    }

    /// After this, the setting is neither a default nor unknown.
    fn settle(&mut self, name: &str) {
        self.edit_cluster(|cluster| cluster.settle(name));
    }

    fn shape(&self) -> ClusterShape {
        ClusterShape::settle(&self.cluster)
    }

    fn bytes_per_second(&self) -> f64 {
        parameter::parse_daily_volume(self.text_value("per_day"))
            .unwrap_or(self.number_value("megabytes") as f64 * 1e6)
    }

    fn tenant(&self) -> load::streams::Tenant {
        load::streams::Tenant {
            streams: self.number_value("streams"),
            limit: self.number_value("stream_limit"),
        }
    }

    /// Returns the values for an axis, and the index of the chosen value among them. The values are the
    /// parameter's suggestions plus the chosen value, sorted.
    fn axis_values(&self, name: &str) -> (Vec<String>, usize) {
        self.axis_through(name, self.number_value(name))
    }

    fn axis_through(&self, name: &str, chosen: usize) -> (Vec<String>, usize) {
        let suggestions = self.setting(name).map_or(&[][..], |(parameter, _)| parameter.offered);
        let numbers = suggestions.iter().filter_map(|suggestion| suggestion.parse().ok()).chain([chosen]);
        let axis: BTreeSet<usize> = numbers.into_iter().collect_tree();
        (axis.iter().map(ToString::to_string).collect(), axis.range(..chosen).count())
    }

    /// The index of the chosen value among the allowed values of a `OneOf` parameter.
    fn choice_index(&self, name: &str) -> usize {
        let index_of = |(parameter, value): (&Parameter, &str)| match parameter.choice {
            AllowedValues::OneOf(values) => values.iter().position(|allowed| *allowed == value),
            AllowedValues::Number(..) | AllowedValues::Text { .. } => None,
        };
        self.setting(name).and_then(index_of).unwrap_or_default()
    }

    /// The simulations to run, one for each point; empty if the answer is computed exactly.
    pub fn jobs(&self) -> Result<Vec<WhatIfJob>, WhatifError> {
        (self.question.create_jobs)(self)
    }

    /// Builds the answer from the results of the jobs.
    pub fn build_answer(&self, samples: &[Samples]) -> WhatIfAnswer {
        let mut answer = (self.question.build_answer)(self, samples);
        // These have it already, because their pages and their Markdown don't come through here.
        if !self.is_comparison() && !self.is_survival() {
            answer.headline.insert_str(0, &self.condition());
        }
        match samples.iter().map(Vec::len).max() {
            Some(1) => WhatIfAnswer { method: "First estimate, from one run of each point".into(), ..answer },
            _ => answer,
        }
    }

    /// Runs all jobs on the current thread and builds the answer.
    pub fn answer(&self) -> Result<WhatIfAnswer, WhatifError> {
        let run = |job: &WhatIfJob| job.run(self.seed, 0..self.runs);
        let samples = self.jobs()?.iter().map(run).collect::<Result<Vec<_>, _>>()?;
        Ok(self.build_answer(&samples))
    }
}

impl WhatIfJob {
    /// Executes the runs whose indices are in `run_indices`.
    pub fn run(&self, seed: u64, run_indices: Range<u32>) -> Result<Samples, WhatifError> {
        let run = |run_index: u32| match &self.kind {
            JobKind::Scenario(job) => job.run(seed, run_index),
            JobKind::RollingRestart(rollout) => rollout.sample(seed, run_index),
            JobKind::GossipSpread { nodes } => {
                Ok(questions::timing::measure_gossip_spread(*nodes, seed, run_index))
            }
            JobKind::Growth(shapes) => Ok(questions::growth::sample(shapes, seed, run_index)),
            JobKind::Load(load) => Ok(load.measure(seed, run_index).0.encode()),
        };
        run_indices.map(run).collect()
    }
}
