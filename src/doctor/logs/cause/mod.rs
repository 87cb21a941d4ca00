//! Finds the causes behind the lines: what happened first, to which pod, when, what follows from it, and whether it is over.
//!
//! A single line shows a symptom. A cause is put together from several lines, and from what is missing in the log of a pod.

mod clocks;
mod error_meanings;
mod exits;
mod foreign_gossip;
mod invalid_config;
mod losses;
mod members;
mod splits;
mod stores;
mod template;
mod timeouts;
mod too_few_ingesters;
mod user_impact;

pub(super) use error_meanings::known as meaning;
pub(super) use members::vanishings;
pub(super) use template::{Cause, Known};
pub(super) use user_impact::Harm;

use super::analysis::Analysis;

/// The causes that the logs show. Causes of other causes come first.
pub(super) fn find(analysis: &Analysis<'_>) -> Vec<Cause> {
    if let Some(cause) = foreign_gossip::find(analysis) {
        return vec![cause];
    }
    let harm = Harm::of(analysis);
    let mut causes = exits::find(analysis);
    // Processes also exit without their store. It explains that, unless it is only missing in the configuration.
    if let Some(store) = stores::find(analysis)
        && causes.iter().all(|cause| cause.incident.id == "exit" && !cause.names_store)
    {
        causes = vec![store];
    }
    if causes.iter().all(|cause| cause.incident.id != "store") {
        causes.extend(timeouts::find(analysis));
    }
    causes.extend(clocks::find(analysis));
    causes.extend(splits::find(analysis));
    for cause in &mut causes {
        cause.incident.consequence = harm.of_cause(cause.incident.first);
    }
    // A wrong clock or a split makes living members look dead.
    if causes.iter().all(|cause| !cause.known.hides_losses) {
        let lost = losses::find(analysis, &harm, &causes);
        causes.extend(lost);
    }
    if causes.is_empty() {
        causes.extend(too_few_ingesters::find(analysis, &harm));
    }
    causes
}
