//! The block `ringside-predict`: a question that readers answer before the run does.

use ringside_simulator::share::RunLink;
use serde_json::{Value, json};

use super::schedule::Script;
use super::syntax::{self, Line};
use super::{BlockError, Draft, FigureBlock, Review, Schedule, resolve_options};
use crate::{Figure, FigureProbe};

#[derive(Debug, Clone)]
pub struct Quiz {
    pub question: String,
    /// The lines between the question and the choices.
    head: FigureBlock,
    pub choices: Vec<QuizChoice>,
}

#[derive(Debug, Clone)]
pub struct QuizChoice {
    /// The answer that makes this choice right: a word, or a range of numbers such as `5..25`.
    expected: String,
    /// The cluster that this choice is about, in place of the figure and the quiz's actions.
    pub scene: Option<FigureBlock>,
    pub text: String,
    pub explanation: String,
}

impl Quiz {
    /// Parses the question, then `button`, `ask`, `do` and `wait` lines, then the choices. A choice is
    /// `- ANSWER: TEXT` or `- ANSWER in SCENARIO at TIME: TEXT`, with its explanation in the lines below.
    pub fn parse(text: &str) -> Result<Self, BlockError> {
        let (quiz, errors) = Self::read(text)?;
        errors.into_iter().next().map_or(Ok(quiz), Err)
    }

    /// All its mistakes. `figure` is the run that it asks about, if that is known.
    pub fn review(text: &str, figure: Option<&RunLink>) -> Review {
        let (quiz, mut errors) = match Self::read(text) {
            Ok(read) => read,
            Err(error) => return Review { errors: vec![error], ..Review::default() },
        };
        // Any cluster shows which words are no action.
        let any_cluster = || resolve_options(&|_| None, None).map(|spec| spec.shared);
        let mut review = match figure.cloned().map_or_else(any_cluster, Ok) {
            Ok(link) => quiz.review_with(link, figure.is_some()),
            Err(error) => Review { errors: vec![error], ..Review::default() },
        };
        review.errors.append(&mut errors);
        review.errors.sort_by_key(BlockError::line);
        review
    }

    /// Also returns the errors of the lines that it left out.
    fn read(text: &str) -> Result<(Self, Vec<BlockError>), BlockError> {
        let lines = syntax::numbered_lines(text);
        let first = lines
            .iter()
            .position(|(_, line)| !syntax::is_blank(line))
            .ok_or(BlockError::Missing("a question"))?;
        let mut errors = Vec::new();
        let (entries, choice_lines) = syntax::read_entries(&lines[first + 1..], &mut errors);
        let Draft { block: head, mut errors, .. } =
            Draft::from_entries(entries, "button, ask, do, wait", errors);

        let mut choices: Vec<QuizChoice> = Vec::new();
        let mut written_count = 0;
        for line @ (_, text) in choice_lines {
            let is_indented = syntax::indent(text) > syntax::indent(choice_lines[0].1);
            match (syntax::list_item(text), choices.last_mut()) {
                (Some(item), _) if !is_indented => {
                    written_count += 1;
                    match QuizChoice::parse(*line, item) {
                        Ok(choice) => choices.push(choice),
                        Err(error) => errors.push(error),
                    }
                }
                _ if !is_indented && syntax::is_blank(text) => {}
                _ if !is_indented
                    && ["do:", "wait:", "ask:", "button:"]
                        .iter()
                        .any(|key| text.trim_start().starts_with(key)) =>
                {
                    errors.push(BlockError::in_line(*line, "Put this line before the choices."));
                }
                (_, Some(choice)) => choice.explanation.extend([text.trim(), " "]),
                (_, None) => {}
            }
        }
        if written_count < 2 {
            errors.push(BlockError::Missing("two choices such as “- ACTIVE: It stays ACTIVE”"));
        }
        Ok((Self { question: lines[first].1.trim().to_owned(), head, choices }, errors))
    }

    pub fn button(&self) -> String {
        self.head.get("button").unwrap_or_else(|| "See".into())
    }

    /// The question to the run.
    pub fn ask(&self) -> String {
        self.head.get("ask").unwrap_or_default()
    }

    /// What happens before that, as in the attribute `do`.
    pub fn actions(&self) -> &str {
        &self.head.actions
    }

    /// Finds what would keep this figure from answering, without changing it.
    pub fn check(&self, figure: &Figure) -> Result<(), BlockError> {
        let link = RunLink { at: figure.now(), ..RunLink::new(figure.branch().scenario()) };
        self.review_with(link, true).errors.into_iter().next().map_or(Ok(()), Err)
    }

    fn review_with(&self, mut link: RunLink, is_its_cluster: bool) -> Review {
        let mut review = Review::default();
        review.errors.extend(match self.head.entry("ask") {
            Some(ask) => ask.value().parse::<FigureProbe>().err().map(|error| ask.error(error.to_string())),
            None => Some(BlockError::Missing("a line “ask: …”")),
        });
        for scene in self.choices.iter().filter_map(|choice| choice.scene.as_ref()) {
            if scene.scenario_file().is_none() {
                let error = resolve_options(&|key| scene.get(key), None).err();
                review.errors.extend(error.map(|error| scene.locate(error)));
            }
        }
        match Script::default().schedule(self.actions(), &mut link) {
            Ok(Schedule { mistakes, warnings, .. }) => {
                if is_its_cluster && mistakes.is_empty() {
                    review.warnings = warnings;
                }
                let certain = mistakes.into_iter().filter(|it| is_its_cluster || !it.depends_on_cluster);
                review.errors.extend(certain.map(|mistake| mistake.error));
            }
            Err(error) => review.errors.push(error),
        }
        review
    }

    /// The form in which `public/scripts/predict.js` reads it.
    pub fn to_json(&self) -> Value {
        let choices = self.choices.iter().map(|QuizChoice { expected, scene, text, explanation }| {
            json!({ "is": expected, "scene": scene.as_ref().map(FigureBlock::attributes), "text": text, "explanation": explanation })
        });
        json!({
            "question": self.question,
            "button": self.button(),
            "ask": self.ask(),
            "actions": self.actions(),
            "choices": choices.collect::<Value>(),
        })
    }
}

impl QuizChoice {
    fn parse(line: Line<'_>, item: &str) -> Result<Self, BlockError> {
        let invalid =
            || BlockError::in_line(line, "Write “- ANSWER: TEXT”, or “- ANSWER in SCENARIO at TIME: TEXT”.");
        let (claim, text) = item.split_once(':').ok_or_else(invalid)?;
        let claim = syntax::unquote(claim.trim());
        let mut choice = Self {
            expected: claim.clone(),
            scene: None,
            text: syntax::unquote(syntax::strip_comment(text, true)),
            explanation: String::new(),
        };
        if let Some((expected, place)) = claim.split_once(" in ") {
            let (scenario, at) = place.split_once(" at ").ok_or_else(invalid)?;
            let lines = [(line.0, &*format!("scenario: {scenario}")), (line.0, &*format!("t: {at}"))];
            choice.scene = Some(FigureBlock::from_lines(&lines, "scenario, t")?);
            expected.clone_into(&mut choice.expected);
        }
        Ok(choice)
    }

    /// Whether the run's answer makes this choice right.
    pub fn holds(&self, answer: &str) -> bool {
        crate::claim::holds(&self.expected, answer)
    }
}
