//! Translates an installation into the terms of the simulation: pod groups, options and a topology.

use super::installation::Installation;
use super::workload::{DEFAULT_ZONE, UpdateStrategy, Workload};
use crate::base::text::plural_without_separators;
use crate::cluster::platform::safe_name_or;
use crate::doctor::config::{
    self, ConfigReport, ConfigValue, DeploymentMode, EffectiveValue, RequestPath, RolloutSettings,
    ServingComponent, Topology, ValueOrigin, ZoneMigration,
};
use crate::sim::{Options, OptionsError, PodGroup, Target};

const ZONE_AWARENESS_KEY: &str = "ingester.lifecycler.ring.zone_awareness_enabled";
const REPLICAS_KEY: &str = "spec.replicas";

/// The targets that requests pass, each with the chart's name for it.
const SERVING_TARGETS: [(Target, &str); 6] = [
    (Target::All, "singleBinary"),
    (Target::Write, "write"),
    (Target::Read, "read"),
    (Target::Distributor, "distributor"),
    (Target::Querier, "querier"),
    (Target::QueryFrontend, "queryFrontend"),
];

fn manifest_value(key: &str, value: ConfigValue, line: Option<usize>) -> EffectiveValue {
    let origin = line.map_or(ValueOrigin::Default, |line| ValueOrigin::Given { line });
    EffectiveValue { key: key.to_owned(), value, origin, note: String::new() }
}

fn int(count: usize) -> ConfigValue {
    ConfigValue::Int(i64::try_from(count).unwrap_or(i64::MAX))
}

impl Installation {
    /// The ingesters' settings with the topology of the workloads. It has no fixes, which would quote the file.
    pub(crate) fn to_report(&self) -> ConfigReport {
        let mut report = self.report.clone();
        report.findings.iter_mut().for_each(|finding| finding.fix = None);
        // Zone awareness is a setting of the ring's clients, and the chart only gives it to them.
        let distributors = self.running(Target::has_distributor).next();
        let awareness = distributors.and_then(|pods| self.setting_of(pods, ZONE_AWARENESS_KEY));
        let own_awareness = report.effective.iter_mut().find(|value| value.key == ZONE_AWARENESS_KEY);
        if let Some((own, awareness)) =
            own_awareness.zip(awareness).filter(|(own, awareness)| own.value != **awareness)
        {
            own.value = awareness.clone();
            own.origin = ValueOrigin::derived("a flag of the distributors", None);
        }
        let first = self.ingesters().next();
        let replicas =
            first.map(|set| manifest_value(REPLICAS_KEY, int(set.pod_count()), Some(set.replicas_line)));
        report.effective.extend(replicas);
        report.topology = Some(self.to_topology(&report));
        report
    }

    fn to_topology(&self, report: &ConfigReport) -> Topology {
        let is_all = |target| self.ingesters().all(|set| set.main_target() == Some(target));
        let modes = [
            (Target::All, DeploymentMode::SingleBinary),
            (Target::Write, DeploymentMode::SimpleScalable),
            (Target::Ingester, DeploymentMode::Distributed),
        ];
        let mode = modes.into_iter().find(|(target, _)| is_all(*target));
        let is_autoscaled = self.ingesters().any(|set| set.pod_count() < set.max_pod_count());
        Topology {
            mode: mode.map_or(DeploymentMode::Between, |(_, mode)| mode),
            mode_line: None,
            pods: Vec::new(),
            ingesters: (!is_autoscaled).then(|| self.ingester_count()),
            ingesters_key: REPLICAS_KEY,
            has_zones: self.has_zones(),
            publish_not_ready: self.gossip_service().map(|service| service.publishes_unready),
            version: self.ingesters().find_map(|set| set.loki.as_ref()?.version),
            updates: self.to_rollout_settings(report),
        }
    }

    /// Where the ingesters' workloads differ, the one that is worst for a rollout counts.
    fn to_rollout_settings(&self, report: &ConfigReport) -> RolloutSettings {
        let has_operator = self.ingesters().any(|set| self.is_run_by_operator(set));
        // Without zones, the operator restarts pods as Kubernetes would. So it does in separate rollout groups.
        let groups =
            self.ingesters().map(|set| self.objects[&set.id].text_at("metadata.labels.rollout-group"));
        let groups = groups.filter(|group| !group.is_empty());
        let is_coordinated = self.has_zones() && groups.clone().min() == groups.max();
        let is_on_delete = self.ingesters().all(|set| set.strategy == UpdateStrategy::OnDelete)
            && (is_coordinated || !has_operator);
        let strategy = ConfigValue::Text(if is_on_delete { "OnDelete" } else { "RollingUpdate" }.to_owned());
        let batch_percent =
            |set: &Workload| set.operator_batch.unwrap_or(1).saturating_mul(100) / set.pod_count();
        let is_persistent = self.ingesters().all(|set| self.wal_volume(set).is_some());
        let grace_seconds = self.ingesters().map(|set| set.grace_seconds).min().unwrap_or(30);
        let is_aware = |has_role| {
            self.running(has_role)
                .all(|pods| self.setting_of(pods, ZONE_AWARENESS_KEY) == Some(&ConfigValue::Bool(true)))
        };
        let unzoned =
            self.ingesters().find(|set| set.zone().is_none() && set.main_target() == Some(Target::Ingester));
        let strategy_line = self.ingesters().find_map(|set| set.strategy_line);
        RolloutSettings {
            release: String::new(),
            is_named: true,
            prefix: String::new(),
            strategy: manifest_value("spec.updateStrategy.type", strategy, strategy_line),
            operator: manifest_value("", ConfigValue::Bool(has_operator), None),
            zones: report.get(ZONE_AWARENESS_KEY).cloned().unwrap_or(manifest_value(
                ZONE_AWARENESS_KEY,
                ConfigValue::Unknown,
                None,
            )),
            percent_at_once: manifest_value(
                "",
                int(self.ingesters().map(batch_percent).max().unwrap_or(0)),
                None,
            ),
            persistence: manifest_value("", ConfigValue::Bool(is_persistent), None),
            grace_seconds: manifest_value("terminationGracePeriodSeconds", int(grace_seconds), None),
            migration: unzoned.filter(|_| self.has_zones()).map(|set| ZoneMigration {
                old: Some(set.pod_count()),
                pushes: is_aware(Target::has_distributor),
                queries: is_aware(Target::has_querier),
            }),
        }
    }

    /// The simulator's options for `report`, with a pod group for each workload that uses the ring.
    pub(crate) fn to_options(&self, report: &ConfigReport) -> Result<Options, OptionsError> {
        let mut options = config::build_scenario(report)?.scenario.options;
        let has_zones = self.has_zones();
        let to_group = |workload: &Workload| {
            let target = workload.main_target()?;
            let zone = safe_name_or(workload.zone().unwrap_or(DEFAULT_ZONE), DEFAULT_ZONE);
            let zones = (has_zones && target.has_ingester()).then(|| zone.to_owned()).into_iter().collect();
            let name = workload.id.safe_name().to_owned();
            Some(PodGroup { name, target, count: workload.pod_count(), zones, ..PodGroup::default() })
        };
        let clients = self.running(|target| target.has_distributor() || target.has_querier());
        let clients = clients.filter(|workload| !workload.runs(Target::has_ingester));
        options.groups.clear();
        for group in self.ingesters().chain(clients).filter_map(to_group) {
            // Names only repeat across namespaces or kinds, which is a hazard of its own.
            if options.groups.iter().all(|other| other.name != group.name) {
                options.groups.push(group);
            }
        }
        let has_hook = |set: &Workload| set.loki.as_ref().is_some_and(|loki| loki.has_shutdown_hook);
        if self.ingesters().all(has_hook) {
            (options.ingester.flush_on_shutdown, options.lifecycler.unregister_on_shutdown) = (true, true);
        }
        if !options.groups.is_empty() {
            options.check()?;
        }
        Ok(options)
    }

    pub(crate) fn to_request_path(&self) -> RequestPath {
        let to_component = |(target, name): (Target, &'static str)| {
            let workloads = self.running(|_| true).filter(|workload| workload.main_target() == Some(target));
            let workloads: Vec<_> = workloads.collect();
            let is_backend =
                |backends: &[_]| workloads.iter().any(|workload| backends.contains(&workload.id));
            let mut services =
                self.services.values().filter(|service| service.publishes_unready && !service.is_headless);
            (!workloads.is_empty()).then(|| ServingComponent {
                name,
                target,
                pod_count: Some(
                    workloads.iter().map(|workload| workload.pod_count()).fold(0, usize::saturating_add),
                ),
                // Queriers fetch their work from a queue.
                gets_requests_while_unready: target != Target::Querier
                    && services.any(|service| is_backend(&service.backends)),
                waits_for_successor: workloads.iter().all(|workload| workload.down_at_once() == 0),
            })
        };
        let components: Vec<_> = SERVING_TARGETS.into_iter().filter_map(to_component).collect();
        let has_frontend = components
            .iter()
            .any(|pods| matches!(pods.target, Target::All | Target::Read | Target::QueryFrontend));
        let has_retry_flag =
            self.workloads.values().any(|pods| pods.flag("querier.max-retries-per-request").is_some());
        let file = self.config.as_ref().filter(|_| has_frontend && !has_retry_flag);
        let query_tries = file.map_or(1, |(_, file)| RequestPath::read(&file.text, &file.report).query_tries);
        RequestPath { query_tries, components }
    }

    fn ingester_count(&self) -> usize {
        self.ingesters().map(Workload::pod_count).fold(0, usize::saturating_add)
    }

    /// The first parts of a cluster's summary, such as `loki-18.11.0` and `41 objects`.
    pub(crate) fn summary_parts(&self) -> impl Iterator<Item = String> {
        let objects = plural_without_separators(self.objects.len(), "object");
        self.chart_label().map(str::to_owned).into_iter().chain([objects])
    }
}
