//! The settings that the explainers about the ring have in common.

use std::time::Duration;

use ringside_draw::ring::MAX_COLOURED;
use ringside_engine::loki::{Labels, token_for, with_service_name};
use ringside_simulator::run::ownership::STREAM_COUNT;

use super::query::{Query, SettingsError};

const NAMES: [&str; 13] = [
    "idea",
    "ingesters",
    "from",
    "streams",
    "tokens",
    "seed",
    "copies",
    "zone_awareness",
    "bend",
    "labels",
    "position",
    "dead",
    "elapsed",
];

#[derive(Debug, Clone)]
pub(super) struct Settings {
    pub has_zones: bool,
    pub ingester_count: usize,
    /// The number of ingesters before the reader last changed it.
    pub previous_count: Option<usize>,
    pub stream_count: usize,
    pub tokens_per_ingester: usize,
    pub seed: usize,
    pub replication_factor: usize,
    pub is_zone_aware: bool,
    /// 0 is a line, and 100 a circle.
    pub bend_percent: usize,
    pub labels: Labels,
    /// The key that the stream was dragged to, in place of the hash of its labels.
    pub position: Option<u32>,
    /// The indices of the dead ingesters.
    pub dead: Vec<usize>,
    /// How long ago the walk’s arrow set off; `None` once it has arrived.
    pub elapsed: Option<Duration>,
}

impl Settings {
    pub(super) fn read(query: &Query) -> Result<Self, SettingsError> {
        query.allow_only(&NAMES)?;
        let count = |name, min: u64, max: usize| -> Result<_, SettingsError> {
            Ok(query.number(name, min..=max as u64)?.map(|number| number as usize))
        };
        let dead = query.values("dead").map(|text| text.parse().ok().filter(|index| *index < MAX_COLOURED));
        Ok(Self {
            has_zones: query.text("idea") == Some("zones"),
            ingester_count: count("ingesters", 1, MAX_COLOURED)?.unwrap_or(6),
            previous_count: count("from", 1, MAX_COLOURED)?,
            stream_count: count("streams", 1, STREAM_COUNT)?.unwrap_or(STREAM_COUNT),
            tokens_per_ingester: count("tokens", 1, 512)?.unwrap_or(1),
            seed: count("seed", 0, 1_000_000)?.unwrap_or(1),
            replication_factor: count("copies", 1, MAX_COLOURED)?.unwrap_or(1),
            is_zone_aware: query.text("zone_awareness") == Some("on"),
            bend_percent: count("bend", 0, 100)?.unwrap_or(100),
            labels: Labels::parse(query.values("labels").next_back().unwrap_or(r#"{app="blog"}"#))?,
            position: query.number("position", 0..=u32::MAX.into())?.map(|key| key as u32),
            dead: dead.collect::<Option<_>>().ok_or_else(|| query.invalid("dead"))?,
            elapsed: query.elapsed()?,
        })
    }

    /// The stream’s key, as a distributor computes it for Loki’s default tenant.
    pub(super) fn key(&self) -> u32 {
        self.position.unwrap_or_else(|| token_for("fake", with_service_name(&self.labels).to_string()))
    }

    /// The number of ingesters before, unless it is the same.
    pub(super) fn changed_from(&self) -> Option<usize> {
        self.previous_count.filter(|count| *count != self.ingester_count)
    }
}
