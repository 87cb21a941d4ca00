//! Renders the steps of a lesson, and the blocks in them.

use maud::{Markup, html};
use ringside::draw::geometry::Size;
use ringside::draw::palette;
use ringside::draw::scene::Scene as Shapes;
use ringside::draw::svg::{self, SvgColours};
use ringside::figure::Figure;
use serde_json::json;

use super::explainer::Explainer;
use super::prediction::{Prediction, Subject};
use super::scene::{FigureAttributes, LessonScene, figure_element};
use super::{Layout, losses, output};
use crate::learn::alerts;
use crate::learn::html::{ExplainedTerms, Glossary, anchor_id, heading_text, render, render_inline};
use crate::learn::source::{BlockKind, ContentPart, LessonStep, texts};

/// The word limits for one step. People don't read a long text beside a figure.
const MAX_STEP_WORDS: usize = 90;
const MAX_ESSAY_STEP_WORDS: usize = 200;
/// The sizes of a step's static image and of a lesson's cover, in CSS pixels.
const STATIC_IMAGE_SIZE: Size = Size { width: 560.0, height: 520.0 };
const COVER_SIZE: Size = Size { width: 300.0, height: 190.0 };
const ESSAY_COVER_WIDTH: f64 = 380.0;

/// Renders the steps of a lesson in order, and holds the state that carries over from one step to the next.
pub(super) struct StepRenderer<'l> {
    lesson_name: &'l str,
    layout: Layout,
    glossary: &'l Glossary,
    explained_terms: ExplainedTerms,
    /// The lines of the latest `figure` block. A step without a block of its own reuses them.
    figure_lines: &'l [String],
    /// The current step's explainer.
    explainer: Option<Explainer>,
    /// The number of the step whose figure is the cover.
    cover_step: Option<usize>,
    pub(super) cover: Option<String>,
    pub(super) initial_state: Option<FigureAttributes>,
    pub(super) static_images: Vec<(String, String)>,
    pub(super) right_choices: Vec<(usize, usize)>,
}

impl<'l> StepRenderer<'l> {
    pub(super) fn new(
        lesson_name: &'l str,
        layout: Layout,
        glossary: &'l Glossary,
        cover_step: Option<usize>,
    ) -> Self {
        Self {
            lesson_name,
            layout,
            glossary,
            explained_terms: ExplainedTerms::default(),
            figure_lines: &[],
            explainer: None,
            cover_step,
            cover: None,
            initial_state: None,
            static_images: Vec::new(),
            right_choices: Vec::new(),
        }
    }

    pub(super) fn render_intro(&mut self, parts: &[ContentPart]) -> Markup {
        html! { @for text in texts(parts) { (self.render_text(text)) } }
    }

    pub(super) fn render_steps(&mut self, steps: &'l [LessonStep]) -> Result<Markup, String> {
        Ok(html! {
            @for (step, number) in steps.iter().zip(1..) {
                (self.render_step(number, step).map_err(|error| format!("step \"{}\": {error}", step.heading))?)
            }
            (self.explained_terms.render_popovers(self.glossary))
        })
    }

    fn render_text(&mut self, markdown: &str) -> Markup {
        match self.layout {
            Layout::Beside => render(markdown, self.glossary, &mut self.explained_terms),
            // The essay introduces each term itself, and a definition would tell what comes later.
            Layout::Essay => render(markdown, &Glossary::new(), &mut self.explained_terms),
        }
    }

    /// Renders one step as a `<section>`. `number` starts at 1.
    fn render_step(&mut self, number: usize, step: &'l LessonStep) -> Result<Markup, String> {
        let own_figure_lines = step.block(BlockKind::Figure);
        self.figure_lines = own_figure_lines.unwrap_or(self.figure_lines);
        self.explainer = step.block(BlockKind::Explainer).map(Explainer::parse).transpose()?;
        let mut scene = LessonScene::from_lines(self.figure_lines)?;
        let body = self.render_body(&step.parts, &scene)?;
        let state = scene.to_attributes()?;
        // A question must start from the state that it describes, however long the previous step has run.
        let resets_figure = own_figure_lines.is_some() || step.block(BlockKind::Predict).is_some();
        let is_beside = self.layout == Layout::Beside;
        if own_figure_lines.is_some() && !state.contains_key("idle") {
            return Err("its figure needs a line `idle: …`, which says what it shows".into());
        }
        let state_json = (is_beside && resets_figure).then(|| json!(state).to_string());
        self.initial_state.get_or_insert(state);
        if self.cover_step == Some(number) {
            self.cover = Some(self.draw_cover(scene.figure_mut())?);
        }
        Ok(html! {
            section class="lesson-step" id=(anchor_id(&step.heading)) data-figure=[state_json] {
                h2 { (render_inline(heading_text(&step.heading))) }
                (body)
                @if is_beside && own_figure_lines.is_some() { (self.draw_static_image(number, scene.figure_mut())) }
            }
        })
    }

    fn render_body(&mut self, parts: &[ContentPart], scene: &LessonScene) -> Result<Markup, String> {
        let word_count: usize = texts(parts).map(count_words).sum();
        let limit = if self.layout == Layout::Essay { MAX_ESSAY_STEP_WORDS } else { MAX_STEP_WORDS };
        if word_count > limit {
            return Err(format!("{word_count} words are too many: the limit is {limit}"));
        }
        Ok(html! {
            @for part in parts {
                @match part {
                    ContentPart::Text(text) => (self.render_text(&scene.fill_placeholders(text)?)),
                    ContentPart::Block { kind, lines } => (self.render_block(*kind, lines, scene)?),
                }
            }
        })
    }

    fn render_block(
        &mut self,
        kind: BlockKind,
        lines: &[String],
        scene: &LessonScene,
    ) -> Result<Markup, String> {
        match kind {
            BlockKind::Figure if self.layout == Layout::Essay => Ok(figure_element(&scene.to_attributes()?)),
            BlockKind::Figure | BlockKind::Error => Ok(html! {}),
            BlockKind::Explainer => self.explainer.as_ref().map_or(Ok(html! {}), Explainer::to_html),
            BlockKind::Predict => {
                let prediction = Prediction::parse(lines)?;
                let subject =
                    self.explainer.as_ref().map_or(Subject::Figure(self.figure_lines), Subject::Explainer);
                let right_index = prediction.correct_choice(subject)?;
                self.right_choices.push((right_index, prediction.choice_count()));
                prediction.to_html(right_index, self.right_choices.len())
            }
            BlockKind::Log => output::render_log(lines),
            BlockKind::Entries => output::render_entries_block(lines, scene.figure()),
            BlockKind::Output => Ok(output::render_command_output(scene.figure())),
            BlockKind::Losses => Ok(losses::render()),
            BlockKind::Alerts => Ok(alerts::render_rules()),
            BlockKind::Outages => alerts::render_outages(),
            BlockKind::Stream => render_stream_form(scene),
        }
    }

    /// Draws a step's static image, and returns its `<img>` element.
    fn draw_static_image(&mut self, step_number: usize, figure: &mut Figure) -> Markup {
        let (file, narration) = (format!("{}-{step_number}.svg", self.lesson_name), figure.narration());
        let mut shapes = Shapes::default();
        figure.paint(STATIC_IMAGE_SIZE, &mut shapes);
        let colours = palette::theme_colours(false);
        let image_svg = svg::render_svg(&shapes, STATIC_IMAGE_SIZE, &narration, SvgColours::Table(&colours));
        self.static_images.push((file.clone(), image_svg));
        html! {
            img class="still" src=(file) width=(STATIC_IMAGE_SIZE.width) height=(STATIC_IMAGE_SIZE.height) loading="lazy" alt=(narration);
        }
    }

    fn draw_cover(&self, figure: &mut Figure) -> Result<String, String> {
        if let Some(explainer) = &self.explainer {
            return Ok(explainer.draw("", ESSAY_COVER_WIDTH)?.explanation.svg);
        }
        let mut shapes = Shapes::default();
        figure.look.reduced_motion = true;
        if figure.is_following() {
            figure.follow_heartbeat_now(None);
            figure.finish_pending_work();
        }
        figure.paint(COVER_SIZE, &mut shapes);
        Ok(svg::render_svg(&shapes, COVER_SIZE, "", SvgColours::OfPage))
    }
}

/// Renders a form in which users can enter their own stream labels. It starts with the figure's stream.
fn render_stream_form(scene: &LessonScene) -> Result<Markup, String> {
    Ok(html! {
        form class="stream" {
            label for="stream-labels" { "Your own labels" }
            input id="stream-labels" type="text" class="mono" spellcheck="false" autocomplete="off"
                value=(scene.figure().stream_labels().to_string());
            p role="status" { "It goes to " (scene.evaluate_probe("copies")?) "." }
        }
    })
}

/// Counts the words of a text without its code blocks.
fn count_words(markdown: &str) -> usize {
    let prose = markdown.split("```").step_by(2);
    prose.flat_map(str::split_whitespace).filter(|word| word.contains(char::is_alphanumeric)).count()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn code_is_not_counted_as_text() {
        assert_eq!(count_words("one two – three\n```sh\nfour five\n```\nsix"), 4);
    }
}
