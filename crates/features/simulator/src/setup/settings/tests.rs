//! Tests that the settings table agrees with the simulation's options and with Loki's defaults.

use crate::setup::settings::groups::ingester_layout;
use std::collections::BTreeSet;

use ringside_config::examine;
use ringside_engine::dskit::settings as loki;
use ringside_engine::sim::{PodGroup, Target};

use super::*;
use crate::setup::yaml::to_loki_yaml;

/// Options that have no setting in the panel, each with the reason.
const UNLISTED_OPTIONS: [(&str, &str); 4] = [
    ("groups", "each group has its own settings"),
    ("epoch", "the date only affects formatted timestamps"),
    ("journal", "how much of a run is kept, not what happens in it"),
    ("journal_packets", "how much of a run is kept, not what happens in it"),
];

#[test]
fn every_option_is_a_setting_or_an_exception_with_a_reason() {
    let values = default_scenario().to_value();
    let options = &values["options"];
    let mut paths = BTreeSet::new();
    for (name, value) in options.as_object().unwrap() {
        match value.as_object() {
            Some(fields) => paths.extend(fields.keys().map(|field| format!("{name}.{field}"))),
            None => drop(paths.insert(name.clone())),
        }
    }
    paths.extend(["seed", "until"].map(String::from));
    let listed = all().map(|setting| setting.path).chain(UNLISTED_OPTIONS.map(|(path, _)| path));
    assert_eq!(
        listed.clone().map(String::from).collect::<BTreeSet<_>>().into_iter().collect::<Vec<_>>(),
        paths.into_iter().collect::<Vec<_>>()
    );
    assert_eq!(listed.clone().count(), listed.collect::<BTreeSet<_>>().len(), "duplicate setting path");

    let group = serde_json::to_value(PodGroup::default()).unwrap();
    let fields: BTreeSet<_> = group.as_object().unwrap().keys().map(String::as_str).collect();
    assert_eq!(group_settings().iter().map(|setting| setting.path).collect::<BTreeSet<_>>(), fields);
}

#[test]
fn setting_defaults_match_the_default_options() {
    let defaults = SettingValues::defaults();
    for (path, setting) in settings_with_paths() {
        assert_eq!(defaults.text(&path), setting.default, "{path}");
        assert!(defaults.is_default(&path));
    }
    assert_eq!(defaults.non_default(), []);
}

#[test]
fn defaults_match_the_loki_defaults_that_the_doctor_reports() {
    /// Keys that a scenario sets for all rings, each with the ingester-specific key.
    const COMMON_KEYS: [(&str, &str); 2] = [
        ("common.ring.kvstore.store", "ingester.lifecycler.ring.kvstore.store"),
        ("common.ring.heartbeat_period", "ingester.lifecycler.heartbeat_period"),
    ];

    let report = examine(&to_loki_yaml(&Options::default(), false)).unwrap();
    for setting in all() {
        let Some(key) = setting.loki else { continue };
        let key = COMMON_KEYS
            .iter()
            .find(|(common, _)| *common == key)
            .map_or(key, |(_, ingester_key)| ingester_key);
        let value = match report.get(key) {
            Some(effective) => effective.value.to_string(),
            None => loki::get(key).default.to_owned(),
        };
        assert_eq!(value.trim_matches(['"', '[', ']']), setting.default, "{key}");
    }
    for key in group_settings().iter().filter_map(|setting| setting.loki) {
        assert!(loki::find(key).is_some(), "{key}");
    }
}

#[test]
fn every_setting_round_trips_a_non_default_value() {
    let scenario = default_scenario();
    for (path, setting) in settings_with_paths() {
        let value = non_default_value(setting);
        assert_ne!(value, setting.default, "{path}");
        let changed = set(&scenario, &path, &value).unwrap_or_else(|error| panic!("{path}: {error}"));
        let values = SettingValues::from_scenario(&changed);
        assert_eq!(values.text(&path), value, "{path}");
        let changes = values.non_default();
        assert_eq!(changes.len(), 1, "{path}: {changes:?}");
        assert_eq!(
            (&*changes[0].path, &*changes[0].value, &*changes[0].before),
            (&*path, &*value, setting.default)
        );
        let restored = set(&changed, &path, setting.default).unwrap();
        assert_eq!(restored, scenario, "{path}");
    }
}

#[test]
fn setting_bounds_match_the_simulations_validation() {
    for (path, setting) in settings_with_paths() {
        let scenario = default_scenario();
        let (min_text, max_text) = match setting.kind {
            SettingKind::Count { min, max } => (min.to_string(), max.to_string()),
            SettingKind::Duration { min } => (min.to_string(), "24h0m0s".into()),
            SettingKind::Percent => ("0%".into(), "100%".into()),
            _ => continue,
        };
        let paths_with_dependent_min = ["groups.0.count", "central.latency_max", "network.latency_max"];
        let paths_with_dependent_max =
            ["central.latency_min", "network.latency_min", "memberlist.min_join_backoff"];
        if !paths_with_dependent_min.contains(&&*path) && path != "memberlist.max_join_backoff" {
            set(&scenario, &path, &min_text).unwrap_or_else(|error| panic!("{path}: {error}"));
        }
        if !paths_with_dependent_max.contains(&&*path) {
            // A maximum may be too large in combination with other settings. The error then suggests a value.
            let result = set(&scenario, &path, &max_text).map_err(|error| error.to_string());
            assert!(result.as_ref().err().is_none_or(|error| error.contains("; use ")), "{path}: {result:?}");
        }
        // The simulation rejects every value that the settings panel rejects.
        let set_in_scenario = |text: &str| scenario.with_settings(&[(path.clone(), text.into())]);
        if let SettingKind::Count { min: 1.., max } = setting.kind {
            assert!(set_in_scenario("0").is_err(), "{path}");
            assert!(set_in_scenario(&(max + 1).to_string()).is_err(), "{path}");
        }
    }
}

#[test]
fn an_invalid_value_is_rejected_with_the_allowed_values() {
    let error = |path: &str, text: &str| set(&default_scenario(), path, text).unwrap_err().to_string();
    assert_eq!(
        error("replication_factor", "101"),
        "replication_factor: 101 is not allowed; expected a whole number from 1 to 100"
    );
    assert_eq!(
        error("memberlist.gossip_interval", "0s"),
        "memberlist.gossip_interval: 0s is not allowed; expected a number with a unit, such as 200ms, 15s, 1m or 1h30m; at least 1ms"
    );
    assert!(error("network.loss", "120%").ends_with("0% to 100%, with at most four decimals"));
    assert!(error("store", "redis").ends_with("memberlist, consul, etcd, inmemory"));
    assert!(error("lifecycler.rings", "distributor, partition").contains("any of distributor"));
    assert!(error("memberlist.gosip", "1s").starts_with("memberlist.gosip: no such setting"));
    assert!(error("groups.1.count", "1").starts_with("groups.1.count: no such setting"));
    assert!(error("memberlist.min_join_backoff", "2m").contains("at least the minimum, 2m0s"));
}

#[test]
fn a_blank_group_setting_falls_back_to_the_cluster_value() {
    let labelled = set(&default_scenario(), "groups.0.cluster_label", "5").unwrap();
    assert_eq!(labelled.options.groups[0].cluster_label.as_deref(), Some("5"));
    let cleared = set(&labelled, "groups.0.cluster_label", " ").unwrap();
    assert_eq!(cleared.options.groups[0].cluster_label, None);
}

#[test]
fn search_matches_loki_keys_and_keywords() {
    let paths = |query: &str| search(query).iter().map(|setting| setting.path).collect::<Vec<_>>();
    assert_eq!(paths("ingester_client.remote_timeout"), ["workload.push_timeout"]);
    assert_eq!(paths("pull push interval"), ["memberlist.pull_push_interval"]);
    assert!(paths("HEARTBEAT old").contains(&"lifecycler.heartbeat_timeout"));
    assert_eq!(paths("no such words"), [""; 0]);
    assert_eq!(paths("").len(), all().count());
}

#[test]
fn a_single_ingester_group_is_edited_by_count_and_zones() {
    let scenario = default_scenario();
    assert_eq!(ingester_layout(&scenario), Some(IngesterLayout { group: 0, ingesters: 3, zones: 1 }));
    let zoned = with_zones(&with_ingesters(&scenario, 6).unwrap(), 3).unwrap();
    assert_eq!(ingester_layout(&zoned), Some(IngesterLayout { group: 0, ingesters: 6, zones: 3 }));
    assert_eq!(zoned.options.groups[0].zones, ["zone-a", "zone-b", "zone-c"]);
    assert_eq!(with_ingesters(&with_zones(&zoned, 1).unwrap(), 3).unwrap(), scenario);
    assert!(with_zones(&scenario, 0).is_err() && with_zones(&scenario, 27).is_err());
    assert!(with_ingesters(&scenario, 0).is_err());

    let with_querier = add_group(&zoned, Target::Querier).unwrap();
    assert_eq!(ingester_layout(&with_querier), ingester_layout(&zoned));
    let mixed = add_group(&add_group(&with_querier, Target::All).unwrap(), Target::Querier).unwrap();
    let names: Vec<_> = mixed.options.groups.iter().map(|group| &*group.name).collect();
    assert_eq!(names, ["loki", "querier", "loki-2", "querier-2"]);
    assert_eq!(ingester_layout(&mixed), None);
    assert_eq!(with_ingesters(&mixed, 9).unwrap(), mixed);
    assert_eq!(remove_group(&with_querier, 1).unwrap(), zoned);
    assert!(remove_group(&scenario, 0).is_err() && remove_group(&scenario, 1).is_err());
}

#[test]
fn live_settings_have_a_command() {
    let command = |path: &str, text: &str| live_command(&set(&default_scenario(), path, text).unwrap(), path);
    assert_eq!(command("network.loss", "2%"), Some(Command::Loss { millionths: 20_000 }));
    assert_eq!(command("groups.0.count", "5"), Some(Command::Scale { group: "loki".into(), count: 5 }));
    assert_eq!(command("groups.0.count", "1001"), None);
    assert_eq!(command("memberlist.gossip_interval", "1s"), None);
    for (path, setting) in settings_with_paths() {
        let command = command(&path, &non_default_value(setting));
        assert_eq!(command.is_some(), can_change_live(&path), "{path}");
        if let Some(command) = command {
            default_scenario().start().unwrap().check(&command).unwrap();
        }
    }
}

fn settings_with_paths() -> impl Iterator<Item = (String, &'static Setting)> {
    let group_paths = group_settings().iter().map(|setting| (format!("groups.0.{}", setting.path), setting));
    all().map(|setting| (setting.path.to_owned(), setting)).chain(group_paths)
}

fn non_default_value(setting: &Setting) -> String {
    match setting.kind {
        SettingKind::Bool => (setting.default == "false").to_string(),
        SettingKind::Count { min, max } => {
            let default = setting.default.parse().unwrap_or(max);
            if default < max { (default + 1).to_string() } else { min.max(2).to_string() }
        }
        SettingKind::Duration { .. } if setting.path.ends_with("_min") => "200µs".into(),
        SettingKind::Duration { .. } if setting.path.contains(".min_") => "1.5s".into(),
        SettingKind::Duration { .. } => "2m0.5s".into(),
        SettingKind::Percent => "2.5%".into(),
        SettingKind::Choice(choices) => {
            (*choices.iter().find(|choice| **choice != setting.default).unwrap()).into()
        }
        SettingKind::Subset(choices) => choices[choices.len() - 1].into(),
        SettingKind::List => "zone-a, 7".into(),
        SettingKind::Text if setting.path == "address" => "10.1.2.3".into(),
        SettingKind::Text => "true".into(),
    }
}
