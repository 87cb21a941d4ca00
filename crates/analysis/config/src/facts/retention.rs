//! Reads for how long Loki keeps its stored logs.

use std::collections::BTreeMap;
use std::time::Duration;

use super::background::lacks_compactor;
use super::find_likeliest_deployer;
use super::lookup::{Deployer, Entry, Reader};
use super::periods::{DAY, expand_names, parse_model_duration};
use super::process::read_with;
use crate::manifests::installation::Installation;
use crate::manifests::object::file_content;
use crate::source::file::ConfigFile;
use crate::source::startup::Startup;
use crate::syntax::yaml::{NodeId, YamlTree};
use crate::value::{display_value, parse_bool};

/// The period of logs that nothing deletes. Loki writes it as 0.
pub const FOREVER: Duration = Duration::MAX;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Retention {
    /// Whether a pod deletes the logs that are older than their period. `None` if the files don't show it.
    pub is_enforced: Option<bool>,
    /// The period of all logs without a rule of their own. `None` if the files don't show it.
    pub period: Option<Duration>,
    pub rules: BTreeMap<RetentionScope, Duration>,
}

/// The logs that a rule is for.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct RetentionScope {
    pub tenant: Option<String>,
    pub selector: Option<String>,
}

impl Retention {
    /// The period of its own rule, or else that of its tenant, or else the global one.
    pub fn period_of(&self, scope: &RetentionScope) -> Option<Duration> {
        let whole_tenant = RetentionScope { tenant: scope.tenant.clone(), selector: None };
        self.rules.get(scope).or_else(|| self.rules.get(&whole_tenant)).copied().or(self.period)
    }

    fn add_stream_rules(&mut self, tree: &YamlTree, list: NodeId, tenant: Option<&str>) {
        for rule in tree.node(list).items() {
            let selector = tree.text_at(rule.node, "selector").map(|selector| selector.replace(' ', ""));
            let scope = RetentionScope { tenant: tenant.map(display_value), selector };
            self.rules.extend(tree.text_at(rule.node, "period").and_then(parse_period).map(|it| (scope, it)));
        }
    }

    /// `root` is the runtime configuration.
    fn add_tenants(&mut self, tree: &YamlTree, root: NodeId) {
        let Some(overrides) = tree.get(root, "overrides") else { return };
        for (tenant, limits) in tree.flat_entries(overrides.value.node) {
            let period = tree.text_at(limits.value.node, "retention_period").and_then(parse_period);
            let scope = RetentionScope { tenant: Some(display_value(&tenant)), selector: None };
            self.rules.extend(period.map(|period| (scope, period)));
            if let Some(list) = tree.get(limits.value.node, "retention_stream") {
                self.add_stream_rules(tree, list.value.node, Some(&tenant));
            }
        }
    }
}

fn parse_period(text: &str) -> Option<Duration> {
    parse_model_duration(text).map(|period| if period.is_zero() { FOREVER } else { period })
}

/// For Helm values, or for Loki's configuration.
pub fn read_retention(text: &str) -> Option<Retention> {
    let file = ConfigFile::parse(text).ok()?;
    let (deployer, mode) = find_likeliest_deployer(&file);
    let variables = read_with(&file, deployer, mode, |reader| {
        let compactors = ["singleBinary.", "backend.", "compactor."];
        compactors.into_iter().flat_map(|pods| reader.read_variables_of(pods)).collect()
    });
    let pods = Deleters { has_compactor: !lacks_compactor(&file), has_table_manager: true };
    read_retention_with(text, &Startup::default(), &variables, pods)
}

/// Which of the components that delete logs may run.
#[derive(Clone, Copy)]
struct Deleters {
    has_compactor: bool,
    has_table_manager: bool,
}

fn read_retention_with(
    text: &str,
    startup: &Startup,
    variables: &BTreeMap<String, String>,
    pods: Deleters,
) -> Option<Retention> {
    let text = expand_names(text, variables);
    let file = ConfigFile::read(&text, startup).ok()?;
    let (deployer, mode) = find_likeliest_deployer(&file);
    let mut retention = read_with(&file, deployer, mode, |reader| reader.read_retention(pods));
    if let Some(runtime_config) = file.entry_at("loki.runtimeConfig") {
        retention.add_tenants(&file.tree, runtime_config.value.node);
    }
    Some(retention)
}

impl Reader<'_> {
    fn read_retention(self, pods: Deleters) -> Retention {
        let default = if self.file.predates((2, 8)) { 31 * DAY } else { FOREVER };
        let is_enabled = self.parsed_setting("compactor.retention_enabled", parse_bool, false);
        let period = self.parsed_setting("limits_config.retention_period", parse_period, default);
        let mut retention = Retention {
            is_enforced: if pods.has_compactor { is_enabled.ok().map(|it| it.value) } else { Some(false) },
            period: period.ok().map(|it| it.value),
            rules: BTreeMap::new(),
        };
        if retention.is_enforced == Some(false)
            && pods.has_table_manager
            && let Some(period) = self.read_table_period()
        {
            return Retention { is_enforced: Some(true), period: Some(period), ..retention };
        }
        if let Ok(Entry::Found(list)) = self.setting_entry("limits_config.retention_stream") {
            retention.add_stream_rules(&self.file.tree, list, None);
        }
        retention
    }

    /// The period after which the table manager deletes the index, if it does.
    fn read_table_period(self) -> Option<Duration> {
        let period = if matches!(self.deployer, Deployer::Chart(_)) {
            let is_on = |key| self.switch(key, false).is_ok_and(|it| it.value);
            if !is_on("tableManager.enabled") || !is_on("tableManager.retention_deletes_enabled") {
                return None;
            }
            self.text("tableManager.retention_period", "0").ok()?.value.to_owned()
        } else {
            let deletes = self.parsed_setting("table_manager.retention_deletes_enabled", parse_bool, false);
            deletes.ok().filter(|it| it.value)?;
            self.setting("table_manager.retention_period").ok()??.value
        };
        parse_period(&period)
    }
}

impl Installation {
    /// `None` if the manifests lack Loki's configuration.
    pub fn read_retention(&self) -> Option<Retention> {
        let running = || self.workloads.values().filter(|pods| pods.pod_count() > 0);
        let variables = running().flat_map(|pods| &pods.loki).flat_map(|loki| loki.variables()).collect();
        let pods = Deleters {
            has_compactor: !self.lacks_compactor(),
            has_table_manager: running().any(|pods| pods.flag("target") == Some("table-manager")),
        };
        let mut retention =
            read_retention_with(&self.config.as_ref()?.1.text, &self.startup(), &variables, pods)?;
        if let Some(text) = self.read_runtime_config()
            && let Ok(tree) = YamlTree::parse(&text, 0..text.len())
            && let Some(root) = tree.documents.first()
        {
            retention.add_tenants(&tree, *root);
        }
        Some(retention)
    }

    fn read_runtime_config(&self) -> Option<String> {
        let pods = self.ingesters().next()?;
        let keys = ["runtime_config.file", "limits_config.per_tenant_override_config"];
        let path =
            pods.flag("runtime-config.file").or(keys.iter().find_map(|key| self.config_at(key).text()))?;
        let sources = pods.loki.as_ref()?.file_sources(&pods.id, path)?;
        sources.iter().find_map(|(id, key)| Some(file_content(id, self.object(id), key)?.0))
    }
}
