//! "Try a change": runs an experiment, and presents it as a page, as text and as an image.
//!
//! `Study` knows which runs are still missing. Threads or workers make them, in any order, and hand them in.

mod cost;
mod image;
mod menus;
mod page;
mod pictures;
pub mod presets;
mod report;
pub(crate) mod request;
mod settings;
#[cfg(test)]
mod tests;
mod text;

use std::collections::BTreeMap;

use ringside_change::event::Event;
use ringside_change::experiment::Side;
use ringside_change::experiment::incident::{Incident, describe_all};
use ringside_change::experiment::plot::Plot;
use ringside_change::experiment::rule::{Difference, FEW_SEEDS, MANY_SEEDS, do_all_agree, find_differences};
use ringside_change::experiment::run::RunSummary;
use ringside_cluster::facts::ClusterFacts;
use ringside_engine::base::text::capitalize;
use ringside_engine::sim::SimulationError;
use ringside_figure::block::experiment::Experiment;
use ringside_figure::block::{BlockError, FigureBlock};
use serde::{Deserialize, Serialize};
use xxhash_rust::xxh64::xxh64;

use crate::WhatIfQuery;
pub use crate::experiment_link::{PAGE, block_in_link};
use crate::experiment_link::{address_of, cluster_lines};
use crate::run_view::link_to_run;
use crate::survives::table::QueryTable;

pub struct Study {
    experiment: Experiment,
    /// For each cluster on which requests fail without any event, the table's headline and its reason.
    breakdowns: Vec<Option<[String; 2]>>,
    /// The first has the block's own events. The others are tried for the cost.
    probes: Vec<Probe>,
    /// By the keys of their jobs.
    runs: BTreeMap<String, Run>,
}

/// Some events on each cluster.
struct Probe {
    incidents: Vec<Incident>,
    plots: Vec<Plot>,
    /// Equal for equal runs, also in another experiment.
    keys: Vec<u64>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Job {
    pub key: String,
    probe: usize,
    side: Side,
    seed: u64,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Run {
    summary: RunSummary,
    /// The query string with which Simulate plays it.
    link: String,
}

/// How far a study goes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Depth {
    Headline,
    Cost,
}

fn to_query(facts: &ClusterFacts) -> Option<WhatIfQuery> {
    WhatIfQuery::from_link(&format!("survives.html?{}", String::from(facts.clone()))).ok()
}

fn find_breakdown(facts: &ClusterFacts) -> Option<[String; 2]> {
    let table = QueryTable::new(&to_query(facts)?);
    table.is_broken().then(|| table.verdict())
}

impl Probe {
    /// `actions` stands for the events, if a block has none.
    fn new(experiment: &Experiment, incidents: Vec<Incident>, plots: Vec<Plot>, actions: &str) -> Self {
        let to_key = |(facts, plot): (&ClusterFacts, &Plot)| {
            let events = describe_all(&incidents, plot.shape);
            xxh64(
                format!("{} {events} {actions} {}", String::from(facts.clone()), plot.pod_seconds())
                    .as_bytes(),
                0,
            )
        };
        Self { keys: experiment.clusters.iter().zip(&plots).map(to_key).collect(), incidents, plots }
    }

    fn key(&self, side: Side, seed: u64) -> String {
        format!("{:x}-{seed}", self.keys[side as usize])
    }

    fn disturbs_gossip(&self) -> bool {
        self.incidents.iter().any(|incident| incident.disturbs_gossip())
    }
}

impl Study {
    pub fn new(block: &FigureBlock) -> Result<Self, BlockError> {
        let mut study = Self::without_costs(block)?;
        if study.has_two_sides() {
            study.add_other_events();
        }
        Ok(study)
    }

    /// Quicker than `new`, and enough for the headline.
    fn without_costs(block: &FigureBlock) -> Result<Self, BlockError> {
        let experiment = block.to_experiment()?;
        let breakdowns = experiment.clusters.iter().map(find_breakdown).collect();
        let actions = block.get("do").unwrap_or_default();
        let own =
            Probe::new(&experiment, experiment.incidents.clone(), experiment.plots.clone(), actions.trim());
        Ok(Self { experiment, breakdowns, probes: vec![own], runs: BTreeMap::new() })
    }

    fn add_other_events(&mut self) {
        let experiment = &self.experiment;
        let two_down = Incident { timer_secs: Some(180), ..Event::Death { zones: 0, pods: 2 }.into() };
        let [today, changed] = [experiment.shapes[0], experiment.shapes[1]];
        // The change may also bring an event that can't happen today.
        let new_ones = Incident::offered(changed).filter(|incident| !incident.is_possible(today));
        let others =
            Incident::offered(today).chain(new_ones).chain([Event::Crash { pods: 2 }.into(), two_down]);
        // Scaling to one number removes more pods from the larger cluster, which is no cost of its size.
        let is_fair = |incident: &Incident| {
            today.ingesters == changed.ingesters || !matches!(incident.event, Event::Scale { .. })
        };
        for incident in others.filter(|incident| experiment.incidents != [*incident]).filter(is_fair) {
            // Some need more pods than there are.
            let plots = experiment.plot(&[incident]);
            self.probes.extend(plots.map(|plots| Probe::new(experiment, vec![incident], plots, "")));
        }
    }

    /// The runs to make next. It is empty once the study is done.
    pub fn jobs(&self, depth: Depth) -> Vec<Job> {
        let own = self.missing_jobs(0);
        if own.is_empty() && depth == Depth::Cost {
            (1..self.probes.len()).flat_map(|probe| self.missing_jobs(probe)).collect()
        } else {
            own
        }
    }

    pub fn run(&self, job: &Job) -> Result<Run, SimulationError> {
        let probe = &self.probes[job.probe.min(self.probes.len() - 1)];
        let plot = &probe.plots[(job.side as usize).min(probe.plots.len() - 1)];
        let (outcome, recorded) = plot.record(job.seed)?;
        let title = match describe_all(&probe.incidents, plot.shape) {
            events if events.is_empty() => "Your actions".to_owned(),
            events => capitalize(&events),
        };
        Ok(Run {
            link: link_to_run(&recorded, plot.shape, &title),
            summary: RunSummary::new(outcome, recorded),
        })
    }

    pub fn hand_in(&mut self, job: Job, run: Run) {
        self.runs.insert(job.key, run);
    }

    /// The clusters that work without an event.
    fn working_sides(&self) -> impl Iterator<Item = Side> {
        Side::BOTH
            .into_iter()
            .zip(&self.breakdowns)
            .filter(|(_, breakdown)| breakdown.is_none())
            .map(|(side, _)| side)
    }

    fn has_two_sides(&self) -> bool {
        self.working_sides().count() == 2
    }

    /// From seed 1 up to the first that is missing.
    fn runs_of(&self, probe: usize, side: Side) -> Vec<&Run> {
        let seeds = 1..=if self.working_sides().any(|other| other == side) { MANY_SEEDS as u64 } else { 0 };
        seeds.map_while(|seed| self.runs.get(&self.probes[probe].key(side, seed))).collect()
    }

    /// As many as the rule asks for, even if an earlier experiment has made more.
    fn summaries(&self, probe: usize) -> [Vec<&RunSummary>; 2] {
        let count = self.seed_count(probe);
        Side::BOTH
            .map(|side| self.runs_of(probe, side).into_iter().take(count).map(|run| &run.summary).collect())
    }

    /// How many seeds the runs so far call for.
    fn seed_count(&self, probe: usize) -> usize {
        let sides: Vec<Vec<_>> = self
            .working_sides()
            .map(|side| self.runs_of(probe, side).into_iter().map(|run| &run.summary).collect())
            .collect();
        let done = sides.iter().map(Vec::len).min().unwrap_or(0);
        if done == 0 {
            return 1;
        } else if self.probes[probe].disturbs_gossip() {
            return MANY_SEEDS;
        } else if probe > 0 && find_differences([&sides[0][..1], &sides[1][..1]]).is_empty() {
            return 1;
        }
        let is_steady = done < FEW_SEEDS || sides.iter().all(|runs| do_all_agree(&runs[..FEW_SEEDS]));
        if is_steady { FEW_SEEDS } else { MANY_SEEDS }
    }

    fn missing_jobs(&self, probe: usize) -> Vec<Job> {
        let to_job = |seed, side| Job { key: self.probes[probe].key(side, seed), probe, side, seed };
        let seeds = 1..=self.seed_count(probe) as u64;
        let jobs = seeds.flat_map(|seed| self.working_sides().map(move |side| to_job(seed, side)));
        jobs.filter(|job| !self.runs.contains_key(&job.key)).collect()
    }

    fn is_done(&self, depth: Depth) -> bool {
        self.jobs(depth).is_empty()
    }

    fn differences(&self, probe: usize) -> Vec<Difference> {
        let [today, changed] = self.summaries(probe);
        if today.is_empty() || changed.is_empty() { Vec::new() } else { find_differences([&today, &changed]) }
    }

    /// Whether no run of a cluster differs from another of the same.
    fn is_steady(&self) -> bool {
        self.summaries(0).iter().all(|runs| do_all_agree(runs))
    }
}
