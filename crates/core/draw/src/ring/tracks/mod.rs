//! The band of a ring with too many tokens to tell apart: concentric tracks that show who keeps a copy. A line
//! across the band at any key crosses exactly the replicas of that key.

mod caption;
mod coverage;
mod paint;
#[cfg(test)]
mod tests;

use std::sync::{Arc, Mutex, OnceLock};

use coverage::Coverage;
pub(super) use coverage::Part;
pub(super) use paint::{PALE, TrackPainter};
use ringside_engine::dskit::ring::{LookupBuffer, Ring};

use super::view::RingView;

const MAX_COLOURED_TOKENS_EACH: usize = 16;
/// More zones or ingesters than this don't get a track each.
const MAX_OWN_TRACKS: usize = 6;

pub(super) fn has_many_tokens(view: &RingView) -> bool {
    let owner_count = view.ingesters.iter().filter(|ingester| ingester.entry.is_some()).count();
    view.tokens.len() > MAX_COLOURED_TOKENS_EACH * owner_count
}

/// What a track stands for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum TrackKind {
    Zone,
    Ingester,
    /// An ingester stays on such a track until it leaves the replica set.
    Copy,
}

/// Keys of which an ingester keeps a copy. They end at one of its tokens, or at the end of the hash space.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct KeyRange {
    pub first: u32,
    pub last: u32,
    /// The index in the view.
    pub ingester: u32,
}

impl KeyRange {
    pub(super) fn key_count(self) -> f64 {
        f64::from(self.last - self.first) + 1.0
    }
}

/// The index of the range that contains `key`, or else of the next one.
pub(super) fn search(ranges: &[KeyRange], key: u32) -> usize {
    ranges.partition_point(|range| range.last < key)
}

pub(super) fn range_at(ranges: &[KeyRange], key: u32) -> Option<KeyRange> {
    ranges.get(search(ranges, key)).copied().filter(|range| range.first <= key)
}

#[derive(Clone, Copy)]
struct Replica {
    instance: u32,
    track: usize,
    /// The end of its current range.
    last: u32,
}

/// The tracks of one ring. There may be half a million ranges, so they are only worked out once.
#[derive(Debug)]
pub struct Tracks {
    pub ring: Arc<Ring>,
    /// The index in the view of each of the ring's instances.
    places: Vec<u32>,
    kind: TrackKind,
    ranges: OnceLock<Vec<Vec<KeyRange>>>,
    latest_coverage: Mutex<Option<Arc<Coverage>>>,
}

impl Tracks {
    pub fn new(ring: Arc<Ring>, places: Vec<u32>) -> Self {
        let has_copy_per_zone = ring.config().zone_awareness_enabled
            && ring.instances().iter().all(|(_, instance)| !instance.zone.is_empty());
        let kind = if has_copy_per_zone && ring.topology().zones().len() <= MAX_OWN_TRACKS {
            TrackKind::Zone
        } else if places.len() <= MAX_OWN_TRACKS {
            TrackKind::Ingester
        } else {
            TrackKind::Copy
        };
        Self { ring, places, kind, ranges: OnceLock::new(), latest_coverage: Mutex::default() }
    }

    pub(super) fn count(&self) -> usize {
        match self.kind {
            TrackKind::Zone => self.ring.topology().zones().len(),
            TrackKind::Ingester => self.places.len(),
            TrackKind::Copy => self.ring.config().replication_factor.min(self.places.len()),
        }
    }

    /// The ranges of each track in ascending order, from the outermost track inwards.
    pub(super) fn ranges(&self) -> &[Vec<KeyRange>] {
        self.ranges.get_or_init(|| {
            let mut tracks = vec![Vec::<KeyRange>::new(); self.count()];
            self.visit_replica_sets(&mut |first, _, replicas| {
                for &Replica { instance, track, last } in replicas {
                    match tracks[track].last_mut() {
                        Some(range) if range.last == last => range.first = first,
                        _ => tracks[track].push(KeyRange { first, last, ingester: self.place(instance) }),
                    }
                }
            });
            tracks.iter_mut().for_each(|ranges| ranges.reverse());
            tracks
        })
    }

    fn place(&self, instance: u32) -> u32 {
        self.places[instance as usize]
    }

    fn track_of(&self, instance: u32, free_track: usize) -> usize {
        match self.kind {
            TrackKind::Zone => self.ring.topology().zone_of(instance),
            TrackKind::Ingester => self.places.iter().filter(|place| **place < self.place(instance)).count(),
            TrackKind::Copy => free_track,
        }
    }

    /// Visits the first key, the last key and the replicas between each two tokens, anticlockwise. In that
    /// direction, each token's owner becomes the first replica and displaces one other, so no range needs a walk.
    fn visit_replica_sets(&self, visit: &mut dyn FnMut(u32, u32, &[Replica])) {
        let topology = self.ring.topology();
        let is_zone_aware = self.ring.config().zone_awareness_enabled;
        let mut last = u32::MAX;
        let mut replicas = Vec::new();
        for &instance in self.ring.push_replicas(last, &mut LookupBuffer::default()) {
            replicas.push(Replica { instance, track: self.track_of(instance, replicas.len()), last });
        }
        let Some(farthest) = replicas.len().checked_sub(1) else { return };

        for (&token, &instance) in topology.tokens().iter().zip(topology.owners()).rev() {
            if token <= last {
                visit(token, last, &replicas);
            }
            if token == 0 {
                return;
            }
            last = token - 1;

            let fills_zone = is_zone_aware && !self.ring.instance(instance).zone.is_empty();
            let is_rival = |other: &Replica| {
                other.instance == instance
                    || fills_zone && topology.zone_of(other.instance) == topology.zone_of(instance)
            };
            let displaced = replicas.iter().position(is_rival).unwrap_or(farthest);
            let track = self.track_of(instance, replicas[displaced].track);
            for index in (0..displaced).rev() {
                replicas[index + 1] = replicas[index];
            }
            replicas[0] = Replica { instance, track, last };
        }
        visit(0, last, &replicas);
    }
}
