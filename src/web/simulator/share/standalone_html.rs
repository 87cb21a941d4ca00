//! Puts a figure and its program into one HTML file, from what the site serves anyway.

use std::io::Read as _;

use flate2::Compression;
use flate2::read::GzEncoder;
use gloo_net::http::{Request, Response};

use crate::simulator::share::{Program, one_file, program_files};
use crate::web::browser;

/// Why there is no file.
#[derive(Debug, thiserror::Error)]
pub(super) enum FileError {
    #[error("{file} can\u{2019}t be loaded from this site: {why}")]
    Missing { file: String, why: String },
    #[error("the program can\u{2019}t be packed: {0}")]
    Packing(#[from] std::io::Error),
}

/// The text of the file. `attributes` are those of the figure.
pub(super) async fn page(title: &str, attributes: &[(String, String)]) -> Result<String, FileError> {
    let element = text("ringside.js").await?;
    let [glue, program] = program_files(&element);
    let glue = text(glue).await?;
    let bytes = load(program).await?.binary().await.map_err(|error| missing(program, error))?;
    let mut packed = Vec::new();
    GzEncoder::new(&bytes[..], Compression::best()).read_to_end(&mut packed)?;
    let attributes = attributes.iter().map(|(name, value)| (&**name, &**value));
    Ok(one_file(title, attributes, Program { element: &element, glue: &glue, packed: &packed }))
}

async fn text(file: &str) -> Result<String, FileError> {
    load(file).await?.text().await.map_err(|error| missing(file, error))
}

async fn load(file: &str) -> Result<Response, FileError> {
    let answer =
        Request::get(&(browser::site() + file)).send().await.map_err(|error| missing(file, error))?;
    match answer.ok() {
        true => Ok(answer),
        false => Err(missing(file, format!("it answers with status {}", answer.status()))),
    }
}

fn missing(file: &str, why: impl ToString) -> FileError {
    FileError::Missing { file: file.to_owned(), why: why.to_string() }
}
