//! The table for the command line: all of it, or as much as fits on one screen. No WASM module uses this.

use ringside_change::cell::Cell;
use ringside_change::footnotes::Footnotes;
use ringside_change::outcome::Column;
use ringside_engine::base::document::{BlockRole, Document, DocumentWriter as _, Style};
use ringside_engine::base::table::{Mark, Table as TextTable, TableCell};
use ringside_engine::base::text::{capitalize, join_sentences};
use ringside_survival::table::ROW_COUNT;

use super::report::SurvivalReport;
use super::table::QueryTable;
use crate::WhatIfAnswer;
use crate::cluster::strip::name_value;
use crate::notes::SITE_IN_WORDS;

const FIRST: &str = "First: ";

fn mark_of(cell: &Cell) -> Mark {
    match cell.tone {
        "works" => Mark::Good,
        "warns" => Mark::Warning,
        _ => Mark::Bad,
    }
}

impl QueryTable {
    /// `None` if the event can't happen. Of two outcomes, it has the worse one, and a footnote has their conditions.
    fn marked_cell(&self, row: usize, column: Column, notes: &mut Footnotes) -> Option<TableCell> {
        let cells = self.cells(row, column);
        let (worst, others) = cells.split_first()?;
        if let ([], Some(condition)) = (others, &worst.condition) {
            return Some(mark_of(worst).cell(format!("{} {condition}", worst.short)));
        }

        let mut sentences = Vec::new();
        sentences.extend(worst.condition.as_deref().map(|condition| format!("{}.", capitalize(condition))));
        for other in others {
            let condition = other.condition.as_deref().unwrap_or("or");
            sentences.push(format!("{}: {}.", capitalize(condition), other.short));
        }
        Some(mark_of(worst).cell(worst.short.clone() + &notes.add(sentences.join(" "))))
    }

    fn add_brief_table(&self, document: &mut Document) {
        let mut table = TextTable::new(&["", "Pushes", "Queries", "Log lines"]);
        let mut notes = Footnotes::default();
        for row in 0..ROW_COUNT {
            let title = self.title(row) + &notes.add(self.note_beside(row));
            let mut cells: Vec<_> =
                Column::ALL.iter().filter_map(|it| self.marked_cell(row, *it, &mut notes)).collect();
            if cells.is_empty() && self.is_blocked(row) {
                cells.push(Mark::Skipped.cell("the budget blocks it"));
            }
            if !cells.is_empty() {
                table.add_row([title.into()].into_iter().chain(cells));
            }
        }
        document.add_table(table);
        document.blank_line();
        notes.add_to(document);
    }

    fn describe_brief_facts(&self) -> String {
        let query = &self.query;
        let value = |name| name_value(query, name);
        format!(
            "Ingesters: {} · copies: {} · chunks: {} · volumes: {}",
            value("ingesters"),
            value("replication_factor"),
            value("storage"),
            value("volumes")
        )
    }

    fn describe_brief_method(&self) -> String {
        let shape = self.given().shape;
        let times = format!(
            "Assumes {}\u{202f}s to flush, {}\u{202f}s to replay the WAL, and clients that retry like Alloy.",
            shape.flush_secs, shape.replay_secs
        );
        join_sentences([&*times, "--verbose lists the other assumptions."])
    }
}

impl SurvivalReport {
    /// The table without its recommendation, for the reader's own docs.
    pub fn table_to_document(&self) -> Document {
        self.write_table(SITE_IN_WORDS)
    }

    /// `flags` are those with which the command line got this cluster, if it has files.
    pub fn to_document(&self, flags: Option<&str>) -> Document {
        self.write(SITE_IN_WORDS, flags)
    }

    /// The headline, the table and its conditions. `source` says where the cluster is from.
    pub fn to_brief_document(&self, source: &str) -> Document {
        let WhatIfAnswer { headline, detail, .. } = self.to_answer();
        let loses_lines = self.table.rows.iter().flatten().flatten().any(|outcome| outcome.loses_lines());
        let style = if loses_lines || self.table.is_broken() { Style::Bad } else { Style::Strong };
        let mut document = Document::default();
        document.add_lead(BlockRole::Plain, style, &headline, &detail);
        document.styled([], [Style::Faint.span(self.table.describe_brief_facts())]);
        if !source.is_empty() {
            document.styled([], [Style::Faint.span(source)]);
        }
        if self.table.is_complete() {
            self.table.add_brief_table(&mut document);
            let caveats = self.table.query.describe_caveats();
            document.paragraph(join_sentences([&*caveats, &self.table.describe_brief_method()]));
        }
        document
    }

    /// Adds what is still open, the change that helps most, and the way to its steps.
    pub fn add_next_steps(&self, document: &mut Document, question: Option<String>, flags: Option<&str>) {
        if question.is_some() || self.table.is_complete() {
            document.blank_line();
        }
        if let Some(question) = question {
            document.item("Open:  ", question);
        }
        let best = match &self.recommendation {
            Ok(Some(best)) => best,
            Ok(None) if self.table.is_complete() => {
                return document.paragraph(format!("{}.", self.table.describe_no_remedy()));
            }
            _ => return,
        };
        let lead_in = match (best.guide(), &best.obstacle) {
            (Some(_), _) => "Follow Loki’s guide:",
            (None, Some(obstacle)) => obstacle,
            (None, None) => "Follow these steps:",
        };
        let text = format!(" {}", join_sentences([&*best.describe_setbacks(), lead_in]));
        document.styled(
            [Style::Plain.span(FIRST)],
            [Style::Strong.span(format!("{}.", best.title())), Style::Plain.span(text)],
        );
        match (best.guide(), &best.obstacle) {
            (Some((_, address)), _) => document.command(FIRST.len(), address),
            (None, Some(_)) => {}
            (None, None) => document.command(FIRST.len(), format!("{} -v", best.command(flags))),
        }
    }
}
