//! A step on the page.

use maud::{Markup, html};
use ringside_survival::steps::step_text::{Caveat, Check, Paste, Pause, StepText};

use crate::notes::text;

pub(super) fn render_step(step: &StepText) -> Markup {
    let copy = html! { button type="button" class="line copy" aria-live="polite" { "Copy" } };
    html! {
        li {
            div class="reason" {
                h3 { (step.title) }
                p { (text(&step.reason)) }
                @for Caveat { question, answer } in &step.caveats {
                    details { summary { (question) } p { (text(answer)) } }
                }
                @if !step.cost.is_empty() { p class="cost" { (step.cost) } }
            }
            div class="work" {
                @for paste in &step.pastes { (render_paste(paste, &copy)) }
                @if let Some(Check { sign, command, remedy }) = &step.check {
                    div class="check" {
                        p { strong { "It worked if" } " " (text(sign)) "." }
                        @if let Some(command) = command { div { pre tabindex="0" { (command) } (copy) } }
                        p { "If not, " (text(remedy)) "." }
                    }
                }
            }
            @for Pause { heading, reason, pastes } in &step.pauses {
                p class="pause" { strong { (heading) "." } " " (text(reason)) }
                @if !pastes.is_empty() {
                    div class="work" { @for paste in pastes { (render_paste(paste, &copy)) } }
                }
            }
        }
    }
}

fn render_paste(paste: &Paste, copy: &Markup) -> Markup {
    html! {
        div class="paste" { p { (text(&paste.place)) } (copy) pre class=(paste.language) tabindex="0" { (paste.text) } }
    }
}
