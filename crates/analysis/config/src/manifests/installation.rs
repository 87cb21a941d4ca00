//! `Installation`: the workloads, Services and Loki settings that a set of manifests deploys.

use std::collections::{BTreeMap, BTreeSet};

use ringside_cluster::platform::safe_name_or;
use ringside_engine::base::collect::CollectTree;
use ringside_engine::base::sort;
use ringside_engine::base::text::plural_without_separators;
use ringside_engine::sim::{PodGroup, Target};
use serde_json::json;

use super::object::{self, ObjectId, Objects};
use super::settings::{ConfigFile, FileId, ZONE_AWARENESS_KEY, locate_config, to_startup, unknown_report};
use super::workload::{Autoscaler, DEFAULT_ZONE, Labels, Workload, read_labels};
use super::yaml::{Node, parse_documents};
use crate::facts::periods::{SchemaPeriod, read_periods_with};
use crate::facts::storage::StorageFacts;
use crate::source::startup::Startup;
pub use crate::syntax::error::MAX_MANIFEST_BYTES;
use crate::{ConfigError, ConfigReport, ConfigValue, config_of_image};

/// Every Service is matched against every workload, so one of the two numbers must be bounded.
pub const MAX_WORKLOADS: usize = 2_000;
/// More workloads than this don't share one ring in any real installation.
pub(super) const MAX_RING_WORKLOADS: usize = 32;

/// No real object can have this name.
pub(crate) const IMAGE_CONFIG_NAME: &str = "the image";

/// The settings on which all processes of one ring must agree.
const SHARED_KEYS: [&str; 4] = [
    "ingester.lifecycler.ring.replication_factor",
    "ingester.lifecycler.ring.kvstore.store",
    "ingester.lifecycler.ring.heartbeat_timeout",
    "memberlist.cluster_label",
];

#[derive(Debug)]
pub struct Installation {
    pub objects: Objects,
    /// An object of which there are two different manifests.
    pub repeated: Option<ObjectId>,
    pub workloads: BTreeMap<ObjectId, Workload>,
    pub services: BTreeMap<ObjectId, Service>,
    /// The ingesters' configuration; `None` if it isn't in the manifests or can't be read.
    pub config: Option<(FileId, ConfigFile)>,
    /// The cluster's settings: the ingesters' configuration, overridden by the flags that count.
    pub report: ConfigReport,
    /// Those of each workload that uses the ring, with its own flags.
    ring_reports: BTreeMap<ObjectId, ConfigReport>,
    /// Of each workload with ingesters.
    pub(super) storage: BTreeMap<ObjectId, StorageFacts>,
    pub ring_problem: Option<RingProblem>,
}

#[derive(Debug, Clone)]
pub struct Service {
    pub selector: Labels,
    pub is_headless: bool,
    pub publishes_unready: bool,
    /// The workloads with pods that it selects.
    pub backends: Vec<ObjectId>,
}

/// Why the workloads don't make one known ring.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RingProblem {
    UnreadableConfig(ObjectId),
    /// Two workloads belong to different installations, or disagree about the ring.
    SeveralRings(ObjectId, ObjectId),
}

#[derive(Debug)]
pub enum ManifestError {
    Old(ConfigError),
    New(ConfigError),
    /// On the side with this name.
    TooManyWorkloads(&'static str),
    /// Only one side has manifests.
    Kinds {
        old: String,
        new: String,
    },
}

impl Service {
    pub fn selects(&self, workload: &Workload) -> bool {
        !self.selector.is_empty()
            && self.selector.iter().all(|(key, value)| workload.labels.get(key) == Some(value))
    }
}

/// Reads the installations before and after a change; `None` unless one of the texts runs Loki in a workload.
/// An empty old text gives no old installation.
pub fn read_installations(
    old: &str,
    new: &str,
) -> Result<Option<(Option<Installation>, Installation)>, ManifestError> {
    // The chart always renders this Service, so nothing was left out, even if no pod runs Loki.
    let is_whole =
        new.lines().any(|line| line.starts_with("# Source: ") && line.ends_with("/service-memberlist.yaml"));
    if !is_whole && !object::mentions_workload(old) && !object::mentions_workload(new) {
        return Ok(None);
    }
    let old_documents = object::parse_manifests(old, MAX_WORKLOADS).map_err(ManifestError::Old)?;
    let old_documents = old_documents.ok_or(ManifestError::TooManyWorkloads("old"))?;
    let new_documents = object::parse_manifests(new, MAX_WORKLOADS).map_err(ManifestError::New)?;
    let new_documents = new_documents.ok_or(ManifestError::TooManyWorkloads("new"))?;
    // An object without a namespace lands in that of the release.
    let namespaces = [&old_documents, &new_documents].map(|documents| object::first_namespace(documents));
    let index = |documents, own: usize| {
        let namespace = namespaces[own].as_deref().or(namespaces[1 - own].as_deref());
        object::index(documents, namespace.unwrap_or("default"))
    };
    let before = Installation::new(index(old_documents, 0), "old")?;
    let after = Installation::new(index(new_documents, 1), "new")?;
    let kinds = |old: &str, new: &str| ManifestError::Kinds { old: old.to_owned(), new: new.to_owned() };
    let (manifests, other) = ("a set of Kubernetes manifests that runs Loki", "something else");
    match (before.runs_loki(), after.runs_loki() || is_whole) {
        (false, false) => Ok(None),
        (false, true) if old.trim().is_empty() => Ok(Some((None, after))),
        (false, true) if before.workloads.is_empty() && before.services.is_empty() => {
            Err(kinds(other, manifests))
        }
        (true, false) if after.workloads.is_empty() => Err(kinds(manifests, other)),
        _ => Ok(Some((Some(before), after))),
    }
}

impl Installation {
    fn new(
        (objects, repeated): (Objects, Option<ObjectId>),
        side: &'static str,
    ) -> Result<Self, ManifestError> {
        let autoscalers: BTreeMap<_, _> = objects.iter().filter_map(read_autoscaler).collect_tree();
        let workloads = objects.iter().filter(|(id, _)| object::is_workload_kind(&id.kind));
        let workloads: BTreeMap<_, _> = workloads
            .map(|(id, object)| (id.clone(), Workload::read(id, object, autoscalers.get(id).copied())))
            .collect_tree();
        // The parser's count misses aliases, and workloads without metadata.
        if workloads.len() > MAX_WORKLOADS {
            return Err(ManifestError::TooManyWorkloads(side));
        }
        let services = objects.iter().filter(|(id, _)| id.kind == "Service");
        let services =
            services.map(|(id, object)| (id.clone(), read_service(id, object, &workloads))).collect_tree();
        let mut installation = Self {
            objects,
            repeated,
            workloads,
            services,
            config: None,
            report: unknown_report().map_err(ManifestError::New)?,
            ring_reports: BTreeMap::new(),
            storage: BTreeMap::new(),
            ring_problem: None,
        };
        installation.read_settings().map_err(ManifestError::New)?;
        installation.storage = installation.read_storage();
        Ok(installation)
    }

    /// Reads the settings of the workloads that use the ring. Those of the zoned ingesters, or else of the
    /// first ingesters, stand for the installation.
    fn read_settings(&mut self) -> Result<(), ConfigError> {
        let uses_ring =
            |target: Target| target.has_ingester() || target.has_distributor() || target.has_querier();
        let mut members: Vec<_> =
            self.workloads.values().filter(|workload| workload.runs(uses_ring)).collect();
        sort::by_key(&mut members, |workload| {
            (!workload.runs(Target::has_ingester), workload.zone().is_none())
        });
        let Some(&main) = members.first() else { return Ok(()) };
        let mut files = BTreeMap::<FileId, Option<ConfigFile>>::new();
        let mut problems = Vec::new();
        let startup = self.startup();
        for (index, workload) in members.iter().enumerate().take(MAX_RING_WORKLOADS) {
            let version = workload.loki.as_ref().and_then(|loki| loki.version);
            let file = locate_config(workload, &self.objects).and_then(|id| {
                let file = files
                    .entry(id.clone())
                    .or_insert_with(|| ConfigFile::read(&id, &self.objects, version, &startup));
                Some((id, file.clone()?))
            });
            problems.extend(file.is_none().then(|| RingProblem::UnreadableConfig(workload.id.clone())));
            let report = file.as_ref().map(|(_, file)| ConfigReport {
                effective: file.values_for(workload),
                ..file.report.clone()
            });
            let report = report.map_or_else(unknown_report, Ok)?;
            if index == 0 {
                self.report = file.as_ref().map_or(&report, |(_, file)| &file.report).clone();
                self.config = file;
            } else if index + 1 == MAX_RING_WORKLOADS
                || !share_ring((main, &self.ring_reports[&main.id]), (workload, &report))
            {
                problems.push(RingProblem::SeveralRings(main.id.clone(), workload.id.clone()));
            }
            self.ring_reports.insert(workload.id.clone(), report);
        }
        self.ring_problem = problems.into_iter().next();
        Ok(())
    }

    /// Gives the only workload the configuration in Grafana's image, unless a mount replaces that.
    pub(crate) fn use_config_of_image(&mut self) -> Option<()> {
        const PATH: &str = "/etc/loki/local-config.yaml";

        let [set] = self.running(|_| true).collect::<Vec<_>>()[..] else { return None };
        let loki = set.loki.as_ref()?;
        let is_official = loki.container.as_ref()?.text_at("image").contains("grafana/loki");
        let is_replaced = set.flag("config.file").is_some_and(|path| path != PATH)
            || loki.file_sources(&set.id, PATH).is_some();
        if !is_official || is_replaced || set.pod_count() != 1 {
            return None;
        }

        let set = set.clone();
        let version = set.loki.as_ref()?.version;
        let id = (set.id.sibling("ConfigMap", IMAGE_CONFIG_NAME), "config.yaml".to_owned());
        let config = config_of_image(version.is_some_and(|(major, _)| major < 3));
        let object = json!({ "data": { "config.yaml": config } }).to_string();
        self.objects.insert(id.0.clone(), parse_documents(&object).ok()?.pop()?);
        let file = ConfigFile::read(&id, &self.objects, version, &self.startup())?;
        self.report = file.report.clone();
        self.ring_reports.insert(set.id, self.report.clone());
        self.config = Some((id, file));
        self.ring_problem = None;
        self.storage = self.read_storage();
        Some(())
    }

    /// In a move to zones, the old ingesters don't count.
    pub(crate) fn startup(&self) -> Startup {
        let has_zones = self.ingesters().any(|set| set.zone().is_some());
        let counts = |it: &&Workload| !has_zones || it.zone().is_some() || !it.runs(Target::has_ingester);
        to_startup(&self.running(|_| true).filter(counts).take(MAX_RING_WORKLOADS).collect::<Vec<_>>())
    }

    /// The periods of the schema as the ingesters see them. `None` if a part of one is unknown.
    pub fn read_periods(&self) -> Option<Vec<SchemaPeriod>> {
        let variables = self.ingesters().next()?.loki.as_ref()?.variables();
        read_periods_with(&self.config.as_ref()?.1.text, &self.startup(), &variables)
    }

    fn runs_loki(&self) -> bool {
        self.workloads.values().any(|workload| workload.loki.is_some())
    }

    /// The workloads with pods of a target that satisfies `has_role`.
    pub fn running(&self, has_role: fn(Target) -> bool) -> impl Iterator<Item = &Workload> + Clone {
        self.workloads.values().filter(move |workload| workload.runs(has_role))
    }

    pub fn has(&self, has_role: fn(Target) -> bool) -> bool {
        self.running(has_role).next().is_some()
    }

    /// Whether there are workloads for this role, but none of them has a pod.
    pub(crate) fn is_scaled_to_zero(&self, has_role: fn(Target) -> bool) -> bool {
        !self.has(has_role) && self.workloads.values().filter_map(Workload::main_target).any(has_role)
    }

    /// Null if there is no such object.
    pub fn object(&self, id: &ObjectId) -> &Node {
        self.objects.get(id).unwrap_or(Node::null())
    }

    pub fn ingesters(&self) -> impl Iterator<Item = &Workload> + Clone {
        self.running(Target::has_ingester)
    }

    /// Whether the ingesters are spread over workloads in different zones.
    pub fn has_zones(&self) -> bool {
        self.ingesters().filter_map(Workload::zone).collect_tree::<BTreeSet<_>>().len() > 1
    }

    /// A value at a dotted path of the ingesters' configuration file.
    pub fn config_at(&self, path: &str) -> &Node {
        self.config.as_ref().map_or(Node::null(), |(_, file)| file.root.at(path))
    }

    /// The Service with ingesters that `join_members` names.
    pub fn gossip_service(&self) -> Option<&Service> {
        let members = self.config_at("memberlist.join_members").items().iter().filter_map(Node::text);
        let names: BTreeSet<_> = members.flat_map(|member| member.split(['+', '.', ':'])).collect_tree();
        let mut named = self.services.iter().filter(|(id, _)| names.contains(&*id.name)).map(|(_, it)| it);
        named.find(|service| self.ingesters().any(|set| service.backends.contains(&set.id)))
    }

    /// Whether a boolean setting is on for some workload of a role, by its flag or else in the configuration.
    pub fn is_on(&self, has_role: fn(Target) -> bool, (flag, path): (&str, &str)) -> bool {
        let configured = self.config_at(path).text();
        self.running(has_role)
            .any(|pods| pods.flag(flag).or(configured).is_some_and(|value| value != "false"))
    }

    pub fn setting_of(&self, workload: &Workload, key: &str) -> Option<&ConfigValue> {
        self.ring_reports.get(&workload.id)?.value(key)
    }

    /// Whether the rollout operator deletes this workload's pods.
    pub fn is_run_by_operator(&self, workload: &Workload) -> bool {
        let is_operator =
            |other: &Workload| other.pod_count() > 0 && other.images.contains("rollout-operator");
        workload.operator_batch.is_some() && self.workloads.values().any(is_operator)
    }

    pub fn has_fixed_size(&self) -> bool {
        self.ingesters().all(|set| set.pod_count() == set.max_pod_count())
    }

    pub fn is_zone_aware(&self, workload: &Workload) -> bool {
        self.setting_of(workload, ZONE_AWARENESS_KEY) == Some(&ConfigValue::Bool(true))
    }

    /// A group for each workload that uses the ring.
    pub fn pod_groups(&self) -> Vec<PodGroup> {
        let has_zones = self.has_zones();
        let clients = self.running(|target| target.has_distributor() || target.has_querier());
        let mut groups: Vec<PodGroup> = Vec::new();
        for workload in self.ingesters().chain(clients) {
            let (name, count) = (workload.id.safe_name().to_owned(), workload.pod_count());
            // Names only repeat across roles, and across namespaces or kinds, which is a hazard of its own.
            if groups.iter().any(|other| other.name == name) {
                continue;
            }
            let Some(target) = workload.main_target() else { continue };
            let zone = safe_name_or(workload.zone().unwrap_or(DEFAULT_ZONE), DEFAULT_ZONE);
            let zones = (has_zones && target.has_ingester()).then(|| zone.to_owned()).into_iter().collect();
            groups.push(PodGroup { name, target, count, zones, ..PodGroup::default() });
        }
        groups
    }

    /// Such as `loki-18.11.0 · 41 objects`.
    pub fn summary(&self) -> String {
        let labels = self.ingesters().map(|set| self.object(&set.id).at("metadata.labels"));
        let is_plain = |text: &&str| {
            text.len() < 64 && text.chars().all(|c| c.is_ascii_alphanumeric() || "-._".contains(c))
        };
        let chart = labels.filter_map(|labels| labels.get("helm.sh/chart").text()).find(is_plain);
        let objects = plural_without_separators(self.objects.len(), "object");
        chart.map_or(objects.clone(), |chart| format!("{chart} · {objects}"))
    }

    /// The first labels of all host names in the files that `workloads` mount, such as `loki-write`.
    pub fn names_mentioned_by<'a>(&self, workloads: impl Iterator<Item = &'a Workload>) -> BTreeSet<String> {
        let ids: BTreeSet<_> = workloads.flat_map(|workload| &workload.references).collect();
        let mut names = BTreeSet::new();
        for (id, object) in ids.into_iter().filter_map(|id| self.objects.get_key_value(id)) {
            let keys = object.get("data").entries().chain(object.get("stringData").entries());
            for (text, _) in keys.filter_map(|(key, _)| object::file_content(id, object, key)) {
                let words = text.split(|c: char| !c.is_ascii_alphanumeric() && !"-._:".contains(c));
                let hosts = words.filter(|word| word.trim_end_matches(':').contains(['.', ':']));
                let labels =
                    hosts.filter_map(|host| host.split(['.', ':']).find(|label| !label.starts_with('_')));
                names.extend(labels.map(str::to_owned));
            }
        }
        names
    }
}

/// The proxies that may stand before Loki, such as the chart's gateway.
pub fn proxies(installation: &Installation) -> Vec<&Workload> {
    const IMAGES: [&str; 5] = ["nginx", "envoy", "haproxy", "caddy", "gateway"];

    let is_proxy = |workload: &&Workload| {
        workload.loki.is_none()
            && workload.pod_count() > 0
            && workload.images.iter().any(|image| IMAGES.iter().any(|name| image.contains(name)))
    };
    installation.workloads.values().filter(is_proxy).collect()
}

fn share_ring(first: (&Workload, &ConfigReport), second: (&Workload, &ConfigReport)) -> bool {
    let agree = |key: &str| first.1.value(key) == second.1.value(key);
    first.0.id.namespace == second.0.id.namespace
        && SHARED_KEYS.into_iter().all(agree)
        && (agree("memberlist.join_members") || !second.0.runs(Target::has_ingester))
}

/// A HorizontalPodAutoscaler or one of KEDA's ScaledObjects, with the workload that it scales.
fn read_autoscaler((id, object): (&ObjectId, &Node)) -> Option<(ObjectId, Autoscaler)> {
    let (min_key, max_key) = match &*id.kind {
        "HorizontalPodAutoscaler" => ("minReplicas", "maxReplicas"),
        "ScaledObject" => ("minReplicaCount", "maxReplicaCount"),
        _ => return None,
    };
    let (spec, target) = (object.get("spec"), object.at("spec.scaleTargetRef"));
    let min = spec.get(min_key).count().unwrap_or(1).max(1);
    let max = spec.get(max_key).count().unwrap_or(100).max(min);
    let paused = object.at("metadata.annotations").get("autoscaling.keda.sh/paused-replicas").count();
    let workload = id.sibling(target.get("kind").text().unwrap_or("Deployment"), target.get("name").text()?);
    Some((workload, Autoscaler { min: paused.unwrap_or(min), max: paused.unwrap_or(max) }))
}

fn read_service(id: &ObjectId, object: &Node, workloads: &BTreeMap<ObjectId, Workload>) -> Service {
    let mut service = Service {
        selector: read_labels(object.at("spec.selector")),
        is_headless: object.text_at("spec.clusterIP") == "None",
        publishes_unready: object.text_at("spec.publishNotReadyAddresses") == "true",
        backends: Vec::new(),
    };
    let is_backend = |workload: &&Workload| {
        service.selects(workload) && workload.pod_count() > 0 && workload.id.namespace == id.namespace
    };
    service.backends = workloads.values().filter(is_backend).map(|workload| workload.id.clone()).collect();
    service
}
