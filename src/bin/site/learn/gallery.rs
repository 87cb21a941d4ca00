//! All built-in scenarios by the question that each one answers, with a picture of its decisive moment.

use std::fmt::Write as _;

use ringside::sim::experiment::catalog;
use ringside::simulator::narration::ending;

use super::html::{escaped, name_of, paragraph};
use super::page_layout::{Frame, Head};
use super::source::{Part, Source};
use crate::pictures::{self, Moment};

/// The file's name in `learn/`.
pub(super) const FILE: &str = "scenarios.html";

/// The questions, as `content/scenarios.md` has them.
#[derive(Debug)]
pub(super) struct Gallery {
    title: String,
    heading: String,
    description: String,
    lead: String,
    groups: Vec<Group>,
}

#[derive(Debug)]
struct Group {
    heading: String,
    questions: Vec<Question>,
}

/// What a scenario answers.
#[derive(Debug)]
pub(super) struct Question {
    pub(super) moment: Moment,
    pub(super) text: String,
    pub(super) answer: &'static str,
    /// What happens, in more words.
    pub(super) about: String,
}

impl Gallery {
    /// Reads the groups, with lines such as `- second-ghost at 4m30s`. The scenario's title is the question. After the time,
    /// `as NAME` shows that pod's ring, and `: WORDS` quotes what was said with these words.
    pub(super) fn read(source: &Source) -> Result<Self, String> {
        let says = |key| source.says(key).map(str::to_owned);
        let lead = source.lead.iter().filter_map(|part| match part {
            Part::Text(text) => Some(paragraph(text)),
            Part::Block { .. } => None,
        });
        let groups = source.steps.iter().map(|step| {
            let lines = step.parts.iter().flat_map(|part| match part {
                Part::Text(text) => text.lines(),
                Part::Block { .. } => "".lines(),
            });
            let questions = lines.filter(|line| !line.trim().is_empty()).map(Question::read);
            Ok(Group { heading: step.heading.clone(), questions: questions.collect::<Result<_, String>>()? })
        });
        Ok(Self {
            title: says("title")?,
            heading: says("heading")?,
            description: says("description")?,
            lead: lead.collect(),
            groups: groups.collect::<Result<_, String>>()?,
        })
    }

    /// All questions, in the order of the page.
    pub(super) fn questions(&self) -> impl Iterator<Item = &Question> {
        self.groups.iter().flat_map(|group| &group.questions)
    }

    /// The page.
    pub(super) fn page(&self, frame: &Frame) -> String {
        let mut main = format!(
            "<main class=\"gallery\" id=\"main\" tabindex=\"-1\"><h1>{}</h1>{}<nav aria-label=\"On this page\"><ul>",
            escaped(&self.heading),
            self.lead
        );
        for Group { heading, .. } in &self.groups {
            let _ = write!(main, "<li><a href=\"#{}\">{}</a></li>", name_of(heading), escaped(heading));
        }
        main.push_str("</ul></nav>");
        for Group { heading, questions } in &self.groups {
            let _ = write!(main, "<section id=\"{}\"><h2>{}</h2><ul>", name_of(heading), escaped(heading));
            questions.iter().for_each(|question| main += &question.html());
            main.push_str("</ul></section>");
        }
        main.push_str("</main>");
        let head = Head { file: FILE, title: &self.title, description: &self.description, scripts: &[] };
        frame.page(&head, &main)
    }
}

impl Question {
    fn read(line: &str) -> Result<Self, String> {
        let parts = line.strip_prefix("- ").and_then(|line| line.split_once(" at "));
        let (name, at) = parts.ok_or_else(|| format!("`{line}` is not a `- scenario at 1m` line"))?;
        let known = catalog::find(name).zip(ending::of(name));
        let (scenario, ending) = known.ok_or_else(|| format!("there is no scenario `{name}`"))?;
        let (at, says) = at.split_once(": ").map_or((at, None), |(at, words)| (at, Some(words.to_owned())));
        let (at, observer) = at.split_once(" as ").map_or((at, None), |(at, pod)| (at, Some(pod.to_owned())));
        let moment = Moment { scenario: name.to_owned(), at: at.to_owned(), observer, says };
        Ok(Self { moment, text: scenario.title, answer: ending.shown, about: scenario.about })
    }

    fn html(&self) -> String {
        format!(
            "<li><a href=\"../#/simulate?scenario={}\">{}<strong>{}</strong> <span>{}</span></a></li>",
            self.moment.scenario,
            pictures::in_list(&format!("../{}", pictures::card(&self.moment.scenario))),
            escaped(&self.text),
            escaped(self.answer)
        )
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    fn gallery() -> Gallery {
        let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("content/scenarios.md");
        let source = Source::parse(&std::fs::read_to_string(path).unwrap()).unwrap();
        Gallery::read(&source).unwrap()
    }

    #[test]
    fn every_scenario_answers_one_question() {
        let gallery = gallery();
        let mut asked = Vec::from_iter(gallery.questions().map(|question| &*question.moment.scenario));
        let mut all = Vec::from_iter(catalog::names());
        asked.sort_unstable();
        all.sort_unstable();
        assert_eq!(asked, all);
        assert!(gallery.questions().all(|question| question.text.ends_with('?')));
        assert!(gallery.description.contains(&format!("{} questions", all.len())), "{}", gallery.description);
    }

    #[test]
    fn a_line_that_names_no_scenario_is_refused() {
        assert!(Question::read("- nope at 1m").unwrap_err().contains("no scenario `nope`"));
        assert!(Question::read("Why?").unwrap_err().contains("Why?"));
    }

    #[test]
    fn a_card_leads_to_its_cluster_in_the_simulator() {
        let question = Question::read("- second-ghost at 4m").unwrap();
        let html = Question { text: "What is \"<ring>\"?".into(), ..question }.html();
        assert!(html.contains("href=\"../#/simulate?scenario=second-ghost\""), "{html}");
        assert!(html.contains("&lt;ring&gt;") && html.contains("loading=\"lazy\""), "{html}");
    }
}
