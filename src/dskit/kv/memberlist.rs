//! A ring store that is replicated by gossip.
//!
//! Models dskit kv/memberlist/memberlist_client.go. Differences from dskit: a message is decoded and merged
//! as soon as it arrives, so the per-key work queues never fill up; there is no message history; and values
//! are always rings.

use std::sync::Arc;
use std::time::Duration;

use super::batch::{Batch, QueueSlice};
use super::queue::BroadcastQueue;
use super::registry::NO_MESSAGE;
use super::table::MessageTable;
use super::{Key, KvMessage, KvStore, MessageRegistry, ProcessClock, RingEdit, StoredRing};
use crate::base::bit_set::BitSet;
use crate::base::time::Instant;
use crate::dskit::memberlist::Delegate;
use crate::dskit::ring::{Desc, InstanceState};

/// One node's store, its queues, and its counters.
#[derive(Debug, Clone)]
pub struct MemberlistKv {
    pub store: KvStore,
    /// The counters behind the process's metrics.
    pub counters: KvCounters,
    /// Assigns numbers to messages. A simulated cluster swaps in its shared registry while this node handles
    /// an event.
    pub(crate) registry: Box<MessageRegistry>,
    /// The messages that the numbers in the queues refer to.
    table: Arc<MessageTable>,
    /// The numbers of messages that would change nothing here if they arrived again.
    seen: BitSet,
    /// The queue of this node's own updates.
    local: BroadcastQueue,
    /// The queue of updates that are forwarded for other nodes.
    gossip: BroadcastQueue,
    clock: ProcessClock,
    /// Number of alive and suspect members, for the retransmission limit.
    members: usize,
    broadcasts_local_updates: bool,
}

/// The counters of the metrics `loki_memberlist_client_*`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct KvCounters {
    pub cas_attempts: u64,
    /// Compare-and-swap operations that wrote.
    pub cas_successes: u64,
    /// Compare-and-swap operations that gave up.
    pub cas_failures: u64,
    pub received_broadcasts: u64,
    pub received_broadcasts_bytes: u64,
    /// Local states sent in full state exchanges.
    pub state_pulls: u64,
    pub state_pulls_bytes: u64,
    /// Remote states merged.
    pub state_pushes: u64,
    pub state_pushes_bytes: u64,
}

/// The result of one compare-and-swap attempt.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CasAttempt {
    Written,
    /// The merge found nothing new.
    NoChange,
}

impl MemberlistKv {
    /// An empty store for `keys` keys.
    pub fn new(
        keys: usize,
        left_ingesters_timeout: Duration,
        retransmit_mult: u32,
        clock: ProcessClock,
    ) -> Self {
        let registry = Box::new(MessageRegistry::new(false));
        Self {
            store: KvStore::new(keys, left_ingesters_timeout),
            counters: KvCounters::default(),
            table: Arc::clone(&registry.table),
            registry,
            seen: BitSet::default(),
            local: BroadcastQueue::new(retransmit_mult),
            gossip: BroadcastQueue::new(retransmit_mult),
            clock,
            members: 1,
            broadcasts_local_updates: true,
        }
    }

    /// Restores the state of a node that joined before the run began: its rings, and its queued messages (its
    /// own and forwarded ones), oldest first, each as `(number, times sent)`.
    pub(crate) fn resume(
        &mut self,
        rings: impl Iterator<Item = (Key, StoredRing)>,
        [own, forwarded]: [&[(u32, u32)]; 2],
    ) {
        rings.for_each(|(key, value)| self.store.put(key, value));
        self.sync_table();
        for (queue, messages) in [(&mut self.local, own), (&mut self.gossip, forwarded)] {
            messages
                .iter()
                .for_each(|&(number, times_sent)| queue.insert(number, self.table.bytes(number), times_sent));
        }
    }

    /// Makes one attempt to write `edit`, and queues the change for gossip.
    pub fn cas(&mut self, key: Key, edit: RingEdit, now: Instant) -> CasAttempt {
        let message = self.store.edit(key, edit, self.clock.at(now));
        self.check_regression();
        self.sync_table();
        let Some(message) = message else { return CasAttempt::NoChange };
        self.record_change(key, now);
        if self.broadcasts_local_updates {
            let number = self.register_message(message);
            self.local.push(number, &self.registry);
        }
        CasAttempt::Written
    }

    /// Makes the node store its own updates without broadcasting them, because the client is shutting down.
    pub fn stop_broadcasting(&mut self) {
        self.broadcasts_local_updates = false;
    }

    /// Sets how many members are alive or suspect.
    pub fn set_members(&mut self, members: usize) {
        self.members = members;
    }

    pub fn set_clock(&mut self, clock: ProcessClock) {
        self.clock = clock;
    }

    /// Number of this node's own messages waiting to be sent.
    pub fn queued_local(&self) -> usize {
        self.local.retransmits.len()
    }

    /// Number of forwarded messages waiting to be sent.
    pub fn queued_gossip(&self) -> usize {
        self.gossip.retransmits.len()
    }

    /// The messages waiting to be sent, own ones first, with how often each has been sent.
    pub fn queued(&self) -> impl Iterator<Item = (&KvMessage, u32)> {
        let size = |number: &u32| self.table.bytes(*number);
        let queued = self
            .local
            .retransmits
            .in_sending_order(size)
            .chain(self.gossip.retransmits.in_sending_order(size));
        queued.filter_map(|(number, times_sent)| Some((&**self.table.get(*number)?, times_sent)))
    }

    /// Prefetches the memory needed to receive a packet or, if `is_sender`, for a gossip round. `depth` 0
    /// reads this struct's fields, and higher depths follow their pointers.
    #[inline(always)]
    pub(crate) fn prefetch(&self, depth: u8, is_sender: bool) -> usize {
        let fields =
            self.members ^ self.counters.received_broadcasts as usize ^ Arc::as_ptr(&self.table).addr();
        let queues = self.gossip.prefetch(depth, is_sender)
            ^ if is_sender || depth == 0 { self.local.prefetch(depth, is_sender) } else { 0 };
        match depth {
            0 => fields ^ queues ^ self.seen.word_count() ^ self.store.prefetch(0),
            _ if is_sender => queues,
            1 => queues ^ self.seen.prefetch() ^ self.store.prefetch(1),
            _ => self.store.prefetch(depth),
        }
    }

    /// Adds the numbers of all queued messages to `needed`.
    pub(crate) fn mark_queued(&mut self, needed: &mut BitSet) {
        self.local.mark_needed(needed);
        self.gossip.mark_needed(needed);
    }

    /// Ends a gossip round, so that the next packet doesn't share its payload with the previous one.
    #[inline(always)]
    pub(crate) fn end_round(&mut self) {
        self.local.clear_cached_payload();
        self.gossip.clear_cached_payload();
    }

    /// Forgets the seen messages that are not in `needed`.
    pub(crate) fn retain_seen(&mut self, needed: &BitSet) {
        self.seen.intersect_with(needed);
    }

    /// Total size of the messages waiting to be sent.
    pub fn queued_bytes(&self) -> usize {
        self.local.retransmits.bytes() + self.gossip.retransmits.bytes()
    }

    /// When a key's value last changed on this node, or the start of the run if it never did.
    pub fn changed_at(&self, key: Key) -> Instant {
        self.store.get(key).map_or(Instant::START, |value| value.changed_at)
    }

    fn record_change(&mut self, key: Key, now: Instant) {
        if let Some(value) = self.store.get_mut(key) {
            value.changed_at = now;
        }
    }

    /// Switches to the message table that `registry` currently uses.
    #[inline(always)]
    fn sync_table(&mut self) {
        if !Arc::ptr_eq(&self.table, &self.registry.table) {
            self.switch_table();
        }
    }

    #[cold]
    fn switch_table(&mut self) {
        let Self { table, registry, local, gossip, seen, .. } = self;
        // The node has moved between standalone use and a simulated cluster, so its numbers have to be
        // translated.
        if table.is_shared != registry.table.is_shared {
            for queue in [local, gossip] {
                queue.renumber(|old| {
                    table.get(old).map_or(NO_MESSAGE, |message| registry.add(Arc::clone(message)))
                });
            }
            seen.clear();
        }
        *table = Arc::clone(&registry.table);
    }

    /// Registers a message and returns its number.
    fn register_message(&mut self, message: Arc<KvMessage>) -> u32 {
        if !self.table.is_shared && self.registry.is_full() {
            let mut needed = BitSet::default();
            self.mark_queued(&mut needed);
            self.registry.retain(&needed);
        }
        let number = self.registry.add(message);
        self.sync_table();
        number
    }

    /// Handles the messages from one of a peer's queues.
    fn receive_slice(&mut self, slice: &QueueSlice, now: Instant) {
        self.counters.received_broadcasts += u64::from(slice.len);
        self.counters.received_broadcasts_bytes += u64::from(slice.bytes);
        if !(self.table.is_shared && slice.table().is_shared) || self.registry.looks_at_all {
            return self.receive_each(slice, &slice.in_handling_order(), now);
        }
        let mut buffer = std::mem::take(&mut self.registry.scratch.unseen_numbers);
        let unseen = slice.unseen_numbers(&mut self.seen, &mut buffer);
        match self.filter_new(unseen) {
            ([], _) => {}
            (new_numbers, true) => self.apply_heartbeats(new_numbers, now),
            (new_numbers, false) => {
                slice.sort(new_numbers, &|number| self.registry.bytes(number));
                self.receive_in_order(slice, new_numbers, now);
            }
        }
        self.registry.scratch.unseen_numbers = buffer;
    }

    /// Marks the messages as seen, and filters out those that would change nothing. Returns the rest, and
    /// whether they are all heartbeats, whose order doesn't matter.
    #[inline(always)]
    fn filter_new<'a>(&mut self, numbers: &'a mut [u32]) -> (&'a mut [u32], bool) {
        let (metas, mut new_count, mut are_heartbeats) = (self.registry.metas.as_slice(), 0, true);
        for index in 0..numbers.len() {
            let number = numbers[index];
            let meta = &metas[number as usize];
            // No branch depends on a heartbeat's value, so the CPU can fetch all of them in parallel.
            let is_new = match self.store.get(meta.key).and_then(|value| value.compare_meta(meta)) {
                Some(is_later) => is_later,
                None => {
                    let has_new_entries =
                        self.table.get(number).is_some_and(|message| self.store.has_new_entries(message));
                    are_heartbeats &= !has_new_entries;
                    has_new_entries
                }
            };
            // New messages count as seen as well, because they are handled right after this.
            self.seen.insert(number as usize);
            numbers[new_count] = number;
            new_count += usize::from(is_new);
        }
        (numbers.split_at_mut(new_count).0, are_heartbeats)
    }

    /// Applies and forwards heartbeats that are known to be new.
    fn apply_heartbeats(&mut self, numbers: &[u32], now: Instant) {
        let (metas, mut bytes) = (self.registry.metas.as_slice(), 0);
        for &number in numbers {
            let meta = &metas[number as usize];
            if let Some(value) = self.store.get_mut(meta.key) {
                value.apply_meta(meta);
                value.changed_at = now;
            }
            bytes += meta.bytes as usize;
        }
        self.gossip.push_heartbeats(numbers, bytes, &self.registry);
    }

    /// Handles some of a packet's messages in order. If the store regresses along the way, all remaining
    /// messages are handled, even those already seen.
    fn receive_in_order(&mut self, slice: &QueueSlice, numbers: &[u32], now: Instant) {
        for &number in numbers {
            let meta = self.registry.metas[number as usize];
            if let Some(is_later) = self.store.get(meta.key).and_then(|value| value.compare_meta(&meta)) {
                if is_later {
                    self.apply_heartbeats(&[number], now);
                }
                continue;
            }
            let Some(message) = slice.table().get(number) else { continue };
            let to_forward = match self.store.apply_heartbeat(&message.digest) {
                Some(is_new) => is_new.then_some(number),
                // Usually the whole message is new, and is forwarded unchanged.
                None => self.store.merge_remote(message, self.clock.at(now)).map(|change| {
                    if Arc::ptr_eq(&change, message) { number } else { self.register_message(change) }
                }),
            };
            to_forward.into_iter().for_each(|number| self.forward(number, now));
            if self.check_regression() {
                let all_numbers = slice.in_handling_order();
                let rest = all_numbers.rsplit(|handled| *handled == number).next().unwrap_or_default();
                return self.receive_each(slice, rest, now);
            }
        }
    }

    /// Handles every message as dskit does, whether or not it has been seen. The numbers may refer to another
    /// table.
    fn receive_each(&mut self, slice: &QueueSlice, numbers: &[u32], now: Instant) {
        for message in numbers.iter().filter_map(|number| slice.table().get(*number)) {
            let change = match self.store.apply_heartbeat(&message.digest) {
                Some(is_new) => is_new.then(|| Arc::clone(message)),
                None => self.store.merge_remote(message, self.clock.at(now)),
            };
            self.forward_change(change, now);
        }
    }

    /// Forwards the new part of a merged message under a number of its own.
    fn forward_change(&mut self, change: Option<Arc<KvMessage>>, now: Instant) {
        if let Some(change) = change {
            let number = self.register_message(change);
            self.forward(number, now);
        }
        self.check_regression();
    }

    fn forward(&mut self, number: u32, now: Instant) {
        self.gossip.push(number, &self.registry);
        self.record_change(self.registry.metas[number as usize].key, now);
    }

    /// Whether the store has just dropped an entry or moved its timestamp back. If so, clears `seen`, because
    /// messages that were already handled may be new again.
    #[inline]
    fn check_regression(&mut self) -> bool {
        let has_regressed = self.store.take_regression();
        if has_regressed {
            self.seen.clear();
        }
        has_regressed
    }
}

impl Delegate for MemberlistKv {
    type Batch = Batch;
    type State = Arc<[Arc<KvMessage>]>;

    fn notify_msg(&mut self, now: Instant, batch: &Batch) {
        self.sync_table();
        if let Some(slice) = &batch.gossip {
            self.receive_slice(slice, now);
        }
        if let Some(slice) = &batch.local {
            self.receive_slice(slice, now);
        }
    }

    fn get_broadcasts(&mut self, overhead: usize, limit: usize) -> Option<Batch> {
        self.sync_table();
        let local = self.local.take_broadcasts(self.members, overhead, limit, &mut self.registry);
        let used = local.as_ref().map_or(0, |slice| slice.bytes as usize + overhead * slice.len as usize);
        let remaining = limit.saturating_sub(used);
        let gossip = if remaining > overhead {
            self.gossip.take_broadcasts(self.members, overhead, remaining, &mut self.registry)
        } else {
            None
        };
        (local.is_some() || gossip.is_some()).then_some(Batch { local, gossip })
    }

    fn batch_size(batch: &Batch) -> (usize, usize) {
        let size = |slice: &Option<QueueSlice>| {
            slice.as_ref().map_or((0, 0), |slice| (slice.bytes as usize, slice.len as usize))
        };
        let (local, gossip) = (size(&batch.local), size(&batch.gossip));
        (local.0 + gossip.0, local.1 + gossip.1)
    }

    fn local_state(&mut self, _join: bool) -> Option<Self::State> {
        let state: Self::State = self.store.messages().map(Arc::new).collect();
        self.counters.state_pulls += 1;
        self.counters.state_pulls_bytes += state_bytes(&state);
        (!state.is_empty()).then_some(state)
    }

    fn merge_remote_state(&mut self, now: Instant, state: &Self::State, _join: bool) {
        self.counters.state_pushes += 1;
        self.counters.state_pushes_bytes += state_bytes(state);
        self.sync_table();
        for message in state.iter() {
            let change = self.store.merge_remote(message, self.clock.at(now));
            self.forward_change(change, now);
        }
    }
}

fn state_bytes(state: &[Arc<KvMessage>]) -> u64 {
    const LENGTH_PREFIX: usize = 4;
    state.iter().map(|message| (message.bytes + LENGTH_PREFIX) as u64).sum()
}

/// Counts the tombstones (LEFT entries) in a ring, as the `kv_store_value_tombstones` metric does.
pub fn count_tombstones(desc: &Desc) -> usize {
    desc.ingesters.values().filter(|entry| entry.state == InstanceState::Left).count()
}
