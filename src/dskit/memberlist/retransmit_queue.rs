//! Whose turn it is among messages that are each sent a limited number of times.
//!
//! Models ml queue.go. Differs: uses a list instead of a tree, and doesn't sort it. A pick usually takes everything, and
//! then only a counter grows.

use std::cmp::Reverse;

use super::formula::retransmit_limit;
use crate::base::prefetch::each_line;
use crate::base::sort;

/// Messages that wait to be sent. Least sent ones go first, then longer ones, then newer ones. A receiver handles them in
/// the opposite order.
///
/// It doesn't keep the size of each message: the few functions that need them ask the caller.
#[derive(Debug, Clone)]
pub(crate) struct Turns<M> {
    /// Of two equally long messages, the older one stands first. The first `gone` have left.
    messages: Vec<M>,
    gone: usize,
    /// Stretches of messages that were sent equally often, in the same order.
    runs: Vec<Run>,
    /// How many times everything has been sent. Runs store their count relative to this, so that raising it counts for all.
    rounds: u32,
    retransmit_mult: u32,
    bytes: usize,
}

#[derive(Debug, Clone, Copy)]
struct Run {
    unsent_at: u32,
    len: u32,
    bytes: usize,
}

impl<M: Clone> Turns<M> {
    /// An empty list. The limit is `retransmit_mult` times the number of digits of the cluster's size.
    pub(crate) fn new(retransmit_mult: u32) -> Self {
        Self { messages: Vec::new(), gone: 0, runs: Vec::new(), rounds: 0, retransmit_mult, bytes: 0 }
    }

    /// Adds the newest message, which was `sent` so often before.
    #[inline]
    pub(crate) fn push(&mut self, message: M, bytes: usize, sent: u32) {
        // While a large cluster joins, these lists are a fifth of its memory, so they grow in small steps.
        if self.messages.len() == self.messages.capacity() {
            self.messages.reserve_exact(self.messages.len() / 4 + 4);
        }
        self.messages.push(message);
        self.count(1, bytes, sent);
    }

    /// Adds the newest messages, which have so many `bytes` together.
    #[inline(always)]
    pub(crate) fn push_all(&mut self, messages: &[M], bytes: usize) {
        match messages {
            [only] => self.messages.push(only.clone()),
            _ => self.messages.extend_from_slice(messages),
        }
        self.count(messages.len() as u32, bytes, 0);
    }

    #[inline(always)]
    fn count(&mut self, len: u32, bytes: usize, sent: u32) {
        let unsent_at = self.rounds.wrapping_sub(sent);
        match self.runs.as_mut_slice() {
            [.., run] if run.unsent_at == unsent_at => {
                run.len += len;
                run.bytes += bytes;
            }
            _ => self.runs.push(Run { unsent_at, len, bytes }),
        }
        self.bytes += bytes;
    }

    /// Drops the messages that `go`, and asks for the `size` of each of those once.
    pub(crate) fn remove(&mut self, goes: impl Fn(&M) -> bool, mut size: impl FnMut(&M) -> usize) {
        let mut end = self.len();
        while let Some(place) = self.messages()[..end].iter().rposition(&goes) {
            let bytes = size(&self.messages.remove(self.gone + place));
            let mut before = 0;
            let has_it = |run: &&mut Run| {
                before += run.len as usize;
                place < before
            };
            if let Some(run) = self.runs.iter_mut().find(has_it) {
                run.len -= 1;
                run.bytes -= bytes;
            }
            self.bytes -= bytes;
            end = place;
        }
    }

    /// Gives back the memory that it doesn't need now.
    pub(crate) fn shrink(&mut self) {
        self.messages.shrink_to_fit();
    }

    #[inline]
    pub(crate) fn len(&self) -> usize {
        self.messages.len() - self.gone
    }

    /// Total size of the waiting messages.
    #[inline]
    pub(crate) fn bytes(&self) -> usize {
        self.bytes
    }

    /// The waiting messages in no order.
    #[inline]
    pub(crate) fn messages(&self) -> &[M] {
        &self.messages[self.gone..]
    }

    pub(crate) fn messages_mut(&mut self) -> &mut [M] {
        &mut self.messages[self.gone..]
    }

    /// Whether the next pick takes everything, and a receiver handles [`Self::runs`] one after the other.
    #[inline]
    pub(crate) fn sends_all(&self, overhead: usize, limit: usize) -> bool {
        self.fits(overhead, limit) && self.is_in_turn()
    }

    /// Whether all messages fit into `limit` bytes, each with an `overhead`.
    #[inline(always)]
    pub(crate) fn fits(&self, overhead: usize, limit: usize) -> bool {
        self.bytes + overhead * self.len() < limit
    }

    /// Whether older messages were sent more often. Sending all doesn't change that.
    #[inline]
    pub(crate) fn is_in_turn(&self) -> bool {
        self.runs.is_sorted_by(|older, newer| self.sent(older) > self.sent(newer))
    }

    /// Reads its runs, so that they are in the cache.
    #[inline(always)]
    pub(crate) fn fetch_runs(&self) -> usize {
        each_line(&self.runs, |run| run.bytes)
    }

    /// Adds the place in [`Self::messages`] at which each run ends.
    pub(crate) fn note_ends(&self, ends: &mut Vec<u32>) {
        let mut end = 0;
        for run in self.runs.as_slice() {
            end += run.len;
            ends.push(end);
        }
    }

    /// The messages in stretches that were sent equally often.
    #[inline]
    fn runs(&self) -> impl Iterator<Item = &[M]> {
        let mut rest = self.messages();
        self.runs.iter().map(move |run| {
            let (messages, later) = rest.split_at(run.len as usize);
            rest = later;
            messages
        })
    }

    /// Sorts each run as a receiver handles it, where [`Self::sends_all`] holds.
    pub(crate) fn sort(&mut self, size: impl Fn(&M) -> usize) {
        if !self.runs().all(|run| run.is_sorted_by_key(&size)) {
            self.messages = self.in_order(size).map(|(message, _)| message.clone()).collect();
            self.messages.reverse();
            self.gone = 0;
        }
    }

    /// Counts all messages as sent once more, where [`Self::sends_all`] holds. Drops those that a cluster of `nodes` has been
    /// sent often enough, and returns how many.
    #[inline]
    pub(crate) fn send_all(&mut self, nodes: usize) -> usize {
        let limit = retransmit_limit(self.retransmit_mult, nodes);
        self.rounds = self.rounds.wrapping_add(1);
        let mut left = 0;
        while let [run, ..] = *self.runs.as_slice()
            && self.sent(&run) >= limit
        {
            left += run.len as usize;
            self.bytes -= run.bytes;
            self.runs.remove(0);
        }
        self.gone += left;
        if self.gone > self.messages.len() / 4 {
            self.messages.drain(..self.gone);
            self.gone = 0;
        }
        left
    }

    /// Takes the messages that fit into `limit` bytes, each with an `overhead`, and counts them as sent once more. Returns
    /// them as a receiver handles them. Room only shrinks, so a message that is too large stays too large.
    pub(crate) fn send_fitting(
        &mut self,
        nodes: usize,
        overhead: usize,
        limit: usize,
        size: impl Fn(&M) -> usize,
    ) -> Vec<M> {
        let most = retransmit_limit(self.retransmit_mult, nodes);
        let mut counts = Vec::from_iter(self.counts().map(Some));
        let (mut taken, mut used) = (Vec::new(), 0);
        for (sent, bytes, place) in self.order(&size) {
            let free = limit.saturating_sub(used + overhead);
            if free == 0 {
                break;
            }
            if bytes <= free {
                used += overhead + bytes;
                taken.push(self.messages()[place].clone());
                counts[place] = Some(sent.saturating_add(1)).filter(|sent| *sent < most);
            }
        }
        let before = std::mem::replace(self, Self::new(self.retransmit_mult));
        for (message, sent) in before.messages.into_iter().skip(before.gone).zip(counts) {
            let bytes = size(&message);
            sent.into_iter().for_each(|sent| self.push(message.clone(), bytes, sent));
        }
        taken.reverse();
        taken
    }

    /// The waiting messages in sending order, with how often each has been sent.
    pub(crate) fn in_order<S: Fn(&M) -> usize>(
        &self,
        size: S,
    ) -> impl Iterator<Item = (&M, u32)> + use<'_, M, S> {
        self.order(size).map(|(sent, _, place)| (&self.messages()[place], sent))
    }

    /// For each message in sending order: how often it was sent, its size, and its place.
    fn order<S: Fn(&M) -> usize>(&self, size: S) -> impl Iterator<Item = (u32, usize, usize)> + use<M, S> {
        let all = self.counts().zip(self.messages()).enumerate();
        let mut keys = Vec::from_iter(all.map(|(place, (sent, it))| (sent, Reverse((size(it), place)))));
        sort::by(&mut keys, Ord::cmp);
        keys.into_iter().map(|(sent, Reverse((bytes, place)))| (sent, bytes, place))
    }

    /// How often each of [`Self::messages`] was sent.
    fn counts(&self) -> impl Iterator<Item = u32> {
        self.runs.iter().flat_map(|run| std::iter::repeat_n(self.sent(run), run.len as usize))
    }

    #[inline]
    fn sent(&self, run: &Run) -> u32 {
        self.rounds.wrapping_sub(run.unsent_at)
    }
}
