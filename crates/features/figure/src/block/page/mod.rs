//! Finds the blocks of a page that a docs site would show.
//!
//! Generators disagree on what an indented or a nested fence is. So a block counts unless it is in a comment, an
//! example or the front matter. A figure that version 0.4 drew always counts.

mod commonmark;
mod scanner;
#[cfg(test)]
mod tests;

use super::keys::KEYS;
use super::{BlockError, Draft, FigureBlock};
use commonmark::Hidden;
use scanner::{Opening, Scanner};

use super::syntax::{Line, is_blank, numbered_lines};
use super::warning::{Doubt, Warning};

/// The kinds of blocks that `public/scripts/blocks.js` shows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Language {
    Figure,
    Quiz,
    Log,
}

impl Language {
    fn named(name: &str) -> Option<Self> {
        match &*name.to_ascii_lowercase() {
            "ringside" => Some(Self::Figure),
            "ringside-predict" => Some(Self::Quiz),
            "ringside-log" => Some(Self::Log),
            _ => None,
        }
    }
}

#[derive(Debug)]
pub struct FoundBlock {
    pub language: Language,
    /// The number of the line that opens it.
    pub line: usize,
    /// How many lines of the page come before its text.
    pub offset: usize,
    pub text: String,
    /// Version 0.4 didn't find it. To keep the names of the images that it wrote, such blocks are numbered last.
    pub is_numbered_last: bool,
    /// Whether a `<ringside-figure>` stands between the block before and this one.
    pub follows_element: bool,
}

#[derive(Debug, Default)]
pub struct Page {
    pub blocks: Vec<FoundBlock>,
    /// The blocks in comments, examples and front matter.
    pub skipped_count: usize,
    pub warnings: Vec<Warning>,
}

impl Page {
    pub fn read(text: &str) -> Self {
        let lines: Vec<_> = text.lines().collect();
        let hidden = Hidden::find(text);
        let mut scanner = Scanner::new(&lines);

        let mut page = Self::default();
        let mut follows_element = false;
        let mut end = 0;
        for (index, line) in text.split_inclusive('\n').enumerate() {
            end += line.len();
            let is_covered = scanner.advance(index);
            follows_element |= !is_covered && line.contains("<ringside-figure");
            let Some(opening) = Opening::at(&lines, index) else { continue };

            let was_found = commonmark::opens_figure(line) && !hidden.covers(end);
            let is_shown = was_found || !is_covered;
            match Language::named(opening.language) {
                Some(language) if is_shown => {
                    let (offset, text) = opening.read_text(&lines, index);
                    page.blocks.push(FoundBlock {
                        language,
                        line: index + 1,
                        offset,
                        text,
                        is_numbered_last: !was_found,
                        follows_element: std::mem::take(&mut follows_element),
                    });
                }
                Some(_) => page.skipped_count += 1,
                None if is_shown && resembles_ours(opening.language) => {
                    page.warnings.push(Warning { line: index + 1, doubt: Doubt::UnknownLanguage });
                }
                None => {}
            }
        }
        page
    }

    /// The one that has the number 1, unless it has an `id`.
    pub fn first_figure(&self) -> Option<&FoundBlock> {
        let figures = self.blocks.iter().filter(|block| block.language == Language::Figure);
        figures.min_by_key(|block| block.is_numbered_last)
    }

    pub fn first_experiment(&self) -> Option<Result<FigureBlock, BlockError>> {
        let mut figures = self.blocks.iter().filter(|block| block.language == Language::Figure);
        figures.find(|block| Draft::parse(&block.text).block.is_experiment()).map(FoundBlock::parse)
    }
}

impl FoundBlock {
    /// Its errors name the lines of the page.
    pub(super) fn parse(&self) -> Result<FigureBlock, BlockError> {
        let lines: Vec<_> = (self.offset + 1..).zip(self.text.lines()).collect();
        FigureBlock::from_lines(&lines, KEYS)
    }
}

fn resembles_ours(language: &str) -> bool {
    let name = language.to_ascii_lowercase();
    name.starts_with("ringside") || name.len() <= 10 && strsim::osa_distance(&name, "ringside") <= 2
}

/// The text of the block that has been pasted with its fences, if nothing else is there.
pub fn strip_fences(text: &str) -> Option<String> {
    let lines: Vec<_> = text.trim().lines().collect();
    let opening = Opening::at(&lines, 0).filter(Opening::is_fence)?;
    let (offset, inner) = opening.read_text(&lines, 0);
    let rest = lines.get(offset + inner.lines().count()..)?;
    let is_whole = matches!(rest, [last] if last.trim().chars().all(|letter| "`~".contains(letter)));
    (is_whole && Language::named(opening.language) == Some(Language::Figure)).then_some(inner)
}

/// `None` unless the text only has a block's lines.
pub(super) fn bare_lines(text: &str) -> Option<Vec<Line<'_>>> {
    let lines = numbered_lines(text);
    let first_key = lines.iter().find(|(_, line)| !is_blank(line)).and_then(|(_, line)| line.split_once(':'));
    let is_bare = first_key.is_some_and(|(key, _)| !key.trim().contains(' '))
        && !lines.iter().any(|(_, line)| commonmark::is_fence(line));
    is_bare.then_some(lines)
}
