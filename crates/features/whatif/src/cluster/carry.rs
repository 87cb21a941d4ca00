//! Takes a cluster from one question to another.

use ringside_cluster::facts::{ClusterFacts, Named};
use ringside_engine::base::text::join_sentences;
pub(crate) use ringside_simulator::setup::trial::{decode, encode, value};

use super::Settings;
use super::open::describe_setting;
use crate::WhatIfQuery;

/// What the clients send. It goes along with the cluster.
pub(crate) const WORKLOAD_SETTINGS: [&str; 3] = ["megabytes", "per_day", "streams"];

/// All settings of a cluster but its size, its zones and its replication factor, which a question may refuse.
fn further_settings() -> impl Iterator<Item = &'static str> {
    let is_further =
        |name: &&str| !matches!(*name, "ingesters" | "zones" | "zone_awareness" | "replication_factor");
    ClusterFacts::written_names().filter(is_further)
}

pub(crate) fn number(settings: &Settings, name: &str) -> Option<usize> {
    value(settings, name).parse::<u16>().ok().map(usize::from)
}

impl WhatIfQuery {
    /// Returns the numbers that this question can't take, in words.
    pub(crate) fn take_cluster(&mut self, cluster: &Settings) -> Vec<String> {
        let mut refused = Vec::new();
        for name in further_settings().chain(WORKLOAD_SETTINGS) {
            if let Some(value) = cluster.get(name)
                && self.set(name, value).is_err()
                && self.setting(name).is_some()
                && value.parse::<usize>().is_ok()
            {
                refused.push(self.describe_refusal(name, &describe_setting(name, value)));
            }
        }
        let Some(ingesters) = number(cluster, "ingesters").filter(|_| self.setting("ingesters").is_some())
        else {
            return refused;
        };

        let zones = number(cluster, "zones").unwrap_or(1);
        let is_aware = zones > 1 && value(cluster, "zone_awareness") != "off";
        let has_switch = self.setting("zone_awareness").is_some();
        let factor = number(cluster, "replication_factor").unwrap_or(3);
        let own_zones = if is_aware || has_switch { zones } else { 0 };
        for (name, count) in [("ingesters", ingesters), ("zones", own_zones), ("replication_factor", factor)]
        {
            let words = match name {
                "zones" if zones > 1 => {
                    format!("{zones} zones {} zone awareness", if is_aware { "with" } else { "without" })
                }
                "zones" if has_switch => "a cluster without zones".to_owned(),
                _ => describe_setting(name, &count.to_string()),
            };
            if self.set(name, &count.to_string()).is_err() {
                refused.push(self.describe_refusal(name, &words));
                // The substitute isn't the default of the reader's chart.
                if self.is_default(name) {
                    self.settle(name);
                }
            }
        }
        if has_switch {
            *self = self.with(&[("zone_awareness", is_aware.name())]);
        }
        if self.number_value("lost") > ingesters && self.set("lost", &ingesters.to_string()).is_err() {
            self.reset("lost");
        }
        refused
    }

    /// Names what this question shows in place of the cluster's own values.
    pub(crate) fn describe_substitutes(&self, cluster: &Settings) -> String {
        let mut settings = cluster.clone();
        let mut premise = String::new();
        if self.setting("zone_awareness").is_some() && number(cluster, "zones").is_none_or(|zones| zones < 2)
        {
            let zones = self.text_value("zones");
            settings.insert("zones".into(), zones.into());
            premise = format!(
                "Loki knows no zones in this cluster. This answer assumes that the ingesters happen to be spread over {zones} zones, \
                 but they may all be in one."
            );
        }

        let refused = self.clone().take_cluster(&settings).join(" or ");
        let refusal =
            if refused.is_empty() { refused } else { format!("This question can’t take {refused}.") };
        join_sentences([&*premise, &*refusal])
    }

    fn reset(&mut self, name: &str) {
        if let Some((parameter, _)) = self.setting(name) {
            *self = self.with(&[(name, parameter.default)]);
        }
    }

    fn describe_refusal(&self, name: &str, words: &str) -> String {
        match self.text_value(name) {
            "" | "0" => format!("{words} (it uses none)"),
            own => format!("{words} (it uses {own})"),
        }
    }
}
