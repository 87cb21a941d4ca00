//! The units of the numbers in an answer.

use crate::base::text::short_percent;

/// Minutes in thirty days.
pub(super) const MONTH: f64 = 43_200.0;

/// The unit of a chart.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Unit {
    /// From 0 to 1, shown in percent.
    Share,
    Seconds,
    /// Minutes a month.
    Minutes,
    /// How many times the mean.
    Times,
    /// A number per second.
    PerSecond,
    /// Bytes a second.
    BytesPerSecond,
}

impl Unit {
    /// A number with its unit.
    pub fn text(self, value: f64) -> String {
        match self {
            Self::Share => match value * 100.0 {
                // People compare tenths of a percent.
                some @ 0.95..10.0 => {
                    let number = format!("{some:.1}");
                    format!("{}\u{202f}%", number.trim_end_matches(".0"))
                }
                other => short_percent(other),
            },
            Self::Seconds => format!("{}\u{202f}s", short(value)),
            Self::Minutes if value >= MONTH => "always".into(),
            // A sixtieth of a minute may be a little less than a second.
            Self::Minutes if value < 0.999 => Self::Seconds.text(value * 60.0),
            Self::Minutes => match value {
                ..100.0 => format!("{}\u{202f}min", short(value)),
                ..4320.0 => format!("{}\u{202f}h", short(value / 60.0)),
                _ => format!("{}\u{202f}days", short(value / 1440.0)),
            },
            Self::Times => format!("{}\u{d7}", short(value)),
            Self::PerSecond => format!("{}/s", short(value)),
            Self::BytesPerSecond if value >= 1e6 => format!("{}\u{202f}MB/s", short(value / 1e6)),
            Self::BytesPerSecond => format!("{}\u{202f}kB/s", short(value / 1000.0)),
        }
    }

    /// The quantity, if the number alone does not show it.
    pub(super) const fn measured(self) -> &'static str {
        match self {
            Self::Share => "",
            Self::Seconds => "time",
            Self::Minutes => "time a month",
            Self::Times => "times the mean",
            Self::PerSecond | Self::BytesPerSecond => "a second",
        }
    }
}

/// A share as `1 stream in 15` if that is close and easier to imagine, else in percent.
pub(super) fn part(share: f64, thing: &str, things: &str) -> String {
    let all = (1.0 / share.max(1e-9)).round();
    match share {
        0.995.. => format!("every {thing}"),
        // Few people can imagine less than that in percent.
        ..0.04 => format!("1 {thing} in {all:.0}"),
        _ if all >= 2.0 && (share * all - 1.0).abs() < 0.04 => format!("1 {thing} in {all:.0}"),
        _ => format!("{} of all {things}", short_percent(share * 100.0)),
    }
}

/// A length of time as people say it: `58 seconds`, `2.8 minutes`, `36 hours`.
pub(super) fn spoken(seconds: f64) -> String {
    let (number, unit) = match seconds {
        ..100.0 => (format!("{seconds:.0}"), "second"),
        ..6000.0 => (short(seconds / 60.0), "minute"),
        ..259_200.0 => (short(seconds / 3600.0), "hour"),
        _ => (short(seconds / 86_400.0), "day"),
    };
    format!("{number} {unit}{}", if number == "1" { "" } else { "s" })
}

/// A number with as many digits as people compare.
fn short(value: f64) -> String {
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
    fn numbers_are_as_short_as_people_say_them() {
        let said = [
            (Unit::Share, 1.0, "100 %"),
            (Unit::Share, 0.0025, "0.25 %"),
            (Unit::Share, 1.0 / 15.0, "6.7 %"),
            (Unit::Minutes, 1.0 / 60.0, "1 s"),
            (Unit::Minutes, 45.2, "45 min"),
            (Unit::Minutes, 2173.0, "36 h"),
            (Unit::Minutes, 7200.0, "5 days"),
            (Unit::Minutes, MONTH, "always"),
            (Unit::Seconds, 0.84, "0.8 s"),
            (Unit::Seconds, 1e-6, "under 0.01 s"),
            (Unit::Times, 2.0, "2\u{d7}"),
            (Unit::BytesPerSecond, 2.5e6, "2.5 MB/s"),
        ];
        for (unit, value, text) in said {
            assert_eq!(unit.text(value).replace('\u{202f}', " "), text);
        }
        let spans = [1.0, 58.4, 166.0, 3600.0, 130_380.0, 864_000.0].map(spoken);
        assert_eq!(spans, ["1 second", "58 seconds", "2.8 minutes", "60 minutes", "36 hours", "10 days"]);
    }
}
