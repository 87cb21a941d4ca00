//! The updates that the API server refuses (Kubernetes' `pkg/apis/apps/validation` and `pkg/apis/core/validation`).

use std::collections::BTreeSet;

use ringside_config::manifests::object::{ObjectId, hook_events, is_workload_kind};
use ringside_config::manifests::workload::command_words;
use ringside_config::manifests::yaml::Node;

use super::hazard::Refusal;

/// Why `new` can't be applied over `old`, if it can't. `old` is null for an object that is created.
pub(super) fn find_refusal(id: &ObjectId, old: &Node, new: &Node) -> Option<Refusal> {
    let (old_spec, spec) = (old.get("spec"), new.get("spec"));
    if is_workload_kind(&id.kind) && old_spec != spec {
        let strategy = spec.get(if id.kind == "Deployment" { "strategy" } else { "updateStrategy" });
        let is_rolling = matches!(strategy.text_at("type"), "" | "RollingUpdate") || id.kind == "DaemonSet";
        if !is_rolling && !strategy.get("rollingUpdate").is_null() {
            return Some(Refusal::StrayRollingUpdate);
        }
        let labels = spec.at("template.metadata.labels");
        if spec.at("selector.matchLabels").entries().any(|(key, value)| labels.get(key) != value) {
            return Some(Refusal::SelectorMismatch);
        }
    }
    // A hook is deleted and created again.
    if old.is_null() || !hook_events(new).is_empty() {
        return None;
    }
    let changed =
        |field: &'static str| (old_spec.get(field) != spec.get(field)).then_some(Refusal::Immutable(field));
    let is_parallel = |spec: &Node| spec.text_at("podManagementPolicy") == "Parallel";
    match &*id.kind {
        "StatefulSet" => changed("selector")
            .or(adds_claim(old, new).then_some(Refusal::ClaimAdded))
            .or(changed("volumeClaimTemplates").filter(|_| claims(old) != claims(new)))
            .or(changed("serviceName"))
            .or(changed("podManagementPolicy").filter(|_| is_parallel(old_spec) != is_parallel(spec))),
        "Deployment" | "DaemonSet" => changed("selector"),
        "Job" => changed("template"),
        "Service" => {
            let [before, after] = [old_spec, spec].map(|spec| spec.text_at("clusterIP"));
            // Without the field, the API server keeps what the Service has.
            let is_other = after == "None" || !before.is_empty() && !after.is_empty();
            (is_other && before != after).then_some(Refusal::Immutable("clusterIP"))
        }
        _ => None,
    }
}

pub(super) fn adds_claim(old: &Node, new: &Node) -> bool {
    let names = |object: &Node| {
        let claims = object.at("spec.volumeClaimTemplates").items().iter();
        claims.map(|claim| claim.text_at("metadata.name").to_owned()).collect::<BTreeSet<_>>()
    };
    !names(new).is_subset(&names(old))
}

/// The claim templates as the API server stores them.
fn claims(object: &Node) -> Vec<Node> {
    let normalize = |claim: &Node| {
        let mut claim = claim.clone();
        let default_mode = (claim.text_at("spec.volumeMode") == "Filesystem").then_some("spec.volumeMode");
        for field in ["apiVersion", "kind", "status"].into_iter().chain(default_mode) {
            claim.take(field);
        }
        claim
    };
    object.at("spec.volumeClaimTemplates").items().iter().map(normalize).collect()
}

/// Whether the chart's `statefulSetRecreateJob` notices this change. It looks at the service, the pod
/// management, and the names and sizes of the claims.
pub(super) fn triggers_recreate_job(old: &Node, new: &Node) -> bool {
    let watched = |object: &Node| {
        let claims = object.at("spec.volumeClaimTemplates").items().iter();
        let claims = claims.flat_map(|claim| {
            ["metadata.name", "spec.resources.requests.storage"].map(|path| claim.at(path))
        });
        let fields = ["spec.serviceName", "spec.podManagementPolicy"].map(|path| object.at(path));
        claims.chain(fields).cloned().collect::<Vec<_>>()
    };
    watched(old) != watched(new)
}

/// The words of a hook's `kubectl delete statefulset --cascade=orphan`, among which are the names.
pub(super) fn orphaning_command(job: &Node) -> Option<Vec<&str>> {
    let containers = job.at("spec.template.spec.containers").items().iter();
    let mut commands = containers.map(|container| command_words(container).collect::<Vec<_>>());
    let runs_first = ["pre-upgrade", "PreSync"].iter().any(|event| hook_events(job).contains(event));
    commands.find(|words| runs_first && words.contains(&"delete") && words.contains(&"--cascade=orphan"))
}
