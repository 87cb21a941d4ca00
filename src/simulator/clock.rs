use std::fmt;
use std::time::Duration;

/// Speed of virtual time, on a scale of 1, 2, 5, 10 and so on.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Speed(i8);

impl Speed {
    /// 1/100×.
    pub const SLOWEST: Self = Self(-6);
    /// 1,000×.
    pub const FASTEST: Self = Self(9);
    /// 1/10×.
    pub const TENTH: Self = Self(-3);
    /// Real time.
    pub const REAL: Self = Self(0);
    /// 10×.
    pub const TEN: Self = Self(3);

    /// All speeds, slowest first.
    pub fn all() -> impl Iterator<Item = Self> {
        (Self::SLOWEST.0..=Self::FASTEST.0).map(Self)
    }

    /// The next faster one, if there is one.
    #[must_use]
    pub fn faster(self) -> Self {
        Self(self.0 + 1).min(Self::FASTEST)
    }

    /// The next slower one, if there is one.
    #[must_use]
    pub fn slower(self) -> Self {
        Self(self.0 - 1).max(Self::SLOWEST)
    }

    /// Its step on the scale; 0 is real time.
    pub const fn place(self) -> i8 {
        self.0
    }

    /// The speed at a step of the scale, or the nearest one.
    pub fn at(place: i8) -> Self {
        Self(place.clamp(Self::SLOWEST.0, Self::FASTEST.0))
    }

    /// The step of the scale that is nearest to so many virtual seconds per real second.
    pub fn nearest(factor: f64) -> Self {
        let far = |speed: &Self| (speed.factor() / factor).max(factor / speed.factor());
        Self::all().min_by(|a, b| far(a).total_cmp(&far(b))).unwrap_or(Self::REAL)
    }

    /// Virtual time for this much real time.
    pub fn of(self, real: Duration) -> Duration {
        let (times, of) = self.ratio();
        Duration::from_nanos((real.as_nanos() * u128::from(times) / u128::from(of)) as u64)
    }

    /// Virtual seconds per real second.
    pub fn factor(self) -> f64 {
        let (times, of) = self.ratio();
        f64::from(times) / f64::from(of)
    }

    fn ratio(self) -> (u32, u32) {
        let step = |place: u32| [1, 2, 5][place as usize % 3] * 10_u32.pow(place / 3);
        match self.0 {
            0.. => (step(self.0 as u32), 1),
            _ => (1, step(u32::from(self.0.unsigned_abs()))),
        }
    }
}

impl fmt::Display for Speed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.ratio() {
            (times, 1) => write!(f, "{times}\u{d7}"),
            (_, of) => write!(f, "1/{of}\u{d7}"),
        }
    }
}

/// Decides how much virtual time each frame gets, and measures whether it keeps up.
#[derive(Debug, Clone)]
pub struct Clock {
    pub playing: bool,
    /// The wanted speed.
    pub speed: Speed,
    /// Whether time passes faster while nothing happens. Otherwise the reader has chosen the speed.
    pub skips_idle: bool,
    /// Virtual and real time of recent frames in nanoseconds. Older ones count less.
    passed: (f64, f64),
}

/// A longer frame does not count: the page was hidden, or the machine slept.
const LONGEST_FRAME: Duration = Duration::from_millis(100);
/// How much older frames still count after a frame of 16 ms.
const MEMORY: f64 = 0.95;
/// Below this fraction of the wanted speed, the page says so.
const NOTABLE: f64 = 0.85;

impl Clock {
    /// A paused clock.
    pub fn new() -> Self {
        Self { playing: false, speed: Speed::REAL, skips_idle: false, passed: (0.0, 0.0) }
    }

    /// Virtual time for a frame after this much real time. Missed time is not made up for.
    pub fn wanted(&self, real: Duration) -> Duration {
        if self.playing { self.speed.of(Self::counted(real)) } else { Duration::ZERO }
    }

    /// How much of a frame's time counts.
    pub(crate) fn counted(real: Duration) -> Duration {
        real.min(LONGEST_FRAME)
    }

    /// Records what a frame achieved.
    pub fn note(&mut self, real: Duration, reached: Duration) {
        let add = |old: f64, new: Duration| old * MEMORY + new.as_nanos() as f64;
        self.passed = (add(self.passed.0, reached), add(self.passed.1, Self::counted(real)));
    }

    /// Forgets earlier frames.
    pub fn reset(&mut self) {
        self.passed = (0.0, 0.0);
    }

    /// The actual speed, if it is clearly lower than wanted.
    pub fn lags(&self) -> Option<f64> {
        let factor = self.passed.0 / self.passed.1.max(1.0);
        let is_known = self.playing && self.passed.1 > 3e8;
        (is_known && factor < self.speed.factor() * NOTABLE).then_some(factor)
    }
}

impl Default for Clock {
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
        let all = Vec::from_iter(Speed::all().map(|speed| speed.to_string()));
        assert_eq!(
            all.join(" "),
            "1/100\u{d7} 1/50\u{d7} 1/20\u{d7} 1/10\u{d7} 1/5\u{d7} 1/2\u{d7} 1\u{d7} 2\u{d7} 5\u{d7} 10\u{d7} 20\u{d7} 50\u{d7} 100\u{d7} 200\u{d7} 500\u{d7} 1000\u{d7}"
        );
        assert_eq!(Speed::FASTEST.faster(), Speed::FASTEST);
        assert_eq!(Speed::SLOWEST.slower(), Speed::SLOWEST);
        assert_eq!(Speed::at(2).of(FRAME), Duration::from_millis(80));
        assert_eq!(Speed::at(-6).of(FRAME), Duration::from_micros(160));
    }

    #[test]
    fn a_hidden_page_is_not_made_up_for() {
        let clock = Clock { playing: true, ..Clock::new() };
        assert_eq!(clock.wanted(Duration::from_secs(3600)), LONGEST_FRAME);
        assert_eq!(Clock::new().wanted(FRAME), Duration::ZERO);
    }

    #[test]
    fn a_clock_that_cannot_follow_says_how_fast_it_is() {
        let mut clock = Clock { playing: true, speed: Speed::at(6), ..Clock::new() };
        for _ in 0..100 {
            clock.note(FRAME, FRAME * 12);
        }
        assert!((clock.lags().unwrap() - 12.0).abs() < 0.1, "{:?}", clock.lags());
        for _ in 0..200 {
            clock.note(FRAME, FRAME * 100);
        }
        assert_eq!(clock.lags(), None);
    }
}
