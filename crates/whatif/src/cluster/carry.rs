//! Takes a cluster from one question to another. Simulate reads the same settings (`web/handover.rs`).

use ringside_engine::base::query;
use ringside_simulator::setup::shape::switch_name;

use super::Settings;
use super::open::describe_setting;
use super::sources::FACTS;
use crate::WhatIfQuery;

/// What goes along besides a cluster's size, zones and replication factor.
pub(super) const FURTHER_SETTINGS: [&str; 14] = [
    "volumes",
    "flush_on_shutdown",
    "heartbeat_timeout",
    "how",
    "zone_percent",
    "mode",
    "chart",
    "storage",
    "unready_pods",
    "megabytes",
    "per_day",
    "streams",
    "stream_limit",
    FACTS,
];

/// The main numbers of a cluster, in words, by whether a question could take them.
#[derive(Default)]
pub(super) struct Arrival {
    pub(super) taken: Vec<String>,
    pub(super) refused: Vec<String>,
}

pub(super) fn decode(text: &str) -> Settings {
    // A value that can't be decoded becomes U+FFFD, which no parameter takes.
    query::decode(text).map(|(name, value)| (name.to_owned(), value.unwrap_or("\u{fffd}".into()))).collect()
}

pub(super) fn value<'a>(settings: &'a Settings, name: &str) -> &'a str {
    settings.get(name).map_or("", String::as_str)
}

pub(super) fn number(settings: &Settings, name: &str) -> Option<usize> {
    value(settings, name).parse::<u16>().ok().map(usize::from)
}

/// Gives `cluster` the numbers that a question has, and keeps the others.
pub(super) fn update_cluster(cluster: &mut Settings, settings: &Settings) {
    for name in ["ingesters", "replication_factor"].into_iter().chain(FURTHER_SETTINGS) {
        cluster.extend(settings.get(name).map(|value| (name.to_owned(), value.clone())));
    }
    // Most questions count zones only with zone awareness, so "none" also fits a cluster with zones that has it off.
    let (zones, is_aware) = match number(settings, "zones") {
        Some(zones @ 2..) => (zones, value(settings, "zone_awareness") != "off"),
        Some(_) if value(cluster, "zone_awareness") == "on" => (1, false),
        _ => return,
    };
    cluster.insert("zones".into(), zones.to_string());
    cluster.insert("zone_awareness".into(), switch_name(is_aware).into());
}

impl WhatIfQuery {
    pub(super) fn take_cluster(&mut self, cluster: &Settings) -> Arrival {
        let mut arrival = Arrival::default();
        for name in FURTHER_SETTINGS {
            if let Some(value) = cluster.get(name)
                && self.set(name, value).is_err()
                && self.setting(name).is_some()
                && value.parse::<usize>().is_ok()
            {
                arrival.refused.push(self.describe_refusal(name, &describe_setting(name, value)));
            }
        }
        let Some(ingesters) = number(cluster, "ingesters").filter(|_| self.setting("ingesters").is_some())
        else {
            return arrival;
        };

        let zones = number(cluster, "zones").unwrap_or(1);
        let is_aware = zones > 1 && value(cluster, "zone_awareness") != "off";
        let has_switch = self.set("zone_awareness", switch_name(is_aware)).is_ok();
        let factor = number(cluster, "replication_factor").unwrap_or(3);
        let own_zones = if is_aware || has_switch { zones } else { 0 };
        for (name, count, usual) in
            [("ingesters", ingesters, 0), ("zones", own_zones, 0), ("replication_factor", factor, 3)]
        {
            let words = match name {
                "zones" if zones > 1 => {
                    format!("{zones} zones {} zone awareness", if is_aware { "with" } else { "without" })
                }
                "zones" if has_switch => "a cluster without zones".to_owned(),
                _ => describe_setting(name, &count.to_string()),
            };
            if self.set(name, &count.to_string()).is_ok() || self.setting(name).is_none() && count == usual {
                arrival.taken.push(words);
            } else {
                arrival.refused.push(self.describe_refusal(name, &words));
            }
        }
        if zones <= 1 {
            self.reset("zone_awareness");
        }
        if self.number_value("lost") > ingesters && self.set("lost", &ingesters.to_string()).is_err() {
            self.reset("lost");
        }
        arrival
    }

    fn reset(&mut self, name: &str) {
        if let Some(index) = self.question.knobs.iter().position(|parameter| parameter.name == name) {
            self.values[index] = self.question.knobs[index].default.to_owned();
        }
    }

    fn describe_refusal(&self, name: &str, words: &str) -> String {
        match (self.text_value(name), name) {
            ("", "replication_factor") => format!("{words} (it uses 3)"),
            ("" | "0", _) => format!("{words} (it uses none)"),
            (own, _) => format!("{words} (it uses {own})"),
        }
    }
}
