//! A block's cluster lines: the written form of a description, with hyphens, and with What if's defaults.

use std::ops::RangeInclusive;

use ringside_change::release::{to_cluster, to_run};
use ringside_change::upgrade::Upgrade;
use ringside_cluster::facts::times::{SETTINGS_IN_SECONDS, parse_time};
use ringside_cluster::facts::{ClusterFacts, Fact, FileFacts, Named, SOURCES, SettingError, UNREAD_VALUES};
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::query;
use ringside_engine::base::text::{format_list, join_sentences};
use ringside_engine::base::time::Instant;
use ringside_engine::internal::{Omission, RunSpec};
use ringside_engine::sim::Command;
use ringside_simulator::share::RunLink;

use super::cluster::{START, parse_switch, zone_names};
use super::keys::to_key;
use super::{BlockError, FigureBlock};

/// A block that is written for a cluster always has the first ones, and the others only if they differ.
const DEFAULTS: [(&str, &str); 12] = [
    ("mode", "simple-scalable"),
    ("ingesters", "3"),
    ("replication_factor", "3"),
    ("storage", "object-store"),
    ("zones", "0"),
    ("volumes", "on"),
    ("flush_on_shutdown", "off"),
    ("unready_pods", "unknown"),
    ("chart", "unknown"),
    ("how", "one-in-each-zone"),
    ("heartbeat_timeout", "60"),
    ("stream_limit", "5000"),
];
const ALWAYS_WRITTEN: usize = 4;

/// As in What if, so that every block also has a table.
const RANGES: [(&str, RangeInclusive<usize>); 13] = [
    ("ingesters", 1..=100),
    ("zones", 0..=7),
    ("replication_factor", 1..=7),
    ("heartbeat_timeout", 10..=3_600),
    ("heartbeat_period", 1..=3_600),
    ("zone_percent", 1..=100),
    ("flush_time", 0..=240),
    ("wal_replay", 0..=600),
    ("read", 1..=10_000),
    ("backend", 1..=10_000),
    ("distributor", 1..=10_000),
    ("querier", 1..=10_000),
    ("query_frontend", 1..=10_000),
];

/// The block's cluster in the written form.
fn read_settings(block: &FigureBlock) -> Result<Vec<(&'static str, String)>, BlockError> {
    let mut settings = Vec::new();
    for name in ClusterFacts::written_names() {
        let Some(entry) = block.entry(&to_key(name)) else {
            settings.extend(
                DEFAULTS
                    .iter()
                    .find(|(other, _)| *other == name)
                    .map(|(_, value)| (name, (*value).to_owned())),
            );
            continue;
        };
        let text = entry.value();
        let value = match (name, parse_switch(&text), parse_time(&text)) {
            (SOURCES, ..) => text.replace(' ', ""),
            ("zones", ..) if text.parse::<i64>().is_err() => {
                zone_names(&text).map_err(|reason| entry.error(reason))?.len().to_string()
            }
            (_, Some(is_on), _) => is_on.name().to_owned(),
            (_, _, Some(time)) if SETTINGS_IN_SECONDS.contains(&name) => time.as_secs().to_string(),
            _ => text,
        };
        if let Some((_, range)) = RANGES.iter().find(|(other, _)| *other == name)
            && !value.parse().is_ok_and(|number| range.contains(&number))
        {
            return Err(entry.error(format!(
                "Enter a whole number from {} to {}.",
                range.start(),
                range.end()
            )));
        }
        settings.push((name, value));
    }
    Ok(settings)
}

/// The block's cluster as a query string, for What if.
pub fn to_query_string(block: &FigureBlock) -> Result<String, BlockError> {
    read_cluster(block)?;
    Ok(query::encode(read_settings(block)?.iter().map(|(name, value)| (*name, &**value))))
}

pub fn read_cluster(block: &FigureBlock) -> Result<ClusterFacts, BlockError> {
    let settings = read_settings(block)?;
    let lookup =
        |name: &str| settings.iter().find(|(other, _)| *other == name).map_or("", |(_, value)| &**value);
    ClusterFacts::read(&lookup).map_err(|SettingError { name, value, allowed }| {
        let reason = format!("It takes {allowed}.");
        match block.entry(&to_key(name)) {
            Some(entry) if name == SOURCES => {
                entry.error(format!("Ringside writes this line, and can’t read “{value}”."))
            }
            Some(entry) => entry.error(reason),
            None => BlockError::Value { key: name, value, reason },
        }
    })
}

/// The cluster at the moment when readers see it, and the commands of its upgrade.
pub(super) fn build_run(block: &FigureBlock) -> Result<(RunLink, Vec<Command>), BlockError> {
    let facts = read_cluster(block)?;
    if let (Some(finding), Some(entry)) = (&facts.stopped_by, block.entry(SOURCES)) {
        return Err(entry.error(join_sentences([&*finding.words.what, &*finding.words.explanation])));
    }
    let shape = ClusterShape::settle(&facts).deployed();
    let mut spec = to_run(shape);
    if facts.durability.storage == Fact::ABSENT {
        spec.settings.omission.get_or_insert(Omission::UnknownStorage);
    }
    spec.about = join_sentences([&*describe_unknown(&facts), &*spec.about]);

    let old_names: Vec<_> = spec.options.groups.iter().map(|group| group.name.clone()).collect();
    rename(block, &mut spec)?;
    let new_name = |name: &mut String| {
        let index = old_names.iter().position(|old| old == name).unwrap_or_default();
        name.clone_from(&spec.options.groups[index].name);
    };
    let Upgrade { from, to } = Upgrade::restart(to_cluster(shape));
    let mut restart = from.rollouts_to(&to);
    for command in &mut restart {
        match command {
            Command::Rollout { group } => new_name(group),
            Command::OperatorRollout { groups, .. } => groups.iter_mut().for_each(new_name),
            _ => {}
        }
    }
    Ok((RunLink { at: Instant::START + START, ..RunLink::new(spec) }, restart))
}

fn describe_unknown(facts: &ClusterFacts) -> String {
    let assumed = ClusterFacts::NAMES.iter().filter_map(|name| match facts.get(name) {
        Fact::Unknown(_, candidates) => Some(format!("“{}: {}”", to_key(name), candidates.first()?)),
        _ => None,
    });
    let assumed: Vec<_> = assumed.collect();
    if assumed.is_empty() {
        String::new()
    } else {
        format!("Assumed, but not known: {}.", format_list(&assumed))
    }
}

/// Applies the block's names for zones and for pods.
fn rename(block: &FigureBlock, spec: &mut RunSpec) -> Result<(), BlockError> {
    let listed = block.get("zones").filter(|zones| zones.parse::<i64>().is_err()).unwrap_or_default();
    let zones = zone_names(&listed).unwrap_or_default();
    let pattern = block.entry("names");
    let sets = spec.options.groups.iter_mut().filter(|group| group.target.has_ingester());
    for (index, set) in sets.enumerate() {
        if let (Some(zone), Some(name)) = (set.zones.first_mut(), zones.get(index)) {
            set.name = set.name.replace(&*zone, name);
            *zone = (*name).to_owned();
        }
        let Some(pattern) = pattern else { continue };
        match (pattern.value().strip_suffix("-{n}"), set.zones.first()) {
            (Some(stem), Some(zone)) if stem.contains("{zone}") => set.name = stem.replace("{zone}", zone),
            (Some(stem), None) if !stem.contains('{') => set.name = stem.to_owned(),
            _ => {
                return Err(
                    pattern.error("End it with -{n}. With zones, it also needs {zone}: logs-{zone}-{n}.")
                );
            }
        }
    }
    let blamed = pattern.or(block.entry("zones")).or(block.entries.first());
    match (spec.options.check(), blamed) {
        (Err(error), Some(entry)) => Err(entry.error(error.to_string())),
        _ => Ok(()),
    }
}

/// The cluster lines for a query string of What if. `names` is the pattern of the ingesters' names.
pub fn write_lines(settings: &str, names: Option<&str>) -> Result<String, SettingError> {
    let facts = ClusterFacts::try_from(settings.to_owned())?;
    let shape = ClusterShape::settle(&facts);
    let written = facts.write();
    let value_of = |name: &str| written.iter().find(|(other, _)| *other == name).map(|(_, value)| &**value);
    let mut lines = String::new();
    let mut add = |name: &str, value: &str| lines += &format!("{}: {value}\n", to_key(name));

    add("mode", shape.mode().name());
    add("ingesters", &shape.ingesters.to_string());
    add("replication_factor", &shape.replication_factor.to_string());
    add("storage", value_of("storage").unwrap_or("unknown"));
    let is_written = |name: &str| DEFAULTS[..ALWAYS_WRITTEN].iter().any(|(other, _)| *other == name);
    for (name, value) in written.iter().filter(|(name, _)| !is_written(name) && *name != SOURCES) {
        if !DEFAULTS.contains(&(name, value)) && (*name, &**value) != ("zones", "1") {
            add(name, value);
        }
    }

    let groups = to_cluster(shape).sets.into_iter().map(|set| set.group).collect();
    let chart_names = FileFacts { groups, ..FileFacts::default() }.name_pattern();
    if let Some(names) = names
        && Some(names) != chart_names.as_deref()
        && names.contains("{zone}") == (shape.zones > 1)
        && names.chars().all(|letter| letter.is_ascii_alphanumeric() || "-.{}".contains(letter))
    {
        add("names", names);
    }
    // That a value is a default changes no outcome, but that it is unknown does.
    let sources = value_of(SOURCES).unwrap_or_default().split(',');
    let doubts: Vec<_> = sources.filter(|item| item.contains(':') || *item == UNREAD_VALUES).collect();
    if !doubts.is_empty() {
        add(SOURCES, &format!("{}  # what your files leave open", doubts.join(", ")));
    }
    Ok(lines)
}

/// Replaces the lines of a block that choose its cluster, and keeps all others as they are.
pub fn replace_lines(text: &str, cluster: &str) -> String {
    let mut is_in_cluster_line = false;
    let mut kept = String::new();
    for line in text.lines() {
        if !line.starts_with([' ', '\t', '-']) {
            let key = line.split_once(':').map_or("", |(key, _)| key.trim());
            is_in_cluster_line = ClusterFacts::is_setting(&key.replace('-', "_"))
                || matches!(key, "names" | "scenario" | "state" | "ring" | "t");
        }
        if !is_in_cluster_line {
            kept.extend([line, "\n"]);
        }
    }
    cluster.to_owned() + &kept
}
