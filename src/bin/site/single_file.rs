//! Writes a figure as one HTML file from a packed folder.

use std::fs;
use std::path::Path;

pub(crate) use ringside::simulator::share::asset_file_names as files;
use ringside::simulator::share::{FigureAssets, standalone_html};

use crate::pack::{self, PackError, append_extension};
use crate::stills::{self, StillError};

/// Writes the HTML file from a packed folder. `attributes` are those of the element, each `name=value`.
pub(crate) fn write(dist: &Path, out: &Path, attributes: &[String]) -> Result<(), StillError> {
    let element = pack::read(&dist.join("ringside.js"))?;
    let pairs = attributes.iter().map(|attribute| attribute.split_once('=').unwrap_or((attribute, "")));
    let page = with_wasm_module(dist, &element, |program| {
        standalone_html(
            "A Loki cluster, simulated by Ringside",
            [("controls", "full")].into_iter().chain(pairs),
            program,
        )
    })?;
    Ok(pack::write(out, stills::insert_stills(&page)?)?)
}

/// A script with the WASM module inlined. The element, which is loaded after it, then fetches nothing.
pub(crate) fn inline_script(dist: &Path, element: &str) -> Result<String, PackError> {
    with_wasm_module(dist, element, |program| program.inline_script())
}

fn with_wasm_module(
    dist: &Path,
    element: &str,
    write: impl FnOnce(FigureAssets<'_>) -> String,
) -> Result<String, PackError> {
    let [glue, program] = files(element).map(|file| dist.join(file));
    let program = append_extension(&program, "gz");
    let packed = fs::read(&program).map_err(|source| PackError::Read { path: program, source })?;
    Ok(write(FigureAssets { element, glue: &pack::read(&glue)?, packed: &packed }))
}
