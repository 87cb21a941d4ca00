//! Reads the processes' counters of requests and flushes.

use std::collections::BTreeMap;
use std::mem;
use std::time::Duration;

use futures_util::future::join_all;
use ringside_cluster::counters::CounterWatch;
use ringside_cluster::traffic::TrafficSample;

use super::{Endpoint, Failure, NoText, ProcessResponses, Response, response_text};
use crate::clock::system_now;

const INTERVAL: Duration = Duration::from_secs(3);
/// Enough to tell a flush queue that is stuck from one that is paced.
const MAX_READINGS_IN_CHECK: usize = 5;

pub(crate) struct TrafficReader {
    watches: BTreeMap<String, CounterWatch>,
    max_readings: usize,
}

impl TrafficReader {
    pub(crate) const fn for_check() -> Self {
        Self { watches: BTreeMap::new(), max_readings: MAX_READINGS_IN_CHECK }
    }

    /// It leaves open questions to the next call, because a page is waiting.
    pub(crate) const fn for_server() -> Self {
        Self { watches: BTreeMap::new(), max_readings: 2 }
    }

    /// The sample also names what timed out among the `earlier` requests.
    pub(crate) async fn read<'a, P: Copy>(
        &mut self,
        processes: impl Iterator<Item = (&'a str, P)>,
        earlier: &[ProcessResponses],
        get_metrics: impl AsyncFn(P) -> Result<Response, Failure>,
    ) -> TrafficSample {
        let max_readings = self.max_readings;
        let follow = async |name, process, mut watch: CounterWatch| {
            for count in 1..=max_readings {
                match response_text(get_metrics(process).await) {
                    Ok(metrics) => watch.record(&metrics, system_now(), INTERVAL),
                    Err(error) => return (name, watch, Some(error)),
                }
                if count == max_readings || !watch.is_undecided() {
                    break;
                }
                tokio::time::sleep(INTERVAL).await;
            }
            (name, watch, None)
        };
        let mut known = mem::take(&mut self.watches);
        let results =
            processes.map(|(name, process)| follow(name, process, known.remove(name).unwrap_or_default()));

        let mut sample = TrafficSample::default();
        for (name, watch, error) in join_all(results).await {
            match error {
                Some(NoText::NotOffered(_)) => continue,
                Some(NoText::Failed(reason)) => sample.add_unread(name, Endpoint::METRICS.path(), &reason),
                None => {}
            }
            watch.add_to(&mut sample, name);
            self.watches.insert(name.to_owned(), watch);
        }
        add_timeouts(&mut sample, earlier);
        sample
    }
}

/// A process that sent nothing at all counts as down instead.
fn add_timeouts(sample: &mut TrafficSample, processes: &[ProcessResponses]) {
    for process in processes.iter().filter(|process| process.has_usable_response()) {
        for (endpoint, result) in &process.results {
            if let Err(failure @ (Failure::Timeout(_) | Failure::Deadline)) = result {
                sample.add_unread(&process.name, endpoint.path(), &failure.to_string());
            }
        }
    }
}
