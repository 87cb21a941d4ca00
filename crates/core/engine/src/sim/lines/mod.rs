//! What became of the log lines: whether each is safe, sometimes hidden, hidden or lost.
//!
//! The account covers all streams, as if each were sent one line at every whole second. It sends nothing and stores
//! no lines. The ledger keeps two histories, which only grow when something changes, and the rest is computed
//! from them on demand:
//!
//! ```text
//!   routes:  who took a line of this stream at that second? ─┐
//!   storage: where is the copy that this pod took then?     ─┼─► fate ─► account (one stream) ─► shares (all)
//!   queries: whom does a query ask, and what index has it?  ─┘
//! ```
//!
//! docs/dev/model.md has the rules and their sources.

pub(crate) mod account;
pub(crate) mod fate;
pub(super) mod keys;
mod observe;
pub(crate) mod phase;
pub(crate) mod queries;
mod replay;
mod replicas;
pub(super) mod routes;
pub(crate) mod shares;
pub(super) mod storage;
pub(super) mod timing;
pub(crate) mod watcher;
mod words;

pub use account::{Acceptance, LineAccount, LineSpan};
pub use fate::{CLIENT_PATIENCE_SECS, Cause, CopyPlace, Fate, LineCopy, LineState, Refusal};
pub use phase::IngesterPhase;
pub use queries::QueryPlan;
pub use shares::{LineGap, LineShares};
pub use watcher::LineWatcher;
