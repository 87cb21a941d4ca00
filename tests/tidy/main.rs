//! Project rules that the compiler can't check, tested on the source text.

#![allow(clippy::unwrap_used, reason = "a test that cannot read its input has failed")]

mod advice;
mod cycles;
mod dependencies;
mod imports;
mod lexer;
mod published;
mod rules;
mod sweeps;
mod wording;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;
use std::sync::LazyLock;

/// File contents by path, relative to the repository.
type Files = BTreeMap<String, String>;

fn rust_files() -> Files {
    let is_source = |path: &str| {
        path.ends_with(".rs")
            && ["src/", "crates/", "tests/", "benches/"].iter().any(|folder| path.starts_with(folder))
    };
    text_files().into_iter().filter(|(path, _)| is_source(path)).collect()
}

/// The crate of a file and its path below that crate's `src/`, or `None` for tests and benchmarks.
fn source_path(path: &str) -> Option<(&str, &str)> {
    match path.strip_prefix("crates/") {
        Some(path) => path.split_once('/')?.1.split_once("/src/"),
        None => Some(("ringside", path.strip_prefix("src/")?)),
    }
}

/// Every text file that git doesn't ignore.
fn text_files() -> Files {
    static FILES: LazyLock<Files> = LazyLock::new(read_repository);
    FILES.clone()
}

fn read_repository() -> Files {
    let gitignore = fs::read_to_string(repository_root().join(".gitignore")).unwrap();
    let ignored = gitignore.lines().map(|line| line.trim_start_matches('/')).chain([".git"]).collect();
    let mut files = Files::new();
    read_folder(repository_root(), &ignored, &mut files);
    assert!(files.contains_key("src/main.rs"), "the walk must reach the source");
    files
}

fn read_folder(folder: &Path, ignored: &BTreeSet<&str>, files: &mut Files) {
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        let name = path.strip_prefix(repository_root()).unwrap().to_str().unwrap().replace('\\', "/");
        if ignored.contains(name.as_str()) {
            continue;
        }
        if path.is_dir() {
            read_folder(&path, ignored, files);
        } else if let Ok(text) = fs::read_to_string(&path) {
            files.insert(name, text);
        }
    }
}

fn repository_root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

fn fake_files(files: &[(&str, &str)]) -> Files {
    files.iter().map(|(path, text)| ((*path).to_owned(), (*text).to_owned())).collect()
}

#[track_caller]
fn assert_no_violations(violations: impl IntoIterator<Item = String>) {
    let violations: Vec<_> = violations.into_iter().collect();
    assert!(violations.is_empty(), "\n{}", violations.join("\n"));
}
