//! Decides the sending order of messages that are each sent a limited number of times.
//!
//! Models memberlist queue.go, but with an unsorted list instead of a tree. A packet usually holds the whole
//! queue, so sending usually only increments a counter.

use std::cmp::Reverse;

use super::formula::retransmit_limit;
use crate::base::prefetch::touch_cache_lines;
use crate::base::sort;

/// Messages waiting to be sent. Those with the fewest transmissions go first, then longer ones, then newer
/// ones. A receiver handles them in the opposite order.
///
/// The queue doesn't store each message's size; the few methods that need sizes take a `message_size`
/// function.
#[derive(Debug, Clone)]
pub(crate) struct RetransmitQueue<M> {
    /// Among messages of equal size, older ones come first. The first `expired_count` messages have reached
    /// the retransmit limit, and are removed lazily.
    messages: Vec<M>,
    expired_count: usize,
    /// Consecutive runs of `messages` that have the same number of transmissions.
    runs: Vec<Run>,
    /// How many times the whole queue has been sent. Each run stores its transmission count relative to this,
    /// so one increment updates all runs.
    rounds: u32,
    retransmit_mult: u32,
    total_bytes: usize,
}

/// Consecutive messages that have been sent the same number of times.
#[derive(Debug, Clone, Copy)]
struct Run {
    /// The run has been sent `rounds - base_round` times.
    base_round: u32,
    len: u32,
    bytes: usize,
}

impl<M: Clone> RetransmitQueue<M> {
    /// Creates an empty queue. The retransmit limit is `retransmit_mult` times the number of digits of the
    /// cluster's size.
    pub(crate) fn new(retransmit_mult: u32) -> Self {
        Self {
            messages: Vec::new(),
            expired_count: 0,
            runs: Vec::new(),
            rounds: 0,
            retransmit_mult,
            total_bytes: 0,
        }
    }

    /// Appends a message that has already been sent `transmits` times.
    #[inline]
    pub(crate) fn push(&mut self, message: M, bytes: usize, transmits: u32) {
        // While many members join, these queues take a fifth of the simulation's memory, so they grow in
        // small steps.
        if self.messages.len() == self.messages.capacity() {
            self.messages.reserve_exact(self.messages.len() / 4 + 4);
        }
        self.messages.push(message);
        self.extend_runs(1, bytes, transmits);
    }

    /// Appends new messages whose total size is `bytes`.
    #[inline]
    pub(crate) fn push_all(&mut self, messages: &[M], bytes: usize) {
        match messages {
            [only] => self.messages.push(only.clone()),
            _ => self.messages.extend_from_slice(messages),
        }
        self.extend_runs(messages.len() as u32, bytes, 0);
    }

    #[inline]
    fn extend_runs(&mut self, message_count: u32, bytes: usize, transmits: u32) {
        let base_round = self.rounds.wrapping_sub(transmits);
        match self.runs.as_mut_slice() {
            [.., run] if run.base_round == base_round => {
                run.len += message_count;
                run.bytes += bytes;
            }
            _ => self.runs.push(Run { base_round, len: message_count, bytes }),
        }
        self.total_bytes += bytes;
    }

    /// Drops the messages that match `is_obsolete`, and calls `message_size` once for each of them.
    pub(crate) fn remove(
        &mut self,
        is_obsolete: impl Fn(&M) -> bool,
        mut message_size: impl FnMut(&M) -> usize,
    ) {
        let mut end = self.len();
        while let Some(index) = self.messages()[..end].iter().rposition(&is_obsolete) {
            let bytes = message_size(&self.messages.remove(self.expired_count + index));
            let mut run_end = 0;
            let contains_index = |run: &&mut Run| {
                run_end += run.len as usize;
                index < run_end
            };
            if let Some(run) = self.runs.iter_mut().find(contains_index) {
                run.len -= 1;
                run.bytes -= bytes;
            }
            self.total_bytes -= bytes;
            end = index;
        }
    }

    pub(crate) fn shrink_to_fit(&mut self) {
        self.messages.shrink_to_fit();
    }

    #[inline]
    pub(crate) fn len(&self) -> usize {
        self.messages.len() - self.expired_count
    }

    /// The total size of the queued messages.
    #[inline]
    pub(crate) fn bytes(&self) -> usize {
        self.total_bytes
    }

    /// The queued messages, in storage order rather than sending order.
    #[inline]
    pub(crate) fn messages(&self) -> &[M] {
        &self.messages[self.expired_count..]
    }

    pub(crate) fn messages_mut(&mut self) -> &mut [M] {
        &mut self.messages[self.expired_count..]
    }

    /// Whether the whole queue fits into the next packet, and the runs are stored in the order in which a
    /// receiver handles them.
    #[inline]
    pub(crate) fn can_send_all(&self, overhead: usize, byte_limit: usize) -> bool {
        self.all_messages_fit(overhead, byte_limit) && self.are_runs_ordered()
    }

    /// Whether all messages fit into `byte_limit` bytes, with `overhead` extra bytes each.
    #[inline]
    pub(crate) fn all_messages_fit(&self, overhead: usize, byte_limit: usize) -> bool {
        self.total_bytes + overhead * self.len() < byte_limit
    }

    /// Whether older runs have more transmissions than newer ones. Sending the whole queue preserves this.
    #[inline]
    pub(crate) fn are_runs_ordered(&self) -> bool {
        self.runs.is_sorted_by(|older, newer| self.transmits_of(older) > self.transmits_of(newer))
    }

    /// Loads the runs into the CPU cache. The result is meaningless; it only keeps the reads from being
    /// optimised away.
    #[inline]
    pub(crate) fn prefetch_runs(&self) -> usize {
        touch_cache_lines(&self.runs, |run| run.bytes)
    }

    /// Appends to `ends` the index in [`Self::messages`] at which each run ends.
    pub(crate) fn push_run_ends(&self, ends: &mut Vec<u32>) {
        let mut end = 0;
        for run in self.runs.as_slice() {
            end += run.len;
            ends.push(end);
        }
    }

    /// The messages of each run.
    #[inline]
    fn messages_by_run(&self) -> impl Iterator<Item = &[M]> {
        let mut rest = self.messages();
        self.runs.iter().map(move |run| {
            let (messages, remainder) = rest.split_at(run.len as usize);
            rest = remainder;
            messages
        })
    }

    /// Sorts each run into the order in which a receiver handles it. Requires [`Self::can_send_all`].
    pub(crate) fn sort(&mut self, message_size: impl Fn(&M) -> usize) {
        if !self.messages_by_run().all(|run| run.is_sorted_by_key(&message_size)) {
            self.messages = self.in_sending_order(message_size).map(|(message, _)| message.clone()).collect();
            self.messages.reverse();
            self.expired_count = 0;
        }
    }

    /// Counts one transmission for all messages. Drops those that reach the retransmit limit for a cluster of
    /// `node_count` nodes, and returns how many were dropped. Requires [`Self::can_send_all`].
    #[inline]
    pub(crate) fn send_all(&mut self, node_count: usize) -> usize {
        let max_transmits = retransmit_limit(self.retransmit_mult, node_count);
        self.rounds = self.rounds.wrapping_add(1);
        let mut dropped_count = 0;
        while let [run, ..] = *self.runs.as_slice()
            && self.transmits_of(&run) >= max_transmits
        {
            dropped_count += run.len as usize;
            self.total_bytes -= run.bytes;
            self.runs.remove(0);
        }
        self.expired_count += dropped_count;
        if self.expired_count > self.messages.len() / 4 {
            self.messages.drain(..self.expired_count);
            self.expired_count = 0;
        }
        dropped_count
    }

    /// Selects the messages that fit into `byte_limit` bytes, with `overhead` extra bytes each, and counts
    /// one transmission for each. Returns them in the order in which a receiver handles them. One pass is
    /// enough, because the free space only shrinks.
    pub(crate) fn send_fitting(
        &mut self,
        node_count: usize,
        overhead: usize,
        byte_limit: usize,
        message_size: impl Fn(&M) -> usize,
    ) -> Vec<M> {
        let max_transmits = retransmit_limit(self.retransmit_mult, node_count);
        let mut transmit_counts: Vec<_> = self.transmit_counts().map(Some).collect();
        let (mut selected, mut used_bytes) = (Vec::new(), 0);
        for (transmits, bytes, index) in self.sending_order(&message_size) {
            let free_bytes = byte_limit.saturating_sub(used_bytes + overhead);
            if free_bytes == 0 {
                break;
            }
            if bytes <= free_bytes {
                used_bytes += overhead + bytes;
                selected.push(self.messages()[index].clone());
                transmit_counts[index] =
                    Some(transmits.saturating_add(1)).filter(|transmits| *transmits < max_transmits);
            }
        }
        let old_queue = std::mem::replace(self, Self::new(self.retransmit_mult));
        for (message, transmits) in
            old_queue.messages.into_iter().skip(old_queue.expired_count).zip(transmit_counts)
        {
            let bytes = message_size(&message);
            transmits.into_iter().for_each(|transmits| self.push(message.clone(), bytes, transmits));
        }
        selected.reverse();
        selected
    }

    /// The queued messages in sending order, with how often each has been sent.
    pub(crate) fn in_sending_order<S: Fn(&M) -> usize>(
        &self,
        message_size: S,
    ) -> impl Iterator<Item = (&M, u32)> + use<'_, M, S> {
        self.sending_order(message_size).map(|(transmits, _, index)| (&self.messages()[index], transmits))
    }

    /// The transmission count, size and index of each message, in sending order.
    fn sending_order<S: Fn(&M) -> usize>(
        &self,
        message_size: S,
    ) -> impl Iterator<Item = (u32, usize, usize)> + use<M, S> {
        let indexed = self.transmit_counts().zip(self.messages()).enumerate();
        let mut sort_keys: Vec<_> = indexed
            .map(|(index, (transmits, message))| (transmits, Reverse((message_size(message), index))))
            .collect();
        sort::by(&mut sort_keys, Ord::cmp);
        sort_keys.into_iter().map(|(transmits, Reverse((bytes, index)))| (transmits, bytes, index))
    }

    /// The number of transmissions of each of [`Self::messages`].
    fn transmit_counts(&self) -> impl Iterator<Item = u32> {
        self.runs.iter().flat_map(|run| std::iter::repeat_n(self.transmits_of(run), run.len as usize))
    }

    #[inline]
    fn transmits_of(&self, run: &Run) -> u32 {
        self.rounds.wrapping_sub(run.base_round)
    }
}
