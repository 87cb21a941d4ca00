//! The gallery page: all built-in scenarios, each listed with the question that it answers and its lanes.

use maud::{Markup, html};
use ringside_engine::sim::experiment::catalog;
use ringside_simulator::narration::ending;

use super::html::{anchor_id, render_plain};
use super::page_layout::{PageHead, PageLayout};
use super::source::{LessonSource, texts};
use crate::pictures::{self, ScenarioPreview};

/// The file name of the gallery page in `learn/`.
pub(super) const GALLERY_FILE: &str = "scenarios.html";

/// The content of the gallery page, parsed from `content/scenarios.md`.
#[derive(Debug)]
pub(super) struct Gallery {
    title: String,
    heading: String,
    description: String,
    intro_html: Markup,
    /// The scenarios to begin with. They are also in their groups.
    featured: Vec<ScenarioQuestion>,
    groups: Vec<QuestionGroup>,
}

#[derive(Debug)]
struct QuestionGroup {
    heading: String,
    questions: Vec<ScenarioQuestion>,
}

/// The question that a scenario answers.
#[derive(Debug)]
pub(super) struct ScenarioQuestion {
    pub(super) preview: ScenarioPreview,
    pub(super) text: String,
    /// A one-line answer to the question.
    pub(super) answer: &'static str,
    /// A longer description of what happens.
    pub(super) description: String,
}

impl Gallery {
    /// Builds the gallery from its Markdown source. Each heading starts a group, with one line per scenario,
    /// such as `- second-ghost at 4m30s`. The scenario's title is used as the question.
    /// After the time, `as NAME` selects the pod whose ring is drawn.
    pub(super) fn from_source(source: &LessonSource) -> Result<Self, String> {
        let metadata = |key| source.required_field(key).map(str::to_owned);
        let groups = source.steps.iter().map(|step| {
            let lines = texts(&step.parts).flat_map(str::lines);
            let questions = lines.filter(|line| !line.trim().is_empty()).map(ScenarioQuestion::parse);
            Ok(QuestionGroup {
                heading: step.heading.clone(),
                questions: questions.collect::<Result<_, String>>()?,
            })
        });
        let featured = source.required_field("featured")?.split(", ");
        Ok(Self {
            title: metadata("title")?,
            heading: metadata("heading")?,
            description: metadata("description")?,
            intro_html: html! { @for text in texts(&source.intro) { (render_plain(text)) } },
            featured: featured
                .map(|name| ScenarioQuestion::parse(&format!("- {name} at 0s")))
                .collect::<Result<_, _>>()?,
            groups: groups.collect::<Result<_, String>>()?,
        })
    }

    /// All questions, in the order of the page.
    pub(super) fn questions(&self) -> impl Iterator<Item = &ScenarioQuestion> {
        self.groups.iter().flat_map(|group| &group.questions)
    }

    pub(super) fn render_page(&self, layout: &PageLayout) -> String {
        let main_html = html! {
            main class="gallery" id="main" tabindex="-1" {
                h1 { (self.heading) }
                (self.intro_html)
                ul class="featured" aria-label="Start with these" { @for question in &self.featured { (question.to_html()) } }
                nav aria-label="On this page" {
                    ul {
                        @for group in &self.groups { li { a href={ "#" (anchor_id(&group.heading)) } { (group.heading) } } }
                    }
                }
                @for group in &self.groups {
                    section id=(anchor_id(&group.heading)) {
                        h2 { (group.heading) }
                        ul { @for question in &group.questions { (question.to_html()) } }
                    }
                }
            }
        };
        let head = PageHead {
            file: GALLERY_FILE,
            title: &self.title,
            description: &self.description,
            assets: &["lists.css"],
        };
        layout.render_page(&head, &main_html)
    }
}

impl ScenarioQuestion {
    fn parse(line: &str) -> Result<Self, String> {
        let parts = line.strip_prefix("- ").and_then(|line| line.split_once(" at "));
        let (name, at) = parts.ok_or_else(|| format!("`{line}` is not a `- scenario at 1m` line"))?;
        let found = catalog::find(name).zip(ending::for_scenario(name));
        let (scenario, ending) = found.ok_or_else(|| format!("there is no scenario `{name}`"))?;
        let (at, observer) = at.split_once(" as ").map_or((at, None), |(at, pod)| (at, Some(pod.to_owned())));
        let preview = ScenarioPreview { scenario: name.to_owned(), time: at.to_owned(), observer };
        Ok(Self { preview, text: scenario.title, answer: ending.shown, description: scenario.about })
    }

    fn to_html(&self) -> Markup {
        let scenario = &self.preview.scenario;
        html! {
            li {
                a href={ "../#/simulate?scenario=" (scenario) } {
                    strong { (self.text) } " " span { (self.answer) }
                    (pictures::lanes_html(scenario))
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    fn gallery() -> Gallery {
        let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../content/scenarios.md");
        let source = LessonSource::parse(&std::fs::read_to_string(path).unwrap()).unwrap();
        Gallery::from_source(&source).unwrap()
    }

    #[test]
    fn every_scenario_answers_one_question() {
        let gallery = gallery();
        let mut listed: Vec<_> = gallery.questions().map(|question| &*question.preview.scenario).collect();
        let mut all_names: Vec<_> = catalog::names().collect();
        listed.sort_unstable();
        all_names.sort_unstable();
        assert_eq!(listed, all_names);
        assert_eq!(gallery.featured.len(), 6);
        assert!(gallery.questions().all(|question| question.text.ends_with('?')));
        assert!(
            gallery.description.contains(&format!("{} questions", all_names.len())),
            "{}",
            gallery.description
        );
    }

    #[test]
    fn a_line_without_a_known_scenario_is_rejected() {
        assert!(ScenarioQuestion::parse("- nope at 1m").unwrap_err().contains("no scenario `nope`"));
        assert!(ScenarioQuestion::parse("Why?").unwrap_err().contains("Why?"));
    }

    #[test]
    fn a_card_links_to_its_scenario_in_the_simulator() {
        let question = ScenarioQuestion::parse("- second-ghost at 4m").unwrap();
        let html = ScenarioQuestion { text: "What is \"<ring>\"?".into(), ..question }.to_html().0;
        assert!(html.contains("href=\"../#/simulate?scenario=second-ghost\""), "{html}");
        assert!(html.contains("&lt;ring&gt;") && html.contains("loading=\"lazy\""), "{html}");
    }
}
