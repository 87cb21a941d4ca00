//! Maps addresses to pod names, using every input that has both.

use std::collections::BTreeMap;

use super::overview::ClusterEvidence;
use super::view::{is_machine_address, machine_ip};
use crate::rings::wording::format_names;

/// Pod names by host address.
pub(crate) struct PodNames(BTreeMap<String, String>);

impl PodNames {
    /// Collects the addresses from ring entries and from the hosts of the processes.
    pub(crate) fn new(evidence: &ClusterEvidence<'_>) -> Self {
        let mut names = BTreeMap::<String, Option<String>>::new();
        let mut add = |addr: &str, name: &str| {
            let Some(host) = machine_ip(addr).filter(|_| !name.is_empty() && !is_machine_address(name))
            else {
                return;
            };
            let existing = names.entry(host.to_owned()).or_insert_with(|| Some(name.to_owned()));
            // An address that has been used by two different pods is ambiguous, so it maps to neither.
            if existing.as_deref() != Some(name) {
                *existing = None;
            }
        };
        evidence.addresses().for_each(|(id, addr)| add(addr, id));
        let hosts =
            evidence.processes.iter().filter_map(|process| Some((process.host.as_deref()?, &process.name)));
        hosts.for_each(|(host, name)| add(host, name));
        Self(names.into_iter().filter_map(|(host, name)| Some((host, name?))).collect())
    }

    /// Returns the name of the pod with this address. `None` if `address` isn't an IP address, or if its pod
    /// is unknown.
    pub(crate) fn pod_at(&self, address: &str) -> Option<&str> {
        self.0.get(machine_ip(address)?).map(String::as_str)
    }

    /// The pod's name if `name` is a known address, otherwise `name` itself.
    pub(crate) fn resolve<'n>(&'n self, name: &'n str) -> &'n str {
        self.pod_at(name).unwrap_or(name)
    }

    /// A sentence that maps addresses to pods, for a text that only has addresses: `10.0.0.2:9095 is loki-2.`
    pub(crate) fn explain_addresses<'p>(&self, addresses: impl Iterator<Item = &'p str>) -> String {
        let clauses = addresses.filter_map(|address| Some(format!("{address} is {}", self.pod_at(address)?)));
        let clauses: Vec<_> = clauses.into_iter().collect();
        if clauses.is_empty() { String::new() } else { format!("{}.", format_names(&clauses)) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_are_explained_if_their_pods_are_known() {
        let names = PodNames(BTreeMap::from([("10.0.0.2".to_owned(), "loki-2".to_owned())]));
        assert_eq!([names.resolve("10.0.0.2:3100"), names.resolve("loki-1")], ["loki-2", "loki-1"]);
        let peers = ["10.0.0.2:9095", "10.0.0.22:9095", "loki-2 (10.0.0.2:9095)", "loki-1"];
        assert_eq!(names.explain_addresses(peers.into_iter()), "10.0.0.2:9095 is loki-2.");
        assert_eq!(names.explain_addresses(peers[1..].iter().copied()), "");
    }
}
