//! Runs every command in a pseudo-terminal, and checks what a person sees there.

use std::fs::{self, File};
use std::io::Read as _;
use std::process::Command;

use regex::Regex;
use ringside_cluster::command::quote;
use rustix::fs::{Mode, OFlags};
use rustix::pty::{self, OpenptFlags};
use rustix::termios::{Winsize, tcsetwinsize};

use crate::cluster::{Project, THREE_WRITERS, edit};

const ONE_POD: &str = "deploymentMode: SingleBinary
loki:
  useTestSchema: true
  commonConfig: {replication_factor: 1}
  storage: {type: filesystem}
singleBinary: {replicas: 1}
read: {replicas: 0}
write: {replicas: 0}
backend: {replicas: 0}
";
const STORY: &str = "```ringside
ingesters: 3
step: Two pods die.
do: kill ingester-1; kill ingester-2
wait: 10s
```
";

/// `$DIR` has the files above, and `$RING` and `$SAMPLES` are samples.
const COMMANDS: [&str; 28] = [
    "check $RING $SAMPLES/mistakes.yaml",
    "check",
    "completions",
    "config $SAMPLES/mistakes.yaml",
    "config --all $DIR/values.yaml",
    "decode $SAMPLES/dead-join-list.log",
    "figure $DIR/values.yaml",
    "figure --check $DIR",
    "figure runbok.md",
    "man --dir $DIR/story.md",
    "owner $RING --labels '{app=\"api\"}'",
    "plan $DIR/values.yaml content/values.yaml",
    "relay --to http://127.0.0.1:3100 --allow-origin http://localhost:8080 --listen 0.0.0.0:0",
    "ring $RING public/samples/three-healthy.json",
    "run $DIR/story.md",
    "run two-of-three-killed --until 1m",
    "run zone-outag",
    "scenarios",
    "serve --listen 0.0.0.0:0",
    "survives",
    "whatif",
    "whatif $DIR --verbose",
    "whatif $DIR",
    "whatif --settings",
    "whatif -n loki",
    "whatif compare $DIR --set after_storage=s3",
    "whatif compare --help",
    "whatif lose-ingesters",
];

/// Writes the files into a folder that no other test uses.
fn folder(name: &str) -> String {
    let folder = format!("{}/screen-{name}", env!("CARGO_TARGET_TMPDIR"));
    fs::create_dir_all(&folder).unwrap();
    fs::write(format!("{folder}/values.yaml"), ONE_POD).unwrap();
    fs::write(format!("{folder}/story.md"), STORY).unwrap();
    // A long path would be wider than the terminal by itself.
    folder.strip_prefix(concat!(env!("CARGO_MANIFEST_DIR"), "/")).unwrap_or(&folder).to_owned()
}

/// The side that reads the screen, and the side that a program writes to.
fn open_terminal(columns: usize) -> (File, File) {
    let screen = pty::openpt(OpenptFlags::RDWR | OpenptFlags::NOCTTY).unwrap();
    pty::grantpt(&screen).unwrap();
    pty::unlockpt(&screen).unwrap();
    let name = pty::ptsname(&screen, Vec::new()).unwrap();
    let terminal =
        rustix::fs::open(&name, OFlags::RDWR | OFlags::NOCTTY | OFlags::CLOEXEC, Mode::empty()).unwrap();
    tcsetwinsize(&terminal, Winsize { ws_row: 30, ws_col: columns as u16, ws_xpixel: 0, ws_ypixel: 0 })
        .unwrap();
    (screen.into(), terminal.into())
}

/// The lines that stay on the screen, with their colours.
fn show(arguments: &str, folder: &str, columns: usize) -> Vec<String> {
    let (mut screen, terminal) = open_terminal(columns);
    let mut child = Command::new("sh")
        .args(["-c", &format!("exec {} {arguments}", quote(env!("CARGO_BIN_EXE_ringside")))])
        .envs([("TERM", "xterm"), ("DIR", folder)])
        .envs([("RING", "public/samples/one-unhealthy.json"), ("SAMPLES", "public/samples/doctor")])
        .env_remove("NO_COLOR")
        .env_remove("CLICOLOR")
        .stdin(terminal.try_clone().unwrap())
        .stdout(terminal.try_clone().unwrap())
        .stderr(terminal)
        .spawn()
        .unwrap();
    let mut bytes = Vec::new();
    // Linux ends the output with an error.
    let _ = screen.read_to_end(&mut bytes);
    child.wait().unwrap();

    let text = String::from_utf8(bytes).unwrap();
    // The progress is erased before anything else is printed.
    let lines: Vec<_> = text.lines().map(|line| line.rsplit("\u{1b}[K").next().unwrap().to_owned()).collect();
    assert!(lines.iter().any(|line| !line.is_empty()), "{arguments}");
    lines
}

fn without_colours(lines: &[String]) -> Vec<String> {
    let colour = Regex::new("\u{1b}\\[[0-9;]*m").unwrap();
    lines.iter().map(|line| colour.replace_all(line, "").into_owned()).collect()
}

fn list_faults(lines: &[String], columns: usize) -> Vec<String> {
    let to_copy = Regex::new("^ *\u{1b}\\[36m[^\u{1b}]*\u{1b}\\[0m[.,;:)?]*$").unwrap();
    let may_be_wide = Regex::new(r"^[-+ ]\S*(  )*\S+: |^ *(\S+ )?\S+://\S+$|^  line  \S+:\d+ ").unwrap();
    let markdown = Regex::new(r"`|\*\*|^#+ |^\||\]\(|^- \[|^\*").unwrap();
    let mut faults = Vec::new();
    for (line, text) in lines.iter().zip(without_colours(lines)) {
        if to_copy.is_match(line) {
            continue;
        }
        if text.chars().count() > columns && !may_be_wide.is_match(&text) {
            faults.push(format!("too wide: {text}"));
        }
        if markdown.is_match(&text) || text.contains("docs/accuracy.md") {
            faults.push(format!("not for a terminal: {text}"));
        }
    }
    faults
}

fn assert_everything_fits(columns: usize) {
    let folder = folder(&columns.to_string());
    let helps = crate::reference::command_names().into_iter().map(|name| format!("{name} --help"));
    let mut faults = Vec::new();
    for arguments in COMMANDS.map(str::to_owned).into_iter().chain(helps).chain(["--help".to_owned()]) {
        let found = list_faults(&show(&arguments, &folder, columns), columns);
        faults.extend(found.into_iter().map(|fault| format!("{arguments}: {fault}")));
    }
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

#[test]
fn every_command_fits_80_columns_without_markdown() {
    for name in crate::reference::command_names() {
        assert!(COMMANDS.iter().any(|line| line.split(' ').next() == Some(&name)), "{name} is never run");
    }
    assert_everything_fits(80);
}

#[test]
fn every_command_fits_120_columns_without_markdown() {
    assert_everything_fits(120);
}

#[test]
fn the_help_fits_one_screen_with_where_to_start_and_every_command() {
    let lines = without_colours(&show("--help", "", 80));
    let text = lines.join("\n");
    let row_count: usize = lines.iter().map(|line| line.chars().count().div_ceil(80).max(1)).sum();

    assert!(row_count < 24 && text.contains("Start here:"), "{text}");
    assert!(text.contains("--color") && text.contains("--version"), "{text}");
    for name in crate::reference::command_names() {
        assert!(text.contains(&format!("\n  {name} ")), "{name}\n{text}");
    }
}

#[test]
fn the_log_of_one_dead_pod_gets_a_verdict_and_a_first_step_on_one_screen_without_codes() {
    let logs = "tests/fixtures/doctor/captures/06_sigkill_one_of_three";
    let lines =
        without_colours(&show(&format!("decode {logs}/log-loki-1.run1.txt.gz"), &folder("decode"), 80));
    let text = lines.join("\n");
    let row_count: usize = lines.iter().map(|line| line.chars().count().div_ceil(80).max(1)).sum();

    assert!(row_count < 24, "{text}");
    assert!(lines[0].contains("loki-3") && text.contains("\n1. "), "{text}");
    assert!(!Regex::new(r"\b[A-H]\d\d\b|see +lost").unwrap().is_match(&text), "{text}");
}

#[test]
fn the_table_for_one_pod_fits_a_screen_with_its_conditions_and_needs_no_colour() {
    let lines = without_colours(&show("whatif $DIR", &folder("table"), 80));
    let text = lines.join("\n");
    let row_count: usize = lines.iter().map(|line| line.chars().count().div_ceil(80).max(1)).sum();

    assert!(row_count <= 30, "{text}");
    assert!(lines[0].contains("Stored logs survive a restart, but not a lost disk."), "{text}");
    for part in
        ["× all LOST", "√ safe if retried", "Open:  Which version", "First: ", "ringside whatif compare"]
    {
        assert!(text.contains(part), "{part}\n{text}");
    }
}

#[test]
fn a_plan_and_a_comparison_fit_one_screen_with_the_verdict_and_what_changed() {
    let fewer = edit(&[("write: {replicas: 3}", "write: {replicas: 2}")]);
    let project = Project::new("one-screen", &[("old.yaml", THREE_WRITERS), ("new.yaml", &fewer)]);
    for (arguments, verdict, change) in [
        ("plan old.yaml new.yaml", "Don’t merge yet", "write.replicas"),
        ("whatif compare old.yaml --set after_ingesters=4", "With 4 ingesters", "--verbose"),
    ] {
        let arguments = arguments.replace("old.", "\"$DIR\"/old.").replace("new.", "\"$DIR\"/new.");
        let folder = project.path().strip_prefix(env!("CARGO_MANIFEST_DIR")).unwrap_or(project.path());
        let lines = without_colours(&show(&arguments, folder.to_str().unwrap(), 80));
        let text = lines.join("\n");
        let row_count: usize = lines.iter().map(|line| line.chars().count().div_ceil(80).max(1)).sum();

        assert!(row_count < 24 && lines[0].contains(verdict) && text.contains(change), "{text}");
    }
}

#[test]
fn check_shows_the_verdict_the_first_step_and_its_warning_on_one_screen() {
    for (archive, step, warning) in [
        ("kubelet/oom-running", "2. Give", "A restart deletes"),
        ("kubelet/oom-fix-waits", "1. Delete", "keep their volume claims"),
        ("two-killed", "2. Give", "A restart deletes"),
    ] {
        let arguments = format!("check tests/fixtures/chart-outages/{archive}.tar.gz");
        let lines = without_colours(&show(&arguments, "", 80));
        let text = lines.join(" ").split_whitespace().collect::<Vec<_>>().join(" ");
        let row_count: usize = lines.iter().map(|line| line.chars().count().div_ceil(80).max(1)).sum();

        assert!(row_count < 24 && lines[0].contains("ACT NOW"), "{}", lines.join("\n"));
        assert!(text.contains(step) && text.contains(warning), "{}", lines.join("\n"));
    }
}

#[test]
fn config_with_nothing_to_report_takes_at_most_ten_rows() {
    let lines = show("config $DIR/values.yaml", &folder("config"), 80);
    assert!(lines.len() <= 10, "{}", lines.join("\n"));
}

#[test]
fn a_picture_is_not_printed_to_a_terminal() {
    let lines = without_colours(&show("figure healthy-3 --at 5s", "", 80));
    assert_eq!(lines[1..], ["  ringside figure healthy-3 --at 5s --out loki.svg"]);
}
