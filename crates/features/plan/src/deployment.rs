//! `DeployedCluster`: the cluster that manifests, a Helm values file or a Loki configuration deploy.

use std::sync::Arc;

use ringside_change::assumptions::assume_worst;
use ringside_change::cluster::Cluster;
use ringside_change::release::to_cluster;
use ringside_change::tolerance::{RingMember, Rings};
use ringside_cluster::facts::{Chart, ClusterFacts, Durability, Fact, Judgement, Mode, Reason, Wal};
use ringside_cluster::shape::{ClusterShape, Strategy};
use ringside_cluster::version::Version;
use ringside_config::examine::examine_without_fixes;
use ringside_config::layout::Layout;
use ringside_config::manifests::installation::Installation;
pub(super) use ringside_config::manifests::settings::{
    HEARTBEAT_PERIOD_KEY, HEARTBEAT_TIMEOUT_KEY, STORE_KEY, ZONE_AWARENESS_KEY,
};
use ringside_config::setup::read_layers;
use ringside_config::{
    ChartValues, ConfigFinding, ConfigFlavour, ConfigReport, ConfigValue, EffectiveValue, RequestPath,
    RolloutSettings, Severity, StoreUser, ValueOrigin, ZoneMigration, check_on_day, list_store_users,
};
use ringside_engine::base::sort;
use ringside_engine::base::text::plural_without_separators;
use ringside_engine::dskit::ring::{RingConfig, push_quorum};
use ringside_engine::sim::{Options, PodGroup, Target};

use super::PlanError;

pub(super) const REPLICATION_FACTOR_KEY: &str = "ingester.lifecycler.ring.replication_factor";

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
    /// The findings that need the manifests, and not only the configuration in them.
    pub(super) manifest_findings: Vec<ConfigFinding>,
    /// Without a [`Self::description`], it only has the pod groups.
    pub(super) facts: ClusterFacts,
    /// That of What if's table, with the pods that the file lays out.
    pub(super) shape: ClusterShape,
    pub(super) request_path: RequestPath,
    /// During a migration to zones, the old ingesters without zones also run.
    pub(super) migration: Option<ZoneMigration>,
    pub(super) strategy_source: Option<EffectiveValue>,
}

/// An unknown factor is a doubt of its own. The worst one would blame the change without evidence.
pub(super) const ASSUMED_FACTOR: usize = 3;
const UNREGISTER_KEY: &str = "ingester.lifecycler.unregister_on_shutdown";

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
    /// Estimates what values deploy. `ingesters` is their number if the file doesn't have it.
    pub(super) fn estimate(
        text: &str,
        mut report: ConfigReport,
        ingesters: Option<usize>,
    ) -> Result<Self, PlanError> {
        let topology = report.topology.as_ref();
        let mut facts = report.facts.take().unwrap_or_else(|| report.to_facts());
        if facts.files.charts.is_empty() {
            // A plan is about Kubernetes, even where a configuration could run anywhere.
            let wal_folder = facts.files.wal_folder;
            facts = ClusterFacts { tuning: facts.tuning, ..report.to_facts() };
            facts.files.wal_folder = wal_folder;
        }
        let mut shape = ClusterShape {
            replication_factor: facts.replication_factor.as_read().unwrap_or(ASSUMED_FACTOR),
            // During a migration, pods have their zones before the ring uses them.
            is_zone_aware: report.value(ZONE_AWARENESS_KEY) == Some(&ConfigValue::Bool(true)),
            given_unregister: report.value(UNREGISTER_KEY).and_then(ConfigValue::as_bool),
            ..ClusterShape::settle(&assume_worst(&facts))
        };

        facts.files.groups = Layout::of(&report, shape.replication_factor).groups;
        shape.options(facts.files.groups.clone()).check()?;
        if let Some(topology) = topology {
            facts.files.groups.retain(|it| topology.ingesters != Some(0) || !it.target.has_ingester());
            let is_deployed = |mode: &Mode| topology.ingesters_key.starts_with(mode.component());
            shape.given_mode = Mode::ALL.into_iter().find(is_deployed).unwrap_or(Mode::SingleBinary);
            shape.zones = if topology.has_zones { 3 } else { 1 };
        } else if let (Some(_), Some(count)) = (facts.mode.as_read(), facts.ingesters.as_read()) {
            // A retired chart has no topology.
            let ingesters = count.min(ClusterShape::MAX_INGESTERS);
            facts.files.groups =
                to_cluster(ClusterShape { ingesters, ..shape }).to_spec().options.groups.clone();
        } else {
            shape.given_mode = Mode::SingleBinary;
        }

        let mut cluster = Self {
            text: text.to_owned(),
            installation: None,
            manifest_findings: Vec::new(),
            request_path: RequestPath::read(text, &report),
            migration: topology.and_then(|topology| topology.updates.migration),
            strategy_source: topology.map(|it| it.updates.strategy.clone()).filter(|it| !it.key.is_empty()),
            report,
            facts,
            shape,
        };
        cluster.assume_ingesters(ingesters.or_else(|| cluster.autoscaler_minimum()));
        Ok(cluster)
    }

    /// `None` for Loki's own configuration, which doesn't show the pods, and for other charts.
    pub(super) fn description(&self) -> Option<&ClusterFacts> {
        let files = &self.facts.files;
        (!files.charts.is_empty() || !files.workloads.is_empty()).then_some(&self.facts)
    }

    /// Whether the file specifies the number of ingesters.
    pub(super) fn has_replica_count(&self) -> bool {
        match (&self.installation, &self.report.topology) {
            (Some(installation), _) => installation.has_fixed_size(),
            (None, Some(topology)) => topology.ingesters.is_some(),
            (None, None) => self.facts.mode.as_read().is_some() && self.facts.ingesters.as_read().is_some(),
        }
    }

    pub(super) const fn has_set_per_zone(&self) -> bool {
        self.shape.zones > 1
    }

    /// What a new pod template does to the ingesters.
    pub(super) fn strategy(&self) -> RolloutStrategy {
        match self.shape.strategy {
            _ if self.shape.is_updated_by_hand => RolloutStrategy::Manual,
            Strategy::Rolling => RolloutStrategy::Rolling,
            Strategy::ZoneAfterZone { .. } => RolloutStrategy::Operator,
        }
    }

    pub(super) fn options(&self) -> Options {
        self.shape.options(self.facts.files.groups.clone())
    }

    /// The run of the ingesters in `sets`. The other rings, and more than one distributor or querier, would only slow it down.
    pub(super) fn to_cluster(&self, shape: ClusterShape, sets: Vec<PodGroup>) -> Cluster {
        let mut options = Options { groups: sets, ..Options::default() };
        options.lifecycler.rings.clear();
        for group in self.facts.files.groups.iter().cloned() {
            // During a migration to zones, distributors become zone-aware before queriers do.
            let zone_awareness_enabled = match group.target {
                Target::Distributor => self.migration.map(|migration| migration.pushes),
                Target::Querier | Target::Read => self.migration.map(|migration| migration.queries),
                _ => continue,
            };
            options.groups.push(PodGroup { count: 1, zones: Vec::new(), zone_awareness_enabled, ..group });
        }
        Cluster::of(shape, options)
    }

    /// What it does to log lines that every ingester is replaced.
    pub(super) fn judge_restart(&self) -> Option<Judgement> {
        self.durability().map(Durability::judge_restart)
    }

    pub(super) fn durability(&self) -> Option<&Durability> {
        Some(&self.description()?.durability)
    }

    /// Whether the ingesters' WAL outlives their pods, as far as the simulation needs to know.
    pub(super) fn is_persistent(&self) -> bool {
        self.durability().is_none_or(|durability| durability.wal().candidates() == [Wal::Persistent])
    }

    /// The facts, unless they come from manifests.
    pub(super) fn facts_of_values(&self) -> Option<&ClusterFacts> {
        if self.installation.is_some() { None } else { self.description() }
    }

    /// Whether its Loki may lack the endpoints that drain an ingester.
    pub(super) fn is_outdated(&self) -> bool {
        self.facts.chart.as_read() == Some(Chart::Retired)
    }

    /// Spreads `count` ingesters over the groups that run them, unless the file has their number.
    pub(super) fn assume_ingesters(&mut self, count: Option<usize>) {
        if let Some(count) = count
            && !self.has_replica_count()
        {
            let per_set = count.div_ceil(self.stateful_sets().count().max(1));
            let groups = self.facts.files.groups.iter_mut();
            groups.filter(|group| group.target.has_ingester()).for_each(|set| set.count = per_set);
        }
        self.shape.ingesters = self.stateful_sets().map(|set| set.count).sum();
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
        let is_enough = copies >= push_quorum(self.shape.replication_factor);
        // An autoscaler may run more.
        (is_known && (is_enough || self.has_replica_count())).then_some(is_enough)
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
        let assumed_ingesters = (!self.has_replica_count()).then(|| self.ingester_count());
        Self::estimate(text, examine_without_fixes(text, chart_version).ok()?, assumed_ingesters).ok()
    }

    /// The StatefulSets with ingesters that `other` doesn't have.
    pub(super) fn sets_missing_from<'a>(&'a self, other: &'a Self) -> impl Iterator<Item = &'a PodGroup> {
        self.stateful_sets().filter(|set| other.stateful_sets().all(|other| other.name != set.name))
    }

    /// The StatefulSets that run ingesters.
    pub(super) fn stateful_sets(&self) -> impl Iterator<Item = &PodGroup> {
        self.facts.files.groups.iter().filter(|group| group.target.has_ingester())
    }

    pub(super) fn set_size(&self, name: &str) -> usize {
        self.stateful_sets().find(|set| set.name == name).map_or(0, |set| set.count)
    }

    pub(super) const fn ingester_count(&self) -> usize {
        self.shape.ingesters
    }

    /// Whether replicas are spread over zones.
    pub(super) fn is_zoned(&self) -> bool {
        self.shape.is_zone_aware && self.stateful_sets().any(|set| !set.zones.is_empty())
    }

    /// Whether both clusters have StatefulSets with the same names.
    pub(super) fn has_same_stateful_sets(&self, other: &Self) -> bool {
        self.stateful_sets().map(|set| &set.name).eq(other.stateful_sets().map(|set| &set.name))
    }

    /// Whether this ingester's entry stays in the ring when it stops.
    pub(super) fn keeps_entry_on_shutdown(&self, member: &RingMember) -> bool {
        let is_pre_migration = self.migration.is_some() && member.zone == "zone-default";
        !self.shape.unregisters() && !is_pre_migration
    }

    /// `None` unless the file has values.
    pub(super) fn chart(&self) -> Option<&RolloutSettings> {
        self.report.topology.as_ref().map(|topology| &topology.updates)
    }

    /// The findings of the configuration's rules that need action.
    pub(super) fn blocking_findings(&self) -> impl Iterator<Item = &ConfigFinding> {
        self.report.findings.iter().filter(|finding| finding.severity == Severity::Act)
    }

    /// All that `ringside config` reports for the same files.
    pub(super) fn findings(&self) -> impl Iterator<Item = &ConfigFinding> {
        self.report.findings.iter().chain(&self.manifest_findings)
    }

    /// Adds the finding that depends on the date, unless it is there already.
    pub(super) fn check_on_day(&mut self, today: &str) {
        let finding = check_on_day(&self.facts, today).filter(|it| !self.report.findings.contains(it));
        self.report.findings.splice(..0, finding);
    }

    pub(super) fn list_store_users(&self) -> Vec<StoreUser> {
        match &self.installation {
            Some(installation) => installation.list_store_users(),
            None => list_store_users(&self.text),
        }
    }

    /// A sentence about what stops Loki or its requests, even while all ingesters are up.
    pub(super) fn describe_stoppage(&self) -> Option<String> {
        if let Some(finding) = self.facts.stopped_by.clone().or_else(|| self.report.stopping_finding()) {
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
        let is_aware = self.shape.is_zone_aware;
        let config = RingConfig {
            replication_factor: self.shape.replication_factor.max(1),
            zone_awareness_enabled: self.migration.map_or(is_aware, |migration| migration.pushes),
            ..RingConfig::default()
        };
        let (mut members, always_expired) = (members.to_vec(), self.heartbeats_always_expire());
        members.iter_mut().for_each(|member| member.is_healthy &= !always_expired);
        let rings = Rings::new(&members, config, self.options().lifecycler.num_tokens);
        match self.migration {
            Some(ZoneMigration { pushes, queries, .. }) if pushes != queries => {
                rings.with_querier_view(queries)
            }
            _ => rings,
        }
    }

    /// Whether every instance's heartbeat expires before its next one is sent.
    pub(super) fn heartbeats_always_expire(&self) -> bool {
        self.shape.heartbeat_timeout_secs <= self.shape.heartbeat_period_secs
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
            (None, ..) if let Some(facts) = self.description() => parts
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

pub(super) fn is_excerpt(cluster: &DeployedCluster) -> bool {
    let version = cluster.chart().and_then(|rollout| Version::parse(&rollout.release));
    ChartValues::parse(&cluster.text)
        .zip(version)
        .is_some_and(|(values, version)| values.lacks_base(Some(version)))
}
