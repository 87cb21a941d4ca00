//! The key-value store for rings, replicated over memberlist as in dskit.

mod batch;
mod edit;
mod instance_counter;
mod memberlist;
mod message;
mod queue;
mod registry;
mod round_payload;
mod shared_entry;
mod snapshot;
mod store;
mod table;
#[cfg(test)]
mod tests;
mod value;

pub use batch::Batch;
pub use edit::{CasDecision, DescView, RingEdit};
pub(crate) use instance_counter::InstanceCounter;
pub use memberlist::{CasAttempt, KvCounters, MemberlistKv, count_tombstones};
pub use message::{Key, KvMessage, MessageDigest, ProcessClock};
pub use registry::MessageRegistry;
pub use snapshot::KvSnapshot;
pub use store::{ContestedTokens, KvStore, StateTransition};
pub use value::StoredRing;
