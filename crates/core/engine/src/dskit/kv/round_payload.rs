//! The payload that all packets of one gossip round share, and a pool that reuses its memory.

use std::collections::VecDeque;
use std::sync::Arc;

use super::table::MessageTable;
use crate::base::bit_set::BitSet;
use crate::dskit::memberlist::retransmit_queue::RetransmitQueue;

/// The message numbers that all packets of one gossip round share.
#[derive(Debug, Clone)]
pub(super) struct RoundPayload {
    pub(super) numbers: Vec<u32>,
    /// Where each segment of `numbers` ends. A receiver handles the segments in order. Within a segment,
    /// shorter messages come first, and messages of equal size keep their order.
    pub(super) segment_ends: Vec<u32>,
    /// `numbers` as a set.
    pub(super) number_set: BitSet,
    pub(super) table: Arc<MessageTable>,
}

/// A pool that reuses the memory of payloads. It holds the latest payloads of all nodes, oldest first, and
/// recycles a payload once its packets have arrived.
#[derive(Debug, Default)]
pub(super) struct PayloadPool(VecDeque<Arc<RoundPayload>>);

impl Clone for PayloadPool {
    fn clone(&self) -> Self {
        Self::default()
    }
}

impl PayloadPool {
    /// The size limit of the pool. More payloads than this are only in flight on a slow network.
    const MAX_LEN: usize = 64;

    /// Creates a payload of all messages in `queue`.
    pub(super) fn create_payload(
        &mut self,
        queue: &RetransmitQueue<u32>,
        number_set: &BitSet,
        table: &Arc<MessageTable>,
    ) -> Arc<RoundPayload> {
        let can_recycle = self.0.len() == Self::MAX_LEN
            || self.0.front().is_some_and(|payload| Arc::strong_count(payload) == 1);
        let oldest = if can_recycle { self.0.pop_front() } else { None };
        let mut shared_payload = oldest.unwrap_or_else(|| Arc::new(RoundPayload::new(table)));
        let payload = Arc::make_mut(&mut shared_payload);
        if !Arc::ptr_eq(&payload.table, table) {
            payload.table = Arc::clone(table);
        }
        payload.numbers.clear();
        payload.numbers.extend_from_slice(queue.messages());
        payload.number_set.copy_from(number_set);
        payload.segment_ends.clear();
        queue.push_run_ends(&mut payload.segment_ends);
        self.0.push_back(Arc::clone(&shared_payload));
        shared_payload
    }
}

impl RoundPayload {
    fn new(table: &Arc<MessageTable>) -> Self {
        Self {
            numbers: Vec::new(),
            segment_ends: Vec::new(),
            number_set: BitSet::default(),
            table: Arc::clone(table),
        }
    }
}
