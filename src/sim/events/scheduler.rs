use std::cmp::Ordering;
use std::collections::{BinaryHeap, VecDeque};
use std::time::Duration;

use crate::base::time::Instant;

/// Orders all events by time, then by the order in which they were scheduled.
///
/// Nearly all events are packets, which take about equally long, and rounds of gossip, which come at equal intervals. Each of
/// the two kinds is planned almost in the order in which it happens, so it waits in a lane. The rest waits in a heap.
#[derive(Debug, Clone)]
pub struct Scheduler<E> {
    /// What was planned less than [`SOON`] ahead, and less than [`LATER`] ahead; each in order.
    lanes: [VecDeque<Ticket<E>>; 2],
    rest: BinaryHeap<Ticket<E>>,
    /// The time of the last event that was taken.
    now: u64,
    next: u64,
}

/// In nanoseconds.
const SOON: u64 = 20_000_000;
const LATER: u64 = 300_000_000;

/// How many events of a lane a new one may overtake. Otherwise it goes to the heap, so that no event costs more than that.
const MOST_OVERTAKEN: usize = 64;

/// The first order of what is planned in the usual way; below it is room for what comes first.
const FIRST: u64 = 1 << 32;

/// An event that is due.
#[derive(Debug, Clone)]
pub struct Planned<E> {
    pub at: Instant,
    pub event: E,
}

/// An event that waits. Of two, the one that comes first is the greater.
#[derive(Debug, Clone)]
struct Ticket<E> {
    at: u64,
    order: u64,
    event: E,
}

impl<E> Scheduler<E> {
    pub fn new() -> Self {
        Self { lanes: [VecDeque::new(), VecDeque::new()], rest: BinaryHeap::new(), now: 0, next: FIRST }
    }

    /// Plans `event` after all that is planned for that instant.
    #[inline]
    pub fn plan(&mut self, at: Instant, event: E) {
        let (at, order) = (at.nanos(), self.next);
        self.next += 1;
        let ahead = at.wrapping_sub(self.now);
        if ahead < LATER {
            let lane = &mut self.lanes[usize::from(ahead >= SOON)];
            let (last, mut place) = (lane.len(), lane.len());
            while place > 0 && last - place <= MOST_OVERTAKEN && lane[place - 1].at > at {
                place -= 1;
            }
            if place == last {
                return lane.push_back(Ticket { at, order, event });
            } else if last - place <= MOST_OVERTAKEN {
                return lane.insert(place, Ticket { at, order, event });
            }
        }
        self.rest.push(Ticket { at, order, event });
    }

    /// Plans `event` before all that [`Self::plan`] plans for that instant, and among its like by `rank`.
    pub fn plan_first(&mut self, at: Instant, rank: u32, event: E) {
        self.rest.push(Ticket { at: at.nanos(), order: rank.into(), event });
    }

    /// How many events are planned.
    pub fn planned(&self) -> usize {
        self.lanes[0].len() + self.lanes[1].len() + self.rest.len()
    }

    /// The next ticket and its lane; 2 is the heap.
    #[inline(always)]
    fn first(&self) -> Option<(&Ticket<E>, usize)> {
        let mut first = self.rest.peek().map(|ticket| (ticket, 2));
        for lane in [1, 0] {
            if let Some(ticket) = self.lanes[lane].front()
                && first.is_none_or(|(other, _)| ticket.is_before(other))
            {
                first = Some((ticket, lane));
            }
        }
        first
    }

    /// When the next event happens.
    #[inline]
    pub fn next_at(&self) -> Option<Instant> {
        self.first().map(|(ticket, _)| Instant::from_nanos(ticket.at))
    }

    /// Takes the next event.
    pub fn pop(&mut self) -> Option<Planned<E>> {
        self.pop_until(Instant::NEVER)
    }

    /// Takes the next event, unless it comes after `until`.
    #[inline(always)]
    pub(crate) fn pop_until(&mut self, until: Instant) -> Option<Planned<E>> {
        let (_, lane) = self.first().filter(|(ticket, _)| ticket.at <= until.nanos())?;
        let Ticket { at, event, .. } = match self.lanes.get_mut(lane) {
            Some(lane) => lane.pop_front(),
            None => self.rest.pop(),
        }?;
        self.now = at;
        Some(Planned { at: Instant::from_nanos(at), event })
    }

    /// The events of each lane, in order. Most of the next events are among the first of them.
    pub(crate) fn lanes(&self) -> [impl Iterator<Item = &E>; 2] {
        self.lanes.each_ref().map(|lane| lane.iter().map(|ticket| &ticket.event))
    }

    /// Removes every event that matches `goes`, and returns how many.
    pub fn remove(&mut self, goes: impl Fn(&E) -> bool) -> usize {
        self.take_out(&goes).len()
    }

    /// Delays every event that matches `waits`, and returns how many. Among the events of its new instant, each keeps
    /// its place in the order of planning.
    pub fn postpone(&mut self, waits: impl Fn(&E) -> bool, by: Duration) -> usize {
        let taken = self.take_out(&waits);
        let count = taken.len();
        for ticket in taken {
            self.rest.push(Ticket { at: (Instant::from_nanos(ticket.at) + by).nanos(), ..ticket });
        }
        count
    }

    fn take_out(&mut self, matches: &dyn Fn(&E) -> bool) -> Vec<Ticket<E>> {
        let mut taken = Vec::new();
        for lane in &mut self.lanes {
            for ticket in std::mem::take(lane) {
                if matches(&ticket.event) { taken.push(ticket) } else { lane.push_back(ticket) }
            }
        }
        for ticket in std::mem::take(&mut self.rest) {
            if matches(&ticket.event) { taken.push(ticket) } else { self.rest.push(ticket) }
        }
        taken
    }

    /// All planned events with their times, in no order.
    pub fn iter(&self) -> impl Iterator<Item = (Instant, &E)> {
        let all = self.lanes.iter().flatten().chain(&self.rest);
        all.map(|ticket| (Instant::from_nanos(ticket.at), &ticket.event))
    }
}

impl<E> Ticket<E> {
    #[inline(always)]
    fn is_before(&self, other: &Self) -> bool {
        self.at < other.at || self.at == other.at && self.order < other.order
    }
}

impl<E> Ord for Ticket<E> {
    fn cmp(&self, other: &Self) -> Ordering {
        other.at.cmp(&self.at).then(other.order.cmp(&self.order))
    }
}

impl<E> PartialOrd for Ticket<E> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl<E> PartialEq for Ticket<E> {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other).is_eq()
    }
}

impl<E> Eq for Ticket<E> {}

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
            let at = now + Duration::from_millis([0, 3, 19, 40, 290, 5_000][prng.index(6)]);
            scheduler.plan(at, number);
            planned.push((at, number));
            // At first the lanes fill, so that new events overtake many.
            if number > 600 && prng.below(3) > 0 {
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
