//! A runbook's steps as the cards that My cluster has, for each platform. They need no script.

use maud::{Markup, html};
use ringside_cluster::command::Environment;
use ringside_doctor::runbook::{PLACEHOLDERS, PLATFORMS, Runbook, StepCard, Work};

use super::prose::inline;

/// `more_folds` follow the runbook's own. Only the first platform has anchors, because a page opens with it.
pub(in crate::learn) fn render(runbook: &Runbook, more_folds: &Markup) -> Markup {
    let steps = PLATFORMS.map(|(runtime, _)| runbook.steps(&Environment::from(runtime).into()));
    html! {
        div class="runbook" data-layout="on-call" data-error=(runbook.line) {
            nav class="step-tools" aria-label="The steps" {
                h2 { "The steps" }
                div class="choices" role="group" aria-label="Platform" {
                    @for (index, (runtime, label)) in PLATFORMS.iter().enumerate() {
                        button type="button" data-runtime={ (format!("{runtime:?}")) } aria-pressed=(index == 0) { (label) }
                    }
                }
                p class="note" { "Edit a boxed word, and every command follows." }
                button type="button" class="primary" id="copy-steps" aria-live="polite" { "Copy as a checklist" }
            }
            @for (index, steps) in steps.iter().enumerate() {
                @let anchor = |card: &StepCard| card.anchor.filter(|_| index == 0);
                div class="platform-steps" hidden[index > 0] {
                    ol class="step-cards" {
                        @for card in &steps.cards { li id=[anchor(card)] { (render_card(card)) } }
                    }
                    div class="fold-list step-folds" {
                        @for fold in &steps.folds {
                            // With the anchor inside, browsers open the fold when a link leads to it.
                            (render_fold(&fold.title, &fold.note, &html! {
                                div class="step-work" id=[anchor(fold)] { @for work in &fold.work { (render_work(work)) } }
                            }))
                        }
                    }
                }
            }
            @if !more_folds.0.is_empty() { div class="fold-list" { (more_folds) } }
        }
    }
}

pub(super) fn render_fold(title: &str, note: &str, content: &Markup) -> Markup {
    html! {
        details class="fold" {
            summary { span { (inline(title)) } " " span class="fold-note" { (inline(note)) } }
            (content)
        }
    }
}

fn render_card(card: &StepCard) -> Markup {
    html! {
        div class="step-reason" { h3 { (inline(&card.title)) } p { (inline(&card.note)) } }
        div class="step-work" {
            @for work in &card.work { (render_work(work)) }
            @if card.takes_output { a class="step-output" href="../#/cluster" { "Paste the output into My cluster" } }
        }
    }
}

fn render_work(work: &Work) -> Markup {
    html! {
        @match work {
            Work::Warning(warning) => p class="step-warning" { (inline(warning)) },
            Work::Words(words) | Work::Hint(words) => p { (inline(words)) },
            Work::Link { title, address } => p { a href={ "../" (address) } { (title) } },
            Work::Command { command, .. } => div class="step-command" {
                pre tabindex="0" aria-label="Command" { (box_names(command)) }
            },
        }
    }
}

/// The namespace is usually `loki`, so that a command can be run as it is.
fn box_names(command: &str) -> Markup {
    let is_boundary = |c: char| !c.is_alphanumeric() && c != '_';
    html! {
        @for piece in command.split_inclusive(is_boundary) {
            @let (word, boundary) = piece.split_at(piece.trim_end_matches(is_boundary).len());
            @if PLACEHOLDERS.contains(&word) {
                span class="own-name" data-name=(word) { (if word == "NAMESPACE" { "loki" } else { word }) }
            } @else {
                (word)
            }
            (boundary)
        }
    }
}
