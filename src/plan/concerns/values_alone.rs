//! Finds what a comparison of values can't know. Without these doubts, the plan would take what it doesn't
//! understand for harmless.

use crate::doctor::config::{
    BlindSpot, CHART_KEY, ChartValues, ConfigFlavour, ConfigValue, DeploymentMode, known_component,
};
use crate::plan::comparison::ClusterComparison;
use crate::plan::concerns::doubt::Doubt;
use crate::plan::deployment::{DeployedCluster, is_excerpt};
use crate::plan::rollout::RolloutStrategy;
use crate::plan::values::facts::Effect;
use crate::sim::Target;

pub(in crate::plan) fn find_doubts(comparison: &ClusterComparison) -> Vec<Doubt> {
    let Some(old) = comparison.old_values() else {
        return Vec::new();
    };
    if comparison.transition.changes.is_empty() && comparison.unanalyzed_change.is_none() {
        return Vec::new();
    }
    let new = &comparison.new;
    let (old_values, new_values) = (ChartValues::parse(&old.text), ChartValues::parse(&new.text));
    let blind_spot = [&new_values, &old_values].into_iter().flatten().find_map(ChartValues::blind_spot);
    // With another chart version, the new values may be whole and still lack what it asks for.
    let releases = [old, new].map(|cluster| cluster.rollout_settings().map(|rollout| &rollout.release));
    let lacks_values = !comparison.settings.completes_excerpts
        && (is_excerpt(old) || releases[0] == releases[1] && is_excerpt(new));
    let blind_spot = blind_spot.or(lacks_values.then_some(BlindSpot::Overlay));
    let uses_kafka = [&old_values, &new_values]
        .into_iter()
        .flatten()
        .any(|values| values.is_switched_on("ingester.kafka_ingestion.enabled"));
    let stops_ingesters =
        comparison.upgrade.strategy != RolloutStrategy::NoRestart || !comparison.removed_members.is_empty();
    let blind_spot = blind_spot.filter(|spot| *spot == BlindSpot::OtherChart || touches_loki(comparison));
    let mut doubts =
        vec![blind_spot.map(Doubt::Blind), (uses_kafka && stops_ingesters).then_some(Doubt::Kafka)];
    if new.report.flavour == ConfigFlavour::Helm && touches_loki(comparison) {
        doubts.extend([
            unknown_ingesters(comparison, old),
            new_values.as_ref().and_then(|values| recreate_job(comparison, values)),
            unknown_keys(comparison),
            chart_upgrade(comparison),
            new_values.as_ref().and_then(|values| unread_setting(comparison, values)),
        ]);
    }
    doubts.into_iter().flatten().collect()
}

pub(in crate::plan) fn touches_loki(comparison: &ClusterComparison) -> bool {
    comparison.effects.iter().any(|(key, effect)| {
        let section = key.split('.').next().unwrap_or(key);
        *effect > Effect::OtherPods || key == CHART_KEY || known_component(section).is_some()
    })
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
    let is_count_given = comparison.ring_page.is_some()
        || comparison.settings.count("ingesters").is_some()
        || new.autoscaler_minimum().is_some();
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
    let unknown =
        comparison.effects.iter().filter(|(key, effect)| **effect == Effect::Unclear && *key != CHART_KEY);
    // Values that Helm refuses for lack of buckets have stored no logs that could move.
    let lacked_buckets =
        comparison.current().blocking_findings().any(|finding| finding.rule == "CHART-BUCKETS");
    let unknown = unknown.filter(|(key, _)| !(lacked_buckets && key.starts_with("loki.storage.bucketNames")));
    let keys: Vec<_> = unknown.map(|(key, _)| key.to_owned()).collect();
    (!keys.is_empty()).then_some(Doubt::UnknownKeys(keys))
}

fn chart_upgrade(comparison: &ClusterComparison) -> Option<Doubt> {
    match comparison.effects.iter().find(|(key, _)| *key == CHART_KEY)?.1 {
        Effect::Unclear => Some(Doubt::ChartUpgrade),
        Effect::Refused(_) => None,
        _ => (!comparison.effects.restarts(Target::has_ingester)).then_some(Doubt::MayNotRestart),
    }
}

fn recreate_job(comparison: &ClusterComparison, values: &ChartValues<'_>) -> Option<Doubt> {
    let (key, _) = comparison.effects.refusal()?;
    let component =
        key.split('.').next().and_then(known_component).unwrap_or(comparison.new.ingester_component());
    let keys = [
        format!("{component}.statefulSetRecreateJob.enabled"),
        "defaults.statefulSetRecreateJob.enabled".to_owned(),
        format!("{component}.persistence.enableStatefulSetRecreationForSizeChange"),
    ];
    keys.into_iter().find(|key| values.is_truthy(key)).map(Doubt::RecreateJob)
}

/// A value that makes the ingesters restart in another way than the simulation has it.
fn unread_setting(comparison: &ClusterComparison, values: &ChartValues<'_>) -> Option<Doubt> {
    if !comparison.upgrade.restarts_pods() {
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
