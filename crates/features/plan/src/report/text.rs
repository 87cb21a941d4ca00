//! Renders a plan for a terminal.

use ringside_change::footnotes::Footnotes;
use ringside_engine::base::document::{Document, DocumentWriter as _, Style};
use ringside_engine::base::table::{Mark, Table};

use super::output::{MAX_LISTED_CHANGES, Plan, PlanFile};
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
            self.add_table(&mut document);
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

    /// Several rows often have the same cause, so the causes are footnotes.
    fn add_table(&self, document: &mut Document) {
        let is_single = self.files.len() == 1;
        let mut table = Table::new(if is_single { &["", "Now"] } else { &["", "Now", "After"] });
        let mut causes = Footnotes::default();
        for row in &self.rows {
            let line = row.line.map_or_else(String::new, |line| format!(" (line {line})"));
            let mark = causes.add(format!("{}{line}", row.because));
            let mut cells = vec![format!("{}{mark}", row.what).into()];
            if !is_single {
                cells.push(row.now.as_deref().unwrap_or("-").into());
            }
            let after = row.after.as_deref().unwrap_or("-");
            cells.push(if row.is_worse { Mark::Bad.cell(after) } else { after.into() });
            table.rows.push(cells);
        }
        document.add_table(table);
        document.blank_line();
        causes.add_to(document);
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
        document.item(format!("  {line:9} "), change.describe());
    }
    if let Some(more) = file.changes.len().checked_sub(MAX_LISTED_CHANGES + 1) {
        document.item("  ", format!("and {} more", more + 1));
    }
}

pub(super) fn add_steps(document: &mut Document, steps: &[Step]) {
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
