//! What a live check adds to its list of pods: how they were chosen, which Services lead to them, and which are
//! being replaced.

use serde::{Deserialize, Serialize};

use super::upgrade::Upgrade;

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PodSelection {
    /// Whether the user's selector chose the pods.
    pub is_partial: bool,
    /// `None` if they weren't read.
    pub services: Option<Vec<HttpService>>,
    /// `None` in the archives of earlier releases.
    pub upgrade: Option<Upgrade>,
}

/// A Service that leads to the HTTP port of Loki's pods. It has their names, so that no label is saved.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct HttpService {
    pub is_headless: bool,
    pub publishes_unready: bool,
    pub pods: Vec<String>,
    /// Whether the chart's gateway is known to send pushes, and queries, to it.
    #[serde(default)]
    pub is_behind_gateway: [bool; 2],
}

impl PodSelection {
    /// The kind of the list's item that holds it. Earlier releases skip kinds that they don't know.
    pub const KIND: &str = "RingsideSelection";

    pub fn parse(pod_list: &str) -> Option<Self> {
        #[derive(Deserialize)]
        struct List {
            items: Vec<Item>,
        }
        #[derive(Deserialize)]
        struct Item {
            selection: Option<PodSelection>,
        }

        let list: List = pod_list.contains(Self::KIND).then(|| serde_json::from_str(pod_list).ok())??;
        list.items.into_iter().find_map(|item| item.selection)
    }

    /// Headless Services are mostly for discovery between pods, so they only count if the pod has no other.
    pub fn publishes_unready(&self, pod: &str) -> Option<bool> {
        let services = self.services.iter().flatten().filter(|it| it.pods.iter().any(|name| name == pod));
        services.max_by_key(|it| (!it.is_headless, it.publishes_unready)).map(|it| it.publishes_unready)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_headless_service_only_counts_for_a_pod_without_another() {
        let list = r#"{"items": [{"kind": "Pod"}, {"kind": "RingsideSelection", "selection": {
            "is_partial": true, "services": [
                {"is_headless": true, "publishes_unready": true, "pods": ["a", "b", "c"]},
                {"is_headless": false, "publishes_unready": true, "pods": ["c"]},
                {"is_headless": false, "publishes_unready": false, "pods": ["a", "c"]}]}}]}"#;
        let selection = PodSelection::parse(list).unwrap();
        assert!(selection.is_partial);
        let answers = ["a", "b", "c", "d"].map(|pod| selection.publishes_unready(pod));
        assert_eq!(answers, [Some(false), Some(true), Some(true), None]);
    }
}
