//! Finds the file that a folder stands for.

use std::path::{Path, PathBuf};

use ringside::base::text::format_short_list;

use crate::files::{ClusterFiles, Usage};
use crate::input::InputError;
use crate::terminal::print_notice;

const MAX_LISTED: usize = 5;

/// A plan compares one file on each side. To pick one of several would leave the others' changes unread.
pub(super) fn find_file(path: &Path) -> Result<PathBuf, InputError> {
    if !path.is_dir() {
        return Ok(path.to_owned());
    }
    let files = ClusterFiles::read(&[path.to_owned()])?;
    let used = files.found.installations.iter().flat_map(|installation| &installation.files);
    let names: Vec<_> = used.map(|file| &file.path).collect();
    if names.len() > 1 {
        let reason = format!(
            "plan takes one file for each side, but Loki has {} here. Name the one that changes, or the output of \
             `helm template`",
            format_short_list(&names, MAX_LISTED)
        );
        return Err(InputError::in_file(path, reason));
    }

    let installation = files.choose(Usage { command: "plan", flag: None })?;
    print_notice(&files.describe());
    Ok(installation.files.iter().map(|file| &file.path).collect())
}
