//! `Permalink`: the released form of a link, which only holds runs of version 1. `RunLink` does the work.

use ringside_engine::base::query;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::Scenario;

use super::{LinkError, LinkTooLong, RunLink};
use crate::Branch;

/// The content of a link or a file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Permalink {
    pub scenario: Scenario,
    /// The instant at which the simulation opens.
    pub at: Instant,
    /// The name of the diagram; empty for the default.
    pub picture: String,
    /// The name of the second diagram, if two are shown.
    pub second: Option<String>,
    /// The pod whose view of the ring is shown; `None` shows the simulation's ground truth.
    pub observer: Option<String>,
    /// The name of the selected pod.
    pub selected: Option<String>,
    /// The ingester whose next heartbeat is followed.
    pub follow: Option<String>,
    /// The labels of the traced log stream; `None` for the default labels.
    pub stream: Option<String>,
    /// The run's fingerprint at `at`, used to verify that the opened run is identical.
    pub fingerprint: Option<u64>,
}

impl From<Permalink> for RunLink {
    fn from(permalink: Permalink) -> Self {
        let Permalink { scenario, at, picture, second, observer, selected, follow, stream, fingerprint } =
            permalink;
        Self {
            scenario: scenario.into(),
            at,
            picture,
            second,
            observer,
            selected,
            follow,
            stream,
            fingerprint,
        }
    }
}

impl TryFrom<RunLink> for Permalink {
    type Error = LinkError;

    fn try_from(link: RunLink) -> Result<Self, LinkError> {
        match link.scenario.version() {
            1 => Ok(Self::from_version_1(link)),
            version => Err(LinkError::Version { version: version.to_string() }),
        }
    }
}

impl Permalink {
    /// A permalink to the start of `scenario`.
    pub fn new(scenario: Scenario) -> Self {
        Self::from_version_1(RunLink::new(scenario.into()))
    }

    /// A permalink to the branch's current instant, after all events at that instant. If a heartbeat is being
    /// followed, the permalink follows it as well.
    pub fn from_branch(branch: &Branch) -> Self {
        Self::from_version_1(RunLink::from_branch(branch))
    }

    fn from_version_1(link: RunLink) -> Self {
        let RunLink { scenario, at, picture, second, observer, selected, follow, stream, fingerprint } = link;
        Self {
            scenario: scenario.base(),
            at,
            picture,
            second,
            observer,
            selected,
            follow,
            stream,
            fingerprint,
        }
    }

    /// The query string of a link: `scenario=NAME&seed=7&t=42.18s&view=mesh`. A scenario that isn't built in
    /// is packed into `s=`.
    pub fn to_query_string(&self) -> Result<String, LinkTooLong> {
        RunLink::from(self.clone()).to_query_string()
    }

    /// Parses a link's query string; `None` if it has no scenario. Ignores unknown parameters, and refuses a run
    /// of version 2.
    pub fn from_query_string(link: &str) -> Result<Option<Self>, LinkError> {
        RunLink::from_query_string(link)?.map(Self::try_from).transpose()
    }

    /// Serializes the permalink as the contents of a file, in pretty-printed JSON.
    pub fn to_file(&self) -> String {
        RunLink::from(self.clone()).to_file()
    }

    /// Parses a file, and refuses a run of version 2. A file with only a scenario opens at the scenario's start.
    pub fn from_file(text: &str) -> Result<Self, LinkError> {
        RunLink::from_file(text)?.try_into()
    }

    /// Whether a link specifies an instant. Without one, the simulator chooses where to start.
    pub fn has_instant(link: &str) -> bool {
        query::decode(link).any(|(name, _)| name == "t")
    }

    /// Removes the instant (`t`) from a link, so that the scenario plays from the beginning.
    pub fn without_instant(link: &str) -> String {
        link.split('&').filter(|part| !part.starts_with("t=")).collect::<Vec<_>>().join("&")
    }

    /// Whether a scenario is built in and unchanged, except for its seed.
    pub fn is_built_in(&self) -> bool {
        RunLink::from(self.clone()).is_built_in()
    }

    /// The names that were set explicitly for individual pods, as in a scenario made from a real cluster.
    pub fn custom_pod_names(&self) -> impl Iterator<Item = &str> {
        self.scenario.options.groups.iter().flat_map(|group| &group.names).map(String::as_str)
    }

    /// A copy with generic names for pods, groups, zones, cluster labels and the tenant. Tokens stay. `None`
    /// if the result isn't a valid scenario.
    pub fn anonymized(&self) -> Option<Self> {
        RunLink::from(self.clone()).anonymized().map(Self::from_version_1)
    }
}
