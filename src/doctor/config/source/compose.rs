//! Finds health checks in a compose file that keep Loki from starting.

use crate::doctor::config::Finding;
use crate::doctor::config::rules::finding;
use crate::doctor::config::syntax::yaml::{NodeId, Tree};

/// The first Loki whose image has no shell and no programs for a health check.
const BARE: (u32, u32) = (3, 6);

/// Problems with the health checks of Loki's services.
pub(crate) fn health(text: &str) -> Vec<Finding> {
    let Ok(tree) = Tree::parse(text, 0..text.len(), 0) else { return Vec::new() };
    let services = tree.documents.iter().filter_map(|document| tree.own(*document, "services"));
    let entries = services.flat_map(|services| tree.node(services.value.node).entries());
    let mut findings = Vec::new();
    for service in entries {
        let name = crate::doctor::config::value::shown(&service.key);
        findings.extend(hides(&tree, service.value.node, &name));
        findings.extend(has_no_tools(&tree, service.value.node));
    }
    findings
}

fn text<'t>(tree: &'t Tree, map: NodeId, path: &[&str]) -> Option<&'t str> {
    tree.node(tree.find(map, path)?.value.node).text()
}

/// The words of a health check, and its line.
fn check(tree: &Tree, service: NodeId) -> Option<(String, usize)> {
    let test = tree.find(service, &["healthcheck", "test"])?;
    let node = tree.node(test.value.node);
    let items = node.items().iter().filter_map(|item| tree.node(item.node).text());
    let words = Vec::from_iter(node.text().into_iter().chain(items)).join(" ");
    text(tree, service, &["image"])?.contains("loki").then_some((words, test.line))
}

fn hides(tree: &Tree, service: NodeId, name: &str) -> Option<Finding> {
    let (words, line) = check(tree, service)?;
    let replicas = text(tree, service, &["deploy", "replicas"])?.parse::<u32>().ok()?;
    (words.contains("/ready") && replicas > 1)
        .then(|| finding("HEALTH-HIDES", Some(line), &[("name", &name)]))
}

fn has_no_tools(tree: &Tree, service: NodeId) -> Option<Finding> {
    let (words, line) = check(tree, service)?;
    let (_, tag) = text(tree, service, &["image"])?.rsplit_once(':')?;
    let mut numbers = tag.split(['.', '-']).map(str::parse::<u32>);
    let version = (numbers.next()?.ok()?, numbers.next()?.ok()?);
    let tool = ["wget", "curl"].into_iter().find(|tool| words.contains(tool))?;
    (version >= BARE).then(|| finding("HEALTH-TOOLS", Some(line), &[("tool", &tool)]))
}
