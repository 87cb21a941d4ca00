//! Reads the lines `event` and `compare`, which make an experiment of a block.

use ringside_change::event::Event;
use ringside_change::experiment::Side;
use ringside_change::experiment::incident::{Incident, Parameter, write_time};
use ringside_change::experiment::plot::{Plot, Terms, TooFewPods};
use ringside_change::release::to_cluster;
use ringside_change::words::count_pods;
use ringside_cluster::facts::times::{SETTINGS_IN_SECONDS, parse_time};
use ringside_cluster::facts::tuning::Tunable;
use ringside_cluster::facts::{ClusterFacts, Fact, Named, OTHER_TARGETS, SOURCES};
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::text::format_list;
use ringside_engine::base::time::Instant;
use ringside_simulator::share::experiment::MAX_INGESTERS;

use super::described::{self, read_cluster, read_value};
use super::keys::to_key;
use super::limits::MAX_POD_SECONDS;
use super::reset::{DEFAULT, read_settings};
use super::syntax::Entry;
pub use super::syntax::split_pairs;
use super::{BlockError, FigureBlock};

pub const MAX_EVENTS: usize = 4;
pub const MAX_CHANGES: usize = 6;
const MAX_SECS: u64 = 3_600;
/// They spell the lifetimes of Loki's folders, so they also replace other lines.
const FOLDER_KEYS: [&str; 2] = ["volumes", "storage"];

#[derive(Debug, Clone)]
pub struct Experiment {
    /// Today's, and the changed one if there is a change.
    pub clusters: Vec<ClusterFacts>,
    /// For each cluster.
    pub shapes: Vec<ClusterShape>,
    /// Each setting's name and value, as in the written form.
    pub changes: Vec<(String, String)>,
    /// Empty if the block has actions instead.
    pub incidents: Vec<Incident>,
    /// For each cluster.
    pub plots: Vec<Plot>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Misfit {
    Pods(Side, TooFewPods),
    Ingesters,
    Length,
}

/// The value that a run has for a setting, as a block would write it. Empty if the cluster has no such thing.
pub fn current_value(facts: &ClusterFacts, shape: ClusterShape, name: &str) -> String {
    if let Some(&setting) = Tunable::ALL.iter().find(|setting| setting.name() == name) {
        return setting.format(shape.tuned(setting));
    }
    let value = match name {
        "mode" => shape.mode().name().to_owned(),
        "unregister_on_shutdown" => shape.unregisters().name().to_owned(),
        "disruption_budget" => shape.budget().name().to_owned(),
        "unready_pods" => shape.lists_unready_pods.name().to_owned(),
        "grace_period" => shape.grace_secs().to_string(),
        _ => facts.get(name).assumed().unwrap_or_default(),
    };
    match value.parse() {
        Ok(secs) if SETTINGS_IN_SECONDS.contains(&name) => write_time(secs),
        _ => value,
    }
}

impl FigureBlock {
    pub(super) fn is_experiment(&self) -> bool {
        !self.events.is_empty() || !self.changes.is_empty()
    }

    /// The values of its lines `event` and `compare`, as they were typed.
    pub fn experiment_lines(&self) -> [Vec<String>; 2] {
        [&self.events, &self.changes].map(|entries| entries.iter().map(Entry::value).collect())
    }

    pub fn has_actions(&self) -> bool {
        !self.actions.trim().is_empty()
    }

    /// The lines that an experiment can't have.
    pub(super) fn check_experiment_lines(&self) -> Option<BlockError> {
        let refuse = |key: &str| format!("An experiment can’t also have “{key}”.");
        let first_action = (1..).zip(self.actions.lines()).find(|(_, action)| !action.is_empty());
        let other = self
            .entries
            .iter()
            .find(|entry| matches!(&*entry.key, "scenario" | "state" | "ring" | "view" | "goal"));
        Some(match (self.steps.first(), first_action, other) {
            (Some(step), ..) => {
                BlockError::in_line((step.line, &format!("step: {}", step.caption)), refuse("step"))
            }
            (_, Some(line), _) if !self.events.is_empty() => {
                BlockError::in_line(line, "An experiment can’t have both “event” and “do”.")
            }
            (.., Some(entry)) => entry.error(refuse(&entry.key)),
            (_, None, _) if self.events.is_empty() => {
                self.changes.first()?.error("Add an event, such as “event: crash”.")
            }
            _ => self.events.get(MAX_EVENTS)?.error("An experiment has at most 4 events."),
        })
    }

    pub fn to_experiment(&self) -> Result<Experiment, BlockError> {
        let settings = self.read_changes()?;
        let mut clusters = vec![read_cluster(self)?];
        let mut changes = Vec::new();
        for setting in &settings {
            let name = setting.key.replace('-', "_");
            let alone = self.change_cluster(std::slice::from_ref(setting))?;
            let [today, changed] = [&clusters[0], &alone].map(described::to_shape);
            let (before, after) =
                (current_value(&clusters[0], today, &name), current_value(&alone, changed, &name));
            if before == after || today == changed {
                return Err(self.find_change(Some(setting.line)).unwrap_or(setting).error(format!(
                    "{name} is already {}.",
                    if before.is_empty() { &after } else { &before }
                )));
            }
            changes.push((name, after));
        }
        if !settings.is_empty() {
            clusters.push(self.change_cluster(&settings)?);
        }

        let shapes: Vec<_> = clusters.iter().map(described::to_shape).collect();
        let incidents =
            self.events.iter().map(|entry| read_incident(entry, shapes[0])).collect::<Result<_, _>>()?;
        let mut experiment = Experiment { clusters, shapes, changes, incidents, plots: Vec::new() };
        let plots = if self.events.is_empty() {
            Ok(self.plot_actions(&experiment)?)
        } else {
            experiment.plot(&experiment.incidents)
        };
        experiment.plots =
            plots.and_then(check_size).map_err(|misfit| self.explain(misfit, &experiment.shapes))?;
        Ok(experiment)
    }

    fn read_changes(&self) -> Result<Vec<Entry>, BlockError> {
        let mut settings = Vec::new();
        for entry in &self.changes {
            read_settings(entry, &mut settings)?;
            if settings.len() > MAX_CHANGES {
                return Err(entry.error("An experiment changes at most 6 settings."));
            }
        }
        Ok(settings)
    }

    fn find_change(&self, line: Option<usize>) -> Option<&Entry> {
        self.changes.iter().find(|entry| Some(entry.line) == line)
    }

    /// A wrong value is found in a cluster line, but the reader wrote it in a line `compare`.
    fn blame_change(&self, error: BlockError) -> BlockError {
        match self.find_change(error.line()) {
            Some(entry) => entry.error(error.into_parts().1),
            None => error,
        }
    }

    fn change_cluster(&self, settings: &[Entry]) -> Result<ClusterFacts, BlockError> {
        let with = |settings: &mut dyn Iterator<Item = &Entry>| {
            let mut block = self.clone();
            for setting in settings {
                block.entries.retain(|entry| entry.key != setting.key);
                block.entries.extend((setting.value() != DEFAULT).then(|| setting.clone()));
            }
            read_cluster(&block)
        };
        with(&mut settings.iter()).map_err(|error| self.blame_change(error))?;

        let is_folder = |setting: &&Entry| FOLDER_KEYS.contains(&&*setting.key) && setting.value() != DEFAULT;
        let mut facts = with(&mut settings.iter().filter(|setting| !is_folder(setting)))?;
        for setting in settings.iter().filter(is_folder) {
            facts = facts.with(&setting.key, &read_value(&setting.key, &setting.value()).unwrap_or_default());
        }
        // Another mode has other kinds of pods.
        if ClusterShape::settle(&facts).mode() != ClusterShape::settle(&read_cluster(self)?).mode() {
            for (count, target) in facts.other_pods.iter_mut().zip(OTHER_TARGETS) {
                if settings.iter().all(|setting| setting.key != target.name()) {
                    *count = Fact::ABSENT;
                }
            }
        }
        Ok(facts)
    }

    /// The actions name today's ingesters. On the changed cluster, they take those in the same places.
    fn plot_actions(&self, experiment: &Experiment) -> Result<Vec<Plot>, BlockError> {
        let names: Vec<_> =
            experiment.shapes.iter().map(|shape| to_cluster(*shape).ingesters_in_turn()).collect();
        let mut plots = Vec::new();
        for ((facts, shape), own_names) in experiment.clusters.iter().zip(&experiment.shapes).zip(&names) {
            let rename = |piece: &str| {
                let word = piece.trim_end_matches([' ', ';', '\n']);
                let place = names[0].iter().position(|name| name == word);
                place
                    .and_then(|place| own_names.get(place))
                    .map_or_else(|| piece.to_owned(), |name| piece.replacen(word, name, 1))
            };
            let lines = described::write_lines(&String::from(facts.clone()), None).unwrap_or_default();
            let mut block = Self::parse(&lines)?;
            block.actions = self.actions.split_inclusive([' ', ';', '\n']).map(rename).collect();

            let link = block.resolve(None)?.shared;
            plots.push(Plot::of_actions(*shape, link.scenario, link.at.since(Instant::START)));
        }
        Ok(plots)
    }

    fn explain(&self, misfit: Misfit, shapes: &[ClusterShape]) -> BlockError {
        let reason = match misfit {
            Misfit::Pods(side, TooFewPods { needed }) => {
                let shape = shapes[side as usize];
                let cluster = if side == Side::Today { "today’s cluster" } else { "the changed cluster" };
                format!(
                    "These events need {}, but {cluster} has {}.",
                    count_pods(shape, needed),
                    shape.ingesters
                )
            }
            Misfit::Ingesters => {
                "This experiment has to simulate every ingester, so it takes at most 30.".to_owned()
            }
            Misfit::Length => {
                "That would take too long to simulate. Use shorter times, or fewer pods.".to_owned()
            }
        };
        match self.events.last().or(self.changes.last()) {
            Some(entry) => entry.error(reason),
            None => BlockError::Missing("an event"),
        }
    }
}

impl Experiment {
    /// These events on each of its clusters.
    pub fn plot(&self, incidents: &[Incident]) -> Result<Vec<Plot>, Misfit> {
        let scales = incidents.iter().any(|incident| matches!(incident.event, Event::Scale { .. }));
        let terms = Terms {
            has_all_ingesters: scales || self.changes.iter().any(|(name, _)| name == "ingesters"),
            heartbeat_timeout_secs: self
                .shapes
                .iter()
                .map(|shape| shape.heartbeat_timeout_secs)
                .max()
                .unwrap_or_default(),
        };
        let plot = |(shape, side): (&ClusterShape, Side)| {
            Plot::of_incidents(incidents, *shape, terms).map_err(|error| Misfit::Pods(side, error))
        };
        check_size(self.shapes.iter().zip(Side::BOTH).map(plot).collect::<Result<_, _>>()?)
    }

    /// Its lines `compare`.
    pub fn write_changes(&self) -> String {
        self.changes.iter().map(|(name, value)| format!("compare: {}={value}\n", to_key(name))).collect()
    }
}

fn check_size(plots: Vec<Plot>) -> Result<Vec<Plot>, Misfit> {
    for plot in &plots {
        let sets = plot.script.cluster.options.groups.iter().filter(|group| group.target.has_ingester());
        if sets.map(|set| set.count).sum::<usize>() > MAX_INGESTERS {
            return Err(Misfit::Ingesters);
        } else if plot.pod_seconds() > MAX_POD_SECONDS {
            return Err(Misfit::Length);
        }
    }
    Ok(plots)
}

fn read_incident(entry: &Entry, today: ClusterShape) -> Result<Incident, BlockError> {
    let mut pairs = split_pairs(&entry.value()).into_iter();
    let (name, _) = pairs.next().unwrap_or_default();
    let all = Incident::all(today);
    let Some(mut incident) = all.into_iter().find(|incident| incident.name() == name) else {
        let names = all.map(Incident::name);
        let distance = |other: &&str| {
            strsim::osa_distance(other, &name.chars().take(40).collect::<String>().to_lowercase())
        };
        let advice = match names.into_iter().min_by_key(distance).filter(|other| distance(other) <= 2) {
            Some(meant) => format!("Did you mean “{meant}”?"),
            None => format!("These are: {}.", names.join(", ")),
        };
        return Err(entry.error(format!(
            "There is no event “{}”. {advice}",
            ringside_engine::base::text::ellipsize(&name, 40)
        )));
    };

    let known: Vec<_> =
        incident.parameters().into_iter().map(|(parameter, _)| parameter).chain([Parameter::After]).collect();
    let mut seen = Vec::new();
    for (key, text) in pairs {
        let Some(&parameter) = known.iter().find(|parameter| parameter.name() == key) else {
            let names: Vec<_> = known.iter().map(|parameter| format!("“{}”", parameter.name())).collect();
            return Err(entry.error(format!("“{name}” only takes {}.", format_list(&names))));
        };
        if seen.contains(&parameter) {
            return Err(entry.error(format!("{key} is there twice.")));
        }
        seen.push(parameter);
        incident.set(parameter, read_parameter(parameter, &text).map_err(|advice| entry.error(advice))?);
    }
    Ok(incident)
}

fn read_parameter(parameter: Parameter, text: &str) -> Result<u64, String> {
    let name = parameter.name();
    if parameter.is_time() {
        let least = u64::from(parameter != Parameter::After);
        let secs =
            parse_time(text).map(|time| time.as_secs()).filter(|secs| (least..=MAX_SECS).contains(secs));
        secs.ok_or_else(|| format!("“{name}” takes a time such as 1m30s, up to 1h."))
    } else {
        let count = text.parse().ok().filter(|count| (1..=MAX_INGESTERS as u64).contains(count));
        count.ok_or_else(|| format!("“{name}” takes a whole number from 1 to 30."))
    }
}

/// The names that a line `compare` takes.
pub fn comparable_names() -> impl Iterator<Item = &'static str> {
    ClusterFacts::written_names().filter(|name| *name != SOURCES)
}

/// The text without its lines `event` and `compare`.
pub fn without_experiment(text: &str) -> String {
    described::drop_lines(text, &|key| matches!(key, "event" | "compare")).trim_end().to_owned() + "\n"
}
