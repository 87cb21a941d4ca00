//! Computes the exact average effect of losing some ingesters.

use crate::dskit::ring::push_quorum;

/// The share of streams, from 0 to 1, whose pushes are refused when `lost` of `ingesters` are down. This is
/// the mean over all equally likely losses, for a ring with random tokens. A push needs a majority of the
/// stream's replicas.
pub fn refused_share(ingesters: usize, lost: usize, replication_factor: usize) -> f64 {
    refused_share_with_replicas(ingesters, lost, replication_factor.min(ingesters), replication_factor)
}

/// Like [`refused_share`], when a stream has only this many `replicas` because there are fewer ingesters or
/// zones than the replication factor.
pub fn refused_share_with_replicas(
    ingesters: usize,
    lost: usize,
    replicas: usize,
    replication_factor: usize,
) -> f64 {
    let tolerated = replicas as i64 - push_quorum(replication_factor) as i64;
    let ways = |lost_replicas: usize| {
        binomial(lost, lost_replicas) * binomial(ingesters.saturating_sub(lost), replicas - lost_replicas)
    };
    let refused: f64 =
        (0..=replicas).filter(|lost_replicas| *lost_replicas as i64 > tolerated).map(ways).sum();
    refused / binomial(ingesters, replicas).max(1.0)
}

/// The binomial coefficient.
fn binomial(n: usize, k: usize) -> f64 {
    if k > n {
        return 0.0;
    }
    (0..k).fold(1.0, |ways, i| ways * (n - i) as f64 / (i + 1) as f64)
}

#[doc(hidden)]
pub use crate::compat::in_loki_odds::*;

#[cfg(test)]
mod tests {
    use super::*;

    /// Computes the share by enumerating every replica set.
    fn brute_force(ingesters: u32, lost: u32, replication_factor: u32) -> f64 {
        let replicas = replication_factor.min(ingesters);
        let sets = (0_u32..1 << ingesters).filter(|set| set.count_ones() == replicas);
        // All losses are equivalent, so it is enough to lose the first `lost` ingesters.
        let alive = |set: &u32| (set >> lost).count_ones();
        let (refused, all) = sets.fold((0, 0), |(refused, all), set| {
            (refused + u32::from(alive(&set) < replication_factor / 2 + 1), all + 1)
        });
        f64::from(refused) / f64::from(all)
    }

    #[test]
    fn the_formula_matches_brute_force() {
        for (ingesters, copies) in
            (1..=12).flat_map(|ingesters| (1..=7).map(move |copies| (ingesters, copies)))
        {
            for lost in 0..=ingesters {
                let formula = refused_share(ingesters as usize, lost as usize, copies as usize);
                let expected = brute_force(ingesters, lost, copies);
                assert!(
                    (formula - expected).abs() < 1e-9,
                    "{ingesters}, {lost} lost, {copies} copies: {formula}, {expected}"
                );
            }
        }
        assert!((refused_share(10, 2, 3) - 1.0 / 15.0).abs() < 1e-12, "one stream in fifteen");
    }
}
