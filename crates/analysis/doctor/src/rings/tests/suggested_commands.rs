//! Tests that the output of each command that Ringside asks people to run can be pasted back into it.

use std::fmt::Write as _;
use std::fs;
use std::path::Path;

use ringside_engine::base::time::WallTime;
use ringside_finding::FindingKind;
use ringside_testing::snapshots::assert_snapshot;

use super::situations::NOW;
use super::snapshots::sorted_entries;
use crate::case::ClusterInputs;
use crate::rings::ClusterDiagnosis;

/// Each sample has one or more lines `$ COMMAND`, and then their output. A line `< PATH` stands for that file.
const SAMPLES: &str = include_str!("../../../../../../tests/fixtures/doctor/command-outputs.txt");

/// Another test keeps this list of the doctor's commands complete.
const DOCTOR_COMMANDS: &str =
    include_str!("../../../../../../tests/snapshots/doctor/commands/kubernetes.snap");

/// Commands with these words print a log, change something, or are Ringside's own.
const EXEMPT: [&str; 8] = [
    " logs ",
    "run:last-lines",
    " create ",
    " delete ",
    " patch ",
    " compose up ",
    " port-forward ",
    "ringside ",
];

fn root() -> &'static Path {
    Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../../.."))
}

/// The first command of each sample, and its output.
fn samples() -> impl Iterator<Item = (&'static str, String)> {
    SAMPLES.trim_start_matches("$ ").split("\n\n$ ").map(|sample| {
        let mut lines = sample.lines();
        let command = lines.next().unwrap();
        let expand = |line: &str| match line.strip_prefix("< ") {
            Some(path) => fs::read_to_string(root().join(path)).unwrap(),
            None => format!("{line}\n"),
        };
        (command, lines.filter(|line| !line.starts_with("$ ")).map(expand).collect())
    })
}

/// The commands in a page of the site, each on one line. A bare placeholder is one of the doctor's commands.
fn commands_in(page: &str) -> Vec<String> {
    let steps = page.lines().filter_map(|line| line.trim_start().strip_prefix("$ "));
    let steps = steps.filter(|step| !step.ends_with('`'));
    let blocks = page.split("```sh\n").skip(1).map(|rest| rest.split("```").next().unwrap());
    let join_lines = |command: &str| {
        let words: Vec<_> = command.split_whitespace().filter(|word| *word != "\\").collect();
        words.join(" ")
    };
    steps.chain(blocks).map(join_lines).collect()
}

fn check(text: &str) -> ClusterDiagnosis {
    let mut inputs = ClusterInputs::default();
    inputs.add_input("paste", text.as_bytes()).unwrap_or_else(|error| panic!("{error}: {text}"));
    inputs.diagnose(WallTime::from_unix_secs(NOW)).situation
}

#[test]
fn every_suggested_command_has_a_sample_of_its_output() {
    let mut listed: Vec<_> =
        DOCTOR_COMMANDS.lines().skip(3).filter_map(|line| line.split_once(": ")).collect();
    listed.dedup_by_key(|(action, _)| *action);
    let mut commands: Vec<_> = listed.into_iter().map(|(_, command)| command.to_owned()).collect();
    let pages =
        ["content", "content/lessons"].into_iter().flat_map(|folder| sorted_entries(&root().join(folder)));
    for page in pages.filter(|path| path.extension().is_some_and(|extension| extension == "md")) {
        commands.extend(commands_in(&fs::read_to_string(page).unwrap()));
    }
    // The doctor's examples are in the namespace `logs`.
    commands.retain(|command| !EXEMPT.iter().any(|word| command.replace("-n logs", "").contains(word)));
    assert!(commands.len() > 40, "{commands:#?}");

    commands.retain(|command| !SAMPLES.contains(&format!("$ {command}\n")));
    assert!(commands.is_empty(), "add these to command-outputs.txt: {commands:#?}");
}

#[test]
fn every_sample_is_read_with_and_without_its_command() {
    let (mut answers, mut unread) = (String::new(), Vec::new());
    for (command, output) in samples() {
        let mut verdicts = Vec::new();
        // A selection may begin at the first letter.
        for text in [output.clone(), output.trim().to_owned(), format!("$ {command}\n{output}")] {
            let diagnosis = check(&text);
            if diagnosis.findings.iter().any(|finding| finding.kind() == FindingKind::Unread) {
                unread.push(text);
            }
            verdicts.push(format!("{}: {}\n", diagnosis.verdict.title(), diagnosis.headline));
        }
        verdicts.dedup();
        let _ = writeln!(answers, "$ {command}\n{}", verdicts.concat());
    }
    assert_snapshot("doctor/wording", "outputs of suggested commands", &answers);
    assert!(unread.is_empty(), "{unread:#?}");
}

#[test]
fn an_error_that_is_pasted_with_an_excerpt_is_still_diagnosed() {
    let diagnosis = check("too many unhealthy instances in the ring\nNAME ENDPOINTS AGE\nloki <none> 2s\n");
    assert_eq!(diagnosis.findings[0].kind(), FindingKind::Log);
}
