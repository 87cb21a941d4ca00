//! The `ringside` CLI: Ringside's features for terminals, scripts and tests.
//!
//! Exit status: 0 healthy, 1 unhealthy, 2 bad input, 3 inconclusive. Errors go to standard error,
//! on one line unless that is a terminal.

mod clock;
mod doctor;
mod figure;
mod files;
#[path = "../../site/src/hashed.rs"]
mod hashed;
mod input;
mod instant;
mod kubernetes;
mod listen;
pub mod parallel;
mod plan;
mod question;
mod relay;
mod remote;
mod serve;
mod settings;
mod simulator;
mod suggest;
mod terminal;
mod text_file;
mod whatif;

use std::process::ExitCode;

use clap::error::ErrorKind;
use clap::{ColorChoice, CommandFactory as _, FromArgMatches as _, Parser, Subcommand};
use input::InputError;
use ringside_cluster::access::masked::MaskedAddress;
use ringside_engine::base::document::Document;
use ringside_whatif::WhatIfQuery;

/// See, break and understand Grafana Loki's ring.
#[derive(Parser)]
#[command(name = "ringside", version = ringside_macros::version!())]
struct Cli {
    #[command(subcommand)]
    command: Command,
    /// When to use colour; auto follows the terminal and NO_COLOR
    #[arg(long, global = true, value_name = "WHEN", default_value_t, display_order = 100, help_heading = None)]
    color: ColorChoice,
}

// The man page lists the commands in this order.
#[derive(Subcommand)]
enum Command {
    /// Check whether a cluster is healthy: through Kubernetes, at its addresses, or from saved files.
    Check(doctor::check::CheckCommand),
    /// Show which failures your Loki survives, which change helps most, and how to make that change.
    Whatif(whatif::WhatifCommand),
    /// Show what a change to Loki's Helm values will do to the cluster, before you merge the change.
    Plan(plan::PlanCommand),
    /// Draw an SVG of your cluster, of a story, or of each `ringside` block in your docs.
    Figure(figure::FigureCommand),
    /// Serve Ringside's site and manual on this machine, and show your Loki's ring on the My cluster page.
    Serve(serve::ServeCommand),
    /// Find mistakes in Loki's configuration or Helm values.
    Config(doctor::config::ConfigCommand),
    /// Read logs and say whether to ignore, check, wait or act.
    Decode(doctor::decode::DecodeCommand),
    /// List the instances of a ring, with their states and shares.
    Ring(doctor::ring::RingCommand),
    /// Find the ingesters that store a stream.
    Owner(doctor::owner::OwnerCommand),
    /// Simulate a scenario or a story, and report what happens.
    Run(simulator::run::RunCommand),
    /// List the built-in scenarios.
    Scenarios(simulator::run::ScenariosCommand),
    /// Let a hosted Ringside read your Loki's rings.
    Relay(relay::RelayCommand),
    /// Print the completions for a shell.
    Completions(terminal::manual::CompletionsCommand),
    /// Print the man page, or write one for each command.
    Man(terminal::manual::ManCommand),
}

/// The result of a command, which decides the exit status.
#[derive(Clone, Copy)]
enum CommandOutcome {
    Healthy,
    Unhealthy,
    /// The input has too little information for a verdict.
    Unknown,
}

impl CommandOutcome {
    /// Combines two outcomes. The result is healthy only if both are.
    fn worst(self, other: Self) -> Self {
        match (self, other) {
            (Self::Healthy, Self::Healthy) => Self::Healthy,
            _ => Self::Unhealthy,
        }
    }
}

/// `bundled_site` is the archive of the site that `serve` shows, or empty.
pub fn main(bundled_site: &'static [u8]) -> ExitCode {
    let result = match definition().try_get_matches().and_then(|matches| Cli::from_arg_matches(&matches)) {
        Ok(arguments) => {
            terminal::set_colour(arguments.color);
            run(arguments.command, bundled_site)
        }
        // The user asked for help or the version.
        Err(help) if !help.use_stderr() => {
            terminal::set_colour(colour_of_help());
            match whatif::questions::explain_named(&typed_words()) {
                Some(explanation) => done(terminal::print_document(&explanation)),
                None => done(terminal::print_help(&help.render())),
            }
        }
        Err(error) => {
            terminal::set_colour(colour_of_help());
            print_usage_error(&error);
            return ExitCode::from(2);
        }
    };
    ExitCode::from(match result {
        Ok(CommandOutcome::Healthy) => 0,
        Ok(CommandOutcome::Unhealthy) => 1,
        Ok(CommandOutcome::Unknown) => 3,
        Err(error) => {
            terminal::print_error(&mask_typed_addresses(&error.to_string()));
            if let InputError::Files(open) = error {
                open.print_commands();
            }
            2
        }
    })
}

fn definition() -> clap::Command {
    terminal::help::with_overview(Cli::command())
}

fn typed_words() -> Vec<String> {
    std::env::args_os().skip(1).filter_map(|argument| argument.into_string().ok()).collect()
}

/// An address may be given in place of any argument, and errors quote the argument that they refuse.
fn mask_typed_addresses(error: &str) -> String {
    let words = typed_words();
    let values = words.iter().map(|word| match word.split_once('=') {
        Some((flag, value)) if flag.starts_with("--") => value,
        _ => word,
    });
    let mut addresses: Vec<_> = values.filter(|it| it.contains("://") || remote::is_address(it)).collect();
    // One address may begin with another.
    addresses.sort_by_key(|address| std::cmp::Reverse(address.len()));

    addresses
        .into_iter()
        .fold(error.to_owned(), |error, address| error.replace(address, &MaskedAddress::new(address)))
}

fn print_usage_error(error: &clap::Error) {
    match (error.kind(), &typed_words()[..]) {
        (ErrorKind::MissingRequiredArgument, [command]) => {
            terminal::print_error(&format!("`ringside {command}` needs something to work on. For example:"));
            terminal::print_aside(&terminal::help::list_examples(command));
        }
        (ErrorKind::InvalidSubcommand, [question, ..]) if WhatIfQuery::new(question).is_ok() => {
            terminal::print_error(&format!("that is a question of whatif. Run `ringside whatif {question}`"));
        }
        _ => terminal::print_usage_error(&mask_typed_addresses(&error.render().to_string())),
    }
}

/// clap stops at `--help` and returns no other option, so `--color` has to be looked up.
fn colour_of_help() -> ColorChoice {
    let arguments = typed_words();
    let words: Vec<_> = arguments.iter().flat_map(|argument| argument.splitn(2, '=')).collect();
    let choice = words.array_windows().rfind(|[option, _]| *option == "--color");
    choice.and_then(|[_, value]| value.parse().ok()).unwrap_or_default()
}

fn run(command: Command, bundled_site: &'static [u8]) -> Result<CommandOutcome, InputError> {
    match command {
        Command::Check(check) => print(check.run()?),
        Command::Completions(completions) => done(completions.run(&Cli::command())),
        Command::Config(config) => print(config.run()?),
        Command::Decode(decode) => print(decode.run()?),
        Command::Figure(figure) => print(figure.run()?),
        Command::Man(man) => done(man.run(Cli::command())),
        Command::Owner(owner) => print(owner.run()?),
        Command::Plan(plan) => print(plan.run()?),
        Command::Relay(relay) => print(relay.run()?),
        Command::Ring(ring) => print(ring.run()?),
        Command::Run(run) => print(run.run()?),
        Command::Scenarios(scenarios) => print(scenarios.run()?),
        Command::Serve(serve) => print(serve.run(bundled_site)?),
        Command::Whatif(whatif) => print(whatif.run()?),
    }
}

/// Prints a command's result. A `String` is printed as it is.
fn print((output, outcome): (impl Into<Document>, CommandOutcome)) -> Result<CommandOutcome, InputError> {
    done(terminal::print_document(&output.into())).map(|_| outcome)
}

/// The result of a command that only writes.
fn done(written: std::io::Result<()>) -> Result<CommandOutcome, InputError> {
    written.map(|()| CommandOutcome::Healthy).map_err(InputError::scenario)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::terminal::help::examples;

    /// The words of an example's `ringside` command, without the pipes and redirections around it.
    fn arguments_of(line: &str) -> Vec<&str> {
        let command = line.split(['|', '>']).find(|part| part.trim_start().starts_with("ringside ")).unwrap();
        command.split_whitespace().map(|word| word.trim_matches('\'')).collect()
    }

    #[test]
    fn the_first_screen_names_every_visible_command() {
        let help = definition().render_help().to_string();
        for command in definition().get_subcommands() {
            assert!(help.contains(&format!("\n  {} ", command.get_name())), "{}", command.get_name());
        }
    }

    #[test]
    fn every_visible_command_has_examples_that_parse() {
        let root = definition();
        let visible = root.get_subcommands();
        for name in visible.chain([&root]).map(clap::Command::get_name) {
            assert!(!examples(name).is_empty(), "{name} has no example");
            for (description, line) in examples(name) {
                let parsed = definition().try_get_matches_from(arguments_of(line));
                let matches = parsed.unwrap_or_else(|error| panic!("{line}: {error}"));
                assert!(name == "ringside" || matches.subcommand_name() == Some(name), "{line}");
                assert!(description.chars().count() <= 56, "{description}");
            }
        }
    }
}
