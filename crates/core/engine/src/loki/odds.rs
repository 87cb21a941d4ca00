//! Computes the exact average effect of losing some ingesters.

use crate::dskit::ring::push_quorum;

/// The fraction of streams, from 0 to 1, whose pushes fail when `lost_count` of `ingester_count` ingesters
/// are down. This is the mean over all choices of the lost ingesters, for a ring with random tokens. A push
/// needs a majority of the stream's replicas.
pub fn failed_push_fraction(ingester_count: usize, lost_count: usize, replication_factor: usize) -> f64 {
    failed_fraction_with_replicas(
        ingester_count,
        lost_count,
        replication_factor.min(ingester_count),
        replication_factor,
    )
}

/// Like [`failed_push_fraction`], for streams that have only `replica_count` replicas because there are fewer
/// ingesters or zones than the replication factor.
pub fn failed_fraction_with_replicas(
    ingester_count: usize,
    lost_count: usize,
    replica_count: usize,
    replication_factor: usize,
) -> f64 {
    let tolerated_losses = replica_count as i64 - push_quorum(replication_factor) as i64;
    let count_sets_with_losses = |lost_replicas: usize| {
        binomial(lost_count, lost_replicas)
            * binomial(ingester_count.saturating_sub(lost_count), replica_count - lost_replicas)
    };
    let failing_set_count: f64 = (0..=replica_count)
        .filter(|lost_replicas| *lost_replicas as i64 > tolerated_losses)
        .map(count_sets_with_losses)
        .sum();
    failing_set_count / binomial(ingester_count, replica_count).max(1.0)
}

fn binomial(n: usize, k: usize) -> f64 {
    if k > n {
        return 0.0;
    }
    (0..k).fold(1.0, |product, i| product * (n - i) as f64 / (i + 1) as f64)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Computes the fraction by enumerating every replica set.
    fn brute_force_fraction(ingester_count: u32, lost_count: u32, replication_factor: u32) -> f64 {
        let replica_count = replication_factor.min(ingester_count);
        let replica_sets = (0_u32..1 << ingester_count).filter(|set| set.count_ones() == replica_count);
        // All choices of lost ingesters are equivalent, so it is enough to lose the first `lost_count` of
        // them.
        let alive_count = |set: &u32| (set >> lost_count).count_ones();
        let (failing_count, total_count) = replica_sets.fold((0, 0), |(failing, total), set| {
            (failing + u32::from(alive_count(&set) < replication_factor / 2 + 1), total + 1)
        });
        f64::from(failing_count) / f64::from(total_count)
    }

    #[test]
    fn the_formula_matches_brute_force() {
        for (ingesters, replication_factor) in (1..=12)
            .flat_map(|ingesters| (1..=7).map(move |replication_factor| (ingesters, replication_factor)))
        {
            for lost in 0..=ingesters {
                let actual =
                    failed_push_fraction(ingesters as usize, lost as usize, replication_factor as usize);
                let expected = brute_force_fraction(ingesters, lost, replication_factor);
                assert!(
                    (actual - expected).abs() < 1e-9,
                    "{ingesters}, {lost} lost, {replication_factor} copies: {actual}, {expected}"
                );
            }
        }
        assert!((failed_push_fraction(10, 2, 3) - 1.0 / 15.0).abs() < 1e-12, "one stream in fifteen");
    }
}
