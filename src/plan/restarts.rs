//! Which pods an upgrade of the chart restarts, by the keys of the values that differ. From the chart's templates: what a
//! pod's specification or Loki's configuration takes from the values restarts it, everything else does not.

use crate::doctor::config::{Change, kind_of_pods};

/// What a changed value does to running pods.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Effect {
    Nothing,
    /// Pods of this kind restart: `querier`.
    Restarts(&'static str),
    RestartsAll,
    /// Kubernetes refuses it for the existing StatefulSet of this kind.
    Refused(&'static str),
}

/// Values of a kind of pods that are not part of its pods.
const OUTSIDE: [&str; 20] = [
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

/// Top-level values that have nothing to do with Loki's pods.
const BESIDE: [&str; 22] = [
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

/// What a cache's client in Loki's configuration is made of. The rest is about the cache's own pods.
const OF_CACHES: [&str; 10] = [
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

/// What one changed value of the chart does.
pub(super) fn of(key: &str) -> Effect {
    let mut path = key.split('.');
    let (first, second, third) =
        (path.next().unwrap_or_default(), path.next().unwrap_or_default(), path.next().unwrap_or_default());
    if let Some(kind) = kind_of_pods(first) {
        return match (second, third) {
            // Distributors and queriers have an argument for it.
            ("zoneAwareReplication", "enabled") => Effect::Restarts("distributor"),
            ("zoneAwareReplication", "migration") => match path.next() {
                Some("readPath") => Effect::Restarts("querier"),
                _ => Effect::Restarts("distributor"),
            },
            ("zoneAwareReplication", "zoneA" | "zoneB" | "zoneC") if path.next() != Some("annotations") => {
                Effect::Restarts(kind)
            }
            ("persistence", "whenDeleted" | "whenScaled" | "enableStatefulSetAutoDeletePVC") => {
                Effect::Nothing
            }
            ("persistence", _) | ("podManagementPolicy", _) => Effect::Refused(kind),
            // Rules and storage of the ruler are in the configuration that all have.
            ("enabled" | "directories", _) if kind == "ruler" => Effect::RestartsAll,
            (second, _) if OUTSIDE.contains(&second) => Effect::Nothing,
            _ => Effect::Restarts(kind),
        };
    }
    match (first, second) {
        ("loki", "runtimeConfig" | "service" | "serviceAnnotations" | "serviceLabels" | "annotations") => {
            Effect::Nothing
        }
        ("loki", "tenants" | "revisionHistoryLimit") => Effect::Nothing,
        ("chunksCache" | "resultsCache", second) if !OF_CACHES.contains(&second) => Effect::Nothing,
        ("deploymentMode" | "fullnameOverride" | "nameOverride" | "namespaceOverride", _) => Effect::Nothing,
        ("sidecar", _) => Effect::Restarts("backend"),
        ("defaults", "replicas" | "annotations" | "labels" | "service" | "strategy") => Effect::Nothing,
        (first, _) if BESIDE.contains(&first) => Effect::Nothing,
        _ => Effect::RestartsAll,
    }
}

/// Whether a value is part of Loki's configuration, which all its pods have.
pub(super) fn is_configuration(key: &str) -> bool {
    const OTHERS: [&str; 3] = ["image", "podAnnotations", "podLabels"];

    let section = key.strip_prefix("loki.").map(|rest| rest.split('.').next().unwrap_or(rest));
    section.is_some_and(|section| !OTHERS.contains(&section)) && of(key) == Effect::RestartsAll
}

/// The strongest effect of all changes on pods of a kind, such as `write`.
pub(super) fn on<'a>(kind: &str, changes: impl IntoIterator<Item = &'a Change>) -> Effect {
    let own = changes.into_iter().map(|change| of(&change.key)).filter(|effect| match effect {
        Effect::Restarts(other) | Effect::Refused(other) => *other == kind,
        Effect::Nothing | Effect::RestartsAll => true,
    });
    own.max().unwrap_or(Effect::Nothing)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_restarts_what_its_value_is_part_of() {
        for (key, effect) in [
            ("loki.image.tag", Effect::RestartsAll),
            ("loki.limits_config.retention_period", Effect::RestartsAll),
            ("loki.runtimeConfig.overrides", Effect::Nothing),
            ("ingester.replicas", Effect::Nothing),
            ("ingester.zoneAwareReplication.migration.writePath", Effect::Restarts("distributor")),
            ("ingester.zoneAwareReplication.zoneA.nodeSelector.disk", Effect::Restarts("ingester")),
            ("ingester.zoneAwareReplication.maxUnavailablePct", Effect::Nothing),
            ("ingester.resources.limits.memory", Effect::Restarts("ingester")),
            ("ingester.persistence.enabled", Effect::Refused("ingester")),
            ("chunksCache.allocatedMemory", Effect::Nothing),
            ("chunksCache.enabled", Effect::RestartsAll),
            ("global.image.registry", Effect::RestartsAll),
            ("monitoring.dashboards.enabled", Effect::Nothing),
        ] {
            assert_eq!(of(key), effect, "{key}");
        }
    }

    #[test]
    fn only_settings_of_loki_are_configuration() {
        let keys =
            ["loki.limits_config.retention_period", "loki.image.tag", "loki.runtimeConfig.a", "write.a"];
        assert_eq!(keys.map(is_configuration), [true, false, false, false]);
    }

    #[test]
    fn ingesters_do_not_restart_because_others_do() {
        let change = |key: &str| Change { key: key.into(), was: None, is: None, line: None };
        let changes = [change("querier.resources"), change("ingester.replicas")];
        assert_eq!(
            (on("ingester", &changes), on("querier", &changes)),
            (Effect::Nothing, Effect::Restarts("querier"))
        );
        assert_eq!(on("write", &[change("loki.image.tag")]), Effect::RestartsAll);
    }
}
