//! Checks that there are no dependency cycles within a crate. Cargo rejects those between crates.

use std::collections::BTreeSet;

use crate::imports::{DependencyGraph, ModulePath, file_graph};
use crate::{Files, assert_no_violations, fake_files, rust_files};

/// The crates in which not only files, but also folders, must be free of dependency cycles. That keeps the layers of
/// the engine in order.
const CRATES_WITH_ACYCLIC_FOLDERS: [&str; 8] =
    ["cli", "doctor", "engine", "plan", "simulate-page", "simulator", "survival", "whatif"];

#[test]
fn no_files_or_folders_form_a_cycle() {
    assert_no_violations(find_cycles(&rust_files()));
}

#[test]
fn a_cycle_of_files_is_caught_even_through_a_reexport() {
    let cycles_with = |source_a, source_b| {
        find_cycles(&fake_files(&[
            ("crates/core/x/src/lib.rs", "pub use b::{self, B};"),
            ("crates/core/x/src/a.rs", source_a),
            ("crates/core/x/src/b.rs", source_b),
        ]))
    };
    assert_eq!(
        cycles_with("use super::B;", "fn f() { super::a::g() }"),
        ["x::a uses x::b, which leads back to it", "x::b uses x::a, which leads back to it"]
    );
    assert_no_violations(cycles_with("use super::B;", "\nmod tests { use crate::a; }"));
    assert_no_violations(cycles_with("use crate::{b::{B, C}};", "use super::Own;"));
}

#[test]
fn a_reexport_of_another_crates_item_forms_no_cycle() {
    assert_no_violations(find_cycles(&fake_files(&[
        ("crates/core/x/src/a.rs", "use crate::b::Verdict; pub struct A;"),
        ("crates/core/x/src/b.rs", "use crate::a::A; pub use ringside_finding::Verdict;"),
    ])));
}

#[test]
fn a_cycle_of_folders_is_caught_although_no_file_is_in_a_cycle() {
    let files = fake_files(&[
        ("crates/core/engine/src/a/mod.rs", "use crate::b::link::Link;"),
        ("crates/core/engine/src/a/text.rs", ""),
        ("crates/core/engine/src/b/link.rs", ""),
        ("crates/core/engine/src/b/mod.rs", "use crate::a::text::wrap;"),
    ]);
    assert_eq!(
        find_cycles(&files),
        [
            "engine::a uses engine::b, which leads back to it",
            "engine::b uses engine::a, which leads back to it"
        ]
    );
}

fn find_cycles(files: &Files) -> Vec<String> {
    let graph_of_files = file_graph(files);
    let mut graph_of_folders = DependencyGraph::new();
    for (module, targets) in &graph_of_files {
        if CRATES_WITH_ACYCLIC_FOLDERS.contains(&module[0])
            && !module.iter().any(|name| name.ends_with("tests"))
        {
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
