//! The one guess of a chart's version: the versions that fit the values best. The table takes all of them, and the rules
//! and `plan` take the newest.

use std::cell::LazyCell;

use ringside_cluster::facts::{Mode, Reason};
use ringside_cluster::version::Version;
use ringside_engine::dskit::ring::push_quorum;
use ringside_engine::sim::Target;

use super::lookup::Deployer;
use super::process::read_with;
use crate::Topology;
use crate::helm::{self, versions};
use crate::source::file::ConfigFile;
use crate::syntax::yaml::Subtree;

/// The ingesters of zones only follow this key in later charts than other ingesters do.
const STRATEGY_KEY: &str = "ingester.strategy";

/// How well some values work with a chart. The values are in use, so a chart with which they work is likelier than one
/// with which they don't. Earlier fields weigh more.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Fit {
    runs_ingesters: bool,
    has_stated_mode: bool,
    has_quorum: bool,
}

impl Fit {
    pub(super) fn new(
        values: Subtree<'_>,
        modes: &[Mode],
        ingesters: Option<usize>,
        factor: impl FnOnce() -> Option<usize>,
    ) -> Self {
        Self {
            runs_ingesters: ingesters != Some(0),
            has_stated_mode: stated_mode(values).is_none_or(|mode| modes.contains(&mode)),
            has_quorum: ingesters.is_none_or(|count| count >= factor().map_or(1, push_quorum)),
        }
    }
}

/// What one version of the chart deploys for some values.
pub(super) struct Deployment {
    pub(super) topology: Topology,
    /// The modes in which the ingesters may run, and the reason if there are several.
    pub(super) modes: Vec<Mode>,
    pub(super) doubt: Reason,
}

impl Deployment {
    pub(super) fn new(file: &ConfigFile<'_>, version: Version) -> Self {
        let mode_name = implied_mode(file).or(helm::mode_name(file.values(), version));
        let topology = helm::topology_in_mode(file.values(), version, mode_name, None);
        let running = topology.pods.iter().filter_map(|pods| match pods.target {
            Target::Ingester => Some(Mode::Distributed),
            Target::Write => Some(Mode::SimpleScalable),
            Target::All => Some(Mode::SingleBinary),
            _ => None,
        });
        let mut modes: Vec<_> = running.collect();
        if !modes.is_empty() {
            return Self { topology, modes, doubt: Reason::TwoModes };
        }

        modes = Mode::ALL.into();
        modes.retain(|mode| mode_name.is_none() || topology.ingesters_key.starts_with(mode.component()));
        // A variable may hide the mode, but the values still turn off the pods of the others.
        let may_run = |mode: &Mode| {
            file.tree.text_at(file.root, &format!("{}.replicas", mode.component())) != Some("0")
        };
        if modes.iter().any(may_run) {
            modes.retain(may_run);
        }
        Self { topology, modes, doubt: Reason::Key("deploymentMode".into()) }
    }
}

impl ConfigFile<'_> {
    /// The chart versions that stand for all those which the values may be for, oldest first.
    pub(crate) fn list_fitting_charts(&self) -> Vec<Version> {
        let mode = self.tree.text_at(self.root, "deploymentMode").unwrap_or_default();
        self.keep_fitting_charts(versions::candidates(
            self.chart.range,
            |key| self.entry_at(key).is_some(),
            mode,
        ))
    }

    pub(crate) fn keep_fitting_charts(&self, versions: Vec<Version>) -> Vec<Version> {
        if versions.len() <= 1 {
            return versions;
        }

        // All charts have the same default for the factor, which is slow to resolve.
        let factor = LazyCell::new(|| {
            let deployer = Deployer::Chart(versions::newest_chart_version());
            read_with(self, deployer, Mode::SimpleScalable, |reader| reader.setting_facts(None))
                .replication_factor
                .known()
        });
        let values = self.values();
        let needs_minio = helm::get_bool(values, "minio.enabled", false) == Some(true)
            && helm::get_bool(values, "ignoreMinioDeprecation", false) == Some(false);
        let sets_strategy = self.entry_at(STRATEGY_KEY).is_some();
        let rate = |version: Version| {
            let Deployment { topology, modes, .. } = Deployment::new(self, version);
            let is_refused = needs_minio && versions::rejects(version, "minio");
            let (strategy_key, _) = versions::strategy_key(version, "ingester", topology.has_zones);
            let ignores_strategy = sets_strategy && strategy_key.as_deref() != Some(STRATEGY_KEY);
            (Fit::new(values, &modes, topology.ingesters, || *factor), !is_refused, !ignores_strategy)
        };

        let rated: Vec<_> = versions.into_iter().map(|version| (rate(version), version)).collect();
        let best = rated.iter().map(|(fit, _)| *fit).max();
        rated.into_iter().filter(|(fit, _)| Some(*fit) == best).map(|(_, version)| version).collect()
    }

    /// The name of the mode that this chart version deploys. `None` if a template decides that.
    pub(crate) fn mode_name(&self, version: Version) -> Option<&str> {
        // Whole values get the chart's default, so that the rules can say that their mode is missing.
        implied_mode(self).filter(|_| is_excerpt(self)).or(helm::mode_name(self.values(), version))
    }
}

/// The mode whose pods the values ask for.
pub(super) fn stated_mode(values: Subtree<'_>) -> Option<Mode> {
    let has_pods = |mode: &Mode| {
        let replicas = values.node_at(&format!("{}.replicas", mode.component()));
        replicas.is_some_and(|count| count.text() != Some("0"))
    };
    let has_only_zones = values.entry_at("ingester.zoneAwareReplication").is_some()
        && ["ingester.replicas", "write", "singleBinary"].iter().all(|key| values.entry_at(key).is_none());
    Mode::ALL.into_iter().rev().find(has_pods).or(has_only_zones.then_some(Mode::Distributed))
}

/// Whether the mode, and even the chart, may be named in other values than these.
pub(super) fn is_excerpt(file: &ConfigFile<'_>) -> bool {
    file.lacks_base() && file.entry_at("deploymentMode").is_none()
}

/// An excerpt often leaves out the mode, but the pods that it describes show which one is meant.
fn implied_mode(file: &ConfigFile<'_>) -> Option<&'static str> {
    if file.entry_at("deploymentMode").is_some() {
        return None;
    }
    match stated_mode(file.values())? {
        Mode::Distributed if is_excerpt(file) || file.chart.name.is_none() => Some("Distributed"),
        Mode::SimpleScalable if is_excerpt(file) => Some("SimpleScalable"),
        _ => None,
    }
}
