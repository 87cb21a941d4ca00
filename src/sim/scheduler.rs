use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap};
use std::time::Duration;

use crate::base::time::Instant;

/// Orders all events by time, then by the order in which they were scheduled.
///
/// The heap only contains times and indices, so sorting moves little data; the events themselves stay in place. Those of
/// later slots of time wait outside, so that the heap stays small.
#[derive(Debug, Clone)]
pub struct Scheduler<E> {
    /// All tickets up to the end of `slot`; empty only if nothing is planned.
    heap: BinaryHeap<Reverse<Ticket>>,
    slot: u64,
    /// The tickets of later slots.
    later: BTreeMap<u64, Vec<Ticket>>,
    events: Vec<Option<E>>,
    free: Vec<u32>,
    next: u64,
}

/// The time, the order, and the place of the event.
type Ticket = (Instant, u64, u32);

/// The slot that a time is in; each takes 17 ms.
fn slot_of(at: Instant) -> u64 {
    at.nanos() >> 24
}

/// The first order of what is planned in the usual way; below it is room for what comes first.
const FIRST: u64 = 1 << 32;

/// An event that is due.
#[derive(Debug, Clone)]
pub struct Planned<E> {
    pub at: Instant,
    pub event: E,
}

impl<E> Scheduler<E> {
    pub fn new() -> Self {
        Self {
            heap: BinaryHeap::new(),
            slot: 0,
            later: BTreeMap::new(),
            events: Vec::new(),
            free: Vec::new(),
            next: FIRST,
        }
    }

    /// Plans `event` after all that is planned for that instant.
    #[inline]
    pub fn plan(&mut self, at: Instant, event: E) {
        let order = self.next;
        self.next += 1;
        self.put(at, order, event);
    }

    /// Plans `event` before all that [`Self::plan`] plans for that instant, and among its like by `rank`.
    pub fn plan_first(&mut self, at: Instant, rank: u32, event: E) {
        self.put(at, rank.into(), event);
    }

    #[inline]
    fn put(&mut self, at: Instant, order: u64, event: E) {
        let place = match self.free.pop() {
            Some(place) => {
                self.events[place as usize] = Some(event);
                place
            }
            None => {
                self.events.push(Some(event));
                self.events.len() as u32 - 1
            }
        };
        self.sort_in((at, order, place));
    }

    #[inline]
    fn sort_in(&mut self, ticket: Ticket) {
        let slot = slot_of(ticket.0);
        if slot <= self.slot {
            self.heap.push(Reverse(ticket));
        } else {
            self.later.entry(slot).or_default().push(ticket);
            self.refill();
        }
    }

    /// Goes on to the next slot when this one is over.
    #[inline]
    fn refill(&mut self) {
        if self.heap.is_empty()
            && let Some((slot, tickets)) = self.later.pop_first()
        {
            self.slot = slot;
            self.heap.extend(tickets.into_iter().map(Reverse));
        }
    }

    /// How many events are planned.
    pub fn planned(&self) -> usize {
        self.events.len() - self.free.len()
    }

    /// When the next event happens.
    #[inline]
    pub fn next_at(&self) -> Option<Instant> {
        self.heap.peek().map(|Reverse((at, _, _))| *at)
    }

    /// Takes the next event.
    #[inline]
    pub fn pop(&mut self) -> Option<Planned<E>> {
        let Reverse((at, _, place)) = self.heap.pop()?;
        self.refill();
        self.free.push(place);
        self.events[place as usize].take().map(|event| Planned { at, event })
    }

    /// Removes every event that matches `goes`, and returns how many.
    pub fn remove(&mut self, goes: impl Fn(&E) -> bool) -> usize {
        let before = self.planned();
        let Self { heap, later, events, free, .. } = self;
        let mut stays = |place: u32| {
            let slot = &mut events[place as usize];
            let stays = slot.as_ref().is_none_or(|event| !goes(event));
            if !stays {
                *slot = None;
                free.push(place);
            }
            stays
        };
        heap.retain(|Reverse((_, _, place))| stays(*place));
        later.retain(|_, tickets| {
            tickets.retain(|(_, _, place)| stays(*place));
            !tickets.is_empty()
        });
        self.refill();
        before - self.planned()
    }

    /// Delays every event that matches `waits`, and returns how many. Among the events of its new instant, each keeps
    /// its place in the order of planning.
    pub fn postpone(&mut self, waits: impl Fn(&E) -> bool, by: Duration) -> usize {
        let soon = std::mem::take(&mut self.heap).into_iter().map(|Reverse(ticket)| ticket);
        let later = std::mem::take(&mut self.later).into_values().flatten();
        self.slot = 0;
        let mut count = 0;
        for (at, order, place) in soon.chain(later) {
            let waits = self.events[place as usize].as_ref().is_some_and(&waits);
            count += usize::from(waits);
            self.sort_in((if waits { at + by } else { at }, order, place));
        }
        count
    }

    /// All planned events with their times, in no order.
    pub fn iter(&self) -> impl Iterator<Item = (Instant, &E)> {
        let soon = self.heap.iter().map(|Reverse(ticket)| ticket);
        let all = soon.chain(self.later.values().flatten());
        all.filter_map(|(at, _, place)| Some((*at, self.events[*place as usize].as_ref()?)))
    }
}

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
    fn events_come_by_time_then_those_that_come_first_and_then_in_the_order_of_planning() {
        let mut scheduler = Scheduler::new();
        for (at, event) in [(5, 'd'), (3, 'a'), (5, 'e'), (3, 'b')] {
            scheduler.plan(Instant::from_nanos(at), event);
        }
        scheduler.plan_first(Instant::from_nanos(5), 0, 'c');
        assert_eq!(scheduler.next_at(), Some(Instant::from_nanos(3)));
        let order = String::from_iter(std::iter::from_fn(|| scheduler.pop()).map(|planned| planned.event));
        assert_eq!(order, "abcde");
    }

    #[test]
    fn what_is_taken_out_never_comes_and_what_waits_comes_in_the_order_of_planning() {
        let mut scheduler = Scheduler::new();
        for (at, event) in [(5, 'c'), (3, 'x'), (5, 'd'), (3, 'a'), (4, 'b')] {
            scheduler.plan(Instant::from_nanos(at), event);
        }
        assert_eq!(scheduler.remove(|event| *event == 'b'), 1);
        assert_eq!(scheduler.postpone(|event| *event == 'x', Duration::from_nanos(2)), 1);
        assert_eq!(scheduler.remove(|event| *event == 'z'), 0);
        scheduler.plan(Instant::from_nanos(5), 'e');
        let order = String::from_iter(std::iter::from_fn(|| scheduler.pop()).map(|planned| planned.event));
        assert_eq!(order, "acxde");
    }

    #[test]
    fn events_far_apart_come_in_their_order_too() {
        let mut prng = Prng::stream(1, "events", 0);
        let mut scheduler = Scheduler::new();
        let (mut now, mut planned) = (Instant::START, Vec::new());
        for number in 0..3_000 {
            let at = now + Duration::from_millis([0, 3, 40, 5_000][prng.index(4)]);
            scheduler.plan(at, number);
            planned.push((at, number));
            if prng.below(3) > 0 {
                planned.sort_unstable();
                let (at, number) = planned.remove(0);
                assert_eq!(scheduler.next_at(), Some(at));
                assert_eq!(scheduler.pop().map(|planned| planned.event), Some(number));
                now = at;
            }
            assert_eq!((scheduler.planned(), scheduler.iter().count()), (planned.len(), planned.len()));
        }
    }
}
