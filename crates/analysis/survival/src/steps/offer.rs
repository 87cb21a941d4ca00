//! The steps that the reader gets, and what they were checked against.

use ringside_cluster::facts::{ReleaseTool, ResourceNames};
use ringside_cluster::version::Version;
use ringside_config::ConfigFinding;
use ringside_engine::base::time::WallTime;

use super::edits::ValueEdit;
use super::step_text::StepText;

/// What stands for the day of a new schema period if there is no clock.
pub const UNKNOWN_DAY: &str = "TOMORROW";

#[derive(Debug, Default)]
pub struct Offer {
    pub evidence: Evidence,
    /// When a new schema period begins.
    pub day: String,
    /// The key under which a parent chart has the values.
    pub subchart: Option<String>,
    pub chart_name: Option<&'static str>,
    /// Whether Helm has no release, because another tool applies what it renders.
    pub is_only_rendered: bool,
    pub tool: ReleaseTool,
    pub names: ResourceNames,
    /// The oldest version of Loki's chart that the files allow.
    pub oldest_chart: Option<Version>,
    /// Whether a container's configuration is in its image.
    pub has_config_in_image: bool,
    /// The exact version of the release's own chart, which isn't Loki's if that is a subchart.
    pub chart_version: Option<Version>,
    /// The port on which Loki listens, or a placeholder.
    pub port: String,
    /// What `config` only warns of after the last step.
    pub new_warnings: Vec<ConfigFinding>,
    /// The name of Loki's container in the reader's manifests.
    pub container: Option<String>,
    /// The folders at which those get a volume.
    pub new_mounts: Vec<String>,
    /// One for each step of the route.
    pub edits: Vec<StepEdits>,
    /// The steps for one Loki without Helm, in place of a route.
    pub standalone_steps: Vec<StepText>,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Evidence {
    #[default]
    NoFiles,
    /// They describe another cluster than Now.
    OtherFiles,
    Checked,
}

#[derive(Debug)]
pub struct StepEdits {
    pub edits: Vec<ValueEdit>,
    /// Where the chunks are when the step begins.
    pub folder: String,
}

/// The first midnight UTC that leaves two hours for the upgrade.
pub fn first_day(now: WallTime) -> String {
    const DAY_SECS: i64 = 86_400;

    let midnight = (now.unix_secs().saturating_add(2 * 3_600 + DAY_SECS - 1)) / DAY_SECS * DAY_SECS;
    WallTime::from_unix_secs(midnight).to_rfc3339().chars().take(10).collect()
}
