//! With the feature `bundled`, provides the site that `ringside serve` has inside.
//!
//! `RINGSIDE_SITE` may name an archive that is already built. Otherwise, as in `cargo install`, this builds one from a
//! copy of the source, because a build script may only write to `OUT_DIR`.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs, io};

/// Built files and history, which the copy doesn't need.
const LEFT_OUT: [&str; 4] = [".git", ".tools", "dist", "target"];
/// What cargo sets for this build, and must not apply to the builds of the site and its tools.
const OUTER_VARIABLES: [&str; 10] = [
    "CARGO",
    "CARGO_BUILD_TARGET",
    "CARGO_BUILD_TARGET_DIR",
    "CARGO_ENCODED_RUSTFLAGS",
    "CARGO_MAKEFLAGS",
    "MAKEFLAGS",
    "RUSTC",
    "RUSTC_WORKSPACE_WRAPPER",
    "RUSTFLAGS",
    "RUSTUP_TOOLCHAIN",
];
/// Cargo only sets the variables that apply, so the inner builds would inherit these and take them for their own.
const OUTER_PREFIXES: [&str; 2] = ["CARGO_CFG_", "CARGO_FEATURE_"];

fn main() -> Result<(), Box<dyn std::error::Error>> {
    println!("cargo::rerun-if-changed=build.rs");
    if !cfg!(feature = "bundled") {
        return Ok(());
    }
    println!("cargo::rerun-if-env-changed=RINGSIDE_SITE");
    let archive = match env::var_os("RINGSIDE_SITE") {
        Some(archive) => fs::canonicalize(&archive).map_err(|error| format!("RINGSIDE_SITE: {error}"))?,
        None => build_site(&PathBuf::from(env::var("OUT_DIR")?).join("source"))?,
    };
    println!("cargo::rustc-env=RINGSIDE_SITE={}", archive.display());
    Ok(())
}

fn build_site(copy: &Path) -> Result<PathBuf, Box<dyn std::error::Error>> {
    fs::create_dir_all(copy)?;
    for entry in fs::read_dir(".")? {
        let name = entry?.file_name();
        if !LEFT_OUT.iter().any(|left_out| name == *left_out) {
            println!("cargo::rerun-if-changed={}", name.display());
            copy_all(Path::new(&name), &copy.join(&name))?;
        }
    }
    let mut make = Command::new("make");
    make.current_dir(copy).arg("bundled-site");
    make.arg(format!("CLONE={}", env::current_dir()?.display()));
    for name in env::vars_os().filter_map(|(name, _)| name.into_string().ok()) {
        if OUTER_VARIABLES.contains(&&*name) || OUTER_PREFIXES.iter().any(|prefix| name.starts_with(prefix)) {
            make.env_remove(name);
        }
    }
    // Cargo reads standard output as instructions.
    let status = make
        .stdout(io::stderr())
        .status()
        .map_err(|error| format!("building the site needs make: {error}"))?;
    if !status.success() {
        return Err(
            "the site could not be built, see above; without `--features bundled` it isn't needed".into()
        );
    }
    Ok(copy.join("target/bundled-site.tar.gz"))
}

fn copy_all(from: &Path, to: &Path) -> io::Result<()> {
    if !from.is_dir() {
        return fs::copy(from, to).map(drop);
    }
    fs::create_dir_all(to)?;
    fs::read_dir(from)?.try_for_each(|entry| {
        let name = entry?.file_name();
        copy_all(&from.join(&name), &to.join(&name))
    })
}
