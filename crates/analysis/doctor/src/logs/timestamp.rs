//! `LogTime`, the timestamp of a log line, and its parsing from the formats that logs use.

use ringside_engine::base::time::WallTime;
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// Nanoseconds since 1970-01-01T00:00:00Z; RFC 3339 in JSON.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct LogTime(pub i64);

pub(super) const NANOS_PER_SEC: i64 = 1_000_000_000;

/// A value outside the years 2000 to 2199 isn't treated as a timestamp.
const PLAUSIBLE_SECS: std::ops::Range<i64> = 946_684_800..7_258_118_400;

impl LogTime {
    #[must_use]
    pub(crate) const fn plus_secs(self, seconds: i64) -> Self {
        Self(self.0.saturating_add(seconds.saturating_mul(NANOS_PER_SEC)))
    }

    /// The result is negative if `earlier` is actually later.
    pub(crate) const fn seconds_since(self, earlier: Self) -> i64 {
        self.0.saturating_sub(earlier.0) / NANOS_PER_SEC
    }

    /// Parses a timestamp: RFC 3339, also with a space instead of `T` and without an offset (then UTC), or seconds,
    /// milliseconds, microseconds or nanoseconds since 1970.
    pub fn parse(text: &str) -> Option<Self> {
        let nanos = if text.as_bytes().get(13) == Some(&b':') {
            let parse = |text: &str| WallTime::parse_rfc3339(text).ok();
            parse(text).or_else(|| parse(&normalize(text)?))?.unix_nanos().try_into().ok()?
        } else {
            parse_unix_nanos(text)?
        };
        PLAUSIBLE_SECS.contains(&(nanos / NANOS_PER_SEC)).then_some(Self(nanos))
    }

    /// Formats the time of day in UTC, to the second: `10:16:12`.
    pub fn time_of_day(self) -> String {
        WallTime::from_unix_nanos(self.0.into()).format_time_of_day()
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
fn parse_unix_nanos(text: &str) -> Option<i64> {
    let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
    let nanos_per_unit = match whole.len() {
        9..=10 => NANOS_PER_SEC,
        13 => 1_000_000,
        16 => 1_000,
        19 => 1,
        _ => return None,
    };
    let nanos = whole.parse::<i64>().ok()?.checked_mul(nanos_per_unit)?;
    let billionths: u32 = format!("{fraction:0<9.9}").parse().ok()?;
    nanos.checked_add(i64::from(billionths) * nanos_per_unit / NANOS_PER_SEC)
}

/// Rewrites a decimal comma, and an offset that is missing or has no colon, as RFC 3339 wants them.
fn normalize(text: &str) -> Option<String> {
    let zone = text.get(19..)?.trim_start_matches(|c| matches!(c, '0'..='9' | '.' | ','));
    let time = text.strip_suffix(zone)?.trim_end_matches(['.', ',']).replace(',', ".");
    let zone = zone.trim_start().replace(':', "");
    if zone.is_empty() || zone.starts_with(['Z', 'z']) {
        return Some(time + "Z");
    }
    let minutes = zone.get(3..5).filter(|digits| digits.parse::<u8>().is_ok());
    Some(format!("{time}{}:{}", zone.get(..3)?, minutes.unwrap_or("00")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_spelling_of_a_time_gives_the_same_instant() {
        let utc = Some(LogTime(1_795_342_537_500_000_000));
        for equivalent in [
            "2026-11-22T10:15:37.5Z",
            "2026-11-22T10:15:37.5Z:",
            "2026-11-22T15:45:37.5+0530",
            "2026-11-22T02:15:37.5-08",
            "2026-11-22 11:15:37.5 +0100 CET",
            "2026-11-22 10:15:37.5",
            "2026-11-22 10:15:37,500 +0000",
            "1795342537500",
            "1795342537.5",
        ] {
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
