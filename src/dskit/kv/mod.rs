//! Key-value stores for rings: dskit's store over memberlist, and central ones.

mod batch;
mod census;
mod edit;
mod head;
mod memberlist;
mod message;
mod pick;
mod queue;
mod store;
mod table;
#[cfg(test)]
mod tests;
mod updates;
mod value;

pub use batch::Batch;
pub(crate) use census::Census;
pub use edit::{Answer, Edit, View};
pub use memberlist::{Attempt, KvCounters, MemberlistKv, tombstones};
pub use message::{Clock, Digest, Key, KvMessage, RingBroadcast};
pub use store::{Contested, Store, Transition};
pub use updates::Updates;
pub use value::Value;
