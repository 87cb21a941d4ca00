//! Words what the loss of a pod or a zone would do.

use ringside_engine::base::text::capitalize;
use ringside_engine::dskit::ring::{RingConfig, push_quorum};
use ringside_engine::loki::service::Availability;

use super::pod_loss::StateAfterLoss;
use crate::notes::{REFUSED_LINES, describe_failing_streams};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Effect {
    pub level: Availability,
    pub title: &'static str,
    pub detail: String,
}

fn effect(level: Availability, title: &'static str, detail: impl Into<String>) -> Effect {
    Effect { level, title, detail: detail.into() }
}

const fn unit(config: &RingConfig) -> &'static str {
    if config.zone_awareness_enabled { "zone" } else { "ingester" }
}

impl StateAfterLoss {
    /// For example, `10 % of streams`.
    pub fn unwritable_streams(&self) -> Option<String> {
        match self.impact.unwritable_share {
            0.0 => None,
            1.0 => Some("all streams".into()),
            share => Some(describe_failing_streams(share)),
        }
    }

    /// Pushes, queries and log lines after the loss.
    pub fn describe_loss(&self, config: &RingConfig) -> [Effect; 3] {
        let unit = unit(config);
        let working = |title, has_spare| {
            let spare = if has_spare {
                format!("One more {unit} could go.")
            } else {
                format!("They would have no spare {unit}.")
            };
            effect(Availability::Works, title, spare)
        };
        let pushes = match self.unwritable_streams() {
            Some(_) if self.impact.unwritable_share == 1.0 => effect(
                Availability::Fails,
                "All pushes would fail",
                "No stream would have enough ingesters left.",
            ),
            Some(streams) => effect(
                Availability::Fails,
                "Some pushes would fail",
                format!(
                    "{} would have too few ingesters left. Any push that includes one would fail.",
                    capitalize(&streams)
                ),
            ),
            None => working("Pushes would work", self.do_pushes_have_spare),
        };
        let queries = if self.impact.queries_fail {
            let lacking = if config.zone_awareness_enabled { "complete zones" } else { "ingesters" };
            effect(
                Availability::Fails,
                "Queries would fail",
                format!("Too few {lacking} would be left to answer for recent logs."),
            )
        } else {
            working("Queries would work", self.do_queries_have_spare)
        };
        [pushes, queries, self.describe_lines(config)]
    }

    fn describe_lines(&self, config: &RingConfig) -> Effect {
        if self.min_copies == 0 {
            let streams = if self.copyless_share > 0.999_999 {
                "all streams".into()
            } else {
                describe_failing_streams(self.copyless_share)
            };
            let detail = format!(
                "{} would have no running copy. Their unflushed lines return with the volumes, and are lost without them.",
                capitalize(&streams)
            );
            return effect(Availability::Fails, "Log lines could be lost", detail);
        }
        let mut detail =
            "That holds if the pods keep their volumes, and no line already lacks a copy.".to_owned();
        if self.min_copies < push_quorum(config.replication_factor) {
            detail += " If the disks go too, some lines keep so few copies that queries can miss them.";
        }
        if self.impact.unwritable_share > 0.0 {
            detail += &format!(" {REFUSED_LINES}");
        }
        effect(Availability::NoSpare, "No accepted line should be lost", detail)
    }
}
