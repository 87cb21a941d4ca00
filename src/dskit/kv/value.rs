use std::cmp::Ordering;
use std::sync::{Arc, OnceLock};

use super::instance_counter::Census;
use super::message::Digest;
use super::registry::Brief;
use super::shared_entry::{Head, Part};
use crate::base::prefetch::each_line;
use crate::base::time::{Instant, WallTime};
use crate::dskit::ring::{Desc, InstanceDesc, InstanceState};

/// One node's copy of one key.
///
/// Nearly all changes to a ring are heartbeats, and nodes agree on the rest. So a node has 2 bytes for each entry, and shares
/// everything else. The ring as a whole is only put together when it is read.
#[derive(Debug, Clone)]
pub struct Value {
    /// Number of changes accepted here. Only meaningful on this node.
    pub version: u64,
    /// Tombstones dropped so far.
    pub tombstones_removed: u64,
    /// When it changed last.
    pub(super) changed_at: Instant,
    /// The entries, in the order of their IDs. Nodes that agree on all of them may share the list.
    heads: Arc<Vec<Arc<Head>>>,
    /// The latest heartbeat of each entry, in seconds after that of its head.
    seconds: Vec<i16>,
    /// The ring, if it was read since the last change.
    seen: OnceLock<Desc>,
    /// The ring with older heartbeats, kept for a reader that comes again and again.
    kept: Option<Desc>,
    /// Heartbeat of the oldest tombstone, or the end of time. Until it expires there is nothing to clean up.
    oldest_left: i64,
}

/// An entry of a message that a merge accepts, and where it belongs: the place of the one that it replaces, or the gap for it.
pub(super) type News<'a> = (&'a Part, Result<usize, usize>);

impl Value {
    /// A new value with these entries.
    pub(super) fn new(parts: &[Part]) -> Self {
        let mut value = Self {
            version: 0,
            tombstones_removed: 0,
            changed_at: Instant::START,
            heads: Arc::new(parts.iter().map(|part| Arc::clone(&part.head)).collect()),
            seconds: vec![0; parts.len()],
            seen: OnceLock::new(),
            kept: None,
            oldest_left: i64::MAX,
        };
        for (place, part) in parts.iter().enumerate() {
            value.set_heartbeat(place, part.heartbeat);
            value.note_tombstone(part);
        }
        value
    }

    /// A ring that came about by so many changes.
    pub fn settled(desc: Desc, version: u64) -> Self {
        let entries = desc.ingesters.iter().enumerate();
        let parts = entries.map(|(place, (id, it))| Part::new(id, it, place));
        Self { version, ..Self::new(&Vec::from_iter(parts)) }
    }

    /// The same ring on a node that some heartbeats have not reached yet. For each of these: the place of its instance,
    /// which has not left, and the one before.
    #[must_use]
    pub fn behind(&self, heartbeats: impl Iterator<Item = (usize, i64)>) -> Self {
        let mut value = Self { seen: OnceLock::new(), ..self.clone() };
        for (place, timestamp) in heartbeats {
            value.set_heartbeat(place, timestamp.min(value.heartbeat_at(place)));
        }
        value
    }

    /// The ring, including tombstones.
    pub fn desc(&self) -> &Desc {
        self.seen.get_or_init(|| {
            (0..self.len()).map(|place| self.heads[place].at(self.heartbeat_at(place))).collect()
        })
    }

    /// The ring with its tombstones; heartbeats may be older than those of [`Self::desc`].
    pub fn desc_but_heartbeats(&self) -> &Desc {
        self.kept.as_ref().unwrap_or_else(|| self.desc())
    }

    /// All entries with state and heartbeat (Unix seconds), by ID. Free to call.
    pub fn heartbeats(&self) -> impl Iterator<Item = (&Arc<str>, InstanceState, i64)> {
        self.entries().map(|(id, entry, heartbeat)| (id, entry.state, heartbeat))
    }

    /// All entries by ID, each with its latest heartbeat, which the entry itself may not have.
    pub(super) fn entries(&self) -> impl Iterator<Item = (&Arc<str>, &InstanceDesc, i64)> + Clone {
        let all = self.heads.iter().zip(&self.seconds);
        all.map(|(head, seconds)| (&head.id, &head.entry, head.after(*seconds)))
    }

    /// Counts all entries.
    pub(super) fn count(&self, census: &mut Census) {
        let (heads, seconds) = (self.heads.as_slice(), self.seconds.as_slice());
        let mut place = 0;
        while place < heads.len() && place < seconds.len() {
            let head = &*heads[place];
            census.count_other(head.tag, head.zone, head.state, head.after(seconds[place]));
            place += 1;
        }
    }

    /// How many entries there are, with tombstones.
    pub(super) fn len(&self) -> usize {
        self.seconds.len()
    }

    /// Whether there is an entry.
    pub fn has(&self, id: &str) -> bool {
        self.place(id).is_ok()
    }

    /// The latest heartbeat of an entry, in Unix seconds.
    pub fn heartbeat(&self, id: &str) -> Option<i64> {
        self.place(id).ok().map(|place| self.heartbeat_at(place))
    }

    /// One entry with its latest heartbeat.
    pub fn entry(&self, id: &str) -> Option<InstanceDesc> {
        self.place(id).ok().map(|place| self.heads[place].at(self.heartbeat_at(place)).1)
    }

    /// One entry with any of its heartbeats.
    pub(crate) fn entry_but_heartbeat(&self, id: &str) -> Option<&InstanceDesc> {
        self.place(id).ok().map(|place| &self.heads[place].entry)
    }

    /// The place of an instance, or the gap for it.
    fn place(&self, id: &str) -> Result<usize, usize> {
        self.heads.binary_search_by(|head| (*head.id).cmp(id))
    }

    /// The same for an entry that is likely to be `near` a place.
    fn find(&self, head: &Head, near: usize) -> Result<usize, usize> {
        let heads = self.heads.as_slice();
        let near = near.min(heads.len().saturating_sub(1));
        let order = |place: usize| heads[place].order(head);
        let mut step = 1;
        let (from, to) = match heads.get(near).map(|known| known.order(head)) {
            None => return Err(0),
            Some(Ordering::Equal) => return Ok(near),
            Some(Ordering::Less) => {
                while near + step < heads.len() && order(near + step).is_lt() {
                    step *= 2;
                }
                (near + step / 2 + 1, heads.len().min(near + step + 1))
            }
            Some(Ordering::Greater) => {
                while step <= near && order(near - step).is_gt() {
                    step *= 2;
                }
                (near.saturating_sub(step), near - step / 2)
            }
        };
        heads[from..to]
            .binary_search_by(|known| known.order(head))
            .map(|at| from + at)
            .map_err(|at| from + at)
    }

    /// The entry at a place, for a message.
    pub(super) fn part(&self, place: usize) -> Part {
        Part { head: Arc::clone(&self.heads[place]), heartbeat: self.heartbeat_at(place), place }
    }

    /// An entry that this node writes, for a message.
    pub(super) fn written(&self, id: &Arc<str>, entry: &InstanceDesc) -> Part {
        match self.place(id) {
            Ok(place) => Part { head: self.heads[place].with(entry), heartbeat: entry.timestamp, place },
            Err(gap) => Part::new(id, entry, gap),
        }
    }

    /// The entry at a place, with any of its heartbeats.
    pub(super) fn entry_at(&self, place: usize) -> &InstanceDesc {
        &self.heads[place].entry
    }

    /// The entries of a message that a merge would accept.
    #[inline]
    pub(super) fn news_in<'a>(&self, parts: &'a [Part]) -> impl Iterator<Item = News<'a>> {
        // What this ring has more than the sender's, so far.
        let mut shift = 0;
        parts.iter().filter_map(move |part| {
            let near = part.place.saturating_add_signed(shift);
            let is_there = self.heads.get(near).is_some_and(|head| Arc::ptr_eq(head, &part.head));
            let found = if is_there { Ok(near) } else { self.find(&part.head, near) };
            let (Ok(place) | Err(place)) = found;
            shift = place as isize - part.place as isize;
            let is_new = match found {
                Ok(place) => part.supersedes(self.heartbeat_at(place), || self.heads[place].has_left()),
                // An entry that is missing counts as one with heartbeat 0.
                Err(_) => part.supersedes(0, || false),
            };
            is_new.then_some((part, found))
        })
    }

    /// Takes entries as they are, in the order of their IDs. Returns them with their places here.
    pub(super) fn take(&mut self, news: &[News<'_>]) -> Vec<Part> {
        let new = news.iter().filter(|(_, found)| found.is_err()).count();
        if new > 0 {
            // Each node has a list of its own while a cluster joins, so it grows by no more than it needs.
            Arc::make_mut(&mut self.heads).reserve_exact(new);
            self.seconds.reserve_exact(new);
        }
        let mut added = 0;
        let take = |&(part, found): &News<'_>| {
            let (Ok(place) | Err(place)) = found;
            let place = place + added;
            if found.is_err() {
                Arc::make_mut(&mut self.heads).insert(place, Arc::clone(&part.head));
                self.seconds.insert(place, 0);
                self.kept = None;
                added += 1;
            } else if self.heads[place].content_hash != part.head.content_hash {
                Arc::make_mut(&mut self.heads)[place] = Arc::clone(&part.head);
                self.kept = None;
            }
            self.set_heartbeat(place, part.heartbeat);
            self.note_tombstone(part);
            Part { place, ..part.clone() }
        };
        let taken = news.iter().map(take).collect();
        self.seen = OnceLock::new();
        taken
    }

    /// Becomes a ring that a merge has made of [`Self::desc`]. Returns the entries of the `change`.
    pub(super) fn take_ring(&mut self, desc: &Desc, change: &Desc) -> Vec<Part> {
        let parts = Vec::from_iter(desc.ingesters.iter().map(|(id, entry)| self.written(id, entry)));
        let oldest_left = self.oldest_left;
        self.replace(&parts);
        self.oldest_left = self.oldest_left.min(oldest_left);
        change.ingesters.keys().filter_map(|id| self.place(id).ok()).map(|place| self.part(place)).collect()
    }

    fn replace(&mut self, parts: &[Part]) {
        let Self { version, tombstones_removed, changed_at, .. } = *self;
        *self = Self { version, tombstones_removed, changed_at, ..Self::new(parts) };
    }

    /// Ends a merge that took these entries: drops expired tombstones, also from the change, and counts it. Returns the rest
    /// of it, if anything is left.
    pub(super) fn accepted(&mut self, mut change: Vec<Part>, limit: WallTime) -> Option<Vec<Part>> {
        if self.has_expired(limit) {
            let stays =
                |part: &Part| !part.head.has_left() || WallTime::from_unix_secs(part.heartbeat) >= limit;
            let parts = Vec::from_iter((0..self.len()).map(|place| self.part(place)).filter(stays));
            self.tombstones_removed += (self.len() - parts.len()) as u64;
            self.replace(&parts);
            change.retain(stays);
            for part in &mut change {
                part.place = self.find(&part.head, part.place).unwrap_or_default();
            }
        }
        self.version += u64::from(!change.is_empty());
        (!change.is_empty()).then_some(change)
    }

    /// Whether a tombstone is older than `limit`, so that the next change drops it.
    fn has_expired(&self, limit: WallTime) -> bool {
        WallTime::from_unix_secs(self.oldest_left) < limit
    }

    fn note_tombstone(&mut self, part: &Part) {
        if part.head.has_left() {
            self.oldest_left = self.oldest_left.min(part.heartbeat);
        }
    }

    #[inline]
    fn heartbeat_at(&self, place: usize) -> i64 {
        self.heads[place].after(self.seconds[place])
    }

    #[inline]
    fn set_heartbeat(&mut self, place: usize, heartbeat: i64) {
        self.seconds[place] = self.heads[place].seconds_until(heartbeat).unwrap_or_else(|| {
            self.renew_head(place, heartbeat);
            0
        });
    }

    #[cold]
    fn renew_head(&mut self, place: usize, heartbeat: i64) {
        let (id, entry) = self.heads[place].at(heartbeat);
        Arc::make_mut(&mut self.heads)[place] = Head::new(&id, &entry);
    }

    /// Makes reading the ring free until the next heartbeat, and cheap after it.
    pub(super) fn catch_up(&mut self) {
        if self.seen.get().is_none()
            && let Some(mut desc) = self.kept.take()
        {
            let entries = desc.ingesters.values_mut().zip(self.entries());
            entries.for_each(|(entry, (.., heartbeat))| entry.timestamp = heartbeat);
            self.seen = desc.into();
        }
        self.kept = Some(self.desc().clone());
    }

    /// Whether a message is only a heartbeat here, and if so whether it is later than the known one.
    #[inline]
    pub(super) fn compare_heartbeat(&self, digest: &Digest) -> Option<bool> {
        let place = digest.place as usize;
        let head = self.heads.get(place).filter(|head| head.content_hash == digest.content_hash)?;
        Some(digest.precedence >> 1 > head.after(*self.seconds.get(place)?))
    }

    /// Takes a heartbeat that [`Self::compare_heartbeat`] has found to be later.
    #[inline]
    pub(super) fn take_heartbeat(&mut self, digest: &Digest) {
        self.set_heartbeat(digest.place as usize, digest.precedence >> 1);
        self.count_heartbeat();
    }

    /// The same as [`Self::compare_heartbeat`] for an entry whose head this ring shares, which it need not fetch then.
    #[inline(always)]
    pub(super) fn compare_brief(&self, brief: &Brief) -> Option<bool> {
        let (heads, seconds, place) = (self.heads.as_slice(), self.seconds.as_slice(), brief.place as usize);
        if place < heads.len() && Arc::as_ptr(&heads[place]).addr() == brief.head {
            Some(brief.seconds > seconds[place])
        } else {
            None
        }
    }

    /// Takes a heartbeat that [`Self::compare_brief`] has found to be later.
    #[inline(always)]
    pub(super) fn take_brief(&mut self, brief: &Brief) {
        self.seconds.as_mut_slice()[brief.place as usize] = brief.seconds;
        self.count_heartbeat();
    }

    #[inline(always)]
    fn count_heartbeat(&mut self) {
        if self.seen.get().is_some() {
            self.seen = OnceLock::new();
        }
        self.version += 1;
    }

    /// See [`super::MemberlistKv::fetch`].
    #[inline(always)]
    pub(super) fn fetch(&self, depth: u8) -> usize {
        match depth {
            1 => {
                self.len()
                    ^ self.version as usize
                    ^ usize::from(self.seen.get().is_some())
                    ^ Arc::as_ptr(&self.heads).addr()
            }
            _ => each_line(&self.seconds, |seconds| seconds as usize),
        }
    }

    /// Shares the memory of another copy's entries if both say the same but for heartbeats, which stay as they are. Returns
    /// whether they do.
    pub(super) fn share(&mut self, other: &Self) -> bool {
        if self.shares_entries(other) {
            return true;
        }
        let rebased = |(place, theirs): (usize, &Arc<Head>)| match self.heads.get(place)? {
            ours if Arc::ptr_eq(ours, theirs) => Some(self.seconds[place]),
            ours if ours.content_hash == theirs.content_hash => {
                theirs.seconds_until(self.heartbeat_at(place))
            }
            _ => None,
        };
        let seconds = || other.heads.iter().enumerate().map(rebased);
        let is_same = self.len() == other.len() && seconds().all(|seconds| seconds.is_some());
        if is_same {
            self.seconds = seconds().map(Option::unwrap_or_default).collect();
            self.heads.clone_from(&other.heads);
        }
        is_same
    }

    /// Whether both have the same list of entries. If so, only heartbeats differ; if not, that may still be so.
    pub(crate) fn shares_entries(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.heads, &other.heads)
    }

    /// Drops what it has only put together for readers.
    pub(super) fn shrink(&mut self) {
        (self.seen, self.kept) = (OnceLock::new(), None);
    }
}
