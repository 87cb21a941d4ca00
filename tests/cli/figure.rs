//! Tests `ringside figure` with blocks.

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
    for text in [">Our Tuesday<", ">queries work", "20 s ago"] {
        assert!(svg.contains(text), "{text}: {svg}");
    }
    assert!(!svg.contains("u00a0"), "{svg}");
}

#[test]
fn a_page_without_a_block_is_refused() {
    assert!(draw("# Runbook\n\nThe figure comes here.\n").unwrap_err().contains("no ringside block"));
}
