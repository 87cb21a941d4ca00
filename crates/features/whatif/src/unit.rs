//! The units of the numbers in a what-if answer, and their formatting.

use ringside_engine::base::numbers::format_short_number;
use ringside_engine::base::text::format_short_percent;

/// Assumes a month of 30 days.
pub(super) const MINUTES_PER_MONTH: f64 = 43_200.0;

/// The unit of a chart.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ChartUnit {
    /// A fraction from 0 to 1, shown as a percentage.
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
            Self::Seconds => format!("{}\u{202f}s", format_short_number(value)),
            Self::Minutes if value >= MINUTES_PER_MONTH => "always".into(),
            Self::Minutes => match value * 60.0 {
                seconds @ ..100.0 => Self::Seconds.format(seconds),
                ..6_000.0 => format!("{}\u{202f}min", format_short_number(value)),
                ..259_200.0 => format!("{}\u{202f}h", format_short_number(value / 60.0)),
                _ => format!("{}\u{202f}days", format_short_number(value / 1440.0)),
            },
            Self::Times => format!("{}×", format_short_number(value)),
            Self::PerSecond => format!("{}/s", format_short_number(value)),
            Self::BytesPerSecond if value >= 1e6 => {
                format!("{}\u{202f}MB/s", format_short_number(value / 1e6))
            }
            Self::BytesPerSecond => format!("{}\u{202f}kB/s", format_short_number(value / 1000.0)),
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
    match one_in(share) {
        _ if share >= 0.995 => format!("every {singular}"),
        Some(denominator) => format!("1 {singular} in {denominator:.0}"),
        None => format!("{} of all {plural}", format_short_percent(share * 100.0)),
    }
}

/// The `n` for which a share is best given as 1 in `n`; `None` if a percentage is better.
pub(super) fn one_in(share: f64) -> Option<f64> {
    let denominator = (1.0 / share.max(1e-9)).round();
    let is_close = denominator >= 2.0 && (share * denominator - 1.0).abs() < 0.04;
    // Small percentages are hard to picture.
    (share < 0.04 || is_close).then_some(denominator)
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
            (ChartUnit::Minutes, 1.25, "75 s"),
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
    }
}
