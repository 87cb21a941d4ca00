//! `RunLink`: a run, with the instant and the view at which it opens.

use ringside_engine::base::time::Instant;
use ringside_engine::sim::Scenario;

/// The content of a link or a file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RunLink {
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
    /// The ring key to which the stream was dragged. It takes the place of the labels.
    pub position: Option<u32>,
    /// The run's fingerprint at `at`, used to verify that the opened run is identical.
    pub fingerprint: Option<u64>,
}

impl RunLink {
    /// Like [`Self::new`], but it opens on the Pods view.
    pub fn to_pods(scenario: Scenario) -> Self {
        Self { second: Some("pods".into()), ..Self::new(scenario) }
    }

    /// A link to the start of `scenario`.
    pub fn new(scenario: Scenario) -> Self {
        Self {
            scenario,
            at: Instant::START,
            picture: String::new(),
            second: None,
            observer: None,
            selected: None,
            follow: None,
            stream: None,
            position: None,
            fingerprint: None,
        }
    }
}
