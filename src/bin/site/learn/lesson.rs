//! Builds one lesson: a text in steps, and the figure that follows along.

use std::fmt::Write as _;

use ringside::draw::geometry::Size;
use ringside::draw::palette;
use ringside::draw::scene::Scene as Shapes;
use ringside::draw::svg::{self, SvgColours};
use serde_json::Value;

use super::html::{ExplainedTerms, Glossary, anchor_id, escape_xml, heading_text, render};
use super::lesson_scene::{LessonScene, Prediction};
use super::page_layout::{PageHead, PageLayout};
use super::source::{ContentPart, LessonSource};
use super::{lesson_scene, losses};
use crate::pictures::{self, CARD_SIZE};

/// The word limit for one step. People don't read longer texts beside a figure.
const MAX_STEP_WORDS: usize = 80;
/// In CSS pixels.
const STILL_SIZE: Size = Size { width: 560.0, height: 520.0 };

/// A lesson whose simulations have been run.
#[derive(Debug)]
pub(super) struct Lesson {
    /// The file name without its leading number.
    pub(super) name: String,
    /// The title, worded the way that users search for it.
    pub(super) title: String,
    pub(super) heading: String,
    pub(super) description: String,
    pub(super) minutes: String,
    /// Whether the lesson is for on-call engineers during an incident.
    pub(super) is_urgent: bool,
    loki_versions: String,
    takeaway: String,
    lead: String,
    pub(super) step_headings: Vec<String>,
    content: String,
    /// The initial state of the figure.
    initial_state: Value,
    /// The file name and SVG of each still image, for print and for readers without JavaScript.
    pub(super) stills: Vec<(String, String)>,
    /// The step whose figure represents the lesson in the list; the last one unless the front matter has
    /// `picture`.
    cover_step: Option<usize>,
    /// That step's figure as SVG, in the light and the dark theme.
    pub(super) cover: Option<[String; 2]>,
}

impl Lesson {
    /// Builds a lesson, running every simulation in it. `file` is the file stem, such as
    /// `1-failed-to-fast-join`.
    pub(super) fn build(file: &str, source: &LessonSource, glossary: &Glossary) -> Result<Self, String> {
        let name = file.split_once('-').ok_or("its file begins with its number: `1-name.md`")?.1;
        let metadata = |key| source.required_field(key).map(str::to_owned);
        let mut explained = ExplainedTerms::default();
        let lead = source.lead.iter().filter_map(|part| match part {
            ContentPart::Text(text) => Some(render(text, glossary, &mut explained)),
            ContentPart::Block { .. } => None,
        });
        let mut lesson = Self {
            name: name.to_owned(),
            title: metadata("title")?,
            heading: metadata("heading")?,
            description: metadata("description")?,
            minutes: metadata("minutes")?,
            is_urgent: source.front_matter.contains_key("urgent"),
            loki_versions: metadata("loki")?,
            takeaway: metadata("take home")?,
            lead: lead.collect(),
            step_headings: Vec::new(),
            content: String::new(),
            initial_state: Value::Null,
            stills: Vec::new(),
            cover_step: source
                .front_matter
                .get("picture")
                .map(|step| step.parse())
                .transpose()
                .map_err(|_| "`picture` is the number of a step, such as 2".to_owned())?,
            cover: None,
        };
        if !(4..=7).contains(&source.steps.len()) {
            return Err(format!("a lesson needs 4 to 7 steps, not {}", source.steps.len()));
        }
        // A step without a figure continues with the previous one.
        let mut figure: Vec<String> = Vec::new();
        let mut predictions = 0;
        for step in &source.steps {
            let own_figure = step.parts.iter().find_map(|part| match part {
                ContentPart::Block { kind: "figure", lines } => Some(lines),
                _ => None,
            });
            if let Some(own_figure) = own_figure {
                figure.clone_from(own_figure);
            }
            let mut add_step = || {
                let mut scene = LessonScene::from_lines(&figure)?;
                let mut body = String::new();
                let mut word_count = 0;
                for part in &step.parts {
                    match part {
                        ContentPart::Text(text) => {
                            let text = scene.fill_placeholders(text)?;
                            word_count += count_words(&text);
                            body += &render(&text, glossary, &mut explained);
                        }
                        ContentPart::Block { kind: "predict", lines } => {
                            predictions += 1;
                            body += &Prediction::parse(lines)?.to_html(&figure, predictions)?;
                        }
                        ContentPart::Block { kind: "log", lines } => {
                            body += &lesson_scene::render_log(lines)?
                        }
                        ContentPart::Block { kind: "losses", .. } => body += &losses::render(),
                        ContentPart::Block { kind: "stream", lines } => {
                            body += &stream_form(lines.first().map_or("", |line| line))
                        }
                        ContentPart::Block { .. } => {}
                    }
                }
                if word_count > MAX_STEP_WORDS {
                    return Err(format!("{word_count} words are too many: the limit is {MAX_STEP_WORDS}"));
                }
                lesson.push_step(&step.heading, own_figure.is_some(), &mut scene, &body)
            };
            add_step().map_err(|message| format!("step \"{}\": {message}", step.heading))?;
        }
        if predictions == 0 {
            return Err("the lesson has no prediction".into());
        }
        if lesson.cover.is_none() {
            return Err("the step that `picture` names has no figure of its own".into());
        }
        lesson.content += &explained.render_popovers(glossary);
        Ok(lesson)
    }

    fn push_step(
        &mut self,
        heading: &str,
        has_figure: bool,
        scene: &mut LessonScene,
        body: &str,
    ) -> Result<(), String> {
        let state = scene.to_attributes()?;
        if self.initial_state.is_null() {
            self.initial_state = state.clone();
        }
        let mut figure = String::new();
        let mut attribute = String::new();
        if has_figure {
            let (file, sentence) = (
                format!("{}-{}.svg", self.name, self.step_headings.len() + 1),
                scene.figure_mut().narration(),
            );
            let mut shapes = Shapes::default();
            scene.figure_mut().paint(STILL_SIZE, &mut shapes);
            let still = svg::render_svg(
                &shapes,
                STILL_SIZE,
                &sentence,
                SvgColours::Table(&palette::theme_colours(false)),
            );
            attribute = format!(" data-figure=\"{}\"", escape_xml(&state.to_string()));
            figure = format!(
                "<img class=\"still\" src=\"{file}\" width=\"560\" height=\"520\" loading=\"lazy\" alt=\"{}\">",
                escape_xml(&sentence)
            );
            self.stills.push((file, still));
            if self.cover_step.is_none_or(|step| step == self.step_headings.len() + 1) {
                self.cover = Some(pictures::draw_themed(scene.figure_mut(), CARD_SIZE));
            }
        }
        let _ = write!(
            self.content,
            "<section class=\"lesson-step\" id=\"{}\"{attribute}><h2>{}</h2>{body}{figure}</section>",
            anchor_id(heading),
            escape_xml(heading_text(heading))
        );
        self.step_headings.push(heading.to_owned());
        Ok(())
    }

    /// Renders the page of the lesson at `index` in `lessons`.
    pub(super) fn render_page(&self, layout: &PageLayout, index: usize, lessons: &[Self]) -> String {
        let state = self.initial_state.as_object().into_iter().flatten();
        let attributes = state
            .map(|(name, value)| format!(" {name}=\"{}\"", escape_xml(value.as_str().unwrap_or_default())));
        let next = match lessons.get(index + 1) {
            Some(next) => {
                format!(
                    "<a class=\"next\" href=\"{}.html\">Next: {}</a>",
                    next.name,
                    escape_xml(&next.heading)
                )
            }
            None => "<a class=\"next\" href=\"../#/simulate\">Now break a cluster of your own</a>".into(),
        };
        let main = format!(
            "<main class=\"lesson\" id=\"main\" tabindex=\"-1\" data-lesson=\"{}\"><header><p \
             class=\"note\">Lesson {} of {} · {} minutes</p><h1>{}</h1>{}</header><div \
             class=\"beside\"><ringside-figure controls=\"time\"{}></ringside-figure><p class=\"note\"><a \
             href=\"words.html#the-picture\">What the picture shows</a></p></div>{}<footer><p \
             class=\"take-home\">{}</p><p class=\"note\">Applies to {}. <a \
             href=\"words.html\">Glossary</a></p>{next}</footer></main>",
            self.name,
            index + 1,
            lessons.len(),
            escape_xml(&self.minutes),
            escape_xml(&self.heading),
            self.lead,
            attributes.collect::<String>(),
            self.content,
            escape_xml(&self.takeaway),
            escape_xml(&self.loki_versions),
        );
        let file = format!("{}.html", self.name);
        let head = PageHead {
            file: &file,
            title: &self.title,
            description: &self.description,
            scripts: &["ringside.js", "lesson.js"],
        };
        layout.render_page(&head, &main)
    }
}

/// A form in which readers can enter their own stream labels.
fn stream_form(labels: &str) -> String {
    format!(
        "<form class=\"stream\"><label for=\"stream-labels\">Your own labels</label><input id=\"stream-labels\" type=\"text\" class=\"mono\" \
         spellcheck=\"false\" autocomplete=\"off\" value=\"{}\"><p role=\"status\"></p></form>",
        escape_xml(labels)
    )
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
