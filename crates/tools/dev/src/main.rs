//! `cargo dev`: commands that test Ringside, or derive its tables. Users' binaries don't have them.
//!
//! It exits with 1 if a check fails, and with 2 for bad input.

mod chart_facts;
mod convergence;
mod page;
mod swarm;

use std::error::Error;
use std::fs;
use std::io::{self, Write as _};
use std::path::Path;
use std::process::ExitCode;

use clap::Parser;

/// Test Ringside, or derive its tables.
#[derive(Parser)]
enum Command {
    ChartFacts(chart_facts::ChartFactsCommand),
    Convergence(convergence::ConvergenceCommand),
    Page(page::PageCommand),
    Swarm(swarm::SwarmCommand),
}

/// What a command prints, and whether its check has passed.
struct Report {
    text: String,
    has_passed: bool,
}

fn read(path: &Path) -> Result<String, String> {
    fs::read_to_string(path).map_err(|error| format!("{}: {error}", path.display()))
}

fn run(command: Command) -> Result<bool, Box<dyn Error>> {
    let Report { text, has_passed } = match command {
        Command::ChartFacts(command) => command.run()?,
        Command::Convergence(command) => command.run()?,
        Command::Page(command) => command.run()?,
        Command::Swarm(command) => command.run(),
    };
    io::stdout().write_all(text.as_bytes())?;
    Ok(has_passed)
}

fn main() -> ExitCode {
    match run(Command::parse()) {
        Ok(has_passed) => ExitCode::from(u8::from(!has_passed)),
        Err(error) => {
            let _ = writeln!(io::stderr(), "ringside-dev: {error}");
            ExitCode::from(2)
        }
    }
}
