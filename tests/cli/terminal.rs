//! Tests what the CLI does for terminals, shells and pipes: colour, help, completions and failed writes.

use std::fs;
use std::path::Path;
use std::process::{Command, Output, Stdio};

use crate::{HEALTHY_PAGE, ONE_KILLED_PAGE, expect_one_line_error, page_path};

const LOG: &str = "public/samples/doctor/fast-join.log";
const CONFIG: &str = "public/samples/doctor/mistakes.yaml";
const ESCAPE: char = '\u{1b}';

/// The binary with these arguments, in which `HEALTHY` and `KILLED` stand for ring pages.
fn ringside(arguments: &str) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_ringside"));
    command.env_remove("NO_COLOR").env_remove("CLICOLOR").env_remove("CLICOLOR_FORCE");
    command.args(arguments.split(' ').map(|word| match word {
        "HEALTHY" => page_path(HEALTHY_PAGE),
        "KILLED" => page_path(ONE_KILLED_PAGE),
        _ => word.to_owned(),
    }));
    command
}

fn stdout_of(command: &mut Command) -> String {
    let Output { stdout, stderr, .. } = command.output().unwrap();
    assert_eq!(String::from_utf8_lossy(&stderr), "", "{command:?}");
    String::from_utf8(stdout).unwrap()
}

fn without_colour(text: &str) -> String {
    let mut parts = text.split(ESCAPE);
    parts.next().into_iter().chain(parts.map(|part| part.split_once('m').unwrap().1)).collect()
}

#[test]
fn colour_changes_nothing_else_and_a_pipe_gets_none() {
    let (decode, config, plan) =
        (format!("decode {LOG}"), format!("config {CONFIG}"), format!("plan {CONFIG}"));
    for arguments in ["check KILLED", "ring HEALTHY", &decode, &config, &plan, "plan --help"] {
        let [coloured, plain] = [" --color always", ""].map(|option| {
            let output = ringside(&format!("{arguments}{option}")).output().unwrap();
            [output.stdout, output.stderr].map(|text| String::from_utf8(text).unwrap())
        });
        assert!(coloured[0].contains(ESCAPE), "{arguments}");
        assert_eq!(coloured.map(|text| without_colour(&text)), plain);
        // In a pipe, `config` repeats the advice for its diffs there.
        assert_eq!(plain[1].is_empty(), arguments != config, "{}", plain[1]);
    }
}

#[test]
fn the_option_overrides_the_variables_and_json_is_never_coloured() {
    for (options, variables, is_coloured) in [
        ("", &["CLICOLOR_FORCE"][..], true),
        ("", &["CLICOLOR_FORCE", "NO_COLOR"], false),
        (" --color=never", &["CLICOLOR_FORCE"], false),
        (" --color=always", &["NO_COLOR"], true),
        (" --color=always --json", &[], false),
    ] {
        let mut command = ringside(&format!("check HEALTHY{options}"));
        let text = stdout_of(command.envs(variables.iter().map(|name| (name, "1"))));
        assert_eq!(text.contains(ESCAPE), is_coloured, "{options} {variables:?}");
    }
}

#[test]
fn commands_in_advice_are_alone_on_their_lines() {
    let text = stdout_of(&mut ringside(&format!("decode {LOG}")));
    for command in ["kubectl get --raw", "ringside run"] {
        let mut lines = text.lines().filter(|line| line.contains(command)).peekable();
        assert!(lines.peek().is_some() && lines.all(|line| line.trim_start().starts_with(command)), "{text}");
    }
}

#[test]
fn help_leads_with_the_five_main_jobs_and_their_examples() {
    let names = crate::reference::command_names();
    assert_eq!(names[..5], ["check", "whatif", "plan", "figure", "serve"]);
    assert!(stdout_of(&mut ringside("--help")).contains("  ringside whatif .\n"));
}

#[test]
fn the_version_names_the_commit_of_a_checkout() {
    let git = Command::new("git").args(["--git-dir=.git", "log", "-1", "--format=%cs"]).output();
    let version = stdout_of(&mut ringside("--version"));
    assert!(version.starts_with(concat!("ringside ", env!("CARGO_PKG_VERSION"))), "{version}");
    // The hash isn't compared, because a commit may be made while the tests run.
    if git.is_ok_and(|git| git.status.success()) {
        let (hash, date) = version.split_once('(').unwrap().1.trim_end().split_once(' ').unwrap();
        assert!(
            hash.chars().all(|c| c.is_ascii_hexdigit()) && date.len() == "2026-12-26)".len(),
            "{version}"
        );
    }
}

#[test]
fn completions_offer_the_visible_commands_and_their_options() {
    for shell in ["bash", "zsh", "fish"] {
        let script = stdout_of(&mut ringside(&format!("completions {shell}")));
        assert!(script.contains("whatif") && script.contains("fail-on"), "{shell}");
    }
}

#[test]
fn there_is_a_man_page_with_examples_for_each_visible_command() {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("man-{}", std::process::id()));
    assert_eq!(stdout_of(ringside("man --dir").arg(&folder)), "");
    let read = |name: &str| fs::read_to_string(folder.join(name));
    assert_eq!(read("ringside.1").unwrap(), stdout_of(&mut ringside("man")));
    assert!(read("ringside-plan.1").unwrap().contains(".SH EXAMPLES") && read("ringside-swarm.1").is_err());
    let output = ringside("man --dir").arg(folder.join("ringside.1")).output().unwrap();
    assert!(expect_one_line_error(&output).starts_with("ringside: --dir "));
    fs::remove_dir_all(folder).unwrap();
}

/// One command for each way in which output is written.
fn writing_commands() -> [Command; 7] {
    let decode = format!("decode --json {LOG}");
    ["scenarios", "check HEALTHY", &decode, "--help", "--version", "completions bash", "man"].map(ringside)
}

#[cfg(target_os = "linux")]
#[test]
fn output_that_cannot_be_written_is_an_error() {
    for mut command in writing_commands() {
        let full_disk = fs::File::options().write(true).open("/dev/full").unwrap();
        let output = command.stdout(full_disk).output().unwrap();
        assert!(expect_one_line_error(&output).contains("the output can’t be written"), "{command:?}");
    }
}

#[test]
fn a_closed_pipe_is_not_an_error() {
    for mut command in writing_commands() {
        let (reader, writer) = std::io::pipe().unwrap();
        drop(reader);
        let output = command.stdout(Stdio::from(writer)).output().unwrap();
        assert!(
            output.stderr.is_empty() && matches!(output.status.code(), Some(0 | 1)),
            "{command:?}: {output:?}"
        );
    }
}
