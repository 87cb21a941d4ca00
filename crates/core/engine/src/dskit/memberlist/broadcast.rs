//! The queue of messages to gossip, in which a new message replaces those that it makes obsolete (memberlist
//! queue.go).

use std::sync::Arc;

use super::retransmit_queue::RetransmitQueue;

/// A queue that sends each message a limited number of times. Messages with the fewest transmissions come
/// first, then longer ones, then newer ones.
#[derive(Debug, Clone)]
pub struct TransmitLimitedQueue<M> {
    retransmits: RetransmitQueue<QueuedMessage<M>>,
    /// The last batch that contained every queued message, and how many of its messages have since reached
    /// the retransmit limit. Cleared whenever a message is added.
    cached_batch: Option<(Arc<[M]>, usize)>,
}

#[derive(Debug, Clone)]
struct QueuedMessage<M> {
    message: M,
    /// Identifies the message's subject: a newer message with the same name replaces this one.
    name: u64,
    bytes: u32,
}

/// The messages selected for one packet. Clones share one allocation.
#[derive(Debug, Clone)]
pub struct BroadcastBatch<M> {
    /// In reverse sending order.
    messages: Arc<[M]>,
    /// The number of leading `messages` that had already reached the retransmit limit and aren't part of this
    /// batch.
    expired_count: usize,
    bytes: usize,
}

impl<M: Clone> TransmitLimitedQueue<M> {
    /// Creates an empty queue. The retransmit limit is `retransmit_mult` times the number of digits in the
    /// cluster's size.
    pub fn new(retransmit_mult: u32) -> Self {
        Self { retransmits: RetransmitQueue::new(retransmit_mult), cached_batch: None }
    }

    /// Creates a queue that already holds `(message, size, name, times sent)` items, oldest first.
    #[cfg(test)]
    pub(crate) fn with_messages(
        retransmit_mult: u32,
        messages: impl Iterator<Item = (M, usize, u64, u32)>,
    ) -> Self {
        let mut queue = Self::new(retransmit_mult);
        for (message, bytes, name, times_sent) in messages {
            let queued = QueuedMessage::new(message, name, bytes);
            let bytes = message_size(&queued);
            queue.retransmits.push(queued, bytes, times_sent);
        }
        queue
    }

    /// Queues a message of size `bytes` and drops those with the same `name` (memberlist queue.go,
    /// `NamedBroadcast`).
    pub fn push(&mut self, message: M, bytes: usize, name: u64) {
        self.push_replacing(QueuedMessage::new(message, name, bytes), |old| old.name == name);
    }

    /// Queues an unnamed message of size `bytes`, and drops the messages that it `invalidates`.
    pub fn push_invalidating(&mut self, message: M, bytes: usize, invalidates: impl Fn(&M) -> bool) {
        self.push_replacing(QueuedMessage::new(message, UNNAMED, bytes), |old| invalidates(&old.message));
    }

    fn push_replacing(&mut self, queued: QueuedMessage<M>, is_obsolete: impl Fn(&QueuedMessage<M>) -> bool) {
        self.retransmits.remove(is_obsolete, message_size);
        let bytes = message_size(&queued);
        self.retransmits.push(queued, bytes, 0);
        self.cached_batch = None;
    }

    /// Returns the messages that fit into `byte_limit` bytes, with `overhead` extra bytes each, and counts
    /// one transmission for each. Drops messages that reach the retransmit limit for a cluster of
    /// `node_count` nodes.
    #[inline]
    pub fn get_broadcasts(
        &mut self,
        node_count: usize,
        overhead: usize,
        byte_limit: usize,
    ) -> Option<BroadcastBatch<M>> {
        if self.is_empty() { None } else { self.take_batch(node_count, overhead, byte_limit) }
    }

    fn take_batch(
        &mut self,
        node_count: usize,
        overhead: usize,
        byte_limit: usize,
    ) -> Option<BroadcastBatch<M>> {
        let Self { retransmits, cached_batch } = self;
        if !retransmits.can_send_all(overhead, byte_limit) {
            *cached_batch = None;
            let selected = retransmits.send_fitting(node_count, overhead, byte_limit, message_size);
            let bytes = selected.iter().map(message_size).sum();
            let messages: Arc<[M]> = selected.into_iter().map(|queued| queued.message).collect();
            return (!messages.is_empty()).then_some(BroadcastBatch { messages, expired_count: 0, bytes });
        }
        let (messages, expired_count) = cached_batch.get_or_insert_with(|| {
            retransmits.sort(message_size);
            (retransmits.messages().iter().map(|queued| queued.message.clone()).collect(), 0)
        });
        let batch = BroadcastBatch {
            messages: Arc::clone(messages),
            expired_count: *expired_count,
            bytes: retransmits.bytes(),
        };
        *expired_count += retransmits.send_all(node_count);
        if retransmits.len() == 0 {
            // The queue only gets long once, when many members join, so free the memory.
            retransmits.shrink_to_fit();
            *cached_batch = None;
        }
        Some(batch)
    }

    #[inline]
    pub fn len(&self) -> usize {
        self.retransmits.len()
    }

    #[inline]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// The total size of the queued messages, without overhead.
    pub fn bytes(&self) -> usize {
        self.retransmits.bytes()
    }

    /// The queued messages in sending order, with how often each has been sent.
    pub fn iter(&self) -> impl Iterator<Item = (&M, u32)> {
        self.retransmits
            .in_sending_order(message_size)
            .map(|(queued, times_sent)| (&queued.message, times_sent))
    }
}

impl<M> QueuedMessage<M> {
    fn new(message: M, name: u64, bytes: usize) -> Self {
        Self { message, name, bytes: u32::try_from(bytes).unwrap_or(u32::MAX) }
    }
}

fn message_size<M>(queued: &QueuedMessage<M>) -> usize {
    queued.bytes as usize
}

/// The `name` of messages that are queued with `push_invalidating`.
const UNNAMED: u64 = 0;

impl<M> BroadcastBatch<M> {
    /// The messages in sending order.
    #[inline]
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &M> {
        self.messages[self.expired_count..].iter().rev()
    }

    pub fn len(&self) -> usize {
        self.messages.len() - self.expired_count
    }

    /// Always false for a batch from `get_broadcasts`.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Total size without overhead.
    pub fn bytes(&self) -> usize {
        self.bytes
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::prng::Prng;
    use crate::dskit::memberlist::formula::retransmit_limit;

    fn queue_with(messages: &[(&'static str, usize)]) -> TransmitLimitedQueue<&'static str> {
        let mut queue = TransmitLimitedQueue::new(4);
        messages.iter().for_each(|&(message, bytes)| queue.push_invalidating(message, bytes, |_| false));
        queue
    }

    fn take_messages(queue: &mut TransmitLimitedQueue<&'static str>, byte_limit: usize) -> Vec<&'static str> {
        queue.get_broadcasts(9, 2, byte_limit).map_or(vec![], |batch| batch.iter().copied().collect())
    }

    #[test]
    fn longer_messages_are_sent_first_and_ties_go_to_the_newest() {
        let mut queue = queue_with(&[("short", 1), ("old", 5), ("long", 9), ("new", 5)]);
        assert_eq!(take_messages(&mut queue, 1000), ["long", "new", "old", "short"]);
    }

    #[test]
    fn messages_with_fewer_transmissions_are_sent_first() {
        let mut queue = queue_with(&[("a", 5)]);
        take_messages(&mut queue, 1000);
        queue.push_invalidating("b", 1, |_| false);
        take_messages(&mut queue, 1000);
        queue.push_invalidating("c", 3, |_| false);
        assert_eq!(queue.iter().collect::<Vec<_>>(), [(&"c", 0), (&"b", 1), (&"a", 2)]);
    }

    #[test]
    fn with_messages_is_equivalent_to_pushing_the_messages() {
        let mut pushed = TransmitLimitedQueue::new(4);
        pushed.push("old", 5, 1);
        take_messages(&mut pushed, 1000);
        pushed.push("short", 3, 2);
        pushed.push("long", 9, 3);
        let messages = [("old", 5, 1, 1), ("short", 3, 2, 0), ("long", 9, 3, 0)];
        let mut prefilled = TransmitLimitedQueue::with_messages(4, messages.into_iter());
        for _ in 0..5 {
            assert_eq!(prefilled.iter().collect::<Vec<_>>(), pushed.iter().collect::<Vec<_>>());
            assert_eq!((prefilled.len(), prefilled.bytes()), (pushed.len(), pushed.bytes()));
            assert_eq!(take_messages(&mut prefilled, 1000), take_messages(&mut pushed, 1000));
        }
        assert!(prefilled.is_empty());
    }

    #[test]
    fn a_message_is_dropped_after_its_last_transmission() {
        let mut queue = queue_with(&[("a", 5)]);
        (0..3).for_each(|_| assert_eq!(take_messages(&mut queue, 1000), ["a"]));
        queue.push_invalidating("b", 5, |_| false);
        assert_eq!(take_messages(&mut queue, 1000), ["b", "a"]);
        assert_eq!((queue.len(), queue.bytes()), (1, 5));
        (0..3).for_each(|_| assert_eq!(take_messages(&mut queue, 1000), ["b"]));
        assert!(take_messages(&mut queue, 1000).is_empty() && queue.is_empty() && queue.bytes() == 0);
    }

    #[test]
    fn a_shrinking_cluster_lowers_the_retransmit_limit() {
        let mut queue = queue_with(&[("a", 5)]);
        (0..5).for_each(|_| assert!(queue.get_broadcasts(10, 2, 1000).is_some()));
        assert_eq!(take_messages(&mut queue, 1000), ["a"]);
        assert!(queue.is_empty());
    }

    #[test]
    fn a_new_message_drops_those_it_invalidates() {
        let mut queue = queue_with(&[("ann 1", 5), ("bob 1", 5), ("ann 2", 5)]);
        take_messages(&mut queue, 1000);
        queue.push_invalidating("ann 3", 5, |old| old.starts_with("ann"));
        assert_eq!(take_messages(&mut queue, 1000), ["ann 3", "bob 1"]);
        assert_eq!(queue.bytes(), 10);
    }

    #[test]
    fn a_message_only_drops_those_with_the_same_name() {
        let mut queue = TransmitLimitedQueue::new(4);
        for (message, name) in [("ann 1", 1), ("bob 1", 2), ("ann 2", 1)] {
            queue.push(message, 5, name);
        }
        assert_eq!(take_messages(&mut queue, 1000), ["ann 2", "bob 1"]);
        queue.push("bob 2", 5, 2);
        assert_eq!(take_messages(&mut queue, 1000), ["bob 2", "ann 2"]);
        assert_eq!(queue.bytes(), 10);
    }

    #[test]
    fn the_targets_of_one_tick_share_one_batch() {
        let mut queue = queue_with(&[("a", 5), ("b", 5)]);
        let batches: Vec<_> = (0..3).filter_map(|_| queue.get_broadcasts(9, 2, 1000)).collect();
        assert!(batches.windows(2).all(|pair| Arc::ptr_eq(&pair[0].messages, &pair[1].messages)));
        assert_eq!((batches[2].len(), batches[2].bytes(), batches[2].is_empty()), (2, 10, false));
    }

    #[test]
    fn a_small_packet_takes_the_largest_fitting_messages_per_transmit_count() {
        let mut queue = queue_with(&[("six", 6), ("nine", 9), ("two", 2)]);
        assert_eq!(take_messages(&mut queue, 12), ["nine"]);
        assert_eq!(queue.iter().collect::<Vec<_>>(), [(&"six", 0), (&"two", 0), (&"nine", 1)]);
        assert_eq!(take_messages(&mut queue, 12), ["six", "two"]);
        assert_eq!(take_messages(&mut queue, 3), [""; 0], "two bytes of overhead leave room for one");
        assert_eq!(queue.iter().collect::<Vec<_>>(), [(&"nine", 1), (&"six", 1), (&"two", 1)]);
    }

    /// A direct translation of memberlist queue.go:288-373. Each entry is `(transmits, bytes, id)`.
    struct ReferenceQueue(Vec<(u32, usize, u64)>);

    impl ReferenceQueue {
        fn get_broadcasts(&mut self, transmit_limit: u32, overhead: usize, byte_limit: usize) -> Vec<u64> {
            let (mut used_bytes, mut sent_ids, mut requeued) = (0, Vec::new(), Vec::new());
            let tiers = self.0.iter().map(|entry| entry.0);
            let (min, max) = (tiers.clone().min().unwrap_or(0), tiers.max().unwrap_or(0));
            let mut tier = min;
            while tier <= max && byte_limit.saturating_sub(used_bytes + overhead) > 0 {
                let free_bytes = byte_limit - used_bytes - overhead;
                let fitting =
                    self.0.iter().enumerate().filter(|(_, entry)| entry.0 == tier && entry.1 <= free_bytes);
                let Some((index, _)) = fitting.max_by_key(|(_, entry)| (entry.1, entry.2)) else {
                    tier += 1;
                    continue;
                };
                let (transmits, bytes, id) = self.0.remove(index);
                used_bytes += overhead + bytes;
                sent_ids.push(id);
                if transmits + 1 < transmit_limit {
                    requeued.push((transmits + 1, bytes, id));
                }
            }
            self.0.extend(requeued);
            sent_ids
        }
    }

    #[test]
    fn random_operations_match_the_reference_queue() {
        for seed in 0..50 {
            let mut prng = Prng::stream(seed, "queue", 0);
            let (mut queue, mut reference) = (TransmitLimitedQueue::new(4), ReferenceQueue(Vec::new()));
            for id in 0..400 {
                let bytes = 1 + prng.index(6);
                if prng.below(3) == 0 {
                    let invalidated = prng.below(40);
                    queue.push_invalidating(id, bytes, |old| old % 40 == invalidated);
                    reference.0.retain(|(.., old)| old % 40 != invalidated);
                    reference.0.push((0, bytes, id));
                }
                let node_count = 5 + prng.index(10);
                let byte_limit = [4, 9, 30, 1000][prng.index(4)];
                let actual = queue.get_broadcasts(node_count, 2, byte_limit);
                let actual = actual.map_or(vec![], |batch| batch.iter().copied().collect());
                assert_eq!(
                    actual,
                    reference.get_broadcasts(retransmit_limit(4, node_count), 2, byte_limit),
                    "seed {seed}"
                );
                let bytes: usize = reference.0.iter().map(|(_, bytes, _)| bytes).sum();
                assert_eq!((queue.len(), queue.bytes()), (reference.0.len(), bytes), "seed {seed}");
            }
        }
    }
}
