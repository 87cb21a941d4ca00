//! Checks for values that the chart's validation rejects. Helm reports one error at a time; these checks find
//! all of them.

use super::{RuleContext, TemplateArgs, finding};
use crate::base::text::{format_list, plain_plural};
use crate::doctor::config::helm::versions;
use crate::doctor::config::{ConfigFinding, Mode, helm};

pub(super) const VALIDATE_YAML_URL: &str =
    "https://github.com/grafana-community/helm-charts/blob/main/charts/loki/templates/validate.yaml";

/// Checks one reason for rejection. `releases.json` lists, by the name in `CHECKS`, the chart versions that
/// it applies to.
type Check = fn(&RuleContext<'_>) -> Option<ConfigFinding>;

const CHECKS: [(&str, Check); 10] = [
    ("config", top_level_config),
    ("canary", test_without_canary),
    ("minio", deprecated_minio),
    ("disk", replicas_need_object_store),
    ("modes", conflicting_modes),
    ("scalers", conflicting_autoscalers),
    ("two schemas", conflicting_schemas),
    ("no schema", missing_schema),
    ("buckets", missing_bucket_names),
    ("budgets", missing_max_unavailable),
];

/// The components of one deployment mode.
struct ModeGroup {
    name: &'static str,
    mode: Mode,
    /// The mode's original name in `releases.json`.
    mode_name: &'static str,
}

/// In the order of `chart_versions::mode_names`.
const MODE_GROUPS: [ModeGroup; 3] = [
    ModeGroup { name: "a single binary", mode: Mode::SingleBinary, mode_name: "SingleBinary" },
    ModeGroup {
        name: "SimpleScalable (write, read and backend)",
        mode: Mode::SimpleScalable,
        mode_name: "SimpleScalable",
    },
    ModeGroup {
        name: "Distributed (ingester, querier and others)",
        mode: Mode::Distributed,
        mode_name: "Distributed",
    },
];

impl ModeGroup {
    fn components(&self) -> impl Iterator<Item = &'static str> {
        let mode = versions::find_mode(versions::newest(), self.mode_name);
        mode.into_iter().flat_map(|mode| &mode.pods).map(String::as_str)
    }
}

pub(super) fn check_all(config: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    let applies = |reason: &str| config.is_helm() && versions::rejects(config.file.release, reason);
    findings
        .extend(CHECKS.iter().filter(|(reason, _)| applies(reason)).filter_map(|(_, check)| check(config)));
}

/// Returns one of the chart's booleans, or `None` if it is unknown.
fn chart_flag(config: &RuleContext<'_>, path: &str, default: bool) -> Option<bool> {
    helm::boolean(config.file.values(), path, default)
}

fn has_non_empty(config: &RuleContext<'_>, path: &str) -> bool {
    let node = config.file.at(path).map(|entry| config.file.tree.node(entry.value.node));
    node.is_some_and(|node| {
        !node.entries().is_empty()
            || !node.items().is_empty()
            || node.text().is_some_and(|text| !text.is_empty())
    })
}

/// Whether the text looks like a complete values file, so that a value missing here is probably also missing
/// for Helm.
fn is_complete_file(config: &RuleContext<'_>) -> bool {
    let mut kinds = MODE_GROUPS.iter().flat_map(ModeGroup::components).chain(["deploymentMode"]);
    let has_pods = kinds.any(|kind| config.file.at(kind).is_some());
    has_pods && ["loki.storage", "loki.schemaConfig"].iter().any(|path| has_non_empty(config, path))
}

fn top_level_config(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    has_non_empty(config, "config").then(|| config.finding_for("CHART-CONFIG/top", "config", &[]))
}

fn test_without_canary(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let (canary, test) =
        (chart_flag(config, "lokiCanary.enabled", true)?, chart_flag(config, "test.enabled", true)?);
    (!canary && test).then(|| config.finding_for("CHART-CANARY", "lokiCanary.enabled", &[]))
}

fn deprecated_minio(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let is_on =
        chart_flag(config, "minio.enabled", false)? && !chart_flag(config, "ignoreMinioDeprecation", false)?;
    is_on.then(|| config.finding_for("CHART-MINIO", "minio.enabled", &[]))
}

/// Returns a component's replica count from the values, regardless of the deployment mode.
fn replica_count(config: &RuleContext<'_>, kind: &str) -> usize {
    helm::configured_replicas(config.file.values(), kind).unwrap_or(0)
}

pub(super) fn replicas_need_object_store(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let is_on_disk = helm::has_object_store(config.file.values()) == Some(false);
    let single = helm::configured_replicas(config.file.values(), "singleBinary")?;
    let mut others = MODE_GROUPS.iter().skip(1).flat_map(ModeGroup::components);
    let other = others.find(|kind| replica_count(config, kind) > 0);
    if !is_on_disk || single == 1 || single == 0 && other.is_none() {
        return None;
    }
    let key = "loki.storage.type";
    Some(match other.filter(|_| single == 0) {
        Some(kind) => {
            let pods = plain_plural(replica_count(config, kind), &format!("{kind} pod"));
            let mode = versions::mode_names(config.file.release).first().copied().unwrap_or("SingleBinary");
            config.finding_for("CHART-STORAGE", key, &[("pods", &pods), ("mode", &mode)])
        }
        None => config.finding_for("CHART-STORAGE/single", key, &[("single", &single)]),
    })
}

fn conflicting_modes(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let name = helm::mode_name(config.file.values(), config.file.release)?;
    let with_replicas =
        MODE_GROUPS.iter().filter(|group| group.components().any(|kind| replica_count(config, kind) > 0));
    let with_replicas: Vec<_> = with_replicas.into_iter().collect();
    let is_allowed = match with_replicas[..] {
        [] | [_] => true,
        [ModeGroup { mode: Mode::SimpleScalable, .. }, _] => name == "SimpleScalable<->Distributed",
        [_, ModeGroup { mode: Mode::SimpleScalable, .. }] => name.ends_with("<->SimpleScalable"),
        _ => false,
    };
    if is_allowed {
        return None;
    }
    let topology = config.topology()?;
    let replicas_key = |kind: &str| format!("{kind}.replicas");
    let matches_mode = |group: &&&ModeGroup| topology.mode_line.is_some() && topology.mode == group.mode;
    // Default replica counts don't show which mode was intended.
    let has_explicit_replicas = |group: &&&ModeGroup| {
        group
            .components()
            .any(|kind| replica_count(config, kind) > 0 && config.is_explicit(&replicas_key(kind)))
    };
    let intended = *with_replicas
        .iter()
        .find(matches_mode)
        .or_else(|| with_replicas.iter().find(has_explicit_replicas))?;
    let index = MODE_GROUPS.iter().position(|group| group.mode == intended.mode)?;
    let mode = *versions::mode_names(config.file.release).get(index)?;
    let others =
        with_replicas.iter().filter(|group| group.mode != intended.mode).flat_map(|group| group.components());
    let others = others.filter(|kind| replica_count(config, kind) > 0).map(replicas_key);
    let others: Vec<_> = others.into_iter().collect();
    let mut edits: Vec<_> = others.iter().map(|key| config.set(key, "0")).collect();
    if topology.mode != intended.mode {
        edits.push(config.set("deploymentMode", mode));
    }
    let names = with_replicas.iter().map(|group| group.name).collect::<Vec<_>>().join(" and for ");
    let explicit_key = intended.components().map(replicas_key).find(|key| config.is_explicit(key));
    let args: &TemplateArgs<'_> =
        &[("names", &names), ("wanted", &intended.name), ("mode", &mode), ("others", &format_list(&others))];
    Some(
        config
            .finding_for("CHART-MODES", &explicit_key.unwrap_or_default(), args)
            .with_fix(config.fix(edits)),
    )
}

fn conflicting_autoscalers(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let is_on = |kind: &str, scaler: &str| {
        chart_flag(config, &format!("{kind}.{scaler}.enabled"), false) == Some(true)
    };
    let mut kinds = MODE_GROUPS.iter().flat_map(ModeGroup::components);
    let kind = kinds.find(|kind| is_on(kind, "autoscaling") && is_on(kind, "kedaAutoscaling"))?;
    Some(config.finding_for("CHART-SCALERS", &format!("{kind}.kedaAutoscaling"), &[("pods", &kind)]))
}

fn has_schema(config: &RuleContext<'_>) -> bool {
    ["loki.schemaConfig", "loki.structuredConfig.schema_config"]
        .iter()
        .any(|path| has_non_empty(config, path))
}

fn conflicting_schemas(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let is_test = chart_flag(config, "loki.useTestSchema", false)?;
    (is_test && has_schema(config)).then(|| config.finding_for("CHART-SCHEMA", "loki.useTestSchema", &[]))
}

fn missing_schema(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let is_test = chart_flag(config, "loki.useTestSchema", false)?;
    // A schema under the wrong name is reported by another rule.
    let is_misnamed = has_non_empty(config, "loki.schema_config");
    (!is_test && !has_schema(config) && !is_misnamed && is_complete_file(config))
        .then(|| finding("CHART-SCHEMA/none", None, &[]))
}

fn missing_bucket_names(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let file = config.file;
    let needs_no_buckets = file.has_config_template
        || helm::overrides_config(file.values())
        || chart_flag(config, "minio.enabled", false)?
        || !helm::has_object_store(file.values())?;
    let is_named = |name: &str| has_non_empty(config, &format!("loki.storage.bucketNames.{name}"));
    let has_chunks = ["s3", "bucketnames"]
        .iter()
        .any(|key| has_non_empty(config, &format!("loki.storage_config.aws.{key}")));
    let is_local = file
        .at("loki.rulerConfig.storage.type")
        .is_some_and(|entry| file.tree.node(entry.value.node).text() == Some("local"));
    let missing = [("chunks", has_chunks), ("ruler", is_local)];
    let missing = missing.into_iter().find(|(name, has_other)| !has_other && !is_named(name));
    let (name, _) = missing.filter(|_| !needs_no_buckets && is_complete_file(config))?;
    Some(config.finding_for("CHART-BUCKETS", "loki.storage", &[("name", &name)]))
}

fn missing_max_unavailable(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let values = config.file.values();
    let is_missing = |kind: &&str| {
        versions::find_component(kind).is_some_and(|component| component.needs_budget)
            && replica_count(config, kind) > 1
            && helm::scalar(values, &format!("{kind}.maxUnavailable")).is_none()
    };
    let kinds: Vec<_> = config.topology()?.pods.iter().map(|pods| pods.name).filter(is_missing).collect();
    let first = kinds.first()?;
    let edits = kinds.iter().map(|kind| config.set(&format!("{kind}.maxUnavailable"), "1"));
    let budget_finding =
        config.finding_for("CHART-BUDGET", &format!("{first}.replicas"), &[("pods", &format_list(&kinds))]);
    Some(budget_finding.with_fix(config.fix(edits)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::version::Version;

    #[test]
    fn every_built_in_validation_has_a_check() {
        for (reason, _) in CHECKS {
            assert!(
                versions::rejects(versions::newest(), reason)
                    || versions::rejects(Version::new(6, 55, 0), reason),
                "{reason}"
            );
        }
        let unknown =
            versions::rejection_reasons().find(|reason| CHECKS.iter().all(|(name, _)| name != reason));
        assert_eq!(unknown, None, "has no check");
    }
}
