//! Reads `null` and times as Go writes them.

use std::fmt;

use serde::Deserialize;
use serde::de::{Deserializer, Visitor};

use crate::base::time::WallTime;

/// Accepts `null`, which Go writes for an empty list or map.
#[derive(Default)]
pub struct OrNull<T>(pub T);

impl<'de, T: Deserialize<'de> + Default> Deserialize<'de> for OrNull<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Ok(Self(Option::deserialize(deserializer)?.unwrap_or_default()))
    }
}

/// An RFC 3339 time, parsed into Unix seconds. Go's zero time, an empty string and `null` give 0.
#[derive(Default)]
pub struct UnixSeconds(pub i64);

/// Go's `time.Time{}`: 0001-01-01T00:00:00Z.
const GO_ZERO_TIME_SECS: i64 = -62_135_596_800;

impl<'de> Deserialize<'de> for UnixSeconds {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let seconds = OptionalTime::deserialize(deserializer)?.0.map_or(0, WallTime::unix_secs);
        Ok(Self(if seconds == GO_ZERO_TIME_SECS { 0 } else { seconds }))
    }
}

/// An optional time, given in RFC 3339, in Go's default format, or as Unix seconds.
#[derive(Default)]
pub struct OptionalTime(pub Option<WallTime>);

impl<'de> Deserialize<'de> for OptionalTime {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct TimeVisitor;

        impl Visitor<'_> for TimeVisitor {
            type Value = OptionalTime;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("a time such as \"2026-08-22T10:11:12Z\"")
            }

            fn visit_unit<E>(self) -> Result<OptionalTime, E> {
                Ok(OptionalTime(None))
            }

            fn visit_i64<E>(self, seconds: i64) -> Result<OptionalTime, E> {
                // Beyond any real time, and small enough that ages can't overflow.
                const MAX_SECS: i64 = 1 << 48;

                Ok(OptionalTime(Some(WallTime::from_unix_secs(seconds.clamp(-MAX_SECS, MAX_SECS)))))
            }

            fn visit_u64<E: serde::de::Error>(self, seconds: u64) -> Result<OptionalTime, E> {
                i64::try_from(seconds)
                    .map_err(|_| E::custom("too many seconds"))
                    .and_then(|seconds| self.visit_i64(seconds))
            }

            fn visit_str<E: serde::de::Error>(self, text: &str) -> Result<OptionalTime, E> {
                match text {
                    "" => Ok(OptionalTime(None)),
                    text => match WallTime::parse_rfc3339(text) {
                        Ok(time) => Ok(OptionalTime(Some(time))),
                        Err(error) => parse_go_time(text)
                            .map(|time| OptionalTime(Some(time)))
                            .ok_or_else(|| E::custom(error)),
                    },
                }
            }
        }

        deserializer.deserialize_any(TimeVisitor)
    }
}

/// Parses a time in Go's default format, which older status pages use: `2021-03-01 10:00:00.5 +0000 UTC`. A
/// zone name without a numeric offset is only accepted if it is UTC or GMT, since the offsets of other zones
/// are unknown.
pub fn parse_go_time(text: &str) -> Option<WallTime> {
    let mut fields = text.split_whitespace();
    let (date, time, offset) = (fields.next()?, fields.next()?, fields.next()?);
    let (hours, minutes) = match offset {
        "UTC" | "GMT" => ("+00", "00"),
        offset => offset.split_at_checked(3)?,
    };
    let minutes = if minutes.is_empty() { "00" } else { minutes };
    WallTime::parse_rfc3339(&format!("{date}T{time}{hours}:{minutes}")).ok()
}
