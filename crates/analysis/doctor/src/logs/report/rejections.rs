//! Derives details from the numbers in the error message of a rejected push.

use std::time::Duration;

use ringside_engine::base::go::duration;

use crate::logs::timestamp::LogTime;

pub(crate) const RATE_LIMIT_FIX: &str = "Send less, spread the pushes evenly over the distributors, or raise \
    ingestion_rate_mb for this tenant. A push above ingestion_burst_size_mb fails at any rate.";

/// Returns how far a rejected log entry's timestamp was behind `now`, such as `4h28m`.
pub(crate) fn format_lateness(text: &str, now: Option<LogTime>) -> Option<String> {
    let (_, time) = text.split_once("entry with timestamp ")?;
    let late_secs = now?.seconds_since(LogTime::parse(time.get(..19)?)?);
    let minutes = u64::try_from(late_secs).ok()? / 60;
    let formatted = duration::format(Duration::from_secs(minutes * 60));
    (minutes > 0).then(|| formatted.trim_end_matches("0s").to_owned())
}

/// Returns one distributor's rate limit, in bytes per second.
pub(crate) fn rate_limit(text: &str) -> Option<u64> {
    let (_, limit) = text.split_once("limit: ")?;
    limit.split_once(" bytes/sec")?.0.parse().ok()
}

/// Returns the rate limit if it isn't a whole number of KiB. Without a configuration, only that shows that it was
/// divided among distributors.
pub(crate) fn divided_rate_limit(text: &str) -> Option<u64> {
    rate_limit(text).filter(|bytes| bytes % 1024 != 0)
}

/// Returns the size of a push that the rate limit refused.
pub(crate) fn refused_bytes(text: &str) -> Option<u64> {
    rate_limit(text)?;
    let (_, size) = text.split_once("lines totaling '")?;
    size.split_once('\'')?.0.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lateness_is_reported_in_whole_minutes() {
        let text =
            "entry with timestamp 2026-11-22 05:32:00.5 +0000 UTC ignored, reason: 'entry too far behind'";
        let now = LogTime::parse("2026-11-22T10:00:10Z");
        assert_eq!(format_lateness(text, now).as_deref(), Some("4h28m"));
        assert_eq!(format_lateness(text, LogTime::parse("2026-11-22T05:32:10Z")), None);
        assert_eq!(format_lateness(text, None), None);
    }

    #[test]
    fn a_limit_in_whole_kib_is_not_divided() {
        assert_eq!(divided_rate_limit("exceeded (limit: 8738133 bytes/sec) while"), Some(8_738_133));
        assert_eq!(divided_rate_limit("exceeded (limit: 4194304 bytes/sec) while"), None);
    }
}
