//! What the values of Loki's Helm chart deploy, and where they contain Loki's configuration.
//!
//! From the chart's `templates/_helpers.tpl`, `_workload.tpl` and `validate.yaml`. What differs between its releases, and
//! the defaults of missing values, are in `releases.json`.

pub(super) mod updates;
pub(super) mod versions;

use std::collections::BTreeSet;

use updates::Updates;
use versions::{Pods, Release};

use super::syntax::yaml::{Node, Values};
use super::value::truth;
use crate::sim::Target;

/// `deploymentMode`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Mode {
    /// One process runs everything.
    SingleBinary,
    /// read, write and backend.
    SimpleScalable,
    /// One target per process.
    Distributed,
    /// In migration from one mode to another, a template, or one that the chart does not have.
    Between,
}

/// Pods of one kind.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Replicas {
    /// The chart's name for them, such as `write`.
    pub name: &'static str,
    pub target: Target,
    /// Number of pods; `None` if autoscaling or a template decides.
    pub count: Option<usize>,
    /// The key that sets it.
    pub line: Option<usize>,
}

/// What the values deploy.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Topology {
    /// `deploymentMode`.
    pub mode: Mode,
    /// Its line, unless it is the default.
    pub mode_line: Option<usize>,
    /// The pods by kind, ingesters first, without kinds that have no pods.
    pub pods: Vec<Replicas>,
    /// Number of ingesters; `None` if unknown.
    pub ingesters: Option<usize>,
    /// The key that sets the number of ingesters.
    pub ingesters_key: &'static str,
    /// Whether the chart spreads ingesters over three zones (`ingester.zoneAwareReplication.enabled`).
    pub has_zones: bool,
    /// `memberlist.service.publishNotReadyAddresses`; `None` if unknown.
    pub publish_not_ready: Option<bool>,
    /// Loki's version from `loki.image.tag`.
    pub version: Option<(u32, u32)>,
    /// How an upgrade restarts the ingesters.
    pub updates: Updates,
}

/// Larger numbers of pods are ignored. No cluster of Kubernetes runs that many.
const MOST: usize = 1_000_000;

/// From this release on, `enabled: false` takes away the pods of any kind.
const SWITCHES: Release = (18, 5, 0);

/// What the values deploy, in a release of the chart.
pub(super) fn topology(values: Values<'_>, release: Release) -> Topology {
    let name = mode_name(values, release);
    let deployed = name.and_then(|name| versions::mode(release, name));
    let kinds = deployed.map_or(&[][..], |mode| mode.pods.as_slice());
    let has = |name: &str| kinds.iter().any(|kind| kind == name);
    let mode = match (has("singleBinary"), has("write"), has("ingester")) {
        (true, false, false) => Mode::SingleBinary,
        (false, true, false) => Mode::SimpleScalable,
        (false, false, true) => Mode::Distributed,
        _ => Mode::Between,
    };
    let is_zoned =
        has("ingester") && boolean(values, "ingester.zoneAwareReplication.enabled", true) != Some(false);
    // Only a single binary runs without an object store.
    let is_on_disk = has_object_store(values) == Some(false);
    let kinds = kinds.iter().filter_map(|name| versions::pods(name));
    let kinds = kinds.filter(|kind| !is_on_disk || kind.target == Target::All);
    let mut pods = Vec::from_iter(kinds.map(|kind| replicas(values, kind, release)));
    let zoned = pods.iter_mut().find(|pods| is_zoned && pods.target == Target::Ingester);
    if let Some(ingesters) = zoned {
        // Each of the three StatefulSets has a third, rounded up.
        ingesters.count = ingesters.count.map(|count| count.div_ceil(3) * 3);
    }
    let holders = pods.iter().filter(|pods| pods.target.has_ingester());
    let ingesters = holders.map(|pods| pods.count).sum::<Option<usize>>().filter(|_| name.is_some());
    pods.retain(|pods| pods.count != Some(0));
    let has_zones = is_zoned && pods.iter().any(|pods| pods.target == Target::Ingester);
    let ingesters_key = match mode {
        Mode::SingleBinary => "singleBinary.replicas",
        Mode::Distributed => "ingester.replicas",
        Mode::SimpleScalable | Mode::Between => "write.replicas",
    };
    let mode_line = values.at("deploymentMode").map(|entry| entry.line);
    let publish_not_ready = boolean(values, "memberlist.service.publishNotReadyAddresses", false);
    let version = image(values);
    let kind = ingesters_key.trim_end_matches(".replicas");
    let updates = Updates::of(values, release, kind, has_zones);
    Topology {
        mode,
        mode_line,
        pods,
        ingesters,
        ingesters_key,
        has_zones,
        publish_not_ready,
        version,
        updates,
    }
}

/// The release for which the values were most likely written.
pub(super) fn guessed_release(values: Values<'_>) -> Release {
    let mode = scalar(values, "deploymentMode").and_then(Node::text).unwrap_or_default();
    versions::guessed(|value| values.at(value).is_some(), mode, image(values))
}

/// Loki's version in `loki.image.tag`.
fn image(values: Values<'_>) -> Option<(u32, u32)> {
    scalar(values, "loki.image.tag").and_then(Node::text).and_then(versions::version)
}

/// The name of the deployment mode: empty for `null`, nothing if a template decides.
pub(super) fn mode_name<'a>(values: Values<'a>, release: Release) -> Option<&'a str> {
    let node = values.at("deploymentMode").map(|entry| values.tree.node(entry.value.node));
    match (node, versions::default(release, "deploymentMode")) {
        (Some(node), Some(_)) if node.is_template => None,
        (Some(node), Some(_)) => Some(node.text().unwrap_or_default()),
        (None, Some(default)) => Some(default),
        // Before there were modes, the replicas and the storage decided.
        (_, None) => {
            let is_single = replicas_of(values, "singleBinary")? > 0 || !has_object_store(values)?;
            Some(if is_single { "SingleBinary" } else { "SimpleScalable" })
        }
    }
}

/// Whether the storage is one that several pods can share; `None` if a template decides.
pub(super) fn has_object_store(values: Values<'_>) -> Option<bool> {
    const STORES: [&str; 7] = ["s3", "gcs", "azure", "swift", "alibabacloud", "cos", "bos"];
    match scalar(values, "loki.storage.type") {
        Some(node) if node.is_template => None,
        Some(node) => Some(node.text().is_some_and(|store| STORES.contains(&store))),
        None => Some(true),
    }
}

/// The number in the values for pods of one kind, or the chart's default; `None` if something else decides.
pub(super) fn replicas_of(values: Values<'_>, name: &str) -> Option<usize> {
    let entry = values.at(&format!("{name}.replicas"));
    match entry.map(|entry| values.tree.node(entry.value.node)) {
        Some(node) if node.is_template => None,
        Some(node) => node.text()?.parse().ok().filter(|count| *count <= MOST),
        None => versions::pods(name).map(|kind| kind.replicas),
    }
}

fn replicas(values: Values<'_>, kind: &'static Pods, release: Release) -> Replicas {
    let Pods { name, target, .. } = kind;
    let is = |path: &str, default| boolean(values, &format!("{name}.{path}"), default);
    let scales = is("autoscaling.enabled", false) != Some(false)
        || is("kedaAutoscaling.enabled", false) != Some(false)
        // Ingesters without zones may run as well.
        || is("zoneAwareReplication.migration.enabled", false).is_none();
    let is_off = release >= SWITCHES && is("enabled", true) == Some(false);
    let count = match (replicas_of(values, name), target) {
        _ if is_off => Some(0),
        _ if scales => None,
        // One runs even if the number is 0, and never more on a disk of its own.
        (Some(_), Target::All) if has_object_store(values) == Some(false) => Some(1),
        (Some(count), Target::All) => Some(count.max(1)),
        (count, _) => count,
    };
    let line = values.at(&format!("{name}.replicas")).map(|entry| entry.line);
    Replicas { name, target: *target, count, line }
}

/// One of the chart's own values, if set.
pub(super) fn scalar<'a>(values: Values<'a>, path: &str) -> Option<&'a Node> {
    let node = values.tree.node(values.at(path)?.value.node);
    (!node.is_null()).then_some(node)
}

/// One of the chart's booleans; `None` if unknown.
pub(super) fn boolean(values: Values<'_>, path: &str, default: bool) -> Option<bool> {
    match scalar(values, path) {
        None => Some(default),
        Some(node) if node.is_template => None,
        Some(node) => truth(node.text()?),
    }
}

/// Places in the values that can hold a key of Loki's configuration. The first one wins.
pub(super) fn places(values: Values<'_>, key: &str) -> Vec<String> {
    let (section, rest) = key.split_once('.').map_or((key, ""), |(section, rest)| (section, rest));
    let within = |place: &str| match rest {
        "" => format!("loki.{place}"),
        rest => format!("loki.{place}.{rest}"),
    };
    let mut places = vec![format!("loki.structuredConfig.{key}")];
    match section {
        _ if has_config(values) => places.push(format!("loki.config.{key}")),
        // The chart's own list replaces the one here.
        "memberlist" if rest == "join_members" && !has_memberlist(values) => {}
        "memberlist" if has_memberlist(values) => places.push(within("memberlistConfig")),
        "memberlist" => places.push(within("extraMemberlistConfig")),
        "common" => places.push(within("commonConfig")),
        "ruler" => places.push(within("rulerConfig")),
        _ => places.push(within(section)),
    }
    places
}

/// Where to add a key of Loki's configuration that is not set yet.
pub(super) fn place(values: Values<'_>, key: &str) -> String {
    let section = key.split('.').next().unwrap_or(key);
    let structured = format!("loki.structuredConfig.{section}");
    let places = places(values, key);
    match values.at(&structured) {
        Some(_) => places.into_iter().next(),
        None => places.into_iter().next_back(),
    }
    .unwrap_or_default()
}

/// Whether `loki.memberlistConfig` replaces the chart's own memberlist settings.
pub(super) fn has_memberlist(values: Values<'_>) -> bool {
    values
        .at("loki.memberlistConfig")
        .is_some_and(|entry| !values.tree.node(entry.value.node).entries().is_empty())
}

/// Whether `loki.config` replaces the configuration that the chart would write.
pub(super) fn has_config(values: Values<'_>) -> bool {
    values.at("loki.config").is_some_and(|entry| values.tree.node(entry.value.node).is_map())
}

/// The flags in `extraArgs`, without dashes and values.
pub(super) fn flags(values: Values<'_>) -> BTreeSet<String> {
    let mut flags = BTreeSet::new();
    for place in ["loki", "global", "defaults"].into_iter().chain(versions::kinds()) {
        let Some(entry) = values.at(&format!("{place}.extraArgs")) else { continue };
        for item in values.tree.node(entry.value.node).items() {
            let text = values.tree.node(item.node).text().unwrap_or_default();
            let name = text.trim_start_matches('-').split(['=', ' ']).next().unwrap_or_default();
            flags.insert(name.to_owned());
        }
    }
    flags
}
