//! Reads the description of a cluster from its manifests.

use ringside_cluster::facts::tuning::{Tunable, Tuned};
use ringside_cluster::facts::{
    ChartId, ChunkStore, ClaimDeletion, ClusterFacts, DisruptionBudget, Durability, Fact, FileFacts,
    FindingWords, InstallMethod, Mode, Newer, OTHER_TARGETS, Outline, OutlineInstaller, Reason, Recovery,
    ResourceNames, StoppingFinding, Update, probe_limit_secs,
};
use ringside_cluster::shape::path::GatewayFacts;
use ringside_cluster::version::Version;
use ringside_engine::sim::Target;
use serde_json::json;

use super::installation::{
    IMAGE_CONFIG_NAME, Installation, MAX_MANIFEST_BYTES, MAX_WORKLOADS, proxies, read_installations,
};
use super::object::{ObjectId, file_content, is_workload_kind, mentions_workload};
use super::workload::{Replicas, UpdateStrategy, Workload, has_frontend};
use super::yaml::Node;
use crate::examine::examine_without_fixes;
use crate::facts::read_query_window;
use crate::facts::requirements::read_first_valid_day;
use crate::facts::storage::StorageFacts;
use crate::leftovers::add_unused_findings;
use crate::mounts::by_risk;
use crate::pod_spec::asks_ready;
use crate::release::installer::{RENAMING_FIELDS, to_resource_name};
use crate::rules::cluster::report_unwritable;
use crate::rules::stopping::summarize;
use crate::source::file::ConfigFile;
use crate::{ConfigReport, ConfigValue, EffectiveValue, RETIRED_CHARTS, ValueOrigin};

/// The manifests of several files, as one text.
pub struct JoinedManifests {
    pub text: String,
    /// The names of the patches and files that it lacks.
    pub unread: Vec<String>,
    installation: Installation,
}

/// Takes names and texts, and parses none.
pub fn exceeds_limits(files: &[(&str, &str)]) -> bool {
    let lines = files.iter().flat_map(|(_, text)| text.lines());
    let workloads =
        lines.filter_map(|line| line.strip_prefix("kind: ")).filter(|kind| is_workload_kind(kind.trim()));

    files.iter().map(|(_, text)| text.len()).sum::<usize>() > MAX_MANIFEST_BYTES
        || workloads.count() > MAX_WORKLOADS
}

/// Takes names and texts. One that has no manifests may be Loki's configuration, from which Kustomize makes a ConfigMap.
pub fn join_manifests(files: &[(&str, &str)]) -> Option<JoinedManifests> {
    let has_objects = |text: &str| text.contains("apiVersion") && text.contains("kind");
    let (manifests, mut others): (Vec<_>, Vec<_>) =
        files.iter().copied().partition(|(_, text)| has_objects(text));
    let mut text = manifests.iter().map(|(_, text)| *text).collect::<Vec<_>>().join("\n---\n");
    if !manifests.iter().any(|(_, text)| mentions_workload(text)) {
        return None;
    }

    let read = |text: &str| Some(read_installations("", text).ok()??.1);
    let mut installation = read(&text)?;
    if installation.config.is_none()
        && let [(_, config)] = others[..]
    {
        text = format!("{text}\n---\n{}", installation.config_object(config)?);
        installation = read(&text)?;
        others.clear();
    }
    if installation.config.is_none() && others.is_empty() {
        installation.use_config_of_image();
    }

    let mut unread = installation.list_unused();
    unread.extend(others.into_iter().map(|(name, _)| name.to_owned()));
    Some(JoinedManifests { text, unread, installation })
}

/// `None` unless they run ingesters whose configuration is there.
pub fn read_manifests(files: &[(&str, &str)]) -> Option<ClusterFacts> {
    let JoinedManifests { unread, installation, .. } = join_manifests(files)?;
    if installation.config.is_none() || !installation.has(Target::has_ingester) {
        return None;
    }

    let stopped_by = installation.find_missing_role();
    let mut facts = installation.describe()?;
    let unwritable = installation.storage.values().find_map(|storage| storage.unwritable.as_ref());
    facts.stopped_by =
        stopped_by.or_else(|| Some(summarize(&report_unwritable(unwritable?, &facts.files, None))));
    facts.files.outline = installation.outline(&facts);
    for name in unread {
        facts.add_unread(name, true);
    }
    Some(facts)
}

fn stated<T>(value: T) -> Fact<T> {
    Fact::Stated(value, None)
}

/// The configuration's lines aren't those of the manifests.
fn without_line<T: Clone + PartialEq>(fact: &Fact<T>) -> Fact<T> {
    fact.known().map_or_else(|| fact.clone(), stated)
}

fn unreadable<T>(what: &str, candidates: Vec<T>) -> Fact<T> {
    Fact::Unknown(Reason::Key(what.to_owned()), candidates)
}

impl Installation {
    /// Where the ingesters' workloads differ, the worst counts.
    pub fn describe(&self) -> Option<ClusterFacts> {
        let main = self.ingesters().next()?;
        let settings = self.read_setting_facts()?;
        let update = self.update();
        let chart = self.chart(main);
        let percent = |set: &Workload| set.operator_batch.unwrap_or(1).saturating_mul(100) / set.pod_count();
        let worst_wal = self.storage.values().min_by_key(|it| by_risk(&it.wal_lifetime.map(&Some)))?;
        let worst_chunks = self.storage.values().min_by_key(|it| by_risk(&it.chunk_lifetime.map(&Some)))?;
        // Loki doesn't start without a schema, so this is an excerpt. The questions treat the default as unknown.
        let chunks = if self.config_at("schema_config.configs").items().is_empty() {
            Fact::Default(ChunkStore::ObjectStore)
        } else {
            without_line(&worst_chunks.chunks)
        };
        let [flushes, unregisters] = [&settings.durability.flush_on_shutdown, &settings.unregisters]
            .map(|fact| if self.has_shutdown_hook() { stated(true) } else { without_line(fact) });

        let mut facts = ClusterFacts {
            platform: stated(if chart.is_some() { InstallMethod::Helm } else { InstallMethod::Manifests }),
            chart: chart.map_or(Fact::ABSENT, |chart| stated(chart.family())),
            newer: stated(Newer::of(
                main.loki.as_ref().and_then(|loki| loki.version),
                chart.map(|it| it.version),
            )),
            gateway_pods: stated(proxies(self).iter().map(|proxy| proxy.pod_count()).min().unwrap_or(0)),
            disruption_budget: self.disruption_budget(
                main,
                self.ingesters().map(Workload::pod_count).fold(0, usize::saturating_add),
            ),
            recovery: stated(match (&*main.id.kind, main.down_at_once()) {
                ("Deployment", 0) => Recovery::RollingDeployment,
                ("Deployment", _) => Recovery::Deployment,
                _ => Recovery::InPlace,
            }),
            mode: stated(self.mode()),
            ingesters: count_pods(self.ingesters()),
            zones: self.zones(settings.zone_awareness.known()),
            other_pods: OTHER_TARGETS.map(|target| {
                count_pods(self.running(|_| true).filter(move |it| it.main_target() == Some(target)))
            }),
            zone_awareness: ClusterFacts::BLANK.zone_awareness,
            unregisters: Fact::ABSENT,
            durability: Durability {
                flush_on_shutdown: flushes,
                grace_secs: stated(self.grace_secs() as usize),
                ..ClusterFacts::BLANK.durability
            },
            is_pinned: stated(self.is_pinned()),
            machines: self.machines(),
            minio: without_line(&worst_chunks.minio),
            claim_deletion: stated(self.claim_deletion(main)),
            is_manual: update.map(&|update| update == Update::OneAtATime),
            update,
            lists_unready_pods: self.lists_unready_pods(),

            files: FileFacts {
                charts: Vec::from_iter(chart),
                workloads: self.ingesters().map(|set| set.id.to_string()).collect(),
                groups: self.pod_groups(),
                has_old_chunks_on_disk: worst_chunks.has_old_chunks_on_disk,
                ..FileFacts::default()
            },
            ..settings
        };
        let worst = StorageFacts {
            wal: without_line(&worst_wal.wal),
            index_lifetime: without_line(&worst_wal.index_lifetime),
            chunks,
            chunk_lifetime: worst_chunks.chunk_lifetime.clone(),
            ..worst_wal.clone()
        };
        worst.add_to(&mut facts);
        self.add_config_details(&mut facts.files);
        self.add_request_path(&mut facts);
        if let Some(service) = self.gossip_service() {
            facts.tuning.set(Tunable::PublishNotReadyAddresses, Tuned::switch(service.publishes_unready));
        }
        if !self.has(has_frontend) {
            facts.tuning.set(Tunable::QueryTries, Tuned::To(1));
        }
        if self.plain_update() == Update::Operator {
            facts.zone_percent = stated(self.ingesters().map(percent).max().unwrap_or(0).clamp(1, 100));
        }
        if unregisters.known() != Some(!self.has_zones()) {
            facts.unregisters = unregisters;
        }
        if let Some(container) = main.loki.as_ref().and_then(|loki| loki.container.as_ref()) {
            facts.readiness_delay_secs =
                stated(container.at("readinessProbe.initialDelaySeconds").count().unwrap_or(0));
            facts.liveness_limit_secs = stated(liveness_limit_secs(container));
        }
        facts.add_leftovers(self.leftovers());
        add_unused_findings(&mut facts, &self.report);
        Some(facts)
    }

    fn add_request_path(&self, facts: &mut ClusterFacts) {
        facts.describe_surges(&|kind| {
            let mut workloads = self.running(|_| true).filter(|it| it.main_target() == Some(kind.target));
            workloads.all(|workload| workload.down_at_once() == 0)
        });

        if let Some(gateway) = proxies(self).into_iter().min_by_key(|proxy| proxy.pod_count()) {
            let budget = self.disruption_budget(gateway, gateway.pod_count()).known();
            facts.describe_gateways(GatewayFacts {
                has_budget: budget.is_some_and(|budget| budget != DisruptionBudget::Loose),
                is_pinned: self.volumes(gateway).node_name().is_some(),
                stop_together: gateway.down_at_once() == gateway.pod_count(),
            });
        }
    }

    fn add_config_details(&self, files: &mut FileFacts) {
        let config = self.config.as_ref().map(|(_, config)| ConfigFile::read(&config.text, &self.startup()));
        let Some(Ok(file)) = config else { return };
        files.query_window_secs = read_query_window(&file).map(|(window, _)| window.as_secs());
        files.unattended = self.find_unattended(&file);
        files.first_valid_day = read_first_valid_day(&file);
    }

    /// Such a hook makes an ingester flush and leave the ring.
    pub(crate) fn has_shutdown_hook(&self) -> bool {
        self.ingesters().flat_map(|set| &set.loki).all(|loki| loki.has_shutdown_hook)
    }

    fn grace_secs(&self) -> u64 {
        self.ingesters().map(|set| set.grace_seconds).min().unwrap_or(30)
    }

    /// A field of the ingesters' workloads, with the line that sets it.
    pub fn field(&self, path: &str, value: ConfigValue) -> EffectiveValue {
        let line = self.ingesters().map(|set| self.object(&set.id).at(path).line).find(|line| *line > 0);
        let origin = line.map_or(ValueOrigin::Default, |line| ValueOrigin::Given { line });
        EffectiveValue { key: path.to_owned(), value, origin, note: String::new() }
    }

    /// The ingesters' settings. It has no fixes, which would quote the file.
    pub fn to_report(&self) -> ConfigReport {
        let mut report = self.report.clone();
        let fixed = self.ingesters().find(|set| set.autoscaler.is_none());
        let replicas = fixed.and_then(|set| set.pod_count().try_into().ok());
        report.effective.extend(replicas.map(|count| self.field("spec.replicas", ConfigValue::Int(count))));
        report
    }

    /// Leaves out partitions and limits.
    pub fn plain_update(&self) -> Update {
        let group = |set: &Workload| self.object(&set.id).at("metadata.labels.rollout-group").text();
        let groups = || self.ingesters().filter(|set| set.zone().is_some()).map(group);
        let is_on_delete = self.ingesters().all(|set| set.strategy == UpdateStrategy::OnDelete);
        match (is_on_delete, self.ingesters().any(|set| self.is_run_by_operator(set))) {
            (true, false) => Update::OneAtATime,
            (true, true) if self.has_zones() && groups().min() == groups().max() => Update::Operator,
            // Without zones, or in separate rollout groups, the operator restarts pods as Kubernetes would.
            _ => Update::Rolling,
        }
    }

    fn chart(&self, workload: &Workload) -> Option<ChartId> {
        let labels = self.object(&workload.id).at("metadata.labels");
        let label = labels.get("helm.sh/chart").text().or(labels.get("chart").text())?;
        let (name, version) = label.rsplit_once('-')?;
        let version = Version::parse(version)?;
        match RETIRED_CHARTS.into_iter().find(|chart| chart.name == name) {
            Some(chart) => Some(ChartId { name: chart.name, version, is_retired: true }),
            None => (name == "loki").then_some(ChartId {
                name: "loki",
                version,
                is_retired: version < Version::new(3, 0, 0),
            }),
        }
    }

    pub fn mode(&self) -> Mode {
        let is_all = |target| self.ingesters().all(|set| set.main_target() == Some(target));
        if is_all(Target::All) {
            Mode::SingleBinary
        } else if is_all(Target::Ingester) {
            Mode::Distributed
        } else {
            Mode::SimpleScalable
        }
    }

    fn zones(&self, is_aware: Option<bool>) -> Fact<usize> {
        let mut zones: Vec<_> = self.ingesters().filter_map(Workload::zone).collect();
        zones.dedup();
        match is_aware {
            // Only distributors get the chart's flag, so without them the ingesters' zones decide.
            Some(false) if zones.len() > 1 && !self.has(Target::has_distributor) => stated(zones.len()),
            Some(false) => stated(0),
            Some(true) if zones.len() > 1 => stated(zones.len()),
            // The pods' zones come from variables then.
            _ => unreadable("the zone of each pod", vec![0, 3]),
        }
    }

    fn update(&self) -> Fact<Update> {
        let is_plain = |set: &Workload| {
            set.pod_count() == 1
                || matches!(
                    set.strategy,
                    UpdateStrategy::OnDelete | UpdateStrategy::Rolling { at_once: 1, partition: 0 }
                ) && set.id.kind == "StatefulSet"
        };
        if self.ingesters().all(is_plain) {
            stated(self.plain_update())
        } else {
            unreadable("the ingesters’ update strategy", Vec::new())
        }
    }

    fn disruption_budget(&self, set: &Workload, pods: usize) -> Fact<DisruptionBudget> {
        let selects = |spec: &&Node| is_selected(set, spec.get("selector"));
        let budgets = self.objects.iter().filter(|(id, _)| id.kind == "PodDisruptionBudget");
        let Some(spec) = budgets.map(|(_, object)| object.get("spec")).find(selects) else {
            return stated(DisruptionBudget::Loose);
        };
        let budget =
            DisruptionBudget::of(pods, spec.get("maxUnavailable").text(), spec.get("minAvailable").text());
        budget.map_or(Fact::ABSENT, stated)
    }

    /// `None` with a chart, whose steps edit values that manifests don't show.
    fn outline(&self, facts: &ClusterFacts) -> Option<Outline> {
        if !facts.files.charts.is_empty() {
            return None;
        }
        let ((id, key), _) = self.config.as_ref()?;
        let (text, _) = file_content(id, self.objects.get(id)?, key)?;
        let mut outline = examine_without_fixes(&text, None).ok()?.facts?.files.outline?;
        if let OutlineInstaller::Other(launcher) = &mut outline.installer {
            launcher.platform = InstallMethod::Manifests;
            launcher.uses_config_of_image = id.name == IMAGE_CONFIG_NAME;
            let set = self.ingesters().next()?;
            let loki = set.loki.as_ref()?;
            let is_label = |name: &String| name.chars().all(|c| c.is_ascii_alphanumeric() || c == '-');
            launcher.service = loki
                .container
                .as_ref()
                .and_then(|it| it.get("name").text())
                .map(str::to_owned)
                .filter(is_label);
            launcher.loki_version = loki.version;
            launcher.mounts.extend(self.mounts(set).kept_paths().map(str::to_owned));
            if facts.durability.chunks().known() == Some(ChunkStore::OnVolume) {
                launcher.mounts.extend(self.storage.get(&set.id)?.chunk_folder.clone());
            }
        }
        outline.names = self.resource_names();
        Some(outline)
    }

    fn resource_names(&self) -> ResourceNames {
        let is_renamed = self.objects.iter().any(|(id, object)| {
            id.kind == "Kustomization"
                && RENAMING_FIELDS.iter().any(|field| object.at(field).text().is_some())
        });

        let mut names = ResourceNames::default();
        if let [only] = self.ingesters().collect::<Vec<_>>()[..]
            && !is_renamed
        {
            names.workload = to_resource_name(&only.id.name);
            // That also stands for no namespace.
            if only.id.namespace != "default" {
                names.namespace = to_resource_name(&only.id.namespace);
            }
        }
        names
    }

    pub fn claim_deletion(&self, set: &Workload) -> ClaimDeletion {
        let spec = self.object(&set.id).get("spec");
        let has_claims = !spec.get("volumeClaimTemplates").items().is_empty();
        let deletes =
            |key| has_claims && spec.get("persistentVolumeClaimRetentionPolicy").text_at(key) == "Delete";
        ClaimDeletion { when_deleted: deletes("whenDeleted"), when_scaled: deletes("whenScaled") }
    }

    fn lists_unready_pods(&self) -> Fact<bool> {
        let takes_pushes =
            |id: &ObjectId| self.running(Target::has_distributor).any(|workload| workload.id == *id);
        let services =
            self.services.values().filter(|it| !it.is_headless && it.backends.iter().any(takes_pushes));
        match services.map(|service| service.publishes_unready).max() {
            Some(is_on) => stated(is_on),
            None => Fact::Unknown(Reason::NotInFiles, vec![true, false]),
        }
    }

    /// The manifest of the object in which the ingesters expect their configuration.
    fn config_object(&self, config: &str) -> Option<String> {
        let set = self.ingesters().next()?;
        let path = set.flag("config.file").unwrap_or("/etc/loki/local-config.yaml");
        let (id, key) = set.loki.as_ref()?.file_sources(&set.id, path)?.pop()?;
        let metadata = json!({ "name": id.name, "namespace": id.namespace });
        Some(json!({ "apiVersion": "v1", "kind": id.kind, "metadata": metadata, "stringData": { key: config } }).to_string())
    }

    fn find_missing_role(&self) -> Option<StoppingFinding> {
        let what = self.describe_missing_role()?.to_owned();
        let explanation = "Their workload has 0 replicas. Run at least one.".to_owned();
        Some(StoppingFinding { rule: "PODS-NONE".to_owned(), words: FindingWords { what, explanation } })
    }

    pub fn describe_missing_role(&self) -> Option<&'static str> {
        if self.is_scaled_to_zero(Target::has_distributor) {
            Some("No pod takes pushes.")
        } else {
            self.is_scaled_to_zero(Target::has_querier).then_some("No pod answers queries.")
        }
    }
}

fn is_selected(set: &Workload, selector: &Node) -> bool {
    let label = |key: &str| set.labels.get(key).map(String::as_str);
    let holds = |expression: &Node| {
        let value = label(expression.text_at("key"));
        let is_listed = expression.get("values").items().iter().any(|item| item.text() == value);
        match expression.text_at("operator") {
            "In" => is_listed,
            "NotIn" => !is_listed,
            "Exists" => value.is_some(),
            _ => value.is_none(),
        }
    };
    selector.get("matchLabels").entries().all(|(key, value)| label(key) == value.text())
        && selector.get("matchExpressions").items().iter().all(holds)
}

fn count_pods<'a>(workloads: impl Iterator<Item = &'a Workload> + Clone) -> Fact<usize> {
    let sum = |count: fn(&Workload) -> usize| workloads.clone().map(count).fold(0, usize::saturating_add);
    match (sum(Workload::pod_count), sum(Workload::max_pod_count)) {
        _ if workloads.clone().any(|it| it.replicas == Replicas::Unknown) => {
            unreadable("the number of replicas", Vec::new())
        }
        (0, _) => Fact::ABSENT,
        (min, max) if min == max => stated(min),
        (min, max) => Fact::Unknown(Reason::Autoscaler, vec![min, max]),
    }
}

/// Only a probe of `/ready` fails while a pod starts, and a liveness probe only begins once the startup probe has passed.
fn liveness_limit_secs(container: &Node) -> usize {
    let probes = [container.get("startupProbe"), container.get("livenessProbe")];
    let is_of_ready = |probe: &&Node| {
        asks_ready(
            probe.text_at("httpGet.path"),
            probe.at("exec.command").items().iter().filter_map(Node::text),
        )
    };
    probes.into_iter().find(is_of_ready).map_or(0, |probe| {
        let number = |key| probe.get(key).count().unwrap_or(0);
        probe_limit_secs(number("initialDelaySeconds"), number("periodSeconds"), number("failureThreshold"))
    })
}
