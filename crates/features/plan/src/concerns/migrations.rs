//! Concerns about moving the ingesters to another deployment mode, or into zones.

use ringside_change::route::step::Wait;
use ringside_cluster::facts::Mode;
use ringside_config::{SitePage, ZoneMigration};
use ringside_engine::base::text::format_short_list;
use ringside_engine::sim::Target;

use crate::comparison::ClusterComparison;
use crate::concern::{Concern, open_question, regression};
use crate::deployment::{DeployedCluster, RolloutStrategy};
use crate::step::{DRAIN_PROOF, DRAIN_REQUEST};

/// New StatefulSets replace the existing ones.
pub(super) fn stateful_sets_replaced(comparison: &ClusterComparison) -> Option<Concern> {
    let old = comparison.old.as_ref().filter(|_| comparison.strategy == RolloutStrategy::Replaced)?;
    let new = &comparison.new;
    let names = |cluster: &DeployedCluster| {
        format_short_list(&cluster.stateful_sets().map(|set| set.name.as_str()).collect::<Vec<_>>(), 3)
    };
    let stale_entries_note = if old.shape.unregisters() {
        ""
    } else {
        // The old ingesters stop without unregistering.
        " The old entries stay in the ring, and queries fail until you forget them. Queries can then lack lines that weren’t flushed, so keep the old volumes."
    };
    let lost_logs_note = if old.shape.flushes_on_shutdown {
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
    let concern = regression("replaced", "this replaces all ingesters at the same time", explanation);
    Some(match (old.shape.given_mode, new.shape.given_mode) {
        (Mode::SimpleScalable, Mode::SingleBinary | Mode::Distributed) => concern
            .with_steps(&["Move in stages, so that the new ingesters run beside the write pods before those are removed."])
            .explained_on(Some(SitePage::LeavingSimpleScalable)),
        (Mode::Distributed, Mode::Distributed) if new.has_set_per_zone() && !old.has_set_per_zone() => {
            concern.with_steps(&zone_migration_steps())
        }
        _ => concern,
    })
}

/// New ingesters join old ones that have volumes, but get none themselves.
pub(super) fn new_pods_lack_volume(comparison: &ClusterComparison) -> Option<Concern> {
    let set = comparison.transition.handover.without_volume.as_ref()?;
    let concern = regression(
        "new-pods-lack-volume",
        "the new ingesters have no volume, although the current ones do",
        format!(
            "{set} keeps its WAL in the pod, so a pod that is replaced without a flush loses its copy of the recent logs. \
             The chart doesn’t copy the settings of one component to another."
        ),
    );
    let step = "Give the new ingesters a volume claim now, because Kubernetes refuses to add one to a StatefulSet later.";
    Some(concern.with_steps(&[step]).explained_on(comparison.migration_page()))
}

/// Ingesters with and without zones in one ring, outside the chart's own migration to zones.
pub(super) fn zones_mixed(comparison: &ClusterComparison) -> Option<Concern> {
    let is_mixed = |cluster: &DeployedCluster| {
        cluster.has_set_per_zone()
            && cluster.stateful_sets().any(|set| set.target == Target::Ingester)
            && cluster.stateful_sets().any(|set| set.target != Target::Ingester)
    };
    let touches_ingesters = comparison.strategy != RolloutStrategy::NoRestart || comparison.is_resized();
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

/// The steps for migrating to zone-aware ingesters without an outage.
fn zone_migration_steps() -> Vec<String> {
    let wait = Wait::IndexAfterFlush.describe_default();
    vec![
        "Add ingester.zoneAwareReplication.migration.enabled: true. The new ingesters then run beside the old ones, and by default need 3 nodes without an ingester. Give each zone a nodeSelector, or all can share one cloud zone.".into(),
        "When they are Ready, set migration.writePath: true. After 3 hours (query_ingesters_within), set migration.readPath: true, and add -distributor.zone-awareness-enabled=true to ruler.extraArgs.".into(),
        format!("{DRAIN_REQUEST} each old ingester, one after the other. {DRAIN_PROOF} Then remove migration. Wait {wait} before you stop any other ingester, or queries can lack recent logs."),
    ]
}

/// A step of the migration to zones that is too large, or whose precondition the files can't show.
pub(super) fn unsafe_migration_step(comparison: &ClusterComparison) -> Option<Concern> {
    let (old, new) = (comparison.old.as_ref()?, &comparison.new);
    old.migration.or(new.migration)?;
    // The stage of the migration: 0 before it, 1 enabled, 2 with the write path, 3 with the read path as
    // well, 4 finished. `None` if the read path is on without the write path.
    let migration_stage = |cluster: &DeployedCluster| match cluster.migration {
        None if cluster.has_set_per_zone() => Some(4),
        None => Some(0),
        Some(ZoneMigration { pushes: false, queries: true, .. }) => None,
        Some(migration) => Some(1 + u8::from(migration.pushes) + u8::from(migration.queries)),
    };
    let unknown_concern =
        |summary: &str, explanation: &str| open_question("zone-step-unknown", summary, explanation);
    match (migration_stage(old), migration_stage(new)) {
        (Some(1), Some(2)) => {
            let is_complete = comparison.ring_page.as_ref().map(|it| it.desc.ingesters.len()) == Some(old.ingester_count());
            let concern = unknown_concern(
                "the files don’t show whether the new ingesters are ACTIVE",
                "Distributors restart, and then spread the copies of each stream over the zones. Pushes fail if too few \
                 zones have an ingester.",
            );
            let steps = ["Wait until the page /ring shows all ingesters as ACTIVE.", "Merge."];
            (!is_complete || !comparison.inactive_ingesters()?.is_empty()).then(|| concern.with_steps(&steps))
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
            regression(
                "zone-step-skipped",
                "this skips a step of the move to zones",
                "Pushes can fail, and queries can miss recent logs, until copies are spread over the zones.",
            )
            .with_steps(&zone_migration_steps()[if from == Some(0) { 0 } else { 1 }..]),
        ),
    }
}
