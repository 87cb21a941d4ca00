//! Checks or renders every block of some pages.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Component, Path};

use ringside::base::text::plural;
use ringside::simulator::share::MAX_FILE_BYTES;
use ringside_figure::block::{BlockError, BlockKind, FigureBlock};
use ringside_figure::storyboard::Storyboard;

use super::blocks::{Colours, read_named_file, read_table, render, render_table};
use super::output::{OutputFile, TABLE_MARK};
use crate::input::{self, InputError};
use crate::terminal::Progress;

/// A block that has passed the check.
struct PageBlock {
    /// Such as `runbook.md:12`.
    place: String,
    block: FigureBlock,
    file: Option<String>,
}

pub(super) fn check(pages: &[String]) -> Result<String, InputError> {
    let count = read_pages(pages)?.len();
    Ok(format!("No errors in {} of {}.\n", plural(count as u64, "block"), plural(pages.len() as u64, "page")))
}

/// Writes nothing unless all blocks can be drawn, and no other file is in the way. Returns the files' paths.
pub(super) fn write(pages: &[String], folder: &Path, colours: Colours) -> Result<String, InputError> {
    let _progress = Progress::showing("Simulating the clusters");
    let mut files = Vec::new();
    for (name, PageBlock { place, block, file }) in read_pages(pages)? {
        let path = folder.join(name);
        let output = OutputFile::claim(&path).map_err(|error| InputError::in_file(&path, error))?;
        let content = if block.kind() == BlockKind::Table {
            render_table(&block).map(|table| format!("{table}\n{TABLE_MARK}\n"))
        } else {
            let storyboard = Storyboard::new(&block, file.as_deref()).and_then(Storyboard::finish);
            storyboard
                .and_then(|mut it| it.paint(None))
                .map(|picture| render(&picture, colours, Some(&block)))
        };
        let content = content.map_err(|error| InputError::scenario(format!("{place}: {error}")))?;
        files.push((path, output, content));
    }

    fs::create_dir_all(folder).map_err(|error| InputError::in_file(folder, error))?;
    let mut written = String::new();
    for (path, output, content) in files {
        output.write(&content).map_err(|error| InputError::in_file(&path, error))?;
        written += &format!("{}\n", path.display());
    }
    Ok(written)
}

/// The blocks by the names of their files, or else all errors.
fn read_pages(pages: &[String]) -> Result<BTreeMap<String, PageBlock>, InputError> {
    let mut blocks = BTreeMap::<String, PageBlock>::new();
    let mut errors = Vec::new();
    for page in pages.iter().map(Path::new) {
        let text = match input::read(page, MAX_FILE_BYTES) {
            Ok(text) => text,
            Err(error) => {
                errors.push(error.to_string());
                continue;
            }
        };
        let place_of = |line: usize| format!("{}:{line}", input::display_name(page));
        let mut unnamed_count = 0;
        for (fence_line, block) in FigureBlock::find_fenced(&text) {
            let (block, file) =
                match block.map_err(BlockError::into_parts).and_then(|it| check_block(page, it)) {
                    Ok(checked) => checked,
                    Err((line, reason)) => {
                        errors.push(format!("{}: {reason}", place_of(line.unwrap_or(fence_line))));
                        continue;
                    }
                };
            let id = block.get("id").unwrap_or_else(|| {
                unnamed_count += 1;
                unnamed_count.to_string()
            });
            let extension = if block.kind() == BlockKind::Table { "md" } else { "svg" };
            let name = format!("{}-{id}.{extension}", name_page(page));
            let place = place_of(fence_line);
            if let Some(other) = blocks.insert(name.clone(), PageBlock { place: place.clone(), block, file })
            {
                errors.push(format!(
                    "{place}: This block and {} would both be {name}. Give one another “id”.",
                    other.place
                ));
            }
        }
    }
    if errors.is_empty() { Ok(blocks) } else { Err(InputError::scenario(errors.join("\n"))) }
}

/// The error has its line, if that is known.
fn check_block(
    page: &Path,
    block: FigureBlock,
) -> Result<(FigureBlock, Option<String>), (Option<usize>, String)> {
    let file = read_named_file(page, &block).map_err(|error| {
        let key = block.file_key().unwrap_or_default();
        block.locate(BlockError::Value { key, value: String::new(), reason: error.to_string() }).into_parts()
    })?;
    match block.kind() {
        BlockKind::Table => read_table(&block).map(drop),
        _ => Storyboard::new(&block, file.as_deref()).map(drop),
    }
    .map_err(BlockError::into_parts)?;
    Ok((block, file))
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
