//! The time range that the timeline shows, and the ticks of its axis.

use std::time::Duration;

use ringside_engine::base::time::Instant;

/// The minimum length of a window: one microsecond.
const MIN_LENGTH_NANOS: u64 = 1_000;
/// The maximum length of a window: 100 days.
const MAX_LENGTH_NANOS: u64 = 100 * 86_400 * NANOS_PER_SECOND;
const NANOS_PER_SECOND: u64 = 1_000_000_000;

/// A range of virtual time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TimeWindow {
    pub from: Instant,
    /// Always later than `from`.
    pub to: Instant,
}

impl TimeWindow {
    /// Creates a window that starts at `from`. The length is clamped to between a microsecond and 100 days.
    pub fn new(from: Instant, len: Duration) -> Self {
        let nanos = len.as_nanos().clamp(MIN_LENGTH_NANOS.into(), MAX_LENGTH_NANOS.into()) as u64;
        Self { from, to: from + Duration::from_nanos(nanos) }
    }

    pub fn length(self) -> Duration {
        self.to.since(self.from)
    }

    /// Whether the window contains `at`. Both ends are inclusive.
    pub fn contains(self, at: Instant) -> bool {
        self.from <= at && at <= self.to
    }

    /// Zooms out (`factor` below 1) or in (above 1). The time `at` keeps its position on the screen.
    pub fn zoom_at(&mut self, at: Instant, factor: f64) {
        let len = self.length_nanos();
        if !factor.is_finite() || factor <= 0.0 {
            return;
        }
        let new_len = (len / factor).clamp(MIN_LENGTH_NANOS as f64, MAX_LENGTH_NANOS as f64);
        let fraction = (at.nanos() as f64 - self.from.nanos() as f64) / len;
        let from = at.nanos() as f64 - fraction * new_len;
        *self = Self::new(
            Instant::from_nanos(from.max(0.0).round() as u64),
            Duration::from_nanos(new_len as u64),
        );
    }

    /// Moves the window by a fraction of its length, backwards if negative, but never to before the start.
    pub fn pan(&mut self, fraction: f64) {
        let len = self.length();
        let from = self.from.nanos() as f64 + fraction * self.length_nanos();
        *self = Self::new(Instant::from_nanos(from.max(0.0).round() as u64), len);
    }

    /// Up to `max_ticks` ticks at round times, with their labels.
    pub fn ticks(self, max_ticks: f64) -> Vec<(Instant, String)> {
        let step = tick_step(self, max_ticks.max(1.0)).max(1);
        let mut ticks = Vec::new();
        let mut next = Some(self.from.nanos().div_ceil(step).saturating_mul(step));
        while let Some(at) = next.filter(|&at| at <= self.to.nanos()) {
            ticks.push((Instant::from_nanos(at), format_tick(Instant::from_nanos(at), step)));
            next = at.checked_add(step);
        }
        ticks
    }

    pub(super) fn length_nanos(self) -> f64 {
        (self.to.nanos().saturating_sub(self.from.nanos())).max(1) as f64
    }
}

/// The distance between ticks in nanoseconds: a round number such that at most `max_ticks` fit into the
/// window.
fn tick_step(window: TimeWindow, max_ticks: f64) -> u64 {
    let min_step = window.length_nanos() / max_ticks.max(1.0);
    let fractions = (0..9).flat_map(|power| [1, 2, 5].map(|multiple| multiple * 10_u64.pow(power)));
    let step_seconds =
        [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1_800, 3_600, 7_200, 21_600, 43_200, 86_400];
    let mut round_steps = fractions.chain(step_seconds.map(|seconds| seconds * NANOS_PER_SECOND));
    round_steps.find(|&step| step as f64 >= min_step).unwrap_or_else(|| {
        (min_step / (86_400 * NANOS_PER_SECOND) as f64).ceil() as u64 * 86_400 * NANOS_PER_SECOND
    })
}

/// Formats a tick for an axis with this step: `0:10`, `1:30`, `0:42.18`. With steps below a millisecond, it
/// shows the time since the last full millisecond: `+250µs`.
fn format_tick(at: Instant, step: u64) -> String {
    const NANOS_PER_MILLI: u64 = 1_000_000;
    if step < NANOS_PER_MILLI {
        let sub_milli_nanos = at.nanos() % NANOS_PER_MILLI;
        return match (sub_milli_nanos, step) {
            (0, _) => at.format_stopwatch(3),
            (_, 1_000..) => format!("+{}µs", sub_milli_nanos / 1_000),
            _ => format!("+{}ns", sub_milli_nanos),
        };
    }
    let decimals = if step >= NANOS_PER_SECOND { 0 } else { 9 - step.ilog10() as usize };
    at.format_stopwatch(decimals)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(nanos: u64) -> Instant {
        Instant::from_nanos(nanos)
    }

    #[test]
    fn zooming_keeps_the_instant_under_the_pointer() {
        let mut window = TimeWindow::new(at(40 * NANOS_PER_SECOND), Duration::from_secs(60));
        let fraction = |window: TimeWindow| (55.0 * 1e9 - window.from.nanos() as f64) / window.length_nanos();
        let before = fraction(window);
        for _ in 0..12 {
            window.zoom_at(at(55 * NANOS_PER_SECOND), 1.7);
            assert!((fraction(window) - before).abs() < 1e-3, "{window:?}");
        }
        for _ in 0..200 {
            window.zoom_at(at(55 * NANOS_PER_SECOND), 2.0);
        }
        assert_eq!(window.length(), Duration::from_micros(1), "no shorter than a microsecond");
        for _ in 0..200 {
            window.zoom_at(at(55 * NANOS_PER_SECOND), 0.5);
        }
        assert_eq!((window.from, window.length()), (Instant::START, Duration::from_nanos(MAX_LENGTH_NANOS)));
        let before = window;
        [0.0, -1.0, f64::NAN].into_iter().for_each(|factor| window.zoom_at(at(1), factor));
        assert_eq!(window, before, "no such factor");
    }

    #[test]
    fn panning_stops_at_the_start() {
        let mut window = TimeWindow::new(at(10 * NANOS_PER_SECOND), Duration::from_secs(100));
        window.pan(0.5);
        assert_eq!(window.from, at(60 * NANOS_PER_SECOND));
        window.pan(-2.0);
        assert_eq!((window.from, window.to), (Instant::START, at(100 * NANOS_PER_SECOND)));
    }

    #[test]
    fn ticks_are_round_numbers_down_to_nanoseconds() {
        let step = |nanos: u64| tick_step(TimeWindow::new(at(0), Duration::from_nanos(nanos)), 8.0);
        assert_eq!(step(60 * NANOS_PER_SECOND), 10 * NANOS_PER_SECOND);
        assert_eq!(step(600 * NANOS_PER_SECOND), 120 * NANOS_PER_SECOND);
        assert_eq!(step(2 * NANOS_PER_SECOND), 500_000_000);
        assert_eq!(step(1_000), 200);
        assert_eq!(step(90 * 86_400 * NANOS_PER_SECOND), 12 * 86_400 * NANOS_PER_SECOND);
        assert_eq!(format_tick(at(0), NANOS_PER_SECOND), "0:00");
        assert_eq!(format_tick(at(90 * NANOS_PER_SECOND), 30 * NANOS_PER_SECOND), "1:30");
        assert_eq!(format_tick(at(120 * NANOS_PER_SECOND), 30 * NANOS_PER_SECOND), "2:00");
        assert_eq!(format_tick(at(7_200 * NANOS_PER_SECOND), 3_600 * NANOS_PER_SECOND), "2:00:00");
        assert_eq!(format_tick(at(42_180_000_000), 20_000_000), "0:42.18");
        assert_eq!(format_tick(at(60_050_000_000), 50_000_000), "1:00.05");
        assert_eq!(format_tick(at(42_180_250_000), 50_000), "+250µs");
        assert_eq!(format_tick(at(42_180_000_000), 50_000), "0:42.180");
        assert_eq!(format_tick(at(42_180_000_200), 200), "+200ns");
    }
}
