//! Checks that `make serve` and the engine's tests don't wait for large dependencies that they don't need.

use std::collections::BTreeSet;
use std::process::Command;

use crate::repository_root;

const CLI_ONLY: [&str; 9] = [
    "clap_complete",
    "clap_mangen",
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
    let crates = crates_in(&["--package=ringside-engine"]);
    assert!(crates.contains("proptest"), "{crates:?}");
    assert!(["ringside", "leptos", "kube"].iter().all(|name| !crates.contains(*name)), "{crates:?}");
}

fn cli_crates_in(build: &[&str]) -> Vec<&'static str> {
    let crates = crates_in(&[&["--package=ringside", "--edges=no-dev"], build].concat());
    CLI_ONLY.into_iter().filter(|name| crates.contains(*name)).collect()
}

fn crates_in(build: &[&str]) -> BTreeSet<String> {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.current_dir(repository_root());
    cargo.args(["tree", "--locked", "--no-default-features", "--prefix=none"]);
    let output = cargo.args(build).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let tree = String::from_utf8(output.stdout).unwrap();
    tree.lines().filter_map(|line| line.split(' ').next()).map(str::to_owned).collect()
}
