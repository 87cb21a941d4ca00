//! Makes the commands in advice ready to paste, by filling in the incident's pod and adapting them to the
//! platform that the logs come from.

use crate::cluster::platform::{Platform, PlatformCli, is_valid_namespace, is_valid_pod_name};
use crate::doctor::logs::analysis::LogAnalysis;
use crate::doctor::logs::model::Incident;
use crate::doctor::logs::parse::envelope::UnwrappedLine;
use crate::doctor::logs::parse::fields::LogFields;
use crate::doctor::logs::parse::kubernetes_events;

/// The embedded DNS server of Docker networks.
const DOCKER_DNS_ADDR: &str = "127.0.0.11:53";

/// The placeholder for a pod name in a command. It is only replaced if it follows one of
/// `PLACEHOLDER_PREFIXES`.
const POD_PLACEHOLDER: &str = "POD";
const PLACEHOLDER_PREFIXES: [char; 2] = [' ', '/'];

impl LogAnalysis<'_> {
    /// Searches a line for the platform and the namespace, unless both are already known. `new_fields` is
    /// `None` for a repeated message, which can't reveal anything new.
    pub(crate) fn detect_platform(&mut self, unwrapped: &UnwrappedLine, new_fields: Option<&LogFields<'_>>) {
        let platform = &mut self.totals.place;
        if platform.namespace.is_some() {
            return;
        }
        let values = || new_fields.into_iter().flat_map(|fields| &fields.pairs).map(|(_, value)| value);
        let texts = || values().chain(new_fields.map(|fields| &fields.msg)).map(|text| &**text);
        let event_namespace =
            || kubernetes_events::parse(&new_fields.filter(|fields| !fields.is_structured)?.msg)?.namespace;
        let namespace = unwrapped.platform.namespace.as_deref().filter(|name| is_valid_namespace(name));
        let namespace =
            namespace.or_else(|| texts().find_map(Platform::find_namespace)).or_else(event_namespace);
        if let Some(namespace) = namespace {
            (platform.tool, platform.namespace) = (Some(PlatformCli::Kubectl), Some(namespace.to_owned()));
        } else if platform.tool.is_none() {
            let docker_tool =
                || texts().any(|text: &str| text.contains(DOCKER_DNS_ADDR)).then_some(PlatformCli::Docker);
            platform.tool = unwrapped.platform.tool.or_else(docker_tool);
        }
    }
}

/// Adapts the commands in an incident to its pod and platform.
pub(crate) fn adapt_commands(analysis: &LogAnalysis<'_>, incident: &mut Incident) {
    let event = incident.evidence.iter().find_map(|line| kubernetes_events::parse(&line.text));
    let only_pod = incident.pods.first().filter(|pod| {
        let is_named = |name: &str| {
            analysis.processes_of_pod(name).any(|process| process.is_pod || process.logged_name.is_some())
        };
        incident.pods.len() == 1 && is_named(pod) && is_valid_pod_name(pod)
    });
    let pod = event.map(|event| event.pod.to_owned()).or_else(|| only_pod.cloned());
    let texts = [&mut incident.why, &mut incident.check, &mut incident.fix];
    for text in texts.into_iter().chain(&mut incident.until).chain(&mut incident.avoid) {
        if let Some(pod) = &pod {
            for prefix in PLACEHOLDER_PREFIXES {
                *text = text.replace(&format!("{prefix}{POD_PLACEHOLDER}"), &format!("{prefix}{pod}"));
            }
        }
        *text = analysis.totals.place.adapt_to_platform(text);
    }
}
