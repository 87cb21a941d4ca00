//! The examples in `--help` and in the man pages.

use std::fmt::Write as _;

use clap::Command;
use ringside::base::document::Style;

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
            ("Is this cluster healthy?", "ringside check -n loki"),
            ("Watch its ring in the browser", "ringside serve -n loki"),
            ("Is this change of Helm values safe to merge?", "ringside plan values.yaml new-values.yaml"),
            ("Simulate the loss of a zone", "ringside run zone-outage"),
            ("What fails if 2 of 10 ingesters are lost?", "ringside whatif lose-ingesters"),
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
            ("Change a setting", "ringside run sigkill-one-of-three --set replication_factor=1"),
            ("Print the simulated logs", "ringside run split-that-stays --format logfmt"),
        ],
    ),
    (
        "whatif",
        &[
            ("List the questions and their settings", "ringside whatif"),
            ("What does my cluster survive?", "ringside whatif survives -f ."),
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
    (
        "owner",
        &[("Find a stream’s replicas", "ringside owner ring.json --tenant fake --labels '{app=\"api\"}'")],
    ),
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
    ("figure", &[("Draw a moment of a scenario", "ringside figure second-ghost --at 1m39s > ghost.svg")]),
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

/// Ends the help of `command` and of its subcommands with their examples. They are part of the template,
/// because clap would wrap the command lines of an `after_help`.
pub(crate) fn with_examples(command: Command) -> Command {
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
    command.help_template(template).max_term_width(MAX_WIDTH).mut_subcommands(with_examples)
}
