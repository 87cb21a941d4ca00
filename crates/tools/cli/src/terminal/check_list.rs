//! A list of what was checked, one line each.

use ringside_engine::base::document::{Document, Span, Style};
use ringside_engine::base::table::Mark;
use serde::Serialize;

use super::table::mark_style;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum CheckStatus {
    Passed,
    Warning,
    Failed,
    Skipped,
}

impl CheckStatus {
    fn mark(self) -> Span {
        let mark = match self {
            Self::Passed => Mark::Good,
            Self::Warning => Mark::Warning,
            Self::Failed => Mark::Bad,
            Self::Skipped => Mark::Skipped,
        };
        mark_style(mark).span(mark.symbol())
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub(crate) struct CheckLine {
    pub(crate) status: CheckStatus,
    /// What was checked, in a word or two.
    pub(crate) label: &'static str,
    /// What was found.
    pub(crate) text: String,
}

impl CheckLine {
    pub(crate) fn new(status: CheckStatus, label: &'static str, text: impl Into<String>) -> Self {
        Self { status, label, text: text.into() }
    }
}

/// Formats the lines so that their texts form a column.
pub(crate) fn format_check_list(lines: &[CheckLine]) -> Document {
    let width = lines.iter().map(|line| line.label.chars().count()).max().unwrap_or(0);
    let mut document = Document::default();
    for CheckLine { status, label, text } in lines {
        let prefix = [status.mark(), Style::Plain.span(format!(" {label:width$}  "))];
        document.styled(prefix, [Style::Plain.span(text)]);
    }
    document
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_status_has_its_own_mark_and_the_texts_are_aligned() {
        let lines = [
            (CheckStatus::Passed, "pods"),
            (CheckStatus::Warning, "events"),
            (CheckStatus::Failed, "ring"),
            (CheckStatus::Skipped, "logs"),
        ]
        .map(|(status, label)| CheckLine { status, label, text: "text".to_owned() });
        let expected = "√ pods    text\n! events  text\n× ring    text\n- logs    text\n";
        assert_eq!(format_check_list(&lines).to_string(), expected);
    }
}
