//! A story's captions are written in its lesson, so these tests hold them to its run.

use super::explainer::Explainer;
use crate::learn::html::anchor_id;

const ESSAYS: [&str; 3] = [
    include_str!("../../../../../../content/lessons/1-failed-to-fast-join.md"),
    include_str!("../../../../../../content/lessons/4-what-can-i-lose.md"),
    include_str!("../../../../../../content/lessons/9-runbooks.md"),
];

/// The first explainer below the heading or the folded row with that anchor.
fn explainer(anchor: &str) -> Explainer {
    let has_anchor = |line: &str| {
        line.starts_with(&format!("<details id=\"{anchor}\""))
            || line.starts_with("##") && anchor_id(line.trim_start_matches(['#', ' '])) == anchor
    };
    let below = ESSAYS.iter().flat_map(|text| text.lines()).skip_while(|line| !has_anchor(line));
    let block = below.skip_while(|line| *line != "```explainer").skip(1).take_while(|line| *line != "```");
    Explainer::parse(&block.map(str::to_owned).collect::<Vec<_>>()).unwrap()
}

/// Each case has settings, and a text that the picture or its caption then has.
#[track_caller]
fn assert_shows(anchor: &str, cases: &[(&str, &str)]) {
    let explainer = explainer(anchor);
    for (settings, expected) in cases {
        let figure = explainer.draw(settings, 640.0).unwrap().explanation;
        assert!(!figure.svg.contains(" style="), "the site's policy forbids inline styles");
        let texts = figure.svg.split(['<', '>']).step_by(2).chain([figure.caption.as_str()]);
        let text = texts.flat_map(str::split_whitespace).collect::<Vec<_>>().join(" ");
        assert!(text.contains(expected), "{settings}: no {expected:?} in {text}");
    }
}

#[test]
fn a_harmless_start_logs_the_error_and_then_recovers() {
    assert_shows("finding-the-others", &[("", "empty ring"), ("time=2", "Not Ready ring of 3 pushes work")]);
    assert_shows(
        "the-first-pod",
        &[("time=2", "failed to fast-join"), ("time=42", "loki-write-0 Ready ring of 2 pushes work")],
    );
    assert_shows(
        "all-at-once",
        &[("", "the list is empty"), ("time=47", "loki-write-0 Ready ring of 3 pushes work")],
    );
}

#[test]
fn each_broken_link_fails_pushes_with_its_own_symptom() {
    let cases = [
        ("link=1", "cannot assign requested address"),
        ("link=2", "loki-memberlsit no such host"),
        ("link=3", "This Service doesn’t exist"),
        ("link=4", "i/o timeout"),
        ("link=5", "unacceptable label"),
        ("link=6", "1 of 3 healthy"),
        ("link=7", "reached_nodes=1"),
    ];
    assert_shows("when-it-is-real", &cases);

    let answer = |link| explainer("when-it-is-real").draw(link, 640.0).unwrap().explanation.answer;
    assert_eq!(answer("link=0"), "works");
    assert_eq!(cases.map(|(link, _)| answer(link)), ["fails"; 7]);
}

#[test]
fn an_opened_port_only_helps_after_a_restart_or_a_rejoin() {
    let cases =
        [("time=300", "calls no other pod"), ("time=360", "ring of 3"), ("time=300&rejoin=90s", "ring of 3")];
    assert_shows("fixed-and-still-apart", &cases);
}

#[test]
fn replicas_need_one_ring_for_recent_lines_and_one_storage_for_old_ones() {
    let cases = [
        ("", "Recent 4 of 12 6 h old 4 of 12"),
        ("ring=shared", "Recent 12 of 12 6 h old 3 of 12"),
        ("storage=shared", "Recent 4 of 12 6 h old 12 of 12"),
        ("ring=shared&storage=shared", "Recent 12 of 12 6 h old 12 of 12"),
    ];
    assert_shows("different-answers", &cases);
}

#[test]
fn a_client_outlasts_a_short_replay_but_not_a_long_one() {
    assert_shows(
        "the-only-pod",
        &[("time=end", "arrived late"), ("time=end&replay=600", "After 10 attempts")],
    );
}

#[test]
fn each_step_of_a_restart_shows_the_state_that_it_names() {
    let cases = [
        ("time=1", "as LEAVING"),
        ("time=34", "Stopped"),
        ("time=36", "replays its WAL"),
        ("time=66", "as PENDING"),
        ("time=68", "loki-write-2 Not Ready takes pushes"),
        ("time=91", "loki-write-2 Ready takes pushes"),
    ];
    assert_shows("one-of-three", &cases);
}

#[test]
fn calls_to_a_dead_node_hang_until_its_entry_is_unhealthy() {
    assert_shows("a-pod-that-crashes", &[("time=10", "ACTIVE waits 5 s"), ("time=70", "UNHEALTHY skips it")]);
}

#[test]
fn streams_only_move_if_the_tokens_are_new() {
    assert_shows(
        "same-name-new-tokens",
        &[("time=70", "This moved 21 of"), ("time=70&tokens=kept", "This moved 0 of")],
    );
}

#[test]
fn the_entry_of_a_killed_flush_only_blocks_a_pod_with_another_name() {
    let cases = [
        ("time=180", "loki-write-2 LEAVING"),
        ("time=420", "loki-write-3 Not Ready"),
        ("time=460", "loki-write-3 Ready"),
        ("time=420&name=same", "loki-write-2 Ready"),
    ];
    assert_shows("a-stop-that-never-ends", &cases);
}

#[test]
fn pushes_fail_if_a_rollout_does_not_wait() {
    assert_shows(
        "a-whole-rollout",
        &[("time=end", "always take pushes"), ("time=end&pace=45", "pushes fail for")],
    );
}

#[test]
fn a_story_only_plays_after_a_button_and_ends_on_its_still_picture() {
    let draw = |settings| explainer("finding-the-others").draw(settings, 640.0).unwrap();
    assert!(!draw("time=2&elapsed=0").is_animating);
    assert!(draw("time=2&before=0&elapsed=0").is_animating);
    assert_eq!(draw("time=2&before=0&elapsed=5000"), draw("time=2"));
}

#[test]
fn a_mistake_in_a_story_names_its_line() {
    for line in ["cluster", "set", "do", "at", "origin", "pod", "show"] {
        let error = explainer("all-at-once").draw(&format!("{line}=nonsense"), 640.0).unwrap_err();
        assert!(error.starts_with(line), "{error}");
    }
}
