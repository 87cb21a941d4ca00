//! What can be wrong with the ingester ring, with the facts that show it, and how urgent that is. The checks
//! make no text: `text` words their results.

pub(super) mod history;
pub(super) mod other_rings;
pub(super) mod partitions;
pub(super) mod pods;
pub(super) mod structure;
pub(super) mod text;
pub(super) mod without_rings;

use std::collections::BTreeSet;
use std::time::Duration;

use super::facts::instances::InstanceEvidence;
use super::facts::overview::WorstOutcome;
use super::facts::process_outcome::RequestOutcome;
use super::facts::view::ProcessView;
use super::heartbeats::clock::{ClockSkew, Isolation};
use super::{FindingKind, Verdict};
use crate::cluster::pod_list::ListedPod;
use crate::loki::service::Availability;

type Instances<'a> = Vec<&'a InstanceEvidence>;
type Views<'a> = Vec<&'a ProcessView<'a>>;
type Names<'a> = Vec<&'a str>;

/// No list in here is empty, unless its comment says so.
pub(crate) enum Problem<'a> {
    /// Ingesters weren't queried, and it would matter if they were down.
    Unverified(Unverified<'a>),
    /// There is one ingester, and the replication factor is unknown.
    SingleIngester(&'a str),
    /// What the losses do to requests depends on zone awareness, which is unknown. `down` or `suspects` is empty
    /// if there are none that matter.
    ZonesUnknown {
        down: Instances<'a>,
        suspects: Instances<'a>,
        aware: RequestOutcome,
        unaware: RequestOutcome,
    },
    /// Requests would have the outcome `after` without the entries of these dead ingesters.
    Forgettable { dead: Instances<'a>, after: RequestOutcome },
    /// They are running according to responses or heartbeats, but a recent log shows that their port is closed.
    GrpcPortClosed(Instances<'a>),

    /// Other clocks outvote this one. A skew is harmful from half the heartbeat timeout.
    ClockOff { skew: &'a ClockSkew, is_harmful: bool, is_down: bool },
    /// There is no third clock to show which one is wrong.
    ClocksDiffer { skew: &'a ClockSkew, other: &'a str, is_harmful: bool },
    /// A process seems to be ahead of all others, and may be cut off from them instead.
    Isolated { skew: &'a ClockSkew, is_harmful: bool },
    /// A process marks running ingesters UNHEALTHY at a heartbeat age of `age` or less.
    ShortTimeout { view: &'a ProcessView<'a>, age: Duration },
    /// They respond, but their heartbeats don't reach the others.
    MissingHeartbeats(Instances<'a>, HeartbeatFault),
    /// They accept connections but don't respond: paused, short of CPU, or stuck. A lost node looks the same.
    Hung { hung: Instances<'a>, do_pushes_fail: bool },

    /// The largest side comes first. `is_new` means that the processes may still find each other.
    Split { sides: Vec<Views<'a>>, cause: SplitCause<'a>, is_new: bool },
    /// Processes at these addresses write the same ring entry.
    DuplicateId(&'a str, BTreeSet<&'a str>),
    /// Processes at these addresses have one name in memberlist, so each member knows only one of them.
    DuplicateMember(&'a str, BTreeSet<&'a str>),
    /// The lowest and the highest replication factor, each with the processes that have it.
    FactorMismatch([(usize, Names<'a>); 2]),
    /// The first of `ids` is in the ring as `advertised`, and responded at `actual`.
    WrongAddress { ids: Names<'a>, advertised: &'a str, actual: Option<&'a str>, worst: WorstOutcome<'a> },
    /// They are named like ingesters, and may be using another ingester's entry.
    RunningWithoutEntry(Names<'a>),
    /// They were shut down for good, or fail before they join. The pod is that of the first.
    DownWithoutEntry(Vec<String>, Option<&'a ListedPod>),
    /// All queried processes are still starting, and so get no requests.
    NoneReady { is_overdue: bool },
    /// Only responses of `/ready` were given, and all say that the process is waiting.
    WaitingWithoutRings,
    /// Processes can't become ready while the entries of `blockers` are UNHEALTHY. Waiting doesn't help.
    ReadinessBlocked { waiting: Names<'a>, blockers: Instances<'a> },
    /// They are joining or leaving.
    Transient(Instances<'a>),
}

/// Any list but `unverified` may be empty.
pub(crate) struct Unverified<'a> {
    pub(crate) unverified: Instances<'a>,
    pub(crate) down: Instances<'a>,
    pub(crate) unresponsive: Instances<'a>,
    /// The age of the oldest heartbeat of all other ingesters.
    pub(crate) last_seen: Duration,
    /// Whether all that are missing are shutting down in an orderly way.
    pub(crate) are_stopping: bool,
    /// Whether requests would fail if `unverified` were down.
    pub(crate) may_fail: bool,
    /// What the missing ingesters cost, if that is only the spare.
    pub(crate) effect: Option<WorstOutcome<'a>>,
}

pub(crate) enum HeartbeatFault {
    NeverSent,
    NotDelivered,
    NotSentLately,
}

pub(crate) enum SplitCause<'a> {
    /// A log shows that the join address of these pods doesn't resolve.
    JoinAddress(Names<'a>),
    AdvertisedAddress {
        name: &'a str,
        advertised: &'a str,
        actual: &'a str,
    },
    /// A log shows that gossip can't reach this instance.
    ClosedPort(&'a str),
    Unknown,
}

impl Problem<'_> {
    pub(crate) fn classify(&self) -> (FindingKind, Verdict) {
        use FindingKind as Kind;
        use Verdict::{Act, CantTell, Harmless, NoSpare, Wait};

        match self {
            Self::Unverified(Unverified { down, unresponsive, .. })
                if down.is_empty() && unresponsive.is_empty() =>
            {
                (Kind::Unverified, CantTell)
            }
            Self::Unverified(facts) => (Kind::Unverified, if facts.are_stopping { Wait } else { NoSpare }),
            Self::SingleIngester(_) => (Kind::SingleIngester, CantTell),
            Self::ZonesUnknown { aware, unaware, .. } => {
                (Kind::ZoneAwarenessUnknown, Availability::min(aware.worst(), unaware.worst()).into())
            }
            Self::Forgettable { .. } => (Kind::Forgettable, Act),
            Self::GrpcPortClosed(_) => (Kind::GrpcPortClosed, Act),
            Self::ClockOff { is_harmful, .. } | Self::ClocksDiffer { is_harmful, .. } => {
                (Kind::ClockSkew, if *is_harmful { Act } else { Harmless })
            }
            Self::Isolated { skew, is_harmful } => match skew.isolation {
                Isolation::Confirmed => (Kind::Isolated, Act),
                Isolation::HeartbeatsMissing if !is_harmful => (Kind::ClockSkew, Harmless),
                _ => (Kind::ClockSkew, Act),
            },
            Self::ShortTimeout { .. } => (Kind::ShortTimeout, Act),
            Self::MissingHeartbeats(..) => (Kind::MissingHeartbeats, Act),
            Self::Hung { .. } => (Kind::Hung, Act),
            Self::Split { is_new, .. } => (Kind::Split, if *is_new { Wait } else { Act }),
            Self::DuplicateId(..) => (Kind::DuplicateId, Act),
            Self::DuplicateMember(..) => (Kind::DuplicateMember, Act),
            Self::FactorMismatch(_) => (Kind::FactorMismatch, Act),
            Self::WrongAddress { .. } => (Kind::WrongAddress, Act),
            Self::RunningWithoutEntry(_) => (Kind::RunningWithoutEntry, CantTell),
            Self::DownWithoutEntry(..) => (Kind::DownWithoutEntry, CantTell),
            Self::NoneReady { is_overdue: true } => (Kind::NoneReady, Act),
            Self::NoneReady { .. } | Self::WaitingWithoutRings => (Kind::NoneReady, Wait),
            Self::ReadinessBlocked { .. } => (Kind::ReadinessBlocked, Act),
            Self::Transient(_) => (Kind::Transient, Wait),
        }
    }
}
