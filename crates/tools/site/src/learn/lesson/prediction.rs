//! Questions that the reader answers before the figure does. The right answer comes from running the figure at
//! build time.

use maud::{Markup, html};
use ringside_figure::block::quiz::Quiz;

use super::explainer::Explainer;
use crate::learn::html::{render_inline, render_plain};

/// A multiple-choice question that the user answers before the simulation shows the result.
#[derive(Debug)]
pub(super) struct Prediction(Quiz);

impl Prediction {
    pub(super) fn parse(lines: &[String]) -> Result<Self, String> {
        Quiz::parse(&lines.join("\n")).map(Self).map_err(|error| error.to_string())
    }

    /// Runs the figure, and returns the index of the correct choice. Fails unless exactly one choice is
    /// correct.
    pub(super) fn correct_choice(&self, explainer: &Explainer) -> Result<usize, String> {
        let Self(quiz) = self;
        let answer = explainer.answer_after(quiz.actions())?;
        let is_correct = |index: &usize| quiz.choices[*index].holds(&answer);
        let correct: Vec<_> = (0..quiz.choices.len()).filter(is_correct).collect();
        match correct[..] {
            [index] => Ok(index),
            _ => Err(format!(
                "`{}`: {} choices are right, the run answers {answer:?}",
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
        let text =
            "Queries?\nask: queries\ndo: {\"dead\": 1}\n- works: all\n  Why.\n- works, no spare: barely\n";
        let explainer = Explainer::parse(&lines("idea: queries\ncopies: 3")).unwrap();
        let prediction = Prediction::parse(&lines(text)).unwrap();
        assert_eq!(prediction.correct_choice(&explainer), Ok(1));
        let ambiguous = Prediction::parse(&lines(&text.replace("works:", "works, no spare:"))).unwrap();
        assert!(ambiguous.correct_choice(&explainer).unwrap_err().contains("2 choices"));
        let Prediction(ranges) =
            Prediction::parse(&lines("How much?\n- 5..25: Some\n- 5..10: Little")).unwrap();
        assert!(ranges.choices[0].holds("14.2") && !ranges.choices[1].holds("14.2"));
    }
}
