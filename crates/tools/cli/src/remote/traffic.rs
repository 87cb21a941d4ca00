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
/// Together with the first two, these outlast the 5 seconds after which a write times out.
const MORE_READINGS_FOR_WRITES: usize = 2;
/// Loki looks for chunks to flush every 30 seconds, and spreads their flushes over that time.
pub(super) const MAX_WAIT_FOR_FLUSH: Duration = Duration::from_secs(36);
const MAX_READINGS_FOR_FLUSH: usize = (MAX_WAIT_FOR_FLUSH.as_secs() / INTERVAL.as_secs()) as usize + 1;

pub(crate) struct TrafficReader {
    watches: BTreeMap<String, CounterWatch>,
    max_readings: usize,
    /// Whether to go on reading until a flush shows that earlier failures are over.
    pub(super) waits_for_flush: bool,
}

impl TrafficReader {
    pub(crate) const fn for_check() -> Self {
        Self { watches: BTreeMap::new(), max_readings: MAX_READINGS_IN_CHECK, waits_for_flush: false }
    }

    /// It leaves open questions to the next call, because a page is waiting.
    pub(crate) const fn for_server() -> Self {
        Self { watches: BTreeMap::new(), max_readings: 2, waits_for_flush: false }
    }

    /// The sample also names what timed out among the `earlier` requests.
    pub(crate) async fn read<'a, P: Copy>(
        &mut self,
        processes: impl Iterator<Item = (&'a str, P)>,
        earlier: &[ProcessResponses],
        get_metrics: impl AsyncFn(P) -> Result<Response, Failure>,
    ) -> TrafficSample {
        let Self { max_readings, waits_for_flush, .. } = *self;
        let follow = async |name, process, mut watch: CounterWatch| {
            for count in 1.. {
                match response_text(get_metrics(process).await) {
                    Ok(metrics) => watch.record(&metrics, system_now(), INTERVAL),
                    Err(error) => return (name, process, watch, Some(error)),
                }
                let limit = if waits_for_flush && watch.awaits_flush() {
                    MAX_READINGS_FOR_FLUSH
                } else {
                    max_readings
                };
                if count >= limit || !watch.is_undecided() {
                    break;
                }
                tokio::time::sleep(INTERVAL).await;
            }
            (name, process, watch, None)
        };
        let mut known = mem::take(&mut self.watches);
        let results =
            processes.map(|(name, process)| follow(name, process, known.remove(name).unwrap_or_default()));

        let mut results = join_all(results).await;

        // The counters of distributors and ingesters can only be compared over the same time.
        if max_readings == MAX_READINGS_IN_CHECK
            && results.iter().any(|(_, _, watch, _)| watch.doubts_writes())
        {
            for _ in 0..MORE_READINGS_FOR_WRITES {
                tokio::time::sleep(INTERVAL).await;
                let answering = results.iter_mut().filter(|(.., error)| error.is_none());
                join_all(answering.map(async |(_, process, watch, _)| {
                    // The earlier readings still count if this one fails.
                    if let Ok(metrics) = response_text(get_metrics(*process).await) {
                        watch.record(&metrics, system_now(), INTERVAL);
                    }
                }))
                .await;
            }
        }

        let mut sample = TrafficSample::default();
        for (name, _, watch, error) in results {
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
