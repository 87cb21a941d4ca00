//! One line of the card, and the words for what fails.

use ringside_change::tolerance::LossImpact;
use ringside_engine::base::numbers::format_whole_percent;
use ringside_engine::base::text::format_count;
use ringside_engine::sim::{Command, GoDuration};
use serde::{Deserialize, Serialize};

/// Long enough for the first requests to meet a fault, and short enough to replay with 300 ingesters.
pub(super) const OPENS_AFTER: GoDuration = GoDuration::secs(5);

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Line {
    /// A clause without a full stop.
    pub answer: String,
    /// A sentence or two with the reason.
    pub detail: String,
    pub outlook: Outlook,
    pub fault: Fault,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Outlook {
    Holds,
    /// Requests would fail or logs would be lost, or they may.
    Breaks,
    /// Requests fail without any further fault.
    Broken,
}

/// What happens to the cluster in the simulator. The default is nothing.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fault {
    /// What the cluster does, such as `loses a zone`. It has no names, because it stays in shared links.
    pub(super) title: String,
    pub(crate) commands: Vec<Command>,
    /// How long after the commands the simulator opens.
    pub(super) opens_after: GoDuration,
    /// How long the commands take to play out.
    pub(super) lasts: GoDuration,
}

pub(super) fn fails(impact: LossImpact) -> bool {
    impact.queries_fail || impact.unwritable_share > 0.0
}

/// For example, `queries fail, and so do pushes to 25 % of streams`.
pub(super) fn describe_impact(impact: LossImpact) -> String {
    match (impact.queries_fail, impact.unwritable_share) {
        (false, 0.0) => "nothing fails".into(),
        (true, 0.0) => "queries fail".into(),
        (true, 1.0) => "all pushes and queries fail".into(),
        (false, share) => format!("{} fail", describe_pushes(share)),
        (true, share) => format!("queries fail, and so do {}", describe_pushes(share)),
    }
}

pub(crate) fn describe_pushes(unwritable_share: f64) -> String {
    if unwritable_share == 1.0 {
        "all pushes".into()
    } else {
        format!("pushes to {}", describe_streams(unwritable_share))
    }
}

pub(super) fn describe_streams(share: f64) -> String {
    match share {
        0.995.. => "nearly all streams".into(),
        0.02.. => format!("{} of streams", format_whole_percent(share * 100.0)),
        _ => format!("1 stream in {}", format_count((1.0 / share).round() as u64)),
    }
}
