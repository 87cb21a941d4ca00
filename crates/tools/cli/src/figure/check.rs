//! Checks every block of some pages, and gives each figure the name of its file.

use std::collections::BTreeMap;
use std::path::{Component, Path};

use ringside_figure::Figure;
use ringside_figure::block::log::LogBlock;
use ringside_figure::block::page::{FoundBlock, Language, Page};
use ringside_figure::block::quiz::Quiz;
use ringside_figure::block::warning::Warning;
use ringside_figure::block::{BlockError, BlockKind, Draft, FigureBlock, Review};
use ringside_figure::spec::FigureSpec;
use ringside_figure::storyboard::Storyboard;
use ringside_simulator::share::RunLink;

use super::blocks::read_table;
use super::source::{place_of, read_named_file, read_page};
use crate::terminal::print_notice;

/// A figure that has passed the check.
pub(super) struct PageFigure {
    /// Such as `runbook.md:12`.
    pub(super) place: String,
    pub(super) block: FigureBlock,
    pub(super) file: Option<String>,
}

#[derive(Default)]
pub(super) struct CheckedPages {
    /// By the names of their files.
    pub(super) figures: BTreeMap<String, PageFigure>,
    /// Of all kinds.
    pub(super) block_count: usize,
    pub(super) skipped_count: usize,
    pub(super) error_count: usize,
    pub(super) warning_count: usize,
    /// The worst that an error means for `--out`.
    pub(super) harm: Harm,
}

#[derive(Default, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Harm {
    /// A quiz or a log has no image.
    #[default]
    NoImageAffected,
    /// It is in a figure that is numbered last, and so changes no other image.
    OwnImageMissing,
    NothingWritten,
}

/// A figure that has no name yet.
struct Unnamed {
    figure: PageFigure,
    is_numbered_last: bool,
    is_valid: bool,
}

/// What the next quiz would ask about.
enum Subject {
    Nothing,
    /// A story or a table.
    Still,
    /// An element, or a block with errors.
    Unknown,
    Run(Box<RunLink>),
}

impl CheckedPages {
    /// Prints each error and each warning on a line of its own.
    pub(super) fn read(pages: &[String]) -> Self {
        let mut checked = Self::default();
        for path in pages.iter().map(Path::new) {
            match read_page(path) {
                Ok(text) => checked.add_page(path, &Page::read(&text)),
                Err(error) => checked.report_error(&error.to_string(), Harm::NothingWritten),
            }
        }
        checked
    }

    fn add_page(&mut self, path: &Path, page: &Page) {
        self.block_count += page.blocks.len();
        self.skipped_count += page.skipped_count;
        self.warning_count += page.warnings.len();
        print_warnings(path, 0, &page.warnings);

        let mut subject = Subject::Nothing;
        let mut figures = Vec::new();
        for found in &page.blocks {
            if found.follows_element {
                subject = Subject::Unknown;
            }
            let (review, harm) = match found.language {
                Language::Quiz => (review_quiz(&found.text, &subject), Harm::NoImageAffected),
                Language::Log => (review_log(path, &found.text), Harm::NoImageAffected),
                Language::Figure => {
                    let (figure, mut review) = review_figure(path, found);
                    subject = match (figure.block.kind(), review.spec.take()) {
                        (BlockKind::Story | BlockKind::Table | BlockKind::Experiment, _) => Subject::Still,
                        (_, Some(spec)) => Subject::Run(Box::new(spec.shared)),
                        (_, None) => Subject::Unknown,
                    };
                    let is_valid = review.errors.is_empty();
                    figures.push(Unnamed { figure, is_numbered_last: found.is_numbered_last, is_valid });
                    (review, Harm::of_figure(found.is_numbered_last))
                }
            };
            self.warning_count += review.warnings.len();
            print_warnings(path, found.offset, &review.warnings);
            for (line, reason) in review.errors.into_iter().map(BlockError::into_parts) {
                let line = line.map_or(found.line, |line| found.offset + line);
                self.report_error(&format!("{}: {reason}", place_of(path, line)), harm);
            }
        }
        figures.sort_by_key(|unnamed| unnamed.is_numbered_last);
        self.name_figures(&name_page(path), figures);
    }

    fn name_figures(&mut self, page_name: &str, figures: Vec<Unnamed>) {
        let mut unnamed_count = 0;
        for Unnamed { figure, is_numbered_last, is_valid } in figures {
            let id = figure.block.get("id").unwrap_or_else(|| {
                unnamed_count += 1;
                unnamed_count.to_string()
            });
            let extension = if figure.block.kind() == BlockKind::Table { "md" } else { "svg" };
            let name = format!("{page_name}-{id}.{extension}");
            if let Some(other) = self.figures.get(&name) {
                let reason =
                    format!("This block and {} would both be {name}. Give one another “id”.", other.place);
                self.report_error(&format!("{}: {reason}", figure.place), Harm::of_figure(is_numbered_last));
            } else if is_valid {
                self.figures.insert(name, figure);
            }
        }
    }

    fn report_error(&mut self, message: &str, harm: Harm) {
        print_notice(message);
        self.error_count += 1;
        self.harm = self.harm.max(harm);
    }
}

impl Harm {
    const fn of_figure(is_numbered_last: bool) -> Self {
        if is_numbered_last { Self::OwnImageMissing } else { Self::NothingWritten }
    }
}

/// `offset` is the number of lines before those that the warnings count.
pub(super) fn print_warnings(path: &Path, offset: usize, warnings: &[Warning]) {
    for Warning { line, doubt } in warnings {
        print_notice(&format!("{}: warning: {doubt}", place_of(path, offset + line)));
    }
}

/// Also returns the file that the block names.
fn review_draft(path: &Path, draft: Draft) -> (Option<String>, Review) {
    let file = read_named_file(path, &draft.block);
    let review = draft.review(file.as_ref().map(Option::as_deref).map_err(ToString::to_string));
    (file.unwrap_or_default(), review)
}

fn review_figure(path: &Path, found: &FoundBlock) -> (PageFigure, Review) {
    let draft = Draft::parse(&found.text);
    let block = draft.block.clone();
    let (file, mut review) = review_draft(path, draft);
    if block.kind() == BlockKind::Table && review.errors.is_empty() {
        review.errors.extend(read_table(&block).err());
    }
    // Only such a story needs a run.
    if review.errors.is_empty() && block.steps().iter().any(|step| step.caption.claims_failure()) {
        match Storyboard::new(&block, file.as_deref()).and_then(Storyboard::finish) {
            Ok(storyboard) => review.warnings.extend(storyboard.list_warnings()),
            Err(error) => review.errors.push(error),
        }
        review.warnings.sort_by_key(|warning| warning.line);
    }
    (PageFigure { place: place_of(path, found.line), block, file }, review)
}

fn review_quiz(text: &str, subject: &Subject) -> Review {
    let (run, missing) = match subject {
        Subject::Run(run) => (Some(&**run), None),
        Subject::Unknown => (None, None),
        Subject::Nothing => (None, Some("a figure above it")),
        Subject::Still => (None, Some("a running figure above it, and not a story or a table")),
    };
    let mut review = Quiz::review(text, run);
    review.errors.splice(..0, missing.map(BlockError::Missing));
    review
}

/// Only the run shows whether the pod logs such lines.
fn review_log(path: &Path, text: &str) -> Review {
    let select = |spec: FigureSpec| {
        let mut figure = Figure::new(spec)?;
        figure.finish_pending_work();
        LogBlock::parse(text)?.select(&figure)
    };
    let (_, mut review) = review_draft(path, LogBlock::draft(text));
    review.errors.extend(review.spec.take().and_then(|spec| select(spec).err()));
    review
}

/// `docs/ops/runbook.md` gives `docs-ops-runbook`, whichever other pages are given.
fn name_page(page: &Path) -> String {
    let current = std::env::current_dir().unwrap_or_default();
    let page = page.strip_prefix(current).unwrap_or(page).with_extension("");
    let parts = page.components().filter_map(|part| match part {
        Component::Normal(part) => Some(part.to_string_lossy()),
        _ => None,
    });
    parts.collect::<Vec<_>>().join("-").replace(' ', "-")
}
