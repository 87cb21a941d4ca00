//! The journal: a bounded log of what happened in a simulation, such as log lines, state changes and
//! messages.

use std::collections::VecDeque;
use std::sync::Arc;

use crate::base::logfmt::LogLine;
use crate::base::time::{Instant, WallTime};
use crate::dskit::kv::{Key, KvMessage};
use crate::dskit::memberlist;
use crate::dskit::ring::InstanceState;
use crate::sim::MessageKind;

/// A bounded log of simulation events, oldest first.
///
/// Entries are stored in fixed-size pages. Clones share the full pages, so a checkpoint copies at most one
/// page.
#[derive(Debug, Clone)]
pub struct Journal {
    full_pages: VecDeque<Arc<[JournalEntry]>>,
    current_page: Vec<JournalEntry>,
    max_entries: usize,
    dropped_count: u64,
    /// How many entries other than network messages have been written.
    non_message_count: u64,
}

const ENTRIES_PER_PAGE: usize = 256;

/// An event with its time and pod.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct JournalEntry {
    pub at: Instant,
    /// The pod's index, or `None` for events that concern no single pod.
    pub pod: Option<u32>,
    /// The event that was recorded.
    pub what: JournalEvent,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum JournalEvent {
    /// A process logged a line.
    Log {
        line: Arc<LogLine>,
        /// The time on the process's own clock.
        clock: WallTime,
    },
    /// A command was executed. Despite the name, this includes commands that aren't faults.
    Fault {
        /// The command's description.
        text: String,
        /// Whether the command can harm the cluster; see [`crate::sim::Command::is_harmful`].
        hurts: bool,
    },
    /// A pod's process started.
    Started {
        /// How many times this pod has started.
        run: u32,
    },
    Exited {
        reason: ExitReason,
    },
    /// The state of a member changed in a process's memberlist.
    Member {
        name: Arc<str>,
        state: memberlist::MemberState,
    },
    /// The state of an instance changed in a process's copy of a ring.
    Instance {
        ring: &'static str,
        id: Arc<str>,
        /// The new state. LEFT is a tombstone, which readers do not see.
        state: InstanceState,
    },
    /// A pod's readiness, as its orchestrator sees it.
    Readiness {
        ready: bool,
        /// The response body of `/ready`.
        body: String,
    },
    /// A push succeeded or failed.
    Push {
        /// Loki's error, if it failed.
        error: Option<String>,
        /// The instances that the push was written to.
        written: Vec<Arc<str>>,
    },
    /// A query succeeded or failed.
    Query {
        /// Loki's error, if it failed.
        error: Option<String>,
        /// How many ingesters were queried.
        asked: usize,
    },
    /// A packet was sent.
    Packet {
        id: u64,
        to: u32,
        /// The arrival time, or `None` if the destination doesn't respond or isn't listening.
        arrives: Option<Instant>,
        kind: MessageKind,
        /// How many piggybacked messages the packet carries.
        messages: u32,
        /// The approximate size of the packet.
        bytes: u32,
        /// Whether the packet carries the traced heartbeat.
        followed: bool,
    },
    /// The request or the reply of a full state exchange was sent.
    PushPull {
        id: u64,
        to: u32,
        /// The arrival time, or `None` if the stream could not be opened.
        arrives: Option<Instant>,
        /// Whether this is the reply.
        answer: bool,
        /// Whether the exchange is part of a join.
        join: bool,
        /// The approximate size, or 0 if nothing was sent.
        bytes: u32,
        /// Whether the state includes the traced heartbeat.
        followed: bool,
    },
}

/// A heartbeat whose spread through the cluster is traced. It is the instance's first heartbeat after the
/// time `after`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TracedHeartbeat {
    /// The key of the ring.
    pub key: Key,
    /// The instance's ID.
    pub id: Arc<str>,
    /// In Unix seconds. The heartbeat's timestamp is greater than this.
    pub after: i64,
    /// When the first message carrying the heartbeat was sent, if one has been.
    pub sent: Option<Instant>,
}

impl TracedHeartbeat {
    /// Whether a ring update contains this heartbeat or a later one.
    pub(crate) fn is_contained_in(&self, message: &KvMessage) -> bool {
        let entry = (message.key == self.key).then(|| message.change.ingesters.get(&self.id));
        entry.flatten().is_some_and(|entry| entry.timestamp > self.after)
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ExitReason {
    /// The process shut down gracefully.
    Stopped,
    Killed,
    Failed,
}

impl Journal {
    /// An empty journal that keeps the newest `max_entries` entries, and up to a page more.
    pub fn new(max_entries: usize) -> Self {
        Self {
            full_pages: VecDeque::new(),
            current_page: Vec::new(),
            max_entries,
            dropped_count: 0,
            non_message_count: 0,
        }
    }

    pub fn write(&mut self, at: Instant, pod: Option<u32>, event: JournalEvent) {
        self.non_message_count += u64::from(!event.is_message());
        if self.max_entries == 0 {
            self.dropped_count += 1;
            return;
        }
        self.current_page.push(JournalEntry { at, pod, what: event });
        if self.current_page.len() == ENTRIES_PER_PAGE {
            self.full_pages.push_back(std::mem::take(&mut self.current_page).into());
            while (self.full_pages.len() - 1) * ENTRIES_PER_PAGE >= self.max_entries {
                self.drop_oldest_page();
            }
        }
    }

    /// Drops the full pages whose entries are all older than `cutoff`.
    pub(crate) fn drop_before(&mut self, cutoff: Instant) {
        let is_old = |page: &Arc<[JournalEntry]>| page.last().is_some_and(|last| last.at < cutoff);
        while self.full_pages.front().is_some_and(is_old) {
            self.drop_oldest_page();
        }
    }

    fn drop_oldest_page(&mut self) {
        self.full_pages.pop_front();
        self.dropped_count += ENTRIES_PER_PAGE as u64;
    }

    /// All entries that have not been dropped.
    pub fn entries(&self) -> impl DoubleEndedIterator<Item = &JournalEntry> {
        self.full_pages.iter().flat_map(|page| page.iter()).chain(&self.current_page)
    }

    /// How many entries have been written, including dropped ones.
    pub fn total_written(&self) -> u64 {
        self.dropped_count + (self.full_pages.len() * ENTRIES_PER_PAGE + self.current_page.len()) as u64
    }

    /// How many entries other than network messages have been written. This number does not depend on whether
    /// messages are recorded.
    pub fn non_message_count(&self) -> u64 {
        self.non_message_count
    }

    /// The entries from position `offset` on, where positions count every entry ever written. Dropped entries
    /// are left out.
    pub fn since(&self, offset: u64) -> impl Iterator<Item = &JournalEntry> {
        let skip_count = usize::try_from(offset.saturating_sub(self.dropped_count)).unwrap_or(usize::MAX);
        let skipped_pages = (skip_count / ENTRIES_PER_PAGE).min(self.full_pages.len());
        let rest =
            self.full_pages.iter().skip(skipped_pages).flat_map(|page| page.iter()).chain(&self.current_page);
        rest.skip(skip_count - skipped_pages * ENTRIES_PER_PAGE)
    }
}

impl JournalEvent {
    /// Whether the event is a network message. Recording these is optional.
    pub const fn is_message(&self) -> bool {
        matches!(self, Self::Packet { .. } | Self::PushPull { .. })
    }

    /// The name of the event's kind, as the CLI prints it.
    pub fn kind(&self) -> &'static str {
        match self {
            Self::Log { .. } => "log",
            Self::Fault { .. } => "fault",
            Self::Started { .. } => "started",
            Self::Exited { .. } => "exited",
            Self::Member { .. } => "member",
            Self::Instance { .. } => "instance",
            Self::Readiness { .. } => "readiness",
            Self::Push { .. } => "push",
            Self::Query { .. } => "query",
            Self::Packet { .. } => "packet",
            Self::PushPull { .. } => "push_pull",
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[test]
    fn keeps_the_newest_entries_and_counts_all() {
        let mut journal = Journal::new(300);
        let write = |journal: &mut Journal, pod| {
            journal.write(Instant::START, Some(pod), JournalEvent::Started { run: 1 })
        };
        (0..2000).for_each(|pod| write(&mut journal, pod));
        let retained: Vec<_> = journal.entries().filter_map(|entry| entry.pod).collect();
        assert!((300..300 + 2 * ENTRIES_PER_PAGE).contains(&retained.len()), "{}", retained.len());
        assert_eq!(retained.last(), Some(&1999));
        assert!(retained.windows(2).all(|pair| pair[0] + 1 == pair[1]));
        assert_eq!(journal.total_written(), 2000);
        assert_eq!(journal.since(1997).filter_map(|entry| entry.pod).collect::<Vec<_>>(), [1997, 1998, 1999]);
        assert_eq!(journal.since(0).count(), retained.len());
        let later = Instant::START + Duration::from_secs(1);
        journal.write(later, None, JournalEvent::Started { run: 1 });
        journal.drop_before(later);
        assert_eq!(journal.total_written(), 2001);
        assert!((1..=ENTRIES_PER_PAGE).contains(&journal.entries().count()));
        assert_eq!(journal.since(2000).count(), 1);
    }
}
