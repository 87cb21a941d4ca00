//! The state of a Loki that ingests through Kafka.

use std::time::Duration;

use super::Instances;
use crate::doctor::finding::{FindingKind, Verdict};
use crate::doctor::rings::ProcessEvidence;
use crate::doctor::rings::facts::overview::WorstOutcome;
use crate::doctor::rings::facts::process_outcome::RequestOutcome;
use crate::dskit::ring::Partition;
use crate::loki::service::Availability;

/// `down` are the owners that are lost, and may be empty. `owner` is the ingester that should read the first of the
/// partitions, if its name can be told.
pub(crate) enum PartitionProblem<'a> {
    /// `is_new` means that a partition is about to become Active.
    NoneActive {
        is_new: bool,
    },
    /// No healthy ingester reads these partitions. `ring_pushes` is set if pushes use the ring of the ingesters.
    Unserved {
        partitions: Vec<&'a Partition>,
        owner: Option<String>,
        down: Instances<'a>,
        ring_pushes: Option<RequestOutcome>,
    },
    /// Only `suspects` read these partitions, and they may be down.
    AtRisk {
        partitions: Vec<&'a Partition>,
        down: Instances<'a>,
        suspects: Instances<'a>,
    },
    Served(Served<'a>),
    /// There is no ring of the ingesters, and these partitions have no owner.
    Ownerless {
        partitions: Vec<&'a Partition>,
        owner: Option<String>,
    },
    /// There is no ring of the ingesters to show whether the owners are healthy.
    OwnersUnverified(&'a ProcessEvidence),
    StuckPending {
        partition: &'a Partition,
        owner: Option<String>,
        age: Duration,
    },
    /// These ingesters own partitions that don't exist.
    Unknown {
        partitions: Vec<&'a Partition>,
        owners: Vec<&'a str>,
    },
}

/// Every partition has a healthy owner.
pub(crate) struct Served<'a> {
    pub(crate) queried_count: usize,
    /// The partitions with only one healthy owner; may be empty.
    pub(crate) without_spare: Vec<&'a Partition>,
    pub(crate) down: Instances<'a>,
    /// Set if pushes use the ring of the ingesters and suffer there. Its queries are those by partition.
    pub(crate) ring_pushes: Option<RequestOutcome>,
    /// Set if requests would fail in the ring of the ingesters, and it isn't known whether they use it.
    pub(crate) ring_failure: Option<WorstOutcome<'a>>,
}

impl PartitionProblem<'_> {
    pub(super) fn classify(&self) -> (FindingKind, Verdict) {
        match self {
            Self::NoneActive { is_new: true } => (FindingKind::Requests, Verdict::Wait),
            Self::NoneActive { .. }
            | Self::Unserved { .. }
            | Self::AtRisk { .. }
            | Self::Ownerless { .. } => (FindingKind::Requests, Verdict::Act),
            Self::Served(Served { ring_pushes: Some(outcome), .. }) => {
                (FindingKind::Requests, outcome.worst().into())
            }
            Self::Served(served) => (FindingKind::Requests, query_availability(&served.without_spare).into()),
            Self::OwnersUnverified(_) => (FindingKind::Unverified, Verdict::CantTell),
            Self::StuckPending { .. } => (FindingKind::PartitionPending, Verdict::CantTell),
            Self::Unknown { .. } => (FindingKind::PartitionUnknown, Verdict::CantTell),
        }
    }
}

/// How queries fare if every partition has a healthy owner, and these have only one.
pub(crate) const fn query_availability(without_spare: &[&Partition]) -> Availability {
    if without_spare.is_empty() { Availability::Works } else { Availability::NoSpare }
}
