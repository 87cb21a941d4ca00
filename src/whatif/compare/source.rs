//! Reads the numbers of a cluster from what a user has: a ring, Helm values or Loki's configuration.

use serde_json::{Value, json};

use super::deployment::{chart_name, storage_name};
use super::ring_state::{NOT_ACTIVE, describe_inactive};
use crate::base::text::{format_list, join_sentences, plural_without_separators as plural};
use crate::change::release::Mode;
use crate::cluster::endpoints::ring;
use crate::doctor::config::{self, ChartValues, ConfigFlavour, ConfigReport, EffectiveValue};
use crate::simulator::setup::shape::{ClusterShape, Strategy, switch_name};
use crate::whatif::WhatIfQuery;
use crate::whatif::output::ring_to_json;

const NO_COUNT: &str = "Enter the number of ingesters: none was found in this text.";

/// Returns the settings of the comparison that `text` decides, and a note on what was read and assumed.
pub(in crate::whatif) fn read_cluster(text: &str) -> Result<Value, String> {
    let Ok(page) = ring::parse(text) else { return read_values(text) };
    let mut query = WhatIfQuery::new(super::COMPARE.name).map_err(|error| error.to_string())?;
    query.use_real_ring(page).map_err(|error| error.to_string())?;
    let [ingesters, zones, not_active] =
        ["ingesters", "zones", NOT_ACTIVE.name].map(|name| query.number_value(name));
    let note = format!(
        "Your ring has {}{}. It doesn’t show the replication factor, volumes or the flush, so check those.",
        plural(ingesters, "ingester"),
        if zones > 1 { format!(" in {zones} zones, and zone awareness is assumed") } else { String::new() },
    );
    Ok(json!({
        "settings": { "ingesters": ingesters, "zones": if zones > 1 { zones } else { 0 }, "not_active": not_active },
        "note": join_sentences([&*note, &*describe_inactive(&query).unwrap_or_default()]),
        "ring": query.ring.as_deref().map(ring_to_json),
    }))
}

fn read_values(text: &str) -> Result<Value, String> {
    if let Some(index) = text.lines().position(|line| line.trim_start().starts_with("%{")) {
        return Err(format!(
            "Line {} is a directive of Terraform. Paste the rendered values, or only the part on ingesters.",
            index + 1
        ));
    }
    let text = &restore_indent(text);
    let (report, assumed_mode) = examine_excerpt(text)?;
    let scenario = config::build_scenario(&report).map_err(|error| error.to_string())?.scenario;
    let (shape, topology) = (ClusterShape::of(&scenario), report.topology.as_ref());
    let values = ChartValues::parse(text);
    // The chart has its zones even if the excerpt counts no pods to put into them.
    let has_chart_zones = values.as_ref().is_some_and(|values| {
        let key = "ingester.zoneAwareReplication.enabled";
        assumed_mode.or(values.text_at("deploymentMode")) == Some("Distributed")
            && (values.text_at(key).is_none() || values.is_truthy(key))
    });
    let zones = match shape.zones {
        zones @ 2.. if shape.is_zone_aware => zones,
        _ if has_chart_zones => 3,
        _ => 0,
    };
    let timeout = scenario.options.lifecycler.heartbeat_timeout.0.as_secs();
    let ingester = &scenario.options.ingester;
    let flushes = ingester.flush_on_shutdown || !ingester.wal;
    let mut settings = json!({
        "zones": zones,
        "replication_factor": shape.replication_factor,
        "heartbeat_timeout": timeout,
        "how": Strategy::from_values(&report).unwrap_or(Strategy::Rolling).name(),
        "flush_on_shutdown": switch_name(flushes),
        "chart": chart_name(&report),
        "storage": storage_name(values.as_ref().and_then(ChartValues::chunk_storage)),
    });
    let Some(topology) = topology else {
        return Ok(
            json!({ "settings": settings, "note": format!("{NO_COUNT} Read as Loki’s own configuration, without a chart’s defaults.") }),
        );
    };
    // A volume only keeps lines in a WAL.
    let has_volumes = topology.updates.persistence.value.as_bool() == Some(true) && ingester.wal;
    settings["volumes"] = switch_name(has_volumes).into();
    let mode = Mode::ALL.iter().position(|mode| topology.ingesters_key.starts_with(mode.component()));
    settings["mode"] = Mode::NAMES[if zones > 0 { 0 } else { mode.unwrap_or(0) }].into();
    let has_count = values.is_some_and(|values| values.is_truthy(topology.ingesters_key));
    if has_count && topology.ingesters.is_some() {
        settings["ingesters"] = shape.ingesters.into();
    }
    let is_default = |value: Option<&EffectiveValue>| value.and_then(EffectiveValue::line).is_none();
    let assumed = [
        assumed_mode.map(|mode| format!("deploymentMode {mode}")),
        is_default(Some(&topology.updates.zones))
            .then(|| if zones > 0 { plural(zones, "zone") } else { "no zones".into() }),
        is_default(report.get("ingester.lifecycler.ring.replication_factor"))
            .then(|| format!("replication factor {}", shape.replication_factor)),
        is_default(report.get("ingester.lifecycler.ring.heartbeat_timeout"))
            .then(|| format!("a heartbeat timeout of {timeout}\u{202f}s")),
        (zones > 0 && is_default(Some(&topology.updates.operator))).then(|| "no rollout operator".into()),
        is_default(Some(&topology.updates.persistence))
            .then(|| format!("volumes {}", switch_name(has_volumes))),
        is_default(report.get("ingester.wal.flush_on_shutdown"))
            .then(|| format!("the flush on shutdown {}", switch_name(flushes))),
    ];
    let assumed: Vec<_> = assumed.into_iter().flatten().collect();
    let mut note = format!("Read as values of chart {}.", topology.updates.release);
    if !assumed.is_empty() {
        note += &format!(" Assumed: {}.", format_list(&assumed));
    }
    if settings.get("ingesters").is_none() {
        note = format!("{NO_COUNT} {note}");
    }
    Ok(json!({ "settings": settings, "note": note }))
}

/// Gives the first line the indent that a selection with the mouse leaves out.
fn restore_indent(text: &str) -> String {
    let lines: Vec<_> = text.lines().collect();
    let has_value =
        |line: &str| line.split_once(": ").is_some_and(|(_, value)| value.starts_with(char::is_alphanumeric));
    let indent = match lines.split_first() {
        Some((first, rest)) if has_value(first) && !first.starts_with(' ') => {
            rest.iter().filter_map(|line| line.find(|c| c != ' ')).min().unwrap_or(0)
        }
        _ => 0,
    };
    " ".repeat(indent) + text
}

/// An excerpt often leaves out the mode, but the pods that it counts show which one is meant.
fn examine_excerpt(text: &str) -> Result<(ConfigReport, Option<&'static str>), String> {
    let report = config::examine(text)
        .map_err(|error| format!("This isn’t a ring, Helm values or Loki’s configuration: {error}"))?;
    if let ConfigFlavour::Sibling(_) = report.flavour {
        return Err(format!("{} can’t be compared.", report.flavour.title()));
    }
    let values = ChartValues::parse(text).filter(|values| !values.is_truthy("deploymentMode"));
    let modes = [
        ("ingester", "replicas", "Distributed"),
        ("write", "replicas", "SimpleScalable"),
        ("ingester", "zoneAwareReplication.enabled", "Distributed"),
    ];
    let completed = values.and_then(|values| {
        let (section, _, mode) =
            modes.into_iter().find(|(section, key, _)| values.is_truthy(&format!("{section}.{key}")))?;
        // The values may be nested in those of a parent chart, so the mode goes beside that section.
        let mut lines: Vec<_> = text.lines().map(String::from).collect();
        let index = values.line_of(section)?.checked_sub(1)?;
        let indent: String = lines.get(index)?.chars().take_while(|char| *char == ' ').collect();
        lines.insert(index, format!("{indent}deploymentMode: {mode}"));
        Some((config::examine(&lines.join("\n")).ok()?, Some(mode)))
    });
    Ok(completed.unwrap_or((report, None)))
}
