//! Ingesters as sentences name them.

use litemap::LiteMap;

use crate::base::text::{ascii_capital, list, plural};
use crate::sim::{Pod, Simulation};

/// More names than that are a number.
pub(crate) const MOST_NAMES: usize = 4;

/// `ingester-4 and ingester-5`; all ingesters of a zone have its name: `all 3 ingesters in zone-b`.
pub(crate) fn named(some: &[&str], simulation: &Simulation) -> String {
    let mut zones = LiteMap::<&str, Vec<&str>>::new();
    let is_there = |pod: &&Pod| pod.is_ingester() && !simulation.is_scaled_away(pod);
    for pod in simulation.pods.iter().filter(is_there) {
        zones.entry(&pod.zone).or_default().push(&pod.name);
    }
    let count = zones.len();
    let is_whole = |(zone, all): &(&str, Vec<&str>)| {
        !zone.is_empty() && all.len() > 1 && all.iter().all(|name| some.contains(name))
    };
    let mut whole = Vec::from_iter(zones.into_iter().filter(is_whole));
    // Of a cluster of which all is meant, the zones say nothing.
    if whole.len() == count {
        whole.clear();
    }
    let is_in_none = |name: &&&str| whole.iter().all(|(_, all)| !all.contains(*name));
    let rest = Vec::from_iter(some.iter().filter(is_in_none).map(|name| (*name).to_owned()));
    let mut parts = Vec::from_iter(
        whole.iter().map(|(zone, all)| format!("all {} {}", ingesters(all.len()), in_zone(zone))),
    );
    match rest.len() {
        0..=MOST_NAMES => parts.extend(rest),
        count => parts.push(ingesters(count)),
    }
    list(&parts)
}

/// `3 ingesters`
pub(crate) fn ingesters(count: usize) -> String {
    plural(count as u64, "ingester")
}

/// `in zone-b`, `in zone rack-1`
pub(crate) fn in_zone(name: &str) -> String {
    format!("in {}", zone(name))
}

/// `zone-b`, `zone rack-1`
pub(crate) fn zone(name: &str) -> String {
    if name.contains("zone") { name.to_owned() } else { format!("zone {name}") }
}

/// The beginning of a sentence. Names of pods stay as they are.
pub(crate) fn begin(text: &str) -> String {
    let is_word = ["the ", "a ", "every ", "all "].iter().any(|start| text.starts_with(start));
    if is_word { ascii_capital(text) } else { text.to_owned() }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::experiment::catalog;

    fn said(scenario: &str, numbers: &[u32]) -> String {
        let simulation = Simulation::of(&catalog::find(scenario).unwrap()).unwrap();
        let names = Vec::from_iter(numbers.iter().map(|number| format!("ingester-{number}")));
        named(&Vec::from_iter(names.iter().map(String::as_str)), &simulation)
    }

    #[test]
    fn a_whole_zone_is_named_as_such() {
        assert_eq!(said("zone-outage", &[1, 4, 7]), "all 3 ingesters in zone-b");
        assert_eq!(said("zone-outage", &[1, 2, 4, 7]), "all 3 ingesters in zone-b and ingester-2");
        assert_eq!(said("zone-outage", &[1, 4]), "ingester-1 and ingester-4");
        assert_eq!(said("six-ingesters", &[0, 1, 2, 3, 4]), "5 ingesters");
    }
}
