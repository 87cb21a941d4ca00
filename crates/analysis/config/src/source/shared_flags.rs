//! The flags that count for a cluster whose processes each have their own.

use std::collections::BTreeMap;

use super::flags::Flag;
use crate::mounts::has_variable;

const INGESTERS: &[&str] = &["all", "write", "ingester"];
const DISTRIBUTORS: &[&str] = &["all", "write", "distributor"];
const COMPACTORS: &[&str] = &["all", "backend", "compactor"];
const FRONTENDS: &[&str] = &["all", "read", "query-frontend"];
const INDEX_READERS: &[&str] = &["all", "read", "backend", "querier", "index-gateway"];
const RING_CLIENTS: &[&str] = &["all", "write", "read", "distributor", "querier"];
const RING_USERS: &[&str] = &["all", "write", "read", "distributor", "querier", "ingester"];

/// The start of a flag's name, and the targets whose value decides. The first that fits counts.
const DECIDING_TARGETS: [(&str, &[&str]); 17] = [
    ("compactor.", COMPACTORS),
    ("store.retention", COMPACTORS),
    ("distributor.replication-factor", RING_CLIENTS),
    ("distributor.", DISTRIBUTORS),
    ("ingester.client.", DISTRIBUTORS),
    ("ingester.", INGESTERS),
    ("querier.max-retries-per-request", FRONTENDS),
    ("tsdb.shipper.resync-interval", INDEX_READERS),
    ("ring.", RING_USERS),
    ("common.storage.ring.", RING_USERS),
    ("memberlist.cluster-label", RING_USERS),
    ("memberlist.join", RING_USERS),
    ("memberlist.", INGESTERS),
    ("common.", INGESTERS),
    ("config.", INGESTERS),
    ("local.", INGESTERS),
    ("s3.", INGESTERS),
];

/// Processes that are started alike.
pub(crate) struct Process {
    pub(crate) target: String,
    pub(crate) flags: Vec<Flag>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct SharedFlag {
    /// `None` if they differ between the processes, or have a variable.
    pub(crate) values: Option<Vec<String>>,
    /// `None` unless it is in the same text as the configuration.
    pub(crate) line: Option<usize>,
}

pub(crate) type SharedFlags = BTreeMap<String, SharedFlag>;

impl Process {
    /// For flags that aren't in the configuration's text.
    pub(crate) fn new(flags: impl Iterator<Item = (String, String)>) -> Self {
        let flags: Vec<_> = flags.map(|(name, value)| Flag { name, value, line: 0 }).collect();
        let target = flags.iter().rfind(|flag| flag.name == "target").map_or("all", |flag| &flag.value);
        Self { target: target.to_owned(), flags }
    }

    fn decides(&self, name: &str) -> bool {
        let targets = DECIDING_TARGETS.iter().find(|(start, _)| name.starts_with(start));
        targets.is_none_or(|(_, targets)| {
            has_variable(&self.target) || self.target.split(',').any(|own| targets.contains(&own.trim()))
        })
    }
}

pub(crate) fn share(processes: &[Process]) -> SharedFlags {
    let mut by_name = BTreeMap::<&str, Vec<Vec<&Flag>>>::new();
    for (index, process) in processes.iter().enumerate() {
        for flag in &process.flags {
            by_name.entry(&flag.name).or_insert_with(|| vec![Vec::new(); processes.len()])[index].push(flag);
        }
    }

    let mut shared = SharedFlags::new();
    for (name, mut by_process) in by_name {
        if processes.iter().any(|process| process.decides(name)) {
            let mut processes = processes.iter();
            by_process.retain(|_| processes.next().is_some_and(|process| process.decides(name)));
        }
        let Some(last) = by_process.iter().find_map(|flags| flags.last()) else { continue };

        let values: Vec<_> = by_process[0].iter().map(|flag| flag.value.clone()).collect();
        let is_known = by_process.iter().all(|flags| flags.iter().map(|flag| &flag.value).eq(&values))
            && !values.iter().any(|value| has_variable(value) || value.contains('%'));
        let line = (last.line > 0).then_some(last.line);
        shared.insert(name.to_owned(), SharedFlag { values: is_known.then_some(values), line });
    }
    shared
}
