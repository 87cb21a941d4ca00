//! Phrases that describe a fraction of the streams, or the requests that fail, for use in sentences.

use ringside_change::tolerance::LossImpact;

/// Describes a fraction from 0 to 1 in words, such as `all streams`, `half of the streams` or
/// `26 % of the streams`.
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

/// The requests that fail, as the object of a sentence: `all queries and pushes to half of the streams`.
pub(crate) fn describe_failing_requests(LossImpact { unwritable_share, queries_fail }: LossImpact) -> String {
    match (queries_fail, unwritable_share) {
        (true, 0.99..) => "all pushes and queries".to_owned(),
        (true, 0.0) => "all queries".to_owned(),
        (true, share) => format!("all queries and pushes to {}", describe_share(share, "streams")),
        (false, 0.99..) => "all pushes".to_owned(),
        (false, share) => format!("pushes to {}", describe_share(share, "streams")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shares_are_described_as_fractions_or_percentages() {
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
