//! Renders a plan for a terminal.

use std::fmt::Write as _;

use ringside_engine::base::document::{Document, Style};

use super::output::{MAX_LISTED_CHANGES, Plan, PlanFile};
use super::table::PlanRow;
use crate::PlanVerdict;
use crate::step::Step;

impl Plan {
    /// Renders the plan as plain text.
    pub fn to_text(&self) -> String {
        self.to_document(&self.order.iter().cloned().map(Step::Words).collect::<Vec<_>>()).to_string()
    }

    /// `steps` are those of `order`, with their commands.
    pub(super) fn to_document(&self, steps: &[Step]) -> Document {
        let mut document = Document::default();
        document.styled([], [verdict_style(self.verdict).span(&self.headline)]);
        if !self.reason.is_empty() {
            document.paragraph(&self.reason);
        }
        for file in &self.files {
            add_file(&mut document, file);
        }
        if !self.rows.is_empty() {
            document.blank_line();
            document.verbatim(self.format_table());
        }
        if let Some(fix) = &self.fix {
            document.blank_line();
            document.heading(&fix.headline);
            document.diff(&fix.patch);
        }
        add_steps(&mut document, steps);
        if !self.assumed.is_empty() {
            document.blank_line();
            document.styled([Style::Plain.span("Assumed: ")], self.assumption_spans());
            document.item("Not checked: ", self.unknown.join(" "));
        }
        document
    }

    fn format_table(&self) -> String {
        let column_width = |header: &str, cell_of: fn(&PlanRow) -> &str| {
            let cells = self.rows.iter().map(cell_of).chain([header]);
            cells.map(|cell| cell.chars().count()).max().unwrap_or(0)
        };
        let (label_width, now_width, after_width) = (
            column_width("", |row| row.what),
            column_width("now", |row| row.now.as_deref().unwrap_or("-")),
            column_width("after", |row| row.after.as_deref().unwrap_or("-")),
        );
        // A single file only has one column of values.
        let format_values = |now: &str, after: &str| match self.files.len() {
            1 => format!("{after:after_width$}"),
            _ => format!("{now:now_width$}  {after:after_width$}"),
        };
        let header = format_values("now", if self.files.len() == 1 { "now" } else { "after" });
        let mut text = format!("{:label_width$}  {}\n", "", header.trim_end());
        for row in &self.rows {
            let (now, after) = (row.now.as_deref().unwrap_or("-"), row.after.as_deref().unwrap_or("-"));
            let line = row.line.map_or_else(String::new, |line| format!(" (line {line})"));
            let row_text =
                format!("{:label_width$}  {}  {}{line}", row.what, format_values(now, after), row.because);
            let _ = writeln!(text, "{}", row_text.trim_end());
        }
        text
    }
}

pub(super) fn verdict_style(verdict: PlanVerdict) -> Style {
    match verdict {
        PlanVerdict::Safe => Style::Good,
        PlanVerdict::Unknown => Style::Warning,
        PlanVerdict::Worse => Style::Bad,
    }
}

fn add_file(document: &mut Document, file: &PlanFile) {
    document.blank_line();
    document.styled([], [Style::Strong.span(format!("{}: ", file.name)), Style::Plain.span(&file.what)]);
    for change in file.changes.iter().take(MAX_LISTED_CHANGES) {
        let line = change.line.map_or_else(String::new, |line| format!("line {line}"));
        document.verbatim(format!("  {line:9} {}\n", change.describe()));
    }
    if let Some(more) = file.changes.len().checked_sub(MAX_LISTED_CHANGES + 1) {
        document.item("  ", format!("and {} more", more + 1));
    }
}

fn add_steps(document: &mut Document, steps: &[Step]) {
    if !steps.is_empty() {
        document.blank_line();
    }
    for (index, step) in steps.iter().enumerate() {
        let number = format!("{}. ", index + 1);
        let indent = number.len();
        match step {
            Step::Words(words) | Step::Checked(_, words) => document.item(number, words),
            Step::Command { before, command, after } => {
                document.item(number, format!("{before}:"));
                document.command(indent, &**command);
                let after = after.trim_start_matches(['.', ',', ':', ' ']);
                if !after.is_empty() {
                    document.item(" ".repeat(indent), after);
                }
            }
        }
    }
}
