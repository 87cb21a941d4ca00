//! The playback speed, and the clock that converts real time into virtual time.

use std::fmt;
use std::time::Duration;

/// The speed of virtual time, on a scale of 1, 2, 5, 10 and so on.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Speed(i8);

impl Speed {
    /// 1/100×.
    pub(crate) const SLOWEST: Self = Self(-6);
    /// 1,000×.
    pub(crate) const FASTEST: Self = Self(9);
    pub const REAL_TIME: Self = Self(0);
    /// 10× real time.
    pub const TEN: Self = Self(3);

    /// All speeds, slowest first.
    pub fn all() -> impl Iterator<Item = Self> {
        (Self::SLOWEST.0..=Self::FASTEST.0).map(Self)
    }

    /// The next faster speed, up to `FASTEST`.
    #[must_use]
    pub fn faster(self) -> Self {
        Self(self.0 + 1).min(Self::FASTEST)
    }

    /// The next slower speed, down to `SLOWEST`.
    #[must_use]
    pub fn slower(self) -> Self {
        Self(self.0 - 1).max(Self::SLOWEST)
    }

    /// The position on the speed scale; 0 is real time.
    pub const fn index(self) -> i8 {
        self.0
    }

    /// The speed at a position on the scale, clamped to the scale's ends.
    pub fn from_index(index: i8) -> Self {
        Self(index.clamp(Self::SLOWEST.0, Self::FASTEST.0))
    }

    /// The speed on the scale that is nearest to `factor` virtual seconds per real second.
    pub fn nearest(factor: f64) -> Self {
        let distance = |speed: &Self| (speed.factor() / factor).max(factor / speed.factor());
        Self::all().min_by(|a, b| distance(a).total_cmp(&distance(b))).unwrap_or(Self::REAL_TIME)
    }

    /// The virtual time that passes in this much real time.
    pub(crate) fn virtual_time(self, real_time: Duration) -> Duration {
        let (numerator, denominator) = self.ratio();
        Duration::from_nanos((real_time.as_nanos() * u128::from(numerator) / u128::from(denominator)) as u64)
    }

    /// Virtual seconds per real second.
    pub fn factor(self) -> f64 {
        let (numerator, denominator) = self.ratio();
        f64::from(numerator) / f64::from(denominator)
    }

    /// Virtual time per real time, as (numerator, denominator).
    fn ratio(self) -> (u32, u32) {
        let scale_value = |index: u32| [1, 2, 5][index as usize % 3] * 10_u32.pow(index / 3);
        match self.0 {
            0.. => (scale_value(self.0 as u32), 1),
            _ => (1, scale_value(u32::from(self.0.unsigned_abs()))),
        }
    }
}

impl fmt::Display for Speed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.ratio() {
            (numerator, 1) => write!(f, "{numerator}×"),
            (_, denominator) => write!(f, "1/{denominator}×"),
        }
    }
}

/// Decides how much virtual time each animation frame gets, and measures whether the simulation keeps up.
#[derive(Debug, Clone)]
pub struct PlaybackClock {
    pub playing: bool,
    /// The requested speed.
    pub speed: Speed,
    /// Whether playback speeds up while the cluster is idle. False if the user has chosen the speed.
    pub skips_idle: bool,
    /// Exponentially decaying sums of the virtual and the real time of recent frames, in nanoseconds.
    recent_nanos: (f64, f64),
}

/// Frame times are capped at this value. A longer frame means that the tab was hidden or the machine slept.
const MAX_FRAME_TIME: Duration = Duration::from_millis(100);
/// The weight that older frames keep after each new frame of about 16 ms.
const DECAY: f64 = 0.95;
/// Below this fraction of the requested speed, the web UI reports the actual speed.
const LAG_THRESHOLD: f64 = 0.85;

impl PlaybackClock {
    /// A paused clock.
    pub fn new() -> Self {
        Self { playing: false, speed: Speed::REAL_TIME, skips_idle: false, recent_nanos: (0.0, 0.0) }
    }

    /// The virtual time to simulate for a frame that took `real_time`. The clock doesn't catch up after a
    /// long frame.
    pub(crate) fn frame_budget(&self, real_time: Duration) -> Duration {
        if self.playing { self.speed.virtual_time(Self::clamp_frame_time(real_time)) } else { Duration::ZERO }
    }

    pub(crate) fn clamp_frame_time(real_time: Duration) -> Duration {
        real_time.min(MAX_FRAME_TIME)
    }

    /// Records how much virtual time a frame simulated.
    pub(crate) fn record_frame(&mut self, real_time: Duration, simulated: Duration) {
        let decay_and_add = |old: f64, new: Duration| old * DECAY + new.as_nanos() as f64;
        self.recent_nanos = (
            decay_and_add(self.recent_nanos.0, simulated),
            decay_and_add(self.recent_nanos.1, Self::clamp_frame_time(real_time)),
        );
    }

    /// Discards the frame timings recorded so far.
    pub fn reset(&mut self) {
        self.recent_nanos = (0.0, 0.0);
    }

    /// The actual speed, if it is clearly lower than the requested one.
    pub fn lagging_speed(&self) -> Option<f64> {
        let factor = self.recent_nanos.0 / self.recent_nanos.1.max(1.0);
        let has_enough_data = self.playing && self.recent_nanos.1 > 3e8;
        (has_enough_data && factor < self.speed.factor() * LAG_THRESHOLD).then_some(factor)
    }
}

impl Default for PlaybackClock {
    fn default() -> Self {
        Self::new()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FRAME: Duration = Duration::from_millis(16);

    #[test]
    fn speeds_go_from_a_hundredth_to_a_thousand() {
        let labels: Vec<_> = Speed::all().map(|speed| speed.to_string()).collect();
        assert_eq!(
            labels.join(" "),
            "1/100× 1/50× 1/20× 1/10× 1/5× 1/2× 1× 2× 5× 10× 20× 50× 100× 200× 500× 1000×"
        );
        assert_eq!(Speed::FASTEST.faster(), Speed::FASTEST);
        assert_eq!(Speed::SLOWEST.slower(), Speed::SLOWEST);
        assert_eq!(Speed::from_index(2).virtual_time(FRAME), Duration::from_millis(80));
        assert_eq!(Speed::from_index(-6).virtual_time(FRAME), Duration::from_micros(160));
    }

    #[test]
    fn the_clock_does_not_catch_up_after_a_long_frame() {
        let clock = PlaybackClock { playing: true, ..PlaybackClock::new() };
        assert_eq!(clock.frame_budget(Duration::from_secs(3600)), MAX_FRAME_TIME);
        assert_eq!(PlaybackClock::new().frame_budget(FRAME), Duration::ZERO);
    }

    #[test]
    fn a_lagging_clock_reports_its_actual_speed() {
        let mut clock = PlaybackClock { playing: true, speed: Speed::from_index(6), ..PlaybackClock::new() };
        for _ in 0..100 {
            clock.record_frame(FRAME, FRAME * 12);
        }
        assert!((clock.lagging_speed().unwrap() - 12.0).abs() < 0.1, "{:?}", clock.lagging_speed());
        for _ in 0..200 {
            clock.record_frame(FRAME, FRAME * 100);
        }
        assert_eq!(clock.lagging_speed(), None);
    }
}
