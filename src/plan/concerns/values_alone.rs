//! Finds what a comparison of values can't know. Without these doubts, the plan would take what it doesn't
//! understand for harmless.

use crate::base::version::Version;
use crate::doctor::config::{
    BlindSpot, ChartValues, ConfigChange, ConfigFlavour, ConfigValue, DeploymentMode, bundled_loki_version,
    known_component, newest_chart_version,
};
use crate::plan::comparison::ClusterComparison;
use crate::plan::concerns::doubt::Doubt;
use crate::plan::deployment::DeployedCluster;
use crate::plan::restarts::{self, RestartEffect};
use crate::plan::rollout::RolloutStrategy;

/// The oldest chart version whose StatefulSets were compared with those of later versions.
const OLDEST_COMPARED_CHART: Version = Version::new(6, 0, 0);
/// This chart version changes the `serviceName` of the ruler's StatefulSet.
const RULER_SERVICE_RENAMED: Version = Version::new(17, 1, 0);

pub(in crate::plan) fn find_doubts(comparison: &ClusterComparison) -> Vec<Doubt> {
    let Some(old) = comparison.old.as_ref().filter(|_| comparison.transition.is_none()) else {
        return Vec::new();
    };
    if comparison.changes.is_empty() && comparison.unanalyzed_change.is_none() {
        return Vec::new();
    }
    let new = &comparison.new;
    let (old_values, new_values) = (ChartValues::parse(&old.text), ChartValues::parse(&new.text));
    let is_overlay =
        |values: &ChartValues<'_>| chart_version(old).is_some_and(|version| values.is_overlay(version));
    let blind_spot = [&new_values, &old_values].into_iter().flatten().find_map(ChartValues::blind_spot);
    let blind_spot =
        blind_spot.or_else(|| old_values.as_ref().is_some_and(is_overlay).then_some(BlindSpot::Overlay));
    let uses_kafka = [&old_values, &new_values]
        .into_iter()
        .flatten()
        .any(|values| values.is_switched_on("ingester.kafka_ingestion.enabled"));
    let stops_ingesters =
        comparison.upgrade.strategy != RolloutStrategy::NoRestart || !comparison.removed_members.is_empty();
    match blind_spot {
        Some(spot) if spot == BlindSpot::OtherChart || touches_loki(comparison) => {
            return vec![Doubt::Blind(spot)];
        }
        _ if uses_kafka && stops_ingesters => return vec![Doubt::Kafka],
        _ if new.report.flavour != ConfigFlavour::Helm || !touches_loki(comparison) => return Vec::new(),
        _ => {}
    }
    if let Some(doubt) = unknown_ingesters(comparison, old) {
        return vec![doubt];
    }
    let doubts = [
        new_values.as_ref().and_then(|values| recreate_job(comparison, values)),
        unknown_keys(comparison),
        chart_upgrade(comparison, old, new_values.as_ref()),
        new_values.as_ref().and_then(|values| unread_setting(comparison, values)),
    ];
    doubts.into_iter().flatten().collect()
}

pub(in crate::plan) fn touches_loki(comparison: &ClusterComparison) -> bool {
    comparison.changes.iter().any(|change| !restarts::is_unrelated_to_loki(&change.key))
}

fn chart_version(cluster: &DeployedCluster) -> Option<Version> {
    Version::parse(&cluster.rollout_settings()?.release)
}

fn mode(cluster: &DeployedCluster) -> Option<DeploymentMode> {
    cluster.report.topology.as_ref().map(|topology| topology.mode)
}

fn unknown_ingesters(comparison: &ClusterComparison, old: &DeployedCluster) -> Option<Doubt> {
    let new = &comparison.new;
    let mixes_modes = |cluster: &DeployedCluster| {
        cluster
            .report
            .topology
            .as_ref()
            .is_some_and(|topology| topology.mode == DeploymentMode::Between && !topology.pods.is_empty())
    };
    let is_count_given = comparison.ring_page.is_some() || comparison.settings.count("ingesters").is_some();
    if mixes_modes(old) || mixes_modes(new) {
        Some(Doubt::MixedModes)
    } else if old.has_replica_count != new.has_replica_count {
        Some(Doubt::CountChanges)
    } else {
        let is_affected = comparison.upgrade.strategy != RolloutStrategy::NoRestart;
        (!new.has_replica_count && !is_count_given && is_affected).then_some(Doubt::CountUnknown)
    }
}

fn unknown_keys(comparison: &ClusterComparison) -> Option<Doubt> {
    // The section of a component that the mode doesn't deploy has no effect.
    let is_deployed = |component: &str| {
        let needed_mode = match component {
            "singleBinary" => DeploymentMode::SingleBinary,
            "write" | "read" | "backend" => DeploymentMode::SimpleScalable,
            _ => DeploymentMode::Distributed,
        };
        [comparison.current(), &comparison.new].into_iter().any(|cluster| mode(cluster) == Some(needed_mode))
    };
    let refused_key = comparison.refused_volume_change().map(|change| &change.key);
    let is_unknown = |change: &&ConfigChange| {
        let component = known_component(change.key.split('.').next().unwrap_or_default());
        matches!(restarts::effect_of_key(&change.key), RestartEffect::Unknown | RestartEffect::Rejected(_))
            && change.key != "chart"
            && Some(&change.key) != refused_key
            && component.is_none_or(is_deployed)
    };
    let keys: Vec<_> =
        comparison.changes.iter().filter(is_unknown).map(|change| change.key.clone()).collect();
    (!keys.is_empty()).then_some(Doubt::UnknownKeys(keys))
}

fn chart_upgrade(
    comparison: &ClusterComparison,
    old: &DeployedCluster,
    values: Option<&ChartValues<'_>>,
) -> Option<Doubt> {
    let (from, to) = (chart_version(old)?, chart_version(&comparison.new)?);
    if from == to {
        return None;
    }
    let (older, newer) = (from.min(to), from.max(to));
    let renames_ruler_service = mode(old) == Some(DeploymentMode::Distributed)
        && older < RULER_SERVICE_RENAMED
        && newer >= RULER_SERVICE_RENAMED;
    let is_compared = older >= OLDEST_COMPARED_CHART && newer <= newest_chart_version();
    if !is_compared || older.major_minor().0 != newer.major_minor().0 || renames_ruler_service || to < from {
        return Some(Doubt::ChartUpgrade);
    }
    let changes_image = values.is_some_and(|values| values.text_at("loki.image.tag").is_none())
        && bundled_loki_version(from) != bundled_loki_version(to);
    let effect = restarts::effect_on_component(comparison.new.ingester_component(), &comparison.changes);
    (!changes_image && effect == RestartEffect::Nothing).then_some(Doubt::MayNotRestart)
}

fn recreate_job(comparison: &ClusterComparison, values: &ChartValues<'_>) -> Option<Doubt> {
    comparison.refused_volume_change()?;
    let component = comparison.new.ingester_component();
    let keys = [
        format!("{component}.statefulSetRecreateJob.enabled"),
        "defaults.statefulSetRecreateJob.enabled".to_owned(),
        format!("{component}.persistence.enableStatefulSetRecreationForSizeChange"),
    ];
    keys.into_iter().find(|key| values.is_truthy(key)).map(Doubt::RecreateJob)
}

/// A value that makes the ingesters restart in another way than the simulation has it.
fn unread_setting(comparison: &ClusterComparison, values: &ChartValues<'_>) -> Option<Doubt> {
    if !matches!(comparison.upgrade.strategy, RolloutStrategy::Rolling | RolloutStrategy::Operator) {
        return None;
    }
    let (new, rollout) = (&comparison.new, comparison.new.rollout_settings()?);
    let component = new.ingester_component();
    let mut simulated = vec![(format!("{component}.kind"), "StatefulSet")];
    if comparison.upgrade.strategy == RolloutStrategy::Rolling {
        for section in [
            format!("{component}.strategy"),
            format!("{component}.updateStrategy"),
            "defaults.strategy".to_owned(),
        ] {
            let settings = [
                ("type", "RollingUpdate"),
                ("rollingUpdate.partition", "0"),
                ("rollingUpdate.maxUnavailable", "1"),
            ];
            simulated.extend(settings.map(|(key, value)| (format!("{section}.{key}"), value)));
        }
    }
    if !new.flushes_on_shutdown() && rollout.persistence.value == ConfigValue::Bool(true) {
        simulated.extend(
            [("type", "pvc"), ("inMemory", "false")]
                .map(|(key, value)| (format!("{component}.persistence.{key}"), value)),
        );
    }
    let differs = |(key, value): &(String, &str)| values.text_at(key).is_some_and(|actual| actual != *value);
    // A hook may flush the logs, and the chart adds one to autoscaled write pods.
    let may_save_logs =
        ["lifecycle", "autoscaling.enabled", "persistence.enabled"].map(|key| format!("{component}.{key}"));
    let saving_key = || {
        may_save_logs
            .into_iter()
            .find(|key| !new.is_persistent() && !new.flushes_on_shutdown() && values.is_truthy(key))
    };
    simulated.into_iter().find(differs).map(|(key, _)| key).or_else(saving_key).map(Doubt::UnreadSetting)
}
