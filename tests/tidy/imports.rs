//! Finds out which modules a file depends on.

use std::collections::{BTreeMap, BTreeSet};

use crate::lexer::{Token, tokenize};
use crate::{Files, source_path};

/// The segments of a path that starts with the crate, such as `["engine", "dskit", "ring"]`.
pub(crate) type ModulePath<'a> = Vec<&'a str>;

/// The modules that each module depends on.
pub(crate) type DependencyGraph<'a> = BTreeMap<ModulePath<'a>, BTreeSet<ModulePath<'a>>>;

/// The maximum length of a chain of re-exports. A limit is needed because a function that is named like its
/// module looks like a re-export of itself.
const MAX_REEXPORT_DEPTH: usize = 4;

pub(crate) fn module_of(file: &str) -> ModulePath<'_> {
    let (package, path) = source_path(file).unwrap_or(("", file));
    let segments = path.trim_end_matches(".rs").split('/');
    let segments = segments.filter(|segment| !matches!(*segment, "mod" | "lib" | "main"));
    [package].into_iter().chain(segments).collect()
}

/// Unit tests may use any module.
fn without_unit_tests(source: &str) -> &str {
    source.split("\nmod tests {").next().unwrap()
}

/// Every path that starts with `crate`, `super` or `self`, resolved from the crate's root, with its line
/// number.
fn crate_paths<'a>(tokens: &[Token<'a>], module: &[&'a str]) -> Vec<(usize, ModulePath<'a>)> {
    find_paths(tokens, module, |[_, previous, first]| {
        previous != "::" && matches!(first, "crate" | "super" | "self")
    })
}

/// The dependencies between the files of each crate, without those of unit tests. A use of a re-exported item
/// counts as a dependency on the file that defines the item.
pub(crate) fn file_graph(files: &Files) -> DependencyGraph<'_> {
    let modules: BTreeMap<_, _> = files
        .iter()
        .filter(|(path, _)| source_path(path).is_some())
        .map(|(path, text)| (module_of(path), tokenize(without_unit_tests(text))))
        .collect();
    let mut reexports = BTreeMap::new();
    for (module, tokens) in &modules {
        let is_reexport =
            |[visibility, keyword, _]: [&str; 3]| keyword == "use" && matches!(visibility, "pub" | ")");
        for (_, target) in find_paths(tokens, module, is_reexport) {
            reexports.insert([module, &target[target.len() - 1..]].concat(), target);
        }
    }
    let mut graph = DependencyGraph::new();
    for (module, tokens) in &modules {
        let targets = crate_paths(tokens, module).into_iter().filter_map(|(_, path)| {
            let path = follow_reexports(path, &reexports);
            (1..=path.len()).rev().map(|len| path[..len].to_vec()).find(|prefix| modules.contains_key(prefix))
        });
        graph.insert(module.clone(), targets.collect());
    }
    graph
}

fn follow_reexports<'a>(
    mut path: ModulePath<'a>,
    reexports: &BTreeMap<ModulePath<'a>, ModulePath<'a>>,
) -> ModulePath<'a> {
    for _ in 0..MAX_REEXPORT_DEPTH {
        let reexport = (1..=path.len()).find_map(|len| Some((len, reexports.get(&path[..len])?)));
        let Some((len, target)) = reexport else { break };
        path = [target, &path[len..]].concat();
    }
    path
}

/// Finds the paths in `tokens` and resolves them relative to `module`. `is_path_start` receives the two
/// tokens before a candidate and the candidate itself, and decides whether a path starts there.
fn find_paths<'a>(
    tokens: &[Token<'a>],
    module: &[&'a str],
    is_path_start: impl Fn([&str; 3]) -> bool,
) -> Vec<(usize, ModulePath<'a>)> {
    let mut paths = Vec::new();
    let mut index = 0;
    while index < tokens.len() {
        if is_path_start([2, 1, 0].map(|back| text_at(tokens, index.wrapping_sub(back)))) {
            index = parse_use_tree(tokens, index, &[], &mut paths);
        }
        index += 1;
    }
    for (_, path) in &mut paths {
        let super_count = path.iter().take_while(|segment| **segment == "super").count();
        let (base, prefix_len) = match path[0] {
            "crate" if module.get(1) == Some(&"bin") => (&module[..3], 1),
            "crate" => (&module[..1], 1),
            "self" => (module, 1),
            name if name.starts_with("ringside_") => (&module[..0], 0),
            _ => (&module[..module.len().saturating_sub(super_count)], super_count),
        };
        *path = [base, &path[prefix_len..]].concat();
    }
    paths
}

/// Adds the path at `index`, or each path of a `use` tree in braces, to `paths`. Returns the index of the
/// first token that wasn't consumed.
fn parse_use_tree<'a>(
    tokens: &[Token<'a>],
    mut index: usize,
    prefix: &[&'a str],
    paths: &mut Vec<(usize, ModulePath<'a>)>,
) -> usize {
    let text = |index| text_at(tokens, index);
    if text(index) == "{" {
        index += 1;
        while !matches!(text(index), "}" | "") {
            index = parse_use_tree(tokens, index, prefix, paths);
            while matches!(text(index), "," | "as") {
                index += if text(index) == "as" { 2 } else { 1 };
            }
        }
        return index + 1;
    }
    let path = [prefix, &[text(index)]].concat();
    if text(index + 1) == "::" {
        return parse_use_tree(tokens, index + 2, &path, paths);
    }
    paths.push((tokens[index].line, path));
    index + 1
}

fn text_at<'a>(tokens: &[Token<'a>], index: usize) -> &'a str {
    tokens.get(index).map_or("", |token| token.text)
}
