//! Small inputs, a few lines each, as people paste them. Those in `tests/fixtures/inputs` begin with what must be in their answers:
//! the verdict, the key of a finding, names or commands, and after `never:` what must not be there.

use std::fmt::Write as _;
use std::fs;

use super::recorded::incidents::whole;
use super::situations::{NOW, keys};
use super::snapshots::{assert_said, fixtures, name, sorted};
use crate::base::time::WallTime;
use crate::doctor::case::Case;
use crate::doctor::rings::Verdict;

/// An input, and what is said of it.
struct Answered {
    title: String,
    expected: String,
    verdict: Verdict,
    keys: Vec<&'static str>,
    answer: String,
}

fn answered() -> Vec<Answered> {
    let mut all = Vec::new();
    for file in sorted(&fixtures().join("inputs")) {
        let text = fs::read_to_string(&file).unwrap();
        for input in text.split("## ").skip(1) {
            let (title, rest) = input.split_once('\n').unwrap();
            let (expected, input) = rest.split_once('\n').unwrap();
            let mut case = Case::default();
            case.take("pasted text", input.trim_end().as_bytes()).unwrap();
            let told = case.judge(WallTime::from_unix_secs(NOW)).situation;
            all.push(Answered {
                title: format!("{} {title}", name(&file)),
                expected: expected.trim_start_matches("> ").to_owned(),
                verdict: told.verdict,
                keys: keys(&told),
                answer: whole(&told),
            });
        }
    }
    all
}

#[test]
fn of_small_inputs_the_same_is_said_as_before() {
    let mut told = String::new();
    for Answered { title, answer, .. } in answered() {
        let _ = writeln!(told, "\n## {title}\n{answer}");
    }
    assert_said("inputs", &told);
}

#[test]
fn small_inputs_get_the_right_answer() {
    let mut wrong = String::new();
    for Answered { title, expected, verdict, keys, answer } in answered() {
        let is_right = |part: &&str| match part.strip_prefix("never: ") {
            Some(word) => !answer.contains(word),
            None => *part == verdict.key() || keys.contains(part) || answer.contains(*part),
        };
        for part in expected.split(" | ").filter(|part| !is_right(part)) {
            let _ = writeln!(wrong, "## {title}: {part}\n{answer}");
        }
    }
    assert!(wrong.is_empty(), "\n{wrong}");
}
