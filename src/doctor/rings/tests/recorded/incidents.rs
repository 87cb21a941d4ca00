//! What people have at hand at night: a few log lines, and the rings of the processes that still answer. The README in
//! `tests/fixtures/nights` says what had happened.

use std::fmt::Write as _;
use std::fs::File;
use std::path::Path;

use crate::base::time::WallTime;
use crate::doctor::case::Case;
use crate::doctor::rings::tests::situations::{NOW, assert_first};
use crate::doctor::rings::tests::snapshots::{assert_said, name, sorted};
use crate::doctor::rings::{First, Situation, Verdict};

/// What must be said of a night.
struct Right {
    night: &'static str,
    verdict: Verdict,
    /// The finding that gives the headline, and the instances that it names.
    finding: (&'static str, &'static [&'static str]),
    /// Part of the first command.
    first: &'static str,
}

const LOST: &[&str] = &["loki-ingester-1", "loki-ingester-2"];

const RIGHT: [Right; 13] = [
    right("01-two-killed", Verdict::Act, ("service", LOST), "describe pod loki-ingester-1"),
    right("02-mild-lines", Verdict::Act, ("service", LOST), "describe pod loki-ingester-1"),
    right("03-live-replicas", Verdict::Act, ("service", LOST), "describe pod loki-ingester-1"),
    right(
        "04-compactor-first",
        Verdict::Act,
        ("service", &["loki-write-1", "loki-write-2"]),
        "describe pod loki-write-1",
    ),
    right("05-only-the-compactors-ring", Verdict::Act, ("log", &[]), ""),
    right("06-errors-lost", Verdict::Act, ("service", LOST), "loki-ingester-1"),
    right("07-pods-listed", Verdict::Act, ("service", LOST), "loki-ingester-1"),
    right(
        "08-pod-described",
        Verdict::Act,
        ("service", LOST),
        "describe pod loki-ingester-1 | grep -A 2 Limits",
    ),
    right("09-grpc-port-blocked", Verdict::Act, ("unreached", LOST), "nc -vz 10.42.1.12 9095"),
    right(
        "10-gossip-port-blocked",
        Verdict::Act,
        ("split", &["loki-ingester-0", "loki-ingester-1", "loki-ingester-2"]),
        "nc -vz 10.42.1.13 7946",
    ),
    right("11-third-clock", Verdict::Act, ("clock", &["loki-ingester-1"]), "loki-ingester-1"),
    right(
        "12-tomorrow",
        Verdict::NoSpare,
        ("shared-address", &["loki-ingester-old-2", "loki-ingester-2"]),
        "",
    ),
    right("13-clients-tell", Verdict::Act, ("service", &[]), ""),
];

const fn right(
    night: &'static str,
    verdict: Verdict,
    finding: (&'static str, &'static [&'static str]),
    first: &'static str,
) -> Right {
    Right { night, verdict, finding, first }
}

/// What is said of all files in a folder, long after that night.
fn judged(folder: &Path) -> Situation {
    let mut case = Case::default();
    for file in sorted(folder) {
        case.take(name(&file), File::open(&file).unwrap()).unwrap();
    }
    case.judge(WallTime::from_unix_secs(NOW)).situation
}

/// All of an answer, as it is read.
pub(crate) fn whole(told: &Situation) -> String {
    let mut text = format!("{}: {}\n", told.verdict.title(), told.headline);
    let First { what, command } = &told.first;
    if !what.is_empty() {
        let _ = writeln!(text, "First: {what}");
    }
    command.iter().for_each(|command| text.extend(["  ", command, "\n"]));
    told.then().iter().for_each(|(word, fix)| text.extend([word, ": ", fix, "\n"]));
    for (place, finding) in told.findings.iter().enumerate() {
        let what = if place == 0 { "Why" } else { &finding.what };
        let _ = writeln!(text, "- {what}\n  {}", finding.reason_after(None));
        let steps = finding.steps().filter(|_| place > 0);
        steps.for_each(|(word, step)| text.extend(["  ", word, ": ", step, "\n"]));
    }
    let _ = writeln!(text, "{}", told.rests_on);
    text
}

#[test]
fn at_night_the_same_is_said_as_before() {
    let mut told = String::new();
    for night in sorted(&crate::doctor::rings::tests::snapshots::fixtures().join("nights"))
        .into_iter()
        .filter(|path| path.is_dir())
    {
        let _ = writeln!(told, "\n## {}\n{}", name(&night), whole(&judged(&night)));
    }
    assert_said("nights", &told);
}

#[test]
fn at_night_the_first_answer_is_the_right_one() {
    for Right { night, verdict, finding, first } in RIGHT {
        let told = judged(&crate::doctor::rings::tests::snapshots::fixtures().join("nights").join(night));
        assert_first(&told, verdict, finding, &[]);
        let command = told.first.command.as_deref().unwrap_or_default();
        assert!(command.contains(first), "{night}: no {first:?} in {command:?}");
    }
}
