//! The block `ringside-log`.

use std::time::Duration;

use super::syntax::{self, Entry};
use super::{BlockError, FigureBlock, KEYS};
use crate::Figure;

/// A block that lists what one pod logs.
#[derive(Debug, Clone)]
pub struct LogBlock {
    pub figure: FigureBlock,
    pod: Entry,
    only: Option<Entry>,
}

impl LogBlock {
    pub fn parse(text: &str) -> Result<Self, BlockError> {
        let mut figure =
            FigureBlock::from_lines(&syntax::numbered_lines(text), &format!("pod, only, {KEYS}"))?;
        let mut take = |key: &str| figure.entries.extract_if(.., |entry| entry.key == key).next();
        let pod = take("pod").ok_or(BlockError::Missing("a line “pod: …”"))?;
        Ok(Self { pod, only: take("only"), figure })
    }

    /// The lines that the block asks for, each with its time. There is at least one.
    pub fn select(&self, figure: &Figure) -> Result<Vec<(Duration, String)>, BlockError> {
        let pod = self.pod.value();
        figure.simulation().find_pod(&pod).map_err(|error| self.pod.error(error.to_string()))?;
        let wanted = self.only.as_ref().map(Entry::value).unwrap_or_default();
        let lines = figure.log_lines(&pod).into_iter().flatten();
        let lines: Vec<_> =
            lines.filter(|(_, text)| wanted.split(", ").any(|part| text.contains(part))).collect();
        if lines.is_empty() {
            return Err(self.only.as_ref().unwrap_or(&self.pod).error(format!("{pod} logs no such line.")));
        }
        Ok(lines)
    }
}
