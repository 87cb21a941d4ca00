//! Finds health checks in a Docker Compose file that keep Loki from starting.

use crate::cluster::version::Version;
use crate::doctor::config::ConfigFinding;
use crate::doctor::config::rules::build_finding;
use crate::doctor::config::syntax::yaml::YamlTree;
use crate::doctor::config::value::display_value;

/// The first Loki version whose image has no shell and no tools for a health check.
const FIRST_DISTROLESS_VERSION: Version = Version::new(3, 6, 0);

/// Finds problems with the health checks of the Loki services in a compose file.
pub(crate) fn health_check_findings(text: &str) -> Vec<ConfigFinding> {
    let Ok(tree) = YamlTree::parse(text, 0..text.len()) else { return Vec::new() };
    let services = tree.documents.iter().filter_map(|document| tree.own_entry(*document, "services"));
    let entries = services.flat_map(|services| tree.node(services.value.node).entries());
    let mut findings = Vec::new();
    for entry in entries {
        let service = entry.value.node;
        let Some(image) = tree.text_at(service, "image").filter(|it| it.contains("loki")) else { continue };
        let line = tree.find(service, "healthcheck.test").map(|test| test.line);
        let uses = |word: &str| tree.texts_at(service, "healthcheck.test").any(|part| part.contains(word));
        let replicas = tree.text_at(service, "deploy.replicas").and_then(|count| count.parse::<u32>().ok());
        if uses("/ready") && replicas > Some(1) {
            findings.push(build_finding("HEALTH-HIDES", line, &[("name", &display_value(&entry.key))]));
        }
        let version = image.rsplit_once(':').and_then(|(_, tag)| Version::from_image_tag(tag));
        if version >= Some(FIRST_DISTROLESS_VERSION)
            && let Some(tool) = ["wget", "curl"].into_iter().find(|tool| uses(tool))
        {
            findings.push(build_finding("HEALTH-TOOLS", line, &[("tool", &tool)]));
        }
    }
    findings
}
