//! A block's cluster lines: the written form of a description, with hyphens, and with What if's defaults.

use std::ops::RangeInclusive;

use ringside_change::assumptions::assume_services;
use ringside_change::event::Event;
use ringside_change::judge::eviction_order;
use ringside_change::release::{to_cluster, to_run};
use ringside_change::words::describe_setting;
use ringside_cluster::facts::spelling::to_written_word;
use ringside_cluster::facts::times::{SETTINGS_IN_SECONDS, parse_time};
use ringside_cluster::facts::{
    ClusterFacts, Fact, FileFacts, Mode, Named, OTHER_TARGETS, SOURCES, SettingError, Storage, UNREAD_VALUES,
};
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::query;
use ringside_engine::base::text::{format_list, join_sentences};
use ringside_engine::base::time::Instant;
use ringside_engine::sim::{Command, Omission, Scenario};
use ringside_simulator::share::RunLink;

use super::cluster::{START, zone_names};
use super::keys::{shapes_cluster, to_key};
use super::reset::DEFAULT;
use super::schedule::Restarts;
use super::warning::{Doubt, Warning};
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

const ASSUMED_VOLUMES: &str =
    "This assumes that the ingesters have volumes, which the chart’s Distributed mode lacks by default.";

/// Joins the values that an unknown setting may have. A run takes the first.
const OR: &str = " or ";
/// As the last of those, it stands for a value that Ringside couldn't read.
const OTHER: &str = "other";

/// The block's cluster in the written form.
fn read_settings(block: &FigureBlock) -> Result<Vec<(&'static str, String)>, BlockError> {
    let mut settings = Vec::new();
    let mut sources = Vec::new();
    for name in ClusterFacts::written_names().filter(|name| *name != SOURCES) {
        let default = DEFAULTS.iter().find(|(other, _)| *other == name).map(|(_, value)| (*value).to_owned());
        let Some(entry) = block.entry(&to_key(name)) else {
            settings.extend(default.map(|value| (name, value)));
            continue;
        };
        let text = entry.value();
        let choices: Vec<_> = text.split(OR).collect();
        let is_count = |choice: &&str| *choice == OTHER || choice.parse::<u32>().is_ok();
        let is_open = (choices.len() > 1 || text == OTHER)
            && ClusterFacts::NAMES.contains(&name)
            && (name != "zones" || choices.len() > 1 && choices.iter().all(is_count));
        if !is_open {
            settings.push((name, read_value(name, &text).map_err(|reason| entry.error(reason))?));
            continue;
        }

        let known = choices.iter().filter(|choice| **choice != OTHER);
        let values: Result<Vec<_>, _> = known.map(|choice| read_value(name, choice.trim())).collect();
        let mut values = values.map_err(|reason| entry.error(reason))?;
        if values.is_empty() {
            values.extend(default.into_iter().filter(|value| value != "unknown"));
        }
        for value in &values {
            ClusterFacts::read(&|other| if other == name { value } else { "" })
                .map_err(|error| entry.error(format!("It takes {}.", error.allowed)))?;
        }
        sources.push(format!("{name}:{}", values.join(":")));
        settings.extend(values.into_iter().next().map(|value| (name, value)));
    }
    sources.extend(block.get(SOURCES).map(|text| text.replace(' ', "")));
    if !sources.is_empty() {
        settings.push((SOURCES, sources.join(",")));
    }
    Ok(settings)
}

pub(super) fn read_value(name: &str, text: &str) -> Result<String, String> {
    let value = match (to_written_word(name, text), parse_time(text)) {
        _ if name == "zones" && text.parse::<i64>().is_err() => zone_names(text)?.len().to_string(),
        (Some(word), _) => word.to_owned(),
        (_, Some(time)) if SETTINGS_IN_SECONDS.contains(&name) => time.as_secs().to_string(),
        _ => text.to_owned(),
    };
    match RANGES.iter().find(|(other, _)| *other == name) {
        Some((_, range)) if !value.parse().is_ok_and(|number| range.contains(&number)) => {
            Err(format!("Enter a whole number from {} to {}.", range.start(), range.end()))
        }
        _ => Ok(value),
    }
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

/// The cluster lines that a run doesn't follow.
pub(super) fn list_warnings(block: &FigureBlock, spec: &Scenario) -> Vec<Warning> {
    let Ok(facts) = read_cluster(block) else { return Vec::new() };
    let mode = ClusterShape::settle(&facts).mode();
    let mut warnings = list_conflicts(block, &facts);
    if !block.actions.trim().is_empty() && block.entry("unready-pods").is_none() && needs_services(&facts) {
        warnings.push(Warning { line: block.first_line, doubt: Doubt::AssumedServices });
    }
    warnings.extend(warn_of_volumes(block, &facts));
    if let Some(entry) = block.entry("mode")
        && facts.mode.assumed().is_some_and(|written| written != mode)
    {
        warnings.push(Warning { line: entry.line, doubt: Doubt::OtherMode { simulated: mode.name() } });
    }
    for target in OTHER_TARGETS {
        if let Some(entry) = block.entry(target.name())
            && entry.value() != "0"
            && !spec.options.groups.iter().any(|group| group.target == target)
        {
            warnings.push(Warning { line: entry.line, doubt: Doubt::NoSuchPods { mode: mode.name() } });
        }
    }
    warnings
}

/// Whether the chart would give these ingesters no volumes, unlike a block without a line `volumes`.
fn chart_lacks_volumes(facts: &ClusterFacts) -> bool {
    let shape = ClusterShape::settle(facts);
    shape.platform.is_kubernetes() && shape.mode() == Mode::Distributed
}

fn assumes_volumes(block: &FigureBlock, facts: &ClusterFacts) -> bool {
    chart_lacks_volumes(facts)
        && ["volumes", "wal-lifetime"].iter().all(|key| block.entry(key).is_none())
        && facts.get("volumes").assumed().as_deref() == Some("on")
}

pub(super) fn warn_of_volumes(block: &FigureBlock, facts: &ClusterFacts) -> Option<Warning> {
    assumes_volumes(block, facts).then_some(Warning { line: block.first_line, doubt: Doubt::AssumedVolumes })
}

/// What readers have to know about a line that the block lacks.
pub fn describe_missing_lines(block: &FigureBlock) -> Option<&'static str> {
    assumes_volumes(block, &read_cluster(block).ok()?).then_some(ASSUMED_VOLUMES)
}

/// The lines about Loki's folders that another one overrules.
fn list_conflicts(block: &FigureBlock, facts: &ClusterFacts) -> Vec<Warning> {
    let find_conflict = |name| {
        let key = to_key(name);
        let entry = block.entry(&key)?;
        let written = read_value(name, &entry.value()).ok()?;
        let doubt = match facts.get(name).known() {
            None if name == "chunk_lifetime"
                && facts.durability.storage().known()? == Storage::ObjectStore =>
            {
                Doubt::NoChunkFolder
            }
            // That names no lifetime of its own.
            _ if written == Storage::Filesystem.name() => return None,
            Some(simulated)
                if simulated != written && bool::named(&written).is_none_or(|it| it.name() != simulated) =>
            {
                Doubt::Overruled { key: key.clone(), simulated }
            }
            _ => return None,
        };
        Some(Warning { line: entry.line, doubt })
    };
    ["volumes", "storage", "wal_lifetime", "chunk_lifetime"].into_iter().filter_map(find_conflict).collect()
}

/// The cluster at the moment when readers see it, and how its ingesters restart.
pub(super) fn build_run(block: &FigureBlock) -> Result<(RunLink, Restarts), BlockError> {
    let facts = with_services(read_cluster(block)?);
    if let (Some(finding), Some(entry)) = (&facts.stopped_by, block.entry(SOURCES)) {
        return Err(entry.error(join_sentences([&*finding.words.what, &*finding.words.explanation])));
    }
    let shape = ClusterShape::settle(&facts).deployed();
    let mut spec = to_run(shape);
    if facts.durability.storage() == Fact::ABSENT {
        spec.settings.omission.get_or_insert(Omission::UnknownStorage);
    }
    if !list_conflicts(block, &facts).is_empty() {
        spec.settings.omission = Some(Omission::ConflictingLines);
    }
    let missing = describe_missing_lines(block).unwrap_or_default();
    spec.about = join_sentences([missing, &describe_unknown(&facts), &spec.about]);

    let old_names: Vec<_> = spec.options.groups.iter().map(|group| group.name.clone()).collect();
    rename(block, &mut spec)?;
    let new_name = |name: &mut String| {
        let index = old_names.iter().position(|old| old == name).unwrap_or_default();
        name.clone_from(&spec.options.groups[index].name);
    };
    let roll_out = |shape| {
        let mut commands = to_cluster(shape).restart_commands();
        for command in &mut commands {
            match command {
                Command::Rollout { group } => new_name(group),
                Command::OperatorRollout { groups, .. } => groups.iter_mut().for_each(new_name),
                _ => {}
            }
        }
        commands
    };
    let drained = ClusterShape { strategy: eviction_order(shape), ..shape };
    let restarts = Restarts {
        upgrade: roll_out(shape),
        drain: if Event::Drain.is_possible(shape) { roll_out(drained) } else { Vec::new() },
        shape: Some(shape),
        may_flush_harm: facts.durability.flush_on_shutdown.candidates().len() > 1
            && !shape.flushes_on_shutdown
            && (!shape.does_last_flush_end() || shape.ingesters > shape.replica_count()),
    };
    Ok((RunLink { at: Instant::START + START, ..RunLink::new(spec) }, restarts))
}

/// With the assumptions of a run for what is unknown.
pub fn to_shape(facts: &ClusterFacts) -> ClusterShape {
    ClusterShape::settle(&with_services(facts.clone())).deployed()
}

fn with_services(mut facts: ClusterFacts) -> ClusterFacts {
    if needs_services(&facts) {
        assume_services(&mut facts);
    }
    facts
}

/// Whether it matters to a run where the Services send requests.
fn needs_services(facts: &ClusterFacts) -> bool {
    let shape = ClusterShape::settle(facts);
    shape.platform.is_kubernetes() && shape.has_ingesters_behind_service()
}

/// For readers, who don't know the names of a block's lines.
pub fn describe_unknown(facts: &ClusterFacts) -> String {
    let assumed = ClusterFacts::NAMES.iter().filter_map(|name| {
        let Fact::Unknown(_, candidates) = facts.get(name) else { return None };
        Some(match (*name, candidates.first()?.as_str()) {
            ("unready_pods", "on") => "Services that also send requests to pods that aren’t Ready".to_owned(),
            (name, value) => describe_setting(name, value),
        })
    });
    let assumed: Vec<_> = assumed.collect();
    if assumed.is_empty() { String::new() } else { format!("This assumes {}.", format_list(&assumed)) }
}

/// Applies the block's names for zones and for pods.
fn rename(block: &FigureBlock, spec: &mut Scenario) -> Result<(), BlockError> {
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
    let to_line = |(name, value): (&str, String)| {
        let comment = match name {
            SOURCES => "  # what your files leave open",
            _ if value.contains(OR) || value == OTHER => "  # your files don’t say",
            _ => "",
        };
        format!("{}: {value}{comment}\n", to_key(name))
    };
    Ok(list_lines(settings, names)?.into_iter().map(to_line).collect())
}

/// The value of the line `reset` that turns one cluster into another. Both are query strings of What if.
pub fn write_reset(before: &str, after: &str) -> Result<String, SettingError> {
    let default_of = |name: &str| {
        let known = DEFAULTS.iter().find(|(other, value)| *other == name && *value != "unknown");
        known.map_or(DEFAULT, |(_, value)| value)
    };
    let [before, after] = [list_lines(before, None)?, list_lines(after, None)?];
    let changed = after.iter().filter(|line| !before.contains(line)).map(|(name, value)| (*name, &**value));
    let removed = before.iter().filter(|(name, _)| after.iter().all(|(other, _)| other != name));
    let settings = changed
        .chain(removed.map(|(name, _)| (*name, default_of(name))))
        .filter(|(name, _)| *name != SOURCES);

    let settings: Vec<_> = settings.map(|(name, value)| format!("{}={value}", to_key(name))).collect();
    Ok(if settings.is_empty() { "yes".to_owned() } else { settings.join(", ") })
}

fn list_lines(settings: &str, names: Option<&str>) -> Result<Vec<(&'static str, String)>, SettingError> {
    let facts = ClusterFacts::try_from(settings.to_owned())?;
    let shape = ClusterShape::settle(&facts);
    let written = facts.write();
    let value_of = |name: &str| written.iter().find(|(other, _)| *other == name).map(|(_, value)| &**value);
    let mut values = vec![
        ("mode", shape.mode().name().to_owned()),
        ("ingesters", shape.ingesters.to_string()),
        ("replication_factor", shape.replication_factor.to_string()),
        ("storage", value_of("storage").unwrap_or("unknown").to_owned()),
    ];
    let is_written = |name: &str| DEFAULTS[..ALWAYS_WRITTEN].iter().any(|(other, _)| *other == name);
    for (name, value) in written.iter().filter(|(name, _)| !is_written(name) && *name != SOURCES) {
        let is_usual = DEFAULTS.contains(&(name, value)) || (*name, &**value) == ("zones", "1");
        if !is_usual || *name == "volumes" && chart_lacks_volumes(&facts) {
            values.push((name, value.clone()));
        }
    }

    // That a value is a default changes no outcome, but that it is unknown does.
    let mut doubts = Vec::new();
    for item in value_of(SOURCES).unwrap_or_default().split(',') {
        match item.split_once(':') {
            Some((name, candidates))
                if let Some(&name) = ClusterFacts::NAMES.iter().find(|it| **it == name) =>
            {
                let index = values.iter().position(|(other, _)| *other == name);
                let choices = write_choices(index.map(|index| &*values[index].1), candidates);
                match index {
                    Some(index) => values[index].1 = choices,
                    None => values.push((name, choices)),
                }
            }
            Some(_) => doubts.push(item),
            None => doubts.extend((item == UNREAD_VALUES).then_some(item)),
        }
    }

    let groups = to_cluster(shape).sets.into_iter().map(|set| set.group).collect();
    let chart_names = FileFacts { groups, ..FileFacts::default() }.name_pattern();
    if let Some(names) = names
        && Some(names) != chart_names.as_deref()
        && names.contains("{zone}") == (shape.zones > 1)
        && names.chars().all(|letter| letter.is_ascii_alphanumeric() || "-.{}".contains(letter))
    {
        values.push(("names", names.to_owned()));
    }
    if !doubts.is_empty() {
        values.push((SOURCES, doubts.join(", ")));
    }
    Ok(values)
}

/// `candidates` are as in the written form, with colons between them.
fn write_choices(assumed: Option<&str>, candidates: &str) -> String {
    let assumed = assumed.filter(|value| *value != "unknown");
    let others = candidates.split(':').filter(|other| !other.is_empty() && Some(*other) != assumed);
    let mut choices: Vec<_> = assumed.into_iter().chain(others).collect();
    if choices.len() < 2 {
        choices.push(OTHER);
    }
    choices.join(OR)
}

/// Replaces the lines of a block that choose its cluster, and keeps all others as they are.
pub fn replace_lines(text: &str, cluster: &str) -> String {
    cluster.to_owned() + &drop_lines(text, &|key| shapes_cluster(key) || key == "t")
}

/// The text without the lines of some keys, and without the lists below those.
pub fn drop_lines(text: &str, is_dropped: &dyn Fn(&str) -> bool) -> String {
    let mut is_in_dropped_line = false;
    let mut kept = String::new();
    for line in text.lines() {
        if !line.starts_with([' ', '\t', '-']) {
            is_in_dropped_line = is_dropped(line.split_once(':').map_or("", |(key, _)| key.trim()));
        }
        if !is_in_dropped_line {
            kept.extend([line, "\n"]);
        }
    }
    kept
}
