//! Writes a figure as one HTML file from a packed folder.

use std::fs;
use std::path::Path;

pub(crate) use ringside::simulator::share::program_files as files;
use ringside::simulator::share::{Program, one_file};

use crate::pack::{self, PackError, beside};
use crate::stills::{self, StillError};

/// Writes the file from a packed folder. `attributes` are those of the element, each `name=value`.
pub(crate) fn write(dist: &Path, out: &Path, attributes: &[String]) -> Result<(), StillError> {
    let element = pack::read(&dist.join("ringside.js"))?;
    let given = attributes.iter().map(|attribute| attribute.split_once('=').unwrap_or((attribute, "")));
    let page = with_program(dist, &element, |program| {
        one_file(
            "A Loki cluster, simulated by Ringside",
            [("controls", "full")].into_iter().chain(given),
            program,
        )
    })?;
    Ok(pack::write(out, stills::fill(&page)?)?)
}

/// A script that holds the program. The element, which comes after it, then fetches nothing.
pub(crate) fn inside(dist: &Path, element: &str) -> Result<String, PackError> {
    with_program(dist, element, |program| program.inside())
}

fn with_program(
    dist: &Path,
    element: &str,
    write: impl FnOnce(Program<'_>) -> String,
) -> Result<String, PackError> {
    let [glue, program] = files(element).map(|file| dist.join(file));
    let program = beside(&program, "gz");
    let packed = fs::read(&program).map_err(|source| PackError::Read { path: program, source })?;
    Ok(write(Program { element, glue: &pack::read(&glue)?, packed: &packed }))
}
