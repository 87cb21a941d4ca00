//! The queue of messages to gossip, in which a new message takes the place of those that it makes obsolete (ml queue.go).

use std::sync::Arc;

use super::retransmit_queue::Turns;

/// A queue that sends each message a limited number of times. Least sent messages come first, then longer ones, then
/// newer ones.
#[derive(Debug, Clone)]
pub struct TransmitLimitedQueue<M> {
    turns: Turns<Queued<M>>,
    /// What the last pick took that took everything, and how many of these have left since. Nothing has come.
    picked: Option<(Arc<[M]>, usize)>,
}

#[derive(Debug, Clone)]
struct Queued<M> {
    message: M,
    name: u64,
    bytes: u32,
}

/// Messages taken by one pick, in sending order. Clones share them.
#[derive(Debug, Clone)]
pub struct Sent<M> {
    /// What is sent first stands last.
    messages: Arc<[M]>,
    /// How many of them had left before.
    gone: usize,
    bytes: usize,
}

impl<M: Clone> TransmitLimitedQueue<M> {
    /// An empty queue. The limit is `retransmit_mult` times the number of digits of the cluster's size.
    pub fn new(retransmit_mult: u32) -> Self {
        Self { turns: Turns::new(retransmit_mult), picked: None }
    }

    /// A queue that holds messages already, oldest first: each with its size, its name, and how often it was sent.
    pub fn holding(retransmit_mult: u32, messages: impl Iterator<Item = (M, usize, u64, u32)>) -> Self {
        let mut queue = Self::new(retransmit_mult);
        for (message, bytes, name, sent) in messages {
            let queued = Queued::new(message, name, bytes);
            let bytes = size(&queued);
            queue.turns.push(queued, bytes, sent);
        }
        queue
    }

    /// Queues a message of `bytes` and drops those with the same `name` (ml queue.go, `NamedBroadcast`).
    pub fn push(&mut self, message: M, bytes: usize, name: u64) {
        self.replace(Queued::new(message, name, bytes), |old| old.name == name);
    }

    /// Queues a message of `bytes` without a name, and drops those it `invalidates`.
    pub fn push_over(&mut self, message: M, bytes: usize, invalidates: impl Fn(&M) -> bool) {
        self.replace(Queued::new(message, UNNAMED, bytes), |old| invalidates(&old.message));
    }

    fn replace(&mut self, new: Queued<M>, goes: impl Fn(&Queued<M>) -> bool) {
        self.turns.remove(goes, size);
        let bytes = size(&new);
        self.turns.push(new, bytes, 0);
        self.picked = None;
    }

    /// Takes messages that fit into `limit` bytes, each with an `overhead`, and counts them as sent once. Drops those
    /// that a cluster of `nodes` has been sent often enough.
    #[inline]
    pub fn get_broadcasts(&mut self, nodes: usize, overhead: usize, limit: usize) -> Option<Sent<M>> {
        if self.is_empty() { None } else { self.pick(nodes, overhead, limit) }
    }

    fn pick(&mut self, nodes: usize, overhead: usize, limit: usize) -> Option<Sent<M>> {
        let Self { turns, picked } = self;
        if !turns.sends_all(overhead, limit) {
            *picked = None;
            let taken = turns.send_fitting(nodes, overhead, limit, size);
            let bytes = taken.iter().map(size).sum();
            let messages: Arc<[M]> = taken.into_iter().map(|queued| queued.message).collect();
            return (!messages.is_empty()).then_some(Sent { messages, gone: 0, bytes });
        }
        let (messages, gone) = picked.get_or_insert_with(|| {
            turns.sort(size);
            (turns.messages().iter().map(|queued| queued.message.clone()).collect(), 0)
        });
        let sent = Sent { messages: Arc::clone(messages), gone: *gone, bytes: turns.bytes() };
        *gone += turns.send_all(nodes);
        if turns.len() == 0 {
            // The news of many members comes once, when they join.
            turns.shrink();
            *picked = None;
        }
        Some(sent)
    }

    /// Number of waiting messages.
    #[inline]
    pub fn len(&self) -> usize {
        self.turns.len()
    }

    #[inline]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Total size of the waiting messages.
    pub fn bytes(&self) -> usize {
        self.turns.bytes()
    }

    /// The waiting messages in sending order, with how often each has been sent.
    pub fn iter(&self) -> impl Iterator<Item = (&M, u32)> {
        self.turns.in_order(size).map(|(queued, sent)| (&queued.message, sent))
    }
}

impl<M> Queued<M> {
    fn new(message: M, name: u64, bytes: usize) -> Self {
        Self { message, name, bytes: u32::try_from(bytes).unwrap_or(u32::MAX) }
    }
}

fn size<M>(queued: &Queued<M>) -> usize {
    queued.bytes as usize
}

/// The name of messages without one.
const UNNAMED: u64 = 0;

impl<M> Sent<M> {
    /// The messages in sending order.
    #[inline]
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &M> {
        self.messages[self.gone..].iter().rev()
    }

    pub fn len(&self) -> usize {
        self.messages.len() - self.gone
    }

    /// Whether it is empty, which a pick never returns.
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

    fn queue(messages: &[(&'static str, usize)]) -> TransmitLimitedQueue<&'static str> {
        let mut queue = TransmitLimitedQueue::new(4);
        messages.iter().for_each(|&(message, bytes)| queue.push_over(message, bytes, |_| false));
        queue
    }

    fn pick(queue: &mut TransmitLimitedQueue<&'static str>, limit: usize) -> Vec<&'static str> {
        queue.get_broadcasts(9, 2, limit).map_or(vec![], |sent| sent.iter().copied().collect())
    }

    #[test]
    fn the_longest_goes_first_and_among_equals_the_newest() {
        let mut queue = queue(&[("short", 1), ("old", 5), ("long", 9), ("new", 5)]);
        assert_eq!(pick(&mut queue, 1000), ["long", "new", "old", "short"]);
    }

    #[test]
    fn what_was_sent_least_goes_first() {
        let mut queue = queue(&[("a", 5)]);
        pick(&mut queue, 1000);
        queue.push_over("b", 1, |_| false);
        pick(&mut queue, 1000);
        queue.push_over("c", 3, |_| false);
        assert_eq!(Vec::from_iter(queue.iter()), [(&"c", 0), (&"b", 1), (&"a", 2)]);
    }

    #[test]
    fn a_queue_that_is_made_full_goes_on_like_one_that_was_filled() {
        let mut filled = TransmitLimitedQueue::new(4);
        filled.push("old", 5, 1);
        pick(&mut filled, 1000);
        filled.push("short", 3, 2);
        filled.push("long", 9, 3);
        let messages = [("old", 5, 1, 1), ("short", 3, 2, 0), ("long", 9, 3, 0)];
        let mut made = TransmitLimitedQueue::holding(4, messages.into_iter());
        for _ in 0..5 {
            assert_eq!(Vec::from_iter(made.iter()), Vec::from_iter(filled.iter()));
            assert_eq!((made.len(), made.bytes()), (filled.len(), filled.bytes()));
            assert_eq!(pick(&mut made, 1000), pick(&mut filled, 1000));
        }
        assert!(made.is_empty());
    }

    #[test]
    fn a_message_is_gone_after_its_last_transmission() {
        let mut queue = queue(&[("a", 5)]);
        (0..3).for_each(|_| assert_eq!(pick(&mut queue, 1000), ["a"]));
        queue.push_over("b", 5, |_| false);
        assert_eq!(pick(&mut queue, 1000), ["b", "a"]);
        assert_eq!((queue.len(), queue.bytes()), (1, 5));
        (0..3).for_each(|_| assert_eq!(pick(&mut queue, 1000), ["b"]));
        assert!(pick(&mut queue, 1000).is_empty() && queue.is_empty() && queue.bytes() == 0);
    }

    #[test]
    fn a_shrinking_cluster_drops_what_was_sent_often_enough() {
        let mut queue = queue(&[("a", 5)]);
        (0..5).for_each(|_| assert!(queue.get_broadcasts(10, 2, 1000).is_some()));
        assert_eq!(pick(&mut queue, 1000), ["a"]);
        assert!(queue.is_empty());
    }

    #[test]
    fn a_new_message_drops_those_it_invalidates() {
        let mut queue = queue(&[("ann 1", 5), ("bob 1", 5), ("ann 2", 5)]);
        pick(&mut queue, 1000);
        queue.push_over("ann 3", 5, |old| old.starts_with("ann"));
        assert_eq!(pick(&mut queue, 1000), ["ann 3", "bob 1"]);
        assert_eq!(queue.bytes(), 10);
    }

    #[test]
    fn a_message_drops_those_of_its_name_alone() {
        let mut queue = TransmitLimitedQueue::new(4);
        for (message, name) in [("ann 1", 1), ("bob 1", 2), ("ann 2", 1)] {
            queue.push(message, 5, name);
        }
        assert_eq!(pick(&mut queue, 1000), ["ann 2", "bob 1"]);
        queue.push("bob 2", 5, 2);
        assert_eq!(pick(&mut queue, 1000), ["bob 2", "ann 2"]);
        assert_eq!(queue.bytes(), 10);
    }

    #[test]
    fn the_targets_of_one_tick_share_what_they_get() {
        let mut queue = queue(&[("a", 5), ("b", 5)]);
        let sent: Vec<_> = (0..3).filter_map(|_| queue.get_broadcasts(9, 2, 1000)).collect();
        assert!(sent.windows(2).all(|pair| Arc::ptr_eq(&pair[0].messages, &pair[1].messages)));
        assert_eq!((sent[2].len(), sent[2].bytes(), sent[2].is_empty()), (2, 10, false));
    }

    #[test]
    fn a_small_packet_takes_the_largest_that_fits_tier_by_tier() {
        let mut queue = queue(&[("six", 6), ("nine", 9), ("two", 2)]);
        assert_eq!(pick(&mut queue, 12), ["nine"]);
        assert_eq!(Vec::from_iter(queue.iter()), [(&"six", 0), (&"two", 0), (&"nine", 1)]);
        assert_eq!(pick(&mut queue, 12), ["six", "two"]);
        assert_eq!(pick(&mut queue, 3), [""; 0], "two bytes of overhead leave room for one");
        assert_eq!(Vec::from_iter(queue.iter()), [(&"nine", 1), (&"six", 1), (&"two", 1)]);
    }

    /// The rule in ml queue.go:288-373, step by step.
    struct Tiers(Vec<(u32, usize, u64)>);

    impl Tiers {
        fn get_broadcasts(&mut self, transmit_limit: u32, overhead: usize, limit: usize) -> Vec<u64> {
            let (mut used, mut sent, mut again) = (0, Vec::new(), Vec::new());
            let tiers = self.0.iter().map(|entry| entry.0);
            let (min, max) = (tiers.clone().min().unwrap_or(0), tiers.max().unwrap_or(0));
            let mut tier = min;
            while tier <= max && limit.saturating_sub(used + overhead) > 0 {
                let free = limit - used - overhead;
                let fitting = self.0.iter().enumerate().filter(|(_, e)| e.0 == tier && e.1 <= free);
                let Some((place, _)) = fitting.max_by_key(|(_, e)| (e.1, e.2)) else {
                    tier += 1;
                    continue;
                };
                let (transmits, bytes, id) = self.0.remove(place);
                used += overhead + bytes;
                sent.push(id);
                if transmits + 1 < transmit_limit {
                    again.push((transmits + 1, bytes, id));
                }
            }
            self.0.extend(again);
            sent
        }
    }

    #[test]
    fn any_sequence_of_pushes_and_picks_goes_as_in_a_tree() {
        for seed in 0..50 {
            let mut prng = Prng::stream(seed, "queue", 0);
            let (mut queue, mut tiers) = (TransmitLimitedQueue::new(4), Tiers(Vec::new()));
            for id in 0..400 {
                let bytes = 1 + prng.index(6);
                if prng.below(3) == 0 {
                    let gone = prng.below(40);
                    queue.push_over(id, bytes, |old| old % 40 == gone);
                    tiers.0.retain(|(.., old)| old % 40 != gone);
                    tiers.0.push((0, bytes, id));
                }
                let nodes = 5 + prng.index(10);
                let limit = [4, 9, 30, 1000][prng.index(4)];
                let ours = queue.get_broadcasts(nodes, 2, limit);
                let ours = ours.map_or(vec![], |sent| sent.iter().copied().collect());
                assert_eq!(ours, tiers.get_broadcasts(retransmit_limit(4, nodes), 2, limit), "seed {seed}");
                let bytes: usize = tiers.0.iter().map(|(_, bytes, _)| bytes).sum();
                assert_eq!((queue.len(), queue.bytes()), (tiers.0.len(), bytes), "seed {seed}");
            }
        }
    }
}
