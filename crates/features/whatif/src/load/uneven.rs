//! Puts streams whose sizes follow Zipf's law on a ring, and finds what makes the load uneven.

use std::collections::BTreeSet;
use std::sync::Arc;

use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::prng::Prng;
use ringside_engine::dskit::ring::{
    LookupBuffer, Ring, RingConfig, SpreadMinimizingError, SpreadMinimizingTokenGenerator,
};
use ringside_engine::loki::load::key_shares;

use crate::counting::estimate::Estimate;
use crate::counting::random_ring;

/// A lower peak is usual with Loki's 128 tokens, and not worth a change.
const MIN_UNEVEN_PEAK: f64 = 1.15;

#[derive(Debug, Clone)]
pub(crate) struct LoadModel {
    pub(crate) shape: ClusterShape,
    pub(crate) tokens: TokenStrategy,
    pub(crate) stream_count: usize,
    /// The number of shards of the largest stream.
    pub(crate) shard_count: usize,
    /// Whether the other large streams are also split.
    pub(crate) splits_all_large: bool,
}

#[derive(Debug, Clone)]
pub(crate) enum TokenStrategy {
    /// The number of random tokens per ingester. Every run generates new tokens.
    Random(usize),
    /// Spread-minimizing tokens are deterministic, so all runs share one ring.
    SpreadMinimizing(Arc<Ring>),
}

/// What the busiest ingester of one ring has, as multiples of the mean.
#[derive(Debug, Clone, Copy)]
pub(crate) struct LoadSample {
    /// The keys of which it has the first copy, or with zones that in its zone.
    pub(crate) ownership_peak: f64,
    pub(crate) load_peak: f64,
    /// The load if there were countless equal streams.
    ring_peak: f64,
    /// The load if all shards were equal.
    count_peak: f64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Cause {
    UnequalZones,
    Tokens,
    FewStreams,
    HotStream,
}

/// Ingesters take turns among the zones.
fn build_ring(shape: ClusterShape, tokens: impl IntoIterator<Item = Vec<u32>>) -> Ring {
    let config = RingConfig {
        replication_factor: shape.replica_count(),
        zone_awareness_enabled: shape.is_zone_aware,
        ..RingConfig::default()
    };
    let zones: Vec<_> = (0..shape.ingesters).map(|index| index % shape.zones).collect();
    random_ring::build_ring(tokens, &zones, config)
}

impl TokenStrategy {
    pub(crate) fn spread_minimizing(shape: ClusterShape) -> Result<Self, SpreadMinimizingError> {
        let names: Vec<_> = (0..shape.zones).map(|zone| format!("zone-{zone}")).collect();
        let zones: Vec<_> = names.iter().map(String::as_str).collect();
        let tokens_for = |index: usize| {
            let name = format!("ingester-{}", index / shape.zones);
            let generator =
                SpreadMinimizingTokenGenerator::new(&name, zones[index % shape.zones], &zones, false)?;
            Ok(generator.generate_tokens(usize::MAX, &BTreeSet::new())?.to_vec())
        };
        let tokens = (0..shape.ingesters).map(tokens_for).collect::<Result<Vec<_>, _>>()?;
        Ok(Self::SpreadMinimizing(Arc::new(build_ring(shape, tokens))))
    }
}

impl LoadModel {
    /// Also returns the share of all logs that each ingester gets.
    pub(crate) fn measure(&self, seed: u64, run_index: u32) -> (LoadSample, Vec<f64>) {
        let count = self.shape.ingesters;
        let ring = match &self.tokens {
            TokenStrategy::SpreadMinimizing(ring) => Arc::clone(ring),
            TokenStrategy::Random(tokens_each) => {
                let mut prng = Prng::stream(seed, "tokens", u64::from(run_index));
                let tokens = (0..count).map(|_| (0..*tokens_each).map(|_| prng.next_u64() as u32).collect());
                Arc::new(build_ring(self.shape, tokens))
            }
        };
        let mut loads = vec![0.0; count];
        let mut shards = vec![0.0; count];
        let mut total = 0.0;
        let mut buffer = LookupBuffer::default();
        for stream in 0..self.stream_count {
            // Each stream has its own random generator, so its first shards keep their keys when it gets more.
            let mut key_prng = Prng::stream(seed, "stream", u64::from(run_index) << 16 | stream as u64);
            // The second stream has half the traffic of the first, so it gets half as many shards, and so on.
            let shard_count =
                if stream == 0 || self.splits_all_large { self.shard_count.div_ceil(stream + 1) } else { 1 };
            let weight = 1.0 / ((stream + 1) * shard_count) as f64;
            for _ in 0..shard_count {
                total += weight;
                for owner in ring.push_replicas(key_prng.next_u64() as u32, &mut buffer) {
                    loads[*owner as usize] += weight;
                    shards[*owner as usize] += 1.0;
                }
            }
        }
        let owned: Vec<_> = ring.topology().owned_key_counts().into_iter().map(|keys| keys as f64).collect();
        let has_copy_in_each_zone = self.shape.replica_count() == self.shape.zones;
        let sample = LoadSample {
            ownership_peak: peak(&owned),
            load_peak: peak(&loads),
            ring_peak: if has_copy_in_each_zone { peak(&owned) } else { peak(&replicated_shares(&ring)) },
            count_peak: peak(&shards),
        };
        (sample, loads.into_iter().map(|load| load / total).collect())
    }
}

fn replicated_shares(ring: &Ring) -> Vec<f64> {
    let mut shares = vec![0.0; ring.instances().len()];
    let mut buffer = LookupBuffer::default();
    for (token, share) in key_shares(ring.topology().tokens()) {
        for owner in ring.push_replicas(token, &mut buffer) {
            shares[*owner as usize] += share;
        }
    }
    shares
}

fn peak(values: &[f64]) -> f64 {
    values.iter().copied().fold(0.0, f64::max) * values.len() as f64 / values.iter().sum::<f64>().max(1e-12)
}

impl LoadSample {
    pub(crate) fn encode(self) -> Vec<f64> {
        vec![self.ownership_peak, self.load_peak, self.ring_peak, self.count_peak]
    }

    pub(crate) fn decode(run: &[f64]) -> Self {
        let [ownership_peak, load_peak, ring_peak, count_peak] =
            std::array::from_fn(|index| *run.get(index).unwrap_or(&1.0));
        Self { ownership_peak, load_peak, ring_peak, count_peak }
    }

    pub(crate) fn median(runs: &[Self]) -> Self {
        let median = |field: fn(&Self) -> f64| Estimate::median(runs.iter().map(field)).value;
        Self {
            ownership_peak: median(|run| run.ownership_peak),
            load_peak: median(|run| run.load_peak),
            ring_peak: median(|run| run.ring_peak),
            count_peak: median(|run| run.count_peak),
        }
    }

    /// Each cause multiplies the peak of those before it, and this is the largest factor. `None` if the load is even.
    pub(crate) fn cause(self, shape: ClusterShape) -> Option<Cause> {
        if self.load_peak < MIN_UNEVEN_PEAK {
            return None;
        }
        let count_peak = self.count_peak.min(self.load_peak);
        let ring_peak = self.ring_peak.min(count_peak);
        let smallest_zone = (shape.ingesters / shape.zones).max(1);
        let zone_peak =
            (shape.ingesters as f64 / (shape.zones * smallest_zone) as f64).min(ring_peak).max(1.0);
        let factors = [
            (Cause::UnequalZones, zone_peak),
            (Cause::Tokens, ring_peak / zone_peak),
            (Cause::FewStreams, count_peak / ring_peak),
            (Cause::HotStream, self.load_peak / count_peak),
        ];
        factors.into_iter().max_by(|(_, a), (_, b)| a.total_cmp(b)).map(|(cause, _)| cause)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_cause_is_found_in_a_cluster_that_has_it() {
        for (shape, tokens, stream_count, shard_count, expected) in [
            (ClusterShape::replicated(4, 1, 2), 128, 1, 1, Some(Cause::FewStreams)),
            (ClusterShape::replicated(30, 3, 3), 128, 1_000, 1, Some(Cause::HotStream)),
            (ClusterShape::replicated(9, 1, 1), 16, 1_000, 256, Some(Cause::Tokens)),
            (ClusterShape::replicated(4, 3, 3), 128, 1_000, 1, Some(Cause::UnequalZones)),
            (ClusterShape::replicated(3, 1, 3), 128, 1, 1, None),
        ] {
            let model = LoadModel {
                shape,
                tokens: TokenStrategy::Random(tokens),
                stream_count,
                shard_count,
                splits_all_large: true,
            };
            let runs: Vec<_> = (0..5).map(|index| model.measure(1, index).0).collect();
            assert_eq!(LoadSample::median(&runs).cause(shape), expected, "{shape:?}");
        }
    }
}
