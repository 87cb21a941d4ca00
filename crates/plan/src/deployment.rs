//! `DeployedCluster`: the cluster that manifests, a Helm values file or a Loki configuration deploy.

use std::sync::Arc;

use ringside_change::release::to_cluster;
use ringside_cluster::facts::{
    Chart, ClusterFacts, Durability, Fact, Judgement, MAX_GRACE_SECS, Reason, Update, Wal,
};
use ringside_cluster::version::Version;
use ringside_config as config;
use ringside_config::examine::{Examined, examine_without_fixes};
use ringside_config::setup::read_layers;
use ringside_config::{
    ChartValues, ConfigFinding, ConfigFlavour, ConfigReport, ConfigValue, EffectiveValue, RequestPath,
    RolloutSettings, Severity, Topology, ValueOrigin, ZoneMigration,
};
use ringside_engine::base::text::plural_without_separators;
use ringside_engine::dskit::ring::{RingConfig, push_quorum};
use ringside_engine::internal::sort;
use ringside_engine::sim::{GoDuration, Options, PodGroup, Target};
use ringside_simulator::setup::shape::{ClusterShape, Strategy};

use super::PlanError;
use super::kubernetes::installation::Installation;
use super::tolerance::{RingMember, Rings};

pub(super) const REPLICATION_FACTOR_KEY: &str = "ingester.lifecycler.ring.replication_factor";
pub(super) const ZONE_AWARENESS_KEY: &str = "ingester.lifecycler.ring.zone_awareness_enabled";
pub(super) const HEARTBEAT_TIMEOUT_KEY: &str = "ingester.lifecycler.ring.heartbeat_timeout";
pub(super) const STORE_KEY: &str = "ingester.lifecycler.ring.kvstore.store";
pub(super) const HEARTBEAT_PERIOD_KEY: &str = "ingester.lifecycler.heartbeat_period";

/// The settings without which the ring isn't known.
pub(super) const RING_KEYS: [&str; 4] =
    [REPLICATION_FACTOR_KEY, ZONE_AWARENESS_KEY, HEARTBEAT_TIMEOUT_KEY, STORE_KEY];

/// What a file installs: read from manifests, or estimated from values.
#[derive(Debug, Clone)]
pub(super) struct DeployedCluster {
    /// Empty for manifests, which no fix edits.
    pub(super) text: String,
    /// The Kubernetes objects; `None` unless the file is rendered manifests.
    pub(super) installation: Option<Arc<Installation>>,
    pub(super) report: ConfigReport,
    /// `None` for Loki's own configuration, which doesn't show the pods, and for other charts.
    pub(super) facts: Option<ClusterFacts>,
    /// The simulator options that model the cluster, including all its pod groups.
    pub(super) options: Options,
    /// Whether the file specifies the number of ingesters.
    pub(super) has_replica_count: bool,
    pub(super) request_path: RequestPath,
    /// The chart's name for the component that runs the ingesters.
    pub(super) component: &'static str,
    pub(super) has_set_per_zone: bool,
    /// During a migration to zones, the old ingesters without zones also run.
    pub(super) migration: Option<ZoneMigration>,
    /// What a new pod template does to the ingesters.
    pub(super) strategy: RolloutStrategy,
    pub(super) strategy_source: Option<EffectiveValue>,
}

/// How ingesters restart.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum RolloutStrategy {
    /// The ingesters don't restart.
    NoRestart,
    /// Kubernetes restarts one pod of each StatefulSet at a time.
    Rolling,
    /// The rollout operator restarts zone after zone.
    Operator,
    /// The ingesters only restart when their pods are deleted manually.
    Manual,
    /// New StatefulSets replace the existing ones.
    Replaced,
}

impl DeployedCluster {
    /// The cluster that runs Loki with the settings in `report`, as far as nothing else is known about its pods.
    pub(super) fn with_settings(report: ConfigReport, request_path: RequestPath) -> Result<Self, PlanError> {
        Ok(Self {
            text: String::new(),
            installation: None,
            options: config::build_scenario(&report)?.scenario.options,
            report,
            facts: None,
            has_replica_count: false,
            request_path,
            component: "singleBinary",
            has_set_per_zone: false,
            migration: None,
            strategy: RolloutStrategy::Rolling,
            strategy_source: None,
        })
    }

    /// Estimates what values deploy. `ingesters` is their number if the file doesn't have it.
    pub(super) fn estimate(
        text: &str,
        Examined { report, facts }: Examined,
        ingesters: Option<usize>,
    ) -> Result<Self, PlanError> {
        let request_path = RequestPath::read(text, &report);
        let mut cluster = Self { text: text.to_owned(), ..Self::with_settings(report, request_path)? };
        if let Some(topology @ Topology { updates, .. }) = &cluster.report.topology {
            cluster.options.groups.retain(|it| topology.ingesters != Some(0) || !it.target.has_ingester());
            cluster.has_replica_count = topology.ingesters.is_some();
            cluster.component = topology.ingesters_key.trim_end_matches(".replicas");
            cluster.has_set_per_zone = topology.has_zones;
            cluster.migration = updates.migration;
            cluster.strategy_source = Some(updates.strategy.clone()).filter(|it| !it.key.is_empty());
        }
        if let Some(facts) = facts.filter(|facts| !facts.files.charts.is_empty()) {
            cluster.apply_facts(facts);
        }
        cluster.assume_ingesters(ingesters.or_else(|| cluster.autoscaler_minimum()));
        Ok(cluster)
    }

    fn apply_facts(&mut self, facts: ClusterFacts) {
        if let Some(flushes) = facts.durability.flush_on_shutdown.as_read() {
            self.options.ingester.flush_on_shutdown = flushes;
        }
        if let Some(secs) = facts.readiness_delay_secs.as_read() {
            self.options.deployment.readiness_initial_delay = GoDuration::secs(secs as u64);
        }
        if let Some(secs) = facts.durability.grace_secs.as_read() {
            self.options.deployment.termination_grace_period =
                GoDuration::secs((secs as u64).min(MAX_GRACE_SECS));
        }
        // The newest chart comes last. A strategy without candidates is a doubt of its own.
        match facts.update.candidates().last() {
            Some(Update::Operator) => self.strategy = RolloutStrategy::Operator,
            Some(Update::OneAtATime) => self.strategy = RolloutStrategy::Manual,
            Some(Update::Rolling) | None => {}
        }

        // A retired chart has no topology.
        if let (None, Some(mode), Some(count)) =
            (self.chart(), facts.mode.as_read(), facts.ingesters.as_read())
        {
            let ingesters = count.min(ClusterShape::MAX_INGESTERS);
            let cluster = to_cluster(ClusterShape { ingesters, zones: 1, ..ClusterShape::settle(&facts) });
            self.options.groups = cluster.sets.into_iter().map(|set| set.group).collect();
            self.component = mode.component();
            self.has_replica_count = true;
        }
        self.facts = Some(facts);
    }

    /// What it does to log lines that every ingester is replaced.
    pub(super) fn judge_restart(&self) -> Option<Judgement> {
        self.durability().map(Durability::judge_restart)
    }

    pub(super) fn durability(&self) -> Option<&Durability> {
        Some(&self.facts.as_ref()?.durability)
    }

    /// Whether the ingesters' WAL outlives their pods, as far as the simulation needs to know.
    pub(super) fn is_persistent(&self) -> bool {
        self.durability().is_none_or(|durability| durability.wal().candidates() == [Wal::Persistent])
    }

    pub(super) fn operator_strategy(&self) -> Strategy {
        let percent = self.facts.as_ref().and_then(|facts| facts.zone_percent.assumed());
        percent.map_or(Strategy::OPERATOR_DEFAULT, |percent| Strategy::ZoneAfterZone { percent })
    }

    /// The facts, unless they come from manifests.
    pub(super) fn facts_of_values(&self) -> Option<&ClusterFacts> {
        if self.installation.is_some() { None } else { self.facts.as_ref() }
    }

    /// Whether its Loki may lack the endpoints that drain an ingester.
    pub(super) fn is_outdated(&self) -> bool {
        self.facts.as_ref().is_some_and(|facts| facts.chart.as_read() == Some(Chart::Retired))
    }

    /// Spreads `count` ingesters over the groups that run them, unless the file has their number.
    pub(super) fn assume_ingesters(&mut self, count: Option<usize>) {
        let Some(count) = count.filter(|_| !self.has_replica_count) else { return };
        let per_set = count.div_ceil(self.stateful_sets().count().max(1));
        self.options
            .groups
            .iter_mut()
            .filter(|it| it.target.has_ingester())
            .for_each(|it| it.count = per_set);
    }

    /// How many pods the rollout operator restarts at once in a zone with `pod_count` pods.
    pub(super) fn operator_batch_size(&self, pod_count: usize) -> usize {
        self.operator_strategy().batch_size(pod_count)
    }

    /// The fewest ingesters that the values let an autoscaler run.
    pub(super) fn autoscaler_minimum(&self) -> Option<usize> {
        match &self.facts_of_values()?.ingesters {
            Fact::Unknown(Reason::Autoscaler, counts) => counts.first().copied(),
            _ => None,
        }
    }

    /// Loki's own configuration doesn't.
    pub(super) fn describes_pods(&self) -> bool {
        self.installation.is_some() || self.report.topology.is_some()
    }

    /// Whether pushes work while all ingesters are up; `None` if the file doesn't show it.
    pub(super) fn has_quorum(&self) -> Option<bool> {
        let has_factor = matches!(self.report.value(REPLICATION_FACTOR_KEY), Some(ConfigValue::Int(_)));
        let is_known = (has_factor || self.ingester_count() == 0)
            && self.describes_pods()
            && !is_excerpt(self)
            && ChartValues::parse(&self.text).and_then(|values| values.blind_spot()).is_none();
        let is_spread = self.is_zoned() && self.migration.is_none();
        let copies = if is_spread { self.zone_count() } else { self.ingester_count() };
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

    /// The cluster with another text or chart version, and the same assumed number of ingesters.
    pub(super) fn redeploy(&self, text: &str, chart_version: Option<Version>) -> Option<Self> {
        let assumed_ingesters = (!self.has_replica_count).then(|| self.ingester_count());
        Self::estimate(text, examine_without_fixes(text, chart_version).ok()?, assumed_ingesters).ok()
    }

    /// The StatefulSets with ingesters that `other` doesn't have.
    pub(super) fn sets_missing_from<'a>(&'a self, other: &'a Self) -> impl Iterator<Item = &'a PodGroup> {
        self.stateful_sets().filter(|set| other.stateful_sets().all(|other| other.name != set.name))
    }

    /// The StatefulSets that run ingesters.
    pub(super) fn stateful_sets(&self) -> impl Iterator<Item = &PodGroup> {
        self.options.groups.iter().filter(|group| group.target.has_ingester())
    }

    pub(super) fn set_size(&self, name: &str) -> usize {
        self.stateful_sets().find(|set| set.name == name).map_or(0, |set| set.count)
    }

    pub(super) fn ingester_count(&self) -> usize {
        self.stateful_sets().map(|set| set.count).sum()
    }

    /// Whether replicas are spread over zones.
    pub(super) fn is_zoned(&self) -> bool {
        self.options.zone_awareness_enabled && self.stateful_sets().any(|set| !set.zones.is_empty())
    }

    /// Whether both clusters have StatefulSets with the same names.
    pub(super) fn has_same_stateful_sets(&self, other: &Self) -> bool {
        self.stateful_sets().map(|set| &set.name).eq(other.stateful_sets().map(|set| &set.name))
    }

    /// Whether this ingester's entry stays in the ring when it stops.
    pub(super) fn keeps_entry_on_shutdown(&self, member: &RingMember) -> bool {
        let is_pre_migration = self.migration.is_some() && member.zone == "zone-default";
        !self.options.lifecycler.unregister_on_shutdown && !is_pre_migration
    }

    /// `None` unless the file has values.
    pub(super) fn chart(&self) -> Option<&RolloutSettings> {
        self.report.topology.as_ref().map(|topology| &topology.updates)
    }

    /// Whether an ingester flushes its logs to object storage before it stops.
    pub(super) fn flushes_on_shutdown(&self) -> bool {
        self.options.ingester.flush_on_shutdown || !self.options.ingester.wal
    }

    /// The findings of the configuration's rules that need action.
    pub(super) fn blocking_findings(&self) -> impl Iterator<Item = &ConfigFinding> {
        self.report.findings.iter().filter(|finding| finding.severity == Severity::Act)
    }

    /// A sentence about what stops Loki or its requests, even while all ingesters are up.
    pub(super) fn describe_stoppage(&self) -> Option<String> {
        let of_facts = self.facts.as_ref().and_then(|facts| facts.stopped_by.clone());
        if let Some(finding) = of_facts.or_else(|| self.report.stopping_finding()) {
            return Some(finding.words.what);
        }

        self.installation.as_ref()?.describe_missing_role().map(str::to_owned)
    }

    /// The same, unless it rests on a guessed version or number of processes. Files that are in use speak against a guess.
    pub(super) fn describe_proven_stoppage(&self) -> Option<String> {
        let stoppage = self.describe_stoppage()?;
        if self.installation.is_some() || self.chart().is_some_and(|chart| chart.is_named) {
            return Some(stoppage);
        }
        Some(read_layers(&[("", &self.text)]).ok()?.stopped_by?.words.what)
    }

    /// Helm refuses such values, so they aren't what runs.
    pub(super) fn lacks_buckets(&self) -> bool {
        self.blocking_findings().any(|finding| finding.rule == "CHART-BUCKETS")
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
        let is_aware = self.options.zone_awareness_enabled;
        let config = RingConfig {
            replication_factor: self.options.replication_factor.max(1),
            zone_awareness_enabled: self.migration.map_or(is_aware, |migration| migration.pushes),
            ..RingConfig::default()
        };
        let (mut members, always_expired) = (members.to_vec(), self.heartbeats_always_expire());
        members.iter_mut().for_each(|member| member.is_healthy &= !always_expired);
        let rings = Rings::new(&members, config, self.options.lifecycler.num_tokens);
        match self.migration {
            Some(ZoneMigration { pushes, queries, .. }) if pushes != queries => {
                rings.with_querier_view(queries)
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
        match (&self.installation, self.report.flavour, self.chart()) {
            (Some(installation), ..) => parts.push(installation.summary()),
            (None, ConfigFlavour::Helm, Some(rollout)) => {
                let version = &rollout.release;
                parts.push(format!("chart {version}{}", if rollout.is_named { "" } else { " (assumed)" }));
                parts.extend(self.report.get("deploymentMode").map(|mode| mode.value.to_string()));
            }
            (None, ..) if let Some(facts) = &self.facts => parts
                .extend(facts.files.charts.first().map(|chart| format!("chart {} (retired)", chart.name))),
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

/// Returns the number of the line that sets a value, if there is one, and a description of where the value
/// comes from.
pub(super) fn describe_origin(effective: &EffectiveValue) -> (Option<usize>, String) {
    let EffectiveValue { key, value, origin, .. } = effective;
    let text = match origin {
        ValueOrigin::Given { .. } => format!("{key}: {value}"),
        _ if *origin == ValueOrigin::chart() => format!("{key}: {value}, from the chart"),
        ValueOrigin::Derived { from, .. } if from.rsplit('.').next() == key.rsplit('.').next() => {
            format!("{from}: {value}")
        }
        ValueOrigin::Derived { from, .. } => format!("{key}: {value}, because of {from}"),
        ValueOrigin::Default => format!("{key}: {value}, by default"),
    };
    (effective.line(), text)
}

/// Scales the members from `old_count` to `new_count` ingesters, evenly across StatefulSets. The highest
/// ordinals are removed first.
pub(super) fn resize_members(members: &[RingMember], old_count: usize, new_count: usize) -> Vec<RingMember> {
    let mut sets = std::collections::BTreeMap::<&str, Vec<_>>::new();
    for member in members {
        let (set, ordinal) = member.name.rsplit_once('-').unwrap_or((&member.name, ""));
        sets.entry(set).or_default().push((ordinal.parse::<usize>().ok(), member));
    }
    let (set_count, mut resized) = (sets.len(), Vec::new());
    for (name, mut pods) in sets {
        sort::by_key(&mut pods, |(ordinal, _)| *ordinal);
        for index in 0..(pods.len() + new_count / set_count).saturating_sub(old_count / set_count) {
            let added = || RingMember::new(format!("{name}-{index}"), pods[0].1.zone.clone());
            resized.push(pods.get(index).map_or_else(added, |&(_, member)| member.clone()));
        }
    }
    resized
}

/// The options for simulating the ingesters in `sets`. The other rings, and more than one distributor or querier,
/// would only slow it down.
pub(super) fn simulation_options(cluster: &DeployedCluster, sets: Vec<PodGroup>) -> Options {
    let mut options = Options { groups: sets, settled: true, ..cluster.options.clone() };
    options.lifecycler.rings.clear();
    for group in cluster.options.groups.iter().cloned() {
        // During a migration to zones, distributors become zone-aware before queriers do.
        let zone_awareness_enabled = match group.target {
            Target::Distributor => cluster.migration.map(|migration| migration.pushes),
            Target::Querier | Target::Read => cluster.migration.map(|migration| migration.queries),
            _ => continue,
        };
        options.groups.push(PodGroup { count: 1, zones: Vec::new(), zone_awareness_enabled, ..group });
    }
    options
}
pub(super) fn is_excerpt(cluster: &DeployedCluster) -> bool {
    let version = cluster.chart().and_then(|rollout| Version::parse(&rollout.release));
    ChartValues::parse(&cluster.text).zip(version).is_some_and(|(values, version)| values.is_overlay(version))
}
