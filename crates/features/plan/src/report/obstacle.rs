//! The answer when Helm gives no manifests to compare.

use super::output::Plan;
use super::review::PlanReview;
use crate::concern::{Concern, open_question, regression};
use crate::context::quote;
use crate::gate::Gate;
use crate::kubernetes::chart::MissingInput;

/// Why a change can't be rendered.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum HelmObstacle {
    /// Helm's message about the new side.
    NewRefused(String),
    /// Helm's message about the old side, which it once accepted, so an input is wrong or missing.
    OldRefused(String),
    Missing(MissingInput),
    /// The files don't say where the chart is.
    NoChart,
    /// The files don't name the version of a chart that has to be downloaded.
    NoVersion,
    /// The files name different charts or versions, but both would be rendered with the same one.
    OneChartForTwoVersions,
}

impl HelmObstacle {
    pub fn review(&self, gate: &Gate) -> PlanReview {
        let concern = self.to_concern();
        PlanReview::new(Plan::unanswered(&concern, &Gate::default()), Vec::new(), &[concern], gate)
    }

    fn to_concern(&self) -> Concern {
        match self {
            Self::NewRefused(message) => {
                regression("helm-refuses", "Helm refuses the new values", quote(message))
            }
            Self::OldRefused(message) => open_question(
                "helm-refuses-old",
                "Helm refuses the current values, so a layer may be missing",
                quote(message),
            ),
            Self::Missing(MissingInput::Values(name)) => open_question(
                "missing-values",
                format!("some values come from {}", quote(name)),
                "Give them with -f FILE.",
            ),
            Self::Missing(MissingInput::Patches(field)) => open_question(
                "patched",
                format!("{field} changes what Helm renders"),
                "Compare the final manifests, such as those of kustomize build.",
            ),
            Self::NoChart => open_question(
                "no-chart",
                "the files don’t say where the chart is",
                "Give it with --chart, or add the file that names its repository with -f.",
            ),
            Self::NoVersion => open_question(
                "no-version",
                "the files don’t name the chart’s version",
                "Give it with --version, and with --old-version if it changes.",
            ),
            Self::OneChartForTwoVersions => open_question(
                "one-chart",
                "the chart or its version changes, but --chart is the same for both files",
                "Give the current one with --old-chart, or put {version} into the path.",
            ),
        }
    }
}
