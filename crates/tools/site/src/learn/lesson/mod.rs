//! Builds one lesson: a text divided into steps, with figures under its paragraphs.

mod control;
mod entries;
mod example;
pub(super) mod explainer;
mod fate;
mod losses;
mod page;
mod prediction;
mod query_line;
pub(super) mod scene;
pub(super) mod steps;
#[cfg(test)]
mod tests;

use maud::Markup;
use steps::StepRenderer;

use super::source::LessonSource;

/// A lesson whose simulations have been run.
#[derive(Debug)]
pub(super) struct Lesson {
    /// The file name without its leading number.
    pub(super) name: String,
    /// The page's `<title>`, worded the way that users search for the topic.
    title: String,
    pub(super) heading: String,
    pub(super) description: String,
    /// The anchors and figures that are now on another page, each with that page.
    moved: Vec<(String, String)>,
    /// For each question, the index of the right choice and the number of choices.
    #[cfg(test)]
    pub(super) right_choices: Vec<(usize, usize)>,
    /// The Loki versions that the lesson applies to.
    loki_versions: String,
    takeaway: String,
    /// As they are written, with any `{#anchor}`.
    step_headings: Vec<String>,
    intro_html: Markup,
    steps_html: Markup,
}

impl Lesson {
    /// Builds a lesson, running every simulation in it. `file_stem` is a name such as
    /// `1-failed-to-fast-join`.
    pub(super) fn build(file_stem: &str, source: &LessonSource) -> Result<Self, String> {
        let name = file_stem.split_once('-').ok_or("its file begins with its number: `1-name.md`")?.1;
        let metadata = |key| source.required_field(key).map(str::to_owned);
        let moved = source.front_matter.get("moved").map(|line| parse_moves(line)).transpose()?;

        let mut renderer = StepRenderer::default();
        let intro_html = renderer.render_intro(&source.intro)?;
        let steps_html = renderer.render_steps(&source.steps)?;

        Ok(Self {
            name: name.to_owned(),
            title: metadata("title")?,
            heading: metadata("heading")?,
            description: metadata("description")?,
            moved: moved.unwrap_or_default(),
            #[cfg(test)]
            right_choices: renderer.right_choices,
            loki_versions: metadata("loki")?,
            takeaway: metadata("take home")?,
            step_headings: source.steps.iter().map(|step| step.heading.clone()).collect(),
            intro_html,
            steps_html,
        })
    }

    pub(super) fn file_name(&self) -> String {
        format!("{}.html", self.name)
    }
}

/// Parses a line such as `runbooks.html zones ?figure=pace; words.html ring`.
fn parse_moves(line: &str) -> Result<Vec<(String, String)>, String> {
    let mut moves = Vec::new();
    for group in line.split("; ") {
        let (page, names) = group.split_once(' ').ok_or("`moved` names a page, and then its anchors")?;
        moves.extend(names.split(' ').map(|name| (name.to_owned(), page.to_owned())));
    }
    Ok(moves)
}
