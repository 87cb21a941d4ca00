//! `Storyboard`: runs a block to the end of each step, and keeps a panel for it. A block without steps is one picture.

use std::time::Duration;

use ringside_change::outcome::EventOutcome;
use ringside_draw::geometry::{Point, Size};
use ringside_draw::palette::Role;
use ringside_draw::scene::Scene;
use ringside_draw::sheet::{
    Content, MARGIN, Picture, RING_SIZE, RequestError, Sheet, SheetStep, Verdict, WIDTH, describe_symbols,
};
use ringside_draw::svg::{SvgColours, render_svg};
use ringside_draw::wrapping::{Span, SpanStyle};
use ringside_engine::base::text::{capitalize, join_sentences};
use ringside_engine::base::time::{DurationStyle, Instant};
use ringside_engine::sim::Simulation;
use ringside_simulator::narration::summary::list_cluster_traits;
use serde_json::{Value, json};

use super::Figure;
use super::block::reset::StoryRun;
use super::block::step::StoryStep;
use super::block::{BlockError, FigureBlock};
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
    may_have_long_outage: bool,
}

pub struct Panel {
    elapsed: Duration,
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
            may_have_long_outage: false,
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

        let step = &self.steps[index];
        let view = step.picture.map(|picture| picture.name()).or(self.view.as_deref());
        let picture = view.map(|view| paint_step(view, &mut self.figure)).transpose()?;
        let stretch = self.figure.stretch(step_time.start);
        let content = picture.map(Content::View).unwrap_or_else(|| {
            let mut strip = stretch.cards();
            self.figure.annotations().relabel(&mut strip.tiles, now);
            Content::Cards(strip)
        });
        for note in stretch.notes() {
            self.notes = join_distinct(&self.notes, &note);
        }

        let elapsed = Duration::from_secs(now.since(run_start).as_secs());
        let label = self.figure.annotations().hides_ages.then(|| step.when.clone().unwrap_or_default());
        let time = match (&label, elapsed) {
            (Some(label), _) => label.clone(),
            (None, Duration::ZERO) => "at the start".to_owned(),
            (None, _) => format!("after {}", describe_time(elapsed)),
        };
        // A label may stand for a week, and the run only has its minutes.
        self.may_have_long_outage |= label.is_some() && stretch.ends_in_outage();
        let verdicts =
            if self.may_have_long_outage { stretch.verdicts_after_long_outage() } else { stretch.verdicts() };
        self.panels.push(Panel {
            elapsed,
            clock: label.unwrap_or_else(|| (Instant::START + elapsed).format_stopwatch(0)),
            outcome: stretch.outcome,
            shown: SheetStep {
                caption: step.caption.spans(),
                time,
                content,
                verdicts,
                errors: stretch.errors(),
            },
        });
        if self.has_time_labels() {
            *self.labelled_time.get_or_insert_default() += step_time.end.since(step_time.start);
        }
        self.begin_step(index + 1)
    }

    fn begin_step(&mut self, index: usize) -> Result<(), BlockError> {
        let run = &self.runs[self.run_index];
        if run.steps.contains(&index) {
            self.figure.seek(run.time_of(index).end);
        } else if let Some(next) = self.runs.get(self.run_index + 1) {
            self.figure = start_run(next)?;
            self.notes = join_distinct(&self.notes, &self.figure.caption_with_assumptions(""));
            self.run_index += 1;
            self.may_have_long_outage = false;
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

        let steps = self.shown_steps();
        let widths = steps.iter().map(|step| step.content.min_sheet_width());
        let mut sheet = Sheet::new(widths.fold(width.unwrap_or(WIDTH), f64::max), Role::Ground);
        sheet.add_heading(&self.title, "", &capitalize(&self.describe_cluster()));
        sheet.add_steps(&steps);
        sheet.add_notes(&self.footnotes());
        Ok(sheet.finish(self.describe()))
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

    /// A label changes no run, so a reader has to know how long that was.
    fn describe_length(&self) -> String {
        let Some(time) = self.labelled_time else { return String::new() };
        let time = describe_time(Duration::from_secs(time.as_secs()));
        format!("The times are labels: the simulation covers {time}.")
    }

    /// Such as `Step 2, after 90 s`.
    fn name_step(&self, index: usize) -> String {
        match &*self.panels[index].shown.time {
            "" => format!("Step {}", index + 1),
            time => format!("Step {}, {time}", index + 1),
        }
    }

    fn describe_step(&self, index: usize) -> String {
        format!("{}: {}", self.name_step(index), self.panels[index].shown.describe())
    }

    fn describe(&self) -> String {
        let cluster = format!("Simulated: {}.", self.cluster.join(", "));
        let mut sentences = vec![end_sentence(&self.title), cluster];
        sentences.extend((0..self.panels.len()).map(|index| self.describe_step(index)));
        sentences.push(self.describe_length());
        join_sentences(sentences.iter().map(String::as_str))
    }

    /// What `public/scripts/story.js` shows. `width` is the room for the cards.
    pub fn to_json(&self, width: f64) -> Value {
        let to_json = |(index, Panel { elapsed, shown, .. }): (usize, &Panel)| {
            let error_to_json =
                |RequestError { label, text }: &RequestError| json!({ "label": label, "text": text });
            json!({
                "name": self.name_step(index),
                "source": self.steps[index].source,
                "caption": shown.caption.iter().map(span_to_json).collect::<Value>(),
                "seconds": elapsed.as_secs(),
                "time": shown.time,
                "isNarrow": shown.content.is_narrow(),
                "svg": to_svg(&shown.content, width),
                "verdicts": shown.verdicts.iter().map(verdict_to_json).collect::<Value>(),
                "errors": shown.errors.iter().map(error_to_json).collect::<Value>(),
                "description": self.describe_step(index),
            })
        };
        json!({
            "title": self.title,
            "cluster": self.describe_cluster(),
            "notes": self.footnotes(),
            "hasLabels": self.has_time_labels(),
            "panels": self.panels.iter().enumerate().map(to_json).collect::<Value>(),
        })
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

/// Rounding would give two steps the same time.
pub(super) fn describe_time(elapsed: Duration) -> String {
    match (elapsed.as_secs() / 60, elapsed.as_secs() % 60) {
        (0..=1, _) if elapsed.as_secs() != 60 => DurationStyle::Short.format(elapsed),
        (minutes, 0) => format!("{minutes}\u{202f}min"),
        (minutes, secs) => format!("{minutes}\u{202f}min {secs}\u{202f}s"),
    }
}

pub(crate) fn span_to_json(Span { style, text }: &Span) -> Value {
    let style = match style {
        SpanStyle::Plain => "plain",
        SpanStyle::Bold => "bold",
        SpanStyle::Code => "code",
    };
    json!({ "style": style, "text": text })
}

pub(crate) fn verdict_to_json(Verdict { tone, text, note, recovery, .. }: &Verdict) -> Value {
    json!({ "tone": tone.name(), "text": text, "note": note, "recovery": recovery })
}

fn to_svg(content: &Content, width: f64) -> String {
    match content {
        Content::View(Picture { scene, size, title }) => render_svg(scene, *size, title, SvgColours::OfPage),
        Content::Cards(strip) => {
            let mut scene = Scene::default();
            let height = strip.paint(Point::default(), width, &mut scene);
            render_svg(&scene, Size { width, height }, &strip.describe(), SvgColours::OfPage)
        }
    }
}
