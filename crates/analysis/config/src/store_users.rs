//! Lists the flags and variables that tell each component where the stored logs are, and its credentials. They are
//! outside Loki's configuration, so a comparison of two configurations misses them.

use std::collections::{BTreeMap, BTreeSet};

use ringside_engine::sim::Target;

use crate::credentials::Credential;
use crate::manifests::installation::Installation;
use crate::value::display_value;

/// How the flags of the stores' clients begin.
const STORE_FLAGS: [&str; 10] =
    ["azure.", "bos.", "common.storage.", "cos.", "gcs.", "object-store.", "oss.", "s3.", "store.", "swift."];
/// Without their separators, so that they fit flags, Loki's keys and the chart's values.
const LOCATIONS: [&str; 13] = [
    "accountname",
    "bucket",
    "bucketname",
    "bucketnames",
    "buckets",
    "chunks",
    "containername",
    "endpoint",
    "objectprefix",
    "pathprefix",
    "s3",
    "storageprefix",
    "url",
];
/// The fields of a container's variable that decide its value.
pub(crate) const DEFINITION_FIELDS: [&str; 5] = [
    "value",
    "valueFrom.configMapKeyRef.key",
    "valueFrom.configMapKeyRef.name",
    "valueFrom.secretKeyRef.key",
    "valueFrom.secretKeyRef.name",
];

/// The pods of one component that reads or writes the object store. It holds secrets, so it can't be printed.
pub struct StoreUser {
    pub name: String,
    pub has_ingester: bool,
    pub credentials: Vec<Credential>,
    flags: BTreeMap<String, String>,
    /// The definitions of the variables, by the key of the configuration that has them.
    variables: BTreeMap<String, Vec<String>>,
}

/// The variables of a configuration that are in a key about the store's location, each after that key.
pub(crate) struct LocationVariables<'a>(BTreeSet<(&'a str, &'a str)>);

pub const fn uses_store(target: Target) -> bool {
    !matches!(target, Target::Distributor | Target::QueryFrontend | Target::QueryScheduler)
}

fn is_location(name: &str) -> bool {
    LOCATIONS.contains(&&*name.to_ascii_lowercase().replace(['_', '-'], ""))
}

fn is_location_flag(name: &str) -> bool {
    let is_of_store = STORE_FLAGS.iter().any(|start| name.starts_with(start)) && !name.contains(".ring.");
    is_of_store && name.rsplit('.').next().is_some_and(is_location)
        || matches!(name, "auth.enabled" | "use-thanos-objstore")
}

impl<'a> LocationVariables<'a> {
    /// It searches the text, because the parsed tree hides the names of variables.
    pub(crate) fn find(text: &'a str) -> Self {
        const MAX_VARIABLES: usize = 50;

        let is_name_char = |c: char| c.is_ascii_alphanumeric() || c == '_';
        let mut variables = BTreeSet::new();
        for line in text.lines().filter(|line| line.contains("${")) {
            let parts: Vec<_> = line.split(": ").collect();
            for pair in parts.windows(2) {
                let Some(key) = pair[0].rsplit(|c| !is_name_char(c)).next().filter(|key| is_location(key))
                else {
                    continue;
                };
                let names =
                    pair[1].split("${").skip(1).filter_map(|rest| rest.split(|c| !is_name_char(c)).next());
                variables.extend(names.map(|name| (key, name)));
            }
        }
        Self(variables.into_iter().take(MAX_VARIABLES).collect())
    }
}

impl StoreUser {
    /// `definitions` maps each variable of the pods to its definition.
    pub(crate) fn new(
        (name, has_ingester): (&str, bool),
        flags: impl Iterator<Item = (String, String)>,
        definitions: &BTreeMap<&str, String>,
        used: &LocationVariables<'_>,
        credentials: Vec<Credential>,
    ) -> Self {
        let mut variables = BTreeMap::<_, Vec<_>>::new();
        for (key, name) in &used.0 {
            variables
                .entry((*key).to_owned())
                .or_default()
                .push(definitions.get(name).cloned().unwrap_or_default());
        }
        let flags = flags.filter(|(name, _)| is_location_flag(name)).collect();
        Self { name: name.to_owned(), has_ingester, credentials, flags, variables }
    }

    /// Names the first difference, such as `the flag -s3.endpoint`. A variable's name stays out of that, because the
    /// name may be a part of a password.
    pub fn find_difference(&self, other: &Self) -> Option<String> {
        let mut flags = self.flags.keys().chain(other.flags.keys());
        if let Some(flag) = flags.find(|name| self.flags.get(*name) != other.flags.get(*name)) {
            return Some(format!("the flag -{}", display_value(flag)));
        }

        // If only one side has a variable in a key, the configurations themselves differ.
        let differs =
            |(key, own): &(&String, &Vec<String>)| other.variables.get(*key).is_some_and(|it| it != *own);
        self.variables.iter().find(differs).map(|(key, _)| format!("the variable in {key}"))
    }
}

impl Installation {
    pub fn list_store_users(&self) -> Vec<StoreUser> {
        let used = LocationVariables::find(self.config.as_ref().map_or("", |(_, file)| &file.text));
        let users = self.running(uses_store).filter_map(|pods| {
            let loki = pods.loki.as_ref()?;
            let items = loki.container.as_ref()?.get("env").items().iter();
            let definitions = items
                .map(|it| (it.text_at("name"), DEFINITION_FIELDS.map(|field| it.text_at(field)).join(" ")));
            let identity = (pods.id.safe_name(), pods.runs(Target::has_ingester));
            Some(StoreUser::new(
                identity,
                loki.flags.clone().into_iter(),
                &definitions.collect(),
                &used,
                self.list_credentials(pods),
            ))
        });
        users.collect()
    }
}
