//! Rules for single files: no inexact float functions outside drawing code, no markers of unfinished work, and no
//! files that are never compiled.

use crate::lexer::{is_identifier_char, tokenize};
use crate::{Files, assert_no_violations, fake_files, rust_files, source_path};

const DRAWING_CRATES: [&str; 5] = ["browser", "cluster-page", "components", "draw", "simulate-page"];

/// Float functions whose last bits differ between processors and WebAssembly; `sqrt` is exact everywhere.
const INEXACT_FUNCTIONS: [&str; 26] = [
    "acos", "acosh", "asin", "asinh", "atan", "atan2", "atanh", "cbrt", "cos", "cosh", "exp", "exp2",
    "exp_m1", "hypot", "ln", "ln_1p", "log", "log10", "log2", "powf", "powi", "sin", "sin_cos", "sinh",
    "tan", "tanh",
];

#[test]
fn only_drawing_code_uses_inexact_float_functions() {
    assert_no_violations(rust_files().iter().flat_map(|(path, text)| find_inexact_floats(path, text)));
}

#[test]
fn no_source_file_has_a_note_of_unfinished_work() {
    assert_no_violations(rust_files().iter().flat_map(|(path, text)| find_unfinished_work(path, text)));
}

#[test]
fn every_source_file_is_part_of_a_crate() {
    assert_no_violations(find_uncompiled_files(&rust_files(), include_str!("../../Cargo.toml")));
}

#[test]
fn inexact_float_is_caught_outside_drawing_code_and_an_integer_is_not() {
    let text = "let a = x.ln();\nlet b = f64::powf(x, 2.0);\nlet c = n.ilog2() + x.sqrt() as u32;";
    assert_eq!(find_inexact_floats("crates/core/engine/src/dskit/ring/desc.rs", text).len(), 2);
    assert_no_violations(find_inexact_floats("crates/core/draw/src/band.rs", text));
}

#[test]
fn unfinished_work_is_caught() {
    let text = ["//! Tests.\n// TO", "DO: later"].concat();
    assert!(find_unfinished_work("tests/web.rs", &text)[0].starts_with("tests/web.rs:2: "));
}

#[test]
fn a_file_that_is_never_compiled_is_caught() {
    let declared =
        [("src/lib.rs", "pub mod ring;"), ("src/ring/mod.rs", "mod desc;"), ("src/ring/desc.rs", "")];
    assert_no_violations(find_uncompiled_files(&fake_files(&declared), ""));
    let undeclared =
        [declared[0], ("src/ring/mod.rs", "// mod desc;"), declared[2], ("src/bin/x/main.rs", "")];
    assert_eq!(find_uncompiled_files(&fake_files(&undeclared), "path = \"src/bin/y/main.rs\"").len(), 2);
}

fn find_inexact_floats(path: &str, text: &str) -> Vec<String> {
    if source_path(path).is_none_or(|(package, _)| DRAWING_CRATES.contains(&package)) {
        return Vec::new();
    }
    tokenize(text)
        .array_windows()
        .filter(|[before, _, after]| matches!(before.text, "." | "::") && after.text == "(")
        .filter(|[_, name, _]| INEXACT_FUNCTIONS.contains(&name.text))
        .map(|[_, name, _]| {
            format!("{path}:{}: `{}` differs in its last bits between machines", name.line, name.text)
        })
        .collect()
}

fn find_unfinished_work(path: &str, text: &str) -> Vec<String> {
    // The markers are split in two, so that this file doesn't violate the rule itself.
    let markers = [["TO", "DO"], ["FIX", "ME"], ["XX", "X"]].map(|halves| halves.concat());
    (1..)
        .zip(text.lines())
        .filter(|(_, line)| {
            line.split(|c| !is_identifier_char(c)).any(|word| markers.iter().any(|marker| marker == word))
        })
        .map(|(number, line)| format!("{path}:{number}: finish it, or leave it out: {}", line.trim()))
        .collect()
}

fn find_uncompiled_files(files: &Files, manifest: &str) -> Vec<String> {
    files
        .keys()
        .filter(|path| !is_compiled(path, files, manifest))
        .map(|path| format!("{path}: no `mod` and no line of Cargo.toml names it, so it is never compiled"))
        .collect()
}

fn is_compiled(path: &str, files: &Files, manifest: &str) -> bool {
    let (folder, file) = path.rsplit_once('/').unwrap();
    let (parent, module) = match file {
        _ if folder.starts_with("src/bin") => return manifest.contains(&format!("\"{path}\"")),
        "lib.rs" | "main.rs" => return true,
        _ if matches!(folder, "tests" | "benches") => return true,
        "mod.rs" => folder.rsplit_once('/').unwrap(),
        _ => (folder, file.trim_end_matches(".rs")),
    };
    let parent_files = ["/mod.rs", "/lib.rs", "/main.rs", ".rs"].map(|suffix| format!("{parent}{suffix}"));
    parent_files.iter().filter_map(|path| files.get(path)).any(|text| {
        tokenize(text).array_windows().any(|[keyword, name]| keyword.text == "mod" && name.text == module)
    })
}
