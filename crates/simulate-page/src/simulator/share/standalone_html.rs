//! Bundles a figure and the WASM module into one HTML file, from files that the site already serves.

use std::error::Error;
use std::io::Read as _;

use flate2::Compression;
use flate2::read::GzEncoder;
use gloo_net::http::Request;
use ringside_browser::browser;
use ringside_simulator::share::{FigureAssets, asset_file_names, standalone_html};

/// Builds the HTML file. `attributes` are those of the figure element.
pub(super) async fn build_html(
    title: &str,
    attributes: &[(String, String)],
) -> Result<String, Box<dyn Error>> {
    let element = String::from_utf8(fetch("ringside.js").await?)?;
    let [glue_file, wasm_file] = asset_file_names(&element);
    let glue = String::from_utf8(fetch(glue_file).await?)?;
    let mut packed = Vec::new();
    GzEncoder::new(&fetch(wasm_file).await?[..], Compression::best()).read_to_end(&mut packed)?;
    let attributes = attributes.iter().map(|(name, value)| (&**name, &**value));
    Ok(standalone_html(title, attributes, FigureAssets { element: &element, glue: &glue, packed: &packed }))
}

async fn fetch(file: &str) -> Result<Vec<u8>, String> {
    let bytes = match Request::get(&(browser::site_url() + file)).send().await {
        Ok(response) if response.ok() => response.binary().await.map_err(|error| error.to_string()),
        Ok(response) => Err(format!("it answers with status {}", response.status())),
        Err(error) => Err(error.to_string()),
    };
    bytes.map_err(|reason| format!("{file} can’t be loaded from this site: {reason}"))
}
