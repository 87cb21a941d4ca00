//! `Storyboard`: runs a block to the end of each step, and keeps a panel for it. A block without steps is one picture.

use std::ops::Range;
use std::time::Duration;

use ringside_change::outcome::EventOutcome;
use ringside_draw::geometry::Size;
use ringside_draw::palette::Role;
use ringside_draw::scene::Scene;
use ringside_draw::sheet::{
    Content, MARGIN, Picture, RING_SIZE, RequestError, Sheet, SheetStep, Tone, WIDTH, describe_symbols,
};
use ringside_engine::base::text::{capitalize, join_sentences};
use ringside_engine::base::time::{DurationStyle, Instant};
use ringside_engine::sim::Simulation;
use ringside_simulator::narration::quotes::{QuoteKind, quote_join};
use ringside_simulator::narration::summary::list_cluster_traits;

use super::Figure;
use super::block::parts::{Drawing, StepPicture};
use super::block::reset::StoryRun;
use super::block::step::StoryStep;
use super::block::warning::{Doubt, Warning};
use super::block::{BlockError, FigureBlock};
use super::gossip::Gossip;
use super::still::{default_size, end_sentence, join_distinct, paint_captioned, paint_still};
use super::views::find_view;

pub struct Storyboard {
    figure: Figure,
    title: String,
    view: Option<String>,
    steps: Vec<StoryStep>,
    /// `figure` simulates the one at `run_index`.
    runs: Vec<StoryRun>,
    run_index: usize,
    /// The cluster of the first run.
    cluster: Vec<String>,
    /// The length of all runs so far, if their steps have time labels.
    labelled_time: Option<Duration>,
    pub panels: Vec<Panel>,
    /// What the run assumes or leaves out, and what qualifies a verdict.
    notes: String,
}

pub struct Panel {
    /// The stopwatch, or else the author's label, which may be empty.
    pub clock: String,
    /// Of the whole step.
    pub outcome: EventOutcome,
    pub shown: SheetStep,
}

impl Storyboard {
    /// `file` is the scenario that the block's line `scenario` or `ring` leads to.
    pub fn new(block: &FigureBlock, file: Option<&str>) -> Result<Self, BlockError> {
        let view = block.get("view");
        find_view(view.as_deref().unwrap_or("ring")).map_err(|error| block.locate(error))?;
        let runs = block.resolve_runs(file)?;
        let figure = start_run(&runs[0])?;
        Ok(Self {
            notes: figure.caption_with_assumptions(""),
            cluster: list_cluster_traits(figure.simulation()),
            figure,
            title: block.get("caption").unwrap_or_default(),
            view,
            steps: block.steps().to_vec(),
            runs,
            run_index: 0,
            labelled_time: None,
            panels: Vec::new(),
        })
    }

    /// Simulates while `has_budget` returns true. Returns whether all is done.
    pub fn advance(&mut self, has_budget: &mut dyn FnMut() -> bool) -> Result<bool, BlockError> {
        loop {
            self.figure.advance_frame(Duration::ZERO, &mut *has_budget);
            if !self.figure.is_busy() && self.panels.len() < self.steps.len() {
                self.add_panel()?;
            }
            if !self.figure.is_busy() && self.panels.len() == self.steps.len() {
                return Ok(true);
            } else if !has_budget() {
                return Ok(false);
            }
        }
    }

    pub fn finish(mut self) -> Result<Self, BlockError> {
        self.advance(&mut || true)?;
        Ok(self)
    }

    fn has_time_labels(&self) -> bool {
        self.steps.iter().any(|step| step.when.is_some())
    }

    fn add_panel(&mut self) -> Result<(), BlockError> {
        let index = self.panels.len();
        let now = self.figure.now();
        let run = &self.runs[self.run_index];
        let (run_start, step_time) = (run.start(), run.time_of(index));
        if now != step_time.end {
            return Err(BlockError::Missing(
                "fewer pods or shorter waits, because its run takes too much memory",
            ));
        }

        let picture = self.paint_picture(index)?;
        let step = &self.steps[index];
        let stretch = self.figure.stretch(step_time.start);
        for note in stretch.notes() {
            self.notes = join_distinct(&self.notes, &note);
        }

        let elapsed = Duration::from_secs(now.since(run_start).as_secs());
        let label = self.figure.annotations().hides_ages.then(|| step.when.clone().unwrap_or_default());
        let time = match (&label, elapsed) {
            (Some(label), _) => label.clone(),
            (None, Duration::ZERO) => "at the start".to_owned(),
            (None, _) => describe_elapsed(elapsed),
        };
        let run = &self.runs[self.run_index];
        let step_ends = (run.steps.start..=index).map(|step| run.time_of(step).end);
        let verdicts = self.figure.list_verdicts(&stretch, step_ends);
        let mut errors = stretch.errors();
        if step.drawing.is_some_and(|drawing| drawing.picture == StepPicture::Gossip)
            && let Some(quote) = quote_join(self.figure.branch(), step_time.start)
            && quote.kind == QuoteKind::FailedJoin
        {
            errors.insert(0, RequestError { label: "Log line", text: quote.text });
        }
        self.panels.push(Panel {
            clock: label.unwrap_or_else(|| (Instant::START + elapsed).format_stopwatch(0)),
            outcome: stretch.outcome,
            shown: SheetStep {
                new_run: self.describe_new_run(index),
                caption: step.caption.spans(),
                time,
                content: picture.map_or_else(|| Content::Cards(self.figure.cards(&stretch)), Content::View),
                verdicts,
                errors,
            },
        });
        if self.has_time_labels() {
            *self.labelled_time.get_or_insert_default() += step_time.end.since(step_time.start);
        }
        self.begin_step(index + 1)
    }

    /// `None` if the step shows cards.
    fn paint_picture(&mut self, index: usize) -> Result<Option<Picture>, BlockError> {
        let step = &self.steps[index];
        let view = match step.drawing {
            // Parts only reduce the player's picture, so they leave an image its cards.
            Some(Drawing { picture: StepPicture::Pods, is_named: false }) if self.view.is_none() => None,
            Some(Drawing { picture: StepPicture::Gossip, .. }) => {
                return Ok(Some(paint_gossip(step, &self.figure)));
            }
            Some(drawing) => Some(drawing.picture.name()),
            None => self.view.as_deref(),
        };
        view.map(|view| paint_step(view, &mut self.figure)).transpose()
    }

    /// It names the cluster if the heading has another.
    fn describe_new_run(&self, index: usize) -> Option<String> {
        let step = &self.steps[index];
        let run = match step.describe_changes() {
            Some(changes) if index == 0 => format!("A run with {changes}"),
            Some(changes) => format!("A new run, with {changes}"),
            None if step.is_reset() && index > 0 => "A new run".to_owned(),
            None => return None,
        };
        let cluster = list_cluster_traits(self.figure.simulation());
        Some(if cluster == self.cluster { run } else { format!("{run}: {}", cluster.join(" · ")) })
    }

    fn begin_step(&mut self, index: usize) -> Result<(), BlockError> {
        let run = &self.runs[self.run_index];
        if run.steps.contains(&index) {
            self.figure.seek(run.time_of(index).end);
        } else if let Some(next) = self.runs.get(self.run_index + 1) {
            self.figure = start_run(next)?;
            self.notes = join_distinct(&self.notes, &self.figure.caption_with_assumptions(""));
            self.run_index += 1;
        }
        Ok(())
    }

    /// For example, `simple scalable · 3 ingesters`.
    pub fn describe_cluster(&self) -> String {
        self.cluster.join(" · ")
    }

    /// The number of the step with which the last run begins, unless the story has only one run.
    pub fn last_reset(&self) -> Option<usize> {
        self.runs[1..].last().map(|run| run.steps.start + 1)
    }

    fn shown_steps(&self) -> Vec<&SheetStep> {
        self.panels.iter().map(|panel| &panel.shown).collect()
    }

    /// All steps in one image. Its title is its text alternative.
    pub fn paint(&mut self, width: Option<f64>) -> Result<Picture, BlockError> {
        if self.panels.is_empty() {
            let view = self.view.as_deref().unwrap_or("ring");
            return paint_captioned(view, &mut self.figure, default_size(view), &self.title);
        }

        Ok(self.paint_steps(0..self.panels.len(), width, self.describe()))
    }

    /// That image cut into one for each step, so that a printer can break a page between them.
    pub fn paint_each_step(&self) -> Vec<Picture> {
        let paint = |index| self.paint_steps(index..index + 1, None, self.describe_step(index));
        (0..self.panels.len()).map(paint).collect()
    }

    fn paint_steps(&self, indices: Range<usize>, width: Option<f64>, alternative: String) -> Picture {
        let steps = self.shown_steps();
        let widths = steps[indices.clone()].iter().map(|step| step.content.min_sheet_width());
        let mut sheet = Sheet::new(widths.fold(width.unwrap_or(WIDTH), f64::max), Role::Ground);
        if indices.start == 0 {
            sheet.add_heading(&self.title, "", &capitalize(&self.describe_cluster()));
        }
        indices.clone().for_each(|index| sheet.add_step(&steps, index));
        if indices.end == steps.len() {
            sheet.add_notes(&self.footnotes());
        }
        sheet.finish(alternative)
    }

    /// The steps whose verdicts are milder than their headline.
    pub fn list_warnings(&self) -> Vec<Warning> {
        let check = |(step, panel): (&StoryStep, &Panel)| {
            let failures = [0, 1].map(|kind| panel.shown.verdicts[kind].tone == Tone::Fails);
            let requests = step.caption.find_unmet_claim(failures)?;
            Some(Warning { line: step.line, doubt: Doubt::MilderStatus(requests) })
        };
        self.steps.iter().zip(&self.panels).filter_map(check).collect()
    }

    /// At the end of the last step that is done.
    pub fn simulation(&self) -> &Simulation {
        self.figure.simulation()
    }

    /// The footnotes for a reader who sees no picture.
    pub fn notes(&self) -> String {
        join_sentences([&*self.describe_length(), &self.notes])
    }

    fn footnotes(&self) -> String {
        join_sentences([&*self.notes(), &describe_symbols(&self.shown_steps())])
    }

    fn describe_length(&self) -> String {
        self.labelled_time.map(explain_time_labels).unwrap_or_default()
    }

    fn describe_step(&self, index: usize) -> String {
        let shown = &self.panels[index].shown;
        let new_run = if index > 0 && shown.new_run.is_some() { ", in a new run" } else { "" };
        let separator = if shown.time.is_empty() { "" } else { ", " };
        format!("Step {}{new_run}{separator}{}: {}", index + 1, shown.time, shown.describe())
    }

    fn describe(&self) -> String {
        let cluster = format!("Simulated: {}.", self.cluster.join(", "));
        let mut sentences = vec![end_sentence(&self.title), cluster];
        sentences.extend((0..self.panels.len()).map(|index| self.describe_step(index)));
        sentences.push(self.describe_length());
        join_sentences(sentences.iter().map(String::as_str))
    }
}

/// Begins to seek to the end of its first step, if it has steps.
fn start_run(run: &StoryRun) -> Result<Figure, BlockError> {
    let mut spec = run.spec.clone();
    if !run.steps.is_empty() {
        spec.shared.at = run.time_of(run.steps.start).end;
    }
    Ok(Figure::new(spec)?)
}

fn paint_step(view: &str, figure: &mut Figure) -> Result<Picture, BlockError> {
    // The image of an outage is a storyboard itself.
    let view = if view == "outage" { "lanes" } else { view };
    let width = WIDTH - 2.0 * MARGIN;
    let size = match view {
        "ring" => RING_SIZE,
        "pods" => Size { width, ..default_size(view) },
        _ => Size { width, height: default_size(view).height.min(420.0) },
    };
    paint_still(view, figure, size)
}

fn paint_gossip(step: &StoryStep, figure: &Figure) -> Picture {
    let gossip = Gossip::new(figure, step.heartbeat(), true);
    let size = Size { width: WIDTH - 2.0 * MARGIN, height: 290.0 };
    let mut scene = Scene::default();
    gossip.paint(None, size, &mut scene);
    Picture { scene, size, title: gossip.describe(figure) }
}

/// The time of a step that ends this long after the start of its run.
pub(super) fn describe_elapsed(elapsed: Duration) -> String {
    format!("after {}", describe_time(elapsed))
}

/// A label changes no run, so a reader has to know how long the simulation was.
pub(super) fn explain_time_labels(simulated: Duration) -> String {
    let time = describe_time(Duration::from_secs(simulated.as_secs()));
    format!("The times are labels: the simulation covers {time}.")
}

/// Rounding would give two steps the same time.
pub(super) fn describe_time(elapsed: Duration) -> String {
    match (elapsed.as_secs() / 60, elapsed.as_secs() % 60) {
        (0..=1, _) if elapsed.as_secs() != 60 => DurationStyle::Short.format(elapsed),
        (minutes, 0) => format!("{minutes}\u{202f}min"),
        (minutes, secs) => format!("{minutes}\u{202f}min {secs}\u{202f}s"),
    }
}
