//! Looks up the effect of each changed value, and of a change of the chart's version.

use std::collections::BTreeSet;

use ringside_cluster::version::Version;
use ringside_config::manifests::settings::is_risky_setting;
use ringside_config::{
    CHART_KEY, ChartValues, ConfigChange, ConfigFlavour, DeploymentMode, known_component, strategy_key,
};
use ringside_engine::sim::Target;

use super::facts::{AUTOSCALERS, Effect, FACTS, IMAGE_TAG_KEY, Layout, SWITCHES, key_and_sections};
use crate::deployment::DeployedCluster;

/// The keys that the chart either copies into a pod template or ignores.
const POD_FIELDS: [&str; 8] = [
    "affinity",
    "extraEnv",
    "extraEnvFrom",
    "initContainers",
    "nodeSelector",
    "resources",
    "tolerations",
    "topologySpreadConstraints",
];

/// Each changed key with its effect. `Effect::Unclear` also stands for a key that the table doesn't have.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct ValueEffects(Vec<(String, Effect)>);

impl ValueEffects {
    pub(crate) fn between(old: &DeployedCluster, new: &DeployedCluster, changes: &[ConfigChange]) -> Self {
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

    /// For the keys of Loki's configuration whose risk is judged elsewhere. They restart all pods, like any other.
    pub(crate) fn without_risk_in(mut self, is_explained: impl Fn(&str) -> bool) -> Self {
        for (_, effect) in
            self.0.iter_mut().filter(|(key, effect)| *effect == Effect::Unclear && is_explained(key))
        {
            *effect = Effect::RestartsAll;
        }
        self
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (&str, &Effect)> {
        self.0.iter().map(|(key, effect)| (key.as_str(), effect))
    }

    /// The keys that are known to restart the ingesters.
    pub(crate) fn restarting_keys(&self) -> Vec<&str> {
        let restarts =
            |it: &Effect| Target::ALL.iter().any(|target| target.has_ingester() && it.may_restart(*target));
        let certain = self.iter().filter(|(_, effect)| !matches!(effect, Effect::MayRestart(_)));
        certain.filter(|(_, effect)| restarts(effect)).map(|(key, _)| key).collect()
    }

    /// The first key that Kubernetes refuses, with the StatefulSets that it would alter.
    pub(crate) fn refusal(&self) -> Option<(&str, &BTreeSet<String>)> {
        self.iter().find_map(|(key, effect)| match effect {
            Effect::Refused(sets) => Some((key, sets)),
            _ => None,
        })
    }

    /// Adds to `versions` those from which a changed key may have another effect, and leaves out those that
    /// don't have a changed key: a key that the chart ignores isn't likely to be edited.
    pub(crate) fn versions_to_compare(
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
    let ingesters = new.cluster.shape.given_mode.component();
    let is_off = |part| [old, new].iter().all(|side| !side.values.is_truthy(&format!("{part}.enabled")));
    // The minimum is simulated. A lower maximum may stop ingesters that the values don't show.
    let is_harmless_scaling = |field: &str| {
        let [before, after] = [old, new].map(|side| side.value(key)?.parse::<u32>().ok());
        [old, new].iter().all(|side| side.cluster.autoscaler_minimum().is_some())
            && (field == "minReplicas"
                || field.starts_with("target")
                || field == "maxReplicas" && before <= after)
    };
    Some(match key.split('.').collect::<Vec<_>>()[..] {
        // A wrapper chart may make this the condition of its dependency.
        ["enabled"] if !new.values.is_truthy(key) => Effect::Unclear,
        ["deploymentMode"] if old.layout != new.layout => Effect::RestartsAll,
        ["deploymentMode"] | ["ingester", "zoneAwareReplication", "maxUnavailablePct"] => Effect::Nothing,
        ["ingester", "zoneAwareReplication", "migration", "readPath"] => restart(Target::Querier),
        ["ingester", "zoneAwareReplication", "enabled" | "migration", ..] => restart(Target::Distributor),
        ["ingester", ..] if key == new.cluster.chart()?.strategy.key => Effect::Nothing,
        [component, "strategy", "type" | "rollingUpdate"]
            if component == ingesters
                && let Some(effect) = strategy_effect(component, old, new) =>
        {
            effect
        }
        // A budget restarts nothing, and the table of events shows what a looser one costs.
        ["write", "maxUnavailable"] | [.., "podDisruptionBudget", "maxUnavailable"]
            if !new.has(&key.replace("maxUnavailable", "minAvailable"))
                && !new.has("write.podDisruptionBudget.minAvailable") =>
        {
            Effect::Nothing
        }
        ["gateway", "deploymentStrategy", ..] if rolls_one_gateway_at_a_time(new) => Effect::Nothing,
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
        // An Ingress that didn't exist has no clients.
        ["ingress", ..] if !old.values.is_truthy("ingress.enabled") => Effect::Nothing,
        ["gateway", "ingress", ..] if !old.values.is_truthy("gateway.ingress.enabled") => Effect::Nothing,
        // The chart writes the retention into Loki's configuration even then.
        [part @ "tableManager", ..] if is_off(part) => Effect::MayRestart(Target::ALL.into()),
        [part @ ("minio" | "networkPolicy"), ..] if is_off(part) => Effect::Nothing,
        ["ingress", "annotations", ..] | ["gateway", "ingress", "annotations", ..]
            if !key.contains("ingress.class") =>
        {
            Effect::Nothing
        }
        // The table has one effect for the whole section.
        ["chunksCache", "l2", field, ..] if POD_FIELDS.contains(&field) => Effect::OtherPods,
        ["rollout_operator", ..] => Effect::OtherPods,
        [component, "replicas"]
            if component == ingesters || component == old.cluster.shape.given_mode.component() =>
        {
            Effect::Nothing
        }
        [component, scaler, ..] if AUTOSCALERS.contains(&scaler) && component != ingesters => Effect::Nothing,
        [_, scaler, field] if AUTOSCALERS.contains(&scaler) && is_harmless_scaling(field) => Effect::Nothing,
        // One is only for `helm test`, and the others only hold anchors by convention.
        [first, ..] if first == "test" || first.starts_with("x-") => Effect::Nothing,
        _ => return None,
    })
}

/// Kubernetes always takes this strategy, which What if recommends.
fn rolls_one_gateway_at_a_time(side: &Side<'_>) -> bool {
    let fields = ["type", "rollingUpdate.maxSurge", "rollingUpdate.maxUnavailable"];
    let values = fields.map(|field| side.values.text_at(&format!("gateway.deploymentStrategy.{field}")));
    matches!(values, [None | Some("RollingUpdate"), Some("0"), Some("1")])
}

/// The effect of holding the ingesters' restarts back, or of releasing them. `None` for any other strategy.
fn strategy_effect(component: &str, old: &Side<'_>, new: &Side<'_>) -> Option<Effect> {
    let key = strategy_key(new.release, component, new.cluster.has_set_per_zone()).0?;
    let is_held = |side: &Side<'_>| side.values.text_at(&format!("{key}.type")) == Some("OnDelete");
    let is_rolling = matches!(new.values.text_at(&format!("{key}.type")), None | Some("RollingUpdate"));
    // Kubernetes refuses the chart's default for this beside OnDelete.
    if key != format!("{component}.strategy") || !new.values.is_null(&format!("{key}.rollingUpdate")) {
        None
    } else if is_held(old) && is_rolling {
        Some(Effect::Restarts(new.cluster.stateful_sets().map(|set| set.target).collect()))
    } else {
        (is_held(new) || is_rolling).then_some(Effect::Nothing)
    }
}

fn recorded_effect(change: &ConfigChange, old: &Side<'_>, new: &Side<'_>) -> Effect {
    let key = change.key.as_str();
    let recorded = [old, new].into_iter().filter_map(|side| FACTS.effect(new.layout, side.release, key));
    let recorded = recorded.max_by_key(|(_, effect)| *effect);
    if recorded.is_none_or(|(_, effect)| *effect == Effect::Unclear)
        && let Some(effect) = unrecorded_effect(key, new)
    {
        return effect;
    }
    let Some((recorded_key, effect)) = recorded else { return Effect::Unclear };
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
    // The table may have been made without the claim, which Kubernetes refuses to add or to change.
    let may_alter_claim = is_about_claims(key) && (Effect::OtherPods..Effect::Unclear).contains(effect);
    if spells_out_default {
        Effect::Nothing
    } else if adds_or_removes_pods
        || may_be_hidden
        || may_be_default
        || may_alter_claim
        || changes_risky_setting(change)
    {
        Effect::Unclear
    } else {
        effect.clone()
    }
}

fn is_about_claims(key: &str) -> bool {
    key.split('.').any(|segment| segment == "persistence") && !key.ends_with(".mountPath")
}

/// The most that a key can do for which rendering showed nothing.
fn unrecorded_effect(key: &str, side: &Side<'_>) -> Option<Effect> {
    FACTS.releases.get(&side.release)?;
    let mut segments = key.split('.');
    let (section, field) = (segments.next()?, segments.next().unwrap_or_default());
    let pods = side.cluster.report.topology.iter().flat_map(|topology| &topology.pods);
    let own_pods = pods.filter(|pods| pods.name == section).map(|pods| pods.target);
    // Many values are templates themselves, and can read any other.
    let is_read = |line: &str| line.contains(".Values") && line.contains(section);
    match section {
        _ if !FACTS.sections.contains(section) => {
            (!side.cluster.text.lines().any(is_read)).then_some(Effect::Nothing)
        }
        "monitoring" if matches!(field, "selfMonitoring" | "lokiCanary") => Some(Effect::OtherPods),
        _ if !POD_FIELDS.contains(&field) => None,
        "loki" | "global" | "defaults" => Some(Effect::MayRestart(Target::ALL.into())),
        _ => known_component(section).map(|_| Effect::MayRestart(own_pods.collect())),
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
    // The upgrades were rendered with the defaults of everything but the storage.
    let loses_default = |key: &'static str| {
        key.starts_with("loki.storage.")
            && is_serious(from, key)
            && old.value(key).is_some()
            && new.value(key).is_none()
    };
    let treats_a_value_differently = FACTS
        .keys(new.layout)
        .any(|key| is_serious(from, key) != is_serious(to, key) && old.has(key) || loses_default(key));
    let releases: Vec<_> = FACTS.releases.range(from..=to).collect();
    let may_break = releases.windows(2).any(|pair| {
        let is_major = pair[0].major_minor().0 != pair[1].major_minor().0;
        (is_major || FACTS.new_checks.contains(pair[1])) && may_be_broken_by(*pair[1], old, new)
    });
    // These releases ask for a bucket even with storage in the filesystem.
    let lacks_bucket = to.major_minor() == (6, 45) && !new.has("loki.storage.bucketNames.chunks");
    if may_break || lacks_bucket || old.layout != new.layout || treats_a_value_differently {
        Effect::Unclear
    } else if old.value(IMAGE_TAG_KEY) != new.value(IMAGE_TAG_KEY) {
        effect.union(Effect::RestartsAll)
    } else if old.cluster.stateful_sets().any(|set| effect.may_restart(set.target)) {
        effect
    } else {
        // It may change the pods of a feature that the table wasn't made with.
        Effect::MayRestart(Target::ALL.into_iter().filter(|target| effect.may_restart(*target)).collect())
    }
}

/// Whether the values use what the upgrade notes or the new checks of `release` are about.
fn may_be_broken_by(release: Version, old: &Side<'_>, new: &Side<'_>) -> bool {
    let sets = |key| old.values.is_truthy(key) || new.values.is_truthy(key);
    match release.major_minor() {
        (7, 0) => sets("enterprise.enabled") || sets("rbac.pspEnabled"),
        (14, 0) => new.cluster.text.contains("repository:"),
        (15, 0) => sets("networkPolicy.enabled"),
        (16, 0) => false,
        (17, 0) => sets("minio.enabled"),
        (18, 0) => sets("ingester.updateStrategy") || sets("monitoring.dashboards.grafanaOperator"),
        // Versions 8 to 13 rewrote the templates, and broke values that their notes don't mention.
        _ => true,
    }
}
