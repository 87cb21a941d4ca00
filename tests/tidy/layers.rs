//! Checks that each module only uses the layers below it, and that there are no dependency cycles.

use std::collections::BTreeSet;

use crate::imports::{DependencyGraph, ModulePath, crate_paths, file_graph, module_of, without_unit_tests};
use crate::lexer::tokenize;
use crate::{Files, assert_no_violations, fake_files, rust_files, source_path};

/// Each top-level module with its direct dependencies. A module may also use its transitive dependencies.
const LAYERS: [(&str, &[&str]); 14] = [
    ("base", &[]),
    ("dskit", &["base"]),
    ("loki", &["dskit"]),
    ("sim", &["loki"]),
    ("cluster", &["loki"]),
    ("draw", &["sim", "cluster"]),
    ("doctor", &["draw"]),
    ("simulator", &["draw"]),
    ("change", &["simulator"]),
    ("figure", &["change"]),
    ("drill", &["simulator"]),
    ("plan", &["change", "doctor"]),
    ("whatif", &["plan"]),
    ("web", &["figure", "drill", "whatif"]),
];

/// The top-level modules in which not only files, but also subfolders, must be free of dependency cycles.
const MODULES_WITH_ACYCLIC_FOLDERS: [&str; 3] = ["doctor", "simulator", "web"];

#[test]
fn a_module_uses_only_the_layers_below_it() {
    assert_no_violations(rust_files().iter().flat_map(|(path, text)| layer_violations(path, text)));
}

#[test]
fn no_files_or_folders_form_a_cycle() {
    assert_no_violations(find_cycles(&rust_files()));
}

#[test]
fn a_path_to_a_forbidden_layer_is_caught_however_it_is_written() {
    for (path, text) in [
        ("engine/src/dskit/ring/desc.rs", "\nuse crate::draw::Band;"),
        ("engine/src/dskit/ring/desc.rs", "\nuse crate::{base::rand, loki::{Stream}};"),
        ("engine/src/dskit/desc.rs", "\nfn f() { super::super::cluster::page() }"),
        ("engine/src/base/time.rs", "\nuse super::super::dskit;"),
        ("src/drill/trial.rs", "\nuse crate::doctor::case::Case;"),
        ("src/web/figure/mod.rs", "\nuse crate::doctor::case::Case;"),
        ("src/web/app.rs", "\nuse crate::lab::Branch;"),
    ] {
        let violations = layer_violations(path, text);
        assert_eq!(violations.len(), 1, "{text}: {violations:?}");
        assert!(violations[0].starts_with(&format!("{path}:2: ")), "{violations:?}");
    }
}

#[test]
fn a_path_to_the_same_layer_or_a_lower_one_is_allowed() {
    for (path, text) in [
        (
            "engine/src/dskit/ring/desc.rs",
            "use crate::{base::{rand, time}, base::Instant}; use crate::dskit::kv;",
        ),
        ("engine/src/dskit/ring/desc.rs", "mod tests { use super::super::tokens::Tokens; }"),
        (
            "engine/src/loki/stream.rs",
            "//! See [`crate::plan`].\nconst NOTE: &str = r#\"crate::plan\"#; // crate::web",
        ),
        ("src/web/app.rs", "use crate::doctor::case; use leptos::prelude::*;"),
        ("src/bin/cli/main.rs", "use crate::web::RingCommand;"),
    ] {
        assert_no_violations(layer_violations(path, text));
    }
}

#[test]
fn a_cycle_of_files_is_caught_even_through_a_reexport() {
    let cycles_with = |source_a, source_b| {
        find_cycles(&fake_files(&[
            ("src/x/mod.rs", "pub use b::{self, B};"),
            ("src/x/a.rs", source_a),
            ("src/x/b.rs", source_b),
        ]))
    };
    assert_eq!(
        cycles_with("use super::B;", "fn f() { super::a::g() }"),
        ["x::a uses x::b, which leads back to it", "x::b uses x::a, which leads back to it"]
    );
    assert_no_violations(cycles_with("use super::B;", "\nmod tests { use crate::x::a; }"));
    assert_no_violations(cycles_with("use crate::x::{b::{B, C}};", "use super::Own;"));
}

#[test]
fn a_cycle_of_folders_is_caught_although_no_file_is_in_a_cycle() {
    let files = fake_files(&[
        ("src/web/a/mod.rs", "use crate::web::b::link::Link;"),
        ("src/web/a/text.rs", ""),
        ("src/web/b/link.rs", ""),
        ("src/web/b/mod.rs", "use crate::web::a::text::wrap;"),
    ]);
    assert_eq!(
        find_cycles(&files),
        ["web::a uses web::b, which leads back to it", "web::b uses web::a, which leads back to it"]
    );
}

fn layer_violations(file: &str, text: &str) -> Vec<String> {
    let module = module_of(file);
    if source_path(file).is_none()
        || matches!(module[0], "bin" | "compat" | "internal" | "lib" | "main" | "snapshots" | "sweep")
        || module.contains(&"tests")
    {
        return Vec::new();
    }
    // My cluster hands a real ring over to the simulator, so its folder may use everything that `web` may.
    let layer = match module[..] {
        ["web", product @ ("simulator" | "figure" | "drill"), ..] => product,
        _ => module[0],
    };
    let is_allowed = |path: &ModulePath| match path[..] {
        ["compat", compat_module, ..] => compat_module.starts_with("in_"),
        // Only tests have this module.
        ["snapshots" | "sweep", ..] => true,
        [target, ..] => target == module[0] || may_depend_on(layer, target),
        [] => true,
    };
    let forbidden = crate_paths(&tokenize(without_unit_tests(text)), &module)
        .into_iter()
        .filter(|(_, path)| !is_allowed(path));
    forbidden.map(|(line, path)| format!("{file}:{line}: `{layer}` may not use `{}`", path[0])).collect()
}

fn may_depend_on(layer: &str, target: &str) -> bool {
    let (_, dependencies) =
        LAYERS.iter().find(|(name, _)| *name == layer).unwrap_or_else(|| panic!("add `{layer}` to LAYERS"));
    layer == target || dependencies.iter().any(|dependency| may_depend_on(dependency, target))
}

fn find_cycles(files: &Files) -> Vec<String> {
    let graph_of_files = file_graph(files);
    let mut graph_of_folders = DependencyGraph::new();
    for (module, targets) in &graph_of_files {
        if MODULES_WITH_ACYCLIC_FOLDERS.contains(&module[0]) && !module.contains(&"tests") {
            let folder_depth = |path: &ModulePath<'_>| path.len().min(2);
            let target_folders = targets.iter().map(|target| target[..folder_depth(target)].to_vec());
            graph_of_folders
                .entry(module[..folder_depth(module)].to_vec())
                .or_default()
                .extend(target_folders);
        }
    }
    [graph_of_files, graph_of_folders].into_iter().flat_map(edges_in_cycles).collect()
}

fn edges_in_cycles(mut graph: DependencyGraph) -> Vec<String> {
    // A `mod.rs` and the files below it are one unit, and may use each other.
    for (module, targets) in &mut graph {
        targets.retain(|target| !target.starts_with(module) && !module.starts_with(target));
    }
    let edges = graph.iter().flat_map(|(module, targets)| targets.iter().map(move |target| (module, target)));
    edges
        .filter(|(module, target)| is_reachable(&graph, target, module))
        .map(|(module, target)| {
            format!("{} uses {}, which leads back to it", module.join("::"), target.join("::"))
        })
        .collect()
}

fn is_reachable<'a>(graph: &DependencyGraph<'a>, from: &ModulePath<'a>, to: &ModulePath<'a>) -> bool {
    let (mut stack, mut visited) = (vec![from], BTreeSet::new());
    while let Some(module) = stack.pop() {
        stack.extend(graph.get(module).into_iter().flatten().filter(|target| visited.insert(*target)));
    }
    visited.contains(to)
}
