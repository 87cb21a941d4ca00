//! The commands of kubectl that act on workloads and pods. Text between backticks is code.

use ringside_change::release::Release;
use ringside_cluster::facts::Recovery;

use super::step_text::{Caveat, Paste};

pub const APPLY_MANIFESTS: &str = "kubectl apply -n NAMESPACE -f YOUR_MANIFESTS";

pub const fn workload_kind(recovery: Recovery) -> &'static str {
    if recovery.is_deployment() { "deployment" } else { "statefulset" }
}

/// One for each zone, and one for the ingesters without a zone.
pub fn name_workloads(release: Release) -> Vec<String> {
    let mut names = Vec::new();
    for set in release.ingester_sets() {
        let suffix = set.group.zones.first().map(|zone| format!("-{zone}")).unwrap_or_default();
        names.push(format!("YOUR_WORKLOAD{suffix}"));
    }
    names
}

pub fn explain_workload(kind: &str) -> Caveat {
    let answer = format!("The ingesters’ name in `kubectl get {kind} -n NAMESPACE`, without any zone.");
    Caveat::new("What is YOUR_WORKLOAD?", answer)
}

pub fn delete_workloads(kind: &str, names: &[String], cascade: &str) -> String {
    format!("kubectl delete {kind} -n NAMESPACE --cascade={cascade} \\\n  {}", names.join(" "))
}

pub fn follow_log(container: &str) -> Paste {
    Paste::shell(
        "Run in another terminal, for each pod that is about to exit",
        format!("kubectl logs -n NAMESPACE POD -c {container} -f --tail=10"),
    )
}

/// A DaemonSet can't be scaled, so it is tied to a node that doesn't exist. A patch of `nodeSelector` would take that
/// whole field from Helm 4, whose next upgrade then fails.
fn set_node_name(value: &str) -> String {
    let patch = [r#"{"spec": {"template": {"spec": {"nodeName": "#, value, "}}}}"].concat();
    format!("kubectl patch daemonset -n YOUR_CLIENTNS YOUR_CLIENT \\\n  -p '{patch}'")
}

pub fn stop_clients() -> Paste {
    Paste::shell(
        "Run for each client, with its namespace, and wait until its pods are gone",
        set_node_name("\"paused\""),
    )
}

pub fn start_clients() -> Paste {
    Paste::shell("Once all pods are Ready, start each client again", set_node_name("null"))
}

pub fn client_caveats() -> [Caveat; 2] {
    [
        Caveat::new(
            "Will the clients catch up?",
            "Only those that save their position in each file on the node, and only if the file isn’t rotated away \
             meanwhile. With their charts’ defaults, Alloy, the OpenTelemetry Collector and Fluent Bit don’t. So first put \
             Alloy’s `storagePath` on a `hostPath`, turn on `presets.logsCollection.storeCheckpoints` for the Collector, or \
             give Fluent Bit’s `tail` input a `DB` on the node.",
        ),
        Caveat::new(
            "A client isn’t a DaemonSet?",
            "Note its replicas, and run `kubectl scale deployment -n YOUR_CLIENTNS YOUR_CLIENT --replicas=0`. To start it \
             again, run that with the old number.",
        ),
    ]
}
