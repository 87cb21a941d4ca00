//! Estimates from values what Kubernetes will do. From here on, values take the same way as manifests.

use ringside_cluster::version::Version;
use ringside_config::manifests::installation::Installation;
use ringside_config::manifests::object::ObjectId;
use ringside_config::{CHART_KEY, ChartValues, ConfigChange, find_component};
use ringside_engine::sim::Target;

use super::hazard::{Hazard, Question, Refusal, UnknownRing};
use super::storage::{estimate_chunks_in_pod, estimate_deleted_claim};
use super::transition::Transition;
use super::validation::{check_object, check_values};
use crate::deployment::DeployedCluster;
use crate::values::ValueEffects;
use crate::values::facts::Effect;

/// From this chart version on, the rollout operator has CRDs.
const OPERATOR_CRDS_SINCE: Version = Version::new(6, 41, 0);

impl Transition {
    /// All pods restart, and nothing else changes.
    pub(crate) fn restart(cluster: &DeployedCluster) -> Self {
        let mut hazards: Vec<_> = estimate_chunks_in_pod(cluster, cluster).into_iter().collect();
        if let Some(Installation { repeated, objects, .. }) = cluster.installation.as_deref() {
            hazards.extend(repeated.clone().map(UnknownRing::Repeated).map(Hazard::UnknownRing));
            hazards.extend(objects.iter().flat_map(|(id, object)| check_object(id, object, object)));
        }
        Self {
            hazards,
            updated_sets: cluster.stateful_sets().map(|set| set.name.clone()).collect(),
            restarted_targets: Target::ALL.into(),
            restarts_gateways: true,
            ..Self::default()
        }
    }

    pub(crate) fn estimate(
        old: &DeployedCluster,
        new: &DeployedCluster,
        changes: Vec<ConfigChange>,
        effects: &ValueEffects,
    ) -> Self {
        let mut lasting = &Self::restart(old).updated_sets & &Self::restart(new).updated_sets;
        let is_migrating = old.migration.or(new.migration).is_some();
        let replaces_ingesters = lasting.is_empty() && !is_migrating && old.ingester_count() > 0;
        let is_upgrade = changes.iter().any(|change| change.key == CHART_KEY);
        let restarts = |target: &Target| {
            is_upgrade && target.has_ingester() || effects.iter().any(|(_, it)| it.may_restart(*target))
        };
        lasting.retain(|_| Target::ALL.iter().any(|target| target.has_ingester() && restarts(target)));
        // The chart renders nothing from the section of a component that this mode doesn't deploy.
        let deployed = || new.report.topology.iter().flat_map(|topology| &topology.pods);
        let mut rendered = changes.iter().filter(|change| {
            let section = change.key.split('.').next().unwrap_or_default();
            find_component(section).is_none() || deployed().any(|pods| pods.name == section)
        });
        let invalid = ChartValues::parse(&new.text)
            .and_then(|values| rendered.find_map(|change| check_values(change, &values)));
        let refusal = if replaces_ingesters { None } else { refusal(old, new, effects) };
        let deletes_pods = !lasting.is_empty() || replaces_ingesters || refusal.is_some();
        let lost_chunks = if deletes_pods { estimate_chunks_in_pod(old, new) } else { None };
        let hazards = [
            invalid,
            refusal,
            estimate_deleted_claim(old, new),
            lost_chunks,
            operator_without_crds(old, new),
        ];
        Self {
            changes,
            updated_sets: lasting,
            restarted_targets: Target::ALL.into_iter().filter(restarts).collect(),
            restarts_gateways: is_upgrade
                || effects
                    .iter()
                    .any(|(key, effect)| key.starts_with("gateway.") && *effect > Effect::Nothing),
            restarts_any_pod: effects.iter().any(|(_, effect)| *effect > Effect::Nothing),
            replaces_ingesters,
            hazards: hazards.into_iter().flatten().collect(),
            ..Self::default()
        }
    }
}

fn operator_without_crds(old: &DeployedCluster, new: &DeployedCluster) -> Option<Hazard> {
    let needs_crds = |cluster: &DeployedCluster| {
        cluster.chart().is_some_and(|chart| {
            chart.operator.value.as_bool() == Some(true)
                && Version::parse(&chart.release) >= Some(OPERATOR_CRDS_SINCE)
        })
    };
    (needs_crds(new) && !needs_crds(old)).then_some(Hazard::Open(Question::OperatorCrds))
}

fn refusal(old: &DeployedCluster, new: &DeployedCluster, effects: &ValueEffects) -> Option<Hazard> {
    let (key, sets) = effects.refusal()?;
    let refusal = match key.rsplit('.').next()? {
        "enabled" | "volumeClaimsEnabled" | "claims" | "extraVolumeClaimTemplates"
            if new.is_persistent() || !old.is_persistent() =>
        {
            Refusal::ClaimAdded
        }
        "podManagementPolicy" => Refusal::Immutable("podManagementPolicy"),
        CHART_KEY => Refusal::ByRelease,
        _ => Refusal::Immutable("volumeClaimTemplates"),
    };
    // The table has the names of a release that isn't renamed.
    let is_renamed = old.chart()?.prefix != "loki";
    let names = if is_renamed { vec!["STATEFULSET"] } else { sets.iter().map(String::as_str).collect() };
    let to_id =
        |name: &str| ObjectId { name: name.into(), kind: "StatefulSet".into(), namespace: String::new() };
    Some(Hazard::Refused(names.into_iter().map(|name| (to_id(name), refusal)).collect()))
}
