//! The state of a process's memberlist TCP transport: its pool of packet writers, its open streams and its
//! counters.

use std::time::Duration;

use crate::base::time::{Instant, saturating_nanos};
use crate::dskit::memberlist::{Address, NodeName};

/// The pool of writers that all of a process's packets go through.
///
/// Models dskit kv/memberlist/tcp_transport.go:469-511: each packet opens its own connection, using one of a
/// few writers. If none is free in time, the packet is dropped without memberlist being told.
#[derive(Debug, Clone)]
pub struct WriterPool {
    /// For each writer, the time at which it becomes free.
    free_at: Vec<Instant>,
    /// How long a packet waits for a free writer.
    acquire_timeout_nanos: u64,
    /// Counters for the process's metrics.
    pub counters: TransportCounters,
}

/// The values of `loki_memberlist_tcp_transport_*`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct TransportCounters {
    /// Packets given to the writers.
    pub packets_sent: u64,
    pub packets_sent_bytes: u64,
    /// Packets whose connection was refused or timed out.
    pub packets_sent_errors: u64,
    /// Packets that found no free writer.
    pub packets_dropped: u64,
    pub packets_received: u64,
    pub packets_received_bytes: u64,
    pub outgoing_streams: u64,
    /// Streams whose connection was refused or timed out.
    pub outgoing_stream_errors: u64,
    pub incoming_streams: u64,
}

/// The push/pull exchanges that a process has started and that are still pending. Each has its own TCP
/// stream.
#[derive(Debug, Clone, Default)]
pub(crate) struct OpenExchanges {
    pub(crate) open: Vec<PendingExchange>,
    pub(crate) next_id: u32,
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct PendingExchange {
    pub(crate) id: u32,
    pub(crate) to: Address,
    /// The peer's name, which is unknown during a join.
    pub(crate) peer_name: Option<NodeName>,
}

impl WriterPool {
    /// Creates `writer_count` idle writers. A packet waits at most `acquire_timeout` for one.
    pub fn new(writer_count: usize, acquire_timeout: Duration) -> Self {
        let acquire_timeout_nanos = saturating_nanos(acquire_timeout);
        Self {
            free_at: vec![Instant::START; writer_count.max(1)],
            acquire_timeout_nanos,
            counters: TransportCounters::default(),
        }
    }

    /// The writer for a packet that is ready at `now`, and the time at which that writer starts sending it.
    /// `None` means that the packet is dropped.
    #[inline]
    pub fn acquire(&mut self, now: Instant) -> Option<(usize, Instant)> {
        let (writer, free_at) = self.earliest_free_writer();
        if free_at > now.add_nanos(self.acquire_timeout_nanos) {
            self.counters.packets_dropped += 1;
            return None;
        }
        Some((writer, free_at.max(now)))
    }

    /// The writer that becomes free first, and the time at which it does.
    #[inline]
    fn earliest_free_writer(&self) -> (usize, Instant) {
        let free_times = self.free_at.as_slice();
        let (mut earliest_writer, mut earliest_at, mut writer) = (0, u64::MAX, 0);
        while writer < free_times.len() {
            let free_at = free_times[writer].nanos();
            (earliest_writer, earliest_at) =
                (if free_at < earliest_at { writer } else { earliest_writer }, earliest_at.min(free_at));
            writer += 1;
        }
        (earliest_writer, Instant::from_nanos(earliest_at))
    }

    /// Marks a writer as busy until `until`.
    #[inline]
    pub(crate) fn occupy(&mut self, writer: usize, until: Instant) {
        self.free_at[writer] = until;
    }

    /// Reads the pool's memory so that it is in the CPU cache for an upcoming event; see
    /// [`crate::sim::events::prefetch`].
    #[inline]
    pub(crate) fn prefetch(&self, pointer_depth: u8, is_sender: bool) -> usize {
        match (pointer_depth, self.free_at.as_slice()) {
            (0, free_times) => {
                free_times.len()
                    ^ (self.counters.packets_sent ^ self.counters.packets_received_bytes) as usize
            }
            (1, [first, .., last]) if is_sender => (first.nanos() ^ last.nanos()) as usize,
            _ => 0,
        }
    }

    /// The time at which a sender stops waiting for a writer, either because one becomes free or because the
    /// wait times out.
    pub(crate) fn blocked_until(&self, now: Instant) -> Instant {
        self.earliest_free_writer().1.min(now.add_nanos(self.acquire_timeout_nanos)).max(now)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn packet_is_dropped_after_the_acquire_timeout() {
        let at = |millis: u64| Instant::START + Duration::from_millis(millis);
        let mut writers = WriterPool::new(2, Duration::from_millis(250));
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
