//! Interprets what `ringside serve` returns for the list of pods, and for the pages of one pod.

use std::time::Duration;

use ringside_engine::base::redact::redact;
use ringside_engine::base::text::ellipsize;
use ringside_engine::base::time::WallTime;

use crate::access::discovery::Discovery;
use crate::endpoints::ready::Readiness;
use crate::endpoints::ring::RingPage;
use crate::endpoints::{memberlist, partition_ring, ready};
use crate::platform::neutralize_commands;
use crate::watch::Source;

const MAX_REASON_CHARS: usize = 400;

/// How Kubernetes' API server says that a pod didn't take the connection.
const POD_UNREACHABLE: &str = "error trying to reach service";

/// A response of any status.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Response {
    pub status: u16,
    pub body: String,
}

impl Response {
    /// The first line of the body, fit to be shown and recorded.
    fn reason(&self) -> String {
        let line = self.body.trim().lines().next().unwrap_or_default();
        ellipsize(&neutralize_commands(&redact(line)), MAX_REASON_CHARS)
    }
}

/// Why there is no list of pods.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ListingFailure {
    /// The site isn't served by `ringside serve -n NAMESPACE`.
    NotServed,
    /// The server didn't respond.
    ServerSilent,
    /// The server couldn't list the pods, for this reason.
    Refused(String),
}

/// The server's response at `DISCOVERY_PATH`.
#[derive(Debug, Clone, serde::Serialize, serde::Deserialize)]
pub struct ServedCluster {
    #[serde(flatten)]
    pub discovery: Discovery,
    /// What the server read itself, as named files: the request counters, other rings by their pod, and a
    /// `/config` that failed.
    #[serde(default)]
    pub observed: Vec<(String, String)>,
}

/// `response` is `None` if nothing came back.
pub fn parse_discovery(response: Option<Response>) -> Result<ServedCluster, ListingFailure> {
    let response = response.ok_or(ListingFailure::ServerSilent)?;
    match response.status {
        200 => serde_json::from_str(&response.body).map_err(|_| ListingFailure::NotServed),
        404 => Err(ListingFailure::NotServed),
        _ if response.body.trim_start().starts_with('<') => Err(ListingFailure::NotServed),
        status if response.body.trim().is_empty() => {
            Err(ListingFailure::Refused(format!("The server answered {status}.")))
        }
        _ => Err(ListingFailure::Refused(response.reason())),
    }
}

/// What a request for `/ready` shows about a pod.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Reply {
    Answered(Readiness),
    /// The pod refused the connection or hung. The reason begins with the HTTP status.
    Silent(String),
    /// The request didn't get as far as the pod, so the pod may be in any state.
    Unknown(String),
}

impl Reply {
    /// `response` is `None` if nothing came back. The server reports a hung pod itself, so that isn't the
    /// pod's fault.
    pub fn from_ready(response: Option<&Response>) -> Self {
        let Some(response) = response else {
            return Self::Unknown("The server didn’t respond.".to_owned());
        };
        let reason = || format!("{} {}", response.status, response.reason());
        match (response.status, ready::parse(&response.body)) {
            (200 | 503, Some(readiness)) => Self::Answered(readiness),
            (503, None) if !response.body.contains(POD_UNREACHABLE) => Self::Answered(Readiness::NotYet),
            (502..=504, _) => Self::Silent(reason()),
            _ => Self::Unknown(reason()),
        }
    }

    pub const fn is_answer(&self) -> bool {
        matches!(self, Self::Answered(_))
    }
}

/// What one pod returned in one round.
#[derive(Debug, Clone)]
pub struct Answers {
    pub reply: Reply,
    /// The pod's ring, and when it arrived.
    pub ring: Option<(WallTime, RingPage)>,
    pub memberlist: Option<Response>,
    pub partitions: Option<Response>,
}

impl Answers {
    pub const fn new(reply: Reply) -> Self {
        Self { reply, ring: None, memberlist: None, partitions: None }
    }

    /// Adds the answers to the pod's history. Pages that weren't returned are dropped, so that an old member
    /// list is never read together with a new ring.
    pub fn record(&self, source: &mut Source, now: WallTime, max_heartbeat_gap: Duration) {
        if let Reply::Silent(reason) = &self.reply {
            source.history.record_failure(now, reason);
        }
        if let Some((at, page)) = &self.ring {
            source.history.record(*at, page, max_heartbeat_gap);
            source.clear_error();
        }
        let members = self.memberlist.as_ref().map_or("", |response| &response.body);
        source.memberlist = memberlist::parse(members);
        source.has_no_memberlist = memberlist::is_memberlist_unused(members);
        source.partitions = self.partitions.as_ref().and_then(|page| partition_ring::parse(&page.body));
    }
}
