//! `Transition`: what Kubernetes does to get from one installation to another.

use std::collections::BTreeSet;

use ringside_cluster::facts::{ChunkStore, Update};
use ringside_config::manifests::installation::{Installation, proxies};
use ringside_config::manifests::object::{ObjectId, hook_events, is_workload_kind};
use ringside_config::manifests::settings::{is_risky_setting, locate_config};
use ringside_config::manifests::workload::{Replicas, UpdateStrategy, Workload, has_frontend};
use ringside_config::manifests::yaml::Node;
use ringside_config::{ConfigChange, ConfigValue};
use ringside_engine::sim::Target;

use super::addresses::find_dead_address;
use super::changes::{config_changes, have_same_content, object_changes};
use super::handover::{Handover, find_unexpanded_variables};
use super::hazard::{Hazard, Question, UnknownRing};
use super::refusals::{adds_claim, find_refusal, orphaning_command, triggers_recreate_job};
use super::storage::deleted_claim;
use super::validation::check_object;
use crate::deployment::RING_KEYS;

/// The kinds that neither restart a pod nor carry a push or a query, and those that are read elsewhere.
const HARMLESS_KINDS: [&str; 21] = [
    "ClusterRole",
    "ClusterRoleBinding",
    "CustomResourceDefinition",
    "GrafanaAgent",
    "GrafanaDashboard",
    "GrafanaDatasource",
    "HorizontalPodAutoscaler",
    "LogsInstance",
    "MetricsInstance",
    "PodDisruptionBudget",
    "PodLogs",
    "PodMonitor",
    "PodSecurityPolicy",
    "PriorityClass",
    "PrometheusRule",
    "Role",
    "RoleBinding",
    "ScaledObject",
    "Service",
    "ServiceAccount",
    "ServiceMonitor",
];
/// The kinds that can't disturb a running installation by being created.
const HARMLESS_ADDITIONS: [&str; 5] = ["HTTPRoute", "Ingress", "Namespace", "PersistentVolumeClaim", "Route"];

/// The fields of a workload's or an autoscaler's `spec` that are read, or that only decide when something happens.
const KNOWN_FIELDS: &str = "cooldownPeriod maxReplicaCount maxReplicas metrics minReadySeconds minReplicaCount \
    minReplicas ordinals persistentVolumeClaimRetentionPolicy podManagementPolicy pollingInterval \
    progressDeadlineSeconds replicas revisionHistoryLimit scaleTargetRef selector serviceName strategy \
    template triggers updateStrategy volumeClaimTemplates";

#[derive(Debug, Clone, Default)]
pub(crate) struct Transition {
    pub(crate) changes: Vec<ConfigChange>,
    /// The ingesters' workloads whose pods get a new template, by name.
    pub(crate) updated_sets: BTreeSet<String>,
    /// The targets of all workloads whose pods restart.
    pub(crate) restarted_targets: BTreeSet<Target>,
    pub(crate) restarts_gateways: bool,
    /// Whether any pod restarts, of Loki or not.
    pub(crate) restarts_any_pod: bool,
    /// Whether none of the ingesters' workloads stays.
    pub(crate) replaces_ingesters: bool,
    /// The shortest grace period of the ingesters that go away; `None` if none does.
    pub(crate) leaving_grace_seconds: Option<u64>,
    /// The workloads whose new template a `partition` keeps from all pods.
    pub(super) held_back: Vec<ObjectId>,
    /// The schedulers and index gateways that restart without a pod to stand in.
    pub(super) briefly_absent: Vec<ObjectId>,
    /// The proxies whose configuration changes.
    pub(super) rerouted: Vec<ObjectId>,
    pub(super) hazards: Vec<Hazard>,
    pub(crate) handover: Handover,
}

struct Sides<'a> {
    old: &'a Installation,
    new: &'a Installation,
    /// The objects that are added, removed or changed.
    changed: Vec<&'a ObjectId>,
    /// The workloads that have pods before and after, and whose pods are to be updated.
    updated: Vec<(&'a Workload, &'a Workload)>,
}

impl Transition {
    /// `recreated` names the components whose StatefulSets the chart's job deletes and recreates. That job
    /// looks into the cluster, so `helm template` doesn't render it.
    pub(crate) fn between(old: &Installation, new: &Installation, recreated: &[String]) -> Self {
        let ids: BTreeSet<_> = old.objects.keys().chain(new.objects.keys()).collect();
        let changed = ids.into_iter().filter(|id| old.objects.get(id) != new.objects.get(id)).collect();
        let mut sides = Sides { old, new, changed, updated: Vec::new() };
        let (held_back, updated) = sides.lasting().filter(|pair| sides.needs_update(*pair)).partition(|(_, after)| {
            matches!(after.strategy, UpdateStrategy::Rolling { partition, .. } if partition >= after.max_pod_count())
        });
        sides.updated = updated;
        let mut changes = config_changes(old, new);
        let repeated = new.repeated.clone().or_else(|| old.repeated.clone());
        let mut hazards: Vec<_> =
            repeated.map(UnknownRing::Repeated).map(Hazard::UnknownRing).into_iter().collect();
        if !sides.changed.is_empty() {
            hazards.extend(sides.find_hazards(&changes, recreated));
        }
        changes.extend(object_changes(old, new, &sides.changed));
        let restarted = || sides.updated.iter().map(|(_, after)| *after);
        let is_rerouted = |proxy: &&Workload| {
            proxy.references.iter().any(|id| id.kind == "ConfigMap" && sides.content_differs(id))
        };
        let is_briefly_absent = |workload: &&Workload| {
            workload.runs(|target| {
                matches!(target, Target::QueryScheduler | Target::IndexGateway | Target::Backend)
            }) && workload.down_at_once() == workload.pod_count()
        };
        let shrinks =
            |set: &&Workload| new.workloads.get(&set.id).map_or(0, Workload::pod_count) < set.pod_count();
        Self {
            leaving_grace_seconds: old.ingesters().filter(shrinks).map(|set| set.grace_seconds).min(),
            briefly_absent: restarted().filter(is_briefly_absent).map(|pods| pods.id.clone()).collect(),
            changes,
            updated_sets: sides.updated_ingesters().map(|(set, _)| set.id.safe_name().to_owned()).collect(),
            restarted_targets: restarted().filter_map(Workload::main_target).collect(),
            restarts_gateways: proxies(new).iter().any(|proxy| restarted().any(|pods| pods.id == proxy.id)),
            restarts_any_pod: restarted().next().is_some(),
            replaces_ingesters: old.has(Target::has_ingester) && sides.lasting_ingesters().next().is_none(),
            held_back: held_back.into_iter().map(|(_, after)| after.id.clone()).collect(),
            rerouted: proxies(new).into_iter().filter(is_rerouted).map(|proxy| proxy.id.clone()).collect(),
            hazards,
            handover: Handover::between(old, new),
        }
    }

    /// For the keys of Loki's configuration whose risk is judged elsewhere.
    pub(crate) fn without_risk_in(mut self, is_explained: impl Fn(&str) -> bool) -> Self {
        self.hazards.retain_mut(|hazard| {
            let Hazard::Open(Question::RiskySettings(keys)) = hazard else { return true };
            keys.retain(|key| !is_explained(key));
            !keys.is_empty()
        });
        self
    }

    /// Whether stored logs are deleted with a pod.
    pub(crate) fn loses_chunks(&self) -> bool {
        self.hazards.iter().any(|hazard| {
            matches!(hazard, Hazard::ChunksInPod { .. } | Hazard::ClaimDeleted { has_chunks: true, .. })
        })
    }
}

impl<'a> Sides<'a> {
    /// The workloads that have pods before and after.
    fn lasting(&self) -> impl Iterator<Item = (&'a Workload, &'a Workload)> + use<'a> {
        let old = self.old;
        let pairs =
            self.new.workloads.values().filter_map(|after| Some((old.workloads.get(&after.id)?, after)));
        pairs.filter(|(before, after)| before.pod_count() > 0 && after.pod_count() > 0)
    }

    fn lasting_ingesters(&self) -> impl Iterator<Item = (&'a Workload, &'a Workload)> + use<'a> {
        self.lasting()
            .filter(|(before, after)| before.runs(Target::has_ingester) && after.runs(Target::has_ingester))
    }

    fn updated_ingesters(&self) -> impl Iterator<Item = (&'a Workload, &'a Workload)> {
        self.updated.iter().copied().filter(|(_, after)| after.runs(Target::has_ingester))
    }

    fn content_differs(&self, id: &ObjectId) -> bool {
        self.changed.binary_search(&id).is_ok()
            && !have_same_content(self.old.object(id), self.new.object(id))
    }

    /// Whether the template changes, or the new strategy releases an update that the old one held back.
    fn needs_update(&self, (before, after): (&Workload, &Workload)) -> bool {
        let first_updated = |installation: &Installation, workload: &Workload| match workload.strategy {
            UpdateStrategy::Rolling { partition, .. } => partition,
            UpdateStrategy::OnDelete if !installation.is_run_by_operator(workload) => usize::MAX,
            UpdateStrategy::OnDelete | UpdateStrategy::Recreate => 0,
        };
        let template = |side: &'a Installation| side.object(&after.id).at("spec.template");
        // Stakater's Reloader restarts the workloads with its annotations when a file or variable changes.
        let mut annotations = self.new.object(&after.id).at("metadata.annotations").entries();
        let is_reloaded = annotations.any(|(key, _)| key.contains("reloader.stakater.com/"))
            && after.references.iter().any(|id| self.content_differs(id));
        is_reloaded
            || template(self.old) != template(self.new)
            || first_updated(self.new, after) < first_updated(self.old, before)
    }

    fn find_hazards(&self, config_changes: &[ConfigChange], recreated: &[String]) -> Vec<Hazard> {
        let mut hazards = self.refusals(recreated);
        hazards.extend(deleted_claim(self.old, self.new));
        hazards.extend(self.lost_roles());
        hazards.extend(self.scaling_hazards().into_iter().flatten());
        hazards.extend(self.ring_hazards().map(Hazard::UnknownRing));
        hazards.extend(self.kafka_hazard());
        hazards.extend(self.restart_hazards());
        hazards.extend(self.risky_settings(config_changes));
        hazards.extend(
            self.broken_route()
                .or_else(|| find_dead_address(self.old, self.new))
                .or_else(|| self.lost_services()),
        );
        hazards.extend(find_unexpanded_variables(self.old, self.new).map(Hazard::VariablesUnexpanded));
        hazards.extend(self.unread_objects());
        hazards.extend(self.operator_without_crds());
        hazards
    }

    /// Only an operator that needs the CRDs may read their objects.
    fn operator_without_crds(&self) -> Option<Hazard> {
        const CRD: &str = "zoneawarepoddisruptionbudgets";

        let needs_crds = |side: &Installation| {
            let mut roles = side.objects.iter().filter(|(id, _)| id.kind == "Role");
            roles.any(|(_, role)| role.get("rules").to_yaml().contains(CRD))
        };
        let has_crds = self.old.objects.keys().any(|id| id.name.starts_with(CRD));
        (needs_crds(self.new) && !needs_crds(self.old) && !has_crds)
            .then_some(Hazard::Open(Question::OperatorCrds))
    }

    fn refusals(&self, recreated: &[String]) -> Vec<Hazard> {
        let jobs = self.new.objects.iter().filter(|(id, _)| id.kind == "Job");
        let orphaned: BTreeSet<_> = jobs.filter_map(|(_, job)| orphaning_command(job)).flatten().collect();
        let (mut refused, mut hazards) = (Vec::new(), Vec::new());
        for &id in self.changed.iter().filter(|id| self.new.objects.contains_key(id)) {
            let (before, after) = (self.old.object(id), self.new.object(id));
            // A flaw that the running object has too is made good by something else, such as a patch.
            let usual = check_object(id, before, before);
            hazards
                .extend(check_object(id, before, after).into_iter().filter(|it| !usual.contains(it)).take(1));
            let Some(refusal) = find_refusal(id, before, after) else { continue };
            let component = after.at("metadata.labels").get("app.kubernetes.io/component").text();
            let has_job = recreated.iter().any(|name| *name == id.name || Some(&**name) == component);
            let is_recreated =
                orphaned.contains(&*id.name) || has_job && triggers_recreate_job(before, after);
            if !(is_recreated && refusal.allows_adoption(id)) {
                refused.push((id.clone(), refusal));
            } else if adds_claim(before, after) {
                hazards.push(Hazard::PodsLackClaim(id.clone()));
            }
        }
        (!refused.is_empty()).then_some(Hazard::Refused(refused)).into_iter().chain(hazards).collect()
    }

    fn lost_roles(&self) -> Option<Hazard> {
        let is_simple_scalable = |target| matches!(target, Target::Read | Target::Write | Target::Backend);
        // Custom images have version numbers of their own.
        let mut official = self.new.running(is_simple_scalable).filter(|it| it.images.contains("loki"));
        let version = |workload: &Workload| workload.loki.as_ref()?.version;
        if let Some(workload) = official.find(|workload| matches!(version(workload), Some((4..10, _)))) {
            return Some(Hazard::TargetRemoved(workload.id.clone()));
        }
        let is_gone = |has_role| self.old.has(has_role) && !self.new.has(has_role);
        let roles = [
            (Target::Ingester, is_gone(Target::has_ingester)),
            (Target::Distributor, is_gone(Target::has_distributor)),
            (Target::Querier, is_gone(Target::has_querier) || is_gone(has_frontend)),
        ];
        roles.into_iter().find(|(_, is_gone)| *is_gone).map(|(role, _)| Hazard::RoleGone(role))
    }

    fn scaling_hazards(&self) -> [Option<Hazard>; 4] {
        let uncounted =
            self.old.ingesters().chain(self.new.ingesters()).find(|set| set.replicas == Replicas::Unknown);
        let start = |side: &Installation, set: &Workload| {
            side.object(&set.id).at("spec.ordinals.start").count().unwrap_or(0)
        };
        let renumbered =
            self.lasting_ingesters().find(|(set, _)| start(self.old, set) != start(self.new, set));
        let is_dropped = |(before, after): &(&Workload, &Workload)| {
            matches!(before.replicas, Replicas::Fixed(_))
                && before.max_pod_count() > 1
                && after.replicas == Replicas::Unset
        };
        let dropped: Vec<_> = self.lasting_ingesters().filter(is_dropped).map(|(before, _)| before).collect();
        let pod_count = dropped.iter().map(|set| set.pod_count()).fold(0, usize::saturating_add);
        let sets = dropped.iter().map(|set| set.id.clone()).collect();
        let total = |count: fn((&Workload, &Workload)) -> usize| {
            self.lasting_ingesters().map(count).fold(0, usize::saturating_add)
        };
        let (min, max) =
            (total(|(before, _)| before.pod_count()), total(|(before, _)| before.max_pod_count()));
        let new_max = total(|(_, after)| after.max_pod_count());
        [
            uncounted.map(|set| Hazard::UnknownRing(UnknownRing::UnknownPodCount(set.id.clone()))),
            renumbered.map(|(set, _)| Hazard::Renumbered(set.id.clone())),
            (!dropped.is_empty()).then_some(Hazard::ReplicasDropped { sets, pod_count }),
            (min < max && new_max < max).then_some(Hazard::Open(Question::CeilingLowered {
                min,
                max,
                new_max,
            })),
        ]
    }

    fn ring_hazards(&self) -> Option<UnknownRing> {
        if !self.old.has(Target::has_ingester) {
            return Some(UnknownRing::NoIngesters);
        }
        // Without ingesters there is no ring whose settings could be unknown.
        self.new.ingesters().next()?;
        let unknown = Some(&ConfigValue::Unknown);
        let mut keys = RING_KEYS.into_iter().chain(["ingester.lifecycler.unregister_on_shutdown"]);
        let variable = keys.find(|key| [self.old, self.new].iter().any(|it| it.report.value(key) == unknown));
        let clients = self.new.running(|target| target.has_distributor() || target.has_querier());
        let awareness: BTreeSet<_> = clients.map(|workload| self.new.is_zone_aware(workload)).collect();
        let is_migrating = self.new.has_zones() && self.new.ingesters().any(|set| set.zone().is_none());
        let zone = |set| self.new.setting_of(set, "ingester.lifecycler.availability_zone");
        let hides_zones = awareness.len() > 1 && !is_migrating
            || awareness.contains(&true) && self.new.ingesters().any(|set| zone(set) == unknown);
        let problem = self
            .new
            .ring_problem
            .as_ref()
            .or(self.old.ring_problem.as_ref())
            .cloned()
            .map(UnknownRing::Settings);
        problem.or(variable.map(UnknownRing::Variable)).or(hides_zones.then_some(UnknownRing::UnknownZones))
    }

    fn kafka_hazard(&self) -> Option<Hazard> {
        let reads = ("ingester.kafka-ingestion-enabled", "ingester.kafka_ingestion.enabled");
        let writes = ("distributor.kafka-writes-enabled", "distributor.kafka_writes_enabled");
        let queries = ("querier.query-partition-ingesters", "querier.query_partition_ingesters");
        let [before, after] = [self.old, self.new].map(|side| {
            [
                side.is_on(Target::has_ingester, reads),
                side.is_on(Target::has_distributor, writes),
                side.is_on(Target::has_querier, queries),
            ]
        });
        let sizes = |side: &'a Installation| side.ingesters().map(|set| (&set.id, set.pod_count()));
        let is_idle = self.updated_ingesters().next().is_none() && sizes(self.old).eq(sizes(self.new));
        if before == after && (is_idle || !after.contains(&true)) {
            return None;
        }
        // An ingester owns the partition with the number of its ordinal.
        let [old_count, new_count] =
            [self.old, self.new].map(|side| side.ingesters().map(Workload::pod_count).max().unwrap_or(0));
        Some(if new_count < old_count && before[0] && after[2] {
            Hazard::PartitionsOrphaned { first: new_count, last: old_count - 1 }
        } else {
            Hazard::UnknownRing(UnknownRing::Kafka)
        })
    }

    fn restart_hazards(&self) -> Vec<Hazard> {
        let mut hazards = Vec::new();
        // A worse way to restart counts at once, since later restarts would pass as the usual cost.
        let is_zoned = self.new.has_zones();
        let strategies = [self.old, self.new].map(Installation::plain_update);
        if is_zoned && strategies == [Update::Operator, Update::Rolling] {
            hazards.push(Hazard::ZonesUncoordinated);
        }
        for (before, after) in self.lasting_ingesters().filter(|_| !is_zoned) {
            let is_by_operator =
                after.strategy == UpdateStrategy::OnDelete && self.new.is_run_by_operator(after);
            let batch = after.operator_batch.filter(|_| is_by_operator).unwrap_or(after.down_at_once());
            let (id, count) = (after.id.clone(), batch.min(before.pod_count()));
            let is_updated = self.updated_ingesters().any(|(_, set)| set.id == id);
            if count > 1 && (is_updated || after.strategy != before.strategy && count > before.down_at_once())
            {
                let needs_feature_gate = id.kind == "StatefulSet" && !is_by_operator;
                hazards.push(Hazard::DownTogether { id, count, needs_feature_gate, is_new: true });
            }
        }
        for (before, after) in self.updated_ingesters() {
            let id = || after.id.clone();
            let was_in_pod = self.old.chunk_store(before) == Some(ChunkStore::Ephemeral);
            let volumes = self.old.wal_volume(before).zip(self.new.wal_volume(after));
            if was_in_pod || self.new.chunk_store(after) == Some(ChunkStore::Ephemeral) {
                hazards.push(Hazard::ChunksInPod { id: id(), is_new: !was_in_pod });
            } else if volumes.is_some_and(|(old, new)| old != new) {
                hazards.push(Hazard::Open(Question::OtherVolume(id())));
            }
        }
        let proxy_ids: BTreeSet<_> = proxies(self.new).into_iter().map(|proxy| &proxy.id).collect();
        let used_names = self.new.names_mentioned_by(self.new.ingesters());
        let used_services = self.new.services.iter().filter(|(id, _)| used_names.contains(&id.name));
        let dependencies: BTreeSet<_> = used_services.flat_map(|(_, service)| &service.backends).collect();
        for (before, after) in self.updated.iter().filter(|(_, it)| it.down_at_once() >= it.pod_count()) {
            let (id, count) = (after.id.clone(), after.pod_count());
            let serves_clients = after.runs(|target| {
                matches!(target, Target::Distributor | Target::Querier | Target::QueryFrontend | Target::Read)
            });
            // Loki works without its caches.
            let is_cache =
                after.images.iter().any(|image| ["memcached", "redis", "valkey"].contains(&&**image));
            // The gap of Loki's only pod of a target is found with the other gaps in the path of a request.
            if serves_clients && count > 1 || proxy_ids.contains(&id) {
                let is_new = before.down_at_once() < before.pod_count();
                hazards.push(Hazard::DownTogether { id, count, needs_feature_gate: false, is_new });
            } else if after.loki.is_none() && !is_cache && dependencies.contains(&id) {
                hazards.push(Hazard::Open(Question::DependencyDown(id)));
            }
        }
        hazards
    }

    fn risky_settings(&self, config_changes: &[ConfigChange]) -> Option<Hazard> {
        let periods = |side: &'a Installation| side.config_at("schema_config.configs").items();
        let is_risky = |change: &&ConfigChange| {
            is_risky_setting(&change.key, change)
                || change.key == "memberlist.join_members" && self.new.gossip_service().is_none()
                || change.key.starts_with("schema_config")
                    && !periods(self.new).starts_with(periods(self.old))
        };
        let keys: Vec<_> = config_changes.iter().filter(is_risky).map(|change| change.key.clone()).collect();
        (!keys.is_empty()).then_some(Hazard::Open(Question::RiskySettings(keys)))
    }

    /// A Service for pushes or queries that loses all its pods while a proxy sends requests to it.
    fn broken_route(&self) -> Option<Hazard> {
        let routes = self.new.names_mentioned_by(proxies(self.new).into_iter());
        let (id, _) = self.old.services.iter().find(|(id, before)| {
            routes.contains(&id.name)
                && before.backends.iter().any(|backend| self.accepted_requests(backend))
                && self.new.services.get(id).is_some_and(|after| after.backends.is_empty())
        })?;
        Some(Hazard::RouteBroken(id.clone()))
    }

    fn accepted_requests(&self, workload: &ObjectId) -> bool {
        self.old.workloads[workload].runs(|target| target.has_distributor() || has_frontend(target))
    }

    /// The Services that stop working for their users, during the rollout or afterwards.
    fn lost_services(&self) -> Option<Hazard> {
        let old_proxies = proxies(self.old);
        let used_names = self.new.names_mentioned_by(self.new.running(|_| true).chain(proxies(self.new)));
        // Behind a proxy, clients don't use Loki's own Services.
        let is_entry = |id: &ObjectId| {
            old_proxies.iter().any(|proxy| proxy.id == *id)
                || old_proxies.is_empty() && self.accepted_requests(id)
        };
        let mut services = self.old.services.iter().filter(|(_, before)| !before.backends.is_empty());
        let (id, _) = services.find(|(id, before)| {
            let specs = [self.old, self.new].map(|side| side.object(id).get("spec"));
            let ports = specs.map(|spec| spec.get("ports").items().iter().map(|port| port.text_at("port")));
            let [old_ports, new_ports] = ports.map(BTreeSet::from_iter);
            let is_kept = self.new.services.get(id).is_some_and(|after| {
                let old_pods = after.backends.iter().filter_map(|backend| self.old.workloads.get(backend));
                let mut old_pods = old_pods.filter(|workload| before.selects(workload)).peekable();
                !after.backends.is_empty()
                    && (old_pods.peek().is_none() || old_pods.any(|workload| after.selects(workload)))
            });
            let is_used_by_clients = || !before.is_headless && before.backends.iter().any(is_entry);
            if is_kept {
                let [old_type, new_type] = specs.map(|spec| spec.text_at("type"));
                (!["", "ClusterIP", new_type].contains(&old_type) || !old_ports.is_subset(&new_ports))
                    && is_used_by_clients()
            } else {
                used_names.contains(&id.name) || is_used_by_clients()
            }
        })?;
        Some(Hazard::Open(Question::ServiceLost(id.clone())))
    }

    fn unread_objects(&self) -> Vec<Hazard> {
        let running = self.new.workloads.values().filter(|workload| workload.pod_count() > 0);
        let needed: BTreeSet<_> = running.flat_map(|workload| &workload.references).collect();
        let still_used =
            self.changed.iter().find(|id| needed.contains(**id) && !self.new.objects.contains_key(id));
        let files =
            self.new.workloads.values().filter_map(|it| Some(locate_config(it, &self.new.objects)?.0));
        let others =
            files.filter(|id| self.new.config.as_ref().is_none_or(|(main, _)| main.0 != *id)).collect();
        let unread = self.changed.iter().copied().filter(|id| !self.is_understood(id, &others)).cloned();
        let (ingresses, unread): (Vec<_>, Vec<_>) = unread.partition(|id| id.kind == "Ingress");
        let ingresses = ingresses.into_iter().map(Question::IngressChanged);
        let still_used = still_used.map(|id| Question::StillUsed((*id).clone()));
        let unread = (!unread.is_empty()).then_some(Question::NotUnderstood(unread));
        still_used.into_iter().chain(unread).chain(ingresses).map(Hazard::Open).collect()
    }

    fn is_understood(&self, id: &ObjectId, other_configs: &BTreeSet<ObjectId>) -> bool {
        let (before, after) = (self.old.object(id), self.new.object(id));
        let scaled = after.text_at("spec.scaleTargetRef.name");
        if self.new.ingesters().any(|set| set.id == *id && !before.is_null() || set.id.name == scaled) {
            let (old, new) = (before.get("spec"), after.get("spec"));
            let mut fields = old.entries().chain(new.entries()).map(|(field, _)| field);
            return fields.all(|field| {
                old.get(field) == new.get(field) || KNOWN_FIELDS.split(' ').any(|it| it == field)
            });
        }
        match &*id.kind {
            "Ingress" if !before.is_null() => {
                let class = |it: &'a Node| it.at("metadata.annotations").get("kubernetes.io/ingress.class");
                let is_same = |path| before.at(path) == after.at(path);
                let only_grows = |path| after.at(path).items().starts_with(before.at(path).items());
                class(before) == class(after)
                    && ["kind", "spec.ingressClassName", "spec.defaultBackend"].into_iter().all(is_same)
                    && ["spec.rules", "spec.tls"].into_iter().all(only_grows)
            }
            kind if is_workload_kind(kind) || HARMLESS_KINDS.contains(&kind) => true,
            kind if before.is_null() && HARMLESS_ADDITIONS.contains(&kind) => true,
            "ConfigMap" | "Secret" => {
                // Loki reloads its runtime configuration, in which this key moves the ring to another store.
                let moves_ring = |object: &Node| object.get("data").to_yaml().contains("multi_kv_config");
                !self.content_differs(id)
                    || !(other_configs.contains(id) || moves_ring(before) || moves_ring(after))
            }
            "Job" => {
                let pod = |job: &'a Node| job.at("spec.template.spec");
                after.is_null()
                    || pod(before) == pod(after)
                    || orphaning_command(after).is_some()
                    || hook_events(after).ends_with("-delete")
            }
            _ => {
                before.at("metadata.annotations") == after.at("metadata.annotations")
                    && have_same_content(before, after)
            }
        }
    }
}
