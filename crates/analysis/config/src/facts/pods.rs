//! Reads how many ingesters run, and how an upgrade restarts them.

use ringside_cluster::facts::{Fact, Mode, Reason, Update};
use ringside_cluster::version::Version;
use ringside_engine::sim::{StoreKind, Target};

use super::lookup::{Deployer, Entry, Located, Read, Reader, to_fact, unreadable};
use crate::Topology;
use crate::helm::versions;
use crate::request_path::{UNREADY_KEY_SINCE, publishes_unready_pods};
use crate::value::parse_bool;

const CHART_ZONES: usize = 3;

impl Reader<'_> {
    pub(super) fn ingesters(self, topology: Option<&Topology>, store: &Fact<StoreKind>) -> Fact<usize> {
        let replicas_key = self.pod_key("replicas");
        let count = match (self.deployer, topology) {
            // A process with its ring in memory never finds another.
            (Deployer::Other, _) if store.known() == Some(StoreKind::Inmemory) => return store.map(&|_| 1),
            (Deployer::Other, _) => {
                self.file.startup.ingester_count.map(Located::default).ok_or(Reason::NotInFiles)
            }
            _ if let Some(counts) = self.autoscaled_counts(topology) => return counts,
            (Deployer::Retired(chart, _), _) => match self.switch(&self.pod_key("enabled"), true) {
                Ok(off @ Located { value: false, .. }) if chart.pods == "loki." => Ok(off.with(0)),
                _ => self.count(&replicas_key, chart.replicas),
            },
            (_, Some(Topology { ingesters: Some(count), updates, .. })) => {
                self.text(&replicas_key, "").map(|text| {
                    // Values that name their pods, and still deploy none, aren't just an excerpt.
                    let line = if *count == 0 {
                        self.text("singleBinary.replicas", "").ok().and_then(|it| it.line)
                    } else {
                        None
                    };
                    Located { line: text.line.or(line), ..text }
                        .with(count + updates.migration.and_then(|migration| migration.old).unwrap_or(0))
                })
            }
            _ => Err(unreadable(&replicas_key)),
        };
        to_fact(count, &[])
    }

    /// The pods of a retired chart that requests pass, unless an autoscaler sets their number.
    pub(super) fn count_retired_pods(self, target: Target) -> Option<Fact<usize>> {
        let Deployer::Retired(chart, _) = self.deployer else { return None };
        let section = match (chart.mode, target) {
            (Mode::SimpleScalable, Target::Read) => "read",
            (Mode::Distributed, Target::Distributor) => "distributor",
            (Mode::Distributed, Target::Querier) => "querier",
            (Mode::Distributed, Target::QueryFrontend) => "queryFrontend",
            _ => return None,
        };

        let is_scaled = self.switch(&format!("{section}.autoscaling.enabled"), false).ok()?.value;
        let count = self.count(&format!("{section}.replicas"), chart.replicas).ok()?.value;
        (count > 0 && !is_scaled).then_some(Fact::Stated(count, None))
    }

    /// The fewest and the most, by the values or else by the chart. Each StatefulSet has its own autoscaler.
    fn autoscaled_counts(self, topology: Option<&Topology>) -> Option<Fact<usize>> {
        let key = |scaler: &str, name: &str| self.pod_key(&format!("{scaler}.{name}"));
        let may_be_on = |scaler: &&str| {
            !matches!(self.switch(&key(scaler, "enabled"), false), Ok(Located { value: false, .. }))
        };
        let scaler = ["autoscaling", "kedaAutoscaling"].into_iter().find(may_be_on)?;
        if self.switch(&key(scaler, "enabled"), false).is_err() {
            return Some(Fact::Unknown(unreadable(&key(scaler, "enabled")), Vec::new()));
        }
        let set_count = if topology.is_some_and(|topology| topology.has_zones) { CHART_ZONES } else { 1 };
        let [min, max] = if self.mode == Mode::SimpleScalable { [2, 6] } else { [1, 3] };
        let limits = [("minReplicas", min), ("maxReplicas", max)].into_iter().map_while(|(name, default)| {
            let limit = self.count(&key(scaler, name), default).ok()?.value;
            (1..=255).contains(&limit).then(|| limit * set_count)
        });
        let mut counts: Vec<_> = limits.collect();
        // Kubernetes refuses a maximum below the minimum, so other values have to raise it.
        counts.dedup_by(|max, min| max <= min);
        Some(Fact::Unknown(Reason::Autoscaler, counts))
    }

    pub(super) fn zones(self, awareness: &Fact<bool>) -> Read<usize> {
        let has_chart_zones = self.has_chart_zones()?;
        match (has_chart_zones.value, awareness) {
            (true, &Fact::Stated(false, line)) => Ok(Located { value: 0, line }),
            (true, _) => Ok(has_chart_zones.with(CHART_ZONES)),
            (false, Fact::Unknown(reason, _)) => Err(reason.clone()),
            // The pods' zones come from flags or variables then.
            (false, _) if awareness.known() == Some(true) => Err(Reason::NotInFiles),
            (false, _) => Ok(has_chart_zones.with(0)),
        }
    }

    pub(super) fn has_chart_zones(self) -> Read<bool> {
        match (self.deployer, self.mode) {
            (Deployer::Chart(_), Mode::Distributed) => {
                self.switch("ingester.zoneAwareReplication.enabled", true)
            }
            _ => Ok(Located::default(false)),
        }
    }

    pub(super) fn lists_unready_pods(self) -> Read<bool> {
        let version = match self.deployer {
            // Nothing holds requests back until a health check passes.
            Deployer::Other if self.platform().known().is_some_and(|it| !it.is_kubernetes()) => {
                return Ok(Located::default(true));
            }
            Deployer::Other => return Err(Reason::NotInFiles),
            Deployer::Retired(..) => return Ok(Located::default(false)),
            Deployer::Chart(version) => version,
        };
        if version >= UNREADY_KEY_SINCE {
            let component =
                if self.mode == Mode::Distributed { "distributor" } else { self.mode.component() };
            for section in [component, "defaults"] {
                // The template ignores anything but a boolean.
                if let Entry::Found(id) =
                    self.entry(&format!("{section}.service.publishNotReadyAddresses"))?
                    && !self.node(id).is_quoted()
                    && let Some(value) = self.node(id).text().and_then(parse_bool)
                {
                    return Ok(Located { value, line: Some(self.node(id).line) });
                }
            }
        }
        Ok(Located::default(publishes_unready_pods(Target::Distributor, version)))
    }

    pub(super) fn grace_secs(self) -> Read<usize> {
        let default = match (self.deployer, self.mode) {
            (Deployer::Other, _) => {
                return self.file.startup.grace_secs.map(Located::default).ok_or(Reason::NotInFiles);
            }
            (Deployer::Retired(chart, _), _) => chart.grace_secs,
            (Deployer::Chart(_), mode) => versions::default_grace_secs(mode.component()),
        };
        let key = self.pod_key("terminationGracePeriodSeconds");
        match self.entry(&key)? {
            // That is Kubernetes' default.
            Entry::Removed(line) if !self.has_shared_template() => {
                Ok(Located { value: 30, line: Some(line) })
            }
            // The template takes 0 for no value.
            _ if self.has_shared_template() && self.count(&key, default)?.value == 0 => Err(Reason::Key(key)),
            _ => self.count(&key, default),
        }
    }

    pub(super) fn zone_percent(self) -> Read<usize> {
        let percent = self.count("ingester.zoneAwareReplication.maxUnavailablePct", 33)?;
        Ok(percent.with(percent.value.clamp(1, 100)))
    }

    pub(super) fn update(self) -> Read<Update> {
        let has_zones = self.has_chart_zones()?.value;
        let (section, default) = match self.deployer {
            Deployer::Other => return Err(Reason::NotInFiles),
            Deployer::Chart(version) => versions::strategy_key(version, self.mode.component(), has_zones),
            Deployer::Retired(chart, version) => {
                let key = match chart.mode {
                    Mode::SingleBinary => Some("updateStrategy"),
                    Mode::Distributed if version >= Version::new(0, 80, 4) => Some("statefulStrategy"),
                    _ => None,
                };
                (key.map(|key| self.pod_key(key)), "RollingUpdate")
            }
        };
        let may_be_deployment = self.has_shared_template() || matches!(self.deployer, Deployer::Retired(..));
        if may_be_deployment && self.text(&self.pod_key("kind"), "StatefulSet")?.value != "StatefulSet" {
            return Err(Reason::Key(self.pod_key("kind")));
        }
        let kind = match &section {
            Some(section) => self.text(&format!("{section}.type"), default)?,
            None => Located::default(default),
        };
        if kind.value == "OnDelete" {
            if !has_zones || !self.switch("rollout_operator.enabled", false)?.value {
                return Ok(kind.with(Update::OneAtATime));
            }
            self.zone_percent()?;
            return Ok(kind.with(Update::Operator));
        }
        // It isn't known for every version with the shared template which of these it reads.
        let mut sections = Vec::from_iter(section);
        if self.has_shared_template() {
            sections.extend([self.pod_key("strategy"), "defaults.strategy".to_owned()]);
        }
        // Whether a limit applies depends on a feature gate of Kubernetes.
        for (name, usual) in [
            ("type", "RollingUpdate"),
            ("rollingUpdate.partition", "0"),
            ("rollingUpdate.maxUnavailable", "1"),
        ] {
            for key in sections.iter().map(|section| format!("{section}.{name}")) {
                if !["", usual].contains(&self.text(&key, usual)?.value) {
                    return Err(Reason::Key(key));
                }
            }
        }
        Ok(kind.with(Update::Rolling))
    }
}
