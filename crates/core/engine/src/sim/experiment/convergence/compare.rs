//! Compares simulated convergence times with those measured on real clusters, by a Kolmogorov-Smirnov test.

use std::time::Duration;

/// Percentiles of a list of samples.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Percentiles {
    /// The median (nearest rank).
    pub p50: Duration,
    /// The 95th percentile (nearest rank).
    pub p95: Duration,
    pub max: Duration,
}

/// A Kolmogorov-Smirnov comparison of simulated and real samples.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct KsComparison {
    /// The percentiles of the simulated clusters.
    pub ours: Percentiles,
    /// The percentiles of the real clusters.
    pub theirs: Percentiles,
    /// The largest difference between the two cumulative distributions.
    pub distance: f64,
    /// The critical value of the distance. Samples of the same distribution stay below it in 99.9 % of cases.
    pub limit: f64,
}

impl KsComparison {
    /// Compares two lists of samples, which must not be empty.
    pub fn new(simulated: &[Duration], real: &[Duration]) -> Self {
        let [simulated, real] = [simulated, real].map(|samples| {
            let mut sorted = samples.to_vec();
            sorted.sort_unstable();
            sorted
        });
        let (simulated_count, real_count) = (simulated.len() as f64, real.len() as f64);
        Self {
            ours: Percentiles::from_sorted(&simulated),
            theirs: Percentiles::from_sorted(&real),
            distance: ks_distance(&simulated, &real),
            limit: 1.95 * ((simulated_count + real_count) / (simulated_count * real_count)).sqrt(),
        }
    }

    /// Whether both sets of samples could come from the same distribution.
    pub fn distributions_agree(&self) -> bool {
        self.distance <= self.limit
    }
}

impl Percentiles {
    fn from_sorted(sorted: &[Duration]) -> Self {
        let percentile = |percent: usize| {
            let index = (sorted.len() * percent).div_ceil(100).saturating_sub(1);
            sorted.get(index).copied().unwrap_or_default()
        };
        Self { p50: percentile(50), p95: percentile(95), max: percentile(100) }
    }
}

/// The Kolmogorov-Smirnov distance: the largest difference between the two cumulative distributions. Both
/// slices must be sorted.
pub(crate) fn ks_distance(a: &[Duration], b: &[Duration]) -> f64 {
    let cdf = |samples: &[Duration], value| {
        samples.partition_point(|sample| *sample <= value) as f64 / samples.len() as f64
    };
    let gaps = a.iter().chain(b).map(|&value| (cdf(a, value) - cdf(b, value)).abs());
    gaps.fold(0.0, f64::max)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn millis(samples: &[u64]) -> Vec<Duration> {
        samples.iter().copied().map(Duration::from_millis).collect()
    }

    #[test]
    fn distance_is_the_largest_gap_between_the_cdfs() {
        let baseline = millis(&[1, 2, 3, 4]);
        assert_eq!(ks_distance(&baseline, &baseline), 0.0);
        assert_eq!(ks_distance(&baseline, &millis(&[3, 4, 5, 6])), 0.5);
        assert_eq!(ks_distance(&baseline, &millis(&[5])), 1.0);
        assert_eq!(ks_distance(&millis(&[2, 2, 2]), &millis(&[1, 2, 2])), 1.0 / 3.0);
    }

    #[test]
    fn a_shifted_distribution_does_not_agree() {
        let simulated: Vec<u64> = (0..1000).collect();
        let compare = |shift: u64| {
            let real: Vec<u64> = (shift..1000 + shift).collect();
            KsComparison::new(&millis(&simulated), &millis(&real))
        };
        assert!(compare(80).distributions_agree());
        assert!(!compare(90).distributions_agree());
        assert_eq!(compare(0).ours.p95, Duration::from_millis(949));
    }
}
