//! Bundles a figure and the WASM module into one HTML file, from files that the site already serves.

use std::io::Read as _;

use flate2::Compression;
use flate2::read::GzEncoder;
use gloo_net::http::{Request, Response};

use crate::simulator::share::{FigureAssets, asset_file_names, standalone_html};
use crate::web::browser;

/// Why the HTML file couldn't be built.
#[derive(Debug, thiserror::Error)]
pub(super) enum BundleError {
    #[error("{file} can’t be loaded from this site: {reason}")]
    LoadFailed { file: String, reason: String },
    #[error("the WASM module can’t be packed: {0}")]
    Compression(#[from] std::io::Error),
}

/// Builds the HTML file. `attributes` are those of the figure element.
pub(super) async fn build_html(title: &str, attributes: &[(String, String)]) -> Result<String, BundleError> {
    let element_script = fetch_text("ringside.js").await?;
    let [glue_file, wasm_file] = asset_file_names(&element_script);
    let glue = fetch_text(glue_file).await?;
    let wasm_bytes =
        fetch_file(wasm_file).await?.binary().await.map_err(|error| load_error(wasm_file, error))?;
    let mut gzipped = Vec::new();
    GzEncoder::new(&wasm_bytes[..], Compression::best()).read_to_end(&mut gzipped)?;
    let attributes = attributes.iter().map(|(name, value)| (&**name, &**value));
    Ok(standalone_html(
        title,
        attributes,
        FigureAssets { element: &element_script, glue: &glue, packed: &gzipped },
    ))
}

async fn fetch_text(file: &str) -> Result<String, BundleError> {
    fetch_file(file).await?.text().await.map_err(|error| load_error(file, error))
}

async fn fetch_file(file: &str) -> Result<Response, BundleError> {
    let response =
        Request::get(&(browser::site_url() + file)).send().await.map_err(|error| load_error(file, error))?;
    if response.ok() {
        Ok(response)
    } else {
        Err(load_error(file, format!("it answers with status {}", response.status())))
    }
}

fn load_error(file: &str, reason: impl ToString) -> BundleError {
    BundleError::LoadFailed { file: file.to_owned(), reason: reason.to_string() }
}
