//! Checks deployment modes and the chart's extras.

use super::{RuleContext, TemplateArgs, finding, validate};
use crate::doctor::config::Severity::{Act, Look, Note};
use crate::doctor::config::helm::versions;
use crate::doctor::config::syntax::yaml::NodeId;
use crate::doctor::config::value::display_value;
use crate::doctor::config::{ConfigFinding, Mode, helm};

pub(super) fn check(config: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    findings.extend(simple_scalable_deprecated(config));
    findings.extend(deploys_nothing(config));
    findings.extend(udp_only_policy(config));
    findings.extend(config_is_template(config));
    findings.extend(multiple_documents(config));
}

fn simple_scalable_deprecated(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    if let Some(topology) = config.topology() {
        let severity = match topology.version {
            Some(version) if version >= (4, 0) => Act,
            Some(version) if version >= (3, 8) => Look,
            _ => Note,
        };
        let is_set = topology.mode == Mode::SimpleScalable && topology.mode_line.is_some();
        return is_set.then(|| ConfigFinding {
            severity,
            ..config.finding_for("SCALABLE-GONE", "deploymentMode", &[])
        });
    }
    let target = config.text("target")?;
    let target = target.split(',').find(|target| matches!(target.trim(), "read" | "write" | "backend"))?;
    Some(config.finding_for("SCALABLE-GONE/target", "target", &[("target", &target)]))
}

/// For an unknown mode, Helm reports no error and deploys no pods.
fn deploys_nothing(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let (values, release) = (config.file.values(), config.file.release);
    let name = helm::mode_name(values, release).filter(|_| config.is_helm())?;
    let modes = versions::mode_names(release);
    let single_binary_mode = *modes.first()?;
    let (rule, suggestion) = match versions::find_mode(release, name) {
        None if name.is_empty() => ("CHART-EMPTY", None),
        None => ("CHART-EMPTY/unknown", suggest_mode(name, &modes)),
        // With other replica counts, Helm rejects these values instead, which `validate` reports.
        Some(mode)
            if helm::has_object_store(values) != Some(false)
                || mode.pods.iter().any(|kind| kind == "singleBinary")
                || validate::replicas_need_object_store(config).is_some() =>
        {
            return None;
        }
        Some(_) => ("CHART-EMPTY/disk", Some(single_binary_mode)),
    };
    let (release, mode, modes) = (release.to_string(), display_value(name), modes.join(", "));
    let args: &TemplateArgs<'_> =
        &[("release", &release), ("mode", &mode), ("modes", &modes), ("single", &single_binary_mode)];
    let fix = suggestion.and_then(|mode| config.fix_value("deploymentMode", mode));
    Some(config.finding_for(rule, "deploymentMode", args).with_fix(fix))
}

fn suggest_mode<'m>(name: &str, modes: &[&'m str]) -> Option<&'m str> {
    const MODE_KEYWORDS: [&[&str]; 3] =
        [&["mono", "single", "binary", "all"], &["scal", "simple", "ssd"], &["distr", "micro"]];
    let name = name.to_ascii_lowercase();
    let index =
        MODE_KEYWORDS.iter().position(|keywords| keywords.iter().any(|keyword| name.contains(keyword)))?;
    modes.get(index).copied()
}

/// Finds a NetworkPolicy in `extraObjects` that opens the gossip port for UDP only, although Loki gossips
/// over TCP.
fn udp_only_policy(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let tree = &config.file.tree;
    let objects = config.file.at("extraObjects")?.value.node;
    let policies = tree.node(objects).items().iter().map(|item| item.node).filter(|object| {
        let kind = tree.own_entry(*object, "kind").and_then(|entry| tree.node(entry.value.node).text());
        kind == Some("NetworkPolicy")
    });
    let mut ports = Vec::new();
    for policy in policies {
        for direction in ["ingress", "egress"] {
            let Some(rules) = tree.find(policy, &["spec", direction]) else { continue };
            for rule in tree.node(rules.value.node).items() {
                let Some(list) = tree.own_entry(rule.node, "ports") else { continue };
                ports.extend(tree.node(list.value.node).items().iter().map(|item| item.node));
            }
        }
    }
    let text = |port: NodeId, key: &str| {
        tree.own_entry(port, key).and_then(|entry| tree.node(entry.value.node).text())
    };
    let gossip_ports: Vec<_> = ports.into_iter().filter(|port| text(*port, "port") == Some("7946")).collect();
    let udp_port = gossip_ports.iter().copied().find(|port| text(*port, "protocol") == Some("UDP"))?;
    let has_tcp = gossip_ports.iter().any(|port| matches!(text(*port, "protocol"), None | Some("TCP")));
    if has_tcp {
        return None;
    }
    let entry = tree.own_entry(udp_port, "protocol")?;
    let edits = gossip_ports
        .iter()
        .map(|port| config.editor().replace(tree.node(tree.own_entry(*port, "protocol")?.value.node), "TCP"));
    Some(finding("POLICY-UDP", Some(entry.line), &[]).with_fix(config.fix(edits)))
}

fn config_is_template(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    config.file.has_config_template.then(|| config.finding_for("CONFIG-TEXT", "loki.config", &[]))
}

fn multiple_documents(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let others = config.file.other_documents;
    (others > 0).then(|| finding("DOCUMENTS", None, &[("count", &(others + 1))]))
}
