//! Decides when a write of several keys has succeeded or failed.
//!
//! Models dskit ring/batch.go (`DoBatch`). Loki's distributor counts responses differently (see
//! [`crate::loki::PushTracker`]), so this model only serves for comparison.

/// One instance's response for all keys sent to it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum InstanceResponse {
    Ok,
    Error(ErrorFamily),
}

/// The side that caused an error.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ErrorFamily {
    /// The client's fault: 4xx.
    Client,
    /// The instance's fault: any other error.
    Server,
}

/// The result of the whole batch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BatchOutcome {
    /// Every key has reached its quorum.
    Success,
    /// A key cannot reach its quorum any more. The batch fails with the error of `instance`.
    Failure {
        /// Index of the instance, as passed to `record`.
        instance: usize,
    },
}

/// Counts responses until the batch has succeeded or failed.
#[derive(Debug, Clone)]
pub struct BatchTracker {
    items: Vec<ItemTracker>,
    /// The number of keys that haven't reached their quorum yet.
    pending_count: usize,
    outcome: Option<BatchOutcome>,
}

/// Counts the responses for one key (dskit's `itemTracker`).
#[derive(Debug, Clone)]
struct ItemTracker {
    min_success: usize,
    max_failures: usize,
    success_count: usize,
    client_error_count: usize,
    server_error_count: usize,
    remaining_responses: usize,
    last_failed_instance: Option<usize>,
}

impl BatchTracker {
    /// Creates a tracker from one `(replica count, tolerated errors)` pair per key.
    pub fn new(items: impl IntoIterator<Item = (usize, usize)>) -> Self {
        let items: Vec<ItemTracker> = items
            .into_iter()
            .map(|(replica_count, max_errors)| ItemTracker {
                min_success: replica_count.saturating_sub(max_errors),
                max_failures: max_errors,
                success_count: 0,
                client_error_count: 0,
                server_error_count: 0,
                remaining_responses: replica_count,
                last_failed_instance: None,
            })
            .collect();
        Self { pending_count: items.len(), items, outcome: None }
    }

    /// Records an instance's response for the keys sent to it. Returns the outcome once there is one; later
    /// responses don't change it.
    pub fn record(
        &mut self,
        instance: usize,
        keys: &[usize],
        response: InstanceResponse,
    ) -> Option<BatchOutcome> {
        for &key in keys {
            let item = &mut self.items[key];
            let failed_instance = match response {
                InstanceResponse::Error(family) => {
                    item.last_failed_instance = Some(instance);
                    let error_count = match family {
                        ErrorFamily::Client => &mut item.client_error_count,
                        ErrorFamily::Server => &mut item.server_error_count,
                    };
                    *error_count += 1;
                    (*error_count > item.max_failures || item.count_response()).then_some(instance)
                }
                InstanceResponse::Ok => {
                    item.success_count += 1;
                    if item.success_count == item.min_success {
                        self.pending_count -= 1;
                        if self.pending_count == 0 {
                            self.outcome.get_or_insert(BatchOutcome::Success);
                        }
                        None
                    } else if item.success_count < item.min_success && item.count_response() {
                        item.last_failed_instance
                    } else {
                        None
                    }
                }
            };
            if let Some(instance) = failed_instance {
                self.outcome.get_or_insert(BatchOutcome::Failure { instance });
            }
        }
        self.outcome
    }
}

impl ItemTracker {
    /// Counts one response, and returns whether it was the last one expected for this key.
    fn count_response(&mut self) -> bool {
        self.remaining_responses = self.remaining_responses.saturating_sub(1);
        self.remaining_responses == 0
    }
}
