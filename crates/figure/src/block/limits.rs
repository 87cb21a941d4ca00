//! Refuses a story or a described cluster that would keep a reader's page busy for long. Plain blocks are older than
//! these limits.

use ringside_engine::base::time::{DurationStyle, Instant};
use ringside_engine::internal::RunAction;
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

pub(super) fn check_length(block: &FigureBlock, link: &RunLink) -> Result<(), BlockError> {
    let added = link.scenario.steps.iter().map(|step| match step.action {
        RunAction::Command(Command::Scale { count, .. }) => count,
        _ => 0,
    });
    let pod_count = link.scenario.options.groups.iter().map(|group| group.count).sum::<usize>()
        + added.max().unwrap_or(0);
    let max_length = std::time::Duration::from_secs(MAX_POD_SECONDS / pod_count.max(1) as u64);
    if link.at.since(Instant::START) <= max_length {
        return Ok(());
    }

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
