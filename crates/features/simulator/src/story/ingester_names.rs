//! Formats the names of ingesters and zones for use in sentences.

use litemap::LiteMap;
use ringside_engine::base::text::{format_list, plural};
use ringside_engine::sim::{Pod, Simulation};

use super::sentences::Phrase;

/// The maximum number of names that are listed. A longer list is replaced by a count.
pub(crate) const MAX_NAMES: usize = 4;

/// Formats a list of ingesters: `ingester-4 and ingester-5`. If all of a zone's ingesters are in the list,
/// the zone is named instead: `all 3 ingesters in zone-b`.
pub(crate) fn list_ingesters(names: &[&str], simulation: &Simulation) -> Phrase {
    let mut zones = LiteMap::<&str, Vec<&str>>::new();
    let is_current_ingester = |pod: &&Pod| pod.is_ingester() && !simulation.is_scaled_down(pod);
    for pod in simulation.pods.iter().filter(is_current_ingester) {
        zones.entry(&pod.zone).or_default().push(&pod.name);
    }
    let zone_count = zones.len();
    let is_fully_listed = |(zone, members): &(&str, Vec<&str>)| {
        !zone.is_empty() && members.len() > 1 && members.iter().all(|name| names.contains(name))
    };
    let mut fully_listed_zones: Vec<_> = zones.into_iter().filter(is_fully_listed).collect();
    // If every ingester is listed, naming the zones adds nothing.
    if fully_listed_zones.len() == zone_count {
        fully_listed_zones.clear();
    }
    let is_ungrouped = |name: &&&str| fully_listed_zones.iter().all(|(_, members)| !members.contains(*name));
    let ungrouped: Vec<_> = names.iter().filter(is_ungrouped).map(|name| (*name).to_owned()).collect();
    let mut parts: Vec<_> = fully_listed_zones
        .iter()
        .map(|(zone, members)| format!("all {} {}", format_ingester_count(members.len()), in_zone(zone)))
        .collect();
    match ungrouped.len() {
        0..=MAX_NAMES => parts.extend(ungrouped),
        count => parts.push(format_ingester_count(count)),
    }
    let text = format_list(&parts);
    if fully_listed_zones.is_empty() { Phrase::name(text) } else { Phrase::words(text) }
}

/// For example, `3 ingesters`.
pub(crate) fn format_ingester_count(count: usize) -> String {
    plural(count as u64, "ingester")
}

/// For example, `in zone-b` or `in zone rack-1`.
pub(crate) fn in_zone(name: &str) -> String {
    format!("in {}", zone_label(name))
}

/// For example, `zone-b` or `zone rack-1`.
pub fn zone_label(name: &str) -> String {
    if name.contains("zone") { name.to_owned() } else { format!("zone {name}") }
}

#[cfg(test)]
mod tests {
    use ringside_engine::sim::experiment::catalog;

    use super::*;

    fn format_ingesters(scenario: &str, numbers: &[u32]) -> String {
        let simulation = catalog::find(scenario).unwrap().start().unwrap();
        let names: Vec<_> = numbers.iter().map(|number| format!("ingester-{number}")).collect();
        list_ingesters(&names.iter().map(String::as_str).collect::<Vec<_>>(), &simulation).to_string()
    }

    #[test]
    fn a_complete_zone_is_named_instead_of_its_ingesters() {
        assert_eq!(format_ingesters("zone-outage", &[1, 4, 7]), "all 3 ingesters in zone-b");
        assert_eq!(
            format_ingesters("zone-outage", &[1, 2, 4, 7]),
            "all 3 ingesters in zone-b and ingester-2"
        );
        assert_eq!(format_ingesters("zone-outage", &[1, 4]), "ingester-1 and ingester-4");
        assert_eq!(format_ingesters("six-ingesters", &[0, 1, 2, 3, 4]), "5 ingesters");
    }
}
