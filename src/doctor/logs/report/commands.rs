//! Commands that can be pasted as they are: for the pod that an incident is about, in the place where its logs are from.

use crate::cluster::platform::{Place, Tool, is_namespace, is_pod};
use crate::doctor::logs::analysis::Analysis;
use crate::doctor::logs::model::Incident;
use crate::doctor::logs::parse::envelope::Unwrapped;
use crate::doctor::logs::parse::fields::Fields;
use crate::doctor::logs::parse::kubernetes_events;

/// The DNS server of Docker's own networks.
const DNS_OF_DOCKER: &str = "127.0.0.11:53";

/// The placeholder for the name of a pod in a command, and the signs that it follows.
const POD: &str = "POD";
const BEFORE: [char; 2] = [' ', '/'];

impl Analysis<'_> {
    /// Notes where a line is from, until that is known. `new` has its fields if its message is new: a repeated one says no more
    /// about the place.
    pub(crate) fn note_place(&mut self, unwrapped: &Unwrapped, new: Option<&Fields<'_>>) {
        let place = &mut self.totals.place;
        if place.namespace.is_some() {
            return;
        }
        let values = || new.into_iter().flat_map(|fields| &fields.pairs).map(|(_, value)| value);
        let texts = || values().chain(new.map(|fields| &fields.msg)).map(|text| &**text);
        let event = || kubernetes_events::read(&new.filter(|fields| !fields.structured)?.msg)?.namespace;
        let namespace = unwrapped.place.namespace.as_deref().filter(|name| is_namespace(name));
        let namespace = namespace.or_else(|| texts().find_map(Place::namespace_in)).or_else(event);
        if let Some(namespace) = namespace {
            (place.tool, place.namespace) = (Some(Tool::Kubectl), Some(namespace.to_owned()));
        } else if place.tool.is_none() {
            let is_docker = || texts().any(|text: &str| text.contains(DNS_OF_DOCKER)).then_some(Tool::Docker);
            place.tool = unwrapped.place.tool.or_else(is_docker);
        }
    }
}

/// Writes the commands of an incident for its pod and its place.
pub(crate) fn fit(analysis: &Analysis<'_>, incident: &mut Incident) {
    let event = incident.evidence.iter().find_map(|line| kubernetes_events::read(&line.text));
    let own = incident.pods.first().filter(|pod| {
        let is_named = |name: &str| analysis.named(name).any(|one| one.is_pod || one.own_name.is_some());
        incident.pods.len() == 1 && is_named(pod) && is_pod(pod)
    });
    let pod = event.map(|event| event.pod.to_owned()).or_else(|| own.cloned());
    let texts = [&mut incident.why, &mut incident.check, &mut incident.fix];
    for text in texts.into_iter().chain(&mut incident.until).chain(&mut incident.avoid) {
        if let Some(pod) = &pod {
            for before in BEFORE {
                *text = text.replace(&format!("{before}{POD}"), &format!("{before}{pod}"));
            }
        }
        *text = analysis.totals.place.fit(text);
    }
}
