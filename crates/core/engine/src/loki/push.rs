//! Decides when a push of several streams has succeeded or failed.
//!
//! Models Loki's own counting (loki pkg/distributor/distributor.go:618-638,1030-1047,1511-1537). Unlike
//! dskit's [`BatchTracker`](crate::dskit::ring::BatchTracker), it does not distinguish kinds of errors and
//! does not wait for the last response.

use crate::dskit::ring::{BatchOutcome, InstanceResponse};

/// Counts the ingesters' responses until the push has succeeded or failed.
#[derive(Debug, Clone)]
pub struct PushTracker {
    streams: Vec<StreamTracker>,
    /// The number of streams that haven't reached their quorum yet.
    pending_count: usize,
    outcome: Option<BatchOutcome>,
}

#[derive(Debug, Clone)]
struct StreamTracker {
    min_success: usize,
    max_failures: usize,
    success_count: usize,
    failure_count: usize,
}

impl PushTracker {
    /// Creates a tracker from one `(replica count, tolerated errors)` pair per stream, or per shard of a
    /// sharded stream.
    pub fn new(streams: impl IntoIterator<Item = (usize, usize)>) -> Self {
        let streams: Vec<StreamTracker> = streams
            .into_iter()
            .map(|(replica_count, max_errors)| StreamTracker {
                min_success: replica_count.saturating_sub(max_errors),
                max_failures: max_errors,
                success_count: 0,
                failure_count: 0,
            })
            .collect();
        Self { pending_count: streams.len(), streams, outcome: None }
    }

    /// Records an ingester's response for the streams sent to it. Returns the outcome once there is one;
    /// later responses don't change it.
    ///
    /// `stream_indices` are indices into the argument of [`Self::new`]. Panics if one is out of bounds.
    pub fn record(
        &mut self,
        instance: usize,
        stream_indices: &[usize],
        response: InstanceResponse,
    ) -> Option<BatchOutcome> {
        for &index in stream_indices {
            let stream = &mut self.streams[index];
            match response {
                InstanceResponse::Ok => {
                    stream.success_count += 1;
                    if stream.success_count == stream.min_success {
                        self.pending_count -= 1;
                        if self.pending_count == 0 {
                            self.outcome.get_or_insert(BatchOutcome::Success);
                        }
                    }
                }
                InstanceResponse::Error(_) => {
                    stream.failure_count += 1;
                    if stream.failure_count > stream.max_failures {
                        self.outcome.get_or_insert(BatchOutcome::Failure { instance });
                    }
                }
            }
        }
        self.outcome
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dskit::ring::ErrorFamily;

    const CLIENT_ERROR: InstanceResponse = InstanceResponse::Error(ErrorFamily::Client);
    const SERVER_ERROR: InstanceResponse = InstanceResponse::Error(ErrorFamily::Server);

    #[test]
    fn errors_of_both_families_add_up() {
        let mut tracker = PushTracker::new([(3, 1)]);
        assert_eq!(tracker.record(0, &[0], CLIENT_ERROR), None);
        assert_eq!(tracker.record(1, &[0], SERVER_ERROR), Some(BatchOutcome::Failure { instance: 1 }));
        assert_eq!(
            tracker.record(2, &[0], InstanceResponse::Ok),
            Some(BatchOutcome::Failure { instance: 1 })
        );
    }

    #[test]
    fn a_push_succeeds_once_all_streams_succeed_and_fails_once_any_fails() {
        let mut tracker = PushTracker::new([(3, 1), (3, 1)]);
        assert_eq!(tracker.record(0, &[0], InstanceResponse::Ok), None);
        assert_eq!(tracker.record(1, &[0, 1], InstanceResponse::Ok), None);
        assert_eq!(tracker.record(2, &[0, 1], SERVER_ERROR), None);
        let mut failing_tracker = tracker.clone();
        assert_eq!(tracker.record(3, &[1], InstanceResponse::Ok), Some(BatchOutcome::Success));
        assert_eq!(tracker.record(4, &[0], SERVER_ERROR), Some(BatchOutcome::Success));
        assert_eq!(
            failing_tracker.record(3, &[1], CLIENT_ERROR),
            Some(BatchOutcome::Failure { instance: 3 })
        );
    }

    #[test]
    fn a_stream_that_needs_no_success_never_completes() {
        for replicas_and_max_errors in [(0, 0), (1, 1)] {
            let mut tracker = PushTracker::new([replicas_and_max_errors]);
            assert_eq!(tracker.record(0, &[0], InstanceResponse::Ok), None, "{replicas_and_max_errors:?}");
        }
    }
}
