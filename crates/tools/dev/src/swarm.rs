//! The `swarm` command: runs randomly generated scenarios in parallel and reports invariant violations.

use std::convert::Infallible;
use std::fmt::Write as _;

use clap::Args;
use ringside_cli::parallel;
use ringside_engine::sim::experiment::swarm;
use ringside_engine::sim::experiment::swarm::changes::{generate_run, run_with_line_checks};

use crate::Report;

/// Run random clusters with random faults, and check that every invariant holds.
#[derive(Args)]
pub(crate) struct SwarmCommand {
    /// How many seeds
    #[arg(long, default_value_t = 100)]
    seeds: u64,
    /// The first seed
    #[arg(long, value_name = "S", default_value_t = 0)]
    from: u64,
    /// Print the first seed's scenario instead of running it
    #[arg(long)]
    print: bool,
    /// Add the settings and commands of version 2, and check what becomes of log lines
    #[arg(long)]
    lines: bool,
}

impl SwarmCommand {
    pub(crate) fn run(self) -> Report {
        if self.print {
            let spec = if self.lines { generate_run(self.from) } else { swarm::generate_scenario(self.from) };
            return Report { text: format!("{}\n", spec.to_json()), has_passed: true };
        }
        let Ok(outcomes) = parallel::try_map(self.seeds as usize, None, |index| {
            let seed = self.from.wrapping_add(index as u64);
            Ok::<_, Infallible>(if self.lines {
                run_with_line_checks(&generate_run(seed))
            } else {
                swarm::run_seed(seed)
            })
        });
        let event_count: u64 = outcomes.iter().map(|outcome| outcome.events).sum();
        let fingerprint =
            outcomes.iter().fold(0_u64, |all, run| all ^ run.fingerprint.rotate_left((run.seed % 64) as u32));
        let mut failures: Vec<_> = outcomes.iter().filter(|outcome| outcome.failure.is_some()).collect();
        failures.sort_by_key(|outcome| outcome.seed);
        let mut out = String::new();
        let flag = if self.lines { " --lines" } else { "" };
        for outcome in &failures {
            let failure = outcome.failure.as_deref().unwrap_or_default();
            let _ = writeln!(out, "seed {}: {failure}", outcome.seed);
            let _ = writeln!(out, "  replay: cargo dev swarm{flag} --seeds 1 --from {}", outcome.seed);
        }
        let last_seed = self.from.saturating_add(self.seeds).saturating_sub(1);
        let _ = writeln!(
            out,
            "seeds {} to {last_seed}: {} failed, {event_count} events, fingerprint {fingerprint:016x}",
            self.from,
            failures.len()
        );
        Report { text: out, has_passed: failures.is_empty() }
    }
}
