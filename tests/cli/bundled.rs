//! Tests the build script of the feature `bundled`. A fake `make` stands in for the build, which takes minutes.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::process::Command;

use crate::plan::empty_folder;

#[test]
fn the_site_is_built_from_a_copy_without_the_features_of_the_outer_build() {
    let folder = empty_folder("bundled");
    let (script, source, out) = (folder.join("build-script"), folder.join("source"), folder.join("out"));
    let mut rustc = Command::new("rustc");
    rustc.current_dir(env!("CARGO_MANIFEST_DIR"));
    rustc.args(["build.rs", "--edition=2024", r#"--cfg=feature="bundled""#, "-o"]).arg(&script);
    assert!(rustc.status().unwrap().success());
    fs::create_dir_all(source.join("target")).unwrap();
    fs::write(source.join("Makefile"), "").unwrap();
    fs::write(folder.join("make"), "#!/bin/sh\nexport -p > variables\n").unwrap();
    fs::set_permissions(folder.join("make"), fs::Permissions::from_mode(0o755)).unwrap();

    let mut build = Command::new(script);
    build.current_dir(source).env_clear().env("PATH", &folder).env("OUT_DIR", &out);
    build.envs([("CARGO_FEATURE_BUNDLED", "1"), ("CARGO_CFG_UNIX", ""), ("CARGO_HOME", "kept")]);
    let output = build.output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));

    let copy = out.join("source");
    assert!(copy.join("Makefile").exists() && !copy.join("target").exists());
    let variables = fs::read_to_string(copy.join("variables")).unwrap();
    let of_cargo: Vec<_> = variables.lines().filter(|line| line.starts_with("export CARGO")).collect();
    assert!(matches!(of_cargo[..], [line] if line.contains("CARGO_HOME")), "{variables}");
}
