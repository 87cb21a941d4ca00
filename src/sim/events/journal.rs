use std::collections::VecDeque;
use std::sync::Arc;

use crate::base::logfmt::LogLine;
use crate::base::time::{Instant, WallTime};
use crate::dskit::kv::{Key, KvMessage};
use crate::dskit::memberlist;
use crate::dskit::ring::InstanceState;
use crate::sim::MessageKind;

/// A record of what happened, with a limited size, oldest first.
///
/// Full pages are shared between copies, so a checkpoint costs one page at most.
#[derive(Debug, Clone)]
pub struct Journal {
    full: VecDeque<Arc<[JournalEntry]>>,
    last: Vec<JournalEntry>,
    limit: usize,
    dropped: u64,
    /// Entries that are no messages, since the beginning.
    told: u64,
}

/// Entries of a page.
const PAGE: usize = 256;

/// One thing that happened.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct JournalEntry {
    pub at: Instant,
    /// The pod; `None` for events that concern no single pod.
    pub pod: Option<u32>,
    pub what: JournalEvent,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum JournalEvent {
    /// A process wrote a line.
    Log {
        line: Arc<LogLine>,
        /// The process's own clock.
        clock: WallTime,
    },
    /// A command was carried out.
    Fault {
        text: String,
        /// Whether it takes something from the cluster, see [`Command::hurts`](crate::sim::Command::hurts).
        hurts: bool,
    },
    Started {
        /// How often this pod has started.
        run: u32,
    },
    /// A process is gone.
    Exited { reason: Exit },
    /// The state of a member changed for a process's memberlist.
    Member { name: Arc<str>, state: memberlist::State },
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
        /// What `/ready` said.
        body: String,
    },
    /// A push succeeded or failed.
    Push {
        /// Loki's error, if it failed.
        error: Option<String>,
        /// The instances it was written to.
        written: Vec<Arc<str>>,
    },
    /// A query succeeded or failed.
    Query {
        /// Loki's error, if it failed.
        error: Option<String>,
        /// How many ingesters were asked.
        asked: usize,
    },
    /// A packet was sent.
    Packet {
        id: u64,
        to: u32,
        /// When it arrives; `None` if never, because nothing answers or listens there.
        arrives: Option<Instant>,
        kind: MessageKind,
        /// How many messages it carries besides.
        messages: u32,
        /// Approximate.
        bytes: u32,
        /// Whether it carries the heartbeat that is followed.
        followed: bool,
    },
    /// One half of a full exchange was sent.
    PushPull {
        id: u64,
        to: u32,
        /// When it arrives; `None` if never: the stream could not be opened.
        arrives: Option<Instant>,
        /// Whether it is the answer to the other half.
        answer: bool,
        /// Whether the exchange is part of a join.
        join: bool,
        /// Its size, about; 0 if nothing was sent.
        bytes: u32,
        /// Whether it carries the heartbeat that is followed.
        followed: bool,
    },
}

/// A heartbeat that is followed through the cluster: the first one of an instance after `after`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Heartbeat {
    /// Of which ring.
    pub key: Key,
    /// Whose.
    pub id: Arc<str>,
    /// Unix seconds; the heartbeat is later.
    pub after: i64,
    /// When the first message with it left; `None` before that.
    pub sent: Option<Instant>,
}

impl Heartbeat {
    /// Whether a change of a ring contains this heartbeat or a later one.
    pub(crate) fn is_in(&self, message: &KvMessage) -> bool {
        let entry = (message.key == self.key).then(|| message.change.ingesters.get(&self.id));
        entry.flatten().is_some_and(|entry| entry.timestamp > self.after)
    }
}

/// Why a process is gone.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Exit {
    /// It was asked to stop, and did.
    Stopped,
    Killed,
    Failed,
}

impl Journal {
    /// An empty journal that keeps the newest `limit` entries, and up to a page more.
    pub fn new(limit: usize) -> Self {
        Self { full: VecDeque::new(), last: Vec::new(), limit, dropped: 0, told: 0 }
    }

    /// Adds an entry.
    pub fn write(&mut self, at: Instant, pod: Option<u32>, what: JournalEvent) {
        self.told += u64::from(!what.is_message());
        if self.limit == 0 {
            self.dropped += 1;
            return;
        }
        self.last.push(JournalEntry { at, pod, what });
        if self.last.len() == PAGE {
            self.full.push_back(std::mem::take(&mut self.last).into());
            while (self.full.len() - 1) * PAGE >= self.limit {
                self.drop_page();
            }
        }
    }

    /// Forgets what is older than this, by whole pages.
    pub(crate) fn forget_before(&mut self, at: Instant) {
        let is_old = |page: &Arc<[JournalEntry]>| page.last().is_some_and(|last| last.at < at);
        while self.full.front().is_some_and(is_old) {
            self.drop_page();
        }
    }

    /// Drops the oldest page.
    fn drop_page(&mut self) {
        self.full.pop_front();
        self.dropped += PAGE as u64;
    }

    /// All entries that are kept.
    pub fn entries(&self) -> impl DoubleEndedIterator<Item = &JournalEntry> {
        self.full.iter().flat_map(|page| page.iter()).chain(&self.last)
    }

    /// How many entries were written since the beginning.
    pub fn written(&self) -> u64 {
        self.dropped + (self.full.len() * PAGE + self.last.len()) as u64
    }

    /// How many of them are not messages. This number does not depend on whether messages are recorded.
    pub fn told(&self) -> u64 {
        self.told
    }

    /// The entries after the first `seen` ones, as far as they are kept.
    pub fn since(&self, seen: u64) -> impl Iterator<Item = &JournalEntry> {
        let skip = usize::try_from(seen.saturating_sub(self.dropped)).unwrap_or(usize::MAX);
        let pages = (skip / PAGE).min(self.full.len());
        let rest = self.full.iter().skip(pages).flat_map(|page| page.iter()).chain(&self.last);
        rest.skip(skip - pages * PAGE)
    }
}

impl JournalEvent {
    /// Whether it tells of a message on the wire, which only some journals do.
    pub const fn is_message(&self) -> bool {
        matches!(self, Self::Packet { .. } | Self::PushPull { .. })
    }

    /// Its kind, in a word; what the command line prints.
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
    fn the_newest_entries_are_kept_and_the_count_goes_on() {
        let mut journal = Journal::new(300);
        let write = |journal: &mut Journal, pod| {
            journal.write(Instant::START, Some(pod), JournalEvent::Started { run: 1 })
        };
        (0..2000).for_each(|pod| write(&mut journal, pod));
        let kept = Vec::from_iter(journal.entries().filter_map(|entry| entry.pod));
        assert!((300..300 + 2 * PAGE).contains(&kept.len()), "{}", kept.len());
        assert_eq!(kept.last(), Some(&1999));
        assert!(kept.windows(2).all(|pair| pair[0] + 1 == pair[1]));
        assert_eq!(journal.written(), 2000);
        assert_eq!(Vec::from_iter(journal.since(1997).filter_map(|entry| entry.pod)), [1997, 1998, 1999]);
        assert_eq!(journal.since(0).count(), kept.len());
        let later = Instant::START + Duration::from_secs(1);
        journal.write(later, None, JournalEvent::Started { run: 1 });
        journal.forget_before(later);
        assert_eq!(journal.written(), 2001);
        assert!((1..=PAGE).contains(&journal.entries().count()));
        assert_eq!(journal.since(2000).count(), 1);
    }
}
