//! Checks that `make serve` and the engine's tests don't wait for large dependencies that they don't need, and
//! that the tests of one crate reuse what those of all have compiled.

use std::collections::{BTreeMap, BTreeSet};
use std::process::Command;

use crate::{repository_root, text_files};

const CLI_ONLY: [&str; 10] = [
    "clap_complete",
    "clap_mangen",
    "comfy-table",
    "k8s-openapi",
    "kube",
    "reqwest",
    "ring",
    "ringside-macros",
    "rustls",
    "textwrap",
];

#[test]
fn the_page_and_the_site_generator_have_none_of_the_clis_dependencies() {
    assert_eq!(cli_crates_in(&["--features=cli"]), CLI_ONLY);
    assert_eq!(cli_crates_in(&["--features=site"]), [""; 0]);
    assert_eq!(cli_crates_in(&["--features=web", "--target=wasm32-unknown-unknown"]), [""; 0]);
}

#[test]
fn the_engines_tests_need_neither_leptos_nor_the_kubernetes_client() {
    let crates = crates_in(&["--package=ringside-engine-tests"]);
    assert!(crates.contains("proptest"), "{crates:?}");
    assert!(["ringside", "leptos", "kube"].iter().all(|name| !crates.contains(*name)), "{crates:?}");
}

#[test]
fn a_figure_needs_no_leptos_and_what_if_no_doctor() {
    let uses = |package: &str, dependency| crates_in(&[package, "--edges=no-dev"]).contains(dependency);
    assert!(uses("--package=ringside-browser", "ringside-figure"));
    assert!(!uses("--package=ringside-browser", "leptos"));
    assert!(!uses("--package=ringside-whatif", "ringside-doctor"));
    assert!(!uses("--package=ringside-simulate-page", "ringside-doctor"));
}

#[test]
fn the_tour_and_simulate_wait_for_no_other_page() {
    for package in ["--package=ringside-figure-module", "--package=ringside-simulator-module"] {
        let crates = crates_in(&[package, "--edges=no-dev"]);
        assert!(crates.contains("ringside-browser") && !crates.contains("ringside-config"), "{crates:?}");
    }
}

#[test]
fn trunk_builds_every_module_with_the_same_features() {
    let build = |package| {
        with_features(&[
            package,
            "--target=wasm32-unknown-unknown",
            "--edges=no-dev",
            "--no-default-features",
            "--features=web",
        ])
    };
    let mut of_root = build("--package=ringside");
    of_root.retain(|line| !line.starts_with("ringside v"));
    for package in ["--package=ringside-figure-module", "--package=ringside-simulator-module"] {
        let of_module = build(package);
        let differing: Vec<_> = of_root.difference(&of_module).collect();
        assert!(differing.is_empty(), "{package}: {differing:#?}");
    }
}

#[test]
fn the_other_default_members_turn_on_no_features_in_the_page() {
    let page =
        ["--target=wasm32-unknown-unknown", "--edges=no-dev", "--no-default-features", "--features=web"];
    let of_root = with_features(&[&page[..], &["--package=ringside"]].concat());
    // Trunk names no package, so cargo selects all default members.
    let of_trunk = with_features(&page);
    let differing: Vec<_> = of_root.difference(&of_trunk).collect();
    assert!(differing.is_empty(), "{differing:#?}");
}

#[test]
fn the_tests_of_one_crate_turn_on_the_same_features_as_those_of_all() {
    let of_all = with_features(&[]);
    for package in ["config", "doctor", "draw", "engine-tests", "figure", "simulator", "whatif"] {
        let of_one = with_features(&[&format!("--package=ringside-{package}")]);
        let differing: Vec<_> = of_one.difference(&of_all).collect();
        assert!(
            differing.is_empty(),
            "crates/tools/testing/Cargo.toml must add features for {package}: {differing:#?}"
        );
    }
}

#[test]
fn the_two_groups_of_make_test_cover_all_packages_with_the_same_features() {
    let programs =
        ["--package=ringside", "--package=ringside-cli", "--package=ringside-dev", "--package=ringside-site"];
    let members = include_str!("../../Cargo.toml")
        .lines()
        .filter_map(|line| line.strip_prefix("    \"crates/")?.strip_suffix("\",")?.split_once('/'));
    let mut crates: Vec<_> = members.map(|(_, name)| format!("--package=ringside-{name}")).collect();
    crates.retain(|package| !programs.contains(&&**package));

    let of_crates = with_features(&crates.iter().map(String::as_str).collect::<Vec<_>>());
    let of_root = with_features(&programs);
    let differing = &(&of_crates | &of_root) ^ &with_features(&[]);
    assert!(differing.is_empty(), "{differing:#?}");
}

#[test]
fn no_group_of_crates_depends_on_a_later_group() {
    const GROUPS: [&str; 5] = ["core", "analysis", "features", "web", "tools"];

    let files = text_files();
    let manifests = files.iter().filter_map(|(path, text)| {
        let (group, name) = path.strip_prefix("crates/")?.strip_suffix("/Cargo.toml")?.split_once('/')?;
        Some((name, (GROUPS.iter().position(|known| *known == group).expect(path), text)))
    });
    let manifests: BTreeMap<_, _> = manifests.collect();
    for (name, (layer, text)) in &manifests {
        // Tests may use any crate.
        let lines = text.lines().take_while(|line| !line.contains("dev-dependencies]"));
        for used in lines.filter_map(|line| line.strip_prefix("ringside-")?.split(['.', ' ']).next()) {
            assert!(manifests[used].0 <= *layer, "{name} uses {used}, which is in a later group");
        }
    }
}

#[test]
fn the_release_profile_optimises_every_crate_and_strips_symbols() {
    let manifest = include_str!("../../Cargo.toml");
    let (_, table) = manifest.split_once("[profile.release]\n").unwrap();
    let settings: Vec<_> = table.lines().take_while(|line| !line.is_empty()).collect();

    assert_eq!(settings, [r#"strip = "symbols""#]);
    assert!(!manifest.contains("[profile.release.package"));
}

fn with_features(build: &[&str]) -> BTreeSet<String> {
    tree(&[&["--format={p} {f}"], build].concat())
}

fn cli_crates_in(build: &[&str]) -> Vec<&'static str> {
    let crates = crates_in(&[&["--package=ringside", "--edges=no-dev"], build].concat());
    CLI_ONLY.into_iter().filter(|name| crates.contains(*name)).collect()
}

fn crates_in(build: &[&str]) -> BTreeSet<String> {
    let lines = tree(&[&["--no-default-features"], build].concat());
    lines.iter().filter_map(|line| line.split(' ').next()).map(str::to_owned).collect()
}

/// The lines of `cargo tree`.
fn tree(arguments: &[&str]) -> BTreeSet<String> {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.current_dir(repository_root()).args(["tree", "--locked", "--prefix=none"]);
    let output = cargo.args(arguments).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let tree = String::from_utf8(output.stdout).unwrap();
    tree.lines().map(|line| line.trim_end_matches(" (*)").to_owned()).collect()
}
