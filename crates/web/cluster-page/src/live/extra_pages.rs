//! The endpoints that are polled beside a process's ring.

use std::collections::{BTreeMap, BTreeSet};

use ringside_cluster::access::failure::FetchFailure;
use ringside_cluster::traffic::TrafficSample;

use crate::fetch::{FetchError, FetchedResponse};

pub(super) const READY_PATH: &str = "/ready";

#[derive(Default)]
pub(crate) struct ExtraPages {
    /// One that isn't offered isn't requested again.
    paths: Vec<&'static str>,
    in_flight: BTreeSet<&'static str>,
    ever_read: BTreeSet<&'static str>,
    /// Why the last request failed, by path.
    failures: BTreeMap<&'static str, String>,
}

impl ExtraPages {
    pub(super) fn new(paths: Vec<&'static str>) -> Self {
        Self { paths, ..Self::default() }
    }

    /// The paths to request now. Requests to an endpoint that hangs mustn't pile up.
    pub(super) fn start_round(&mut self) -> Vec<&'static str> {
        self.paths.iter().copied().filter(|path| self.in_flight.insert(path)).collect()
    }

    pub(super) fn record(&mut self, path: &'static str, response: &Result<FetchedResponse, FetchError>) {
        self.in_flight.remove(path);
        let failure = match response {
            Err(FetchError::Failed(_, failure)) => failure,
            Err(FetchError::Aborted) => return,
            Ok(_) => {
                self.ever_read.insert(path);
                self.failures.remove(path);
                return;
            }
        };

        let reason = match failure {
            FetchFailure::Slow(_) | FetchFailure::Server(504) => "timed out".to_owned(),
            FetchFailure::Server(status) => format!("it answered {status}"),
            _ if failure.process_may_be_down() || self.ever_read.contains(path) => {
                "the request failed".to_owned()
            }
            _ => {
                self.failures.remove(path);
                return self.paths.retain(|other| *other != path);
            }
        };
        // A process that isn’t ready answers 503, and the verdict does without /ready.
        if path != READY_PATH {
            self.failures.insert(path, reason);
        }
    }

    pub(crate) fn add_to(&self, sample: &mut TrafficSample, process: &str) {
        for (path, reason) in &self.failures {
            sample.add_unread(process, path, reason);
        }
    }
}
