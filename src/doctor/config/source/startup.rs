//! What the files that start Loki add to its configuration: the version, the flags and the number of processes.

use std::collections::{BTreeMap, BTreeSet};

use super::service::{ImageVersion, LokiService};

#[derive(Debug, Clone, Default)]
pub(crate) struct Startup {
    pub(crate) version: Option<(u32, u32)>,
    /// The values of each flag; `None` if they differ between the processes, or have a variable.
    pub(crate) flags: BTreeMap<String, Option<Vec<String>>>,
    /// The number of Loki's processes in the setup, whichever configuration they read.
    pub(crate) process_count: Option<usize>,
    /// The names of their containers.
    pub(crate) hosts: BTreeSet<String>,
    /// Whether the processes are replicas or components of one Loki, and not several Lokis side by side.
    pub(crate) is_one_cluster: bool,
    /// Whether the configuration has another name than the file that the processes read.
    pub(crate) is_guess: bool,
}

impl Startup {
    /// Takes the services that read the configuration, each with all services of its file.
    pub(crate) fn new(readers: &[(&LokiService, &[LokiService])], is_guess: bool) -> Self {
        let mut startup = Self { is_guess, ..Self::default() };
        let mut versions = BTreeSet::new();
        let mut values_by_flag = BTreeMap::<&str, BTreeMap<usize, Vec<String>>>::new();
        for (index, (service, all)) in readers.iter().enumerate() {
            if let ImageVersion::Known(version) = service.version {
                versions.insert(version);
            }
            for flag in &service.flags {
                values_by_flag
                    .entry(&flag.name)
                    .or_default()
                    .entry(index)
                    .or_default()
                    .push(flag.value.clone());
            }
            // Two files may be alternatives, or one may override the other, so their numbers don't add up.
            let process_count = all.iter().map(|service| service.replicas).sum();
            startup.process_count = startup.process_count.max(process_count);
            startup.hosts.extend(all.iter().flat_map(|service| service.hosts.clone()));
            let target = service.flag("target").map(|flag| flag.value.as_str());
            startup.is_one_cluster |= service.replicas > Some(1)
                || matches!(target, Some("read" | "write" | "distributor" | "ingester" | "querier"));
        }
        if versions.len() == 1 {
            startup.version = versions.pop_first();
        }
        for (name, by_service) in values_by_flag {
            let values = by_service.values().next().cloned().unwrap_or_default();
            let is_shared = by_service.values().filter(|other| **other == values).count() == readers.len();
            let has_variable = values.iter().any(|value| value.contains(['$', '{', '%']));
            startup.flags.insert(name.to_owned(), (is_shared && !has_variable).then_some(values));
        }
        startup
    }
}
