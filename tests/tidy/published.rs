//! What is published names its files one by one, because a working copy also holds its owner's files.

use std::process::Command;

use crate::{assert_no_violations, repository_root, text_files};

/// The build removes all but scripts and style sheets from those two. Samples are listed, because a reader may save
/// a real ring beside them.
#[test]
fn trunk_copies_no_whole_folder_but_those_of_scripts_and_style_sheets() {
    let files = text_files();
    let links = files["index.html"].lines().filter(|line| line.contains("copy-dir"));
    let folders: Vec<_> = links.filter_map(|link| link.split("href=\"").nth(1)?.split('"').next()).collect();

    assert_eq!(folders, ["public/scripts", "style/pages"]);
    assert!(files["scripts/lessons.sh"].contains(&format!("find {} ", folders.join(" "))));
}

#[test]
fn the_image_can_only_take_the_binary() {
    let rules = &text_files()[".dockerignore"];
    assert!(rules.starts_with("*\n") && rules.lines().skip(1).all(|rule| rule.ends_with("/ringside")));
}

/// Without git, nothing tells a forgotten file from a private one, so this finds none.
#[test]
fn every_committed_lesson_example_schema_and_sample_is_published() {
    let folders = ["content/lessons", "docs/reference/schemas", "examples", "public/samples"];
    let output = Command::new("git").current_dir(repository_root()).arg("ls-files").args(folders).output();
    let committed = String::from_utf8(output.map(|output| output.stdout).unwrap_or_default()).unwrap();

    let files = text_files();
    assert_no_violations(committed.lines().filter_map(|path| {
        let list = if path.starts_with("public/") { "index.html" } else { "content/published.txt" };
        (!files[list].contains(path)).then(|| format!("{list} lacks {path}"))
    }));
}
