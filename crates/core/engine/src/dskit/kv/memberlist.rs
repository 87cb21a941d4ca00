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
use super::{Key, KvMessage, KvSnapshot, KvStore, MessageRegistry, ProcessClock, RingEdit, StoredRing};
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
    local_queue: BroadcastQueue,
    /// The queue of updates that are forwarded for other nodes.
    gossip_queue: BroadcastQueue,
    clock: ProcessClock,
    /// Number of alive and suspect members, for the retransmission limit.
    member_count: usize,
    /// Whether this node's own updates are broadcast. This is turned off during shutdown.
    broadcasts_local_updates: bool,
}

/// The counters of the metrics `loki_memberlist_client_*`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct KvCounters {
    pub cas_attempts: u64,
    /// Compare-and-swap operations that wrote a change.
    pub cas_successes: u64,
    /// Compare-and-swap operations that gave up.
    pub cas_failures: u64,
    pub received_broadcasts: u64,
    pub received_broadcasts_bytes: u64,
    /// How many times this node sent its full state to another node.
    pub state_pulls: u64,
    pub state_pulls_bytes: u64,
    /// How many times this node merged the full state of another node.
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
    /// An empty store for `key_count` keys.
    pub fn new(
        key_count: usize,
        left_ingesters_timeout: Duration,
        retransmit_mult: u32,
        clock: ProcessClock,
    ) -> Self {
        let registry = Box::new(MessageRegistry::new(false));
        Self {
            store: KvStore::new(key_count, left_ingesters_timeout),
            counters: KvCounters::default(),
            table: Arc::clone(&registry.table),
            registry,
            seen: BitSet::default(),
            local_queue: BroadcastQueue::new(retransmit_mult),
            gossip_queue: BroadcastQueue::new(retransmit_mult),
            clock,
            member_count: 1,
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
        for (queue, messages) in [(&mut self.local_queue, own), (&mut self.gossip_queue, forwarded)] {
            messages.iter().for_each(|&(number, times_sent)| {
                queue.insert(number, self.table.message_bytes(number), times_sent)
            });
        }
    }

    /// Makes one attempt to write `edit`, and queues the change for gossip.
    pub fn cas(&mut self, key: Key, edit: RingEdit, now: Instant) -> CasAttempt {
        let message = self.store.apply_edit(key, edit, self.clock.wall_time_at(now));
        self.clear_seen_on_rollback();
        self.sync_table();
        let Some(message) = message else { return CasAttempt::NoChange };
        self.record_change_time(key, now);
        if self.broadcasts_local_updates {
            let number = self.register_message(message);
            self.local_queue.push(number, &self.registry);
        }
        CasAttempt::Written
    }

    /// Makes the node store its own updates without broadcasting them, because the client is shutting down.
    pub fn stop_broadcasting(&mut self) {
        self.broadcasts_local_updates = false;
    }

    /// Sets how many members are alive or suspect.
    pub fn set_member_count(&mut self, member_count: usize) {
        self.member_count = member_count;
    }

    pub fn set_clock(&mut self, clock: ProcessClock) {
        self.clock = clock;
    }

    /// Number of this node's own messages waiting to be sent.
    pub fn queued_local_count(&self) -> usize {
        self.local_queue.retransmits.len()
    }

    /// Number of forwarded messages waiting to be sent.
    pub fn queued_gossip_count(&self) -> usize {
        self.gossip_queue.retransmits.len()
    }

    /// The messages waiting to be sent, this node's own first, each with the number of times it has been
    /// sent.
    pub fn queued_messages(&self) -> impl Iterator<Item = (&KvMessage, u32)> {
        let size_of_message = |number: &u32| self.table.message_bytes(*number);
        let queued = self
            .local_queue
            .retransmits
            .in_sending_order(size_of_message)
            .chain(self.gossip_queue.retransmits.in_sending_order(size_of_message));
        queued.filter_map(|(number, times_sent)| Some((&**self.table.get(*number)?, times_sent)))
    }

    /// Prefetches the memory needed to receive a packet or, if `is_sender`, for a gossip round. A
    /// `pointer_depth` of 0 reads this struct's fields, and higher depths follow their pointers. The result
    /// is a checksum that keeps the reads from being optimized away.
    #[inline]
    pub(crate) fn prefetch(&self, pointer_depth: u8, is_sender: bool) -> usize {
        let fields_checksum =
            self.member_count ^ self.counters.received_broadcasts as usize ^ Arc::as_ptr(&self.table).addr();
        let queues_checksum = self.gossip_queue.prefetch(pointer_depth, is_sender)
            ^ if is_sender || pointer_depth == 0 {
                self.local_queue.prefetch(pointer_depth, is_sender)
            } else {
                0
            };
        match pointer_depth {
            0 => fields_checksum ^ queues_checksum ^ self.seen.word_count() ^ self.store.prefetch(0),
            _ if is_sender => queues_checksum,
            1 => queues_checksum ^ self.seen.prefetch() ^ self.store.prefetch(1),
            _ => self.store.prefetch(pointer_depth),
        }
    }

    /// Adds the numbers of all queued messages to `needed`.
    pub(crate) fn mark_queued(&mut self, needed: &mut BitSet) {
        self.local_queue.mark_needed(needed);
        self.gossip_queue.mark_needed(needed);
    }

    /// Ends a gossip round, so that the next packet doesn't share its payload with the previous one.
    #[inline]
    pub(crate) fn end_gossip_round(&mut self) {
        self.local_queue.clear_cached_payload();
        self.gossip_queue.clear_cached_payload();
    }

    /// Forgets the seen messages that are not in `needed`.
    pub(crate) fn retain_seen(&mut self, needed: &BitSet) {
        self.seen.intersect_with(needed);
    }

    /// Total size of the messages waiting to be sent.
    pub fn queued_bytes(&self) -> usize {
        self.local_queue.retransmits.bytes() + self.gossip_queue.retransmits.bytes()
    }

    /// When a key's value last changed on this node, or the start of the run if it never did.
    pub fn changed_at(&self, key: Key) -> Instant {
        self.store.get(key).map_or(Instant::START, |value| value.changed_at)
    }

    fn record_change_time(&mut self, key: Key, now: Instant) {
        if let Some(value) = self.store.get_mut(key) {
            value.changed_at = now;
        }
    }

    /// Switches to the message table that `registry` currently uses.
    #[inline]
    fn sync_table(&mut self) {
        if !Arc::ptr_eq(&self.table, &self.registry.table) {
            self.switch_table();
        }
    }

    #[cold]
    fn switch_table(&mut self) {
        let Self { table, registry, local_queue: local, gossip_queue: gossip, seen, .. } = self;
        // The node has moved between standalone use and a simulated cluster, so its numbers have to be
        // translated.
        if table.is_shared != registry.table.is_shared {
            for queue in [local, gossip] {
                queue.renumber(|old_number| {
                    table.get(old_number).map_or(NO_MESSAGE, |message| registry.add(Arc::clone(message)))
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
            return self.receive_without_dedup(slice, &slice.numbers_in_handling_order(), now);
        }
        let mut buffer = std::mem::take(&mut self.registry.scratch.unseen_numbers);
        let unseen = slice.unseen_numbers(&mut self.seen, &mut buffer);
        match self.filter_new(unseen) {
            ([], _) => {}
            (new_numbers, true) => self.apply_heartbeats(new_numbers, now),
            (new_numbers, false) => {
                slice.sort_into_handling_order(new_numbers, &|number| self.registry.message_bytes(number));
                self.receive_in_order(slice, new_numbers, now);
            }
        }
        self.registry.scratch.unseen_numbers = buffer;
    }

    /// Marks the messages as seen, and filters out those that would change nothing. Returns the rest, and
    /// whether they are all heartbeats, whose order doesn't matter.
    #[inline]
    fn filter_new<'a>(&mut self, numbers: &'a mut [u32]) -> (&'a mut [u32], bool) {
        let (metas, mut new_count, mut are_all_heartbeats) = (self.registry.metas.as_slice(), 0, true);
        for index in 0..numbers.len() {
            let number = numbers[index];
            let meta = &metas[number as usize];
            // No branch depends on a heartbeat's value, so the CPU can fetch all of them in parallel.
            let is_new =
                match self.store.get(meta.key).and_then(|value| value.is_later_heartbeat_by_meta(meta)) {
                    Some(is_later) => is_later,
                    None => {
                        let has_new_entries =
                            self.table.get(number).is_some_and(|message| self.store.has_new_entries(message));
                        are_all_heartbeats &= !has_new_entries;
                        has_new_entries
                    }
                };
            // New messages are also marked as seen, because they are handled right after this loop.
            self.seen.insert(number as usize);
            numbers[new_count] = number;
            new_count += usize::from(is_new);
        }
        (numbers.split_at_mut(new_count).0, are_all_heartbeats)
    }

    /// Applies and forwards heartbeats that are known to be new.
    fn apply_heartbeats(&mut self, numbers: &[u32], now: Instant) {
        let (metas, mut bytes) = (self.registry.metas.as_slice(), 0);
        for &number in numbers {
            let meta = &metas[number as usize];
            if let Some(value) = self.store.get_mut(meta.key) {
                value.apply_heartbeat_by_meta(meta);
                value.changed_at = now;
            }
            bytes += meta.bytes as usize;
        }
        self.gossip_queue.push_heartbeats(numbers, bytes, &self.registry);
    }

    /// Handles the given messages of a packet in order. If one of them rolls the store back, all remaining
    /// messages of the packet are handled, even those already seen.
    fn receive_in_order(&mut self, slice: &QueueSlice, numbers: &[u32], now: Instant) {
        for &number in numbers {
            let meta = self.registry.metas[number as usize];
            if let Some(is_later) =
                self.store.get(meta.key).and_then(|value| value.is_later_heartbeat_by_meta(&meta))
            {
                if is_later {
                    self.apply_heartbeats(&[number], now);
                }
                continue;
            }
            let Some(message) = slice.table().get(number) else { continue };
            let to_forward = match self.store.apply_heartbeat(&message.digest) {
                Some(is_new) => is_new.then_some(number),
                // Usually the whole message is new, and is forwarded unchanged.
                None => self.store.merge_remote(message, self.clock.wall_time_at(now)).map(|change| {
                    if Arc::ptr_eq(&change, message) { number } else { self.register_message(change) }
                }),
            };
            to_forward.into_iter().for_each(|number| self.forward(number, now));
            if self.clear_seen_on_rollback() {
                let all_numbers = slice.numbers_in_handling_order();
                let remaining_numbers =
                    all_numbers.rsplit(|candidate| *candidate == number).next().unwrap_or_default();
                return self.receive_without_dedup(slice, remaining_numbers, now);
            }
        }
    }

    /// Handles every message as dskit does, whether or not it has been seen. `numbers` refer to the slice's
    /// table, which may differ from this node's.
    fn receive_without_dedup(&mut self, slice: &QueueSlice, numbers: &[u32], now: Instant) {
        for message in numbers.iter().filter_map(|number| slice.table().get(*number)) {
            let change = match self.store.apply_heartbeat(&message.digest) {
                Some(is_new) => is_new.then(|| Arc::clone(message)),
                None => self.store.merge_remote(message, self.clock.wall_time_at(now)),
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
        self.clear_seen_on_rollback();
    }

    fn forward(&mut self, number: u32, now: Instant) {
        self.gossip_queue.push(number, &self.registry);
        self.record_change_time(self.registry.metas[number as usize].key, now);
    }

    /// Clears `seen` if the store has just been rolled back, that is, if it has dropped an entry or moved an
    /// entry's timestamp back. Messages that were already handled may then be new again. Returns whether
    /// there was a rollback.
    #[inline]
    fn clear_seen_on_rollback(&mut self) -> bool {
        let was_rolled_back = self.store.take_rollback_flag();
        if was_rolled_back {
            self.seen.clear();
        }
        was_rolled_back
    }
}

impl Delegate for MemberlistKv {
    type Batch = Batch;
    type State = KvSnapshot;

    fn notify_msg(&mut self, now: Instant, batch: &Batch) {
        self.sync_table();
        if let Some(slice) = &batch.forwarded {
            self.receive_slice(slice, now);
        }
        if let Some(slice) = &batch.own {
            self.receive_slice(slice, now);
        }
    }

    fn get_broadcasts(&mut self, overhead: usize, limit: usize) -> Option<Batch> {
        self.sync_table();
        let local = self.local_queue.take_broadcasts(self.member_count, overhead, limit, &mut self.registry);
        let used_bytes =
            local.as_ref().map_or(0, |slice| slice.bytes as usize + overhead * slice.len as usize);
        let remaining_bytes = limit.saturating_sub(used_bytes);
        let gossip = if remaining_bytes > overhead {
            self.gossip_queue.take_broadcasts(
                self.member_count,
                overhead,
                remaining_bytes,
                &mut self.registry,
            )
        } else {
            None
        };
        (local.is_some() || gossip.is_some()).then_some(Batch { own: local, forwarded: gossip })
    }

    fn batch_size(batch: &Batch) -> (usize, usize) {
        let bytes_and_count = |slice: &Option<QueueSlice>| {
            slice.as_ref().map_or((0, 0), |slice| (slice.bytes as usize, slice.len as usize))
        };
        let (local, gossip) = (bytes_and_count(&batch.own), bytes_and_count(&batch.forwarded));
        (local.0 + gossip.0, local.1 + gossip.1)
    }

    fn local_state(&mut self, _join: bool) -> Option<Self::State> {
        let state = KvSnapshot::new(&mut self.store);
        self.counters.state_pulls += 1;
        self.counters.state_pulls_bytes += state_bytes(&state);
        (!state.rings().is_empty()).then_some(state)
    }

    fn merge_remote_state(&mut self, now: Instant, state: &Self::State, _join: bool) {
        self.counters.state_pushes += 1;
        self.counters.state_pushes_bytes += state_bytes(state);
        self.sync_table();
        for (key, ring) in state.rings() {
            let change = self.store.merge_ring(*key, ring, self.clock.wall_time_at(now));
            self.forward_change(change, now);
        }
    }
}

fn state_bytes(state: &KvSnapshot) -> u64 {
    const LENGTH_PREFIX_BYTES: usize = 4;
    (state.wire_bytes() + state.rings().len() * LENGTH_PREFIX_BYTES) as u64
}

/// Counts the tombstones (LEFT entries) in a ring, as the `kv_store_value_tombstones` metric does.
pub fn count_tombstones(desc: &Desc) -> usize {
    desc.ingesters.values().filter(|entry| entry.state == InstanceState::Left).count()
}
