//! Finds what a comparison of values can't know. Without these doubts, the plan would take what it doesn't
//! understand for harmless.

use crate::doctor::config::{
    BlindSpot, CHART_KEY, ChartValues, ConfigChange, ConfigFlavour, DeploymentMode, known_component,
};
use crate::plan::comparison::ClusterComparison;
use crate::plan::concerns::doubt::Doubt;
use crate::plan::deployment::{DeployedCluster, RolloutStrategy, is_excerpt};
use crate::plan::values::facts::Effect;

pub(in crate::plan) fn find_doubts(comparison: &ClusterComparison) -> Vec<Doubt> {
    if comparison.old.is_none() {
        return Vec::from_iter(unread_strategy(comparison));
    }
    let differs = !comparison.transition.changes.is_empty() || comparison.unanalyzed_change.is_some();
    let Some(old) = comparison.old_values().filter(|_| differs) else { return Vec::new() };
    let new = &comparison.new;
    let sides = [new, old].map(|cluster| ChartValues::parse(&cluster.text));
    let blind_spot = sides.iter().flatten().find_map(ChartValues::blind_spot);
    // With another chart version, the new values may be whole and still lack what it asks for.
    let releases = [old, new].map(|cluster| cluster.chart().map(|rollout| &rollout.release));
    let is_removed = |change: &ConfigChange| change.is.is_none() && change.key.starts_with("loki.storage");
    let drops_buckets = new.lacks_buckets() && comparison.transition.changes.iter().any(is_removed);
    let lacks_values = !comparison.settings.completes_excerpts
        && (is_excerpt(old) || releases[0] == releases[1] && (is_excerpt(new) || drops_buckets));
    let blind_spot = blind_spot.or(lacks_values.then_some(BlindSpot::Overlay));
    let uses_kafka = sides.iter().flatten().any(|it| it.is_switched_on("ingester.kafka_ingestion.enabled"));
    let stops_ingesters =
        comparison.strategy != RolloutStrategy::NoRestart || !comparison.removed_members.is_empty();
    let blind_spot = blind_spot.filter(|spot| *spot == BlindSpot::OtherChart || touches_loki(comparison));
    let mut doubts =
        vec![blind_spot.map(Doubt::Blind), (uses_kafka && stops_ingesters).then_some(Doubt::Kafka)];
    if new.report.flavour == ConfigFlavour::Helm && touches_loki(comparison) {
        doubts.extend([
            unknown_ingesters(comparison, old),
            sides[0].as_ref().and_then(|values| recreate_job(comparison, values)),
            unknown_keys(comparison),
            chart_upgrade(comparison),
            sides[0].as_ref().and_then(|values| unread_setting(comparison, values)),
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
    let mut topologies = old.report.topology.iter().chain(&new.report.topology);
    let is_count_given = comparison.ring_page.is_some()
        || comparison.settings.count("ingesters").is_some()
        || new.autoscaler_minimum().is_some();
    if topologies.any(|topology| topology.mode == DeploymentMode::Between && !topology.pods.is_empty()) {
        Some(Doubt::MixedModes)
    } else if old.has_replica_count != new.has_replica_count {
        Some(Doubt::CountChanges)
    } else {
        let is_affected = comparison.strategy != RolloutStrategy::NoRestart;
        (!new.has_replica_count && !is_count_given && is_affected).then_some(Doubt::CountUnknown)
    }
}

fn unknown_keys(comparison: &ClusterComparison) -> Option<Doubt> {
    let unknown =
        comparison.effects.iter().filter(|(key, effect)| **effect == Effect::Unclear && *key != CHART_KEY);
    // Values that Helm refuses for lack of buckets have stored no logs that could move.
    let lacked_buckets = comparison.current().lacks_buckets();
    let unknown = unknown.filter(|(key, _)| !(lacked_buckets && key.starts_with("loki.storage.bucketNames")));
    let keys: Vec<_> = unknown.map(|(key, _)| key.to_owned()).collect();
    (!keys.is_empty()).then_some(Doubt::UnknownKeys(keys))
}

fn chart_upgrade(comparison: &ClusterComparison) -> Option<Doubt> {
    comparison.effects.iter().find_map(|(key, effect)| match effect {
        Effect::Unclear if key == CHART_KEY => Some(Doubt::ChartUpgrade),
        Effect::MayRestart(_) if comparison.effects.restarting_keys().is_empty() => {
            Some(Doubt::MayNotRestart)
        }
        _ => None,
    })
}

fn recreate_job(comparison: &ClusterComparison, values: &ChartValues<'_>) -> Option<Doubt> {
    let (key, _) = comparison.effects.refusal()?;
    let component = key.split('.').next().and_then(known_component).unwrap_or(comparison.new.component);
    let keys = [
        format!("{component}.statefulSetRecreateJob.enabled"),
        "defaults.statefulSetRecreateJob.enabled".to_owned(),
        format!("{component}.persistence.enableStatefulSetRecreationForSizeChange"),
    ];
    keys.into_iter().find(|key| values.is_truthy(key)).map(Doubt::RecreateJob)
}

/// The doubt about a single file of values, which is about how its ingesters restart.
fn unread_strategy(comparison: &ClusterComparison) -> Option<Doubt> {
    let cluster = comparison.restarts_pods().then_some(&comparison.new)?;
    if cluster.installation.is_some() || cluster.report.flavour != ConfigFlavour::Helm {
        return None;
    }
    let values = ChartValues::parse(&cluster.text)?;
    let differs = |(key, value): &(String, &str)| values.text_at(key).is_some_and(|actual| actual != *value);
    simulated_strategy(comparison).into_iter().find(differs).map(|(key, _)| Doubt::UnreadSetting(key))
}

/// The keys that decide how the ingesters restart, with the values that the simulation assumes.
fn simulated_strategy(comparison: &ClusterComparison) -> Vec<(String, &'static str)> {
    let own = |key: &str| format!("{}.{key}", comparison.new.component);
    let mut simulated = vec![(own("kind"), "StatefulSet")];
    if comparison.strategy == RolloutStrategy::Rolling {
        for section in [own("strategy"), own("updateStrategy"), "defaults.strategy".to_owned()] {
            simulated.push((format!("{section}.type"), "RollingUpdate"));
            simulated.push((format!("{section}.rollingUpdate.partition"), "0"));
            simulated.push((format!("{section}.rollingUpdate.maxUnavailable"), "1"));
        }
    }
    simulated
}

/// A value that makes the ingesters restart in another way than the simulation has it.
fn unread_setting(comparison: &ClusterComparison, values: &ChartValues<'_>) -> Option<Doubt> {
    let new = comparison.restarts_pods().then_some(&comparison.new)?;
    let own = |key: &str| format!("{}.{key}", new.component);
    let mut simulated = simulated_strategy(comparison);
    if !new.flushes_on_shutdown() && new.is_persistent {
        simulated.extend([(own("persistence.type"), "pvc"), (own("persistence.inMemory"), "false")]);
    }
    let differs = |(key, value): &(String, &str)| values.text_at(key).is_some_and(|actual| actual != *value);
    // A hook may flush the logs, and the chart adds one to autoscaled write pods.
    let mut savers = ["lifecycle", "autoscaling.enabled", "persistence.enabled"].into_iter().map(own);
    let saver = savers.find(|key| !new.is_persistent && !new.flushes_on_shutdown() && values.is_truthy(key));
    simulated.into_iter().find(differs).map(|(key, _)| key).or(saver).map(Doubt::UnreadSetting)
}
