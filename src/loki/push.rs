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
    pending_count: usize,
    outcome: Option<BatchOutcome>,
}

#[derive(Debug, Clone)]
struct StreamTracker {
    min_success: usize,
    max_failures: usize,
    succeeded: usize,
    failed: usize,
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
                succeeded: 0,
                failed: 0,
            })
            .collect();
        Self { pending_count: streams.len(), streams, outcome: None }
    }

    /// Records an ingester's response for the streams sent to it. Returns the outcome once there is one;
    /// later responses don't change it.
    ///
    /// `streams` are indices into the argument of [`Self::new`]. Panics if one is out of bounds.
    pub fn record(
        &mut self,
        instance: usize,
        streams: &[usize],
        response: InstanceResponse,
    ) -> Option<BatchOutcome> {
        for &stream in streams {
            let stream = &mut self.streams[stream];
            match response {
                InstanceResponse::Ok => {
                    stream.succeeded += 1;
                    if stream.succeeded == stream.min_success {
                        self.pending_count -= 1;
                        if self.pending_count == 0 {
                            self.outcome.get_or_insert(BatchOutcome::Success);
                        }
                    }
                }
                InstanceResponse::Error(_) => {
                    stream.failed += 1;
                    if stream.failed > stream.max_failures {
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
        let mut push = PushTracker::new([(3, 1)]);
        assert_eq!(push.record(0, &[0], CLIENT_ERROR), None);
        assert_eq!(push.record(1, &[0], SERVER_ERROR), Some(BatchOutcome::Failure { instance: 1 }));
        assert_eq!(push.record(2, &[0], InstanceResponse::Ok), Some(BatchOutcome::Failure { instance: 1 }));
    }

    #[test]
    fn a_push_succeeds_once_all_streams_succeed_and_fails_once_any_fails() {
        let mut push = PushTracker::new([(3, 1), (3, 1)]);
        assert_eq!(push.record(0, &[0], InstanceResponse::Ok), None);
        assert_eq!(push.record(1, &[0, 1], InstanceResponse::Ok), None);
        assert_eq!(push.record(2, &[0, 1], SERVER_ERROR), None);
        let mut failing = push.clone();
        assert_eq!(push.record(3, &[1], InstanceResponse::Ok), Some(BatchOutcome::Success));
        assert_eq!(push.record(4, &[0], SERVER_ERROR), Some(BatchOutcome::Success));
        assert_eq!(failing.record(3, &[1], CLIENT_ERROR), Some(BatchOutcome::Failure { instance: 3 }));
    }

    #[test]
    fn a_stream_that_needs_no_success_never_completes() {
        for replicas_and_max_errors in [(0, 0), (1, 1)] {
            let mut push = PushTracker::new([replicas_and_max_errors]);
            assert_eq!(push.record(0, &[0], InstanceResponse::Ok), None, "{replicas_and_max_errors:?}");
        }
    }
}
