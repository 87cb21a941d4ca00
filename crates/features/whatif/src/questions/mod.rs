//! The what-if questions, grouped into modules by topic.

pub(super) mod custom;
pub(super) mod growth;
pub(super) mod heartbeats;
pub(super) mod hot_stream;
pub(super) mod ingester_loss;
pub(super) mod replication_factor;
pub(super) mod restart;
pub(super) mod store_outage;
pub(super) mod timing;
pub(super) mod zone_loss;
