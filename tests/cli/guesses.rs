//! Tests that what a new user would type works, or says what to type instead.

use std::fs;
use std::path::Path;

use crate::{expect_one_line_error, run_cli, run_cli_with_input, stdout_text};

const VALUES: &str = "tests/fixtures/rollouts/zones6-volumes.yaml";

fn answer(arguments: &str) -> String {
    let output = run_cli(&arguments.split(' ').collect::<Vec<_>>());
    assert_ne!(output.status.code(), Some(2), "{arguments}: {output:?}");
    stdout_text(&output)
}

fn refusal(arguments: &str) -> String {
    expect_one_line_error(&run_cli(&arguments.split(' ').collect::<Vec<_>>()))
}

#[test]
fn files_need_neither_a_question_nor_a_flag() {
    let expected = answer(&format!("whatif heartbeats --json -f {VALUES}"));
    assert_eq!(answer(&format!("whatif heartbeats {VALUES} --json")), expected);

    // This cluster is broken, so it needs no simulation.
    let values = "deploymentMode: SingleBinary\nsingleBinary: {replicas: 1}\nloki: {useTestSchema: true}\n";
    let [released, bare, flagged] =
        [&["whatif", "survives", "-f", "-"][..], &["whatif", "-"], &["whatif", "-f", "-"]]
            .map(|arguments| stdout_text(&run_cli_with_input(arguments, values)));
    assert!(released.contains("\n**"), "{released}");
    assert_eq!([&bare, &flagged], [&released; 2]);
}

#[test]
fn a_question_comes_before_a_folder_of_its_name() {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("guesses-names");
    fs::create_dir_all(folder.join("heartbeats")).unwrap();
    assert_eq!(
        stdout_text(&crate::command::run(&folder, &["whatif", "heartbeats"], "")),
        answer("whatif heartbeats")
    );
}

#[test]
fn plan_takes_a_folder_for_kubernetes_and_names_the_files_of_any_other() {
    let folder = "examples/cluster/three-pods";
    assert_eq!(
        answer(&format!("plan {folder} --json")),
        answer(&format!("plan {folder}/values.yaml --json"))
    );

    let error = refusal("plan examples/cluster/one-container");
    assert!(error.contains("compose.yaml") && error.contains("loki.yaml"), "{error}");
}

#[test]
fn each_command_takes_the_spellings_of_the_others() {
    for (command, usual, other) in [
        ("whatif heartbeats", "mode=single-binary", "mode=SingleBinary"),
        ("whatif heartbeats", "unready_pods=on", "unready-pods=true"),
        ("whatif lose-ingesters", "storage=object-store", "storage=s3"),
        ("whatif lose-ingesters", "flush_time=120", "flush-time=2m"),
        (&format!("whatif heartbeats {VALUES}"), "chart_version=loki-6.55.0", "chart-version=6.55.0"),
        (&format!("plan {VALUES}"), "chart=18.11.0", "chart_version=loki-18.11.0"),
        (&format!("plan {VALUES}"), "flush=2m", "flush-time=2m"),
    ] {
        let [usual, other] =
            [usual, other].map(|setting| answer(&format!("{command} --json --set {setting}")));
        assert_eq!(usual, other, "{command}");
    }

    let draw = |block| stdout_text(&run_cli_with_input(&["figure", "-", "--at", "1s"], block));
    assert!(draw("replication_factor: 1").starts_with("<svg"));
    assert_eq!(draw("replication_factor: 1"), draw("replication-factor: 1"));
}

#[test]
fn an_error_says_what_to_type() {
    for (arguments, expected) in [
        ("survives", "`ringside whatif survives`"),
        ("whatif survive", "Did you mean survives?"),
        ("whatif survives --set volume=on", "Did you mean volumes?"),
        ("whatif survives --set ingesters=101", "from 1 to 100"),
        ("run zone-outag", "Did you mean zone-outage?"),
        ("run content/values.yaml", "`ringside whatif content/values.yaml`"),
        ("figure runbok.md", "No such file"),
        ("figure -f content/values.yaml --out img", "`--out loki.svg`"),
    ] {
        assert!(refusal(arguments).contains(expected), "{}", refusal(arguments));
    }

    let error = String::from_utf8(run_cli(&["whatif", "-n", "logs"]).stderr).unwrap();
    assert!(error.contains("\n  helm get manifest -n logs RELEASE | ringside whatif -\n"), "{error}");
}

#[test]
fn a_command_for_files_recognises_an_address() {
    for command in ["whatif", "figure", "run", "config", "decode", "plan", "owner --labels {a=\"b\"}"] {
        for address in ["127.0.0.1:0", "localhost:0", "http://localhost:0/ring"] {
            let error = refusal(&format!("{command} {address}"));
            assert!(error.contains("not an address"), "{command}: {error}");
        }
    }
}

#[test]
fn figure_says_that_it_only_writes_svg() {
    let folder = crate::plan::empty_folder("other-formats");
    let values = concat!(env!("CARGO_MANIFEST_DIR"), "/content/values.yaml");
    for name in ["a.png", "a.JPG", "a.pdf"] {
        let output = crate::command::run(&folder, &["figure", values, "--out", name], "");

        assert!(expect_one_line_error(&output).contains("SVG"));
        assert!(!folder.join(name).exists());
    }
}

#[test]
fn the_name_of_a_file_is_not_taken_for_a_pod() {
    let folder = crate::plan::empty_folder("unnamed-ring");
    fs::copy("public/samples/three-healthy.json", folder.join("r.json")).unwrap();
    let text = String::from_utf8(crate::command::run(&folder, &["check", "r.json"], "").stdout).unwrap();

    assert!(text.contains("one ring page") && !text.contains("according to r."), "{text}");
}

#[test]
fn a_run_tells_what_was_done_and_ends_with_its_fingerprint() {
    let arguments = "run two-of-three-killed --until 1m";
    let story = answer(arguments);
    let row = story.lines().find(|line| line.contains("killed") && line.starts_with("0:35")).expect(&story);

    assert_eq!(row.matches("× fail").count(), 2, "{story}");
    assert!(story.lines().last().unwrap().starts_with("fingerprint "), "{story}");
    assert_eq!(story.lines().last(), answer(&format!("{arguments} --format report")).lines().last());
}

#[test]
fn a_story_block_runs_with_its_captions() {
    let block =
        "ingesters: 3\nstep: All is well.\nwait: 5s\nstep: One dies.\ndo: kill ingester-1\nwait: 5s\n";
    let story = stdout_text(&run_cli_with_input(&["run", "-"], block));
    let row_of = |caption| story.lines().find(|line| line.contains(caption)).expect(&story);

    assert!(
        !row_of("All is well.").contains("no spare") && row_of("One dies.").contains("no spare"),
        "{story}"
    );
}

#[test]
fn figure_saves_a_cluster_and_the_blocks_of_a_folder() {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("guesses-figure");
    fs::create_dir_all(folder.join("docs")).unwrap();
    fs::copy(VALUES, folder.join("values.yaml")).unwrap();
    fs::write(folder.join("docs/a.md"), "```ringside\ningesters: 3\n```\n").unwrap();
    let figure = |arguments: &[&str]| {
        stdout_text(&crate::command::run(&folder, &[&["figure"], arguments].concat(), ""))
    };

    assert_eq!(figure(&[".", "--out", "loki.svg"]), "loki.svg\n");
    assert_eq!(fs::read_to_string(folder.join("loki.svg")).unwrap(), figure(&["-f", "values.yaml"]));
    assert_eq!(figure(&["--out", "img", "docs"]), "img/docs-a-1.svg\n");
}

#[test]
fn figure_lists_every_error_of_a_file() {
    let output =
        run_cli_with_input(&["figure", "-"], "# Title\n```ringside\ningesters: many\ncolour: red\n```\n");
    let errors = String::from_utf8(output.stderr).unwrap();

    assert_eq!(output.status.code(), Some(2));
    assert!(errors.contains("standard input:3: ") && errors.contains("standard input:4: "), "{errors}");
}
