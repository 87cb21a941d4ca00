//! What a comment on a pull request says about a plan.

use ringside_engine::base::document::{BlockRole, Document, DocumentWriter as _, Inline, Style};
use ringside_engine::base::table::Table;

use super::output::{MAX_LISTED_CHANGES, Plan, ValueChange};
use crate::impact::table::{FAILURES_ROW, PlanRow};

const NO_VALUE: &str = "–";

impl Plan {
    /// Renders the plan as a comment for a pull request. `site_url` must end with a slash, or be empty to
    /// leave out all links.
    pub fn to_markdown(&self, site_url: &str) -> String {
        let mut comment = self.begin_comment();
        self.add_explanation(&mut comment, site_url);
        self.end_comment(&mut comment, site_url);
        comment.to_markdown()
    }

    /// The verdict, and what changed.
    pub(super) fn begin_comment(&self) -> Document {
        let mut comment = Document::default();
        comment.add_literal(BlockRole::Subheading, &self.headline);
        if let [_, file] = &self.files[..]
            && !file.changes.is_empty()
        {
            comment.add_prose(BlockRole::Plain, &list_changes(&file.changes));
        }
        comment
    }

    pub(super) fn add_explanation(&self, comment: &mut Document, site_url: &str) {
        comment.add_literal(BlockRole::Plain, &self.reason);
        if let Some(fix) = &self.fix {
            comment.add_prose(BlockRole::Plain, &[Inline::Literal(Style::Strong.span(&fix.headline))]);
            comment.add_listing("diff", &fix.patch);
        }
        for (number, step) in (1..).zip(&self.order) {
            // If no file was read, the steps quote none.
            let step = if self.files.is_empty() { Inline::words(step) } else { Inline::literal(step) };
            comment.add_prose(BlockRole::NumberedItem(number), &[step]);
        }

        // With a single file there is nothing to compare, so no rows are folded.
        let is_unchanged = |row: &&PlanRow| self.files.len() > 1 && row.is_unchanged();
        let (unchanged, changed) = self.rows.iter().partition::<Vec<_>, _>(is_unchanged);
        if !changed.is_empty() {
            comment.add_table(self.table_with_causes(&changed, site_url));
        }
        if !unchanged.is_empty() {
            let mut folded = Document::default();
            folded.add_table(self.table_with_causes(&unchanged, site_url));
            comment.add_fold("What stays the same", folded);
        }

        if !self.assumed.is_empty() {
            let assumed: String = self.assumption_spans().into_iter().map(|span| span.text).collect();
            comment.add_literal(BlockRole::Plain, &format!("Assumed: {assumed}"));
        }
    }

    pub(super) fn end_comment(&self, comment: &mut Document, site_url: &str) {
        if !self.unknown.is_empty() {
            comment.add_literal(BlockRole::Plain, &format!("Not checked: {}", self.unknown.join(" ")));
        }
        if let Some(link) = &self.link
            && !site_url.is_empty()
        {
            let address = format!("{site_url}whatif/plan.html#{link}");
            comment.add_prose(BlockRole::Plain, &[Inline::link("Change that, or ask again", &address)]);
        }
    }

    fn table_with_causes(&self, rows: &[&PlanRow], site_url: &str) -> Table {
        let is_single = self.files.len() == 1;
        let mut table = Table::compact(if is_single {
            &["", "now", "because"]
        } else {
            &["", "now", "after", "because"]
        });
        for row in rows {
            let mut cells = vec![vec![Inline::words(row.what)]];
            if !is_single {
                cells.push(vec![Inline::literal(row.now.as_deref().unwrap_or(NO_VALUE))]);
            }
            let style = if row.is_worse { Style::Bad } else { Style::Plain };
            cells.push(vec![Inline::Literal(style.span(row.after.as_deref().unwrap_or(NO_VALUE)))]);
            cells.push(describe_cause(row, site_url));
            table.add_row(cells);
        }
        table
    }
}

fn list_changes(changes: &[ValueChange]) -> Vec<Inline> {
    let mut items: Vec<_> = changes
        .iter()
        .take(MAX_LISTED_CHANGES)
        .map(|change| Inline::literal_code(&change.describe()))
        .collect();
    if changes.len() > MAX_LISTED_CHANGES {
        items.push(Inline::words(&format!("{} more", changes.len() - MAX_LISTED_CHANGES)));
    }

    let count = items.len();
    let mut sentence = Vec::new();
    for (index, item) in items.into_iter().enumerate() {
        let before = match index {
            0 => "Changed: ",
            _ if index + 1 == count => " and ",
            _ => ", ",
        };
        sentence.extend([Inline::words(before), item]);
    }
    sentence.push(Inline::words("."));
    sentence
}

fn describe_cause(row: &PlanRow, site_url: &str) -> Vec<Inline> {
    let mut cause = vec![Inline::literal(if row.because.is_empty() { NO_VALUE } else { &row.because })];
    if let Some(line) = row.line {
        cause.push(Inline::words(&format!(", line {line}")));
    }
    // More than this one link would make the comment too long for some code hosting sites.
    if let Some(query) = &row.watch
        && row.key == FAILURES_ROW
        && !site_url.is_empty()
    {
        cause.extend([Inline::words(" · "), Inline::link("watch", &format!("{site_url}#/simulate?{query}"))]);
    }
    cause
}
