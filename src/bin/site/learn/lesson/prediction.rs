//! Questions that the reader answers before the figure does. The right answer comes from running the figure at
//! build time.

use std::fmt::Write as _;

use maud::{Markup, html};
use ringside::base::go::duration;
use serde_json::json;

use super::explainer::Explainer;
use super::scene::LessonScene;
use crate::learn::html::{render_inline, render_plain};
use crate::learn::source::split_key_value;

/// What a question is about.
#[derive(Clone, Copy)]
pub(super) enum Subject<'s> {
    /// The lines of a `figure` block.
    Figure(&'s [String]),
    Explainer(&'s Explainer),
}

/// A multiple-choice question that the user answers before the simulation shows the result.
#[derive(Debug, Default)]
pub(super) struct Prediction {
    question: String,
    button_label: String,
    /// The probe whose result decides the correct choice, from the `ask` line.
    probe: String,
    /// The `do` and `wait` actions that run before the probe is evaluated, as key and value.
    actions: Vec<(String, String)>,
    choices: Vec<Choice>,
}

#[derive(Debug)]
struct Choice {
    /// The probe result that makes this choice correct: a word, or a range of numbers such as `5..25`.
    expected: String,
    /// The `figure` lines for this choice, if it is checked against its own scenario instead of the step's
    /// scene.
    scene_lines: Option<Vec<String>>,
    text: String,
    explanation: String,
}

/// Whether a probe's result equals `expected`, or lies in it if `expected` is an inclusive range such as
/// `5..25`.
fn answer_matches(expected: &str, answer: &str) -> bool {
    let range = expected.split_once("..").and_then(|(from, to)| Some((from.parse().ok()?, to.parse().ok()?)));
    match (range, answer.parse::<f64>()) {
        (Some((from, to)), Ok(answer)) => (from..=to).contains(&answer),
        _ => expected == answer,
    }
}

impl Prediction {
    /// Parses a `predict` block: the question, then `button`, `ask`, `do` and `wait` lines, then the choices.
    /// A choice is `- expected: text` or `- expected in scenario at time: text`, with its explanation in the
    /// lines below.
    pub(super) fn parse(lines: &[String]) -> Result<Self, String> {
        let mut lines = lines.iter().filter(|line| !line.trim().is_empty());
        let question = lines.next().ok_or("a prediction begins with its question")?.clone();
        let mut prediction = Self { question, button_label: "See".into(), ..Self::default() };
        for line in lines {
            if let Some(choice) = line.strip_prefix("- ") {
                let (expected, text) = split_key_value(choice)?;
                let (expected, scene_lines) = match expected.split_once(" in ") {
                    Some((expected, location)) => {
                        let (scenario, at) =
                            location.split_once(" at ").ok_or("`in SCENARIO at TIME` has no time")?;
                        let lines = [&format!("scenario: {scenario}"), &format!("t: {at}"), "show: pods"];
                        (expected, Some(lines.map(str::to_owned).into()))
                    }
                    None => (expected, None),
                };
                let (expected, text) = (expected.to_owned(), text.to_owned());
                prediction.choices.push(Choice { expected, scene_lines, text, explanation: String::new() });
            } else if let Some(choice) = prediction.choices.last_mut() {
                let _ = write!(choice.explanation, "{} ", line.trim());
            } else {
                let (key, value) = split_key_value(line)?;
                match key {
                    "button" => value.clone_into(&mut prediction.button_label),
                    "ask" => value.clone_into(&mut prediction.probe),
                    "do" | "wait" => prediction.actions.push((key.to_owned(), value.to_owned())),
                    _ => return Err(format!("a prediction can't have a line `{key}`")),
                }
            }
        }
        Ok(prediction)
    }

    /// Runs the figure, and returns the index of the correct choice. Fails unless exactly one choice is
    /// correct.
    pub(super) fn correct_choice(&self, subject: Subject<'_>) -> Result<usize, String> {
        let run_and_probe = |subject: Subject<'_>| match subject {
            Subject::Figure(lines) => {
                let mut scene = LessonScene::from_lines(lines)?;
                self.actions.iter().try_for_each(|(key, value)| scene.apply_action(key, value))?;
                scene.evaluate_probe(&self.probe)
            }
            Subject::Explainer(explainer) => {
                explainer.answer_after(self.actions.iter().map(|(_, change)| change))
            }
        };
        // Choices without a scene of their own share one run.
        let shared_answer = if self.choices.iter().all(|choice| choice.scene_lines.is_some()) {
            None
        } else {
            Some(run_and_probe(subject)?)
        };
        let answer_for = |choice: &Choice| match (&choice.scene_lines, &shared_answer) {
            (None, Some(answer)) => Ok(answer.clone()),
            (own_scene, _) => run_and_probe(own_scene.as_deref().map_or(subject, Subject::Figure)),
        };
        let answers = self.choices.iter().map(answer_for).collect::<Result<Vec<_>, String>>()?;
        let is_correct = |index: &usize| answer_matches(&self.choices[*index].expected, &answers[*index]);
        let correct: Vec<_> = (0..answers.len()).filter(is_correct).collect();
        match correct[..] {
            [index] => Ok(index),
            _ => Err(format!(
                "`{}`: {} choices are right, the run answers {answers:?}",
                self.question,
                correct.len()
            )),
        }
    }

    /// Renders the question as a form, followed by the answer for browsers without JavaScript. `number` makes
    /// the radio group's name unique on the page.
    pub(super) fn to_html(&self, correct_index: usize, number: usize) -> Result<Markup, String> {
        let correct = &self.choices[correct_index];
        Ok(html! {
            form class="predict" data-plan=(self.plan_json()?) {
                fieldset {
                    legend { (render_inline(&self.question)) }
                    @for choice in &self.choices {
                        label { input type="radio" name={ "predict-" (number) }; " " span { (render_inline(&choice.text)) } }
                        div class="reason" hidden { (render_plain(&choice.explanation)) }
                    }
                }
                p class="row" { button type="submit" class="primary" disabled { (self.button_label) } }
                p role="status" {}
            }
            details class="answer" {
                summary { "Show the answer" }
                p { strong { (render_inline(&correct.text)) "." } }
                (render_plain(&correct.explanation))
            }
        })
    }

    pub(super) fn choice_count(&self) -> usize {
        self.choices.len()
    }

    /// The JSON that `predict.js` needs to run the prediction and to check each choice.
    fn plan_json(&self) -> Result<String, String> {
        let mut choices_json = Vec::new();
        for choice in &self.choices {
            let scene_attributes = choice
                .scene_lines
                .as_deref()
                .map(|lines| LessonScene::from_lines(lines)?.to_attributes())
                .transpose()?;
            choices_json.push(json!({ "is": choice.expected, "scene": scene_attributes }));
        }
        let action_values = |kind: &str| {
            let actions = self.actions.iter().filter(|(key, _)| key == kind);
            actions.map(|(_, value)| value.clone()).collect::<Vec<_>>()
        };
        let total_wait = action_values("wait")
            .iter()
            .filter_map(|wait| duration::parse(wait).ok())
            .sum::<std::time::Duration>();
        let plan = json!({ "ask": self.probe, "do": action_values("do"), "wait": total_wait.as_secs_f64(), "claims": choices_json });
        Ok(plan.to_string())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lines(text: &str) -> Vec<String> {
        text.lines().map(str::to_owned).collect()
    }

    #[test]
    fn the_run_must_confirm_exactly_one_choice() {
        let text = "Queries?\nask: queries\ndo: {\"kill\": {\"pod\": \"ingester-1\"}}\n- works: all\n  Why.\n- works, no spare: barely\n";
        let scene = lines("scenario: six-ingesters\nt: 61s");
        let prediction = Prediction::parse(&lines(text)).unwrap();
        assert_eq!(prediction.correct_choice(Subject::Figure(&scene)), Ok(1));
        let ambiguous = Prediction::parse(&lines(&text.replace("works:", "works, no spare:"))).unwrap();
        assert!(ambiguous.correct_choice(Subject::Figure(&scene)).unwrap_err().contains("2 choices"));
        assert!(
            answer_matches("5..25", "14.2")
                && !answer_matches("5..10", "14.2")
                && answer_matches("fails", "fails")
        );
    }
}
