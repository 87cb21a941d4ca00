//! Finds the reasons not to merge a change, most important first. Each concern is based on the files, on an
//! exact calculation, or on a simulation.

mod credentials;
pub(super) mod guessed_version;
mod lost_logs;
mod migrations;
pub(super) mod new_findings;
mod newly_lost;
mod outages;
pub(super) mod questions;
mod store_inputs;
mod store_users;
pub(super) mod values_alone;

use crate::concern::{Concern, RestartCost, open_question, regression};
use crate::step::{DRAIN_PROOF, DRAIN_REQUEST};
use lost_logs::{chunks_left_behind, flush_cut_short, minio_removed, unflushed_logs_lost};
pub(super) use lost_logs::{describe_removal_from, flush_step};
use migrations::{new_pods_lack_volume, stateful_sets_replaced, unsafe_migration_step, zones_mixed};
use newly_lost::lines_newly_lost;
pub(super) use outages::pods_unreachable;
use outages::{mixed_settings_fail, requests_interrupted};
use ringside_change::route::step::Wait;
use ringside_change::tolerance::Rings;
use ringside_cluster::facts::{Judgement, Mode};
use ringside_config::{ConfigFinding, compare};
use ringside_engine::base::text::{format_short_list, is_or_are, join_sentences, plural_without_separators};
use ringside_engine::base::time::DurationStyle;
use store_users::StoreUsers;

use super::comparison::ClusterComparison;
use super::deployment::{
    DeployedCluster, HEARTBEAT_PERIOD_KEY, HEARTBEAT_TIMEOUT_KEY, REPLICATION_FACTOR_KEY, RolloutStrategy,
};
use crate::impact::format::describe_failing_requests;
use crate::impact::table::{self, describe_loss};

const REMOVAL_KEYS: [&str; 4] = ["INDEX-REMOVED", "KEY-REMOVED", "SCALABLE-GONE", "target-removed"];

pub(super) fn find_concerns(comparison: &ClusterComparison) -> Vec<Concern> {
    let mut concerns = estimate_concerns(comparison);
    questions::apply_doubts(&mut concerns, &comparison.doubts, &comparison.gate);
    // Only fatal concerns decide the verdict on a single file.
    if comparison.old.is_none() {
        for concern in concerns.iter_mut().filter(|concern| concern.key == questions::UNREAD_SETTING_KEY) {
            concern.is_fatal = true;
        }
    }
    // What wasn't read stays a question, however little is known about the rest.
    if !concerns.iter().any(|concern| concern.key == "template") || comparison.gate.accepts("template") {
        concerns.extend(unanalyzed_difference(comparison));
    }
    let of_context = comparison.context.concerns(!comparison.transition.changes.is_empty());
    of_context.into_iter().chain(concerns).map(|it| it.addressed_to(comparison.context.audience)).collect()
}

/// The concerns about the cluster as the plan understands it.
fn estimate_concerns(comparison: &ClusterComparison) -> Vec<Concern> {
    // If the upgrade is rejected, nothing else happens to the cluster. An accepted finding must not hide
    // the others, though.
    let mut found = blocking_findings(comparison);
    if let Some(first) = found.iter().position(|concern| !comparison.gate.accepts(concern.key)) {
        // What a new version of Loki removes takes a while to replace, so the user needs to know all of it at once.
        let others = found.split_off(first + 1).into_iter().chain(kubernetes_hazards(comparison));
        found.extend(others.filter(|concern| REMOVAL_KEYS.contains(&concern.key)));
        return found;
    }
    found.extend(minio_removed(comparison));
    found.extend(comparison.periods.to_concern());
    found.extend(comparison.retention.to_concern());
    if let Some(users) = StoreUsers::list(comparison) {
        found.extend(store_inputs::store_input_changed(comparison, &users));
        found.extend(credentials::credentials_removed(comparison, &users));
    }
    found.extend(new_findings::find_concerns(comparison));
    found.extend(kubernetes_hazards(comparison));
    if found.iter().any(|concern| !concern.can_simulate && !comparison.gate.accepts(concern.key)) {
        found.extend(lines_newly_lost(comparison));
        return found;
    }
    let concerns = [
        no_quorum(comparison),
        ingesters_not_active(comparison),
        old_and_new_pods_split(comparison),
        stateful_sets_replaced(comparison),
        new_pods_lack_volume(comparison),
        unsafe_migration_step(comparison),
        stale_entries_left(comparison),
        chunks_left_behind(comparison),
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
        lines_newly_lost(comparison),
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
        if concern.key == "refused" && comparison.transition.loses_chunks() {
            concern.steps = vec![
                "Copy the pod’s data before you replace it: its disk has the only copy of all logs.".into(),
            ];
        } else if concern.key == "refused"
            && !concern.steps.is_empty()
            && comparison.restart_outcome().loses_lines()
        {
            concern.steps.insert(1, flush_step(comparison));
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
    let to_concern = |finding| new_findings::to_concern(finding).without_simulation().fatal();
    comparison.new.blocking_findings().filter(is_new).map(to_concern).collect()
}

/// Requests fail even while all ingesters are up.
fn no_quorum(comparison: &ClusterComparison) -> Option<Concern> {
    let (old, new) = (comparison.old.as_ref(), &comparison.new);
    // The configuration's rules may have said it in their own words.
    if !blocking_findings(comparison).is_empty() {
        return None;
    }
    if new.has_quorum() != Some(false) {
        let question = open_question("no-quorum", "pushes seem to fail", "The file alone doesn’t settle it.");
        return (old.is_none() && comparison.rings_after.push_tolerance().is_none())
            .then(|| question.fatal());
    }
    let (ingesters, factor) = (new.describe_ingesters(), new.shape.replication_factor);
    let explanation = match new.ingester_count() {
        0 => "No ingester runs.".to_owned(),
        _ => format!("With {ingesters} and replication factor {factor}, no quorum is reached."),
    };
    let running = old.filter(|old| !old.lacks_buckets() || new.lacks_buckets());
    let is_usual = running.is_some_and(|old| old.has_quorum() == Some(false));
    let summary = if is_usual { "all pushes fail, as they do today" } else { "afterwards, all pushes fail" };
    Some(regression("no-quorum", summary, explanation).fatal().usual_if(
        is_usual,
        "still-no-quorum",
        RestartCost::Outage,
    ))
}

/// Ingesters that are already unhealthy before the upgrade.
fn ingesters_not_active(comparison: &ClusterComparison) -> Option<Concern> {
    let inactive_ids = comparison.inactive_ingesters()?;
    if inactive_ids.is_empty() || comparison.strategy == RolloutStrategy::NoRestart {
        return None;
    }
    let (names, verb) = (format_short_list(&inactive_ids, 3), is_or_are(inactive_ids.len()));
    let first_step = match inactive_ids.len() {
        1 => "Start it again, or forget its entry if its pod is gone for good.",
        _ => {
            "Start them again, or forget those whose pods are gone for good. Keep their volumes: queries can \
              lack recent lines until those pods return."
        }
    };
    Some(
        regression(
            "not-active",
            format!("{names} {verb} not ACTIVE in the ring"),
            "An ingester that restarts becomes Ready only when all others in the ring are healthy, so the upgrade would \
             get stuck.",
        )
        .with_steps(&[first_step, "Merge when all ingesters are ACTIVE."])
        .without_simulation(),
    )
}

/// Changed settings that keep old and new pods from seeing each other.
fn old_and_new_pods_split(comparison: &ClusterComparison) -> Option<Concern> {
    let (old, new) = (comparison.old.as_ref().filter(|old| old.ingester_count() > 0)?, &comparison.new);
    // The only pod stops before its successor starts.
    if new.shape.given_mode == Mode::SingleBinary && comparison.ingester_counts == (1, 1) {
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
            "Set loki.structuredConfig.memberlist.cluster_label_verification_disabled: true (without Helm: under memberlist), and let all pods restart.",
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
    let (old_count, new_count) = comparison.ingester_counts;
    let old = comparison.old.as_ref().filter(|_| new_count < old_count)?;
    let stale_count =
        comparison.removed_members.iter().filter(|member| old.keeps_entry_on_shutdown(member)).count();
    let loss = comparison.rings_before.impact_of_losing(|name, _| comparison.is_removed(name));
    let (subject, entries_text) = match stale_count {
        0 => return None,
        1 => ("the removed ingester stops", "its entry".to_owned()),
        count => ("the removed ingesters stop", format!("their {count} entries")),
    };
    let cause = "Ingesters in zones don’t unregister when they stop. Their entries stay in the ring as LEAVING, then as UNHEALTHY.";
    let wait = Wait::IndexAfterFlush.describe_default();
    let forget_cost = if stale_count > 1 && !old.shape.flushes_on_shutdown {
        "Once you forget them, queries can lack recent lines until those pods return, so keep their volumes."
    } else {
        ""
    };
    Some(
        regression(
            "stale-entries",
            format!("{subject} {} until you forget {entries_text}", describe_failing_requests(loss)),
            join_sentences([cause, forget_cost]),
        )
        .without_simulation()
        .with_steps(&[
            &*format!("{DRAIN_REQUEST} the ingesters that one zone loses. {DRAIN_PROOF}"),
            &format!("Do the same in the other zones, but wait {wait} before each. Queriers need that long to find the flushed logs."),
            "Merge.",
        ]),
    )
}

/// The new cluster tolerates fewer losses than the old one.
fn tolerance_reduced(comparison: &ClusterComparison) -> Option<Concern> {
    let (old, new) = (comparison.old.as_ref()?, &comparison.new);
    let tolerances = |rings: &Rings| [rings.push_tolerance(), rings.query_tolerance()];
    let (before, after) = (tolerances(&comparison.rings_before), tolerances(&comparison.rings_after));
    if (0..2).all(|kind| table::tolerance_rank(after[kind], new) >= table::tolerance_rank(before[kind], old))
    {
        return None;
    }
    let (unit, members) = (if new.is_zoned() { "zone" } else { "ingester" }, new.members());
    let (first, last) = (members.first()?, members.last()?);
    let is_lost =
        |name: &str, zone: &str| if new.is_zoned() { zone == first.zone } else { name == last.name };
    let loss = new.build_rings(&members).impact_of_losing(is_lost);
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
    let pause = DurationStyle::Words.format(table::tolerated_pause_if_short(&comparison.new)?);
    if comparison.old.as_ref().is_some_and(|old| table::tolerated_pause_if_short(old).is_some()) {
        return None;
    }
    let (timeout, period) = (
        comparison.new.report.value(HEARTBEAT_TIMEOUT_KEY)?,
        comparison.new.report.value(HEARTBEAT_PERIOD_KEY)?,
    );
    let mut keys = comparison.transition.changes.iter().map(|change| change.key.as_str());
    let key = keys.find(|key| key.ends_with("heartbeat_timeout")).unwrap_or("heartbeat_timeout");
    let summary = format!("an ingester that hangs for more than {pause} can count as dead");
    let explanation = format!(
        "{key} is {timeout}, and a heartbeat comes every {period}. Two ingesters that are late at the same time stop all queries."
    );
    Some(regression("short-timeout", summary, explanation))
}

/// The `/ring` response has a different number of ingesters than the file deploys.
fn ring_mismatch(comparison: &ClusterComparison) -> Option<Concern> {
    let (ring_ingester_count, current) =
        (comparison.ring_page.as_ref()?.desc.ingesters.len(), comparison.current());
    (current.has_replica_count() && ring_ingester_count != current.ingester_count()).then(|| {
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
    let is_changed = comparison.old.is_none() || comparison.is_changed(key);
    (is_changed || *key == REPLICATION_FACTOR_KEY).then(|| {
        let explanation = "Give the values as Helm gets them, with all variables replaced. A flag needs the same \
            value in all of Loki’s components.";
        open_question("template", format!("a flag or a template decides {key}"), explanation)
    })
}

/// A difference between the files that the plan can't analyze.
fn unanalyzed_difference(comparison: &ClusterComparison) -> Option<Concern> {
    let difference = comparison.unanalyzed_change.as_ref()?;
    let explanation = "That change may affect the ingesters.";
    let mut summary = format!("the files differ in {difference}, which the plan doesn’t read");
    if let Some(Judgement::Known(harm)) = comparison.current().judge_restart()
        && harm.is_loss()
        && !comparison.restarts_pods()
    {
        summary += &format!(", and a restart {}", harm.predicate());
    }
    Some(open_question("unread", summary, explanation).with_step(questions::WITH_MANIFESTS))
}

/// The busiest ingester gets noticeably more load.
fn load_increased(comparison: &ClusterComparison) -> Option<Concern> {
    // An intended growth gets a warning instead.
    let growth = comparison.load_growth().filter(|_| comparison.explain_intended_load().is_none())?;
    let concern = open_question(
        "more-load",
        format!("the busiest ingester gets {growth:.1} times as many logs as now"),
        "The files don’t say whether it has the memory and the processors for them.",
    )
    .with_steps(&["Compare the ingesters’ memory with its limit before you merge."]);
    Some(Concern { is_unavoidable: true, ..concern })
}
