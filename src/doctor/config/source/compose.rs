//! Finds health checks in a Docker Compose file that keep Loki from starting.

use crate::cluster::version::Version;
use crate::doctor::config::ConfigFinding;
use crate::doctor::config::rules::build_finding;
use crate::doctor::config::syntax::yaml::{NodeId, YamlTree};

/// The first Loki version whose image has no shell and no tools for a health check.
const FIRST_DISTROLESS_VERSION: Version = Version::new(3, 6, 0);

/// Finds problems with the health checks of the Loki services in a compose file.
pub(crate) fn health_check_findings(text: &str) -> Vec<ConfigFinding> {
    let Ok(tree) = YamlTree::parse(text, 0..text.len(), 0) else { return Vec::new() };
    let services = tree.documents.iter().filter_map(|document| tree.own_entry(*document, "services"));
    let entries = services.flat_map(|services| tree.node(services.value.node).entries());
    let mut findings = Vec::new();
    for service in entries {
        let name = crate::doctor::config::value::display_value(&service.key);
        findings.extend(find_readiness_deadlock(&tree, service.value.node, &name));
        findings.extend(find_missing_tool(&tree, service.value.node));
    }
    findings
}

/// Returns the command of a service's health check and its line. `None` unless the service runs a Loki image.
fn find_health_check(tree: &YamlTree, service: NodeId) -> Option<(String, usize)> {
    let test = tree.find(service, "healthcheck.test")?;
    let node = tree.node(test.value.node);
    let items = node.items().iter().filter_map(|item| tree.node(item.node).text());
    let command = node.text().into_iter().chain(items).collect::<Vec<_>>().join(" ");
    tree.text_at(service, "image")?.contains("loki").then_some((command, test.line))
}

/// Reports a `/ready` health check on a service with several replicas.
fn find_readiness_deadlock(tree: &YamlTree, service: NodeId, name: &str) -> Option<ConfigFinding> {
    let (command, line) = find_health_check(tree, service)?;
    let replicas = tree.text_at(service, "deploy.replicas")?.parse::<u32>().ok()?;
    (command.contains("/ready") && replicas > 1)
        .then(|| build_finding("HEALTH-HIDES", Some(line), &[("name", &name)]))
}

/// Reports a health check that uses `wget` or `curl` on an image that has neither.
fn find_missing_tool(tree: &YamlTree, service: NodeId) -> Option<ConfigFinding> {
    let (command, line) = find_health_check(tree, service)?;
    let (_, tag) = tree.text_at(service, "image")?.rsplit_once(':')?;
    let version = Version::from_image_tag(tag)?;
    let tool = ["wget", "curl"].into_iter().find(|tool| command.contains(tool))?;
    (version >= FIRST_DISTROLESS_VERSION)
        .then(|| build_finding("HEALTH-TOOLS", Some(line), &[("tool", &tool)]))
}
