//! Reads the components that use the object store from Helm values.

use super::find_likeliest_deployer;
use super::lookup::{Entry, Reader};
use super::process::read_with;
use crate::credentials::{Credential, ROLE_KEYS, is_in_effect};
use crate::source::file::ConfigFile;
use crate::store_users::{DEFINITION_FIELDS, LocationVariables, StoreUser, uses_store};

/// Leaves out a component whose flags or variables can't be read.
pub fn list_store_users(values: &str) -> Vec<StoreUser> {
    let Ok(file) = ConfigFile::parse(values) else { return Vec::new() };
    let (deployer, mode) = find_likeliest_deployer(&file);
    let used = LocationVariables::find(values);
    let text_at = |item, path| file.tree.text_at(item, path).unwrap_or_default();

    read_with(&file, deployer, mode, |reader| {
        let components = file.topology.iter().flat_map(|topology| &topology.pods);
        let users = components.filter(|pods| uses_store(pods.target)).filter_map(|pods| {
            let section = format!("{}.", pods.name);
            let flags = reader.flags_of(&section).ok()?.into_iter().map(|flag| (flag.name, flag.value));
            let items = reader.list_for(&section, "extraEnv").ok()?.into_iter();
            let definitions = items
                .map(|item| (text_at(item, "name"), DEFINITION_FIELDS.map(|it| text_at(item, it)).join(" ")));
            Some(StoreUser::new(
                (pods.name, pods.target.has_ingester()),
                flags,
                &definitions.collect(),
                &used,
                reader.list_credentials(&section)?,
            ))
        });
        users.collect()
    })
}

impl Reader<'_> {
    /// The credentials of one component. `pods` is the prefix of its keys in the values, such as `write.`.
    fn list_credentials(self, pods: &str) -> Option<Vec<Credential>> {
        const SECRET_FIELDS: [(&str, &str); 3] = [
            ("extraEnvFrom", "secretRef.name"),
            ("extraEnv", "valueFrom.secretKeyRef.name"),
            ("extraVolumes", "secret.secretName"),
        ];

        let tree = &self.file.tree;
        let mut credentials = Vec::new();
        for (list, field) in SECRET_FIELDS {
            for name in self.list_for(pods, list).ok()?.into_iter().filter_map(|it| tree.text_at(it, field)) {
                credentials.push(Credential::secret(name));
            }
        }
        let variables = self.list_for(pods, "extraEnv").ok()?.into_iter();
        credentials.extend(variables.filter_map(|item| Credential::variable(tree.text_at(item, "name")?)));

        let mut maps = Vec::new();
        for owner in ["loki.", "defaults.", "global.", pods] {
            maps.extend(["podAnnotations", "podLabels"].map(|field| format!("{owner}{field}")));
        }
        // The chart only annotates an account that it creates.
        let own_account = format!("{pods}serviceAccount");
        let has_own_account = self.switch(&format!("{own_account}.create"), false).ok()?.value;
        if has_own_account {
            maps.push(format!("{own_account}.annotations"));
        } else if self.switch("serviceAccount.create", true).ok()?.value {
            maps.push("serviceAccount.annotations".to_owned());
        }
        let has_key = |path: &str, key| match self.entry(path) {
            Ok(Entry::Found(map)) => tree
                .get(map, key)
                .and_then(|entry| tree.node(entry.value.node).text())
                .is_some_and(is_in_effect),
            _ => false,
        };
        let roles = ROLE_KEYS.into_iter().filter(|key| maps.iter().any(|path| has_key(path, key)));
        credentials.extend(roles.map(Credential::Role));
        Some(credentials)
    }
}
