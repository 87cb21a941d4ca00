//! Looks up the effect of each changed value, and of a change of the chart's version.

use std::collections::BTreeSet;

use super::facts::{AUTOSCALERS, Effect, FACTS, IMAGE_TAG_KEY, Layout, SWITCHES, key_and_sections};
use crate::cluster::version::Version;
use crate::doctor::config::{
    CHART_KEY, ChartValues, ConfigChange, ConfigFlavour, DeploymentMode, known_component,
};
use crate::plan::deployment::DeployedCluster;
use crate::plan::kubernetes::settings::is_risky_setting;
use crate::sim::Target;

/// Each changed key with its effect. `Effect::Unclear` also stands for a key that the table doesn't have.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(in crate::plan) struct ValueEffects(Vec<(String, Effect)>);

impl ValueEffects {
    pub(in crate::plan) fn between(
        old: &DeployedCluster,
        new: &DeployedCluster,
        changes: &[ConfigChange],
    ) -> Self {
        let sides = Side::read(old).zip(Side::read(new));
        let effect = |change: &ConfigChange| match &sides {
            _ if new.report.flavour != ConfigFlavour::Helm => Effect::RestartsAll,
            Some((old, new)) if change.key == CHART_KEY => upgrade_effect(old, new),
            Some((old, new)) => {
                simulated_effect(&change.key, old, new).unwrap_or_else(|| recorded_effect(change, old, new))
            }
            None => Effect::Unclear,
        };
        Self(changes.iter().map(|change| (change.key.clone(), effect(change))).collect())
    }

    pub(in crate::plan) fn iter(&self) -> impl Iterator<Item = (&str, &Effect)> {
        self.0.iter().map(|(key, effect)| (key.as_str(), effect))
    }

    /// The keys that restart the pods of a target that satisfies `is_wanted`.
    pub(in crate::plan) fn keys_restarting(
        &self,
        is_wanted: impl Fn(Target) -> bool,
    ) -> impl Iterator<Item = &str> {
        self.iter().filter_map(move |(key, effect)| match effect {
            Effect::Restarts(targets) if targets.iter().copied().any(&is_wanted) => Some(key),
            Effect::RestartsAll => Some(key),
            _ => None,
        })
    }

    pub(in crate::plan) fn restarts(&self, is_wanted: impl Fn(Target) -> bool) -> bool {
        self.keys_restarting(is_wanted).next().is_some()
    }

    /// The first key that Kubernetes refuses, with the StatefulSets that it would alter.
    pub(in crate::plan) fn refusal(&self) -> Option<(&str, &BTreeSet<String>)> {
        self.iter().find_map(|(key, effect)| match effect {
            Effect::Refused(sets) => Some((key, sets)),
            _ => None,
        })
    }

    /// Adds to `versions` those from which a changed key may have another effect, and leaves out those that
    /// don't have a changed key: a key that the chart ignores isn't likely to be edited.
    pub(in crate::plan) fn versions_to_compare(
        &self,
        cluster: &DeployedCluster,
        versions: &[Version],
    ) -> Vec<Version> {
        let Some(Side { layout, release, .. }) = Side::read(cluster) else { return versions.to_vec() };
        let has_key = |release, key: &str| FACTS.effect(layout, release, key).is_some();
        let keys: Vec<_> = self.iter().map(|(key, _)| key).filter(|key| has_key(release, key)).collect();
        let oldest = versions.iter().min();
        let turning_points = keys
            .iter()
            .flat_map(|key| FACTS.turning_points(layout, key))
            .filter(|version| Some(version) > oldest);
        let versions: BTreeSet<_> = turning_points.chain(versions.iter().copied()).collect();
        versions.into_iter().rev().filter(|version| keys.iter().all(|key| has_key(*version, key))).collect()
    }
}

/// The values of one side of the change, with the release that gets them.
struct Side<'a> {
    cluster: &'a DeployedCluster,
    values: ChartValues<'a>,
    release: Version,
    layout: Layout,
}

impl<'a> Side<'a> {
    fn read(cluster: &'a DeployedCluster) -> Option<Self> {
        let topology = cluster.report.topology.as_ref()?;
        let layout = match topology.mode {
            DeploymentMode::SingleBinary => Layout::Monolithic,
            DeploymentMode::SimpleScalable => Layout::SimpleScalable,
            DeploymentMode::Distributed if topology.has_zones => Layout::Distributed,
            DeploymentMode::Distributed => Layout::DistributedWithoutZones,
            DeploymentMode::Between => return None,
        };
        let (values, release) =
            (ChartValues::parse(&cluster.text)?, Version::parse(&topology.updates.release)?);
        Some(Self { cluster, values, release, layout })
    }

    /// The scalar at `key`, or its default.
    fn value(&self, key: &str) -> Option<&str> {
        self.values.text_at(key).or_else(|| FACTS.default_value(self.release, key))
    }

    fn has(&self, key: &str) -> bool {
        self.values.text_at(key).is_some() || self.values.is_truthy(key)
    }

    fn may_lack_volume(&self, component: &str) -> bool {
        let volumes =
            [component, "global", "defaults"].map(|it| self.values.names_at(&format!("{it}.extraVolumes")));
        let mounts = self.values.names_at(&format!("{component}.extraVolumeMounts"));
        mounts.iter().any(|mount| volumes.iter().all(|names| !names.contains(mount)))
    }

    /// Whether a section around `key` is switched off.
    fn hides(&self, key: &str) -> bool {
        key_and_sections(key).skip(1).any(|section| {
            let switches = SWITCHES.map(|name| format!("{section}.{name}"));
            let states: Vec<_> = switches.iter().filter_map(|switch| self.value(switch)).collect();
            !switches.iter().any(|switch| switch == key)
                && !states.is_empty()
                && !states.iter().any(|state| state.eq_ignore_ascii_case("true"))
        })
    }
}

/// The effect of a key whose consequences the simulation works out; `None` for any other key.
fn simulated_effect(key: &str, old: &Side<'_>, new: &Side<'_>) -> Option<Effect> {
    let restart = |target| Effect::Restarts([target].into());
    let ingesters = new.cluster.ingester_component();
    Some(match key.split('.').collect::<Vec<_>>()[..] {
        ["deploymentMode"] if old.layout != new.layout => Effect::RestartsAll,
        ["deploymentMode"] | ["ingester", "zoneAwareReplication", "maxUnavailablePct"] => Effect::Nothing,
        ["ingester", "zoneAwareReplication", "migration", "readPath"] => restart(Target::Querier),
        ["ingester", "zoneAwareReplication", "enabled" | "migration", ..] => restart(Target::Distributor),
        ["ingester", ..] if key == new.cluster.rollout_settings()?.strategy.key => Effect::Nothing,
        // Kubernetes refuses some combinations of a strategy's fields, and the table only tried those that are listed.
        [_, field, ..] if field.to_lowercase().ends_with("strategy") => Effect::Unclear,
        // Whether Kubernetes takes these depends on the chart's defaults, or on what runs.
        [.., "clusterIP"] | [_, "podDisruptionBudget", "minAvailable"] => Effect::Unclear,
        [component, scaler, "minReplicas"] if !new.has(&format!("{component}.{scaler}.maxReplicas")) => {
            Effect::Unclear
        }
        [component, "extraVolumeMounts" | "extraVolumes", ..] if new.may_lack_volume(component) => {
            Effect::Unclear
        }
        ["ingress", "annotations", ..] | ["gateway", "ingress", "annotations", ..]
            if !key.contains("ingress.class") =>
        {
            Effect::Nothing
        }
        ["rollout_operator", ..] => Effect::OtherPods,
        [component, "replicas"]
            if component == ingesters || component == old.cluster.ingester_component() =>
        {
            Effect::Nothing
        }
        [component, scaler, ..] if AUTOSCALERS.contains(&scaler) && component != ingesters => Effect::Nothing,
        // One is only for `helm test`, and the others only hold anchors by convention.
        [first, ..] if first == "test" || first.starts_with("x-") => Effect::Nothing,
        _ => return None,
    })
}

fn recorded_effect(change: &ConfigChange, old: &Side<'_>, new: &Side<'_>) -> Effect {
    let key = change.key.as_str();
    let recorded = [old, new].into_iter().filter_map(|side| FACTS.effect(new.layout, side.release, key));
    let Some((recorded_key, effect)) = recorded.max_by_key(|(_, effect)| *effect) else {
        return Effect::Unclear;
    };
    let is_null = old.values.is_null(key) || new.values.is_null(key);
    let values = [old, new].map(|side| side.value(key));
    let spells_out_default = (change.was.is_none() || change.is.is_none())
        && !is_null
        && values[0].is_some()
        && values[0] == values[1];
    // The table was made with some pods of each component that the mode deploys.
    let is_deployed = known_component(recorded_key).is_none();
    let adds_or_removes_pods = key.ends_with(".replicas") && is_deployed && values.contains(&Some("0"));
    // Unless a section is on, its keys may or may not reach Loki's pods.
    let may_be_hidden = *effect > Effect::OtherPods && old.hides(recorded_key) && new.hides(recorded_key);
    let may_be_default = matches!(effect, Effect::Refused(_)) && is_null;
    if spells_out_default {
        Effect::Nothing
    } else if adds_or_removes_pods || may_be_hidden || may_be_default || changes_risky_setting(change) {
        Effect::Unclear
    } else {
        effect.clone()
    }
}

/// Whether the change may move Loki's logs or its ports, through a section that the chart copies into Loki's
/// configuration.
fn changes_risky_setting(change: &ConfigChange) -> bool {
    let prefixes = [
        ("loki.structuredConfig.", ""),
        ("loki.config.", ""),
        ("loki.commonConfig.", "common."),
        ("loki.", ""),
    ];
    let mut settings = prefixes
        .into_iter()
        .filter_map(|(prefix, section)| Some(format!("{section}{}", change.key.strip_prefix(prefix)?)));
    settings.next().is_some_and(|setting| {
        setting == "config"
            || setting.starts_with("schema_config")
            || setting.ends_with(".join_members")
            || setting.contains("multi_kv_config")
            || is_risky_setting(&setting, change)
    })
}

fn upgrade_effect(old: &Side<'_>, new: &Side<'_>) -> Effect {
    let (from, to) = (old.release, new.release);
    let Some(steps) = FACTS.upgrade_steps(new.layout, from, to) else { return Effect::Unclear };
    // A release may take back what the one before it changed.
    let is_taken_back =
        steps.windows(2).any(|pair| matches!(pair[0], Effect::Refused(_)) && pair[0] == pair[1]);
    let effect = steps.into_iter().cloned().fold(Effect::Nothing, Effect::union);
    if matches!(effect, Effect::Refused(_)) {
        // The StatefulSet in question may be one that these values don't deploy.
        let disables_component = FACTS.keys(new.layout).any(|key| {
            key.strip_suffix(".enabled").and_then(known_component).is_some()
                && old.values.text_at(key) == Some("false")
        });
        return if disables_component || is_taken_back { Effect::Unclear } else { effect };
    }
    let is_serious = |release, key| {
        FACTS.effect(new.layout, release, key).is_some_and(|(_, effect)| *effect >= Effect::Unclear)
    };
    let loses_default = |key| is_serious(from, key) && old.value(key).is_some() && new.value(key).is_none();
    let treats_a_value_differently = FACTS
        .keys(new.layout)
        .any(|key| is_serious(from, key) != is_serious(to, key) && old.has(key) || loses_default(key));
    let has_new_checks = FACTS.new_checks.range(from..=to).any(|release| *release != from);
    if from.major_minor().0 != to.major_minor().0 || has_new_checks || treats_a_value_differently {
        Effect::Unclear
    } else if old.value(IMAGE_TAG_KEY) != new.value(IMAGE_TAG_KEY) {
        effect.union(Effect::RestartsAll)
    } else {
        effect
    }
}
