//! Reads the components that use the object store from Helm values.

use super::find_likeliest_deployer;
use super::process::read_with;
use crate::source::file::ConfigFile;
use crate::store_users::{DEFINITION_FIELDS, LocationVariables, StoreUser, uses_store};

/// Leaves out a component whose flags or variables can't be read.
#[doc(hidden)]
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
            ))
        });
        users.collect()
    })
}
