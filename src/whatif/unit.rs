//! The units of the numbers in an answer.

use crate::base::text::format_short_percent;

/// A month has 30 days here.
pub(super) const MINUTES_PER_MONTH: f64 = 43_200.0;

/// The unit of a chart.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ChartUnit {
    /// From 0 to 1, shown in percent.
    Share,
    Seconds,
    /// Minutes per month.
    Minutes,
    /// A multiple of the mean.
    Times,
    /// A count per second.
    PerSecond,
    BytesPerSecond,
}

impl ChartUnit {
    /// Formats `value` with its unit.
    pub fn format(self, value: f64) -> String {
        match self {
            Self::Share => match value * 100.0 {
                // Below 10 %, tenths of a percent matter.
                percent @ 0.95..10.0 => {
                    let number = format!("{percent:.1}");
                    format!("{}\u{202f}%", number.trim_end_matches(".0"))
                }
                percent => format_short_percent(percent),
            },
            Self::Seconds => format!("{}\u{202f}s", format_short(value)),
            Self::Minutes if value >= MINUTES_PER_MONTH => "always".into(),
            // Because of rounding, a sixtieth of a minute may be slightly less than a second.
            Self::Minutes if value < 0.999 => Self::Seconds.format(value * 60.0),
            Self::Minutes => match value {
                ..100.0 => format!("{}\u{202f}min", format_short(value)),
                ..4320.0 => format!("{}\u{202f}h", format_short(value / 60.0)),
                _ => format!("{}\u{202f}days", format_short(value / 1440.0)),
            },
            Self::Times => format!("{}×", format_short(value)),
            Self::PerSecond => format!("{}/s", format_short(value)),
            Self::BytesPerSecond if value >= 1e6 => format!("{}\u{202f}MB/s", format_short(value / 1e6)),
            Self::BytesPerSecond => format!("{}\u{202f}kB/s", format_short(value / 1000.0)),
        }
    }

    /// The caption of the vertical axis; empty if the formatted numbers need none.
    pub(super) const fn axis_caption(self) -> &'static str {
        match self {
            Self::Share => "",
            Self::Seconds => "time",
            Self::Minutes => "time a month",
            Self::Times => "times the mean",
            Self::PerSecond | Self::BytesPerSecond => "a second",
        }
    }
}

/// Formats a share as `1 stream in 15` if that is close and easier to picture, and otherwise as a percentage.
pub(super) fn describe_share(share: f64, singular: &str, plural: &str) -> String {
    let denominator = (1.0 / share.max(1e-9)).round();
    match share {
        0.995.. => format!("every {singular}"),
        // Such small percentages are hard to picture.
        ..0.04 => format!("1 {singular} in {denominator:.0}"),
        _ if denominator >= 2.0 && (share * denominator - 1.0).abs() < 0.04 => {
            format!("1 {singular} in {denominator:.0}")
        }
        _ => format!("{} of all {plural}", format_short_percent(share * 100.0)),
    }
}

/// Formats a duration for use in a sentence: `58 seconds`, `2.8 minutes`, `36 hours`.
pub(super) fn duration_in_words(seconds: f64) -> String {
    let (number, unit) = match seconds {
        ..100.0 => (format!("{seconds:.0}"), "second"),
        ..6000.0 => (format_short(seconds / 60.0), "minute"),
        ..259_200.0 => (format_short(seconds / 3600.0), "hour"),
        _ => (format_short(seconds / 86_400.0), "day"),
    };
    format!("{number} {unit}{}", if number == "1" { "" } else { "s" })
}

/// Formats a number with at most two decimals; larger numbers get fewer.
fn format_short(value: f64) -> String {
    let digits = match value {
        9.95.. => 0,
        0.095.. => 1,
        0.0095.. => 2,
        _ if value == 0.0 => 0,
        _ => return "under 0.01".into(),
    };
    let text = format!("{value:.digits$}");
    text.strip_suffix(".0").map_or_else(|| text.clone(), str::to_owned)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_are_formatted_briefly() {
        let cases = [
            (ChartUnit::Share, 1.0, "100 %"),
            (ChartUnit::Share, 0.0025, "0.25 %"),
            (ChartUnit::Share, 1.0 / 15.0, "6.7 %"),
            (ChartUnit::Minutes, 1.0 / 60.0, "1 s"),
            (ChartUnit::Minutes, 45.2, "45 min"),
            (ChartUnit::Minutes, 2173.0, "36 h"),
            (ChartUnit::Minutes, 7200.0, "5 days"),
            (ChartUnit::Minutes, MINUTES_PER_MONTH, "always"),
            (ChartUnit::Seconds, 0.84, "0.8 s"),
            (ChartUnit::Seconds, 1e-6, "under 0.01 s"),
            (ChartUnit::Times, 2.0, "2×"),
            (ChartUnit::BytesPerSecond, 2.5e6, "2.5 MB/s"),
        ];
        for (unit, value, text) in cases {
            assert_eq!(unit.format(value).replace('\u{202f}', " "), text);
        }
        let durations = [1.0, 58.4, 166.0, 3600.0, 130_380.0, 864_000.0].map(duration_in_words);
        assert_eq!(durations, ["1 second", "58 seconds", "2.8 minutes", "60 minutes", "36 hours", "10 days"]);
    }
}
