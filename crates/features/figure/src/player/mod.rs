//! `Player`: shows a story one step at a time. A step's run plays in a few seconds, and then simulated time stops.
//!
//! The caller reports how much real time has passed, and gets words and a scene. `stage` paints the scene.

pub mod markup;
mod plain_ring;
mod stage;
#[cfg(test)]
mod tests;
pub mod ways_on;
mod words;

use std::time::Duration;

use ringside_draw::geometry::{Point, Size};
use ringside_draw::scene::Scene;
use ringside_engine::base::time::Instant;
use ringside_simulator::clock::Speed;
use ringside_simulator::share::RunLink;
pub use stage::Fit;
use stage::{Stage, Time};
use ways_on::WaysOn;
pub use words::Status;

use super::Figure;
use super::block::reset::StoryRun;
use super::block::step::StoryStep;
use super::block::{BlockError, FigureBlock};
use super::views::find_view;

/// In real time. A shorter step isn't slowed down.
const PLAY_TIME: Duration = Duration::from_secs(5);
/// The parts that a step adds take this long to appear. Its run waits for them.
const FADE_TIME: Duration = Duration::from_millis(500);
/// While a step plays, its words and its picture are renewed this often. What moves is painted for every frame.
const REFRESH_PERIOD: Duration = Duration::from_millis(125);
/// A longer frame means that the tab was hidden, and the step shouldn't pass unseen.
const MAX_FRAME_TIME: Duration = Duration::from_millis(500);

pub struct Player {
    pub title: String,
    pub steps: Vec<StoryStep>,
    /// It simulates the run at `run_index`.
    figure: Figure,
    runs: Vec<StoryRun>,
    run_index: usize,
    /// The figures of the other runs that have been shown, by their index. Going back then needs no new simulation.
    earlier_figures: Vec<(usize, Figure)>,
    ways_on: WaysOn,
    /// The story's own `view`.
    view: Option<String>,
    /// Set unless the story names its stream.
    chooses_stream: bool,
    index: usize,
    phase: Phase,
    stage: Stage,
    /// Whether the reader has moved the stream since the last status.
    has_stream_moved: bool,
}

/// Each duration is the real time since the phase began.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Phase {
    /// The previous step's picture gives way to this one's.
    Fading(Duration),
    Playing(Duration),
    /// The run is on its way to the step's end, as fast as it can.
    Seeking,
    Waiting(Duration),
}

impl Player {
    /// Begins to seek to the end of the first step. `file` is the scenario that the line `scenario` or `ring` leads to.
    pub fn new(block: &FigureBlock, file: Option<&str>) -> Result<Self, BlockError> {
        if block.steps().is_empty() {
            return Err(BlockError::Missing(
                "a line such as “step: One pod crashes”, because only a story can be presented",
            ));
        }
        if file.is_none()
            && let Some(key) = block.file_key()
        {
            let reason =
                "The player can’t read your files. Describe the cluster with lines such as “ingesters”.";
            return Err(block.locate(BlockError::Value {
                key,
                value: String::new(),
                reason: reason.to_owned(),
            }));
        }

        let view = block.get("view");
        find_view(view.as_deref().unwrap_or("pods")).map_err(|error| block.locate(error))?;
        let runs = block.resolve_runs(file)?;
        let mut player = Self {
            title: block.get("caption").unwrap_or_default(),
            steps: block.steps().to_vec(),
            figure: Figure::new(runs[0].spec.clone())?,
            runs,
            run_index: 0,
            earlier_figures: Vec::new(),
            ways_on: WaysOn::of(block),
            view,
            chooses_stream: block.get("stream").is_none(),
            index: 0,
            phase: Phase::Seeking,
            stage: Stage::new("pods", None, false)?,
            has_stream_moved: false,
        };
        player.jump_to(0)?;
        Ok(player)
    }

    /// Plays a step from its start.
    pub fn play(&mut self, index: usize) -> Result<(), BlockError> {
        self.choose_step(index)?;
        let look = |index: usize| (self.steps[index].drawing, &self.steps[index].parts);
        let changes_parts =
            look(self.index).0.is_some() && look(self.index) != look(self.index.saturating_sub(1));
        self.phase =
            if changes_parts { Phase::Fading(Duration::ZERO) } else { Phase::Playing(Duration::ZERO) };

        self.figure.simulator.clock.speed = Speed::nearest(self.speed());
        self.figure.seek(self.start());
        self.figure.start_walk();
        Ok(())
    }

    /// Whether only time passes in this step, behind a ring that wouldn't show it.
    fn is_uneventful(&self) -> bool {
        let step = &self.steps[self.index];
        !step.has_actions()
            && step.parts.as_ref().is_some_and(|parts| parts.stream || parts.heartbeat.is_some())
    }

    /// Goes to a step's end.
    pub fn jump_to(&mut self, index: usize) -> Result<(), BlockError> {
        self.choose_step(index)?;
        // This also brings the walk's arrow to its end.
        self.figure.set_playing(false);
        self.seek_end();
        Ok(())
    }

    fn choose_step(&mut self, index: usize) -> Result<(), BlockError> {
        self.index = index.min(self.steps.len() - 1);
        self.choose_run()?;
        self.stage = self.new_stage()?;
        self.figure.diagram.presented_since = Some(self.start());
        self.figure.trace_stream(self.figure.options.stream.clone());
        Ok(())
    }

    /// The index of a step's run.
    fn run_of(&self, step: usize) -> usize {
        self.runs.partition_point(|run| run.steps.end <= step)
    }

    fn choose_run(&mut self) -> Result<(), BlockError> {
        let wanted = self.run_of(self.index);
        if wanted == self.run_index {
            return Ok(());
        }

        let mut figure = match self.earlier_figures.iter().position(|(index, _)| *index == wanted) {
            Some(place) => self.earlier_figures.swap_remove(place).1,
            None => Figure::new(self.runs[wanted].spec.clone())?,
        };
        figure.look.reduced_motion = self.figure.look.reduced_motion;
        self.earlier_figures.push((self.run_index, std::mem::replace(&mut self.figure, figure)));
        self.run_index = wanted;
        Ok(())
    }

    fn new_stage(&self) -> Result<Stage, BlockError> {
        let first_with_tokens =
            self.steps.iter().position(|step| step.parts.as_ref().is_some_and(|it| it.tokens));
        Stage::new(
            self.view_name(),
            self.steps[self.index].parts.as_ref(),
            first_with_tokens == Some(self.index),
        )
    }

    fn view_name(&self) -> &str {
        let own = self.steps[self.index].drawing.map(|drawing| drawing.picture.name());
        own.or(self.view.as_deref()).unwrap_or("pods")
    }

    fn seek_end(&mut self) {
        self.phase = Phase::Seeking;
        self.figure.seek(self.end());
    }

    fn start(&self) -> Instant {
        self.runs[self.run_index].time_of(self.index).start
    }

    fn end(&self) -> Instant {
        self.runs[self.run_index].time_of(self.index).end
    }

    fn length(&self) -> Duration {
        self.end().since(self.start())
    }

    /// Simulated seconds for each real one, while the step plays.
    fn speed(&self) -> f64 {
        self.length().div_duration_f64(PLAY_TIME).max(1.0)
    }

    /// How much of the step has played, from 0 to 1. `None` unless it is playing.
    pub fn progress(&self) -> Option<f64> {
        match self.phase {
            Phase::Fading(_) if !self.is_uneventful() => Some(0.0),
            Phase::Playing(_) if !self.length().is_zero() => {
                Some(self.figure.now().since(self.start()).div_duration_f64(self.length()))
            }
            _ => None,
        }
    }

    /// The opacity of the previous step's picture above this one's.
    pub fn fade(&self) -> f64 {
        match self.phase {
            Phase::Fading(faded) => 1.0 - faded.div_duration_f64(FADE_TIME),
            _ => 0.0,
        }
    }

    /// Where the handle of a stream is that the reader can move, in the scene that was painted last.
    pub fn stream_handle(&self) -> Option<Point> {
        self.stage.plain_ring()?.handle(&self.figure)
    }

    /// Moves that stream in the direction of a point. Unless it `is_held`, the point has to be near the ring. Returns
    /// whether it moved.
    pub fn move_stream(&mut self, point: Point, is_held: bool) -> bool {
        let Some(key) = self.stage.plain_ring().and_then(|ring| ring.key_at(point, is_held)) else {
            return false;
        };
        self.figure.move_stream(key);
        self.has_stream_moved = true;
        true
    }

    /// Moves it clockwise by this many arcs.
    pub fn step_stream(&mut self, step: isize) {
        self.figure.step_stream(step);
        self.has_stream_moved = true;
    }

    /// Until this is false, there is nothing to paint.
    pub fn is_seeking(&self) -> bool {
        self.phase == Phase::Seeking || !self.stage.is_ready()
    }

    pub fn set_reduced_motion(&mut self, is_reduced: bool) {
        self.figure.look.reduced_motion = is_reduced;
    }

    /// Moves on by this much real time, and simulates while `has_budget` returns true. Returns the status whenever it
    /// is renewed, which is for the last time at the step's end.
    pub fn advance(
        &mut self,
        elapsed: Duration,
        has_budget: &mut dyn FnMut() -> bool,
    ) -> Result<Option<Status>, BlockError> {
        let elapsed = elapsed.min(MAX_FRAME_TIME);
        let mut is_due = !self.stage.is_ready() | std::mem::take(&mut self.has_stream_moved);
        match self.phase {
            Phase::Fading(faded) if faded + elapsed < FADE_TIME => {
                self.phase = Phase::Fading(faded + elapsed)
            }
            Phase::Fading(_) if self.is_uneventful() => self.seek_end(),
            Phase::Fading(_) => self.phase = Phase::Playing(Duration::ZERO),
            Phase::Playing(before) => {
                let played = before + elapsed;
                is_due |= played.as_millis() / REFRESH_PERIOD.as_millis()
                    != before.as_millis() / REFRESH_PERIOD.as_millis();
                self.play_until(played);
            }
            Phase::Waiting(waited) => self.phase = Phase::Waiting(waited + elapsed),
            Phase::Seeking => {}
        }
        if !matches!(self.phase, Phase::Fading(_)) {
            self.figure.advance_walk(elapsed);
        }
        self.figure.advance_frame(Duration::ZERO, &mut *has_budget);

        if self.phase == Phase::Seeking {
            if self.figure.is_busy() {
                return Ok(None);
            } else if self.figure.now() != self.end() {
                return Err(BlockError::Missing(
                    "fewer pods or shorter waits, because its run takes too much memory",
                ));
            }
            self.phase = Phase::Waiting(Duration::ZERO);
            // A view remembers what it has seen, but a step's end must look the same from every direction.
            self.stage = self.new_stage()?;
            self.figure.simulator.clock.speed = Speed::REAL_TIME;
            self.figure.update_diagram();
            if self.chooses_stream {
                self.figure.trace_failing_stream();
            }
            is_due = true;
        }
        if !is_due {
            return Ok(None);
        }
        let has_ended = matches!(self.phase, Phase::Waiting(_));
        let description = self.stage.update(&mut self.figure, has_ended, has_budget);
        Ok(description.map(|description| self.status(description)))
    }

    fn play_until(&mut self, played: Duration) {
        let simulated = played.mul_f64(self.speed());
        if simulated < self.length() {
            self.phase = Phase::Playing(played);
            self.figure.seek(self.start() + simulated);
        } else {
            self.seek_end();
        }
    }

    /// Simulates at once, however long that takes, and returns the status at the step's end.
    pub fn finish_step(&mut self) -> Result<Status, BlockError> {
        self.jump_to(self.index)?;
        loop {
            if let Some(status) = self.advance(Duration::ZERO, &mut || true)? {
                return Ok(status);
            }
        }
    }

    /// Paints for a room of this size. The scene's `pixel_ratio` is that of the screen, and is multiplied by the scale.
    pub fn paint(&mut self, room: Size, scene: &mut Scene) -> Fit {
        let time = match self.phase {
            _ if self.figure.look.reduced_motion => Time::Still,
            Phase::Fading(_) => Time::Stopped(Duration::ZERO),
            Phase::Playing(_) => Time::Running(self.speed()),
            Phase::Waiting(waited) => Time::Stopped(waited),
            Phase::Seeking => Time::Still,
        };
        self.stage.paint(&mut self.figure, time, room, scene)
    }

    /// Opens this run in Simulate, at this moment and in this view.
    pub fn simulate_link(&self) -> RunLink {
        let shared = &self.figure.options.shared;
        let view = self.view_name();
        RunLink {
            picture: shared.picture.clone(),
            second: ["pods", "copies", "messages", "beliefs"].contains(&view).then(|| view.to_owned()),
            observer: shared.observer.clone(),
            stream: Some(self.figure.stream_labels().to_string()),
            ..RunLink::from_branch(self.figure.branch())
        }
    }
}
