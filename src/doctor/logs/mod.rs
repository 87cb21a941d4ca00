//! Reads logs of Loki and says which lines are harmless, which need a look or some patience, and which need action.
//!
//! Bytes stream through: [`lines`] finds the few lines that may matter with one automaton ([`matcher`]), [`envelope`] and [`fields`] take
//! them apart, [`recognise`] and [`message`] say what they mean, [`notice`] finds the process that wrote them, and [`groups`]
//! counts them. Of all other lines [`routine`] only keeps how long each process lives. At the end [`merge`] puts together what
//! came in pieces or twice, [`judge`] decides by what came before and after, and [`story`] writes the result. Memory does not
//! grow with the input.

mod analysis;
pub mod catalogue;
mod cause;
mod decoder;
pub mod model;
mod parse;
pub mod report;
mod timestamp;

pub use analysis::Seen;
pub(super) use analysis::process::without_suffix;
pub use decoder::{Decoder, Verdicts};
pub use model::{
    Clue, Evidence, Failing, Failure, Incident, LeftOut, Moment, MomentKind, Peer, Reading, Related, Totals,
    UnknownLine, Verdict,
};
pub(super) use parse::fields::cluster_label;
pub(super) use report::wording::EARLIER;
pub use timestamp::Stamp;
