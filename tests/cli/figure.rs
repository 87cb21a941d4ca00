//! Tests `ringside figure` with blocks.

use std::fs;
use std::path::{Path, PathBuf};

use crate::command;

fn draw(markdown: &str) -> Result<String, String> {
    let output = command::run(".".as_ref(), &["figure", "-"], markdown);
    let text = |bytes| String::from_utf8(bytes).unwrap();
    if output.status.success() { Ok(text(output.stdout)) } else { Err(text(output.stderr)) }
}

#[test]
fn figure_draws_a_block_for_both_themes() {
    let svg =
        draw("```ringside\ningesters: 6\nzones: north, south, west\ndo: lose zone south\n```\n").unwrap();
    assert!(svg.contains("north") && svg.contains("prefers-color-scheme"), "{svg}");
}

#[test]
fn a_title_on_the_fence_and_a_comment_change_nothing() {
    let plain = draw("```ringside\ningesters: 9\nzones: a, b, c\n```").unwrap();
    assert!(
        draw("```ringside title=\"Ours\"\ningesters: 9\nzones: a, b, c  # as in production\n```")
            == Ok(plain)
    );
}

#[test]
fn the_picture_has_its_verdict_and_caption_and_no_escapes_for_terminals() {
    let svg = draw("ingesters: 4\ndo: kill ingester-2\nwait: 20s\ncaption: Our Tuesday").unwrap();
    for text in [">Our Tuesday<", ">Queries work", "20 s ago"] {
        assert!(svg.contains(text), "{text}: {svg}");
    }
    assert!(!svg.contains("u00a0"), "{svg}");
}

#[test]
fn a_page_without_a_block_is_refused() {
    assert!(draw("# Runbook\n\nThe figure comes here.\n").unwrap_err().contains("no ringside block"));
}

const ONE_POD: &str = "tests/fixtures/clusters/one-pod.yaml";

/// Returns the exit status, and all that was printed.
fn run_in(folder: &Path, arguments: &[&str], input: &str) -> (Option<i32>, String) {
    let output = command::run(folder, arguments, input);
    (output.status.code(), String::from_utf8([output.stdout, output.stderr].concat()).unwrap())
}

fn folder_with(name: &str, pages: &[(&str, &str)]) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(folder.join("docs")).unwrap();
    pages.iter().for_each(|(name, text)| fs::write(folder.join(name), text).unwrap());
    folder
}

#[test]
fn values_give_their_pods_or_a_block_that_draws_the_same() {
    let values = fs::read_to_string(ONE_POD).unwrap() + "fullnameOverride: logs\n";
    let (_, svg) = run_in(".".as_ref(), &["figure", "-f", "-"], &values);
    let (_, block) = run_in(".".as_ref(), &["figure", "-f", "-", "--block"], &values);

    assert!(svg.contains(">logs-0<") && svg.contains("chunks on disk"), "{svg}");
    assert!(block.starts_with("```ringside\nmode: single-binary\ningesters: 1\n"), "{block}");
    assert!(draw(&block) == Ok(svg));
}

#[test]
fn values_give_the_story_of_their_worst_row() {
    let values = fs::read_to_string(ONE_POD).unwrap();
    let (_, svg) = run_in(".".as_ref(), &["figure", "-f", "-", "--view", "story"], &values);

    assert!(svg.contains(">If ") && svg.contains(">Stored logs are lost<"), "{svg}");
}

#[test]
fn every_block_of_some_pages_gets_a_file() {
    let page = "```ringside\ningesters: 3\n```\n\n```ringside\nid: outage\ningesters: 3\nstep: All is up\n```\n\n\
                ```ringside\nmode: single-binary\ningesters: 1\nreplication-factor: 1\nview: survives\n```\n";
    let folder =
        folder_with("figure-pages", &[("docs/runbook.md", page), ("docs/empty.md", "Title: none\n")]);
    let (status, printed) =
        run_in(&folder, &["figure", "--out", "img", "docs/runbook.md", "./docs/empty.md"], "");
    let read = |name: &str| fs::read_to_string(folder.join("img").join(name)).unwrap();

    assert_eq!((status, printed.lines().count()), (Some(0), 3), "{printed}");
    assert!(read("docs-runbook-1.svg").starts_with("<svg"));
    assert!(read("docs-runbook-outage.svg").contains("Step 1, at 0:00: All is up. Pushes work."));
    assert!(
        read("docs-runbook-2.md").contains("| The pod crashes ")
            && !read("docs-runbook-2.md").contains("helps most")
    );
}

#[test]
fn each_error_names_its_file_and_line_and_nothing_is_written() {
    let page = "```ringside\ningesters: 3\n```\n\n```ringside\ningesters: 3\ndo: kill ingester-7\n```\n\n```ringside\nview: pod\n```\n";
    let folder = folder_with("figure-errors", &[("docs/a.md", page)]);
    for flags in [&["--check"][..], &["--out", "img"]] {
        let (status, printed) = run_in(&folder, &[&["figure", "docs/a.md"], flags].concat(), "");

        assert_eq!(status, Some(2));
        assert!(printed.contains("docs/a.md:7: ") && printed.contains("docs/a.md:11: "), "{printed}");
        assert!(!folder.join("img").exists());
    }
}

const PICTURE_AND_TABLE: &str = "```ringside\ningesters: 3\n```\n\n\
    ```ringside\nmode: single-binary\ningesters: 1\nreplication-factor: 1\nview: survives\n```\n";
/// What `--out` wrote before tables had a mark.
const EARLIER_PICTURE: &str = include_str!("../fixtures/figures/earlier.svg");
const EARLIER_TABLE: &str = include_str!("../fixtures/figures/earlier.md");

#[test]
fn a_file_that_ringside_did_not_write_is_kept_and_nothing_is_written() {
    for (name, text) in [
        ("loki-2.md", "# Our failures\n"),
        ("loki-2.md", &format!("# Our failures\n\n{EARLIER_TABLE}")),
        ("loki-2.md", &format!("{EARLIER_TABLE}\nCall the storage team.\n")),
        (
            "loki-1.svg",
            r#"<svg xmlns="http://www.w3.org/2000/svg" width="9" height="9"><title>Ours</title></svg>"#,
        ),
    ] {
        let folder =
            folder_with("figure-kept", &[("loki.md", PICTURE_AND_TABLE), (&format!("docs/{name}"), text)]);
        let (status, printed) = run_in(&folder, &["figure", "--out", "docs", "loki.md"], "");

        assert!(status == Some(2) && printed.contains(name), "{printed}");
        assert_eq!(fs::read_to_string(folder.join("docs").join(name)).unwrap(), text);
        assert_eq!(fs::read_dir(folder.join("docs")).unwrap().count(), 1);
    }
}

#[test]
fn the_figures_of_this_and_earlier_versions_are_replaced() {
    let table = EARLIER_TABLE.replace('\n', "\r\n");
    let files =
        [("loki.md", PICTURE_AND_TABLE), ("docs/loki-1.svg", EARLIER_PICTURE), ("docs/loki-2.md", &table)];
    let folder = folder_with("figure-replaced", &files);
    for flags in [&[][..], &["--inline"], &["--dark"]] {
        let (status, printed) =
            run_in(&folder, &[&["figure", "--out", "docs", "loki.md"], flags].concat(), "");
        assert_eq!(status, Some(0), "{printed}");
    }

    for (name, earlier) in &files[1..] {
        assert!(fs::read_to_string(folder.join(name)).unwrap() != *earlier, "{name}");
    }
}

#[test]
#[cfg(unix)]
fn a_write_that_fails_leaves_the_earlier_figure_whole() {
    let folder = folder_with(
        "figure-cut-off",
        &[("loki.md", PICTURE_AND_TABLE), ("docs/loki-1.svg", EARLIER_PICTURE)],
    );
    let with_small_files = r#"trap '' XFSZ; ulimit -f 1; exec "$0" figure --out docs loki.md"#;
    let output = std::process::Command::new("sh")
        .args(["-c", with_small_files, env!("CARGO_BIN_EXE_ringside")])
        .current_dir(&folder)
        .output()
        .unwrap();

    assert_eq!(output.status.code(), Some(2));
    assert!(fs::read_to_string(folder.join("docs/loki-1.svg")).unwrap() == EARLIER_PICTURE);
    assert_eq!(fs::read_dir(folder.join("docs")).unwrap().count(), 1);
}

#[test]
fn no_line_of_a_file_that_is_no_block_is_quoted() {
    for text in [
        "password: hunter2",
        "hunter2:x",
        "postgres://loki:hunter2@db",
        "user: loki\nhunter2",
        "storage:\n  secret: hunter2",
        "mode: ours\n- hunter2",
        "keys: [hunter2,\n  other]",
        "PASSWORD=hunter2",
        r#"{"password": "hunter2"}"#,
    ] {
        let error = draw(text).unwrap_err();
        assert!(!error.contains("hunter2"), "{error}");
    }
}

#[test]
fn a_file_that_a_block_names_by_mistake_is_not_quoted() {
    let folder = folder_with("figure-secret", &[("secret.txt", "password: hunter2")]);
    for block in ["ring: secret.txt", "scenario: secret.txt"] {
        let (status, printed) = run_in(&folder, &["figure", "-"], block);
        assert!(status == Some(2) && !printed.contains("hunter2"), "{printed}");
    }
}
