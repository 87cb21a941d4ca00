//! A StatefulSet, Deployment or DaemonSet: what it runs, how many pods it has, and how it updates them.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use ringside_engine::base::collect::CollectTree;
use ringside_engine::sim::Target;

use super::object::ObjectId;
use super::yaml::Node;

/// The zone that the chart gives to ingesters that aren't spread over zones.
pub(crate) const DEFAULT_ZONE: &str = "zone-default";

pub type Labels = BTreeMap<String, String>;

#[derive(Debug, Clone)]
pub struct Workload {
    pub id: ObjectId,
    /// The labels of its pods.
    pub labels: Labels,
    pub replicas: Replicas,
    pub autoscaler: Option<Autoscaler>,
    pub strategy: UpdateStrategy,
    pub grace_seconds: u64,
    /// How many pods the rollout operator restarts at once; `None` if the pods are in no rollout group.
    pub operator_batch: Option<usize>,
    /// The last part of each container's image repository, such as `memcached`.
    pub images: BTreeSet<String>,
    /// The ConfigMaps, Secrets, claims and the ServiceAccount that its pods need.
    pub references: BTreeSet<ObjectId>,
    pub loki: Option<LokiContainer>,
}

/// `spec.replicas`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Replicas {
    Fixed(usize),
    /// Left to an autoscaler, or to the default of 1.
    Unset,
    /// Not a number, or a DaemonSet, which has as many pods as there are nodes.
    Unknown,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Autoscaler {
    pub min: usize,
    pub max: usize,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum UpdateStrategy {
    /// `at_once` pods are unavailable at a time. The pods with ordinals below `partition` aren't updated.
    Rolling {
        at_once: usize,
        partition: usize,
    },
    OnDelete,
    Recreate,
}

/// The container that runs Loki.
#[derive(Debug, Clone, Default)]
pub struct LokiContainer {
    /// Its flags, without the leading dashes.
    pub flags: BTreeMap<String, String>,
    /// The known values of `-target`. Others, such as `bloom-gateway`, play no part in pushes and queries.
    pub targets: Vec<Target>,
    pub version: Option<(u32, u32)>,
    /// Whether a `preStop` hook makes the ingester flush and leave the ring.
    pub has_shutdown_hook: bool,
    /// The pod's volumes by name. A claim template is only there with its name.
    volumes: BTreeMap<String, Node>,
    /// `None` for an excerpt.
    pub container: Option<Node>,
}

impl Workload {
    pub fn read(id: &ObjectId, object: &Node, autoscaler: Option<Autoscaler>) -> Self {
        let (spec, pod) = (object.get("spec"), object.at("spec.template.spec"));
        let replicas = match spec.get("replicas") {
            _ if id.kind == "DaemonSet" => Replicas::Unknown,
            node if node.is_null() => Replicas::Unset,
            node => node.count().map_or(Replicas::Unknown, Replicas::Fixed),
        };
        let strategy = spec.get(if id.kind == "Deployment" { "strategy" } else { "updateStrategy" });
        let containers = pod.get("containers").items();
        let is_in_rollout_group = !object.at("metadata.labels.rollout-group").is_null();
        let mut workload = Self {
            id: id.clone(),
            labels: read_labels(spec.at("template.metadata.labels")),
            replicas,
            autoscaler,
            strategy: UpdateStrategy::OnDelete,
            grace_seconds: pod.get("terminationGracePeriodSeconds").count().unwrap_or(30).min(86_400) as u64,
            operator_batch: None,
            images: containers.iter().map(|container| image_name(container).to_owned()).collect_tree(),
            references: read_references(id, pod),
            loki: containers.iter().find_map(|container| LokiContainer::read(spec, container)),
        };
        if containers.is_empty() {
            workload.loki = LokiContainer::from_excerpt(&id.name);
        }
        let count = workload.pod_count();
        workload.strategy = UpdateStrategy::read(&id.kind, strategy, count);
        let batch = object.text_at("metadata.annotations.rollout-max-unavailable");
        workload.operator_batch = is_in_rollout_group.then(|| pods_of(batch, count).unwrap_or(1).max(1));
        workload
    }

    /// The number of pods. With an autoscaler, it is the fewest that there may be.
    pub fn pod_count(&self) -> usize {
        match (self.replicas, self.autoscaler) {
            // An autoscaler leaves a workload without pods alone.
            (Replicas::Fixed(0), _) => 0,
            (_, Some(autoscaler)) => autoscaler.min,
            (Replicas::Fixed(count), None) => count,
            (Replicas::Unset | Replicas::Unknown, None) => 1,
        }
    }

    /// The most pods that there may be.
    pub fn max_pod_count(&self) -> usize {
        self.autoscaler.filter(|_| self.pod_count() > 0).map_or(self.pod_count(), |autoscaler| autoscaler.max)
    }

    /// Whether it has pods, and one of their targets satisfies `is_wanted`.
    pub fn runs(&self, is_wanted: impl Fn(Target) -> bool) -> bool {
        self.pod_count() > 0
            && self.loki.iter().flat_map(|loki| &loki.targets).any(|target| is_wanted(*target))
    }

    pub fn flag(&self, name: &str) -> Option<&str> {
        self.loki.as_ref()?.flags.get(name).map(String::as_str)
    }

    /// The ingester's zone, if a flag names one.
    pub fn zone(&self) -> Option<&str> {
        self.flag("ingester.availability-zone").filter(|zone| !zone.is_empty() && *zone != DEFAULT_ZONE)
    }

    /// The one target that stands for the workload in a simulation.
    pub fn main_target(&self) -> Option<Target> {
        let targets = &self.loki.as_ref()?.targets;
        let roles = [Target::has_ingester, Target::has_distributor, Target::has_querier];
        match roles.map(|has_role| targets.iter().copied().any(has_role)) {
            [true, _, true] => Some(Target::All),
            [true, true, false] => Some(Target::Write),
            [true, false, false] => Some(Target::Ingester),
            [false, ..] => targets.first().copied(),
        }
    }

    /// How many of its pods are down at once when its template changes, without the rollout operator.
    pub fn down_at_once(&self) -> usize {
        match self.strategy {
            UpdateStrategy::Rolling { at_once, partition } => {
                at_once.min(self.pod_count().saturating_sub(partition))
            }
            UpdateStrategy::OnDelete => 0,
            UpdateStrategy::Recreate => self.pod_count(),
        }
    }
}

impl UpdateStrategy {
    fn read(kind: &str, strategy: &Node, pod_count: usize) -> Self {
        match (strategy.text_at("type"), kind) {
            ("OnDelete", _) => Self::OnDelete,
            ("Recreate", _) => Self::Recreate,
            (_, "Deployment") => {
                let limit = |name| strategy.get("rollingUpdate").get(name).text();
                let at_once = count_unavailable(limit("maxUnavailable"), limit("maxSurge"), pod_count);
                Self::Rolling { at_once, partition: 0 }
            }
            _ => Self::Rolling {
                at_once: pods_of(strategy.text_at("rollingUpdate.maxUnavailable"), pod_count)
                    .unwrap_or(1)
                    .max(1),
                partition: strategy.at("rollingUpdate.partition").count().unwrap_or(0),
            },
        }
    }
}

/// How many of a Deployment's pods a rolling update stops before any successor is Ready.
pub(crate) fn count_unavailable(
    max_unavailable: Option<&str>,
    max_surge: Option<&str>,
    pods: usize,
) -> usize {
    let has_no_surge = matches!(max_surge, Some("0" | "0%"));
    max_unavailable.and_then(|limit| pods_of(limit, pods)).unwrap_or(pods / 4).max(usize::from(has_no_surge))
}

/// A number of pods, or a percentage of `total`, which Kubernetes rounds down.
fn pods_of(limit: &str, total: usize) -> Option<usize> {
    match limit.strip_suffix('%') {
        Some(percent) => Some(total.saturating_mul(percent.parse().ok()?) / 100),
        None => limit.parse().ok(),
    }
}

impl LokiContainer {
    /// The variables whose values are written in the workload.
    pub fn variables(&self) -> BTreeMap<String, String> {
        let items = self.container.iter().flat_map(|container| container.get("env").items());
        items.filter_map(|it| Some((it.text_at("name").into(), it.get("value").text()?.into()))).collect()
    }

    fn read(spec: &Node, container: &Node) -> Option<Self> {
        const SIBLINGS: [&str; 5] = ["mimir", "tempo", "cortex", "pyroscope", "enterprise-metrics"];

        let (flags, image) = (read_flags(container), image_name(container));
        // A mirror may have renamed the image, so Loki's flags on a path of Loki's also count.
        let is_renamed = flags.contains_key("target")
            && flags.get("config.file").is_some_and(|path| path.contains("loki") || image.contains("loki"))
            && !SIBLINGS.contains(&image);
        if !matches!(image, "loki" | "grafana-loki" | "enterprise-logs") && !is_renamed {
            return None;
        }
        let hook = container.at("lifecycle.preStop").to_yaml();
        let tag = container.text_at("image").split('@').next().and_then(|image| image.rsplit_once(':'));
        let mut numbers = tag.map_or("", |(_, tag)| tag).trim_start_matches('v').split('.').map(str::parse);
        Some(Self {
            targets: parse_targets(flags.get("target").map_or("all", String::as_str)),
            flags,
            container: Some(container.clone()),
            version: numbers.next().and_then(Result::ok).zip(numbers.next().and_then(Result::ok)),
            has_shutdown_hook: hook.contains("/ingester/shutdown") && !hook.contains("flush=false"),
            volumes: read_volumes(spec)
                .map(|(name, volume)| (name.to_owned(), volume.clone()))
                .collect_tree(),
        })
    }

    /// An excerpt of a manifest has no containers, so only its name says what it runs.
    fn from_excerpt(name: &str) -> Option<Self> {
        let suffix = name.rsplit_once("loki")?.1.trim_start_matches('-');
        let targets = parse_targets(if suffix.is_empty() { "all" } else { suffix });
        (!targets.is_empty()).then(|| Self { targets, ..Self::default() })
    }

    /// The volume of the innermost mount that holds `path`, and the file's path in that volume.
    fn volume_of<'a: 'p, 'p>(&'a self, path: &'p str) -> Option<(&'a Node, &'p str)> {
        let mounts = self.container.as_ref()?.get("volumeMounts").items().iter();
        let below =
            |mount: &Node| Path::new(path).strip_prefix(mount.get("mountPath").text()?).ok()?.to_str();
        let (mount, rest) =
            mounts.filter_map(|it| Some((it, below(it)?))).min_by_key(|(_, rest)| rest.len())?;
        let volume = self.volumes.get(mount.text_at("name"))?;
        Some((volume, if rest.is_empty() { mount.text_at("subPath") } else { rest }))
    }

    /// The objects and keys that may provide the file at `path`.
    pub(crate) fn file_sources(&self, id: &ObjectId, path: &str) -> Option<Vec<(ObjectId, String)>> {
        let (volume, file) = self.volume_of(path)?;
        let with_key = |(id, source): (ObjectId, &Node)| {
            let renamed = source.get("items").items().iter().find(|item| item.text_at("path") == file);
            (id, renamed.map_or(file, |item| item.text_at("key")).to_owned())
        };
        Some(file_objects(id, volume).map(with_key).collect())
    }

    /// Identifies the volume around `path`: by its source, or by the name of its claim template.
    pub(super) fn volume_source(&self, path: &str) -> Option<&Node> {
        let (volume, _) = self.volume_of(path)?;
        Some(volume.entries().find(|(key, _)| *key != "name").map_or(volume, |(_, source)| source))
    }
}

fn parse_targets(list: &str) -> Vec<Target> {
    let find = |name: &str| Target::ALL.into_iter().find(|target| target.name() == name.trim());
    list.split(',').filter_map(find).collect()
}

/// The last part of the image's repository, such as `loki`.
pub(super) fn image_name(container: &Node) -> &str {
    let repository = container.text_at("image").split('@').next().unwrap_or_default();
    repository.rsplit('/').next().and_then(|name| name.split(':').next()).unwrap_or_default()
}

/// The words of a container's command and arguments. A shell's `-c` has several in one argument.
pub fn command_words(container: &Node) -> impl Iterator<Item = &str> {
    let arguments = container.get("command").items().iter().chain(container.get("args").items());
    arguments.filter_map(Node::text).flat_map(str::split_whitespace)
}

/// Reads Go's flags. If a flag is repeated, the last value wins.
fn read_flags(container: &Node) -> BTreeMap<String, String> {
    let (mut flags, mut words) = (BTreeMap::new(), command_words(container).peekable());
    while let Some(word) = words.next() {
        let Some(flag) = word.strip_prefix('-').map(|flag| flag.trim_start_matches('-')) else { continue };
        let (name, value) = flag
            .split_once('=')
            .unwrap_or_else(|| (flag, words.next_if(|next| !next.starts_with('-')).unwrap_or("true")));
        flags.insert(name.to_owned(), value.trim_matches(['"', '\'']).to_owned());
    }
    flags
}

pub fn read_labels(node: &Node) -> Labels {
    node.entries()
        .map(|(key, value)| (key.to_owned(), value.text().unwrap_or_default().to_owned()))
        .collect_tree()
}

/// The ConfigMaps and Secrets of a volume, each with the part of the volume that names it.
fn file_objects<'a>(id: &ObjectId, volume: &'a Node) -> impl Iterator<Item = (ObjectId, &'a Node)> {
    let holders = volume.at("projected.sources").items().iter().chain([volume]);
    let sources =
        holders.flat_map(|holder| [("ConfigMap", holder.get("configMap")), ("Secret", holder.get("secret"))]);
    sources.filter_map(move |(kind, source)| {
        let name = source.get("name").text().or(source.get("secretName").text())?;
        Some((id.sibling(kind, name), source))
    })
}

fn read_references(id: &ObjectId, pod: &Node) -> BTreeSet<ObjectId> {
    const FIELDS: [(&str, &str); 6] = [
        ("ConfigMap", "configMapRef.name"),
        ("ConfigMap", "valueFrom.configMapKeyRef.name"),
        ("Secret", "secretRef.name"),
        ("Secret", "valueFrom.secretKeyRef.name"),
        ("PersistentVolumeClaim", "persistentVolumeClaim.claimName"),
        ("ServiceAccount", "serviceAccountName"),
    ];
    let (volumes, containers) = (pod.get("volumes").items(), pod.get("containers").items().iter());
    let variables = containers.flat_map(|container| ["env", "envFrom"].map(|key| container.get(key).items()));
    let holders = variables.flatten().chain(volumes).chain([pod]);
    let named = holders.flat_map(|holder| {
        FIELDS.into_iter().filter_map(move |(kind, path)| Some(id.sibling(kind, holder.at(path).text()?)))
    });
    named.chain(volumes.iter().flat_map(|volume| file_objects(id, volume)).map(|(id, _)| id)).collect_tree()
}

pub fn read_volumes(spec: &Node) -> impl Iterator<Item = (&str, &Node)> {
    let claims = spec.get("volumeClaimTemplates").items().iter().map(|claim| claim.at("metadata.name"));
    let volumes = spec.at("template.spec.volumes").items().iter().chain(claims);
    volumes.map(|volume| (volume.text().unwrap_or(volume.text_at("name")), volume))
}

pub fn has_frontend(target: Target) -> bool {
    matches!(target, Target::All | Target::Read | Target::QueryFrontend)
}
