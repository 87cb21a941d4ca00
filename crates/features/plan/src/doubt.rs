//! The reasons why values alone don't settle a plan.

use ringside_cluster::facts::Leftover;
use ringside_cluster::version::Version;
use ringside_config::BlindSpot;

use crate::concern::{Concern, NEWLY_LOST_KEY, STORED_LOGS_KEY};
use crate::gate::Scope;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Doubt {
    Blind(BlindSpot),
    /// The input is a diff of rendered manifests, which leaves out most of the cluster.
    ManifestDiff,
    /// The diff also changes these files, which may belong to the same cluster.
    OtherFiles(Vec<String>),
    /// Ingesters that consume from Kafka restart or go away. The plan only knows the classic ring.
    Kafka,
    /// The pods of two deployment modes run side by side.
    MixedModes,
    /// An autoscaler or a template sets the number of ingesters, before or after the change but not both.
    CountChanges,
    /// An autoscaler or a template sets the number of the ingesters that restart.
    CountUnknown,
    /// With this chart version, the findings of this scope differ from those with the assumed one.
    GuessedVersion(Version, Scope),
    /// The chart's templates may change in ways that the plan doesn't know.
    ChartUpgrade,
    /// The pod templates may be the same with the new chart version, or the chart may ignore the changed key.
    MayNotRestart,
    /// These keys changed, and their effect isn't known.
    UnknownKeys(Vec<String>),
    /// This key didn't change, but it decides how the ingesters restart or what they keep.
    UnreadSetting(String),
    Leftover(Leftover),
    /// This key has the chart recreate a StatefulSet that Kubernetes wouldn't change.
    RecreateJob(String),
    /// No visible change restarts the ingesters, but a masked secret may.
    MaskedSecrets,
}

impl Doubt {
    pub(crate) const fn hides_cluster(&self) -> bool {
        matches!(self, Self::Blind(_) | Self::Kafka | Self::MixedModes | Self::CountChanges)
    }

    /// The tables allow for every chart version and number of ingesters, and the schema depends on neither.
    pub(crate) fn undermines_finding(&self, concern: &Concern) -> bool {
        let is_independent = [NEWLY_LOST_KEY, STORED_LOGS_KEY].contains(&concern.key)
            && !matches!(self, Self::Blind(_) | Self::MixedModes);
        self.undermines(concern.scope()) && !is_independent
    }

    /// Whether a finding of this scope may be wrong because of the doubt.
    pub(crate) fn undermines(&self, scope: Scope) -> bool {
        match self {
            Self::OtherFiles(_)
            | Self::ChartUpgrade
            | Self::UnknownKeys(_)
            | Self::MayNotRestart
            | Self::MaskedSecrets => false,
            Self::Leftover(leftover) => leftover.is_input() && scope == Scope::Restart,
            Self::UnreadSetting(_) | Self::GuessedVersion(_, Scope::Restart) => scope == Scope::Restart,
            _ => true,
        }
    }
}
