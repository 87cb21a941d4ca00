//! Names of pods for their addresses, wherever an input has both.

use std::collections::BTreeMap;

use super::overview::Overview;
use super::view::{is_address, machine};
use crate::doctor::rings::wording::names_of;

/// Pods by their addresses.
pub(crate) struct Names(BTreeMap<String, String>);

impl Names {
    /// Rings say which pod has which address, and so do lists of members and of pods.
    pub(crate) fn of(overview: &Overview<'_>) -> Self {
        let mut names = BTreeMap::<String, Option<String>>::new();
        let mut add = |addr: &str, name: &str| {
            let Some(host) = machine(addr).filter(|_| !name.is_empty() && !is_address(name)) else { return };
            let known = names.entry(host.to_owned()).or_insert_with(|| Some(name.to_owned()));
            // An address that two pods have had names neither.
            if known.as_deref() != Some(name) {
                *known = None;
            }
        };
        let entries =
            overview.known.iter().flat_map(|known| known.addrs.iter().map(move |addr| (addr, &known.id)));
        entries.for_each(|(addr, id)| add(addr, id));
        let hosts =
            overview.witnesses.iter().filter_map(|witness| Some((witness.host.as_deref()?, &witness.name)));
        hosts.for_each(|(host, name)| add(host, name));
        Self(names.into_iter().filter_map(|(host, name)| Some((host, name?))).collect())
    }

    /// The pod at an address, if it is one and the pod is known.
    pub(crate) fn pod_at(&self, address: &str) -> Option<&str> {
        self.0.get(machine(address)?).map(String::as_str)
    }

    /// The name of the pod at an address; any other name as it is.
    pub(crate) fn call<'n>(&'n self, name: &'n str) -> &'n str {
        self.pod_at(name).unwrap_or(name)
    }

    /// Says whose addresses these are, for a text that has only them: `10.0.0.2:9095 is loki-2.`
    pub(crate) fn explain<'p>(&self, addresses: impl Iterator<Item = &'p str>) -> String {
        let known = addresses.filter_map(|address| Some(format!("{address} is {}", self.pod_at(address)?)));
        let known = Vec::from_iter(known);
        if known.is_empty() { String::new() } else { format!("{}.", names_of(&known)) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_are_explained_if_their_pods_are_known() {
        let names = Names(BTreeMap::from([("10.0.0.2".to_owned(), "loki-2".to_owned())]));
        assert_eq!([names.call("10.0.0.2:3100"), names.call("loki-1")], ["loki-2", "loki-1"]);
        let peers = ["10.0.0.2:9095", "10.0.0.22:9095", "loki-2 (10.0.0.2:9095)", "loki-1"];
        assert_eq!(names.explain(peers.into_iter()), "10.0.0.2:9095 is loki-2.");
        assert_eq!(names.explain(peers[1..].iter().copied()), "");
    }
}
