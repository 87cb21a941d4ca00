//! How Loki divides a tenant's stream limit among its ingesters.
//!
//! Models loki pkg/ingester/limiter.go.

/// The streams that one ingester takes. Loki rounds this down.
///
/// A ring without zones counts as one zone. A zone counts even if all its ingesters are dead, and even without zone
/// awareness.
pub fn stream_share(limit: f64, replication_factor: usize, zone_count: usize, healthy_in_zone: usize) -> f64 {
    let [factor, zones, healthy] = [replication_factor, zone_count, healthy_in_zone].map(|it| it as f64);

    // The order of the operations decides how a share is rounded.
    if zone_count > 1 { limit * factor / zones / healthy } else { limit / healthy * factor }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// What full ingesters of Loki 3.7.6 held, with a limit of 22.
    #[test]
    fn a_share_is_what_a_real_ingester_took() {
        for (factor, zones, healthy_in_zone, held) in [
            (1, 1, 1, 22),
            (1, 1, 2, 11),
            (1, 1, 3, 7),
            (1, 1, 4, 5),
            (3, 1, 2, 33),
            (3, 1, 3, 22),
            (3, 1, 4, 16),
            (3, 3, 1, 22),
            (3, 3, 2, 11),
        ] {
            let share = stream_share(22.0, factor, zones, healthy_in_zone);

            assert_eq!(share as usize, held, "factor {factor}, {zones} × {healthy_in_zone} ingesters");
        }
    }
}
