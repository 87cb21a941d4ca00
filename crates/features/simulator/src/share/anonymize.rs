//! Removes a real cluster's names from a run before it is shared.

use std::collections::BTreeMap;

use ringside_engine::sim::{Command, Options, PodSettings, Target, WorkloadOptions};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::RunLink;

impl RunLink {
    /// The names that were set explicitly for individual pods, as in a scenario made from a real cluster.
    pub fn custom_pod_names(&self) -> impl Iterator<Item = &str> {
        self.scenario.options.groups.iter().flat_map(|group| &group.names).map(String::as_str)
    }

    /// A copy with generic names for pods, groups, zones, cluster labels and the tenant. Tokens stay. `None`
    /// if the result isn't a valid scenario.
    pub fn anonymized(&self) -> Option<Self> {
        let mut scenario = self.scenario.clone();
        let mut names = NewNames::default();
        names.rename_options(&mut scenario.options);
        for (index, step) in scenario.steps.iter_mut().enumerate() {
            step.note.clear();
            match &mut step.command {
                Command::Start { rename: Some(name), .. } => {
                    names.pods.entry(name.clone()).or_insert_with(|| format!("renamed-{index}"));
                }
                Command::Configure { set: PodSettings { zone: Some(zone), .. }, .. } => {
                    rename(zone, "zone", &mut names.zones);
                }
                _ => {}
            }
        }
        (scenario.steps, scenario.expect) = names.applied_to(&(&scenario.steps, &scenario.expect))?;
        scenario.check().ok()?;
        let [observer, selected, follow] =
            [&self.observer, &self.selected, &self.follow].map(|name| names.pod(name.as_ref()?));
        // Drop the fingerprint: names decide which process is contacted first, so the renamed run differs in
        // details.
        Some(Self { scenario, observer, selected, follow, fingerprint: None, ..self.clone() })
    }
}

/// The new name for each old one. The kinds are kept apart, because a group may be called `ingester`, like a
/// target and a ring, and a zone may have the name of a group.
#[derive(Default)]
struct NewNames {
    groups: BTreeMap<String, String>,
    pods: BTreeMap<String, String>,
    zones: BTreeMap<String, String>,
    cluster_labels: BTreeMap<String, String>,
}

impl NewNames {
    fn rename_options(&mut self, options: &mut Options) {
        let targets: Vec<_> = options.groups.iter().map(|group| group.target).collect();
        rename(&mut options.memberlist.cluster_label, "cluster", &mut self.cluster_labels);
        for (index, group) in options.groups.iter_mut().enumerate() {
            let count_alike =
                |targets: &[Target]| targets.iter().filter(|other| **other == group.target).count();
            let kind = if group.target == Target::All { "loki" } else { group.target.name() };
            let new_name = match count_alike(&targets) {
                1 => kind.to_owned(),
                _ => lettered(kind, count_alike(&targets[..index])),
            };
            let new_pod =
                |ordinal| (group.pod_name(ordinal), format!("{new_name}-{}", group.first + ordinal));
            self.pods.extend((0..group.count.max(group.names.len())).map(new_pod));
            self.groups.insert(std::mem::replace(&mut group.name, new_name.clone()), new_name);
            group.names.clear();
            group.zones.iter_mut().for_each(|zone| rename(zone, "zone", &mut self.zones));
            if let Some(label) = &mut group.cluster_label {
                rename(label, "cluster", &mut self.cluster_labels);
            }
        }
        let files = std::mem::take(&mut options.tokens_files).into_iter();
        options.tokens_files = files.filter_map(|(pod, tokens)| Some((self.pod(&pod)?, tokens))).collect();
        options.workload.tenant = WorkloadOptions::default().tenant;
    }

    /// Also knows the pods that scaling adds to a group.
    fn pod(&self, name: &str) -> Option<String> {
        self.pods.get(name).cloned().or_else(|| {
            let (group, ordinal) = name.rsplit_once('-')?;
            Some(format!("{}-{ordinal}", self.groups.get(group)?))
        })
    }

    /// A copy of commands or expectations, with the new names.
    fn applied_to<T: DeserializeOwned>(&self, original: &impl Serialize) -> Option<T> {
        let mut value = serde_json::to_value(original).ok()?;
        self.replace_in(&mut value, "");
        serde_json::from_value(value).ok()
    }

    fn replace_in(&self, value: &mut Value, key: &str) {
        match value {
            Value::String(text) => {
                if let Some(new_text) = self.replacement(key, text) {
                    *text = new_text;
                }
            }
            Value::Array(items) => items.iter_mut().for_each(|item| self.replace_in(item, key)),
            Value::Object(fields) => fields.iter_mut().for_each(|(key, value)| self.replace_in(value, key)),
            _ => {}
        }
    }

    fn replacement(&self, key: &str, text: &str) -> Option<String> {
        match (key, text.split_once(':')) {
            ("ring" | "state" | "zone", _) => None,
            ("group" | "groups", _) => self.groups.get(text).cloned(),
            (_, Some(("group", name))) => Some(format!("group:{}", self.groups.get(name)?)),
            (_, Some(("zone", name))) => Some(format!("zone:{}", self.zones.get(name)?)),
            _ => self.pod(text),
        }
    }
}

/// Replaces a name that isn't empty. Equal names get the same replacement.
fn rename(name: &mut String, kind: &str, known: &mut BTreeMap<String, String>) {
    if !name.is_empty() {
        let index = known.len();
        *name = known.entry(name.clone()).or_insert_with(|| lettered(kind, index)).clone();
    }
}

/// `zone-a`, `zone-b` and so on. It never ends like the name of a pod.
fn lettered(kind: &str, index: usize) -> String {
    ('a'..='z').nth(index).map_or_else(|| format!("{kind}-z{index}"), |letter| format!("{kind}-{letter}"))
}

#[cfg(test)]
mod tests {
    use ringside_engine::base::time::WallTime;
    use ringside_engine::dskit::ring::{Desc, InstanceDesc, Ring, RingConfig};
    use ringside_engine::sim::Scenario;

    use crate::Simulator;
    use crate::share::RunLink;
    use crate::tests::walks::scenario_from_ring;

    #[test]
    fn anonymizing_removes_real_names_and_keeps_the_scenario_valid() {
        let instance = |number: u32| {
            let desc = InstanceDesc {
                timestamp: 1_000,
                zone: "eu-west-1a-secret".into(),
                tokens: (0..8).map(|token| token * 500_000_000 + number * 7_000).collect(),
                ..InstanceDesc::default()
            };
            (format!("loki-payments-{number}"), desc)
        };
        let ring = Ring::new(&(0..3).map(instance).collect::<Desc>(), RingConfig::default());
        let from_ring = scenario_from_ring(&ring, WallTime::from_unix_secs(1_003)).unwrap();
        let permalink =
            RunLink { observer: Some("loki-payments-1".into()), ..RunLink::new(from_ring.scenario) };
        assert!(permalink.custom_pod_names().any(|name| name == "loki-payments-2"));
        let anonymized = permalink.anonymized().unwrap();
        let text = anonymized.to_file();
        assert!(!text.contains("payments") && !text.contains("secret"), "{text}");
        assert_eq!(anonymized.observer.as_deref(), Some("loki-1"));
        Simulator::new(anonymized.scenario).unwrap();
    }

    #[test]
    fn a_name_is_replaced_by_its_kind_even_if_it_is_also_a_keyword() {
        let scenario = Scenario::parse(
            r#"{"name": "x", "until": "1m", "options": {
                "groups": [{"name": "ingester", "names": ["acme"], "target": "ingester", "zones": ["ingester"]},
                    {"name": "acme", "target": "querier"}],
                "memberlist": {"cluster_label": "acme"}, "workload": {"tenant": "acme"}},
            "steps": [{"at": "1s", "do": {"scale": {"group": "acme", "count": 5}}, "note": "acme grows"},
                {"at": "2s", "do": {"partition": {"parts": [["zone:ingester"], ["group:acme", "acme-4"]]}}},
                {"at": "3s", "do": {"start": {"pod": "acme", "rename": "acme-new"}}},
                {"at": "4s", "do": {"forget": {"via": "acme-new", "ring": "ingester", "id": "acme"}}}]}"#,
        );
        let anonymized = RunLink::new(scenario.unwrap()).anonymized().unwrap();
        assert!(!anonymized.to_file().contains("acme"), "{}", anonymized.to_file());
        Simulator::new(anonymized.scenario).unwrap();
    }
}
