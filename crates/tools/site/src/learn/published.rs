//! Reads `content/published.txt`. Listing a folder would also publish a user's own files, such as an `.env`.

use std::path::{Path, PathBuf};

use crate::pack::{self, SiteError};

/// `folder` is relative to `root`, the repository's folder.
pub(super) fn published_files(root: &Path, folder: &str) -> Result<Vec<PathBuf>, SiteError> {
    let list = pack::read(&root.join("content/published.txt"))?;
    Ok(list.lines().filter(|line| Path::new(line).starts_with(folder)).map(|line| root.join(line)).collect())
}
