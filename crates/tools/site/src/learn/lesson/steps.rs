//! Renders the steps of a lesson, and the blocks in them.

use maud::{Markup, PreEscaped, html};
use ringside_doctor::runbook::Runbook;

use super::explainer::Explainer;
use super::prediction::Prediction;
use super::scene::{LessonScene, figure_element};
use super::{entries, example, fate, losses, query_line};
use crate::learn::alerts;
use crate::learn::errors::cards;
use crate::learn::html::{anchor_id, heading_text, render, render_inline};
use crate::learn::source::{BlockKind, ContentPart, LessonStep};

/// Renders the steps of a lesson in order, and holds the state that carries over from one step to the next.
#[derive(Default)]
pub(in crate::learn) struct StepRenderer {
    pub(super) right_choices: Vec<(usize, usize)>,
}

impl StepRenderer {
    pub(in crate::learn) fn render_intro(&mut self, parts: &[ContentPart]) -> Result<Markup, String> {
        self.render_parts(parts, None).map_err(|error| format!("before the first step: {error}"))
    }

    pub(in crate::learn) fn render_steps(&mut self, steps: &[LessonStep]) -> Result<Markup, String> {
        Ok(html! {
            @for step in steps {
                (self.render_step(step).map_err(|error| format!("step \"{}\": {error}", step.heading))?)
            }
        })
    }

    /// Renders one step as a `<section>`.
    fn render_step(&mut self, step: &LessonStep) -> Result<Markup, String> {
        let explainer = step.block(BlockKind::Explainer).map(Explainer::parse).transpose()?;
        let body = self.render_parts(&step.parts, explainer.as_ref())?;
        Ok(html! {
            section class="lesson-step" id=(anchor_id(&step.heading)) {
                h2 { (render_inline(heading_text(&step.heading))) }
                (body)
            }
        })
    }

    /// Renders texts and blocks. `explainer` answers the question among them.
    fn render_parts(
        &mut self,
        parts: &[ContentPart],
        explainer: Option<&Explainer>,
    ) -> Result<Markup, String> {
        Ok(html! {
            @for part in parts {
                @match part {
                    ContentPart::Text(text) => (render(text)),
                    ContentPart::Block { kind: BlockKind::Predict, lines } => (self.render_question(lines, explainer)?),
                    ContentPart::Block { kind, lines } => (render_block(*kind, lines)?),
                }
            }
        })
    }

    fn render_question(&mut self, lines: &[String], explainer: Option<&Explainer>) -> Result<Markup, String> {
        let prediction = Prediction::parse(lines)?;
        let right_index =
            prediction.correct_choice(explainer.ok_or("a question needs an explainer in its step")?)?;
        self.right_choices.push((right_index, prediction.choice_count()));
        Ok(prediction.to_html(right_index, self.right_choices.len()))
    }
}

fn render_block(kind: BlockKind, lines: &[String]) -> Result<Markup, String> {
    match kind {
        BlockKind::Figure => {
            let attributes = LessonScene::from_lines(lines)?.to_attributes();
            if !attributes.contains_key("idle") {
                return Err("its figure needs a line `idle: …`, which says what it shows".into());
            }
            Ok(figure_element(&attributes))
        }
        BlockKind::Explainer => Explainer::parse(lines)?.to_html(),
        BlockKind::Entries => entries::render(lines),
        BlockKind::Losses => Ok(losses::render()),
        BlockKind::QueryLine => Ok(query_line::render()),
        BlockKind::Fate => fate::render(lines),
        BlockKind::Example => example::render(lines),
        BlockKind::Cluster => Ok(html! {
            div class="cluster-picture" {
                (PreEscaped(include_str!("../pictures/cluster-wide.svg")))
                (PreEscaped(include_str!("../pictures/cluster-narrow.svg")))
            }
        }),
        BlockKind::Runbook => {
            let runbook = Runbook::find(&lines.concat()).ok_or("errors.md has no such runbook")?;
            Ok(cards::render(runbook, &html! {}))
        }
        BlockKind::Alerts => Ok(alerts::render_rules()),
        BlockKind::Outages => alerts::render_outages(),
        BlockKind::Predict | BlockKind::Error => Ok(html! {}),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn render_lesson(text: &str) -> Result<String, String> {
        let source = crate::learn::source::LessonSource::parse(text)?;
        let mut renderer = StepRenderer::default();
        Ok(renderer.render_intro(&source.intro)?.0 + &renderer.render_steps(&source.steps)?.0)
    }

    #[test]
    fn the_intro_of_any_lesson_can_hold_an_explainer() {
        let html = render_lesson("Before.\n```explainer\nidea: capacity\n```\n").unwrap();
        assert!(html.starts_with("<p>Before.</p>\n<figure class=\"explainer"), "{html}");
    }

    #[test]
    fn a_question_never_borrows_the_explainer_of_the_step_before() {
        let text =
            "## One\n```explainer\nidea: capacity\n```\n## Two\n```predict\nWhat?\n- 1: A\n- 2: B\n```\n";
        let error = render_lesson(text).unwrap_err();
        assert!(error.contains("Two") && error.contains("needs an explainer"), "{error}");
    }
}
