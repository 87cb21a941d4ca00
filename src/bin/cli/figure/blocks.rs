//! What one block needs from files, and what it is printed as.

use std::path::{Path, PathBuf};

use ringside::base::go::strconv;
use ringside::draw::palette;
use ringside::draw::svg::{self, SvgColours};
use ringside::simulator::share::MAX_FILE_BYTES;
use ringside::whatif::WhatIfQuery;
use ringside_draw::adaptive_svg::render_adaptive_svg;
use ringside_draw::sheet::Picture;
use ringside_figure::block::templates::{judge_rows, write_template};
use ringside_figure::block::{BlockError, FigureBlock, described, scenario_from_ring_page};
use ringside_whatif::survives::report::SurvivalReport;

use crate::files::{ClusterFiles, Usage};
use crate::input::{self, InputError};
use crate::terminal::print_notice;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Colours {
    /// Light for a scenario, and the reader's theme for a block.
    Usual,
    Dark,
    OfPage,
}

pub(super) fn read_page(path: &Path) -> Result<String, InputError> {
    let (text, bytes) = input::read_with_bytes(path, MAX_FILE_BYTES)?;
    if bytes.len().max(text.len()) > MAX_FILE_BYTES {
        return Err(InputError::in_file(path, "this is larger than 20 MB, which is the limit. Split it up."));
    }
    Ok(text)
}

/// The scenario that a block's line `ring` or `scenario` leads to. `page` is the file with the block.
pub(super) fn read_named_file(page: &Path, block: &FigureBlock) -> Result<Option<String>, InputError> {
    let read_beside = |name: &str| {
        // MkDocs publishes a page as a folder, so a file beside its source is one level up in the page's address.
        let as_written = page.with_file_name(name);
        let in_mkdocs = page.with_file_name(name.strip_prefix("../").unwrap_or(name));
        input::read(
            if !as_written.exists() && in_mkdocs.exists() { &in_mkdocs } else { &as_written },
            MAX_FILE_BYTES,
        )
    };
    match (block.get("ring"), block.scenario_file()) {
        (Some(ring), _) => scenario_from_ring_page(&read_beside(&ring)?)
            .map(Some)
            .map_err(|error| InputError::scenario(format!("{ring}: {error}"))),
        (_, Some(name)) => read_beside(&name).map(Some),
        _ => Ok(None),
    }
}

pub(super) fn block_of_values(paths: &[PathBuf], view: &str) -> Result<String, InputError> {
    let files = ClusterFiles::read(paths)?;
    let reading = files.read_cluster(Usage { command: "figure", flag: Some("-f") })?;
    // Standard output is the picture.
    let note = files.describe();
    if !note.is_empty() {
        print_notice(&note);
    }
    if let Some(finding) = reading.finding() {
        return Err(InputError::scenario(format!("{} {}", finding.what, finding.explanation)));
    }
    let Some(facts) = &reading.facts else {
        return Err(InputError::scenario(
            "this is a ring: name it in a block’s line “ring”, and draw that block",
        ));
    };
    let lines = described::write_lines(&reading.to_query_string(), facts.files.name_pattern().as_deref());
    let lines = lines.map_err(InputError::scenario)?;
    if view == "story" {
        let story = judge_rows(&lines).and_then(|outcomes| write_template("incident", &lines, &outcomes));
        return story.map_err(InputError::scenario);
    }
    Ok(format!("{lines}view: {view}\n"))
}

pub(super) fn read_table(block: &FigureBlock) -> Result<WhatIfQuery, BlockError> {
    let link = format!("survives.html?{}", described::to_query_string(block)?);
    WhatIfQuery::from_link(&link).map_err(|error| {
        block.locate(BlockError::Value { key: "view", value: "survives".into(), reason: error.to_string() })
    })
}

/// As Markdown.
pub(super) fn render_table(block: &FigureBlock) -> Result<String, BlockError> {
    Ok(SurvivalReport::of(&read_table(block)?).map(|report| report.table_to_markdown()).unwrap_or_default())
}

pub(super) fn render(picture: &Picture, colours: Colours, block: Option<&FigureBlock>) -> String {
    let Picture { scene, size, title } = picture;
    let theme = block.and_then(|block| block.get("theme"));
    let svg = if colours == Colours::OfPage {
        svg::render_svg(scene, *size, title, SvgColours::OfPage)
    } else if colours == Colours::Usual && theme.is_none() && block.is_some() {
        render_adaptive_svg(scene, *size, title)
    } else {
        let table = palette::theme_colours(colours == Colours::Dark || theme.as_deref() == Some("dark"));
        svg::render_svg(scene, *size, title, SvgColours::Table(&table))
    };
    escape_invisible(&svg) + "\n"
}

/// Writes invisible characters as XML does, because the terminal's escapes for them would show in the picture.
fn escape_invisible(svg: &str) -> String {
    let mut escaped = String::with_capacity(svg.len());
    for letter in svg.chars() {
        match letter {
            // Text in an SVG doesn't wrap anyway.
            '\u{a0}' | '\t' => escaped.push(' '),
            '\u{a1}'..='\u{fffd}' if !strconv::is_print(letter) => {
                escaped += &format!("&#{};", u32::from(letter))
            }
            _ => escaped.push(letter),
        }
    }
    escaped
}
