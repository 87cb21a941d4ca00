//! Translates an installation into the terms of the simulation.

use ringside_cluster::facts::{ClusterFacts, Fact, Update};
use ringside_cluster::platform::safe_name_or;
use ringside_cluster::shape::ClusterShape;
use ringside_config::{ConfigValue, RequestPath, ServingComponent, ZoneMigration, build_scenario};
use ringside_engine::sim::{PodGroup, Target};

use super::installation::Installation;
use super::workload::{DEFAULT_ZONE, Workload, has_frontend};
use crate::PlanError;
use crate::deployment::{DeployedCluster, ZONE_AWARENESS_KEY, settle};

/// The targets that requests pass, each with the chart's name for it.
const SERVING_TARGETS: [(Target, &str); 6] = [
    (Target::All, "singleBinary"),
    (Target::Write, "write"),
    (Target::Read, "read"),
    (Target::Distributor, "distributor"),
    (Target::Querier, "querier"),
    (Target::QueryFrontend, "queryFrontend"),
];

impl Installation {
    /// Where the ingesters' workloads differ, the one that is worst for a rollout counts. `ingesters` is their
    /// number if an autoscaler decides.
    pub(crate) fn into_cluster(self, ingesters: Option<usize>) -> Result<DeployedCluster, PlanError> {
        let is_aware = |has_role| self.running(has_role).all(|pods| self.is_zone_aware(pods));
        let is_unzoned =
            |set: &&Workload| set.zone().is_none() && set.main_target() == Some(Target::Ingester);
        let name = if self.plain_update() == Update::Rolling { "RollingUpdate" } else { "OnDelete" };
        let report = self.to_report();
        let mut options = build_scenario(&report)?.scenario.options;
        options.groups = self.pod_groups();
        options.lifecycler.unregister_on_shutdown |= self.has_shutdown_hook();
        if !options.groups.is_empty() {
            options.check()?;
        }

        let mut facts = self.describe(&report).unwrap_or(ClusterFacts::BLANK);
        facts.files.groups.clone_from(&options.groups);
        // A strategy that the description can't name is a hazard of its own.
        let mut planned = facts.clone();
        planned.update = Fact::Stated(self.plain_update(), None);
        let shape = ClusterShape {
            given_mode: self.mode(),
            zones: if self.has_zones() { self.ingesters().count().max(2) } else { 1 },
            ..settle(&planned, &options)
        };

        let mut cluster = DeployedCluster {
            text: String::new(),
            request_path: self.to_request_path(),
            migration: self.ingesters().find(is_unzoned).filter(|_| self.has_zones()).map(|set| {
                ZoneMigration {
                    old: Some(set.pod_count()),
                    pushes: is_aware(Target::has_distributor),
                    queries: is_aware(Target::has_querier),
                }
            }),
            strategy_source: Some(self.field("spec.updateStrategy.type", ConfigValue::Text(name.into()))),
            report,
            facts,
            shape,
            installation: None,
        };
        cluster.installation = Some(self.into());
        cluster.assume_ingesters(ingesters);
        Ok(cluster)
    }

    pub(crate) fn has_fixed_size(&self) -> bool {
        self.ingesters().all(|set| set.pod_count() == set.max_pod_count())
    }

    pub(crate) fn publishes_unready_peers(&self) -> bool {
        self.gossip_service().is_none_or(|service| service.publishes_unready)
    }

    pub(super) fn is_zone_aware(&self, workload: &Workload) -> bool {
        self.setting_of(workload, ZONE_AWARENESS_KEY) == Some(&ConfigValue::Bool(true))
    }

    /// A group for each workload that uses the ring.
    pub(super) fn pod_groups(&self) -> Vec<PodGroup> {
        let has_zones = self.has_zones();
        let clients = self.running(|target| target.has_distributor() || target.has_querier());
        let mut groups: Vec<PodGroup> = Vec::new();
        for workload in self.ingesters().chain(clients) {
            let (name, count) = (workload.id.safe_name().to_owned(), workload.pod_count());
            // Names only repeat across roles, and across namespaces or kinds, which is a hazard of its own.
            let is_new = groups.iter().all(|other| other.name != name);
            let Some(target) = workload.main_target().filter(|_| is_new) else { continue };
            let zone = safe_name_or(workload.zone().unwrap_or(DEFAULT_ZONE), DEFAULT_ZONE);
            let zones = (has_zones && target.has_ingester()).then(|| zone.to_owned()).into_iter().collect();
            groups.push(PodGroup { name, target, count, zones, ..PodGroup::default() });
        }
        groups
    }

    fn to_request_path(&self) -> RequestPath {
        let eager =
            self.services.values().filter(|service| service.publishes_unready && !service.is_headless);
        let eager: std::collections::BTreeSet<_> = eager.flat_map(|service| &service.backends).collect();
        let to_component = |(target, name): (Target, &'static str)| {
            let workloads = || self.running(|_| true).filter(|it| it.main_target() == Some(target));
            Some(ServingComponent {
                name,
                target,
                pod_count: Some(workloads().map(Workload::pod_count).reduce(usize::saturating_add)?),
                // Queriers fetch their work from a queue.
                gets_requests_while_unready: target != Target::Querier
                    && workloads().any(|workload| eager.contains(&workload.id)),
                waits_for_successor: workloads().all(|workload| workload.down_at_once() == 0),
            })
        };
        let has_retry_flag =
            self.workloads.values().any(|pods| pods.flag("querier.max-retries-per-request").is_some());
        let file = self.config.as_ref().filter(|_| self.has(has_frontend) && !has_retry_flag);
        let query_tries = file.map_or(1, |(_, file)| RequestPath::read(&file.text, &file.report).query_tries);
        RequestPath {
            query_tries,
            components: SERVING_TARGETS.into_iter().filter_map(to_component).collect(),
        }
    }
}
