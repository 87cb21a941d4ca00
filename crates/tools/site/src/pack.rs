//! Precompresses the site's files, so that a server does not have to. Also has the file system helpers that
//! the rest of `ringside-site` uses.

use std::path::{Path, PathBuf};
use std::{fs, io, thread};

use ringside_pack::{ReorderError, brotli, gzip, merge_functions, reorder_functions};

/// File types worth compressing: text and WebAssembly.
const COMPRESSIBLE_EXTENSIONS: [&str; 8] = ["css", "html", "js", "json", "svg", "txt", "wasm", "webmanifest"];

/// Why the site could not be generated, packed or measured.
#[derive(Debug, thiserror::Error)]
pub(crate) enum SiteError {
    #[error("cannot read {}: {source}; build the page first with `make page`", path.display())]
    Read { path: PathBuf, source: io::Error },
    #[error("cannot write {}: {source}", path.display())]
    Write { path: PathBuf, source: io::Error },
    #[error("cannot reorder {}: {source}; a newer Rust may need a newer wasmparser", path.display())]
    Reorder { path: PathBuf, source: ReorderError },
    #[error("{}: {message}", path.display())]
    InvalidContent { path: PathBuf, message: String },
    #[error("{0} doesn't say where its site is; build the page again with `make page`")]
    NoSiteUrl(&'static str),
    #[error("{} exists and has no package of figures; name a new folder", .0.display())]
    OutputExists(PathBuf),
    #[error("the example of \"Before you merge\": {0}")]
    Example(String),
    #[error(transparent)]
    Options(#[from] ringside_figure::FigureOptionsError),
    #[error(transparent)]
    Simulator(#[from] ringside_simulator::SimulatorError),
    #[error(transparent)]
    Whatif(#[from] ringside_whatif::WhatifError),
}

/// Rewrites the WASM modules in `dist` that haven't been compressed yet.
pub(crate) fn reorder_modules(dist: &Path) -> Result<(), SiteError> {
    for path in files_with_extension(dist, "wasm")? {
        if !path.with_added_extension("br").exists() {
            let reordered = merge_functions(&read_bytes(&path)?)
                .and_then(|merged| reorder_functions(&merged))
                .map_err(|source| SiteError::Reorder { path: path.clone(), source })?;
            write(&path, reordered)?;
        }
    }
    Ok(())
}

/// A page shows nothing until its style sheets have arrived, so they are published without comments and indentation.
pub(crate) fn trim_style_sheets(dist: &Path) -> Result<(), SiteError> {
    for path in files_with_extension(dist, "css")? {
        write(&path, trim_css(&read(&path)?))?;
    }
    Ok(())
}

/// A comment within a line stays, because it may be part of a string.
fn trim_css(css: &str) -> String {
    let mut trimmed = String::new();
    let mut rest = css.trim_start();
    while !rest.is_empty() {
        if let Some((_, after)) = rest.strip_prefix("/*").and_then(|comment| comment.split_once("*/")) {
            rest = after.trim_start();
            continue;
        }
        let (line, after) = rest.split_once('\n').unwrap_or((rest, ""));
        trimmed.extend([line, "\n"]);
        rest = after.trim_start();
    }
    trimmed
}

/// Writes a gzip and a Brotli copy of every compressible file in `dist`. `index.html` is compressed last, so
/// the existence of its copies shows that the folder is complete.
pub(crate) fn precompress(dist: &Path) -> Result<(), SiteError> {
    let index_path = dist.join("index.html");
    let files = list_files(dist)?;
    thread::scope(|scope| {
        let others = files.iter().filter(|file| is_compressible(file) && **file != index_path);
        let threads: Vec<_> = others.map(|file| scope.spawn(|| compress(file))).collect();
        threads.into_iter().try_for_each(|thread| match thread.join() {
            Ok(result) => result,
            Err(panic) => std::panic::resume_unwind(panic),
        })
    })?;
    compress(&index_path)
}

/// Every file below `folder`, sorted by path.
pub(crate) fn list_files(folder: &Path) -> Result<Vec<PathBuf>, SiteError> {
    let read_error = |source| SiteError::Read { path: folder.to_owned(), source };
    let mut files = Vec::new();
    for entry in fs::read_dir(folder).map_err(read_error)? {
        let path = entry.map_err(read_error)?.path();
        if path.is_dir() {
            files.extend(list_files(&path)?);
        } else {
            files.push(path);
        }
    }
    files.sort();
    Ok(files)
}

pub(crate) fn files_with_extension(folder: &Path, extension: &str) -> Result<Vec<PathBuf>, SiteError> {
    let files = list_files(folder)?.into_iter();
    Ok(files.filter(|file| file.extension().is_some_and(|own| own == extension)).collect())
}

pub(crate) fn read_bytes(path: &Path) -> Result<Vec<u8>, SiteError> {
    fs::read(path).map_err(|source| SiteError::Read { path: path.to_owned(), source })
}

pub(crate) fn read(path: &Path) -> Result<String, SiteError> {
    fs::read_to_string(path).map_err(|source| SiteError::Read { path: path.to_owned(), source })
}

/// Writes a file, creating its folder if necessary.
pub(crate) fn write(path: &Path, content: impl AsRef<[u8]>) -> Result<(), SiteError> {
    let create_result = path.parent().map_or(Ok(()), fs::create_dir_all);
    create_result
        .and_then(|()| fs::write(path, content))
        .map_err(|source| SiteError::Write { path: path.to_owned(), source })
}

fn is_compressible(file: &Path) -> bool {
    file.extension()
        .and_then(|extension| extension.to_str())
        .is_some_and(|extension| COMPRESSIBLE_EXTENSIONS.contains(&extension))
}

fn compress(file: &Path) -> Result<(), SiteError> {
    let content = read_bytes(file)?;
    for (extension, compressor) in [("gz", gzip as fn(&[u8]) -> io::Result<Vec<u8>>), ("br", brotli)] {
        let path = file.with_added_extension(extension);
        compressor(&content)
            .and_then(|compressed| fs::write(&path, compressed))
            .map_err(|source| SiteError::Write { path, source })?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_style_sheet_loses_its_comments_and_indentation_but_no_string() {
        let css = "/* One\n   and two. */\na {\n  /* Why. */\n  content: \"/* stays */\";\n\n  b,\n  i { top: 0 }\n}";
        assert_eq!(trim_css(css), "a {\ncontent: \"/* stays */\";\nb,\ni { top: 0 }\n}\n");
    }

    #[test]
    fn the_error_for_a_missing_folder_says_how_to_build_it() {
        let error = precompress(Path::new("no-such-folder")).unwrap_err().to_string();
        assert!(error.contains("no-such-folder") && error.contains("make page"), "{error}");
    }
}
