//! `DeployedCluster`: the cluster that manifests, a Helm values file or a Loki configuration deploy.

use std::sync::Arc;

use super::PlanError;
use super::kubernetes::installation::Installation;
use super::tolerance::{RingMember, Rings};
use super::values::facts::AUTOSCALERS;
use crate::base::text::plural_without_separators;
use crate::cluster::endpoints::ring::RingPage;
use crate::cluster::version::Version;
use crate::doctor::config;
use crate::doctor::config::ChartValues;
use crate::doctor::config::{
    ConfigError, ConfigFinding, ConfigFlavour, ConfigReport, ConfigValue, DeploymentMode, EffectiveValue,
    RequestPath, RolloutSettings, Severity, ValueOrigin, ZoneMigration,
};
use crate::dskit::ring::push_quorum;
use crate::dskit::ring::{DisplayedState, InstanceDesc, RingConfig};
use crate::sim::{Options, PodGroup, Target};

pub(super) const REPLICATION_FACTOR_KEY: &str = "ingester.lifecycler.ring.replication_factor";
pub(super) const ZONE_AWARENESS_KEY: &str = "ingester.lifecycler.ring.zone_awareness_enabled";
pub(super) const HEARTBEAT_TIMEOUT_KEY: &str = "ingester.lifecycler.ring.heartbeat_timeout";
pub(super) const HEARTBEAT_PERIOD_KEY: &str = "ingester.lifecycler.heartbeat_period";

/// A file, and the cluster that it deploys.
#[derive(Debug, Clone)]
pub(super) struct DeployedCluster {
    pub(super) file_name: String,
    /// Empty for manifests, which no fix edits.
    pub(super) text: String,
    /// The Kubernetes objects; `None` unless the file is rendered manifests.
    pub(super) installation: Option<Arc<Installation>>,
    pub(super) report: ConfigReport,
    /// The simulator options that model the cluster, including all its pod groups.
    pub(super) options: Options,
    /// Whether the file specifies the number of ingesters.
    pub(super) has_replica_count: bool,
    pub(super) request_path: RequestPath,
}

/// Analyzes `text` as values for the given chart version, unless the text names another version.
pub(super) fn examine_for_chart(
    text: &str,
    chart_version: Option<&str>,
) -> Result<ConfigReport, ConfigError> {
    let annotated = chart_version.map(|version| format!("{text}\n# helm.sh/chart: loki-{version}\n"));
    annotated.and_then(|annotated| config::examine(&annotated).ok()).map_or_else(|| config::examine(text), Ok)
}

/// Spreads `count` ingesters over the groups that run them.
fn assume_ingesters(options: &mut Options, count: Option<usize>) {
    let Some(count) = count else { return };
    let set_count = options.groups.iter().filter(|group| group.target.has_ingester()).count();
    let ingester_groups = options.groups.iter_mut().filter(|group| group.target.has_ingester());
    ingester_groups.for_each(|group| group.count = count.div_ceil(set_count.max(1)));
}

impl DeployedCluster {
    /// Builds the cluster from a file and its report. `assumed_ingesters` is the number of ingesters to use
    /// if the file doesn't specify it.
    pub(super) fn new(
        name: &str,
        text: String,
        report: ConfigReport,
        assumed_ingesters: Option<usize>,
    ) -> Result<Self, PlanError> {
        let mut options = config::build_scenario(&report)?.scenario.options;
        let topology = report.topology.as_ref();
        let has_replica_count = topology.is_some_and(|topology| topology.ingesters.is_some());
        if topology.is_some_and(|topology| topology.ingesters == Some(0)) {
            options.groups.retain(|group| !group.target.has_ingester());
        }
        let request_path = RequestPath::read(&text, &report);
        let file_name = name.to_owned();
        let mut cluster =
            Self { file_name, text, installation: None, report, options, has_replica_count, request_path };
        if !has_replica_count {
            let count = assumed_ingesters.or_else(|| cluster.autoscaler_minimum());
            assume_ingesters(&mut cluster.options, count);
        }
        Ok(cluster)
    }

    /// The fewest ingesters that the values let an autoscaler run. Each StatefulSet has its own.
    pub(super) fn autoscaler_minimum(&self) -> Option<usize> {
        let values = ChartValues::parse(&self.text)?;
        let sections = AUTOSCALERS.map(|name| format!("{}.{name}", self.ingester_component()));
        let section = sections.iter().find(|section| values.is_truthy(&format!("{section}.enabled")))?;
        let minimum: u8 = values.text_at(&format!("{section}.minReplicas"))?.parse().ok()?;
        (minimum > 0).then(|| usize::from(minimum) * self.stateful_sets().count())
    }

    /// Whether pushes work while all ingesters are up; `None` if the file doesn't show it.
    pub(super) fn has_quorum(&self) -> Option<bool> {
        let is_known = matches!(self.report.value(REPLICATION_FACTOR_KEY), Some(ConfigValue::Int(_)))
            && self.rollout_settings().is_some()
            && self.ingester_count() > 0
            && is_whole(self);
        let copies = if self.is_zoned() && self.migration().is_none() {
            self.zone_count()
        } else {
            self.ingester_count()
        };
        let is_enough = copies >= push_quorum(self.options.replication_factor);
        // An autoscaler may run more.
        (is_known && (is_enough || self.has_replica_count)).then_some(is_enough)
    }

    /// Such as `2 ingesters` or `a whole zone`.
    pub(super) fn describe_loss(&self, count: usize) -> String {
        match (self.is_zoned(), count) {
            (true, 1) => "a whole zone".to_owned(),
            (is_zoned, _) => plural_without_separators(count, if is_zoned { "zone" } else { "ingester" }),
        }
    }

    /// Builds the cluster from manifests. `assumed_ingesters` only applies if an autoscaler decides.
    pub(super) fn from_installation(
        name: &str,
        installation: Installation,
        assumed_ingesters: Option<usize>,
    ) -> Result<Self, PlanError> {
        let report = installation.to_report();
        let mut options = installation.to_options(&report)?;
        let has_replica_count = report.topology.as_ref().is_some_and(|topology| topology.ingesters.is_some());
        assume_ingesters(&mut options, assumed_ingesters.filter(|_| !has_replica_count));
        Ok(Self {
            file_name: name.to_owned(),
            text: String::new(),
            request_path: installation.to_request_path(),
            installation: Some(Arc::new(installation)),
            report,
            options,
            has_replica_count,
        })
    }

    /// The cluster with another text or chart version, and the same assumed number of ingesters.
    pub(super) fn redeploy(&self, text: &str, chart_version: Option<&str>) -> Option<Self> {
        let report = examine_for_chart(text, chart_version).ok()?;
        let assumed_ingesters = (!self.has_replica_count).then(|| self.ingester_count());
        Self::new(&self.file_name, text.to_owned(), report, assumed_ingesters).ok()
    }

    /// The StatefulSets with ingesters that `other` doesn't have.
    pub(super) fn sets_missing_from<'a>(&'a self, other: &'a Self) -> impl Iterator<Item = &'a PodGroup> {
        self.stateful_sets().filter(|set| other.stateful_sets().all(|other| other.name != set.name))
    }

    /// The StatefulSets that run ingesters.
    pub(super) fn stateful_sets(&self) -> impl Iterator<Item = &PodGroup> {
        self.options.groups.iter().filter(|group| group.target.has_ingester())
    }

    pub(super) fn ingester_count(&self) -> usize {
        self.stateful_sets().map(|set| set.count).sum()
    }

    /// Whether replicas are spread over zones.
    pub(super) fn is_zoned(&self) -> bool {
        self.options.zone_awareness_enabled && self.stateful_sets().any(|set| !set.zones.is_empty())
    }

    /// Whether each zone has its own StatefulSet.
    pub(super) fn has_stateful_set_per_zone(&self) -> bool {
        self.report.topology.as_ref().is_some_and(|topology| topology.has_zones)
    }

    /// Whether both clusters have StatefulSets with the same names.
    pub(super) fn has_same_stateful_sets(&self, other: &Self) -> bool {
        self.stateful_sets().map(|set| &set.name).eq(other.stateful_sets().map(|set| &set.name))
    }

    /// The state of the migration to zone-aware ingesters, if one is under way. During it, the old ingesters
    /// without zones also run.
    pub(super) fn migration(&self) -> Option<ZoneMigration> {
        self.rollout_settings()?.migration
    }

    /// Whether this ingester's entry stays in the ring when it stops.
    pub(super) fn keeps_entry_on_shutdown(&self, member: &RingMember) -> bool {
        let is_pre_migration = self.migration().is_some() && member.zone == "zone-default";
        !self.options.lifecycler.unregister_on_shutdown && !is_pre_migration
    }

    pub(super) fn rollout_settings(&self) -> Option<&RolloutSettings> {
        self.report.topology.as_ref().map(|topology| &topology.updates)
    }

    /// The Helm chart's name for the component that runs the ingesters.
    pub(super) fn ingester_component(&self) -> &'static str {
        match self.report.topology.as_ref().map(|topology| topology.mode) {
            Some(DeploymentMode::Distributed) => "ingester",
            Some(DeploymentMode::SimpleScalable | DeploymentMode::Between) => "write",
            Some(DeploymentMode::SingleBinary) | None => "singleBinary",
        }
    }

    /// Whether the ingesters' volumes outlive their pods; true if that is unknown.
    pub(super) fn is_persistent(&self) -> bool {
        self.rollout_settings().is_none_or(|rollout| rollout.persistence.value != ConfigValue::Bool(false))
    }

    /// Whether an ingester flushes its logs to object storage before it stops.
    pub(super) fn flushes_on_shutdown(&self) -> bool {
        self.options.ingester.flush_on_shutdown || !self.options.ingester.wal
    }

    /// Whether an ingester gets new tokens when it restarts.
    pub(super) fn restart_changes_tokens(&self) -> bool {
        let lifecycler = &self.options.lifecycler;
        lifecycler.unregister_on_shutdown && !lifecycler.persist_tokens
    }

    /// The findings of the configuration's rules that need action.
    pub(super) fn blocking_findings(&self) -> impl Iterator<Item = &ConfigFinding> {
        self.report.findings.iter().filter(|finding| finding.severity == Severity::Act)
    }

    pub(super) fn effective_value(&self, key: &str) -> Option<&EffectiveValue> {
        self.report.get(key)
    }

    /// The cluster's ingesters, named after their pods.
    pub(super) fn members(&self) -> Vec<RingMember> {
        let build_member = |set: &PodGroup, ordinal: usize| {
            let zone = set.zones.get(ordinal % set.zones.len().max(1)).cloned().unwrap_or_default();
            RingMember::new(format!("{}-{ordinal}", set.name), zone)
        };
        self.stateful_sets()
            .flat_map(|set| (0..set.count).map(move |ordinal| build_member(set, ordinal)))
            .collect()
    }

    /// Builds the rings that distributors and queriers see for `members`, with this cluster's settings.
    pub(super) fn build_rings(&self, members: &[RingMember]) -> Rings {
        let config = RingConfig {
            replication_factor: self.options.replication_factor.max(1),
            zone_awareness_enabled: self
                .migration()
                .map_or(self.options.zone_awareness_enabled, |migration| migration.pushes),
            ..RingConfig::default()
        };
        let (mut members, always_expired) = (members.to_vec(), self.heartbeats_always_expire());
        members.iter_mut().for_each(|member| member.is_healthy &= !always_expired);
        let rings = Rings::new(&members, config, self.options.lifecycler.num_tokens);
        match self.migration() {
            Some(migration) if migration.pushes != migration.queries => {
                rings.with_querier_view(migration.queries)
            }
            _ => rings,
        }
    }

    /// Whether every instance's heartbeat expires before its next one is sent.
    pub(super) fn heartbeats_always_expire(&self) -> bool {
        let lifecycler = &self.options.lifecycler;
        lifecycler.heartbeat_timeout <= lifecycler.heartbeat_period
            && self.blocking_findings().any(|finding| finding.rule == "HEARTBEAT-TIMEOUT")
    }

    /// A one-line description of the cluster, such as `chart 18.11.0 · Distributed · 6 ingesters in 3 zones`.
    pub(super) fn summary(&self) -> String {
        let mut parts = Vec::new();
        match (&self.installation, self.report.flavour, self.rollout_settings()) {
            (Some(installation), ..) => parts.extend(installation.summary_parts()),
            (None, ConfigFlavour::Helm, Some(rollout)) => {
                let version = &rollout.release;
                parts.push(format!("chart {version}{}", if rollout.is_named { "" } else { " (assumed)" }));
                parts.extend(self.effective_value("deploymentMode").map(|mode| mode.value.to_string()));
            }
            (None, flavour, _) => parts.push(flavour.title()),
        }
        parts.push(self.describe_ingesters());
        parts.join(" · ")
    }

    fn zone_count(&self) -> usize {
        let zones = self.stateful_sets().flat_map(|set| &set.zones).filter(|zone| *zone != "zone-default");
        zones.collect::<std::collections::BTreeSet<_>>().len()
    }

    pub(super) fn describe_ingesters(&self) -> String {
        let ingesters = plural_without_separators(self.ingester_count(), "ingester");
        if self.is_zoned() { format!("{ingesters} in {} zones", self.zone_count()) } else { ingesters }
    }
}

/// How the description of a value ends if nothing sets it.
pub(super) const DEFAULT_ORIGIN: &str = "by default";

/// Returns the number of the line that sets a value, if there is one, and a description of where the value
/// comes from.
pub(super) fn describe_origin(effective: &EffectiveValue) -> (Option<usize>, String) {
    let EffectiveValue { key, value, origin, .. } = effective;
    let text = match origin {
        ValueOrigin::Given { .. } => format!("{key}: {value}"),
        _ if *origin == ValueOrigin::chart() => format!("{key}: {value}, from the chart"),
        ValueOrigin::Derived { from, .. } if last_segment(from) == last_segment(key) => {
            format!("{from}: {value}")
        }
        ValueOrigin::Derived { from, .. } => format!("{key}: {value}, because of {from}"),
        ValueOrigin::Default => format!("{key}: {value}, {DEFAULT_ORIGIN}"),
    };
    (effective.line(), text)
}

fn last_segment(key: &str) -> &str {
    key.rsplit('.').next().unwrap_or(key)
}

/// The ingesters in a `/ring` response.
pub(super) fn members_from_page(page: &RingPage) -> Vec<RingMember> {
    let to_member = |(id, instance): &(Arc<str>, InstanceDesc)| {
        let is_healthy = page.shown_state(id) == DisplayedState::ACTIVE;
        RingMember::with_tokens(
            id.to_string(),
            instance.zone.to_string(),
            instance.tokens.clone(),
            is_healthy,
        )
    };
    page.desc.ingesters.as_slice().iter().map(to_member).collect()
}

/// Scales the members from `old_count` to `new_count` ingesters, evenly across StatefulSets. The highest
/// ordinals are removed first.
pub(super) fn resize_members(members: &[RingMember], old_count: usize, new_count: usize) -> Vec<RingMember> {
    let set_name =
        |name: &str| name.rsplit_once('-').map_or_else(|| name.to_owned(), |(set, _)| set.to_owned());
    let mut sets = std::collections::BTreeMap::<String, Vec<&RingMember>>::new();
    members.iter().for_each(|member| sets.entry(set_name(&member.name)).or_default().push(member));
    let set_count = sets.len().max(1);
    let mut resized = Vec::new();
    for (name, mut set_members) in sets {
        let ordinal =
            |member: &&RingMember| member.name.rsplit('-').next().and_then(|last| last.parse::<usize>().ok());
        set_members.sort_by_key(ordinal);
        let new_size = (set_members.len() + new_count / set_count).saturating_sub(old_count / set_count);
        resized.extend(set_members.iter().take(new_size).map(|member| (*member).clone()));
        let zone = set_members.first().map(|member| member.zone.clone()).unwrap_or_default();
        resized.extend(
            (set_members.len()..new_size).map(|pod| RingMember::new(format!("{name}-{pod}"), zone.clone())),
        );
    }
    resized
}

/// The non-ingester pod groups that requests go through, each reduced to one pod. More pods would only slow
/// down the simulation.
pub(super) fn request_path_groups(cluster: &DeployedCluster) -> Vec<PodGroup> {
    let serves_requests =
        |group: &&PodGroup| matches!(group.target, Target::Distributor | Target::Querier | Target::Read);
    // During a migration to zones, distributors become zone-aware before queriers do.
    let zone_awareness = |group: &PodGroup| {
        let migration = cluster.migration()?;
        Some(if group.target == Target::Distributor { migration.pushes } else { migration.queries })
    };
    let single_pod = |group: &PodGroup| PodGroup {
        count: 1,
        zones: Vec::new(),
        zone_awareness_enabled: zone_awareness(group),
        ..group.clone()
    };
    cluster.options.groups.iter().filter(serves_requests).map(single_pod).collect()
}
pub(super) fn is_excerpt(cluster: &DeployedCluster) -> bool {
    let version = cluster.rollout_settings().and_then(|rollout| Version::parse(&rollout.release));
    ChartValues::parse(&cluster.text).zip(version).is_some_and(|(values, version)| values.is_overlay(version))
}

/// Whether nothing suggests that the cluster has more values than the file.
fn is_whole(cluster: &DeployedCluster) -> bool {
    !is_excerpt(cluster) && ChartValues::parse(&cluster.text).and_then(|values| values.blind_spot()).is_none()
}
