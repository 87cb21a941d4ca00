//! Reads the times that people type in blocks and settings: `1m30s` as in Go, or `10 mins`.

use std::time::Duration;

use ringside_engine::base::go::duration;

/// The settings of a cluster that count seconds.
pub const SETTINGS_IN_SECONDS: [&str; 9] = [
    "heartbeat_timeout",
    "heartbeat_period",
    "grace_period",
    "max_chunk_age",
    "chunk_idle_period",
    "readiness_delay",
    "liveness_limit",
    "flush_time",
    "wal_replay",
];

pub fn parse_time(text: &str) -> Option<Duration> {
    let text = text.split_whitespace().collect::<String>().to_ascii_lowercase();
    let mut rest = text.as_str();
    let mut in_go_units = String::new();
    while !rest.is_empty() {
        let (number, tail) = rest.split_at(rest.find(char::is_alphabetic).unwrap_or(rest.len()));
        let (unit, tail) = tail.split_at(tail.find(|c: char| !c.is_alphabetic()).unwrap_or(tail.len()));
        in_go_units.extend([number, to_go_unit(unit)]);
        rest = tail;
    }
    duration::parse(&in_go_units).ok()
}

/// For a setting that counts in `unit`. `None` unless the text is a time, and a whole number of those.
pub fn parse_time_in(unit: Duration, text: &str) -> Option<u64> {
    let nanos = parse_time(text)?.as_nanos();
    let count = nanos.checked_div(unit.as_nanos())?;
    if count * unit.as_nanos() == nanos { count.try_into().ok() } else { None }
}

fn to_go_unit(word: &str) -> &str {
    match word.strip_suffix('s').unwrap_or(word) {
        "hour" | "hr" => "h",
        "minute" | "min" => "m",
        "second" | "sec" => "s",
        "millisecond" | "msecond" | "msec" => "ms",
        "usecond" | "usec" | "µsecond" | "µsec" | "μsecond" | "μsec" => "us",
        "nsecond" | "nsec" => "ns",
        _ => word,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_unit_means_the_same_in_every_spelling() {
        for (millis, texts) in [
            (600_000, &["10m", "10 min", "10 mins", "10minutes", "10 Minutes", "+10 m"][..]),
            (90_000, &["1m30s", "1.5 mins", "1 minute 30 secs", "90 sec", "90 seconds"]),
            (3_600_000, &["1h", "1 hour", "1 hours", "1 hr"]),
            (10, &["10ms", "10 msec", "10 milliseconds", "10000µs", "10000 usec"]),
            (0, &["0", "0 second"]),
        ] {
            for text in texts {
                assert_eq!(parse_time(text), Some(Duration::from_millis(millis)), "{text}");
            }
        }
    }

    #[test]
    fn a_part_of_a_word_is_no_unit() {
        for text in ["", "10", "mins", "10 minsec", "10 minss", "10 months", "10 hs", "1 min 30", "-1m"] {
            assert_eq!(parse_time(text), None, "{text}");
        }
    }
}
