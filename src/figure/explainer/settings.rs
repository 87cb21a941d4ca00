//! The settings of an explainer, and their parsing from a query string.

use std::ops::RangeInclusive;
use std::time::Duration;

use crate::base::query;
use crate::draw::ring::MAX_COLOURED;
use crate::loki::{Labels, LabelsError, token_for, with_service_name};
use crate::simulator::run::ownership::STREAM_COUNT;

/// What an explainer is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Idea {
    /// One ingester runs out of room.
    Capacity,
    /// Labels become a number, and its remainder picks an ingester.
    Hash,
    /// How many streams move with `hash mod N`.
    Modulo,
    /// The range of hashes becomes a circle.
    Bend,
    /// How many streams move on a ring.
    Growth,
    /// How much of the ring each ingester owns.
    Shares,
    /// The way from a stream to its ingesters.
    Walk,
    Zones,
    /// What dead ingesters do to pushes.
    Pushes,
    /// What they do to queries.
    Queries,
    /// Which lines a query would miss.
    Lines,
}

const IDEAS: [(&str, Idea); 11] = [
    ("capacity", Idea::Capacity),
    ("hash", Idea::Hash),
    ("modulo", Idea::Modulo),
    ("bend", Idea::Bend),
    ("growth", Idea::Growth),
    ("shares", Idea::Shares),
    ("walk", Idea::Walk),
    ("zones", Idea::Zones),
    ("pushes", Idea::Pushes),
    ("queries", Idea::Queries),
    ("lines", Idea::Lines),
];

#[derive(Debug, Clone)]
pub(super) struct Settings {
    pub idea: Idea,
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

/// Why an explainer’s settings are invalid.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SettingsError {
    #[error("there is no setting `{0}`")]
    Unknown(String),
    #[error("{name}: {value:?} is not allowed")]
    Value { name: String, value: String },
    #[error(transparent)]
    Labels(#[from] LabelsError),
}

impl Settings {
    pub(super) fn parse(query_string: &str) -> Result<Self, SettingsError> {
        let mut settings = Self {
            idea: Idea::Walk,
            ingester_count: 6,
            previous_count: None,
            stream_count: STREAM_COUNT,
            tokens_per_ingester: 1,
            seed: 1,
            replication_factor: 1,
            is_zone_aware: false,
            bend_percent: 100,
            labels: Labels::from_pairs([("app", "blog")]),
            position: None,
            dead: Vec::new(),
            elapsed: None,
        };
        for (name, value) in query::decode(query_string).filter(|(name, _)| !name.is_empty()) {
            settings.set(name, &value.unwrap_or_default())?;
        }
        Ok(settings)
    }

    fn set(&mut self, name: &str, value: &str) -> Result<(), SettingsError> {
        let invalid = || SettingsError::Value { name: name.to_owned(), value: value.to_owned() };
        let number = |range: RangeInclusive<usize>| {
            value.parse().ok().filter(|number| range.contains(number)).ok_or_else(invalid)
        };
        match name {
            "idea" => self.idea = IDEAS.iter().find(|(key, _)| *key == value).ok_or_else(invalid)?.1,
            "ingesters" => self.ingester_count = number(1..=MAX_COLOURED)?,
            "from" => self.previous_count = Some(number(1..=MAX_COLOURED)?),
            "streams" => self.stream_count = number(1..=STREAM_COUNT)?,
            "tokens" => self.tokens_per_ingester = number(1..=512)?,
            "seed" => self.seed = number(0..=1_000_000)?,
            "copies" => self.replication_factor = number(1..=MAX_COLOURED)?,
            "zone_awareness" => self.is_zone_aware = value == "on",
            "bend" => self.bend_percent = number(0..=100)?,
            "labels" => self.labels = Labels::parse(value)?,
            "position" => self.position = Some(value.parse().map_err(|_| invalid())?),
            "dead" => self.dead.push(number(0..=MAX_COLOURED - 1)?),
            "elapsed" => self.elapsed = Some(Duration::from_millis(number(0..=60_000)? as u64)),
            _ => return Err(SettingsError::Unknown(name.to_owned())),
        }
        Ok(())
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
