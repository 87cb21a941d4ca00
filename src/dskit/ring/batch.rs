//! Decides when a write of several keys has succeeded or failed.
//!
//! Models dskit ring/batch.go (`DoBatch`). Kept for comparison: Loki counts differently, see
//! [`crate::loki::PushTracker`].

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
    /// A key cannot reach its quorum any more. This instance's error is returned.
    Failure {
        /// Index of the instance, as passed to `record`.
        instance: usize,
    },
}

/// Counts responses until the batch is decided.
#[derive(Debug, Clone)]
pub struct BatchTracker {
    items: Vec<ItemTracker>,
    pending: usize,
    decision: Option<BatchOutcome>,
}

#[derive(Debug, Clone)]
struct ItemTracker {
    min_success: usize,
    max_failures: usize,
    succeeded: usize,
    client_errors: usize,
    server_errors: usize,
    remaining: usize,
    last_error: Option<usize>,
}

impl BatchTracker {
    /// A batch of keys, each with the size of its replica set and the number of errors it tolerates.
    pub fn new(items: impl IntoIterator<Item = (usize, usize)>) -> Self {
        let items: Vec<ItemTracker> = items
            .into_iter()
            .map(|(instances, max_errors)| ItemTracker {
                min_success: instances.saturating_sub(max_errors),
                max_failures: max_errors,
                succeeded: 0,
                client_errors: 0,
                server_errors: 0,
                remaining: instances,
                last_error: None,
            })
            .collect();
        Self { pending: items.len(), items, decision: None }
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
            let failed_by = match response {
                InstanceResponse::Error(family) => {
                    item.last_error = Some(instance);
                    let count = match family {
                        ErrorFamily::Client => &mut item.client_errors,
                        ErrorFamily::Server => &mut item.server_errors,
                    };
                    *count += 1;
                    (*count > item.max_failures || item.count_response()).then_some(instance)
                }
                InstanceResponse::Ok => {
                    item.succeeded += 1;
                    if item.succeeded == item.min_success {
                        self.pending -= 1;
                        if self.pending == 0 {
                            self.decision.get_or_insert(BatchOutcome::Success);
                        }
                        None
                    } else if item.succeeded < item.min_success && item.count_response() {
                        item.last_error
                    } else {
                        None
                    }
                }
            };
            if let Some(instance) = failed_by {
                self.decision.get_or_insert(BatchOutcome::Failure { instance });
            }
        }
        self.decision
    }
}

impl ItemTracker {
    /// Counts one response, and returns whether it was the last.
    fn count_response(&mut self) -> bool {
        self.remaining = self.remaining.saturating_sub(1);
        self.remaining == 0
    }
}
