//! Lists what a workload's containers mount, and what ties its pods to their nodes.

use ringside_cluster::facts::{Fact, Reason};

use super::object::{ObjectId, Objects};
use super::yaml::Node;
use crate::mounts::{MAX_MOUNTS, Mount, Mounts, Root, Volume};
use crate::pod_spec::{
    REQUIRED_ANTI_AFFINITY, is_local_storage, read_volume, required_node, requires_one_node, requires_spread,
    selected_node, selects_one_node,
};

/// A workload, among the objects that may define its claims.
#[derive(Clone, Copy)]
pub(super) struct PodVolumes<'a> {
    pub(super) id: &'a ObjectId,
    pub(super) objects: &'a Objects,
}

impl<'a> PodVolumes<'a> {
    pub(super) fn mounts(self, container: &Node) -> Mounts {
        let to_mount = |mount: &Node| {
            let is_read_only = mount.text_at("readOnly") == "true";
            let volume =
                if is_read_only { Some(Volume::ReadOnly) } else { self.volume(mount.text_at("name")) };
            let unknown = || Fact::Unknown(Reason::Key("the source of a volume".to_owned()), Vec::new());
            Some(Mount {
                path: mount.get("mountPath").text()?.to_owned(),
                volume: volume.map_or_else(unknown, Fact::Default),
            })
        };
        let mounts = container.get("volumeMounts").items();
        if mounts.len() > MAX_MOUNTS {
            return Mounts::default();
        }

        let is_read_only = container.text_at("securityContext.readOnlyRootFilesystem") == "true";
        Mounts {
            list: mounts.iter().filter_map(to_mount).collect(),
            root: if is_read_only { Root::ReadOnly } else { Root::Container },
            working_dir: container.text_at("workingDir").to_owned(),
        }
    }

    pub(super) fn is_pinned(self, container: &Node) -> bool {
        let pod = self.spec().at("template.spec");
        let mounts = container.get("volumeMounts").items().iter().take(MAX_MOUNTS);
        self.id.kind == "DaemonSet"
            || !pod.text_at("nodeName").is_empty()
            || selects_one_node(pod.get("nodeSelector"))
            || requires_one_node(pod.get("affinity"))
            || mounts.filter_map(|mount| self.claim(mount.text_at("name"))).any(|claim| self.is_local(claim))
    }

    /// The only node on which the pods may run.
    pub(super) fn node_name(self) -> Option<&'a str> {
        let pod = self.spec().at("template.spec");
        let named = Some(pod.get("nodeName")).filter(|name| name.text().is_some_and(|name| !name.is_empty()));
        named.or(selected_node(pod.get("nodeSelector"))).or(required_node(pod.get("affinity")))?.text()
    }

    pub(super) fn keeps_pods_apart(self) -> bool {
        let pod = self.spec().at("template.spec");
        self.id.kind == "DaemonSet"
            || !pod.get("affinity").at(REQUIRED_ANTI_AFFINITY).items().is_empty()
            || requires_spread(pod.get("topologySpreadConstraints"))
    }

    fn spec(self) -> &'a Node {
        self.objects.get(self.id).unwrap_or(Node::null()).get("spec")
    }

    fn of_kind(self, kind: &str) -> impl Iterator<Item = &'a Node> {
        self.objects.iter().filter(move |(id, _)| id.kind == kind).map(|(_, object)| object)
    }

    fn source(self, name: &str) -> Option<&'a Node> {
        self.spec().at("template.spec.volumes").items().iter().find(|volume| volume.text_at("name") == name)
    }

    fn volume(self, name: &str) -> Option<Volume> {
        let Some(claim) = self.claim(name) else { return read_volume(self.source(name)?) };
        let is_host_path = self.bound_volume(claim).is_some_and(|spec| !spec.get("hostPath").is_null());
        Some(if is_host_path { Volume::HostPath } else { Volume::Persistent })
    }

    /// The template or the manifest of the claim behind a volume.
    fn claim(self, name: &str) -> Option<&'a Node> {
        let mut templates = self.spec().get("volumeClaimTemplates").items().iter();
        templates.find(|claim| claim.text_at("metadata.name") == name).or_else(|| {
            let name = self.source(name)?.at("persistentVolumeClaim.claimName").text()?;
            self.objects.get(&self.id.sibling("PersistentVolumeClaim", name))
        })
    }

    /// The spec of the PersistentVolume among the manifests that the claim can get.
    fn bound_volume(self, claim: &Node) -> Option<&'a Node> {
        let is_same_class =
            |volume: &Node| volume.text_at("spec.storageClassName") == claim.text_at("spec.storageClassName");
        let fits = |volume: &&Node| match (
            claim.at("spec.volumeName").text(),
            volume.at("spec.claimRef.name").text(),
        ) {
            (Some(name), _) => name == volume.text_at("metadata.name"),
            // The claims of a template have their pods' names appended.
            (None, Some(owner)) => {
                let name = claim.text_at("metadata.name");
                owner == name || owner.starts_with(&format!("{name}-{}-", self.id.name))
            }
            (None, None) => is_same_class(volume),
        };
        Some(self.of_kind("PersistentVolume").find(fits)?.get("spec"))
    }

    fn is_local(self, claim: &Node) -> bool {
        if let Some(spec) = self.bound_volume(claim) {
            let is_on_node = ["local", "hostPath"].iter().any(|kind| !spec.get(kind).is_null());
            return is_on_node && !spec.get("nodeAffinity").is_null();
        }
        let name = claim.text_at("spec.storageClassName");
        let class = self.of_kind("StorageClass").find(|class| class.text_at("metadata.name") == name);
        is_local_storage(name) || class.is_some_and(|class| is_local_storage(class.text_at("provisioner")))
    }
}
