//! dskit's `ring`: which instances own which part of the 32-bit token space, and which are the replicas of a
//! key.
//!
//! Models dskit `ring/` at v0.0.0-20260814134254-4a836a70f745. A [`Desc`] is the value that the key-value
//! store holds and gossip merges. A [`Ring`] is a ring client's copy of that value, prepared for lookups.

mod batch;
mod desc;
mod displayed_state;
mod instance;
mod instance_map;
mod lookup;
mod operation;
mod ownership;
pub(crate) mod partition_json;
mod partition_ring;
mod replication;
mod shuffle_shard;
mod spread_minimizing;
mod state;
mod tokens;
mod topology;
pub mod wire;

pub use batch::{BatchOutcome, BatchTracker, ErrorFamily, InstanceResponse};
pub use desc::{Desc, MergeResult, NotReady, TombstoneCounts};
pub use displayed_state::DisplayedState;
pub use instance::{HeartbeatHealth, InstanceDesc};
pub use instance_map::InstanceMap;
pub use lookup::{LookupBuffer, Ring, RingConfig, RingUpdate, SkipReason, WalkStep, WalkTrace};
pub use operation::Operation;
pub use ownership::{TokenRangesError, ownership_percent, token_distance};
pub use partition_json::{PartitionStateJson, parse_partition_state};
pub use partition_ring::{NoActivePartition, Partition, PartitionRing, PartitionState, add_missing_tokens};
pub use replication::{
    QuorumError, ReplicationSet, ReplicationStrategy, RingError, push_quorum, query_quorum, query_spare_zones,
};
pub use shuffle_shard::{
    Subring, shuffle_shard_expected_instances, shuffle_shard_expected_instances_per_zone, shuffle_shard_seed,
};
pub use spread_minimizing::{SpreadMinimizingError, SpreadMinimizingTokenGenerator};
pub use state::InstanceState;
pub use tokens::{RandomTokenGenerator, Tokens};
pub use topology::Topology;
