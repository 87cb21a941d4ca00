//! Analyzes Loki's logs and reports which lines are harmless, which should be checked or waited out, and
//! which need action.
//!
//! The input is streamed, and memory use does not grow with it. `parse::lines` finds the few lines that may
//! matter with one automaton (`catalogue::matcher`). `parse::envelope` and `parse::fields` parse them,
//! `catalogue::recognise` and `catalogue::message` classify them, `analysis::line` attributes them to a
//! process, and `analysis::groups` counts them. For all other lines, `analysis::routine` only tracks how long
//! each process lives. At the end, `analysis::merge` combines logs that came in pieces or twice,
//! `analysis::rating` rates each group by the lines before and after it, `cause` infers root causes, and
//! `report::incidents` builds the report.

mod analysis;
pub mod catalogue;
mod cause;
mod decoder;
pub mod model;
mod parse;
pub mod report;
mod secrets;
mod timestamp;

pub use analysis::ObservedLine;
pub(super) use analysis::process::strip_random_suffix;
pub use analysis::rating::LineVerdicts;
pub(super) use catalogue::message::is_about_requests_to_loki;
pub(super) use cause::CauseKind;
pub(super) use cause::symptoms::{Share, share_in};
pub use decoder::LogAnalyzer;
pub use model::{
    ConfigClue, EvidenceLine, Incident, LogEvent, LogEventKind, LogReport, LogTotals, LoggedFailure,
    Omissions, PeerCount, RecentFailure, RelatedLines, UnknownLine,
};
pub(super) use parse::fields::cluster_label;
pub(super) use parse::stream::GZIP_MAGIC;
pub use report::fault::LoggedFault;
pub(super) use report::headline::LogHeadline;
pub use secrets::{is_secret_name, mask_line};
pub use timestamp::LogTime;
