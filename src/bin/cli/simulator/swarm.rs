//! The `swarm` command: runs randomly generated scenarios in parallel and reports invariant violations.

use std::fmt::Write as _;
use std::num::NonZero;
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};

use clap::Args;
use ringside::sim::experiment::swarm;

use crate::CommandOutcome;
use crate::input::InputError;
use crate::terminal::Progress;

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
}

impl SwarmCommand {
    pub(crate) fn run(self) -> Result<(String, CommandOutcome), InputError> {
        if self.print {
            return Ok((
                format!("{}\n", swarm::generate_scenario(self.from).to_json()),
                CommandOutcome::Healthy,
            ));
        }
        let (failures, event_count, fingerprint) = self.run_all();
        let mut out = String::new();
        for outcome in &failures {
            let failure = outcome.failure.as_deref().unwrap_or_default();
            let _ = writeln!(out, "seed {}: {failure}", outcome.seed);
            let _ = writeln!(out, "  replay: ringside swarm --seeds 1 --from {}", outcome.seed);
        }
        let last_seed = self.from.saturating_add(self.seeds).saturating_sub(1);
        let _ = writeln!(
            out,
            "seeds {} to {last_seed}: {} failed, {event_count} events, fingerprint {fingerprint:016x}",
            self.from,
            failures.len()
        );
        Ok((out, if failures.is_empty() { CommandOutcome::Healthy } else { CommandOutcome::Unhealthy }))
    }

    /// Runs all seeds on all CPUs. Returns the failures sorted by seed, the total number of events, and a
    /// combined fingerprint of the runs that does not depend on the number of threads.
    fn run_all(&self) -> (Vec<swarm::SwarmOutcome>, u64, u64) {
        let progress = Progress::new();
        let next_index = AtomicU64::new(0);
        let results = Mutex::new((Vec::new(), 0, 0));
        let thread_count = std::thread::available_parallelism().map_or(1, NonZero::get);
        std::thread::scope(|scope| {
            for _ in 0..thread_count {
                scope.spawn(|| {
                    loop {
                        let index = next_index.fetch_add(1, Ordering::Relaxed);
                        if index >= self.seeds {
                            break;
                        }
                        progress.set(&format!("Running seed {} of {}", index + 1, self.seeds));
                        let outcome = swarm::run_seed(self.from.wrapping_add(index));
                        let Ok(mut results) = results.lock() else { break };
                        results.1 += outcome.events;
                        results.2 ^= outcome.fingerprint.rotate_left((outcome.seed % 64) as u32);
                        if outcome.failure.is_some() {
                            results.0.push(outcome);
                        }
                    }
                });
            }
        });
        let (mut failures, event_count, fingerprint): (Vec<swarm::SwarmOutcome>, u64, u64) =
            results.into_inner().unwrap_or_else(std::sync::PoisonError::into_inner);
        failures.sort_by_key(|outcome| outcome.seed);
        (failures, event_count, fingerprint)
    }
}
