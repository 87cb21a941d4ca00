//! Lists what is among the manifests, may make the cluster another, and isn't read.

use ringside_cluster::facts::Leftover;

use super::installation::{Installation, RingProblem};
use super::yaml::Node;
use crate::leftovers::{command_of, of_command, of_container, of_flag, of_folder, of_hooks, of_volume};
use crate::mounts::is_inside;
use crate::release::installer::{PATCH_FIELDS, patch_holders};

impl Installation {
    /// Flags and commands.
    pub(super) fn leftovers(&self) -> Vec<Leftover> {
        let mut leftovers: Vec<_> = self.startup().flags.keys().filter_map(|name| of_flag(name)).collect();

        for (id, storage) in &self.storage {
            let Some(loki) = self.workloads[id].loki.as_ref().and_then(|it| it.container.as_ref()) else {
                continue;
            };
            let holds_logs =
                |mount: &&Node| storage.folders().any(|it| is_inside(it, mount.text_at("mountPath")));
            let mounts = loki.get("volumeMounts").items().iter().filter(holds_logs);
            let volumes: Vec<_> = mounts.map(|mount| mount.text_at("name")).collect();

            let pod = self.object(id).at("spec.template.spec");
            let others = ["initContainers", "containers"].into_iter().flat_map(|key| pod.get(key).items());
            leftovers.extend(others.filter(|it| *it != loki).filter_map(|it| of_container(it, &volumes)));
            leftovers.extend(storage.folders().filter_map(|it| of_folder(it)));
            leftovers.extend(pod.get("volumes").items().iter().filter_map(|it| of_volume(it, &volumes)));
            leftovers.extend(of_hooks(loki.get("lifecycle")));
            leftovers.extend(of_command("Loki’s container", &command_of(loki)));
        }
        leftovers
    }

    /// Patches and further objects.
    pub(super) fn list_unused(&self) -> Vec<String> {
        let has_patches = |object: &Node| {
            let has_field = |holder: &Node, field: &str| {
                holder
                    .get(field)
                    .items()
                    .iter()
                    .any(|item| field != "images" || item.to_yaml().contains("loki"))
            };
            patch_holders(object)
                .into_iter()
                .any(|holder| PATCH_FIELDS.iter().any(|field| has_field(holder, field)))
        };
        let mut kustomizations = self
            .objects
            .iter()
            .filter(|(id, _)| matches!(&*id.kind, "Kustomization" | "Component" | "Application"));
        let patches = kustomizations
            .any(|(_, object)| has_patches(object))
            .then(|| "the patches of a kustomization".to_owned());
        let repeated = self.repeated.as_ref().map(|id| format!("a second manifest of the {id}"));
        let ring = self.ring_problem.as_ref().map(|problem| match problem {
            RingProblem::SeveralRings(_, other) => format!("the {other}, which has another ring"),
            RingProblem::UnreadableConfig(_) => "the configuration of some pods".to_owned(),
        });
        [patches, repeated, ring].into_iter().flatten().collect()
    }
}
