//! "What your cluster survives": everyday events, what each does to the cluster, and the change that helps most.
//!
//! `ringside_survival` decides, `words` and `verdict` phrase the result, and `page`, `report` and `terminal` lay it out.

mod charts;
pub(crate) mod notes;
pub(super) mod page;
pub(crate) mod remedy;
pub mod report;
pub mod summary;
pub(crate) mod table;
mod terminal;
#[cfg(test)]
pub(super) mod tests;
pub(crate) mod tour;
mod verdict;
pub(crate) mod words;

use report::SurvivalReport;

use super::cluster::ring_state::NOT_ACTIVE;
use super::counting::zone_sizes::ZONES;
use super::parameter::{
    CHART, FACTOR, FLUSH_ON_SHUTDOWN, HEARTBEAT_TIMEOUT, HOW, MODE, PLATFORM, STORAGE, STREAM_LIMIT, STREAMS,
    UNREADY_PODS, VOLUMES, ZONE_PERCENT,
};
use super::supplement::Supplement;
use super::{AllowedValues, Parameter, Question};

pub(super) static SURVIVES: Question = Question {
    name: "survives",
    title: "something happens to my cluster?",
    knobs: &[
        Parameter { default: "simple-scalable", ..MODE },
        Parameter::new("ingesters", "Ingesters", AllowedValues::Number(1, 100), "3"),
        ZONES,
        FACTOR,
        STORAGE.with_suggestions(&["object-store", "filesystem"]),
        VOLUMES,
        FLUSH_ON_SHUTDOWN,
        UNREADY_PODS,
        CHART,
        HOW,
        ZONE_PERCENT,
        HEARTBEAT_TIMEOUT,
        NOT_ACTIVE,
        // Only the steps in Compare depend on these two.
        STREAMS,
        STREAM_LIMIT,
        Parameter::new("flush_time", "Seconds to flush", AllowedValues::Number(0, 240), "30"),
        Parameter::new("wal_replay", "Seconds to replay the WAL", AllowedValues::Number(0, 600), "30"),
        PLATFORM,
    ],
    runs: 0,
    supplement: |_| Supplement::default(),
    create_jobs: |_| Ok(Vec::new()),
    build_answer: |query, _| SurvivalReport::new(query).to_answer(),
};
