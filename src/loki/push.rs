//! Decides when a push of several streams has succeeded or failed.
//!
//! Models Loki's own counting (loki pkg/distributor/distributor.go:618-638,1030-1047,1511-1537). Unlike
//! dskit's [`BatchTracker`](crate::dskit::ring::BatchTracker), it does not distinguish kinds of errors and
//! does not wait for the last response.

use crate::dskit::ring::{BatchOutcome, InstanceResponse};

/// Counts the ingesters' responses until the push is decided.
#[derive(Debug, Clone)]
pub struct PushTracker {
    streams: Vec<StreamTracker>,
    pending: usize,
    decision: Option<BatchOutcome>,
}

#[derive(Debug, Clone)]
struct StreamTracker {
    min_success: usize,
    max_failures: usize,
    succeeded: usize,
    failed: usize,
}

impl PushTracker {
    /// A push of streams (sub-streams, if sharded), each with the size of its replica set and the number of errors it
    /// tolerates.
    pub fn new(streams: impl IntoIterator<Item = (usize, usize)>) -> Self {
        let streams: Vec<StreamTracker> = streams
            .into_iter()
            .map(|(instances, max_errors)| StreamTracker {
                min_success: instances.saturating_sub(max_errors),
                max_failures: max_errors,
                succeeded: 0,
                failed: 0,
            })
            .collect();
        Self { pending: streams.len(), streams, decision: None }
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
                        self.pending -= 1;
                        if self.pending == 0 {
                            self.decision.get_or_insert(BatchOutcome::Success);
                        }
                    }
                }
                InstanceResponse::Error(_) => {
                    stream.failed += 1;
                    if stream.failed > stream.max_failures {
                        self.decision.get_or_insert(BatchOutcome::Failure { instance });
                    }
                }
            }
        }
        self.decision
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dskit::ring::ErrorFamily;

    const CLIENT: InstanceResponse = InstanceResponse::Error(ErrorFamily::Client);
    const SERVER: InstanceResponse = InstanceResponse::Error(ErrorFamily::Server);

    #[test]
    fn errors_of_both_families_add_up() {
        let mut push = PushTracker::new([(3, 1)]);
        assert_eq!(push.record(0, &[0], CLIENT), None);
        assert_eq!(push.record(1, &[0], SERVER), Some(BatchOutcome::Failure { instance: 1 }));
        assert_eq!(push.record(2, &[0], InstanceResponse::Ok), Some(BatchOutcome::Failure { instance: 1 }));
    }

    #[test]
    fn a_push_succeeds_with_its_last_stream_and_fails_with_its_first() {
        let mut push = PushTracker::new([(3, 1), (3, 1)]);
        assert_eq!(push.record(0, &[0], InstanceResponse::Ok), None);
        assert_eq!(push.record(1, &[0, 1], InstanceResponse::Ok), None);
        assert_eq!(push.record(2, &[0, 1], SERVER), None);
        let mut failing = push.clone();
        assert_eq!(push.record(3, &[1], InstanceResponse::Ok), Some(BatchOutcome::Success));
        assert_eq!(push.record(4, &[0], SERVER), Some(BatchOutcome::Success));
        assert_eq!(failing.record(3, &[1], CLIENT), Some(BatchOutcome::Failure { instance: 3 }));
    }

    #[test]
    fn a_stream_that_needs_no_success_never_completes() {
        for nothing_needed in [(0, 0), (1, 1)] {
            let mut push = PushTracker::new([nothing_needed]);
            assert_eq!(push.record(0, &[0], InstanceResponse::Ok), None, "{nothing_needed:?}");
        }
    }
}
