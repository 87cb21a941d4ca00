use crate::base::time::Instant;

/// An application that sends its own messages over memberlist (`memberlist.Delegate`).
pub trait Delegate {
    /// Messages on their way to one peer; cheap to clone.
    type Batch: Clone;

    /// The delegate's full state; cheap to clone.
    type State: Clone;

    /// Handles the messages of a peer's packet. The library delivers the newest first (it takes them from the end of
    /// its queue), so the last message of the batch comes first.
    fn notify_msg(&mut self, now: Instant, batch: &Self::Batch);

    /// Selects messages for one peer, at most `limit` bytes with an `overhead` for each, and counts them as sent
    /// once. `None` if there are none.
    fn get_broadcasts(&mut self, overhead: usize, limit: usize) -> Option<Self::Batch>;

    /// Size of a batch without overhead, and its number of messages.
    fn batch_size(batch: &Self::Batch) -> (usize, usize);

    /// The full state for an exchange; `None` if there is none.
    fn local_state(&mut self, join: bool) -> Option<Self::State>;

    /// Merges the full state of the other side.
    fn merge_remote_state(&mut self, now: Instant, state: &Self::State, join: bool);
}
