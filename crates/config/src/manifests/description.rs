//! Reads the description of a cluster from its manifests.

use ringside_cluster::facts::{
    ChartId, ChunkStore, ClaimDeletion, ClusterFacts, DisruptionBudget, Durability, Fact, FileFacts,
    FindingWords, InstallMethod, Mode, Named, Newer, OTHER_TARGETS, Outline, OutlineInstaller, Reason,
    Recovery, ResourceNames, StoppingFinding, Update, probe_limit_secs,
};
use ringside_cluster::version::Version;
use ringside_engine::base::go::duration;
use ringside_engine::sim::{StoreKind, Target};
use serde_json::json;

use super::installation::{IMAGE_CONFIG_NAME, Installation, RingProblem, proxies, read_installations};
use super::object::{ObjectId, file_content, mentions_workload};
use super::settings::{HEARTBEAT_PERIOD_KEY, HEARTBEAT_TIMEOUT_KEY, STORE_KEY, ZONE_AWARENESS_KEY};
use super::workload::{Replicas, UpdateStrategy, Workload};
use super::yaml::Node;
use crate::examine::examine_without_fixes;
use crate::mounts::by_risk;
use crate::release::installer::{RENAMING_FIELDS, to_resource_name};
use crate::rules::cluster::report_unwritable;
use crate::rules::stopping::summarize;
use crate::{ConfigReport, ConfigValue, EffectiveValue, FACTOR_KEY, RETIRED_CHARTS, ValueOrigin};

/// Takes names and texts. One that has no manifests may be Loki's configuration, from which Kustomize makes a ConfigMap.
/// `None` unless they run ingesters whose configuration is there.
pub fn read_manifests(files: &[(&str, &str)]) -> Option<ClusterFacts> {
    let has_objects = |text: &str| text.contains("apiVersion") && text.contains("kind");
    let (manifests, mut others): (Vec<_>, Vec<_>) =
        files.iter().copied().partition(|(_, text)| has_objects(text));
    let mut text =
        Vec::from_iter(manifests.iter().map(|(_, text)| text.trim_start_matches('\u{feff}'))).join("\n---\n");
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
    if installation.config.is_none() || !installation.has(Target::has_ingester) {
        return None;
    }

    let unused = installation.list_unused();
    let stopped_by = installation.find_missing_role();
    let mut facts = installation.describe(&installation.to_report())?;
    let unwritable = installation.storage.values().find_map(|storage| storage.unwritable.as_ref());
    facts.stopped_by =
        stopped_by.or_else(|| Some(summarize(&report_unwritable(unwritable?, &facts.files, None))));
    facts.files.outline = installation.outline(&facts);
    for name in unused.into_iter().chain(others.into_iter().map(|(name, _)| name.to_owned())) {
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

fn is_on(report: &ConfigReport, key: &str, by_default: bool) -> bool {
    report.value(key).and_then(ConfigValue::as_bool).unwrap_or(by_default)
}

fn from_report<T>(report: &ConfigReport, key: &str, convert: fn(&ConfigValue) -> Option<T>) -> Fact<T> {
    match report.get(key).and_then(|setting| Some((convert(&setting.value)?, setting.is_default()))) {
        Some((value, true)) => Fact::Default(value),
        Some((value, false)) => stated(value),
        None => unreadable(key, Vec::new()),
    }
}

impl Installation {
    /// `report` is that of the ingesters. Where their workloads differ, the worst counts.
    pub fn describe(&self, report: &ConfigReport) -> Option<ClusterFacts> {
        let main = self.ingesters().next()?;
        let secs = |value: &ConfigValue| value.as_duration()?.as_secs().try_into().ok();
        let parse_secs = |text: &str| duration::parse(text).ok()?.as_secs().try_into().ok();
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
        let flushes = self.has_shutdown_hook() || is_on(report, "ingester.wal.flush_on_shutdown", false);

        let mut facts = ClusterFacts {
            platform: stated(if chart.is_some() { InstallMethod::Helm } else { InstallMethod::Manifests }),
            chart: chart.map_or(Fact::ABSENT, |chart| stated(chart.family())),
            newer: stated(Newer::of(
                main.loki.as_ref().and_then(|loki| loki.version),
                chart.map(|it| it.version),
            )),
            gateway_pods: stated(proxies(self).iter().map(|proxy| proxy.pod_count()).min().unwrap_or(0)),
            disruption_budget: self.disruption_budget(main),
            recovery: stated(match (&*main.id.kind, main.down_at_once()) {
                ("Deployment", 0) => Recovery::RollingDeployment,
                ("Deployment", _) => Recovery::Deployment,
                _ => Recovery::InPlace,
            }),
            mode: stated(self.mode()),
            ingesters: count_pods(self.ingesters()),
            zones: self.zones(report),
            other_pods: OTHER_TARGETS.map(|target| {
                count_pods(self.running(|_| true).filter(move |it| it.main_target() == Some(target)))
            }),
            replication_factor: from_report(report, FACTOR_KEY, |it| it.as_int()?.try_into().ok()),
            ring_store: from_report(report, STORE_KEY, |it| StoreKind::named(it.as_text()?)),
            durability: Durability::new(
                &without_line(&worst_wal.wal),
                &chunks,
                stated(flushes),
                stated(self.grace_secs() as usize),
            ),
            wal_lifetime: without_line(&worst_wal.wal_lifetime),
            chunk_lifetime: without_line(&worst_chunks.chunk_lifetime),
            is_pinned: stated(self.is_pinned()),
            minio: without_line(&worst_chunks.minio),
            claim_deletion: stated(self.claim_deletion(main)),
            is_manual: update.map(&|update| update == Update::OneAtATime),
            update,
            lists_unready_pods: self.lists_unready_pods(),
            stream_limit: self.setting(
                main,
                ("ingester.max-global-streams-per-user", "limits_config.max_global_streams_per_user"),
                |text| {
                    text.parse::<f64>()
                        .ok()
                        .filter(|limit| (0.0..1e9).contains(limit))
                        .map(|limit| limit as usize)
                },
                5_000,
            ),
            heartbeat_timeout_secs: from_report(report, HEARTBEAT_TIMEOUT_KEY, secs),
            heartbeat_period_secs: from_report(report, HEARTBEAT_PERIOD_KEY, secs),
            max_chunk_age_secs: self.setting(
                main,
                ("ingester.max-chunk-age", "ingester.max_chunk_age"),
                parse_secs,
                7_200,
            ),
            chunk_idle_secs: self.setting(
                main,
                ("ingester.chunks-idle-period", "ingester.chunk_idle_period"),
                parse_secs,
                1_800,
            ),
            tuning: self.tuning(report),
            files: FileFacts {
                charts: Vec::from_iter(chart),
                workloads: self.ingesters().map(|set| set.id.to_string()).collect(),
                groups: self.pod_groups(),
                has_old_chunks_on_disk: worst_chunks.has_old_chunks_on_disk,
                ..FileFacts::default()
            },
            ..ClusterFacts::BLANK
        };
        if facts.replication_factor.known().is_none() {
            facts.replication_factor = unreadable(FACTOR_KEY, vec![1, 2, 3]);
        }
        if self.plain_update() == Update::Operator {
            facts.zone_percent = stated(self.ingesters().map(percent).max().unwrap_or(0).clamp(1, 100));
        }
        let unregisters =
            self.has_shutdown_hook() || is_on(report, "ingester.lifecycler.unregister_on_shutdown", true);
        if unregisters == self.has_zones() {
            facts.unregisters = stated(unregisters);
        }
        if let Some(container) = main.loki.as_ref().and_then(|loki| loki.container.as_ref()) {
            facts.readiness_delay_secs =
                stated(container.at("readinessProbe.initialDelaySeconds").count().unwrap_or(0));
            facts.liveness_limit_secs = stated(liveness_limit_secs(container));
        }
        Some(facts)
    }

    /// Such a hook makes an ingester flush and leave the ring.
    pub fn has_shutdown_hook(&self) -> bool {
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
        report.findings.iter_mut().for_each(|finding| finding.fix = None);
        // Zone awareness is a setting of the ring's clients, and the chart only gives it to them.
        if let Some(distributors) = self.running(Target::has_distributor).next()
            && let Some(awareness) = self.setting_of(distributors, ZONE_AWARENESS_KEY)
            && let Some(own) = report.effective.iter_mut().find(|value| value.key == ZONE_AWARENESS_KEY)
            && own.value != *awareness
        {
            own.value = awareness.clone();
            own.origin = ValueOrigin::derived("a flag of the distributors", None);
        }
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

    /// Takes a flag and its key in the configuration.
    fn text_of<'a>(&'a self, workload: &'a Workload, (flag, key): (&str, &str)) -> Option<&'a str> {
        workload.flag(flag).or(self.config_at(key).text())
    }

    fn setting(
        &self,
        workload: &Workload,
        names: (&str, &str),
        parse: fn(&str) -> Option<usize>,
        default: usize,
    ) -> Fact<usize> {
        match self.text_of(workload, names) {
            None => Fact::Default(default),
            Some(text) => parse(text).map_or(unreadable(names.1, Vec::new()), stated),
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

    fn zones(&self, report: &ConfigReport) -> Fact<usize> {
        let mut zones: Vec<_> = self.ingesters().filter_map(Workload::zone).collect();
        zones.dedup();
        match report.value(ZONE_AWARENESS_KEY).and_then(ConfigValue::as_bool) {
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

    fn disruption_budget(&self, set: &Workload) -> Fact<DisruptionBudget> {
        let selects = |spec: &&Node| is_selected(set, spec.get("selector"));
        let budgets = self.objects.iter().filter(|(id, _)| id.kind == "PodDisruptionBudget");
        let Some(spec) = budgets.map(|(_, object)| object.get("spec")).find(selects) else {
            return stated(DisruptionBudget::Loose);
        };
        let pods = self.ingesters().map(Workload::pod_count).fold(0, usize::saturating_add);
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

    /// What is among the manifests, and may make the cluster another.
    fn list_unused(&self) -> Vec<String> {
        const PATCH_FIELDS: [&str; 6] =
            ["patches", "patchesStrategicMerge", "patchesJson6902", "replicas", "transformers", "components"];

        let has_patches = |object: &Node| {
            PATCH_FIELDS.iter().any(|it| {
                !object.get(it).items().is_empty() || !object.get("spec").get(it).items().is_empty()
            })
        };
        let mut kustomizations = self.objects.iter().filter(|(id, _)| id.kind == "Kustomization");
        let patches = kustomizations
            .any(|(_, object)| has_patches(object))
            .then(|| "the patches of a kustomization".to_owned());
        let repeated = self.repeated.as_ref().map(|id| format!("a second manifest of the {id}"));
        let ring = self.ring_problem.as_ref().map(|problem| match problem {
            RingProblem::SeveralRings(_, other) => format!("the {other}, which has another ring"),
            RingProblem::UnreadableConfig(_) => "the configuration of some pods".to_owned(),
        });
        [patches, repeated, ring].into_iter().flatten().collect()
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
    probes.into_iter().find(|probe| probe.text_at("httpGet.path") == "/ready").map_or(0, |probe| {
        let number = |key| probe.get(key).count().unwrap_or(0);
        probe_limit_secs(number("initialDelaySeconds"), number("periodSeconds"), number("failureThreshold"))
    })
}
