//! The interface between memberlist and the application that gossips over it.

use crate::base::time::Instant;

/// An application that sends its own messages over memberlist (`memberlist.Delegate`).
pub trait Delegate {
    /// The messages of one packet. Must be cheap to clone.
    type Batch: Clone;

    /// The delegate's full state; cheap to clone.
    type State: Clone;

    /// Handles the messages of a peer's packet. Go's memberlist takes messages from the end of its queue, so
    /// the last message of the batch is handled first.
    fn notify_msg(&mut self, now: Instant, batch: &Self::Batch);

    /// Selects messages for one peer and counts one transmission for each. The messages total at most `limit`
    /// bytes, including `overhead` bytes per message. Returns `None` if there is nothing to send.
    fn get_broadcasts(&mut self, overhead: usize, limit: usize) -> Option<Self::Batch>;

    /// Returns a batch's size in bytes, without overhead, and its number of messages.
    fn batch_size(batch: &Self::Batch) -> (usize, usize);

    /// Returns the delegate's full state for a push/pull exchange, if it has any.
    fn local_state(&mut self, join: bool) -> Option<Self::State>;

    /// Merges the full state that a peer sent in a push/pull exchange.
    fn merge_remote_state(&mut self, now: Instant, state: &Self::State, join: bool);
}
