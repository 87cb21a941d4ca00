//! One lesson: a text in steps, and the figure that follows it.

use std::fmt::Write as _;

use ringside::draw::geometry::Size;
use ringside::draw::palette;
use ringside::draw::scene::Scene as Shapes;
use ringside::draw::svg::{self, Colours};
use serde_json::Value;

use super::html::{Explained, Words, escaped, name_of, render, title_of};
use super::lesson_scene::{Prediction, Scene};
use super::page_layout::{Frame, Head};
use super::source::{Part, Source};
use super::{lesson_scene, losses};
use crate::pictures::{self, CARD};

/// The most words of a lesson. People don't read longer texts beside a figure.
const MOST_WORDS: usize = 80;
/// In CSS pixels.
const STILL: Size = Size { width: 560.0, height: 520.0 };

/// A lesson whose clusters have been run.
#[derive(Debug)]
pub(super) struct Lesson {
    /// Its file's name without the number before it.
    pub(super) name: String,
    /// The title, as people search for it.
    pub(super) title: String,
    pub(super) heading: String,
    pub(super) description: String,
    pub(super) minutes: String,
    /// Whether it is for people on call.
    pub(super) is_urgent: bool,
    loki: String,
    take_home: String,
    lead: String,
    /// Their headings.
    pub(super) steps: Vec<String>,
    content: String,
    /// The state that the figure begins in.
    first: Value,
    /// File names and pictures, for print and readers without JavaScript.
    pub(super) stills: Vec<(String, String)>,
    /// The step whose figure stands for the lesson in the list; the last one if its head doesn't say.
    cover_step: Option<usize>,
    /// That figure, by day and in dark pages.
    pub(super) cover: Option<[String; 2]>,
}

impl Lesson {
    /// Runs every cluster of a text; `file` is such as `1-failed-to-fast-join`.
    pub(super) fn run(file: &str, source: &Source, words: &Words) -> Result<Self, String> {
        let name = file.split_once('-').ok_or("its file begins with its number: `1-name.md`")?.1;
        let says = |key| source.says(key).map(str::to_owned);
        let mut explained = Explained::default();
        let lead = source.lead.iter().filter_map(|part| match part {
            Part::Text(text) => Some(render(text, words, &mut explained)),
            Part::Block { .. } => None,
        });
        let mut lesson = Self {
            name: name.to_owned(),
            title: says("title")?,
            heading: says("heading")?,
            description: says("description")?,
            minutes: says("minutes")?,
            is_urgent: source.head.contains_key("urgent"),
            loki: says("loki")?,
            take_home: says("take home")?,
            lead: lead.collect(),
            steps: Vec::new(),
            content: String::new(),
            first: Value::Null,
            stills: Vec::new(),
            cover_step: source
                .head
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
            let own = step.parts.iter().find_map(|part| match part {
                Part::Block { kind: "figure", lines } => Some(lines),
                _ => None,
            });
            if let Some(own) = own {
                figure.clone_from(own);
            }
            let mut add = || {
                let mut scene = Scene::open(&figure)?;
                let mut body = String::new();
                let mut count = 0;
                for part in &step.parts {
                    match part {
                        Part::Text(text) => {
                            let text = scene.fill(text)?;
                            count += words_in(&text);
                            body += &render(&text, words, &mut explained);
                        }
                        Part::Block { kind: "predict", lines } => {
                            predictions += 1;
                            body += &Prediction::read(lines)?.html(&figure, predictions)?;
                        }
                        Part::Block { kind: "log", lines } => body += &lesson_scene::lines_of_log(lines)?,
                        Part::Block { kind: "losses", .. } => body += &losses::html(),
                        Part::Block { kind: "stream", lines } => {
                            body += &stream(lines.first().map_or("", |line| line))
                        }
                        Part::Block { .. } => {}
                    }
                }
                if count > MOST_WORDS {
                    return Err(format!("{count} words are too many: the limit is {MOST_WORDS}"));
                }
                lesson.add(&step.heading, own.is_some(), &mut scene, &body)
            };
            add().map_err(|what| format!("step \"{}\": {what}", step.heading))?;
        }
        if predictions == 0 {
            return Err("the lesson has no prediction".into());
        }
        if lesson.cover.is_none() {
            return Err("the step that `picture` names has no figure of its own".into());
        }
        lesson.content += &explained.meanings(words);
        Ok(lesson)
    }

    fn add(&mut self, heading: &str, has_figure: bool, scene: &mut Scene, body: &str) -> Result<(), String> {
        let state = scene.state()?;
        if self.first.is_null() {
            self.first = state.clone();
        }
        let mut figure = String::new();
        let mut attribute = String::new();
        if has_figure {
            let (file, sentence) =
                (format!("{}-{}.svg", self.name, self.steps.len() + 1), scene.figure().sentence());
            let mut shapes = Shapes::default();
            scene.figure().paint(STILL, &mut shapes);
            let still = svg::write(&shapes, STILL, &sentence, Colours::Table(&palette::of_theme(false)));
            attribute = format!(" data-figure=\"{}\"", escaped(&state.to_string()));
            figure = format!(
                "<img class=\"still\" src=\"{file}\" width=\"560\" height=\"520\" loading=\"lazy\" alt=\"{}\">",
                escaped(&sentence)
            );
            self.stills.push((file, still));
            if self.cover_step.is_none_or(|step| step == self.steps.len() + 1) {
                self.cover = Some(pictures::draw(scene.figure(), CARD));
            }
        }
        let _ = write!(
            self.content,
            "<section class=\"lesson-step\" id=\"{}\"{attribute}><h2>{}</h2>{body}{figure}</section>",
            name_of(heading),
            escaped(title_of(heading))
        );
        self.steps.push(heading.to_owned());
        Ok(())
    }

    /// The page, one of `all`.
    pub(super) fn page(&self, frame: &Frame, place: usize, all: &[Self]) -> String {
        let state = self.first.as_object().into_iter().flatten();
        let attributes =
            state.map(|(name, value)| format!(" {name}=\"{}\"", escaped(value.as_str().unwrap_or_default())));
        let next = match all.get(place + 1) {
            Some(next) => {
                format!("<a class=\"next\" href=\"{}.html\">Next: {}</a>", next.name, escaped(&next.heading))
            }
            None => "<a class=\"next\" href=\"../#/simulate\">Now break a cluster of your own</a>".into(),
        };
        let main = format!(
            "<main class=\"lesson\" id=\"main\" tabindex=\"-1\" data-lesson=\"{}\"><header><p \
             class=\"note\">Lesson {} of {} \u{b7} {} minutes</p><h1>{}</h1>{}</header><div \
             class=\"beside\"><ringside-figure controls=\"time\"{}></ringside-figure><p class=\"note\"><a \
             href=\"words.html#the-picture\">What the picture shows</a></p></div>{}<footer><p \
             class=\"take-home\">{}</p><p class=\"note\">Applies to {}. <a \
             href=\"words.html\">Glossary</a></p>{next}</footer></main>",
            self.name,
            place + 1,
            all.len(),
            escaped(&self.minutes),
            escaped(&self.heading),
            self.lead,
            attributes.collect::<String>(),
            self.content,
            escaped(&self.take_home),
            escaped(&self.loki),
        );
        let file = format!("{}.html", self.name);
        let head = Head {
            file: &file,
            title: &self.title,
            description: &self.description,
            scripts: &["ringside.js", "lesson.js"],
        };
        frame.page(&head, &main)
    }
}

/// A field for the reader's own labels.
fn stream(labels: &str) -> String {
    format!(
        "<form class=\"stream\"><label for=\"stream-labels\">Your own labels</label><input id=\"stream-labels\" type=\"text\" class=\"mono\" \
         spellcheck=\"false\" autocomplete=\"off\" value=\"{}\"><p role=\"status\"></p></form>",
        escaped(labels)
    )
}

/// Counts the words of a text without its code blocks.
fn words_in(markdown: &str) -> usize {
    let prose = markdown.split("```").step_by(2);
    prose.flat_map(str::split_whitespace).filter(|word| word.contains(char::is_alphanumeric)).count()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn code_is_not_counted_as_text() {
        assert_eq!(words_in("one two \u{2013} three\n```sh\nfour five\n```\nsix"), 4);
    }
}
