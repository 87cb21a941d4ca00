//! Checks the deployment mode and the network policies in `extraObjects`, and reports input that can only
//! partly be checked: a templated config, or several documents.

use super::{RuleContext, TemplateArgs, build_finding, validate};
use crate::Severity::{Act, Look, Note};
use crate::helm::versions;
use crate::value::display_value;
use crate::{ConfigFinding, DeploymentMode, helm};

pub(super) fn check(context: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    findings.extend(check_simple_scalable(context));
    findings.extend(check_deploys_nothing(context));
    findings.extend(check_udp_only_policy(context));
    if context.file.has_config_template {
        findings.push(context.finding_for("CONFIG-TEXT", "loki.config", &[]));
    }
    if let count @ 2.. = context.file.tree.non_empty_documents().len()
        && context.file.startup.files.len() <= 1
    {
        findings.push(build_finding("DOCUMENTS", None, &[("count", &count)]));
    }
}

fn check_simple_scalable(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let severity = match context.file.loki_version {
        Some(version) if version >= (4, 0) => Act,
        Some(version) if version >= (3, 8) => Look,
        _ => Note,
    };
    if let Some(topology) = context.topology() {
        let is_explicitly_scalable =
            topology.mode == DeploymentMode::SimpleScalable && topology.mode_line.is_some();
        // On Loki 4, it also counts if the mode is the chart's default, or if a migration has left some of its pods.
        let has_doomed_pods = severity == Act
            && topology.pods.iter().any(|pods| matches!(pods.name, "read" | "write" | "backend"));
        let rule = if has_doomed_pods { "SCALABLE-GONE/stops" } else { "SCALABLE-GONE" };
        return (is_explicitly_scalable || has_doomed_pods)
            .then(|| ConfigFinding { severity, ..context.finding_for(rule, "deploymentMode", &[]) });
    }
    // Processes that share a configuration each have a target of their own.
    let of_ingesters = if severity == Act { context.file.startup.ingester_target.as_deref() } else { None };
    let target = context.text("target").or(of_ingesters)?;
    let target = target.split(',').find(|target| matches!(target.trim(), "read" | "write" | "backend"))?;
    Some(ConfigFinding {
        severity,
        ..context.finding_for("SCALABLE-GONE/target", "target", &[("target", &target)])
    })
}

/// Reports values that deploy no pods, such as an unknown mode. Helm reports no error for them.
fn check_deploys_nothing(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let (values, chart_version) = (context.file.values(), context.file.chart_version);
    let name = helm::mode_name(values, chart_version).filter(|_| context.is_helm())?;
    let modes = versions::mode_names(chart_version);
    let single_binary_mode = *modes.first()?;
    let (rule, suggestion) = match versions::find_mode(chart_version, name) {
        None if name.is_empty() => ("CHART-EMPTY", None),
        None => ("CHART-EMPTY/unknown", suggest_mode(name, &modes)),
        // Nothing to report if there is an object store, if the mode has a single binary, or if Helm rejects
        // these values, which the `validate` module reports.
        Some(mode)
            if helm::has_object_store(values) != Some(false)
                || mode.pods.iter().any(|component| component == "singleBinary")
                || validate::check_object_store(context).is_some() =>
        {
            return None;
        }
        Some(_) => ("CHART-EMPTY/disk", Some(single_binary_mode)),
    };
    let (version_text, mode, modes) = (chart_version.to_string(), display_value(name), modes.join(", "));
    let args: &TemplateArgs<'_> =
        &[("release", &version_text), ("mode", &mode), ("modes", &modes), ("single", &single_binary_mode)];
    let fix = suggestion.and_then(|mode| context.fix_value("deploymentMode", mode));
    Some(context.finding_for(rule, "deploymentMode", args).with_fix(fix))
}

fn suggest_mode<'m>(name: &str, modes: &[&'m str]) -> Option<&'m str> {
    const MODE_KEYWORDS: [&[&str]; 3] =
        [&["mono", "single", "binary", "all"], &["scal", "simple", "ssd"], &["distr", "micro"]];
    let name = name.to_ascii_lowercase();
    let index =
        MODE_KEYWORDS.iter().position(|keywords| keywords.iter().any(|keyword| name.contains(keyword)))?;
    modes.get(index).copied()
}

/// Reports a NetworkPolicy in `extraObjects` that opens the gossip port for UDP only, although Loki gossips
/// over TCP.
fn check_udp_only_policy(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let tree = &context.file.tree;
    let objects = tree.items_at(context.file.root, "extraObjects");
    let policies = objects.filter(|object| tree.own_text(*object, "kind") == Some("NetworkPolicy"));
    let rules =
        policies.flat_map(|it| tree.items_at(it, "spec.ingress").chain(tree.items_at(it, "spec.egress")));
    let ports = rules.flat_map(|rule| tree.items_at(rule, "ports"));
    let gossip_ports: Vec<_> = ports.filter(|port| tree.own_text(*port, "port") == Some("7946")).collect();
    let udp_port =
        gossip_ports.iter().copied().find(|port| tree.own_text(*port, "protocol") == Some("UDP"))?;
    let has_tcp =
        gossip_ports.iter().any(|port| matches!(tree.own_text(*port, "protocol"), None | Some("TCP")));
    let entry = tree.own_entry(udp_port, "protocol").filter(|_| !has_tcp)?;
    let edits = gossip_ports
        .iter()
        .map(|port| context.editor().replace_value(tree.node_at(*port, "protocol")?, "TCP"));
    Some(build_finding("POLICY-UDP", Some(entry.line), &[]).with_fix(context.build_fix(edits)))
}
