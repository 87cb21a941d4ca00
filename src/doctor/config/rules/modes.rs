//! Checks deployment modes and the chart's extras.

use super::{Config, Words, finding, validate};
use crate::doctor::config::Severity::{Act, Look, Note};
use crate::doctor::config::helm::versions;
use crate::doctor::config::syntax::yaml::NodeId;
use crate::doctor::config::value::shown;
use crate::doctor::config::{Finding, Mode, helm};

pub(super) fn find(config: &Config<'_>, findings: &mut Vec<Finding>) {
    findings.extend(scalable(config));
    findings.extend(nothing(config));
    findings.extend(udp(config));
    findings.extend(own_text(config));
    findings.extend(other_documents(config));
}

fn scalable(config: &Config<'_>) -> Option<Finding> {
    if let Some(topology) = config.topology() {
        let severity = match topology.version {
            Some(version) if version >= (4, 0) => Act,
            Some(version) if version >= (3, 8) => Look,
            _ => Note,
        };
        let is_set = topology.mode == Mode::SimpleScalable && topology.mode_line.is_some();
        return is_set.then(|| Finding { severity, ..config.found("SCALABLE-GONE", "deploymentMode", &[]) });
    }
    let target = config.text("target")?;
    let target = target.split(',').find(|target| matches!(target.trim(), "read" | "write" | "backend"))?;
    Some(config.found("SCALABLE-GONE/target", "target", &[("target", &target)]))
}

/// Helm deploys a mode that it does not know without any error, and without any pod.
fn nothing(config: &Config<'_>) -> Option<Finding> {
    let (values, release) = (config.file.values(), config.file.release);
    let name = helm::mode_name(values, release).filter(|_| config.is_helm())?;
    let modes = versions::modes(release);
    let single = *modes.first()?;
    let (rule, meant) = match versions::mode(release, name) {
        None if name.is_empty() => ("CHART-EMPTY", None),
        None => ("CHART-EMPTY/unknown", meant(name, &modes)),
        // With other numbers of replicas Helm refuses the same values.
        Some(mode)
            if helm::has_object_store(values) != Some(false)
                || mode.pods.iter().any(|kind| kind == "singleBinary")
                || validate::disk(config).is_some() =>
        {
            return None;
        }
        Some(_) => ("CHART-EMPTY/disk", Some(single)),
    };
    let (release, mode, modes) = (versions::shown(release), shown(name), modes.join(", "));
    let words: &Words<'_> = &[("release", &release), ("mode", &mode), ("modes", &modes), ("single", &single)];
    let fix = meant.and_then(|mode| config.fix_by("deploymentMode", mode));
    Some(config.found(rule, "deploymentMode", words).fixed_by(fix))
}

/// The mode that was most likely meant.
fn meant<'m>(name: &str, modes: &[&'m str]) -> Option<&'m str> {
    const WORDS: [&[&str]; 3] =
        [&["mono", "single", "binary", "all"], &["scal", "simple", "ssd"], &["distr", "micro"]];
    let name = name.to_ascii_lowercase();
    let place = WORDS.iter().position(|words| words.iter().any(|word| name.contains(word)))?;
    modes.get(place).copied()
}

/// Finds a policy among the extra objects that opens the port for the wrong protocol.
fn udp(config: &Config<'_>) -> Option<Finding> {
    let tree = &config.file.tree;
    let objects = config.file.at("extraObjects")?.value.node;
    let policies = tree.node(objects).items().iter().map(|item| item.node).filter(|object| {
        let kind = tree.own(*object, "kind").and_then(|entry| tree.node(entry.value.node).text());
        kind == Some("NetworkPolicy")
    });
    let mut ports = Vec::new();
    for policy in policies {
        for direction in ["ingress", "egress"] {
            let Some(rules) = tree.find(policy, &["spec", direction]) else { continue };
            for rule in tree.node(rules.value.node).items() {
                let Some(list) = tree.own(rule.node, "ports") else { continue };
                ports.extend(tree.node(list.value.node).items().iter().map(|item| item.node));
            }
        }
    }
    let text =
        |port: NodeId, key: &str| tree.own(port, key).and_then(|entry| tree.node(entry.value.node).text());
    let gossip = Vec::from_iter(ports.into_iter().filter(|port| text(*port, "port") == Some("7946")));
    let udp = gossip.iter().copied().find(|port| text(*port, "protocol") == Some("UDP"))?;
    let has_tcp = gossip.iter().any(|port| matches!(text(*port, "protocol"), None | Some("TCP")));
    if has_tcp {
        return None;
    }
    let entry = tree.own(udp, "protocol")?;
    let edits = gossip
        .iter()
        .map(|port| config.editor().replace(tree.node(tree.own(*port, "protocol")?.value.node), "TCP"));
    Some(finding("POLICY-UDP", Some(entry.line), &[]).fixed_by(config.fix(edits)))
}

fn own_text(config: &Config<'_>) -> Option<Finding> {
    config.file.has_own_text.then(|| config.found("CONFIG-TEXT", "loki.config", &[]))
}

fn other_documents(config: &Config<'_>) -> Option<Finding> {
    let others = config.file.other_documents;
    (others > 0).then(|| finding("DOCUMENTS", None, &[("count", &(others + 1))]))
}
