//! Tests the scripts of a release. Other scripts stand in for gh and dist.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::Value;

use crate::install::write_script;
use crate::plan::empty_folder;

const LINUX: [&str; 2] = ["aarch64-unknown-linux-musl", "x86_64-unknown-linux-musl"];
const MACOS_AND_WINDOWS: [&str; 3] =
    ["aarch64-apple-darwin", "x86_64-apple-darwin", "x86_64-pc-windows-msvc"];

/// Like GitHub, it refuses a second release for a tag.
const GH: &str = r#"case $2 in
list) [ "$FAILING" != list ] && { [ ! -e is-draft ] || cat is-draft; } ;;
create) [ ! -e is-draft ] && echo true >is-draft ;;
upload) [ "$FAILING" != upload ] && cp target/distrib/ringside.rb uploaded ;;
edit) echo false >is-draft ;;
download) cp uploaded target/distrib/ringside.rb ;;
esac"#;

/// Returns the standard output, or the standard error of a script that fails.
fn shell(folder: &Path, script: &str) -> Result<String, String> {
    let root = env!("CARGO_MANIFEST_DIR");
    let path =
        format!("{}/fakes:{root}/.github/release:{root}/scripts:/usr/bin:/bin:/sbin", folder.display());
    let variables =
        [("PATH", &*path), ("TAG", "v1.0.0"), ("GITHUB_ACTOR", "a"), ("REPOSITORY", "https://x.example")];
    let output = Command::new("sh")
        .args(["-ec", script])
        .env_clear()
        .envs(variables)
        .current_dir(folder)
        .output()
        .unwrap();
    let [stdout, stderr] = [output.stdout, output.stderr].map(|bytes| String::from_utf8(bytes).unwrap());
    if output.status.success() { Ok(stdout) } else { Err(stderr) }
}

#[test]
fn a_release_that_failed_halfway_is_finished_with_the_files_that_it_published() {
    let folder = empty_folder("release-again");
    write_script(&folder.join("fakes/gh"), GH);
    shell(
        &folder,
        "mkdir -p target/distrib; echo '## 1.0.0' >CHANGELOG.md; git init --bare tap.git; git clone tap.git tap",
    )
    .unwrap();
    for (build, failing) in [(1, "upload"), (2, "image"), (3, "list"), (4, ""), (5, "")] {
        fs::write(folder.join("target/distrib/ringside.rb"), format!("build {build}")).unwrap();
        let result = shell(
            &folder,
            &format!("FAILING={failing} publish.sh release; [ '{failing}' != image ]; publish.sh formula"),
        );
        assert_eq!(result.is_ok(), failing.is_empty(), "{build}: {result:?}");
    }
    assert_eq!(shell(&folder, "git -C tap.git show HEAD:Formula/ringside.rb").unwrap(), "build 2");
}

#[test]
fn every_workflow_pins_the_images_of_its_runners() {
    for file in fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/.github/workflows")).unwrap() {
        let path = file.unwrap().path();
        assert!(!fs::read_to_string(&path).unwrap().contains("-latest"), "{}", path.display());
    }
}

#[test]
fn without_a_release_the_action_says_how_to_get_the_binary() {
    let folder = empty_folder("release-missing");
    write_script(&folder.join("fakes/curl"), "exit 22");
    let script = format!(
        "export GITHUB_ACTION_PATH='{}' GITHUB_SERVER_URL= RUNNER_TEMP=.
        \"$GITHUB_ACTION_PATH/.github/action/install.sh\" >&2",
        env!("CARGO_MANIFEST_DIR")
    );

    assert!(shell(&folder, &script).unwrap_err().contains("cargo install"));
}

#[test]
fn the_workflow_names_no_registry() {
    let workflow = include_str!("../../.github/workflows/release.yml");
    assert!(!workflow.contains(".io") && !workflow.contains("registry."));
}

#[test]
fn the_notes_are_the_first_section_of_the_changelog_which_must_have_the_version() {
    let folder = empty_folder("release-notes");
    let released = "## 1.0.0\n### New\n- b\n## 0.9.0\n- a\n";

    fs::write(folder.join("CHANGELOG.md"), format!("# Changelog\n{released}")).unwrap();
    assert_eq!(shell(&folder, "notes.sh").unwrap(), "### New\n- b\n");

    fs::write(folder.join("CHANGELOG.md"), format!("## Unreleased\n- c\n{released}")).unwrap();
    assert!(shell(&folder, "notes.sh").unwrap_err().contains("Unreleased"));
}

/// A checkout in which the binaries for `targets` have been built.
fn folder_with_archives(name: &str, targets: &[&str]) -> PathBuf {
    let folder = empty_folder(name);
    write_script(&folder.join("fakes/dist"), r#"echo "$@""#);
    write_script(&folder.join("fakes/sha256sum"), r#"ls "$@""#);
    shell(&folder, "mkdir -p target/distrib; touch Cargo.toml").unwrap();

    for target in targets {
        let extension = if target.contains("windows") { "zip" } else { "tar.gz" };
        for file in [format!("ringside-{target}.{extension}"), format!("{target}-dist-manifest.json")] {
            fs::write(folder.join("target/distrib").join(file), "").unwrap();
        }
    }
    folder
}

#[test]
fn without_macos_and_windows_a_release_offers_only_linux() {
    let folder = folder_with_archives("release-linux", &LINUX);

    let dist_arguments = shell(&folder, "HOME=. assemble.sh").unwrap();
    assert_eq!(dist_arguments.trim().split(" --target ").skip(1).collect::<Vec<_>>(), LINUX);

    // krew's index needs a manifest with the plugin's name.
    let manifest = fs::read_to_string(folder.join("target/distrib/ringside.yaml")).unwrap();
    let manifest: Value = serde_saphyr::from_str(&manifest).unwrap();
    assert_eq!(manifest["spec"]["platforms"].as_array().unwrap().len(), LINUX.len());
}

#[test]
fn a_release_needs_both_archives_for_linux() {
    for target in LINUX {
        let folder = folder_with_archives("release-one-linux", &[target]);
        assert!(shell(&folder, "HOME=. assemble.sh").unwrap_err().contains("is missing"));
    }
}

#[test]
fn krew_installs_the_binary_and_a_file_called_license_on_every_platform() {
    let folder = folder_with_archives("release-krew", &[&LINUX[..], &MACOS_AND_WINDOWS].concat());
    let manifest: Value = serde_saphyr::from_str(&shell(&folder, "krew.sh target/distrib").unwrap()).unwrap();
    let platforms = manifest["spec"]["platforms"].as_array().unwrap();
    assert_eq!(platforms.len(), 5);
    for platform in platforms {
        assert!(platform["files"][0]["to"] == platform["bin"] && platform["files"][1]["to"] == "LICENSE");
    }
}

#[test]
fn the_address_of_a_clone_has_no_credentials_and_is_never_local() {
    let folder = empty_folder("release-remote");
    assert_eq!(shell(&folder, "repository.sh .; git init -q; repository.sh .").unwrap(), "");
    for (remote, expected) in [
        ("https://user:se@cret@github.com/a/b.git", "https://github.com/a/b"),
        ("https://git.example:8443/a/b/?token=secret", "https://git.example:8443/a/b"),
        ("git@github.com:a/b.git", "https://github.com/a/b"),
        ("ssh://git@git.example:2222/a/b/c.git", "https://git.example/a/b/c"),
        ("/srv/b.git", ""),
        ("file:///srv/a.example/b", ""),
        ("http://10.0.0.1/a/b", ""),
        ("https://git.corp.internal/a/b", ""),
        ("git@work:a/b.git", ""),
    ] {
        let address = shell(&folder, &format!("git config remote.origin.url '{remote}'; repository.sh ."));
        assert_eq!(address.unwrap().trim(), expected, "{remote}");
    }
}
