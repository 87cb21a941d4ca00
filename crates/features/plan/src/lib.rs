//! The "Before you merge" feature: what a change to rendered manifests or to a Helm values file does to a
//! cluster, during the rollout and afterwards.
//!
//! Manifests are compared by Kubernetes' rules, and values are analyzed as configurations. Then the cluster's
//! fault tolerance is computed from its ring, the rollout is simulated, and a fix is tested before it is offered.
//!
//! Start at [`PlanRequest`].

pub mod audience;
mod chart_facts;
mod comparison;
mod concern;
mod concerns;
pub mod context;
mod deployment;
mod doubt;
mod example_runs;
mod gate;
mod impact;
pub mod kubernetes;
mod masking;
#[cfg(test)]
mod page_tests;
mod patch;
mod remedy;
mod report;
mod request;
mod rollout;
mod service_gap;
pub mod settings;
mod sides;
mod staged_factor;
mod step;
mod storage;
pub mod stored;
#[cfg(test)]
mod tests;
mod values;
mod warning;
mod warnings;

use std::collections::BTreeMap;

pub use chart_facts::derive::{ChartRelease, derive_chart_facts};
use comparison::ClusterComparison;
use concerns::guessed_version::find_version_doubt;
use concerns::values_alone::find_doubts;
use context::PlanContext;
use deployment::{DeployedCluster, RolloutStrategy};
use doubt::Doubt;
pub use gate::{FailOn, Gate};
pub use impact::table::PlanRow;
pub use kubernetes::chart::{HelmInput, MissingInput, ValuesLayer};
pub use patch::PatchError;
use patch::Patched;
pub use remedy::Remedy;
pub use report::html::PlanHtml;
pub use report::obstacle::HelmObstacle;
use report::output::manual_steps;
pub use report::output::{Assumption, Plan, PlanFailurePeriod, PlanFile, RolloutSummary};
use report::page_details::PageDetails;
pub use report::review::PlanReview;
pub use request::respond;
use ringside_cluster::endpoints::ring::{self, PageError};
pub use ringside_config::manifests::installation::MAX_MANIFEST_BYTES;
use ringside_config::manifests::installation::{MAX_WORKLOADS, ManifestError};
use ringside_config::{BlindSpot, ConfigError, find_services};
use ringside_engine::sim::OptionsError;
use ringside_simulator::share::LinkError;
use serde::{Deserialize, Serialize};
use settings::PlanSettings;
use sides::read_staged_clusters;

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
    /// Whether both sides only have Loki's parts of their files, as a tab keeps them.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_trimmed: bool,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub has_masked_secrets: bool,
    /// Whether an excerpt of values is completed with the chart's defaults, which no gate may do.
    #[serde(skip)]
    pub completes_excerpts: bool,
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
    Old(ConfigError),
    New(ConfigError),
    Patch(#[from] PatchError),
    /// The file configures a related product instead of Loki.
    Sibling(String),
    /// The two files are of different kinds, such as Helm values and a Loki configuration.
    Kinds {
        old: String,
        new: String,
    },
    /// The `old` or the `new` file is for Docker Compose.
    Compose {
        side: &'static str,
    },
    /// The `/ring` response can't be parsed.
    Page(#[from] PageError),
    NoTokens,
    Link(#[from] LinkError),
    Options(#[from] OptionsError),
    /// A setting has an invalid value.
    Value {
        name: &'static str,
        value: String,
        allowed: String,
    },
    /// There is no setting with this name. `known` lists the valid names.
    Setting {
        name: String,
        known: String,
    },
}

impl PlanError {
    fn of_manifests(error: ManifestError) -> Self {
        match error {
            ManifestError::Old(cause) => Self::Old(cause),
            ManifestError::New(cause) => Self::New(cause),
            ManifestError::TooManyWorkloads(side) => {
                Self::above_limit(side, &format!("{MAX_WORKLOADS} workloads"))
            }
            ManifestError::Kinds { old, new } => Self::Kinds { old, new },
        }
    }

    fn above_limit(name: &'static str, limit: &str) -> Self {
        Self::Value { name, value: format!("more than {limit}"), allowed: format!("at most {limit}") }
    }
}

impl std::fmt::Display for PlanError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&PlanContext::describe_error(self, ["old", "new", "ring"]))
    }
}

impl PlanRequest {
    /// The plan without the parts that need a simulation.
    pub fn preliminary_plan(&self) -> Result<Plan, PlanError> {
        Ok(self.preliminary_review(PlanContext::default())?.plan)
    }

    fn preliminary_review(&self, context: PlanContext) -> Result<PlanReview, PlanError> {
        let gate = Gate::default();
        let comparison = match self.compare(&gate, context) {
            Ok(comparison) => comparison,
            Err(error) => return self.review_unreadable(error, &gate),
        };
        let concerns = concerns::find_concerns(&comparison);
        let steps = manual_steps(&comparison, &concerns);
        let plan =
            Plan { details: PageDetails::new(&comparison, &concerns), ..Plan::new(&comparison, None, true) };
        Ok(PlanReview::new(plan, steps, &concerns, &gate))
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
        let spot = match (&error, texts) {
            (PlanError::Old(cause), Some(texts)) => BlindSpot::of_unreadable(&texts.before, cause),
            (PlanError::New(cause), Some(texts)) => BlindSpot::of_unreadable(&texts.after, cause),
            _ => None,
        };
        let doubt = if self.has_manifest_diff() { Some(Doubt::ManifestDiff) } else { spot.map(Doubt::Blind) };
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

    /// The texts of the old and the new file. If one input is a diff, they are reconstructed from it.
    pub fn resolve_texts(&self) -> Result<(String, String), PlanError> {
        self.resolve_diff().map(|patched| (patched.before, patched.after))
    }

    fn resolve_diff(&self) -> Result<Patched, PlanError> {
        let (old, new) = (&self.old, &self.new);
        if old.len().max(new.len()) > MAX_MANIFEST_BYTES {
            let name = if old.len() > MAX_MANIFEST_BYTES { "old" } else { "new" };
            return Err(PlanError::above_limit(name, &format!("{} MiB", MAX_MANIFEST_BYTES >> 20)));
        }
        for (name, text) in [("old", old), ("new", new)] {
            if is_compose_file(text) {
                return Err(PlanError::Compose { side: name });
            }
        }
        match (patch::is_diff(old), patch::is_diff(new)) {
            _ if self.has_manifest_diff() => Err(PatchError::Shape { at: 1 }.into()),
            (true, _) | (_, true) if old.trim().is_empty() || new.trim().is_empty() => {
                Err(PatchError::Alone.into())
            }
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
        let settings = PlanSettings {
            today: context.today.clone(),
            completes_excerpts: self.completes_excerpts,
            has_masked_secrets: self.has_masked_secrets,
            is_trimmed: self.is_trimmed,
            ..PlanSettings::parse(&self.settings)?
        };
        let page =
            self.ring.as_deref().filter(|ring| !ring.trim().is_empty()).map(ring::parse).transpose()?;
        let ingesters = settings.count("ingesters").or(page.as_ref().map(|page| page.desc.ingesters.len()));
        let (old, new, staged_factor) = read_staged_clusters(&before, &after, &settings, ingesters)?;
        let mut comparison = ClusterComparison::new(old, new, settings, page)?;
        comparison.staged_factor = staged_factor;
        comparison.gate = gate.clone();
        comparison.doubts = find_doubts(&comparison);
        comparison.doubts.extend(find_version_doubt(&comparison));
        comparison.doubts.extend((!related_files.is_empty()).then_some(Doubt::OtherFiles(related_files)));
        if comparison.settings.has_masked_secrets && comparison.strategy == RolloutStrategy::NoRestart {
            comparison.doubts.push(Doubt::MaskedSecrets);
        }
        let given = || [&self.old_name, &self.new_name].into_iter().filter(|name| !name.is_empty()).cloned();
        let names = [given().next(), given().next_back()].map(|name| name.unwrap_or("values.yaml".into()));
        Ok(ClusterComparison { context: PlanContext { unrelated_files, names, ..context }, ..comparison })
    }
}

impl PlanContext {
    /// The error's message, with these names for the inputs.
    pub fn describe_error(error: &PlanError, [old, new, ring]: [&str; 3]) -> String {
        match error {
            PlanError::Old(cause) => format!("{old}: {cause}"),
            PlanError::New(cause) => format!("{new}: {cause}"),
            PlanError::Patch(cause) => format!("{new}: {cause}"),
            PlanError::Sibling(kind) => {
                format!("{new}: this is {kind}; a plan needs Loki’s, or values of its Helm chart")
            }
            PlanError::Kinds { old: was, new: is } => {
                format!("{new}: this is {is}, and the old file is {was}; compare two files of one kind")
            }
            PlanError::Compose { side } => format!(
                "{}: a plan doesn’t take Compose files, only Helm values, manifests or Loki’s configuration. To see what an \
                 upgrade does, run: ringside whatif FOLDER",
                if *side == "old" { old } else { new }
            ),
            PlanError::Page(cause) => format!("{ring}: {cause}"),
            PlanError::NoTokens => format!(
                "{ring}: no instance has tokens, so this is not the ingesters’ ring; use the page /ring of a distributor"
            ),
            PlanError::Link(cause) => format!("link: {cause}"),
            PlanError::Options(cause) => format!("{new}: no such cluster can be simulated: {cause}"),
            PlanError::Value { name: side @ ("old" | "new"), value, allowed } => {
                let file = if *side == "old" { old } else { new };
                format!("{file}: this has {value}; a plan takes {allowed}")
            }
            PlanError::Value { name, value, allowed } => {
                format!("{name}: {value:?} is not allowed; it takes {allowed}")
            }
            PlanError::Setting { name, known } => {
                format!("{name}: there is no such setting; there are {known}")
            }
        }
    }

    /// The answer if Helm can't render values because another tool has to fill in their templates first.
    pub fn review_unfilled_templates(gate: &Gate) -> PlanReview {
        let question = concerns::questions::ask_to_fill_templates();
        PlanReview::new(Plan::unanswered(&question, gate), question.steps.clone(), &[question], gate)
    }

    pub fn review(self, request: &PlanRequest, gate: &Gate) -> Result<PlanReview, PlanError> {
        let mut comparison = match request.compare(gate, self) {
            Ok(comparison) => comparison,
            Err(error) => return request.review_unreadable(error, gate),
        };
        comparison.simulate();
        let mut concerns = concerns::find_concerns(&comparison);
        let (remedy, remedy_steps) = remedy::find_remedy(&comparison).unzip();
        let link = comparison.new.installation.is_none().then(|| request.to_link()).flatten();
        let steps = remedy_steps.unwrap_or_else(|| manual_steps(&comparison, &concerns));
        let details = PageDetails::new(&comparison, &concerns);
        let plan = Plan { link, details, ..Plan::new(&comparison, remedy, false) };
        concerns.retain(|concern| comparison.old.is_some() || concern.is_fatal);
        let mut review = PlanReview::new(plan, steps, &concerns, gate);
        review.outcome = comparison.outcome_with_lone_pods();
        review.warnings = warnings::find_warnings(&comparison);
        Ok(review)
    }
}

fn is_compose_file(text: &str) -> bool {
    let has_services = text.lines().any(|line| line.starts_with("services:"));
    has_services && !find_services(text).is_empty()
}

impl ClusterComparison {
    /// Compares what both clusters survive. It also simulates the upgrade, unless a concern makes that pointless or
    /// misleading.
    pub(crate) fn simulate(&mut self) {
        self.new_losses = self.compare_tables();
        if concerns::find_concerns(self).iter().all(|concern| concern.can_simulate) {
            self.simulation = self.run_rollout();
        }
    }

    /// Repeats the comparison for other clusters.
    fn with_clusters(&self, old: Option<DeployedCluster>, new: DeployedCluster) -> Option<Self> {
        let comparison = Self::new(old, new, self.settings.clone(), self.ring_page.clone()).ok()?;
        Some(Self { doubts: find_doubts(&comparison), staged_factor: self.staged_factor, ..comparison })
    }
}
