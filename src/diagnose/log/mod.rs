//! Reads logs of Loki and says which lines are harmless, which need a look or some patience, and which need action.
//!
//! Bytes stream through: [`lines`] finds the few lines that may matter with one automaton ([`matcher`]), [`envelope`] and [`fields`] take
//! them apart, [`recognise`] and [`message`] say what they mean, [`notice`] finds the process that wrote them, and [`groups`]
//! counts them. Of all other lines [`routine`] only keeps how long each process lives. At the end [`merge`] puts together what
//! came in pieces or twice, [`judge`] decides by what came before and after, and [`story`] writes the result. Memory does not
//! grow with the input.

mod addresses;
mod analysis;
pub mod catalogue;
mod cause;
mod commands;
mod console;
mod csv;
mod decoder;
mod details;
mod envelope;
mod events;
mod failing;
mod fields;
mod fragment;
mod groups;
mod gunzip;
mod introduce;
mod judge;
mod lines;
mod matcher;
mod merge;
mod message;
mod notice;
mod pattern;
mod process;
mod program;
mod quote;
mod ranking;
pub mod reading;
mod reason;
mod recognise;
mod repeats;
pub mod report;
mod routine;
#[cfg(test)]
mod said;
mod signs;
mod stamp;
mod story;
mod stream;
mod trace;
mod unknown;
mod words;

pub use analysis::Seen;
pub use decoder::{Decoder, Verdicts};
pub(super) use fields::cluster_label;
pub(super) use process::without_suffix;
pub use reading::{
    Clue, Evidence, Failing, Failure, Incident, LeftOut, Moment, MomentKind, Peer, Reading, Related, Totals,
    UnknownLine, Verdict,
};
pub use stamp::Stamp;
pub(super) use words::EARLIER;
