//! Finds the reasons not to merge a change, most important first. Each concern is based on the files, on an
//! exact calculation, or on a simulation.

pub(super) mod doubt;
pub(super) mod guessed_version;
pub(super) mod questions;
pub(super) mod values_alone;

use std::time::Duration;

use super::PlanVerdict;
use super::comparison::ClusterComparison;
use super::deployment::{
    DeployedCluster, HEARTBEAT_PERIOD_KEY, HEARTBEAT_TIMEOUT_KEY, REPLICATION_FACTOR_KEY,
};
use super::gate::Scope;
use super::kubernetes::transition::Transition;
use super::kubernetes::wording::HazardText;
use super::report::format::{describe_failing_requests, describe_share};
use super::report::table::{LOAD_WARNING_FACTOR, describe_loss};
use super::report::{side_effects, table};
use super::rollout::{RolloutStrategy, service_gaps};
use super::tolerance::LossImpact;
use crate::base::text::{
    capitalize, format_short_list, is_or_are, join_sentences, plural_without_separators,
};
use crate::base::time::DurationStyle;
use crate::base::version::Version;
use crate::cluster::endpoints::ring::RingPage;
use crate::cluster::platform::safe_name_or;
use crate::doctor::config::{ConfigChange, ConfigFinding, ConfigValue, Severity, ZoneMigration, compare};
use crate::dskit::ring::DisplayedState;
use crate::sim::Target;
use crate::sim::experiment::rolling_update::RequestKind;

/// A reason not to merge, or a reason why the outcome is uncertain.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Concern {
    /// The name for `--accept`. Users have it in their CI jobs, so it never changes.
    pub(super) key: &'static str,
    pub(super) scope: Scope,
    pub(super) verdict: PlanVerdict,
    /// The clause that follows "Don't merge yet" in the headline.
    pub(super) summary: String,
    pub(super) explanation: String,
    /// The steps that avoid the problem, in order; empty if there are none.
    pub(super) steps: Vec<String>,
    /// Whether simulating the upgrade still gives a meaningful result.
    pub(super) can_simulate: bool,
    /// Whether the problem is inherent in the change, so that no order of steps avoids it.
    pub(super) is_unavoidable: bool,
}

/// Creates a concern with the verdict that the change makes the cluster worse.
pub(super) fn regression(
    key: &'static str,
    summary: impl Into<String>,
    explanation: impl Into<String>,
) -> Concern {
    let (summary, explanation) = (summary.into(), explanation.into());
    Concern {
        key,
        scope: Scope::Change,
        verdict: PlanVerdict::Worse,
        summary,
        explanation,
        steps: Vec::new(),
        can_simulate: true,
        is_unavoidable: false,
    }
}

/// Creates a concern about something that the input doesn't show.
pub(super) fn open_question(
    key: &'static str,
    summary: impl Into<String>,
    explanation: impl Into<String>,
) -> Concern {
    Concern { verdict: PlanVerdict::Unknown, ..regression(key, summary, explanation) }
}

impl Concern {
    /// Marks this as a cost of every restart. It gets a key of its own, so that accepting the cost doesn't
    /// accept a change that causes the same.
    pub(super) fn on_every_restart(self, key: &'static str) -> Self {
        Self { key, scope: Scope::Restart, ..self }
    }

    pub(super) fn with_steps(self, steps: &[&str]) -> Self {
        Self { steps: steps.iter().map(|step| (*step).to_owned()).collect(), ..self }
    }

    pub(super) fn without_simulation(self) -> Self {
        Self { can_simulate: false, ..self }
    }
}

/// Starting with this chart version, each zone has its own headless Service.
const HEADLESS_SERVICES_SINCE: Version = Version::new(6, 34, 0);

pub(super) fn find_concerns(comparison: &ClusterComparison) -> Vec<Concern> {
    let mut concerns = estimate_concerns(comparison);
    questions::apply_doubts(&mut concerns, &comparison.doubts, |key| comparison.gate.accepts(key));
    // What wasn't read stays a question, however little is known about the rest.
    if !concerns.iter().any(|concern| matches!(concern.key, "unread" | "template")) {
        concerns.extend(unanalyzed_difference(comparison));
    }
    concerns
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
    found.extend(manifest_hazards(comparison));
    if found.iter().any(|concern| !concern.can_simulate && !comparison.gate.accepts(concern.key)) {
        return found;
    }
    let concerns = [
        immutable_field_changed(comparison),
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
        templated_values(comparison).or_else(|| unanalyzed_difference(comparison)),
        load_increased(comparison),
    ];
    found.extend(concerns.into_iter().flatten());
    found
}

/// What Kubernetes' rules say about two sets of manifests.
fn manifest_hazards(comparison: &ClusterComparison) -> impl Iterator<Item = Concern> {
    let to_concern = |hazard: HazardText| Concern {
        scope: if hazard.is_cost_of_restart { Scope::Restart } else { Scope::Change },
        verdict: hazard.verdict,
        steps: hazard.steps,
        // A user who accepts a hazard deals with it, and then the rollout happens.
        can_simulate: !hazard.hides_rollout || comparison.gate.accepts(hazard.key),
        ..regression(hazard.key, hazard.summary, hazard.explanation)
    };
    comparison.transition.iter().flat_map(Transition::describe_hazards).map(to_concern)
}

/// The configuration findings that the change introduces, and that stop Helm or Loki or make every request
/// fail.
fn blocking_findings(comparison: &ClusterComparison) -> Vec<Concern> {
    let blocking_findings = |cluster: &DeployedCluster| {
        let findings =
            cluster.report.findings.iter().filter(|finding| finding.severity == Severity::Act).cloned();
        findings.into_iter().collect::<Vec<ConfigFinding>>()
    };
    let existing_findings = comparison.old.as_ref().map(blocking_findings).unwrap_or_default();
    let to_concern = |finding: ConfigFinding| {
        let explanation = finding.why.split_inclusive(". ").next().unwrap_or_default().trim();
        regression(finding.rule, finding.what, format!("{explanation} {}", finding.advice))
            .without_simulation()
    };
    blocking_findings(&comparison.new)
        .into_iter()
        .filter(|candidate| existing_findings.iter().all(|old| old.rule != candidate.rule))
        .map(to_concern)
        .collect()
}

/// A change to a StatefulSet field that Kubernetes treats as immutable.
fn immutable_field_changed(comparison: &ClusterComparison) -> Option<Concern> {
    let (old, new) = (comparison.old.as_ref()?, &comparison.new);
    if comparison.upgrade.strategy == RolloutStrategy::Replaced || comparison.transition.is_some() {
        return None;
    }
    let change = comparison.refused_volume_change();
    let chart_version = |cluster: &DeployedCluster| Version::parse(&cluster.rollout_settings()?.release);
    let adds_headless_services = new.has_stateful_set_per_zone()
        && chart_version(old)
            .zip(chart_version(new))
            .is_some_and(|(old, new)| old < HEADLESS_SERVICES_SINCE && new >= HEADLESS_SERVICES_SINCE);
    let summary = match change {
        Some(change) => format!("Helm can’t apply {}", change.key),
        None if adds_headless_services => "Helm can’t apply this version of the chart".to_owned(),
        None => return None,
    };
    let field = if change.is_some() { "the volumes" } else { "the service" };
    let set_names =
        new.stateful_sets().map(|set| safe_name_or(&set.name, "STATEFULSET")).collect::<Vec<_>>().join(" ");
    let delete_step =
        format!("Run kubectl delete statefulset --cascade=orphan {set_names}: the pods keep running.");
    let concern = regression(
        "refused",
        summary,
        format!("Kubernetes refuses to change {field} of a StatefulSet that exists."),
    );
    let merge_step = if new.is_persistent() && !old.is_persistent() {
        "Merge. Kubernetes never updates a pod that lacks its volume, so delete the pods one at a time, each when all ingesters are Ready."
    } else {
        "Merge. The new StatefulSets take over the pods and update them."
    };
    Some(if comparison.loses_volumes() {
        concern.with_steps(&[&delete_step, FLUSH_STEP, merge_step])
    } else {
        concern.with_steps(&[&delete_step, merge_step])
    })
}

/// Ingesters that are already unhealthy before the upgrade.
fn ingesters_not_active(comparison: &ClusterComparison) -> Option<Concern> {
    let ring_response = comparison.ring_page.as_ref()?;
    let ids = ring_response
        .desc
        .ingesters
        .keys()
        .filter(|id| ring_response.shown_state(id) != DisplayedState::ACTIVE);
    let inactive_ids: Vec<_> = ids.into_iter().collect();
    if inactive_ids.is_empty() || comparison.upgrade.strategy == RolloutStrategy::NoRestart {
        return None;
    }
    let (names, verb) = (format_short_list(&inactive_ids, 3), is_or_are(inactive_ids.len()));
    Some(
        regression("not-active", 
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

/// New StatefulSets replace the existing ones.
fn stateful_sets_replaced(comparison: &ClusterComparison) -> Option<Concern> {
    let old = comparison.old.as_ref().filter(|_| comparison.upgrade.strategy == RolloutStrategy::Replaced)?;
    let new = &comparison.new;
    let names = |cluster: &DeployedCluster| {
        format_short_list(&cluster.stateful_sets().map(|set| set.name.as_str()).collect::<Vec<_>>(), 3)
    };
    let stale_entries_note = if old.options.lifecycler.unregister_on_shutdown {
        ""
    } else {
        // The old ingesters stop without unregistering.
        " The old entries stay in the ring, and queries fail until you forget them."
    };
    let lost_logs_note = if old.flushes_on_shutdown() {
        ""
    } else {
        " Logs that are not in object storage yet are missing afterwards, because old ingesters don’t flush them."
    };
    let replacement = if old.has_same_stateful_sets(new) {
        format!(
            "{} is deleted, and made again in another namespace or as another kind, with other volumes.",
            names(old)
        )
    } else {
        format!("Helm makes {} and deletes {}.", names(new), names(old))
    };
    let explanation = format!(
        "{replacement} Pushes fail until the new ingesters run, and queries may fail as well.{stale_entries_note}{lost_logs_note}"
    );
    let adds_zones = new.has_stateful_set_per_zone()
        && new.ingester_component() == "ingester"
        && old.ingester_component() == "ingester";
    let steps: &[&str] = match (old.ingester_component(), new.ingester_component()) {
        ("write", "singleBinary") => &TO_MONOLITHIC_STEPS,
        ("write", "ingester") => &TO_DISTRIBUTED_STEPS,
        _ if adds_zones && !old.has_stateful_set_per_zone() => &ZONE_MIGRATION_STEPS,
        _ => &[],
    };
    Some(
        regression("replaced", "this replaces all ingesters at the same time", explanation).with_steps(steps),
    )
}

const FLUSH_ON_SHUTDOWN_STEP: &str = "Set ingester.wal.flush_on_shutdown: true in Loki’s configuration, unless it is set, and let all pods restart.";
const DRAIN_WRITE_STEP: &str = "When /ring shows all ingesters as ACTIVE, lower write.replicas by 1 at a time. Keep the last pod as long as clients or the gateway send pushes to it.";

/// The stages of Loki's guide `ssd-to-ha-monolithic`.
const TO_MONOLITHIC_STEPS: [&str; 4] = [
    FLUSH_ON_SHUTDOWN_STEP,
    "Set deploymentMode: Monolithic<->SimpleScalable (SingleBinary<->SimpleScalable before chart 12) and singleBinary.replicas: 3. Keep write, read and backend: the new pods join their ring.",
    DRAIN_WRITE_STEP,
    "Merge this change.",
];

/// The stages of Loki's guide `ssd-to-distributed`.
const TO_DISTRIBUTED_STEPS: [&str; 4] = [
    FLUSH_ON_SHUTDOWN_STEP,
    "Set deploymentMode: SimpleScalable<->Distributed, and add the new components with ingester.zoneAwareReplication.enabled: false. Keep write, read and backend: the new ingesters join their ring.",
    DRAIN_WRITE_STEP,
    "Merge this change without zones, in a quiet moment: pushes can fail while the last write pod flushes.",
];

/// Ingesters with and without zones in one ring, outside the chart's own migration to zones.
fn zones_mixed(comparison: &ClusterComparison) -> Option<Concern> {
    let is_mixed = |cluster: &DeployedCluster| {
        cluster.has_stateful_set_per_zone()
            && cluster.stateful_sets().any(|set| set.target != Target::Ingester)
    };
    let touches_ingesters = comparison.upgrade.strategy != RolloutStrategy::NoRestart
        || comparison.upgrade.ingester_counts.0 != comparison.upgrade.ingester_counts.1;
    (touches_ingesters && (is_mixed(&comparison.new) || is_mixed(comparison.current()))).then(|| {
        open_question(
            "mixed-zones",
            "ingesters with and without zones share one ring",
            "Distributors then disagree about where copies go. Loki’s guide turns zones off for this migration \
             (ingester.zoneAwareReplication.enabled: false).",
        )
        .without_simulation()
    })
}

/// Ingesters whose only copy of their logs goes with them are killed before they have flushed.
fn flush_cut_short(comparison: &ClusterComparison) -> Option<Concern> {
    let current = comparison.current();
    let grace =
        comparison.upgrade.leaving_grace.unwrap_or(current.options.deployment.termination_grace_period).0;
    let flush = Duration::from_secs(comparison.settings.count("flush")? as u64);
    let restarts =
        matches!(comparison.upgrade.strategy, RolloutStrategy::Rolling | RolloutStrategy::Operator);
    let stops_for_good = restarts && comparison.loses_wal() || !comparison.removed_members.is_empty();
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

/// The steps for migrating to zone-aware ingesters without an outage.
const ZONE_MIGRATION_STEPS: [&str; 3] = [
    "Add ingester.zoneAwareReplication.migration.enabled: true. The new ingesters then run beside the old ones.",
    "When they are Ready, set migration.writePath: true. After 3 hours (query_ingesters_within), set migration.readPath: true.",
    "POST /ingester/shutdown?flush=true&terminate=false to each old ingester, one after the other, and remove migration.",
];

/// A step of the migration to zones that is too large, or whose precondition the files can't show.
fn unsafe_migration_step(comparison: &ClusterComparison) -> Option<Concern> {
    let (old, new) = (comparison.old.as_ref()?, &comparison.new);
    old.migration().or(new.migration())?;
    // The stage of the migration: 0 before it, 1 enabled, 2 with the write path, 3 with the read path as
    // well, 4 finished. `None` if the read path is on without the write path.
    let migration_stage = |cluster: &DeployedCluster| match cluster.migration() {
        None if cluster.has_stateful_set_per_zone() => Some(4),
        None => Some(0),
        Some(ZoneMigration { pushes: false, queries: true, .. }) => None,
        Some(migration) => Some(1 + u8::from(migration.pushes) + u8::from(migration.queries)),
    };
    let unknown_concern =
        |summary: &str, explanation: &str| open_question("zone-step-unknown", summary, explanation);
    match (migration_stage(old), migration_stage(new)) {
        (Some(1), Some(2)) => {
            let are_all_active = |ring_response: &RingPage| {
                let mut ids = ring_response.desc.ingesters.keys();
                ids.len() == old.ingester_count() && ids.all(|id| ring_response.shown_state(id) == DisplayedState::ACTIVE)
            };
            let concern = unknown_concern(
                "the files don’t show whether the new ingesters are ACTIVE",
                "Distributors restart, and then spread the copies of each stream over the zones. Pushes fail if too few \
                 zones have an ingester.",
            );
            let steps = ["Wait until the page /ring shows all ingesters as ACTIVE.", "Merge."];
            (!comparison.ring_page.as_ref().is_some_and(are_all_active)).then(|| concern.with_steps(&steps))
        }
        (Some(2), Some(3)) => Some(
            unknown_concern(
                "the files don’t show since when copies are spread over the zones",
                "Queriers restart, and then do without one zone. They can miss recent logs from before writePath was set.",
            )
            .with_steps(&["Wait until writePath has been on for 3 hours (query_ingesters_within).", "Merge."]),
        ),
        (Some(from), Some(to)) if from.abs_diff(to) < 2 => None,
        (Some(from), Some(to)) if from > to => Some(unknown_concern(
            "this takes back several steps of the move to zones at once",
            "The files don’t show which ingesters have the recent logs. Take back one step at a time.",
        )),
        (from, _) => Some(
            regression("zone-step-skipped", 
                "this skips a step of the move to zones",
                "Pushes can fail, and queries can miss recent logs, until copies are spread over the zones.",
            )
            .with_steps(if from == Some(0) { &ZONE_MIGRATION_STEPS } else { &ZONE_MIGRATION_STEPS[1..] }),
        ),
    }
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
        regression("stale-entries", 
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
        if unit == "zone" { *zone == first_lost } else { *name == first_lost }
    });
    let explanation = comparison
        .tolerance_setting()
        .map(|cause| super::deployment::describe_origin(cause).1)
        .unwrap_or_default();
    let explanation =
        if explanation.is_empty() { explanation } else { format!("The reason is {explanation}.") };
    Some(match describe_loss(loss) {
        Some(_) => regression(
            "less-tolerance",
            format!("afterwards, losing 1 {unit} stops {}", describe_failing_requests(loss)),
            explanation,
        ),
        None => regression(
            "less-tolerance",
            format!("afterwards, you may lose 1 {unit} instead of a whole zone"),
            explanation,
        ),
    })
}

/// Requests that fail while pods restart.
fn requests_interrupted(comparison: &ClusterComparison) -> Option<Concern> {
    let new = &comparison.new;
    // Each pair holds the fraction of queries or streams that fail, and for how many seconds. The duration is
    // 0 without a simulation.
    let (query_failures, stream_failures) = match &comparison.simulation {
        Some(run) => {
            let failures_of = |kind| {
                (table::peak_failure_share(comparison, kind), run.outcome.failure_duration(kind).as_secs())
            };
            (failures_of(RequestKind::Queries), failures_of(RequestKind::Pushes))
        }
        None if matches!(
            comparison.upgrade.strategy,
            RolloutStrategy::Rolling | RolloutStrategy::Operator
        ) =>
        {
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
    let (old_count, new_count) = comparison.upgrade.ingester_counts;
    let removed_set = comparison.current().sets_missing_from(new).find(|set| set.count > 1);
    let cause = match comparison.upgrade.strategy {
        _ if removed_set.is_some() => "All ingesters that go away stop at the same time.",
        RolloutStrategy::NoRestart if new_count < old_count => {
            "All ingesters that go away stop at the same time."
        }
        RolloutStrategy::Rolling if new.ingester_count() == 1 => "There is only 1 ingester.",
        RolloutStrategy::Rolling if new.has_stateful_set_per_zone() => {
            "One ingester of each zone restarts at the same time."
        }
        _ if new.options.replication_factor == 1 => {
            "Each stream has only 1 copy, so a restart interrupts its ingester’s streams."
        }
        _ => "There is no spare ingester while one restarts.",
    };
    // A single ingester can't be restarted without an outage.
    let is_unavoidable = comparison.upgrade.ingester_counts == (1, 1);
    let explanation = join_sentences([&*comparison.restart_reason(), &*format!("{cause}{extra_note}")]);
    let concern = Concern {
        is_unavoidable,
        steps: removed_set.map_or_else(Vec::new, |set| {
            let name = safe_name_or(&set.name, "the old ingesters");
            vec![
                format!("Scale {name} down by 1 pod at a time, each when the one before has left the ring. Keep the last pod as long as pushes are sent to it."),
                "Merge.".into(),
            ]
        }),
        ..regression("outage", format!("{upgrade_phrase} stops {summary}"), explanation)
    };
    Some(if comparison.fails_like_any_restart() {
        concern.on_every_restart("restart-outage")
    } else {
        concern
    })
}

/// Returns a phrase for the requests that fail most, and sentences about the others. Each pair is a failing
/// fraction and its duration in seconds.
fn describe_interruption(
    comparison: &ClusterComparison,
    query_failures: (f64, u64),
    stream_failures: (f64, u64),
) -> (String, String) {
    let duration_phrase = |seconds: u64| match seconds {
        0 => " while it runs".to_owned(),
        seconds => format!(" for {}", DurationStyle::Words.format(Duration::from_secs(seconds))),
    };
    let is_total_outage = query_failures.0 >= 0.99
        && stream_failures.0 >= 0.99
        && query_failures.1.abs_diff(stream_failures.1) <= 5;
    // Queries are named first, unless pushes fail for more than twice as long.
    if query_failures.0 > 0.0 && query_failures.1 * 2 >= stream_failures.1 {
        if is_total_outage {
            (
                format!("all pushes and queries{}", duration_phrase(query_failures.1.max(stream_failures.1))),
                String::new(),
            )
        } else if stream_failures.0 > 0.0 {
            let extra_note = match stream_failures.0 {
                0.99.. => format!(" No stream can be written{}.", duration_phrase(stream_failures.1)),
                share => {
                    let portion = capitalize(&describe_share(share, "streams"));
                    let push_note = describe_push_impact(comparison, share)
                        .map(|push_note| format!(", so {push_note}"))
                        .unwrap_or_default();
                    format!(" {portion} can’t be written{}{push_note}.", duration_phrase(stream_failures.1))
                }
            };
            (
                format!(
                    "{}{}",
                    describe_share(query_failures.0, "queries"),
                    duration_phrase(query_failures.1)
                ),
                extra_note,
            )
        } else {
            (
                format!(
                    "{}{}",
                    describe_share(query_failures.0, "queries"),
                    duration_phrase(query_failures.1)
                ),
                String::new(),
            )
        }
    } else {
        let pushes_text = describe_failing_requests(LossImpact {
            unwritable_share: stream_failures.0,
            queries_fail: false,
        });
        let extra_note = if query_failures.0 > 0.0 {
            format!(
                " {} fail{}.",
                capitalize(&describe_share(query_failures.0, "queries")),
                duration_phrase(query_failures.1)
            )
        } else {
            String::new()
        };
        let push_note = describe_push_impact(comparison, stream_failures.0)
            .map(|push_note| format!(" {}.", capitalize(&push_note)))
            .unwrap_or_default();
        (format!("{pushes_text}{}", duration_phrase(stream_failures.1)), push_note + &extra_note)
    }
}

/// Requests that fail before they reach the ring, because the pod that they need is restarting.
pub(super) fn pods_unreachable(comparison: &ClusterComparison) -> Option<Concern> {
    let gaps = service_gaps::find_gaps(comparison);
    let upgrade_phrase = if comparison.old.is_some() { "this upgrade" } else { "each upgrade" };
    let summary =
        format!("{upgrade_phrase} stops {}", side_effects::describe_gaps(&gaps, DurationStyle::Words)?);
    let concern =
        Concern { is_unavoidable: true, ..regression("pod-gap", summary, side_effects::explain_gaps(&gaps)) };
    Some(if gaps.iter().all(|gap| gap.is_usual) {
        concern.on_every_restart("restart-pod-gap")
    } else {
        concern
    })
}

/// Requests that fail only while some pods still have the old settings.
fn mixed_settings_fail(comparison: &ClusterComparison) -> Option<Concern> {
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
    let streams_per_push =
        comparison.settings.count("streams_per_push").unwrap_or(super::DEFAULT_STREAMS_PER_PUSH);
    let failure_share = 1.0
        - (0..streams_per_push)
            .fold(1.0, |success_probability, _| success_probability * (1.0 - unwritable_share));
    (streams_per_push > 1 && unwritable_share < 0.99).then(|| match failure_share {
        0.99.. => format!("nearly every push of {streams_per_push} streams fails"),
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

/// The manual step that makes ingesters flush their logs on shutdown, when they wouldn't otherwise.
pub(super) const FLUSH_STEP: &str =
    "POST /ingester/prepare_shutdown to every ingester: it then flushes its logs when it stops.";

/// Unflushed logs are lost, because the ingesters that hold them lose their volumes or are removed.
fn unflushed_logs_lost(comparison: &ClusterComparison) -> Option<Concern> {
    if matches!(comparison.upgrade.strategy, RolloutStrategy::Rolling | RolloutStrategy::Operator)
        && comparison.loses_volumes()
    {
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
    let changed_key = comparison.changes.iter().find(is_timeout).map(|change| change.key.as_str());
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
    (current.has_replica_count && ring_ingester_count != current.ingester_count()).then(|| Concern {
        verdict: PlanVerdict::Unknown,
        summary: format!(
            "the ring page has {}, and the file deploys {}",
            plural_without_separators(ring_ingester_count, "ingester"),
            current.ingester_count()
        ),
        ..regression("ring-mismatch", "", "Give the ring page of the cluster that runs with the old file.")
    })
}

/// Relevant values that are unknown because they come from a template.
fn templated_values(comparison: &ClusterComparison) -> Option<Concern> {
    let keys = comparison.templated_keys();
    let key = keys.first().filter(|_| comparison.transition.is_none())?;
    let is_changed = comparison
        .old
        .as_ref()
        .is_none_or(|old| old.effective_value(key).is_some_and(|old| old.value != ConfigValue::Unknown));
    (is_changed || *key == REPLICATION_FACTOR_KEY).then(|| Concern {
        verdict: PlanVerdict::Unknown,
        summary: format!("a template decides {key}"),
        ..regression("template", "", "Give the values as Helm gets them, with all variables replaced.")
    })
}

/// A difference between the files that the plan can't analyze.
fn unanalyzed_difference(comparison: &ClusterComparison) -> Option<Concern> {
    let difference = comparison.unanalyzed_change.as_ref()?;
    let explanation = "That change may affect the ingesters.";
    Some(Concern {
        verdict: PlanVerdict::Unknown,
        steps: vec![questions::WITH_MANIFESTS.to_owned()],
        ..regression(
            "unread",
            format!("the files differ in {difference}, which the plan doesn’t read"),
            explanation,
        )
    })
}

/// The busiest ingester gets noticeably more load.
fn load_increased(comparison: &ClusterComparison) -> Option<Concern> {
    let (share_before, share_after) =
        (comparison.rings_before.busiest_ingester_share(), comparison.rings_after.busiest_ingester_share());
    (comparison.old.is_some() && share_after > share_before * LOAD_WARNING_FACTOR).then(|| Concern {
        verdict: PlanVerdict::Unknown,
        is_unavoidable: true,
        summary: format!(
            "the busiest ingester gets {:.1} times as many logs as now",
            share_after / share_before
        ),
        steps: vec!["Compare the ingesters’ memory with its limit before you merge.".into()],
        ..regression(
            "more-load",
            "",
            "The files don’t say whether it has the memory and the processors for them.",
        )
    })
}
