use std::time::Duration;

use crate::base::time::{Instant, nanos_of};
use crate::dskit::memberlist::{Address, Name};

/// The few writers that all packets of a process go through.
///
/// Models dskit kv/memberlist/tcp_transport.go:469-511: each packet opens its own connection, using one of a few
/// writers. If none is free in time, the packet is dropped, and memberlist never knows.
#[derive(Debug, Clone)]
pub struct Writers {
    free_at: Vec<Instant>,
    /// In nanoseconds.
    patience: u64,
    /// Counters for the process's metrics.
    pub counters: TransportCounters,
}

/// What `loki_memberlist_tcp_transport_*` counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct TransportCounters {
    /// Packets given to the writers.
    pub packets_sent: u64,
    pub packets_sent_bytes: u64,
    /// Packets that could not be delivered, refused or unanswered.
    pub packets_sent_errors: u64,
    /// Packets that found no free writer.
    pub packets_dropped: u64,
    pub packets_received: u64,
    pub packets_received_bytes: u64,
    pub outgoing_streams: u64,
    /// Streams that could not be opened, refused or unanswered.
    pub outgoing_stream_errors: u64,
    pub incoming_streams: u64,
}

/// Streams that a process has opened and not seen the end of.
#[derive(Debug, Clone, Default)]
pub(crate) struct Exchanges {
    pub(crate) open: Vec<Exchange>,
    pub(crate) next: u32,
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct Exchange {
    pub(crate) id: u32,
    pub(crate) to: Address,
    /// The other node; unknown during a join.
    pub(crate) name: Option<Name>,
}

impl Writers {
    /// `count` idle writers; a packet waits at most `patience` for one.
    pub fn new(count: usize, patience: Duration) -> Self {
        let patience = nanos_of(patience);
        Self { free_at: vec![Instant::START; count.max(1)], patience, counters: TransportCounters::default() }
    }

    /// When a writer can take a packet that is ready at `now`; `None` drops the packet.
    #[inline]
    pub fn acquire(&mut self, now: Instant) -> Option<(usize, Instant)> {
        let (writer, free_at) = self.first_free();
        if free_at > now.after(self.patience) {
            self.counters.packets_dropped += 1;
            return None;
        }
        Some((writer, free_at.max(now)))
    }

    #[inline(always)]
    fn first_free(&self) -> (usize, Instant) {
        let all = self.free_at.as_slice();
        let (mut first, mut at, mut writer) = (0, u64::MAX, 0);
        while writer < all.len() {
            let other = all[writer].nanos();
            (first, at) = (if other < at { writer } else { first }, at.min(other));
            writer += 1;
        }
        (first, Instant::from_nanos(at))
    }

    /// Says until when a writer is busy.
    #[inline]
    pub fn occupy(&mut self, writer: usize, until: Instant) {
        self.free_at[writer] = until;
    }

    /// Reads what it needs for an event, see [`crate::sim::events::prefetch`].
    #[inline(always)]
    pub(crate) fn fetch(&self, depth: u8, sends: bool) -> usize {
        match (depth, self.free_at.as_slice()) {
            (0, all) => {
                all.len() ^ (self.counters.packets_sent ^ self.counters.packets_received_bytes) as usize
            }
            (1, [first, .., last]) if sends => (first.nanos() ^ last.nanos()) as usize,
            _ => 0,
        }
    }

    /// Until when a sender has to wait for a writer: until one is free, or until it gives up.
    pub fn blocked_until(&self, now: Instant) -> Instant {
        self.first_free().1.min(now.after(self.patience)).max(now)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_packet_waits_a_little_for_a_writer_and_is_dropped_after_that() {
        let at = |millis: u64| Instant::START + Duration::from_millis(millis);
        let mut writers = Writers::new(2, Duration::from_millis(250));
        for _ in 0..2 {
            let (writer, start) = writers.acquire(at(0)).unwrap();
            assert_eq!(start, at(0));
            writers.occupy(writer, at(2000));
        }
        assert_eq!(writers.acquire(at(0)), None);
        assert_eq!(writers.counters.packets_dropped, 1);
        assert_eq!(writers.acquire(at(1800)).unwrap().1, at(2000));
        assert_eq!(writers.blocked_until(at(0)), at(250));
        assert_eq!(writers.blocked_until(at(1900)), at(2000));
    }
}
