//! The reader's own cluster, from a few numbers and names or from a saved ring page.

use std::time::Duration;

use ringside_cluster::endpoints::ring::{self, PageError};
use ringside_cluster::facts::spelling::parse_switch;
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::time::Instant;
use ringside_engine::dskit::ring::{Ring, RingConfig};
use ringside_engine::sim::Scenario;
use ringside_simulator::setup::from_ring::{guess_zone_awareness, list_ingesters, scenario_from_ingesters};
use ringside_simulator::share::{LinkError, RunLink};

use super::{Attributes, BlockError};

/// By then, clients have pushed and queried.
pub(super) const START: Duration = Duration::from_secs(10);

pub(super) fn from_attributes(attributes: Attributes<'_>) -> Result<Option<RunLink>, BlockError> {
    let given = |keys: &[&'static str]| keys.iter().copied().find(|key| attributes.get(key).is_some());
    let Some(ingesters) = attributes.get("ingesters") else {
        return given(&["zones", "names"])
            .map_or(Ok(None), |key| Err(attributes.error(key, "This needs “ingesters” too.")));
    };
    if let Some(key) = given(&["scenario", "ring", "state"]) {
        return Err(attributes.error(key, "This has its own cluster. Give either it or “ingesters”."));
    }
    let zones = attributes.get("zones").unwrap_or_else(|| "1".to_owned());
    let names = zone_names(&zones).map_err(|reason| attributes.error("zones", reason))?;
    let is_count = zones.parse::<i64>().is_ok();
    let zone_count = if is_count { zones.clone() } else { names.len().to_string() };
    let shape =
        ClusterShape::parse(&ingesters, &zone_count, "3").map_err(|errors| match errors.ingesters {
            Some(reason) => attributes.error("ingesters", &reason),
            None => attributes.error("zones", &errors.zones.unwrap_or_default()),
        })?;
    if (1..names.len()).any(|index| names[..index].contains(&names[index])) {
        return Err(attributes.error("zones", "Name each zone once."));
    }
    let mut scenario =
        ClusterShape { is_zone_aware: shape.zones > 1, ..shape }.preset().map_err(LinkError::from)?;
    for group in scenario.options.groups.iter_mut().filter(|_| !is_count) {
        group.zones = names.iter().map(|name| (*name).to_owned()).collect();
    }
    if let Some(pattern) = attributes.get("names") {
        let group = &mut scenario.options.groups[0];
        let is_per_zone = pattern.contains("{zone}");
        if !pattern.contains("{n}") || is_per_zone && group.zones.is_empty() {
            return Err(
                attributes.error("names", "Use {n} for the number and, with zones, {zone}: loki-{zone}-{n}.")
            );
        }
        let name = |index: usize| {
            let zone = group.zones.get(index % shape.zones).map_or("", String::as_str);
            let ordinal = if is_per_zone { index / shape.zones } else { index };
            pattern.replace("{n}", &ordinal.to_string()).replace("{zone}", zone)
        };
        group.names = (0..shape.ingesters).map(name).collect();
    }
    Ok(Some(RunLink { at: Instant::START + START, ..RunLink::new(scenario) }))
}

/// Spaces only separate names in a list that has neither commas nor quotes.
pub(super) fn zone_names(list: &str) -> Result<Vec<&str>, &'static str> {
    let list = list.trim_matches(|letter: char| letter.is_whitespace() || "[]".contains(letter));
    let parts: Vec<_> = list.split([',', '[', ']', '"', '\'']).map(str::trim).collect();
    let words: Vec<_> = parts.iter().flat_map(|part| part.split_whitespace()).collect();
    if words.iter().any(|word| word.contains('#') || word.starts_with(['(', '/'])) {
        return Err("Only list the zones’ names. In a block, a comment begins with a space and #.");
    }

    let is_no_name = |word: &str| {
        matches!(&*word.to_ascii_lowercase(), "and" | "or" | "zone" | "zones")
            || word.ends_with(';')
            || !word.contains(char::is_alphanumeric)
    };
    let is_ambiguous = match parts[..] {
        [_] => words.len() > 1 && words.iter().any(|word| is_no_name(word)),
        _ => parts.iter().any(|part| part.contains(char::is_whitespace)),
    };
    if is_ambiguous {
        return Err(
            "Enter a number, or names with commas between them. A name can’t have spaces: old-hall, new-wing.",
        );
    }
    Ok(words)
}

pub(super) fn apply_settings(attributes: Attributes<'_>, spec: &mut Scenario) -> Result<(), BlockError> {
    let factor = attributes.parse("replication-factor", "Enter a whole number from 1 to 100.", |text| {
        text.parse().ok().filter(|factor| (1..=100).contains(factor))
    })?;
    let is_zone_aware = attributes.parse("zone-awareness", "Enter true or false.", parse_switch)?;
    let has_volumes = attributes.parse("volumes", "Enter true or false.", parse_switch)?;
    spec.settings.volumes = has_volumes.unwrap_or(spec.settings.volumes);
    let options = &mut spec.options;
    let flushes = attributes.parse("flush-on-shutdown", "Enter true or false.", parse_switch)?;
    options.ingester.flush_on_shutdown = flushes.unwrap_or(options.ingester.flush_on_shutdown);
    options.replication_factor = factor.unwrap_or(options.replication_factor);
    options.zone_awareness_enabled = is_zone_aware.unwrap_or(options.zone_awareness_enabled);
    Ok(())
}

/// A scenario file with the names, zones, tokens and states of a ring page.
pub fn scenario_from_ring_page(text: &str) -> Result<String, Box<dyn std::error::Error>> {
    let page = match ring::parse(text) {
        // That error quotes the start of the file, which may be a password.
        Err(PageError::NotJson { .. }) => return Err("this is not JSON: save the ring page as JSON".into()),
        page => page?,
    };
    if page.lacks_tokens() {
        return Err("this ring page has no tokens: save it as JSON, or with ?tokens=true".into());
    }
    let ring = Ring::new(&page.desc, RingConfig::default());
    let ingesters = list_ingesters(&ring, |id, _| page.shown_state(id).into())?;
    let shape = ClusterShape { is_zone_aware: guess_zone_awareness(&ingesters), ..ClusterShape::new(3, 3) };
    let copy = scenario_from_ingesters(&ingesters, shape.scenario()?.options);
    Ok(RunLink { at: copy.at + START, ..RunLink::new(copy.scenario) }.to_file())
}
