//! What follows from the numbers in the text of a rejected push.

use std::time::Duration;

use crate::base::go::duration;
use crate::doctor::logs::timestamp::Stamp;

/// How late a line was that its stream no longer accepts: `4h28m`.
pub(crate) fn lateness(text: &str, now: Option<Stamp>) -> Option<String> {
    let (_, time) = text.split_once("entry with timestamp ")?;
    let late = now?.seconds_since(Stamp::parse(time.get(..19)?)?);
    let minutes = u64::try_from(late).ok()? / 60;
    let late = duration::format(Duration::from_secs(minutes * 60));
    (minutes > 0).then(|| late.trim_end_matches("0s").to_owned())
}

/// A rate limit in bytes per second that isn't a whole number of kilobytes, so it was divided.
pub(crate) fn shared_limit(text: &str) -> Option<u64> {
    let (_, limit) = text.split_once("(limit: ")?;
    let (bytes, _) = limit.split_once(" bytes/sec)")?;
    bytes.parse().ok().filter(|bytes| bytes % 1024 != 0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_late_line_is_told_by_how_much() {
        let text =
            "entry with timestamp 2026-11-22 05:32:00.5 +0000 UTC ignored, reason: 'entry too far behind'";
        let now = Stamp::parse("2026-11-22T10:00:10Z");
        assert_eq!(lateness(text, now).as_deref(), Some("4h28m"));
        assert_eq!(lateness(text, Stamp::parse("2026-11-22T05:32:10Z")), None);
        assert_eq!(lateness(text, None), None);
    }

    #[test]
    fn a_whole_limit_is_not_shared() {
        assert_eq!(shared_limit("exceeded (limit: 8738133 bytes/sec) while"), Some(8_738_133));
        assert_eq!(shared_limit("exceeded (limit: 4194304 bytes/sec) while"), None);
    }
}
