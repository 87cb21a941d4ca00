//! Tells the browser which files of a folder to read, so that it walks as the command line does.

use ringside_config::finder::{MAX_ENTRIES, MAX_FILE_BYTES, MAX_TOTAL_BYTES, SKIPPED_FOLDERS, is_candidate};
use serde_json::{Value, json};

pub(crate) fn select_candidates(paths: &[Value]) -> Value {
    let wanted: Value = paths.iter().map(|path| path.as_str().is_some_and(is_candidate)).collect();
    json!({
        "wanted": wanted,
        "skippedFolders": SKIPPED_FOLDERS,
        "maxEntries": MAX_ENTRIES,
        "maxFileBytes": MAX_FILE_BYTES,
        "maxTotalBytes": MAX_TOTAL_BYTES,
    })
}
