//! Suggests the next step for a pod that is down, starting or missing from the ring.

use ringside_cluster::access::failure::host_of;
use ringside_cluster::access::request_error::RequestError;
use ringside_cluster::command::{Action, Command, Runtime};
use ringside_cluster::pod_list::ListedPod;
use ringside_finding::{Diagnostic, DiagnosticStep, FindingKind as Kind};

use super::reasons::{self, CauseLocation, PodReason};
use crate::rings::ProcessEvidence;
use crate::rings::facts::instances::{InstanceEvidence, find_instance};
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::wording::fetch_all_rings_step;
use crate::role;
use crate::runbook::Runbook;

/// The step that shows why a pod is down or has restarted, beyond its status in Kubernetes. `None` if the pod
/// is running and hasn't restarted.
pub(crate) fn step_for_pod(pod: &ListedPod, name: &str) -> Option<DiagnosticStep> {
    if pod.is_down.is_none() && !pod.has_restarted() {
        return None;
    }
    let PodReason { look: step_template, at: location, .. } = reasons::lookup(pod);
    let description = step_template.replace("{}", name);
    if pod.is_described && *location == CauseLocation::Events {
        return Some(DiagnosticStep::in_words(format!(
            "{description}. The events at the end of its description say so"
        )));
    }
    let command = |action| command_for(pod, name, action);
    let last_lines = match &pod.container {
        Some(container) => command(Action::LastLines).with_container(container),
        None => command(Action::LastLines),
    };
    let step = DiagnosticStep::in_words(description);
    Some(match location {
        CauseLocation::Log => step.then(last_lines),
        CauseLocation::LogAndLimits => step.then(last_lines).then(command(Action::MemoryLimit)),
        CauseLocation::Events | CauseLocation::Start => step.then(command(Action::Describe)),
        CauseLocation::Owner => step.then(command(Action::ListEvents)),
        CauseLocation::Node => step.then(command(Action::Locate)).then(command(Action::ListNodes)),
        CauseLocation::List => step.then(command(Action::ListPods)),
        CauseLocation::Known => step,
    })
}

/// A command for a listed pod. The list may span several namespaces.
pub(crate) fn command_for(pod: &ListedPod, name: &str, action: Action) -> Command {
    action.on(name).with_namespace(pod.place.namespace.as_deref().unwrap_or_default())
}

impl ClusterEvidence<'_> {
    /// The step that replaces a finding's first step if the user has already pasted that step's output.
    pub(crate) fn step_beyond_inputs(
        &self,
        found: &Diagnostic<'_>,
        config_count: usize,
    ) -> Option<DiagnosticStep> {
        let census = &self.census;

        // `check -n` reads the configurations of both sides, and a difference is a finding of its own.
        if census.live.is_some() && config_count > 1 && found.step.is(Action::AllClusterLabels) {
            let step = "See whether a NetworkPolicy keeps the pods from each other’s port 7946";
            return Some(DiagnosticStep::new(step, Action::ListNetworkPolicies));
        }
        let mut timed_out = self
            .instances
            .iter()
            .filter(|instance| instance.connection_failure() == Some(RequestError::TimedOut));
        if let Some(InstanceEvidence { id, .. }) =
            timed_out.find(|it| census.is_running(&it.id) && asks_why_it_is_down(&found.step, &it.id))
        {
            let step = format!("{id} is running, but doesn’t respond. Look at its node and its events");
            return Some(DiagnosticStep::new(step, Action::Describe.on(id)));
        }
        let wants_rings = found.step.is(Action::AllRings) || found.step.is(Action::AllRingsAgain);
        if wants_rings && census.is_polled && !census.were_all_queried() {
            return Some(DiagnosticStep::in_words(
                "Add the address of each ingester and distributor that is missing above. In Kubernetes, \
                 `ringside serve -n NAMESPACE` watches them all",
            ));
        }
        // Only `check` counts requests without polling, so the user has it at hand.
        let is_check_of_address = census.traffic.is_some() && !census.is_polled && !census.is_snapshot();
        if wants_rings && is_check_of_address && self.environment.runtime == Some(Runtime::Kubernetes) {
            return Some(DiagnosticStep::in_words("To ask every pod, run `ringside check -n NAMESPACE`"));
        }
        let asks_for_rings = found.step.is(Action::AllRings) && census.were_all_queried();
        // A list may lack the addresses, and those are what two entries with one address are checked by.
        let asks_for_pods =
            found.step.is(Action::ListPods) && census.has_list() && found.kind != Kind::SharedAddress;
        if !asks_for_rings && !asks_for_pods {
            return None;
        }
        let unverified = self.instances.iter().filter(|instance| instance.is_unverified());
        let unverified = unverified.map(|instance| &*instance.id).filter(|_| asks_for_rings);
        let others = self.processes.iter().map(|process| process.name.as_str());
        let name = unverified.chain(found.subjects.iter().map(String::as_str)).chain(others).next()?;
        Some(if census.contains(name) {
            let verb = if census.live.is_some() { "Read" } else { "Add" };
            DiagnosticStep::new(format!("{verb} the end of the log of {name}"), Action::RecentLines.on(name))
        } else {
            DiagnosticStep::new(
                format!("Find out where {name} runs, because it isn’t among these {{pods}}"),
                Action::FindLokis,
            )
        })
    }

    /// Whether a pod is of the same StatefulSet as an entry, like `loki-write-0` and `loki-write-1`.
    pub(crate) fn is_named_like_ingester(&self, name: &str) -> bool {
        let mut sets = self.instances.iter().filter_map(|instance| Some(instance.id.rsplit_once('-')?.0));
        name.rsplit_once('-').is_some_and(|(own, _)| sets.any(|set| set == own))
    }

    /// The next step when an ingester seems to be missing, but no response says which one.
    pub(crate) fn missing_pods_step(&self) -> DiagnosticStep {
        if !self.census.has_list() && !self.processes.iter().any(ProcessEvidence::has_only_pod_status) {
            return DiagnosticStep::new("See whether all ingesters are running", Action::ListPods);
        }
        // The user already gave a pod list. If a pod is running but isn't in any ring, its log says why.
        let is_missing =
            |name: &str| find_instance(&self.instances, name).is_none() && self.is_named_like_ingester(name);
        let absent = self.processes.iter().find(|it| it.has_only_pod_status() && is_missing(&it.name));
        match absent {
            Some(absent) => DiagnosticStep::new(
                format!("See why {} isn’t in the ring", absent.name),
                Action::RecentLines.on(&absent.name),
            ),
            None if self.instances.iter().any(|instance| instance.is_unverified()) => fetch_all_rings_step(),
            None => {
                DiagnosticStep::new("See whether there should be more ingesters", Action::ListStatefulSets)
            }
        }
    }
}

/// The next step for a lost ingester, which is to find the cause before trying a fix. An ingester that wasn't
/// queried may not really be lost, so in that case the step is to query it.
pub(crate) fn step_for_lost_instance(instance: &InstanceEvidence) -> DiagnosticStep {
    if instance.is_scaled_away() {
        return scale_down_step(&instance.id);
    }
    if instance.may_only_lack_grpc_port() {
        return grpc_port_step(instance);
    }
    if !instance.is_down() && instance.connection_failure().is_none() && !instance.is_starting() {
        return fetch_all_rings_step();
    }
    if let Some(step) = instance.down_pod.as_ref().and_then(|pod| step_for_pod(pod, &instance.id)) {
        return step;
    }
    if instance.is_stopping() {
        return progress_step(&instance.id);
    }
    if instance.is_starting() {
        return DiagnosticStep::new(
            format!("See why {} isn’t ready yet", instance.id),
            Action::Describe.on(&instance.id),
        );
    }
    Runbook::step_to_bring_back(&instance.id)
}

pub(crate) fn scale_down_step(pod: &str) -> DiagnosticStep {
    let description =
        format!("Confirm that the StatefulSet {} was scaled down on purpose", role::workload_of(pod));
    DiagnosticStep::new(description, Action::ListStatefulSets)
}

fn asks_why_it_is_down(step: &DiagnosticStep, pod: &str) -> bool {
    step.commands == [Action::Describe.on(pod)] || step.commands == Runbook::step_to_bring_back(pod).commands
}

/// The port on which an instance takes pushes and queries.
pub(crate) fn grpc_port(instance: &InstanceEvidence) -> u16 {
    const DEFAULT_PORT: u16 = 9095;

    instance.addrs.first().and_then(|addr| addr.rsplit_once(':')?.1.parse().ok()).unwrap_or(DEFAULT_PORT)
}

pub(crate) fn grpc_port_step(instance: &InstanceEvidence) -> DiagnosticStep {
    let (host, port) = (instance.addrs.first().map_or("", |addr| host_of(addr)), grpc_port(instance));
    DiagnosticStep::new(
        format!("Try port {port} of {} from the node of a distributor", instance.id),
        Action::Connect.at(host).with_port(Some(port)),
    )
}

/// A step that shows whether a starting or stopping process is making progress.
pub(crate) fn progress_step(name: &str) -> DiagnosticStep {
    DiagnosticStep::new(format!("See whether {name} is making progress"), Action::RecentLines.on(name))
}
