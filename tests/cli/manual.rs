//! Runs the commands of the README and the manual, and holds what they quote to what is printed.

use std::fs;
use std::path::Path;

use regex::Regex;

use crate::help_examples::{needs_kubernetes_or_helm, run_examples};

struct Example {
    script: String,
    /// With `…` for what is left out.
    quote: String,
}

fn pages() -> Vec<String> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let files =
        ["docs", "docs/reference"].into_iter().flat_map(|folder| fs::read_dir(root.join(folder)).unwrap());
    let paths = files.map(|file| file.unwrap().path()).chain([root.join("README.md")]);

    paths
        .filter(|path| path.extension().is_some_and(|it| it == "md"))
        .map(|path| fs::read_to_string(path).unwrap())
        .collect()
}

/// A `console` block is one session with its output. In an `sh` block, each line stands alone, unless it reads a file
/// that the line before has written. A table right below such a block quotes its output.
fn examples_of(page: &str) -> Vec<Example> {
    let blocks = Regex::new(r"(?ms)^```(console|sh)\n(.*?)^```\n(?:\n((?:\|[^\n]*\n)+))?").unwrap();

    let mut examples = Vec::<Example>::new();
    for block in blocks.captures_iter(page) {
        if &block[1] == "console" {
            let (commands, output): (Vec<_>, Vec<_>) =
                block[2].lines().partition(|line| line.starts_with("$ "));
            let commands: Vec<_> = commands.iter().map(|line| &line[2..]).collect();
            examples.push(Example { script: commands.join("\n"), quote: output.join("\n") });
            continue;
        }

        let mut written = None;
        for line in block[2].lines().map(|line| line.split(" #").next().unwrap().trim()) {
            match examples.last_mut() {
                Some(last) if written.is_some_and(|file| line.contains(file)) => {
                    last.script += &format!("\n{line}")
                }
                _ => examples.push(Example { script: line.to_owned(), quote: String::new() }),
            }
            written = line.split_once(" > ").map(|(_, file)| file);
        }
        examples.last_mut().unwrap().quote = block.get(3).map_or("", |table| table.as_str()).to_owned();
    }
    examples
}

/// The first part of the quote that the output lacks, in that order. Spaces and line breaks all count as one.
fn first_missing_part(quote: &str, output: &str) -> Option<String> {
    let squeeze = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
    let output = squeeze(output);

    let mut rest = &*output;
    for part in quote.split('…').map(squeeze) {
        let Some((_, after)) = rest.split_once(&part) else { return Some(part) };
        rest = after;
    }
    None
}

#[test]
fn every_command_that_needs_no_cluster_works_and_prints_what_the_manual_quotes() {
    let runs_ringside = Regex::new(r"(?m)(^|\| )ringside ").unwrap();
    let mut examples: Vec<_> = pages().iter().flat_map(|page| examples_of(page)).collect();
    examples.retain(|it| runs_ringside.is_match(&it.script) && !needs_kubernetes_or_helm(&it.script));
    assert!(examples.len() >= 20 && examples.iter().filter(|it| !it.quote.is_empty()).count() >= 7);

    let scripts: Vec<_> = examples.iter().map(|example| &*example.script).collect();
    let mut failures = Vec::new();
    for (example, result) in examples.iter().zip(run_examples("manual-examples", &scripts)) {
        failures.extend(match result {
            Ok(output) => first_missing_part(&example.quote, &output)
                .map(|part| format!("{}\ndoesn’t print: {part}\n{output}", example.script)),
            Err(error) => Some(error),
        });
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn a_quote_may_leave_parts_out_but_not_change_or_reorder_them() {
    assert_eq!(first_missing_part("a  b\n…d", "a b c d"), None);
    assert_eq!(first_missing_part("d…a", "a b c d").unwrap(), "a");
    assert_eq!(first_missing_part("a c", "a b c d").unwrap(), "a c");
}
