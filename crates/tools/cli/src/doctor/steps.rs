//! Prints a runbook's steps.

use ringside_doctor::runbook::{StepCard, Steps, Work};
use ringside_engine::base::document::{Document, Style};
use ringside_engine::base::text::format_list;

use crate::terminal::is_stdout_terminal;

/// A terminal numbers the steps, and only names the rarer cases. Scripts rely on the labels `First` and `Then`.
pub(super) fn add_steps(document: &mut Document, steps: &Steps) {
    let is_terminal = is_stdout_terminal();
    if let Some(wait) = &steps.wait {
        document.paragraph(wait.sentence());
    }

    for (number, card) in (1..).zip(steps.open_cards()) {
        let label = match number {
            _ if is_terminal => format!("{number}. "),
            1 => "First: ".to_owned(),
            _ => "Then: ".to_owned(),
        };
        add_card(document, &label, card);
        if let Some(avoid) = steps.avoid.as_ref().filter(|_| number == 1) {
            document.styled([Style::Plain.span(" ".repeat(label.len()))], [Style::Warning.span(avoid)]);
        }
    }
    if !is_terminal {
        steps.folds.iter().for_each(|fold| add_card(document, "Also: ", fold));
    } else if !steps.folds.is_empty() {
        let titles: Vec<_> = steps.folds.iter().map(|fold| format!("“{}”", fold.title)).collect();
        document.paragraph(format!("Add `| less` for {}.", format_list(&titles)));
    }

    let placeholders = steps.placeholders();
    if !placeholders.is_empty() {
        document.paragraph(format!("In the commands, fill in {}.", format_list(&placeholders)));
    }
}

/// The first step in full, and the warning that comes next. With `names_rest`, the titles of the other steps follow.
pub(super) fn add_first_step(document: &mut Document, steps: &Steps, names_rest: bool) {
    let mut cards = steps.open_cards();
    let first =
        Steps { cards: cards.next().into_iter().cloned().collect(), folds: Vec::new(), ..steps.clone() };
    add_steps(document, &first);

    let mut has_warned = first.avoid.is_some() || first.cards.iter().any(StepCard::has_warning);
    for (number, card) in (2..).zip(cards) {
        let warning = card.work.iter().find(|work| matches!(work, Work::Warning(_))).filter(|_| !has_warned);
        has_warned |= warning.is_some();
        if names_rest || warning.is_some() {
            let work = warning.into_iter().cloned().collect();
            add_card(
                document,
                &format!("{number}. "),
                &StepCard { title: card.title.clone(), work, ..StepCard::default() },
            );
        }
    }
}

fn add_card(document: &mut Document, label: &str, card: &StepCard) {
    let indent = " ".repeat(label.len());
    let note = if card.note.is_empty() { String::new() } else { format!(": {}", card.note) };
    document.styled([Style::Plain.span(label)], [Style::Strong.span(&card.title), Style::Plain.span(note)]);

    for work in &card.work {
        match work {
            Work::Warning(warning) => {
                document.styled([Style::Plain.span(&indent)], [Style::Warning.span(warning)])
            }
            Work::Words(words) => document.item(&indent, words),
            Work::Command { lead, command } => {
                if !lead.is_empty() {
                    document.item(&indent, lead);
                }
                command.lines().for_each(|line| document.command(indent.len(), line));
            }
            Work::Hint(_) | Work::Link { .. } => {}
        }
    }
}
