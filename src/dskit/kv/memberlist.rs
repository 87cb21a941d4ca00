//! A ring store that spreads by gossip.
//!
//! Models dskit kv/memberlist/memberlist_client.go. Differs: a message is decoded and merged as soon as it arrives,
//! so the per-key work queues never fill up; there is no message history; values are always rings.

use std::sync::Arc;
use std::time::Duration;

use super::batch::{Batch, Sent};
use super::queue::Queue;
use super::registry::NO_MESSAGE;
use super::table::Table;
use super::{Clock, Edit, Key, KvMessage, Store, Updates, Value};
use crate::base::bit_set::Bits;
use crate::base::time::Instant;
use crate::dskit::memberlist::Delegate;
use crate::dskit::ring::{Desc, InstanceState};

/// One node's store, its queues, and its counters.
#[derive(Debug, Clone)]
pub struct MemberlistKv {
    pub store: Store,
    /// Counters, as the process's metrics show them.
    pub counters: KvCounters,
    /// Gives its messages their numbers. A simulated cluster lends it its own while it acts.
    pub(crate) updates: Box<Updates>,
    /// The messages that the numbers in its queues stand for.
    table: Arc<Table>,
    /// The numbers of messages that would change nothing here if they came again.
    known: Bits,
    local: Queue,
    gossip: Queue,
    clock: Clock,
    /// Number of alive and suspect members, for the retransmission limit.
    members: usize,
    broadcasts_local_updates: bool,
}

/// The counters of the metrics `loki_memberlist_client_*`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct KvCounters {
    /// Attempts to compare and swap.
    pub cas_attempts: u64,
    /// Compare-and-swaps that wrote.
    pub cas_successes: u64,
    /// Compare-and-swaps given up.
    pub cas_failures: u64,
    pub received_broadcasts: u64,
    pub received_broadcasts_bytes: u64,
    /// Own states sent in full state exchanges.
    pub state_pulls: u64,
    pub state_pulls_bytes: u64,
    /// Remote states merged.
    pub state_pushes: u64,
    pub state_pushes_bytes: u64,
}

/// The result of one attempt to write.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Attempt {
    Written,
    /// The merge found nothing new.
    NoChange,
}

impl MemberlistKv {
    /// An empty store for `keys` keys.
    pub fn new(keys: usize, left_ingesters_timeout: Duration, retransmit_mult: u32, clock: Clock) -> Self {
        let updates = Box::new(Updates::new(false));
        Self {
            store: Store::new(keys, left_ingesters_timeout),
            counters: KvCounters::default(),
            table: Arc::clone(&updates.table),
            updates,
            known: Bits::default(),
            local: Queue::new(retransmit_mult),
            gossip: Queue::new(retransmit_mult),
            clock,
            members: 1,
            broadcasts_local_updates: true,
        }
    }

    /// Goes on from what a node had that was in its cluster before the run began: rings, and the messages that it still
    /// passes on, its own and others', oldest first, with how often it has sent each.
    pub(crate) fn resume(
        &mut self,
        rings: impl Iterator<Item = (Key, Value)>,
        [own, others]: [&[(u32, u32)]; 2],
    ) {
        rings.for_each(|(key, value)| self.store.put(key, value));
        self.follow_table();
        for (queue, messages) in [(&mut self.local, own), (&mut self.gossip, others)] {
            messages.iter().for_each(|&(number, sent)| queue.put(number, self.table.bytes(number), sent));
        }
    }

    /// Makes one attempt to write `edit`, and queues the change for gossip.
    pub fn cas(&mut self, key: Key, edit: Edit, now: Instant) -> Attempt {
        let message = self.store.edit(key, edit, self.clock.at(now));
        self.is_set_back();
        self.follow_table();
        let Some(message) = message else { return Attempt::NoChange };
        self.note_change(key, now);
        if self.broadcasts_local_updates {
            let number = self.add(message);
            self.local.push(number, &self.updates);
        }
        Attempt::Written
    }

    /// From now on the node stores its own updates but does not send them, as the client is shutting down.
    pub fn stop_broadcasting(&mut self) {
        self.broadcasts_local_updates = false;
    }

    /// Sets how many members are alive or suspect.
    pub fn set_members(&mut self, members: usize) {
        self.members = members;
    }

    /// Sets how far the process's clock is ahead.
    pub fn set_clock(&mut self, clock: Clock) {
        self.clock = clock;
    }

    /// Number of this node's own messages waiting to be sent.
    pub fn queued_local(&self) -> usize {
        self.local.turns.len()
    }

    /// Number of forwarded messages waiting to be sent.
    pub fn queued_gossip(&self) -> usize {
        self.gossip.turns.len()
    }

    /// The messages waiting to be sent, own ones first, with how often each has been sent.
    pub fn queued(&self) -> impl Iterator<Item = (&KvMessage, u32)> {
        let size = |number: &u32| self.table.bytes(*number);
        let all = self.local.turns.in_order(size).chain(self.gossip.turns.in_order(size));
        all.filter_map(|(number, sent)| Some((&**self.table.get(*number)?, sent)))
    }

    /// Reads what it needs to take a packet, or if it `sends`, for a round of gossip: at `depth` 0 of its own fields, then of
    /// what they point to.
    #[inline(always)]
    pub(crate) fn fetch(&self, depth: u8, sends: bool) -> usize {
        let own = self.members ^ self.counters.received_broadcasts as usize ^ Arc::as_ptr(&self.table).addr();
        let queues = self.gossip.fetch(depth, sends)
            ^ if sends || depth == 0 { self.local.fetch(depth, sends) } else { 0 };
        match depth {
            0 => own ^ queues ^ self.known.words() ^ self.store.fetch(0),
            _ if sends => queues,
            1 => queues ^ self.known.fetch() ^ self.store.fetch(1),
            _ => self.store.fetch(depth),
        }
    }

    /// Adds the numbers of the messages that it still passes on.
    pub(crate) fn mark_queued(&mut self, needed: &mut Bits) {
        self.local.mark(needed);
        self.gossip.mark(needed);
    }

    /// A round of gossip is over, so the next packet won't share its list with the last.
    #[inline(always)]
    pub(crate) fn end_round(&mut self) {
        self.local.forget_pick();
        self.gossip.forget_pick();
    }

    /// Of the messages that it knows, remembers only those that are needed.
    pub(crate) fn keep_known(&mut self, needed: &Bits) {
        self.known.keep(needed);
    }

    /// Total size of the messages waiting to be sent.
    pub fn queued_bytes(&self) -> usize {
        self.local.turns.bytes() + self.gossip.turns.bytes()
    }

    /// When a key's value last changed here; the start of the run if it never did.
    pub fn changed_at(&self, key: Key) -> Instant {
        self.store.get(key).map_or(Instant::START, |value| value.changed_at)
    }

    fn note_change(&mut self, key: Key, now: Instant) {
        if let Some(value) = self.store.get_mut(key) {
            value.changed_at = now;
        }
    }

    /// Goes on with the table that numbers come from now.
    #[inline(always)]
    fn follow_table(&mut self) {
        if !Arc::ptr_eq(&self.table, &self.updates.table) {
            self.change_table();
        }
    }

    #[cold]
    fn change_table(&mut self) {
        let Self { table, updates, local, gossip, known, .. } = self;
        // It is used on its own after it was part of a simulated cluster, or the other way round.
        if table.is_common != updates.table.is_common {
            for queue in [local, gossip] {
                queue.renumber(|old| table.get(old).map_or(NO_MESSAGE, |it| updates.add(Arc::clone(it))));
            }
            known.clear();
        }
        *table = Arc::clone(&updates.table);
    }

    /// Gives a message its number.
    fn add(&mut self, message: Arc<KvMessage>) -> u32 {
        if !self.table.is_common && self.updates.is_full() {
            let mut needed = Bits::default();
            self.mark_queued(&mut needed);
            self.updates.keep(&needed);
        }
        let number = self.updates.add(message);
        self.follow_table();
        number
    }

    /// Handles what one queue of a peer has sent.
    fn hear_all(&mut self, sent: &Sent, now: Instant) {
        self.counters.received_broadcasts += u64::from(sent.len);
        self.counters.received_broadcasts_bytes += u64::from(sent.bytes);
        if !(self.table.is_common && sent.table().is_common) || self.updates.looks_at_all {
            return self.hear_each(sent, &sent.as_handled(), now);
        }
        let mut room = std::mem::take(&mut self.updates.scratch.unknown);
        let unknown = sent.unknown(&mut self.known, &mut room);
        match self.sift(unknown) {
            ([], _) => {}
            (news, true) => self.take_heartbeats(news, now),
            (news, false) => {
                sent.sort(news, &|number| self.updates.bytes(number));
                self.hear_in_order(sent, news, now);
            }
        }
        self.updates.scratch.unknown = room;
    }

    /// Leaves out the messages that would change nothing, and remembers them. Returns the rest, and whether all of these are
    /// heartbeats, whose order doesn't matter.
    #[inline(always)]
    fn sift<'a>(&mut self, numbers: &'a mut [u32]) -> (&'a mut [u32], bool) {
        let (briefs, mut left, mut are_heartbeats) = (self.updates.briefs.as_slice(), 0, true);
        for place in 0..numbers.len() {
            let number = numbers[place];
            let brief = &briefs[number as usize];
            // No branch depends on a heartbeat, so that a processor fetches all of them at once.
            let stays = match self.store.get(brief.key).and_then(|value| value.compare_brief(brief)) {
                Some(is_later) => is_later,
                None => {
                    let has_news = self.table.get(number).is_some_and(|message| self.store.has_news(message));
                    are_heartbeats &= !has_news;
                    has_news
                }
            };
            // The others will have been handled in a moment.
            self.known.insert(number as usize);
            numbers[left] = number;
            left += usize::from(stays);
        }
        (numbers.split_at_mut(left).0, are_heartbeats)
    }

    /// Takes heartbeats that are known to be new.
    fn take_heartbeats(&mut self, numbers: &[u32], now: Instant) {
        let (briefs, mut bytes) = (self.updates.briefs.as_slice(), 0);
        for &number in numbers {
            let brief = &briefs[number as usize];
            if let Some(value) = self.store.get_mut(brief.key) {
                value.take_brief(brief);
                value.changed_at = now;
            }
            bytes += brief.bytes as usize;
        }
        self.gossip.push_heartbeats(numbers, bytes, &self.updates);
    }

    /// Handles some messages of a packet one after the other. If a ring forgets something on the way, that is all the rest.
    fn hear_in_order(&mut self, sent: &Sent, numbers: &[u32], now: Instant) {
        for &number in numbers {
            let brief = self.updates.briefs[number as usize];
            if let Some(is_later) = self.store.get(brief.key).and_then(|value| value.compare_brief(&brief)) {
                if is_later {
                    self.take_heartbeats(&[number], now);
                }
                continue;
            }
            let Some(message) = sent.table().get(number) else { continue };
            let news = match self.store.take_heartbeat(&message.digest) {
                Some(is_new) => is_new.then_some(number),
                // Mostly all of it is new, and goes on as it came.
                None => self
                    .store
                    .merge_remote(message, self.clock.at(now))
                    .map(|news| if Arc::ptr_eq(&news, message) { number } else { self.add(news) }),
            };
            news.into_iter().for_each(|number| self.pass_on(number, now));
            if self.is_set_back() {
                let all = sent.as_handled();
                let rest = all.rsplit(|handled| *handled == number).next().unwrap_or_default();
                return self.hear_each(sent, rest, now);
            }
        }
    }

    /// Handles messages as dskit does, known or not. Their numbers may be those of another table.
    fn hear_each(&mut self, sent: &Sent, numbers: &[u32], now: Instant) {
        for message in numbers.iter().filter_map(|number| sent.table().get(*number)) {
            let news = match self.store.take_heartbeat(&message.digest) {
                Some(is_new) => is_new.then(|| Arc::clone(message)),
                None => self.store.merge_remote(message, self.clock.at(now)),
            };
            self.take_news(news, now);
        }
    }

    /// Passes on what a merge has found to be new, under a number of its own.
    fn take_news(&mut self, news: Option<Arc<KvMessage>>, now: Instant) {
        if let Some(news) = news {
            let number = self.add(news);
            self.pass_on(number, now);
        }
        self.is_set_back();
    }

    fn pass_on(&mut self, number: u32, now: Instant) {
        self.gossip.push(number, &self.updates);
        self.note_change(self.updates.briefs[number as usize].key, now);
    }

    /// Whether a ring has just forgotten something. Then messages that were handled may be new once more.
    #[inline]
    fn is_set_back(&mut self) -> bool {
        let is_set_back = self.store.take_setback();
        if is_set_back {
            self.known.clear();
        }
        is_set_back
    }
}

impl Delegate for MemberlistKv {
    type Batch = Batch;
    type State = Arc<[Arc<KvMessage>]>;

    fn notify_msg(&mut self, now: Instant, batch: &Batch) {
        self.follow_table();
        if let Some(sent) = &batch.gossip {
            self.hear_all(sent, now);
        }
        if let Some(sent) = &batch.local {
            self.hear_all(sent, now);
        }
    }

    fn get_broadcasts(&mut self, overhead: usize, limit: usize) -> Option<Batch> {
        self.follow_table();
        let local = self.local.pick(self.members, overhead, limit, &mut self.updates);
        let used = local.as_ref().map_or(0, |sent| sent.bytes as usize + overhead * sent.len as usize);
        let left = limit.saturating_sub(used);
        let gossip = if left > overhead {
            self.gossip.pick(self.members, overhead, left, &mut self.updates)
        } else {
            None
        };
        (local.is_some() || gossip.is_some()).then_some(Batch { local, gossip })
    }

    fn batch_size(batch: &Batch) -> (usize, usize) {
        let size =
            |sent: &Option<Sent>| sent.as_ref().map_or((0, 0), |it| (it.bytes as usize, it.len as usize));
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
        self.follow_table();
        for message in state.iter() {
            let news = self.store.merge_remote(message, self.clock.at(now));
            self.take_news(news, now);
        }
    }
}

fn state_bytes(state: &[Arc<KvMessage>]) -> u64 {
    const LENGTH_PREFIX: usize = 4;
    state.iter().map(|message| (message.bytes + LENGTH_PREFIX) as u64).sum()
}

/// Counts tombstones the way the metric does.
pub fn tombstones(desc: &Desc) -> usize {
    desc.ingesters.values().filter(|entry| entry.state == InstanceState::Left).count()
}
