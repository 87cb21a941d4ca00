//! Checks that the CLI's large dependencies are compiled for nothing that `make serve` builds.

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

fn cli_crates_in(build: &[&str]) -> Vec<&'static str> {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.current_dir(repository_root());
    cargo.args(["tree", "--locked", "--no-default-features", "--edges=no-dev", "--prefix=none"]);
    let output = cargo.args(build).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let tree = String::from_utf8(output.stdout).unwrap();
    CLI_ONLY
        .into_iter()
        .filter(|name| tree.lines().any(|line| line.split(' ').next() == Some(name)))
        .collect()
}
