//! Refuses a story or a described cluster that would keep a reader's page busy for long.

use std::time::Duration;

use ringside_engine::base::time::{DurationStyle, Instant};
use ringside_engine::sim::Command;
use ringside_simulator::share::RunLink;

use super::schedule::split_actions;
use super::{BlockError, FigureBlock};

const MAX_ACTIONS: usize = 64;
/// The most that the number of pods times the simulated seconds may be.
pub(super) const MAX_POD_SECONDS: u64 = 120_000;

pub(super) fn check_actions(actions: &str) -> Result<(), BlockError> {
    match split_actions(actions).get(MAX_ACTIONS) {
        Some(line) => Err(BlockError::in_line(*line, "A block has at most 64 actions and waits.")),
        None => Ok(()),
    }
}

fn count_pods(link: &RunLink) -> usize {
    let added = link.scenario.steps.iter().map(|step| match step.command {
        Command::Scale { count, .. } => count,
        _ => 0,
    });
    link.scenario.options.groups.iter().map(|group| group.count).sum::<usize>() + added.max().unwrap_or(0)
}

fn max_length(link: &RunLink) -> Duration {
    Duration::from_secs(MAX_POD_SECONDS / count_pods(link).max(1) as u64)
}

/// By how much the run is too long.
pub(super) fn excess(link: &RunLink) -> Duration {
    link.at.since(Instant::START).saturating_sub(max_length(link))
}

pub(super) fn check_length(block: &FigureBlock, link: &RunLink) -> Result<(), BlockError> {
    let max_length = max_length(link);
    if link.at.since(Instant::START) <= max_length {
        return Ok(());
    }

    let pod_count = count_pods(link);
    let reason = format!(
        "That would take too long to simulate. With {pod_count} pods, a block can last {}. Wait less, or use fewer pods.",
        DurationStyle::Words.format(max_length)
    );
    Err(match (split_actions(&block.actions).last(), block.entry("t")) {
        (_, Some(start)) => start.error(reason),
        (Some(line), _) => BlockError::in_line(*line, reason),
        (None, _) => BlockError::in_line((block.first_line, ""), reason),
    })
}
