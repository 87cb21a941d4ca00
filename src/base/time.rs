//! Wall-clock time, and the virtual time of a simulation.

use std::ops::Add;
use std::time::Duration;

use time::OffsetDateTime;
use time::format_description::well_known::{Rfc2822, Rfc3339};

use crate::base::go::duration;

/// A wall-clock time in nanoseconds since 1970-01-01T00:00:00Z; may be negative.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct WallTime {
    unix_nanos: i128,
}

/// A point in virtual time: nanoseconds since the start of the simulation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Instant {
    nanos: u64,
}

impl Instant {
    /// The start of a run.
    pub const START: Self = Self { nanos: 0 };

    /// Later than any event (584 years).
    pub const NEVER: Self = Self { nanos: u64::MAX };

    /// `nanos` after the start.
    pub const fn from_nanos(nanos: u64) -> Self {
        Self { nanos }
    }

    /// Nanoseconds since the start.
    pub const fn nanos(self) -> u64 {
        self.nanos
    }

    /// Time since `earlier`; zero if that is later.
    pub const fn since(self, earlier: Self) -> Duration {
        Duration::from_nanos(self.nanos.saturating_sub(earlier.nanos))
    }

    /// `1:02.180` on a watch that starts with the run, with so many digits of a second; `1:00:00` after an hour.
    pub fn on_watch(self, digits: usize) -> String {
        let (seconds, rest) = (self.nanos / 1_000_000_000, self.nanos % 1_000_000_000);
        let (hours, minutes, seconds) = (seconds / 3_600, seconds / 60 % 60, seconds % 60);
        let fraction =
            if digits == 0 { String::new() } else { format!(".{}", &format!("{rest:09}")[..digits.min(9)]) };
        match hours {
            0 => format!("{minutes}:{seconds:02}{fraction}"),
            _ => format!("{hours}:{minutes:02}:{seconds:02}{fraction}"),
        }
    }

    /// The same with parts of a second only if there are any: `1:00`, `1:02.180`.
    pub fn in_short(self) -> String {
        self.on_watch(if self.nanos % 1_000_000_000 < 1_000_000 { 0 } else { 3 })
    }

    /// Reads what [`on_watch`](Self::on_watch) writes, such as `0:50`, or a duration since the start, such as `1m30s`.
    pub fn read(text: &str) -> Option<Self> {
        let text = text.trim();
        let Some((before, seconds)) = text.rsplit_once(':') else {
            return Some(Self::START + duration::parse(text).ok()?);
        };
        let (hours, minutes) = before.split_once(':').unwrap_or(("0", before));
        let is_number = |part: &str| part.starts_with(|letter: char| letter.is_ascii_digit());
        if ![hours, minutes, seconds].into_iter().all(is_number) {
            return None;
        }
        Some(Self::START + duration::parse(&format!("{hours}h{minutes}m{seconds}s")).ok()?)
    }

    /// Goes back by `duration`, but not before the start.
    #[must_use]
    pub fn before(self, duration: Duration) -> Self {
        Self { nanos: self.nanos.saturating_sub(nanos_of(duration)) }
    }

    /// So many nanoseconds later, but never later than [`Self::NEVER`].
    #[inline(always)]
    pub(crate) const fn after(self, nanos: u64) -> Self {
        Self { nanos: self.nanos.saturating_add(nanos) }
    }
}

impl Add<Duration> for Instant {
    type Output = Self;

    /// Never later than [`Instant::NEVER`].
    fn add(self, duration: Duration) -> Self {
        self.after(nanos_of(duration))
    }
}

/// A duration in nanoseconds, or `u64::MAX` if it has more. It needs no 128 bits, which are slow in a browser.
#[inline]
pub(crate) const fn nanos_of(duration: Duration) -> u64 {
    const SECOND: u64 = 1_000_000_000;

    if duration.as_secs() > u64::MAX / SECOND {
        return u64::MAX;
    }
    (duration.as_secs() * SECOND).saturating_add(duration.subsec_nanos() as u64)
}

/// An age as text, rounded up to tenths of a second, so that one just past its limit shows it.
pub fn age_text(age: Duration) -> String {
    const SHOWN: Duration = Duration::from_millis(100);

    let tenths = age.as_nanos().div_ceil(SHOWN.as_nanos());
    duration::format(Duration::from_millis(tenths.saturating_mul(SHOWN.as_millis()) as u64))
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

    /// Reads RFC 3339, with any offset and any number of fractional digits.
    pub fn parse_rfc3339(text: &str) -> Result<Self, TimeError> {
        OffsetDateTime::parse(text, &Rfc3339)
            .map(|parsed| Self { unix_nanos: parsed.unix_timestamp_nanos() })
            .map_err(|error| TimeError { text: text.chars().take(80).collect(), reason: error.to_string() })
    }

    /// Reads the date of an HTTP response: `Tue, 01 Dec 2026 15:56:59 GMT`.
    pub fn parse_http(text: &str) -> Option<Self> {
        let parsed = OffsetDateTime::parse(text, &Rfc2822).ok()?;
        Some(Self { unix_nanos: parsed.unix_timestamp_nanos() })
    }

    /// Writes RFC 3339 in UTC; instants beyond year 9999 are written as seconds.
    pub fn to_rfc3339(self) -> String {
        OffsetDateTime::from_unix_timestamp_nanos(self.unix_nanos)
            .ok()
            .and_then(|instant| instant.format(&Rfc3339).ok())
            .unwrap_or_else(|| format!("@{}", self.unix_secs()))
    }

    /// `03:12:41`, in UTC as in Loki's log.
    pub fn time_of_day(self) -> String {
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
    pub const fn offset(self, nanos: i64) -> Self {
        Self { unix_nanos: self.unix_nanos + nanos as i128 }
    }

    /// Time since `earlier`; `None` if that is later.
    pub fn since(self, earlier: Self) -> Option<Duration> {
        let nanos = self.unix_nanos - earlier.unix_nanos;
        u64::try_from(nanos).ok().map(Duration::from_nanos).or((nanos > 0).then_some(Duration::MAX))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_watch_shows_hours_only_after_the_first() {
        let at = Instant::from_nanos;
        assert_eq!(at(62_180_999_999).on_watch(3), "1:02.180");
        assert_eq!(at(5_000_000_000).on_watch(0), "0:05");
        assert_eq!(at(3_600_000_000_000).on_watch(0), "1:00:00");
        assert_eq!([60_000_000_001, 62_180_000_000].map(|nanos| at(nanos).in_short()), ["1:00", "1:02.180"]);
    }

    #[test]
    fn a_time_is_read_as_a_watch_shows_it_or_as_a_duration() {
        for nanos in [0, 50_000_000_000, 62_180_000_000, 3_661_000_000_000] {
            let at = Instant::from_nanos(nanos);
            assert_eq!(Instant::read(&at.on_watch(3)), Some(at));
        }
        assert_eq!(Instant::read(" 1m30s "), Some(Instant::from_nanos(90_000_000_000)));
        for text in ["", ":", "1:", ":5", "1:2:3:4", "heal", "0:-5", "50", "1:5s"] {
            assert_eq!(Instant::read(text), None, "{text:?}");
        }
    }

    #[test]
    fn an_age_just_past_its_limit_shows_it() {
        assert_eq!(age_text(Duration::from_millis(60_001)), "1m0.1s");
        assert_eq!(age_text(Duration::from_nanos(60_000_000_001)), "1m0.1s");
        assert_eq!(age_text(Duration::from_secs(60)), "1m0s");
        assert_eq!(age_text(Duration::from_millis(14_577)), "14.6s");
    }

    #[test]
    fn instants_read_and_print_in_utc() {
        let instant = WallTime::parse_rfc3339("2026-11-22T10:55:03.094612473+01:00").unwrap();
        assert_eq!(instant.to_rfc3339(), "2026-11-22T09:55:03.094612473Z");
        assert_eq!(instant.unix_secs(), 1_795_341_303);
        assert_eq!(WallTime::from_unix_secs(-1).to_rfc3339(), "1969-12-31T23:59:59Z");
        assert_eq!(WallTime::from_unix_secs(i64::MAX).to_rfc3339(), "@9223372036854775807");
        assert!(WallTime::parse_rfc3339("2026-11-22").is_err());
        let date = WallTime::parse_http("Tue, 01 Dec 2026 15:56:59 GMT").map(WallTime::to_rfc3339);
        assert_eq!(date.as_deref(), Some("2026-12-01T15:56:59Z"));
        assert_eq!(WallTime::parse_http("x"), None);
    }

    #[test]
    fn what_lies_ahead_was_not_yet() {
        let (early, late) = (WallTime::from_unix_secs(5), WallTime::from_unix_secs(7));
        assert_eq!(late.since(early), Some(Duration::from_secs(2)));
        assert_eq!(early.since(late), None);
    }
}
