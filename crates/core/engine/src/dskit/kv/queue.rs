//! A node's broadcast queue of ring messages, which are identified by their numbers.

use std::sync::Arc;

use super::batch::QueueSlice;
use super::message::KvMessage;
use super::registry::MessageRegistry;
use super::round_payload::RoundPayload;
use super::shared_entry::id_hash_byte;
use crate::base::bit_set::BitSet;
use crate::base::prefetch::touch_cache_lines;
use crate::dskit::memberlist::retransmit_queue::RetransmitQueue;

/// One of a node's two broadcast queues: for its own updates, or for forwarded ones.
#[derive(Debug, Clone)]
pub(super) struct BroadcastQueue {
    pub(super) retransmits: RetransmitQueue<u32>,
    /// The payload of the last packet that carried the whole queue, for reuse by the next packet. The index
    /// marks where the messages that are still queued begin. The cache is cleared whenever a message is
    /// added.
    cached_payload: Option<(Arc<RoundPayload>, usize)>,
    /// The queued message numbers as a set.
    number_set: BitSet,
}

impl BroadcastQueue {
    pub(super) fn new(retransmit_mult: u32) -> Self {
        Self {
            retransmits: RetransmitQueue::new(retransmit_mult),
            cached_payload: None,
            number_set: BitSet::default(),
        }
    }

    /// Queues a message, and drops the messages that it makes obsolete (dskit
    /// kv/memberlist/broadcast.go:18-49). Unlike in dskit, versions aren't compared, because a node's
    /// versions only grow.
    pub(super) fn push(&mut self, number: u32, registry: &MessageRegistry) {
        match registry.table.get(number) {
            Some(message) if message.digest.id_hash == 0 => self.drop_covered(message, registry),
            Some(_) => self.drop_same_name(number, registry),
            None => return,
        }
        self.insert(number, registry.message_bytes(number), 0);
    }

    /// Like `push`, for heartbeats of different instances whose total size is `bytes`.
    #[inline]
    pub(super) fn push_heartbeats(&mut self, numbers: &[u32], bytes: usize, registry: &MessageRegistry) {
        let metas = registry.metas.as_slice();
        for &number in numbers {
            if metas[number as usize].next_same_name != number {
                self.drop_same_name(number, registry);
            }
            self.number_set.insert(number as usize);
        }
        self.retransmits.push_all(numbers, bytes);
        self.clear_cached_payload();
    }

    /// Drops the queued messages with the same queue name as `number`, that is, for the same ring and
    /// instance. That includes `number` itself, which can arrive a second time after the store was rolled
    /// back.
    fn drop_same_name(&mut self, number: u32, registry: &MessageRegistry) {
        let mut current = number;
        loop {
            current = registry.metas.as_slice()[current as usize].next_same_name;
            if self.number_set.contains(current as usize) {
                self.number_set.remove(current as usize);
                self.retransmits.remove(|older| *older == current, |older| registry.message_bytes(*older));
            }
            if current == number {
                return;
            }
        }
    }

    /// Queues a message that has already been sent `times_sent` times, without dropping any other.
    pub(super) fn insert(&mut self, number: u32, bytes: usize, times_sent: u32) {
        self.retransmits.push(number, bytes, times_sent);
        self.number_set.insert(number as usize);
        self.clear_cached_payload();
    }

    #[inline]
    pub(super) fn clear_cached_payload(&mut self) {
        if self.cached_payload.is_some() {
            self.cached_payload = None;
        }
    }

    /// Drops the queued messages whose instances are all contained in `message`.
    fn drop_covered(&mut self, message: &KvMessage, registry: &MessageRegistry) {
        // Most queued messages are about other instances, which one byte of the ID hash rules out.
        let mut has_id_hash_byte = [false; 1 << 8];
        message
            .entries
            .iter()
            .for_each(|entry| has_id_hash_byte[usize::from(id_hash_byte(entry.shared.id_hash))] = true);
        let is_covered = |older: &u32| {
            has_id_hash_byte[usize::from(registry.metas[*older as usize].id_hash_byte)]
                && registry.table.get(*older).is_some_and(|older| message.covers(older))
        };
        let unmark_and_get_size = |older: &u32| {
            self.number_set.remove(*older as usize);
            registry.message_bytes(*older)
        };
        self.retransmits.remove(is_covered, unmark_and_get_size);
    }

    /// Reads the queue's memory into the CPU cache; see [`super::MemberlistKv::prefetch`].
    #[inline]
    pub(super) fn prefetch(&self, pointer_depth: u8, is_sender: bool) -> usize {
        let numbers = self.retransmits.messages();
        match pointer_depth {
            0 => {
                numbers.len()
                    ^ self.retransmits.bytes()
                    ^ self.number_set.word_count()
                    ^ usize::from(self.cached_payload.is_some())
            }
            1 if is_sender => {
                self.retransmits.prefetch_runs() ^ touch_cache_lines(numbers, |number| number as usize)
            }
            1 => {
                self.retransmits.prefetch_runs()
                    ^ self.number_set.prefetch()
                    ^ numbers.last().map_or(0, |last| *last as usize)
            }
            _ => 0,
        }
    }

    /// Translates every queued message number.
    pub(super) fn renumber(&mut self, mut translate: impl FnMut(u32) -> u32) {
        self.retransmits.messages_mut().iter_mut().for_each(|number| *number = translate(*number));
        self.cached_payload = None;
        self.number_set = to_bit_set(self.retransmits.messages());
    }

    /// Adds the numbers of the queued messages to `needed`.
    pub(super) fn mark_needed(&mut self, needed: &mut BitSet) {
        self.number_set.shrink();
        needed.union_with(&self.number_set);
    }

    /// Takes the messages that fit into `limit` bytes, at `overhead` extra bytes each, and counts one
    /// transmission for them. Drops those that reach the retransmit limit for a cluster of `node_count`
    /// nodes.
    #[inline]
    pub(super) fn take_broadcasts(
        &mut self,
        node_count: usize,
        overhead: usize,
        limit: usize,
        registry: &mut MessageRegistry,
    ) -> Option<QueueSlice> {
        if self.retransmits.len() == 0 {
            return None;
        }
        let Self { retransmits, cached_payload, number_set: set } = self;
        if !retransmits.all_messages_fit(overhead, limit)
            || cached_payload.is_none() && !retransmits.are_runs_ordered()
        {
            return self.take_fitting(node_count, overhead, limit, registry);
        }
        let (payload, start) = match cached_payload {
            Some(cached_payload) => cached_payload,
            None => cached_payload
                .insert((registry.scratch.payloads.create_payload(retransmits, set, &registry.table), 0)),
        };
        let (len, bytes) = (retransmits.len() as u32, retransmits.bytes() as u32);
        let slice = QueueSlice { payload: Arc::clone(payload), start: *start as u32, len, bytes };
        let (numbers, end) = (payload.numbers.as_slice(), *start + retransmits.send_all(node_count));
        while *start < end {
            set.remove(numbers[*start] as usize);
            *start += 1;
        }
        if retransmits.len() == 0 {
            *cached_payload = None;
        }
        Some(slice)
    }

    /// The slow path of `take_broadcasts`, for when the queue can't be sent as a whole in its current order.
    #[cold]
    fn take_fitting(
        &mut self,
        node_count: usize,
        overhead: usize,
        limit: usize,
        registry: &MessageRegistry,
    ) -> Option<QueueSlice> {
        self.cached_payload = None;
        let size_of_message = |number: &u32| registry.message_bytes(*number);
        let numbers = self.retransmits.send_fitting(node_count, overhead, limit, size_of_message);
        let (len, bytes) = (numbers.len() as u32, numbers.iter().map(size_of_message).sum::<usize>() as u32);
        let is_segment_end = |end: &u32| {
            *end == len
                || size_of_message(&numbers[*end as usize - 1]) > size_of_message(&numbers[*end as usize])
        };
        let segment_ends = (1..=len).filter(is_segment_end).collect();
        self.number_set = to_bit_set(self.retransmits.messages());
        let payload = RoundPayload {
            number_set: to_bit_set(&numbers),
            numbers,
            segment_ends,
            table: Arc::clone(&registry.table),
        };
        (len > 0).then(|| QueueSlice { payload: Arc::new(payload), start: 0, len, bytes })
    }
}

fn to_bit_set(numbers: &[u32]) -> BitSet {
    let mut set = BitSet::default();
    numbers.iter().for_each(|number| set.insert(*number as usize));
    set
}
