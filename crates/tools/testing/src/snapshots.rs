//! Helpers for `insta` snapshot tests. Each case has its own file, `tests/snapshots/<area>/<case>.snap`.

use std::collections::BTreeSet;
use std::panic::catch_unwind;
use std::path::{Path, PathBuf};

/// Compares one case with its snapshot.
pub fn assert_snapshot(area: &str, case: &str, text: &str) {
    let mut settings = insta::Settings::new();
    settings.set_snapshot_path(snapshot_dir(area));
    settings.set_prepend_module_to_snapshot(false);
    settings.set_omit_expression(true);
    settings.bind(|| insta::assert_snapshot!(file_stem(case), text));
}

/// Compares all cases of an area, given as `(name, text)` pairs, with their snapshots. Reports every case
/// that differs, and every snapshot that has no case.
#[track_caller]
pub fn assert_snapshots(area: &str, cases: impl IntoIterator<Item = (impl AsRef<str>, String)>) {
    let (mut expected_files, mut differing_cases) = (BTreeSet::new(), Vec::new());
    for (case, text) in cases {
        let case = case.as_ref();
        assert!(
            expected_files.insert(format!("{}.snap", file_stem(case))),
            "{area} has two cases named {case:?}"
        );
        if catch_unwind(|| assert_snapshot(area, case, &text)).is_err() {
            differing_cases.push(case.to_owned());
        }
    }
    assert!(
        differing_cases.is_empty(),
        "these cases of {area} differ from their snapshots: {differing_cases:#?}"
    );
    // Check for snapshots without a case, so that a case can't be dropped unnoticed.
    let stale_files: Vec<_> = std::fs::read_dir(snapshot_dir(area))
        .unwrap()
        .map(|entry| entry.unwrap().file_name().into_string().unwrap())
        .filter(|file| file.ends_with(".snap") && !expected_files.contains(file))
        .collect();
    assert!(
        stale_files.is_empty(),
        "these snapshots of {area} have no case; if that’s intended, delete them: {stale_files:#?}"
    );
}

/// Like [`assert_snapshots`], for a sweep whose sample leaves out some cases.
#[track_caller]
pub fn assert_sampled_snapshots(area: &str, cases: impl IntoIterator<Item = (impl AsRef<str>, String)>) {
    if crate::sweep::is_full() {
        return assert_snapshots(area, cases);
    }
    cases.into_iter().for_each(|(case, text)| assert_snapshot(area, case.as_ref(), &text));
}

fn snapshot_dir(area: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../tests/snapshots").join(area)
}

fn file_stem(case: &str) -> String {
    let words = case.split(|c: char| !c.is_ascii_alphanumeric() && c != '_').filter(|word| !word.is_empty());
    words.collect::<Vec<_>>().join("-").to_lowercase()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_is_named_after_the_words_of_its_case() {
        assert_eq!(
            file_stem("Chart 6.55, heartbeat_timeout (counted only)"),
            "chart-6-55-heartbeat_timeout-counted-only"
        );
    }
}
