//! A running cluster from the few numbers that a user knows by heart.

use ringside_engine::base::text::{format_count, plural};
use ringside_engine::sim::{Scenario, ScenarioError};
use serde_json::json;

use super::{ClusterShape, MAX_ZONES};

pub const SCENARIO_NAME: &str = "my-own-cluster";
pub const PRESET_NAME: &str = "preset-cluster";
/// The run of a whole description.
pub const DESCRIBED_NAME: &str = "described-cluster";
/// The run of one of What if's examples.
pub const EXAMPLE_NAME: &str = "example-cluster";
const MAX_REPLICATION_FACTOR: usize = 100;
/// A larger cluster gets separate distributors and queriers. Every pod that serves requests sorts all tokens
/// of the ring, which is too slow and too large if a thousand pods do it.
const MAX_SINGLE_BINARY_PODS: usize = 100;

/// The error message for each number that isn't valid.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ShapeErrors {
    pub ingesters: Option<String>,
    pub zones: Option<String>,
    pub replication_factor: Option<String>,
}

impl ClusterShape {
    pub const MAX_INGESTERS: usize = 1_000;

    /// Parses the numbers that a user typed. A replication factor above the number of ingesters is valid,
    /// because Loki accepts it and it is a common mistake to try out.
    pub fn parse(ingesters: &str, zones: &str, replication_factor: &str) -> Result<Self, ShapeErrors> {
        let ingesters = parse_count(ingesters, Self::MAX_INGESTERS);
        let zones = parse_count(zones, MAX_ZONES).and_then(|zones| match ingesters {
            Ok(ingesters) if zones > ingesters => Err(format!(
                "Each zone needs an ingester. Enter at most {}.",
                plural(ingesters as u64, "zone")
            )),
            _ => Ok(zones),
        });
        match (ingesters, zones, parse_count(replication_factor, MAX_REPLICATION_FACTOR)) {
            (Ok(ingesters), Ok(zones), Ok(replication_factor)) => {
                Ok(Self { replication_factor, ..Self::new(ingesters, zones) })
            }
            (ingesters, zones, replication_factor) => Err(ShapeErrors {
                ingesters: ingesters.err(),
                zones: zones.err(),
                replication_factor: replication_factor.err(),
            }),
        }
    }

    /// Whether [`Self::parse`] accepts these numbers.
    pub fn is_valid(self) -> bool {
        let [ingesters, zones, replication_factor] = self.texts();
        Self::parse(&ingesters, &zones, &replication_factor).is_ok()
    }

    /// The ingesters, the zones and the replication factor as text.
    fn texts(self) -> [String; 3] {
        [self.ingesters, self.zones, self.replication_factor].map(|number| number.to_string())
    }

    /// The shape at the start of `scenario`.
    pub fn of(scenario: &Scenario) -> Self {
        let options = &scenario.options;
        let groups = || options.groups.iter().filter(|group| !group.foreign && group.target.has_ingester());
        let mut zones: Vec<_> = groups().flat_map(|group| group.zones.iter().take(group.count)).collect();
        zones.sort_unstable();
        zones.dedup();
        Self {
            replication_factor: options.replication_factor,
            is_zone_aware: options.zone_awareness_enabled,
            ..Self::new(groups().map(|group| group.count).sum(), zones.len().max(1))
        }
    }

    /// `12 in 3 zones`, or only the number of ingesters.
    pub fn short_label(self) -> String {
        let ingesters = format_count(self.ingesters as u64);
        if self.zones > 1 { format!("{ingesters} in {} zones", self.zones) } else { ingesters }
    }

    /// What fits on a button: `6 ingesters · RF 3`, or `12 in 3 zones · RF 3`.
    pub fn button_label(self) -> String {
        let size = if self.zones > 1 || self.ingesters >= Self::MAX_INGESTERS {
            self.short_label()
        } else {
            plural(self.ingesters as u64, "ingester")
        };
        format!("{size} · RF {}", self.replication_factor)
    }

    /// This cluster with all pods ready and clients running, and with nothing scripted.
    pub fn scenario(self) -> Result<Scenario, ScenarioError> {
        let zones = zone_names(self.zones);
        let groups = if self.ingesters > MAX_SINGLE_BINARY_PODS {
            json!([
                { "name": "ingester", "count": self.ingesters, "target": "ingester", "zones": zones },
                { "name": "distributor", "count": 2, "target": "distributor", "zones": zones },
                { "name": "querier", "count": 2, "target": "querier", "zones": zones },
            ])
        } else {
            json!([{ "name": "ingester", "count": self.ingesters, "zones": zones }])
        };
        Scenario::from_value(&json!({
            "name": SCENARIO_NAME,
            "title": "A cluster to break",
            "about": "The cluster is running, and clients push and query. A pod that you kill stays down until you start it.",
            "until": "10m",
            "options": {
                "groups": groups,
                "replication_factor": self.replication_factor,
                "zone_awareness_enabled": self.is_zone_aware,
                "settled": true,
                "deployment": { "restart_backoff": "0s" },
                "workload": { "pushes_per_second": 5, "queries_per_second": 2 },
            },
        }))
    }

    /// Like [`Self::scenario`], but a small cluster has so few tokens that its ranges can be told apart.
    pub fn preset(self) -> Result<Scenario, ScenarioError> {
        let mut scenario = self.scenario()?;
        scenario.options.lifecycler.num_tokens = match self.ingesters {
            ..=6 => 8,
            7..=30 => 4,
            _ => return Ok(scenario),
        };
        scenario.name = PRESET_NAME.into();
        scenario.about =
            "Small presets start with a few tokens instead of Loki’s 128, so that you can see the ranges."
                .into();
        Ok(scenario)
    }
}

fn parse_count(text: &str, max: usize) -> Result<usize, String> {
    // The largest count is shown as 1,000, so that spelling has to work.
    let text = text.trim();
    let count = if text == format_count(max as u64) { Some(max) } else { text.parse().ok() };
    count
        .filter(|count| (1..=max).contains(count))
        .ok_or_else(|| format!("Enter a whole number from 1 to {}.", format_count(max as u64)))
}

pub fn zone_names(zone_count: usize) -> Vec<String> {
    let named_count = if zone_count == 1 { 0 } else { zone_count };
    ('a'..='z').take(named_count).map(|letter| format!("zone-{letter}")).collect()
}
