//! Finds the commit for `ringside --version`.
//!
//! A build script would make cargo recompile the whole package after every commit. With a macro, only the crate
//! that calls it is recompiled.

use std::path::{Path, PathBuf};
use std::process::Command;

use proc_macro::TokenStream;

/// `git archive` replaces this file's placeholder; see .gitattributes.
const ARCHIVED_COMMIT: &str = include_str!("archived-commit.txt");

/// Expands to a string literal: the package's version and, if it is known, its commit, as in
/// `0.1.0 (abc1234 2026-12-26)`.
#[proc_macro]
pub fn version(_: TokenStream) -> TokenStream {
    let variable = |name| std::env::var(name).expect("cargo sets it");
    let root = PathBuf::from(variable("CARGO_MANIFEST_DIR")).join("../../..");
    let commit = if ARCHIVED_COMMIT.starts_with('$') {
        git(&root, &["log", "-1", "--no-show-signature", "--format=%h %cs"])
    } else {
        Some(ARCHIVED_COMMIT.trim().to_owned())
    };
    let version =
        variable("CARGO_PKG_VERSION") + &commit.map_or_else(String::new, |commit| format!(" ({commit})"));
    // Including a file makes cargo watch it. The reflog changes whenever HEAD moves.
    let watched: String = ["HEAD", "logs/HEAD", "reftable/tables.list"]
        .iter()
        .filter_map(|file| Some(root.join(git(&root, &["rev-parse", "--git-path", file])?)))
        .filter(|path| path.is_file())
        .filter_map(|path| Some(format!("const _: &[u8] = include_bytes!({:?});", path.to_str()?)))
        .collect();
    format!("{{ {watched} {version:?} }}").parse().expect("it is a block that ends in a literal")
}

/// The output of git, if it succeeds. `--git-dir` keeps it from finding a repository that contains a mere copy.
fn git(root: &Path, arguments: &[&str]) -> Option<String> {
    let output = Command::new("git").current_dir(root).arg("--git-dir=.git").args(arguments).output().ok()?;
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).trim().to_owned())
}
