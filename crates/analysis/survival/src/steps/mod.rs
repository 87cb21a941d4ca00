//! The steps from one cluster to another. `proposal` chooses them, and `own_files` checks their edits on the reader's
//! files.

pub mod edits;
pub mod keys;
pub mod kubectl;
pub mod manifests;
pub mod obstacle;
pub mod offer;
pub mod own_files;
pub mod proposal;
pub mod requests;
pub mod standalone;
pub mod step_text;
pub mod storage;
