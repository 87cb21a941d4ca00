//! The first screen of `--help`, and the examples in each command's help and man page.

use std::fmt::Write as _;

use clap::Command;
use ringside_engine::base::document::{Document, Style};

use super::is_stdout_terminal;
use super::layout::{MAX_WIDTH, ansi_style};

/// What an example does, in at most 56 characters, and its command line.
pub(crate) type Example = (&'static str, &'static str);

/// The examples of a command, or of the top level for `ringside`.
pub(crate) fn examples(command: &str) -> &'static [Example] {
    let found = EXAMPLES.iter().find(|(name, _)| *name == command);
    found.map_or(&[], |(_, examples)| examples)
}

const EXAMPLES: &[(&str, &[Example])] = &[
    (
        "ringside",
        &[
            ("Is my Loki healthy?", "ringside check -n loki"),
            ("What does it survive?", "ringside whatif ."),
            ("Is this change safe?", "ringside plan old.yaml new.yaml"),
            ("Draw it for my docs", "ringside figure . --out loki.svg"),
            ("Open the site and the manual", "ringside serve"),
        ],
    ),
    (
        "check",
        &[
            ("Check Loki in Kubernetes", "ringside check -n loki"),
            ("Wait for the end of a rollout", "ringside check -n loki --context prod --wait 15m"),
            ("Save the evidence for a ticket", "ringside check -n loki --save loki.tar.gz"),
            ("Ask running processes", "ringside check loki-0:3100 loki-1:3100 loki-2:3100"),
            ("Diagnose saved files", "ringside check saved-pages/ loki.yaml loki-1.log"),
        ],
    ),
    (
        "serve",
        &[
            ("Watch Loki in Kubernetes", "ringside serve -n loki"),
            ("Watch a process", "ringside serve 127.0.0.1:3100"),
        ],
    ),
    (
        "plan",
        &[
            ("Estimate from values alone", "ringside plan values.yaml new-values.yaml"),
            ("Render both sides with your Helm", "ringside plan old.yaml new.yaml --chart ./loki"),
            ("Review an uncommitted change", "git diff values.yaml | ringside plan values.yaml -"),
            ("Comment on a pull request", "ringside plan old.yaml new.yaml --markdown > plan.md"),
        ],
    ),
    (
        "run",
        &[
            ("Run a built-in scenario", "ringside run zone-outage"),
            ("Run the story in a page of your docs", "ringside run runbook.md"),
            ("Change a setting", "ringside run sigkill-one-of-three --set replication_factor=1"),
            ("Print the simulated logs", "ringside run split-that-stays --format logfmt"),
        ],
    ),
    (
        "whatif",
        &[
            ("What does the Loki in this repository survive?", "ringside whatif ."),
            (
                "What does a running Helm release survive?",
                "helm get manifest -n loki loki | ringside whatif -",
            ),
            ("Get the steps for a change", "ringside whatif compare . --set after_volumes=on"),
            ("List the other questions", "ringside whatif"),
            ("Lose 3 of 30 ingesters", "ringside whatif lose-ingesters --set ingesters=30 --set lost=3"),
            ("Start from your own ring", "ringside whatif lose-ingesters --ring ring.json"),
        ],
    ),
    (
        "config",
        &[
            ("Check a configuration or Helm values", "ringside config values.yaml"),
            ("Check a running process", "curl -s http://loki:3100/config | ringside config -"),
        ],
    ),
    (
        "decode",
        &[
            ("Explain the logs of a pod", "kubectl -n loki logs loki-0 --all-containers | ringside decode"),
            ("Write a report for a ticket", "ringside decode --markdown loki-0.log.gz > ticket.md"),
        ],
    ),
    (
        "ring",
        &[
            ("Compare what two processes see", "ringside ring loki-0:3100 loki-1:3100"),
            ("Show a saved ring", "ringside ring ring.json"),
        ],
    ),
    ("owner", &[("Find a stream’s replicas", "ringside owner ring.json --labels '{app=\"api\"}'")]),
    (
        "relay",
        &[(
            "Let a hosted Ringside read your Loki",
            "ringside relay --to http://127.0.0.1:3100 --allow-origin http://localhost:8080",
        )],
    ),
    (
        "scenarios",
        &[
            ("List them", "ringside scenarios"),
            ("Save one to edit it", "ringside scenarios zone-outage > mine.json"),
        ],
    ),
    (
        "figure",
        &[
            ("Draw the Loki in this repository", "ringside figure . --out loki.svg"),
            ("Draw that Loki’s worst event as a story", "ringside figure . --view story --out story.svg"),
            ("Get a block for a page of your docs", "ringside figure values.yaml --block"),
            ("Draw every block in your docs", "ringside figure --out img docs"),
            ("Draw a moment of a scenario", "ringside figure second-ghost --at 1m39s --out ghost.svg"),
        ],
    ),
    (
        "completions",
        &[
            ("For bash", "ringside completions bash > ~/.local/share/bash-completion/completions/ringside"),
            ("For zsh, into a folder on your $fpath", "ringside completions zsh > ~/.zfunc/_ringside"),
            ("For fish", "ringside completions fish > ~/.config/fish/completions/ringside.fish"),
        ],
    ),
    (
        "man",
        &[
            ("Read the overview", "ringside man | man -l -"),
            ("Install all pages", "ringside man --dir ~/.local/share/man/man1"),
        ],
    ),
];

/// The commands that aren't among the main jobs, which are the examples of `ringside`.
const OTHER_COMMANDS: [(&str, &[&str]); 3] = [
    ("Look closer", &["config", "decode", "ring", "owner"]),
    ("Simulate", &["run", "scenarios"]),
    ("Set up", &["relay", "completions", "man"]),
];

/// Gives `root` its first screen, and its commands their examples.
pub(crate) fn with_overview(root: Command) -> Command {
    let heading = root.get_styles().get_header();
    let [strong, code] = [Style::Strong, Style::Code].map(ansi_style);
    let mut template = format!("{{about-with-newline}}\n{heading}Start here:{heading:#}\n");
    for (job, line) in examples(root.get_name()) {
        let name = line.split(' ').nth(1).unwrap_or_default();
        let _ = writeln!(template, "  {strong}{name:7}{strong:#} {job:29} {code}{line}{code:#}");
    }
    // A terminal gets one heading and no list of options, so that "Start here" stays visible in 24 rows.
    let is_brief = is_stdout_terminal();
    if is_brief {
        let _ = writeln!(template, "\n{heading}More commands:{heading:#}");
    }
    for (title, names) in OTHER_COMMANDS {
        if !is_brief {
            let _ = writeln!(template, "\n{heading}{title}:{heading:#}");
        }
        for command in names.iter().filter_map(|name| root.find_subcommand(name)) {
            let about = command.get_about().map(ToString::to_string).unwrap_or_default();
            let _ = writeln!(template, "  {strong}{:12}{strong:#} {about}", command.get_name());
        }
    }
    template += if is_brief {
        "\n{usage-heading} ringside [--color auto|always|never] [--version] <COMMAND>\n"
    } else {
        "\n{usage-heading} {usage}\n{options}\n\n"
    };
    let _ =
        write!(template, "For a command’s options and examples, run {code}ringside COMMAND --help{code:#}.");
    root.help_template(template).max_term_width(MAX_WIDTH).mut_subcommands(with_examples)
}

/// For a command that was given nothing to work on.
pub(crate) fn list_examples(command: &str) -> Document {
    let mut document = Document::default();
    for (description, line) in examples(command) {
        document.blank_line();
        document.item("  ", format!("{description}{}", if description.ends_with('?') { "" } else { ":" }));
        document.command(2, *line);
    }
    document
}

/// Ends the help of `command` with its examples. They are part of the template,
/// because clap would wrap the command lines of an `after_help`.
fn with_examples(command: Command) -> Command {
    let mut template = "{about-with-newline}\n{usage-heading} {usage}\n\n{all-args}{after-help}".to_owned();
    let examples = examples(command.get_name());
    if !examples.is_empty() {
        let heading = command.get_styles().get_header();
        let _ = write!(template, "\n\n{heading}Examples:{heading:#}");
    }
    let code = ansi_style(Style::Code);
    for (description, line) in examples {
        let _ = write!(template, "\n  # {description}\n  {code}{line}{code:#}\n");
    }
    command.help_template(template).max_term_width(MAX_WIDTH)
}
