//! Determines from the changed keys which pods a Helm upgrade restarts. This follows the chart's templates: a
//! value restarts a pod only if it ends up in the pod's spec or in Loki's configuration.

use crate::doctor::config::{ConfigChange, known_component};

/// The effect of a changed chart value on running pods, ordered from the weakest to the strongest.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum RestartEffect {
    Nothing,
    /// The pods of one component (such as `querier`) restart.
    Restarts(&'static str),
    RestartsAll,
    /// Kubernetes rejects the change, because it modifies an immutable field of this component's StatefulSet.
    Rejected(&'static str),
}

/// The keys in a component's section that don't affect the component's pod spec.
const NON_POD_KEYS: [&str; 20] = [
    "replicas",
    "autoscaling",
    "kedaAutoscaling",
    "podDisruptionBudget",
    "maxUnavailable",
    "strategy",
    "updateStrategy",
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
    "zoneAwareReplication",
    "rolloutGroupPrefix",
    "kind",
];

/// The top-level keys that don't affect Loki's pods.
const UNRELATED_KEYS: [&str; 22] = [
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
    "memberlist",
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

/// The keys under `chunksCache` and `resultsCache` whose values end up in Loki's configuration. The other
/// keys only affect the cache's own pods.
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
    let mut segments = key.split('.');
    let (first, second, third) = (
        segments.next().unwrap_or_default(),
        segments.next().unwrap_or_default(),
        segments.next().unwrap_or_default(),
    );
    if let Some(component) = known_component(first) {
        return match (second, third) {
            // Distributors and queriers get this value as a command-line argument.
            ("zoneAwareReplication", "enabled") => RestartEffect::Restarts("distributor"),
            ("zoneAwareReplication", "migration") => match segments.next() {
                Some("readPath") => RestartEffect::Restarts("querier"),
                _ => RestartEffect::Restarts("distributor"),
            },
            ("zoneAwareReplication", "zoneA" | "zoneB" | "zoneC")
                if segments.next() != Some("annotations") =>
            {
                RestartEffect::Restarts(component)
            }
            ("persistence", "whenDeleted" | "whenScaled" | "enableStatefulSetAutoDeletePVC") => {
                RestartEffect::Nothing
            }
            ("persistence", _) | ("podManagementPolicy", _) => RestartEffect::Rejected(component),
            // The ruler's rules and storage are part of the configuration that all pods share.
            ("enabled" | "directories", _) if component == "ruler" => RestartEffect::RestartsAll,
            (second, _) if NON_POD_KEYS.contains(&second) => RestartEffect::Nothing,
            _ => RestartEffect::Restarts(component),
        };
    }
    match (first, second) {
        ("loki", "runtimeConfig" | "service" | "serviceAnnotations" | "serviceLabels" | "annotations") => {
            RestartEffect::Nothing
        }
        ("loki", "tenants" | "revisionHistoryLimit") => RestartEffect::Nothing,
        ("chunksCache" | "resultsCache", second) if !CACHE_CLIENT_KEYS.contains(&second) => {
            RestartEffect::Nothing
        }
        ("deploymentMode" | "fullnameOverride" | "nameOverride" | "namespaceOverride", _) => {
            RestartEffect::Nothing
        }
        ("sidecar", _) => RestartEffect::Restarts("backend"),
        ("defaults", "replicas" | "annotations" | "labels" | "service" | "strategy") => {
            RestartEffect::Nothing
        }
        (first, _) if UNRELATED_KEYS.contains(&first) => RestartEffect::Nothing,
        _ => RestartEffect::RestartsAll,
    }
}

/// Whether the chart value at `key` is part of Loki's configuration, which all Loki pods share.
pub(super) fn is_loki_config_key(key: &str) -> bool {
    const NON_CONFIG_SECTIONS: [&str; 3] = ["image", "podAnnotations", "podLabels"];

    let section = key.strip_prefix("loki.").map(|rest| rest.split('.').next().unwrap_or(rest));
    section.is_some_and(|section| !NON_CONFIG_SECTIONS.contains(&section))
        && effect_of_key(key) == RestartEffect::RestartsAll
}

/// The strongest effect that `changes` have on a component, such as `write`.
pub(super) fn effect_on_component<'a>(
    component: &str,
    changes: impl IntoIterator<Item = &'a ConfigChange>,
) -> RestartEffect {
    let effects =
        changes.into_iter().map(|change| effect_of_key(&change.key)).filter(|effect| match effect {
            RestartEffect::Restarts(affected) | RestartEffect::Rejected(affected) => *affected == component,
            RestartEffect::Nothing | RestartEffect::RestartsAll => true,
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
