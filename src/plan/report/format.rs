//! Formats durations and shares for use in sentences.

use crate::base::text::plain_plural;
use crate::plan::tolerance::LossImpact;

/// For example, `76 seconds`, `5 minutes` or `3 hours`.
pub(crate) fn format_duration(seconds: u64) -> String {
    match seconds {
        0..=120 => plain_plural(seconds as usize, "second"),
        121..5_400 => plain_plural((seconds as usize + 30) / 60, "minute"),
        _ => plain_plural((seconds as usize + 1_800) / 3_600, "hour"),
    }
}

/// Formats a duration for a table cell: `76 s`, `5 min`.
pub(crate) fn format_short_duration(seconds: u64) -> String {
    match seconds {
        0..=120 => format!("{seconds}\u{202f}s"),
        121..5_400 => format!("{}\u{202f}min", (seconds + 30) / 60),
        _ => format!("{}\u{202f}h", (seconds + 1_800) / 3_600),
    }
}

/// For example, `all streams`, `half of the streams` or `26 % of the streams`.
pub(crate) fn describe_share(share: f64, noun: &str) -> String {
    const COMMON_FRACTIONS: [(f64, &str); 5] = [
        (0.75, "three quarters of"),
        (0.667, "two thirds of"),
        (0.5, "half of"),
        (0.333, "a third of"),
        (0.25, "a quarter of"),
    ];
    if share >= 0.99 {
        return format!("all {noun}");
    }
    if let Some((_, phrase)) = COMMON_FRACTIONS.iter().find(|(fraction, _)| (share - fraction).abs() < 0.035)
    {
        return format!("{phrase} the {noun}");
    }
    match (share * 100.0).round() as u32 {
        0 => format!("a few {noun}"),
        percent => format!("{percent}\u{202f}% of the {noun}"),
    }
}

/// The requests that fail, as the object of a sentence: `all queries and pushes of half of the streams`.
pub(crate) fn describe_failing_requests(
    LossImpact { unwritable_share: streams, queries_fail: queries }: LossImpact,
) -> String {
    match (queries, streams) {
        (true, 0.99..) => "all pushes and queries".to_owned(),
        (true, 0.0) => "all queries".to_owned(),
        (true, streams) => format!("all queries and pushes of {}", describe_share(streams, "streams")),
        (false, 0.99..) => "all pushes".to_owned(),
        (false, streams) => format!("pushes of {}", describe_share(streams, "streams")),
    }
}

/// Formats a share from 0 to 1 as a whole percentage.
pub(crate) fn format_percent(share: f64) -> String {
    format!("{:.0}\u{202f}%", share * 100.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_and_shares_read_well() {
        assert_eq!(
            [1, 76, 128, 7_000].map(format_duration),
            ["1 second", "76 seconds", "2 minutes", "2 hours"]
        );
        let shares = [1.0, 0.52, 0.26, 0.16, 0.001]
            .map(|share| describe_share(share, "streams").replace('\u{202f}', " "));
        assert_eq!(
            shares,
            [
                "all streams",
                "half of the streams",
                "a quarter of the streams",
                "16 % of the streams",
                "a few streams"
            ]
        );
    }
}
