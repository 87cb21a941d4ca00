//! Key-value stores for rings: dskit's store over memberlist, and central ones.

mod batch;
mod edit;
mod instance_counter;
mod memberlist;
mod message;
mod queue;
mod registry;
mod round_payload;
mod shared_entry;
mod store;
mod table;
#[cfg(test)]
mod tests;
mod value;

pub use batch::Batch;
pub use edit::{Answer, Edit, View};
pub(crate) use instance_counter::Census;
pub use memberlist::{Attempt, KvCounters, MemberlistKv, tombstones};
pub use message::{Clock, Digest, Key, KvMessage, RingBroadcast};
pub use registry::Updates;
pub use store::{Contested, Store, Transition};
pub use value::Value;
