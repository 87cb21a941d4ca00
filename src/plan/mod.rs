//! The "Before you merge" feature: what a change to rendered manifests or to a Helm values file does to a
//! cluster, during the rollout and afterwards.
//!
//! Manifests are compared by Kubernetes' rules, and values are analyzed as configurations. Then the cluster's
//! fault tolerance is computed from its ring, the rollout is simulated, and a fix is tested before it is offered.

mod comparison;
mod concerns;
pub(crate) mod context;
mod deployment;
mod example_runs;
mod gate;
pub(crate) mod kubernetes;
mod patch;
mod remedy;
mod report;
mod request;
mod rollout;
mod settings;
mod step;
#[cfg(test)]
mod tests;
pub(crate) mod tolerance;
mod values;

use std::collections::BTreeMap;

use comparison::ClusterComparison;
use concerns::doubt::Doubt;
use concerns::guessed_version::find_version_doubt;
use concerns::values_alone::find_doubts;
use context::PlanContext;
use deployment::{DeployedCluster, examine_for_chart};
pub use gate::{FailOn, Gate};
pub use kubernetes::chart::{HelmInput, MissingInput, ValuesLayer};
pub use kubernetes::installation::MAX_MANIFEST_BYTES;
use kubernetes::installation::read_installations;
pub use patch::PatchError;
use patch::Patched;
pub use remedy::Remedy;
pub use report::html::PlanHtml;
pub use report::obstacle::HelmObstacle;
use report::output::manual_steps;
pub use report::output::{Assumption, Plan, PlanFailurePeriod, PlanFile, RolloutSummary};
pub use report::review::PlanReview;
pub use report::table::PlanRow;
pub use request::respond;
use serde::{Deserialize, Serialize};
use settings::PlanSettings;
#[cfg(feature = "cli")]
pub use values::derive::{ChartRelease, derive_chart_facts};

use crate::cluster::endpoints::ring;
use crate::cluster::endpoints::ring::PageError;
use crate::cluster::version::Version;
use crate::doctor::config::{BlindSpot, ConfigError, ConfigFlavour, ConfigReport};
use crate::sim::OptionsError;
use crate::simulator::share::LinkError;

const DEFAULT_STREAMS_PER_PUSH: usize = 20;

/// The files to compare, and what is known about the cluster.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct PlanRequest {
    /// The current file. If it is empty, the new file is explained on its own.
    pub old: String,
    /// The new file, or a diff.
    pub new: String,
    pub old_name: String,
    pub new_name: String,
    /// The response of the cluster's `/ring` endpoint.
    pub ring: Option<String>,
    /// Overrides for the plan's assumptions, by name.
    pub settings: BTreeMap<String, String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum PlanVerdict {
    /// No request fails, and fault tolerance doesn't drop.
    Safe,
    /// Requests fail during the rollout, or the cluster is worse off afterwards.
    Worse,
    /// The files don't contain enough information for a verdict.
    Unknown,
}

/// Why no plan can be made. Each message starts with the name of the input that is at fault.
#[derive(Debug, thiserror::Error)]
pub enum PlanError {
    #[error("old: {0}")]
    Old(ConfigError),
    #[error("new: {0}")]
    New(ConfigError),
    #[error("new: {0}")]
    Patch(#[from] PatchError),
    /// The file configures a related product instead of Loki.
    #[error("new: this is {0}; a plan needs Loki’s, or values of its Helm chart")]
    Sibling(String),
    /// The two files are of different kinds, such as Helm values and a Loki configuration.
    #[error("new: this is {new}, and the old file is {old}; compare two files of one kind")]
    Kinds { old: String, new: String },
    /// The `/ring` response can't be parsed.
    #[error("ring: {0}")]
    Page(#[from] PageError),
    #[error(
        "ring: no instance has tokens, so this is not the ingesters’ ring; use the page /ring of a distributor"
    )]
    NoTokens,
    #[error("link: {0}")]
    Link(#[from] LinkError),
    #[error("new: no such cluster can be simulated: {0}")]
    Options(#[from] OptionsError),
    /// A setting has an invalid value.
    #[error("{name}: {value:?} is not allowed; it takes {allowed}")]
    Value { name: &'static str, value: String, allowed: String },
    /// There is no setting with this name. `known` lists the valid names.
    #[error("{name}: there is no such setting; there are {known}")]
    Setting { name: String, known: String },
}

impl PlanRequest {
    /// The plan without the parts that need a simulation.
    pub fn preliminary_plan(&self) -> Result<Plan, PlanError> {
        match self.build_comparison() {
            Ok(comparison) => Ok(Plan::new(&comparison, None, true)),
            Err(error) => Ok(self.review_unreadable(error, &Gate::default())?.plan),
        }
    }

    /// The complete plan, including the simulation and a fix.
    pub fn plan(&self) -> Result<Plan, PlanError> {
        Ok(self.review(&Gate::default())?.plan)
    }

    /// The complete plan, and which of its findings `gate` lets pass.
    pub fn review(&self, gate: &Gate) -> Result<PlanReview, PlanError> {
        PlanContext::default().review(self, gate)
    }

    /// Answers "can't tell" if `error` is about a valid way to deploy Loki that has too little to compare.
    /// Any other error is the user's to fix.
    fn review_unreadable(&self, error: PlanError, gate: &Gate) -> Result<PlanReview, PlanError> {
        let texts = self.resolve_diff().ok().filter(|texts| !texts.before.trim().is_empty());
        let doubt = match (&error, texts) {
            _ if self.has_manifest_diff() => Some(Doubt::ManifestDiff),
            (PlanError::Old(cause), Some(texts)) => {
                BlindSpot::of_unreadable(&texts.before, cause).map(Doubt::Blind)
            }
            (PlanError::New(cause), Some(texts)) => {
                BlindSpot::of_unreadable(&texts.after, cause).map(Doubt::Blind)
            }
            _ => None,
        };
        let question = doubt.as_ref().and_then(concerns::questions::to_question).ok_or(error)?;
        Ok(PlanReview::new(Plan::unanswered(&question, gate), question.steps.clone(), &[question], gate))
    }

    /// Whether the input is a diff that also changes other files of the cluster, and `gate` doesn't accept that.
    /// Rendering one file would then hide the rest of the change.
    pub fn needs_other_files(&self, gate: &Gate) -> bool {
        !gate.accepts(concerns::questions::OTHER_FILES_KEY)
            && self.resolve_diff().is_ok_and(|patched| !patched.related_files.is_empty())
    }

    fn has_manifest_diff(&self) -> bool {
        patch::is_manifest_diff(&self.old) || patch::is_manifest_diff(&self.new)
    }

    /// This request with the plan's fix applied to the new file; unchanged if there is no fix.
    fn with_fix(self) -> Result<Self, PlanError> {
        let comparison = self.build_comparison()?;
        let Some(new) = remedy::fixed_text(&comparison) else { return Ok(self) };
        Ok(Self { old: comparison.old.map(|old| old.text).unwrap_or_default(), new, ..self })
    }

    /// The texts of the old and the new file. If one input is a diff, they are reconstructed from it.
    pub fn resolve_texts(&self) -> Result<(String, String), PlanError> {
        self.resolve_diff().map(|patched| (patched.before, patched.after))
    }

    fn resolve_diff(&self) -> Result<Patched, PlanError> {
        let (old, new) = (&self.old, &self.new);
        if let Some((name, _)) =
            [("old", old), ("new", new)].into_iter().find(|(_, text)| text.len() > MAX_MANIFEST_BYTES)
        {
            let size = format!("{} MiB", MAX_MANIFEST_BYTES >> 20);
            return Err(PlanError::Value {
                name,
                value: format!("more than {size}"),
                allowed: format!("at most {size}"),
            });
        }
        let is_empty = |text: &String| text.trim().is_empty();
        match (patch::is_diff(old), patch::is_diff(new)) {
            _ if self.has_manifest_diff() => Err(PatchError::Shape { at: 1 }.into()),
            (false, true) if is_empty(old) => Err(PatchError::Alone.into()),
            (true, false) if is_empty(new) => Err(PatchError::Alone.into()),
            (true, true) => Err(PatchError::Alone.into()),
            (false, true) => Ok(patch::apply(old, &self.old_name, new)?),
            (true, false) => Ok(patch::apply(new, &self.new_name, old)?),
            (false, false) => Ok(Patched { before: old.clone(), after: new.clone(), ..Patched::default() }),
        }
    }

    fn build_comparison(&self) -> Result<ClusterComparison, PlanError> {
        self.compare(&Gate::default(), PlanContext::default())
    }

    fn compare(&self, gate: &Gate, mut context: PlanContext) -> Result<ClusterComparison, PlanError> {
        let Patched { before, after, mut related_files, unrelated_files } = self.resolve_diff()?;
        related_files.append(&mut context.other_files);
        let mut comparison = self.compare_texts(before, after)?;
        comparison.gate = gate.clone();
        comparison.doubts = find_doubts(&comparison);
        let version_doubt = find_version_doubt(&comparison);
        comparison.doubts.extend(version_doubt);
        comparison.doubts.extend((!related_files.is_empty()).then_some(Doubt::OtherFiles(related_files)));
        Ok(ClusterComparison { context, unrelated_files, ..comparison })
    }

    fn compare_texts(&self, old: String, new: String) -> Result<ClusterComparison, PlanError> {
        let settings = PlanSettings::parse(&self.settings)?;
        let page = self.ring.as_deref().filter(|ring| !ring.trim().is_empty());
        let page = page.map(ring::parse).transpose()?;
        let name = |preferred: &str, fallback: &str| {
            let name = [preferred, fallback].into_iter().find(|name| !name.is_empty());
            name.unwrap_or("values.yaml").to_owned()
        };
        let (old_name, new_name) =
            (name(&self.old_name, &self.new_name), name(&self.new_name, &self.old_name));
        let assumed_ingesters =
            settings.count("ingesters").or(page.as_ref().map(|page| page.desc.ingesters.len()));
        if let Some((old, new)) = read_installations(&old, &new)? {
            let old = old.map(|old| DeployedCluster::from_installation(&old_name, old, assumed_ingesters));
            let new = DeployedCluster::from_installation(&new_name, new, assumed_ingesters)?;
            return ClusterComparison::new(old.transpose()?, new, settings, page);
        }
        let mut new_report = examine_with_settings(&new, "chart", &settings, PlanError::New)?;
        if old.trim().is_empty() {
            reject_other_products(&new_report)?;
            let new = DeployedCluster::new(&new_name, new, new_report, assumed_ingesters)?;
            return ClusterComparison::new(None, new, settings, page);
        }
        let mut old_report = examine_with_settings(&old, "old_chart", &settings, PlanError::Old)?;
        align_chart_versions([(&*old, &mut old_report), (&*new, &mut new_report)]);
        reject_other_products(&new_report)?;
        if old_report.flavour != new_report.flavour {
            return Err(PlanError::Kinds {
                old: old_report.flavour.title(),
                new: new_report.flavour.title(),
            });
        }
        let old = DeployedCluster::new(&old_name, old, old_report, assumed_ingesters)?;
        let new = DeployedCluster::new(&new_name, new, new_report, assumed_ingesters)?;
        ClusterComparison::new(Some(old), new, settings, page)
    }
}

impl PlanContext {
    pub fn review(self, request: &PlanRequest, gate: &Gate) -> Result<PlanReview, PlanError> {
        let mut comparison = match request.compare(gate, self) {
            Ok(comparison) => comparison,
            Err(error) => return request.review_unreadable(error, gate),
        };
        comparison.simulate();
        let mut concerns = concerns::find_concerns(&comparison);
        // A fix is an edit of the user's file, which manifests aren't.
        let wants_fix = !concerns.is_empty() && comparison.new.installation.is_none();
        let remedy = wants_fix.then(|| remedy::find_remedy(&comparison)).flatten();
        let link = comparison.new.installation.is_none().then(|| request.to_link()).flatten();
        let steps = manual_steps(&comparison, &concerns, remedy.as_ref());
        let plan = Plan { link, ..Plan::new(&comparison, remedy, false) };
        concerns.retain(|concern| comparison.old.is_some() || concern.is_fatal);
        Ok(PlanReview::new(plan, steps, &concerns, gate))
    }
}

fn reject_other_products(report: &ConfigReport) -> Result<(), PlanError> {
    match report.flavour {
        ConfigFlavour::Sibling(_) => Err(PlanError::Sibling(report.flavour.title())),
        ConfigFlavour::Helm | ConfigFlavour::Loki => Ok(()),
    }
}

/// If a file doesn't name its chart version, assumes that both files use the same one: the one that is named,
/// or else the newer guess.
fn align_chart_versions(files: [(&str, &mut ConfigReport); 2]) {
    let [Some(old), Some(new)] = files.each_ref().map(|(_, report)| report.topology.as_ref()) else { return };
    let common = std::cmp::max_by_key(&old.updates, &new.updates, |rollout| {
        (rollout.is_named, Version::parse(&rollout.release))
    });
    let version = common.release.clone();
    for (text, report) in files {
        if report.topology.as_ref().is_some_and(|topology| !topology.updates.is_named)
            && let Ok(aligned) = examine_for_chart(text, Some(&version))
        {
            *report = aligned;
            // The version is still assumed rather than named in the text.
            if let Some(topology) = &mut report.topology {
                topology.updates.is_named = false;
            }
        }
    }
}

/// Analyzes `text` as values for the chart version in the plan setting `name`, unless it names another.
fn examine_with_settings(
    text: &str,
    name: &'static str,
    settings: &PlanSettings,
    to_error: fn(ConfigError) -> PlanError,
) -> Result<ConfigReport, PlanError> {
    let version = settings.chart_version(name);
    let report = examine_for_chart(text, version).map_err(to_error)?;
    match (version, &report.topology) {
        (Some(version), Some(topology)) if topology.updates.release != version => Err(PlanError::Value {
            name,
            value: version.to_owned(),
            allowed: format!("{}, as the file says", topology.updates.release),
        }),
        _ => Ok(report),
    }
}

impl ClusterComparison {
    /// Simulates the upgrade, unless a concern makes the simulation pointless or misleading.
    pub(super) fn simulate(&mut self) {
        if !concerns::find_concerns(self).iter().all(|concern| concern.can_simulate) {
            return;
        }
        let unwritable_share = self.worst_impact_during_upgrade(&self.new).unwritable_share;
        self.simulation = self.upgrade.simulate(self.current(), &self.new, &self.settings, unwritable_share);
    }

    /// Repeats the comparison with a different new file; `None` if that file can't be parsed.
    fn with_new_file(&self, text: &str) -> Option<Self> {
        let chart_version = self.new.rollout_settings().map(|rollout| rollout.release.as_str());
        let new = self.new.redeploy(text, chart_version)?;
        let comparison =
            Self::new(self.old.clone(), new, self.settings.clone(), self.ring_page.clone()).ok()?;
        Some(Self { doubts: find_doubts(&comparison), ..comparison })
    }
}
