//! Copies: some log lines of one stream as columns, and a row for each place that may have them.

mod glyph;
pub(crate) mod grid;
pub(crate) mod paint;
mod sample;
pub(crate) mod streams;
#[cfg(test)]
mod tests;
pub(crate) mod view;
mod words;
