//! Interprets a values file of Loki's Helm chart: which pods it deploys, and which of its paths hold Loki's
//! configuration.
//!
//! Follows the chart's `templates/_helpers.tpl`, `_workload.tpl` and `validate.yaml`. Differences between
//! chart versions, and the defaults of missing values, are in `releases.json`.

pub(super) mod constraint;
pub(super) mod retired;
pub(super) mod updates;
pub(super) mod versions;

use ringside_cluster::version::Version;
use ringside_engine::sim::Target;
use updates::RolloutSettings;
use versions::ComponentSpec;

use super::syntax::yaml::{Node, Subtree};
use super::value::parse_bool;

/// The chart's `deploymentMode`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DeploymentMode {
    /// One process runs everything.
    SingleBinary,
    /// The `read`, `write` and `backend` targets.
    SimpleScalable,
    /// One target per process.
    Distributed,
    /// None of the other modes: a migration between two modes, a template, or a mode that the chart doesn't
    /// have.
    Between,
}

/// How many pods one component has.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ComponentReplicas {
    /// The chart's name for the component, such as `write`.
    pub name: &'static str,
    pub target: Target,
    /// The number of pods; `None` if it depends on autoscaling or a template.
    pub count: Option<usize>,
    /// The line of the key that sets `count`.
    pub line: Option<usize>,
}

/// The deployment that a values file describes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Topology {
    pub mode: DeploymentMode,
    /// The line of `deploymentMode`; `None` if the default applies.
    pub mode_line: Option<usize>,
    /// The pods by component, ingesters first. Components without pods are omitted.
    pub pods: Vec<ComponentReplicas>,
    /// Number of ingesters; `None` if unknown.
    pub ingesters: Option<usize>,
    /// The key that sets the number of ingesters.
    pub ingesters_key: &'static str,
    /// Whether the chart spreads ingesters over three zones (`ingester.zoneAwareReplication.enabled`).
    pub has_zones: bool,
    /// `memberlist.service.publishNotReadyAddresses`; `None` if unknown.
    pub publish_not_ready: Option<bool>,
    /// Loki's major and minor version, from `loki.image.tag` or from the tag of a component.
    pub version: Option<(u32, u32)>,
    /// The rollout settings: how an upgrade restarts the ingesters.
    pub updates: RolloutSettings,
}

/// Larger replica counts are ignored, because no Kubernetes cluster runs that many pods.
const MAX_REPLICAS: usize = 1_000_000;

/// The last chart version without `deploymentMode`.
pub(super) const LAST_WITHOUT_MODES: Version = Version::new(5, 48, 0);

/// From this chart version on, `enabled: false` removes the pods of any component.
const ENABLED_FLAG_SINCE: Version = Version::new(18, 5, 0);

/// From this chart version on, the shared pod template prefers a component's own `image.tag`.
const COMPONENT_IMAGES_SINCE: Version = Version::new(10, 2, 0);

/// Before this chart version, only the type of storage decides the mode.
const MODE_BY_REPLICAS_SINCE: Version = Version::new(4, 5, 0);

pub(super) const OBJECT_STORES: [&str; 7] = ["s3", "gcs", "azure", "swift", "alibabacloud", "cos", "bos"];

/// Whether the values have a key that `loki-distributed` lacks.
pub(super) fn has_current_keys(values: Subtree<'_>) -> bool {
    const KEYS: [&str; 11] = [
        "deploymentMode",
        "singleBinary",
        "write",
        "minio",
        "chunksCache",
        "rollout_operator",
        "ingester.zoneAwareReplication",
        "loki.commonConfig",
        "loki.storage",
        "loki.ingester",
        "loki.limits_config",
    ];

    KEYS.iter().any(|key| values.entry_at(key).is_some())
}

/// Works out what the values deploy with the given chart version and mode. `bundled_loki` is the version of Loki
/// that runs if the values set no tag.
pub(super) fn topology_in_mode(
    values: Subtree<'_>,
    chart_version: Version,
    configured_mode: Option<&str>,
    bundled_loki: Option<(u32, u32)>,
) -> Topology {
    let mode_spec = configured_mode.and_then(|name| versions::find_mode(chart_version, name));
    let component_names = mode_spec.map_or(&[][..], |mode| mode.pods.as_slice());
    let deploys = |name: &str| component_names.iter().any(|component| component == name);
    let mode = match (deploys("singleBinary"), deploys("write"), deploys("ingester")) {
        (true, false, false) => DeploymentMode::SingleBinary,
        (false, true, false) => DeploymentMode::SimpleScalable,
        (false, false, true) => DeploymentMode::Distributed,
        _ => DeploymentMode::Between,
    };
    let is_zoned =
        deploys("ingester") && get_bool(values, "ingester.zoneAwareReplication.enabled", true) != Some(false);
    // Only a single binary runs without an object store.
    let uses_filesystem = has_object_store(values) == Some(false);
    let components = component_names.iter().filter_map(|name| versions::find_component(name));
    let components = components.filter(|component| !uses_filesystem || component.target == Target::All);
    let mut pods: Vec<_> =
        components.map(|component| component_replicas(values, component, chart_version)).collect();
    let zoned_ingesters = pods.iter_mut().find(|pods| is_zoned && pods.target == Target::Ingester);
    if let Some(ingesters) = zoned_ingesters {
        // Each of the three StatefulSets gets a third of the replicas, rounded up.
        ingesters.count = ingesters.count.map(|count| count.div_ceil(3) * 3);
    }
    let ingester_components = pods.iter().filter(|pods| pods.target.has_ingester());
    let ingester_count = ingester_components
        .map(|pods| pods.count)
        .sum::<Option<usize>>()
        .filter(|_| configured_mode.is_some());
    pods.retain(|pods| pods.count != Some(0));
    let has_zones = is_zoned && pods.iter().any(|pods| pods.target == Target::Ingester);
    let ingesters_key = match mode {
        DeploymentMode::SingleBinary => "singleBinary.replicas",
        DeploymentMode::Distributed => "ingester.replicas",
        DeploymentMode::SimpleScalable | DeploymentMode::Between => "write.replicas",
    };
    let ingester_component = if has_zones { "ingester" } else { ingesters_key.trim_end_matches(".replicas") };
    let version = image_version(values, chart_version, &pods, bundled_loki);
    Topology {
        mode,
        mode_line: values.entry_at("deploymentMode").map(|entry| entry.line),
        pods,
        ingesters: ingester_count,
        ingesters_key,
        has_zones,
        publish_not_ready: get_bool(values, "memberlist.service.publishNotReadyAddresses", false),
        version,
        updates: RolloutSettings::from_values(values, chart_version, ingester_component, has_zones),
    }
}

/// Returns the version of Loki that the tags give to the ingesters. If another component runs Loki 4, its version
/// counts instead, because one component that doesn't start is enough to stop requests.
fn image_version(
    values: Subtree<'_>,
    chart_version: Version,
    pods: &[ComponentReplicas],
    bundled_loki: Option<(u32, u32)>,
) -> Option<(u32, u32)> {
    let tag_of = |section: &str| {
        get_scalar(values, &format!("{section}.image.tag")).and_then(Node::text).filter(|tag| !tag.is_empty())
    };
    let version_of = |component: Option<&ComponentReplicas>| {
        let own =
            component.filter(|_| chart_version >= COMPONENT_IMAGES_SINCE).and_then(|it| tag_of(it.name));
        // A tag such as `latest` replaces the chart's image too, so the version is then unknown.
        own.or_else(|| tag_of("loki")).map_or(bundled_loki, versions::parse_loki_version)
    };
    let of_loki_4 = pods.iter().filter_map(|it| version_of(Some(it))).find(|(major, _)| *major >= 4);
    of_loki_4.or_else(|| version_of(pods.first()))
}

/// Returns the name of the deployment mode: empty for `null`, `None` if it is a template.
pub(super) fn mode_name<'a>(values: Subtree<'a>, chart_version: Version) -> Option<&'a str> {
    match (values.node_at("deploymentMode"), versions::default_value(chart_version, "deploymentMode")) {
        (Some(node), Some(_)) if node.is_template => None,
        (Some(node), Some(_)) => Some(node.text().unwrap_or_default()),
        (None, Some(default)) => Some(default),
        // In chart versions without `deploymentMode`, the mode follows from the replica count and the storage
        // type.
        (_, None) => {
            let has_replicas =
                chart_version >= MODE_BY_REPLICAS_SINCE && configured_replicas(values, "singleBinary")? > 0;
            let is_single = has_replicas || !has_object_store(values)?;
            Some(if is_single { "SingleBinary" } else { "SimpleScalable" })
        }
    }
}

/// Whether the storage type is an object store, which several pods can share; `None` if the type is a
/// template.
pub(super) fn has_object_store(values: Subtree<'_>) -> Option<bool> {
    match get_scalar(values, "loki.storage.type") {
        Some(node) if node.is_template => None,
        Some(node) => Some(node.text().is_some_and(|store| OBJECT_STORES.contains(&store))),
        None => Some(true),
    }
}

/// Returns a component's `replicas` from the values, or the chart's default. `None` for a template or an
/// invalid number.
pub(super) fn configured_replicas(values: Subtree<'_>, name: &str) -> Option<usize> {
    match values.node_at(&format!("{name}.replicas")) {
        // Helm reads every number as a float, and renders `1.0` as 1.
        Some(node) => {
            node.literal()?.trim_end_matches(".0").parse().ok().filter(|count| *count <= MAX_REPLICAS)
        }
        None => versions::find_component(name).map(|component| component.replicas),
    }
}

fn component_replicas(
    values: Subtree<'_>,
    component: &'static ComponentSpec,
    chart_version: Version,
) -> ComponentReplicas {
    let ComponentSpec { name, target, .. } = component;
    let flag = |path: &str, default| get_bool(values, &format!("{name}.{path}"), default);
    let is_dynamic = flag("autoscaling.enabled", false) != Some(false)
        || flag("kedaAutoscaling.enabled", false) != Some(false)
        // During a migration, ingesters without zones may also run.
        || flag("zoneAwareReplication.migration.enabled", false).is_none();
    let is_disabled = chart_version >= ENABLED_FLAG_SINCE && flag("enabled", true) == Some(false);
    let count = match (configured_replicas(values, name), target) {
        _ if is_disabled => Some(0),
        _ if is_dynamic => None,
        // A single binary runs one pod even with `replicas: 0`, and exactly one without an object store.
        (Some(_), Target::All) if has_object_store(values) == Some(false) => Some(1),
        (Some(count), Target::All) => Some(count.max(1)),
        (count, _) => count,
    };
    let line = values.entry_at(&format!("{name}.replicas")).map(|entry| entry.line);
    ComponentReplicas { name, target: *target, count, line }
}

/// Returns the node at `path` in the Helm values, unless it is missing or null.
pub(super) fn get_scalar<'a>(values: Subtree<'a>, path: &str) -> Option<&'a Node> {
    values.node_at(path).filter(|node| !node.is_null())
}

/// Returns the boolean at `path` in the Helm values, or `default` if it isn't set. `None` for a template or
/// an invalid value.
pub(super) fn get_bool(values: Subtree<'_>, path: &str, default: bool) -> Option<bool> {
    match values.node_at(path) {
        None => Some(default),
        // A null removes the chart's default.
        Some(node) if node.is_null() => Some(false),
        Some(node) => parse_bool(node.literal()?),
    }
}

/// Returns the paths in the values that can set a key of Loki's configuration, highest precedence first.
pub(super) fn candidate_paths(values: Subtree<'_>, key: &str) -> Vec<String> {
    let (section, rest) = key.split_once('.').unwrap_or((key, ""));
    let path_under = |parent: &str| match rest {
        "" => format!("loki.{parent}"),
        rest => format!("loki.{parent}.{rest}"),
    };
    let mut paths = vec![format!("loki.structuredConfig.{key}")];
    match section {
        _ if overrides_config(values) => paths.push(format!("loki.config.{key}")),
        // The chart's own join list overrides one in `extraMemberlistConfig`.
        "memberlist" if rest == "join_members" && !overrides_memberlist(values) => {}
        "memberlist" if overrides_memberlist(values) => paths.push(path_under("memberlistConfig")),
        "memberlist" => paths.push(path_under("extraMemberlistConfig")),
        _ => paths.extend(section_name(section).map(path_under)),
    }
    paths
}

/// The key below `loki` that fills a section of Loki's configuration. `None` if the chart has none.
pub(super) fn section_name(section: &str) -> Option<&str> {
    const PASSED_ON: &str = "analytics auth_enabled block_builder bloom_build bloom_gateway compactor \
        compactor_grpc_client distributor frontend frontend_worker index_gateway ingester ingester_client \
        limits_config operational_config pattern_ingester querier query_range query_scheduler server \
        storage_config tracing ui";

    match section {
        "common" => Some("commonConfig"),
        "ruler" => Some("rulerConfig"),
        "schema_config" => Some("schemaConfig"),
        _ => PASSED_ON.split(' ').find(|name| *name == section),
    }
}

/// Whether `loki.memberlistConfig` replaces the chart's own memberlist settings.
pub(super) fn overrides_memberlist(values: Subtree<'_>) -> bool {
    get_scalar(values, "loki.memberlistConfig").is_some_and(|node| !node.entries().is_empty())
}

/// Whether `loki.config` replaces the configuration that the chart would write.
pub(super) fn overrides_config(values: Subtree<'_>) -> bool {
    values.node_at("loki.config").is_some_and(Node::is_map)
}
