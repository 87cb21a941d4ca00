//! The parts of a report that `check`, `decode` and `config` share.

use ringside_engine::base::document::{Document, Style};
use ringside_engine::base::redact::redact;
use ringside_finding::Verdict;
use ringside_finding::prose::{Passage, split_into_passages};

pub(super) fn verdict_style(verdict: Verdict) -> Style {
    match verdict {
        Verdict::Act => Style::Bad,
        Verdict::NoSpare | Verdict::Wait | Verdict::CantTell => Style::Warning,
        Verdict::Harmless | Verdict::Healthy => Style::Good,
    }
}

/// Adds the first line of a finding, such as `[act now] The ring is empty.`
pub(super) fn add_title(document: &mut Document, verdict: Verdict, label: &str, title: &str) {
    let label = verdict_style(verdict).span(format!("[{}]", label.to_lowercase()));
    document.blank_line();
    document.styled([label, Style::Plain.span(" ")], [Style::Strong.span(title)]);
}

/// The prefix of a row below the title of a finding.
pub(super) fn row_prefix(name: &str) -> String {
    format!("  {name:5} ")
}

/// Adds a row below the title of a finding, unless `text` is empty.
pub(super) fn add_row(document: &mut Document, name: &str, text: &str) {
    if !text.is_empty() {
        document.item(row_prefix(name), text);
    }
}

/// Adds advice that hangs from `prefix`, with each of its commands on a line of its own.
pub(super) fn add_advice(document: &mut Document, prefix: &str, advice: &str) {
    let indent = prefix.chars().count();
    // The redaction needs the whole text: a URL in one passage can mark a secret in the next.
    let advice = redact(advice);
    for (index, Passage { words, command }) in split_into_passages(&advice).into_iter().enumerate() {
        match (index, words.is_empty()) {
            (0, true) => document.item(prefix, "Run:"),
            (0, false) => document.item(prefix, words),
            (_, true) => {}
            (_, false) => document.item(" ".repeat(indent), words),
        }
        if let Some(command) = command {
            document.command(indent, command);
        }
    }
}

/// Adds the command that simulates a finding, and the words that lead to it.
pub(super) fn add_scenario(document: &mut Document, prefix: &str, scenario: &str) {
    document.item(prefix, "See it happen:");
    document.command(prefix.chars().count().max(4), format!("ringside run {scenario}"));
}

pub(super) fn join_reports(reports: impl IntoIterator<Item = Document>) -> Document {
    let mut document = Document::default();
    for report in reports {
        if !document.is_empty() {
            document.blank_line();
        }
        document.append(report);
    }
    document
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_command_in_advice_gets_a_line_of_its_own() {
        let mut document = Document::default();
        add_advice(&mut document, "Then: ", "Is it `up` (`kubectl get pods`)? If not, start it.");
        add_advice(&mut document, "Then: ", "");
        assert_eq!(
            document.to_string(),
            "Then: Is it `up`?\n      kubectl get pods\n      If not, start it.\n"
        );
    }
}
