//! Finds what a comparison of values can't know. Without these doubts, the plan would take what it doesn't
//! understand for harmless.

use ringside_cluster::facts::{Leftover, Reason};
use ringside_config::{
    BlindSpot, CHART_KEY, ChartValues, ConfigChange, ConfigFlavour, DeploymentMode, known_component,
};

use crate::comparison::ClusterComparison;
use crate::deployment::{DeployedCluster, RolloutStrategy, is_excerpt};
use crate::doubt::Doubt;
use crate::values::facts::Effect;

pub(crate) fn find_doubts(comparison: &ClusterComparison) -> Vec<Doubt> {
    let mut doubts = find_doubts_about_values(comparison);

    // In a change, values that weren't read are a blind spot. The plan runs an autoscaler at its minimum.
    let matters = |leftover: &&Leftover| match leftover {
        // The headline of a single file names a missing base as its condition.
        Leftover::LowMinimum(_) | Leftover::MissingBase => false,
        _ => comparison.old.is_none() || !leftover.is_input() && comparison.restarts_pods(),
    };
    if !doubts.iter().any(|doubt| matches!(doubt, Doubt::UnreadSetting(_))) {
        doubts.extend(comparison.new.facts.unread.iter().find(matters).cloned().map(Doubt::Leftover));
    }
    doubts
}

fn find_doubts_about_values(comparison: &ClusterComparison) -> Vec<Doubt> {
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
            unread_strategy(comparison),
        ]);
    }
    doubts.into_iter().flatten().collect()
}

pub(crate) fn touches_loki(comparison: &ClusterComparison) -> bool {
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
    } else if old.has_replica_count() != new.has_replica_count() {
        Some(Doubt::CountChanges)
    } else {
        let is_affected = comparison.strategy != RolloutStrategy::NoRestart;
        (!new.has_replica_count() && !is_count_given && is_affected).then_some(Doubt::CountUnknown)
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
    let component = key
        .split('.')
        .next()
        .and_then(known_component)
        .unwrap_or(comparison.new.shape.given_mode.component());
    let keys = [
        format!("{component}.statefulSetRecreateJob.enabled"),
        "defaults.statefulSetRecreateJob.enabled".to_owned(),
        format!("{component}.persistence.enableStatefulSetRecreationForSizeChange"),
    ];
    keys.into_iter().find(|key| values.is_truthy(key)).map(Doubt::RecreateJob)
}

/// A value that makes the ingesters restart in another way than the simulation has it.
fn unread_strategy(comparison: &ClusterComparison) -> Option<Doubt> {
    match comparison.new.facts_of_values()?.update.reason()? {
        Reason::Key(key) if comparison.restarts_pods() => Some(Doubt::UnreadSetting(key.clone())),
        _ => None,
    }
}
