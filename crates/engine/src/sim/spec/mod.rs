//! `RunSpec`: everything that defines a run.
//!
//! `Scenario` and its parts are released, so they gain no fields or variants. This type wraps them once, and new
//! settings, commands and conditions go here. A run that uses none of those is version 1, and is written exactly
//! as its `Scenario` is.

pub(crate) mod change;
pub(crate) mod condition;
mod extended;
pub(crate) mod hosting;
pub(crate) mod settings;
pub(crate) mod step;

use condition::{RunCondition, RunExpectation};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use settings::RunSettings;
use step::{RunAction, RunStep};

use super::experiment::ScenarioReport;
use super::scenario::{add_omitted_options, apply_settings, one, to_scenario_error};
use super::{Expectation, GoDuration, Options, OptionsError, Scenario, ScenarioError};
use super::{Simulation, SimulationError, Timeline};
use crate::base::json;

/// A cluster, the commands for it, and the expected results.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Scenario"))]
#[serde(deny_unknown_fields, expecting = "struct Scenario")]
pub struct RunSpec {
    /// The version of the format. Ringside writes 2 if the scenario uses anything that is marked as version 2
    /// here, so that older releases refuse it.
    #[serde(default, rename = "ringside", skip_serializing_if = "Option::is_none")]
    version_marker: Option<u64>,
    /// The short name used in commands and links.
    pub name: String,
    /// The title shown to users.
    #[serde(default)]
    pub title: String,
    /// A description of what the scenario shows, in a few sentences.
    #[serde(default)]
    pub about: String,
    /// The seed of all random numbers.
    #[serde(default = "one")]
    pub seed: u64,
    /// How long the run lasts.
    pub until: GoDuration,
    #[serde(default)]
    pub options: Options,
    #[serde(default, skip_serializing_if = "RunSettings::is_default")]
    pub settings: RunSettings,
    /// The commands to run, each with its time.
    #[serde(default)]
    pub steps: Vec<RunStep>,
    /// Hints for the user about what to look at.
    #[serde(default)]
    pub watch: Vec<String>,
    /// Conditions that must hold.
    #[serde(default)]
    pub expect: Vec<RunExpectation>,
}

impl From<Scenario> for RunSpec {
    fn from(scenario: Scenario) -> Self {
        let Scenario { name, title, about, seed, until, options, steps, watch, expect } = scenario;
        Self {
            version_marker: None,
            name,
            title,
            about,
            seed,
            until,
            options,
            settings: RunSettings::default(),
            steps: steps.into_iter().map(RunStep::from).collect(),
            watch,
            expect: expect.into_iter().map(RunExpectation::from).collect(),
        }
    }
}

// As for `Scenario`, whatever reads or writes JSON is `#[inline]`.
impl RunSpec {
    pub const LATEST_VERSION: u64 = 2;

    /// The oldest version of the format that can hold this run.
    pub fn version(&self) -> u64 {
        let has_changes = self.steps.iter().any(|step| matches!(step.action, RunAction::Change(_)));
        let expects_lines = self.line_expectations().next().is_some();
        if has_changes || expects_lines || !self.settings.is_default() { 2 } else { 1 }
    }

    /// The part that version 1 has, to look at or to edit. It is not the run: [`Self::with_base`] puts an edited
    /// one back.
    pub fn base(&self) -> Scenario {
        let expect = self.expect.iter().filter_map(|expectation| match &expectation.condition {
            RunCondition::Cluster(condition) => {
                Some(Expectation { at: expectation.at, condition: condition.clone() })
            }
            RunCondition::Lines(_) => None,
        });
        Scenario {
            name: self.name.clone(),
            title: self.title.clone(),
            about: self.about.clone(),
            seed: self.seed,
            until: self.until,
            options: self.options.clone(),
            steps: self.steps.iter().filter_map(RunStep::to_timed_command).collect(),
            watch: self.watch.clone(),
            expect: expect.collect(),
        }
    }

    /// This run with another [`Self::base`]. Steps that are in both keep their order, which matters if they have
    /// the same time.
    pub fn with_base(&self, base: Scenario) -> Self {
        let mut spec = Self { settings: self.settings, ..base.into() };
        let mut commands = std::mem::take(&mut spec.steps).into_iter().peekable();
        for step in &self.steps {
            if matches!(step.action, RunAction::Change(_)) || commands.next_if_eq(step).is_some() {
                spec.steps.push(step.clone());
            }
        }
        spec.steps.extend(commands);
        spec.expect.extend(self.line_expectations().cloned());
        spec
    }

    fn line_expectations(&self) -> impl Iterator<Item = &RunExpectation> {
        self.expect.iter().filter(|expectation| matches!(expectation.condition, RunCondition::Lines(_)))
    }

    /// Returns the first invalid value, or an error if the run would be too expensive.
    pub fn check(&self) -> Result<(), OptionsError> {
        self.options.check()?;
        self.settings.check(&self.options)?;
        self.check_cost_with(&[])
    }

    #[inline]
    pub fn parse(json: &str) -> Result<Self, ScenarioError> {
        let mut spec: Self = json::parse(json).map_err(|error| to_scenario_error("scenario", error))?;
        if let Some(version) = spec.version_marker.take()
            && !(1..=Self::LATEST_VERSION).contains(&version)
        {
            let reason = format!("this Ringside reads versions 1 and 2, but not {version}; update it");
            return Err(ScenarioError::Shape { field: "ringside".into(), reason });
        }
        spec.check()?;
        Ok(spec)
    }

    /// Like [`Scenario::with_settings`]. A path may also lead into `settings`.
    #[inline]
    pub fn with_settings(&self, settings: &[(String, String)]) -> Result<Self, ScenarioError> {
        let mut value = serde_json::to_value(self).unwrap_or_default();
        add_omitted_options(&mut value, &self.options);
        value["settings"] = serde_json::to_value(self.settings).unwrap_or_default();
        // These are omitted while they have their defaults, and only what is there can be set.
        value["settings"]["chunks"] = serde_json::to_value(self.settings.chunks).unwrap_or_default();
        value["settings"]["unready_pods_get_requests"] = self.settings.unready_pods_get_requests.into();
        value["settings"]["waits_for_ready"] = self.settings.waits_for_ready.into();
        value["settings"]["index"]["worst_case"] = self.settings.index.worst_case.into();
        value["settings"]["deletes_claims"] = self.settings.deletes_claims.into();
        value["settings"]["pinned"] = self.settings.pinned.into();
        value["settings"]["skips_empty_wal"] = self.settings.skips_empty_wal.into();
        value["settings"]["stored_logs"] = self.settings.stored_logs.into();
        value["settings"]["gateways"] = self.settings.gateways.into();
        apply_settings(&mut value, settings)?;
        Self::parse(&value.to_string())
    }

    /// The run as it is written where nothing around it gives the version.
    pub fn versioned(&self) -> impl Serialize + use<> {
        let version = self.version();
        Self { version_marker: (version > 1).then_some(version), ..self.clone() }
    }

    /// The run in the file format of scenarios.
    #[inline]
    pub fn to_json(&self) -> String {
        serde_json::to_string_pretty(&self.versioned()).unwrap_or_default()
    }

    #[inline]
    pub fn from_value(value: &Value) -> Result<Self, ScenarioError> {
        Self::parse(&value.to_string())
    }
}

impl RunSpec {
    /// Like [`catalog::find`], for scenarios of any version.
    #[inline]
    pub fn built_in(name: &str) -> Option<Self> {
        let mut files = crate::sim::experiment::catalog::all_groups().flat_map(|(_, files)| files);
        Self::parse(files.find(|(candidate, _)| *candidate == name)?.1).ok()
    }

    /// Like [`catalog::names`], for scenarios of any version.
    pub fn built_in_names() -> impl Iterator<Item = &'static str> {
        crate::sim::experiment::catalog::all_groups().flat_map(|(_, files)| files).map(|(name, _)| *name)
    }

    /// Like [`catalog::groups`], for scenarios of any version.
    pub fn built_in_groups() -> impl Iterator<Item = (&'static str, Vec<Self>)> {
        let parse = |(_, text): &(&str, &str)| Self::parse(text).ok();
        crate::sim::experiment::catalog::all_groups()
            .map(move |(heading, files)| (heading, files.iter().filter_map(parse).collect()))
    }

    /// Whether this is a built-in scenario, unchanged except for its seed.
    #[inline]
    pub fn is_built_in(&self) -> bool {
        Self::built_in(&self.name).is_some_and(|mut built_in| {
            built_in.seed = self.seed;
            built_in == *self
        })
    }

    /// Like [`Simulation::from_scenario`].
    pub fn start(&self) -> Result<Simulation, SimulationError> {
        Simulation::from_spec(self)
    }

    /// Like [`ScenarioReport::run`].
    pub fn run(&self) -> Result<ScenarioReport, SimulationError> {
        ScenarioReport::run_spec(self)
    }

    /// Like [`Timeline::new`].
    #[inline]
    pub fn into_timeline(self) -> Result<Timeline, SimulationError> {
        Timeline::from_spec(self)
    }

    /// What reproduces a timeline, with its current steps.
    pub fn of(timeline: &Timeline) -> &Self {
        &timeline.spec
    }
}
