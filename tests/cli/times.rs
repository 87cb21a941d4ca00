//! Blocks and `--set` read a time in the same way.

use crate::run_cli_with_input;

const VALUES: &str = "tests/fixtures/clusters/one-pod.yaml";

/// `TIME` in the command and in its input stands for each of the spellings.
#[track_caller]
fn assert_same_answer(command: &str, input: &str, spellings: [&str; 2]) {
    let [first, second] = spellings.map(|time| {
        let arguments: Vec<_> = command.split(' ').map(|word| word.replace("TIME", time)).collect();
        let arguments: Vec<_> = arguments.iter().map(String::as_str).collect();
        let output = run_cli_with_input(&arguments, &input.replace("TIME", time));
        assert_ne!(output.status.code(), Some(2), "{}", String::from_utf8_lossy(&output.stderr));
        output.stdout
    });
    assert!(first == second, "{command} {input}: {spellings:?} differ");
}

#[test]
fn every_time_in_a_block_takes_its_unit_as_a_word() {
    for block in [
        "ingesters: 3\nstep: One dies\ndo: kill ingester-0\nwait: TIME",
        "ingesters: 3\nt: TIME",
        "scenario: healthy-3\nt: TIME",
        "heartbeat-timeout: TIME\ndo: kill loki-write-0; wait 90s",
    ] {
        assert_same_answer("figure -", block, ["2m", "2 mins"]);
    }
}

#[test]
fn what_if_takes_a_time_for_a_number_of_seconds_or_minutes() {
    let from_values =
        format!("whatif survives --json -f {VALUES} --set wal_replay=TIME --set grace_period=TIME");
    assert_same_answer(&from_values, "", ["120", "2 mins"]);
    assert_same_answer("whatif heartbeats --json --set pause=TIME", "", ["90", "1m30s"]);
    assert_same_answer("whatif replication-factor --json --set down_minutes=TIME", "", ["120", "2h"]);
}

#[test]
fn plan_takes_a_time_for_a_number_of_seconds() {
    assert_same_answer(
        &format!("plan {VALUES} --set wal_replay=TIME --set flush=TIME"),
        "",
        ["120", "2 mins"],
    );
}

#[test]
fn a_time_is_no_count_and_is_not_rounded() {
    for setting in ["ingesters=3s", "wal_replay=10ms", "wal_replay=2h"] {
        for command in [["whatif", "survives"], ["plan", VALUES]] {
            let output = run_cli_with_input(&[command, ["--set", setting]].concat(), "");
            assert_eq!(output.status.code(), Some(2), "{command:?} {setting}");
        }
    }
}
