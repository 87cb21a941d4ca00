//! Wall-clock time, and the virtual time of a simulation.

use std::ops::Add;
use std::time::Duration;

use time::OffsetDateTime;
use time::format_description::well_known::{Rfc2822, Rfc3339};

use crate::base::go::duration;
use crate::base::numbers::format_short_number;
use crate::base::text::plural_without_separators;

/// A wall-clock time in nanoseconds since 1970-01-01T00:00:00Z; may be negative.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct WallTime {
    unix_nanos: i128,
}

/// A point in virtual time: nanoseconds since the start of the simulation.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, serde::Serialize, serde::Deserialize,
)]
#[serde(transparent)]
pub struct Instant {
    nanos: u64,
}

impl Instant {
    /// The start of the simulation.
    pub const START: Self = Self { nanos: 0 };

    /// Later than any event (584 years).
    pub const NEVER: Self = Self { nanos: u64::MAX };

    pub const fn from_nanos(nanos: u64) -> Self {
        Self { nanos }
    }

    /// Nanoseconds since the start.
    pub const fn nanos(self) -> u64 {
        self.nanos
    }

    /// Time since `earlier`; zero if `earlier` is after `self`.
    pub const fn since(self, earlier: Self) -> Duration {
        Duration::from_nanos(self.nanos.saturating_sub(earlier.nanos))
    }

    /// Formats the time since the start like a stopwatch, with `decimals` fractional digits: `1:02.180`, or
    /// `1:00:00` after an hour.
    pub fn format_stopwatch(self, decimals: usize) -> String {
        let (seconds, subsec_nanos) = (self.nanos / 1_000_000_000, self.nanos % 1_000_000_000);
        let (hours, minutes, seconds) = (seconds / 3_600, seconds / 60 % 60, seconds % 60);
        let fraction = if decimals == 0 {
            String::new()
        } else {
            format!(".{}", &format!("{subsec_nanos:09}")[..decimals.min(9)])
        };
        match hours {
            0 => format!("{minutes}:{seconds:02}{fraction}"),
            _ => format!("{hours}:{minutes:02}:{seconds:02}{fraction}"),
        }
    }

    /// Formats the time since the start like a stopwatch, with milliseconds only if they aren't zero: `1:00`,
    /// `1:02.180`.
    pub fn format_compact(self) -> String {
        self.format_stopwatch(if self.nanos % 1_000_000_000 < 1_000_000 { 0 } else { 3 })
    }

    /// Parses a stopwatch time such as `0:50` (see `format_stopwatch`), or a duration since the start, such
    /// as `1m30s`.
    pub fn parse(text: &str) -> Option<Self> {
        let text = text.trim();
        let Some((hours_and_minutes, seconds)) = text.rsplit_once(':') else {
            return Some(Self::START + duration::parse(text).ok()?);
        };
        let (hours, minutes) = hours_and_minutes.split_once(':').unwrap_or(("0", hours_and_minutes));
        let is_number = |part: &str| part.starts_with(|c: char| c.is_ascii_digit());
        if ![hours, minutes, seconds].into_iter().all(is_number) {
            return None;
        }
        Some(Self::START + duration::parse(&format!("{hours}h{minutes}m{seconds}s")).ok()?)
    }

    /// Goes back by `duration`, but not before the start.
    #[must_use]
    pub fn saturating_sub(self, duration: Duration) -> Self {
        Self { nanos: self.nanos.saturating_sub(saturating_nanos(duration)) }
    }

    /// Saturates at [`Self::NEVER`].
    #[inline]
    pub(crate) const fn add_nanos(self, nanos: u64) -> Self {
        Self { nanos: self.nanos.saturating_add(nanos) }
    }
}

impl Add<Duration> for Instant {
    type Output = Self;

    /// Saturates at [`Instant::NEVER`].
    fn add(self, duration: Duration) -> Self {
        self.add_nanos(saturating_nanos(duration))
    }
}

/// A duration in nanoseconds, saturating at `u64::MAX`. Avoids 128-bit arithmetic, which is slow in a
/// browser.
#[inline]
pub(crate) const fn saturating_nanos(duration: Duration) -> u64 {
    const NANOS_PER_SECOND: u64 = 1_000_000_000;

    if duration.as_secs() > u64::MAX / NANOS_PER_SECOND {
        return u64::MAX;
    }
    (duration.as_secs() * NANOS_PER_SECOND).saturating_add(duration.subsec_nanos() as u64)
}

/// The styles in which durations are displayed to the user. For the format that Loki itself prints, use
/// [`duration`] and [`format_age`]; for a point in simulated time, use [`Instant::format_stopwatch`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum DurationStyle {
    /// Rounded, with the unit spelled out, for a sentence: `76 seconds`, `5 minutes`, `3 hours`.
    Words,
    /// Rounded like `Words`, for a table cell: `76 s`, `5 min`, `3 h`.
    Short,
    /// For an average over several simulation runs: `76 seconds`, `about 4 minutes`.
    Approximate,
    /// With a decimal, for results that are compared: `58 seconds`, `2.8 minutes`, `36 hours`.
    Decimal,
    /// Never rounded, for the value of a setting: `a minute`, `40 seconds`, `2m30s`.
    Exact,
    /// Counts only full minutes, hours or days, as a running clock does: `47 s`, `3 min`, `2 days`.
    Elapsed,
    /// As `kubectl` prints an age: `45s`, `4m10s`, `12m`, `3h`, `9d`.
    Kubernetes,
}

impl DurationStyle {
    // Inlined, so that a figure’s WASM module contains only the styles that it uses.
    #[inline(always)]
    pub fn format(self, time: Duration) -> String {
        match self {
            Self::Words => {
                let (number, unit, _) = round_to_unit(time);
                plural_without_separators(number as usize, unit)
            }
            Self::Short => {
                let (number, _, symbol) = round_to_unit(time);
                format!("{number}\u{202f}{symbol}")
            }
            Self::Approximate if time.as_secs() < 100 => {
                plural_without_separators(time.as_secs() as usize, "second")
            }
            Self::Approximate => format!("about {:.0} minutes", time.as_secs_f64() / 60.0),
            Self::Decimal => format_decimal(time),
            Self::Exact => format_exact(time),
            Self::Elapsed => format_elapsed(time),
            Self::Kubernetes => format_kubernetes(time),
        }
    }
}

/// Rounds to a whole number of seconds, minutes or hours. Returns `(number, unit name, unit symbol)`.
const fn round_to_unit(time: Duration) -> (u64, &'static str, &'static str) {
    match time.as_secs() {
        seconds @ 0..=120 => (seconds, "second", "s"),
        seconds @ 121..5_400 => ((seconds + 30) / 60, "minute", "min"),
        seconds => (seconds.saturating_add(1_800) / 3_600, "hour", "h"),
    }
}

fn format_decimal(time: Duration) -> String {
    let seconds = time.as_secs_f64();
    let (number, unit) = match seconds {
        ..100.0 => (format!("{seconds:.0}"), "second"),
        ..6000.0 => (format_short_number(seconds / 60.0), "minute"),
        ..259_200.0 => (format_short_number(seconds / 3600.0), "hour"),
        _ => (format_short_number(seconds / 86_400.0), "day"),
    };
    format!("{number} {unit}{}", if number == "1" { "" } else { "s" })
}

fn format_exact(time: Duration) -> String {
    match (time.as_secs(), time.subsec_nanos()) {
        (60, 0) => "a minute".into(),
        (seconds, 0) if seconds > 0 && seconds % 60 == 0 => format!("{} minutes", seconds / 60),
        (seconds, 0) if seconds > 1 && seconds < 120 => format!("{seconds} seconds"),
        _ => duration::format(time),
    }
}

fn format_elapsed(time: Duration) -> String {
    match time.saturating_add(Duration::from_millis(500)).as_secs() {
        seconds @ 0..120 => format!("{seconds} s"),
        seconds @ 120..7_200 => format!("{} min", seconds / 60),
        seconds @ 7_200..172_800 => format!("{} h", seconds / 3_600),
        seconds => format!("{} days", seconds / 86_400),
    }
}

fn format_kubernetes(age: Duration) -> String {
    match age.as_secs() {
        seconds @ ..120 => format!("{seconds}s"),
        seconds @ 120..600 if seconds % 60 > 0 => format!("{}m{}s", seconds / 60, seconds % 60),
        seconds @ ..10_800 => format!("{}m", seconds / 60),
        seconds @ ..172_800 => format!("{}h", seconds / 3_600),
        seconds => format!("{}d", seconds / 86_400),
    }
}

/// Formats an age, rounded up to tenths of a second, so that an age just over a limit doesn't look equal to
/// the limit.
pub fn format_age(age: Duration) -> String {
    const RESOLUTION: Duration = Duration::from_millis(100);

    let tenths = age.as_nanos().div_ceil(RESOLUTION.as_nanos());
    duration::format(Duration::from_millis(tenths.saturating_mul(RESOLUTION.as_millis()) as u64))
}

/// The text is not an RFC 3339 time.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{text:?} is not an RFC 3339 time such as 2026-08-22T10:11:12Z: {reason}")]
pub struct TimeError {
    text: String,
    reason: String,
}

impl WallTime {
    /// The instant `seconds` after 1970-01-01T00:00:00Z.
    pub const fn from_unix_secs(seconds: i64) -> Self {
        Self { unix_nanos: seconds as i128 * 1_000_000_000 }
    }

    /// The instant `nanos` after 1970-01-01T00:00:00Z.
    pub const fn from_unix_nanos(nanos: i128) -> Self {
        Self { unix_nanos: nanos }
    }

    /// Parses RFC 3339, with any offset and any number of fractional digits.
    pub fn parse_rfc3339(text: &str) -> Result<Self, TimeError> {
        OffsetDateTime::parse(text, &Rfc3339)
            .map(|parsed| Self { unix_nanos: parsed.unix_timestamp_nanos() })
            .map_err(|error| TimeError { text: text.chars().take(80).collect(), reason: error.to_string() })
    }

    /// Parses an HTTP date: `Tue, 01 Dec 2026 15:56:59 GMT`.
    pub fn parse_http_date(text: &str) -> Option<Self> {
        let parsed = OffsetDateTime::parse(text, &Rfc2822).ok()?;
        Some(Self { unix_nanos: parsed.unix_timestamp_nanos() })
    }

    /// Formats as RFC 3339 in UTC. Times beyond the year 9999 are formatted as Unix seconds.
    pub fn to_rfc3339(self) -> String {
        OffsetDateTime::from_unix_timestamp_nanos(self.unix_nanos)
            .ok()
            .and_then(|instant| instant.format(&Rfc3339).ok())
            .unwrap_or_else(|| format!("@{}", self.unix_secs()))
    }

    /// Formats the time of day, such as `03:12:41`, in UTC as Loki's logs do.
    pub fn format_time_of_day(self) -> String {
        let text = self.to_rfc3339();
        text.get(11..19).map_or(text.clone(), str::to_owned)
    }

    /// Whole seconds since 1970, rounded down (`time.Time.Unix`).
    pub const fn unix_secs(self) -> i64 {
        self.unix_nanos.div_euclid(1_000_000_000) as i64
    }

    /// Nanoseconds since 1970.
    pub const fn unix_nanos(self) -> i128 {
        self.unix_nanos
    }

    /// Adds `nanos`, which may be negative.
    pub const fn add_nanos(self, nanos: i64) -> Self {
        Self { unix_nanos: self.unix_nanos + nanos as i128 }
    }

    /// Time since `earlier`; `None` if `earlier` is after `self`.
    pub fn since(self, earlier: Self) -> Option<Duration> {
        let nanos = self.unix_nanos - earlier.unix_nanos;
        u64::try_from(nanos).ok().map(Duration::from_nanos).or((nanos > 0).then_some(Duration::MAX))
    }
}

/// The age of a heartbeat, such as `75 s`. Only whole seconds count, because a ring's timestamps have no others.
pub fn format_heartbeat_age(age: Duration) -> String {
    DurationStyle::Elapsed.format(Duration::from_secs(age.as_secs()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_longest_age_can_be_formatted() {
        assert!(DurationStyle::Elapsed.format(Duration::MAX).ends_with(" days"));
    }

    #[test]
    fn stopwatch_format_omits_zero_hours() {
        let at = Instant::from_nanos;
        assert_eq!(at(62_180_999_999).format_stopwatch(3), "1:02.180");
        assert_eq!(at(5_000_000_000).format_stopwatch(0), "0:05");
        assert_eq!(at(3_600_000_000_000).format_stopwatch(0), "1:00:00");
        assert_eq!(
            [60_000_000_001, 62_180_000_000].map(|nanos| at(nanos).format_compact()),
            ["1:00", "1:02.180"]
        );
    }

    #[test]
    fn parses_stopwatch_times_and_durations() {
        for nanos in [0, 50_000_000_000, 62_180_000_000, 3_661_000_000_000] {
            let at = Instant::from_nanos(nanos);
            assert_eq!(Instant::parse(&at.format_stopwatch(3)), Some(at));
        }
        assert_eq!(Instant::parse(" 1m30s "), Some(Instant::from_nanos(90_000_000_000)));
        for text in ["", ":", "1:", ":5", "1:2:3:4", "heal", "0:-5", "50", "1:5s"] {
            assert_eq!(Instant::parse(text), None, "{text:?}");
        }
    }

    #[test]
    fn ages_are_rounded_up() {
        assert_eq!(format_age(Duration::from_millis(60_001)), "1m0.1s");
        assert_eq!(format_age(Duration::from_nanos(60_000_000_001)), "1m0.1s");
        assert_eq!(format_age(Duration::from_secs(60)), "1m0s");
        assert_eq!(format_age(Duration::from_millis(14_577)), "14.6s");
    }

    #[test]
    fn each_style_picks_its_own_unit_and_rounding() {
        use DurationStyle::{Approximate, Decimal, Elapsed, Exact, Kubernetes, Short, Words};
        for (style, texts) in [
            (Words, ["1 second", "60 seconds", "90 seconds", "3 minutes", "2 hours"]),
            (Short, ["1\u{202f}s", "60\u{202f}s", "90\u{202f}s", "3\u{202f}min", "2\u{202f}h"]),
            (Approximate, ["1 second", "60 seconds", "90 seconds", "about 3 minutes", "about 120 minutes"]),
            (Decimal, ["1 second", "60 seconds", "90 seconds", "2.8 minutes", "2 hours"]),
            (Exact, ["1s", "a minute", "90 seconds", "2m46s", "120 minutes"]),
            (Elapsed, ["1 s", "60 s", "90 s", "2 min", "2 h"]),
            (Kubernetes, ["1s", "60s", "90s", "2m46s", "120m"]),
        ] {
            assert_eq!(
                [1, 60, 90, 166, 7_200].map(|seconds| style.format(Duration::from_secs(seconds))),
                texts
            );
        }
    }

    #[test]
    fn wall_times_parse_and_format_in_utc() {
        let instant = WallTime::parse_rfc3339("2026-11-22T10:55:03.094612473+01:00").unwrap();
        assert_eq!(instant.to_rfc3339(), "2026-11-22T09:55:03.094612473Z");
        assert_eq!(instant.unix_secs(), 1_795_341_303);
        assert_eq!(WallTime::from_unix_secs(-1).to_rfc3339(), "1969-12-31T23:59:59Z");
        assert_eq!(WallTime::from_unix_secs(i64::MAX).to_rfc3339(), "@9223372036854775807");
        assert!(WallTime::parse_rfc3339("2026-11-22").is_err());
        let date = WallTime::parse_http_date("Tue, 01 Dec 2026 15:56:59 GMT").map(WallTime::to_rfc3339);
        assert_eq!(date.as_deref(), Some("2026-12-01T15:56:59Z"));
        assert_eq!(WallTime::parse_http_date("x"), None);
    }

    #[test]
    fn since_is_none_for_a_future_time() {
        let (early, late) = (WallTime::from_unix_secs(5), WallTime::from_unix_secs(7));
        assert_eq!(late.since(early), Some(Duration::from_secs(2)));
        assert_eq!(early.since(late), None);
    }
}
