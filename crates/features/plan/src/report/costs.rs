//! The rows of "What it costs".

use ringside_change::outcome::LineOutcome;
use ringside_engine::base::text::capitalize;
use ringside_engine::base::time::DurationStyle;
use ringside_engine::sim::experiment::rolling_update::RequestKind;

use super::output::Plan;
use super::page_details::{Cost, Subject};
use crate::comparison::{ClusterComparison, SimulatedUpgrade};
use crate::impact::format::describe_share;
use crate::impact::side_effects::{describe_client_retries, describe_gaps};
use crate::impact::table::{DURATION_ROW, FAILURES_ROW, describe_failure_duration, peak_failure_share};
use crate::warning::Warning;
use crate::warnings::find_warnings;

impl Cost {
    fn new(subject: Subject, value: &str, note: &str) -> Self {
        Self { subject, value: capitalize(value), note: note.to_owned(), is_failure: false }
    }

    fn failure(subject: Subject, value: &str, note: &str) -> Self {
        Self { is_failure: true, ..Self::new(subject, value, note) }
    }
}

/// It only lists harm, so it calls nothing safe that wasn't checked.
pub(super) fn find_costs(comparison: &ClusterComparison) -> Vec<Cost> {
    let mut costs =
        comparison.simulation.as_ref().map(|run| request_costs(comparison, run)).unwrap_or_default();

    let retries = describe_client_retries(comparison);
    if !retries.is_empty() {
        costs.push(Cost::new(Subject::Clients, "Some retries", &retries));
    }

    let lines =
        if comparison.restarts_pods() { comparison.restart_outcome().lines } else { LineOutcome::Safe };
    if comparison.transition.loses_chunks() || lines == LineOutcome::AllLost {
        costs.push(Cost::failure(Subject::Lines, "Stored ones can be lost", ""));
    } else if lines == LineOutcome::UnflushedLost {
        costs.push(Cost::failure(Subject::Lines, "Unflushed ones can be lost", ""));
    }
    if comparison.simulation.as_ref().is_some_and(|run| run.verdict.lines == LineOutcome::Dropped) {
        costs.push(Cost::failure(Subject::Lines, "Clients drop some", ""));
    }
    for Warning { summary, explanation, .. } in find_warnings(comparison) {
        costs.push(Cost::new(Subject::Warning, &summary, &explanation));
    }
    costs
}

fn request_costs(comparison: &ClusterComparison, run: &SimulatedUpgrade) -> Vec<Cost> {
    let mut costs = Vec::new();
    for (subject, kind, noun) in [
        (Subject::Pushes, RequestKind::Pushes, "streams"),
        (Subject::Queries, RequestKind::Queries, "queries"),
    ] {
        let share = peak_failure_share(comparison, kind);
        if share > 0.0 {
            let value = format!(
                "{} fail {}",
                describe_share(share, noun),
                describe_failure_duration(run, kind, "for ")
            );
            costs.push(Cost::failure(subject, &value, ""));
        }
    }
    // Without failures in the ring, the plan's own row has the gaps.
    if !costs.is_empty()
        && let Some(gaps) = describe_gaps(&comparison.gaps(), DurationStyle::Short)
    {
        costs.push(Cost::failure(Subject::Failing, &gaps, "They don’t reach the ring."));
    }
    if !run.slow_queries.is_zero() {
        let value = format!("Slow for {}", DurationStyle::Short.format(run.slow_queries));
        costs.push(Cost::new(Subject::Queries, &value, "The query frontend retries them."));
    }
    costs
}

/// Adds what the plan's rows say about the rollout, and `found` doesn't.
pub(super) fn complete_costs(plan: &Plan, found: &[Cost]) -> Vec<Cost> {
    let cost_of_row = |key, subject| {
        let row = plan.rows.iter().find(|row| row.key == key)?;
        Some(Cost { is_failure: row.is_worse, ..Cost::new(subject, row.after.as_ref()?, "") })
    };

    let mut costs = Vec::new();
    if !found.iter().any(|cost| cost.is_failure && cost.subject != Subject::Lines) {
        costs.extend(cost_of_row(FAILURES_ROW, Subject::Failing));
    }
    costs.extend_from_slice(found);
    costs.extend(cost_of_row(DURATION_ROW, Subject::Time));
    costs
}
