//! The priority queue of future events in the discrete-event simulation.

use std::cmp::Ordering;
use std::collections::{BinaryHeap, VecDeque};
use std::time::Duration;

use crate::base::time::Instant;

/// Orders all events by time, then by the order in which they were scheduled.
///
/// Nearly all events are packets, which have similar latencies, and gossip rounds, which have a fixed
/// interval. Each of these two kinds is scheduled almost in the order in which it fires, so each has its own
/// sorted queue (a lane). All other events go into a heap.
#[derive(Debug, Clone)]
pub struct Scheduler<E> {
    /// Two sorted queues: one for events scheduled less than [`SHORT_HORIZON_NANOS`] ahead, and one for those
    /// less than [`LONG_HORIZON_NANOS`] ahead.
    lanes: [VecDeque<QueuedEvent<E>>; 2],
    heap: BinaryHeap<QueuedEvent<E>>,
    /// The time of the last event that was popped.
    now_nanos: u64,
    next_sequence: u64,
}

/// How far ahead an event may be scheduled to go into the first lane.
const SHORT_HORIZON_NANOS: u64 = 20_000_000;
/// How far ahead an event may be scheduled to go into the second lane.
const LONG_HORIZON_NANOS: u64 = 300_000_000;

/// Bounds the cost of inserting into a lane. An event that would have to be inserted ahead of more than this
/// many events goes to the heap instead.
const MAX_INSERT_DISTANCE: usize = 64;

/// The sequence number of the first ordinary event. Lower values are reserved for `schedule_first`.
const FIRST_SEQUENCE: u64 = 1 << 32;

/// An event that is due.
#[derive(Debug, Clone)]
pub struct DueEvent<E> {
    pub at: Instant,
    pub event: E,
}

/// A pending event. The ordering is reversed, so that the max-heap yields the earliest first.
#[derive(Debug, Clone)]
struct QueuedEvent<E> {
    at_nanos: u64,
    /// Breaks ties between events that are due at the same time.
    sequence: u64,
    event: E,
}

impl<E> Scheduler<E> {
    pub fn new() -> Self {
        Self {
            lanes: [VecDeque::new(), VecDeque::new()],
            heap: BinaryHeap::new(),
            now_nanos: 0,
            next_sequence: FIRST_SEQUENCE,
        }
    }

    /// Schedules `event` after all events that are already scheduled for the time `at`.
    #[inline]
    pub fn schedule(&mut self, at: Instant, event: E) {
        let (at_nanos, sequence) = (at.nanos(), self.next_sequence);
        self.next_sequence += 1;
        let delay = at_nanos.wrapping_sub(self.now_nanos);
        if delay < LONG_HORIZON_NANOS {
            let lane = &mut self.lanes[usize::from(delay >= SHORT_HORIZON_NANOS)];
            let (end, mut index) = (lane.len(), lane.len());
            while index > 0 && end - index <= MAX_INSERT_DISTANCE && lane[index - 1].at_nanos > at_nanos {
                index -= 1;
            }
            if index == end {
                return lane.push_back(QueuedEvent { at_nanos, sequence, event });
            } else if end - index <= MAX_INSERT_DISTANCE {
                return lane.insert(index, QueuedEvent { at_nanos, sequence, event });
            }
        }
        self.heap.push(QueuedEvent { at_nanos, sequence, event });
    }

    /// Schedules `event` before all events that [`Self::schedule`] adds for the time `at`. Events added this
    /// way are ordered by `rank`.
    pub(crate) fn schedule_first(&mut self, at: Instant, rank: u32, event: E) {
        self.heap.push(QueuedEvent { at_nanos: at.nanos(), sequence: rank.into(), event });
    }

    pub(crate) fn pending_count(&self) -> usize {
        self.lanes[0].len() + self.lanes[1].len() + self.heap.len()
    }

    /// The next event and its lane, where 2 stands for the heap.
    #[inline]
    fn peek(&self) -> Option<(&QueuedEvent<E>, usize)> {
        let mut earliest = self.heap.peek().map(|queued| (queued, 2));
        for lane in [1, 0] {
            if let Some(queued) = self.lanes[lane].front()
                && earliest.is_none_or(|(other, _)| queued.is_before(other))
            {
                earliest = Some((queued, lane));
            }
        }
        earliest
    }

    /// When the next event happens.
    #[inline]
    pub fn next_at(&self) -> Option<Instant> {
        self.peek().map(|(queued, _)| Instant::from_nanos(queued.at_nanos))
    }

    /// Takes the next event.
    pub fn pop(&mut self) -> Option<DueEvent<E>> {
        self.pop_until(Instant::NEVER)
    }

    /// Takes the next event, unless it comes after `until`.
    #[inline]
    pub(crate) fn pop_until(&mut self, until: Instant) -> Option<DueEvent<E>> {
        let (_, lane) = self.peek().filter(|(queued, _)| queued.at_nanos <= until.nanos())?;
        let QueuedEvent { at_nanos: at, event, .. } = match self.lanes.get_mut(lane) {
            Some(lane) => lane.pop_front(),
            None => self.heap.pop(),
        }?;
        self.now_nanos = at;
        Some(DueEvent { at: Instant::from_nanos(at), event })
    }

    /// The events of each lane, in order. The prefetcher uses them to predict the next events, most of which
    /// are near the front of a lane.
    pub(crate) fn lanes(&self) -> [impl Iterator<Item = &E>; 2] {
        self.lanes.each_ref().map(|lane| lane.iter().map(|queued| &queued.event))
    }

    /// Removes every event that matches `predicate`, and returns how many there were.
    pub fn remove(&mut self, predicate: impl Fn(&E) -> bool) -> usize {
        self.extract_matching(&predicate).len()
    }

    /// Delays every event that matches `predicate`, and returns how many there were. Among the events at its
    /// new time, each event keeps its original scheduling order.
    pub fn postpone(&mut self, predicate: impl Fn(&E) -> bool, delay: Duration) -> usize {
        let extracted = self.extract_matching(&predicate);
        let count = extracted.len();
        for queued in extracted {
            self.heap.push(QueuedEvent {
                at_nanos: (Instant::from_nanos(queued.at_nanos) + delay).nanos(),
                ..queued
            });
        }
        count
    }

    fn extract_matching(&mut self, predicate: &dyn Fn(&E) -> bool) -> Vec<QueuedEvent<E>> {
        let mut extracted = Vec::new();
        for lane in &mut self.lanes {
            for queued in std::mem::take(lane) {
                if predicate(&queued.event) { extracted.push(queued) } else { lane.push_back(queued) }
            }
        }
        for queued in std::mem::take(&mut self.heap) {
            if predicate(&queued.event) { extracted.push(queued) } else { self.heap.push(queued) }
        }
        extracted
    }

    /// All pending events with their times, in no particular order.
    pub fn iter(&self) -> impl Iterator<Item = (Instant, &E)> {
        let pending = self.lanes.iter().flatten().chain(&self.heap);
        pending.map(|queued| (Instant::from_nanos(queued.at_nanos), &queued.event))
    }
}

impl<E> QueuedEvent<E> {
    #[inline]
    fn is_before(&self, other: &Self) -> bool {
        self.at_nanos < other.at_nanos || self.at_nanos == other.at_nanos && self.sequence < other.sequence
    }
}

impl<E> Ord for QueuedEvent<E> {
    fn cmp(&self, other: &Self) -> Ordering {
        other.at_nanos.cmp(&self.at_nanos).then(other.sequence.cmp(&self.sequence))
    }
}

impl<E> PartialOrd for QueuedEvent<E> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl<E> PartialEq for QueuedEvent<E> {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other).is_eq()
    }
}

impl<E> Eq for QueuedEvent<E> {}

impl<E> Default for Scheduler<E> {
    fn default() -> Self {
        Self::new()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::prng::Prng;

    #[test]
    fn events_are_ordered_by_time_then_priority_then_insertion() {
        let mut scheduler = Scheduler::new();
        for (at, event) in [(5, 'd'), (3, 'a'), (5, 'e'), (3, 'b')] {
            scheduler.schedule(Instant::from_nanos(at), event);
        }
        scheduler.schedule_first(Instant::from_nanos(5), 0, 'c');
        assert_eq!(scheduler.next_at(), Some(Instant::from_nanos(3)));
        let order: String = std::iter::from_fn(|| scheduler.pop()).map(|due| due.event).collect();
        assert_eq!(order, "abcde");
    }

    #[test]
    fn remove_drops_events_and_postpone_keeps_their_scheduling_order() {
        let mut scheduler = Scheduler::new();
        for (at, event) in [(5, 'c'), (3, 'x'), (5, 'd'), (3, 'a'), (4, 'b')] {
            scheduler.schedule(Instant::from_nanos(at), event);
        }
        assert_eq!(scheduler.remove(|event| *event == 'b'), 1);
        assert_eq!(scheduler.postpone(|event| *event == 'x', Duration::from_nanos(2)), 1);
        assert_eq!(scheduler.remove(|event| *event == 'z'), 0);
        scheduler.schedule(Instant::from_nanos(5), 'e');
        let order: String = std::iter::from_fn(|| scheduler.pop()).map(|due| due.event).collect();
        assert_eq!(order, "acxde");
    }

    #[test]
    fn events_stay_ordered_across_lanes_and_heap() {
        let mut prng = Prng::stream(1, "events", 0);
        let mut scheduler = Scheduler::new();
        let (mut now, mut expected) = (Instant::START, Vec::new());
        for number in 0..3_000 {
            let at = now + Duration::from_millis([0, 3, 19, 40, 290, 5_000][prng.index(6)]);
            scheduler.schedule(at, number);
            expected.push((at, number));
            // Let the lanes fill first, so that new events are inserted ahead of many others.
            if number > 600 && prng.below(3) > 0 {
                expected.sort_unstable();
                let (at, number) = expected.remove(0);
                assert_eq!(scheduler.next_at(), Some(at));
                assert_eq!(scheduler.pop().map(|due| due.event), Some(number));
                now = at;
            }
            assert_eq!(
                (scheduler.pending_count(), scheduler.iter().count()),
                (expected.len(), expected.len())
            );
        }
    }
}
