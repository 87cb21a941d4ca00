//! Checks for values that the chart's validation rejects. Helm reports one error at a time; these checks find
//! all of them.

use ringside_engine::base::text::{format_list, plural_without_separators};

use super::{RuleContext, TemplateArgs, build_finding};
use crate::helm::versions;
use crate::{ConfigFinding, DeploymentMode, helm};

pub(super) const VALIDATE_YAML_URL: &str =
    "https://github.com/grafana-community/helm-charts/blob/main/charts/loki/templates/validate.yaml";

/// A check for one of the chart's validation errors. `releases.json` lists the chart versions that raise each
/// error, under its name in `CHECKS`.
type ValidationCheck = fn(&RuleContext<'_>) -> Option<ConfigFinding>;

const CHECKS: [(&str, ValidationCheck); 9] = [
    ("config", check_top_level_config),
    ("disk", check_object_store),
    ("modes", check_conflicting_modes),
    ("scalers", check_autoscalers),
    ("two schemas", check_conflicting_schemas),
    ("no schema", check_missing_schema),
    ("buckets", check_bucket_section),
    ("bucket names", check_bucket_names),
    ("budgets", check_max_unavailable),
];

/// The deployment modes in the order of `versions::mode_names`, each as it is described in findings.
const MODES: [(DeploymentMode, &str); 3] = [
    (DeploymentMode::SingleBinary, "a single binary"),
    (DeploymentMode::SimpleScalable, "SimpleScalable (write, read and backend)"),
    (DeploymentMode::Distributed, "Distributed (ingester, querier and others)"),
];

/// The components of all modes, each after the index of its mode in `MODES`.
fn components() -> impl Iterator<Item = (usize, &'static str)> {
    let newest = versions::newest_chart_version();
    let modes =
        versions::mode_names(newest).into_iter().filter_map(move |it| versions::find_mode(newest, it));
    modes.enumerate().flat_map(|(index, mode)| mode.pods.iter().map(move |name| (index, name.as_str())))
}

pub(super) fn check_all(context: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    for (reason, check) in CHECKS {
        if context.is_helm() && versions::rejects(context.file.chart_version, reason) {
            findings.extend(check(context));
        }
    }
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
    let mut components = components().map(|(_, name)| name).chain(["deploymentMode"]);
    let has_pods = components.any(|component| context.file.entry_at(component).is_some());
    let has_storage =
        ["loki.storage", "loki.schemaConfig"].iter().any(|path| has_non_empty_value(context, path));
    has_storage && (has_pods || context.file.layering.has_installer)
}

fn check_top_level_config(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    has_non_empty_value(context, "config").then(|| context.finding_for("CHART-CONFIG/top", "config", &[]))
}

/// Returns a component's replica count from the values, regardless of the deployment mode.
fn replica_count(context: &RuleContext<'_>, component: &str) -> usize {
    helm::configured_replicas(context.file.values(), component).unwrap_or(0)
}

pub(super) fn check_object_store(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let uses_filesystem = helm::has_object_store(context.file.values()) == Some(false);
    let single_binary_count = helm::configured_replicas(context.file.values(), "singleBinary")?;
    let mut other_components = components().map(|(_, name)| name).filter(|name| *name != "singleBinary");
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
    let active = components().filter(|(_, name)| replica_count(context, name) > 0);
    let active: Vec<_> = active.map(|(mode, name)| (mode, format!("{name}.replicas"))).collect();
    let mut active_modes: Vec<_> = active.iter().map(|(mode, _)| MODES[*mode]).collect();
    active_modes.dedup();
    let is_allowed = match active_modes[..] {
        [] | [_] => true,
        [(DeploymentMode::SimpleScalable, _), _] => configured_mode_name == "SimpleScalable<->Distributed",
        [_, (DeploymentMode::SimpleScalable, _)] => configured_mode_name.ends_with("<->SimpleScalable"),
        _ => false,
    };
    if is_allowed {
        return None;
    }
    let topology = context.topology()?;
    let named =
        active.iter().find(|(mode, _)| topology.mode_line.is_some() && topology.mode == MODES[*mode].0);
    // Only explicit replica counts show which mode was intended; defaults don't.
    let &(intended, _) = named.or_else(|| active.iter().find(|(_, key)| context.is_explicit(key)))?;
    let (intended_mode, description) = MODES[intended];
    let mode_name = *versions::mode_names(context.file.chart_version).get(intended)?;
    let others: Vec<_> = active.iter().filter(|(mode, _)| *mode != intended).map(|(_, key)| key).collect();
    let mut edits: Vec<_> = others.iter().map(|key| context.edit_to_set(key, "0")).collect();
    if topology.mode != intended_mode {
        edits.push(context.edit_to_set("deploymentMode", mode_name));
    }
    let names = active_modes.iter().map(|(_, text)| *text).collect::<Vec<_>>().join(" and for ");
    let own = components().filter(|(mode, _)| *mode == intended);
    let key = own.map(|(_, name)| format!("{name}.replicas")).find(|key| context.is_explicit(key));
    let args: &TemplateArgs<'_> = &[
        ("names", &names),
        ("wanted", &description),
        ("mode", &mode_name),
        ("others", &format_list(&others)),
    ];
    Some(
        context.finding_for("CHART-MODES", &key.unwrap_or_default(), args).with_fix(context.build_fix(edits)),
    )
}

fn check_autoscalers(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let is_scaler_enabled = |component: &str, scaler: &str| {
        chart_bool(context, &format!("{component}.{scaler}.enabled"), false) == Some(true)
    };
    let mut components = components().map(|(_, name)| name);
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

/// Older charts take any names, and only fail if there are none.
fn check_bucket_section(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    if helm::get_scalar(context.file.values(), "loki.storage.bucketNames").is_some() {
        return None;
    }
    check_bucket_names(context)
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
    use ringside_cluster::version::Version;

    use super::*;

    #[test]
    fn every_built_in_validation_has_a_check() {
        for (reason, _) in CHECKS {
            assert!(
                versions::rejects(versions::newest_chart_version(), reason)
                    || [44, 55].into_iter().any(|minor| versions::rejects(Version::new(6, minor, 0), reason)),
                "{reason}"
            );
        }
        let tables: serde_json::Value = serde_json::from_str(include_str!("../helm/releases.json")).unwrap();
        let mut reasons =
            tables["refusals"].as_array().unwrap().iter().map(|it| it["value"].as_str().unwrap());
        let is_in_table = |reason| include_str!("rules.json").contains(&format!("\"{reason} is refused"));
        let unknown =
            reasons.find(|reason| !is_in_table(*reason) && CHECKS.iter().all(|(name, _)| name != reason));
        assert_eq!(unknown, None, "has no check");
    }
}
