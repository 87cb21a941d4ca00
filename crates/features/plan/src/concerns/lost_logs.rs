//! Concerns about logs that go with their ingesters, or with their object store.

use crate::step::describe_removal;
use std::time::Duration;

use ringside_change::outcome::{AssumedTime, LineOutcome};
use ringside_change::route::step::Wait;
use ringside_cluster::facts::{Judgement, Minio, Reason, flush_ends_in_time};
use ringside_engine::base::text::{capitalize, format_short_list, join_sentences};
use ringside_engine::base::time::DurationStyle;
use ringside_engine::dskit::ring::push_quorum;

use super::questions::{UNREAD_SETTING_KEY, WITH_MANIFESTS, WITH_VERSION};
use crate::comparison::ClusterComparison;
use crate::concern::{Concern, RestartCost, open_question, regression};
use crate::deployment::{DeployedCluster, RolloutStrategy};
use crate::impact::format::describe_share;
use crate::step::{DRAIN_PROOF, DRAIN_REQUEST, Step};
use crate::storage::folders::FolderChange;

/// Loki's image has no curl, so the request goes through the API server.
const FLUSH_COMMAND: &str =
    "kubectl create --raw /api/v1/namespaces/NAMESPACE/pods/POD:3100/proxy/flush -f /dev/null";

fn request_flush(before: &'static str, then: &str) -> Step {
    Step::Command { before, command: FLUSH_COMMAND.into(), after: format!(". {then}").into() }
}

/// The manual step that makes ingesters flush their logs on shutdown, when they wouldn't otherwise. That flush can't be
/// checked before the disk is gone, so another one goes first.
fn prepare_shutdown_step() -> Step {
    request_flush(
        "POST /flush to every ingester, with",
        "Wait until loki_ingester_flush_queue_length is 0. If loki_ingester_chunks_flush_failures_total rises, stop, and \
         repair the object store. Otherwise, POST /ingester/prepare_shutdown to each, so that it flushes the rest when \
         it stops.",
    )
}

/// The same for a Loki that lacks `prepare_shutdown`.
fn old_flush_step() -> Step {
    let then = format!(
        "Check that no flush fails. Then wait {} for the index. Clients that don’t save their position in each file skip \
         the lines from that time.",
        Wait::IndexAfterFlush.describe_default()
    );
    request_flush("Stop the clients, and POST /flush to every ingester, with", &then)
}

pub(crate) fn flush_step(comparison: &ClusterComparison) -> Step {
    if comparison.current().is_outdated() { old_flush_step() } else { prepare_shutdown_step() }
}

/// Like `describe_removal`, but only with what the cluster needs, and with endpoints that its Loki has.
pub(crate) fn describe_removal_from(comparison: &ClusterComparison) -> String {
    let shape = comparison.current().shape;
    let grace_secs = comparison.transition.leaving_grace_seconds.unwrap_or(shape.grace_secs());
    // A flush that fails can only be made up for if the WAL outlives the pod.
    let keeps_wal = shape.has_volumes() && !shape.claim_deletion.is_some_and(|deletion| deletion.when_scaled);
    let leaves_cleanly = keeps_wal
        && shape.flushes_on_shutdown
        && shape.unregisters()
        && flush_ends_in_time(comparison.flush_secs(), grace_secs);

    if comparison.current().is_outdated() {
        format!("Flush first. {}", old_flush_step())
    } else if leaves_cleanly {
        format!(
            "An ingester flushes its logs when it stops. If it stays in the ring afterwards, its flush was cut short, so \
             start it again. Wait {} after one exits before you remove another, or queries lack recent logs.",
            Wait::IndexAfterExit.describe_default()
        )
    } else {
        describe_removal()
    }
}

/// The new pods look for the stored logs in another folder.
pub(super) fn chunks_left_behind(comparison: &ClusterComparison) -> Option<Concern> {
    let is_lost =
        comparison.folders.are_chunks_moved && comparison.restart_outcome().lines == LineOutcome::AllLost;
    is_lost.then(|| {
        let explanation = "The chunks get another folder, and nothing moves them there.";
        regression("lost-logs", "afterwards, no query finds the stored logs", explanation)
            .with_steps(&["Keep the folder, or copy the chunks while Loki is stopped.", "Merge."])
    })
}

/// A fact that the files leave open decides whether a restart loses logs. No run can settle that.
fn loss_unknown(comparison: &ClusterComparison) -> Option<Concern> {
    let depends =
        |cluster: &DeployedCluster| match cluster.durability()?.judge_restart_with(comparison.flush_secs()) {
            Judgement::Depends { best, worst, reason } if worst.is_loss() && !best.is_loss() => {
                Some((best, worst, reason))
            }
            _ => None,
        };
    let may_be_unmounted =
        comparison.folders.wal == Some(FolderChange::Unmounted) && comparison.restart_outcome().loses_lines();
    let (best, worst, reason) =
        depends(comparison.current()).or_else(|| may_be_unmounted.then(|| depends(&comparison.new))?)?;

    let outcomes = format!(
        "{}. At best, it {}. At worst, it {}.",
        capitalize(&reason.to_string()),
        best.predicate(),
        worst.predicate()
    );
    let is_version = reason == Reason::Chart;
    let question = open_question(UNREAD_SETTING_KEY, "a restart may lose logs", outcomes).usual_if(
        is_version,
        "restart-chart-version",
        RestartCost::LostLogs,
    );
    Some(question.with_step(if is_version { WITH_VERSION } else { WITH_MANIFESTS }))
}

fn lost_in_restart(comparison: &ClusterComparison) -> Option<Concern> {
    if !comparison.restart_outcome().loses_lines() || flush_cut_short(comparison).is_some() {
        return None;
    }

    let upgrade_phrase = if comparison.old.is_some() { "this upgrade" } else { "each upgrade" };
    let summary = format!("{upgrade_phrase} can lose logs that are not in object storage yet");
    let cause = match comparison.folders.wal {
        Some(FolderChange::Moved) => "The WAL gets another folder, so the new pods replay nothing",
        Some(FolderChange::TurnedOff) => "The new pods don’t replay the WAL of the old ones",
        Some(FolderChange::Unmounted) | None => "The ingesters’ volumes are deleted with their pods",
    };
    let flush = if comparison.current().shape.flushes_on_shutdown {
        "the grace period ends before a flush begins"
    } else {
        "nothing is flushed before"
    };
    let explanation = join_sentences([&*comparison.restart_reason(), &format!("{cause}, and {flush}.")]);
    let concern = regression("lost-logs", summary, explanation)
        .with_step(flush_step(comparison))
        .with_step("Merge.".into());
    Some(concern.usual_if(comparison.folders.wal.is_none(), "restart-loses-logs", RestartCost::LostLogs))
}

/// Unflushed logs are lost, because the ingesters that hold them lose their WAL or are removed.
pub(super) fn unflushed_logs_lost(comparison: &ClusterComparison) -> Option<Concern> {
    // A flush to a folder that is never read saves nothing.
    if comparison.transition.loses_chunks() || comparison.folders.are_chunks_moved {
        return None;
    }
    if comparison.restarts_pods()
        && let Some(concern) = loss_unknown(comparison).or_else(|| lost_in_restart(comparison))
    {
        return Some(concern);
    }

    // A sample of the pods can't show what only the removed ones may have.
    let removed_names: Vec<_> = comparison.removed_members.iter().map(|member| &member.name).collect();
    if comparison.current().shape.flushes_on_shutdown
        || comparison.strategy == RolloutStrategy::Replaced
        || removed_names.is_empty()
    {
        return None;
    }
    let (rings, is_removed) = (&comparison.rings_before, |name: &str| comparison.is_removed(name));
    let names = format_short_list(&removed_names, 3);
    let (explanation, order) = match removed_names.len() {
        1 => ("goes away without flushing its logs", ""),
        _ => ("go away without flushing their logs", ", one after the other"),
    };
    let flush_step = if comparison.current().is_outdated() {
        old_flush_step()
    } else {
        Step::Words(format!("{DRAIN_REQUEST} {names}{order}. {DRAIN_PROOF}"))
    };
    let (logs, reason) = match rings.share_stored_only_on(is_removed) {
        0.0 => ("can be".to_owned(), "a push succeeds once they alone have it"),
        share => {
            (format!("of {} are", describe_share(share, "streams")), "no other ingester has a copy of these")
        }
    };
    let summary = format!("afterwards, recent logs {logs} missing");
    let explanation = format!("{names} {explanation}, and {reason}.");
    let merge_step = format!(
        "Merge. Queries can lack those logs for up to {} after the last exit.",
        Wait::IndexAfterExit.describe_default()
    );
    let is_lost_in_run = comparison.simulation.as_ref().is_some_and(|run| run.verdict.loses_lines());
    (is_lost_in_run || removes_quorum(comparison)).then(|| {
        regression("lost-logs", summary, explanation).with_step(flush_step).with_step(Step::Words(merge_step))
    })
}

/// Whether the ingesters that go away can be the only ones with an accepted line.
fn removes_quorum(comparison: &ClusterComparison) -> bool {
    let is_removed = |name: &str| comparison.is_removed(name);
    let replicas = comparison.rings_before.weakest_replica_set(is_removed);
    let lost_copies = replicas.into_iter().filter(|name| is_removed(name)).count();
    lost_copies >= push_quorum(comparison.current().shape.replication_factor)
}

/// Ingesters whose only copy of their logs goes with them are killed before they have flushed.
pub(super) fn flush_cut_short(comparison: &ClusterComparison) -> Option<Concern> {
    let current = comparison.current();
    let grace = Duration::from_secs(
        comparison.transition.leaving_grace_seconds.unwrap_or(current.shape.grace_secs()),
    );
    let flush = Duration::from_secs(comparison.flush_secs());
    // A flush to the pod's own disk saves nothing, however long it may take.
    if comparison.transition.loses_chunks() {
        return None;
    }

    // On an assumption alone, a flush that is cut short counts no more than a missing one.
    let is_assumed = comparison.settings.count("flush_time").is_none();
    let removes_copies = current.shape.flushes_on_shutdown
        && !flush_ends_in_time(flush.as_secs(), grace.as_secs())
        && !comparison.removed_members.is_empty()
        && (!is_assumed || removes_quorum(comparison));
    let is_cut_in_restart =
        comparison.restarts_pods() && comparison.restart_outcome().rests_on == Some(AssumedTime::Flush);
    if !removes_copies && !is_cut_in_restart {
        return None;
    }

    let takes = if is_assumed { "is assumed to take" } else { "takes" };
    let [grace, flush] = [grace, flush].map(|duration| DurationStyle::Words.format(duration));
    let concern = regression(
        "flush-cut-short",
        format!("ingesters are killed after {grace}, before they have flushed their logs"),
        format!("A flush {takes} {flush}, and no volume brings the rest back."),
    );
    let wait = format!(
        "Then check that loki_ingester_flush_queue_length is 0 and no flush has failed, and wait {} for the index. The \
         next step is itself a restart.",
        Wait::IndexAfterFlush.describe_default()
    );
    let concern = concern
        .with_step(request_flush("POST /flush to every ingester, with", &wait))
        .with_step("Raise terminationGracePeriodSeconds in an upgrade of its own, and then merge.".into());
    let is_usual = comparison.removed_members.is_empty() && !current.is_persistent();
    Some(concern.usual_if(is_usual, "restart-cuts-flush", RestartCost::LostLogs))
}

pub(super) fn minio_removed(comparison: &ClusterComparison) -> Option<Concern> {
    let before = comparison.old.as_ref()?.facts.minio.as_read()?;
    let after = comparison.new.facts.minio.as_read()?;
    if before == Minio::Off || after != Minio::Off {
        return None;
    }

    let concern = regression(
        "minio-removed",
        "Loki loses any old logs that are still in MinIO",
        "The new files do without MinIO, and nothing moves its logs to the new store. Its volumes may be deleted with it.",
    );
    Some(concern.with_steps(&[
        "Keep MinIO, and add a schema period in the new store. Stay on chart 19 or earlier, because chart 20 removes MinIO.",
        "Merge once retention has removed the logs in MinIO, or you have copied its buckets.",
    ]))
}
