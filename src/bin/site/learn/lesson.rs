//! Builds one lesson: a text divided into steps, and a figure that changes with each step.

use maud::{Markup, PreEscaped, html};
use ringside::draw::geometry::Size;
use ringside::draw::palette;
use ringside::draw::scene::Scene as Shapes;
use ringside::draw::svg::{self, SvgColours};
use ringside::figure::Figure;
use serde_json::json;

use super::html::{ExplainedTerms, Glossary, anchor_id, heading_text, render};
use super::lesson_scene::{FigureAttributes, LessonScene, Prediction};
use super::page_layout::{PageHead, PageLayout};
use super::source::{ContentPart, LessonSource, LessonStep, texts};
use super::{lesson_scene, losses};
use crate::pictures::{self, THUMBNAIL_SIZE};

/// The word limit for one step. People don't read longer texts beside a figure.
const MAX_STEP_WORDS: usize = 80;
/// The size of a step's static image, in CSS pixels.
const STATIC_IMAGE_SIZE: Size = Size { width: 560.0, height: 520.0 };

/// A lesson whose simulations have been run.
#[derive(Debug)]
pub(super) struct Lesson {
    /// The file name without its leading number.
    pub(super) name: String,
    /// The page's `<title>`, worded the way that users search for the topic.
    pub(super) title: String,
    pub(super) heading: String,
    pub(super) description: String,
    pub(super) reading_minutes: String,
    /// Whether the lesson is for on-call engineers during an incident.
    pub(super) is_urgent: bool,
    /// The Loki versions that the lesson applies to.
    loki_versions: String,
    takeaway: String,
    intro_html: Markup,
    pub(super) step_headings: Vec<String>,
    steps_html: Markup,
    /// The initial state of the figure.
    initial_state: FigureAttributes,
    /// The file name and SVG of each step's static image, for print and for browsers without JavaScript.
    pub(super) static_images: Vec<(String, String)>,
    /// The lesson's thumbnail in the list of lessons, as SVG in the light and the dark theme.
    pub(super) thumbnail: [String; 2],
}

impl Lesson {
    /// Builds a lesson, running every simulation in it. `file_stem` is a name such as
    /// `1-failed-to-fast-join`.
    pub(super) fn build(file_stem: &str, source: &LessonSource, glossary: &Glossary) -> Result<Self, String> {
        let name = file_stem.split_once('-').ok_or("its file begins with its number: `1-name.md`")?.1;
        let metadata = |key| source.required_field(key).map(str::to_owned);
        let thumbnail_step = source.front_matter.get("picture").map(|step| step.parse()).transpose();
        let thumbnail_step = thumbnail_step.map_err(|_| "`picture` is the number of a step, such as 2")?;
        if !(4..=7).contains(&source.steps.len()) {
            return Err(format!("a lesson needs 4 to 7 steps, not {}", source.steps.len()));
        }
        let mut renderer = LessonRenderer::new(name, glossary, thumbnail_step);
        let intro_html = html! { @for text in texts(&source.intro) { (renderer.render_text(text)) } };
        let steps_html = html! {
            @for (index, step) in source.steps.iter().enumerate() {
                (renderer.render_step(index + 1, step).map_err(|error| format!("step \"{}\": {error}", step.heading))?)
            }
            (renderer.explained_terms.render_popovers(glossary))
        };
        if renderer.prediction_count == 0 {
            return Err("the lesson has no prediction".into());
        }
        Ok(Self {
            name: name.to_owned(),
            title: metadata("title")?,
            heading: metadata("heading")?,
            description: metadata("description")?,
            reading_minutes: metadata("minutes")?,
            is_urgent: source.front_matter.contains_key("urgent"),
            loki_versions: metadata("loki")?,
            takeaway: metadata("take home")?,
            intro_html,
            step_headings: source.steps.iter().map(|step| step.heading.clone()).collect(),
            steps_html,
            initial_state: renderer.initial_state.unwrap_or_default(),
            static_images: renderer.static_images,
            thumbnail: renderer.thumbnail.ok_or("the step that `picture` names has no figure of its own")?,
        })
    }

    /// Renders the page of the lesson at `index` in `lessons`.
    pub(super) fn render_page(&self, layout: &PageLayout, index: usize, lessons: &[Self]) -> String {
        let main_html = html! {
            main class="lesson" id="main" tabindex="-1" data-lesson=(self.name) {
                header {
                    p class="note" { "Lesson " (index + 1) " of " (lessons.len()) " · " (self.reading_minutes) " minutes" }
                    h1 { (self.heading) }
                    (self.intro_html)
                }
                div class="beside" {
                    (figure_element(&self.initial_state))
                    p class="note" { a href="words.html#the-picture" { "What the picture shows" } }
                }
                (self.steps_html)
                footer {
                    p class="take-home" { (self.takeaway) }
                    p class="note" { "Applies to " (self.loki_versions) ". " a href="words.html" { "Glossary" } }
                    @if let Some(next) = lessons.get(index + 1) {
                        a class="next" href={ (next.name) ".html" } { "Next: " (next.heading) }
                    } @else {
                        a class="next" href="../#/simulate" { "Now break a cluster of your own" }
                    }
                }
            }
        };
        let file = format!("{}.html", self.name);
        let head = PageHead {
            file: &file,
            title: &self.title,
            description: &self.description,
            scripts: &["ringside.js", "lesson.js"],
        };
        layout.render_page(&head, &main_html)
    }
}

/// Renders the steps of a lesson in order, and holds the state that carries over from one step to the next.
struct LessonRenderer<'l> {
    lesson_name: &'l str,
    glossary: &'l Glossary,
    explained_terms: ExplainedTerms,
    /// The lines of the latest `figure` block. A step without a block of its own reuses them.
    figure_lines: &'l [String],
    prediction_count: usize,
    initial_state: Option<FigureAttributes>,
    /// The file name and SVG of each step's static image.
    static_images: Vec<(String, String)>,
    /// The number of the step that the thumbnail shows; `None` for the last step that has a figure.
    thumbnail_step: Option<usize>,
    /// The thumbnail, as SVG in the light and the dark theme.
    thumbnail: Option<[String; 2]>,
}

impl<'l> LessonRenderer<'l> {
    fn new(lesson_name: &'l str, glossary: &'l Glossary, thumbnail_step: Option<usize>) -> Self {
        Self {
            lesson_name,
            glossary,
            explained_terms: ExplainedTerms::default(),
            figure_lines: &[],
            prediction_count: 0,
            initial_state: None,
            static_images: Vec::new(),
            thumbnail_step,
            thumbnail: None,
        }
    }

    fn render_text(&mut self, markdown: &str) -> Markup {
        render(markdown, self.glossary, &mut self.explained_terms)
    }

    /// Renders one step as a `<section>`. `step_number` starts at 1.
    fn render_step(&mut self, step_number: usize, step: &'l LessonStep) -> Result<Markup, String> {
        let own_figure_lines = step.parts.iter().find_map(|part| match part {
            ContentPart::Block { kind: "figure", lines } => Some(lines.as_slice()),
            _ => None,
        });
        self.figure_lines = own_figure_lines.unwrap_or(self.figure_lines);
        let mut scene = LessonScene::from_lines(self.figure_lines)?;
        let body = self.render_body(&step.parts, &scene)?;
        let state = scene.to_attributes()?;
        let state_json = own_figure_lines.map(|_| json!(state).to_string());
        self.initial_state.get_or_insert(state);
        Ok(html! {
            section class="lesson-step" id=(anchor_id(&step.heading)) data-figure=[state_json] {
                h2 { (heading_text(&step.heading)) }
                (body)
                @if own_figure_lines.is_some() { (self.draw_static_image(step_number, scene.figure_mut())) }
            }
        })
    }

    fn render_body(&mut self, parts: &[ContentPart], scene: &LessonScene) -> Result<Markup, String> {
        let mut word_count = 0;
        let mut rendered = Vec::new();
        for part in parts {
            rendered.push(match part {
                ContentPart::Text(text) => {
                    let text = scene.fill_placeholders(text)?;
                    word_count += count_words(&text);
                    self.render_text(&text)
                }
                ContentPart::Block { kind, lines } => self.render_block(kind, lines)?,
            });
        }
        if word_count > MAX_STEP_WORDS {
            return Err(format!("{word_count} words are too many: the limit is {MAX_STEP_WORDS}"));
        }
        Ok(html! { @for part in rendered { (part) } })
    }

    fn render_block(&mut self, kind: &str, lines: &[String]) -> Result<Markup, String> {
        match kind {
            "predict" => {
                self.prediction_count += 1;
                Prediction::parse(lines)?.to_html(self.figure_lines, self.prediction_count)
            }
            "log" => lesson_scene::render_log(lines),
            "losses" => Ok(losses::render()),
            "stream" => Ok(render_stream_form(lines.first().map_or("", String::as_str))),
            _ => Ok(html! {}),
        }
    }

    /// Draws a step's static image, and the thumbnail if it shows this step. Returns the `<img>` element.
    fn draw_static_image(&mut self, step_number: usize, figure: &mut Figure) -> Markup {
        let (file, narration) = (format!("{}-{step_number}.svg", self.lesson_name), figure.narration());
        let mut shapes = Shapes::default();
        figure.paint(STATIC_IMAGE_SIZE, &mut shapes);
        let colours = palette::theme_colours(false);
        let image_svg = svg::render_svg(&shapes, STATIC_IMAGE_SIZE, &narration, SvgColours::Table(&colours));
        self.static_images.push((file.clone(), image_svg));
        if self.thumbnail_step.is_none_or(|step| step == step_number) {
            self.thumbnail = Some(pictures::draw_themed(figure, THUMBNAIL_SIZE));
        }
        html! {
            img class="still" src=(file) width=(STATIC_IMAGE_SIZE.width) height=(STATIC_IMAGE_SIZE.height) loading="lazy" alt=(narration);
        }
    }
}

/// Renders the `<ringside-figure>` element. The tag is written as raw text because the attribute names come
/// from the lesson, and maud only supports names that are known at compile time.
fn figure_element(attributes: &FigureAttributes) -> Markup {
    html! {
        (PreEscaped("<ringside-figure controls=\"time\""))
        @for (name, value) in attributes { " " (name) (PreEscaped("=\"")) (value) (PreEscaped("\"")) }
        (PreEscaped("></ringside-figure>"))
    }
}

/// Renders a form in which users can enter their own stream labels.
fn render_stream_form(labels: &str) -> Markup {
    html! {
        form class="stream" {
            label for="stream-labels" { "Your own labels" }
            input id="stream-labels" type="text" class="mono" spellcheck="false" autocomplete="off" value=(labels);
            p role="status" {}
        }
    }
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
