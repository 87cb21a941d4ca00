//! Runs the examples of `--help` in a shell, with the files that they name.

use std::collections::BTreeSet;
use std::io::{BufRead as _, BufReader};
use std::path::Path;
use std::process::{Command, Stdio};
use std::{env, fs};

use regex::{Captures, Regex};

use crate::plan::empty_folder;
use crate::recorded_loki::{self, recorded_config};
use crate::reference::command_names;
use crate::run_cli;

/// What an example mentions, and the commands that provide it.
const PREPARATIONS: [(&str, &str); 17] = [
    ("", r#"cp "$ROOT/tests/fixtures/clusters/one-pod.yaml" values.yaml"#),
    ("examples/", r#"cp -R "$ROOT/examples" ."#),
    ("public/samples/", r#"mkdir public; cp -R "$ROOT/public/samples" public"#),
    ("compose.yaml", r#"cp "$ROOT/examples/cluster/one-container/compose.yaml" ."#),
    ("old.yaml", "cp values.yaml old.yaml; changed_values >new.yaml"),
    ("new-values.yaml", "changed_values >new-values.yaml"),
    ("git diff", "git init -q; git add values.yaml; changed_values >new; mv new values.yaml"),
    ("ring.json", r#"cp "$ROOT/public/samples/three-healthy.json" ring.json"#),
    ("saved-pages/", r#"cp -R "$ROOT/tests/fixtures/pages/02_healthy" saved-pages"#),
    ("loki.yaml", "cp ../config loki.yaml"),
    ("loki-1.log", r#"cp "$ROOT/public/samples/doctor/fast-join.log" loki-1.log"#),
    ("loki-0.log.gz", r#"gzip <"$ROOT/public/samples/doctor/fast-join.log" >loki-0.log.gz"#),
    ("runbook.md", "story >runbook.md"),
    (" docs", "mkdir docs; story >docs/page.md"),
    ("completions", "mkdir -p .zfunc .config/fish/completions .local/share/bash-completion/completions"),
    // `make test` must also work without these two programs.
    ("| man ", "man() { grep '^.TH'; }"),
    ("curl ", "command -v curl >/dev/null || curl() { cat ../config; }"),
];

const FUNCTIONS: &str = r#"
changed_values() { cat values.yaml; echo 'lokiCanary: {enabled: false}'; }
story() { printf '```ringside\ningesters: 3\nstep: One dies.\ndo: kill ingester-0\nwait: 5s\n```\n'; }
"#;

fn examples() -> BTreeSet<String> {
    let help = |arguments: &[&str]| String::from_utf8(run_cli(arguments).stdout).unwrap();
    let mut examples = BTreeSet::new();
    for line in help(&["--help"]).lines().filter(|line| line.starts_with("  ")) {
        examples.extend(line.find("ringside ").map(|start| line[start..].to_owned()));
    }
    for name in command_names() {
        let text = help(&[&name, "--help"]);
        let lines = text.split_once("\nExamples:").expect(&name).1.lines().map(str::trim);
        examples.extend(lines.filter(|line| !line.is_empty() && !line.starts_with('#')).map(str::to_owned));
    }
    examples
}

fn shell(folder: &Path, script: &str) -> Command {
    let programs = Path::new(env!("CARGO_BIN_EXE_ringside")).parent().unwrap();
    let mut command = Command::new("bash");
    command.args(["-o", "pipefail", "-c", script]).current_dir(folder).stdin(Stdio::null());
    command.env_clear().env("HOME", folder).env("ROOT", env!("CARGO_MANIFEST_DIR"));
    command.env("PATH", format!("{}:{}", programs.display(), env::var("PATH").unwrap()));
    command
}

/// Returns what it printed.
fn run_to_end(folder: &Path, example: &str) -> Result<String, String> {
    let needed = PREPARATIONS.iter().filter(|(mention, _)| example.contains(mention));
    let preparation = needed.map(|(_, commands)| *commands).collect::<Vec<_>>().join("\n");
    let script = format!("{FUNCTIONS}trap 'exit 9' ERR\n{preparation}\ntrap - ERR\n{example}");
    let output = shell(folder, &script).output().unwrap();

    // Status 1 is a verdict, unless it comes with an error of the shell.
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    match output.status.code() {
        Some(0) => Ok(text),
        Some(1) if output.stderr.split(|byte| *byte == b'\n').all(is_advice) => Ok(text),
        _ => Err(format!("{}: {}", output.status, String::from_utf8_lossy(&output.stderr))),
    }
}

/// `config` repeats its advice on standard error when its diff goes into a pipe.
fn is_advice(line: &[u8]) -> bool {
    line.is_empty() || line.starts_with(b"ringside: read this before you deploy")
}

/// Starts a server on a free port, and expects `text` at `path`.
fn ask_server(folder: &Path, example: &str, path: &str, text: &str) -> Result<String, String> {
    let script = format!("echo Home >index.html; exec {example} --listen 127.0.0.1:0");
    let mut server = shell(folder, &script).stdout(Stdio::piped()).spawn().unwrap();
    let mut line = String::new();
    BufReader::new(server.stdout.as_mut().unwrap()).read_line(&mut line).unwrap();

    let origins = Regex::new(r"http://127\.0\.0\.1:\d+").unwrap();
    let origin = origins.find_iter(&line).map(|it| it.as_str()).find(|it| !example.contains(it));
    let body = origin.and_then(|origin| {
        let request = ureq::get(format!("{origin}{path}")).config().proxy(None).build();
        request.call().ok()?.body_mut().read_to_string().ok()
    });
    let _ = server.kill();
    server.wait().unwrap();

    match body {
        Some(body) if body.contains(text) => Ok(line),
        _ => Err(format!("{line}{path} returns {body:?}")),
    }
}

pub(crate) fn needs_kubernetes_or_helm(example: &str) -> bool {
    ["kubectl ", "helm ", " -n ", " --chart "].iter().any(|it| example.contains(it))
}

/// Runs each in a folder of its own, with recorded processes in place of Loki. Returns what each printed.
pub(crate) fn run_examples(name: &str, examples: &[&str]) -> Vec<Result<String, String>> {
    let root = empty_folder(name);
    fs::write(root.join("config"), recorded_config()).unwrap();
    let processes = ["loki-1", "loki-2", "loki-3"].map(recorded_loki::start);
    let address = Regex::new(r"[\w.-]+:3100").unwrap();

    let run = |(number, example): (usize, &&str)| {
        let folder = root.join(number.to_string());
        fs::create_dir(&folder).unwrap();
        let mut unused = processes.iter();
        let line = address.replace_all(example, |_: &Captures<'_>| unused.next().unwrap());

        let result = match line.split(' ').nth(1) {
            // The binary of the tests has no site inside.
            Some("serve") => ask_server(&folder, &format!("{line} --site ."), "/", "Home"),
            Some("relay") => ask_server(&folder, &line, "/ring", "ACTIVE"),
            _ => run_to_end(&folder, &line),
        };
        result.map_err(|error| format!("{example}\n{error}"))
    };
    examples.iter().enumerate().map(run).collect()
}

#[test]
fn every_example_in_the_help_works_unless_it_needs_kubernetes_or_helm() {
    let examples = examples();
    let examples: Vec<_> =
        examples.iter().map(String::as_str).filter(|it| !needs_kubernetes_or_helm(it)).collect();
    assert!(examples.len() > 30, "{examples:#?}");

    let failures: Vec<_> =
        run_examples("help-examples", &examples).into_iter().filter_map(Result::err).collect();
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn ring_shows_the_table_of_a_running_process() {
    let output = run_cli(&["ring", &format!("http://{}/ring", recorded_loki::start("loki-1"))]);
    let text = String::from_utf8_lossy(&output.stdout);

    assert!(text.lines().any(|line| line.starts_with("loki-3") && line.contains("ACTIVE")), "{output:?}");
}
