//! Renders as much of a plan as fits one screen of a terminal.

use ringside_engine::base::document::{Document, DocumentWriter as _, Style};
use ringside_engine::base::table::{Mark, Table};
use ringside_engine::base::text::plural_without_separators;

use super::output::Plan;
use super::text::{add_steps, verdict_style};
use crate::step::Step;

const MAX_CHANGES: usize = 3;
const MAX_ROWS: usize = 4;

/// Each level leaves out what the earlier ones do, and something more.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Brevity {
    /// Without the rows that stay the same, the causes and the assumptions.
    OnlyChanges,
    /// The findings only have their keys, because the headline and the reason already say what they are.
    OnlyKeys,
    WithoutSteps,
    WithoutTable,
}

impl Brevity {
    pub(super) const ALL: [Self; 4] =
        [Self::OnlyChanges, Self::OnlyKeys, Self::WithoutSteps, Self::WithoutTable];
}

impl Plan {
    pub(super) fn to_brief_document(&self, steps: &[Step], brevity: Brevity) -> Document {
        let mut document = Document::default();
        document.styled([], [verdict_style(self.verdict).span(&self.headline)]);
        if !self.reason.is_empty() {
            document.paragraph(&self.reason);
        }

        match &self.files[..] {
            [_, new] if !new.changes.is_empty() => {
                let mut changes: Vec<_> =
                    new.changes.iter().take(MAX_CHANGES).map(|change| change.describe()).collect();
                let rest = new.changes.len() - changes.len();
                changes.extend((rest > 0).then(|| plural_without_separators(rest, "more value")));
                document.blank_line();
                document.item("Changed: ", changes.join(", "));
            }
            [only] => document.styled([], [Style::Faint.span(&only.what)]),
            _ => {}
        }
        if brevity < Brevity::WithoutTable {
            self.add_brief_table(&mut document);
        }

        if let Some(fix) = &self.fix {
            document.blank_line();
            document.item("Fix: ", format!("{}. {}", fix.lines.join(", "), fix.headline));
        }
        if brevity < Brevity::WithoutSteps {
            add_steps(&mut document, steps);
        } else if !steps.is_empty() {
            let count = plural_without_separators(steps.len(), "step");
            document.styled(
                [],
                [Style::Strong.span(format!("The whole answer has {count} to follow before you merge."))],
            );
        }
        document
    }

    fn add_brief_table(&self, document: &mut Document) {
        let is_change = self.files.len() > 1;
        let mut rows: Vec<_> = self.rows.iter().filter(|row| !(is_change && row.is_unchanged())).collect();
        if is_change {
            // What gets worse must not make room for what only differs.
            let (worse, others): (Vec<_>, Vec<_>) = rows.into_iter().partition(|row| row.is_worse);
            let room = MAX_ROWS.saturating_sub(worse.len());
            rows = worse.into_iter().chain(others.into_iter().take(room)).collect();
        }
        if rows.is_empty() {
            return;
        }

        let mut table = Table::new(if is_change { &["", "Now", "After"] } else { &["", "Now"] });
        for row in rows {
            let after = row.after.as_deref().unwrap_or("-");
            let mut cells = vec![row.what.into()];
            cells.extend(is_change.then(|| row.now.as_deref().unwrap_or("-").into()));
            cells.push(if row.is_worse { Mark::Bad.cell(after) } else { after.into() });
            table.rows.push(cells);
        }
        document.add_table(table);
    }
}
