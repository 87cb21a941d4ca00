//! Checks for values that the chart's validation rejects. Helm reports one error at a time; these checks find
//! all of them.

use super::{RuleContext, TemplateArgs, build_finding};
use crate::base::text::{format_list, plural_without_separators};
use crate::doctor::config::helm::versions;
use crate::doctor::config::{ConfigFinding, DeploymentMode, helm};

pub(super) const VALIDATE_YAML_URL: &str =
    "https://github.com/grafana-community/helm-charts/blob/main/charts/loki/templates/validate.yaml";

/// A check for one of the chart's validation errors. `releases.json` lists the chart versions that raise each
/// error, under its name in `CHECKS`.
type ValidationCheck = fn(&RuleContext<'_>) -> Option<ConfigFinding>;

const CHECKS: [(&str, ValidationCheck); 10] = [
    ("config", check_top_level_config),
    ("canary", check_test_without_canary),
    ("minio", check_deprecated_minio),
    ("disk", check_object_store),
    ("modes", check_conflicting_modes),
    ("scalers", check_autoscalers),
    ("two schemas", check_conflicting_schemas),
    ("no schema", check_missing_schema),
    ("buckets", check_bucket_names),
    ("budgets", check_max_unavailable),
];

/// One of the chart's deployment modes, which determines the components that run.
struct ModeInfo {
    /// The mode as it is described in findings.
    description: &'static str,
    mode: DeploymentMode,
    /// The mode's original name in `releases.json`.
    mode_name: &'static str,
}

/// The deployment modes, in the order of `versions::mode_names`.
const DEPLOYMENT_MODES: [ModeInfo; 3] = [
    ModeInfo {
        description: "a single binary",
        mode: DeploymentMode::SingleBinary,
        mode_name: "SingleBinary",
    },
    ModeInfo {
        description: "SimpleScalable (write, read and backend)",
        mode: DeploymentMode::SimpleScalable,
        mode_name: "SimpleScalable",
    },
    ModeInfo {
        description: "Distributed (ingester, querier and others)",
        mode: DeploymentMode::Distributed,
        mode_name: "Distributed",
    },
];

impl ModeInfo {
    fn components(&self) -> impl Iterator<Item = &'static str> {
        let mode = versions::find_mode(versions::newest_chart_version(), self.mode_name);
        mode.into_iter().flat_map(|mode| &mode.pods).map(String::as_str)
    }
}

pub(super) fn check_all(context: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    let is_validated_by_chart =
        |reason: &str| context.is_helm() && versions::rejects(context.file.chart_version, reason);
    findings.extend(
        CHECKS
            .iter()
            .filter(|(reason, _)| is_validated_by_chart(reason))
            .filter_map(|(_, check)| check(context)),
    );
}

/// The boolean at `path` in the Helm values, or `default` if it isn't set; `None` if its value is unknown.
fn chart_bool(context: &RuleContext<'_>, path: &str, default: bool) -> Option<bool> {
    helm::get_bool(context.file.values(), path, default)
}

fn has_non_empty_value(context: &RuleContext<'_>, path: &str) -> bool {
    helm::get_scalar(context.file.values(), path).is_some_and(|node| node.is_filled())
}

/// Whether the text looks like a complete values file, so that a value missing here is probably also missing
/// for Helm.
fn is_complete_file(context: &RuleContext<'_>) -> bool {
    let mut components = DEPLOYMENT_MODES.iter().flat_map(ModeInfo::components).chain(["deploymentMode"]);
    let has_pods = components.any(|component| context.file.entry_at(component).is_some());
    has_pods && ["loki.storage", "loki.schemaConfig"].iter().any(|path| has_non_empty_value(context, path))
}

fn check_top_level_config(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    has_non_empty_value(context, "config").then(|| context.finding_for("CHART-CONFIG/top", "config", &[]))
}

fn check_test_without_canary(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let (is_canary_enabled, is_test_enabled) =
        (chart_bool(context, "lokiCanary.enabled", true)?, chart_bool(context, "test.enabled", true)?);
    (!is_canary_enabled && is_test_enabled)
        .then(|| context.finding_for("CHART-CANARY", "lokiCanary.enabled", &[]))
}

fn check_deprecated_minio(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let uses_deprecated_minio = chart_bool(context, "minio.enabled", false)?
        && !chart_bool(context, "ignoreMinioDeprecation", false)?;
    uses_deprecated_minio.then(|| context.finding_for("CHART-MINIO", "minio.enabled", &[]))
}

/// Returns a component's replica count from the values, regardless of the deployment mode.
fn replica_count(context: &RuleContext<'_>, component: &str) -> usize {
    helm::configured_replicas(context.file.values(), component).unwrap_or(0)
}

pub(super) fn check_object_store(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let uses_filesystem = helm::has_object_store(context.file.values()) == Some(false);
    let single_binary_count = helm::configured_replicas(context.file.values(), "singleBinary")?;
    let mut other_components = DEPLOYMENT_MODES.iter().skip(1).flat_map(ModeInfo::components);
    let deployed_component = other_components.find(|component| replica_count(context, component) > 0);
    if !uses_filesystem
        || single_binary_count == 1
        || single_binary_count == 0 && deployed_component.is_none()
    {
        return None;
    }
    let key = "loki.storage.type";
    Some(match deployed_component.filter(|_| single_binary_count == 0) {
        Some(component) => {
            let pods =
                plural_without_separators(replica_count(context, component), &format!("{component} pod"));
            let mode =
                versions::mode_names(context.file.chart_version).first().copied().unwrap_or("SingleBinary");
            context.finding_for("CHART-STORAGE", key, &[("pods", &pods), ("mode", &mode)])
        }
        None => context.finding_for("CHART-STORAGE/single", key, &[("single", &single_binary_count)]),
    })
}

fn check_conflicting_modes(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let configured_mode_name = helm::mode_name(context.file.values(), context.file.chart_version)?;
    let active_modes = DEPLOYMENT_MODES
        .iter()
        .filter(|mode_info| mode_info.components().any(|component| replica_count(context, component) > 0));
    let active_modes: Vec<_> = active_modes.into_iter().collect();
    let is_allowed = match active_modes[..] {
        [] | [_] => true,
        [ModeInfo { mode: DeploymentMode::SimpleScalable, .. }, _] => {
            configured_mode_name == "SimpleScalable<->Distributed"
        }
        [_, ModeInfo { mode: DeploymentMode::SimpleScalable, .. }] => {
            configured_mode_name.ends_with("<->SimpleScalable")
        }
        _ => false,
    };
    if is_allowed {
        return None;
    }
    let topology = context.topology()?;
    let replicas_key = |component: &str| format!("{component}.replicas");
    let matches_mode =
        |mode_info: &&&ModeInfo| topology.mode_line.is_some() && topology.mode == mode_info.mode;
    // Only explicit replica counts show which mode was intended; defaults don't.
    let has_explicit_replicas = |mode_info: &&&ModeInfo| {
        mode_info.components().any(|component| {
            replica_count(context, component) > 0 && context.is_explicit(&replicas_key(component))
        })
    };
    let intended = *active_modes
        .iter()
        .find(matches_mode)
        .or_else(|| active_modes.iter().find(has_explicit_replicas))?;
    let index = DEPLOYMENT_MODES.iter().position(|mode_info| mode_info.mode == intended.mode)?;
    let intended_mode_name = *versions::mode_names(context.file.chart_version).get(index)?;
    let conflicting_components = active_modes
        .iter()
        .filter(|mode_info| mode_info.mode != intended.mode)
        .flat_map(|mode_info| mode_info.components());
    let conflicting_keys =
        conflicting_components.filter(|component| replica_count(context, component) > 0).map(replicas_key);
    let conflicting_keys: Vec<_> = conflicting_keys.into_iter().collect();
    let mut edits: Vec<_> = conflicting_keys.iter().map(|key| context.edit_to_set(key, "0")).collect();
    if topology.mode != intended.mode {
        edits.push(context.edit_to_set("deploymentMode", intended_mode_name));
    }
    let descriptions =
        active_modes.iter().map(|mode_info| mode_info.description).collect::<Vec<_>>().join(" and for ");
    let explicit_key = intended.components().map(replicas_key).find(|key| context.is_explicit(key));
    let args: &TemplateArgs<'_> = &[
        ("names", &descriptions),
        ("wanted", &intended.description),
        ("mode", &intended_mode_name),
        ("others", &format_list(&conflicting_keys)),
    ];
    Some(
        context
            .finding_for("CHART-MODES", &explicit_key.unwrap_or_default(), args)
            .with_fix(context.build_fix(edits)),
    )
}

fn check_autoscalers(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let is_scaler_enabled = |component: &str, scaler: &str| {
        chart_bool(context, &format!("{component}.{scaler}.enabled"), false) == Some(true)
    };
    let mut components = DEPLOYMENT_MODES.iter().flat_map(ModeInfo::components);
    let component = components.find(|component| {
        is_scaler_enabled(component, "autoscaling") && is_scaler_enabled(component, "kedaAutoscaling")
    })?;
    Some(context.finding_for(
        "CHART-SCALERS",
        &format!("{component}.kedaAutoscaling"),
        &[("pods", &component)],
    ))
}

fn has_schema(context: &RuleContext<'_>) -> bool {
    ["loki.schemaConfig", "loki.structuredConfig.schema_config"]
        .iter()
        .any(|path| has_non_empty_value(context, path))
}

fn check_conflicting_schemas(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let uses_test_schema = chart_bool(context, "loki.useTestSchema", false)?;
    (uses_test_schema && has_schema(context))
        .then(|| context.finding_for("CHART-SCHEMA", "loki.useTestSchema", &[]))
}

fn check_missing_schema(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let uses_test_schema = chart_bool(context, "loki.useTestSchema", false)?;
    // A schema under the wrong name is reported by another rule.
    let is_misnamed = has_non_empty_value(context, "loki.schema_config");
    (!uses_test_schema && !has_schema(context) && !is_misnamed && is_complete_file(context))
        .then(|| build_finding("CHART-SCHEMA/none", None, &[]))
}

fn check_bucket_names(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let file = context.file;
    let needs_no_buckets = file.has_config_template
        || helm::overrides_config(file.values())
        || chart_bool(context, "minio.enabled", false)?
        || !helm::has_object_store(file.values())?;
    let has_bucket_name =
        |name: &str| has_non_empty_value(context, &format!("loki.storage.bucketNames.{name}"));
    let has_aws_bucket = ["s3", "bucketnames"]
        .iter()
        .any(|key| has_non_empty_value(context, &format!("loki.storage_config.aws.{key}")));
    let is_ruler_local = file.tree.text_at(file.root, "loki.rulerConfig.storage.type") == Some("local");
    let is_ruler_off = chart_bool(context, "ruler.enabled", true) != Some(true);
    let buckets = [("chunks", has_aws_bucket), ("ruler", is_ruler_local || is_ruler_off)];
    let missing =
        buckets.into_iter().find(|(name, has_alternative)| !has_alternative && !has_bucket_name(name));
    let (name, _) = missing.filter(|_| !needs_no_buckets && is_complete_file(context))?;
    Some(context.finding_for("CHART-BUCKETS", "loki.storage", &[("name", &name)]))
}

/// Reports components with several replicas whose PodDisruptionBudget needs `maxUnavailable`, but that don't
/// set it.
fn check_max_unavailable(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let values = context.file.values();
    let lacks_max_unavailable = |component: &&str| {
        versions::find_component(component).is_some_and(|spec| spec.needs_budget)
            && replica_count(context, component) > 1
            && helm::get_scalar(values, &format!("{component}.maxUnavailable")).is_none()
    };
    let components: Vec<_> =
        context.topology()?.pods.iter().map(|pods| pods.name).filter(lacks_max_unavailable).collect();
    let first = components.first()?;
    let edits =
        components.iter().map(|component| context.edit_to_set(&format!("{component}.maxUnavailable"), "1"));
    let budget_finding = context.finding_for(
        "CHART-BUDGET",
        &format!("{first}.replicas"),
        &[("pods", &format_list(&components))],
    );
    Some(budget_finding.with_fix(context.build_fix(edits)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::version::Version;

    #[test]
    fn every_built_in_validation_has_a_check() {
        for (reason, _) in CHECKS {
            assert!(
                versions::rejects(versions::newest_chart_version(), reason)
                    || versions::rejects(Version::new(6, 55, 0), reason),
                "{reason}"
            );
        }
        let unknown =
            versions::rejection_reasons().find(|reason| CHECKS.iter().all(|(name, _)| name != reason));
        assert_eq!(unknown, None, "has no check");
    }
}
