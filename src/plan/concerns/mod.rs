//! Finds the reasons not to merge a change, most important first. Each concern is based on the files, on an
//! exact calculation, or on a simulation.

mod concern;
pub(super) mod doubt;
pub(super) mod guessed_version;
mod lost_logs;
mod migrations;
mod outages;
pub(super) mod questions;
pub(super) mod values_alone;

pub(super) use concern::{Concern, open_question, regression};
pub(super) use lost_logs::FLUSH_STEP;
use lost_logs::{flush_cut_short, unflushed_logs_lost};
use migrations::{stateful_sets_replaced, unsafe_migration_step, zones_mixed};
pub(super) use outages::pods_unreachable;
use outages::{mixed_settings_fail, requests_interrupted};

use super::comparison::ClusterComparison;
use super::deployment::{
    DeployedCluster, HEARTBEAT_PERIOD_KEY, HEARTBEAT_TIMEOUT_KEY, REPLICATION_FACTOR_KEY,
};
use super::report::format::describe_failing_requests;
use super::report::table::{self, LOAD_WARNING_FACTOR, describe_loss};
use super::rollout::RolloutStrategy;
use crate::base::text::{format_short_list, is_or_are, join_sentences, plural_without_separators};
use crate::base::time::DurationStyle;
use crate::doctor::config::{ConfigChange, ConfigFinding, ConfigValue, compare};
use crate::dskit::ring::DisplayedState;

pub(super) fn find_concerns(comparison: &ClusterComparison) -> Vec<Concern> {
    let mut concerns = estimate_concerns(comparison);
    questions::apply_doubts(&mut concerns, &comparison.doubts, |key| comparison.gate.accepts(key));
    // What wasn't read stays a question, however little is known about the rest.
    if !concerns.iter().any(|concern| concern.key == "template") || comparison.gate.accepts("template") {
        concerns.extend(unanalyzed_difference(comparison));
    }
    [comparison.context.concerns(!comparison.transition.changes.is_empty()), concerns].concat()
}

/// The concerns about the cluster as the plan understands it.
fn estimate_concerns(comparison: &ClusterComparison) -> Vec<Concern> {
    // If the upgrade is rejected, nothing else happens to the cluster. An accepted finding must not hide
    // the others, though.
    let mut found = Vec::new();
    for concern in blocking_findings(comparison) {
        let is_accepted = comparison.gate.accepts(concern.key);
        found.push(concern);
        if !is_accepted {
            return found;
        }
    }
    found.extend(kubernetes_hazards(comparison));
    if found.iter().any(|concern| !concern.can_simulate && !comparison.gate.accepts(concern.key)) {
        return found;
    }
    let concerns = [
        no_quorum(comparison),
        ingesters_not_active(comparison),
        old_and_new_pods_split(comparison),
        stateful_sets_replaced(comparison),
        unsafe_migration_step(comparison),
        stale_entries_left(comparison),
        unflushed_logs_lost(comparison),
        flush_cut_short(comparison),
        zones_mixed(comparison),
        tolerance_reduced(comparison),
        heartbeat_timeout_too_short(comparison),
        requests_interrupted(comparison),
        pods_unreachable(comparison),
        mixed_settings_fail(comparison),
        ring_mismatch(comparison),
        templated_values(comparison),
        load_increased(comparison),
    ];
    found.extend(concerns.into_iter().flatten());
    found
}

/// What Kubernetes' rules say about the change.
fn kubernetes_hazards(comparison: &ClusterComparison) -> impl Iterator<Item = Concern> {
    comparison.transition.describe_hazards().map(|mut concern| {
        // A user who accepts a hazard deals with it, and then the rollout happens.
        concern.can_simulate |= comparison.gate.accepts(concern.key);
        if concern.key == "refused" && !concern.steps.is_empty() && comparison.loses_volumes() {
            concern.steps.insert(1, FLUSH_STEP.into());
        }
        concern
    })
}

/// The configuration findings that the change introduces, and that stop Helm or Loki or make every request
/// fail.
fn blocking_findings(comparison: &ClusterComparison) -> Vec<Concern> {
    let is_new = |finding: &&ConfigFinding| {
        comparison.old.iter().flat_map(DeployedCluster::blocking_findings).all(|old| old.rule != finding.rule)
    };
    let to_concern = |finding: &ConfigFinding| {
        let concern =
            regression(finding.rule, &*finding.what, join_sentences([&*finding.why, &*finding.advice]));
        Concern { is_summary_a_sentence: true, ..concern.without_simulation().fatal() }
    };
    comparison.new.blocking_findings().filter(is_new).map(to_concern).collect()
}

/// Requests fail even while all ingesters are up.
fn no_quorum(comparison: &ClusterComparison) -> Option<Concern> {
    let new = &comparison.new;
    // The configuration's rules may have said it in their own words.
    if new.has_quorum()? || !blocking_findings(comparison).is_empty() {
        return None;
    }
    let ingesters = plural_without_separators(new.ingester_count(), "ingester");
    let explanation = format!(
        "With {ingesters} and replication factor {}, no quorum is reached.",
        new.options.replication_factor
    );
    Some(match comparison.old.as_ref().and_then(DeployedCluster::has_quorum) {
        Some(false) => regression("", "all pushes fail, as they do today", explanation)
            .on_every_restart("still-no-quorum"),
        _ => regression("no-quorum", "afterwards, all pushes fail", explanation).fatal(),
    })
}

/// Ingesters that are already unhealthy before the upgrade.
fn ingesters_not_active(comparison: &ClusterComparison) -> Option<Concern> {
    let ring_response = comparison.ring_page.as_ref()?;
    let ids = ring_response.desc.ingesters.keys();
    let inactive_ids: Vec<_> =
        ids.filter(|id| ring_response.shown_state(id) != DisplayedState::ACTIVE).collect();
    if inactive_ids.is_empty() || comparison.upgrade.strategy == RolloutStrategy::NoRestart {
        return None;
    }
    let (names, verb) = (format_short_list(&inactive_ids, 3), is_or_are(inactive_ids.len()));
    Some(
        regression(
            "not-active",
            format!("{names} {verb} not ACTIVE in the ring"),
            "An ingester that restarts becomes Ready only when all others in the ring are healthy, so the upgrade would \
             get stuck.",
        )
        .with_steps(&["Start it again, or forget its entry if its pod is gone for good.", "Merge when all ingesters are ACTIVE."])
        .without_simulation(),
    )
}

/// Changed settings that keep old and new pods from seeing each other.
fn old_and_new_pods_split(comparison: &ClusterComparison) -> Option<Concern> {
    let (old, new) = (comparison.old.as_ref()?, &comparison.new);
    // The only pod stops before its successor starts.
    if new.ingester_component() == "singleBinary" && comparison.upgrade.ingester_counts == (1, 1) {
        return None;
    }
    let findings = compare(&[("old", &old.report), ("new", &new.report)]);
    let rules = ["FILES-STORE", "FILES-LABEL", "FILES-TLS", "FILES-HEARTBEAT"];
    let finding = findings.into_iter().find(|finding| rules.contains(&finding.rule))?;
    let summary = match finding.rule {
        "FILES-HEARTBEAT" => "old and new pods see each other as UNHEALTHY during this upgrade",
        _ => "old and new pods can’t see each other during this upgrade",
    };
    let explanation = format!("{} Requests fail until enough pods have restarted.", finding.why);
    let steps: &[&str] = match finding.rule {
        "FILES-LABEL" => &[
            "Set memberlist.cluster_label_verification_disabled: true, and let all pods restart.",
            "Change the label, and let all pods restart.",
            "Remove cluster_label_verification_disabled.",
        ],
        "FILES-STORE" => &[
            "Set kvstore.store: multi, with the old store as primary, the new one as secondary, and mirror_enabled: true. Let all pods restart.",
            "Make the new store the primary, and let all pods restart.",
            "Merge.",
        ],
        _ => &[],
    };
    Some(regression("split", summary, explanation).with_steps(steps).without_simulation())
}

/// Zone-aware ingesters that are removed leave stale entries in the ring.
fn stale_entries_left(comparison: &ClusterComparison) -> Option<Concern> {
    let (old_count, new_count) = comparison.upgrade.ingester_counts;
    let old = comparison.old.as_ref().filter(|_| new_count < old_count)?;
    let stale_count =
        comparison.removed_members.iter().filter(|member| old.keeps_entry_on_shutdown(member)).count();
    let is_removed =
        |name: &str, _: &str| comparison.removed_members.iter().any(|member| member.name == name);
    let loss = comparison.rings_before.impact_of_losing(is_removed);
    let (subject, entries_text) = match stale_count {
        0 => return None,
        1 => ("the removed ingester stops", "its entry".to_owned()),
        count => ("the removed ingesters stop", format!("their {count} entries")),
    };
    Some(
        regression(
            "stale-entries",
            format!("{subject} {} until you forget {entries_text}", describe_failing_requests(loss)),
            "Ingesters in zones don’t unregister when they stop. Their entries stay in the ring as LEAVING, then as UNHEALTHY.",
        )
        .without_simulation()
        .with_steps(&[
            "POST /ingester/shutdown?flush=true&terminate=false to the last ingester of one zone, and wait until it has left the ring.",
            "Do the same in the other zones, one after the other.",
            "Merge.",
        ]),
    )
}

/// The new cluster tolerates fewer losses than the old one.
fn tolerance_reduced(comparison: &ClusterComparison) -> Option<Concern> {
    let (old, new) = (comparison.old.as_ref()?, &comparison.new);
    let tolerances = |rings: &super::tolerance::Rings| [rings.push_tolerance(), rings.query_tolerance()];
    let (before, after) = (tolerances(&comparison.rings_before), tolerances(&comparison.rings_after));
    let is_weaker = before
        .iter()
        .zip(&after)
        .any(|(before, after)| table::tolerance_rank(*after, new) < table::tolerance_rank(*before, old));
    if !is_weaker {
        return None;
    }
    let (unit, first_lost) = if new.is_zoned() {
        ("zone", new.stateful_sets().flat_map(|set| &set.zones).next().cloned()?)
    } else {
        ("ingester", new.members().pop()?.name)
    };
    let loss = new.build_rings(&new.members()).impact_of_losing(|name, zone| {
        if new.is_zoned() { *zone == first_lost } else { *name == first_lost }
    });
    let cause = comparison.tolerance_setting().map(|cause| super::deployment::describe_origin(cause).1);
    let explanation = cause.map_or_else(String::new, |cause| format!("The reason is {cause}."));
    let summary = match describe_loss(loss) {
        Some(_) => format!("afterwards, losing 1 {unit} stops {}", describe_failing_requests(loss)),
        None => {
            let [now, then] = [(before, old), (after, new)]
                .map(|([pushes, queries], cluster)| cluster.describe_loss(pushes.min(queries).unwrap_or(0)));
            format!("afterwards, you may lose {then} instead of {now}")
        }
    };
    Some(regression("less-tolerance", summary, explanation))
}

/// A heartbeat timeout so short that one late heartbeat exceeds it.
fn heartbeat_timeout_too_short(comparison: &ClusterComparison) -> Option<Concern> {
    let max_tolerated_pause = table::tolerated_pause_if_short(&comparison.new)?;
    if comparison.old.as_ref().is_some_and(|old| table::tolerated_pause_if_short(old).is_some()) {
        return None;
    }
    let format_value = |key| {
        comparison.new.effective_value(key).map(|effective| effective.value.to_string()).unwrap_or_default()
    };
    let is_timeout = |change: &&ConfigChange| change.key.ends_with("heartbeat_timeout");
    let changed_key = comparison.transition.changes.iter().find(is_timeout).map(|change| change.key.as_str());
    Some(regression(
        "short-timeout",
        format!(
            "an ingester that hangs for more than {} can count as dead",
            DurationStyle::Words.format(max_tolerated_pause)
        ),
        format!(
            "{} is {}, and a heartbeat comes every {}. Two ingesters that are late at the same time stop all queries.",
            changed_key.unwrap_or("heartbeat_timeout"),
            format_value(HEARTBEAT_TIMEOUT_KEY),
            format_value(HEARTBEAT_PERIOD_KEY)
        ),
    ))
}

/// The `/ring` response has a different number of ingesters than the file deploys.
fn ring_mismatch(comparison: &ClusterComparison) -> Option<Concern> {
    let (ring_ingester_count, current) =
        (comparison.ring_page.as_ref()?.desc.ingesters.len(), comparison.current());
    (current.has_replica_count && ring_ingester_count != current.ingester_count()).then(|| {
        let in_ring = plural_without_separators(ring_ingester_count, "ingester");
        let summary =
            format!("the ring page has {in_ring}, and the file deploys {}", current.ingester_count());
        open_question(
            "ring-mismatch",
            summary,
            "Give the ring page of the cluster that runs with the old file.",
        )
    })
}

/// Relevant values that are unknown because they come from a template.
fn templated_values(comparison: &ClusterComparison) -> Option<Concern> {
    let keys = comparison.templated_keys();
    let key = keys.first().filter(|_| comparison.new.installation.is_none())?;
    let is_changed = comparison
        .old
        .as_ref()
        .is_none_or(|old| old.effective_value(key).is_some_and(|old| old.value != ConfigValue::Unknown));
    (is_changed || *key == REPLICATION_FACTOR_KEY).then(|| {
        let summary = format!("a template decides {key}");
        open_question("template", summary, "Give the values as Helm gets them, with all variables replaced.")
    })
}

/// A difference between the files that the plan can't analyze.
fn unanalyzed_difference(comparison: &ClusterComparison) -> Option<Concern> {
    let difference = comparison.unanalyzed_change.as_ref()?;
    let explanation = "That change may affect the ingesters.";
    let summary = format!("the files differ in {difference}, which the plan doesn’t read");
    Some(open_question("unread", summary, explanation).with_step(questions::WITH_MANIFESTS))
}

/// The busiest ingester gets noticeably more load.
fn load_increased(comparison: &ClusterComparison) -> Option<Concern> {
    // One pair of rings is enough to rule it out for most changes.
    let [before, after] = comparison.rings_after.load_change(&comparison.rings_before, 0).busiest;
    let [share_before, share_after] =
        (before > 0.0 && after > before).then(|| comparison.load_change().busiest)?;
    (share_after > share_before * LOAD_WARNING_FACTOR).then(|| {
        let concern = open_question(
            "more-load",
            format!("the busiest ingester gets {:.1} times as many logs as now", share_after / share_before),
            "The files don’t say whether it has the memory and the processors for them.",
        )
        .with_steps(&["Compare the ingesters’ memory with its limit before you merge."]);
        Concern { is_unavoidable: true, ..concern }
    })
}
