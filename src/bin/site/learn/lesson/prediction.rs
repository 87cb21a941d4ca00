//! Questions that the reader answers before the figure does. The right answer comes from running the figure at
//! build time.

use maud::{Markup, html};
use ringside::internal::{Quiz, QuizChoice};

use super::explainer::Explainer;
use super::scene::{LessonScene, set_lesson_defaults};
use crate::learn::html::{render_inline, render_plain};

/// What a question is about.
#[derive(Clone, Copy)]
pub(super) enum Subject<'s> {
    /// The lines of a `figure` block.
    Figure(&'s [String]),
    Explainer(&'s Explainer),
}

/// A multiple-choice question that the user answers before the simulation shows the result.
#[derive(Debug)]
pub(super) struct Prediction(Quiz);

impl Prediction {
    pub(super) fn parse(lines: &[String]) -> Result<Self, String> {
        let mut quiz = Quiz::parse(&lines.join("\n")).map_err(|error| error.to_string())?;
        for scene in quiz.choices.iter_mut().filter_map(|choice| choice.scene.as_mut()) {
            scene.set_default("show", "pods");
            set_lesson_defaults(scene);
        }
        Ok(Self(quiz))
    }

    /// Runs the figure, and returns the index of the correct choice. Fails unless exactly one choice is
    /// correct.
    pub(super) fn correct_choice(&self, subject: Subject<'_>) -> Result<usize, String> {
        let Self(quiz) = self;
        // Choices without a scene of their own share one run.
        let shared_answer = match subject {
            _ if quiz.choices.iter().all(|choice| choice.scene.is_some()) => String::new(),
            Subject::Figure(lines) => {
                let mut scene = LessonScene::from_lines(lines)?;
                scene.apply(quiz.actions())?;
                scene.evaluate_probe(&quiz.ask())?
            }
            Subject::Explainer(explainer) => explainer.answer_after(quiz.actions())?,
        };
        let answer_for = |choice: &QuizChoice| match &choice.scene {
            Some(scene) => LessonScene::from_block(scene.clone())?.evaluate_probe(&quiz.ask()),
            None => Ok(shared_answer.clone()),
        };
        let answers = quiz.choices.iter().map(answer_for).collect::<Result<Vec<_>, String>>()?;
        let is_correct = |index: &usize| quiz.choices[*index].holds(&answers[*index]);
        let correct: Vec<_> = (0..answers.len()).filter(is_correct).collect();
        match correct[..] {
            [index] => Ok(index),
            _ => Err(format!(
                "`{}`: {} choices are right, the run answers {answers:?}",
                quiz.question,
                correct.len()
            )),
        }
    }

    /// Renders the question as a form, followed by the answer for browsers without JavaScript. `number` makes
    /// the radio group's name unique on the page.
    pub(super) fn to_html(&self, correct_index: usize, number: usize) -> Markup {
        let Self(quiz) = self;
        let correct = &quiz.choices[correct_index];
        html! {
            form class="predict" data-plan=(quiz.to_json()) {
                fieldset {
                    legend { (render_inline(&quiz.question)) }
                    @for choice in &quiz.choices {
                        label { input type="radio" name={ "predict-" (number) }; " " span { (render_inline(&choice.text)) } }
                        div class="reason" hidden { (render_plain(&choice.explanation)) }
                    }
                }
                p class="row" { button type="submit" class="primary" disabled { (quiz.button()) } }
                p role="status" {}
            }
            details class="answer" {
                summary { "Show the answer" }
                p { strong { (render_inline(&correct.text)) "." } }
                (render_plain(&correct.explanation))
            }
        }
    }

    pub(super) fn choice_count(&self) -> usize {
        self.0.choices.len()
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
        let Prediction(ranges) =
            Prediction::parse(&lines("How much?\n- 5..25: Some\n- 5..10: Little")).unwrap();
        assert!(ranges.choices[0].holds("14.2") && !ranges.choices[1].holds("14.2"));
    }
}
