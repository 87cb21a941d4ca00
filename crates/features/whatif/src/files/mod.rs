//! The reader's files in a browser tab: which ones it keeps, the list and the questions about them, and their findings.

mod answers;
mod findings;
pub(crate) mod folder;
mod list;
mod replacement;
pub(crate) mod tab;
#[cfg(test)]
mod tests;
pub(crate) mod view;
