//! Reads Loki's logs and reports which lines are harmless, which need a look or some patience, and which need
//! action.
//!
//! The input is streamed, and memory use does not grow with it. `lines` finds the few lines that may matter
//! with one automaton (`matcher`). `envelope` and `fields` parse them, `recognise` and `message` classify
//! them, `record` attributes them to a process, and `groups` counts them. For all other lines, `routine` only
//! tracks how long each process lives. At the end, `merge` combines logs that came in pieces or twice,
//! `rating` rates each group by the lines before and after it, and `summary` builds the report.

mod analysis;
pub mod catalogue;
mod cause;
mod decoder;
pub mod model;
mod parse;
pub mod report;
mod timestamp;

pub use analysis::ObservedLine;
pub(super) use analysis::process::strip_random_suffix;
pub use decoder::{LineVerdicts, LogDecoder};
pub use model::{
    ConfigClue, EvidenceLine, Incident, LogEvent, LogEventKind, LogReport, LogTotals, LoggedFailure,
    Omissions, PeerCount, RecentFailure, RelatedLines, UnknownLine,
};
pub(super) use parse::fields::cluster_label;
pub(super) use report::wording::EARLIER_PREFIX;
pub use timestamp::LogTime;
