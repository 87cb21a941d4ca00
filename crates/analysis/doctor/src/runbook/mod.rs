//! The steps for each fault, from `content/errors.md`. [`Runbook::steps`] writes them for an error's page, for My
//! cluster and for the command line. An error's page is that function without evidence.

mod evidence;
mod fill;
mod source;
mod steps;

pub use evidence::{Advice, AffectedPod, Case, Evidence, Output};
pub use source::Runbook;
pub use steps::{PLACEHOLDERS, PLATFORMS, StepCard, Steps, Wait, Work};
