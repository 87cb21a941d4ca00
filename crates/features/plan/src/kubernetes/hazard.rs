//! What can go wrong between two installations, as data.

use ringside_config::manifests::installation::RingProblem;
use ringside_config::manifests::object::ObjectId;
use ringside_engine::sim::Target;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Hazard {
    /// The API server refuses the new manifests of these objects.
    Refused(Vec<(ObjectId, Refusal)>),
    /// This object, or section of the values, is invalid whatever runs today.
    Invalid(String, Flaw),
    /// The first ordinal changes, so pods get other names and other claims.
    Renumbered(ObjectId),
    /// A job recreates the StatefulSet with another claim, which its adopted pods never get.
    PodsLackClaim(ObjectId),
    /// The image doesn't have the workload's target.
    TargetRemoved(ObjectId),
    /// No pod is left that does the job of this target.
    RoleGone(Target),
    /// A proxy sends requests to this Service, which loses all its pods.
    RouteBroken(ObjectId),
    /// These requests depend on a Service whose workloads have no pods.
    AddressWithoutPods(Requests, ObjectId),
    /// The store's settings have variables, and these pods lack the flag with which the old ones replaced them.
    VariablesUnexpanded(ObjectId),
    /// `spec.replicas` goes away, so Kubernetes scales these ingesters to 1 pod each.
    ReplicasDropped {
        sets: Vec<ObjectId>,
        pod_count: usize,
    },
    /// Several ingesters of one workload restart together, or all pods of another role.
    DownTogether {
        id: ObjectId,
        count: usize,
        needs_feature_gate: bool,
        /// Whether the change brings that way of restarting.
        is_new: bool,
    },
    /// The rollout operator no longer restarts the zones in turn.
    ZonesUncoordinated,
    /// The chunks are in a folder that goes with the pod. `is_new` is whether the change moves them there.
    ChunksInPod {
        id: ObjectId,
        is_new: bool,
    },
    /// Kubernetes deletes a claim of these single binaries with its pod. `has_chunks` is whether the logs are stored there.
    ClaimDeleted {
        id: ObjectId,
        has_chunks: bool,
    },
    /// The ingesters that read these Kafka partitions go away.
    PartitionsOrphaned {
        first: usize,
        last: usize,
    },
    UnknownRing(UnknownRing),
    Open(Question),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Requests {
    Pushes,
    Queries,
}

/// Why the ring can't be simulated.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum UnknownRing {
    Settings(RingProblem),
    NoIngesters,
    /// The manifests have two different objects with this identity.
    Repeated(ObjectId),
    Kafka,
    UnknownPodCount(ObjectId),
    /// Distributors and queriers disagree about zones, or an ingester's zone is a variable.
    UnknownZones,
    /// A variable decides a setting of the ring.
    Variable(&'static str),
}

/// Something beside the ring whose outcome the manifests don't show.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Question {
    /// An autoscaler may be running more ingesters than the new manifests allow.
    CeilingLowered {
        min: usize,
        max: usize,
        new_max: usize,
    },
    /// These keys of Loki's configuration decide where logs are, or how clients and pods reach Loki.
    RiskySettings(Vec<String>),
    OtherVolume(ObjectId),
    /// The Service loses its pods or a port, although it may be in use.
    ServiceLost(ObjectId),
    /// These requests newly depend on a Service whose pods aren't in the manifests.
    UnknownAddress(Requests, ObjectId),
    /// The Ingress loses a host, a path or a backend, or gets another class or certificate.
    IngressChanged(ObjectId),
    /// Pods need this object, which goes away.
    StillUsed(ObjectId),
    /// Loki uses this workload, all of whose pods restart together.
    DependencyDown(ObjectId),
    /// The change adds the rollout operator, which waits for CRDs that no upgrade installs.
    OperatorCrds,
    /// These objects change in a way that the plan can't judge.
    NotUnderstood(Vec<ObjectId>),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Refusal {
    /// This field of `spec` can't be changed.
    Immutable(&'static str),
    /// `volumeClaimTemplates` gains a claim.
    ClaimAdded,
    /// The strategy has `rollingUpdate` settings, but another type.
    StrayRollingUpdate,
    SelectorMismatch,
    /// A release of the chart changes one of the immutable fields.
    ByRelease,
}

impl Refusal {
    /// Whether a StatefulSet that is deleted without its pods and made again adopts them.
    pub(super) fn allows_adoption(self, id: &ObjectId) -> bool {
        id.kind == "StatefulSet"
            && !matches!(
                self,
                Self::Immutable("selector") | Self::StrayRollingUpdate | Self::SelectorMismatch
            )
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Flaw {
    RequestAboveLimit(&'static str),
    BadUnit(&'static str),
    StrayResourceKey,
    MountWithoutVolume,
    RepeatedVolume,
    NoTopologyKey,
    BadLabel,
    MinAboveMax,
    TwoBudgets,
    /// The strategy becomes `Recreate`, and server-side apply keeps the default `rollingUpdate`.
    DefaultRollingUpdate,
}
