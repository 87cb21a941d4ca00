//! The block for a cluster's files, and what a block is printed as.

use ringside_draw::adaptive_svg::render_adaptive_svg;
use ringside_draw::palette;
use ringside_draw::sheet::Picture;
use ringside_draw::svg::{self, SvgColours};
use ringside_engine::base::document::{Document, DocumentWriter as _};
use ringside_engine::base::go::strconv;
use ringside_figure::block::templates::write_template;
use ringside_figure::block::{BlockError, FigureBlock, described};
use ringside_whatif::WhatIfQuery;
use ringside_whatif::experiment::Study;
use ringside_whatif::survives::report::SurvivalReport;

use crate::files::{ClusterFiles, Usage};
use crate::input::InputError;
use crate::terminal::print_notice;
use crate::whatif::experiment;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Colours {
    /// Light for a scenario, and the reader's theme for a block.
    Usual,
    Dark,
    OfPage,
}

/// `command` is suggested with other files, if these don't settle the cluster.
pub(super) fn block_of_values(files: &ClusterFiles, view: &str, command: &str) -> Result<String, InputError> {
    let reading = files.read_cluster(Usage { command, flag: Some("-f") })?;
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
    if !matches!(view, "story" | "tour") {
        return Ok(format!("{lines}view: {view}\n"));
    }

    let mut query = WhatIfQuery::new("survives").map_err(InputError::scenario)?;
    reading.apply(&mut query, &[]).map_err(InputError::scenario)?;
    let report = SurvivalReport::of(&query);
    if view == "tour" {
        return report.and_then(|report| report.write_tour()).ok_or_else(|| {
            InputError::scenario("this cluster doesn’t work even without a fault, so it has no tour. `ringside whatif` says why")
        });
    }
    // A cluster that doesn't work has no rows, so its story only shows that.
    let story = report.and_then(|report| report.write_worst_story());
    story.map_or_else(|| write_template("incident", &lines, &[]).map_err(InputError::scenario), Ok)
}

pub(super) fn read_table(block: &FigureBlock) -> Result<WhatIfQuery, BlockError> {
    let link = format!("survives.html?{}", described::to_query_string(block)?);
    WhatIfQuery::from_link(&link).map_err(|error| {
        block.locate(BlockError::Value { key: "view", value: "survives".into(), reason: error.to_string() })
    })
}

pub(super) fn render_table(block: &FigureBlock) -> Result<Document, BlockError> {
    let report = SurvivalReport::of(&read_table(block)?);
    let mut table = report.map(|report| report.table_to_document()).unwrap_or_default();
    if let Some(note) = described::describe_missing_lines(block) {
        table.add_paragraph(note);
    }
    Ok(table)
}

pub(super) fn paint_experiment(block: &FigureBlock) -> Result<Picture, InputError> {
    Ok(experiment::finish(Study::new(block).map_err(InputError::scenario)?, None)?.paint())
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
