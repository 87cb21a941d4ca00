//! The block `ringside-log`.

use std::time::Duration;

use super::syntax::{self, Entry};
use super::{BlockError, Draft, FigureBlock, KEYS};
use crate::Figure;

const NO_POD: BlockError = BlockError::Missing("a line “pod: …”");

/// A block that lists what one pod logs.
#[derive(Debug, Clone)]
pub struct LogBlock {
    pub figure: FigureBlock,
    pod: Entry,
    only: Option<Entry>,
}

impl LogBlock {
    pub fn parse(text: &str) -> Result<Self, BlockError> {
        let (draft, pod, only) = Self::read(text);
        let figure = draft.finish()?;
        Ok(Self { pod: pod.ok_or(NO_POD)?, only, figure })
    }

    /// The lines that describe its run.
    pub fn draft(text: &str) -> Draft {
        let (mut draft, pod, _) = Self::read(text);
        draft.errors.extend(pod.is_none().then_some(NO_POD));
        draft
    }

    /// Also returns the lines `pod` and `only`.
    fn read(text: &str) -> (Draft, Option<Entry>, Option<Entry>) {
        let mut draft = Draft::from_lines(&syntax::numbered_lines(text), &format!("pod, only, {KEYS}"));
        let mut take = |key: &str| draft.block.entries.extract_if(.., |entry| entry.key == key).next();
        let pod = take("pod");
        let only = take("only");
        (draft, pod, only)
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
