//! Concerns about requests that fail while the change rolls out.

use std::time::Duration;

use ringside_change::outcome::{LineOutcome, Unsimulated};
use ringside_change::tolerance::LossImpact;
use ringside_change::words::{describe_until, explain_repair};
use ringside_cluster::platform::safe_name_or;
use ringside_engine::base::text::{capitalize, join_sentences};
use ringside_engine::base::time::DurationStyle;
use ringside_engine::sim::experiment::rolling_update::RequestKind;

use super::lost_logs::describe_removal_from;
use crate::DEFAULT_STREAMS_PER_PUSH;
use crate::comparison::{ClusterComparison, SimulatedUpgrade};
use crate::concern::{Concern, RestartCost, regression};
use crate::deployment::RolloutStrategy;
use crate::impact::format::{describe_failing_requests, describe_share};
use crate::impact::{side_effects, table};
use crate::step::Step;

/// Requests that fail while pods restart.
pub(super) fn requests_interrupted(comparison: &ClusterComparison) -> Option<Concern> {
    let new = &comparison.new;
    let unsimulated = comparison.simulation.as_ref().and_then(|run| run.verdict.unsimulated);
    if let Some(concern) = comparison.simulation.as_ref().and_then(crash_loop) {
        return Some(concern);
    }
    // Each pair holds the fraction of queries or streams that fail, and for how many seconds. The duration is
    // 0 without a simulation.
    let (query_failures, stream_failures) = match &comparison.simulation {
        Some(run) => {
            let failures_of = |kind| {
                (table::peak_failure_share(comparison, kind), run.outcome.failure_duration(kind).as_secs())
            };
            (failures_of(RequestKind::Queries), failures_of(RequestKind::Pushes))
        }
        None if comparison.restarts_pods() => {
            let LossImpact { unwritable_share, queries_fail } = comparison.worst_impact_during_upgrade(new);
            ((f64::from(u8::from(queries_fail)), 0), (unwritable_share, 0))
        }
        None => return None,
    };
    if query_failures.0 + stream_failures.0 == 0.0 {
        return rollout_stuck(comparison);
    }
    let upgrade_phrase = if comparison.old.is_some() { "this upgrade" } else { "each upgrade" };
    let (summary, extra_note) = describe_interruption(comparison, query_failures, stream_failures);
    if let Some(part) = unsimulated {
        return Some(pods_overlap(comparison, part, upgrade_phrase, &summary));
    }
    let (old_count, new_count) = comparison.ingester_counts;
    let removed_set = comparison.current().sets_missing_from(new).find(|set| set.count > 1);
    let only_shrinks = comparison.strategy == RolloutStrategy::NoRestart && new_count < old_count;
    let cause = match comparison.strategy {
        _ if removed_set.is_some() || only_shrinks => "All ingesters that go away stop at the same time.",
        RolloutStrategy::Rolling if new.ingester_count() == 1 => "There is only 1 ingester.",
        RolloutStrategy::Rolling if new.has_set_per_zone() => {
            "One ingester in each zone restarts at the same time."
        }
        _ if new.shape.replication_factor == 1 => {
            "Each stream has only 1 copy, so a restart interrupts its ingester’s streams."
        }
        _ if (new_count, new.shape.replication_factor) == (2, 3) => {
            "There is no spare ingester while one restarts. A third one cures that."
        }
        _ => "There is no spare ingester while one restarts.",
    };
    // A single ingester can't be restarted without an outage.
    let is_unavoidable = comparison.ingester_counts == (1, 1);
    let dropped = comparison.simulation.as_ref().map_or("", describe_dropped_lines);
    let explanation =
        join_sentences([&*comparison.restart_reason(), &*format!("{cause}{extra_note}"), dropped]);
    let concern = Concern {
        is_unavoidable,
        steps: removed_set.map_or_else(Vec::new, |set| {
            let name = safe_name_or(&set.name, "the old ingesters");
            let removal = describe_removal_from(comparison);
            vec![
                Step::Words(format!("Scale {name} down by 1 pod at a time. {removal} Keep the last pod as long as pushes are sent to it.")),
                "Merge.".into(),
            ]
        }),
        ..regression("outage", format!("{upgrade_phrase} stops {summary}"), explanation)
    };
    Some(concern.usual_if(comparison.fails_like_any_restart(), "restart-outage", RestartCost::Outage))
}

/// It is never a usual cost of a restart, because the cluster doesn't recover from it.
fn crash_loop(run: &SimulatedUpgrade) -> Option<Concern> {
    let repair = run.verdict.awaits?;
    let effect = if run.verdict.has_failures() { "requests fail" } else { "the rollout stalls" };
    let mut summary = format!("{effect} {}", describe_until(repair));
    if let Some(time) = run.verdict.rests_on {
        summary += &format!(", {}", time.describe_for(&run.upgrade.from.options));
    }
    let step = "Remove the liveness probe, or give it more time than your longest WAL replay.";
    let explanation = join_sentences([explain_repair(repair), describe_dropped_lines(run)]);
    Some(regression("crash-loop", summary, explanation).with_steps(&[step, "Merge."]))
}

fn describe_dropped_lines(run: &SimulatedUpgrade) -> &'static str {
    if run.verdict.lines == LineOutcome::Dropped {
        "Clients drop some log lines after 4 to 9 minutes."
    } else {
        ""
    }
}

/// A Deployment starts the successor of the only pod first. `failures` are those of stopping that pod first.
fn pods_overlap(comparison: &ClusterComparison, part: Unsimulated, upgrade: &str, failures: &str) -> Concern {
    let concern = if part == Unsimulated::SharedVolume {
        let explanation = format!("At best, it stops {failures}. {}", part.explain());
        regression(
            "outage",
            format!("in {upgrade}, the new pod waits for the volume or shares the WAL"),
            explanation,
        )
        .with_steps(&["Set the Deployment’s strategy to Recreate.", "Merge in a quiet moment."])
    } else {
        let summary = format!("requests may fail briefly in {upgrade}");
        Concern { is_unavoidable: true, ..regression("outage", summary, part.explain()) }
    };
    concern.usual_if(comparison.fails_like_any_restart(), "restart-outage", RestartCost::Outage)
}

/// Returns a phrase for the requests that fail most, and sentences about the others. Each pair is a failing
/// fraction and its duration in seconds.
fn describe_interruption(
    comparison: &ClusterComparison,
    (query_share, query_secs): (f64, u64),
    (stream_share, stream_secs): (f64, u64),
) -> (String, String) {
    let duration_phrase = |seconds: u64| match seconds {
        0 => " while it runs".to_owned(),
        seconds => format!(" for {}", DurationStyle::Words.format(Duration::from_secs(seconds))),
    };
    let (query_time, stream_time) = (duration_phrase(query_secs), duration_phrase(stream_secs));
    let queries = describe_share(query_share, "queries");
    let push_impact = describe_push_impact(comparison, stream_share);
    // Queries are named first, unless pushes fail for more than twice as long.
    if query_share > 0.0 && query_secs * 2 >= stream_secs {
        if query_share >= 0.99 && stream_share >= 0.99 && query_secs.abs_diff(stream_secs) <= 5 {
            let time = duration_phrase(query_secs.max(stream_secs));
            return (format!("all pushes and queries{time}"), String::new());
        }
        // The plan for a single file has no room for a note.
        if comparison.old.is_none() && stream_share >= 0.99 {
            return (format!("{queries}{query_time} and all pushes{stream_time}"), String::new());
        }
        let stream_note = match stream_share {
            0.99.. => format!(" No stream can be written{stream_time}."),
            share if share > 0.0 => {
                let portion = capitalize(&describe_share(share, "streams"));
                let push_note = push_impact.map_or_else(String::new, |impact| format!(", so {impact}"));
                format!(" {portion} can’t be written{stream_time}{push_note}.")
            }
            _ => String::new(),
        };
        return (format!("{queries}{query_time}"), stream_note);
    }
    let pushes =
        describe_failing_requests(LossImpact { unwritable_share: stream_share, queries_fail: false });
    let push_note = push_impact.map(|impact| format!(" {}.", capitalize(&impact)));
    let query_note = (query_share > 0.0).then(|| format!(" {} fail{query_time}.", capitalize(&queries)));
    (format!("{pushes}{stream_time}"), push_note.into_iter().chain(query_note).collect())
}

/// Requests that fail before they reach the ring, because the pod that they need is restarting.
pub(crate) fn pods_unreachable(comparison: &ClusterComparison) -> Option<Concern> {
    let gaps = comparison.gaps();
    let upgrade_phrase = if comparison.old.is_some() { "this upgrade" } else { "each upgrade" };
    let summary =
        format!("{upgrade_phrase} stops {}", side_effects::describe_gaps(&gaps, DurationStyle::Words)?);
    let concern =
        Concern { is_unavoidable: true, ..regression("pod-gap", summary, side_effects::explain_gaps(&gaps)) };
    Some(concern.usual_if(gaps.iter().all(|gap| gap.is_usual), "restart-pod-gap", RestartCost::Outage))
}

/// Requests that fail only while some pods still have the old settings.
pub(super) fn mixed_settings_fail(comparison: &ClusterComparison) -> Option<Concern> {
    let loss = table::initial_loss_impact(comparison)?;
    Some(Concern {
        is_unavoidable: true,
        ..regression(
            "mixed-settings",
            format!("{} may fail at the start of this upgrade", describe_failing_requests(loss)),
            "Until all distributors and queriers have restarted, some still use the old settings.",
        )
    })
}

/// Describes how many multi-stream pushes fail if `unwritable_share` of all streams can't be written.
fn describe_push_impact(comparison: &ClusterComparison, unwritable_share: f64) -> Option<String> {
    let streams_per_push = comparison.settings.count("streams_per_push").unwrap_or(DEFAULT_STREAMS_PER_PUSH);
    let failure_share = 1.0
        - (0..streams_per_push)
            .fold(1.0, |success_probability, _| success_probability * (1.0 - unwritable_share));
    (streams_per_push > 1 && unwritable_share < 0.99).then(|| match failure_share {
        0.99.. => format!("nearly every push that contains {streams_per_push} streams fails"),
        share => format!("{} of {streams_per_push} streams fail", describe_share(share, "pushes")),
    })
}

/// A simulated rollout that doesn't finish.
fn rollout_stuck(comparison: &ClusterComparison) -> Option<Concern> {
    let run = comparison.simulation.as_ref().filter(|run| !run.outcome.finished)?;
    let duration = DurationStyle::Words.format(run.outcome.lasts);
    Some(regression(
        "stuck",
        format!("this upgrade is not done after {duration}"),
        "An ingester becomes Ready only when all others in the ring are healthy, and here one stays away.",
    ))
}
