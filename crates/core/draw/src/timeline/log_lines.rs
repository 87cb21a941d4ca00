//! The lane of log lines.

use ringside_engine::base::time::Instant;

use super::TimelineDiagram;
use super::requests::{BarLook, FAILING, QUIET, WARNING};
use crate::palette::Role;
use crate::scene::Scene;

/// The worst that has become of a cluster's log lines, from best to worst.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum LineLevel {
    Safe,
    NoneAccepted,
    /// A large ring has changed too often for its lines to be counted.
    Unknown,
    /// No running ingester has some lines. That leaves no gap in any answer, because all queries fail.
    Offline,
    /// Lines were refused for so long that clients may have given up.
    Dropped,
    /// Some or all of the queries that succeed lack lines.
    Hidden,
    Lost,
}

/// A stretch of the lane. It lasts until the next one begins.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct LineBar {
    pub from: Instant,
    pub level: LineLevel,
    /// The largest share of streams at this level, from 0 to 1.
    pub peak_share: f64,
}

impl LineLevel {
    pub const fn word(self) -> &'static str {
        match self {
            Self::Safe => "safe",
            Self::NoneAccepted => "none accepted",
            Self::Unknown => "not counted",
            Self::Offline => "none lost",
            Self::Dropped => "may be dropped",
            Self::Hidden => "hidden",
            Self::Lost => "lost",
        }
    }

    /// Whether queries can succeed without lines that Loki accepted.
    pub const fn has_gaps(self) -> bool {
        matches!(self, Self::Hidden | Self::Lost)
    }

    pub(crate) const fn look(self) -> BarLook {
        match self {
            Self::Safe => QUIET,
            Self::NoneAccepted | Self::Unknown | Self::Offline | Self::Dropped => WARNING,
            Self::Hidden => BarLook { fill: Role::Warn, opacity: 0.42, text: Role::Ink },
            Self::Lost => FAILING,
        }
    }
}

/// A share from 0 to 1, which is never rounded to none or to all.
pub fn format_share(share: f64) -> String {
    match share {
        ..0.0095 => "under 1\u{202f}%".to_owned(),
        0.99..1.0 => "99\u{202f}%".to_owned(),
        _ => format!("{}\u{202f}%", (share * 100.0).round() as u32),
    }
}

impl TimelineDiagram {
    pub(super) fn paint_log_lines(&self, bars: &[LineBar], lane: u32, scene: &mut Scene) {
        self.paint_blank_parts(bars.first().map(|bar| bar.from), lane, scene);
        let ends = bars.iter().skip(1).map(|bar| bar.from).chain([self.simulated_until]);
        for (bar, to) in bars.iter().zip(ends) {
            let word = bar.level.word();
            let detailed = match bar.level {
                LineLevel::Offline => "none lost; some are out of reach".to_owned(),
                LineLevel::Hidden => format!("hidden in up to {} of streams", format_share(bar.peak_share)),
                LineLevel::Lost => format!("lost in {} of streams", format_share(bar.peak_share)),
                _ => word.to_owned(),
            };
            self.paint_bar(bar.from..to, lane, bar.level.look(), [&detailed, word], scene);
        }
    }
}
