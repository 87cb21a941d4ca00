//! Tests how the Makefile gets wasm-bindgen. Scripts stand in for curl and cargo.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::process::Command;

use crate::plan::empty_folder;

/// A `curl` that delivers an archive with the layout of a release.
const WORKING_CURL: &str = r#"while [ "$1" != --output ]; do shift; done; tar -czf "$2" release"#;

#[test]
fn a_released_tool_is_downloaded_instead_of_compiled() {
    let (is_compiled, programs) = install("released", WORKING_CURL, "1.2.3");
    assert!(!is_compiled);
    assert_eq!(programs, ["wasm-bindgen", "wasm-bindgen-test-runner"]);
}

#[test]
fn a_tool_is_compiled_if_its_download_fails_or_has_another_version() {
    assert!(install("offline", "exit 7", "1.2.3").0);
    assert!(install("cut-off", r#"while [ "$1" != --output ]; do shift; done; echo x > "$2""#, "1.2.3").0);
    assert!(install("other-version", WORKING_CURL, "1.2.30").0);
}

/// Installs version 1.2.3. Returns whether cargo ran, and the programs in `.tools/bin`.
fn install(name: &str, curl: &str, released_version: &str) -> (bool, Vec<String>) {
    let folder = empty_folder(&format!("install-{name}"));
    write_script(&folder.join("fakes/curl"), curl);
    write_script(&folder.join("fakes/cargo"), "touch compiled");
    for program in ["wasm-bindgen", "wasm-bindgen-test-runner"] {
        write_script(&folder.join("release").join(program), &format!("echo {program} {released_version}"));
    }
    let mut script = Command::new(concat!(env!("CARGO_MANIFEST_DIR"), "/scripts/install.sh"));
    script.current_dir(&folder).env("PATH", format!("{}/fakes:/usr/bin:/bin", folder.display()));
    let output = script.args(["rust", "wasm-bindgen", "1.2.3"]).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let programs = fs::read_dir(folder.join(".tools/bin")).unwrap();
    let mut programs: Vec<_> =
        programs.map(|file| file.unwrap().file_name().into_string().unwrap()).collect();
    programs.sort();
    (folder.join("compiled").exists(), programs)
}

pub(crate) fn write_script(path: &Path, commands: &str) {
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(path, format!("#!/bin/sh\n{commands}\n")).unwrap();
    fs::set_permissions(path, fs::Permissions::from_mode(0o755)).unwrap();
}
