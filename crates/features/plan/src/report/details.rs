//! Computes what only the page shows of a plan, and draws its rollout.

use std::time::Duration;

use maud::{Markup, PreEscaped, html};
use ringside_change::upgrade::Upgrade;
use ringside_draw::rollout::RolloutLanes;
use ringside_engine::base::time::DurationStyle;
use ringside_engine::sim::experiment::rolling_update::{FailurePeriod, RequestKind};

use super::costs::find_costs;
use super::output::{Plan, PlanFailurePeriod};
use super::page_details::PageDetails;
use super::verdict::evaluate_plan;
use crate::comparison::ClusterComparison;
use crate::concern::Concern;

impl PageDetails {
    pub(crate) fn new(comparison: &ClusterComparison, concerns: &[Concern]) -> Self {
        if concerns.iter().any(|concern| !concern.can_simulate) {
            return Self::default();
        }
        let (_, _, reason) = evaluate_plan(comparison, concerns, "");
        Self {
            reason: Some(reason),
            costs: find_costs(comparison),
            upgrade: comparison.simulation.as_ref().map(|run| run.upgrade.clone()),
        }
    }
}

/// Both are empty without a rollout.
#[derive(Default)]
pub(super) struct RolloutPictures {
    pub(super) requests: Markup,
    /// It also has a lane for each pod, and a link to Simulate.
    pub(super) pods: Markup,
}

impl RolloutPictures {
    pub(super) fn draw(plan: &Plan, upgrade: Option<&Upgrade>) -> Self {
        let Some(rollout) = plan.rollout.as_ref().filter(|rollout| rollout.seconds > 0) else {
            return Self::default();
        };
        let recorded = upgrade.and_then(|upgrade| upgrade.sample().script().record(&mut |_| {}).ok());
        let (drawn_secs, mut lanes) = match recorded {
            Some(recorded) => (recorded.run.outcome.lasts.as_secs(), recorded.lanes),
            None => (rollout.seconds, RolloutLanes { end: rollout.seconds, ..RolloutLanes::default() }),
        };
        // The plan also knows of requests that fail before they reach the ring.
        let drawn_periods = rollout.failing.iter().filter(|period| period.from < drawn_secs);
        lanes.failures = drawn_periods.map(to_failure_period).collect();

        let sample_note = html! {
            @if upgrade.is_some_and(|upgrade| upgrade.sample() != *upgrade) {
                p class="note" {
                    "Drawn with only " (lanes.pods.len()) " ingesters. With all of them, it takes about "
                    (DurationStyle::Words.format(Duration::from_secs(rollout.seconds))) "."
                }
            }
        };
        let pods = html! {
            (PreEscaped(lanes.to_html("Each pod during the rollout")))
            (sample_note)
            @if let Some(query) = &rollout.watch {
                p { a class="button" href={ "../#/simulate?" (query) } { "Open in Simulate" } }
            }
        };

        lanes.pods.clear();
        Self { requests: html! { (PreEscaped(lanes.to_html("The rollout over time"))) (sample_note) }, pods }
    }
}

fn to_failure_period(period: &PlanFailurePeriod) -> FailurePeriod {
    FailurePeriod {
        what: if period.what == "pushes" { RequestKind::Pushes } else { RequestKind::Queries },
        from: Duration::from_secs(period.from),
        to: Duration::from_secs(period.to),
        share: period.share,
    }
}
