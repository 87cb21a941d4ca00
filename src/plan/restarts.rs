//! Determines from the changed keys which pods a Helm upgrade restarts. This follows the chart's templates: a
//! value restarts a pod only if it ends up in the pod's spec or in Loki's configuration. The effect of a key that
//! isn't listed here is unknown.

use crate::doctor::config::{ConfigChange, is_loki_value, known_component};

/// The effect of a changed chart value on running pods, ordered from the weakest to the strongest.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum RestartEffect {
    /// The key may do anything. It sorts first, so that it never counts as a restart: the plan can't tell.
    Unknown,
    Nothing,
    /// The pods of one component (such as `querier`) restart.
    Restarts(&'static str),
    RestartsAll,
    /// Kubernetes rejects the change, because it modifies an immutable field of this component's StatefulSet.
    Rejected(&'static str),
}

/// The keys in a component's section that don't affect the component's pod spec.
const NON_POD_KEYS: [&str; 13] = [
    "replicas",
    "podDisruptionBudget",
    "maxUnavailable",
    "annotations",
    "labels",
    "service",
    "serviceType",
    "serviceLabels",
    "serviceAnnotations",
    "appProtocol",
    "trafficDistribution",
    "statefulSetRecreateJob",
    "enabled",
];

/// The keys that the chart copies into a pod template, in whichever section they are.
const POD_KEYS: [&str; 27] = [
    "image",
    "imageRegistry",
    "imagePullSecrets",
    "resources",
    "affinity",
    "nodeSelector",
    "tolerations",
    "topologySpreadConstraints",
    "priorityClassName",
    "terminationGracePeriodSeconds",
    "lifecycle",
    "dnsConfig",
    "hostAliases",
    "initContainers",
    "readinessProbe",
    "livenessProbe",
    "startupProbe",
    "podAnnotations",
    "podLabels",
    "podSecurityContext",
    "containerSecurityContext",
    "extraArgs",
    "extraEnv",
    "extraEnvFrom",
    "extraContainers",
    "extraVolumes",
    "extraVolumeMounts",
];

/// The top-level keys that don't affect Loki's pods.
const UNRELATED_KEYS: [&str; 21] = [
    "rollout_operator",
    "gateway",
    "ingress",
    "route",
    "test",
    "lokiCanary",
    "monitoring",
    "networkPolicy",
    "rbac",
    "podDisruptionBudget",
    "memcached",
    "memcachedExporter",
    "extraObjects",
    "kubectlImage",
    "helmTests",
    "adminApi",
    "tokengen",
    "provisioner",
    "ignoreMinioDeprecation",
    "kubeVersionOverride",
    "selfMonitoring",
];

/// The keys under `chunksCache` and `resultsCache` whose values end up in Loki's configuration.
const CACHE_CLIENT_KEYS: [&str; 10] = [
    "enabled",
    "addresses",
    "timeout",
    "defaultValidity",
    "batchSize",
    "parallelism",
    "writebackParallelism",
    "writebackBuffer",
    "writebackSizeLimit",
    "l2",
];

/// The effect of changing the chart value at `key`.
pub(super) fn effect_of_key(key: &str) -> RestartEffect {
    let segments: Vec<_> = key.split('.').collect();
    if let Some(component) = known_component(segments[0]) {
        return effect_in_component(component, &segments[1..]);
    }
    match segments[..] {
        [
            "loki",
            "runtimeConfig" | "service" | "serviceAnnotations" | "serviceLabels" | "annotations",
            ..,
        ]
        | ["loki", "tenants" | "revisionHistoryLimit", ..]
        | ["defaults", "annotations" | "labels" | "service", ..]
        | ["memberlist", "service", "publishNotReadyAddresses" | "annotations", ..] => RestartEffect::Nothing,
        ["deploymentMode"] => RestartEffect::RestartsAll,
        ["loki", section, ..] if is_loki_value(section) => RestartEffect::RestartsAll,
        ["loki" | "global" | "defaults", key, ..] if POD_KEYS.contains(&key) => RestartEffect::RestartsAll,
        ["chunksCache" | "resultsCache", key, ..] if CACHE_CLIENT_KEYS.contains(&key) => {
            RestartEffect::RestartsAll
        }
        ["chunksCache" | "resultsCache" | "minio", key, ..]
            if POD_KEYS.contains(&key) || key == "replicas" || key.starts_with("allocated") =>
        {
            RestartEffect::Nothing
        }
        ["sidecar", ..] => RestartEffect::Restarts("backend"),
        // By convention, keys that start with `x-` only hold anchors.
        [first, ..] if UNRELATED_KEYS.contains(&first) || first.starts_with("x-") => RestartEffect::Nothing,
        _ => RestartEffect::Unknown,
    }
}

/// The effect of changing the value at `path` in a component's section.
fn effect_in_component(component: &'static str, path: &[&str]) -> RestartEffect {
    let has_ingester = matches!(component, "ingester" | "write" | "singleBinary");
    match path {
        // Distributors and queriers get these values as command-line arguments.
        ["zoneAwareReplication", "migration", "readPath"] => RestartEffect::Restarts("querier"),
        ["zoneAwareReplication", "enabled" | "migration", ..] => RestartEffect::Restarts("distributor"),
        ["zoneAwareReplication", _, key, ..] if POD_KEYS.contains(key) => RestartEffect::Restarts(component),
        ["zoneAwareReplication", "maxUnavailablePct"]
        | ["zoneAwareReplication", _, "annotations", ..]
        | ["persistence", "whenDeleted" | "whenScaled" | "enableStatefulSetAutoDeletePVC"] => {
            RestartEffect::Nothing
        }
        ["persistence", "enabled" | "volumeClaimsEnabled"] => RestartEffect::Rejected(component),
        // The ruler's rules and storage are part of the configuration that all pods share.
        ["enabled" | "directories", ..] if component == "ruler" => RestartEffect::RestartsAll,
        ["strategy" | "updateStrategy", "type"] if component == "ingester" => RestartEffect::Nothing,
        ["autoscaling" | "kedaAutoscaling", ..] if !has_ingester => RestartEffect::Nothing,
        [key, ..] if NON_POD_KEYS.contains(key) => RestartEffect::Nothing,
        [key, ..] if POD_KEYS.contains(key) => RestartEffect::Restarts(component),
        _ => RestartEffect::Unknown,
    }
}

/// Whether the chart value at `key` leaves Loki's pods and their number alone, whatever the other values are.
pub(super) fn is_unrelated_to_loki(key: &str) -> bool {
    let section = key.split('.').next().unwrap_or(key);
    effect_of_key(key) == RestartEffect::Nothing && known_component(section).is_none()
}

/// Whether the chart value at `key` is part of Loki's configuration, which all Loki pods share.
pub(super) fn is_loki_config_key(key: &str) -> bool {
    let section = key.strip_prefix("loki.").map(|rest| rest.split('.').next().unwrap_or(rest));
    section.is_some_and(|section| !POD_KEYS.contains(&section))
        && effect_of_key(key) == RestartEffect::RestartsAll
}

/// The strongest effect that `changes` have on a component, such as `write`.
pub(super) fn effect_on_component<'a>(
    component: &str,
    changes: impl IntoIterator<Item = &'a ConfigChange>,
) -> RestartEffect {
    let effect_of = |change: &ConfigChange| match component {
        // A single binary also runs the backend's sidecar.
        "singleBinary" if change.key.starts_with("sidecar.") => RestartEffect::Restarts("singleBinary"),
        _ => effect_of_key(&change.key),
    };
    let effects = changes.into_iter().map(effect_of).filter(|effect| match effect {
        RestartEffect::Restarts(affected) | RestartEffect::Rejected(affected) => *affected == component,
        RestartEffect::Nothing | RestartEffect::RestartsAll => true,
        RestartEffect::Unknown => false,
    });
    effects.max().unwrap_or(RestartEffect::Nothing)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_map_to_the_expected_restart_effect() {
        for (key, effect) in [
            ("loki.image.tag", RestartEffect::RestartsAll),
            ("loki.limits_config.retention_period", RestartEffect::RestartsAll),
            ("loki.runtimeConfig.overrides", RestartEffect::Nothing),
            ("ingester.replicas", RestartEffect::Nothing),
            ("ingester.zoneAwareReplication.migration.writePath", RestartEffect::Restarts("distributor")),
            ("ingester.zoneAwareReplication.zoneA.nodeSelector.disk", RestartEffect::Restarts("ingester")),
            ("ingester.zoneAwareReplication.maxUnavailablePct", RestartEffect::Nothing),
            ("ingester.resources.limits.memory", RestartEffect::Restarts("ingester")),
            ("ingester.persistence.enabled", RestartEffect::Rejected("ingester")),
            ("chunksCache.allocatedMemory", RestartEffect::Nothing),
            ("chunksCache.suffix", RestartEffect::Unknown),
            ("write.selectorLabels.a", RestartEffect::Unknown),
            ("chunksCache.enabled", RestartEffect::RestartsAll),
            ("global.image.registry", RestartEffect::RestartsAll),
            ("monitoring.dashboards.enabled", RestartEffect::Nothing),
        ] {
            assert_eq!(effect_of_key(key), effect, "{key}");
        }
    }

    #[test]
    fn only_loki_settings_count_as_configuration() {
        let keys =
            ["loki.limits_config.retention_period", "loki.image.tag", "loki.runtimeConfig.a", "write.a"];
        assert_eq!(keys.map(is_loki_config_key), [true, false, false, false]);
    }

    #[test]
    fn changes_to_other_components_do_not_restart_ingesters() {
        let change = |key: &str| ConfigChange { key: key.into(), was: None, is: None, line: None };
        let changes = [change("querier.resources"), change("ingester.replicas")];
        assert_eq!(
            (effect_on_component("ingester", &changes), effect_on_component("querier", &changes)),
            (RestartEffect::Nothing, RestartEffect::Restarts("querier"))
        );
        assert_eq!(effect_on_component("write", &[change("loki.image.tag")]), RestartEffect::RestartsAll);
    }
}
