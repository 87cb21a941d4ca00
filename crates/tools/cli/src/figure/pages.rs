//! What `--check` and `--out` do with the blocks of some pages.

use std::fs;
use std::path::Path;

use ringside_config::finder::SKIPPED_FOLDERS;
use ringside_engine::base::text::plural;
use ringside_figure::block::BlockKind;
use ringside_figure::storyboard::Storyboard;
use walkdir::{DirEntry, WalkDir};

use super::blocks::{Colours, paint_experiment, render, render_table};
use super::check::{CheckedPages, Harm, PageFigure};
use super::output::{OutputFile, TABLE_MARK};
use crate::CommandOutcome;
use crate::files::walk::to_name;
use crate::input::InputError;
use crate::terminal::{Progress, print_notice};

const PAGE_EXTENSIONS: [&str; 9] = ["md", "mdx", "markdown", "qmd", "rst", "adoc", "asciidoc", "html", "txt"];

/// Replaces each folder with the pages in it. `output` has none, although it may have Markdown tables.
pub(super) fn list(names: &[String], output: Option<&Path>) -> Result<Vec<String>, InputError> {
    let output = output.and_then(|folder| folder.canonicalize().ok());
    let is_skipped = |entry: &DirEntry| {
        let name = entry.file_name().to_string_lossy();
        let is_output =
            entry.file_type().is_dir() && output.is_some() && entry.path().canonicalize().ok() == output;
        entry.depth() > 0 && (name.starts_with('.') || SKIPPED_FOLDERS.contains(&&*name) || is_output)
    };
    let mut pages = Vec::new();
    for name in names {
        if !Path::new(name).is_dir() {
            pages.push(name.clone());
            continue;
        }
        for entry in WalkDir::new(name).sort_by_file_name().into_iter().filter_entry(|it| !is_skipped(it)) {
            let entry = entry.map_err(InputError::scenario)?;
            let extension = entry.path().extension().unwrap_or_default();
            if entry.file_type().is_file() && PAGE_EXTENSIONS.iter().any(|known| extension == *known) {
                pages.push(to_name(entry.path()));
            }
        }
    }
    Ok(pages)
}

/// With a `folder`, it also lists the files there that `--out` would change.
pub(super) fn check(
    pages: &[String],
    folder: Option<&Path>,
    colours: Colours,
) -> Result<(String, CommandOutcome), InputError> {
    let checked = CheckedPages::read(pages);
    let mut text = summarize(&checked, pages.len());
    if checked.error_count > 0 {
        return Err(InputError::scenario(text));
    }
    text.push('\n');
    let Some(folder) = folder else { return Ok((text, CommandOutcome::Healthy)) };

    let _progress = Progress::showing("Simulating the clusters");
    let mut outcome = CommandOutcome::Healthy;
    for (name, figure) in &checked.figures {
        let path = folder.join(name);
        let state = match fs::read_to_string(&path) {
            // Git may have changed the line ends.
            Ok(written) if written.lines().eq(draw(figure, colours)?.lines()) => continue,
            Ok(_) => "out of date",
            Err(_) => "missing",
        };
        text += &format!("{} is {state}. To write it, leave out --check.\n", path.display());
        outcome = CommandOutcome::Unhealthy;
    }
    Ok((text, outcome))
}

/// Writes nothing unless no other file is in the way. Returns the files' paths.
pub(super) fn write(pages: &[String], folder: &Path, colours: Colours) -> Result<String, InputError> {
    let checked = CheckedPages::read(pages);
    let summary = summarize(&checked, pages.len());
    if checked.harm == Harm::NothingWritten {
        return Err(InputError::scenario(format!("{summary} Nothing was written.")));
    }

    let _progress = Progress::showing("Simulating the clusters");
    let mut files = Vec::new();
    for (name, figure) in &checked.figures {
        let path = folder.join(name);
        let output = OutputFile::claim(&path).map_err(|error| InputError::in_file(&path, error))?;
        files.push((path, output, draw(figure, colours)?));
    }
    fs::create_dir_all(folder).map_err(|error| InputError::in_file(folder, error))?;
    let mut written = String::new();
    for (path, output, content) in files {
        output.write(&content).map_err(|error| InputError::in_file(&path, error))?;
        written += &format!("{}\n", path.display());
    }

    if checked.harm == Harm::OwnImageMissing {
        return Err(InputError::scenario(format!("{summary} Only the figures without errors were written.")));
    }
    if written.is_empty() {
        let skipped = describe_skipped(checked.skipped_count);
        print_notice(&format!(
            "There is no ringside block in {}, so nothing was written.{skipped} To draw a cluster from its \
             files, run `ringside figure . --out loki.svg`",
            plural(pages.len() as u64, "page")
        ));
    } else if checked.skipped_count > 0 {
        print_notice(describe_skipped(checked.skipped_count).trim_start());
    }
    Ok(written)
}

fn draw(PageFigure { place, block, file }: &PageFigure, colours: Colours) -> Result<String, InputError> {
    let content = if block.kind() == BlockKind::Table {
        render_table(block).map(|table| format!("{}\n{TABLE_MARK}\n", table.to_markdown()))
    } else if block.kind() == BlockKind::Experiment {
        Ok(render(&paint_experiment(block)?, colours, Some(block)))
    } else {
        let storyboard = Storyboard::new(block, file.as_deref()).and_then(Storyboard::finish);
        storyboard.and_then(|mut it| it.paint(None)).map(|picture| render(&picture, colours, Some(block)))
    };
    content.map_err(|error| InputError::scenario(format!("{place}: {error}")))
}

fn summarize(checked: &CheckedPages, page_count: usize) -> String {
    let count = |count: usize, noun| plural(count as u64, noun);
    let pages = count(page_count, "page");
    let blocks = count(checked.block_count, "block");
    let mut text = match (checked.error_count, checked.block_count) {
        (0, 0) => format!("There is no ringside block in {pages}."),
        (0, _) => format!("No errors in {blocks} of {pages}."),
        (errors, _) => format!("{} in {blocks} of {pages}.", count(errors, "error")),
    };
    if checked.warning_count > 0 {
        text += &format!(" {}.", count(checked.warning_count, "warning"));
    }
    text + &describe_skipped(checked.skipped_count)
}

/// It begins with a space, unless it is empty.
fn describe_skipped(count: usize) -> String {
    match count {
        0 => String::new(),
        _ => format!(" Skipped {} in comments, examples or front matter.", plural(count as u64, "block")),
    }
}
