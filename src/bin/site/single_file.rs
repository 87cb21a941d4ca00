//! Exports a figure as one self-contained HTML file, from the files of the packed site.

use std::path::Path;

use ringside_simulator::share::{FigureAssets, asset_file_names, standalone_html};

use crate::pack::{self, SiteError};
use crate::stills;

/// Writes the HTML file to `out`. `attributes` are set on the `<ringside-figure>` element, and each has the
/// form `name=value`.
pub(crate) fn write(dist: &Path, out: &Path, attributes: &[String]) -> Result<(), SiteError> {
    let element_script = pack::read(&dist.join("ringside.js"))?;
    let pairs = attributes.iter().map(|attribute| attribute.split_once('=').unwrap_or((attribute, "")));
    let html = with_figure_assets(dist, &element_script, |assets| {
        standalone_html(
            "A Loki cluster, simulated by Ringside",
            [("controls", "full")].into_iter().chain(pairs),
            assets,
        )
    })?;
    pack::write(out, stills::prerender_figures(&html)?)
}

/// Returns a script with the WASM module inlined. If the custom element's script is loaded after this one, it
/// doesn't need to fetch anything.
pub(crate) fn inline_script(dist: &Path, element_script: &str) -> Result<String, SiteError> {
    with_figure_assets(dist, element_script, |assets| assets.inline_script())
}

fn with_figure_assets(
    dist: &Path,
    element_script: &str,
    render: impl FnOnce(FigureAssets<'_>) -> String,
) -> Result<String, SiteError> {
    let [glue_path, wasm_path] = asset_file_names(element_script).map(|file| dist.join(file));
    // An uncompressed site has no gzip copy.
    let gzipped_wasm = ringside_pack::gzip(&pack::read_bytes(&wasm_path)?)
        .map_err(|source| SiteError::Read { path: wasm_path, source })?;
    Ok(render(FigureAssets {
        element: element_script,
        glue: &pack::read(&glue_path)?,
        packed: &gzipped_wasm,
    }))
}
