//! Finds the instances that have just joined a running ring, so that the slices they took over can be
//! highlighted.

use std::time::Duration;

use crate::base::time::WallTime;
use crate::dskit::ring::Ring;

/// How long an instance counts as new after it registers.
const HIGHLIGHT_DURATION: Duration = Duration::from_secs(20);
/// At the end of the highlight, the slices sink back into the band over this time.
const FADE_DURATION: Duration = Duration::from_secs(2);

/// An ingester that has just joined.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Newcomer {
    /// The ingester's index in the view.
    pub place: u32,
    /// How far its slices are raised: 1 at first, falling to 0 at the end.
    pub stands_out: f64,
}

impl Newcomer {
    /// The newcomers in `ring`. `view_indices` maps each instance to its index in the view. Instances that
    /// started the ring together don't count.
    pub fn find_all(ring: &Ring, view_indices: &[u32], now: WallTime) -> Vec<Self> {
        let registered = |seconds: i64| (seconds > 0).then(|| WallTime::from_unix_secs(seconds));
        let registrations = ring.instances().iter().zip(view_indices);
        let registrations = registrations
            .filter_map(|((_, instance), index)| Some((registered(instance.registered_timestamp)?, *index)));
        let Some(first) = registrations.clone().map(|(registered_at, _)| registered_at).min() else {
            return Vec::new();
        };
        let newcomers = registrations.filter_map(|(registered_at, index)| {
            let remaining = HIGHLIGHT_DURATION
                .checked_sub(now.since(registered_at)?)
                .filter(|remaining| !remaining.is_zero())?;
            let joined_later = registered_at.since(first).is_some_and(|delay| delay >= HIGHLIGHT_DURATION);
            let stands_out = (remaining.as_secs_f64() / FADE_DURATION.as_secs_f64()).min(1.0);
            joined_later.then_some(Self { place: index, stands_out })
        });
        newcomers.collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dskit::ring::{Desc, InstanceDesc, RingConfig};

    /// The newcomers at `now`, given each instance's registration time. All times are in seconds.
    fn newcomers(registered: &[i64], now: i64) -> Vec<u32> {
        let instance = |(index, seconds): (usize, &i64)| {
            (
                format!("ingester-{index}"),
                InstanceDesc { registered_timestamp: *seconds, ..Default::default() },
            )
        };
        let desc: Desc = registered.iter().enumerate().map(instance).collect();
        let ring = Ring::new(&desc, RingConfig::default());
        let view_indices: Vec<_> = (0..registered.len() as u32).collect();
        let newcomers = Newcomer::find_all(&ring, &view_indices, WallTime::from_unix_secs(now));
        newcomers.iter().map(|newcomer| newcomer.place).collect()
    }

    #[test]
    fn an_ingester_that_joins_a_running_ring_is_new_for_20_seconds() {
        assert_eq!(newcomers(&[100, 101, 200], 205), [2]);
        assert_eq!(newcomers(&[100, 101, 200], 220), [0; 0]);
    }

    #[test]
    fn founding_members_and_missing_or_future_timestamps_are_not_new() {
        assert_eq!(newcomers(&[100, 101, 115], 116), [0; 0]);
        assert_eq!(newcomers(&[0, 0, 200], 205), [0; 0], "the others may have joined later");
        assert_eq!(newcomers(&[100, 900], 205), [0; 0]);
        assert_eq!(newcomers(&[], 205), [0; 0]);
    }
}
