//! Finds health checks in a Docker Compose file that keep Loki from starting.

use super::build_finding;
use crate::ConfigFinding;
use crate::source::service::{ImageVersion, LokiService};
use crate::value::display_value;

/// The first Loki version whose image has no shell and no tools for a health check.
const FIRST_DISTROLESS_VERSION: (u32, u32) = (3, 6);

pub(crate) fn check(services: &[LokiService]) -> Vec<ConfigFinding> {
    let findings = services.iter().flat_map(|service| [check_hidden_tasks(service), check_tool(service)]);
    let mut findings: Vec<_> = findings.flatten().collect();
    // Several services may share one health check through an anchor.
    findings.dedup();
    findings
}

fn check_hidden_tasks(service: &LokiService) -> Option<ConfigFinding> {
    let health_check = service.health_check.as_ref()?;
    if !health_check.asks_ready || service.replicas <= Some(1) {
        return None;
    }
    let rule = if health_check.is_for_swarm { "HEALTH-HIDES" } else { "HEALTH-HIDES/maybe" };
    Some(build_finding(rule, Some(health_check.line), &[("name", &display_value(service.hosts.first()?))]))
}

fn check_tool(service: &LokiService) -> Option<ConfigFinding> {
    let health_check = service.health_check.as_ref()?;
    let rule = match service.version {
        ImageVersion::Known(version) if version >= FIRST_DISTROLESS_VERSION => "HEALTH-TOOLS",
        ImageVersion::Floating => "HEALTH-TOOLS/maybe",
        ImageVersion::Known(_) | ImageVersion::Custom => return None,
    };
    Some(build_finding(rule, Some(health_check.line), &[("tool", &health_check.tool?)]))
}
