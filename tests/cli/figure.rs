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

    assert!(svg.contains(">If ") && svg.contains(" All stored logs are lost."), "{svg}");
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
    assert!(read("docs-runbook-outage.svg").contains("Step 1, at the start: All is up. Pushes work."));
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

#[test]
fn check_reports_every_error_of_every_kind_of_block_on_a_line_of_its_own() {
    let page = include_str!("../fixtures/figures/broken.md");
    let (status, printed) = run_in(".".as_ref(), &["figure", "--check", "-"], page);

    let lines: Vec<usize> = printed.lines().filter_map(|line| line.split(':').nth(1)?.parse().ok()).collect();
    assert_eq!((status, lines), (Some(2), vec![7, 8, 10, 17, 18, 28, 35, 38]), "{printed}");
    assert!(
        printed.ends_with(
            "8 errors in 7 blocks of 1 page. Skipped 1 block in comments, examples or front matter.\n"
        ),
        "{printed}"
    );
}

#[test]
fn warnings_and_pages_without_blocks_are_reported_and_exit_with_0() {
    let doubtful = "Ours:\n\n```ringside\ningesters: 3\nstep: S3 is down\ndo: stop the store\n```\n";
    let folder = folder_with("figure-warnings", &[("a.md", doubtful), ("b.md", "# Nothing\n")]);
    for flags in [&[][..], &["--check"], &["--out", "img"]] {
        let (status, printed) = run_in(&folder, &[&["figure", "a.md"], flags].concat(), "");
        assert!(status == Some(0) && printed.contains("a.md:6: warning: "), "{printed}");
    }
    for flags in [&["--check"][..], &["--out", "img"]] {
        let (status, printed) = run_in(&folder, &[&["figure", "b.md"], flags].concat(), "");
        assert!(status == Some(0) && printed.contains("no ringside block"), "{printed}");
    }
}

#[test]
fn a_block_that_earlier_versions_missed_takes_no_image_from_the_others() {
    let page = |line: &str| {
        format!(
            "Term\n\n:   Ours\n\n    ```ringside\n    {line}\n    ```\n\n```ringside\ncaption: Released\n```\n\n\
             ```ringside-predict\nNo choices?\n```\n"
        )
    };
    for (line, expected_status, file_count) in [("caption: Indented", 0, 2), ("ingestors: 3", 2, 1)] {
        let folder = folder_with("figure-numbers", &[("a.md", &page(line))]);
        let (status, printed) = run_in(&folder, &["figure", "--out", "docs", "a.md"], "");

        assert_eq!(status, Some(expected_status), "{printed}");
        assert!(fs::read_to_string(folder.join("docs/a-1.svg")).unwrap().contains(">Released<"));
        assert_eq!(fs::read_dir(folder.join("docs")).unwrap().count(), file_count);
    }
}

#[test]
fn check_with_out_fails_while_an_image_is_missing_or_out_of_date() {
    let folder = folder_with("figure-outdated", &[("a.md", "```ringside\ningesters: 3\n```\n")]);
    let check = || run_in(&folder, &["figure", "--check", "--out", "docs", "a.md"], "");
    assert!(matches!(check(), (Some(1), printed) if printed.contains("a-1.svg is missing")));

    run_in(&folder, &["figure", "--out", "docs", "a.md"], "");
    assert_eq!(check().0, Some(0));

    fs::write(folder.join("a.md"), "```ringside\ningesters: 4\n```\n").unwrap();
    assert!(matches!(check(), (Some(1), printed) if printed.contains("a-1.svg is out of date")));
}

#[test]
fn a_page_that_begins_with_a_brace_is_no_json() {
    for start in ["{{< toc >}}", "{/* Ours */}", "{frontMatter.title}"] {
        assert!(draw(&format!("{start}\n\n```ringside\ningesters: 3\n```\n")).is_ok(), "{start}");
    }
}

#[test]
fn a_page_that_is_too_large_to_read_does_not_pass() {
    let folder = folder_with("figure-large", &[("a.md", &"Some text.\n".repeat(2_000_000))]);
    let (status, printed) = run_in(&folder, &["figure", "--check", "a.md"], "");
    assert!(status == Some(2) && printed.contains("20 MB"), "{printed}");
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
