//! `check` and `decode` print the steps of an error's page.

use ringside_cluster::command::{Environment, Runtime};
use ringside_doctor::runbook::{Runbook, StepCard};

use crate::{run_cli_with_input, stdout_text};

#[test]
fn check_and_decode_print_the_steps_of_each_error_page_in_their_order() {
    for (runbook, command) in Runbook::all().iter().flat_map(|it| [(it, "check"), (it, "decode")]) {
        let steps = runbook.steps(&Environment::from(Runtime::Kubernetes).into());
        let text = stdout_text(&run_cli_with_input(&[command, "-"], runbook.line));

        let mut rest = text.as_str();
        for card in steps.cards.iter().chain(&steps.folds) {
            rest = after(rest, &card.title, runbook.name);
            // A line may give the names that a later word of a command stands for.
            for start in commands_up_to_names(card) {
                rest = after(rest, start, runbook.name);
            }
        }
    }
}

fn commands_up_to_names(card: &StepCard) -> impl Iterator<Item = &str> {
    card.commands().map(|command| {
        let command = command.strip_suffix("NAME").unwrap_or(command);
        ["ADDRESS", "HOST"].iter().fold(command, |rest, name| rest.split(name).next().unwrap())
    })
}

#[track_caller]
fn after<'t>(text: &'t str, words: &str, runbook: &str) -> &'t str {
    text.split_once(words).unwrap_or_else(|| panic!("{runbook}: no {words:?} in:\n{text}")).1
}
