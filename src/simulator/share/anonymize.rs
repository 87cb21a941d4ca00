//! Removes a real cluster's names from a run before it is shared.

use std::collections::BTreeMap;

use serde_json::Value;

use super::Permalink;
use crate::sim::{PodGroup, Scenario};

impl Permalink {
    /// The names that were set explicitly for individual pods, as in a scenario made from a real cluster.
    pub fn custom_pod_names(&self) -> impl Iterator<Item = &str> {
        self.scenario.options.groups.iter().flat_map(|group| &group.names).map(String::as_str)
    }

    /// A copy with generic names for pods, groups and zones. `None` if the result isn't a valid scenario.
    pub fn anonymized(&self) -> Option<Self> {
        let groups = &self.scenario.options.groups;
        let mut replacements = BTreeMap::new();
        for (index, PodGroup { name, zones, .. }) in groups.iter().enumerate() {
            replacements.insert(name.clone(), format!("group-{index}"));
            for zone in zones.iter().filter(|zone| !zone.is_empty()) {
                let number = replacements.len();
                replacements.entry(zone.clone()).or_insert_with(|| format!("zone-{number}"));
            }
        }
        replacements.extend(
            self.custom_pod_names()
                .enumerate()
                .map(|(index, name)| (name.to_owned(), format!("pod-{index}"))),
        );
        let mut value = serde_json::to_value(&self.scenario).ok()?;
        replace_names(&mut value, &replacements);
        let scenario = Scenario::from_value(&value).ok()?;
        let new_name = |name: &Option<String>| Some(replacements.get(name.as_ref()?)?.clone());
        // Drop the fingerprint: names decide which process is contacted first, so the renamed run differs in
        // details.
        let [observer, selected, follow] = [&self.observer, &self.selected, &self.follow].map(new_name);
        Some(Self { scenario, observer, selected, follow, fingerprint: None, ..self.clone() })
    }
}

/// Replaces every string and key that is in `replacements`, either alone or after `group:` or `zone:`.
fn replace_names(value: &mut Value, replacements: &BTreeMap<String, String>) {
    let replacement_for = |text: &str| {
        let (kind, name) = match text.split_once(':') {
            Some((kind @ ("group" | "zone"), name)) => (Some(kind), name),
            _ => (None, text),
        };
        let new_name = replacements.get(name)?;
        Some(kind.map_or_else(|| new_name.clone(), |kind| format!("{kind}:{new_name}")))
    };
    match value {
        Value::String(text) => {
            if let Some(new_text) = replacement_for(text) {
                *text = new_text;
            }
        }
        Value::Array(items) => items.iter_mut().for_each(|item| replace_names(item, replacements)),
        Value::Object(fields) => {
            let old_fields = std::mem::take(fields);
            fields.extend(old_fields.into_iter().map(|(key, mut value)| {
                replace_names(&mut value, replacements);
                (replacement_for(&key).unwrap_or(key), value)
            }));
        }
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::time::WallTime;
    use crate::dskit::ring::{Desc, InstanceDesc, Ring, RingConfig};
    use crate::simulator::Simulator;
    use crate::simulator::setup::from_ring::scenario_from_ring;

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
            Permalink { observer: Some("loki-payments-1".into()), ..Permalink::new(from_ring.scenario) };
        assert!(permalink.custom_pod_names().any(|name| name == "loki-payments-2"));
        let anonymized = permalink.anonymized().unwrap();
        let text = anonymized.to_file();
        assert!(!text.contains("payments") && !text.contains("secret"), "{text}");
        assert_eq!(anonymized.observer.as_deref(), Some("pod-1"));
        Simulator::new(anonymized.scenario).unwrap();
    }
}
