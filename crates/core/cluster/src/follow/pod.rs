//! One pod of a followed cluster: what Kubernetes, the rings and the pod itself last said about it.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::DisplayedState;

use super::answer::Reply;
use crate::endpoints::ready::Readiness;
use crate::endpoints::ring::RingPage;
use crate::pod_list::{ListedPod, describe_status};

/// How long an answer counts while Kubernetes and the heartbeats show no change. It is longer than one
/// rotation through the largest cluster.
const MAX_ANSWER_AGE: Duration = Duration::from_secs(90);

/// Two of Loki's default heartbeat periods, and time for gossip.
const MAX_HEARTBEAT_AGE_SECS: i64 = 35;

/// The time between two readings of the wall clock, which may have been set back.
pub(super) fn elapsed(a: WallTime, b: WallTime) -> Duration {
    a.since(b).or_else(|| b.since(a)).unwrap_or_default()
}

/// The part of a ring page that decides which pods to ask next.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct RingOutline {
    /// The instances that are ACTIVE and have a recent heartbeat.
    pub(super) lively: BTreeSet<Arc<str>>,
    /// The StatefulSets that have any instance in the ring.
    sets: BTreeSet<String>,
}

impl RingOutline {
    pub(super) fn new(at: WallTime, page: &RingPage) -> Self {
        let oldest_heartbeat = page.now.unwrap_or(at).unix_secs() - MAX_HEARTBEAT_AGE_SECS;
        let instances = page.desc.ingesters.iter();
        let lively = instances.filter(|(id, instance)| {
            page.shown_state(id) == DisplayedState::ACTIVE && instance.timestamp >= oldest_heartbeat
        });
        Self {
            lively: lively.map(|(id, _)| Arc::clone(id)).collect(),
            sets: page.desc.ingesters.keys().map(|id| set_of(id).to_owned()).collect(),
        }
    }

    /// Whether a pod is named like the instances, but isn't a lively one.
    pub(super) fn misses(&self, name: &str) -> bool {
        self.sets.contains(set_of(name)) && !self.lively.contains(name)
    }
}

fn set_of(name: &str) -> &str {
    name.rsplit_once('-').map_or(name, |(set, _)| set)
}

#[derive(Debug, Clone, Default)]
pub struct FollowedPod {
    pub name: String,
    /// The path of its ring page; `None` if it isn't running, or serves none.
    pub ring_path: Option<String>,
    /// Its status in Kubernetes.
    pub(super) listed: ListedPod,
    /// Whether it is one of the pods whose rings are compared in this round.
    pub(super) is_compared: bool,
    /// Whether Kubernetes or the ring shows something wrong with it.
    pub(super) looks_unwell: bool,
    /// Whether its ring differed from the best one when it was last compared.
    pub(super) has_odd_ring: bool,
    /// Its ring, while it is compared.
    pub(super) outline: Option<RingOutline>,
    pub(super) last_reply: Option<(WallTime, Reply)>,
    pub(super) asked_at: Option<WallTime>,
    pub(super) ring_asked_at: Option<WallTime>,
}

/// A pod's state, the worst first.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum PodState {
    /// Kubernetes reports that it isn't running, for this reason.
    Down(String),
    Silent,
    /// It couldn't be asked, for this reason.
    Unknown(String),
    NotReady,
    /// It has a ring page, and hasn't been asked lately.
    Unasked,
    Ready,
    /// It runs, and has no ring page to ask for.
    Running,
}

impl FollowedPod {
    /// The pod's reply, unless it is an answer that is too old to count at `now`.
    pub fn reply(&self, now: WallTime) -> Option<&Reply> {
        let (at, reply) = self.last_reply.as_ref()?;
        (!reply.is_answer() || elapsed(now, *at) <= MAX_ANSWER_AGE).then_some(reply)
    }

    pub fn state(&self, now: WallTime) -> PodState {
        match (&self.listed.is_down, self.reply(now)) {
            (Some(reason), _) => PodState::Down(describe_status(reason)),
            (None, Some(Reply::Silent(_))) => PodState::Silent,
            (None, Some(Reply::Unknown(reason))) => PodState::Unknown(reason.clone()),
            (None, Some(Reply::Answered(Readiness::Ready))) => PodState::Ready,
            (None, Some(Reply::Answered(_))) => PodState::NotReady,
            (None, None) if self.listed.is_unready => PodState::NotReady,
            (None, None) if self.ring_path.is_some() => PodState::Unasked,
            (None, None) => PodState::Running,
        }
    }

    pub(super) fn has_answered(&self) -> bool {
        self.last_reply.as_ref().is_some_and(|(_, reply)| reply.is_answer())
    }

    pub(super) const fn is_silent(&self) -> bool {
        matches!(self.last_reply, Some((_, Reply::Silent(_))))
    }

    /// Whether it should be asked ahead of its turn.
    pub(super) const fn is_suspicious(&self) -> bool {
        let is_unready = matches!(self.last_reply, Some((_, Reply::Answered(readiness))) if !matches!(readiness, Readiness::Ready));
        self.looks_unwell || self.has_odd_ring || self.is_silent() || is_unready
    }

    /// Whether its ring is worth asking for. A pod that has just refused would only take the place of another.
    pub(super) fn may_show_ring(&self) -> bool {
        self.ring_path.is_some() && (self.last_reply.is_none() || self.has_answered())
    }

    /// A reply that the new signs contradict is dropped, because it is older than they are.
    pub(super) fn set_looks_unwell(&mut self, looks_unwell: bool) {
        let is_contradicted = if looks_unwell { self.has_answered() } else { self.is_silent() };
        if looks_unwell != self.looks_unwell && is_contradicted {
            self.last_reply = None;
        }
        self.looks_unwell = looks_unwell;
    }

    /// Takes the pod's new status, and returns what changed.
    pub(super) fn update(&mut self, listed: ListedPod, ring_path: Option<String>) -> Option<PodChange> {
        let is_replaced = listed.ip.is_some() && self.listed.ip.is_some() && listed.ip != self.listed.ip;
        let change = match (&self.listed.is_down, &listed.is_down) {
            (old, Some(reason)) if old.as_ref() != Some(reason) => {
                Some(PodChange::Down(describe_status(reason)))
            }
            (Some(_), None) => Some(PodChange::Running),
            _ => is_replaced.then_some(PodChange::Replaced),
        };
        if change.is_some() || ring_path.is_none() {
            (self.last_reply, self.outline, self.has_odd_ring) = (None, None, false);
        }
        (self.listed, self.ring_path) = (listed, ring_path);
        change
    }
}

/// A change in Kubernetes' list of pods.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PodEvent {
    /// When the change was seen.
    pub at: WallTime,
    pub pod: String,
    pub change: PodChange,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PodChange {
    Created,
    Deleted,
    /// Another pod with the same name took its place between two rounds.
    Replaced,
    Down(String),
    Running,
}

impl fmt::Display for PodChange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Created => f.write_str("pod created"),
            Self::Deleted => f.write_str("pod deleted"),
            Self::Replaced => f.write_str("pod replaced"),
            Self::Down(reason) => write!(f, "pod isn’t running: {reason}"),
            Self::Running => f.write_str("pod is running"),
        }
    }
}
