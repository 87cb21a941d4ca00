//! How many streams each ingester counts, and when it refuses new ones.
//!
//! Models loki pkg/ingester/limiter.go. Each ingester allows its share of the tenant's limit, and counts a stream that
//! has moved away until that is flushed as idle.

use std::collections::BTreeMap;

use maud::Markup;
use ringside_change::cluster::PodSet;
use ringside_change::release::Release;
use ringside_draw::timeline::format_share;
use ringside_engine::base::text::{format_count, plural_without_separators as plural};
use ringside_engine::dskit::ring::push_quorum;
use ringside_engine::loki::limits::stream_share;

use super::bars::{BarGroup, Line, LoadBar, draw_bars};
use crate::counting::random_ring::rings_of_release;

/// This many keys stand for the streams of each ingester.
const KEYS_PER_INGESTER: usize = 256;
/// Other tokens can give the busiest ingester this much more.
const TOKEN_MARGIN: f64 = 1.1;

#[derive(Debug, Clone, Copy)]
pub(crate) struct Tenant {
    pub(crate) streams: usize,
    /// 0 turns the limit off.
    pub(crate) limit: usize,
}

/// The worst that the stream limit does on the way through some releases.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct LimitOutlook {
    /// The share of new streams.
    pub(crate) refused_share: f64,
    /// A limit with which no ingester is full.
    pub(crate) needed_limit: f64,
    /// The same for the first release alone.
    pub(crate) needed_limit_at_start: f64,
}

/// Follows a sample of the tenant's streams through some rings.
struct StreamCounter {
    tenant: Tenant,
    key_count: usize,
    pods: BTreeMap<String, PodKeys>,
}

/// The sampled keys of one ingester.
#[derive(Default)]
struct PodKeys {
    /// In the latest ring that has this ingester.
    current: Vec<usize>,
    /// For each key, whether any ring has sent it here.
    is_held: Vec<bool>,
    held_count: usize,
}

/// The part of the tenant's limit that each ingester of `set` allows.
fn limit_share(release: Release, set: &PodSet) -> f64 {
    let zone_count = release.shape.zones + usize::from(release.migration.is_some());
    stream_share(1.0, release.shape.replication_factor, zone_count, set.group.count)
}

/// While one upgrade raises the factor, restarted distributors send more copies to ingesters that have the old limit.
fn with_mixed_factors(releases: &[Release]) -> Vec<Release> {
    let mut all = Vec::<Release>::new();
    for release in releases {
        if let Some(previous) = all.last()
            && release.write_factor > previous.write_factor
        {
            let mut mixed = *release;
            mixed.shape.replication_factor = previous.shape.replication_factor;
            all.push(mixed);
        }
        all.push(*release);
    }
    all
}

impl StreamCounter {
    fn new(tenant: Tenant, releases: &[Release]) -> Self {
        let largest = releases.iter().map(|release| release.shape.ingesters).max().unwrap_or(1);
        Self { tenant, key_count: KEYS_PER_INGESTER * largest, pods: BTreeMap::new() }
    }

    fn to_streams(&self, key_count: usize) -> f64 {
        self.tenant.streams as f64 * key_count as f64 / self.key_count as f64
    }

    /// Sends all streams to the ring of `release`.
    fn enter(&mut self, release: Release) {
        for (name, keys) in rings_of_release(release).sample_keys(self.key_count) {
            let pod = self
                .pods
                .entry(name)
                .or_insert_with(|| PodKeys { is_held: vec![false; self.key_count], ..PodKeys::default() });
            for key in &keys {
                pod.held_count += usize::from(!pod.is_held[*key]);
                pod.is_held[*key] = true;
            }
            pod.current = keys;
        }
    }

    fn outlook_after(&mut self, release: Release) -> LimitOutlook {
        self.enter(release);
        let mut outlook = LimitOutlook::default();
        let mut pods_with_room = Vec::new();
        let mut is_any_full = false;
        for set in release.ingester_sets() {
            for name in set.pod_names() {
                let pod = &self.pods[&name];
                let filling_limit = self.to_streams(pod.held_count) / limit_share(release, &set);
                outlook.needed_limit = outlook.needed_limit.max(filling_limit * TOKEN_MARGIN);
                if self.tenant.limit > 0 && filling_limit >= self.tenant.limit as f64 {
                    is_any_full = true;
                } else {
                    pods_with_room.push(pod);
                }
            }
        }

        if is_any_full {
            let mut accepted_copies = vec![0; self.key_count];
            for key in pods_with_room.iter().flat_map(|pod| &pod.current) {
                accepted_copies[*key] += 1;
            }
            let refused = accepted_copies.iter().filter(|count| **count < push_quorum(release.write_factor));
            outlook.refused_share = refused.count() as f64 / self.key_count as f64;
        }
        outlook
    }
}

impl Tenant {
    /// At worst, no stream is flushed as idle before the last release.
    pub(crate) fn outlook(self, releases: &[Release]) -> LimitOutlook {
        let mut releases = with_mixed_factors(releases);
        releases.dedup_by_key(|release| (release.write_ring(), release.shape.replication_factor));
        let mut counter = StreamCounter::new(self, &releases);
        let mut worst = LimitOutlook::default();
        for (index, release) in releases.into_iter().enumerate() {
            let outlook = counter.outlook_after(release);
            worst.refused_share = worst.refused_share.max(outlook.refused_share);
            worst.needed_limit = worst.needed_limit.max(outlook.needed_limit);
            if index == 0 {
                worst.needed_limit_at_start = outlook.needed_limit;
            }
        }
        worst
    }

    /// What happens, and the setting that avoids it. `None` if the limit has room.
    pub(crate) fn advise(self, outlook: LimitOutlook) -> Option<String> {
        if self.limit == 0 || outlook.needed_limit <= self.limit as f64 {
            return None;
        }
        let risk = match outlook.refused_share {
            0.0 => "an ingester can reach its share of the stream limit".to_owned(),
            share => format!("up to {} of new streams would be refused", format_share(share)),
        };
        // The limit grows as the need does, so that as many new streams fit as before.
        let scaled = self.limit as f64 * outlook.needed_limit / outlook.needed_limit_at_start;
        let needed = outlook.needed_limit.max(scaled).round() as u64;
        let rounded = needed.next_multiple_of(10_u64.pow(needed.ilog10().saturating_sub(1)));
        Some(format!(
            "With {} streams, {risk}. First raise `max_global_streams_per_user` to at least {rounded} in the runtime overrides.",
            format_count(self.streams as u64)
        ))
    }

    pub(crate) fn draw(self, releases @ [now, after]: [Release; 2]) -> Markup {
        let mut counter = StreamCounter::new(self, &releases);
        let groups = [("Now", now), ("After", after)].map(|(label, release)| {
            counter.enter(release);
            let sets = release.ingester_sets();
            let mut bars = Vec::new();
            for (zone, set) in sets.iter().enumerate() {
                for pod in set.pod_names() {
                    let keys = &counter.pods[&pod];
                    let load = counter.to_streams(keys.current.len());
                    bars.push(LoadBar { zone, load, stale: counter.to_streams(keys.held_count) - load, pod });
                }
            }
            let line =
                (self.limit > 0).then(|| Line::Limit(self.limit as f64 * limit_share(release, &sets[0])));
            BarGroup {
                caption: format!("{label}: {}", plural(release.shape.ingesters, "ingester")),
                bars,
                line,
            }
        });
        let explanation = if groups[1].bars.iter().any(|bar| bar.stale > 0.0) {
            "Each one’s share of the limit falls at once. Streams that have moved away (striped) still count for about \
             30 minutes."
        } else {
            "Ingesters share the tenant’s stream limit, so each gets more of it when others leave."
        };
        draw_bars("Streams on each ingester", explanation, &groups, format_streams)
    }
}

/// Keeps three digits, because the rest depends on the tokens.
fn format_streams(count: f64) -> String {
    let step = 10_u64.pow((count as u64).max(1).ilog10().saturating_sub(2));
    match (count / step as f64).round() as u64 * step {
        rounded @ ..100_000 => format_count(rounded),
        rounded => format!("{}k", format_count(rounded / 1_000)),
    }
}

#[cfg(test)]
mod tests {
    use ringside_cluster::shape::ClusterShape;

    use super::*;
    use crate::Estimate;

    fn outlook(limit: usize, sizes: [usize; 2]) -> LimitOutlook {
        Tenant { streams: 220, limit }.outlook(&sizes.map(|size| Release::new(ClusterShape::new(size, 1))))
    }

    #[test]
    fn as_many_new_streams_are_refused_as_when_a_real_loki_grew_from_three_to_six() {
        let measured = Estimate::proportion(41, 80);

        assert!((measured.low..measured.high).contains(&outlook(380, [3, 6]).refused_share));
        assert_eq!(outlook(380, [3, 3]).refused_share, 0.0);
    }

    #[test]
    fn the_advised_limit_leaves_as_much_room_as_the_current_one() {
        let tenant = Tenant { streams: 4_000, limit: 5_000 };
        let releases = [3, 6].map(|size| Release::new(ClusterShape::new(size, 1)));

        assert!(tenant.advise(tenant.outlook(&releases)).unwrap().contains("at least 10000 "));
    }

    #[test]
    fn nothing_is_refused_with_the_advised_limit_without_a_limit_or_while_shrinking() {
        let advised = outlook(380, [3, 6]).needed_limit as usize;

        for (limit, sizes) in [(advised, [3, 6]), (0, [3, 6]), (380, [6, 3])] {
            assert_eq!(outlook(limit, sizes).refused_share, 0.0);
        }
    }
}
