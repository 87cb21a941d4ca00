//! `Storyboard`: runs a block to the end of each step, and keeps a panel for it. A block without steps is one picture.

use std::time::Duration;

use ringside_change::outcome::Outcome;
use ringside_draw::geometry::{Point, Size};
use ringside_draw::palette::Role;
use ringside_draw::pods::picture::Tile;
use ringside_draw::pods::strip::PodStrip;
use ringside_draw::scene::Scene;
use ringside_draw::sheet::{MARGIN, Sheet, Tone, Verdict};
use ringside_draw::svg::{SvgColours, render_svg};
use ringside_engine::base::text::{capitalize, join_sentences};
use ringside_engine::base::time::{DurationStyle, Instant};
use ringside_simulator::narration::summary::describe_cluster;
use ringside_simulator::pods::strip::make_strip;
use ringside_simulator::share::outage_picture::Picture;
use serde_json::{Value, json};

use super::Figure;
use super::block::{BlockError, FigureBlock};
use super::still::{CREDIT, default_size, end_sentence, frame_picture, join_distinct, paint_still};
use super::views::find_view;

/// As wide as the column of a typical docs site.
pub const WIDTH: f64 = 700.0;

pub struct Storyboard {
    figure: Figure,
    title: String,
    view: Option<String>,
    captions: Vec<String>,
    /// When the story begins, and then when each step ends.
    times: Vec<Instant>,
    pub panels: Vec<Panel>,
    /// What the run assumes or leaves out, and what qualifies a verdict.
    notes: String,
}

pub struct Panel {
    caption: String,
    elapsed: Duration,
    content: Content,
    /// Of the whole step.
    pub outcome: Outcome,
    pub verdicts: Vec<Verdict>,
}

enum Content {
    Cards(PodStrip),
    View(Picture),
}

impl Storyboard {
    /// `file` is the scenario that the block's line `scenario` or `ring` leads to.
    pub fn new(block: &FigureBlock, file: Option<&str>) -> Result<Self, BlockError> {
        let view = block.get("view");
        find_view(view.as_deref().unwrap_or("ring")).map_err(|error| block.locate(error))?;
        let (mut spec, schedule) = block.resolve_with(&|_| None, file)?;
        let times = schedule.step_times;
        if let Some(first_end) = times.get(1) {
            spec.shared.at = *first_end;
        }
        let figure = Figure::from_spec(spec)?;
        Ok(Self {
            notes: figure.caption_with_assumptions(""),
            figure,
            title: block.get("caption").unwrap_or_default(),
            view,
            captions: block.steps().iter().map(|step| step.caption.to_string()).collect(),
            times,
            panels: Vec::new(),
        })
    }

    /// Simulates while `has_budget` returns true. Returns whether all is done.
    pub fn advance(&mut self, has_budget: &mut dyn FnMut() -> bool) -> Result<bool, BlockError> {
        loop {
            self.figure.advance_frame(Duration::ZERO, &mut *has_budget);
            if !self.figure.is_busy() && self.panels.len() < self.captions.len() {
                self.add_panel()?;
            }
            if !self.figure.is_busy() && self.panels.len() == self.captions.len() {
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

    fn add_panel(&mut self) -> Result<(), BlockError> {
        let index = self.panels.len();
        if self.figure.now() != self.times[index + 1] {
            return Err(BlockError::Missing(
                "fewer pods or shorter waits, because its run takes too much memory",
            ));
        }
        let content = match &self.view {
            Some(view) => {
                let height = default_size(view).height.min(if view == "pods" { f64::MAX } else { 420.0 });
                Content::View(paint_still(
                    view,
                    &mut self.figure,
                    Size { width: WIDTH - 2.0 * MARGIN, height },
                )?)
            }
            None => Content::Cards(make_strip(self.figure.simulation(), self.figure.branch().record())),
        };
        let step = self.figure.stretch(self.times[index]);
        for note in step.notes() {
            self.notes = join_distinct(&self.notes, &note);
        }
        self.panels.push(Panel {
            caption: self.captions[index].clone(),
            elapsed: Duration::from_secs(self.figure.now().since(self.times[0]).as_secs()),
            content,
            outcome: step.outcome,
            verdicts: step.verdicts(),
        });
        if let Some(next_end) = self.times.get(index + 2) {
            self.figure.seek(*next_end);
        }
        Ok(())
    }

    /// All steps in one image. Its title is its text alternative.
    pub fn paint(&mut self, width: Option<f64>) -> Result<Picture, BlockError> {
        if self.panels.is_empty() {
            let view = self.view.as_deref().unwrap_or("ring");
            let picture = paint_still(view, &mut self.figure, default_size(view))?;
            return Ok(frame_picture(picture, view, &self.figure, &self.title));
        }

        let widths = self.panels.iter().map(|panel| match &panel.content {
            Content::Cards(_) => 14.0 * MARGIN,
            Content::View(picture) => picture.size.width + 2.0 * MARGIN,
        });
        let mut sheet = Sheet::new(widths.fold(width.unwrap_or(WIDTH), f64::max), Role::Ground);
        sheet.add_heading(&self.title, &capitalize(&describe_cluster(self.figure.simulation())));
        for (panel, number) in self.panels.iter().zip(1..) {
            let time = match panel.elapsed {
                Duration::ZERO => "at the start".to_owned(),
                elapsed => format!("after {}", describe_time(elapsed)),
            };
            sheet.add_step(number, &panel.caption, &time);
            match &panel.content {
                Content::Cards(strip) => sheet.add_cards(strip, &panel.verdicts),
                Content::View(picture) => {
                    sheet.add_picture(&picture.scene, picture.size);
                    sheet.add_verdicts(&panel.verdicts);
                }
            }
        }
        sheet.add_notes(&join_sentences([&*self.notes, &self.legend()]), CREDIT);

        let (scene, size) = sheet.finish();
        Ok(Picture { scene, size, title: self.describe() })
    }

    /// Explains only what the image has.
    fn legend(&self) -> String {
        let tiles = self.panels.iter().flat_map(|panel| match &panel.content {
            Content::Cards(strip) => &strip.tiles[..],
            Content::View(_) => &[],
        });
        let mut arcs = tiles.flat_map(Tile::cards).flat_map(|card| card.ring.iter().flatten());
        let mut verdicts = self.panels.iter().flat_map(|panel| &panel.verdicts);
        let parts = [
            (self.view.is_none(), "Each circle is that pod’s copy of the ring."),
            (arcs.any(|arc| arc.is_unhealthy), "A hollow arc is an UNHEALTHY entry."),
            (
                verdicts.any(|verdict| verdict.tone == Tone::NoSpare),
                "With no spare, one more fault can fail requests.",
            ),
        ];
        join_sentences(parts.map(|(applies, text)| if applies { text } else { "" }))
    }

    fn describe(&self) -> String {
        let cluster =
            format!("Simulated: {}.", describe_cluster(self.figure.simulation()).replace(" ·", ","));
        let steps = self.panels.iter().zip(1..).map(|(panel, number)| panel.describe(number));
        let sentences: Vec<_> = [end_sentence(&self.title), cluster].into_iter().chain(steps).collect();
        join_sentences(sentences.iter().map(String::as_str))
    }

    /// What `public/story.js` shows. `width` is the room for the cards.
    pub fn to_json(&self, width: f64) -> Value {
        let to_json = |(panel, number): (&Panel, usize)| {
            let verdicts = panel.verdicts.iter().map(|Verdict { tone, text, note }| {
                let tone = match tone {
                    Tone::Works => "works",
                    Tone::NoSpare => "no-spare",
                    Tone::Warns => "warns",
                    Tone::Fails => "fails",
                };
                json!({ "tone": tone, "text": text, "note": note })
            });
            json!({
                "caption": panel.caption,
                "seconds": panel.elapsed.as_secs(),
                "time": panel.clock(),
                "svg": panel.to_svg(width),
                "verdicts": verdicts.collect::<Value>(),
                "description": panel.describe(number),
            })
        };
        json!({
            "title": self.title,
            "cluster": describe_cluster(self.figure.simulation()),
            "notes": self.notes,
            "hasCards": self.view.is_none(),
            "panels": self.panels.iter().zip(1..).map(to_json).collect::<Value>(),
        })
    }
}

/// Rounding would give two steps the same time.
fn describe_time(elapsed: Duration) -> String {
    match (elapsed.as_secs() / 60, elapsed.as_secs() % 60) {
        (0..=1, _) if elapsed.as_secs() != 60 => DurationStyle::Short.format(elapsed),
        (minutes, 0) => format!("{minutes}\u{202f}min"),
        (minutes, secs) => format!("{minutes}\u{202f}min {secs}\u{202f}s"),
    }
}

impl Panel {
    fn clock(&self) -> String {
        (Instant::START + self.elapsed).format_stopwatch(0)
    }

    fn describe(&self, number: usize) -> String {
        let verdicts = self.verdicts.iter().map(|Verdict { text, note, .. }| match &**note {
            "" => format!(" {text}."),
            note => format!(" {text} ({note})."),
        });
        format!(
            "Step {number}, at {}: {}{}",
            self.clock(),
            end_sentence(&self.caption),
            verdicts.collect::<String>()
        )
    }

    fn to_svg(&self, width: f64) -> String {
        match &self.content {
            Content::View(Picture { scene, size, title }) => {
                render_svg(scene, *size, title, SvgColours::OfPage)
            }
            Content::Cards(strip) => {
                let mut scene = Scene::default();
                let height = strip.paint(Point::default(), width, &mut scene);
                render_svg(&scene, Size { width, height }, &strip.describe(), SvgColours::OfPage)
            }
        }
    }
}
