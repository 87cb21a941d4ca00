//! The parts of a pod's spec that Helm values and manifests write alike: volumes, and ties to a node.

use crate::mounts::Volume;
use crate::release::installer::Yaml;

pub(crate) const HOSTNAME_LABEL: &str = "kubernetes.io/hostname";
pub(crate) const REQUIRED_ANTI_AFFINITY: &str =
    "podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution";

/// `None` for a source that may or may not outlast its pod, such as an inline CSI volume.
pub(crate) fn read_volume<'a>(volume: impl Yaml<'a>) -> Option<Volume> {
    let is_source =
        |(key, source): &(&str, _)| !matches!(*key, "name" | "emptyDir") && !Yaml::is_null(*source);
    match volume.pairs().into_iter().find(is_source).map(|(kind, _)| kind) {
        _ if volume.is_template() => None,
        // Kubernetes makes an emptyDir of a volume without a source.
        None | Some("ephemeral") => Some(Volume::EmptyDir),
        Some("hostPath") => Some(Volume::HostPath),
        Some("configMap" | "downwardAPI" | "image" | "projected" | "secret") => Some(Volume::ReadOnly),
        Some(
            "persistentVolumeClaim"
            | "awsElasticBlockStore"
            | "azureDisk"
            | "azureFile"
            | "cephfs"
            | "cinder"
            | "fc"
            | "gcePersistentDisk"
            | "glusterfs"
            | "iscsi"
            | "nfs"
            | "portworxVolume"
            | "rbd"
            | "vsphereVolume",
        ) => Some(Volume::Persistent),
        Some(_) => None,
    }
}

pub(crate) fn selects_one_node<'a>(node_selector: impl Yaml<'a>) -> bool {
    selected_node(node_selector).is_some()
}

pub(crate) fn selected_node<'a, Y: Yaml<'a>>(node_selector: Y) -> Option<Y> {
    let mut labels = node_selector.pairs().into_iter();
    labels.find(|(label, value)| *label == HOSTNAME_LABEL && !value.is_null()).map(|(_, value)| value)
}

pub(crate) fn requires_one_node<'a>(affinity: impl Yaml<'a>) -> bool {
    required_node(affinity).is_some()
}

pub(crate) fn required_node<'a, Y: Yaml<'a>>(affinity: Y) -> Option<Y> {
    let names_one = |requirement: &Y| {
        matches!(requirement.at("key").text(), Some(HOSTNAME_LABEL | "metadata.name"))
            && requirement.at("operator").text() == Some("In")
            && requirement.at("values").list().len() == 1
    };
    // Several terms are alternatives.
    let terms = affinity.at("nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms");
    let [term] = terms.list()[..] else { return None };
    let mut requirements = ["matchExpressions", "matchFields"].iter().flat_map(|key| term.at(key).list());
    requirements.find(names_one)?.at("values").list().pop()
}

/// Whether one of these `topologySpreadConstraints` is more than a wish.
pub(crate) fn requires_spread<'a>(constraints: impl Yaml<'a>) -> bool {
    constraints.list().into_iter().any(|it| it.at("whenUnsatisfiable").text() == Some("DoNotSchedule"))
}

/// Whether a storage class or a provisioner has a name that is usual for volumes on one node's disk.
pub(crate) fn is_local_storage(name: &str) -> bool {
    const PARTS: [&str; 12] = [
        "directpv",
        "hostpath",
        "local-disk",
        "local-nvme",
        "local-path",
        "local-ssd",
        "local-storage",
        "localpv",
        "lvmpv",
        "openebs.io/local",
        "topolvm",
        "zfspv",
    ];

    name == "local" || PARTS.iter().any(|part| name.contains(part))
}

/// Takes a probe's path and its command. `loki -health` requests `/ready`.
pub(crate) fn asks_ready<'a>(path: &str, mut command: impl Iterator<Item = &'a str>) -> bool {
    path == "/ready" || command.any(|part| part.contains("/ready") || part.ends_with("-health"))
}
