//! Finds the instances that have just joined a running ring, so that the slices they took over can be
//! highlighted.

use std::time::Duration;

use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::Ring;

/// How long an instance counts as new after it registers.
const HIGHLIGHT_DURATION: Duration = Duration::from_secs(20);
/// The length of the fade-out at the end of the highlight, in which the raised slices return to the band.
const FADE_DURATION: Duration = Duration::from_secs(2);

/// An ingester that has just joined.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Newcomer {
    /// The ingester's index in the view.
    pub place: u32,
    /// The strength of the highlight, which sets how far the ingester's slices are raised: 1 at first,
    /// falling to 0 at the end.
    pub stands_out: f64,
}

impl Newcomer {
    /// Finds the newcomers in `ring`. `view_indices` maps each instance to its index in the view. Instances
    /// that registered within `HIGHLIGHT_DURATION` of the first one count as founding members, not as
    /// newcomers.
    pub fn find_all(ring: &Ring, view_indices: &[u32], now: WallTime) -> Vec<Self> {
        Self::find_within(ring, view_indices, now, Duration::ZERO)
    }

    /// Like [`Self::find_all`], but those that registered within `period` still stand out in full.
    pub fn find_within(ring: &Ring, view_indices: &[u32], now: WallTime, period: Duration) -> Vec<Self> {
        let highlight_duration = HIGHLIGHT_DURATION.max(period + FADE_DURATION);
        let to_wall_time = |seconds: i64| (seconds > 0).then(|| WallTime::from_unix_secs(seconds));
        let registrations = ring.instances().iter().zip(view_indices);
        let registrations = registrations.filter_map(|((_, instance), index)| {
            Some((to_wall_time(instance.registered_timestamp)?, *index))
        });
        let Some(ring_started_at) = registrations.clone().map(|(registered_at, _)| registered_at).min()
        else {
            return Vec::new();
        };
        let newcomers = registrations.filter_map(|(registered_at, index)| {
            let remaining = highlight_duration
                .checked_sub(now.since(registered_at)?)
                .filter(|remaining| !remaining.is_zero())?;
            let joined_running_ring =
                registered_at.since(ring_started_at).is_some_and(|delay| delay >= HIGHLIGHT_DURATION);
            let strength = (remaining.as_secs_f64() / FADE_DURATION.as_secs_f64()).min(1.0);
            joined_running_ring.then_some(Self { place: index, stands_out: strength })
        });
        newcomers.collect()
    }
}

#[cfg(test)]
mod tests {
    use ringside_engine::dskit::ring::{Desc, InstanceDesc, RingConfig};

    use super::*;

    /// The newcomers at `now`, given each instance's registration time. All times are in seconds.
    fn newcomer_indices(registration_times: &[i64], now: i64) -> Vec<u32> {
        let instance = |(index, seconds): (usize, &i64)| {
            (
                format!("ingester-{index}"),
                InstanceDesc { registered_timestamp: *seconds, ..Default::default() },
            )
        };
        let desc: Desc = registration_times.iter().enumerate().map(instance).collect();
        let ring = Ring::new(&desc, RingConfig::default());
        let view_indices: Vec<_> = (0..registration_times.len() as u32).collect();
        let newcomers = Newcomer::find_all(&ring, &view_indices, WallTime::from_unix_secs(now));
        newcomers.iter().map(|newcomer| newcomer.place).collect()
    }

    #[test]
    fn an_ingester_that_joins_a_running_ring_is_new_for_20_seconds() {
        assert_eq!(newcomer_indices(&[100, 101, 200], 205), [2]);
        assert_eq!(newcomer_indices(&[100, 101, 200], 220), [0; 0]);
    }

    #[test]
    fn founding_members_and_missing_or_future_timestamps_are_not_new() {
        assert_eq!(newcomer_indices(&[100, 101, 115], 116), [0; 0]);
        assert_eq!(newcomer_indices(&[0, 0, 200], 205), [0; 0], "the others may have joined later");
        assert_eq!(newcomer_indices(&[100, 900], 205), [0; 0]);
        assert_eq!(newcomer_indices(&[], 205), [0; 0]);
    }
}
