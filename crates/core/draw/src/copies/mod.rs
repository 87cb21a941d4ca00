//! Copies: some log lines of one stream as columns, and a row for each place that may have them.

mod glyph;
pub mod grid;
pub mod paint;
mod sample;
pub mod streams;
#[cfg(test)]
mod tests;
pub mod view;
mod words;
