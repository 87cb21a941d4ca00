//! Concerns about logs that aren't in object storage yet when their ingesters stop.

use std::time::Duration;

use super::concern::{Concern, regression};
use crate::base::text::{format_short_list, join_sentences};
use crate::base::time::DurationStyle;
use crate::plan::comparison::ClusterComparison;
use crate::plan::report::format::describe_share;
use crate::plan::rollout::RolloutStrategy;

/// The manual step that makes ingesters flush their logs on shutdown, when they wouldn't otherwise.
pub(in crate::plan) const FLUSH_STEP: &str =
    "POST /ingester/prepare_shutdown to every ingester: it then flushes its logs when it stops.";

/// Unflushed logs are lost, because the ingesters that hold them lose their volumes or are removed.
pub(super) fn unflushed_logs_lost(comparison: &ClusterComparison) -> Option<Concern> {
    if comparison.upgrade.restarts_pods() && comparison.loses_volumes() {
        let upgrade_phrase = if comparison.old.is_some() { "this upgrade" } else { "each upgrade" };
        let summary = format!("{upgrade_phrase} can lose logs that are not in object storage yet");
        let volumes_sentence =
            "The ingesters’ volumes are deleted with their pods, and nothing is flushed before.";
        let explanation = join_sentences([&*comparison.restart_reason(), volumes_sentence]);
        let concern = regression("lost-logs", summary, explanation).with_steps(&[FLUSH_STEP, "Merge."]);
        return Some(if comparison.current().is_persistent() {
            concern
        } else {
            concern.on_every_restart("restart-loses-logs")
        });
    }
    let removed_names: Vec<_> = comparison.removed_members.iter().map(|member| &member.name).collect();
    if comparison.current().flushes_on_shutdown()
        || comparison.upgrade.strategy == RolloutStrategy::Replaced
        || removed_names.is_empty()
    {
        return None;
    }
    let lost_share = comparison
        .rings_before
        .share_stored_only_on(|name| removed_names.iter().any(|removed| *removed == name));
    let names = format_short_list(&removed_names, 3);
    let (explanation, flush_effect) = match removed_names.len() {
        1 => ("goes away without flushing its logs", "it then flushes its logs when it stops"),
        _ => ("go away without flushing their logs", "they then flush their logs when they stop"),
    };
    let flush_step = format!("POST /ingester/prepare_shutdown to {names}: {flush_effect}.");
    let summary = format!("afterwards, recent logs of {} are missing", describe_share(lost_share, "streams"));
    let explanation = format!("{names} {explanation}, and no other ingester has a copy of these.");
    (lost_share > 0.0)
        .then(|| regression("lost-logs", summary, explanation).with_steps(&[&flush_step, "Merge."]))
}

/// Ingesters whose only copy of their logs goes with them are killed before they have flushed.
pub(super) fn flush_cut_short(comparison: &ClusterComparison) -> Option<Concern> {
    let current = comparison.current();
    let grace =
        comparison.upgrade.leaving_grace.unwrap_or(current.options.deployment.termination_grace_period).0;
    let flush = Duration::from_secs(comparison.settings.count("flush")? as u64);
    let restarts = comparison.upgrade.restarts_pods();
    let stops_for_good =
        restarts && comparison.transition.loses_wal || !comparison.removed_members.is_empty();
    if !(current.flushes_on_shutdown() && flush > grace && stops_for_good) {
        return None;
    }
    let [grace, flush] = [grace, flush].map(|duration| DurationStyle::Words.format(duration));
    let concern = regression(
        "flush-cut-short",
        format!("ingesters are killed after {grace}, before they have flushed their logs"),
        format!(
            "A flush takes {flush}, and no volume brings the rest back. Raise terminationGracePeriodSeconds first."
        ),
    );
    let is_usual = comparison.removed_members.is_empty() && !current.is_persistent();
    Some(if is_usual { concern.on_every_restart("restart-cuts-flush") } else { concern })
}
