//! `LogTime`, the timestamp of a log line, and its parsing from the formats that logs use.

use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::base::time::WallTime;

/// Nanoseconds since 1970-01-01T00:00:00Z; RFC 3339 in JSON.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct LogTime(pub i64);

pub(super) const NANOS_PER_SEC: i64 = 1_000_000_000;

/// A value outside these years isn't treated as a timestamp.
const PLAUSIBLE_YEARS: std::ops::Range<i64> = 2000..2200;

impl LogTime {
    #[must_use]
    pub const fn plus_secs(self, seconds: i64) -> Self {
        Self(self.0.saturating_add(seconds.saturating_mul(NANOS_PER_SEC)))
    }

    /// The result is negative if `earlier` is actually later.
    pub const fn seconds_since(self, earlier: Self) -> i64 {
        self.0.saturating_sub(earlier.0) / NANOS_PER_SEC
    }

    /// Parses a timestamp: RFC 3339, also with a space instead of `T` and without an offset (then UTC), or seconds,
    /// milliseconds, microseconds or nanoseconds since 1970.
    pub fn parse(text: &str) -> Option<Self> {
        let bytes = text.as_bytes();
        if bytes.len() >= 9 && bytes.iter().all(|b| b.is_ascii_digit() || *b == b'.') {
            return parse_unix_time(text);
        }
        if bytes.len() < 19 || !text.is_ascii() || bytes[4] != b'-' || bytes[7] != b'-' || bytes[13] != b':' {
            return None;
        }
        let number_at = |range: std::ops::Range<usize>| text.get(range)?.parse::<i64>().ok();
        let (year, month, day) = (number_at(0..4)?, number_at(5..7)?, number_at(8..10)?);
        let (hour, minute, second) = (number_at(11..13)?, number_at(14..16)?, number_at(17..19)?);
        if !matches!(bytes[10], b'T' | b't' | b' ')
            || !PLAUSIBLE_YEARS.contains(&year)
            || !(1..=12).contains(&month)
        {
            return None;
        }
        if !(1..=31).contains(&day) || hour > 23 || minute > 59 || second > 60 {
            return None;
        }
        let mut rest = &text[19..];
        let mut nanos = 0;
        if let Some(fraction) = rest.strip_prefix(['.', ',']) {
            let digit_count = fraction.bytes().take_while(u8::is_ascii_digit).count();
            for index in 0..9 {
                let digit = fraction.as_bytes().get(index).filter(|_| index < digit_count);
                nanos = nanos * 10 + digit.map_or(0, |b| i64::from(b - b'0'));
            }
            rest = &fraction[digit_count..];
        }
        let utc_offset_secs = match rest.trim_start().as_bytes() {
            [] | [b'Z' | b'z', ..] => 0,
            [sign @ (b'+' | b'-'), h1, h2, minutes @ ..] if h1.is_ascii_digit() && h2.is_ascii_digit() => {
                let minutes = minutes.strip_prefix(b":").unwrap_or(minutes);
                let two_digits = |pair: &[u8]| i64::from(pair[0] - b'0') * 10 + i64::from(pair[1] - b'0');
                let minute_digits = minutes.get(..2).filter(|pair| pair.iter().all(u8::is_ascii_digit));
                let seconds = two_digits(&[*h1, *h2]) * 3600 + minute_digits.map_or(0, two_digits) * 60;
                if *sign == b'-' { -seconds } else { seconds }
            }
            _ => return None,
        };
        let seconds = days_since_epoch(year, month, day) * 86_400 + hour * 3600 + minute * 60 + second
            - utc_offset_secs;
        Some(Self(seconds * NANOS_PER_SEC + nanos))
    }

    /// Formats the time of day in UTC, to the second: `10:16:12`.
    pub fn time_of_day(self) -> String {
        let secs_of_day = self.0.div_euclid(NANOS_PER_SEC).rem_euclid(86_400);
        format!("{:02}:{:02}:{:02}", secs_of_day / 3600, secs_of_day / 60 % 60, secs_of_day % 60)
    }

    /// Formats the time as RFC 3339 in UTC, to the second.
    pub fn to_rfc3339(self) -> String {
        WallTime::from_unix_secs(self.0.div_euclid(NANOS_PER_SEC)).to_rfc3339()
    }
}

impl Serialize for LogTime {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&WallTime::from_unix_nanos(self.0.into()).to_rfc3339())
    }
}

impl<'de> Deserialize<'de> for LogTime {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = String::deserialize(deserializer)?;
        Self::parse(&text).ok_or_else(|| D::Error::custom("not an RFC 3339 time"))
    }
}

/// Returns the earlier of two optional times. `Option::min` would return `None` if either is unknown.
pub(super) fn earliest(a: Option<LogTime>, b: Option<LogTime>) -> Option<LogTime> {
    a.into_iter().chain(b).min()
}

/// Whether both times are known, and `to` is at least `seconds` after `from`.
pub(super) fn is_at_least_apart(from: Option<LogTime>, to: Option<LogTime>, seconds: i64) -> bool {
    from.is_some_and(|from| to >= Some(from.plus_secs(seconds)))
}

/// Parses a Unix timestamp, and infers its unit from the number of digits.
fn parse_unix_time(text: &str) -> Option<LogTime> {
    let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
    let nanos_per_unit = match whole.len() {
        9..=10 => NANOS_PER_SEC,
        13 => 1_000_000,
        16 => 1_000,
        19 => 1,
        _ => return None,
    };
    let nanos = whole.parse::<i64>().ok()?.checked_mul(nanos_per_unit)?;
    let fraction_nanos = match (nanos_per_unit, fraction.is_empty()) {
        (NANOS_PER_SEC, false) => {
            format!("{:0<9}", fraction.get(..fraction.len().min(9))?).parse::<i64>().ok()?
        }
        _ => 0,
    };
    let time = LogTime(nanos.checked_add(fraction_nanos)?);
    (946_684_800..7_258_118_400).contains(&(time.0 / NANOS_PER_SEC)).then_some(time)
}

/// Returns the number of days from 1970-01-01 to a Gregorian date.
fn days_since_epoch(year: i64, month: i64, day: i64) -> i64 {
    let year = if month <= 2 { year - 1 } else { year };
    let year_of_era = year.rem_euclid(400);
    let day_of_year = (153 * ((month + 9) % 12) + 2) / 5 + day - 1;
    year.div_euclid(400) * 146_097 + year_of_era * 365 + year_of_era / 4 - year_of_era / 100 + day_of_year
        - 719_468
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parsing_agrees_with_the_time_crate() {
        for text in
            ["2026-11-22T10:15:37.438123456Z", "2024-02-29T23:59:59+05:30", "2100-03-01T00:00:00-08:00"]
        {
            let expected = WallTime::parse_rfc3339(text).unwrap().unix_nanos();
            assert_eq!(LogTime::parse(text).map(|time| i128::from(time.0)), Some(expected), "{text}");
        }
        let utc = LogTime::parse("2026-11-22T10:15:37.5Z");
        for equivalent in
            ["2026-11-22 10:15:37.5", "2026-11-22 10:15:37,500 +0000", "1795342537500", "1795342537.5"]
        {
            assert_eq!(LogTime::parse(equivalent), utc, "{equivalent}");
        }
    }

    #[test]
    fn invalid_times_are_rejected() {
        for text in ["", "2026", "9999999999999999999", "2026-13-01T00:00:00Z", "127.0.0.1", "12345678901"] {
            assert_eq!(LogTime::parse(text), None, "{text}");
        }
    }

    #[test]
    fn json_round_trips_as_rfc_3339() {
        let time = LogTime::parse("2026-11-22T10:15:37.438Z").unwrap();
        let json = serde_json::to_string(&time).unwrap();
        assert_eq!(json, "\"2026-11-22T10:15:37.438Z\"");
        assert_eq!(serde_json::from_str::<LogTime>(&json).unwrap(), time);
    }
}
