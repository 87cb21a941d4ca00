//! Lists what runs in the ingesters' pods, or reaches Loki as a flag, without being read.

use ringside_cluster::facts::{InstallMethod, Leftover, Mode};

use super::lookup::{Entry, Reader};
use super::storage::StorageFacts;
use crate::leftovers::{of_command, of_container, of_flag, of_folder, of_hooks, of_volume, texts};
use crate::mounts::is_inside;
use crate::release::documents::Cursor;
use crate::release::installer::Yaml;
use crate::value::is_unknown;

impl Reader<'_> {
    pub(super) fn leftovers(self, storage: &StorageFacts) -> Vec<Leftover> {
        let mut leftovers: Vec<_> = self.launch.flags.keys().filter_map(|name| of_flag(name)).collect();
        leftovers.extend(storage.folders().filter_map(|it| of_folder(it)));
        for (mount, leftover) in &self.file.startup.leftovers_by_mount {
            leftovers
                .extend(storage.folders().any(|folder| is_inside(folder, mount)).then(|| leftover.clone()));
        }

        leftovers.extend(self.has_outside_ring().then_some(Leftover::OutsideRing));

        let Some(root) = self.file.chart_values else { return leftovers };
        let values = Cursor::new(&self.file.tree, root);
        let of_pods = |key| values.at(&self.pod_key(key));

        if self.has_other_target() {
            leftovers.push(Leftover::Flag("target".to_owned()));
        }
        if self.has_unknown_argument() {
            leftovers.push(Leftover::Input(format!("a variable in {}", self.pod_key("extraArgs"))));
        }

        let volumes = self.data_volume_names(storage);
        for key in ["initContainers", "extraContainers"] {
            leftovers.extend(of_pods(key).list().into_iter().filter_map(|it| of_container(it, &volumes)));
        }
        leftovers.extend(of_pods("extraVolumes").list().into_iter().filter_map(|it| of_volume(it, &volumes)));
        leftovers.extend(of_hooks(of_pods("lifecycle")));

        let commands = [of_pods("command"), values.at("defaults.command"), values.at("loki.command")];
        leftovers.extend(commands.into_iter().find_map(|it| of_command("Loki’s container", &texts(it))));
        leftovers
    }

    /// Each machine may have a Compose file of its own. A service's name has no dot.
    fn has_outside_ring(self) -> bool {
        if self.file.startup.platform != Some(InstallMethod::Compose) {
            return false;
        }

        let mut addresses = Vec::new();
        for ring in ["ingester.lifecycler.ring.kvstore", "common.ring.kvstore"] {
            addresses.extend(self.texts_of(&format!("{ring}.consul.host")));
            addresses.extend(self.texts_of(&format!("{ring}.etcd.endpoints")));
        }
        // Several containers may list each other by their fixed addresses.
        if self.file.startup.ingester_count == Some(1) {
            addresses.extend(self.texts_of("memberlist.join_members"));
        }
        addresses
            .iter()
            .any(|it| it.contains('.') && !["127.", "0.0.0.0", "tasks."].iter().any(|own| it.contains(own)))
    }

    fn texts_of(self, key: &str) -> Vec<String> {
        match self.setting_entry(key) {
            Ok(Entry::Found(id)) => {
                texts(Cursor::new(&self.file.tree, id)).into_iter().map(str::to_owned).collect()
            }
            _ => Vec::new(),
        }
    }

    fn has_other_target(self) -> bool {
        let (own, others): (_, &[_]) = match self.mode {
            Mode::SingleBinary => ("all", &[]),
            Mode::SimpleScalable => ("write", &["read", "backend"]),
            Mode::Distributed => ("ingester", &[]),
        };
        let differs = |pods: &str, usual: &'static str| {
            let flags = self.flags_of(pods).unwrap_or_default();
            let flag = flags.iter().rfind(|flag| flag.name == "target").map(|flag| &*flag.value);
            let target = flag.or_else(|| Some(self.text(&format!("{pods}targetModule"), usual).ok()?.value));
            !target.is_some_and(|target| target.split(',').any(|name| name == usual))
        };
        differs(&self.pod_key(""), own) || others.iter().any(|name| differs(&format!("{name}."), name))
    }

    /// Whether a variable stands for a whole flag, and not just for a value.
    fn has_unknown_argument(self) -> bool {
        let mut awaits_value = false;
        self.pod_list("extraArgs").unwrap_or_default().into_iter().any(|id| {
            let text = self.node(id).text().unwrap_or_default();
            let is_flag = text.starts_with('-');
            let is_value = std::mem::replace(&mut awaits_value, is_flag && !text.contains('='));
            is_unknown(self.node(id)) && !is_flag && !is_value
        })
    }

    fn data_volume_names(&self, storage: &StorageFacts) -> Vec<&str> {
        let tree = &self.file.tree;
        let holds_logs = |path: &str| storage.folders().any(|folder| is_inside(folder, path));
        let mut mounts = self.pod_list("extraVolumeMounts").unwrap_or_default();
        mounts.retain(|mount| tree.text_at(*mount, "mountPath").is_some_and(holds_logs));
        mounts
            .into_iter()
            .filter_map(|mount| tree.text_at(mount, "name"))
            .chain(["data", "storage"])
            .collect()
    }
}
