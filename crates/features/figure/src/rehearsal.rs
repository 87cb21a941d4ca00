//! `Rehearsal`: plays a story while it is being written, to find out how long its last step has to last.

use std::time::Duration;

use ringside_engine::base::time::Instant;
use ringside_engine::sim::Simulation;
use ringside_simulator::SimulatorError;
use ringside_simulator::narration::quotes::{Quote, quote_join};
use ringside_simulator::narration::summary::Stretch;
use ringside_simulator::run::branch::Branch;

use crate::block::reset::StoryRun;
use crate::block::{BlockError, FigureBlock};

const NAME: &str = "rehearsal";

/// It has no `Figure`, whose pictures would cost time, and room in What if's WASM module.
pub struct Rehearsal {
    run: Branch,
    /// When the last step begins.
    start: Instant,
}

impl Rehearsal {
    pub fn new(story: &str) -> Result<Self, BlockError> {
        let (run, start) = read_last_run(story)?;
        Ok(Self { run: Branch::new(NAME, run.spec.shared.scenario).map_err(SimulatorError::from)?, start })
    }

    /// Goes on with a story that has got another step in the same run. What has been simulated stays.
    pub fn extend(&mut self, story: &str) -> Result<(), BlockError> {
        let (run, start) = read_last_run(story)?;
        let run = self.run.with_steps(NAME, run.spec.shared.scenario.steps).map_err(SimulatorError::from)?;
        *self = Self { run, start };
        Ok(())
    }

    /// Goes to this second of the last step.
    pub fn at(&mut self, secs: u64) -> &Self {
        let time = self.start + Duration::from_secs(secs);
        if time < self.run.now() {
            self.run.rewind(time);
        }
        self.run.advance(time, || true);
        self
    }

    pub fn simulation(&self) -> &Simulation {
        self.run.simulation()
    }

    /// Whether pushes, and whether queries, would have a failing verdict if the step ended here.
    pub fn failures(&self) -> [bool; 2] {
        Stretch::measure(&self.run, self.start).failures()
    }

    /// The log line that it would quote.
    pub fn quote(&self) -> Option<Quote> {
        quote_join(&self.run, self.start)
    }
}

/// Also returns when its last step begins.
fn read_last_run(story: &str) -> Result<(StoryRun, Instant), BlockError> {
    let run = FigureBlock::parse(story)?.resolve_runs(None)?.pop().ok_or(BlockError::NoBlock)?;
    let last = run.steps.clone().last().ok_or(BlockError::Missing("a step"))?;
    let start = run.time_of(last).start;
    Ok((run, start))
}
