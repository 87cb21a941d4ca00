//! The built-in scenarios.

use crate::sim::Scenario;

/// Embeds a scenario's JSON file. The website serves the same files.
macro_rules! file {
    ($name:literal) => {
        include_str!(concat!("../../../../../../public/scenarios/", $name, ".json"))
    };
}

macro_rules! catalog {
    ($($heading:literal: [$($name:literal,)*],)*) => {
        &[$(($heading, &[$(($name, file!($name))),*])),*]
    };
}

/// A heading, with the name and the JSON text of each of its scenarios, in display order.
type Group = (&'static str, &'static [(&'static str, &'static str)]);

/// As a constant, each crate that uses it would add a copy of all files to the WASM modules.
static GROUPS: &[Group] = catalog! {
    "Healthy": [
        "healthy-3",
        "six-ingesters",
        "healthy-30-3-zones",
        "one-heartbeat-100",
        "healthy-1000",
        "simple-scalable",
    ],
    "Starting up": [
        "fast-join-first-pod",
        "fast-join-unresolvable-name",
        "fast-join-dns-prefix",
        "all-at-once-late-dns",
        "abort-if-join-fails",
        "no-pod-can-be-first",
    ],
    "Wrong configuration": [
        "wrong-join-list",
        "wrong-bind-address",
        "port-7946-blocked",
        "single-replica-rf3",
        "no-memberlist-service",
        "heartbeat-timeout-too-short",
        "mixed-heartbeat-timeouts",
        "same-instance-id",
    ],
    "Faults": [
        "sigkill-one-of-three",
        "two-of-three-killed",
        "second-ghost",
        "zone-outage",
        "some-streams-fail",
        "wal-replay-blackout",
        "cpu-starvation",
        "clock-ahead",
    ],
    "Network": [
        "split-that-stays",
        "split-and-rejoin",
        "one-way-cut",
        "two-clusters-mix",
        "cluster-label",
    ],
    "Operations": [
        "graceful-shutdown",
        "final-sleep",
        "rolling-restart",
        "scale-3-to-6",
        "scale-6-to-3",
        "scale-down-leaves-entries",
        "three-zones-at-once",
        "leave-simple-scalable",
        "forget-a-living-ingester",
        "autoforget-does-nothing",
    ],
    "Key-value stores": [
        "consul-outage",
        "memberlist-has-no-outage",
    ],
    "Log lines": [
        "rollout-without-volumes",
        "forget-hides-lines",
        "flushed-not-findable",
        "follow-a-log-line",
        "full-disk",
        "object-store-outage",
    ],
};

/// All scenarios grouped for a menu, each group with its heading.
pub fn groups() -> impl Iterator<Item = (&'static str, Vec<Scenario>)> {
    let parse = |(_, text): &(&str, &str)| Scenario::parse(text).ok();
    GROUPS.iter().map(move |(heading, files)| (*heading, files.iter().filter_map(parse).collect()))
}

/// The scenario names, in display order.
pub fn names() -> impl Iterator<Item = &'static str> {
    names_and_json().map(|(name, _)| name)
}

/// All scenarios, in display order.
pub fn all() -> impl Iterator<Item = Scenario> {
    names_and_json().filter_map(|(_, text)| Scenario::parse(text).ok())
}

// Inlined for the same reason as `Scenario::parse`.
#[inline]
pub fn find(name: &str) -> Option<Scenario> {
    let (_, text) = names_and_json().find(|(candidate, _)| *candidate == name)?;
    Scenario::parse(text).ok()
}

/// Whether a scenario is built in and unchanged, except for its seed.
#[inline]
pub fn contains(scenario: &Scenario) -> bool {
    find(&scenario.name).is_some_and(|built_in| Scenario { seed: scenario.seed, ..built_in } == *scenario)
}

/// The name and the JSON text of each scenario, in display order.
fn names_and_json() -> impl Iterator<Item = (&'static str, &'static str)> {
    GROUPS.iter().flat_map(|(_, files)| *files).copied()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::{GoDuration, Scenario};

    #[test]
    fn every_scenario_parses_and_is_documented() {
        for (name, text) in names_and_json() {
            let scenario = Scenario::parse(text).unwrap_or_else(|error| panic!("{name}: {error}"));
            assert_eq!(scenario.name, name);
            assert!(!scenario.title.is_empty() && !scenario.about.is_empty(), "{name}");
            assert!(!scenario.watch.is_empty(), "{name} has nothing to look at");
            assert!(!scenario.expect.is_empty(), "{name} expects nothing");
            assert!(scenario.until <= GoDuration::secs(600), "{name} is long");
        }
    }

    #[test]
    fn every_scenario_file_is_listed_exactly_once() {
        let mut listed: Vec<_> =
            groups().flat_map(|(_, scenarios)| scenarios).map(|scenario| scenario.name).collect();
        listed.sort_unstable();
        let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../public/scenarios");
        let file_names = std::fs::read_dir(folder).unwrap().map(|file| file.unwrap().file_name());
        let mut file_stems: Vec<_> =
            file_names.map(|name| name.to_str().unwrap().replace(".json", "")).collect();
        file_stems.sort_unstable();
        assert_eq!(listed, file_stems);
    }

    #[test]
    fn outage_scenarios_differ_only_in_the_store() {
        let pair = ["consul-outage", "memberlist-has-no-outage"].map(|name| find(name).unwrap());
        let [consul, mut memberlist] = pair;
        assert_eq!((&consul.steps, consul.until), (&memberlist.steps, memberlist.until));
        assert_ne!(consul.options, memberlist.options);
        memberlist.options.store = consul.options.store;
        assert_eq!(consul.options, memberlist.options);
    }

    #[test]
    fn paired_scenarios_differ_only_in_one_setting() {
        let [lasting_split, mut rejoining_split] =
            ["split-that-stays", "split-and-rejoin"].map(|name| find(name).unwrap());
        assert_ne!(lasting_split.options, rejoining_split.options);
        rejoining_split.options.memberlist.rejoin_interval = lasting_split.options.memberlist.rejoin_interval;
        let [mixed, mut labelled] = ["two-clusters-mix", "cluster-label"].map(|name| find(name).unwrap());
        assert_ne!(mixed.options, labelled.options);
        labelled.options.groups[1].cluster_label = None;
        for (baseline, variant) in [(lasting_split, rejoining_split), (mixed, labelled)] {
            assert_eq!((baseline.steps, baseline.until), (variant.steps, variant.until));
            assert_eq!(baseline.options, variant.options);
        }
    }
}
